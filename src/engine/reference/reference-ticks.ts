/**
 * How time passes in the reference interpreter: a tick advances clocks, timers and the deadlines of
 * messages.
 */
import { canFail } from '../../protocol/faults.ts';
import { isLossReport } from '../../protocol/loss-reports.ts';
import type { Model } from '../../protocol/model.ts';
import { isConnection } from '../../protocol/server.ts';
import { ticksOfUnordered, unorderedTimers } from './reference-heartbeats.ts';
import { lifetimesIn } from './reference-servers.ts';
import { stimuliIn } from '../statechart/stimuli.ts';
import type { Action } from '../system/action.ts';
import { spendDrift } from './reference-budgets.ts';
import {
  awake,
  isCut,
  isDeliverable,
  offsetsWithin,
  type ReferenceProcess,
  type ReferenceState,
} from './reference-state.ts';
import { chartStep } from './reference-steps.ts';
import { stateWhileDown } from './reference-faults.ts';

/** The clocks that drift during a tick: see `Action`. */
type Drift = Readonly<Record<string, 1 | -1>>;

/** Every way in which the clocks can move during a tick. */
export function tickActions(model: Model): readonly Action[] {
  const drifting = model.processes.filter((process) => canFail(model, 'drift', process));
  return drifting
    .reduce<readonly Drift[]>(
      (drifts, { id }) =>
        drifts.flatMap((drift) => [drift, { ...drift, [id]: 1 }, { ...drift, [id]: -1 }]),
      [{}],
    )
    .map((drift) => ({
      kind: 'tick',
      ...(Object.keys(drift).length > 0 && { drift }),
    }));
}

/** The ticks that are left for each timer and message that time has to wait for. */
function deadlinesIn(model: Model, state: ReferenceState): readonly number[] {
  const ofTimers = state.processes.flatMap((process) => {
    if (awake(state, process.declaration.id) === undefined) return [];
    const unordered = unorderedTimers(model, state, process);
    return Object.entries(process.ticks).flatMap(([id, left]) =>
      unordered.includes(id) ? (process.limits?.[id] ?? []) : left,
    );
  });
  const deliverable = state.inFlight.filter(
    (one) =>
      one.due < Infinity &&
      isDeliverable(state, one) &&
      !isLossReport(model, { type: one.message.type, from: one.from }),
  );
  return [...ofTimers, ...deliverable.map(({ due }) => due)];
}

/**
 * The state after one or more ticks. Undefined if a timer or a message is due earlier, or if a
 * clock can't drift as the action says.
 */
export function afterTicks(
  model: Model,
  state: ReferenceState,
  { drift = {}, ms }: Action & { readonly kind: 'tick' },
): ReferenceState | undefined {
  const { timeouts, tick = 1 } = model.time;
  const count = (ms ?? tick) / tick;
  if (timeouts !== 'timed' || !Number.isInteger(count) || count < 1) return undefined;
  if (deadlinesIn(model, state).some((left) => left < count)) return undefined;
  const isAtHorizon = state.time !== undefined && state.time === model.time.horizon;
  if (isAtHorizon && !state.processes.some((one) => waitsForTime(model, state, one)))
    return undefined;
  const later = state.time === undefined ? state : { ...state, time: state.time + count };
  const processes = state.processes.map((process) =>
    withClockLater(model, later, process, { count, drift: drift[process.declaration.id] ?? 0 }),
  );
  if (processes.includes(undefined)) return undefined;
  return Object.keys(drift).reduce<ReferenceState | undefined>(
    (before, id) => before && spendDrift(model, before, id, 1),
    {
      ...later,
      processes: processes as readonly ReferenceProcess[],
      inFlight: state.inFlight.map((queued) => ({
        ...queued,
        due: Math.max(0, queued.due - count),
      })),
    },
  );
}

/**
 * Whether more time could change something for a process at the last explored tick: it has a
 * running timer, has depended on its clock, or ignores an event that it would handle later.
 */
function waitsForTime(model: Model, state: ReferenceState, process: ReferenceProcess): boolean {
  const { declaration, ticks, isWatched } = process;
  const unordered = unorderedTimers(model, state, process);
  const holdsUp = (left = Infinity) =>
    left < Infinity && (left > 0 || awake(state, declaration.id) !== undefined);
  const isRunning = ([id, left]: readonly [string, number]) =>
    unordered.includes(id)
      ? ticksOfUnordered(model, process, id, left - 1) !== left || holdsUp(process.limits?.[id])
      : holdsUp(left);
  if (Object.entries(ticks).some(isRunning) || isWatched === true) return true;
  if (awake(state, declaration.id) === undefined) return false;
  const mayWait = model.network.delivery === 'keeps' || model.network.ignored === 'deferred';
  const messages = state.inFlight
    .filter(
      ({ from, to }) =>
        mayWait &&
        to === declaration.id &&
        !isConnection(model, { from, to }) &&
        !isCut(state, from, to),
    )
    .map(({ from, message }) => ({ ...message, from }));
  const events = [...stimuliIn(declaration, process.state.snapshot), ...messages];
  return [
    ...events.map((event) => ({ kind: 'event', event }) as const),
    ...process.state.answers.map((answer) => ({ kind: 'answer', answer }) as const),
  ].some((trigger) => {
    const { step, dependsOnTime } = chartStep(model, state, process, trigger);
    return !step.taken && dependsOnTime;
  });
}

/**
 * The process after `count` ticks in which its clock has moved by `count + drift`. Undefined if the
 * clock would exceed the allowed offset, or if it drifts while no timer could notice.
 */
function withClockLater(
  model: Model,
  later: ReferenceState,
  process: ReferenceProcess,
  { count, drift }: { readonly count: number; readonly drift: number },
): ReferenceProcess | undefined {
  const isNoticed = later.time !== undefined || Object.keys(process.ticks).length > 0;
  const [least, most] = isNoticed ? [drift, drift] : [-count, count];
  const offsets = offsetsWithin(model).filter(
    (offset) => offset >= process.offsets[0]! + least && offset <= process.offsets.at(-1)! + most,
  );
  if (offsets.length === 0 || (drift !== 0 && !isNoticed)) return undefined;
  if (drift !== 0 && !canFail(model, 'drift', process.declaration)) return undefined;
  const unordered = unorderedTimers(model, later, process);
  const ticks = Object.entries(process.ticks).map(([id, before]) => {
    const left = before - count - drift;
    return [
      id,
      unordered.includes(id) ? ticksOfUnordered(model, process, id, left) : left,
    ] as const;
  });
  const limits = Object.entries(process.limits ?? {}).map(
    ([id, limit]) => [id, Math.max(0, limit - count - drift)] as const,
  );
  const left = Object.fromEntries(ticks);
  const isMissed =
    awake(later, process.declaration.id) === undefined &&
    lifetimesIn(process, left).some(([, rest]) => rest < 0);
  const next = {
    ...process,
    offsets,
    ticks: left,
    limits: Object.fromEntries(limits),
    isWatched: false,
    ...(isMissed && { isOverdue: true }),
  };
  if (later.time === undefined || process.wake === undefined) return next;
  return { ...next, state: stateWhileDown(model, later, next, process.wake.recovered) };
}
