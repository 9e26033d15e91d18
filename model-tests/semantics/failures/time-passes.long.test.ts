import {
  checkSync,
  defineProtocol,
  replayTrace,
  role,
  traceFromJson,
  traceToJson,
  walkSync,
  weak,
  type Faults,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { createMachine, emit, fromCallback, type AnyStateMachine } from 'xstate';

const fairness = (['deliver', 'timeout', 'tick', 'resume', 'restart', 'heal'] as const).map(
  (kind) => weak(kind),
);
const answer = emit({ type: 'answer', to: 'client' });
const server = createMachine({ on: { ask: { actions: answer } } });
const asking = {
  waiting: { entry: emit({ type: 'ask', to: 'server' }), on: { answer: 'served' } },
  served: {},
};
const clients = {
  'has no timer': createMachine({ initial: 'waiting', states: asking } as never),
  'had a timer': createMachine({
    initial: 'booting',
    states: { booting: { after: { 2: 'waiting' } }, ...asking },
  } as never),
  'had a periodic timer': createMachine({
    initial: 'spinning',
    entry: emit({ type: 'settings', to: 'client' }),
    states: {
      spinning: {
        after: { 1: { target: 'spinning', reenter: true } },
        on: { settings: 'waiting' },
      },
      ...asking,
    },
  } as never),
};

function served(client: AnyStateMachine, faults: Faults, delayMax?: number): Protocol {
  return defineProtocol({
    id: 'served',
    time: { timeouts: 'timed', ...(delayMax !== undefined && { delayMax }) },
    faults,
    roles: () => ({ server: role(server), client: role(client) }),
    properties: ({ eventually }) => ({
      served: eventually('served', (view) => view.processes[1]!.matches('served'), { fairness }),
    }),
  });
}

const max = 'unbounded';
const endless: readonly Faults[] = [
  { pause: { max, roles: ['server'] } },
  { crash: { max, roles: ['server'], restart: true } },
  { partition: { max, heal: true } },
];

describe.each(Object.entries(clients))('Time passes for a client that %s', (_, client) => {
  it.each(endless.flatMap((faults) => [undefined, 1].map((delayMax) => ({ faults, delayMax }))))(
    'while $faults repeat, with delayMax $delayMax',
    async ({ faults, delayMax }) => {
      const protocol = served(client, faults, delayMax);
      const [property] = checkSync(protocol).properties;
      const trace = property!.trace!;
      expect(trace.steps.length - trace.cycle!.start).toBe(2);
      expect(trace.cycle!.fairBecause).toContain(
        'possible in the cycle without any change: the passing of time',
      );
      const file = await traceFromJson(JSON.stringify(traceToJson(trace, { spec: 's', property })));
      expect(replayTrace(protocol, file).cycle).toEqual(trace.cycle);
      expect(walkSync(protocol, { seed: 1 }).verdict).toBe('violated');
    },
  );
});

describe('A timer fires although a message is always due', () => {
  const touch = emit({ type: 'touch', to: 'session' });
  const session = createMachine({
    initial: 'open',
    states: { open: { after: { 3: 'expired' }, on: { touch: {} } }, expired: {} },
  });
  const page = createMachine({ on: { click: { actions: touch } } });
  const socket = createMachine({
    invoke: { id: 'socket', src: fromCallback(() => undefined) },
    on: { click: { actions: touch } },
  });

  it.each([
    ['stimuli', role(page, { count: 2, stimuli: ['click'] })],
    [
      'callbacks',
      role(socket, { count: 2, actors: { socket: { events: [{ type: 'click' }] } } } as object),
    ],
  ])('because of endless %s', (_, source) => {
    const protocol = defineProtocol({
      id: 'clicks',
      network: { order: 'set' },
      time: { timeouts: 'timed', delayMax: 0 },
      roles: () => ({ source, session: role(session) }),
      properties: ({ eventually, eventuallyAlways }) => ({
        expires: eventually('it expires', (view) => view.process('session').matches('expired')),
        quiet: eventuallyAlways('the clicks end', (view) => view.messages.length === 0),
      }),
    });
    const { properties } = checkSync(protocol, { keepGoing: true });
    expect(properties.map(({ verdict }) => verdict)).toEqual(['holds', 'violated']);
  });
});

describe('Charts that answer each other at once', () => {
  it('stop time, even if no timer runs', () => {
    const client = createMachine({
      entry: emit({ type: 'ask', to: 'server' }),
      on: { answer: { actions: emit({ type: 'ask', to: 'server' }) } },
    });
    const protocol = defineProtocol({
      id: 'rally',
      time: { timeouts: 'timed', delayMax: 0 },
      roles: () => ({ server: role(server), client: role(client) }),
      properties: ({ invariant }) => ({
        one: invariant('one', (view) => view.messages.length === 1),
      }),
    });
    expect(checkSync(protocol).properties[0]).toMatchObject({
      verdict: 'unknown',
      why: 'time stops, because something is always due',
    });
  });
});
