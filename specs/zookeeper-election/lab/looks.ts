import type { LooksOf, SentencesOf } from '#faultline';
import {
  queuedLook,
  serviceSentences,
  sessionSentences,
  zooKeeperLook,
} from '../../zookeeper/lab/looks.ts';
import type { roles } from '../spec.ts';

/** The queue of candidates. The owner of the first node leads. */
export const looks: LooksOf<typeof roles> = {
  service: ({ context }) => zooKeeperLook(context, true),
  candidate: (candidate) => ({
    badge: candidate.context.epoch > 0 ? `epoch ${candidate.context.epoch}` : undefined,
    ...queuedLook(candidate),
    ...(candidate.matches('resigning') && { state: 'resigning' }),
    ...(candidate.hasTag('leading') && { state: 'leading', fill: 'crown' }),
  }),
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  service: serviceSentences,
  candidate: {
    ...sessionSentences,
    volunteer: ({ process }) => `${process} volunteers to lead`,
    resign: ({ process }) => `${process} resigns`,
  },
};
