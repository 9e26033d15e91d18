import type { LooksOf, SentencesOf, ViewOf } from '#faultline';
import { votesOf } from '../../consensus/lab/looks.ts';
import type { roles } from '../spec.ts';

/** How a process looks after its decision: commit and abort differ in sign and hue. */
export const outcomes = {
  commit: { fill: 'check', color: 4 },
  abort: { fill: 'cross', color: 5 },
} as const;

/** The look of a process without a decision: gray, so that decisions stand out. */
export const undecided = { color: 0 } as const;

/** The harm of a process that has aborted, if another one has committed. */
export function splitDecision(hasAborted: boolean, hasAnyCommitted: boolean): string | undefined {
  return hasAborted && hasAnyCommitted ? 'the decisions disagree' : undefined;
}

/**
 * The coordinator collects votes. A participant that has voted yes hangs on the coordinator until
 * it decides.
 */
export const looks: LooksOf<typeof roles> = {
  coordinator: (coordinator) => {
    const { participants, yes, decision } = coordinator.context;
    return {
      ...(decision === null ? undecided : outcomes[decision]),
      cells: coordinator.matches('waiting')
        ? votesOf(yes.length, participants.length, 'yes votes')
        : undefined,
    };
  },
  participant: (participant, view, { last }) => {
    const { vote, decision, coordinator } = participant.context;
    const hasAnyCommitted = view
      .all('participant')
      .some(({ context }) => context.decision === 'commit');
    const isUncertain = participant.hasTag('uncertain');
    const isAsked = last?.process === participant.id && last.event?.type === 'decisionRequest';
    const wereBlocked = last !== undefined && areBlocked(last.before);
    return {
      shape: 'drum',
      badge: vote === null ? undefined : `voted ${vote}`,
      ...(areBlocked(view) && {
        badge: 'blocked',
        reason: wereBlocked
          ? undefined
          : 'all have voted yes, so they are blocked without the coordinator',
      }),
      ...(isUncertain &&
        isAsked && { badge: "doesn't know", reason: `${participant.id} doesn't know it either` }),
      ...(decision === null ? undecided : outcomes[decision]),
      links: isUncertain ? [{ to: coordinator, isDotted: true }] : [],
      harm: splitDecision(decision === 'abort', hasAnyCommitted),
    };
  },
};

/**
 * Whether all participants are uncertain, and only the crashed coordinator could tell them the
 * decision.
 */
function areBlocked(view: ViewOf<typeof roles>): boolean {
  return (
    !view.process('coordinator').alive &&
    view.all('participant').every((one) => one.hasTag('uncertain')) &&
    view.inFlight('commit').length + view.inFlight('abort').length === 0
  );
}

/** How the steps of a coordinator read, also in protocols that build on two-phase commit. */
export const coordinatorSentences = {
  begin: ({ process }) => `${process} is asked to commit`,
  yes: ({ process, event }) => `${process} gets ${event.from}'s yes`,
  no: ({ process, event }) => `${process} gets ${event.from}'s no`,
  voteTimeout: ({ process }) => `${process} doesn't get all votes in time`,
  decisionRequest: ({ process, event }) => `${event.from} asks ${process} for the decision`,
  ack: ({ event }) => `${event.from} confirms the decision`,
} satisfies SentencesOf<typeof roles>['coordinator'];

/** The same for a participant. */
export const participantSentences = {
  prepare: ({ process, event }) => `${event.from} asks ${process} for its vote`,
  chooseYes: ({ process }) => `${process} votes yes`,
  chooseNo: ({ process }) => `${process} votes no`,
  commit: ({ process, event }) => `${event.from} tells ${process} to commit`,
  abort: ({ process, event }) => `${event.from} tells ${process} to abort`,
  decisionRequest: ({ process, event }) => `${event.from} asks ${process} for the decision`,
  decisionTimeout: ({ process }) => `${process} hears no decision in time`,
} satisfies SentencesOf<typeof roles>['participant'];

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  coordinator: {
    ...coordinatorSentences,
    logging: ({ process }) => `${process} has written its log`,
    ackTimeout: ({ process }) => `${process} doesn't get all acknowledgments in time`,
  },
  participant: {
    ...participantSentences,
    prepareTimeout: ({ process }) => `${process} isn't asked for its vote in time`,
  },
};
