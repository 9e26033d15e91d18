import type { LooksOf, SentencesOf } from '#faultline';
import {
  serviceSentences,
  sessionSentences,
  watchLinks,
  zooKeeperLook,
} from '../../zookeeper/lab/looks.ts';
import type { roles } from '../spec.ts';

/** Each provider has a node. The consumer shows the providers that it knows of. */
export const looks: LooksOf<typeof roles> = {
  service: ({ context }) => zooKeeperLook(context),
  provider: (provider) => ({
    shape: 'disc',
    color: provider.id,
    ...(provider.matches('connected') && { state: 'running' }),
    ...(provider.matches({ connected: 'registered' }) && { state: 'listed', fill: 'check' }),
  }),
  consumer: (consumer, view) => ({
    value: consumer.context.addresses.map((text) => ({ text, color: text })),
    links: watchLinks(view.process('service').context, consumer.id),
    ...(consumer.matches('connected') && { state: 'reading the list' }),
    ...(consumer.matches({ connected: 'settled' }) && { state: 'watching' }),
  }),
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  service: serviceSentences,
  provider: {
    ...sessionSentences,
    ready: ({ process }) => `${process} is ready`,
  },
  consumer: sessionSentences,
};
