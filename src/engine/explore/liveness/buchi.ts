import { FaultlineError, unreachable } from '../../../base/errors.ts';

/**
 * Translates a formula into an automaton that accepts the behaviors that satisfy it. To search for
 * violations, translate the negation.
 *
 * A state of the automaton is a set of formulas that must hold from here on, and a level. The level
 * counts how many of the `until` formulas, in a fixed order, have been fulfilled since the last
 * accepting state.
 *
 * Cost: exponential in the size of the formula in the worst case. Typical formulas need a few
 * states. Source: Couvreur, "On-the-fly Verification of Linear Temporal Logic", FM 1999, for the
 * sets; Gastin & Oddoux, "Fast LTL to Büchi Automata Translation", CAV 2001, for the levels.
 *
 * @throws FaultlineError `FL305` if a proposition isn't a number from 0 to 29, or if the formula is
 * too large, such as a conjunction of more than eleven `[] <> p`.
 */
export function buchiOf(formula: TemporalFormula): Buchi {
  if (expandedSize(formula) > sizeMax) throw tooLarge();
  const choices = new Choices();
  const initial = choices.bitsOf(normalForm(formula));
  const choicesOf = allChoices(choices, initial);
  const promises = promisesOf([...choicesOf.values()].flat());
  const levelMax = promises.length;

  const states: State[] = [];
  const numbers = new Map<string, number>();
  const numberOf = (state: State): number => {
    const key = `${state.formulas} ${state.level}`;
    const known = numbers.get(key);
    if (known !== undefined) return known;
    numbers.set(key, states.length);
    return states.push(state) - 1;
  };
  // A run can start at the highest level, because one more accepting state makes no difference.
  numberOf({ formulas: initial, level: levelMax });
  const edges: BuchiEdge[][] = [];
  for (let number = 0; number < states.length; number += 1) {
    const { formulas, level } = states[number]!;
    edges[number] = choicesOf.get(formulas)!.map((choice) => {
      const to = numberOf({ formulas: choice.next, level: levelAfter(choice, level, promises) });
      return { to, requires: choice.requires, forbids: choice.forbids };
    });
  }
  const accepting = states.map(({ level }) => level === levelMax);
  return reduced({ stateCount: states.length, initial: [0], accepting, edges });
}

interface State {
  readonly formulas: bigint;
  readonly level: number;
}

function allChoices(choices: Choices, initial: bigint): ReadonlyMap<bigint, readonly Choice[]> {
  const found = new Map<bigint, readonly Choice[]>();
  const waiting = [initial];
  for (let formulas = waiting.pop(); formulas !== undefined; formulas = waiting.pop()) {
    if (found.has(formulas)) continue;
    const ways = choices.of(formulas);
    found.set(formulas, ways);
    waiting.push(...ways.map(({ next }) => next));
  }
  return found;
}

/**
 * The `until` formulas that any of the choices postpones to the next state, each as a single bit.
 */
function promisesOf(choices: readonly Choice[]): readonly bigint[] {
  const all = choices.reduce((bits, { postponed }) => bits | postponed, 0n);
  return [...all.toString(2)]
    .reverse()
    .flatMap((digit, index) => (digit === '1' ? [1n << BigInt(index)] : []));
}

function levelAfter({ postponed }: Choice, level: number, promises: readonly bigint[]): number {
  let after = level === promises.length ? 0 : level;
  while (after < promises.length && (postponed & promises[after]!) === 0n) after += 1;
  return after;
}

/**
 * A Büchi automaton, as plain data. It reads the states of a behavior one by one.
 *
 * It accepts a behavior if one of its runs visits accepting states infinitely often. Propositions
 * are numbers from 0 to 29, and a set of them is a bit mask.
 */
export interface Buchi {
  readonly stateCount: number;
  readonly initial: readonly number[];
  /** For each state of the automaton, whether it is accepting. */
  readonly accepting: readonly boolean[];
  /** For each state of the automaton, its outgoing edges. A run without a possible edge ends. */
  readonly edges: readonly (readonly BuchiEdge[])[];
}

/**
 * An edge of a {@link Buchi} automaton. Its condition is evaluated in the source state of the
 * behavior's step.
 */
export interface BuchiEdge {
  readonly to: number;
  /** The propositions that must be true. */
  readonly requires: number;
  /** The propositions that must be false. */
  readonly forbids: number;
}

/** The maximum number of propositions in a formula, which must fit into a small integer. */
const propositionsMax = 30;

/** One way to satisfy formulas: conditions on the current state and on the rest of the behavior. */
interface Choice {
  readonly requires: number;
  readonly forbids: number;
  /** The formulas that must hold from the next state on, as bits of {@link Choices}. */
  readonly next: bigint;
  /** The `until` formulas that are postponed. No formula may be postponed forever. */
  readonly postponed: bigint;
}

/**
 * The maximum number of `Choice` objects that a translation may create. It is enough for a
 * conjunction of eleven `[] <> p`, which takes 4 s.
 */
const choicesMax = 32_768;

const free: Choice = { requires: 0, forbids: 0, next: 0n, postponed: 0n };

/**
 * Computes the ways to satisfy a formula, as in a tableau. Each formula gets a bit when it first
 * occurs.
 *
 * `p until q` holds if q holds, or if p holds and `p until q` holds one step later. `p release q`
 * holds if q holds, and either p holds or `p release q` holds one step later.
 */
class Choices {
  readonly #formulas: NormalFormula[] = [];
  readonly #bits = new Map<string, bigint>();
  readonly #known = new Map<string, readonly Choice[]>();
  #made = 0;

  /** The set of a formula's conjuncts, as a bit mask. */
  bitsOf(formula: NormalFormula): bigint {
    if (formula.kind === 'constant' && formula.value) return 0n;
    if (formula.kind === 'and') return this.bitsOf(formula.left) | this.bitsOf(formula.right);
    const known = this.#bits.get(formula.key);
    if (known !== undefined) return known;
    const bit = 1n << BigInt(this.#formulas.length);
    this.#formulas.push(formula);
    this.#bits.set(formula.key, bit);
    return bit;
  }

  /**
   * The ways to satisfy all formulas of a set. Empty if they contradict each other.
   *
   * @throws FaultlineError `FL305` if the formulas are too large.
   */
  of(formulas: bigint): readonly Choice[] {
    const choices = this.#in(formulas).reduce<readonly Choice[]>(
      (all, one) => this.#bothOf(all, this.#ofOne(one)),
      [free],
    );
    return weakest(
      choices.map((choice) => ({ ...choice, next: this.#withoutImplied(choice.next) })),
    );
  }

  #in(formulas: bigint): readonly NormalFormula[] {
    return this.#formulas.filter((_, index) => (formulas >> BigInt(index)) & 1n);
  }

  /**
   * Removes `p` from a set that contains `always p`. Without this, a conjunction of ten `[] <> p`
   * would lead to 1024 sets.
   */
  #withoutImplied(formulas: bigint): bigint {
    let rest = formulas;
    for (const formula of this.#in(formulas)) {
      const isAlways = formula.kind === 'release' && formula.left.kind === 'constant';
      if (isAlways) rest &= ~this.bitsOf(formula.right);
    }
    return rest;
  }

  #ofOne(formula: NormalFormula): readonly Choice[] {
    const known = this.#known.get(formula.key);
    if (known !== undefined) return known;
    const choices = this.#computed(formula);
    this.#known.set(formula.key, choices);
    return choices;
  }

  #bothOf(left: readonly Choice[], right: readonly Choice[]): readonly Choice[] {
    const pairs: Choice[] = [];
    for (const a of left) {
      for (const b of right) {
        const requires = a.requires | b.requires;
        const forbids = a.forbids | b.forbids;
        if ((requires & forbids) !== 0) continue;
        pairs.push({
          requires,
          forbids,
          next: a.next | b.next,
          postponed: a.postponed | b.postponed,
        });
      }
      if (this.#made + pairs.length > choicesMax) throw tooLarge();
    }
    this.#made += pairs.length;
    return weakest(pairs);
  }

  #computed(formula: NormalFormula): readonly Choice[] {
    switch (formula.kind) {
      case 'constant':
        return formula.value ? [free] : [];
      case 'literal':
        return [{ ...free, requires: formula.requires, forbids: formula.forbids }];
      case 'next':
        return [{ ...free, next: this.bitsOf(formula.operand) }];
      case 'and':
        return this.#bothOf(this.#ofOne(formula.left), this.#ofOne(formula.right));
      case 'or':
        return weakest([...this.#ofOne(formula.left), ...this.#ofOne(formula.right)]);
      case 'until': {
        const next = this.bitsOf(formula);
        const later = this.#bothOf(this.#ofOne(formula.left), [{ ...free, next, postponed: next }]);
        return weakest([...this.#ofOne(formula.right), ...later]);
      }
      case 'release': {
        const next = this.bitsOf(formula);
        const released = weakest([...this.#ofOne(formula.left), { ...free, next }]);
        return this.#bothOf(this.#ofOne(formula.right), released);
      }
      default:
        return unreachable(formula);
    }
  }
}

/** Removes each way to satisfy a formula that requires at least as much as another way. */
function weakest(choices: readonly Choice[]): readonly Choice[] {
  let kept: Choice[] = [];
  for (const choice of choices) {
    if (kept.some((other) => asksNoMore(other, choice))) continue;
    if (kept.some((other) => asksNoMore(choice, other))) {
      kept = kept.filter((other) => !asksNoMore(choice, other));
    }
    kept.push(choice);
  }
  return kept;
}

function asksNoMore(a: Choice, b: Choice): boolean {
  return (
    (a.requires & ~b.requires) === 0 &&
    (a.forbids & ~b.forbids) === 0 &&
    (a.next & ~b.next) === 0n &&
    (a.postponed & ~b.postponed) === 0n
  );
}

/** The error for a formula that would take too long to translate. @internal */
function tooLarge(): FaultlineError {
  return new FaultlineError(
    'FL305',
    'A temporal formula is too large to be translated into an automaton.',
    'split the formula into several properties, and declare premises such as "[] <> p" as fairness assumptions.',
  );
}

/**
 * A formula in negation normal form: only propositions are negated, and the only temporal operators
 * are `next`, `until` and `release`.
 *
 * Formulas with the same key are equal.
 */
type NormalFormula = { readonly key: string } & (
  | { readonly kind: 'constant'; readonly value: boolean }
  | { readonly kind: 'literal'; readonly requires: number; readonly forbids: number }
  | { readonly kind: 'next'; readonly operand: NormalFormula }
  | { readonly kind: Joint; readonly left: NormalFormula; readonly right: NormalFormula }
);

type Joint = 'and' | 'or' | 'until' | 'release';

const dual = { and: 'or', or: 'and', until: 'release', release: 'until' } as const;

/**
 * Converts a formula to negation normal form and simplifies it.
 *
 * @param negated - Whether to negate the formula.
 * @throws FaultlineError `FL305` if a proposition isn't a number from 0 to 29.
 *
 * Cost: linear in the size of the formula, but exponential in the nesting depth of `equivalent`.
 */
function normalForm(formula: TemporalFormula, negated = false): NormalFormula {
  switch (formula.kind) {
    case 'constant':
      return constant(formula.value !== negated);
    case 'atom':
      return literal(formula.atom, negated);
    case 'not':
      return normalForm(formula.operand, !negated);
    case 'next':
      return next(normalForm(formula.operand, negated));
    case 'always':
      return join(
        negated ? 'until' : 'release',
        constant(negated),
        normalForm(formula.operand, negated),
      );
    case 'eventually':
      return join(
        negated ? 'release' : 'until',
        constant(!negated),
        normalForm(formula.operand, negated),
      );
    case 'implies':
      return normalForm(either(not(formula.left), formula.right), negated);
    case 'equivalent': {
      const { left, right } = formula;
      return normalForm(either(both(left, right), both(not(left), not(right))), negated);
    }
    case 'weakUntil': {
      const right = either(formula.left, formula.right);
      return normalForm({ kind: 'release', left: formula.right, right }, negated);
    }
    case 'and':
    case 'or':
    case 'until':
    case 'release': {
      const kind = negated ? dual[formula.kind] : formula.kind;
      return join(kind, normalForm(formula.left, negated), normalForm(formula.right, negated));
    }
    default:
      return unreachable(formula);
  }
}

/** The maximum number of propositions after replacing `equivalent`. */
const sizeMax = 4096;

/**
 * An upper bound for the number of propositions in the normal form, computed without building it.
 */
function expandedSize(formula: TemporalFormula): number {
  if (formula.kind === 'constant' || formula.kind === 'atom') return 1;
  if ('operand' in formula) return expandedSize(formula.operand);
  const left = expandedSize(formula.left);
  const right = expandedSize(formula.right);
  if (formula.kind === 'equivalent') return 2 * (left + right);
  return formula.kind === 'weakUntil' ? left + 2 * right : left + right;
}

function not(operand: TemporalFormula): TemporalFormula {
  return { kind: 'not', operand };
}

function either(left: TemporalFormula, right: TemporalFormula): TemporalFormula {
  return { kind: 'or', left, right };
}

function both(left: TemporalFormula, right: TemporalFormula): TemporalFormula {
  return { kind: 'and', left, right };
}

function constant(value: boolean): NormalFormula {
  return { key: String(value), kind: 'constant', value };
}

function literal(proposition: number, negated: boolean): NormalFormula {
  if (!(proposition >= 0 && proposition < propositionsMax)) {
    throw new FaultlineError(
      'FL305',
      `A temporal formula has too many predicates: it uses number ${proposition}, but only 0 to ${propositionsMax - 1} are available.`,
      `use at most ${propositionsMax} predicates in one formula.`,
    );
  }
  const mask = 1 << proposition;
  const key = `${negated ? '!' : ''}${proposition}`;
  return { key, kind: 'literal', requires: negated ? 0 : mask, forbids: negated ? mask : 0 };
}

function next(operand: NormalFormula): NormalFormula {
  // `next p` equals `p` if `p` holds either in all states of a behavior or in none.
  const isTimeless = isEventual(operand) && isUniversal(operand);
  return isTimeless ? operand : { key: `X${operand.key}`, kind: 'next', operand };
}

/**
 * Combines two formulas and simplifies the result.
 *
 * Source: Etessami & Holzmann, "Optimizing Büchi Automata", CONCUR 2000.
 */
function join(kind: Joint, left: NormalFormula, right: NormalFormula): NormalFormula {
  if (left.key === right.key) return right;
  const shorter =
    kind === 'and' || kind === 'or'
      ? shorterNow(kind, left, right)
      : shorterLater(kind, left, right);
  return shorter ?? { key: `(${left.key} ${kind} ${right.key})`, kind, left, right };
}

function shorterNow(kind: 'and' | 'or', left: NormalFormula, right: NormalFormula) {
  const neutral = kind === 'and';
  if (left.kind === 'constant') return left.value === neutral ? right : left;
  if (right.kind === 'constant') return right.value === neutral ? left : right;
  if (left.kind === 'literal' && right.kind === 'literal') {
    const areOpposite = left.requires === right.forbids && left.forbids === right.requires;
    return areOpposite ? constant(!neutral) : undefined;
  }
  // For example, [] p && [] q is [] (p && q).
  const distributes = neutral ? 'release' : 'until';
  if (left.kind !== distributes || right.kind !== distributes) return undefined;
  if (left.left.key !== right.left.key) return undefined;
  return join(distributes, left.left, join(kind, left.right, right.right));
}

function shorterLater(kind: 'until' | 'release', left: NormalFormula, right: NormalFormula) {
  const isUntil = kind === 'until';
  if (left.kind === 'constant' && left.value !== isUntil) return right;
  if (isUntil ? isEventual(right) : isUniversal(right)) return right;
  if (right.kind !== kind) return undefined;
  // For example, <> (p U q) is <> q, and p U (p U q) is p U q.
  if (left.kind === 'constant') return join(kind, left, right.right);
  return left.key === right.left.key ? right : undefined;
}

/**
 * Whether the formula is a pure eventuality, such as `<> p`: if it holds in a later state, it holds
 * now.
 */
function isEventual(formula: NormalFormula): boolean {
  return isClosed(formula, 'until');
}

/**
 * Whether the formula is purely universal, such as `[] p`: if it holds now, it holds in all later
 * states.
 */
function isUniversal(formula: NormalFormula): boolean {
  return isClosed(formula, 'release');
}

function isClosed(formula: NormalFormula, under: 'until' | 'release'): boolean {
  switch (formula.kind) {
    case 'constant':
      return true;
    case 'literal':
      return false;
    case 'next':
      return isClosed(formula.operand, under);
    default:
      return (
        (formula.kind === under && formula.left.kind === 'constant') ||
        (isClosed(formula.left, under) && isClosed(formula.right, under))
      );
  }
}

/**
 * Reduces an automaton without changing the accepted behaviors.
 *
 * It removes states that can't reach an accepting cycle, merges equivalent states, and removes
 * edges that are stricter than another edge to the same state.
 *
 * Cost: quadratic in the number of states.
 * Source: Etessami & Holzmann, "Optimizing Büchi Automata", CONCUR 2000.
 */
function reduced(automaton: Buchi): Buchi {
  const reachable = automaton.edges.map((_, state) => reachableFrom(automaton, state));
  // Acceptance doesn't matter for states outside cycles. Marking them as not accepting makes more
  // states equivalent.
  const accepting = automaton.accepting.map((is, state) => is && reachable[state]!.has(state));
  const isLive = accepting.map(
    (is, state) => is || [...reachable[state]!].some((to) => accepting[to]),
  );
  const edges = automaton.edges.map((leaving) => leaving.filter(({ to }) => isLive[to]));
  const classes = classesOf({ ...automaton, accepting, edges });
  return merged({ ...automaton, accepting, edges }, classes);
}

/** The states that are reachable by at least one edge. */
export function reachableFrom({ edges }: Pick<Buchi, 'edges'>, from: number): ReadonlySet<number> {
  const reached = new Set<number>();
  const waiting = [from];
  for (let state = waiting.pop(); state !== undefined; state = waiting.pop()) {
    for (const { to } of edges[state]!) {
      if (reached.has(to)) continue;
      reached.add(to);
      waiting.push(to);
    }
  }
  return reached;
}

/** Divides the states into classes of equivalent states. */
function classesOf({ accepting, edges }: Buchi): readonly number[] {
  let classes = accepting.map(Number);
  let countBefore = 0;
  for (;;) {
    const signatures = edges.map((leaving, state) => signatureOf(state, leaving, classes));
    const numbers = new Map([...new Set(signatures)].map((text, number) => [text, number]));
    if (numbers.size === countBefore) return classes;
    classes = signatures.map((text) => numbers.get(text)!);
    countBefore = numbers.size;
  }
}

function signatureOf(state: number, leaving: readonly BuchiEdge[], classes: readonly number[]) {
  const texts = loosest(leaving, classes).map(
    ({ to, requires, forbids }) => `${classes[to]},${requires},${forbids}`,
  );
  return [classes[state], ...texts.sort()].join(';');
}

/** Merges each reachable class into one state. */
function merged({ initial, accepting, edges }: Buchi, classes: readonly number[]): Buchi {
  const members: number[] = [];
  const numbers = new Map<number, number>();
  const numberOf = (state: number): number => {
    const known = numbers.get(classes[state]!);
    if (known !== undefined) return known;
    numbers.set(classes[state]!, members.length);
    return members.push(state) - 1;
  };
  const starts = [...new Set(initial.map(numberOf))];
  const merging: BuchiEdge[][] = [];
  for (let number = 0; number < members.length; number += 1) {
    merging[number] = loosest(edges[members[number]!]!, classes).map((edge) => ({
      ...edge,
      to: numberOf(edge.to),
    }));
  }
  return {
    stateCount: members.length,
    initial: starts,
    accepting: members.map((state) => accepting[state]!),
    edges: merging,
  };
}

/** Removes the edges that are stricter than another edge to the same class, and duplicates. */
function loosest(leaving: readonly BuchiEdge[], classes: readonly number[]): readonly BuchiEdge[] {
  const asksLess = (a: BuchiEdge, b: BuchiEdge) =>
    classes[a.to] === classes[b.to] &&
    (a.requires & ~b.requires) === 0 &&
    (a.forbids & ~b.forbids) === 0;
  return leaving.filter((edge, index) =>
    leaving.every(
      (other, place) => !asksLess(other, edge) || (asksLess(edge, other) && place >= index),
    ),
  );
}

/** A formula of linear temporal logic. Its propositions are numbers from 0 to 29. */
export type TemporalFormula =
  | { readonly kind: 'constant'; readonly value: boolean }
  | { readonly kind: 'atom'; readonly atom: number }
  | {
      readonly kind: 'not' | 'next' | 'always' | 'eventually';
      readonly operand: TemporalFormula;
    }
  | {
      readonly kind: 'and' | 'or' | 'implies' | 'equivalent' | 'until' | 'release' | 'weakUntil';
      readonly left: TemporalFormula;
      readonly right: TemporalFormula;
    };
