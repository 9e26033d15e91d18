/** When a model that keeps growing ends at a bound that Faultline chooses, and when that bound may pass: see ADR 31. */
import { eventsMin, growthOf, setsWithEqualItems, type Growth } from '../../coverage/growth.ts';
import { suspectedLivelock } from '../../engine/verdict/liveness.ts';
import type { RunBound } from '../../engine/verdict/run-bound.ts';
import { modesIn, takesTurns } from '../search-modes.ts';
import { isCutShort, type SearchOutcome } from '../search.ts';
import type { CompletedBound } from '../searches/attempt.ts';
import { isUnviolated, trackOf } from './all-time.ts';
import type { Entrant, TimeTrack } from './track.ts';

/**
 * The work for raising the bound: if it passes, if a search up to a horizon has a result already, and if it doesn't pass. In that
 * case, it goes on for longer while the next bound may pass and seems to fit into `promising`.
 */
const raisingWork = {
  usual: 3_000_000,
  besideHorizon: 500_000,
  inDoubt: 5_000_000,
  promising: 20_000_000,
};
/** The work of all attempts if no bound passes, and if an exact search can still handle the messages that pile up. */
const trackWork = { inDoubt: 22_000_000, forProof: 30_000_000 };
/** The next bound isn't promising if it seems to have more states than this. They take about 500 MiB. */
const promisingStatesMax = 8_000_000;
/** A bound that passes isn't raised beyond this. The long run gets much further with the same work. */
const ample = { max: 100, states: 300_000 };
/** The lowest bound on all steps that passes. A timeout or a stimulus usually causes a few more steps. */
const stepsMin = 4 * eventsMin;
/** A caller takes the bound that is complete after this share of its work, or after this work for each millisecond of its timeout. */
const hurried = { share: 0.9, workPerMs: 220 };

/** Whether other attempts may join the first one. */
export function mayShare({ options, model, check, timing }: TimeTrack): boolean {
  if (timing.isFurther ? model.clocks?.ages === undefined : check.settings.named) return false;
  return (
    options.search !== 'breadth-first' && takesTurns(['auto', ...modesIn(options)], model.protocol)
  );
}

/** Whether a track has shown growth, and answers that with a bound. A mutant gets the bound of its original instead. */
export function choosesBound(track: TimeTrack): boolean {
  const { growth, options, timing, check } = track;
  if (growth === undefined || options.mutant !== undefined || !mayShare(track)) return false;
  if (timing.name !== 'horizon') return timing.name !== 'half tick';
  const { isOpen, outcome } = trackOf(check, 'aging')!;
  return !isOpen && outcome?.bound === undefined;
}

/** Whether only messages grow, and an attempt is at work that needn't store all their copies. */
export function awaitsProof(track: TimeTrack): boolean {
  const reduced = track.entrant('reduced');
  const isFinite = reduced !== undefined && reduced.standing.hasRepeats !== true;
  const isCovered = (track.entrant('covering') ?? track.entrant('bounded')) !== undefined;
  return track.growth?.isOfMessages === true && (isFinite || isCovered);
}

/** Whether a bound is the best result that a track can expect. */
export function needsBound(track: TimeTrack): boolean {
  return choosesBound(track) && !awaitsProof(track);
}

/** Whether the search of the cheapest runs should go on to a higher bound. */
export function wantsHigherBound(entrant: Entrant): boolean {
  const { track, standing, work, workAtBound = 0 } = entrant;
  const { completed } = standing;
  const { check, options } = track;
  const hasHorizon = isUnviolated(trackOf(check, 'horizon')?.decided) && !outlastsHorizon(track);
  if (completed === undefined) return work < raisingWork.inDoubt;
  const { bound, factor } = completed;
  if (isInDoubt(track) && !hasHorizon) {
    const isNear = Math.max(bound.max + 1, 1.2 * bound.max) >= leastBound(track, bound);
    const states = Math.max(standing.states, bound.states * factor);
    const fits = workAtBound * factor < raisingWork.promising && states < promisingStatesMax;
    return work < raisingWork.inDoubt || (isNear && fits);
  }
  const workMax = raisingWork[hasHorizon ? 'besideHorizon' : 'usual'];
  // Such a caller has chosen the limit itself.
  const statesMax = (check.settings.workMax && options.statesMax) ?? Infinity;
  const fits = workAtBound * factor < workMax && bound.states * factor < statesMax;
  return fits && work < 1.3 * workMax && bound.max < ample.max && bound.states < ample.states;
}

/** Whether the default horizon can't pass, because some wait is longer. */
export function outlastsHorizon({ check, reached }: TimeTrack): boolean {
  const horizon = trackOf(check, 'horizon')?.model.time.horizon ?? Infinity;
  return (reached.longestWait?.ticks ?? 0) >= horizon;
}

/** Whether the bound so far doesn't pass, although a higher one might. */
export function isInDoubt(track: TimeTrack): boolean {
  const completed = cheapestOf(track)?.standing.completed;
  if (completed === undefined || whyTooShort(track, completed) !== undefined) return true;
  const { open } = track.evidence;
  return completed.outcome.properties.some(
    ({ name, verdict, why }) =>
      verdict === 'unknown' && why !== suspectedLivelock && open.includes(name),
  );
}

/** Whether a track that keeps growing has done enough. */
export function endsAtBound(track: TimeTrack): boolean {
  const { longRun, running, work, limitedWork, check } = track;
  const cheapest = cheapestOf(track);
  if (cheapest === undefined || !choosesBound(track)) return false;
  if (longRun!.findings.length > 0 || running.some(({ standing }) => standing.hasFinding))
    return false;
  for (const { attempt } of running) if (attempt!.run) track.reached.addStates(attempt!.run);
  const isHurried =
    work >= hurried.workPerMs * (check.options.timeoutMs ?? Infinity) ||
    limitedWork >= hurried.share * (check.settings.workMax ?? Infinity);
  if (isHurried && (longRun!.isFar || longRun!.isSure) && !awaitsProof(track) && !isInDoubt(track))
    return true;
  if (!longRun!.isSure) return false;
  if (awaitsProof(track)) return work >= trackWork.forProof;
  return cheapest.attempt === undefined || work >= trackWork.inDoubt || !wantsHigherBound(cheapest);
}

/** The entrant that raises the bound, also after it has left. */
export function cheapestOf({ entrants }: TimeTrack): Entrant | undefined {
  return entrants.find(({ row }) => row.name === 'cheapest');
}

/** The outcome of a track at its chosen bound. Nothing passes if that is too short for what all tracks have reached by now. */
export function unlessShortBound(track: TimeTrack, outcome: SearchOutcome): SearchOutcome {
  const completed = cheapestOf(track)?.standing.completed;
  if (completed === undefined || !outcome.bound?.isChosen || outcome.ending !== 'complete')
    return outcome;
  const why = whyTooShort(track, completed);
  if (why === undefined) return outcome;
  const doubt = { kind: 'short bound', bound: completed.bound, why } as const;
  return { ...outcome, isTooShort: true, doubts: [...(outcome.doubts ?? []), doubt] };
}

/** Adds what keeps growing to the outcome of a track, and the bound that was completed. */
export function withChosenBound(track: TimeTrack, outcome: SearchOutcome): SearchOutcome {
  const { bound, outcome: within } = cheapestOf(track)?.standing.completed ?? {};
  const main = growthOf(track.growth!, bound);
  const known = isCutShort(outcome.ending)
    ? outcome.growth
    : setsWithEqualItems(within!.knownSteps[0]!.tables);
  const isMain = ({ what }: Growth) => what === main.what;
  return {
    ...outcome,
    growth: [known.find(isMain) ?? main, ...known.filter((one) => !isMain(one))],
    ...(bound && { bound: { ...bound, isChosen: true } }),
  };
}

function leastBound({ reached }: TimeTrack, { counts }: RunBound): number {
  return Math.max(counts === 'steps' ? stepsMin : eventsMin, (reached.longestWait?.ticks ?? 0) + 1);
}

/** Why a bound may not pass, as a clause. `CalmRuns` tests the third condition, for each property. */
function whyTooShort(track: TimeTrack, { bound, reached }: CompletedBound): string | undefined {
  const least = leastBound(track, bound);
  const { names, longestWait } = track.reached;
  if (longestWait !== undefined && longestWait.ticks >= bound.max)
    return `${longestWait.what} waits for ${Math.ceil(longestWait.ticks)} ticks`;
  if (bound.max < least) return `many bugs need ${least}`;
  const missing = [...names].find((name) => !reached.has(name));
  return missing && `only a longer run reaches ${missing}`;
}
