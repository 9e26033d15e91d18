import { FaultlineError, propertiesFor, strong, weak } from '#faultline';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { obsoleteInHindsight, withObsolete } from '../support/hindsight.ts';
import { expectSameFindings, searched } from '../support/same-findings.ts';
import { protocolFromSketch, type SketchView } from './protocol-from-sketch.ts';
import { protocolSketch, type FormulaSketch, type ProtocolSketch } from './protocol-sketch.ts';

const statesMax = 600;

const fairness = fc.subarray([
  ...(['deliver', 'timeout', 'stimulus', 'restart', 'resume', 'heal', 'tick'] as const).map(
    (kind) => weak(kind),
  ),
  strong('deliver'),
]);

/** Random protocols with liveness properties, in the networks in which messages can be dropped. */
const protocols = fc.tuple(protocolSketch, fairness).map(([sketch, fair]) => {
  const protocol = protocolFromSketch(droppable(sketch));
  type Predicate = { readonly holds: (view: SketchView) => boolean };
  const { invariant, reachable } = protocol.properties as unknown as Record<string, Predicate>;
  const { leadsTo, eventually, eventuallyAlways } = propertiesFor();
  const options = { fairness: fair };
  const liveness = {
    leadsTo: leadsTo(
      'random',
      { whenever: invariant!.holds, eventually: reachable!.holds },
      options,
    ),
    eventually: eventually('random', reachable!.holds, options),
    eventuallyAlways: eventuallyAlways('random', invariant!.holds, options),
  };
  return { ...protocol, properties: { ...protocol.properties, ...liveness } };
});

/** Lets most messages become obsolete: charts move on, they send from the start, and few properties read messages. */
function droppable({ failures, roles, ...sketch }: ProtocolSketch): ProtocolSketch {
  const { reordering: _reordering, order, ...network } = failures.network;
  const { delayMax: _delayMax, ...time } = failures.time;
  const blind = ({ join, literals }: FormulaSketch): FormulaSketch => ({
    join,
    literals: literals.map(({ atom, is }) => {
      if (atom.kind !== 'messages' && atom.kind !== 'inFlight') return { atom, is };
      return { atom: { kind: 'in', process: atom.min - 1, state: atom.min }, is };
    }),
  });
  const [premise, forbidden] = sketch.stepInvariant.map(blind) as [FormulaSketch, FormulaSketch];
  // No state satisfies both, so that the step invariant allows steps that change nothing.
  const opposite: FormulaSketch = {
    join: premise.join === 'and' ? 'or' : 'and',
    literals: premise.literals.map(({ atom, is }) => ({ atom, is: !is })),
  };
  return {
    ...sketch,
    roles: roles.slice(0, 2).map((role, at) => ({
      ...role,
      count: 1,
      lamp: false,
      opening: [...role.opening, { kind: 'send', type: 'a', to: 1 - at, carries: false }],
      rules: role.rules.slice(0, 5).map((rule) => ({
        ...rule,
        to: rule.to === undefined ? undefined : Math.max(rule.to, rule.in),
      })),
    })),
    messagesMax: undefined,
    invariant: blind(sketch.invariant),
    reachable: blind(sketch.reachable),
    ends: sketch.heardMax === 1 ? sketch.ends : blind(sketch.ends),
    stepInvariant: [premise, sketch.heardMax === 2 ? forbidden : opposite],
    failures: {
      ...failures,
      network: { ...network, order: order === 'fifo' ? 'set' : order },
      time: time.timeouts === 'accurate' ? { timeouts: 'nondeterministic' } : time,
    },
  };
}

describe('Dropping obsolete messages from random protocols', () => {
  it('changes no verdict if the declaration is right', () => {
    const seen = { fewerStates: 0, deadlocks: 0, cycles: 0, kept: 0 };
    fc.assert(
      fc.property(protocols, (protocol) => {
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

  it('is refused, or changes no verdict, whatever is declared', () => {
    const seen = { refused: 0, fewerStates: 0 };
    const guesses = fc.array(fc.boolean(), { minLength: 6, maxLength: 6 });
    fc.assert(
      fc.property(protocols, guesses, (protocol, guess) => {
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
