/**
 * The text of a file that another program may have written: Windows' Notepad and PowerShell put a byte order mark
 * before it, or write UTF-16.
 */
export function decodeText(bytes: Uint8Array): string {
  // The decoder removes the byte order mark.
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

/** The text of a file that is read in parts: see {@link decodeText}. */
export async function* decodeChunks(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  for await (const chunk of chunks) {
    decoder ??= new TextDecoder(encodingOf(chunk));
    yield decoder.decode(chunk, { stream: true });
  }
  if (decoder !== undefined) yield decoder.decode();
}

function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

/**
 * Reads JSON that a person may have written, with comments and trailing commas, as in tsconfig.json.
 *
 * @throws SyntaxError
 */
export function parseLenientJson(text: string): unknown {
  // Texts come first in both patterns, so that nothing inside them matches.
  const plain = text
    .replaceAll(
      /("(?:[^"\\\n]|\\.)*")|\/\/.*|\/\*[^]*?\*\//g,
      (_, string?: string) => string ?? ' ',
    )
    .replaceAll(/("(?:[^"\\\n]|\\.)*")|,(?=\s*[\]}])/g, (_, string?: string) => string ?? '');
  return JSON.parse(plain) as unknown;
}
