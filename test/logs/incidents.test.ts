/**
 * Diagnoses the logs of real clusters with injected faults, recorded from etcd 3.4.23 (text and JSON), 3.5.1, 3.6.15
 * and 3.7.1. Each cluster had three members and some load. Runs of identical lines are thinned out, as etcd and
 * journald do themselves.
 */
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { filesIn } from '../../src/archive/tar.ts';
import { type LogDocument, toldOf } from '../tools/told.ts';
import { LogStoryReader } from '../../src/logs/story.ts';

const savedMs = Date.UTC(2026, 11, 20, 16);
const recorded = new Map<string, Map<string, string>>();
const archive = brotliDecompressSync(readFileSync(new URL('recorded/incidents.tar.br', import.meta.url)));
for (const { name, content } of filesIn(archive)) {
  const [release, incident, file] = name.split('/');
  const logs = recorded.get(`${release!} ${incident!}`) ?? new Map<string, string>();
  recorded.set(`${release!} ${incident!}`, logs.set(file!.replace('.log', ''), content.toString()));
}

type Wrap = (line: string, origin: string, atMs: number) => string;

/** All members in files of their own, or in one file with lines in the order of their times. */
function judged(incident: string, wrap: Wrap = (line) => line, inOne = false): LogDocument {
  const reader = new LogStoryReader();
  const lines = [...recorded.get(incident)!].flatMap(([origin, text]) => {
    let atMs = 0;
    return text.split('\n').flatMap((line) => {
      atMs = timeOf(line) ?? atMs;
      return line === '' ? [] : [{ origin, atMs, text: wrap(line, origin, atMs) }];
    });
  });
  if (inOne) lines.sort((a, b) => a.atMs - b.atMs);
  const takers = new Map<string, (line: string) => void>();
  for (const { origin, text } of lines) {
    const file = inOne ? 'all' : origin;
    if (!takers.has(file)) takers.set(file, reader.file(file, savedMs));
    for (const line of text.split('\n')) takers.get(file)!(line);
  }
  return toldOf(reader.story);
}

function timeOf(line: string): number | null {
  const [, day, time] = /(\d{4}[-/]\d\d[-/]\d\d)[T ](\d\d:\d\d:\d\d(?:\.\d{3})?)/.exec(line) ?? [];
  return day === undefined ? null : Date.parse(`${day.replaceAll('/', '-')}T${time!}Z`);
}

const found = ({ causes }: LogDocument): string => {
  const [first] = causes;
  return first === undefined ? 'nothing' : `${first.id} ${first.member ?? ''}`.trim();
};

/** What was done, and the cause and the member that the first sentence has to name. */
const incidents: readonly (readonly [incident: string, cause: string])[] = [
  ['3.7 healthy', 'nothing'],
  ['3.7 routine', 'nothing'],
  // From 3.6, member by member.
  ['3.7 upgrade', 'nothing'],
  ['3.7 kill-leader', 'killed m1'],
  ['3.7 pause-leader', 'standstill m0'],
  ['3.7 cpu', 'cpu m1'],
  ['3.7 slow-disk', 'slow-disk m2'],
  ['3.7 cut-leader', 'cut-off m1'],
  ['3.7 defrag', 'defragmentation m2'],
  ['3.7 quota-mended', 'quota'],
  ['3.7 disk-full', 'disk-full m1'],
  ['3.7 big-reads', 'large-reads m1'],
  ['3.7 lost-data', 'lost-data m1'],
  ['3.7 wrong-ca', 'certificate m1'],
  ['3.7 expired', 'certificate m2'],
  ['3.7 other-cluster', 'other-cluster m2'],
  ['3.7 no-state', 'removed m2'],
  ['3.6 healthy', 'nothing'],
  ['3.6 stop-leader', 'nothing'],
  ['3.6 routine', 'nothing'],
  ['3.6 kill-leader', 'killed m2'],
  ['3.6 kill-follower', 'killed m1'],
  ['3.6 kill-stays', 'killed m1'],
  ['3.6 pause-leader', 'standstill m1'],
  ['3.6 cpu', 'cpu m1'],
  ['3.6 slow-disk', 'slow-disk m1'],
  ['3.6 cut-leader', 'cut-off m1'],
  ['3.6 cut-follower', 'cut-off m1'],
  ['3.6 defrag', 'defragmentation m1'],
  ['3.6 quota', 'quota'],
  ['3.6 disk-full', 'disk-full m1'],
  ['3.6 big-reads', 'large-reads m1'],
  ['3.6 lost-data', 'lost-data m1'],
  ['3.6 wrong-ca', 'certificate m2'],
  ['3.6 expired', 'certificate m2'],
  ['3.6 other-cluster', 'other-cluster m2'],
  ['3.6 no-state', 'removed m2'],
  // A member was upgraded from 3.5, with data of the API that 3.6 has dropped.
  ['3.6 upgrade-refused', 'start m2'],
  ['3.5 healthy', 'nothing'],
  ['3.5 stop-leader', 'nothing'],
  // Compactions, backups, defragmentations, a restart of each member, a learner that comes and goes.
  ['3.5 routine', 'nothing'],
  ['3.5 kill-leader', 'killed m0'],
  ['3.5 kill-follower', 'killed m1'],
  ['3.5 kill-stays', 'killed m2'],
  ['3.5 pause-leader', 'standstill m1'],
  ['3.5 cpu', 'cpu m2'],
  ['3.5 slow-disk-a-little', 'slow-disk m1'],
  ['3.5 slow-disk', 'slow-disk m2'],
  ['3.5 cut-leader', 'cut-off m0'],
  ['3.5 cut-follower', 'cut-off m1'],
  ['3.5 defrag', 'defragmentation m0'],
  ['3.5 quota', 'quota'],
  ['3.5 disk-full', 'disk-full m1'],
  ['3.5 big-reads', 'large-reads m2'],
  ['3.5 lost-data', 'lost-data m0'],
  ['3.5 wrong-ca', 'certificate m1'],
  ['3.5 expired', 'certificate m2'],
  ['3.5 other-cluster', 'other-cluster m2'],
  ['3.5 no-state', 'removed m2'],
  ['3.4 healthy', 'nothing'],
  ['3.4 stop-leader', 'nothing'],
  ['3.4 routine', 'nothing'],
  ['3.4 kill-leader', 'killed m2'],
  ['3.4 kill-follower', 'killed m0'],
  ['3.4 kill-stays', 'killed m2'],
  ['3.4 pause-leader', 'standstill m2'],
  ['3.4 cpu', 'cpu m0'],
  ['3.4 slow-disk', 'slow-disk m0'],
  ['3.4 cut-leader', 'cut-off m1'],
  ['3.4 cut-follower', 'cut-off m1'],
  ['3.4 defrag', 'defragmentation m1'],
  ['3.4 quota', 'quota'],
  ['3.4 disk-full', 'disk-full m1'],
  ['3.4 big-reads', 'large-reads m2'],
  ['3.4 lost-data', 'lost-data m2'],
  ['3.4 wrong-ca', 'certificate m1'],
  ['3.4 expired', 'certificate m2'],
  ['3.4 other-cluster', 'other-cluster m2'],
  ['3.4 no-state', 'removed m2'],
  ['3.4-json routine', 'nothing'],
  ['3.4-json kill-leader', 'killed m1'],
  ['3.4-json slow-disk-a-little', 'slow-disk m0'],
  ['3.4-json expired', 'certificate m2'],
  ['3.4-json no-state', 'removed m2'],
];

function describeCause(cause: string): string {
  const [id, member] = cause.split(' ');
  if (id === 'nothing') return 'no problem';
  return `the cause "${id!}"${member === undefined ? '' : ` on member ${member}`}`;
}

describe('the diagnosis of logs from a real cluster', () => {
  for (const [incident, cause] of incidents)
    it(`names ${describeCause(cause)} for the recorded incident "${incident.split(' ')[1]!}" on etcd ${incident.split(' ')[0]!}`, () => {
      const verdict = judged(incident);
      expect(found(verdict), verdict.answer).toBe(cause);
    });

  it('is tested for every recorded incident', () => {
    expect([...recorded.keys()].sort()).toEqual(incidents.map(([incident]) => incident).sort());
  });
});

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const iso = (atMs: number): string => new Date(atMs).toISOString();
const syslog = (atMs: number, month: string): string => {
  const date = new Date(atMs);
  return `${month} ${String(date.getUTCDate()).padStart(2)} ${date.toISOString().slice(11, 19)}`;
};

const wrappings: Readonly<Record<string, Wrap>> = {
  journalctl: (line, host, atMs) => `${syslog(atMs, months[11]!)} ${host} etcd[1674]: ${line}`,
  'journalctl in Spanish': (line, host, atMs) => `${syslog(atMs, 'dic')} ${host} etcd[1674]: ${line}`,
  'journalctl -o short-iso': (line, host, atMs) => `${iso(atMs).slice(0, 19)}+0000 ${host} etcd[1674]: ${line}`,
  'journalctl -o json': (line, host, atMs) =>
    JSON.stringify({ MESSAGE: line, _HOSTNAME: host, SYSLOG_IDENTIFIER: 'etcd', __REALTIME_TIMESTAMP: `${atMs}000` }),
  'a file of containerd': (line, _, atMs) => `${iso(atMs).replace('Z', '111222Z')} stderr F ${line}`,
  'a file of containerd, in pieces': (line, _, atMs) =>
    `${iso(atMs)} stderr P ${line.slice(0, 40)}\n${iso(atMs)} stderr F ${line.slice(40)}`,
  'a file of Docker': (line, _, atMs) => JSON.stringify({ log: `${line}\n`, stream: 'stderr', time: iso(atMs) }),
  'kubectl logs --timestamps': (line, _, atMs) => `${iso(atMs).replace('Z', '111222Z')} ${line}`,
  'kubectl logs --prefix': (line, pod) => `[pod/${pod}/etcd] ${line}`,
  stern: (line, pod) => `${pod} etcd ${line}`,
  compose: (line, service) => `${service.padEnd(8)} | ${line}`,
  k0s: (line, _, atMs) => `time="${iso(atMs).slice(0, 19)}Z" level=info msg=${JSON.stringify(line)} component=etcd`,
  'colours and the line ends of Windows': (line) => `\u001b[33m${line}\u001b[0m\r`,
};

describe('the diagnosis is the same when the logs are saved in the format of', () => {
  const sample = ['3.5 kill-leader', '3.4 pause-leader', '3.4 quota', '3.5 wrong-ca'].map((name) =>
    incidents.find(([incident]) => incident === name)!,
  );
  it.each(Object.keys(wrappings))('%s', (name) => {
    const answers = sample.map(([incident]) => found(judged(incident, wrappings[name])));
    expect(answers).toEqual(sample.map(([, cause]) => cause));
  });

  it.each(['journalctl', 'journalctl -o json', 'kubectl logs --prefix', 'compose'])(
    '%s, with all members in one file',
    (name) => {
      const answers = sample.map(([incident]) => found(judged(incident, wrappings[name], true)));
      expect(answers).toEqual(sample.map(([, cause]) => cause));
    },
  );
});

describe('when a terminal has truncated the log lines', () => {
  const cut: Wrap = (line) => (line.length > 200 ? `${line.slice(0, 200)}>` : line);

  it.each(['3.5 kill-leader', '3.5 cpu', '3.5 slow-disk', '3.5 lost-data'])(
    'the diagnosis of the recorded incident "%s" is unchanged',
    (incident) => {
      expect(found(judged(incident, cut))).toBe(new Map(incidents).get(incident));
    },
  );

  it('the text omits unknown values instead of printing placeholders', () => {
    const inJson = [...recorded.keys()].filter((incident) => !incident.startsWith('3.4 '));
    const told = inJson.flatMap((incident) => {
      const { causes, timeline } = judged(incident, cut);
      return [...causes, ...timeline].map(({ words }) => words);
    });
    expect(told.filter((words) => /undefined|null|NaN|\b0 ms| [.,;: ]|[\s:]$/.test(words))).toEqual([]);
  });
});

it('a startup line about an environment variable is attributed to the process that follows it', () => {
  const used = '"msg":"recognized and used environment variable","variable-name":"ETCD_NAME"}';
  const verdict = judged('3.5 kill-follower', (line) => {
    const head = /^(.*"caller":)"etcdmain[^"]*","msg":"Running: "/.exec(line)?.[1];
    return head === undefined ? line : `${head}"flags/flag.go:113",${used}\n${line}`;
  });
  expect(verdict.answer).toMatch(/^At 15:22:02 m1 was killed.* restarted 5\.\d+ s later\.$/);
});

it('a crash is described by the first error that the process logged', () => {
  expect(judged('3.6 upgrade-refused').answer).toMatch(
    /m2 exited: .*v2 API request.*\(detected disallowed v2 WAL for stage --v2-deprecation=write-only\), and the logs show no restart; .* version changed from 3\.5\.1 to 3\.6\.15 /,
  );
});

describe('the log of a single member', () => {
  const alone = (incident: string, member: string): string => {
    const reader = new LogStoryReader();
    const take = reader.file(member, savedMs);
    for (const line of recorded.get(incident)!.get(member)!.split('\n')) take(line);
    return found(toldOf(reader.story));
  };

  it('gives only an upper bound for the downtime of a killed member', () => {
    const reader = new LogStoryReader();
    const take = reader.file('m1', savedMs);
    for (const line of recorded.get('3.6 kill-follower')!.get('m1')!.split('\n')) take(line);
    expect(toldOf(reader.story).answer).toMatch(/m1 was killed.* restarted within 7\.\d+ s\.$/);
  });

  // A leader that is to stop hands over. The others do not see why.
  it.each(incidents.filter(([, cause]) => cause === 'nothing'))(
    'shows no problem for the harmless recorded incident "%s"',
    (incident) => {
      expect(['m0', 'm1', 'm2'].map((member) => alone(incident, member))).toEqual(['nothing', 'nothing', 'nothing']);
    },
  );

  it.each(['3.4', '3.5', '3.6', '3.7'])(
    'of etcd %s blames the member of another cluster, not its own member',
    (release) => {
      const causes = ['m0', 'm1'].map((member) => alone(`${release} other-cluster`, member));
      for (const cause of causes) expect(cause).toMatch(/^other-cluster member [0-9a-f]+$/);
    },
  );
});

describe('an exceeded quota in etcd 3.6 or later (which logs no alarm)', () => {
  const later = (ms: number): string =>
    `{"level":"info","ts":"${iso(ms)}","caller":"mvcc/index.go:194","msg":"compact tree index","revision":9}`;

  it('counts as resolved after a defragmentation', () => {
    expect(judged('3.7 quota-mended')).toMatchObject({ exitCode: 0, causes: [{ holds: false }] });
  });

  it('is not reported as ongoing when no later line shows that', () => {
    const reader = new LogStoryReader();
    const take = reader.file('m0', savedMs);
    const lines = recorded
      .get('3.6 quota')!
      .get('m0')!
      .split('\n')
      .filter((line) => line !== '');
    for (const line of [...lines, later(timeOf(lines.at(-1)!)! + 3_600_000)]) take(line);
    const { answer, exitCode } = toldOf(reader.story);
    expect(answer).toMatch(/^At 18:48:50 .* does not log whether the alarm is still raised/);
    expect(exitCode).toBe(1);
  });

  it('is recognized from failed health probes alone', () => {
    const reader = new LogStoryReader();
    reader.file(
      'm0',
      savedMs,
    )(
      '{"level":"warn","ts":"2026-12-20T19:02:21.831Z","caller":"etcdhttp/health.go:202","msg":"serving /health false due to an alarm","alarm":"memberID:5529973365984444053 alarm:NOSPACE "}',
    );
    expect(found(toldOf(reader.story))).toBe('quota');
  });
});

it('clock and time zone differences between members do not change the diagnosis', () => {
  const aheadMs: Readonly<Record<string, number>> = { m0: 0, m1: 7 * 3_600_000, m2: 20_000 };
  const shift: Wrap = (line, origin, atMs) => {
    const there = iso(atMs + aheadMs[origin]!);
    const [day, time] = [there.slice(0, 10), there.slice(11, 19)];
    return line.replace(/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/, `${day}T${time}`);
  };
  const verdict = judged('3.5 kill-leader', shift);
  expect(found(verdict)).toBe('killed m0');
  expect(verdict.answer).toMatch(/^At 15:21:15 m0, the leader, was killed.* restarted 5\.\d+ s later; writes stopped/);
});

it('the log of a single member reveals what happened to the other members', () => {
  const reader = new LogStoryReader();
  const take = reader.file('m1', savedMs);
  for (const line of recorded.get('3.4 kill-leader')!.get('m1')!.split('\n')) take(line);
  expect(toldOf(reader.story).answer).toMatch(
    /^At 15:31:32 member [0-9a-f]+, the leader, was killed or crashed, and was back/,
  );
});

it.each([
  '2026-12-20 15:22:11.000000 C | mvcc: cannot commit tx (write /data/member/snap/db: no sp',
  '{"level":"fatal","ts":"2026-12-20T15:22:11.000Z","caller":"backend/batch_tx.go:292","msg":"failed to commit tx","error":"write /data/db: no space l',
])('a log that breaks off in the middle of a "no space" error is diagnosed as a full disk: %s', (line) => {
  const reader = new LogStoryReader();
  const take = reader.file('m1', savedMs);
  take('2026-12-20 15:21:10.155001 I | etcdmain: etcd Version: 3.4.23');
  take(line);
  expect(found(toldOf(reader.story))).toBe('disk-full m1');
});

describe('log lines of other programs explain why etcd stopped', () => {
  const member = recorded.get('3.5 kill-follower')!.get('m1')!.split('\n');
  const second = member.findIndex((line, i) => i > 0 && line.includes('"msg":"Running: "'));
  it.each([
    ['m1 kernel: Out of memory: Killed process 812 (etcd) total-vm:11GB, anon-rss:4GB', 'out-of-memory'],
    ["m1 systemd[1]: etcd.service: Failed with result 'oom-kill'.", 'out-of-memory'],
    ['m1 kubelet[900]: Container etcd failed liveness probe, will be restarted', 'failed-probe'],
    ['m1 systemd[1]: etcd.service: Main process exited, code=killed, status=9/KILL', 'killed'],
    ['m1 microk8s.daemon-etcd[981]: flag provided but not defined: -enable-v2', 'start'],
  ])('the journal line "%s" gives the cause "%s"', (line, cause) => {
    const reader = new LogStoryReader();
    const take = reader.file('m1', savedMs);
    const wrapped = (each: string, program: string): string => `Dec 20 15:22:02 m1 ${program}: ${each}`;
    for (const each of member.slice(0, second)) take(wrapped(each, 'etcd[812]'));
    take(`Dec 20 15:22:02 ${line}`);
    for (const each of member.slice(second)) take(wrapped(each, 'etcd[990]'));
    expect(found(toldOf(reader.story))).toBe(`${cause} m1`);
  });
});

it('names the keys of a slow request, if it has any', () => {
  const reader = new LogStoryReader();
  const take = reader.file('m0', savedMs);
  const slow = { level: 'warn', caller: 'txn/util.go:93', msg: 'apply request took too long', took: '1.9s' };
  take(JSON.stringify({ ...slow, ts: '2026-12-20T10:00:01.000Z', prefix: '', request: 'authenticate:<name:"al" >' }));
  take(
    JSON.stringify({
      ...slow,
      ts: '2026-12-20T10:00:02.000Z',
      prefix: 'read-only range ',
      request: 'key:"/registry/pods/a" ',
    }),
  );
  const words = toldOf(reader.story).timeline.map((row) => row.words);
  expect(words).toEqual(['slow write request took 1.9 s', 'slow read request under "/registry/pods" took 1.9 s']);
});
