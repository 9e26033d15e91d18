import { describe, expect, it } from 'vitest';
import { emit, raise, setup } from 'xstate';
import { LiveChart } from './live-chart.ts';

/**
 * A light that turns off after a delay, emits `ring` when it turns on, and burns out on the third
 * push.
 */
const light = setup({
  types: {
    input: {} as { pushes: number },
    context: {} as { pushes: number },
    events: {} as { type: 'push' } | { type: 'faint' } | { type: 'shake' },
    emitted: {} as { type: 'ring'; pushes: number },
  },
  actions: {
    ring: emit(({ context }) => ({ type: 'ring', pushes: context.pushes })),
    fail: () => {
      throw new Error('It falls.');
    },
  },
  delays: { hour: 60, day: 1440 },
}).createMachine({
  id: 'light',
  context: ({ input }) => ({ pushes: input.pushes }),
  initial: 'off',
  on: { shake: { actions: 'fail' } },
  states: {
    off: { on: { push: [{ guard: ({ context }) => context.pushes > 2, target: 'burnt' }, 'on'] } },
    on: {
      entry: ['ring', raise({ type: 'faint' }, { delay: 5 })],
      on: { push: 'off' },
      after: { day: 'off', hour: 'on' },
    },
    burnt: { type: 'final' },
  },
});

function started(pushes = 0): LiveChart {
  const live = new LiveChart(light);
  live.start({ pushes });
  return live;
}

describe('LiveChart', () => {
  it('returns its state, and each emitted event once', () => {
    const live = started(1);
    const { value, context, status } = live.state;
    expect([value, context, status]).toEqual(['off', { pushes: 1 }, 'active']);
    live.receive({ type: 'push' });
    expect(live.takeEmitted()).toEqual([{ type: 'ring', pushes: 1 }]);
    expect(live.takeEmitted()).toEqual([]);
  });

  it('fires the named timer, even if another is due first', () => {
    const live = started();
    live.receive({ type: 'push' });
    expect(Object.keys(live.state.timers).length).toBe(3);
    expect(live.state.timers).toMatchObject({ hour: 60, day: 1440 });
    live.fire('day');
    expect(live.state.value).toBe('off');
    expect(() => live.fire('hour')).toThrow('The timer "hour" does not run.');
  });

  it('reports timers started since the last call', () => {
    const live = started();
    live.receive({ type: 'push' });
    expect(live.takeStarted()).toHaveLength(3);
    expect(live.takeStarted()).toEqual([]);
    live.fire('hour');
    expect(live.takeStarted()).toEqual([]);
  });

  it('gives a timer without an id the same one after a restart, for its deadline', () => {
    const live = new LiveChart(
      setup({}).createMachine({ entry: raise({ type: 'remind' }, { delay: 5000 }) }),
    );
    const ids = [1, 2].map(() => {
      live.start(undefined);
      const timers = live.takeStarted().map((name) => live.timer(name)?.id);
      live.crash();
      return timers;
    });
    expect(ids).toEqual([['anonymous remind'], ['anonymous remind']]);
  });

  it('receives nothing in a final state', () => {
    const live = started(3);
    live.receive({ type: 'push' });
    live.receive({ type: 'push' });
    expect(live.state).toMatchObject({ value: 'burnt', status: 'done', timers: {} });
  });

  it("throws the chart's errors", () => {
    expect(() => started().receive({ type: 'shake' })).toThrow('It falls.');
  });

  it("doesn't run before it starts or after a crash", () => {
    const live = new LiveChart(light);
    expect(() => live.state).toThrow('The chart "light" does not run.');
    live.start({ pushes: 0 });
    live.crash();
    expect(() => live.state).toThrow('The chart "light" does not run.');
  });
});
