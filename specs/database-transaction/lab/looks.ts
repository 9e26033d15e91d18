import type { LooksOf, SentencesOf } from '#faultline';
import { votesOf } from '../../consensus/lab/looks.ts';
import {
  coordinatorSentences,
  outcomes,
  participantSentences,
  undecided,
} from '../../two-phase-commit/lab/looks.ts';
import type { roles } from '../spec.ts';

/**
 * A coordinator stands for a replicated group, whose log has the decision. A shard shows who wrote
 * its versions.
 */
export const looks: LooksOf<typeof roles> = {
  coordinator: (coordinator, _, run) => {
    const { participants, yes, decision } = coordinator.context;
    // These are states of the replicated coordinator, which its type doesn't have.
    const group: { matches(state: string): boolean } = coordinator;
    const proposed = group.matches('committing')
      ? 'commit'
      : group.matches('aborting')
        ? 'abort'
        : undefined;
    const entry = proposed ?? decision;
    const isSettled = proposed === undefined;
    const items = entry === null ? [] : [{ text: entry, color: outcomes[entry].color, isSettled }];
    const isUpIn = (view: (typeof run.steps)[number]['after']) =>
      view.processes.some(({ id, alive }) => id === coordinator.id && alive);
    const restarts = run.steps.filter(({ before, after }) => !isUpIn(before) && isUpIn(after));
    const votes = votesOf(yes.length, participants.length, 'yes votes');
    return {
      ...(coordinator.matches('init') && { state: 'ready' }),
      ...(decision === null ? undecided : outcomes[decision]),
      // A restart stands for the election of the next leader.
      group: { leader: restarts.length + 1 },
      cells: [
        { kind: 'log', label: isSettled ? 'stored by a majority' : 'only proposed', items },
        ...(coordinator.matches('waiting') ? [votes] : []),
      ],
    };
  },
  shard: (shard) => {
    const { versions, branches } = shard.context;
    const awaited = Object.entries(branches).filter(
      ([, one]) => one?.vote === 'yes' && one.decision === null,
    );
    return {
      shape: 'drum',
      ...(shard.hasTag('uncertain') && { state: 'locked', fill: 'padlock' }),
      value: versions.map((by, at) => ({ text: `version ${at + 1}`, by })),
      links: awaited.map(([to]) => ({ to, isDotted: true })),
    };
  },
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  coordinator: {
    ...coordinatorSentences,
    logging: ({ process }) => `${process}'s group has stored the decision`,
  },
  shard: {
    ...participantSentences,
    logging: ({ process }) => `${process}'s group has stored the vote`,
    read: ({ process, event }) => `${event.from} asks ${process} for its value`,
  },
  reader: {
    begin: ({ process }) => `${process} starts to read`,
    value: ({ process, event }) =>
      `${process} reads version ${event.versions.length} from ${event.from}`,
    retryTimeout: ({ process }) => `${process} gets no value in time`,
  },
};
