import { FaultlineError } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { obsoleteInHindsight, withObsolete } from '../../support/hindsight.ts';
import { expectSameFindings, searched } from '../../support/same-findings.ts';
import { droppableProtocols } from './droppable-protocols.ts';

const statesMax = 600;

describe('Dropping obsolete messages from random protocols', () => {
  it('changes no verdict if the declaration is right', async () => {
    const seen = { fewerStates: 0, deadlocks: 0, cycles: 0, kept: 0 };
    await fc.assert(
      fc.property(droppableProtocols, (protocol) => {
        const run = searched(protocol, { statesMax });
        const plain = run.result();
        if (!plain.isExplored) return;
        const reduced = searched(withObsolete(protocol, obsoleteInHindsight(run))).result();
        expectSameFindings(reduced, plain);
        seen.kept += Number(reduced.obsolete?.kind === 'kept');
        if (reduced.distinctStates === plain.distinctStates) return;
        const traces = reduced.properties.filter(({ trace }) => trace !== undefined);
        seen.fewerStates += 1;
        seen.deadlocks += Number(traces.some(({ kind }) => kind === 'deadlockFree'));
        seen.cycles += Number(traces.some(({ trace }) => trace?.cycle !== undefined));
      }),
      { seed: 20_261_226, numRuns: 100 },
    );
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(2);
  });

  it('is refused, or changes no verdict, whatever is declared', async () => {
    const seen = { refused: 0, fewerStates: 0 };
    const guesses = fc.array(fc.boolean(), { minLength: 6, maxLength: 6 });
    await fc.assert(
      fc.property(droppableProtocols, guesses, (protocol, guess) => {
        const plain = searched(protocol, { statesMax }).result();
        if (!plain.isExplored) return;
        const r0 = (
          { count }: Readonly<Record<string, unknown>>,
          { type }: { readonly type: string },
        ) => guess[Number(count) + (type === 'a' ? 0 : 3)]!;
        try {
          const reduced = searched(withObsolete(protocol, { r0, r1: r0 })).result();
          expectSameFindings(reduced, plain);
          seen.fewerStates += Number(reduced.distinctStates < plain.distinctStates);
        } catch (error) {
          if (!(error instanceof FaultlineError) || error.code !== 'FL409') throw error;
          seen.refused += 1;
        }
      }),
      { seed: 20_261_227, numRuns: 100 },
    );
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(2);
  });
});
