/** Tests the connection options of `bench run`: flags, etcdctl's environment variables, and TLS files. */
import { createPrivateKey, generateKeyPairSync } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Failure } from '../../src/base/failure.ts';
import { checkFlags, runFlags } from '../../src/cli/command-flags.ts';
import { parseWords } from '../../src/cli/flags.ts';
import {
  readClusterAccess,
  readUser,
  withEtcdctlVariables,
  withNamedCluster,
} from '../../src/cli/connection-options.ts';
import { TestCa } from '../tools/certificates.ts';

/** `openssl ecparam -genkey` writes these before the key. */
const p256Parameters = '-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'qb-pem-'));
  const ca = await TestCa.create();
  const good = await ca.issue({ usage: 'client' });
  const old = await ca.issue({ usage: 'client', validFromDays: -9, validToDays: -2 });
  const { privateKey } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'secret' },
  });
  const sec1 = createPrivateKey(good.keyPem).export({ type: 'sec1', format: 'pem' }).toString();
  const files = {
    'ca.crt': ca.certPem,
    'good.crt': good.certPem,
    'good.key': good.keyPem,
    'both.pem': `${good.keyPem}\n${good.certPem}\n${ca.certPem}`,
    'openssl.key': `${p256Parameters}${sec1}`,
    'old.crt': old.certPem,
    'old.key': old.keyPem,
    'locked.key': privateKey,
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
});
afterAll(() => rm(folder, { recursive: true }));

/** Answers the failure's line without the folder. */
async function lineOf(asked: Promise<unknown>): Promise<string> {
  try {
    await asked;
    return 'accepted';
  } catch (thrown) {
    if (!(thrown instanceof Failure)) throw thrown;
    return thrown.line.replaceAll(`${folder}/`, '');
  }
}

const typed = (...words: readonly string[]) => ({ words: ['run', 's', ...words], ...parseWords(words, runFlags) });

it.each([
  { url: 'http://h:2381,https://i:2382/metrics', line: 'accepted' },
  { url: 'http://h:2381/other', line: 'is not the URL of a metrics listener' },
  { url: 'http://user:se,cret@h:2381', line: 'is not the URL of a metrics listener' },
  { url: 'http://h:2381,', line: 'is not the URL of a metrics listener' },
])('validating --metrics-url $url gives the result $line', async ({ url, line }) => {
  const told = await lineOf(readClusterAccess(typed('--endpoints', 'h:1', '--metrics-url', url).flags));
  expect(told).toContain(line);
  expect(told).not.toContain('cret');
});

describe('the TLS flags', () => {
  const read = (...files: readonly (readonly [flag: string, file: string])[]): Promise<string> => {
    const words = files.flatMap(([flag, file]) => [flag, join(folder, file)]);
    return lineOf(readClusterAccess(typed('--endpoints', 'h:1', ...words).flags));
  };

  it.each([
    { cert: 'good.crt', key: 'good.key', line: 'accepted' },
    { cert: 'both.pem', key: 'both.pem', line: 'accepted' },
    { cert: 'good.crt', key: 'openssl.key', line: 'accepted' },
    { cert: 'good.crt', key: 'old.key', line: '--key old.key does not match --cert good.crt' },
    { cert: 'good.key', key: 'good.crt', line: '--cert good.key contains no valid certificate' },
    { cert: 'good.crt', key: 'ca.crt', line: '--key ca.crt contains no valid private key' },
    { cert: 'good.crt', key: 'locked.key', line: '--key locked.key is encrypted' },
    { cert: 'old.crt', key: 'old.key', line: '--cert old.crt expired on ' },
  ])('are validated: --cert $cert with --key $key gives the result $line', async ({ cert, key, line }) => {
    expect(await read(['--cert', cert], ['--key', key])).toContain(line);
  });

  it('--cacert needs no key, but --cert does', async () => {
    expect(await read(['--cacert', 'ca.crt'])).toBe('accepted');
    expect(await read(['--cacert', 'good.key'])).toContain('contains no valid certificate');
    expect(await read(['--cert', 'good.crt'])).toContain('--cert and --key must be used together');
  });

  it("https without --cacert uses the system's certificate authorities", async () => {
    const tls = async (...words: readonly string[]) => (await readClusterAccess(typed(...words).flags))?.tls;
    expect(await tls('--endpoints', 'https://h:1')).toMatchObject({ caPem: null, insecureSkipVerify: false });
    expect(await tls('--endpoints', 'https://h:1', '--insecure-skip-tls-verify')).toMatchObject({
      insecureSkipVerify: true,
    });
    expect(await tls('--endpoints', 'h:1')).toBeNull();
  });
});

describe("etcdctl's variables", () => {
  const environment = {
    ETCDCTL_ENDPOINTS: 'https://prod:2379',
    ETCDCTL_CACERT: '/no/ca.crt',
    ETCDCTL_USER: 'root:secret',
    ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'true',
    ETCDCTL_CERT: '',
  };
  const taken = (...words: readonly string[]) => withEtcdctlVariables(typed(...words), environment);

  it.each([{ words: [] }, { words: ['--target', 'etcd'] }])(
    'do not select a cluster without --endpoints, given the arguments $words',
    ({ words }) => {
      const { flags } = taken(...words);
      expect([flags.has('endpoints'), flags.has('user'), flags.variables]).toEqual([false, false, []]);
    },
  );

  it('supply the options that are not given with --endpoints env, and appear in the saved command', async () => {
    const { flags, words } = taken('--endpoints', 'env', '--cacert', 'mine.crt');
    expect(words.join(' ')).toBe(
      'run s --cacert mine.crt --endpoints https://prod:2379 --insecure-skip-tls-verify --user root:secret',
    );
    expect(flags.variables).toEqual(['ETCDCTL_ENDPOINTS', 'ETCDCTL_INSECURE_SKIP_TLS_VERIFY', 'ETCDCTL_USER']);
    expect(await readUser(flags, {})).toEqual({ name: 'root', password: 'secret' });
  });

  it('are overridden by --endpoints, and are named in error messages', async () => {
    const { flags } = taken('--endpoints=https://test:1');
    expect(flags.text('endpoints')).toBe('https://test:1');
    expect(await lineOf(readClusterAccess(flags))).toContain('ETCDCTL_CACERT=/no/ca.crt cannot be read');
  });

  it('must include ETCDCTL_ENDPOINTS when --endpoints env is used', () => {
    expect(() => withEtcdctlVariables(typed('--endpoints', 'env'), {})).toThrow('ETCDCTL_ENDPOINTS is not set');
  });
});

describe('--insecure-discovery', () => {
  const named = (words: readonly string[], environment = {}) =>
    lineOf(withNamedCluster({ words, ...parseWords(words, checkFlags) }, environment));

  it('must be a boolean, and needs --discovery-srv', async () => {
    expect(await named(['--insecure-discovery=false'])).toContain('needs --discovery-srv');
    const ofDomain = ['--discovery-srv', 'example.invalid'];
    expect(await named([...ofDomain, '--insecure-discovery=no'])).toContain('no is not a boolean');
    expect(await named(ofDomain, { ETCDCTL_INSECURE_DISCOVERY: 'no' })).toContain('no is not a boolean');
  });
});

describe('a password', () => {
  const user = (words: readonly string[], environment = {}) => readUser(typed(...words).flags, environment);

  it('can be given with the user name, in a file, or in an environment variable', async () => {
    const file = join(folder, 'password');
    await writeFile(file, 'from:file\n');
    expect(await user(['--user', 'root:a:b'])).toEqual({ name: 'root', password: 'a:b' });
    expect(await user(['--user', 'root', '--password-file', file])).toEqual({ name: 'root', password: 'from:file' });
    expect(await user(['--user', 'root'], { ETCDCTL_PASSWORD: 'x' })).toEqual({ name: 'root', password: 'x' });
    expect(await user([])).toBeNull();
  });

  it.each([
    { words: ['--user', 'root:x', '--password-file', 'p'], line: 'both set a password' },
    { words: ['--password-file', 'p'], line: 'needs --user' },
    { words: ['--user', 'root', '--password-file', 'no-such-file'], line: 'cannot be read' },
    { words: ['--user', ':x'], line: 'has an empty user name' },
  ])('given as $words is rejected with an error that says $line', async ({ words, line }) =>
    expect(await lineOf(user(words))).toContain(line),
  );
});

it.each([['--kube'], ['--ssh', 'cp1']])("%s uses etcdctl's variables, unless a flag is set", (...source) => {
  const words = [...source, '--cacert', 'flag.crt'];
  const environment = { ETCDCTL_CACERT: 'ca.crt', ETCDCTL_CERT: 'me.crt', ETCDCTL_ENDPOINTS: 'other:2379' };
  const { flags } = withEtcdctlVariables({ words, ...parseWords(words, checkFlags) }, environment);
  expect(['cacert', 'cert', 'endpoints'].map((name) => flags.text(name))).toEqual(['flag.crt', 'me.crt', null]);
});
