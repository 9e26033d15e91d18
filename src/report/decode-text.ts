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
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return JSON.parse(withoutExtras(text)) as unknown;
  }
}

/** JSON without comments and trailing commas. Cost: one pass, also if a string or a comment never ends. */
function withoutExtras(text: string): string {
  const parts: string[] = [];
  /** The index of the last part, if it is a comma. */
  let comma: number | undefined;
  for (let at = 0, end; at < text.length; at = end) {
    end = pieceEnd(text, at);
    const piece = text.slice(at, end);
    if (/^(?:\s|\/\/)/.test(piece) || (piece.startsWith('/*') && piece.endsWith('*/'))) {
      parts.push(/^\s/.test(piece) ? piece : ' ');
      continue;
    }
    if (comma !== undefined && (piece === ']' || piece === '}')) parts[comma] = '';
    comma = piece === ',' ? parts.length : undefined;
    parts.push(piece);
  }
  return parts.join('');
}

const plainPiece = /\/\/.*|\/\*[^]*?(?:\*\/|$)|\s+|[\w.+-]+|[^]/y;

/** The end of the string, comment, word or sign that starts at a position. A pattern for strings would overflow its stack. */
function pieceEnd(text: string, start: number): number {
  if (text[start] !== '"') {
    plainPiece.lastIndex = start;
    plainPiece.test(text);
    return plainPiece.lastIndex;
  }
  let at = start + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at + 1;
}
