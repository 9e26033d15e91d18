import { alterChart, boolean, broadcast, integer, propertiesFor } from '#faultline';
import type { MutationsOf, ProcessId } from '#faultline';
import { and, assertEvent, assign, not } from 'xstate';
import { actionsOf, insertAction, transitionsIn } from '../../helpers/transitions.ts';
import { asCandidate } from '../election.ts';
import { committingUpTo } from '../mutations.ts';
import type { Given, Sizes } from '../parameters.ts';
import type { roles } from '../spec.ts';
import { startsWith } from '../state.ts';
import { fullCommittable } from './full-log.ts';
import { areMost, changedBy, isOutside, isQuorum, isSettled, latestChange } from './members.ts';
import { membersAtFirst, membersOf, membershipsOf, peersOf } from './members.ts';
import { hasNoop } from './noop.ts';
import type { FullChart } from './server.ts';
import { fullTypes, hasCommittedOwn, logWithNoop, withoutStates } from './state.ts';
import type { FullLog, FullServer } from './state.ts';

/**
 * A leader that changes the members of the cluster: one at a time, or any number of them by joint
 * consensus.
 *
 * Source: Ongaro & Ousterhout 2014, §6; Ongaro 2014, §4.1 to §4.3.
 */
function withMembershipChanges(chart: FullChart): FullChart {
  const always = transitionsIn(chart.config.states?.leader?.always);
  const commit = always.find(({ guard }) => guard === 'canCommit');
  return alterChart(chart, {
    states: {
      leader: {
        on: {
          changeMember: { guard: 'mayChange', actions: ['appendChange', 'replicate'] },
          changeMembers: { guard: 'mayReplace', actions: ['appendChange', 'replicate'] },
        },
        always: [
          // A leader that is removed leads until the change is committed.
          { guard: 'isRemoved', target: 'follower', actions: actionsOf(commit) },
          ...always,
          // Once the joint membership is committed, the new one follows.
          { guard: 'isJointCommitted', actions: ['completeChange', 'replicate'] },
        ],
      },
    },
  });
}

/** A candidate that asks only the members of the cluster, and needs a majority of them. */
export function electingByMembers(chart: FullChart): FullChart {
  return chart.provide({
    guards: { isElected: ({ context }) => isQuorum(context, context.votesGranted) },
    actions: {
      requestVotes: broadcast(
        ({ context }) => peersOf(context),
        ({ context }) => ({ type: 'requestVote', ...asCandidate(context) }),
      ),
    },
  });
}

/**
 * A server that starts no election while it knows that it isn't a member. Until its removal is
 * committed, the cluster may need it as a leader. It then appends a no-op, so that it commits the
 * removal and steps down without a client's command. It always grants votes and pre-votes, because
 * it may have been added without knowing.
 *
 * Source: Ongaro 2014, §4.2.2.
 */
function withNonMembers(chart: FullChart): FullChart {
  const { follower, preCandidate, candidate } = chart.config.states ?? {};
  const wait = { guard: 'isOutside', target: 'follower', reenter: true };
  const actions = insertAction(candidate?.always, 'appendNoopIfRemoved', 'replicate');
  const leaving = alterChart(chart, { states: { candidate: { always: { actions } } } });
  return alterChart(leaving, {
    states: preCandidate
      ? { preCandidate: { always: { guard: and(['isElected', not('isOutside')]) } } }
      : { follower: { after: { electionTimeout: [wait, follower?.after?.electionTimeout] } } },
  });
}

/** The new guards and actions. */
export const rules = fullTypes
  .extend({
    guards: {
      // At least one member is left, and the current membership is committed.
      mayChange: ({ context, event }) => {
        assertEvent(event, 'changeMember');
        const isOneLeft = changedBy(context, event.server).length > 0;
        return isOneLeft && isSettled(context) && hasCommittedOwn(context);
      },
      mayReplace: ({ context, event }) => {
        assertEvent(event, 'changeMembers');
        const members = membersOf(context);
        const isSame =
          event.members.length === members.length &&
          event.members.every((id) => members.includes(id));
        return isSettled(context) && !isSame;
      },
      isJointCommitted: ({ context }) =>
        latestChange(context) <= context.commitIndex && membershipsOf(context).length > 1,
      isOutside: ({ context }) => isOutside(context),
      isRemoved: ({ context }) => {
        const latest = latestChange(context);
        const isCommitted = latest > context.commitIndex && latest <= fullCommittable(context);
        return isCommitted && !membersOf(context).includes(context.id);
      },
    },
    actions: {
      // The entry that starts a membership change has the new membership, or the joint one.
      appendChange: assign({
        log: ({ context, event }) => {
          assertEvent(event, ['changeMember', 'changeMembers']);
          const { command } = event;
          const change =
            event.type === 'changeMember'
              ? { members: changedBy(context, event.server) }
              : { members: event.members, former: membersOf(context) };
          return [...context.log, { term: context.currentTerm, command, ...change }];
        },
      }),
      // An earlier leader may have started the joint membership.
      completeChange: assign({
        log: ({ context: { currentTerm, log } }) => {
          const { command = '', members = [] } = log.findLast((entry) => entry.former) ?? {};
          return [...log, { term: currentTerm, command, members }];
        },
      }),
      appendNoopIfRemoved: assign(({ context }) =>
        membersOf(context).includes(context.id) ? {} : { log: logWithNoop(context) },
      ),
    },
  })
  .createMachine(withoutStates);

/** What an administrator can ask of the leader. */
export type MembershipRequest =
  /** Add a server, or remove it if it is a member. */
  | { readonly type: 'changeMember'; readonly server: ProcessId; readonly command: string }
  /** Replace any number of members at once. */
  | {
      readonly type: 'changeMembers';
      readonly members: readonly ProcessId[];
      readonly command: string;
    };

/** The options. */
export const parameters = {
  members: integer({
    min: 0,
    max: 5,
    says: 'how many servers are members at first; 0 means all',
    group: 'Membership changes',
  }),
  changes: boolean({
    says: 'whether servers are added and removed, one at a time',
    group: 'Membership changes',
  }),
  joint: boolean({
    says: 'whether any number of members can be replaced at once, by joint consensus',
    group: 'Membership changes',
  }),
};

/** Whether a server can be outside the cluster. */
export const hasNonMembers = (given: Given) =>
  given.changes || given.joint || membersAtFirst(given) < given.servers;

/** The changes of the chart. */
export const changesFor = (given: Given) => [
  (given.changes || given.joint) && withMembershipChanges,
  hasNonMembers(given) && electingByMembers,
  hasNonMembers(given) && given.rules === 'current' && withNonMembers,
];

/** The rules of the thesis that a model leaves out. */
export const differencesFor = (given: Given) => [
  (given.changes || given.joint) && 'a new member counts before it has caught up',
  hasNonMembers(given) && given.rules === 'earlier' && 'non-members start elections',
];

/** The requests that a server can get, with the command of its client. */
export function stimuliFor(
  { changes, joint }: Given,
  servers: readonly ProcessId[],
  command: string,
): readonly MembershipRequest[] {
  const changing = changes ? servers : [];
  const memberships = joint ? membershipsAmong(servers) : [];
  return [
    ...changing.map((server) => ({ type: 'changeMember' as const, server, command })),
    ...memberships.map((members) => ({ type: 'changeMembers' as const, members, command })),
  ];
}

/** All possible memberships, each in the order of the servers. */
function membershipsAmong(servers: readonly ProcessId[]): readonly (readonly ProcessId[])[] {
  return servers.flatMap((id, index) => [
    [id],
    ...membershipsAmong(servers.slice(index + 1)).map((others) => [id, ...others]),
  ]);
}

/** The named models. */
export const sizes = {
  changing: { members: 2, candidates: 3, entries: 2, changes: true },
  joint: { candidates: 2, joint: true },
  four: { servers: 4, candidates: 2, terms: 3, changes: true, prunes: true },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  changing: 'servers join and leave, one at a time',
  joint: 'joint consensus replaces several members at once',
  four: 'four servers, whose leaders must commit an entry before a change',
} satisfies Record<keyof typeof sizes, string>;

const doMembersChange = ({ changes, joint, entries }: Given) => (changes || joint) && entries > 0;

/** Before a leader changes a single member, it has to commit another entry. */
export const canMembersChange = (given: Given) =>
  doMembersChange(given) && (given.joint || hasNoop(given) || given.entries > 1);

/**
 * How many servers can start an election. One that isn't a member at first has to be added before.
 */
export function candidateCount(given: Given): number {
  const mayAll = canMembersChange(given) || given.rules === 'earlier';
  return Math.min(given.candidates, mayAll ? given.servers : membersAtFirst(given));
}

const { invariant, reachable } = propertiesFor<typeof roles>();

/**
 * What membership changes guarantee, and situations that they can reach. OO is Ongaro &
 * Ousterhout 2014.
 */
export const properties = {
  leadersBelong: invariant(
    "no server leads while it knows that the committed membership doesn't include it",
    (view) =>
      view
        .all('server')
        .filter((server) => server.matches('leader'))
        .every(({ context }) => !isOutside(context)),
    {
      harm: 'a removed server still leads',
      source: 'OO §6; Ongaro 2014, §4.2.2',
      asked: doMembersChange,
    },
  ),

  membersAgree: invariant(
    'the membership in a snapshot is the one that every log with these entries has at that index',
    (view) =>
      view.all('server').every(({ context: { log, members, snapshotIndex } }) => {
        const snapshot = log.slice(0, snapshotIndex);
        const membersIn = (entries: FullLog) =>
          membershipsOf({ log: entries.slice(0, snapshotIndex), members }).join(' and ');
        return view
          .all('server')
          .every(
            ({ context: { log: other } }) =>
              !startsWith(other, snapshot) || membersIn(other) === membersIn(snapshot),
          );
      }),
    {
      harm: 'a snapshot has the wrong members',
      source: 'OO §7',
      asked: (given) => doMembersChange(given) && given.compacts && given.amnesias === 0,
    },
  ),

  canChange: reachable(
    'every member has applied a membership change, and the new membership is not joint',
    (view) =>
      view.all('server').some(({ context: { log, commitIndex } }) => {
        const { members = [], former } =
          log.slice(0, commitIndex).findLast((entry) => entry.members) ?? {};
        const applied = view
          .all('server')
          .filter(({ context }) => startsWith(context.log.slice(0, context.commitIndex), log));
        return (
          former === undefined &&
          members.length > 0 &&
          members.every((member) => applied.some(({ id }) => id === member))
        );
      }),
    { source: 'Ongaro 2014, §4.1 and §4.3', asked: canMembersChange },
  ),

  canOverlap: reachable(
    'a server has applied a joint membership',
    (view) =>
      view.all('server').some(({ context: { log, members, commitIndex } }) => {
        return membershipsOf({ log: log.slice(0, commitIndex), members }).length > 1;
      }),
    { source: 'OO §6', asked: ({ joint, entries }) => joint && entries > 0 },
  ),

  canElectJointly: reachable(
    'a leader is elected by majorities of both memberships',
    (view) =>
      view
        .all('server')
        .filter((server) => server.matches('leader'))
        .some(({ context: { log, currentTerm } }) => {
          const latest = log.findLast((entry) => entry.members !== undefined);
          return latest?.former !== undefined && latest.term < currentTerm;
        }),
    { source: 'OO §6', asked: ({ joint, entries, timed }) => joint && entries > 0 && !timed },
  ),
};

/** Bugs in membership changes. With most of them, two quorums can be disjoint. */
export const mutations = {
  'single-server-2015': {
    says: 'a leader changes the membership before it has committed an entry of its own term',
    group: 'Membership changes',
    violates: 'leaderCompleteness',
    steps: 18,
    parameters: { servers: 4, candidates: 2, terms: 3, changes: true },
    charts: {
      server: {
        guards: {
          mayChange: ({ context, event }) => {
            assertEvent(event, 'changeMember');
            return changedBy(context, event.server).length > 0 && isSettled(context);
          },
        },
      },
    },
  },
  'no-joint-membership': {
    says: 'a leader switches to a new membership directly, without a joint one, even if it replaces several servers',
    group: 'Membership changes',
    violates: 'leaderCompleteness',
    steps: 7,
    parameters: { candidates: 2, joint: true },
    charts: {
      server: {
        actions: {
          appendChange: assign({
            log: ({ context: { currentTerm, log }, event }) => {
              assertEvent(event, 'changeMembers');
              const { command, members } = event;
              return [...log, { term: currentTerm, command, members }];
            },
          }),
        },
      },
    },
  },
  'joint-commit-by-new': {
    says: 'a leader commits a joint membership with a majority of only the new members',
    group: 'Membership changes',
    violates: 'leaderCompleteness',
    steps: 7,
    parameters: { candidates: 2, joint: true },
    charts: { server: committingUpTo((context) => fullCommittable(byNewOnly(context))) },
  },
  'joint-vote-by-former': {
    says: 'a candidate with a joint membership is elected by a majority of only the old members',
    group: 'Membership changes',
    violates: 'leaderCompleteness',
    steps: 9,
    parameters: { candidates: 2, joint: true },
    charts: {
      server: {
        guards: {
          isElected: ({ context }) => {
            const [former = []] = membershipsOf(context);
            return areMost(former, context.votesGranted);
          },
        },
      },
    },
  },
  'leads-though-taken-out': {
    says: 'a leader continues to lead after it was removed',
    group: 'Membership changes',
    violates: 'leadersBelong',
    steps: 6,
    parameters: { servers: 2, members: 1, terms: 1, candidates: 1, joint: true },
    charts: { server: { guards: { isRemoved: () => false } } },
  },
  'removed-server-stands': {
    says: 'a server starts an election although it knows that its removal is committed',
    group: 'Membership changes',
    violates: 'leadersBelong',
    steps: 11,
    parameters: { servers: 2, candidates: 1, joint: true },
    charts: { server: { guards: { isOutside: () => false } } },
  },
} as const satisfies MutationsOf<typeof roles>;

/** A leader that ignores the old members of a joint membership. */
function byNewOnly(context: FullServer): FullServer {
  const log = context.log.map(({ term, command, members }) => ({
    term,
    command,
    ...(members && { members }),
  }));
  return { ...context, log };
}
