import { withEvent, type MutationsOf } from '#faultline';
import { emit, fromPromise } from 'xstate';
import { replicate } from './options/options.ts';
import { extendWithoutWait } from './options/replicated-expiry.ts';
import type { roles } from './spec.ts';

/** All messages arrive instantly, so only the bug can be the cause. */
const instant = { timeouts: 'timed', tick: 10, delayMax: 0 } as const;

/** Deletes the key, whatever its value is. */
const sendDel = emit({ type: 'del', to: 'server' });

/** A server whose clock can be set forward at any moment, so that its key expires at once. */
export const clockJumps = {
  states: {
    present: {
      invoke: {
        id: 'clockJump',
        src: fromPromise(() => new Promise(() => undefined)),
        onDone: { target: 'absent', actions: 'deleteKey' },
      },
    },
  },
};

/**
 * Bugs in the lock.
 *
 * The parameters are the smallest that show each bug. A stimulus (`acquire`, `work`, `release`), a
 * delivery, a tick, the expiry of a key, a pause and a resumption are one step each.
 */
export const mutations = {
  'del-without-token': {
    says: 'a client releases the lock with DEL, even if the key belongs to another client',
    violates: 'ownerOnlyRelease',
    steps: 5,
    parameters: { timed: false },
    charts: { server: { guards: { ownsKey: () => true } } },
  },
  'plain-del': {
    says: 'a holder releases the lock with a plain DEL, although its key has expired during a pause',
    violates: 'ownerOnlyRelease',
    steps: 13,
    parameters: { pauses: 1 },
    time: instant,
    charts: {
      server: { states: { present: { on: { del: { target: 'absent', actions: 'deleteKey' } } } } },
      client: { states: { 'trying.holding.resting': { on: { release: { actions: sendDel } } } } },
    },
  },
  'no-expiry': {
    says: 'the key has no time to live (SETNX), so it stays until a client deletes it',
    violates: 'deadlockFreedom',
    steps: 4,
    charts: {
      server: { states: { present: { after: undefined } } },
    },
  },
  'no-client-deadline': {
    says: 'a client that holds the lock never checks its clock',
    violates: 'mutualExclusion',
    steps: 10,
    charts: {
      client: {
        states: {
          trying: { after: undefined },
          'trying.acquiring': {
            after: { validity: { target: '#client.idle', actions: 'releaseLock' } },
          },
        },
      },
    },
  },
  'deadline-from-reply': {
    says: "a client starts the validity time at the server's reply instead of its own request",
    violates: 'mutualExclusion',
    steps: 10,
    charts: {
      client: {
        states: {
          trying: { after: undefined },
          'trying.acquiring': {
            after: { validity: { target: '#client.idle', actions: 'releaseLock' } },
          },
          'trying.holding': { after: { validity: '#client.idle' } },
        },
      },
    },
  },
  'no-margin': {
    says: 'a client uses the lock until the exact instant its key expires, without a safety margin',
    violates: 'mutualExclusion',
    steps: 10,
    charts: { client: { delays: { validity: 30 } } },
  },
  'no-fence': {
    says: 'the resource accepts every write, so a late one can overwrite those of the next holder',
    violates: 'fencingSafety',
    steps: 11,
    parameters: { timed: false },
    charts: { resource: { guards: { isFresh: () => true } } },
  },
  'no-fence-under-pause': {
    says: 'the resource accepts every write, and a client pauses between its last clock check and the write',
    violates: 'fencingSafety',
    steps: 16,
    parameters: { pauses: 1 },
    time: instant,
    charts: { resource: { guards: { isFresh: () => true } } },
  },
  'strict-greater': {
    says: 'the resource requires a greater fencing token each time, so a holder can write only once',
    violates: 'holderWrites',
    steps: 9,
    parameters: { timed: false },
    charts: {
      resource: { guards: { isFresh: ({ context }, { fence }) => fence > context.last } },
    },
  },
  'async-write': {
    says: 'a holder releases the lock while its write is in flight; locks never expire, and the resource accepts every write',
    violates: 'fencingSafety',
    steps: 12,
    parameters: { timed: false },
    charts: {
      server: { states: { present: { after: undefined } } },
      resource: { guards: { isFresh: () => true } },
      client: {
        states: {
          trying: { after: undefined },
          'trying.holding.writing': {
            on: { release: { target: '#client.idle', actions: 'releaseLock' } },
          },
        },
      },
    },
  },
  'extend-without-token': {
    says: 'a client extends the key with PEXPIRE, even if it belongs to another client',
    violates: 'mutualExclusion',
    steps: 13,
    parameters: { extensions: 1 },
    charts: {
      server: {
        states: {
          present: {
            on: {
              compareAndExpire: {
                target: 'present',
                reenter: true,
                actions: withEvent('answerExtended'),
              },
            },
          },
        },
      },
    },
  },
  'counts-on-extension': {
    says: 'a client continues to use the lock after it requests an extension, before the server replies',
    violates: 'mutualExclusion',
    steps: 11,
    parameters: { extensions: 1 },
    charts: {
      client: { states: { renewing: { always: 'trying.holding' } } },
    },
  },
  'extends-from-reply': {
    says: "a client starts the validity time of an extension at the server's reply instead of its own request",
    violates: 'mutualExclusion',
    steps: 13,
    parameters: { extensions: 1 },
    charts: {
      client: {
        states: {
          'trying.extending': {
            on: {
              extended: { guard: withEvent('isCurrent'), target: '#client.counting' },
            },
          },
          counting: { always: 'trying.holding' },
        },
      },
    },
  },
  'failover-async-replica': {
    says: 'the server replies before its replica has the key, and then fails over to the replica',
    violates: 'mutualExclusion',
    steps: 10,
    parameters: { crashes: 1, replicated: true },
    charts: {
      server: {
        states: {
          absent: {
            on: {
              set: { actions: [withEvent('setKey'), replicate, withEvent('answerOk')] },
            },
          },
        },
      },
    },
  },
  'clock-jump': {
    says: "the server's clock jumps by a whole time to live, which no margin covers",
    violates: 'mutualExclusion',
    steps: 7,
    charts: { client: { delays: { validity: 10 } }, server: clockJumps },
  },
  'volatile-restart': {
    says: 'the server loses the key when it restarts, as after a power failure with appendfsync everysec',
    violates: 'mutualExclusion',
    steps: 8,
    faults: { crash: { roles: ['server'], max: 1, restart: true, amnesia: 1 } },
  },
  'failover-async-extension': {
    says: 'the server confirms an extension before its replica has it, and then fails over to the replica',
    violates: 'mutualExclusion',
    steps: 21,
    parameters: { extensions: 1, crashes: 1, replicated: true, copies: 'sync' },
    charts: {
      server: {
        on: { prolonged: undefined },
        states: { present: { on: { compareAndExpire: { 0: { actions: extendWithoutWait } } } } },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
