import {
  keyOf,
  parseFunction,
  parseSource,
  sourceText,
  stringIn,
  type ParsedFunction,
} from './function-source.ts';

/**
 * A short text for an inline function of a chart, read from its source code: `context.retries > 3`.
 * The text is the same whether Node.js runs the TypeScript file itself or a compiled copy, but not
 * in minified code.
 */
export interface CodeText {
  /** The returned expression, or the first statement. */
  readonly text: string;
  /** The type in the object that the function returns: `NEXT` for `() => ({ type: 'NEXT' })`. */
  readonly type: string | undefined;
  /** The keys of the object that the function returns. */
  readonly keys: readonly string[];
}

/** The maximum length of a function's text. Longer texts are cut off with `…`. */
const lengthMax = 72;

/**
 * Reads the source code of a function.
 *
 * @returns undefined for a function that is not written in JavaScript, such as a bound one.
 */
export function codeText(code: (...args: never[]) => unknown): CodeText | undefined {
  if (!known.has(code)) known.set(code, withWrittenText(sourceText(code)));
  return known.get(code);
}

/**
 * Like {@link codeText}, but the text is empty unless the function is one short expression. A
 * picture shows no other code.
 */
export function shortExpression(code: (...args: never[]) => unknown): CodeText | undefined {
  const read = codeText(code);
  const root = parseFunction(code)?.root;
  if (read === undefined || root === undefined || !('params' in root)) return undefined;
  const statements = root.body.type === 'BlockStatement' ? root.body.body : undefined;
  const isWhole = statements === undefined || statements[0]?.type === 'ReturnStatement';
  const isShort = read.text.length <= expressionLengthMax && !read.text.endsWith('…');
  return isWhole && isShort ? read : { ...read, text: '' };
}

/** The maximum length of an expression in a picture: two lines of a label. */
const expressionLengthMax = 56;

const known = new WeakMap<object, CodeText | undefined>();

/**
 * Finds the original source of some compiled code, and returns the file's text from that position
 * on.
 */
type FindWritten = (compiled: string) => string | undefined;

/**
 * The functions that look up original source code. The most recently added one comes first, because
 * it is the most likely to match.
 */
const finders: FindWritten[] = [];

/** Lets labels show functions as they were written, instead of what a compiler has made of them. */
export function addWrittenCode(find: FindWritten): void {
  finders.unshift(find);
}

function withWrittenText(compiled: string): CodeText | undefined {
  const read = readSource(compiled);
  if (read === undefined) return undefined;
  for (const find of finders) {
    const written = find(compiled);
    const text = written === undefined ? undefined : writtenText(written);
    if (text !== undefined) return { ...read, text };
  }
  return read;
}

/**
 * The text of a function in TypeScript, with the author's spelling and spaces. Other code may
 * follow it.
 */
export function writtenText(source: string): string | undefined {
  const { said, more } = firstStatementOf(tokensOf(source)) ?? {};
  if (said === undefined) return undefined;
  const words = said.map(({ written, isSpaced, isFirst }, index) => {
    const isApart = index > 0 && isSpaced && !(isFirst && isTight(said, index));
    const isLastComma =
      written === ',' && said[index + 1]?.isFirst && ')]}'.includes(said[index + 1]!.text);
    return isLastComma === true ? '' : (isApart ? ' ' : '') + written;
  });
  return shortened(words.join('').replace(/\s+/g, ' ') + more);
}

/** Computes a {@link CodeText} from a function's source code as the runtime reports it. */
export function readSource(source: string): CodeText | undefined {
  const { said, more } = firstStatementOf(plainTokens(tokensOf(source))) ?? {};
  if (said === undefined || /\{\s*\[native code\]\s*\}$/.test(source)) return undefined;
  return {
    text: shortened(printed(said) + more),
    ...returnedObject(parseSource(source)),
  };
}

/** The type and the keys of the object literal that a function returns last. */
function returnedObject(parsed: ParsedFunction | undefined): Omit<CodeText, 'text'> {
  // A `return` in a branch is only one of several results.
  const result = parsed?.results.findLast((node) => parsed.ancestorsOf(node).length <= 3);
  if (result?.type !== 'ObjectExpression') return { type: undefined, keys: [] };
  const fields = result.properties.filter((field) => field.type === 'Property');
  const type = fields.findLast((field) => keyOf(field) === 'type')?.value;
  return {
    type:
      type?.type === 'TemplateLiteral' ? parsed!.textOf(type).slice(1, -1) : type && stringIn(type),
    keys: [...new Set(fields.flatMap((field) => keyOf(field) ?? []))],
  };
}

/**
 * The name of an inline guard: the function's name, or else its code. Saved events contain this
 * name.
 */
export function nameOfGuard(guard: (...given: never[]) => unknown): string {
  if (guard.name !== '' && guard.name !== 'guard') return guard.name;
  return sourceText(guard)
    .replace(/^[^]*?=>\s*/, '')
    .replaceAll(/\s+/g, ' ');
}

/**
 * A token of source code. Tokens are only used for labels, because unlike the parser they also work
 * for TypeScript and for truncated code.
 */
interface Token {
  readonly kind: 'string' | 'number' | 'name' | 'sign';
  readonly text: string;
  /** Whether the token is the first on its line. */
  readonly isFirst: boolean;
  /** Whether a space or a line break precedes the token. */
  readonly isSpaced: boolean;
  /** The token as it is written in the source, before normalizing. */
  readonly written: string;
}

// Comments and spaces come first, so that no other token starts with them.
const pieces =
  /(?<space>\s+|\/\/.*|\/\*[^]*?\*\/)|(?<string>'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|`(?:[^`\\]|\\.)*`)|(?<number>(?:\d[\d_]*\.?\d*|\.\d+)(?:e[+-]?\d+)?)|(?<name>[\p{L}$_#][\p{L}\p{N}$_]*)|(?<sign>=>|\.\.\.|\?\.|\?\?=?|&&=?|\|\|=?|[=!]==?|[<>]=|\*\*|\+\+|--|[-+*/%]=|.)/iuy;

const regularExpression = /\/(?![/*])(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\[\n])+\/[a-z]*/y;

/**
 * Splits source code, and leaves out comments. A template and a regular expression count as
 * strings.
 */
function tokensOf(source: string): readonly Token[] {
  const tokens: Token[] = [];
  let isFirst = false;
  let isSpaced = false;
  for (let at = 0; at < source.length;) {
    pieces.lastIndex = regularExpression.lastIndex = at;
    // After a value, a slash divides.
    const pattern = isValue(tokens.at(-1)) ? null : regularExpression.exec(source);
    const { 0: text, groups = { string: text } } = pattern ?? pieces.exec(source)!;
    at += text.length;
    if (groups.space === undefined)
      tokens.push({ ...tokenOf(text, groups), written: text, isFirst, isSpaced });
    isSpaced = groups.space !== undefined;
    isFirst = groups.space !== undefined && (isFirst || text.includes('\n'));
  }
  return tokens;
}

/**
 * Normalizes a token, so that it is the same for all compilers: `1_000` becomes `1000`, and `"a"`
 * becomes `'a'`.
 */
function tokenOf(text: string, groups: Readonly<Record<string, string | undefined>>) {
  if (groups.number !== undefined) {
    return { kind: 'number', text: String(Number(text.replaceAll('_', ''))) } as const;
  }
  if (groups.string !== undefined) {
    const isPlain = text.startsWith('"') && !/['\\]/.test(text);
    return { kind: 'string', text: isPlain ? `'${text.slice(1, -1)}'` : text } as const;
  }
  return { kind: groups.name === undefined ? 'sign' : 'name', text } as const;
}

/**
 * Leaves out what compilers add: `(0, import_ids.next)(x)` is `next(x)`, and `(event).id` is
 * `event.id`.
 */
function plainTokens(tokens: readonly Token[]): readonly Token[] {
  const plain: Token[] = [];
  for (let at = 0; at < tokens.length; at += 1) {
    const token = tokens[at] as Token;
    const texts = tokens.slice(at, at + 3).map(({ text }) => text);
    if (/^(?:import_\w+|__vi_import_\d+__)$/.test(token.text) && texts[1] === '.') {
      at += 1;
      continue;
    }
    if (texts.join('') === '(0,') {
      const close = closingOf(tokens, at);
      plain.push(...plainTokens(tokens.slice(at + 3, close)));
      at = close;
      continue;
    }
    if (texts.slice(0, 2).join(' ') === 'void 0') {
      plain.push({ ...token, text: 'undefined' });
      at += 1;
      continue;
    }
    const isAlone = texts[0] === '(' && tokens[at + 1]?.kind === 'name' && texts[2] === ')';
    if (isAlone && !isValue(plain.at(-1))) {
      plain.push({ ...(tokens[at + 1] as Token), isFirst: token.isFirst });
      at += 2;
      continue;
    }
    plain.push(token);
  }
  return plain;
}

/**
 * The tokens of a function's first statement, without `return`, and a marker if more statements
 * follow. Other code may follow the function in `tokens`.
 */
function firstStatementOf(tokens: readonly Token[]) {
  const open = tokens.findIndex(({ text }) => text === '(' || text === '=>');
  if (open < 0) return undefined;
  let at = tokens[open]?.text === '(' ? closingOf(tokens, open) + 1 : open;
  // Skip a return type annotation before the body.
  const isBody = (index: number) =>
    tokens[index]!.text === '=>' ||
    (tokens[index]!.text === '{' && tokens[index - 1]!.text !== ':');
  while (at < tokens.length && !isBody(at)) at = closingOf(tokens, at) + 1;
  if (at >= tokens.length) return undefined;
  const start = tokens[at]?.text === '=>' ? at + 1 : at;
  const isBlock = tokens[start]?.text === '{';
  const body = tokens.slice(
    start + Number(isBlock),
    isBlock ? closingOf(tokens, start) : endOf(tokens, start),
  );
  const [first = [], ...others] = statementsIn(body);
  const said = withoutParentheses(first[0]?.text === 'return' ? first.slice(1) : first);
  return { said, more: isBlock && others.length > 0 ? ' …' : '' };
}

/** The index after the expression that begins at an index. */
function endOf(tokens: readonly Token[], start: number): number {
  let at = start;
  while (at < tokens.length && !/^[,;)\]}]$/.test(tokens[at]!.text)) at = closingOf(tokens, at) + 1;
  return at;
}

function statementsIn(body: readonly Token[]): readonly (readonly Token[])[] {
  const statements: Token[][] = [[]];
  for (let at = 0; at < body.length; at += 1) {
    const token = body[at] as Token;
    const before = body[at - 1];
    const isNew = token.isFirst && isValue(before) && token.kind !== 'sign';
    if (isNew || before?.text === ';') statements.push([]);
    const end = closingOf(body, at);
    statements.at(-1)?.push(...body.slice(at, end + 1).filter(({ text }) => text !== ';'));
    at = end;
  }
  return statements.filter((statement) => statement.length > 0);
}

/**
 * Whether a token ends a value. If so, a following bracket is a call or an index, and a following
 * minus is a subtraction.
 */
function isValue(token: Token | undefined): boolean {
  if (token === undefined) return false;
  if (token.kind === 'sign') return [')', ']', '}'].includes(token.text);
  return !keywords.has(token.text);
}

const keywords = new Set(
  'await case delete else if in instanceof new of return throw typeof void yield'.split(' '),
);

/**
 * The index of the bracket that closes the one at an index; that index itself when there is no
 * bracket.
 */
function closingOf(tokens: readonly Token[], open: number): number {
  let depth = 0;
  for (let at = open; at < tokens.length; at += 1) {
    const { kind, text } = tokens[at] as Token;
    if (kind === 'sign' && '([{'.includes(text)) depth += 1;
    if (kind === 'sign' && ')]}'.includes(text)) depth -= 1;
    if (depth <= 0) return at;
  }
  return tokens.length - 1;
}

function withoutParentheses(tokens: readonly Token[]): readonly Token[] {
  const isWhole = tokens[0]?.text === '(' && closingOf(tokens, 0) === tokens.length - 1;
  return isWhole ? withoutParentheses(tokens.slice(1, -1)) : tokens;
}

/** Code on one line, with the usual spaces. */
function printed(tokens: readonly Token[]): string {
  let text = '';
  /**
   * The number of `?` that still lack their `:`. Such a colon has a space before it, unlike the
   * colon after a key.
   */
  let choices = 0;
  for (const [index, { kind, text: own }] of tokens.entries()) {
    const isColon = kind === 'sign' && own === ':';
    const isLabel = isColon && choices === 0;
    if (isColon && choices > 0) choices -= 1;
    if (kind === 'sign' && own === '?') choices += 1;
    text += (index === 0 || isLabel || isTight(tokens, index) ? '' : ' ') + own;
  }
  return text.replace(/\s+/g, ' ');
}

const opening = new Set(['(', '[', '.', '?.', '...', '!', '~']);
const closing = new Set([')', ']', '.', '?.', ',', ';']);

/** Whether no space stands before a token. */
function isTight(tokens: readonly Token[], index: number): boolean {
  const token = tokens[index] as Token;
  const before = tokens[index - 1] as Token;
  const isSign = token.kind === 'sign';
  const isCall = isSign && (token.text === '(' || token.text === '[') && isValue(before);
  const isNegative = before.text === '-' && !isValue(tokens[index - 2]);
  const isCounted = [token.text, before.text].some((one) => one === '++' || one === '--');
  const isEmpty = before.text === '{' && token.text === '}';
  const isInside =
    (before.kind === 'sign' && opening.has(before.text)) || (isSign && closing.has(token.text));
  return isInside || isCall || isNegative || isCounted || isEmpty;
}

function shortened(text: string): string {
  const characters = [...text];
  return characters.length <= lengthMax ? text : `${characters.slice(0, lengthMax - 1).join('')}…`;
}
