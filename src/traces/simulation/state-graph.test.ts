import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { integer } from '../../protocol/parameters.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role, type Received, type Sent } from '../../protocol/role.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import { send } from '../../protocol/send.ts';
import { stateGraph } from './state-graph.ts';

const hand = setup({
  types: {
    context: {} as { readonly left: boolean },
    events: {} as { readonly type: 'press' } | { readonly type: 'rest' },
    emitted: {} as Sent<{ readonly type: 'toggle'; readonly by: string }>,
  },
  actions: {
    press: send('lamp', { type: 'toggle', by: 'hand' }),
    rest: assign({ left: true }),
  },
}).createMachine({
  id: 'hand',
  context: { left: true },
  on: { press: { actions: 'press' }, rest: { actions: 'rest' } },
});

const lamp = setup({
  types: {
    input: {} as { readonly uses: number },
    context: {} as { readonly color: string; readonly uses: number },
    events: {} as Received<{ readonly type: 'toggle' }>,
  },
  actions: { use: assign({ uses: ({ context }) => context.uses + 1 }) },
}).createMachine({
  id: 'lamp',
  context: ({ input }) => ({ color: 'red', uses: input.uses }),
  initial: 'off',
  states: {
    off: { on: { toggle: { target: 'on', actions: 'use' } } },
    on: { on: { toggle: 'off' } },
  },
});

const light = defineProtocol({
  id: 'light',
  title: 'Light',
  parameters: { uses: integer({ min: 0, max: 2, default: 0 }) },
  network: { order: 'set' },
  roles: ({ uses }) => ({
    hand: role(hand, { stimuli: [{ type: 'press' }, { type: 'rest' }] }),
    lamp: role(lamp, { inputs: [{ uses: 1 }, { uses }] }),
  }),
  constraint: (view) => view.process('lamp').context.uses <= 1,
  properties: ({ invariant }) => ({ never: invariant('it is never on', () => false) }),
});

describe('stateGraph', () => {
  it('contains every state within the constraint and every step between them', () => {
    const { model, states, edges, complete } = stateGraph(light);
    expect(model.protocol).toBe(light);
    // From 1 use the lamp cannot be switched on; from none it can, and off again.
    expect(states.map(({ label, initial }) => [label, initial])).toEqual([
      ['hand\nlamp: off uses=1', true],
      ['hand\nlamp: off uses=0', true],
      ['hand\nlamp: off uses=1\ntoggle(by=hand) hand → lamp', false],
      ['hand\nlamp: off uses=0\ntoggle(by=hand) hand → lamp', false],
      ['hand\nlamp: on uses=1', false],
      ['hand\nlamp: on uses=1\ntoggle(by=hand) hand → lamp', false],
    ]);
    const press = 'stimulus press at hand';
    const deliver = 'deliver toggle(by=hand) hand → lamp';
    const between = (label: string) =>
      edges.filter((edge) => edge.label === label).map(({ from, to }) => [from, to]);
    expect(between(press)).toEqual(
      [
        [0, 2],
        [1, 3],
        [4, 5],
        // A message already in flight isn't added again, so these steps change nothing.
        [2, 2],
        [3, 3],
        [5, 5],
      ].sort(([one = 0], [other = 0]) => one - other),
    );
    // To state 2 leads no way out: its delivery would be the second use.
    expect(between(deliver)).toEqual([
      [3, 4],
      [5, 0],
    ]);
    expect(between('stimulus rest at hand')).toEqual(states.map(({ id }) => [id, id]));
    expect(edges).toHaveLength(6 + 2 + 6);
    expect(complete).toBe(false);
  });

  it('contains the reachable states up to a limit', () => {
    const { states, edges, complete } = stateGraph(light, { statesMax: 3 });
    expect(states.map(({ id }) => id)).toEqual([0, 1, 2]);
    expect(edges.every(({ from, to }) => from < 3 && to < 3)).toBe(true);
    expect(complete).toBe(false);
  });

  it.each([4, 5, 6, 7, 8])(
    'has a path to each of %i states when the search stops early',
    (statesMax) => {
      const network = { loss: { max: 1 }, duplication: { max: 1 } };
      const { states, edges } = stateGraph(light, { statesMax, network });
      const ledTo = new Set(edges.map(({ to }) => to));
      expect(states).toHaveLength(statesMax);
      expect(states.filter(({ id, initial }) => !initial && !ledTo.has(id))).toEqual([]);
    },
  );

  it('records the faults so far, if any', () => {
    const { states } = stateGraph(light, { network: { loss: { max: 1 } } });
    const losses = states.map(({ faults }) => faults?.drops ?? 0);
    expect(losses.filter((count) => count === 1)).not.toHaveLength(0);
    expect(states.filter(({ faults }) => faults === undefined)).toHaveLength(6);
    expect(states.length).toBe(6 + losses.filter((count) => count === 1).length);
  });

  it('includes each state as plain data', () => {
    expect(stateGraph(light).states[4]?.record).toEqual({
      processes: [
        { id: 'hand', role: 'hand', alive: true, state: {}, context: { left: true }, timers: [] },
        {
          id: 'lamp',
          role: 'lamp',
          alive: true,
          state: 'on',
          context: { color: 'red', uses: 1 },
          timers: [],
        },
      ],
      messages: [],
    });
  });
});

describe('stateText', () => {
  it.each([
    ['idle', 'idle'],
    [{ open: 'idle' }, 'open.idle'],
    [{ open: { door: { left: 'ajar' } } }, 'open.door.left.ajar'],
    [{ door: 'open', lamp: { on: 'dim' } }, 'door.open, lamp.on.dim'],
    [{ door: {}, lamp: 'off' }, 'door, lamp.off'],
    [null, 'down'],
  ])('formats %j as %s', (value, text) => {
    expect(stateText(value)).toBe(text);
  });
});
