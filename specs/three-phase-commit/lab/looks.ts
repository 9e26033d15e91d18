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
  committed: outcomes.commit,
  aborted: outcomes.abort,
};

/** The coordinator collects votes, then acknowledgments. A participant shows what it knows. */
export const looks: LooksOf<typeof roles> = {
  coordinator: (coordinator, _, run) => {
    const { participants, missing, phase } = coordinator.context;
    const isAsking = phase === 'waiting' || phase === 'preCommitted';
    // After a timeout, the coordinator no longer waits for a reply, but it doesn't have that reply
    // either.
    const hasSent = (id: string) =>
      run.steps.some(
        ({ process, event }) =>
          process === coordinator.id &&
          event?.from === id &&
          event.type === (phase === 'waiting' ? 'yes' : 'ack'),
      );
    const replies = votesOf(
      participants.filter((id) => !missing.includes(id) && hasSent(id)).length,
      participants.length,
      phase === 'waiting' ? 'yes votes' : 'acks',
    );
    return {
      ...undecided,
      state: phase,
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
      state: participant.matches('leading') ? 'leading' : phase,
      ...(phase === 'waiting' && { badge: 'voted yes' }),
      ...(phase === 'preCommitted' && { badge: 'got preCommit' }),
      ...(phase === 'preAborted' && { badge: 'got preAbort' }),
      ...decisions[phase],
      reason: participant.matches({ aborted: 'leading' })
        ? abortReason(participant.context)
        : undefined,
      harm: splitDecision(
        phase === 'aborted',
        all.some(({ context }) => context.phase === 'committed'),
      ),
    };
  },
};

/** Why a backup coordinator aborts, from the phases that it has collected. */
function abortReason({ seen }: { readonly seen: readonly Phase[] }): string | undefined {
  if (seen.includes('aborted')) return 'another participant had aborted already';
  const areUncertain = seen.length > 0 && seen.every((phase) => phase === 'waiting');
  return areUncertain
    ? 'it knows of no preCommit, so it assumes that no process commits'
    : undefined;
}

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
