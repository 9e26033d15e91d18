/**
 * Decides the verdict on each property. Searches never set a verdict: they append entries to the
 * ledger, such as a counterexample or a set of runs (a scope) that has none, and {@link judge}
 * derives the verdict from all entries. A property passes only with a proof, or within the bounds
 * that the user has declared. See ADR 37 and 43.
 */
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
  ResultNotes,
  Suspicion,
  Undecided,
} from '../searches/ledger-entry.ts';
import { includes, isDeclared } from './declared-bounds.ts';

/** A verdict, and the entry that it rests on. */
interface Judgment {
  readonly verdict: Exclude<PropertyResult['verdict'], 'no violation found'>;
  readonly entry: FoundRun | NoRun | Suspicion | Undecided | undefined;
}

/**
 * Derives the verdict on a property. The first rule that applies decides:
 *
 * 1. A counterexample or a witness decides the property.
 * 2. So does a search that has covered all runs and found none. Within the user's budgets, it holds
 *    in bounds.
 * 3. A suspicion, or a search that was stopped early, leaves the property unknown.
 * 4. It holds in bounds if a search has found no counterexample within the user's bounds.
 * 5. Otherwise it is unknown. If a search has found no counterexample within other bounds, its
 *    entry is returned, and the check offers these bounds to the user.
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
  const budgeted = covered.find((one) => isWhole(ledger, one));
  if (budgeted !== undefined && !isGoal) return { verdict: 'holds in bounds', entry: budgeted };
  const remaining = undismissed(own);
  if (remaining.length > 0) return { verdict: 'unknown', entry: best(remaining, rankOfSuspicion) };
  const undecided = ofKind(own, 'undecided');
  const declared = declaredIn(ledger);
  const widest = best(
    covered.filter((one) => !undecided.some(({ within }) => includes(within, one.within))),
    (one) => rankOfScope(one, declared),
  );
  if (widest === undefined || ofKind(ledger, 'stopped').length > 0 || isGoal)
    return { verdict: 'unknown', entry: best(undecided, rankOfSuspicion) };
  const verdict = isDeclared(widest.within, declared) ? 'holds in bounds' : 'unknown';
  return { verdict, entry: widest };
}

/**
 * The result for each property of a model: its verdict from {@link judge}, with the trace, the
 * scope or the reason.
 */
export function resultsFrom(ledger: Ledger, model: Model): readonly PropertyResult[] {
  const hasClimbed = factsIn(ledger, 'climbed').length > 0;
  return Object.entries(model.properties).map(([name, { kind, says, source }]) => {
    const { verdict, entry } = judge(ledger, name, showsWitness(kind));
    const about = { name, kind, says, source, verdict, expected: expectedOf(model, name) };
    const ceiling = verdict === 'unknown' ? ceilingNote(ledger, name) : undefined;
    if (entry === undefined) return { ...about, trace: undefined, ...ceiling };
    if (entry.kind === 'run') return { ...about, trace: entry.trace };
    const { cutOff, ...notes } = entry.notes ?? {};
    const isSettled = hasClimbed && cutOff?.suspects !== undefined && !cutOff.livelock;
    return {
      ...about,
      trace: undefined,
      ...ceiling,
      ...notes,
      ...(cutOff && !isSettled && { cutOff }),
      ...(entry.kind === 'no run' && { scope: entry.within }),
      ...(entry.kind === 'suspicion' &&
        entry.violation && { unconfirmed: { trace: entry.violation.trace } }),
    };
  });
}

/**
 * Turns the violations that were found in whole ticks into `run` entries, which decide their
 * properties. A violation qualifies if it is certain in real time, and no search with shorter ticks
 * or more time has dismissed it. Append these entries to the ledger once no such search is left to
 * try.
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

/**
 * The violations that were found in whole ticks, and that no search with shorter ticks or more time
 * has ruled out.
 */
export function undismissedViolationsIn(ledger: Ledger): readonly Suspicion[] {
  return ofKind(ledger, 'suspicion').filter(
    (one) => one.violation && undismissed(claimsOn(ledger, one.property)).includes(one),
  );
}

/**
 * Whether a violation that was found in whole ticks is still a violation in real time. The search
 * for all time (aging) only tests samples of very long waits, and a timeout between two samples
 * might end the violation. So a violation that rests on samples is only certain if all durations in
 * the code are known, and fit the tick.
 */
function isCertain(ledger: Ledger, { violation, within: { grid } }: Suspicion): boolean {
  if (violation === undefined || grid === undefined || violation.isCutOff === true) return false;
  const { tickMs, sampledAfterMs } = grid;
  if (violation.needsAllMoments && tickMs > 1) return false;
  const isKnown = factsIn(ledger, 'thresholds').some((one) => fitsTick(one.changesMs, tickMs));
  return isKnown || (sampledAfterMs === undefined && violation.needsLaterTimes !== true);
}

/**
 * Whether a search in whole ticks sees every result of the code's comparisons of times. Each
 * comparison must change its result at a tick or 1 ms later, as `age > 1000` does with ticks of
 * 1000 ms. And no result may hold only between two ticks, as that of `age > 1000 && age < 2000`
 * does.
 */
function fitsTick(changesMs: readonly number[], tickMs: number): boolean {
  return changesMs.every(
    (ms) => ms % tickMs === 0 || (ms % tickMs === 1 && !changesMs.includes(ms - 1 + tickMs)),
  );
}

/**
 * The proofs that a counterexample or a witness refutes. Each shows a defect in the search that
 * gave the proof, so that search's other claims to have found no run are ignored, too.
 */
export function wrongProofsIn(ledger: Ledger): readonly NoRun[] {
  const refuted = ofKind(ledger, 'run').flatMap(({ property, trace }) => (trace ? property : []));
  return ofKind(ledger, 'no run').filter(
    ({ property, within }) => isFullScope(within) && refuted.includes(property),
  );
}

/**
 * Whether a scope has no limit at all, so that a property without a counterexample in it is proved.
 */
export function isFullScope(scope: Scope): boolean {
  return Object.keys(scope).length === 0;
}

/**
 * Whether an entry leaves out no run, apart from those beyond the user's own budgets. No search can
 * then cover more.
 */
export function isWhole(ledger: Ledger, { within }: NoRun): boolean {
  const { budgets: _, ...limits } = within;
  return isFullScope(limits) && isDeclared(within, declaredIn(ledger));
}

/** The bounds that the user has declared. */
export function declaredIn(ledger: Ledger): Scope {
  return ofKind(ledger, 'declared')[0]?.bounds ?? {};
}

/**
 * The entries of one kind, such as all counterexamples and witnesses for `'run'`, with the type of
 * that kind.
 */
export function ofKind<Kind extends LedgerEntry['kind']>(ledger: Ledger, kind: Kind) {
  return ledger.filter((one): one is Extract<LedgerEntry, { kind: Kind }> => one.kind === kind);
}

function factsIn<Kind extends LedgerFact['kind']>(ledger: Ledger, kind: Kind) {
  return ofKind(ledger, 'fact')
    .map(({ fact }) => fact)
    .filter((fact): fact is Extract<LedgerFact, { kind: Kind }> => fact.kind === kind);
}

/**
 * The entries about a property. If a counterexample or witness has refuted a proof by some search,
 * that search's claims to have found no run are left out.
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
 * The unconfirmed signs of a violation (suspicions) of one property that no search has dismissed. A
 * search dismisses a suspicion if it covers the same runs and finds no counterexample. The search
 * for all time (aging) only tests samples of very long waits and may miss a run, so it only
 * dismisses a suspicion that also rests on such samples.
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
 * A note that the property may only be decided once a counter reaches a high threshold. Undefined
 * if no such threshold is known, or if the random runs that raise numbers (the climb) have got that
 * high.
 */
function ceilingNote(ledger: Ledger, property: string): ResultNotes | undefined {
  const { behind } = factsIn(ledger, 'ceiling').find((one) => one.property === property) ?? {};
  if (behind === undefined || factsIn(ledger, 'climbed').some(({ most }) => most >= behind))
    return undefined;
  return {
    why: `it may be decided only once a counter gets to ${behind}, which no run has reached; check again with that threshold at 2 or 3`,
  };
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
 * A trace with more ticks than this is harder to read than a trace from the zone search, in which
 * one step can skip many ticks.
 */
const ticksMax = 50;

/**
 * Whether a trace has so many ticks that the zone search, which lets many ticks pass in one step,
 * would show it much shorter.
 */
export function hasManyTicks(trace: Trace): boolean {
  return trace.steps.filter(({ action }) => action.kind === 'tick').length > ticksMax;
}

function rankOfRun({ trace, isShortest }: FoundRun): readonly number[] {
  if (trace === undefined) return [Infinity];
  return [isShortest && !hasManyTicks(trace) ? -1 : trace.steps.length];
}

/**
 * Ranks the sets of runs (scopes) in which a property has no counterexample, to choose the one to
 * report. In order of importance, the best scope was declared by the user, has the tick nearest to
 * the declared one, is limited by budgets rather than by a bound on runs, cuts off no run before a
 * liveness goal, has the fewest limits, doesn't rest on samples of long waits, and covers the most.
 */
function rankOfScope({ within, notes }: NoRun, declared: Scope) {
  const { grid, ...limits } = within;
  return [
    Number(!isDeclared(within, declared)),
    (declared.grid?.tickMs ?? 0) - (grid?.tickMs ?? declared.grid?.tickMs ?? 0),
    // Prefer a scope with budgets that Faultline has chosen. Budgets limit only the stimuli and
    // timers that make the model grow, while a bound on runs limits all stimuli and timers.
    Number(includes({ ...(within.budgets && { budgets: within.budgets }) }, declared)),
    Number(notes?.cutOff !== undefined),
    Object.keys(limits).length,
    Number(grid?.sampledAfterMs !== undefined),
    -(grid?.untilMs ?? grid?.sampledAfterMs ?? Infinity),
    ...[limits.events, limits.depth, limits.copies, limits.rounds].map((max = Infinity) => -max),
  ];
}

/**
 * Ranks the reasons why a property is unknown, to choose the one to report. In this order, the best
 * has a violation or a livelock to show, isn't limited by a horizon, and has the longest ticks.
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
