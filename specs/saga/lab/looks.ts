import type { LookValue, LooksOf, ProcessLook, SentencesOf } from '#faultline';
import { outcomes, undecided } from '../../two-phase-commit/lab/looks.ts';
import type { Entry, Mode, roles } from '../spec.ts';

/** The progress of a saga. One that was undone has ended well, so it raises no alarm. */
export const modes: Readonly<Record<Mode, ProcessLook>> = {
  idle: undecided,
  forward: { state: 'booking', ...undecided },
  compensating: { state: 'canceling', ...undecided },
  done: { state: 'done', ...outcomes.commit },
  aborted: { state: 'undone', ...undecided },
};

/** What a service has done for a saga. */
const entries: Readonly<Record<Entry, LookValue>> = {
  executed: { text: 'booked', color: outcomes.commit.color },
  confirmed: { text: 'confirmed', color: outcomes.commit.color },
  compensated: { text: 'canceled' },
  failed: { text: 'refused', color: outcomes.abort.color },
  tombstone: { text: 'canceled' },
};

/** A service with one line for each saga in its ledger. */
export function ledgerLook(
  service: { matches(state: 'soldOut'): boolean },
  ledger: readonly (Entry | null | undefined)[],
): ProcessLook {
  return {
    shape: 'drum',
    state: service.matches('soldOut') ? 'sold out' : 'available',
    value: ledger.flatMap((entry) => (entry ? entries[entry] : [])),
  };
}

/** An orchestrator shows where its saga is going, and a service what it has booked. */
export const looks: LooksOf<typeof roles> = {
  orchestrator: ({ context: { mode } }) => ({ shape: 'tile', ...modes[mode] }),
  service: (service) => ledgerLook(service, Object.values(service.context.ledger)),
};

/** How the steps of a service read, in any kind of saga. */
export const bookingSentences = {
  exec: ({ process, event }) => `${event.from} asks ${process} to book`,
  comp: ({ process, event }) => `${event.from} asks ${process} to cancel`,
  sellOut: ({ process }) => `${process} sells out`,
  restock: ({ process }) => `${process} is available again`,
} satisfies SentencesOf<typeof roles>['service'];

/** How the replies of a service read. */
export const orchestratorSentences = {
  ok: ({ event }) => `${event.from} confirms the booking`,
  fail: ({ event }) => `${event.from} refuses the booking`,
  compOk: ({ event }) => `${event.from} confirms the cancellation`,
  stepTimeout: ({ process }) => `${process} gives up on the step`,
} satisfies SentencesOf<typeof roles>['orchestrator'];

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  orchestrator: {
    ...orchestratorSentences,
    begin: ({ process }) => `${process} starts its saga`,
    retryTimeout: ({ process }) => `${process} repeats its last message`,
  },
  service: {
    ...bookingSentences,
    confirm: ({ process, event }) => `${event.from} tells ${process} that the booking is final`,
  },
};
