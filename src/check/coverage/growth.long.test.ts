import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { checkSync } from '../check.ts';
import { defineProtocol, type Protocol } from '../../protocol/protocol.ts';
import { monitor } from '../../protocol/monitor.ts';
import { valueSet } from '../../protocol/plain-data.ts';
import { role } from '../../protocol/role.ts';
import { growingLines, growthLines } from '../../report/text/growth-text.ts';
import { explained } from '../../report/worded.fixture.ts';

const ask = { actions: emit({ type: 'ask', to: 'server' }) };

function asking(client: ReturnType<typeof role>, order: 'unordered' | 'fifo' = 'unordered') {
  const roles = () => ({ client, server: role(createMachine({})) });
  // Covering doesn't apply to a model with this constraint, so its messages need a bound.
  const constraint = (view: { readonly messages: readonly unknown[] }) => view.messages.length >= 0;
  return defineProtocol({
    id: 'asking',
    roles,
    network: { order },
    ...(order === 'unordered' && { constraint }),
  });
}

function adviceFor(protocol: Protocol) {
  return growthLines(explained(checkSync(protocol, { statesMax: 50 })), 300);
}

/** A process that replaces its data by the next value, again and again. */
function changing<Data>(first: Data, next: (data: Data) => Data): Protocol {
  const chart = createMachine({
    context: { data: first },
    on: { change: { actions: assign({ data: ({ context }) => next(context.data) }) } },
  });
  return defineProtocol({ id: 'a', roles: () => ({ node: role(chart, { stimuli: ['change'] }) }) });
}

describe('The advice of a stopped search', () => {
  it('names the stimulus that sends growing messages', () => {
    const client = role(createMachine({ on: { want: ask } }), { stimuli: [{ type: 'want' }] });
    expect(checkSync(asking(client), { statesMax: 50 }).growth[0]?.stimulus).toBe('want of client');
  });

  it('names no stimulus for messages that a timer sends', () => {
    const again = { after: { 1: { ...ask, target: 'asking', reenter: true } } };
    const client = role(createMachine({ initial: 'asking', states: { asking: again } }));
    expect(checkSync(asking(client), { statesMax: 50 }).growth).toEqual([
      { what: 'messages to server', most: 50, bound: 'eventsMax: 4' },
    ]);
  });

  it('names the value, and proposes no constraint', () => {
    expect(adviceFor(changing(0, (term) => term + 1))).toEqual([
      'Grew during the search: data of node (50).',
    ]);
  });

  type Add = (items: ReadonlySet<unknown>, item: unknown) => Set<unknown>;

  it.each<[string, (add: Add) => Protocol]>([
    ['records', (add) => changing(new Set(), (all) => add(all, { round: 1 }))],
    [
      'arrays of Sets, in a record',
      (add) => changing({ seen: new Set() }, ({ seen }) => ({ seen: add(seen, [new Set([1])]) })),
    ],
  ])('names a Set of equal %s, and its advice ends the search', (_name, adding) => {
    const protocol = adding((items, item) => new Set([...items, item]));
    const lines = adviceFor(protocol);
    expect(lines[0]).toMatch(/^A Set in data of node holds equal items more than once\./);
    const { growth } = checkSync(protocol, { statesMax: 50 });
    expect(growingLines(growth, '', 300)).toEqual(lines);
    const advised = new Function('valueSet', `return (items, item) => ${lines.at(-1)}`);
    const mended = checkSync(adding((advised as (make: unknown) => Add)(valueSet)));
    expect([mended.ending, mended.distinctStates]).toEqual(['complete', 2]);
  });

  const sender = role(createMachine({ on: { want: ask } }), { stimuli: ['want'] });

  it.each<[string, Protocol]>([
    ['a number', changing(0, (term) => term + 1)],
    [
      'a number that is missing at first',
      changing<number | undefined>(undefined, (n = 0) => n + 1),
    ],
    ['a list that is null at first', changing<number[] | null>(null, (log) => [...(log ?? []), 1])],
    ['a list of records', changing<object[]>([], (log) => [...log, { term: 1, value: 2 }])],
    ['a record', changing<object>({}, (all) => ({ ...all, [`k${Object.keys(all).length}`]: 1 }))],
    ['a list in a record', changing({ log: [1] }, ({ log }) => ({ log: [...log, 1] }))],
    ['a fifo channel', asking(sender, 'fifo')],
  ])('bounds %s so that the search ends', (_name, protocol) => {
    const { growth } = checkSync(protocol, { statesMax: 12 });
    const field = (new Function(`return { ${growth[0]!.bound} }`) as () => { eventsMax: number })();
    expect(checkSync(protocol, field).verdict).toBe('holds in bounds');
  });
});

describe('A value that is still rising when the search stops', () => {
  /** A server that appends each write to its log, and acknowledges it. */
  const logging = createMachine({
    types: { events: {} as { type: 'write'; from: string } },
    context: { log: [] as object[] },
    on: {
      write: {
        actions: [
          assign({ log: ({ context, event }) => [...context.log, { by: event.from, at: [0] }] }),
          emit(({ event }) => ({ type: 'written', to: event.from })),
          emit({ type: 'appended' }),
        ],
      },
    },
  });

  /** Three clients that write one entry after another. A client may quit at any time. */
  function writing(writesMax: number, monitors = {}): Protocol {
    const client = createMachine({
      context: { left: writesMax },
      initial: 'writing',
      states: {
        writing: {
          entry: emit({ type: 'write', to: 'server' }),
          on: {
            written: {
              guard: ({ context }) => context.left !== 1,
              actions: assign({ left: ({ context }) => Math.max(0, context.left - 1) }),
              target: 'writing',
              reenter: true,
            },
            quit: 'gone',
          },
        },
        gone: {},
      },
    });
    return defineProtocol({
      id: 'writing',
      monitors,
      roles: () => ({
        server: role(logging),
        client: role(client, { count: 3, stimuli: ['quit'] }),
      }),
    });
  }
  const forever = 0;

  /** A client that counts its attempts, and may succeed after each of them. */
  function retrying(attemptsMax: number): Protocol {
    const client = createMachine({
      context: { attempts: 0 },
      initial: 'trying',
      states: {
        trying: { on: { fail: 'waiting', succeed: 'done' } },
        waiting: {
          after: {
            10: {
              guard: ({ context }) => context.attempts < attemptsMax,
              actions: assign({ attempts: ({ context }) => context.attempts + 1 }),
              target: 'trying',
            },
          },
        },
        done: {},
      },
    });
    const roles = () => ({ client: role(client, { stimuli: ['fail', 'succeed'] }) });
    return defineProtocol({ id: 'retrying', roles });
  }

  const counting = createMachine({
    context: { count: 0 },
    initial: 'valid',
    states: { valid: { on: { erased: 'invalid' } }, invalid: { tags: 'violation' } },
    on: { appended: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
  });

  function growingIn(protocol: Protocol, statesMax: number): readonly string[] {
    const { ending, growth } = checkSync(protocol, { statesMax });
    expect(ending).toBe('statesMax');
    return growth.map(({ what }) => what);
  }

  it.each<[string, Protocol, number]>([
    ['a log of clients that write four times each', writing(4), 20_000],
    ['a counter of at most 200 attempts', retrying(200), 60],
    [
      'a counter that the constraint limits',
      { ...retrying(Infinity), constraint: (view) => view.process('client').context.attempts < 40 },
      60,
    ],
  ])('is not growing if it is %s', (_name, protocol, statesMax) => {
    expect(growingIn(protocol, statesMax)).toEqual([]);
  });

  it.each<[string, Protocol, number, string[]]>([
    ['a log of clients that write forever', writing(forever), 20_000, ['log of server']],
    ['a counter of attempts without a limit', retrying(Infinity), 60, ['attempts of client']],
    ['a delay that doubles', changing(1, (delay) => 2 * delay), 12, ['data of node']],
    ['a list that doubles', changing([1], (log) => [...log, ...log]), 9, ['data of node']],
    [
      'a counter in a monitor',
      writing(forever, { entries: monitor('counts', counting) }),
      20_000,
      ['log of server', 'count of entries'],
    ],
  ])('is growing if it is %s', (_name, protocol, statesMax, growing) => {
    expect(growingIn(protocol, statesMax)).toEqual(growing);
  });
});
