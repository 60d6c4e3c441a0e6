/** Finds the entries of a zip archive whose index is missing, by their local headers (APPNOTE.TXT 4.3.7 and 4.3.9). */
const headerSignature = 'PK\x03\x04';
const headerBytes = 30;
const descriptorSignature = 'PK\x07\x08';
const descriptorBytes = 16;
const flags = { encrypted: 1, hasDescriptor: 8 };

export interface RecoveredEntry {
  readonly name: string;
  readonly isEncrypted: boolean;
  readonly method: number;
  readonly dosDate: number;
  readonly dosTime: number;
  readonly data: Buffer;
  /** Null if the archive ends inside this entry. */
  readonly expected: { readonly checksum: number; readonly sizeBytes: number } | null;
}

export function* recoverEntries(zip: Buffer): Generator<RecoveredEntry> {
  for (let at = 0; at >= 0 && at + headerBytes <= zip.length;) {
    const flagBits = zip.readUInt16LE(at + 6);
    const nameEnd = at + headerBytes + zip.readUInt16LE(at + 26);
    const start = nameEnd + zip.readUInt16LE(at + 28);
    if (start > zip.length) return;
    // The checksum, the compressed size and the size are adjacent, in the header or in a descriptor after the data.
    const fields = flagBits & flags.hasDescriptor ? descriptorFields(zip, start) : at + 14;
    const end = fields === null ? Infinity : start + zip.readUInt32LE(fields + 4);
    const isComplete = fields !== null && end <= zip.length;
    yield {
      name: zip.toString('utf8', at + headerBytes, nameEnd),
      isEncrypted: (flagBits & flags.encrypted) !== 0,
      method: zip.readUInt16LE(at + 8),
      dosTime: zip.readUInt16LE(at + 10),
      dosDate: zip.readUInt16LE(at + 12),
      data: zip.subarray(start, end),
      expected: isComplete ? { checksum: zip.readUInt32LE(fields), sizeBytes: zip.readUInt32LE(fields + 8) } : null,
    };
    at = isComplete ? zip.indexOf(headerSignature, end) : -1;
  }
}

/** The signature can also occur in the data. The real descriptor states its own distance from the start of the data. */
function descriptorFields(zip: Buffer, start: number): number | null {
  let at = zip.indexOf(descriptorSignature, start);
  for (; at >= 0 && at + descriptorBytes <= zip.length; at = zip.indexOf(descriptorSignature, at + 1))
    if (zip.readUInt32LE(at + 8) === at - start) return at + 4;
  return null;
}
