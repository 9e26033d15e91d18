/** Words the condition of an arrow of an automaton, from the guards that its steps have passed and failed. */
import type { RoleStep } from '../../../check/coverage/explored-steps.ts';
import type { ChartOutline, OutlineArrow } from '../../../engine/statechart/chart-outline.ts';

/** A guard, and its result in a step. */
interface Test {
  /** Its name. The last alternative needs no guard, and then has the name of its transition. */
  readonly guard: string;
  /** Its name, or the description of its alternative. */
  readonly text: string;
  readonly isTrue: boolean;
  readonly transition: OutlineArrow;
}

/**
 * The condition under which an event leads to these steps, and not to their rivals. Every step meets it.
 *
 * @param rivals - The steps from the same state on the same event that end elsewhere.
 * @returns Null if no guard decides.
 */
export function conditionOf(
  steps: readonly RoleStep[],
  rivals: readonly RoleStep[],
  chart: ChartOutline,
): string | null {
  const own = steps.map((step) => testsIn(step, chart));
  const others = rivals.map((step) => testsIn(step, chart));
  const common = own[0]!.filter((test) =>
    own.every((tests) => resultOf(test, tests) === test.isTrue),
  );
  const main = mainTest(common, others);
  // A search skips a step that changes nothing, so an alternative without a target and without effects leaves no rival.
  const idle = common.filter(
    ({ isTrue, transition }) =>
      !isTrue && transition.targets.length + transition.effects.length === 0,
  );
  if (main !== undefined && rivals.length + idle.length === 0) {
    const spare = spareTests(main, chart);
    return spare && joined([main, ...spare], 'or');
  }
  const chosen = new Set([...idle, ...(main === undefined ? [] : [main])]);
  for (const tests of others) {
    if ([...chosen].some((test) => excludes(test, tests))) continue;
    const needed = common.findLast((test) => excludes(test, tests));
    if (needed !== undefined) chosen.add(needed);
  }
  const decides =
    main !== undefined || others.every((tests) => [...chosen].some((one) => excludes(one, tests)));
  // Several guards can lead to the same state.
  const alternatives = own.flatMap((tests) => mainTest(tests, others) ?? []);
  if ((chosen.size === 0 || !decides) && alternatives.length === own.length)
    return joined(alternatives, 'or');
  const tests = common.filter((test) => chosen.has(test));
  return tests.length === 0 ? null : joined(tests, 'and');
}

/** What the descriptions of a step's transitions say that it does. Those that state a condition are left out. */
export function rulesOf({ transitions }: RoleStep, chart: ChartOutline): readonly string[] {
  return chart.arrows
    .filter((arrow) => transitions.includes(arrow.name) && !isChoice(arrow, chart))
    .flatMap(({ description }) => description ?? []);
}

/** The guards that a step has tried, in order: before each transition, the alternatives above it have failed. */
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
 * The guards of the next alternatives that lead to the same state. A small model may never need them.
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

/** Whether the description of a transition says when it is taken. Without alternatives, it says what the transition does. */
function isChoice(transition: OutlineArrow, chart: ChartOutline): boolean {
  const { kind, guard } = transition;
  return (kind === 'always' && guard !== null) || alternativesOf(transition, chart).length > 1;
}

/** Undefined for a transition without a condition. */
function testOf(transition: OutlineArrow, isTrue: boolean, chart: ChartOutline): Test | undefined {
  const { guard, names, description, name } = transition;
  const text = (isChoice(transition, chart) ? description : null) ?? names?.guard ?? guard;
  if (text === null) return undefined;
  return { guard: names?.guard ?? guard ?? name, text, isTrue, transition };
}

/** The guard of a step that stays in its state: the first one that it has passed. Null if it has passed none. */
export function guardOfStay(step: RoleStep, chart: ChartOutline): string | null {
  return testsIn(step, chart).find(({ isTrue }) => isTrue)?.text ?? null;
}

/** The passed guard that says most: the last one that a rival hasn't passed, or without rivals the first one that leads to a state. */
function mainTest(tests: readonly Test[], rivals: readonly (readonly Test[])[]): Test | undefined {
  const passed = tests.filter(({ isTrue }) => isTrue);
  if (rivals.length === 0) return passed.find(({ transition }) => transition.targets.length > 0);
  return passed.findLast((test) => rivals.every((other) => resultOf(test, other) !== true));
}

function resultOf({ guard }: Test, tests: readonly Test[]): boolean | undefined {
  return tests.find((test) => test.guard === guard)?.isTrue;
}

/** Whether another step had the opposite result. A step that ends without an `always` doesn't list its failed guard. */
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
  const texts = distinct.map(({ text, isTrue }) => {
    const isName = /^[\w$.]+(?:\([^()]*\))?$/.test(text);
    const isPhrase = /^[\w ]+$/.test(text) && !/\b(?:and|or|not)\b/.test(text);
    const isSimple = isName || (isTrue && (isPhrase || distinct.length === 1));
    return `${isTrue ? '' : 'not '}${isSimple ? text : `(${text})`}`;
  });
  return texts.join(` ${word} `);
}
