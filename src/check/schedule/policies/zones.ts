/**
 * The policy of the zone search, which stores ranges of times and counters. Only zones can prove a
 * model at every millisecond and for all ids, so they get nearly all the work as soon as a model
 * has clocks, counters or delays of many ticks. See ADR 36.
 */
import { scriptsOfFunctions } from '../../../engine/functions/function-internals.ts';
import { hasLeftConstraint, timeAfter } from '../../../engine/system/time/horizon.ts';
import type { Model } from '../../../protocol/model.ts';
import type { Ledger } from '../../../searches/ledger-entry.ts';
import { askingOnly } from '../../../searches/sliced-search.ts';
import { ZoneSearch } from '../../../searches/zones/adapter.ts';
import { isZoneProperty } from '../../../searches/zones/scope.ts';
import { missesMoments } from '../../outcome-entries.ts';
import { hasManyTicks, ofKind, resultsFrom, undismissedViolationsIn } from '../../ledger.ts';
import type { CheckLedger } from '../check-ledger.ts';
import { furtherVariant } from '../create-variants.ts';
import { favorsPlain, needsHelp } from '../needs-help.ts';
import { mayProve, shares, type ScheduledSearch, type SearchPolicy } from '../search-policy.ts';
import { workLimits } from '../work-limits.ts';

/**
 * The zone search gets nearly all the work for some seconds. If it hasn't finished by then, it goes
 * on in the background.
 */
export const zonesPolicy: SearchPolicy = {
  name: 'zones',
  proves: 'all states',
  decides: isZoneProperty,
  needsNoTick: true,
  dueOn: (ledger, earlier) => {
    const last = earlier.at(-1);
    if (last !== undefined && !mayStartAgain(last)) return [];
    if (!ledger.hasZones || ledger.model.protocol.machine) return [];
    if (isNeedless(ledger) || !isDue(ledger)) return [];
    return [furtherVariant(ledger, 'zones', modelForZones(ledger), last?.variant)];
  },
  start: ({ model, ledger }) => {
    if (scriptsOfFunctions() === undefined) return 'it needs the inspector of Node';
    const { time } = ledger.model;
    return new ZoneSearch(model, {
      statesMax: ledger.options.statesMax,
      bytesMax: ledger.options.bytesMax,
      isHeldBack: hasUsersBound(ledger),
      learns: ledger.readsClock,
      lastTime: time.horizon && timeAfter(time.horizon, time),
      isAlone: () => ledger.oddDelay !== undefined,
      resultsFrom: (entries) => resultsFrom([ledger.declaration, ...entries], model),
    });
  },
  share: (search) => (search.work < leadWorkOf(search) ? shares.lead : shares.background),
  ends: (search) => {
    const { ledger } = search.variant;
    if (isNeedless(ledger)) return true;
    // If the user has set a time limit (a horizon), the check should be short, so the zone search
    // doesn't go on in the background just to look for a livelock.
    if (ledger.model.time.horizon !== undefined && search.work >= leadWorkOf(search))
      return undismissedViolationsIn(ledger.entries).length === 0;
    // Zones end if a search in ticks has visited all states, and no run between two ticks could
    // change a verdict.
    return ledger.hasAllStates && !canAddMoments(ledger);
  },
  evict: (_, sliced) => ({ outcome: sliced.giveUp!(), state: 'abandoned' }),
};

/**
 * The model for the zone search. If the user has set a time limit (a horizon), the result has no
 * such limit, and keeps only the properties whose verdict may depend on later times.
 */
function modelForZones({ model, entries }: CheckLedger): Model {
  const { horizon, ...time } = model.time;
  if (horizon === undefined) return model;
  return { ...askingOnly(model, doubtfulAtHorizon(entries)), time };
}

/**
 * The properties that are violated at the user's time limit (the horizon), or whose goal can no
 * longer be reached before that limit. A livelock that stores the time never repeats a state, so
 * only the zone search can tell it from a long wait that the horizon has cut off.
 */
function doubtfulAtHorizon(entries: Ledger): readonly string[] {
  const outOfReach = ofKind(entries, 'no run').filter(({ notes }) => notes?.cutOff?.trace);
  return [...undismissedViolationsIn(entries), ...outOfReach].map(({ property }) => property);
}

/**
 * Whether the zone search should start again. It gives no proof while a bound of the user, such as
 * a constraint, may cut off runs. So it starts again once the searches in ticks have shown that the
 * bound cuts off no run.
 */
function mayStartAgain(last: ScheduledSearch): boolean {
  const wasHeldBack = last.fact('no proof by zones')?.isBoundTheCause === true;
  return wasHeldBack && !mayProve(last) && !hasUsersBound(last.variant.ledger);
}

function isDue(ledger: CheckLedger): boolean {
  if (ledger.model.time.horizon !== undefined) return doubtfulAtHorizon(ledger.entries).length > 0;
  // If a delay isn't a multiple of the tick, no search in ticks can run, so zones start at once.
  // This rule changes the schedule in `model-tests/searches/zones/zones.long.test.ts`.
  if (ledger.oddDelay !== undefined) return true;
  // If zones have proved a similar model, such as a mutant's original, they start at once.
  // This rule changes the schedule of `check model-tests/designs/thresholds/backup-retention.js`.
  if (ledger.settings.prefersZones === true) return true;
  if (!ledger.readsClock) return !hasUsersBound(ledger) && isDueWithoutClocks(ledger);
  const aging = ledger.last('aging')?.searches ?? [];
  const hasAgingEnded = aging.length > 0 && !aging.some(mayProve);
  // If the code reads the clock, the zone search starts once the aging search, which covers all
  // time in whole ticks, has had its first turn or has ended.
  return ledger.work('aging') >= workLimits.clocks.agingBeforeZones || hasAgingEnded;
}

function isDueWithoutClocks(ledger: CheckLedger): boolean {
  const { primary, reached } = ledger;
  const hasCounter = ledger.fact('likely growth')?.growth.isOfMessages === false;
  if (hasResultInTicks(ledger)) {
    // If the search in whole ticks has a result but may have missed a run between two ticks, zones
    // start to look for one. This rule changes the schedule of
    // `check etcd-kv --size drifting --json`.
    if (canAddMoments(ledger)) return true;
    const wasHeldBack = ledger.model.protocol.constraint !== undefined && !ledger.hasAllStates;
    // With a user's constraint, zones wait for the result in ticks. If the constraint has cut off
    // no run, they now start for a model with a counter or a long delay, because they may turn
    // `holds in bounds` into a proof.
    return wasHeldBack && (hasCounter || reached.hasLongWait);
  }
  if (!primary.hasOpen(isZoneProperty)) return false;
  // If a low `statesMax` has ended the plain search before zones could join it, they still start
  // for a very long delay.
  if (!primary.searches.some(mayProve))
    return primary.first?.limit === 'statesMax' && primary.allowsHelpers && reached.waitsLong;
  // If a counter will probably turn out to keep growing, zones start without waiting for the climb
  // to confirm that. This rule changes the schedule of
  // `check model-tests/designs/growing/election.ts`.
  if (hasCounter && primary.allowsHelpers && ledger.options.mutant === undefined) return true;
  // If a delay of a hundred ticks or more multiplies the states, zones start at once.
  // This rule changes the schedule of `check specs/examples/durations/rpcx-dead-lease.js`.
  if (primary.allowsHelpers && reached.waitsLong) return true;
  // With a delay of 20 to 99 ticks, zones only start once the plain search is slow, which that
  // delay may have caused.
  return reached.hasLongWait && needsHelp(primary) && !favorsPlain(primary);
}

function hasResultInTicks(ledger: CheckLedger): boolean {
  const { primary } = ledger;
  return primary.isOver || (ledger.isCoveredInBudgets && !primary.searches.some(mayProve));
}

/**
 * Whether the zone search has nothing left to do: the verdicts are final, and it can't even shorten
 * a counterexample by turning many ticks into one step.
 */
function isNeedless(ledger: CheckLedger): boolean {
  const { violations } = ledger;
  const mayShorten = violations.every(
    ({ property, trace, by }) =>
      by !== 'zones' && isZoneProperty(ledger.model.properties[property]!) && hasManyTicks(trace!),
  );
  return ledger.isFinal && !(violations.length > 0 && mayShorten && ledger.error === undefined);
}

/**
 * The zone search gets nearly all turns until it has done the amount of work that this function
 * returns.
 */
function leadWorkOf(search: ScheduledSearch): number {
  const { ledger } = search.variant;
  const { primary } = ledger;
  const { withoutProof, promising, longWaits, usual } = workLimits.zones;
  const canProve = !search.knows('no proof by zones');
  // If zones can't give a proof and all states in ticks are visited, zones only look briefly for a
  // run between the ticks. This rule changes the schedule of
  // `check redlock --size full --json --search auto`.
  if (!canProve && ledger.hasAllStates) return withoutProof;
  // If zones are about to end, follow a hint at a violation, or are the only search that can run,
  // they get the most work. This rule changes the schedule of
  // `check model-tests/designs/thresholds/credit-window.js`.
  if (search.status.isPromising === true || ledger.oddDelay !== undefined) return promising;
  // If a very long delay leaves a search in ticks little hope, zones get more work than usual.
  // This rule changes the schedule of `check specs/examples/durations/rpcx-dead-lease.js`.
  if (canProve && ledger.reached.waitsLong) return longWaits;
  const mayBeFinite =
    primary.timing === 'declared' && !primary.isOver && !ledger.knows('likely growth');
  // If the model seems finite and has no very long delay, a search in ticks is faster, so zones
  // stay in the background. This rule changes the schedule of
  // `check specs/examples/durations/rpcx-dead-lease.js --fixed`.
  if (mayBeFinite && ledger.settings.prefersZones !== true) return 0;
  return usual;
}

/**
 * Whether a user's bound may cut off runs. Zones would look beyond that bound, so they prove
 * nothing until the searches in ticks have ended without meeting it. With the setting
 * `prefersZones`, no bound counts.
 */
function hasUsersBound(ledger: CheckLedger): boolean {
  const { model, options, settings, primary } = ledger;
  const limitsLength = (options.eventsMax ?? options.depthMax) !== undefined;
  if (settings.prefersZones === true || !(model.protocol.constraint ?? limitsLength)) return false;
  const { searches, outcomes, hasUncutRuns } = ledger.last('aging') ?? primary;
  // The user's bound may cut off runs as long as a search in ticks hasn't ended. It certainly does
  // if some state has violated the constraint. This rule changes the schedule in
  // `model-tests/honest-verdicts/scope.long.test.ts`.
  if (searches.some(mayProve) || outcomes.some((one) => one.constrainedStates > 0)) return true;
  if (outcomes.length === 0 && hasLeftConstraint(primary.model)) return true;
  return limitsLength && !hasUncutRuns;
}

/** Whether zones could find a run that whole ticks miss, in a model that reads no clock. */
function canAddMoments({ model }: CheckLedger): boolean {
  return missesMoments(model, Object.values(model.properties).filter(isZoneProperty));
}
