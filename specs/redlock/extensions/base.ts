import type { ProcessId, Received, Sent } from '#faultline';
import type { ContextFrom, InputFrom } from 'xstate';
import { extendChart } from '../../helpers/extend-chart.ts';
import type { Write } from '../../redis-lock/fencing.ts';
import * as core from '../chart.ts';
import type {
  CompareAndDelete,
  CompareAndExpire,
  Extended,
  Nil,
  NotExtended,
  Ok,
  Set,
} from '../server.ts';

/**
 * The client of `chart.ts`, with the fields and names of all extensions. Every model has these
 * fields, because saved traces contain them.
 */
export const extensible = extendChart(
  core.client,
  {
    input: {} as InputFrom<typeof core.client> & {
      /** How often the client extends the lock, over all attempts. */
      readonly extensions: number;
      /** Whether the client derives a fencing token from the counters of the instances. */
      readonly fenced: boolean;
    },
    context: {} as Omit<ContextFrom<typeof core.client>, 'missing'> & {
      /** For a client that asks in parallel: the instances whose replies it waits for. */
      readonly missing?: readonly ProcessId[];
      /** For a client that asks in turn: the index of the instance that is asked. */
      readonly asked: number;
      /** How many extensions are left. */
      readonly extensions: number;
      /**
       * The request that the instances get. After a failed extension it stays `compareAndExpire`.
       */
      readonly request: Request['type'];
      readonly fenced: boolean;
      /** The greatest counter of the instances that granted the lock; 0 without fencing. */
      readonly counted: number;
      /** The fencing token of the current lock, or of the last one; 0 before the first. */
      readonly fence: number;
    },
    events: {} as { type: 'acquire' | 'extend' | 'work' | 'release' } | Reply,
    emitted: {} as Sent<Request | CompareAndDelete | Write>,
    guards: {} as
      | { type: 'hasNextInstance'; params: unknown }
      | { type: 'hasExtensionsLeft'; params: unknown }
      | { type: 'isExpected'; params: Reply },
    actions: {} as
      | { type: 'selectNextInstance'; params: unknown }
      | { type: 'startExtension'; params: unknown }
      | { type: 'finishExtension'; params: unknown }
      | { type: 'recordCounter'; params: { readonly fence: number } }
      | { type: 'setFencingToken'; params: unknown }
      | { type: 'write'; params: unknown },
    states: {} as {
      extending: object;
      trying: { states: { granted: object; next: object; written: object } };
    },
  },
  ({ nodes, attempts, token, granted }, { extensions, fenced }) => ({
    nodes,
    attempts,
    extensions,
    fenced,
    counted: 0,
    fence: 0,
    token,
    request: 'set' as const,
    asked: 0,
    granted,
  }),
);

/** The type of a client with extensions. */
export type Client = typeof extensible;

/** What a client asks each instance for: the lock, or more time for the lock that it holds. */
export type Request = Set | CompareAndExpire;

/** The replies to these requests. */
export type Reply = Received<Ok | Nil | Extended | NotExtended>;
