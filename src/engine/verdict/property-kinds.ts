/**
 * Defines what violates each kind of property: a test of states or steps for safety, and an
 * automaton for liveness. The searches and the replays share these definitions.
 */
import { hasTrait, showsWitness, type KindsWith } from '../../protocol/property-scopes.ts';
import type { Check } from '../explore/checks.ts';
import { buchiOf, type Buchi } from '../explore/liveness/buchi.ts';
import { finish } from '../explore/pausable.ts';
import { Deadlocks, sameSlots } from '../explore/transition-system.ts';
import { atomsOf, ltlText, mapAtoms, type LtlFormula } from '../../protocol/ltl.ts';
import type { Model } from '../../protocol/model.ts';
import {
  isLiveness,
  type AlwaysEventually,
  type AlwaysReachable,
  type Eventually,
  type EventuallyAlways,
  type LeadsTo,
  type LivenessProperty,
  type Ltl,
  type Property,
  type PropertyKind,
  type Refines,
  type SafetyProperty,
  type StatePredicate,
} from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import { messagesAddedByLoop } from '../system/unbounded-messages.ts';
import { compileStatePredicate, compileStepPredicate } from '../system/predicate.ts';
import type { System } from '../system/system.ts';
import { goalSearchOf } from './always-reachable.ts';
import type { GoalOutcome } from './goal-search.ts';
import { fairnessByProcess } from './fairness.ts';
import {
  judgeLasso,
  violatesAtOnce,
  type CompiledLiveness,
  type LassoJudgement,
  type SlotLasso,
} from './liveness.ts';
import { packedState, stretchesAlong } from '../system/steps.ts';
import { clocksAdvance, TimelessRuns, withAgesAlong } from './timeless-runs.ts';
import type { TraceCycle } from './trace.ts';
import { hasFineTicks } from '../system/time/tick-length.ts';
import { judgeShifting, shiftOf } from './shifting-cycle.ts';
import { isOverBudget } from '../../protocol/budgets.ts';
import { isDataTooLarge } from '../../protocol/values/data-size.ts';

/** Tests the last state of a path, given the slots of all its states from an initial state on. */
export type PathEndTest = (path: readonly Int32Array[]) => boolean;

/** A condition without which a property holds vacuously, such as `p` in "whenever p, then q". */
export interface Premise {
  /** Tells the premises of one property apart; empty if there is only one. */
  readonly part: string;
  readonly holds: StatePredicate<View>;
}

/**
 * The checks for the kinds of properties that a higher layer implements, such as refinement. The
 * caller passes them in.
 */
export interface Judges {
  readonly refines: (system: System, name: string, property: Refines) => Check;
}

interface PropertyKindEntry<Kind extends Property> {
  /** Compiles the property for a search; `name` is used in errors. */
  readonly compile: [Kind] extends [LivenessProperty]
    ? (system: System, name: string, property: Kind) => CompiledLiveness
    : (system: System, name: string, property: Kind, judges: Judges) => Check;
  /** Lists the premises of the property, for the test of vacuity. None by default. */
  readonly premises?: ((property: Kind) => readonly Premise[]) | undefined;
}

/** How a search checks each kind of property. The compiler reports a missing kind. */
export const propertyKinds = {
  invariant: {
    compile: (system, name, property) => {
      const holds = compileStatePredicate(system, name, property.holds);
      return {
        kind: 'state',
        finds: (words, offset) => !holds(words, offset),
        questions: holds.tree,
      };
    },
    premises: ({ when }) => (when === undefined ? [] : [{ part: '', holds: when }]),
  },
  stepInvariant: {
    compile: (system, name, property) => {
      const holds = compileStepPredicate(system, name, property.holds);
      return {
        kind: 'step',
        finds: (...step) => !holds(...step),
        questions: holds.tree,
      };
    },
  },
  reachable: {
    compile: (system, name, property) => {
      const finds = compileStatePredicate(system, name, property.holds);
      return {
        kind: 'state',
        finds,
        questions: finds.tree,
      };
    },
  },
  deadlockFree: {
    compile: (system, name, property) => {
      const ends = compileStatePredicate(system, name, property.ends);
      return { kind: 'deadlock', finds: (words, offset) => !ends(words, offset) };
    },
  },
  refines: {
    compile: (system, name, property, judges) => judges.refines(system, name, property),
  },
  eventually: livenessKind<Eventually>({
    violations: () => negatedForms.eventually,
    predicates: ({ holds }) => [holds],
  }),
  leadsTo: livenessKind<LeadsTo>({
    violations: () => negatedForms.leadsTo,
    predicates: ({ whenever, holds }) => [whenever, holds],
    premises: ({ whenever }) => [{ part: '', holds: whenever }],
  }),
  alwaysEventually: livenessKind<AlwaysEventually>({
    violations: ({ phase }) =>
      phase === undefined ? negatedForms.alwaysEventually : neverInOnePhase,
    predicates: ({ holds, phase }) => [holds, ...(phase ? [phase] : [])],
  }),
  eventuallyAlways: livenessKind<EventuallyAlways>({
    violations: () => negatedForms.eventuallyAlways,
    predicates: ({ holds }) => [holds],
  }),
  alwaysReachable: {
    compile: (system, name, property) => {
      const isGoal = compileStatePredicate(system, name, property.holds);
      return {
        violations: noBehavior,
        read: (words, offset) => Number(isGoal(words, offset)),
        predicates: [property.holds],
        fairness: [],
        goal: property,
      };
    },
  },
  ltl: livenessKind<Ltl>({
    violations: ({ formula }) => {
      const names = atomsOf(formula);
      return buchiOf({ kind: 'not', operand: mapAtoms(formula, (name) => names.indexOf(name)) });
    },
    predicates: ({ formula, where }) => atomsOf(formula).map((name) => where[name]!),
    premises: ({ formula, where }) =>
      premisesOfFormula(formula).map((premise) => ({
        part: `: ${ltlText(premise)}`,
        holds: (view) => isTrue(premise, where, view),
      })),
  }),
} as const satisfies {
  readonly [Kind in PropertyKind]: PropertyKindEntry<Extract<Property, { readonly kind: Kind }>>;
};

function entryOf<Kind extends Property>({ kind }: Kind): PropertyKindEntry<Kind> {
  return propertyKinds[kind] as unknown as PropertyKindEntry<Kind>;
}

/** The safety properties of a model, in order. A search decides them without looking for cycles. */
export function safetyOf(model: Model): readonly (readonly [string, SafetyProperty])[] {
  return Object.entries(model.properties).flatMap(([name, property]) =>
    isLiveness(property)
      ? []
      : [[name, model.budgets ? withinBudgets(property) : property] as const],
  );
}

/**
 * Makes a property ignore states that exceed the budget of a stimulus or timer. This is needed
 * because a search also tests the states just outside its bounds.
 */
function withinBudgets(property: SafetyProperty): SafetyProperty {
  switch (property.kind) {
    case 'invariant':
      return { ...property, holds: (view: View) => isOverBudget(view) || property.holds(view) };
    case 'reachable':
      return { ...property, holds: (view: View) => !isOverBudget(view) && property.holds(view) };
    case 'deadlockFree':
      return { ...property, ends: (view) => isOverBudget(view) || property.ends(view) };
    case 'stepInvariant':
      return {
        ...property,
        holds: (before, after) => isOverBudget(after) || property.holds(before, after),
      };
    case 'refines':
      return property;
  }
}

/**
 * Compiles a safety property into a check for the search, which finds a counterexample or a
 * witness.
 */
export function checkOf(
  system: System,
  [name, property]: readonly [string, SafetyProperty],
  judges: Judges,
): Check {
  return entryOf(property).compile(system, name, property, judges);
}

/**
 * Compiles a liveness property.
 *
 * @param name - The name of the property, for errors.
 * @throws FaultlineError `FL303` if its fairness names a process that the model doesn't have,
 *   `FL305` if its formula has too many predicates.
 */
export function compileLiveness(
  system: System,
  name: string,
  property: LivenessProperty,
): CompiledLiveness {
  return entryOf(property).compile(system, name, property);
}

/** The premises of a property. If one is never true, the property holds vacuously. */
export function premisesOf(property: Property): readonly Premise[] {
  return entryOf(property).premises?.(property) ?? [];
}

/**
 * Makes the test for whether the last state of a path completes a counterexample or witness.
 * Counterexamples with a cycle need `judgeLasso` instead. For `alwaysReachable`, it tests that a
 * limited search doesn't find the goal.
 *
 * @param name - The name of the property, for errors.
 */
export function testPathEnd(
  system: System,
  name: string,
  property: Property,
  judges: Judges,
): PathEndTest {
  const isAboutFuture =
    hasTrait(property, 'readsDeadlocks') || hasTrait(property, 'needsGoalSearch');
  if (isAboutFuture && clocksAdvance(system)) {
    const testWithAges: PathEndTest = (path) =>
      withAgesAlong(system, { path }, (aged, way) => {
        const showsAtEnd = testPathEnd(aged.system, name, property, judges);
        const [stays, waits] = aged.lassos(way, []);
        const end = isLiveness(property) ? stays : (waits ?? stays);
        return end !== undefined && showsAtEnd(end.path);
      }) === true;
    if (property.kind !== 'deadlockFree') return testWithAges;
    const mayEnd = compileStatePredicate(system, name, property.ends);
    return (path) => {
      const hasStretch = stretchesAlong(system, path).some(Boolean);
      if (!hasStretch && !hasFineTicks(system.stateSlots.model)) return testWithAges(path);
      const end = new TimelessRuns(system).afterDeadlock(endOf(path));
      if (end === undefined || mayEnd(packedState(system, end), 0)) return false;
      return hasStretch || testWithAges(path);
    };
  }
  if (!isLiveness(property)) return testEndBySearch(system, name, property, judges);
  if (hasTrait(property, 'needsGoalSearch')) {
    const search = goalSearchOf(system, name, property);
    return (path) => ['never', 'not found'].includes(finish(search.from(endOf(path))));
  }
  const compiled = compileLiveness(system, name, property);
  return (path) => violatesAtOnce(system, compiled, path);
}

/**
 * The cycle of a trace, if the behavior that repeats it forever violates a property. Messages may
 * pile up in it.
 */
export function violatingCycle(
  system: System,
  name: string,
  property: Property,
  lasso: SlotLasso,
): TraceCycle | undefined {
  if (!isLiveness(property)) return undefined;
  const { path, cycleStart: start } = lasso;
  if (path[start] === undefined) return undefined;
  const judged = judgeForever(system, name, property, lasso);
  if (judged?.kind !== 'violated') return undefined;
  const repeats = clocksAdvance(system) || canRepeat(system, name, lasso);
  return repeats ? { start, fairBecause: judged.because } : undefined;
}

/**
 * Like {@link violatingCycle}, for a trace that a check has reported. The rounds of its cycle may
 * also differ in their times or ids.
 */
export function reportedCycle(
  system: System,
  name: string,
  property: Property,
  lasso: SlotLasso,
): TraceCycle | undefined {
  if (!isLiveness(property)) return undefined;
  const shift = shiftOf(system, lasso);
  if (shift === undefined) return violatingCycle(system, name, property, lasso);
  const judged = judgeShifting(system, compileLiveness(system, name, property), lasso);
  return judged?.kind === 'violated'
    ? { start: lasso.cycleStart, fairBecause: judged.because, shift }
    : undefined;
}

/**
 * Whether a cycle can repeat forever: it returns to its first state, apart from extra messages that
 * the property `name` doesn't read. The property must already have been evaluated on the cycle.
 */
function canRepeat(system: System, name: string, { path, cycleStart }: SlotLasso): boolean {
  const cycle = path.slice(cycleStart);
  return (
    sameSlots(cycle[0]!, endOf(path)) ||
    messagesAddedByLoop(system.stateSlots, cycle, name).length > 0
  );
}

/**
 * Decides whether the behavior that repeats a cycle forever satisfies a property. If clocks
 * advance, no state ever repeats, so the cycle is replayed in a system whose clocks stand still and
 * whose timestamps move into the past. Undefined if it can't be repeated forever in that system.
 */
export function judgeForever(
  system: System,
  name: string,
  property: LivenessProperty,
  lasso: SlotLasso,
): LassoJudgement | undefined {
  if (!clocksAdvance(system))
    return judgeLasso(system, compileLiveness(system, name, property), lasso);
  return withAgesAlong(system, lasso, (aged, { initial, steps }) => {
    const compiled = compileLiveness(aged.system, name, property);
    const stem = { initial, steps: steps.slice(0, lasso.cycleStart) };
    const judged = aged.lassos(stem, steps.slice(lasso.cycleStart), true).flatMap((one) => {
      const judgement = judgeLasso(aged.system, compiled, one);
      return canRepeat(aged.system, name, one) ? judgement : [];
    });
    return judged.find(({ kind }) => kind === 'violated') ?? judged.at(-1);
  });
}

/**
 * The first property that a path violates, at its end or, if it has a cycle, by repeating that
 * forever.
 */
export function violatedBy(
  system: System,
  {
    cycleStart,
    ...way
  }: Omit<SlotLasso, 'cycleStart'> & { readonly cycleStart: number | undefined },
  judges: Judges,
):
  | { readonly name: string; readonly property: Property; readonly cycle: TraceCycle | undefined }
  | undefined {
  const { properties, protocol, mutation = '' } = system.stateSlots.model;
  // As in the result of a check, the property that a mutation is meant to violate comes first.
  const rankOf = (name: string) => Number(name !== protocol.mutations[mutation]?.violates);
  const ordered = Object.entries(properties).sort(([one], [other]) => rankOf(one) - rankOf(other));
  for (const [name, property] of ordered) {
    const cycle =
      cycleStart === undefined
        ? undefined
        : reportedCycle(system, name, property, { ...way, cycleStart });
    // This path doesn't come from a check. So only report `alwaysReachable` if its goal is provably
    // unreachable, not just far away.
    const isAtEnd = hasTrait(property, 'needsGoalSearch')
      ? goalAfter(system, name, property, way.path) === 'never'
      : !showsWitness(property.kind) && testPathEnd(system, name, property, judges)(way.path);
    if (isAtEnd || cycle !== undefined) return { name, property, cycle };
  }
  return undefined;
}

/** What the search for the goal of `alwaysReachable` finds from the end of a path. */
export function goalAfter(
  system: System,
  name: string,
  property: AlwaysReachable,
  path: readonly Int32Array[],
): GoalOutcome {
  if (!clocksAdvance(system)) return finish(goalSearchOf(system, name, property).from(endOf(path)));
  return (
    withAgesAlong(system, { path }, (aged, way) => {
      const taken = aged.take(way);
      return taken && goalAfter(aged.system, name, property, taken.path);
    }) ?? 'not found'
  );
}

/** Tests the end of a path with the check that a search uses. */
function testEndBySearch(
  system: System,
  name: string,
  property: SafetyProperty,
  judges: Judges,
): PathEndTest {
  const check = checkOf(system, [name, property], judges);
  switch (check.kind) {
    case 'state':
      return (path) => check.finds(packedState(system, endOf(path)), 0);
    case 'step':
      return (path) => {
        const before = path.at(-2);
        const after = endOf(path);
        if (before === undefined || sameSlots(before, after)) return false;
        return check.finds(packedState(system, before), 0, packedState(system, after), 0);
      };
    case 'deadlock': {
      const deadlocks = new Deadlocks(system);
      return (path) => {
        const end = endOf(path);
        return deadlocks.isDeadlocked(end) && check.finds(packedState(system, end), 0);
      };
    }
  }
}

function endOf(path: readonly Int32Array[]): Int32Array {
  return path.at(-1) as Int32Array;
}

/** The liveness properties that must be true of every fair behavior. */
export type FairProperty = Exclude<
  LivenessProperty,
  { readonly kind: KindsWith<'needsGoalSearch'> }
>;

/** All that a search needs to know about a liveness property, whatever its states are. */
export type LivenessTerms = Pick<CompiledLiveness, 'violations' | 'predicates' | 'fairness'>;

/**
 * The automaton, the predicates and the fairness of a property. It throws what
 * {@link compileLiveness} throws.
 */
export function livenessTermsOf(model: Model, property: FairProperty): LivenessTerms {
  return propertyKinds[property.kind].termsOf(model, property as never);
}

/** The parts that define one kind of liveness property. */
interface LivenessForm<Kind extends FairProperty> {
  /** The automaton that accepts the behaviors that violate the property. */
  readonly violations: (property: Kind) => Buchi;
  /** The predicates, in the order of the automaton's propositions. */
  readonly predicates: (property: Kind) => readonly StatePredicate<View>[];
  readonly premises?: (property: Kind) => readonly Premise[];
}

function livenessKind<Kind extends FairProperty>({
  violations,
  predicates,
  premises,
}: LivenessForm<Kind>) {
  const termsOf = (model: Model, property: Kind): LivenessTerms => ({
    violations: violations(property),
    predicates: predicates(property),
    fairness: fairnessByProcess(model, property.fairness),
  });
  const compile = (system: System, name: string, property: Kind): CompiledLiveness => {
    const tests = predicates(property).map((predicate) =>
      compileStatePredicate(system, name, predicate),
    );
    return {
      ...termsOf(system.stateSlots.model, property),
      read: (words, offset) => {
        let label = 0;
        for (let at = 0; at < tests.length; at += 1) {
          if (tests[at]!(words, offset)) label |= 1 << at;
        }
        return label;
      },
    };
  };
  return { compile, termsOf, premises } as const;
}

/** The left sides of a formula's implications, if they depend on a single state. */
function premisesOfFormula(formula: LtlFormula): readonly LtlFormula[] {
  if (formula.kind === 'constant' || formula.kind === 'atom') return [];
  if ('operand' in formula) return premisesOfFormula(formula.operand);
  const own = formula.kind === 'implies' && isOfOneState(formula.left) ? [formula.left] : [];
  return [...own, ...premisesOfFormula(formula.left), ...premisesOfFormula(formula.right)];
}

const connectives: ReadonlySet<LtlFormula['kind']> = new Set([
  ...(['constant', 'atom', 'not', 'and', 'or', 'implies', 'equivalent'] as const),
]);

function isOfOneState(formula: LtlFormula): boolean {
  if (!connectives.has(formula.kind)) return false;
  if (formula.kind === 'constant' || formula.kind === 'atom') return true;
  if ('operand' in formula) return isOfOneState(formula.operand);
  return isOfOneState(formula.left) && isOfOneState(formula.right);
}

function isTrue(formula: LtlFormula, where: Ltl['where'], view: View): boolean {
  if (formula.kind === 'constant') return formula.value;
  if (formula.kind === 'atom') return (where[formula.atom] as StatePredicate<View>)(view);
  if ('operand' in formula) return !isTrue(formula.operand, where, view);
  const left = isTrue(formula.left, where, view);
  const right = isTrue(formula.right, where, view);
  if (formula.kind === 'and') return left && right;
  if (formula.kind === 'or') return left || right;
  return formula.kind === 'implies' ? !left || right : left === right;
}

/** Matches the JavaScript engine's messages when an array or a map can't be allocated or grow. */
const outOfMemory = /buffer allocation failed|typed array length|(Map|Set) maximum size exceeded/;

/** Whether an error means that the process ran out of memory, or that one value is too large. */
export function isOutOfMemory(error: unknown): boolean {
  return isDataTooLarge(error) || (error instanceof RangeError && outOfMemory.test(error.message));
}

const p = 1;
const q = 2;
const anything = { requires: 0, forbids: 0 };

const noBehavior: Buchi = {
  stateCount: 1,
  initial: [0],
  accepting: [false],
  edges: [[{ to: 0, ...anything }]],
};

/**
 * Accepts the behaviors in which, from some point on, proposition p is false and proposition q
 * doesn't change. Here, q is the `phase` of an `alwaysEventually` property.
 */
const neverInOnePhase: Buchi = {
  stateCount: 3,
  initial: [0],
  accepting: [false, true, true],
  edges: [
    [
      { to: 0, ...anything },
      { to: 1, requires: 0, forbids: p | q },
      { to: 2, requires: q, forbids: p },
    ],
    [{ to: 1, requires: 0, forbids: p | q }],
    [{ to: 2, requires: q, forbids: p }],
  ],
};

/**
 * For each named form of liveness property, the automaton that accepts the behaviors that violate
 * it.
 *
 * Proposition 0 is p and proposition 1 is q. `leadsTo` means that whenever p is true, q is true
 * then or later.
 *
 * Source: Manna & Pnueli, "The Temporal Logic of Reactive and Concurrent Systems", 1992, ch. 4.
 */
export const negatedForms = {
  /** ¬◇p: p is false forever. */
  eventually: {
    stateCount: 1,
    initial: [0],
    accepting: [true],
    edges: [[{ to: 0, requires: 0, forbids: p }]],
  },
  /** ¬□(p → ◇q): p is true at some point, and q is false from then on. */
  leadsTo: {
    stateCount: 2,
    initial: [0],
    accepting: [false, true],
    edges: [
      [
        { to: 0, ...anything },
        { to: 1, requires: p, forbids: q },
      ],
      [{ to: 1, requires: 0, forbids: q }],
    ],
  },
  /** ¬□◇p: p is false from some point on. */
  alwaysEventually: {
    stateCount: 2,
    initial: [0],
    accepting: [false, true],
    edges: [
      [
        { to: 0, ...anything },
        { to: 1, requires: 0, forbids: p },
      ],
      [{ to: 1, requires: 0, forbids: p }],
    ],
  },
  /** ¬◇□p: p is false infinitely often. */
  eventuallyAlways: {
    stateCount: 2,
    initial: [0],
    accepting: [false, true],
    edges: [0, 1].map(() => [
      { to: 0, requires: p, forbids: 0 },
      { to: 1, requires: 0, forbids: p },
    ]),
  },
} as const satisfies Readonly<Record<string, Buchi>>;
