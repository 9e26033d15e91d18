import {
  alterChart,
  boolean,
  defineProtocol,
  integer,
  reply,
  role,
  send,
  sharedEffect,
  strong,
  weak,
  withEvent,
  withTag,
} from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, cancel, emit, enqueueActions, setup } from 'xstate';
import { areFenced, comesLate, resource } from '../redis-lock/fencing.ts';
import type { Ack, Stale, Write } from '../redis-lock/fencing.ts';
import { losingSession, sessionNote } from '../helpers/sessions.ts';
import { alarmEffects, type Counted } from './alarms.ts';
import { realCandidate, realDrift, realStore, realTime } from './durations.ts';
import { expectations } from './expectations.ts';
import { looks, sentences } from './lab/looks.ts';
import { monitors, type Elected } from './monitors.ts';
import { mutations } from './mutations.ts';

export { monitors };

/** Candidate to store: grant me the lease if it is free. */
type Acquire = { readonly type: 'acquire' };

/** The lease is granted with this number, which is greater than all earlier ones. */
type Granted = { readonly type: 'granted'; readonly epoch: number };

/** Leader to store: renew my lease for its full time. */
type Renew = { readonly type: 'renew'; readonly epoch: number };

/** The lease was renewed. */
type Renewed = { readonly type: 'renewed' };

/** The sender doesn't have the lease. */
type Refused = { readonly type: 'refused' };

/**
 * A store that executes one request after another, and grants one lease that expires.
 *
 * Source: Gray & Cheriton 1989, §2; Burrows 2006, §2.4 and §2.8 (lease numbers).
 * Left out: crashes of the store, and releasing a lease before it expires.
 */
export const store = setup({
  types: {
    context: {} as {
      /** The candidate that has the lease; `null` while it is free. */
      readonly owner: ProcessId | null;
      /** How often the lease was granted. */
      readonly epoch: number;
    },
    events: {} as Received<Acquire | Renew>,
    emitted: {} as Sent<Granted | Renewed | Refused>,
  },
  guards: {
    isOwner: ({ context: { owner, epoch } }, renew: Received<Renew>) =>
      renew.from === owner && renew.epoch === epoch,
  },
  actions: {
    assignLease: assign({
      owner: (_, { from }: { readonly from: ProcessId }) => from,
      epoch: ({ context }) => context.epoch + 1,
    }),
    revokeLease: assign({ owner: null }),
    grant: reply(({ context }) => ({ type: 'granted', epoch: context.epoch })),
    confirm: reply({ type: 'renewed' }),
    refuse: reply({ type: 'refused' }),
  },
  delays: { ttl: 40 },
}).createMachine({
  id: 'store',
  context: { owner: null, epoch: 0 },
  initial: 'free',
  states: {
    free: {
      on: {
        acquire: { target: 'leased', actions: [withEvent('assignLease'), 'grant'] },
        renew: { actions: 'refuse' },
      },
    },
    leased: {
      after: { ttl: { target: 'free', actions: 'revokeLease' } },
      on: {
        acquire: { actions: 'refuse' },
        renew: [
          {
            guard: withEvent('isOwner'),
            target: 'leased',
            reenter: true,
            actions: 'confirm',
          },
          { actions: 'refuse' },
        ],
      },
    },
  },
});

interface Renewal {
  readonly raises: { readonly type: 'renew' };
  readonly delays: 'renewalPeriod';
}

const scheduleRenewal = sharedEffect<{ readonly diligent: boolean }, Renewal>(
  enqueueActions(({ context: { diligent }, enqueue }) => {
    if (diligent) enqueue.raise({ type: 'renew' }, { id: 'renewal', delay: 'renewalPeriod' });
  }),
);

/**
 * A candidate. It leads while it has the lease according to its own clock, and stops before the
 * store can grant the lease to another one.
 *
 * The time of a lease is measured from the request, not from the reply, so each request sets its
 * own alarm. All writes of a leader carry the number of its lease (*epoch*).
 *
 * Source: Gray & Cheriton 1989, §2 and §5; Burrows 2006, §2.8.
 * Left out: a new connection, after which the candidate would no longer wait for old replies.
 */
export const candidate = setup({
  types: {
    input: {} as {
      readonly store: ProcessId;
      readonly resource: ProcessId;
      /** How often the candidate can be granted the lease. */
      readonly terms: number;
      /** Whether it renews the lease automatically. */
      readonly diligent: boolean;
    },
    context: {} as Counted & {
      readonly store: ProcessId;
      readonly resource: ProcessId;
      readonly termsLeft: number;
      readonly diligent: boolean;
      /** The number of its lease; 0 before the first one. */
      readonly epoch: number;
    },
    events: {} as
      | { type: 'stand' | 'renew' | 'act' | 'stepDown' | 'deadline' }
      | Received<Granted | Renewed | Refused | Ack | Stale>,
    emitted: {} as Sent<Acquire | Renew | Write> | Elected,
    tags: {} as 'leading',
  },
  guards: {
    hasTermsLeft: ({ context }) => context.termsLeft > 0,
    isMine: ({ context }, { fence }: Stale) => fence === context.epoch,
  },
  actions: {
    acquire: send(({ context }) => context.store, { type: 'acquire' }),
    repeatRequest: send(
      ({ context }) => context.store,
      ({ context: { epoch } }) => ({ type: 'renew', epoch }),
    ),
    countTerm: assign({ termsLeft: ({ context }) => context.termsLeft - 1 }),
    storeEpoch: assign({ epoch: (_, { epoch }: Granted) => epoch }),
    write: send(
      ({ context }) => context.resource,
      ({ context: { epoch } }) => ({ type: 'write', fence: epoch }),
    ),
    observeElected: emit(({ context: { epoch } }) => ({ type: 'elected', epoch })),
    scheduleRenewal,
    ...alarmEffects,
  },
  delays: { validity: 20, renewalPeriod: 10, retryPeriod: 10 },
}).createMachine({
  id: 'candidate',
  meta: { faultline: { mainPath: ['follower.waiting', 'standing', 'leader.renewing'] } },
  context: ({ input: { store, resource, terms, diligent } }) => ({
    store,
    resource,
    termsLeft: terms,
    diligent,
    epoch: 0,
    asked: 0,
    leased: 0,
  }),
  initial: 'follower',
  states: {
    follower: {
      initial: 'waiting',
      on: { stand: { guard: 'hasTermsLeft', target: 'standing' } },
      // The reason why it follows: it has not led yet, has stepped down, or has lost the lease.
      states: { waiting: {}, resigned: {}, deposed: {} },
    },
    standing: {
      entry: ['nextRequest', 'countFromRequest', 'setAlarm', 'acquire'],
      on: {
        granted: { target: 'leader', actions: ['countTerm', withEvent('storeEpoch')] },
        refused: { target: 'refused', actions: 'clearAlarm' },
        deadline: 'late',
      },
    },
    leader: {
      tags: 'leading',
      entry: 'observeElected',
      exit: ['clearAlarm', 'clearOther'],
      initial: 'resting',
      on: {
        act: { actions: 'write' },
      },
      states: {
        resting: {
          entry: 'scheduleRenewal',
          exit: cancel('renewal'),
          on: {
            renew: 'renewing',
            deadline: '#candidate.follower.deposed',
            stale: { guard: withEvent('isMine'), target: '#candidate.follower.deposed' },
            stepDown: '#candidate.follower.resigned',
          },
        },
        renewing: {
          entry: ['nextRequest', 'setAlarm', 'repeatRequest'],
          on: {
            renewed: { target: 'resting', actions: ['clearAlarm', 'countFromRequest'] },
            refused: '#candidate.follower.deposed',
            // The deadline of its current lease, or of the renewal it has requested.
            deadline: '#candidate.late',
            stale: { guard: withEvent('isMine'), target: '#candidate.late' },
          },
        },
      },
    },
    // Another candidate has the lease.
    refused: { after: { retryPeriod: 'follower' } },
    // The reply arrives too late to use the lease. Until then, the candidate sends no other
    // request.
    late: {
      on: {
        granted: { target: 'follower', actions: 'countTerm' },
        renewed: 'follower.deposed',
        refused: 'follower.deposed',
      },
    },
  },
});

/**
 * The same candidate, which stops after a restart. A real one would join as a new candidate on a
 * new connection, so it couldn't mistake an old reply for the answer to a new request.
 */
const crashable = losingSession(
  alterChart(candidate, {
    states: { follower: { on: { restarted: 'stopped' } }, stopped: { type: 'final' } },
  }),
  () => ({ type: 'restarted' }),
);

/** The size of the model, its timing and its faults. */
const parameters = {
  candidates: integer({ min: 1, max: 4, default: 2, says: 'how many candidates' }),
  terms: integer({ min: 1, max: 3, says: 'how often each candidate may be granted the lease' }),
  timed: boolean({ default: true, says: 'whether all clocks run at the same rate' }),
  diligent: boolean({ says: 'whether leaders renew continuously and messages arrive instantly' }),
  writes: boolean({ says: 'whether leaders write to the protected resource' }),
  pauses: integer({ min: 0, max: 2, says: 'how many pauses of candidates in total' }),
  crashes: integer({ min: 0, max: 2, says: 'how many candidates crash' }),
  drifts: integer({ min: 0, max: 2, says: 'how many times a clock drifts by a tick' }),
  real: boolean({
    says: 'whether a lease lasts for 12 s and terms are unlimited; replaces terms and drifts',
  }),
};

/** The store that grants the lease, the candidates, and the resource that the lease protects. */
export const roles = ({
  candidates,
  terms,
  diligent,
  writes,
  crashes,
  real = false,
}: Omit<ValuesOf<typeof parameters>, 'real'> & { readonly real?: boolean }) => {
  const chart = crashes > 0 ? crashable : candidate;
  return {
    store: role(real ? realStore(store) : store),
    candidate: role(real ? realCandidate(chart) : chart, {
      count: candidates,
      input: { store: 'store', resource: 'resource', terms, diligent },
      stimuli: [
        'stand',
        'stepDown',
        ...(diligent ? [] : ['renew' as const]),
        ...(writes ? ['act' as const] : []),
      ],
      symmetric: true,
    }),
    resource: role(resource, { input: {}, durable: ['last'] }),
  };
};

type View = ViewOf<typeof roles>;

/**
 * Messages arrive, timers fire, time passes, paused candidates resume, and candidates request the
 * lease.
 */
const fair = [
  weak('deliver'),
  weak('timeout'),
  strong('tick'),
  weak('resume'),
  weak({ kind: 'stimulus', event: 'stand' }),
];

/** Whether any candidate can still acquire the lease. */
function canStand(view: View): boolean {
  return view
    .all('candidate')
    .some(({ alive, done, context }) => alive && !done && context.termsLeft > 0);
}

/** Whether a leader has lost its lease. It may still wait for the reply to its renewal. */
const hasDeposed = (view: View) =>
  view
    .all('candidate')
    .some(
      (one) =>
        one.matches({ follower: 'deposed' }) ||
        (one.matches('late') && one.context.asked !== one.context.leased),
    );

/** Leader election with a lease: the candidate that holds it leads until it expires. */
export const leaderLease = defineProtocol({
  id: 'leader-lease',
  title: 'Leader lease',
  about:
    'A leader lease lets at most one of several candidates lead at a time, as long as clocks run at the same rate and no leader is paused. The candidate that gets the lease from a store leads until the lease expires, and may renew the lease before then. While the lease lasts, the store grants the lease to no other candidate. If a leader crashes, another one follows after a while, and no failure detector is needed.',
  source: 'Gray & Cheriton 1989; Burrows 2006',
  parameters,
  sizes: {
    tiny: { candidates: 2 },
    diligent: { candidates: 2, terms: 2, diligent: true, crashes: 1 },
    asynchronous: { candidates: 2, timed: false, writes: true },
    drifting: { candidates: 2, drifts: 1 },
    small: { candidates: 2, writes: true },
    paused: { candidates: 2, pauses: 1, crashes: 1 },
    medium: { candidates: 3 },
    large: { candidates: 2, writes: true, pauses: 1, crashes: 1 },
    real: { candidates: 2, writes: true, real: true },
  },
  sizeDescriptions: {
    diligent: 'leaders keep renewing, and messages arrive instantly',
    asynchronous: 'timers can fire at any moment',
    drifting: 'a clock drifts by a tick',
    paused: 'one candidate pauses, and one crashes',
    real: 'a 12 s lease with unlimited terms, and clocks that are off by up to 29 ms',
  },
  roles,
  // A repeated write that is still in flight is not added again.
  network: { order: 'set' },
  // Clock drift needs clocks.
  faults: ({ timed, pauses, crashes, drifts, real }) => ({
    pause: { roles: ['candidate'], max: pauses },
    crash: { roles: ['candidate'], max: crashes, diskless: true },
    ...(timed && drifts > 0 && { drift: { ticks: 1, max: drifts } }),
    ...(timed && real && { drift: realDrift }),
  }),
  faultNote: sessionNote,
  time: ({ timed, diligent, real }) =>
    timed
      ? { timeouts: 'timed', tick: 10, ...(real && realTime), ...(diligent && { delayMax: 0 }) }
      : { timeouts: 'nondeterministic' },
  // What a lease guarantees to candidates, and situations that can occur.
  properties: ({ invariant, stepInvariant, reachable, leadsTo, deadlockFree }) => ({
    // Holds only if all clocks run at the same rate and no client pauses.
    singleLeader: invariant(
      'at most one candidate believes that it leads',
      (view) => withTag(view, 'candidate', 'leading').length <= 1,
      { harm: 'two candidates act as leader', source: 'Gray & Cheriton 1989, §5' },
    ),

    fencingSafety: stepInvariant(
      'the epochs of the writes that are applied never decrease',
      (before, after) => areFenced(before.all('resource'), after.all('resource')),
      {
        harm: 'a former leader writes',
        source: 'Kleppmann 2016, "Making the lock safe with fencing"',
      },
    ),

    // Replaces `epochUnique` if terms are unlimited, because that monitor remembers every epoch.
    epochsGrow: stepInvariant(
      'a new leader has a greater epoch than all earlier leaders',
      (before, after) => {
        const leaders = withTag(before, 'candidate', 'leading').map(({ id }) => id);
        return withTag(after, 'candidate', 'leading')
          .filter(({ id }) => !leaders.includes(id))
          .every(({ context: { epoch } }) =>
            before.all('candidate').every(({ context }) => context.epoch < epoch),
          );
      },
      {
        harm: 'an epoch doesn’t grow',
        asked: ({ real }) => real,
        source: 'Burrows 2006, §2.4, "lock generation number"',
      },
    ),

    // Holds only if leaders renew continuously and messages arrive instantly.
    stability: invariant('a leader leads until it steps down', (view) => !hasDeposed(view), {
      harm: 'a leader loses its lease',
      source: 'Burrows 2006, §2.1',
    }),

    newLeader: leadsTo(
      'if no candidate leads, one eventually does, as long as a candidate may still acquire the lease',
      {
        whenever: (view) => withTag(view, 'candidate', 'leading').length === 0 && canStand(view),
        eventually: (view) => withTag(view, 'candidate', 'leading').length > 0 || !canStand(view),
      },
      { harm: 'no leader takes over', source: 'Burrows 2006, §2.1', fairness: fair },
    ),

    endsFree: deadlockFree(
      'the protocol stops only when the lease is free and no candidate waits',
      {
        asked: ({ real }) => !real,
        ends: (view) =>
          view.process('store').context.owner === null &&
          view
            .all('candidate')
            .every(
              (candidate) => !candidate.alive || candidate.done || candidate.matches('follower'),
            ),
      },
    ),

    canLeadInTurn: reachable(
      'a candidate leads after another one has led',
      (view) =>
        withTag(view, 'candidate', 'leading').some(({ context }) => context.epoch === 2) &&
        view.all('candidate').some(({ context }) => context.epoch === 1),
    ),

    canRenew: reachable('a leader learns that its lease was renewed', (view) =>
      view
        .inFlight('renewed')
        .some(({ to }) => withTag(view, 'candidate', 'leading').some(({ id }) => id === to)),
    ),

    canBeLate: reachable(
      'a candidate is granted the lease after it has stopped waiting for it',
      (view) =>
        view
          .inFlight('granted')
          .some(({ to }) =>
            view
              .all('candidate')
              .some((candidate) => candidate.id === to && candidate.matches('late')),
          ),
    ),

    canComeLate: reachable(...comesLate),

    canFollowDead: reachable(
      'a candidate leads for the first time after another one was granted the lease and crashed',
      (view) =>
        view.all('candidate').some(({ alive }) => !alive) &&
        withTag(view, 'candidate', 'leading').some(
          ({ context: { epoch, termsLeft } }) =>
            epoch === 2 && termsLeft === view.parameters.terms - 1,
        ),
      { asked: ({ real }) => !real },
    ),
  }),
  monitors: ({ real }) => (real ? ({} as typeof monitors) : monitors),
  expectations,
  promises: [
    {
      asLongAs: 'no leader is paused, and clocks drift by no more than the margin',
      properties: ['singleLeader'],
    },
    { properties: ['epochUnique', 'fencingSafety', 'newLeader'] },
    {
      asLongAs:
        'a leader renews in time: it is not paused, and neither messages nor clocks are late',
      properties: ['stability'],
    },
  ],
  tradeOffs: ['stability'],
  mutations,
  looks,
  sentences,
});
