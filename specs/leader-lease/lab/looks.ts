import type { LooksOf, ProcessLook, SentencesOf } from '#faultline';
import { fileLinks, fileLook, fileSentences, writerSentences } from '../../redis-lock/lab/looks.ts';
import type { roles } from '../spec.ts';

type Store = Parameters<NonNullable<LooksOf<typeof roles>['store']>>[0];
type Candidate = Parameters<NonNullable<LooksOf<typeof roles>['candidate']>>[0];

/** The store and the leader each count the lease down, with their own clocks. */
export const looks: LooksOf<typeof roles> = {
  store: storeLook,
  candidate: (candidate, _, run) => ({
    ...candidateLook(candidate),
    links: candidate.hasTag('leading') ? fileLinks(candidate.id, run) : [],
  }),
  resource: (file, _, run) => fileLook(file, run),
};

/** The store shows who has the lease, and for how long. */
export function storeLook({ context: { owner, epoch } }: Store): ProcessLook {
  if (owner === null) return { shape: 'drum', state: 'free' };
  return {
    shape: 'drum',
    state: 'leased',
    value: { text: owner, note: `lease ${epoch}`, color: owner },
    bar: { label: 'lease', timer: 'ttl', color: owner },
  };
}

/** A leader wears a crown, and shows how long it believes its lease to last. */
export function candidateLook(candidate: Candidate): ProcessLook {
  const { epoch, leased } = candidate.context;
  const own = {
    shape: 'tile',
    color: candidate.id,
    badge: epoch > 0 ? `lease ${epoch}` : undefined,
  } as const;
  if (candidate.hasTag('leading')) {
    return {
      ...own,
      state: 'leader',
      fill: 'crown',
      bar: { label: 'lease', timer: `alarm ${leased}` },
    };
  }
  if (candidate.matches('standing')) return { ...own, state: 'asking' };
  return { ...own, state: candidate.matches('refused') ? 'refused' : 'waiting' };
}

/** How the steps of a lease read, whatever it is for. */
export const leaseSentences = {
  store: {
    acquire: ({ event }) => `${event.from}'s request for the lease arrives`,
    renew: ({ event }) => `${event.from}'s request to renew the lease arrives`,
    ttl: () => 'the lease expires',
  },
  candidate: {
    stand: ({ process }) => `${process} asks for the lease`,
    granted: ({ process, event }) => `${process} gets lease ${event.epoch}`,
    refused: ({ process }) => `${process} finds the lease taken`,
    renew: ({ process }) => `${process} asks to renew the lease`,
    renewed: ({ process }) => `${process}'s lease is renewed`,
    stepDown: ({ process }) => `${process} steps down`,
    retryPeriod: ({ process }) => `${process} may ask again`,
    'renewal*': ({ process }) => `${process} asks to renew the lease`,
    'alarm*': ({ process }) => `${process}'s lease runs out`,
  },
} satisfies SentencesOf<typeof roles>;

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  store: leaseSentences.store,
  candidate: {
    ...leaseSentences.candidate,
    ...writerSentences,
    act: ({ process }) => `${process} writes to the file`,
  },
  resource: fileSentences,
};
