/** Plants secrets in logs, configurations and metrics, and searches the bundle. test/peers/cli/bundle.test.ts covers a live cluster. */
import { readdirSync, readFileSync } from 'node:fs';
import { brotliDecompressSync, gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { filesIn, readTar } from '../../src/archive/tar.ts';
import type { Evidence } from '../../src/collect/evidence.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { forOthers, withoutSecrets } from '../../src/checks/evidence/redaction.ts';
import { readBundle } from '../../src/library/read-bundle.ts';
import { configurationsIn } from '../../src/collect/config-files.ts';
import { writeBundle } from '../../src/library/write-bundle.ts';
import { type LogStory, LogStoryReader } from '../../src/logs/story.ts';
import { parseExposition } from '../../src/metrics/exposition.ts';
import { healthy } from '../checks/cluster-cases.ts';
import { configCases } from '../checks/config-cases.ts';

const { checkedAt } = healthy;

function bundleOf(of: Evidence, showsKeys = false): Buffer {
  const shared = forOthers(withoutSecrets(of), showsKeys);
  return writeBundle(shared, judgeEvidence(shared));
}

function plantedIn(bundle: Buffer): readonly string[] {
  const all = [...readTar(gunzipSync(bundle)).values()].join('\n');
  return [...new Set(all.match(/planted\w*/gi))];
}

function diagnosisOf(of: Evidence): unknown {
  const { exitCode, causes, findings } = judgeEvidence(of);
  return {
    exitCode,
    causes: causes.map(({ id, trouble, members }) => ({ id, trouble, members })),
    findings: findings.map(({ id, status }) => `${id} ${status}`),
  };
}

function storyOf(files: Iterable<readonly [name: string, text: string]>): LogStory {
  const reader = new LogStoryReader();
  for (const [name, text] of files) text.split('\n').forEach(reader.file(name, Date.UTC(2026, 11, 31)));
  return reader.story;
}

async function configOf(text: string) {
  return { name: 'etcd.conf', checkedAt, ...(await configurationsIn(Buffer.from(text), '/nowhere/etcd.conf')) };
}

const json = (level: string, msg: string, fields: object = {}): string =>
  JSON.stringify({ level, ts: '2026-12-20T15:22:11.000Z', caller: 'a/b.go:1', msg, ...fields });
const request = 'put:<key:"/plantedKey/a" value:"plantedValue" > password:"plantedPassword"';
const all = 'plantedKey plantedValue https://root:plantedPassword@10.0.0.5';
const slowRequest = json('warn', 'apply request took too long', { took: '2s', request });

const lines = {
  'a slow request': slowRequest,
  'a slow request of 3.3': `2026-12-20 15:22:11.000000 W | etcdserver: request ${JSON.stringify(request)} with result "size:4" took too long (2s) to execute`,
  'a rejected write': json('warn', 'failed to apply request', {
    request,
    error: `no space: ${all}`,
    name: 'plantedUser',
  }),
  'an unknown warning': json('warn', `something new about ${all}`, { error: all, key: 'plantedKey' }),
  'an unknown error as text': `2026-12-20 15:22:11.000000 E | etcdserver: cannot frobnicate ${request}`,
  'a fatal error': json('fatal', 'failed to unmarshal', { error: all }),
  'a panic': `${json('info', 'starting an etcd server')}\npanic: ${all}`,
  'an unreachable peer': `2026-12-20 15:22:11.000000 W | etcdserver: failed to reach the peerURL(http://a:plantedPassword@b) of member 8e9e05c52164694d (${all})`,
  'the environment': json('info', 'recognized and used environment variable', { 'variable-value': 'plantedPassword' }),
  'a line of systemd': `Dec 20 15:22:11 cp1 systemd[1]: etcd.service: Failed at step EXEC spawning /usr/bin/etcd ${all}: No such file or directory`,
  'a line of a client': `etcdctl --user root:plantedPassword put plantedKey plantedValue: etcdserver: mvcc: database space exceeded`,
};

describe('logs in a bundle', () => {
  it.each(Object.entries(lines))('do not leak a secret planted in %s', async (_, line) => {
    const story = storyOf([['etcd.log', line]]);
    const config = await configOf('name: a\ndata-dir: /d\n');
    expect(plantedIn(bundleOf({ story }))).toEqual([]);
    expect(plantedIn(bundleOf({ cluster: healthy, host: null, story }))).toEqual([]);
    expect(plantedIn(bundleOf({ checkedAt, config, story }))).toEqual([]);
  });

  it('contain no quoted value, even if it consists only of allow-listed words', () => {
    const story = storyOf([['etcd.log', json('error', 'frobnicate', { error: 'value:"leader 4711" password=4712' })]]);
    expect(JSON.stringify(story)).toContain('leader 4711');
    expect(JSON.stringify(forOthers({ story }))).not.toMatch(/leader|471[12]/);
  });

  it('contain key prefixes and addresses with --show-keys, but still no value or password', () => {
    const bundle = bundleOf({ story: storyOf([['etcd.log', Object.values(lines).join('\n')]]) }, true);
    expect(plantedIn(bundle)).toEqual(['plantedKey']);
    expect(JSON.stringify(readBundle(bundle, 'x'))).toContain('10.0.0.5');
  });

  it('get the same diagnosis as the originals, in all corpora', () => {
    const folder = new URL('../golden/released/logs/', import.meta.url);
    const cases = new Map<string, [string, string][]>(
      readdirSync(folder).map((name) => [name, [[name, readFileSync(new URL(name, folder), 'utf8')]]]),
    );
    for (const path of ['../logs/recorded/incidents.tar.br', '../incidents/cases.tar.br']) {
      for (const { name, content } of filesIn(brotliDecompressSync(readFileSync(new URL(path, import.meta.url))))) {
        const [, title, file] = /^(.*)\/(.*\.log)$/.exec(name) ?? [];
        if (title !== undefined) cases.set(title, [...(cases.get(title) ?? []), [file!, content.toString()]]);
      }
    }
    for (const [title, files] of cases) {
      const of = { story: storyOf(files) } as const;
      expect(diagnosisOf(forOthers(of)), title).toEqual(diagnosisOf(of));
    }
  });
});

const pod = (...command: readonly string[]): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'etcd' },
    spec: { containers: [{ name: 'etcd', image: 'registry.k8s.io/etcd:3.5.21-0', command }] },
  });

const configurations = {
  'a stray word': '[Service]\nExecStart=/usr/bin/etcd --name a plantedPassword ---plantedValue=1\n',
  'a command line in one word': pod('etcd --name a --initial-cluster-token plantedPassword --x=plantedValue'),
  'a flag and its value in one word': pod('etcd', '--initial-cluster-token plantedPassword'),
  'two flags in one word': pod('etcd', '--data-dir=/d --initial-cluster-token=plantedPassword'),
  'an environment that systemd drops':
    '[Service]\nEnvironment=ETCD_NAME=a plantedValue\nETCD_ROOT_PASSWORD=plantedPassword\nExecStart=/usr/bin/etcd\n',
  'a file of variables':
    'ETCD_NAME=a\nETCD_DATA_DIR=/d\nETCD_ROOT_PASSWORD = plantedPassword\nETCD-TOKEN=plantedValue\nDB=plantedKey\n# plantedComment\n',
  'a Compose file':
    'services:\n  etcd:\n    image: quay.io/coreos/etcd:v3.5.21\n    environment:\n      - "ETCD_ROOT_PASSWORD: plantedPassword"\n      - OTHER=plantedValue\n',
  'the logins of a Compose file': `services:
  etcd:
    image: quay.io/coreos/etcd:v3.5.21
    command: etcd --name a
    healthcheck:
      test: ETCDCTL_PASSWORD=plantedValue etcdctl --user root:plantedPassword endpoint health
  app:
    command: app --etcd-auth plantedFlag:1234
    environment:
      - ETCDCTL_USER=plantedUser:12345
      - SECRET_FOR_ETCD=plantedSecret:1234
      - ETCD_LOGIN=plantedLogin:123456
`,
  'the other lines of a unit':
    '[Service]\nExecStartPre=/bin/login plantedPassword\nSetCredential=a:plantedValue\nExecStart=/usr/bin/etcd --name a\n',
  'unknown keys': 'name: a\ndata-dir: /d\nroot-password: plantedPassword\nmore:\n  key: plantedValue\n',
  'invalid YAML': 'name: a\ndata-dir: /d\ninitial-cluster-token: "plantedPassword\n',
  'arguments of k3s':
    'cluster-init: true\ntoken: plantedPassword\netcd-arg:\n  - plantedValue\n  - quota-backend-bytes=1\n',
};

describe('a configuration in a bundle', () => {
  it.each(Object.entries(configurations))('does not leak a secret planted in %s', async (_, text) => {
    const config = await configOf(text);
    expect(config.configurations).not.toEqual([]);
    expect(plantedIn(bundleOf({ config: config }))).toEqual([]);
    expect(plantedIn(bundleOf({ cluster: healthy, host: null, config }))).toEqual([]);
    expect(plantedIn(bundleOf({ checkedAt, config }))).toEqual([]);
  });

  it.each(configCases)(
    'gets the same diagnosis after redaction as before (sample configuration $what)',
    async ({ text }) => {
      const of = withoutSecrets({ config: await configOf(text) });
      expect(diagnosisOf(forOthers(of))).toEqual(diagnosisOf(of));
    },
  );
});

it('a bundle keeps all samples of a scrape, but only the label values that etcd itself defines', () => {
  const text = `# HELP etcd_server_id plantedHelp
# TYPE etcd_server_id gauge
etcd_server_id{server_id="8e9e05c52164694d"} 1
etcd_server_client_requests_total{client_api_version="plantedValue",type="unary"} 2
etcd_server_client_requests_total{client_api_version="planted\\"Key",type="unary"} 3
etcd_server_client_requests_total{client_api_version="3.5",type="unary"} 4
etcd_requests_total{type="plantedKey"} 5
rest_client_requests_total{url="https://root:plantedPassword@h/",name="plantedKey"} 6
`;
  const members = healthy.members.map((member) => ({ ...member, scrapes: [{ atMs: 1, text }] }));
  const bundle = bundleOf({ cluster: { ...healthy, members }, host: null });
  expect(plantedIn(bundle)).toEqual([]);
  const of = readBundle(bundle, 'x');
  const scrape = parseExposition(of.cluster!.members[0]!.scrapes![0]!.text);
  expect(scrape.sampleCount).toBe(6);
  expect(scrape.type('etcd_server_id')).toBe('gauge');
  expect(scrape.labelValue('etcd_server_id', 'server_id')).toBe('8e9e05c52164694d');
  const versions = scrape.labelValues('etcd_server_client_requests_total', 'client_api_version');
  expect(versions).toEqual(['label 1', 'label 2', '3.5']);
});
