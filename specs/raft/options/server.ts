import { alterChart } from '#faultline';
import type { AnyStateMachine, StateMachine } from 'xstate';
import { server } from '../chart.ts';
import { hasNoop, readsMax, type Given } from '../parameters.ts';
import {
  answeringClients,
  countingPreVotes,
  electingByMembers,
  forgettingReads,
  replicatingFullLog,
  withFewerReplies,
} from './core-changes.ts';
import {
  allRules,
  withCheckQuorum,
  withLeaderStickiness,
  withLeases,
  withNoop,
  withTransfer,
} from './leadership.ts';
import { membersAtFirst } from './membership.ts';
import {
  withEarlierRetries,
  withFsync,
  withMembershipChanges,
  withNonMembers,
  withPreVote,
  withReads,
  withSnapshots,
} from './options.ts';
import { fullStartOf } from './state.ts';
import type { FullEmitted, FullEvent, FullInput, FullServer } from './state.ts';
import { withShortTimeouts, withTimeouts } from './timing.ts';

/** The context, guards, actions and delays that options add. */
const additions = allRules.createMachine({ context: ({ input }) => fullStartOf(input) });

/** The chart of figure 2 with these additions. No transition uses them yet. */
// eslint-disable-next-line no-restricted-syntax -- `alterChart` keeps the type, and this change widens it.
const extensible = alterChart<AnyStateMachine>(server, {
  context: additions.config.context,
}).provide(additions.implementations) as FullChart;

/**
 * A Raft server, for protocols that build on Raft. It has the transitions of figure 2, and the guards and actions of all
 * options, which follow its input.
 */
export const fullServer: FullChart = [
  withFewerReplies,
  answeringClients,
  countingPreVotes,
  electingByMembers,
  forgettingReads,
  replicatingFullLog,
].reduce((chart, change) => change(chart), extensible);

const charts = new Map<string, FullChart>();

/** The chart of figure 2 with the chosen options. The same options always give the same chart. */
export function chartWith(given: Given): FullChart {
  const options = [withFewerReplies, ...logOptions(given), ...leadershipOptions(given)];
  const key = options.map(Boolean).join();
  const chart =
    charts.get(key) ??
    options.reduce((before, option) => (option === false ? before : option(before)), extensible);
  charts.set(key, chart);
  return chart;
}

function logOptions(given: Given) {
  const { changes, joint, compacts, prevote, rules } = given;
  const hasNonMembers = changes || joint || membersAtFirst(given) < given.servers;
  const hasReads = readsMax(given) > 0;
  const writesLate = given.fsyncs !== 'at-once';
  return [
    prevote && withPreVote,
    prevote && countingPreVotes,
    (changes || joint) && withMembershipChanges,
    hasNonMembers && electingByMembers,
    hasNonMembers && rules === 'current' && withNonMembers,
    prevote && rules === 'earlier' && withEarlierRetries,
    compacts && withSnapshots,
    hasReads && withReads,
    hasReads && forgettingReads,
    writesLate && withFsync,
    (hasNonMembers || compacts || writesLate) && replicatingFullLog,
    given.clients && answeringClients,
  ];
}

function leadershipOptions(given: Given) {
  const { checkQuorum, leases } = given;
  return [
    hasNoop(given) && withNoop,
    checkQuorum && withCheckQuorum,
    given.transfers && withTransfer,
    leases && withLeases,
    (checkQuorum || leases) && withLeaderStickiness,
    leases && withShortTimeouts,
    given.timed && withTimeouts,
  ];
}

/** The type of a server with options: the states of the core, with the guards, actions and delays of both. */
export type FullChart = StateMachine<
  FullServer,
  FullEvent,
  Core['children'],
  Core['actor'],
  Core['action'] | Added['action'],
  Core['guard'] | Added['guard'],
  Core['delay'] | Added['delay'],
  Core['value'],
  Core['tag'],
  FullInput,
  Core['output'],
  FullEmitted,
  Core['meta'],
  Core['schema']
>;

type Core = TypesOf<typeof server>;
type Added = TypesOf<typeof additions>;

type TypesOf<Chart> =
  Chart extends StateMachine<
    infer Context,
    infer Event,
    infer Children,
    infer Actor,
    infer Action,
    infer Guard,
    infer Delay,
    infer Value,
    infer Tag,
    infer Input,
    infer Output,
    infer Emitted,
    infer Meta,
    infer Schema
  >
    ? {
        context: Context;
        event: Event;
        children: Children;
        actor: Actor;
        action: Action;
        guard: Guard;
        delay: Delay;
        value: Value;
        tag: Tag;
        input: Input;
        output: Output;
        emitted: Emitted;
        meta: Meta;
        schema: Schema;
      }
    : never;
