import { createHook, type AsyncHook } from 'node:async_hooks';
import { readFile } from 'node:fs/promises';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { defineProtocol, reply, role, send } from 'faultline';
import {
  adapt,
  expectConforms,
  expectRunsConform,
  type AdaptOptions,
  type Implementation,
  type ImplementedProcess,
} from 'faultline/testing';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createMachine, emit } from 'xstate';

beforeEach(() => {
  const info = vi.spyOn(console, 'info').mockImplementation(() => undefined);
  return () => info.mockRestore();
});

const asking = { entry: send('shop', { type: 'ask' }), on: { price: 'served' } };
const client = createMachine({
  initial: 'idle',
  states: {
    idle: { on: { buy: 'first' } },
    first: { ...asking, after: { 5000: 'second' } },
    second: asking,
    served: { entry: send('shop', { type: 'pay' }) },
  },
});
const shop = createMachine({ on: { ask: { actions: reply({ type: 'price' }) } } });
const buying = defineProtocol({
  id: 'buying',
  roles: () => ({ client: role(client, { stimuli: ['buy'] }), shop: role(shop) }),
  network: { loss: { max: 1 } },
});

async function testBoth(
  role: string,
  implementation: (process: ImplementedProcess) => Implementation,
) {
  await expectConforms(buying, { role, implementation });
  await expectRunsConform(buying, { role, implementation, seed: 1, runs: 3, stepsMax: 40 });
}

type Wait = (answer: Promise<unknown>) => Promise<unknown>;

/** The client, which waits for its first answer in a given way. */
function buyer(
  { answerFrom }: ImplementedProcess,
  sendTo: (message: { type: string; to: string }) => void,
  wait: Wait,
) {
  let hasBegun = false;
  const ask = async () => {
    sendTo({ type: 'ask', to: 'shop' });
    return (await answerFrom('shop')).type;
  };
  return {
    receive: async () => {
      if (hasBegun) return;
      hasBegun = true;
      if ((await wait(ask())) !== 'price') await ask();
      sendTo({ type: 'pay', to: 'shop' });
    },
  };
}

describe('A class with real timers', () => {
  const testBuyer = (wait: Wait, options?: AdaptOptions) =>
    testBoth('client', (process) => adapt((_, host) => buyer(process, host.send, wait), options));

  it.each<[string, Wait]>([
    [
      'a timer, without Promise.race',
      (answer) =>
        new Promise((resolve) => {
          const timer = setTimeout(resolve, 5000);
          void answer.then(resolve).finally(() => clearTimeout(timer));
        }),
    ],
    [
      'a timer, in nested races',
      (answer) => Promise.race([Promise.race([answer]), Promise.race([sleep(5000)])]),
    ],
    ['a timer that it never clears', (answer) => Promise.race([answer, sleep(5000)])],
    [
      'a short pause before it',
      (answer) => sleep(5).then(() => Promise.any([answer, sleep(5000)])),
    ],
    [
      'a timer that it aborts',
      (answer) => {
        const control = new AbortController();
        return Promise.race([answer, sleep(5000, 0, control)]).finally(() => control.abort());
      },
    ],
    [
      'a signal',
      (answer) =>
        Promise.race([
          answer,
          new Promise((resolve) => AbortSignal.timeout(5000).addEventListener('abort', resolve)),
        ]),
    ],
  ])('can race an answer against %s', async (_, wait) => {
    await expect(testBuyer(wait)).resolves.toBeUndefined();
  });

  it.each([50, 4000])(
    'fails with a timer of %d ms, unless its durations are declared',
    async (ms) => {
      const wait: Wait = (answer) => Promise.race([answer, sleep(ms + Math.random())]);
      await expect(testBuyer(wait)).rejects.toThrow(`doesn't start the timer "5000"`);
      await testBuyer(wait, { delays: { 5000: [ms, ms + 1] } });
      await testBuyer(wait, { delays: { 5000: (delay) => [ms, delay] } });
    },
  );

  it.each(['refreshes', 'replaces', 'keeps'])('fails if it %s a timer', async (bug) => {
    const implementation = () =>
      adapt((_, host) => {
        let state = 'idle';
        let timer: NodeJS.Timeout | undefined;
        const enter = (next: string, type: string) => {
          state = next;
          host.send({ type, to: 'shop' });
        };
        const wait = () =>
          (timer = setTimeout(() => state === 'first' && enter('second', 'ask'), 5000));
        const receive = ({ type }: { type: string }) => {
          if (state === 'idle') return [enter('first', 'ask'), wait()];
          if (type === 'price' && state !== 'served')
            return [enter('served', 'pay'), bug === 'keeps' || clearTimeout(timer)];
          if (state !== 'first' || bug === 'keeps') return undefined;
          return bug === 'refreshes' ? timer!.refresh() : [clearTimeout(timer), wait()];
        };
        return { receive };
      });
    await expect(testBoth('client', implementation)).rejects.toThrow(
      bug === 'keeps' ? `doesn't cancel the timer "5000"` : 'starts a timer too many: "5000"',
    );
  });

  it('fails if the loser of a race silently changes its state', async () => {
    const implementation = (process: ImplementedProcess) =>
      adapt((_, host) => {
        const create = (): ReturnType<typeof buyer> =>
          buyer(process, host.send, (answer) => {
            let isAnswered = false;
            const forget = () => void (subject = isAnswered ? create() : subject);
            return Promise.race([
              answer.finally(() => (isAnswered = true)),
              sleep(5000).then(forget),
            ]);
          });
        let subject = create();
        return { receive: () => subject.receive() };
      });
    await expect(testBoth('client', implementation)).rejects.toThrow("type: 'ask'");
  });

  it('fails if its fields are a method, which would compare nothing', async () => {
    const implementation = () => adapt(() => ({ receive: () => undefined, fields: () => ({}) }));
    await expect(testBoth('shop', implementation)).rejects.toThrow('get fields()');
  });

  it('fails with the error of a promise that nothing awaits', async () => {
    const receive = () => void sleep(1).then(() => Promise.reject(new Error('The disk is full.')));
    await expect(testBoth('shop', () => adapt(() => ({ receive })))).rejects.toThrow(
      'The disk is full.',
    );
  });

  it('leaves the globals as they were, even after a failure', async () => {
    const listGlobals = () => [setTimeout, Date, Reflect.get(Promise, 'race'), console.log];
    const before = listGlobals();
    // Other files may have left hooks of their own in this process.
    const hooks = Object.getPrototypeOf(createHook({})) as AsyncHook;
    const enable = vi.spyOn(hooks, 'enable');
    const disable = vi.spyOn(hooks, 'disable');
    onTestFinished(() => [enable, disable].forEach((spy) => spy.mockRestore()));
    await expect(testBuyer(() => sleep(1))).rejects.toThrow('a timer of 1 ms');
    expect(listGlobals()).toEqual(before);
    await setImmediate();
    expect(enable).toHaveBeenCalled();
    expect(enable.mock.contexts.filter((hook) => !disable.mock.contexts.includes(hook))).toEqual(
      [],
    );
  });
});

describe('A timer that can end the next lease', () => {
  const holder = createMachine({
    initial: 'free',
    states: {
      free: { on: { prepare: 'ready' } },
      ready: { on: { take: 'held' } },
      held: {
        on: { release: 'free' },
        after: { 50: { target: 'free', actions: emit({ type: 'expired' }) } },
      },
    },
  });
  const leasing = defineProtocol({
    id: 'leasing',
    roles: () => ({ holder: role(holder, { stimuli: ['prepare', 'take', 'release'] }) }),
  });
  type Hold = (released: Promise<void>, expire: () => void) => unknown;
  const safely: Hold = async (released, expire) =>
    (await Promise.race([released, sleep(50, true)])) && expire();

  const testHolder = (hold: Hold, prepare?: (expire: () => void) => unknown) =>
    expectConforms(leasing, {
      implementation: () =>
        adapt(() => {
          let state = 'free';
          let release: () => void;
          const expire = () => void (state = state === 'held' ? 'free' : state);
          const moves: Readonly<Record<string, () => unknown>> = {
            'free prepare': () => [(state = 'ready'), prepare?.(expire)],
            'ready take': () => [
              (state = 'held'),
              hold(new Promise((resolve) => (release = resolve)), expire),
            ],
            'held release': () => [(state = 'free'), release()],
          };
          return {
            receive: ({ type }: { type: string }) => moves[`${state} ${type}`]?.(),
            look: (step) => expect(state).toBe(step.state!.value),
          };
        }),
    });

  it.each<[string, Hold]>([
    ['has lost a race', (released, expire) => Promise.race([released, sleep(50).then(expire)])],
    ['is a signal', (_, expire) => AbortSignal.timeout(50).addEventListener('abort', expire)],
  ])('is found although it %s', async (_, hold) => {
    await testHolder(safely);
    await expect(testHolder(hold)).rejects.toThrow('If that timer fires after this step');
  });

  it('is found although it is as short as a pause', async () => {
    await expect(testHolder(safely, (expire) => setTimeout(expire, 50))).rejects.toThrow(
      'timer of 50 ms',
    );
  });
});

describe("A user's own adapter", () => {
  function adapter(
    create: (
      send: (message: object) => void,
      pause: () => Promise<void>,
    ) => Pick<Implementation, 'receive'>,
  ): Implementation {
    const sent: object[] = [];
    let subject: Pick<Implementation, 'receive'>;
    let fire: () => void;
    const pause = () => new Promise<void>((resolve) => (fire = resolve));
    return {
      start: () => void (subject = create((message) => sent.push(message), pause)),
      receive: (event) => subject.receive(event),
      fire: () => fire(),
      crash: () => undefined,
      look: ({ emitted }) => expect(sent.splice(0)).toEqual(emitted),
    };
  }

  it.each([
    ['immediates', () => setImmediate().then(() => setImmediate())],
    ['a timer without a delay', () => sleep(0)],
    ['a file', () => readFile(import.meta.filename)],
  ])(
    'can reply from a promise that nothing awaits, after %s',
    async (_, work: () => Promise<unknown>) => {
      const implementation = () =>
        adapter((sendTo) => ({
          receive: ({ type }) =>
            void work().then(() => type === 'ask' && sendTo({ type: 'price', to: 'client' })),
        }));
      await expect(testBoth('shop', implementation)).resolves.toBeUndefined();
    },
  );

  it('can await its own timer', async () => {
    const timer = createMachine({ after: { 5000: { actions: send('shop', { type: 'pay' }) } } });
    const waiting = defineProtocol({
      id: 'waiting',
      roles: () => ({ timer: role(timer), shop: role(shop) }),
    });
    const implementation = () => {
      let paid: Promise<void>;
      const plain = adapter((sendTo, pause) => {
        paid = pause().then(() => sendTo({ type: 'pay', to: 'shop' }));
        return { receive: () => undefined };
      });
      return { ...plain, start: () => Promise.resolve(plain.start({})).then(() => paid) };
    };
    await expect(expectConforms(waiting, { role: 'timer', implementation })).resolves.toHaveLength(
      1,
    );
  });

  it('can let an answer lose a race', async () => {
    const implementation = (process: ImplementedProcess) =>
      adapter((sendTo, pause) =>
        buyer(process, sendTo, (answer) => Promise.race([answer, pause()])),
      );
    await expect(testBoth('client', implementation)).resolves.toBeUndefined();
  });

  it('fails if a call never returns', { timeout: 0 }, async () => {
    const implementation = () => adapter(() => ({ receive: () => new Promise(() => undefined) }));
    await expect(testBoth('shop', implementation)).rejects.toThrow(
      '10 seconds.\n"deliver ask client → shop" has not returned',
    );
  });
});
