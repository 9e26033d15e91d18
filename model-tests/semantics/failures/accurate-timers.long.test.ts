import { checkSync, defineProtocol, role, type CheckOptions } from '#faultline';
import { describe, expect, it } from 'vitest';
import { createMachine, emit } from 'xstate';

const ask = emit({ type: 'job', to: 'worker' });
const waiting = {
  waits: { entry: ask, on: { done: 'happy' }, after: { patience: 'alone' } },
  happy: {},
  alone: { on: { done: 'late' } },
  late: {},
};
const delays = { patience: 1000 };
const eagerBoss = createMachine({ initial: 'waits', states: waiting } as never, { delays });
const lazyBoss = createMachine(
  { initial: 'idle', states: { idle: { on: { start: 'waits' } }, ...waiting } } as never,
  { delays },
);
const worker = createMachine({
  initial: 'idle',
  states: {
    idle: { on: { job: 'busy' } },
    busy: { after: { 10: { target: 'idle', actions: emit({ type: 'done', to: 'boss' }) } } },
  },
});

/**
 * The verdicts on a boss that gives a worker a job, at the start or later, and waits for the
 * result.
 */
function verdicts(
  isLazy: boolean,
  options: CheckOptions,
  awaited: readonly string[] | ReadonlySet<string> = ['worker'],
  suspectsPaused = false,
) {
  const awaits = { patience: () => awaited };
  const protocol = defineProtocol({
    id: 'boss',
    time: { timeouts: 'accurate' },
    roles: () => ({
      boss: role(isLazy ? lazyBoss : eagerBoss, {
        awaits,
        suspectsPaused,
        stimuli: isLazy ? ['start'] : [],
      } as object),
      worker: role(worker),
    }),
    properties: ({ invariant, reachable, deadlockFree }) => ({
      accurate: invariant('no answer is late', (view) => !view.processes[0]!.matches('late')),
      fires: reachable('the timer fires', (view) => view.processes[0]!.matches('alone')),
      complete: deadlockFree('the wait ends', {
        ends: (view) => !view.processes[0]!.matches('waits'),
      }),
    }),
  });
  const { properties } = checkSync(protocol, { keepGoing: true, ...options });
  return Object.fromEntries(properties.map(({ name, verdict }) => [name, verdict]));
}

const allHold = { accurate: 'holds', fires: 'holds', complete: 'holds' };

describe('An accurate timer', () => {
  const settings = (['unordered', 'fifo'] as const).flatMap((order) =>
    (['held', 'dropped'] as const).flatMap((messages) =>
      [false, true].map((isLazy) => ({ order, messages, isLazy })),
    ),
  );

  it.each(settings)(
    'behind a one-way partition fires exactly if no answer comes: $order, $messages, later: $isLazy',
    ({ order, messages, isLazy }) => {
      const partition = { max: 1, shapes: ['oneWay'], heal: false, messages } as const;
      expect(verdicts(isLazy, { network: { order }, faults: { partition } })).toEqual(allHold);
    },
  );

  it.each(['unordered', 'fifo'] as const)(
    'outlasts a pause, unless its role suspects paused processes: %s',
    (order) => {
      const options = { network: { order }, faults: { pause: { max: 1, roles: ['worker'] } } };
      expect(verdicts(false, options)).toMatchObject({ accurate: 'holds', fires: 'violated' });
      expect(verdicts(false, options, ['worker'], true)).toMatchObject({
        accurate: 'violated',
        fires: 'holds',
      });
    },
  );

  it.each([[['worker']], [new Set(['worker'])]])('may await %o', (awaited) => {
    const faults = { crash: { max: 1, roles: ['worker'] } };
    expect(verdicts(false, { faults }, awaited)).toEqual(allHold);
  });
});
