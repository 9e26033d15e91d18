/** The searches of a portfolio that have ended. Their verdicts are in its ledger; this keeps their counts and their tables. */
import { partKey } from '../../coverage/coverage.ts';
import { groupedBy } from '../../maps.ts';
import {
  isCutShort,
  once,
  searchNames,
  unknownCoverage,
  type KnownSteps,
  type SearchOutcome,
  type SearchReport,
} from '../search.ts';
import type { Member, Portfolio } from './portfolio.ts';
import type { SearchKind } from './search-kinds.ts';

/** The outcomes of the searches of a portfolio, in the order in which they have ended. */
export class EndedSearches {
  readonly #portfolio: Portfolio;
  readonly #ended: { outcome: SearchOutcome; readonly kind: SearchKind }[] = [];

  constructor(portfolio: Portfolio) {
    this.#portfolio = portfolio;
  }

  add(outcome: SearchOutcome, kind: SearchKind): void {
    this.#ended.push({ outcome, kind });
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
      others.find(({ kind }) => covered ?? !this.#portfolio.needs((one) => !kind.decides(one))) ??
      {};
    return covered && outcome ? withDeadlocksOf(covered, outcome) : (covered ?? outcome);
  }

  /** The outcome of the last search, if that one has decided the model by itself. */
  get final(): SearchOutcome | undefined {
    const { outcome, kind } = this.#ended.at(-1) ?? {};
    const isWhole = kind?.proves === 'all states' && outcome?.covering === undefined;
    const isDecided =
      outcome?.ending === 'stopped' ||
      (outcome?.ending === 'complete' && this.#portfolio.open.length === 0);
    return isWhole && isDecided ? outcome : undefined;
  }

  /** Frees their states, because other searches need the memory. A limit on states has left enough. */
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
  outcome(ending: SearchOutcome['ending']): SearchOutcome {
    const { members, model, results, open } = this.#portfolio;
    const explicit = this.#ended.filter(({ kind }) => kind.stateCost !== undefined);
    const cut = explicit.find((one) => one.outcome.ending === ending) ?? explicit[0];
    const main =
      (this.final?.isExplored ? this.final : this.explored) ?? this.final ?? cut!.outcome;
    if (members.length === 1) return { ...main, ending };
    const properties = results.map((result) => {
      const own = main.properties.find(({ name }) => name === result.name);
      return own !== undefined && open.includes(own.name) ? own : result;
    });
    // Only the tables of the search that has decided a property are sure to have its questions.
    const byTables = groupedBy(
      properties,
      ({ name }) => this.#stepsFor(name) ?? main.knownSteps[0],
    );
    const tables = new Set([...main.knownSteps, ...byTables.keys()].filter((one) => !!one));
    const searches = searchNames.flatMap((name) => {
      const member = members.find(({ kind }) => kind.name === name);
      return member === undefined ? [] : reportOf(member);
    });
    return {
      ...main,
      model,
      properties,
      isBounded: main.isBounded || properties.some(({ copiesMax }) => copiesMax !== undefined),
      ending,
      knownSteps: [...tables].map((known) => ({
        ...known,
        properties: (byTables.get(known) ?? []).map(({ name }) => name),
      })),
      traces: searches.every(({ maybeLonger }) => maybeLonger.length === 0)
        ? 'shortest'
        : 'as found',
      searches,
    };
  }

  /** The steps of the search that has decided a property, if it has visited every state. */
  #stepsFor(name: string): KnownSteps | undefined {
    const { by } = this.#portfolio.entryFor(name) ?? {};
    const { outcome } = this.#ended.findLast(({ kind }) => kind.name === by) ?? {};
    return outcome?.knownSteps.find(({ isExplored }) => isExplored);
  }
}

function reportOf({ kind, standing, refusal, portfolio }: Member): SearchReport | [] {
  const { states, unsuited } = standing;
  const own = Object.keys(portfolio.model.properties)
    .flatMap((name) => portfolio.entryFor(name) ?? [])
    .filter(({ by }) => by === kind.name);
  if (states === 0 && own.length === 0 && (refusal ?? unsuited) === undefined) return [];
  return {
    name: kind.name,
    states,
    ...(unsuited !== undefined && { unsuited }),
    ...(refusal !== undefined && { refusal }),
    decided: own.map(({ property }) => property),
    maybeLonger: own.flatMap((one) => (one.kind === 'run' && !one.isShortest ? one.property : [])),
  };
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
