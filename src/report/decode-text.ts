import stripJsonComments from 'strip-json-comments';

/**
 * The text of a file in UTF-8, without the byte order mark that Windows' Notepad may put before it.
 */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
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
