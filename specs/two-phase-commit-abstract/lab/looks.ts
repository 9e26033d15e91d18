import type { LooksOf, SentencesOf } from '#faultline';
import { votesOf } from '../../consensus/lab/looks.ts';
import { outcomes, undecided } from '../../two-phase-commit/lab/looks.ts';
import type { roles } from '../spec.ts';

/** The transaction manager counts the resource managers that are prepared. */
export const looks: LooksOf<typeof roles> = {
  transactionManager: (manager) => {
    const { prepared, resourceManagers } = manager.context;
    return {
      ...undecided,
      ...(manager.matches('init') && { state: 'waiting' }),
      ...(manager.matches('committed') && outcomes.commit),
      ...(manager.matches('aborted') && outcomes.abort),
      cells: votesOf(prepared.length, resourceManagers.length, 'prepared'),
    };
  },
  resourceManager: (manager) => ({
    shape: 'drum',
    ...undecided,
    ...(manager.matches('committed') && outcomes.commit),
    ...(manager.matches('aborted') && outcomes.abort),
  }),
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  transactionManager: {
    prepared: ({ process, event }) => `${process} hears that ${event.from} is prepared`,
    decideCommit: ({ process }) => `${process} decides to commit`,
    decideAbort: ({ process }) => `${process} decides to abort`,
  },
  resourceManager: {
    prepare: ({ process }) => `${process} prepares`,
    chooseToAbort: ({ process }) => `${process} aborts on its own`,
    commit: ({ process, event }) => `${event.from} tells ${process} to commit`,
    abort: ({ process, event }) => `${event.from} tells ${process} to abort`,
  },
};
