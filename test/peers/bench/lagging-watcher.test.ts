/** The lagging-watcher drill on real servers, whose own metrics must show that each watcher lagged. */
import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { RunResult } from '../../../src/bench/result/result.ts';
import { judged, onlyRun, resultsFolder, serversBelow, start } from '../../tools/bench.ts';
import { cases, isFullRun } from '../../tools/cases.ts';
import { etcd37 } from '../../tools/releases.ts';

let results: Awaited<ReturnType<typeof resultsFolder>>;
beforeEach(async () => void (results = await resultsFolder()));
afterEach(() => results.remove());

/** The load's large values fill the buffers of a stalled watcher within a second. Small ones preload a history quickly. */
function drill(target: string, seconds: number, events: readonly object[], more: object = {}) {
  const phases = [{ name: 'drill', arrival: { model: 'open', rate: 300 }, duration: `${seconds}s` }];
  const workload = { clients: 50, connections: 3, values: { size: '8KiB' }, phases, events, ...more };
  return start(['run', '-', '--target', target, '--out', results.path], { input: JSON.stringify(workload) });
}

const history = { prefixes: { old: { keys: { count: 15_000 }, values: { size: '8B' }, preload: 15_000 } } };
const stall = { at: '1200ms', do: 'stall-watch', member: 'leader', for: '2500ms' };
const replay = { at: '5s', do: 'replay-watch', member: 'leader', for: '1500ms' };

const saved = async (name: string) => readFile(join(await onlyRun(results.path), name), 'utf8');
const savedEvents = async () => (JSON.parse(await saved('result.json')) as RunResult).rounds[0]!.drill!.events;

const both = [`etcd:3@${etcd37.etcd}`, 'etcd:3', 'embedded:3'].map((target) => ({ target, planned: [stall, replay] }));

it.each(cases([{ target: 'etcd:3', planned: [stall] }], both))(
  'a drill that stalls watchers makes the server metrics report slow watchers, with --target $target',
  async ({ target, planned }) => {
    const { code, stderr } = await (
      planned.includes(replay) ? drill(target, 7, planned, history) : drill(target, 4, planned)
    ).ended;
    expect([...judged.values()], stderr).toContain(code);
    const events = await savedEvents();
    expect(events).toMatchObject(planned.map((event) => ({ action: event.do, error: null })));
    for (const { lag } of events) {
      expect(lag!.laggedMs).toBeGreaterThan(0);
      for (const { p50Ms, maxMs } of [lag!.before, lag!.during]) expect(Math.min(p50Ms!, maxMs!)).toBeGreaterThan(0);
      expect(lag!.during.rssBytes).toBeGreaterThan(2 ** 20);
    }
  },
);

if (isFullRun) {
  it('the lagging-watcher drill is inconclusive if the events fit into the buffers, so that no watcher lags', async () => {
    const few = {
      values: { size: '8B' },
      phases: [{ name: 'drill', arrival: { model: 'open', rate: 5 }, duration: '4s' }],
    };
    const { code } = await drill('etcd:3', 4, [stall], few).ended;
    expect(await savedEvents()).toMatchObject([{ error: expect.any(String) as unknown, lag: { laggedMs: 0 } }]);
    expect(code).toBe(4);
  });

  it('a replaying watcher starts from the compacted revision if older revisions are gone', async () => {
    // A watcher that stayed canceled would not lag.
    const load = {
      values: { size: '8B' },
      phases: [{ name: 'drill', arrival: { model: 'open', rate: 3000 }, duration: '9s' }],
    };
    await drill(
      'etcd:3',
      9,
      [
        { at: '200ms', do: 'compact' },
        { ...replay, at: '7s' },
      ],
      load,
    ).ended;
    expect(await savedEvents()).toMatchObject([{ error: null }, { error: null }]);
  });

  it('the lagging-watcher drill leaves no process and no data when it is interrupted while watchers lag', async () => {
    const events = [stall, { ...replay, at: '2500ms' }].map((event) => ({ ...event, for: '20s' }));
    const { child, ended } = drill('etcd:3', 30, events, history);
    let logged = '';
    while (!logged.includes('far behind')) logged += String(await once(child.stderr!, 'data'));
    child.kill('SIGINT');
    expect((await ended).code).toBe(130);
    const data = (await readdir(await onlyRun(results.path))).filter((name) => name.endsWith('.data'));
    expect([...data, ...serversBelow(results.path)]).toEqual([]);
  });
}
