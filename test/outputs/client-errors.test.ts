/** Finds errors about etcd in the output of its clients and wrappers, and ignores all other errors. */
import { describe, expect, it } from 'vitest';
import { Unwrapper } from '../../src/logs/wrappings.ts';
import { type ClientError, parseClientErrors, parseClientHints } from '../../src/outputs/client-errors.ts';

const errorsIn = (text: string): readonly ClientError[] => parseClientErrors(text, 'paste.txt').items;

const refused = (time: string): string =>
  `W0301 ${time}.000001       1 logging.go:59] [core] [Channel #1 SubChannel #2] grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379", ServerName: "127.0.0.1", }. Err: connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.1:2379: connect: connection refused"`;

describe('parseClientErrors', () => {
  it.each<[string, string, Partial<ClientError>]>([
    [
      'klog',
      refused('10:00:00'),
      { program: 'kube-apiserver', trouble: 'no-listener', endpoint: '127.0.0.1:2379', platform: 'static-pod' },
    ],
    [
      'a quoted and wrapped line',
      refused('10:00:00').replace(/.{1,94}/g, '> $&\r\n'),
      { trouble: 'no-listener', endpoint: '127.0.0.1:2379' },
    ],
    [
      'an address on several lines',
      'W0301 10:00:00.000001 1 logging.go:59] [core] grpc: addrConn.createTransport failed to connect to {\n  "Addr": "10.0.0.5:2379",\n  "Type": 0\n}. Err: connection error: desc = "transport: authentication handshake failed: x509: certificate has expired or is not yet valid"',
      { trouble: 'certificate-time', endpoint: '10.0.0.5:2379' },
    ],
    [
      'kubectl',
      'Error from server: error when creating "milvus.yaml": etcdserver: mvcc: database space exceeded',
      { program: 'kubectl', trouble: 'quota', platform: 'static-pod' },
    ],
    [
      'a certificate that is valid for the dialled address',
      'grpc: addrConn.createTransport failed to connect to {10.0.0.6:2379 0}: x509: certificate is valid for 10.0.0.6, not 10.0.0.5',
      { trouble: 'client-server-name' },
    ],
    [
      'a learner on Talos',
      'cp1   etcd   Running   Fail   9m ago   Health check failed: etcdserver: rpc not supported for learner',
      { trouble: 'learner-not-promoted', platform: 'talos' },
    ],
    ['a bare error', 'etcdserver: request is too large', { trouble: 'large-request' }],
    [
      'zap, with the cause inside a timeout',
      String.raw`{"level":"warn","ts":"2026-03-01T10:00:00.000Z","logger":"etcd-client","caller":"v3/retry_interceptor.go:62","msg":"retrying of unary invoker failed","target":"etcd-endpoints://0xc0001/10.0.0.5:2379","attempt":0,"error":"rpc error: code = DeadlineExceeded desc = context deadline exceeded: connection error: desc = \"transport: Error while dialing: dial tcp 10.0.0.6:2379: connect: connection refused\""}`,
      { trouble: 'no-listener', endpoint: '10.0.0.6:2379', lastAt: '2026-03-01T10:00:00.000Z' },
    ],
    [
      'logrus in the journal',
      'Mar 01 10:00:00 cp1 k3s[812]: time="2026-03-01T10:00:00Z" level=fatal msg="starting kubernetes: preparing server: bootstrap data already found and encrypted with different token"',
      { program: 'k3s', platform: 'k3s', trouble: 'k3s-token' },
    ],
    [
      'nginx',
      '2026/03/01 10:00:00 [error] 49#49: *1 [lua] config_etcd.lua:568: failed to fetch data from etcd: http://etcd:2379: connection refused, etcd key: /apisix/routes, context: ngx.timer',
      { program: 'APISIX', platform: 'apisix', trouble: 'no-listener', endpoint: 'etcd:2379' },
    ],
    [
      'a Java stack trace',
      'java.util.concurrent.ExecutionException: request failed\n\tat io.etcd.jetcd.impl.Impl.execute(Impl.java:10)\nCaused by: io.grpc.StatusRuntimeException: UNAVAILABLE: io exception\n\t... 3 more\nCaused by: java.net.ConnectException: Connection refused\n',
      { program: 'a Java client', trouble: 'no-listener', count: 1 },
    ],
    [
      'a Python stack trace',
      'Traceback (most recent call last):\n  File "/usr/lib/python3/dist-packages/etcd3/client.py", line 46, in handler\n    return f(*args)\ngrpc._channel._InactiveRpcError: <_InactiveRpcError of RPC that terminated with:\n\tstatus = StatusCode.INVALID_ARGUMENT\n\tdetails = "etcdserver: authentication failed, invalid user ID or password"\n',
      { program: 'a Python client', trouble: 'login-refused' },
    ],
    [
      'Ansible',
      String.raw`fatal: [node1]: FAILED! => {"cmd": "/usr/local/bin/etcdctl --cacert /etc/ssl/etcd/ssl/ca.pem endpoint health", "msg": "non-zero return code", "stderr": "{\"level\":\"warn\",\"error\":\"dial tcp 10.0.0.5:2379: x509: certificate signed by unknown authority\"}\nError: context deadline exceeded", "stdout": ""}`,
      { program: 'Ansible', platform: 'kubespray', trouble: 'certificate-ca' },
    ],
    [
      "an unknown error of Bitnami's script",
      '[pod/etcd-0/etcd] \u001b[38;5;6metcd \u001b[38;5;5m10:00:00.12 \u001b[0m\u001b[38;5;1mERROR\u001b[0m ==> Something new happened',
      { platform: 'bitnami', trouble: null, message: 'Something new happened' },
    ],
  ])('finds and classifies the etcd error in client output: %s', (_, text, expected) => {
    expect(errorsIn(text)[0]).toMatchObject(expected);
  });

  it.each([
    'The connection to the server 10.0.0.5:6443 was refused - did you specify the right host or port?',
    'E0301 10:00:00.000001 9 status_manager.go:1] "Failed to get status for pod" err="Get \\"https://10.0.0.5:6443/api/v1/namespaces/kube-system/pods/etcd-cp1\\": dial tcp 10.0.0.5:6443: connect: connection refused"',
    'ERROR: dial tcp 10.0.0.9:5432: connect: connection refused',
    '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/probing_status.go:68","msg":"prober detected unhealthy status","error":"dial tcp 10.0.0.6:2380: connect: connection refused"}',
    '2026-03-01 10:00:00.000001 W | etcdserver: failed to revoke 1 ("etcdserver: request timed out")',
    '        echo "ERROR: failed to start etcd"',
    '# HELP etcd_server_proposals_failed_total The number of proposals that failed to commit.',
    '[etcd] Creating static Pod manifest for local etcd in "/etc/kubernetes/manifests"',
  ])('finds no etcd client error in the line: %s', (text) => {
    expect(errorsIn(text)).toEqual([]);
  });

  it('counts repetitions, and puts the most specific error first', () => {
    const text = [
      refused('10:00:00'),
      refused('10:00:05'),
      'E0301 10:01:05.000001 1 status.go:71] etcdserver: mvcc: database space exceeded',
    ];
    expect(errorsIn(text.join('\n'))).toMatchObject([
      { trouble: 'quota', count: 1, quietMs: 0 },
      { trouble: 'no-listener', count: 2, quietMs: 60_000, lastAt: null },
    ]);
  });

  it('removes credentials', () => {
    const errors = errorsIn('ERROR etcdctl --user root:hunter2 --password=hunter2 https://root:hunter2@db:2379 failed');
    expect(errors).toHaveLength(1);
    expect(JSON.stringify(errors)).not.toContain('hunter2');
  });

  it.each(['a', 'a.', 'error="', ': ', '1'])('finds one error in a line that repeats %j 50,000 times', (piece) => {
    expect(errorsIn(`ERROR etcd: ${piece.repeat(50_000)}`)).toHaveLength(1);
  });
});

it.each(['{"log":"ready\\n"}', '{"log":"ready","stream":"stderr"}', 'kube.etcd\t{"log":"ready"}'])(
  'the message and timestamp are unwrapped from a log collector line made of a timestamp, a tab and %s',
  (record) => {
    expect(new Unwrapper(0).unwrap(`2026-03-01T10:00:00+00:00\t${record}`)).toMatchObject({
      text: 'ready',
      stamp: { atMs: Date.UTC(2026, 2, 1, 10) },
    });
  },
);

describe('parseClientHints', () => {
  it.each([
    [
      'a hint of an etcd problem',
      'transport: authentication handshake failed: x509: certificate has expired',
      'a.txt',
      ['certificate-time'],
    ],
    ['a hint of an etcd problem', 'etcd-0   Unhealthy   HTTP probe returned 503', 'a.txt', [null]],
    ['a hint of an etcd problem', '[FIRING:1] etcdHighFsyncDurations', 'a.txt', [null]],
    ['no hint of an etcd problem', 'etcd-0   Healthy   ok', 'a.txt', []],
    ['no hint of an etcd problem', 'Unable to connect to the server: x509: certificate has expired', 'a.txt', []],
    ['no hint of an etcd problem', 'https://10.0.0.5:6443: x509: certificate has expired', 'a.txt', []],
    ['no hint of an etcd problem', 'Finds out why etcd is slow.', 'README.md', []],
  ])('finds %s in the text "%s" of the file %s', (_, text, path, expected) => {
    expect(parseClientHints(text, path).items.map(({ trouble }) => trouble)).toEqual(expected);
  });
});
