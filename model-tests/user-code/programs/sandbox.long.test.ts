import { randomBytes, randomInt, randomUUID } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import * as counter from './counter.ts';
import { findViolation, reportOn, twoNodes, type StartNode } from './outcomes.ts';

const passed = 'no violation found';
const onStimulus = (work: () => unknown) => twoNodes(() => ({ stimuli: { work } }));
const { now } = Date;
const keptTimeout = setTimeout;

describe('A program', () => {
  it.each<[string, (fire: () => void) => unknown]>([
    ['a kept setTimeout', (fire) => keptTimeout(fire, 3_600_000)],
    ['setInterval', (fire) => setInterval(fire, 3_600_000).unref()],
    ['a promised timer', (fire) => sleep(3_600_000).then(fire)],
    ['AbortSignal.timeout', (fire) => (AbortSignal.timeout(3_600_000).onabort = fire)],
    [
      'a refreshed timer',
      (fire) => {
        const timer = setTimeout(fire, 2_000_000);
        setTimeout(() => timer.refresh(), 1_600_000);
      },
    ],
  ])('waits an hour of its own time for %s', async (_name, wait) => {
    const protocol = twoNodes(() => {
      const begun = now();
      void wait(() => {
        throw new Error(
          `${new Date().getTime() - begun} ${performance.now()} ${process.hrtime()[0]}`,
        );
      });
    });
    expect(await reportOn(protocol)).toContain('Error: 3600000 3600000 3600');
  });

  it('draws numbers that repeat, and that differ from those of its peer', async () => {
    const protocol = twoNodes(({ send, peers }) => {
      const own = [Math.random(), randomUUID(), randomInt(2 ** 40), randomBytes(8).join()];
      send(peers[0]!, own);
      return { receive: (other: unknown[]) => expect(new Set([...own, ...other]).size).toBe(8) };
    });
    expect(await reportOn(protocol)).toContain(passed);
  });

  it('gets a copy of each message', async () => {
    const make = () => ({
      bytes: Buffer.from('a'),
      list: [new Map([[1, Uint8Array.of(2)]])],
      from: 7,
    });
    const protocol = twoNodes(({ send, peers }) => {
      const message = make();
      send(peers[0]!, message);
      message.bytes.fill(0);
      const receive = (copy: typeof message) => {
        expect(copy).toEqual(make());
        copy.list.pop();
      };
      return { receive };
    });
    expect(await reportOn(protocol, { network: { duplication: { max: 2 } } })).toContain(passed);
  });

  it('sends datagrams in memory', async () => {
    const protocol = twoNodes(({ index }) => {
      let isBad = false;
      const socket = createSocket('udp4', (bytes, { port, address }) => {
        if (String(bytes) === 'ping') socket.send('pong', port, address);
        else isBad = true;
      });
      if (index === 1) socket.bind(7001);
      else socket.send(Buffer.from('a ping'), 2, 4, 7001, 'localhost');
      return { state: () => ({ isBad }) };
    });
    expect((await findViolation(protocol)).trace.steps.map(({ label }) => label)).toEqual([
      'deliver datagram(data=ping) node1 → node2',
      'deliver datagram(data=pong) node2 → node1',
    ]);
  });
});

describe('An uncaught error', () => {
  const fail = () => {
    throw new RangeError('broken');
  };

  it.each<[string, () => unknown]>([
    ['a handler', fail],
    ['a promise', () => void Promise.resolve().then(fail)],
    ['a tick', () => process.nextTick(fail)],
    ['an immediate', () => setImmediate(() => setImmediate(fail))],
    ['a microtask', () => queueMicrotask(fail)],
  ])('in %s is shown with its stack', async (_name, work) => {
    expect(await reportOn(onStimulus(work))).toMatch(
      /in 1 step;.* Uncaught in node\d[^:]*: RangeError: broken at .*sandbox\.long\.test\.ts/,
    );
  });

  it('can be a crash', async () => {
    const protocol = twoNodes(() => ({ stimuli: { fail } }), { throws: 'crash' });
    expect(await reportOn(protocol)).toMatch(/no violation .* 100 uncaught errors/);
  });
});

describe('A shared variable', () => {
  let shared = 0;
  const memory = new Map<string, number>();

  it.each<[string, StartNode]>([
    ['in a module', ({ send, id }) => ({ stimuli: { work: () => send(id, counter.countCall()) } })],
    [
      'that each start resets',
      ({ send, id }) => {
        shared = 0;
        return { stimuli: { work: () => send(id, ++shared) } };
      },
    ],
    [
      'that outlives a crash',
      ({ id, storage, send }) => {
        memory.set(id, storage.get('started') ? memory.get(id)! + 1 : 0);
        storage.set('started', true);
        send(id, memory.get(id));
      },
    ],
  ])('%s is detected', async (_name, start) => {
    expect(
      await reportOn(twoNodes(start), { faults: { crash: { max: 1, restart: true } } }),
    ).toMatch(/FL220\] In step \d+, when node\d .* doesn't repeat/);
  });

  it('is kept apart by `load`, which keeps the lines of stacks', async () => {
    const protocol = twoNodes(({ load }) => {
      const { countCall, failInModule } = load<typeof counter>('./counter.js');
      return { stimuli: { work: () => countCall() === 3 && failInModule() } };
    });
    expect(await reportOn(protocol)).toMatch(/in 3 steps.* from the module at .*counter\.ts:10:9/);
  });
});

describe('An error names the process and the step', () => {
  const again = (later: (job: () => void) => unknown) => () => void later(again(later));

  it.each<[string, () => unknown]>([
    [
      'a loop',
      () => {
        for (;;);
      },
    ],
    [
      'a wait for the clock',
      () => {
        for (const end = Date.now() + 1; Date.now() < end;);
      },
    ],
    ['immediates', again((job) => setImmediate(job))],
    ['ticks', again((job) => process.nextTick(job))],
  ])('for %s without end', async (_name, work) => {
    expect(await reportOn(onStimulus(work))).toMatch(
      /FL222\] In step 1, when node\d gets the stimulus "work"/,
    );
  });

  it('for a real socket, even if the program catches the error', async () => {
    const onConnection = vi.fn();
    const server = createServer(onConnection).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    for (const open of [
      () => connect(port, '127.0.0.1'),
      () => fetch(`http://127.0.0.1:${port}`),
    ]) {
      const work = () =>
        Promise.resolve()
          .then<unknown>(open)
          .catch(() => undefined);
      expect(await reportOn(onStimulus(work))).toMatch(
        /FL221\] In step 1, when node\d .* real socket/,
      );
    }
    server.close();
    expect(onConnection).not.toHaveBeenCalled();
  });

  it.each<[string, StartNode]>([
    ['FL223.*"recieve"', () => ({ recieve: () => 1 }) as never],
    ['FL223.*state\\(\\) fails', () => ({ state: counter.failInModule })],
    ['FL223.*promise', ({ send, id }) => send(id, Promise.resolve())],
    ['FL223.*no type', ({ observe }) => observe({} as never)],
    ['FL223.*load "./missing.ts"', ({ load }) => void load('./missing.ts')],
    ['FL201.*"node3"', ({ send }) => send('node3', 1)],
  ])('for %s', async (pattern, start) => {
    const report = await reportOn(twoNodes(start));
    expect(report).toMatch(new RegExp(pattern));
    expect(report).toContain('In step 0, when node1 starts');
  });
});

describe('The test runner', () => {
  const sleeper = twoNodes(() => void setTimeout(() => void sleep(9e6).then(counter.failInModule)));

  it('keeps its timers during concurrent runs, and gets its globals back', async () => {
    const listGlobals = () => [
      setTimeout,
      Date,
      Math.random,
      process.emit,
      process.exit,
      console.warn,
    ];
    const before = listGlobals();
    const years = new Set<number>();
    const timer = setInterval(() => years.add(new Date().getFullYear()));
    await Promise.all([findViolation(sleeper), findViolation(sleeper), sleep(5)]);
    clearInterval(timer);
    expect(years).toEqual(new Set([new Date().getFullYear()]));
    expect(listGlobals()).toEqual(before);
  });

  it('can have fake timers', async () => {
    vi.useFakeTimers();
    try {
      expect((await findViolation(sleeper)).trace.steps).toHaveLength(2);
      expect(vi.getTimerCount()).toBe(0);
    } finally {
      vi.useRealTimers();
    }
  });
});
