/** Tests which kubectl errors end a check, and which affect only one request. A shell script stands in for kubectl. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Kubectl } from '../../src/collect/kube/kubectl.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'qb-kubectl-'));
  vi.stubEnv('PATH', directory);
  vi.stubEnv('KUBERNETES_SERVICE_HOST', '');
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

const fails = (stderr: string): string => `echo '${stderr}' >&2; exit 1`;
const unauthorized = fails('error: You must be logged in to the server (Unauthorized)');
const etcdTimeout = fails('Error from server: etcdserver: request timed out');
const listPods = ['get', '--raw=/api/v1/pods'];

/** The keys are parts of a command line, and the values are what the script does for them. */
function open(responses: Readonly<Record<string, string>>, program = 'kubectl'): Promise<Kubectl> {
  const all = { 'config view': 'echo "https://api.example:6443||"', ...responses };
  const cases = Object.entries(all).map(([part, response]) => `*'${part}'*) ${response};;`);
  writeFileSync(join(directory, program), `#!/bin/sh\ncase "$*" in\n${cases.join('\n')}\nesac\n`, { mode: 0o755 });
  return Kubectl.open({ context: null, kubeconfig: null });
}

it('oc is used if kubectl is missing, and the check fails without either', async () => {
  await expect(open({}, 'other')).rejects.toMatchObject({ code: 'KUBECTL_MISSING', exitCode: 2 });
  expect((await open({}, 'oc')).words).toEqual(['oc']);
});

it.each([
  ['KUBECONFIG', 2, { 'config view': fails('error: current-context must exist in order to minify') }],
  ['KUBE_LOGIN', 2, { '/version': unauthorized }],
  ['KUBE_UNREACHABLE', 6, { '/version': fails('Unable to connect to the server: EOF') }],
])(
  'connecting with kubectl stops with the error %s and exit code %i if its first checks fail',
  async (code, exitCode, responses) => {
    await expect(open(responses)).rejects.toMatchObject({ code, exitCode });
  },
);

it('the error suggests --ssh if no API server can reach its etcd', async () => {
  const kubectl = await open({ '/pods': etcdTimeout, '/readyz': etcdTimeout });
  const line = expect.stringContaining('bench check --ssh HOSTS') as string;
  await expect(kubectl.run(listPods)).rejects.toMatchObject({ exitCode: 6, line });
});

it('a request is retried if only one API server has lost its etcd', async () => {
  const mark = join(directory, 'failed');
  const kubectl = await open({ '/pods': `[ -f ${mark} ] || { : >${mark}; ${etcdTimeout}; }; echo pods` });
  expect(await kubectl.run(listPods)).toBe('pods\n');
});

it('a 401 from a kubelet is not mistaken for an expired login', async () => {
  const kubectl = await open({ '/pods': unauthorized });
  const log = kubectl.run(['get', '--raw=/api/v1/namespaces/kube-system/pods/etcd-cp2/log?container=etcd']);
  await expect(log).rejects.toMatchObject({ reason: 'failed', right: null });
  await expect(kubectl.run(listPods)).rejects.toMatchObject({ code: 'KUBE_LOGIN' });
});

it('a kubectl process that does not respond is stopped', async () => {
  const kubectl = await open({ exec: 'exec /bin/sleep 60', 'port-forward': 'exec /bin/sleep 60' });
  const timedOut = { reason: 'failed', message: 'no response within 0.05 s' };
  await expect(kubectl.run(['exec'], 50)).rejects.toMatchObject(timedOut);
  await expect(kubectl.forward({ namespace: 'a', name: 'b' }, [2381], 50)).rejects.toMatchObject(timedOut);
});

it.each([
  ['', 'unset'],
  ['/opt/lib', '/opt/lib'],
])("kubectl runs with the user's original LD_LIBRARY_PATH (%j), not with that of bench", async (original, expected) => {
  vi.stubEnv('BENCH_USER_LD_LIBRARY_PATH', original);
  vi.stubEnv('LD_LIBRARY_PATH', '/quorumbench/lib');
  const kubectl = await open({ '/pods': 'echo "${LD_LIBRARY_PATH-unset}"' });
  expect(await kubectl.run(listPods)).toBe(`${expected}\n`);
});

it.each([
  ['v1.33.4', 'get --server=https://api.example --raw=/k8s/c-1/api/v1/pods'],
  ['v4.40.0', 'get --server=https://api.example --raw=/k8s/c-1/api/v1/pods'],
  ['v1.34.0', 'get --raw=/api/v1/pods'],
])("the path in the API server's URL is kept with kubectl %s", async (gitVersion, sent) => {
  const kubectl = await open({
    'config view': 'echo "https://user:secret@api.example/k8s/c-1||"',
    '--client': `echo '${JSON.stringify({ clientVersion: { gitVersion } })}'`,
    pods: 'printf %s "$*"',
  });
  expect(await kubectl.run(listPods)).toBe(sent);
  expect(await kubectl.run(['exec', 'pods/a'])).toBe('exec pods/a');
});
