import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { offerKinds } from '../../../src/searches/walks/live-strategies.ts';
import { Reference } from '../../../src/engine/reference/reference.ts';
import { labelOf, type Action } from '../../../src/engine/system/action.ts';
import type { StateRecord } from '../../../src/engine/system/state-record.ts';
import { LiveModel } from '../../../src/testing/programs/live-model.ts';
import { LiveRun } from '../../../src/testing/programs/live-run.ts';
import { describeMove, recordState } from '../../../src/testing/programs/recorded-trace.ts';
import { isTrueOfLasso, parseLtl } from '../../../src/protocol/ltl.ts';
import { modelOf } from '../../../src/protocol/model.ts';
import { Random } from '../../../src/base/random.ts';
import { formulas, infixText } from '../../compared-with/spin/formulas.ts';
import { isTrueOf, lassos } from '../../compared-with/spin/lasso.ts';
import { protocolFromSketch } from '../../compared-with/naive-checker/protocol-from-sketch.ts';
import { protocolSketch } from '../../compared-with/naive-checker/protocol-sketch.ts';

const labels = (actions: readonly Action[]) =>
  new Set(actions.map((action) => labelOf(action).replace(/, number .*/, '')));

/** A live monitor stays in its violation, because the run ends there. */
const comparable = (
  { processes, messages, monitors = [] }: StateRecord,
  hasViolation: boolean,
) => ({
  processes: processes.map(({ state, context, timers }) => [state, context, timers.toSorted()]),
  messages: messages.map((message) => JSON.stringify(Object.entries(message).sort())).sort(),
  monitors: hasViolation ? [] : monitors,
});

it('Live charts have the same steps and states as in the reference interpreter', async () => {
  let stepCount = 0;
  const property = fc.property(protocolSketch, fc.nat(), async (sketch, seed) => {
    const declared = modelOf(protocolFromSketch(sketch));
    fc.pre(declared.network.order !== 'set' && declared.network.ignored !== 'deferred');
    // The two count time and cut steps in different units.
    const { crash, drift: _, ...others } = declared.faults;
    const faults = { ...others, ...(crash && { crash: { ...crash, cutsBroadcast: false } }) };
    const model = { ...declared, faults, time: { timeouts: 'nondeterministic' } } as const;
    const reference = new Reference(model);
    const random = new Random(seed);
    let state = reference.start(seed % model.starts.length);
    await LiveRun.perform(
      new LiveModel(model),
      { seed, sought: [], isRecorded: true },
      async (run) => {
        while (run.steps.length < 25) {
          const hasViolation = run.judge.monitors.some(({ snapshot }) =>
            snapshot.hasTag('violation'),
          );
          expect(comparable(recordState(run.snapshots.at(-1)!), hasViolation)).toEqual(
            comparable(reference.record(state), hasViolation),
          );
          const moves = offerKinds.flatMap((kind) =>
            kind === 'tick'
              ? []
              : run.offers.list(kind).map((offer) => ({ kind, offer, amount: 0 })),
          );
          expect(labels(moves.map(describeMove))).toEqual(
            labels(reference.successors(state).map(({ action }) => action)),
          );
          const move = moves[random.next() % moves.length];
          if (move === undefined) return;
          const queue = run.network.inFlight.filter(
            ({ channel }) => channel === move.offer.channel,
          );
          const place = model.network.order === 'fifo' && {
            place: queue.indexOf(move.offer as never) + 1,
          };
          state = reference.apply(state, { ...describeMove(move), ...place });
          await run.take(move);
          stepCount += 1;
        }
      },
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 200, endOnFailure: true });
  expect(stepCount).toBeGreaterThan(2000);
});

it('A formula is true of a lasso exactly if its definition says so', async () => {
  const property = fc.property(formulas(), lassos, (formula, { letters, loopStart }) => {
    const states = letters.map((letter) =>
      [0, 1, 2].flatMap((bit) => ((letter >> bit) & 1 ? `p${bit}` : [])),
    );
    expect(isTrueOfLasso(parseLtl(infixText(formula)), states, loopStart)).toBe(
      isTrueOf(formula, { letters, loopStart }),
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 2000 });
});
