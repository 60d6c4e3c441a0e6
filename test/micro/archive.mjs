// `npm run bench:archive [-- MEGABYTES ENTRIES]`: how long `bench check` takes on a large must-gather, compared with `tar -tzf`,
// and its peak RSS. The targets are a ratio of at most 1.5 and 300 MB, with 2,000 MB unpacked. Run it on an idle machine.
import { spawnSync } from 'node:child_process';
import { createWriteStream, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import { createGzip } from 'node:zlib';
import { Header } from 'tar/header';

const [megabytes = 2_000, entries = 20_000] = process.argv.slice(2).map(Number);
const rounds = 3;
const main = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));
const root = 'must-gather.local.5123/quay-io-openshift-release-dev-sha256-4f1c';
const startMs = Date.UTC(2026, 0, 5);
/** Loaded into the measured process: writes its peak RSS in KiB to file descriptor 3. */
const reportRss = `data:text/javascript,import { writeSync } from 'node:fs';
  process.on('exit', () => writeSync(3, process.resourceUsage().maxRSS + ' '));`;

let seed = 1;
const random = (below) => (seed = (seed * 48_271) % 2_147_483_647) % below;
const hex = () => random(2 ** 31).toString(16);
const instant = (line) => new Date(startMs + line * 250).toISOString();
const linesOf = (count, line) => Buffer.from(Array.from({ length: count }, (_, i) => `${line(i)}\n`).join(''));

function operatorLine(i) {
  const pod = `openshift-monitoring/prometheus-k8s-${random(40)}`;
  const messages = [
    `httplog.go:132] "HTTP" verb="GET" URI="/api/v1/pods/${pod}" latency="${random(900)}ms" audit-ID="${hex()}-${hex()}" resp=200`,
    `reflector.go:351] Caches populated for *v1.ConfigMap from k8s.io/client-go/informers/factory.go:${random(160)}`,
    `controller.go:218] "Finished syncing" key="${pod}" resourceVersion=${81_000_000 + i} duration="${random(5_000)}us"`,
  ];
  return `${instant(i)} I0105 ${instant(i).slice(11, 23)}       1 ${messages[random(messages.length)]}`;
}

function etcdLine(i) {
  const fields = { level: 'info', ts: instant(i), caller: 'mvcc/index.go:214', msg: 'compact tree index', revision: i };
  return `${instant(i)} ${JSON.stringify(fields)}`;
}

function* etcdFiles() {
  const members = [1, 2, 3].map((ID) => ({
    ID,
    name: `master-${ID}`,
    peerURLs: [`https://192.0.2.${ID}:2380`],
    clientURLs: [`https://192.0.2.${ID}:2379`],
  }));
  const header = (id) => ({ cluster_id: 7, member_id: id, revision: 9_000, raft_term: 4 });
  const status = { version: '3.5.21', dbSize: 1e8, dbSizeInUse: 9e7, leader: 1, raftIndex: 9_500, raftTerm: 4 };
  const outputs = {
    member_list: { header: header(1), members },
    endpoint_status: members.map((m) => ({ Endpoint: m.clientURLs[0], Status: { header: header(m.ID), ...status } })),
    endpoint_health: members.map((m) => ({ endpoint: m.clientURLs[0], health: true, took: '9.1ms' })),
    alarm_list: {},
  };
  for (const [name, output] of Object.entries(outputs))
    yield [`etcd_info/${name}.json`, Buffer.from(JSON.stringify(output))];
  for (const { name } of members)
    yield [`namespaces/openshift-etcd/pods/etcd-${name}/etcd/etcd/logs/current.log`, linesOf(3_000, etcdLine)];
}

/** One file in twenty is a large log, and those make up most of the bytes. */
function* otherFiles() {
  const text = linesOf(50_000, operatorLine);
  const meanBytes = (megabytes * 1e6) / entries;
  for (let i = 0; i < entries; i++) {
    const isLarge = i % 20 === 0;
    const bytes = Math.min(text.length - 1, Math.round(meanBytes * (isLarge ? 18.1 : 0.1) * (0.5 + random(100) / 100)));
    const from = random(text.length - bytes);
    const pod = `namespaces/openshift-app-${Math.floor(i / 300)}/pods/operator-${hex()}`;
    yield [`${pod}/operator/operator/logs/${isLarge ? 'current' : 'previous'}.log`, text.subarray(from, from + bytes)];
  }
}

function* tarBlocks() {
  for (const files of [otherFiles(), etcdFiles()])
    for (const [name, content] of files) {
      const path = `${root}/${name}`;
      const header = new Header({ path, type: 'File', mode: 0o644, size: content.length, mtime: new Date(startMs) });
      header.encode();
      yield Buffer.concat([header.block, content, Buffer.alloc(-content.length & 511)]);
    }
  yield Buffer.alloc(1_024);
}

/** Exit codes 1 and 4 of `bench check` are diagnoses, not errors. */
function timed(command, args, exitCodes) {
  const start = performance.now();
  const { status, output } = spawnSync(command, args, {
    stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
    encoding: 'utf8',
  });
  if (!exitCodes.includes(status)) throw new Error(`${command} exited with ${status}: ${output?.[2]}`);
  return {
    seconds: (performance.now() - start) / 1e3,
    rssMb: Math.max(...output[3].split(' ').map(Number)) * 1.024e-3,
  };
}

const directory = mkdtempSync(join(tmpdir(), 'bench-archive-'));
try {
  const archive = join(directory, 'must-gather.tar.gz');
  await pipeline(tarBlocks(), createGzip(), createWriteStream(archive));
  console.log(`${megabytes} MB in ${entries} entries, ${(statSync(archive).size / 1e6).toFixed(0)} MB compressed`);
  for (let round = 0; round < rounds; round++) {
    const tar = timed('tar', ['-tzf', archive], [0]);
    const check = timed(process.execPath, ['--import', reportRss, main, 'check', archive], [0, 1, 4]);
    console.log(
      `tar -tzf ${tar.seconds.toFixed(2)} s, bench check ${check.seconds.toFixed(2)} s, ` +
        `ratio ${(check.seconds / tar.seconds).toFixed(2)}, peak RSS ${check.rssMb.toFixed(0)} MB`,
    );
  }
} finally {
  rmSync(directory, { recursive: true });
}
