/** Tokens of `--auth-token jwt`, with keys of each kind. */
import {
  createHmac,
  generateKeyPairSync,
  type KeyExportOptions,
  type KeyObject,
  type KeyPairKeyObjectResult,
  randomBytes,
} from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { type JwtKeys, jwtMethods, JwtTokens } from '../../../src/node/rpc/jwt-tokens.ts';

const rsa = generateKeyPairSync('rsa', { modulusLength: 2_048 });
const pairs: Readonly<Record<string, KeyPairKeyObjectResult>> = {
  RS: rsa,
  PS: rsa,
  ES256: generateKeyPairSync('ec', { namedCurve: 'prime256v1' }),
  ES384: generateKeyPairSync('ec', { namedCurve: 'secp384r1' }),
  ES512: generateKeyPairSync('ec', { namedCurve: 'secp521r1' }),
  EdDSA: generateKeyPairSync('ed25519'),
};
const secret = randomBytes(64);

function pemOf(key: KeyObject, type: 'pkcs8' | 'spki'): Buffer {
  return Buffer.from(key.export({ type, format: 'pem' } as KeyExportOptions<'pem'>));
}

function keysFor(method: string): JwtKeys {
  if (method.startsWith('HS')) return { method, privateKey: secret, publicKey: null };
  const { publicKey, privateKey } = pairs[method] ?? pairs[method.slice(0, 2)]!;
  return { method, privateKey: pemOf(privateKey, 'pkcs8'), publicKey: pemOf(publicKey, 'spki') };
}

let nowMs = 1_700_000_000_000;
const tokensWith = (keys: JwtKeys): JwtTokens => new JwtTokens(keys, 60_000, () => nowMs);

async function tokenOf(tokens: JwtTokens): Promise<string> {
  const token = await tokens.issue('al', 7);
  if (typeof token !== 'string') throw new Error(token.message);
  return token;
}

describe.each(jwtMethods)('a JWT signed with %s', (method) => {
  it('identifies its user until it expires', async () => {
    const token = await tokenOf(tokensWith(keysFor(method)));
    const other = tokensWith(keysFor(method));
    expect(other.infoOf(token)).toMatchObject({ user: 'al', revision: 7 });
    nowMs += 59_000;
    expect(other.infoOf(token)).not.toBeNull();
    nowMs += 1_000;
    expect(other.infoOf(token)).toBeNull();
  });

  it('is invalid if any part is changed, or if it is signed differently', async () => {
    const tokens = tokensWith(keysFor(method));
    const token = await tokenOf(tokens);
    const [header, payload, signature] = token.split('.') as [string, string, string];
    const forged = Buffer.from(JSON.stringify({ exp: 9e9, revision: 7, username: 'root' })).toString('base64url');
    const unsigned = Buffer.from('{"alg":"none","typ":"JWT"}').toString('base64url');
    const wrong = [
      ...['', '.', '..', 'x', 'x.1', `${header}.${payload}`, `${token}.`, `${header}.${payload}.`],
      `${header}.${forged}.${signature}`,
      `${unsigned}.${forged}.`,
      `${unsigned}.${payload}.${signature}`,
      `${header}.${payload}.${signature.slice(0, -8)}`,
      `${header}.${payload}.${signature}AAAA`,
    ];
    expect(wrong.filter((each) => tokens.infoOf(each) !== null)).toEqual([]);
  });
});

describe('a JWT that another program issued', () => {
  const now = (): number => Math.floor(nowMs / 1e3);
  const isTaken = (claims: object): boolean => {
    const text = [{ alg: 'HS256' }, { username: 'al', revision: 7, ...claims }]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.');
    const signature = createHmac('sha256', secret).update(text).digest('base64url');
    return tokensWith(keysFor('HS256')).infoOf(`${text}.${signature}`) !== null;
  };

  const claimCases = [
    { what: 'has no exp claim', claims: () => ({}), taken: true },
    { what: 'has exp 0, which means no expiry', claims: () => ({ exp: 0 }), taken: true },
    { what: 'has expired', claims: () => ({ exp: now() }), taken: false },
    { what: 'expires within this second', claims: () => ({ exp: now() + 0.9 }), taken: false },
    { what: 'has reached its nbf time', claims: () => ({ nbf: now(), exp: now() + 9 }), taken: true },
    { what: 'has its nbf time in the future', claims: () => ({ nbf: now() + 1, exp: now() + 9 }), taken: false },
    { what: 'has a string as its expiry', claims: () => ({ exp: String(now() + 9) }), taken: false },
    { what: 'has null as its nbf time', claims: () => ({ nbf: null }), taken: false },
  ];
  for (const { what, claims, taken } of claimCases)
    it(`is ${taken ? 'accepted' : 'rejected'} if it ${what}`, () => expect(isTaken(claims())).toBe(taken));

  it('is accepted once its validity period has begun', () => {
    const begins = now() + 5;
    expect(isTaken({ nbf: begins })).toBe(false);
    nowMs += 5_000;
    expect(isTaken({ nbf: begins })).toBe(true);
  });
});

it('rejects a forged JWT that uses the public key as an HMAC secret', async () => {
  const { publicKey } = keysFor('RS256');
  const forged = await tokenOf(tokensWith({ method: 'HS256', privateKey: publicKey, publicKey: null }));
  expect(tokensWith(keysFor('RS256')).infoOf(forged)).toBeNull();
});

it('a server without a private key can verify JWTs, but cannot issue them', async () => {
  const tokens = tokensWith({ ...keysFor('ES256'), privateKey: null });
  expect(tokens.infoOf(await tokenOf(tokensWith(keysFor('ES256'))))).not.toBeNull();
  expect(await tokens.issue('al', 7)).toMatchObject({ message: 'auth: token signing attempted with verify-only key' });
});

it.each([
  { says: 'unknown sign-method none', keys: { ...keysFor('RS256'), method: 'none' } },
  { says: 'HS256 needs a priv-key', keys: { method: 'HS256', privateKey: null, publicKey: secret } },
  { says: 'RS256 needs a priv-key or a pub-key', keys: { method: 'RS256', privateKey: null, publicKey: null } },
  { says: 'RS256 needs an rsa key', keys: { ...keysFor('ES256'), method: 'RS256' } },
  { says: 'ES384 needs a secp384r1 key', keys: { ...keysFor('ES256'), method: 'ES384' } },
  { says: 'pub-key does not match priv-key', keys: { ...keysFor('ES256'), publicKey: otherKey() } },
])('an unusable JWT key configuration is rejected with the error $says', ({ says, keys }) => {
  expect(() => tokensWith(keys)).toThrow(says);
});

function otherKey(): Buffer {
  return pemOf(generateKeyPairSync('ec', { namedCurve: 'prime256v1' }).publicKey, 'spki');
}
