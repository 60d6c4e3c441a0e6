/** From the output of kubectl to the diagnosis. The inputs are written by hand, in the formats of kubectl and crictl. */
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import {
  type Clue,
  type Contribution,
  diagnoseFindings,
  measurementsOf,
} from '../../../src/checks/diagnosis/causes.ts';
import { podContribution } from '../../../src/checks/rules/pods/pods.ts';
import type { KnownMember } from '../../../src/checks/view/member-pods.ts';
import type { SavedEvidence } from '../../../src/collect/saved/saved-evidence.ts';
import { parsePods } from '../../../src/outputs/kubernetes/parse-pods.ts';

const collectedAt = '2026-03-01T10:05:00Z';

function contribution(texts: readonly string[], members: readonly KnownMember[] = []): Contribution {
  const pods = texts.flatMap((text, file) => parsePods(text).items.map((pod) => ({ ...pod, file })));
  const saved = { collectedAt, pods } as Partial<SavedEvidence> as SavedEvidence;
  return podContribution({ checkedAt: '2030-01-01T00:00:00Z', saved }, members);
}

function results(...texts: string[]): readonly string[] {
  const { findings, clues } = contribution(texts);
  return [...clues.map(({ finding }) => finding!), ...findings].map(
    ({ status, trouble, id }) => `${status} ${trouble ?? id}`,
  );
}

const server = {
  name: 'etcd',
  image: 'registry.k8s.io/etcd:3.6.4-0',
  command: ['etcd', '--name=cp1', '--advertise-client-urls=https://10.0.0.1:2379'],
  env: [{ name: 'ETCD_ROOT_PASSWORD', value: 'hunter2' }],
  resources: { limits: { memory: '256Mi' } },
};
const manifest = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'etcd-cp1', namespace: 'kube-system' },
  spec: { nodeName: 'cp1', containers: [server] },
};
const running = { ready: true, state: { running: { startedAt: '2026-02-01T10:00:00Z' } } };
const backOff = { ready: false, restartCount: 7, state: { waiting: { reason: 'CrashLoopBackOff' } } };
const exit = (terminated: object): object => ({
  lastState: { terminated: { finishedAt: '2026-03-01T10:00:00Z', ...terminated } },
});
const oom = { reason: 'OOMKilled', exitCode: 137 };
const pod = (...parts: object[]): object => ({
  ...manifest,
  status: { phase: 'Running', containerStatuses: [Object.assign({ name: 'etcd' }, ...parts) as object] },
});
const json = (value: object): string => JSON.stringify(value, null, 4);
const list = (...items: object[]): object => ({ apiVersion: 'v1', items, kind: 'List' });
const event = (reason: string, message: string, lastTimestamp = '2026-03-01T10:04:00Z'): object => ({
  metadata: { name: 'etcd-cp1.1' },
  involvedObject: { kind: 'Pod', name: 'etcd-cp1', namespace: 'kube-system' },
  ...{ reason, message, lastTimestamp },
});
const killing = event('Killing', 'Container etcd failed liveness probe, will be restarted');
const probe = (code: number): object =>
  event('Unhealthy', `Liveness probe failed: HTTP probe failed with statuscode: ${code}`);

const described = (state: string, events = ''): string => `Name:             etcd-0
Namespace:        apps
Node:             ${state === '' ? '<none>' : 'n1/10.0.0.1'}
Status:           ${state === '' ? 'Pending' : 'Running'}
Containers:
  etcd:
    Container ID:  containerd://1
    Image:         docker.io/bitnami/etcd:3.5.21
${state}
    Environment:
      ETCD_ROOT_PASSWORD:  hunter2
Events:
  Type     Reason   Age                From     Message
  ----     ------   ----               ----     -------
  ${events}
`;
const crashed = `    State:          Waiting
      Reason:       CrashLoopBackOff
    Last State:     Terminated
      Reason:       Error
      Message:      {"level":"info","msg":"starting"}
{"level":"fatal","msg":"discovery failed","error":"listen tcp 10.0.0.1:2380: bind: address already in use"}

      Exit Code:    1
      Started:      Sun, 01 Mar 2026 10:00:00 +0000
      Finished:     Sun, 01 Mar 2026 10:00:01 +0000
    Ready:          False
    Restart Count:  5`;
const unbound =
  'Warning  FailedScheduling  25m  default-scheduler  0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims.';
const mountFailure =
  '3m  Warning  FailedMount  pod/etcd-0  MountVolume.SetUp failed for volume "certs" : secret "certs" not found';

describe('the parser of saved kubectl output', () => {
  const oomKilled = pod(backOff, exit(oom));
  it.each([
    ['JSON', json(oomKilled)],
    ['JSON on one line', JSON.stringify(list(oomKilled))],
    ['concatenated JSON', `${json(list())}\n${json(list(manifest, oomKilled))}`],
    ['a truncated list', json(list(oomKilled, oomKilled)).slice(0, -200)],
    ['YAML documents', `${stringify(manifest)}---\n${stringify(oomKilled)}`],
    ['a YAML list', stringify(list(manifest, oomKilled), { indentSeq: false, aliasDuplicateObjects: false })],
    ['quoted YAML with CRLF line endings', stringify(oomKilled).replace(/^(.*)\n/gm, '>   $1\r\n')],
  ])('reads an etcd pod from %s', (_, text) => {
    const { items } = parsePods(text);
    expect(items).toMatchObject([{ memberName: 'cp1', addresses: ['10.0.0.1'], restarts: 7, memoryLimit: '256Mi' }]);
    expect(JSON.stringify(items)).not.toContain('hunter2');
  });

  it.each([
    ['a manifest without a status', stringify(manifest)],
    [
      'a pod that only runs sleep',
      json({ ...pod(running), spec: { containers: [{ ...server, command: ['sleep', 'infinity'] }] } }),
    ],
    [
      'JSON whose fields have the wrong types',
      json({ metadata: { name: 'etcd-0' }, spec: 1, status: { containerStatuses: [null, 3] } }),
    ],
    ...[
      'etcd-guard-cp1',
      'etcd-quorum-guard-85b4c88c96-nmk5g',
      'etcd-operator-6f49c4498d-2r5dw',
      'my-etcd-pre-upgrade-x7c85',
      'etcd-backup-29012345-abcde',
      'kube-apiserver-etcd-1',
    ].map((name) => [`a row for the pod ${name}`, `${name}  0/1  Error  3  5d`]),
  ])('finds no etcd pod in %s', (_, text) => {
    expect(parsePods(text)).toEqual({ items: [], rest: text });
  });

  it('returns unrelated output as the remaining text', () => {
    const other = 'Error: context deadline exceeded';
    expect(parsePods(`${described(crashed)}${other}\n${json(oomKilled)}`).rest).toBe(other);
  });
});

describe('the diagnosis of saved kubectl output', () => {
  it.each([
    ['a healthy pod', [json(pod(running)), json(probe(503))], ['pass pods']],
    ['a current OOM kill', [json(pod(backOff, exit(oom)))], ['fail out-of-memory']],
    ['a recent OOM kill', [json(pod(running, exit(oom)))], ['warn out-of-memory']],
    ['an old OOM kill', [json(pod(running, exit({ ...oom, finishedAt: '2026-02-01T10:00:00Z' })))], ['pass pods']],
    ['a reboot', [json(pod(running, { restartCount: 9 }, exit({ reason: 'Unknown', exitCode: 255 })))], ['pass pods']],
    ['a crash loop', [json(pod(backOff, exit({ exitCode: 1 })))], ['fail crash-loop']],
    ['a failing probe', [json(pod(backOff)), json(list(probe(503), killing))], ['fail probe-restarts']],
    ['a probe that gets HTTP 404', [json(pod(backOff)), json(list(probe(404), killing))], ['fail wrong-probe']],
    [
      'a sandbox that keeps stopping',
      [json(pod(backOff, exit({ exitCode: 0 }))), json({ ...event('SandboxChanged', ''), count: 4 })],
      ['fail sandbox-restarts'],
    ],
    ['only the events of a failing probe', [json(list(probe(503), killing))], ['warn probe-restarts']],
    ['only harmless events', [json(probe(503))], []],
    ['a termination message about a port in use', [described(crashed)], ['fail port-taken']],
    ['a crash in an excerpt of kubectl describe', [`  etcd:\n    Container ID:  x\n${crashed}`], ['fail port-taken']],
    ['an unbound volume claim', [described('', unbound)], ['fail volume-unbound']],
    ['a mount failure', ['etcd-0  0/1  ContainerCreating  0  9m', mountFailure], ['fail volume-mount']],
    ['a mount failure that is over', [mountFailure, '1m  Normal  Started  pod/etcd-0  Started container etcd'], []],
    ['an image pull error', ['apps  my-etcd-0  0/1  ImagePullBackOff  0  9m'], ['fail image-pull']],
    ['an eviction', ['etcd-0  0/1  Evicted  0  9m'], ['fail pod-evicted']],
    ['a pod that is not ready', ['etcd-0  0/1  Running  0  9m  10.0.0.1  n1  <none>  <none>'], ['fail pod-not-ready']],
    ['a starting pod', ['etcd-0  0/1  Running  0  9s'], ['warn pod-not-ready']],
    ['a failing sidecar', ['etcd-cp1  3/4  CrashLoopBackOff  8 (1m ago)  9d'], ['warn crash-loop']],
    ['two failed pods of five', ['etcd-3  0/1  Error  1  9d\netcd-4  0/1  Error  1  9d'], ['fail crash-loop']],
    [
      'two failed pods of three',
      ['etcd-0  1/1  Running  0  9d\netcd-1  0/1  OOMKilled  4  9d\netcd-2  0/1  Pending  0  9d'],
      ['fail out-of-memory', 'fail pod-not-running', 'fail too-few-pods'],
    ],
    [
      'a running and an earlier exited container in crictl',
      [
        'aaaaaaaaaaaaa  a9e7e6b294baf  2 hours ago  Running  etcd  1  ccccccccccccc  etcd-cp1',
        'bbbbbbbbbbbbb  a9e7e6b294baf  3 days ago   Exited   etcd  0  ddddddddddddd  etcd-cp1',
      ],
      ['pass pods'],
    ],
  ])('that shows %s gives the findings $2', (_, texts, expected) => {
    expect(results(...texts)).toEqual(expected);
  });

  it('asks for the previous log of a crash-looping pod, and prefers a cause found in that log', () => {
    const { findings } = contribution([json(pod(backOff))], [{ name: 'cp1', addresses: [], isRunning: null }]);
    expect(findings[0]!.remedy).toContain('kubectl -n kube-system logs etcd-cp1 --previous');
    expect(diagnoseFindings(findings).causes).toMatchObject([{ members: ['cp1'], confidence: 'unknown' }]);
    const logged: Clue = {
      ...{ state: 'abnormal', signal: 'log-port-taken', problem: 'port-taken', effect: 'later', members: ['cp1'] },
      reason: { member: 'cp1', from: 'log', id: 'port-taken', words: '', proof: null, remedy: null },
    };
    const { causes } = diagnoseFindings(findings, [logged, ...measurementsOf(findings[0]!)]);
    expect(causes).toMatchObject([{ confidence: 'confirmed', reasons: [{ id: 'port-taken' }] }]);
  });
});
