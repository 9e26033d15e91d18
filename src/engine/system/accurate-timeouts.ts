/**
 * Decides when a timer may fire under `accurate` timeouts: only once the processes that it awaits
 * can no longer answer. It expresses these conditions as effects of the compiled system.
 */
import { FaultlineError } from '../../base/errors.ts';
import { faultKinds } from '../../protocol/faults.ts';
import { misleadingFaults, silentTags } from '../../protocol/silent-tags.ts';
import type { Timer } from '../statechart/local-state.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import { isClosingItem } from './connections.ts';
import type { ProcessSteps } from './process-steps.ts';
import { isAbandoned } from './sessions.ts';
import { disabled } from './slot-tables.ts';
import { onlyLocal, type Effect, type EffectParts } from './move-arena.ts';
import type { StateSlots } from './state-slots.ts';

/**
 * The index of the process whose timer may fire, and the numbers of its local state and its inbox.
 */
interface Waiting {
  readonly index: number;
  readonly local: number;
  readonly inbox: number;
}

/**
 * The conditions under which a running timer may fire. The result lists mutually exclusive
 * alternatives. Each is a list of effects that only test the state.
 *
 * With accurate timeouts, a timer fires only if none of the processes that it awaits can still
 * answer, and no message from them is on its way to the waiting process. An awaited process can no
 * longer answer if it is down, or if it is suspected and no message from the waiting process is on
 * its way to it.
 *
 * A process is suspected if, since the timer started, it has crashed, a message between the two
 * processes was lost, or a partition has blocked its messages. A partition that only blocks
 * messages *to* the awaited process counts once it drops a message or holds one forever. For a role
 * with `suspectsPaused`, a paused process counts as down. A process with one of the `silentTags`
 * counts as suspected.
 */
export function accurateTimeout(
  steps: ProcessSteps,
  waiting: Waiting,
  timer: Timer,
): readonly (readonly Effect[])[] {
  const table = steps.table(waiting.index);
  const name = table.timers.awaitsOf(timer);
  if (steps.stateSlots.model.time.timeouts !== 'accurate' || name === undefined) return [[]];
  const { state, suspects, silence } = table.local(waiting.local);
  const awaited = awaitedBy(steps, waiting, timer);
  const { processes } = steps.stateSlots.model;
  const suspected = [
    ...(suspects[state.timers.findIndex(({ id }) => id === timer.id)] ?? []),
    ...awaited.filter((other) =>
      isAbandoned(table.declaration, silence.orphans, {
        id: timer.id,
        client: processes[other]!.id,
      }),
    ),
  ];
  if (awaited.length === 0) return [];
  const endsIf = (tags: readonly string[], first: readonly Effect[]) =>
    awaited.reduce<readonly (readonly Effect[])[]>(
      (before, other) =>
        waitEndsIf(steps, waiting, other, { isSuspected: suspected.includes(other), tags }).flatMap(
          (conditions) => before.map((effects) => [...effects, ...conditions]),
        ),
      [first],
    );
  const { stateSlots } = steps;
  const tags = silentTags(table.declaration, name);
  const kinds = tags.length === 0 ? [] : misleadingFaults(stateSlots.model);
  if (kinds.length === 0) return endsIf([], []);
  const isMisled = (value: number) =>
    kinds.some((kind) => stateSlots.faults.counts(value)[faultKinds[kind].counter] > 0);
  const onlyIf = (is: boolean) =>
    stateSlots.effect(`only misled ${is}`, stateSlots.environmentSlot, (value) =>
      isMisled(value) === is ? value : disabled,
    );
  return [...endsIf([], [onlyIf(false)]), ...endsIf(tags, [onlyIf(true)])];
}

/**
 * The indices of the other processes that a timer awaits.
 *
 * @throws FaultlineError `FL104` when a process does not exist.
 */
export function awaitedBy(
  steps: ProcessSteps,
  { index, local }: Omit<Waiting, 'inbox'>,
  timer: Timer,
): readonly number[] {
  const table = steps.table(index);
  const ids = steps.stateSlots.model.processes.map(({ id }) => id);
  return table.timers.awaitedIn(table.local(local).state, timer).map((id) => {
    if (ids.includes(id)) return ids.indexOf(id);
    throw new FaultlineError(
      'FL104',
      `The timer "${table.timers.awaitsOf(timer)}" of ${table.declaration.id} awaits "${id}", which does not exist.`,
      `make "awaits" return only names from this list: ${ids.join(', ')}.`,
    );
  });
}

/**
 * The alternative conditions under which an accurate timer may stop waiting for the process
 * `other`.
 */
function waitEndsIf(
  steps: ProcessSteps,
  { index, local, inbox }: Waiting,
  other: number,
  { isSuspected, tags }: { readonly isSuspected: boolean; readonly tags: readonly string[] },
): readonly (readonly Effect[])[] {
  const { stateSlots } = steps;
  const { network, faults } = stateSlots.model;
  // If a partition never heals, a message that it holds can never arrive, so a timer needn't wait
  // for that message.
  const neverHeals = faults.partition?.heal === false;
  const isCutOff = steps.table(index).local(local).blockedSenders.includes(other);
  if (isCutOff && neverHeals) return [[]];
  const only = (words: string, holds: (value: number) => boolean, parts?: EffectParts): Effect =>
    stateSlots.effect(`only ${words}`, other, (value) => (holds(value) ? value : disabled), parts);
  const localAt = (value: number) => steps.table(other).local(stateSlots.pair(other, value).local);
  const isUnreachable = (value: number) =>
    neverHeals && localAt(value).blockedSenders.includes(index);
  const { suspectsPaused = false } = steps.table(index).declaration;
  const isStopped = (value: number) =>
    !localAt(value).alive || (suspectsPaused && localAt(value).paused);
  // Effects are cached by name, so the two variants of this test need different names.
  const stopped = suspectsPaused ? 'down or paused' : 'down';
  const mayBeLost = isSuspected || isCutOff;
  const hasMovedOn = (value: number) =>
    localAt(value).alive && tags.some((tag) => localAt(value).state.snapshot.hasTag(tag));
  const mayBeHeld = neverHeals && stateSlots.partitions.length > 0;
  const alternatives = () => {
    const isSilent = noneInFlight(stateSlots, other, index);
    const down = [only(stopped, isStopped, onlyLocal), ...isSilent];
    const isUp = only(`not ${stopped}`, (value) => !isStopped(value), onlyLocal);
    const lost = [isUp, ...isSilent, ...noneInFlight(stateSlots, index, other)];
    const held = someInFlight(stateSlots, index, other).map((isAsked) => {
      return [
        isUp,
        only(`unreachable from ${index}`, isUnreachable, onlyLocal),
        ...isSilent,
        ...isAsked,
      ];
    });
    const movedOn =
      tags.length === 0 ? [] : [[only(`tagged ${tags.join()}`, hasMovedOn, onlyLocal), ...lost]];
    return [down, ...(mayBeLost ? [lost] : movedOn), ...(mayBeHeld ? held : [])];
  };
  if (stateSlots.channelsBetween(index, other).length > 0) return alternatives();
  // With inboxes instead of channels, one effect can test all of these conditions. It can also
  // leave out messages that are in flight but will never be handled.
  if (isOnItsWay(steps, index, { local, inbox }, other)) return [];
  const cannotAnswer = (value: number): boolean => {
    if (isStopped(value)) return true;
    const isSuspect = mayBeLost || hasMovedOn(value);
    if (!isSuspect && !isUnreachable(value)) return false;
    const isAsked = isOnItsWay(steps, other, stateSlots.pair(other, value), index);
    return isAsked ? isUnreachable(value) : isSuspect;
  };
  const mayStay = network.delivery === 'keeps' || network.ignored === 'deferred';
  const parts = mayStay ? undefined : ({ kind: 'either', alternatives } as const);
  const whom = mayBeLost ? 'suspect' : ['process', ...tags].join(' ');
  return [[only(`${whom} silent for ${index}`, cannotAnswer, parts)]];
}

/**
 * The effects on accurate timers when a partition begins. If the partition blocks only one
 * direction and drops a message in flight, the sender's timers suspect the receiver, and so may
 * stop waiting for it.
 *
 * @param partition - Counted from 1.
 * @returns Alternatives that exclude each other. Apply their effects before the messages are
 * dropped.
 */
export function suspicionsAtCut(
  stateSlots: StateSlots,
  partition: number,
): readonly (readonly Effect[])[] {
  const indices = [...stateSlots.processes.keys()];
  let alternatives: readonly (readonly Effect[])[] = [[]];
  for (const from of indices.filter((index) => noticesOneWayLoss(stateSlots, index))) {
    for (const to of indices.filter((index) => isOneWay(stateSlots, partition, from, index))) {
      const suspicion = stateSlots.suspectAt(from, [to]);
      alternatives = alternatives.flatMap((effects) => [
        [...effects, ...noneInFlight(stateSlots, from, to)],
        ...someInFlight(stateSlots, from, to).map((some) => [...effects, ...some, ...suspicion]),
      ]);
    }
  }
  return alternatives;
}

/**
 * The receivers that a sender's accurate timers may stop waiting for after a step, because a
 * one-way partition drops the step's messages to them.
 */
interface SendSuspicion {
  readonly suspects: readonly number[];
  /**
   * An effect that is disabled unless the current partition drops the messages to exactly these
   * receivers.
   */
  readonly condition: Effect;
}

/**
 * The alternatives for a step under one-way partitions: one for each set of receivers that its
 * messages may not reach, and that the sender's accurate timers then suspect. Exactly one
 * alternative is enabled in any state. Undefined if no partition affects the step.
 */
export function suspicionsAtSend(
  stateSlots: StateSlots,
  index: number,
  { emissions }: LocalStep,
): readonly SendSuspicion[] | undefined {
  if (!noticesOneWayLoss(stateSlots, index)) return undefined;
  const { model, partitions, faults, environmentSlot } = stateSlots;
  const receivers = [...model.processes.keys()].filter((to) =>
    emissions.some(({ event }) => 'to' in event && event.to === model.processes[to]!.id),
  );
  const byPartition = Array.from({ length: partitions.length + 1 }, (_, partition) =>
    receivers.filter((to) => isOneWay(stateSlots, partition, index, to)),
  );
  const distinct = new Map(byPartition.map((suspects) => [suspects.join(), suspects]));
  if (distinct.size === 1) return undefined;
  return [...distinct].map(([text, suspects]) => ({
    suspects,
    condition: stateSlots.effect(
      `only ${index} to ${receivers.join()} loses ${text}`,
      environmentSlot,
      (value) => (byPartition[faults.partition(value)]!.join() === text ? value : disabled),
    ),
  }));
}

/** Whether a process has accurate timers, and partitions drop messages. */
function noticesOneWayLoss({ model }: StateSlots, index: number): boolean {
  return (
    model.time.timeouts === 'accurate' &&
    model.faults.partition?.messages === 'dropped' &&
    Object.keys(model.processes[index]!.awaits).length > 0
  );
}

function isOneWay(stateSlots: StateSlots, partition: number, from: number, to: number): boolean {
  return stateSlots.isCut(partition, from, to) && !stateSlots.isCut(partition, to, from);
}

/**
 * Effects that change nothing, and require that no message from one process to another is in
 * flight.
 */
function noneInFlight(stateSlots: StateSlots, from: number, to: number): readonly Effect[] {
  return slotsBetween(stateSlots, from, to).map((slot) => onlyIn(stateSlots, slot, from, false));
}

/**
 * Effects that require a message in flight from one process to another. There is one alternative
 * for each channel or inbox that can be the first to hold such a message, so the alternatives are
 * mutually exclusive.
 */
function someInFlight(stateSlots: StateSlots, from: number, to: number): readonly Effect[][] {
  const slots = slotsBetween(stateSlots, from, to);
  return slots.map((first, at) =>
    slots.slice(0, at + 1).map((slot) => onlyIn(stateSlots, slot, from, slot === first)),
  );
}

/**
 * The state slots that hold the messages from one process to another: their fifo channels, or else
 * the receiver's slot, which contains its inbox.
 */
function slotsBetween(stateSlots: StateSlots, from: number, to: number): readonly number[] {
  const channels = stateSlots.channelsBetween(from, to);
  return channels.length === 0 ? [to] : channels.map(({ slot }) => slot);
}

/**
 * An effect that only tests the state: a slot must hold a message from the process `from` if `is`
 * is true, and none otherwise.
 */
function onlyIn(stateSlots: StateSlots, slot: number, from: number, is: boolean): Effect {
  const { inboxes, messageTable } = stateSlots;
  // `connectionClosed` gets no answer, so no timer waits for it.
  const isFrom = (item: number) =>
    messageTable.message(messageTable.messageOf(item)).from === from &&
    !isClosingItem(stateSlots, item);
  const only = (value: number, items: readonly number[]) =>
    items.some(isFrom) === is ? value : disabled;
  return stateSlots.effect(
    `only from ${from} ${is}`,
    slot,
    (value) => only(value, stateSlots.itemsAt(slot, value)),
    { kind: 'messages', sender: from, apply: (bag) => only(bag, inboxes.items(bag)) },
  );
}

/**
 * Whether a message from `sender` can still arrive at the process at `index`. Messages that were
 * already received don't count, nor do deferred messages for which the receiver has no transition.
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
