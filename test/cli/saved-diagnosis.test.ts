/** `bench check FILE…` from the file to the diagnosis: a small must-gather, and pastes that mix several kinds of evidence. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { writeTar } from '../../src/archive/tar.ts';
import type { Answer, Remarks } from '../../src/checks/answer.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { renderAnswer } from '../../src/report/answer-text.ts';
import { checkJunit } from '../../src/report/junit.ts';
import { errorIn } from '../../src/troubles/find-trouble.ts';
import { junitCases } from '../tools/junit.ts';
import { collectFrom } from '../tools/recorded-cases.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-diagnosis-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function check(name: string, content: string | Buffer): Promise<Answer> {
  const words = [join(folder, name)];
  writeFileSync(words[0]!, content);
  return judgeEvidence(await collectFrom(...words));
}

const paste = (...lines: string[]): Promise<Answer> => check('paste.txt', `${lines.join('\n')}\n`);
const remarksOf = ({ blocks }: Answer): Remarks[] => blocks.filter((block) => block.kind === 'remarks');
const commandsOf = (answer: Answer): string[] => remarksOf(answer).flatMap(({ commands = [] }) => commands);

describe('the check of an OpenShift must-gather', () => {
  const ids = [1, 2, 3];
  const url = (id: number, port = 2379): string => `https://10.0.0.${id}:${port}`;
  const header = (id: number): object => ({ cluster_id: 7, member_id: id, revision: 900, raft_term: 4 });
  const member = (id: number): object => ({
    ID: id,
    name: `cp${id}`,
    peerURLs: [url(id, 2380)],
    clientURLs: [url(id)],
  });
  const status = { version: '3.5.21', dbSize: 9e7, dbSizeInUse: 8e7, leader: 1, raftIndex: 1000, raftTerm: 4 };

  function mustGather(up: number[], alarms: object[]): Promise<Answer> {
    const outputs = {
      member_list: { header: header(1), members: ids.map(member) },
      endpoint_status: up.map((id) => ({ Endpoint: url(id), Status: { header: header(id), ...status } })),
      endpoint_health: ids.map((id) => ({
        endpoint: url(id),
        health: up.includes(id),
        took: '9ms',
        ...(!up.includes(id) && { error: 'context deadline exceeded' }),
      })),
      alarm_list: { header: header(1), ...(alarms.length > 0 && { alarms }) },
    };
    const files = new Map(
      Object.entries(outputs).map(([name, json]) => [`mg/image/etcd_info/${name}.json`, JSON.stringify(json)]),
    );
    return check('must-gather.tar.gz', gzipSync(writeTar(files, new Date('2026-03-09T00:00:00Z'))));
  }

  it('passes if the cluster is healthy', async () => {
    const answer = await mustGather(ids, []);
    expect(answer).toMatchObject({ verdict: 'PASS', causes: [] });
    expect(commandsOf(answer)).toHaveLength(1);
  });

  it('names a NOSPACE alarm and its effect first', async () => {
    const { verdict, causes } = await mustGather(ids, [{ memberID: 2, alarm: 1 }]);
    expect(verdict).toBe('FAIL');
    expect(causes[0]?.words).toMatch(/^all puts are rejected because .*NOSPACE alarm/);
  });

  it('names a dead member, and asks for its log', async () => {
    const answer = await mustGather([1, 2], []);
    expect(answer).toMatchObject({ verdict: 'FAIL', causes: [{ members: ['cp3'] }] });
    expect(commandsOf(answer)[0]).toMatch(/^oc -n openshift-etcd logs /);
  });
});

describe('pasted output', () => {
  it('that is healthy gets one suggested command', async () => {
    const answer = await paste('https://10.0.0.1:2379 is healthy: successfully committed proposal: took = 9.1ms');
    expect([answer.verdict, commandsOf(answer)]).toEqual(['PASS', ['sudo bench check --endpoints local']]);
  });

  it.each([
    ['seconds', 'Feb 20 10:01:09', 'FAIL'],
    ['five hours', 'Feb 20 15:00:00', 'WARNING'],
    ['three weeks', 'Mar 12 10:01:02', 'INCONCLUSIVE'],
  ])('of a kernel log that ends %s after an OOM kill of etcd gets the verdict $2', async (_, end, verdict) => {
    const answer = await paste(
      'Feb 20 10:01:02 cp1 kernel: Out of memory: Killed process 1234 (etcd) total-vm:11234567kB, anon-rss:3456789kB',
      `${end} cp1 kernel: IPv6: ADDRCONF(NETDEV_CHANGE): cali123: link becomes ready`,
    );
    expect(answer.verdict).toBe(verdict);
  });

  it.each([
    '{"level":"fatal","ts":"2026-03-12T10:01:02.100Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"walpb: crc mismatch"}',
    'Error: bad member ID arg (strconv.ParseUint: parsing "": invalid syntax), expecting ID in Hex',
  ])('that already explains a crash loop gets no request for the previous log: %s', async (line) => {
    const { causes, findings } = await paste(
      'NAME     READY   STATUS             RESTARTS      AGE',
      'etcd-1   0/1     CrashLoopBackOff   12 (2m ago)   40m',
      '$ kubectl logs etcd-1',
      line,
    );
    expect(causes).toMatchObject([{ confidence: 'confirmed', members: ['etcd-1'] }]);
    expect(findings.map(({ remedy }) => remedy).join()).not.toContain('--previous');
  });

  it('of a rejected etcdctl command gets the reason for the rejection', async () => {
    const { causes } = await paste(
      '$ etcdctl member list',
      'Error: etcdserver: authentication failed, invalid user ID or password',
    );
    expect(causes[0]?.words).toMatch(/^etcdctl failed because a client tried to authenticate/);
  });

  it.each([
    'services:\n  etcd:\n    image: quay.io/coreos/etcd:v3.5.21\n    environment:\n      ETCD_UNSUPPORTED_ARCH: arm64',
    '- op: add\n  path: /cluster/etcd/extraArgs\n  value:\n    listen-metrics-urls: http://0.0.0.0:2381',
  ])('is read as a configuration only: %j', async (config) => {
    expect(remarksOf(await paste(config))[0]?.lines).toEqual(['configuration: paste.txt']);
  });

  it('reports a problem only once if both a server log and a client show it', async () => {
    const error = 'etcdserver: mvcc: database space exceeded';
    const { causes } = await paste(`[WARN] ["failed to update tso"] [error="${error}"]`, `panic: ${error}`);
    expect(causes.map(({ trouble }) => trouble)).toEqual(['quota']);
  });

  it('needs no more evidence if it shows a client that uses TLS on a plaintext port', async () => {
    const error = 'Get "https://10.0.0.1:2379/health": http: server gave HTTP response to HTTPS client';
    const answer = await paste(error);
    expect([answer.causes[0]?.trouble, errorIn(error)?.id]).toEqual(['tls-to-plain', 'tls-to-plain']);
    expect(commandsOf(answer)).toEqual([]);
    expect(remarksOf(answer)[0]?.lines).toEqual(['client errors: paste.txt']);
  });
});

it('does not blame the quota for the errors in a long log if the status shows no alarm', async () => {
  const rejected =
    'E0304 11:59:50.000000 1 status.go:71] apiserver received an error: etcdserver: mvcc: database space exceeded';
  const [log, status] = [join(folder, 'apiserver.log'), join(folder, 'status.txt')];
  writeFileSync(log, `${rejected}\n`.repeat(400));
  writeFileSync(
    status,
    '$ etcdctl alarm list\n$ etcdctl endpoint health\n10.0.0.1:2379 is healthy: successfully committed proposal: took = 9ms\n',
  );
  const troublesIn = async (...words: string[]) =>
    judgeEvidence(await collectFrom(...words)).causes.map(({ trouble }) => trouble);
  expect(await troublesIn(log)).toEqual(['quota']);
  expect(await troublesIn(log, status)).toEqual([]);
});

it('asks for the log of a member that is down, if a dump has an error in place of that log', async () => {
  const section = (pod: string, container: string, lines: string): string => {
    const name = `logs for container ${container} of pod kube-system/${pod} ====`;
    return `==== START ${name}\n${lines}\n==== END ${name}\n`;
  };
  const learner =
    'E0304 11:59:50.000000 1 status.go:71] apiserver received an error: etcdserver: rpc not supported for learner';
  const [dump, status] = [join(folder, 'dump.txt'), join(folder, 'members.txt')];
  writeFileSync(
    dump,
    '{\n    "kind": "NodeList",\n    "apiVersion": "v1",\n    "items": []\n}\n' +
      section(
        'etcd-cp3',
        'etcd',
        'Request log error: the server rejected our request for an unknown reason (get pods etcd-cp3)',
      ) +
      section('kube-apiserver-cp3', 'kube-apiserver', Array(9).fill(learner).join('\n')),
  );
  const rows = [1, 2, 3].map(
    (id) => `8e9e05c52164694${id}, started, cp${id}, http://10.0.0.${id}:2380, http://10.0.0.${id}:2379, false`,
  );
  const health = [1, 2].map((id) => `http://10.0.0.${id}:2379 is healthy: successfully committed proposal: took = 9ms`);
  const down = 'http://10.0.0.3:2379 is unhealthy: failed to commit proposal: context deadline exceeded';
  writeFileSync(status, `${[...rows, ...health, down].join('\n')}\n`);
  const words = [dump, status];
  const answer = judgeEvidence(await collectFrom(...words));
  expect(answer.causes.map(({ trouble, members }) => [trouble, members])).toEqual([['member-down', ['cp3']]]);
  expect(
    remarksOf(answer)
      .flatMap(({ lines }) => lines)
      .join(),
  ).toContain("etcd's server log from cp3");
});

const goldenLogs = new URL('../golden/released/logs/', import.meta.url);
const goldenLog = (name: string): string => readFileSync(new URL(name, goldenLogs), 'utf8');

it.each(readdirSync(goldenLogs))(
  'the JUnit report for the recorded log %s has a failure exactly if the exit code is 1',
  async (name) => {
    const answer = await check(name, goldenLog(name));
    const results = Object.values(junitCases(checkJunit(answer)));
    expect(results).not.toEqual([]);
    expect(results.includes('failure')).toBe(answer.exitCode === 1);
  },
);

it('the JUnit report of an inconclusive check has an error', async () => {
  const answer = await paste('Error from server: etcdserver: request timed out');
  expect(answer.exitCode).toBe(4);
  expect(Object.values(junitCases(checkJunit(answer)))).toContain('error');
});

it.each([
  ['etcd.log', goldenLog('quota.log').replace('"name":"infra1"', '"name":"a\\nINJECTED"')],
  ['etcd.yaml', 'name: "a\\nINJECTED"\ndata-dir: "/tmp/a\\nINJECTED"\ninitial-cluster: b=http://10.0.0.1:2380\n'],
])('a newline in a member name in %s cannot inject a line into the report', async (name, content) => {
  const report = renderAnswer(await check(name, content), { width: 100, all: true });
  expect(report).toContain('INJECTED');
  expect(report).not.toMatch(/^INJECTED/m);
});
