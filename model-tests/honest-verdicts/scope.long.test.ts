/**
 * Models whose bugs lie between or beyond whole ticks, and correct ones that whole ticks would
 * blame. Each kind has two shapes.
 */
import {
  check,
  checkFaultLevels,
  checkJson,
  checkSync,
  defaultFairness,
  defineProtocol,
  propertiesFor,
  role,
  send,
  strong,
  type CheckOptions,
  type Protocol,
} from '#faultline';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { explainCheck } from '../../src/check/explain.ts';
import type { View } from '../../src/protocol/view.ts';
import { plainPalette } from '../../src/report/text-layout.ts';
import { checkSummary } from '../../src/report/text/check-summary.ts';
import { expectHolds } from '../../src/testing/index.ts';
import { redlock } from '../../specs/redlock/spec.ts';
import { timedStates } from '../searches/zones/small-protocols.ts';
import { checkWithoutZones } from '../support/without-zones.ts';
import { acceptedBounds, verdictOrOffer } from '../support/established.ts';

type Given = { context: Record<string, number> };

const {
  alwaysEventually,
  alwaysReachable,
  deadlockFree,
  eventually,
  invariant,
  reachable,
  refines,
} = propertiesFor();
const time = { timeouts: 'timed', tick: 1000, delayMax: 0 } as const;
const chart = (config: object) => createMachine(config as never);
const isIn = (state: string) => (view: View) => view.process('a').matches(state);
const safe = invariant('a never finishes', (view: View) => !isIn('done')(view));
const ageIn = (view: View) => view.now - (view.process('a').context.stamp as number);

/** `a` finishes if it gets `go` at an age that passes a test. */
function finishingAt(isDue: (ageMs: number) => boolean, more: object = { properties: { safe } }) {
  const guard = ({ context }: Given) => isDue(Date.now() - context.stamp!);
  return timedStates({ a: { first: { on: { go: { guard, target: 'done' } } }, done: {} } }, more);
}

function single(config: object, more: object, stimuli: readonly string[] = ['go']): Protocol {
  const roles = () => ({ a: role(chart(config), { stimuli } as never) });
  return defineProtocol({ id: 'scope', time, roles, properties: { safe }, ...more });
}

function summaryOf(protocol: Protocol, options: CheckOptions = {}): string {
  const result = explainCheck(checkSync(protocol, { ...options }), { traces: 'worst' });
  return checkSummary(result, { columns: 400, unicode: true, palette: plainPalette, seconds: 1 });
}

const isNarrow = (ms: number) => ms > 3100 && ms < 3300;
/** Zones can't follow a division or a root. */
const byRatio = (ms: number) => ms / 3000 > 1.05 && ms / 3000 < 1.1;
const byRoot = (ms: number) => Math.sqrt(ms) > 40 && Math.sqrt(ms) < 41;

/** It gives up after some waits of a second. The answer comes at once after one wait less. */
function polling(waits: number, roles: readonly string[], drift = {}) {
  const isLast = ({ context }: Given) => context.tries === waits - 1;
  const again = assign({ tries: ({ context }: Given) => context.tries! + 1 });
  const waiting = {
    on: { answer: 'served' },
    after: {
      1000: [
        { guard: isLast, target: 'done' },
        { target: 'waiting', reenter: true, actions: again },
      ],
    },
  };
  const a = {
    context: { tries: 0 },
    initial: 'waiting',
    states: { waiting, served: {}, done: {} },
  };
  const answer = { target: 'idle', actions: send('a', { type: 'answer' }) };
  const b = {
    initial: 'busy',
    states: { busy: { after: { [1000 * (waits - 1)]: answer } }, idle: {} },
  };
  return single(a, {
    roles: () => ({ a: role(chart(a)), b: role(chart(b)) }),
    faults: { drift: { ticks: 1, roles, ...drift } },
  });
}

/** A job stores how long it has taken. */
function timing(tookOf: (ms: number) => unknown, isLate: (took: never) => boolean, running = {}) {
  const took = assign({
    took: ({ context }: Given) => tookOf(Date.now() - context.stamp!) as number,
  });
  const states = {
    running: { ...running, on: { go: { target: 'over', actions: took } } },
    over: {},
  };
  const inTime = invariant(
    'in time',
    (view: View) => !isLate(view.process('a').context.took as never),
  );
  const context = () => ({ stamp: Date.now(), took: tookOf(0) });
  return single({ context, initial: 'running', states }, { properties: { inTime } });
}

describe('A bug that whole ticks miss is found', () => {
  const order = chart({ initial: 'first', states: { first: {}, done: {} } });
  const still = defineProtocol({ id: 'still', roles: () => ({ order: role(order) }) });
  const stays = refines('a stays', still, (view: View) => ({
    processes: { order: { state: isIn('done')(view) ? 'done' : 'first' } },
  }));
  const restarting = (next: (count: number) => number) => {
    const count = assign({ count: ({ context }: Given) => next(context.count!) });
    const first = {
      after: { 1000: 'done' },
      on: { go: { target: 'first', reenter: true, actions: count } },
    };
    const fairness = [...defaultFairness, strong('timeout')];
    const properties = { saved: eventually('a finishes', isIn('done'), { fairness }) };
    return single(
      { context: { count: 0 }, initial: 'first', states: { first, done: {} } },
      { properties },
    );
  };
  const beat = { after: { 2000: { target: 'running', reenter: true } } };

  it.each<[string, Protocol, CheckOptions?]>([
    ['behind a ratio', finishingAt(byRatio)],
    ['behind a root', finishingAt(byRoot)],
    ['after five minutes', finishingAt((ms) => ms / 60_000 >= 5 && ms / 60_000 < 5.05)],
    ['after a square', finishingAt((ms) => (ms / 1000) ** 2 === 411 ** 2)],
    [
      'within a constraint',
      finishingAt((ms) => ms === 3101, { properties: { safe }, constraint: () => true }),
    ],
    ['within a depth', finishingAt((ms) => ms === 3101), { depthMax: 1000 }],
    ['by refinement', finishingAt(isNarrow, { properties: { stays } })],
    [
      'as a trap',
      finishingAt(isNarrow, { properties: { back: alwaysReachable('back', isIn('first')) } }),
    ],
    ['if the poller drifts', polling(3, ['a'])],
    ['if it polls more often', polling(5, ['a'], { max: 1 })],
    ['beside a remainder', restarting((count) => (count + 1) % 50)],
    ['beside a bit', restarting((count) => count ^ 1)],
    [
      'in a stored duration',
      timing(
        (ms) => ms,
        (ms: number) => ms > 900_000,
      ),
    ],
    [
      'in a stored duration beside a timer',
      timing(
        (ms) => ({ seconds: ms / 1000 }),
        ({ seconds }: { seconds: number }) => seconds > 700,
        beat,
      ),
    ],
  ])('%s', (_, protocol, options = {}) => {
    expect(checkSync(protocol, { ...options }).verdict).toBe('violated');
  });

  it('by the library and a test, too', async () => {
    expect((await check(finishingAt(byRatio))).verdict).toBe('violated');
    expect(() => expectHolds(polling(3, ['a']))).toThrow('does not hold');
  });

  it('unless it lies beyond a constraint that only cuts between two ticks', () => {
    const guard = ({ context }: Given) => Date.now() - context.stamp! === 3101;
    const a = {
      first: { on: { go: { guard, target: 'out' } } },
      out: { on: { go: 'done' } },
      done: {},
    };
    const constraint = (view: View) => !isIn('out')(view);
    const inTicks = checkWithoutZones(timedStates({ a }, { properties: { safe }, constraint }));
    const withZones = checkSync(timedStates({ a }, { properties: { safe }, constraint }));
    expect([inTicks, withZones].map(verdictOrOffer)).toEqual(['offered', 'offered']);
  });
});

describe('A timed model that reads no clock', () => {
  it.each([1000, 300])('has a trap if a timer starts between two ticks of %i ms', (tick) => {
    const beats = (type: string) => ({
      after: { [tick]: { target: 'on', reenter: true, actions: send('a', { type }) } },
    });
    const states = {
      first: { on: { left: {}, right: 'once' } },
      once: { on: { left: 'first', right: 'done' } },
      done: { on: { left: {}, right: {} } },
    };
    const left = chart({ initial: 'on', states: { on: beats('left') } });
    const right = chart({
      initial: 'off',
      states: { off: { on: { go: 'on' } }, on: beats('right') },
    });
    const roles = () => ({
      a: role(chart({ initial: 'first', states })),
      left: role(left),
      right: role(right, { stimuli: ['go'] } as never),
    });
    const properties = { twice: alwaysReachable('two beats in a row', isIn('done')) };
    const protocol = single({}, { roles, properties, time: { ...time, tick } });
    expect(checkSync(protocol).verdict).toBe('violated');
  });
});

describe('An error in a chart is found', () => {
  const failAt = (count: number) => {
    if (count === 1500) throw new Error('full');
    return count;
  };
  const add = assign(({ context }: Given) => ({
    count: context.count! * 1 + 1,
    last: failAt(context.count!),
  }));
  const config = {
    context: { count: 0 },
    initial: 'first',
    states: { first: { on: { go: { actions: add } } } },
  };

  it.each([{}, { goal: reachable('it starts', isIn('first')) }])(
    'far beyond a bound, with the properties %o',
    (properties) => {
      expect(() => checkSync(single(config, { properties, time: undefined }))).toThrow('[FL203]');
    },
  );

  it.each([1500, 41_000])('at an age of %i ms, without zones', (ageMs) => {
    const failing = finishingAt((ms) => ms / 500 === ageMs / 500 && failAt(1500) > 0);
    expect(() => checkWithoutZones(failing)).toThrow('[FL203]');
  });

  it.each([
    [2500, { goal: reachable('it starts', isIn('first')) }],
    [225_000, { goal: reachable('it starts', isIn('first')) }],
    [2500, {}],
  ])('at an age of %i ms, although the properties %o are decided', (ageMs, properties) => {
    const failing = finishingAt((ms) => ms / 500 === ageMs / 500 && failAt(1500) > 0, {
      properties,
    });
    expect(() => checkSync(failing)).toThrow('[FL203]');
  });

  it.each<[string, (items: readonly string[]) => boolean]>([
    ['a long list', (items) => items.length >= 30],
    ['many equal items', (items) => items.filter((item) => item === 'stop').length >= 25],
  ])('behind %s, without waiting for the plain search', (_, isFull) => {
    const append = (item: string) => ({
      actions: assign(({ context }: { context: { items: string[] } }) => {
        if (isFull(context.items)) failAt(1500);
        return { items: [...context.items, item] };
      }),
    });
    const first = { on: { go: append('go'), stop: append('stop') } };
    const growing = { context: { items: [] }, initial: 'first', states: { first, done: {} } };
    expect(() => checkSync(single(growing, { time: undefined }, ['go', 'stop']))).toThrow(
      '[FL203]',
    );
  });

  it('at an age that only the older grids reach', () => {
    const failing = finishingAt((ms) => ms / 1000 === 225 && failAt(1500) > 0);
    expect(() => checkSync(failing)).toThrow('[FL203]');
  });
});

describe('A threshold that no run reaches keeps a bound from passing', () => {
  const guard = ({ context }: Given) => context.count === 5_000_000;
  const actions = assign({ count: ({ context }: Given) => context.count! + 1 });
  const first = { on: { go: [{ guard, target: 'done' }, { actions }] } };
  const config = { context: { count: 0 }, initial: 'first', states: { first, done: {} } };

  it.each([{}, { constraint: () => true }])('with %o', (more) => {
    expect(checkSync(single(config, { ...more, time: undefined })).properties).toMatchObject([
      { verdict: 'unknown', why: expect.stringContaining('5000000') },
    ]);
  });
});

describe('What exists only in whole ticks is no violation', () => {
  const renewing = (isDue: (ms: number) => boolean, more = {}) => {
    const stamp = assign({ stamp: () => Date.now() });
    const first = { after: { 3000: { target: 'first', reenter: true, actions: stamp } } };
    const due = alwaysEventually('it is due', (view: View) => isDue(ageIn(view)));
    return timedStates(
      { a: { first }, b: { first: { on: { go: 'out' } }, out: {} } },
      { properties: { due }, ...more },
    );
  };
  const goal = { properties: { goal: reachable('a finishes', isIn('done')) } };
  const within = (isDue: (ms: number) => boolean) => (ms: number) => ms <= 4000 && isDue(ms);

  it.each<[string, Protocol, string]>([
    ['a cycle', renewing((ms) => ms >= 2700 && ms < 3000), 'holds'],
    ['a cycle without zones', renewing((ms) => ms / 3000 > 0.8 && ms / 3000 < 0.9), 'offered'],
    [
      'a cycle beside a constraint',
      renewing((ms) => ms > 2400 && ms < 2600, {
        constraint: (view: View) => !view.process('b').matches('out'),
      }),
      'offered',
    ],
    ['an unreached goal', finishingAt(isNarrow, goal), 'holds'],
    ['an unreached goal without zones', finishingAt(within(byRatio), goal), 'holds'],
    ['no property', finishingAt(isNarrow, { properties: {} }), 'holds'],
  ])('%s', (_, protocol, verdict) => {
    expect(verdictOrOffer(checkSync(protocol))).toBe(verdict);
    expect(verdictOrOffer(checkSync(protocol))).toBe(verdict);
  });

  it('nor is that cycle one within the offered bound', () => {
    const protocol = renewing((ms) => ms / 3000 > 0.8 && ms / 3000 < 0.9);
    const bounds = acceptedBounds(checkSync(protocol));
    expect(checkSync(protocol, { ...bounds }).verdict).toBe('holds in bounds');
  });

  it.each<[string, Protocol]>([
    ['a cycle', renewing((ms) => ms / 3000 > 2)],
    ['an unreached goal', finishingAt((ms) => ms / 3000 < 0, goal)],
    [
      'a deadlock',
      finishingAt((ms) => ms / 3000 < 0, {
        properties: { ends: deadlockFree('a finishes', { ends: isIn('done') }) },
      }),
    ],
  ])('and %s on every grid that there was time for is unknown', (_, protocol) => {
    expect(checkWithoutZones(protocol)).toMatchObject({
      verdict: 'unknown',
      properties: [{ unconfirmed: expect.anything() }],
    });
  });

  const ends = deadlockFree('a finishes', { ends: isIn('done') });
  const mayFinish = alwaysReachable('a can finish', isIn('done'));
  const isHourly = (ms: number) => Math.floor(ms / 60_000) % 60 === 37;

  it.each<[string, Protocol]>([
    ['deadlock', finishingAt(isHourly, { properties: { ends } })],
    ['trap', finishingAt(isHourly, { properties: { mayFinish } })],
    [
      'deadlock until a date',
      finishingAt(() => new Date().getUTCMinutes() === 37, { properties: { ends } }),
    ],
  ])('nor is a %s that ends long after the default horizon', (_, protocol) => {
    expect(checkSync(protocol).properties).toMatchObject([
      { verdict: 'unknown', unconfirmed: { trace: expect.anything() } },
    ]);
  });

  it('nor is a goal in a window of 60 ms', () => {
    const protocol = finishingAt((ms) => ms / 60_000 > 0.999 && ms / 60_000 < 1, goal);
    expect(verdictOrOffer(checkSync(protocol))).toBe('unknown');
  });

  it('but a goal that zones rule out is violated', () => {
    expect(checkSync(finishingAt((ms) => ms < 0, goal)).verdict).toBe('violated');
  });
});

describe('Samples of ages', () => {
  /** `a` polls each second, and finishes at an age that passes a test. */
  const pollingUntil = (isDue: (ms: number) => boolean, properties: object, tick = 1000) => {
    const guard = ({ context }: Given) => isDue(Date.now() - context.stamp!);
    const again = { target: 'first', reenter: true };
    const first = { after: { [tick]: [{ guard, target: 'done' }, again] } };
    return timedStates({ a: { first, done: {} } }, { properties, time: { ...time, tick } });
  };
  const isLate = (ms: number) => ms / 300_000 >= 0.98 && ms / 300_000 < 1;
  const finishes = eventually('a finishes', isIn('done'));
  const mayFinish = alwaysReachable('a can finish', isIn('done'));

  it.each<[string, Protocol]>([
    [
      'a deadlock',
      pollingUntil(
        (ms) => Math.floor(ms / 60_000) === 30,
        { moves: deadlockFree('a never gets stuck') },
        10_000,
      ),
    ],
    [
      'a trap',
      finishingAt(isLate, { properties: { back: alwaysReachable('back', isIn('first')) } }),
    ],
  ])('never dismiss %s that an exact grid has found', (_, protocol) => {
    expect(checkSync(protocol).verdict).toBe('violated');
    expect(checkSync(protocol).verdict).toBe('violated');
  });

  it.each<[string, Protocol]>([
    ['a cycle', pollingUntil(isLate, { finishes })],
    ['a cycle behind a root', pollingUntil((ms) => Math.sqrt(ms / 1000) === 23, { finishes })],
    ['a trap', pollingUntil(isLate, { mayFinish })],
  ])('confirm nothing about %s that a later age ends, and the result shows it', (_, protocol) => {
    const result = checkSync(protocol);
    expect(verdictOrOffer(result)).toBe('unknown');
    const [json] = checkJson(result, { spec: '', seconds: 0 }).properties;
    expect(json).toMatchObject({ trace: null, unconfirmed: { trace: expect.any(Object) } });
    expect(summaryOf(protocol)).toContain(`How ${json!.name} seems to be violated:`);
  });

  it('leave a known weakness without effect on the verdict', () => {
    const protocol = pollingUntil(isLate, { finishes, safe: invariant('true', () => true) });
    const expectationsFor = () => ({ finishes: 'violated' as const });
    const result = checkSync({ ...protocol, expectationsFor });
    expect(verdictOrOffer(result)).toBe('offered');
    const accepted = { ...acceptedBounds(result) };
    expect(checkSync({ ...protocol, expectationsFor }, accepted).verdict).toBe('holds in bounds');
  });

  it.each([{ finishes }, { mayFinish }])(
    'are not needed if all thresholds are known: %o',
    (one) => {
      expect(checkSync(pollingUntil((ms) => ms < 0, one)).verdict).toBe('violated');
    },
  );

  it('are not needed for a cycle that reads no clock', () => {
    const guard = ({ context }: Given) => isLate(Date.now() - context.stamp!);
    const first = { after: { 1000: [{ guard, target: 'done' }, { target: 'spinning' }] } };
    const spinning = { after: { 1000: { target: 'spinning', reenter: true } } };
    const protocol = timedStates(
      { a: { first, spinning, done: {} } },
      { properties: { finishes } },
    );
    expect(checkWithoutZones(protocol).verdict).toBe('violated');
  });
});

describe('A result', () => {
  const never = (ms: number) => ms < 0;
  const unfollowed = finishingAt((ms) => never(ms / 3000));

  it('has the worst verdict of its properties, and the scope of each', () => {
    const json = (protocol: Protocol) => checkJson(checkSync(protocol), { spec: '', seconds: 0 });
    expect(json(finishingAt(never))).toMatchObject({
      verdict: 'holds',
      aging: { verdict: 'holds' },
      properties: [{ verdict: 'holds', scope: {} }],
    });
    expect(json(unfollowed)).toMatchObject({
      verdict: 'unknown',
      acceptWith: ['--horizon', expect.any(String)],
      aging: { verdict: 'unknown' },
      properties: [{ scope: { grid: { tickMs: 1000, untilMs: expect.any(Number) } } }],
    });
  });

  it('gives its scope, the reason and a next step, and names no search', () => {
    const lines = summaryOf(unfollowed).split('\n');
    expect(lines.slice(-5)).toEqual([
      expect.stringMatching(
        /^Unknown: .* at every second of the first \d+ minutes.* no proof, because `ms \/ 3(000|e3)` in scope.*\. For a proof, /,
      ),
      expect.stringContaining('To accept this bound'),
      expect.stringMatching(/^ {2}time: \{ .*, horizon: \d+ \},$/),
      'Or pass:',
      expect.stringMatching(/^ {2}--horizon \d+$/),
    ]);
    expect(summaryOf(finishingAt(never)).split('\n').at(-1)).toBe(
      'Holds at every millisecond (1.0 s).',
    );
    expect(lines.join()).not.toMatch(/zones|aging|climb|plain search/i);
  });

  it('blames no constraint that has cut nothing off', () => {
    const idle = finishingAt((ms) => never(ms / 3000), {
      properties: { safe },
      constraint: () => true,
    });
    expect(summaryOf(idle)).not.toContain('constraint');
  });

  it('keeps a proof for each number of faults', async () => {
    const young = alwaysEventually('it is old', (view: View) => ageIn(view) > 2000);
    const protocol = finishingAt(never, { properties: { young }, faults: { pause: { max: 2 } } });
    const { verdict, properties } = await checkFaultLevels(protocol, { faultsMax: 1 });
    expect([verdict, properties[0]!.scope]).toEqual(['holds in bounds', { faults: 1 }]);
  });

  it('counts the properties that it says nothing about', () => {
    expect(summaryOf(redlock)).toContain(
      "4 properties weren't checked, and 4 are expected to fail",
    );
  });

  it.each([{ statesMax: 3 }, { bytesMax: 1000 }])('blames no tick for the limit %j', (limit) => {
    const ring = Array.from({ length: 400 }, (_, at) => [
      `s${at}`,
      { after: { 1500: `s${(at + 1) % 400}` } },
    ]);
    const states = { ...Object.fromEntries(ring), done: {} };
    const protocol = single({ initial: 's0', states }, {}, []);
    expect(checkSync(protocol, { ...limit })).toMatchObject({
      verdict: 'unknown',
      ending: Object.keys(limit)[0],
    });
  });
});

describe('The library refuses a saved clock', () => {
  // The test helpers have replaced this file's `Date` already.
  const SavedDate = runInNewContext('Date') as DateConstructor;
  const clock = { now: SavedDate.now };
  const { now } = SavedDate;
  class Session {
    readonly read = SavedDate.now.bind(SavedDate);
    seconds() {
      return Math.floor(this.read() / 1000);
    }
  }
  const session = new Session();
  class Watch {
    readonly #now = SavedDate.now;
    read() {
      return this.#now();
    }
  }
  const watch = new Watch();
  const options = { ttl: 1, now: SavedDate.now };
  const timeOf = (given: typeof options) => given.now();
  const timeOr = (given: Partial<typeof options>) => (given.now ?? Date.now)();
  const secondsOf = (given: Session) => given.seconds();
  const ttlOf = (given: typeof options) => given.ttl;
  class Base {
    static readonly now = SavedDate.now;
    ms() {
      return now();
    }
  }
  const derived = new (class extends Base {})();
  const clocks = new Map([['wall', SavedDate.now]]);
  const yearOf = (given: { Date: DateConstructor }) => new given.Date().getFullYear();
  const tools = { Date: SavedDate };
  const expiring = (minutes: () => number, more = {}, until = () => minutes()) => {
    const guard = ({ context }: Given) => minutes() > context.until! + 60;
    const login = { target: 'in', actions: assign({ until }) };
    const states = {
      out: { on: { go: login } },
      in: { on: { go: { guard, target: 'done' } } },
      done: {},
    };
    return single({ context: { until: 0 }, initial: 'out', states }, more);
  };
  /** The start of the year, in seconds. It doesn't change during the test. */
  const coarse = (ms: number) => Math.floor(ms / 3e10) * 3e7;

  it.each<[string, () => number, object?, (() => number)?]>([
    ['in a record', () => coarse(clock.now())],
    ['in a variable', () => coarse(now())],
    ['in an instance', () => coarse(1000 * session.seconds())],
    ['in a private field', () => coarse(watch.read())],
    ['in an argument', () => coarse(timeOf(options))],
    ['with a default', () => coarse(timeOr(options))],
    ['in an instance that is passed on', () => coarse(1000 * secondsOf(session))],
    ['as the function of an assignment', () => 0, {}, SavedDate.now],
    ['in a static field', () => coarse(timeOf(Base as never))],
    ['in an inherited method', () => coarse(((given) => given.ms())(derived))],
    ['in a map', () => coarse(clocks.get('wall')!())],
    ['that is called with call', () => coarse(clock.now.call(undefined))],
    ['as a class in a record', () => yearOf(tools)],
    ['as a class', () => coarse(new SavedDate().getTime())],
    ['without timed timeouts', () => coarse(now()), { time: { timeouts: 'nondeterministic' } }],
  ])('%s', async (_, read, more = {}, until = undefined) => {
    // If a millisecond passes during the check, it first notices that a step has two results.
    await expect(check(expiring(read, more, until))).rejects.toThrow(until ? /FL20[68]/ : /FL206/);
  });

  it.each<[string, () => number]>([
    ['in a record', () => ttlOf(options)],
    ['as a fallback', () => (options.ttl > 0 ? 1 : now())],
    ['or only to convert a time', () => new SavedDate(0).getTime()],
  ])('unless nothing calls it: %s', (_, read) => {
    expect(checkSync(expiring(read)).verdict).toBe('holds');
  });

  it('but sets a clock that was saved after the test helpers were loaded', () => {
    const late = { now: Date.now };
    expect(checkSync(expiring(() => Math.floor(late.now() / 1000))).verdict).toBe('violated');
  });

  it('also if a goal is out of reach without it', () => {
    const properties = ({ reachable }: { reachable: (...given: unknown[]) => unknown }) => ({
      expires: reachable('it expires', (view: View) => view.process('a').matches('done')),
    });
    expect(() => checkSync(expiring(() => coarse(now()), { properties }))).toThrow('[FL206]');
  });

  it('and finds the bug once the clock is saved as the error says', () => {
    const fixed = { now: () => Date.now(), unused: SavedDate.now };
    expect(checkSync(expiring(() => Math.floor(fixed.now() / 1000))).verdict).toBe('violated');
    expect(checkSync(expiring(() => Math.sign(fixed.now()))).verdict).toMatch(/^holds/);
  });
});
