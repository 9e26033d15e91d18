import { eastAsianWidth } from 'get-east-asian-width';

/** Colors a text for a terminal, or returns it unchanged. */
export type Paint = (text: string) => string;

/** The colors of a report. */
export interface Palette {
  /** For properties that hold. */
  readonly good: Paint;
  /** For violations, lost messages and crashed processes. */
  readonly bad: Paint;
  /** For unknown results and expected violations. */
  readonly warn: Paint;
  /** For less important text. */
  readonly dim: Paint;
  /** For emphasized text. */
  readonly strong: Paint;
}

/** The layout of a report. */
export interface TextOptions {
  /** The maximum width of a line, at least 40. A longer word is broken. */
  readonly columns: number;
  /** Whether the terminal shows characters outside ASCII. */
  readonly unicode: boolean;
  /** The colors. Pass `plainPalette` for none. */
  readonly palette: Palette;
}

const unchanged: Paint = (text) => text;

/** No colors. */
export const plainPalette: Palette = {
  good: unchanged,
  bad: unchanged,
  warn: unchanged,
  dim: unchanged,
  strong: unchanged,
};

/** The symbols of a text report. */
export interface Glyphs {
  readonly lane: string;
  /** The lane of a process that is down or paused. */
  readonly downLane: string;
  readonly line: string;
  /** The arrow of a duplicated message. */
  readonly brokenLine: string;
  readonly crossing: string;
  readonly leavesRight: string;
  readonly leavesLeft: string;
  readonly headRight: string;
  readonly headLeft: string;
  /** The end of the arrow of a duplicated message. */
  readonly twice: string;
  readonly bad: string;
  readonly good: string;
  readonly bounded: string;
  readonly unknown: string;
  readonly restart: string;
  readonly event: string;
  readonly pause: string;
  /** The line of a step of all processes. */
  readonly everywhere: string;
  readonly arrow: string;
  readonly cut: string;
}

const unicodeGlyphs: Glyphs = {
  lane: '│',
  downLane: '┊',
  line: '─',
  brokenLine: '╌',
  crossing: '┼',
  leavesRight: '├',
  leavesLeft: '┤',
  headRight: '►',
  headLeft: '◄',
  twice: '+',
  bad: '✗',
  good: '✓',
  bounded: '·',
  unknown: '…',
  restart: '↻',
  event: '●',
  pause: '‖',
  everywhere: '═',
  arrow: '→',
  cut: '…',
};

const asciiGlyphs: Glyphs = {
  lane: '|',
  downLane: ':',
  line: '-',
  brokenLine: '.',
  crossing: '+',
  leavesRight: '|',
  leavesLeft: '|',
  headRight: '>',
  headLeft: '<',
  twice: '+',
  bad: 'x',
  good: 'v',
  bounded: '.',
  unknown: '?',
  restart: '^',
  event: '*',
  pause: '=',
  everywhere: '=',
  arrow: '->',
  cut: '~',
};

/** The symbols in Unicode or in ASCII. */
export function glyphsFor(unicode: boolean): Glyphs {
  return unicode ? unicodeGlyphs : asciiGlyphs;
}

/**
 * Breaks a text into lines between its words. A word that is longer than a line is broken after a
 * comma or other punctuation, or before a capital letter, if it has one. A number with groups of
 * digits, such as `10 340 352`, is one word.
 *
 * @param width - The maximum width of a line, at least that of two characters.
 * @param measure - The width of a text, by default in columns.
 * @returns At least one line, which is empty for an empty text.
 */
export function wrap(text: string, width: number, measure: Measure = widthOf): readonly string[] {
  return fill(
    wordsOf(text).flatMap((word) => pieces(word, width, measure)),
    width,
    measure,
  );
}

type Measure = (text: string) => number;

/** Puts words into lines. One that is longer than a line is not broken. */
export function fill(
  words: readonly string[],
  width: number,
  measure: Measure = widthOf,
): readonly string[] {
  const lines: string[] = [];
  for (const word of words) {
    const longer = `${lines.at(-1) ?? ''} ${word}`;
    if (lines.length > 0 && measure(longer) <= width) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines.length === 0 ? [''] : lines;
}

function wordsOf(text: string): readonly string[] {
  return text.split(/(?<!\d) | (?!\d{3}(?!\d))/);
}

/** The parts of a word, each of which fits a line. */
function pieces(word: string, width: number, measure: Measure): readonly string[] {
  if (measure(word) <= width) return [word];
  let end = 0;
  let good = 0;
  for (const character of word) {
    const next = end + character.length;
    if (end > 0 && measure(word.slice(0, next)) > width) break;
    end = next;
    const isBreak = /[^\p{L}\p{N}]$/u.test(character) || /^\p{Lu}/u.test(word.slice(end));
    if (isBreak) good = end;
  }
  // Ignore break points near the start of the word, which would leave the line almost empty.
  const at = [word.lastIndexOf(',', end - 1) + 1, good].find((one) => one * 2 > end) ?? end;
  const rest = word.slice(at);
  return rest === '' ? [word] : [word.slice(0, at), ...pieces(rest, width, measure)];
}

/**
 * Breaks a text into lines with a hanging indent.
 *
 * @param first - The text before the first line. The other lines are indented by its width.
 * @param columns - The maximum width of a line in columns, including the indent.
 */
export function hang(first: string, text: string, columns: number): readonly string[] {
  return indented(first, wrap(text, roomAfter(first, columns)));
}

/**
 * Lists items in lines with a hanging indent, separated by `; `. An item is broken only if it is
 * longer than a line.
 */
export function hangItems(
  first: string,
  items: readonly string[],
  columns: number,
): readonly string[] {
  const width = roomAfter(first, columns);
  const closed = items.map((item, index) => (index + 1 < items.length ? `${item};` : item));
  const words = closed.flatMap((item) => (widthOf(item) > width ? wordsOf(item) : [item]));
  return indented(
    first,
    fill(
      words.flatMap((word) => pieces(word, width, widthOf)),
      width,
    ),
  );
}

function roomAfter(first: string, columns: number): number {
  return Math.max(2, columns - widthOf(first));
}

function indented(first: string, lines: readonly string[]): readonly string[] {
  const indent = ' '.repeat(widthOf(first));
  return lines.map((line, index) => (index === 0 ? first : indent) + line);
}

const mark = /[\p{Mn}\p{Me}\u200b-\u200d\ufe0f]/u;

/** The width of a character in a terminal: 0, 1 or 2 columns. */
export function widthOfCharacter(character: string): number {
  return mark.test(character) ? 0 : eastAsianWidth(character.codePointAt(0) ?? 0);
}

/** The width of a text in a terminal, in columns. The text must have no colors. */
export function widthOf(text: string): number {
  return [...text].reduce((width, character) => width + widthOfCharacter(character), 0);
}

/**
 * A text on one line. Control characters, such as a line break, the start of a color or a change of
 * the text's direction, are written as escapes.
 *
 * Source: Unicode Standard Annex 9, "Unicode Bidirectional Algorithm", section 2.
 */
export function onOneLine(text: string): string {
  const obeyed = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;
  return text.replace(obeyed, (character) => {
    const known = { '\n': '\\n', '\t': '\\t', '\r': '\\r' }[character];
    return known ?? escapeOf(character);
  });
}

/** A text with escapes in place of characters that change its direction. */
export function inReadingOrder(text: string): string {
  return text.replace(/\p{Bidi_Control}/gu, escapeOf);
}

/** The escape codes of a palette. */
const colorCode = String.raw`\u001b\[(?:[12]|22|3[123]|39)m`;
const obeyedByTerminal = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/u.source;
const colorOrObeyed = new RegExp(`${colorCode}|(?!\\n)${obeyedByTerminal}`, 'gu');
/**
 * Matches what GitHub Actions would run as a command in a job's output: `::` at the start of a
 * line, and `##[` anywhere.
 */
const workflowCommand = /^([^\S\n]*):(?=:)|#(?=#\[)/gm;

/**
 * Escapes the control characters and GitHub workflow commands in a text of several lines, so that a
 * user's names can't change the window's title, hide other lines or annotate a job.
 *
 * @param isColored - Whether the text has the colors of a palette. They are kept.
 *
 * Source: GitHub, "Workflow commands for GitHub Actions".
 */
export function terminalText(text: string, isColored: boolean): string {
  return text
    .replace(colorOrObeyed, (found) => (isColored && found.length > 1 ? found : escapedText(found)))
    .replace(workflowCommand, (found) => found.slice(0, -1) + escapeOf(found.slice(-1)));
}

function escapedText(text: string): string {
  return text.replace(/^./su, (first) => onOneLine(first));
}

/** A character as an escape of JavaScript, such as `\u001b`. */
export function escapeOf(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** Quotes a word of a command for the shell, if necessary. */
export function shellWord(word: string): string {
  if (/^(?!#)[\w./:=@%+,#-]+$/.test(word)) return word;
  // Prefer double quotes, which Windows shells read too, unless the word has characters that stay
  // special inside them.
  const isPlain = !/["$`!]|\\\\|\\$/.test(word);
  return isPlain ? `"${word}"` : `'${word.replaceAll("'", "'\\''")}'`;
}

/** Pads a text with spaces to a width. A wider text is unchanged. */
export function padded(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - widthOf(text)));
}

/**
 * Shortens a text to a width. A number at its end, which distinguishes processes, is kept if there
 * is room.
 *
 * @param width - The width in columns, enough for `cut`.
 * @param cut - The sign in place of the omitted part, such as `…`.
 */
export function shortened(text: string, width: number, cut: string): string {
  if (widthOf(text) <= width) return text;
  const ending = /\d*$/.exec(text)?.[0] ?? '';
  const number = widthOf(cut + ending) < width ? ending : '';
  let head = '';
  for (const character of text) {
    if (widthOf(head + character + cut + number) > width) break;
    head += character;
  }
  return head + cut + number;
}

/** Like {@link shortened}, but it doesn't keep a number at the end of the text. */
export function truncated(text: string, width: number, cut: string): string {
  return widthOf(text) <= width ? text : shortened(text + cut, width, cut);
}

/** The name of a color in the palette. */
export type Tint = keyof Palette;

interface Cell {
  readonly character: string;
  readonly tint: Tint | undefined;
}

/** A line of text that is drawn cell by cell. Later text covers earlier text. */
export class Row {
  readonly #cells: Cell[] = [];

  /** Draws a text, without the part left of column 0. */
  put(at: number, text: string, tint?: Tint): void {
    let column = at;
    for (const character of text) {
      const width = widthOfCharacter(character);
      if (column >= 0) this.#set(column, character, tint);
      // A wide character covers the next cell too, so that cell must print nothing.
      if (width === 2) this.#set(column + 1, '', tint);
      column += width;
    }
  }

  /** The colored text of the line, without trailing spaces. */
  render(palette: Palette): string {
    const cells = [...this.#cells];
    while (cells.at(-1)?.character === ' ') cells.pop();
    let line = '';
    for (let index = 0; index < cells.length;) {
      const { tint } = cells[index] as Cell;
      let run = '';
      while (index < cells.length && cells[index]?.tint === tint) {
        run += cells[index]?.character ?? '';
        index += 1;
      }
      line += tint === undefined ? run : palette[tint](run);
    }
    return line;
  }

  #set(column: number, character: string, tint: Tint | undefined): void {
    while (this.#cells.length <= column) this.#cells.push({ character: ' ', tint: undefined });
    this.#cells[column] = { character, tint };
  }
}

/** A whole number with groups of three digits: `10 340 352`. */
export function grouped(number: number | bigint): string {
  return String(typeof number === 'bigint' ? number : Math.round(number)).replace(
    /\B(?=(?:\d{3})+$)/g,
    ' ',
  );
}

/** A text with a capital first letter. */
export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** A number with its noun: `1 state`, `2 states`. */
export function counted(count: number | bigint, one: string, many = pluralOf(one)): string {
  return `${grouped(count)} ${Number(count) === 1 ? one : many}`;
}

/** `server` → `servers`, `process` → `processes`, `proxy` → `proxies`. */
function pluralOf(noun: string): string {
  const stem = noun.replace(/(?<=s|x|ch|sh)$/, 'e').replace(/(?<![aeiou])y$/, 'ie');
  return `${stem}s`;
}

/** An amount of memory with one decimal: `1.5 MiB`. */
export function memoryText(bytes: number): string {
  const units = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'];
  let amount = bytes;
  let unit = 0;
  while (Number(amount.toFixed(1)) >= 1024 && unit < units.length - 1) {
    amount /= 1024;
    unit += 1;
  }
  return `${unit === 0 ? amount : amount.toFixed(1)} ${units[unit]}`;
}

/** A duration: `0.04 s`, `3.2 s`, `2 min 5 s`. */
export function durationText(seconds: number): string {
  // Each threshold is the value that would be rounded up into the next format.
  if (seconds < 0.995) return `${seconds.toFixed(2)} s`;
  if (seconds < 59.95) return `${seconds.toFixed(1)} s`;
  const whole = Math.round(seconds);
  if (whole < 3600) return `${Math.floor(whole / 60)} min ${whole % 60} s`;
  return `${Math.floor(whole / 3600)} h ${Math.floor((whole % 3600) / 60)} min`;
}

/**
 * Escapes a text for a quoted string of Graphviz, in which a backslash begins an escape and an
 * ampersand an entity.
 */
export function dotText(text: string): string {
  return onOneLine(text).replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('&', '&amp;');
}

/**
 * Emphasis in Mermaid, as in Markdown: a star beside a word, and an underscore at one end of it.
 */
const emphasis = /\*+(?=\S)|(?<=\S)\*+|(?<![\p{L}\p{N}])_+|_+(?![\p{L}\p{N}])/gu;

/**
 * Escapes a text for Mermaid, so that it contains no comment, entity, tag, directive, emphasis or
 * formula. Syntax is written as entities, such as `#59;` for a semicolon.
 */
export function mermaidText(text: string): string {
  return onOneLine(text)
    .replace(/[^\p{L}\p{N}\p{M} .,:=()[\]'"+\-/*!?_→…]/gu, mermaidEntity)
    .replace(emphasis, (signs) => [...signs].map(mermaidEntity).join(''))
    .replace(/^((?:no)?wrap):/i, (_, word: string) => `${word}${mermaidEntity(':')}`);
}

/** A character as an entity. */
function mermaidEntity(character: string): string {
  return `#${character.codePointAt(0)};`;
}

/**
 * Syntax of state diagrams only: the end of a text, a list, a link, and the direction of the
 * diagram.
 */
const syntax = /[:"]|^[-+](?=\s)|\](?=\()|d(?=irection\s+(?:TB|BT|RL|LR))/gi;

/** Texts for a state diagram, one below the other. Long texts are wrapped. */
export function mermaidStateText(texts: readonly string[], columns: number): string {
  return texts
    .flatMap((text) => wrap(text, columns))
    .map((line) => mermaidText(line).replace(syntax, mermaidEntity))
    .join('<br/>');
}

/** A text, or its parts in order if it may be too long for one string. */
export type Text = string | Iterable<string>;

/**
 * An object as JSON with a line for each field and each item of a list, so that two files can be
 * compared line by line. Ends with a line break.
 */
export function* jsonLines(object: object): Iterable<string> {
  const isOpen = (value: unknown, level: number) =>
    level === 0 || (level === 1 && Array.isArray(value));
  yield* jsonParts(object, (value, level) => (isOpen(value, level) ? undefined : textOf(value)));
  yield '\n';
}

/** A value as indented JSON. Ends with a line break. */
export function* jsonText(value: unknown): Iterable<string> {
  // The depth to which JSON is written piece by piece. It reaches the steps of the traces in a
  // check's result.
  const levelsInParts = 5;
  yield* jsonParts(value, (one, level) => {
    // JSON escapes line breaks in strings, so every line break here starts a line that needs the
    // indent.
    const indent = `\n${'  '.repeat(level)}`;
    return level < levelsInParts ? undefined : textOf(one, 2).replaceAll('\n', indent);
  });
  yield '\n';
}

function textOf(value: unknown, indent?: number): string {
  return JSON.stringify(value, undefined, indent) ?? 'null';
}

/** @param textAt - The text of a value at this level; undefined to write its members one by one. */
function* jsonParts(
  value: unknown,
  textAt: (value: unknown, level: number) => string | undefined,
  level = 0,
): Iterable<string> {
  const isOpen = typeof value === 'object' && value !== null;
  const text = isOpen ? textAt(value, level) : textOf(value);
  if (text !== undefined || !isOpen) {
    yield text ?? '';
    return;
  }
  const isList = Array.isArray(value);
  const members = isList
    ? value.map((item: unknown) => ['', item] as const)
    : Object.entries(value).filter(([, member]) => member !== undefined);
  if (members.length === 0) {
    yield isList ? '[]' : '{}';
    return;
  }
  const indent = `\n${'  '.repeat(level)}`;
  let before = `${isList ? '[' : '{'}${indent}  `;
  for (const [key, member] of members) {
    yield isList ? before : `${before}${JSON.stringify(key)}: `;
    yield* jsonParts(member, textAt, level + 1);
    before = `,${indent}  `;
  }
  yield `${indent}${isList ? ']' : '}'}`;
}

/**
 * The sections of a report that aren't empty, with an empty line between them. No line break at the
 * end.
 */
export function sectionsText(sections: readonly (readonly string[])[]): string {
  const full = sections.filter((lines) => lines.length > 0);
  return full.map((lines) => lines.join('\n')).join('\n\n');
}
