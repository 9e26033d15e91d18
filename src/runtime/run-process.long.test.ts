import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { assign, createMachine, emit, fromPromise, setup } from 'xstate';
import {
  defineProtocol,
  LogFollower,
  modelForLogs,
  reply,
  role,
  send,
  withEvent,
  type Network,
  type Received,
  type Sent,
} from '#faultline';
import { isExplained } from '#faultline/internal';
import {
  fileStorage,
  memoryNetwork,
  memoryStorage,
  runProcess,
  type Frame,
  type LoggedEvent,
  type RunningProcess,
  type RunOptions,
  type Storage,
  type Transport,
} from './index.ts';

/** Counts what clients add. The total is durable. */
const counter = setup({
  types: {
    input: {} as { readonly start: number; readonly recovered?: { readonly total: number } },
    context: {} as { readonly total: number; readonly requests: number },
    events: {} as Received<{ type: 'add'; amount: number }>,
    emitted: {} as Sent<{ type: 'total'; total: number }>,
  },
  actions: {
    add: assign({
      total: ({ context, event }) => context.total + event.amount,
      requests: ({ context }) => context.requests + 1,
    }),
    answer: reply(({ context }) => ({ type: 'total', total: context.total })),
  },
}).createMachine({
  context: ({ input: { start, recovered } }) => ({
    total: recovered?.total ?? start,
    requests: 0,
  }),
  on: { add: { actions: ['add', 'answer'] } },
});

const client = setup({
  types: {
    context: {} as { readonly totals: readonly number[] },
    events: {} as { type: 'order'; amount: number } | Received<{ type: 'total'; total: number }>,
    emitted: {} as Sent<{ type: 'add'; amount: number }>,
  },
  actions: {
    order: send('counter', (_, { amount }: { amount: number }) => ({ type: 'add', amount })),
    note: assign({
      totals: ({ context }, { total }: { total: number }) => [...context.totals, total],
    }),
  },
  delays: { patience: 20 },
}).createMachine({
  context: { totals: [] },
  initial: 'idle',
  on: { total: { target: '.idle', actions: withEvent('note') } },
  states: {
    idle: { on: { order: { target: 'waiting', actions: withEvent('order') } } },
    waiting: { after: { patience: 'idle' } },
  },
});

const counting = (network: Network = { order: 'fifo' }) =>
  defineProtocol({
    id: 'counting',
    title: 'Counting',
    roles: () => ({
      counter: role(counter, { input: { start: 0 }, durable: ['total'] }),
      client: role(client, { stimuli: [{ type: 'order', amount: 1 }] }),
    }),
    network,
  });

const running: RunningProcess[] = [];

async function run(options: Omit<RunOptions, 'protocol'> & Partial<RunOptions>) {
  const process = await runProcess({
    protocol: counting(),
    delays: { patience: 60_000 },
    ...options,
  });
  running.push(process);
  return process;
}

afterEach(async () => {
  await Promise.all(running.splice(0).map((process) => process.stop()));
});

const ignore = () => undefined;

async function until(isTrue: () => boolean): Promise<void> {
  while (!isTrue()) await new Promise((resolve) => setTimeout(resolve, 2));
}

const totals = (process: RunningProcess) => (process.state.context as { totals: number[] }).totals;
const totalOf = (process: RunningProcess) => (process.state.context as { total: number }).total;

describe('runProcess', () => {
  it('runs charts with messages and timers, and logs what happens', async () => {
    const network = memoryNetwork();
    const events: LoggedEvent[] = [];
    const onEvent = (event: LoggedEvent) => events.push(event);
    const storage = memoryStorage();
    await run({ process: 'counter', transport: network.transport(), storage, onEvent });
    const user = await run({ process: 'client', transport: network.transport(), onEvent });
    await user.send({ type: 'order', amount: 3 });
    await until(() => totals(user).length === 1);
    expect(totals(user)).toEqual([3]);
    expect(events.map(({ kind, process }) => `${process} ${kind}`)).toEqual([
      'counter started',
      'client started',
      'client stimulus',
      'client sent',
      'counter received',
      'counter sent',
      'client received',
    ]);
  });

  it('fires timers as time passes', async () => {
    const transport = memoryNetwork().transport();
    const user = await run({ process: 'client', transport, delays: {} });
    await user.send({ type: 'order', amount: 1 });
    expect(user.state.value).toBe('waiting');
    await until(() => user.state.value === 'idle');
  });

  it('stores durable data before it sends any message of the same step', async () => {
    const network = memoryNetwork();
    const order: string[] = [];
    const memory = memoryStorage();
    const storage: Storage = {
      ...memory,
      append: async (record) => {
        await new Promise((resolve) => setTimeout(resolve, 5));
        await memory.append(record);
        const { durable, changed } = record as { durable?: unknown; changed?: unknown };
        order.push(`stored ${JSON.stringify(durable ?? changed)}`);
      },
    };
    network.passes = ({ message }) => {
      if (message?.type === 'total') order.push(`sent ${String(message.total)}`);
      return true;
    };
    await run({ process: 'counter', transport: network.transport(), storage });
    const user = await run({ process: 'client', transport: network.transport() });
    await user.send({ type: 'order', amount: 2 });
    await until(() => totals(user).length === 1);
    expect(order.slice(0, 3)).toEqual([
      'stored {"total":0}',
      'stored {"total":{"value":2}}',
      'sent 2',
    ]);
  });

  it('sends a message again only once it is stored', async () => {
    const memory = memoryStorage();
    const stored: string[] = [];
    const storage: Storage = {
      ...memory,
      append: async (record) => {
        // Longer than a process waits before it sends unacknowledged messages again.
        await new Promise((resolve) => setTimeout(resolve, 80));
        await memory.append(record);
        stored.push(JSON.stringify(record));
      },
    };
    const early: Frame[] = [];
    const sent: Frame[] = [];
    const transport: Transport = {
      start: () => Promise.resolve(),
      send: (frame) => {
        sent.push(frame);
        if (!stored.some((text) => text.includes(JSON.stringify(frame.message)))) early.push(frame);
      },
      stop: () => Promise.resolve(),
    };
    const user = await run({ process: 'client', transport, storage });
    for (const amount of [1, 2, 3]) {
      await user.send({ type: 'order', amount });
      await user.send({ type: 'total', total: 0 });
    }
    await until(() => sent.length > 6);
    expect(early).toEqual([]);
  });

  it('recovers the last complete record, wherever a crash cuts off its log', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'faultline-process-'));
    try {
      const path = join(folder, 'counter.log');
      const network = memoryNetwork();
      const server = await run({
        process: 'counter',
        transport: network.transport(),
        storage: fileStorage(path),
      });
      const user = await run({ process: 'client', transport: network.transport() });
      for (const amount of [5, 6, 7]) {
        await user.send({ type: 'order', amount });
        await until(() => user.state.value === 'idle');
      }
      await server.stop();
      const whole = await readFile(path);
      const ends = [...whole.keys()].filter((at) => whole[at] === 10).slice(1);
      const found = new Map<number, number>();
      for (const end of ends) {
        for (const length of [end - 20, end, end + 1]) {
          await writeFile(path, whole.subarray(0, length));
          const again = await run({
            process: 'counter',
            transport: memoryNetwork().transport(),
            storage: fileStorage(path),
          });
          found.set(length, totalOf(again));
          await again.stop();
        }
      }
      const totalsAt = [0, 5, 11, 18];
      expect([...found.values()]).toEqual(
        ends.flatMap((_, index) => {
          const before = totalsAt[index - 1] ?? 0;
          const after = totalsAt[index];
          return [before, before, after];
        }),
      );
    } finally {
      await rm(folder, { recursive: true });
    }
  });

  it('refuses a message that its transport can never carry', async () => {
    const network = memoryNetwork().transport();
    const storage = memoryStorage();
    const transport: Transport = { ...network, frameBytesMax: 1000 };
    const user = await run({ process: 'client', transport, storage });
    const amount = 'x'.repeat(1000);
    await expect(user.send({ type: 'order', amount })).rejects.toThrow(
      /FL706.*"client" would send "add" to counter with 11\d\d bytes, but its transport carries at most 1000/,
    );
    await expect(user.ended).rejects.toThrow('FL706');
    expect(JSON.stringify(await storage.read())).not.toContain('xxx');
  });

  it('leaves the storage alone if its address is in use', async () => {
    const transport: Transport = {
      start: () => Promise.reject(new Error('port in use')),
      send: () => undefined,
      stop: () => Promise.resolve(),
    };
    const storage: Storage = {
      ...memoryStorage(),
      read: () => Promise.reject(new Error('the storage was read')),
    };
    await expect(run({ process: 'counter', transport, storage })).rejects.toThrow('port in use');
  });

  it('recovers durable data, and nothing else, after a crash', async () => {
    const network = memoryNetwork();
    const storage = memoryStorage();
    const before = await run({ process: 'counter', transport: network.transport(), storage });
    const user = await run({ process: 'client', transport: network.transport() });
    await user.send({ type: 'order', amount: 5 });
    await until(() => totals(user).length === 1);
    await before.stop();
    const after = await run({ process: 'counter', transport: network.transport(), storage });
    expect(after.state.context).toEqual({ total: 5, requests: 0 });
  });

  it('tells a chart without durable data that it has started again, as the model does', async () => {
    const starter = setup({
      types: { input: {} as { readonly recovered: object } | undefined },
    }).createMachine({ context: ({ input }) => ({ recovered: input?.recovered ?? 'nothing' }) });
    const protocol = defineProtocol({
      id: 'starting',
      title: 'Starting',
      roles: () => ({ starter: role(starter) }),
      network: { order: 'unordered', loss: { max: 1 } },
    });
    const storage = memoryStorage();
    const start = () =>
      run({ protocol, process: 'starter', transport: memoryNetwork().transport(), storage });
    const first = await start();
    expect(first.state.context).toEqual({ recovered: 'nothing' });
    await first.stop();
    expect((await start()).state.context).toEqual({ recovered: {} });
  });

  it('delivers each message once, although frames are lost and processes crash', async () => {
    const network = memoryNetwork();
    // A generator with a fixed seed loses a third of the frames.
    let random = 1;
    network.passes = () => (random = (random * 48_271) % 2_147_483_647) % 3 !== 0;
    const storages = { counter: memoryStorage(), client: memoryStorage() };
    const start = (process: 'client' | 'counter') =>
      run({ process, transport: network.transport(), storage: storages[process] });
    let server = await start('counter');
    let user = await start('client');
    for (let round = 1; round <= 6; round += 1) {
      await user.send({ type: 'order', amount: 1 });
      if (round % 2 === 0) {
        await server.stop();
        server = await start('counter');
      }
      if (round % 3 === 0) {
        await user.stop();
        user = await start('client');
      }
      await until(() => user.state.value === 'idle');
    }
    await until(() => totalOf(server) >= 6);
    expect(totalOf(server)).toBe(6);
  });

  it('loses messages if the protocol allows it', async () => {
    const network = memoryNetwork();
    let count = 0;
    network.passes = () => (count += 1) > 1;
    const protocol = counting({ order: 'unordered', loss: { max: 1 } });
    const storage = memoryStorage();
    const server = await run({
      protocol,
      process: 'counter',
      transport: network.transport(),
      storage,
    });
    const transport = network.transport();
    const user = await run({ protocol, process: 'client', transport, delays: {} });
    await user.send({ type: 'order', amount: 1 });
    await until(() => user.state.value === 'idle');
    await user.send({ type: 'order', amount: 10 });
    await until(() => totals(user).length === 1);
    expect(totalOf(server)).toBe(10);
  });

  it('sends what a chart emits when an actor that it invokes answers', async () => {
    const asker = setup({
      types: { emitted: {} as Sent<{ type: 'total'; total: number }> },
      actors: { compute: fromPromise(() => Promise.resolve(42)) },
      actions: {
        tell: send('client', (_, { total }: { total: number }) => ({
          type: 'total' as const,
          total,
        })),
      },
    }).createMachine({
      invoke: {
        src: 'compute',
        onDone: { actions: { type: 'tell', params: ({ event }) => ({ total: event.output }) } },
      },
    });
    const protocol = defineProtocol({
      id: 'asking',
      title: 'Asking',
      roles: () => ({ asker: role(asker), client: role(client) }),
    });
    const network = memoryNetwork();
    const user = await run({ protocol, process: 'client', transport: network.transport() });
    await run({ protocol, process: 'asker', transport: network.transport() });
    await until(() => totals(user).length === 1);
    expect(totals(user)).toEqual([42]);
  });

  it('drops messages that the protocol does not have', async () => {
    const network = memoryNetwork();
    const events: LoggedEvent[] = [];
    const storage = memoryStorage();
    const protocol = counting({ order: 'unordered', loss: { max: 1 } });
    const isValid = (message: { type: string }) => 'amount' in message;
    const onEvent = (event: LoggedEvent) => events.push(event);
    await run({
      protocol,
      process: 'counter',
      transport: network.transport(),
      storage,
      isValid,
      onEvent,
    });
    const stranger = network.transport();
    await stranger.start('stranger', ignore, ignore);
    stranger.send({ from: 'stranger', to: 'counter', message: { type: 'add', amount: 1 } });
    stranger.send({ from: 'client', to: 'counter', message: { type: 'total', total: 1 } });
    stranger.send({ from: 'client', to: 'counter', message: { type: 'xstate.stop' } });
    stranger.send({ from: 'client', to: 'counter', message: { type: 'add' } });
    stranger.send({ from: 'client', to: 'counter', message: { type: 'add', amount: 7 } });
    await until(() => events.some(({ kind }) => kind === 'received'));
    expect(events.flatMap((event) => (event.kind === 'received' ? [event.message] : []))).toEqual([
      { type: 'add', amount: 7, from: 'client' },
    ]);
  });

  it('acknowledges a message only once it is stored, also one that arrives twice', async () => {
    const memory = memoryStorage();
    const writes: (() => void)[] = [];
    const storage: Storage = {
      ...memory,
      append: async (record) => {
        await new Promise<void>((resolve) => writes.push(resolve));
        await memory.append(record);
      },
    };
    const acknowledged: unknown[] = [];
    let receive: (frame: Frame) => void = () => undefined;
    const transport: Transport = {
      start: (_, receiver) => {
        receive = receiver;
        return Promise.resolve();
      },
      send: ({ to, delivery }) => {
        if (delivery?.acknowledged !== undefined) acknowledged.push([to, delivery.acknowledged]);
      },
      stop: () => Promise.resolve(),
    };
    const finishWrite = async () => {
      await until(() => writes.length > 0);
      writes.shift()?.();
    };
    const starting = run({ process: 'counter', transport, storage });
    await finishWrite();
    await starting;
    const add = (number: number, from = 'client'): Frame => ({
      from,
      to: 'counter',
      message: { type: 'add', amount: 1 },
      delivery: { outbox: 'one', number, first: 1 },
    });
    for (const frame of [add(1), add(2), add(2), add(1, 'stranger'), add(1, 'stranger')]) {
      receive(frame);
    }
    await finishWrite();
    await until(() => writes.length > 0);
    expect(acknowledged).toEqual([['client', 1]]);
    await finishWrite();
    await until(() => acknowledged.length > 1);
    expect(acknowledged).toEqual([
      ['client', 1],
      ['client', 2],
    ]);
  });

  it('finishes a write before it stops, and refuses further events', async () => {
    const memory = memoryStorage();
    const order: string[] = [];
    const storage: Storage = {
      ...memory,
      append: async (record) => {
        await new Promise((resolve) => setTimeout(resolve, 5));
        await memory.append(record);
        order.push('stored');
      },
      close: () => {
        order.push('closed');
        return Promise.resolve();
      },
    };
    const transport = memoryNetwork().transport();
    const user = await run({ process: 'client', transport, storage });
    const sending = [1, 2].map((amount) => user.send({ type: 'order', amount }));
    const refused = Promise.allSettled(sending);
    await user.stop();
    await user.ended;
    expect(order).toEqual(['stored', 'stored', 'closed']);
    for (const one of await refused) {
      expect(one).toMatchObject({ status: 'rejected', reason: { code: 'FL704' } });
    }
    await expect(user.send({ type: 'order', amount: 3 })).rejects.toThrow('is stopped');
  });

  it('logs messages that a chart ignores, because they make room in a queue', async () => {
    const speaker = setup({
      types: { emitted: {} as Sent<{ type: 'noise' } | { type: 'total'; total: number }> },
      actions: {
        speak: send('client', { type: 'noise' }),
        tell: send('client', { type: 'total', total: 1 }),
      },
    }).createMachine({ on: { go: { actions: ['speak', 'tell'] } } });
    const protocol = defineProtocol({
      id: 'speaking',
      title: 'Speaking',
      roles: () => ({
        speaker: role(speaker, { stimuli: [{ type: 'go' }] }),
        client: role(client),
      }),
      network: { order: 'fifo' },
    });
    const network = memoryNetwork();
    const follower = new LogFollower(modelForLogs(protocol));
    const refused: unknown[] = [];
    const onEvent = (event: LoggedEvent) => {
      const taken = follower.take(event);
      if (!isExplained(taken)) refused.push(taken);
    };
    const user = await run({
      protocol,
      process: 'client',
      transport: network.transport(),
      onEvent,
    });
    const sender = await run({
      protocol,
      process: 'speaker',
      transport: network.transport(),
      onEvent,
    });
    await sender.send({ type: 'go' });
    await until(() => totals(user).length === 1);
    expect(refused).toEqual([]);
  });

  it('refuses only what would send more to a process for which too much waits', async () => {
    const network = memoryNetwork();
    const storage = memoryStorage();
    const undeliveredMax = { messages: 3 };
    const user = await run({ process: 'client', transport: network.transport(), undeliveredMax });
    const order = (amount: number) => user.send({ type: 'order', amount });
    const answer = () => user.send({ type: 'total', total: 0 });
    for (const amount of [1, 2, 3]) {
      await order(amount);
      await answer();
    }
    await expect(order(4)).rejects.toThrow(/FL708.*would send a message to counter/);
    await answer();
    expect(user.state.value).toBe('idle');
    const server = await run({ process: 'counter', transport: network.transport(), storage });
    await until(() => totals(user).length === 7);
    await order(4);
    await until(() => totalOf(server) === 10);
  });

  it('refuses durable data that a chart changes in place, as the checker does', async () => {
    const list = setup({
      types: { context: {} as { items: string[] }, events: {} as { type: 'add' } },
      actions: { add: ({ context }) => void context.items.push('one') },
    }).createMachine({ context: { items: [] }, on: { add: { actions: 'add' } } });
    const protocol = defineProtocol({
      id: 'lists',
      title: 'Lists',
      roles: () => ({ list: role(list, { durable: ['items'], stimuli: [{ type: 'add' }] }) }),
    });
    const transport = memoryNetwork().transport();
    const process = await run({ protocol, process: 'list', transport, storage: memoryStorage() });
    const ended = expect(process.ended).rejects.toThrow('FL207');
    await expect(process.send({ type: 'add' })).rejects.toThrow(/FL207.*on event "add", changes/);
    await ended;
  });

  it('ends with the error of an actor that its chart invokes', async () => {
    const ask = () =>
      new Promise((_, reject) => {
        setTimeout(reject, 20, new Error('no answer'));
      });
    const asker = setup({ actors: { ask: fromPromise(ask) } }).createMachine({
      invoke: { src: 'ask' },
    });
    const roles = () => ({ asker: role(asker) });
    const protocol = defineProtocol({ id: 'asking', title: 'Asking', roles });
    const transport = memoryNetwork().transport();
    const process = await run({ protocol, process: 'asker', transport });
    await expect(process.ended).rejects.toThrow('no answer');
  });

  it('names the processes and the missing storage', async () => {
    const transport = memoryNetwork().transport();
    await expect(run({ process: 'server', transport })).rejects.toThrow(
      /no process "server".\s+Fix: use one of: counter, client./,
    );
    await expect(run({ process: 'counter', transport })).rejects.toThrow(
      /FL701.*has durable data \(total\), but no storage/,
    );
  });

  it('ends with the error of its chart or its storage', async () => {
    const storage = { ...memoryStorage(), append: () => Promise.reject(new Error('disk full')) };
    const transport = memoryNetwork().transport();
    await expect(run({ process: 'counter', transport, storage })).rejects.toThrow('disk full');
  });
});

it.each([[[undefined]], [Infinity], [new Set([1])]])(
  'A process refuses to send what JSON would change: %o',
  async (value) => {
    const sender = createMachine({ entry: emit({ type: 'data', to: 'sender', value }) });
    const protocol = defineProtocol({ id: 'json', roles: () => ({ sender: role(sender) }) });
    const transport = memoryNetwork().transport();
    await expect(runProcess({ protocol, process: 'sender', transport })).rejects.toThrow('[FL202]');
  },
);
