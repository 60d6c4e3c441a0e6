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
const singleMember = 'No data for a single-member cluster';

const health: Row = {
  panels: [
    figure({
      title: 'Failure tolerance',
      help: 'How many more members can fail before the cluster loses quorum. If a multi-member cluster shows 0, restart any member that is down now. A negative value means that quorum is lost.',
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
      help: 'The current leader. Without a leader, all writes fail: check that the members can reach each other on the peer port.',
      unit: 'short',
      expr: `${leads} == 1`,
      name: '{{instance}}',
      whenEmpty: 'No leader',
    }),
    figure({
      title: 'Quota used',
      help: 'Size of the largest database as a percentage of --quota-backend-bytes. At 100%, etcd rejects writes. Run "bench fix space" to see how much space can be reclaimed.',
      unit: 'percentunit',
      expr: `max(${quotaUsed})`,
      colors: spaceColors,
      whenEmpty: 'No quota',
    }),
    figure({
      title: 'WAL fsync p99',
      help: `WAL fsync latency on the slowest member. Every write waits for an fsync. Above ${fsyncLimits.ms} ms, the disk is too slow or is shared: move the WAL to a dedicated SSD (see "bench explain slow-disk").`,
      unit: 's',
      expr: `max(${fsync})`,
      colors: diskColors,
      whenEmpty: 'No writes',
    }),
    figure({
      title: 'Requests per second',
      help: 'Total request rate of all members, excluding watches and other streams. A sudden drop to 0 means that clients cannot reach the cluster.',
      unit: 'reqps',
      expr: `sum(${perSecond('grpc_server_handled_total', unary)})`,
    }),
    figure({
      title: 'Error rate',
      help: 'Percentage of requests that return an error. The "Failed requests by code" panel shows which errors.',
      unit: 'percentunit',
      expr: `sum(${perSecond('grpc_server_handled_total', failed)}) / (sum(${perSecond('grpc_server_handled_total', unary)}) > 0)`,
      colors: above(0.01, 0.05),
      whenEmpty: 'No requests',
    }),
    table({
      title: 'Members',
      help: 'One row per member. Investigate any member that differs from the others first.',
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
  title: 'Findings of bench check --every',
  panels: [
    states({
      title: 'Root causes',
      help: 'Root causes that bench check diagnosed, by member. Fix these first, because other findings are often their symptoms. Run "bench check --endpoints URL" to see the fix.',
      expr: 'max by (cause, member) (bench_check_cause{cluster="$cluster"})',
      name: '{{cause}} {{member}}',
      words: { 1: { text: 'active', color: 'red' } },
      whenEmpty: 'No problems found, or bench check is not running',
      width: 9,
    }),
    states({
      title: 'Warnings and failed checks',
      help: 'Yellow is a warning and red is a failure. docs/checks.md describes each check.',
      expr: `max by (check, member) (${found('warn')} or 2 * ${found('fail')}) > 0`,
      name: '{{check}} {{member}}',
      words: { 1: { text: 'warning', color: 'yellow' }, 2: { text: 'failed', color: 'red' } },
      whenEmpty: 'All checks pass, or bench check is not running',
      width: 9,
    }),
    lines({
      title: 'Time since last response',
      help: 'Time since any member last responded to bench check. The value should stay below the --every interval. If it keeps growing, the cluster is down or unreachable.',
      unit: 's',
      lines: { 'last response': 'time() - max(bench_check_last_success_timestamp_seconds{cluster="$cluster"})' },
      colors: above(60, 300),
      whenEmpty: 'bench check is not running: see docs/monitor.md',
    }),
  ],
};

const clients: Row = {
  title: 'Client requests',
  panels: [
    lines({
      title: 'Requests by method',
      help: 'Request rate by gRPC method. A jump in load often explains changes in the panels below.',
      unit: 'reqps',
      lines: { '{{grpc_method}}': byMethod },
    }),
    lines({
      title: 'Failed requests by code',
      help: 'Unavailable means no leader or a timeout. ResourceExhausted means that the quota is full or too many requests are queued. InvalidArgument and NotFound are client errors.',
      unit: 'reqps',
      lines: {
        '{{grpc_method}} {{grpc_code}}': `sum by (grpc_method, grpc_code) (${perSecond('grpc_server_handled_total', failed)}) > 0`,
      },
      whenEmpty: 'No failed requests',
    }),
    lines({
      title: 'Request latency p99 by type',
      help: 'Server-side time from receiving a request to responding. If only writes are slow, check the disk. If reads are also slow, check the CPU.',
      unit: 's',
      lines: { '{{type}}': quantile(0.99, 'etcd_server_request_duration_seconds', ['type']) },
      whenEmpty: 'Requires etcd 3.7 or later',
    }),
    lines({
      title: 'Client traffic',
      help: 'Bytes received from and sent to clients. Large range responses are a common cause of CPU saturation: paginate them with a limit.',
      unit: 'Bps',
      lines: {
        received: `sum(${perSecond('etcd_network_client_grpc_received_bytes_total')})`,
        sent: `sum(${perSecond('etcd_network_client_grpc_sent_bytes_total')})`,
      },
    }),
  ],
};

const disk: Row = {
  title: 'Disk and quota',
  panels: [
    lines({
      title: 'WAL fsync p99',
      help: `Every write waits for a WAL fsync. Above ${fsyncLimits.ms} ms (yellow), slow fsyncs can also delay heartbeats. Move the WAL to a dedicated SSD (see "bench explain slow-disk").`,
      unit: 's',
      lines: { '{{instance}}': fsync },
      colors: diskColors,
    }),
    lines({
      title: 'Backend commit p99',
      help: `Reads and writes wait while the backend commits. Above ${commitLimits.ms} ms (yellow), the disk is too slow or another process is using it.`,
      unit: 's',
      lines: { '{{instance}}': commit },
      colors: commitColors,
    }),
    lines({
      title: 'Quota used',
      help: 'At 100%, etcd rejects writes. Run "bench fix space" to see how much space can be reclaimed. If live keys fill the quota, delete keys or raise --quota-backend-bytes.',
      unit: 'percentunit',
      lines: { '{{instance}}': quotaUsed },
      colors: spaceColors,
      max: 1,
      whenEmpty: 'The quota is disabled',
    }),
    lines({
      title: 'Largest database',
      help: 'The database file shrinks only when it is defragmented. If the size in use is far below the file size, run "bench fix defrag" to reclaim the space.',
      unit: 'bytes',
      lines: {
        'file size': `max(etcd_mvcc_db_total_size_in_bytes{${server}})`,
        'in use': `max(etcd_mvcc_db_total_size_in_use_in_bytes{${server}})`,
      },
    }),
  ],
};

const consensus: Row = {
  title: 'Raft and peer network',
  panels: [
    states({
      title: 'Leader history',
      help: 'The role of each member over time. If the leader changes without a restart, the old leader was partitioned or sent its heartbeats late.',
      expr: leads,
      name: '{{instance}}',
      words: roles,
    }),
    lines({
      title: 'Leader changes in the last hour',
      help: 'Each leader election blocks writes for about a second. More than three per hour suggest late heartbeats: check WAL fsync latency, CPU usage and peer round-trip time.',
      unit: 'short',
      lines: { changes: `round(max(increase(etcd_server_leader_changes_seen_total{${server}}[1h])))` },
    }),
    lines({
      title: 'Pending proposals',
      help: 'Writes that are not yet committed. If the number keeps growing, the disk or the followers cannot keep up.',
      unit: 'short',
      lines: { '{{instance}}': pending },
    }),
    lines({
      title: 'Raft entries behind',
      help: 'Entries that the cluster committed at least a minute ago and that this member has not applied. The value should be 0, except just after a member starts.',
      unit: 'short',
      lines: { '{{instance}}': behind },
    }),
    lines({
      title: 'Round-trip time to the slowest peer',
      help: 'Mean over the last 5 minutes. Every write waits for a round trip to a quorum of members. If the round-trip time exceeds half of --heartbeat-interval, raise both --heartbeat-interval and --election-timeout.',
      unit: 's',
      lines: { '{{instance}}': roundTrip },
      colors: above(0.05, 0.1),
      whenEmpty: singleMember,
    }),
    lines({
      title: 'Connected peers',
      help: 'Number of peers that each member is connected to. The value should be the cluster size minus one. A drop means that a member is down or partitioned.',
      unit: 'short',
      lines: { '{{instance}}': `sum by (instance) (etcd_network_active_peers{${server}} > bool 0)` },
      whenEmpty: singleMember,
    }),
    lines({
      title: 'Peer traffic',
      help: 'Bytes that each member sends to its peers. The leader replicates every write to all followers. A spike without writes is usually a snapshot sent to a lagging member.',
      unit: 'Bps',
      lines: { '{{instance}}': `sum by (instance) (${perSecond('etcd_network_peer_sent_bytes_total')})` },
      whenEmpty: singleMember,
    }),
    lines({
      title: 'Overload indicators',
      help: 'All three rates should be 0. Late heartbeats point to a slow disk or CPU saturation on the leader. Slow applies point to large requests or a slow disk. Failed proposals usually mean that there is no leader.',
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
  title: 'Watchers and process resources',
  panels: [
    lines({
      title: 'Watchers',
      help: 'A slow watcher has fallen behind, so its client acts on stale data. The client reads too slowly or watches too many keys.',
      unit: 'short',
      lines: {
        all: `sum(etcd_debugging_mvcc_watcher_total{${server}})`,
        slow: `sum(etcd_debugging_mvcc_slow_watcher_total{${server}})`,
      },
      whenEmpty: 'This server has no watch API',
    }),
    lines({
      title: 'CPU',
      help: '100% is one core. When a member uses all cores of its host, all requests slow down. Spread clients across the members, or add cores.',
      unit: 'percentunit',
      lines: { '{{instance}}': cpu },
    }),
    lines({
      title: 'Memory',
      help: 'Resident memory grows with the database size and the number of watchers. A member that reaches the memory limit of its host or container is OOM-killed.',
      unit: 'bytes',
      lines: { '{{instance}}': memory },
    }),
    lines({
      title: 'File descriptors used',
      help: 'Open file descriptors as a percentage of the limit. Each connection uses one. At 100%, new clients cannot connect: find the client that opens too many connections, or raise the limit (ulimit -n).',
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
    help: 'Health, leadership, quota usage, disk latency and client requests, for the cluster and for each member. Works with etcd 3.4 and later, and with bench node.',
    from: 'now-1h',
    refresh: '30s',
    rows: [health, findings, clients, disk, consensus, processes],
  });
