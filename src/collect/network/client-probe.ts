/** Probes each protocol on the client port of a member that responds to gRPC. No request is proposed to Raft. */
import { KV, Maintenance } from '../../api/methods.ts';
import { systemCodeOf } from '../../base/failure.ts';
import type { HttpOptions } from '../../client/dial.ts';
import { probeHttp } from '../peer-port.ts';
import { isTimeout, type Place, type ServerCalls, type ServerIds } from '../server-calls.ts';
import type { ClientProbe } from './network-evidence.ts';
import { type Connect, measureTransfer } from './transfer.ts';

export interface ClientTarget {
  readonly ids: ServerIds;
  readonly place: Place;
  readonly calls: ServerCalls;
  /** Its /metrics has arrived, so large responses do. */
  readonly isScraped: boolean;
}

const smallCount = 3;
/** A control request that takes longer shows a member or link that is slow for every protocol. */
const promptMs = 250;

export async function probeClientPort(target: ClientTarget): Promise<ClientProbe> {
  const [grpc, http] = await Promise.all([
    measureTransfer(grpcConnect(target), smallCount).catch(() => null),
    probeHttpPaths(target),
  ]);
  return { url: target.place.endpoint.url, grpc, ...http };
}

/** etcd skips the unknown field that pads this status request. A padded read would be quoted in its log whenever it is slow. */
const paddedStatus = { ...Maintenance.Status, request: KV.Range.request };
/** IP, TCP, HTTP/2 frames and gRPC, roughly. */
const headerBytes = 100;

function grpcConnect({ ids, place, calls }: ClientTarget): Connect {
  return (use) =>
    calls.onMember(ids, [place], (member) =>
      use((bytes, timeoutMs) =>
        member.unary(paddedStatus, { key: new Uint8Array(Math.max(0, bytes - headerBytes)) }, timeoutMs).then(
          () => true,
          (thrown: unknown) => (isTimeout(thrown) ? false : Promise.reject(thrown as Error)),
        ),
      ),
    );
}

type HttpResult = Pick<ClientProbe, 'failedPaths' | 'losesLargeResponses'>;

/** The status code. Null after a timeout, and 0 if the port does not serve HTTP. */
function statusAt(place: Place, path: string, options: Partial<HttpOptions> = {}): Promise<number | null> {
  return probeHttp(place, path, { bytesMax: 64 * 1024, ...options }).then(
    ({ status }) => status,
    (thrown: unknown) => (systemCodeOf(thrown) === 'DIAL_TIMEOUT' ? null : 0),
  );
}

async function isPrompt(request: () => Promise<boolean>): Promise<boolean> {
  const startMs = performance.now();
  return (await request().catch(() => false)) && performance.now() - startMs < promptMs;
}

async function probeHttpPaths(target: ClientTarget): Promise<HttpResult> {
  const { place, isScraped } = target;
  const failedPaths: ClientProbe['failedPaths'][number][] = [];
  const grpcIsPrompt = (): Promise<boolean> => isPrompt(() => grpcConnect(target)(async () => true));
  const isServed = async (path: string, options?: Partial<HttpOptions>): Promise<boolean> => {
    const fails = (status: number | null): boolean => status === null || status === 503;
    const first = await statusAt(place, path, options);
    if (!fails(first) || !(await grpcIsPrompt())) return first === 200;
    const status = await statusAt(place, path, options);
    if (fails(status) && (await grpcIsPrompt())) failedPaths.push({ path: path.split('?')[0]!, status });
    return status === 200;
  };
  if (!(await isServed('/version'))) return { failedPaths, losesLargeResponses: false };
  // Versions without /readyz propose /health to Raft. Both leave out alarms and the leader: etcd logs each failed health check.
  const health = async (): Promise<boolean> =>
    (await isServed('/readyz/serializable_read')) &&
    isServed('/health?serializable=true&exclude=NOSPACE&exclude=CORRUPT');
  const [losesLargeResponses] = await Promise.all([
    !isScraped && losesResponses(place),
    isServed('/v3/maintenance/status', { method: 'POST', body: '{}' }),
    health(),
  ]);
  return { failedPaths, losesLargeResponses };
}

/** /debug/vars costs etcd no more than /version, but its response needs several full packets. */
async function losesResponses(place: Place): Promise<boolean> {
  for (let attempt = 0; attempt < 2; attempt++) {
    if ((await statusAt(place, '/debug/vars')) !== null) return false;
    if (!(await isPrompt(async () => (await statusAt(place, '/version')) === 200))) return false;
  }
  return true;
}
