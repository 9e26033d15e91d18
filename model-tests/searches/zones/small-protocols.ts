import { defineProtocol, role, type Protocol } from '#faultline';
import { assign, createMachine } from 'xstate';

/** A counter that goes up forever. The property `safe` fails once a test of it is true. */
export function counting(isBad: (count: number) => unknown): Protocol {
  const chart = createMachine({
    context: { count: 1 },
    initial: 'good',
    states: {
      good: {
        on: {
          add: { actions: assign({ count: ({ context }) => context.count + 1 }) },
          test: { guard: ({ context }) => isBad(context.count) as boolean, target: 'bad' },
        },
      },
      bad: {},
    },
  });
  return defineProtocol({
    id: 'counting',
    roles: () => ({ node: role(chart, { stimuli: ['add', 'test'] }) }),
    properties: ({ invariant }) => ({
      safe: invariant('the test is never true', (view) => view.process('node').matches('good')),
    }),
  });
}

/** A time that can be renewed. Both properties fail once a test of it is true. */
export function stamping(
  isBad: (stamp: number) => boolean,
  kind: 'safety' | 'liveness' = 'safety',
): Protocol {
  const chart = createMachine({
    context: () => ({ stamp: Date.now() }),
    initial: 'good',
    states: {
      good: {
        on: {
          renew: { actions: assign({ stamp: () => Date.now() }) },
          test: { guard: ({ context }) => isBad(context.stamp), target: 'bad' },
        },
      },
      bad: {},
    },
  });
  return defineProtocol({
    id: 'stamping',
    roles: () => ({ node: role(chart, { stimuli: ['renew', 'test'] }) }),
    time: { timeouts: 'timed', tick: 100 },
    properties: ({ invariant, alwaysEventually }) => ({
      safe: (kind === 'safety' ? invariant : alwaysEventually)(
        'the test is never true',
        (view) => !view.process('node').matches('bad'),
      ),
    }),
  });
}

/**
 * Processes with these states, each with a stored time and the stimulus `go`. They start in
 * `first`.
 */
export function timedStates(charts: Readonly<Record<string, object>>, more: object = {}): Protocol {
  const chartOf = (states: object) =>
    createMachine({ context: () => ({ stamp: Date.now() }), initial: 'first', states } as never);
  const roles = Object.entries(charts).map(([id, states]) => [
    id,
    role(chartOf(states), {
      stimuli: JSON.stringify(states).includes('"go"') ? ['go'] : [],
    } as never),
  ]);
  return defineProtocol({
    id: 'timed-states',
    roles: () => Object.fromEntries(roles) as never,
    time: { timeouts: 'timed', tick: 1000, delayMax: 1 },
    ...more,
  });
}
