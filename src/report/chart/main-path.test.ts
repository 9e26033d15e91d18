import { createMachine } from 'xstate';
import { expect, it } from 'vitest';
import { chartOutline } from '../../engine/statechart/chart-outline.ts';
import { flowOf } from './main-path.ts';

const flowIn = (states: object) =>
  flowOf(chartOutline(createMachine({ id: 'm', initial: 'start', states } as never)));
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
  expect([...main].filter((name) => !name.includes('.'))).toEqual([
    'start',
    'form',
    'review',
    'sent',
  ]);
});

it('is missing without a final state, and states are in the order of their arrows', () => {
  const { main, places } = flowIn({
    a: { on: { go: 'start' } },
    b: { on: { go: 'a' } },
    start: { on: { go: 'b' } },
  });
  expect([[...main], [...places.keys()]]).toEqual([[], ['', 'start', 'b', 'a']]);
});
