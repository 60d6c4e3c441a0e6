/** Excerpts of pod events and of kernel OOM reports, and file names that identify no member. */
import { describe, expect, it } from 'vitest';
import { hostContribution } from '../../../src/checks/rules/host-clues.ts';
import { isAnonymous } from '../../../src/collect/saved/layouts.ts';
import { configBlocks } from '../../../src/collect/saved/pasted.ts';
import { parsePods } from '../../../src/outputs/kubernetes/parse-pods.ts';
import { hostFiles } from './host-files.ts';

describe("Kubernetes events without their pod's description", () => {
  const pending = 'Warning FailedScheduling 2m default-scheduler 0/1 nodes are available';
  it.each([
    [
      'an unnamed etcd pod if they mention the container etcd',
      'Normal Killing 1m (x9 over 1h) kubelet Stopping container etcd',
      ['null/POD'],
    ],
    [
      'the pod that a preceding kubectl describe command names',
      `$ kubectl -n db describe po/etcd-1\n${pending}`,
      ['db/etcd-1'],
    ],
    [
      'the pod in the preceding Name and Namespace lines',
      `Name: etcd-1\nNamespace: db\nEvents:\nType Reason Age From Message\n${pending}`,
      ['db/etcd-1'],
    ],
    [
      'no etcd pod if the last kubectl describe command names another pod',
      `kubectl describe pod etcd-1\nkubectl describe pod web-0\n${pending}`,
      [],
    ],
    ['no etcd pod if kubectl describe names a backup pod', `kubectl describe pod etcd-backup-1\n${pending}`, []],
    [
      'no etcd pod if they mention only the container wait-etcd',
      'Normal Started 1m kubelet Started container wait-etcd',
      [],
    ],
  ])('are attributed to %s', (_, text, expected) => {
    const pods = parsePods(text).items.filter(({ events }) => events.length > 0);
    expect(pods.map(({ namespace, name }) => `${namespace}/${name}`)).toEqual(expected);
  });
});

describe('a truncated OOM report', () => {
  const usage = 'memory: usage 262144kB, limit 262144kB, failcnt 7';
  it.each([
    [
      'only the memory usage is summarized as a reached limit, with an unknown victim',
      usage,
      /limit of 256 MiB; the excerpt does not show whether it killed etcd/,
    ],
    [
      'only "invoked oom-killer" is summarized as a run of the OOM killer, with an unknown victim',
      'etcd invoked oom-killer: gfp_mask=0xd0, order=0',
      /^the OOM killer ran; the excerpt does not show/,
    ],
    [
      'a cgroup stack trace but no victim is summarized as a reached cgroup limit',
      'etcd invoked oom-killer: order=0\n mem_cgroup_out_of_memory+0x1/0x2',
      /reached its cgroup memory limit;/,
    ],
    [
      'a cgroup stack trace and "Killed process (etcd)" is summarized as an OOM kill at the cgroup limit',
      '[ 1.000000] mem_cgroup_out_of_memory+0x1/0x2\nKilled process 7 (etcd)',
      /^etcd was OOM-killed at its cgroup/,
    ],
    [
      'CONSTRAINT_MEMCG and task=etcd is summarized as an OOM kill at the cgroup limit',
      `${usage}\noom-kill:constraint=CONSTRAINT_MEMCG,task=etcd,pid=7,uid=0`,
      /^etcd was OOM-killed at its cgroup/,
    ],
    [
      '"Out of memory: Kill process (etcd)" is summarized as an OOM kill on a host without free memory',
      'Out of memory: Kill process 7 (etcd) score 900 or sacrifice child',
      /^etcd was OOM-killed because the host/,
    ],
    ['task=java is ignored', `${usage}\noom-kill:constraint=CONSTRAINT_MEMCG,task=java,pid=7,uid=0`, /^$/],
    ['"Killed process (java)" is ignored', `${usage}\nKilled process 7 (java) total-vm:1kB`, /^$/],
  ])('with %s', (_, text, expected) => {
    const { clues } = hostContribution(hostFiles(text), []);
    expect(clues.map(({ summary }) => summary).join()).toMatch(expected);
  });
});

it.each([
  [
    'the Command section of kubectl describe are not read as a configuration',
    '    Command:\n      etcd\n      --listen-peer-urls=http://a:2380',
    0,
  ],
  [
    'an excerpt of kubectl describe are not read as a configuration',
    '      --listen-peer-urls=http://a:2380\n    State:  Running',
    0,
  ],
  [
    'the output of systemctl status are not read as a configuration',
    '  Main PID: 7 (etcd)\n    7 /usr/bin/etcd --listen-peer-urls=http://a:2380',
    0,
  ],
  ['a YAML command list are read as a configuration', 'command:\n  - etcd\n  - --listen-peer-urls=http://a:2380', 1],
])('in saved output, etcd flags in %s', (_, text, count) => {
  expect(configBlocks(text.split('\n'))).toHaveLength(count);
});

it('file names such as 12.txt are not treated as member names', () => {
  const names = ['7', '12.txt', 'paste-2.log', 'cp1.log', '10.0.0.1.txt'];
  expect(names.filter(isAnonymous)).toEqual(['7', '12.txt', 'paste-2.log']);
});
