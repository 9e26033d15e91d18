import { monitor, observer, withEvent, type ProcessId, type Received } from '#faultline';
import { shape } from '#faultline/internal';
import { assign, setup } from 'xstate';
import { fieldChecker, isSameValue } from '../helpers/observations.ts';
import type { Applied, Elected } from '../raft/state.ts';

/** The names of the states of these monitors. */
export const states = ['watching', 'broken'] as const;

const entryList = shape.where('a list of entries, from the start of the log', Array.isArray);
const checkTerm = fieldChecker({ term: shape.whole(0) });
const checkLog = fieldChecker({ log: entryList });
const checkEntries = fieldChecker({ entries: entryList });

/** An entry as in the paper. The entries of an implementation can be any other data, too. */
interface CommandEntry {
  readonly term?: unknown;
  readonly command: unknown;
}

/** A committed entry, and the term in which it was committed. */
type Committed = (CommandEntry | { readonly entry: unknown }) & { readonly committedIn: number };

function hasCommand(entry: unknown): entry is CommandEntry {
  return (
    typeof entry === 'object' && entry !== null && 'command' in entry && entry.command !== undefined
  );
}

function isSameEntry(one: unknown, other: unknown): boolean {
  if (!hasCommand(one) || !hasCommand(other)) return isSameValue(one, other);
  return isSameValue(one.term, other.term) && isSameValue(one.command, other.command);
}

const elections = observer<{ readonly leaders: Readonly<Record<string, ProcessId>> }>(
  { leaders: {} },
  {
    elected: ({ leaders }, observation: Received<Elected<unknown>>) => {
      checkTerm(observation);
      const { term, from } = observation;
      return (leaders[term] ?? from) === from && { leaders: { ...leaders, [term]: from } };
    },
  },
  states,
);

const leaders = setup({
  types: {
    context: {} as {
      readonly committed: readonly Committed[];
      /** The log with which each leader started, by term. */
      readonly elected: Readonly<Record<string, readonly unknown[]>>;
    },
    events: {} as Received<Applied<unknown> | Elected<unknown>>,
    tags: {} as 'violation',
  },
  guards: {
    areComplete: ({ context: { committed, elected } }) =>
      Object.entries(elected).every(([term, log]) =>
        committed.every(
          (known, at) =>
            known.committedIn >= Number(term) ||
            isSameEntry(log[at], hasCommand(known) ? known : known.entry),
        ),
      ),
  },
  actions: {
    recordCommitted: assign({
      committed: ({ context: { committed } }, observation: Received<Applied<unknown>>) => {
        checkTerm(observation);
        checkEntries(observation);
        const { term, entries } = observation;
        const fresh = entries
          .slice(committed.length)
          .map((entry) => (hasCommand(entry) ? entry : { entry }));
        // With a spread, each entry would get a hidden class of its own, which is slow to read.
        return [
          ...committed,
          ...fresh.map((entry) => Object.assign({}, entry, { committedIn: term })),
        ];
      },
    }),
    recordElected: assign({
      elected: ({ context }, observation: Received<Elected<unknown>>) => {
        checkTerm(observation);
        checkLog(observation);
        return { ...context.elected, [observation.term]: observation.log };
      },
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

const stateMachines = observer<{ readonly applied: readonly unknown[] }>(
  { applied: [] },
  {
    applied: ({ applied }, observation: Received<Applied<unknown>>) => {
      checkEntries(observation);
      const { entries } = observation;
      const agrees = applied.every(
        (entry, at) => at >= entries.length || isSameEntry(entry, entries[at]),
      );
      return agrees && { applied: entries.length > applied.length ? entries : applied };
    },
  },
  states,
);

/**
 * Properties of the whole history, for any protocol that replicates a log with a leader. Its
 * servers observe:
 *
 * - `{ type: 'elected', term, log }`, when they win an election.
 * - `{ type: 'applied', term, entries }`, with their current term and all applied entries, from the
 *   start of the log.
 *
 * Entries are compared as data: by `term` and `command` if they have a `command`, and otherwise as
 * a whole. It is an error if a field that a monitor needs is missing or invalid.
 *
 * OO is Ongaro & Ousterhout 2014.
 */
export const logMonitors = {
  electionSafety: monitor('at most one leader is elected in a term', elections, {
    harm: 'two leaders share a term',
    source: 'OO fig. 3; §5.2',
  }),
  leaderCompleteness: monitor(
    'entries that are committed in a term are in the logs of the leaders of all later terms',
    leaders,
    { harm: 'a leader lacks a committed entry', source: 'OO fig. 3; §5.4' },
  ),
  stateMachineSafety: monitor('no two servers apply different entries at an index', stateMachines, {
    harm: 'servers apply different entries',
    source: 'OO fig. 3; §5.4.3',
  }),
};
