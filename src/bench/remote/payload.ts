/** What is uploaded to a host: binaries, and the part of this package that it needs. */
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { Failure, systemReason } from '../../base/failure.ts';
import { packageFile, readWhole } from '../../base/files.ts';

/** Node.js has about 120 MB. */
const binaryBytesMax = 512 * 2 ** 20;
/** Each chunk must arrive within `silenceMsMax`, which takes 35 kB/s. */
const chunkBytes = 2 ** 20;
/** ELF's e_machine, with the names of `uname -m`. */
const architectures: Readonly<Record<number, string>> = { 21: 'ppc64le', 22: 's390x', 62: 'x86_64', 183: 'aarch64' };

export interface Binary {
  readonly path: string;
  readonly bytes: Buffer;
  /** Null if it is not a Linux executable. */
  readonly architecture: string | null;
}

export async function readBinary(path: string): Promise<Binary> {
  const bytes = await readWhole(path, binaryBytesMax).catch((thrown: unknown) => {
    throw new Failure('UPLOAD', `cannot read ${path}: ${systemReason(thrown)}`);
  });
  if (bytes.length < 20 || bytes.toString('latin1', 0, 4) !== '\x7fELF') return { path, bytes, architecture: null };
  const machine = bytes[5] === 1 ? bytes.readUInt16LE(18) : bytes.readUInt16BE(18);
  return { path, bytes, architecture: architectures[machine] ?? 'another architecture' };
}

export function requireArchitecture(
  binary: Binary,
  host: Record<'name' | 'architecture', string>,
  remedy: string,
): void {
  if (binary.architecture === host.architecture) return;
  const what = binary.architecture === null ? 'is not a Linux binary' : `is built for ${binary.architecture}`;
  throw new Failure('ARCHITECTURE', `${host.name} runs Linux on ${host.architecture}, but ${binary.path} ${what}`, {
    remedy,
  });
}

export function chunksOf(bytes: Buffer): readonly Buffer[] {
  const length = Math.ceil(bytes.length / chunkBytes);
  return Array.from({ length }, (_, i) => bytes.subarray(i * chunkBytes, (i + 1) * chunkBytes));
}

/** A script for `node -e` that extracts the file `payload`. It is not a tar archive, because minimal hosts have no tar. */
export const unpackScript = `
  for (const [name, content] of JSON.parse(zlib.gunzipSync(fs.readFileSync("payload")))) {
    fs.mkdirSync(path.dirname(name), { recursive: true });
    fs.writeFileSync(name, content, "base64");
  }`;

/** The agent alone needs no dependencies. The load generator and the built-in server do. */
export async function packPayload({ withDependencies }: { readonly withDependencies: boolean }): Promise<Buffer> {
  const root = fileURLToPath(packageFile(''));
  const directories = new Map([['dist', join(root, 'dist')]]);
  if (withDependencies) await addDependencies(root, '', directories);
  const files = [['package.json', await readFile(join(root, 'package.json'), 'base64')]];
  for (const [to, from] of directories) {
    for (const name of await codeIn(from)) files.push([join(to, name), await readFile(join(from, name), 'base64')]);
  }
  return promisify(gzip)(JSON.stringify(files), { level: 1 });
}

async function codeIn(directory: string): Promise<readonly string[]> {
  const found = (await readdir(directory, { withFileTypes: true })).map(async (entry) => {
    if (!entry.isDirectory()) return /\.([cm]?js|json|node|proto)$/.test(entry.name) ? [entry.name] : [];
    if (entry.name === 'node_modules') return [];
    return (await codeIn(join(directory, entry.name))).map((name) => join(entry.name, name));
  });
  return (await Promise.all(found)).flat();
}

/** Hoists each package, unless another version already has that place. `directories` maps destinations to sources. */
async function addDependencies(from: string, to: string, directories: Map<string, string>): Promise<void> {
  const path = join(from, 'package.json');
  const { dependencies, optionalDependencies } = JSON.parse(await readFile(path, 'utf8')) as Record<string, object>;
  for (const name of Object.keys({ ...dependencies, ...optionalDependencies })) {
    const candidates = (createRequire(path).resolve.paths(name) ?? []).map((parent) => join(parent, name));
    const installed = candidates.find((each) => existsSync(each));
    const hoisted = join('node_modules', name);
    if (installed === undefined || directories.get(hoisted) === installed) continue;
    const destination = directories.has(hoisted) ? join(to, hoisted) : hoisted;
    directories.set(destination, installed);
    await addDependencies(installed, destination, directories);
  }
}
