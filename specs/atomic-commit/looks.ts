import type { LooksOf, SentencesOf } from '#faultline';
import { processIds } from '#faultline';
import { votesOf } from '../consensus/looks.ts';
import { outcomes, undecided } from '../two-phase-commit/looks.ts';
import type { roles } from './spec.ts';

/** The outcome, and how many participants know it. */
export const looks: LooksOf<typeof roles> = {
  transaction: (transaction, { parameters: { participants } }) => {
    const ids = processIds('participant', participants);
    const outcome = (['commit', 'abort'] as const).find((one) =>
      transaction.matches({ outcome: one }),
    );
    const decided = ids.filter((id) => transaction.matches({ [id]: 'decided' })).length;
    return {
      state: outcome === undefined ? 'open' : `going to ${outcome}`,
      ...(outcome === undefined ? undecided : outcomes[outcome]),
      cells: votesOf(decided, participants, 'decided'),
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
