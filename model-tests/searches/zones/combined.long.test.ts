import { checkSync, propertiesFor, send, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { raise } from 'xstate';
import type { View } from '../../../src/protocol/view.ts';
import { timedStates } from './small-protocols.ts';
import { mistakesIn } from '../../../src/engine/audit/mistakes.fixture.ts';

const { alwaysReachable, deadlockFree, invariant, reachable, stepInvariant } = propertiesFor();
const verdictsOf = (protocol: Protocol) =>
  checkSync(protocol, { keepGoing: true }).properties.map(({ verdict }) => verdict);
const isIn = (state: string) => (view: View) => view.process('a').matches(state);
const stampOf = (view: View, key = 'stamp'): unknown =>
  (view.process('a').context as Record<string, unknown>)[key];

/** A transition that is only possible between two ticks. */
const inWindow = (target: string) => ({
  on: {
    go: {
      guard: ({ context }: { context: { stamp: number } }) =>
        Math.abs(Date.now() - context.stamp - 1200) < 100,
      target,
    },
  },
});

describe('Zones find a deadlock', () => {
  it.each([
    {
      first: {
        after: { 1001: { target: 'done', actions: raise({ type: 'late' }, { delay: 5 }) } },
      },
      done: { type: 'final' },
    },
    {
      first: { after: { 1001: 'done' } },
      done: { type: 'final', entry: raise({ type: 'late' }, { delay: 5 }) },
    },
  ])('beside a process that starts a timer as it ends: %#', (a) => {
    const properties = { runs: deadlockFree('all processes end') };
    expect(verdictsOf(timedStates({ a, b: { first: {} } }, { properties }))).toEqual(['violated']);
  });

  it.each([{ crash: { max: 1, roles: ['b'] } }, { partition: { max: 1, heal: false } }])(
    'with a message that is held by %o',
    (faults) => {
      const a = {
        first: inWindow('asking'),
        asking: { entry: send('b', { type: 'ask' }), on: { yes: 'done' } },
        done: {},
      };
      const b = { first: { on: { ask: { actions: send('a', { type: 'yes' }) } } } };
      const properties = {
        answered: deadlockFree('a gets its answer', {
          ends: (view: View) => !isIn('asking')(view),
        }),
      };
      expect(verdictsOf(timedStates({ a, b }, { properties, faults }))).toEqual(['violated']);
      expect(verdictsOf(timedStates({ a, b }, { properties }))).toEqual(['holds']);
    },
  );
});

describe('Beside zones', () => {
  it('a finer grid finds the trap that whole ticks miss', () => {
    const properties = {
      stays: alwaysReachable('a can return', isIn('first')),
      leaves: reachable('a leaves', isIn('gone')),
    };
    expect(
      verdictsOf(timedStates({ a: { first: inWindow('gone'), gone: {} } }, { properties })),
    ).toEqual(['violated', 'holds']);
  });

  it('the audit finds a misspelled key that only a rare state reads', () => {
    const chain = ['first', 's1', 's2', 's3', 's4', 's5', 's6', 'rare'];
    const steps = chain.map(
      (name, at) => [name, { on: { go: 'out' }, after: { 1001: chain[at + 1] ?? 'out' } }] as const,
    );
    const properties = {
      set: invariant(
        'it has a stamp',
        (view: View) => !isIn('rare')(view) || stampOf(view, 'stmap') !== 0,
      ),
    };
    const protocol = timedStates({ a: { ...Object.fromEntries(steps), out: {} } }, { properties });
    expect(mistakesIn(checkSync(protocol))).toContain('[FL310] The property set reads "stmap"');
  });

  it('a crashed process would restart with a later time after a wait', () => {
    const properties = {
      still: stepInvariant(
        'no stamp changes while a is down',
        (before: View, after: View) =>
          before.process('a').alive || stampOf(before) === stampOf(after),
      ),
    };
    const a = { first: { after: { 1001: 'later' } }, later: {} };
    expect(verdictsOf(timedStates({ a }, { properties, faults: { crash: { max: 1 } } }))).toEqual([
      'violated',
    ]);
  });

  it('a property gets no proof from the order of unordered messages', () => {
    const a = { first: { entry: ['one', 'other'].map((type) => send('a', { type })) } };
    const properties = {
      order: invariant(
        'one comes first',
        ({ messages }: View) =>
          messages.length < 2 || (messages[0] as { type: string }).type === 'one',
      ),
    };
    expect(checkSync(timedStates({ a }, { properties }), { keepGoing: true }).zones).toMatchObject({
      proved: [],
      why: expect.stringContaining('order'),
    });
  });
});
