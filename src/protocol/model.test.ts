import { describe, expect, it } from 'vitest';
import { createMachine, setup } from 'xstate';
import type { Faults, Network } from './faults.ts';
import { modelOf, notAskedIn, type ModelChoices } from './model.ts';
import { boolean, integer } from './parameters.ts';
import { defineProtocol } from './protocol.ts';
import { role } from './role.ts';
import { strictPolicy } from './policy.ts';

const chart = setup({
  types: {
    input: {} as { readonly id: string; readonly of: number },
    context: {} as { readonly id: string },
    events: {} as { type: 'press' },
  },
}).createMachine({ id: 'lamp', context: ({ input }) => ({ id: input.id }) });

const lamps = defineProtocol({
  id: 'lamps',
  title: 'Lamps',
  parameters: {
    lamps: integer({ min: 0, max: 4, default: 2 }),
    losses: integer({ min: 0, max: 9, default: 0 }),
    fifo: boolean(),
  },
  sizes: { tiny: { lamps: 1 }, lossy: { losses: 2 } },
  roles: ({ lamps: count }) => ({
    lamp: role(chart, {
      count,
      input: ({ id }) => ({ id, of: count }),
      durable: ['id'],
      stimuli: [{ type: 'press' }],
    }),
    switch: role(chart, {
      inputs: [
        { id: 'a', of: count },
        { id: 'b', of: count },
      ],
    }),
  }),
  network: ({ losses, fifo }) => ({
    order: fifo ? 'fifo' : 'unordered',
    ...(losses > 0 && { loss: { max: losses } }),
  }),
  faults: { crash: { roles: ['lamp'], max: 1, restart: true } },
  properties: ({ reachable }) => ({
    some: reachable('something', () => true),
    lost: reachable('a loss', ({ faults }) => faults.drops > 0, {
      asked: ({ losses }) => losses > 0,
    }),
  }),
  mutations: {
    broken: {
      says: 'the lamp is broken',
      violates: 'some',
      parameters: { lamps: 1, losses: 5 },
      charts: { lamp: (right) => right.provide({}) },
      network: { order: 'set' },
      faults: {},
    },
  },
});

describe('modelOf', () => {
  it('includes the properties that apply to its parameters', () => {
    expect(Object.keys(modelOf(lamps).properties)).toEqual(['some']);
    expect(notAskedIn(modelOf(lamps))).toEqual(['lost']);
    expect(Object.keys(modelOf(lamps, { size: 'lossy' }).properties)).toEqual(['some', 'lost']);
    expect(notAskedIn(modelOf(lamps, { size: 'lossy' }))).toEqual([]);
  });

  it('creates the processes of every role, in declaration order', () => {
    const { processes } = modelOf(lamps);
    expect(processes).toEqual([
      {
        id: 'lamp1',
        role: 'lamp',
        index: 0,
        chart,
        policy: strictPolicy(),
        inputs: [{ id: 'lamp1', of: 2 }],
        stimuli: [{ type: 'press' }],
        durable: ['id'],
        awaits: {},
      },
      {
        id: 'lamp2',
        role: 'lamp',
        index: 1,
        chart,
        policy: strictPolicy(),
        inputs: [{ id: 'lamp2', of: 2 }],
        stimuli: [{ type: 'press' }],
        durable: ['id'],
        awaits: {},
      },
      {
        id: 'switch',
        role: 'switch',
        index: 0,
        chart,
        policy: strictPolicy(),
        inputs: [
          { id: 'a', of: 2 },
          { id: 'b', of: 2 },
        ],
        stimuli: [],
        durable: [],
        awaits: {},
      },
    ]);
  });

  it('accepts a role without processes', () => {
    const { processes } = modelOf(lamps, { parameters: { lamps: 0 } });
    expect(processes.map(({ id }) => id)).toEqual(['switch']);
  });

  it.each<[ModelChoices, object]>([
    [{}, { lamps: 2, losses: 0, fifo: false }],
    [{ size: 'tiny' }, { lamps: 1, losses: 0, fifo: false }],
    [
      { size: 'tiny', parameters: { lamps: 3, fifo: true } },
      { lamps: 3, losses: 0, fifo: true },
    ],
    [{ mutation: 'broken' }, { lamps: 1, losses: 5, fifo: false }],
    [
      { mutation: 'broken', size: 'lossy' },
      { lamps: 1, losses: 2, fifo: false },
    ],
    [
      { mutation: 'broken', parameters: { losses: 7 } },
      { lamps: 1, losses: 7, fifo: false },
    ],
  ])('chooses parameters for %j', (choices, parameters) => {
    expect(modelOf(lamps, choices).parameters).toEqual(parameters);
  });

  it('derives the network and the faults from the parameters, and lets options override them', () => {
    expect(modelOf(lamps, { size: 'lossy' }).network).toEqual({
      order: 'unordered',
      loss: { max: 2 },
    });
    const { network, faults } = modelOf(lamps, {
      size: 'lossy',
      network: { order: 'fifo', duplication: { max: 1 } },
      faults: { crash: { max: 3, atOnce: 1 } },
    });
    expect(network).toEqual({ order: 'fifo', loss: { max: 2 }, duplication: { max: 1 } });
    expect(faults).toEqual({ crash: { roles: ['lamp'], max: 3, restart: true, atOnce: 1 } });
  });

  it('uses the chart, network and faults of a mutation', () => {
    const model = modelOf(lamps, { mutation: 'broken' });
    expect(model.network).toEqual({ order: 'set' });
    expect(model.faults).toEqual({});
    expect(model.processes.map((process) => process.chart === chart)).toEqual([false, true]);
    expect([model.mutation, model.size]).toEqual(['broken', undefined]);
  });

  it("can add a fault that isn't declared", () => {
    const { faults } = modelOf(lamps, { mutation: 'broken', faults: { crash: { max: 1 } } });
    expect(faults).toEqual({ crash: { max: 1 } });
    const none = modelOf(lamps, { mutation: 'broken', faults: { crash: {} } });
    expect(none.faults).toEqual({ crash: { max: 0 } });
  });

  it.each<[ModelChoices, string]>([
    [{ size: 'huge' }, '[FL103] There is no size "huge".\n  Fix: use tiny, lossy.'],
    [{ size: 'toString' }, '[FL103] There is no size "toString".'],
    [{ mutation: 'mended' }, '[FL105] There is no mutation "mended".\n  Fix: use broken.'],
    [
      { parameters: { lamps: 5 } },
      '[FL102] The parameter "lamps" is 5, which is not a whole number from 0 to 4.',
    ],
    [{ parameters: { lamp: 1 } }, '[FL102] There is no parameter "lamp".'],
    [
      { network: { loss: { max: 256 } } },
      '[FL104] The protocol is invalid: it has 256 as "network.loss.max".\n  Fix: write a whole number from 0 to 255, or "unbounded".',
    ],
    [
      { network: { duplication: { max: -1 } } },
      '[FL104] The protocol is invalid: it has -1 as "network.duplication.max".',
    ],
    [
      { faults: { crash: { max: 0.5 } } },
      '[FL104] The protocol is invalid: it has 0.5 as "faults.crash.max".',
    ],
    [
      { faults: { crash: { atOnce: 0 } } },
      '[FL104] The protocol is invalid: it has 0 as "faults.crash.atOnce".\n  Fix: write a whole number from 1.',
    ],
    [
      { faults: { crash: { roles: ['lump'] } } },
      '[FL104] faults.crash names the role "lump", which the protocol does not have.\n  Fix: use lamp, switch.',
    ],
    [
      { network: { delivery: 'keeps' } },
      '[FL104] The protocol is invalid: it has delivery "keeps" with order "unordered".\n  Fix: use order "set" with it.',
    ],
    [
      {
        network: { order: 'set', delivery: 'keeps', loss: { max: 1 } },
        time: { timeouts: 'accurate' },
      },
      '[FL104] The protocol is invalid: it has loss or duplication with delivery "keeps".\n  Fix: use delivery "consumes": "keeps" includes neither fault on ordered connections, and no loss that an accurate timer notices.',
    ],
    [
      { network: { order: 'set', delivery: 'keeps', ignored: 'consumed' } },
      '[FL104] The protocol is invalid: it has ignored "consumed" with delivery "keeps".\n  Fix: leave "ignored" out: with "keeps", a delivery never removes a message.',
    ],
    [
      { network: { order: 'fifo', ignored: 'deferred' } },
      '[FL104] The protocol is invalid: it has ignored "deferred" with order "fifo".\n  Fix: use order "unordered" or "set": in a queue, a deferred message would block all messages behind it.',
    ],
    [
      { network: { ignored: 'deferred' }, time: { timeouts: 'timed', delayMax: 1 } },
      '[FL104] The protocol is invalid: it has time.delayMax with ignored "deferred".\n  Fix: leave one of them out: a deferred message can wait forever, so it cannot have a maximum delay.',
    ],
  ])('refuses %j', (choices, problem) => {
    expect(() => modelOf(lamps, choices)).toThrow(problem);
  });

  it.each<[ModelChoices]>([
    [{ network: { loss: { max: 'unbounded' } } }],
    [{ network: { order: 'set', ignored: 'deferred' } }],
    [{ network: { loss: { max: 255 } } }],
    [{ network: { order: 'set', delivery: 'keeps' } }],
    [{ faults: { crash: { max: 'unbounded', atOnce: 2 } } }],
  ])('accepts %j', (choices) => {
    expect(modelOf(lamps, choices).protocol).toBe(lamps);
  });
});

describe('modelOf with an input that differs each time', () => {
  const chart = createMachine({});
  const make = (options: object) =>
    modelOf(defineProtocol({ id: 'p', title: 'P', roles: () => ({ node: role(chart, options) }) }));

  it.each([
    ['Math.random()', () => Math.random()],
    ['Date.now()', () => Date.now()],
  ])('refuses it: %s', (name, read) => {
    expect(() => make({ input: () => ({ patience: read() }) })).toThrow(
      `[FL206] The input of role "node" reads ${name}, so its value is not repeatable.\n  Fix: list all inputs that matter instead: role(chart, { inputs: [{ … }, { … }] }).`,
    );
    expect(make({ inputs: [{ patience: 1 }, { patience: 2 }] }).starts).toHaveLength(2);
  });
});

describe('modelOf with invalid roles', () => {
  const withRoles = (roles: () => object, more: object = {}) =>
    modelOf(defineProtocol({ id: 'odd', title: 'Odd', roles: roles as never, ...more }));

  it.each([-1, 1.5, NaN])('refuses the count %d', (count) => {
    expect(() => withRoles(() => ({ lamp: role(chart, { count }) }))).toThrow(
      `[FL106] The role "lamp" has the invalid count ${count}.\n` +
        '  Fix: give a whole number of processes, 0 or more, or leave it out for a single process.',
    );
  });

  it('refuses an empty list of inputs', () => {
    expect(() => withRoles(() => ({ lamp: role(chart, { inputs: [] }) }))).toThrow(
      '[FL106] The process "lamp" has no possible input: its list of inputs is empty.\n' +
        '  Fix: give at least one in "inputs", or use "input".',
    );
  });

  it('refuses two processes with the same name', () => {
    expect(() =>
      withRoles(() => ({ lamp: role(chart, { count: 2 }), lamp2: role(chart) })),
    ).toThrow(
      '[FL101] Two processes are called "lamp2".\n' +
        '  Fix: rename one of the roles: the processes of a role with a count are called role1, role2 …',
    );
  });

  it("refuses a role name that can't be typed in a command", () => {
    expect(() => withRoles(() => ({ 'a lamp': role(chart) }))).toThrow(
      '[FL101] The role "a lamp" cannot be used in commands and links.',
    );
  });

  // Types are not checked when a spec is loaded.
  it.each([
    [
      { order: 'ordered' },
      '"ordered" as "network.order"',
      '"unordered" or "fifo" or "set" or "connections"',
    ],
    [{ order: 'set', delivery: 'keep' }, '"keep" as "network.delivery"', '"consumes" or "keeps"'],
    [
      { order: 'set', ignored: 'waits' },
      '"waits" as "network.ignored"',
      '"consumed" or "deferred"',
    ],
  ])('refuses the network %j', (network, what, known) => {
    expect(() => withRoles(() => ({}), { network })).toThrow(
      `[FL104] The protocol is invalid: it has ${what}.\n  Fix: write ${known}.`,
    );
  });

  it('refuses an expectation for an unknown property, even if only some parameters add it', () => {
    const more = {
      parameters: { n: integer({ min: 0, max: 1, default: 0 }) },
      expectations: ({ n }: { n: number }) => (n === 1 ? { nothing: 'violated' } : {}),
    };
    const odd = defineProtocol({ id: 'odd', title: 'Odd', roles: () => ({}), ...(more as object) });
    expect(modelOf(odd).parameters).toEqual({ n: 0 });
    expect(() => modelOf(odd, { parameters: { n: 1 } })).toThrow(
      '[FL105] The record of expectations names the property "nothing", which the protocol does not have.\n' +
        '  Fix: declare the property.',
    );
  });

  it('starts with matching inputs, the last process varying fastest', () => {
    const inputs = [1, 2].map((of) => ({ id: 'lamp', of }));
    const pair = (initially?: (inputs: { readonly lamp1: { readonly of: number } }) => boolean) =>
      modelOf(
        defineProtocol({
          id: 'pair',
          title: 'Pair',
          roles: () => ({ lamp: role(chart, { count: 2, inputs }) }),
          ...(initially && { initially: initially as () => boolean }),
        }),
      ).starts;
    expect(pair()).toEqual([
      [0, 0],
      [0, 1],
      [1, 0],
      [1, 1],
    ]);
    expect(pair(({ lamp1 }) => lamp1.of === 2)).toEqual([
      [1, 0],
      [1, 1],
    ]);
    expect(() => pair(() => false)).toThrow(
      '[FL106] There is no initial state: "initially" rejects every combination of inputs (4 in all).\n' +
        '  Fix: make "initially" return true for each combination that a run may start with.',
    );
  });

  it('refuses durable data that the input of a restart could not hold', () => {
    const withInput = (input: unknown, crash: object) => {
      const lamp = role(chart, { input, durable: ['of'] } as object);
      const faults = { crash: { max: 1, restart: true, ...crash } };
      return modelOf(defineProtocol({ id: 'lamps', title: 'L', roles: () => ({ lamp }), faults }));
    };
    expect(() => withInput(['lamp'], {})).toThrow(
      '[FL104] The input of the process "lamp" must be an object, because the process gets its durable data as input.recovered',
    );
    expect(withInput({ id: 'lamp' }, {}).processes).toHaveLength(1);
    for (const other of [{ restart: false }, { max: 0 }, { roles: [] }]) {
      expect(withInput(['lamp'], other).processes).toHaveLength(1);
    }
  });

  it('refuses a mutation of an unknown role', () => {
    const odd = defineProtocol({
      id: 'odd',
      title: 'Odd',
      roles: () => ({ lamp: role(chart) }),
      properties: ({ reachable }) => ({ some: reachable('something', () => true) }),
      mutations: {
        broken: { says: '', violates: 'some', charts: { lump: () => chart } as object },
      },
    });
    expect(() => modelOf(odd, { mutation: 'broken' })).toThrow(
      '[FL105] The mutation "broken" names the role "lump", which the protocol does not have.\n' +
        '  Fix: did you mean "lamp"? Use lamp.',
    );
    expect(modelOf(odd).mutation).toBeUndefined();
  });

  it('says so if there are no sizes and no mutations', () => {
    const bare = defineProtocol({ id: 'bare', title: 'Bare', roles: () => ({}) });
    expect(() => modelOf(bare, { size: 'tiny' })).toThrow(
      '[FL103] There is no size "tiny".\n  Fix: this protocol has none.',
    );
    expect(() => modelOf(bare, { mutation: 'x' })).toThrow('[FL105] There is no mutation "x".');
  });
});

interface Choices {
  readonly network?: Network;
  readonly faults?: Faults;
  readonly inputs?: readonly object[];
}

/** The error message for too many processes. Undefined if they can be checked. */
function refusal(count: number, { inputs = [{}], ...failures }: Choices = {}): string | undefined {
  const roles = () => ({ worker: role(createMachine({}), { count, inputs: inputs as never }) });
  try {
    modelOf(defineProtocol({ id: 'many', title: 'Many', roles, ...failures }));
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

describe('Too many processes', () => {
  it('are refused immediately', () => {
    expect(refusal(1000)).toBeUndefined();
    const says =
      '[FL109] The protocol has 1700 processes: at most 1000 can be checked.\n  Fix: have 1000 or fewer.';
    expect(refusal(1700)).toBe(says);
    expect(refusal(1e12)).toBe(says.replace('1700', '1000000000000'));
  });

  it('have a lower limit if each pair has its own queue', () => {
    const network = { order: 'fifo' } as const;
    const faults = { partition: { max: 1, shapes: ['isolated'] } } as const;
    expect(refusal(1000, { network })).toBeUndefined();
    expect(refusal(31, { network, faults })).toBeUndefined();
    expect(refusal(32, { network, faults })).toContain(
      '[FL109] The protocol has 32 processes in a',
    );
  });

  it.each([
    { shape: 'halves', most: 20 },
    { shape: 'bridge', most: 15 },
  ] as const)('are more than $most for partitions of the shape $shape', ({ shape, most }) => {
    const faults = { partition: { max: 1, shapes: [shape] } };
    expect(refusal(most, { faults })).toBeUndefined();
    const says = `has ${most + 1} processes that a partition splits into halves in more than 100000 ways`;
    expect(refusal(most + 1, { faults })).toContain(says);
    // The fix.
    expect(
      refusal(100, { faults: { partition: { max: 1, shapes: ['isolated'] } } }),
    ).toBeUndefined();
  });

  it('include those with too many input combinations', () => {
    const inputs = [{ vote: 'yes' }, { vote: 'no' }];
    expect(refusal(10, { inputs })).toBeUndefined();
    expect(refusal(20, { inputs })).toContain('can be combined in more than 1000000 ways');
  });
});
