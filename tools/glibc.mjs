// Which glibc a program or library needs. It names the release of each function that it takes from there, such as GLIBC_2.38.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The glibc of Debian's releases, by their package libc6. */
const debian = { bullseye: '2.31', bookworm: '2.36', trixie: '2.41' };

/** The newest that any file below needs, such as `2.38`. */
export function neededGlibc(folder, files = /(^|\/)node$|\.node$|\.so(\.\d+)*$/) {
  const minors = readdirSync(folder, { recursive: true })
    .filter((path) => files.test(path) && statSync(join(folder, path)).isFile())
    .flatMap((path) => [...readFileSync(join(folder, path), 'latin1').matchAll(/\0GLIBC_2\.(\d+)(?=[\0.])/g)])
    .map(([, minor]) => Number(minor));
  return `2.${Math.max(0, ...minors)}`;
}

/** Why an image of this Dockerfile does not start a program that needs this glibc; null if it does, or if its base is not known. */
export function imageFault(dockerfile, needed) {
  const release = /^FROM debian:(\w+)/m.exec(dockerfile)?.[1];
  const has = debian[release];
  if (has === undefined || Number(has.slice(2)) >= Number(needed.slice(2))) return null;
  return `the archive needs glibc ${needed}, but debian:${release} in the Dockerfile has ${has}: use a newer base image, or build the archive on a host with an older glibc`;
}
