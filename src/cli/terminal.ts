import { createRequire } from 'node:module';
import { styleText } from 'node:util';
import { terminalText, type TextOptions } from '../report/text-layout.ts';

/** An output stream, which may be a terminal. */
export type Output = Pick<NodeJS.WriteStream, 'write'> & {
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly rows?: number;
};

/** The streams whose text has colors. */
const colored = new WeakSet<Output>();

/**
 * Prints a text with its control characters escaped, except for Faultline's own colors. Everything
 * that people read goes through this function, because anything in it may come from a user's file.
 *
 * @returns Whether the stream can take more.
 */
export function writeOut(text: string, stream: Output = process.stdout): boolean {
  return stream.write(terminalText(text, colored.has(stream)));
}

/** Clears a terminal, with what has scrolled away. Does nothing to a file or a pipe. */
export function clearScreen(): void {
  if (process.stdout.isTTY) process.stdout.write('\u001B[2J\u001B[3J\u001B[H');
}

/** The text options for a stream: its width, its colors, and whether it supports Unicode. */
export function textOptions(
  given: { readonly options: Readonly<Record<'color' | 'ascii', boolean | undefined>> } | undefined,
  stream: Output = process.stdout,
): TextOptions {
  const color = given?.options.color;
  const ascii = given?.options.ascii;
  // Node leaves a text as it is if the stream or the environment rules out colors.
  const isColored = color ?? styleText('red', '', { stream: stream as NodeJS.WriteStream }) !== '';
  if (isColored) colored.add(stream);
  const styled = (format: Parameters<typeof styleText>[0]) => (text: string) =>
    isColored ? styleText(format, text, { validateStream: false }) : text;
  return {
    columns: Math.max(40, stream.isTTY === true ? (stream.columns ?? 80) : 80),
    unicode: ascii !== true && showsUnicode(),
    palette: {
      good: styled('green'),
      bad: styled('red'),
      warn: styled('yellow'),
      dim: styled('dim'),
      strong: styled('bold'),
    },
  };
}

/** Whether to use Unicode: always, except in a C locale and on the Linux console. */
function showsUnicode(): boolean {
  const { LC_ALL, LC_CTYPE, LANG, TERM } = process.env;
  const locale = [LC_ALL, LC_CTYPE, LANG].find((one) => one !== undefined && one !== '');
  return TERM !== 'linux' && locale !== 'C' && locale !== 'POSIX';
}

/** `faultline 1.2.3`. */
export function versionText(): string {
  // Use the name in `exports`, which works from both src and dist.
  const { version } = createRequire(import.meta.url)('faultline/package.json') as {
    version: string;
  };
  return `faultline ${version}\n`;
}
