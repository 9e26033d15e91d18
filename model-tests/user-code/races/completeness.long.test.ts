// What a search finds beyond its schedules, and when it may call itself complete.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, request, type RequestListener } from 'node:http';
import { createServer as createTcpServer, Socket, type AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { expectEveryInterleaving } from '../../../src/testing/index.ts';
import type { InterleavingOptions, InterleavingResult, World } from '../../../src/testing/index.ts';

type Test = (world: World) => Promise<unknown>;

async function search(test: Test, options: InterleavingOptions = {}): Promise<InterleavingResult> {
  const results: InterleavingResult[] = [];
  const report = (result: InterleavingResult) => void results.push(result);
  const run = async (world: World) => void (await test(world));
  await expectEveryInterleaving(run, { runs: 0, freeRuns: 5, report, ...options });
  return results[0] as InterleavingResult;
}

function twice<Value>({ run }: World, job: (name: string) => Promise<Value>) {
  return Promise.all(['ada', 'eve'].map((name) => run(name, () => job(name))));
}

async function repeat(count: number, work: () => Promise<unknown>): Promise<void> {
  for (let round = 0; round < count; round += 1) await work();
}

/** Starts a server in this process. Resolves to its address. */
async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const post = async (url: string) => (await fetch(url, { method: 'POST' })).text();

describe('A loop of equal steps', () => {
  const systematic = { freeRuns: 0, preemptionsMax: 1 };

  it('may end by itself, and a race may follow', async () => {
    const test: Test = async (world) => {
      const data = world.store<number>();
      await twice(world, async (name) => {
        if (name === 'ada') await repeat(20, () => data.get('other'));
        else await data.get('first');
        await data.set('n', ((await data.get('n')) ?? 0) + 1);
      });
      expect(data.entries.get('n')).toBe(2);
    };
    await expect(search(test, systematic)).rejects.toThrow('expected 1 to be 2');
  });

  /** Tasks take a lock. `attempt` gives the label of each try. */
  const locking =
    (names: readonly string[], triesMax: number, attempt = (_: number) => 'lock'): Test =>
    ({ run, call }) => {
      let isLocked = false;
      const job = async () => {
        for (let tries = 1; !(await call(attempt(tries), () => !isLocked && (isLocked = true)));) {
          if ((tries += 1) > triesMax) throw new Error('gave up');
        }
        await call('unlock', () => (isLocked = false));
      };
      return Promise.all(names.map((name) => run(name, job)));
    };

  it('may be a retry that gives up', () =>
    expect(search(locking(['ada', 'eve'], 40), systematic)).rejects.toThrow('gave up'));

  it('is polling if it has no end, also in two tasks at once', async () => {
    const { isComplete } = await search(locking(['ada', 'eve', 'bob'], Infinity), {
      preemptionsMax: 1,
    });
    expect(isComplete).toBe(true);
  });

  it('is a gap if it is too long to tell, or if its steps differ', async () => {
    const long: Test = (world) =>
      twice(world, (name) => repeat(name === 'ada' ? 600 : 1, () => world.call('count', () => 0)));
    expect((await search(long, { preemptionsMax: 0 })).text).toMatch(
      /not complete, because a long loop of ada was treated as polling\.$/,
    );
    const counting = locking(['ada', 'eve'], Infinity, (tries) => `lock ${tries}`);
    expect((await search(counting, { ...systematic, schedulesMax: 12 })).text).toMatch(
      /^A loop of \w+ with hundreds of steps/,
    );
  });
});

describe('Free runs', () => {
  it('have the order of a bare Promise.all, however many preemptions it needs', async () => {
    const test: Test = async (world) => {
      let order = '';
      await twice(world, (name) => repeat(4, () => world.call('log', () => (order += name[0]))));
      expect(order).not.toBe('aeaeaeae');
    };
    expect((await search(test, { freeRuns: 0 })).isComplete).toBe(true);
    await expect(search(test)).rejects.toThrow(/● log → aeaeaeae[^]*No `schedule` repeats it/);
  });

  it('keep the clock of the tasks, and are counted', async () => {
    const url = await serve((_, response) => response.end());
    const { text } = await search(
      (world) =>
        twice(world, async () => {
          const begunAt = Date.now();
          await post(url).then(() => sleep(3_600_000));
          expect(Math.round((Date.now() - begunAt) / 60_000)).toBe(60);
        }),
      { preemptionsMax: 0 },
    );
    expect(text).toMatch(/^Tried \d+ schedules and 5 free runs in [\d.]+ s: complete/);
  });
});

describe('A server in another process', () => {
  /** Its handler for /slow tells whether another request has arrived before its end. */
  async function startServer(): Promise<string> {
    const code = `let count = 0;
      const server = require('node:http').createServer((request, response) => {
        const own = (count += 1);
        setTimeout(() => response.end(String(count > own)), request.url === '/slow' ? 200 : 0);
      }).listen(0, '127.0.0.1', () => console.log(String(server.address().port)));`;
    const child = spawn(process.execPath, ['-e', code]);
    onTestFinished(() => void child.kill());
    return `http://127.0.0.1:${Number(await once(child.stdout, 'data'))}`;
  }

  it('gets overlapping requests in free runs, even after a short sleep', async () => {
    const url = await startServer();
    const test: Test = async ({ run }) => {
      const [hasOverlapped] = await Promise.all([
        run('ada', () => post(`${url}/slow`)),
        run('eve', () => sleep(20).then(() => post(url))),
      ]);
      expect(hasOverlapped, 'overlap').toBe('false');
    };
    await expect(search(test, { preemptionsMax: 0, freeRuns: 50 })).rejects.toThrow(
      /^overlap[^]*This happened in a free run/,
    );
  });

  it('is named if requests could overlap there', async () => {
    const url = await startServer();
    expect((await search((world) => twice(world, () => post(url)))).text).toMatch(
      /not complete, because the HTTP server on port \d+ is in another process\.$/,
    );
    const get = async () => (await fetch(url)).text();
    expect((await search((world) => twice(world, get))).text).toMatch(
      /: complete, .* with each request to the HTTP server on port \d+ as one step\.$/,
    );
    expect((await search(({ run }) => run('ada', () => post(url)))).isComplete).toBe(true);
  });
});

describe('A mock of HTTP', () => {
  it('is a step if it replaces fetch', async () => {
    onTestFinished(() => void vi.unstubAllGlobals());
    const test: Test = async (world) => {
      const mock = vi.fn(async () => new Response('token'));
      vi.stubGlobal('fetch', mock);
      let token: string | undefined;
      await twice(world, async () => (token ??= await post('https://login.test/token')));
      expect(fetch).toBe(mock);
      expect(mock.mock.calls, 'refreshes').toHaveLength(1);
    };
    await expect(search(test)).rejects.toThrow(/^refreshes[^]*● POST \/token[^]*To repeat it/);
  });

  it('keeps its own hook of sockets, during the search and after it', async () => {
    const url = await serve((_, response) => response.end());
    const connect = vi.spyOn(Socket.prototype, 'connect');
    onTestFinished(() => connect.mockRestore());
    await search(({ run }) => run('ada', () => post(url)));
    expect(connect).toHaveBeenCalled();
    expect(Reflect.get(Socket.prototype, 'connect')).toBe(connect);
  });

  it('is named if it replaces a connection', async () => {
    const createConnection = () => {
      const socket = new Socket();
      let isAnswered = false;
      const write = () => (isAnswered ||= socket.push('HTTP/1.1 204 No Content\r\n\r\n'));
      return Object.assign(socket, { write, _read: () => undefined });
    };
    const ask = () =>
      once(request('http://login.test/token', { createConnection }).end(), 'response');
    const { text } = await search(({ run, call }) =>
      run('ada', () => ask().then(() => call('save', () => 0))),
    );
    expect(text).toMatch(/not complete, because a mock answers "GET \/token"\.$/);
  });
});

describe('Code that no task started', () => {
  const named = /not complete, because .*code that no task started sends "POST \/poll"/;

  /** A test whose task makes a request, and that then waits for the next one of a poller. */
  async function polled() {
    let wake = () => {};
    const url = await serve((_, response) => response.end());
    const poll = () =>
      post(`${url}/poll`).then(
        () => wake(),
        () => undefined,
      );
    const test: Test = async ({ run }) => {
      await run('ada', () => post(url));
      await new Promise<void>((resolve) => (wake = resolve));
    };
    return { poll, test };
  }

  it('is named if it began before the search', async () => {
    const { poll, test } = await polled();
    const end = new AbortController();
    const polling = (async () => {
      while (!end.signal.aborted) await sleep(20).then(poll);
    })();
    const { text } = await search(test).finally(() => end.abort());
    await polling;
    expect(text).toMatch(named);
  });

  it.each<[string, (poll: () => Promise<void>) => () => void]>([
    [
      'an interval',
      (poll) =>
        clearInterval.bind(
          null,
          setInterval(() => void poll(), 20),
        ),
    ],
    [
      'a loop that sleeps',
      (poll) => {
        let isOver = false;
        const next = (): unknown => sleep(20).then(() => isOver || poll().then(next));
        next();
        return () => (isOver = true);
      },
    ],
  ])('is named if the test starts it: %s', async (_, start) => {
    const { poll, test } = await polled();
    const { text } = await search((world) => test(world).finally(start(poll)));
    expect(text).toMatch(named);
  });

  it('is scheduled if it only works for the tasks', async () => {
    const url = await serve((_, response) => response.end());
    const jobs: (() => void)[] = [];
    let wake = () => {};
    void (async () => {
      for (;;) {
        if (jobs.length === 0) await new Promise<void>((resolve) => (wake = resolve));
        await post(url).then(jobs.shift());
      }
    })();
    const enqueue = () => new Promise<void>((resolve) => (jobs.push(resolve), wake()));
    expect((await search((world) => twice(world, enqueue))).text).toMatch(/: complete/);
  });
});

describe('The end of the time', () => {
  const over = /^Time ran out[^]*Fix: if it is only slow, pass \{ timeMaxMs: 60_000 \}\.$/;

  it('interrupts a test that waits forever', () =>
    expect(search(() => new Promise(() => undefined), { timeMaxMs: 1 })).rejects.toThrow(over));

  it('interrupts a request that gets no answer', async () => {
    const server = createTcpServer((socket) => socket.resume().on('error', () => undefined));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const test: Test = (world) => twice(world, () => post(url));
    await expect(search(test, { timeMaxMs: 1 })).rejects.toThrow(over);
  });
});
