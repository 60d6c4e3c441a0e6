/** Reads and writes tar archives of a few small files (POSIX ustar). */
import { assert } from './assert.ts';

const blockBytes = 512;
const nameBytesMax = 100;
const digits = 11; // octal, and a space or zero behind them

/** Names to contents, in this order. */
export function writeTar(files: ReadonlyMap<string, string>, modifiedAt: Date): Buffer {
  const seconds = Math.floor(modifiedAt.getTime() / 1e3);
  const blocks = [...files].flatMap(([name, text]) => {
    const content = Buffer.from(text);
    return [header(name, content.length, seconds), content, Buffer.alloc(-content.length & (blockBytes - 1))];
  });
  return Buffer.concat([...blocks, Buffer.alloc(2 * blockBytes)]);
}

function header(name: string, bytes: number, seconds: number): Buffer {
  assert(Buffer.byteLength(name) < nameBytesMax, 'the name has room in a header');
  const block = Buffer.alloc(blockBytes);
  block.write(name);
  block.write('0000644\0' + '0000000\0'.repeat(2), 100); // mode, owner and group
  block.write(`${octal(bytes)} ${octal(seconds)} `, 124);
  block.write('0', 156); // a file
  block.write('ustar\x0000', 257);
  block.write(`${checksum(block).toString(8).padStart(6, '0')}\0 `, 148);
  return block;
}

function octal(value: number): string {
  return value.toString(8).padStart(digits, '0');
}

/** The sum of all bytes of a header, in which the checksum itself counts as spaces. */
function checksum(block: Uint8Array): number {
  return block.reduce((sum, byte, at) => sum + (at >= 148 && at < 156 ? 0x20 : byte), 0);
}

/** The texts of the files by name, without their folders. Throws an Error when the archive is truncated or damaged. */
export function readTar(archive: Buffer): Map<string, string> {
  return new Map([...filesIn(archive)].map(({ name, content }) => [name.replace(/^.*\//, ''), content.toString()]));
}

/** Without folders and links. Throws the same errors, when it comes to them. */
export function* filesIn(archive: Buffer): Generator<{ readonly name: string; readonly content: Buffer }> {
  for (let at = 0; ;) {
    const block = archive.subarray(at, at + blockBytes);
    if (block.length < blockBytes) throw new Error('the archive is truncated');
    if (block.every((byte) => byte === 0)) return;
    const [sum, bytes] = [numberIn(block, 148), numberIn(block, 124)];
    if (sum !== checksum(block) || Number.isNaN(bytes)) throw new Error('the archive is corrupt');
    const end = at + blockBytes + bytes;
    if (end > archive.length) throw new Error('the archive is truncated');
    const isFile = block[156] === 0x30 || block[156] === 0;
    if (isFile) yield { name: textIn(block, 0, nameBytesMax), content: archive.subarray(at + blockBytes, end) };
    at = Math.ceil(end / blockBytes) * blockBytes;
  }
}

function textIn(block: Buffer, from: number, length: number): string {
  return block.toString('utf8', from, from + length).replace(/\0[^]*$/, '');
}

function numberIn(block: Buffer, from: number): number {
  return parseInt(textIn(block, from, digits + 1), 8);
}
