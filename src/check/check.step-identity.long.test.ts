import { describe, expect, it } from 'vitest';
import { assign, createMachine, fromPromise, raise, sendParent, setup } from 'xstate';
import { propertiesFor } from '../protocol/property.ts';
import { defineProtocol, type Protocol } from '../protocol/protocol.ts';
import { role } from '../protocol/role.ts';
import { checkSync } from './check.ts';

/** The verdict on each property, and the length of its trace. */
function verdictsOn(protocol: Protocol): readonly unknown[] {
  const { properties } = checkSync(protocol, { keepGoing: true });
  return properties.map(({ verdict, trace }) => [verdict, trace?.steps.length]);
}

const timed = { timeouts: 'timed', tick: 1 } as const;

describe('a timer', () => {
  it('keeps its time when an equal child ends first', () => {
    const worker = createMachine({
      id: 'worker',
      initial: 'works',
      states: {
        works: { after: { 5: 'ready' } },
        ready: { type: 'final', entry: sendParent({ type: 'done' }) },
      },
    });
    const boss = setup({
      types: { context: {} as { readonly done: number; readonly workers: readonly unknown[] } },
      actors: { worker },
      actions: {
        hire: assign({
          workers: ({ context, spawn }) => [...context.workers, spawn('worker')],
        }),
      },
    }).createMachine({
      id: 'boss',
      context: { done: 0, workers: [] },
      on: { done: { actions: assign({ done: ({ context }) => context.done + 1 }) } },
      initial: 'first',
      states: {
        first: { entry: 'hire', after: { 3: 'second' } },
        second: { entry: 'hire', after: { 4: 'gone' } },
        gone: {},
      },
    });
    const roles = { boss: role(boss) };
    const { invariant } = propertiesFor<typeof roles>();
    const protocol = defineProtocol({
      id: 'workers',
      title: 'Two workers',
      time: timed,
      roles: () => roles,
      properties: {
        waits: invariant('the boss leaves after both workers', (view) => {
          const { context, matches } = view.process('boss');
          return !matches('gone') || context.done === 2;
        }),
      },
    });
    // Seven ticks, the first worker's end at 5, and the boss's two timeouts at 3 and 7.
    expect(verdictsOn(protocol)).toEqual([['violated', 10]]);
  });

  it('is not started again by an event of the same type that is raised at once', () => {
    const bell = setup({
      types: { context: {} as { readonly rings: number }, events: {} as { type: 'ring' } },
    }).createMachine({
      context: { rings: 0 },
      entry: raise({ type: 'ring' }, { delay: 5 }),
      on: { ring: { actions: assign({ rings: ({ context }) => context.rings + 1 }) } },
      initial: 'first',
      states: {
        first: { after: { 3: { target: 'second', actions: raise({ type: 'ring' }) } } },
        second: { after: { 4: 'late' } },
        late: {},
      },
    });
    const roles = { bell: role(bell) };
    const { reachable } = propertiesFor<typeof roles>();
    const protocol = defineProtocol({
      id: 'bell',
      title: 'A bell',
      time: timed,
      roles: () => roles,
      properties: {
        twice: reachable('it rings twice before `late`', (view) => {
          const { context, matches } = view.process('bell');
          return matches('second') && context.rings === 2;
        }),
      },
    });
    // Five ticks, and the timeouts at 3 and 5.
    expect(verdictsOn(protocol)).toEqual([['holds', 7]]);
  });
});

describe('an answer that leads back to the same state', () => {
  it.each([
    // Only the failure ends in a deadlock.
    ['a request that can fail', 'failed', 1, 2],
    ['a request that never fails', undefined, undefined, 1],
  ])('is a step: %s', (_, onError, deadlockAt, states) => {
    const client = createMachine({
      id: 'client',
      initial: 'polling',
      states: {
        polling: {
          invoke: {
            src: fromPromise(() => Promise.resolve('no news')),
            onDone: { target: 'polling', reenter: true },
            ...(onError !== undefined && { onError }),
          },
        },
        failed: {},
      },
    });
    const roles = { client: role(client) };
    const { deadlockFree, eventually } = propertiesFor<typeof roles>();
    const protocol = defineProtocol({
      id: 'polls',
      title: 'A client that polls',
      roles: () => roles,
      properties: {
        goesOn: deadlockFree('the client goes on'),
        fails: eventually('a request fails', (view) => view.process('client').matches('failed')),
      },
    });
    expect(checkSync(protocol, { keepGoing: true }).distinctStates).toBe(states);
    expect(verdictsOn(protocol)).toEqual([
      [deadlockAt === undefined ? 'holds' : 'violated', deadlockAt],
      // The client polls forever.
      ['violated', 1],
    ]);
  });
});

describe('actors that run at the same time', () => {
  it.each([3, 4])('are the same state whatever the order of their starts: %s', (count) => {
    const polling = {
      initial: 'asking',
      states: {
        asking: { invoke: { src: 'ask', onDone: 'resting' } },
        resting: { invoke: { src: 'rest', onDone: 'asking' } },
      },
    } as const;
    const promise = fromPromise(() => Promise.resolve());
    const client = setup({ actors: { ask: promise, rest: promise } }).createMachine({
      type: 'parallel',
      states: Object.fromEntries(Array.from({ length: count }, (_, at) => [`r${at}`, polling])),
    });
    const protocol = defineProtocol({
      id: 'regions',
      title: 'Regions',
      roles: () => ({ client: role(client) }),
    });
    expect(checkSync(protocol).distinctStates).toBe(2 ** count);
  });
});
