/** One etcd configuration in several forms, and an operator who follows the printed steps literally. */
import { readFileSync, writeFileSync } from 'node:fs';
import type { ApplyStep } from '../../src/checks/verdict.ts';
import { variableOf } from '../../src/config/launch.ts';

type Values = Readonly<Record<string, string>>;

const assignments = (values: Values, nameOf: (name: string) => string): string[] =>
  Object.entries(values).map(([name, value]) => `${nameOf(name)}=${value}`);
const flagsOf = (flags: Values): string[] => assignments(flags, (name) => `--${name}`);

/** Each has `GOGC=100` if it can set Go variables. */
export const forms = {
  'etcd.service': (flags: Values) =>
    `[Service]\nEnvironment=GOGC=100\nExecStart=/usr/bin/etcd \\\n  ${flagsOf(flags).join(' \\\n  ')}\n`,
  'etcd.env': (flags: Values) => `GOGC=100\n${assignments(flags, variableOf).join('\n')}\n`,
  'etcd.conf.yml': (flags: Values) =>
    Object.entries(flags)
      .map(([name, value]) => `${name}: ${value}\n`)
      .join(''),
  'etcd.yaml': (flags: Values, version = '3.6.4') => `apiVersion: v1
kind: Pod
metadata:
  name: etcd
  namespace: kube-system
  labels: { component: etcd, tier: control-plane }
spec:
  hostNetwork: true
  containers:
  - name: etcd
    image: registry.k8s.io/etcd:${version}-0
    command:
    - etcd
    - ${flagsOf(flags).join('\n    - ')}
    env:
    - {name: GOGC, value: "100"}
    resources: { limits: { memory: 16Gi } }
`,
};

/** Edits the file of one of these forms. */
export function followSteps(path: string, steps: readonly ApplyStep[]): void {
  writeFileSync(path, edited(readFileSync(path, 'utf8'), steps));
}

export function edited(content: string, steps: readonly ApplyStep[]): string {
  const lines = content.trimEnd().split('\n');
  const like = (at: number, line: string): string => /^ */.exec(lines[at]!)![0] + line;
  // Replacements name line numbers, which additions would shift.
  for (const step of steps.filter(({ id }) => id.startsWith('replace-')))
    for (const line of step.lines) {
      const [, name, before, after, number] = /^(\S+) from (\S+) to (\S+) \(line (\d+)\)$/.exec(line)!;
      const at = Number(number) - 1;
      const from = Math.max(0, lines[at]!.indexOf(name!));
      lines[at] = lines[at]!.slice(0, from) + lines[at]!.slice(from).replace(before!, after!);
    }
  const isPod = content.includes('kind: Pod');
  for (const { id, lines: added } of steps.filter((step) => step.id.startsWith('add-'))) {
    const lastFlag = lines.findLastIndex((line) => /^ +(- )?--/.test(line));
    if (id === 'add-flag' && !isPod) lines[lastFlag] += ` ${added.join(' ')}`;
    else if (!isPod) lines.push(...added);
    else {
      if (id === 'add-variable' && !lines.includes('    env:')) lines.splice(lastFlag + 1, 0, '    env:');
      const at = id === 'add-flag' ? lastFlag : lines.indexOf('    env:');
      lines.splice(at + 1, 0, ...added.map((line) => like(at, line)));
    }
  }
  return `${lines.join('\n')}\n`;
}
