import {
  checkSync,
  defineProtocol,
  replayTrace,
  role,
  strong,
  traceFromJson,
  traceToJson,
  walkSync,
  weak,
  type Fairness,
  type Protocol,
} from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { claimOf, withClaim } from './lively.ts';
import { isFairLasso, kinds, naivelyViolated } from './naive-lassos.ts';
import { walker, type Walker } from './walker.ts';

interface Move {
  readonly type: 'move';
  readonly choice: number;
  /** Makes no difference. */
  readonly color: string;
}

/** A walker whose events are the payloads of one stimulus. */
function protocolOf({ targets, p, q }: Walker, colors: string, fairness: Fairness): Protocol {
  const chart = setup({
    types: { context: {} as { at: number }, events: {} as Move },
  }).createMachine({
    context: { at: 0 },
    on: {
      move: {
        guard: ({ context, event }) => targets[context.at]![event.choice] !== null,
        actions: assign({ at: ({ context, event }) => targets[context.at]![event.choice]! }),
      },
    },
  });
  const stimuli = [0, 1, 2].flatMap((choice) =>
    [...colors].map((color): Move => ({ type: 'move', choice, color })),
  );
  const protocol = defineProtocol({
    id: 'walker',
    roles: () => ({ walker: role(chart, { stimuli }) }),
    properties: ({ invariant, reachable }) => ({
      invariant: invariant('p', (view) => p[view.process('walker').context.at]!),
      reachable: reachable('q', (view) => q[view.process('walker').context.at]!),
    }),
  });
  return withClaim(protocol, claimOf(protocol, [fairness]));
}

describe('Fairness for each choice', () => {
  it('agrees with a naive search, in checks, walks and saved traces', async () => {
    const seen = new Map<string, number>();
    const settings = fc.constantFrom(
      { each: true, colors: 'r' },
      { each: ['choice'], colors: 'rg' },
    );
    await fc.assert(
      fc.property(walker, fc.constantFrom(weak, strong), settings, async (random, how, given) => {
        const fairness = how({ kind: 'stimulus', event: 'move', each: given.each });
        const sketch = { ...random, fairness: random.fairness.map(() => fairness.kind) };
        const protocol = protocolOf(sketch, given.colors, fairness);
        const checked = checkSync(protocol, { keepGoing: true }).properties;
        const walked = walkSync(protocol, {
          seed: 1,
          walks: 5,
          depth: 30,
          keepGoing: true,
        }).properties;
        expect(checked.map(({ verdict }) => verdict === 'violated')).toEqual(
          kinds.map((kind) => naivelyViolated(sketch, kind)),
        );
        for (const [at, property] of [...checked, ...walked].entries()) {
          const { trace, verdict } = property;
          const outcome = `${at < kinds.length ? 'check' : 'walk'} ${verdict}`;
          seen.set(outcome, (seen.get(outcome) ?? 0) + 1);
          if (trace === undefined) continue;
          expect(checked[at % kinds.length]!.verdict).toBe('violated');
          const states = [trace.start, ...trace.steps.map(({ state }) => state)];
          const lasso = {
            states: states.map(({ processes }) => processes[0]!.context.at as number),
            events: trace.steps.map(({ label }) => Number(/choice=(\d)/.exec(label)![1])),
            cycleStart: trace.cycle!.start,
          };
          expect(isFairLasso(sketch, lasso)).toBe(true);
          const text = JSON.stringify(traceToJson(trace, { spec: 'walker', property }));
          expect(replayTrace(protocol, await traceFromJson(text)).cycle).toEqual(trace.cycle);
        }
      }),
      { seed: 46, numRuns: 80 },
    );
    for (const outcome of ['check holds', 'check violated', 'walk violated']) {
      expect([outcome, (seen.get(outcome) ?? 0) > 40]).toEqual([outcome, true]);
    }
  });
});

describe('A cache that flushes its pages', () => {
  const cache = setup({
    types: { context: {} as { dirty: boolean[] }, events: {} as { type: 'flush'; page: number } },
  }).createMachine({
    context: { dirty: [true, true, false] },
    on: {
      flush: {
        actions: assign({ dirty: ({ context, event }) => context.dirty.with(event.page, false) }),
      },
    },
  });
  const stimuli = [0, 1, 2].map((page) => ({ type: 'flush' as const, page }));
  const pages = (...fairness: Fairness[]) =>
    defineProtocol({
      id: 'pages',
      roles: () => ({ cache: role(cache, { stimuli }) }),
      properties: ({ eventually }) => ({
        clean: eventually('clean', (view) => !view.process('cache').context.dirty.includes(true), {
          fairness,
        }),
      }),
    });
  const anyPage = weak({ kind: 'stimulus', event: 'flush' });
  const eachPage = weak({ kind: 'stimulus', event: 'flush', each: true });

  it('names the choices that would have changed something, and a fix that works', () => {
    const [clean] = checkSync(pages(anyPage)).properties;
    expect(clean?.trace?.cycle?.fairBecause.at(-1)).toBe(
      'always enabled, but not assumed to be fair: the stimulus flush(page=0) at cache, the stimulus flush(page=1) at cache. ' +
        "To assume each choice, add weak({ kind: 'stimulus', event: 'flush', each: true })",
    );
    expect(checkSync(pages(anyPage, eachPage)).verdict).toBe('holds');
    expect(checkSync(pages(weak({ kind: 'stimulus', each: true }))).verdict).toBe('holds');
  });

  it("doesn't replay a counterexample that the assumption rules out", async () => {
    const [property] = checkSync(pages(anyPage)).properties;
    const text = JSON.stringify(traceToJson(property!.trace!, { spec: 'pages', property }));
    const file = await traceFromJson(text);
    expect(() => replayTrace(pages(eachPage), file)).toThrow(/FL503.*is not violated/);
  });

  it('refuses a field that no stimulus has, or that is not in a list', () => {
    expect(() => checkSync(pages(weak({ kind: 'stimulus', each: ['pgae'] })))).toThrow(
      /FL303.*the field "pgae" in "each", but no stimulus has this field.*page/s,
    );
    expect(() => weak({ kind: 'stimulus', each: 'page' as never })).toThrow(
      "write each: ['page'].",
    );
  });
});

it.each([
  ['a Set and a record', new Set([1]), { Set: [1] }],
  ['a number and a text', Infinity, 'Infinity'],
])('Two choices that look alike in JSON are two: %s', (_, first, second) => {
  // Each choice is enabled only in every other state, so weak fairness requires neither.
  const chart = setup({
    types: { events: {} as { type: 'flip' } | { type: 'end'; value: unknown } },
  }).createMachine({
    initial: 'left',
    states: { left: { on: { flip: 'right' } }, right: { on: { flip: 'left' } }, over: {} },
    on: { end: '.over' },
  });
  const protocol = defineProtocol({
    id: 'alike',
    roles: () => ({
      user: role(chart, {
        stimuli: ({ matches }) => [
          { type: 'flip' },
          { type: 'end', value: matches('left') ? first : second },
        ],
      }),
    }),
    properties: ({ eventually }) => ({
      ends: eventually('ends', (view) => view.process('user').matches('over'), {
        fairness: [weak({ kind: 'stimulus', event: 'end', each: true })],
      }),
    }),
  });
  expect(checkSync(protocol).verdict).toBe('violated');
});
