import type { LooksOf, SentencesOf } from '#faultline';
import { processIds } from '#faultline';
import { outcomes, undecided } from '../../two-phase-commit/lab/looks.ts';
import type { roles } from '../spec.ts';

/** The outcome, and which participants know it. */
export const looks: LooksOf<typeof roles> = {
  transaction: (transaction, { parameters: { participants } }) => {
    const ids = processIds('participant', participants);
    const outcome = (['commit', 'abort'] as const).find((one) =>
      transaction.matches({ outcome: one }),
    );
    const { fill, color } =
      outcome === undefined ? { fill: undefined, ...undecided } : outcomes[outcome];
    return {
      state: outcome === undefined ? 'open' : `going to ${outcome}`,
      value: ids.map((note) =>
        transaction.matches({ [note]: 'decided' })
          ? { text: outcome ?? 'decided', note, color, icon: fill }
          : { text: 'open', note },
      ),
    };
  },
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  transaction: {
    choose: ({ event }) => `the outcome will be ${event.outcome}`,
    decide: ({ event }) => `${event.participant} decides to ${event.outcome}`,
  },
};
