import { FaultlineError } from '../base/errors.ts';

/** Operators with one operand, in the order of {@link LtlFormula}. */
export type UnaryOperator = 'not' | 'next' | 'always' | 'eventually';

/** Operators with two operands. */
export type BinaryOperator =
  'and' | 'or' | 'implies' | 'equivalent' | 'until' | 'release' | 'weakUntil';

/**
 * A formula of linear temporal logic. It is true or false of a behavior from a given state on.
 *
 * `next p`: p is true one step later. `always p`: p is true from now on. `eventually p`: p is true
 * now or later. `p until q`: q is true now or later, and p is true in every state before that.
 * `p weakUntil q`: the same, or p is true forever. `p release q`: q is true up to and including the
 * first state in which p is true, or forever.
 *
 * Source: Pnueli, "The Temporal Logic of Programs", FOCS 1977.
 *
 * @typeParam Atom - What identifies a predicate: its name or a number.
 */
export type LtlFormula<Atom = string> =
  | { readonly kind: 'constant'; readonly value: boolean }
  | { readonly kind: 'atom'; readonly atom: Atom }
  | { readonly kind: UnaryOperator; readonly operand: LtlFormula<Atom> }
  | {
      readonly kind: BinaryOperator;
      readonly left: LtlFormula<Atom>;
      readonly right: LtlFormula<Atom>;
    };

/** The distinct atoms of a formula, in the order of their first occurrence. */
export function atomsOf<Atom>(formula: LtlFormula<Atom>): readonly Atom[] {
  if (formula.kind === 'constant') return [];
  if (formula.kind === 'atom') return [formula.atom];
  if ('operand' in formula) return atomsOf(formula.operand);
  return [...new Set([...atomsOf(formula.left), ...atomsOf(formula.right)])];
}

/** Replaces each atom of a formula, for example a name by a number. */
export function mapAtoms<From, To>(
  formula: LtlFormula<From>,
  toAtom: (atom: From) => To,
): LtlFormula<To> {
  if (formula.kind === 'constant') return formula;
  if (formula.kind === 'atom') return { kind: 'atom', atom: toAtom(formula.atom) };
  if ('operand' in formula) {
    return { kind: formula.kind, operand: mapAtoms(formula.operand, toAtom) };
  }
  const left = mapAtoms(formula.left, toAtom);
  return { kind: formula.kind, left, right: mapAtoms(formula.right, toAtom) };
}

/**
 * Whether a formula is true of a behavior that repeats its states from the index `cycleStart` on
 * forever.
 *
 * @param states - The true atoms in each state. There must be at least one state.
 *
 * Cost: two passes over the states for each operator.
 */
export function isTrueOfLasso(
  formula: LtlFormula,
  states: readonly (readonly string[])[],
  cycleStart: number,
): boolean {
  const evaluate = (part: LtlFormula): readonly boolean[] => {
    if (part.kind === 'constant') return states.map(() => part.value);
    if (part.kind === 'atom') return states.map((atoms) => atoms.includes(part.atom));
    const left = evaluate('operand' in part ? part.operand : part.left);
    if (part.kind === 'next') return [...left.slice(1), left[cycleStart]!];
    const right = 'right' in part ? evaluate(part.right) : left;
    const truths = [...left];
    let later: boolean | undefined;
    // The first pass finds the truth at the start of the cycle, which follows the last state.
    for (const first of [cycleStart, 0]) {
      for (let at = states.length - 1; at >= first; at -= 1) {
        later = truths[at] = expansions[part.kind](left[at]!, right[at]!, later);
      }
    }
    return truths;
  };
  return evaluate(formula)[0]!;
}

/**
 * The truth of each operator in a state, from its operands there and its own truth in the next
 * state, if there is one.
 */
const expansions: Readonly<
  Record<
    Exclude<UnaryOperator, 'next'> | BinaryOperator,
    (p: boolean, q: boolean, later?: boolean) => boolean
  >
> = {
  not: (p) => !p,
  always: (p, _, later = true) => p && later,
  eventually: (p, _, later = false) => p || later,
  and: (p, q) => p && q,
  or: (p, q) => p || q,
  implies: (p, q) => !p || q,
  equivalent: (p, q) => p === q,
  until: (p, q, later = false) => q || (p && later),
  weakUntil: (p, q, later = true) => q || (p && later),
  release: (p, q, later = true) => q && (p || later),
};

/** The spellings of each operator with one operand. The first one is used for output. */
const unaryOperators: Readonly<Record<UnaryOperator, readonly string[]>> = {
  not: ['!', 'not'],
  next: ['X', 'next'],
  always: ['[]', 'always'],
  eventually: ['<>', 'eventually'],
};

/** The spellings of an operator with two operands, and how it groups. */
interface BinarySyntax {
  readonly spellings: readonly string[];
  /** Operators with a higher precedence bind tighter. */
  readonly precedence: number;
  /**
   * Whether the operator can follow one of the same precedence without parentheses: `a op b op c`
   * means `(a op b) op c`.
   */
  readonly chains: boolean;
}

/**
 * From the tightest to the loosest: `!` `X` `[]` `<>`, then `U` `V` `W`, then `&&`, `||`, then `->`
 * `<->`.
 *
 * They group as in an inline `ltl` formula of SPIN 6.5.2: `p <-> q -> r` means `(p <-> q) -> r`.
 * The exceptions are `p U q U r` and `p -> q -> r`, which SPIN groups to the left and logicians to
 * the right: they need parentheses.
 */
const binaryOperators: Readonly<Record<BinaryOperator, BinarySyntax>> = {
  until: { spellings: ['U', 'until', 'stronguntil'], precedence: 4, chains: false },
  release: { spellings: ['V', 'release'], precedence: 4, chains: false },
  weakUntil: { spellings: ['W', 'weakUntil', 'weakuntil'], precedence: 4, chains: false },
  and: { spellings: ['&&', 'and', '/\\'], precedence: 3, chains: true },
  or: { spellings: ['||', 'or', '\\/'], precedence: 2, chains: true },
  implies: { spellings: ['->', 'implies'], precedence: 1, chains: false },
  equivalent: { spellings: ['<->', 'equivalent'], precedence: 1, chains: true },
};

/** Higher than the precedence of every operator with two operands. */
const unaryPrecedence = 5;

/** Whether two operators may follow each other without parentheses: `a first b second c`. */
function canFollow(first: BinarySyntax, second: BinarySyntax): boolean {
  return first.precedence !== second.precedence || first.chains || second.chains;
}

const unaryBySpelling = new Map(
  entriesOf(unaryOperators).flatMap(([kind, spellings]) =>
    spellings.map((spelling) => [spelling, kind] as const),
  ),
);

const binaryBySpelling = new Map(
  entriesOf(binaryOperators).flatMap(([kind, { spellings }]) =>
    spellings.map((spelling) => [spelling, kind] as const),
  ),
);

function entriesOf<Key extends string, Value>(record: Readonly<Record<Key, Value>>) {
  return Object.entries(record) as [Key, Value][];
}

/**
 * Parses a formula and checks that it uses exactly the given predicates.
 *
 * @param text - See {@link parseLtl}.
 * @param predicates - The predicates by name.
 * @throws FaultlineError `FL304` for a syntax error, `FL306` for an undefined or unused predicate.
 */
export function formulaOver(text: string, predicates: object): LtlFormula {
  const formula = parseLtl(text);
  const used = atomsOf(formula);
  const given = Object.keys(predicates);
  const missing = used.find((name) => !Object.hasOwn(predicates, name));
  if (missing !== undefined) {
    throw new FaultlineError(
      'FL306',
      `The formula "${text}" names the predicate "${missing}", which is not defined in "where".`,
      given.length === 0 ? `give "${missing}" in "where".` : `use ${given.join(', ')}.`,
    );
  }
  const idle = given.find((name) => !used.includes(name));
  if (idle === undefined) return formula;
  throw new FaultlineError(
    'FL306',
    `The formula "${text}" does not name the predicate "${idle}", although "where" defines it.`,
    'use it in the formula, or take it out of "where".',
  );
}

/**
 * Reads a formula of linear temporal logic in SPIN's syntax, over predicates that have names.
 *
 * | sign | word | |
 * | --- | --- | --- |
 * | `!` `X` `[]` `<>` | `not` `next` `always` `eventually` | bind tightest |
 * | `U` `V` `W` | `until` or `stronguntil`, `release`, `weakuntil` | two in a row need parentheses |
 * | `&&` or `/\` | `and` | |
 * | `\|\|` or `\/` | `or` | |
 * | `->` `<->` | `implies` `equivalent` | bind loosest, from left to right; two `->` in a row need parentheses |
 *
 * Besides, there are `true`, `false` and parentheses. A predicate is a name as in JavaScript.
 *
 * It groups as an inline `ltl` formula of SPIN 6.5.2 does. `spin -f` differs from both: it gives
 * `&&`, `||`, `->` and `<->` the same precedence.
 * Source: Holzmann, *The SPIN Model Checker*, 2004, ch. 6; the manual page `ltl` of SPIN 6.5.2.
 *
 * @throws FaultlineError `FL304` when the text is no formula: says where, and what was expected.
 *
 * @example
 * const formula = parseLtl('[] (requested -> <> granted)');
 * console.log(formula.kind); // always
 */
export function parseLtl(text: string): LtlFormula {
  const input: Input = { text, tokens: tokensOf(text), next: 0 };
  const formula = parseAbove(input, 0);
  if (input.next < input.tokens.length) throw unexpected(input, 'an operator or the end');
  return formula;
}

/** The text, its tokens, and the index of the next token. */
interface Input {
  readonly text: string;
  readonly tokens: readonly Token[];
  next: number;
}

interface Token {
  readonly text: string;
  /** The position of the token in the text, counted from 1. */
  readonly position: number;
}

const name = /^[A-Za-z_$][\w$]*$/;

// An unknown character becomes a token as well, so that the parser can report what it expected
// instead.
function tokensOf(text: string): readonly Token[] {
  const tokens = text.matchAll(/[A-Za-z_$][\w$]*|\[\]|<->|<>|->|&&|\|\||\/\\|\\\/|\S/g);
  return [...tokens].map((match) => ({ text: match[0], position: match.index + 1 }));
}

// Precedence climbing: parses operators that bind tighter than `precedence`, with their operands.
function parseAbove(input: Input, precedence: number): LtlFormula {
  let left = parseOperand(input);
  let last: BinarySyntax | undefined;
  for (;;) {
    const kind = binaryBySpelling.get(textAt(input));
    if (kind === undefined) return left;
    const syntax = binaryOperators[kind];
    if (syntax.precedence <= precedence) return left;
    if (last !== undefined && !canFollow(last, syntax)) throw ambiguous(input);
    input.next += 1;
    left = { kind, left, right: parseAbove(input, syntax.precedence) };
    last = syntax;
  }
}

function parseOperand(input: Input): LtlFormula {
  const text = textAt(input);
  const operator = unaryBySpelling.get(text);
  const isOperand = text === '(' || operator !== undefined || isName(text);
  if (!isOperand) throw unexpected(input, 'a predicate, "(" or one of ! X [] <>');
  input.next += 1;
  if (operator !== undefined) return { kind: operator, operand: parseOperand(input) };
  if (text === 'true' || text === 'false') return { kind: 'constant', value: text === 'true' };
  if (text !== '(') return { kind: 'atom', atom: text };
  const inner = parseAbove(input, 0);
  if (textAt(input) !== ')') throw unexpected(input, 'an operator or ")"');
  input.next += 1;
  return inner;
}

/** The operators whose words are read as predicate names where an operand is expected. */
const namesToo: ReadonlySet<string> = new Set(['stronguntil', 'weakuntil', 'equivalent']);

function isName(text: string): boolean {
  return name.test(text) && (binaryBySpelling.get(text) === undefined || namesToo.has(text));
}

function textAt({ tokens, next }: Input): string {
  return tokens[next]?.text ?? '';
}

function unexpected(input: Input, expected: string): FaultlineError {
  const token = input.tokens[input.next];
  const found = token === undefined ? 'ends' : `has "${token.text}" at character ${token.position}`;
  return new FaultlineError(
    'FL304',
    `The formula "${input.text}" ${found}, where ${expected} was expected.`,
    'write it with the names of predicates, ! X [] <>, U V W, && || -> <-> and parentheses.',
  );
}

function ambiguous(input: Input): FaultlineError {
  const { text, position } = input.tokens[input.next]!;
  return new FaultlineError(
    'FL304',
    `The formula "${input.text}" can be read in two ways at "${text}", character ${position}.`,
    'add parentheses to show which of the two operators applies first.',
  );
}

/**
 * Writes a formula in SPIN's syntax with as few parentheses as possible.
 *
 * @returns A text that `parseLtl` reads as the same formula.
 *
 * @example
 * const text = ltlText(parseLtl('always (requested implies (eventually granted))'));
 * console.log(text); // [] (requested -> <> granted)
 */
export function ltlText(formula: LtlFormula): string {
  if (formula.kind === 'constant') return String(formula.value);
  if (formula.kind === 'atom') return formula.atom;
  if ('operand' in formula) {
    const [sign = ''] = unaryOperators[formula.kind];
    return `${sign}${sign === '!' ? '' : ' '}${operandText(formula.operand, unaryPrecedence)}`;
  }
  const syntax = binaryOperators[formula.kind];
  const { left } = formula;
  // Operators with the same precedence group to the left.
  const mayFollow = 'left' in left && canFollow(binaryOperators[left.kind], syntax);
  const leftText = operandText(left, mayFollow ? syntax.precedence : syntax.precedence + 1);
  return `${leftText} ${syntax.spellings[0]} ${operandText(formula.right, syntax.precedence + 1)}`;
}

function operandText(operand: LtlFormula, precedenceMin: number): string {
  const text = ltlText(operand);
  const needsNone =
    !('left' in operand) || binaryOperators[operand.kind].precedence >= precedenceMin;
  return needsNone ? text : `(${text})`;
}
