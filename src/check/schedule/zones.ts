/** Schedules the zone search. Its row is apart from the other attempts, because zones need Node. See ADR 36. */
import { scriptsOfFunctions } from '../../engine/functions/function-internals.ts';
import { hasLeftConstraint } from '../../engine/system/time/horizon.ts';
import { isZoneProperty } from '../../searches/zones/scope.ts';
import { missesMoments } from '../entries.ts';
import { hasManyTicks, resultsFrom } from '../ledger.ts';
import { ZoneSearch } from '../../searches/zones/adapter.ts';
import { claims, mayProve, type Account, type Attempt, type CheckLedger } from './accounts.ts';
import { portableAttempts } from './attempts.ts';
import { choosesBound, isFavored, mayShare, needsHelp, passesInBudgets } from './outlook.ts';
import { allowsZones, furtherVariant } from './variants.ts';

/** Aging goes first for one turn, in which a tiny model finishes. */
const firstAgingWork = 100_000;
/** The work for which zones go first. */
const leadWork = {
  /** Zones can't prove the finite model, and only look for a run between its ticks. */
  blocked: 300_000,
  usual: 3_000_000,
  /** The model has waits of so many ticks that a search in ticks has little hope. */
  realDurations: 8_000_000,
  /** Zones have their end in sight, follow a hint at a violation, or are the only search that can run. */
  promising: 20_000_000,
};

const zoneAttempt: Attempt = {
  name: 'zones',
  proves: 'all states',
  decides: isZoneProperty,
  dueOn: (ledger, own) => {
    // Zones run again if they were held back by a user's bound that has turned out to cut off no run.
    const last = own.at(-1);
    const isAgain = last?.standing.isHeldBack && !mayProve(last) && !hasOwnBound(ledger);
    if ((last && !isAgain) || !allowsZones(ledger) || !areDue(ledger)) return [];
    return [furtherVariant(ledger, 'zones', ledger.model, last?.variant)];
  },
  claim: (own) => {
    const { ledger } = own.variant;
    if (isPointless(ledger) || (ledger.hasAllStates && !canAddMoments(ledger))) return undefined;
    return own.work < leadWorkOf(ledger, own) ? claims.lead : claims.beside;
  },
  start: ({ model, ledger }) => {
    if (scriptsOfFunctions() === undefined) return 'it needs the inspector of Node';
    const { statesMax, bytesMax } = ledger.options;
    const isHeldBack = hasOwnBound(ledger);
    const learns = ledger.readsClock;
    const isAlone = () => ledger.oddDelay !== undefined;
    return new ZoneSearch(model, {
      statesMax,
      bytesMax,
      isHeldBack,
      learns,
      isAlone,
      isClimbed: ledger.settings.hasChosenBudgets === true,
      resultsFrom: (entries) => resultsFrom(entries, model),
    });
  },
};

/** The whole table of attempts, for callers that run on Node. */
export const allAttempts: readonly Attempt[] = [zoneAttempt, ...portableAttempts];

function areDue(ledger: CheckLedger): boolean {
  if (isPointless(ledger)) return false;
  if (ledger.oddDelay !== undefined || ledger.settings.prefersZones === true) return true;
  if (!ledger.readsClock) return !hasOwnBound(ledger) && areDueWithoutClocks(ledger);
  const aged = ledger.last('aging')?.accounts ?? [];
  return ledger.work('aging') >= firstAgingWork || (aged.length > 0 && !aged.some(mayProve));
}

function areDueWithoutClocks(ledger: CheckLedger): boolean {
  const { ticks } = ledger;
  const grows = ledger.fact('risen')?.isOfMessages === false;
  if (hasResultInTicks(ledger)) {
    const wasHeldBack = ledger.model.protocol.constraint !== undefined && !ledger.hasAllStates;
    return canAddMoments(ledger) || (wasHeldBack && (grows || ledger.reached.hasLongWait));
  }
  if (!ticks.needs(isZoneProperty)) return false;
  // A low limit on states can end the plain search in its first turn, before zones could join it.
  if (!ticks.accounts.some(mayProve))
    return ticks.first?.limit === 'statesMax' && mayShare(ticks) && ledger.reached.waitsLong;
  if (choosesBound(ticks)) return grows;
  if (grows && mayShare(ticks) && ledger.options.mutant === undefined) return true;
  if (mayShare(ticks) && ledger.reached.waitsLong) return true;
  return ledger.reached.hasLongWait && needsHelp(ticks) && !isFavored(ticks);
}

function hasResultInTicks(ledger: CheckLedger): boolean {
  const { ticks } = ledger;
  return ticks.isOver || (passesInBudgets(ledger) && !ticks.accounts.some(mayProve));
}

/** Whether the verdicts are final, and zones can't even shorten a counterexample by waiting in stretches. */
function isPointless(ledger: CheckLedger): boolean {
  const runs = ledger.violations;
  const isLong = runs.every(
    ({ property, trace, by }) =>
      by !== 'zones' && isZoneProperty(ledger.model.properties[property]!) && hasManyTicks(trace!),
  );
  return ledger.isFinal && !(runs.length > 0 && isLong && ledger.error === undefined);
}

function leadWorkOf(ledger: CheckLedger, { standing: { isBlocked, isPromising } }: Account) {
  if (isBlocked === true && ledger.hasAllStates) return leadWork.blocked;
  if (isPromising === true || ledger.oddDelay !== undefined) return leadWork.promising;
  if (isBlocked !== true && ledger.reached.waitsLong) return leadWork.realDurations;
  const { ticks } = ledger;
  // In a finite model, zones are only faster than ticks if there are long waits.
  const mayBeFinite = ticks.timing === 'declared' && !ticks.isOver && !ledger.fact('risen');
  return mayBeFinite && ledger.settings.prefersZones !== true ? 0 : leadWork.usual;
}

/**
 * Whether a user's bound may cut off runs. Zones would look beyond that bound, so they are held back until the searches
 * in ticks have ended without meeting it.
 */
function hasOwnBound(ledger: CheckLedger): boolean {
  const { model, options, settings } = ledger;
  const limitsLength = (options.eventsMax ?? options.depthMax) !== undefined;
  if (settings.prefersZones === true || !(model.protocol.constraint ?? limitsLength)) return false;
  const { ticks } = ledger;
  const { accounts, outcomes } = ledger.last('aging') ?? ticks;
  if (accounts.some(mayProve) || outcomes.some((one) => one.constrainedStates > 0)) return true;
  if (outcomes.length === 0 && hasLeftConstraint(ticks.model)) return true;
  const hasAllRuns = outcomes.some(
    ({ ending, bound, frontier }) => ending === 'complete' && !bound && frontier === 0,
  );
  return limitsLength && !hasAllRuns;
}

/** Whether zones could find a run that whole ticks miss, in a model that reads no clock. */
function canAddMoments({ model }: CheckLedger): boolean {
  return missesMoments(model, Object.values(model.properties).filter(isZoneProperty));
}
