import { defineProtocol, role, type Protocol } from '#faultline';
import { assign, createMachine, emit, type AnyStateMachine } from 'xstate';

/** What a test may read of the processes of these protocols. */
export interface Seen {
  process(id: string): {
    readonly context: Record<string, number>;
    matches(state: string): boolean;
  };
  inFlight(type: string): readonly unknown[];
  readonly messages: readonly unknown[];
  readonly faults: { readonly drops: number };
}

/** A protocol of single processes. The rest is what `defineProtocol` takes, without its types. */
export function protocolOf(
  charts: Readonly<Record<string, AnyStateMachine>>,
  rest: object,
): Protocol {
  const roles = Object.entries(charts).map(([id, chart]) => {
    return [
      id,
      role(chart, { stimuli: chart.events.filter((type) => type === 'act') } as object),
    ] as const;
  });
  return defineProtocol({ id: 'resending', roles: () => Object.fromEntries(roles), ...rest });
}

/** Sends a message to a process. */
export function sending(type: string, to: string) {
  return emit({ type, to }) as never;
}

/** Resends a request until the server confirms it. */
export const client = createMachine({
  initial: 'waiting',
  states: {
    waiting: {
      entry: sending('request', 'server'),
      on: { confirm: 'done' },
      after: { 1000: { target: 'waiting', reenter: true } },
    },
    done: {},
  },
});

/** Confirms each request, and counts them up to a limit. */
export function countingServer(countMax: number): AnyStateMachine {
  return createMachine({
    context: { count: 0 },
    on: {
      request: {
        actions: [
          assign({ count: ({ context }) => Math.min(countMax, Number(context.count) + 1) }),
          sending('confirm', 'client'),
        ],
      },
    },
  });
}

/**
 * Resends until it stops, and only then lets the server begin. So all that the server counts was in
 * flight at once.
 */
export const hoarder = createMachine({
  initial: 'sending',
  states: {
    sending: {
      entry: sending('request', 'server'),
      on: { act: { target: 'stopped', actions: sending('begin', 'server') } },
      after: { 1000: { target: 'sending', reenter: true } },
    },
    stopped: {},
  },
});

/** Counts the requests that arrive after `begin`, up to a limit. */
export function lateServer(countMax: number, onFull = () => {}): AnyStateMachine {
  const next = (count: number) => {
    if (count + 1 === countMax) onFull();
    return Math.min(countMax, count + 1);
  };
  return createMachine({
    context: { count: 0 },
    initial: 'idle',
    states: {
      idle: { on: { begin: 'counting' } },
      counting: {
        on: {
          request: { actions: assign({ count: ({ context }) => next(Number(context.count)) }) },
        },
      },
    },
  });
}

/**
 * Toggles with each `act`, which multiplies the states of a plain search and changes nothing else.
 */
export const lamp = createMachine({
  context: { level: 0 },
  on: { act: { actions: assign({ level: ({ context }) => (context.level + 1) % 3 }) } },
});
