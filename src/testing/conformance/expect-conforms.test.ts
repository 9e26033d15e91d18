import * as fc from 'fast-check';
import { describe, expect, it, TestRunner, vi } from 'vitest';
import { assign, setup, type EventObject } from 'xstate';
import {
  alterChart,
  broadcast,
  defineProtocol,
  role,
  send,
  type Received,
  type Sent,
} from '../../index.ts';
import { coverSteps, type GraphStep } from './cover-steps.ts';
import { expectConforms, liveActor, processPaths, type Implementation } from '../index.ts';

/** A box that counts its coins, keeps the count through crashes, and asks to be emptied. */
const box = setup({
  types: {
    input: {} as { coins: number; recovered?: { coins: number } },
    context: {} as { coins: number },
    events: {} as Received<{ type: 'coin' }>,
    emitted: {} as Sent<{ type: 'full' }>,
  },
  guards: { isFull: ({ context }) => context.coins === 2 },
  actions: {
    count: assign({ coins: ({ context }) => context.coins + 1 }),
    empty: assign({ coins: 0 }),
    sayFull: send('visitor', { type: 'full' }),
  },
  delays: { patience: 100 },
}).createMachine({
  id: 'box',
  context: ({ input }) => ({ coins: input.recovered?.coins ?? input.coins }),
  initial: 'open',
  states: {
    open: {
      on: { coin: { actions: 'count' } },
      always: { guard: 'isFull', target: 'full' },
    },
    full: { entry: 'sayFull', after: { patience: { target: 'open', actions: 'empty' } } },
  },
});

const visitor = setup({
  types: { events: {} as { type: 'give' }, emitted: {} as Sent<{ type: 'coin' }> },
  actions: { giveCoin: send('box', { type: 'coin' }) },
}).createMachine({
  id: 'visitor',
  initial: 'rich',
  states: { rich: { on: { give: { target: 'poor', actions: 'giveCoin' } } }, poor: {} },
});

const protocol = defineProtocol({
  id: 'box',
  title: 'A box',
  roles: () => ({
    visitor: role(visitor, { stimuli: [{ type: 'give' }] }),
    box: role(box, { input: { coins: 0 }, durable: ['coins'] }),
  }),
  network: { order: 'unordered', duplication: { max: 1 } },
  faults: { crash: { roles: ['box'], max: 1, restart: true } },
  properties: ({ reachable }) => ({
    fills: reachable('the box is full', (view) => view.process('box').matches('full')),
  }),
});

/** The same box, written without a chart. */
function plainBox({ fullAt }: { readonly fullAt: number }): Implementation {
  let coins = 0;
  let sent: string[] = [];
  const say = () => {
    if (coins === fullAt) sent.push('full');
  };
  return {
    start: (input) => {
      coins = (input as { recovered?: { coins: number } }).recovered?.coins ?? 0;
      sent = [];
      say();
    },
    receive: async ({ type }) => {
      await Promise.resolve();
      if (type !== 'coin' || coins === fullAt) return;
      coins += 1;
      say();
    },
    fire: () => void (coins = 0),
    crash: () => undefined,
    look: ({ state, emitted }) => {
      if (state === undefined) return;
      expect({ coins }).toEqual(state.context);
      expect(sent).toEqual(emitted.map(({ type }) => type));
      sent = [];
    },
  };
}

describe('expectConforms', () => {
  it('runs every step of the charts in live actors', async () => {
    expect(await expectConforms(protocol)).toEqual([
      // It starts, receives a coin, and receives the notice that the box is full.
      { process: 'visitor', role: 'visitor', steps: 3, paths: 1 },
      // It starts; takes a coin when it has none, and when it has one; is emptied; crashes with
      // none, one and two; and starts again with each.
      { process: 'box', role: 'box', steps: 1 + 2 + 1 + 3 + 3, paths: 1 },
    ]);
  });

  it('runs them in an implementation without a chart', async () => {
    const implementation = () => plainBox({ fullAt: 2 });
    const [tested] = await expectConforms(protocol, { role: 'box', implementation });
    expect(tested?.process).toBe('box');
  });

  it('fails at the first difference, and shows the path', async () => {
    const implementation = () => plainBox({ fullAt: 1 });
    const testing = expectConforms(protocol, { role: 'box', implementation });
    await expect(testing).rejects.toThrow(/expected \[ 'full' \] to deeply equal \[\]/);
    await expect(testing).rejects.toThrow(
      `The last of these steps differs:
  1  start box  [open] {"coins":0}
  2  deliver coin visitor → box  [open] {"coins":1}`,
    );
  });

  it('shows a short path to a difference that comes late', async () => {
    const implementation = (): Implementation => ({
      ...plainBox({ fullAt: 2 }),
      look: ({ cause }) => {
        if (cause.kind === 'fire') throw new Error('it is not emptied');
      },
    });
    const testing = expectConforms(protocol, { role: 'box', implementation });
    await expect(testing).rejects.toThrow(
      `it is not emptied

The last of these steps differs:
  1  start box  [open] {"coins":0}
  2  deliver coin visitor → box  [open] {"coins":1}
  3  deliver coin visitor → box  [full] {"coins":2}
  4  timeout patience at box  [open] {"coins":0}`,
    );
  });

  it.each([
    {
      says: 'what is emitted',
      other: alterChart(box, { states: { full: { entry: [] } } }),
      where: 'It emits [] instead of [{"to":"visitor","type":"full"}].',
    },
    {
      says: 'a timer that does not run',
      other: alterChart(box, { states: { full: { after: undefined } } }),
      where: 'Its state is',
    },
    {
      says: 'how long a timer takes',
      other: box.provide({ delays: { patience: 50 } }),
      where: '"timers":{"patience":50}',
    },
  ])('detects a live actor that $says', async ({ other, where }) => {
    const implementation = () => liveActor(other);
    const testing = expectConforms(protocol, { role: 'box', implementation });
    await expect(testing).rejects.toThrow(where);
  });
});

describe('An implementation with a mistake that the model has no step for', () => {
  /** Keeps the highest number that it has received, and answers the first question. */
  const keeper = setup({
    types: {
      context: {} as { readonly highest: number },
      events: {} as Received<{ type: 'number'; is: number }> | { type: 'ask' } | { type: 'close' },
      emitted: {} as Sent<{ type: 'highest' }>,
    },
    guards: {
      isHigher: ({ context, event }) => event.type === 'number' && event.is > context.highest,
    },
    actions: {
      keep: assign({ highest: (_, is: number) => is }),
      tell: send('giver', { type: 'highest' }),
    },
  }).createMachine({
    context: { highest: 0 },
    initial: 'open',
    states: {
      open: {
        on: {
          number: { guard: 'isHigher', actions: { type: 'keep', params: ({ event }) => event.is } },
          ask: { actions: 'tell' },
          close: 'closed',
        },
      },
      closed: {},
    },
  });
  const giver = setup({
    types: { events: {} as { type: 'give' }, emitted: {} as Sent<{ type: 'number'; is: number }> },
    actions: {
      one: send('keeper', { type: 'number', is: 1 }),
      two: send('keeper', { type: 'number', is: 2 }),
    },
  }).createMachine({
    initial: 'full',
    states: { full: { on: { give: { target: 'empty', actions: ['one', 'two'] } } }, empty: {} },
  });
  const keeping = defineProtocol({
    id: 'keeping',
    title: 'Keeping',
    roles: () => ({
      keeper: role(keeper, { stimuli: [{ type: 'ask' }, { type: 'close' }] }),
      giver: role(giver, { stimuli: [{ type: 'give' }] }),
    }),
    // Then the model has no step for a message that is ignored.
    network: { order: 'set', delivery: 'keeps' },
  });
  type Mistake = 'lower numbers' | 'questions when closed' | 'the first question only' | 'none';
  const conforms = (mistake: Mistake) =>
    expectConforms<typeof keeper>(keeping, {
      role: 'keeper',
      implementation: () => {
        let highest = 0;
        let isClosed = false;
        let isTold = false;
        let sent = 0;
        return {
          start: () => void ([highest, isClosed, isTold, sent] = [0, false, false, 0]),
          receive: (event) => {
            if (event.type === 'close') isClosed = true;
            if (event.type === 'number' && !isClosed) {
              const { is } = event as EventObject & { is: number };
              highest = mistake === 'lower numbers' ? is : Math.max(highest, is);
              // Its own copy, as from a socket.
              Object.assign(event, { is: 0 });
            }
            if (event.type !== 'ask' || (isClosed && mistake !== 'questions when closed')) return;
            if (!isTold || mistake !== 'the first question only') sent += 1;
            isTold = true;
          },
          fire: () => undefined,
          crash: () => undefined,
          look: ({ state, emitted }) => {
            expect({ highest, sent }).toEqual({ ...state?.context, sent: emitted.length });
            sent = 0;
          },
        };
      },
    });

  it('accepts one without', async () => {
    const [tested] = await conforms('none');
    // It starts, and in each of three states gets a question, is closed, or gets a higher number.
    expect(tested).toEqual({ process: 'keeper', role: 'keeper', steps: 1 + 3 + 3 + 3, paths: 4 });
  });

  it.each(['lower numbers', 'questions when closed', 'the first question only'] as const)(
    'finds one that handles %s',
    async (mistake) => {
      await expect(conforms(mistake)).rejects.toThrow('The last of these steps differs');
    },
  );

  it('says if the search was cut', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    const [tested] = await expectConforms(keeping, { role: 'keeper', statesMax: 5 });
    expect(tested?.complete).toBe(false);
    expect(warn.mock.calls.join()).toContain('in the first 5 states of Keeping');
    warn.mockRestore();
  });
});

/** A shop that charges a card, and gives up after a while. */
const shop = setup({
  types: {
    context: {} as { readonly receipt: string },
    events: {} as { type: 'order' } | Received<{ type: 'receipt'; id: string }>,
    emitted: {} as Sent<{ type: 'charge' }>,
  },
  actions: {
    charge: send('bank', { type: 'charge' }),
    keep: assign({ receipt: (_, id: string) => id }),
  },
}).createMachine({
  context: { receipt: '' },
  initial: 'open',
  states: {
    open: { on: { order: { target: 'paying', actions: 'charge' } } },
    paying: {
      on: {
        receipt: {
          target: 'paid',
          actions: { type: 'keep', params: ({ event }) => event.id },
        },
      },
      after: { 5000: 'failed' },
    },
    paid: {},
    failed: {},
  },
});

const bank = setup({
  types: { emitted: {} as Sent<{ type: 'receipt'; id: string }> },
  actions: { confirm: send('shop', { type: 'receipt', id: 'r1' }) },
}).createMachine({ on: { charge: { actions: 'confirm' } } });

const shopping = defineProtocol({
  id: 'shopping',
  title: 'Shopping',
  roles: () => ({ shop: role(shop, { stimuli: [{ type: 'order' }] }), bank: role(bank) }),
});

/** Awaits the bank within its handler, as services do. */
class Shop {
  state = 'open';
  receipt = '';
  readonly charge: () => Promise<Readonly<Record<string, unknown>>>;

  constructor(charge: Shop['charge']) {
    this.charge = charge;
  }

  async order({ isCareful }: { readonly isCareful: boolean }): Promise<void> {
    if (this.state !== 'open') return;
    this.state = 'paying';
    const { id } = await this.charge();
    if (isCareful && this.state !== 'paying') return;
    this.receipt = String(id);
    this.state = 'paid';
  }
}

describe('An implementation that awaits another process', () => {
  const conforms = (isCareful: boolean) =>
    expectConforms<typeof shop>(shopping, {
      role: 'shop',
      implementation: ({ answerFrom }) => {
        let subject: Shop;
        return {
          start: () => void (subject = new Shop(() => answerFrom('bank'))),
          receive: ({ type }) => (type === 'order' ? subject.order({ isCareful }) : undefined),
          fire: () => void (subject.state = 'failed'),
          crash: () => undefined,
          look: ({ state }) => {
            expect(subject.state).toBe(state?.value);
            expect(subject.receipt).toBe(state?.context.receipt);
          },
        };
      },
    });

  it('continues when the answer arrives', async () => {
    // It starts, takes an order, and gets a receipt, which may also come after the timeout.
    expect(await conforms(true)).toEqual([{ process: 'shop', role: 'shop', steps: 5, paths: 2 }]);
  });

  it('fails if it takes an answer that comes too late', async () => {
    await expect(conforms(false)).rejects.toThrow("expected 'paid' to be 'failed'");
  });
});

describe('An implementation that never returns', () => {
  it('is reported before the test times out', async () => {
    // Vitest itself keeps the real timeout.
    TestRunner.getCurrentTest()!.timeout = 2000;
    const testing = expectConforms(shopping, {
      role: 'shop',
      implementation: () => ({
        start: () => undefined,
        receive: () => new Promise(() => undefined),
        fire: () => undefined,
        crash: () => undefined,
        look: () => undefined,
      }),
    });
    await expect(testing).rejects.toThrow(
      /has taken \d of 14 steps. "stimulus order at shop" has not returned.* 2000 ms\.\n {2}Fix: /,
    );
  });
});

/**
 * A newspaper that stores its readers in a record, without an order, and sends each of them two
 * messages.
 */
const paper = setup({
  types: {
    context: {} as { readers: Readonly<Record<string, true>> },
    events: {} as Received<{ type: 'subscribe' }> | { type: 'print' },
    emitted: {} as Sent<{ type: 'news' | 'weather' }>,
  },
  actions: {
    enter: assign(({ context: { readers } }, from: string) => ({
      readers: { ...readers, [from]: true },
    })),
    sendNews: broadcast(({ context }) => Object.keys(context.readers), { type: 'news' }),
    sendWeather: broadcast(({ context }) => Object.keys(context.readers), { type: 'weather' }),
  },
}).createMachine({
  id: 'paper',
  context: { readers: {} },
  initial: 'open',
  states: {
    open: {
      on: {
        subscribe: { actions: { type: 'enter', params: ({ event }) => event.from } },
        print: { actions: ['sendNews', 'sendWeather'] },
      },
    },
  },
});

describe('A live actor that sends to several processes', () => {
  const printed = async (expected: readonly string[]) => {
    const actor = liveActor(paper);
    await actor.start({});
    for (const from of ['reader2', 'reader1']) await actor.receive({ type: 'subscribe', from });
    await actor.receive({ type: 'print' });
    const readers = { reader1: true, reader2: true };
    await actor.look({
      label: 'stimulus print at paper',
      cause: { kind: 'receive', event: { type: 'print' } },
      emitted: expected.map((line) => {
        const [type = '', to] = line.split(' to ');
        return { type, to };
      }),
      started: [],
      state: { value: 'open', context: { readers }, status: 'active', timers: {} },
    });
  };

  it('can send to them in any order', async () => {
    const one = ['news to reader1', 'weather to reader1'];
    const other = ['news to reader2', 'weather to reader2'];
    await expect(printed([...one, ...other])).resolves.toBeUndefined();
    await expect(printed([...other, ...one])).resolves.toBeUndefined();
  });

  it('must send to each in order', async () => {
    const swapped = [
      'weather to reader1',
      'news to reader1',
      'news to reader2',
      'weather to reader2',
    ];
    await expect(printed(swapped)).rejects.toThrow('It emits ');
  });
});

describe('processPaths', () => {
  it('returns the steps in order, each with its expected result', async () => {
    const [{ paths = [] } = {}] = await processPaths(protocol, { role: 'box', stepsMax: 4 });
    const labels = paths.map(({ steps }) => steps.map(({ label }) => label));
    expect(labels.map((path) => path.slice(0, 2))).toContainEqual([
      'start box',
      'deliver coin visitor → box',
    ]);
    const full = paths.flatMap(({ steps }) => steps).find(({ emitted }) => emitted.length > 0);
    expect(full).toEqual({
      label: 'deliver coin visitor → box',
      cause: { kind: 'receive', event: { type: 'coin', from: 'visitor' } },
      emitted: [{ type: 'full', to: 'visitor' }],
      started: ['patience'],
      state: {
        value: 'full',
        context: { coins: 2 },
        status: 'active',
        timers: { patience: 100 },
      },
    });
    // The start, a coin, the timer, three crashes that preserve more or less, and the restart.
    expect(new Set(labels.flat()).size).toBe(7);
  });
});

/** Parses edges such as `0→1`. */
const arrowsOf = (...texts: readonly string[]): readonly GraphStep[] =>
  texts.map((text) => {
    const [from = 0, to = 0] = text.split('→').map(Number);
    return { from, to };
  });

describe('coverSteps', () => {
  it('continues with uncovered steps, by the shortest path', () => {
    const arrows = arrowsOf('0→1', '1→2', '2→1', '1→1', '2→2');
    // The loop at 1 comes last, through covered edges.
    expect(coverSteps(arrows, 0, 10)).toEqual([[0, 1, 2, 3, 1, 4]]);
  });

  it('restarts if there is no way back or a path is long enough', () => {
    expect(coverSteps(arrowsOf('0→1', '1→2', '1→3'), 0, 10)).toEqual([
      [0, 1],
      [0, 2],
    ]);
    expect(coverSteps(arrowsOf('0→0', '0→0', '0→0'), 0, 2)).toEqual([[0, 1], [2]]);
  });

  it('omits unreachable steps', () => {
    expect(coverSteps(arrowsOf('1→2', '0→0'), 0, 10)).toEqual([[1]]);
    expect(coverSteps([], 0, 10)).toEqual([]);
  });

  it('covers every reachable transition, on contiguous paths', async () => {
    const place = fc.nat(6);
    await fc.assert(
      fc.property(fc.array(fc.record({ from: place, to: place })), fc.nat(8), (arrows, longest) => {
        const paths = coverSteps(arrows, 0, longest);
        for (const path of paths) {
          const places = [0, ...path.map((arrow) => arrows[arrow]!.to)];
          expect(path.map((arrow) => arrows[arrow]!.from)).toEqual(places.slice(0, -1));
        }
        const reached = new Set([0]);
        for (const here of reached) {
          for (const { from, to } of arrows) if (from === here) reached.add(to);
        }
        const all = [...arrows.keys()].filter((arrow) => reached.has(arrows[arrow]!.from));
        expect([...new Set(paths.flat())].sort()).toEqual(all.sort());
      }),
    );
  });
});
