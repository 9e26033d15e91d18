/**
 * Decides the verdict of a whole check. `ledger.ts` judges each property, and this file combines
 * those verdicts with the way in which the search has ended and with the findings of the audit.
 */
import type { SpecCoverage } from '../searches/exercised-parts.ts';
import {
  worstViolation,
  type PropertyResult,
  type Scope,
  type SearchResult,
  type Verdict,
} from '../engine/verdict/verdict.ts';
import type { MachineFindings } from './machine/finding.ts';
import { declaredOf, notAskedIn } from '../protocol/model.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import { untriedIn } from '../protocol/untried-faults.ts';
import { isImpossibleName, unlessImpossible, type AuditedOutcome } from './audit-outcome.ts';
import { isDeclared } from './declared-bounds.ts';
import { fixedSourcesOf } from './machine/machine-policy.ts';
import { boundOfferOf } from './offer.ts';
import { ledgerOf, scopeOfSearch } from './outcome-entries.ts';
import { whySkipping } from './hard-histories.ts';
import { declaredIn, resultsFrom } from './ledger.ts';
import { isCutShort, unknownCoverage } from '../searches/outcome.ts';
import type { FindingOptions } from '../searches/options.ts';
import type { CheckResult, CheckOutcome } from './result.ts';
import type { Ledger, LedgerEntry } from '../searches/ledger-entry.ts';

/**
 * Turns the outcome of any search into the result of the check. No other function makes a result or
 * sets its verdict.
 */
export function conclude(
  outcome: CheckOutcome,
  audited: AuditedOutcome,
  options: FindingOptions,
): CheckResult {
  const {
    knownSteps,
    measureCoverage,
    run,
    doubts,
    isBounded,
    ledger,
    machine: _,
    ...found
  } = outcome;
  const { assumed, machine } = audited;
  const entries = withoutSkipped(outcome);
  const properties = resultsFrom(entries, outcome.model).map((own) => {
    const result = hasMoreFaults(outcome)
      ? withFewFaults(own, outcome.faultLevels!.earlier.length)
      : machine === undefined
        ? own
        : asTested(own, outcome);
    const { missing, constants } =
      audited.properties.find(({ name }) => name === result.name) ?? {};
    const found = { ...(missing && { missing }), ...(constants && { constants }) };
    return unlessImpossible({ ...result, ...found }, audited.doubts);
  });
  const judged = verdictAndOffer({ ...outcome, properties, machine }, declaredIn(entries), options);
  const isMistaken = judged.verdict !== 'violated' && audited.doubts.some(isImpossibleName);
  const { verdict, offer } = isMistaken ? { verdict: 'unknown' as const } : judged;
  const fields = {
    ...found,
    verdict,
    ...(offer && { offer }),
    untried: untriedIn(outcome.model),
    properties,
    assumed,
    ...(audited.doubts.length > 0 && { audited: audited.doubts }),
    ...(machine !== undefined && { machine }),
  };
  return withCoverage(fields, measureCoverage);
}

/**
 * The verdict of a check. If the check would pass within bounds that the user hasn't declared, the
 * verdict is `unknown`, and `offer` tells the user how to declare these bounds.
 */
function verdictAndOffer(
  outcome: CheckOutcome,
  declared: Scope,
  options: FindingOptions,
): Pick<CheckResult, 'verdict' | 'offer'> {
  const properties = outcome.properties.map(withScopeAccepted);
  const verdict = verdictOf({ ...outcome, properties }, options);
  if (outcome.machine !== undefined || verdict === 'violated') return { verdict };
  // A check that was cut short can't pass. Its unvisited states could still show an error in a
  // chart, or show that the search has wrongly merged different states.
  if (isCutShort(outcome.ending)) return { verdict: 'unknown' };
  // A witness decides its property, but says nothing about errors in the runs that a bound has cut
  // off.
  const isCut = outcome.isBounded && (outcome.aging === undefined || outcome.bound !== undefined);
  const hasOnlyRuns = isCut && properties.every(({ trace }) => trace !== undefined);
  if (verdict === 'unknown' || (verdict === 'holds' && !hasOnlyRuns)) return { verdict };
  const own = properties.flatMap(({ verdict, scope }) =>
    verdict === 'holds in bounds' ? scope! : [],
  );
  const scopes = (own.length > 0 ? own : [scopeOfCharts(outcome)]).map(
    ({ faults: _, ...scope }) => scope,
  );
  if (scopes.every((scope) => isDeclared(scope, declared))) return { verdict };
  const offer = boundOfferOf(outcome, scopes, declared);
  return { verdict: 'unknown', ...(offer && { offer }) };
}

/**
 * The runs that the search has covered, and in which it has therefore found no error in a chart. If
 * the search has merged old timestamps (aging) in place of stopping at a time limit, the scope also
 * says from which age on it has only tested samples.
 */
function scopeOfCharts(outcome: CheckOutcome): Scope {
  const { aging, bound, model } = outcome;
  const scope = scopeOfSearch(outcome);
  if (aging === undefined || scope.grid !== undefined || (bound && !bound.isChosen)) return scope;
  return { ...scope, grid: { tickMs: model.time.tick ?? 1, sampledAfterMs: aging.exactAgeMs } };
}

/**
 * The result that a property would have if the user accepted the bounds that Faultline has chosen:
 * `holds in bounds` in place of `unknown`, if no counterexample lies within these bounds.
 */
function withScopeAccepted(result: PropertyResult): PropertyResult {
  const isCovered = result.verdict === 'unknown' && result.scope !== undefined;
  return isCovered ? { ...result, verdict: 'holds in bounds' } : result;
}

/**
 * The verdicts of an outcome without its audits and its coverage, for `mutate`. That command
 * compares models within the same bounds, so it accepts those that Faultline has chosen.
 */
export function verdictsOf(
  outcome: CheckOutcome,
): SearchResult & Pick<CheckResult, 'verdict' | 'offer'> {
  const { properties, assumed, isBounded } = outcome;
  const bare = { ...outcome, measureCoverage: unknownCoverage };
  const { coverage: _, ...result } = conclude(bare, { properties, assumed, doubts: [] }, {});
  const verdict = result.offer === undefined ? result.verdict : 'holds in bounds';
  return { ...result, verdict, properties: result.properties.map(withScopeAccepted), isBounded };
}

/**
 * Adds the getter `coverage`. It is a separate function, so that the getter's closure keeps nothing
 * else in memory.
 */
function withCoverage(
  fields: Omit<CheckResult, 'coverage'>,
  measure: () => SpecCoverage,
): CheckResult {
  return {
    ...fields,
    get coverage() {
      return measure();
    },
  };
}

function hasMoreFaults({ faultLevels }: CheckOutcome): boolean {
  return faultLevels !== undefined && faultLevels.earlier.length < faultLevels.faultsPossible;
}

/**
 * The ledger entries of a search's outcome. If the monitor of a `linearizable` property has skipped
 * histories that were too hard to decide, the entry that would let the property pass becomes
 * `undecided`.
 */
function withoutSkipped(outcome: CheckOutcome): Ledger {
  return ledgerOf(outcome).map((entry): LedgerEntry => {
    if (entry.kind !== 'no run') return entry;
    const why = whySkipping(outcome.model, entry.property);
    return why === undefined ? entry : { ...entry, kind: 'undecided', notes: { why } };
  });
}

/**
 * Weakens a property's result, because it was only checked with at most `faults` faults. With more,
 * a property that holds could be violated, and an unreached goal could be reached.
 */
function withFewFaults({ scope, ...result }: PropertyResult, faults: number): PropertyResult {
  if (result.trace !== undefined) return result;
  if (showsWitness(result.kind) || scope === undefined) return { ...result, verdict: 'unknown' };
  const verdict = result.verdict === 'unknown' ? 'unknown' : 'holds in bounds';
  return { ...result, verdict, scope: { ...scope, faults } };
}

function verdictOf(outcome: CheckOutcome, { ignored }: FindingOptions): Verdict {
  const { model, properties, machine, ending, isExplored } = outcome;
  const ofProperties = hasMoreFaults(outcome)
    ? verdictOnProperties({
        model,
        // Leave out the `reachable` properties: a goal without a witness may just need more faults
        // than were allowed.
        properties: properties.filter(({ kind }) => !showsWitness(kind)),
        isExplored: isExplored && ending === 'complete',
        isBounded: true,
      })
    : verdictOnProperties(outcome);
  if (machine !== undefined) return verdictOnMachine(outcome, machine, ofProperties);
  const isIgnored =
    ignored === 'error' &&
    outcome.measureCoverage().items.some(({ ignoredIn = [] }) => ignoredIn.length > 0);
  if (isIgnored) return 'violated';
  if (ofProperties !== 'violated' && skipsMutation(model)) return 'unknown';
  // If the protocol has properties, but none applies to these parameters, then nothing was checked.
  return properties.length === 0 && notAskedIn(model).length > 0 ? 'unknown' : ofProperties;
}

/**
 * Whether the property that the model's mutation should violate isn't checked, because it doesn't
 * apply under the chosen faults.
 */
function skipsMutation({ protocol, mutation = '', ruledOut = [] }: CheckOutcome['model']): boolean {
  return ruledOut.some(({ name }) => name === protocol.mutations[mutation]?.violates);
}

/**
 * The worst verdict of all properties. A violation that the protocol declares as a known weakness
 * is ignored. The violation that a mutation causes does count, because the broken protocol is the
 * one that was checked.
 *
 * A search that hasn't explored the model may have missed an error in a chart, so its verdict is
 * `unknown` at best. If no property is left to judge, the verdict only says that the charts have no
 * such errors.
 */
export function verdictOnProperties({
  model,
  properties,
  isExplored,
  isBounded,
}: Pick<SearchResult, 'model' | 'properties' | 'isExplored' | 'isBounded'>): Verdict {
  const declared = declaredOf(model);
  const isKnownWeakness = ({ name, verdict, unconfirmed }: PropertyResult) =>
    declared[name] === 'violated' && (verdict === 'violated' || unconfirmed !== undefined);
  const counted = properties.filter((one) => !isKnownWeakness(one)).map(({ verdict }) => verdict);
  if (counted.includes('violated')) return 'violated';
  if (counted.includes('unknown') || !isExplored) return 'unknown';
  const isInBounds = counted.length === 0 ? isBounded : counted.includes('holds in bounds');
  return isInBounds ? 'holds in bounds' : 'holds';
}

/**
 * The verdict on a single machine. Its check is a test: if it finds nothing without a proof, as
 * when it ends at `statesMax`, the verdict is `no violation found`.
 */
function verdictOnMachine(
  outcome: CheckOutcome,
  machine: MachineFindings,
  ofProperties: Verdict,
): Verdict {
  const { findings } = machine;
  const { ending, distinctStates, measureCoverage } = outcome;
  const isRefuted = ofProperties === 'violated' && worstViolation(outcome)?.trace !== undefined;
  if (isRefuted || findings.some(({ severity }) => severity === 'error')) return 'violated';
  const isStoppedAtStart =
    machine.takesNoStep === true || (distinctStates === 1 && !measureCoverage().complete);
  if (isStoppedAtStart || findings.some(({ kind }) => kind === 'notExplored')) return 'unknown';
  const isPassed = ending === 'statesMax' || ofProperties.startsWith('holds');
  if (!isPassed) return ofProperties;
  return ofProperties === 'holds' && !isSampled(outcome) ? 'holds' : 'no violation found';
}

/** The result of a property of a single machine, which only holds with a proof. */
function asTested(result: PropertyResult, outcome: CheckOutcome): PropertyResult {
  const isProved = result.verdict === 'holds' && !isSampled(outcome);
  const isPassed = result.scope !== undefined && result.verdict !== 'violated';
  return isPassed && !isProved ? { ...result, verdict: 'no violation found' } : result;
}

/**
 * Whether the check of a single machine has stopped at `statesMax`, or has only tried examples of
 * some values, such as generated payloads.
 */
function isSampled({ model, ending }: CheckOutcome): boolean {
  const { assumed, guessedTypes } = model.protocol.machine!;
  const { events = [], input, actors = {} } = assumed;
  const examples = [...events, ...Object.keys(actors), ...guessedTypes, ...fixedSourcesOf(model)];
  return ending === 'statesMax' || input !== undefined || examples.length > 0;
}
