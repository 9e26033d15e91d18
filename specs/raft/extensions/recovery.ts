import { propertiesFor, weak, type ViewOf } from '#faultline';
import { hasNoop } from '../parameters.ts';
import type { roles } from '../spec.ts';
import { isQuorum, membersAtFirst, membersOf } from './members.ts';
import type { FullServer } from './state.ts';

type View = ViewOf<typeof roles>;

const { alwaysEventually, eventuallyAlways, reachable } = propertiesFor<typeof roles>();

const leadersIn = (view: View) =>
  view.all('server').flatMap((server) => (server.matches('leader') ? [server.context] : []));

/** The members that are up and can exchange messages with this server. */
function connectedTo(view: View, server: FullServer): readonly FullServer[] {
  const typed = (id: string) => `server${server.servers.indexOf(id) + 1}` as const;
  const reaches = (from: string, to: string) => view.reaches(typed(from), typed(to));
  return view
    .all('server')
    .filter(({ id, alive, paused }) => alive && !paused && membersOf(server).includes(id))
    .filter(({ id }) => reaches(id, server.id) && reaches(server.id, id))
    .map(({ context }) => context);
}

function reachesMajority(view: View, server: FullServer): boolean {
  return isQuorum(
    server,
    connectedTo(view, server).map(({ id }) => id),
  );
}

/** Whether the connected majority follows this leader, and has applied all that the leader can commit. */
function isServing(view: View, leader: FullServer): boolean {
  const { log, commitIndex, currentTerm } = leader;
  // Without a no-op, entries of older terms wait for the next command.
  const mayWait = !hasNoop(view.parameters) && log.at(-1)?.term !== currentTerm;
  const due = mayWait ? commitIndex : log.length;
  return (
    reachesMajority(view, leader) &&
    connectedTo(view, leader).every(
      (one) => one.currentTerm === currentTerm && one.commitIndex >= due,
    )
  );
}

/** Time passes, paused servers resume, and writes reach the disk. No server has to restart, and no partition has to heal. */
const fairness = [
  weak('deliver'),
  weak('timeout'),
  weak('tick'),
  weak('resume'),
  weak({ kind: 'stimulus', event: 'fsync' }),
];

/**
 * The progress of a cluster with the timeouts of `timing.ts`.
 *
 * OO is Ongaro & Ousterhout 2014.
 */
export const recovery = {
  recovers: eventuallyAlways(
    'if a majority is up and connected, it eventually keeps one leader and applies the entries of that leader',
    (view) =>
      leadersIn(view).some((leader) => isServing(view, leader)) ||
      !view.all('server').some(({ context }) => reachesMajority(view, context)),
    {
      harm: 'the cluster never recovers',
      source: 'OO §5.2 and §5.6',
      fairness,
      // While members change, servers disagree on what a majority is. Endless losses or transfers can depose every leader.
      asked: (given) =>
        given.timed &&
        !given.once &&
        !given.changes &&
        !given.joint &&
        !given.transfers &&
        given.amnesias === 0,
    },
  ),

  stepsDown: alwaysEventually(
    "a leader that can't reach a majority eventually steps down",
    (view) => leadersIn(view).every((leader) => reachesMajority(view, leader)),
    {
      harm: 'a useless leader stays',
      source: 'Ongaro 2014, §6.2',
      fairness,
      asked: (given) => given.timed && given.checkQuorum,
    },
  ),

  transferEnds: alwaysEventually(
    'the latest leader eventually completes a transfer, or gives it up',
    (view) =>
      !leadersIn(view).sort((one, other) => other.currentTerm - one.currentTerm)[0]?.transfer,
    {
      harm: 'a leader refuses commands forever',
      source: 'Ongaro 2014, §3.10',
      fairness,
      asked: (given) => given.timed && given.transfers,
    },
  ),

  canFailOver: reachable(
    'a server is down, and a new leader has committed an entry of an earlier leader',
    (view) =>
      view.all('server').some(({ alive }) => !alive) &&
      leadersIn(view).some(({ log, commitIndex, currentTerm }) =>
        log.slice(0, commitIndex).some(({ term }) => term < currentTerm),
      ),
    {
      source: 'OO §5.4.2',
      needs: ['crash'],
      asked: (given) =>
        given.timed &&
        hasNoop(given) &&
        given.crashes > 0 &&
        membersAtFirst(given) > 2 &&
        given.terms > 1,
    },
  ),
};
