import { monitor, observer, type ProcessId, type Received } from '#faultline';
import { clients } from '../../multi-paxos/clients.ts';
import { logMonitors, states } from '../../consensus/log-monitors.ts';
import type { Applied } from '../state.ts';
import { areMost } from './members.ts';
import type { Doubted, Reading, Stood } from './state.ts';

/**
 * Only the newest term matters, because its servers ignore older ones. If one server rightly starts an election in a
 * term, a majority has stopped hearing from the previous leader. This holds for all candidates of that term.
 */
const doubts = observer<{
  readonly term: number;
  /** The servers that have stopped hearing from the leader of this term, before the first election in the next one. */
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
  states,
);

const reads = observer<{
  /** How many entries have been applied by any server. */
  readonly applied: number;
  /** For each leader with an open read: how many entries had been applied when it received the request. */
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
  states,
);

/** The monitors of figure 3, and those of pre-votes, reads and clients. */
export const monitors = {
  ...logMonitors,
  noDisruption: monitor(
    'no server starts an election before a majority has stopped hearing from the previous leader',
    doubts,
    {
      harm: 'a working leader is disrupted',
      source: 'Ongaro 2014, §9.6',
      asked: ({ prevote }) => prevote === true,
    },
  ),
  freshReads: monitor(
    'a read sees all entries that any server had applied when it was requested',
    reads,
    {
      harm: 'a read is stale',
      source: 'Ongaro 2014, §6.4',
      asked: ({ reads, leases }) => Number(reads) > 0 || leases === true,
    },
  ),
  linearizable: clients,
};
