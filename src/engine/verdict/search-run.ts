import { FaultlineError } from '../../base/errors.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { BreadthFirst } from '../explore/breadth-first.ts';
import type { Check, Finding } from '../explore/checks.ts';
import { finish, type Pausable } from '../explore/pausable.ts';
import { OutdatedSearch } from '../explore/saved-search.ts';
import type { Model } from '../../protocol/model.ts';
import { isLiveness, type Property } from '../../protocol/property.ts';
import { MergedForms } from '../system/forms/merged-forms.ts';
import { Merging } from '../system/forms/merging.ts';
import { initialStates } from '../system/steps.ts';
import { System } from '../system/system.ts';
import { modelParts, requireSameModel, type CheckSnapshot, type SavedCheck } from './checkpoint.ts';
import { LivenessCheck, type CompiledLiveness } from './liveness.ts';
import type { ObsoleteReduction } from './obsolete-reduction.ts';
import { compileLiveness, isOutOfMemory, safetyOf, testPathEnd } from './property-kinds.ts';
import type { RunBound } from './run-bound.ts';
import {
  needsLaterTimes,
  prepareSearch,
  realPath,
  resultOf,
  type CanonicalForm,
  type Features,
} from './search-result.ts';
import { stoppedTime, timeStops } from './time.ts';
import {
  longRunSteps,
  notReplayed,
  retraceInSlices,
  storedPath,
  SpecError,
  traceInSlices,
  verifyInSlices,
  verifyTrace,
  type Trace,
} from './trace.ts';
import { TracesWithObsolete } from './trace-with-obsolete.ts';
import type { CheckProgress, PropertyResult, SearchOptions, SearchResult } from './verdict.ts';
import { DataTooLarge, isDataTooLarge } from '../../protocol/values/data-size.ts';

/** The codes of the errors that a property can throw in a state. */
const propertyErrorCodes: ReadonlySet<string> = new Set(['FL206', 'FL301', 'FL302']);

/**
 * Why a property is undecided if its only counterexample depends on dropping surplus copies of
 * messages.
 */
export const needsMoreCopies = {
  why: 'it depends on how many equal messages are in flight',
} as const;

/** A search of a model, with its compiled properties. */
interface Search {
  readonly system: System;
  readonly search: BreadthFirst;
  /** Merges symmetric states. Undefined without symmetry reduction. */
  readonly form: CanonicalForm | undefined;
  /** The properties that the search itself decides. */
  readonly checks: readonly Check[];
  /** Decides the liveness properties once the search has found every state. */
  readonly liveness: LivenessCheck;
  readonly compiled: ReadonlyMap<string, CompiledLiveness>;
  /** Verifies that the states which the search has merged behave alike. */
  readonly forms: MergedForms;
  /** Puts obsolete messages and surplus copies back into traces, if the search drops them. */
  readonly traces: TracesWithObsolete | undefined;
  /** The properties whose counterexample has been confirmed with the obsolete messages put back. */
  readonly confirmed: Set<string>;
  /**
   * Whether the complete search has a state from which time can never pass. Undefined until it is
   * computed.
   */
  timeStops?: boolean;
}

/**
 * A search of a model that advances in slices. It decides every kind of property.
 *
 * It merges states whose data is equal. Before it reports a result, it verifies that no chart or
 * property distinguishes the merged states. If one does, the check restarts, with a new `system`
 * and a new `search`. It also restarts if dropping obsolete messages turns out to matter.
 */
export class SearchRun {
  readonly model: Model;
  /** The error about a context or message whose size has ended the search. @internal */
  tooLarge: DataTooLarge | undefined;
  readonly #options: SearchOptions;
  readonly #features: Features;
  readonly #merging: Merging;
  readonly #obsolete: ObsoleteReduction | undefined;
  /** The names of the properties that the search itself decides, in the order of its checks. */
  readonly #names: readonly string[];
  #ending: SearchResult['ending'] | undefined;
  #current: Search;
  /** A generator that does the remaining work of the check. */
  #work: Pausable<void>;
  /** The number of states to expand before the next pause. */
  #slice = 0;
  /** Whether merged states are being compared. */
  #isComparing = false;
  #isFirstSearch = true;
  #isInSlice = false;
  /** A generator that restores a saved search. Undefined once that is done. */
  #restoring: Pausable<void> | undefined;
  /**
   * The long counterexamples and witnesses that have been replayed, each with its trace, or
   * undefined if the trace couldn't be built.
   */
  readonly #replayed = new WeakMap<Finding | Trace, Trace | undefined>();
  /** The result of `#confirm` for each trace. */
  readonly #isConfirmed = new WeakMap<Trace, boolean>();
  #parts: CheckSnapshot['model'] | undefined;

  /**
   * @throws FaultlineError `FL303` or `FL305` for an invalid liveness property, `FL406` for a
   *   checkpoint of another model.
   */
  constructor(model: Model, options: SearchOptions, features: Features) {
    this.model = model;
    this.#options = options;
    this.#features = features;
    this.#merging = Merging.ofData(options.compareAll);
    // Don't merge states if stored timestamps move with each tick, because only one representation
    // of a merged state would be updated.
    if (model.clocks?.ages !== undefined) {
      for (const { role } of model.processes) this.#merging.separate(role);
      for (const { id } of model.monitors) this.#merging.separate(`monitor ${id}`);
    }
    this.#obsolete = features.obsolete;
    this.#names = safetyOf(model).map(([name]) => name);
    this.#current = this.#newSearch();
    this.#work = this.#decide();
    const { saved } = options.checkpoint ?? {};
    this.#restoring = saved && this.#restore(saved);
    if (options.isPauseDue === undefined) this.#advanceRestoring();
  }

  get system(): System {
    return this.#current.system;
  }

  get search(): BreadthFirst {
    return this.#current.search;
  }

  /** Merges symmetric states. Undefined without symmetry reduction. @internal */
  get canonicalForm(): CanonicalForm | undefined {
    return this.#current.form;
  }

  /** Verifies that the states which the search has merged behave alike. @internal */
  get forms(): MergedForms {
    return this.#current.forms;
  }

  get #hasParents(): boolean {
    return this.#options.search !== 'depth-first' || this.#options.order !== undefined;
  }

  /**
   * Restores a saved search. If another version of Faultline saved it, the search may start from
   * the beginning instead.
   */
  *#restore(saved: SavedCheck): Pausable<void> {
    const { checkpoint } = this.#options;
    try {
      requireSameModel(saved, modelParts(this.model, checkpoint?.code));
      yield* this.search.restore(saved.search);
    } catch (error) {
      if (!(error instanceof OutdatedSearch) || checkpoint?.startAgain === undefined) throw error;
      checkpoint.startAgain(error);
      this.#current = this.#newSearch();
    }
  }

  /** Restores the saved search until a pause is due. Returns whether there is more to restore. */
  #advanceRestoring(): boolean {
    while (this.#restoring?.next().done === false)
      if (this.#options.isPauseDue?.() === true) return true;
    this.#restoring = undefined;
    return false;
  }

  #newSearch(): Search {
    const { model } = this;
    const options = this.#options;
    const prepared = prepareSearch(model, options, this.#features, this.#merging);
    const { system, form } = prepared;
    const search = new BreadthFirst({
      ...prepared.search,
      isSaved: options.checkpoint !== undefined,
      hasParents: this.#hasParents,
      // Threads need stored parents, to choose the same path to a state as a single thread would.
      workers: this.#hasParents && options.order === undefined ? options.workers : undefined,
      ...(options.shape && { shape: options.shape }),
    });
    // Skip liveness under symmetry reduction, because a cycle of representatives may not be a cycle
    // of the protocol.
    const asked = form === undefined ? Object.entries(model.properties) : [];
    const compiled = new Map(
      asked.flatMap(([name, property]) =>
        isLiveness(property) ? [[name, compileLiveness(system, name, property)] as const] : [],
      ),
    );
    const liveness = new LivenessCheck(system, search, compiled);
    const forms = new MergedForms(system.stateSlots);
    const drops = system.stateSlots.obsolete !== undefined || options.copies?.beyond === 'lost';
    const traces = drops ? new TracesWithObsolete(system, this.#features) : undefined;
    const { checks } = prepared.search;
    return {
      system,
      search,
      form,
      checks,
      liveness,
      compiled,
      forms,
      traces,
      confirmed: new Set(),
    };
  }

  /**
   * Expands about `states` more states. Once all states are found, it decides part of the liveness
   * properties instead, or compares some merged states. Running out of memory ends the check like a
   * limit.
   *
   * @returns Whether there is more to do.
   * @throws SpecError for an error in a chart or a property.
   */
  advance(states: number): boolean {
    if (this.#advanceRestoring()) return true;
    this.#slice = states;
    try {
      this.#work.next();
    } catch (error) {
      const hasState = !this.#isComparing;
      this.#isInSlice = false;
      this.#isComparing = false;
      // Initial data that is too large is an error, because no bound could help.
      if (!isOutOfMemory(error) || (isDataTooLarge(error) && this.search.store.count === 0)) {
        // The error may occur only because distinguishable states were merged.
        if (this.restartIfRefuted() || this.#restartIfDroppingMatters()) return true;
        throw hasState ? this.#withTrace(error) : error;
      }
      if (error instanceof DataTooLarge) this.tooLarge = error;
      this.#ending = 'bytesMax';
    }
    // Only consider a restart between slices, so that what is inferred about obsolete messages
    // doesn't depend on when the search pauses.
    if (this.#isInSlice && this.#obsolete?.isInferred === true) return true;
    if (this.#restartIfDroppingMatters()) return true;
    return this.#ending === undefined || this.#isComparing;
  }

  /** The parts of the check in their order, with a pause after each slice. */
  *#decide(): Pausable<void> {
    const { search, liveness, forms } = this.#current;
    if (search.progress().depth === 0) this.#probeInitialStates();
    while (yield* this.#expandSlice()) {
      yield* this.#replayLongRuns();
      // Don't risk an early restart if there is a checkpoint, because only the first search can be
      // saved.
      if (this.#options.checkpoint === undefined) yield* forms.compareEarly(search.store.count);
      if (forms.isRefuted) this.#restart();
      yield;
    }
    if (this.#obsolete?.isInferred === true) yield;
    yield* this.#replayLongRuns();
    if (search.ending === 'complete') {
      // For now, verify only a sample of the merged states. The rest is verified after all
      // properties are decided, when it can be interrupted.
      yield* this.#compare(false);
      const left = (this.#options.bytesMax ?? Infinity) - search.progress().bytes;
      let outcome = liveness.advance(left, this.#options.isPauseDue);
      for (; outcome === 'more'; outcome = liveness.advance(left, this.#options.isPauseDue)) yield;
      yield* this.#replayLongRuns();
      this.#ending = outcome === 'done' ? 'complete' : outcome;
    } else this.#ending = search.ending;
    this.findCyclesSoFar();
    // Liveness properties may be the first to distinguish merged states.
    yield* this.#compare();
  }

  /**
   * Expands the states of one slice, however often the search pauses. Returns whether there are
   * more.
   */
  *#expandSlice(): Pausable<boolean> {
    const { search } = this.#current;
    const until = search.explored.expandedCount + this.#slice;
    const left = () => until - search.explored.expandedCount;
    while (search.advance(left(), this.#options.isPauseDue)) {
      this.#isInSlice = search.isInBatch || left() > 0;
      if (!this.#isInSlice) return true;
      yield;
    }
    this.#isInSlice = false;
    return false;
  }

  /**
   * Replays the long counterexamples and witnesses that were found, with pauses. `found` can't
   * pause, so it uses these results.
   */
  *#replayLongRuns(): Pausable<void> {
    for (const name of Object.keys(this.model.properties)) {
      const run = this.#unreplayedRunOf(name);
      if (run === undefined) continue;
      this.#isInSlice = true;
      let trace: Trace | undefined;
      try {
        trace = 'check' in run ? yield* this.#traceTo(run, this.#current.checks[run.check]) : run;
        yield* verifyInSlices(trace);
        if (this.search.ending === undefined) yield* this.#confirm(name, trace);
      } catch (error) {
        // The error may come from wrongly merged states, which their verification will show.
        // Otherwise `found` throws it again.
        if (!(error instanceof FaultlineError)) throw error;
      }
      this.#replayed.set(run, trace);
      this.#isInSlice = false;
    }
  }

  /**
   * A property's long counterexample or witness, if it hasn't been replayed yet. Until then, the
   * property is undecided.
   */
  #unreplayedRunOf(name: string): Finding | Trace | undefined {
    const { search, liveness } = this.#current;
    const run = this.#findingAbout(name) ?? liveness.decided.get(name);
    if (run === undefined || this.#ending !== undefined || this.#replayed.has(run))
      return undefined;
    const isLong =
      'check' in run
        ? run.from >= (search.levelStarts[longRunSteps] ?? Infinity)
        : run.steps.length > longRunSteps;
    return isLong ? run : undefined;
  }

  #findingAbout(name: string): Finding | undefined {
    return this.search.findings.find(({ check }) => this.#names[check] === name);
  }

  /**
   * Whether `isPauseDue` has cut the last slice short. If not, the search is at a point that
   * doesn't depend on timing. @internal
   */
  get isInSlice(): boolean {
    return this.#isInSlice || this.#restoring !== undefined;
  }

  /** Compares merged states. A restart abandons this generator. */
  *#compare(comparesAll?: boolean): Pausable<void> {
    this.#isComparing = true;
    yield* this.#current.forms.compare(comparesAll, this.#options.isPauseDue);
    this.#isComparing = false;
    this.#restartIfMergeFailed();
    yield;
  }

  /**
   * Continues with a higher bound on the length of runs, after the check has completed the current
   * one. @internal
   */
  raiseBound(): void {
    const { timeStops: _, ...current } = this.#current;
    const liveness = new LivenessCheck(current.system, current.search, current.compiled);
    this.#current = { ...current, liveness, confirmed: new Set() };
    current.search.raiseBound();
    this.#ending = undefined;
    this.#work = this.#decide();
  }

  get #bound(): RunBound | undefined {
    const { cheapest, ending, store } = this.search;
    if (cheapest?.isCut !== true || ending !== 'complete') return undefined;
    const { counts } = this.#options.order!;
    return { counts, max: cheapest.max, states: store.count, isChosen: false };
  }

  /**
   * Looks briefly for violations of liveness, if the check has ended before it could decide them.
   * @internal
   */
  findCyclesSoFar(): void {
    if (this.#ending === 'complete' || this.#ending === 'stopped' || this.#restoring) return;
    const { liveness, traces } = this.#current;
    const known = new Set(liveness.decided.keys());
    try {
      liveness.findViolationsSoFar();
      for (const [name, found] of liveness.decided) {
        if (known.has(name)) continue;
        const real = traces ? traces.about(name, this.model.properties[name]!, found!) : found;
        if (real === undefined) continue;
        verifyTrace(real);
        known.add(name);
      }
    } catch (error) {
      // Ignore the error for now. Merged states haven't been verified yet, so it may come from
      // merging and not from the spec.
      if (!(error instanceof FaultlineError) && !isOutOfMemory(error)) throw error;
    }
    for (const name of liveness.decided.keys()) if (!known.has(name)) liveness.decided.delete(name);
  }

  /** Ends the check early, with some properties undecided. */
  stop(ending: SearchResult['ending']): void {
    this.#ending ??= ending;
    this.#isComparing = false;
  }

  /** Ends the worker threads. The check can still continue. @internal */
  close(): void {
    this.search.close();
  }

  /** Whether the check has ended without reaching a limit. @internal */
  get isDecided(): boolean {
    if (this.#isComparing) return false;
    const isCut = this.search.progress().frontier > 0;
    return this.#ending === 'stopped' || (this.#ending === 'complete' && !isCut);
  }

  /**
   * A snapshot from which the check can be resumed later. Undefined if it can't be resumed from
   * here. @internal
   */
  snapshot(): CheckSnapshot | undefined {
    // Only the first search can be saved. A restarted one depends on what earlier searches have
    // learned about merging.
    const search = this.#isFirstSearch ? this.search.snapshot() : undefined;
    const { checkpoint } = this.#options;
    return search && { model: (this.#parts ??= modelParts(this.model, checkpoint?.code)), search };
  }

  /**
   * Restarts the check if a chart or property distinguishes merged states. Call it after evaluating
   * predicates of your own on the states of a finished search.
   *
   * @returns Whether the check has restarted: then call {@link advance} again.
   * @internal
   */
  restartIfRefuted(): boolean {
    this.#current.forms.finish();
    return this.#restartIfMergeFailed();
  }

  #restartIfMergeFailed(): boolean {
    const { form, forms } = this.#current;
    if (form?.isMistaken !== true && !forms.isRefuted) return false;
    this.#restart();
    return true;
  }

  /**
   * Restarts the check if dropping obsolete messages may have changed its results so far. Returns
   * whether it has restarted.
   *
   * @throws FaultlineError `FL409` if a role wrongly declares a message obsolete.
   */
  #restartIfDroppingMatters(): boolean {
    const { system, search, traces } = this.#current;
    if (traces === undefined || system.stateSlots.obsolete === undefined) return false;
    if (this.#obsolete!.needsNewRound(system, search)) {
      this.#restart();
      return true;
    }
    const objection =
      this.#obsolete!.objection(system, search.findings) ?? this.#unconfirmed(traces);
    if (objection === undefined) return false;
    // The objection may only be caused by wrongly merged states, so check those first.
    if (this.restartIfRefuted()) return true;
    if (typeof objection !== 'string') throw objection;
    this.#obsolete!.keep(objection);
    this.#restart();
    return true;
  }

  /**
   * A reason to keep all messages, if a deadlock or a cycle that the search has found disappears
   * when the obsolete messages are put back.
   */
  #unconfirmed(traces: TracesWithObsolete): string | undefined {
    const { confirmed, system } = this.#current;
    // If surplus copies were dropped too, they are the likelier cause, and keeping obsolete
    // messages wouldn't help.
    if (system.stateSlots.inboxes.hasCapped) return undefined;
    for (const [name, property] of Object.entries(this.model.properties)) {
      if (confirmed.has(name) || !(isLiveness(property) || hasTrait(property, 'readsDeadlocks')))
        continue;
      const trace = this.#foundAbout(name, property);
      if (trace === undefined) continue;
      if (traces.about(name, property, trace) === undefined) {
        this.#obsolete!.noticedBy = name;
        return `the property "${name}" depends on them`;
      }
      confirmed.add(name);
    }
    return undefined;
  }

  #restart(): void {
    this.#isInSlice = false;
    this.#isComparing = false;
    this.#ending = undefined;
    this.close();
    this.#isFirstSearch = false;
    this.tooLarge = undefined;
    this.#current = this.#newSearch();
    this.#work = this.#decide();
  }

  /**
   * Finds the initial states and tries the liveness properties on them. Most errors in a property
   * show here, instead of hours later.
   */
  #probeInitialStates(): void {
    this.search.advance(0);
    try {
      this.#current.liveness.probeInitialStates();
    } catch (error) {
      throw this.withTraceToState(error, 0);
    }
  }

  progress(): CheckProgress {
    const { search, liveness, forms } = this.#current;
    const progress = search.progress();
    return {
      ...progress,
      bytes: progress.bytes + liveness.bytes,
      liveness: search.ending === 'complete' ? liveness.current : undefined,
      ...(search.cheapest && { bound: search.cheapest.max }),
      comparing: this.#isComparing ? forms.comparison : undefined,
    };
  }

  /** What the search has found so far. @internal */
  found(): SearchResult {
    if (this.#isInSlice && this.#obsolete?.isInferred === true) this.#restartIfDroppingMatters();
    const { liveness } = this.#current;
    const cutOff = [...liveness.cutOff].map(([name, { trace, ...rest }]) => {
      return [name, { ...rest, trace: trace && this.#withObsolete(trace) }] as const;
    });
    const found = resultOf({
      ...this.#current,
      model: this.model,
      mustEndAtOnce: this.#options.isPauseDue !== undefined,
      obsolete: this.#obsolete,
      bound: this.#bound,
      liveness: { cutOff: new Map(cutOff), reasons: liveness.reasons },
      ending: (this.#isComparing ? undefined : this.#ending) ?? 'interrupted',
      traceAbout: (name, property) => this.#traceAbout(name, property),
      undecided: (name, property) => this.#undecided(name, property),
    });
    const { search = 'breadth-first', order } = this.#options;
    const traces = order && found.properties.some(({ trace }) => trace) ? 'as found' : found.traces;
    return { ...found, bytes: found.bytes + liveness.bytesMost, search, traces };
  }

  /**
   * The counterexamples and witnesses that XState can replay, although merged states have not been
   * compared yet. @internal
   */
  *tracesSoFar(skipped: ReadonlySet<string>): Generator<readonly [name: string, trace: Trace]> {
    for (const [name, property] of safetyOf(this.model)) {
      try {
        const trace = skipped.has(name) ? undefined : this.#traceAbout(name, property);
        // Confirming a long trace takes seconds, and the result of a finished search has that trace
        // anyway.
        if (trace === undefined || (this.search.ending && trace.steps.length > longRunSteps))
          continue;
        if (finish(this.#confirm(name, trace))) yield [name, trace];
      } catch (error) {
        // The verification of merged states will show the cause, and the search will then restart.
        if (!(error instanceof FaultlineError)) throw error;
      }
    }
  }

  /**
   * Whether the end of a trace still violates or witnesses its property if no states are merged. An
   * unfinished search hasn't yet verified that its merged states behave alike.
   */
  *#confirm(name: string, trace: Trace): Pausable<boolean> {
    const known = this.#isConfirmed.get(trace);
    if (known !== undefined) return known;
    const system = new System(trace.model);
    const property = trace.model.properties[name]!;
    const steps = yield* retraceInSlices(system, trace);
    const path = [initialStates(system)[trace.initial]!, ...steps.map(({ slots }) => slots)];
    const isShown = testPathEnd(system, name, property, this.#features)(path);
    const isConfirmed = isShown && !needsLaterTimes(system, name, property, trace);
    this.#isConfirmed.set(trace, isConfirmed);
    return isConfirmed;
  }

  #undecided(name: string, property: Property): Pick<PropertyResult, 'why'> | undefined {
    if (this.#restoring) return { why: 'the check ended while it was restoring its checkpoint' };
    if (this.#unreplayedRunOf(name)) return notReplayed;
    const { liveness, form } = this.#current;
    const isOpen = isLiveness(property) && !liveness.decided.has(name);
    if (isOpen && form !== undefined) {
      return { why: 'a search with symmetry decides no liveness properties' };
    }
    if (isOpen) return {};
    if (this.#foundAbout(name, property) !== undefined) return needsMoreCopies;
    return this.search.ending === 'complete' ? this.stoppedTime() : undefined;
  }

  /**
   * A reason to leave properties undecided if time can't pass from some state found so far. The
   * search then misses everything that would follow. @internal
   */
  stoppedTime(): Pick<PropertyResult, 'why'> | undefined {
    const stops = (this.#current.timeStops ??= timeStops(this.system, this.search.explored));
    return stops ? stoppedTime : undefined;
  }

  #traceAbout(name: string, property: Property): Trace | undefined {
    if (this.#unreplayedRunOf(name)) return undefined;
    const found = this.#foundAbout(name, property);
    const { traces, system } = this.#current;
    const real = found && traces?.about(name, property, found);
    const trace = system.stateSlots.inboxes.hasCapped ? real : (real ?? found);
    if (trace !== undefined) verifyTrace(trace);
    return trace;
  }

  /**
   * A property's counterexample or witness as the search found it, before dropped messages are put
   * back.
   */
  #foundAbout(name: string, property: Property): Trace | undefined {
    const { checks, liveness } = this.#current;
    if (isLiveness(property)) return liveness.decided.get(name);
    const finding = this.#findingAbout(name);
    return (
      finding &&
      (this.#replayed.get(finding) ?? finish(this.#traceTo(finding, checks[finding.check])))
    );
  }

  /** The trace to a finding. */
  #traceTo(finding: Omit<Finding, 'check'>, check?: Check): Pausable<Trace> {
    const { model } = this;
    const { system, search, form } = this.#current;
    const found = { path: storedPath(search, finding.from), last: finding.slots, check };
    return traceInSlices(model, system, realPath(form, found));
  }

  /** Adds the trace that leads to an error in a chart or a property. */
  #withTrace(error: unknown): unknown {
    if (!(error instanceof FaultlineError) || error instanceof SpecError) return error;
    const { search, liveness } = this.#current;
    if (search.ending === undefined) return this.#errorAt(error, search.current);
    return this.withTraceToState(error, liveness.currentState);
  }

  /** Adds the trace to the stored state in which a property threw this error. @internal */
  withTraceToState(error: unknown, from: number): unknown {
    if (!(error instanceof FaultlineError) || !propertyErrorCodes.has(error.code)) return error;
    return this.#errorAt(error, { from, slots: undefined });
  }

  #errorAt(error: FaultlineError, finding: Omit<Finding, 'check'>): SpecError {
    return new SpecError(error, this.#withObsolete(finish(this.#traceTo(finding))));
  }

  #withObsolete(trace: Trace): Trace {
    return this.#current.traces?.along(trace) ?? trace;
  }
}
