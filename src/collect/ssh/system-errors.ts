/** Turns the error messages of remote programs back into the codes that Node reports for the same errors. */

/** The texts of strerror and gai_strerror in the C locale: glibc's first, then those of other implementations. */
const texts: Readonly<Record<string, readonly string[]>> = {
  ENOENT: ['No such file or directory'],
  EACCES: ['Permission denied'],
  EPERM: ['Operation not permitted'],
  ENOTDIR: ['Not a directory'],
  EISDIR: ['Is a directory'],
  EINVAL: ['Invalid argument', 'Invalid input', 'not a symlink'],
  ELOOP: ['Too many levels of symbolic links', 'Symbolic link loop'],
  ENAMETOOLONG: ['File name too long', 'Filename too long'],
  ESRCH: ['No such process'],
  ENXIO: ['No such device or address'],
  ENODEV: ['No such device'],
  ENOTSUP: ['Operation not supported', 'Not supported'],
  EIO: ['Input/output error', 'I/O error'],
  ESTALE: ['Stale file handle'],
  ENOTCONN: ['Transport endpoint is not connected', 'Socket not connected'],
  ECONNREFUSED: ['Connection refused'],
  ECONNRESET: ['Connection reset by peer'],
  ETIMEDOUT: ['Connection timed out', 'Operation timed out'],
  EHOSTUNREACH: ['No route to host', 'Host is unreachable'],
  ENETUNREACH: ['Network is unreachable', 'Network unreachable'],
  EADDRNOTAVAIL: ['Cannot assign requested address', 'Address not available'],
  ENOTFOUND: ['Name or service not known', 'No address associated with hostname', 'Name does not resolve'],
  EAI_AGAIN: ['Temporary failure in name resolution', 'Try again'],
};

export function systemError(code: string, message: string): Error & { readonly code: string } {
  return Object.assign(new Error(`${code}: ${message}`), { code });
}

/** The code of the error with which `message` ends; null if it is not known. */
export function codeIn(message: string): string | null {
  // The Rust coreutils append the number.
  const trimmed = message.trimEnd().replace(/ \(os error \d+\)$/, '');
  return Object.keys(texts).find((code) => texts[code]!.some((text) => trimmed.endsWith(text))) ?? null;
}

/** Worded like Node's: "EACCES: permission denied, stat '/root'". */
export function fileError(message: string, operation: string, path: string): Error {
  const code = codeIn(message) ?? 'UNKNOWN';
  return systemError(code, `${texts[code]?.[0]!.toLowerCase() ?? 'unknown error'}, ${operation} '${path}'`);
}
