import {
  checkSync,
  defaultFairness,
  defineProtocol,
  modelOf,
  propertiesFor,
  role,
  send,
  strong,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import type { View } from '../../../src/protocol/view.ts';
import { ZoneRun } from '../../../src/zones/zone-run.ts';
import { timedStates } from './small-protocols.ts';

const { eventually, invariant, stepInvariant } = propertiesFor();
const isDone = (view: View) => view.process('a').matches('done');
const again = { target: 'first', reenter: true };
const finishes = (...more: typeof defaultFairness) =>
  eventually('a finishes', isDone, { fairness: [...defaultFairness, ...more] });

describe('If ticks refute a property that zones have proved', () => {
  const isInWindow = ({ context }: { context: { stamp: number } }) =>
    Date.now() - context.stamp > 100 && Date.now() - context.stamp < 200;
  const first = {
    entry: assign({ stamp: () => Date.now() }),
    after: { 2000: again },
    on: { go: { guard: isInWindow, target: 'done' } },
  };

  it.each([
    ['an invariant', invariant('a never finishes', (view: View) => !isDone(view)), false],
    [
      'a step invariant',
      stepInvariant('a never finishes', (_, after: View) => !isDone(after)),
      true,
    ],
  ])('their counterexample of %s still counts', (_, safe, keepGoing) => {
    const protocol = timedStates(
      { a: { first, done: {} } },
      {
        properties: { live: finishes(strong('stimulus')), safe },
        expectations: () => (keepGoing ? {} : { live: 'violated' }),
      },
    );
    expect(checkSync(protocol, { keepGoing }).properties[1]).toMatchObject({
      name: 'safe',
      verdict: 'violated',
    });
  });
});

describe('A strongly fair timer in a model that reads no clock', () => {
  const verdictOf = (on: object) =>
    checkSync(
      defineProtocol({
        id: 'restarted',
        roles: () => ({
          a: role(
            createMachine({
              initial: 'first',
              states: { first: { after: { 1000: 'done' }, on }, done: {} },
            } as never),
            { stimuli: ['go'] } as never,
          ),
        }),
        time: { timeouts: 'timed', tick: 1000, delayMax: 1 },
        properties: { live: finishes(strong('timeout')) },
      }),
    ).verdict;

  it('never fires if a step between two ticks restarts it', () => {
    expect(verdictOf({ go: again })).toBe('violated');
  });

  it('fires if nothing restarts it', () => {
    expect(verdictOf({ go: {} })).toBe('holds');
  });
});

describe('A timer without a delay that is always restarted stops time', () => {
  const waiting = (peer: string) => ({
    first: { entry: send(peer, { type: 'ping' }), after: { 0: 'done' }, on: { ping: again } },
    done: {},
  });
  const echo = { first: { on: { ping: { actions: send('a', { type: 'ping' }) } } } };

  it.each([
    ['its own process', { a: waiting('a') }],
    ['another process', { a: waiting('b'), b: echo }],
  ])('so zones prove nothing if %s sends the messages', (_, charts) => {
    const protocol = timedStates(charts, { properties: { live: finishes() } });
    const run = new ZoneRun(modelOf(protocol));
    while (run.advance(1e5));
    expect([...run.proved]).toEqual([]);
    expect(checkSync(protocol).verdict).toBe('violated');
  });
});
