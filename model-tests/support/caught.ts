import {
  checkSync,
  replayTrace,
  traceFromJson,
  traceToJson,
  type PropertyResult,
  type Protocol,
  type Trace,
} from '#faultline';
import { mutatedSize } from '../../src/docgen/catching-sizes.ts';
import { everySpec } from './every-spec.ts';
import { resultIn } from './results.ts';
import { oncePerRun } from './run-folder.ts';

/**
 * The violated property of a mutation of a bundled spec, with its shortest counterexample. A run of
 * the tests searches for it once. Every test gets the trace as it is replayed from a file.
 *
 * @throws Error if the search finds no violation.
 */
export function counterexampleOf(protocol: Protocol, mutation: string): Counterexample {
  if (!everySpec.includes(protocol)) throw new Error('Use caughtBy for a spec that is changed.');
  const { property, file } = oncePerRun(`${protocol.id}.${mutation}`, () => {
    const found = caughtBy(protocol, mutation);
    if (found?.verdict !== 'violated')
      throw new Error(`${mutation} ends with "${found?.verdict}".`);
    const { trace, ...property } = found;
    return { property, file: traceToJson(trace!, { spec: protocol.id, property }) };
  });
  const labels = file.steps.map(({ label }) => label);
  return { ...property, labels, trace: replayTrace(protocol, file) };
}

/** A violated property. */
export interface Counterexample extends PropertyResult {
  readonly trace: Trace;
  /** The label of each step, as the search has found it. */
  readonly labels: readonly string[];
}

/**
 * Checks the property that a mutation violates, with the mutation's own parameters. Checking the
 * others, too, would take twice as long.
 *
 * @param parameters - Parameters that override those of the mutation.
 * @returns The result for this property.
 */
export function caughtBy(
  protocol: Protocol,
  mutation: string,
  parameters: Readonly<Record<string, unknown>> = {},
): PropertyResult | undefined {
  const named = protocol.mutations[mutation]?.violates;
  const only = withOnly(named === undefined ? [] : [named], protocol);
  return checkSync(only, { mutation, parameters }).properties[0];
}

/**
 * Whether a search with exactly the parameters of a size finds the violation that a mutation
 * declares.
 *
 * @param extraStatesMax - How far it goes beyond four times the states of the correct chart.
 */
export function isCaughtIn(
  protocol: Protocol,
  mutation: string,
  size: string,
  extraStatesMax = 1_000_000,
): boolean {
  const model = mutatedSize(protocol, mutation, size);
  if (model === undefined) return false;
  // A bug can make the state space infinite.
  const statesMax = extraStatesMax + 4 * resultIn(protocol.id, size).distinct;
  const { properties } = checkSync(model.protocol, { size, mutation, statesMax });
  const { violates } = protocol.mutations[mutation]!;
  return properties.some(({ name, verdict }) => name === violates && verdict === 'violated');
}

/** The protocol with only these properties. */
export function withOnly(names: readonly string[], protocol: Protocol): Protocol {
  const properties = Object.entries(protocol.properties).filter(([name]) => names.includes(name));
  return { ...protocol, properties: Object.fromEntries(properties), expectationsFor: () => ({}) };
}

/** The label of each action of a counterexample or witness. */
export function labelsOf(property: PropertyResult | undefined): readonly string[] | undefined {
  return property?.trace?.steps.map(({ label }) => label);
}

/**
 * The same labels, after replaying the trace from its file format.
 *
 * @throws FaultlineError `FL503` if the trace no longer shows the property.
 */
export async function replayedLabels(
  protocol: Protocol,
  property: PropertyResult | undefined,
): Promise<readonly string[]> {
  if (property?.trace === undefined) throw new Error('There is no trace to replay.');
  const file = traceToJson(property.trace, { spec: protocol.id, property });
  const trace = replayTrace(protocol, await traceFromJson(JSON.stringify(file)));
  return trace.steps.map(({ label }) => label);
}
