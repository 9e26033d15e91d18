import type { CoverageItem } from '../coverage/coverage.ts';
import { allFaultKinds, budgetOf, limitOf } from '../protocol/faults.ts';
import { modelOf, type Model } from '../protocol/model.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { check, type AsyncCheckOptions, type CheckResult } from './check.ts';
import { requireCompatible } from './search-modes.ts';
import {
  declaredOf,
  overallVerdict,
  type PropertyResult,
  type Verdict,
} from '../engine/verdict/verdict.ts';

/** The result of a check with a limited number of faults. */
export interface FaultLevel extends Pick<
  CheckResult,
  'distinctStates' | 'generatedStates' | 'depth' | 'isExplored' | 'ending'
> {
  /** The maximum number of faults of all kinds. */
  readonly faults: number;
  /**
   * The properties that are unexpectedly violated. A `reachable` property without a witness counts only if no
   * more faults are possible.
   */
  readonly broken: readonly string[];
}

/** The results of checks with at most 0, 1, 2 … faults. */
export interface FaultLevels {
  /** One entry for each limit, up to the last one that was checked. */
  readonly levels: readonly FaultLevel[];
  /** The maximum number of faults that the model allows. Infinity if one of them is unbounded. */
  readonly faultsPossible: number;
  /**
   * `violated` if the last level has an unexpected violation, and `unknown` if it is undecided. Otherwise
   * `holds`, or `holds in bounds` if more faults are possible or something else is bounded.
   */
  readonly verdict: Verdict;
  /** The model of the last level. */
  readonly model: Model;
  /** The results of the last level. They hold in bounds if more faults are possible. */
  readonly properties: readonly PropertyResult[];
  /** The check of the last level, with what it assumes. @internal */
  readonly last?: CheckResult;
}

/** The options of {@link checkFaultLevels}. */
export interface FaultLevelOptions extends AsyncCheckOptions {
  /** The maximum number of faults of all kinds. The protocol's own limits still apply. */
  readonly faultsMax: number;
  /** Called before each level. */
  readonly onLevel?: ((faults: number) => void) | undefined;
}

/**
 * Checks a protocol without faults, then with at most one, then with at most two, and so on. It stops at the
 * first number of faults that violates a property, so you learn how few faults break the protocol.
 *
 * The number limits the sum of all faults. Each kind also keeps its own budget. Repairs, such as a restart,
 * don't count.
 *
 * @param protocol - Made by `defineProtocol`.
 * @param options - The options of `check`, and the maximum number of faults.
 * @throws FaultlineError and SpecError as `check` does.
 *
 * Cost: one check for each level. Later levels have more states.
 *
 * @example
 * const { levels, verdict } = await checkFaultLevels(twoPhaseCommit, { size: 'tiny', faultsMax: 1 });
 */
export async function checkFaultLevels(
  protocol: Protocol,
  options: FaultLevelOptions,
): Promise<FaultLevels> {
  const { faultsMax, onLevel, ...asked } = options;
  if (asked.symbolic === true) requireCompatible(['symbolic', 'faultsUpTo'], protocol);
  // Each level reports the counts of the plain search.
  const given = { ...asked, search: asked.search === 'auto' ? undefined : asked.search };
  const declared = modelOf(protocol, given);
  const faultsPossible = possibleIn(declared);
  const last = Math.min(faultsMax, faultsPossible);
  const levels: FaultLevel[] = [];
  for (let faults = 0; ; faults += 1) {
    onLevel?.(faults);
    const bounded = { ...given, faults: { ...given.faults, total: faults } };
    const result = await check(protocol, bounded);
    const properties = faults < faultsPossible ? inBounds(result) : result.properties;
    levels.push(levelOf(result, properties, faults));
    const verdict = verdictOf(result, properties, faults < faultsPossible, given);
    if (faults < last && isExplored(result) && verdict !== 'violated') continue;
    return { levels, faultsPossible, verdict, model: result.model, properties, last: result };
  }
}

function isExplored(result: CheckResult): boolean {
  return result.isExplored && result.ending === 'complete';
}

/** With more faults, a property that holds here could be violated, and an unreachable state could be reached. */
function inBounds({ properties }: CheckResult): readonly PropertyResult[] {
  return properties.map((property) => {
    const { verdict, trace } = property;
    if (showsWitness(property.kind)) {
      return trace ? property : { ...property, verdict: 'unknown' };
    }
    return verdict === 'holds' ? { ...property, verdict: 'holds in bounds' } : property;
  });
}

function levelOf(
  { model, distinctStates, generatedStates, depth, isExplored: explored, ending }: CheckResult,
  properties: readonly PropertyResult[],
  faults: number,
): FaultLevel {
  const declared = declaredOf(model);
  const broken = properties
    .filter(({ name, verdict }) => verdict === 'violated' && declared[name] !== 'violated')
    .map(({ name }) => name);
  const counts = { distinctStates, generatedStates, depth };
  return { faults, broken, ...counts, isExplored: explored, ending };
}

function verdictOf(
  result: CheckResult,
  properties: readonly PropertyResult[],
  isBounded: boolean,
  { ignored }: AsyncCheckOptions,
): Verdict {
  const { model, verdict } = result;
  // These verdicts don't follow from the properties alone.
  if (!isBounded || (result.machine !== undefined && !verdict.startsWith('holds'))) return verdict;
  if (verdict === 'unknown' && properties.length === 0) return verdict;
  const isIgnored = ({ ignoredIn = [] }: CoverageItem) => ignoredIn.length > 0;
  if (ignored === 'error' && result.coverage.items.some(isIgnored)) return 'violated';
  // A `reachable` property may need more faults, so a missing witness doesn't count here.
  const told = properties.filter(({ kind }) => !showsWitness(kind));
  return overallVerdict(told, { complete: isExplored(result), bounded: true }, declaredOf(model));
}

/** The maximum number of faults that a model allows. */
function possibleIn(model: Model): number {
  const limits = allFaultKinds.map((kind) => limitOf(budgetOf(model, kind)));
  const sum = limits.reduce((total, limit) => total + limit, 0);
  return Math.min(sum, model.faults.total ?? Infinity);
}
