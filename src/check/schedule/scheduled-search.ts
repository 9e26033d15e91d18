/** The record that the schedule keeps of each search that has started. */
import type { CheckProgress } from '../../engine/verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';
import type { Property } from '../../protocol/property.ts';
import type { Ledger } from '../../searches/ledger-entry.ts';
import type { FactOf, ModelFact } from '../../searches/model-facts.ts';
import type { EarlyEnding, SearchName, SearchOutcome } from '../../searches/outcome.ts';
import { askingOnly, noProgress, type SearchStatus } from '../../searches/sliced-search.ts';
import { searchTable, type RowId, type SearchRow } from './table.ts';
import type { Variant } from './variant.ts';

/** How much of the work a running search gets. */
export interface WorkShare {
  /** The running searches get work in proportion to their weights. */
  readonly weight: number;
  /** Whether the check waits for this search. The check ends once it waits for no search. */
  readonly isAwaited: boolean;
  /** Whether the search is on trial, so that no further prover starts. */
  readonly isTrial?: true;
}

/**
 * The record of one search on one variant: its share, its work and its findings. It remains after
 * the search has ended.
 */
export class ScheduledSearch {
  readonly id: RowId;
  readonly row: SearchRow;
  /** The name in results. */
  readonly name: SearchRow['name'];
  readonly variant: Variant;
  /**
   * A `postponed` search has given its memory to a more promising one, and starts again if all
   * others fail. An `abandoned` search was stopped before it had finished.
   */
  state: 'running' | 'postponed' | 'finished' | 'abandoned' = 'running';
  /** The share of the work that the search has last been given. Undefined if it is to end. */
  share: WorkShare | undefined;
  /** The work that the search has done in all its turns. `workOf` defines the unit. */
  work = 0;
  status: SearchStatus = { states: 0 };
  progress: CheckProgress = noProgress;
  /** What the search knew about the model after its last turn. */
  facts: readonly ModelFact[] = [];
  /** The counterexamples, scopes and suspicions that the search has contributed to the verdicts. */
  entries: Ledger = [];
  outcome: SearchOutcome | undefined;
  /** The caller's limit that has ended the search, such as `statesMax`. */
  limit: EarlyEnding | undefined;
  /** Why the search doesn't suit the model, if an error has shown that. */
  refusal: string | undefined;
  /** The variant's model, without the properties that the search leaves to others. */
  model: Model;

  constructor(id: RowId, variant: Variant) {
    this.id = id;
    this.row = searchTable[id];
    this.name = this.row.name === 'plain' ? nameOfPlain(variant) : this.row.name;
    this.variant = variant;
    this.model = variant.model;
    for (const [name, property] of Object.entries(variant.model.properties))
      if (this.row.leavesOut?.(property, variant.model) === true) this.leaveOut(name);
  }

  /** Leaves a property to the other searches. */
  leaveOut(name: string): void {
    const others = Object.keys(this.model.properties).filter((one) => one !== name);
    this.model = askingOnly(this.model, others);
  }

  /** The property that hinders this search, if it should start again without that one. */
  get hindrance(): string | undefined {
    const { hinderedBy: name } = this.status;
    if (name === undefined || !Object.hasOwn(this.model.properties, name)) return undefined;
    const { open, model } = this.variant;
    const hasOthers = open.some((one) => one !== name && this.decides(model.properties[one]!));
    const mayLeave = this.row.givesUpHindrances === true || !open.includes(name);
    return hasOthers && mayLeave ? name : undefined;
  }

  /** Whether this search can decide a property. */
  decides(property: Property): boolean {
    const isAsked =
      this.model === this.variant.model || Object.values(this.model.properties).includes(property);
    return isAsked && (this.row.decides?.(property) ?? true);
  }

  /** The fact of one kind that this search has found out, if any. */
  fact<Kind extends ModelFact['kind']>(kind: Kind): FactOf<Kind> | undefined {
    return this.facts.find((fact): fact is FactOf<Kind> => fact.kind === kind);
  }

  /** Whether this search has found out a fact of one kind. */
  knows(kind: ModelFact['kind']): boolean {
    return this.fact(kind) !== undefined;
  }

  /** Lets a postponed search begin again from the initial states. */
  restart(): void {
    this.state = 'running';
    this.work = 0;
    this.status = { states: 0 };
    this.facts = [];
  }
}

/** The name of the search that the options put in the place of the plain search. */
function nameOfPlain({ check, options, isPrimary }: Variant): SearchName {
  const named = isPrimary ? check.settings.named?.name : undefined;
  return named ?? (options.eventsMax === undefined ? 'plain' : 'cheapest');
}

/**
 * Whether a search may still give a proof: it is of a kind that can, and it is running or may start
 * again.
 */
export function mayProve({ row, state }: ScheduledSearch): boolean {
  return row.proves !== 'nothing' && (state === 'running' || state === 'postponed');
}

/** Whether a search takes random runs that the check doesn't wait for. */
export function isBackgroundSampling({ row, share }: ScheduledSearch): boolean {
  return row.proves === 'nothing' && share?.isAwaited !== true;
}

/** The entries that some searches have contributed to the verdicts. */
export function entriesOfSearches(searches: readonly ScheduledSearch[]): Ledger {
  return searches.flatMap(({ entries }) => entries);
}
