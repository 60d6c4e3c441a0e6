/**
 * Checks the flags as etcd 3.7 does before a start, and then for what is not built yet. Throws a StartFailure for the first
 * problem.
 */
import type { LogFormat, LogLevel } from './config.ts';
import { etcdFlags } from '../../flags/flag-table.ts';
import type { FlagValues } from '../../flags/flag-values.ts';
import { logOutputsOf, valueFaults } from '../../flags/value-faults.ts';
import { StartFailure, verifyFailure } from './start-failure.ts';

export function checkValues(values: FlagValues, fromFile: boolean): void {
  const [fault] = valueFaults(values, { fromFile, release: '3.7' });
  if (fault !== undefined) throw new StartFailure(fault.shape, fault.message);
  const toJournal = logOutputsOf(values).includes('systemd/journal');
  verify(!toJournal, '--log-outputs=systemd/journal is not supported: use stderr or a file');
  checkBuilt(values, fromFile);
}

function verify(holds: boolean, message: string): void {
  if (!holds) throw verifyFailure(message);
}

/**
 * A known flag that is not built yet stops the start. Ignoring it could leave a server open that should be secure. In a file, etcd
 * ignores the keys of older releases, none of which is about security.
 */
function checkBuilt(values: FlagValues, fromFile: boolean): void {
  for (const name of values.setNames) {
    const flag = etcdFlags.get(name)!;
    if (fromFile && flag.lastIn !== null) continue;
    verify(flag.effect !== 'later' || !values.differs(flag), `--${name} is not supported: remove the flag`);
  }
}

/** `checkValues` has refused all other levels. */
export function logLevelOf(values: FlagValues): LogLevel {
  if (values.bool('debug') && !values.isSet('log-level')) return 'debug';
  const text = values.text('log-level').toLowerCase();
  return text === '' ? 'info' : text === 'dpanic' ? 'panic' : (text as LogLevel);
}

export function logFormatOf(values: FlagValues): LogFormat {
  return values.text('log-format') === 'console' ? 'console' : 'json';
}
