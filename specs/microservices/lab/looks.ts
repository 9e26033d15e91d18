import type { LooksOf, ProcessLook, RunSoFar, SentencesOf } from '#faultline';
import { outdated } from '../../consensus/lab/looks.ts';
import {
  bookingSentences,
  ledgerLook,
  modes,
  orchestratorSentences,
} from '../../saga/lab/looks.ts';
import type { roles } from '../spec.ts';

/** Each worker has its own hue. The log and the services refuse old fencing tokens. */
export const looks: LooksOf<typeof roles> = {
  lock: ({ context: { holder } }) => ({
    shape: 'drum',
    state: holder === null ? 'free' : 'locked',
    value: holder === null ? [] : { text: holder, color: holder, icon: 'padlock' },
  }),
  log: ({ context: { mode, fence } }, _, run) => ({
    shape: 'sheet',
    state: modes[mode].state ?? 'empty',
    fill: modes[mode].fill,
    color: modes[mode].color,
    ...fenceLook(fence, run),
  }),
  worker: (worker) => ({
    shape: 'tile',
    color: worker.id,
    badge: worker.context.fence > 0 ? `token ${worker.context.fence}` : undefined,
    ...((worker.matches('claiming') || worker.matches('running')) && {
      state: 'booking',
      fill: 'padlock',
    }),
  }),
  service: (service, _, run) => ({
    ...ledgerLook(service, Object.values(service.context.ledger)),
    ...fenceLook(service.context.last, run),
  }),
};

function fenceLook(last: number, run: RunSoFar<unknown>): ProcessLook {
  return {
    badge: last > 0 ? `saw token ${last}` : undefined,
    refusal: outdated(run, 'fence', last),
  };
}

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  lock: {
    acquire: ({ event }) => `${event.from} asks for the lock`,
    release: ({ event }) => `${event.from} releases the lock`,
    expiry: () => 'the lock expires',
  },
  log: {
    claim: ({ event }) => `${event.from} claims the saga with token ${event.fence}`,
    append: ({ event }) => `${event.from} logs its progress`,
  },
  worker: {
    ...orchestratorSentences,
    job: ({ process }) => `${process} takes up the saga`,
    granted: ({ process, event }) => `${process} gets the lock, with token ${event.fence}`,
    taken: ({ process }) => `${process} finds the lock taken`,
    claimed: ({ process }) => `${process} learns how far the saga has got`,
    appended: ({ process }) => `${process}'s progress is logged`,
    stale: ({ process, event }) => `${event.from} refuses ${process}'s old token`,
  },
  service: bookingSentences,
};
