/**
 * Builds the outcome of a check whose searches have ended. The verdicts come from the ledger alone.
 * This file chooses the search whose numbers of states the outcome reports, and fills in the fields
 * that describe single searches. Users' scripts read these fields, but no verdict depends on them.
 */
import { partKey } from '../../searches/coverage-log.ts';
import { growthOf, setsWithEqualItems, type Growth } from '../../searches/growth.ts';
import { SpecError } from '../../engine/verdict/trace.ts';
import type { AgingResult, PropertyResult, Verdict } from '../../engine/verdict/verdict.ts';
import { FaultlineError } from '../../base/errors.ts';
import { budgetFor, limitingBudgets, listBudgets } from '../../protocol/budgets.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import { verdictOnProperties } from '../conclude.ts';
import { isDeclared } from '../declared-bounds.ts';
import { endlessWait, type Doubt } from '../doubts.ts';
import { missesMoments } from '../outcome-entries.ts';
import {
  confirmationsOf,
  isFullScope,
  judge,
  ofKind,
  resultsFrom,
  wrongProofsIn,
} from '../ledger.ts';
import {
  isCutShort,
  once,
  searchNames,
  type SearchName,
  type SearchReport,
} from '../../searches/outcome.ts';
import type { FoundRun, Ledger, NoRun } from '../../searches/ledger-entry.ts';
import type { CheckOutcome } from '../result.ts';
import { exercisedTransitions } from '../../searches/reached.ts';
import { whyNoRounds } from '../../searches/rounds/scope.ts';
import type { CheckState } from './check-state.ts';
import { mayChooseBound } from './prospects.ts';
import { exceedsCallersWork } from './shares.ts';
import type { ScheduledSearch } from './scheduled-search.ts';
import type { GridDirection, Variant } from './variant.ts';
import { workLimits } from './table.ts';

/** What the ledger says about a check. */
interface Judged {
  readonly entries: Ledger;
  readonly properties: readonly PropertyResult[];
  /** The worst verdict of the properties. */
  readonly verdict: Verdict;
  /**
   * For each decided property, the entry that its verdict rests on, and the search that has
   * contributed that entry.
   */
  readonly grounds: readonly {
    readonly entry: FoundRun | NoRun;
    readonly from?: ScheduledSearch;
  }[];
}

/**
 * The outcome of a check: the verdicts from its ledger, with the numbers of states of one of its
 * searches.
 *
 * @throws SpecError for an error that a search has met. FaultlineError `FL213` if only zones could
 *   run, and they have failed.
 */
export function outcomeOf(check: CheckState): CheckOutcome {
  requireResult(check);
  const counted = countedVariant(check, judged(check));
  const found = judged(check, counted);
  const { entries, properties, verdict, grounds } = found;
  const own = outcomeOn(check, counted, found);
  const { hasGivenUp, rounds: _, ...main } = own;
  const ending = endingOf(check, own, found);
  const isTimeUp = ending === 'interrupted' && check.options.signal?.aborted !== true;
  const hasClimbed = ofKind(entries, 'fact').some(({ fact }) => fact.kind === 'climbed');
  const isBeyond = hasClimbed && verdict !== 'violated' && check.options.eventsMax === undefined;
  return {
    ...main,
    ...exercisedIn(counted, main, found),
    model: { ...main.model, properties: check.model.properties },
    ledger: entries,
    properties,
    isBounded:
      !hasProofByZones(check) &&
      (main.isBounded || hasOnlyGrids(check) || properties.some((one) => one.copiesMax)),
    ending,
    ...(isTimeUp && check.options.isTimeUp?.() === true && { isTimeUp }),
    ...(hasGivenUp && verdict !== 'violated' && { hasGivenUp }),
    traces: grounds.some(({ entry }) => isMaybeLonger(entry)) ? 'as found' : 'shortest',
    doubts: doubtsOf(check, counted, own, found),
    ...searchesOf(check, counted, found),
    ...roundsOf(found),
    ...(isBeyond && check.stop === undefined && { climbed: check.fact('trend')!.highest }),
    // If the reported counts come from an inner check with chosen budgets, keep that check's
    // `zones` and `aging`.
    ...(counted.timing !== 'budgets' && {
      ...zonesOf(check, counted, found),
      ...agingOf(check, counted, found),
    }),
  };
}

function requireResult(check: CheckState): void {
  const { error, oddDelay, stop, primary, violations } = check;
  const hasStopped =
    violations.length > 0 && primary.first?.state === 'finished' && primary.isViolated;
  if (error !== undefined && !hasStopped) throw error;
  const zones = check.last('zones')?.first;
  // If a delay isn't a multiple of the tick, only the zone search, which needs no ticks, can give a
  // result. A pass within budgets isn't enough: random runs (the climb) would have to look beyond
  // the budgets, and they need ticks.
  const hasRun = violations.length > 0;
  if (!oddDelay || (zones?.outcome && (hasRun || check.isFinal || (stop ?? zones.limit)))) return;
  const why = zones?.outcome?.zones!.why ?? zones?.status.unsuited ?? 'some properties need ticks';
  const problem = `${oddDelay.problem} A proof needs no tick, but ${why}.`;
  const extended = new FaultlineError(oddDelay.code, problem, oddDelay.fix);
  throw oddDelay instanceof SpecError ? new SpecError(extended, oddDelay.trace) : extended;
}

/**
 * Judges all properties by the ledger.
 *
 * @param preferred - The variant whose entries win a tie.
 */
function judged(check: CheckState, preferred?: Variant): Judged {
  const { model, searches, stop, options } = check;
  const first = preferred?.searches.flatMap((one) => one.entries) ?? [];
  const all = [...new Set([...first, ...check.ledger])];
  // A violation that was found in whole ticks becomes a verdict unless a search with shorter ticks
  // has dismissed it. If the check has ended early, no shorter ticks were tried, so the violation
  // only counts if its property already has a counterexample or witness.
  const isEarly = stop !== undefined || (!options.keepGoing && check.violations.length > 0);
  const shown = ofKind(all, 'run').map(({ property }) => property);
  const confirmed = confirmationsOf(all).filter((one) => !isEarly || shown.includes(one.property));
  const entries = [...all, ...confirmed];
  const properties = resultsFrom(entries, model);
  const isBounded = hasOnlyGrids(check);
  const grounds = properties.flatMap(({ name, kind }) => {
    const { entry } = judge(entries, name, showsWitness(kind));
    if (entry?.kind !== 'run' && entry?.kind !== 'no run') return [];
    const isSame = (one: Ledger[number]) =>
      one === entry ||
      (one.kind === 'suspicion' && entry.kind === 'run' && one.violation?.trace === entry.trace);
    const from = searches.find((one) => one.entries.some(isSame));
    return { entry, ...(from && { from }) };
  });
  const verdict = verdictOnProperties({ model, properties, isExplored: true, isBounded });
  return { entries, properties, verdict, grounds };
}

function isMaybeLonger(entry: FoundRun | NoRun): boolean {
  return entry.kind === 'run' && !entry.isShortest;
}

/**
 * Whether zones have covered all runs. The limits of the search whose counts are reported then
 * don't matter.
 */
function hasProofByZones(check: CheckState): boolean {
  const outcome = check.last('zones')?.first?.outcome;
  return outcome?.isExplored === true && !outcome.isBounded;
}

/**
 * Whether the model can act between two ticks or after the horizon, and no search has covered those
 * moments.
 */
function hasOnlyGrids(check: CheckState): boolean {
  const hasGrid = check.readsClock || missesMoments(check.model);
  return hasGrid && !check.knows('all runs covered');
}

/**
 * Whether the verdicts rest on budgets that Faultline has chosen: every property without a proof, a
 * counterexample or a witness was decided by a check with such budgets.
 */
function restsOnBudgets(check: CheckState, { grounds, verdict }: Judged): boolean {
  const budgets = check.last('budgets');
  if (budgets?.outcomes[0] === undefined || check.isFinal || verdict === 'violated') return false;
  if (verdict === 'unknown' && check.searches.some(({ outcome }) => outcome?.bound)) return false;
  return grounds.every(
    ({ entry, from }) =>
      entry.kind === 'run' || isFullScope(entry.within) || from?.variant === budgets,
  );
}

/**
 * The variant whose numbers of states the check reports. Its searches must agree with the verdict,
 * and a search in ticks is preferred to the zone search.
 */
function countedVariant(check: CheckState, found: Judged): Variant {
  if (restsOnBudgets(check, found)) return check.last('budgets')!;
  const best = bestInTicks(check, found);
  const zones = check.last('zones');
  if (zones === undefined || mainOf(zones) === undefined) return best!;
  if (best === undefined) return zones;
  if (check.hasAllStates || check.options.ignored === 'error') return best;
  const { verdict, grounds, entries } = found;
  const aged = check.last('aging');
  const violated = [best, zones].find(({ isViolated }) => isViolated);
  if (verdict === 'violated' && violated) return violated;
  // If a search in ticks has visited all states, the check reports its numbers of states, even
  // after a proof by zones.
  const { isBounded, isExplored, bound } = mainOf(best)!;
  const isWhole = aged !== undefined && best.isDecided && isExplored && !bound;
  if (isWhole && (best !== aged || !isBounded)) return best;
  const restsOnZones = grounds.every(({ entry }) => entry.kind === 'run' || entry.by === 'zones');
  const isTrusted = mainOf(zones)!.isExplored && wrongProofsIn(entries).length === 0;
  return isTrusted && restsOnZones && verdict !== 'unknown' ? zones : best;
}

function bestInTicks(check: CheckState, { verdict, grounds }: Judged): Variant | undefined {
  const { primary } = check;
  const aged = check.last('aging');
  const decided = (one?: Variant) => (one?.isDecided ? one : undefined);
  const lastOf = (direction: GridDirection) => check.gridsOf(direction).findLast(decided);
  const hasHorizon = grounds.some(({ from }) => from?.variant.model.time.horizon !== undefined);
  const inTicks = [
    aged && aged.isOver && !decided(aged) && !hasHorizon ? aged : undefined,
    aged === undefined ? primary : check.hasNamedSearch ? decided(primary) : undefined,
    ...[decided(aged), lastOf('longer grid'), primary, aged],
    ...[lastOf('older grid'), lastOf('finer grid')],
  ].filter((one): one is Variant => one !== undefined && mainOf(one) !== undefined);
  // Report the numbers of states of a variant that agrees with the verdict. If the check isn't
  // violated, a variant whose violation was later dismissed only qualifies with `keepGoing`, since
  // its search has otherwise stopped early.
  const agrees = (one: Variant) =>
    verdict === 'violated'
      ? one.timing !== 'finer grid' && one.isViolated
      : !one.isViolated || check.options.keepGoing === true;
  return inTicks.find(agrees) ?? inTicks[0];
}

/** The outcome of the search that has come furthest on a variant. */
function mainOf(variant: Variant): CheckOutcome | undefined {
  const ended = variant.searches.filter(({ outcome }) => outcome !== undefined);
  const covered = variant.outcomes.find(({ covering }) => covering);
  const others = ended.filter(({ outcome }) => outcome !== covered);
  const exact = others.filter(({ row }) => row.proves === 'all states');
  const finished = exact.filter(({ state, limit }) => state === 'finished' && limit === undefined);
  const properties = Object.values(variant.model.properties);
  const whole =
    finished.find((one) => one === variant.first) ??
    finished.findLast(
      (one) => one.outcome!.isExplored && properties.every((property) => one.decides(property)),
    );
  if (whole !== undefined) return whole.outcome;
  const explored = [...exact, ...((covered ?? variant.isOver) ? others : [])].find(
    ({ outcome }) => outcome!.isExplored,
  )?.outcome;
  if (covered && explored) return withDeadlocksOf(covered, explored);
  const explicit = exact.filter(({ row }) => row.stateCost !== undefined);
  const cut = explicit.findLast(({ limit }) => limit === variant.check.stop) ?? explicit[0];
  return covered ?? explored ?? (finished[0] ?? cut ?? ended[0])?.outcome;
}

/**
 * Completes the outcome of a covering search, which skips states with fewer messages in flight and
 * so can't see deadlocks or premises that read messages. These come from `other`, a search that
 * stores every state.
 */
function withDeadlocksOf(covered: CheckOutcome, other: CheckOutcome): CheckOutcome {
  const measureCoverage = once(() => {
    const coverage = covered.measureCoverage();
    const known = new Set(coverage.items.map(partKey));
    const premises = other
      .measureCoverage()
      .items.filter((item) => item.kind === 'premise' && !known.has(partKey(item)));
    return { ...coverage, items: [...coverage.items, ...premises] };
  });
  const doubts = [...(covered.doubts ?? []), ...(other.doubts ?? [])];
  const ofBound = other.bound && { isBounded: true, bound: other.bound, doubts };
  return { ...covered, endStates: other.endStates, measureCoverage, ...ofBound };
}

/**
 * The outcome of the search that has come furthest on a variant, with the ending and the tables of
 * all its searches.
 */
function outcomeOn(check: CheckState, variant: Variant, { grounds }: Judged): CheckOutcome {
  const main = mainOf(variant)!;
  const searches = variant.searches;
  if (variant.timing === 'zones') return main;
  if (variant.timing === 'budgets') return withChosenBound(check, [], main);
  // If a limit such as `statesMax` has ended the only search, the result's `ending` names that
  // limit, even if the search has found a liveness violation among the states so far.
  const hasOwnEnding = ({ state }: ScheduledSearch) =>
    state === 'finished' || isCutShort(main.ending);
  if (searches.length === 1 && searches.every(hasOwnEnding)) return main;
  const limit = check.stop ?? variant.limit;
  const isSettled = variant.isOver || check.isFinal;
  const ending = isSettled ? settledEnding(variant, main) : (limit ?? 'statesMax');
  // Audit each property with the computed steps of the search that has decided it. Other searches
  // may never have evaluated the property, and so may not have recorded which data it reads.
  const byTables = Map.groupBy(Object.keys(check.model.properties), (name) => {
    const { from } = grounds.find(({ entry }) => entry.property === name) ?? {};
    const steps = from?.variant === variant ? from.outcome?.knownSteps : undefined;
    return steps?.find(({ isExplored }) => isExplored) ?? main.knownSteps[0];
  });
  const tables = new Set([...main.knownSteps, ...byTables.keys()].filter((one) => !!one));
  const explicit = searches.find(({ row, outcome }) => row.stateCost && outcome)?.outcome;
  const outcome = {
    ...main,
    ending,
    ...(!isSettled && !limit && !exceedsCallersWork(variant) && { hasGivenUp: true as const }),
    ...(main.covering && isCutShort(ending) && explicit && { growth: explicit.growth }),
    knownSteps: [...tables].map((one) => ({ ...one, properties: byTables.get(one) ?? [] })),
  };
  return hasChosenBound(variant, outcome) ? withChosenBound(check, searches, outcome) : outcome;
}

function hasChosenBound(variant: Variant, { bound, ending }: CheckOutcome): boolean {
  if (variant.hasChosenRounds) return true;
  return bound?.isChosen ?? (isCutShort(ending) && mayChooseBound(variant));
}

/**
 * How a variant with final verdicts has ended: `complete` if all its states are covered, and
 * otherwise `stopped`.
 */
function settledEnding(variant: Variant, main: CheckOutcome): CheckOutcome['ending'] {
  const { searches, check, isViolated, isOver } = variant;
  const isFinished = searches.some((one) => one.outcome === main && one.state === 'finished');
  if (isFinished && !isCutShort(main.ending) && !main.covering) return main.ending;
  return isOver && (check.options.keepGoing === true || !isViolated) ? 'complete' : 'stopped';
}

/**
 * The value that keeps growing, if any, for the result. It suggests the budgets or the bound within
 * which the check has covered all runs.
 */
function confirmedGrowth(
  check: CheckState,
  { budgets }: CheckOutcome['model'],
  bound: CheckOutcome['bound'],
): readonly Growth[] {
  const growth = check.fact('growth')?.growth ?? (budgets && check.fact('growing list')?.growth);
  const events = bound && bound.counts !== 'steps' && bound.max > 0 ? { events: bound.max } : {};
  const limit = budgets === check.model.budgets ? events : { budgets: budgets! };
  return growth ? [growthOf(growth, limit)] : [];
}

/**
 * Completes the outcome of a check that Faultline has limited by budgets or a bound on runs. It
 * adds the values that keep growing, and the highest bound that was fully searched.
 */
function withChosenBound(
  check: CheckState,
  searches: readonly ScheduledSearch[],
  outcome: CheckOutcome,
) {
  const completed = searches.find((one) => one.knows('completed bound'))?.fact('completed bound');
  // In a timed model, a bound on runs that Faultline has chosen only serves to find bugs, so the
  // result doesn't report that bound.
  const bound =
    check.model.time.timeouts === 'timed' ? undefined : (completed?.bound ?? outcome.bound);
  const main = confirmedGrowth(check, outcome.model, bound);
  const known =
    isCutShort(outcome.ending) || !completed
      ? outcome.growth
      : setsWithEqualItems(completed.outcome.knownSteps[0]!.tables);
  const isMain = ({ what }: Growth) => what === main[0]?.what;
  return {
    ...outcome,
    growth: [
      ...(known.some(isMain) ? known.filter(isMain) : main),
      ...known.filter((one) => !isMain(one)),
    ],
    ...(bound && { bound: { ...bound, isChosen: true } }),
  };
}

/**
 * The computed steps and the coverage that the result reports. If zones or a further grid have
 * found a run that the main search has missed, both come from that other search, because its run
 * may exercise further parts of the charts.
 */
function exercisedIn(counted: Variant, main: CheckOutcome, { grounds }: Judged) {
  const finder = grounds.find(
    ({ entry, from }) =>
      entry.kind === 'run' &&
      from?.outcome !== undefined &&
      from.variant !== counted &&
      (from.name === 'zones' || from.variant.isFurtherGrid) &&
      !main.properties.some(({ name, trace }) => name === entry.property && trace),
  );
  const { knownSteps, measureCoverage } = main.isExplored && finder ? finder.from!.outcome! : main;
  return { knownSteps, measureCoverage };
}

/**
 * The `ending` of the check's result. It is that of `main`, the search whose numbers of states are
 * reported, unless a limit has cut short another search that the verdicts needed.
 */
function endingOf(check: CheckState, main: CheckOutcome, { entries, verdict }: Judged) {
  const { ending, hasGivenUp } = main;
  if (verdict === 'violated') return hasGivenUp ? 'stopped' : ending;
  const limits = ofKind(entries, 'stopped').flatMap(({ by }) => (by === 'work' ? [] : by));
  const lastStop = verdict === 'unknown' ? check.stop : undefined;
  const limit = limits.includes('interrupted') ? 'interrupted' : (limits[0] ?? lastStop);
  // The result's `ending` names a limit that has stopped a search, because that search might still
  // have found an error in a chart. It needn't if the verdict is known and another search has
  // covered all runs.
  if (limit === undefined || (verdict !== 'unknown' && check.hasAllRuns)) return ending;
  return !isCutShort(ending) || limit === 'interrupted' ? limit : ending;
}

function doubtsOf(check: CheckState, counted: Variant, main: CheckOutcome, found: Judged) {
  const { entries, properties, verdict, grounds } = found;
  const finer = grounds.find(
    ({ entry, from }) =>
      from?.variant.timing === 'finer grid' &&
      properties.some(
        (one) => one.name === entry.property && one.trace && one.verdict === 'violated',
      ),
  )?.from!.variant.model.time.tick;
  const wrong = wrongProofsIn(entries);
  const { tick: tickMs = 1 } = check.model.time;
  const isOpen = verdict === 'unknown' && counted.timing !== 'budgets';
  const undecided = isOpen && undecidedDoubt(check, main);
  return [
    // Drop the warnings about unused budgets and about runs beyond a bound. An inner check takes
    // the budgets that Faultline has chosen for the user's, so these warnings would mislead. The
    // outer check adds its own below.
    ...(main.doubts ?? []).filter(
      ({ kind }) => kind !== 'unused budgets' && kind !== 'beyond bound',
    ),
    ...(undecided ? [undecided] : waitBeyondHorizon(check, found)),
    ...transitionsBeyondBound(check, found),
    ...unusedBudgets(check, main, found),
    ...(finer ? [{ kind: 'finer grid', tickMs, finerMs: finer } as const] : []),
    ...(wrong.length === 0
      ? []
      : [{ kind: 'wrong proof', properties: wrong.map(({ property }) => property) } as const]),
  ];
}

/**
 * The warning about a delay that is longer than the time limit (the horizon) which the check
 * suggests to the user.
 */
function waitBeyondHorizon({ model, reached }: CheckState, { properties }: Judged): Doubt[] {
  const wait = reached.longestWait;
  const isBeyond = ({ verdict, scope }: PropertyResult) =>
    verdict === 'unknown' &&
    wait!.ticks * (model.time.tick ?? 1) >= (scope?.grid?.untilMs ?? Infinity);
  return wait && properties.some(isBeyond) ? [endlessWait(model, wait)] : [];
}

/** The doubt about the transitions that only runs beyond the offered bound have taken. */
function transitionsBeyondBound(check: CheckState, found: Judged): Doubt[] {
  const offered = found.grounds.find(
    ({ entry }) => entry.kind === 'no run' && !isDeclared(entry.within, check.declaration.bounds),
  )?.from;
  if (found.verdict !== 'unknown' || offered?.outcome === undefined) return [];
  const within = offered.fact('completed bound')?.reached ?? exercisedTransitions(offered.outcome);
  const names = within.size === 0 ? [] : [...check.reached.transitions.difference(within)];
  return names.length === 0 ? [] : [{ kind: 'beyond bound', names }];
}

/** The doubt about the user's budgets that have cut off no run of a complete search. */
function unusedBudgets(check: CheckState, main: CheckOutcome, { verdict }: Judged): Doubt[] {
  const { protocol, parameters } = check.model;
  if (verdict === 'violated' || !main.isExplored || main.bound !== undefined) return [];
  const limiting = limitingBudgets(main.model);
  const names = [protocol.budgetsFor?.(parameters), check.options.budgets]
    .flatMap((budgets) => listBudgets(budgets))
    .filter((one) => budgetFor(limiting, one) === Infinity)
    .map(({ role, name }) => `${role}.${name}`);
  return names.length === 0 ? [] : [{ kind: 'unused budgets', names: [...new Set(names)] }];
}

/**
 * The warning that says why the zone search has failed, for a model that is also too large for a
 * search in ticks. It replaces the advice to raise a bound or the time limit, which wouldn't help.
 */
function undecidedDoubt(check: CheckState, main: CheckOutcome) {
  const zones = check.last('zones')?.first;
  const { zones: { why } = {}, hindrance } = zones?.outcome ?? {};
  const isCut = check.variants.some(({ limit, isOver }) => limit && !isOver);
  const isHeldBack = zones?.fact('no proof by zones')?.isBoundTheCause === true;
  if (why === undefined || check.stop || isCut || isHeldBack) return undefined;
  // The model counts as too large for a search in ticks if the search for all time (aging) or the
  // search up to a time limit (the horizon) has given up.
  const hasGivenUp = (one: Variant | undefined) => one && !one.whyUnsearchable && !one.isOver;
  const aged = check.last('aging');
  const isTooLarge =
    check.reached.hasRealDurations || (aged && [aged, check.primary].some(hasGivenUp));
  const doubt: Doubt = { kind: 'undecided', why, hindrance };
  return isTooLarge && (main.hasGivenUp ?? check.outlastsHorizon) ? doubt : undefined;
}

/**
 * The field `searches` of the result: what each search has done. It is left out if one search has
 * done all that matters, and neither random runs, zones nor chosen budgets have decided a property.
 */
function searchesOf(check: CheckState, counted: Variant, { grounds }: Judged) {
  const isApart = counted.timing === 'zones' || counted.timing === 'budgets';
  const own = isApart ? check.searches : counted.searches;
  const [first] = own;
  const isBrief = first!.knows('unbounded messages') && first!.work < workLimits.look;
  const isFinished = first!.state === 'finished' && first!.limit === undefined;
  const standsAlone = own.length === 1 || (isFinished && isBrief);
  const isHelped = grounds.some(
    ({ from }) => from?.row.proves === 'nothing' || from?.name === 'budgets',
  );
  const refused = refusedRounds(check);
  if (standsAlone && !isApart && !isHelped && refused.length === 0) return {};
  const climbs = check.searches.filter(
    ({ entries, name }) => name === 'climb' && entries.length > 0,
  );
  const tried = [...own, ...climbs, ...grounds.flatMap(({ from }) => from ?? [])];
  const reports = searchNames.flatMap((name): SearchReport | [] => {
    const named = tried.filter((one) => one.name === name);
    const states = Math.max(
      statesInBudgets(check, name),
      ...named.map(({ status }) => status.states),
    );
    const { refusal, status: { unsuited, completed } = {} } = named.at(-1) ?? {};
    const entries = grounds.map(({ entry }) => entry).filter(({ by }) => by === name);
    if (states === 0 && entries.length === 0 && (refusal ?? unsuited) === undefined) return [];
    return {
      name,
      states,
      ...(unsuited !== undefined && { unsuited }),
      ...(refusal !== undefined && { refusal }),
      ...(completed !== undefined && { completed }),
      decided: entries.map(({ property }) => property),
      maybeLonger: entries.filter(isMaybeLonger).map(({ property }) => property),
    };
  });
  return { searches: [...reports, ...refused] };
}

/** The report that the user's `roundsMax` has no effect on this model, if so. */
function refusedRounds({ options, model }: CheckState): readonly SearchReport[] {
  const unsuited = options.roundsMax === undefined ? undefined : whyNoRounds(model);
  if (unsuited === undefined) return [];
  return [{ name: 'rounds', states: 0, unsuited, decided: [], maybeLonger: [] }];
}

/**
 * The number of states that the named search has found within the highest budgets that the check
 * has chosen.
 */
function statesInBudgets(check: CheckState, name: SearchName): number {
  const outcome: CheckOutcome | undefined = check.last('budgets')?.outcomes[0];
  const { searches = [{ name: 'plain', states: outcome?.distinctStates ?? 0 }] } = outcome ?? {};
  return searches.find((one) => one.name === name)?.states ?? 0;
}

/** The field `rounds` of the result, with the properties whose verdicts rest on that search. */
function roundsOf({ grounds }: Judged): Pick<CheckOutcome, 'rounds'> {
  const own = grounds.filter(({ entry }) => entry.kind === 'no run' && entry.by === 'rounds');
  const rounds = own[0]?.from?.outcome?.rounds;
  return rounds ? { rounds: { ...rounds, proved: own.map(({ entry }) => entry.property) } } : {};
}

/**
 * The fields `zones` and `hindrance` of the result. They are left out if a search in ticks has
 * covered all runs.
 */
function zonesOf(check: CheckState, counted: Variant, { entries }: Judged) {
  const { zones, hindrance } = check.last('zones')?.first?.outcome ?? {};
  const isNeedless =
    counted.timing !== 'zones' && check.hasAllStates && !missesMoments(check.model);
  if (zones === undefined || isNeedless) return {};
  const isWrong = wrongProofsIn(entries).some(({ by }) => by === 'zones');
  return { zones: { ...zones, ...(isWrong && { proved: [] }) }, ...(hindrance && { hindrance }) };
}

/**
 * The field `aging` of the result: what is known about all time. Only a model that reads the clock
 * has it.
 */
function agingOf(check: CheckState, counted: Variant, found: Judged): { aging?: AgingResult } {
  const aged = check.last('aging');
  if (aged === undefined || (counted === aged && !aged.isDecided)) return {};
  const { exactAgeMs, exactGapMs } = aged.model.clocks!.ages!;
  const counts = { states: mainOf(aged)?.distinctStates ?? 0, exactAgeMs, exactGapMs };
  const { properties, verdict } = found;
  const isProved =
    (check.knows('all runs covered') && check.unproved.length === 0) ||
    (properties.length > 0 && properties.every(({ scope }) => scope && isFullScope(scope)));
  if (aged.isDecided || isProved || counted.model.time.horizon === undefined)
    return { aging: { ...counts, verdict } };
  const why = whyNotAged(check, aged);
  if (why === undefined && verdict === 'violated') return {};
  const longest = check.gridsOf('longer grid').findLast((one) => one.isDecided);
  const horizon = (longest ?? counted).model.time.horizon!;
  const reason = why ?? 'the search for all time has too many states';
  return { aging: { ...counts, verdict: 'unknown', why: reason, horizon } };
}

/**
 * Why aging hasn't decided a model for all time, as a clause such as "the search for all time was
 * interrupted".
 */
function whyNotAged(check: CheckState, aged: Variant): string | undefined {
  const growth = check.fact('growth')?.growth;
  const { limit } = aged;
  const open = ofKind(aged.scopes, 'undecided').find(({ within }) => within.copies);
  if (aged.whyUnsearchable !== undefined) return aged.whyUnsearchable;
  if (limit !== undefined && !aged.isOver)
    return `the search for all time ${limit === 'interrupted' ? 'was interrupted' : 'was stopped by a limit'}`;
  if (open !== undefined) return `a bound on copies can't decide ${open.property} for all time`;
  return (
    growth && `the search for all time has no end in sight (${growth.what} reached ${growth.most})`
  );
}
