/**
 * The audit that follows a search. It runs the steps that the search has computed again, to find
 * reasons why a pass may mean little, such as a misspelled name or data that never changes.
 */
import { auditSteps, type AuditDoubt } from '../engine/audit/audit.ts';
import type { VariableFindings } from '../engine/audit/variable-audit.ts';
import type { PropertyResult } from '../engine/verdict/verdict.ts';
import type { MachineFindings } from './machine/finding.ts';
import { machineFindings } from './machine/findings.ts';
import type { Doubt } from './doubts.ts';
import { hasLongerRuns } from '../searches/outcome.ts';
import type { FindingOptions } from '../searches/options.ts';
import type { CheckOutcome } from './result.ts';

/** What the audits have found after a search. */
export interface AuditedOutcome {
  /**
   * The result for each property, with two findings added: names that the property reads but no
   * state has, and data that it reads but that never changes.
   */
  readonly properties: readonly PropertyResult[];
  readonly doubts: readonly Doubt[];
  /**
   * The names of the side effects that the verdict assumes to be irrelevant: actions that the
   * checker doesn't run, and writes to variables outside the charts.
   */
  readonly assumed: readonly string[];
  readonly machine?: MachineFindings | undefined;
}

/**
 * The fields of an outcome that the audit reads. The outcome of random walks has these fields, too.
 */
type WatchedSearch = Pick<CheckOutcome, 'properties' | 'knownSteps' | 'assumed' | 'doubts'> &
  Partial<Pick<CheckOutcome, 'ending' | 'bound' | 'aging' | 'frontier' | 'constrainedStates'>> & {
    readonly isRandom?: boolean;
  };

/** Audits the steps of a search and, for a single machine, its states. */
export function auditOutcome(
  outcome: CheckOutcome,
  options: FindingOptions,
  variables?: VariableFindings,
): AuditedOutcome {
  const { model, run, growth } = outcome;
  const { machine } = model.protocol;
  const audited = auditKnownSteps(outcome, variables);
  if (machine === undefined || run === undefined) return { ...audited, machine: outcome.machine };
  const { system, search } = run;
  const coverage = outcome.measureCoverage();
  const searched = { model, machine, system, search, growth, coverage };
  return { ...audited, machine: machineFindings(searched, options) };
}

/**
 * Audits each property with the steps that its search has computed, and adds the findings about
 * variables outside the charts.
 */
export function auditKnownSteps(
  searched: WatchedSearch,
  variables?: VariableFindings,
): AuditedOutcome {
  const { properties, knownSteps, ending, assumed, doubts = [] } = searched;
  const isViolated = properties.some(
    ({ verdict, expected }) => verdict === 'violated' && expected === 'holds',
  );
  const audits = knownSteps.map(
    ({ tables, isExplored, isRandom = searched.isRandom, properties: names }) =>
      auditSteps(tables, {
        properties: properties.filter(({ name }) => names.includes(name)),
        isExplored,
        ...(isRandom === true
          ? { isRandom }
          : ending && { ending: isViolated ? 'stopped' : ending }),
      }),
  );
  const audited = audits.flatMap((audit) => audit.properties);
  const { assumed: writes = [], unseen = [], unsteadyFiles = [] } = variables ?? {};
  return {
    properties: properties.map((own) => audited.find(({ name }) => name === own.name) ?? own),
    doubts: [
      ...audits
        .flatMap((audit) => audit.doubts)
        .map((one) => (isLimitedByBound(one, searched) ? withinBound(one) : one)),
      ...doubts,
      ...(unseen.length === 0 ? [] : [{ kind: 'unseen variables', names: unseen } as const]),
      ...unsteadyFiles.map((file) => ({ kind: 'unsteady file', file }) as const),
    ],
    assumed: writes.length === 0 ? assumed : [...new Set([...assumed, ...writes])].sort(),
  };
}

/**
 * Makes a property's result `unknown` if the property depends on a name that can never exist, such
 * as a misspelled one. A result with a counterexample or witness stays as it is.
 */
export function unlessImpossible<
  Result extends Pick<PropertyResult, 'name' | 'verdict' | 'trace' | 'scope'>,
>(result: Result, doubts: readonly Doubt[]): Result {
  const isAffected = doubts.some(
    (one) => one.kind === 'impossible name' && (one.property ?? result.name) === result.name,
  );
  if (!isAffected || result.trace !== undefined) return result;
  const { scope: _, ...unscoped } = result;
  return {
    ...unscoped,
    verdict: 'unknown',
    why: 'it depends on a name that never exists',
  } as never;
}

/**
 * Whether a warning (a doubt) is about a name that can never exist. Such a doubt keeps a property
 * from passing.
 */
export function isImpossibleName({ kind }: Doubt): boolean {
  return kind === 'impossible name';
}

/** Whether a run that the search has left out may dispel a doubt. */
function isLimitedByBound({ kind }: AuditDoubt, searched: WatchedSearch): boolean {
  // A stimulus may wait for a time after the horizon, or for data outside the constraint.
  const isCut = (searched.constrainedStates ?? 0) > 0;
  return hasLongerRuns(searched) || (kind === 'unoffered stimuli' && isCut);
}

function withinBound(doubt: AuditDoubt): AuditDoubt {
  return doubt.kind === 'equal objects' ||
    doubt.kind === 'impossible name' ||
    (doubt.extent ?? 'all') !== 'all'
    ? doubt
    : { ...doubt, extent: 'bound' };
}
