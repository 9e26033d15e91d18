import { createMachine } from 'xstate';
import { expect, it } from 'vitest';
import { chartOutline } from '../../engine/statechart/chart-outline.ts';
import { flowOf } from './main-path.ts';

const flowIn = (states: object, mainPath?: readonly string[]) => {
  const config = { id: 'm', initial: 'start', meta: { faultline: { mainPath } }, states };
  return flowOf(chartOutline(createMachine(config as never)));
};
const statesOf = (main: ReadonlySet<string>) => [...main].filter((name) => !name.includes('.'));
const final = { type: 'final' };

it('leads to the farthest final state, also through a state with others inside', () => {
  const { main } = flowIn({
    start: { on: { quit: 'canceled', go: 'paying' } },
    paying: {
      initial: 'asking',
      states: { asking: { on: { ok: 'charging' } }, charging: { on: { paid: '#m.shipped' } } },
    },
    canceled: final,
    shipped: final,
  });
  expect([...main].sort()).toEqual([
    ...['paying', 'paying.asking', 'paying.asking.on.ok', 'paying.charging'],
    ...['paying.charging.on.paid', 'shipped', 'start', 'start.on.go'],
  ]);
});

it('takes the first arrows rather than a shortcut, and no error if it can', () => {
  const { main } = flowIn({
    start: { invoke: { src: 'load', onError: 'retrying', onDone: 'form' } },
    retrying: { on: { wait: 'waiting' } },
    waiting: { on: { quit: 'failed' } },
    form: { on: { next: 'review', skip: 'sent' } },
    review: { on: { back: 'form', send: 'sent' } },
    failed: final,
    sent: final,
  });
  expect(statesOf(main)).toEqual(['start', 'form', 'review', 'sent']);
});

it('leads to the farthest state without a final one, and states are in the order of their arrows', () => {
  const { main, places } = flowIn({
    a: { on: { go: 'start' } },
    b: { on: { go: 'a' } },
    start: { on: { go: 'b' } },
  });
  expect(statesOf(main)).toEqual(['start', 'b', 'a']);
  expect([...places.keys()]).toEqual(['', 'start', 'b', 'a']);
});

it('is missing if no arrow leaves the first state', () => {
  expect(flowIn({ start: {}, a: { on: { go: 'start' } } }).main.size).toBe(0);
});

it('avoids the ways of a restart, and the state to which a timeout leads', () => {
  const { main } = flowIn({
    start: { always: [{ guard: 'hasLogged', target: 'committed' }, { target: 'waiting' }] },
    waiting: { on: { no: 'quit', yes: 'committed' }, after: { 5: 'quit' } },
    quit: {},
    committed: {},
  });
  expect(statesOf(main)).toEqual(['start', 'waiting', 'committed']);
});

it('avoids a state that is named like a failure, even if it is the only end', () => {
  const { main } = flowIn({
    start: { on: { lock: 'holding' } },
    holding: { on: { drop: 'lost', unlock: 'releasing' } },
    releasing: { on: { ok: 'start' } },
    lost: {},
  });
  expect(statesOf(main)).toEqual(['start', 'holding', 'releasing']);
});

it('visits the states that the chart names, and ends at the last', () => {
  const states = {
    start: { on: { go: 'far', turn: 'near' } },
    far: { on: { go: 'end' } },
    near: { on: { go: 'back' } },
    back: { on: { go: 'end' } },
    end: final,
  };
  expect(statesOf(flowIn(states, ['near', 'end']).main)).toEqual(['start', 'near', 'back', 'end']);
  expect(statesOf(flowIn(states, ['far']).main)).toEqual(['start', 'far']);
});
