/**
 * Decides the verdict on each property. Searches never set a verdict: they append entries to the ledger, such as a
 * counterexample or a scope without one, and {@link judge} derives the verdict from all entries. A property passes only
 * if the scope of an entry is large enough. See ADR 37.
 */
import { eventsMin } from '../searches/growth.ts';
import type { StartedWait } from '../engine/system/time/clock-reads.ts';
import type { RunBound } from '../engine/verdict/run-bound.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import { expectedOf, type PropertyResult, type Scope } from '../engine/verdict/verdict.ts';
import type { Model } from '../protocol/model.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import type {
  FoundRun,
  Ledger,
  LedgerEntry,
  LedgerFact,
  NoRun,
  Suspicion,
  Undecided,
} from '../searches/ledger-entry.ts';
import { budgetFor, listBudgets } from '../protocol/budgets.ts';

/** A verdict, and the entry that it rests on. */
interface Judgment {
  readonly verdict: Exclude<PropertyResult['verdict'], 'no violation found'>;
  readonly entry: FoundRun | NoRun | Suspicion | Undecided | undefined;
}

/**
 * Derives the verdict on a property. The first rule that applies decides:
 *
 * 1. A counterexample or a witness decides the property.
 * 2. So does a search that has covered all runs and found none. Within the user's budgets, it holds in bounds.
 * 3. A suspicion, or a search that was stopped early, leaves the property unknown.
 * 4. It holds in bounds if a search has found no counterexample in a scope that is large enough.
 * 5. Otherwise it is unknown.
 *
 * @param isGoal - Whether a run that was found is a witness, and not a counterexample.
 */
export function judge(ledger: Ledger, property: string, isGoal: boolean): Judgment {
  const own = claimsOn(ledger, property);
  const run = best(ofKind(own, 'run'), rankOfRun);
  if (run !== undefined)
    return { verdict: isGoal && run.trace !== undefined ? 'holds' : 'violated', entry: run };
  const covered = ofKind(own, 'no run');
  const proof = covered.find(({ within }) => isFullScope(within));
  if (proof !== undefined) return { verdict: isGoal ? 'violated' : 'holds', entry: proof };
  const budgeted = covered.find(isWhole);
  if (budgeted !== undefined && !isGoal) return { verdict: 'holds in bounds', entry: budgeted };
  const undecided = ofKind(own, 'undecided');
  const passing = covered.filter(
    (one) =>
      shortfallOf(ledger, one) === undefined &&
      (one.budget === undefined || factsIn(ledger, 'climbed').length > 0) &&
      !undecided.some(({ within }) => includes(within, one.within)),
  );
  const widest = best(passing, rankOfScope);
  const remaining = undismissed(own).filter((one) => isRelevant(ledger, one, widest));
  if (remaining.length > 0) return { verdict: 'unknown', entry: best(remaining, rankOfSuspicion) };
  const isStopped = ofKind(ledger, 'stopped').length > 0;
  return widest === undefined || isStopped || isGoal
    ? { verdict: 'unknown', entry: best(undecided, rankOfSuspicion) }
    : { verdict: 'holds in bounds', entry: widest };
}

/** The result for each property of a model: its verdict from {@link judge}, with the trace, the scope or the reason. */
export function resultsFrom(ledger: Ledger, model: Model): readonly PropertyResult[] {
  const hasClimbed = factsIn(ledger, 'climbed').length > 0;
  return Object.entries(model.properties).map(([name, { kind, says, source }]) => {
    const { verdict, entry } = judge(ledger, name, showsWitness(kind));
    const about = { name, kind, says, source, verdict, expected: expectedOf(model, name) };
    if (entry === undefined) return { ...about, trace: undefined };
    if (entry.kind === 'run') return { ...about, trace: entry.trace };
    const { cutOff, ...notes } = entry.notes ?? {};
    const isSettled = hasClimbed && cutOff?.suspects !== undefined && !cutOff.livelock;
    return {
      ...about,
      trace: undefined,
      ...notes,
      ...(cutOff && !isSettled && { cutOff }),
      ...(entry.kind === 'no run' && { scope: entry.within }),
      ...(entry.kind === 'suspicion' &&
        entry.violation && { unconfirmed: { trace: entry.violation.trace } }),
    };
  });
}

/**
 * Turns the violations that were found in whole ticks into `run` entries, which decide their properties. A violation
 * qualifies if it is certain in real time, and no search with shorter ticks or more time has dismissed it. Append these
 * entries to the ledger once no such search is left to try.
 */
export function confirmationsOf(ledger: Ledger): readonly FoundRun[] {
  const suspected = ofKind(ledger, 'suspicion').filter(({ violation }) => violation);
  return [...new Set(suspected.map(({ property }) => property))].flatMap((property) => {
    const certain = undismissed(claimsOn(ledger, property)).filter((one) => isCertain(ledger, one));
    const found = best(certain, rankOfSuspicion);
    if (found === undefined) return [];
    const { trace, isShortest } = found.violation!;
    return { kind: 'run' as const, property, by: found.by, trace, isShortest };
  });
}

/** The violations that were found in whole ticks, and that no search with shorter ticks or more time has ruled out. */
export function undismissedViolationsIn(ledger: Ledger): readonly Suspicion[] {
  return ofKind(ledger, 'suspicion').filter(
    (one) => one.violation && undismissed(claimsOn(ledger, one.property)).includes(one),
  );
}

/**
 * Whether a violation that was found in whole ticks remains one in real time. Aging only tests samples of the times far
 * in the past, and a timeout between two samples might end the violation. So a violation that rests on samples is only
 * certain if all durations of the code are known, and are multiples of the tick.
 */
function isCertain(ledger: Ledger, { violation, within: { grid } }: Suspicion): boolean {
  if (violation === undefined || grid === undefined) return false;
  const { tickMs, sampledAfterMs } = grid;
  if (violation.needsAllMoments && tickMs > 1) return false;
  // A duration counts as a multiple of the tick even if it is off by 1 ms, since `age > 1000` changes its answer at
  // 1001 ms.
  const isOnGrid = (ms: number) => [ms - 1, ms, ms + 1].some((near) => near % tickMs === 0);
  const isKnown = factsIn(ledger, 'thresholds').some(({ allMs }) => allMs.every(isOnGrid));
  return isKnown || (sampledAfterMs === undefined && violation.needsLaterTimes !== true);
}

/**
 * The proofs that a counterexample or a witness refutes. Each shows a defect in the search that gave it, so the other
 * scopes of that search are ignored, too.
 */
export function wrongProofsIn(ledger: Ledger): readonly NoRun[] {
  const refuted = ofKind(ledger, 'run').flatMap(({ property, trace }) => (trace ? property : []));
  return ofKind(ledger, 'no run').filter(
    ({ property, within }) => isFullScope(within) && refuted.includes(property),
  );
}

/** Whether a scope has no limit at all, so that a property without a counterexample in it is proved. */
export function isFullScope(scope: Scope): boolean {
  return Object.keys(scope).length === 0;
}

/**
 * Whether an entry leaves out no run, apart from those beyond the user's own budgets. No search can then cover more.
 */
export function isWhole({ within: { budgets: _, ...limits }, budget }: NoRun): boolean {
  return budget === undefined && isFullScope(limits);
}

/**
 * If Faultline has chosen the budgets, they must be at least this high for `holds in bounds`. Many bugs need two jobs
 * that overlap.
 */
export const budgetMin = 2;

/**
 * If Faultline has chosen a bound on all steps, it must be at least this high for `holds in bounds`. It is higher than
 * `eventsMin`, because a timeout or a stimulus usually causes a few more steps.
 */
const stepsMin = 4 * eventsMin;

/**
 * The lowest bound on runs that allows `holds in bounds` if Faultline has chosen it. `counts` says which steps it
 * limits.
 */
export function leastBound(counts: RunBound['counts']): number {
  return counts === 'steps' ? stepsMin : eventsMin;
}

/** Why a bound, a budget or a horizon that Faultline has chosen is too low for the verdict `holds in bounds`. */
export type Shortfall =
  | { readonly kind: 'short bound'; readonly least: number }
  | ({ readonly kind: 'low budget' } & NonNullable<NoRun['budget']>)
  | { readonly kind: 'endless wait'; readonly wait: StartedWait };

/** Why the scope of an entry is too small for the verdict `holds in bounds`. Undefined if it is large enough. */
export function shortfallOf(ledger: Ledger, entry: NoRun): Shortfall | undefined {
  const { within, chosen = [], budget } = entry;
  if (budget !== undefined && budget.max < Math.max(budgetMin, budget.least))
    return { kind: 'low budget', ...budget };
  for (const limit of ['events', 'depth'] as const) {
    const least = leastBound(limit === 'depth' ? 'steps' : 'timeouts and stimuli');
    if (chosen.includes(limit) && within[limit]! < least) return { kind: 'short bound', least };
  }
  const untilMs = (chosen.includes('grid') ? within.grid?.untilMs : undefined) ?? Infinity;
  const endless = factsIn(ledger, 'wait').filter(({ endMs }) => endMs > untilMs);
  const last = best(endless, ({ wait, endMs }) => [Math.sign(wait.from), -endMs]);
  return last && { kind: 'endless wait', wait: last.wait };
}

/** The entries of one kind, such as all counterexamples and witnesses for `'run'`, with the type of that kind. */
export function ofKind<Kind extends LedgerEntry['kind']>(ledger: Ledger, kind: Kind) {
  return ledger.filter((one): one is Extract<LedgerEntry, { kind: Kind }> => one.kind === kind);
}

function factsIn<Kind extends LedgerFact['kind']>(ledger: Ledger, kind: Kind) {
  return ofKind(ledger, 'fact')
    .map(({ fact }) => fact)
    .filter((fact): fact is Extract<LedgerFact, { kind: Kind }> => fact.kind === kind);
}

/**
 * The entries about a property. If a counterexample or witness has refuted a proof by some search, that search's claims
 * to have found no run are left out.
 */
function claimsOn(ledger: Ledger, property: string): Ledger {
  const wrong = wrongProofsIn(ledger).map(({ by }) => by);
  return ledger.filter(
    (one) =>
      'property' in one &&
      one.property === property &&
      !(one.kind === 'no run' && wrong.includes(one.by)),
  );
}

/**
 * The suspicions about one property that no search has dismissed. A search dismisses a suspicion if it covers the same
 * scope and finds no counterexample. Aging only tests samples of the times far in the past, and may have missed a run,
 * so it only dismisses a suspicion that also rests on such samples.
 */
function undismissed(own: Ledger): readonly Suspicion[] {
  const isSampled = ({ grid }: Scope) => grid?.sampledAfterMs !== undefined;
  const dismisses = (scope: Scope, suspected: Scope) =>
    includes(scope, suspected) && (isSampled(suspected) || !isSampled(scope));
  return ofKind(own, 'suspicion').filter(
    (one) => !ofKind(own, 'no run').some(({ within }) => dismisses(within, one.within)),
  );
}

/**
 * Whether a suspicion keeps a property from passing. It always does, unless the suspected run needs a counter to reach
 * a threshold. Then it only does if the climb never raised a counter that high, and Faultline, not the user, has
 * limited `widest`, the best scope without a counterexample.
 */
function isRelevant(ledger: Ledger, { behind }: Suspicion, widest: NoRun | undefined): boolean {
  if (behind === undefined) return true;
  const isReached = factsIn(ledger, 'climbed').some(({ most }) => most >= behind);
  return !isReached && (widest?.chosen ?? []).length > 0;
}

/** Whether one scope has all the runs of another. */
function includes(outer: Scope, inner: Scope): boolean {
  const limits = ['events', 'depth', 'copies', 'faults'] as const;
  if (limits.some((limit) => (outer[limit] ?? Infinity) < (inner[limit] ?? Infinity))) return false;
  if (outer.constraint && !inner.constraint) return false;
  if (listBudgets(outer.budgets).some((one) => one.max < budgetFor(inner.budgets, one)))
    return false;
  if (outer.grid === undefined || inner.grid === undefined) return outer.grid === undefined;
  const own = outer.grid;
  const other = inner.grid;
  if ((own.sampledAfterMs ?? Infinity) < (other.sampledAfterMs ?? 0)) return false;
  return (
    other.tickMs % own.tickMs === 0 && (own.untilMs ?? Infinity) >= (other.untilMs ?? Infinity)
  );
}

/** The first item with the lowest rank. Ranks are compared number by number. */
function best<Item>(
  items: readonly Item[],
  rankOf: (item: Item) => readonly number[],
): Item | undefined {
  const compare = (one: Item, other: Item) => {
    const ranks = rankOf(one);
    const others = rankOf(other);
    const at = ranks.findIndex((rank, index) => rank !== others[index]);
    return at < 0 ? 0 : ranks[at]! - others[at]!;
  };
  return items.toSorted(compare)[0];
}

/**
 * A trace with more ticks than this is harder to read than a trace of zones, which lets many ticks pass in one step.
 */
const ticksMax = 50;

/**
 * Whether a trace has so many ticks that the zone search, which lets many ticks pass in one step, would show it much
 * shorter.
 */
export function hasManyTicks(trace: Trace): boolean {
  return trace.steps.filter(({ action }) => action.kind === 'tick').length > ticksMax;
}

function rankOfRun({ trace, isShortest }: FoundRun): readonly number[] {
  if (trace === undefined) return [Infinity];
  return [isShortest && !hasManyTicks(trace) ? -1 : trace.steps.length];
}

/**
 * Ranks the scopes in which a property holds, to choose the one to report. In this order, the best scope has budgets
 * that Faultline has chosen, cuts off no run before a liveness goal, has the fewest limits, doesn't rest on aging's
 * samples, covers the most time, and has the shortest tick.
 */
function rankOfScope({ within: { grid, ...limits }, notes, budget, chosen }: NoRun) {
  return [
    // A scope with budgets that Faultline has chosen ranks first: it limits only the stimuli and timers that drive the
    // growth, while a bound on runs limits them all.
    Number(budget === undefined),
    Number(notes?.cutOff !== undefined),
    Object.keys(limits).length,
    Number(grid?.sampledAfterMs !== undefined),
    -(grid?.untilMs ?? grid?.sampledAfterMs ?? Infinity),
    grid?.tickMs ?? 0,
    ...[limits.events, limits.depth, limits.copies].map((max = Infinity) => -max),
    -(chosen?.length ?? 0),
  ];
}

/**
 * Ranks the reasons why a property is unknown, to choose the one to report. In this order, the best has a violation or
 * a livelock to show, isn't limited by a horizon, and has the longest ticks.
 */
function rankOfSuspicion(entry: Suspicion | Undecided): readonly number[] {
  const { notes } = entry;
  const { grid } = entry.within;
  return [
    Number(!('violation' in entry)),
    Number(notes?.cutOff?.livelock === undefined),
    Number(grid?.untilMs !== undefined),
    -(grid?.tickMs ?? Infinity),
    Number(notes?.why === undefined),
  ];
}
