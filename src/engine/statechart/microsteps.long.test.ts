import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import * as newest from 'xstate';
import * as oldest from 'xstate-oldest';
import { actionTypes, placesIn } from '../xstate.ts';
import { stepperOf } from './chart-stepper.ts';
import { Microsteps } from './microsteps.ts';
import { WritableCopies } from './repeated-step.ts';

type XState = typeof newest;
interface Seen {
  readonly context: { readonly hash: number };
}

const ids = [
  'root',
  'a',
  'a1',
  'a2',
  'b',
  'left',
  'left1',
  'left2',
  'right',
  'right1',
  'right2',
] as const;
const actionList = fc.array(fc.constantFrom('mix', 'tell', 'named', 'enqueued', 'rarelyRaising'), {
  maxLength: 2,
});
const transition = fc.record({
  target: fc.option(fc.constantFrom(...ids), { nil: undefined }),
  reenter: fc.boolean(),
  isGuarded: fc.boolean(),
  actions: actionList,
});
const sketch = fc.record({
  nodes: fc.array(
    fc.record({
      entry: actionList,
      exit: actionList,
      event: fc.constantFrom('x', 'y', 'z'),
      transition,
    }),
    { minLength: ids.length, maxLength: ids.length },
  ),
  extra: fc.constantFrom('none', 'always', 'final', 'history', 'initial actions'),
});
type Sketch = typeof sketch extends fc.Arbitrary<infer Value> ? Value : never;

/** Each action leaves a trace of its place and of the actions before it. */
function chartOf(version: XState, { nodes, extra }: Sketch): newest.AnyStateMachine {
  const { assign, emit, enqueueActions, stateIn } = version;
  const mix = (salt: number) =>
    assign(({ context }: Seen) => ({ hash: (31 * context.hash + salt) % 1009 }));
  const actionsAt = (salt: number, names: Sketch['nodes'][number]['entry']) =>
    names.map(
      (name) =>
        ({
          mix: mix(salt),
          tell: emit(({ context }: Seen) => ({ type: 'told', salt, hash: context.hash })),
          named: { type: 'add', params: ({ context }: Seen) => context.hash % 7 },
          enqueued: enqueueActions(({ enqueue, check }) => {
            enqueue(mix(salt) as never);
            enqueue.emit({ type: check(stateIn('a')) ? 'inA' : 'elsewhere' });
          }),
          rarelyRaising: enqueueActions(({ context, enqueue }) => {
            if (context.hash % 20 === 7) enqueue.raise({ type: 'raised' });
          }),
        })[name],
    );
  const isEven = ({ context }: Seen) => context.hash % 2 === 0;
  const node = (id: (typeof ids)[number], more: object = {}) => {
    const at = ids.indexOf(id);
    const {
      entry,
      exit,
      event,
      transition: { target, reenter, isGuarded, actions },
    } = nodes[at]!;
    const taken = {
      target: target && `#${target}`,
      reenter,
      actions: actionsAt(at, actions),
      ...(isGuarded && { guard: isEven }),
    };
    const on = { [event]: taken, ...(id === 'root' && { raised: { actions: mix(99) } }) };
    return { id, entry: actionsAt(20 + at, entry), exit: actionsAt(40 + at, exit), on, ...more };
  };
  const region = (id: 'left' | 'right') =>
    node(id, { initial: 'one', states: { one: node(`${id}1`), two: node(`${id}2`) } });
  const a = node('a', {
    initial: extra === 'initial actions' ? { target: 'one', actions: mix(77) } : 'one',
    onDone: { actions: mix(88) },
    states: {
      one: node('a1', extra === 'always' ? { always: { guard: isEven, target: 'two' } } : {}),
      two: node('a2', extra === 'final' ? { type: 'final' } : {}),
      ...(extra === 'history' && { last: { type: 'history' } }),
    },
  });
  const b = node('b', {
    type: 'parallel',
    states: { left: region('left'), right: region('right') },
  });
  return version.createMachine(
    node('root', { context: { hash: 1 }, initial: 'a', states: { a, b } }) as never,
    {
      actions: {
        add: assign(({ context }: Seen, by: unknown) => ({ hash: context.hash + Number(by) })),
      },
    } as never,
  );
}

function dataOf(snapshot: newest.AnyMachineSnapshot): unknown {
  const { active, history } = placesIn(snapshot);
  const lists = [active, ...Object.values(history)].map((nodes) => nodes.map(({ id }) => id));
  return [snapshot.value, snapshot.context, lists];
}

describe.each([
  ['oldest', oldest as unknown as XState],
  ['newest', newest],
])('Replayed steps, with the %s version of XState', (_, version) => {
  it('have the states, the context and the emissions of `transition`', async () => {
    const replay = vi.spyOn(Microsteps.prototype, 'replay');
    const types = fc.array(fc.constantFrom('x', 'y', 'z'), { minLength: 100, maxLength: 100 });
    await fc.assert(
      fc.property(sketch, types, (drawn, events) => {
        const chart = chartOf(version, drawn);
        const { once } = stepperOf(chart);
        let ours = once(undefined, { kind: 'start' }).next;
        let [theirs] = version.initialTransition(chart);
        for (const type of events) {
          const { next, emissions } = once(ours, { kind: 'event', event: { type } });
          const [after, effects] = version.transition(chart, theirs, { type });
          const emitted = (effects as readonly { type: string; params: unknown }[]).filter(
            (one) => one.type === actionTypes.emit,
          );
          expect(dataOf(next.snapshot)).toEqual(dataOf(after));
          expect(emissions.map(({ event }) => ({ event }))).toEqual(
            emitted.map(({ params }) => params),
          );
          [ours, theirs] = [next, after];
        }
      }),
      { numRuns: 40 },
    );
    expect(replay.mock.results.filter(({ value }) => value !== undefined).length).toBeGreaterThan(
      200,
    );
    replay.mockRestore();
  });
});

describe('A step that writes to copies of its data, and then needs XState', () => {
  const append = newest.assign(({ context }) => {
    (context.list as number[]).push(1);
    return {};
  });

  it('writes only once', () => {
    const on = { add: { actions: [append, newest.raise({ type: 'added' })] } };
    const stepper = stepperOf(newest.createMachine({ context: { list: [] }, on } as never));
    const from = stepper.once(undefined, { kind: 'start' }).next;
    for (let count = 0; count < 10; count += 1) {
      const step = stepper.onCopies(
        from,
        { kind: 'event', event: { type: 'add' } },
        new WritableCopies(),
      );
      expect(step?.next.snapshot.context).toEqual({ list: [1] });
    }
  });
});
