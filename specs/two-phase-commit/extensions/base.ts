import type { ProcessId } from '#faultline';
import type { ContextFrom, InputFrom } from 'xstate';
import { extendChart } from '../../helpers/extend-chart.ts';
import type { Decision } from '../chart.ts';
import * as core from '../chart.ts';

/**
 * The coordinator of `chart.ts`, with the fields and delays that extensions need. It behaves the
 * same.
 */
export const coordinator = extendChart(
  core.coordinator,
  {
    input: {} as {
      readonly participants: readonly ProcessId[];
      /** The log that a restarted coordinator finds. */
      readonly recovered?: { readonly begun: boolean; readonly decision: Decision };
    },
    context: {} as ContextFrom<typeof core.coordinator> & Presumption,
    delays: {} as 'ackTimeout' | 'logging',
  },
  (context) => ({ ...context, ...nothingPresumed }),
).provide({
  // Resending waits for `ackTimeout`. `logging` is for charts in which a write to the log takes
  // time.
  delays: { ackTimeout: 1000, logging: 10 },
});

/** The participant of `chart.ts`, with the presumed outcome in its context. It behaves the same. */
export const participant = extendChart(
  core.participant,
  {
    input: {} as InputFrom<typeof core.participant> & { readonly presumption?: Decision },
    context: {} as ContextFrom<typeof core.participant> & Pick<Presumption, 'presumption'>,
  },
  ({ coordinator, peers, ...log }, { presumption = null }) => ({
    coordinator,
    peers,
    presumption,
    ...log,
  }),
);

/** What a coordinator knows about a presumed outcome. */
export interface Presumption {
  /** Its reply about a transaction that it doesn't know. */
  readonly presumption: Decision;
  /** Logged: it has requested votes. */
  readonly begun: boolean;
  /** Whether it has forgotten the transaction. */
  readonly forgotten: boolean;
}

/** The context without a presumed outcome. */
export const nothingPresumed: Presumption = { presumption: null, begun: false, forgotten: false };

/** The charts that an extension changes. */
export interface Charts {
  readonly coordinator: typeof coordinator;
  readonly participant: typeof participant;
}
