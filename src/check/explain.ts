/**
 * The last stage of a check: computes the explained traces, the doubts and the coverage that a
 * report shows. So the code in `report/` only formats data, and never runs the model.
 */
import { partKey, type CoverageItem } from '../searches/coverage-log.ts';
import { isCoverageCostly, partsOnTrace, type SpecCoverage } from '../searches/exercised-parts.ts';
import { worstViolation, type PropertyResult } from '../engine/verdict/verdict.ts';
import { isUntried } from './machine/findings.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import {
  explainForFile,
  explainTrace,
  type TraceExplanation,
} from '../traces/simulation/explain-trace.ts';
import { doubtsAbout, doubtsAboutViolation, doubtsAboutWalks, type Doubt } from './doubts.ts';
import { missesMoments } from './outcome-entries.ts';
import { hasLongerRuns } from '../searches/outcome.ts';
import { withoutTurnedOff, type UnexplainedParts } from './unexplained-parts.ts';
import type { WalkedProperty, WalkResult } from './run-walks.ts';
import type { CheckResult } from './result.ts';

/**
 * What a caller will show of a result. Each part takes time to compute, and some as long as the
 * search.
 */
export interface Shown {
  /**
   * Which traces the caller shows: the `worst` violation or all `violations` as text, or all traces
   * as `files`. By default, none.
   */
  readonly traces?: 'worst' | 'violations' | 'files';
  /**
   * How much coverage the caller shows: `all` of it, the `unexercised` parts, or only the
   * `unexplained` ones, which other parameters wouldn't exercise either. By default, none.
   */
  readonly coverage?: 'all' | 'unexercised' | 'unexplained';
}

/**
 * A result with everything that a report needs. It is plain data: reading it never runs the model.
 */
export interface ExplainedCheck extends Omit<CheckResult, 'coverage' | 'audited'> {
  readonly properties: readonly Explained<PropertyResult>[];
  /**
   * The result of the violated property that a summary shows first. Undefined if no property is
   * violated.
   */
  readonly worst: Explained<PropertyResult> | undefined;
  readonly doubts: readonly Doubt[];
  /**
   * Which parts of the spec the check has exercised. Null if the caller doesn't show this, or if it
   * would take too long to compute.
   */
  readonly coverage: SpecCoverage | null;
  /**
   * The unexercised parts that a report lists. It omits those that follow from others, such as the
   * transitions of a state that is never entered.
   */
  readonly unexercised: readonly CoverageItem[];
  /**
   * The unexercised parts of the charts that other parameters wouldn't exercise either. Only set
   * after a complete search.
   */
  readonly unexplained?: UnexplainedParts | undefined;
  /**
   * Whether the counts of states come from a search in whole ticks that misses some moments in
   * time.
   */
  readonly skipsMoments: boolean;
  /**
   * Whether the search of a single machine never left the initial state, although more may be
   * possible.
   */
  readonly isUntried: boolean;
}

/** The result of random walks with everything that a report needs. */
export interface ExplainedWalks extends WalkResult {
  readonly properties: readonly Explained<WalkedProperty>[];
  readonly doubts: readonly Doubt[];
}

/** The result for a property, with the explanation of its trace if that is shown. */
export type Explained<Property> = Property & { readonly explanation?: TraceExplanation };

/** Computes once what the report of a check needs. */
export function explainCheck(result: CheckResult, shown: Shown): ExplainedCheck {
  const properties = explainProperties(result, shown);
  const worst = worstViolation({ model: result.model, properties });
  // The summary of a violation shows little but its trace, so it needs no coverage.
  const isOnlyTrace =
    shown.traces === 'worst' && result.verdict === 'violated' && worst?.trace !== undefined;
  const isWanted =
    shown.coverage === 'all' ||
    (shown.coverage !== undefined && result.ending !== 'stopped' && !isOnlyTrace);
  const coverage = isWanted && !isCoverageCostly(result) ? result.coverage : null;
  const unexercised =
    coverage === null || result.ending === 'stopped' ? [] : unexercisedParts(result, coverage);
  // Unexercised observations and premises are left out here, because the verdict already names
  // them.
  const inCharts = unexercised.filter(({ kind }) => kind !== 'observation' && kind !== 'premise');
  // Decide whether to run short searches with other parameters, to see if they exercise the
  // unexercised parts. An interrupt leaves no time for these searches, even if the check has
  // explored all states within a budget.
  const isCompared =
    shown.coverage === 'unexplained' && result.isExplored && result.ending !== 'interrupted';
  return {
    ...withoutCoverage(result),
    properties,
    worst,
    doubts: isOnlyTrace ? doubtsAboutViolation(result) : doubtsAbout(result),
    coverage,
    unexercised,
    unexplained: isCompared ? withoutTurnedOff(result, inCharts) : undefined,
    skipsMoments: result.aging !== undefined || missesMoments(result.model),
    isUntried: result.machine !== undefined && isUntried(result),
  };
}

/** Computes once what the report of random walks needs. */
export function explainWalks(result: WalkResult, shown: Shown): ExplainedWalks {
  const properties = explainProperties(result, shown);
  return { ...result, properties, doubts: doubtsAboutWalks(result) };
}

/** Adds an explanation to each property whose trace is shown. */
export function explainProperties<Property extends PropertyResult>(
  result: Pick<CheckResult, 'model'> & { readonly properties: readonly Property[] },
  { traces }: Shown,
): readonly Explained<Property>[] {
  const worst = worstViolation(result);
  return result.properties.map((property) => {
    const { trace, verdict } = property;
    if (trace === undefined || traces === undefined) return property;
    if (traces === 'files') {
      return { ...property, explanation: explainForFile(trace, property) };
    }
    const isShown = traces === 'worst' ? property === worst : verdict === 'violated';
    return isShown ? { ...property, explanation: explainTrace(trace, property) } : property;
  });
}

/** Copies a result without its getter `coverage`. A spread would call that getter. */
function withoutCoverage(result: CheckResult): Omit<CheckResult, 'coverage'> {
  const { coverage: _, ...fields } = Object.getOwnPropertyDescriptors(result);
  return Object.defineProperties({} as CheckResult, fields);
}

function unexercisedParts(result: CheckResult, { items }: SpecCoverage): readonly CoverageItem[] {
  const { properties, model } = result;
  // A counterexample or witness may be longer than the check's bound. The parts of the charts that
  // such a trace uses aren't listed as unexercised.
  const beyond = (hasLongerRuns(result) ? properties : [])
    .flatMap(({ trace, cutOff }) => trace ?? cutOff?.trace ?? [])
    .map(partsOnTrace);
  const never = items.filter(
    (item) => !item.exercised && !beyond.some((parts) => parts.has(partKey(item))),
  );
  // A `reachable` property's condition isn't listed as unexercised, because its verdict already
  // says that it is never true.
  const told = properties.filter(({ kind }) => showsWitness(kind));
  // The parts of a ready-made server aren't listed: few protocols use all of them, and its chart
  // isn't the user's.
  const servers = model.processes.flatMap(({ role, server }) => (server ? role : []));
  return never
    .filter(({ role }) => role === null || !servers.includes(role))
    .filter((item) => !follows(item, never))
    .filter(({ kind, name }) => kind !== 'premise' || !told.some((known) => known.name === name));
}

/**
 * Whether a part is unexercised only because another part is, such as a transition of a state that
 * is never entered.
 */
function follows({ kind, role, name }: CoverageItem, never: readonly CoverageItem[]): boolean {
  return never.some((other) => {
    if (other.role !== role) return false;
    const isPart = kind === 'state' || kind === 'transition';
    if (other.kind === 'state') return isPart && name.startsWith(`${other.name}.`);
    if (kind !== 'transition') return false;
    const [place = ''] = name.split('[');
    if (other.kind === 'timer') return place.endsWith(`after.${other.name}`);
    const isEvent = other.kind === 'message' || other.kind === 'stimulus';
    return isEvent && place.endsWith(`on.${other.name}`);
  });
}
