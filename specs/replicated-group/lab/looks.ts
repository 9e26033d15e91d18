import type { LooksOf, SentencesOf } from '#faultline';
import { valueCell } from '../../consensus/lab/looks.ts';
import type { roles } from '../spec.ts';

/**
 * The group with its log: what a majority has stored is solid, and what only the leader has is
 * dashed.
 */
export const looks: LooksOf<typeof roles> = {
  group: (group, _, run) => {
    const { log, known } = group.context;
    const isLed = group.matches('led');
    const lacked = isLed ? log.find((entry, at) => entry !== known[at]) : undefined;
    const elections = run.steps.filter(({ event }) => event?.type === 'elect').length;
    const entries = [...log, ...known.slice(log.length)];
    const label =
      known.length > log.length ? `${known.at(-1)} is only proposed` : 'stored by a majority';
    return {
      state: isLed ? 'following a leader' : 'without a leader',
      group: { leader: isLed ? Math.max(1, elections) : 0 },
      cells: {
        kind: 'log',
        label,
        items: entries.map((entry, at) => valueCell(entry, at < log.length)),
      },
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
