/** Consistency checks that must hold for every row of the table of etcd flags. */
import { describe, expect, it } from 'vitest';
import { etcdFlags, flagGroups } from '../../src/flags/flag-table.ts';
import { FlagValues } from '../../src/flags/flag-values.ts';
import { readNodeConfig } from '../../src/node/config/node-config.ts';
import { nodeHelp } from '../../src/cli/node-help.ts';

const flags = [...etcdFlags.values()];

describe('the table of etcd flags', () => {
  it('has every flag that etcd 3.4 to 3.7 accept, each once', () => {
    expect(flags.length).toBe(167);
    expect(flagGroups.flatMap((group) => group.flags).length).toBe(flags.length);
    const keys = flags.map(({ key }) => key).filter((key) => key !== null);
    expect(new Set(keys).size).toBe(keys.length);
  });

  it.each(flags.filter(({ kind }) => kind !== 'ignored'))(
    'has a default for the flag $name that parses, and does not count as a change',
    (flag) => {
      const values = new FlagValues();
      expect(values.assign(flag, flag.defaultText)).toBeNull();
      expect(values.differs(flag)).toBe(false);
    },
  );

  it.each(flags.filter(({ kind }) => kind !== 'ignored' && kind !== 'urls'))(
    'has a default for the flag $name that gives a valid server configuration',
    async (flag) => {
      // etcd refuses an empty cipher suite, though it has none by default.
      if (['version', 'config-file', 'data-dir', 'cipher-suites'].includes(flag.name)) return;
      expect((await readNodeConfig([`--${flag.name}=${flag.defaultText}`], {}, [])).kind).toBe('start');
    },
  );

  it('names only successor flags that exist', () => {
    for (const { successor } of flags) {
      if (successor !== null) expect(etcdFlags.has(/^--([^=]+)/.exec(successor)![1]!)).toBe(true);
    }
  });

  it('is fully listed in the help of bench node', () => {
    const help = nodeHelp();
    const shown = flags.filter(({ kind, lastIn }) => kind !== 'ignored' || lastIn !== null);
    expect(shown.filter(({ name }) => !new RegExp(`--${name}\\b`).test(help)).map(({ name }) => name)).toEqual([]);
    expect(help.split('\n').filter((line) => line.length > 200)).toEqual([]);
  });
});
