import { isPlain } from '../../protocol/plain-data.ts';
import { isObject } from '../../protocol/records.ts';
import { expressionsOf } from '../../protocol/send.ts';
import { closingOf, isValue, tokensOf, type Token } from './code-text.ts';
import { isOwnType, ownCodeFields } from './xstate.ts';

/**
 * Proves that no function in a declaration can read the order of keys in a record.
 *
 * JavaScript shows that order only to `for … in` and to global functions such as `Object.keys` and `JSON.stringify`. A spread
 * keeps it without showing it. So a function can't read it if it has no `for`, and can't get hold of a function from outside:
 * it uses only its own parameters and variables, and the few globals below.
 *
 * @param declared - The configuration of a chart, its implementations, its input, and so on.
 * @returns False unless this is certain. A function that calls a helper may well ignore the order.
 */
export function ignoresKeyOrder(declared: unknown, seen = new Set<unknown>()): boolean {
  if ((!isObject(declared) && typeof declared !== 'function') || seen.has(declared)) return true;
  seen.add(declared);
  return partsOf(declared)?.every((part) => ignoresKeyOrder(part, seen)) ?? false;
}

/** What else to look at. Undefined if the value itself may read the order. */
function partsOf(value: object): readonly unknown[] | undefined {
  if (typeof value !== 'function') return isPlain(value) ? Object.values(value) : undefined;
  const { type, check } = value as { readonly type?: unknown; readonly check?: unknown };
  const isAction = typeof type === 'string' && isOwnType(type) && 'resolve' in value;
  const isGuard = check !== undefined && ('guards' in value || 'stateValue' in value);
  const given = expressionsOf(value);
  if (given !== undefined) return given;
  if (!isAction && !isGuard && !isClosed(Function.prototype.toString.call(value))) return undefined;
  return Object.entries(value).flatMap(([key, part]: [string, unknown]) =>
    (isAction && ownCodeFields.includes(key)) || (isGuard && key === 'check') ? [] : [part],
  );
}

const keywords = new Set(
  'const let return if else switch case default break typeof delete void in true false null undefined Infinity NaN'.split(
    ' ',
  ),
);

/** The ways from data and from the arguments of an action to other functions. */
const escapes = /\b(?:constructor|prototype|__proto__|__lookupGetter__|system|spawn\w*)\b|^'self'$/;

/** The global functions that don't show the order, and the uses of the others that hide it again. */
const safeGlobals =
  /^(?:Math \. \w+|Object \. (?:hasOwn|assign|fromEntries) \(|Object \. (?:keys|values|entries) \( [\w$ .]+ \) \. length|Object \. keys \( [\w$ .]+ \) \. (?:sort|toSorted) \( \))/;

/** The operators that give a number, a text or a boolean, whatever their operands are. */
const operators = /^(?:[-+*/%<>]|[<>]=|[=!]==?)$/;

/** Whether a function has no `for`, and takes nothing from outside that it could call. */
function isClosed(source: string): boolean {
  if (source.includes('[native code]')) return false;
  const tokens = tokensOf(source).flatMap(withSubstitutions);
  const first = afterName(tokens);
  const scopes = scopesIn(tokens, first);
  return tokens.every(({ kind, text }, at) => {
    if (escapes.test(text) || unclear.test(text)) return false;
    return kind !== 'name' || at < first || keywords.has(text) || isHarmless(tokens, at, scopes);
  });
}

/** A regular expression, a template that isn't simple, or an escape in a name. */
const unclear = /^(?:\/.|[`\\]$)/;

/** Whether a name is a key, is declared, or can't lead to a call that shows the order. */
function isHarmless(tokens: readonly Token[], at: number, scopes: readonly Scope[]): boolean {
  const { text } = tokens[at]!;
  const [before, after] = [textAt(tokens, at - 1), textAt(tokens, at + 1)];
  if (before === '.' || before === '?.') return text !== 'self';
  if (text === 'self') return isOwnId(tokens, at);
  if (after === ':' && (before === '{' || before === ',')) return true;
  if (scopes.some(({ names, from, to }) => from <= at && at < to && names.has(text))) return true;
  const code = tokens.slice(at, at + 24).map((token) => token.text);
  if (safeGlobals.test(code.join(' '))) return true;
  // A constant from outside, as in `count < limit`.
  const isOperand = operators.test(before) || operators.test(after);
  return isOperand && /^(?:[),;}\]:?]|&&|\|\||)$/.test(after.replace(operators, ''));
}

function textAt(tokens: readonly Token[], at: number): string {
  return tokens[at]?.text ?? '';
}

/** The index of the parameters of a method or a `function`. 0 for an arrow function. */
function afterName(tokens: readonly Token[]): number {
  const open = tokens.findIndex(({ text }) => text === '(');
  const isNamed = open > 0 && open <= Number(textAt(tokens, 0) === 'function') + 1;
  return isNamed && textAt(tokens, closingOf(tokens, open) + 1) === '{' ? open : 0;
}

/** Whether `self` is only taken from the arguments, or asked for its id. */
function isOwnId(tokens: readonly Token[], at: number): boolean {
  const isParameter = at < closingOf(tokens, 0) && tokens[at + 1]?.text !== ':';
  return isParameter || (tokens[at + 1]?.text === '.' && tokens[at + 2]?.text === 'id');
}

/** Writes a template as the code inside it, in parentheses: a tag is then called. Leaves a backtick if that isn't simple. */
function withSubstitutions(token: Token): readonly Token[] {
  if (!token.text.startsWith('`')) return [token];
  const simple = /\$\{([^{}`'"/]*)\}/g;
  if (token.text.replaceAll(simple, '').includes('${')) return [{ ...token, text: '`' }];
  const inside = [...token.text.matchAll(simple)].map(([, code]) => `+ (${code})`);
  return tokensOf(`('' ${inside.join(' ')})`);
}

/** Names that are declared for the tokens from one index to another. */
interface Scope {
  readonly names: ReadonlySet<string>;
  readonly from: number;
  readonly to: number;
}

/**
 * The parameters and variables of a function and of the arrow functions in it. A scope may end too early, but never too
 * late.
 *
 * @param first - See {@link afterName}.
 */
function scopesIn(tokens: readonly Token[], first: number): readonly Scope[] {
  const scopes: Scope[] = [];
  const declare = (from: number, last: number, to: number) =>
    scopes.push({ names: namesIn(tokens.slice(from, last + 1)), from, to });
  if (first > 0) declare(first, closingOf(tokens, first), tokens.length);
  for (const [at, { kind, text }] of tokens.entries()) {
    const last = /^[([{]$/.test(text) ? closingOf(tokens, at) : at;
    const [before, isProperty] = [tokens[at - 1]?.text, /^\??\.$/.test(tokens[at - 2]?.text ?? '')];
    if (tokens[last + 1]?.text === '=>' && (kind === 'name' || text === '(')) {
      declare(at, last, endOfExpression(tokens, last + 2));
    } else if (
      (before === 'const' || before === 'let') &&
      !isProperty &&
      tokens[last + 1]?.text === '='
    ) {
      declare(at, last, endOfBlock(tokens, at));
    }
  }
  return scopes;
}

/** The names that a pattern declares. None if it has default values. */
function namesIn(pattern: readonly Token[]): ReadonlySet<string> {
  const names = new Set<string>();
  for (let at = 0; at < pattern.length; at += 1) {
    const { kind, text } = pattern[at]!;
    if (text === '=') return new Set();
    const last = text === '[' ? closingOf(pattern, at) : at;
    // A key, which may be computed.
    if (pattern[last + 1]?.text === ':') at = last;
    else if (kind === 'name') names.add(text);
  }
  return names;
}

function endOfExpression(tokens: readonly Token[], from: number): number {
  let conditions = 0;
  for (let at = from; at < tokens.length; at += 1) {
    const { kind, text, isFirst } = tokens[at]!;
    conditions += Number(text === '?') - Number(text === ':');
    const isNextStatement =
      isFirst &&
      at > from &&
      (kind !== 'sign' || /^(?:[{!~]|\+\+|--)$/.test(text)) &&
      isValue(tokens[at - 1]);
    if (conditions < 0 || isNextStatement || /^[,;)\]}]$/.test(text)) return at;
    if (/^[([{]$/.test(text)) at = closingOf(tokens, at);
    if (text === '{' && tokens[from]?.text === '{') return at;
  }
  return tokens.length;
}

function endOfBlock(tokens: readonly Token[], from: number): number {
  for (let at = from; at < tokens.length; at += 1) {
    const { text } = tokens[at]!;
    if (/^[)\]}]$/.test(text)) return at;
    if (/^[([{]$/.test(text)) at = closingOf(tokens, at);
  }
  return tokens.length;
}
