import type { LooksOf, ProcessLook, SentencesOf } from '#faultline';
import { votesOf } from '../../consensus/lab/looks.ts';
import {
  coordinatorSentences,
  outcomes,
  participantSentences,
  splitDecision,
  undecided,
} from '../../two-phase-commit/lab/looks.ts';
import type { Phase, roles } from '../spec.ts';

/** How a decision looks. */
const decisions: Partial<Record<Phase, ProcessLook>> = {
  committed: { state: 'committed', ...outcomes.commit },
  aborted: { state: 'aborted', ...outcomes.abort },
};

/** The coordinator collects votes, then acknowledgments. A participant shows what it knows. */
export const looks: LooksOf<typeof roles> = {
  coordinator: (coordinator) => {
    const { participants, missing, phase } = coordinator.context;
    const isAsking = phase === 'waiting' || phase === 'preCommitted';
    const replies = votesOf(
      participants.length - missing.length,
      participants.length,
      phase === 'waiting' ? 'yes votes' : 'acks',
    );
    return {
      ...undecided,
      state: isAsking ? 'waiting' : 'ready',
      badge: phase === 'preCommitted' ? 'sent preCommit' : undefined,
      // A crashed coordinator has lost its replies.
      cells: isAsking && coordinator.alive ? replies : undefined,
      ...decisions[phase],
    };
  },
  participant: (participant, view) => {
    const { phase } = participant.context;
    const all = [...view.all('coordinator'), ...view.all('participant')];
    return {
      shape: 'drum',
      ...undecided,
      state: phase === 'initial' ? 'ready' : 'waiting',
      ...(phase === 'waiting' && { badge: 'voted yes' }),
      ...(phase === 'preCommitted' && { badge: 'got preCommit' }),
      ...(phase === 'preAborted' && { badge: 'got preAbort' }),
      ...(participant.matches({ initial: 'voting' }) && { state: 'voting' }),
      ...(participant.matches('leading') && { state: 'taking over' }),
      ...decisions[phase],
      harm: splitDecision(
        phase === 'aborted',
        all.some(({ context }) => context.phase === 'committed'),
      ),
    };
  },
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  coordinator: {
    ...coordinatorSentences,
    'stateRequest*': ({ process, event }) => `${event.from} asks ${process} how far it has got`,
    'preCommit*': ({ process, event }) => `${event.from} sends preCommit to ${process}`,
    'commit*': ({ process, event }) => `${event.from} tells ${process} to commit`,
    'abort*': ({ process, event }) => `${event.from} tells ${process} to abort`,
    ack: ({ event }) => `${event.from} is ready to commit`,
    'preAbort*': ({ process, event }) => `${event.from} tells ${process} to prepare to abort`,
    ackTimeout: ({ process }) => `${process} doesn't get all acks in time`,
  },
  participant: {
    ...participantSentences,
    canCommit: ({ process, event }) => `${event.from} asks ${process} for its vote`,
    stateRequest: ({ process, event }) => `${event.from} asks ${process} how far it has got`,
    preCommit: ({ process, event }) => `${event.from} sends preCommit to ${process}`,
    ack: ({ event }) => `${event.from} is ready to commit`,
    'preAbort*': ({ process, event }) =>
      event.type === 'preAbort'
        ? `${event.from} tells ${process} to prepare to abort`
        : `${event.from} is ready to abort`,
    stateReport: ({ process, event }) => `${event.from} tells ${process} how far it has got`,
    canCommitTimeout: ({ process }) => `${process} isn't asked for its vote in time`,
    leaderTimeout: ({ process }) => `${process} no longer hears from its coordinator`,
    answerTimeout: ({ process }) => `${process} doesn't get all replies in time`,
  },
};
