/**
 * Tests which certificate chains are accepted in the cases where OpenSSL objects. test/peers/node/recipes.test.ts
 * compares the results with etcd.
 */
import { X509Certificate } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import { chainFaultOf, type CertificateUse, trustedIn } from '../../src/base/certificate-chain.ts';
import { type AuthorityOptions, type KeyPair, type LeafOptions, TestCa } from '../tools/certificates.ts';

let root: TestCa;
beforeAll(async () => void (root = await TestCa.create('root')));

function fault(
  shown: readonly Pick<KeyPair, 'certPem'>[],
  trusted = root.certPem,
  use: CertificateUse = 'client',
): string {
  const raw = shown.map(({ certPem }) => new X509Certificate(certPem).raw);
  return chainFaultOf({ shown: raw, trusted: trustedIn(trusted), use }) ?? 'good';
}

const unknown = 'x509: certificate signed by unknown authority';

describe('a certificate issued by a root CA', () => {
  it.each<{ what: string; leaf: LeafOptions; use?: CertificateUse; says: string | RegExp }>([
    { what: 'for both client and server authentication', leaf: {}, says: 'good' },
    { what: 'whose only key usage is keyEncipherment', leaf: { keyUsage: 'keyEncipherment' }, says: 'good' },
    { what: 'with the extended key usage "any", used by a client', leaf: { usage: 'any' }, says: 'good' },
    {
      what: 'with the extended key usage "any", used by a server',
      leaf: { usage: 'any' },
      use: 'server',
      says: 'good',
    },
    {
      what: 'for servers only, used by a client',
      leaf: { usage: 'server' },
      says: /incompatible key usage.*not for clients/,
    },
    { what: 'for clients only, used by a server', leaf: { usage: 'client' }, use: 'server', says: /not for servers/ },
    { what: 'that has expired', leaf: { validFromDays: -9, validToDays: -2 }, says: /expired or is not yet valid/ },
    { what: 'that is not valid yet', leaf: { validFromDays: 2 }, says: /expired or is not yet valid/ },
  ])('$what gets the verification result $says', async ({ leaf, use, says }) => {
    expect(fault([await root.issue(leaf)], root.certPem, use)).toMatch(says);
  });
});

describe('a certificate issued by an intermediate CA', () => {
  const onlyLan = '3009a007300582036c616e'; // permitted: DNS:lan
  it.each<{ what: string; below: AuthorityOptions; says: string | RegExp }>([
    { what: 'that is valid', below: {}, says: 'good' },
    { what: 'that has expired', below: { validFromDays: -9, validToDays: -2 }, says: /expired.*intermediate/ },
    { what: 'that is not marked as a CA', below: { isCa: false }, says: /not a CA/ },
    { what: 'that is for servers only', below: { usage: 'server' }, says: /intermediate.*not for clients/ },
    { what: 'that has a path length limit of 0', below: { pathLength: 0 }, says: 'good' },
    {
      what: 'that has name constraints',
      below: { extension: ['2.5.29.30', onlyLan] },
      says: /has name constraints/,
    },
    {
      what: 'that has an unknown critical extension',
      below: { extension: ['1.2.3.4', '0500'] },
      says: /unhandled critical extension/,
    },
  ])('gets the verification result $says if the CA is one $what', async ({ below, says }) => {
    const inter = await root.intermediate(below);
    expect(fault([await inter.issue(), inter])).toMatch(says);
  });

  it('needs the intermediate, either from the client or among the trusted certificates', async () => {
    const inter = await root.intermediate();
    const leaf = await inter.issue();
    expect(fault([leaf])).toBe(unknown);
    expect(fault([leaf], inter.certPem)).toBe('good');
    expect(fault([leaf], `${inter.certPem}\n${root.certPem}`)).toBe('good');
  });

  it("is rejected if the chain exceeds a CA's path length constraint", async () => {
    const first = await root.intermediate({ name: 'first', pathLength: 0 });
    const second = await first.intermediate({ name: 'second' });
    expect(fault([await second.issue(), second, first])).toMatch(/too many intermediates.*first/);
  });
});

describe('an untrusted client is rejected', () => {
  it('when its root has the same name and key identifier as the trusted root', async () => {
    const twin = await TestCa.create('root', { keyIdentifier: root.keyIdentifier! });
    const leaf = await twin.issue({ keyUsage: 'keyEncipherment' });
    expect(fault([leaf])).toBe(unknown);
    expect(fault([leaf, twin])).toBe(unknown);
    expect(fault([leaf, twin, root])).toBe(unknown);
    expect(fault([leaf, twin], `${twin.certPem}\n${root.certPem}`)).toBe('good');
  });

  it('when its issuer is a valid certificate that is not a CA', async () => {
    const leaf = await root.intermediate({ isCa: false, name: 'a client' });
    expect(fault([await leaf.issue(), leaf])).toMatch(/"CN=a client" is not a CA/);
    expect(fault([await leaf.issue()], `${leaf.certPem}\n${root.certPem}`)).toMatch(/is not a CA/);
  });

  it('when it appends the trusted root to a foreign chain', async () => {
    const other = await TestCa.create('other');
    const inter = await other.intermediate({ name: 'root' });
    expect(fault([await inter.issue(), inter, other, root])).toBe(unknown);
  });

  it('when it sends data that is not a certificate', () => {
    expect(chainFaultOf({ shown: [], trusted: trustedIn(root.certPem), use: 'client' })).not.toBeNull();
    expect(chainFaultOf({ shown: [Buffer.from('3003020101', 'hex')], trusted: [], use: 'client' })).toMatch(
      /cannot be read/,
    );
  });

  it('after a bounded amount of work, however many candidate chains it sends', async () => {
    const twins = await Promise.all(Array.from({ length: 30 }, () => TestCa.create('root')));
    expect(
      fault(
        [await twins[0]!.issue(), ...twins.slice(1)],
        twins
          .slice(1)
          .map(({ certPem }) => certPem)
          .join('\n'),
      ),
    ).toMatch(/too many possible chains/);
  });
});

it('a certificate is rejected if it or its issuer is revoked', async () => {
  const inter = await root.intermediate();
  const leaf = await inter.issue();
  const shown = [leaf, inter].map(({ certPem }) => new X509Certificate(certPem));
  const refusal = (revoked: X509Certificate): string | null =>
    chainFaultOf({
      shown: shown.map(({ raw }) => raw),
      trusted: trustedIn(root.certPem),
      use: 'client',
      isRevoked: (serial) => serial === revoked.serialNumber,
    });
  for (const each of shown) expect(refusal(each)).toMatch(/is revoked/);
  expect(refusal(new X509Certificate(root.certPem))).toBeNull(); // a root is trusted by the operator's word
});

it('a file of trusted certificates may contain comments, CRLF line endings and unreadable certificates', () => {
  const broken = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
  const text = `\ufeff# ours\r\n${root.certPem.replaceAll('\n', '\r\n')}\r\nSubject: x\r\n${broken}${root.certPem}`;
  expect(trustedIn(text)).toHaveLength(2);
});
