import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { assign, setup } from 'xstate';
import { defineProtocol, integer, role, send, type Received, type Sent } from '../index.ts';
import {
  ConformanceError,
  expectConforms,
  expectRunsConform,
  type Implementation,
} from './index.ts';

/** A lamp that counts how often it was switched on, and goes out by itself. */
const lamp = setup({
  types: {
    // eslint-disable-next-line @typescript-eslint/no-unnecessary-type-assertion -- It declares the type.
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
  let [count, saved, isLit, hasTimer] = [0, 0, false, false];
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

function runsWith(
  bug?: Bug,
  options: { readonly seed?: number; readonly path?: string; readonly runs?: number } = {},
) {
  const implementation = () => plainLamp(bug);
  return expectRunsConform<typeof lamp>(protocol, {
    role: 'lamp',
    implementation,
    seed: 1,
    stepsMax: 50,
    ...options,
  });
}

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
      'not a proof.\n  lamp: never taken: lit.on.smash.',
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

  it('rejects a misspelled option or role', async () => {
    await expect(
      expectRunsConform(protocol, { implementaton: plainLamp } as object),
    ).rejects.toThrow('implementation');
    await expect(expectRunsConform(protocol, { role: 'lamps' })).rejects.toThrow('[FL108]');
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
