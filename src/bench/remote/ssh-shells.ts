/** Opens the shells of `bench run --ssh`. */
import { inTurn, logIn } from '../../collect/ssh/login.ts';
import { numberDuplicates, type Shell, type Shells } from './shell.ts';

export interface SshHosts {
  readonly destinations: readonly string[];
  /** One for each destination, or none. */
  readonly addresses: readonly string[];
  readonly loadFrom: string | null;
}

export async function openSshShells({ destinations, addresses, loadFrom }: SshHosts): Promise<Shells> {
  const names = numberDuplicates(destinations.map(hostnameOf));
  const [generator, ...members] = await Promise.all([
    loadFrom === null ? null : open(loadFrom, hostnameOf(loadFrom), null),
    ...destinations.map((destination, i) => open(destination, names[i]!, addresses[i] ?? null)),
  ]);
  return { members, generator };
}

async function open(destination: string, name: string, address: string | null): Promise<Shell> {
  const { ssh } = await inTurn(() => logIn(destination, null, { sudo: false, survivesCtrlC: true }));
  return { name, address, process: ssh };
}

function hostnameOf(destination: string): string {
  return destination.replace(/^(ssh:\/\/)?(.*@)?/, '').replace(/[^\w.-]+/g, '-');
}
