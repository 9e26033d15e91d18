import { sharedEffect, type ProcessId } from '#faultline';
import { assign } from 'xstate';
import type { Key, Operation, RangeFilters, Txn } from './messages.ts';

/** The context of a process that numbers its calls and watches. Replies repeat the number. */
export interface Calling {
  /** The number of calls so far, which is also the number of the last one. */
  readonly calls: number;
}

/** The server. */
export const serverOf = ({ context }: { readonly context: { readonly server: ProcessId } }) =>
  context.server;

/** Guards that accept only replies to the last call, or messages of the last watch. */
export const callGuards = {
  isAwaited: ({ context }: { readonly context: Calling }, { call }: { readonly call: number }) =>
    call === context.calls,
  isMine: ({ context }: { readonly context: Calling }, { watch }: { readonly watch: number }) =>
    watch === context.calls,
};

/** Increments the number of calls. */
export const nextCall = sharedEffect<Calling>(
  assign({ calls: ({ context }) => context.calls + 1 }),
);

/** A transaction that only reads. */
export function reads(call: number, under: Key, options: RangeFilters = {}): Txn<never> {
  return unguarded<never>(call, [range(under, options)]);
}

/** A transaction without conditions. */
export function unguarded<Value = number>(
  call: number,
  success: readonly Operation<Value>[],
): Txn<Value> {
  return { type: 'txn', call, compare: [], success, failure: [] };
}

/** A transaction that is executed only if a key still has this create revision. */
export function guarded<Value = number>(
  call: number,
  { key, createRevision, operation }: Guarded<Value>,
): Txn<Value> {
  const compare = [{ key, createRevision }];
  return { type: 'txn', call, compare, success: [operation], failure: [] };
}

/** A transaction that creates a key, or reads it if it exists. */
export function putsOrReads<Value = number>(call: number, put: Put<Value>): Txn<Value> {
  const compare = [{ key: put.key, createRevision: 0 }];
  return { type: 'txn', call, compare, success: [put], failure: [range(put.key)] };
}

/**
 * A transaction that creates a key, or reads it if it exists. In both cases, it also reads the
 * oldest key under the same path.
 */
export function putsUnlessThere<Value = number>(call: number, put: Put<Value>): Txn<Value> {
  const txn = putsOrReads(call, put);
  const first = range(put.key.slice(0, -1), { only: 'first' });
  return { ...txn, success: [...txn.success, first], failure: [...txn.failure, first] };
}

type Range = Extract<Operation, { kind: 'range' }>;
type Put<Value> = Extract<Operation<Value>, { kind: 'put' }>;

/** An operation, and the key that guards it. */
interface Guarded<Value> {
  readonly key: Key;
  readonly createRevision: number;
  readonly operation: Operation<Value>;
}

const range = (under: Key, options: RangeFilters = {}): Range => ({
  kind: 'range',
  under,
  ...options,
});
