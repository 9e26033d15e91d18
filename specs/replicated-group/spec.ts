import { defineProtocol, integer, processIds, role } from '#faultline';
import type { ValuesOf } from '#faultline';
import { assign, setup } from 'xstate';
import { isAllowed } from '../helpers/possible-faults.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';
import { logsOf, startsWith, type Log } from './logs.ts';

/**
 * A group that replicates a log. Entries are never removed, and the leader always has the whole
 * log.
 *
 * A lost leader may leave entries of which it is unknown whether they are replicated. The next
 * leader starts with or without them.
 *
 * Source: Ongaro & Ousterhout 2014, figure 3 (leader completeness and state machine safety), as a
 * chart.
 */
const group = setup({
  types: {
    context: {} as {
      /** The entries that a majority has stored. They are guaranteed to stay. */
      readonly log: Log;
      /**
       * The log of the leader, including entries that are only proposed. Empty if there is no
       * leader.
       */
      readonly known: Log;
    },
    events: {} as
      | { type: 'elect'; readonly known: Log }
      | { type: 'lose' }
      | { type: 'propose'; readonly known: Log }
      | { type: 'replicate'; readonly log: Log },
  },
  guards: {
    isComplete: ({ context }, known: Log) => startsWith(known, context.log),
    hasOneMore: ({ context: { known } }, next: Log) =>
      next.length === known.length + 1 && startsWith(next, known),
    isLonger: ({ context }, log: Log) =>
      log.length > context.log.length && startsWith(log, context.log),
    // The leader has the whole log, so its own log is the same or longer.
    isProposed: ({ context }, log: Log) =>
      log.length > context.log.length && startsWith(context.known, log),
  },
  actions: {
    storeLeaderLog: assign({ known: (_, known: Log) => known }),
    clearLeaderLog: assign({ known: [] }),
    storeLog: assign({ log: (_, log: Log) => log }),
  },
}).createMachine({
  id: 'group',
  context: { log: [], known: [] },
  initial: 'leaderless',
  on: {
    elect: {
      guard: { type: 'isComplete', params: ({ event }) => event.known },
      target: '.led',
      actions: { type: 'storeLeaderLog', params: ({ event }) => event.known },
    },
  },
  states: {
    leaderless: {
      on: {
        replicate: {
          guard: { type: 'isLonger', params: ({ event }) => event.log },
          actions: { type: 'storeLog', params: ({ event }) => event.log },
        },
      },
    },
    led: {
      on: {
        lose: { target: 'leaderless', actions: 'clearLeaderLog' },
        propose: {
          guard: { type: 'hasOneMore', params: ({ event }) => event.known },
          actions: { type: 'storeLeaderLog', params: ({ event }) => event.known },
        },
        replicate: {
          guard: { type: 'isProposed', params: ({ event }) => event.log },
          actions: { type: 'storeLog', params: ({ event }) => event.log },
        },
      },
    },
  },
});

/** The size of the model. */
const parameters = {
  entries: integer({ min: 1, max: 3, says: 'the maximum length of the log' }),
  values: integer({
    min: 1,
    max: 4,
    default: 2,
    says: 'how many different values an entry can have',
  }),
};

/**
 * One process stands for the whole group. All its events are stimuli, because no process causes
 * them here.
 */
export const roles = ({ entries, values }: ValuesOf<typeof parameters>) => {
  const logs = logsOf(entries, processIds('v', values));
  const [, ...longer] = logs;
  return {
    group: role(group, {
      stimuli: [
        'lose',
        ...logs.map((known) => ({ type: 'elect' as const, known })),
        ...longer.map((known) => ({ type: 'propose' as const, known })),
        ...longer.map((log) => ({ type: 'replicate' as const, log })),
      ],
    }),
  };
};

/**
 * A replicated group as a single process: its log is never lost, but its leader can be.
 *
 * Left out: the processes of the group, messages and terms. It is not guaranteed that a new leader
 * is elected.
 */
export const replicatedGroup = defineProtocol({
  id: 'replicated-group',
  title: 'Replicated group',
  about:
    'A group of servers that replicate a log is safer than a single server: its leader can be lost, but its log never is. This spec models the whole group as one process, without servers, messages or terms. That is what clients of a consensus protocol see. As long as a majority of the servers is up, the group elects a new leader, which has the whole log. Other specs use the group as a component. A replication protocol is correct if each of its steps is a step of this spec, or changes nothing here.',
  source: 'Ongaro & Ousterhout 2014, figure 3',
  parameters,
  sizes: {
    tiny: { entries: 1, values: 2 },
    small: { entries: 2, values: 2 },
    medium: { entries: 3, values: 2 },
    large: { entries: 3, values: 3 },
  },
  roles,
  faults: { crash: { roles: [], max: 0 } },
  faultNote: (_, { faults }) =>
    isAllowed(faults.crash)
      ? 'One process stands for the whole group, and its event "lose" is the crash of a leader.'
      : undefined,
  // The properties of a replicated group.
  properties: ({ invariant, stepInvariant, reachable }) => ({
    leaderCompleteness: invariant(
      "the leader has all entries of the group's log",
      (view) => {
        const group = view.process('group');
        return !group.matches('led') || startsWith(group.context.known, group.context.log);
      },
      { harm: 'the leader lacks an entry', source: 'Ongaro & Ousterhout 2014, fig. 3; §5.4' },
    ),

    stability: stepInvariant(
      'entries are never removed from the log',
      (before, after) =>
        startsWith(after.process('group').context.log, before.process('group').context.log),
      { harm: 'an entry is lost', source: 'Ongaro & Ousterhout 2014, fig. 3; §5.4.3' },
    ),

    canReplicate: reachable(
      'a leader has a log of the maximum length',
      (view) =>
        view.process('group').matches('led') &&
        view.process('group').context.log.length === view.parameters.entries,
    ),

    canPropose: reachable(
      'a leader has proposed an entry that is not in the log',
      (view) =>
        view.process('group').context.known.length > view.process('group').context.log.length,
    ),

    canReplicateUnknown: reachable(
      'the log has an entry, and the group has no leader',
      (view) =>
        view.process('group').matches('leaderless') && view.process('group').context.log.length > 0,
    ),
  }),
  promises: [{ properties: ['leaderCompleteness', 'stability'] }],
  mutations,
  looks,
  sentences,
});
