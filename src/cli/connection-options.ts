/**
 * Reads how to connect to a running cluster: `--endpoints`, TLS files and a user, from flags or from etcdctl's
 * variables.
 *
 * Promises: a variable alone never selects the cluster. ETCDCTL_ENDPOINTS counts only with `--endpoints env`, so that
 * `bench run s` in a shell for production does not load that cluster. Files are checked before the connection, because
 * a server would only refuse them without a reason.
 */
import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { Failure, messageOf, systemReason } from '../base/failure.ts';
import { readText } from '../base/files.ts';
import { withFlag, withoutFlag } from '../base/shell-line.ts';
import type { OldLetters } from '../base/text-file.ts';
import type { TlsSettings } from '../client/channel.ts';
import { parseEndpoints, type Endpoint } from '../client/endpoint.ts';
import type { User } from '../client/token-source.ts';
import { localHost } from '../collect/host.ts';
import type { Credentials } from '../collect/kube/client-credentials.ts';
import type { LocalMember } from '../collect/local/local-members.ts';
import type { MetricsFinder } from '../collect/metrics-finder.ts';
import { variableOf } from '../ctl/flags.ts';
import { parseGoBool } from '../flags/go-values.ts';
import { isPeriod } from './check-remote.ts';
import type { Typed, TypedFlags } from './flags.ts';
import { metricsFinderOf } from './metrics-sources.ts';

/** Flags that etcdctl has too, and reads from variables: `--cacert` from ETCDCTL_CACERT. */
const sharedFlags = ['cacert', 'cert', 'key', 'insecure-skip-tls-verify', 'user'];
/** All flags that need `--endpoints`. */
const clusterFlags = [...sharedFlags, 'password-file', 'metrics-url'];

const fileBytesMax = 1024 * 1024;

export interface NamedCluster extends Typed {
  /** The etcds of this machine; only with `--endpoints local`. */
  readonly local?: readonly LocalMember[];
}

/** The cluster that the flags mean, however they name it: as URLs, `env`, `local`, or by a domain. */
export async function withNamedCluster(typed: Typed, environment: NodeJS.ProcessEnv): Promise<NamedCluster> {
  const all = typed.flags.all('endpoints');
  const alone = all.length > 1 ? all.find((text) => text === 'local' || text === 'env') : undefined;
  if (alone !== undefined)
    throw usage(`--endpoints ${alone} cannot be combined with another --endpoints`, 'pass the URLs of each cluster');
  return withEtcdctlVariables(
    await withLocalCluster(await withDiscovery(typed, environment), environment),
    environment,
  );
}

/** Says in one line what it has found, because the rest goes as if somebody had typed it. */
async function withLocalCluster(typed: Typed, environment: NodeJS.ProcessEnv): Promise<NamedCluster> {
  if (typed.flags.text('endpoints') !== 'local') return typed;
  const { discoveredFlags, findLocalCluster, namedTlsFlags } = await import('../collect/local/local-cluster.ts');
  const local = await (await import('../collect/local/local-members.ts')).localMembers(localHost);
  const given = withEtcdctlVariables(typed, environment).flags;
  const named = namedTlsFlags((flag) => given.has(flag));
  const found = await findLocalCluster(localHost, local, named, typed.words[0] === 'check');
  const texts = discoveredFlags(found, named);
  let { words } = typed;
  for (const [name, text] of texts) words = withFlag(words, `--${name}`, text);
  const identity = texts.has('cert') ? ` with client certificate ${texts.get('cert')}` : '';
  const own = given.has('cert') ? ` with ${given.shown('cert')}` : '';
  if (!typed.flags.has('json'))
    process.stderr.write(`Using ${found.endpoints}${identity} (source: ${found.from})${own}\n`);
  return { ...typed, local, words, flags: typed.flags.withVariables(texts, (name) => `--endpoints local: ${name}`) };
}

/** Adds flags from etcdctl's variables. Throws a Failure USAGE. */
export function withEtcdctlVariables(typed: Typed, environment: NodeJS.ProcessEnv): Typed {
  const { flags } = typed;
  if (!['endpoints', 'ssh', 'kube'].some((name) => flags.has(name)) || isPeriod(typed)) return typed;
  const texts = new Map<string, string>();
  const take = (name: string): void => {
    const value = environment[variableOf(name)] ?? '';
    if (name === 'insecure-skip-tls-verify' ? /^(1|t|true)$/i.test(value) : value !== '') texts.set(name, value);
  };
  if (flags.text('endpoints') === 'env') take('endpoints');
  for (const name of sharedFlags) if (!flags.has(name)) take(name);
  if (flags.text('endpoints') === 'env' && !texts.has('endpoints')) {
    throw usage('--endpoints env: ETCDCTL_ENDPOINTS is not set', 'set it, or use --endpoints URL');
  }
  let { words } = typed;
  for (const [name, value] of texts) {
    words = name === 'insecure-skip-tls-verify' ? [...words, `--${name}`] : withFlag(words, `--${name}`, value);
  }
  return { ...typed, words, flags: flags.withVariables(texts, variableOf) };
}

/** With `--discovery-srv DOMAIN` the endpoints are those of its SRV records, as for etcdctl. */
async function withDiscovery(typed: Typed, environment: NodeJS.ProcessEnv): Promise<Typed> {
  const domain = typed.flags.text('discovery-srv');
  const asked = typed.flags.text('insecure-discovery');
  if (domain === null && asked !== null)
    throw usage('--insecure-discovery needs --discovery-srv', 'add --discovery-srv DOMAIN');
  if (domain === null) return typed;
  if (typed.flags.has('endpoints'))
    throw usage('--endpoints and --discovery-srv cannot be used together', 'remove one of them');
  const text = asked ?? (environment[variableOf('insecure-discovery')] || 'true');
  const isInsecure = parseGoBool(text);
  if (isInsecure === null) throw usage(`--insecure-discovery ${text} is not a boolean`, 'use true or false');
  const { recordsFor, urlOf } = await import('../ctl/discovery.ts');
  const records = await recordsFor(domain, '').catch((thrown: unknown) => {
    throw usage(`--discovery-srv ${domain}: SRV lookup failed: ${messageOf(thrown)}`, 'use --endpoints URL');
  });
  const usable = records.filter(({ isSecure }) => isInsecure || isSecure);
  if (usable.length === 0)
    throw usage(
      `--discovery-srv ${domain}: the SRV records list only servers without TLS`,
      'remove --insecure-discovery=false',
    );
  const urls = usable.map(urlOf).join();
  const others = ['--discovery-srv', '--insecure-discovery'].reduce<readonly string[]>(withoutFlag, typed.words);
  const found = new Map([
    ['endpoints', urls],
    ['insecure-discovery', String(isInsecure)],
  ]);
  return {
    ...typed,
    words: withFlag(others, '--endpoints', urls),
    flags: typed.flags.withVariables(found, () => '--discovery-srv'),
  };
}

export interface ClusterAccess {
  readonly endpoints: readonly Endpoint[];
  /** Those of each further `--endpoints`, which `bench run` compares. */
  readonly others: readonly (readonly Endpoint[])[];
  /** For all of them. */
  readonly tls: TlsSettings | null;
  readonly metrics: MetricsFinder;
  /** With `--kube`: a pod has a CPU or memory limit. */
  readonly hasContainerLimits?: boolean;
  /** Names the client certificate and the CA in messages, if they are not from `--cert` and `--cacert`. */
  readonly origins?: { readonly cert?: string; readonly cacert?: string };
}

/** Also reads the TLS files. Null without `--endpoints`. Throws a Failure for the first error. */
export async function readClusterAccess(flags: TypedFlags): Promise<ClusterAccess | null> {
  const texts = flags.all('endpoints');
  if (texts.length === 0) {
    const lost = clusterFlags.find((name) => flags.has(name));
    if (lost === undefined) return null;
    if (lost === 'metrics-url') throw usage('--metrics-url needs --endpoints', 'add --endpoints URL');
    throw usage(`--${lost} needs --endpoints`, 'TLS and authentication flags apply only to a running cluster');
  }
  const files = await readPemFiles(flags);
  const secure = files !== null || /(^|,)\s*(https|unixs):/.test(texts.join());
  const insecureSkipVerify = flags.has('insecure-skip-tls-verify');
  // Without files it uses the certificate authorities of the system.
  const pems = files ?? { caPem: null, certPem: null, keyPem: null };
  // Records can be forged, so that the certificate has to name their domain.
  const serverName = flags.text('insecure-discovery') === 'false' ? flags.text('discovery-srv') : null;
  const tls = { ...pems, serverName, insecureSkipVerify };
  const [endpoints, ...others] = texts.map((text) => parseEndpoints(text, secure));
  return { endpoints: endpoints!, others, tls: secure ? tls : null, metrics: metricsFinderOf(flags) };
}

/** The TLS and login flags alone, for `--kube` and `--ssh`, which find the endpoints themselves. */
export async function readGivenCredentials(flags: TypedFlags): Promise<Credentials & { readonly tls: TlsSettings }> {
  // The shell may have been set up for another cluster.
  if (flags.variables.length > 0) process.stderr.write(`Using ${flags.variables.join(', ')} from the environment\n`);
  const files = (await readPemFiles(flags)) ?? { caPem: null, certPem: null, keyPem: null };
  const tls = { ...files, serverName: null, insecureSkipVerify: flags.has('insecure-skip-tls-verify') };
  return { tls, user: await readUser(flags, process.env) };
}

type PemFiles = Pick<TlsSettings, 'caPem' | 'certPem' | 'keyPem'>;

/** `--cacert`, `--cert` and `--key`; null without any of them. */
async function readPemFiles(flags: TypedFlags): Promise<PemFiles | null> {
  const [caPem, certPem, keyPem] = await Promise.all([
    readPem('cacert', flags),
    readPem('cert', flags),
    readPem('key', flags),
  ]);
  if ((certPem === null) !== (keyPem === null))
    throw usage('--cert and --key must be used together', 'pass both flags');
  if (caPem === null && certPem === null) return null;
  if (caPem !== null) certificateIn(caPem, flags.shown('cacert'));
  if (certPem !== null && keyPem !== null) checkPair(certPem, keyPem, flags);
  return { caPem, certPem, keyPem };
}

function checkPair(certPem: string, keyPem: string, flags: TypedFlags): void {
  const [cert, key] = [flags.shown('cert'), flags.shown('key')];
  const certificate = certificateIn(certPem, cert);
  if (!certificate.checkPrivateKey(keyIn(keyPem, key))) {
    throw usage(`${key} does not match ${cert}`, 'use the private key of that certificate');
  }
  if (Date.parse(certificate.validTo) < Date.now()) {
    throw usage(`${cert} expired on ${certificate.validTo}`, 'renew the certificate');
  }
}

function certificateIn(pem: string, what: string): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch {
    throw usage(`${what} contains no valid certificate`, 'use a PEM file with a BEGIN CERTIFICATE block');
  }
}

function keyIn(pem: string, what: string): KeyObject {
  if (pem.includes('ENCRYPTED')) throw usage(`${what} is encrypted`, 'decrypt it with openssl pkey');
  try {
    return createPrivateKey(pem);
  } catch {
    throw usage(`${what} contains no valid private key`, 'use a PEM file with a BEGIN PRIVATE KEY block');
  }
}

async function readPem(name: string, flags: TypedFlags): Promise<string | null> {
  if (!flags.has(name)) return null;
  // openssl writes names before the certificate.
  const text = await readFlagFile(name, flags, 'anywhere');
  if (text.includes('-----BEGIN ')) return text;
  throw usage(`${flags.shown(name)} is not a PEM file`, 'use a file with a -----BEGIN line');
}

async function readFlagFile(name: string, flags: TypedFlags, allowed: OldLetters): Promise<string> {
  let text: string;
  try {
    text = await readText(flags.text(name)!, fileBytesMax, allowed);
  } catch (thrown) {
    if (thrown instanceof Failure) throw thrown;
    throw usage(`${flags.shown(name)} cannot be read: ${systemReason(thrown)}`, 'check the path');
  }
  if (text.length > fileBytesMax)
    throw usage(`${flags.shown(name)} is larger than 1 MiB`, 'check that this is the right file');
  return text;
}

/**
 * Reads `--user NAME:PASSWORD`, or NAME and the password from `--password-file`, ETCDCTL_PASSWORD or the terminal. Call
 * it after all other checks, so that nobody types a password in vain. Throws a Failure USAGE.
 */
export async function readUser(flags: TypedFlags, environment: NodeJS.ProcessEnv): Promise<User | null> {
  const text = flags.text('user');
  const hasFile = flags.has('password-file');
  if (text === null) {
    if (hasFile) throw usage('--password-file needs --user', 'add --user NAME');
    return null;
  }
  const [, name = '', password] = /^([^:]*)(?::(.*))?$/s.exec(text)!;
  if (name === '') throw usage(`${flags.shown('user')} has an empty user name`, 'use --user NAME');
  if (password !== undefined && hasFile)
    throw usage('--user and --password-file both set a password', 'remove one of them');
  if (password !== undefined) return { name, password };
  if (hasFile) return { name, password: (await readFlagFile('password-file', flags, 'nowhere')).replace(/\n$/, '') };
  const fromVariable = environment['ETCDCTL_PASSWORD'] ?? '';
  return { name, password: fromVariable === '' ? await askPassword(name) : fromVariable };
}

/** Asks for the password without showing it. */
function askPassword(name: string): Promise<string> {
  if (!process.stdin.isTTY)
    throw usage(`no password for the user ${name}`, 'use --password-file FILE or set ETCDCTL_PASSWORD');
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({ input: process.stdin, output: nowhere, terminal: true, historySize: 0 });
  process.stderr.write(`Password of ${name}: `); // written after the terminal has stopped showing input
  const typed = new Promise<string>((resolve, reject) => {
    lines.once('line', resolve);
    lines.once('SIGINT', () => process.kill(process.pid, 'SIGINT')); // in this mode the terminal sends no signal for Ctrl-C
    lines.once('close', () =>
      reject(usage(`no password for the user ${name}`, 'enter a password, or use --password-file FILE')),
    );
  });
  return typed.finally(() => {
    lines.close();
    process.stderr.write('\n');
  });
}

function usage(message: string, remedy: string): Failure {
  return new Failure('USAGE', message, { remedy });
}
