import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createMachine, emit, stateIn, type AnyStateMachine } from 'xstate';
import { ignoresEntryOrder } from './entry-order.ts';
import type { LocalState } from './local-state.ts';
import { stepperOf } from './chart-stepper.ts';
import { strictPolicy } from '../../protocol/policy.ts';

const events = ['a', 'b', 'c'] as const;

interface RandomTransition {
  readonly region: number;
  readonly event: string;
  readonly isBack: boolean;
  /** The distance to the region of its target. */
  readonly away: number | undefined;
  readonly isActive: boolean;
  readonly reenter: boolean;
}

/**
 * Three regions with two states each, entered by events of their own. A transition can leave its
 * region.
 */
function chartWith(transitions: readonly RandomTransition[], hasAlways: boolean): AnyStateMachine {
  const on = (region: number, isBack: boolean) =>
    Object.fromEntries(
      transitions
        .filter((one) => one.region === region && one.isBack === isBack)
        .map(({ event, away, isActive, reenter }) => [
          event,
          {
            ...(away !== undefined && {
              target: `#${(region + away) % 3}${isBack ? 'out' : 'in'}`,
            }),
            ...(isActive && { actions: emit({ type: `acts${region}` }) }),
            reenter,
          },
        ]),
    );
  const regionOf = (region: number) => ({
    initial: 'out',
    states: {
      out: { id: `${region}out`, on: { [events[region]!]: `#${region}in`, ...on(region, false) } },
      in: {
        id: `${region}in`,
        on: on(region, true),
        entry: emit({ type: `enters${region}` }),
        // It waits for the last region, so the others can be entered in any order before.
        ...(hasAlways &&
          region < 2 && {
            always: {
              guard: stateIn({ two: 'in' }),
              target: 'out',
              actions: emit({ type: `leaves${region}` }),
            },
          }),
      },
    },
  });
  return createMachine({
    type: 'parallel',
    states: { zero: regionOf(0), one: regionOf(1), two: regionOf(2) },
  });
}

/** For each state without the order of entry, the results of all events from each order. */
function resultsOf(chart: AnyStateMachine): ReadonlyMap<number, ReadonlySet<string>> {
  const stepper = stepperOf(chart);
  const found = new Map<number, Set<string>>();
  const met = new Map<number, LocalState>();
  const waiting = [stepper.step(undefined, { kind: 'start' }).next];
  for (let state = waiting.pop(); state !== undefined; state = waiting.pop()) {
    if (met.has(state.form)) continue;
    met.set(state.form, state);
    const steps = events.map((type) => stepper.step(state, { kind: 'event', event: { type } }));
    const text = JSON.stringify(steps.map(({ next, emissions }) => [next.key, emissions]));
    found.set(state.key, (found.get(state.key) ?? new Set()).add(text));
    waiting.push(...steps.map(({ next }) => next));
  }
  return found;
}

const transition: fc.Arbitrary<RandomTransition> = fc.record({
  region: fc.nat(2),
  event: fc.constantFrom(...events),
  isBack: fc.boolean(),
  away: fc.constantFrom(undefined, 0, 0, 0, 0, 1),
  isActive: fc.boolean(),
  reenter: fc.boolean(),
});

describe('ignoresEntryOrder', () => {
  it('is true only for charts that react in the same way, whatever the order', async () => {
    let ignoring = 0;
    let sensitive = 0;
    await fc.assert(
      fc.property(
        fc.array(transition, { maxLength: 5 }),
        fc.boolean(),
        (transitions, hasAlways) => {
          const chart = chartWith(transitions, hasAlways);
          const results = [...resultsOf(chart).values()];
          const isSensitive = results.some(({ size }) => size > 1);
          if (ignoresEntryOrder({ chart, policy: strictPolicy() })) {
            ignoring += 1;
            expect(isSensitive).toBe(false);
          } else if (isSensitive) sensitive += 1;
        },
      ),
      { numRuns: 150 },
    );
    expect([ignoring > 20, sensitive > 5]).toEqual([true, true]);
  });
});
