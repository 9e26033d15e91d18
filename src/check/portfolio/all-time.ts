/** Combines the outcomes of the portfolios into the outcome of the check. Nothing here starts a search. */
import type { ProcessTable } from '../../engine/system/process-table.ts';
import type { StartedWait } from '../../engine/system/time/clock-reads.ts';
import type { ConfirmedGrowth } from '../../climb/climb.ts';
import type { AgingResult, PropertyResult } from '../../engine/verdict/verdict.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import { isLiveness } from '../../protocol/property.ts';
import { verdictOnProperties } from '../conclude.ts';
import { endlessWait, type Doubt } from '../doubts.ts';
import { isCutShort, type SearchOutcome } from '../search.ts';
import type { Scheduler } from './scheduler.ts';
import type { Timing } from './timings.ts';
import type { Portfolio } from './portfolio.ts';

/** The outcome of a check whose portfolios are all closed. */
export function outcomeForAllTime(check: Scheduler): SearchOutcome {
  return withLongWalks(check, unlessBoundIsBetter(check, combined(check)));
}

/** Adds the counterexamples of the walks beyond the horizon. */
function withLongWalks(check: Scheduler, found: SearchOutcome): SearchOutcome {
  const walks = portfolioOf(check, 'long walks');
  const outcome = withViolationsOf(walks && { properties: walks.evidence.results }, found);
  if (walks === undefined || outcome === found) return found;
  const { hasGivenUp, searches = [], ...rest } = outcome;
  const decided = outcome.properties.flatMap((one, at) =>
    one === found.properties[at] ? [] : one.name,
  );
  const { states } = walks.first.standing;
  return {
    ...rest,
    ending: hasGivenUp ? 'stopped' : outcome.ending,
    isTooShort: true,
    traces: 'as found',
    searches: [
      ...searches.filter(({ name }) => name !== 'walks'),
      { name: 'walks', states, decided, maybeLonger: decided },
    ],
  };
}

/** Prefers a bound on runs with aging to a horizon that has no result. */
function unlessBoundIsBetter(check: Scheduler, outcome: SearchOutcome): SearchOutcome {
  const aged = portfolioOf(check, 'aging')?.outcome;
  if (aged?.bound?.isChosen !== true || verdictOnProperties(outcome) === 'violated') return outcome;
  if (outcome.isTooShort !== true) return outcome;
  return check.portfolios.reduce(unlessCut, withViolationsOf(outcome, aged));
}

function combined(check: Scheduler): SearchOutcome {
  const [aging, bounded] = [portfolioOf(check, 'aging'), portfolioOf(check, 'horizon')?.outcome];
  if (aging === undefined) return check.portfolios[0]!.outcome!;
  const { decided, outcome, notes, growth, cutBy } = aging;
  if (decided === undefined && bounded === undefined) return outcome!;
  if (isRefutedInTime(check) && (decided ?? notes.why ?? growth ?? cutBy) === undefined)
    return bounded!;
  const longest = bounded && longestOf(check);
  if (decided && longest && refutes(longest.properties, decided))
    return isExact(aging) ? unlessTooShort(longest, [aging]) : upToHorizon(check, aging);
  const best = decided === undefined ? upToHorizon(check, aging) : forAllTime(check, aging);
  return check.options.agesFirst === true ? best : corrected(bounded!, best);
}

/** The portfolios of a timing, in the order in which they have opened. */
export function portfoliosOf(
  { portfolios }: Scheduler,
  name: Timing['name'],
): readonly Portfolio[] {
  return portfolios.filter(({ timing }) => timing.name === name);
}

/** The last portfolio of a timing. */
export function portfolioOf(check: Scheduler, name: Timing['name']): Portfolio | undefined {
  return portfoliosOf(check, name).at(-1);
}

/** Whether a search is complete, and has found no unexpected violation. */
export function isUnviolated(outcome: SearchOutcome | undefined): boolean {
  return outcome?.ending === 'complete' && verdictOnProperties(outcome) !== 'violated';
}

/** Whether aging has decided without a bound on copies. A search up to a horizon can go beyond that bound. */
export function isExact({ decided, evidence }: Portfolio): boolean {
  return decided !== undefined && !(isUnviolated(decided) && evidence.withinBound.length > 0);
}

/** Whether the default horizon or a long walk has stopped at a violation of safety. A cycle may only be due to the horizon. */
export function isRefutedInTime(check: Scheduler): boolean {
  const portfolio = portfolioOf(check, 'horizon');
  const isSafety = ({ name }: PropertyResult) => !isLiveness(check.model.properties[name]!);
  const walked = portfolioOf(check, 'long walks')?.evidence.finalViolations ?? [];
  if (check.options.keepGoing !== true && walked.some(isSafety)) return true;
  return (
    portfolio?.outcome?.ending === 'stopped' && portfolio.evidence.finalViolations.some(isSafety)
  );
}

/** The best outcome with whole ticks, if it would pass although a portfolio has met a step that needs half the tick. */
export function betweenTicks(
  check: Scheduler,
): { portfolio: Portfolio; found: SearchOutcome } | undefined {
  const aging = portfolioOf(check, 'aging');
  const portfolios = aging?.decided === undefined ? portfoliosOf(check, 'longer horizon') : [aging];
  const portfolio = portfolios.find(({ notes }) => notes.betweenTicks !== undefined);
  if (portfolio === undefined || portfolios.some(({ isOpen }) => isOpen)) return undefined;
  const found = aging?.decided ?? longestOf(check);
  return isUnviolated(found) ? { portfolio, found } : undefined;
}

/** The outcome with the longest horizon that was searched to its end. */
function longestOf(check: Scheduler): SearchOutcome {
  return portfoliosOf(check, 'longer horizon').reduce(
    (longest, { decided, outcome }) => decided ?? withViolationsOf(outcome, longest),
    portfolioOf(check, 'horizon')!.outcome!,
  );
}

function forAllTime(check: Scheduler, aging: Portfolio): SearchOutcome {
  const outcome = (isExact(aging) ? [] : check.portfolios).reduce(
    unlessCut,
    withHalfTick(check, aging.decided!),
  );
  const verdict = isCutShort(outcome.ending) ? 'unknown' : verdictOnProperties(outcome);
  return { ...outcome, aging: { ...agingReportOf(aging), verdict } };
}

/** The outcome if aging has failed. */
function upToHorizon(check: Scheduler, aging: Portfolio): SearchOutcome {
  const longest = longestOf(check);
  const found = withViolationsOf(aging.outcome, withHalfTick(check, longest));
  const horizon = longest.model.time.horizon!;
  return {
    ...unlessTooShort(found, [aging, ...portfoliosOf(check, 'longer horizon')]),
    ...(aging.notes.isHopeless === true && { isTooShort: true }),
    aging: { ...agingReportOf(aging), verdict: 'unknown', why: whyUndecided(aging), horizon },
  };
}

function whyUndecided({ notes, growth, cutBy, decided }: Portfolio): string {
  if (decided !== undefined) return 'the search for all time needs a bound on copies';
  const cut = cutBy === 'interrupted' ? 'was interrupted' : 'was stopped by a limit';
  if (cutBy !== undefined) return notes.why ?? `the search for all time ${cut}`;
  return notes.why ?? (growth ? whyEndless(growth) : 'the search for all time has too many states');
}

/** Why aging can't decide a model for all time, as a clause. */
export function whyEndless({ what, most }: ConfirmedGrowth): string {
  return `the search for all time has no end in sight (${what} reached ${most})`;
}

/** How far aging has come, and how exact its ages are. */
export function agingReportOf({ outcome, model }: Portfolio): Omit<AgingResult, 'verdict'> {
  const { exactAgeMs, exactGapMs } = model.clocks!.ages!;
  return { states: outcome?.distinctStates ?? 0, exactAgeMs, exactGapMs };
}

/** Keeps a search up to a default horizon from passing if a wait outlasts it, or if a limit has ended a longer search. */
function unlessTooShort(outcome: SearchOutcome, others: readonly Portfolio[]): SearchOutcome {
  const { model, waits, knownSteps, doubts = [] } = outcome;
  const fromStart = [waits?.longest, ...others.map(({ notes }) => notes.longestWait)].flatMap(
    (one) => (one === undefined ? [] : { ...one, from: 0 }),
  );
  const processes = knownSteps.flatMap(({ tables, isExplored }) =>
    isExplored ? tables.processes : [],
  );
  // A bound of the user may end all runs earlier.
  if (processes.length > 0 && !processes.some(reachesHorizon)) return outcome;
  const started = processes.flatMap(({ clockReads }) => [...clockReads.firstWaits.values()]);
  const lastOf = (some: readonly StartedWait[], endMin: number) =>
    some
      .filter(({ from, ticks }) => from + ticks >= endMin)
      .sort((one, other) => other.from + other.ticks - one.from - one.ticks)[0];
  const endless =
    lastOf(fromStart, model.time.horizon!) ?? lastOf(started, model.time.horizon! + 1);
  const cut = others.reduce(unlessCut, {
    ...outcome,
    isTooShort: outcome.isTooShort ?? isCutShort(outcome.ending),
  });
  if (endless === undefined) return cut;
  const told = verdictOnProperties(outcome) === 'violated' ? [] : [endlessWait(model, endless)];
  return { ...cut, isTooShort: true, doubts: [...doubts, ...told] };
}

function reachesHorizon(table: ProcessTable): boolean {
  return Array.from({ length: table.localCount }).some((_, local) => table.isAtHorizon(local));
}

/** Keeps an outcome from passing if a limit has ended a search that might have found a violation. */
function unlessCut(outcome: SearchOutcome, { cutBy }: Portfolio): SearchOutcome {
  if (cutBy === undefined) return outcome;
  const isCause =
    verdictOnProperties(outcome) !== 'violated' &&
    (outcome.ending === 'complete' || cutBy === 'interrupted');
  return { ...outcome, isTooShort: true, ending: isCause ? cutBy : outcome.ending };
}

/** Adds what the search with half the tick has found, or the doubt that it is missing. */
function withHalfTick(check: Scheduler, found: SearchOutcome): SearchOutcome {
  const [what, halved] = [
    betweenTicks(check)?.portfolio.notes.betweenTicks,
    portfolioOf(check, 'half tick'),
  ];
  const outcome = withViolationsOf(halved?.outcome, found);
  if (what === undefined || (outcome === found && halved?.decided !== undefined)) return found;
  const kind = outcome === found ? 'unchecked half tick' : 'half tick';
  const doubt: Doubt = { kind, what, tickMs: check.model.time.tick! };
  const doubted = { ...outcome, doubts: [...(found.doubts ?? []), doubt] };
  return halved === undefined ? doubted : unlessCut(doubted, halved);
}

/** An outcome with the counterexamples that only another search has found. The same object if there are none. */
function withViolationsOf(
  other: Pick<SearchOutcome, 'properties'> | undefined,
  outcome: SearchOutcome,
): SearchOutcome {
  const properties = outcome.properties.map((own, at) => {
    const found = other?.properties[at];
    const isNew =
      found?.verdict === 'violated' && found.trace !== undefined && own.verdict !== 'violated';
    return isNew ? found : own;
  });
  return properties.every((one, at) => one === outcome.properties[at])
    ? outcome
    : { ...outcome, properties };
}

/** Whether a search up to a horizon has a trace that aging has missed, through a wrong assumption or its bound on copies. */
export function refutes(bounded: readonly PropertyResult[], aged: SearchOutcome): boolean {
  return bounded.some((own, at) => {
    const other = aged.properties[at]!;
    const isReal =
      hasTrait(own, 'isAssertion') || showsWitness(own.kind) || other.copiesMax !== undefined;
    const isReached = own.trace !== undefined && isReal;
    return isReached && other.trace === undefined && other.verdict !== 'unknown';
  });
}

/** The outcome up to the default horizon, on whose counts programs rely, wherever a better search agrees with it. */
function corrected(bounded: SearchOutcome, better: SearchOutcome): SearchOutcome {
  const sideOf = (verdict: string) => verdict.replace(' in bounds', '');
  if (isCutShort(bounded.ending) || better.isTooShort === true) return better;
  if (sideOf(verdictOnProperties(bounded)) !== sideOf(verdictOnProperties(better))) return better;
  const properties = bounded.properties.map((own, at): PropertyResult => {
    const other = better.properties[at]!;
    if (other.verdict === 'unknown' || (own.verdict === 'unknown' && bounded.ending === 'stopped'))
      return own;
    // At a horizon, a cycle or a deadlock has waited for it.
    const hasWaited =
      own.trace !== undefined &&
      !showsWitness(own.kind) &&
      (own.trace.cycle !== undefined || hasTrait(own, 'readsDeadlocks'));
    if (
      sideOf(own.verdict) !== sideOf(other.verdict) ||
      (hasWaited && other.trace?.model.time.horizon === undefined)
    )
      return other;
    const { cutOff: _, ...proved } = own;
    return other.verdict === 'holds' ? proved : own;
  });
  const doubts = [...(bounded.doubts ?? []), ...(better === bounded ? [] : (better.doubts ?? []))];
  return { ...bounded, properties, doubts: [...new Set(doubts)], aging: better.aging! };
}
