/** The import rules of ARCHITECTURE.md. Each rule says why; all look through intermediaries where that is what matters. */
const under = (name) => `^src/${name}/`;
const only = (name, from, allowed, comment) => ({
  name,
  severity: 'error',
  comment,
  from: { path: from },
  to: { path: '^src/', pathNot: [from, ...allowed] },
});

/** The folders of a part from the lowest to the highest: each may import from those before it. */
const inOrder = (name, ...folders) =>
  folders.slice(0, -1).map((folder, i) => ({
    name: `${name}-${folder}-imports-down`,
    severity: 'error',
    comment: `In ${name} imports point one way: ${folders.join(' <- ')}.`,
    from: { path: under(`${name}/${folder}`) },
    to: { path: `^src/${name}/(${folders.slice(i + 1).join('|')})/` },
  }));

const checkFolders = `
  diagnosis run cause decision compare verdicts machine directories config view repairs advice log rules backup period assess upgrade evidence
`.match(/\S+/g);

export default {
  forbidden: [
    ...inOrder(
      'bench',
      'workload',
      'plan',
      'measure',
      'result',
      'load',
      'guards',
      'parts',
      'record',
      'targets',
      'experiment',
      'remote',
    ),
    ...inOrder('checks', ...checkFolders),
    {
      name: 'check-types-stand-low',
      severity: 'error',
      comment:
        'The files at the top of checks are what its folders share. They may name types of those, and run none of their code.',
      from: { path: '^src/checks/[^/]+$' },
      to: { path: '^src/checks/[^/]+/', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'engine-is-generic',
      severity: 'error',
      comment: 'The diagnosis sees observations and the catalogue, and no evidence of any kind.',
      from: { path: under('checks/diagnosis') },
      to: { path: '^src/(collect|logs|config|metrics|bench|client|api|flags)/' },
    },
    ...inOrder('config', 'text', 'start', 'formats'),
    {
      name: 'readers-return-data',
      severity: 'error',
      comment:
        'A reader says what stands in a file. The stages after it, which formats/index.ts puts in order, judge that.',
      from: { path: under('config/(text|formats)'), pathNot: '/formats/index\\.ts$' },
      to: { path: under('config/start') },
    },
    ...inOrder('node', 'raft', 'state', 'config', 'logging', 'rpc', 'loop', 'duties', 'http', 'peer', 'start'),
    {
      name: 'no-cycles',
      severity: 'error',
      comment: 'A cycle is one file in two parts.',
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: ['type-only'] } },
    },
    only('base-stands-alone', under('base'), [], 'base holds tools without domain words.'),
    only(
      'flags-stand-low',
      under('flags'),
      [under('base')],
      "etcd's flags, for the server and for those that set or judge them.",
    ),
    only(
      'config-parses',
      under('config'),
      ['base', 'troubles', 'flags'].map(under),
      'It finds what starts an etcd in a file. Judging that is for the checks.',
    ),
    only('wire-knows-no-etcd', under('wire'), [under('base')], 'HTTP/2 and gRPC framing serve any service.'),
    only('api-is-codecs', under('api'), [under('base')], 'Bytes to objects and back, nothing else.'),
    only(
      'bolt-stands-low',
      under('bolt'),
      [under('base')],
      "The format of etcd's database, for those that read and write it.",
    ),
    only(
      'wal-stands-low',
      under('wal'),
      ['base', 'bolt'].map(under),
      "The formats of etcd's log and of raft's records, for the server and for a restore.",
    ),
    only(
      'troubles-stand-low',
      under('troubles'),
      [under('base')],
      'What can be wrong, and the words for it, serve whoever finds it.',
    ),
    only(
      'logs-stand-low',
      under('logs'),
      ['base', 'troubles'].map(under),
      'What etcd writes is read for checks and for started servers.',
    ),
    only('archive-knows-no-etcd', under('archive'), [under('base')], 'It streams the files of any container.'),
    only(
      'outputs-parse',
      under('outputs'),
      ['base', 'troubles', 'logs', 'metrics'].map(under),
      'It turns the output of other programs into plain data, without I/O.',
    ),
    only('metrics-stands-low', under('metrics'), [under('base')], 'Both the node and the bench count and scrape.'),
    only('client-arrows', under('client'), ['base', 'wire', 'api'].map(under), 'The client is below all that uses it.'),
    only(
      'collect-reads',
      under('collect'),
      [
        'base',
        'wire',
        'api',
        'flags',
        'bolt',
        'wal',
        'troubles',
        'logs',
        'client',
        'metrics',
        'archive',
        'config',
        'outputs',
      ].map(under),
      'It gathers evidence for the checks and for the load generator, and knows neither.',
    ),
    only(
      'bench-measures',
      under('bench'),
      ['base', 'wire', 'api', 'flags', 'bolt', 'wal', 'troubles', 'logs', 'client', 'metrics', 'collect'].map(under),
      'It never judges: no checks, no report, no cli.',
    ),
    only(
      'ctl-asks',
      under('ctl'),
      ['base', 'wire', 'api', 'bolt', 'wal', 'flags', 'client'].map(under),
      'It starts again and again in scripts, so it loads nothing that measures or judges.',
    ),
    only(
      'discovery-asks',
      under('discovery'),
      [
        ...['base', 'wire', 'api', 'wal', 'flags', 'client', 'node/config'].map(under),
        '^src/(node/ports|ctl/discovery)\\.ts$',
      ],
      'It finds members for the node, which does not know the client.',
    ),
    only(
      'proxy-passes-on',
      under('proxy'),
      ['base', 'wire', 'api', 'client', 'metrics', 'ctl'].map(under),
      'It speaks for the cluster behind it, and finds members as ctl does.',
    ),
    only(
      'checks-judge',
      under('checks'),
      ['base', 'api', 'flags', 'troubles', 'logs', 'config', 'outputs', 'client', 'metrics', 'collect', 'bench'].map(
        under,
      ),
      'Evidence in, findings out; never prints.',
    ),
    only(
      'salvage-reads',
      under('salvage'),
      ['base', 'api', 'bolt', 'wal', 'node'].map(under),
      'It needs only the file formats and the state machine.',
    ),
    only(
      'fix-changes',
      under('fix'),
      [
        'base',
        'api',
        'archive',
        'bolt',
        'wal',
        'logs',
        'salvage',
        'troubles/text',
        'metrics',
        'client',
        'collect',
        'bench',
        'checks',
      ].map(under),
      'It changes clusters by what the checks see. Only cli shows it and asks.',
    ),
    {
      name: 'node-serves',
      severity: 'error',
      comment:
        'The server is one of the things that are measured: it knows nothing of those who measure, judge or show.',
      from: { path: under('node') },
      to: { path: '^src/(client|collect|bench|checks|fix|report|cli)/', reachable: true },
    },
    only('raft-stands-alone', under('node/raft'), ['base', 'wal'].map(under), 'Consensus is a function of its inputs.'),
    only(
      'state-arrows',
      under('node/state'),
      [...['base', 'api', 'bolt', 'wal', 'node/raft'].map(under), '^src/node/(ports|damaged-member)\\.ts$'],
      'What is agreed stands over a storage port, so that a simulator can hold it.',
    ),
    only(
      'disk-arrows',
      under('node/disk'),
      [
        ...['base', 'bolt', 'wal', 'node/raft'].map(under),
        '^src/node/(ports|log-store|snapshot-store|damaged-member)\\.ts$',
      ],
      'Files and their formats; what is in them is for raft and state to know.',
    ),
    only(
      'rpc-arrows',
      under('node/rpc'),
      [
        // flags: member add takes URLs as the flags do
        ...['base', 'wire', 'api', 'bolt', 'wal', 'flags', 'metrics', 'node/state', 'node/raft'].map(under),
        '^src/node/(ports|requests)\\.ts$',
      ],
      'Services see the node through its requests.',
    ),
    only(
      'peer-arrows',
      under('node/peer'),
      [
        ...['base', 'wire', 'metrics', 'wal', 'node/raft', 'api'].map(under),
        '^src/node/(ports|peers|snapshot-store)\\.ts$',
      ],
      'It carries messages for the loop, and knows neither the state nor the disk.',
    ),
    {
      name: 'raft-and-state-are-pure',
      severity: 'error',
      comment: 'A log must replay bit for bit, so nothing that these reach may do I/O.',
      from: { path: '^src/node/(raft|state)/' },
      to: {
        reachable: true,
        path: '^(node:)?(fs|net|tls|http|http2|timers|crypto|os|perf_hooks|child_process|worker_threads)(/|$)',
      },
    },
    {
      name: 'start-wires-the-edges',
      severity: 'error',
      comment: 'Only the start knows which disk and which sockets the node stands on.',
      from: { path: '^src/node/', pathNot: '^src/node/(start/(start|opened-disk|restore)\\.ts|disk/)' },
      to: { path: '^src/node/disk/' },
    },
    {
      name: 'report-is-pure',
      severity: 'error',
      comment: "A report is a function of saved documents: types of bench and checks, and the catalogue's sentences.",
      from: { path: under('report') },
      to: { path: '^src/', pathNot: ['report', 'base', 'troubles/text'].map(under), dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'nothing-imports-cli',
      severity: 'error',
      comment: 'Flags end in cli, which calls the library.',
      from: { pathNot: under('cli') },
      to: { path: under('cli') },
    },
    {
      name: 'only-cli-imports-report',
      severity: 'error',
      comment: 'Rendering is chosen at the edge.',
      from: { pathNot: under('(cli|library|report)') },
      to: { path: under('report') },
    },
    {
      name: 'report-does-no-io',
      severity: 'error',
      comment: 'Rendered from saved documents, so that it can be rendered again.',
      from: { path: under('report') },
      to: { reachable: true, path: '^(node:)?(fs|net|tls|http|http2|child_process|worker_threads|os)(/|$)' },
    },
    {
      name: 'wire-is-sans-io',
      severity: 'error',
      comment: 'A connection must run on recorded bytes; only the socket files touch the world.',
      from: { path: under('wire'), pathNot: '^src/wire/((server|bound|tls)-)?socket\\.ts$' },
      to: {
        reachable: true,
        path: '^(node:)?(fs|net|tls|http|http2|timers|crypto|os|perf_hooks|child_process|worker_threads)(/|$)',
      },
    },
    {
      name: 'api-is-pure',
      severity: 'error',
      comment: 'Codecs run anywhere, on anything.',
      from: { path: under('api') },
      to: {
        reachable: true,
        path: '^(node:)?(fs|net|tls|http|http2|timers|crypto|os|perf_hooks|child_process|worker_threads)(/|$)',
      },
    },
    ...Object.entries({
      '@grpc/grpc-js': 'client',
      'prom-client': 'metrics',
      systeminformation: 'metrics',
      yargs: 'cli',
      'hdr-histogram-js': 'bench',
      unbash: 'config',
      zod: '(bench|collect)',
      echarts: 'report',
      lmdb: 'node/disk',
      '@node-rs/crc32': 'node/disk',
    }).map(([npm, owner]) => ({
      name: `owner-of-${npm.replace(/\W+/g, '-')}`,
      severity: 'error',
      comment: 'Only one folder imports the package, so that it can be replaced there.',
      from: { path: '^src/', pathNot: under(owner) },
      to: { path: `node_modules/${npm}(/|$)` },
    })),
    {
      name: 'no-dev-dependencies',
      severity: 'error',
      comment:
        'What ships must be installed with it; echarts, unbash, yaml and zod are in the bundle (tools/bundle.mjs).',
      from: { path: '^src/' },
      to: { dependencyTypes: ['npm-dev', 'npm-no-pkg'], pathNot: 'node_modules/(@types|echarts|unbash|yaml|zod)/' },
    },
    {
      name: 'no-orphans',
      severity: 'error',
      comment: 'Dead files mislead.',
      from: { orphan: true, pathNot: '^src/cli/main\\.ts$' },
      to: {},
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'node', 'default', 'types'] },
  },
};
