import type { LooksOf, SentencesOf } from '#faultline';
import { clientSentences, etcdLook, leaseLink, serverSentences } from '../../servers/etcd/looks.ts';
import type { roles } from '../spec.ts';

/**
 * etcd shows the keys of the candidates. Each candidate has its own hue, and a line for its lease.
 */
export const looks: LooksOf<typeof roles> = {
  server: ({ context: { store } }) => etcdLook(store, { under: ['election'], icon: 'crown' }),
  candidate: (candidate, view) => {
    const { revision, lease } = candidate.context;
    return {
      color: candidate.id,
      badge: revision === 0 || candidate.matches('lost') ? undefined : `epoch ${revision}`,
      links: leaseLink(view.process('server').context.store, lease),
      ...(candidate.matches('waiting') && { state: 'waiting' }),
      ...(candidate.hasTag('leading') && { state: 'leading', fill: 'crown' }),
      ...(candidate.matches('lost') && { state: 'expired' }),
    };
  },
  observer: ({ context: { epochs } }) => ({
    badge: epochs.length === 0 ? undefined : `saw epoch ${epochs.at(-1)}`,
  }),
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  server: serverSentences,
  candidate: {
    ...clientSentences,
    campaign: ({ process }) => `${process} runs for leader`,
    proclaim: ({ process }) => `${process} proclaims a value`,
    resign: ({ process }) => `${process} resigns`,
  },
  observer: {
    ...clientSentences,
    observe: ({ process }) => `${process} asks who leads`,
  },
};
