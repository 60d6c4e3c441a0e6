/** Tests how etcd settings are found in templates, and in files for whose format there is no dedicated parser. */
import { describe, expect, it } from 'vitest';
import { verdictOn } from '../config-cases.ts';
import { launchesOf, startsIn } from '../../config/launches.ts';

describe('etcd settings in a file of an unknown format', () => {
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
  ])('are not recognized in %s, which has only generic flags or mentions settings in prose', async (path, text) => {
    await expect(launchesOf(path, text)).rejects.toMatchObject({ code: 'CONFIG' });
  });

  it('are found in the output of systemctl status, which also reveals a missing binary', async () => {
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

  it('are reported with their line number, and judged for the version of the image', async () => {
    const text = 'job "kv" {\n image = "r.io/etcd:v3.5.9"\n args = ["--quota-backend-bytes=8G"]\n}\n';
    const { verdict, findings } = await verdictOn(text, 'kv.nomad');
    expect(verdict).toBe('FAIL');
    expect(findings.find(({ id }) => id === 'start')!.evidence).toContain(
      'kv.nomad:3: --quota-backend-bytes=8G: etcd expects an integer',
    );
  });
});

describe('a Helm or Jinja template', () => {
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

  it('is read without rendering, and its templated values count as unknown', async () => {
    const text = pod(
      ...command,
      '    {{- if .tls }}',
      '    - --election-timeout={{ .Values.ms | default 300 }}',
      '    {{- end }}',
      ...volume,
    );
    expect(await verdictOn(text, 'kv.yaml.tpl')).toMatchObject({ verdict: 'PASS' });
  });

  it('gets no warning about a missing flag if its values can add more flags', async () => {
    const more = ['    {{- toYaml .Values.extraArgs | nindent 4 }}'];
    const text = pod(...command, ...more, '    volumeMounts: [{ name: d, mountPath: /d }]');
    expect(await verdictOn(text, 'kv.yaml')).toMatchObject({ verdict: 'PASS' });
    expect(await verdictOn(text.replace(more[0]!, ''), 'kv.yaml')).toMatchObject({ verdict: 'WARNING' });
  });

  it('fails the check if a literal setting is wrong', async () => {
    const text = pod(...command, '    - --election-timeout=300', ...volume);
    expect(await verdictOn(text, 'kv.yaml')).toMatchObject({ verdict: 'FAIL' });
  });

  it('is read with the first branch of each condition, and without emergency flags such as --force-new-cluster', async () => {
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

  it('is read without a --config-file flag that is only set conditionally', async () => {
    const text =
      '[Service]\nExecStart=/bin/etcd --name a \\\n{% if file %}\n --config-file /c \\\n{% endif %}\n --data-dir /d';
    expect(await startsIn('kv.service.j2', text)).toEqual(['--name a --data-dir /d']);
  });

  it('keeps a multi-line command intact when a condition is in the middle of it', async () => {
    const text =
      '[Service]\nExecStart=/bin/etcd \\\n{% if a %}\n --name a \\\n{% else %}\n --name b \\\n{% endif %}\n --data-dir /d';
    expect(await startsIn('kv.service.j2', text)).toEqual(['--name a --data-dir /d']);
  });
});
