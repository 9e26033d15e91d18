import {
  and,
  assign,
  cancel,
  createMachine,
  emit,
  enqueueActions,
  forwardTo,
  fromCallback,
  fromEventObservable,
  fromObservable,
  fromPromise,
  fromTransition,
  log,
  not,
  or,
  raise,
  sendParent,
  sendTo,
  setup,
  spawnChild,
  stateIn,
  stopChild,
} from 'xstate';
import { expect, test } from 'vitest';
import { checkSync } from '../check.ts';
import { protocolOfMachine } from './protocol-of-machine.ts';

const child = setup({
  types: { context: {} as { name: string }, input: {} as { name: string }, output: '' },
}).createMachine({
  context: ({ input }) => ({ name: input.name }),
  initial: 'working',
  states: {
    working: { on: { STOP: 'over' }, entry: sendParent({ type: 'HELLO' }) },
    over: { type: 'final' },
  },
  output: ({ context }) => context.name,
});

const observable = { subscribe: () => ({ unsubscribe: () => undefined }) };

/** Each part that the types of XState 5.33.4 allow in a machine. */
const everything = setup({
  types: {
    context: {} as { count: number; said: string },
    events: {} as
      { type: 'GO' | 'HELLO' | 'BACK' | 'lock.on' | 'lock.off' } | { type: 'SAY'; text: string },
    emitted: {} as { type: 'said' },
  },
  actors: {
    child,
    load: fromPromise(() => Promise.resolve('text')),
    ticks: fromObservable(() => observable as never),
    events: fromEventObservable(() => observable as never),
    listen: fromCallback(() => undefined),
    reduce: fromTransition((state: number) => state + 1, 0),
  },
  guards: {
    isFew: ({ context }, params: { max: number }) => context.count < params.max,
    isReady: stateIn({ work: 'ready' }),
  },
  delays: { soon: 10, later: ({ context }) => context.count * 10 },
})
  .extend({
    actions: { say: assign({ said: (_, params: { text: string }) => params.text }) },
  })
  .createMachine({
    id: 'everything',
    description: 'Has one of each.',
    context: { count: 0, said: '' },
    type: 'parallel',
    states: {
      work: {
        initial: { target: 'waiting', actions: log('starts') },
        onDone: { actions: { type: 'say', params: { text: 'over' } } },
        on: { BACK: '.before', 'lock.*': { actions: emit({ type: 'said' }) } },
        states: {
          before: { type: 'history', history: 'deep', target: 'waiting' },
          recent: { type: 'history', history: true },
          waiting: {
            id: 'waiting',
            route: { guard: ({ context }) => context.count < 2 },
            tags: ['idle'],
            meta: { view: 'start' },
            on: {
              GO: [
                {
                  guard: and([{ type: 'isFew', params: { max: 2 } }, not('isReady')]),
                  target: 'ready',
                  actions: assign({ count: ({ context }) => context.count + 1 }),
                },
                { guard: or(['isReady']), target: 'over' },
              ],
            },
          },
          ready: {
            entry: [
              spawnChild('child', { id: 'helper', input: { name: 'Ada' } }),
              raise({ type: 'HELLO' }, { id: 'greeting', delay: 'soon' }),
              cancel('greeting'),
              enqueueActions(({ enqueue, check }) => {
                if (check(() => true)) enqueue({ type: 'say', params: { text: 'hello' } });
              }),
            ],
            exit: stopChild('helper'),
            invoke: [
              { src: 'load', onDone: { actions: ({ event }) => event.output }, onError: 'waiting' },
              { src: 'ticks', onSnapshot: { actions: () => undefined }, onError: 'waiting' },
              { src: 'events', onError: 'waiting' },
              { src: 'listen', id: 'ear', systemId: 'ear' },
              { src: 'reduce' },
            ],
            on: { SAY: { actions: [forwardTo('ear'), sendTo('helper', { type: 'STOP' })] } },
            after: { soon: 'waiting', later: { target: 'ready', reenter: true }, 5000: 'over' },
          },
          over: { type: 'final', output: { is: 'over' } },
        },
      },
      light: {
        initial: 'off',
        states: {
          off: { always: { guard: stateIn('#waiting'), target: 'on' } },
          on: { on: { '*': { actions: ({ self }) => self.id } } },
        },
      },
    },
  });

test('each part of a machine in XState 5.33.4 can be checked', () => {
  const { machine, verdict } = checkSync(protocolOfMachine(everything), { statesMax: 30 });
  const { findings = [] } = machine ?? {};
  expect(findings.filter(({ kind }) => ['notExplored', 'throws'].includes(kind))).toEqual([]);
  expect(verdict).toBe('no violation found');
});

test('a machine that only runs others can be checked', () => {
  const parent = createMachine({ invoke: { src: child, input: { name: 'Ada' } } });
  expect(checkSync(protocolOfMachine(parent)).verdict).toBe('holds');
});
