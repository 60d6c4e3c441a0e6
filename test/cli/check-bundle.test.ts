import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { readTar, writeTar } from '../../src/archive/tar.ts';
import type { Evidence } from '../../src/collect/evidence.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { forOthers, withoutSecrets } from '../../src/checks/evidence/redaction.ts';
import { masker } from '../../src/checks/evidence/shared-story.ts';
import { readBundle } from '../../src/library/read-bundle.ts';
import { configurationsIn } from '../../src/collect/config-files.ts';
import { readFileSync } from 'node:fs';
import { checkDocument } from '../../src/checks/check-verdict.ts';
import { writeBundle } from '../../src/library/write-bundle.ts';
import type { ClusterEvidence, MemberEvidence } from '../../src/collect/cluster-evidence.ts';
import { unseen } from '../../src/collect/seen.ts';
import { parseExposition } from '../../src/metrics/exposition.ts';
import { clusterCases, healthy } from '../checks/cluster-cases.ts';
import { machineCases } from '../checks/machine-cases.ts';

async function configOf(text: string): Promise<Evidence> {
  const found = await configurationsIn(Buffer.from(text), '/nowhere/etcd.service');
  return { config: { name: 'etcd.service', checkedAt: healthy.checkedAt, ...found } };
}

function packed(of: Evidence): Buffer {
  return writeBundle(of, judgeEvidence(of));
}

function evidence(json: string): Buffer {
  return gzipSync(writeTar(new Map([['bench-check/evidence.json', json]]), new Date(0)));
}

function membersOf(of: Evidence): readonly MemberEvidence[] {
  return of.cluster?.members ?? [];
}

/** Written by the first release, which had format 3. */
describe('a bundle that an earlier version saved', () => {
  it.each([
    ['cluster', 'PASS'],
    ['member-away', 'FAIL'],
    ['machine', 'PASS'],
    ['backup', 'PASS'],
    ['config', 'WARNING'],
    ['directories', 'PASS'],
    ['directory', 'WARNING'],
    ['tried', 'PASS'],
  ])('is still readable: the recorded file %s.tgz gets the verdict %s', (name, word) => {
    const bytes = readFileSync(new URL(`../golden/bundles/${name}.tgz`, import.meta.url));
    const of = readBundle(bytes, name);
    expect(judgeEvidence(of).verdict).toBe(word);
    expect(readBundle(packed(of), name)).toEqual(of);
  });
});

/** Recorded from three members of etcd 3.6. In slow-applies, --warning-apply-duration=1us made every put count as slow. */
describe('a bundle of format 5', () => {
  const golden = (name: string): Buffer => readFileSync(new URL(`../golden/bundles-5/${name}.tgz`, import.meta.url));

  it('is diagnosed as healthy', () => {
    const of = readBundle(golden('cluster'), 'x');
    const { exitCode, causes, findings } = checkDocument(judgeEvidence(of));
    expect({ exitCode, causes }).toEqual({ exitCode: 0, causes: [] });
    const passed = findings.filter(({ status }) => status === 'pass').map(({ id }) => id);
    expect(passed).toEqual(expect.arrayContaining(['members', 'alarms', 'wal-fsync-latency', 'cpu']));
    expect(membersOf(of).map(({ name }) => name)).toEqual(['infra0', 'infra1', 'infra2']);
    expect(readBundle(packed(forOthers(of)), 'x')).toHaveProperty('cluster');
  });

  it('has its metrics digest recomputed from the raw scrapes', () => {
    const saved = JSON.parse(readTar(gunzipSync(golden('cluster'))).get('evidence.json')!) as {
      evidence: ClusterEvidence;
    };
    const stored = saved.evidence.members.map(({ metrics }) => metrics);
    for (const member of saved.evidence.members) Object.assign(member, { metrics: unseen('removed') });
    expect(membersOf(readBundle(evidence(JSON.stringify(saved)), 'x')).map(({ metrics }) => metrics)).toMatchObject(
      stored,
    );
  });

  it('keeps raw metrics that are not in the digest', () => {
    for (const { scrapes = [] } of membersOf(readBundle(golden('slow-applies'), 'x'))) {
      const counts = scrapes.map(({ text }) => parseExposition(text).value('etcd_server_slow_apply_total')!);
      expect(counts.at(-1)! - counts[0]!).toBeGreaterThanOrEqual(10);
    }
  });

  it('is rejected if a scrape is corrupt', () => {
    const members = healthy.members.map((member) => ({ ...member, scrapes: [{ atMs: 0, text: 'no sample' }] }));
    const json = JSON.stringify({ benchCheck: 5, kind: 'cluster', evidence: { ...healthy, members }, host: null });
    expect(() => readBundle(evidence(json), 'x')).toThrow('x is corrupt');
  });
});

it('the missing evidence in a bundle of format 4 gets reason codes', () => {
  const status = unseen('a password goes to a local URL only if --endpoints names it');
  const members = healthy.members.map((member) => ({ ...member, status, hash: unseen('auth: permission denied') }));
  const json = JSON.stringify({ benchCheck: 4, kind: 'cluster', evidence: { ...healthy, members }, host: null });
  expect(membersOf(readBundle(evidence(json), 'x'))[0]).toMatchObject({
    status: { code: 'password-withheld' },
    hash: { code: 'permission-denied' },
  });
});

it.each([
  [
    'keeps the file name in "open missing.key: no such file or directory"',
    'open missing.key: no such file or directory',
    'open missing.key: no such file or directory',
  ],
  [
    'keeps the file name in "open server.key: permission denied"',
    'open server.key: permission denied',
    'open server.key: permission denied',
  ],
  ['masks the value in "request.key: no"', 'request.key: no', 'request.key: xxxxx'],
  ['masks a quoted key that reads like a file error', 'key:"no such file"', 'key:xxxxx'],
])('redacting key names for a bundle %s', (_, line, masked) => {
  expect(masker([])(line)).toBe(masked);
});

describe('a bundle', () => {
  it.each([
    ...clusterCases.map(({ what, evidence }) => ({ what, of: { cluster: evidence, host: null } as const })),
    ...machineCases.map(({ what, evidence }) => ({ what, of: { machine: evidence } as const })),
  ])('that is written and read back gives the same report as the original evidence (scenario $what)', ({ of }) => {
    const shown = withoutSecrets(of);
    expect(judgeEvidence(readBundle(packed(shown), 'x'))).toEqual(judgeEvidence(of));
  });

  it('contains no secret that was written into a setting, an address or a command', async () => {
    const config = await configOf(`[Service]
Environment=ETCD_ROOT_PASSWORD=planted1 ETCD_INITIAL_CLUSTER_TOKEN=planted2 DATABASE=planted3 "ETCD_PEM=-----BEGIN planted4"
ExecStart=/usr/bin/etcd --name=a --discovery https://discovery.etcd.io/planted5 --qouta planted6 \\
  --initial-cluster a=http://me:planted7@10.0.0.5:2380,b=http://me:planted8@10.0.0.6:2380
`);
    const command = [...healthy.command, '--prometheus', 'https://me:planted9@prom:9090/?token=planted10'];
    for (const of of [config, { cluster: { ...healthy, command }, host: null } as const]) {
      const files = readTar(gunzipSync(packed(withoutSecrets(of))));
      expect([...files.keys()]).toEqual(['README.txt', 'report.txt', 'report.html', 'evidence.json']);
      for (const text of files.values()) expect(text).not.toContain('planted');
    }
  });

  it('keeps enough of the discovery settings to validate them', async () => {
    const config = await configOf(`[Service]
ExecStart=/opt/etcd-v3.6.1/etcd --discovery-token planted --discovery-endpoints http://10.0.0.9:2379 --discovery-fallback exit --discovery-dial-timeout 5s
`);
    const { findings } = judgeEvidence(withoutSecrets(config));
    expect(findings.find(({ id }) => id === 'start')).toMatchObject({ status: 'pass' });
  });

  it.each([
    ['4711', 'fail', 'initial-cluster-token: xxxxx: etcd expects a quoted string here: "xxxxx"'],
    ['"4711"', 'pass', 'accepts every value'],
    ['[4711]', 'fail', 'initial-cluster-token: []: etcd expects a quoted string'],
  ])(
    'masks the YAML value initial-cluster-token: %s but keeps its type, so the startup check still gives "%s"',
    async (token, status, words) => {
      const config = await configOf(`name: a\ndata-dir: /d\ninitial-cluster-token: ${token}\n`);
      const { findings } = judgeEvidence(withoutSecrets(config));
      const found = findings.find(({ id }) => id === 'start')!;
      expect(found.status).toBe(status);
      expect(found.evidence).toContain(words);
      expect(found.evidence).not.toContain('4711');
    },
  );

  it.each([
    { what: 'Kubernetes events fill the database', kind: '/registry/events' },
    { what: 'frequent writes to one lock key bring the database close to its quota', kind: '/registry/leases' },
    { what: 'a member has a different hash, and a key that the others lack', kind: '/registry/pods' },
    {
      what: 'an operator constantly updates one object, and the leader has a slow disk',
      kind: '/registry/argoproj.io/workflows',
    },
  ])('names the Kubernetes resource kind $kind, but no private prefix or key (scenario $what)', ({ what, kind }) => {
    const { evidence } = clusterCases.find((each) => each.what === what)!;
    const files = readTar(gunzipSync(packed(forOthers({ cluster: evidence, host: null }))));
    for (const text of files.values()) expect(text).not.toContain('planted');
    expect(files.get('report.txt')).toContain(kind);
  });

  it.each([
    { what: 'nothing', bytes: Buffer.alloc(0), words: 'x is not a bench check bundle' },
    { what: 'uncompressed text', bytes: Buffer.from('{}'), words: 'x is not a bench check bundle' },
    {
      what: 'another archive',
      bytes: gzipSync(writeTar(new Map([['a', '']]), new Date(0))),
      words: 'x is not a bench check bundle',
    },
    { what: 'a truncated bundle', bytes: evidence('{}').subarray(0, 90), words: 'x is corrupt' },
    { what: 'a decompression bomb', bytes: gzipSync(Buffer.alloc(257 * 1024 * 1024)), words: 'x is too large' },
    {
      what: 'a bundle from another version',
      bytes: evidence('{"benchCheck":9}'),
      words: 'x was written by another version',
    },
    { what: 'no evidence', bytes: evidence('{"benchCheck":3,"kind":"cluster","evidence":{}}'), words: 'x is corrupt' },
    {
      what: 'an unknown kind of evidence',
      bytes: evidence('{"benchCheck":3,"kind":"x","evidence":{}}'),
      words: 'x is corrupt',
    },
  ])('is rejected if the file contains $what', ({ bytes, words }) =>
    expect(() => readBundle(bytes, 'x')).toThrow(words),
  );
});
