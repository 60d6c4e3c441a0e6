/** A cluster that is completely down, seen from the hosts of all its members. */
import { expect, it } from 'vitest';
import type { LocalMemberEvidence, SilenceEvidence } from '../../src/collect/member-artifacts.ts';
import type { ListedMember } from '../../src/collect/network/startup-evidence.ts';
import { previewLog } from '../../src/collect/saved/pasted.ts';
import { found } from '../../src/collect/seen.ts';
import { judgeSilence } from '../tools/judges.ts';

const checkedAt = '2026-03-01T10:00:30.000Z';
const names = ['cp1', 'cp2', 'cp3'];
const startedAt = '2026-03-01T10:00:00.000Z';

function listed(name: string, local: string): ListedMember {
  const peer = {
    url: `https://${name}:2380`,
    fault: 'refused',
    addresses: [],
    connectMs: null,
    transfer: null,
    tcp: null,
  } as const;
  const unknown = { clusterId: null, listsLocal: null, hasTls: null, certificateFault: null, clientPort: null };
  return { name, isLocal: name === local, isLearner: false, peer, movedTo: null, ...unknown };
}

const volume = {
  mountPoint: '/var',
  isReadOnly: false,
  totalBytes: 2 ** 36,
  inodes: 1e6,
  freeInodes: 9e5,
  consumers: [],
};
const certificate = { path: '/pki/server.crt', of: '--cert-file', isAuthority: false, isForeign: false };

const states = {
  typo: () => ({ log: found('/var/log/etcd.log') }),
  full: () => ({ volumes: [{ ...volume, freeBytes: 0 }] }),
  stopped: () => ({}),
  silent: () => ({ startedAt }),
  expired: () => ({ startedAt, certificates: [{ ...certificate, validTo: '2026-02-01T00:00:00.000Z' }] }),
  waiting: (name) => ({
    startedAt,
    startup: {
      lock: null,
      listeners: [{ address: '0.0.0.0', port: 2379 }],
      view: {
        ...{ client: { url: `https://${name}:2379`, fault: 'silent', addresses: [] }, peerPort: null },
        ...{ isJoining: false, clusterId: 'c1', members: names.map((each) => listed(each, name)) },
      },
    },
  }),
} satisfies Record<string, (name: string) => Partial<LocalMemberEvidence>>;

type State = keyof typeof states;

function judge(kind: SilenceEvidence['kind'], all: readonly State[]) {
  const members = all.map((state, i) => {
    const name = names[i]!;
    return { id: null, name, host: name, startedAt: null, log: null, certificates: [], ...states[state](name) };
  });
  const story = previewLog('flag provided but not defined: -snapshot-cuont\nUsage:\n');
  const logs = names.flatMap((name, i) => (all[i] === 'typo' ? { ...story.members[0]!, name } : []));
  const endpoints = names.map((name) => `https://${name}:2379`);
  return judgeSilence({
    evidence: { checkedAt, endpoints, why: `cannot reach ${endpoints[0]}`, remedy: null, kind, certificate: null },
    local: { members, others: [] },
    ...(logs.length > 0 && { story: { ...story, members: logs } }),
  });
}

it.each<[string, SilenceEvidence['kind'], State[], string[]]>([
  [
    'gives one cause for three members with the same misspelled flag',
    'refused',
    ['typo', 'typo', 'typo'],
    ['cp1,cp2,cp3 unknown-flag'],
  ],
  [
    'gives separate causes for a misspelled flag, a full disk and a member that waits for its peers',
    'timeout',
    ['waiting', 'typo', 'full'],
    ['cp2 unknown-flag', 'cp3 disk-full', 'cp1 peer-down'],
  ],
  [
    'groups two members with a misspelled flag, and lists the one that waits for them separately',
    'refused',
    ['typo', 'waiting', 'typo'],
    ['cp1,cp3 unknown-flag', 'cp2 peer-down'],
  ],
  [
    'names a full disk first, and lists a stopped and a silent member separately',
    'refused',
    ['stopped', 'silent', 'full'],
    ['cp3 disk-full', 'cp1 ', 'cp2 '],
  ],
  ['gives one cause for three stopped members', 'refused', ['stopped', 'stopped', 'stopped'], ['cp1,cp2,cp3 ']],
  [
    'groups two members with expired certificates, and lists a stopped one separately',
    'refused',
    ['stopped', 'expired', 'expired'],
    ['cp2,cp3 certificate-time', 'cp1 '],
  ],
  ['gives one cause without a reason if all three run but time out', 'timeout', ['silent', 'silent', 'silent'], [' ']],
])('when no member responds, the report %s', (_, kind, all, expected) => {
  const { causes, findings, exitCode } = judge(kind, all);
  const reasonsOf = ({ reasons = [] }: (typeof causes)[number]) => [...new Set(reasons.map(({ id }) => id))];
  expect(causes.map((cause) => `${cause.members.join()} ${reasonsOf(cause).join()}`)).toEqual(expected);
  expect(causes[0]!.id).toBe('unreachable');
  expect(findings.map(({ id }) => id).sort()).toEqual(causes.map(({ id }) => id).sort());
  expect(exitCode).toBe(6);
});

it('a reason that all members share is stated once', () => {
  expect(judge('refused', ['typo', 'typo', 'typo']).causes[0]!.words.match(/snapshot-cuont/g)).toHaveLength(1);
});
