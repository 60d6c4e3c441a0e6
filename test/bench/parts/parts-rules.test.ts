import { expect, it } from 'vitest';
import { refuseUnfit } from '../../../src/bench/parts/parts-rules.ts';
import { parseExperiment } from '../../../src/bench/workload/workload-file.ts';

const load = (more: string): string =>
  `clients: 20\nconnections: 8\nphases: [{ name: load, arrival: { model: open, rate: 100 }, duration: 10s }]\n${more}`;

it.each([
  ['events: [{ at: 3s, do: kill, member: leader, for: 2s }]', 'with events'],
  ['network: { rtt: 5ms }', 'with a simulated network'],
  ['variants: [{ members: [1, 3] }]', 'with variants'],
  ['goal: { p99: 50ms }', 'that searches for a rate'],
  ['rounds: 3', 'with 3 rounds'],
])('a workload with "%s" cannot be split across several load generator processes', (more, what) => {
  const experiment = parseExperiment(load(more), 'w.yaml');
  expect(() => refuseUnfit(experiment, 2)).toThrow(`a workload ${what} cannot be split into parts`);
});

it('a workload that is split across processes needs at least one connection for every load generator thread', () => {
  const experiment = parseExperiment(load(''), 'w.yaml');
  expect(() => refuseUnfit(experiment, 4)).not.toThrow();
  expect(() => refuseUnfit(experiment, 5)).toThrow('5 parts need at least 10 connections, but the workload has 8');
});
