import { checkSync, defineProtocol, modelOf, role, send, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import {
  assign,
  createMachine,
  enqueueActions,
  fromCallback,
  fromPromise,
  fromTransition,
  raise,
  sendParent,
  sendTo,
  spawnChild,
  type AnyActorRef,
} from 'xstate';
import { System } from '../../../src/engine/system/system.ts';
import { withTick } from '../../../src/engine/system/time/tick-length.ts';
import { startTime } from '../../../src/protocol/clock-time.ts';
import type { View } from '../../../src/protocol/view.ts';
import { Random } from '../../../src/base/random.ts';
import { Cases, type Unsupported } from '../../../src/searches/zones/cases.ts';
import { Instrumenter } from '../../../src/searches/zones/code/instrumenter.ts';
import { Terms } from '../../../src/searches/zones/terms.ts';
import { ZoneRun } from '../../../src/searches/zones/zone-run.ts';
import { findMissingState, walkedStatesOf } from './comparison.ts';
import { stamping } from './small-protocols.ts';

function zonesOf(protocol: Protocol): ZoneRun {
  const run = new ZoneRun(modelOf(protocol));
  while (run.open.size > 0 && run.work < 3e6 && run.advance(1000));
  return run;
}

/** What zones alone say about the only property, or why they withdraw. */
function verdictOf(protocol: Protocol): string {
  const { traces, proved, obstacle } = zonesOf(protocol);
  if (traces.size > 0) return 'violated';
  return proved.size > 0 ? 'holds' : ((obstacle as Unsupported | undefined)?.why ?? 'unknown');
}

const seconds = (ms = Date.now()) => Math.floor(ms / 1000);
const iso = (ms = Date.now()) => new Date(ms).toISOString();

/** A process that must stay in the state `good`. */
function alone(good: object, options: object = {}, context: object = {}): Protocol {
  const chart = createMachine({
    context,
    initial: 'good',
    states: { good, bad: { id: 'bad' } },
  } as never);
  return defineProtocol({
    id: 'alone',
    roles: () => ({ node: role(chart, options as never) }),
    time: { timeouts: 'timed', tick: 1000 },
    properties: ({ invariant }) => ({
      safe: invariant('it stays good', (view) => !(view as View).process('node').matches('bad')),
    }),
  });
}

interface Format {
  /** The time after some milliseconds. */
  readonly after: (ms: number) => unknown;
  readonly isPast: (time: never) => boolean;
}

const formats = {
  dates: {
    after: (ms) => new Date(new Date().getTime() + ms),
    isPast: (time: Date | string) => new Date(time) <= new Date(),
  },
  'ISO texts': { after: (ms) => iso(Date.now() + ms), isPast: (time: string) => time <= iso() },
  'unrounded seconds': {
    after: (ms) => (Date.now() + ms) / 1000,
    isPast: (time: number) => time <= Date.now() / 1000,
  },
  floor: { after: (ms) => seconds() + ms / 1000, isPast: (time: number) => time <= seconds() },
  ceil: {
    after: (ms) => Math.ceil((Date.now() + ms) / 1000),
    isPast: (time: number) => time * 1000 <= Date.now(),
  },
} satisfies Record<string, Format>;

/**
 * A client gets a token for 30 s, and uses it for some time after it has asked. The server must
 * never see an expired token.
 */
function tokens({ after, isPast }: Format, useMs: number): Protocol {
  const server = createMachine({
    types: { events: {} as { type: string; token: string } },
    initial: 'good',
    states: {
      good: {
        on: {
          ask: {
            actions: send('client', () => ({
              type: 'grant',
              token: JSON.stringify({ until: after(30_000) }),
            })),
          },
          use: {
            guard: ({ event }) => isPast((JSON.parse(event.token) as { until: never }).until),
            target: 'bad',
          },
        },
      },
      bad: {},
    },
  });
  const client = createMachine({
    types: { events: {} as { type: string; token?: string } },
    context: { token: '' },
    initial: 'idle',
    states: {
      idle: { on: { go: 'working' } },
      working: {
        entry: send('server', { type: 'ask' }),
        on: { grant: { actions: assign({ token: ({ event }) => event.token! }) } },
        after: {
          [useMs]: {
            target: 'idle',
            actions: send('server', ({ context }) => ({ type: 'use', token: context.token })),
          },
        },
      },
    },
  });
  return defineProtocol({
    id: 'tokens',
    roles: () => ({ server: role(server), client: role(client, { stimuli: ['go'] }) }),
    time: { timeouts: 'timed', tick: 1000, delayMax: 1 },
    properties: ({ invariant }) => ({
      safe: invariant('no token has expired', (view) => view.process('server').matches('good')),
    }),
  });
}

/** An entry may be swept after one time, and is served until another. */
function cache({ after, isPast }: Format, sweepMs: number, serveMs: number): Protocol {
  const fresh = () => ({ sweep: after(sweepMs), serve: after(serveMs) });
  const guard = ({ context }: { context: Record<'sweep' | 'serve', never> }) =>
    isPast(context.sweep) && !isPast(context.serve);
  return alone(
    { on: { renew: { actions: assign(fresh) }, read: { guard, target: 'bad' } } },
    { stimuli: ['renew', 'read'] },
    fresh,
  );
}

describe('Times in other formats', () => {
  it.each([
    ['dates', 29_000],
    ['ISO texts', 29_000],
    ['unrounded seconds', 29_000],
    ['floor', 28_001],
    ['ceil', 29_000],
  ] as const)('are sent: %s first fail at %i ms', (name, ms) => {
    expect([ms - 1, ms, 40_000].map((useMs) => verdictOf(tokens(formats[name], useMs)))).toEqual([
      'holds',
      'violated',
      'violated',
    ]);
  });

  it.each([
    ['dates', 46_301, 46_300],
    ['ISO texts', 46_301, 46_300],
    ['unrounded seconds', 46_301, 46_300],
    ['ceil', 46_301, 45_300],
  ] as const)('are stored: %s have a narrow window', (name, bugMs, fixMs) => {
    expect([bugMs, fixMs].map((ms) => verdictOf(cache(formats[name], 46_300, ms)))).toEqual([
      'violated',
      'holds',
    ]);
  });

  it('show a bug of rounding that ticks miss', () => {
    const early = tokens(formats.floor, 28_500);
    expect(checkSync(early).verdict).toBe('violated');
    expect(zonesOf(early).traces.size).toBe(1);
  });

  it('show a bug that only a later period of a timer has', () => {
    // The first period begins with a whole second. The third spans three starts of seconds.
    const stamp = () => ({ since: seconds() });
    const guard = ({ context }: { context: { since: number } }) => seconds() - context.since > 2;
    const again = { target: 'good', reenter: true, actions: assign(stamp) };
    const periodic = (ms: number) =>
      alone({ after: { [ms]: [{ guard, target: 'bad' }, again] } }, {}, stamp);
    expect([2000, 2400].map((ms) => verdictOf(periodic(ms)))).toEqual(['holds', 'violated']);
  });

  it('get no proof if a delay ends at a whole second', () => {
    const delay = () => 1000 * (seconds() + 5) - Date.now();
    expect(verdictOf(alone({ entry: raise({ type: 'due' }, { delay }) }))).toContain(
      'computes a delay from the seconds',
    );
  });

  it('give no counterexample from guesses that contradict each other', () => {
    expect(verdictOf(cache(formats.floor, 46_000, 46_000))).toBe('unknown');
  });

  it.each<(one: number, other: number) => unknown>([
    (a, b) => [
      seconds(a) < seconds(b) + 1,
      seconds(a) === seconds(b),
      seconds(a) - seconds(b) > 0.5,
    ],
    (a, b) => [seconds(a) * 1000 + 1 >= b, a < 1000 * Math.ceil(b / 1000)],
    (a, b) => [Math.round(a / 1000) <= b / 1000 - 1, a - seconds(a) * 1000 > 499],
    (a, b) => [
      seconds(a - b) >= 1,
      Math.ceil((a - b) / 1000) < 0,
      Math.trunc(a / 1000 - b / 1000) === 0,
    ],
    (a, b) => [
      a / 1000 + 1 > b / 1000,
      (a - b) / 1000 <= 0.5,
      (a / 1000) * 1000,
      parseInt(`${b / 1000}`),
    ],
    (a, b) => [
      Math.max(seconds(a + 1), seconds(b - 1)),
      seconds(seconds(a) * 1000 - 1),
      !seconds(a),
    ],
    (a, b) => [
      iso(a) > iso(b),
      iso(a) === iso(b),
      iso(a).localeCompare(iso(b)),
      iso(a) > '',
      iso(a) > iso(0),
      iso(a) === 'never',
    ],
    (a, b) => [
      +new Date(a) - Date.parse(iso(b)),
      new Date(a) > new Date(0),
      structuredClone(new Date(seconds(b) * 1000)),
      new Date(new Date(a)).toJSON(),
    ],
  ])('agree with JavaScript around the ends of seconds: %#', (compute) => {
    const terms = new Terms();
    const instrumenter = new Instrumenter(terms);
    const variables = [terms.zero, terms.now, terms.variable('stamp', 'time', '')];
    const cases = new Cases(terms.decider, () =>
      instrumenter.call(
        compute,
        undefined,
        variables.slice(1).map(({ symbol }) => symbol),
      ),
    );
    const times = [0, 1000, 2000].flatMap((ms) =>
      [0, 1, 2, 499, 500, 998, 999].map((rest) => startTime + ms + rest),
    );
    for (const point of times.flatMap((a) => times.map((b) => [0, a, b] as const))) {
      const fill = terms.filling(variables, point);
      const right = cases
        .split(
          point.flatMap((one) => point.map((other) => one - other)),
          variables,
        )
        .filter(({ guesses }) =>
          guesses.every(
            ({ plus, minus, most, isTrue }) =>
              fill(plus.symbol) - fill(minus.symbol) <= most === isTrue,
          ),
        );
      expect(right.map(({ value, error }) => error ?? fill(value))).toEqual([
        compute(point[1], point[2]),
      ]);
    }
  });

  it.each<[string, (stamp: number) => unknown]>([
    ['adds a fraction', (stamp) => stamp + 1050 * 0.01],
    ['computes with', (stamp) => stamp / 60_000],
    ['computes with', (stamp) => ((Date.now() - stamp) / 1000) * 1000],
    ['computes with', (stamp) => Number.isInteger(stamp / 1000)],
    ['computes with', (stamp) => iso(stamp).toLowerCase()],
    ['has rounding errors', (stamp) => stamp / 1000 + 0.1],
    ['mixes seconds', (stamp) => seconds(stamp) < Date.now()],
    ['may compute with', (stamp) => new Date(stamp).getDay()],
    ['may compute with', (stamp) => new Date(stamp).setSeconds(0)],
    ['may compute with', (stamp) => iso(stamp).slice(0, 10)],
    ['reads the characters', (stamp) => iso(stamp).split('T')],
    ['reads the characters', (stamp) => `${stamp / 1000}`.includes('.')],
    ['orders texts', (stamp) => iso(stamp) < '2030'],
    ['compares a fixed date', (stamp) => new Date(stamp) < new Date('2030-01-01')],
    ['compares a fixed date', (stamp) => seconds(stamp) < 2 ** 31],
    ['makes a date from', (stamp) => new Date(seconds(stamp))],
    ['converts an object', (stamp) => new Error(new Date(stamp) as never)],
  ])('get no proof from code that %s: %#', (reason, use) => {
    expect(verdictOf(stamping((stamp) => use(stamp) === null))).toContain(reason);
  });
});

/** What the functions of the charts below read. */
interface Given {
  readonly context: { at: number; count: number; child: AnyActorRef };
  readonly event: { type: string; output: number; count: number; snapshot: { context: number } };
  readonly input: number;
}
const assigning = (change: (given: Given) => object) => assign(change as never);
const request = fromPromise(() => Promise.resolve(0));

/** Each is safe up to a limit of 76, and no further. */
const withActors: Readonly<Record<string, (limit: number) => Protocol>> = {
  'a promise that answers between two ticks': (limit) =>
    alone(
      {
        entry: assigning(({ context }) => ({ at: Date.now(), count: context.count + 1 })),
        invoke: {
          id: 'renew',
          src: request,
          input: ({ context }: Given) => context.at,
          onDone: [
            {
              guard: ({ context, event }: Given) => Date.now() - context.at > event.output,
              target: 'bad',
            },
            { target: 'good', reenter: true },
          ],
        },
        after: { [limit]: { target: 'good', reenter: true } },
      },
      { actors: { renew: { done: [76, 5000] } } },
      { at: 0, count: 0 },
    ),
  'a child with times in its input, its delay and its output': (limit) =>
    alone({
      entry: assigning(() => ({ at: Date.now() })),
      invoke: {
        src: createMachine(
          {
            context: ({ input }: Given) => ({ at: input }),
            initial: 'first',
            states: {
              first: { after: { 19: 'second' } },
              second: { after: { rest: 'done' } },
              done: { type: 'final' },
            },
            output: () => new Date(),
          } as never,
          { delays: { rest: ({ context }: Given) => context.at - Date.now() } } as never,
        ),
        input: () => Date.now() + limit,
        onDone: [
          { guard: ({ context, event }: Given) => event.output - context.at > 76, target: 'bad' },
          { target: 'good', reenter: true },
        ],
      },
    }),
  'a spawned child that counts': (limit) => {
    const child = createMachine({
      context: { count: 0 },
      on: {
        add: {
          actions: enqueueActions(({ context, enqueue }) => {
            enqueue.assign({ count: context.count + 1 });
            if (context.count <= limit)
              enqueue(sendParent({ type: 'counted', count: context.count }));
          }),
        },
      },
    });
    return alone(
      {
        entry: assign({ child: ({ spawn }) => spawn(child, { id: 'child' }) }),
        on: {
          add: { actions: sendTo(({ context }) => context.child as AnyActorRef, { type: 'add' }) },
          counted: { guard: ({ event }: Given) => event.count === 77, target: 'bad' },
        },
      },
      { stimuli: ['add'] },
    );
  },
  'a reducer in the system': (limit) =>
    alone(
      {
        invoke: {
          systemId: 'sum',
          src: fromTransition((count) => Math.min(count + 1, limit), 0),
          onSnapshot: { guard: ({ event }: Given) => event.snapshot.context === 77, target: 'bad' },
        },
        on: {
          add: {
            actions: sendTo(({ system }) => system.get('sum') as AnyActorRef, { type: 'add' }),
          },
        },
      },
      { stimuli: ['add'] },
    ),
  'a callback whose event only a guard names': (limit) =>
    alone({
      entry: spawnChild(
        fromCallback(() => undefined),
        { id: 'socket' },
      ),
      on: {
        '*': { guard: ({ event }: Given) => event.type === 'closed' && limit > 76, target: 'bad' },
      },
    }),
};

describe('Actors', () => {
  it.each(Object.entries(withActors))('are followed: %s', (_, design) => {
    expect([76, 77].map((limit) => verdictOf(design(limit)))).toEqual(['holds', 'violated']);
    const system = new System({ ...withTick(modelOf(design(76)), 1), clocks: {} });
    expect(
      findMissingState(zonesOf(design(76)), walkedStatesOf(system, new Random(1))),
    ).toBeUndefined();
  });

  it('that never fail are listed beside a proof', () => {
    expect(
      checkSync(
        alone({
          invoke: { id: 'renew', src: request },
          after: { 1001: { target: 'good', reenter: true } },
        }),
      ),
    ).toMatchObject({
      verdict: 'holds',
      zones: { proved: ['safe'] },
      unfailing: ['renew'],
    });
  });

  it.each([
    ['needs a fixed name', spawnChild(request, { id: () => `job-${Date.now()}` })],
    [
      'calls a method of an actor',
      assign({ status: ({ spawn }) => spawn(request).getSnapshot().status }),
    ],
  ])('get no proof: %s', (reason, entry) => {
    expect(verdictOf(alone({ entry }))).toContain(reason);
  });
});
