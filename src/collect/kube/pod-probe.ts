/** What a member shows through a port-forward without a client certificate: its metrics, its health and its certificates. */
import { sleep } from '../../base/clock.ts';
import { dialDirectly, httpRequest, type HttpResponse } from '../../client/dial.ts';
import { scrapeBytesMax } from '../../metrics/scrape.ts';
import { oneLine } from '../../outputs/kubernetes/messages.ts';
import { parseScrapes, type SavedScrape } from '../../outputs/scrapes.ts';
import type { CertificateEvidence } from '../cluster-evidence.ts';
import { certificateEvidence } from '../member-probe.ts';
import type { FoundPod, KubeSession } from './etcd-pods.ts';
import type { PodProbe } from './kube-evidence.ts';
import { type Kubectl, KubectlError } from './kubectl.ts';
import { type PodPorts, portsOf, urlsOf } from './pod-ports.ts';
import { PodTunnel, PortRefusedError } from './pod-tunnel.ts';
import { presentedCertificate } from './presented-certificate.ts';
import { attempt } from './session.ts';

export type PortProbe = Omit<PodProbe, 'etcdctl'>;

const scrapePauseMs = 2_000;
/** A throttled member needs seconds for a scrape. */
const requestTimeoutMs = 8_000;
const unknown: PortProbe = { port: 'unknown', scrapes: [], health: null, certificates: [] };

/** Keeps its tunnel open until `close`, so that repeated samples start no process. */
export class PodProber {
  readonly #pod: FoundPod;
  readonly #ports: PodPorts;
  readonly #tunnel: PodTunnel;

  constructor(kubectl: Kubectl, pod: FoundPod) {
    this.#pod = pod;
    this.#ports = portsOf(pod);
    const { metrics, clientTls, peerTls } = this.#ports;
    const ports = [metrics, clientTls, peerTls].filter((port) => port !== null);
    this.#tunnel = new PodTunnel(kubectl, pod, ports);
  }

  /** Two scrapes, the health and the certificates. */
  async probe(session: KubeSession): Promise<PortProbe> {
    const first = await this.sample(session);
    if (first.port !== 'open' && this.#ports.metrics !== null) return first;
    const [earlier] = first.scrapes;
    if (earlier !== undefined) await sleep(Math.max(0, earlier.atMs! + scrapePauseMs - Date.now()));
    const later = earlier && (await this.#attempt(session, () => this.#scrape()));
    // Last, so that a handshake which breaks the tunnel costs no other evidence.
    const certificates = await this.#certificates(session);
    const port = certificates.length > 0 ? 'open' : first.port;
    return { ...first, port, scrapes: [...first.scrapes, ...(later ? [later] : [])], certificates };
  }

  /** One scrape and the health. */
  async sample(session: KubeSession): Promise<PortProbe> {
    const { metrics, isGuess } = this.#ports;
    if (metrics === null) {
      const message = 'etcd does not serve metrics on localhost without TLS';
      session.gaps.push({ evidence: 'metrics', pod: this.#pod.name, reason: 'not-found', right: null, message });
      return unknown;
    }
    const scrape = await this.#attempt(session, () =>
      this.#scrape().catch((thrown: unknown) => {
        if (thrown instanceof PortRefusedError && !isGuess) return 'refused' as const;
        throw thrown;
      }),
    );
    if (scrape === null) return unknown;
    if (scrape === 'refused') return { ...unknown, port: 'refused' };
    const health = this.#healthProposes(scrape) ? null : await this.#attempt(session, () => this.#health());
    return { port: 'open', scrapes: [scrape], health, certificates: [] };
  }

  close(): void {
    this.#tunnel.close();
  }

  async #scrape(): Promise<SavedScrape> {
    const { status, body } = await this.#get('/metrics');
    const atMs = Date.now();
    const [scrape] = parseScrapes(body).items;
    if (scrape === undefined) throw new KubectlError(`/metrics has no etcd metrics (HTTP status ${status})`);
    return { atMs, text: scrape.text };
  }

  /** /health writes to the Raft log in etcd 3.4, and on the client port of etcd 3.5 if the v2 API is enabled. */
  #healthProposes({ text }: SavedScrape): boolean {
    const minor = Number(/^etcd_server_version\{server_version="3\.(\d+)/m.exec(text)?.[1] ?? 0);
    const isMetricsPort = urlsOf(this.#pod, 'listen-metrics-urls').some(({ port }) => port === this.#ports.metrics);
    return minor < 5 || (minor === 5 && !isMetricsPort && !this.#ports.isGuess);
  }

  async #health(): Promise<PodProbe['health']> {
    const { body } = await this.#get('/health');
    try {
      const { health, reason } = JSON.parse(body) as Record<string, unknown>;
      if (health !== 'true' && health !== 'false') return null;
      return { isHealthy: health === 'true', reason: typeof reason === 'string' ? oneLine(reason) : '' };
    } catch {
      return null;
    }
  }

  async #certificates(session: KubeSession): Promise<readonly CertificateEvidence[]> {
    const { clientTls, peerTls } = this.#ports;
    const member = this.#pod.state.memberName ?? this.#pod.name;
    const certificates: CertificateEvidence[] = [];
    for (const [port, kind, flag] of [
      [clientTls, 'client', 'advertise-client-urls'],
      [peerTls, 'peer', 'initial-advertise-peer-urls'],
    ] as const) {
      if (port === null) continue;
      const certificate = await this.#attempt(session, () =>
        this.#tunnel.use(port, (local) => presentedCertificate(local, requestTimeoutMs)),
      );
      if (certificate === null) break;
      const hosts = urlsOf(this.#pod, flag).flatMap(({ host }) => host ?? []);
      certificates.push(
        certificateEvidence(certificate, `${member}'s ${kind} port`, { hosts, isPeer: kind === 'peer' }),
      );
    }
    return certificates;
  }

  #get(path: string): Promise<HttpResponse> {
    const options = { dial: dialDirectly, tls: null, timeoutMs: requestTimeoutMs, bytesMax: scrapeBytesMax, path };
    return this.#tunnel.use(this.#ports.metrics!, (local) => httpRequest(local, options));
  }

  #attempt<T>(session: KubeSession, send: () => Promise<T>): Promise<T | null> {
    const { name } = this.#pod;
    return attempt(session, { evidence: 'metrics', pod: name, resource: 'pods/portforward', name }, send);
  }
}
