/**
 * Derives the condition that labels an arrow of an automaton, from the results of the guards that
 * the explored steps have tested.
 */
import type { RoleStep } from '../../../check/coverage/explored-steps.ts';
import {
  inlineFunction,
  type ChartOutline,
  type OutlineArrow,
} from '../../../engine/statechart/chart-outline.ts';
import type { TestedGuard } from '../../../engine/statechart/tested-guards.ts';

/** A step whose first state may be a compound state that is drawn as one. */
export interface DrawnStep extends RoleStep {
  /** The chart's own state before the step, if `from` is a compound state around it. */
  readonly inside?: string;
}

/** When an event leads to some of its steps. */
export type ArrowCondition =
  | { readonly kind: 'always' }
  | { readonly kind: 'guard'; readonly text: string }
  /** The guards don't decide it, but code in an action does, or a history state. */
  | { readonly kind: 'data' };

/** Something that is known about a step, such as the result of a guard. */
interface Fact {
  /** The name of the guard, or the description of its transition. */
  readonly text: string;
  readonly isLater: boolean;
  readonly isTrue: boolean;
  /** A condition keeps the facts with the highest rank. It never has one below 0. */
  readonly rank: number;
}

/**
 * The condition under which an event leads to some steps. Each of these steps meets it. Any other
 * step fails it, and so does a state that ignores the event because of a guard.
 *
 * A step only tests some guards, and nothing is assumed about the others. So the condition is a
 * disjunction in which each conjunction contradicts every other step in a guard that both test.
 *
 * @param rivals - The other steps from the same state on the same event.
 * @param kind - `stay` if the steps are all those that stay in their state. They get `else` if that
 *   is exact. `idle` if they may also have no effect, so that ignoring the event counts as one.
 */
export function conditionOf(
  steps: readonly DrawnStep[],
  rivals: readonly DrawnStep[],
  chart: ChartOutline,
  kind: 'move' | 'stay' | 'idle',
): ArrowCondition {
  const all = [...steps, ...rivals];
  const places = [...new Set(all.map(({ inside }) => inside))];
  const timers = [...new Set(all.flatMap((step) => timerStateOf(step, chart) ?? []))];
  const factsOf = (step: DrawnStep) => [
    ...timerFacts(timerStateOf(step, chart), timers),
    ...placeFacts(step, places),
    ...guardFacts(step, chart),
  ];
  // One name can have both results in a step, such as a guard with computed parameters.
  const knownOf = (step: DrawnStep) => factsOf(step).filter(isUncontradicted);
  const own = steps.toSorted((one, other) => one.guards.length - other.guards.length).map(knownOf);
  const unseen = (kind === 'idle' ? [] : unseenSteps(all, chart, kind === 'stay'))
    .map(factsOf)
    .filter((facts) => facts.every(isUncontradicted));
  const others = [...rivals.map(knownOf), ...unseen];
  if (others.length === 0) return { kind: 'always' };
  if (kind !== 'move' && unseen.length === 0) return { kind: 'guard', text: 'else' };
  const isExact = (facts: readonly Fact[]) =>
    others.every((other) => facts.some((fact) => resultOf(fact, other) === !fact.isTrue));
  const usable = own.map((facts) => facts.filter(({ rank }) => rank >= 0));
  if (!usable.every(isExact)) return { kind: 'data' };
  const conjunctions = withoutNeedless(
    usable.map((facts) => withoutNeedless(facts, isExact, ({ rank }) => rank)),
    (some) => own.every((facts) => some.some((one) => one.every((fact) => holds(fact, facts)))),
    ({ length }) => -length,
  );
  return { kind: 'guard', text: disjunctionText(conjunctions, [...own, ...others].flat()) };
}

/** Removes as many items as it can, those with the lowest rank first. The rest keep their order. */
function withoutNeedless<Item>(
  items: readonly Item[],
  suffices: (some: readonly Item[]) => boolean,
  rankOf: (item: Item) => number,
): readonly Item[] {
  let kept = items;
  for (const item of items.toSorted((one, other) => rankOf(one) - rankOf(other))) {
    const fewer = kept.filter((other) => other !== item);
    if (suffices(fewer)) kept = fewer;
  }
  return kept;
}

/**
 * The steps in which a guard has the opposite result, if the search has none, with the guards that
 * they are known to test. A search skips the steps that ignore their event, so these may occur.
 *
 * @param onlyIgnored - Whether to leave out the steps that can't ignore the event. Otherwise, the
 *   first guard that leads to a state is part of the condition even if it never fails in this model.
 */
function unseenSteps(
  steps: readonly DrawnStep[],
  chart: ChartOutline,
  onlyIgnored: boolean,
): readonly DrawnStep[] {
  const keyOf = ({ inside, guards }: DrawnStep) => JSON.stringify([inside, guards]);
  const beginnings = steps.flatMap((step) =>
    step.guards.map((_, at) => ({ ...step, guards: step.guards.slice(0, at + 1) })),
  );
  const seen = new Set(beginnings.map(keyOf));
  return beginnings.flatMap((step) => {
    const last = step.guards.at(-1)!;
    const guards = step.guards.with(-1, { ...last, isTrue: !last.isTrue });
    if (seen.has(keyOf({ ...step, guards }))) return [];
    const transition = transitionOf(last, chart);
    const next = last.isTrue ? defaultAfter(transition, chart) : transition;
    const taken = takenBeforeLastTest(step, chart);
    if (!taken.some(hasEffect) && (next === undefined || !hasEffect(next))) {
      return [{ ...step, guards: [...guards, ...failedIfIgnored(step, steps, chart)] }];
    }
    const isFirstMove = taken.every(({ guard, targets }) => guard === null || targets.length === 0);
    const { targets } = transition;
    const mayEndElsewhere = targets.length > 0 && next?.targets.join() !== targets.join();
    return isFirstMove && mayEndElsewhere && !onlyIgnored ? [{ ...step, guards }] : [];
  });
}

/**
 * The guards that fail if the state of a step ignores its event: those of its `always` transitions,
 * and those for the event. That isn't certain if a transition forbids an event, because XState then
 * skips the other guards.
 */
function failedIfIgnored(
  { from, inside }: DrawnStep,
  steps: readonly DrawnStep[],
  chart: ChartOutline,
): readonly TestedGuard[] {
  const forbidding = chart.arrows.filter((one) => !hasEffect(one)).map(({ kind }) => kind);
  const leaves = (inside ?? from).split(', ');
  const hasFailed = (tested: TestedGuard) => {
    const { kind, source } = transitionOf(tested, chart);
    if (forbidding.includes(kind)) return false;
    const isActive = source === '' || leaves.some((leaf) => `${leaf}.`.startsWith(`${source}.`));
    return kind === 'always' ? isActive : !tested.isLater;
  };
  return steps
    .flatMap((other) => (other.inside === inside ? other.guards.filter(hasFailed) : []))
    .map((tested) => ({ ...tested, isTrue: false }));
}

/** The transitions that a step has certainly chosen before it tests its last guard. */
function takenBeforeLastTest(
  { guards, transitions }: RoleStep,
  chart: ChartOutline,
): readonly OutlineArrow[] {
  const last = guards.at(-1)!;
  const passed = guards.slice(0, -1).filter(({ isTrue }) => isTrue);
  const alternatives = alternativesOf(transitionOf(last, chart), chart);
  const first = chart.arrows.filter(
    (one) => one.name === transitions[0] && one.guard === null && !alternatives.includes(one),
  );
  return [...(last.isLater ? first : []), ...passed.map((one) => transitionOf(one, chart))];
}

/** A transition without a target or an action only forbids its event. */
function hasEffect({ targets, effects }: OutlineArrow): boolean {
  return targets.length + effects.length > 0;
}

/** Which of several states with timers of the same name has started the timer of a step. */
function timerFacts(own: string | undefined, states: readonly string[]): readonly Fact[] {
  return states.map((state) => ({
    text: `timer of ${state === '' ? 'the chart' : state}`,
    isLater: false,
    isTrue: state === own,
    rank: state === own ? 0 : -1,
  }));
}

/** The state whose `after` causes a step. Undefined for other steps. */
function timerStateOf({ transitions, guards }: RoleStep, chart: ChartOutline): string | undefined {
  const names = [...transitions, ...guards.map(({ transition }) => transition)];
  return chart.arrows.find(({ kind, name }) => kind === 'after' && names.includes(name))?.source;
}

/** In which of the states inside a compound state a step begins. */
function placeFacts(
  { inside }: DrawnStep,
  places: readonly (string | undefined)[],
): readonly Fact[] {
  const keyOf = (path: string) => path.replaceAll(/[^,\s]*\./g, '');
  const paths = places.filter((path) => path !== undefined);
  const areKeysUnique = new Set(paths.map(keyOf)).size === paths.length;
  return paths.map((path) => ({
    text: `in ${areKeysUnique ? keyOf(path) : path}`,
    isLater: false,
    isTrue: path === inside,
    rank: path === inside ? 0 : -1,
  }));
}

/** The results of the guards that a step has tested. Of a loop, only the first round counts. */
function guardFacts({ guards }: RoleStep, chart: ChartOutline): readonly Fact[] {
  const rounds = Map.groupBy(guards, ({ transition, isLater }) => `${isLater} ${transition}`);
  const firsts = [...rounds.values()].map(([first]) => first!);
  return firsts.flatMap((tested): readonly Fact[] => {
    const { isTrue, isLater } = tested;
    const transition = transitionOf(tested, chart);
    const written = guardName(transition, chart);
    const negated = /^not ([\w$.#]+)$/.exec(written)?.[1];
    const own = {
      text: negated ?? written,
      isLater,
      isTrue: isTrue === (negated === undefined),
      rank: isTrue ? 2 : 1,
    };
    // The description of a last alternative without a guard says that all others have failed.
    const later = alternativesAfter(transition, chart);
    const last = later.find(({ guard }) => guard === null);
    if (!last?.description || (!isTrue && last !== later[0])) return [own];
    return [own, { text: last.description, isLater, isTrue: !isTrue, rank: isTrue ? -1 : 2 }];
  });
}

function isUncontradicted(fact: Fact, _: number, all: readonly Fact[]): boolean {
  return all.every((other) => !isAboutSame(fact, other) || other.isTrue === fact.isTrue);
}

/** The description of a conditional transition, or else the name or the code of its guard. */
function guardName(transition: OutlineArrow, chart: ChartOutline): string {
  if (transition.description && isChoice(transition, chart)) return transition.description;
  const textOf = ({ names, guard }: OutlineArrow) => names?.guard ?? guard ?? '';
  // Two functions without names are different guards.
  const earlier = chart.arrows.slice(0, chart.arrows.indexOf(transition));
  let count = earlier.map(textOf).join().split(inlineFunction).length - 1;
  return textOf(transition).replaceAll(inlineFunction, () => `guard${(count += 1)}`);
}

/**
 * What the descriptions of a step's transitions say that it does. Those that state a condition are
 * left out.
 */
export function rulesOf({ transitions }: RoleStep, chart: ChartOutline): readonly string[] {
  return chart.arrows
    .filter((arrow) => transitions.includes(arrow.name) && !isChoice(arrow, chart))
    .flatMap(({ description }) => description ?? []);
}

function transitionOf({ transition }: TestedGuard, chart: ChartOutline): OutlineArrow {
  return chart.arrows.find(({ name }) => name === transition)!;
}

/** A transition and the others of its state for the same event, in order. */
function alternativesOf(transition: OutlineArrow, chart: ChartOutline): readonly OutlineArrow[] {
  return chart.arrows.filter(
    ({ source, kind, trigger }) =>
      source === transition.source && kind === transition.kind && trigger === transition.trigger,
  );
}

function alternativesAfter(transition: OutlineArrow, chart: ChartOutline): readonly OutlineArrow[] {
  const alternatives = alternativesOf(transition, chart);
  return alternatives.slice(alternatives.indexOf(transition) + 1);
}

/** The transition that is certainly taken if this one's guard fails. */
function defaultAfter(transition: OutlineArrow, chart: ChartOutline): OutlineArrow | undefined {
  const [next] = alternativesAfter(transition, chart);
  return next?.guard === null ? next : undefined;
}

/**
 * Whether a transition is conditional, so that its description says when it is taken. Otherwise,
 * the description says what it does.
 */
function isChoice(transition: OutlineArrow, chart: ChartOutline): boolean {
  const { kind, guard } = transition;
  return (kind === 'always' && guard !== null) || alternativesOf(transition, chart).length > 1;
}

function isAboutSame(one: Fact, other: Fact): boolean {
  return one.text === other.text && one.isLater === other.isLater;
}

function resultOf(fact: Fact, known: readonly Fact[]): boolean | undefined {
  return known.find((other) => isAboutSame(fact, other))?.isTrue;
}

function holds(fact: Fact, known: readonly Fact[]): boolean {
  return resultOf(fact, known) === fact.isTrue;
}

/**
 * Writes the facts that all conjunctions share once, before the alternatives.
 *
 * @param all - The facts of all steps. A guard that they test both on the event's arrival and later
 *   gets the word `afterwards` for the later test.
 */
function disjunctionText(conjunctions: readonly (readonly Fact[])[], all: readonly Fact[]): string {
  const isAlone = conjunctions.flat().length === 1;
  const wordsOf = (fact: Fact) => {
    const isRepeated = fact.isLater && all.some((one) => one.text === fact.text && !one.isLater);
    return isRepeated ? `${factText(fact, false)} afterwards` : factText(fact, isAlone);
  };
  const shared = conjunctions[0]!.filter((fact) => conjunctions.every((one) => holds(fact, one)));
  if (conjunctions.length === 1) return shared.map(wordsOf).join(' and ');
  const alternatives = conjunctions
    .map((facts) => facts.filter((fact) => !holds(fact, shared)).map(wordsOf))
    .map((words) => (words.length > 1 ? `(${words.join(' and ')})` : words[0]))
    .join(' or ');
  if (shared.length === 0) return alternatives;
  return [...shared.map(wordsOf), `(${alternatives})`].join(' and ');
}

function factText({ text, isTrue }: Fact, isAlone: boolean): string {
  const isName = /^[\w$.#]+(?:\([^()]*\))?$/.test(text);
  const isPhrase = /^[\w ]+$/.test(text) && !/\b(?:and|or|not)\b/.test(text);
  const isSimple = isName || (isTrue && (isPhrase || isAlone));
  return `${isTrue ? '' : 'not '}${isSimple ? text : `(${text})`}`;
}
