/** Validates a documented command's arguments with the product's own parsers, without running the command. Each check throws. */
import { execFileSync } from 'node:child_process';
import { basename, join } from 'node:path';
import { serverOf } from '../../src/bench/targets/targets.ts';
import { parseSuite } from '../../src/bench/workload/suite-file.ts';
import { parseTuning } from '../../src/bench/workload/tuning-file.ts';
import {
  readExperiment,
  readWorkloadText,
  shippedSuites,
  shippedTunings,
  shippedWorkloads,
} from '../../src/bench/workload/workload-file.ts';
import { explain } from '../../src/checks/advice/explain.ts';
import { commands } from '../../src/cli/commands.ts';
import { parseWords, type TypedWords } from '../../src/cli/flags.ts';
import { backupIn } from '../../src/cli/node-backup.ts';
import { readOverrides } from '../../src/cli/run-options.ts';
import { findCommand } from '../../src/ctl/commands.ts';
import { parseWords as parseCtlWords } from '../../src/ctl/flags.ts';
import { globalFlags } from '../../src/ctl/global-flags.ts';
import { FlagValues } from '../../src/flags/flag-values.ts';
import { readCommandLine } from '../../src/node/config/command-line.ts';
import { root } from '../tools/bench.ts';
import type { Invocation } from './shell-commands.ts';

type Arguments = Pick<Invocation, 'args' | 'isInline'>;

export async function checkBenchArguments({ args: [name = '--help', ...args], isInline }: Arguments): Promise<void> {
  if (['help', '--help', '--version'].includes(name)) return;
  if (name === 'ctl') return checkEtcdctlArguments({ args, isInline });
  if (name === 'node')
    return checkEtcdArguments({ args: backupIn(withValueForLastFlag(args, isInline)).rest, isInline });
  if (name === 'gateway' || name === 'grpc-proxy') return checkProxyFlags(name, args);
  const command = commands.find((each) => each.name === name);
  if (command === undefined) throw new Error('no such command');
  const subcommand = command.subcommands?.find((each) => each.name === args[0]);
  if (command.subcommands !== undefined && subcommand === undefined && /^\w/.test(args[0] ?? ''))
    throw new Error('no such subcommand');
  const known = (subcommand ?? command).flags.map((flag) =>
    isInline && `--${flag.name}` === args.at(-1) ? { ...flag, value: null } : flag,
  );
  const typed = parseWords(args, known);
  if (name === 'run') await checkRun(typed, isInline);
  if (name === 'explain' && !isInline) checkExplained(typed.positional.join(' '));
}

async function checkRun({ positional: [workload], flags }: TypedWords, isInline: boolean): Promise<void> {
  for (const target of flags.all('target')) if (target !== '') serverOf(target);
  if (workload === undefined) return;
  const name = workload.startsWith('workloads/') ? basename(workload, '.yaml') : workload;
  const isUsersFile = name === '-' || name.endsWith('.yaml');
  if (isUsersFile) return;
  if (shippedSuites.includes(name)) return void parseSuite(await readWorkloadText(name), readOverrides(flags));
  if (shippedTunings.includes(name)) return void parseTuning(await readWorkloadText(name), readOverrides(flags));
  if (!shippedWorkloads.includes(name)) throw new Error('no such workload');
  if (isInline && !flags.has('set')) return;
  const disks = flags.all('disk').map((text) => {
    const [label = '', directory = ''] = text.split('=');
    return { name: label, directory, device: label, fileSystem: 'ext4', options: 'rw' };
  });
  await readExperiment(name, readOverrides(flags), disks);
}

function checkExplained(message: string): void {
  const { trouble, isHarmless, checks } = explain(message);
  if (trouble === null && !isHarmless && checks.length === 0) throw new Error('bench explain does not know this');
}

export async function checkEtcdctlArguments({ args, isInline }: Arguments): Promise<void> {
  const globalsWithValue = globalFlags.filter(({ kind }) => kind !== 'bool').map(({ name }) => `--${name}`);
  const names = args.filter((arg, i) => !arg.startsWith('-') && !globalsWithValue.includes(args[i - 1] ?? ''));
  if (names.length === 0) return;
  const found = await findCommand(names);
  const isGroupMention = isInline && found !== null && names.length === 1;
  if (!found?.command && !isGroupMention) throw new Error('no such etcdctl command');
  const known = [...(found?.command?.flags ?? []), ...globalFlags];
  parseCtlWords(
    withValueForLastFlag(
      args.filter((arg) => arg !== '--help'),
      isInline,
    ),
    known,
  );
}

/** `bench node` accepts the flags of etcd 3.4 to 3.7. */
export function checkEtcdArguments({ args, isInline }: Arguments): void {
  readCommandLine(withValueForLastFlag(args, isInline), new FlagValues());
}

function withValueForLastFlag(args: readonly string[], isInline: boolean): readonly string[] {
  return isInline && /^--[\w-]+$/.test(args.at(-1) ?? '') ? [...args, '1'] : args;
}

const proxyHelp = new Map<string, string>();

/** The proxies keep their flag tables private, so this reads their help. */
function checkProxyFlags(name: string, args: readonly string[]): void {
  const main = join(root, 'dist/cli/main.js');
  const help = proxyHelp.get(name) ?? execFileSync(process.execPath, [main, name, '--help'], { encoding: 'utf8' });
  proxyHelp.set(name, help);
  const known = ['--help', ...(help.match(/--[\w-]+/g) ?? [])];
  const unknown = args.find((arg) => arg.startsWith('--') && !known.includes(arg.split('=')[0]!));
  if (unknown !== undefined) throw new Error(`unknown flag ${unknown}`);
}
