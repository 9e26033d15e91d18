import { monitor, observer, propertiesFor, withEvent } from 'faultline';
import type { ProcessId, Received } from 'faultline';
import { assign, setup } from 'xstate';
import type { roles } from './model.ts';
import { startsWith, type Applied, type Elected, type Entry, type Log } from './state.ts';

// The five guarantees of figure 3. OO is Ongaro & Ousterhout 2014.

const { invariant, stepInvariant } = propertiesFor<typeof roles>();

/** Two guarantees are about the present logs. */
export const properties = {
  leaderAppendOnly: stepInvariant(
    'a leader never overwrites or deletes entries of its log',
    (before, after) => {
      const later = after.all('server');
      return before.all('server').every((server, index) => {
        const next = later[index];
        const leads = server.matches('leader') && next?.matches('leader') === true;
        return !leads || startsWith(next.context.log, server.context.log);
      });
    },
    { harm: 'a leader rewrites its log', source: 'OO fig. 3; §5.3' },
  ),

  logMatching: invariant(
    'two logs that have an entry with the same index and term are identical up to that entry',
    (view) => {
      const logs = view.all('server').map(({ context }) => context.log);
      return logs.every((log, at) => logs.slice(at + 1).every((other) => doMatch(log, other)));
    },
    { harm: 'matching logs differ', source: 'OO fig. 3; §5.3' },
  ),
};

/**
 * Three guarantees are about the whole history. Their monitors remember what the servers have
 * observed: `elected` when one wins an election, and `applied` when one applies entries.
 */
export const monitors = {
  electionSafety: monitor('at most one leader is elected in a term', oneLeaderPerTerm(), {
    harm: 'two leaders share a term',
    source: 'OO fig. 3; §5.2',
  }),

  leaderCompleteness: monitor(
    'entries that are committed in a term are in the logs of the leaders of all later terms',
    completeLeaders(),
    { harm: 'a leader lacks a committed entry', source: 'OO fig. 3; §5.4' },
  ),

  stateMachineSafety: monitor(
    'no two servers apply different entries at an index',
    oneAppliedLog(),
    {
      harm: 'servers apply different entries',
      source: 'OO fig. 3; §5.4.3',
    },
  ),
};

/** Whether two logs are identical up to the last entry that has the same index and term in both. */
function doMatch(log: Log, other: Log): boolean {
  const last = log.map(({ term }, at) => other[at]?.term === term).lastIndexOf(true);
  return startsWith(other, log.slice(0, last + 1));
}

/** Remembers the leader of each term. An observer's rule returns `false` for a violation. */
function oneLeaderPerTerm() {
  return observer<{ readonly leaders: Readonly<Record<string, ProcessId>> }>(
    { leaders: {} },
    {
      elected: ({ leaders }, { term, from }: Received<Elected>) =>
        (leaders[term] ?? from) === from && { leaders: { ...leaders, [term]: from } },
    },
    ['watching', 'broken'],
  );
}

/**
 * Remembers the longest log that any server has applied. Every other applied log must be its start.
 */
function oneAppliedLog() {
  return observer<{ readonly applied: Log }>(
    { applied: [] },
    {
      applied: ({ applied }, { entries }: Received<Applied>) =>
        entries.length > applied.length
          ? startsWith(entries, applied) && { applied: entries }
          : startsWith(applied, entries) && { applied },
    },
    ['watching', 'broken'],
  );
}

/** What `leaderCompleteness` remembers. */
interface History {
  /** The committed entries, each with the term in which it was committed. */
  readonly committed: readonly (Entry & { readonly committedIn: number })[];
  /** The log with which each leader started, by term. */
  readonly elected: Readonly<Record<string, Log>>;
}

/** Whether each leader started with all entries that were committed in earlier terms. */
function areComplete({ committed, elected }: History): boolean {
  return Object.entries(elected).every(([leaderTerm, log]) =>
    committed.every(
      ({ term, command, committedIn }, at) =>
        committedIn >= Number(leaderTerm) ||
        (log[at]?.term === term && log[at].command === command),
    ),
  );
}

/**
 * A leader of an old term can commit after a later election, so this monitor compares after both.
 */
function completeLeaders() {
  return setup({
    types: {
      context: {} as History,
      events: {} as Received<Applied | Elected>,
      tags: {} as 'violation',
    },
    guards: { areComplete: ({ context }) => areComplete(context) },
    actions: {
      recordCommitted: assign({
        committed: ({ context: { committed } }, { term, entries }: Received<Applied>) => [
          ...committed,
          // With a spread, each entry would get a hidden class of its own, which is slow to read.
          ...entries
            .slice(committed.length)
            .map((entry) => Object.assign({}, entry, { committedIn: term })),
        ],
      }),
      recordElected: assign({
        elected: ({ context }, { term, log }: Received<Elected>) => ({
          ...context.elected,
          [term]: log,
        }),
      }),
    },
  }).createMachine({
    id: 'leaders',
    context: { committed: [], elected: {} },
    initial: 'watching',
    states: {
      watching: {
        on: {
          applied: { target: 'comparing', actions: withEvent('recordCommitted') },
          elected: { target: 'comparing', actions: withEvent('recordElected') },
        },
      },
      comparing: { always: [{ guard: 'areComplete', target: 'watching' }, { target: 'broken' }] },
      broken: { tags: 'violation' },
    },
  });
}
