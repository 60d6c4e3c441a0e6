/**
 * Tests the example messages in the files in `troubles`: `bench check --log` must recognize each fatal error, and other
 * errors must be recognized as they are printed.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { LogStoryReader } from '../../src/logs/story.ts';
import { errorIn, loggedTroubleIn, troubleIn } from '../../src/troubles/find-trouble.ts';
import { type TroubleId, troubles } from '../../src/troubles/table.gen.ts';
import type { Trouble } from '../../src/troubles/trouble.ts';
import { toldOf } from '../tools/told.ts';

const folder = new URL('../../troubles/', import.meta.url);
const declared = (Object.keys(troubles) as TroubleId[]).map((id) => ({
  id,
  trouble: parse(readFileSync(new URL(`${id}.yaml`, folder), 'utf8')) as Trouble,
}));
const examples = declared.flatMap(({ id, trouble }) => trouble.examples.map((example) => ({ id, example })));

it.each(declared.flatMap(({ id, trouble }) => (trouble.client?.examples ?? []).map((example) => ({ id, example }))))(
  'the problem $id is recognized in the client message $example',
  ({ id, example }) => {
    expect(troubleIn(example)?.id).toBe(id);
  },
);

it.each(['Pod "etcd-0" is invalid: spec.containers: Invalid value', 'etcd-backup: a bucket must be specified'])(
  '"%s" is not mistaken for a fatal error of etcd',
  (line) => {
    expect(troubleIn(line)).toBeNull();
  },
);

it('patterns for client errors are not applied to server logs', () => {
  expect(loggedTroubleIn('error reading server preface: EOF')).toBeNull();
});

const isEnd = (log: Trouble['log']) => log?.['last-words'] !== undefined || log?.outside !== undefined;

it.each(examples.filter(({ id }) => isEnd(troubles[id].log)))(
  'the problem $id is diagnosed from the fatal log line $example',
  ({ id, example }) => {
    const reader = new LogStoryReader();
    reader.file('infra1', Date.UTC(2026, 2))(example);
    expect(toldOf(reader.story).causes).toMatchObject([{ trouble: id }]);
  },
);

it.each(examples.filter(({ id }) => troubles[id].error !== undefined))(
  'the problem $id is recognized in the error message $example',
  ({ id, example }) => {
    expect(errorIn(example)?.id).toBe(id);
  },
);

/** Finders tell them together with others: a slow sync is a standstill of the leader. */
const signs: ReadonlySet<TroubleId> = new Set<TroubleId>([
  ...(['away-peer', 'late-heartbeats', 'refused-connections', 'slow-disk', 'slow-requests'] as const),
]);

it.each(
  examples.filter(({ id }) => {
    const { log, effect } = troubles[id];
    return log?.tells !== undefined && log['last-words'] === undefined && effect !== 'none' && !signs.has(id);
  }),
)('the problem $id is diagnosed from the log line $example', ({ id, example }) => {
  const reader = new LogStoryReader();
  reader.file('infra1', Date.UTC(2026, 2))(example);
  expect(toldOf(reader.story).causes).toMatchObject([{ trouble: id }]);
});
