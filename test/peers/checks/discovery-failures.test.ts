/**
 * Diagnoses the logs of real etcd members that fail to bootstrap through a private discovery service. etcd logs no fatal line
 * in that case, and blames a reused token for almost every error.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { bench } from '../../tools/bench.ts';
import { type Etcd, startEtcd } from '../../tools/etcd.ts';
import { freePort } from '../../tools/ports.ts';
import { etcd34, etcd35 } from '../../tools/releases.ts';
import { ServerProcess } from '../../tools/server-process.ts';
import type { LogDocument } from '../../tools/told.ts';

const token = 'qzj7token';

describe.each([
  ['3.4 with a text log', [etcd34.etcd]],
  ['3.4 with a JSON log', [etcd34.etcd, '--logger=zap']],
  ['3.5', [etcd35.etcd]],
])('bench check fails the log of etcd %s, and hides its discovery token,', (_, program) => {
  let service: Etcd;
  let peerUrl: string;
  beforeAll(async () => {
    service = await startEtcd({ args: ['--enable-v2'] });
    peerUrl = `http://127.0.0.1:${await freePort()}`;
  });
  afterAll(() => service.stop());

  /** Starts the same member each time, with an empty data directory. */
  async function startMember(discoveryUrl: string) {
    const folder = await mkdtemp(join(tmpdir(), 'qb-discovery-'));
    const clientUrl = `http://127.0.0.1:${await freePort()}`;
    const flags = [
      ...[`--listen-client-urls=${clientUrl}`, `--advertise-client-urls=${clientUrl}`],
      ...[`--listen-peer-urls=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`],
    ];
    const member = new ServerProcess([...program, ...flags, `--discovery=${discoveryUrl}`], { cwd: folder });
    onTestFinished(async () => {
      await member.stop();
      await rm(folder, { recursive: true });
    });
    return { member, folder };
  }

  /** Checks the log once the member has exited, or has begun to retry. */
  async function expectProblem(discoveryUrl: string, trouble: string) {
    const { member, folder } = await startMember(discoveryUrl);
    await member.waitForLog(/retry/);
    const logFile = join(folder, 'etcd.log');
    await writeFile(logFile, member.log);
    const { code, stdout } = await bench('check', '--log', logFile, '--json');
    const { causes } = JSON.parse(stdout) as LogDocument;
    expect([code, causes[0]?.trouble], member.log).toEqual([1, trouble]);
    expect(stdout).not.toContain(token);
  }

  it('if the service is down', async () => {
    await expectProblem(`http://127.0.0.1:${await freePort()}/v2/keys/${token}`, 'discovery');
  });

  it('if the URL is not in the v2 API', () => expectProblem(`${service.url}/${token}`, 'discovery'));

  it('if the cluster size is not set', () => expectProblem(`${service.url}/v2/keys/${token}`, 'discovery'));

  it('if the member has registered before, and has lost its data', async () => {
    const url = `${service.url}/v2/keys/used/${token}`;
    await fetch(`${url}/_config/size`, { method: 'PUT', body: new URLSearchParams({ value: '1' }) });
    const { member } = await startMember(url);
    await member.ready(/serving (insecure )?client/);
    await member.stop();
    await expectProblem(url, 'discovery-used');
  });
});
