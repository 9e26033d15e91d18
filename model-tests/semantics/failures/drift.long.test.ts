import { checkSync, defineProtocol, reply, role, send, type Received, type Sent } from '#faultline';
import { describe, expect, it } from 'vitest';
import { createMachine, setup } from 'xstate';

const server = setup({
  types: { events: {} as Received<{ type: 'ping' }>, emitted: {} as Sent<{ type: 'pong' }> },
  actions: { pong: reply({ type: 'pong' }) },
}).createMachine({ on: { ping: { actions: 'pong' } } });

/** A client that waits for an answer for `patience` ticks. A round trip takes two. */
function client(patience: number, isIdleFirst: boolean) {
  return setup({
    types: {
      events: {} as Received<{ type: 'pong' }> | { type: 'go' },
      emitted: {} as Sent<{ type: 'ping' }>,
    },
    actions: { ping: send('server', { type: 'ping' }) },
  }).createMachine({
    initial: isIdleFirst ? 'idle' : 'waiting',
    states: {
      idle: { on: { go: 'waiting' } },
      waiting: { entry: 'ping', on: { pong: 'answered' }, after: { [patience]: 'late' } },
      answered: {},
      late: {},
    },
  });
}

function roundTrip(patience: number, isIdleFirst: boolean) {
  return defineProtocol({
    id: 'round-trip',
    title: 'A round trip',
    time: { timeouts: 'timed', tick: 1, delayMax: 1 },
    faults: { drift: { ticks: 1 } },
    roles: () => ({
      server: role(server),
      client: role(client(patience, isIdleFirst), { stimuli: [{ type: 'go' }] }),
    }),
    properties: ({ invariant }) => ({
      inTime: invariant('the answer is in time', (view) => !view.process('client').matches('late')),
    }),
  });
}

describe('A clock that is off by at most one tick', () => {
  it.each([
    { isIdleFirst: true, patience: 4, verdict: 'violated', steps: 5 },
    { isIdleFirst: false, patience: 4, verdict: 'violated', steps: 4 },
    { isIdleFirst: true, patience: 5, verdict: 'holds', steps: undefined },
    { isIdleFirst: false, patience: 5, verdict: 'holds', steps: undefined },
  ])(
    'lets a timer fire two ticks early, even the first one: $patience ticks, idle first $isIdleFirst',
    ({ isIdleFirst, patience, verdict, steps }) => {
      const [inTime] = checkSync(roundTrip(patience, isIdleFirst)).properties;
      expect([inTime?.verdict, inTime?.trace?.steps.length]).toEqual([verdict, steps]);
    },
  );

  it('has the expected state count', () => {
    const sleeper = createMachine({
      initial: 'asleep',
      states: { asleep: { after: { 2: 'awake' } }, awake: {} },
    });
    const nap = defineProtocol({
      id: 'nap',
      title: 'A nap',
      time: { timeouts: 'timed', tick: 1 },
      faults: { drift: { ticks: 1 } },
      roles: () => ({ sleeper: role(sleeper) }),
    });
    // Each pair is how far the lowest and the highest possible offset are from the bounds, followed
    // by the numbers of ticks that can be left. 0 0: 2, 1, 0; 1 0: 0; 0 1: 2, 1, 0; 0 2: 2, 1, 0; 1
    // 1: 0. Once awake, only the pair is left, until time has passed.
    expect(checkSync(nap).distinctStates).toBe(3 + 1 + 3 + 3 + 1 + 5);
  });
});
