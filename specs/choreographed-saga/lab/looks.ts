import type { LooksOf, SentencesOf } from '#faultline';
import { bookingSentences, ledgerLook } from '../../saga/lab/looks.ts';
import type { roles } from '../spec.ts';

/** Each service shows what it has booked, and points to the next one. */
export const looks: LooksOf<typeof roles> = {
  service: (service) => ({
    ...ledgerLook(service, [service.context.entry]),
    links: service.context.next.map((to) => ({ to, isArrow: true, isDotted: true })),
  }),
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  service: bookingSentences,
};
