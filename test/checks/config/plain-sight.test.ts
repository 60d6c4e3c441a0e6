/** Settings of etcd in files whose format has no reader, and in templates. */
import { describe, expect, it } from 'vitest';
import { verdictOn } from '../config-cases.ts';
import { launchesOf, startsIn } from '../../config/launches.ts';

describe('settings in plain sight', () => {
  it.each([
    [
      'values.yaml',
      'kv:\n  extraEnvVars:\n  - name: ETCD_ELECTION_TIMEOUT\n    value: "700"\n',
      ['ETCD_ELECTION_TIMEOUT=700'],
    ],
    ['values.yaml', 'kv: { extraEnv: [{ name: ETCD_NAME, value: "a" }] }\n', ['ETCD_NAME=a']],
    ['kv.yaml', 'kind: Store\napiVersion: a/v1\nspec: { env: { ETCD_NAME: a } }\n', ['ETCD_NAME=a']],
    ['kv.yaml', 'kv:\n  args:\n  - --quota-backend-bytes=9\n  # - --election-timeout=1\n', ['--quota-backend-bytes=9']],
    ['kv.tf', 'resource "kv" "a" {\n  env = { ETCD_NAME = "a" }\n}\n', ['ETCD_NAME=a']],
    ['kv.plist', '<plist><string>--listen-peer-urls=http://a:1</string></plist>', ['--listen-peer-urls=http://a:1']],
    [
      'kv.bat',
      '@echo off\netcd.exe --name a --initial-cluster a=http://b:1\n',
      ['--name=a --initial-cluster=a=http://b:1'],
    ],
    [
      'kv.nomad',
      'job "kv" {\n task "a" { args = ["--name", "a", "--initial-cluster-token", "t"] }\n task "b" { args = ["--name=b", "--initial-cluster-token=t"] }\n}\n',
      ['--name=a --initial-cluster-token=t', '--name=b --initial-cluster-token=t'],
    ],
  ])('are found in %s: %j', async (path, text, found) => expect(await startsIn(path, text)).toEqual(found));

  it.each([
    ['kv.nomad', 'job "kv" {\n task "a" { args = ["--name", "a", "--data-dir", "/d"] }\n}\n'],
    ['kv.yaml', 'kv:\n  args: [--name=a, --log-level=info]\n'],
    ['rules.yaml', 'kind: Rule\nspec:\n  advice: Set --election-timeout=300 on all, or ETCD_ELECTION_TIMEOUT=300.\n'],
    ['README.md', 'Give it these:\n```\nETCD_NAME: a\n```\n'],
  ])('need one that only etcd has: %s', async (path, text) => {
    await expect(launchesOf(path, text)).rejects.toMatchObject({ code: 'CONFIG' });
  });

  it('are in what systemctl prints, which also tells that no program was found', async () => {
    const status = (code: string): string =>
      `● kv.service\n  Process: 7 ExecStart=/opt/etcd --name a --initial-cluster-token t (code=exited, status=${code})\n`;
    const [failed, missing] = await Promise.all(
      [status('1/FAILURE'), status('203/EXEC')].map((text) => verdictOn(text, 'kv.txt')),
    );
    expect(failed!.verdict).toBe('PASS');
    expect(missing!.findings.find(({ id }) => id === 'start')!.evidence).toContain(
      'kv.txt:2: /opt/etcd: systemd expects an executable',
    );
    const bare = 'Process: 7 ExecStart=/opt/etcd (code=exited, status=203/EXEC)\n';
    expect(await verdictOn(bare, 'kv.txt')).toMatchObject({ verdict: 'FAIL' });
  });

  it('have their line, and the release of the image', async () => {
    const text = 'job "kv" {\n image = "r.io/etcd:v3.5.9"\n args = ["--quota-backend-bytes=8G"]\n}\n';
    const { verdict, findings } = await verdictOn(text, 'kv.nomad');
    expect(verdict).toBe('FAIL');
    expect(findings.find(({ id }) => id === 'start')!.evidence).toContain(
      'kv.nomad:3: --quota-backend-bytes=8G: etcd expects an integer',
    );
  });
});

describe("a chart's template", () => {
  const pod = (...lines: readonly string[]): string =>
    [
      '{{- $a := 1 }}',
      'kind: Pod',
      'metadata: { namespace: kube-system }',
      'spec:',
      '  containers:',
      '  - image: etcd:v3.6.1',
      ...lines,
    ].join('\n');
  const command = ['    command:', '    - etcd', '    - --data-dir=/d', '    - --name={{ .Values.name }}'];
  const volume = ['    volumeMounts: [{ name: d, mountPath: /d }]', '  hostNetwork: true'];

  it('is read as it stands, and what it fills in is unknown', async () => {
    const text = pod(
      ...command,
      '    {{- if .tls }}',
      '    - --election-timeout={{ .Values.ms | default 300 }}',
      '    {{- end }}',
      ...volume,
    );
    expect(await verdictOn(text, 'kv.yaml.tpl')).toMatchObject({ verdict: 'PASS' });
  });

  it('may get more flags from its values', async () => {
    const more = ['    {{- toYaml .Values.extraArgs | nindent 4 }}'];
    const text = pod(...command, ...more, '    volumeMounts: [{ name: d, mountPath: /d }]');
    expect(await verdictOn(text, 'kv.yaml')).toMatchObject({ verdict: 'PASS' });
    expect(await verdictOn(text.replace(more[0]!, ''), 'kv.yaml')).toMatchObject({ verdict: 'WARNING' });
  });

  it('has its faults', async () => {
    const text = pod(...command, '    - --election-timeout=300', ...volume);
    expect(await verdictOn(text, 'kv.yaml')).toMatchObject({ verdict: 'FAIL' });
  });

  it('counts with its first choice, and without what is for emergencies', async () => {
    const choice = [
      '    {{- if .slow }}',
      '    - --election-timeout=5000',
      '    {{- else }}',
      '    - --election-timeout=300',
      '    {{- end }}',
    ];
    const emergency = [
      '    {{- if .lost }}',
      '    - --force-new-cluster',
      '    {{- end }}',
      '    {{- /* a',
      '      note */}}',
    ];
    expect(await verdictOn(pod(...command, ...choice, ...emergency, ...volume), 'kv.yaml')).toMatchObject({
      verdict: 'PASS',
    });
  });

  it('counts without a configuration file that somebody may switch on', async () => {
    const text =
      '[Service]\nExecStart=/bin/etcd --name a \\\n{% if file %}\n --config-file /c \\\n{% endif %}\n --data-dir /d';
    expect(await startsIn('kv.service.j2', text)).toEqual(['--name a --data-dir /d']);
  });

  it('keeps a command whole around a choice', async () => {
    const text =
      '[Service]\nExecStart=/bin/etcd \\\n{% if a %}\n --name a \\\n{% else %}\n --name b \\\n{% endif %}\n --data-dir /d';
    expect(await startsIn('kv.service.j2', text)).toEqual(['--name a --data-dir /d']);
  });
});
