import { FaultlineError } from '../../errors.ts';
import type { Timer } from '../statechart/local-state.ts';
import type { ProcessSteps } from './process-steps.ts';
import { disabled, type Effect } from './slot-tables.ts';

/** The process whose timer may fire, and its own part of the state. */
interface Waiting {
  readonly index: number;
  readonly local: number;
  readonly inbox: number;
}

/**
 * The conditions under which a running timer may fire: alternatives that exclude each other, each as effects that change
 * nothing and are disabled where it fails.
 *
 * With accurate timeouts, a timer that waits for processes fires only if none of them can answer any more, and no message
 * from any of them to the waiting process is on its way. A process can't answer any more if it is down, or if the waiting
 * process suspects it and no message from the waiting process to it is on its way: since the wait began, it has crashed, a
 * message between the two was lost, or a partition separates them.
 */
export function accurateTimeout(
  steps: ProcessSteps,
  waiting: Waiting,
  timer: Timer,
): readonly (readonly Effect[])[] {
  const table = steps.table(waiting.index);
  const name = table.awaitsOf(timer);
  if (steps.stateSlots.model.time.timeouts !== 'accurate' || name === undefined) return [[]];
  const { state, suspects } = table.local(waiting.local);
  const suspected = suspects[state.timers.findIndex(({ id }) => id === timer.id)] ?? [];
  const awaited = awaitedBy(steps, waiting, name);
  if (awaited.length === 0) return [];
  return awaited.reduce<readonly (readonly Effect[])[]>(
    (before, other) =>
      waitEndsIf(steps, waiting, other, suspected.includes(other)).flatMap((conditions) =>
        before.map((effects) => [...effects, ...conditions]),
      ),
    [[]],
  );
}

/**
 * The indices of the other processes that a timer awaits.
 *
 * @throws FaultlineError `FL104` when a process does not exist.
 */
function awaitedBy(
  steps: ProcessSteps,
  { index, local }: Waiting,
  name: string,
): readonly number[] {
  const table = steps.table(index);
  const { declaration } = table;
  const ids = steps.stateSlots.model.processes.map(({ id }) => id);
  const context = table.local(local).state.snapshot.context as Readonly<Record<string, unknown>>;
  const awaited = declaration.awaits[name]?.({ ...declaration, context }) ?? [];
  const others = [...new Set(awaited)].map((id) => {
    if (ids.includes(id)) return ids.indexOf(id);
    throw new FaultlineError(
      'FL104',
      `The timer "${name}" of ${declaration.id} awaits "${id}", which does not exist.`,
      `let "awaits" give names among ${ids.join(', ')}.`,
    );
  });
  return others.filter((other) => other !== index);
}

/** The alternative conditions under which the wait for one process ends. */
function waitEndsIf(
  steps: ProcessSteps,
  { index, local, inbox }: Waiting,
  other: number,
  isSuspected: boolean,
): readonly (readonly Effect[])[] {
  const { stateSlots } = steps;
  const { network, faults } = stateSlots.model;
  // What a partition that never heals holds back isn't on its way.
  const neverHeals = faults.partition?.heal === false;
  const isCutOff = steps.table(index).local(local).blockedSenders.includes(other);
  if (isCutOff && neverHeals) return [[]];
  const only = (words: string, slot: number, holds: (value: number) => boolean): Effect =>
    stateSlots.effect(`only ${words}`, slot, (value) => (holds(value) ? value : disabled));
  const isUnreachable = (value: number): boolean => {
    const { alive, blockedSenders } = steps.table(other).local(stateSlots.pair(other, value).local);
    return !alive || (neverHeals && blockedSenders.includes(index));
  };
  const mayBeLost = (value: number): boolean =>
    isSuspected ||
    isCutOff ||
    steps.table(other).local(stateSlots.pair(other, value).local).blockedSenders.includes(index);
  const kind = isSuspected || isCutOff ? 'suspect' : 'process';
  if (network.order !== 'fifo') {
    if (isOnItsWay(steps, index, { local, inbox }, other)) return [];
    const cannotAnswer = (value: number): boolean =>
      isUnreachable(value) ||
      (mayBeLost(value) && !isOnItsWay(steps, other, stateSlots.pair(other, value), index));
    return [[only(`${kind} silent for ${index}`, other, cannotAnswer)]];
  }
  const isEmpty = (from: number, to: number): Effect => {
    const { slot, channel } = stateSlots.channelFrom(from, to);
    return only('empty', slot, (value) => channel.items(value).length === 0);
  };
  const isLost = (value: number): boolean => !isUnreachable(value) && mayBeLost(value);
  return [
    [only(`gone for ${index}`, other, isUnreachable), isEmpty(other, index)],
    [
      only(`${kind} lost for ${index}`, other, isLost),
      isEmpty(other, index),
      isEmpty(index, other),
    ],
  ];
}

/**
 * Whether a message from `sender` can still arrive at the process at `index`. One that was received already can't, nor
 * one that waits because the process has no transition for it.
 */
function isOnItsWay(
  steps: ProcessSteps,
  index: number,
  { local, inbox }: Omit<Waiting, 'index'>,
  sender: number,
): boolean {
  const { inboxes, messageTable, model } = steps.stateSlots;
  const { delivery, ignored } = model.network;
  return inboxes.items(inbox).some((item) => {
    const message = messageTable.messageOf(item);
    if (messageTable.message(message).from !== sender) return false;
    if (delivery === 'keeps' && messageTable.ticksLeft(item) === 0) return false;
    if (delivery !== 'keeps' && ignored !== 'deferred') return true;
    return steps.table(index).local(local).alive && steps.receive(index, local, message).step.taken;
  });
}
