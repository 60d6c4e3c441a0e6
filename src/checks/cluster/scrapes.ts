/** Reads values from a member's raw scrapes that its digest does not have. */
import type { MemberEvidence } from '../../collect/cluster-evidence.ts';
import { type Exposition, type Labels, parseExposition } from '../../metrics/exposition.ts';

const parsed = new WeakMap<object, Exposition>();

/** Oldest first. Empty without metrics, and in bundles before format 5. */
export function scrapesOf({ scrapes = [] }: MemberEvidence): readonly Exposition[] {
  return scrapes.map((scrape) => {
    if (!parsed.has(scrape)) parsed.set(scrape, parseExposition(scrape.text, scrape.atMs));
    return parsed.get(scrape)!;
  });
}

/** A counter's increase per second during the check; 0 if that is unknown. */
export function rateOf(member: MemberEvidence, counter: string, labels?: Labels): number {
  const scrapes = scrapesOf(member);
  const [first, last] = [scrapes[0], scrapes.at(-1)];
  if (first === undefined || last === undefined || last.readMs <= first.readMs) return 0;
  const increase = (last.sum(counter, labels) ?? 0) - (first.sum(counter, labels) ?? 0);
  return Math.max(0, (increase * 1e3) / (last.readMs - first.readMs));
}
