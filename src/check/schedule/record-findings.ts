/**
 * Turns what a search has found into entries of the ledger. A search only knows its own tick and
 * horizon, so this file limits each of its claims to the moments that the search has tried.
 */
import { judges } from '../../engine/refinement.ts';
import type { ProcessTable } from '../../engine/system/process-table.ts';
import { System } from '../../engine/system/system.ts';
import { hasLeftConstraint } from '../../engine/system/time/horizon.ts';
import { inRealTime } from '../../searches/aging/real-time.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { atHorizon, entriesOf, onGrid } from '../outcome-entries.ts';
import { isFullScope } from '../ledger.ts';
import {
  isCutShort,
  unknownCoverage,
  type SearchName,
  type SearchOutcome,
} from '../../searches/outcome.ts';
import type { SlicedSearch } from '../../searches/sliced-search.ts';
import type { Ledger, LedgerEntry } from '../../searches/ledger-entry.ts';
import { outcomeInRealTime } from '../../searches/aging/adapter.ts';
import { withoutBudgets } from '../../protocol/budgets.ts';
import { deepestOf } from './estimates.ts';
import { mayProve, type ScheduledSearch } from './scheduled-search.ts';
import type { Variant } from './variant.ts';

/**
 * Records the traces that a running search has found so far. A plain search that runs alone keeps
 * its traces until it ends.
 */
export function addTraces(search: ScheduledSearch, sliced: SlicedSearch): void {
  const { model, searches } = search.variant;
  const { name: by } = search;
  if (by === 'budgets' || (searches.length === 1 && by === 'plain')) return;
  for (const { name, trace: found, isShortest } of sliced.newTraces?.() ?? []) {
    // The search may have run on a model with fewer properties, so give the trace the variant's
    // model. But keep the tick and the clock settings of the search's model, because the trace
    // counts time in those ticks.
    const { time, clocks, faults, ticksPerError } = found.model;
    const own = {
      ...withoutBudgets(model),
      time,
      ...(model.faults.drift && { faults, ticksPerError }),
      ...(clocks && { clocks }),
    };
    const result = { name, trace: { ...found, model: own } } as PropertyResult;
    const { trace } = clocks?.ages ? inRealTime(new System(model), result, judges) : result;
    const run = { kind: 'run', property: name, by, trace, isShortest } as const;
    search.entries = [...search.entries, ...restated(search, run)];
  }
}

/**
 * Records all that a search has decided by its end. A property stays open if another search may
 * still decide it.
 */
export function addOutcome(search: ScheduledSearch, found: SearchOutcome): void {
  const { variant, row, name } = search;
  const outcome = outcomeInRealTime(variant.model, found);
  const open = variant.open;
  const scopes = variant.scopes;
  const isAlone = variant.searches.length === 1;
  const isKept = (entry: LedgerEntry) => {
    if (entry.kind === 'no run')
      // If one search has visited all states and still left a property undecided, only a proof by
      // another search overrules that. An entry that says that the property holds within some bound
      // is dropped.
      return (
        isFullScope(entry.within) ||
        !scopes.some(({ kind, property }) => kind === 'undecided' && property === entry.property)
      );
    if (entry.kind !== 'undecided' || isAlone) return true;
    const property = variant.model.properties[entry.property]!;
    // If the symbolic search leaves undecided whether a goal can be reached, its entry is dropped,
    // so that the property stays open. Other searches look further for a goal beyond the
    // constraint.
    const isTooMany =
      row.stores === 'sets of states' &&
      hasTrait(property, 'needsGoalSearch') &&
      !entry.notes?.cutOff;
    const isDue = outcome.ending === 'complete' && open.includes(entry.property);
    return isDue && search.decides(property) && !isTooMany;
  };
  const entries =
    outcome.ledger ??
    entriesOf(outcome, name as SearchName)
      .filter(isKept)
      .flatMap((entry) => restated(search, entry, outcome));
  search.outcome = outcome;
  // Of two equally good traces, the result shows the one whose entry comes first. So the outcome's
  // entries go first, because its trace fits the numbers of states that it reports.
  search.entries = [...entries, ...search.entries];
}

/**
 * Restates an entry about a variant as an entry about the model of the check. Empty if it says
 * nothing about that model.
 */
function restated(
  { variant, row }: ScheduledSearch,
  found: LedgerEntry,
  outcome?: SearchOutcome,
): Ledger {
  const { model, timing, options, check } = variant;
  let entry = found;
  if (entry.kind === 'run' && row.dropsObsolete === true) {
    const isOfDeadlock = hasTrait(model.properties[entry.property], 'readsDeadlocks');
    entry = { ...entry, isShortest: entry.isShortest && !isOfDeadlock };
  }
  // If no state has violated the user's constraint, only the horizon has cut off states, so the
  // scope needn't name the constraint. A search that has resumed from a checkpoint can't know that
  // about its earlier states.
  const isKnown = model.time.horizon !== undefined && options.checkpoint === undefined;
  if ('within' in entry && entry.within.grid && isKnown && !hasLeftConstraint(model)) {
    const { constraint: _, ...within } = entry.within;
    entry = { ...entry, within };
  }
  // An entry normally holds only for the moments that its search has tried. It needs no such limit
  // if it comes from the zone search, which covers every moment, or if the user has declared a time
  // limit, and so asks only about the whole ticks up to that limit.
  if (timing === 'zones') return [entry];
  if (check.model.time.horizon !== undefined) return [atHorizon(entry, model)];
  return onOwnGrid(variant, entry, outcome);
}

/**
 * Limits the scope of an entry to the moments that its variant has tried. This is for a variant
 * whose ticks or horizon Faultline has chosen, and not the user.
 */
function onOwnGrid(
  { model, timing }: Variant,
  found: LedgerEntry,
  outcome?: SearchOutcome,
): Ledger {
  let entry = onGrid(found, model);
  // Drop the entry's trace of a run that was cut off before its liveness goal. Faultline has chosen
  // to stop the clock at a time limit (the horizon), and shortly before that limit any goal is out
  // of reach. So the run is no sign of a livelock.
  if ('notes' in entry && entry.notes?.cutOff && model.time.horizon !== undefined) {
    const cutOff = { ...entry.notes.cutOff, trace: undefined, stepsToBounds: undefined };
    entry = { ...entry, notes: { ...entry.notes, cutOff } };
  }
  // A bound such as 10 ticks covers less time if the ticks are shorter. So a search with shorter
  // ticks only contributes its violations, and the passes that have no bound on steps or ticks.
  if (timing === 'finer grid' && entry.kind === 'undecided') return [];
  if (entry.kind !== 'no run') return [entry];
  if (timing === 'finer grid' && (entry.within.events ?? entry.within.depth) !== undefined)
    return [];
  // The horizon only limits the scope if some run has reached it. The user's own bound may end all
  // runs earlier.
  const tables = exploredTables(outcome!);
  if (model.time.horizon === undefined || tables.length === 0 || tables.some(isAtEnd))
    return [entry];
  return [{ ...entry, within: { ...entry.within, grid: { tickMs: model.time.tick ?? 1 } } }];
}

function exploredTables({ knownSteps }: SearchOutcome): readonly ProcessTable[] {
  return knownSteps.flatMap(({ tables, isExplored: isAll }) => (isAll ? tables.processes : []));
}

function isAtEnd(table: ProcessTable): boolean {
  return Array.from({ length: table.localCount }).some((_, local) => table.isAtHorizon(local));
}

/**
 * Whether the result may have to report the numbers of states of a search that hasn't finished. Of
 * several such searches, the one that has got deepest is reported.
 */
export function mayBeReported(search: ScheduledSearch): boolean {
  const { variant, row } = search;
  const { check } = variant;
  const isProved = check.isFinal && check.knows('all runs covered');
  if (row.stateCost === undefined || isProved || check.oddDelay) return false;
  const others = variant.searches.slice(1);
  if (others.length === 0) return true;
  // If another search has visited all states, the result reports that search's counts, so this one
  // isn't needed. The covering search is an exception, because it doesn't show which values keep
  // growing.
  if (variant.isExplored && !others.some(({ outcome }) => outcome?.covering)) return false;
  const hasCounts = others.some((one) => one.outcome && one.row.stateCost !== undefined);
  return !hasCounts && search === deepestOf(variant.running);
}

/**
 * Whether a check that ends now would have no number of states to report without this search. The
 * search then has to start, even if it only visits the initial states.
 */
export function isLastSourceOfCounts(search: ScheduledSearch): boolean {
  const { searches } = search.variant.check;
  const isOtherPlain = (one: ScheduledSearch) =>
    one !== search && one.state === 'running' && one.name === 'plain';
  return searches.every(({ outcome }) => outcome === undefined) && !searches.some(isOtherPlain);
}

/**
 * Frees the states of the searches that have ended, because others need the memory. A search that
 * has ended at `statesMax` keeps its states, since memory wasn't short.
 */
export function freeStates(variant: Variant): void {
  if (!variant.searches.some(mayProve) || variant.check.isFinal || variant.isOver) return;
  for (const search of variant.searches) {
    const { outcome } = search;
    if (outcome?.run === undefined || outcome.ending === 'statesMax') continue;
    // The function `measureCoverage` keeps all states in memory until it is called, so call it now
    // or drop it.
    const needsCoverage = !isCutShort(outcome.ending) || variant.options.ignored === 'error';
    const measureCoverage = needsCoverage ? outcome.measureCoverage : unknownCoverage;
    measureCoverage();
    const isFull = outcome.ending === 'bytesMax' && !outcome.isExplored;
    const knownSteps = isFull ? [] : outcome.knownSteps;
    search.outcome = { ...outcome, knownSteps, measureCoverage, run: undefined };
  }
}
