import type { LooksOf, SentencesOf } from '#faultline';
import { valueColor } from '../consensus/looks.ts';
import type { roles } from './spec.ts';

/** The log of the whole group. An entry is solid once a majority has stored it. */
export const looks: LooksOf<typeof roles> = {
  group: (group) => {
    const { log, known } = group.context;
    const isLed = group.matches('led');
    const lacked = isLed ? log[known.length] : undefined;
    const items = [...log, ...known.slice(log.length)].map((text, at) => ({
      text,
      color: valueColor(text),
      isSettled: at < log.length,
    }));
    return {
      shape: 'disc',
      state: isLed ? 'led' : 'leaderless',
      fill: isLed ? 'crown' : undefined,
      cells: { kind: 'log', items },
      harm: lacked && `the leader lacks ${lacked}`,
    };
  },
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  group: {
    elect: ({ event }) =>
      `a leader with ${event.known.length === 0 ? 'an empty log' : event.known.join(' ')} is elected`,
    lose: () => 'the leader is lost',
    propose: ({ event }) => `the leader proposes ${event.known.at(-1)}`,
    replicate: ({ event }) => `a majority has stored ${event.log.join(' ')}`,
  },
};
