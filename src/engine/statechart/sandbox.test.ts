import { afterEach, describe, expect, it, vi } from 'vitest';
import {
  and,
  assign,
  createActor,
  createMachine,
  emit,
  enqueueActions,
  fromTransition,
  log,
  not,
  raise,
  sendParent,
  sendTo,
  setup,
  type AnyStateMachine,
} from 'xstate';
import { publicStart, publicStep } from '../reference/public-step.ts';
import { stepperOf } from './chart-stepper.ts';
import { refusal, refuseInSteps, withoutClock } from '../../protocol/without-clock.ts';

const child = fromTransition(() => 0, 0);

/** The context of the charts below, with data that they can change in place. */
const context = () => ({ list: [1, 2], record: { a: 1 } as Record<string, number> });
const chartOf = setup({
  types: {
    context: {} as ReturnType<typeof context>,
    events: {} as { type: 'go'; list?: number[] },
  },
});

/** A chart that runs these actions on the event `go`. */
function onGo(actions: Parameters<typeof chartOf.createMachine>[0]['entry']): AnyStateMachine {
  return chartOf.createMachine({
    id: 'server',
    context,
    initial: 'idle',
    states: { idle: { on: { go: { actions } } } },
  } as never) as unknown as AnyStateMachine;
}

const place = 'Chart "server", in state "idle" on event "go",';

describe('attempt', () => {
  describe('a chart that reads the clock or random numbers', () => {
    const readers: readonly (readonly [what: string, read: () => unknown])[] = [
      ['Date.now()', () => Date.now()],
      ['new Date()', () => new Date()],
      ['new Date()', () => Date()],
      ['Temporal.Now.instant()', () => Temporal.Now.instant()],
      ['Math.random()', () => Math.random()],
      ['performance.now()', () => performance.now()],
      ['crypto.randomUUID()', () => crypto.randomUUID()],
      ['crypto.getRandomValues()', () => crypto.getRandomValues(new Uint8Array(1))],
    ];
    const ways: readonly (readonly [
      where: string,
      chartWith: (read: () => unknown) => AnyStateMachine,
    ])[] = [
      [
        'a guard',
        (read) =>
          createMachine({
            id: 'server',
            initial: 'idle',
            states: { idle: { on: { go: { guard: () => Boolean(read()), target: 'idle' } } } },
          }),
      ],
      ['an assign', (read) => onGo(assign({ list: () => [Number(read())] }))],
      ['an emitted event', (read) => onGo(emit(() => ({ type: 'x', at: read() })))],
      ['a log', (read) => onGo(log(read))],
      ['enqueued effects', (read) => onGo(enqueueActions(() => void read()))],
      [
        'a delay',
        (read) =>
          createMachine(
            {
              id: 'server',
              initial: 'idle',
              states: { idle: { on: { go: 'later' } }, later: { after: { pause: {} } } },
            },
            { delays: { pause: () => Number(read()) } },
          ),
      ],
      [
        'something that catches errors',
        (read) => onGo(assign({ list: () => attemptAnyway(read) })),
      ],
    ];

    it.each(readers)('is refused for %s', (what, read) => {
      expect(() => go(onGo(assign({ list: () => [Number(read())] })))).toThrow(
        `[FL206] ${place} reads ${what}.\n` +
          '  Fix: use a timer (`after`), or take the value from the event or the input.',
      );
    });

    it.each(ways)('is detected in %s', (_where, chartWith) => {
      expect(() => go(chartWith(() => Date.now()))).toThrow(`[FL206] ${place} reads Date.now().`);
    });

    it('is detected in the first step', () => {
      const chart = createMachine({ id: 'server', context: () => ({ born: Date.now() }) });
      const problem = '[FL206] Chart "server", while starting, reads Date.now().';
      expect(() => stepperOf(chart).step(undefined, { kind: 'start' })).toThrow(problem);
      expect(() => publicStart(chart, undefined)).toThrow(problem);
    });
  });

  describe('a chart that mutates data', () => {
    const changes: readonly (readonly [
      title: string,
      change: (data: ReturnType<typeof context>) => void,
    ])[] = [
      ['adds to a list', ({ list }) => list.push(3)],
      ['removes from a list', ({ list }) => list.pop()],
      ['sorts a list', ({ list }) => list.sort()],
      ['sets a field', ({ record }) => (record.a = 2)],
      ['adds a field', ({ record }) => (record.b = 2)],
      ['deletes a field', ({ record }) => Reflect.deleteProperty(record, 'a') || delete record.a],
      ['replaces a list', (data) => (data.list = [])],
      ['redefines a field', ({ record }) => Object.defineProperty(record, 'a', { get: () => 1 })],
    ];

    it.each(changes)('is refused if it %s', (_title, change) => {
      const chart = onGo(assign(({ context: old }) => (change(old as never), old)));
      const problem = `[FL207] ${place} changes its context, its input or an event in place: `;
      expect(() => go(chart)).toThrow(problem);
      expect(() => goPublicly(chart)).toThrow(problem);
    });

    it('is refused if a guard does it', () => {
      const chart = createMachine({
        id: 'server',
        context: { list: [1] },
        initial: 'idle',
        states: {
          idle: {
            on: { go: { guard: ({ context: { list } }) => list.push(2) > 0, target: 'idle' } },
          },
        },
      });
      expect(() => go(chart)).toThrow('[FL207]');
    });

    it('is refused if it mutates the event, the input or a shared context', () => {
      const event = onGo(
        assign(
          ({ event: { list } }: { event: { list?: number[] } }) => (list?.push(1), {}),
        ) as never,
      );
      expect(() => go(event)).toThrow('[FL207]');
      const input = setup({
        types: { input: {} as { peers: string[] }, context: {} as { peers: string[] } },
      }).createMachine({ id: 'c', context: ({ input: { peers } }) => ({ peers: peers.sort() }) });
      expect(() =>
        stepperOf(input).step(undefined, { kind: 'start', input: { peers: ['b', 'a'] } }),
      ).toThrow(
        '[FL207] Chart "c", while starting, changes its context, its input or an event in place',
      );
      const shared = () =>
        createMachine({
          id: 'c',
          context: { list: [1] },
          entry: assign(({ context: old }) => (old.list.push(2), old)),
        });
      expect(() => stepperOf(shared()).step(undefined, { kind: 'start' })).toThrow('[FL207]');
      expect(() => publicStart(shared(), undefined)).toThrow('[FL207]');
    });
  });

  describe('a chart that never settles', () => {
    const problem =
      'takes eventless or raised transitions forever.\n' +
      '  Fix: add a guard to the `always` or `raise` that becomes false.';

    it('is stopped if its eventless transitions loop', () => {
      const chart = createMachine({
        id: 'server',
        initial: 'idle',
        states: { idle: { on: { go: 'a' } }, a: { always: 'b' }, b: { always: 'a' } },
      });
      expect(() => go(chart)).toThrow(`[FL209] ${place} ${problem}`);
      expect(() => goPublicly(chart)).toThrow(`[FL209] ${place} ${problem}`);
    });

    it('is stopped if it raises events in a loop, even in the first step', () => {
      const chart = createMachine({
        id: 'server',
        entry: raise({ type: 'tick' }),
        on: { tick: { actions: raise({ type: 'tick' }) } },
      });
      expect(() => stepperOf(chart).step(undefined, { kind: 'start' })).toThrow(
        `[FL209] Chart "server", while starting, ${problem}`,
      );
      expect(() => publicStart(chart, undefined)).toThrow(
        `[FL209] Chart "server", while starting, ${problem}`,
      );
    });
  });

  describe('a chart that throws', () => {
    const fix =
      'Fix: correct the guard or action; it must work for every event that can arrive here.';

    it('is reported with the place and the guard', () => {
      const chart = createMachine(
        {
          id: 'server',
          initial: 'idle',
          states: { idle: { on: { go: { guard: { type: 'isLong' }, target: 'idle' } } } },
        },
        {
          guards: {
            isLong: () => {
              throw new Error('no names');
            },
          },
        },
      );
      expect(() => go(chart)).toThrow(
        `[FL203] ${place} threw an error: Unable to evaluate guard 'isLong' in transition for event 'go' in state node 'server.idle': no names\n  ${fix}`,
      );
    });

    it('is reported with the cause', () => {
      const cause = new TypeError('undefined is odd');
      const error = caught(() =>
        go(
          onGo(
            assign(() => {
              throw cause;
            }),
          ),
        ),
      );
      expect(error).toMatchObject({ code: 'FL203', cause });
    });

    it.each<[unknown]>([['a word'], [undefined]])(
      'may throw %j, which is not an error',
      (thrown) => {
        const chart = onGo(
          assign(() => {
            throw thrown;
          }),
        );
        expect(() => go(chart)).toThrow(`[FL203] ${place} threw an error: ${String(thrown)}\n`);
      },
    );

    // XState does not throw here: it returns a snapshot with the status "error".
    it('is reported in the first step, where XState swallows the error', () => {
      const inContext = createMachine({
        id: 'server',
        context: () => {
          throw new Error('no input');
        },
      });
      const onEntry = createMachine({
        id: 'server',
        entry: assign(() => {
          throw new Error('no entry');
        }),
      });
      for (const [chart, message] of [
        [inContext, 'no input'],
        [onEntry, 'no entry'],
      ] as const) {
        const problem = `[FL203] Chart "server", while starting, threw an error: ${message}\n  Fix: correct the context or`;
        expect(() => stepperOf(chart).step(undefined, { kind: 'start' })).toThrow(problem);
        expect(() => publicStart(chart, undefined)).toThrow(problem);
      }
    });
  });

  it('A chart without an id is named after its role', () => {
    const chart = createMachine({ initial: 'on', states: { on: { entry: 'shine' } } });
    expect(() => stepperOf(chart, { name: 'lamp' })).toThrow(
      'State "on" of chart "lamp" uses the action "shine", which is not implemented.',
    );
  });

  describe('a chart that uses actors', () => {
    const parent = 'sends an event to its parent, but it runs without one.';
    const fix =
      'check the machine that invokes it; or send a message to a process: emit({ type, to }).';
    const users: readonly (readonly [title: string, chart: AnyStateMachine, problem: string])[] = [
      [
        'sends to a parent',
        onGo(sendParent({ type: 'x' })),
        `[FL204] ${place} ${parent}\n  Fix: ${fix}`,
      ],
      [
        'spawns by an unknown name',
        onGo(assign(({ spawn }) => ((spawn as (name: string) => void)('unknown'), {}))),
        `[FL210] ${place} spawns the actor "unknown", which is not implemented.`,
      ],
      [
        'sends to an actor that does not run',
        onGo(sendTo('other', { type: 'x' })),
        `[FL203] ${place} sends an event to "other", which is not an actor of this machine.\n  Fix: to send a message to another process, use send('other', { type: … })`,
      ],
      [
        'listens to an actor',
        onGo(assign(({ spawn }) => (spawn(child).subscribe(() => undefined), {}))),
        `[FL204] ${place} listens to an actor: subscribe() is out of reach.`,
      ],
      [
        'listens to itself',
        onGo(assign(({ self }) => (self.on('*', () => undefined), {}))),
        `[FL204] ${place} listens to an actor: on() is out of reach.`,
      ],
      [
        'sends to itself forever',
        onGo(assign(({ self }) => (self.send({ type: 'go' }), {}))),
        `[FL209] ${place} takes eventless or raised transitions forever.`,
      ],
    ];

    it.each(users)('is refused if it %s', (_title, chart, problem) => {
      expect(() => go(chart)).toThrow(problem);
    });
  });

  describe('a chart that enqueues its own actions', () => {
    it("is refused if an action isn't implemented", () => {
      const effect = onGo(
        enqueueActions(({ enqueue }) => {
          enqueue('missing' as never);
        }),
      );
      expect(() => go(effect)).toThrow(
        `[FL210] ${place} uses the action "missing", which is not implemented.`,
      );
      const guard = onGo(enqueueActions(({ check }) => void check('missing' as never)));
      expect(() => go(guard)).toThrow(
        `[FL210] ${place} uses the guard "missing", which is not implemented.`,
      );
    });
  });

  describe("a chart with a context that isn't plain data", () => {
    it.each([
      ['an error', new Error('no'), 'an instance of Error'],
      ['a symbol', Symbol('s'), 'Symbol(s)'],
    ])('is refused for %s, with its location', (_name, value, named) => {
      expect(() => go(onGo(assign({ record: { votes: [value] } as never })))).toThrow(
        `[FL202] The value at record.votes[0] in the context of chart "server" is ${named}, which is not plain data.`,
      );
    });
  });
});

function go(chart: AnyStateMachine): void {
  const stepper = stepperOf(chart);
  stepper.step(stepper.step(undefined, { kind: 'start' }).next, {
    kind: 'event',
    event: { type: 'go', list: [1] } as { type: string },
  });
}

function goPublicly(chart: AnyStateMachine): void {
  publicStep(chart, publicStart(chart, undefined).next, { kind: 'event', event: { type: 'go' } });
}

function caught(run: () => void): unknown {
  try {
    run();
  } catch (error) {
    return error;
  }
  return undefined;
}

function attemptAnyway(read: () => unknown): number[] {
  try {
    return [Number(read())];
  } catch {
    return [];
  }
}

/** The current globals. The tests check that the same functions are restored in the same places. */
const globals = () => [
  Object.getOwnPropertyDescriptor(globalThis, 'Date'),
  Object.getOwnPropertyDescriptor(Math, 'random'),
  Object.getOwnPropertyDescriptor(performance, 'now'),
  Object.getOwnPropertyDescriptor(crypto, 'randomUUID'),
  Object.getOwnPropertyDescriptor(crypto, 'getRandomValues'),
];

const random = { kind: 'clock', name: 'Math.random()' };

describe('forbid clock', () => {
  afterEach(() => {
    vi.useRealTimers();
    vi.restoreAllMocks();
  });

  describe('withoutClock', () => {
    it('returns the result', () => {
      expect(withoutClock(() => 1)).toEqual({ value: 1, failure: undefined, used: undefined });
      expect(withoutClock(() => undefined)).toEqual({
        value: undefined,
        failure: undefined,
        used: undefined,
      });
    });

    it('rethrows any value', () => {
      const thrown: unknown = undefined;
      expect(
        withoutClock(() => {
          throw thrown;
        }),
      ).toEqual({ value: undefined, failure: { error: undefined }, used: undefined });
    });

    it('throws when the clock is read, and names the first use', () => {
      const { failure, used } = withoutClock(() => {
        try {
          Math.random();
        } catch {
          return Date.now();
        }
        return 0;
      });
      expect(used).toEqual(random);
      expect(failure?.error).toEqual(new Error('Date.now() is out of reach.'));
    });

    it("allows dates that don't depend on the clock", () => {
      const { value } = withoutClock(() => [
        new Date(5).getTime(),
        new Date(2020, 1).getFullYear(),
        Date.UTC(1970, 0, 2),
        Date.parse('1970-01-03T00:00:00Z'),
        new Date(5) instanceof Date,
      ]);
      expect(value).toEqual([5, 2020, 86_400_000, 172_800_000, true]);
    });

    it('restores all globals', () => {
      const before = globals();
      withoutClock(() => 1);
      expect(globals()).toEqual(before);
      expect(Math.random()).toBeLessThan(1);
    });

    it('restores all globals after an error or a clock read', () => {
      const before = globals();
      withoutClock(() => {
        throw new Error('broken');
      });
      withoutClock(() => new Date());
      expect(globals()).toEqual(before);
      expect(new Date().getFullYear()).toBeGreaterThan(2000);
    });

    it('restores globals in the right order when nested', () => {
      const before = globals();
      const { value } = withoutClock(() => withoutClock(() => Math.random()).used);
      expect(value).toEqual(random);
      expect(globals()).toEqual(before);
    });

    it('restores a clock that was already replaced', () => {
      vi.useFakeTimers({ now: 12_345 });
      vi.spyOn(Math, 'random').mockReturnValue(0.25);
      expect(withoutClock(() => Math.random()).used).toEqual(random);
      expect(Date.now()).toBe(12_345);
      expect(Math.random()).toBe(0.25);
    });

    const weekday = new Intl.DateTimeFormat('en', { weekday: 'long', timeZone: 'UTC' });
    class Day extends Date {}

    it.each<[string, () => unknown]>([
      ['new Date()', () => Date()],
      ['new Date()', () => new Date()],
      ['new Date()', () => Reflect.construct(Date, []) as unknown],
      ['Date.now()', () => new Date(Date.now())],
      ['performance.now()', () => performance.now()],
      ['process.hrtime()', () => process.hrtime()],
      ['process.hrtime.bigint()', () => process.hrtime.bigint()],
      ['process.uptime()', () => process.uptime()],
      ['Intl.DateTimeFormat().format()', () => new Intl.DateTimeFormat('en').format()],
      ['Intl.DateTimeFormat().format()', () => weekday.format()],
      ['Intl.DateTimeFormat().format()', () => [undefined].map(weekday.format)],
      ['Intl.DateTimeFormat().formatToParts()', () => weekday.formatToParts()],
      ['crypto.randomUUID()', () => crypto.randomUUID()],
      ['crypto.getRandomValues()', () => crypto.getRandomValues(new Uint8Array(1))],
      ['setTimeout()', () => setTimeout(() => undefined, 1)],
      ['setInterval()', () => setInterval(() => undefined, 1)],
      ['setImmediate()', () => setImmediate(() => undefined)],
      ['fetch()', () => fetch('http://127.0.0.1:9/')],
    ])('refuses %s', (name, read) => {
      expect(withoutClock(read).used).toEqual({ kind: 'clock', name });
    });

    it('formats given dates, and the current date outside a step', () => {
      const { value } = withoutClock(() => [
        weekday.format(0),
        weekday.formatToParts(new Date(0))[0]?.value,
        new Day(5).getTime(),
      ]);
      expect(value).toEqual(['Thursday', 'Thursday', 5]);
      expect(weekday.format()).toMatch(/day$/);
      expect(weekday.format).toBe(weekday.format);
      expect(process.hrtime()).toHaveLength(2);
    });
  });

  describe('refuseInSteps', () => {
    it('detects a function that was extracted beforehand', () => {
      const library = { dice: () => 4 };
      refuseInSteps(library, 'dice', refusal('dice()'));
      const { dice } = library;
      expect(withoutClock(() => dice()).used).toEqual({ kind: 'clock', name: 'dice()' });
      expect(dice()).toBe(4);
    });

    it('names the kind of use', () => {
      const program = { exit: () => 0 };
      refuseInSteps(program, 'exit', refusal('process.exit()', 'exit'));
      expect(withoutClock(() => program.exit()).used).toEqual({
        kind: 'exit',
        name: 'process.exit()',
      });
    });
  });
});

const later = () => Promise.resolve(false) as unknown as boolean;
const failing = () => Promise.reject(new Error('no')) as unknown as boolean;
const named = setup({ guards: { isReady: later } });

function refusePromisesGo(chart: AnyStateMachine): unknown {
  const stepper = stepperOf(chart);
  return stepper.step(stepper.step(undefined, { kind: 'start' }).next, {
    kind: 'event',
    event: { type: 'go' },
  }).next.snapshot.context;
}

describe('an asynchronous guard', () => {
  it.each<[string, string, AnyStateMachine]>([
    [
      'that has a name',
      'the guard "isReady"',
      named.createMachine({ id: 'server', on: { go: { guard: 'isReady', actions: [] } } }),
    ],
    [
      'that is combined with others',
      'a guard',
      createMachine({ id: 'server', on: { go: { guard: and([() => true, not(later)]) } } }),
    ],
    [
      'that is rejected',
      'a guard',
      createMachine({ id: 'server', on: { go: { guard: failing, actions: [] } } }),
    ],
    [
      'that an action checks',
      'a guard',
      createMachine({
        id: 'server',
        on: { go: { actions: enqueueActions(({ check }) => void check(later)) } },
      }),
    ],
  ])('is refused: one %s', (_, name, chart) => {
    expect(() => refusePromisesGo(chart)).toThrow(
      `[FL215] Chart "server", in state "{}" on event "go", asks ${name}, which is asynchronous: XState treats the returned promise as true.\n` +
        '  Fix: make the guard return true or false. Do the asynchronous work elsewhere, and pass its result in an event.',
    );
  });

  it('is distinguished from a synchronous one', () => {
    const chart = setup({ guards: { isReady: () => true } }).createMachine({
      context: { n: 0 },
      on: { go: { guard: and(['isReady', not(() => false)]), actions: assign({ n: 1 }) } },
    });
    expect(refusePromisesGo(chart)).toEqual({ n: 1 });
  });
});

/** The context after the event `go`, for each way of computing a step. */
function afterGo(chart: AnyStateMachine, process: string): readonly unknown[] {
  const stepper = stepperOf(chart).as(process);
  const go = { type: 'go' };
  const slow = publicStep(
    chart,
    publicStart(chart, undefined, { id: process }).next,
    { kind: 'event', event: go },
    {
      id: process,
    },
  );
  const actor = createActor(chart, { id: process }).start();
  actor.send(go);
  const fast = stepper.step(stepper.step(undefined, { kind: 'start' }).next, {
    kind: 'event',
    event: go,
  });
  return [fast.next.snapshot, slow.next.snapshot, actor.getSnapshot()].map(
    ({ context }) => context as unknown,
  );
}

describe('self', () => {
  it('has the process id, at startup and later', () => {
    const chart = createMachine({
      context: ({ self }) => ({ me: self.id, leader: '' }),
      on: { go: { actions: assign({ leader: ({ self }) => self.id }) } },
    });
    const context = { me: 'node2', leader: 'node2' };
    expect(afterGo(chart, 'node2')).toEqual([context, context, context]);
  });

  it('has the snapshot from before the step', () => {
    const chart = createMachine({
      context: { before: '' },
      initial: 'idle',
      states: {
        idle: { on: { go: 'busy' } },
        busy: { entry: assign({ before: ({ self }) => JSON.stringify(self.getSnapshot().value) }) },
      },
    });
    expect(afterGo(chart, 'node1')).toEqual(Array(3).fill({ before: '"idle"' }));
  });

  it('has no snapshot during startup, like XState', () => {
    const chart = createMachine({
      id: 'early',
      context: ({ self }) => ({ value: self.getSnapshot().status }),
    });
    expect(() => stepperOf(chart).step(undefined, { kind: 'start' })).toThrow(
      '[FL203] Chart "early", while starting, threw an error: Snapshot can\'t be read while the actor initializes itself',
    );
  });

  it('refuses access to its session id, even if the chart catches the error', () => {
    const sessionOf = (self: { readonly sessionId: string }) => {
      try {
        return self.sessionId;
      } catch {
        return '';
      }
    };
    const chart = createMachine({
      id: 'session',
      context: ({ self }) => ({ session: sessionOf(self) }),
    });
    const message =
      '[FL214] Chart "session", while starting, reads self.sessionId, which XState generates anew for each actor that runs.\n' +
      '  Fix: use self.id: it is the id of the process.';
    expect(() => stepperOf(chart).step(undefined, { kind: 'start' })).toThrow(message);
    expect(() => publicStart(chart, undefined)).toThrow(message);
  });

  it("can't be subscribed to", () => {
    const chart = createMachine({
      id: 'watcher',
      context: {},
      on: {
        go: {
          actions: assign(({ self }) => {
            self.subscribe(() => undefined);
            return {};
          }),
        },
      },
    });
    const stepper = stepperOf(chart);
    expect(() =>
      stepper.step(stepper.step(undefined, { kind: 'start' }).next, {
        kind: 'event',
        event: { type: 'go' },
      }),
    ).toThrow(
      '[FL204] Chart "watcher", in state "{}" on event "go", listens to an actor: subscribe() is out of reach.',
    );
  });
});
