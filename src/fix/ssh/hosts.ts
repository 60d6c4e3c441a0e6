/** The hosts of a repair: locks them, finds out how etcd is installed, and runs steps there. */
import { createHash, randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { basename, dirname } from 'node:path/posix';
import { defaultQuotaBytes } from '../../api/quota.ts';
import { messageOf, systemCodeOf } from '../../base/failure.ts';
import { shellLine } from '../../base/shell-line.ts';
import { isNode, printDataDirectory } from '../../checks/repairs/distributions/kubeadm.ts';
import { forcesNewCluster } from '../../checks/repairs/distributions/systemd.ts';
import { configuredMembers, type LocalMember } from '../../collect/local/local-members.ts';
import { isKnown, isOn, listOf, settingOf, type Settings, valueOf } from '../../collect/settings.ts';
import type { Site } from '../../collect/ssh/sites.ts';
import { upload } from '../../collect/ssh/transfer.ts';
import { runnerOfPath } from '../../logs/runners.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { refused, stuck } from '../procedure.ts';
import { parseMember } from './last-members.ts';
import {
  hasFragileFiles,
  hasNoOtherDatabase,
  type Installation,
  isReady,
  preconditionsOn,
  seesSameDirectories,
  withData,
} from './scripts.ts';

const scriptMsMax = 600_000;
const outputBytesMax = 2 ** 20;
/** A host releases the lock when the connection closes, or when it has heard nothing for this long. */
const lockSeconds = 300;
const renewalMs = 20_000;

/** These decide which data etcd starts from, and as which member. */
const identityFlags = ['data-dir', 'wal-dir', 'name', 'initial-advertise-peer-urls'];

/** Names and URLs end up in unit files and manifests, each with quoting rules of its own. */
export const plainWord = /^[\w.:/@[\]-]+$/;

/** Why bench cannot run the steps on a host. */
export interface Obstacle {
  readonly reason: string;
  /** Set for a fault to correct, as opposed to a setup that needs the manual steps. */
  readonly remedy?: string;
  /** Set if its data can be read all the same. */
  readonly readable?: Installation;
}

/** By ssh destination. */
export type Installations = ReadonlyMap<string, Installation | Obstacle>;

export class RepairHosts {
  readonly sites: readonly Site[];

  constructor(sites: readonly Site[]) {
    this.sites = sites;
  }

  /** In a fixed order, so that one of two repairs gets all locks. */
  async lock(): Promise<void> {
    for (const host of this.sites.map(({ name }) => name).sort()) {
      const { shell } = this.#connection(host);
      const hold = `echo locked; while [ -n "$(timeout ${lockSeconds} head -c 1 <&4)" ]; do :; done`;
      await new Promise<void>((resolve, reject) => {
        let output = '';
        const job = shell.interact(shellLine(['flock', '-w', '3', '/run/quorumbench-fix.lock', 'sh', '-c', hold]), {
          onData: (chunk) => void ((output += String(chunk)).startsWith('locked') && resolve()),
          onEnd: () => {
            clearInterval(renewal);
            if (output.startsWith('locked')) shell.abandon(stuck(text.lockLost({ host }), text.resume));
            else if (output === '')
              reject(refused(text.locked({ host }), text.lockedRemedy({ ms: lockSeconds * 1e3 })));
            else reject(refused(text.failed({ host, output: output.trim() }), text.needsRoot));
          },
        });
        const renewal = setInterval(() => void job.write(Buffer.from('.')).catch(() => {}), renewalMs).unref();
      });
    }
  }

  /** Throws a Failure at the first command that fails. */
  async run(host: Installation, lines: readonly string[]): Promise<void> {
    const { isDone, output } = await this.#try(host.host, withData(host, lines));
    if (!isDone) throw stuck(text.failed({ host, output: output.split('\n').slice(-2).join(' ') }), text.failedRemedy);
  }

  /** The output of each command, in one round trip. */
  async read<K extends string>(host: Installation, commands: Readonly<Record<K, string>>): Promise<Record<K, string>> {
    const separator = randomUUID();
    const lines = Object.values<string>(commands).map(
      (command) => `{ { ${command}; } 2>/dev/null; echo ${separator}; }`,
    );
    const outputs = (await this.#try(host.host, withData(host, lines))).output.split(separator);
    if (outputs.length <= lines.length) throw stuck(text.failed({ host }), text.resume);
    return Object.fromEntries(Object.keys(commands).map((name, i) => [name, outputs[i]!.trim()])) as Record<K, string>;
  }

  async upload(host: Installation, from: string, to: string): Promise<void> {
    const checksum = createHash('sha256');
    for await (const chunk of createReadStream(from)) checksum.update(chunk as Buffer);
    await upload(host.host, from, to);
    await this.run(host, [
      `${shellLine(['sha256sum', to])} | grep -q ${checksum.digest('hex')}`,
      shellLine(['sync', to]),
    ]);
  }

  async installations(): Promise<Installations> {
    return new Map(
      await Promise.all(this.sites.map(async (site) => [site.name, await this.#installationOn(site)] as const)),
    );
  }

  async #installationOn({ name: host, etcds: [etcd] }: Site): Promise<Installation | Obstacle> {
    const { settings, launch, pid } = etcd;
    const cgroup = pid === null ? '' : await etcd.host.read(`/proc/${pid}/cgroup`);
    const unit = launch.file.endsWith('.service')
      ? basename(launch.file)
      : /\/system\.slice\/(?:.*\/)?([\w@.-]+\.service)$/m.exec(cgroup)?.[1];
    const [name, peerUrls] = [valueOf(settings, 'name'), listOf(settings, 'initial-advertise-peer-urls')];
    const ofKubeadm = await this.#try(host, [isNode(name), printDataDirectory]);
    const dataDirectory = ofKubeadm.isDone ? ofKubeadm.output : valueOf(settings, 'data-dir');
    const runner = runnerOfPath(['data-dir', 'cert-file'].map((flag) => valueOf(settings, flag)).join()) ?? 'kubeadm';
    if (!ofKubeadm.isDone && unit === undefined) return { reason: text.unsupported.unknown({ host }) };
    if (runner !== 'kubeadm' && runner !== 'static-pod') return { reason: text.unsupported.vendor({ host, runner }) };
    const walDirectory = valueOf(settings, 'wal-dir');
    const service = ofKubeadm.isDone ? null : { unit: unit!, configFile: launch.configFile?.file ?? null };
    const isPlain = [name, ...peerUrls, service?.unit ?? name].every((word) => plainWord.test(word));
    const isAbsolute = [dataDirectory, walDirectory || '/'].every((path) => path.startsWith('/'));
    if (!isPlain || !isAbsolute) return { reason: text.unsupported.unclear({ host }) };
    const entries = settingOf(settings, 'initial-cluster') === null ? [] : listOf(settings, 'initial-cluster');
    const initialCluster = entries.map(parseMember);
    const configured = pid === null ? [] : await configuredMembers(etcd.host);
    const file = service?.unit ?? 'etcd.yaml';
    const { settings: next } = configured.find((each) => basename(each.launch.file) === file) ?? etcd;
    const installation = {
      host,
      name,
      peerUrls,
      initialCluster,
      dataDirectory,
      walDirectory,
      service,
      pid,
      servesV2: isOn(settings, 'enable-v2'),
      quotaBytes: quotaIn(next),
    };
    const ready = await this.#try(host, withData(installation, isReady(installation)));
    if (!ready.isDone) return { reason: text.unsupported.precondition({ host, ...ready }), remedy: text.faultRemedy };
    return (await this.#pendingChange(etcd, next, installation)) ?? (await this.#misfit(installation)) ?? installation;
  }

  /** Null if the scripts of the steps fit this host. */
  async #misfit(installation: Installation): Promise<Obstacle | null> {
    const { host, walDirectory } = installation;
    const { isDone, output } = await this.#try(host, withData(installation, preconditionsOn(installation)));
    if (isDone && walDirectory === '') return null;
    const reason = walDirectory
      ? text.unsupported.walDirectory({ host })
      : text.unsupported.precondition({ host, output });
    const same = await this.#try(host, withData(installation, seesSameDirectories(installation)));
    return same.isDone ? { reason, readable: installation } : { reason };
  }

  /** A repair goes by the running process, but restarts etcd from files that the operator may have edited since. */
  async #pendingChange(etcd: LocalMember, next: Settings, installation: Installation): Promise<Obstacle | null> {
    const { host, service } = installation;
    if (isOn(next, 'force-new-cluster') || (service && (await this.#try(host, [forcesNewCluster(service)])).isDone))
      return { reason: text.pending.forced(installation), remedy: text.pending.forcedRemedy };
    const flag = identityFlags.find(
      (name) => isKnown(next, name) && valueOf(next, name) !== valueOf(etcd.settings, name),
    );
    if (flag !== undefined) {
      const remedy = flag === 'initial-advertise-peer-urls' ? text.pending.apply : text.pending.revert;
      return { reason: text.pending.flag({ ...installation, flag }), remedy };
    }
    if (etcd.database === null) return null;
    const { isDone } = await this.#try(host, withData(installation, [hasNoOtherDatabase(etcd.database)]));
    return isDone ? null : { reason: text.pending.database(installation), remedy: text.pending.revert };
  }

  /** It needs no Installation, so it also works on a host with an obstacle. */
  async isAboutToCrash({ name, etcds: [{ pid }] }: Site): Promise<boolean> {
    return pid !== null && (await this.#try(name, [hasFragileFiles(pid)])).isDone;
  }

  /** Of the nearest directory that exists. */
  freeBytes({ host, dataDirectory }: Pick<Installation, 'host' | 'dataDirectory'>): Promise<number> {
    return this.#connection(host)
      .files.freeBytes(dataDirectory)
      .catch((thrown: unknown) => {
        if (systemCodeOf(thrown) !== 'ENOENT' || dataDirectory === '/') throw thrown;
        return this.freeBytes({ host, dataDirectory: dirname(dataDirectory) });
      });
  }

  /** After a lost connection, the members behind it only seem to be down. */
  demandConnected(): void {
    const [lost] = this.sites.flatMap(({ host }) => host.lost() ?? []);
    if (lost !== undefined) throw stuck(lost.message, text.resume);
  }

  async #try(host: string, lines: readonly string[]): Promise<{ readonly isDone: boolean; readonly output: string }> {
    const script = `(${lines.join(' && ')}) </dev/null; echo " $?"`;
    const printed = await this.#connection(host)
      .shell.run(script, outputBytesMax, AbortSignal.timeout(scriptMsMax))
      .catch((thrown: unknown) => {
        throw stuck(text.failed({ host, output: messageOf(thrown) }), text.resume);
      });
    const [, output = '', status] = /^(.*) (\d+)\n$/s.exec(String(printed)) ?? [];
    return { isDone: status === '0', output: output.trim().replace(/^STOP: /m, '') };
  }

  #connection(host: string): Site['host'] {
    return this.sites.find(({ name }) => name === host)!.host;
  }
}

function quotaIn(settings: Settings): number {
  const bytes = isKnown(settings, 'quota-backend-bytes') ? Number(valueOf(settings, 'quota-backend-bytes')) : -1;
  return bytes >= 0 ? bytes || defaultQuotaBytes : Infinity;
}
