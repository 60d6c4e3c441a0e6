/** Reads the flags that say how to reach Prometheus. Messages never quote a token or a header value. */
import { Failure, systemReason } from '../base/failure.ts';
import { readWhole } from '../base/files.ts';
import { withoutFlag } from '../base/shell-line.ts';
import { Prometheus } from '../collect/prometheus/client.ts';
import { httpTransport } from '../collect/prometheus/http-transport.ts';
import type { TypedFlags } from './flags.ts';

export const tokenVariable = 'BENCH_PROMETHEUS_TOKEN';
const httpFlags = ['prometheus-token-file', 'prometheus-header', 'prometheus-cacert'];

const fileBytesMax = 1024 * 1024;

/** Null without `--prometheus`. Throws a Failure USAGE. */
export async function prometheusAtUrl(flags: TypedFlags, environment = process.env): Promise<Prometheus | null> {
  const url = flags.text('prometheus');
  if (url === null) return null;
  const token = await readToken(flags, environment);
  const headers = { ...(token !== null && { authorization: `Bearer ${token}` }), ...(await readHeaders(flags)) };
  return new Prometheus(httpTransport(url, { headers, ca: await readCa(flags) }));
}

/** A user and password in the URL override the variable, which may be meant for another server. */
async function readToken(flags: TypedFlags, environment: NodeJS.ProcessEnv): Promise<string | null> {
  const path = flags.text('prometheus-token-file');
  if (path === null && (!environment[tokenVariable] || flags.text('prometheus')!.includes('@'))) return null;
  const token = (path === null ? environment[tokenVariable]! : await readFileOf('prometheus-token-file', path)).trim();
  if (/^[!-~]+$/.test(token)) return token;
  throw new Failure('USAGE', `${path ?? tokenVariable} does not contain a bearer token`, {
    remedy: 'put only the token there, on one line and without the word "Bearer"',
  });
}

/** As in curl, `@FILE` reads one header per line. */
async function readHeaders(flags: TypedFlags): Promise<Record<string, string>> {
  const texts = await Promise.all(
    flags
      .all('prometheus-header')
      .map(async (text) =>
        text.startsWith('@') ? (await readFileOf('prometheus-header', text.slice(1))).trim().split(/[\r\n]+/) : text,
      ),
  );
  const headers = texts.flat().map((text) => {
    const [, name, value] = /^([\w-]+):([\t -~]*)$/.exec(text) ?? [];
    if (name !== undefined) return [name.toLowerCase(), value!.trim()] as const;
    throw new Failure('USAGE', 'a --prometheus-header is not a valid HTTP header', {
      remedy: "use 'NAME: VALUE', such as 'X-Scope-OrgID: team-a'",
    });
  });
  return Object.fromEntries(headers);
}

async function readCa(flags: TypedFlags): Promise<string | undefined> {
  const path = flags.text('prometheus-cacert');
  if (path === null) return undefined;
  const pem = await readFileOf('prometheus-cacert', path);
  if (pem.includes('-----BEGIN CERTIFICATE-----')) return pem;
  throw new Failure('USAGE', `--prometheus-cacert ${path} contains no certificate`, { remedy: 'pass a PEM file' });
}

async function readFileOf(flag: string, path: string): Promise<string> {
  try {
    return (await readWhole(path, fileBytesMax)).toString();
  } catch (thrown) {
    // The token itself is easily passed instead of its file.
    const file = flag === 'prometheus-token-file' ? 'the file in --prometheus-token-file' : `--${flag} ${path}`;
    throw new Failure('USAGE', `cannot read ${file}: ${systemReason(thrown)}`);
  }
}

/** Removes all Prometheus flags if one of them may contain a credential, because the others would not work without it. */
export function withoutPrometheusSecrets(words: readonly string[]): readonly string[] {
  const mayBeSecret = /^--prometheus[= ].*[@?]|^--prometheus-header[= ][^@]/s;
  const flags = words.map((word, at) => (word.includes('=') ? word : `${word} ${words[at + 1] ?? ''}`));
  if (!flags.some((flag) => mayBeSecret.test(flag))) return words;
  return ['prometheus', ...httpFlags].reduce((rest, name) => withoutFlag(rest, `--${name}`), words);
}
