/** Clients that fail on a healthy quorum of real etcd. `RECORD=1` saves the bundles that `npm test` replays. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { bench } from '../../tools/bench.ts';
import { cases } from '../../tools/cases.ts';
import { TestCa } from '../../tools/certificates.ts';
import { type Etcd, startEtcd, startEtcdCluster } from '../../tools/etcd.ts';
import { applications, prepare, rootUser } from '../../tools/failing-clients.ts';
import { etcd34, etcd35, etcd36, etcd37 } from '../../tools/releases.ts';

async function check(...args: readonly string[]): Promise<CheckVerdict> {
  return JSON.parse((await bench('check', '--json', ...args)).stdout) as CheckVerdict;
}

/** The findings about failing clients. A busy host may cause others. */
function failuresIn({ findings }: CheckVerdict): readonly string[] {
  return findings
    .filter(({ id, status }) => /^(refusals|rejected-requests|failing-requests|log-)/.test(id) && status !== 'pass')
    .map(({ id, trouble }) => `${id} ${trouble}`);
}

describe.each(cases([etcd37], [etcd34, etcd35, etcd36, etcd37]))(
  'bench check on etcd $version',
  { timeout: 120_000 },
  (release) => {
    let members: Etcd[];
    let apps: ReturnType<typeof applications>;
    beforeAll(async () => {
      members = await startEtcdCluster(3, { binary: release.etcd, args: ['--bcrypt-cost=4'] });
      await prepare(members[0]!.url);
      apps = applications(members[0]!.url);
    }, 60_000);
    afterAll(async () => {
      await apps.close();
      await Promise.all(members.map((member) => member.stop()));
    });

    const checkDuring = (pauses: Parameters<typeof apps.during>[0], name: string): Promise<CheckVerdict> => {
      const isRecorded = process.env['RECORD'] === '1' && release === etcd37;
      const bundle = isRecorded ? ['--bundle', `test/golden/bundles-8/clients-${name}.tgz`] : [];
      const args = ['--endpoints', members.map(({ url }) => url).join(), '--user', rootUser, ...bundle];
      return apps.during({ readsAndWrites: 50, ...pauses }, () => check(...args));
    };

    it('does not report short watches, live leases, or a burst of errors that has ended', async () => {
      for (let i = 0; i < 30; i++)
        await Promise.allSettled([
          apps.attempts.deniedRead(),
          apps.attempts.wrongPassword(),
          apps.attempts.futureRead(),
        ]);
      expect(failuresIn(await checkDuring({ shortWatch: 100, liveLease: 200 }, 'healthy'))).toEqual([]);
    });

    it('does not report its own requests that are rejected because it lacks the root role', async () => {
      const { code, stdout } = await bench('check', '--json', '--endpoints', members[0]!.url, '--user', 'app:example');
      // 3.6.4 allows only root to read the status, so the check does not start.
      if (release === etcd36) return expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
      const { findings } = JSON.parse(stdout) as CheckVerdict;
      expect(findings.filter(({ failuresPerSec }) => failuresPerSec !== undefined)).toEqual([]);
    });

    const [first, ...others] = [
      ['compactedWatch', 200, 'rejected-requests compacted-revision'],
      ['deniedWatch', 1_000, 'rejected-requests rejected-requests'],
      ['deniedRead', 2_000, 'rejected-requests permission-denied'],
      ['expiredLeaseKeepAlive', 1_000, 'rejected-requests lease-gone'],
      ['aboveEtcdLimit', 1_000, 'refusals refused-writes'],
      ['wrongPassword', 2_000, 'rejected-requests login-refused'],
      ['missingUser', 500, 'rejected-requests login-refused'],
      ['noCredentials', 500, 'rejected-requests rejected-requests'],
      ['invalidToken', 500, 'rejected-requests old-token'],
      ['compactedRead', 500, 'rejected-requests compacted-revision'],
      ['deniedWrite', 2_000, 'refusals permission-denied'],
      ['expiredLeasePut', 1_000, 'refusals lease-gone'],
      ['longTransaction', 1_000, 'refusals refused-writes'],
    ] as const;
    it.each(cases([first, ...others.slice(0, 4)], [first, ...others]))(
      'reports a client whose requests keep failing (request kind "%s", sent every %i ms)',
      async (name, ms, expected) => {
        const verdict = await checkDuring(
          { [name]: ms },
          name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`),
        );
        expect(failuresIn(verdict)).toEqual([expected]);
        expect(verdict.verdict).not.toBe('PASS');
        expect(verdict.impact?.words).toMatch(/\d\/s/);
      },
    );
  },
);

it.each(cases([etcd37], [etcd35, etcd37]))(
  'etcd $version: failed TLS handshakes are a finding, and TCP probes are not',
  { timeout: 120_000 },
  async (release) => {
    const [folder, ca] = await Promise.all([mkdtemp(join(tmpdir(), 'qb-tls-')), TestCa.create()]);
    const { certPem, keyPem } = await ca.issue();
    const [certFile, keyFile, caFile, log] = [
      join(folder, 'crt'),
      join(folder, 'key'),
      join(folder, 'ca'),
      join(folder, 'etcd.log'),
    ];
    await Promise.all([writeFile(certFile, certPem), writeFile(keyFile, keyPem), writeFile(caFile, ca.certPem)]);
    const etcd = await startEtcd({ binary: release.etcd, tls: { certFile, keyFile } });
    const address = { host: '127.0.0.1', port: etcd.clientPort };
    const after = async (attempt: () => unknown): Promise<readonly string[]> => {
      for (let i = 0; i < 7; i++) await Promise.all([attempt(), sleep(1_000)]);
      await writeFile(log, etcd.log());
      return failuresIn(await check('--endpoints', etcd.url, '--cacert', caFile, '--log', log));
    };
    try {
      expect(await after(() => connect(address).end())).toEqual([]);
      const outdated = { ...address, minVersion: 'TLSv1', maxVersion: 'TLSv1.1', ciphers: 'ALL@SECLEVEL=0' } as const;
      expect(await after(() => connectTls(outdated).on('error', () => {}))).toEqual([
        expect.stringMatching(/^rejected-requests /),
      ]);
    } finally {
      await etcd.stop();
      await rm(folder, { recursive: true });
    }
  },
);
