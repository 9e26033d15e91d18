import { withEvent, type MutationsOf } from '#faultline';
import { assign } from 'xstate';
import type { roles } from './spec.ts';

/**
 * Bugs in vector clocks.
 *
 * The parameters are the smallest that show each bug. `steps` is the length of a shortest
 * counterexample: a stimulus, a delivery, a crash and a restart are one step each.
 */
export const mutations = {
  'merge-without-increment': {
    says: "receiving a message doesn't count as an event",
    violates: 'clockCondition',
    steps: 2,
    parameters: { processes: 2, rounds: 1 },
    charts: {
      process: {
        on: {
          message: { actions: [withEvent('merge'), withEvent('logEvent')] },
        },
      },
    },
  },
  'increment-without-merge': {
    says: 'a process ignores the timestamp of a message',
    violates: 'clockCondition',
    steps: 2,
    parameters: { processes: 2, rounds: 1 },
    charts: { process: { actions: { merge: assign({}) } } },
  },
  'assign-instead-of-max': {
    says: 'a process replaces its clock with the timestamp of a message',
    violates: 'clockCondition',
    steps: 4,
    parameters: { processes: 2, rounds: 2 },
    charts: {
      process: { actions: { merge: assign({ clock: (_, { clock }) => clock }) } },
    },
  },
  'wrong-component': {
    says: "receiving a message increments the sender's component instead of the receiver's",
    violates: 'strongClockCondition',
    steps: 4,
    parameters: { processes: 2, rounds: 2 },
    charts: {
      process: {
        actions: {
          merge: assign({
            clock: ({ context: { clock, self } }, { from, ...message }) =>
              Object.fromEntries(
                Object.entries(clock).map(([id, known]) => [
                  id,
                  // Compensates for the increment that follows, and increments the component of the
                  // sender instead.
                  Math.max(known, message.clock[id] ?? 0) +
                    (id === self ? -1 : id === from ? 1 : 0),
                ]),
              ),
          }),
        },
      },
    },
  },
  'lamport-clock': {
    says: 'an event increments all components, so the clock is a Lamport clock',
    violates: 'strongClockCondition',
    steps: 3,
    parameters: { processes: 2, rounds: 2 },
    legacyParameters: { rounds: 1 },
    charts: {
      process: {
        actions: {
          countEvent: assign({
            clock: ({ context: { clock } }) =>
              Object.fromEntries(Object.entries(clock).map(([id, known]) => [id, known + 1])),
          }),
        },
      },
    },
  },
  'restart-reuses-id': {
    says: 'a restarted process has lost its clock but keeps its old ID',
    violates: 'neverBack',
    steps: 3,
    parameters: { processes: 2, rounds: 1, crashes: 1 },
    charts: {
      process: {
        entry: assign({
          clock: ({ context }: { context: { clock: Readonly<Record<string, number>> } }) =>
            Object.fromEntries(Object.keys(context.clock).map((id) => [id, 0])),
        }),
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
