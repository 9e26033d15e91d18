import { alterChart, integer, monitor, observer, propertiesFor, reply } from '#faultline';
import type { MutationsOf, ProcessId, Received } from '#faultline';
import { assertEvent, assign, emit, enqueueActions } from 'xstate';
import { rulesOf } from '../../helpers/rules-of.ts';
import { actionsOf } from '../../helpers/transitions.ts';
import type { Given, Sizes, View } from '../parameters.ts';
import type { roles } from '../spec.ts';
import type { Applied } from '../state.ts';
import { isQuorum, peersOf } from './members.ts';
import type { FullChart } from './server.ts';
import { fullTypes, hasCommittedOwn, noReads, withoutStates } from './state.ts';

/**
 * A leader that answers reads without a log entry. For each read, it asks the others whether it is
 * still the leader.
 *
 * Source: Ongaro 2014, §6.4.
 * Differs: the confirmation names the read, so not every heartbeat counts.
 */
function withReads(chart: FullChart): FullChart {
  const { always = [], after } = chart.config.states?.leader ?? {};
  return alterChart(chart, {
    on: {
      confirm: [
        { guard: 'isNewer', target: '.follower', actions: ['adoptTerm', 'reprocess'] },
        { guard: 'isCurrent', target: '.follower', actions: 'answerConfirm' },
      ],
    },
    states: {
      leader: {
        on: {
          readRequest: {
            guard: 'mayRead',
            actions: ['startRead', 'observeReadRequest', 'confirm'],
          },
          confirmed: { guard: 'isCurrentRound', actions: 'recordConfirmation' },
        },
        always: [always, { guard: 'canAnswer', actions: ['observeRead', 'finishRead'] }].flat(),
        after: { heartbeat: { actions: [...actionsOf(after?.heartbeat), 'confirm'] } },
      },
    },
  });
}

/** A leader that forgets its reads when it steps down. */
export function forgettingReads(chart: FullChart): FullChart {
  const core = rulesOf(chart);
  return chart.provide({
    actions: { stepDown: assign((step) => ({ ...core.assigned('stepDown', step), ...noReads })) },
  });
}

/** The new guards and actions. */
export const rules = fullTypes
  .extend({
    guards: {
      // The leader must know what is committed, and have answered the previous read.
      mayRead: ({ context }) => context.confirmedBy === null && hasCommittedOwn(context),
      // Confirmations of older reads don't count.
      isCurrentRound: ({ context, event }) => {
        assertEvent(event, 'confirmed');
        return event.term === context.currentTerm && event.round === context.round;
      },
      // A majority has confirmed, after the read request, that the leader still leads.
      canAnswer: ({ context }) =>
        context.confirmedBy !== null && isQuorum(context, [context.id, ...context.confirmedBy]),
    },
    actions: {
      startRead: assign(({ context }) => ({ round: context.round + 1, confirmedBy: [] })),
      observeReadRequest: emit(({ context }) => ({ type: 'asked', term: context.currentTerm })),
      confirm: enqueueActions(({ context, enqueue }) => {
        const { currentTerm: term, round, confirmedBy } = context;
        if (confirmedBy === null) return;
        for (const to of peersOf(context)) enqueue.emit({ to, type: 'confirm', term, round });
      }),
      answerConfirm: reply(({ context, event }) => {
        assertEvent(event, 'confirm');
        return { type: 'confirmed', term: context.currentTerm, round: event.round };
      }),
      recordConfirmation: assign({
        confirmedBy: ({ context: { servers, confirmedBy }, event }) => {
          assertEvent(event, 'confirmed');
          return (
            confirmedBy && servers.filter((id) => id === event.from || confirmedBy.includes(id))
          );
        },
      }),
      // The reply is everything the leader has applied by now, so also what was committed at the
      // time of the request.
      observeRead: emit(({ context: { currentTerm, commitIndex } }) => {
        return { type: 'read', term: currentTerm, index: commitIndex };
      }),
      finishRead: assign({ confirmedBy: null }),
    },
  })
  .createMachine(withoutStates);

/** The new fields of a server's context. */
export interface ReadState {
  /** For a leader: the number of reads it has received. Otherwise 0. */
  readonly round: number;
  /**
   * For a leader: the servers that have confirmed the current read; `null` if there is no open
   * read.
   */
  readonly confirmedBy: readonly ProcessId[] | null;
}

/** Leader to server: am I still the leader? The reply: I know of no newer term. */
interface Confirmation<Type extends string> {
  readonly type: Type;
  /** The leader's term, and that of the server that confirms it. */
  readonly term: number;
  /** The number of the read in this term. An older reply must not confirm it. */
  readonly round: number;
}

/** The new messages. */
export type ReadMessage = Confirmation<'confirm'> | Confirmation<'confirmed'>;

/**
 * Observed: a leader has received a read request, or has answered it with the entries applied up to
 * this index.
 */
export type Reading =
  | { readonly type: 'asked'; readonly term: number }
  | { readonly type: 'read'; readonly term: number; readonly index: number };

/** The option. */
export const parameters = {
  reads: integer({
    min: 0,
    max: 3,
    says: 'how many reads a leader gets in a term',
    group: 'Reads and clients',
  }),
};

/** How many reads of a term need a confirmation. A lease begins with such a read. */
function readsMax({ reads, leases }: Given): number {
  return Math.max(reads, leases ? 1 : 0);
}

/** The changes of the chart. */
export const changesFor = (given: Given) => [
  readsMax(given) > 0 && withReads,
  readsMax(given) > 0 && forgettingReads,
];

/** The rules of the thesis that a model changes. */
export const differencesFor = (given: Given) => [
  readsMax(given) > 0 && 'a read is confirmed by its own messages, not by heartbeats',
];

/** A client can ask the leader for the applied entries. */
export const stimuliFor = (given: Given) => (readsMax(given) > 0 ? [{ type: 'readRequest' }] : []);

/** The named models. */
export const sizes = {
  reading: { candidates: 2, reads: 1 },
  'reading-deposed': { candidates: 2, entries: 2, reads: 1, prunes: true },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  reading: 'a leader answers reads',
  'reading-deposed': 'a deposed leader reads while its successor commits',
} satisfies Record<keyof typeof sizes, string>;

/** A leader can get reads forever, so the search bounds their number. */
export const isWithinBounds = (view: View) =>
  view.all('server').every(({ context }) => context.round <= readsMax(view.parameters));

const { reachable } = propertiesFor<typeof roles>();

/** A situation that reads can reach. */
export const properties = {
  canRead: reachable(
    'a leader has answered a read, and all servers have applied the entries that it saw',
    (view) =>
      view.all('server').every(({ context }) => context.commitIndex > 0) &&
      view.all('server').some(({ context }) => context.round > 0 && context.confirmedBy === null),
    { source: 'Ongaro 2014, §6.4', asked: ({ reads, entries }) => reads > 0 && entries > 0 },
  ),
};

const openReads = observer<{
  /** How many entries have been applied by any server. */
  readonly applied: number;
  /**
   * For each leader with an open read: how many entries had been applied when it received the
   * request.
   */
  readonly asked: Readonly<Record<ProcessId, number>>;
}>(
  { applied: 0, asked: {} },
  {
    applied: ({ applied }, { entries }: Received<Applied>) => {
      return { applied: Math.max(applied, entries.length) };
    },
    asked: ({ applied, asked }, { from }: Received<Reading>) => {
      return { asked: { ...asked, [from]: applied } };
    },
    read: ({ asked }, { from, index }: Received<Reading & { readonly type: 'read' }>) =>
      index >= (asked[from] ?? 0) && { asked: { ...asked, [from]: 0 } },
  },
  ['watching', 'broken'],
);

/** What reads guarantee. */
export const monitors = {
  freshReads: monitor(
    'a read sees all entries that any server had applied when it was requested',
    openReads,
    {
      harm: 'a read is stale',
      source: 'Ongaro 2014, §6.4',
      asked: ({ reads, leases }) => Number(reads) > 0 || leases === true,
    },
  ),
};

/** Bugs that make reads stale. */
export const mutations = {
  'reads-before-own-commit': {
    says: 'a leader answers reads before it has committed an entry of its own term',
    group: 'Reads and clients',
    violates: 'freshReads',
    steps: 12,
    parameters: { terms: 2, candidates: 2, reads: 1 },
    charts: { server: { guards: { mayRead: ({ context }) => context.confirmedBy === null } } },
  },
  'confirmed-before-asked': {
    says: 'a leader counts earlier replies as confirmations of a read',
    group: 'Reads and clients',
    violates: 'freshReads',
    steps: 14,
    parameters: { terms: 2, candidates: 2, entries: 2, reads: 1 },
    charts: {
      server: {
        actions: {
          startRead: assign(({ context: { round, servers, matchIndex } }) => ({
            round: round + 1,
            confirmedBy: servers.filter((id) => (matchIndex[id] ?? 0) > 0),
          })),
        },
      },
    },
  },
  'round-reused': {
    says: 'a leader uses the same number for all reads of its term',
    group: 'Reads and clients',
    violates: 'freshReads',
    steps: 18,
    parameters: { terms: 2, candidates: 2, entries: 2, reads: 1 },
    charts: { server: { actions: { startRead: assign({ round: 1, confirmedBy: [] }) } } },
  },
} as const satisfies MutationsOf<typeof roles>;
