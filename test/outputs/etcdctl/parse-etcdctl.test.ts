/** The parser of etcdctl's output, on sessions that record.sh recorded with real binaries and on messy pastes of them. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseEtcdctl } from '../../../src/outputs/etcdctl/parse-etcdctl.ts';
import type { EtcdctlRecord } from '../../../src/outputs/etcdctl/records.ts';

const parse = (text: string, path = 'paste.txt'): readonly EtcdctlRecord[] => parseEtcdctl(text, path).items;
const containing = (text: string): string => expect.stringContaining(text) as string;
const noAlarms = [{ kind: 'alarms', alarms: [] }];

function session(version: string): string {
  return readFileSync(new URL(`recorded/${version}.txt`, import.meta.url), 'utf8');
}

/** What one command printed in one state of the cluster, without its prompt. */
function output(version: string, state: string, command: string): string {
  const section = session(version).split(`=== ${state}\n`)[1]!;
  return section.split(`$ etcdctl ${command}\n`)[1]!.split(/^(?:\$|===) /m)[0]!;
}

describe.each(['3.4', '3.5', '3.6', '3.7'])('parsing the output of etcdctl %s', (version) => {
  const read = (state: string, command: string): readonly EtcdctlRecord[] =>
    parse(`$ etcdctl ${command}\n${output(version, state, command)}`);

  describe.each(['simple', 'table', 'json', 'fields'])('in the format -w %s', (format) => {
    it('reads endpoint status, with exact member IDs', () => {
      const records = read('nospace', `endpoint status -w ${format}`).filter((record) => record.kind === 'status');
      const ids = output(version, 'nospace', 'endpoint status -w simple').match(/\b[\da-f]{14,16}\b/g);
      expect(records.map(({ id }) => id)).toEqual(ids);
      expect(records.filter(({ isLeader }) => isLeader)).toHaveLength(1);
      for (const record of records) {
        expect(record).toMatchObject({ isRounded: false, isLearner: false, version: containing(version) });
        expect(record.errors?.join('|')).toMatch(/^memberID:\d+ alarm:NOSPACE$/);
        expect(record.dbSizeBytes).toBeGreaterThan(20_000);
      }
    });

    it('reads a member without a leader', () => {
      const expected = [{ isLeader: false, errors: ['etcdserver: no leader'] }];
      expect(read('leaderless', `endpoint status -w ${format}`)).toMatchObject(expected);
    });

    it('reads health and hashes', () => {
      expect(read('healthy', `endpoint health -w ${format}`)).toMatchObject(Array(3).fill({ isHealthy: true }));
      expect(read('healthy', `endpoint hashkv -w ${format}`)).toMatchObject(Array(3).fill({ hash: 1084519789 }));
    });

    it('reads an unstarted learner', () => {
      const members = read('learner', `member list -w ${format}`).filter((record) => record.kind === 'member');
      expect(members.map(({ name }) => name).sort()).toEqual(['', 'm1', 'm2', 'm3']);
      expect(members.filter(({ isLearner }) => isLearner)).toMatchObject([{ name: '', clientUrls: [], list: 0 }]);
    });
  });

  it('reads alarms', () => {
    expect(read('nospace', 'alarm list -w simple')).toMatchObject([{ alarms: [{ name: 'NOSPACE' }] }]);
    expect(read('nospace', 'alarm list -w json')).toEqual(read('nospace', 'alarm list -w simple'));
    expect(read('healthy', 'alarm list')).toEqual(noAlarms);
    expect(read('healthy', 'alarm list -w json')).toEqual(noAlarms);
  });

  it('adds the connection error to a failure', () => {
    expect(read('dead', 'endpoint status -w table')).toMatchObject([
      { kind: 'failure', command: 'status', endpoint: containing('.3:'), error: containing('connection refused') },
      { kind: 'status' },
      { kind: 'status' },
    ]);
    expect(read('leaderless', 'alarm list')).toMatchObject([{ kind: 'failure', command: 'alarm' }]);
  });

  it('recognizes every line about a dead member, and about TLS and authentication errors', () => {
    const text = session(version)
      .split('=== tls\n')[1]!
      .replace(/^===.*\n/gm, '');
    expect(parseEtcdctl(text, '').rest.trim()).toBe('');
  });

  const eachLine = (change: (line: string) => string) => (text: string) => text.split('\n').map(change).join('\n');
  it.each<[string, (text: string) => string]>([
    ['CRLF and colours', eachLine((line) => `\u001b[32m${line}\u001b[0m\r`)],
    ['a Markdown quote', (text) => eachLine((line) => `>   ${line}`)(`\`\`\`\n${text}\`\`\``)],
    ['double spacing', eachLine((line) => `${line}\n`)],
    ['lost borders', (text) => text.replace(/^[+┌├└].*\n/gm, '').replace(/[|│]/g, ' ')],
    ['a lost header', (text) => text.replace(/^.*(?:ENDPOINT|PEER ADDRS).*\n/m, '')],
    ['wrapped lines', (text) => text.replace(/.{97}/g, '$&\n')],
    ['a journal prefix', eachLine((line) => `Dec 26 19:38:52 cp1 check.sh[812]: ${line}`)],
    ['a compose prefix', eachLine((line) => `etcd-1  | ${line}`)],
    ['an Ansible list', (text) => JSON.stringify({ stdout_lines: text.split('\n') }, null, 4)],
    ['an Ansible result', (stdout) => `fatal: [cp1]: FAILED! => ${JSON.stringify({ cmd: ['sh'], stdout })}`],
  ])('reads pasted tables with %s', (_, mangle) => {
    for (const text of [
      output(version, 'nospace', 'endpoint status -w table'),
      output(version, 'learner', 'member list -w table'),
    ]) {
      expect(parse(mangle(text))).toEqual(parse(text));
    }
  });

  it('detects member IDs that were rounded', () => {
    const pretty = JSON.stringify(JSON.parse(output(version, 'healthy', 'endpoint status -w json')), null, 2);
    expect(parse(pretty)).toMatchObject(Array(3).fill({ kind: 'status', isRounded: true }));
  });

  it('never throws on truncated output', () => {
    const text = session(version);
    for (let at = 0; at < text.length; at += 211) expect(() => parse(text.slice(at, at + 700))).not.toThrow();
  });
});

describe('the parser for pasted etcdctl output', () => {
  const id = '8e9e05c52164694d';
  const row = `${id}, started, m1, https://<node 1>:2380, https://x.x.x.x:2379`;
  it.each<[string, string, object[]]>([
    ['3.3 status', `127.0.0.1:2379, ${id}, 3.3.11, 2.1 GB, true, 7, 90`, [{ dbSizeBytes: 2.1e9, errors: null }]],
    ['masked 3.3 members', row, [{ id, peerUrls: ['https://<node-1>:2380'], isLearner: null }]],
    ['two member lists', `${row}\n${row}`, [{ list: 0 }, { list: 1 }]],
    [
      'a masked endpoint',
      '<ip 1>:2379 is unhealthy: failed to connect: EOF',
      [{ endpoint: '<ip 1>:2379', error: 'EOF' }],
    ],
    [
      'v2 members',
      `${id}: name=m1 peerURLs=http://a:2380 clientURLs=http://a:2379 isLeader=true\nab12[unstarted]: peerURLs=http://b:2380`,
      [{ name: 'm1' }, { name: '', peerUrls: ['http://b:2380'] }],
    ],
    [
      'v2 health',
      `failed to check the health of member ${id} on http://a:2379: Get http://a:2379/health: i/o timeout
       member ${id} is unreachable: [http://a:2379] are all unreachable
       member ab12 is healthy: got healthy result from http://b:2379`,
      [{ isHealthy: false, error: containing('i/o timeout') }, { isHealthy: true }],
    ],
    [
      'the gateway',
      session('3.7').split('=== ')[2]!,
      [{ id: '5e76ce6bc921d98b', endpoint: 'http://127.57.7.1:25779' }, {}, {}, {}, ...noAlarms, { isHealthy: true }],
    ],
    [
      'Talos status',
      `NODE       MEMBER             DB SIZE   IN USE            LEADER             RAFT INDEX   RAFT TERM   RAFT APPLIED INDEX   LEARNER   ERRORS
       10.5.0.2   0e9e05c52164694d   20 MB     9.0 MB (45.00%)   0000000000000000   90           7           90                   false     etcdserver: no leader`,
      [{ id: 'e9e05c52164694d', leaderId: '0', dbSizeInUseBytes: 9e6, term: 7, errors: ['etcdserver: no leader'] }],
    ],
    [
      'Talos members',
      `NODE       ID                 HOSTNAME   PEER URLS        CLIENT URLS      LEARNER
       10.5.0.2   ${id}   cp1        https://a:2380   https://a:2379   false
       10.5.0.3   1e9e05c52164694d              https://b:2380                    true`,
      [
        { name: 'cp1', list: 0 },
        { name: '', list: 1, isLearner: true },
      ],
    ],
    [
      'Talos alarms',
      `NODE  MEMBER  ALARM\n10.5.0.2  ${id}  NOSPACE`,
      [{ alarms: [{ memberId: id, name: 'NOSPACE' }] }],
    ],
    ['an alarm list with empty output', '[root@cp1 ~]# etcdctl \\\n  alarm list\n[root@cp1 ~]#', noAlarms],
  ])('extracts records from this kind of input: %s', (_, text, expected) => {
    expect(parse(text)).toMatchObject(expected);
  });

  it.each(['', '{}\n'])('reads %j as "no alarms" only in a file that is named like an alarm list', (text) => {
    expect(parse(text, 'etcd_info/alarm_list.json')).toEqual(noAlarms);
    expect(parse(text, 'etcd/alarm-list-stderr.json')).toEqual([]);
  });

  it.each([
    'Error: context deadline exceeded',
    '$ etcdctl get key\nError: context deadline exceeded',
    '$ etcdctl member list\n$ helm list\nError: context deadline exceeded',
    '$ etcdctl member list --bad\nError: unknown flag: --bad',
    '$ etcdctl alarm list > alarms.txt\n$',
    'Please run etcdctl alarm list',
    'probe: etcdctl endpoint health\nready: false',
    `$ etcdctl member list\n${'other text\n'.repeat(11)}Error: context deadline exceeded`,
    `${row}\n#### attempt 0`,
    '$ etcdctl alarm disarm\nmemberID:1 alarm:NOSPACE',
    '{"level":"warn","msg":"retrying of unary invoker failed","target":"etcd-endpoints://0xc0/a:2379","error":"EOF"}',
    '| ENDPOINT | STATUS |\n| http://a:8080 | true |',
    'etcdctl\n12, started, backup, daily, false\nhttp://a:2379, 200',
    '{"endpoint":"/api","health":true}',
    `${row}\nxxxxxxxx, started, m2, https://b:2380, https://b:2379`,
  ])('extracts no record from the text %j', (text) => {
    expect(parseEtcdctl(text, 'paste.txt')).toEqual({ items: [], rest: text });
  });

  it('leaves server log lines in the unparsed rest', () => {
    const log = '{"level":"warn","caller":"etcdserver/util.go:170","msg":"apply request took too long"}';
    expect(parseEtcdctl(`${log}\n$ etcdctl member list\n${row}\n${log}`, '').rest).toBe(`${log}\n${log}`);
  });
});
