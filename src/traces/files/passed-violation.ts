import { declaredOf } from '../../protocol/model.ts';
import { judges } from '../../engine/refinement.ts';
import { System } from '../../engine/system/system.ts';
import { goalAfter, safetyOf, testPathEnd } from '../../engine/verdict/property-kinds.ts';
import { initialStates } from '../../engine/system/steps.ts';
import { retraceActions, type Trace } from '../../engine/verdict/trace.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import { aboutProperty } from './trace-file.ts';
import type { TraceProperty } from '../simulation/explain-trace.ts';

/**
 * The start of a trace, up to the first state or step that violates a safety property. A run that
 * was logged or played can pass through a violation and end without one. Violations that the
 * protocol declares don't count.
 *
 * @returns Undefined if there is no such violation.
 *
 * Cost: one expansion for each step.
 */
export function upToViolation(
  trace: Trace,
): { readonly trace: Trace; readonly violated: TraceProperty } | undefined {
  const { model, initial, start, steps } = trace;
  const system = new System(model);
  const declared = declaredOf(model);
  const tests = safetyOf(model)
    .filter(([name, { kind }]) => !showsWitness(kind) && declared[name] === undefined)
    .map(([name, property]) => {
      return { name, property, isViolated: testPathEnd(system, name, property, judges) };
    });
  const after = retraceActions(system, trace).map(({ slots }) => slots);
  const path: Int32Array[] = [];
  for (const slots of [initialStates(system)[initial]!, ...after]) {
    path.push(slots);
    const found = tests.find(({ isViolated }) => isViolated(path));
    if (found === undefined) continue;
    return {
      trace: { model, initial, start, steps: steps.slice(0, path.length - 1) },
      violated: aboutProperty(found.name, found.property),
    };
  }
  return undefined;
}

/**
 * Whether an `alwaysReachable` property is undecided at the end of a trace, because the search for
 * its goal from there reaches a limit.
 */
export function isTrapUnproven(trace: Trace, name: string): boolean {
  const property = trace.model.protocol.properties[name];
  if (!hasTrait(property, 'needsGoalSearch')) return false;
  const system = new System(trace.model);
  const start = initialStates(system)[trace.initial]!;
  const after = retraceActions(system, trace).map(({ slots }) => slots);
  return goalAfter(system, name, property, [start, ...after]) === 'not found';
}
