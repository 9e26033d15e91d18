/**
 * Derives the condition that labels an arrow of an automaton, from the guards that the arrow's
 * steps have passed and failed.
 */
import type { RoleStep } from '../../../check/coverage/explored-steps.ts';
import {
  inlineFunction,
  type ChartOutline,
  type OutlineArrow,
} from '../../../engine/statechart/chart-outline.ts';

/** A guard, and its result in a step. */
interface Test {
  /**
   * The name of the guard. The last alternative needs no guard, and then has the name of its
   * transition.
   */
  readonly guard: string;
  /** The text to show: the name of the guard, or the description of its transition. */
  readonly text: string;
  readonly isTrue: boolean;
  readonly transition: OutlineArrow;
}

/** A step whose first state may be a compound state that is drawn as one. */
export interface DrawnStep extends RoleStep {
  readonly isFromInside?: boolean;
}

/**
 * The condition under which an event leads to these steps, and not to `rivals`. Each of the steps
 * meets it.
 *
 * @param rivals - The steps from the same state on the same event that end elsewhere.
 * @returns Null if no guard decides.
 */
export function conditionOf(
  steps: readonly DrawnStep[],
  rivals: readonly DrawnStep[],
  chart: ChartOutline,
): string | null {
  const own = steps.map((step) => testsIn(step, chart));
  const others = rivals.map((step) => testsIn(step, chart));
  const isOneState = [...steps, ...rivals].every(({ isFromInside }) => isFromInside !== true);
  const setting = { rivals: others, chart, isOneState };
  const { tests, decides } = conjunctionOf(own, setting);
  const [only, ...more] = tests;
  if (rivals.length === 0 && only?.isTrue === true && more.length === 0) {
    const spare = spareTests(only, chart);
    return spare && joined([only, ...spare], 'or');
  }
  // Several guards can lead to the same state.
  const alternatives = own.map((one) => conjunctionOf([one], setting).tests);
  if ((decides && tests.length > 0) || alternatives.some(({ length }) => length === 0))
    return tests.length === 0 ? null : joined(tests, 'and');
  const texts = alternatives.map((some) =>
    some.length > 1 ? `(${joined(some, 'and')})` : wordsOf(some[0]!, false),
  );
  const distinct = [...new Set(texts)];
  return distinct.length === 1 ? joined(alternatives[0]!, 'and') : distinct.join(' or ');
}

interface Setting {
  /**
   * The guard results of each rival, which is a step from the same state on the same event that
   * ends elsewhere.
   */
  readonly rivals: readonly (readonly Test[])[];
  readonly chart: ChartOutline;
  /**
   * Whether all steps begin in the same state of the chart, so that they have tried the same guards
   * first.
   */
  readonly isOneState: boolean;
}

/**
 * A small set of guard results that all of the steps share, and whether it rules out every step
 * that ends elsewhere.
 */
function conjunctionOf(
  steps: readonly (readonly Test[])[],
  { rivals, chart, isOneState }: Setting,
) {
  const common = steps[0]!.filter((test) =>
    steps.every((tests) => resultOf(test, tests) === test.isTrue),
  );
  const main = mainTest(common, rivals);
  // The description of a last alternative without a guard states its whole condition.
  if (main?.transition.guard === null) return { tests: [main], decides: true };
  const chosen = new Set(common.filter((test) => test === main || hidesRival(test, chart)));
  const failed: Test[] = [];
  let decides = true;
  for (const rival of rivals) {
    if ([...chosen, ...failed].some((test) => excludes(test, rival))) continue;
    const isExtra = (test: Test) => test.isTrue && resultOf(test, rival) === undefined;
    const needed =
      common.findLast((test) => excludes(test, rival)) ?? [...chosen, ...common].find(isExtra);
    const implied = isOneState ? impliedFailure(steps, rival) : undefined;
    if (needed !== undefined) chosen.add(needed);
    else if (implied !== undefined) failed.push(implied);
    else decides = false;
  }
  return { tests: [...common.filter((test) => chosen.has(test)), ...failed], decides };
}

/**
 * Whether the opposite result of a guard makes the chart ignore the event. A search skips such
 * steps, so there is no step to compare with.
 */
function hidesRival({ isTrue, transition }: Test, chart: ChartOutline): boolean {
  const { kind, targets, effects } = transition;
  if (!isTrue) return targets.length + effects.length === 0;
  return kind !== 'always' && targets.length > 0 && alternativesOf(transition, chart).length === 1;
}

/**
 * Infers a guard that the steps have failed without recording it, as happens with an `always`,
 * another region or a child state. If a rival step has passed all of their guards and one more, the
 * steps must have failed that extra guard.
 */
function impliedFailure(
  steps: readonly (readonly Test[])[],
  rival: readonly Test[],
): Test | undefined {
  const all = steps.flat();
  if (all.some((test) => test.isTrue && resultOf(test, rival) !== true)) return undefined;
  const further = rival.find((test) => test.isTrue && resultOf(test, all) !== true);
  return further && { ...further, isTrue: false };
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

/**
 * The guards that a step has tried, in order: before each transition, the alternatives above it
 * have failed.
 */
function testsIn({ transitions }: RoleStep, chart: ChartOutline): readonly Test[] {
  const tests = transitions.flatMap((name) => {
    const taken = chart.arrows.find((arrow) => arrow.name === name);
    if (taken === undefined) return [];
    const alternatives = alternativesOf(taken, chart);
    return alternatives
      .slice(0, alternatives.indexOf(taken) + 1)
      .flatMap((transition) => testOf(transition, transition === taken, chart) ?? []);
  });
  // A step can try a guard again, with another result.
  return tests.filter((test, at) => tests.findIndex(({ guard }) => guard === test.guard) === at);
}

/**
 * The guards of the next alternatives that lead to the same state. A small model may never need
 * them.
 *
 * @returns Null if one of them has no guard.
 */
function spareTests({ transition }: Test, chart: ChartOutline): readonly Test[] | null {
  const alternatives = alternativesOf(transition, chart);
  const later = alternatives.slice(alternatives.indexOf(transition) + 1);
  const end = later.findIndex(({ targets }) => targets.join() !== transition.targets.join());
  const tests = later.slice(0, end < 0 ? undefined : end).map((one) => testOf(one, true, chart));
  return tests.every((test) => test !== undefined) ? tests : null;
}

/** A transition and the others of its state for the same event, in order. */
function alternativesOf(transition: OutlineArrow, chart: ChartOutline): readonly OutlineArrow[] {
  return chart.arrows.filter(
    ({ source, kind, trigger }) =>
      source === transition.source && kind === transition.kind && trigger === transition.trigger,
  );
}

/**
 * Whether a transition is conditional, so that its description says when it is taken. Otherwise,
 * the description says what it does.
 */
function isChoice(transition: OutlineArrow, chart: ChartOutline): boolean {
  const { kind, guard } = transition;
  return (kind === 'always' && guard !== null) || alternativesOf(transition, chart).length > 1;
}

/** The guard of a transition with its result. Undefined for a transition without a condition. */
function testOf(transition: OutlineArrow, isTrue: boolean, chart: ChartOutline): Test | undefined {
  const { guard, names, description, name } = transition;
  const written = names?.guard ?? guard;
  // Two functions without names are different guards.
  const isUnnamed = written?.includes(inlineFunction) === true;
  const unnamed = chart.arrows.filter((one) =>
    (one.names?.guard ?? one.guard)?.includes(inlineFunction),
  );
  const place = unnamed.indexOf(transition) + 1;
  const own = isUnnamed ? written.replaceAll(inlineFunction, `guard${place}`) : written;
  const text = isChoice(transition, chart) && description ? description : own;
  if (text === null) return undefined;
  return { guard: isUnnamed ? name : (written ?? name), text, isTrue, transition };
}

/**
 * The condition of a step that stays in its state: the first guard that it passed, and the failed
 * guards that would have made the chart ignore the event.
 */
export function guardOfStay(step: RoleStep, chart: ChartOutline): string | null {
  const tests = testsIn(step, chart);
  const passed = tests.find(({ isTrue }) => isTrue);
  const shown = tests.filter(
    (test) => test === passed || (!test.isTrue && hidesRival(test, chart)),
  );
  return shown.length === 0 ? null : joined(shown, 'and');
}

/**
 * The most informative guard that a step has passed: the last guard that a step with another target
 * hasn't passed or, without such steps, the first guard that leads to a state.
 */
function mainTest(tests: readonly Test[], rivals: readonly (readonly Test[])[]): Test | undefined {
  const passed = tests.filter(({ isTrue }) => isTrue);
  if (rivals.length === 0) return passed.find(({ transition }) => transition.targets.length > 0);
  return passed.findLast((test) => rivals.every((other) => resultOf(test, other) !== true));
}

function resultOf({ guard }: Test, tests: readonly Test[]): boolean | undefined {
  return tests.find((test) => test.guard === guard)?.isTrue;
}

/**
 * Whether another step had the opposite result for this guard. The guard of an `always` transition
 * can also count as failed if that step doesn't list it.
 */
function excludes(test: Test, other: readonly Test[]): boolean {
  const result = resultOf(test, other);
  if (result !== undefined) return result !== test.isTrue;
  return (
    test.isTrue &&
    test.transition.kind === 'always' &&
    other.every(({ transition }) => transition.targets.length === 0)
  );
}

function joined(tests: readonly Test[], word: 'and' | 'or'): string {
  const distinct = [
    ...new Map(tests.map((test) => [`${test.isTrue} ${test.text}`, test])).values(),
  ];
  return distinct.map((test) => wordsOf(test, distinct.length === 1)).join(` ${word} `);
}

function wordsOf({ text, isTrue }: Test, isAlone: boolean): string {
  const isName = /^[\w$.]+(?:\([^()]*\))?$/.test(text);
  const isPhrase = /^[\w ]+$/.test(text) && !/\b(?:and|or|not)\b/.test(text);
  const isSimple = isName || (isTrue && (isPhrase || isAlone));
  return `${isTrue ? '' : 'not '}${isSimple ? text : `(${text})`}`;
}
