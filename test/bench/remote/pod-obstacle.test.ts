/** Tests the explanations of why a pod does not start, for states that the kubeadm lab does not produce. */
import { expect, it } from 'vitest';
import { type KubeEvent, obstacleOf, type Pod } from '../../../src/bench/remote/pod-obstacle.ts';

const event = (name: string, reason: string, message: string): KubeEvent => ({
  involvedObject: { name },
  type: 'Normal',
  reason,
  message,
});
const unscheduled = (message: string): Pod => ({
  metadata: { name: 'job-x' },
  spec: {},
  status: { conditions: [{ type: 'PodScheduled', message }] },
});
const provisioned = event('job-x-data-1', 'ProvisioningSucceeded', 'Successfully provisioned volume');

it.each(['had volume node affinity conflict', "didn't match PersistentVolume's node affinity"])(
  'the diagnosis of a pod that does not start suggests changing the volume binding mode if the nodes %s',
  (why) => {
    const { message, remedy } = obstacleOf([unscheduled(`0/3 nodes are available: 3 node(s) ${why}`)], [provisioned]);
    expect(message).toContain(why);
    expect(remedy).toContain('WaitForFirstConsumer');
  },
);

it('the diagnosis of a pod that does not start quotes the event of the PersistentVolumeClaim that is still pending', () => {
  const events = [event('job-x-data-2', 'ExternalProvisioning', 'Waiting for a volume'), provisioned];
  expect(obstacleOf([unscheduled('pod has unbound immediate PersistentVolumeClaims')], events).message).toContain(
    'Waiting for a volume',
  );
});

it('the diagnosis of a pod that does not start ignores an earlier rejection of the pod once the Job has created it', () => {
  const events = [event('job', 'FailedCreate', 'Operation cannot be fulfilled on resourcequotas')];
  expect(obstacleOf([], events).message).toContain('rejected a pod');
  expect(obstacleOf([unscheduled('3 Insufficient cpu')], events).message).toContain('Insufficient cpu');
});
