import {
  check,
  checkSync,
  defineProtocol,
  monitor,
  role,
  SpecError,
  type Protocol,
  type ViewOf,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { twoPhaseCommitAbstract } from '../../../specs/two-phase-commit-abstract/spec.ts';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import type { CheckProgress } from '../../../src/engine/verdict/verdict.ts';
import { checkText } from '../../../src/api/reports.ts';
import { plainPalette } from '../../../src/report/text-layout.ts';
import {
  agreedIn,
  withPlainSearch,
  harshTuning,
  withDiagrams,
  withoutLiveness,
} from './comparison.ts';

interface Counted {
  readonly context: { readonly value: number };
}

/** Counts to `max` on the stimulus `up`, and announces each value. */
function counter(max: number, next = (value: number) => value + 1) {
  return createMachine({
    context: { value: 0 },
    on: {
      up: {
        guard: ({ context }) => context.value < max,
        actions: [
          assign({ value: ({ context }) => next(context.value) }),
          emit(({ context }) => ({ type: 'counted', value: context.value })),
        ],
      },
    },
  });
}

const rolesOf = (count: number, chart = counter(2)) => ({
  counter: role(chart, { count, stimuli: ['up'] }),
});
type View = ViewOf<ReturnType<typeof rolesOf>>;

/** Independent counters, with an invariant. */
function counters(count: number, holds: (view: View) => boolean, more: object = {}): Protocol {
  return defineProtocol({
    id: 'counters',
    roles: () => rolesOf(count),
    properties: ({ invariant }) => ({ asked: invariant('it is so', holds) }),
    ...more,
  });
}

const isFull = ({ context }: Counted) => context.value === 2;
const stepsIn = ({ properties }: Awaited<ReturnType<typeof check>>) =>
  properties.map(({ trace }) => trace?.steps.length);
const textOf = (result: Awaited<ReturnType<typeof check>>) =>
  checkText(result, { columns: 300, palette: plainPalette, unicode: false, seconds: 1 });

function failAt(value: number): number {
  if (value === 2) throw new Error('too high');
  return value + 1;
}

describe('The symbolic search', () => {
  it('counts 3^40 states exactly, and finds the 80 steps to the last one', async () => {
    const result = await withDiagrams(counters(40, (view) => view.count('counter', isFull) < 40));
    expect(result.symbolic).toMatchObject({ states: String(3n ** 40n), costly: [] });
    expect([result.verdict, ...stepsIn(result)]).toEqual(['violated', 80]);
    expect(textOf(result)).toContain('12 157 665 459 056 928 801 distinct states');
  });

  it('finds 6^n + 4^n + 2^n states of TwoPhase.tla', async () => {
    const options = { symbolic: true, parameters: { resourceManagers: 8 } };
    const result = await check(twoPhaseCommitAbstract, options);
    expect(result.symbolic?.states).toBe(String(6 ** 8 + 4 ** 8 + 2 ** 8));
    expect([result.verdict, ...stepsIn(result)]).toEqual(['holds', undefined, 25, 8]);
  });

  it('lets the plain search answer for a small model and for a shallow bug', async () => {
    const small = await check(twoPhaseCommit, { size: 'tiny', symbolic: true });
    expect(small).toMatchObject({ verdict: 'holds', distinctStates: 8041 });
    const isIdle = (view: View) => view.all('counter').every((one) => !isFull(one));
    const shallow = await check(counters(40, isIdle), { symbolic: true });
    expect([small.symbolic, shallow.symbolic, ...stepsIn(shallow)]).toEqual([
      undefined,
      undefined,
      2,
    ]);
  });

  it('names a property that reads all processes', async () => {
    const result = await withDiagrams(
      counters(9, (view) => view.all('counter').filter(isFull).length <= 9),
    );
    expect(result.symbolic?.costly).toEqual([{ property: 'asked', runs: 3 ** 9 }]);
    expect(textOf(result)).toContain('Slow: asked (19 683 runs).');
  });

  it('notices that time stops', async () => {
    const echo = createMachine({
      initial: 'waiting',
      on: { ping: { actions: emit({ type: 'ping', to: 'echo' }) } },
      states: {
        waiting: { after: { 2: 'busy' } },
        busy: { entry: emit({ type: 'ping', to: 'echo' }), after: { 1: 'waiting' } },
      },
    });
    const protocol = defineProtocol({
      id: 'echo',
      roles: () => ({ echo: role(echo) }),
      time: { timeouts: 'timed', delayMax: 0 },
      properties: ({ invariant }) => ({
        up: invariant('it is up', (view) => view.process('echo').alive),
      }),
    });
    const result = await withDiagrams(protocol);
    expect(result.properties[0]?.why).toContain('time stops');
    expect(agreedIn(result)).toEqual(agreedIn(withPlainSearch(protocol)));
  });

  it('starts again if a chart tells merged states apart', async () => {
    const mark = (key: string) => ({
      actions: assign({
        seen: ({ context }) => ({ ...(context as { seen: object }).seen, [key]: 1 }),
      }),
    });
    const isBackward = ({ context }: { context: { seen: object } }) =>
      Object.keys(context.seen).join() === 'b,a';
    const chart = createMachine({
      context: { seen: {} },
      initial: 'open',
      states: {
        open: { on: { a: mark('a'), b: mark('b'), end: { guard: isBackward, target: 'odd' } } },
        odd: {},
      },
    } as never);
    const protocol = defineProtocol({
      id: 'orders',
      roles: () => ({ reader: role(chart, { stimuli: ['a', 'b', 'end'] } as never) }),
      properties: ({ invariant }) => ({
        even: invariant('it is even', (view) => !view.process('reader').matches('odd')),
      }),
    });
    const result = await withDiagrams(protocol);
    expect([result.verdict, ...stepsIn(result)]).toEqual(['violated', 3]);
  });
});

describe('view.count', () => {
  const memoized = () => {
    const known = new WeakMap<object, boolean>();
    return (one: Counted) => known.get(one) ?? known.set(one, isFull(one)).get(one)!;
  };
  const remembers = memoized();
  const valueOf = (view: View, at: number) => view.all('counter')[at]!.context.value;
  it.each<[string, (view: View) => boolean]>([
    [
      'reads another process',
      (view) => view.count('counter', ({ context }) => context.value > valueOf(view, 1)) < 3,
    ],
    [
      'is nested',
      (view) =>
        view.count(
          'counter',
          (one) => view.count('counter', (other) => other.context.value < one.context.value) === 1,
        ) < 3,
    ],
    ['memoizes', (view) => view.count('counter', remembers) < 3],
    [
      'fails where it is never asked',
      (view) =>
        view.all('counter').some(isFull) ||
        view.count('counter', ({ context }) => failAt(context.value) === 2) < 4,
    ],
  ])('is exact with a test that %s', async (_, holds) => {
    const protocol = counters(4, holds);
    const result = await withDiagrams(protocol, { keepGoing: true }, harshTuning(1));
    expect(result.verdict).toBe('violated');
    expect(agreedIn(result)).toEqual(agreedIn(withPlainSearch(protocol)));
  });
});

describe('An error in a symbolic check', () => {
  const hears = assign({ last: ({ event }) => failAt((event as { value?: number }).value ?? 0) });
  const watch = monitor(
    'it hears',
    createMachine({
      context: { last: 0 },
      on: { counted: { actions: hears } },
      initial: 'fine',
      states: { fine: {}, never: { tags: 'violation' } },
    } as never),
  );
  const fails = (view: View) =>
    view.all('counter').every(({ context }) => failAt(context.value) > 0);
  let calls = 0;
  it.each<[string, Protocol]>([
    ['a chart', counters(2, () => true, { roles: () => rolesOf(2, counter(3, failAt)) })],
    ['a monitor', counters(2, () => true, { monitors: { watch } })],
    ['a property', counters(2, fails)],
    ['the constraint', counters(2, () => true, { constraint: fails })],
  ])('of %s has a shortest trace', async (_, protocol) => {
    const errorOf = async (run: () => unknown) => {
      const error = await (async () => await run())().catch((thrown: unknown) => thrown);
      return error instanceof SpecError && [error.code, error.problem, error.trace.steps.length];
    };
    const expected = await errorOf(() => checkSync(protocol));
    expect(expected).not.toBe(false);
    expect(await errorOf(() => withDiagrams(protocol))).toEqual(expected);
  });

  it('is reported for a property with hidden state', async () => {
    const protocol = counters(3, (view) => !view.all('counter').some(isFull) || ++calls % 2 === 0);
    await expect(withDiagrams(protocol)).rejects.toThrow('gave two answers');
  });
});

describe('A symbolic check', () => {
  const safe = withoutLiveness(twoPhaseCommit);
  const parameters = { participants: 7, crashes: 2 };

  it('reports progress, and claims nothing when it is interrupted', async () => {
    const signal = { aborted: false };
    const onProgress = ({ symbolic, distinct }: CheckProgress) => {
      signal.aborted = symbolic !== undefined && distinct > 1000;
    };
    const result = await withDiagrams(safe, { parameters, signal, onProgress });
    expect(result).toMatchObject({ ending: 'interrupted', verdict: 'unknown', isExplored: false });
    expect(new Set(result.properties.map(({ verdict }) => verdict))).toEqual(new Set(['unknown']));
    expect(textOf(result)).toContain('The check was interrupted after at least');
  });

  it('stays within the limit on memory', async () => {
    const result = await withDiagrams(safe, { parameters, bytesMax: 2 ** 22 });
    expect(result).toMatchObject({ ending: 'bytesMax', verdict: 'unknown' });
    expect(result.bytes).toBeLessThanOrEqual(1.1 * 2 ** 22);
  });

  it.each([
    { symmetry: true },
    { depthMax: 5 },
    { statesMax: 5 },
    { search: 'depth-first' },
  ] as const)('refuses %o', async (options) => {
    await expect(check(safe, { ...options, symbolic: true })).rejects.toThrow('[FL403]');
  });

  it('is refused by checkSync', () => {
    expect(() => checkSync(safe, { symbolic: true } as object)).toThrow('await check(');
  });
});
