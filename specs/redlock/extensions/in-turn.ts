import { alterChart, choice, send, withEvent, type MutationsOf, type ValuesOf } from '#faultline';
import { assign } from 'xstate';
import { transitionsIn } from '../../helpers/transitions.ts';
import type { roles } from '../spec.ts';
import type { Client } from './base.ts';

/**
 * A client that asks the instances one after another, each with its own timeout. Its model has
 * fewer states, so the spec's sizes use it unless they say otherwise.
 */
export function askingInTurn(chart: Client): Client {
  const { deciding, holding } = chart.config.states?.trying?.states ?? {};
  const counting = chart.provide({
    guards: {
      hasNextInstance: ({ context }) => context.asked + 1 < context.nodes.length,
      isExpected: ({ context }, { from, token }) =>
        from === context.nodes[context.asked] && token.attempt === context.token.attempt,
    },
    actions: {
      sendRequest: send(
        ({ context: { nodes, asked } }) => nodes[asked] ?? '',
        ({ context: { token } }) => ({ type: 'set', token }),
      ),
      selectNextInstance: assign({ asked: ({ context }) => context.asked + 1 }),
      resetRound: assign({ asked: 0, granted: 0 }),
    },
  });
  const askNext = {
    guard: 'hasNextInstance',
    target: 'asking',
    actions: ['selectNextInstance', 'sendRequest'],
  };
  const withoutStates = alterChart(counting, {
    states: { trying: { initial: undefined, states: undefined } },
  });
  const states = {
    asking: {
      on: {
        ok: { guard: withEvent('isExpected'), target: 'granted' },
        nil: { guard: withEvent('isExpected'), target: 'next' },
      },
      after: { nodeTimeout: 'next' },
    },
    granted: { always: { target: 'next', actions: 'countGrant' } },
    // After the last instance, it decides as the core does.
    next: { always: [askNext, ...transitionsIn(deciding?.always)] },
    holding,
  };
  return alterChart(withoutStates, {
    meta: chart.config.meta,
    states: { trying: { initial: 'asking', states } },
  });
}

/**
 * A client that stops asking as soon as a majority has granted the lock, as some libraries do. It
 * sends fewer requests, but the remaining instances have no key that could make up for one that
 * expires early.
 */
function stoppingAtMajority(chart: Client): Client {
  const [askNext, hold, ...rest] = transitionsIn(chart.config.states?.trying?.states?.next?.always);
  return alterChart(chart, { states: { 'trying.next': { always: [hold, askNext, ...rest] } } });
}

/** The option. */
export const parameters = {
  asks: choice(['all', 'majority', 'parallel'], {
    says: 'whether a client asks all servers in turn, stops at a majority, or asks all in parallel, as published',
    group: 'Other ways to ask the servers',
    legacy: 'majority',
  }),
};

/** The chart for the value of the option. */
export function extend(chart: Client, { asks }: ValuesOf<typeof parameters>): Client {
  if (asks === 'parallel') return chart;
  return asks === 'all' ? askingInTurn(chart) : stoppingAtMajority(askingInTurn(chart));
}

/** The rules of the source that a model changes. */
export const differencesFor = ({ asks }: ValuesOf<typeof parameters>) => [
  asks !== 'parallel' && 'a client asks the servers in turn (step 2; --asks parallel follows it)',
  asks === 'majority' && 'it stops asking at a majority',
];

/** The named models whose clients ask in another way than the default. */
export const sizes = {
  parallel: { nodes: 3, delay: 0, asks: 'parallel' },
  'parallel-delay': { nodes: 3, delay: 1, asks: 'parallel' },
  majority: { nodes: 3, delay: 0, extensions: 1, asks: 'majority' },
} as const;

/** What each size is for. */
export const sizeDescriptions = {
  parallel: 'clients ask all servers at once',
  'parallel-delay': 'clients ask all servers at once, and messages take time',
  majority: 'clients stop asking at a majority',
} satisfies Record<keyof typeof sizes, string>;

/** A fault that shows soonest if the client stops at a majority. */
export const mutations = {
  'drift-no-margin': {
    says: 'the clock of a server drifts by as much as the margin, and the client has no key to spare',
    group: 'Other ways to ask the servers',
    violates: 'mutualExclusion',
    steps: 15,
    parameters: { asks: 'majority' },
    faults: { drift: { roles: ['node'], ticks: 1, max: 1 } },
  },
} as const satisfies MutationsOf<typeof roles>;
