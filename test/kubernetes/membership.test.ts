/** A StatefulSet whose pods, claims and member list disagree. Each test continues from the state of the previous one. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventually, kubectl, mustRun } from './lab.ts';
import { check, problemsOf } from './remote-checks.ts';
import {
  createStatefulSet,
  deleteClaim,
  deleteStatefulSet,
  etcdctl,
  namespace,
  provideVolume,
  waitForMembers,
} from './statefulset.ts';

const existing = { flags: ['--initial-cluster-state=existing'] };

/** The laptop keeps the bundle as /tmp/NAME.tgz. */
async function expectCause(problem: string, name = problem): Promise<void> {
  const attempt = async (): Promise<void> => {
    const { causes } = await check(`--kube -n ${namespace} --bundle /tmp/${name}.tgz`);
    expect(causes.slice(0, 1).flatMap(problemsOf), causes[0]?.words).toContain(problem);
  };
  await expect.soft(eventually(attempt, 20_000)).resolves.toBeUndefined();
}

async function scale(replicas: number): Promise<void> {
  await kubectl('cp1', ['scale', '-n', namespace, 'statefulset/etcd', `--replicas=${replicas}`]);
  await kubectl('cp1', ['wait', '-n', namespace, 'statefulset/etcd', `--for=jsonpath={.status.replicas}=${replicas}`]);
}

function waitForCrash(): Promise<string> {
  const lastExit = '{.status.containerStatuses[0].lastState.terminated.reason}';
  return eventually(
    () => mustRun('cp1', `kubectl wait -n ${namespace} pod/etcd-2 --for=jsonpath='${lastExit}'`),
    60_000,
  );
}

/** Tries both other members, because with authentication only the leader can promote. */
function changeMember(verb: 'remove' | 'promote'): Promise<string> {
  return eventually(async () => {
    const args = ['member', verb, /^(\w+),.*etcd-2/m.exec(await etcdctl(['member', 'list']))![1]!];
    return etcdctl(args).catch(() => etcdctl(args, {}, 'cp2'));
  });
}

beforeAll(async () => {
  await createStatefulSet();
  await waitForMembers();
}, 240_000);
afterAll(deleteStatefulSet, 120_000);

it('the check names a scale-down as the cause, with and without quorum', async () => {
  await scale(2);
  await expectCause('scaled-down');
  await scale(1);
  await expectCause('scaled-down', 'scaled-to-one');
  await scale(3);
  await waitForMembers();
});

it('the check names an unbound PersistentVolumeClaim, and then the lost data once the pod gets an empty volume', async () => {
  await deleteClaim('etcd-2');
  await expectCause('volume-unbound');
  await provideVolume('etcd-2');
  await waitForCrash();
  await expectCause('known-already');
});

it('the check names the old claim of a removed member, and the advised steps rejoin the pod', async () => {
  await changeMember('remove');
  await expectCause('pod-not-member');
  await eventually(() =>
    etcdctl(['member', 'add', 'etcd-2', '--learner', `--peer-urls=http://etcd-2.etcd.${namespace}.svc:12380`]),
  );
  await expectCause('stale-member-id');
  await deleteClaim('etcd-2', existing);
  await provideVolume('etcd-2');
  await changeMember('promote');
  await waitForMembers();
});

it('the check reports that a pod is not a member after a removal and a scale-up, with its old PVC and with a new one', async () => {
  await changeMember('remove');
  await scale(2);
  await scale(3);
  await waitForCrash();
  await expectCause('pod-not-member', 'kept-claim');
  await deleteClaim('etcd-2', existing);
  await provideVolume('etcd-2');
  await waitForCrash();
  await expectCause('pod-not-member', 'never-added');
});
