import { propertiesFor } from '#faultline';
import { chosenLog, consensus } from '../consensus/spec.ts';
import { isQuorum, membersAtFirst } from './extensions/members.ts';
import { candidateCount, canMembersChange } from './extensions/membership.ts';
import { dropsObsolete } from './extensions/obsolete.ts';
import { isLog, noop } from './extensions/state.ts';
import type { Given, View } from './parameters.ts';
import type { roles } from './spec.ts';
import { startsWith } from './state.ts';

// The properties beyond figure 3 that belong to no single extension. OO is Ongaro &
// Ousterhout 2014.

const { invariant, stepInvariant, reachable, refines } = propertiesFor<typeof roles>();

const logsIn = (view: View) => view.all('server').map(({ context }) => context.log);

const leadersIn = (view: View) => view.all('server').filter((server) => server.matches('leader'));

const haveAllApplied = (view: View) =>
  view.all('server').every(({ context }) => context.commitIndex > 0);

/**
 * The maximum length of the log. Entries that end a joint membership are not requested by clients.
 */
const slotsFor = ({ entries, joint }: Given) => Math.max(joint ? 2 * entries : entries, 1);

/**
 * The commands that any server has applied at this index, including before a crash. No-ops don't
 * count.
 */
function chosenFor(index: number, view: View): readonly string[] {
  const { applied } = view.monitor('stateMachineSafety').context;
  const logs = view
    .all('server')
    .flatMap(({ context }) =>
      context.commitIndex < index ? [] : [context.log.slice(0, context.commitIndex)],
    );
  return [...(isLog(applied) ? [applied] : []), ...logs].flatMap(
    (log) => log.filter(({ command }) => command !== noop)[index - 1]?.command ?? [],
  );
}

/** Whether a server can start an election against a working leader. */
const hasRivals = (given: Given) => candidateCount(given) > 1 && given.terms > 1 && !given.timed;

/** More guarantees, and situations that can occur. */
export const properties = {
  committedIsStored: invariant(
    'entries that a server has applied are in the logs of a majority, according to the membership at that index or a later one',
    (view) =>
      view.all('server').every(({ context }) => {
        if (context.commitIndex === 0) return true;
        const applied = context.log.slice(0, context.commitIndex);
        const having = view.all('server').filter((other) => startsWith(other.context.log, applied));
        const ids = having.map(({ id }) => id);
        // A leader counts by its latest membership, which may be uncommitted and unknown to others.
        return having.some(({ context: { log, members } }) =>
          log
            .slice(applied.length - 1)
            .some((_, more) =>
              isQuorum({ log: log.slice(0, applied.length + more), members }, ids),
            ),
        );
      }),
    { harm: 'an applied entry lacks a majority', source: 'OO §5.3', asked: ({ paper }) => !paper },
  ),

  // Without it, a leader that counts refusals and replies of old terms is correct in all small
  // sizes. Five servers drop old replies as obsolete, so a property can't read them.
  matchesAcknowledged: stepInvariant(
    'a leader raises the matchIndex of a server only to an index that this server has acknowledged in its term',
    (before, after) =>
      leadersIn(after).every(({ id, context: { matchIndex, currentTerm } }) =>
        Object.entries(matchIndex).every(([server, match]) => {
          if (match === 0) return true;
          const known = before.all('server').find((one) => one.id === id)?.context.matchIndex;
          if (match <= (known?.[server] ?? 0)) return true;
          return before
            .inFlight('appended')
            .filter(({ from, to, term }) => from === server && to === id && term === currentTerm)
            .some(({ success, index }) => success && index === match);
        }),
      ),
    {
      source: 'OO fig. 2',
      asked: (given) =>
        !given.paper && given.servers < 5 && !dropsObsolete(given) && given.entries > 0,
    },
  ),

  refinesConsensus: refines(
    'the chosen values change only as consensus allows',
    consensus,
    (view) => chosenLog(slotsFor(view.parameters), (slot) => chosenFor(slot, view)),
    {
      harm: 'a chosen value changes',
      parameters: (given) => ({ slots: slotsFor(given), values: given.servers }),
      source: 'Lamport, Consensus.tla',
      asked: ({ paper }) => !paper,
    },
  ),

  canCommit: reachable('every server has applied an entry', haveAllApplied, {
    asked: ({ entries }) => entries > 0,
  }),

  canRecover: reachable(
    'every server is up again after a crash, and a leader has committed an entry',
    (view) =>
      view.faults.crashes > 0 &&
      view.all('server').every(({ alive }) => alive) &&
      leadersIn(view).some(({ context }) => context.commitIndex > 0),
    {
      source: 'OO §5.5',
      needs: ['restart'],
      asked: ({ crashes, restarts, entries }, counted) =>
        crashes > 0 && restarts && entries > 0 && counted.crashes,
    },
  ),

  canDepose: reachable(
    "there are two leaders, and the older one doesn't know that it was deposed",
    (view) => leadersIn(view).length === 2,
    {
      source: 'OO §8',
      // A leader of two members takes part in every election, unless it has added a third.
      asked: (given) =>
        hasRivals(given) &&
        (membersAtFirst(given) > 2 || (canMembersChange(given) && !given.prevote)),
    },
  ),

  canConflict: reachable(
    'two leaders of different terms have different entries at the same index',
    (view) => new Set(logsIn(view).flatMap(([entry]) => entry?.term ?? [])).size > 1,
    {
      source: 'OO §5.3, figure 7',
      asked: (given) => hasRivals(given) && membersAtFirst(given) > 2 && given.entries > 0,
    },
  ),
};
