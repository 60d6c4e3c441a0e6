/**
 * Checks the files in `deploy`, and the output of `bench run --manifest`, including what Kubernetes' restricted Pod
 * Security Standard requires of them.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { manifestOf } from '../../src/bench/parts/manifest.ts';

const deployed = (path: string): string => readFileSync(join(import.meta.dirname, '../../deploy', path), 'utf8');

const restricted = {
  securityContext: {
    runAsNonRoot: true,
    runAsUser: Number(/^USER (\d+)/m.exec(deployed('Dockerfile'))![1]),
    seccompProfile: { type: 'RuntimeDefault' },
  },
  containers: [{ securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } } }],
};

interface Pod {
  readonly metadata?: { readonly labels: object; readonly annotations: Readonly<Record<string, string>> };
  readonly spec: {
    readonly volumes: readonly object[];
    readonly containers: readonly {
      readonly args: readonly string[];
      readonly env: readonly object[];
      readonly ports?: readonly [{ readonly name: string; readonly containerPort: number }];
    }[];
  };
}

interface Workload {
  readonly spec: { readonly template?: Pod; readonly jobTemplate?: { readonly spec: { readonly template: Pod } } };
}

it.each(['cronjob', 'cronjob-try'])(
  "the CronJob in check/%s.yaml runs as the image's user, without privileges, and is not retried",
  (name) => {
    const template = { spec: { ...restricted, restartPolicy: 'Never' } };
    expect(parse(deployed(`check/${name}.yaml`))).toMatchObject({
      spec: { jobTemplate: { spec: { backoffLimit: 0, template } } },
    });
  },
);

it('the default kustomization checks the cluster, and saves no snapshot to a node', () => {
  const { resources } = parse(deployed('check/kustomization.yaml')) as { resources: readonly string[] };
  expect(resources).toEqual(expect.arrayContaining(['cronjob.yaml', 'deployment.yaml']));
  expect(resources.filter((file) => /snapshot save|--backup|--upgrade-to/.test(deployed(`check/${file}`)))).toEqual([]);
});

it("the check Deployment has one replica, uses the CronJob's certificates, and can be found by Prometheus", () => {
  const [job, watch] = ['cronjob', 'deployment'].map((name) => parse(deployed(`check/${name}.yaml`)) as Workload);
  const { spec, metadata } = watch!.spec.template!;
  expect(watch).toMatchObject({
    spec: { replicas: 1, strategy: { type: 'Recreate' }, template: { spec: restricted } },
  });
  const { spec: checked } = job!.spec.jobTemplate!.spec.template;
  expect([spec.volumes, spec.containers[0]!.env]).toEqual([checked.volumes, checked.containers[0]!.env]);
  const [{ name, containerPort }] = spec.containers[0]!.ports!;
  expect(spec.containers[0]!.args).toContain(`[::]:${containerPort}`);
  expect(metadata!.annotations['prometheus.io/port']).toBe(String(containerPort));
  expect(parse(deployed('check/podmonitor.yaml'))).toMatchObject({
    spec: { selector: { matchLabels: metadata!.labels }, podMetricsEndpoints: [{ port: name }] },
  });
});

it('the StatefulSet starts all members in parallel, without privileges', () => {
  expect(parse(deployed('node/statefulset.yaml'))).toMatchObject({
    spec: { podManagementPolicy: 'Parallel', template: { spec: restricted } },
  });
  expect(parse(deployed('node/service.yaml'))).toMatchObject({ spec: { publishNotReadyAddresses: true } });
});

it('the PodDisruptionBudget selects the members, and keeps a quorum during a drain', () => {
  const { spec } = parse(deployed('node/statefulset.yaml')) as { spec: { replicas: number; selector: object } };
  const budget = parse(deployed('node/poddisruptionbudget.yaml')) as { spec: { maxUnavailable: number } };
  expect(budget.spec).toEqual({ maxUnavailable: 1, selector: spec.selector });
  expect(spec.replicas - budget.spec.maxUnavailable).toBeGreaterThan(spec.replicas / 2);
  expect(parse(deployed('node/kustomization.yaml'))).toMatchObject({
    resources: expect.arrayContaining(['poddisruptionbudget.yaml']) as unknown,
  });
});

it('the NetworkPolicy admits only clients from its own namespace, because the members have no authentication', () => {
  const { resources } = parse(deployed('node/kustomization.yaml')) as { resources: readonly string[] };
  expect(resources).toContain('networkpolicy.yaml');
  const { selector } = (parse(deployed('node/statefulset.yaml')) as { spec: { selector: object } }).spec;
  expect((parse(deployed('node/networkpolicy.yaml')) as { spec: object }).spec).toEqual({
    podSelector: selector,
    policyTypes: ['Ingress'],
    ingress: [
      { ports: [{ port: 2379 }], from: [{ podSelector: {} }] },
      { ports: [{ port: 2380 }], from: [{ podSelector: selector }] },
    ],
  });
});

it.each(['node/statefulset.yaml', 'check/deployment.yaml', 'check/cronjob.yaml'])(
  '%s works on IPv4 and IPv6 pods, and puts no pod address into a URL',
  (path) => {
    expect(deployed(path)).not.toMatch(/podIP|hostIP|0\.0\.0\.0/); // an IPv6 address in a URL needs brackets
  },
);

it.each(['bench-check.service', 'bench-watch.service', 'bench-check.timer'])(
  '%s uses only settings that systemd 239 documents',
  (unit) => {
    const lines = deployed(unit).replaceAll('\\\n', ' ').split('\n');
    const settings = lines.flatMap((line) => /^(\w+)=(.*)/.exec(line)?.slice(1) ?? []);
    const names = settings.filter((_, i) => i % 2 === 0);
    expect(names.filter((name) => !systemd239.has(name))).toEqual([]);
    expect(settings.join(' ').replaceAll('%%', '')).not.toMatch(/%|_DIRECTORY/); // %d is of 251, $STATE_DIRECTORY of 240
    expect(settings.filter((_, i) => names[(i - 1) / 2] === 'ExecStart').join()).toMatch(/^(\/bin\/sh .*)?$/);
  },
);
const systemd239 = new Set(
  `Description Wants After WantedBy Type TimeoutStartSec Environment User StateDirectory StateDirectoryMode UMask ExecStart
  SuccessExitStatus Restart RestartSec CapabilityBoundingSet NoNewPrivileges ProtectSystem ProtectHome PrivateTmp MemoryMax
  OnCalendar RandomizedDelaySec Persistent`.split(/\s+/),
);

it('a Dockerfile is rejected if its base image has an older glibc than the archive needs', async () => {
  const { imageFault } = (await import(new URL('../../tools/glibc.mjs', import.meta.url).href)) as {
    readonly imageFault: (dockerfile: string, needed: string) => string | null;
  };
  expect(imageFault(deployed('Dockerfile'), '2.41')).toBeNull();
  expect(imageFault(deployed('Dockerfile'), '2.42')).toMatch(
    /^the archive needs glibc 2\.42, but debian:trixie .* 2\.41/,
  );
  expect(imageFault('FROM registry.example.com/base\n', '2.42')).toBeNull();
});

it("the Job that splits a load across pods runs as the image's user, without privileges", () => {
  const job = manifestOf({
    ...{ parts: 2, runId: 'x', flags: [], image: 'quorumbench', minutesMax: 1 },
    ...{ workload: { name: 's', text: '' }, secret: { name: 'etcd-client', flags: [] } },
  });
  expect(parse(job.split('---\n')[1]!)).toMatchObject({ spec: { template: { spec: restricted } } });
});
