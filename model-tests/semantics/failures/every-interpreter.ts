/**
 * Checks a protocol with each of the interpreters that implement the rules for ready-made servers.
 */
import { checkSync, modelOf, program, replayTrace, traceToJson, type Protocol } from 'faultline';
import { expectNoViolation } from 'faultline/testing';
import { expect } from 'vitest';
import { ZoneRun } from '../../../src/searches/zones/zone-run.ts';
import { withServerVersion } from '../../../src/traces/files/earlier-servers.ts';
import { naiveSearch } from '../../compared-with/naive-checker/naive-search.ts';
import { withDiagrams } from '../../searches/symbolic/comparison.ts';

/**
 * The verdict of the plain search. The reference interpreter and decision diagrams must have the
 * same states.
 */
export async function verdictOn(protocol: Protocol) {
  const result = checkSync(protocol, { search: 'breadth-first', keepGoing: true });
  expect(naiveSearch(protocol, Infinity)).toMatchObject({
    distinct: result.distinctStates,
    generated: result.generatedStates,
  });
  const symbolic = await withDiagrams(protocol, { keepGoing: true });
  expect(symbolic.distinctStates).toBe(result.distinctStates);
  return result.properties[0]!.verdict;
}

/** The verdict of the search with zones. */
export function verdictOfZones(protocol: Protocol) {
  const run = new ZoneRun(modelOf(protocol), ['exact']);
  while (run.advance(Infinity));
  if (run.traces.size > 0) return 'violated';
  return run.proved.size > 0 ? 'holds' : 'unknown';
}

/** Takes random runs with the interpreter for programs. */
export function amongPrograms(protocol: Protocol) {
  const rolesFor: Protocol['rolesFor'] = (given) => ({
    ...protocol.rolesFor(given),
    idle: program(() => ({})),
  });
  return expectNoViolation({ ...protocol, rolesFor }, { seed: 1, runs: 2000, stepsMax: 60 });
}

/** Version 8 of the rules has hidden the bug, and its counterexample has this many steps. */
export async function expectHiddenBug(protocol: Protocol, stepCount: number) {
  expect(checkSync(withServerVersion(protocol, 'beforeUncertainSessions')).verdict).toBe('holds');
  expect(await verdictOn(protocol)).toBe('violated');
  const [found] = checkSync(protocol, { search: 'breadth-first' }).properties;
  const file = traceToJson(found!.trace!, { spec: protocol.id, property: found! });
  expect.soft(replayTrace(protocol, file).steps).toHaveLength(stepCount);
}
