/** The classification of kubectl's errors. Unless a comment says otherwise, kubectl 1.34 printed them. */
import { expect, it } from 'vitest';
import { classifyError } from '../../src/collect/kube/kubectl-errors.ts';

const forbidden = 'Error from server (Forbidden):';
const user = 'is forbidden: User "nobody" cannot';
const scope = 'in API group "" in the namespace "kube-system"';

it.each([
  ['list pods', `${forbidden} pods ${user} list resource "pods" ${scope}`],
  ['get pods/log', `${forbidden} pods "p" ${user} get resource "pods/log" ${scope}`],
  ['create pods/exec', `${forbidden} pods "p" ${user} create resource "pods/exec" ${scope}`],
  [
    'create pods/portforward',
    `error: error upgrading connection: pods "p" ${user} create resource "pods/portforward" ${scope}`,
  ],
  [
    'get nodes/proxy',
    `${forbidden} nodes "cp1" ${user} get resource "nodes/proxy" in API group "" at the cluster scope`,
  ],
  ['get /metrics', `${forbidden} forbidden: User "nobody" cannot get path "/metrics"`],
])('the missing permission "%s" is extracted from a Forbidden error of kubectl', (right, stderr) => {
  expect(classifyError(`${stderr}\n`)).toMatchObject({ kind: 'forbidden', right });
});

it.each([
  ['not-found', 'Error from server (NotFound): the server could not find the requested resource'],
  ['not-found', 'error: error from server (NotFound): pods "etcd-cp9" not found in namespace "kube-system"'],
  ['not-found', 'Error from server (BadRequest): previous terminated container "etcd" in pod "etcd-cp1" not found'],
  ['login', 'error: You must be logged in to the server (Unauthorized)'],
  [
    'login-plugin',
    'Unable to connect to the server: getting credentials: exec plugin cannot support interactive mode: standard input is not a terminal',
  ],
  ['kubeconfig', 'error: error loading config file "bad": yaml: line 1: did not find expected node content'],
  [
    'untrusted',
    'Unable to connect to the server: tls: failed to verify certificate: x509: certificate signed by unknown authority',
  ],
  ['unavailable', 'The connection to the server 127.0.0.1:28444 was refused - did you specify the right host or port?'],
  ['unavailable', 'Unable to connect to the server: EOF'],
  ['unavailable', 'Error from server (ServiceUnavailable): the server is currently unable to handle the request'],
  ['etcd', 'Error from server: etcdserver: request timed out'],
  [
    'etcd',
    String.raw`Error from server (InternalError): an error on the server ("[+]ping ok\n[+]log ok\n[-]etcd failed: reason withheld\n") has prevented the request from succeeding`,
  ],
  // These follow the formats in the sources of the kubelet and of etcdctl.
  [
    'kubelet',
    `${forbidden} Forbidden (user=kube-apiserver-kubelet-client, verb=get, resource=nodes, subresource(s)=[proxy]) ( pods/log etcd-cp2)`,
  ],
  [
    'kubelet',
    'error: You must be logged in to the server (the server has asked for the client to provide credentials ( pods/log etcd-cp2))',
  ],
  ['other', 'Error: etcdserver: request timed out\ncommand terminated with exit code 1'],
])('a kubectl error is classified as "%s" if it reads %j', (kind, stderr) => {
  expect(classifyError(`${stderr}\n`)).toMatchObject({ kind, right: null });
});

it.each([
  [
    'an expired token',
    'Token has expired and refresh failed\nUnable to connect to the server: getting credentials: exec: executable sh failed with exit code 255',
    'executable sh failed with exit code 255: Token has expired and refresh failed',
  ],
  [
    'a missing credential plugin',
    'Unable to connect to the server: getting credentials: exec: executable kubelogin not found\n\nIt looks like you are trying to use a client-go credential plugin that is not installed.',
    'executable kubelogin not found',
  ],
  [
    'a closed connection',
    'E1226 23:12:36.852292    4823 memcache.go:265] "Unhandled Error" err="couldn\'t get current server API group list"\nUnable to connect to the server: EOF',
    'EOF',
  ],
])('a multi-line kubectl error about %s is reduced to the line $2', (_, stderr, message) => {
  expect(classifyError(stderr).message).toBe(message);
});
