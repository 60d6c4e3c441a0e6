/** A client's error must not lead to a change that only evidence from the server can justify. */
import { expect, it } from 'vitest';
import { clientRemedy, defragRemedy } from '../../src/checks/advice/client-steps.ts';
import { fromClientSide } from '../../src/outputs/clients/refine.ts';
import { troubleIn } from '../../src/troubles/find-trouble.ts';
import { type TroubleId, troubles } from '../../src/troubles/table.gen.ts';

it('the remedy for a client-side error does not advise changing members, data or certificates', () => {
  const change = /member (?:update|add|remove)|peer-urls|reissue|replace (?:the|that)|fix replace|chown|\bmove /i;
  const ids = (Object.keys(troubles) as TroubleId[]).filter((id) => {
    const { error, client, log } = troubles[id];
    return (error ?? client ?? log?.errors) !== undefined;
  });
  // The response to "member add", and the server's own message about its files.
  expect(ids.filter((id) => change.test(clientRemedy(fromClientSide(id, '')))).sort()).toEqual([
    'k3s-newer-files',
    'member-known',
  ]);
});

it.each([
  [String.raw`malformed HTTP response "\x15\x03\x03"`, 'client-without-tls'],
  ['tls: oversized record received with length 20527', 'tls-to-plain'],
  ['remote error: tls: bad certificate', 'client-certificate-rejected'],
  ['remote error: tls: unknown certificate authority', 'client-certificate-rejected'],
  ['rejected connection: remote error: tls: bad certificate', 'certificate'],
  ['x509: certificate signed by unknown authority', 'certificate-ca'],
  ['write backup.db.part: no space left on device', 'client-host-error'],
  ['rpc error: code = Unknown desc = no space left on device', 'disk-full'],
])('the client-side error $0 is diagnosed as the problem $1', (error, expected) => {
  expect(fromClientSide(troubleIn(error)!.id, error)).toBe(expected);
});

it('the remedy for an exceeded deadline suggests --command-timeout only for a defragmentation', () => {
  expect(defragRemedy('Failed to defragment etcd member[a:2379] (context deadline exceeded)')).toContain('timeout');
  expect(defragRemedy('context deadline exceeded')).toBeNull();
});
