/** Cuts windows out of the logs of a real cluster, and compares their diagnosis with what its client saw. */
import { createRandom } from '../../src/base/random.ts';
import { LogStoryReader } from '../../src/logs/story.ts';
import { toldOf } from './told.ts';

export interface Recording {
  /** By member: each line, with the time at which it was read. */
  readonly logs: Record<string, [atMs: number, line: string][]>;
  /** The periods in which no member acknowledged a write. */
  readonly outages: [fromMs: number, toMs: number][];
  /** The periods of maintenance. A window that ends inside one cannot know that the member returns. */
  readonly busy: [fromMs: number, toMs: number][];
  /** Until then, all events are routine. */
  readonly healthyUntilMs: number;
}

const electionMs = 1_000;

/** The false statements about this many seeded windows. */
export function falseClaims(recording: Recording, windows: number): string[] {
  const random = createRandom(1);
  return Array.from({ length: windows }, () => claimsInWindow(recording, () => random.float())).flat();
}

function claimsInWindow({ logs, outages, busy, healthyUntilMs }: Recording, random: () => number): string[] {
  const times = Object.values(logs).flatMap((lines) => lines.map(([atMs]) => atMs));
  const pick = () => times[Math.floor(random() * times.length)]!;
  const [fromMs, cutMs] = [pick(), pick()].sort((a, b) => a - b) as [number, number];
  const toMs = busy.find(([from, to]) => from <= cutMs && cutMs < to)?.[1] ?? cutMs;
  const names = Object.keys(logs).filter(() => random() < 0.6);
  const reader = new LogStoryReader();
  for (const name of names) {
    const take = reader.file(name, toMs);
    for (const [atMs, line] of logs[name]!) if (atMs >= fromMs && atMs <= toMs) take(line);
  }
  const told = toldOf(reader.story);
  const excessive = told.outages.filter(({ from, to }) => {
    const [start, end] = [from, to].map((iso) => Date.parse(/Z$|[+]/.test(iso) ? iso : `${iso}Z`)) as [number, number];
    const near = outages.filter(([a, b]) => a < end + electionMs && b > start - electionMs);
    return end - start > near.reduce((sum, [a, b]) => sum + b - a, 0) + electionMs;
  });
  // A window that begins while writes fail lacks the routine event that explains it.
  const isHealthy = toMs <= healthyUntilMs && !outages.some(([a, b]) => b - a > electionMs && a < fromMs && fromMs < b);
  return [
    ...(isHealthy ? told.causes.map(({ words }) => words) : []),
    ...excessive.map(({ from, seconds }) => `an outage of ${seconds} s at ${from}`),
  ].map((claim) => `${names.join()} from ${fromMs} to ${toMs}: ${claim}`);
}
