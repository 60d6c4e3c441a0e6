/** Each alert names a command that diagnoses it. */
import { expect, it } from 'vitest';
import { alerts } from '../../grafana/src/alerts.ts';
import { validateFlags } from '../../src/cli/check-options.ts';
import { checkFlags, monitorFlags } from '../../src/cli/command-flags.ts';
import { parseWords } from '../../src/cli/flags.ts';

it.each(alerts)('the Prometheus alert $name suggests a valid bench command for its diagnosis', ({ diagnose }) => {
  const expanded = diagnose.replace(/\{\{ (with .*?|end) \}\}/g, '').replace(/\{\{.*?\}\}/g, 'VALUE');
  const commands = [...expanded.matchAll(/bench (check|monitor) ([^()]+)/g)];
  expect(commands).not.toEqual([]);
  for (const [, command, line] of commands) {
    const words = line!.trim().split(' ');
    const typed = parseWords(words, command === 'check' ? checkFlags : monitorFlags);
    expect(typed.positional).toEqual([]);
    if (command === 'check') validateFlags({ ...typed, words });
  }
});
