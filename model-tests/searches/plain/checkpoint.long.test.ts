import { CheckRun, checkSync, modelOf } from '#faultline';
import type { Checkpoint, CheckOptions, CheckSnapshot, Protocol } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { pingPong } from '../../../specs/ping-pong/spec.ts';
import { raft } from '../../../specs/raft/spec.ts';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import { protocolFromSketch } from '../../compared-with/naive-checker/protocol-from-sketch.ts';
import { protocolSketch } from '../../compared-with/naive-checker/protocol-sketch.ts';
import { eagerWorkers } from '../../support/eager-workers.ts';
import { established } from '../../support/established.ts';

type Saved = NonNullable<Checkpoint['saved']>;
type SavedList = keyof CheckSnapshot['search']['lists'];

/** What another process would read. */
function savedOf({ model, search: { counters, lists } }: CheckSnapshot): Saved {
  const integersOf = (list: SavedList) => [...lists[list].from(0)].flatMap((part) => [...part]);
  const kept = {
    states: integersOf('states'),
    parents: integersOf('parents'),
    steps: integersOf('steps'),
  };
  const lengths = {
    states: kept.states.length,
    parents: kept.parents.length,
    steps: kept.steps.length,
  };
  return {
    model,
    search: {
      counters: JSON.parse(JSON.stringify(counters)) as typeof counters,
      lengths,
      read: (list, index, into) => into.set(kept[list].slice(index, index + into.length)),
    },
  };
}

function checkpoint(saved: Saved | undefined): Checkpoint {
  return { saved, isDue: () => false, save: () => undefined, remove: () => undefined };
}

/** Checks in slices of this many states, each with a new system and its own number of threads. */
function checkInParts(
  protocol: Protocol,
  options: CheckOptions,
  statesPerPart: number,
  threadCounts = [1],
) {
  let saved: Saved | undefined;
  for (let part = 0; ; part += 1) {
    const threads = threadCounts[part % threadCounts.length]!;
    const run = new CheckRun(modelOf(protocol, options), {
      ...options,
      checkpoint: checkpoint(saved),
      ...(threads > 1 && { workers: eagerWorkers(threads) }),
    });
    if (!run.advance(statesPerPart)) return run.result();
    const snapshot = run.search.ending === undefined ? run.snapshot() : undefined;
    if (snapshot === undefined) {
      // Liveness properties are decided, or merged states separated, in one go.
      while (run.advance(1_000));
      return run.result();
    }
    saved = savedOf(snapshot);
  }
}

describe('A check that continues from checkpoints', () => {
  it.each([
    { protocol: pingPong, options: { keepGoing: true }, part: 3 },
    { protocol: twoPhaseCommit, options: { size: 'tiny' }, part: 3_000 },
    { protocol: twoPhaseCommit, options: { mutation: 'majority-commit' }, part: 500 },
    { protocol: raft, options: { size: 'tiny', keepGoing: true }, part: 1_000 },
    // It drops obsolete messages.
    { protocol: raft, options: { size: 'five', depthMax: 6 }, part: 200 },
    { protocol: raft, options: { size: 'tiny', depthMax: 9 }, part: 300 },
  ])('finds the same: $protocol.id, $options', ({ protocol, options, part }) => {
    expect(established(checkInParts(protocol, options, part))).toEqual(
      established(checkSync(protocol, options)),
    );
  });

  it.each([100, 500])('continues with other threads, in parts of %i states', (part) => {
    const options = { mutation: 'majority-commit' };
    expect(established(checkInParts(twoPhaseCommit, options, part, [3, 1]))).toEqual(
      established(checkSync(twoPhaseCommit, options)),
    );
  });

  it('finds the same in random protocols', async () => {
    await fc.assert(
      fc.property(protocolSketch, fc.integer({ min: 30, max: 200 }), (sketch, part) => {
        const protocol = protocolFromSketch(sketch);
        const options = { keepGoing: true, search: 'breadth-first', statesMax: 500 } as const;
        // A whole check would go on with zones if a clock drifts.
        const whole = new CheckRun(modelOf(protocol), options);
        while (whole.advance(1_000));
        expect(established(checkInParts(protocol, options, part))).toEqual(
          established(whole.result()),
        );
      }),
      { numRuns: 5 },
    );
  });
});
