import { checkSync, defineProtocol, role, strong, type Protocol } from '#faultline';
import { expectHolds } from 'faultline/testing';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { checkJson } from '../../../src/api/reports.ts';
import { plainPalette } from '../../../src/report/text-layout.ts';
import { summaryOf } from '../../../src/report/worded.fixture.ts';

/** A client that asks again with a higher number until its latest request is answered. */
function retrying(isAnswered: (attempt: number) => boolean, attemptsMax = 5): Protocol {
  const server = createMachine({
    on: {
      ask: {
        guard: ({ event }) => isAnswered(event.attempt as number),
        actions: emit(({ event }) => ({
          type: 'done',
          to: 'client',
          attempt: event.attempt as number,
        })),
      },
    },
  });
  const client = createMachine({
    context: { attempt: 0 },
    initial: 'asking',
    states: {
      asking: {
        entry: [
          assign({ attempt: ({ context }) => context.attempt + 1 }),
          emit(({ context }) => ({
            type: 'ask',
            to: 'server',
            attempt: context.attempt,
          })),
        ],
        on: {
          done: {
            guard: ({ context, event }) => event.attempt === context.attempt,
            target: 'served',
          },
        },
        after: { 100: { target: 'asking', reenter: true } },
      },
      served: {},
    },
  });
  return defineProtocol({
    id: 'retries',
    roles: () => ({ server: role(server), client: role(client) }),
    constraint: (view) => view.process('client').context.attempt <= attemptsMax,
    properties: ({ eventually }) => ({
      served: eventually('the client is served', (view) =>
        view.process('client').matches('served'),
      ),
    }),
  });
}

const livelock = retrying((attempt) => attempt === 1);

function lastLines(protocol: Protocol): string {
  const options = { columns: 300, unicode: true, palette: plainPalette, seconds: 0 };
  return summaryOf(checkSync(protocol), options);
}

describe('A liveness property under a constraint', () => {
  it('shows the step after which a growing counter hides a livelock', () => {
    const text = lastLines(livelock);
    expect(text).toMatch(/How the goal of served gets out of reach:\n[^]* 1 .*timeout 100/);
    expect(text.split('\n').slice(-4)).toEqual([
      "The bounds cut off behaviors that were still waiting for the goal of served, so a livelock isn't ruled out.",
      "After 1 step, the goal of served can no longer be reached within the bounds. The bounds are still 4 steps away. If larger bounds don't make this path longer, suspect a livelock.",
      expect.stringMatching(/^This is no proof, because the constraint cut off /),
      expect.stringMatching(/^Holds within the constraint/),
    ]);
  });

  it('shows no path if the goal can always be reached', () => {
    const text = lastLines(retrying(() => true));
    expect(text).toContain('cut off behaviors that were still waiting');
    expect(text).not.toMatch(/no longer|out of reach/);
  });

  it('says that the bounds may be used up if only the last attempt fails', () => {
    expect(lastLines(retrying((attempt) => attempt !== 5))).toContain(
      'After 4 steps, the goal of served can no longer be reached within the bounds. The next step can exceed the bounds',
    );
  });

  it('has the path in its JSON', () => {
    const [served] = checkJson(checkSync(livelock), { seconds: 0, spec: '' }).properties;
    expect(served).toMatchObject({
      verdict: 'holds in bounds',
      trace: null,
      cutOff: { stepsToBounds: 4, trace: { steps: [{ action: { kind: 'timeout' } }] } },
    });
  });

  it('makes expectHolds warn', () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    expectHolds(livelock);
    const warnings = warn.mock.calls.map(String);
    warn.mockRestore();
    expect(warnings).toEqual([
      expect.stringMatching(/^"retries" holds, but:[^]*timeout 100[^]*can no longer be reached/),
    ]);
  });

  it('is also cut off by a maximum depth', () => {
    const [served] = checkSync({ ...livelock, constraint: undefined }, { depthMax: 4 }).properties;
    expect(served?.cutOff).toMatchObject({ stepsToBounds: 3, trace: { steps: { length: 1 } } });
  });
});

/**
 * A graph in which each node has a step to a higher one, and one to any. Nodes beyond the last are
 * out of bounds.
 */
interface Graph {
  readonly steps: readonly (readonly [up: number, any: number])[];
  readonly asks: readonly number[];
  readonly goals: readonly number[];
  /**
   * Whether a fair step out of the bounds is always possible, so that no cycle is a counterexample.
   */
  readonly quits?: boolean;
}

function walking({ steps, asks, goals, quits = false }: Graph): Protocol {
  const move = (side: 0 | 1) => ({
    actions: assign(({ context }: { context: { at: number } }) => ({
      at: steps[context.at]![side],
    })),
  });
  const chart = createMachine({
    types: { context: {} as { at: number } },
    context: { at: 0 },
    on: {
      up: move(0),
      any: move(1),
      quit: { guard: () => quits, actions: assign({ at: steps.length }) },
    },
  });
  // Strong fairness for the step upward makes few cycles fair, so the property is seldom violated.
  return defineProtocol({
    id: 'graph',
    roles: () => ({ walker: role(chart, { stimuli: ['up', 'any', 'quit'] }) }),
    constraint: (view) => view.process('walker').context.at < steps.length,
    properties: ({ leadsTo }) => ({
      answered: leadsTo(
        'it is answered',
        {
          whenever: (view) => asks.includes(view.process('walker').context.at),
          eventually: (view) => goals.includes(view.process('walker').context.at),
        },
        { fairness: ['up', 'quit'].map((event) => strong({ kind: 'stimulus', event })) },
      ),
    }),
  });
}

/** The same as the check, from the definitions. */
function naively({ steps, asks, goals }: Graph) {
  const inside = (node: number) => steps[node]!.filter((next) => next < steps.length);
  const isTrap = (node: number) => {
    const reached = new Set([node]);
    for (const one of reached) inside(one).forEach((next) => reached.add(next));
    return !goals.some((goal) => reached.has(goal));
  };
  const waits = (node: number, before: boolean) =>
    (before || asks.includes(node)) && !goals.includes(node);
  const pairs = [{ node: 0, isWaiting: waits(0, false), depth: 0 }];
  for (const { node, isWaiting, depth } of pairs) {
    for (const next of inside(node)) {
      const pair = { node: next, isWaiting: waits(next, isWaiting), depth: depth + 1 };
      if (!pairs.some((one) => one.node === next && one.isWaiting === pair.isWaiting))
        pairs.push(pair);
    }
  }
  const waiting = pairs.filter(({ isWaiting }) => isWaiting);
  const isCutOff = waiting.some(({ node }) => inside(node).length < 2);
  return {
    isCutOff,
    steps: isCutOff ? waiting.find(({ node }) => isTrap(node))?.depth : undefined,
  };
}

function graphs(count: number): fc.Arbitrary<Graph> {
  const node = fc.noBias(fc.nat(count - 1));
  const steps = fc.array(
    fc.tuple(fc.integer({ min: 1, max: 3 }), fc.integer({ min: -4, max: 9 })),
    {
      minLength: count,
      maxLength: count,
    },
  );
  return fc.record({
    steps: steps.map((all) =>
      all.map(([up, any], at) => [at + up, Math.max(0, at + any)] as const),
    ),
    asks: fc.array(node, { minLength: 1, maxLength: 4 }),
    goals: fc.array(node, { minLength: 1, maxLength: 4 }),
  });
}

function found(graph: Graph) {
  const [{ verdict, cutOff } = {}] = checkSync(walking(graph)).properties;
  if (verdict === 'violated') return undefined;
  return { isCutOff: cutOff !== undefined, steps: cutOff?.trace?.steps.length };
}

describe('The waiting behaviors that are cut off', () => {
  it('are those of the definition in random graphs', async () => {
    const outcomes = new Set<string>();
    const property = fc.property(graphs(12), (graph) => {
      const result = found(graph);
      fc.pre(result !== undefined);
      expect(result).toEqual(naively(graph));
      outcomes.add(`${result.isCutOff} ${result.steps !== undefined}`);
    });
    await fc.assert(property, { numRuns: 40 });
    expect(outcomes).toContain('true true');
    expect(outcomes).toContain('false false');
  });

  it('can reach a goal that lies hundreds of steps back', () => {
    const steps = Array.from({ length: 600 }, (_, at) => [at + 1, Math.max(0, at - 1)] as const);
    const line = { steps, asks: [2], goals: [1], quits: true };
    expect(found(line)).toEqual({ isCutOff: true, steps: undefined });
    const oneWay = { ...line, steps: steps.with(550, [551, 551]) };
    expect(found(oneWay)).toEqual({ isCutOff: true, steps: 550 });
  });
});
