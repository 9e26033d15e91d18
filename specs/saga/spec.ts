import {
  boolean,
  broadcast,
  defineProtocol,
  integer,
  processIds,
  reply,
  role,
  send,
  withEvent,
  type ProcessId,
  type Received,
  type Sent,
  type ValuesOf,
} from '#faultline';
import { assign, emit, setup } from 'xstate';
import { restartTimer } from '../raft/restart-timer.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';
import { confirmingOrchestrator, lockingService, withPivot } from './options/options.ts';
import { monitors, noLostUpdate, properties } from './properties.ts';
import { survivors } from './survivors.ts';
import { progressActions, progressGuards, serviceAt } from './progress.ts';

/** Orchestrator to service: execute your step (T). The sender identifies the saga. */
export type Exec = { readonly type: 'exec' };

/** The step was executed. */
export type Ok = { readonly type: 'ok' };

/** The step was not executed, and never will be. */
export type Fail = { readonly type: 'fail' };

/** Orchestrator to service: compensate your step (C), whether or not it was executed. */
export type Comp = { readonly type: 'comp' };

/** The step has no effect, and never will have one again. */
export type CompOk = { readonly type: 'compOk' };

/** Orchestrator to service, if there are locks: the saga is done, so your step is final. */
type Confirm = { readonly type: 'confirm' };

/** Observed: a step of a saga was executed or compensated. */
export type Effect =
  | { readonly type: 'executed'; readonly saga: ProcessId }
  | { readonly type: 'compensated'; readonly saga: ProcessId };

/** The progress of a saga. */
export type Mode = 'idle' | 'forward' | 'compensating' | 'done' | 'aborted';

/**
 * What a service knows about one saga. `failed`: its step could not be executed. `tombstone`: the
 * compensation arrived before the step. `confirmed`: the step was executed and will never be
 * compensated.
 */
export type Entry = 'executed' | 'confirmed' | 'compensated' | 'failed' | 'tombstone';

/** The log of a saga, which survives a crash. */
export interface Log {
  readonly mode: Mode;
  /** The index of the current service; -1 when no step is left to compensate. */
  readonly position: number;
}

/**
 * The orchestrator of one saga. It asks one service after another to execute its step. If a step
 * fails, it compensates every step that may have taken effect, starting with the last one.
 *
 * Source: Garcia-Molina & Salem 1987: a saga, its compensating transactions, backward recovery.
 * Left out: parallel steps.
 */
export const orchestrator = setup({
  types: {
    input: {} as {
      /** The services, in the order of their steps. */
      readonly services: readonly [ProcessId, ...ProcessId[]];
      /** The log that a restarted orchestrator finds. */
      readonly recovered?: Log;
    },
    context: {} as Log & { readonly services: readonly [ProcessId, ...ProcessId[]] },
    events: {} as { type: 'begin' } | Received<Ok | Fail | CompOk>,
    emitted: {} as Sent<Exec | Comp | Confirm>,
  },
  guards: { ...progressGuards },
  actions: {
    ...progressActions,
    log: assign((_, mode: Mode) => ({ mode })),
    sendExec: send(({ context }) => serviceAt(context), { type: 'exec' }),
    restartRetry: restartTimer('retryTimeout', 'orchestrator.forward'),
    sendComp: send(({ context }) => serviceAt(context), { type: 'comp' }),
    // Only for the option `locks`.
    sendConfirm: broadcast(({ context }) => context.services, { type: 'confirm' }),
  },
  delays: { retryTimeout: 1000, stepTimeout: 5000 },
}).createMachine({
  id: 'orchestrator',
  meta: { faultline: { mainPath: ['idle', 'forward', 'stepDone', 'done'] } },
  context: ({ input: { services, recovered } }) => ({
    services,
    mode: recovered?.mode ?? 'idle',
    position: recovered?.position ?? 0,
  }),
  initial: 'starting',
  states: {
    // After a restart, continue where the log ends, and repeat the last message.
    starting: {
      always: [
        { guard: { type: 'isIn', params: 'forward' }, target: 'forward' },
        { guard: { type: 'isIn', params: 'compensating' }, target: 'compensating' },
        { guard: { type: 'isIn', params: 'done' }, target: 'done' },
        { guard: { type: 'isIn', params: 'aborted' }, target: 'aborted' },
        { target: 'idle' },
      ],
    },
    idle: { on: { begin: 'forward' } },
    // Write the log before sending the message.
    forward: {
      entry: [{ type: 'log', params: 'forward' }, 'sendExec'],
      on: {
        ok: { guard: withEvent('isExpected'), target: 'stepDone', actions: 'nextStep' },
        // A failed step has no effect, so compensation starts with the step before it.
        fail: { guard: withEvent('isExpected'), target: 'stepUndone', actions: 'previousStep' },
      },
      after: {
        // Re-entering the state would also restart `stepTimeout`, which then would never fire.
        retryTimeout: { actions: ['sendExec', 'restartRetry'] },
        // The step may have been executed, or may still be. So compensation starts with this step.
        stepTimeout: 'compensating',
      },
    },
    stepDone: { always: [{ guard: 'allExecuted', target: 'done' }, { target: 'forward' }] },
    // A compensation can be slow, but it can't fail. Repeat the request until it is confirmed.
    compensating: {
      entry: [{ type: 'log', params: 'compensating' }, 'sendComp'],
      on: {
        compOk: { guard: withEvent('isExpected'), target: 'stepUndone', actions: 'previousStep' },
      },
      after: { retryTimeout: { target: 'compensating', reenter: true } },
    },
    stepUndone: {
      always: [{ guard: 'allCompensated', target: 'aborted' }, { target: 'compensating' }],
    },
    done: { entry: { type: 'log', params: 'done' } },
    aborted: { entry: { type: 'log', params: 'aborted' } },
  },
});

/**
 * What a service does with requests, also in other kinds of sagas.
 *
 * @param first - Transitions that are tried before all others for each request.
 */
export const serving = <const First extends readonly object[]>(...first: First) =>
  ({
    initial: 'available',
    on: {
      // The step was requested before, or has been compensated already.
      exec: [{ guard: withEvent('wasInEffect'), actions: 'answerOk' }, { actions: 'answerFail' }],
      comp: [
        ...first,
        {
          guard: withEvent('isInEffect'),
          actions: [
            { type: 'record', params: 'compensated' },
            { type: 'observe', params: 'compensated' },
            'answerCompOk',
          ],
        },
        // The request for the step may still be in flight. The tombstone makes the service refuse
        // it.
        {
          guard: withEvent('isNew'),
          actions: [{ type: 'record', params: 'tombstone' }, 'answerCompOk'],
        },
        { actions: 'answerCompOk' },
      ],
    },
    states: {
      available: {
        on: {
          exec: [
            ...first,
            {
              guard: withEvent('isNew'),
              actions: [
                { type: 'record', params: 'executed' },
                { type: 'observe', params: 'executed' },
                'answerOk',
              ],
            },
          ],
          sellOut: 'soldOut',
        },
      },
      // A failure is final: a duplicate of the request must not succeed after a restock.
      soldOut: {
        on: {
          exec: [
            ...first,
            {
              guard: withEvent('isNew'),
              actions: [{ type: 'record', params: 'failed' }, 'answerFail'],
            },
          ],
          restock: 'available',
        },
      },
    },
  }) as const;

/** What a service knows about each saga. It survives a crash. */
export type Ledger = Readonly<Record<ProcessId, Entry>>;

/**
 * A service that executes one step of each saga, and compensates it on request. Both take effect at
 * most once, even if requests are duplicated or arrive in another order.
 *
 * Source: Garcia-Molina & Salem 1987: a transaction of a saga and its compensating transaction.
 * Differs: in the paper the database system runs the transactions itself. Here they are requested
 * by messages that can be lost, duplicated and delayed, so a service has to remember each saga.
 */
export const service = setup({
  types: {
    /** The ledger that a restarted service finds. */
    input: {} as { readonly recovered: { readonly ledger: Ledger } | undefined },
    context: {} as { readonly ledger: Ledger },
    events: {} as Received<Exec | Comp | Confirm> | { type: 'sellOut' | 'restock' },
    emitted: {} as Sent<Ok | Fail | CompOk> | Effect,
  },
  guards: {
    isNew: ({ context }, { from }: Received<Exec | Comp>) => context.ledger[from] === undefined,
    isInEffect: ({ context }, { from }: Received<Exec | Comp>) =>
      context.ledger[from] === 'executed',
    wasInEffect: ({ context }, { from }: Received<Exec | Comp>) =>
      ['executed', 'confirmed', 'compensated'].includes(context.ledger[from] ?? ''),
    // Only for the option `locks`: another saga has a step here that may still be compensated.
    isLocked: ({ context }, { from }: Received<Exec>) =>
      context.ledger[from] === undefined && Object.values(context.ledger).includes('executed'),
  },
  actions: {
    record: assign({
      ledger: ({ context, event }, entry: Entry) =>
        'from' in event ? { ...context.ledger, [event.from]: entry } : context.ledger,
    }),
    observe: emit(({ event }, type: Effect['type']) => ({
      type,
      saga: 'from' in event ? event.from : '',
    })),
    answerOk: reply({ type: 'ok' }),
    answerFail: reply({ type: 'fail' }),
    answerCompOk: reply({ type: 'compOk' }),
  },
}).createMachine({
  id: 'service',
  meta: { faultline: { mainPath: [] } },
  context: ({ input: { recovered } }) => ({ ledger: recovered?.ledger ?? {} }),
  ...serving(),
});

/** The size of the model, and its faults. */
const parameters = {
  services: integer({ min: 1, max: 12, default: 2, says: 'how many steps a saga has' }),
  sagas: integer({ min: 1, max: 3, says: 'how many sagas use the same services' }),
  crashes: integer({ min: 0, max: 3, default: 1, says: 'how many crashes in total' }),
  locks: boolean({ says: 'whether a service locks out other sagas until a saga has ended' }),
  pivot: integer({
    min: 0,
    max: 5,
    says: "the first step that can't be compensated; 0 means none",
  }),
  interrupts: boolean({
    says: 'whether only orchestrators crash, but also between logging and sending',
  }),
};

/** One orchestrator for each saga, and one service for each step. */
export const roles = ({ services, sagas, locks, pivot }: ValuesOf<typeof parameters>) => {
  const [first = 'service1', ...others]: ProcessId[] = processIds('service', services);
  const chart = locks ? confirmingOrchestrator(orchestrator) : orchestrator;
  return {
    orchestrator: role(pivot === 0 ? chart : withPivot(chart, pivot), {
      count: sagas,
      input: { services: [first, ...others] },
      durable: ['mode', 'position'],
      stimuli: ['begin'],
    }),
    service: role(locks ? lockingService(service) : service, {
      count: services,
      input: {},
      durable: ['ledger'],
      // Steps after the pivot can't fail.
      stimuli: ({ index }) => (pivot === 0 || index < pivot ? ['sellOut', 'restock'] : []),
    }),
  };
};

/** Orchestrated sagas, over a network that loses, repeats and delays messages. */
export const saga = defineProtocol({
  id: 'saga',
  title: 'Saga',
  about:
    "A saga is a transaction across services that have no common database. A trip, for example, needs a seat, a room and a car. Each service executes its step on its own, one after another, and an orchestrator logs the progress. If a step fails, or its outcome is unknown, the orchestrator compensates every step that may have taken effect, starting with the last one. A compensation may take long, but it can't fail. In the end all steps are in effect or none are. In between, others see a trip that is half booked, and a seat that is returned later: a saga is atomic, but not isolated.",
  source: 'Garcia-Molina & Salem 1987',
  parameters,
  sizes: {
    tiny: { services: 2, crashes: 0 },
    small: { services: 1, sagas: 2, crashes: 1 },
    medium: { services: 2, crashes: 2 },
    large: { services: 3, crashes: 0 },
    locked: { services: 1, sagas: 2, crashes: 0, locks: true },
    pivot: { services: 3, crashes: 0, pivot: 2 },
    interrupted: { services: 2, crashes: 1, interrupts: true },
  },
  sizeDescriptions: {
    locked: 'a service locks out other sagas',
    pivot: "the second step can't be compensated",
    interrupted: 'the orchestrator can crash between logging and sending',
  },
  roles,
  // A repeated message that is still in flight is not added again, so there are finitely many
  // states.
  network: { order: 'set', loss: { max: 'unbounded' }, duplication: { max: 'unbounded' } },
  // A service executes a step and records it in one local transaction, which no crash can divide.
  faults: ({ crashes, interrupts }) => ({
    crash: {
      max: crashes,
      restart: true,
      ...(interrupts && { roles: ['orchestrator'], cutsBroadcast: true }),
    },
  }),
  faultNote: (_, { faults: { crash } }) =>
    crash?.cutsBroadcast === true && crash.roles === undefined
      ? 'A crash within a step divides the local transaction of a service, which a saga assumes to be atomic. To spare the services, add --interrupts.'
      : undefined,
  properties,
  monitors: (size: { readonly services: number }) => ({ ...monitors(size), noLostUpdate }),
  // Sagas are not isolated: others see their effects before they end, even if they are compensated
  // later. Locks prevent this.
  expectations: ({ services, sagas, crashes, locks, pivot }) => ({
    ...(services > 1 && { isolation: 'violated' }),
    ...(sagas > 1 && !locks && { noDirtyRead: 'violated' }),
    // An update is lost when an earlier one is compensated. After the pivot, this can't happen.
    ...(sagas > 1 && !locks && pivot !== 1 && { noLostUpdate: 'violated' }),
    ...(crashes === 0 && { canRecover: 'violated' }),
    ...(pivot > 0 && pivot <= services && { canUndoUnknown: 'violated' }),
    ...(pivot === 1 && { canUndoNothing: 'violated' }),
  }),
  promises: [
    {
      asLongAs: 'the orchestrator and the services keep their disks',
      properties: ['sagaAtomicity', 'exactlyOnceEffect', 'reverseOrder', 'stability', 'finishes'],
    },
    {
      asLongAs: 'a service locks out other sagas until a saga has ended',
      properties: ['noDirtyRead', 'noLostUpdate'],
    },
  ],
  tradeOffs: ['isolation'],
  mutations,
  survivors,
  looks,
  sentences,
});
