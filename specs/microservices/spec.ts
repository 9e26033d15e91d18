import {
  boolean,
  defineProtocol,
  integer,
  processIds,
  role,
  send,
  sharedEffect,
  withEvent,
  type ProcessId,
  type Received,
  type Sent,
  type ValuesOf,
} from '#faultline';
import { assign, enqueueActions, setup } from 'xstate';
import type { Stale } from '../redis-lock/fencing.ts';
import { monitors } from '../saga/properties.ts';
import { progressActions, progressGuards, serviceAt } from '../saga/progress.ts';
import type { Comp, CompOk, Exec, Fail, Mode, Ok } from '../saga/spec.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';
import { properties } from './properties.ts';
import { lastingLock, lock, log as logChart, service } from './services.ts';

/** Worker to lock: give me the lock. */
export type Acquire = { readonly type: 'acquire' };

/** The lock is granted with this fencing token, which is greater than all earlier ones. */
export type Granted = { readonly type: 'granted'; readonly fence: number };

/** Another worker holds the lock. */
export type Taken = { readonly type: 'taken' };

/** Worker to lock: release the lock. */
export type Release = { readonly type: 'release'; readonly fence: number };

/** The progress of a saga, as the log records it. */
export interface Entry {
  readonly mode: Mode;
  readonly position: number;
}

/**
 * Worker to log: from now on, refuse workers with a smaller fencing token, and send me the current
 * entry.
 */
export type Claim = { readonly type: 'claim'; readonly fence: number };

/** The current entry of the log. */
export type Claimed = Entry & { readonly type: 'claimed'; readonly fence: number };

/** Worker to log: write this entry, unless another worker has claimed the log (compare and set). */
export type Append = Entry & { readonly type: 'append'; readonly fence: number };

/** The entry was written. */
export type Appended = Entry & { readonly type: 'appended'; readonly fence: number };

/** What a service needs to know besides: the saga, and the fencing token. */
interface Fenced {
  readonly saga: ProcessId;
  readonly fence: number;
}

/** Worker to service: execute your step of this saga. */
export type FencedExec = Exec & Fenced;

/** Worker to service: compensate your step of this saga. */
export type FencedComp = Comp & Fenced;

/**
 * Service or log to worker: the request was ignored, because I have seen a greater fencing token.
 */
export type Refused = Stale;

interface Logging {
  readonly params: Mode;
  readonly emits: Sent<Append>;
}

/** Updates the worker immediately, and the log once it has replied. */
const log = sharedEffect<Entry & { readonly log: ProcessId; readonly fence: number }, Logging>(
  enqueueActions(({ context, enqueue }, mode) => {
    const { log: to, position, fence } = context;
    enqueue.assign({ mode });
    enqueue.emit({ type: 'append', to, mode, position, fence });
  }),
);

/**
 * A worker. It acquires the lock, reads the log, and continues the saga from there like an
 * orchestrator. Before it sends a request to a service, it waits until the log has recorded it. It
 * stops when it is refused.
 *
 * Source: the orchestrator of the saga spec.
 * Differs: the log is a separate process. The worker doesn't retry: messages are lost only if a
 * worker fails, and then another one takes over.
 * Left out: extending the lock, and checking the clock.
 */
const worker = setup({
  types: {
    input: {} as {
      readonly lock: ProcessId;
      readonly log: ProcessId;
      /** The services, in the order of their steps. */
      readonly services: readonly [ProcessId, ...ProcessId[]];
    },
    context: {} as Entry & {
      readonly lock: ProcessId;
      readonly log: ProcessId;
      readonly services: readonly [ProcessId, ...ProcessId[]];
      /** The fencing token of the lock; 0 before the worker has held it. */
      readonly fence: number;
    },
    events: {} as
      | { type: 'job' }
      | Received<Granted | Taken | Claimed | Appended | Refused | Ok | Fail | CompOk>,
    emitted: {} as Sent<Acquire | Release | Claim | Append | FencedExec | FencedComp>,
  },
  guards: {
    ...progressGuards,
    isCurrent: ({ context }, { fence }: { readonly fence: number }) => fence === context.fence,
    isLogged: ({ context }, { fence, mode, position }: Appended) =>
      fence === context.fence && mode === context.mode && position === context.position,
  },
  actions: {
    acquire: send(({ context }) => context.lock, { type: 'acquire' }),
    storeFence: assign({ fence: (_, { fence }: Granted) => fence }),
    release: send(
      ({ context }) => context.lock,
      ({ context: { fence } }) => ({ type: 'release', fence }),
    ),
    claim: send(
      ({ context }) => context.log,
      ({ context: { fence } }) => ({ type: 'claim', fence }),
    ),
    storeEntry: assign((_, { mode, position }: Claimed) => ({ mode, position })),
    log,
    ...progressActions,
    sendExec: send(
      ({ context }) => serviceAt(context),
      ({ context: { log, fence } }) => ({ type: 'exec', saga: log, fence }),
    ),
    sendComp: send(
      ({ context }) => serviceAt(context),
      ({ context: { log, fence } }) => ({ type: 'comp', saga: log, fence }),
    ),
    resetProgress: assign({ mode: 'idle', position: 0, fence: 0 }),
  },
  delays: { stepTimeout: 5000 },
}).createMachine({
  id: 'worker',
  meta: { faultline: { mainPath: ['claiming', 'running.stepDone', 'running.done', 'finished'] } },
  context: ({ input }) => ({ ...input, mode: 'idle', position: 0, fence: 0 }),
  initial: 'idle',
  states: {
    idle: { entry: 'resetProgress', on: { job: 'acquiring' } },
    acquiring: {
      entry: 'acquire',
      on: {
        granted: { target: 'claiming', actions: withEvent('storeFence') },
        taken: 'idle',
      },
    },
    claiming: {
      entry: 'claim',
      on: {
        claimed: {
          guard: withEvent('isCurrent'),
          target: 'running',
          actions: withEvent('storeEntry'),
        },
        stale: { guard: withEvent('isCurrent'), target: 'idle' },
      },
    },
    running: {
      initial: 'starting',
      // Another worker has the lock. This one lost it without noticing.
      on: { stale: { guard: withEvent('isCurrent'), target: 'idle' } },
      states: {
        starting: {
          always: [
            { guard: { type: 'isIn', params: 'forward' }, target: 'forward' },
            { guard: { type: 'isIn', params: 'compensating' }, target: 'compensating' },
            { guard: { type: 'isIn', params: 'done' }, target: 'done' },
            { guard: { type: 'isIn', params: 'aborted' }, target: 'aborted' },
            { target: 'forward' },
          ],
        },
        // The fencing token orders workers, but not the messages of one worker. So the worker waits
        // for the reply of the log.
        forward: {
          entry: { type: 'log', params: 'forward' },
          on: { appended: { guard: withEvent('isLogged'), target: 'executing' } },
        },
        executing: {
          entry: 'sendExec',
          on: {
            ok: { guard: withEvent('isExpected'), target: 'stepDone', actions: 'nextStep' },
            fail: { guard: withEvent('isExpected'), target: 'stepUndone', actions: 'previousStep' },
          },
          after: { stepTimeout: 'compensating' },
        },
        stepDone: { always: [{ guard: 'allExecuted', target: 'done' }, { target: 'forward' }] },
        compensating: {
          entry: { type: 'log', params: 'compensating' },
          on: { appended: { guard: withEvent('isLogged'), target: 'undoing' } },
        },
        undoing: {
          entry: 'sendComp',
          on: {
            compOk: {
              guard: withEvent('isExpected'),
              target: 'stepUndone',
              actions: 'previousStep',
            },
          },
        },
        stepUndone: {
          always: [{ guard: 'allCompensated', target: 'aborted' }, { target: 'compensating' }],
        },
        // The worker keeps the lock until the log has recorded the end of the saga.
        done: {
          entry: { type: 'log', params: 'done' },
          on: { appended: { guard: withEvent('isLogged'), target: '#worker.finished' } },
        },
        aborted: {
          entry: { type: 'log', params: 'aborted' },
          on: { appended: { guard: withEvent('isLogged'), target: '#worker.finished' } },
        },
      },
    },
    finished: { entry: 'release' },
  },
});

/** The size of the model, and its faults. */
const parameters = {
  workers: integer({ min: 1, max: 4, default: 2, says: 'how many workers' }),
  services: integer({ min: 1, max: 4, says: 'how many steps the saga has' }),
  sagas: integer({
    min: 1,
    max: 2,
    says: 'how many sagas use the same services; workers are assigned to them in turn',
  }),
  expires: boolean({ default: true, says: 'whether the lock can expire' }),
  fences: integer({ min: 1, max: 6, default: 2, says: 'how often the lock is granted' }),
  crashes: integer({ min: 0, max: 3, says: 'how many crashes in total' }),
  pauses: integer({ min: 0, max: 2, says: 'how many pauses of workers in total' }),
  partitions: integer({
    min: 0,
    max: 2,
    says: 'how often a process is partitioned, which loses its messages',
  }),
};

/** Workers that share a lock, a log for each saga, and a service for each step. */
export const roles = ({ workers, services, sagas, expires }: ValuesOf<typeof parameters>) => {
  const [first = 'service1', ...others]: ProcessId[] = processIds('service', services);
  return {
    lock: role(expires ? lock : lastingLock),
    log: sagas === 1 ? role(logChart) : role(logChart, { count: sagas }),
    worker: role(worker, {
      count: workers,
      input: ({ index }) => ({
        lock: 'lock',
        services: [first, ...others],
        log: sagas === 1 ? 'log' : `log${(index % sagas) + 1}`,
      }),
      stimuli: ['job'],
      symmetric: sagas === 1,
    }),
    service: role(service, {
      count: services,
      input: {},
      durable: ['ledger', 'last'],
      stimuli: ['sellOut', 'restock'],
    }),
  };
};

/** A saga that several workers can run. The worker that holds the lock continues it. */
export const microservices = defineProtocol({
  id: 'microservices',
  title: 'Microservices with a lock and a saga',
  about:
    'This application books a trip at several services, even if the program that runs the booking crashes. There are several such programs, the workers, and any of them can take over: the one that holds the lock. The lock expires, and its former holder may not notice, so for a while two workers may run the same booking. The lock alone therefore protects nothing. So each new holder also gets a higher number, its fencing token. The log of the saga and all services reject older tokens. The log records the progress of the saga, and a worker logs each request before sending it.',
  source: 'Garcia-Molina & Salem 1987; Kleppmann 2016',
  parameters,
  sizes: {
    tiny: { workers: 2, services: 1, fences: 2 },
    small: { workers: 2, services: 2, fences: 2 },
    paused: { workers: 2, services: 1, fences: 2, pauses: 1 },
    partitioned: { workers: 2, services: 1, fences: 2, partitions: 1 },
    isolated: { workers: 2, services: 2, sagas: 2, expires: false, fences: 2 },
    shared: { workers: 3, services: 1, sagas: 2, fences: 2 },
    medium: { workers: 2, services: 1, fences: 2, crashes: 1 },
    large: { workers: 2, services: 2, fences: 3 },
  },
  sizeDescriptions: {
    paused: 'a worker pauses',
    partitioned: 'a partition cuts off a process',
    isolated: 'two sagas, and a lock that never expires',
    shared: 'three workers run two sagas on one service',
  },
  roles,
  // A repeated request that is still in flight is not added again.
  network: { order: 'set' },
  faults: ({ crashes, pauses, partitions }) => ({
    crash: { roles: ['worker', 'service'], max: crashes, restart: true },
    ...(pauses > 0 && { pause: { roles: ['worker'], max: pauses } }),
    ...(partitions > 0 && {
      partition: { max: partitions, shapes: ['isolated'], messages: 'dropped' },
    }),
  }),
  constraint: (view) => view.process('lock').context.fence <= view.parameters.fences,
  properties,
  monitors,
  promises: [
    {
      asLongAs: 'services keep their disks, and no message arrives twice',
      properties: ['sagaAtomicity', 'exactlyOnceEffect', 'reverseOrder', 'fencingSafety'],
    },
    {
      asLongAs: 'no message is lost, and the lock of a crashed worker expires',
      properties: ['finishes'],
    },
    { asLongAs: 'the lock never expires', properties: ['oneAtWork', 'noDirtyRead'] },
  ],
  tradeOffs: ['oneAtWork', 'noDirtyRead'],
  mutations,
  expectations: ({ workers, sagas, expires, fences, crashes, partitions }) => ({
    // Two workers can run a saga at the same time only if the first one can lose the lock.
    ...(expires &&
      workers > 1 &&
      fences > 1 && { oneAtWork: 'violated', ...(sagas > 1 && { noDirtyRead: 'violated' }) }),
    ...(workers < sagas && { canFinish: 'violated' }),
    ...((!expires || workers <= sagas) && {
      canTakeOver: 'violated',
      canUndoForAnother: 'violated',
    }),
    ...(!expires && (sagas === 1 || workers === 1) && { canBeRefused: 'violated' }),
    // A single worker is refused only if it crashed and forgot that it had the lock.
    ...(workers === 1 && crashes === 0 && { canBeRefused: 'violated' }),
    // A crashed worker keeps a lock that doesn't expire, and lost messages are not sent again.
    ...(((!expires && crashes > 0) || partitions > 0) && { finishes: 'violated' }),
  }),
  looks,
  sentences,
});
