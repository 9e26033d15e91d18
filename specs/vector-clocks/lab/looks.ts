import type { LooksOf, SentencesOf } from '#faultline';
import type { VectorClock, roles } from '../spec.ts';

/** Each process has its own hue, and shows its clock. */
export const looks: LooksOf<typeof roles> = {
  process: ({ id, context: { clock, log } }, _, { mutation }) => {
    // All components of a Lamport clock are equal, so it is one number.
    const isLamport = mutation === 'lamport-clock';
    const textOf = (one: VectorClock) => (isLamport ? String(one[id]) : clockLine(one));
    return {
      color: id,
      clock: Object.values(clock).slice(0, isLamport ? 1 : undefined),
      value: { text: isLamport ? `clock ${textOf(clock)}` : textOf(clock), color: id },
      // Logs and messages have copies of the clock.
      words: Object.fromEntries(
        [clock, ...log.map((event) => event.clock)].map((one) => [
          JSON.stringify(one),
          textOf(one),
        ]),
      ),
    };
  },
};

/** A clock in pictures: `[2,2,0]`. */
export function clockLine(clock: VectorClock): string {
  return `[${Object.values(clock).join(',')}]`;
}

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  process: {
    act: ({ process }) => `${process} has an internal event`,
    send: ({ process, event }) => `${process} sends a message to ${event.to}`,
    message: ({ process, event }) => `${process} receives a message from ${event.from}`,
  },
};
