import { extendChart } from '../../helpers/extend-chart.ts';
import { server } from '../chart.ts';
import { hasNoop, readsMax, type Given } from '../parameters.ts';
import {
  answeringClients,
  countingPreVotes,
  electingByMembers,
  forgettingReads,
  replicatingFullLog,
  withFewerReplies,
} from './full-log.ts';
import {
  allRules,
  withCheckQuorum,
  withLeaderStickiness,
  withLeases,
  withNoop,
  withTransfer,
} from './leadership.ts';
import { membersAtFirst } from './members.ts';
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

/** The guards, actions and delays that options add. */
const additions = allRules.createMachine({ context: ({ input }) => fullStartOf(input) });
const implementations: object = additions.implementations;

type Added = Required<Parameters<typeof additions.provide>[0]>;
type ParamsOf<Rule> = Rule extends (args: never, params: infer Params) => unknown ? Params : never;
type Named<Rules, Name = keyof Rules> = Name extends keyof Rules & string
  ? { type: Name; params: ParamsOf<Rules[Name]> }
  : never;

/** The chart of figure 2 with these additions, and with the fields of all options. No transition uses them yet. */
const extensible = extendChart(
  server,
  {
    input: {} as FullInput,
    context: {} as FullServer,
    events: {} as FullEvent,
    emitted: {} as FullEmitted,
    actions: {} as Named<Added['actions']>,
    guards: {} as Named<Added['guards']>,
    delays: {} as keyof Added['delays'],
  },
  (core, input) => fullStartOf(input, core),
).provide(implementations);

/** The type of a server with options. */
export type FullChart = typeof extensible;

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
