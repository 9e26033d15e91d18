import type { LooksOf, SentencesOf } from '#faultline';
import { clientSentences, etcdLook, leaseLink, serverSentences } from '../../servers/etcd/looks.ts';
import type { roles } from '../spec.ts';

/**
 * The keys have the hue of the keeper, whose lease they hang on. etcd and the keeper each count the
 * lease down.
 */
export const looks: LooksOf<typeof roles> = {
  server: ({ context: { store } }) => ({
    ...etcdLook(store),
    bar: { label: 'lease', timer: 'lease keeper', color: 'keeper' },
  }),
  keeper: (keeper, view) => ({
    color: keeper.id,
    links: leaseLink(view.process('server').context.store, keeper.context.lease),
    ...(keeper.matches('granting') && { state: 'asking' }),
    ...(keeper.hasTag('keeping') && {
      state: 'renewing',
      bar: { label: 'lease', timer: `alarm ${keeper.context.leased}` },
    }),
  }),
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  server: serverSentences,
  keeper: {
    ...clientSentences,
    revoke: ({ process }) => `${process} revokes its lease`,
    leave: ({ process }) => `${process} stops renewing its lease`,
    keepAlivePeriod: ({ process }) => `${process} renews its lease`,
    'alarm*': ({ process }) => `${process}'s lease runs out`,
  },
  client: {
    ...clientSentences,
    put: ({ process }) => `${process} tries to create both keys`,
    get: ({ process }) => `${process} reads both keys`,
  },
};
