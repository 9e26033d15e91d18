import { isSameData } from '../../protocol/plain-data.ts';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { ancestorsOf, nodesOf, nodesBelow } from '../../engine/statechart/chart.ts';
import { parseFunction } from '../../engine/functions/function-source.ts';
import type { LocalState } from '../../engine/statechart/local-state.ts';
import { isOwnType } from '../../engine/xstate.ts';
import { isActive, stateName } from './structure.ts';
import {
  effectsIn,
  isOpaque,
  listed,
  transitionPlace,
  transitionsOf,
  type ChartAction,
  type Transition,
} from './transitions.ts';

/** A fact about a machine that may be a mistake, or intended. */
export interface Hint {
  readonly state: string | null;
  /** The event types that the hint is about, if any. */
  readonly names: readonly string[];
  /** The hint as a sentence, without a capital letter at the start or a period at the end. */
  readonly text: string;
}

/** What a check has seen of a machine. */
export interface VisitedMachine {
  readonly start: LocalState;
  /** Whether all visited states pass a test. */
  readonly inAllStates: (test: (state: LocalState) => boolean) => boolean;
  /**
   * Whether the search has taken the transition with this name, such as `prepared.on.commit[1]`.
   */
  readonly isTaken: (name: string) => boolean;
}

/**
 * Facts about a machine that its author may not expect. They may be intended, so they are no
 * problems.
 *
 * Cost: linear in the size of the chart and in the visited states.
 */
export function hintsAbout(chart: AnyStateMachine, seen: VisitedMachine): readonly Hint[] {
  const moves = transitionsOf(chart);
  const hints = [
    ...unusedNames(chart, moves),
    ...neverFilled(chart, moves, seen),
    ...moves.flatMap(notEnteredAgain),
    ...unlikeOthers(chart, moves, seen),
  ];
  return [...new Map(hints.map((hint) => [hint.text, hint])).values()];
}

/**
 * The hint about unused guards and actions is left out if there are more than this many: they
 * probably belong to a collection that several machines share.
 */
const unusedMax = 2;

/**
 * Guards and actions that are implemented but never named, and history states to which nothing
 * leads.
 */
function unusedNames(chart: AnyStateMachine, moves: readonly Transition[]): readonly Hint[] {
  const { guards, actions } = chart.implementations as Readonly<
    Record<'guards' | 'actions', Readonly<Record<string, unknown>>>
  >;
  const texts = textsIn([chart.config, ...Object.values(guards), ...Object.values(actions)]);
  const targets = new Set(moves.flatMap(({ target }) => target));
  const isTarget = (node: AnyStateNode) =>
    targets.has(node) || node.parent?.config.initial === node.key;
  const unused = [
    ...Object.keys(guards).flatMap((name) => (texts.has(name) ? [] : `the guard ${name}`)),
    ...Object.keys(actions).flatMap((name) => (texts.has(name) ? [] : `the action ${name}`)),
    ...nodesOf(chart)
      .filter((node) => node.type === 'history' && !isTarget(node))
      .map((node) => `the history state ${stateName(node)}`),
  ];
  if (unused.length === 0 || unused.length > unusedMax) return [];
  return [{ state: null, names: [], text: `nothing uses ${listed(unused)}` }];
}

/**
 * The strings in a machine's configuration and implementations, which show the guards and actions
 * that it uses. Strings in the code of functions count, as in `enqueue('notify')`. Those under a
 * `context` key don't.
 */
function textsIn(values: readonly unknown[]): ReadonlySet<string> {
  const texts = new Set<string>();
  // The loop also visits the nested values that it adds to this set.
  const parts = new Set(values);
  for (const part of parts) {
    if (typeof part === 'string') texts.add(part);
    if (Object(part) !== part) continue;
    for (const text of parseFunction(part)?.strings ?? []) texts.add(text);
    for (const [key, inside] of Object.entries(part as object)) {
      if (key !== 'context') parts.add(inside);
    }
  }
  return texts;
}

type Context = Readonly<Record<string, unknown>>;

function contextOf({ snapshot }: LocalState): Context {
  return snapshot.context as Context;
}

function isEmpty(value: unknown): boolean {
  return Array.isArray(value) ? value.length === 0 : (value ?? '') === '';
}

/**
 * The hint about fields of the context that always stay empty is left out if there are more than
 * this many: the machine is probably just a sketch.
 */
const emptyMax = 2;

/**
 * A hint about the fields of the context that are empty in every visited state, unless a transition
 * that wasn't taken may fill them.
 */
function neverFilled(
  chart: AnyStateMachine,
  moves: readonly Transition[],
  { start, inAllStates, isTaken }: VisitedMachine,
): readonly Hint[] {
  const effects = [
    ...nodesOf(chart).flatMap(({ entry, exit }) => effectsIn(chart, [...entry, ...exit])),
    ...moves.flatMap((move) => move.effects),
  ];
  const assigned = new Set(effects.flatMap(({ assigns }) => assigns));
  if (effects.some(isOpaque) || assigned.size === 0) return [];
  const isAllTaken = moves.every(({ name }) => isTaken(name));
  const empty = Object.keys(contextOf(start)).filter(
    (part) =>
      (isAllTaken || !assigned.has(part)) && inAllStates((one) => isEmpty(contextOf(one)[part])),
  );
  if (empty.length === 0 || empty.length > emptyMax) return [];
  const text = `${listed(empty)} ${empty.length === 1 ? 'stays' : 'stay'} empty in every visited state`;
  return [{ state: null, names: [], text }];
}

/**
 * A hint about a transition from a state to itself without `reenter`. XState 4 entered the state
 * again, and XState 5 doesn't.
 */
function notEnteredAgain(move: Transition): readonly Hint[] {
  const { source, target, reenters, type } = move;
  if (reenters || type === '' || !target.includes(source) || source.path.length === 0) return [];
  const timers = source.after.map(({ delay }) => String(delay));
  const [missing] = [
    ...(timers.length > 0 ? [`its timer (${listed(timers)}) isn't restarted`] : []),
    ...(source.invoke.length > 0 ? ["its actor isn't started again"] : []),
    ...(source.entry.length > source.after.length ? ["its entry actions don't run"] : []),
  ];
  if (missing === undefined) return [];
  const name = stateName(source);
  const text = `${transitionPlace(move)} leads to ${name} itself, but doesn't enter it again, so ${missing}: see reenter`;
  return [{ state: name, names: [move.event], text }];
}

/**
 * Hints about a transition that lacks one action which all others with the same event and target
 * have. Such an exception is often a mistake (Engler et al., "Bugs as Deviant Behavior", 2001).
 */
function unlikeOthers(
  chart: AnyStateMachine,
  moves: readonly Transition[],
  seen: VisitedMachine,
): readonly Hint[] {
  const sent = moves.filter(({ type }) => type !== '' && !isOwnType(type));
  const groups = Map.groupBy(sent, ({ type, target }) => `${type} ${target.map(stateName).join()}`);
  return [...groups.values()].flatMap((group) => {
    const users = Map.groupBy(
      group.flatMap(({ effects }) => [...new Set(operationsOf(effects))]),
      (operation) => operation,
    );
    const [missing, ...more] = [...users.keys()].filter(
      (operation) => users.get(operation)!.length === group.length - 1,
    );
    if (missing === undefined || more.length > 0) return [];
    const move = group.find(({ effects }) => !operationsOf(effects).includes(missing))!;
    const others = group.filter((other) => other !== move);
    const isAlike = operationsOf(move.effects).every((one) => users.get(one)!.length > 1);
    // Transitions from the same state are guarded alternatives, which differ on purpose.
    const isAlternative = others.some(({ source }) => source === move.source);
    if (!isAlike || isAlternative || mayHappenAnyway(chart, move, missing, seen)) return [];
    const places = others.map(transitionPlace);
    const unlike =
      places.length > 2 ? `${places[0]} and ${places.length - 1} others` : listed(places);
    const text = `${transitionPlace(move)} doesn't ${missing}, unlike ${unlike}`;
    return [{ state: stateName(move.source), names: [move.event], text }];
  });
}

/** What actions do, in words that follow "doesn't": `set error`, `run notify`. */
function operationsOf(effects: readonly ChartAction[]): readonly string[] {
  return effects.flatMap(({ name, assigns }) =>
    assigns.length > 0 || name === undefined ? assigns.map((part) => `set ${part}`) : `run ${name}`,
  );
}

/**
 * Whether it may be harmless that a transition lacks an action that similar transitions have. An
 * entry or exit action may do the same, or the field that the action would set may still have its
 * initial value.
 */
function mayHappenAnyway(
  chart: AnyStateMachine,
  { source, target, effects }: Transition,
  operation: string,
  { start, inAllStates }: VisitedMachine,
): boolean {
  const related = (node: AnyStateNode) => [...ancestorsOf(node).slice(0, -1), ...nodesBelow(node)];
  const around = [
    ...(target.length === 0 ? [] : related(source).flatMap(({ exit }) => exit)),
    ...target
      .flatMap(related)
      .flatMap(({ entry, always = [] }) => [...entry, ...always.flatMap(({ actions }) => actions)]),
  ];
  const all = [...effects, ...effectsIn(chart, around)];
  if (all.some(isOpaque) || operationsOf(all).includes(operation)) return true;
  const part = /^set (.*)/.exec(operation)?.[1];
  if (part === undefined) return false;
  const first = contextOf(start)[part];
  const isAsFirst = (value: unknown) =>
    isSameData(value, first) || (isEmpty(value) && isEmpty(first));
  const isAsFirstIn = (node: AnyStateNode) =>
    inAllStates((one) => !isActive(node, one.snapshot) || isAsFirst(contextOf(one)[part]));
  return isAsFirstIn(source) && target.every(isAsFirstIn);
}
