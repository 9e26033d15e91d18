import type { LooksOf, ProcessLook, SentencesOf } from '#faultline';
import type { roles } from '../spec.ts';

/**
 * Everything has the hue of the last change that it has seen, so a server that lags behind stands
 * out.
 */
export const looks: LooksOf<typeof roles> = {
  leader: ({ context }) => ({ shape: 'disc', fill: 'crown', ...changeLook(context) }),
  deposed: ({ context }) => ({ shape: 'disc', fill: 'crown', ...changeLook(context) }),
  server: ({ context }) => ({
    shape: 'disc',
    ...changeLook(context),
    links: [{ to: context.leader, isArrow: true, isDotted: true }],
  }),
  client: (client) => {
    const { servers, index } = client.context;
    const isDotted = client.matches('connecting');
    return {
      ...changeLook(client.context),
      links: servers.slice(index, index + 1).map((to) => ({ to, isDotted })),
    };
  },
};

function changeLook({ zxid }: { readonly zxid: number }): ProcessLook {
  return { color: zxid, badge: zxid === 0 ? undefined : `change ${zxid}` };
}

const leaderSentences = {
  propose: ({ process, event }) => `${event.from} forwards ${event.client}'s write to ${process}`,
  flush: ({ process, event }) => `${event.from} asks ${process} whether it has missed anything`,
} satisfies SentencesOf<typeof roles>['leader'];

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  leader: leaderSentences,
  deposed: leaderSentences,
  server: {
    connect: ({ process, event }) => `${event.from} asks ${process} for a connection`,
    read: ({ process, event }) => `${event.from}'s read reaches ${process}`,
    write: ({ process, event }) => `${event.from}'s write reaches ${process}`,
    sync: ({ process, event }) => `${event.from} asks ${process} to catch up`,
    commit: ({ process, event }) => `${process} gets change ${event.zxid}`,
    reject: ({ event }) => `${event.from} rejects ${event.client}'s write`,
    flushed: ({ process, event }) => `${event.from} tells ${process} that it has everything`,
  },
  client: {
    look: ({ process }) => `${process} reads`,
    count: ({ process }) => `${process} adds one to what it has read`,
    catchUp: ({ process }) => `${process} asks for a sync`,
    move: ({ process }) => `${process} moves to the next server`,
    data: ({ process, event }) => `${process} reads ${event.first} from ${event.from}`,
    written: ({ process, event }) => `${event.from} confirms ${process}'s write`,
    badVersion: ({ process, event }) =>
      `${event.from} tells ${process} that its version is out of date`,
    synced: ({ process, event }) => `${event.from} tells ${process} that it has caught up`,
    connected: ({ process, event }) => `${event.from} accepts ${process}`,
    refused: ({ process, event }) => `${event.from} refuses ${process}, which has seen newer data`,
  },
};
