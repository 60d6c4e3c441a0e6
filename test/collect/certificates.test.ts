import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:tls';
import { expect, it } from 'vitest';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import { certificateAt, lacksForClients, lacksForPeers } from '../../src/collect/member-probe.ts';
import { type LeafOptions, TestCa } from '../tools/certificates.ts';

const commonNameAlone: LeafOptions = { commonName: 'infra1.lan', dnsNames: [], ipAddresses: [] };

async function certificateWith(leaf: LeafOptions): Promise<X509Certificate> {
  return new X509Certificate((await (await TestCa.create()).issue(leaf)).certPem);
}

it.each<{ what: string; leaf: LeafOptions; host: string; lacks: readonly string[] }>([
  { what: 'accepts a matching IP address', leaf: {}, host: '127.0.0.1', lacks: [] },
  {
    what: 'accepts a name that matches a wildcard',
    leaf: { dnsNames: ['*.etcd.lan'] },
    host: 'infra1.etcd.lan',
    lacks: [],
  },
  { what: 'reports a missing IP address', leaf: {}, host: '10.0.0.5', lacks: ['the name 10.0.0.5'] },
  {
    what: 'accepts the extended key usage "any"',
    leaf: { usage: 'any', keyUsage: 'keyEncipherment' },
    host: 'localhost',
    lacks: [],
  },
  {
    what: 'reports that it allows only client authentication',
    leaf: { usage: 'client' },
    host: 'localhost',
    lacks: ['the use as a server'],
  },
  {
    what: 'reports that it allows only server authentication',
    leaf: { usage: 'server' },
    host: 'localhost',
    lacks: ['the use as a client'],
  },
  {
    what: 'reports a name that appears only in the CN',
    leaf: commonNameAlone,
    host: 'infra1.lan',
    lacks: ['the subject alternative name infra1.lan (the CN does not count)'],
  },
])('the check of a peer certificate $what', async ({ leaf, host, lacks }) => {
  expect(lacksForPeers(await certificateWith(leaf), host)).toEqual(lacks);
});

it('lacksForClients reports a wrong hostname, but accepts a name that is only in the Common Name', async () => {
  const certificate = await certificateWith(commonNameAlone);
  expect(lacksForClients(certificate, 'infra1.lan')).toHaveLength(1);
  expect(lacksForClients(certificate, 'infra2.lan')).toEqual([]);
  expect(lacksForClients(await certificateWith({}), 'localhost')).toEqual([]);
});

it.each(['TLSv1.2', 'TLSv1.3'] as const)(
  'certificateAt reads the certificate of a %s port that rejects our client certificate',
  async (maxVersion) => {
    const { certPem: cert, keyPem: key } = await (await TestCa.create()).issue({});
    const server = createServer({ cert, key, maxVersion, requestCert: true });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const endpoint = parseEndpoint(`https://127.0.0.1:${(server.address() as AddressInfo).port}`);
    const seen = await certificateAt(endpoint, null, { of: 'a', isPeer: true }).finally(() => server.close());
    expect(seen).toMatchObject({ port: 'peer', lacks: [] });
  },
);
