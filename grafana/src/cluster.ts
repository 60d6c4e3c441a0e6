/** The dashboard "etcd cluster": from "is it healthy" down to the details by member. */
import type { Dashboard } from '@grafana/grafana-foundation-sdk/dashboard';
import { dashboard, type Row } from './dashboard.ts';
import { above, figure, lines, states, table, type Words } from './panels.ts';
import {
  byMethod,
  commit,
  commitLimits,
  cpu,
  fsync,
  fsyncLimits,
  memory,
  pending,
  perSecond,
  quantile,
  server,
  unary,
} from './queries.ts';

const quotaUsed = `max by (instance) (etcd_mvcc_db_total_size_in_bytes{${server}} / (etcd_server_quota_backend_bytes{${server}} > 0))`;
/** Against what was committed a minute ago: members are not scraped at the same moment. */
const behind = `clamp_min(scalar(max(etcd_server_proposals_committed_total{${server}} offset 1m)) - max by (instance) (etcd_server_proposals_applied_total{${server}}), 0) >= 0`;
const failed = `${unary},grpc_code!="OK"`;
const roundTrip = `max by (instance) (rate(etcd_network_peer_round_trip_time_seconds_sum{${server}}[5m]) / rate(etcd_network_peer_round_trip_time_seconds_count{${server}}[5m]))`;

const diskColors = above(fsyncLimits.ms / 1e3, fsyncLimits.alertMs / 1e3);
const commitColors = above(commitLimits.ms / 1e3, commitLimits.alertMs / 1e3);
const spaceColors = above(0.8, 0.95);
const roles: Words = { 0: { text: 'follower', color: 'text' }, 1: { text: 'leader', color: 'blue' } };
const leads = `max by (instance) (etcd_server_is_leader{${server}})`;
const singleMember = 'Only clusters of several members have this';

const health: Row = {
  panels: [
    figure({
      title: 'Members to spare',
      help: 'How many more members may fail before the cluster stops taking writes. At 0 in a cluster of several members, start the missing one now. Below 0 there is no quorum.',
      unit: 'short',
      expr: `sum(up{${server}}) - floor(count(up{${server}}) / 2) - 1`,
      colors: [
        { color: 'red', value: null },
        { color: 'yellow', value: 0 },
        { color: 'green', value: 1 },
      ],
    }),
    figure({
      title: 'Leader',
      help: 'All writes go through this member. Without a leader none succeed: check that members reach each other on the peer port.',
      unit: 'short',
      expr: `${leads} == 1`,
      name: '{{instance}}',
      whenEmpty: 'No leader',
    }),
    figure({
      title: 'Quota used',
      help: 'Share of --quota-backend-bytes that the largest database fills. At 100 % every write is rejected. Run "bench fix space", which checks what can be reclaimed.',
      unit: 'percentunit',
      expr: `max(${quotaUsed})`,
      colors: spaceColors,
      whenEmpty: 'No quota',
    }),
    figure({
      title: 'WAL fsync p99',
      help: `Of the slowest member. Every write waits for an fsync. Above ${fsyncLimits.ms} ms the disk is too slow or shared: move the WAL to a dedicated SSD, as "bench explain slow-disk" describes.`,
      unit: 's',
      expr: `max(${fsync})`,
      colors: diskColors,
      whenEmpty: 'No writes',
    }),
    figure({
      title: 'Requests per second',
      help: 'Of all members, without watches. A sudden drop to 0 means that clients do not reach the cluster.',
      unit: 'reqps',
      expr: `sum(${perSecond('grpc_server_handled_total', unary)})`,
    }),
    figure({
      title: 'Failed requests',
      help: 'Share of requests that end with an error. "Failed requests by code" below says with which.',
      unit: 'percentunit',
      expr: `sum(${perSecond('grpc_server_handled_total', failed)}) / (sum(${perSecond('grpc_server_handled_total', unary)}) > 0)`,
      colors: above(0.01, 0.05),
      whenEmpty: 'No requests',
    }),
    table({
      title: 'Members',
      help: 'One line per member. Compare them: one that differs from the others is where to look first.',
      height: 6,
      columns: {
        State: {
          expr: `max by (instance) (up{${server}})`,
          unit: 'short',
          words: { 0: { text: 'down', color: 'red' }, 1: { text: 'up', color: 'green' } },
        },
        Role: { expr: leads, unit: 'short', words: roles },
        Version: {
          expr: `max by (instance, server_version) (etcd_server_version{${server}})`,
          unit: 'short',
          label: 'server_version',
        },
        'Quota used': { expr: quotaUsed, unit: 'percentunit', colors: spaceColors },
        'WAL fsync p99': { expr: fsync, unit: 's', colors: diskColors },
        'Backend commit p99': { expr: commit, unit: 's', colors: commitColors },
        'Entries behind': { expr: behind, unit: 'short', colors: above(1, 1000) },
        CPU: { expr: cpu, unit: 'percentunit' },
        Memory: { expr: memory, unit: 'bytes' },
      },
    }),
  ],
};

const found = (status: string): string => `bench_check_status{cluster="$cluster",status="${status}"}`;

const findings: Row = {
  title: 'What bench check --every finds',
  panels: [
    states({
      title: 'Causes',
      help: 'Why something is wrong, and at which member. Begin here: the rest ends with it. "bench check --endpoints URL" has the command that helps.',
      expr: 'max by (cause, member) (bench_check_cause{cluster="$cluster"})',
      name: '{{cause}} {{member}}',
      words: { 1: { text: 'wrong', color: 'red' } },
      whenEmpty: 'Nothing is wrong, or bench check does not run',
      width: 9,
    }),
    states({
      title: 'Checks that do not pass',
      help: 'Yellow will be a problem, red is one. docs/check.md says what each check looks for.',
      expr: `max by (check, member) (${found('warn')} or 2 * ${found('fail')}) > 0`,
      name: '{{check}} {{member}}',
      words: { 1: { text: 'warns', color: 'yellow' }, 2: { text: 'fails', color: 'red' } },
      whenEmpty: 'All checks pass, or bench check does not run',
      width: 9,
    }),
    lines({
      title: 'Time since the last answer',
      help: 'Of any member to bench check. It should stay below the time of --every. If it grows, the cluster or the network to it is down.',
      unit: 's',
      lines: { 'last answer': 'time() - max(bench_check_last_success_timestamp_seconds{cluster="$cluster"})' },
      colors: above(60, 300),
      whenEmpty: 'bench check does not run: see grafana/README.md',
    }),
  ],
};

const clients: Row = {
  title: 'What clients see',
  panels: [
    lines({
      title: 'Requests by method',
      help: 'What the cluster is asked to do. A jump explains most changes further down.',
      unit: 'reqps',
      lines: { '{{grpc_method}}': byMethod },
    }),
    lines({
      title: 'Failed requests by code',
      help: 'Unavailable: no leader, or a time-out. ResourceExhausted: the quota is full, or too many requests wait. InvalidArgument and NotFound are mistakes of a client.',
      unit: 'reqps',
      lines: {
        '{{grpc_method}} {{grpc_code}}': `sum by (grpc_method, grpc_code) (${perSecond('grpc_server_handled_total', failed)}) > 0`,
      },
      whenEmpty: 'No request failed',
    }),
    lines({
      title: 'Request time p99 by type',
      help: 'From the arrival of a request to its answer. If writes are slow, look at the disk; if reads are slow too, look at the CPU.',
      unit: 's',
      lines: { '{{type}}': quantile(0.99, 'etcd_server_request_duration_seconds', ['type']) },
      whenEmpty: 'etcd reports this from 3.7 on',
    }),
    lines({
      title: 'Client traffic',
      help: 'Bytes of requests and answers. Large answers to range requests are a common reason for a full CPU: use limits and pages.',
      unit: 'Bps',
      lines: {
        received: `sum(${perSecond('etcd_network_client_grpc_received_bytes_total')})`,
        sent: `sum(${perSecond('etcd_network_client_grpc_sent_bytes_total')})`,
      },
    }),
  ],
};

const disk: Row = {
  title: 'Disk and space',
  panels: [
    lines({
      title: 'WAL fsync p99',
      help: `Every write waits for an fsync. Above ${fsyncLimits.ms} ms (yellow) heartbeats come late as well. Move the WAL to a dedicated SSD, as "bench explain slow-disk" describes.`,
      unit: 's',
      lines: { '{{instance}}': fsync },
      colors: diskColors,
    }),
    lines({
      title: 'Backend commit p99',
      help: `Reads and writes wait while the backend commits. Above ${commitLimits.ms} ms (yellow) something else uses the disk, or it is too slow.`,
      unit: 's',
      lines: { '{{instance}}': commit },
      colors: commitColors,
    }),
    lines({
      title: 'Quota used',
      help: 'At 100 % every write is rejected. Run "bench fix space", which checks what can be reclaimed. If live keys fill the quota, delete some or raise it.',
      unit: 'percentunit',
      lines: { '{{instance}}': quotaUsed },
      colors: spaceColors,
      max: 1,
      whenEmpty: 'The quota is disabled',
    }),
    lines({
      title: 'Largest database',
      help: 'The file never shrinks by itself. If much less is in use, run "bench fix defrag" to reclaim the space.',
      unit: 'bytes',
      lines: {
        file: `max(etcd_mvcc_db_total_size_in_bytes{${server}})`,
        'in use': `max(etcd_mvcc_db_total_size_in_use_in_bytes{${server}})`,
      },
    }),
  ],
};

const consensus: Row = {
  title: 'Agreement between members',
  panels: [
    states({
      title: 'Who leads',
      help: 'All writes go through the leader. A leader that changes while nobody restarts a member is too slow for its heartbeats, or cut off.',
      expr: leads,
      name: '{{instance}}',
      words: roles,
    }),
    lines({
      title: 'Leader changes in the last hour',
      help: 'Each one stops writes for about a second. More than three mean late heartbeats: look at WAL fsync, CPU and round trip time.',
      unit: 'short',
      lines: { changes: `round(max(increase(etcd_server_leader_changes_seen_total{${server}}[1h])))` },
    }),
    lines({
      title: 'Proposals that wait',
      help: 'Writes that are not committed yet. A number that keeps growing means that the disk or the other members do not keep up.',
      unit: 'short',
      lines: { '{{instance}}': pending },
    }),
    lines({
      title: 'Log entries behind',
      help: 'What was committed a minute ago and is not applied on this member. It should be 0, but for a member that was just started.',
      unit: 'short',
      lines: { '{{instance}}': behind },
    }),
    lines({
      title: 'Round trip to the farthest member',
      help: 'Mean of the last 5 minutes. Every write waits for a round trip to most members. Above half of --heartbeat-interval, raise that and --election-timeout.',
      unit: 's',
      lines: { '{{instance}}': roundTrip },
      colors: above(0.05, 0.1),
      whenEmpty: singleMember,
    }),
    lines({
      title: 'Connected members',
      help: 'To how many others each member has a connection. One less than there are members is right; a drop is a member that is down or cut off.',
      unit: 'short',
      lines: { '{{instance}}': `sum by (instance) (etcd_network_active_peers{${server}} > bool 0)` },
      whenEmpty: singleMember,
    }),
    lines({
      title: 'Traffic between members',
      help: 'Bytes that each member sends. The leader sends every write to all others; a peak without writes is a snapshot for a member that was far behind.',
      unit: 'Bps',
      lines: { '{{instance}}': `sum by (instance) (${perSecond('etcd_network_peer_sent_bytes_total')})` },
      whenEmpty: singleMember,
    }),
    lines({
      title: 'Signs of overload',
      help: 'All of them should be 0. Late heartbeats: slow disk or full CPU of the leader. Slow applies: too large requests, or a slow disk. Failed proposals: no leader.',
      unit: 'cps',
      lines: {
        'late heartbeats': `sum(${perSecond('etcd_server_heartbeat_send_failures_total')})`,
        'slow applies': `sum(${perSecond('etcd_server_slow_apply_total')})`,
        'failed proposals': `sum(${perSecond('etcd_server_proposals_failed_total')})`,
      },
    }),
  ],
};

const processes: Row = {
  title: 'Watches and processes',
  panels: [
    lines({
      title: 'Watchers',
      help: 'Slow ones have not caught up: their clients read too slowly or watch too much, and act on old data.',
      unit: 'short',
      lines: {
        all: `sum(etcd_debugging_mvcc_watcher_total{${server}})`,
        slow: `sum(etcd_debugging_mvcc_slow_watcher_total{${server}})`,
      },
      whenEmpty: 'This server has no watch API',
    }),
    lines({
      title: 'CPU',
      help: '100 % is one core. When it reaches what the machine has, everything is slow: spread clients over all members, or get more cores.',
      unit: 'percentunit',
      lines: { '{{instance}}': cpu },
    }),
    lines({
      title: 'Memory',
      help: 'It grows with the database and the number of watchers. Near the limit of the machine or container the member is killed.',
      unit: 'bytes',
      lines: { '{{instance}}': memory },
    }),
    lines({
      title: 'Open files',
      help: 'Share of the limit; each connection takes one. At 100 % no client can connect: find who opens so many, or raise the limit (ulimit -n).',
      unit: 'percentunit',
      lines: {
        '{{instance}}': `max by (instance) (process_open_fds{${server}} / process_max_fds{${server}})`,
      },
      colors: spaceColors,
    }),
  ],
};

export const cluster = (): Dashboard =>
  dashboard({
    uid: 'quorumbench-cluster',
    title: 'etcd cluster',
    help: 'Is it healthy, who leads, how much room is left, how slow is the disk, what do clients see; then each member. For etcd 3.4 and later, and bench node.',
    from: 'now-1h',
    refresh: '30s',
    rows: [health, findings, clients, disk, consensus, processes],
  });
