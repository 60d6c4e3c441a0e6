/**
 * A real sshd with its own keys, behind an `ssh` that reads only our configuration. Each login starts `sshd -i` as its
 * ProxyCommand, so no port is open and every alias can have its own server options.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface Alias {
  /** Lines of ssh_config and of sshd_config. */
  readonly client?: readonly string[];
  readonly server?: readonly string[];
}

export class Sshd {
  readonly directory = mkdtempSync(join(tmpdir(), 'sshd-'));
  /** A PATH in which `ssh` is ours. */
  readonly path = `${this.file('bin')}:${process.env['PATH']}`;
  #aliases = '';

  constructor() {
    chmodSync(this.directory, 0o755);
    mkdirSync('/run/sshd', { recursive: true });
    mkdirSync(this.file('bin'));
    for (const key of ['host', 'user', 'other'])
      execFileSync('ssh-keygen', ['-qt', 'ed25519', '-N', '', '-f', this.file(key)]);
    const entry = (name: string, key: string): string => `${name} ${readFileSync(this.file(`${key}.pub`), 'utf8')}`;
    writeFileSync(this.file('known_hosts'), entry('known', 'host') + entry('changed', 'other'));
    writeFileSync(this.file('bin/ssh'), `#!/bin/sh\nexec /usr/bin/ssh -F ${this.file('config')} "$@"\n`, {
      mode: 0o755,
    });
  }

  file(name: string): string {
    return join(this.directory, name);
  }

  /** Adds a host to the configuration, and returns its name. */
  alias(name: string, { client = [], server = [] }: Alias = {}): string {
    const serverLines = [
      ...server,
      ...[`HostKey ${this.file('host')}`, `AuthorizedKeysFile ${this.file('user.pub')}`, 'StrictModes no'],
      ...['PasswordAuthentication no', 'KbdInteractiveAuthentication no', 'UsePAM yes'],
      `SetEnv SSHD_TEST=${this.file(name)} HOME=${this.directory}`,
    ];
    writeFileSync(this.file(`${name}.conf`), `${serverLines.join('\n')}\n`);
    const clientLines = [
      ...client,
      `ProxyCommand /usr/sbin/sshd -i -f ${this.file(`${name}.conf`)} -E ${this.file(`${name}.log`)}`,
      ...['HostKeyAlias known', `UserKnownHostsFile ${this.file('known_hosts')}`, 'GlobalKnownHostsFile /dev/null'],
      ...['IdentitiesOnly yes', 'IdentityAgent none', 'KexAlgorithms curve25519-sha256'],
      ...(client.some((line) => line.startsWith('IdentityFile')) ? [] : [`IdentityFile ${this.file('user')}`]),
    ];
    this.#aliases += `Host ${name}\n${clientLines.join('\n')}\n`;
    writeFileSync(this.file('config'), this.#aliases);
    return name;
  }

  /** A ForceCommand that leaves only the applets of busybox in PATH, except `missing`. */
  busybox(...missing: readonly string[]): string {
    const bin = mkdtempSync(this.file('busybox-'));
    const applets = execFileSync('busybox', ['--list'], { encoding: 'utf8' }).trim().split('\n');
    for (const name of applets.filter((each) => !missing.includes(each))) symlinkSync('/bin/busybox', join(bin, name));
    return `ForceCommand PATH=${bin} exec sh -c "$SSH_ORIGINAL_COMMAND"`;
  }

  /** The processes of an alias: ssh, and everything that the login has started. */
  processes(name: string): readonly number[] {
    const mentions = (pid: string, file: string, text: string): boolean => {
      try {
        return readFileSync(`/proc/${pid}/${file}`, 'latin1').includes(text);
      } catch {
        return false;
      }
    };
    const isOurs = (pid: string): boolean =>
      mentions(pid, 'environ', `SSHD_TEST=${this.file(name)}\0`) ||
      (mentions(pid, 'cmdline', this.file('config')) && mentions(pid, 'cmdline', `\0${name}\0`));
    return readdirSync('/proc').filter(isOurs).map(Number);
  }
}
