import { AsyncLocalStorage } from 'node:async_hooks';
import crypto, { subtle } from 'node:crypto';
import fs from 'node:fs';
import { open, readFile } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import timers from 'node:timers/promises';
import { promisify } from 'node:util';
import zlib from 'node:zlib';
import { checkSync, defineProtocol, program, role, type ProgramHost } from 'faultline';
import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import type * as counter from './counter.ts';
import { findViolation, reportOn, twoNodes } from './outcomes.ts';

const passed = 'no violation found';
const timed = { timeouts: 'timed', delayMax: 0 } as const;
const ownFile = new URL(import.meta.url);
const emptyModule = Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0);
const { WebAssembly } = globalThis as unknown as {
  WebAssembly: Record<'compile' | 'instantiate', (bytes: Uint8Array) => Promise<unknown>>;
};
const pathIn = (message: string) => /path: '(.*?)'/.exec(message)![1]!;

type Wait = (host: ProgramHost) => Promise<unknown>;

/**
 * A node sells its last seat after a wait. Unless it reserves the seat first, two orders can both
 * get it.
 */
const selling = (wait: Wait, reserves = false) =>
  twoNodes((host) => {
    let isTaken = false;
    let soldCount = 0;
    const order = async () => {
      if (isTaken) return;
      isTaken = reserves;
      await wait(host);
      isTaken = true;
      soldCount += 1;
    };
    return { stimuli: { order }, state: () => ({ isBad: soldCount > 1 }) };
  });

describe('Other steps happen while a program waits', () => {
  const savedPbkdf2 = promisify(crypto.pbkdf2);

  it.each<[string, Wait]>([
    ['fs.readFile', () => readFile(ownFile)],
    ['fs.stat', () => promisify(fs.stat)(ownFile)],
    ['fs.access', () => fs.promises.access(new URL('missing', ownFile)).catch(() => undefined)],
    ['file.close', () => open(ownFile).then((file) => file.close())],
    ['fs.read', () => text(fs.createReadStream(ownFile))],
    ['subtle.digest', () => subtle.digest('SHA-1', emptyModule)],
    ['crypto.pbkdf2', () => savedPbkdf2('word', 'salt', 1, 8, 'sha1')],
    ['crypto.randomBytes', () => promisify(crypto.randomBytes)(4)],
    ['zlib.gzip', () => promisify(zlib.gzip)('text')],
    ['WebAssembly.compile', () => WebAssembly.compile(emptyModule)],
    ['setImmediate', () => timers.setImmediate()],
    ['import()', ({ load }) => load<typeof counter>('./counter.js').importLater()],
  ])('for %s', async (label, wait) => {
    const { message, trace } = await findViolation(selling(wait));
    const labels = trace.steps.map((step) => step.label);
    expect(labels.filter((one) => one.includes('order'))).toHaveLength(2);
    expect(labels.join()).toContain(label);
    const again = await findViolation(selling(wait), { path: pathIn(message) });
    expect(again.trace.steps.map((step) => step.label)).toEqual(labels);
    const faults = { crash: { max: 1, restart: true } };
    const report = await reportOn(selling(wait, true), { faults });
    expect(report).toContain(passed);
    expect(report).not.toContain('`call`');
  });

  it('and results arrive in any order', async () => {
    const protocol = twoNodes(() => {
      const ended: number[] = [];
      for (const at of [0, 1]) fs.stat(ownFile, () => ended.push(at));
      return { state: () => ({ isBad: ended[0] === 1 }) };
    });
    expect((await findViolation(protocol)).trace.steps.map(({ label }) => label)).toEqual([
      expect.stringContaining('fs.stat #2'),
    ]);
  });

  it("but a failure that doesn't need them shows none", async () => {
    const protocol = twoNodes(({ call }) => {
      let isBad = false;
      const work = () => readFile(ownFile).then(() => (isBad = Math.random() < 0.002));
      void call('idle');
      return { stimuli: { work }, state: () => ({ isBad }) };
    });
    for (const seed of [1, 2, 3, 4]) {
      const { trace } = await findViolation(protocol, { seed });
      expect(trace.steps.map(({ label }) => label).join()).not.toContain('readFile');
    }
  });

  it('and a path without the mark of interleaving finishes all work within its steps', async () => {
    const protocol = twoNodes(() => {
      let isBad = false;
      const work = () => timers.setImmediate().then(() => fs.stat(ownFile, () => (isBad = true)));
      return { stimuli: { work }, state: () => ({ isBad }) };
    });
    expect((await findViolation(protocol, { path: '7:d0+1' })).trace.steps).toHaveLength(1);
  });

  it.runIf(fs.existsSync('/dev/fd'))('and files that a run leaves open are closed', async () => {
    const countOpen = () => fs.readdirSync('/dev/fd').length;
    const read = () =>
      Promise.all([text(fs.createReadStream(ownFile)), open(ownFile).then((file) => file.close())]);
    const before = countOpen();
    await reportOn(selling(read, true), { runs: 200, stepsMax: 3 });
    await expect.poll(countOpen).toBeLessThan(before + 10);
  });
});

describe('Correct code with real work passes', () => {
  it.each([1, 2, 3, 4])(
    'if its processes share a cache that a late run fills, with the seed %i',
    async (seed) => {
      const texts = new Map<number, Promise<unknown>>();
      const protocol = twoNodes(() => {
        let openCount = 0;
        const order = async (n: number) => {
          if (Math.random() > 0.05) return;
          openCount += 1;
          if (!texts.has(n % 3)) texts.set(n % 3, readFile(ownFile));
          await texts.get(n % 3);
          openCount -= 1;
        };
        return { stimuli: { order }, state: () => ({ isBad: false, openCount }) };
      });
      expect(await reportOn(protocol, { seed, runs: 60 })).toContain(passed);
    },
  );

  it.each<[string, Wait]>([
    ['a file', () => readFile(ownFile)],
    [
      'a second hash',
      () => subtle.digest('SHA-1', emptyModule).then((hash) => subtle.digest('SHA-1', hash)),
    ],
  ])('if an immediate comes before %s from the same handler', async (_, wait) => {
    const protocol = twoNodes((host) => {
      let isBad = false;
      const order = async () => {
        let hasRun = false;
        setImmediate(() => (hasRun = true));
        await wait(host);
        isBad ||= !hasRun;
      };
      return { stimuli: { order }, state: () => ({ isBad }) };
    });
    expect(await reportOn(protocol)).toContain(passed);
  });
});

describe('Work that stays atomic', () => {
  const compress = () => text(zlib.createGzip().end('text'));
  const listFolder = async () => {
    for await (const entry of fs.opendirSync(new URL('.', ownFile))) void entry;
  };
  const importBuiltin = () => import('node:os');

  it.each<[string, () => Promise<unknown>]>([
    ['a zlib stream', compress],
    ['a file operation', listFolder],
    ['import\\(\\)', importBuiltin],
    ['import\\(\\)', () => import('./imported-late.ts')],
  ])('is named with its line, and the advice works: %s', async (name, wait) => {
    expect(await reportOn(selling(wait))).toMatch(
      new RegExp(
        `${passed}.* waited for ${name} \\(\\S*event-loop.slow.test.ts:\\d+\\).* \`call\``,
      ),
    );
    const inCall: Wait = ({ call }) => call('label', wait);
    expect((await findViolation(selling(inCall))).property).toBe('safe');
    expect(await reportOn(selling(inCall, true))).not.toContain('`call`');
  });

  it("isn't named if it is synchronous, or part of an asynchronous start", async () => {
    const protocol = twoNodes(async () => {
      await Promise.all([compress(), importBuiltin()]);
      const work = () => [zlib.gzipSync('text'), crypto.pbkdf2Sync('word', 'salt', 1, 8, 'sha1')];
      return { stimuli: { work } };
    });
    const report = await reportOn(protocol);
    expect(report).toContain(passed);
    expect(report).not.toContain('`call`');
  });
});

describe('A program gets ready with WebAssembly', () => {
  let shared: Promise<unknown> | undefined;

  it.each<[string, () => Promise<unknown>]>([
    ['of its own', () => WebAssembly.instantiate(emptyModule)],
    ['that all processes share', () => (shared ??= WebAssembly.compile(emptyModule))],
  ])('%s', async (_name, prepare) => {
    const protocol = twoNodes(
      async () => {
        await prepare();
        return { stimuli: { idle() {} }, state: () => ({ isDone: true }) };
      },
      { isLive: true },
    );
    expect(await reportOn(protocol, { faults: { crash: { max: 2, restart: true } } })).toContain(
      passed,
    );
  });
});

describe('Clocks differ without timed', () => {
  const clockNote = 'needs clocks that differ';

  it('from the start, and a failure says by how much', async () => {
    const protocol = twoNodes(({ send, peers }) => {
      let isBad = false;
      send(peers[0]!, Date.now());
      setInterval(() => undefined, 10);
      const receive = (sentAt: number) => (isBad = sentAt - new Date().getTime() > 60_000);
      return { receive, state: () => ({ isBad }) };
    });
    const { message, trace } = await findViolation(protocol);
    const note = /clocks that differ: the clock of node\d is 100\s000 ms ahead from the start\./;
    expect(trace.steps).toHaveLength(1);
    expect(trace.recording!.notes.join()).toMatch(note);
    expect(await reportOn(protocol, { path: pathIn(message) })).toMatch(note);
    expect(await reportOn(protocol, { time: { timeouts: 'timed' } })).toContain(passed);
  });

  it('in their speed', async () => {
    // Each node waits a second for its own stopwatch. The one that began first should be done
    // first.
    const protocol = twoNodes(({ send, peers }) => {
      let isBad = false;
      const isOver = () => performance.now() >= 1000;
      const tell = () => isOver() && send(peers[0]!, 'over');
      return { stimuli: { tell }, receive: () => (isBad = !isOver()), state: () => ({ isBad }) };
    });
    expect(await reportOn(protocol, { runs: 500 })).toMatch(
      /clocks that differ: in step \d, the clock of node\d falls [\d ]+ ms behind\./,
    );
    expect(await reportOn(protocol, { time: timed })).toContain(passed);
  });

  it("but a failure that doesn't need that has clocks that agree", async () => {
    const protocol = twoNodes(({ send, peers }) => {
      let isBad = false;
      const tell = () => send(peers[0]!, Date.now());
      const receive = (sentAt: number) => (isBad = Date.now() - sentAt > 5000);
      return { stimuli: { tell }, receive, state: () => ({ isBad }) };
    });
    for (const seed of [1, 2, 3, 4, 5, 6]) {
      expect((await findViolation(protocol, { seed })).message).not.toContain(clockNote);
    }
  });
});

describe('As in Node', () => {
  const passes = async (start: Parameters<typeof twoNodes>[0]) =>
    expect(await reportOn(twoNodes(start))).toContain(passed);

  it('ticks run before promises in each kind of handler', () =>
    passes(({ send, peers, request }) => {
      const check = () => {
        let hasTicked = false;
        void Promise.resolve().then(() => expect(hasTicked).toBe(true));
        process.nextTick(() => process.nextTick(() => (hasTicked = true)));
      };
      check();
      setInterval(check, 5);
      const work = () => [check(), send(peers[0]!, 'note'), request(peers[0]!, 'question')];
      return { stimuli: { work }, receive: check };
    }));

  it('callbacks keep their AsyncLocalStorage, which ends with the run', async () => {
    const storages: AsyncLocalStorage<number>[] = [];
    await passes(({ call }) => {
      const storage = new AsyncLocalStorage<number>();
      storages.push(storage);
      const work = (n: number) =>
        storage.run(n, () => {
          const check = () => expect(storage.getStore()).toBe(n);
          setTimeout(check, 10).refresh();
          AbortSignal.timeout(10).onabort = check;
          crypto.randomInt(5, check);
          void call('check', check);
        });
      return { stimuli: { work } };
    });
    expect(storages.filter((storage) => Reflect.get(storage, 'enabled'))).toEqual([]);
  });

  const names = new Map<unknown, string>([[Date, 'date']]);
  const isDate = (value: object) => names.has(value.constructor) && value.constructor === Date;

  it('the constructor of a date is Date, in programs, charts and tests', async () => {
    class Day extends Date {}
    const old = new Date(0);
    await passes(({ id, send }) => {
      expect([isDate(old), isDate(new Date()), new Day().constructor]).toEqual([true, true, Day]);
      expect(new Day().getTime()).toBe(Date.now());
      send(id, new Date());
      return { receive: (date: Date) => expect(isDate(date)).toBe(true) };
    });
    const chart = setup({}).createMachine({ context: () => ({ isDate: isDate(new Date(5)) }) });
    const protocol = defineProtocol({
      id: 'dates',
      roles: () => ({ node: role(chart) }),
      properties: ({ invariant }) => ({
        safe: invariant('it is a date', (view) => view.process('node').context.isDate === true),
      }),
    });
    expect(checkSync(protocol).verdict).toBe('holds');
    expect(isDate(new Date())).toBe(true);
  });

  it.each([undefined, timed])(
    'an immediate and a timeout race only at the start, with the time %o',
    async (time) => {
      const racing = (when: 'start' | 'stimulus' | 'timer') => {
        const node = program(() => {
          const race = () => {
            const immediate = setImmediate(() => clearTimeout(timeout));
            const timeout = setTimeout(() => expect.fail(`before ${typeof immediate}`), 0);
          };
          if (when === 'start') race();
          if (when === 'timer') setInterval(race, 50);
          return { stimuli: { work: () => when === 'stimulus' && race() } };
        });
        return reportOn(
          defineProtocol({ id: 'race', roles: () => ({ node }), ...(time && { time }) }),
        );
      };
      expect(await racing('start')).toContain('before object');
      expect(await racing('stimulus')).toContain(passed);
      expect(await racing('timer')).toContain(passed);
    },
  );
});
