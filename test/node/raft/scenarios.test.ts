/**
 * Runs the Raft scenarios in scenarios/*.txt. `REWRITE_SCENARIOS=1` overwrites the expected output with the current
 * output. Commit only differences that you can explain.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { played } from './script.ts';

const directory = join(import.meta.dirname, 'scenarios');

describe('the Raft state machine', () => {
  it.each(readdirSync(directory))('produces the recorded output when it runs the scenario script %s', (name) => {
    const path = join(directory, name);
    const script = readFileSync(path, 'utf8');
    const now = played(script);
    if (process.env['REWRITE_SCENARIOS'] === '1') writeFileSync(path, now);
    else expect(now).toBe(script);
  });
});
