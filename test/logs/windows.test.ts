/**
 * Diagnoses time windows of real logs, because logs in practice are rotated and come from only some members.
 * test/peers/checks/log-windows.test.ts made these recordings.
 */
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { clusterStoryOf } from '../../src/checks/log/cluster-story.ts';
import { LogStoryReader } from '../../src/logs/story.ts';
import { falseClaims, type Recording } from '../tools/log-windows.ts';
import { toldOf } from '../tools/told.ts';

const recorded = (version: string): Recording =>
  JSON.parse(
    brotliDecompressSync(readFileSync(`test/logs/recorded/windows-${version}.json.br`)).toString(),
  ) as Recording;

it.each(['3.4', '3.5', '3.7'])(
  'no healthy time window of etcd %s logs causes a warning, and no outage is overstated',
  (version) => {
    expect(falseClaims(recorded(version), Number(process.env['WINDOWS'] ?? 200))).toEqual([]);
  },
);

it('log diagnosis does not report a member that reconnects after a snapshot, and then has nothing to log', () => {
  const { logs, busy } = recorded('3.7');
  const [fromMs, toMs] = busy.at(-1)!;
  const reader = new LogStoryReader();
  for (const [name, all] of Object.entries(logs)) {
    const lines = all.filter(([atMs]) => atMs >= fromMs && atMs <= toMs);
    const [appliedMs = Infinity] = lines.find(([, line]) => line.includes('"applied snapshot"')) ?? [];
    const take = reader.file(name, toMs);
    for (const [atMs, line] of lines) if (atMs < appliedMs + 1_000) take(line);
  }
  expect(toldOf(reader.story).causes.map(({ words }) => words)).toEqual([]);
});

it('log diagnosis gives only a lower bound for an outage if the only log ends as its paused leader resumes', () => {
  const reader = new LogStoryReader();
  [
    'raft2027/01/03 15:49:42 INFO: raft.node: cd20bf980c1c3bd6 elected leader cd20bf980c1c3bd6 at term 7',
    '2027-01-03 15:49:49.802821 W | etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 3.832716246s, to b451d1e618811ccd)',
  ].forEach(reader.file('infra1', Date.now()));
  expect(toldOf(reader.story).outages).toMatchObject([{ seconds: 1, isAtLeast: true }]);
});

function storyOf(logs: Record<string, readonly string[]>) {
  const reader = new LogStoryReader();
  for (const [name, lines] of Object.entries(logs)) lines.forEach(reader.file(name, Date.now()));
  return reader.story;
}

const [a, b, c] = ['b451d1e618811ccd', 'fd50beead69798c3', '74c21c9a8c8cc282'];
const raft = (second: number, message: string) => `raft2027/01/03 15:49:${second} INFO: raft.node: ${message}`;
const info = (second: number, message: string) => `2027-01-03 15:49:${second.toFixed(6)} I | ${message}`;
const start = (at: number) => [info(at, 'etcdmain: etcd Version: 3.4.23'), info(at, 'embed: name = infra1')];
const lastLine = info(59.5, 'mvcc: store.index: compact 279');

it('log diagnosis reports no partition if the logs begin during a leadership transfer', () => {
  const elected = (id: string) => [raft(50, `${id} elected leader ${b} at term 4`), lastLine];
  const infra2 = [raft(50, `${c} lost leader ${a} at term 4`), ...elected(c)];
  expect(toldOf(storyOf({ infra0: elected(a), infra1: elected(b), infra2 })).causes).toEqual([]);
});

it('log diagnosis attributes a start without an id to the current id of a replaced member', () => {
  const life = (at: number, id: string) => [...start(at), raft(at + 1, `${id} elected leader ${a} at term 4`)];
  const { members } = storyOf({ infra1: [...life(10, b), ...life(20, c), ...start(30)] });
  expect(Object.fromEntries(members.map(({ id, lives }) => [id, lives.length]))).toEqual({ [b]: 1, [c]: 2 });
});

it('log diagnosis gives only a lower bound for an outage if the other logs begin after the stall of the leader', () => {
  const infra1 = [
    raft(42, `${b} elected leader ${b} at term 7`),
    info(49.8, `etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 3.8s, to ${a})`),
    raft(49, `${b} changed leader from ${b} to ${a} at term 8`),
  ];
  expect(toldOf(storyOf({ infra1, infra2: [lastLine] })).outages).toMatchObject([{ seconds: 1, isAtLeast: true }]);
});

it.each([
  [55, 1.5],
  [57, 2.5],
])(
  'log diagnosis does not overstate an election from second 55 to %d in a log with whole seconds',
  (elected, seconds) => {
    const infra2 = [
      raft(40, `${c} elected leader ${a} at term 7`),
      raft(55, `${c} lost leader ${a} at term 8`),
      raft(elected, `${c} elected leader ${b} at term 9`),
      lastLine,
    ];
    expect(toldOf(storyOf({ infra2 })).outages).toMatchObject([{ seconds }]);
  },
);

it('log diagnosis reports a wrong member ID unless it is brief and the peer then connects', () => {
  const mismatch = (at: number) => info(at, `rafthttp: streaming request ignored (ID mismatch got ${b} want ${c})`);
  const active = info(45.8, `rafthttp: peer ${a} became active`);
  const causes = (...infra1: string[]) => toldOf(storyOf({ infra1 })).causes;
  expect(causes(mismatch(45.7), active)).toEqual([]);
  expect(causes(mismatch(45.7), active, mismatch(45.9))).toHaveLength(1);
  expect(causes(mismatch(20), mismatch(45.7), active)).toHaveLength(1);
});

it('log diagnosis does not say that a removed member keeps connecting if it was rejected only once', () => {
  const rejected = (at: number) =>
    `2027-01-03 15:49:${at}.714000 W | rafthttp: rejected the stream from peer ${b} since it was removed`;
  expect(toldOf(storyOf({ infra2: [rejected(39), lastLine] })).causes).toEqual([]);
  expect(toldOf(storyOf({ infra2: [rejected(39), rejected(55), lastLine] })).causes).toHaveLength(1);
});

it('log diagnosis does not count the voters of an old configuration that a starting member replays', () => {
  const voters = (second: number, ...ids: string[]) =>
    `raft2027/01/03 15:49:${second} INFO: ${b} switched to configuration voters=(${ids.map((id) => BigInt(`0x${id}`)).join(' ')})`;
  const count = (...lines: string[]) => {
    const { members } = storyOf({ infra1: [voters(20, a, b, c), ...start(30), voters(30, b), ...lines] });
    return clusterStoryOf(members).votersOf(members[0]!);
  };
  expect([count(), count(info(31, 'embed: ready to serve client requests'))]).toEqual([3, 1]);
});

it('log diagnosis separates a replaced member from its successor if the log begins with the removal', () => {
  const infra1 = [
    info(20.6, 'etcdserver: the member has been permanently removed from the cluster').replace(' I ', ' E '),
    info(20.7, `rafthttp: peer ${a} became inactive (message send to peer failed)`),
    ...start(25),
  ];
  expect(storyOf({ infra1 }).members.flatMap(({ lives }) => lives)).toHaveLength(2);
});

it('log diagnosis separates two processes if the log begins with a shutdown', () => {
  const infra1 = [
    info(20.6, 'pkg/osutil: received terminated signal, shutting down...'),
    info(20.7, `rafthttp: peer ${a} became inactive (message send to peer failed)`),
    ...start(25),
  ];
  expect(storyOf({ infra1 }).members.flatMap(({ lives }) => lives)).toHaveLength(2);
});

describe('when a follower is killed after another member has left', () => {
  const old = 'cd20bf980c1c3bd6';
  const elected = (at: number, id: string) => raft(at, `${id} elected leader ${a} at term 7`);
  const stop = (at: number) => info(at, 'pkg/osutil: received terminated signal, shutting down...');
  const removal = info(12, 'etcdserver: the member has been permanently removed from the cluster').replace(
    ' I ',
    ' E ',
  );
  const voters = [a, b, c].map((id) => BigInt(`0x${id}`)).join(' ');
  const infra0 = [
    elected(10, a),
    `raft2027/01/03 15:49:20 INFO: ${a} switched to configuration voters=(${voters})`,
    info(30, `rafthttp: peer ${c} became inactive (message send to peer failed)`),
  ];
  const infra2 = [
    elected(10, c),
    info(29, 'mvcc: store.index: compact 9'),
    info(40, 'etcdmain: etcd Version: 3.4.23'),
    elected(41, c),
    lastLine,
  ];
  const replacement = [...start(20), elected(21, b), lastLine];

  it.each([
    [
      'adds no outage if only its own log shows its removal',
      { 'old.log': [elected(10, old), removal], infra1: replacement },
      0,
    ],
    ['adds no outage if it was replaced', { infra1: [elected(10, old), stop(12), ...replacement] }, 0],
    [
      'adds an outage if its replacement never had a leader',
      { infra1: [elected(10, old), stop(12), ...start(20), raft(21, `${b} no leader at term 7`), lastLine] },
      1,
    ],
  ])('the departed member %s', (_, logs, count) => {
    expect(toldOf(storyOf({ infra0, infra2, ...logs })).outages).toHaveLength(count);
  });
});

it('log diagnosis reports no second outage when a paused leader resumes and steps down', () => {
  const infra1 = [
    raft(42, `${b} elected leader ${b} at term 7`),
    info(48.99, `etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 3.8s, to ${a})`),
    raft(49, `${b} lost leader ${b} at term 8`),
    raft(49, `${b} elected leader ${a} at term 8`),
  ];
  expect(toldOf(storyOf({ infra1 })).outages).toMatchObject([{ seconds: 1, isAtLeast: true }]);
});

it('log diagnosis does not derive the time of a kill from a lost connection that was then restored', () => {
  const infra1 = [
    raft(40, `${b} elected leader ${a} at term 7`),
    info(42, 'mvcc: store.index: compact 9'),
    ...start(53),
  ];
  const infra2 = [
    raft(40, `${c} elected leader ${a} at term 7`),
    info(41.3, `rafthttp: peer ${b} became inactive (message send to peer failed)`),
    info(41.4, `rafthttp: peer ${b} became active`),
  ];
  expect(clusterStoryOf(storyOf({ infra1, infra2 }).members).ends).toMatchObject([{ isExact: false }]);
});

it('log diagnosis does not blame a stall on the kill that follows it', () => {
  const infra1 = [
    ...start(35),
    info(36, 'embed: ready to serve client requests'),
    raft(42, `${b} elected leader ${b} at term 7`),
    info(49.8, `etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 3.8s, to ${a})`),
    ...start(58),
  ];
  expect(toldOf(storyOf({ infra1 })).causes.map(({ id }) => id)).toEqual(['standstill', 'killed']);
});

it('log diagnosis reports an outage in which the logs begin, although the members restart soon after it', () => {
  const log = (id: string) => [
    `raft2027/01/03 15:49:40 INFO: ${id} became candidate at term 7`,
    raft(43, `${id} elected leader ${a} at term 8`),
    info(44.5, 'mvcc: store.index: compact 279'),
    info(50, 'etcdmain: etcd Version: 3.4.23'),
    raft(51, `${id} elected leader ${a} at term 9`),
    info(51.5, 'embed: ready to serve client requests'),
  ];
  expect(toldOf(storyOf({ infra0: log(a), infra1: log(b) })).outages[0]).toMatchObject({
    seconds: 3,
    isAtLeast: true,
    cause: 'lost-leader',
  });
});
