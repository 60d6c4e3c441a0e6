/**
 * A delay or failure of the tunnel that bench uses to reach a member is not a finding, and must not hide problems that
 * the members report themselves.
 */
import { expect, it } from 'vitest';
import type { ClusterEvidence } from '../../src/collect/cluster-evidence.ts';
import { found, unseen } from '../../src/collect/seen.ts';
import { judgeCluster } from '../tools/judges.ts';
import { away, healthy, withDown, withMember } from './cluster-cases.ts';

const lost = { ...away, status: unseen('the port-forward to infra3 failed: lost connection to pod', 'tunnel') };
const down = withDown(healthy, 2);

it.each<[string, ClusterEvidence, readonly string[]]>([
  ['does not blame a member for a failed tunnel', withMember(2, () => lost), []],
  ['does not blame a member for a stalled tunnel', withMember(2, () => ({ ...lost, takesConnections: true })), []],
  [
    'reports a member as down if its tunnel failed and its peers cannot reach it either',
    { ...down, members: down.members.map((each, i) => (i === 2 ? { ...each, ...lost } : each)) },
    ['members', 'quorum-margin'],
  ],
  [
    'ignores a clock offset that is within the uncertainty of a slow probe',
    withMember(2, () => ({ clockAheadMs: found(1_900), clockErrorMs: 2_000 })),
    [],
  ],
  [
    'reports a clock offset that exceeds the uncertainty of the probe',
    withMember(2, () => ({ clockAheadMs: found(9_000), clockErrorMs: 2_000 })),
    ['clocks'],
  ],
])('a cluster check through tunnels %s', (_, evidence, expected) => {
  const { findings } = judgeCluster({ ...evidence, isTunneled: true });
  expect(findings.filter(({ status }) => status === 'warn' || status === 'fail').map(({ id }) => id)).toEqual(expected);
});
