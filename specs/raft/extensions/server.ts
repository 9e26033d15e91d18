import { extendChart } from '../../helpers/extend-chart.ts';
import { server } from '../chart.ts';
import type { Given } from '../parameters.ts';
import * as checkQuorum from './check-quorum.ts';
import * as clients from './clients.ts';
import * as fewerReplies from './fewer-replies.ts';
import * as fsync from './fsync.ts';
import * as fullLog from './full-log.ts';
import * as leases from './leases.ts';
import * as membership from './membership.ts';
import * as noop from './noop.ts';
import * as preVote from './pre-vote.ts';
import * as reads from './reads.ts';
import * as snapshots from './snapshots.ts';
import { fullStartOf } from './state.ts';
import type { FullEmitted, FullEvent, FullInput, FullServer } from './state.ts';
import * as stickiness from './stickiness.ts';
import * as timing from './timing.ts';
import * as transfer from './transfer.ts';

/**
 * The chart of figure 2 with the chosen extensions. The same choice always gives the same chart.
 */
export function chartWith(given: Given): FullChart {
  // An extension builds on the transitions of those above it.
  const changes = [
    ...fewerReplies.changes.map((change) => !given.paper && change),
    ...clients.changesFor(given),
    ...preVote.changesFor(given),
    ...membership.changesFor(given),
    ...snapshots.changesFor(given),
    ...reads.changesFor(given),
    ...fsync.changesFor(given),
    (membership.hasNonMembers(given) || given.compacts || fsync.writesLate(given)) &&
      fullLog.replicatingFullLog,
    ...noop.changesFor(given),
    ...checkQuorum.changesFor(given),
    ...transfer.changesFor(given),
    ...leases.changesFor(given),
    ...stickiness.changesFor(given),
    ...timing.changesFor(given),
  ];
  const key = changes.map(Boolean).join();
  const chart =
    charts.get(key) ??
    changes.reduce((before, change) => (change === false ? before : change(before)), extensible);
  charts.set(key, chart);
  return chart;
}

const charts = new Map<string, FullChart>();

/** The guards, actions and delays that extensions add. */
const additions = [
  clients.rules,
  preVote.rules,
  membership.rules,
  snapshots.rules,
  reads.rules,
  fsync.rules,
  noop.rules,
  checkQuorum.rules,
  transfer.rules,
  leases.rules,
  stickiness.rules,
] as const;

/**
 * The chart of figure 2 with these additions, and with the fields of all extensions. No transition
 * uses them yet.
 */
const extensible = additions.reduce(
  (chart, { implementations }: { readonly implementations: object }) =>
    chart.provide(implementations),
  extendChart(
    server,
    {
      input: {} as FullInput,
      context: {} as FullServer,
      events: {} as FullEvent,
      emitted: {} as FullEmitted,
      actions: {} as Named<Added['actions']>,
      guards: {} as Named<Added['guards']>,
      delays: {} as 'electionMin' | 'lease',
    },
    (core, input) => fullStartOf(input, core),
  ),
);

type Added = Required<Parameters<(typeof additions)[number]['provide']>[0]>;
type ParamsOf<Rule> = Rule extends (args: never, params: infer Params) => unknown ? Params : never;
type Named<Rules> = Rules extends unknown
  ? { [Name in keyof Rules & string]: { type: Name; params: ParamsOf<Rules[Name]> } }[keyof Rules &
      string]
  : never;

/** The type of a server with extensions. */
export type FullChart = typeof extensible;

/**
 * A Raft server, for protocols that build on Raft. It has the transitions of figure 2, and the
 * guards and actions of all extensions, which follow its input.
 */
export const fullServer: FullChart = [
  ...fewerReplies.changes,
  clients.withClients,
  preVote.countingPreVotes,
  membership.electingByMembers,
  reads.forgettingReads,
  fullLog.replicatingFullLog,
].reduce((chart, change) => change(chart), extensible);
