import {
  alterChart,
  boolean,
  broadcast,
  monitor,
  observer,
  propertiesFor,
  reply,
} from '#faultline';
import type { MutationsOf, ProcessId, Received } from '#faultline';
import { assertEvent, assign, emit, enqueueActions } from 'xstate';
import { insertAction } from '../../helpers/transitions.ts';
import { asCandidate, isUpToDate, votesWith, type LogEnd } from '../election.ts';
import { restartTimer } from '../restart-timer.ts';
import type { Given, Sizes, View } from '../parameters.ts';
import type { roles } from '../spec.ts';
import { areMost, membershipsOf, peersOf } from './members.ts';
import type { FullChart } from './server.ts';
import { fullTypes, withoutStates } from './state.ts';

/**
 * A server that asks before an election whether it would win it. In basic Raft, a server that is
 * cut off raises its term with every election that it tries. When it returns, that term deposes a
 * working leader. With pre-votes, it raises its term only after a majority has also stopped hearing
 * from the leader.
 *
 * Source: Ongaro 2014, §9.6.
 * Differs: the request has the sender's current term, not the next one, and a receiver with an
 * older term adopts it. Only a server that asks for pre-votes itself grants one. A refusal gets no
 * reply.
 */
function withPreVote(chart: FullChart): FullChart {
  const election = chart.config.states?.follower?.after?.electionTimeout;
  const preVote = { target: 'preCandidate', reenter: undefined, actions: undefined };
  return alterChart(chart, {
    on: { preVote: { guard: 'isNewer', target: '.follower', actions: 'adoptTerm' } },
    states: {
      follower: { after: { electionTimeout: preVote } },
      preCandidate: {
        entry: ['startPreVote', 'observePreVote', 'requestPreVotes'],
        on: {
          // Only servers that have not heard from a leader for a while are in this state. Their
          // grant binds them to nothing.
          preVote: { guard: 'mayPreVote', actions: 'answerPreVote' },
          preVoted: { guard: 'isCurrent', actions: 'recordVote' },
        },
        always: {
          guard: 'isElected',
          target: 'candidate',
          actions: insertAction(election, 'observeElection', 'requestVotes'),
        },
        after: { retry: { actions: ['requestPreVotes', 'restartPreVoteRetry'] } },
      },
      candidate: { after: { electionTimeout: preVote } },
    },
  });
}

/** A server that counts pre-votes as a candidate counts votes. */
export function countingPreVotes(chart: FullChart): FullChart {
  return chart.provide({
    actions: {
      recordVote: assign({
        votesGranted: ({ context, event }) => {
          assertEvent(event, ['vote', 'preVoted']);
          return votesWith(context, event.from);
        },
      }),
    },
  });
}

/** The retries of a server with `rules: 'earlier'`, which older traces and links need. */
function withEarlierRetries(chart: FullChart): FullChart {
  return chart.provide({ actions: { restartPreVoteRetry: assign({}) } });
}

/** The new guards and actions. */
export const rules = fullTypes
  .extend({
    guards: {
      // As `mayVote`, but it doesn't matter whether the vote is free.
      mayPreVote: ({ context: { currentTerm, log }, event }) => {
        assertEvent(event, 'preVote');
        return event.term === currentTerm && isUpToDate(event, log);
      },
    },
    actions: {
      startPreVote: assign({ votesGranted: ({ context }) => [context.id] }),
      observePreVote: emit(({ context }) => ({ type: 'doubted', term: context.currentTerm })),
      requestPreVotes: broadcast(
        ({ context }) => peersOf(context),
        ({ context }) => ({ type: 'preVote', ...asCandidate(context) }),
      ),
      restartPreVoteRetry: restartTimer('retry', 'server.preCandidate'),
      answerPreVote: reply(({ context }) => ({ type: 'preVoted', term: context.currentTerm })),
      observeElection: emit(({ context }) => ({
        type: 'stood',
        term: context.currentTerm,
        memberships: membershipsOf(context),
      })),
    },
  })
  .createMachine(withoutStates);

/** Server to server: would you vote for me in the next term? */
interface PreVote extends LogEnd {
  readonly type: 'preVote';
  /** The sender's term, in which it has not heard from a leader for a while. */
  readonly term: number;
}

/** Server to server: I would vote for you. */
interface PreVoted {
  readonly type: 'preVoted';
  /** The term of both servers. */
  readonly term: number;
}

/**
 * Observed: a server requests pre-votes, because it has not heard from a leader of this term for a
 * while.
 */
interface Doubted {
  readonly type: 'doubted';
  readonly term: number;
}

/** Observed: a server has enough pre-votes, and starts an election in this term. */
interface Stood {
  readonly type: 'stood';
  readonly term: number;
  /** The members of the cluster; two lists for a joint membership. */
  readonly memberships: readonly (readonly ProcessId[])[];
}

/** The new messages. */
export type PreVoteMessage = PreVote | PreVoted;

/** What the monitor `noDisruption` observes. */
export type PreVoteObservation = Doubted | Stood;

/** The option. */
export const parameters = {
  prevote: boolean({
    says: 'whether servers request pre-votes before an election',
    group: 'Pre-votes',
  }),
};

/** The changes of the chart. */
export const changesFor = ({ prevote, rules: version }: Given) => [
  prevote && withPreVote,
  prevote && countingPreVotes,
  prevote && version === 'earlier' && withEarlierRetries,
];

/** The rules of the thesis that a model changes. */
export const differencesFor = ({ prevote, rules: version }: Given) => [
  prevote && version === 'earlier' && 'pre-votes are requested at most twice',
  prevote &&
    'a preVote has the current term, and only a server that asks for pre-votes itself replies',
];

/** The named models. */
export const sizes = {
  prevote: { candidates: 2, entries: 0, prevote: true },
  'prevote-logs': { candidates: 2, prevote: true },
  'prevote-crash': { servers: 2, candidates: 2, prevote: true, crashes: 1 },
  rejoining: {
    candidates: 1,
    terms: 4,
    entries: 0,
    prevote: true,
    timed: true,
    crashes: 1,
    restarts: false,
    isolations: 1,
  },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  prevote: 'servers ask for pre-votes before an election',
  'prevote-logs': 'pre-votes between servers whose logs differ',
  'prevote-crash': 'pre-votes after a leader has restarted',
  rejoining: 'pre-votes need a server that has missed a term',
} satisfies Record<keyof typeof sizes, string>;

/**
 * A server needs no pre-votes for a term that isn't explored, and they matter only to servers that
 * start elections. Messages are checked only if there are pre-votes. Otherwise, the result can be
 * reused for all states with the same servers.
 */
export function isWithinBounds(view: View): boolean {
  const { prevote, timed, terms, candidates } = view.parameters;
  if (!prevote || timed) return true;
  const servers = view.all('server');
  // The extension adds the state `preCandidate` to the three states of figure 2.
  const isPreCandidate = (server: (typeof servers)[number]) =>
    server.alive &&
    !(['follower', 'candidate', 'leader'] as const).some((state) => server.matches(state));
  return (
    servers.every((server) => server.context.currentTerm < terms || !isPreCandidate(server)) &&
    view
      .inFlight('preVoted')
      .every(({ to }) => servers.slice(0, candidates).some(({ id }) => id === to))
  );
}

const { invariant, stepInvariant } = propertiesFor<typeof roles>();

/** What pre-votes guarantee. */
export const properties = {
  votesForCandidates: invariant(
    'servers vote only for servers that have started an election in that term',
    (view) =>
      view.all('server').every(({ context: { currentTerm, votedFor } }) =>
        view.all('server').every(({ id, context }) => {
          const isLater = context.currentTerm > currentTerm;
          const hasStood = context.currentTerm === currentTerm && context.votedFor === id;
          return votedFor !== id || isLater || hasStood;
        }),
      ),
    {
      harm: 'a non-candidate gets a vote',
      source: 'Ongaro 2014, §9.6',
      asked: ({ prevote }) => prevote,
    },
  ),

  preVotesForElectable: stepInvariant(
    'a server grants a pre-vote only if the log in the request is at least as up-to-date as its own',
    (before, after) => {
      const known = before.inFlight('preVoted');
      const isNew = (one: (typeof known)[number]) =>
        !known.some(
          ({ from, to, term }) => from === one.from && to === one.to && term === one.term,
        );
      return after
        .inFlight('preVoted')
        .filter(isNew)
        .every(({ from, to, term }) => {
          const { log = [] } = before.all('server').find(({ id }) => id === from)?.context ?? {};
          const asked = before
            .inFlight('preVote')
            .filter((one) => one.from === to && one.to === from);
          return asked.some((one) => one.term === term && isUpToDate(one, log));
        });
    },
    {
      harm: 'a stale log wins a pre-vote',
      source: 'Ongaro 2014, §9.6',
      asked: ({ prevote }) => prevote,
    },
  ),
};

/**
 * Only the newest term matters, because its servers ignore older ones. If one server rightly starts
 * an election in a term, a majority has stopped hearing from the previous leader. This holds for
 * all candidates of that term.
 */
const doubts = observer<{
  readonly term: number;
  /**
   * The servers that have stopped hearing from the leader of this term, before the first election
   * in the next one.
   */
  readonly doubting: readonly ProcessId[];
}>(
  { term: 0, doubting: [] },
  {
    doubted: ({ term, doubting }, { from, ...doubted }: Received<Doubted>) => {
      if (doubted.term < term) return {};
      const others = doubted.term > term ? [] : doubting;
      return { term: doubted.term, doubting: [...new Set([...others, from])].sort() };
    },
    stood: ({ term, doubting }, stood: Received<Stood>) => {
      if (stood.term <= term) return {};
      const isMissed = stood.memberships.every((members) => areMost(members, doubting));
      return stood.term === term + 1 && isMissed && { term: stood.term, doubting: [] };
    },
  },
  ['watching', 'broken'],
);

/** The purpose of pre-votes. */
export const monitors = {
  noDisruption: monitor(
    'no server starts an election before a majority has stopped hearing from the previous leader',
    doubts,
    {
      harm: 'a working leader is disrupted',
      source: 'Ongaro 2014, §9.6',
      asked: ({ prevote }) => prevote === true,
    },
  ),
};

/**
 * Bugs in pre-votes. With most of them, a server can depose a leader that the others still hear
 * from.
 */
export const mutations = {
  'pre-vote-of-a-listener': {
    says: 'a server grants a pre-vote although it still hears from a leader',
    group: 'Pre-votes',
    violates: 'noDisruption',
    steps: 3,
    parameters: { terms: 1, candidates: 1, entries: 0, prevote: true },
    charts: {
      server: {
        states: {
          follower: { on: { preVote: { guard: 'mayPreVote', actions: 'answerPreVote' } } },
        },
      },
    },
  },
  'pre-vote-whatever-its-log': {
    says: 'a server grants a pre-vote to a server whose log is less up-to-date than its own',
    group: 'Pre-votes',
    violates: 'preVotesForElectable',
    steps: 12,
    parameters: { servers: 2, terms: 2, candidates: 2, prevote: true, crashes: 1 },
    charts: { server: { guards: { mayPreVote: 'isCurrent' } } },
  },
  'pre-vote-is-a-vote': {
    says: 'granting a pre-vote uses up the vote',
    group: 'Pre-votes',
    violates: 'votesForCandidates',
    steps: 3,
    parameters: { terms: 1, candidates: 1, entries: 0, prevote: true },
    charts: {
      server: {
        actions: {
          answerPreVote: enqueueActions(({ context: { currentTerm }, event, enqueue }) => {
            assertEvent(event, 'preVote');
            enqueue.assign({ votedFor: event.from });
            enqueue.emit({ to: event.from, type: 'preVoted', term: currentTerm });
          }),
        },
      },
    },
  },
  'term-before-pre-votes': {
    says: 'a server increments its term before it requests pre-votes',
    group: 'Pre-votes',
    violates: 'noDisruption',
    steps: 1,
    parameters: { terms: 1, candidates: 1, entries: 0, prevote: true },
    charts: {
      server: {
        states: {
          preCandidate: {
            entry: [
              'startElection',
              'observeElection',
              'startPreVote',
              'observePreVote',
              'requestPreVotes',
            ],
          },
        },
      },
    },
  },
  'stands-again-unasked': {
    says: 'a candidate that is not elected starts another election without new pre-votes',
    group: 'Pre-votes',
    violates: 'noDisruption',
    steps: 5,
    parameters: { terms: 2, candidates: 1, entries: 0, prevote: true },
    charts: {
      server: {
        states: {
          candidate: {
            after: {
              electionTimeout: {
                target: 'candidate',
                reenter: true,
                actions: ['startElection', 'observeElection', 'requestVotes'],
              },
            },
          },
        },
      },
    },
  },
  // Source: etcd-io/etcd#8243.
  'pre-vote-in-old-term': {
    says: 'a server that has missed a term grants pre-votes in its old term, so they are ignored',
    group: 'Pre-votes',
    violates: 'recovers',
    steps: 32,
    parameters: {
      candidates: 1,
      timed: true,
      prevote: true,
      entries: 0,
      crashes: 1,
      restarts: false,
      isolations: 1,
    },
    charts: {
      server: {
        on: { preVote: undefined },
        guards: {
          mayPreVote: ({ context, event }) => {
            assertEvent(event, 'preVote');
            return event.term >= context.currentTerm && isUpToDate(event, context.log);
          },
        },
      },
    },
  },
  'pre-vote-repeated-once': {
    says: 'a server repeats its request for pre-votes only once',
    group: 'Pre-votes',
    violates: 'recovers',
    steps: 15,
    parameters: { servers: 2, timed: true, prevote: true, entries: 0, isolations: 1 },
    charts: { server: { actions: { restartPreVoteRetry: assign({}) } } },
  },
} as const satisfies MutationsOf<typeof roles>;
