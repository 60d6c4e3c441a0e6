/** A host behind the user's own ssh. It needs only a POSIX shell and the usual utilities there. */
import { Failure } from '../../base/failure.ts';
import type { Host } from '../host.ts';

export interface SshHost extends Host {
  /** Whether files are read as root, directly or through `sudo -n`. */
  readonly isRoot: boolean;
  /** Why the connection was lost; null while it lasts. Whatever was read afterwards is void. */
  lost(): Failure | null;
  close(): Promise<void>;
}

/** `destination` is `[user@]host`, or an alias from the ssh configuration. Throws a Failure if there is no login. */
export function connectSsh(destination: string): Promise<SshHost> {
  return Promise.reject(new Failure('SSH', `cannot connect to ${destination}`));
}
