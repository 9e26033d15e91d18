import type { Climb, ConfirmedGrowth } from '../../climb/climb.ts';
import { newInference, type Inference } from '../../engine/system/live-messages.ts';
import type { FaultlineError } from '../../errors.ts';
import type { Model } from '../../protocol/model.ts';
import type { AsyncCheckOptions } from '../check.ts';
import { endsSearch, type PropertyResult } from '../../engine/verdict/verdict.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import type { Property } from '../../protocol/property.ts';
import { verdictOnProperties } from '../conclude.ts';
import { entriesOf } from '../entries.ts';
import {
  isFullScope,
  judge,
  ofKind,
  resultsFrom,
  type Ledger,
  type LedgerEntry,
} from '../ledger.ts';
import { isCutShort, type EarlyEnding, type SearchName, type SearchOutcome } from '../search.ts';
import type { EarlyTrace, SlicedSearch, Standing } from '../searches/sliced-search.ts';
import { Reached } from '../searches/reached.ts';
import type { Scheduler } from './scheduler.ts';
import type { SearchKind } from './search-kinds.ts';
import { EndedSearches } from './ended-searches.ts';
import type { TimeNotes, Timing } from './timings.ts';

/** A search in a portfolio, with its account of work. */
export interface Member {
  readonly kind: SearchKind;
  readonly portfolio: Portfolio;
  /** Undefined once it has left, which frees its memory. */
  search?: SlicedSearch | undefined;
  /** How far it had come after its last turn. */
  standing: Standing;
  /** Its work so far, with its local steps. */
  work: number;
  /** Its part of the next turns. 0 during its trial, which it doesn't pay for. */
  share: number;
  /** The work that its share has earned, and that it hasn't done. The member with the most is next. */
  credit: number;
  /** Whether it has given its memory to a more promising member. It starts again if all others fail. */
  isPostponed?: boolean;
  /** Why it doesn't suit the model, if an error has shown that. */
  refusal?: string;
}

/** The searches that treat time in the same way, and so search the same model. */
export class Portfolio {
  readonly check: Scheduler;
  readonly timing: Timing;
  readonly model: Model;
  readonly options: AsyncCheckOptions;
  readonly notes: TimeNotes;
  /** Whether its ticks are shorter than the declared ones. */
  readonly isFiner: boolean;
  readonly ended = new EndedSearches(this);
  /** What its searches have found in its own model. They read it to know which properties are left. */
  readonly entries: LedgerEntry[] = [];
  /** What it appends to the ledger of the check. Empty until it is closed. */
  report: Ledger = [];
  #results: { readonly count: number; readonly all: readonly PropertyResult[] } | undefined;
  /** What all its searches learn about obsolete messages. */
  readonly inference: Inference;
  /** It is shared by all portfolios with the same tick. */
  readonly reached: Reached;
  /** In the order in which they have entered. */
  readonly members: Member[] = [];
  /** The work of all members, also before the model had to change. */
  work = 0;
  /** The part of that work to which the caller's limit on work applies. */
  limitedWork = 0;
  /** The work at which a member could last prove something, and at which one last stored single states. */
  readonly workAtLast = { prover: 0, explicit: 0 };
  /** Whether other searches may join the first one. */
  isShared = false;
  /** Looks for growth, once the portfolio has taken a while. */
  climb: Climb | undefined;
  /** An error in the spec that another search has met. The plain search may stop at a violation before it gets there. */
  error: FaultlineError | undefined;
  /** The last limit of the caller that has ended one of its searches. */
  limit: EarlyEnding | undefined;
  isOpen = true;
  /** What it has found, once it is closed. Undefined if an error has ended it. */
  outcome: SearchOutcome | undefined;

  constructor(
    check: Scheduler,
    { timing, model, options, notes }: Pick<Portfolio, 'timing' | 'model' | 'options' | 'notes'>,
  ) {
    this.check = check;
    this.isFiner = model.time.tick !== check.model.time.tick;
    this.reached = this.isFiner ? new Reached() : check.reached;
    this.timing = timing;
    this.model = model;
    this.options = options;
    this.notes = notes;
    this.inference = newInference(model.processes.length);
  }

  /** What keeps growing, as far as the climb knows. */
  get growth(): ConfirmedGrowth | undefined {
    return this.climb?.growth;
  }

  get first(): Member {
    return this.members[0]!;
  }

  get running(): readonly Member[] {
    return this.members.filter(({ search }) => search !== undefined);
  }

  /** The member of a kind, while it runs. */
  member(name: SearchName): Member | undefined {
    return this.members.find(({ kind, search }) => kind.name === name && search !== undefined);
  }

  /** A proved lower bound on the number of reachable states. */
  get statesMin(): number {
    return Math.max(...this.members.map(({ standing }) => standing.statesMin ?? 0));
  }

  /** The outcome, if the searches have decided every property or stopped at a violation. */
  get decided(): SearchOutcome | undefined {
    const { outcome, notes } = this;
    return outcome && !isCutShort(outcome.ending) && notes.why === undefined ? outcome : undefined;
  }

  /** The limit of the caller that has kept it from a decision, if one has. */
  get cutBy(): EarlyEnding | undefined {
    return this.decided === undefined ? this.limit : undefined;
  }

  /** What its entries say about each property. */
  get results(): readonly PropertyResult[] {
    const { entries, model } = this;
    if (this.#results?.count !== entries.length)
      this.#results = { count: entries.length, all: resultsFrom(entries, model) };
    return this.#results.all;
  }

  /** The entry that decides a property. */
  entryFor(name: string): ReturnType<typeof judge>['entry'] {
    return judge(this.entries, name, showsWitness(this.model.properties[name]!.kind)).entry;
  }

  /** The names of the properties that have no entry. */
  get open(): readonly string[] {
    return Object.keys(this.model.properties).filter(
      (name) => !this.entries.some((one) => 'property' in one && one.property === name),
    );
  }

  /** Whether an open property passes a test. */
  needs(test: (property: Property) => boolean): boolean {
    return this.open.some((name) => test(this.model.properties[name]!));
  }

  /** The violations at which it stops. */
  get finalViolations(): readonly PropertyResult[] {
    return this.results.filter(
      ({ name, verdict }) => verdict === 'violated' && endsSearch(this.model, name),
    );
  }

  /** The traces that no search can improve. */
  get shortestTraces(): readonly EarlyTrace[] {
    return ofKind(this.entries, 'run').flatMap(({ property: name, trace, isShortest }) =>
      trace !== undefined && isShortest ? { name, trace, isShortest } : [],
    );
  }

  /** Whether a counterexample may not be a shortest one. */
  get hasLongCounterexample(): boolean {
    const shortest = this.shortestTraces.map(({ name }) => name);
    return this.results.some(
      ({ name, verdict, trace }) => verdict === 'violated' && trace && !shortest.includes(name),
    );
  }

  /** The results without a trace that only a bound has decided. */
  get withinBound(): readonly PropertyResult[] {
    return this.results.filter(({ name, trace, verdict }) => {
      const by = trace || verdict === 'holds' ? undefined : this.entryFor(name)?.by;
      return this.members.some(({ kind }) => kind.name === by && kind.proves === 'within a bound');
    });
  }

  /** Appends a trace of a search that goes on. */
  addTrace({ name: property, trace, isShortest }: EarlyTrace, kind: SearchKind): void {
    // A run may have gone beyond the horizon, or have real times. Its drift is counted in its own ticks.
    const { time, clocks, faults } = trace.model;
    const model = {
      ...this.model,
      time,
      ...(this.model.faults.drift && { faults }),
      ...(clocks && { clocks }),
    };
    const run = { kind: 'run', property, by: kind.name, isShortest } as const;
    this.#append({ ...run, trace: { ...trace, model } }, kind);
  }

  /** Appends all that a search has decided by its end. It leaves a property open if another search may decide it. */
  addOutcome(outcome: SearchOutcome, kind: SearchKind): void {
    const { open } = this;
    this.ended.add(outcome, kind);
    for (const entry of entriesOf(outcome, kind.name)) {
      // What one search couldn't decide doesn't pass within the bound of another.
      const isTooWeak =
        entry.kind === 'no run' &&
        !isFullScope(entry.within) &&
        this.entryFor(entry.property)?.kind === 'undecided';
      if (isTooWeak) continue;
      if (entry.kind !== 'undecided') this.#append(entry, kind);
      else if (outcome.ending === 'complete' && open.includes(entry.property)) {
        const property = this.model.properties[entry.property]!;
        // Diagrams follow fewer states beyond the constraint than an explicit search does.
        const isTooMany =
          kind.name === 'symbolic' && hasTrait(property, 'needsGoalSearch') && !entry.notes?.cutOff;
        if (kind.decides(property) && !isTooMany) this.#append(entry, kind);
      }
    }
  }

  #append(entry: LedgerEntry, { dropsObsolete }: SearchKind): void {
    const mayBeLonger =
      entry.kind === 'run' &&
      dropsObsolete === true &&
      hasTrait(this.model.properties[entry.property], 'readsDeadlocks');
    this.entries.push(mayBeLonger ? { ...entry, isShortest: false } : entry);
  }
}

/** The portfolios of a timing, in the order in which they have opened. */
export function portfoliosOf(
  { portfolios }: Scheduler,
  name: Timing['name'],
): readonly Portfolio[] {
  return portfolios.filter(({ timing }) => timing.name === name);
}

/** The last portfolio of a timing. */
export function portfolioOf(check: Scheduler, name: Timing['name']): Portfolio | undefined {
  return portfoliosOf(check, name).at(-1);
}

/** Whether a search is complete, and has found no unexpected violation. */
export function isUnviolated(outcome: SearchOutcome | undefined): boolean {
  return outcome?.ending === 'complete' && verdictOnProperties(outcome) !== 'violated';
}

/** Whether aging has decided without a bound on copies. A search up to a horizon can go beyond that bound. */
export function isExact({ decided, withinBound }: Portfolio): boolean {
  return decided !== undefined && !(isUnviolated(decided) && withinBound.length > 0);
}
