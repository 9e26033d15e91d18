import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { labelOf } from '../../engine/system/action.ts';
import { System } from '../../engine/system/system.ts';
import { modelOf } from '../../protocol/model.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { CheckedRuns } from './checked-runs.ts';
import { RecordHistories } from './record-histories.ts';

const counter = createMachine({
  context: { count: 0 },
  on: {
    add: { actions: assign({ count: ({ context }) => context.count + 1 }) },
    double: { actions: assign({ count: ({ context }) => 2 * context.count }) },
    reset: { actions: assign({ count: 0 }) },
  },
});

const protocol = defineProtocol({
  id: 'counter',
  roles: () => ({ counter: role(counter, { stimuli: ['add', 'double', 'reset'] }) }),
});

/**
 * Takes each list of events as a run from the initial state, and returns the records of the count.
 */
function recordsAfter(...scripts: readonly (readonly string[])[]) {
  const system = new System(modelOf(protocol));
  const runs = new CheckedRuns(system, {});
  const histories = new RecordHistories(runs);
  for (const events of scripts) {
    let run = runs.starts()[0]!;
    for (const event of events) {
      const label = `stimulus ${event} at counter`;
      const step = runs.stepsFrom(run).find(({ id }) => labelOf(system.action(id)) === label)!;
      run = runs.extend(run, step)!;
      histories.note(run);
    }
  }
  return histories.all[0]!.records.map(({ value, run }) => ({ value, steps: run.length }));
}

describe('A record history', () => {
  it('has a run for each new highest value', () => {
    // The count is 1, 2, 0, 1, 2, 4.
    expect(recordsAfter(['add', 'add', 'reset', 'add', 'add', 'double'])).toEqual([
      { value: 1, steps: 1 },
      { value: 2, steps: 2 },
      { value: 4, steps: 6 },
    ]);
  });

  it('keeps the shortest run to the highest value', () => {
    const long = ['add', 'add', 'add', 'add'];
    const short = ['add', 'double', 'double'];
    expect(recordsAfter(long, short, long).at(-1)).toEqual({ value: 4, steps: 3 });
  });
});
