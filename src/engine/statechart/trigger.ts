import type { EventObject } from 'xstate';
import type { Answer } from './answer.ts';

/** Why a process takes a step. */
export type Trigger = {
  /**
   * What `Date.now()` gives in the step. Without it, a step that reads the clock throws
   * `ClockRead`.
   */
  readonly now?: number;
} & (
  | {
      readonly kind: 'start';
      /** After a crash, `recovered` contains the durable data. */
      readonly input?: unknown;
    }
  /** A delivered message or a stimulus. */
  | {
      readonly kind: 'event';
      readonly event: EventObject;
      /** Whether the chart gets this very object instead of a copy: see `receivedEvent`. */
      readonly isLive?: true;
    }
  /** A running timer fires. It then stops, unless the step starts it again. */
  | { readonly kind: 'timer'; readonly id: string }
  /**
   * An invoked promise, observable or callback produces one of the results in `LocalState.answers`.
   */
  | { readonly kind: 'answer'; readonly answer: Answer }
);
