import { broadcast, defineProtocol, reply, role, send } from 'faultline';
import { assign, createMachine, initialTransition } from 'xstate';
import { globalStateModels } from './global-state.js';

// Models of the shapes that cost most for each state. They are plain JavaScript, like
// `explore-one.js`.

const accounts = [0, 1, 2, 3, 4];
const balanceMax = 6;

/**
 * Five accounts in one chart, as one would write shared memory. Every state has other data, and 30
 * stimuli.
 */
const bank = createMachine({
  context: { balances: accounts.map(() => 0) },
  on: {
    deposit: {
      guard: ({ context, event }) => context.balances[event.to] < balanceMax,
      actions: assign({
        balances: ({ context, event }) =>
          context.balances.map((balance, at) => balance + Number(at === event.to)),
      }),
    },
    transfer: {
      guard: ({ context: { balances }, event }) => balances[event.from] > balances[event.to],
      actions: assign({
        balances: ({ context, event }) =>
          context.balances.map(
            (balance, at) => balance + Number(at === event.to) - Number(at === event.from),
          ),
      }),
    },
  },
});

const orders = accounts.flatMap((to) => [
  { type: 'deposit', to },
  ...accounts.map((from) => ({ type: 'transfer', from, to })),
]);

const oneChart = defineProtocol({
  id: 'bank',
  roles: () => ({ bank: role(bank, { stimuli: orders }) }),
  properties: ({ invariant }) => ({
    covered: invariant('no account is overdrawn', (view) =>
      view.process('bank').context.balances.every((balance) => balance >= 0),
    ),
  }),
});

/** Takes the same steps with XState alone, and checks nothing. */
export function plainLoop() {
  const ignore = () => undefined;
  const scope = { self: {}, actionExecutor: ignore, system: { _sendInspectionEvent: ignore } };
  const queue = [initialTransition(bank)[0]];
  const seen = new Set([JSON.stringify(queue[0].context)]);
  let generatedStates = 1;
  for (const state of queue) {
    for (const order of orders) {
      const next = bank.transition(state, order, scope);
      if (next === state) continue;
      generatedStates += 1;
      if (seen.size < seen.add(JSON.stringify(next.context)).size) queue.push(next);
    }
  }
  return { distinctStates: seen.size, generatedStates, localSteps: seen.size * orders.length };
}

const services = ['auth', 'billing', 'mail', 'search', 'web'];

/** A registry that learns the version of each service from a deployer. */
function registry(versions) {
  const directory = createMachine({
    context: { versions },
    on: {
      register: {
        actions: [
          assign({
            versions: ({ context, event }) => ({
              ...context.versions,
              [event.service]: event.version,
            }),
          }),
          reply({ type: 'registered' }),
        ],
      },
    },
  });
  const deployer = createMachine({
    initial: 'ready',
    states: {
      ready: {
        on: {
          deploy: {
            target: 'deploying',
            actions: send('directory', ({ event }) => ({ ...event, type: 'register' })),
          },
        },
      },
      deploying: { on: { registered: 'ready' } },
    },
  });
  const stimuli = services.flatMap((service) =>
    [1, 2, 3].map((version) => ({ type: 'deploy', service, version })),
  );
  return defineProtocol({
    id: 'registry',
    roles: () => ({ directory: role(directory), deployer: role(deployer, { stimuli }) }),
    properties: ({ invariant }) => ({
      known: invariant(
        'web has no version after 3',
        (view) => (view.process('directory').context.versions.web ?? 0) <= 3,
      ),
    }),
  });
}

const replicas = ['replica1', 'replica2', 'replica3'];

/**
 * A primary that sends its next version as soon as one replica has stored the last. Old messages
 * stay in flight.
 */
const replication = defineProtocol({
  id: 'versions',
  roles: () => ({
    primary: role(
      createMachine({
        context: { version: 1 },
        entry: broadcast(replicas, { type: 'store', version: 1 }),
        on: {
          stored: {
            guard: ({ context, event }) => event.version === context.version && event.version < 4,
            actions: [
              assign({ version: ({ context }) => context.version + 1 }),
              broadcast(replicas, ({ context }) => ({ type: 'store', version: context.version })),
            ],
          },
        },
      }),
    ),
    replica: role(
      createMachine({
        context: { version: 0 },
        on: {
          store: {
            actions: [
              assign({ version: ({ event }) => event.version }),
              reply(({ event }) => ({ type: 'stored', version: event.version })),
            ],
          },
        },
      }),
      { count: replicas.length, symmetric: true },
    ),
  }),
  properties: ({ invariant }) => ({
    behind: invariant('no replica is ahead of the primary', (view) =>
      view
        .all('replica')
        .every(({ context }) => context.version <= view.process('primary').context.version),
    ),
  }),
});

const worker = createMachine({
  context: { done: 0 },
  on: {
    work: {
      guard: ({ context }) => context.done < 19,
      actions: assign({ done: ({ context }) => context.done + 1 }),
    },
  },
});

/** Four independent counters. Each state is another combination of their values. */
const workers = defineProtocol({
  id: 'workers',
  roles: () => ({ worker: role(worker, { count: 4, stimuli: ['work'] }) }),
  properties: ({ invariant }) => ({
    small: invariant('no worker has done 20 jobs', (view) =>
      view.all('worker').every(({ context }) => context.done < 20),
    ),
  }),
});

/**
 * A model of `global-state.js` as a protocol with one process, whose stimuli depend on its state.
 */
export function globalStateProtocol(name, bounds) {
  const { initialState, enabledEvents, update, isSafe } = globalStateModels[name](bounds);
  const world = createMachine({
    context: initialState,
    on: { '*': { actions: assign(({ context, event }) => update(context, event)) } },
  });
  return defineProtocol({
    id: name,
    roles: () => ({ world: role(world, { stimuli: ({ context }) => enabledEvents(context) }) }),
    properties: ({ invariant }) => ({
      safe: invariant('the state is safe', (view) => isSafe(view.process('world').context)),
    }),
  });
}

/** The protocols, by the name that `models.ts` uses. */
export const shapes = {
  'one chart': oneChart,
  'keys in any order': registry({}),
  'fixed keys': registry(Object.fromEntries(services.map((service) => [service, 0]))),
  broadcast: replication,
  'each process': workers,
  'no property': { ...workers, properties: {} },
};
