import { expect, it } from 'vitest';
import { Auth, Cluster, Maintenance } from '../../../src/api/methods.ts';
import { gatherCluster } from '../../../src/collect/gather-cluster.ts';
import { memberStatus } from '../../../src/client/control.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { Code, StatusError } from '../../../src/wire/status.ts';
import { FakeCluster } from '../../tools/fake-cluster.ts';
import { answer, type Script, startScriptedServer } from '../../tools/scripted-server.ts';

const denied = 'etcdserver: permission denied';
/** For a user who may read and write all keys. */
const refusal = {
  code: 'AUTH',
  line: `etcd 3.5.28 to 3.5.31 and 3.6.0 to 3.6.11 allow only root to read the member status: ${denied}; use --user root, or upgrade etcd`,
};

it('a Status call that fails with "permission denied" is explained: only root may read the member status', async () => {
  const cluster = new FakeCluster();
  cluster.before = () => {
    throw new StatusError(Code.PermissionDenied, denied);
  };
  await expect(memberStatus(cluster)).rejects.toMatchObject(refusal);
});

it('bench check also explains that only root may read the status, although the member list is readable', async () => {
  const script: Script = new Map();
  answer(script, Maintenance.Status, () => ({ code: Code.PermissionDenied, message: denied }));
  answer(script, Cluster.MemberList, () => ({ header: { cluster_id: 7n, member_id: 1n }, members: [{ ID: 1n }] }));
  const server = await startScriptedServer(script);
  const none = { tls: null, user: null, ownCertificates: [], command: [], prometheus: null, backup: null };
  const endpoints = [parseEndpoint(`http://127.0.0.1:${server.port}`)];
  await expect(gatherCluster({ ...none, endpoints, hashAll: false, contents: null })).rejects.toMatchObject(refusal);
  await server.stop();
});

it("bench falls back to password authentication if the client certificate's user does not exist", async () => {
  const script: Script = new Map();
  answer(script, Maintenance.Status, () => ({
    code: Code.FailedPrecondition,
    message: 'etcdserver: user name not found',
  }));
  answer(script, Cluster.MemberList, () => ({ header: { cluster_id: 7n, member_id: 1n }, members: [{ ID: 1n }] }));
  answer(script, Auth.Authenticate, () => ({
    code: Code.InvalidArgument,
    message: 'etcdserver: authentication failed',
  }));
  const server = await startScriptedServer(script);
  const none = { tls: null, ownCertificates: [], command: [], prometheus: null, backup: null, contents: null };
  const endpoints = [parseEndpoint(`http://127.0.0.1:${server.port}`)];
  const user = { name: 'root', password: 'secret' };
  // Only the login returns this error.
  await expect(gatherCluster({ ...none, endpoints, user, hashAll: false })).rejects.toThrow('rejected the credentials');
  await server.stop();
});
