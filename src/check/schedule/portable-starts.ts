/** Connects each search that needs no Node with the check that runs it. The lab has only these. */
import { isCoverable } from '../../engine/system/unbounded-messages.ts';
import { hasClocks, type Model } from '../../protocol/model.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import { ClimbSearch, climbForWaits } from '../../searches/climb/adapter.ts';
import { Climb } from '../../searches/climb/climb.ts';
import { CoveringSearches, whyNotCovering } from '../../searches/covering/adapter.ts';
import { BoundedSearch } from '../../searches/covering/bounded.ts';
import { ExplicitSearch } from '../../searches/plain/adapter.ts';
import { CheapestSearch } from '../../searches/plain/cheapest.ts';
import { RoundsSearch } from '../../searches/rounds/adapter.ts';
import { askingOnly, type EarlyTrace, type SlicedSearch } from '../../searches/sliced-search.ts';
import { SymbolicSearch } from '../../searches/symbolic/adapter.ts';
import { WalkSearch } from '../../searches/walks/adapter.ts';
import { withAids } from '../aids.ts';
import { ofKind, resultsFrom } from '../ledger.ts';
import { BudgetedChecks } from './budgeted-checks.ts';
import { holds, restsOnChosenBound } from './conditions.ts';
import { levelsOf } from './estimates.ts';
import { hasEnoughRounds, isCutByStates, needsBound } from './prospects.ts';
import { entriesOfSearches } from './scheduled-search.ts';
import type { Starts } from './scheduler-settings.ts';
import { wantsLongTraces } from './shares.ts';
import { startPlain } from './start-plain.ts';
import { workLimits } from './table.ts';
import type { Variant } from './variant.ts';

/** How to start each row of the table of searches, except for zones. */
export const portableStarts = {
  plain: startPlain,
  aging: startPlain,
  horizon: startPlain,
  climb: startClimb,
  rounds: (variant) =>
    new RoundsSearch(askingOnly(variant.model, variant.open), variant.options, () =>
      hasEnoughRounds(variant),
    ),
  covering: startCovering,
  symbolic: startSymbolic,
  reduced: (variant, model) => new ExplicitSearch(model, optionsWithInference(variant)),
  symmetric: (variant, model) =>
    new ExplicitSearch(model, { ...optionsWithInference(variant), symmetry: true }),
  bounded: startBounded,
  walks: startWalks,
  budgets: (variant) =>
    new BudgetedChecks(variant.check, () =>
      holds('something keeps growing, and nothing proves the model without budgets', variant),
    ),
  cheapest: startCheapest,
  'finer grid': startPlain,
  'longer grid': startPlain,
  'older grid': startPlain,
} satisfies Required<Omit<Starts, 'zones'>>;

/** A model is narrow if it has fewer states per depth than this. Its random runs are cheap. */
const narrowLevelStates = 100;

/**
 * With the user's `eventsMax`, the climb only continues the runs that this bound has cut off before
 * a liveness goal.
 */
function startClimb({ check, model, options }: Variant): SlicedSearch | string {
  const { eventsMax, mutant, depthMax } = options;
  const first = check.searches[0]!;
  const isOnlyForGrowth = (mutant ?? depthMax ?? check.settings.hasChosenBudgets) !== undefined;
  const isNarrow =
    !hasClocks(model) && first.status.states < narrowLevelStates * levelsOf(first).length;
  const climb =
    eventsMax === undefined
      ? new Climb(model, { only: isOnlyForGrowth ? 'growth' : undefined, isNarrow })
      : climbForWaits(model, eventsMax, check.cutOffWaits);
  if (climb === undefined) return 'the bound has cut off no wait';
  return new ClimbSearch(climb, check.reached, {
    open: () => check.unproved,
    waits: () => check.cutOffWaits,
    isReporting: () => wantsLongTraces(check),
    isLate: () => check.work() > workLimits.promising,
    isJudging: () => restsOnChosenBound(check) || eventsMax !== undefined,
  });
}

function startCovering(variant: Variant): SlicedSearch | string {
  const { model, options, check } = variant;
  const findings = { open: () => variant.open, results: () => resultsFrom(check.ledger, model) };
  return (
    whyNotCovering(model, options) ??
    new CoveringSearches(model, options, findings, check.settings.scale)
  );
}

function startSymbolic(variant: Variant, model: Model): SlicedSearch {
  const { options } = variant;
  // The slices of the symbolic search must not depend on the clock, so its `isPauseDue` always
  // returns false. The function is still passed, because its presence tells the search to end at
  // once after an interruption.
  const isPauseDue = options.isPauseDue && (() => false);
  const aided = withAids({ ...options, isPauseDue });
  return new SymbolicSearch(model, aided, { explicitStatesMax: 0 }, () =>
    shortestIn(variant).filter(({ name }) => Object.hasOwn(model.properties, name)),
  );
}

/** The shortest traces that the searches of a variant have found, which no other need look for. */
function shortestIn({ searches }: Variant): readonly EarlyTrace[] {
  return ofKind(entriesOfSearches(searches), 'run').flatMap(({ property, trace, isShortest }) =>
    trace && isShortest ? { name: property, trace, isShortest } : [],
  );
}

function startBounded(variant: Variant): SlicedSearch {
  const { model, check } = variant;
  const names = variant.open.filter((name) => !isCoverable(model.properties[name]!));
  const covered = variant.outcomes.find(({ covering }) => covering);
  const options = { ...optionsWithInference(variant), covered };
  return new BoundedSearch(askingOnly(model, names), options, check.settings.scale);
}

/** Until a check is long, walks leave witnesses to the provers, which find shorter ones. */
function startWalks(variant: Variant): SlicedSearch {
  const { check, model } = variant;
  const isWalked = (name: string) =>
    check.work() >= workLimits.offer || !showsWitness(model.properties[name]!.kind);
  return new WalkSearch(model, () => variant.open.filter(isWalked), check.reached);
}

/**
 * The bound of `cheapest` is only offered if no budgets suffice. A timed model gets no such offer:
 * each tick counts toward the bound, which could then end all runs before a timeout fires.
 */
function startCheapest(variant: Variant): SlicedSearch {
  const { model, options, check } = variant;
  const mayOffer = () =>
    model.time.timeouts !== 'timed' &&
    needsBound(variant) &&
    !isCutByStates(variant) &&
    !check.isCoveredInBudgets;
  return new CheapestSearch(model, withAids({ ...options, workers: undefined }), mayOffer);
}

/** The options of a search that infers obsolete messages. Only the plain search uses threads. */
function optionsWithInference({ options, inference }: Variant) {
  return withAids({ ...options, workers: undefined, inference });
}
