/** Decides how time passes in a model that reads the clock and declares no horizon. See ADR 26. */
import { firstAges } from '../engine/system/time/ages.ts';
import type { StartedWait } from '../engine/system/time/clock-reads.ts';
import { horizonAskedBy, withDefaultHorizon } from '../engine/system/time/horizon.ts';
import type { ProcessTable } from '../engine/system/process-table.ts';
import { countsSteps } from '../engine/verdict/obsolete-reduction.ts';
import type { AgingResult, PropertyResult } from '../engine/verdict/verdict.ts';
import type { Model } from '../protocol/model.ts';
import { hasTrait, showsWitness } from '../protocol/property-scopes.ts';
import type { AsyncCheckOptions } from './check.ts';
import { verdictOnProperties } from './conclude.ts';
import { endlessWait, type Doubt } from './doubts.ts';
import { isCutShort, slicesOf, type SearchOutcome, type SlicedSearch } from './search.ts';
import { SideSearch } from './side-search.ts';
import { perform, wait, type Waiting } from './waiting.ts';
import { workOfRun } from './work.ts';

/** The work of each part, in about microseconds. */
const workFor = {
  /** The search with ages, before the one with a horizon has its turn. */
  firstAging: 1_500_000,
  /** The same in all, unless something grows. */
  aging: 30_000_000,
  /** The search with a horizon, if it only adds its counts to a result that is known. */
  counting: 30_000_000,
  /** All searches with a doubled horizon together. */
  doubling: 1_200_000,
  /** The search with half the tick, beyond eight times the work with whole ticks. */
  halfTick: 3_000_000,
};
/** The first part leaves this share of the caller's time to the others. */
const firstTimeShare = 0.2;
/** The longest horizon that a model can declare. */
const horizonMax = 10_000;

/**
 * Runs a search to its end, or until a limit or the caller stops it. If the model turns out to read the clock, its times age.
 * The search then gets a horizon, and runs only if aging fails, or if the caller relies on its counts.
 *
 * @param firstHorizon - The default horizon to begin with, if one is known to be needed.
 */
export function searchInSlices(
  model: Model,
  options: AsyncCheckOptions,
  start: (model: Model) => SlicedSearch,
  firstHorizon?: number,
): SearchOutcome | Promise<SearchOutcome> {
  function* stages(): Waiting<SearchOutcome> {
    let horizon = firstHorizon;
    const isOpen = model.time.timeouts === 'timed' && model.time.horizon === undefined;
    try {
      if (!isOpen || horizon === undefined) return yield* slicesOf(start(model), options);
    } catch (error) {
      horizon = horizonAskedBy(error);
      if (!isOpen || horizon === undefined) throw error;
    }
    return yield* searchForAllTime(model, options, (workMax, first = horizon) => {
      const isOver = ({ explicitRun }: SlicedSearch) =>
        explicitRun !== undefined && workOfRun(explicitRun) > workMax;
      return withDefaultHorizon(
        model,
        (timed) => perform(slicesOf(start(timed), options, isOver)),
        first,
      );
    });
  }
  return perform(stages());
}

/** Runs the search that the options choose up to a default horizon. It may give up after some work. */
type HorizonSearch = (
  workMax: number,
  firstHorizon?: number,
) => SearchOutcome | Promise<SearchOutcome>;

/** Combines the search with ages and those with a horizon. @internal */
export function* searchForAllTime(
  model: Model,
  options: AsyncCheckOptions,
  searchToHorizon: HorizonSearch,
): Waiting<SearchOutcome> {
  const aging = new SideSearch(model, options, firstAges(model));
  yield* aging.searchUntil(workFor.firstAging, firstTimeShare);
  const interrupted = aging.cutBy === 'interrupted' ? aging.outcome() : undefined;
  if (interrupted !== undefined) return interrupted;
  const early = aging.decided && (yield* ofAging(model, options, aging));
  if (early !== undefined && options.agesFirst === true) return early;
  const mayGiveUp = aging.decided !== undefined && !asksForFullSearch(options);
  // The search with a horizon reports an error with real times.
  const errorHorizon =
    aging.errorTicks === undefined ? undefined : Math.max(8, aging.errorTicks + 1);
  let bounded = yield* wait(searchToHorizon(mayGiveUp ? workFor.counting : Infinity, errorHorizon));
  if (aging.isOpen && bounded.ending === 'stopped') return bounded;
  const isUnlimited = options.agesFirst === true && options.search === 'breadth-first';
  yield* aging.searchUntil(isUnlimited ? Infinity : workFor.aging);
  if (aging.errorTicks !== undefined && errorHorizon === undefined)
    bounded = yield* wait(searchToHorizon(Infinity, Math.max(8, aging.errorTicks + 1)));
  if (aging.decided === undefined) return yield* withLongerHorizons(options, bounded, aging);
  if (refutes(bounded, aging.decided)) return unlessTooShort(bounded, [aging]);
  const aged = early ?? (yield* ofAging(model, options, aging));
  return options.agesFirst === true ? aged : corrected(bounded, aged);
}

/** Whether the caller has set an option that only matters if the search up to the horizon goes on. */
function asksForFullSearch({ checkpoint, workers, statesMax }: AsyncCheckOptions): boolean {
  return (checkpoint ?? workers ?? statesMax) !== undefined;
}

/** The outcome of a search with ages that has ended, after a look between its ticks. */
function* ofAging(
  model: Model,
  options: AsyncCheckOptions,
  aging: SideSearch,
): Waiting<SearchOutcome> {
  const outcome = yield* withHalfTick(model, options, aging.decided!, aging);
  const verdict = isCutShort(outcome.ending) ? 'unknown' : verdictOnProperties(outcome);
  return { ...outcome, aging: { ...reportOf(aging), verdict } };
}

function reportOf({ states, ages }: SideSearch): Omit<AgingResult, 'verdict'> {
  return { states, exactAgeMs: ages!.exactAgeMs, exactGapMs: ages!.exactGapMs };
}

/** Doubles the horizon of a search for as long as that takes little work, because aging has failed. */
function* withLongerHorizons(
  options: AsyncCheckOptions,
  first: SearchOutcome,
  aging: SideSearch,
): Waiting<SearchOutcome> {
  const partial = aging.outcome();
  let [longest, workLeft] = [first, workFor.doubling];
  let probed: SideSearch | undefined;
  const searches = [aging];
  // These searches end within seconds anyway. A limit on their states would only keep the check from passing.
  const unlimited = { ...options, statesMax: undefined };
  while (
    longest.ending === 'complete' &&
    verdictOnProperties(longest) !== 'violated' &&
    workLeft > 0
  ) {
    const { model } = longest;
    const horizon = 2 * model.time.horizon!;
    if (horizon > horizonMax) break;
    const search = new SideSearch({ ...model, time: { ...model.time, horizon } }, unlimited);
    searches.push(search);
    yield* search.searchUntil(workLeft);
    probed = search.betweenTicks === undefined ? probed : (probed ?? search);
    // The next search takes at least twice as long.
    workLeft = workLeft > 3 * search.work ? workLeft - search.work : 0;
    if (search.decided === undefined) {
      if (options.keepGoing === true) longest = withViolationsOf(search.outcome(), longest);
      break;
    }
    longest = search.decided;
  }
  const halved =
    probed === undefined ? longest : yield* withHalfTick(first.model, unlimited, longest, probed);
  const best = unlessTooShort(withViolationsOf(partial, halved), searches);
  const cut = aging.cutBy === 'interrupted' ? 'was interrupted' : 'was stopped by a limit';
  const why =
    aging.why ??
    `the search for all time ${aging.cutBy === undefined ? 'has too many states' : cut}`;
  const report = {
    ...reportOf(aging),
    verdict: 'unknown',
    why,
    horizon: longest.model.time.horizon!,
  } as const;
  const outcome = { ...best, aging: report };
  return options.agesFirst === true ? outcome : corrected(first, outcome);
}

/** Keeps a search up to a default horizon from passing if a wait outlasts it, or if a limit has ended a longer search. */
function unlessTooShort(outcome: SearchOutcome, others: readonly SideSearch[]): SearchOutcome {
  const { model, waits, knownSteps, doubts = [] } = outcome;
  const fromStart = [waits?.longest, ...others.map(({ longestWait }) => longestWait)].flatMap(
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
function unlessCut(outcome: SearchOutcome, { cutBy }: SideSearch): SearchOutcome {
  if (cutBy === undefined) return outcome;
  const isCause =
    verdictOnProperties(outcome) !== 'violated' &&
    (outcome.ending === 'complete' || cutBy === 'interrupted');
  return { ...outcome, isTooShort: true, ending: isCause ? cutBy : outcome.ending };
}

/** Searches with half the tick if a step or property can tell the moments between two ticks from the ticks themselves. */
function* withHalfTick(
  model: Model,
  options: AsyncCheckOptions,
  found: SearchOutcome,
  whole: SideSearch,
): Waiting<SearchOutcome> {
  const what = whole.betweenTicks;
  if (
    what === undefined ||
    found.ending !== 'complete' ||
    verdictOnProperties(found) === 'violated'
  )
    return found;
  const halved = readsTicks(found) ? undefined : halfTickModel(model);
  const search = halved && new SideSearch(halved, options, whole.ages && firstAges(halved));
  if (search !== undefined)
    yield* search.searchUntil(Math.min(workFor.aging, workFor.halfTick + 8 * whole.work));
  const outcome = withViolationsOf(search?.outcome(), found);
  if (outcome === found && search?.decided !== undefined) return found;
  const doubt: Doubt = {
    kind: outcome === found ? 'unchecked half tick' : 'half tick',
    what,
    tickMs: model.time.tick!,
  };
  const doubted = { ...outcome, doubts: [...(found.doubts ?? []), doubt] };
  return search === undefined ? doubted : unlessCut(doubted, search);
}

/** Whether a property counts ticks or steps, so that it would mean something else with shorter ticks. */
function readsTicks({ model, knownSteps }: SearchOutcome): boolean {
  const asked = knownSteps.flatMap(({ tables }) =>
    tables.queries.flatMap((query) => [...query.asked.keys()]),
  );
  const isCounted = (key: string) =>
    /^\d+ ticks /.test(key) || (key.endsWith(' faults') && model.faults.drift !== undefined);
  return asked.some(isCounted) || Object.values(model.properties).some(countsSteps);
}

/** The same durations and faults in ticks of half the length. Undefined if they can't be expressed in these. */
function halfTickModel(model: Model): Model | undefined {
  const { time, faults } = model;
  const { tick = 1, delayMax, horizon } = time;
  const { drift, total } = faults;
  if (tick % 2 !== 0 || (total !== undefined && drift !== undefined)) return undefined;
  return {
    ...model,
    time: {
      ...time,
      tick: tick / 2,
      ...(delayMax !== undefined && { delayMax: 2 * delayMax }),
      ...(horizon !== undefined && { horizon: 2 * horizon }),
    },
    faults: {
      ...faults,
      ...(drift && {
        drift: {
          ...drift,
          ticks: 2 * drift.ticks,
          ...(typeof drift.max === 'number' && { max: 2 * drift.max }),
        },
      }),
    },
  };
}

/** An outcome with the counterexamples that only another search has found. The same object if there are none. */
function withViolationsOf(other: SearchOutcome | undefined, outcome: SearchOutcome): SearchOutcome {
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

/** Whether a search up to a horizon has reached a state that aging has missed, so that one of its assumptions must be wrong. */
function refutes(bounded: SearchOutcome, aged: SearchOutcome): boolean {
  return bounded.properties.some((own, at) => {
    const other = aged.properties[at]!;
    const isReached =
      own.trace !== undefined && (hasTrait(own, 'isAssertion') || showsWitness(own.kind));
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
