import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import * as newest from 'xstate';
import * as oldest from 'xstate-oldest';
import { stepperOf } from './chart-stepper.ts';

type XState = typeof newest;
type Context = Readonly<Record<string, number>>;
interface Seen {
  readonly context: Context;
  readonly event: newest.AnyEventObject;
}

/** The ways to write an action. */
function actionsIn({ assign, raise }: XState) {
  return {
    update: assign(({ context, event }: Seen) => ({ a: (context.a! + (event.by as number)) % 5 })),
    fields: assign({
      b: ({ context }: Seen) => context.a! + 1,
      a: ({ context }: Seen) => context.b! % 3,
    }),
    fixed: assign({ c: 7 }),
    named: 'set',
    given: { type: 'set', params: 2 },
    computed: { type: 'set', params: ({ context }: Seen) => context.a },
    raising: raise({ type: 'other' }),
  };
}

const transition = fc.record({
  actions: fc.array(
    fc.constantFrom('update', 'fields', 'fixed', 'named', 'given', 'computed', 'raising'),
    { maxLength: 3 },
  ),
  isGuarded: fc.boolean(),
  hasTarget: fc.constantFrom(false, false, true),
});
/** The transitions of the root and of two regions, for the events `go` and `*`. */
const sketch = fc.array(
  fc.tuple(fc.array(transition, { maxLength: 2 }), fc.array(transition, { maxLength: 1 })),
  { minLength: 3, maxLength: 3 },
);
type Sketch = typeof sketch extends fc.Arbitrary<infer Value> ? Value : never;

function chartOf(version: XState, [root, left, right]: Sketch): newest.AnyStateMachine {
  const actions = actionsIn(version);
  const on = (place: Sketch[number], target: string | undefined) => {
    const [go, others] = place.map((list, at) =>
      list.map((one) => ({
        // A wildcard that raises an event would never end.
        actions: one.actions
          .filter((name) => at === 0 || name !== 'raising')
          .map((name) => actions[name]),
        ...(one.isGuarded && { guard: ({ context }: Seen) => context.a! % 2 === 0 }),
        ...(one.hasTarget && target !== undefined && { target }),
      })),
    );
    return { go, '*': others };
  };
  const region = (place: Sketch[number]) => ({
    initial: 'one',
    states: { one: { on: on(place, 'two') }, two: { on: { back: 'one' } } },
  });
  return version.createMachine(
    {
      type: 'parallel',
      context: { a: 0, b: 0 },
      on: on(root!, undefined),
      states: { left: region(left!), right: region(right!) },
    } as never,
    { actions: { set: version.assign((_, value: unknown) => ({ b: value ?? -1 })) } } as never,
  );
}

describe.each([
  ['oldest', oldest as unknown as XState],
  ['newest', newest],
])('Steps that only assign, with the %s version of XState', (_, version) => {
  it('have the results of `transition`', async () => {
    const event = fc.record(
      { type: fc.constantFrom('go', 'back', 'other'), by: fc.nat(3) },
      { noNullPrototype: true },
    );
    await fc.assert(
      fc.property(sketch, fc.array(event, { minLength: 6, maxLength: 12 }), (drawn, events) => {
        const chart = chartOf(version, drawn);
        const { once } = stepperOf(chart);
        let ours = once(undefined, { kind: 'start' }).next;
        let [theirs] = version.initialTransition(chart);
        for (const one of events) {
          ours = once(ours, { kind: 'event', event: one }).next;
          [theirs] = version.transition(chart, theirs, one);
          expect(ours.snapshot.value).toEqual(theirs.value);
          expect(Object.entries(ours.snapshot.context as Context)).toEqual(
            Object.entries(theirs.context as Context),
          );
        }
      }),
      { numRuns: 100 },
    );
  });
});
