import {
  defineProtocol,
  linearizable,
  monitor,
  observer,
  propertiesFor,
  role,
  strong,
  weak,
  type Protocol,
  type Received,
} from '#faultline';
import * as fc from 'fast-check';
import {
  assign,
  cancel,
  createMachine,
  emit,
  fromCallback,
  fromPromise,
  raise,
  sendParent,
  sendTo,
  type AnyStateMachine,
} from 'xstate';
import type { View } from '../../../src/protocol/view.ts';
import { failuresSketch, type FailuresSketch } from './failures-sketch.ts';

// Two symmetric clients use a register at a server. Their charts and the properties are drawn from
// the tables below, so a feature of roles or of the view is one row.

interface Context {
  readonly value: number;
  /** The senders so far, in the order of their first messages. */
  readonly seen: ReadonlySet<string>;
  readonly last: ReadonlyMap<string, number>;
}

interface Arguments {
  readonly context: Context;
  readonly event: { readonly from?: string; readonly value?: number; readonly output?: number };
}

const set = (change: (args: Arguments) => Partial<Context>) => assign(change as never);
const emitting = (eventOf: (args: Arguments) => object) => emit(eventOf as never);

/** What the server can do with a request, besides answering it. */
const serverActions = {
  write: set(({ event }) => ({ value: event.value ?? 0 })),
  flip: set(({ context }) => ({ value: 1 - context.value })),
  remember: set(({ context, event }) => ({ seen: new Set([...context.seen, event.from!]) })),
  record: set(({ context, event }) => ({
    last: new Map([...context.last, [event.from!, context.value]]),
  })),
  forget: set(() => ({ seen: new Set() })),
  arm: raise({ type: 'alarm' }, { delay: 20, id: 'alarm' }),
  announce: emit({ type: 'served' }),
};

const relay = createMachine({
  initial: 'off',
  states: {
    off: { on: { wake: 'on' } },
    on: { after: { 10: { target: 'off', actions: sendParent({ type: 'go' }) } } },
  },
});

const call = {
  target: 'waiting',
  actions: [
    emitting(({ context }) => ({ type: 'called', value: context.value })),
    emitting(({ context }) => ({ type: 'ask', value: context.value, to: 'server' })),
  ],
};

/** How a client comes to call: its first state, and the options of its role. */
const openings = {
  stimulus: [{ on: { go: call } }, { stimuli: ['go'] }],
  inputs: [{ always: call }, { inputs: [{ value: 0 }, { value: 1 }] }],
  timer: [{ after: { 10: call } }, {}],
  promise: [
    {
      invoke: {
        src: 'choose',
        onDone: {
          ...call,
          actions: [set(({ event }) => ({ value: event.output! })), ...call.actions],
        },
        onError: 'over',
      },
    },
    { actors: { choose: { done: [0, 1], error: ['down'] } } },
  ],
  callback: [
    { invoke: { src: 'listen' }, on: { go: call } },
    { actors: { listen: { sends: [{ type: 'go' }] } } },
  ],
  child: [
    {
      invoke: { id: 'relay', src: 'relay' },
      entry: sendTo('relay', { type: 'wake' }),
      on: { go: call },
    },
    {},
  ],
} as const;

const serverOf = (view: View) => view.process('server').context as Context;
const client = (view: View) => view.all('client')[0]!;

/** What properties can ask. */
const atoms = {
  matches: (view) => client(view).matches('over'),
  count: (view) => view.count('client', (one) => one.hasTag('busy')) === 2,
  all: (view) => view.all('client').every(({ done }) => done),
  alive: (view) => view.processes.every(({ alive, paused }) => alive && !paused),
  value: (view) => serverOf(view).value === 1,
  setSize: (view) => serverOf(view).seen.size === 2,
  setOrder: (view) => [...serverOf(view).seen][0] === 'client2',
  map: (view) => [...serverOf(view).last.values()].includes(1),
  mapOrder: (view) => [...serverOf(view).last.values()].join() === '1,0',
  messages: (view) => view.messages.length > 1,
  inFlight: (view) => view.inFlight('answer' as never).length > 0,
  monitor: (view) => view.monitor('once').context.isServed === true,
  ticksUntil: (view) => view.process('server').ticksUntil('10') === 0,
  reaches: (view) => view.reaches('client1', 'server'),
  faults: ({ faults }) => Object.values({ ...faults }).some((count) => count > 0),
} satisfies Record<string, (view: View) => boolean>;

type Literal = readonly [atom: keyof typeof atoms, is: boolean];

/** A random protocol with actors, collections and monitors, as plain data. */
export interface FeaturedSketch {
  readonly opening: keyof typeof openings;
  readonly actions: readonly (keyof typeof serverActions)[];
  /** Whether a client that waits asks again, or gives up, at its timeout. */
  readonly patience: 'endless' | 'retries' | 'quits';
  readonly isDurable: boolean;
  /** Whether a client that is over declares its answers obsolete. */
  readonly hasObsolete: boolean;
  readonly messagesMax: number;
  readonly failures: FailuresSketch;
  readonly isStronglyFair: boolean;
  /** Three conjunctions, of which the properties are made. */
  readonly formulas: readonly (readonly Literal[])[];
}

const keyOf = <Table extends object>(table: Table) =>
  fc.constantFrom(...(Object.keys(table) as (keyof Table)[]));

/**
 * One kind of fault at most, and once: with more, few protocols are small enough to search them in
 * every way.
 */
const fewFailures = fc
  .tuple(failuresSketch, fc.constantFrom('crash', 'pause', 'partition', 'drift', 'total'))
  .map(([{ network, time, ...faults }, kind]): FailuresSketch => {
    const kept = { network, time, [kind]: faults[kind], total: 1 };
    const text = JSON.stringify(kept)
      .replaceAll('"r0"', '"client"')
      .replaceAll('"r11"', '"server"');
    return JSON.parse(text) as FailuresSketch;
  });

/** Random protocols of three processes. */
export const featuredSketch: fc.Arbitrary<FeaturedSketch> = fc.record({
  opening: keyOf(openings),
  actions: fc.uniqueArray(keyOf(serverActions), { minLength: 1, maxLength: 4 }),
  patience: fc.constantFrom('endless', 'endless', 'retries', 'quits'),
  isDurable: fc.boolean(),
  hasObsolete: fc.boolean(),
  messagesMax: fc.constantFrom(2, 3),
  failures: fewFailures,
  isStronglyFair: fc.boolean(),
  formulas: fc.array(
    fc.array(fc.tuple(keyOf(atoms), fc.boolean()), { minLength: 1, maxLength: 2 }),
    {
      minLength: 3,
      maxLength: 3,
    },
  ),
});

/** A register that returns the value that was just written. */
const register = {
  initial: 0,
  invoke: (_: number, value: number) => ({ state: value, answer: value }),
};

type Valued = Received<{ type: string; value: number }>;

const monitors = {
  linear: linearizable('it is a register', register, {
    called: ({ from, value }: Valued, history) =>
      history[from] ? undefined : { client: from, call: value },
    answered: ({ from, value }: Valued, history) =>
      history[from] && { client: from, answer: value },
  }),
  once: monitor(
    'one request is served',
    observer({ isServed: false }, { served: ({ isServed }) => !isServed && { isServed: true } }),
  ),
  ends: monitor(
    'a call is answered',
    createMachine({
      initial: 'calm',
      states: { calm: { on: { called: 'open' } }, open: { tags: 'hot', on: { answered: 'calm' } } },
    }),
  ),
};

/** Creates the protocol that a sketch describes, with a property of each kind but `refines`. */
export function featuredProtocol(sketch: FeaturedSketch): Protocol {
  const { network, time, ...faults } = sketch.failures;
  const [one, two, three] = sketch.formulas.map(
    (literals) => (view: View) => literals.every(([atom, is]) => atoms[atom](view) === is),
  ) as [(view: View) => boolean, (view: View) => boolean, (view: View) => boolean];
  const tools = propertiesFor();
  const notes = {
    fairness: (['deliver', 'timeout', 'answer', 'tick', 'stimulus'] as const).map((kind) =>
      (sketch.isStronglyFair ? strong : weak)(kind),
    ),
  };
  const roles = { client: clientRole(sketch), server: serverRole(sketch) };
  return defineProtocol({
    id: 'featured',
    roles: () => roles,
    network,
    time,
    // A process with several inputs can't restart.
    faults: sketch.opening === 'inputs' ? { total: 1 } : faults,
    monitors,
    ...(network.order !== 'set' &&
      sketch.patience === 'retries' && {
        constraint: (view: View) => view.messages.length <= sketch.messagesMax,
      }),
    properties: {
      invariant: tools.invariant('random', (view: View) => !(one(view) && two(view))),
      stepInvariant: tools.stepInvariant(
        'random',
        (before: View, after: View) => !(two(before) && !two(after) && three(after)),
      ),
      reachable: tools.reachable('random', three),
      deadlockFree: tools.deadlockFree('random', { ends: atoms.all }),
      eventually: tools.eventually('random', one, notes),
      leadsTo: tools.leadsTo('random', { whenever: two, eventually: three }, notes),
      alwaysEventually: tools.alwaysEventually('random', two, notes),
      eventuallyAlways: tools.eventuallyAlways('random', three, notes),
      alwaysReachable: tools.alwaysReachable('random', one),
      ltl: tools.ltl('random', { formula: 'one U two', where: { one, two } }, notes),
    },
  });
}

function clientRole({ opening, patience, hasObsolete }: FeaturedSketch) {
  const [idle, options] = openings[opening];
  const timeouts = {
    endless: {},
    retries: { after: { 20: { target: 'waiting', reenter: true, actions: call.actions[1] } } },
    quits: { after: { 20: 'over' } },
  };
  const answered = emitting(({ event }) => ({ type: 'answered', value: event.value }));
  const chart = createMachine(
    {
      context: ({ input }: { input?: Partial<Context> }) => ({ value: input?.value ?? 1 }),
      initial: 'idle',
      states: {
        idle,
        waiting: {
          tags: 'busy',
          on: { answer: { target: 'over', actions: answered } },
          ...timeouts[patience],
        },
        over: { type: 'final' },
      },
    } as never,
    {
      actors: { choose: fromPromise(async () => 0), listen: fromCallback(() => undefined), relay },
    } as never,
  ) as AnyStateMachine;
  const obsolete = (_: unknown, __: unknown, state: { matches(state: string): boolean }) =>
    state.matches('over');
  return role(chart, {
    count: 2,
    symmetric: true,
    ...options,
    ...(hasObsolete && { obsolete }),
  } as object);
}

function serverRole({ actions, isDurable }: FeaturedSketch) {
  const answer = emitting(({ context, event }) => ({
    type: 'answer',
    value: context.value,
    to: event.from,
  }));
  const ask = { actions: [cancel('alarm'), ...actions.map((name) => serverActions[name]), answer] };
  const chart = createMachine({
    context: ({ input }: { input?: { recovered?: Partial<Context> } }): Context => ({
      value: input?.recovered?.value ?? 0,
      seen: new Set(),
      last: new Map(),
    }),
    on: { ask, alarm: { actions: serverActions.forget } },
    initial: 'new',
    states: { new: { after: { 10: 'old' } }, old: {} },
  } as never) as AnyStateMachine;
  return role(chart, {
    durable: isDurable ? ['value'] : [],
    awaits: { 10: () => ['client1', 'client2'] },
  } as object);
}
