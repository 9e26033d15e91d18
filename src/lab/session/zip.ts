/** A file in an archive. */
export interface ZippedFile {
  /** Without folders, in ASCII. */
  readonly name: string;
  readonly content: Uint8Array<ArrayBuffer>;
}

/**
 * Puts files into a ZIP archive without compressing them, which suits PNG files.
 *
 * Source: PKWARE, ".ZIP File Format Specification" (APPNOTE), §4.3.
 */
export function zipped(files: readonly ZippedFile[]): Blob {
  let offset = 0;
  const entries = files.map(({ name, content }) => {
    const encoded = new TextEncoder().encode(name);
    // Version, flags, method, time, date (1 January 1980), checksum, both sizes, and the lengths of name and extra field.
    const shared = [u16(20), u16(0), u16(0), u16(0), u16(0x21), u32(crc32(content))];
    const sizes = [u32(content.length), u32(content.length), u16(encoded.length), u16(0)];
    const local = [u32(0x04034b50), ...shared, ...sizes, encoded, content];
    // Comment, disk, attributes, and where the file begins.
    const place = [u16(0), u16(0), u16(0), u32(0), u32(offset)];
    const central = [u32(0x02014b50), u16(20), ...shared, ...sizes, ...place, encoded];
    offset += lengthOf(local);
    return { local, central };
  });
  const directory = entries.flatMap(({ central }) => central);
  const counts = [u16(0), u16(0), u16(files.length), u16(files.length)];
  const end = [u32(0x06054b50), ...counts, u32(lengthOf(directory)), u32(offset), u16(0)];
  return new Blob([...entries.flatMap(({ local }) => local), ...directory, ...end], {
    type: 'application/zip',
  });
}

function lengthOf(parts: readonly Uint8Array[]): number {
  return parts.reduce((sum, { length }) => sum + length, 0);
}

function u16(value: number): Uint8Array<ArrayBuffer> {
  return new Uint8Array([value, value >>> 8]);
}

function u32(value: number): Uint8Array<ArrayBuffer> {
  return new Uint8Array([value, value >>> 8, value >>> 16, value >>> 24]);
}

/** The CRC-32 of each byte. */
const remainders = Uint32Array.from({ length: 256 }, (_, byte) => {
  let remainder = byte;
  for (let bit = 0; bit < 8; bit += 1) {
    remainder = remainder & 1 ? (remainder >>> 1) ^ 0xedb88320 : remainder >>> 1;
  }
  return remainder;
});

function crc32(bytes: Uint8Array): number {
  let sum = 0xffffffff;
  for (const byte of bytes) sum = (sum >>> 8) ^ (remainders[(sum ^ byte) & 0xff] as number);
  return sum ^ 0xffffffff;
}
