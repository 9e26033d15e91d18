import type { AnyStateMachine } from 'xstate';
import { FaultlineError } from '../../base/errors.ts';
import { actionsOf, actorLogicOf, nodesOf, vocabularyOf } from './chart.ts';
import {
  isCallOf,
  keyOf,
  stringIn,
  hasCode,
  type SyntaxNode,
} from '../functions/function-source.ts';
import { anonymousEventOf, timerId, type RaiseParams } from './timers.ts';
import { actionTypes, isAfter, isMachine } from '../xstate.ts';
import { memoize } from '../../base/maps.ts';

/**
 * The names of one kind in a chart, such as its timers, as far as they can be determined without
 * running it.
 */
export interface Names {
  readonly known: readonly string[];
  /**
   * Whether the list may be incomplete, because a function or another actor can produce more names
   * at run time.
   */
  readonly mayGrow: boolean;
}

/** What XState stores on its effects. */
interface Effect {
  readonly type?: string;
  readonly id?: unknown;
  readonly event?: unknown;
  readonly delay?: unknown;
  readonly src?: unknown;
  readonly assignment?: unknown;
}

/**
 * The names by which a declaration can refer to the timers of a chart, and of the machines that it
 * runs.
 */
export function timerNamesIn(chart: AnyStateMachine): Names {
  const machines = machinesIn(chart);
  const timers = machines.flatMap(timersOf);
  const mayStartMore = (machine: AnyStateMachine) =>
    callsIn(machine, ['spawn', 'spawnChild']) ||
    callsIn(machine, ['raise', 'sendParent'], 2) ||
    callsIn(machine, ['sendTo'], 3);
  return {
    known: [...new Set(timers.flatMap(({ names }) => names))],
    mayGrow: timers.some(({ timer }) => timer === undefined) || machines.some(mayStartMore),
  };
}

/**
 * The timers to which a name in a declaration refers, by the names that actions use for them.
 *
 * @throws FaultlineError `FL104` for a delay whose timers can't be distinguished from others.
 */
export function timersCalled(chart: AnyStateMachine, name: string): readonly string[] {
  return calledTimers(chart).getOrInsertComputed(name, () => findTimers(chart, name));
}

/**
 * The names by which a declaration can refer to a timer, such as the type of its event. `timer` is
 * the name that actions use.
 */
export function namesOfTimer(chart: AnyStateMachine, timer: string): readonly string[] {
  const written = writtenTimers(chart).flatMap((one) => (one.timer === timer ? one.names : []));
  // A timer that a function starts isn't in the chart's configuration, so derive its event type
  // from its name.
  const type = anonymousEventOf(timer);
  return type === undefined ? written : [...written, type];
}

const writtenTimers = memoize((chart: AnyStateMachine) => machinesIn(chart).flatMap(timersOf));

const calledTimers = memoize((_: AnyStateMachine) => new Map<string, readonly string[]>());

function findTimers(chart: AnyStateMachine, name: string): readonly string[] {
  const machines = machinesIn(chart);
  const timers = machines.flatMap(timersOf);
  const meant = timers.filter(({ names }) => names.includes(name)).map(({ timer }) => timer);
  const isDelay = (node: SyntaxNode) =>
    node.type === 'Property' && keyOf(node) === 'delay' && stringIn(node.value) === name;
  const isUnclear =
    meant.includes(undefined) ||
    timers.some(({ timer, names }) => meant.includes(timer) && !names.includes(name)) ||
    machines.some(({ config, implementations }) =>
      hasCode([config, implementations], [name], isDelay),
    );
  if (!isUnclear) return [...new Set([name, ...(meant as readonly string[])])];
  throw new FaultlineError(
    'FL104',
    `In chart "${chart.id}", the delay "${name}" doesn't identify a timer. Either a function starts a timer with this delay, or two timers have the same id or event, and only one of them uses this delay.`,
    `give each of these timers its own id, { delay: '${name}', id: '…' }, and use the id instead of the name of the delay.`,
  );
}

/** A place at which a chart starts a timer. */
interface WrittenTimer {
  /** The timer's name: see `Vocabulary.timerName`. Undefined if a function computes its id. */
  readonly timer: string | undefined;
  /**
   * The names that refer to the timer: its own name, its named delay, and the type of its event if
   * it has no id.
   */
  readonly names: readonly string[];
}

function timersOf(chart: AnyStateMachine): readonly WrittenTimer[] {
  const vocabulary = vocabularyOf(chart);
  const after = nodesOf(chart).flatMap((node) =>
    node.after.map(({ eventType }) => vocabulary.timerName({ id: eventType as string })),
  );
  const sent = [actionTypes.raise, actionTypes.sendTo].flatMap((type) => effectsIn(chart, type));
  const delayed = sent.flatMap(({ id, event, delay }): WrittenTimer | [] => {
    if (delay === undefined) return [];
    const name = id ?? (event as { readonly type?: unknown } | undefined)?.type;
    const ofDelay = typeof delay === 'string' ? [delay] : [];
    if (typeof name !== 'string') return { timer: undefined, names: ofDelay };
    const timer = vocabulary.timerName({ id: timerId({ id, event, delay } as RaiseParams) });
    return { timer, names: [name, timer, ...ofDelay] };
  });
  return [...after.map((timer) => ({ timer, names: [timer] })), ...delayed];
}

/** A chart, and the machines that it or they name as actors. */
function machinesIn(chart: AnyStateMachine): readonly AnyStateMachine[] {
  const machines = new Set([chart]);
  for (const machine of machines) {
    const spawned = effectsIn(machine, actionTypes.spawnChild).map(({ src }) => src);
    const logics = [...actorLogicOf(machine), ...spawned];
    for (const logic of logics) if (isMachine(logic)) machines.add(logic);
  }
  return [...machines];
}

/** The keys that a chart's context has as it is written, and those that its steps add. */
export function assignedKeysIn(chart: AnyStateMachine): Names {
  const assignments = effectsIn(chart, actionTypes.assign).map(({ assignment }) => assignment);
  const { context } = chart.config as { readonly context?: unknown };
  return {
    known: [context, ...assignments].flatMap((one) =>
      typeof one === 'object' && one ? Object.keys(one) : [],
    ),
    mayGrow: assignments.some((one) => typeof one === 'function') || callsIn(chart, ['assign']),
  };
}

/**
 * Whether a function in the chart calls one of these functions of XState, as one in
 * `enqueueActions` can.
 *
 * @param argumentsMin - Calls with fewer arguments don't count. For example, only the second
 *   argument of `raise` has a delay.
 */
function callsIn(
  { config, implementations }: AnyStateMachine,
  names: readonly string[],
  argumentsMin = 0,
): boolean {
  const isCall = (node: SyntaxNode) =>
    isCallOf(node, ...names) &&
    (node.arguments.length >= argumentsMin ||
      node.arguments.some(({ type }) => type === 'SpreadElement'));
  return hasCode([config, implementations], names, isCall);
}

/** The effects of a type, whether named or written in place. */
function effectsIn(chart: AnyStateMachine, type: string): readonly Effect[] {
  const inPlace = nodesOf(chart).flatMap(actionsOf);
  const named: readonly unknown[] = Object.values(chart.implementations.actions);
  return [...inPlace, ...named].filter(
    (effect): effect is Effect & (() => void) =>
      typeof effect === 'function' &&
      (effect as Effect).type === type &&
      // Leave out the `raise` by which XState implements an `after`.
      !isAfter((effect as Effect).id),
  );
}
