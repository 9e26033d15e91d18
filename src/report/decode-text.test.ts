import { expect, it } from 'vitest';
import { decodeText, isMisreadUtf16, parseLenientJson } from './decode-text.ts';

it.each([
  ['UTF-8', [0x7b, 0xc3, 0xa9, 0x7d]],
  ['UTF-8 with a byte order mark', [0xef, 0xbb, 0xbf, 0x7b, 0xc3, 0xa9, 0x7d]],
])('reads %s', (_, bytes) => {
  expect(decodeText(Uint8Array.from(bytes))).toBe('{é}');
});

it('reads a long string beside a comment, and refuses comments that never end', () => {
  const long = 'x'.repeat(10_000_000);
  expect(parseLenientJson(`["${long}", /* a */ "//", ]`)).toEqual([long, '//']);
  expect(() => parseLenientJson(`[1] ${'/* '.repeat(100_000)}`)).toThrow(SyntaxError);
});

it.each(['', '{}', '\0\0\0\0{}', '{\0\0\0\0', '// Caf\uFFFD'])(
  "doesn't take %j for UTF-16",
  (text) => {
    expect(isMisreadUtf16(text)).toBe(false);
  },
);
