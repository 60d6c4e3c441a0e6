/** What the errors of clients contribute to the diagnosis of saved files, and which commands collect the missing evidence. */
import { describe, expect, it } from 'vitest';
import { missingEvidence } from '../../src/checks/advice/missing-evidence.ts';
import type { Answer } from '../../src/checks/answer.ts';
import { conclude } from '../../src/checks/assess/verdict.ts';
import { diagnoseFindings } from '../../src/checks/diagnosis/causes.ts';
import { clientContribution } from '../../src/checks/rules/clients/client-errors.ts';
import type { SavedInput } from '../../src/checks/view/saved-cluster.ts';
import type { SavedEvidence } from '../../src/collect/saved/saved-evidence.ts';
import { parseClientErrors } from '../../src/outputs/client-errors.ts';

function inputOf(text: string, more: Partial<SavedEvidence> = {}): SavedInput {
  const clientErrors = parseClientErrors(text, 'paste.txt').items.map((item) => ({ ...item, file: 0 }));
  const none = { collectors: [], files: [], etcdctl: [], scrapes: [], pods: [], hosts: [] };
  return {
    checkedAt: '2026-12-01T00:00:00Z',
    saved: { ...none, collectedAt: null, ignoredFiles: 0, clientErrors, ...more },
  };
}

function diagnosed(input: SavedInput): Pick<Answer, 'causes' | 'findings'> {
  const { findings, clues } = clientContribution(input, []);
  return diagnoseFindings(findings, clues);
}

function commandsFor(input: SavedInput): readonly string[] {
  return missingEvidence(input, diagnosed(input) as Answer).flatMap(({ commands = [] }) => commands);
}

const refusedAt = (endpoint: string): string => `dial tcp ${endpoint}: connect: connection refused`;
const refused = refusedAt('127.0.0.1:2379');
const quota = 'Error from server: etcdserver: mvcc: database space exceeded';
const healthy: Partial<SavedEvidence> = {
  etcdctl: [{ kind: 'health', endpoint: '10.0.0.5:2379', isHealthy: true, tookMs: 5, error: null, file: 0 }],
};

describe('the diagnosis of client errors in saved files', () => {
  it.each([
    [`${refused}\n${quota}`, 'quota', 'confirmed'],
    ['Error: dial tcp: lookup etcd-0.db on 10.96.0.10:53: no such host', 'unknown-name', 'confirmed'],
    [refused, 'no-listener', 'unknown'],
    ['Error: context deadline exceeded', 'no-answer', 'unknown'],
    ['ERROR etcd did something new', 'wrapper-error', 'unknown'],
  ])('maps the text %j to the problem "%s", with the confidence "%s"', (text, trouble, confidence) => {
    expect(diagnosed(inputOf(text)).causes).toMatchObject([{ trouble, confidence }]);
  });

  const burst = (count: number): string => `2026-03-01T10:00:00Z ERROR ${refused}\n`.repeat(count);
  const archive: Partial<SavedEvidence> = { ...healthy, collectors: ['must-gather'] };
  it.each<[string, string, Partial<SavedEvidence>, string]>([
    ['fails for a pasted client error', refused, {}, 'FAIL'],
    ['warns about a pasted client error next to a healthy status', refused, healthy, 'WARNING'],
    ['passes despite sporadic errors in an archive', burst(2), archive, 'PASS'],
    ['passes despite errors long before the end of a log', `${burst(400)}2026-03-01T11:00:00Z ready`, healthy, 'PASS'],
    [
      'passes despite errors long before the archive was collected',
      burst(20),
      { ...archive, collectedAt: '2026-03-02T10:00:00Z' },
      'PASS',
    ],
    [
      'fails for persistent errors in an archive without an endpoint status',
      burst(20),
      { collectors: ['must-gather'] },
      'FAIL',
    ],
  ])('%s', (_, text, more, severity) => {
    expect(conclude({ ...diagnosed(inputOf(text, more)), blocks: [], meaning: '' }).verdict).toBe(severity);
  });
});

describe('the advice on collecting missing evidence', () => {
  it('asks for the log of a member that is down, unless the given log shows why', () => {
    const input = { ...inputOf(''), story: { members: [{ name: 'infra2' }] } } as unknown as SavedInput;
    const down = { id: 'members', trouble: 'member-down', members: ['infra2'], confidence: 'confirmed' };
    const linesFor = (cause: object): readonly string[] =>
      missingEvidence(input, { verdict: 'FAIL', causes: [cause] } as unknown as Answer).flatMap(({ lines }) => lines);
    expect(linesFor(down)[0]).toMatch(/log from infra2/);
    expect(linesFor({ ...down, reasons: [{ id: 'unknown-flag' }] })).toEqual([]);
  });

  it.each([
    [`error execution phase upgrade: ${refused}`, '/var/log/pods/kube-system_etcd-', true],
    [`k3s[1]: ${refused}`, 'journalctl -u k3s ', true],
    [`rke2[1]: ${refused}`, 'journalctl -u rke2-server ', true],
    [`k0s[1]: ${refused}`, 'journalctl -u k0scontroller ', true],
    [`TASK [etcd : Configure]\n${refused}`, 'etcdctl.sh endpoint status', true],
    [`patroni[1]: ${refusedAt('db1:2379')}`, 'etcdctl --endpoints db1:2379 ', true],
    [`milvus ${refusedAt('etcd:2379')}`, 'docker compose logs', true],
    [refusedAt('x.x.x.x:2379'), 'etcdctl endpoint status', true],
    [`[talos] ${refusedAt('10.0.0.5:2379')}`, 'talosctl -n 10.0.0.5 logs etcd', false],
    [`EtcdMembersDegraded: ${refused}`, 'oc -n openshift-etcd logs', false],
    [refusedAt('db-etcd-1.db-etcd-headless.prod.svc.cluster.local:2379'), 'kubectl -n prod logs db-etcd-1 ', false],
  ])('after the client error %j suggests a command that contains %j', (text, command, hasShell) => {
    const commands = commandsFor(inputOf(text));
    expect(commands.join('\n')).toContain(command);
    expect(commands[0] === 'sudo bench check --endpoints local').toBe(hasShell);
    expect(commands.at(-1)).toMatch(/^bench check etcd\.log /);
  });

  it.each([
    [`error execution phase check-etcd: ${refusedAt('10.0.0.5:2379')}`, /^sudo crictl exec .* member list/],
    ['etcdctl: rpc error: desc = "error reading server preface: EOF"', /--endpoints https:\S+ --cacert CA_FILE/],
    ['cp1  etcd  Running  Fail  2m ago  Health check failed: context deadline exceeded', /^talosctl -n cp1 logs/],
    [refusedAt('kv-2.kv.prod.svc.cluster.local:2379'), /^kubectl -n prod logs kv-2 --tail/],
    ['ERROR dial tcp 10.0.0.5:2379: i/o timeout', /curl -sS -m 5 http:\/\/10.0.0.5:2379\/version$/],
    ['[error] [lua] config_etcd.lua:1: failed to fetch data from etcd', /v3\/maintenance\/status$/],
  ])('adapts the suggested commands to the error %j', (text, commands) => {
    expect(commandsFor(inputOf(text)).join('\n')).toMatch(commands);
  });

  it('suggests only kubectl commands for a managed control plane', () => {
    const commands = commandsFor(
      inputOf('Server Version: v1.30.4-eks-a737599\nError from server: etcdserver: request timed out'),
    );
    expect(commands.map((command) => command.split(' ')[0])).toEqual(['kubectl', 'kubectl']);
  });

  it('asks for nothing if the error proves the cause', () => {
    expect(commandsFor(inputOf(quota))).toEqual([]);
  });

  it('suggests commands that include an existing input file without overwriting it', () => {
    const files = [{ path: 'etcd.log', uses: [], problem: null, node: null, modifiedMs: 1 }];
    expect(commandsFor(inputOf(refused, { files })).at(-1)).toMatch(/^bench check new-etcd\.log .* etcd\.log$/);
  });
});
