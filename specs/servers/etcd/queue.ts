import { send, sharedEffect, withEvent, type ProcessId, type Sent } from '#faultline';
import { assign } from 'xstate';
import type { Key, KeyValue, LeaseId, Txn, TxnResponse, Watch, WatchResponse } from './messages.ts';
import { serverOf, callGuards, guarded, nextCall, reads, unguarded } from './requests.ts';
import type { Calling } from './requests.ts';

/**
 * A queue of keys under a path. A process that has created a key waits until all older ones are
 * deleted. The charts of the lock and of the election share these guards and actions.
 *
 * Source: etcd 2024, `client/v3/concurrency`, `key.go`, waitDeletes.
 * Differs: a watch starts at the revision after the one that was read, not at that one.
 */
export interface Queued extends Calling {
  readonly server: ProcessId;
  readonly lease: LeaseId;
  /** The create revision of its key; 0 before there is one. */
  readonly revision: number;
  /** How many more keys it will create. */
  readonly roundsLeft: number;
  /** How often it can still repeat the request to delete its key. */
  readonly retriesLeft: number;
}

/** The input of a process in the queue. */
export interface Newcomer {
  readonly id: ProcessId;
  readonly server: ProcessId;
  /** How many keys it creates. */
  readonly rounds: number;
  /** How often it repeats the request to delete a key, in total. */
  readonly retries: number;
}

/** The argument of its guards and actions. */
interface About {
  readonly context: Queued;
}

/** The context before it has created a key. */
export function notQueued({ input }: { readonly input: Newcomer }): Queued {
  const { id, server, rounds, retries } = input;
  return { server, lease: id, roundsLeft: rounds, retriesLeft: retries, calls: 0, revision: 0 };
}

/** Guards for replies. They ignore replies to older calls. */
export const guards = {
  ...callGuards,
  mayBegin: ({ context }: About) => context.roundsLeft > 0,
  mayRetry: ({ context }: About) => context.retriesLeft > 0,
  findsNone: ({ context }: About, { call, found }: TxnResponse) =>
    call === context.calls && found[0]?.length === 0,
  hasSucceeded: ({ context }: About, { call, succeeded }: TxnResponse) =>
    call === context.calls && succeeded,
  isDeleted: ({ context }: About, { watch, changes }: WatchResponse) =>
    watch === context.calls && changes.some(({ kind }) => kind === 'delete'),
};

/** An effect that sends a request. */
export interface Asking {
  readonly emits: Sent<Txn | Watch>;
}

/** An effect that sends a request after a reply. */
export interface AskingAfter extends Asking {
  readonly params: TxnResponse;
}

/** The actions of a process in the queue under a path. */
export const effects = (queue: Key) => ({
  nextCall,
  beginRound: sharedEffect<Queued>(assign({ roundsLeft: ({ context }) => context.roundsLeft - 1 })),
  countRetry: sharedEffect<Queued>(
    assign({ retriesLeft: ({ context }) => context.retriesLeft - 1 }),
  ),
  // The key was just created, or existed already.
  storeRevision: sharedEffect<Queued, { readonly params: TxnResponse }>(
    assign({
      revision: (_, { succeeded, revision, found }) =>
        succeeded ? revision : (found[0]?.[0]?.createRevision ?? 0),
    }),
  ),
  // Finds the newest of the older keys.
  findOlder: sharedEffect<Queued, Asking>(
    send(serverOf, ({ context: { calls, revision } }) =>
      reads(calls, queue, { only: 'last', maxCreateRevision: revision - 1 }),
    ),
  ),
  // Watches from the revision after the one it has read.
  watchOlder: watchOlderIn(queue, ({ revision }) => revision + 1),
  // Deletes the key only if the process created it in this round.
  deleteKey: sharedEffect<Queued, Asking>(
    send(serverOf, ({ context: { lease, calls, revision } }) =>
      guarded(calls, {
        key: keyIn(queue, lease),
        createRevision: revision,
        operation: { kind: 'delete', key: keyIn(queue, lease) },
      }),
    ),
  ),
});

/** Watches the older key that was found. */
export const watchOlderIn = (queue: Key, startRevision: (response: TxnResponse) => number) =>
  sharedEffect<Queued, AskingAfter>(
    send(serverOf, ({ context: { calls } }, response) => ({
      type: 'watch',
      watch: calls,
      under: response.found.at(-1)?.[0]?.key ?? queue,
      startRevision: startRevision(response),
    })),
  );

/** Deletes the key without checking who created it. Only mutations use this. */
export const deleteByNameIn = (queue: Key) =>
  sharedEffect<Queued, Asking>(
    send(serverOf, ({ context: { lease, calls } }) =>
      unguarded(calls, [{ kind: 'delete', key: keyIn(queue, lease) }]),
    ),
  );

/** Whether a reply is in flight which says that the last transaction was not executed. */
export function isRefused(
  { id, context }: { readonly id: ProcessId; readonly context: Queued },
  responses: readonly (TxnResponse & { readonly to: ProcessId })[],
): boolean {
  return responses.some(
    ({ to, call, succeeded }) => to === id && call === context.calls && !succeeded,
  );
}

/**
 * Whether the first key of a queue belongs to a process that has crashed or lost its session. Its
 * lease would expire, but a model limits the number of expirations.
 */
export function awaitsExpiry(
  [first]: readonly KeyValue[],
  all: readonly (About & { readonly alive: boolean; matches(state: 'lost'): boolean })[],
): boolean {
  return all.some(
    (one) => one.context.lease === first?.lease && (!one.alive || one.matches('lost')),
  );
}

/** Its own key in the queue under a path. */
export function keyIn(queue: Key, lease: LeaseId): Key {
  return [...queue, lease];
}

/**
 * The states of a process that has created its key, until no older key is left.
 *
 * @param first - The state to enter when no older key is left.
 *
 * Source: etcd 2024, `client/v3/concurrency`, `key.go`, waitDeletes.
 */
export function waitingFor<const First extends string>(first: First) {
  return {
    finding: {
      entry: ['nextCall', 'findOlder'],
      on: {
        txnResponse: [
          { guard: withEvent('findsNone'), target: first },
          { guard: withEvent('isAwaited'), target: 'watching', actions: withEvent('watchOlder') },
        ],
      },
    },
    watching: { on: { watchResponse: { guard: withEvent('isDeleted'), target: 'finding' } } },
  } as const;
}

/**
 * Deletes the key. The reply can be late or lost, so the process repeats the request once, and both
 * may be executed.
 */
export const leaving = {
  entry: ['nextCall', 'deleteKey'],
  on: { txnResponse: { guard: withEvent('isAwaited'), target: 'idle' } },
  after: { retryTimeout: { guard: 'mayRetry', actions: ['countRetry', 'deleteKey'] } },
} as const;
