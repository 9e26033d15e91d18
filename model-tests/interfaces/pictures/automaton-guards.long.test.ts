/** Compares the guards of automata with the steps that XState itself takes in random charts. */
import { defineProtocol, role } from '#faultline';
import { exploredSteps } from '#faultline/internal';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  and,
  assign,
  createMachine,
  enqueueActions,
  initialTransition,
  not,
  or,
  raise,
  transition,
  type AnyMachineSnapshot,
  type AnyStateMachine,
} from 'xstate';
import { outlineWithCode } from '../../../src/engine/statechart/chart-outline.ts';
import { stateText } from '../../../src/engine/statechart/chart.ts';
import { automatonOf } from '../../../src/report/pictures/chart/automaton.ts';

interface Data {
  readonly context: { readonly a: boolean; readonly b: boolean; readonly marked: boolean };
  readonly event: { readonly type: string; readonly c?: boolean };
}

const bits = [false, true];
const goes = bits.map((c) => ({ type: 'go.now', c }));
const resets = bits.flatMap((a) => bits.map((b) => ({ type: 'reset', a, b })));

const implementations = {
  guards: {
    a: ({ context }: Data) => context.a,
    b: ({ context }: Data) => context.b,
    marked: ({ context }: Data) => context.marked,
    has: ({ context }: Data, key: 'a' | 'b') => context[key],
  },
  actions: {
    reset: assign(({ event }) => ({ a: event.a as boolean, b: event.b as boolean, marked: false })),
    mark: assign({ marked: true }),
    ping: raise({ type: 'ping' }),
    pingIfB: enqueueActions(({ enqueue, check }) => {
      if (check('b')) enqueue.raise({ type: 'ping' });
    }),
  },
};

const contextGuards: readonly unknown[] = [
  'a',
  'b',
  'marked',
  not('a'),
  not('marked'),
  and(['a', 'b']),
  or(['a', not('b')]),
  { type: 'has', params: 'a' },
  { type: 'has', params: 'b' },
];
const eventGuards = [...contextGuards, ({ event }: Data) => event.c === true];

/** Up to three alternatives. Without a target and an action, one forbids its event. */
function alternatives(
  guards: readonly unknown[],
  targets: readonly (string | undefined)[],
  actions: readonly (readonly string[])[] = [[]],
) {
  const one = fc.record({
    guard: fc.constantFrom(...guards),
    target: fc.constantFrom(...targets),
    actions: fc.constantFrom(...actions),
  });
  return fc.array(one, { maxLength: 3 });
}

/**
 * Charts with at most six stable states, so that none are drawn as one. Only the first transition
 * of a step changes `marked`, and no step can loop.
 *
 * @param hasHiddenData - Whether history states and code in actions may decide where a step ends.
 */
function charts(hasHiddenData: boolean) {
  const stable = ['#first', '#second', '#regions', '#plain'];
  const all = [...stable, '#wait', '#choice', '#end', ...(hasHiddenData ? ['#history'] : [])];
  const actions = [[], ['mark'], ['ping'], ['mark', 'ping'], hasHiddenData ? ['pingIfB'] : []];
  const handlers = (near: readonly string[] = []) =>
    fc.record(
      {
        'go.now': alternatives(
          [...eventGuards, undefined],
          [...all, ...near, undefined, undefined],
          actions,
        ),
        'go.*': alternatives(eventGuards, [...all, undefined]),
        ping: alternatives([...contextGuards, undefined], [...all, ...near, undefined]),
      },
      { requiredKeys: ['go.now'] },
    );
  const choices = (targets: readonly string[]) =>
    alternatives(contextGuards, targets).map((some) => [...some, { target: '#plain' }]);
  return fc
    .record({
      parent: handlers(),
      first: handlers(),
      second: handlers(),
      left: handlers(['#moved', '#moved']),
      right: handlers(),
      plain: handlers(),
      wait: handlers(),
      leave: alternatives(contextGuards, stable),
      choice: choices([...stable, '#wait']),
      done: choices(stable),
    })
    .map((drawn) => ({
      context: { a: false, b: false, marked: false },
      initial: 'parent',
      on: { reset: { actions: 'reset' } },
      states: {
        parent: {
          initial: 'first',
          on: drawn.parent,
          onDone: drawn.done,
          states: {
            first: { id: 'first', on: drawn.first },
            second: { id: 'second', on: drawn.second },
            end: { id: 'end', type: 'final' },
            history: { id: 'history', type: 'history', target: 'first' },
          },
        },
        regions: {
          id: 'regions',
          type: 'parallel',
          states: {
            left: {
              initial: 'still',
              states: { still: { on: drawn.left }, moved: { id: 'moved' } },
            },
            right: { on: drawn.right },
          },
        },
        plain: { id: 'plain', on: drawn.plain },
        wait: { id: 'wait', on: drawn.wait, always: drawn.leave },
        choice: { id: 'choice', always: drawn.choice },
      },
    }));
}

/** Every reachable step on `go.now`, also those that ignore it. */
function stepsOf(chart: AnyStateMachine) {
  const keyOf = ({ value, context, historyValue }: AnyMachineSnapshot) =>
    JSON.stringify([value, context, Object.values(historyValue).flatMap((all) => all[0]?.id)]);
  const [start] = initialTransition(chart);
  const found = new Map([[keyOf(start), start]]);
  const steps = [];
  for (const before of found.values()) {
    for (const event of [...goes, ...resets]) {
      const [after] = transition(chart, before, event);
      found.getOrInsert(keyOf(after), after);
      if ('c' in event) steps.push({ before, event, after });
    }
  }
  return steps;
}

type GoStep = ReturnType<typeof stepsOf>[number];

/** @param reading - The snapshot in which to read `marked` without the word `afterwards`. */
function isTrue(guard: string, step: GoStep, reading: 'before' | 'after'): boolean {
  const { a, b } = step.before.context as Data['context'];
  const isMarked = (when: typeof reading) => (step[when].context as Data['context']).marked;
  const values = {
    'marked afterwards': isMarked('after'),
    marked: isMarked(reading),
    'event.c === true': step.event.c,
    'has(a)': a,
    'has(b)': b,
    a,
    b,
  };
  let text = guard.replaceAll(/(?<!marked) afterwards/g, '');
  text = text.replaceAll(' and ', '&').replaceAll(' or ', '|').replaceAll('not ', '!');
  for (const [name, value] of Object.entries(values)) text = text.replaceAll(name, `${+value}`);
  const rules = { '(0)': 0, '(1)': 1, '!0': 1, '!1': 0, '0&0': 0, '0&1': 0, '1&0': 0, '1&1': 1 };
  // A guard has parentheses wherever it mixes `and` with `or`, so any order of rules is right.
  const all = Object.entries({ ...rules, '0|0': 0, '0|1': 1, '1|0': 1, '1|1': 1 });
  while (text.length > 1) {
    const rule = all.find(([left]) => text.includes(left));
    if (rule === undefined) throw new Error(`Can't read the guard "${guard}".`);
    text = text.replace(rule[0], `${rule[1]}`);
  }
  return text === '1';
}

it.each([
  ['guards decide every step', false],
  ['actions and history states decide some steps', true],
])(
  'draws a guard that is true for the arrow taken, and for no other, if %s',
  async (_, hasHiddenData) => {
    const counts = { guarded: 0, dependent: 0 };
    const property = fc.property(charts(hasHiddenData), (config) => {
      const chart = createMachine(config as never, implementations as never) as AnyStateMachine;
      const stimuli = [...goes, ...resets];
      const protocol = defineProtocol({
        id: 'own',
        roles: () => ({ own: role(chart, { stimuli }) }),
      });
      const { outline } = automatonOf(exploredSteps(protocol), 'own', outlineWithCode(chart));
      // The path of a box has the keys of its state, and then its index.
      const isAt = (box: string, { value }: AnyMachineSnapshot) =>
        box.replace(/ \d+$/, '') === stateText(value).replaceAll('.', ' ');
      const steps = stepsOf(chart);
      const arrows = outline.arrows.filter(
        ({ trigger, targets }) => trigger.includes('go.now') && targets.length > 0,
      );
      const undrawn = steps.filter(
        ({ before, after }) =>
          stateText(before.value) !== stateText(after.value) &&
          !arrows.some(({ source, targets }) => isAt(source, before) && isAt(targets[0]!, after)),
      );
      expect(undrawn).toEqual([]);
      for (const { name, source, targets, trigger, guard } of arrows) {
        if (trigger.endsWith('(depends on the data)')) {
          expect([name, guard, hasHiddenData]).toEqual([name, null, true]);
          counts.dependent += 1;
          continue;
        }
        counts.guarded += Number(guard !== null);
        const own = steps.filter(({ before }) => isAt(source, before));
        const isExact = (['before', 'after'] as const).some((reading) =>
          own.every(
            (step) =>
              (guard === null || isTrue(guard, step, reading)) === isAt(targets[0]!, step.after),
          ),
        );
        expect(isExact, `${name} [${guard}]`).toBe(true);
      }
    });
    await fc.assert(property, { seed: 7, numRuns: 60 });
    expect(counts.guarded).toBeGreaterThan(100);
    expect(counts.dependent > 0).toBe(hasHiddenData);
  },
);
