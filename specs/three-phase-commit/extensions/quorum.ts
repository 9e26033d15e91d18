import { alterChart, boolean, broadcast, choice, reply, send } from '#faultline';
import type { MutationsOf, ProcessId, ValuesOf, Received, Sent } from '#faultline';
import { and, assign, not, setup, type AnyStateMachine, type ContextFrom } from 'xstate';
import { isMajority } from '../../helpers/majority.ts';
import { rulesOf } from '../../helpers/rules-of.ts';
import { actionsOf, transitionsIn } from '../../helpers/transitions.ts';
import type { roles } from '../spec.ts';
import {
  coordinator,
  decisionIn,
  isIn,
  participant,
  type Phase,
  type StateReport,
} from './base.ts';

// `--variant quorum`: a decision needs a majority, so wrong timeouts can block the protocol, but
// not split it.

/** A backup coordinator also has the latest known phase of each site that has replied. */
type Site = ContextFrom<typeof participant> & {
  readonly reports?: Readonly<Record<ProcessId, Phase>>;
};

/**
 * A preAbort asks a site to join the abort quorum (prepare to abort). The reply is a preAbortAck.
 */
type Signal = 'preAbort' | 'preAbortAck' | 'ack' | 'commit' | 'abort';

const core = rulesOf(participant);

const { createAction } = setup({
  types: {
    context: {} as Site,
    events: {} as Received<StateReport>,
    emitted: {} as Sent<StateReport | { readonly type: Signal }>,
  },
});

/**
 * A participant of the quorum-based protocol. It prepares either to commit or to abort, and never
 * changes sides. A backup coordinator decides only when a majority of the sites is on one side. Two
 * majorities share a site, so backups can't disagree, however many of them are active.
 *
 * Source: Skeen 1982, with one vote per site, and a majority as the quorum for both commit and
 * abort.
 * Left out: the merge protocol, which polls again when a partition heals. Only a restarted
 * participant polls again.
 *
 * @param sites - The number of sites, including the coordinator.
 */
function quorumParticipant(chart: typeof participant, sites: number): typeof participant {
  const guards = {
    hasSeen: ({ context }: { context: Site }, phase: Phase) => knownPhases(context).includes(phase),
    hasQuorum: ({ context }: { context: Site }, phases: readonly Phase[]) =>
      isMajority(knownPhases(context).filter((one) => phases.includes(one)).length, sites),
  };
  return alterChart(chart.provide({ guards }), {
    initial: 'starting',
    states: { starting, following, leading, committed: informing, aborted: informing },
  });
}

/**
 * The coordinator of the quorum-based protocol. It is a site like the others, so a restarted
 * participant polls it, too.
 */
const quorumCoordinator = (chart: typeof coordinator) =>
  alterChart(coordinatorByQuorum(chart), {
    initial: 'starting',
    states: {
      // A restarted coordinator repeats its last message. It can abort as long as it hasn't logged
      // its preCommit.
      starting: {
        always: [
          { guard: isIn('initial'), target: 'initial' },
          { guard: isIn('preCommitted'), target: 'preCommitted' },
          { guard: isIn('committed'), target: 'committed' },
          { target: 'aborted' },
        ],
      },
      initial: { on: { abort: 'aborted' } },
      waiting: { on: { abort: 'aborted', stateRequest: 'aborted' } },
      preCommitted: {
        on: {
          stateRequest: { actions: report },
          preCommit: { actions: createAction(reply({ type: 'ack' })) },
          commit: 'committed',
          abort: 'aborted',
        },
      },
      'preCommitted.counting': { after: undefined },
      committed: informing,
      aborted: informing,
    },
  });

/**
 * A coordinator that commits as soon as a majority of the sites, including itself, knows that all
 * votes are yes.
 *
 * Source: Skeen 1982, with a majority as the quorum for both commit and abort.
 */
const coordinatorByQuorum = (chart: typeof coordinator) =>
  chart.provide({
    guards: {
      allAnswered: ({ context }) => {
        const { phase, participants, missing } = context;
        if (phase !== 'preCommitted') return rulesOf(chart).holds('allAnswered', { context });
        return isMajority(1 + participants.length - missing.length, participants.length + 1);
      },
    },
    actions: { suspectFirst: assign({}) },
  });

/**
 * A participant that needs the replies of a majority of the sites to end the transaction, but
 * aborts without preparing (`--aborts at-once`). This is unsafe: a site that has reported "waiting"
 * can still acknowledge a preCommit, and then counts for both majorities.
 *
 * @param sites - The number of sites, including the coordinator.
 */
function participantByQuorum(chart: typeof participant, sites: number) {
  return chart.provide({
    guards: {
      allAnswered: ({ context: { after, missing } }) =>
        isMajority(1 + after.length - missing.length, sites),
    },
    actions: { suspectFirst: assign({}) },
  });
}

function knownPhases({ phase, reports = {} }: Site): readonly Phase[] {
  return [phase, ...Object.values(reports)];
}

const log = (phase: Phase) => ({ type: 'log', params: phase });

const hasQuorum = (...phases: Phase[]) => ({ type: 'hasQuorum', params: phases });

const report = createAction(reply(({ context: { phase } }) => ({ type: 'stateReport', phase })));

const sendPreAbort = createAction(broadcast(({ context }) => context.after, { type: 'preAbort' }));

/**
 * The coordinator may only be slow, and would wait forever for the acknowledgments of its
 * preCommit.
 */
const informCoordinator = createAction(
  send(({ context }) => context.coordinator, { type: 'abort' }),
);

const answer = { actions: createAction(reply(decisionIn)) };

/** A site that has decided answers every request with its decision. */
const informing = { on: { stateRequest: answer, preCommit: answer, preAbort: answer } };

const joinCommitQuorum = [log('preCommitted'), 'acknowledge'];

const joinAbortQuorum = [log('preAborted'), createAction(reply({ type: 'preAbortAck' }))];

/**
 * A backup leaves out the sites that it has given up on. A restarted participant addresses all
 * sites.
 */
const leadAll = createAction(
  assign(({ context: { leaders, after } }) => ({ leaders: [], after: [...leaders, ...after] })),
);

/** A restarted participant announces its decision, or runs the termination protocol to learn it. */
const starting = {
  always: [
    { guard: isIn('initial'), target: 'initial' },
    { guard: isIn('committed'), target: 'committed.leading', actions: leadAll },
    { guard: isIn('aborted'), target: 'aborted.leading', actions: leadAll },
    { target: 'leading', actions: leadAll },
  ],
};

const coreFollowing = participant.config.states?.following;

const following = {
  on: {
    stateRequest: [
      // Safety doesn't need this wait. Without it, a late preCommit could split the sites so that
      // neither side has a quorum.
      {
        guard: ({ context, event }: { context: Site; event: { from: ProcessId } }) =>
          context.leaders.includes(event.from),
        actions: actionsOf(coreFollowing?.on?.stateRequest),
      },
      { actions: report },
    ],
  },
  states: {
    waiting: { on: { preAbort: { target: 'preAborted', actions: joinAbortQuorum } } },
    // It ignores a preCommit, just as a precommitted participant ignores a preAbort.
    preAborted: {
      on: { preAbort: { actions: joinAbortQuorum } },
      after: { leaderTimeout: 'leaderless' },
    },
    leaderless: {
      // The last alternative has no guard, so the new one goes before it.
      always: transitionsIn(coreFollowing?.states?.leaderless?.always).toSpliced(-1, 0, {
        guard: isIn('preAborted'),
        target: 'preAborted',
      }),
    },
  },
};

/**
 * Records the phase in a report, or the one that an acknowledgment stands for. A late "waiting"
 * replaces no other phase.
 */
const recordPhase = (acknowledged?: Phase) =>
  createAction(
    assign(({ context, event }) => {
      const { from, phase } = event;
      const reported = phase === 'waiting' ? (context.reports?.[from] ?? phase) : phase;
      return {
        ...core.assigned('recordReply', { context }, event),
        reports: { ...context.reports, [from]: acknowledged ?? reported },
      };
    }),
  );

/** The backup joins the quorum that it asks for, unless it is on the other side already. */
const prepare = (prepared: Phase) =>
  createAction(
    assign({ phase: ({ context: { phase } }) => (phase === 'waiting' ? prepared : phase) }),
  );

const leading = {
  exit: createAction(assign({ reports: {}, missing: [] })),
  on: {
    stateReport: { actions: recordPhase() },
    ack: { actions: recordPhase('preCommitted') },
    preAbortAck: { actions: recordPhase('preAborted') },
    // The coordinator and other backups may still be active.
    stateRequest: { actions: report },
    preCommit: { guard: not(isIn('preAborted')), actions: joinCommitQuorum },
    preAbort: { guard: not(isIn('preCommitted')), actions: joinAbortQuorum },
    commit: 'committed.leading',
    abort: 'aborted.leading',
  },
  always: [
    { guard: { type: 'hasSeen', params: 'aborted' }, target: 'aborted.leading' },
    { guard: { type: 'hasSeen', params: 'committed' }, target: 'committed.leading' },
  ],
  states: {
    asking: { entry: ['expectAll', 'requestStates'] },
    collecting: { on: undefined },
    // If no rule applies, the backup is blocked until more sites reply.
    terminating: {
      always: [
        {
          guard: and([
            { type: 'hasSeen', params: 'preCommitted' },
            hasQuorum('waiting', 'preCommitted'),
          ]),
          target: 'preCommitting',
        },
        { guard: hasQuorum('waiting', 'preAborted'), target: 'preAborting' },
      ],
    },
    preCommitting: { entry: [prepare('preCommitted'), 'sendPreCommit'] },
    counting: { on: undefined, after: undefined, always: { guard: hasQuorum('preCommitted') } },
    preAborting: {
      entry: [prepare('preAborted'), sendPreAbort],
      always: {
        guard: hasQuorum('preAborted'),
        target: '#participant.aborted.leading',
        actions: informCoordinator,
      },
    },
  },
};

/** The options of this variant. */
export const parameters = {
  aborts: choice(['prepared', 'at-once'], {
    says: 'with quorums: whether a majority prepares to abort, as published, or a backup aborts at once',
    group: 'Recovery and quorums',
    legacy: 'at-once',
  }),
  recovers: boolean({
    says: 'with quorums: whether crashed processes restart',
    group: 'Recovery and quorums',
  }),
};

/** The charts of this variant. The sites are the participants and the coordinator. */
export const chartsFor = ({ aborts }: ValuesOf<typeof parameters>, sites: number) =>
  aborts === 'prepared'
    ? {
        coordinator: quorumCoordinator(coordinator),
        participant: quorumParticipant(participant, sites),
      }
    : {
        coordinator: coordinatorByQuorum(coordinator),
        participant: participantByQuorum(participant, sites),
      };

/** The named models. */
export const sizes = {
  quorum: { participants: 2, crashes: 0, partitions: 1, variant: 'quorum' },
  paused: { participants: 2, crashes: 1, partitions: 1, freezes: 1, variant: 'quorum' },
  asynchronous: {
    participants: 2,
    crashes: 1,
    variant: 'quorum',
    recovers: true,
    asynchronous: true,
  },
} as const;

/** What each size is for. */
export const sizeDescriptions = {
  quorum: 'decisions need a majority',
  paused: 'quorums, with a pause, a partition and a crash',
  asynchronous: 'quorums, a restart, and timers that fire at any moment',
} satisfies Record<keyof typeof sizes, string>;

const violated = 'violated' as const;

type Chosen = Parameters<typeof roles>[0];

/** The properties that this variant is known to violate. */
export function violatedWithQuorums(chosen: Chosen) {
  const { participants, crashes, partitions, freezes, recovers, asynchronous } = chosen;
  const restarts = recovers ? crashes : 0;
  return {
    // A single participant is never a majority.
    ...(participants === 1 && { canAbortAfterYes: violated }),
    ...(participants === 1 && restarts < 2 && { canCommitWithout: violated }),
    // A majority doesn't wait for the other sites.
    ...(participants > 1 && { committedBesideWaiting: violated }),
    ...(participants > 1 &&
      (partitions + freezes + restarts > 0 || asynchronous) && {
        abortedBesidePreCommitted: violated,
      }),
    ...blockedWithQuorums(chosen),
  };
}

function blockedWithQuorums({
  participants,
  crashes,
  partitions,
  freezes,
  recovers,
  asynchronous,
}: Chosen) {
  // A backup doesn't poll the sites that it has given up on, even if they are up.
  const canLackQuorum = 2 * crashes > participants || (asynchronous && crashes + participants > 2);
  const canPauseQuorum = freezes > 0 && (asynchronous || 2 * (crashes + freezes) > participants);
  const canWaitForever = partitions > 0 || (canPauseQuorum && crashes > 0 && !asynchronous);
  return {
    ...((partitions > 0 || canLackQuorum || canPauseQuorum) && { neverBlocks: violated }),
    ...((canWaitForever || (canLackQuorum && (!recovers || participants > 1))) && {
      termination: violated,
    }),
  };
}

/** Bugs in quorums. */
export const mutations = {
  'minority-decides': {
    says: 'a backup coordinator decides alone, although a decision needs a majority',
    group: 'Recovery and quorums',
    violates: 'agreement',
    steps: 11,
    parameters: { participants: 2, crashes: 0, partitions: 1, variant: 'quorum' },
    charts: {
      participant: (chart: AnyStateMachine) =>
        chart.provide({ guards: { allAnswered: () => true, hasQuorum: () => true } }),
    },
  },
  'no-prepare-to-abort': {
    says: 'a backup coordinator aborts as soon as a majority of the sites report that they have no preCommit',
    group: 'Recovery and quorums',
    violates: 'agreement',
    steps: 15,
    parameters: { participants: 2, crashes: 0, freezes: 1, variant: 'quorum' },
    charts: {
      participant: {
        states: {
          'leading.preAborting': { entry: undefined, always: '#participant.aborted.leading' },
        },
      },
    },
  },
  'forgets-prepare-to-abort': {
    says: 'a restarted participant has forgotten that it prepared to abort, and can join the commit quorum',
    group: 'Recovery and quorums',
    violates: 'agreement',
    steps: 17,
    parameters: {
      participants: 2,
      crashes: 1,
      variant: 'quorum',
      recovers: true,
      asynchronous: true,
    },
    charts: {
      participant: { states: { starting: { entry: { type: 'log', params: withoutPreAbort } } } },
    },
  },
} as const satisfies MutationsOf<typeof roles>;

function withoutPreAbort({ context }: { readonly context: { readonly phase: Phase } }): Phase {
  return context.phase === 'preAborted' ? 'waiting' : context.phase;
}
