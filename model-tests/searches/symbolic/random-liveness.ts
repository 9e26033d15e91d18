import {
  checkSync,
  modelOf,
  propertiesFor,
  strong,
  weak,
  type Fairness,
  type Protocol,
} from '#faultline';
import { ltlText, type LtlFormula, type TemporalFormula } from '#faultline/internal';
import * as fc from 'fast-check';
import { fairnessByProcess } from '../../../src/engine/verdict/fairness.ts';
import { atomsOf } from '../../../src/protocol/ltl.ts';
import { formulas } from '../../compared-with/spin/formulas.ts';
import { claimOf, lively, withClaim } from '../../compared-with/naive-checker/lively.ts';
import { protocolFromSketch } from '../../compared-with/naive-checker/protocol-from-sketch.ts';
import { protocolSketch } from '../../compared-with/naive-checker/protocol-sketch.ts';
import { protocolOfWalker, walker } from '../../compared-with/naive-checker/walker.ts';
import { harshTuning, withDiagrams } from './comparison.ts';
import { smaller } from './random-protocols.ts';

/** Random protocols with more states are left out. */
const statesMax = 300;

const actionClasses: readonly Fairness['of'][] = [
  ...(['deliver', 'timeout', 'stimulus', 'restart', 'resume', 'heal', 'tick'] as const).map(
    (kind) => ({ kind }),
  ),
  { kind: 'deliver', message: 'a' },
  { kind: 'stimulus', event: 'go' },
  { kind: 'stimulus', each: true },
];

/** For each class of actions, weak fairness, strong fairness or none. */
const fairness = fc
  .tuple(...actionClasses.map(() => fc.constantFrom(weak, strong, undefined)))
  .map((kinds) => kinds.flatMap((kind, at) => kind?.(actionClasses[at]!) ?? []));

const cases = fc.record({
  sketch: protocolSketch,
  lively,
  walker,
  fairness,
  formulas: fc.tuple(formulas(), formulas()),
});

type Case = typeof cases extends fc.Arbitrary<infer Value> ? Value : never;

/**
 * Checks liveness properties of each kind with both searches. The protocols have, in turn, any
 * faults, many cycles, or a single process with any graph. Three in four symbolic searches use
 * settings that stress the engine.
 *
 * @returns The results of both for each protocol that is small enough.
 */
export async function* livenessAtRandom(seed: number, count: number) {
  for (const [index, drawn] of (await fc.sample(cases, { seed, numRuns: count })).entries()) {
    const protocol = protocolOf(drawn, index);
    const plain = checkSync(protocol, { search: 'breadth-first', statesMax, keepGoing: true });
    if (plain.ending !== 'complete') continue;
    const tuning = index % 4 === 0 ? {} : harshTuning(seed + index);
    yield { index, plain, symbolic: await withDiagrams(protocol, { keepGoing: true }, tuning) };
  }
}

function protocolOf(drawn: Case, index: number): Protocol {
  const [first, second] = drawn.formulas.map(named) as [LtlFormula, LtlFormula];
  if (index % 3 === 2) {
    return protocolOfWalker(drawn.walker, { first: ltlText(first), second: ltlText(second) });
  }
  const sketch = index % 3 === 0 ? smaller(drawn.sketch, index / 3) : drawn.lively;
  const basic = protocolFromSketch(sketch);
  const claim = claimOf(
    basic,
    drawn.fairness.filter((one) => isKnown(basic, one)),
  );
  const { ltl, alwaysReachable } = propertiesFor<Record<string, never>>();
  const ltlOf = (formula: LtlFormula) => {
    const where = atomsOf(formula).map((name) => [name, name === 'p' ? claim.p : claim.q] as const);
    const formulated = { formula: ltlText(formula), where: Object.fromEntries(where) };
    return ltl('random', formulated, { fairness: claim.fairness });
  };
  // Beyond a constraint, the search for a goal can take seconds.
  const hasGoal = basic.constraint === undefined || index % 10 === 0;
  const properties = {
    ...withClaim(basic, claim).properties,
    first: ltlOf(first),
    second: ltlOf(second),
    ...(hasGoal && { alwaysReachable: alwaysReachable('random', claim.q) }),
  };
  return { ...basic, properties };
}

/** An assumption about a name that no chart has is an error. */
function isKnown(protocol: Protocol, assumption: Fairness): boolean {
  try {
    fairnessByProcess(modelOf(protocol), [assumption]);
    return true;
  } catch {
    return false;
  }
}

/** Calls the propositions of a random formula p and q. */
function named(formula: TemporalFormula): LtlFormula {
  if (formula.kind === 'constant') return formula;
  if (formula.kind === 'atom') return { kind: 'atom', atom: formula.atom === 1 ? 'q' : 'p' };
  if ('operand' in formula) return { kind: formula.kind, operand: named(formula.operand) };
  return { kind: formula.kind, left: named(formula.left), right: named(formula.right) };
}
