import { checkSync, defineProtocol, program, walk, weak } from 'faultline';
import { consensusMonitors } from 'faultline/specs/consensus';
import { etcd } from 'faultline/specs/etcd';
import { twoPhaseCommit } from 'faultline/specs/two-phase-commit';
import { describe, expect, it } from 'vitest';
import { findViolation, reportOn, twoNodes, type StartNode } from './outcomes.ts';

const passed = 'no violation found';
const crash = { max: 2, restart: true };
const timed = (delayMax: number) => ({ timeouts: 'timed', delayMax }) as const;

describe('A write', () => {
  /** A node is bad if it hears its own confirmation of a write that it doesn't have. */
  const writer = (
    write: (host: Parameters<StartNode>[0], save: () => void, confirm: () => void) => unknown,
  ) =>
    twoNodes((host) => {
      const { id, storage, send } = host;
      let isBad = false;
      let isWriting = false;
      const work = () => {
        isWriting = true;
        write(
          host,
          () => storage.set('saved', true),
          () => send(id, 'saved'),
        );
      };
      const receive = () => (isBad = !isWriting && storage.get('saved') !== true);
      return { stimuli: { work }, receive, state: () => ({ isBad }) };
    });

  it.each([
    [
      'is cancelled by a crash',
      writer(({ call }, save, confirm) => [call('save', save), confirm()]),
      {},
    ],
    [
      'is cut off after a message',
      writer((_, save, confirm) => [confirm(), save()]),
      { cutsBroadcast: true },
    ],
    ['is lost with the disk', writer((_, save, confirm) => [save(), confirm()]), { amnesia: 1 }],
  ])('%s', async (_name, protocol, more) => {
    expect(
      (await findViolation(protocol, { faults: { crash: { ...crash, ...more } } })).property,
    ).toBe('safe');
  });

  it('survives if it is awaited', async () => {
    const protocol = writer(({ call }, save, confirm) => call('save', save).then(confirm));
    expect(
      await reportOn(protocol, { runs: 500, faults: { crash: { ...crash, cutsBroadcast: true } } }),
    ).toContain(passed);
  });
});

describe('An assumption', () => {
  const impatient = twoNodes(({ request, peers }) => ({
    stimuli: { ask: () => request(peers[0]!, 'ping', 100) },
  }));

  it('about delays is named, and its option works', async () => {
    expect(await reportOn(impatient)).toMatch(
      /needs a timer to overtake a message.* timeouts: 'timed', delayMax: 0/,
    );
    expect(await reportOn(impatient, { time: timed(49), runs: 300 })).toContain(passed);
    expect(await reportOn(impatient, { time: timed(50), runs: 300 })).toContain('TimeoutError');
  });

  it('about losses is named, and its option works', async () => {
    const protocol = twoNodes(
      ({ send, peers }) => {
        let isDone = false;
        const greet = () => send(peers[0]!, 'hello');
        greet();
        return { connected: greet, receive: () => (isDone = true), state: () => ({ isDone }) };
      },
      { isLive: true },
    );
    const loss = { max: 2 };
    expect(await reportOn(protocol, { network: { loss } })).toMatch(
      /loss without a reconnect.* order: 'connections'/,
    );
    expect(await reportOn(protocol, { network: { loss, order: 'connections' } })).toContain(passed);
  });

  it("isn't named if the failure doesn't need it", async () => {
    const protocol = twoNodes(({ send, peers }) => {
      let isBad = false;
      send(peers[0]!, 'early');
      setTimeout(() => send(peers[0]!, 'late'), 100);
      return { receive: (text) => (isBad = text === 'late'), state: () => ({ isBad }) };
    });
    expect((await findViolation(protocol)).trace.recording!.notes).toEqual([]);
  });
});

it('A connection delivers a prefix of its messages, between alternating notices', async () => {
  const protocol = twoNodes(
    ({ send }) => {
      const open = new Map<string, { sent: number; received: number }>();
      return {
        connected: (peer) => {
          expect(open.has(peer)).toBe(false);
          open.set(peer, { sent: 0, received: 0 });
        },
        disconnected: (peer) => expect(open.delete(peer)).toBe(true),
        stimuli: { write: () => open.forEach((counts, peer) => send(peer, ++counts.sent)) },
        receive: (count, from) => expect(count).toBe(++open.get(from)!.received),
      };
    },
    { count: 3, stimuliMax: 50 },
  );
  const faults = {
    crash,
    pause: { max: 1 },
    partition: { max: 2, shapes: ['oneWay', 'isolated'] },
  } as const;
  const network = { order: 'connections', loss: { max: 3 } } as const;
  expect(await reportOn(protocol, { runs: 200, network, faults })).toContain(passed);
});

it('Time passes for code that only polls the clock, and clocks drift within their bound', async () => {
  const comparing = (skewMs: number) =>
    twoNodes(({ send, peers }) => ({
      stimuli: { tell: () => send(peers[0]!, Date.now()) },
      receive: (time: number) => expect(Math.abs(time - Date.now())).toBeLessThan(skewMs),
    }));
  const options = { runs: 300, time: timed(0), faults: { drift: { ticks: 10 } } };
  expect(await reportOn(comparing(5000))).toMatch(/\d (ms|s|min|h) pass/);
  expect(await reportOn(comparing(20), options)).toContain('expected 20 to be less than 20');
  expect(await reportOn(comparing(21), options)).toContain(passed);
});

describe('The calm end', () => {
  const slow: StartNode = () => {
    let count = 0;
    setInterval(() => (count += 1), 1000);
    return { state: () => ({ isDone: count >= 20 }) };
  };

  it('lasts calmMs', async () => {
    const reportWith = (calmMs?: number) =>
      reportOn(twoNodes(slow, { isLive: true, calmMs }), { stepsMax: 5, faults: { crash } });
    expect(await reportWith()).toContain(passed);
    expect(await reportWith(20_000)).toContain(passed);
    expect(await reportWith(10_000)).toMatch(/violates live .* lasts 10 000 ms .* calmMs/);
  });

  it('ends a livelock', async () => {
    const protocol = twoNodes(
      ({ send, peers }) => {
        const receive = () => send(peers[0]!, 'again');
        receive();
        return { receive };
      },
      { isLive: true },
    );
    expect(await reportOn(protocol)).toContain('violates live');
  });

  it.each([undefined, 5000])('sees a goal that never lasts, with the calmMs %s', async (calmMs) => {
    const flapping: StartNode = () => {
      let count = 0;
      setInterval(() => (count += 1), 100);
      return { state: () => ({ isDone: count % 10 > 0 }) };
    };
    expect(await reportOn(twoNodes(flapping, { isLive: true, calmMs }))).toContain('violates live');
  });

  it.each([
    ['([] <> p) && ([] <> !p)', passed],
    ['[] (p -> <> !p)', passed],
    ['<> [] p', 'violates'],
    ['(<> [] p) || (<> [] !p)', 'violates'],
  ])('judges %s on a cycle', async (formula, expected) => {
    const node = program(() => {
      const state = { isOn: false };
      setInterval(() => (state.isOn = !state.isOn), 1000);
      return { state: () => state };
    });
    const protocol = defineProtocol({
      id: 'blinking',
      roles: () => ({ node }),
      properties: ({ ltl }) => ({
        claim: ltl('it blinks', {
          formula,
          where: { p: (view) => view.process('node').context.isOn },
        }),
      }),
    });
    expect(await reportOn(protocol, { stepsMax: 5 })).toContain(expected);
  });

  it('waits for a timer behind a shorter one, and gives no verdict if that takes too long', async () => {
    const doneAfter = (ms: number) =>
      twoNodes(
        () => {
          let isDone = false;
          setInterval(() => undefined, 100);
          setTimeout(() => (isDone = true), ms);
          return { state: () => ({ isDone }) };
        },
        { isLive: true },
      );
    expect(await reportOn(doneAfter(60_000), { runs: 3 })).toContain(passed);
    expect(await reportOn(doneAfter(1e9), { runs: 3 })).toMatch(/^It is not known .* set calmMs/);
  });

  it('lets time pass while processes poll each other', async () => {
    const polling: StartNode = ({ send, peers }) => {
      const receive = () => send(peers[0]!, 'ready?');
      receive();
      return { receive, state: () => ({ isDone: performance.now() > 5000 }) };
    };
    expect(
      await reportOn(twoNodes(polling, { isLive: true }), {
        runs: 2,
        stepsMax: 5,
        time: timed(50),
      }),
    ).toContain(passed);
  });

  it('excuses a recent request, and takes only fair stimuli', async () => {
    const node = program(
      () => {
        const state = { isOpen: false, isAsked: false };
        setInterval(() => (state.isOpen = !state.isOpen), 100);
        return { stimuli: { ask: () => (state.isAsked = true) }, state: () => state };
      },
      { calmMs: 1000 },
    );
    const assuming = (fairness: ReturnType<typeof weak>[]) =>
      defineProtocol({
        id: 'busy',
        roles: () => ({ node }),
        properties: ({ alwaysEventually, eventually }) => ({
          closes: alwaysEventually('it closes', (view) => !view.process('node').context.isOpen),
          asked: eventually('it is asked', (view) => view.process('node').context.isAsked, {
            fairness,
          }),
        }),
      });
    expect(await reportOn(assuming([weak('stimulus')]), { stepsMax: 3 })).toContain(passed);
    expect(await reportOn(assuming([]), { stepsMax: 3 })).toContain('violates asked');
  });
});

it("A client keeps a lock in the ready-made etcd until its session can't be renewed", async () => {
  const client = program(
    ({ id, request }) => {
      let isHolder = false;
      const compare = [{ key: ['lock'], modRevision: 0 }];
      const success = [{ kind: 'put', key: ['lock'], value: id, lease: id }];
      const lock = async () => {
        const reply = await request<{ succeeded?: boolean }>('etcd', {
          type: 'txn',
          call: 1,
          compare,
          success,
          failure: [],
        });
        isHolder ||= reply.succeeded === true;
      };
      return { stimuli: { lock }, state: () => ({ isHolder }) };
    },
    { count: 2 },
  );
  const protocol = defineProtocol({
    id: 'lock',
    roles: () => ({ etcd: etcd({ sessions: ['client1', 'client2'], ttl: 5000 }), client }),
    time: timed(10),
    properties: ({ invariant }) => ({
      mutex: invariant(
        'one holder',
        (view) => view.count('client', ({ context }) => context.isHolder) <= 1,
      ),
    }),
  });
  expect(await reportOn(protocol, { runs: 150 })).toContain(passed);
  const { message } = await findViolation(protocol, {
    faults: { pause: { max: 1, roles: ['client'] } },
  });
  expect(message).toMatch(/in 8 steps[^]*session client\d/);
});

it('A pass names the signs of a test that checks too little', async () => {
  const protocol = twoNodes(() => ({ stimuli: { work: () => 0 }, connected: () => 0 }));
  expect(await reportOn(protocol, { path: '1:d0a0' })).toMatch(
    /`connected` was never called.* 1 step that the code no longer offers/,
  );
});

it('Stacks, callbacks and listeners of the real process repeat, and leave nothing behind', async () => {
  const count = process.listenerCount('exit');
  const protocol = twoNodes(({ id, send }) => {
    process.once('exit', () => undefined);
    const work = () => send(id, [new Error().stack, new Date(NaN), new Map([[1, () => 0]])]);
    const state = () => ({ isBad: performance.timeOrigin + performance.now() !== Date.now() });
    return { stimuli: { work }, state };
  });
  expect(await reportOn(protocol, { faults: { crash } })).toContain(passed);
  expect(process.listenerCount('exit')).toBe(count);
});

describe('No pass is reported', () => {
  it('if no monitor hears anything, or no step is possible', async () => {
    const node = program(({ observe }) => ({
      stimuli: { work: () => observe({ type: 'decide' }) },
    }));
    const deaf = defineProtocol({
      id: 'deaf',
      roles: () => ({ node }),
      monitors: consensusMonitors,
    });
    expect(await reportOn(deaf)).toMatch(/^It is not known .* no process observed "decided"/);
    expect(await reportOn(twoNodes(() => ({})))).toMatch(/^It is not known .* no run took a step/);
  });

  it("by a search that doesn't support the model", async () => {
    const protocol = twoNodes(() => ({}));
    expect(() => checkSync(protocol)).toThrow(/FL110[^]*expectNoViolation/);
    await expect(walk(protocol)).rejects.toThrow('FL110');
    expect(() => checkSync(twoPhaseCommit, { network: { order: 'connections' } })).toThrow('FL110');
    expect(await reportOn(protocol, { network: { order: 'set' } })).toContain('FL110');
  });
});
