import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import {
  defineProtocol,
  LogFollower,
  LogMerger,
  modelForLogs,
  reply,
  role,
  send,
  type LoggedEvent,
  type OptionalKind,
  type Received,
  type Sent,
} from '#faultline';
import { isExplained, traceOfLog } from '#faultline/internal';

/** A lamp that a switch turns on. It turns itself off after a while. */
const lamp = setup({
  types: { events: {} as Received<{ type: 'press' }>, emitted: {} as Sent<{ type: 'lit' }> },
  actions: { answer: reply({ type: 'lit' }) },
}).createMachine({
  initial: 'off',
  states: {
    off: { on: { press: { target: 'on', actions: 'answer' } } },
    on: { after: { 60_000: 'off' } },
  },
});

const button = setup({
  types: {
    context: {} as { readonly lit: number },
    events: {} as { type: 'push' } | Received<{ type: 'lit' }>,
    emitted: {} as Sent<{ type: 'press' }>,
  },
  actions: {
    press: send('lamp', { type: 'press' }),
    count: assign({ lit: ({ context }) => context.lit + 1 }),
  },
}).createMachine({
  context: { lit: 0 },
  on: { push: { actions: 'press' }, lit: { actions: 'count' } },
});

const lighting = defineProtocol({
  id: 'lighting',
  title: 'Lighting',
  roles: () => ({ lamp: role(lamp), button: role(button, { stimuli: [{ type: 'push' }] }) }),
  properties: ({ invariant }) => ({
    litOnce: invariant('the lamp lights once', (view) => view.process('button').context.lit < 2),
  }),
});

const push: LoggedEvent = { kind: 'stimulus', process: 'button', event: { type: 'push' } };
const press: LoggedEvent = {
  kind: 'sent',
  process: 'button',
  message: { type: 'press', to: 'lamp' },
};
const pressed: LoggedEvent = {
  kind: 'received',
  process: 'lamp',
  message: { type: 'press', from: 'button' },
};
const lit: LoggedEvent = { kind: 'sent', process: 'lamp', message: { type: 'lit', to: 'button' } };
const off: LoggedEvent = { kind: 'timer', process: 'lamp', timer: '60000' };
const seen: LoggedEvent = {
  kind: 'received',
  process: 'button',
  message: { type: 'lit', from: 'lamp' },
};
const round = [push, press, pressed, lit, seen];
const model = modelForLogs(lighting);

/** The number of explained events, and why the next one can't be explained. */
function followed(events: readonly LoggedEvent[], unlogged: readonly OptionalKind[] = []) {
  const follower = new LogFollower(model, { unlogged });
  for (const [count, event] of events.entries()) {
    const taken = follower.take(event);
    if (!isExplained(taken)) return [count, taken.why];
  }
  return [events.length, ''];
}

describe('LogFollower', () => {
  it('explains a complete log', () => {
    expect(followed([...round, off, ...round])).toEqual([11, '']);
  });

  it.each([
    {
      name: 'a message that was not sent',
      log: [pressed],
      at: 0,
      why: 'lamp receives "press" from button, which did not send it.',
    },
    {
      name: 'an emission too many',
      log: [push, press, press],
      at: 2,
      why: 'button emits "press" to lamp, and its chart emits nothing here.',
    },
    {
      name: 'a missing emission',
      log: [push, press, pressed, off],
      at: 3,
      why: 'lamp did not emit "lit" to button before this, although its chart does.',
    },
    {
      name: 'a timer that does not run',
      log: [off],
      at: 0,
      why: 'The timer "60000" of lamp does not run.',
    },
    {
      name: 'an unknown process',
      log: [{ ...off, process: 'fan' }],
      at: 0,
      why: 'There is no process "fan" in the protocol: it has lamp, button.',
    },
  ])('refuses $name', ({ log, at, why }) => {
    expect(followed(log)).toEqual([at, why]);
  });

  it('infers unlogged steps, including those that only later events require', () => {
    const withoutTimer = [...round, ...round];
    expect(followed(withoutTimer)[0]).toBe(8);
    expect(followed(withoutTimer, ['timer'])).toEqual([10, '']);
    const messages = [press, pressed, lit, seen, press, pressed, lit];
    expect(followed(messages, ['timer', 'stimulus'])).toEqual([7, '']);
    expect(
      traceOfLog(model, messages, ['timer', 'stimulus']).steps.map(({ label }) => label),
    ).toEqual([
      'stimulus push at button',
      'deliver press button → lamp',
      'deliver lit lamp → button',
      'stimulus push at button',
      'timeout 60000 at lamp',
      'deliver press button → lamp',
    ]);
  });

  it('allows as many crashes as happen, also at the same time', () => {
    const fragile = defineProtocol({
      id: 'fragile',
      title: 'Fragile lighting',
      roles: () => ({ lamp: role(lamp), button: role(button) }),
      faults: { crash: { max: 1, maxEach: 1, atOnce: 1, restart: true }, total: 1 },
    });
    const follower = new LogFollower(modelForLogs(fragile));
    const steps = ['lamp crashed', 'button crashed', 'lamp started', 'lamp crashed'];
    for (const step of steps) {
      const [process = '', kind] = step.split(' ') as [string, 'crashed' | 'started'];
      expect(follower.take({ kind, process })).toHaveLength(1);
    }
  });

  it('restarts crashed processes and finds violations', () => {
    const crashed: LoggedEvent = { kind: 'crashed', process: 'lamp' };
    const started: LoggedEvent = { kind: 'started', process: 'lamp' };
    const follower = new LogFollower(model);
    const violations = [...round, crashed, started, ...round].map((event) => {
      expect(follower.take(event)).toBeInstanceOf(Array);
      return follower.violations().join();
    });
    expect(violations.indexOf('litOnce')).toBe(11);
  });
});

describe('A long log', () => {
  /** Sends the numbers from 1 on. */
  const counter = setup({
    types: {
      context: {} as { readonly count: number },
      events: {} as { type: 'next' },
      emitted: {} as Sent<{ type: 'number'; count: number }>,
    },
    actions: {
      add: assign({ count: ({ context }) => context.count + 1 }),
      tell: send('reader', ({ context }) => ({ type: 'number', count: context.count })),
    },
  }).createMachine({ context: { count: 0 }, on: { next: { actions: ['add', 'tell'] } } });
  const reader = setup({
    types: { events: {} as Received<{ type: 'number'; count: number }> },
  }).createMachine({});
  const counting = defineProtocol({
    id: 'counting',
    title: 'Counting',
    roles: () => ({
      counter: role(counter, { stimuli: [{ type: 'next' }] }),
      reader: role(reader),
    }),
  });
  const next: LoggedEvent = { kind: 'stimulus', process: 'counter', event: { type: 'next' } };
  const sent = (count: number): LoggedEvent => {
    return { kind: 'sent', process: 'counter', message: { type: 'number', count, to: 'reader' } };
  };
  const received = (count: number): LoggedEvent => {
    const message = { type: 'number', count, from: 'counter' };
    return { kind: 'received', process: 'reader', message };
  };
  const numbers = Array.from({ length: 300 }, (_, index) => index + 1);
  const repeating = { network: { duplication: { max: 1 } } };

  it.each([
    { name: 'messages that can arrive twice', choices: repeating, unlogged: [] },
    { name: 'messages whose receipt is not logged', choices: {}, unlogged: ['received'] as const },
  ])('needs memory for only a few $name', ({ choices, unlogged }) => {
    const follower = new LogFollower(modelForLogs(counting, choices), { unlogged });
    const sizes = numbers.map((count) => {
      const isLogged = unlogged.length === 0;
      for (const event of [next, sent(count), ...(isLogged ? [received(count)] : [])]) {
        expect(follower.take(event)).toBeInstanceOf(Array);
      }
      return follower.state.inFlight.length;
    });
    expect(Math.max(...sizes)).toBeLessThanOrEqual(101);
  });

  it('explains messages that arrive late or twice', () => {
    const follower = new LogFollower(modelForLogs(counting, repeating));
    const events = [
      ...numbers.flatMap((count) => [next, sent(count)]),
      ...numbers.flatMap((count) => [received(count), received(count)]),
    ];
    for (const event of events) expect(follower.take(event)).toBeInstanceOf(Array);
  });
});

describe('A log without the last steps before a crash', () => {
  /** Announces each start with two messages. */
  const announcer = setup({
    types: { emitted: {} as Sent<{ type: 'lit' } | { type: 'press' }> },
    actions: { lit: send('button', { type: 'lit' }), press: send('lamp', { type: 'press' }) },
  }).createMachine({ entry: ['lit', 'press'] });
  const announcing = defineProtocol({
    id: 'announcing',
    title: 'Announcing',
    roles: () => ({ announcer: role(announcer), lamp: role(lamp), button: role(button) }),
  });
  const process = 'announcer';
  const starts = (record: number): LoggedEvent[] => [
    { kind: 'started', process, record },
    { kind: 'sent', process, record, message: { type: 'lit', to: 'button' } },
    { kind: 'sent', process, record, message: { type: 'press', to: 'lamp' } },
  ];
  const again = (stored: number, record: number): LoggedEvent[] => [
    { kind: 'crashed', process },
    { kind: 'started', process, record, stored: starts(stored) },
    ...starts(record).slice(1),
  ];

  it('is explained with the stored steps, crash after crash', () => {
    const follower = new LogFollower(modelForLogs(announcing));
    // The log lacks the last message of the first start, and nothing of the second.
    for (const event of [...starts(1).slice(0, 2), ...again(1, 2), ...again(2, 3)]) {
      expect(follower.take(event)).toBeInstanceOf(Array);
    }
    expect(follower.state.inFlight).toHaveLength(6);
  });

  it('is explained if a stored step received a message that another log has later', () => {
    const merger = new LogMerger(new LogFollower(model));
    const record = 1;
    const stored = [pressed, lit].map((event) => ({ ...event, record }));
    const first: LoggedEvent = { kind: 'started', process: 'lamp' };
    const restarted: LoggedEvent = { kind: 'started', process: 'lamp', record: 2, stored };
    for (const event of [first, restarted, push, press, seen]) {
      expect(merger.take(event)).toBeUndefined();
    }
    expect(merger.end()).toBeUndefined();
  });

  it('counts an event once, however often it waits', () => {
    const merger = new LogMerger(new LogFollower(model));
    const stored = [pressed, lit, off].map((event) => ({ ...event, record: 1 }));
    const restarted: LoggedEvent = { kind: 'started', process: 'lamp', record: 2, stored };
    const first: LoggedEvent = { kind: 'started', process: 'lamp' };
    // The lamp's first event waits until the button's message. The others are only in the storage.
    for (const event of [first, stored[0]!, restarted, push, press, seen]) {
      expect(merger.take(event)).toBeUndefined();
    }
    expect(merger.end()).toBeUndefined();
  });
});

describe('LogMerger', () => {
  it('delays events until the messages they receive have been sent', () => {
    const taken: LoggedEvent[] = [];
    const merger = new LogMerger(new LogFollower(model), (event) => taken.push(event));
    for (const event of [pressed, lit, push, press, seen]) {
      expect(merger.take(event)).toBeUndefined();
    }
    expect(merger.end()).toBeUndefined();
    expect(taken).toEqual(round);
  });

  it('reports an event whose message was never sent', () => {
    const merger = new LogMerger(new LogFollower(model));
    expect(merger.take(pressed)).toBeUndefined();
    expect(merger.end()).toMatchObject({ event: pressed, isEarly: true });
  });
});

describe('A log with a fault that the protocol declares', () => {
  /** Sends the first message, then the second one. */
  const sender = setup({
    types: { emitted: {} as Sent<{ type: 'first' } | { type: 'second' }> },
    actions: {
      first: send('receiver', { type: 'first' }),
      second: send('receiver', { type: 'second' }),
    },
  }).createMachine({
    initial: 'new',
    states: { new: { on: { go: { target: 'done', actions: ['first', 'second'] } } }, done: {} },
  });
  const receiver = setup({}).createMachine({ on: { first: {}, second: {} } });
  const both = () => ({
    sender: role(sender, { stimuli: [{ type: 'go' }] }),
    receiver: role(receiver),
  });
  const sends: readonly LoggedEvent[] = [
    { kind: 'stimulus', process: 'sender', event: { type: 'go' } },
    { kind: 'sent', process: 'sender', message: { type: 'first', to: 'receiver' } },
    { kind: 'sent', process: 'sender', message: { type: 'second', to: 'receiver' } },
  ];
  const receives = (type: string): LoggedEvent => {
    return { kind: 'received', process: 'receiver', message: { type, from: 'sender' } };
  };

  it.each([
    { fault: 'reordering', network: { reordering: { max: 1 } }, order: ['second', 'first'] },
    {
      fault: 'duplication',
      network: { duplication: { max: 1 } },
      order: ['first', 'first', 'second'],
    },
    { fault: 'loss', network: { loss: { max: 1 } }, order: ['second'] },
    {
      fault: 'partition',
      faults: { partition: { max: 1, messages: 'dropped' } },
      order: ['second'],
    },
  ] as const)('is explained: $fault', ({ order, network = {}, faults = {} }) => {
    const events = [...sends, ...order.map(receives)];
    const explained = (allowed: object, isFaulty: boolean) => {
      const protocol = defineProtocol({
        id: 'pair',
        title: 'Pair',
        roles: both,
        network: { order: 'fifo', ...(isFaulty && network) },
        ...allowed,
      });
      const follower = new LogFollower(modelForLogs(protocol));
      return events.every((event) => isExplained(follower.take(event)));
    };
    expect([explained({ faults }, true), explained({}, false)]).toEqual([true, false]);
  });

  interface CounterInput {
    readonly recovered: { readonly count: number } | undefined;
  }

  /** Adds 1, which it keeps on disk, and tells the sum. */
  const counter = setup({
    types: {
      input: {} as CounterInput,
      context: {} as { readonly count: number },
      events: {} as { type: 'add' },
      emitted: {} as Sent<{ type: 'sum'; count: number }>,
    },
    actions: {
      add: assign({ count: ({ context }) => context.count + 1 }),
      tell: send('reader', ({ context: { count } }) => ({ type: 'sum', count })),
    },
  }).createMachine({
    context: ({ input }) => ({ count: input.recovered?.count ?? 0 }),
    on: { add: { actions: ['add', 'tell'] } },
  });

  it.each([
    { fault: 'amnesia', sums: [1, 1] },
    { fault: 'cutsBroadcast', sums: [undefined, 1] },
    { fault: 'restart', sums: [1, 2] },
  ])('is explained: $fault', ({ fault, sums }) => {
    const process = 'counter';
    const events = sums.flatMap((count): readonly LoggedEvent[] => [
      { kind: 'started', process },
      { kind: 'stimulus', process, event: { type: 'add' } },
      ...(count === undefined
        ? []
        : [{ kind: 'sent', process, message: { type: 'sum', count, to: 'reader' } } as const]),
    ]);
    const explained = (faults: object) => {
      const protocol = defineProtocol({
        id: 'counting',
        title: 'Counting',
        roles: () => ({
          counter: role(counter, {
            input: { recovered: undefined },
            durable: ['count'],
            stimuli: [{ type: 'add' }],
          }),
          reader: role(receiver),
        }),
        faults: { crash: { roles: ['counter'], max: 1, restart: true, ...faults } },
      });
      const follower = new LogFollower(modelForLogs(protocol));
      return events.every((event) => isExplained(follower.take(event)));
    };
    const declared = fault === 'amnesia' ? { amnesia: 1 } : { cutsBroadcast: true };
    expect(explained(declared)).toBe(true);
    expect(explained({})).toBe(fault === 'restart');
  });

  it('is explained with any input of a process', () => {
    const events: readonly LoggedEvent[] = [
      { kind: 'started', process: 'counter' },
      { kind: 'stimulus', process: 'counter', event: { type: 'add' } },
      { kind: 'sent', process: 'counter', message: { type: 'sum', count: 8, to: 'reader' } },
    ];
    const inputs = [{ recovered: undefined }, { recovered: { count: 7 } }];
    const protocol = defineProtocol({
      id: 'counting',
      title: 'Counting',
      roles: () => ({
        counter: role(counter, { inputs, stimuli: [{ type: 'add' }] }),
        reader: role(receiver),
      }),
    });
    const model = modelForLogs(protocol);
    const follower = new LogFollower(model);
    for (const event of events) expect(follower.take(event)).toBeInstanceOf(Array);
    expect(traceOfLog(model, events).initial).toBe(1);
  });

  it('is judged in the states between its events', () => {
    const door = setup({
      types: { emitted: {} as Sent<{ type: 'done' }> },
      actions: { tell: send('reader', { type: 'done' }) },
    }).createMachine({
      initial: 'closed',
      states: {
        closed: { after: { 1000: 'open' } },
        open: { after: { 1000: { target: 'locked', actions: 'tell' } } },
        locked: {},
      },
    });
    const protocol = defineProtocol({
      id: 'doors',
      title: 'Doors',
      roles: () => ({ door: role(door), reader: role(receiver) }),
      properties: ({ invariant }) => ({
        neverOpen: invariant('never open', (view) => !view.process('door').matches('open')),
        neverClosed: invariant('never closed', (view) => !view.process('door').matches('closed')),
      }),
    });
    const follower = new LogFollower(modelForLogs(protocol), { unlogged: ['timer'] });
    expect(follower.violations()).toEqual(['neverClosed']);
    follower.take({ kind: 'sent', process: 'door', message: { type: 'done', to: 'reader' } });
    expect(follower.violations()).toEqual(['neverOpen']);
  });
});
