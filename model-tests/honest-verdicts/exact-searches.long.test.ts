import {
  checkSync,
  defineProtocol,
  monitor,
  role,
  type CheckOptions,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import {
  assign,
  createMachine,
  emit,
  fromCallback,
  fromPromise,
  raise,
  setup,
  type AnyStateMachine,
} from 'xstate';
import type { View } from '../../src/protocol/view.ts';

type Fields = Readonly<Record<string, unknown>>;

const chart = (config: object, actors: object = {}) =>
  setup({ actors }).createMachine(config as never) as unknown as AnyStateMachine;

const isNeverBad = (view: View) => !view.processes.some((one) => one.hasTag('bad'));
const bad = { tags: 'bad' };

function protocolOf(roles: object, more: object = {}, holds = isNeverBad): Protocol {
  return defineProtocol({
    id: 'guess',
    roles: () => roles as never,
    properties: ({ invariant }) => ({ safe: invariant('nothing is bad', holds as never) }),
    ...more,
  });
}

/** The verdict with what it assumes, or the code of the error. */
function outcomeOf(protocol: Protocol, options?: CheckOptions): string {
  try {
    const { verdict, assumed } = checkSync(protocol, options);
    return assumed.length === 0 ? verdict : `${verdict} unless ${assumed.join()}`;
  } catch (error) {
    return (error as { readonly code?: string }).code ?? String(error);
  }
}

const symmetry = { symmetry: true };
const idle = chart({ on: { job: {} } });
const promise = fromPromise(() => Promise.resolve());

describe('Symmetry is verified', () => {
  const counting = chart({
    initial: 'none',
    states: { none: { on: { job: 'one' } }, one: { on: { job: 'two' } }, two: bad },
  });
  const dispatching = (done: readonly string[]) => {
    const asks = (target: string) => ({
      invoke: {
        src: 'lookup',
        onDone: {
          target,
          actions: emit(({ event }) => ({ type: 'job', to: (event as Fields).output })),
        },
      },
    });
    const dispatcher = chart(
      { initial: 'first', states: { first: asks('second'), second: asks('end'), end: {} } },
      { lookup: promise },
    );
    return protocolOf(
      {
        dispatcher: role(dispatcher, { actors: { lookup: { done } } }),
        worker: role(counting, { count: 2, symmetric: true }),
      },
      {},
      (view) => !view.all('worker').some((one) => one.hasTag('bad')),
    );
  };

  it.each(['worker1', 'worker2'])('for an actor that only answers %s', (name) => {
    expect(outcomeOf(dispatching([name]))).toBe('violated');
    expect(() => checkSync(dispatching([name]), symmetry)).toThrow(`answers "${name}"`);
  });

  it('and accepted for one that answers each', () => {
    expect(outcomeOf(dispatching(['worker1', 'worker2']), symmetry)).toBe('violated');
  });

  it('for a callback of each process that names only one of them', () => {
    const isOwn = ({ event, context }: { event: Fields; context: Fields }) =>
      event.name === context.id;
    const worker = chart(
      {
        context: ({ self }: { self: Fields }) => ({ id: self.id }),
        initial: 'up',
        states: {
          up: { invoke: { src: 'watch' }, on: { chosen: { guard: isOwn, target: 'bad' } } },
          bad,
        },
      },
      { watch: fromCallback(() => undefined) },
    );
    const actors = { watch: { sends: [{ type: 'chosen', name: 'worker2' }] } };
    const protocol = protocolOf({ worker: role(worker, { count: 2, symmetric: true, actors }) });
    expect(outcomeOf(protocol, symmetry)).toBe('FL404');
  });

  it('for stimuli only where they are enabled', () => {
    const worker = (guard: () => boolean) =>
      chart({ initial: 'up', states: { up: { on: { kill: { guard, target: 'bad' } } }, bad } });
    const stimuli = [{ type: 'kill', name: 'worker2' }];
    const outcomes = [() => true, () => false].map((guard) =>
      outcomeOf(
        protocolOf({ worker: role(worker(guard), { count: 2, symmetric: true, stimuli }) }),
        symmetry,
      ),
    );
    expect(outcomes).toEqual(['FL404', 'holds']);
  });

  it.each(['worker1', 'worker2'])('for the states that a monitor passes for %s', (name) => {
    const worker = chart({
      initial: 'up',
      states: { up: { on: { go: { target: 'gone', actions: emit({ type: 'gone' }) } } }, gone: {} },
    });
    const isSecond = ({ event }: { event: Fields }) => event.from === name;
    const watcher = chart({
      initial: 'none',
      states: {
        none: { on: { gone: 'one' } },
        one: { on: { gone: [{ guard: isSecond, target: 'wrong' }, 'two'] } },
        wrong: { tags: 'violation', always: 'two' },
        two: {},
      },
    });
    const monitors = () => ({ watcher: monitor('the order is right', watcher) });
    const protocol = protocolOf(
      { worker: role(worker, { count: 2, symmetric: true, stimuli: ['go'] }) },
      { monitors },
      () => true,
    );
    expect(outcomeOf(protocol)).toBe('violated');
    expect(outcomeOf(protocol, symmetry)).toBe('FL404');
  });

  it('for a property that reads a name in a long value', () => {
    const worker = chart({
      context: { log: [] },
      on: {
        go: {
          actions: assign({ log: ({ self }) => ['x'.repeat(500), [[self.id], 'y'.repeat(500)]] }),
        },
      },
    });
    const holds = (view: View) => {
      const logs = view.processes.map(({ context }) => JSON.stringify((context as Fields).log));
      return logs.filter((log) => log === '[]').length !== 1 || !logs.join().includes('worker2');
    };
    const protocol = protocolOf(
      { worker: role(worker, { count: 2, symmetric: true, stimuli: ['go'] }) },
      {},
      holds,
    );
    expect(outcomeOf(protocol, symmetry)).toBe('violated');
  });

  it('and leaves coverage as it is, also for a premise about one process', () => {
    const worker = chart({
      initial: 'idle',
      states: {
        idle: { on: { want: 'waiting' } },
        waiting: { on: { grant: 'working' } },
        working: {},
      },
    });
    const waitsAlone = (name: string) => (view: View) =>
      view.processes.every((one) => one.matches('waiting') === (one.id === name));
    const protocol = defineProtocol({
      id: 'vacuous',
      roles: () => ({ worker: role(worker, { count: 3, symmetric: true, stimuli: ['want'] }) }),
      faults: { crash: { max: 1 } },
      properties: ({ leadsTo }) =>
        Object.fromEntries(
          ['worker1', 'worker2', 'worker3', 'nobody'].map((name) => [
            name,
            leadsTo(name, {
              whenever: ((view: View) => name !== 'nobody' && waitsAlone(name)(view)) as never,
              eventually: () => true,
            }),
          ]),
        ),
    });
    const { coverage } = checkSync(protocol, symmetry);
    expect(coverage).toEqual(checkSync(protocol).coverage);
    expect(coverage.items.filter(({ exercised }) => !exercised).map(({ name }) => name)).toEqual([
      'working',
      'waiting.on.grant',
      'grant',
      'nobody',
    ]);
  });
});

describe('Merged states hide no violation', () => {
  const writes = (one: unknown, other: unknown) =>
    chart({
      context: { data: null },
      initial: 'start',
      states: {
        start: {
          on: {
            one: { target: 'end', actions: assign({ data: () => one }) },
            other: { target: 'end', actions: assign({ data: () => other }) },
          },
        },
        end: {},
      },
    });

  it.each<[string, unknown, unknown, (data: never) => boolean]>([
    ['a key whose value is undefined', {}, { key: undefined }, (data: object) => 'key' in data],
    ['the sign of zero', 0, -0, (data) => Object.is(data, -0)],
    ['NaN', [null], [NaN], (data: unknown[]) => Number.isNaN(data[0])],
    ['undefined in a list', [null], [undefined], (data: unknown[]) => data[0] === undefined],
    ['a bigint', 1, 1n, (data) => typeof data === 'bigint'],
  ])('that depends on %s', (_, one, other, isBad) => {
    const holds = (view: View) => {
      const { data } = view.process('writer').context as Fields;
      return data === null || !isBad(data as never);
    };
    const protocol = protocolOf(
      { writer: role(writes(one, other), { stimuli: ['one', 'other'] }) },
      {},
      holds,
    );
    expect(outcomeOf(protocol)).toBe('violated');
  });

  it('that a monitor only passes through', () => {
    const says = (data: object) => ({ target: 'end', actions: emit({ type: 'seen', data }) });
    const writer = chart({
      initial: 'start',
      states: {
        start: { on: { one: says({ a: 1, b: 1 }), other: says({ b: 1, a: 1 }) } },
        end: {},
      },
    });
    const isWrong = ({ event }: { event: { data: object } }) => Object.keys(event.data)[0] === 'b';
    const watcher = chart({
      initial: 'none',
      states: {
        none: { on: { seen: [{ guard: isWrong, target: 'wrong' }, 'end'] } },
        wrong: { tags: 'violation', always: 'end' },
        end: {},
      },
    });
    const monitors = () => ({ watcher: monitor('a comes first', watcher) });
    expect(
      outcomeOf(
        protocolOf(
          { writer: role(writer, { stimuli: ['one', 'other'] }) },
          { monitors },
          () => true,
        ),
      ),
    ).toBe('violated');
  });
});

describe('What a check does not run is an error or a condition of its verdict', () => {
  const waiting = (actor: unknown, state: object, invoke: object = {}) =>
    protocolOf({
      client: role(
        chart(
          {
            initial: 'waiting',
            states: { waiting: { invoke: { src: 'ask', ...invoke }, ...state }, bad, good: {} },
          },
          { ask: actor },
        ),
      ),
    });

  it.each<[string, (output: unknown) => unknown]>([
    ['truth', (output) => !output],
    ['type', (output) => typeof output === 'number'],
    ['identity', (output) => output === null],
  ])('the %s of an output that the role does not declare', (_, test) => {
    const guard = ({ event }: { event: Fields }) => test(event.output);
    expect(outcomeOf(waiting(promise, {}, { onDone: [{ guard, target: 'bad' }, 'good'] }))).toMatch(
      /^FL2/,
    );
  });

  it('the events of a callback that only a wildcard hears', () => {
    const alarms = new Set(['fire']);
    const guard = ({ event }: { event: { type: string } }) => alarms.has(event.type);
    const callback = fromCallback(({ sendBack }) => sendBack({ type: 'fire' }));
    expect(outcomeOf(waiting(callback, { on: { '*': { guard, target: 'bad' } } }))).toBe(
      'holds unless other types of events from ask',
    );
  });

  it('the events that a promise sends', () => {
    interface Input {
      readonly parent: { readonly send: (event: object) => void };
    }
    const reports = fromPromise<void, Input>(async ({ input }) =>
      input.parent.send({ type: 'late' }),
    );
    const input = ({ self }: Fields) => ({ parent: self });
    expect(
      outcomeOf(
        waiting(reports, { on: { late: 'bad' } }, { input, onDone: 'good', onError: 'good' }),
      ),
    ).toBe('holds unless what ask sends');
  });

  it('a helper that gets the argument of an action', () => {
    const helper = ({ self }: { self: { send: (event: object) => void } }) =>
      self.send({ type: 'late' });
    const entry = (given: never) => helper(given);
    const client = chart({ initial: 'up', states: { up: { entry, on: { late: 'bad' } }, bad } });
    expect(outcomeOf(protocolOf({ client: role(client) }))).toBe('FL205');
  });

  const watched = (watcher: AnyStateMachine) =>
    protocolOf(
      { client: role(chart({ entry: emit({ type: 'seen' }) })) },
      { monitors: () => ({ watcher: monitor('all is well', watcher) }) },
      () => true,
    );
  const wrong = { tags: 'violation' };

  it('a plain action of a monitor', () => {
    const watcher = chart({
      initial: 'up',
      states: { up: { on: { seen: { actions: () => undefined } } }, wrong },
    });
    expect(outcomeOf(watched(watcher))).toBe('holds unless a function in up');
  });

  it('a promise of a monitor', () => {
    const states = {
      up: { on: { seen: 'asking' } },
      asking: { invoke: { src: 'ask', onDone: 'wrong' } },
      wrong,
    };
    expect(outcomeOf(watched(chart({ initial: 'up', states }, { ask: promise })))).toBe(
      'holds unless ask in monitor watcher',
    );
  });

  it('a write to the context that `finally` hides in a late step', () => {
    const count = assign(({ context }: { context: { count: number; marks: number[] } }) => {
      let next = context.count;
      try {
        if (next === 100) context.marks.push(1);
      } finally {
        next += 1;
        // oxlint-disable-next-line no-unsafe-finally
        return { count: next };
      }
    });
    const guard = ({ context }: { context: { count: number } }) => context.count < 110;
    const counter = chart({
      context: { count: 0, marks: [] },
      on: { add: { guard, actions: count } },
    });
    expect(
      outcomeOf(protocolOf({ counter: role(counter, { stimuli: ['add'] }) }, {}, () => true)),
    ).toBe('FL207');
  });
});

describe('A variable outside the state', () => {
  const guarded = (guard: unknown, actions: unknown = []) => {
    const states = { shut: { on: { knock: [{ guard, target: 'open' }, { actions }] } }, open: bad };
    return { door: role(chart({ initial: 'shut', states }), { stimuli: ['knock'] }) };
  };
  const unless = (name: string) => `holds unless the writes to the outer variable ${name}`;

  it('is a condition if a guard counts in it', () => {
    let knocks = 0;
    expect(outcomeOf(protocolOf(guarded(() => (knocks += 1) > 50)))).toBe(unless('knocks'));
  });

  it('is a condition if an action changes a part that a guard reads', () => {
    const log = { knocks: [] as number[] };
    const note = assign(() => {
      log.knocks.push(1);
      return {};
    });
    expect(outcomeOf(protocolOf(guarded(() => log.knocks.length > 50, note)))).toBe(unless('log'));
  });

  it('is a condition if a property remembers in it', () => {
    const seen = new Set<number>();
    const holds = () => {
      seen.add(seen.size);
      return seen.size < 50;
    };
    const roles = guarded(() => false);
    expect(outcomeOf(protocolOf(roles, {}, holds))).toBe(unless('seen'));
  });

  it('is none if it is only written, or only read', () => {
    const calls: number[] = [];
    const numbers = { add: (one: number, other: number) => one + other };
    const guard = () => {
      calls.push(1);
      return numbers.add(1, 1) > 2;
    };
    expect(outcomeOf(protocolOf(guarded(guard)))).toBe('holds');
  });
});

it('A late write to the context with Reflect is an error', () => {
  const count = assign(({ context }) => {
    const { steps, data } = context as { readonly steps: number; readonly data: object };
    if (steps === 20) Reflect.set(data, 'isSet', true);
    return { steps: (steps + 1) % 30 };
  });
  const counter = chart({ context: { steps: 0, data: {} }, on: { go: { actions: count } } });
  const roles = { counter: role(counter, { stimuli: ['go'] }) };
  expect(outcomeOf(protocolOf(roles, {}, () => true))).toBe('FL207');
});

describe('A limit gives no verdict', () => {
  it('on time that stops only after many states', () => {
    const counter = chart({
      context: { count: 0 },
      on: {
        add: {
          guard: ({ context }: { context: { count: number } }) => context.count < 15,
          actions: assign({ count: ({ context }) => (context.count as number) + 1 }),
        },
      },
    });
    const late = chart({
      context: { count: 0 },
      initial: 'counting',
      states: {
        counting: {
          on: {
            add: { actions: assign({ count: ({ context }) => (context.count as number) + 1 }) },
          },
          always: {
            guard: ({ context }: { context: { count: number } }) => context.count === 40,
            target: 'spinning',
          },
        },
        spinning: { after: { 0: { target: 'spinning', reenter: true }, 1: 'bad' } },
        bad,
      },
    });
    const roles = {
      counter: role(counter, { count: 3, stimuli: ['add'] }),
      late: role(late, { stimuli: ['add'] }),
    };
    const protocol = protocolOf(
      roles,
      { time: { timeouts: 'timed' } },
      (view) => !view.process('late').hasTag('bad'),
    );
    expect(checkSync(protocol).properties[0]).toMatchObject({
      verdict: 'unknown',
      why: 'time stops, because something is always due',
    });
  });

  it('on an endless step', () => {
    const looping = chart({
      initial: 'up',
      states: {
        up: { entry: raise({ type: 'again' }), on: { again: { target: 'up', reenter: true } } },
        bad,
      },
    });
    expect(outcomeOf(protocolOf({ looping: role(looping) }))).toBe('FL209');
  });

  it('on a step with too many messages to cut off', () => {
    const entry = Array.from({ length: 17 }, (_, number) =>
      emit({ type: 'job', to: 'sink', number }),
    );
    const faults = { crash: { max: 1, cutsBroadcast: true } };
    expect(
      outcomeOf(
        protocolOf({ source: role(chart({ entry })), sink: role(idle) }, { faults }, () => true),
      ),
    ).toBe('FL109');
  });

  it('on a property whose answers are more than its tables hold', () => {
    const counter = createMachine({
      context: { count: 0 },
      on: {
        add: {
          guard: ({ context }) => context.count < 1100,
          actions: assign({ count: ({ context }) => context.count + 1 }),
        },
      },
    });
    const holds = (view: View) => (view.process('counter').context as Fields).count !== 1010;
    expect(outcomeOf(protocolOf({ counter: role(counter, { stimuli: ['add'] }) }, {}, holds))).toBe(
      'violated',
    );
  });
});
