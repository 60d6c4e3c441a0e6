/** The table of all commands. The dispatcher, `--help` and docs/cli.md read it. A command's module loads when it runs. */
import {
  checkFlags,
  clusterFlags,
  explainFlags,
  fixFlags,
  fixSubcommandFlags,
  recordFlags,
  reportFlags,
  runFlags,
} from './command-flags.ts';
import type { Command, HelpTopic } from './flags.ts';

const fixSubcommands: readonly HelpTopic[] = [
  {
    name: 'space',
    usage: 'fix space --endpoints URL [flags]',
    summary: 'Recover from a full quota (NOSPACE alarm)',
    description: [
      'Recover from a full quota ("mvcc: database space exceeded"). The command compacts the revision history, defragments each member (leader last), disarms the NOSPACE alarm, and tests a write.',
      'Compaction permanently discards old revisions. The command keeps the last hour of history if it can determine the write rate and that history fits in the quota. The command never deletes current keys. If the current keys alone fill the quota, it exits with code 1.',
    ],
    flags: fixSubcommandFlags.space,
    examples: [
      ['bench fix space --endpoints https://10.0.0.5:2379', 'Show the plan, and ask before applying it'],
      ['bench fix space --endpoints local --yes', "Repair the cluster of this host's etcd without asking"],
    ],
    pages: ['docs/full-quota.md', 'docs/fix.md'],
  },
  {
    name: 'defrag',
    usage: 'fix defrag --endpoints URL [flags]',
    summary: 'Defragment the members one at a time',
    description: [
      'Defragment the members one at a time, leader last, to return unused database space to the file system. A member is skipped if its database would shrink by less than 5%.',
      'A member does not serve requests while it is being defragmented. Keys and revision history do not change.',
    ],
    flags: fixSubcommandFlags.defrag,
    examples: [['bench fix defrag --endpoints https://10.0.0.5:2379', 'Show the plan, and ask before applying it']],
    pages: ['docs/full-quota.md', 'docs/fix.md'],
  },
  {
    name: 'replace',
    usage: 'fix replace <member>… --endpoints URL [flags]',
    summary: 'Replace a member that has lost its data or its host',
    description: [
      'Replace a member that has lost its data or its host. The command removes the member from the cluster, adds it again under the same name, and waits until it has caught up. The cluster must have quorum.',
      "If the member still responds, the command first saves a snapshot of that member in the current directory. Some steps must run on the member's host, such as moving the old data aside and starting etcd. The command prints those steps for you to run.",
    ],
    flags: fixSubcommandFlags.replace,
    examples: [
      ['bench fix replace infra2 --endpoints https://10.0.0.5:2379', 'Replace the member infra2'],
      [
        'bench fix replace infra2=https://10.0.0.7:2380 --endpoints local',
        'Replace infra2, and give it a new peer URL',
      ],
    ],
    pages: ['docs/replace-member.md', 'docs/fix.md'],
  },
  {
    name: 'restore',
    usage: 'fix restore <snapshot | data-directory…> [flags]',
    summary: 'Print the steps to restore a snapshot or recover from quorum loss',
    description: [
      'Verify a snapshot, and print the commands that restore the cluster from it on each host. You run those commands yourself. Writes made after the snapshot was taken are lost.',
      'After a loss of quorum, stop all members and pass the remaining data directories instead of a snapshot. The command picks the best data directory to restore from. If the restore needs a copy of that data, the command asks before writing the copy. The original files are never modified.',
    ],
    flags: fixSubcommandFlags.restore,
    examples: [
      ['bench fix restore backup.db', 'Print the steps to restore a snapshot'],
      ['bench fix restore copies/infra0 copies/infra2', 'Recover from quorum loss with two remaining data directories'],
    ],
    pages: ['docs/restore.md', 'docs/fix.md'],
  },
  {
    name: 'bring-back',
    usage: 'fix bring-back <prefix | object> --endpoints URL [flags]',
    summary: 'Restore deleted keys or Kubernetes objects into a running cluster',
    description: [
      "Restore deleted keys into a running cluster, from a snapshot or from the cluster's revision history. Pass a key prefix, or a Kubernetes object such as namespace/demo or deployment/demo/web.",
      'Only missing keys are written, and existing keys are never overwritten. Keys that were attached to a lease are not restored. The command also restores keys that were deleted on purpose, so read the plan before you confirm it.',
    ],
    flags: fixSubcommandFlags['bring-back'],
    examples: [
      [
        'bench fix bring-back namespace/demo --from backup.db --endpoints local',
        'Restore a Kubernetes namespace and its objects from a snapshot',
      ],
      [
        'bench fix bring-back /app/users/ --rev 4200 --endpoints local',
        'Restore the keys that existed under a prefix at revision 4200',
      ],
    ],
    pages: ['docs/bring-back.md', 'docs/fix.md'],
  },
  {
    name: 'upgrade',
    usage: 'fix upgrade --to VERSION --endpoints URL [flags]',
    summary: 'Guide a rolling upgrade of etcd',
    description: [
      'Guide a rolling upgrade of etcd. The command checks for upgrade blockers, saves a snapshot, and then goes through the members one at a time, leader last.',
      'You install the new version and restart each member yourself. The command waits for the member to rejoin, and prints rollback steps if the member stays down.',
    ],
    flags: fixSubcommandFlags.upgrade,
    examples: [['bench fix upgrade --to 3.6.14 --endpoints https://10.0.0.5:2379', 'Upgrade a cluster to etcd 3.6.14']],
    pages: ['docs/upgrade.md', 'docs/fix.md'],
  },
];

export const commands: readonly Command[] = [
  {
    name: 'run',
    usage: 'run <workload> [flags]',
    summary: 'Benchmark etcd with a workload, and report the bottleneck',
    description: [
      'Send the requests of a workload to a server. The report says whether the server keeps up, and what the bottleneck is. The workload is a built-in name, a YAML file, or "-" for standard input.',
      'By default, the command starts and benchmarks the built-in server. Use "--target etcd" to start etcd instead, or --endpoints to benchmark a running cluster.',
    ],
    flags: runFlags,
    examples: [
      ['bench run', 'List the built-in workloads with their descriptions'],
      ['bench run s --target etcd', 'Start etcd and run the small workload of "etcdctl check perf"'],
      ['bench run s --endpoints https://10.0.0.5:2379', 'Benchmark a running cluster'],
      ['bench run kubernetes --set nodes=1000 --target etcd:3', 'Test whether etcd sustains 1,000 Kubernetes nodes'],
      ['bench run timeouts --target etcd:3', 'Compare heartbeat intervals and election timeouts'],
      ['bench run capacity --target etcd', 'Find the highest throughput that meets a p99 latency limit'],
      ['bench run leader-loss --target etcd:3', 'Measure the outage when the leader fails'],
      ['bench run upgrade --target etcd@/opt/old/etcd --to /opt/new/etcd', 'Rehearse an upgrade and its rollback'],
      ['bench run my-load.yaml', 'Run your own workload file'],
    ],
    pages: ['docs/benchmark-host.md', 'docs/benchmark-cluster.md', 'docs/workloads.md', 'docs/run.md'],
    run: async (typed, interrupts) => (await import('./run-start.ts')).startRun(typed, interrupts),
  },
  {
    name: 'check',
    usage: 'check [file…] [flags]',
    summary: 'Diagnose a cluster or saved files, or check a host or backup',
    description: [
      'Diagnose a running cluster (--endpoints), server logs (--log), a configuration (--config) or a backup (--backup). You can combine these inputs. The command sends no benchmark load to a running cluster.',
      'If you cannot reach the cluster, pass the files that you have: logs, etcdctl or kubectl output, saved metrics, client errors, or a support archive such as a must-gather. Each file is recognized by its content. Directories and "-" for standard input work too.',
      'Without any of these inputs, the command tests whether this host is ready for etcd. It measures the disk, and then runs a workload against a temporary server.',
    ],
    flags: checkFlags,
    examples: [
      ['bench check --for m --dir /var/lib', 'Test whether this host can run etcd for 250 Kubernetes nodes'],
      [
        'bench check --endpoints https://10.0.0.5:2379 --cacert ca.crt',
        'Diagnose a cluster (the other members are discovered automatically)',
      ],
      ['bench check --endpoints local --contents', 'Find out which keys fill the database'],
      ['bench check must-gather.tar.xz', 'Diagnose a cluster from a support archive'],
      ['bench check status.txt etcd-0.log metrics.txt', 'Diagnose a cluster from saved output and logs'],
      ['kubectl cluster-info dump | bench check -', 'Diagnose the etcd pods of a Kubernetes cluster'],
      ['bench check --log etcd.log', 'Diagnose a failure from a server log'],
      ['bench check --config /etc/kubernetes/manifests/etcd.yaml', 'Find risky settings'],
      ['bench check --backup backup.db --try', 'Verify a snapshot with a test restore'],
      ['bench check out.tgz', 'View a support bundle that was written with --bundle'],
    ],
    pages: [
      'docs/check.md',
      'docs/files.md',
      'docs/benchmark-host.md',
      'docs/logs.md',
      'docs/configuration.md',
      'docs/backups.md',
    ],
    run: async (typed, interrupts) => (await import('./check-command.ts')).checkCommand(typed, interrupts),
  },
  {
    name: 'explain',
    usage: 'explain <message | id> [flags]',
    summary: 'Explain an etcd error message and how to fix it',
    description: [
      'Explain an error or log message from etcd, etcdctl, kube-apiserver or a client library. The output says what the message means, how to confirm the cause, and how to fix it.',
    ],
    flags: explainFlags,
    takesText: true,
    examples: [
      ["bench explain 'etcdserver: mvcc: database space exceeded'", 'Explain an error message'],
      ['bench explain data-locked', 'Look up a problem or check by the ID that "bench check --json" prints'],
    ],
    pages: ['docs/troubles.md'],
    run: async (typed) => (await import('./explain-command.ts')).explainCommand(typed),
  },
  {
    name: 'fix',
    usage: 'fix <subcommand> [flags]',
    summary: 'Repair, restore or upgrade a cluster, step by step',
    description: [
      'Repair, restore or upgrade a cluster, step by step. Each subcommand prints its plan first, and changes nothing until you confirm the plan or pass --yes.',
    ],
    flags: fixFlags,
    subcommands: fixSubcommands,
    examples: [],
    pages: ['docs/fix.md'],
    run: async (typed, interrupts) => (await import('./fix-command.ts')).fixCommand(typed, interrupts),
  },
  {
    name: 'record',
    usage: 'record <workload.yaml> --endpoints URL [flags]',
    summary: "Record a cluster's traffic as a workload file",
    description: [
      'Observe the traffic of a running cluster, and write a workload file that reproduces it with "bench run". Recording only reads from the cluster.',
    ],
    flags: recordFlags,
    examples: [
      ['bench record monday.yaml --endpoints https://10.0.0.5:2379 --duration 10m', 'Record ten minutes of traffic'],
      ['bench run monday.yaml --target etcd:3 --set speed=3', 'Replay the recording at three times the rate'],
    ],
    pages: ['docs/record.md'],
    run: async (typed, interrupts) => (await import('./record-command.ts')).recordCommand(typed, interrupts),
  },
  {
    name: 'report',
    usage: 'report <run-directory | log>… [flags]',
    summary: 'Compare saved runs, or regenerate the report of a run',
    description: [
      'Compare saved runs, or regenerate the report of one run. If a run was split among several load generators ("bench run --part"), the command merges their output into one result.',
    ],
    flags: reportFlags,
    examples: [
      ['bench report results/s-20260101T120000Z', "Regenerate a run's verdict.json and report.html"],
      ['bench report results/s-old results/s-new', 'Compare two runs'],
      ['bench report results/', 'Show the history of all saved runs on one page'],
      ['bench report parts.log', 'Merge the output of several load generators (- reads standard input)'],
    ],
    pages: ['docs/compare.md', 'docs/parts.md'],
    run: async (typed) => (await import('./report-command.ts')).reportCommand(typed),
  },
  {
    name: 'cluster',
    usage: 'cluster [flags] [-- etcd flags]',
    summary: 'Start a local test cluster',
    description: [
      'Start a test cluster on this host, and run it until you press Ctrl-C. Flags after -- are passed to every member.',
    ],
    flags: clusterFlags,
    examples: [
      ['bench cluster --etcd', 'Start three etcd members on ports 23791 to 23793'],
      ['bench cluster --members 5 --dir drill', 'Start five members of the built-in server, and keep their data'],
      ['bench cluster -- --election-timeout=500', 'Pass an etcd flag to every member'],
    ],
    pages: ['docs/cluster.md'],
    run: async (typed, interrupts) => (await import('./cluster-command.ts')).clusterCommand(typed, interrupts),
  },
  {
    name: 'node',
    usage: 'node [etcd flags]',
    summary: 'Run the built-in etcd-compatible server',
    description: ["Run one member of the built-in server, which implements the etcd v3 API and accepts etcd's flags."],
    flags: [],
    parsesItself: true,
    examples: [['bench node --name infra0 --data-dir infra0.etcd', 'Start a single-member cluster']],
    pages: ['docs/node.md', 'docs/node-cluster.md'],
    run: async ({ words }, interrupts) => (await import('./node-command.ts')).nodeCommand(words.slice(1), interrupts),
  },
  {
    name: 'ctl',
    usage: 'ctl <command> [flags]',
    summary: 'Manage keys, members, users and leases (like etcdctl)',
    description: ["Manage keys, members, users and leases with etcdctl's commands and flags."],
    flags: [],
    parsesItself: true,
    examples: [['bench ctl get --prefix /registry/pods --keys-only', 'List the keys under a prefix']],
    pages: ['docs/ctl.md'],
    run: async ({ words }, interrupts) => (await import('./ctl-command.ts')).ctlCommand('bench ctl', words, interrupts),
  },
  {
    name: 'gateway',
    usage: 'gateway start [flags]',
    summary: 'Run a TCP proxy in front of a cluster (like etcd gateway)',
    description: [
      'Run a TCP proxy that gives clients one address for the whole cluster. The proxy forwards each connection to a reachable member.',
    ],
    flags: [],
    parsesItself: true,
    examples: [['bench gateway start --endpoints 10.0.0.5:2379,10.0.0.6:2379', 'Accept clients on 127.0.0.1:23790']],
    pages: [],
    run: async ({ words }, interrupts) =>
      (await import('./gateway-command.ts')).gatewayCommand(words.slice(1), interrupts),
  },
  {
    name: 'grpc-proxy',
    usage: 'grpc-proxy start [flags]',
    summary: 'Run a gRPC proxy in front of a cluster (like etcd grpc-proxy)',
    description: ['Run a gRPC proxy that coalesces identical watches, and can confine its clients to a key prefix.'],
    flags: [],
    parsesItself: true,
    examples: [['bench grpc-proxy start --endpoints 10.0.0.5:2379', 'Accept clients on 127.0.0.1:23790']],
    pages: ['docs/grpc-proxy.md'],
    run: async ({ words }, interrupts) =>
      (await import('./grpc-proxy-command.ts')).grpcProxyCommand(words.slice(1), interrupts),
  },
];
