/**
 * The policy of the zone search, which stores ranges of times and counters. Only zones can prove a model at every
 * millisecond and for all ids, so they lead as soon as a model has clocks, counters or long waits. See ADR 36.
 */
import { scriptsOfFunctions } from '../../../engine/functions/function-internals.ts';
import { hasLeftConstraint } from '../../../engine/system/time/horizon.ts';
import { ZoneSearch } from '../../../searches/zones/adapter.ts';
import { isZoneProperty } from '../../../searches/zones/scope.ts';
import { missesMoments } from '../../outcome-entries.ts';
import { hasManyTicks, resultsFrom } from '../../ledger.ts';
import type { CheckLedger } from '../check-ledger.ts';
import { allowsZones, furtherVariant } from '../create-variants.ts';
import { mayChooseBound } from '../infinite-models.ts';
import { favorsPlain, needsHelp } from '../needs-help.ts';
import { mayProve, shares, type ScheduledSearch, type SearchPolicy } from '../search-policy.ts';
import { workLimits } from '../work-limits.ts';

/** Zones lead for some seconds. If they haven't finished by then, they go on in the background. */
export const zonesPolicy: SearchPolicy = {
  name: 'zones',
  proves: 'all states',
  decides: isZoneProperty,
  needsNoTick: true,
  dueOn: (ledger, earlier) => {
    const last = earlier.at(-1);
    if (last !== undefined && !mayStartAgain(last)) return [];
    if (!allowsZones(ledger) || isNeedless(ledger) || !isDue(ledger)) return [];
    return [furtherVariant(ledger, 'zones', ledger.model, last?.variant)];
  },
  start: ({ model, ledger }) => {
    if (scriptsOfFunctions() === undefined) return 'it needs the inspector of Node';
    return new ZoneSearch(model, {
      statesMax: ledger.options.statesMax,
      bytesMax: ledger.options.bytesMax,
      isHeldBack: hasUsersBound(ledger),
      learns: ledger.readsClock,
      isAlone: () => ledger.oddDelay !== undefined,
      isClimbed: ledger.settings.hasChosenBudgets === true,
      resultsFrom: (entries) => resultsFrom(entries, model),
    });
  },
  share: (search) => (search.work < leadWorkOf(search) ? shares.lead : shares.background),
  ends: ({ variant: { ledger } }) => {
    if (isNeedless(ledger)) return true;
    // A search in ticks has visited all states, and nothing can happen between two ticks.
    return ledger.hasAllStates && !canAddMoments(ledger);
  },
  evict: (_, sliced) => ({ outcome: sliced.giveUp!(), state: 'abandoned' }),
};

/** Whether zones couldn't prove anything because of a user's bound, which has since turned out to cut off no run. */
function mayStartAgain(last: ScheduledSearch): boolean {
  const wasHeldBack = last.fact('no proof by zones')?.isBoundTheCause === true;
  return wasHeldBack && !mayProve(last) && !hasUsersBound(last.variant.ledger);
}

function isDue(ledger: CheckLedger): boolean {
  // A delay doesn't fit the tick, so no search in ticks can run.
  if (ledger.oddDelay !== undefined) return true;
  // Zones have proved a similar model.
  if (ledger.settings.prefersZones === true) return true;
  if (!ledger.readsClock) return !hasUsersBound(ledger) && isDueWithoutClocks(ledger);
  const aging = ledger.last('aging')?.searches ?? [];
  const hasAgingEnded = aging.length > 0 && !aging.some(mayProve);
  // The code reads the clock, and aging has had its first turn.
  return ledger.work('aging') >= workLimits.clocks.agingBeforeZones || hasAgingEnded;
}

function isDueWithoutClocks(ledger: CheckLedger): boolean {
  const { primary, reached } = ledger;
  const hasCounter = ledger.fact('likely growth')?.growth.isOfMessages === false;
  if (hasResultInTicks(ledger)) {
    // Whole ticks may have missed a run.
    if (canAddMoments(ledger)) return true;
    const wasHeldBack = ledger.model.protocol.constraint !== undefined && !ledger.hasAllStates;
    // The user's constraint has cut off no run, so zones may now turn the pass into a proof.
    return wasHeldBack && (hasCounter || reached.hasLongWait);
  }
  if (!primary.hasOpen(isZoneProperty)) return false;
  // A low limit on states can end the plain search in its first turn, before zones could join it.
  if (!primary.searches.some(mayProve))
    return primary.first?.limit === 'statesMax' && primary.allowsHelpers && reached.waitsLong;
  // Something keeps growing. Zones can prove that for a counter, but not for messages.
  if (mayChooseBound(primary)) return hasCounter;
  // A counter will probably turn out to keep growing.
  if (hasCounter && primary.allowsHelpers && ledger.options.mutant === undefined) return true;
  // A wait of hundreds of ticks multiplies the states.
  if (primary.allowsHelpers && reached.waitsLong) return true;
  // A shorter wait may be why the plain search is slow.
  return reached.hasLongWait && needsHelp(primary) && !favorsPlain(primary);
}

function hasResultInTicks(ledger: CheckLedger): boolean {
  const { primary } = ledger;
  return primary.isOver || (ledger.passesInBudgets && !primary.searches.some(mayProve));
}

/** Whether the verdicts are final, and zones can't even shorten a counterexample by turning many ticks into one wait. */
function isNeedless(ledger: CheckLedger): boolean {
  const { violations } = ledger;
  const mayShorten = violations.every(
    ({ property, trace, by }) =>
      by !== 'zones' && isZoneProperty(ledger.model.properties[property]!) && hasManyTicks(trace!),
  );
  return ledger.isFinal && !(violations.length > 0 && mayShorten && ledger.error === undefined);
}

/** The work for which zones get nearly all turns. */
function leadWorkOf(search: ScheduledSearch): number {
  const { ledger } = search.variant;
  const { primary } = ledger;
  const { withoutProof, promising, longWaits, usual } = workLimits.zones;
  const canProve = !search.knows('no proof by zones');
  // Zones can only look for a run between the ticks.
  if (!canProve && ledger.hasAllStates) return withoutProof;
  // Zones have their end in sight, or are the only search that can run.
  if (search.status.isPromising === true || ledger.oddDelay !== undefined) return promising;
  // A search in ticks has little hope.
  if (canProve && ledger.reached.waitsLong) return longWaits;
  const mayBeFinite =
    primary.timing === 'declared' && !primary.isOver && !ledger.knows('likely growth');
  // In a finite model without very long waits, a search in ticks is faster.
  if (mayBeFinite && ledger.settings.prefersZones !== true) return 0;
  return usual;
}

/**
 * Whether a user's bound may cut off runs. Zones would look beyond that bound, so they prove nothing until the searches
 * in ticks have ended without meeting it.
 */
function hasUsersBound(ledger: CheckLedger): boolean {
  const { model, options, settings, primary } = ledger;
  const limitsLength = (options.eventsMax ?? options.depthMax) !== undefined;
  if (settings.prefersZones === true || !(model.protocol.constraint ?? limitsLength)) return false;
  const { searches, outcomes, hasUncutRuns } = ledger.last('aging') ?? primary;
  if (searches.some(mayProve) || outcomes.some((one) => one.constrainedStates > 0)) return true;
  if (outcomes.length === 0 && hasLeftConstraint(primary.model)) return true;
  return limitsLength && !hasUncutRuns;
}

/** Whether zones could find a run that whole ticks miss, in a model that reads no clock. */
function canAddMoments({ model }: CheckLedger): boolean {
  return missesMoments(model, Object.values(model.properties).filter(isZoneProperty));
}
