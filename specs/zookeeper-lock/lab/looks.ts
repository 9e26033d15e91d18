import type { LooksOf, SentencesOf } from '#faultline';
import { fileLinks, fileLook, fileSentences, writerSentences } from '../../redis-lock/lab/looks.ts';
import {
  queuedLook,
  serviceSentences,
  sessionSentences,
  zooKeeperLook,
} from '../../zookeeper/lab/looks.ts';
import type { roles } from '../spec.ts';

/**
 * The queue of nodes, each with a line to its owner and an arrow to the node that the owner
 * watches.
 */
export const looks: LooksOf<typeof roles> = {
  service: ({ context }) => zooKeeperLook(context, true),
  client: (client, _, run) => ({
    ...queuedLook(client),
    ...(client.hasTag('holding') && {
      state: 'holding',
      fill: 'padlock',
      links: fileLinks(client.id, run),
    }),
    ...(client.matches('releasing') && { state: 'releasing' }),
    ...(client.matches('lost') && { state: 'expired' }),
  }),
  resource: (file, _, run) => fileLook(file, run),
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  service: serviceSentences,
  client: {
    ...sessionSentences,
    ...writerSentences,
    acquire: ({ process }) => `${process} asks for the lock`,
    work: ({ process }) => `${process} writes to the file`,
    release: ({ process }) => `${process} releases the lock`,
  },
  resource: fileSentences,
};
