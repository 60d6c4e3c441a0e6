/**
 * Checks which modules the worker threads import. Every round starts new threads while the load runs, and importing the
 * workload parser would cost 50 ms of CPU per thread.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { builtFile } from '../../../src/base/files.ts';

function loadedBy(file: URL, seen = new Set<string>()): readonly string[] {
  if (seen.has(file.href)) return [];
  seen.add(file.href);
  const text = readFileSync(file, 'utf8');
  const imports = [...text.matchAll(/^(?:import|export) .*?from "(\.[^"]+)";$/gm)];
  return [text, ...imports.flatMap(([, path]) => loadedBy(new URL(path!, file), seen))];
}

it.each(['load/lane-thread', 'load/pacer-thread', 'load/watchers/watch-thread', 'targets/peer-thread'])(
  'the worker thread script %s does not import the parser for workload files',
  (name) => {
    const texts = loadedBy(builtFile(`bench/${name}.js`));
    expect(texts.length).toBeGreaterThan(1);
    expect(texts.filter((text) => text.includes('ZodError'))).toEqual([]);
  },
);
