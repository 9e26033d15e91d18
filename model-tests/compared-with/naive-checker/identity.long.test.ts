// Compares checks of charts that compare objects by identity with a loop over XState's
// `transition`. That loop keeps live objects, and uses nothing of Faultline.
import { check, defineProtocol, role } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, initialTransition, transition } from 'xstate';

const seed = Number(process.env.IDENTITY_SEED ?? 1);
const numRuns = Number(process.env.IDENTITY_RUNS ?? 150);

interface Item {
  readonly id: number;
}
interface Context {
  readonly one: Item;
  readonly other: Item;
  readonly list: readonly Item[];
}
interface ItemEvent {
  readonly type: string;
  readonly item?: Item;
}
interface Given {
  readonly context: Context;
  readonly event: ItemEvent;
}

/** Two of the constants are equal. */
const constantsOf = (): readonly Item[] => [{ id: 0 }, { id: 0 }, { id: 1 }];

const index = fc.nat(2);
const field = fc.constantFrom('one', 'other');
const source = fc.record({
  kind: fc.constantFrom('constant', 'copy', 'field', 'event', 'event'),
  index,
  field,
});
const test = fc.record({
  kind: fc.constantFrom('is', 'has', 'length', 'id'),
  index,
  field,
  isNegated: fc.boolean(),
});
const rule = fc.record({
  offers: fc.constantFrom('nothing', 'list', 'field', 'constant', 'copy'),
  offered: fc.record({ index, field }),
  guard: fc.option(fc.record({ left: source, right: source, isNegated: fc.boolean() }), {
    freq: 2,
  }),
  effect: fc.constantFrom('set', 'set', 'push', 'remove'),
  field,
  source,
});
const sketches = fc.record({
  start: fc.tuple(source, source),
  rules: fc.array(rule, { minLength: 2, maxLength: 4 }),
  count: fc.integer({ min: 1, max: 2 }),
  bad: fc.array(fc.array(test, { minLength: 1, maxLength: 3 }), { minLength: 4, maxLength: 4 }),
});
type Drawn<Arbitrary> = Arbitrary extends fc.Arbitrary<infer Value> ? Value : never;

function modelOf({ start, rules, bad }: Drawn<typeof sketches>) {
  const constants = constantsOf();
  const itemOf = ({ kind, index, field }: Drawn<typeof source>, given?: Given): Item => {
    if (kind === 'copy') return { ...constants[index]! };
    if (given === undefined || kind === 'constant') return constants[index]!;
    return (kind === 'event' ? given.event.item : undefined) ?? given.context[field];
  };
  const on = rules.map(({ guard, effect, field, source }, at) => {
    const update = (given: Given): Partial<Context> => {
      const item = itemOf(source, given);
      const { list } = given.context;
      if (effect === 'set') return { [field]: item };
      return {
        list: effect === 'push' ? [...list, item].slice(-2) : list.filter((one) => one !== item),
      };
    };
    const isEnabled = (given: Given) =>
      guard ? (itemOf(guard.left, given) === itemOf(guard.right, given)) !== guard.isNegated : true;
    return [`e${at}`, { guard: isEnabled, actions: assign(update as never) }];
  });
  const context = () => ({ one: itemOf(start[0]), other: itemOf(start[1]), list: [] });
  const stimuli = ({ context }: { readonly context: Context }) =>
    rules.flatMap(({ offers, offered: { index, field } }, at): ItemEvent[] => {
      const type = `e${at}`;
      if (offers === 'nothing') return [{ type }];
      const item = {
        field: context[field],
        constant: constants[index]!,
        copy: { ...constants[index]! },
      };
      return (offers === 'list' ? context.list : [item[offers]]).map((one) => ({
        type,
        item: one,
      }));
    });
  const passes = (context: Context, { kind, index, field, isNegated }: Drawn<typeof test>) =>
    isNegated !==
    {
      is: () => context[field] === constants[index],
      has: () => context.list.includes(constants[index]!),
      length: () => context.list.length === index,
      id: () => context[field].id === index % 2,
    }[kind]();
  const areBad = bad.map(
    (tests) => (context: Context) => tests.every((one) => passes(context, one)),
  );
  return {
    chart: createMachine({ context, on: Object.fromEntries(on) as never }),
    stimuli,
    areBad,
    constants,
  };
}

/** For each test, the fewest steps after which a live context passes it. */
function distancesByXState({ chart, stimuli, areBad, constants }: ReturnType<typeof modelOf>) {
  const keyOf = ({ one, other, list }: Context) => {
    const items = [one, other, ...list];
    return items.map((item) => `${item.id} ${[...constants, ...items].indexOf(item)}`).join();
  };
  const [first] = initialTransition(chart);
  const queue = [{ snapshot: first, depth: 0 }];
  const seen = new Set([keyOf(first.context)]);
  for (const { snapshot, depth } of queue) {
    for (const event of stimuli(snapshot)) {
      const [next] = transition(chart, snapshot, event);
      if (seen.size < seen.add(keyOf(next.context)).size)
        queue.push({ snapshot: next, depth: depth + 1 });
    }
  }
  return areBad.map((isBad) => queue.find(({ snapshot }) => isBad(snapshot.context))?.depth);
}

describe('Charts and properties that compare objects by identity', () => {
  it('have the results of plain XState', { timeout: 600_000 }, async () => {
    const found = new Set<number | undefined>();
    for (const sketch of await fc.sample(sketches, { seed, numRuns })) {
      const { count } = sketch;
      // The processes don't interact, so all of them have to take the steps.
      const expected = distancesByXState(modelOf(sketch)).map((steps) => steps && count * steps);
      const { chart, stimuli, areBad } = modelOf(sketch);
      const protocol = defineProtocol({
        id: 'identity',
        roles: () => ({ p: role(chart, { count, stimuli }) }),
        properties: ({ invariant }) =>
          Object.fromEntries(
            areBad.map((isBad, at) => [
              `good${at}`,
              invariant(
                'not all are bad',
                (view) => view.count('p', ({ context }) => isBad(context)) < count,
              ),
            ]),
          ),
      });
      for (const options of [{}, { symbolic: true }]) {
        const { properties } = await check(protocol, { keepGoing: true, ...options });
        expect
          .soft(
            properties.map(({ trace }) => trace?.steps.length),
            JSON.stringify([options, sketch]),
          )
          .toEqual(expected);
      }
      for (const steps of expected) found.add(steps);
    }
    expect([...found]).toEqual(expect.arrayContaining([undefined, 0, 1, 2, 4]));
  });
});
