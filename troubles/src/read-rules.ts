/** Reads the files of `troubles/checks`. A check takes from its trouble what it does not say itself. */
import { z } from 'zod';
import type { Rule } from '../../src/troubles/rule.ts';
import { declaredRule, type DeclaredRule, readYaml, type TroubleFile } from './read-troubles.ts';
import { type Ways, withWays } from './read-ways.ts';

/** The checks of each thing that is checked: `cluster`, `config`. */
export type Rules = ReadonlyMap<string, readonly Rule[]>;

/** `files` are names with their text: `checks/cluster.yaml`. */
export function readRules(files: ReadonlyMap<string, string>, troubles: readonly TroubleFile[], ways: Ways): Rules {
  const subjects = [...files].map(([name, source]) => {
    const read = readYaml(name, source, z.record(z.string(), declaredRule), 'src/troubles/rule.ts');
    if ('faults' in read) throw new Error(read.faults.join('\n'));
    const subject = name.replace(/^checks\/|\.yaml$/g, '');
    const ofProblems = troubles.flatMap(({ id, rule }) => (rule ? [[id, { trouble: id, ...rule }] as const] : []));
    const data = subject === 'cluster' ? { ...read.data, ...Object.fromEntries(ofProblems) } : read.data;
    return { subject, data, placeOf: read.placeOf };
  });
  const limitAt = (path: string): number | string | undefined => {
    const [subject, id = '', name = ''] = path.split('.');
    return subjects.find((each) => each.subject === subject)?.data[id]?.limits?.[name];
  };
  const faults: string[] = [];
  const rules = subjects.map(({ subject, data, placeOf }) => {
    const own = Object.entries(data).map(([id, declared]) => {
      const trouble = troubles.find((each) => each.id === declared.trouble)?.trouble;
      const limits =
        declared.limits &&
        mapped(declared.limits, (limit) => (typeof limit === 'number' ? limit : (limitAt(limit) ?? limit)));
      const whole = { why: trouble?.why, remedy: trouble?.remedy, ...declared, limits };
      faults.push(...faultsOf(whole, trouble !== undefined).map((fault) => `${placeOf(id)}: ${id}: ${fault}`));
      const remedies = whole.remedies && mapped(whole.remedies, (words) => withWays(words, ways));
      return { id, ...whole, remedy: whole.remedy && withWays(whole.remedy, ways), remedies } as Rule;
    });
    return [subject, own] as const;
  });
  if (faults.length > 0) throw new Error(faults.join('\n'));
  return new Map(rules);
}

function mapped<From, To>(record: Readonly<Record<string, From>>, change: (value: From) => To): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, change(value)]));
}

type Judged = Pick<DeclaredRule, 'title' | 'threshold' | 'warns' | 'trouble'> & {
  readonly why: string | undefined;
  readonly limits: DeclaredRule['limits'];
};

function faultsOf(
  { title, threshold, warns = '', limits = {}, trouble, why }: Judged,
  hasTrouble: boolean,
): readonly string[] {
  if (trouble !== undefined && !hasTrouble)
    return [`there is no troubles/${trouble}.yaml: add it, or name another problem`];
  if (why === undefined) return ['why is missing: add it, or name a problem in "trouble"'];
  const names = Array.from(`${title} ${threshold} ${warns}`.matchAll(/\{([^}]*)\}/g), ([, name]) => name!);
  return [
    ...names.filter((name) => !(name in limits)).map((name) => `${name} is not defined: add it to "limits"`),
    ...Object.values(limits).flatMap((limit) =>
      typeof limit === 'number'
        ? []
        : `${limit} is neither a number nor a limit of another check, such as cluster.elections.perHour`,
    ),
  ];
}
