/**
 * The plain search, spread over several operating-system processes that each own a share of the
 * states.
 *
 * Proves: the same as the plain search, except for liveness properties, since no process has the
 * whole graph. States outside the constraint or at the maximum depth aren't tested for deadlocks.
 * Rests on: all processes having the same model and options, which they compare by hashes before
 * they begin.
 */
import type { AidedOptions, AsyncCheckOptions } from '../options.ts';
import {
  prepareSearch,
  realPath,
  resultOf,
  type CanonicalForm,
  type Features,
} from '../../engine/verdict/search-result.ts';
import type { Check } from '../../engine/explore/checks.ts';
import type { Ending } from '../../engine/explore/breadth-first.ts';
import { MergedForms } from '../../engine/system/forms/merged-forms.ts';
import { Merging } from '../../engine/system/forms/merging.ts';
import type { Model } from '../../protocol/model.ts';
import { ObsoleteReduction } from '../../engine/verdict/obsolete-reduction.ts';
import { ShardSearch, type PathFound } from './shard-search.ts';
import { knownStepsOf, unknownCoverage, type SearchOutcome } from '../outcome.ts';
import { SearchRun } from '../../engine/verdict/search-run.ts';
import type { ShardLink } from './shard-log.ts';
import { SpecError, traceAlong, verifyTrace, type Trace } from '../../engine/verdict/trace.ts';
import type { System } from '../../engine/system/system.ts';
import { betweenSlices } from '../slices.ts';
import { featuresFor } from '../plain/plain-run.ts';
import { growthUntil } from '../growth.ts';
import { isLiveness } from '../../protocol/property.ts';
import { mayStopTime } from '../../engine/verdict/time.ts';
import { modelParts } from '../../engine/verdict/checkpoint.ts';
import { safetyOf } from '../../engine/verdict/property-kinds.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';

/** The options of a search that is distributed over several operating-system processes. */
export interface ClusterOptions extends Omit<AsyncCheckOptions, 'symbolic'> {
  readonly link: ShardLink;
  /** Further inputs that have to be the same for all processes of the cluster, by name. */
  readonly inputs?: Readonly<Record<string, string>>;
  /**
   * Hashes a text. The processes of the cluster compare hashes, so that the spec itself isn't sent.
   */
  readonly digest: (text: string) => string;
  /**
   * The number of states that every process of the cluster explores on its own, to decide how to
   * divide the states. Only tests change it.
   */
  readonly sampledStates?: number;
}

/**
 * Thrown to leave a distributed search that was interrupted. `ClusterRun.run` catches it and
 * returns normally.
 */
class Interrupted extends Error {}

/** One process's share of a search that is distributed over several processes. */
export class ClusterRun {
  readonly #model: Model;
  readonly #options: ClusterOptions & AidedOptions;
  readonly #features: Features;
  readonly #merging: Merging;
  #system!: System;
  #search!: ShardSearch;
  #form: CanonicalForm | undefined;
  #checks: readonly Check[] = [];
  #ending: Ending | undefined;

  constructor(model: Model, options: ClusterOptions & AidedOptions) {
    this.#model = model;
    this.#options = options;
    // Keep all obsolete messages. Each process of the cluster sees only its own states, so none can
    // verify that dropping such messages is safe.
    const obsolete = new ObsoleteReduction(model, "a search of several processes can't drop them");
    this.#features = { ...featuresFor(options), obsolete };
    this.#merging = Merging.ofData(options.compareAll);
  }

  /**
   * Runs the distributed search. The search merges local states with equal data, such as objects
   * with keys in another order. It is repeated for as long as a chart or a property turns out to
   * tell merged states apart.
   */
  async run(): Promise<void> {
    try {
      for (let round = 0; ; round += 1) {
        this.#begin(round);
        await this.#search.run();
        for (const owner of this.#search.separated) this.#merging.separate(owner);
        if (this.#search.separated.length === 0 && this.#form?.isMistaken !== true) break;
      }
    } catch (error) {
      if (error instanceof Interrupted) return;
      throw error;
    }
    // Allow this process to compute new local steps on its own again, which building a trace may
    // need. The search is over, so the other processes needn't compute the same steps.
    this.#system.isFrozen = false;
    const { failure, ending } = this.#search;
    if (failure !== undefined) throw new SpecError(failure.error, this.#traceTo(failure));
    this.#ending = ending;
  }

  #begin(round: number): void {
    const { link, digest, isShortOfMemory, sampledStates } = this.#options;
    const prepared = prepareSearch(
      this.#model,
      { ...this.#options, workers: undefined },
      this.#features,
      this.#merging,
    );
    const { system } = prepared;
    this.#system = system;
    this.#form = prepared.form;
    this.#checks = prepared.search.checks;
    this.#search = new ShardSearch({
      ...prepared.search,
      link,
      round,
      about: this.#about(digest),
      isShortOfMemory,
      compare: () => {
        const known = this.#merging.apart;
        new MergedForms(system.stateSlots).finish();
        return this.#merging.apart.filter((owner) => !known.includes(owner));
      },
      pause: async () => {
        const progress = { ...this.#search.progress(), liveness: undefined };
        if (!(await betweenSlices(progress, this.#options))) throw new Interrupted();
      },
      sampledStates,
    });
  }

  /**
   * Hashes of the spec and the options that the result depends on, by name. The processes compare
   * them before they begin.
   */
  #about(digest: (text: string) => string): Readonly<Record<string, string>> {
    const { statesMax, depthMax, keepGoing, symmetry, compareAll, link, inputs } = this.#options;
    const shards = link.shardCount;
    const options = { statesMax, depthMax, keepGoing, symmetry, compareAll, shards };
    const parts = Object.entries({
      ...inputs,
      ...modelParts(this.#model),
      ...Object.fromEntries(
        Object.entries(options).map(([name, value]) => [`the option "${name}"`, String(value)]),
      ),
    });
    return Object.fromEntries(parts.map(([name, text]) => [name, digest(text)]));
  }

  /** The outcome. If the search was interrupted, the outcome so far. */
  outcome(): SearchOutcome {
    const ending = this.#ending ?? 'interrupted';
    const { stateSlots } = this.#system;
    const stopped = ending === 'complete' ? this.#stoppedTime() : undefined;
    const found = resultOf({
      model: this.#model,
      system: this.#system,
      form: this.#form,
      obsolete: this.#features.obsolete,
      search: this.#search,
      forms: new MergedForms(stateSlots),
      ending,
      traceAbout: (name) => this.#traceAbout(name),
      undecided: (_name, property) =>
        isLiveness(property)
          ? { why: 'a search of several processes decides no liveness properties' }
          : stopped,
    });
    const skipsDeadlocks = found.properties.some(
      (property) => hasTrait(property, 'readsDeadlocks') && property.verdict === 'holds in bounds',
    );
    return {
      ...found,
      growth: growthUntil(
        this.#search.ending ?? ending,
        stateSlots,
        this.#options.aids.probeGrowth,
      ),
      knownSteps: knownStepsOf(found, stateSlots),
      measureCoverage: unknownCoverage,
      doubts: skipsDeadlocks ? [{ kind: 'untested deadlocks' }] : [],
    };
  }

  /**
   * Looks for a loop in which time stops. No process of the cluster has the whole graph, so each
   * one searches the first states again on its own.
   */
  #stoppedTime(): ReturnType<SearchRun['stoppedTime']> {
    if (this.#model.time.timeouts !== 'timed') return undefined;
    const limits = { statesMax: stoppedTimeStatesMax, depthMax: this.#options.depthMax };
    const run = new SearchRun(
      { ...this.#model, properties: {} },
      limits,
      featuresFor({ aids: this.#options.aids }),
    );
    while (run.advance(stoppedTimeStatesMax));
    const isOpen = run.search.ending !== 'complete' && mayStopTime(this.#system);
    const why = `a cluster can't rule out that time stops after the first ${stoppedTimeStatesMax} states`;
    return run.stoppedTime() ?? (isOpen ? { why } : undefined);
  }

  #traceAbout(name: string): Trace | undefined {
    const index = safetyOf(this.#model).findIndex(([other]) => other === name);
    const finding = this.#search.findings.find(({ check }) => check === index);
    if (finding === undefined) return undefined;
    const trace = this.#traceTo(finding, this.#checks[index]);
    verifyTrace(trace);
    return trace;
  }

  /**
   * The trace along a path that the search has found.
   *
   * @param check - The check with a finding at the end of the path.
   */
  #traceTo({ path, last }: PathFound, check?: Check): Trace {
    return traceAlong(this.#model, this.#system, realPath(this.#form, { path, last, check }));
  }
}

/**
 * The number of states that each process of the cluster searches on its own for a loop in which
 * time stops.
 */
const stoppedTimeStatesMax = 100_000;
