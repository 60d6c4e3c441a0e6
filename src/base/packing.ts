/** How a file is compressed or encrypted, by its first bytes. */
export type Packing = 'gzip' | 'zip' | 'zstd' | 'xz' | 'bzip2' | 'lz4' | '7z' | 'tar' | 'gpg' | 'age' | 'openssl';

/** The first bytes, as Latin-1. */
const signatures: readonly (readonly [Packing, RegExp])[] = [
  ['gzip', /^\x1f\x8b/],
  ['zip', /^PK\x03\x04/],
  ['zstd', /^\x28\xb5\x2f\xfd/],
  ['xz', /^\xfd7zXZ/],
  ['bzip2', /^BZh/],
  ['lz4', /^\x04\x22\x4d\x18/],
  ['7z', /^7z\xbc\xaf\x27\x1c/],
  ['tar', /^[^]{257}ustar/],
  // As text, or as a packet with the key for somebody or for a password.
  ['gpg', /^(-----BEGIN PGP|[\x84-\x86].{1,2}\x03|\x8c.\x04|\xc1.{1,2}\x03|\xc3.[\x04-\x06])/s],
  ['age', /^(age-encryption\.org|-----BEGIN AGE)/],
  ['openssl', /^(Salted__|U2FsdGVk)/],
];

/** Null for a file that is not packed. `head` are its first bytes. */
export function packingOf(head: Buffer): Packing | null {
  const text = head.toString('latin1', 0, 512);
  return signatures.find(([, starts]) => starts.test(text))?.[0] ?? null;
}

/** As in "it is …". */
export function packedWords(packing: Packing | null): string {
  if (packing === 'tar') return 'a tar archive';
  return packing === 'gpg' || packing === 'age' || packing === 'openssl'
    ? `encrypted with ${packing}`
    : `compressed with ${packing}`;
}
