import { alterChart, boolean, propertiesFor, type MutationsOf, type ProcessId } from '#faultline';
import { assertEvent, assign, cancel, raise } from 'xstate';
import { alsoDoing } from '../../helpers/transitions.ts';
import type { Given, Sizes } from '../parameters.ts';
import type { roles } from '../spec.ts';
import { isQuorum } from './members.ts';
import type { FullChart } from './server.ts';
import { fullTypes, withoutStates } from './state.ts';
import { fairness, leadersIn, reachesMajority } from './timing.ts';

/**
 * A leader that steps down if no majority has replied for an election timeout. Until then, it
 * ignores candidates, and so do its followers: see `stickiness.ts`.
 *
 * Source: Ongaro 2014, §6.2 and §4.2.3.
 * Differs: it checks once in each election timeout, so it can take almost two of them to step down.
 */
function withCheckQuorum(chart: FullChart): FullChart {
  const { follower, candidate, leader } = chart.config.states ?? {};
  return alterChart(chart, {
    states: {
      follower: { entry: [follower?.entry, 'forgetReplies', 'stopQuorumTimer'].flat() },
      candidate: { always: alsoDoing(candidate?.always, ['startQuorumTimer']) },
      leader: {
        on: {
          requestVote: { guard: 'isDisruptive' },
          appended: [
            ...alsoDoing(leader?.on?.appended, ['recordReply']),
            { guard: 'isCurrent', actions: 'recordReply' },
          ],
          quorumCheck: [
            { guard: 'hasQuorum', actions: ['forgetReplies', 'startQuorumTimer'] },
            { target: 'follower' },
          ],
        },
      },
    },
  });
}

/** The new guard and actions. */
export const rules = fullTypes
  .extend({
    guards: {
      hasQuorum: ({ context }) => isQuorum(context, [context.id, ...(context.repliedBy ?? [])]),
    },
    actions: {
      recordReply: assign({
        repliedBy: ({ context: { servers, repliedBy = [] }, event }) => {
          assertEvent(event, 'appended');
          return servers.filter((id) => id === event.from || repliedBy.includes(id));
        },
      }),
      forgetReplies: assign({ repliedBy: [] }),
      startQuorumTimer: raise({ type: 'quorumCheck' }, { id: 'quorumCheck', delay: 'electionMin' }),
      stopQuorumTimer: cancel('quorumCheck'),
    },
  })
  .createMachine(withoutStates);

/** The new field of a server's context. */
export interface CheckQuorumState {
  /**
   * For a leader: the servers that have replied since its last check, in the order of `servers`.
   */
  readonly repliedBy?: readonly ProcessId[];
}

/** The option. */
export const parameters = {
  checkQuorum: boolean({
    says: 'whether a leader steps down when no majority replies',
    group: 'Leadership',
  }),
};

/** The changes of the chart. */
export const changesFor = ({ checkQuorum }: Given) => [checkQuorum && withCheckQuorum];

/** The rules of the thesis that a model changes. */
export const differencesFor = ({ checkQuorum }: Given) => [
  checkQuorum && 'a leader checks its quorum only once in each election timeout',
];

/** The named models. */
export const sizes = {
  isolated: {
    candidates: 1,
    terms: 3,
    entries: 0,
    prevote: true,
    checkQuorum: true,
    timed: true,
    isolations: 1,
  },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  isolated: 'a leader that is cut off steps down',
} satisfies Record<keyof typeof sizes, string>;

const { alwaysEventually } = propertiesFor<typeof roles>();

/** What the check guarantees. */
export const properties = {
  stepsDown: alwaysEventually(
    "a leader that can't reach a majority eventually steps down",
    (view) => leadersIn(view).every((leader) => reachesMajority(view, leader)),
    {
      harm: 'a useless leader stays',
      source: 'Ongaro 2014, §6.2',
      fairness,
      asked: (given) => given.timed && given.checkQuorum,
    },
  ),
};

/** A bug in the check. */
export const mutations = {
  'old-replies-count': {
    says: 'a leader counts a server for its quorum forever, once that server has replied',
    group: 'Leadership',
    violates: 'stepsDown',
    steps: 22,
    parameters: { servers: 2, timed: true, checkQuorum: true, entries: 0, crashes: 1 },
    charts: {
      server: { states: { leader: { on: { quorumCheck: { 0: { actions: { 0: undefined } } } } } } },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
