import { boolean, integer, propertiesFor, weak } from '#faultline';
import type { Faults, MutationsOf, Time } from '#faultline';
import type { Given, Sizes, View } from '../parameters.ts';
import type { roles } from '../spec.ts';
import { isQuorum, membersAtFirst, membersOf } from './members.ts';
import { hasNoop } from './noop.ts';
import type { FullChart } from './server.ts';
import type { FullServer } from './state.ts';

/**
 * A server with the timeouts that progress needs. A heartbeat and its reply take less than the
 * minimum election timeout.
 *
 * Real servers draw their election timeouts at random, so that they eventually differ. Here,
 * followers can have equal timeouts, so that an election can begin with a split vote. The timeouts
 * of candidates differ by more than a message takes, and are longer than those of all followers.
 *
 * Source: Ongaro & Ousterhout 2014, §5.2 and §5.6.
 */
function withTimeouts(chart: FullChart): FullChart {
  const electionMin = 400;
  const gap = 200;
  return chart.provide({
    delays: {
      heartbeat: 200,
      retry: 500,
      lease: 300,
      electionMin,
      electionTimeout: ({ context: { id, servers, votesGranted, isPatient } }) => {
        const isCandidate = votesGranted.length > 0;
        if (isCandidate) return electionMin + gap * (servers.indexOf(id) + 2);
        return isPatient ? electionMin + gap : electionMin;
      },
    },
  });
}

/** The options. */
export const parameters = {
  timed: boolean({
    says: 'whether timers fire when they are due, and messages arrive in time',
    group: 'Timing',
  }),
  latency: integer({
    min: 0,
    max: 1,
    says: 'with timed: how many ticks a message may take',
    group: 'Timing',
  }),
  isolations: integer({
    min: 0,
    max: 2,
    says: 'how often a server is cut off from the others',
    group: 'Timing',
  }),
};

/** The changes of the chart. */
export const changesFor = ({ timed }: Given) => [timed && withTimeouts];

/** The rules of the paper that a model changes. */
export const differencesFor = ({ timed }: Given) => [
  timed && 'election timeouts have fixed lengths, not random ones',
];

/** Only the first `candidates` servers have the shortest election timeout. */
export const inputFor = ({ timed, candidates }: Given, index: number) =>
  timed && { isPatient: index >= candidates };

/**
 * What a model assumes about time. Progress needs timely messages. A lease needs only clocks that
 * run at the same rate.
 */
export function timeFor({ timed, leases, latency }: Given): Time {
  if (timed) return { timeouts: 'timed', tick: 100, delayMax: latency };
  return leases ? { timeouts: 'timed', tick: 100 } : { timeouts: 'nondeterministic' };
}

/** A server can be cut off from the others. */
export const faultsFor = ({ isolations }: Given): Faults =>
  isolations > 0
    ? { partition: { max: isolations, shapes: ['isolated'], messages: 'dropped' } }
    : {};

/** The named models. */
export const sizes = {
  recovering: {
    terms: 6,
    entries: 0,
    noop: true,
    timed: true,
    latency: 1,
    crashes: 1,
    restarts: false,
  },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  recovering: 'votes split, any server crashes, and a new leader commits',
} satisfies Record<keyof typeof sizes, string>;

/** The contexts of the leaders. */
export const leadersIn = (view: View) =>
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

/** Whether a server is connected to a majority that is up. */
export function reachesMajority(view: View, server: FullServer): boolean {
  return isQuorum(
    server,
    connectedTo(view, server).map(({ id }) => id),
  );
}

/**
 * Whether the connected majority follows this leader, and has applied all that the leader can
 * commit.
 */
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

/**
 * Time passes, paused servers resume, and writes reach the disk. No server has to restart, and no
 * partition has to heal.
 */
export const fairness = [
  weak('deliver'),
  weak('timeout'),
  weak('tick'),
  weak('resume'),
  weak({ kind: 'stimulus', event: 'fsync' }),
];

const { eventuallyAlways, reachable } = propertiesFor<typeof roles>();

/** The progress of a cluster with these timeouts. OO is Ongaro & Ousterhout 2014. */
export const properties = {
  recovers: eventuallyAlways(
    'if a majority is up and connected, it eventually keeps one leader and applies the entries of that leader',
    (view) =>
      leadersIn(view).some((leader) => isServing(view, leader)) ||
      !view.all('server').some(({ context }) => reachesMajority(view, context)),
    {
      harm: 'the cluster never recovers',
      source: 'OO §5.2 and §5.6',
      fairness,
      // While members change, servers disagree on what a majority is. Endless losses or transfers
      // can depose every leader.
      asked: (given) =>
        given.timed &&
        !given.once &&
        !given.changes &&
        !given.joint &&
        !given.transfers &&
        given.amnesias === 0,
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

/** A bug that keeps a cluster from recovering. */
export const mutations = {
  'retry-restarts-timer': {
    says: 'a candidate restarts its election timer whenever it asks for votes again',
    group: 'Timing',
    violates: 'recovers',
    steps: 15,
    parameters: { servers: 2, timed: true, entries: 0 },
    charts: {
      server: {
        states: {
          candidate: {
            after: { retry: { target: 'candidate', reenter: true, actions: 'requestVotes' } },
          },
        },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
