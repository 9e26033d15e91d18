import { expect, it } from 'vitest';
import { createMachine, setup, type AnyStateMachine } from 'xstate';
import { defineProtocol, integer, role } from '../index.ts';
import { documentation } from './document-protocol.ts';
import { inOrder, study } from './study.ts';

it('has a file for each chart, even if an actor has the name of a size', async () => {
  const helper = createMachine({ id: 'helper', initial: 'idle', states: { idle: {} } });
  const worker = (start: string) =>
    setup({ actors: { two: helper as AnyStateMachine } }).createMachine({
      id: 'worker',
      invoke: { src: 'two' },
      initial: start,
      states: { [start]: {} },
    });
  const first = worker('a');
  const second = worker('b');
  const protocol = defineProtocol({
    id: 'work',
    title: 'Work',
    parameters: { count: integer({ min: 1, max: 2, default: 1 }) },
    sizes: { one: {}, two: { count: 2 } },
    roles: ({ count }) => ({ worker: role(count === 1 ? first : second) }),
  });
  const found = await study(protocol, { spec: 'work', statesMax: 10, mutationStatesMax: 10 });
  const files = await documentation({ protocol, study: inOrder(protocol, found) });
  const charts = [...files].filter(([path]) => path.startsWith('work/chart-'));
  expect(charts.map(([path, svg]) => [path, /data-state="(\w+)"/.exec(svg)?.[1]])).toEqual([
    ['work/chart-worker.svg', 'a'],
    ['work/chart-worker.two-.svg', 'idle'],
    ['work/chart-worker.two.svg', 'b'],
    ['work/chart-worker.two.two.svg', 'idle'],
  ]);
});
