/** Replays runs with `--endpoints` against etcd 3.7.4 on lab hosts, each with one injected fault. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { parseResult } from '../../src/bench/result/result-file.ts';
import { judgeRun } from '../../src/checks/verdicts/run-verdict.ts';

function recorded(name: string) {
  const file = new URL(`../golden/live/${name}.json.gz`, import.meta.url);
  return parseResult(gunzipSync(readFileSync(file)).toString(), name);
}

it.each([
  ['distant-leader', 'peer-latency', 'h1'],
  ['narrow-link', 'network-bandwidth', 'h3'],
  ['heavy-readers', 'other-clients', 'h1'],
  ['heavy-readers-without-hosts', 'other-clients', 'http://192.0.2.1:2379'],
  ['early-restart-without-hosts', 'member-restarted', 'http://192.0.2.1:2379'],
])(
  'the diagnosis of the recorded run with the injected fault "%s" names the cause "%s" on the host %s',
  (name, id, host) => {
    const { meaning, targets } = judgeRun(recorded(name));
    expect(targets[0]!.causes[0]).toMatchObject({ id, hosts: [host], basis: 'measured' });
    expect(meaning).toContain(targets[0]!.causes[0]!.headline);
  },
);

it('retransmissions at a varying send rate are diagnosed as packet loss, not as a bandwidth limit', () => {
  let second = 0;
  const vary = (key: string, value: number) => (key === 'sentBytesPerSec' ? value / (1 + (second++ % 3)) : value);
  const result = parseResult(JSON.stringify(recorded('narrow-link'), vary), 'varying');
  expect(judgeRun(result).targets[0]!.causes[0]).toMatchObject({ id: 'packet-loss', hosts: ['h3'] });
});

it('no compaction is advised for database growth that other clients caused', () => {
  expect(JSON.stringify(judgeRun(recorded('heavy-writers')))).not.toContain('--shrink');
});

it.each([
  ['cpu-limit-on-another-host', 'h1,192.0.2.2,192.0.2.3'],
  ['starved-member-without-hosts', '192.0.2.1,192.0.2.2,192.0.2.3'],
])(
  'the diagnosis of the recorded run with the injected fault "%s" finds no cause, and suggests a rerun with --ssh for all hosts',
  (name, hosts) => {
    const { targets, next } = judgeRun(recorded(name));
    expect(targets[0]!.causes[0]?.basis).toBe('unknown');
    expect(next).toContain(`--ssh ${hosts}`);
  },
);
