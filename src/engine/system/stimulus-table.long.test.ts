import { describe, expect, it } from 'vitest';
import { assign, createMachine, setup } from 'xstate';
import {
  checkSync,
  defineProtocol,
  processIds,
  replayTrace,
  role,
  traceFromJson,
  traceToJson,
  weak,
  type Fairness,
} from '../../index.ts';
import { modelOf } from '#faultline';

interface Seats {
  readonly free: readonly number[];
}

interface Office {
  readonly context: Seats;
  readonly matches: (state: string) => boolean;
  readonly hasTag: (tag: string) => boolean;
}

const office = setup({
  types: { context: {} as Seats, events: {} as { type: 'book' | 'look'; seat: number } },
}).createMachine({
  id: 'office',
  context: { free: [1, 2, 3] },
  initial: 'open',
  states: {
    open: {
      on: {
        book: {
          actions: assign({
            free: ({ context, event }) => context.free.filter((seat) => seat !== event.seat),
          }),
        },
        look: { actions: assign({}) },
      },
    },
  },
});

const bookings = ({ free }: Seats) => free.map((seat) => ({ type: 'book' as const, seat }));

function booking(stimuli: (process: Office) => unknown, ...fairness: Fairness[]) {
  return defineProtocol({
    id: 'booking',
    roles: () => ({ office: role(office, { stimuli: stimuli as never }) }),
    properties: ({ eventually }) => ({
      soldOut: eventually('sold out', (view) => view.process('office').context.free.length === 0, {
        fairness,
      }),
    }),
  });
}

describe('A function of the local state as stimuli', () => {
  it('offers only its events, each once', () => {
    const twice = booking(({ context }) => [...bookings(context), ...bookings(context)]);
    // The subsets of three seats, and the edges of their cube.
    expect(checkSync(twice, { keepGoing: true })).toMatchObject({
      distinctStates: 8,
      generatedStates: 1 + 12,
    });
  });

  it('can ask for states and tags, and name an event by its type', () => {
    const lamp = createMachine({
      initial: 'off',
      on: { press: '.on', hit: '.broken' },
      states: { off: {}, on: { tags: 'lit' }, broken: {} },
    });
    const protocol = defineProtocol({
      id: 'lamp',
      roles: () => ({
        lamp: role(lamp, {
          stimuli: (now) => (now.matches('off') ? ['press'] : now.hasTag('lit') ? ['hit'] : []),
        }),
      }),
    });
    expect(checkSync(protocol)).toMatchObject({ distinctStates: 3, generatedStates: 3 });
  });

  it('is a fixed list if it reads only the id and the index', () => {
    const [process] = modelOf(booking((info) => [{ type: 'book', ...info }])).processes;
    expect(process?.stimuli).toEqual([{ type: 'book', id: 'office', index: 0 }]);
    expect(process?.chooseStimuli).toBeUndefined();
    expect(checkSync(booking(({ ...all }) => bookings(all.context))).distinctStates).toBe(8);
  });

  it('can read the state from a copy of its argument, and tolerate that it is missing', () => {
    const fromRest = ({ ...rest }: { context?: Seats }) =>
      rest.context ? bookings(rest.context) : [];
    const inHelper = ({ context = { free: [] } }: { context?: Seats }) => bookings(context);
    for (const stimuli of [fromRest, (process: object) => inHelper({ ...process })]) {
      expect(checkSync(booking(stimuli), { keepGoing: true }).distinctStates).toBe(8);
    }
  });

  it('keeps events apart that JSON would confuse', () => {
    const values = [0, -0, null, NaN, undefined, '0', [], {}, [[]], new Set([1]), new Set([2])];
    const keeper = createMachine({
      types: { context: {} as { value: unknown } },
      context: { value: 'none' },
      on: { keep: { actions: assign({ value: ({ event }) => event.value as unknown }) } },
    });
    const stimuli = ({ context }: { context: { value: unknown } }) =>
      context.value === 'none' ? values.map((value) => ({ type: 'keep', value })) : [];
    const protocol = defineProtocol({
      id: 'keeper',
      roles: () => ({ keeper: role(keeper, { stimuli }) }),
    });
    expect(checkSync(protocol).distinctStates).toBe(1 + values.length);
  });

  it('is fair for each choice, and its traces replay only where it offers their steps', async () => {
    const stimuli = ({ context }: { context: Seats }) => [
      ...bookings(context),
      { type: 'book', seat: 9 },
    ];
    const any = booking(stimuli, weak('stimulus'));
    const [property] = checkSync(any).properties;
    expect(property?.verdict).toBe('violated');
    for (const each of [true, ['seat']] as const) {
      expect(checkSync(booking(stimuli, weak({ kind: 'stimulus', each }))).verdict).toBe('holds');
    }
    expect(() => checkSync(booking(stimuli, weak({ kind: 'stimulus', each: ['saet'] })))).toThrow(
      /FL303.*"saet".*seat/s,
    );
    const soldOut = defineProtocol({
      id: 'booking',
      roles: () => ({ office: role(office, { stimuli: ({ context }) => bookings(context) }) }),
      properties: ({ invariant }) => ({
        left: invariant('one is left', (view) => view.process('office').context.free.length > 0),
      }),
    });
    const [left] = checkSync(soldOut).properties;
    const text = JSON.stringify(traceToJson(left!.trace!, { spec: 'booking', property: left }));
    const file = await traceFromJson(text);
    expect(replayTrace(soldOut, file).steps).toHaveLength(3);
    const { rolesFor } = booking(({ context }) => bookings(context).slice(1));
    expect(() => replayTrace({ ...soldOut, rolesFor }, file)).toThrow(/FL50/);
  });

  it('keeps states apart whose order of keys it reads', () => {
    const queue = createMachine({
      context: { waiting: {}, served: '' },
      on: {
        join: {
          actions: assign({
            waiting: ({ context, event }) => ({ ...context.waiting, [event.name]: true }),
          }),
        },
        serve: { actions: assign({ served: ({ event }) => event.name as string }) },
      },
    });
    const protocol = defineProtocol({
      id: 'queue',
      roles: () => ({
        queue: role(queue, {
          stimuli: ({ context }) => {
            const names = Object.keys(context.waiting);
            if (names.length === 2) return [{ type: 'serve', name: names[0] }];
            return ['a', 'b'].map((name) => ({ type: 'join', name }));
          },
        }),
      }),
      properties: ({ invariant }) => ({
        first: invariant('b is not served', (view) => view.process('queue').context.served !== 'b'),
      }),
    });
    expect(checkSync(protocol).verdict).toBe('violated');
  });

  it('works with symmetry, which it must not break', () => {
    const ids = processIds('peer', 3);
    const peer = createMachine({
      context: { friend: null as string | null },
      on: { pick: { actions: assign({ friend: ({ event }) => event.friend as string }) } },
    });
    const peers = (count: number) =>
      defineProtocol({
        id: 'peers',
        roles: () => ({
          peer: role(peer, {
            count: 3,
            symmetric: true,
            stimuli: ({ id, context }) =>
              ids
                .filter((other) => other !== id && context.friend === null)
                .slice(0, count)
                .map((friend) => ({ type: 'pick', friend })),
          }),
        }),
      });
    expect(checkSync(peers(2), { symmetry: false }).distinctStates).toBe(27);
    // The partial functions on three unlabeled points without a fixed point.
    expect(checkSync(peers(2), { symmetry: true }).distinctStates).toBe(7);
    expect(() => checkSync(peers(1), { symmetry: true })).toThrow(/FL404.*different stimuli/);
  });

  let calls = 0;
  const swallow = (write: () => unknown) => {
    try {
      write();
    } catch {
      // The write is lost.
    }
  };

  it.each<[string, (process: Office) => unknown, RegExp]>([
    ['chance', ({ context }) => (Math.random() < 2 ? bookings(context) : []), /FL206.*random/],
    ['chance before the state', (now) => (Math.random() < 2 ? [] : now.context), /FL206/],
    ['the clock', ({ context }) => (Date.now() > 0 ? bookings(context) : []), /FL206.*Date/],
    ['a counter', ({ context }) => bookings(context).slice(calls++ % 2), /FL208/],
    ['a write', ({ context }) => (context.free as number[]).reverse(), /FL207/],
    [
      'a swallowed write',
      ({ context }) => (swallow(() => (context.free as number[]).pop()), []),
      /FL207/,
    ],
    ['an error', ({ context }) => context.free[7]!.toFixed(), /FL203.*"stimuli" of role "office"/],
    ['no list', ({ context }) => context.free.length, /FL108.*3 in place of a list/],
    ['a promise', async ({ context }) => bookings(context), /FL108.*Promise in place of a list/],
    ['a misspelled state', (now) => (now.matches('opne') ? ['look'] : []), /FL301.*"opne".*open/s],
    ['an unknown tag', (now) => (now.hasTag('busy') ? ['look'] : []), /FL301.*"stimuli".*"busy"/],
    ['a nested list', ({ context }) => [bookings(context)], /FL108.*a list in place of an event/],
    ['no data', ({ context }) => [{ type: 'book', seat: () => context }], /FL202/],
    ['a misspelled type', ({ context }) => [{ type: 'boko', ...context }], /FL104.*"boko".*book/s],
  ])('is refused for %s', (_, stimuli, error) => {
    expect(() => checkSync(booking(stimuli))).toThrow(error);
  });
});
