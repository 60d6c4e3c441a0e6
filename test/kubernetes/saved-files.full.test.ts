/** For real faults, `bench check FILE…` on a cluster-info dump and pasted etcdctl output agrees with the live check. */
import { afterEach, expect, it } from 'vitest';
import type { CheckVerdict } from '../../src/checks/check-verdict.ts';
import { etcdctl, eventually, mustRun, type NodeName, nodes, on, ownApiServer, waitUntilHealthy } from './lab.ts';
import { withEtcdStopped } from './operator.ts';

const pki = '/etc/kubernetes/pki/etcd';
const manifest = '/etc/kubernetes/etcd.yaml';

/** What an operator on cp1 would send, with prompts and errors. */
const collect = `
  export ETCDCTL_CACERT=${pki}/ca.crt ETCDCTL_CERT=${pki}/healthcheck-client.crt ETCDCTL_KEY=${pki}/healthcheck-client.key
  kubectl ${ownApiServer('cp1')} --request-timeout=20s cluster-info dump >/tmp/dump.txt 2>&1
  for words in 'member list -w table' 'endpoint status --cluster -w table' 'endpoint health --cluster' 'alarm list'; do
    echo "root@cp1:~# etcdctl $words"
    etcdctl --command-timeout=2s $words
  done >/tmp/etcdctl.txt 2>&1`;

async function check(node: NodeName, inputs: string): Promise<CheckVerdict> {
  const { stdout, stderr } = await on(node, `bench check ${inputs} --json`);
  return stdout === '' ? expect.fail(stderr) : (JSON.parse(stdout) as CheckVerdict);
}

async function checkSaved(): Promise<CheckVerdict> {
  await on('cp1', collect);
  return check('cp1', '/tmp/dump.txt /tmp/etcdctl.txt');
}

function waitForLiveCause(node: NodeName, cause: RegExp): Promise<void> {
  return eventually(
    async () => expect((await check(node, '--endpoints local')).causes[0]?.words).toMatch(cause),
    120_000,
  );
}

async function expectAgreement(node: NodeName, cause: RegExp): Promise<void> {
  await waitForLiveCause(node, cause);
  const { causes } = await checkSaved();
  expect(causes[0]?.words, JSON.stringify(causes)).toMatch(cause);
}

/** A kubelet reports to its own API server, which fails with the local etcd. The dump may then lack that member's log and pod status. */
async function expectCauseOrMissingLog(node: NodeName, cause: RegExp): Promise<void> {
  await waitForLiveCause(node, cause);
  const [first] = (await checkSaved()).causes;
  expect(first?.members).toEqual([node]);
  if (cause.test(first!.words)) return;
  const { stdout } = await on('cp1', 'bench check /tmp/dump.txt /tmp/etcdctl.txt');
  expect(stdout).toContain(`The input lacks etcd's server log from ${node}`);
  const collectLog = /^ +sudo (.* > etcd\.log)$/m.exec(stdout)?.[1] ?? expect.fail(stdout);
  // The log directory is briefly absent while the kubelet replaces the pod.
  await eventually(() => mustRun(node, `cd /tmp && ${collectLog}`), 60_000);
}

async function withEditedManifest(
  members: readonly NodeName[],
  edit: string,
  test: () => Promise<void>,
): Promise<void> {
  const original = '/etc/kubernetes/original.yaml';
  await Promise.all(
    members.map((node) => withEtcdStopped(node, `cp ${manifest} ${original}; sed -i '${edit}' ${manifest}`)),
  );
  try {
    await test();
  } finally {
    await Promise.all(members.map((node) => withEtcdStopped(node, `mv ${original} ${manifest}`)));
  }
}

afterEach(() => waitUntilHealthy());

it('finds no failure in a healthy cluster', async () => {
  // A busy host really does slow the lab down, and an earlier test leaves client errors in the logs for a minute.
  const slowness = ['slow-requests', 'slow-disk', 'cpu-or-disk', 'late-heartbeats'];
  await eventually(async () => {
    const { exitCode, causes } = await checkSaved();
    expect(causes.filter(({ trouble }) => !slowness.includes(trouble ?? ''))).toEqual([]);
    expect(exitCode).toBe(0);
  }, 120_000);
});

it('names a member whose manifest was removed', async () => {
  await mustRun('cp3', `mv /etc/kubernetes/manifests/etcd.yaml ${manifest}`);
  try {
    await expectAgreement('cp1', /cp3 (is down|does not respond)/);
  } finally {
    await mustRun('cp3', `mv ${manifest} /etc/kubernetes/manifests/`);
  }
});

it('names the misspelled flag of a member in a crash loop', async () => {
  await withEditedManifest(['cp3'], 's/--snapshot-count/--snapshot-cuont/', () =>
    expectCauseOrMissingLog('cp3', /snapshot-cuont/),
  );
});

it('names the OOM kill of a member', async () => {
  const limit = String.raw`s/^        memory: 100Mi$/        memory: 12Mi/; s/^    resources:$/&\n      limits:\n        memory: 12Mi/`;
  await withEditedManifest(['cp3'], limit, () => expectCauseOrMissingLog('cp3', /OOM|out of memory/));
});

it('names an expired server certificate', async () => {
  await mustRun(
    'cp2',
    `cd ${pki}
     cp server.crt valid.crt
     openssl x509 -x509toreq -in valid.crt -key server.key -copy_extensions copy |
       faketime '10 days ago' openssl x509 -req -CA ca.crt -CAkey ca.key -copy_extensions copy -days 5 -out server.crt`,
  );
  try {
    await expectAgreement('cp2', /certificate.*expired|expired.*certificate/);
  } finally {
    await mustRun('cp2', `mv ${pki}/valid.crt ${pki}/server.crt`);
  }
});

it('names a full quota', async () => {
  await withEditedManifest(nodes, String.raw`s/^    - etcd$/&\n    - --quota-backend-bytes=48000000/`, async () => {
    await waitUntilHealthy();
    const fill = async (): Promise<void> => {
      for (let i = 0; i < 100; i++) await etcdctl('cp1', ['put', 'filler'], { input: 'x'.repeat(1_400_000) });
    };
    await expect(fill()).rejects.toThrow('database space exceeded');
    try {
      await expectAgreement('cp1', /reached its quota/);
    } finally {
      await etcdctl('cp1', ['del', 'filler']);
      await mustRun('cp1', 'bench fix space --endpoints local --yes');
    }
  });
});
