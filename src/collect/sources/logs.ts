/** Files that the user has declared to be server logs. */
import type { Unreadable } from '../../archive/entry.ts';
import { nowMs } from '../../base/clock.ts';
import { formatBytes } from '../../base/figures.ts';
import type { Evidence } from '../evidence.ts';
import { readLogs } from '../read-logs.ts';
import type { CheckRequest, Dialog } from './request.ts';

const redrawMs = 200;

export async function collect({ logs }: CheckRequest, dialog: Dialog): Promise<Evidence> {
  return { story: await readLogs(logs, byteCounter(dialog), (part) => warnIncomplete(part, dialog)) };
}

export function warnIncomplete({ path, why }: Unreadable, dialog: Dialog): void {
  dialog.warn(`some logs may be missing, because ${path} cannot be read completely: ${why}`);
}

/** Shows how much input has been read. */
export function byteCounter(dialog: Dialog): (bytes: number) => void {
  let [total, shownMs] = [0, -Infinity];
  return (bytes) => {
    total += bytes;
    if (nowMs() - shownMs < redrawMs) return;
    shownMs = nowMs();
    dialog.status(`reading: ${formatBytes(total)}`);
  };
}
