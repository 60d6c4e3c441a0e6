/** The flags of all commands, with their help texts. Longer than most files, because it is one list. */
import { profiles } from '../checks/profiles.ts';
import type { Flag } from './flags.ts';

const target = 'Server';
const cluster = "Connection to --endpoints (or etcdctl's variables: ETCDCTL_CACERT, ETCDCTL_USER, …)";
const load = 'Load (instead of what the workload says)';
const results = 'Results';
const upgrade = 'Rehearsal of an upgrade (docs/upgrade.md)';
const machines = 'Several machines (docs/parts.md)';

const junit: Flag = {
  name: 'junit',
  value: 'FILE',
  group: results,
  help: 'write JUnit XML there too, for build servers',
};

export const runFlags: readonly Flag[] = [
  {
    name: 'target',
    value: 'NAME',
    group: target,
    repeatable: true,
    help: "start one: embedded (quorumbench's own node, the default), etcd, or etcd@PATH; etcd:3 is a cluster of three; several take turns",
  },
  {
    name: 'disk',
    value: 'NAME=DIR',
    group: target,
    repeatable: true,
    help: 'a folder on a disk to compare, for workloads that place data on several',
  },
  {
    name: 'endpoints',
    value: 'URL,…',
    group: target,
    repeatable: true,
    help: 'use a cluster that runs already; "local" finds that of this machine, "env" takes ETCDCTL_ENDPOINTS; once more, or beside --target, to compare two',
  },
  {
    name: 'cacert',
    value: 'FILE',
    group: cluster,
    help: "CA of the servers' certificates (PEM); default: the system's",
  },
  { name: 'cert', value: 'FILE', group: cluster, help: 'client certificate (PEM)' },
  { name: 'key', value: 'FILE', group: cluster, help: 'private key of the client certificate (PEM)' },
  {
    name: 'insecure-skip-tls-verify',
    value: null,
    group: cluster,
    help: 'accept any certificate of the servers',
  },
  { name: 'user', value: 'NAME[:PASSWORD]', group: cluster, help: 'etcd user; without a password bench asks for it' },
  { name: 'password-file', value: 'FILE', group: cluster, help: 'read the password of --user from this file' },
  {
    name: 'metrics-url',
    value: 'URL,…',
    group: target,
    repeatable: true,
    help: 'where members serve /metrics, if not on the client port, at a configured URL or on ports 2381 to 2383',
  },
  {
    name: 'prefix',
    value: 'KEY',
    group: target,
    help: 'put keys below this prefix, which must be empty; default /quorumbench/',
  },
  {
    name: 'max-bytes',
    value: 'SIZE',
    group: target,
    help: 'write no more than this, such as 500MB or 2GiB; rounds share it equally',
  },
  { name: 'duration', value: 'TIME', group: load, help: 'length of each phase but warm-ups, such as 30s or 2m' },
  { name: 'rate', value: 'PER-SECOND', group: load, help: 'requests per second of an open loop' },
  { name: 'clients', value: 'N', group: load, help: 'requests in flight at most' },
  { name: 'connections', value: 'N', group: load, help: 'TCP connections that the clients share' },
  { name: 'seed', value: 'N', group: load, help: 'the same seed sends the same requests at the same times' },
  {
    name: 'set',
    value: 'PATH=VALUE',
    group: load,
    repeatable: true,
    help: 'any field of the workload, such as values.size=4KiB',
  },
  {
    name: 'search',
    value: 'PARAMETER',
    group: load,
    help: 'find how much of a parameter is carried: --search nodes tries twice as many, until a threshold fails',
  },
  {
    name: 'transport',
    value: 'wire|grpc-js',
    group: load,
    help: "client library: wire (quorumbench's own, the default) or grpc-js",
  },
  {
    name: 'quick',
    value: null,
    group: load,
    help: 'a first answer in two minutes, for workloads that compare variants',
  },
  {
    name: 'rounds',
    value: 'N',
    group: results,
    help: 'repeat the load N times for each target or variant; several give an interval',
  },
  {
    name: 'fail-if-worse',
    value: 'SHARE',
    group: results,
    help: 'two targets take turns: end with 1 if the second one is surely worse by more than that, such as 10%, with 4 if that is not sure, else with 0',
  },
  { name: 'within', value: 'TIME', group: results, help: 'how long --fail-if-worse may take; default 10m' },
  {
    name: 'out',
    value: 'DIR',
    group: results,
    help: 'folder for results and for the data of started servers, so also the disk to test; default: results',
  },
  {
    name: 'name',
    value: 'TEXT',
    group: results,
    help: 'what reports call this run, such as before-upgrade; bench report A B uses it',
  },
  { name: 'json', value: null, group: results, help: 'print one summary object on stdout, and no progress' },
  junit,
  {
    name: 'metrics-listen',
    value: 'HOST:PORT',
    group: results,
    help: 'serve the figures of the running load to Prometheus at /metrics there, such as 127.0.0.1:9179',
  },
  {
    name: 'to',
    value: 'PATH',
    group: upgrade,
    repeatable: true,
    help: 'during the load each member gets this etcd in place of that of --target; several are steps',
  },
  {
    name: 'data',
    value: 'NAME=DIR',
    group: upgrade,
    repeatable: true,
    help: 'begin with a copy of this data directory, in a network namespace; once for each member',
  },
  { name: 'raft-snapshot', value: null, group: upgrade, help: 'each member writes a raft snapshot before each step' },
  {
    name: 'part',
    value: 'N/P',
    group: machines,
    help: 'send this part of the load, such as 3/8, together with the others; bench report - reads what they print',
  },
  { name: 'parts', value: 'P', group: machines, help: 'send all parts from here, to try it' },
  {
    name: 'manifest',
    value: null,
    group: machines,
    help: 'with --parts: print a Kubernetes Job with a pod for each part',
  },
  { name: 'image', value: 'NAME', group: machines, help: 'with --manifest: the image of bench; default: quorumbench' },
  {
    name: 'secret',
    value: 'NAME',
    group: machines,
    help: 'with --manifest: the Secret with ca.crt, client.crt and client.key; default: etcd-client',
  },
  {
    name: 'run-id',
    value: 'ID',
    group: machines,
    help: 'parts with the same one belong together; default: from the workload',
  },
];

export const explainFlags: readonly Flag[] = [
  { name: 'json', value: null, group: results, help: 'print the explanation as an object' },
];

export const reportFlags: readonly Flag[] = [
  {
    name: 'out',
    value: 'DIR',
    group: results,
    help: 'folder for a new result, of a load in parts (default: results) or of a comparison (default: beside the first run), or for the page of a folder of runs',
  },
  {
    name: 'fail-if-worse',
    value: 'SHARE',
    group: results,
    help: 'of two runs: end with 1 if the second one is surely worse by more than that, such as 10%, with 4 if that is not sure, else with 0',
  },
  { name: 'json', value: null, group: results, help: 'print the summary object on stdout' },
  junit,
  {
    name: 'openmetrics',
    value: null,
    group: results,
    help: 'print the figures as OpenMetrics text for promtool, and write no file',
  },
];

const connection = ['cacert', 'cert', 'key', 'insecure-skip-tls-verify', 'user', 'password-file', 'metrics-url'];
/** For one cluster. */
const connectionFlags: readonly Flag[] = [
  {
    name: 'endpoints',
    value: 'URL,…',
    group: target,
    help: 'use a cluster that runs already; "local" finds that of this machine, "env" takes ETCDCTL_ENDPOINTS',
  },
  ...runFlags.filter(({ name }) => connection.includes(name)),
];

const machine = 'This machine (without --endpoints)';

/** `etcd (local SSDs, 10 and 25 ms), …` */
const profileWords = Object.entries(profiles)
  .map(([name, { help, fsync, commit }]) => `${name} (${help}, ${fsync.ms} and ${commit.ms} ms)`)
  .join(', ');

export const checkFlags: readonly Flag[] = [
  {
    name: 'config',
    value: 'PATH',
    group: target,
    help: "look for settings that will hurt, in a file or a folder: etcd's own, a systemd unit, containers, Kubernetes; combines with --endpoints, --log and --backup",
  },
  {
    name: 'log',
    value: 'PATH',
    group: target,
    repeatable: true,
    help: "say what happened by etcd's logs: files, folders, or - for standard input; one --log for each; combines with --endpoints, --config and --backup",
  },
  {
    name: 'for',
    value: 's|m|l|xl',
    group: machine,
    help: 'the load that it shall carry: 150, 1,000, 8,000 or 15,000 puts per second; default s',
  },
  { name: 'nodes', value: 'N', group: machine, help: 'the same, by the number of Kubernetes nodes' },
  { name: 'dir', value: 'DIR', group: machine, help: 'a folder on the disk that etcd will use; default: this one' },
  { name: 'no-load', value: null, group: machine, help: 'test the disk with synced writes, and send no load after it' },
  {
    name: 'yes',
    value: null,
    group: machine,
    help: 'test the disk without asking, though an etcd runs here and is slower meanwhile; only --endpoints is without load',
  },
  { name: 'quick', value: null, group: machine, help: 'a first answer in 20 s instead of a minute' },
  { name: 'discovery-srv', value: 'DOMAIN', group: target, help: 'instead of --endpoints: those of its SRV records' },
  {
    name: 'insecure-discovery',
    value: 'false',
    group: target,
    help: 'with --discovery-srv: take only servers that have a certificate for that domain',
  },
  ...connectionFlags,
  {
    name: 'every',
    value: 'TIME',
    group: target,
    help: 'go on looking, such as every 30s, and say what changes, until Ctrl-C',
  },
  {
    name: 'metrics-listen',
    value: 'HOST:PORT',
    group: target,
    help: 'with --every: serve the findings to Prometheus at /metrics there',
  },
  {
    name: 'prometheus',
    value: 'URL',
    group: target,
    help: 'the one that scrapes the cluster: adds the worst hour of the last week, and when the quota will be full',
  },
  {
    name: 'hash',
    value: null,
    group: target,
    help: 'compare the data of the members even above 100 MiB: each reads its whole database',
  },
  {
    name: 'backup',
    value: 'PATH',
    group: target,
    repeatable: true,
    help: 'whether the newest snapshot in this file or folder is whole and new; with --endpoints also how far behind it is; of data directories, one --backup for each, whose data to start from',
  },
  {
    name: 'try',
    value: null,
    group: target,
    help: 'with --backup: restore it in TMPDIR, start the etcd in PATH or bench node, compare all keys, and remove it again',
  },
  {
    name: 'upgrade-to',
    value: 'VERSION',
    group: target,
    help: 'check what blocks an upgrade to this version, such as 3.6; needs --endpoints, --backup or --config',
  },
  {
    name: 'contents',
    value: 'TIME',
    valueOptional: true,
    group: target,
    help: 'say what fills the database: reads all keys, slowly, for a minute or TIME at most; or with --backup alone, the snapshot',
  },
  {
    name: 'traffic',
    value: 'TIME',
    valueOptional: true,
    group: target,
    help: 'say what writes so much, and on a member who its clients are: watches for 30 s or TIME; needs the right to read all keys',
  },
  {
    name: 'no-follow-up',
    value: null,
    group: target,
    help: 'do not sample keys, writes, leases or clients when the check finds a full quota or an overload',
  },
  {
    name: 'profile',
    value: 'NAME',
    group: results,
    help: `how slow disks may be, as the p99 of an fsync and of a commit: ${profileWords}`,
  },
  { name: 'html', value: 'FILE', group: results, help: 'write a report for others there too' },
  {
    name: 'show-keys',
    value: null,
    group: results,
    help: 'with --log: show keys and addresses in --html and --bundle too',
  },
  junit,
  {
    name: 'bundle',
    value: 'FILE',
    group: results,
    help: 'write an archive for a bug report there too, without keys, values and passwords; bench check FILE shows it again',
  },
  { name: 'all', value: null, group: results, help: 'show what passed too, and what could not be looked at' },
  { name: 'json', value: null, group: results, help: 'print the verdict and all findings as one object' },
];

const recording = 'Recording';

export const recordFlags: readonly Flag[] = [
  ...connectionFlags,
  { name: 'duration', value: 'TIME', group: recording, help: 'how long, such as 1h; default 10m, or until Ctrl-C' },
  {
    name: 'max-rate',
    value: 'SIZE',
    group: recording,
    help: 'above so many bytes a second it watches one second in several; default 10MB',
  },
  {
    name: 'prometheus',
    value: 'URL',
    group: recording,
    help: 'the one that scrapes the API servers of this cluster: adds what they read, by kind',
  },
  {
    name: 'show-keys',
    value: null,
    group: recording,
    help: 'name all prefixes in the comments, and not only the built-in kinds of Kubernetes',
  },
];

export const fixFlags: readonly Flag[] = [
  ...connectionFlags,
  {
    name: 'yes',
    value: null,
    group: 'Procedure',
    help: 'change the cluster without asking; without it the plan is shown',
  },
  {
    name: 'confirm',
    value: 'WHAT,…',
    group: 'Procedure',
    help: 'vouch for what bench cannot check, which --yes never does: disk-space, copy (the data has been copied) or data-loss',
  },
  {
    name: 'peer-urls',
    value: 'URL,…',
    group: 'Procedure',
    help: 'for replace: the peer URLs of a member that is removed already',
  },
  {
    name: 'initial-cluster',
    value: 'NAME=URL,…',
    group: 'Procedure',
    help: 'for restore: all members with their peer URLs, if the snapshot does not know them',
  },
  {
    name: 'to',
    value: 'VERSION',
    group: 'Procedure',
    help: 'for upgrade: the version of etcd, such as 3.6.14, or 3.6 for any of these',
  },
  {
    name: 'wait',
    value: 'TIME',
    group: 'Procedure',
    help: 'for upgrade: how long a member may be away before the way back is shown; for bring-back: how long to wait for a restart; default 10m',
  },
  { name: 'from', value: 'SNAPSHOT', group: 'Procedure', help: 'for bring-back: the snapshot that has the keys' },
  {
    name: 'rev',
    value: 'N',
    group: 'Procedure',
    help: 'for bring-back: the revision that has them, of the cluster or of --from',
  },
  {
    name: 'restarted',
    value: null,
    group: 'Procedure',
    help: "for bring-back: Kubernetes' controller manager has restarted since the deletion",
  },
  { name: 'json', value: null, group: 'Procedure', help: 'for bring-back: print every key in one object' },
];

const members = 'Members';

export const clusterFlags: readonly Flag[] = [
  { name: 'members', value: 'N', group: members, help: 'how many, up to 9; default 3' },
  {
    name: 'etcd',
    value: 'PATH',
    valueOptional: true,
    group: members,
    help: "start a real etcd: the one in PATH, or this one; default: quorumbench's own node",
  },
  {
    name: 'from',
    value: 'FILE',
    group: members,
    help: 'begin with the keys of this backup, which "etcdctl snapshot save" has written',
  },
  {
    name: 'tls',
    value: null,
    group: members,
    help: 'make a CA and certificates; without one of them nobody gets in',
  },
  {
    name: 'dir',
    value: 'DIR',
    group: members,
    help: 'keep data and logs there, and go on with them next time; default: a temporary folder, which is removed',
  },
  {
    name: 'port',
    value: 'N',
    group: members,
    help: 'of the first member, the others follow, and peers talk ten above; default 23791',
  },
];
