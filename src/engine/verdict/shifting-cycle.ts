/**
 * Judges a cycle whose rounds differ in their times or ids. Only the zone search, which treats
 * times and counters symbolically, can prove that such a cycle repeats forever. This replay only
 * confirms its result, so no other search may use it to report a violation.
 */
import { memoize } from '../../base/maps.ts';
import { isSameData } from '../../protocol/plain-data.ts';
import { withoutTimes } from '../../protocol/stored-times.ts';
import { acceptsLasso } from '../explore/liveness/find-lasso.ts';
import { sameSlots, Successors } from '../explore/transition-system.ts';
import { stretchMs, type Action, type EventData } from '../system/action.ts';
import { idleTest } from '../system/environment-moves.ts';
import { stateRecord } from '../system/state-record.ts';
import {
  jsonKey,
  packedState,
  slotsNow,
  stepFor,
  stepsFrom,
  type SystemStep,
} from '../system/steps.ts';
import type { System } from '../system/system.ts';
import { judgeCycle } from './fairness.ts';
import type { CompiledLiveness, LassoJudgement, SlotLasso } from './liveness.ts';
import { outlineKey, type TraceCycle } from './trace.ts';

/** The number of additional rounds of the cycle that are replayed after the one in the trace. */
const furtherRounds = 2;

/**
 * Whether the rounds of a cycle differ in their times, or also in their ids. Undefined for a cycle
 * that a search in ticks could have found.
 */
export function shiftOf(
  system: System,
  { path, actions, cycleStart }: SlotLasso,
): TraceCycle['shift'] {
  if (path[cycleStart] === undefined) return undefined;
  const [first, last] = [path[cycleStart], path.at(-1)!].map((slots) => {
    const { processes, monitors, messages } = withoutTimes(stateRecord(system, slots));
    return jsonKey([
      processes.map(({ context }) => context),
      monitors,
      [...new Set(messages.map(jsonKey))].sort(),
    ]);
  });
  if (first !== last) return 'ids';
  return actions.some((action) => stretchMs(action) !== undefined) ? 'times' : undefined;
}

/**
 * Decides whether a cycle whose rounds differ in times or ids satisfies a property. Undefined if
 * the next rounds can't take the corresponding steps.
 */
export function judgeShifting(
  system: System,
  { violations, read, fairness }: CompiledLiveness,
  { path, actions, cycleStart }: SlotLasso,
): LassoJudgement | undefined {
  const passed = cycleStart === actions.length ? path : path.slice(0, -1);
  const labelOf = (slots: Int32Array) => read(packedState(system, slots), 0);
  const outlineOf = (slots: Int32Array) =>
    `${labelOf(slots)} ${outlineKey(stateRecord(system, slots))}`;
  const idle = idleTest(system.stateSlots);
  const isIdle = (slots: Int32Array) => idle(slotsNow(system, slots));
  const sink = new Successors();
  const states = passed.slice(cycleStart);
  const enabled = states.map((slots) => stepsFrom(system, slots, sink));
  const taken = actions
    .slice(cycleStart)
    .map((action, at) => stepFor(system, states[at]!, action, { sink })!);
  const lasting = new Map<number, Action>();
  let here = path.at(-1)!;
  for (let count = 0; count < furtherRounds * taken.length; count += 1) {
    const at = count % taken.length;
    const step = taken[at]!;
    const later = stepsFrom(system, here, sink);
    for (const { id, action } of enabled[at]!)
      lasting.set(
        id,
        commonPart(lasting.get(id) ?? action, counterpart(action, enabled[at]!, later)?.action),
      );
    const next =
      step.action.kind === 'tick'
        ? isIdle(here)
          ? { slots: here }
          : stepFor(system, here, step.action, { sink })
        : counterpart(step.action, enabled[at]!, later);
    if (next === undefined || outlineOf(here) !== outlineOf(states[at]!)) return undefined;
    here = next.slots;
  }
  if (!acceptsLasso(violations, passed.map(labelOf), cycleStart)) return { kind: 'kept' };
  const numbers: Parameters<typeof judgeCycle>[0] = {
    action: (id) => system.action(id),
    timelessAction: (id) => lasting.get(id) ?? system.action(id),
    restartedBy: (id) => system.restartedBy(id),
    roleOf: (id) => system.roleOf(id),
    timerOf: (id) => system.timerOf(id),
  };
  return judgeCycle(numbers, fairness, {
    enabled: enabled.map((there) => there.map(({ id }) => id)),
    changing: enabled.flatMap((there, at) =>
      there.flatMap(({ id, slots }) => (sameSlots(slots, states[at]!) ? [] : id)),
    ),
    hasIdleState: states.some(isIdle),
    taken: taken.map(({ id }) => id),
  });
}

/**
 * The step in a later round of a cycle that corresponds to `action`. It differs only in its
 * numbers, and has the same position when such steps are sorted.
 */
function counterpart(
  action: Action,
  earlier: readonly SystemStep[],
  later: readonly SystemStep[],
): SystemStep | undefined {
  const outline = withoutNumbers(action);
  const ranked = (steps: readonly SystemStep[]) =>
    steps
      .filter((one) => one.action.kind === action.kind && withoutNumbers(one.action) === outline)
      .sort((one, other) =>
        keyOf(one.action).localeCompare(keyOf(other.action), 'en', { numeric: true }),
      );
  return ranked(later)[ranked(earlier).findIndex((one) => keyOf(one.action) === keyOf(action))];
}

const keyOf = memoize((action: Action) => jsonKey(action));
const withoutNumbers = memoize((action: Action) => keyOf(action).replace(/-?\d+(?:\.\d+)?/g, '#'));

/**
 * An action without the fields that differ in a later round, so that its fairness class is the same
 * in every round.
 */
function commonPart(action: Action, later: Action | undefined): Action {
  const shared = (own: EventData, other: EventData) =>
    Object.fromEntries(
      Object.entries(own).filter(([key, value]) => isSameData(value, other[key])),
    ) as EventData;
  if (later !== undefined && 'message' in action && 'message' in later)
    return { ...action, message: shared(action.message, later.message) };
  return action.kind === 'stimulus' && later?.kind === 'stimulus'
    ? { ...action, event: shared(action.event, later.event) }
    : action;
}
