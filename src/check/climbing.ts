/** When the climb runs outside a portfolio: early, to look for growth, and last, before a bound passes. */
import { Climb } from '../climb/climb.ts';
import { endsSearch, type CheckProgress } from '../engine/verdict/verdict.ts';
import { hasClocks } from '../protocol/model.ts';
import { climbForWaits, withClimbedTrace, withLivelocks } from './beyond-bound.ts';
import { portfolioOf } from './portfolio/all-time.ts';
import { mayShare } from './portfolio/chosen-bound.ts';
import type { Portfolio } from './portfolio/portfolio.ts';
import type { Scheduler } from './portfolio/scheduler.ts';
import { longWork, shares } from './portfolio/shares.ts';
import type { SearchOutcome } from './search.ts';
import { ClimbSearch } from './searches/climb.ts';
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

/** No bound on runs and no default horizon passes before the climb has ended, and has followed the waits that the bound cuts off. */
export function* finishClimb(check: Scheduler, found: SearchOutcome): Waiting<SearchOutcome> {
  const { eventsMax, depthMax, mutant, search } = check.options;
  const aging = portfolioOf(check, 'aging');
  const portfolio = aging ?? check.portfolios[0]!;
  const isChosen =
    (eventsMax ?? depthMax ?? mutant) === undefined &&
    (aging ? !aging.decided : found.bound?.isChosen);
  if (found.ending !== 'complete' || (found.isTooShort && search === 'breadth-first'))
    return portfolio.climb && isChosen ? withLivelocks(found, portfolio.climb) : found;
  const climb = isChosen ? climbOf(portfolio) : climbForWaits(found, aging !== undefined);
  if (climb === undefined) return found;
  for (const { outcome } of check.portfolios) climb.addSuspects(outcome?.properties ?? []);
  const outcome = withLivelocks(yield* climbToEnd(portfolio, climb, found), climb);
  return isChosen ? { ...outcome, climbed: climb.reach } : outcome;
}

function* climbToEnd(
  portfolio: Portfolio,
  climb: Climb,
  found: SearchOutcome,
): Waiting<SearchOutcome> {
  const { check } = portfolio;
  const open = found.properties.flatMap(({ name, trace, verdict }) =>
    trace || verdict === 'holds' ? [] : name,
  );
  const search = new ClimbSearch(climb, check.reached, () => open);
  let outcome = found;
  while (!(climb.isDone || climb.isFlat) || search.standing().hasFinding) {
    if (check.stop !== undefined) return { ...outcome, ending: check.stop, isTooShort: true };
    search.advance();
    for (const early of search.newTraces()) {
      outcome = withClimbedTrace(outcome, early, climb);
      if (!check.options.keepGoing && endsSearch(check.model, early.name))
        return { ...outcome, isTooShort: true };
    }
    yield* check.pause(portfolio, () => ({ ...search.progress(), search: 'climb' }));
  }
  return outcome;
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
