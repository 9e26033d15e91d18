import type { LooksOf, SentencesOf } from '#faultline';
import type { roles } from './spec.ts';

/** What a majority of the group has stored, above what its leader has. */
export const looks: LooksOf<typeof roles> = {
  group: (group) => {
    const { log, known } = group.context;
    const isLed = group.matches('led');
    const lacked = isLed ? log[known.length] : undefined;
    const stored = { text: log.join(' ') || 'empty', note: 'majority', color: 1 };
    const led = {
      text: known.join(' ') || 'empty',
      note: 'leader',
      color: 2,
      icon: 'crown',
    } as const;
    return {
      shape: 'drum',
      state: isLed ? 'following a leader' : 'without a leader',
      value: isLed ? [stored, led] : [stored],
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
