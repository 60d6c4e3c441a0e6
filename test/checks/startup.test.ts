/** Why a member that runs on this host serves no clients, and when the probes must not name a cause. */
import { expect, it } from 'vitest';
import { type StartupCause, startupCause } from '../../src/checks/rules/quorum/startup.ts';
import { lockHolders } from '../../src/collect/file-locks.ts';
import type { PeerProbe, UrlFault } from '../../src/collect/network/network-evidence.ts';
import type { ClusterView, ListedMember } from '../../src/collect/network/startup-evidence.ts';

type Change = Partial<Omit<ListedMember, 'peer'>> & { readonly peer?: Partial<PeerProbe> };

function listed(n: number, { peer, ...change }: Change): ListedMember {
  const url = `http://10.0.0.${n}:2380`;
  return {
    ...{ name: `m${n}`, isLocal: n === 1, isLearner: false, clusterId: null, listsLocal: null, hasTls: null },
    ...{ certificateFault: null, clientPort: null, movedTo: null, ...change },
    peer: { url, fault: null, addresses: [], connectMs: null, transfer: null, tcp: null, ...peer },
  };
}

function causeOf(second: Change, third: Change, change: Partial<ClusterView> = {}): StartupCause | null {
  const view: ClusterView = {
    client: { url: 'http://10.0.0.1:2379', fault: 'silent', addresses: [] },
    peerPort: { url: 'http://10.0.0.1:2380', fault: null, addresses: [] },
    ...{ isJoining: false, clusterId: 'c1', members: [listed(1, {}), listed(2, second), listed(3, third)], ...change },
  };
  const listeners = [2379, 2380].map((port) => ({ address: '10.0.0.1', port }));
  const startup = { lock: null, listeners, view };
  return startupCause({ id: null, name: 'm1', startedAt: null, log: null, certificates: [], startup });
}

const failing = (fault: UrlFault, more: Change = {}): Change => ({ peer: { fault }, ...more });
const down = failing('refused');

it.each<[string, Change, string, boolean]>([
  ['both ports refuse connections', down, 'peer-down', true],
  [
    'only the peer port refuses connections',
    failing('refused', { clientPort: 'open' }),
    'peer-port-unreachable',
    false,
  ],
  ['both ports drop packets', failing('dropped'), 'no-way-between', true],
  ['only the peer port drops packets', failing('dropped', { clientPort: 'refused' }), 'no-way-between', false],
  ['the hostname is unknown', failing('unresolved'), 'peer-without-name', false],
  ['the hostname is loopback', { peer: { url: 'http://m2:2380', addresses: ['127.0.1.1'] } }, 'peer-url', false],
  ['the peer has moved', failing('refused', { movedTo: 'http://10.1.0.2:2380' }), 'peer-url', false],
  ['another cluster responds', { clusterId: 'c2', listsLocal: false }, 'other-cluster', false],
  ['the peer uses TLS', failing('reset', { hasTls: true }), 'plain-to-tls', false],
  ['the peer has no TLS', { peer: { url: 'https://10.0.0.3:2380' }, hasTls: false }, 'peer-without-tls', false],
  ["the peer's certificate has expired", { certificateFault: 'expired' }, 'certificate-time', false],
  [
    'the certificate lacks the source address',
    failing('reset', { uncertifiedSource: '10.0.0.99' }),
    'certificate-name',
    false,
  ],
  ['the packets of the TLS handshake are lost', failing('handshake-lost'), 'path-mtu', false],
])('the peer probes explain why a running member serves no clients if %s', (_, change, problem, isVague) => {
  expect(causeOf(down, change)).toMatchObject({ problem, isVague });
});

const loading = { peerPort: { url: 'http://10.0.0.1:2380', fault: 'silent', addresses: [] } } as const;

it('the peers are not blamed if a quorum is reachable, or if the member is not waiting for them', () => {
  expect(causeOf({}, down)).toBeNull();
  expect(causeOf(down, down, loading)).toBeNull();
  expect(causeOf({}, down, { ...loading, isJoining: true })).toBeNull();
  expect(causeOf(down, down, { ...loading, isJoining: true })?.problem).toBe('peer-down');
});

it('a reachable learner does not count towards the quorum', () => {
  expect(causeOf({ isLearner: true }, down)?.problem).toBe('peer-down');
});

it('a client URL without a listener is reported before unreachable peers', () => {
  const client = { url: 'http://127.0.0.1:2379', fault: 'refused', addresses: [] } as const;
  expect(causeOf(down, down, { client })?.problem).toBe('wrong-client-url');
});

it('lockHolders finds the processes that hold a file lock, and not those that wait for it', () => {
  const locks = [
    '1: FLOCK  ADVISORY  WRITE 41 08:01:77 0 EOF',
    '1: -> FLOCK  ADVISORY  WRITE 42 08:01:77 0 EOF',
    '2: FLOCK  ADVISORY  READ 43 08:01:778 0 EOF',
    '3: OFDLCK ADVISORY  WRITE -1 08:01:77 0 EOF',
  ];
  expect(lockHolders(locks.join('\n'), 77)).toEqual([41]);
});
