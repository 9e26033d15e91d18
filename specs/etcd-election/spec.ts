import {
  boolean,
  defineProtocol,
  integer,
  processIds,
  role,
  send,
  strong,
  weak,
  withEvent,
  withTag,
} from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, setup } from 'xstate';
import type * as api from '../servers/etcd/messages.ts';
import * as queue from '../servers/etcd/queue.ts';
import type { Newcomer, Queued } from '../servers/etcd/queue.ts';
import {
  serverOf,
  callGuards,
  guarded,
  nextCall,
  putsOrReads,
  reads,
} from '../servers/etcd/requests.ts';
import type { Calling } from '../servers/etcd/requests.ts';
import { server } from '../servers/etcd/server.ts';
import { isLive, keysIn } from '../servers/etcd/store.ts';
import { losingSession, sessionNote } from '../helpers/sessions.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';

/** Each candidate that leads or waits has a key under this path. */
const election: api.Key = ['election'];

/**
 * A candidate. It creates a key under the election prefix, waits until all older keys are deleted,
 * and leads. The create revision of its key is its epoch.
 *
 * Source: etcd 2024, `client/v3/concurrency`, `election.go` and `key.go`: Campaign, waitDeletes,
 * Proclaim, Resign.
 * Left out: a candidate that stops waiting, and a new session after a lost one.
 */
const candidate = setup({
  types: {
    input: {} as Newcomer,
    context: {} as Queued,
    events: {} as
      | { type: 'campaign' | 'proclaim' | 'resign' }
      | Received<api.TxnResponse | api.LeaseNotFound | api.WatchResponse | api.LeaseExpired>,
    emitted: {} as Sent<api.Txn | api.Watch>,
    tags: {} as 'leading',
  },
  guards: queue.guards,
  actions: {
    putKey: send(serverOf, ({ context: { lease, calls } }) =>
      putsOrReads(calls, { kind: 'put', key: queue.keyIn(election, lease), value: 0, lease }),
    ),
    // The proclaimed value is the epoch, so that observers can tell the leaders apart.
    putValue: send(serverOf, ({ context: { lease, calls, revision } }) =>
      guarded(calls, {
        key: queue.keyIn(election, lease),
        createRevision: revision,
        operation: { kind: 'put', key: queue.keyIn(election, lease), value: revision, lease },
      }),
    ),
    ...queue.effects(election),
  },
  delays: { retryTimeout: 1000 },
}).createMachine({
  id: 'candidate',
  meta: { faultline: { mainPath: ['campaigning', 'waiting', 'leading.proclaimed', 'resigning'] } },
  context: queue.notQueued,
  initial: 'idle',
  on: { leaseExpired: '.lost' },
  states: {
    idle: { on: { campaign: { guard: 'mayBegin', target: 'campaigning', actions: 'beginRound' } } },
    campaigning: {
      entry: ['nextCall', 'putKey'],
      on: {
        txnResponse: {
          guard: withEvent('isAwaited'),
          target: 'waiting',
          actions: withEvent('storeRevision'),
        },
        leaseNotFound: 'lost',
      },
    },
    // Unlike the lock, the candidate doesn't check at the end whether its own key still exists.
    waiting: { initial: 'finding', states: queue.waitingFor('#candidate.leading') },
    leading: {
      tags: 'leading',
      initial: 'elected',
      states: {
        elected: { on: { proclaim: 'proclaiming', resign: '#candidate.resigning' } },
        proclaiming: {
          entry: ['nextCall', 'putValue'],
          on: {
            txnResponse: [
              { guard: withEvent('hasSucceeded'), target: 'proclaimed' },
              { guard: withEvent('isAwaited'), target: '#candidate.lost' },
            ],
          },
        },
        proclaimed: { on: { resign: '#candidate.resigning' } },
      },
    },
    resigning: queue.leaving,
    lost: {},
  },
});

/**
 * An observer. It reads the first key, watches it, and reads again after a change. If there is no
 * key, it waits for the next one.
 *
 * Source: etcd 2024, `client/v3/concurrency`, `election.go`: Observe.
 * Differs: it reads again after every change, not only after the key is deleted, because watch
 * responses can be reordered here.
 */
const observer = setup({
  types: {
    input: {} as { readonly server: ProcessId },
    context: {} as Calling & {
      readonly server: ProcessId;
      /** The create revisions of the leaders' keys, in the order in which it has seen them. */
      readonly epochs: readonly number[];
    },
    events: {} as { type: 'observe' } | Received<api.TxnResponse | api.WatchResponse>,
    emitted: {} as Sent<api.Txn | api.Watch>,
  },
  guards: callGuards,
  actions: {
    nextCall,
    findFirst: send(serverOf, ({ context: { calls } }) =>
      reads(calls, election, { only: 'first' }),
    ),
    watchFirst: send(serverOf, ({ context: { calls } }, { revision, found }: api.TxnResponse) => ({
      type: 'watch',
      watch: calls,
      under: found[0]?.[0]?.key ?? election,
      startRevision: revision + 1,
    })),
    storeLeader: assign(({ context: { epochs } }, { found }: api.TxnResponse) => {
      const { createRevision } = found[0]?.[0] ?? {};
      const isNew = createRevision !== undefined && createRevision !== epochs.at(-1);
      return isNew ? { epochs: [...epochs, createRevision] } : {};
    }),
  },
}).createMachine({
  id: 'observer',
  meta: { faultline: { mainPath: ['finding', 'watching'] } },
  context: ({ input: { server } }) => ({ server, calls: 0, epochs: [] }),
  initial: 'idle',
  states: {
    idle: { on: { observe: 'finding' } },
    finding: {
      entry: ['nextCall', 'findFirst'],
      on: {
        txnResponse: {
          guard: withEvent('isAwaited'),
          target: 'watching',
          actions: [withEvent('storeLeader'), withEvent('watchFirst')],
        },
      },
    },
    watching: { on: { watchResponse: { guard: withEvent('isMine'), target: 'finding' } } },
  },
});

const crashable = losingSession(candidate, () => ({ type: 'leaseExpired' }));

const parameters = {
  candidates: integer({ min: 1, max: 4, default: 2, says: 'how many candidates' }),
  rounds: integer({ min: 1, max: 3, says: 'how often each candidate runs for leader' }),
  expiries: integer({ min: 0, max: 4, default: 1, says: 'how many leases may expire' }),
  retries: integer({
    min: 0,
    max: 2,
    says: 'how often each candidate repeats its request to resign',
  }),
  proclaims: boolean({ default: true, says: 'whether a leader proclaims a value' }),
  observes: boolean({ says: 'whether an observer watches the election' }),
};

/** etcd, the candidates, each with its own session, and an observer. */
export const roles = (given: ValuesOf<typeof parameters>) => {
  const { candidates, rounds, retries, expiries, proclaims, observes } = given;
  const leases = processIds('candidate', candidates);
  return {
    server: role(server, {
      input: { leases, expiries, compactions: 0, progress: 0 },
      stimuli: leases.map((lease) => ({ type: 'expire', lease }) as const),
    }),
    candidate: role(crashable, {
      count: candidates,
      input: ({ id }) => ({ id, server: 'server', rounds, retries }),
      stimuli: ['campaign', 'resign', ...(proclaims ? ['proclaim' as const] : [])],
      symmetric: true,
    }),
    observer: role(observer, {
      input: { server: 'server' },
      stimuli: observes ? ['observe'] : [],
    }),
  };
};

type View = ViewOf<typeof roles>;

/** Messages arrive, pauses end, and leaders resign. */
const fair = [weak('deliver'), weak('resume'), strong({ kind: 'stimulus', event: 'resign' })];

/** Whether a key was deleted while an older one still existed. */
function wentBeforeItsTurn(view: View, revision: number): boolean {
  const changes = view.process('server').context.store.history.flat();
  const deleted = changes.flatMap(({ kind, previous }) =>
    kind === 'delete' && previous !== null ? [previous.createRevision] : [],
  );
  const own = deleted.indexOf(revision);
  return own >= 0 && deleted.slice(own).some((other) => other < revision);
}

const candidatesIn = (view: View) => view.all('candidate');

const awaitsExpiry = (view: View) =>
  queue.awaitsExpiry(keysIn(view, election), view.all('candidate'));

function isStanding(view: View): boolean {
  const candidate = view.process('candidate1');
  return candidate.matches('campaigning') || candidate.matches('waiting');
}

/**
 * The election of the etcd client library: a queue of keys whose create revisions are the epochs.
 */
export const etcdElection = defineProtocol({
  id: 'etcd-election',
  title: 'etcd election',
  about:
    "Several programs can do a job, but only one of them may do it at a time: the leader. The client library of etcd elects it. Candidates queue as for a lock: each puts a key under the lease of its session, waits until no older key is left, and leads. The create revision of its key is its epoch, so later leaders have higher epochs. A leader publishes a value by writing it to its key, in a transaction that checks that the key still has the leader's create revision. It resigns by deleting the key, with the same check. Observers read the oldest key.",
  source: 'etcd 2024',
  parameters,
  sizes: {
    tiny: { candidates: 2, expiries: 1, proclaims: false },
    small: { candidates: 2, expiries: 1 },
    medium: { candidates: 2, expiries: 0, proclaims: false, observes: true },
    large: { candidates: 3, expiries: 1, proclaims: false },
    retrying: { candidates: 1, rounds: 2, retries: 1, expiries: 0, proclaims: false },
  },
  sizeDescriptions: { retrying: 'a candidate repeats its resignation, and runs again' },
  roles,
  // Each call has its own stream, so messages can be reordered. A repeated request that is still in
  // flight is not added again.
  network: { order: 'set' },
  // The server stands for a cluster with a majority up, so it doesn't crash.
  faults: { crash: { roles: ['candidate'], max: 0, diskless: true } },
  faultNote: sessionNote,
  // What the election guarantees, what it doesn't, and situations that can occur.
  properties: ({ invariant, stepInvariant, reachable, deadlockFree, leadsTo }) => ({
    // Not guaranteed: a candidate learns later that its lease has expired.
    oneLeader: invariant(
      'at most one candidate believes that it leads',
      (view) => withTag(view, 'candidate', 'leading').length <= 1,
      { harm: 'two candidates act as leader', source: 'against Kingsbury 2020, "etcd 3.4.3"' },
    ),

    leaderByKey: invariant(
      'a candidate that believes it leads and has a valid lease has the key with the lowest create revision',
      (view) => {
        const [first] = keysIn(view, election);
        return withTag(view, 'candidate', 'leading').every(
          ({ context: { lease, revision } }) =>
            !isLive(view, lease) || (first?.lease === lease && first.createRevision === revision),
        );
      },
      {
        harm: 'a candidate leads out of turn',
        source: 'etcd 2024, `client/v3/concurrency`, `election.go`',
      },
    ),

    fencedByEpoch: stepInvariant(
      'only the owner of the key with the lowest create revision publishes a value',
      (before, after) =>
        keysIn(after, election).every(
          ({ value, createRevision }) =>
            value === 0 ||
            keysIn(before, election).some(
              (old, index) =>
                old.createRevision === createRevision && (old.value === value || index === 0),
            ),
        ),
      {
        harm: 'a former leader publishes',
        source: 'etcd 2024, "etcd versus other key-value stores", notes on lock and lease',
      },
    ),

    epochsGrow: stepInvariant(
      'a later leader has a higher create revision',
      (before, after) => {
        const [old] = keysIn(before, election);
        const [first] = keysIn(after, election);
        const { revision } = before.process('server').context.store;
        return (
          first === undefined ||
          first.createRevision > (old === undefined ? revision : old.createRevision - 1)
        );
      },
      { source: 'etcd 2024, "KV API guarantees"' },
    ),

    observesInOrder: invariant(
      'an observer never sees an earlier leader after a later one',
      (view) =>
        view
          .process('observer')
          .context.epochs.every(
            (epoch, index, epochs) => index === 0 || epoch > (epochs[index - 1] ?? 0),
          ),
      { source: 'etcd 2024, `client/v3/concurrency`, `election.go`, Observe' },
    ),

    observesLeaders: invariant(
      'observers never see a candidate as leader before it is elected',
      (view) =>
        keysIn(view, election)
          .slice(1)
          .every(
            ({ createRevision }) =>
              !view.process('observer').context.epochs.includes(createRevision),
          ),
      {
        harm: 'observers see a false leader',
        source: 'etcd 2024, `client/v3/concurrency`, `election.go`, Observe',
      },
    ),

    neverStarves: leadsTo(
      'a candidate eventually leads, or loses its session, provided that the leases of crashed candidates expire',
      {
        whenever: (view) => isStanding(view),
        eventually: (view) => !isStanding(view) || awaitsExpiry(view),
      },
      {
        harm: 'a candidate waits forever',
        source: 'etcd 2024, `client/v3/concurrency`, `election.go`',
        fairness: fair,
      },
    ),

    endsFree: deadlockFree(
      'the protocol stops only when no candidate leads or waits, provided that the leases of crashed candidates expire',
      {
        ends: (view) =>
          awaitsExpiry(view) ||
          (keysIn(view, election).length === 0 &&
            candidatesIn(view).every(
              (one) => !one.alive || one.matches('idle') || one.matches('lost'),
            )),
      },
    ),

    canQueue: reachable(
      'a candidate leads, and all others wait for a key to be deleted',
      (view) =>
        withTag(view, 'candidate', 'leading').length === 1 &&
        candidatesIn(view).every(
          (one) => one.hasTag('leading') || one.matches({ waiting: 'watching' }),
        ),
    ),

    canInherit: reachable(
      'a candidate leads after an earlier one has learned that its lease expired',
      (view) =>
        withTag(view, 'candidate', 'leading').some(({ context: { revision } }) =>
          candidatesIn(view).some(
            (other) =>
              other.matches('lost') &&
              other.context.revision > 0 &&
              other.context.revision < revision,
          ),
        ),
    ),

    canLeadWithoutKey: reachable(
      'a candidate finds that its key was deleted before it was elected',
      (view) =>
        candidatesIn(view).some(
          (one) =>
            one.matches({ leading: 'elected' }) && wentBeforeItsTurn(view, one.context.revision),
        ),
      { source: 'etcd 2024, `client/v3/concurrency`, `election.go`, Campaign' },
    ),

    canBeRefused: reachable(
      "a proclaimed value arrives too late, and the transaction doesn't write it",
      (view) =>
        candidatesIn(view).some(
          (one) =>
            one.matches({ leading: 'proclaiming' }) &&
            queue.isRefused(one, view.inFlight('txnResponse')),
        ),
    ),

    canObserve: reachable(
      'an observer sees one leader and then another',
      (view) => view.process('observer').context.epochs.length === 2,
    ),
  }),
  expectations: ({ candidates, rounds, expiries, proclaims, observes }) => ({
    // A candidate still believes that it leads after its lease has expired.
    ...(candidates > 1 && expiries > 0 && { oneLeader: 'violated' }),
    // A single candidate never waits.
    ...((candidates === 1 || expiries === 0) && {
      canInherit: 'violated',
      canLeadWithoutKey: 'violated',
    }),
    // With a single attempt, no candidate follows the last one.
    ...((candidates * rounds === 1 || !observes) && { canObserve: 'violated' }),
    ...((expiries === 0 || !proclaims) && { canBeRefused: 'violated' }),
  }),
  promises: [
    { properties: ['fencedByEpoch', 'leaderByKey', 'epochsGrow'] },
    {
      asLongAs: 'no candidate is paused or cut off for so long that its lease expires',
      properties: ['oneLeader'],
    },
  ],
  mutations,
  looks,
  sentences,
});
