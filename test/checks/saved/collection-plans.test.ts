import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { collectionPlan } from '../../../src/checks/advice/collection-plans.ts';

it.each([
  ['logs in as root with the password in ETCD_ROOT_PASSWORD', { ETCD_ROOT_PASSWORD: 'a b' }, 'root:a b'],
  ['logs in as root with the password in ETCD_ROOT_PASSWORD_FILE', { ETCD_ROOT_PASSWORD_FILE: 'password' }, 'root:c$d'],
  ['sets no user if no password variable is set', {}, 'none'],
])('in a Bitnami pod, the suggested etcdctl command %s', (_, variables, user) => {
  const cwd = mkdtempSync(join(tmpdir(), 'qb-plan-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'password'), 'c$d\n');
  writeFileSync(join(cwd, 'etcdctl'), '#!/bin/sh\nprintf %s "${ETCDCTL_USER-none}"', { mode: 0o755 });
  const plan = collectionPlan({
    platform: 'bitnami',
    pod: 'etcd-0',
    namespace: 'db',
    node: null,
    endpoint: null,
    anyEndpoint: null,
  });
  const inPod = plan!.commands.status!.split(' -- ')[1]!;
  const env = { PATH: `${cwd}:/usr/bin:/bin`, ...variables };
  expect(execFileSync('sh', ['-c', inPod], { cwd, env, encoding: 'utf8' })).toBe(user);
});
