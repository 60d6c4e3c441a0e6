/** A client for the HTTP API of Prometheus. */
import { unescape as unescaped } from 'node:querystring';
import { formatBytes } from '../../base/figures.ts';
import { withoutLogin } from '../../base/login-in-url.ts';
import { httpRequest, type HttpResponse, serverNameOf } from '../../client/dial.ts';
import { parseEndpoint } from '../../client/endpoint.ts';
import { Failure, messageOf, systemCodeOf } from '../../base/failure.ts';
import type { QueryFault } from '../history-evidence.ts';
import { type Host, localHost } from '../host.ts';

export interface Series {
  readonly labels: Readonly<Record<string, string>>;
  /** Times in Unix seconds with their values, of which NaN and infinite ones are left out. An instant query has one. */
  readonly samples: readonly (readonly [number, number])[];
}

export interface TimeRange {
  readonly start: number;
  readonly end: number;
  readonly step: number;
}

const timeoutMs = 15_000;
const redirectsMax = 10;
/** A week of hourly values of nine members has 100 KB. */
const answerBytesMax = 32 * 1024 * 1024;
/** Some errors repeat the whole query. */
const reasonCharsMax = 200;

/** Queries a Prometheus, or what has its HTTP API: Thanos, VictoriaMetrics, Grafana's proxy. */
export class Prometheus {
  /** Without the user and the password. */
  readonly address: string;
  readonly #host: Host;
  readonly #base: URL;
  readonly #headers: Readonly<Record<string, string>>;

  /** Throws a Failure USAGE if `url` is none. */
  constructor(url: string, host = localHost) {
    if (!/^https?:/.test(url) || !URL.canParse(url)) {
      throw new Failure('USAGE', `--prometheus ${withoutLogin(url)} is not a URL`, {
        remedy: 'use a URL such as http://HOST:9090',
      });
    }
    const base = new URL(url);
    const login = `${unescaped(base.username)}:${unescaped(base.password)}`; // takes a lone % too
    this.#headers = login === ':' ? {} : { authorization: `Basic ${Buffer.from(login).toString('base64')}` };
    if (!base.pathname.endsWith('/')) base.pathname += '/';
    this.#host = host;
    this.#base = base;
    this.address = `${base.origin}${base.pathname}`.replace(/\/$/, '');
  }

  /** An instant query, or one over a range. If it fails, it throws an error that says why. */
  async query(query: string, time: { readonly time: number } | TimeRange): Promise<Series[]> {
    const url = new URL('time' in time ? 'api/v1/query' : 'api/v1/query_range', this.#base);
    url.search = this.#base.search; // it may name a tenant
    for (const [name, value] of Object.entries({ query, ...time })) url.searchParams.set(name, String(value));
    const { status, body } = await this.#get(url).catch(rethrowAsQueryError);
    const answer = parsed(body);
    if (answer === null)
      throw new QueryError(faultAt(status) ?? 'path', `HTTP ${status}, and the body is not a Prometheus API response`);
    if (Array.isArray(answer)) return answer;
    throw new QueryError(
      faultAt(status) ?? (overLimit.test(answer) ? 'limit' : 'unreached'),
      `HTTP ${status}, ${answer.slice(0, reasonCharsMax)}`,
    );
  }

  /** Follows redirects. The credentials go only to the origin that the user named. */
  async #get(url: URL, redirects = 0): Promise<HttpResponse> {
    const secure = url.protocol === 'https:';
    const at = { ...parseEndpoint(url.origin), port: Number(url.port || (secure ? 443 : 80)), authority: url.host };
    const response = await httpRequest(at, {
      dial: this.#host.dial,
      tls: secure ? serverNameOf(at) : null,
      timeoutMs,
      path: url.pathname + url.search,
      headers: url.origin === this.#base.origin ? this.#headers : {},
      bytesMax: answerBytesMax,
    });
    const next = Math.floor(response.status / 100) === 3 ? response.headers.location : undefined;
    return next === undefined || redirects === redirectsMax ? response : this.#get(new URL(next, url), redirects + 1);
  }
}

export class QueryError extends Error {
  readonly fault: QueryFault;

  constructor(fault: QueryFault, message: string) {
    super(message);
    this.fault = fault;
  }
}

export function faultOf(thrown: unknown): QueryFault {
  return thrown instanceof QueryError ? thrown.fault : 'unreached';
}

function faultAt(status: number): QueryFault | null {
  if (status === 401 || status === 403) return 'login';
  return status === 404 ? 'path' : null;
}

/** Prometheus, Thanos and VictoriaMetrics have no status for it, and each has its own words. */
const overLimit = /too many|limit|exceed|larger than|timed out/i;

function rethrowAsQueryError(thrown: unknown): never {
  const code = systemCodeOf(thrown) ?? '';
  if (code === 'DIAL_TIMEOUT') throw new QueryError('limit', `no answer within ${timeoutMs / 1e3} s`);
  if (code === 'DIAL_TOO_LARGE')
    throw new QueryError('limit', `its response is larger than ${formatBytes(answerBytesMax)}`);
  throw new QueryError(untrusted.test(code) ? 'certificate' : 'unreached', messageOf(thrown));
}

/** OpenSSL's codes for a certificate whose authority is not known. */
const untrusted = /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/;

interface Answer {
  readonly data?: { readonly result?: readonly RawSeries[] };
  readonly error?: string;
  /** The error of Grafana, and of some proxies. */
  readonly message?: string;
}

interface RawSeries {
  readonly metric: Readonly<Record<string, string>>;
  readonly value?: readonly [number, string];
  readonly values?: readonly (readonly [number, string])[];
}

/** The series, or the error in the answer; null for any other page. */
function parsed(text: string): Series[] | string | null {
  try {
    const { data, error, message } = JSON.parse(text) as Answer;
    return data?.result?.map(seriesOf) ?? error ?? message ?? null;
  } catch {
    return null;
  }
}

function seriesOf({ metric, value, values = value === undefined ? [] : [value] }: RawSeries): Series {
  const samples = values.map(([seconds, number]) => [seconds, Number(number)] as const);
  return { labels: { ...metric }, samples: samples.filter(([, number]) => Number.isFinite(number)) };
}
