import { checkSync, modelOf, type CheckResult, type Protocol } from '#faultline';
import { Reference } from '#faultline/internal';
import { isDeepStrictEqual } from 'node:util';
import { verdictInTicks } from '../../support/established.ts';
import { naiveSearch, type Findings } from './naive-search.ts';
import { protocolFromSketch } from './protocol-from-sketch.ts';
import type { ProtocolSketch } from './protocol-sketch.ts';

/** A deliberately wrong search: it changes either the protocol or the semantics of the search. */
export interface Wrong {
  readonly sketch?: (sketch: ProtocolSketch) => ProtocolSketch;
  readonly reference?: typeof Reference;
}

/** The findings of Faultline's search. */
export function findingsOf(result: CheckResult): Findings {
  const { distinctStates, generatedStates, depth, endStates, constrainedStates } = result;
  return {
    distinct: distinctStates,
    generated: generatedStates,
    depth,
    endStates,
    constrained: constrainedStates,
    properties: Object.fromEntries(
      result.properties.map((one) => {
        return [one.name, { verdict: verdictInTicks(one), steps: one.trace?.steps.length }];
      }),
    ),
  };
}

/**
 * The greatest depth to which a protocol has at most `statesMax` states.
 *
 * @returns The number of states on a path, or Infinity if the whole protocol has at most
 *   `statesMax` states.
 */
export function depthWithin(protocol: Protocol, statesMax: number): number {
  const { ending, depth } = checkSync(protocol, {
    search: 'breadth-first',
    statesMax,
    keepGoing: true,
  });
  return ending === 'complete' ? Infinity : depth;
}

/** Whether the findings of a wrong search differ from Faultline's for this protocol. */
export function isNoticed(sketch: ProtocolSketch, wrong: Wrong, statesMax: number): boolean {
  const protocol = protocolFromSketch(sketch);
  const depthMax = depthWithin(protocol, statesMax);
  const found = findingsOf(checkSync(protocol, { depthMax, keepGoing: true }));
  const searched = protocolFromSketch(wrong.sketch?.(sketch) ?? sketch);
  const reference = new (wrong.reference ?? Reference)(modelOf(searched));
  return !isDeepStrictEqual(naiveSearch(searched, depthMax, reference), found);
}
