import { partKey } from '../../coverage/coverage.ts';
import {
  endsSearch,
  expectedOf,
  verdictOn,
  type PropertyResult,
} from '../../engine/verdict/verdict.ts';
import { groupedBy } from '../../maps.ts';
import type { Model } from '../../protocol/model.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { Property } from '../../protocol/property.ts';
import {
  isCutShort,
  once,
  unknownCoverage,
  type KnownSteps,
  type SearchOutcome,
} from '../search.ts';
import type { EarlyTrace } from '../searches/sliced-search.ts';
import type { SearchKind } from './search-kinds.ts';
import { longWork } from './shares.ts';
import type { Member, Portfolio } from './portfolio.ts';

/**
 * The searches that can take turns. `reduced` is the explicit search without the messages that it infers to be obsolete.
 * `symmetric` also merges states that differ only by a permutation of symmetric processes. `covering` decides safety for any
 * number of equal messages, and `bounded` decides the other properties with a bound on these copies. If something keeps
 * growing, `cheapest` checks all runs up to a bound on timeouts and stimuli, and the `climb` samples longer runs. `zones`
 * decide safety for all times and counters. No result has a `long run`: that name remains for programs that mention it.
 */
export type SearchName = (typeof searchNames)[number] | 'long run';

/** In the order of a result's `searches`. */
const searchNames = [
  'plain',
  'symbolic',
  'reduced',
  'symmetric',
  'covering',
  'bounded',
  'cheapest',
  'climb',
  'walks',
  'zones',
] as const;

/** What one of the searches that took turns has done. */
export interface SearchReport {
  readonly name: SearchName;
  /** The number of states that it found. For random walks, the number of steps. */
  readonly states: number;
  /** The properties whose verdicts are from this search. */
  readonly decided: readonly string[];
  /** Those of them with a trace that may not be a shortest one. */
  readonly maybeLonger: readonly string[];
  /** Why it doesn't suit the model, if that has turned out: for example, symmetric processes that aren't alike. */
  readonly refusal?: string;
  /** For the covering search: why it wasn't used, or not for some properties. */
  readonly unsuited?: string;
}

interface Decision {
  readonly result: PropertyResult;
  readonly by: SearchKind;
  /** False if its trace may not be a shortest one. */
  readonly isShortest: boolean;
  /** The steps of the search, if it has visited every state. */
  readonly knownSteps?: KnownSteps | undefined;
}

/** The best result for each property of a model: a replayed trace, then a proof, then a result within a bound. */
export class Evidence {
  readonly #model: Model;
  readonly #decisions = new Map<string, Decision>();
  /** The outcomes of the searches that have ended, in that order. */
  readonly #ended: { outcome: SearchOutcome; readonly kind: SearchKind }[] = [];

  constructor(model: Model) {
    this.#model = model;
  }

  /** The names of the properties that no search has decided. */
  get open(): readonly string[] {
    return Object.keys(this.#model.properties).filter((name) => !this.#decisions.has(name));
  }

  /** Whether an open property passes a test. */
  needs(test: (property: Property) => boolean): boolean {
    return this.open.some((name) => test(this.#model.properties[name]!));
  }

  /** What is known about each property. */
  get results(): readonly PropertyResult[] {
    return Object.keys(this.#model.properties).map((name) => this.resultOf(name));
  }

  /** What is known about a property. */
  resultOf(name: string): PropertyResult {
    const { kind, says, source } = this.#model.properties[name]!;
    const expected = expectedOf(this.#model, name);
    const about = { name, kind, says, source, verdict: 'unknown', expected } as const;
    return this.#decisions.get(name)?.result ?? { ...about, trace: undefined };
  }

  /** Whether a counterexample may not be a shortest one. */
  get hasLongCounterexample(): boolean {
    return [...this.#decisions.values()].some(
      ({ result, isShortest }) => result.verdict === 'violated' && !isShortest,
    );
  }

  /** The results without a trace that only a bound has decided. */
  get withinBound(): readonly PropertyResult[] {
    return [...this.#decisions.values()].flatMap(({ by, result }) =>
      by.proves === 'within a bound' && !result.trace && result.verdict !== 'holds' ? result : [],
    );
  }

  /** The violations at which a check stops. */
  get finalViolations(): readonly PropertyResult[] {
    return [...this.#decisions].flatMap(([name, { result }]) =>
      result.verdict === 'violated' && endsSearch(this.#model, name) ? result : [],
    );
  }

  /** The outcome of a complete covering search. */
  get covered(): SearchOutcome | undefined {
    return this.#ended.find(({ outcome }) => outcome.covering !== undefined)?.outcome;
  }

  /** The last outcome that has explored the model. A bound only counts if no property is left for which it is too little. */
  get explored(): SearchOutcome | undefined {
    const { covered } = this;
    const others = this.#ended.filter(({ outcome }) => outcome.isExplored && outcome !== covered);
    const exact = others.filter(({ kind }) => kind.proves === 'all states');
    const { outcome } =
      exact.findLast((one) => one.outcome.ending === 'complete') ??
      exact[0] ??
      others.find(({ kind }) => covered ?? !this.needs((one) => !kind.decides(one))) ??
      {};
    return covered && outcome ? withDeadlocksOf(covered, outcome) : (covered ?? outcome);
  }

  /** The outcome of the last search, if that one has decided the model by itself. */
  get final(): SearchOutcome | undefined {
    const { outcome, kind } = this.#ended.at(-1) ?? {};
    const isWhole = kind?.proves === 'all states' && outcome?.covering === undefined;
    const isDecided =
      outcome?.ending === 'stopped' || (outcome?.ending === 'complete' && this.open.length === 0);
    return isWhole && isDecided ? outcome : undefined;
  }

  /** How a portfolio ends if it has all the verdicts that it needs. Without an end, `keepGoing` only waits for open properties. */
  endingByVerdicts(portfolio: Portfolio): SearchOutcome['ending'] | undefined {
    const { options, growth, first, work, isShared, limit } = portfolio;
    // A single search keeps its limit as its ending, even if it has found a cycle afterward.
    if (!isShared && limit !== undefined) return limit;
    const isDecided = this.open.length === 0;
    if (this.final !== undefined) return this.final.ending;
    const isRefuted = this.finalViolations.length > 0;
    if (isRefuted && options.keepGoing !== true) return 'stopped';
    if (isDecided && this.explored?.ending === 'complete') return 'complete';
    const hasNoEnd = (growth ?? first.standing.hasRepeats) && work > longWork / 3;
    return isRefuted && isDecided && hasNoEnd ? 'stopped' : undefined;
  }

  /** The traces that no search can improve. */
  get shortestTraces(): readonly EarlyTrace[] {
    return [...this.#decisions].flatMap(([name, { result, isShortest }]) =>
      result.trace !== undefined && isShortest ? { name, trace: result.trace, isShortest } : [],
    );
  }

  /** Takes a trace of a search that goes on. */
  addTrace({ name, trace, isShortest }: EarlyTrace, by: SearchKind): void {
    const property = this.#model.properties[name]!;
    const verdict = verdictOn(property, true, { complete: false, bounded: false });
    const { kind, says, source, expected } = this.resultOf(name);
    // A run may have gone beyond the horizon, or have real times. Its drift is counted in its own ticks.
    const { time, clocks, faults } = trace.model;
    const model = {
      ...this.#model,
      time,
      ...(this.#model.faults.drift && { faults }),
      ...(clocks && { clocks }),
    };
    const result = { name, kind, says, source, verdict, expected, trace: { ...trace, model } };
    this.#add({ result, by, isShortest: isShortest && !deliversObsolete(result, by) });
  }

  /** Takes all that a search has decided by its end. */
  addOutcome(outcome: SearchOutcome, by: SearchKind): void {
    const { properties, ending, traces, knownSteps } = outcome;
    this.#ended.push({ outcome, kind: by });
    for (const result of properties) {
      const isLeft =
        result.verdict === 'unknown' && (ending !== 'complete' || this.#isLeft(result, by));
      if (isLeft) continue;
      const isShortest =
        result.trace === undefined || (traces === 'shortest' && !deliversObsolete(result, by));
      this.#add({ result, by, isShortest, knownSteps: knownSteps.find((one) => one.isExplored) });
    }
  }

  /** Whether another search may decide what a complete one hasn't. Otherwise the model is the reason, such as its constraint. */
  #isLeft(result: PropertyResult, by: SearchKind): boolean {
    // Diagrams follow fewer states beyond the constraint than an explicit search does.
    const isTooMany =
      by.name === 'symbolic' && hasTrait(result, 'needsGoalSearch') && !result.cutOff;
    return isTooMany || !by.decides(this.#model.properties[result.name]!);
  }

  /** The first decision stands, unless the new one has a better trace, or needs no bound. */
  #add(decision: Decision): void {
    const { name, trace } = decision.result;
    const known = this.#decisions.get(name);
    const isBetter =
      trace !== undefined &&
      (known?.result.trace === undefined ||
        (!known.isShortest &&
          (decision.isShortest || trace.steps.length < known.result.trace.steps.length)));
    const isExact = known?.result.copiesMax !== undefined && decision.result.verdict === 'holds';
    if (known === undefined || isBetter || isExact) this.#decisions.set(name, decision);
  }

  /** Frees the states of the searches that have ended, because others need the memory. A limit on states has left enough. */
  freeStates(needsCoverage: boolean): void {
    for (const ended of this.#ended) {
      const { outcome } = ended;
      if (outcome.run === undefined || outcome.ending === 'statesMax') continue;
      // Until it is computed, the coverage keeps all states in memory.
      const measureCoverage =
        !isCutShort(outcome.ending) || needsCoverage ? outcome.measureCoverage : unknownCoverage;
      measureCoverage();
      const knownSteps =
        outcome.ending === 'bytesMax' && !outcome.isExplored ? [] : outcome.knownSteps;
      ended.outcome = { ...outcome, knownSteps, measureCoverage, run: undefined };
    }
  }

  /** The outcome of all searches together, with the counts of the one that has come furthest. */
  outcomeOf({ members }: Portfolio, ending: SearchOutcome['ending']): SearchOutcome {
    const explicit = this.#ended.filter(({ kind }) => kind.stateCost !== undefined);
    const cut = explicit.find((one) => one.outcome.ending === ending) ?? explicit[0];
    const main =
      (this.final?.isExplored ? this.final : this.explored) ?? this.final ?? cut!.outcome;
    if (members.length === 1) return { ...main, ending };
    const names = Object.keys(this.#model.properties);
    const decisions = names.flatMap((name) => this.#decisions.get(name) ?? []);
    const properties = names.map((name) => {
      const own = main.properties.find((property) => property.name === name);
      return own === undefined || this.#decisions.has(name) ? this.resultOf(name) : own;
    });
    // Only the tables of the search that has decided a property are sure to have its questions.
    const byTables = groupedBy(
      properties,
      ({ name }) => this.#decisions.get(name)?.knownSteps ?? main.knownSteps[0],
    );
    const tables = new Set([...main.knownSteps, ...byTables.keys()].filter((one) => !!one));
    return {
      ...main,
      model: this.#model,
      properties,
      isBounded: main.isBounded || properties.some(({ copiesMax }) => copiesMax !== undefined),
      ending,
      knownSteps: [...tables].map((known) => ({
        ...known,
        properties: (byTables.get(known) ?? []).map(({ name }) => name),
      })),
      traces: decisions.every(({ isShortest }) => isShortest) ? 'shortest' : 'as found',
      searches: searchNames.flatMap((name) => {
        const member = members.find(({ kind }) => kind.name === name);
        const own = decisions.filter(({ by }) => by === member?.kind);
        return member === undefined ? [] : reportOf(member, own);
      }),
    };
  }
}

function reportOf(
  { kind, standing: { states, unsuited }, refusal }: Member,
  own: readonly Decision[],
): SearchReport | [] {
  if (states === 0 && (refusal ?? unsuited) === undefined) return [];
  return {
    name: kind.name,
    states,
    ...(unsuited !== undefined && { unsuited }),
    ...(refusal !== undefined && { refusal }),
    decided: own.map(({ result }) => result.name),
    maybeLonger: own.flatMap(({ result, isShortest }) => (isShortest ? [] : result.name)),
  };
}

function deliversObsolete(property: PropertyResult, by: SearchKind): boolean {
  return hasTrait(property, 'readsDeadlocks') && by.dropsObsolete === true;
}

/** Adds to the outcome of a covering search what only a search of single states has seen: deadlocks, and premises that read messages. */
function withDeadlocksOf(covered: SearchOutcome, other: SearchOutcome): SearchOutcome {
  const measureCoverage = once(() => {
    const coverage = covered.measureCoverage();
    const known = new Set(coverage.items.map(partKey));
    const premises = other
      .measureCoverage()
      .items.filter((item) => item.kind === 'premise' && !known.has(partKey(item)));
    return { ...coverage, items: [...coverage.items, ...premises] };
  });
  return {
    ...covered,
    endStates: other.endStates,
    measureCoverage,
    ...(other.bound && {
      isBounded: true,
      doubts: [...(covered.doubts ?? []), ...(other.doubts ?? [])],
    }),
  };
}
