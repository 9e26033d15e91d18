import stripJsonComments from 'strip-json-comments';

/**
 * The text of a file in UTF-8, without the byte order mark that Windows' Notepad may put before it.
 */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

/**
 * Whether a file that was decoded as UTF-8 is really in UTF-16, which `>` writes in Windows
 * PowerShell. Its text then starts with an undecodable byte order mark, or every other character is
 * a zero.
 */
export function isMisreadUtf16(text: string): boolean {
  return /^(?:\uFFFD{2}|\0?[^\0]\0[^\0]\0)/.test(text);
}

/**
 * Reads JSON that a person may have written, with comments and trailing commas, as in
 * tsconfig.json.
 *
 * @throws SyntaxError
 */
export function parseLenientJson(text: string): unknown {
  return JSON.parse(stripJsonComments(text, { trailingCommas: true })) as unknown;
}
