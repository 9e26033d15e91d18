import type { LooksOf, SentencesOf } from '#faultline';
import { votesOf } from '../../consensus/lab/looks.ts';
import type { roles } from '../spec.ts';

/** The pinger collects the replies of a round. */
export const looks: LooksOf<typeof roles> = {
  pinger: (pinger) => {
    const { heard, pongers, over } = pinger.context;
    const isAsking = !pinger.matches('ready') && !pinger.matches('finished');
    return {
      color: pinger.id,
      ...(isAsking && { badge: `round ${over + 1}` }),
      ...(!isAsking && over > 0 && { badge: `round ${over} done` }),
      fill: pinger.matches('finished') ? 'check' : undefined,
      cells: pinger.matches('waiting')
        ? votesOf(heard.length, pongers.length, 'replies')
        : undefined,
    };
  },
  ponger: ({ context: { last } }) => ({
    shape: 'disc',
    badge: last > 0 ? `got ping ${last}` : undefined,
  }),
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  pinger: {
    play: ({ process }) => `${process} starts a round`,
    pong: ({ process, event }) => `${process} gets pong ${event.round} from ${event.from}`,
    pongTimeout: ({ process }) => `${process} hears no pong in time`,
  },
  ponger: {
    ping: ({ process, event }) => `${process} gets ping ${event.round}`,
  },
};
