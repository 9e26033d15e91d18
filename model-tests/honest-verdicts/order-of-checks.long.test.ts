import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { assign, createMachine, fromPromise, type AnyStateMachine } from 'xstate';
import {
  alterChart,
  check,
  checkJson,
  checkSync,
  checkText,
  defineProtocol,
  mutate,
  mutateJson,
  plainPalette,
  protocolOfMachine,
  replayTrace,
  role,
  Simulation,
  traceToJson,
  walk,
  walkJson,
  type CheckResult,
  type Protocol,
} from '../../src/index.ts';
import { modelOf } from '#faultline';
import {
  expectCaught,
  expectHolds,
  expectNever,
  expectNoViolation,
} from '../../src/testing/index.ts';
import { publicStart, publicStep } from '../../src/engine/reference/public-step.ts';
import { sharedCharts, type SharedCharts } from './shared-charts.ts';

const countOf = ({ context }: { readonly context: unknown }) => (context as { n: number }).n;

function protocolWith(chart: AnyStateMachine, nMax = 3): Protocol {
  const overshoot = { on: { go: { actions: assign({ n: 9 }) } } };
  return defineProtocol({
    id: 'shared',
    roles: () => ({ a: role(chart, { count: 2, symmetric: true, stimuli: ['go'] }) }),
    properties: ({ invariant }) => ({
      small: invariant('n is small', (view) => view.processes.every((one) => countOf(one) <= nMax)),
    }),
    mutations: {
      overshoots: {
        says: 'n jumps to 9',
        violates: 'small',
        charts: { a: (own) => alterChart(own, overshoot as never) },
      },
    },
  });
}

/** What several checks share: the user's machines, and protocols that were declared once. */
function objectsOf({ chart, relative }: SharedCharts) {
  let alone: Protocol | undefined;
  return {
    chart,
    relative,
    protocol: protocolWith(chart),
    ofRelative: protocolWith(relative),
    alone: () => (alone ??= protocolOfMachine(relative)),
  };
}

type Objects = ReturnType<typeof objectsOf>;

const about = { spec: 'shared', seconds: 0 };

function shown(result: CheckResult): unknown {
  // The estimate of the memory may differ by a few bytes.
  const { searches, ...json } = { ...checkJson(result, about), bytes: 0 };
  // Searches take turns by the clock.
  if (searches !== undefined) return [json.verdict, json.assumed, json.doubts];
  return [
    json,
    checkText(
      { ...result, bytes: 0 },
      { ...about, columns: 100, unicode: true, palette: plainPalette },
    ),
  ];
}

function simulated(protocol: Protocol): unknown {
  const simulation = new Simulation(modelOf(protocol));
  while (simulation.length < 4 && simulation.choices().length > 0) simulation.take(0);
  const file = traceToJson(simulation.trace(), about);
  return [file, traceToJson(replayTrace(protocol, file), about)];
}

/** Each kind of check. It returns all that a user gets from it. */
const kinds = {
  checkSync: ({ protocol }) => shown(checkSync(protocol)),
  'checkSync of the relative': ({ ofRelative }) => shown(checkSync(ofRelative)),
  symmetry: ({ protocol }) => shown(checkSync(protocol, { symmetry: true })),
  auto: async ({ ofRelative }) => shown(await check(ofRelative, { search: 'auto' })),
  symbolic: async ({ protocol }) => shown(await check(protocol, { symbolic: true })),
  walk: async ({ protocol }) =>
    walkJson(await walk(protocol, { seed: 1, walks: 3, depth: 8 }), about),
  expectHolds: ({ protocol }) => shown(expectHolds(protocol)),
  expectCaught: ({ protocol }) => shown(expectCaught(protocol, 'overshoots')),
  expectNoViolation: ({ ofRelative }) =>
    expectNoViolation(ofRelative, { seed: 1, runs: 2, stepsMax: 8 }),
  expectNever: ({ chart }) => shown(expectNever(chart, (state) => countOf(state) > 3)),
  'failing expectNever': ({ relative }) => expectNever(relative, (state) => countOf(state) >= 0),
  'machine alone': async ({ alone }) => shown(await check(alone())),
  'machine alone, cut short': ({ alone }) => shown(checkSync(alone(), { statesMax: 1 })),
  mutate: async ({ protocol }) => mutateJson(await mutate(protocol), about),
  'simulation and replay': ({ protocol }) => simulated(protocol),
  'simulation of the machine alone': ({ alone }) => simulated(alone()),
} satisfies Record<string, (objects: Objects) => unknown>;

type Kind = keyof typeof kinds;
const allKinds = Object.keys(kinds) as Kind[];

/** The result of a check or its error, as text. */
async function outcomeOf(kind: Kind, objects: Objects): Promise<string> {
  try {
    return JSON.stringify((await kinds[kind](objects)) ?? null, undefined, 1);
  } catch (error) {
    return `throws ${(error as Error).message.replace(/; [\d.]+ s, .*/, '')}`;
  }
}

let warnings: string[] = [];

beforeEach(() => {
  vi.spyOn(console, 'warn').mockImplementation((text: string) => void warnings.push(text));
});

afterEach(() => {
  vi.restoreAllMocks();
});

describe.each(Object.entries(sharedCharts))('checks of a chart that %s', (_, makeCharts) => {
  const run = async (kind: Kind, objects: Objects) => {
    warnings = [];
    return { outcome: await outcomeOf(kind, objects), warnings };
  };
  const fresh = new Map<Kind, Awaited<ReturnType<typeof run>>>();

  beforeEach(async () => {
    if (fresh.size > 0) return;
    for (const kind of allKinds) fresh.set(kind, await run(kind, objectsOf(makeCharts())));
  });

  async function expectSameInOrder(order: readonly Kind[]): Promise<void> {
    const objects = objectsOf(makeCharts());
    for (const [at, kind] of order.entries()) {
      const after = order.slice(0, at).join(', ');
      expect(await run(kind, objects), `${kind} after ${after}`).toEqual(fresh.get(kind));
    }
  }

  it('give the same results after each other kind, and after themselves', async () => {
    // Each ordered pair of kinds occurs in one of these.
    await expectSameInOrder([...allKinds, ...allKinds]);
    await expectSameInOrder(allKinds.toReversed());
  });

  it('give the same results in shuffled orders', async () => {
    const orders = fc.shuffledSubarray(allKinds, { minLength: allKinds.length });
    for (const order of await fc.sample(orders, { seed: 87, numRuns: 2 }))
      await expectSameInOrder(order);
  });

  it('give the same results if they run at the same time', async () => {
    const objects = objectsOf(makeCharts());
    const together = ['machine alone', 'symbolic', 'mutate', 'walk', 'auto'] as const;
    const outcomes = await Promise.all(together.map((kind) => outcomeOf(kind, objects)));
    expect(outcomes).toEqual(together.map((kind) => fresh.get(kind)!.outcome));
  });
});

describe('a protocol whose chart was checked alone before', () => {
  it('may not draw random numbers', () => {
    const chart = createMachine({
      context: { n: 0 },
      on: { go: { actions: assign({ n: () => Math.random() }) } },
    });
    expectNever(chart, ({ context }) => context.n < 0);
    expect(() => expectHolds(protocolWith(chart, 0.9))).toThrow(/FL206.*reads Math\.random\(\)/);
  });

  it('may not read the clock, in a copy from provide() either', () => {
    const chart = createMachine(
      { context: { n: 0 }, on: { go: { guard: 'isLate', actions: assign({ n: 1 }) } } },
      { guards: { isLate: ({ context }) => Date.now() > 2e12 + context.n } },
    );
    protocolOfMachine(chart);
    expect(() => checkSync(protocolWith(chart.provide({})))).toThrow(/FL206.*reads Date\.now\(\)/);
  });
});

describe('a protocol of a machine that is checked twice', () => {
  const chart = createMachine({
    context: { n: 0 },
    on: {
      go: {
        guard: ({ context }) => context.n < 40,
        actions: assign(({ context }) => {
          if (context.n !== 39) return { n: context.n + 1 };
          return { n: (context.n += 1 + Math.floor(Math.random())) };
        }),
      },
    },
  });

  it('reports only what each check has reached', () => {
    const protocol = protocolOfMachine(chart);
    const first = shown(checkSync(protocol, { statesMax: 5 }));
    expect(JSON.stringify(shown(checkSync(protocol)))).toMatch(/in place.*Math\.random/);
    expect(shown(checkSync(protocol, { statesMax: 5 }))).toEqual(first);
    expect(JSON.stringify(first)).not.toMatch(/in place|Math\.random/);
  });
});

describe('after a check', () => {
  it('the globals of the empty browser are gone', async () => {
    expectNever(sharedCharts['draws a random number']!().chart, () => false);
    await Promise.resolve();
    expect(['window', 'document'].filter((name) => name in globalThis)).toEqual([]);
  });

  it('the events and answers that a role declares can be changed', () => {
    const event = { type: 'go', items: [1] };
    const chosen = { type: 'go', items: [2] };
    const answer = { items: [3] };
    const chart = createMachine({
      context: { items: [0] },
      invoke: {
        id: 'load',
        src: fromPromise(async () => answer),
        onDone: { actions: assign(({ event }) => event.output as typeof answer) },
      },
      on: { go: { actions: assign({ items: ({ event }) => event.items as number[] }) } },
    });
    const actors = { load: { done: [answer] } };
    const roles = () => ({
      a: role(chart, { stimuli: [event], actors }),
      b: role(chart, {
        stimuli: ({ context }) => (context.items[0] === 0 ? [chosen] : []),
        actors,
      }),
    });
    const protocol = defineProtocol({ id: 'declared', roles });
    checkSync(protocol);
    simulated(protocol);
    const isWrong = ({ context }: { context: { items: number[] } }) => context.items[0] === 1;
    expect(() => expectNever(chart, isWrong, { events: [event], actors })).toThrow('gets into');
    const objects = [event, event.items, chosen, chosen.items, answer, answer.items];
    expect(objects.map((one) => Object.isFrozen(one))).toEqual(objects.map(() => false));
  });

  it('a replay may take as many eventless transitions as before', () => {
    const chart = createMachine({
      context: { n: 0, end: 0 },
      always: {
        guard: ({ context }) => context.n < context.end,
        actions: assign({ n: ({ context }) => context.n + 1 }),
      },
      on: { go: { actions: assign({ end: Infinity }) }, count: { actions: assign({ end: 2000 }) } },
    });
    const start = publicStart(chart, undefined).next;
    const replay = (type: string) => publicStep(chart, start, { kind: 'event', event: { type } });
    expect(() => replay('go')).toThrow('[FL209]');
    expect(countOf(replay('count').next.snapshot)).toBe(2000);
  });
});
