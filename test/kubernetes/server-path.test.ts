/** Real kubectl versions behind a gateway that selects the cluster by the path of the URL, as Rancher and Lens do. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Kubectl } from '../../src/collect/kube/kubectl.ts';
import { serviceTransport } from '../../src/collect/prometheus/service-transport.ts';

const prefix = execFileSync(join(import.meta.dirname, 'install.sh'), ['--prefix'], { encoding: 'utf8' }).trim();

async function startGateway(path: string): Promise<{ kubeconfig: string; requests: readonly string[] }> {
  const directory = mkdtempSync(join(tmpdir(), 'qb-gateway-'));
  const [key, cert, kubeconfig] = [join(directory, 'key'), join(directory, 'cert'), join(directory, 'config')];
  const certificate = 'req -x509 -newkey ed25519 -nodes -subj /CN=gateway -addext subjectAltName=DNS:gateway';
  execFileSync('openssl', [...certificate.split(' '), '-keyout', key, '-out', cert], { stdio: 'ignore' });
  const requests: string[] = [];
  const gateway = createServer({ key: readFileSync(key), cert: readFileSync(cert) }, ({ url, headers }, response) => {
    requests.push(`${headers.authorization} ${url}`);
    response.end('{"spec":{"ports":[{"port":9090}]}}');
  });
  onTestFinished(() => {
    gateway.close();
    rmSync(directory, { recursive: true });
  });
  await once(gateway.listen(0, '127.0.0.1'), 'listening');
  const server = `https://127.0.0.1:${(gateway.address() as AddressInfo).port}${path}`;
  const config = {
    clusters: [{ name: 'a', cluster: { server, 'certificate-authority': cert, 'tls-server-name': 'gateway' } }],
    users: [{ name: 'a', user: { token: 'abc' } }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
  };
  writeFileSync(kubeconfig, JSON.stringify(config));
  return { kubeconfig, requests };
}

it.each([
  ['../kubectl-1.33/bin', '/k8s/clusters/c-1'],
  ['../kubectl-1.33/bin', '/k8s/clusters/c-1/'],
  ['bin', '/k8s/clusters/c-1'],
])('%s/kubectl sends every request to the cluster at %s', async (bin, path) => {
  const { kubeconfig, requests } = await startGateway(path);
  vi.stubEnv('PATH', join(prefix, bin));
  onTestFinished(() => void vi.unstubAllEnvs());
  const kubectl = await Kubectl.open({ context: 'a', kubeconfig });
  await kubectl.probe('/readyz');
  const prometheus = await serviceTransport(kubectl, { namespace: 'm', name: 'p', port: null, prefix: '' });
  await prometheus.send('api/v1/query', new URLSearchParams({ query: 'up' }));
  const service = '/api/v1/namespaces/m/services/p';
  const paths = ['/version', '/readyz', service, `${service}:9090/proxy/api/v1/query?query=up`];
  expect(requests).toEqual(paths.map((each) => `Bearer abc /k8s/clusters/c-1${each}`));
});
