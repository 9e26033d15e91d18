import { CheckRun, defineProtocol, modelOf, role } from '#faultline';
import * as fc from 'fast-check';
import {
  and,
  assign,
  createActor,
  createMachine,
  emit,
  stateIn,
  type AnyMachineSnapshot,
  type AnyStateMachine,
} from 'xstate';

/** An object that charts share with their module and recognize by identity. */
const home = { n: 7 };

/**
 * The effects of transitions on the context, as an author might write them. Some can distinguish
 * equal data.
 */
const effects = {
  fillAB: () => ({ record: { a: 1, b: 1 } }),
  fillBA: () => ({ record: { b: 1, a: 1 } }),
  addA: ({ record }: Memory) => ({ record: { ...record, a: 1 } }),
  removeA: ({ record: { a: _a, ...record } }: Memory) => ({ record }),
  firstKey: ({ record }: Memory) => ({ said: Object.keys(record)[0] ?? 'none' }),
  writeRecord: ({ record }: Memory) => ({ said: JSON.stringify(record) }),
  twoNew: () => ({ items: [{ n: 1 }, { n: 1 }] }),
  takeFirst: ({ items, item }: Memory) => ({ item: items[0] ?? item }),
  takeLast: ({ items, item }: Memory) => ({ item: items.at(-1) ?? item }),
  addItem: ({ items, item }: Memory) => ({ items: [...items, item].slice(-2) }),
  findItem: ({ items, item }: Memory) => ({ said: `at ${items.indexOf(item)}` }),
  keepSent: (_: Memory, { item = { n: 0 } }: Mail) => ({ items: [item] }),
  findSent: ({ items }: Memory, { item = { n: 0 } }: Mail) => ({
    said: items.includes(item) ? 'known' : 'new',
  }),
  writeSent: (_: Memory, event: Mail) => ({ said: JSON.stringify(event.record ?? 'nothing') }),
  goHome: () => ({ item: home }),
  buildHome: () => ({ item: { ...home } }),
  isHome: ({ item }: Memory) => ({ said: item === home ? 'home' : 'away' }),
  takeSent: ({ item }: Memory, event: Mail) => ({ item: event.item ?? item }),
  nothing: () => ({}),
} satisfies Record<string, (memory: Memory, event: Mail) => Partial<Memory>>;

type Effect = keyof typeof effects | 'send';

/** Effects that interact. A random choice from all effects would rarely combine them. */
const themes: readonly (readonly Effect[])[] = [
  ['fillAB', 'fillBA', 'addA', 'removeA', 'firstKey', 'writeRecord', 'nothing'],
  ['twoNew', 'takeFirst', 'takeLast', 'addItem', 'findItem', 'nothing'],
  ['fillAB', 'fillBA', 'send', 'send', 'writeSent', 'nothing'],
  ['twoNew', 'takeFirst', 'send', 'send', 'keepSent', 'findSent'],
  ['goHome', 'buildHome', 'isHome', 'isHome', 'send', 'takeSent', 'nothing'],
];

interface Item {
  readonly n: number;
}

interface Memory {
  readonly record: Readonly<Record<string, number>>;
  readonly items: readonly Item[];
  readonly item: Item;
  readonly said: string;
  /** The regions that have taken their eventless transition, in order. */
  readonly gone: readonly string[];
}

/** A message that a chart sends to itself over the network. */
interface Mail {
  readonly type: string;
  readonly item?: Item;
  readonly record?: Memory['record'];
}

const events = ['x', 'y', 'z'] as const;
const regions = ['left', 'right'] as const;

const regionWith = (effect: fc.Arbitrary<Effect>) =>
  fc.record({
    transitions: fc.array(
      fc.record({
        from: fc.constantFrom('one', 'two'),
        event: fc.constantFrom(...events, 'mail', 'mail'),
        to: fc.constantFrom('one', 'two', 'stay', 'stay', 'stay', 'history', 'out'),
        effect,
      }),
      { minLength: 4, maxLength: 8 },
    ),
    /**
     * The effect of an eventless transition in the second state, taken once the other region is
     * there too.
     */
    eventless: fc.option(effect, { nil: undefined }),
  });

/** A chart with two regions and a history state that can be entered from inside and outside. */
export const chartSketch = fc.constantFrom(...themes).chain((theme) => {
  const effect = fc.constantFrom(...theme);
  return fc.record({
    left: regionWith(effect),
    right: regionWith(effect),
    outside: effect,
    leaves: effect,
    history: fc.constantFrom('shallow' as const, 'deep' as const),
  });
});

type Sketch = typeof chartSketch extends fc.Arbitrary<infer Value> ? Value : never;

/** The chart of a sketch. */
export function chartOf(sketch: Sketch): AnyStateMachine {
  const stateOf = (name: (typeof regions)[number], from: string) => {
    const { transitions, eventless: always } = sketch[name];
    const own = transitions.filter((each) => each.from === from);
    const targets = { one: 'one', two: 'two', history: '#before', out: '#out', stay: undefined };
    return {
      on: Object.fromEntries(
        own.map(({ event, to, effect: does }) => [
          event,
          { target: targets[to], actions: actionOf(does) },
        ]),
      ),
      ...(always !== undefined &&
        from === 'two' && {
          always: {
            guard: and([
              stateIn({ in: { left: 'two', right: 'two' } }),
              ({ context }: { context: Memory }) => !context.gone.includes(name),
            ]),
            actions: [
              actionOf(always),
              assign(({ context }) => ({ gone: [...(context as Memory).gone, name] })),
            ],
          },
        }),
    };
  };
  const regionOf = (name: (typeof regions)[number]) => ({
    initial: 'one',
    states: { one: stateOf(name, 'one'), two: stateOf(name, 'two') },
  });
  return createMachine({
    id: 'random',
    context: () => ({ record: {}, items: [], item: { n: 1 }, said: '', gone: [] }),
    initial: 'in',
    states: {
      in: {
        type: 'parallel',
        exit: actionOf(sketch.leaves),
        states: {
          left: regionOf('left'),
          right: regionOf('right'),
          before: { id: 'before', type: 'history', history: sketch.history },
        },
      },
      out: {
        id: 'out',
        on: { x: '#before', y: { target: 'in', actions: actionOf(sketch.outside) } },
      },
    },
  } as never);
}

function actionOf(does: Effect): unknown {
  if (does === 'send') {
    return emit(({ context: { item, record } }: { context: Memory }) => {
      return { type: 'mail', item, record, to: 'one' };
    });
  }
  return assign(({ context, event }) => effects[does](context as Memory, event as Mail));
}

/** Everything observable in a chart after at most `stepsMax` steps, according to the checker. */
export function seenByChecker(chart: AnyStateMachine, stepsMax: number): ReadonlySet<string> {
  const seen = new Set<string>();
  // A stimulus that no state knows would be refused, and does nothing to a running actor.
  const known = events.filter((type) => chart.events.includes(type));
  const protocol = defineProtocol({
    id: 'random',
    title: 'A random chart',
    roles: () => ({ one: role(chart, { stimuli: known.map((type) => ({ type })) as never }) }),
    properties: ({ invariant }) => ({
      // The invariant is evaluated once for each state that is distinct as data.
      all: invariant('always true', (view) => {
        const { context, matches } = view.process('one');
        seen.add(textOf({ ...context } as never, matches as never));
        return true;
      }),
    }),
  });
  const run = new CheckRun(modelOf(protocol), { depthMax: stepsMax + 1 });
  for (let { system } = run; run.advance(1000);) {
    if (run.system === system) continue;
    // The search has restarted, because it had merged states that are not equivalent.
    system = run.system;
    seen.clear();
  }
  return seen;
}

/**
 * The same for running actors: every sequence of at most `stepsMax` steps is executed from the
 * start.
 */
export function seenLive(chart: AnyStateMachine, stepsMax: number): ReadonlySet<string> {
  const seen = new Set<string>();
  const go = (way: readonly string[]): void => {
    const inFlight: string[] = [];
    const actor = createActor(chart);
    // A network carries text, so object identity is lost.
    actor.on('*', (emitted: object) => {
      inFlight.push(JSON.stringify({ ...emitted, to: undefined, from: 'one' }));
    });
    actor.start();
    for (const step of way) {
      const at = inFlight.indexOf(step);
      if (at >= 0) inFlight.splice(at, 1);
      actor.send(JSON.parse(step) as Mail);
    }
    const snapshot = actor.getSnapshot() as AnyMachineSnapshot;
    seen.add(textOf(snapshot.context as Memory, (state) => snapshot.matches(state)));
    if (way.length === stepsMax) return;
    const next = [...events.map((type) => JSON.stringify({ type })), ...new Set(inFlight)];
    for (const step of next) go([...way, step]);
  };
  go([]);
  return seen;
}

function textOf(
  { record, items, item, said, gone }: Memory,
  matches: (state: unknown) => boolean,
): string {
  const leaves = regions.flatMap((name) =>
    ['one', 'two'].map((state) => matches({ in: { [name]: state } })),
  );
  const keys = Object.keys(record).sort();
  return JSON.stringify([leaves, matches('in'), matches('out'), keys, items, item, said, gone]);
}
