import { alterChart, reply, withEvent, type ProcessId, type Received, type Sent } from '#faultline';
import { assign, emit, raise, setup } from 'xstate';
import { fencing, isFresh } from '../redis-lock/fencing.ts';
import { serving } from '../saga/spec.ts';
import type { CompOk, Effect, Entry as Done, Fail, Ledger, Ok } from '../saga/spec.ts';
import type {
  Acquire,
  Append,
  Appended,
  Claim,
  Claimed,
  Entry,
  FencedComp,
  FencedExec,
  Granted,
  Refused,
  Release,
  Taken,
} from './spec.ts';

/**
 * A lock with fencing tokens, as its clients see it. It has one holder at a time, can expire, and
 * gets a greater token each time.
 *
 * Source: Gray & Cheriton 1989; Kleppmann 2016, "Making the lock safe with fencing".
 * Left out: how the lock is implemented. Redis, ZooKeeper and etcd locks have their own specs.
 */
export const lock = setup({
  types: {
    context: {} as {
      /** The holder of the lock; `null` while it is free. */
      readonly holder: ProcessId | null;
      /** How often the lock was granted. This is the current fencing token. */
      readonly fence: number;
    },
    events: {} as Received<Acquire | Release>,
    emitted: {} as Sent<Granted | Taken>,
  },
  guards: {
    isCurrent: ({ context }, fence: number) => fence === context.fence,
  },
  actions: {
    grant: assign(({ context }, holder: ProcessId) => ({ holder, fence: context.fence + 1 })),
    free: assign({ holder: null }),
    answerGranted: reply(({ context }) => ({ type: 'granted', fence: context.fence })),
    answerTaken: reply({ type: 'taken' }),
  },
  delays: { expiry: 30_000 },
}).createMachine({
  id: 'lock',
  context: { holder: null, fence: 0 },
  initial: 'free',
  states: {
    free: {
      on: {
        acquire: {
          target: 'held',
          actions: [{ type: 'grant', params: ({ event }) => event.from }, 'answerGranted'],
        },
      },
    },
    held: {
      on: {
        acquire: { actions: 'answerTaken' },
        release: {
          guard: { type: 'isCurrent', params: ({ event }) => event.fence },
          target: 'free',
          actions: 'free',
        },
      },
      after: { expiry: { target: 'free', actions: 'free' } },
    },
  },
});

/** The same lock without expiry. */
export const lastingLock = alterChart(lock, { states: { held: { after: undefined } } });

/**
 * The durable log of one saga. In the orchestrated saga, the orchestrator keeps it. Here, it is
 * available to the worker that holds the lock.
 *
 * Differs: a saga of Garcia-Molina & Salem 1987 has one executor. Here, another worker can take
 * over, and the old one may not notice.
 */
export const log = setup({
  types: {
    context: {} as Entry & {
      /** The fencing token of the worker that has claimed the log; 0 before the first. */
      readonly fence: number;
    },
    events: {} as Received<Claim | Append>,
    emitted: {} as Sent<Claimed | Appended | Refused>,
  },
  guards: {
    isNewer: ({ context }, { fence }: Claim) => fence > context.fence,
    isOwner: ({ context }, { fence }: Append) => fence === context.fence,
  },
  actions: {
    take: assign({ fence: (_, { fence }: Claim) => fence }),
    write: assign((_, { mode, position, fence }: Append) => ({ mode, position, fence })),
    answerClaimed: reply(({ context: { mode, position, fence } }) => {
      return { type: 'claimed', mode, position, fence };
    }),
    answerAppended: reply((_, { mode, position, fence }: Append) => {
      return { type: 'appended', mode, position, fence };
    }),
    refuse: reply((_, { fence }: Claim | Append) => ({ type: 'stale', fence })),
  },
}).createMachine({
  id: 'log',
  context: { mode: 'idle', position: 0, fence: 0 },
  initial: 'ready',
  states: {
    ready: {
      on: {
        claim: [
          { guard: withEvent('isNewer'), actions: [withEvent('take'), 'answerClaimed'] },
          { actions: withEvent('refuse') },
        ],
        append: [
          {
            guard: withEvent('isOwner'),
            actions: [withEvent('write'), withEvent('answerAppended')],
          },
          { actions: withEvent('refuse') },
        ],
      },
    },
  },
});

/** The durable data of a service. */
export interface Stored {
  readonly ledger: Ledger;
  /** The greatest fencing token it has accepted; 0 before the first. */
  readonly last: number;
}

/**
 * A service of a saga that checks the fencing token of each request first.
 *
 * Source: the service of the saga spec; Kleppmann 2016, "Making the lock safe with fencing".
 */
export const service = setup({
  types: {
    input: {} as { readonly recovered: Stored | undefined },
    context: {} as Stored,
    events: {} as Received<FencedExec | FencedComp> | { type: 'sellOut' | 'restock' },
    emitted: {} as Sent<Ok | Fail | CompOk | Refused> | Effect,
  },
  guards: {
    isLate: ({ context, event }) => 'fence' in event && !isFresh(context.last, event.fence),
    // A request that is not late and has a different token must have a greater one.
    isAhead: ({ context, event }) => 'fence' in event && event.fence !== context.last,
    isNew: ({ context }, { saga }: { readonly saga: ProcessId }) =>
      context.ledger[saga] === undefined,
    isInEffect: ({ context }, { saga }: { readonly saga: ProcessId }) =>
      context.ledger[saga] === 'executed',
    wasInEffect: ({ context }, { saga }: { readonly saga: ProcessId }) =>
      context.ledger[saga] === 'executed' || context.ledger[saga] === 'compensated',
  },
  actions: {
    storeFence: assign({
      last: ({ context, event }) => ('fence' in event ? event.fence : context.last),
    }),
    reprocess: raise(({ event }) => event),
    record: assign({
      ledger: ({ context, event }, entry: Done) =>
        'saga' in event ? { ...context.ledger, [event.saga]: entry } : context.ledger,
    }),
    observe: emit(({ event }, type: Effect['type']) => ({
      type,
      saga: 'saga' in event ? event.saga : '',
    })),
    refuse: reply(({ event }) => ({ type: 'stale', fence: 'fence' in event ? event.fence : 0 })),
    answerOk: reply({ type: 'ok' }),
    answerFail: reply({ type: 'fail' }),
    answerCompOk: reply({ type: 'compOk' }),
  },
}).createMachine({
  id: 'service',
  meta: { faultline: { mainPath: [] } },
  context: ({ input: { recovered } }) => recovered ?? { ledger: {}, last: 0 },
  ...serving(...fencing),
});
