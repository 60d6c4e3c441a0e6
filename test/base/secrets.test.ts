/** Tests what secret redaction must leave unchanged. test/checks/guarantees/secrets.test.ts tests what it must hide. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { redact } from '../../src/base/secrets.ts';
import { loggedTroubleIn, troubleIn } from '../../src/troubles/find-trouble.ts';
import { troubles } from '../../src/troubles/table.gen.ts';
import type { Trouble } from '../../src/troubles/trouble.ts';

it.each([
  '--key-file=/etc/etcd/server.key --key client.key --password-file /run/pw ETCDCTL_KEY=/etc/etcd/client-key.pem',
  '--auth-token simple --auth-token-ttl 300 ETCD_AUTH_TOKEN=simple',
  '--auth-token=jwt,pub-key=/etc/jwt.pub,priv-key=/etc/jwt,sign-method=RS256',
  'key:"/registry/secrets/default/a" range_end:"/registry/secrets0" key=token',
  'etcdserver: invalid auth token',
  'etcdserver: authentication failed, invalid user ID or password',
  'failed to parse jwt token: crypto/rsa: verification error',
  'open /var/run/secrets/kubernetes.io/serviceaccount/token: no such file or directory',
  'open client-key: permission denied',
  'secret "etcd-certs" not found',
  'The ETCD_ROOT_PASSWORD environment variable is empty or not set.',
  '--user "root:$ETCD_ROOT_PASSWORD" --password=${PW} --token $(cat f) --user NAME:PASSWORD token: <token> password: {{ pw }}',
  'docker run --user 1000:1000 docker://quay.io/etcd@sha256:0a',
  '--initial-cluster vault-secret=https://vault-secret:2380,b=https://b:2380 dial tcp vault-secret:2380',
  'a-secret=http://[fd00::1]:2380/,b=http://b:2380',
  'etcdctl --password --endpoints a\netcdctl --token \\\n  --debug',
  'http://etcd-discovery:2379/health https://h:6443/apis/discovery.k8s.io/v1 https://discovery.etcd.io/new?size=3',
  '--discovery-srv example.com --listen-client-urls http://a:2379/,http://b:2379/',
  '{"msg":"discovery failed","error":"database file (/var/lib/etcd/member/snap/db) of the backend is missing"}',
  'ssh://admin@cp1:22',
  'secret:\n  defaultMode: 420',
  'Password:\nhttp://10.0.0.1:2379 is healthy',
  '- name: ETCD_NAME # unique\n  value: a\n- --data-dir # on its own disk\n- /var/lib/etcd',
  'PASS: Throughput is 150 writes/s',
])('secret redaction leaves text without a secret unchanged: %s', (text) => {
  expect(redact(text)).toBe(text);
});

it.each([
  ['Authorization: Bearer a1 token=b2: etcdserver: x', 'Authorization: Bearer xxxxx: etcdserver: x'],
  ['sent Bearer a1 token=b2: etcdserver: x', 'sent Bearer xxxxx token=xxxxx: etcdserver: x'],
  ['rejected password: a1 for user root', 'rejected password: xxxxx for user root'],
  ['etcd --password \\\n  a1 --name a \\\n  --debug', 'etcd --password \\\n  xxxxx --name a \\\n  --debug'],
  [String.raw`{"password":"a \" b","user":"c"}`, '{"password":"xxxxx","user":"c"}'],
  ['export A_TOKEN=two words # comment\nB=c', 'export A_TOKEN=xxxxx # comment\nB=c'],
  ['- value: Bearer a1\n  name: HEADER', '- value: Bearer xxxxx\n  name: HEADER'],
  ['- value: |\n    a1\n  name: TOKEN', '- value: xxxxx\n  name: TOKEN'],
  ['A_TOKEN=https://hooks.example/a1 B=c', 'A_TOKEN=xxxxx B=c'],
  ['{"secret":"https://a1.hooks.example"}', '{"secret":"xxxxx"}'],
  ['rejected token: http://hooks.example:8080/a1 for user root', 'rejected token: xxxxx for user root'],
  ['- name: A_TOKEN\n  value: https://hooks.example/a1', '- name: A_TOKEN\n  value: xxxxx'],
  ['- value: https://hooks.example:443?a1\n  name: A_TOKEN', '- value: xxxxx\n  name: A_TOKEN'],
  ['- value: --a1\n  name: A_TOKEN', '- value: xxxxx\n  name: A_TOKEN'],
  ['http://etcd:2379 - A_PASSWORD=two words - B=c', 'http://etcd:2379 - A_PASSWORD=xxxxx - B=c'],
  ['{"msg":"set A_TOKEN=two words","error":"c"}', '{"msg":"set A_TOKEN=xxxxx","error":"c"}'],
  ['new\nETCD_DISCOVERY=https://d.example/v2/keys/a1"', 'new\nETCD_DISCOVERY=https://d.example/xxxxx"'],
  ['Get "https://discovery.example/a1": EOF', 'Get "https://discovery.example/xxxxx": EOF'],
  ['Get "http://d:2379/a1/_config/size": EOF', 'Get "http://d:2379/xxxxx/_config/size": EOF'],
  ['discovery service token (http://d:2379/v2/keys/a1).', 'discovery service token (http://d:2379/xxxxx).'],
  ['discovery token http://d:2379/v2/keys/a1 was used', 'discovery token http://d:2379/xxxxx was used'],
  ['discovery URL= http://d:2379/v2/keys/a1', 'discovery URL= http://d:2379/xxxxx'],
  ['discovery cluster (100: Key not found (/d/a1) [7])', 'discovery cluster (100: Key not found (/xxxxx) [7])'],
  ['password: --a1', 'password: xxxxx'],
  ['password = --a1', 'password = xxxxx'],
  ['ssh://me:pw@h1', 'ssh://xxxxx@h1'],
  ['password="the quick fox" failed', 'password="xxxxx" failed'],
  ['a=http://me:pw@h1:2380,b=http://me:pw@h2:2380', 'a=http://xxxxx@h1:2380,b=http://xxxxx@h2:2380'],
])('secret redaction turns %j into %j', (text, shown) => {
  expect(redact(text)).toBe(shown);
});

it.each([
  ['password: ', '|\n  the first line\n\n  second: line', '\nnext: kept'],
  ['password: ', '>- # comment\r\n  one two\r\n  three', '\r\nnext: kept'],
  ['  password: ', '|2\n      one\n    two', '\n  next: kept'],
  ['password: ', '&anchor !!str |\n  one two', '\nnext: kept'],
  ['password: ', '&anchor one', '\nnext: kept'],
  ['password: ', 'one two', ' # kept\nnext: kept'],
  ['password: ', '# note: rotated\n  one two', '\nnext: kept'],
  ['password:\n  ', '# comment\n  one two', '\nnext: kept'],
  ['password:\n  ', 'the first line\n  and the second', '\nnext: kept'],
  ['password: "', 'one\n  two three"', '\nnext: kept'],
  ['- password: ', 'one\n    two three', '\n  next: kept'],
  ['panic: token: ', '|\n  one two\n  three', '\nkept'],
  ['- name: A_TOKEN\n  value: ', '|\n    the first line\n    two', '\n- name: B\n  value: kept'],
  ['- value: ', 'the first line\n    two', '\n  name: kept'],
  ['- --password\n- ', 'a first line\n  two', '\n- --kept'],
  ['- --user\n# comment\n- ', '>\n  root:one two', '\n- --kept'],
  ['{"error":"password: ', String.raw`|\n  one two\n  three"}`, '\nkept'],
])('secret redaction hides a whole YAML value and keeps what follows it: %j before %j', (before, secret, after) => {
  const shown = `${before}xxxxx${after}`;
  expect(redact(before + secret + after)).toBe(shown);
  expect(redact(shown)).toBe(shown);
});

it("secret redaction hides the value of a pod's variable after 500 lines of comments", () => {
  const before = `- name: A_TOKEN\n${'  # comment\n'.repeat(500)}  value: `;
  const after = '\n- name: B\n  value: kept';
  expect(redact(`${before}one two\n    three${after}`)).toBe(`${before}xxxxx${after}`);
});

it("redaction keeps etcd's messages, and every example in the catalogue still matches the same problem", () => {
  const messages = readFileSync(new URL('../../troubles/messages.tsv', import.meta.url), 'utf8').split('\n');
  expect(messages.map(redact)).toEqual(messages);
  const examples = Object.keys(troubles).flatMap((id) => {
    const trouble = parse(readFileSync(new URL(`../../troubles/${id}.yaml`, import.meta.url), 'utf8')) as Trouble;
    return [...trouble.examples, ...(trouble.client?.examples ?? [])];
  });
  expect(examples.length).toBeGreaterThan(100);
  const problemsIn = (text: string): unknown => [troubleIn(text)?.id, loggedTroubleIn(text)?.id];
  for (const example of examples) expect(problemsIn(redact(example)), example).toEqual(problemsIn(example));
});

it.each([
  ...[
    'a',
    ' ',
    '\\',
    '"',
    ':',
    'token',
    'token ',
    'token=',
    'token="',
    'token=\\',
    'token=:',
    'token=http://',
    'token: --',
    'discovery=http://',
    '//discovery.',
    'discovery (',
    ' A_TOKEN=a',
    'key-',
    '://',
    '://a:',
    '-----BEGIN ',
  ],
  ...['eyJ', 'eyJ-', '--user ', 'user add -a ', '"data":{', 'A_KEY=/', 'token=xxxxx', '-----END '],
  ...[
    '- value: ',
    'token:\n ',
    'value:',
    '\nvalue:',
    'name: token \nvalue:',
    '- ',
    '\n- ',
    '- --token \n',
    '\n#- ',
    '- --token\n#',
    '- --token ',
    'name: token ',
    'value: a: ',
    'token: |\n',
    'token: |\n ',
    ' token: a\n',
    'token: "\n ',
    '\n',
  ],
])('secret redaction finishes within 5 s on 200 kB lines that repeat %j', (piece) => {
  const startedMs = performance.now();
  for (const start of ['', 'token=', 'token="', 'token: |', 'name: token ', '-----BEGIN '])
    redact(start + piece.repeat(200_000 / piece.length));
  // Quadratic time would be minutes.
  expect(performance.now() - startedMs).toBeLessThan(5_000);
});
