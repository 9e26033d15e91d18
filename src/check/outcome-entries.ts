/** Turns what a search has found in its own model into entries of the ledger. */
import { countsSteps } from '../engine/verdict/obsolete-reduction.ts';
import { timeReadersAfter, type EndlessProperty } from '../engine/verdict/timeless-end.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import type { PropertyResult, Scope } from '../engine/verdict/verdict.ts';
import { canFail } from '../protocol/faults.ts';
import { hasClocks, type Model } from '../protocol/model.ts';
import { hasTrait, showsWitness } from '../protocol/property-scopes.ts';
import { isLiveness, type Property } from '../protocol/property.ts';
import { confirmationsOf, isFullScope } from './ledger.ts';
import type { SearchName } from '../searches/outcome.ts';
import type { Ledger, LedgerEntry, ResultNotes } from '../searches/ledger-entry.ts';
import type { CheckOutcome } from './result.ts';

/**
 * The ledger of an outcome. An outcome without its own ledger comes from a search that ran alone. No other search can
 * dismiss its violations, so these are confirmed here.
 */
export function ledgerOf(outcome: CheckOutcome): Ledger {
  if (outcome.ledger !== undefined) return outcome.ledger;
  const ledger = entriesOf(outcome, 'plain').map((one) => onGrid(one, outcome.model));
  return [...ledger, ...confirmationsOf(ledger)];
}

/**
 * The ledger entries for the results of a search. They claim all moments in time, although the search has only tried
 * whole ticks, so pass each entry through {@link onGrid}.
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
    if (verdict !== 'unknown') {
      const chosen = outcome.bound?.isChosen === true ? limitsOnRuns(within) : [];
      return { kind: 'no run', property, by, within, chosen, notes };
    }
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

function limitsOnRuns(scope: Scope): readonly (keyof Scope)[] {
  return (['events', 'depth'] as const).filter((limit) => limit in scope);
}

function scopeOf(outcome: CheckOutcome, { verdict, copiesMax }: PropertyResult): Scope {
  if (verdict === 'holds' || verdict === 'violated') return {};
  const { model, bound, frontier, depth, constrainedStates } = outcome;
  const grid = model.time.horizon === undefined ? undefined : gridOf(model);
  const scope: Scope = {
    ...(grid && { grid }),
    ...(model.budgets && { budgets: model.budgets }),
    ...(frontier > 0 && !bound && { depth: depth - 1 }),
    ...(bound && (bound.counts === 'steps' ? { depth: bound.max } : { events: bound.max })),
    ...(copiesMax !== undefined && { copies: copiesMax }),
    ...(constrainedStates > 0 && model.protocol.constraint && { constraint: true }),
  };
  // A scope without any limit would count as a proof. So if a property only holds in bounds, but the search has
  // reported no limit, name the constraint as the limit.
  return isFullScope(scope) && verdict !== 'unknown' ? { constraint: true } : scope;
}

/**
 * Limits the scope of a ledger entry to the moments that the model's ticks reach. A cycle, a deadlock or an unreached
 * goal may become a mere suspicion, because a step between two ticks could undo it.
 */
export function onGrid(entry: LedgerEntry, model: Model): LedgerEntry {
  if (!('property' in entry)) return entry;
  const { property: name, by } = entry;
  const property = model.properties[name]!;
  if (!missesMoments(model, [property])) return entry;
  // A counterexample that is only suspected gets the user's constraint and the budgets as its scope. A search with
  // shorter ticks has the same limits, so it can cover that scope and dismiss the suspicion.
  const ofRun: Scope = {
    ...(model.protocol.constraint && { constraint: true }),
    ...(model.budgets && { budgets: model.budgets }),
  };
  const within = { ...(entry.kind === 'run' ? ofRun : entry.within), grid: gridOf(model) };
  const suspicion = { kind: 'suspicion', property: name, by, within, notes: onlyInTicks } as const;
  if (entry.kind === 'run') {
    const { trace, isShortest } = entry;
    const reliance = relianceOf(name, property, trace!);
    if (reliance === 'nothing') return entry;
    const needsLaterTimes = hasClocks(model) && trace!.cycle === undefined;
    const needsAllMoments = reliance === 'all moments';
    const violation = { trace, isShortest, needsAllMoments, needsLaterTimes };
    // A violation in a model with clocks but no horizon comes from aging or from the climb. Neither tries every later
    // time to see whether the violation ends, only some samples. The suspicion's scope says so.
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
 * Ticks cover all of time only if no code reads a clock, no clock drifts, and no timer is strongly fair. Then each run
 * can be rounded to whole ticks (Henzinger, Manna and Pnueli, "What Good Are Digital Clocks?", 1992). Strong fairness
 * differs, because ticks can make a timer due that a step between two ticks would always restart in time. And
 * `alwaysReachable` isn't about single runs: two timers that tie in whole ticks may keep one order forever if one
 * starts between two ticks.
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
 * How far a counterexample or witness that was found in whole ticks depends on those ticks. `nothing`: it is real as it
 * is. `grid`: it is real unless a search with shorter ticks or more time dismisses it. `all moments`: a step at any
 * moment between its ticks could undo it.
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
  // With a horizon, a cycle may only exist because time has stopped at the horizon, so it must be confirmed for all
  // moments.
  if (trace.cycle !== undefined && model.time.horizon !== undefined) return 'all moments';
  if (!readers.steps && !readers.property) return 'nothing';
  // A formula with `next` counts the ticks themselves as steps, so the moments between them don't matter.
  if (trace.cycle === undefined || countsSteps(property)) return 'grid';
  // A guard may enable a strongly fair stimulus or answer only between two ticks, which would make the cycle unfair.
  const isFragile = readers.property || isStronglyFair(property, ['stimulus', 'answer']);
  return isFragile ? 'all moments' : 'grid';
}

function isEndless(property: Property): property is EndlessProperty {
  return isLiveness(property) || hasTrait(property, 'readsDeadlocks');
}
