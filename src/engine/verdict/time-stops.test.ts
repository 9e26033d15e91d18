import { describe, expect, it } from 'vitest';
import { createMachine, emit } from 'xstate';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { checkSync } from '../../check/check.ts';

const answer = (type: string) =>
  emit(({ event }: { event: { type: string; from?: string } }) => ({ type, to: event.from }));

const alarm = createMachine({
  initial: 'set',
  states: { set: { after: { 5: 'rings' } }, rings: {} },
});
const pong = createMachine({ on: { ping: { actions: answer('pong') } } });
/** Exchanges messages with `pong` forever, from this moment on. */
const pingAfter = (delay: number) =>
  createMachine({
    initial: 'waits',
    states: {
      waits: { after: { [delay]: 'plays' } },
      plays: {
        entry: emit({ type: 'ping', to: 'pong' }),
        on: { pong: { actions: answer('ping') } },
      },
    },
  });

function results(delay: number, delayMax: number) {
  const { verdict, properties } = checkSync(
    defineProtocol({
      id: 'time-stops',
      title: 'Ping, pong and an alarm',
      time: { timeouts: 'timed', tick: 1, delayMax },
      roles: () => ({ ping: role(pingAfter(delay)), pong: role(pong), alarm: role(alarm) }),
      properties: ({ invariant, reachable }) => ({
        quiet: invariant('no alarm rings', (view) => !view.process('alarm').matches('rings')),
        plays: reachable('ping plays', (view) => view.process('ping').matches('plays')),
      }),
    }),
    { keepGoing: true },
  );
  return {
    verdict,
    quiet: properties[0]?.verdict,
    why: properties[0]?.why,
    plays: properties[1]?.verdict,
  };
}

describe('If no tick can happen anymore', () => {
  it.each([0, 3])('nothing that would follow is called unreachable: after %i ticks', (delay) => {
    expect(results(delay, 0)).toEqual({
      verdict: 'unknown',
      quiet: 'unknown',
      why: 'time stops, because something is always due',
      plays: 'holds',
    });
  });

  it('messages that take time let it pass', () => {
    expect(results(0, 1)).toMatchObject({ verdict: 'violated', quiet: 'violated' });
  });
});

describe('A loop without delay stops time', () => {
  const busy = createMachine({
    initial: 'busy',
    states: {
      busy: {
        initial: 'a',
        states: { a: { after: { 0: 'b' } }, b: { after: { 0: 'a' } } },
        after: { 1: 'late' },
        on: { quit: 'off' },
      },
      late: {},
      off: {},
    },
  });
  it.each([
    { name: 'with symmetry', stimuli: [], options: { symmetry: true } },
    {
      name: 'although a crash can end it',
      stimuli: [],
      options: { faults: { crash: { max: 2 } } },
    },
    { name: 'although a stimulus can end it', stimuli: [{ type: 'quit' }], options: {} },
  ])('$name', ({ stimuli, options }) => {
    const protocol = defineProtocol({
      id: 'busy',
      time: { timeouts: 'timed' },
      roles: () => ({ node: role(busy, { count: 2, symmetric: true, stimuli }) }),
      properties: ({ invariant }) => ({
        early: invariant(
          'none is late',
          (view) => !view.all('node').some((one) => one.matches('late')),
        ),
      }),
    });
    expect(checkSync(protocol, options).properties[0]).toMatchObject({
      verdict: 'unknown',
      why: 'time stops, because something is always due',
    });
  });
});
