/**
 * Shows progress on stderr: in a terminal one line, which is redrawn; otherwise a new line every few seconds. A narrow terminal shows
 * only the figures. At the end the line is cleared. In a terminal, `bench run` has a whole screen instead (run-view.ts).
 */
import { nowMs as monotonicMs } from '../base/clock.ts';
import { formatDurationMs } from '../base/duration.ts';
import { formatCount, formatPerSecond, roundNonZero } from '../base/figures.ts';
import type { ExperimentEvents } from '../bench/experiment/experiment.ts';
import type { LoadProgress } from '../bench/load/load-spec.ts';
import type { Log } from '../bench/targets/target.ts';
import type { TypedFlags } from './flags.ts';
import { columnsOf, isTerminal, quietLog, writeError } from './output.ts';

/** How often a terminal is redrawn, and how often a log gets a line. */
const redrawMs = 200;
const lineMs = 5_000;
const barCellsMax = 24;
/** A shorter bar is left out. */
const barCellsMin = 5;

/** The output of the progress. */
export interface ProgressSink {
  /** True for a terminal that understands control sequences. */
  readonly redraws: boolean;
  readonly columns: number;
  write(text: string): void;
}

export function stderrSink(): ProgressSink {
  return {
    redraws: isTerminal(process.stderr),
    get columns() {
      return columnsOf(process.stderr, 80);
    },
    write: writeError,
  };
}

export class Progress {
  readonly #sink: ProgressSink;
  readonly #now: () => number;
  #lastMs = -Infinity;
  #drawn = false;

  /** `now` is the monotonic clock in ms. */
  constructor(sink = stderrSink(), now = monotonicMs) {
    this.#sink = sink;
    this.#now = now;
  }

  /** `title` says which target and round. */
  update(title: string, progress: LoadProgress): void {
    const nowMs = this.#now();
    if (nowMs - this.#lastMs < (this.#sink.redraws ? redrawMs : lineMs)) return;
    this.#lastMs = nowMs;
    if (this.#sink.redraws) this.#redraw(lineOf(title, progress, this.#sink.columns - 1));
    else this.#sink.write(`${title}  ${describe(progress)}${timeLeftWords(progress)}\n`);
  }

  /** A line that stays, above the bar. */
  line(text: string): void {
    this.clear();
    this.#sink.write(`${text}\n`);
  }

  /** Shows the current step until the next line. Only in a terminal. */
  status(text: string): void {
    if (this.#sink.redraws) this.#redraw(text);
  }

  /** Clears the line. */
  clear(): void {
    if (this.#drawn) this.#sink.write('\r\x1b[K'); // ECMA-48 EL: erase to the end of the line
    this.#drawn = false;
  }

  #redraw(text: string): void {
    this.#sink.write(`\r${text.slice(0, Math.max(1, this.#sink.columns - 1))}\x1b[K`);
    this.#drawn = true;
  }
}

/** `43 %  measure  14,998/s  p99 3.1 ms  2 errors` */
export function describe(progress: LoadProgress): string {
  const parts = [
    `${String(Math.round(progress.fraction * 100)).padStart(3)} %`,
    progress.warmUp && progress.phase !== 'warm-up' ? `${progress.phase} (warm-up)` : progress.phase,
    formatPerSecond(roundNonZero(progress.ratePerSec)),
    `p99 ${progress.latencyP99Ms === null ? '-' : formatDurationMs(progress.latencyP99Ms)}`,
  ];
  if (progress.errors > 0) parts.push(formatCount(progress.errors, 'error'));
  return parts.join('  ');
}

function timeLeftWords({ leftMs = null }: LoadProgress): string {
  return leftMs === null ? '' : `  ${formatDurationMs(Math.max(1, Math.ceil(leftMs / 1e4)) * 1e4)} left`;
}

/** Title, bar and figures in at most `width` characters, as long as the figures fit. */
function lineOf(title: string, progress: LoadProgress, width: number): string {
  const figures = describe(progress);
  const room = width - figures.length - '  '.length;
  const cells = Math.min(barCellsMax, room - title.length - '[] '.length);
  if (cells >= barCellsMin) return `${title}  ${bar(progress.fraction, cells)} ${figures}`;
  if (title.length <= room) return `${title}  ${figures}`;
  return room > 1 ? `${title.slice(0, room - 1)}…  ${figures}` : figures;
}

function bar(fraction: number, cells: number): string {
  const full = Math.round(Math.max(0, Math.min(1, fraction)) * cells);
  return `[${'█'.repeat(full)}${'·'.repeat(cells - full)}]`;
}

export type RunProgress = Pick<Progress, 'update' | 'line' | 'status' | 'clear'>;

/** The output of `bench run` until its summary. `isQuiet` leaves only the warnings, unless the user asked for JSON lines. */
export async function runProgress(flags: TypedFlags, isQuiet: boolean) {
  const isJson = flags.has('json-lines');
  const hasView = isJson || (!isQuiet && isTerminal(process.stderr));
  const terminal: RunProgress = hasView ? new (await import('./run-view.ts')).RunView(isJson) : new Progress();
  return { terminal, events: experimentEvents(terminal, isQuiet && !isJson) };
}

/** The callbacks for progress and log lines. */
export function experimentEvents(progress: RunProgress, quiet: boolean): ExperimentEvents {
  if (quiet) return { log: quietLog, onProgress: () => {}, onCleanup: () => {} };
  const log: Log = {
    info: (line) => progress.line(line),
    warn: (line) => progress.line(`warning: ${line}`),
  };
  return {
    log,
    onProgress: (title, load) => progress.update(title, load),
    onCleanup: (title, keys) => progress.status(`${title}  cleaning up: ${keys} keys deleted`),
  };
}
