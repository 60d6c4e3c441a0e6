/** A continuous check with `--ssh`. It goes on with the hosts that are connected, and logs in to the others in the background. */
import { ExitCode, Failure } from '../../base/failure.ts';
import { hostNamesIn, routeOverSsh, sshEvidenceOf, surveySites } from '../../collect/sources/ssh.ts';
import { connectSsh, type SshHost } from '../../collect/ssh/ssh-host.ts';
import { readTlsFiles } from '../../collect/tls-files.ts';
import { watchAsClient } from './client.ts';
import type { RepeatedCheck, Watched } from './watched.ts';

export async function watchHosts(check: RepeatedCheck): Promise<Watched> {
  const { request, context } = check;
  const given = { tls: await readTlsFiles(request.tls), user: await context.user() };
  const logins = new Logins();
  const open = async (): Promise<{ readonly state: string; readonly watched: Watched }> => {
    const { sites, gaps } = await surveySites(hostNamesIn(request.ssh!), request, (name) => logins.get(name));
    const { command, ...route } = await routeOverSsh(sites, request, given);
    const beside = () => Promise.resolve({ ssh: sshEvidenceOf(sites, gaps, request) });
    const watched = watchAsClient({ ...route, beside }, { ...check, request: { ...request, command } });
    return { state: logins.state, watched };
  };
  let opened = await open();
  return {
    async check() {
      logins.retry();
      if (logins.state !== opened.state) opened = await open().catch(asInconclusive);
      // After a connection is lost, every member behind it looks as if it were down.
      return opened.watched.check().finally(() => logins.lostSince(opened.state));
    },
    async look() {
      const { seen, answer } = await opened.watched.look();
      return { seen: `${logins.state}\n${seen}`, answer };
    },
    traffic: (timeMs) => opened.watched.traffic(timeMs),
    close: () => logins.close(),
  };
}

/** A failure of ssh says nothing about etcd. */
function asInconclusive(thrown: unknown): never {
  throw thrown instanceof Failure
    ? new Failure(thrown.code, thrown.message, { exitCode: ExitCode.inconclusive })
    : thrown;
}

class Logins {
  readonly #hosts = new Map<string, SshHost | Failure>();
  readonly #underWay = new Set<string>();
  #reconnections = 0;

  /** Changes whenever a connection is lost or restored. */
  get state(): string {
    return [this.#reconnections, ...this.#failures().keys()].join();
  }

  /** Only the first call for a host logs in. Later ones throw its last Failure at once, so that a dead host delays no check. */
  async get(name: string): Promise<SshHost> {
    if (!this.#hosts.has(name)) this.#hosts.set(name, await connectSsh(name).catch(failureIn));
    const failure = this.#failures().get(name);
    if (failure !== undefined) throw failure;
    return this.#hosts.get(name) as SshHost;
  }

  retry(): void {
    for (const name of this.#failures().keys()) if (!this.#underWay.has(name)) void this.#reconnect(name);
  }

  /** Throws a Failure if a connection was lost since `state`. */
  lostSince(state: string): void {
    const [, ...known] = state.split(',');
    for (const [name, failure] of this.#failures()) if (!known.includes(name)) asInconclusive(failure);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#hosts.values()].flatMap((host) => (host instanceof Failure ? [] : host.close())));
  }

  async #reconnect(name: string): Promise<void> {
    this.#underWay.add(name);
    const [before, host] = [this.#hosts.get(name)!, await connectSsh(name, { mayPrompt: false }).catch(failureIn)];
    this.#hosts.set(name, host);
    this.#underWay.delete(name);
    if (!(host instanceof Failure)) this.#reconnections++;
    if (!(before instanceof Failure)) await before.close();
  }

  #failures(): ReadonlyMap<string, Failure> {
    return new Map(
      [...this.#hosts].flatMap(([name, host]) => {
        const failure = host instanceof Failure ? host : host.lost();
        return failure === null ? [] : [[name, failure] as const];
      }),
    );
  }
}

function failureIn(thrown: unknown): Failure {
  if (thrown instanceof Failure) return thrown;
  throw thrown;
}
