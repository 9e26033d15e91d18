/** Crashes, pauses and partitions in the reference interpreter. */
import { partitionsOf, separates, type Partition } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { durablePart, emptyDisk, restartInput } from '../../protocol/role.ts';
import { transportedCopy } from '../../protocol/values/copies.ts';
import { isNeverLostSilently, remainderInPartition } from '../../protocol/loss-reports.ts';
import { withResends } from './reference-crashes.ts';
import { newMessage } from './reference-network.ts';
import { sessionsAt } from './reference-failures.ts';
import { isClosing, stillOverdue, timersWhileDown } from './reference-servers.ts';
import { orphansAfterCrash, sortedSessions } from '../system/sessions.ts';
import type { LocalState } from '../statechart/local-state.ts';
import { partitionText, type Action } from '../system/action.ts';
import { isSpared, spendBudget } from './reference-budgets.ts';
import {
  addressed,
  replaced,
  type Context,
  type ReferenceMessage,
  type ReferenceProcess,
  type ReferenceState,
} from './reference-state.ts';
import { chartStep } from './reference-steps.ts';
import { suspecting, withLoss } from './reference-timers.ts';

/** The state after a process crashes between two steps, pauses or resumes. */
export function crashOrPause(
  model: Model,
  state: ReferenceState,
  { kind, process: id }: Action & { readonly kind: 'crash' | 'pause' | 'resume' },
): ReferenceState | undefined {
  const process = state.processes.find(({ declaration }) => declaration.id === id);
  if (process === undefined || process.wake !== undefined) return undefined;
  if (kind === 'crash') {
    const down = crashed(model, state, [process], process.state.snapshot.context as Context);
    return down && withResends(model, down, process);
  }
  if (process.paused !== (kind === 'resume')) return undefined;
  const changed = { ...process, paused: kind === 'pause' };
  const next = { ...state, processes: replaced(state.processes, process, changed) };
  if (kind === 'resume') return next;
  return isSpared(model, 'pause', id) ? undefined : spendBudget(model, next, 'pause', id);
}

/**
 * The state after a process crashes with the context `written`; undefined when this crash is not
 * allowed.
 *
 * @param process - The process, and if the crash interrupts a step, also the process as it would be
 *   after that step.
 */
export function crashed(
  model: Model,
  state: ReferenceState,
  [process, stepped = process]: readonly [ReferenceProcess, ReferenceProcess?],
  written: Context,
): ReferenceState | undefined {
  const { id, durable } = process.declaration;
  const { atOnce = Infinity } = model.faults.crash ?? {};
  const down = state.processes.filter((other) => other !== process && other.wake !== undefined);
  if (isSpared(model, 'crash', id) || down.length >= atOnce) return undefined;
  const used = spendBudget(model, state, 'crash', id);
  if (used === undefined) return undefined;
  // A real process reads its durable context from disk, so it gets new objects.
  const isEmpty = written === emptyDisk && durable.length > 0;
  const recovered = isEmpty ? emptyDisk : transportedCopy(durablePart(written, durable));
  const whileDown = stateWhileDown(model, state, process, recovered);
  const timers = timersWhileDown(model, process, whileDown);
  const orphans = [process, stepped].flatMap((one) =>
    one.orphans.length === 0 ? [] : orphansAfterCrash(one.declaration, sessionsAt(one), whileDown),
  );
  const downProcess = {
    ...process,
    state: whileDown,
    wake: { recovered },
    paused: false,
    ...timers,
    ...stillOverdue(process, timers.ticks),
    limits: {},
    resumed: {},
    suspects: {},
    orphans: sortedSessions(orphans),
  };
  const next = { ...used, processes: replaced(used.processes, process, downProcess) };
  // If the process can't restart, the timers that await it see that it is down. So they needn't
  // record that it has crashed.
  if (model.faults.crash?.restart !== true) return next;
  return model.processes.reduce((before, other) => suspecting(model, before, other.id, id), next);
}

/**
 * The state in which a process would restart now. That step has not run yet, so the durable context
 * is still unchanged.
 */
export function stateWhileDown(
  model: Model,
  state: ReferenceState,
  process: ReferenceProcess,
  recovered: Context,
): LocalState {
  const input = restartInput(process.declaration.inputs[process.input], recovered);
  const { next } = chartStep(model, state, process, { kind: 'start', input }).step;
  const context = { ...(next.snapshot.context as object), ...recovered };
  return { ...next, snapshot: { ...next.snapshot, context } };
}

/** The state after a partition begins. */
export function partitioned(
  model: Model,
  state: ReferenceState,
  { groups, oneWay }: Action & { readonly kind: 'partition' },
): ReferenceState | undefined {
  const { partition: fault } = model.faults;
  const partition: Partition = { groups, oneWay };
  if (fault === undefined || state.partition !== undefined) return undefined;
  const declared = partitionsOf(fault, model.processes).map(partitionText);
  if (!declared.includes(partitionText(partition))) return undefined;
  const isKept = (one: ReferenceMessage) =>
    fault.messages !== 'dropped' ||
    !separates(partition, one.from, one.to) ||
    isClosing(model, one);
  // Accurate timers already stop waiting for a message that may still be reported as lost.
  const inFlight: ReferenceMessage[] = [];
  for (const one of state.inFlight) {
    if (isKept(one) || isNeverLostSilently(model, addressed(one))) {
      inFlight.push(one);
      continue;
    }
    const remainder = remainderInPartition(model, addressed(one));
    if (remainder)
      inFlight.push({ ...newMessage(model, one.from, { ...remainder }), due: one.due });
  }
  const parted = { ...state, partition, inFlight };
  const next = state.inFlight
    .filter((queued) => !isKept(queued))
    .reduce(
      (before, { from, to }) => withLoss(model, before, from, to),
      withLossesAcross(model, parted, partition),
    );
  return fault.max === 0 ? undefined : spendBudget(model, next, 'partition', 'all');
}

/** The state after the partition heals. */
export function healed(model: Model, state: ReferenceState): ReferenceState | undefined {
  const { partition: fault } = model.faults;
  if (state.partition === undefined || fault?.heal === false) return undefined;
  return { ...withLossesAcross(model, state, state.partition), partition: undefined };
}

/**
 * The state after a partition that drops messages begins. Each process then suspects, for its
 * accurate timers, the processes whose messages can't reach it.
 */
function withLossesAcross(
  model: Model,
  state: ReferenceState,
  partition: Partition,
): ReferenceState {
  if (model.faults.partition?.messages !== 'dropped') return state;
  const ids = model.processes.map(({ id }) => id);
  const pairs = ids.flatMap((one) => ids.map((other) => [one, other] as const));
  return pairs
    .filter(([one, other]) => separates(partition, one, other))
    .reduce((before, [one, other]) => suspecting(model, before, other, one), state);
}
