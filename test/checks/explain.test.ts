/** Tests `bench explain`, which identifies the problem behind an error message pasted from any program. */
import { expect, it } from 'vitest';
import { explain } from '../../src/checks/advice/explain.ts';
import { renderExplanation } from '../../src/report/explanation-text.ts';
import { troubles } from '../../src/troubles/table.gen.ts';

it.each([
  { from: 'etcdctl', text: 'Error: etcdserver: mvcc: database space exceeded', trouble: 'quota' },
  {
    from: 'kube-apiserver',
    text: 'E0304 10:00:01.000001 1 status.go:71] apiserver received an error that is not an metav1.Status: rpctypes.EtcdError{code:0xe, desc:"etcdserver: leader changed"}',
    trouble: 'leader-changed',
  },
  {
    from: 'a Go client',
    text: 'rpc error: code = Unknown desc = etcdserver: user name is empty',
    trouble: 'no-user',
  },
  {
    from: 'an etcd log line whose error field is more specific than its message',
    text: '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/config_logging.go:160","msg":"rejected connection","error":"tls: client didn\'t provide a certificate"}',
    trouble: 'no-client-certificate',
  },
  {
    from: 'the journal',
    text: 'Mar 01 10:00:00 infra1 etcd[7]: listen tcp 10.0.0.5:2380: bind: address already in use',
    trouble: 'port-taken',
  },
  { from: 'a bare log message', text: 'slow fdatasync', trouble: 'slow-disk' },
  { from: 'bench check --log --json', text: 'data-locked', trouble: 'data-locked' },
])('bench explain recognizes an error message from $from', ({ text, trouble }) => {
  expect(explain(text)).toMatchObject({ trouble, isHarmless: false, nearest: [] });
});

it.each([
  ['MVCC: Database-Space-Exceeded after upgrade', 'quota'],
  ['etcdserver - request timed out', 'timed-out-requests'],
  ['leader changed', 'leader-changed'],
  ['Pods crash: no healthy etcd endpoint available', 'client-cannot-connect'],
  ['Headless service domain does not have an IP per initial...', 'bitnami-headless-service'],
  ['snapshot missing hash', 'snapshot-without-hash'],
])('bench explain recognizes the shortened or retyped message "%s"', (text, trouble) => {
  expect(explain(text).trouble).toBe(trouble);
});

it.each([
  'etcd cluster is healthy',
  'failed to start the cluster after a node reboot',
  'How do I add a member to the cluster?',
  'etcd uses too much memory with many keys',
])('bench explain matches no known problem to the vague text "%s", and suggests bench check', (text) => {
  expect(explain(text)).toMatchObject({ trouble: null, nearest: [] });
  expect(renderExplanation(explain(text), 120)).toContain('bench check FILE');
});

it('bench explain marks a harmless client warning', () => {
  const text = 'transport: Error while dialing: dial tcp 127.0.0.1:2379: operation was canceled';
  expect(explain(text)).toMatchObject({ trouble: 'canceled-connection', isHarmless: true });
});

it('bench explain repeats the address from the message in its explanation', () => {
  expect(explain('listen tcp 10.0.0.5:2380: bind: address already in use').words).toMatch(/port 10\.0\.0\.5:2380 /);
});

it('bench explain marks a message that a healthy etcd also logs as harmless', () => {
  expect(explain('simple token is not cryptographically signed')).toMatchObject({ trouble: null, isHarmless: true });
});

it.each([
  { text: 'space-quota', nearest: ['quota'] },
  { text: 'data-lock', nearest: ['data-locked'] },
  { text: 'the space of the database is exceeded', nearest: ['quota'] },
  { text: 'segfault at 0 ip 00007f', nearest: [] },
])(
  'bench explain does not recognize $text, and suggests the most similar problem, if there is one',
  ({ text, nearest }) => {
    const explanation = explain(text);
    expect(explanation).toMatchObject({ trouble: null, isHarmless: false });
    expect(explanation.nearest.slice(0, 1)).toEqual(nearest);
    expect(renderExplanation(explanation, 100)).toMatch(/^bench does not recognize this message\./);
  },
);

it('bench explain prints what the problem is, how to confirm it, and how to fix it', () => {
  const { why, check, remedy } = troubles['data-locked'];
  expect(renderExplanation(explain('data-locked'), 120).split('\n')).toEqual([
    expect.stringMatching(/^The data directory .* \(data-locked\)\.$/),
    why,
    expect.stringContaining(check!),
    '',
    remedy,
    '',
  ]);
});

it('bench explain explains a check id, followed by the problem that the check detects', () => {
  const explanation = explain('quota-used');
  expect(explanation).toMatchObject({ trouble: 'quota-near', checks: [{ id: 'quota-used', of: 'cluster' }] });
  expect(renderExplanation(explanation, 120)).toMatch(
    /^Check quota-used \(cluster\): .*\nThreshold: .*80.*95.* Source: .*\n\n.*\(quota-near\)/,
  );
});

it('bench explain explains a check that has no related etcd problem, and all checks that share an id', () => {
  expect(renderExplanation(explain('swap'), 120)).toMatch(/^Check swap \(machine\): [^]*swapoff -a/);
  expect(explain('members').checks.map(({ of }) => of)).toEqual(['cluster', 'period', 'run']);
  expect(explain('constructor')).toMatchObject({ trouble: null, checks: [] });
});
