import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { Successors } from '../explore/transition-system.ts';
import type { Network } from '../../protocol/faults.ts';
import { modelOf, type ModelChoices } from '../../protocol/model.ts';
import { integer } from '../../protocol/parameters.ts';
import { defineProtocol, type Protocol } from '../../protocol/protocol.ts';
import { role, type Received, type Sent } from '../../protocol/role.ts';
import { send } from '../../protocol/send.ts';
import { CheckRun } from '../../check/check.ts';
import { labelOf } from './action.ts';
import { System } from './system.ts';
import { stateRecord, type StateRecord } from './state-record.ts';

const counter = setup({
  types: {
    input: {} as { readonly from: number; readonly max: number },
    context: {} as { readonly max: number; readonly count: number },
    events: {} as { readonly type: 'up' } | { readonly type: 'again' },
  },
  guards: { isBelow: ({ context }) => context.count < context.max },
  actions: { count: assign({ count: ({ context }) => context.count + 1 }), keep: assign({}) },
}).createMachine({
  id: 'counter',
  context: ({ input }) => ({ max: input.max, count: input.from }),
  on: { up: { guard: 'isBelow', actions: 'count' }, again: { actions: 'keep' } },
});

const idle = setup({}).createMachine({});

const sleeper = setup({}).createMachine({
  initial: 'asleep',
  states: { asleep: { after: { 20: 'awake' } }, awake: {} },
});

/** Three counters and nine idle processes. */
const counters = defineProtocol({
  id: 'counters',
  title: 'Counters',
  parameters: { max: integer({ min: 1, max: 99, default: 20 }) },
  roles: ({ max }) => ({
    counter: role(counter, { count: 3, input: { from: 0, max }, stimuli: [{ type: 'up' }] }),
    idle: role(counter, { count: 9, input: { from: 0, max: 0 } }),
  }),
});

const passer = setup({
  types: {
    input: {} as { readonly next: string },
    context: {} as { readonly next: string },
    events: {} as Received<{ readonly type: 'token' }> | { readonly type: 'begin' },
    emitted: {} as Sent<{ readonly type: 'token' }>,
  },
  actions: { pass: send(({ context }) => context.next, { type: 'token' }) },
}).createMachine({
  id: 'passer',
  context: ({ input }) => ({ next: input.next }),
  initial: 'waiting',
  states: {
    waiting: { on: { begin: { target: 'passing', actions: 'pass' }, token: { actions: 'pass' } } },
    passing: { on: { token: { actions: 'pass' } } },
  },
});

/** A token ring. Each step of the first round adds a channel. */
function ring(network: Network): Protocol {
  return defineProtocol({
    id: 'ring',
    title: 'Ring',
    network,
    roles: () => ({
      passer: role(passer, {
        count: 5,
        input: ({ index }) => ({ next: `passer${((index + 1) % 5) + 1}` }),
        stimuli: ({ index }) => (index === 0 ? [{ type: 'begin' }] : []),
      }),
    }),
    properties: ({ invariant, reachable }) => ({
      one: invariant('there is one token at most', (view) => view.messages.length <= 1),
      back: reachable('the token is on its way to the first', (view) =>
        view.inFlight('token').some(({ to }) => to === 'passer1'),
      ),
    }),
  });
}

function explored(protocol: Protocol, choices: ModelChoices = {}): CheckRun {
  const run = new CheckRun(modelOf(protocol, choices), { keepGoing: true });
  while (run.advance(100));
  return run;
}

describe('System', () => {
  it('starts in every combination of inputs, the last process varying fastest', () => {
    const inputs = [1, 2].map((from) => ({ from, max: 9 }));
    const protocol = defineProtocol({
      id: 'starts',
      title: 'Starts',
      roles: () => ({
        one: role(counter, { inputs }),
        two: role(counter, { inputs: [...inputs, { from: 3, max: 9 }] }),
      }),
    });
    const sink = new Successors();
    new System(modelOf(protocol)).initial(sink);
    expect([sink.count, sink.generated]).toEqual([6, 6]);
    const run = explored(protocol);
    const counts = Array.from({ length: 6 }, (_, index) =>
      recordOf(run, index).processes.map(({ context }) => context.count),
    );
    expect(counts).toEqual([
      [1, 1],
      [1, 2],
      [1, 3],
      [2, 1],
      [2, 2],
      [2, 3],
    ]);
  });

  it('has the right counts when slots outgrow their bits during the search', () => {
    const run = explored(counters);
    const small = new System(modelOf(counters)).layout;
    expect(run.result()).toMatchObject({
      distinctStates: 21 ** 3,
      generatedStates: 1 + 3 * 20 * 21 ** 2,
      depth: 61,
      endStates: 1,
    });
    expect(small.wordCount).toBe(1);
    expect(small.fits(1, 20)).toBe(false);
    expect(run.system.layout.fits(1, 20)).toBe(true);
  });

  it.each<Network>([{ order: 'fifo' }, { order: 'unordered' }, { order: 'set' }])(
    'has the right counts when channels are added one by one: $order',
    (network) => {
      const { search, system, ...run } = explored(ring(network));
      // Six states: nothing sent, or the token in flight to one of five processes.
      expect(search.progress()).toMatchObject({ distinct: 6, generated: 1 + 1 + 5, depth: 6 });
      expect(search.stuck).toBe(0);
      expect(system.stateSlots.channels.map(({ from, to }) => `${from} ${to}`)).toEqual(
        network.order === 'fifo' ? ['0 1', '1 2', '2 3', '3 4', '4 0'] : [],
      );
      expect(run.model.network).toEqual(network);
    },
  );

  it('finds messages in flight in channels added later', () => {
    const { properties } = explored(ring({ order: 'fifo' })).result();
    expect(properties.map(({ verdict, trace }) => [verdict, trace?.steps.length])).toEqual([
      ['holds', undefined],
      ['holds', 5],
    ]);
  });

  it('computes each local step once', () => {
    // Five initial steps; `begin` in two states of the first process, which handles it only once;
    // and five deliveries of the token.
    expect(explored(ring({ order: 'set' })).result().localSteps).toBe(5 + 2 + 5);
  });

  it('gives every successor the hash of its state', () => {
    const faulty: Network = { order: 'fifo', loss: { max: 2 }, duplication: { max: 2 } };
    for (const network of [
      faulty,
      { ...faulty, order: 'unordered' },
      { ...faulty, order: 'set' },
    ] as const) {
      const { system, search } = explored(ring(network), {
        faults: { crash: { max: 1, restart: true } },
      });
      const { store } = search;
      let checked = 0;
      for (let index = 0; index < store.count; index += 1) {
        const sink = new Successors();
        system.expand(store.segmentOf(index), store.offsetOf(index), sink);
        for (let item = 0; item < sink.count; item += 1) {
          const offset = item * store.layout.wordCount;
          expect(system.hashOf(sink.words, offset)).toBe(sink.hashes[item]);
          expect(store.has(sink.words, offset, sink.hashes[item] as number)).toBe(true);
          checked += 1;
        }
      }
      expect(checked).toBeGreaterThan(100);
    }
  });

  it('delivers an ignored message, or defers it', () => {
    const knock = { type: 'knock' } as const;
    const guest = setup({ types: { emitted: {} as Sent<typeof knock> } }).createMachine({
      entry: send('door', knock),
    });
    const door = setup({
      types: { events: {} as Received<typeof knock> | { readonly type: 'open' } },
    }).createMachine({
      initial: 'shut',
      states: { shut: { on: { open: 'open' } }, open: { on: { knock: 'answered' } }, answered: {} },
    });
    const countsWith = (network: Network) => {
      const protocol = defineProtocol({
        id: 'door',
        title: 'Door',
        roles: () => ({ guest: role(guest), door: role(door, { stimuli: [{ type: 'open' }] }) }),
        network,
      });
      const { distinct, generated } = explored(protocol).search.progress();
      return [distinct, generated];
    };
    // Five states: the door is shut or open, with the knock in flight or ignored; or it has
    // answered.
    expect(countsWith({ order: 'unordered' })).toEqual([5, 1 + 2 + 1 + 1]);
    // The knock stays in flight until the door is open.
    const deferred = { order: 'unordered', ignored: 'deferred' } as const;
    expect(countsWith(deferred)).toEqual([3, 3]);
    // A duplicate stays in flight too, because a door that has answered ignores it.
    expect(countsWith({ ...deferred, duplication: { max: 1 } })).toEqual([6, 7]);
    expect(countsWith({ ...deferred, order: 'set', duplication: { max: 1 } })).toEqual([4, 4]);
  });

  it('lets time pass when a step only restarts a timer, also in charts with actors', () => {
    const polling = {
      initial: 'polling',
      states: { polling: { after: { 10: { target: 'polling', reenter: true } } } },
    } as const;
    const child = setup({}).createMachine(polling);
    const pollers = [
      setup({}).createMachine(polling),
      setup({ actors: { child: idle } }).createMachine({ ...polling, invoke: { src: 'child' } }),
      setup({ actors: { child } }).createMachine({ invoke: { src: 'child' } }),
    ];
    const counts = pollers.map((poller) => {
      const protocol = defineProtocol({
        id: 'polling',
        title: 'Polling',
        roles: () => ({ poller: role(poller), sleeper: role(sleeper) }),
        time: { timeouts: 'timed', tick: 10 },
      });
      return explored(protocol).search.progress().distinct;
    });
    // At first, the poller has one tick left and the sleeper two. Then the poller is due or not,
    // while the sleeper has one tick left or none, or is awake.
    expect(counts).toEqual([7, 7, 7]);
  });

  it('counts and names stutter steps', () => {
    const protocol = defineProtocol({
      id: 'stutter',
      title: 'Stutter',
      roles: () => ({
        counter: role(counter, {
          input: { from: 0, max: 1 },
          stimuli: [{ type: 'up' }, { type: 'again' }],
        }),
      }),
    });
    const run = explored(protocol);
    // The initial state; `up` and `again` in the first state; `again` in the second.
    expect(run.search.progress()).toMatchObject({ distinct: 2, generated: 1 + 2 + 1 });
    expect(
      run.system.stutterNumbers(slotsOf(run, 1)).map((id) => labelOf(run.system.action(id))),
    ).toEqual(['stimulus again at counter']);
  });
});

function slotsOf({ search: { store } }: CheckRun, index: number): Int32Array {
  const slots = new Int32Array(store.layout.slotCount);
  store.layout.unpack(store.segmentOf(index), store.offsetOf(index), slots);
  return slots;
}

function recordOf(run: CheckRun, index: number): StateRecord {
  return stateRecord(run.system, slotsOf(run, index));
}
