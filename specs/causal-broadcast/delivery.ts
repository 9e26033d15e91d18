import type { ProcessId } from '#faultline';
import type { VectorClock } from '../vector-clocks/spec.ts';

/** A message that has arrived, but isn't delivered yet. */
export interface Buffered {
  readonly from: ProcessId;
  readonly clock: VectorClock;
}

/** A delivery condition: whether a message can be delivered to a process with this clock. */
export type DeliveryCondition = (clock: VectorClock, message: Buffered) => boolean;

/** The first buffered message that satisfies a condition; `null` if there is none. */
export function firstDeliverable(
  { clock, held }: { readonly clock: VectorClock; readonly held: readonly Buffered[] },
  isNext: DeliveryCondition,
): Buffered | null {
  return held.find((message) => isNext(clock, message)) ?? null;
}

/**
 * Whether a message is the next one of its sender, and every message that its sender had delivered
 * is delivered here, too.
 *
 * Source: Birman, Schiper & Stephenson 1991, §5.1, rule 2.
 */
export function isCausallyNext(clock: VectorClock, message: Buffered): boolean {
  return isNextOfSender(clock, message) && knowsOthers(clock, message);
}

/** Whether a message is the next one of its sender. */
export function isNextOfSender(clock: VectorClock, message: Buffered): boolean {
  return numberOf(message) === countOf(clock, message.from) + 1;
}

/**
 * Whether all messages of other processes that the sender had delivered are delivered here, too.
 */
export function knowsOthers(clock: VectorClock, message: Buffered): boolean {
  return Object.entries(message.clock).every(
    ([id, count]) => id === message.from || count <= countOf(clock, id),
  );
}

/** The sequence number of a message, which starts at 1. */
export function numberOf({ from, clock }: Buffered): number {
  return countOf(clock, from);
}

/** How many messages of a process are delivered. */
export function countOf(clock: VectorClock, id: ProcessId): number {
  return clock[id] ?? 0;
}

/** The clock after one more message of a process. */
export function counted(clock: VectorClock, id: ProcessId): VectorClock {
  return { ...clock, [id]: countOf(clock, id) + 1 };
}
