import { runInThisContext } from 'node:vm';
import {
  defineProtocol,
  mutate,
  mutateText,
  plainPalette,
  propertiesFor,
  reply,
  role,
  send,
  type MutateOptions,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import {
  assign,
  cancel,
  createMachine,
  emit,
  fromPromise,
  raise,
  sendTo,
  type AnyStateMachine,
} from 'xstate';
import type { View } from '../../../src/protocol/view.ts';

const { alwaysReachable, invariant, eventually } = propertiesFor();
const chartOf = (config: object): AnyStateMachine => createMachine(config as never);
const dataOf = (view: View) => view.process('it').context as { count: number; isSet: boolean };
const count = assign({ count: ({ context }) => (context as { count: number }).count + 1 });
const isUp = invariant('it is up', (view: View) => view.processes[0]!.alive);

/** A protocol of one process, `it`. */
function single(config: object, stimuli: readonly string[] = [], more: object = {}): Protocol {
  const roles = () => ({ it: role(chartOf(config), { stimuli }) });
  return defineProtocol({ id: 'single', roles, properties: { isUp }, ...more });
}

async function outcomeOf(protocol: Protocol, mutant: string, options: MutateOptions = {}) {
  const { mutants } = await mutate(protocol, { ...options, mutants: [mutant] });
  return mutants[0]!.outcome;
}

describe('"never exercised"', () => {
  const set = assign({ isSet: true });
  const properties = {
    isSet: invariant('it ends with its flag', (view: View) => {
      return !view.process('it').matches('over') || dataOf(view).isSet;
    }),
  };
  const ending = { target: 'over', actions: set };

  it.each<[string, object, string]>([
    [
      'a done event',
      {
        id: 'busy',
        initial: 'last',
        states: { last: { type: 'final' } },
        on: { 'xstate.done.state.busy': ending },
      },
      'it:busy.on.xstate.done.state.busy:without-action1',
    ],
    [
      'the event of a timer that shares its list with `after`',
      {
        id: 'busy',
        on: { 'xstate.after.5.busy': ending },
        after: { 5: { guard: () => false } },
      },
      'it:busy.on.xstate.after.5.busy:without-action1',
    ],
    [
      'the event of an actor',
      {
        invoke: { id: 'job', src: fromPromise(async () => 1) },
        on: { 'xstate.done.actor.job': ending },
      },
      'it:busy.on.xstate.done.actor.job:without-action1',
    ],
  ])("isn't said of a transition on %s", async (_, busy, mutant) => {
    const config = { context: { isSet: false }, initial: 'busy', states: { busy, over: {} } };
    expect((await outcomeOf(single(config, [], { properties }), mutant)).kind).toBe('caught');
  });
});

describe('"changes behavior"', () => {
  const arm = raise({ type: 'alarm' }, { delay: 2, id: 'alarm' });
  const oven = (cooling: object) => ({
    initial: 'hot',
    states: {
      hot: { entry: arm, after: { 1: { target: 'cooling', actions: cancel('alarm') } } },
      cooling: { after: { 3: 'cold' }, ...cooling },
      cold: {},
      ringing: {},
    },
  });
  const uncanceled = 'it:hot.after.1:without-action1';
  const timed = { time: { timeouts: 'timed' } };

  it.each([timed, { ...timed, faults: { drift: { ticks: 1 }, pause: { max: 1 } } }, {}])(
    "isn't said of a timer that fires without an effect: %j",
    async (more) => {
      expect((await outcomeOf(single(oven({}), [], more), uncanceled)).kind).toBe('unchanged');
    },
  );

  it('is said if that timer has an effect', async () => {
    const protocol = single(oven({ on: { alarm: 'ringing' } }), [], timed);
    expect((await outcomeOf(protocol, uncanceled)).kind).toBe('unnoticed');
  });

  it("isn't said if a timer only gets another name", async () => {
    const states = { a: { after: { 5: 'b' } }, b: {}, never: { after: { 5: 'b' } } };
    const outcome = await outcomeOf(single({ initial: 'a', states }), 'it:never.after.5:never');
    expect(outcome.kind).toBe('unexercised');
  });

  it('is said if only a child machine differs', async () => {
    const child = chartOf({ initial: 'off', states: { off: { on: { go: 'on' } }, on: {} } });
    const on = { go: { actions: sendTo('lamp', { type: 'go' }) } };
    const protocol = single({ invoke: { id: 'lamp', src: child }, on }, ['go']);
    expect((await outcomeOf(protocol, 'it:on.go:without-action1')).kind).toBe('unnoticed');
  });
});

describe('"survives"', () => {
  const constraint = (view: View) => dataOf(view).count <= 4;
  const isLow = ({ context }: { context: { count: number } }) => context.count < 2;

  it("isn't said of a livelock that leaves the constraint", async () => {
    const trying = {
      after: {
        1: [
          { guard: ({ context }: never) => (context as { isSet: boolean }).isSet, target: 'over' },
          { target: 'trying', reenter: true, actions: [count, assign({ isSet: true })] },
        ],
      },
      on: { quit: 'over' },
    };
    const config = {
      context: { count: 0, isSet: false },
      initial: 'trying',
      states: { trying, over: {} },
    };
    const ends = eventually('it ends', (view: View) => view.process('it').matches('over'));
    const protocol = single(config, ['quit'], { constraint, properties: { ends } });
    expect(await outcomeOf(protocol, 'it:trying.after.1.1:without-action2')).toEqual({
      kind: 'cut off',
      why: expect.stringMatching(/^ends is undecided: .* livelock$/) as string,
    });
  });

  it("isn't said of a mutant that violates an invariant beyond the constraint", async () => {
    const config = { context: { count: 0 }, on: { up: { guard: isLow, actions: count } } };
    const small = invariant('it stays below 9', (view: View) => dataOf(view).count < 9);
    const protocol = single(config, ['up'], { constraint, properties: { small } });
    expect(await outcomeOf(protocol, 'it:on.up:true')).toEqual({
      kind: 'cut off',
      why: 'small is undecided: only the mutant leaves the constraint',
    });
  });
});

it('A goal that a limited search misses catches no mutant', async () => {
  const on = { up: { actions: count }, jump: { actions: assign({ count: -1 }) } };
  const constraint = (view: View) => dataOf(view).count <= 1;
  const goal = alwaysReachable('it arrives', (view: View) =>
    [-1, 1e6].includes(dataOf(view).count),
  );
  const protocol = single({ context: { count: 0 }, on }, ['up', 'jump'], {
    constraint,
    properties: { goal },
  });
  expect((await outcomeOf(protocol, 'it:on.jump:without-action1')).kind).toBe('cut off');
});

describe('the budget of a mutant', () => {
  const growing = (
    first: unknown,
    next: (data: never) => unknown,
    more: readonly object[] = [],
  ) => ({
    context: { isSet: false, data: first },
    on: {
      add: {
        guard: ({ context }: { context: { isSet: boolean } }) => !context.isSet,
        actions: [
          assign(({ context }) => ({ isSet: true, data: next(context.data as never) })),
          ...more,
        ],
      },
    },
  });

  it.each<[string, object]>([
    ['a list that grows', growing([], (list: string[]) => [...list, 'x'])],
    ['a text that doubles', growing('ab', (text: string) => text + text)],
    ['a queue that grows', growing(0, () => 0, [emit({ type: 'note', to: 'it' })])],
  ])('ends the search of %s early', async (_, config) => {
    const options = {
      mutants: ['it:on.add:true'],
      statesMax: 2000,
      network: { order: 'fifo' },
    } as const;
    const [mutant] = (await mutate(single(config, ['add']), options)).mutants;
    expect(mutant?.outcome).toMatchObject({
      why: expect.stringContaining('growing data') as string,
    });
    expect(mutant?.states).toBeLessThan(1000);
  });
});

describe('survivors that only stop progress', () => {
  const client = chartOf({
    initial: 'idle',
    states: {
      idle: { on: { go: { target: 'call', actions: send('server', { type: 'ask' } as never) } } },
      call: { initial: 'open', states: { open: { on: { yes: 'served' } }, served: {} } },
    },
  });
  const server = chartOf({
    context: { count: 0 },
    on: { ask: { actions: [count, reply({ type: 'yes' } as never)] } },
  });
  const calls = defineProtocol({
    id: 'calls',
    roles: () => ({ client: role(client, { stimuli: ['go'] }), server: role(server) }),
    properties: { isUp },
  });
  const counter = single(
    {
      context: { log: [] },
      on: {
        add: {
          guard: ({ context }: { context: { log: [] } }) => context.log.length === 0,
          actions: assign({ log: ['x'] }),
        },
      },
    },
    ['add'],
  );
  const textOf = async (protocol: Protocol, isVerbose = false) =>
    mutateText(await mutate(protocol), {
      columns: 100,
      unicode: false,
      palette: plainPalette,
      isVerbose,
    });

  it('share a line, while one with a new state keeps its run', async () => {
    const text = await textOf(calls);
    expect(text).toContain(`5 survivors only stop progress: client never reaches call.served. Add:
  clientReachesCallServed: reachable('client reaches call.served', (view) =>
    view.process('client').matches({ call: 'served' })),`);
    expect(text.match(/^ {4}\w+:\S+$/gm)).toEqual(['    server:on.ask:without-action1']);
    expect((await textOf(calls, true)).match(/^ {4}\w+:\S+$/gm)).toHaveLength(6);
  });

  it.each([
    [calls, 5],
    [counter, 2],
  ])('are caught by the property as it is printed', async (protocol, caught) => {
    const [, code] = /Add:\n(.*\n.*)/.exec(await textOf(protocol))!;
    const added = runInThisContext(`({ reachable }) => ({ ${code} })`) as (tools: object) => object;
    const properties = { ...protocol.properties, ...added(propertiesFor()) };
    const { mutants } = await mutate({ ...protocol, properties });
    expect(mutants.filter(({ outcome }) => outcome.kind === 'caught')).toHaveLength(caught);
  });
});
