/** Turns what a search has found in its own model into entries of the ledger. */
import { timeAfter } from '../engine/system/time/horizon.ts';
import { countsSteps } from '../engine/verdict/obsolete-reduction.ts';
import { timeReadersAfter, type EndlessProperty } from '../engine/verdict/timeless-end.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import type { PropertyResult, Scope } from '../engine/verdict/verdict.ts';
import { limitingBudgets } from '../protocol/budgets.ts';
import { canFail } from '../protocol/faults.ts';
import { hasClocks, type Model } from '../protocol/model.ts';
import { hasTrait, showsWitness } from '../protocol/property-scopes.ts';
import { isLiveness, type Property } from '../protocol/property.ts';
import { confirmationsOf, isFullScope } from './ledger.ts';
import type { SearchName } from '../searches/outcome.ts';
import type { Ledger, LedgerEntry, ResultNotes } from '../searches/ledger-entry.ts';
import type { CheckOutcome } from './result.ts';

/**
 * The ledger of an outcome. An outcome without its own ledger comes from a search that ran alone.
 * No other search can dismiss its violations, so these are confirmed here.
 */
export function ledgerOf(outcome: CheckOutcome): Ledger {
  if (outcome.ledger !== undefined) return outcome.ledger;
  const { model } = outcome;
  const limited = model.time.horizon === undefined ? onGrid : atHorizon;
  const ledger = entriesOf(outcome, 'plain').map((one) => limited(one, model));
  return [declarationOf(outcome), ...ledger, ...confirmationsOf(ledger)];
}

/**
 * The ledger entry with the user's bounds, for a search that ran alone. Such a search chooses no
 * bounds itself, so every bound that has limited it is the user's.
 */
export function declarationOf(outcome: CheckOutcome): LedgerEntry {
  const { model } = outcome;
  const bounds = {
    ...scopeOfSearch(outcome),
    ...(model.time.timeouts === 'timed' && { grid: gridOf(model) }),
  };
  return { kind: 'declared', bounds };
}

/**
 * The ledger entries for the results of a search. They claim all moments in time, although the
 * search has only tried whole ticks, so pass each entry through {@link onGrid}.
 *
 * @param first - The search to credit, unless the outcome names another.
 */
export function entriesOf(outcome: CheckOutcome, first: SearchName): Ledger {
  const { properties, searches, traces, ending } = outcome;
  return properties.flatMap((result): LedgerEntry | [] => {
    const { name: property, verdict, trace } = result;
    const report = searches?.find(({ decided }) => decided.includes(property));
    const by = report?.name ?? first;
    if (trace !== undefined) {
      const isShortest = report ? !report.maybeLonger.includes(property) : traces === 'shortest';
      return { kind: 'run', property, by, trace, isShortest };
    }
    const within = result.scope ?? scopeOf(outcome, result);
    const notes = notesOf(result);
    if (verdict !== 'unknown') return { kind: 'no run', property, by, within, notes };
    const hasReason = ending === 'complete' || (notes.why ?? notes.cutOff) !== undefined;
    const copies = by === 'bounded' && { copies: within.copies ?? 1 };
    return hasReason
      ? { kind: 'undecided', property, by, within: { ...within, ...copies }, notes }
      : [];
  });
}

function notesOf({ why, cutOff, copiesMax }: PropertyResult): ResultNotes {
  return {
    ...(why !== undefined && { why }),
    ...(copiesMax !== undefined && { copiesMax }),
    ...(cutOff && { cutOff }),
  };
}

function scopeOf(outcome: CheckOutcome, { verdict, copiesMax }: PropertyResult): Scope {
  if (verdict === 'holds' || verdict === 'violated') return {};
  const scope = {
    ...scopeOfSearch(outcome),
    ...(copiesMax !== undefined && { copies: copiesMax }),
  };
  // A scope without any limit would count as a proof. So if a property only holds in bounds, but
  // the search has reported no limit, name the constraint as the limit.
  return isFullScope(scope) && verdict !== 'unknown' ? { constraint: true } : scope;
}

/** The limits of the runs that a search has covered. */
export function scopeOfSearch(outcome: CheckOutcome): Scope {
  const { model, bound, frontier, depth, constrainedStates } = outcome;
  const budgets = limitingBudgets(model);
  return {
    ...(model.time.horizon !== undefined && { grid: gridOf(model) }),
    ...(budgets && { budgets }),
    ...(frontier > 0 && !bound && { depth: depth - 1 }),
    ...(bound && (bound.counts === 'steps' ? { depth: bound.max } : { events: bound.max })),
    ...(constrainedStates > 0 && model.protocol.constraint && { constraint: true }),
  };
}

/**
 * Turns a violation at the user's time limit (the horizon) into a suspicion, which another search
 * may dismiss. Time stops at the horizon, so a deadlock or a cycle there might end at a later time,
 * if some code still reads the clock.
 */
export function atHorizon(entry: LedgerEntry, model: Model): LedgerEntry {
  if (entry.kind !== 'run' || entry.trace === undefined) return entry;
  const { property: name, by, trace, isShortest } = entry;
  const property = model.properties[name]!;
  const isFinite = isLiveness(property) && !hasTrait(property, 'needsGoalSearch') && !trace.cycle;
  const endsEarlier = trace.steps.at(-1)?.state.now !== timeAfter(model.time.horizon!, model.time);
  if (!isEndless(property) || isFinite || endsEarlier) return entry;
  const readers = timeReadersAfter(trace, name, property);
  if (!readers.steps && !readers.property) return entry;
  const violation = { trace, isShortest, needsAllMoments: true, isCutOff: true };
  const within = { ...boundsOfModel(model), grid: gridOf(model) };
  const notes = {
    why: 'it is violated at the horizon, but a step may be possible at a later time',
  };
  return { kind: 'suspicion', property: name, by, within, violation, notes };
}

/**
 * The scope that is limited only by the user's constraint and the budgets. A search with another
 * tick has the same limits, so it can dismiss a suspected violation in this scope.
 */
function boundsOfModel({ protocol, budgets }: Model): Scope {
  return { ...(protocol.constraint && { constraint: true }), ...(budgets && { budgets }) };
}

/**
 * Limits the scope of a ledger entry to the moments that the model's ticks reach. A cycle, a
 * deadlock or an unreached goal may become a mere suspicion, because a step between two ticks could
 * undo it.
 */
export function onGrid(entry: LedgerEntry, model: Model): LedgerEntry {
  if (!('property' in entry)) return entry;
  const { property: name, by } = entry;
  const property = model.properties[name]!;
  if (!missesMoments(model, [property])) return entry;
  const limits = entry.kind === 'run' ? boundsOfModel(model) : entry.within;
  const within = { ...limits, grid: gridOf(model) };
  const suspicion = { kind: 'suspicion', property: name, by, within, notes: onlyInTicks } as const;
  if (entry.kind === 'run') {
    const { trace, isShortest } = entry;
    const reliance = relianceOf(name, property, trace!);
    if (reliance === 'nothing') return entry;
    const needsLaterTimes = hasClocks(model) && trace!.cycle === undefined;
    const needsAllMoments = reliance === 'all moments';
    const violation = { trace, isShortest, needsAllMoments, needsLaterTimes };
    // In a model with clocks but no time limit, a violation comes from aging, which merges old
    // timestamps, or from the random runs of the climb. Both try only samples of later times to see
    // whether the violation ends. `sampledAfterMs` records that in the scope.
    const isSampled = hasClocks(model) && model.time.horizon === undefined;
    const grid = { ...(isSampled && { sampledAfterMs: 0 }), ...within.grid };
    return { ...suspicion, within: { ...within, grid }, violation };
  }
  const isUnreached =
    entry.kind === 'no run' && showsWitness(property.kind) && isFullScope(entry.within);
  return isUnreached
    ? { ...suspicion, violation: { trace: undefined, isShortest: true, needsAllMoments: true } }
    : { ...entry, within };
}

const onlyInTicks = {
  why: 'it is violated at the moments that were tried, but may hold if a step happens at another moment',
};

function gridOf({ time: { tick: tickMs = 1, horizon }, clocks }: Model) {
  if (horizon !== undefined) return { tickMs, untilMs: horizon * tickMs };
  return clocks?.ages === undefined
    ? { tickMs }
    : { tickMs, sampledAfterMs: clocks.ages.exactAgeMs };
}

/**
 * Whether a search in ticks may miss a run that decides one of some properties.
 *
 * Ticks cover all of time only if no code reads a clock, no clock drifts, and no timer is strongly
 * fair. Then each run can be rounded to whole ticks (Henzinger, Manna and Pnueli, "What Good Are
 * Digital Clocks?", 1992). Strong fairness differs, because ticks can make a timer due that a step
 * between two ticks would always restart in time. And `alwaysReachable` isn't about single runs:
 * two timers that tie in whole ticks may keep one order forever if one starts between two ticks.
 */
export function missesMoments(
  model: Model,
  properties: readonly Property[] = Object.values(model.properties),
): boolean {
  const { timeouts, tick = 1 } = model.time;
  if (hasClocks(model)) return true;
  if (timeouts !== 'timed' || tick <= 1) return false;
  const isAboutMoments = (one: Property) =>
    isStronglyFair(one, ['timeout']) || hasTrait(one, 'needsGoalSearch');
  return drifts(model) || properties.some(isAboutMoments);
}

/** Whether a clock of a model can drift. */
export function drifts(model: Model): boolean {
  return model.faults.total !== 0 && model.processes.some((one) => canFail(model, 'drift', one));
}

function isStronglyFair(property: Property, kinds: readonly string[]): boolean {
  const assumed = 'fairness' in property ? property.fairness : [];
  return assumed.some(({ kind, of }) => kind === 'strong' && kinds.includes(of.kind));
}

/**
 * How far a counterexample or witness that was found in whole ticks depends on those ticks.
 * `nothing`: it is real as it is. `grid`: it is real unless a search with shorter ticks or more
 * time dismisses it. `all moments`: a step at any moment between its ticks could undo it.
 */
function relianceOf(
  name: string,
  property: Property,
  trace: Trace,
): 'nothing' | 'grid' | 'all moments' {
  const { model } = trace;
  if (!isEndless(property)) return 'nothing';
  const isTrap = hasTrait(property, 'needsGoalSearch');
  if (isTrap && drifts(model)) return 'grid';
  if (!hasClocks(model)) return 'nothing';
  const readers = timeReadersAfter(trace, name, property);
  // With a horizon, a cycle may only exist because time has stopped at the horizon, so it must be
  // confirmed for all moments.
  if (trace.cycle !== undefined && model.time.horizon !== undefined) return 'all moments';
  if (!readers.steps && !readers.property) return 'nothing';
  // A formula with `next` counts the ticks themselves as steps, so the moments between them don't
  // matter.
  if (trace.cycle === undefined || countsSteps(property)) return 'grid';
  // A guard may enable a strongly fair stimulus or answer only between two ticks, which would make
  // the cycle unfair.
  const isFragile = readers.property || isStronglyFair(property, ['stimulus', 'answer']);
  return isFragile ? 'all moments' : 'grid';
}

function isEndless(property: Property): property is EndlessProperty {
  return isLiveness(property) || hasTrait(property, 'readsDeadlocks');
}
