/** Finds the command for the arguments, reads its flags, and loads only its module. */
import { ExitCode, Failure } from '../base/failure.ts';
import { nearestWords } from '../base/nearest-words.ts';
import { refusePasted } from '../base/pasted-words.ts';
import {
  checkFlags,
  clusterFlags,
  explainFlags,
  fixFlags,
  recordFlags,
  reportFlags,
  runFlags,
} from './command-flags.ts';
import { type Command, commonFlags, parseWords, toolName, toolVersion } from './flags.ts';
import type { Interrupts } from './interrupts.ts';

const commands: readonly Command[] = [
  {
    name: 'run',
    usage: 'run <workload>',
    help: 'send a load to a server, and say whether it carries that load and what limits it',
    flags: runFlags,
    examples: [
      ['bench run s --target etcd', 'start an etcd, and load it as etcdctl check perf does'],
      ['bench run s --endpoints https://10.0.0.5:2379', 'load your own cluster'],
      ['bench run kubernetes --set nodes=1000 --target etcd:3', 'does etcd carry my Kubernetes?'],
      ['bench run', 'list the workloads: s, m, l, xl, put-max, range-max, mixed, watch-fanout, lease-storm'],
      ['bench run timeouts', 'compare servers; also cluster-size, disk-placement, one-slow-disk'],
      ['bench run capacity', 'search the highest rate that keeps a p99'],
      [
        'bench run leader-loss',
        'a drill, in which members fail; also partition, slow-member, slow-disk, list-storm, rolling-restart',
      ],
      ['bench run upgrade --target etcd@/opt/old/etcd --to /opt/new/etcd', 'rehearse an upgrade, and the way back'],
      ['bench run my-load.yaml', 'a workload of your own: copy one of these'],
      ['bench run - < my-load.yaml', 'a workload from standard input'],
    ],
    run: async (typed, interrupts) => (await import('./run-start.ts')).startRun(typed, interrupts),
  },
  {
    name: 'check',
    usage: 'check [bundle]',
    help: 'say whether this machine is ready for etcd, or what is wrong with a running cluster, without any load on it',
    flags: checkFlags,
    examples: [
      ['bench check --for m --dir /var/lib', 'will this machine carry etcd for 250 Kubernetes nodes?'],
      ['bench check --endpoints https://10.0.0.5:2379 --cacert ca.crt', 'one member is enough: it names the others'],
      ['bench check --config /etc/kubernetes/manifests/etcd.yaml', 'settings that will hurt'],
      ['bench check out.tgz', "the report of somebody else's --bundle out.tgz"],
    ],
    run: async (typed, interrupts) => (await import('./check-command.ts')).checkCommand(typed, interrupts),
  },
  {
    name: 'explain',
    usage: 'explain <message>',
    help: 'say what a message or an error means, whatever has printed it: etcd, etcdctl, kube-apiserver, a client',
    flags: explainFlags,
    takesText: true,
    examples: [
      ["bench explain 'etcdserver: mvcc: database space exceeded'", 'what it means, how to make sure, and what to do'],
      ['bench explain data-locked', 'by the id of a trouble or a check, as bench check --json has it'],
    ],
    run: async (typed) => (await import('./explain-command.ts')).explainCommand(typed),
  },
  {
    name: 'record',
    usage: 'record <workload.yaml>',
    help: 'make a workload of what a running cluster does, without any load on it',
    flags: recordFlags,
    examples: [
      ['bench record monday.yaml --endpoints https://10.0.0.5:2379 --duration 10m', 'it reads, and writes nothing'],
      ['bench run monday.yaml --target etcd:3 --set speed=3', 'does other hardware carry three times as much?'],
    ],
    run: async (typed, interrupts) => (await import('./record-command.ts')).recordCommand(typed, interrupts),
  },
  {
    name: 'fix',
    usage: 'fix <space|defrag|replace|restore|bring-back|upgrade>',
    help: 'guide through what is done in a hurry, in the order that loses nothing; shows its plan first',
    flags: fixFlags,
    examples: [
      [
        'bench fix space --endpoints https://10.0.0.5:2379',
        'the quota is full: make room, disarm the alarm, prove a write',
      ],
      ['bench fix defrag --endpoints https://10.0.0.5:2379', 'give unused space back, the leader last'],
      ['bench fix replace infra2 --endpoints https://10.0.0.5:2379', 'a member has lost its data or its machine'],
      ['bench fix restore backup.db', 'what to type on each machine to start anew from a snapshot'],
      ['bench fix restore /var/lib/etcd', 'the majority is lost: start anew from a member, with all of its log'],
      [
        'bench fix bring-back namespace/demo --from backup.db --endpoints https://10.0.0.5:2379',
        'what was deleted, and nothing else',
      ],
      [
        'bench fix upgrade --to 3.6.14 --endpoints https://10.0.0.5:2379',
        'one member after the other, with the way back',
      ],
    ],
    run: async (typed, interrupts) => (await import('./fix-command.ts')).fixCommand(typed, interrupts),
  },
  {
    name: 'report',
    usage: 'report <run-folder|log>…',
    help: 'write verdict.json and report.html of a saved run again, or show several side by side',
    flags: reportFlags,
    examples: [
      ['bench report results/s-20260101T120000Z', 'from its result.json'],
      ['bench report results/s-old results/s-new', 'what has changed between two runs'],
      ['bench report results/', 'all saved runs on one page, and where something changed'],
      ['bench report parts.log', 'one result of what the parts of a load have printed; - is standard input'],
    ],
    run: async (typed) => (await import('./report-command.ts')).reportCommand(typed),
  },
  {
    name: 'cluster',
    usage: 'cluster [-- etcd flags]',
    help: 'start three members on this machine, to try things with, until Ctrl-C',
    flags: clusterFlags,
    examples: [
      ['bench cluster --etcd', 'three members of etcd, from port 23791 on'],
      ['bench cluster --members 5 --dir drill', 'five, with data that stay'],
      ['bench cluster -- --election-timeout=500', 'with flags of etcd'],
    ],
    run: async (typed, interrupts) => (await import('./cluster-command.ts')).clusterCommand(typed, interrupts),
  },
  {
    name: 'ctl',
    usage: 'ctl <command>',
    help: 'read and change keys, members, users and leases, as etcdctl does',
    flags: [],
    parsesItself: true,
    examples: [['bench ctl get --prefix /registry/pods --keys-only', 'every command and flag: bench ctl --help']],
    run: async ({ words }, interrupts) => (await import('./ctl-command.ts')).ctlCommand('bench ctl', words, interrupts),
  },
  {
    name: 'gateway',
    usage: 'gateway start',
    help: 'one address for all members: a TCP proxy that leaves out those that do not answer',
    flags: [],
    parsesItself: true,
    examples: [['bench gateway start --endpoints 10.0.0.5:2379,10.0.0.6:2379', 'clients connect to 127.0.0.1:23790']],
    run: async ({ words }, interrupts) =>
      (await import('./gateway-command.ts')).gatewayCommand(words.slice(1), interrupts),
  },
  {
    name: 'grpc-proxy',
    usage: 'grpc-proxy start',
    help: 'one endpoint for many clients: joins equal watches, and can give each team keys of its own',
    flags: [],
    parsesItself: true,
    examples: [['bench grpc-proxy start --endpoints 10.0.0.5:2379', 'clients connect to 127.0.0.1:23790']],
    run: async ({ words }, interrupts) =>
      (await import('./grpc-proxy-command.ts')).grpcProxyCommand(words.slice(1), interrupts),
  },
  {
    name: 'node',
    usage: 'node [etcd flags]',
    help: "serve etcd's key-value API: one durable member",
    flags: [],
    parsesItself: true,
    examples: [['bench node --name infra0 --data-dir infra0.etcd', 'every etcd flag: bench node --help']],
    run: async ({ words }, interrupts) => (await import('./node-command.ts')).nodeCommand(words.slice(1), interrupts),
  },
];

/** Returns the exit code. `typed` are the arguments without node and script. */
export async function dispatch(typed: readonly string[], interrupts: Interrupts): Promise<number> {
  const words = asFlags(typed);
  const [first] = words;
  const command = commands.find((each) => each.name === first);
  refusePastedIn(command, words);
  if (command !== undefined) return dispatchTo(command, words, interrupts);
  if (first !== undefined && !first.startsWith('-') && first !== 'help') throw unknownCommand(first);
  const { flags } = parseWords(words, []);
  if (flags.has('version')) return print(`${toolName} ${toolVersion()}`);
  const help = await (await import('./help.ts')).commandsHelp(commands);
  if (first !== undefined) return print(help);
  process.stderr.write(`${help}\n`);
  return ExitCode.usage;
}

/** Keys, values and messages may be any text. `bench ctl` knows its flags only when it has found its own command. */
function refusePastedIn(command: Command | undefined, words: readonly string[]): void {
  if (command?.name === 'ctl') return;
  const flags = command?.takesText === true ? [...command.flags, ...commonFlags] : undefined;
  refusePasted(
    words,
    flags?.map(({ name, value }) => ({ name, takesValue: value !== null })),
  );
}

/** Accepts `help run` for `run --help`, and `version` for `--version`. */
function asFlags(words: readonly string[]): readonly string[] {
  const [first, second, ...rest] = words;
  if (first === 'version') return ['--version', ...words.slice(1)];
  if (first !== 'help' || second === undefined || second.startsWith('-')) return words;
  return asFlags([second, '--help', ...rest]);
}

async function dispatchTo(command: Command, words: readonly string[], interrupts: Interrupts): Promise<number> {
  if (command.parsesItself === true) return command.run({ ...parseWords([], []), words }, interrupts);
  const given = command.takesText === true ? withTextLast(words.slice(1)) : words.slice(1);
  const typed = parseWords(given, command.flags, `bench ${command.name}`);
  if (typed.flags.has('help')) return print(await (await import('./help.ts')).commandHelp(command));
  if (typed.flags.has('version')) return print(`${toolName} ${toolVersion()}`);
  return command.run({ ...typed, words }, interrupts);
}

/** A message may begin like a flag: `--initial-cluster has …`. */
function withTextLast(words: readonly string[]): readonly string[] {
  const isText = (word: string): boolean => word.startsWith('-') && word.includes(' ');
  return words.some(isText) ? [...words.filter((word) => !isText(word)), '--', ...words.filter(isText)] : words;
}

function unknownCommand(word: string): Failure {
  const [meant] = nearestWords(
    word,
    commands.map((each) => each.name),
    1,
  );
  const remedy = meant === undefined ? 'see bench --help' : `did you mean bench ${meant}?`;
  return new Failure('COMMAND', `unknown command "${word}"`, { remedy });
}

function print(text: string): number {
  process.stdout.write(`${text}\n`);
  return 0;
}
