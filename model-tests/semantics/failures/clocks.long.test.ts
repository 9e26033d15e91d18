import {
  check,
  checkSync,
  defineProtocol,
  LogFollower,
  modelForLogs,
  modelOf,
  role,
  send,
  Simulation,
  strong,
  walkSync,
  type CheckOptions,
  type LoggedEvent,
} from '#faultline';
import { describe, expect, it, vi } from 'vitest';
import { assign, createMachine, sendTo, type AnyEventObject, type MachineContext } from 'xstate';
import { startTime } from '../../../src/protocol/clock-time.ts';
import type { View } from '../../../src/protocol/view.ts';
import { wordedDoubts } from '../../../src/report/worded.fixture.ts';
import { memoryNetwork, runProcess } from '../../../src/runtime/index.ts';
import { expectConforms, expectRunsConform } from '../../../src/testing/index.ts';
import { withDiagrams } from '../../searches/symbolic/comparison.ts';
import { checkWithoutZones } from '../../support/without-zones.ts';
import { verdictOrOffer } from '../../support/established.ts';
import { checkPlain } from '../../support/check-plain.ts';

type Given = { context: MachineContext; event: AnyEventObject };
type Fields = Partial<Parameters<typeof defineProtocol>[0]>;

const time = { timeouts: 'timed', tick: 1000 } as const;
const stamp = (ms: number) => assign({ since: () => Date.now(), until: () => Date.now() + ms });

/** A protocol of one process, `p`, which starts in the state `a`. */
function alone(states: object, stimuli: readonly string[], fields: Fields = {}) {
  const chart = createMachine({ context: { since: 0, until: 0 }, initial: 'a', states } as never);
  return defineProtocol({
    id: 'clocks',
    roles: () => ({ p: role(chart, { stimuli } as never) }),
    time,
    properties: ({ invariant }) => ({
      early: invariant('p is never in z', (view) => !view.process('p').matches('z')),
    }),
    ...fields,
  } as Parameters<typeof defineProtocol>[0]);
}

/** `look` leads to `z` once the guard holds. */
const waiting = (guard: (given: Given) => boolean, ms = 0, fields: Fields = {}) =>
  alone(
    {
      a: { on: { go: 'b' } },
      b: { entry: stamp(ms), on: { look: { guard, target: 'z' } } },
      z: {},
    },
    ['go', 'look'],
    fields,
  );

const isOver = ({ context }: Given) => Date.now() >= context.until;
const doubtsOf = (result: Parameters<typeof wordedDoubts>[0]) =>
  wordedDoubts(result).map(({ text }) => text);

describe('The clock of a process', () => {
  const timed = (guard: (given: Given) => boolean) =>
    alone(
      {
        a: { entry: stamp(3000), after: { 3000: [{ guard, target: 'z' }, 'b'] } },
        b: {},
        z: {},
      },
      [],
    );
  const isEarly = ({ context }: Given) => new Date().getTime() < context.until;
  const isLate = ({ context }: Given) => Date.now() > context.until + 1000;

  it.each<[string, CheckOptions['faults'], string]>([
    ['no fault', {}, 'offered'],
    ['drift', { drift: { ticks: 1 } }, 'offered'],
    ['a pause', { pause: { max: 1 } }, 'violated'],
  ])('agrees with its timers after %s', (_, faults, late) => {
    expect(verdictOrOffer(checkWithoutZones(timed(isEarly), { faults }))).toBe('offered');
    expect(verdictOrOffer(checkWithoutZones(timed(isLate), { faults }))).toBe(late);
  });

  it('goes on while the process is down', () => {
    const protocol = alone(
      {
        a: { always: [{ guard: () => Date.now() > startTime + 2000, target: 'z' }, 'b'] },
        b: {},
        z: {},
      },
      [],
      { faults: { crash: { max: 1, restart: true } } },
    );
    const kinds = checkSync(protocol).properties[0]!.trace!.steps.map(({ action }) => action.kind);
    expect(kinds.toSorted()).toEqual(['crash', 'restart', 'tick', 'tick', 'tick']);
  });

  it('is read by a restart with each form of the durable data', () => {
    const write = (row: object) => ({ target: 'b', actions: assign({ row: () => ({ ...row }) }) });
    const guard = ({ context }: Given) =>
      Date.now() > startTime + 2000 && Object.keys(context.row as object)[0] === 'y';
    const chart = createMachine({
      context: ({ input }: { input: { recovered?: object } }) => ({ row: {}, ...input.recovered }),
      initial: 'a',
      states: {
        a: {
          always: { guard, target: 'z' },
          on: { xy: write({ x: 1, y: 1 }), yx: write({ y: 1, x: 1 }) },
        },
        b: {},
        z: {},
      },
    } as never);
    const protocol = alone({ a: {} }, [], {
      roles: () => ({ p: role(chart, { stimuli: ['xy', 'yx'], durable: ['row'] } as never) }),
      faults: { crash: { max: 1, restart: true } },
    });
    expect(checkSync(protocol).verdict).toBe('violated');
  });

  it('is off by at most the drift, from the start, for a property', () => {
    const within = (ms: number) =>
      alone({ a: {}, z: {} }, [], {
        faults: { drift: { ticks: 2 } },
        properties: ({ invariant }) => ({
          near: invariant('near', (view) => Math.abs(view.process('p').now - view.now) <= ms),
        }),
      });
    expect(checkPlain(within(2000))).toMatchObject({ distinctStates: 9 * 5 });
    expect(checkSync(within(1000)).properties[0]!.trace!.steps).toEqual([]);
  });

  it('needs timed timeouts, and the error says how to get them', () => {
    const untimed = waiting(isOver, 3000, { time: { timeouts: 'nondeterministic' } });
    expect(() => checkSync(untimed)).toThrow(
      /FL206.*add time: \{ timeouts: 'timed', tick: 1000 \}/s,
    );
    expect(checkSync(untimed, { time }).verdict).toBe('violated');
  });

  it('is not the real clock in a property, and the error says what to read', () => {
    const reading = (now: (view: View) => number) =>
      alone({ a: { entry: stamp(3000) }, z: {} }, [], {
        properties: ({ invariant }) => ({
          over: invariant('over', (view) => now(view) >= view.process('p').context.until),
        }),
      });
    for (const now of [() => Date.now(), () => new Date().getTime()]) {
      expect(() => checkSync(reading(now))).toThrow(/FL206.*"over".*use view\.now/s);
    }
    expect(checkSync(reading((view) => view.now)).verdict).toBe('violated');
  });

  it('costs nothing while no step reads it', () => {
    const unread = (isRead: boolean) =>
      alone(
        {
          a: { on: { go: { guard: () => !isRead || Date.now() > 0, target: 'b' } } },
          b: { on: { look: 'c' } },
          c: {},
          z: {},
        },
        ['go', 'look'],
      );
    const plain = checkPlain(unread(false));
    expect(plain).toMatchObject({ verdict: 'holds', distinctStates: 3 });
    // Only `go` in `a` is computed for each of the nine times.
    expect(checkPlain(unread(true)).localSteps).toBe(plain.localSteps + 8);
  });
});

describe('The horizon', () => {
  it.each([
    ['a deadline', waiting(isOver, 12_000), 12],
    ['a guard', waiting(({ context }) => Date.now() - context.since > 9000), 10],
    ['a timer', alone({ a: { entry: stamp(0), after: { 12_000: 'z' } }, z: {} }, []), 12],
  ])('grows by default until %s has ended, in each search', async (_, protocol, ticks) => {
    const results = [
      checkPlain(protocol),
      await check(protocol, { search: 'breadth-first' }),
      await withDiagrams(protocol),
      walkSync(protocol),
    ];
    for (const { verdict, model } of results) {
      expect([verdict, model.time.horizon]).toEqual(['violated', 2 * ticks]);
    }
    expect(new Simulation(modelOf(protocol)).model.time.horizon).toBe(2 * ticks);
  });

  it('grows for a guard that only a restart evaluates', () => {
    const guard = () => Date.now() >= startTime + 12_000;
    const protocol = alone({ a: { always: { guard, target: 'z' } }, z: {} }, [], {
      faults: { crash: { max: 1, restart: true } },
    });
    expect(checkSync(protocol)).toMatchObject({
      verdict: 'violated',
      model: { time: { horizon: 24 } },
    });
  });

  it('names a date that was read when the file was loaded', () => {
    const until = Date.parse('2026-12-28');
    const look = { guard: isOver, target: 'z' };
    const protocol = alone({ a: { entry: assign({ until }), on: { look } }, z: {} }, ['look']);
    expect(doubtsOf(checkSync(protocol, { time: { horizon: 8 } }))[0]).toMatch(
      /^The time in "until" of p is a real date/,
    );
  });

  it('lets timers run one after the other, and covers a comparison in an action', () => {
    const chain = {
      a: { entry: stamp(0), after: { 4000: 'b' } },
      b: { after: { 4000: 'c' } },
      c: { after: { 4000: 'z' } },
      z: {},
    };
    expect(checkSync(alone(chain, [])).verdict).toBe('violated');
    const isOld = assign({ isOld: ({ context }: Given) => Date.now() - context.since > 9000 });
    const always = { guard: ({ context }: Given) => context.isOld === true, target: 'z' };
    const flagged = { a: { entry: stamp(0), on: { look: { actions: isOld } }, always }, z: {} };
    expect(checkSync(alone(flagged, ['look'])).verdict).toBe('violated');
  });

  it('is added for a property that catches its own errors', () => {
    const isEarly = (view: View) => {
      try {
        return view.now < startTime + 3000;
      } catch {
        return true;
      }
    };
    const protocol = alone({ a: {}, z: {} }, [], {
      properties: ({ invariant }) => ({ early: invariant('early', isEarly) }),
    });
    expect(checkSync(protocol).verdict).toBe('violated');
  });

  it('hides no process that stays paused with a timer that is due', () => {
    const protocol = alone({ a: { entry: stamp(0), after: { 2000: 'z' } }, z: {} }, [], {
      faults: { pause: { max: 1 } },
      properties: ({ eventually }) => ({
        ends: eventually('p ends', (view) => view.process('p').matches('z'), {
          fairness: [strong('timeout'), strong('tick')],
        }),
      }),
    });
    expect(checkSync(protocol).verdict).toBe('violated');
  });

  it('is said to be too short for a wait, with a fix that works', () => {
    const protocol = waiting(isOver, 100_000);
    expect(doubtsOf(checkSync(protocol, { time: { horizon: 8 } }))).toEqual([
      'The time in "until" of p waits for 100 ticks, and the check ends before that. Set time.horizon or --horizon to 200.',
    ]);
    expect(checkSync(protocol, { time: { horizon: 200 } }).verdict).toBe('violated');
  });

  it('names a time between two ticks', () => {
    expect(doubtsOf(checkWithoutZones(waiting(() => false, 2500)))).toEqual([
      'The time in "until" of p lies between two ticks of 1000 ms, where nothing is checked. Choose a time.tick that divides all durations.',
    ]);
  });

  const isDone = (view: View) => view.process('p').matches('z');
  const hangs: Fields = {
    properties: ({ deadlockFree, eventually }) => ({
      ends: deadlockFree('p ends', { ends: isDone }),
      gets: eventually('p gets there', isDone, { fairness: [strong('stimulus'), strong('tick')] }),
    }),
  };
  const verdictsOf = (protocol: ReturnType<typeof alone>) =>
    checkSync(protocol, { keepGoing: true }).properties.map(({ verdict }) => verdict);

  it('hides no process that hangs', () => {
    const tooLate = waiting((given) => !isOver(given), 2000, hangs);
    expect(verdictsOf(tooLate)).toEqual(['violated', 'violated']);
  });

  it('makes no process hang that only waits for time', () => {
    expect(verdictsOf(waiting(isOver, 2000, hangs))).toEqual(['holds', 'holds']);
    const polling = alone(
      {
        a: { on: { go: 'b' } },
        b: { entry: stamp(2000), on: { look: [{ guard: isOver, target: 'z' }, 'c'] } },
        c: { on: { look: [{ guard: isOver, target: 'z' }, 'c'] } },
        z: {},
      },
      ['go', 'look'],
      hangs,
    );
    expect(verdictsOf(polling)).toEqual(['holds', 'holds']);
  });

  it('leaves a property open that waits for a time beyond it', () => {
    const protocol = alone({ a: {}, z: {} }, [], {
      time: { ...time, horizon: 8 },
      properties: ({ eventually, alwaysReachable }) => ({
        late: eventually('it gets late', (view) => view.now > startTime + 60_000),
        may: alwaysReachable('it can get late', (view) => view.now > startTime + 60_000),
      }),
    });
    expect(verdictsOf(protocol)).toEqual(['unknown', 'unknown']);
  });
});

describe('A lease in a message', () => {
  const holder = createMachine({
    context: { since: 0, until: 0 },
    entry: [
      stamp(40),
      send('rival', (({ context }: Given) => ({ type: 'taken', until: context.until })) as never),
    ],
  } as never);
  const rivalWith = (isFree: (given: Given) => boolean) =>
    createMachine({
      context: { until: 0 },
      initial: 'unaware',
      states: {
        unaware: {
          on: {
            taken: {
              target: 'waiting',
              actions: assign({ until: ({ event }: Given) => event.until as number }),
            },
          },
        },
        waiting: { on: { look: { guard: isFree, target: 'holding' } } },
        holding: {},
      },
    } as never);
  const leaseWith = (isFree: (given: Given) => boolean) =>
    defineProtocol({
      id: 'lease',
      roles: () => ({
        holder: role(holder),
        rival: role(rivalWith(isFree), { stimuli: ['look'] } as never),
      }),
      time: { timeouts: 'timed', tick: 20 },
      properties: ({ invariant }) => ({
        alone: invariant('the rival waits', (view: View) => {
          const own = view.process('holder');
          return !view.process('rival').matches('holding') || own.now >= own.context.until;
        }),
      }),
    });
  const lease = leaseWith(isOver);

  it('is compared with an implementation at the times of the model', async () => {
    for (const method of ['info', 'warn'] as const) vi.spyOn(console, method).mockReturnValue();
    const faults = { drift: { ticks: 1, processes: ['holder'] }, crash: { max: 1, restart: true } };
    await expectConforms(lease, { faults });
    await expectRunsConform(lease, { runs: 10, seed: 1 });
    const { liveActor } = await import('../../../src/testing/conformance/implementation.ts');
    const offByOne = rivalWith(({ context }) => Date.now() > context.until);
    const wrong = { role: 'rival', implementation: () => liveActor(offByOne) };
    await expect(expectConforms(lease, wrong)).rejects.toThrow('"holding"');
    vi.restoreAllMocks();
  });

  it('runs, and its log is explained with its times only', async () => {
    const network = memoryNetwork();
    const log: LoggedEvent[] = [];
    const start = (process: string) =>
      runProcess({
        protocol: lease,
        process,
        transport: network.transport(),
        onEvent: (event) => log.push(event),
      });
    const rival = await start('rival');
    const own = await start('holder');
    await vi.waitFor(
      async () => {
        await rival.send({ type: 'look' });
        expect(rival.state.value).toBe('holding');
      },
      { timeout: 60_000, interval: 5 },
    );
    await Promise.all([rival.stop(), own.stop()]);
    const follow = (events: readonly LoggedEvent[], protocol = lease) => {
      const follower = new LogFollower(modelForLogs(protocol));
      const found = events.flatMap((event) =>
        Array.isArray(follower.take(event)) ? follower.violations() : 'unexplained',
      );
      return { found, rival: follower.state.processes[1]!.state.snapshot.value as unknown };
    };
    expect(follow(log)).toEqual({ found: [], rival: 'holding' });
    const atOnce = log.map((event) => ({
      ...event,
      now: log.find(({ process }) => process === 'holder')!.now!,
    }));
    expect(follow(atOnce)).toEqual({ found: [], rival: 'waiting' });
    expect(
      follow(
        atOnce,
        leaseWith(() => true),
      ).found,
    ).toContain('alone');
    expect(() => follow(log.map(({ now: _, ...event }) => event))).toThrow(/FL206.*add "now"/s);
  });
});

describe('A property that follows a log', () => {
  const chart = createMachine({
    context: () => ({ since: Date.now() }),
    on: { touch: { actions: assign({ since: () => Date.now() }) } },
  });
  const violationsOf = (holds: (ageMs: number) => boolean, events: readonly LoggedEvent[]) => {
    const protocol = defineProtocol({
      id: 'ages',
      roles: () => ({ p: role(chart, { count: 2, stimuli: ['touch'] }) }),
      time,
      properties: ({ invariant }) => ({
        age: invariant('age', (view) =>
          view.all('p').every((p) => holds(view.now - p.context.since)),
        ),
      }),
    });
    const follower = new LogFollower(modelForLogs(protocol));
    return events.flatMap((event) =>
      Array.isArray(follower.take(event)) ? follower.violations() : 'unexplained',
    );
  };
  const now = Date.parse('2026-12-28');
  const started = (process: string, ms: number) =>
    ({ kind: 'started', process, now: now + ms }) as const;

  const touch = (process: string, ms: number) =>
    ({ kind: 'stimulus', process, event: { type: 'touch' }, now: now + ms }) as const;

  it('sees no time go backward', () => {
    const log = [started('p1', 0), started('p2', 0), touch('p1', 5), touch('p2', 1)];
    expect(violationsOf((ageMs) => ageMs >= 0, log)).toEqual([]);
  });

  it('sees no old time in a process that has yet to start', () => {
    const isFresh = (ageMs: number) => ageMs < 1000;
    expect(violationsOf(isFresh, [started('p1', 0), touch('p1', 5)])).toEqual([]);
    expect(violationsOf(isFresh, [started('p1', 0), started('p2', 0), touch('p1', 1000)])).toEqual([
      'age',
    ]);
  });
});

describe('Two timers with one delay', () => {
  const child = createMachine({
    initial: 'b',
    states: {
      b: { after: { 1000: 'c' } },
      c: { after: { 1000: 'd' }, on: { retry: 'b' } },
      d: { type: 'final' },
    },
  });
  it.each([
    [
      'in two states',
      { a: { after: { 1000: 'b' } }, b: { after: { 1000: 'z' }, on: { retry: 'a' } }, z: {} },
    ],
    [
      'in nested states',
      {
        a: {
          initial: 'b',
          states: { b: { after: { 1000: 'c' } }, c: { after: { 1000: '#z' }, on: { retry: 'b' } } },
        },
        z: { id: 'z' },
      },
    ],
    [
      'in a child actor',
      {
        a: {
          invoke: { id: 'child', src: child, onDone: 'z' },
          on: { retry: { actions: sendTo('child', { type: 'retry' }) } },
        },
        z: {},
      },
    ],
  ])('are each fair, %s', async (_, states) => {
    const protocol = alone(states, ['retry'], {
      time: { timeouts: 'nondeterministic' },
      properties: ({ eventually }) => ({
        ends: eventually('p ends', (view) => view.process('p').matches('z'), {
          fairness: [strong('timeout')],
        }),
      }),
    });
    expect(checkSync(protocol).verdict).toBe('holds');
    expect((await withDiagrams(protocol)).verdict).toBe('holds');
  });
});
