import { checkSync, defineProtocol, modelOf, role, type ViewOf } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { compileStatePredicate } from '../../../src/engine/system/predicate.ts';
import { System } from '../../../src/engine/system/system.ts';
import { viewOf } from '../../../src/engine/system/view.ts';
import { initialStates, packedState } from '../../../src/engine/system/steps.ts';
import type { View } from '../../../src/protocol/view.ts';

interface Counters {
  readonly done: number;
  readonly failed: number;
}

const worker = setup({ types: { input: {} as Counters, context: {} as Counters } }).createMachine({
  context: ({ input }) => ({ ...input }),
  on: {
    work: {
      guard: ({ context }) => context.done < 7,
      actions: assign({ done: ({ context }) => context.done + 1 }),
    },
  },
});

const roles = () => ({
  worker: role(worker, { count: 4, input: { done: 0, failed: 0 }, stimuli: ['work'] }),
});
type Workers = ViewOf<typeof roles>;

function checkWorkers(holds: (view: Workers) => boolean) {
  return checkSync(
    defineProtocol({
      id: 'workers',
      roles,
      properties: ({ invariant }) => ({ rule: invariant('the rule', holds) }),
    }),
  );
}

describe('A property about each process', () => {
  const limit = 7;

  it.each<[string, (view: Workers) => boolean]>([
    ['count', (view) => view.count('worker', ({ context }) => context.done > limit) === 0],
    ['every', (view) => view.all('worker').every(({ context }) => context.done <= limit)],
    ['some', (view) => !view.all('worker').some(({ context }) => context.done > limit)],
    ['filter', (view) => view.all('worker').filter((w) => w.context.done > limit).length === 0],
  ])('runs about once for each local state with %s', (_, holds) => {
    let calls = 0;
    const result = checkWorkers((view) => ((calls += 1), holds(view)));
    expect(result).toMatchObject({ verdict: 'holds', distinctStates: 8 ** 4 });
    // Each of these first runs is repeated three times, to find hidden state.
    expect(calls).toBeLessThan(5 * 4 * 8);
  });

  const add = (list: number[], item: number) => list.push(item) > 0;

  it.each<[string, (view: Workers) => boolean]>([
    [
      'writes to a variable',
      (view) => {
        let sum = 0;
        return view.all('worker').every(({ context }) => (sum += context.done) >= 0) && sum < 27;
      },
    ],
    [
      'lets a helper write',
      (view) => {
        const all: number[] = [];
        view.count('worker', ({ context }) => add(all, context.done));
        return all.join() !== '7,6,7,7';
      },
    ],
    [
      'calls a method that writes, under the name of one that reads',
      (view) => {
        const all: number[] = [];
        const log = { includes: (item: number) => add(all, item) };
        view.count('worker', ({ context }) => log.includes(context.done));
        return all.join() !== '7,6,7,7';
      },
    ],
    [
      'reads a getter that remembers its value',
      (view) => {
        const doneOf = (id: string) => view.process(id as 'worker1').context.done;
        let known: number | undefined;
        const lazy = {
          get done() {
            return (known ??= doneOf('worker2'));
          },
        };
        const isSane = view.all('worker').some(() => lazy.done >= 0);
        const others = doneOf('worker1') + doneOf('worker3') + doneOf('worker4');
        return isSane && (others < 21 || lazy.done !== 6);
      },
    ],
    [
      'throws an error that the property catches',
      (view) => {
        const isLast = (id: string) => view.process(id as 'worker1').context.done === 7;
        try {
          return (
            view.count('worker', ({ context }) => [[0]][Math.floor(context.done / 6)]![0] === 0) > 0
          );
        } catch {
          return (
            !['worker2', 'worker3', 'worker4'].every(isLast) ||
            view.process('worker1').context.done !== 6
          );
        }
      },
    ],
  ])('is found violated if its test %s', (_, holds) => {
    expect(checkWorkers(holds).properties[0]?.trace?.steps).toHaveLength(27);
  });
});

/** The source code of a random condition on `view` and on the processes `p0` to `p<depth - 1>`. */
function conditionCode(depth: number): fc.Arbitrary<string> {
  const process = fc.constantFrom(
    ...Array.from({ length: depth }, (_, index) => `p${index}`).flatMap((name) => [name, name]),
    "view.process('worker2')",
  );
  const field = fc.tuple(process, fc.constantFrom('done', 'failed'));
  const number = fc.oneof(
    field.map(([name, key]) => `${name}.context.${key}`),
    fc.nat(2).map(String),
  );
  const comparison = fc
    .tuple(number, fc.constantFrom('<', '===', '!=='), number)
    .map((parts) => parts.join(' '));
  if (depth === 2) return comparison;
  const test = conditionCode(depth + 1).map((code) => `(p${depth}) => ${code}`);
  const quantified = fc
    .tuple(test, test, fc.nat(3), fc.nat(4))
    .map(
      ([first, second, count, form]) =>
        [
          `view.count('worker', ${first}) === ${count}`,
          `view.all('worker').every(${first})`,
          `view.processes.some(${first})`,
          `view.all('worker').filter(${first}).every(${second})`,
          `view.all('worker').filter(${first})[0]?.context.done === ${count}`,
        ][form]!,
    );
  const part = fc.oneof(quantified, quantified, comparison);
  return fc
    .tuple(part, fc.constantFrom('&&', '||', '==='), part)
    .map(([left, operator, right]) => `(${left}) ${operator} (${right})`);
}

it('A compiled random property has its own result in every state, in any order', async () => {
  const inputs = [0, 1, 2].flatMap((done) => [0, 1].map((failed) => ({ done, failed })));
  const protocol = defineProtocol({
    id: 'workers',
    roles: () => ({ worker: role(worker, { count: 3, inputs }) }),
  });
  const system = new System(modelOf(protocol));
  const { stateSlots } = system;
  const states = [...initialStates(system)];
  const order = fc.shuffledSubarray(states, { minLength: states.length });
  let mixed = 0;
  for (const [code, shuffled] of await fc.sample(fc.tuple(conditionCode(0), order), {
    seed: 61,
    numRuns: 40,
  })) {
    // oxlint-disable-next-line typescript/no-implied-eval -- The checker reads the code of tests.
    const holds = new Function('view', `return ${code};`) as (view: View) => boolean;
    const compiled = compileStatePredicate(system, 'random', holds);
    const expected = shuffled.map((slots) =>
      holds(viewOf({ stateSlots, side: 0, slots, ask: () => undefined })),
    );
    expect(
      shuffled.map((slots) => compiled(packedState(system, slots), 0)),
      code,
    ).toEqual(expected);
    if (new Set(expected).size === 2) mixed += 1;
  }
  expect(mixed).toBeGreaterThan(15);
});
