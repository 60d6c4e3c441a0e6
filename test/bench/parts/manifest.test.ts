import { describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { jobName, manifestOf, type PartsJob } from '../../../src/bench/parts/manifest.ts';

const job: PartsJob = {
  parts: 8,
  runId: '7f3a',
  workload: { name: 'xl', text: 'clients: 1000\n' },
  flags: ['--endpoints=http://10.0.0.5:2379'],
  image: 'quorumbench',
  secret: { name: 'etcd-client', flags: [] },
  minutesMax: 10,
};

interface ConfigMap {
  readonly metadata: { readonly name: string };
  readonly data: Readonly<Record<string, string>>;
}

/** As Kubernetes reads it. */
function read(yaml: string) {
  const [configMap, { spec }] = parseAllDocuments(yaml, { version: '1.1' }).map((each) => each.toJS() as unknown) as [
    ConfigMap,
    { readonly spec: { readonly template: { readonly spec: { readonly containers: readonly [{ args: string[] }] } } } },
  ];
  return { configMap, spec, pod: spec.template.spec, args: spec.template.spec.containers[0].args };
}

describe('the Kubernetes manifest for a load that is split across several pods', () => {
  it('is a Job with one pod per part of the load, and failed pods are not replaced', () => {
    const { spec, configMap, args } = read(manifestOf(job));
    expect(spec).toMatchObject({ completionMode: 'Indexed', completions: 8, parallelism: 8, backoffLimitPerIndex: 0 });
    expect(spec).toMatchObject({ activeDeadlineSeconds: 600, template: { spec: { restartPolicy: 'Never' } } });
    expect(args).toEqual(['run', '/workload/xl.yaml', '--parts=8', '--run-id=7f3a', ...job.flags]);
    expect(configMap).toMatchObject({ metadata: { name: 'bench-xl-7f3a' }, data: { 'xl.yaml': job.workload.text } });
  });

  it('mounts a Secret only when flags refer to it', () => {
    expect(read(manifestOf(job)).pod).toMatchObject({ volumes: [{ name: 'workload' }, { name: 'tmp' }] });
    const secret = { name: 'mine', flags: ['cacert', 'password-file'] as const };
    const { pod, args } = read(manifestOf({ ...job, secret }));
    expect(pod).toMatchObject({ volumes: [{}, {}, { secret: { secretName: 'mine' } }] });
    expect(args).toEqual(expect.arrayContaining(['--cacert=/secret/ca.crt', '--password-file=/secret/password']));
  });

  for (const { name, expected } of [
    { name: 'xl', expected: 'bench-xl-7f3a' },
    { name: 'My load (new)', expected: 'bench-my-load-new-7f3a' },
    { name: '负载', expected: 'bench-7f3a' },
    { name: `${'a'.repeat(29)}-${'b'.repeat(70)}`, expected: `bench-${'a'.repeat(29)}-7f3a` },
  ]) {
    it(`names the Job ${expected} for a workload called "${name}"`, () => {
      const named = { ...job, workload: { ...job.workload, name } };
      expect(jobName(named)).toBe(expected);
      expect(Object.keys(read(manifestOf(named)).configMap.data)[0]).toMatch(/^[a-z0-9-]+\.yaml$/);
    });
  }

  it('preserves flags and workload text that YAML or Kubernetes would otherwise reinterpret', () => {
    const flags = ['on', '1_000', '12:30:00', '~', 'a: b #c', ' x\n', '$(HOSTNAME) $$', '\tx', 'a\u2028b', '\ufeff'];
    const text = `# a tab\tand a line end\u0085\nclients: 5 # ${'long '.repeat(50)}\n`;
    const yaml = manifestOf({ ...job, flags, workload: { name: 'w', text } });
    const { configMap, args } = read(yaml);
    expect(configMap.data['w.yaml']).toBe(text);
    expect(args.slice(-flags.length).map((argument) => argument.replaceAll('$$', '$'))).toEqual(flags);
    // Go's reader, which Kubernetes has, takes these for line ends or wrong indentation.
    expect(yaml).not.toMatch(/[\u0085\u2028\ufeff]|^\s*\t/m);
  });
});
