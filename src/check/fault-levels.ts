/**
 * Finds out how many faults a protocol survives, by repeating a check with a rising limit on faults
 * (`--faults-up-to`).
 */
import { allFaultKinds, budgetOf, limitOf } from '../protocol/faults.ts';
import { declaredOf, type Model } from '../protocol/model.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { PropertyResult, Verdict } from '../engine/verdict/verdict.ts';
import { auditOutcome } from './audit-outcome.ts';
import { modelToCheck } from './model-to-check.ts';
import { searchAsChosen } from './check.ts';
import { conclude } from './conclude.ts';
import { doubtsAbout } from './doubts.ts';
import { explainProperties, type ExplainedCheck, type Shown } from './explain.ts';
import { readOptions, withPauses } from './given-options.ts';
import type { BoundOffer } from './offer.ts';
import { runCheck } from './plan.ts';
import { requireCompatible } from '../searches/modes.ts';
import type { AsyncCheckOptions } from '../searches/options.ts';
import type { CheckResult, CheckOutcome, FaultLevel } from './result.ts';

/** The results of checks with at most 0, 1, 2 … faults. */
export interface FaultLevels {
  /** One entry for each limit on faults, from 0 up to the last one that was checked. */
  readonly levels: readonly FaultLevel[];
  /** The maximum number of faults that the model allows. Infinity if one kind is unbounded. */
  readonly faultsPossible: number;
  /**
   * `violated` if the check with the most faults has an unexpected violation, and `unknown` if it
   * is undecided. Otherwise `holds`, or `holds in bounds` if more faults are possible or something
   * else is bounded.
   */
  readonly verdict: Verdict;
  /** Present if the verdict is `unknown` only because Faultline has chosen a bound. */
  readonly offer?: BoundOffer;
  /** The model that was checked with the highest limit on faults. */
  readonly model: Model;
  /**
   * The result of each property at the last limit on faults. If more faults are possible, it is at
   * best `holds in bounds`.
   */
  readonly properties: readonly PropertyResult[];
  /**
   * The full result of the check with the highest limit on faults, from which a report takes its
   * doubts. @hidden
   */
  readonly last?: CheckResult;
}

/** The options of {@link checkFaultLevels}. */
export interface FaultLevelOptions extends AsyncCheckOptions {
  /** The maximum number of faults of all kinds. The protocol's own limits still apply. */
  readonly faultsMax: number;
  /** Called before each check, with its limit on faults. */
  readonly onLevel?: ((faults: number) => void) | undefined;
}

/**
 * Checks a protocol without faults, then with at most one, then with at most two, and so on. It
 * stops at the first number of faults that violates a property other than a known weakness, so you
 * learn how few faults break the protocol. It also stops if a search is incomplete.
 *
 * The number limits the sum of all faults. Each kind also keeps its own budget. Repairs, such as a
 * restart, don't count.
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
  const pausing = withPauses(readOptions(options));
  const { faultsMax, onLevel, ...asked } = pausing;
  if (asked.symbolic === true) requireCompatible(['symbolic', 'faultsUpTo'], protocol);
  const search = (model: Model) => searchByLevels(model, pausing);
  const last = await runCheck(modelToCheck(protocol, asked), asked, { search });
  return { ...levelsUpTo(last), last };
}

/**
 * The search of {@link checkFaultLevels}. It returns the outcome for the highest limit on faults
 * that it has checked.
 */
export async function searchByLevels(
  model: Model,
  options: FaultLevelOptions,
): Promise<CheckOutcome> {
  const { faultsMax, onLevel, ...asked } = options;
  const faultsPossible = possibleIn(model);
  const earlier: FaultLevel[] = [];
  for (;;) {
    const faults = earlier.length;
    onLevel?.(faults);
    const bounded = { ...asked, faults: { ...asked.faults, total: faults } };
    const found = await searchAsChosen(modelToCheck(model.protocol, bounded), bounded);
    const outcome = { ...found, faultLevels: { earlier, faultsPossible } };
    const isComplete = found.isExplored && found.ending === 'complete';
    if (!isComplete || faults >= Math.min(faultsMax, faultsPossible)) return outcome;
    const result = conclude(outcome, auditOutcome(outcome, asked), asked);
    if (result.verdict === 'violated') return outcome;
    earlier.push(levelOf(result, faults));
  }
}

/** {@link FaultLevels} with everything that a report needs. */
export interface ExplainedLevels
  extends
    Omit<FaultLevels, 'last' | 'properties'>,
    Pick<ExplainedCheck, 'properties' | 'doubts' | 'covering' | 'aging' | 'bound'> {}

/** Computes once what the report of fault levels needs. */
export function explainLevels({ last, ...levels }: FaultLevels, shown: Shown): ExplainedLevels {
  const doubts = last === undefined ? [] : doubtsAbout(last);
  return {
    ...levels,
    properties: explainProperties(levels, shown),
    doubts,
    covering: last?.covering,
    bound: last?.bound,
    ...(last?.aging && { aging: last.aging }),
  };
}

/**
 * Builds the result for all limits on faults from the last check, which carries the summaries of
 * the earlier ones.
 */
export function levelsUpTo(last: Omit<CheckResult, 'coverage'>): FaultLevels {
  const { verdict, offer, model, properties } = last;
  const { earlier, faultsPossible } = last.faultLevels!;
  const levels = [...earlier, levelOf(last, earlier.length)];
  return { levels, faultsPossible, verdict, ...(offer && { offer }), model, properties };
}

function levelOf(result: Omit<CheckResult, 'coverage'>, faults: number): FaultLevel {
  const { model, properties, distinctStates, generatedStates, depth, isExplored, ending } = result;
  const declared = declaredOf(model);
  const broken = properties
    .filter(({ name, verdict }) => verdict === 'violated' && declared[name] !== 'violated')
    .map(({ name }) => name);
  const counts = { distinctStates, generatedStates, depth, isExplored, ending };
  return {
    faults,
    broken,
    ...counts,
    ...(result.isTimeUp && { isTimeUp: true }),
    ...(result.offer && { needsBound: true }),
  };
}

/** The maximum number of faults that a model allows. */
function possibleIn(model: Model): number {
  const limits = allFaultKinds.map((kind) => limitOf(budgetOf(model, kind)));
  const sum = limits.reduce((total, limit) => total + limit, 0);
  return Math.min(sum, model.faults.total ?? Infinity);
}
