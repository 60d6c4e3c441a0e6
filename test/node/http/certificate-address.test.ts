import { X509Certificate } from 'node:crypto';
import { beforeAll, expect, it } from 'vitest';
import { addressFault, type Resolver } from '../../../src/node/http/certificate-address.ts';
import { TestCa } from '../../tools/certificates.ts';

let ca: TestCa;
beforeAll(async () => void (ca = await TestCa.create()));

/** `etcd-1.example` is 10.0.0.1, and the other way round. */
const resolver: Resolver = {
  addressesOf: (name) =>
    name === 'etcd-1.example' ? Promise.resolve(['10.0.0.1']) : Promise.reject(new Error('none')),
  nameOf: (address) =>
    address === '10.0.0.1' ? Promise.resolve('a.etcd-1.example.') : Promise.reject(new Error('none')),
};

for (const { what, ipAddresses = [], dnsNames = [], from, ok } of [
  { what: "the peer's address", ipAddresses: ['10.0.0.1'], from: '10.0.0.1', ok: true },
  {
    what: "the peer's address, seen through a dual-stack socket,",
    ipAddresses: ['10.0.0.1'],
    from: '::ffff:10.0.0.1',
    ok: true,
  },
  { what: "the peer's IPv6 address", ipAddresses: ['fd00::1'], from: 'fd00::1', ok: true },
  { what: 'another address', ipAddresses: ['10.0.0.2'], from: '10.0.0.1', ok: false },
  { what: 'an IP address', ipAddresses: ['10.0.0.1'], from: '', ok: false },
  { what: 'no subject alternative names', from: '10.0.0.1', ok: true },
  { what: "a name that resolves to the peer's address", dnsNames: ['etcd-1.example'], from: '10.0.0.1', ok: true },
  {
    what: "another address and the peer's name",
    ipAddresses: ['10.0.0.2'],
    dnsNames: ['etcd-1.example'],
    from: '10.0.0.1',
    ok: true,
  },
  { what: 'the name of another host', dnsNames: ['etcd-1.example'], from: '10.0.0.2', ok: false },
  { what: "a wildcard for the peer's name", dnsNames: ['*.etcd-1.example'], from: '10.0.0.1', ok: true },
  { what: 'a wildcard for other names', dnsNames: ['*.elsewhere'], from: '10.0.0.1', ok: false },
  {
    what: 'a DNS name that imitates an IP address entry',
    dnsNames: ['x, IP Address:10.0.0.1'],
    from: '10.0.0.1',
    ok: false,
  },
])
  it(`a peer certificate with ${what} is ${ok ? 'accepted' : 'rejected'} on a connection from ${from || 'an unknown address'}`, async () => {
    const { raw, subjectAltName } = new X509Certificate((await ca.issue({ ipAddresses, dnsNames })).certPem);
    const fault = await addressFault({ raw, subjectaltname: subjectAltName }, from, resolver);
    expect(fault === null).toBe(ok);
  });

it('a certificate that names only a workload URI, and no host, is accepted from any address', async () => {
  const { raw } = new X509Certificate((await ca.issue({ ipAddresses: [], dnsNames: [] })).certPem);
  expect(addressFault({ raw, subjectaltname: 'URI:spiffe://cluster.local/ns/etcd' }, '10.0.0.1', resolver)).toBeNull();
});
