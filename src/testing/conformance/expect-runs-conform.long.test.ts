import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  assign,
  createMachine,
  enqueueActions,
  fromPromise,
  raise,
  sendParent,
  sendTo,
  setup,
  spawnChild,
} from 'xstate';
import { defineProtocol, integer, role, send, type Received, type Sent } from '../../index.ts';
import {
  ConformanceError,
  expectConforms,
  expectNoViolation,
  expectRunsConform,
  type Implementation,
  type RunsConformanceOptions,
} from '../index.ts';

/** A lamp that counts how often it was switched on, and goes out by itself. */
const lamp = setup({
  types: {
    // oxlint-disable-next-line typescript/no-unnecessary-type-assertion -- It declares the type.
    input: {} as { recovered?: { count: number } },
    context: {} as { count: number },
    events: {} as Received<{ type: 'on' }> | { type: 'off' } | { type: 'smash' },
  },
  actions: { count: assign({ count: ({ context }) => context.count + 1 }) },
  delays: { patience: 100 },
}).createMachine({
  context: ({ input }) => ({ count: input.recovered?.count ?? 0 }),
  initial: 'dark',
  states: {
    dark: { on: { on: { target: 'lit', actions: 'count' } } },
    lit: { on: { off: 'dark', smash: 'dark' }, after: { patience: 'dark' } },
  },
});

const hand = setup({
  types: { events: {} as { type: 'press' }, emitted: {} as Sent<{ type: 'on' }> },
  actions: { press: send('lamp', { type: 'on' }) },
}).createMachine({ on: { press: { actions: 'press' } } });

// The count has no bound, so no search finishes.
const protocol = defineProtocol({
  id: 'lamp',
  parameters: { limit: integer({ min: 1, max: 1000, default: 1000, says: 'the highest count' }) },
  roles: () => ({
    hand: role(hand, { stimuli: ['press'] }),
    lamp: role(lamp, { durable: ['count'], stimuli: ['off'] }),
  }),
  network: { order: 'set', duplication: { max: 2 } },
  faults: { crash: { max: 2, restart: true } },
  properties: ({ invariant }) => ({
    lasts: invariant(
      'the count is low',
      (view) => view.process('lamp').context.count <= view.parameters.limit,
    ),
  }),
});

type Bug = 'keeps its timer' | 'starts no timer' | 'saves only once' | 'toggles';

function plainLamp(bug?: Bug): Implementation<typeof lamp> {
  let count = 0;
  let saved = 0;
  let isLit = false;
  let hasTimer = false;
  return {
    start: ({ recovered }) => {
      if (recovered === undefined) saved = 0;
      [count, isLit, hasTimer] = [saved, false, false];
    },
    receive: ({ type }) => {
      if (type === 'off')
        [isLit, hasTimer] = [bug === 'toggles' && !isLit, hasTimer && bug === 'keeps its timer'];
      if (type !== 'on' || isLit) return;
      [count, isLit, hasTimer] = [count + 1, true, bug !== 'starts no timer'];
      if (bug !== 'saves only once' || count === 1) saved = count;
    },
    fire: () => void ([isLit, hasTimer] = [false, false]),
    crash: () => undefined,
    runningTimers: () => (hasTimer ? ['patience'] : []),
    look: ({ state }) => {
      if (state === undefined) return;
      if (count !== state.context.count) throw new Error(`It counts ${count}.`);
      if (isLit !== (state.value === 'lit')) throw new Error('Its light differs.');
    },
  };
}

function runsWith(bug?: Bug, options: RunsConformanceOptions<typeof lamp> = {}) {
  const implementation = () => plainLamp(bug);
  return expectRunsConform<typeof lamp>(protocol, {
    role: 'lamp',
    implementation,
    seed: 1,
    stepsMax: 50,
    ...options,
  });
}

const nothing = () => undefined;
const idle = () => ({
  start: nothing,
  receive: nothing,
  fire: nothing,
  crash: nothing,
  look: nothing,
});

const failureOf = (runs: Promise<unknown>) =>
  runs.catch((error: unknown) => error) as Promise<ConformanceError>;

describe('expectRunsConform', () => {
  beforeEach(() => {
    const info = vi.spyOn(console, 'info').mockImplementation(() => undefined);
    return () => info.mockRestore();
  });

  it('says what the runs have covered', async () => {
    const tested = await runsWith(undefined, { runs: 20 });
    expect(tested).toMatchObject({
      seed: 1,
      runs: 20,
      untaken: { lamp: ['lit.on.smash'] },
      timersCompared: true,
    });
    expect(tested.restarts).toBeGreaterThan(0);
    expect(vi.mocked(console.info).mock.calls.join()).toContain(
      'not a proof.\n  Transitions never taken: lit.on.smash of lamp. Faults not tried: dropped messages, losses of durable data, pauses, partitions.',
    );
  });

  it('follows crashes in the middle of a step, amnesia and pauses, in all roles', async () => {
    const crash = { max: 3, restart: true, amnesia: 1, cutsBroadcast: true };
    const options = { faults: { crash, pause: { max: 1 } }, seed: 1, runs: 10, stepsMax: 50 };
    expect((await expectRunsConform(protocol, options)).restarts).toBeGreaterThan(0);
  });

  it.each([
    ['keeps its timer', 3, 'It runs a timer too many: "patience". The chart runs no timer.'],
    ['starts no timer', 2, 'It doesn\'t run the timer "patience".'],
    [
      'toggles',
      1,
      'The step that differs is "stimulus off at lamp". The chart ignores this event.',
    ],
  ] as const)('finds a lamp that %s, and shrinks the run', async (bug, length, text) => {
    const error = await failureOf(runsWith(bug));
    expect(error).toBeInstanceOf(ConformanceError);
    expect(error.message).toContain(text);
    expect(error.steps).toHaveLength(length);
  });

  it('repeats a failure by its seed and path', async () => {
    const error = await failureOf(runsWith('saves only once'));
    expect(error.steps.slice(-2)).toEqual(['crash lamp', 'restart lamp']);
    const [, path = ''] = /\{ seed: 1, path: '(\d+)' \}/.exec(error.message) ?? [];
    expect((await failureOf(runsWith('saves only once', { path, runs: 1 }))).steps).toEqual(
      error.steps,
    );
  });

  it('shrinks the failure that it found, although look has left something behind', async () => {
    const implementation = (): Implementation<typeof lamp> => {
      const plain = plainLamp('saves only once');
      let isUncollected = false;
      return {
        ...plain,
        look: async (step) => {
          const wasLeft = isUncollected;
          isUncollected = !wasLeft;
          if (wasLeft) throw new Error('A message is left.');
          await plain.look(step);
          isUncollected = false;
        },
      };
    };
    const error = await failureOf(runsWith(undefined, { implementation }));
    expect(error.message).toContain('It counts 1.');
    expect(error.steps).toEqual((await failureOf(runsWith('saves only once'))).steps);
  });

  it('says if a failure does not repeat', async () => {
    let looks = 0;
    const look = () => expect(++looks).not.toBe(100);
    const implementation = () => ({ ...plainLamp(), look });
    await expect(runsWith(undefined, { implementation })).rejects.toThrow(
      /didn't fail again.*\{ seed: 1 \}/,
    );
  });

  it('takes functions that return a value, and says that it has not compared timers', async () => {
    const implementation = () => {
      const { runningTimers: _, ...plain } = plainLamp();
      return { ...plain, crash: () => true as never };
    };
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    onTestFinished(() => warn.mockRestore());
    expect((await runsWith(undefined, { implementation, runs: 10 })).timersCompared).toBe(false);
    const ofHand = await expectRunsConform(protocol, {
      role: 'hand',
      implementation: idle,
      runs: 3,
      seed: 1,
    });
    expect(ofHand.timersCompared).toBe(false);
    expect(vi.mocked(console.info).mock.lastCall?.[0]).toContain("Timers weren't compared.");
  });

  it('warns that it leaves out the answers of invoked actors', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    onTestFinished(() => warn.mockRestore());
    const loader = createMachine({
      initial: 'idle',
      states: {
        idle: { on: { load: 'loading' } },
        loading: { invoke: { src: fromPromise(() => Promise.resolve()), onDone: 'idle' } },
      },
    });
    const roles = () => ({ loader: role(loader, { stimuli: ['load'] }) });
    await expectRunsConform(defineProtocol({ id: 'loading', roles }), {
      implementation: idle,
      runs: 3,
      seed: 1,
    });
    expect(warn.mock.calls.join()).toContain('an invoked actor answers loader');
  });

  it('evaluates the properties', async () => {
    const save = mkdtempSync(join(tmpdir(), 'faultline-runs-'));
    onTestFinished(() => rmSync(save, { recursive: true }));
    const runs = expectRunsConform(protocol, {
      parameters: { limit: 1 },
      seed: 1,
      stepsMax: 50,
      save,
    });
    await expect(runs).rejects.toThrow('"lamp" violates lasts');
  });

  it('rejects a misspelled option or role, and a path without its seed', async () => {
    await expect(
      expectRunsConform(protocol, { implementaton: plainLamp } as object),
    ).rejects.toThrow('implementation');
    await expect(expectRunsConform(protocol, { role: 'lamps' })).rejects.toThrow('[FL108]');
    await expect(expectRunsConform(protocol, { path: '3' })).rejects.toThrow('without its "seed"');
  });
});

it('compares the timers in expectConforms, too', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const implementation = () => plainLamp('keeps its timer');
  const paths = expectConforms<typeof lamp>(protocol, {
    role: 'lamp',
    implementation,
    statesMax: 30,
  });
  await expect(paths).rejects.toThrow('It runs a timer too many: "patience".');
});

describe('The default implementation', () => {
  beforeEach(() => {
    const info = vi.spyOn(console, 'info').mockImplementation(() => undefined);
    return () => info.mockRestore();
  });

  const ring = { type: 'ring' };
  const waiter = createMachine({ after: { 5: { actions: sendParent(ring) } } });
  const sender = createMachine({ entry: sendParent(ring, { delay: 5 }) });
  const nested = createMachine({
    invoke: { src: waiter },
    on: { ring: { actions: sendParent(ring) } },
  });
  const raising = enqueueActions(({ enqueue }) => enqueue.raise(ring, { delay: 5 }));

  it.each([
    ['a raise without an id', { entry: raise(ring, { delay: 5 }) }],
    ['an enqueued raise', { entry: raising }],
    ['an event to itself', { entry: sendTo(({ self }) => self, ring, { delay: 5 }) }],
    ['a grandchild', { invoke: { id: 'relay', src: nested } }],
    ['an invoked machine', { invoke: { src: 'waiter' } }],
    [
      'two invoked machines',
      {
        invoke: [
          { src: 'waiter', id: 'left' },
          { src: 'waiter', id: 'right' },
        ],
      },
    ],
    ['a child without ids', { invoke: { src: sender } }],
    ['a spawned machine', { entry: spawnChild('waiter') }],
  ])('names the timer of %s as the chart does', async (_, waiting) => {
    const bell = setup({ actors: { waiter } }).createMachine({
      initial: 'idle',
      states: {
        idle: { on: { set: 'waiting' } },
        waiting: { ...(waiting as object), on: { ring: 'rung' } },
        rung: {},
      },
    });
    const roles = () => ({ bell: role(bell, { stimuli: ['set'] }) });
    const bells = defineProtocol({ id: 'bell', roles });
    const { untaken } = await expectRunsConform(bells, { runs: 5, stepsMax: 20, seed: 1 });
    expect(untaken).toEqual({ bell: [] });
    await expectConforms(bells, {});
  });
});

describe('Steps with the same label', () => {
  const keeper = createMachine({
    types: { input: {} as { value: unknown } },
    context: ({ input }) => ({ value: input.value }),
    on: {
      keep: {
        actions: assign({ value: ({ event }): unknown => event.to ?? event.from ?? event.value }),
      },
    },
  });

  function keeping(inputs: readonly { value: unknown }[], choices: readonly object[]) {
    const events = choices.map((fields) => ({ type: 'keep', ...fields }));
    return defineProtocol({
      id: 'keeping',
      roles: () => ({
        keeper: role(keeper, {
          inputs,
          stimuli: ({ context }) => (context.value === 0 ? events : []),
        }),
      }),
      properties: ({ invariant }) => ({
        other: invariant('not 2', (view) => view.process('keeper').context.value !== '2'),
      }),
    });
  }

  /** Fails for the value '2'. */
  const implementation = (): Implementation<typeof keeper> => ({
    ...idle(),
    look: ({ state }) => expect(state?.context.value).not.toBe('2'),
  });

  const zero = { value: 0, log: nothing };
  const byReceiver = keeping([zero], [{ to: '1' }, { to: '2' }, { to: '3' }]);
  const bySender = keeping([zero], [{ from: '1' }, { from: '2' }, { from: '3' }]);

  it.each([
    ['their receiver', byReceiver, 'keep(to=2)'],
    ['their sender', bySender, 'keep(from=2)'],
    ['the type of a value', keeping([zero], [{ value: 2 }, { value: '2' }]), 'keep(value=2)'],
    ['their input', keeping([zero, { value: '2' }], [{ value: 1 }]), 'start keeper'],
  ])('are all taken by expectConforms if they differ in %s', async (_, choosing, step) => {
    await expect(expectConforms(choosing, { implementation })).rejects.toThrow(step);
  });

  it.each([
    ['to', byReceiver],
    ['from', bySender],
  ])('are all chosen in random runs if they differ in %s', async (field, choosing) => {
    const options = { seed: 1, stepsMax: 5 };
    const error = await failureOf(expectRunsConform(choosing, { ...options, implementation }));
    expect(error.steps).toEqual([`stimulus keep(${field}=2) at keeper`]);
    expect(error.message).toContain(`● keep(${field}=2)`);

    const save = mkdtempSync(join(tmpdir(), 'faultline-runs-'));
    onTestFinished(() => rmSync(save, { recursive: true }));
    await expect(expectNoViolation(choosing, { ...options, save })).rejects.toThrow(
      'violates other',
    );
  });
});
