import type { LooksOf, SentencesOf } from '#faultline';
import { clockLine } from '../../vector-clocks/lab/looks.ts';
import type { roles } from '../spec.ts';

/** Each process shows its clock, and the messages that it holds back. */
export const looks: LooksOf<typeof roles> = {
  process: ({ id, context: { clock, held } }) => ({
    color: id,
    state: held.length === 0 ? 'up to date' : 'missing a message',
    value: { text: clockLine(clock), color: id },
    cells:
      held.length === 0
        ? undefined
        : {
            kind: 'queue',
            label: 'held back',
            items: held.map((one) => ({ text: clockLine(one.clock), color: one.from })),
          },
  }),
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  process: {
    broadcast: ({ process }) => `${process} broadcasts a message`,
    message: ({ process, event }) =>
      `${event.from}'s message ${clockLine(event.clock)} reaches ${process}`,
  },
};
