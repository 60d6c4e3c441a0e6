/** The README's two lines and the installations of docs/install.md, with each supported major version of Node.js and npm. */
import { describe, expect, it } from 'vitest';
import { useCheckout } from './checkout.ts';

// The first two are the oldest that package.json allows. The others follow the latest release.
describe.each([
  { node: '20.19.0', npm: '10' },
  { node: '22.13.0', npm: '11' },
  { node: '24', npm: '12' },
  { node: '26', npm: '12' },
])('Node.js $node with npm $npm', (toolchain) => {
  const checkout = useCheckout(toolchain);

  it('runs the benchmark without a warning from Node.js', async () => {
    const { stdout, stderr } = await checkout.shell('npm ci && npx bench run workloads/s.yaml');
    expect(stdout).toMatch(/^PASS /m);
    expect(stderr).not.toMatch(/\(node:\d+\)|EBADENGINE/);
  });

  it('passes the unit tests', async () => {
    expect((await checkout.shell('npm test')).stdout).toMatch(/Tests .*\d+ passed/);
  });

  it('installs from a clone, a tarball and a Git URL', async () => {
    expect((await checkout.shell('npm run test:e2e -- e2e/package')).stdout).toMatch(/Tests .*\d+ passed/);
  });

  it('builds an archive that runs', async () => {
    await checkout.shell('npm run package && tar xzf quorumbench-*.tar.gz -C ..');
    expect((await checkout.shell('../quorumbench/bench --version')).stdout).toContain(`(commit ${checkout.commit})`);
  });
});
