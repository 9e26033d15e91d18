import { sharedEffect, type ProcessId, type Received } from '#faultline';
import { assign } from 'xstate';
import type { CompOk, Fail, Log, Mode, Ok } from './spec.ts';

/** What an orchestrator knows. */
export interface Progress extends Log {
  /** The services, in the order of their steps. */
  readonly services: readonly [ProcessId, ...ProcessId[]];
}

interface Arguments {
  readonly context: Progress;
}

/** Guards on the progress of a saga, for each chart that runs one. */
export const progressGuards = {
  isIn: ({ context }: Arguments, mode: Mode) => context.mode === mode,
  isExpected: ({ context }: Arguments, { from }: Received<Ok | Fail | CompOk>) =>
    context.services[context.position] === from,
  allExecuted: ({ context }: Arguments) => context.position === context.services.length,
  allCompensated: ({ context }: Arguments) => context.position < 0,
};

/** Actions that move a saga to the next step, and back. */
export const progressActions = {
  nextStep: sharedEffect<Log>(assign({ position: ({ context }) => context.position + 1 })),
  previousStep: sharedEffect<Log>(assign({ position: ({ context }) => context.position - 1 })),
};

/** The service whose step is current; the first one if there is none. */
export function serviceAt({ services, position }: Omit<Progress, 'mode'>): ProcessId {
  return services[position] ?? services[0];
}
