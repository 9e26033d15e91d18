import {
  check,
  checkSync,
  defineProtocol,
  monitor,
  observer,
  replayTrace,
  role,
  send,
  traceFromJson,
  traceToJson,
  walkSync,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, fromPromise } from 'xstate';
import type { View } from '../../../src/protocol/view.ts';
import { expectConforms, expectRunsConform } from '../../../src/testing/index.ts';
import { linkToTrace, traceOfLink } from '../../../src/traces/files/trace-link.ts';

type Data = Record<string, unknown>;
interface Given {
  readonly context: Data & { readonly list: readonly unknown[]; readonly count: number };
  readonly event: Data;
}
type Fields = Partial<Parameters<typeof defineProtocol>[0]>;

const Mode = { NONE: { writes: false }, EXCLUSIVE: { writes: true }, OTHER: { writes: true } };
const JOBS = [{ id: 1 }, { id: 2 }];

const chart = (config: object) => createMachine(config as never);
const set = (update: (given: Given) => Data) => ({ actions: assign(update as never) });
const waiting = { src: fromPromise(() => new Promise(() => {})) };
const own = (view: View, id = 'p') => view.process(id).context as Given['context'];

/** A protocol with one role `p`, whose invariant says that no state is bad. */
function never(
  isBad: (view: View) => boolean,
  config: object,
  options: object,
  fields: Fields = {},
): Protocol {
  return defineProtocol({
    id: 'objects',
    roles: () => ({ p: role(chart(config), options as never) }),
    properties: ({ invariant }) => ({ good: invariant('good', (view) => !isBad(view)) }),
    ...(fields as object),
  });
}

const searches = [{}, { search: 'auto' }, { symbolic: true }] as const;

/**
 * The length of the counterexample, on which all searches agree. Walks, files and links must
 * confirm it.
 */
async function stepsToBug(protocol: Protocol): Promise<number | undefined> {
  const results = await Promise.all(searches.map((options) => check(protocol, options)));
  expect(new Set(results.map(({ verdict }) => verdict)).size).toBe(1);
  expect(walkSync(protocol, { seed: 1, walks: 200 }).verdict === 'violated').toBe(
    results[0]!.verdict === 'violated',
  );
  const property = results[0]!.properties.find(({ trace }) => trace);
  if (property === undefined) return undefined;
  const trace = property.trace!;
  const file = await traceFromJson(
    JSON.stringify(traceToJson(trace, { spec: 'objects', property })),
  );
  expect(replayTrace(protocol, file).steps).toEqual(trace.steps);
  expect(traceOfLink(protocol, linkToTrace(trace, 'objects')!).violated?.name).toBe(property.name);
  return trace.steps.length;
}

const choosing = {
  context: { mode: Mode.NONE },
  on: {
    copy: set(() => ({ mode: { ...Mode.EXCLUSIVE } })),
    other: set(() => ({ mode: Mode.OTHER })),
    take: set(() => ({ mode: Mode.EXCLUSIVE })),
  },
};
const isExclusive = ({ context }: { context: object }) => (context as Data).mode === Mode.EXCLUSIVE;
const areTwo = (view: View) => view.count('p', isExclusive) >= 2;

describe('A property that compares with a constant', () => {
  it.each([
    [['take'], 2],
    [['copy'], undefined],
    [['other'], undefined],
    [['copy', 'other', 'take'], 2],
  ])('gets its own result after %j', async (stimuli, steps) => {
    expect(await stepsToBug(never(areTwo, choosing, { count: 2, stimuli }))).toBe(steps);
  });

  it('tells it from an equal value in a merged state', async () => {
    const isCopy = (view: View) =>
      own(view).mode !== Mode.EXCLUSIVE && (own(view).mode as Data).writes === true;
    expect(await stepsToBug(never(isCopy, choosing, { stimuli: ['take', 'copy'] }))).toBe(1);
  });

  it('tells a mix of constants and copies from the first form', async () => {
    const config = {
      context: () => ({ mode: { ...Mode.EXCLUSIVE }, last: { ...Mode.EXCLUSIVE } }),
      on: { take: set(() => ({ mode: Mode.EXCLUSIVE, last: Mode.OTHER })) },
    };
    const isMixed = ({ mode, last }: Data) => mode === Mode.EXCLUSIVE && last === Mode.OTHER;
    expect(
      await stepsToBug(never((view) => isMixed(own(view)), config, { stimuli: ['take'] })),
    ).toBe(1);
  });

  it('sees the order of each constant', async () => {
    const rising = new Set([1, 2]);
    const falling = new Set([2, 1]);
    const config = { context: { order: rising }, on: { turn: set(() => ({ order: falling })) } };
    const isTurned = (view: View) => [...(own(view).order as Set<number>)][0] === 2;
    expect(await stepsToBug(never(isTurned, config, { stimuli: ['turn'] }))).toBe(1);
  });

  it('sees it in a crashed process that would restart with it', async () => {
    const config = { context: { mode: Mode.EXCLUSIVE } };
    const faults = { crash: { max: 1, restart: true } };
    const isLost = (view: View) => !isExclusive(view.process('p'));
    expect(
      await stepsToBug(never(isLost, config, { durable: ['mode'] }, { faults })),
    ).toBeUndefined();
  });

  it('does so with symmetry', async () => {
    const options = { count: 3, stimuli: ['copy', 'take'], symmetric: true };
    expect((await check(never(areTwo, choosing, options), { symmetry: true })).verdict).toBe(
      'violated',
    );
  });

  it('finds it in lists, Sets and Maps, and by a lookup', async () => {
    const add = ({ context: { list } }: Given) => {
      const more = JOBS.slice(0, list.length + 1);
      return { list: more, set: new Set(more), map: new Map(more.map((job) => [job, { job }])) };
    };
    const config = { context: { list: [], set: new Set(), map: new Map() }, on: { add: set(add) } };
    const names = new Map<unknown, string>(JOBS.map((job) => [job, `job ${job.id}`]));
    for (const isBad of [
      (view: View) => own(view).list.includes(JOBS[1]),
      (view: View) => (own(view).set as Set<unknown>).has(JOBS[1]),
      (view: View) => (own(view).map as Map<unknown, Data>).get(JOBS[1])?.job === JOBS[1],
      (view: View) => own(view).list.some((job) => names.get(job)!.endsWith('2')),
    ])
      expect(await stepsToBug(never(isBad, config, { stimuli: ['add'] }))).toBe(2);
  });

  it.each([
    ['a state that is rebuilt', {}, 4203],
    ['a late state with actors', { invoke: waiting }, 1103],
  ])('finds it in %s', (_, more, steps) => {
    const count = ({ context }: Given) => ({
      count: Math.min(context.count + 1, steps + 1),
      mode: context.count + 1 === steps ? late : { writes: true },
    });
    const late = { writes: true };
    const config = { context: () => ({ count: 0, mode: null }), on: { go: set(count) }, ...more };
    const protocol = never((view) => own(view).mode === late, config, { stimuli: ['go'] });
    expect(checkSync(protocol).properties[0]!.trace?.steps).toHaveLength(steps);
  });

  it('sees a copy after the network or the disk', async () => {
    const sending = {
      context: { mode: null },
      on: {
        go: { actions: send('p', { type: 'mode', mode: Mode.EXCLUSIVE } as never) },
        mode: set(({ event }) => ({ mode: event.mode })),
      },
    };
    const isBad = (view: View) => isExclusive(view.process('p'));
    expect(
      await stepsToBug(never(isBad, sending, { stimuli: ['go'] }, { network: { order: 'set' } })),
    ).toBeUndefined();
    const restarting = {
      context: ({ input }: { input?: { recovered?: Data } }) => ({
        mode: Mode.EXCLUSIVE,
        ...input?.recovered,
      }),
    };
    const faults = { crash: { max: 1, restart: true } };
    const isLost = (view: View) => view.process('p').alive && !isBad(view);
    expect(await stepsToBug(never(isLost, restarting, { durable: ['mode'] }, { faults }))).toBe(2);
  });

  it('still finds equal values of two processes identical, and merges their states', async () => {
    const config = {
      context: { list: [], mode: Mode.NONE },
      on: { clear: set(() => ({ list: [] })), take: choosing.on.take },
    };
    const options = { count: 2, stimuli: ['clear', 'take'] };
    const differ = (view: View) =>
      view.all('p').some(({ id }) => own(view, id).list !== own(view, 'p1').list);
    expect(await stepsToBug(never(differ, config, options))).toBeUndefined();
    expect(checkSync(never(differ, config, options)).distinctStates).toBe(4);
    const differIdle = (view: View) => own(view, 'p2').mode === Mode.NONE && differ(view);
    expect(await stepsToBug(never(differIdle, config, options))).toBeUndefined();
  });

  it('may be a constraint, a step invariant or a goal', () => {
    const isTaken = (view: View) => isExclusive(view.process('p'));
    const options = { stimuli: ['take'] };
    const bounded = never(() => false, choosing, options, { constraint: (view) => !isTaken(view) });
    expect(checkSync(bounded).verdict).toBe('holds in bounds');
    const { properties } = checkSync(
      never(isTaken, choosing, options, {
        properties: ({ stepInvariant, reachable }) => ({
          stays: stepInvariant('stays', (before, after) => isTaken(before) === isTaken(after)),
          taken: reachable('taken', isTaken),
        }),
      }),
      { keepGoing: true },
    );
    expect(properties.map(({ verdict }) => verdict)).toEqual(['violated', 'holds']);
  });

  it('may be the mapping of a refinement', () => {
    const abstract = never(() => false, { initial: 'free', states: { free: {}, held: {} } }, {});
    const mapping = (view: View) => ({
      processes: { p: isExclusive(view.process('p')) ? 'held' : 'free' },
    });
    const refining = (stimuli: readonly string[]) =>
      never(
        () => false,
        choosing,
        { stimuli },
        {
          properties: ({ refines }) => ({ free: refines('it stays free', abstract, mapping) }),
        },
      );
    expect(checkSync(refining(['copy'])).verdict).toBe('holds');
    expect(checkSync(refining(['copy', 'take'])).verdict).toBe('violated');
  });
});

/** `add` appends the next of some messages, and `take` removes the one that its event has. */
function queue(
  values: readonly string[],
  taken: (event: Data) => unknown = (event) => event.message,
) {
  return {
    context: { list: [], count: 0 },
    on: {
      add: {
        guard: ({ context }: Given) => context.count < values.length,
        ...set(({ context: { list, count } }) => ({
          list: [...list, { type: 'take', value: values[count] }],
          count: count + 1,
        })),
      },
      take: set(({ context, event }) => ({
        list: context.list.filter((one) => one !== taken(event)),
      })),
    },
  };
}

const wrapping = ({ context }: Given) => [
  'add',
  ...context.list.map((message) => ({ type: 'take', message })),
];
const leaves = (count: number, text: string) => (view: View) =>
  own(view).count === count &&
  own(view)
    .list.map((one) => (one as Data).value)
    .join('') === text;

describe('A property that compares two parts of a context', () => {
  const config = {
    context: () => ({ list: [{ id: 1 }], mode: null }),
    on: {
      share: set(({ context }) => ({ mode: context.list[0] })),
      copy: set(() => ({ mode: { id: 1 } })),
    },
  };
  const isForeign = (view: View) =>
    own(view).mode !== null && !own(view).list.includes(own(view).mode);
  const kindsAfter = (stimuli: readonly string[]) =>
    (checkSync(never(isForeign, config, { stimuli })).audited ?? []).map(({ kind }) => kind);

  it('gets a doubt if they are equal and not the same, also in a merged state', () => {
    expect(kindsAfter(['share'])).toEqual([]);
    expect(kindsAfter(['copy'])).toEqual(['equal objects']);
    expect(kindsAfter(['share', 'copy'])).toEqual(['equal objects']);
  });
});

describe('A stimulus', () => {
  it('offers the very part of the context, in a field or as the event', async () => {
    expect(await stepsToBug(never(leaves(2, ''), queue(['a', 'b']), { stimuli: wrapping }))).toBe(
      4,
    );
    const stimuli = ({ context }: Given) => ['add', ...context.list];
    expect(
      await stepsToBug(
        never(
          leaves(2, ''),
          queue(['a', 'b'], (event) => event),
          { stimuli },
        ),
      ),
    ).toBe(4);
  });

  it.each(['ab', 'ba'])('offers each of two equal parts, so that %s can be left', async (left) => {
    expect(
      await stepsToBug(never(leaves(3, left), queue(['a', 'b', 'a']), { stimuli: wrapping })),
    ).toBe(4);
  });

  it('offers equal parts once if the chart cannot tell them apart', () => {
    const config = {
      context: () => ({ list: [{ id: 1 }, { id: 1 }], count: 0 }),
      on: { take: set(() => ({ count: 1 })) },
    };
    const generated = (stimuli: object) =>
      checkSync(never(() => false, config, { stimuli })).generatedStates;
    expect(generated((given: Given) => wrapping(given).slice(1))).toBe(generated(['take']));
  });

  it.each([
    ['a state that is rebuilt', {}, 4200],
    ['a state with actors', { invoke: waiting }, 20],
  ])('offers it in %s', (_, more, steps) => {
    const guard = ({ context, event }: Given) =>
      context.list.includes(event.message) && context.count < steps;
    const take = {
      guard,
      ...set(({ context: { count } }) => ({ list: [{ id: 0 }], count: count + 1 })),
    };
    const config = { context: () => ({ list: [{ id: 0 }], count: 0 }), on: { take }, ...more };
    const stimuli = (given: Given) => wrapping(given).slice(1);
    const protocol = never(() => false, config, { stimuli });
    expect(checkSync(protocol, { search: 'breadth-first' }).depth).toBeGreaterThanOrEqual(steps);
  });

  const finishing = {
    context: { list: [] },
    on: {
      finish: {
        guard: ({ context }: Given) => context.list.length < 2,
        ...set(({ context, event }) => ({ list: [...context.list, event.job] })),
      },
    },
  };

  it.each<[string, unknown, number | undefined]>([
    ['a list', JOBS.map((job) => ({ type: 'finish', job })), 1],
    ['a function of the process', () => JOBS.map((job) => ({ type: 'finish', job })), 1],
    [
      'a function of the state',
      ({ context }: Given) => [{ type: 'finish', job: JOBS[context.list.length % 2] }],
      2,
    ],
    [
      'a function that copies',
      () => JOBS.map((job) => ({ type: 'finish', job: { ...job } })),
      undefined,
    ],
  ])('from %s keeps its constants', async (_, stimuli, steps) => {
    expect(
      await stepsToBug(never((view) => own(view).list.includes(JOBS[1]), finishing, { stimuli })),
    ).toBe(steps);
  });

  it('may be a constant itself', async () => {
    const commands = [{ type: 'run' }, { type: 'run', again: true }];
    const run = set(({ context, event }) => ({ list: [event, ...context.list].slice(0, 2) }));
    const config = { context: { list: [] }, on: { run } };
    const hasAll = (view: View) => commands.every((one) => own(view).list.includes(one));
    const left = ({ context }: Given) => commands.filter((one) => !context.list.includes(one));
    for (const stimuli of [commands, left])
      expect(await stepsToBug(never(hasAll, config, { stimuli }))).toBe(2);
    expect(Object.isFrozen(commands[0])).toBe(false);
  });

  it('in a list may have the data of another', async () => {
    const stimuli = [Mode.OTHER, Mode.EXCLUSIVE].map((job) => ({ type: 'finish', job }));
    expect(
      await stepsToBug(
        never((view) => own(view).list.includes(Mode.EXCLUSIVE), finishing, { stimuli }),
      ),
    ).toBe(1);
  });

  it('must not be changed by the chart', () => {
    const write = set(({ event }) => ({ count: ((event.job as Data).id = 2) }));
    const stimuli = [{ type: 'write', job: { id: 1 } }];
    expect(() => checkSync(never(() => false, { on: { write } }, { stimuli }))).toThrow('[FL207]');
  });

  it('has new objects for each step if its function makes them', async () => {
    const stimuli = ({ context }: Given) => [
      { type: 'finish', job: { id: Math.min(0, context.list.length) } },
    ];
    const config = {
      ...finishing,
      on: { ...finishing.on, look: set(({ context }) => ({ count: new Set(context.list).size })) },
    };
    const protocol = never((view) => own(view).count === 2, config, {
      stimuli: (given: Given) => [...stimuli(given), 'look'],
    });
    expect(await stepsToBug(protocol)).toBe(3);
  });

  it('has the objects of a live actor in a test of conformance', async () => {
    const protocol = never(() => false, queue(['a', 'b', 'a']), { stimuli: wrapping });
    await expect(expectConforms(protocol)).resolves.toHaveLength(1);
    await expectRunsConform(protocol, { runs: 20, seed: 1 });
  });
});

describe('A monitor', () => {
  const watching = (
    observed: (given: Given) => unknown,
    rule: (memory: Data, event: Data) => unknown,
    stimuli: string[],
  ) => {
    const tell = {
      actions: emit(((given: Given) => ({ type: 'seen', value: observed(given) })) as never),
    };
    return never(
      () => false,
      { ...choosing, on: { ...choosing.on, tell } },
      { stimuli: [...stimuli, 'tell'] },
      {
        monitors: {
          watch: monitor('it is fine', observer({ last: null }, { seen: rule } as never)),
        },
      },
    );
  };
  const modeOf = ({ context }: Given) => context.mode;
  const isFine = (_: Data, { value }: Data) => value !== Mode.EXCLUSIVE && {};

  it.each([
    [['take'], 2],
    [['copy', 'other'], undefined],
    [['copy', 'take'], 2],
  ])('gets the constants in an observation after %j', async (stimuli, steps) => {
    expect(await stepsToBug(watching(modeOf, isFine, stimuli))).toBe(steps);
  });

  it('gets a constant that no context has', async () => {
    const job = { id: 3 };
    expect(
      await stepsToBug(
        watching(
          () => ({ job }),
          (_, { value }) => (value as Data).job !== job && {},
          [],
        ),
      ),
    ).toBe(1);
  });

  it('is refused if it looks for an object that it has observed before', () => {
    const isNew = ({ last }: Data, { value }: Data) =>
      (value === Mode.NONE || value !== last) && { last: value };
    expect(() => checkSync(watching(modeOf, isNew, ['copy']))).toThrow(
      'The monitor "watch" compares "value" of the observation "seen" by identity',
    );
  });
});
