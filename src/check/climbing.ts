/** When the climb runs outside a portfolio: early, to look for growth, and last, before a bound passes. See ADR 33. */
import { Climb } from '../climb/climb.ts';
import { endsSearch, type CheckProgress } from '../engine/verdict/verdict.ts';
import { hasClocks } from '../protocol/model.ts';
import { verdictOnProperties } from './conclude.ts';
import { entriesOfClimb, onGrid } from './entries.ts';
import { mayShare } from './portfolio/chosen-bound.ts';
import { portfolioOf, type Portfolio } from './portfolio/portfolio.ts';
import type { Scheduler } from './portfolio/scheduler.ts';
import { longWork, shares } from './portfolio/shares.ts';
import { decisionOfZones } from './portfolio/zone-timing.ts';
import type { SearchOutcome } from './search.ts';
import { ClimbSearch, climbForWaits } from './searches/climb.ts';
import { workOf } from './searches/work.ts';
import type { Waiting } from './waiting.ts';

/** The climb starts after this much work, so that a small model does without it. */
const workBeforeClimb = 600_000;

/** Gives the climb its share until it is a member. In a finite model, all of that work is lost. */
export function* lookForGrowth(portfolio: Portfolio, progress: () => CheckProgress): Waiting<void> {
  const { check, model, options, work, reached } = portfolio;
  if (work > longWork) portfolio.climb?.admitSlowGrowth();
  const isAged = model.clocks?.ages !== undefined && options.eventsMax === undefined;
  if (work < workBeforeClimb || portfolio.member('climb') || !(isAged || mayShare(portfolio)))
    return;
  const climb = climbOf(portfolio);
  const workMax = () => shares[climb.isRising ? 'favorite' : 'rest'] * work;
  while (check.stop === undefined && !climb.isDone && climb.work < workMax()) {
    climb.advance(workOf.slice);
    reached.addSteps(climb.runs.system.stateSlots);
    yield* check.pause(portfolio, progress);
  }
}

/** The last climb of a check. */
export interface FinishedClimb {
  readonly climb: Climb;
  /** Whether it has looked beyond a limit that Faultline chose. */
  readonly isChosen: boolean;
}

/**
 * Lets the climb end, and appends its entries. No bound on runs and no default horizon passes before that.
 *
 * @param found - The outcome of all other searches.
 */
export function* finishClimb(
  check: Scheduler,
  found: SearchOutcome,
): Waiting<FinishedClimb | undefined> {
  const aging = portfolioOf(check, 'aging');
  const portfolio = aging ?? check.portfolios[0]!;
  const open = found.properties.flatMap(({ name, trace, verdict }) =>
    trace || verdict === 'holds' || verdict === 'violated' ? [] : name,
  );
  // Without an open property, the climb still looks for errors in the charts, unless zones have ruled them out.
  const isCovered = open.length === 0 && portfolioOf(check, 'zones')?.outcome?.isExplored === true;
  if (isCovered || decisionOfZones(check) !== undefined) return undefined;
  const isChosen = hasChosenLimit(check, found);
  const isLost =
    check.options.search === 'breadth-first' && verdictOnProperties(found) === 'unknown';
  if (found.ending !== 'complete' || (isLost && isChosen)) {
    if (portfolio.climb && isChosen) check.entries.push(...entriesOfClimb(portfolio.climb));
    // The limit that has ended the check, or the one that is too short, is the better reason to tell.
    if (isChosen) check.entries.push({ kind: 'stopped', by: 'work' });
    return undefined;
  }
  const climb = isChosen ? climbOf(portfolio) : climbForWaits(found, aging !== undefined);
  if (climb === undefined) return undefined;
  for (const { outcome } of check.portfolios) climb.addSuspects(outcome?.properties ?? []);
  yield* climbToEnd(portfolio, climb, open);
  check.entries.push(...entriesOfClimb(climb));
  return { climb, isChosen };
}

/** Whether an outcome ends at a bound on runs or at a horizon that Faultline has chosen. */
function hasChosenLimit(check: Scheduler, { bound }: SearchOutcome): boolean {
  const [{ eventsMax, depthMax, mutant }, aging] = [check.options, portfolioOf(check, 'aging')];
  if ((eventsMax ?? depthMax ?? mutant) !== undefined) return false;
  return aging ? !aging.decided : bound?.isChosen === true;
}

function* climbToEnd(portfolio: Portfolio, climb: Climb, open: readonly string[]): Waiting<void> {
  const { check } = portfolio;
  const { entries, options, model } = check;
  const search = new ClimbSearch(climb, check.reached, () => open);
  while (!(climb.isDone || climb.isFlat) || search.standing().hasFinding) {
    if (check.stop !== undefined) return void entries.push({ kind: 'stopped', by: check.stop });
    search.advance();
    for (const { name: property, trace, isShortest } of search.newTraces()) {
      const run = { kind: 'run', property, by: 'climb', trace, isShortest } as const;
      entries.push(onGrid(run, trace.model));
      if (!options.keepGoing && endsSearch(model, property))
        return void entries.push({ kind: 'stopped', by: 'violation' });
    }
    yield* check.pause(portfolio, () => ({ ...search.progress(), search: 'climb' }));
  }
}

/** The climb of a portfolio. Bugs are left to the one that has the declared tick and no default horizon. */
function climbOf(portfolio: Portfolio): Climb {
  const { model, timing, first, options } = portfolio;
  const { states, statesBefore: levels = [] } = first.standing;
  const isWhole = ['declared', 'aging'].includes(timing.name) && options.mutant === undefined;
  return (portfolio.climb ??= new Climb(model, {
    only: isWhole ? undefined : 'growth',
    isNarrow: !hasClocks(model) && states < 100 * levels.length,
  }));
}
