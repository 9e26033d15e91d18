import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { checkSync, defineProtocol, role } from '#faultline';
import { refuseRenamedKeys, requireXState5 } from './xstate4.ts';

const inState = (config: object) => ({ states: { a: config } });

describe('a machine written for XState 4', () => {
  it.each([
    [inState({ on: { GO: { target: 'b', cond: 'ready' } } }), '"cond"', 'guard'],
    [inState({ on: { GO: [{}, { in: '#a.b' }] } }), '"in"', 'guard: stateIn(…)'],
    [inState({ always: { cond: () => true } }), '"cond"', 'guard'],
    [inState({ on: { '': 'b' } }), 'the event ""', '"always"'],
    [inState({ after: [{ delay: 10, target: 'b' }] }), '"after" with a list', 'after: { 1000: … }'],
    [inState({ after: { 10: { cond: 'ready' } } }), '"cond"', 'guard'],
    [inState({ on: { GO: { internal: false } } }), '"internal: false"', '"reenter: true"'],
    [inState({ invoke: { src: 'x', data: {} } }), '"data"', 'input'],
    [inState({ invoke: { src: 'x', onDone: { cond: 'ready' } } }), '"cond"', 'guard'],
    [inState({ type: 'final', data: {} }), '"data"', 'output'],
    [
      inState({ invoke: { src: () => Promise.resolve() } }),
      'a function as the "src" of an "invoke"',
      'fromPromise(…)',
    ],
  ])('is refused: %j', (config, is, now) => {
    expect(() => {
      requireXState5(config, 'door');
      refuseRenamedKeys(config, 'door');
    }).toThrow(
      `[FL219] The machine "door" is written for XState 4: it uses ${is}.\n  Fix: migrate it to XState 5, which has ${now}: `,
    );
  });

  it.each<[unknown]>([
    [{ guard: (ctx: { n: number }) => ctx.n > 0 }],
    [{ guard: (context: { n: number }, event: object) => context.n > 0 && 'id' in event }],
    [{ actions: assign({ n: ((_ctx: unknown, event: unknown) => event) as never }) }],
    [{ actions: [assign((ctx: object) => ctx)] }],
  ])('is recognized by its functions', (transition) => {
    const says = 'it uses a function with the context as its first argument.';
    expect(() => requireXState5({ on: { GO: transition } }, 'door')).toThrow(says);
    expect(() => requireXState5({}, 'door', { actions: { go: transition } })).toThrow(says);
  });

  it('is distinguished from one for XState 5', () => {
    const guard = ({ context }: { context: { n: number } }) => context.n > 0;
    const actions = assign({ n: ({ context }) => (context as { n: number }).n + 1 });
    const named = (context: { context: { n: number } }) => context.context.n > 0;
    const config = {
      on: { GO: { guard, actions, reenter: true }, STOP: { guard: named }, X: undefined },
      after: { 10: 'b' },
    };
    expect(() => requireXState5({ ...config, ...inState(config) }, 'door')).not.toThrow();
  });
});

it.each([
  [{ after: [{ delay: 10, target: 'closed' }] }, '"after" with a list'],
  [{ onEntry: 'ring' }, '"onEntry"'],
])('is refused in a protocol, too: %j', (open, is) => {
  const states = { open, closed: {} };
  const door = createMachine({ id: 'door', initial: 'open', states } as object);
  const protocol = defineProtocol({
    id: 'doors',
    title: 'Doors',
    roles: () => ({ door: role(door) }),
  });
  expect(() => checkSync(protocol)).toThrow(
    `[FL219] The machine "door" is written for XState 4: it uses ${is}`,
  );
});
