import { expect, it } from 'vitest';
import { decodeChunks, decodeText, parseLenientJson } from './decode-text.ts';

it.each([
  ['UTF-8', [0x7b, 0xc3, 0xa9, 0x7d]],
  ['UTF-8 with a byte order mark', [0xef, 0xbb, 0xbf, 0x7b, 0xc3, 0xa9, 0x7d]],
  ['UTF-16, little-endian', [0xff, 0xfe, 0x7b, 0, 0xe9, 0, 0x7d, 0]],
  ['UTF-16, big-endian', [0xfe, 0xff, 0, 0x7b, 0, 0xe9, 0, 0x7d]],
])('reads %s', async (_, bytes) => {
  expect(decodeText(Uint8Array.from(bytes))).toBe('{é}');
  // A character can be cut in two.
  const chunks = [bytes.slice(0, 4), bytes.slice(4)].map((one) => Uint8Array.from(one));
  let text = '';
  for await (const part of decodeChunks(ReadableStream.from(chunks))) text += part;
  expect(text).toBe('{é}');
});

it('reads a long string beside a comment, and refuses comments that never end', () => {
  const long = 'x'.repeat(10_000_000);
  expect(parseLenientJson(`["${long}", /* a */ "//", ]`)).toEqual([long, '//']);
  expect(() => parseLenientJson(`[1] ${'/* '.repeat(100_000)}`)).toThrow(SyntaxError);
});
