import { abstractTrace, type AbstractTrace } from '../../engine/refinement.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { TraceProperty } from '../files/trace-file.ts';
import { callHistory, type CallInterval } from './call-history.ts';
import { dataReadAtEnd, type DataRead } from './property-reads.ts';
import { stepsOf } from './step.ts';

/** What only the model can tell about a trace and its property. */
export interface TraceExplanation {
  /** For a refinement, the steps of the abstract protocol. */
  readonly abstract?: AbstractTrace | undefined;
  /** The calls that a `linearizable` monitor has heard. */
  readonly calls?: readonly CallInterval[];
  /** The data that the property has read at the end. Files don't have it. */
  readonly reads?: readonly DataRead[];
}

/**
 * Takes a trace again, for its text.
 *
 * @param property - The property that the trace violates or witnesses, if any.
 */
export function explainTrace(trace: Trace, property: TraceProperty | undefined): TraceExplanation {
  // A step keeps the messages that a partition has dropped, which only the reference can tell.
  for (const step of stepsOf(trace)) void step.cutOff;
  const explanation = explainForFile(trace, property);
  if (property === undefined || explanation.abstract !== undefined) return explanation;
  return { ...explanation, reads: dataReadAtEnd(trace, property.name) };
}

/** The part of {@link explainTrace} that a trace file has. */
export function explainForFile(
  trace: Trace,
  property: TraceProperty | undefined,
): TraceExplanation {
  const hasAbstract = hasTrait(property, 'hasAbstractTrace');
  return {
    abstract: hasAbstract ? abstractTrace(trace, property.name) : undefined,
    calls: callHistory(trace, property?.name),
  };
}
