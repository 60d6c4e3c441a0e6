/**
 * stdout, stderr and the files of a command. A failed write must not end a run before its keys are removed, nor cost an answer
 * that was measured. A reader that has left (`bench … | head`, a closed terminal) is ignored; a full disk is reported at the end.
 */
import { closeSync } from 'node:fs';
import { basename } from 'node:path';
import { Failure, systemCodeOf, systemReason } from '../base/failure.ts';
import { checkFolderOf, writeFileWhole } from '../bench/result/run-directory.ts';
import type { Log } from '../bench/targets/target.ts';
import { printable } from '../report/text.ts';
import type { TypedFlags } from './flags.ts';

/** Why the write to stdout has failed; null if it has not, or if the reader has left. */
let stdoutFailure: string | null = null;

/** Call it first. From then on a failed write to stdout or stderr does not end the process. */
export function ignoreFailedWrites(): void {
  process.stderr.on('error', () => {});
  process.stdout.on('error', (error) => {
    const readerLeft = process.stdout.isTTY || systemCodeOf(error) === 'EPIPE';
    if (!readerLeft) stdoutFailure ??= systemReason(error);
  });
}

/** Why the write to stdout has failed; null if it has not. Call it after `flushOutput`. */
export function whyOutputFailed(): string | null {
  return stdoutFailure;
}

interface Unsaved {
  readonly name: string;
  readonly failure: Failure;
}

const unsaved: Unsaved[] = [];

/** What scripts and build servers ask for of a run. */
export interface Outputs {
  readonly json: boolean;
  readonly all: boolean;
  /** The file for JUnit XML. */
  readonly junit: string | null;
}

/** Throws a Failure OUT if a file cannot be written, before a load would be in vain. */
export async function readOutputs(flags: TypedFlags): Promise<Outputs> {
  const junit = flags.text('junit');
  if (junit !== null) await checkFolderOf(junit);
  return { json: flags.has('json') || flags.has('json-lines'), all: flags.has('all'), junit };
}

/** Writes a file about the answer. The answer is shown all the same if that fails: see `unsavedFailure`. */
export function saveFile(path: string, content: string | Uint8Array): Promise<boolean> {
  return saved(basename(path), writeFileWhole(path, content));
}

/** The same for what another function writes. */
export async function saved(name: string, written: Promise<unknown>): Promise<boolean> {
  try {
    await written;
    return true;
  } catch (thrown) {
    if (!(thrown instanceof Failure)) throw thrown;
    unsaved.push({ name, failure: thrown });
    return false;
  }
}

/** Which files could not be written, as one line; null if all could. */
export function unsavedFailure(): Failure | null {
  const [first, ...others] = unsaved;
  if (first === undefined) return null;
  const { message, remedy, exitCode } = first.failure;
  const also = others.length === 0 ? '' : ` (also not written: ${others.map(({ name }) => name).join(', ')})`;
  return new Failure('OUT', `${message}${also}`, { exitCode, ...(remedy === null ? {} : { remedy }) });
}

/** Resolves when all output has left the process, or when that is impossible. */
export async function flushOutput(): Promise<void> {
  overlay?.close();
  await Promise.all([flushed(process.stdout), flushed(process.stderr)]);
}

function flushed(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => {
    // Does not write if nothing is waiting, because on a full device even an empty write fails. Errors come in the next
    // turn.
    if (stream.destroyed || !stream.writable || stream.writableLength === 0) return void setImmediate(resolve);
    stream.write('', () => resolve());
  });
}

/**
 * Call it just before `process.exit`. There Node restores the modes of all terminals, and aborts if a terminal is
 * closed. It skips descriptors that are closed.
 */
export function closeStandardStreams(): void {
  for (const descriptor of [0, 1, 2]) {
    try {
      closeSync(descriptor);
    } catch {
      // it was closed already
    }
  }
}

/**
 * The width of the terminal, or `otherwise` for a file, and for a terminal that reports 0 (`script`, `docker exec -t`).
 */
export function columnsOf(stream: NodeJS.WriteStream, otherwise: number): number {
  return stream.columns > 0 ? stream.columns : otherwise; // undefined too, whatever the type says
}

/** Longer lines are hard to read. */
const textWidthMax = 120;

/** Of what is printed on stdout. */
export function textWidth(): number {
  return Math.min(columnsOf(process.stdout, 100), textWidthMax);
}

/** Whether the stream understands control sequences. Without TERM, nothing is known about the terminal (terminfo(5)). */
export function isTerminal(stream: NodeJS.WriteStream): boolean {
  return stream.isTTY === true && (process.env['TERM'] ?? 'dumb') !== 'dumb';
}

/** A live view that covers the terminal. */
interface Overlay {
  close(): void;
  draw(): void;
}

let overlay: Overlay | null = null;

export function setOverlay(open: Overlay | null): void {
  overlay = open;
}

/** A live view steps aside for the text, so that it is still there when the view has closed. */
export function writeError(text: string): void {
  const open = overlay;
  open?.close();
  process.stderr.write(text);
  open?.draw();
}

/** JSON.stringify escapes only the C0 controls, and a terminal also obeys DEL and the C1 controls. */
export function writeJsonLine(document: object): void {
  const escaped = (sign: string): string => `\\u00${sign.charCodeAt(0).toString(16)}`;
  process.stdout.write(`${JSON.stringify(document).replace(/\p{Cc}/gu, escaped)}\n`);
}

/** The line of a failure or a warning: `bench: …`. */
export function printLine(line: string): void {
  writeError(`bench: ${printable(line)}\n`);
}

/** For `-`: says what is read from standard input, if that is a terminal, where a command would seem to hang. */
export function tellWaiting(what: string): void {
  if (process.stdin.isTTY) printLine(`reading ${what} from this terminal: paste it, then press Enter and Ctrl-D`);
}

/** For `--json`: only warnings go to stderr. */
export const quietLog: Log = { info: () => {}, warn: (line) => printLine(`warning: ${line}`) };
