/**
 * The result of a check, and the outcome of its searches from which `conclude` makes the result.
 */
import type { AsyncCheckOptions } from '../searches/options.ts';
import type { Doubt } from './doubts.ts';
import type { Growth } from '../searches/growth.ts';
import type { Hindrance, SearchOutcome, SearchReport } from '../searches/outcome.ts';
import type { MachineFindings } from './machine/finding.ts';
import type { BoundOffer } from './offer.ts';
import type { Model } from '../protocol/model.ts';
import type { SearchResult, Verdict } from '../engine/verdict/verdict.ts';
import type { SpecCoverage } from '../searches/exercised-parts.ts';
import type { StateProfile } from './coverage/state-profile.ts';
import type { ValueCount } from '../searches/value-counts.ts';

/** The result of a check. */
export interface CheckResult extends Omit<SearchResult, 'isBounded'> {
  /** The worst verdict of all properties. Declared violations don't count. */
  readonly verdict: Verdict;
  /**
   * Present if the verdict is `unknown` only because Faultline has chosen a bound. It says how to
   * accept that bound.
   */
  readonly offer?: BoundOffer;
  /**
   * The kinds of faults that the model doesn't have, such as `crashes`. A pass says nothing about
   * them.
   */
  readonly untried: readonly string[];
  /**
   * The values that kept growing until the check was stopped or chose a bound. Empty after any
   * other check.
   */
  readonly growth: readonly Growth[];
  /**
   * How far random runs have raised numbers and lengths beyond the budgets or the bound that
   * Faultline chose, the most often raised first.
   */
  readonly climbed?: readonly Pick<Growth, 'what' | 'most'>[];
  /**
   * The two parts of the state with the most values, if a limit or an interrupt ended the search of
   * a protocol.
   */
  readonly largest?: readonly ValueCount[];
  /**
   * What each search has done, unless the plain one ran alone.
   * The counts of the result are those of the search that came furthest.
   */
  readonly searches?: readonly SearchReport[];
  /** Present if `timeMax` has interrupted the check. */
  readonly isTimeUp?: true;
  /**
   * Present if the check has given up because no search was likely to finish. Its `ending` is then
   * `statesMax`.
   *
   * @hidden
   */
  readonly hasGivenUp?: true;
  /**
   * What in the spec has kept the zone search, which stores ranges of times and counters, from
   * giving a proof. Only present if the user can change it.
   * @internal
   */
  readonly hindrance?: Hindrance;
  /**
   * The options, such as `workers`, that had no effect because of another option. Present only if
   * there are some.
   */
  readonly unusedOptions?: readonly string[];
  /**
   * The doubts that the audits and the searches have raised. `doubtsAbout` adds those that follow
   * from the result.
   *
   * @internal
   */
  readonly audited?: readonly Doubt[];
  /**
   * For the last check of `checkFaultLevels`: the results with fewer faults, and how many faults
   * the model allows.
   *
   * @hidden
   */
  readonly faultLevels?: {
    readonly earlier: readonly FaultLevel[];
    readonly faultsPossible: number;
  };
  /** Which data causes the model's many states. Present if the option `profile` asks for it. */
  readonly profile?: StateProfile;
  /**
   * Which parts of the spec were exercised. It is computed on first access. Until then, the result
   * keeps all states in memory. It is empty if the check has ended because the heap was almost
   * full.
   *
   * @throws SpecError for an error in the premise of a property.
   */
  readonly coverage: SpecCoverage;
  /** The findings about a single machine, if the protocol was made by `protocolOfMachine`. */
  readonly machine?: MachineFindings | undefined;
}

/**
 * A way to search a model. Its outcome is a promise only if it has had to wait, such as for
 * `options.pause`.
 */
export type Search = (
  model: Model,
  options: AsyncCheckOptions,
) => CheckOutcome | Promise<CheckOutcome>;

/** What the searches of a check have found together. */
export interface CheckOutcome
  extends
    Omit<SearchOutcome, 'doubts'>,
    Pick<
      CheckResult,
      | 'climbed'
      | 'hasGivenUp'
      | 'isTimeUp'
      | 'searches'
      | 'profile'
      | 'machine'
      | 'unusedOptions'
      | 'faultLevels'
    > {
  /** The doubts about behaviors that the searches have left out, such as those beyond a bound. */
  readonly doubts?: readonly Doubt[];
}

/** The result of a check with a limited number of faults. */
export interface FaultLevel extends Pick<
  CheckResult,
  'distinctStates' | 'generatedStates' | 'depth' | 'isExplored' | 'ending' | 'isTimeUp'
> {
  /** The maximum number of faults of all kinds. */
  readonly faults: number;
  /**
   * The properties that are unexpectedly violated. A `reachable` property without a witness counts
   * only if no more faults are possible.
   */
  readonly broken: readonly string[];
  /** Present if the level was only checked within a bound that Faultline has chosen. */
  readonly needsBound?: true;
}
