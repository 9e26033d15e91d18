import {
  boolean,
  defineProtocol,
  integer,
  processIds,
  role,
  send,
  weak,
  withEvent,
  withTag,
} from '#faultline';
import type { Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, setup } from 'xstate';
import { allowsAny, losingSession, sessionNote } from '../helpers/sessions.ts';
import type { Data, DataSet, GetData, Path, SetData } from '../zookeeper/messages.ts';
import * as queue from '../zookeeper/queue.ts';
import type { Client, QueueAnswer, Queued, QueueRequest } from '../zookeeper/queue.ts';
import { ensemble } from '../zookeeper/role.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';

/** The nodes of the candidates. */
const directory = 'election';

/** The state that leaders pass on: the epoch of the last one. */
const state: Path = { directory: 'state', name: 'epoch', sequence: null };

/**
 * A candidate. It waits in a queue, as for a lock, and is elected when its node is the first.
 * Before it leads, it reads the state of the previous leader, and publishes its own epoch. The
 * reply confirms that it leads.
 *
 * Source: Apache ZooKeeper 2022, "Recipes and Solutions", section "Leader Election".
 */
const candidate = setup({
  types: {
    // One name for each session that it can have.
    input: {} as Client & { readonly guids: readonly string[] },
    context: {} as Queued & {
      /**
       * The epoch in which the candidate leads, has led, or is about to lead; 0 before the first.
       */
      readonly epoch: number;
    },
    events: {} as { type: 'volunteer' | 'resign' } | Received<QueueAnswer | Data | DataSet>,
    emitted: {} as Sent<QueueRequest | GetData | SetData>,
    tags: {} as 'queued' | 'leading',
  },
  guards: {
    ...queue.guards,
    isOwn: ({ context: { epoch } }, { data }: Data) => epoch > 0 && Number(data) === epoch,
  },
  actions: {
    load: send(queue.serviceOf, ({ context: { session } }) => {
      return { type: 'getData', session, path: state, watch: false };
    }),
    claim: send(queue.serviceOf, ({ context: { session, epoch } }) => {
      return { type: 'setData', session, path: state, data: String(epoch) };
    }),
    takeNextEpoch: assign({ epoch: (_, { data }: Data) => Number(data) + 1 }),
    ...queue.effects(directory),
  },
  delays: { noPong: 20 },
}).createMachine({
  id: 'candidate',
  meta: {
    faultline: {
      mainPath: ['connected.listing', 'connected.leading', 'resigning.deleting', 'resigned'],
    },
  },
  context: ({ input }) => ({ ...input, ...queue.notQueued, ...queue.nextAttempt(input), epoch: 0 }),
  initial: 'idle',
  on: { sessionExpired: { guard: withEvent('isCurrent'), target: '.expired' } },
  states: {
    idle: { on: { volunteer: 'connected' } },
    connected: {
      initial: 'creating',
      after: { noPong: 'disconnected' },
      states: {
        ...queue.waitingFor('loading'),
        // Elected, but not published yet.
        loading: {
          tags: 'queued',
          entry: 'load',
          on: {
            data: [
              // It still leads, or leads again, because no other candidate was elected in the
              // meantime.
              { guard: withEvent('isOwn'), target: 'leading' },
              { target: 'claiming', actions: withEvent('takeNextEpoch') },
            ],
          },
        },
        claiming: { tags: 'queued', entry: 'claim', on: { dataSet: 'leading' } },
        leading: { tags: 'leading', on: { resign: '#candidate.resigning' } },
      },
    },
    // A leader that is disconnected stops leading.
    ...queue.comingBack,
    resigning: queue.leavingFor('#candidate.resigned'),
    resigned: {},
    // The node was deleted with the session, so there is nothing to recover.
    expired: {
      on: { volunteer: { guard: 'hasAttemptsLeft', target: 'reopening', actions: 'takeGuid' } },
    },
  },
});

const crashable = losingSession(candidate, queue.sessionEndOf);

const parameters = {
  candidates: integer({ min: 1, max: 4, default: 2, says: 'how many candidates' }),
  sessions: integer({
    min: 1,
    max: 3,
    says: 'how many sessions each candidate can open, one after another',
  }),
  accurate: boolean({
    default: true,
    says: 'whether sessions end only for candidates that are down, paused or partitioned',
  }),
  crashes: integer({ min: 0, max: 4, default: 1, says: 'how many candidates crash' }),
  partitions: integer({ min: 0, max: 1, says: 'whether a candidate can be partitioned' }),
};

/** The service, and the candidates. */
export const roles = ({ candidates, sessions }: ValuesOf<typeof parameters>) => {
  const ids = processIds('candidate', candidates);
  return {
    service: ensemble({
      clients: ids,
      // The network below is the connection, so that a check can show what happens without its
      // order.
      ordered: false,
      // No client restores a watch on a missing node.
      remembersWatches: false,
      // `noLostWakeup` expects a write to send its notifications at once. Lag would also multiply
      // the states.
      staleReads: false,
      nodes: [{ path: state, data: '0', czxid: 0, mzxid: 0, ephemeralOwner: null }],
    }),
    candidate: role(crashable, {
      count: candidates,
      input: ({ id, index }) => ({
        service: 'service',
        session: index + 1,
        guids: Array.from({ length: sessions }, (_, before) => `${id}-${before + 1}`),
      }),
      stimuli: ['volunteer', 'resign'],
      awaits: { noPong: () => ['service'] },
      suspectsPaused: true,
    }),
  };
};

type View = ViewOf<typeof roles>;

const liveLeaders = (view: View) => queue.inSessions(view, withTag(view, 'candidate', 'leading'));

/** Whether the second leader leads. */
const hasSecond = (view: View) =>
  withTag(view, 'candidate', 'leading').some(({ context }) => context.epoch === 2);

const epochOf = (view: View) => Number(view.process('service').context.nodes[0]?.data);

/**
 * The election of the ZooKeeper recipes: a queue of nodes, and a state that each leader passes on
 * to the next.
 */
export const zookeeperElection = defineProtocol({
  id: 'zookeeper-election',
  title: 'ZooKeeper leader election',
  about:
    "Several programs can do a job, but only one of them may do it at a time, and another one has to take over if it crashes. With ZooKeeper, the candidates queue as for a lock: the one whose node has the lowest number is elected, and each of the others watches the node just before its own. Being elected isn't enough, since no process may know of it yet, not even the candidate itself. So the elected candidate reads the state that the previous leader has left, and writes the next leader number (its epoch) to a shared node. It starts to lead when this write is acknowledged.",
  source: 'Apache ZooKeeper 2022',
  parameters,
  sizes: {
    tiny: { candidates: 2, crashes: 1 },
    small: { candidates: 2, crashes: 1, partitions: 1 },
    asynchronous: { candidates: 2, crashes: 0, accurate: false },
    medium: { candidates: 3, crashes: 1 },
    large: { candidates: 3, crashes: 2 },
  },
  sizeDescriptions: { asynchronous: 'a session can end although its client is alive' },
  roles,
  // A connection delivers messages in order.
  network: { order: 'fifo' },
  faults: ({ crashes, partitions }) => ({
    crash: { roles: ['candidate'], max: crashes, diskless: true },
    ...(partitions > 0 && {
      partition: { max: partitions, shapes: [[['candidate1'], ['service']]] },
    }),
  }),
  faultNote: sessionNote,
  time: ({ accurate }) => ({ timeouts: accurate ? 'accurate' : 'nondeterministic' }),
  // What an election guarantees, and situations that can occur.
  //
  // "A candidate leads" means that the candidate believes so. It may not know that its session has
  // ended.
  properties: ({ invariant, stepInvariant, reachable, leadsTo }) => ({
    // Holds only if no live candidate is considered dead.
    oneLeader: invariant(
      'at most one candidate believes that it leads',
      (view) => withTag(view, 'candidate', 'leading').length <= 1,
      {
        harm: 'two candidates act as leader',
        source: 'Apache ZooKeeper 2022, "Recipes", "Leader Election"',
      },
    ),

    oneLeaderInSessions: invariant(
      'among the candidates with a live session, at most one believes that it leads',
      (view) => liveLeaders(view).length <= 1,
      { source: 'Apache ZooKeeper 2022, "Recipes", "Leader Election"' },
    ),

    electedInOrder: invariant(
      'a leader with a live session has the node with the lowest number',
      (view) => queue.haveFirstNode(view, directory, liveLeaders(view)),
      {
        harm: 'a candidate leads out of turn',
        source: 'Apache ZooKeeper 2022, "Recipes", "Leader Election"',
      },
    ),

    oneLeaderPerEpoch: invariant(
      'no two candidates lead under the same epoch',
      (view) => {
        const epochs = withTag(view, 'candidate', 'leading').map(({ context }) => context.epoch);
        return new Set(epochs).size === epochs.length;
      },
      { harm: 'two leaders share an epoch' },
    ),

    isAcknowledged: invariant(
      'a leader has published its epoch: the state contains this epoch or a later one',
      (view) =>
        withTag(view, 'candidate', 'leading').every(
          ({ context }) => context.epoch <= epochOf(view),
        ),
      {
        harm: 'a leader’s epoch is unpublished',
        source: 'Apache ZooKeeper 2022, "Recipes", "Leader Election"',
      },
    ),

    epochsGrow: stepInvariant(
      'no leader overwrites the state of a newer leader',
      (before, after) => epochOf(before) <= epochOf(after),
      { source: 'Hunt et al. 2010, §2.3' },
    ),

    noLostWakeup: invariant(
      'a waiting candidate with a live session watches an existing node, or a notification of its deletion is in flight',
      (view) => queue.areWoken(view, view.all('candidate')),
      { harm: 'a candidate misses its turn', source: 'Hunt et al. 2010, §2.4' },
    ),

    noHerd: stepInvariant(
      'at most one candidate is notified when a node is deleted',
      queue.wakesOneAtMost,
      {
        harm: 'all candidates wake at once',
        source: 'Apache ZooKeeper 2022, "Recipes", "Leader Election"',
      },
    ),

    neverWaitsForItself: invariant(
      'no candidate waits for a node that it created itself in the same session',
      (view) => view.all('candidate').every(({ context }) => !queue.waitsForItself(context)),
      {
        harm: 'a candidate waits for itself',
        source: 'Apache ZooKeeper 2022, "Recipes", "Recoverable Errors and the GUID"',
      },
    ),

    newLeader: leadsTo(
      'after a candidate joins, some candidate eventually leads, unless it crashes or its session ends',
      {
        whenever: (view) => view.process('candidate1').hasTag('queued'),
        eventually: (view) =>
          liveLeaders(view).length > 0 ||
          !view.process('candidate1').alive ||
          !view.process('candidate1').hasTag('queued') ||
          queue.hasExpiredUnaware(view, view.process('candidate1')),
      },
      {
        harm: 'no leader takes over',
        source: 'Apache ZooKeeper 2022, "Recipes", "Leader Election"',
        // Messages arrive, timers fire when they can, and pauses and partitions end.
        fairness: [weak('deliver'), weak('timeout'), weak('resume'), weak('heal')],
      },
    ),

    canLead: reachable('a candidate leads, and all others wait', (view) =>
      view
        .all('candidate')
        .every(
          (candidate) => candidate.hasTag('leading') || candidate.matches({ connected: 'waiting' }),
        ),
    ),

    canResign: reachable(
      'a candidate leads after another one has resigned',
      (view) =>
        view.all('candidate').some((candidate) => candidate.matches('resigned')) && hasSecond(view),
    ),

    canFollowDead: reachable(
      'a candidate leads after the previous leader has crashed',
      (view) => view.all('candidate').some(({ alive }) => !alive) && hasSecond(view),
    ),
  }),
  expectations: ({ candidates, accurate, partitions }, allowed) => ({
    // A leader that is considered dead still believes that it leads.
    ...(candidates > 1 &&
      (!accurate || (partitions > 0 && allowsAny(allowed, 'partition'))) && {
        oneLeader: 'violated',
      }),
    // A candidate that times out too early, again and again, never gets further.
    ...(!accurate && { newLeader: 'violated' }),
    ...(candidates === 1 && { canResign: 'violated' }),
    ...((candidates === 1 || !allowsAny(allowed, 'crash')) && { canFollowDead: 'violated' }),
  }),
  promises: [
    { properties: ['oneLeaderInSessions', 'oneLeaderPerEpoch', 'epochsGrow'] },
    { asLongAs: 'candidates stop timing out', properties: ['newLeader'] },
    {
      asLongAs: 'no candidate is paused or cut off for so long that its session expires',
      properties: ['oneLeader'],
    },
  ],
  mutations,
  looks,
  sentences,
});
