import { defineProtocol, role } from '#faultline';
import { createTestModel, TestModel as FormerTestModel } from '@xstate/test';
import { describe, expect, it } from 'vitest';
import { setup, type EventFromLogic, type SnapshotFrom } from 'xstate';
import { getAdjacencyMap, TestModel, type AdjacencyValue } from 'xstate/graph';
import { liveActor, processPaths, type TestModelClass } from '../../../src/testing/index.ts';

/** A vending machine. It is simple enough for XState's own tools to explore. */
const machine = setup({
  types: {
    events: {} as { type: 'coin' } | { type: 'choose' } | { type: 'kick' } | { type: 'take' },
  },
}).createMachine({
  id: 'machine',
  initial: 'waiting',
  states: {
    waiting: { on: { coin: 'paid' } },
    paid: { on: { choose: 'sold', coin: 'paid' } },
    sold: { on: { take: 'waiting', kick: 'broken' } },
    broken: { type: 'final' },
  },
});

/** The states and transitions found by XState's own tools. */
const found: readonly AdjacencyValue<
  SnapshotFrom<typeof machine>,
  EventFromLogic<typeof machine>
>[] = Object.values(getAdjacencyMap(machine, {}));

const protocol = defineProtocol({
  id: 'machine',
  title: 'A machine that sells',
  roles: () => ({
    machine: role(machine, {
      stimuli: [{ type: 'coin' }, { type: 'choose' }, { type: 'kick' }, { type: 'take' }],
    }),
  }),
  properties: ({ reachable }) => ({
    breaks: reachable('it is broken', (view) => view.process('machine').matches('broken')),
  }),
});

const runners: readonly (readonly [string, TestModelClass])[] = [
  ['@xstate/test', FormerTestModel],
  ['xstate/graph', TestModel],
];

describe.each(runners)('The paths run by %s', (_, runner) => {
  it('receive every event in every state that xstate/graph finds', async () => {
    const [{ paths = [], steps } = {}] = await processPaths(protocol, { TestModel: runner });
    const taken = new Set<string>();
    for (const path of paths) {
      let here = '';
      const actor = liveActor(machine);
      await path.test({
        happen: async ({ cause }) => {
          if (cause.kind === 'start') await actor.start(cause.input);
          if (cause.kind === 'receive') await actor.receive(cause.event);
        },
        look: async (step) => {
          await actor.look(step);
          const { cause, state } = step;
          if (cause.kind === 'receive') taken.add(`${here} ${cause.event.type}`);
          here = String(state?.value);
        },
      });
    }
    // An implementation must also ignore what its chart ignores.
    const expected = found.flatMap(({ state }) =>
      ['coin', 'choose', 'kick', 'take'].map((type) => `${String(state.value)} ${type}`),
    );
    expect([...taken].sort()).toEqual(expected.sort());
    // Faultline counts the start as a step, and no event that a chart ignores.
    const changes = found.flatMap(({ state, transitions }) =>
      Object.values(transitions).filter(({ event }) => state.can(event)),
    );
    expect(steps).toBe(changes.length + 1);
  });

  it('fail in the same step with the same report', async () => {
    const [{ paths: [path] = [] } = {}] = await processPaths(protocol, { TestModel: runner });
    let looks = 0;
    const failing = path?.test({
      happen: () => undefined,
      look: () => {
        looks += 1;
        if (looks === 3) throw new Error('Out of order.');
      },
    });
    await expect(failing).rejects.toThrow(
      [
        'Out of order.',
        '',
        'The last of these steps differs:',
        '  1  start machine  [waiting]',
        '  2  stimulus choose at machine  [waiting]',
        '  3  stimulus kick at machine  [waiting]',
      ].join('\n'),
    );
    expect(looks).toBe(3);
  });
});

describe('@xstate/test by itself', () => {
  it('finds the states that xstate/graph finds, for a chart without timers', () => {
    const ends = createTestModel(machine)
      .getShortestPaths()
      .flatMap(({ steps }) => steps.map(({ state }) => JSON.stringify(state.value)));
    const states = found.map(({ state }) => JSON.stringify(state.value));
    expect(new Set(ends)).toEqual(new Set(states));
  });

  it('rejects a chart with timers, which is why Faultline computes the paths', () => {
    const lamp = setup({}).createMachine({
      initial: 'on',
      states: { on: { after: { 10: 'off' } }, off: {} },
    });
    expect(() => createTestModel(lamp)).toThrow('After events on test machines are not supported');
  });
});
