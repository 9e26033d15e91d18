import {
  endsSearch,
  expectedOf,
  verdictOn,
  type PropertyResult,
} from '../engine/verdict/verdict.ts';
import { groupedBy } from '../maps.ts';
import type { Model } from '../protocol/model.ts';
import { hasTrait } from '../protocol/property-scopes.ts';
import { isLiveness } from '../protocol/property.ts';
import type { EarlyTrace, SearchName } from './contenders.ts';
import type { KnownSteps, SearchOutcome } from './search.ts';
import { provesLiveness } from './turn-shares.ts';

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
  readonly by: SearchName;
  /** False if its trace may not be a shortest one. */
  readonly isShortest: boolean;
  /** The steps of the search, if it has visited every state. */
  readonly knownSteps?: KnownSteps | undefined;
}

/** Collects the verdicts of several searches of one model. */
export class Decisions {
  readonly #model: Model;
  readonly #decisions = new Map<string, Decision>();

  constructor(model: Model) {
    this.#model = model;
  }

  /** The names of the properties that no search has decided. */
  get open(): readonly string[] {
    return Object.keys(this.#model.properties).filter((name) => !this.#decisions.has(name));
  }

  /** What is known about a property. */
  resultOf(name: string): PropertyResult {
    const { kind, says, source } = this.#model.properties[name]!;
    const expected = expectedOf(this.#model, name);
    const unknown = {
      name,
      kind,
      says,
      source,
      verdict: 'unknown',
      expected,
      trace: undefined,
    } as const;
    return this.#decisions.get(name)?.result ?? unknown;
  }

  /** Whether a counterexample may not be a shortest one. */
  get hasLongCounterexample(): boolean {
    return [...this.#decisions.values()].some(
      ({ result, isShortest }) => result.verdict === 'violated' && !isShortest,
    );
  }

  /** Whether a violation was found at which a check stops. */
  get hasFinalViolation(): boolean {
    return [...this.#decisions].some(
      ([name, { result }]) => result.verdict === 'violated' && endsSearch(this.#model, name),
    );
  }

  /** The traces that no search can improve. */
  get shortestTraces(): readonly EarlyTrace[] {
    return [...this.#decisions].flatMap(([name, { result, isShortest }]) =>
      result.trace !== undefined && isShortest ? { name, trace: result.trace, isShortest } : [],
    );
  }

  /** Takes a trace of a search that goes on. */
  addTrace({ name, trace, isShortest }: EarlyTrace, by: SearchName): void {
    const property = this.#model.properties[name]!;
    const verdict = verdictOn(property, true, { complete: false, bounded: false });
    const { kind, says, source, expected } = this.resultOf(name);
    const result = { name, kind, says, source, verdict, expected, trace };
    this.#add({ result, by, isShortest: isShortest && !deliversObsolete(result, by) });
  }

  /** Takes all that a search has decided by its end. */
  addOutcome({ properties, ending, traces, knownSteps }: SearchOutcome, by: SearchName): void {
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
  #isLeft({ name, why }: PropertyResult, by: SearchName): boolean {
    if (why?.startsWith('the symbolic search') === true) return true;
    return isLiveness(this.#model.properties[name]!) && !provesLiveness(by);
  }

  /** The first decision stands, unless the new one has a better trace, or needs no bound. */
  #add(decision: Decision): void {
    const { name, trace } = decision.result;
    const known = this.#decisions.get(name);
    const isBetter =
      trace !== undefined &&
      (known?.result.trace === undefined || (decision.isShortest && !known.isShortest));
    const isExact = known?.result.copiesMax !== undefined && decision.result.verdict === 'holds';
    if (known === undefined || isBetter || isExact) this.#decisions.set(name, decision);
  }

  /**
   * The outcome of all searches together.
   *
   * @param main - The outcome of the search whose counts it has.
   */
  outcomeWith(
    main: SearchOutcome,
    ending: SearchOutcome['ending'],
    searches: readonly Omit<SearchReport, 'decided' | 'maybeLonger'>[],
  ): SearchOutcome {
    const names = Object.keys(this.#model.properties);
    const decisions = names.flatMap((name) => this.#decisions.get(name) ?? []);
    const properties = names.map((name) => {
      const own = main.properties.find((property) => property.name === name);
      return own === undefined || this.#decisions.has(name) ? this.resultOf(name) : own;
    });
    const namesOf = (some: readonly Decision[]) => some.map(({ result }) => result.name);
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
      searches: searches.map((search) => {
        const own = decisions.filter(({ by }) => by === search.name);
        const maybeLonger = namesOf(own.filter(({ isShortest }) => !isShortest));
        return { ...search, decided: namesOf(own), maybeLonger };
      }),
    };
  }
}

/** The trace to a deadlock also delivers the obsolete messages. Another deadlock may have fewer of them. */
function deliversObsolete(property: PropertyResult, by: SearchName): boolean {
  return hasTrait(property, 'readsDeadlocks') && ['reduced', 'symmetric', 'bounded'].includes(by);
}
