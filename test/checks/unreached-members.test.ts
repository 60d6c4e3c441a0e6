/** A member that accepts connections but does not respond to this host gets the remedy of the problem that the finding names. */
import { expect, it } from 'vitest';
import { unseen } from '../../src/collect/seen.ts';
import { troubles } from '../../src/troubles/table.gen.ts';
import { judgeCluster } from '../tools/judges.ts';
import { away, withMember } from './cluster-cases.ts';

it.each([
  ['timed out', 'no-client-served'],
  ['x509: certificate signed by unknown authority', 'certificate-ca'],
] as const)(
  'a member that accepts connections, but whose status request fails with "%s", is diagnosed with the problem "%s" and its remedy',
  (error, trouble) => {
    const { findings } = judgeCluster(
      withMember(2, () => ({ ...away, status: unseen(error), takesConnections: true })),
    );
    expect(findings.find(({ id }) => id === 'members')).toMatchObject({ trouble, remedy: troubles[trouble].remedy });
  },
);
