/**
 * Applies the covering algorithm of `covering-search.ts` to a model: evaluates its properties,
 * verifies the assumptions of the algorithm, and turns findings into replayed traces.
 */
import { FaultlineError } from '../../base/errors.ts';
import type { Model } from '../../protocol/model.ts';
import { Checker, type StateTest } from '../../engine/explore/checks.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { judges } from '../../engine/refinement.ts';
import { constraintOf } from '../../engine/system/time/horizon.ts';
import { newInference } from '../../engine/system/live-messages.ts';
import { MergedForms } from '../../engine/system/forms/merged-forms.ts';
import { Merging } from '../../engine/system/forms/merging.ts';
import { ObsoleteMessages } from '../../engine/system/obsolete-messages.ts';
import { typesReadBy } from '../../engine/system/unbounded-messages.ts';
import { compileStatePredicate } from '../../engine/system/predicate.ts';
import { initialStates, packedState } from '../../engine/system/steps.ts';
import { System } from '../../engine/system/system.ts';
import { checkOf, safetyOf } from '../../engine/verdict/property-kinds.ts';
import { resultOf } from '../../engine/verdict/search-result.ts';
import { mayStopTime } from '../../engine/verdict/time.ts';
import {
  retraceActions,
  SpecError,
  traceAlong,
  verifyTrace,
  type Trace,
} from '../../engine/verdict/trace.ts';
import type { CheckProgress, SearchResult } from '../../engine/verdict/verdict.ts';
import { Controls, type Control } from './controls.ts';
import { comparisonsPerSlice, CoveringSearch, type CoveringState } from './covering-search.ts';
import { realPathTo } from './real-path.ts';
import { isDataTooLarge } from '../../protocol/values/data-size.ts';

/** The options of a {@link CoveringRun}. */
export interface CoveringOptions {
  /**
   * Whether a delivered message stays in flight. That often needs far fewer states, but adds
   * behaviors, so only a proof counts and a counterexample doesn't.
   */
  readonly keepsMessages?: boolean;
  /**
   * A trace at whose end the search starts, instead of at the initial states. The search then
   * builds no traces of its own.
   */
  readonly after?: Trace;
  readonly compareAll?: boolean | undefined;
}

/**
 * A search that has wrongly dropped a message as obsolete goes on until it has this many times the
 * states of its previous attempt. That way, it finds more such mistakes before it starts again.
 */
const roundGrowth = 4;
/**
 * The covering search pauses after this many states, or sooner after `localStepsPerSlice` local
 * steps or `comparisonsPerSlice` comparisons of the messages in flight.
 */
const statesPerSlice = 200;
const localStepsPerSlice = 300;
/**
 * A search that has wrongly dropped a message as obsolete goes on until it has `roundGrowth` times
 * the states of its previous attempt. For the first attempt, this number stands in for those
 * states.
 */
const firstRoundStates = 500;
/** The estimated bytes of one cached `ControlMove`. */
const bytesPerMove = 250;

/**
 * The compiled system, control states and properties of a covering search. They are rebuilt when an
 * assumption turns out to be wrong.
 */
interface Tables {
  readonly system: System;
  readonly controls: Controls;
  readonly forms: MergedForms;
  readonly checker: Checker;
  /** The name of the property for each check of `checker`, by index. */
  readonly names: readonly string[];
  readonly isInside: StateTest | undefined;
}

/**
 * Decides properties with a {@link CoveringSearch}, in slices. The model must pass
 * `whyMessagesHinder`, and have only properties that pass `isCoverable`.
 *
 * It assumes that no property reads messages or counts faults, that a message without an effect is
 * obsolete, and that local states with equal data can be merged. It verifies each assumption, and
 * starts again with what it has learned if one is wrong.
 */
export class CoveringRun {
  /**
   * The counterexamples and witnesses by property name, each replayed through the reference
   * semantics.
   */
  readonly traces = new Map<string, Trace>();
  /**
   * The properties for which this search has found a violation or a witness, with or without a
   * trace.
   */
  readonly found = new Set<string>();
  /**
   * For each property that the covering search can't prove, the reason as a clause for the report.
   */
  readonly unsuited = new Map<string, string>();
  /** Why the covering search has given up on all properties, as a clause for the report. */
  refusal: string | undefined;
  /** Whether this search has covered all states, and verified its assumptions. */
  isComplete = false;
  /**
   * Whether the search has found a loop that adds messages which aren't obsolete, so that their
   * number is unbounded.
   */
  hasRepeats = false;
  /** The effort of the earlier attempts, which were abandoned because an assumption was wrong. */
  readonly #earlier = { generated: 0, comparisons: 0, followed: 0, moves: 0, localSteps: 0 };

  readonly #model: Model;
  readonly #options: CoveringOptions;
  readonly #merging: Merging;
  readonly #inference: ReturnType<typeof newInference>;
  /** The types of the messages that a property or the constraint reads. */
  readonly #readTypes = new Set<string>();
  #readsFaults = false;
  #roundStatesMax = firstRoundStates;
  #tables: Tables;
  #search!: CoveringSearch;
  #obsolete: ObsoleteMessages | undefined;
  #work!: Pausable<void>;
  /**
   * The violations and witnesses found since the last pause, which aren't confirmed yet. They are
   * discarded if a property has read messages that the control states lack.
   */
  #findings: { readonly name: string; readonly state: CoveringState }[] = [];

  constructor(model: Model, options: CoveringOptions = {}) {
    this.#model = model;
    this.#options = options;
    this.#merging = Merging.ofData(options.compareAll);
    this.#inference = newInference(model.processes.length);
    this.#tables = this.#newTables();
    this.#newSearch();
  }

  get controls(): Controls {
    return this.#tables.controls;
  }

  get search(): CoveringSearch {
    return this.#search;
  }

  /**
   * Whether this search has taken every transition of the charts that the protocol can take. It may
   * have missed one if it dropped a message as obsolete on which a chart takes a transition.
   */
  get hasAllTransitions(): boolean {
    return this.isComplete && this.#search.constrained === 0 && this.#obsolete?.isAnyTaken !== true;
  }

  /**
   * The counts of this search's operations so far, including the attempts that it has abandoned.
   */
  get effort(): CoveringEffort {
    const { system, controls } = this.#tables;
    const earlier = this.#earlier;
    return {
      generated: earlier.generated + this.#search.generated,
      comparisons: earlier.comparisons + this.#search.comparisons,
      followed: earlier.followed + (this.#obsolete?.followedCount ?? 0),
      moves: earlier.moves + controls.moves.length,
      localSteps: earlier.localSteps + system.localSteps,
    };
  }

  /**
   * Works for some milliseconds, and returns whether there is more to do.
   *
   * @throws SpecError for an error in a chart or a property.
   */
  advance(): boolean {
    try {
      const { done } = this.#work.next();
      if (!this.#restartIfReadsMore()) {
        this.hasRepeats ||= this.#search.hasRepeats;
        this.#confirmFindings();
        if (done === true) this.#finish();
      }
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      if (!this.#restartIfReadsMore()) this.#fail(error);
    }
    return !this.isComplete && this.refusal === undefined;
  }

  #newTables(): Tables {
    const model = this.#model;
    const system = new System(model, undefined, this.#merging);
    const open = safetyOf(model).filter(([name]) => !this.unsuited.has(name));
    const constraint = constraintOf(model);
    const checker = new Checker(open.map((entry) => checkOf(system, entry, judges)));
    // In a model with aging, each tick shifts the stored times into the past. A step invariant has
    // to see the step without that shift, but this search only stores the shifted times. So it
    // can't decide properties of steps.
    for (const { index } of system.stateSlots.aging === undefined ? [] : [...checker.open.step]) {
      this.unsuited.set(open[index]![0], 'is about steps, between which times age');
      checker.close(index);
    }
    return {
      system,
      controls: new Controls(system, this.#readTypes),
      forms: new MergedForms(system.stateSlots),
      checker,
      names: open.map(([name]) => name),
      isInside: constraint && compileStatePredicate(system, 'constraint', constraint),
    };
  }

  #newSearch(): void {
    const { system, controls, checker } = this.#tables;
    this.#findings = [];
    this.#obsolete = this.#readsFaults
      ? undefined
      : new ObsoleteMessages(system.stateSlots, this.#inference);
    this.#search = new CoveringSearch({
      controls,
      keepsMessages: this.#options.keepsMessages === true,
      obsolete: this.#obsolete,
      onControl: (state) => this.#checkControl(state),
      onStep: checker.open.step.length === 0 ? undefined : (state) => this.#checkStep(state),
    });
    this.#work = this.#coverAll();
  }

  #startAgain(tables: 'same tables' | 'new tables'): void {
    const { moves, localSteps, ...ofSearch } = this.effort;
    Object.assign(this.#earlier, ofSearch, tables === 'new tables' && { moves, localSteps });
    if (tables === 'new tables') {
      this.#tables = this.#newTables();
      // Forget that a loop has seemed to add messages without end. The new search tracks the
      // messages that the constraint reads, so the constraint may now cut that loop off.
      this.hasRepeats = false;
    }
    this.#newSearch();
  }

  *#coverAll(): Pausable<void> {
    const { system, controls, forms } = this.#tables;
    const search = this.#search;
    for (const slots of this.#starts()) search.start(slots);
    while (search.frontier > 0) {
      const stepsEnd = system.localSteps + localStepsPerSlice;
      const comparisonsEnd = search.comparisons + comparisonsPerSlice;
      for (let count = 0; count < statesPerSlice && search.frontier > 0; count += 1) {
        yield* search.expandNext();
        if (controls.hasStampedBag || this.#findings.length > 0) break;
        if (system.localSteps > stepsEnd || search.comparisons > comparisonsEnd) break;
      }
      if (this.#isWrong && search.distinct > roundGrowth * this.#roundStatesMax) return;
      yield;
    }
    search.current = undefined;
    if (!this.#isWrong) yield* forms.compare();
  }

  #starts(): readonly Int32Array[] {
    const { system, checker, names } = this.#tables;
    const { after } = this.#options;
    const starts = initialStates(system);
    if (after !== undefined)
      return [retraceActions(system, after).at(-1)?.slots ?? starts[after.initial]!];
    // A `refines` property may read the messages in flight in an initial state. Control states lack
    // these messages, so check the whole initial states here.
    for (const slots of starts) {
      for (const check of checker.find('state', packedState(system, slots), 0))
        this.found.add(names[check]!);
    }
    return starts;
  }

  /**
   * Whether the search has dropped a message as obsolete that has an effect later. The states found
   * are real, but some are missing.
   */
  get #isWrong(): boolean {
    return this.#obsolete?.wrong !== undefined;
  }

  #checkControl(state: CoveringState): boolean {
    const { system, checker, isInside } = this.#tables;
    const words = packedState(system, state.step.to.slots);
    this.#note(checker.find('state', words, 0), state);
    this.#requireStuttering(words);
    return isInside?.(words, 0) ?? true;
  }

  /**
   * Marks a step invariant or refinement as undecidable by this search if it rejects a stuttering
   * step, because the search skips the steps that only change the messages in flight.
   */
  #requireStuttering(words: Int32Array): void {
    const { checker, names } = this.#tables;
    for (const { index, finds } of checker.open.step) {
      try {
        if (!finds(words, 0, words, 0)) continue;
      } catch (error) {
        // The property throws on a step that changes nothing, which the protocol may never take.
        // Don't report the error here: the plain search does if the protocol has such a step.
        if (!(error instanceof FaultlineError)) throw error;
      }
      this.unsuited.set(names[index]!, 'rejects a step that changes only messages in flight');
    }
  }

  #checkStep(state: CoveringState): void {
    const { system, checker } = this.#tables;
    const pack = ({ slots }: Control) => packedState(system, slots);
    const before = pack(state.parent!.step.to);
    const after = pack(state.step.to);
    this.#note(checker.find('step', before, 0, after, 0), state);
  }

  #note(checks: readonly number[], state: CoveringState): void {
    for (const check of checks) {
      const name = this.#tables.names[check]!;
      const isKnown = this.#findings.some((finding) => finding.name === name);
      if (!isKnown) this.#findings.push({ name, state });
    }
  }

  /**
   * Reacts if a property has read something that the control states lack, such as a type of
   * message: restarts the search with that information, or gives up. Returns whether anything was
   * lacking.
   */
  #restartIfReadsMore(): boolean {
    const { queries, environmentSlot } = this.#tables.system.stateSlots;
    if (this.#tables.controls.hasStampedBag) {
      this.refusal = 'the times in its messages age';
      return true;
    }
    let hasLearned = false;
    for (const query of queries) {
      for (const type of typesReadBy([query])) {
        if (type !== undefined && this.#readTypes.has(type)) continue;
        hasLearned = true;
        if (type !== undefined) this.#readTypes.add(type);
        else if (query.name === 'constraint') this.refusal = `the constraint ${readsAll}`;
        else this.unsuited.set(query.name, readsAll);
      }
      const readsFaults = query.asked.has(`${environmentSlot} faults`);
      hasLearned ||= readsFaults && !this.#readsFaults;
      this.#readsFaults ||= readsFaults;
    }
    if (hasLearned) this.#startAgain('new tables');
    return hasLearned;
  }

  #confirmFindings(): void {
    const { checker, names } = this.#tables;
    const { keepsMessages = false, after } = this.#options;
    for (const { name, state } of this.#findings.splice(0)) {
      const needsTrace = !keepsMessages && after === undefined && !this.traces.has(name);
      const trace = needsTrace ? this.#traceTo(state) : undefined;
      if (trace !== undefined) {
        verifyTrace(trace);
        this.traces.set(name, trace);
      } else if (needsTrace && this.#isWrong) continue;
      this.found.add(name);
      checker.close(names.indexOf(name));
    }
  }

  #traceTo(state: CoveringState, message?: number): Trace | undefined {
    const { system, controls } = this.#tables;
    const path = realPathTo(state, message);
    if (path === undefined) return undefined;
    const starts = initialStates(system);
    const initial = starts.findIndex((slots) => {
      const { to, sent } = controls.arrivalAt(slots);
      return to === path.start.step.to && sent.join() === path.start.step.sent.join();
    });
    const actions = path.actions.map((id) => system.action(id));
    const steps = retraceActions(system, { initial, steps: actions.map((action) => ({ action })) });
    const states = [starts[initial]!, ...steps.map(({ slots }) => slots)];
    return traceAlong(this.#model, system, states, actions);
  }

  #finish(): void {
    const { system, forms } = this.#tables;
    if (this.#isWrong) {
      this.#roundStatesMax = Math.max(this.#roundStatesMax, this.#search.distinct);
      this.#startAgain('same tables');
    } else if (forms.isRefuted) this.#startAgain('new tables');
    else if (mayStopTime(system)) this.refusal = "it can't tell whether time stops";
    else this.isComplete = true;
  }

  /**
   * Throws an error of the spec with the trace that leads to it. If the real protocol may never
   * reach the error, the search starts again or gives up instead.
   */
  #fail(error: FaultlineError): void {
    if (this.#tables.forms.isMistaken()) {
      this.#startAgain('new tables');
      return;
    }
    const { keepsMessages, after } = this.#options;
    if (keepsMessages === true || after !== undefined || isDataTooLarge(error)) {
      this.refusal = error.problem;
      return;
    }
    const { current, currentMessage } = this.#search;
    const trace = current && this.#traceTo(current, currentMessage);
    throw trace === undefined ? error : new SpecError(error, trace);
  }

  progress(): CheckProgress {
    const { distinct, generated, frontier, depth, bytes } = this.#search;
    const { system, controls } = this.#tables;
    const ofTables = system.bytes + bytesPerMove * controls.moves.length;
    return { distinct, generated, frontier, depth, bytes: bytes + ofTables, liveness: undefined };
  }

  /** The result of a complete covering search, with the properties that it has decided. */
  result(): SearchResult {
    const { system, forms } = this.#tables;
    const { constrained, controlCount } = this.#search;
    const progress = () => this.progress();
    const result = resultOf({
      model: this.#model,
      system,
      forms,
      form: undefined,
      search: { ending: 'complete', constrained, stuck: 0, depthCut: false, progress },
      ending: 'complete',
      traceAbout: (name) => this.traces.get(name),
      undecided: () => undefined,
    });
    const { keepsMessages = false } = this.#options;
    return {
      ...result,
      properties: result.properties.filter(({ name }) => this.decides(name)),
      traces: this.traces.size === 0 ? 'shortest' : 'as found',
      covering: { controls: controlCount, keepsMessages },
    };
  }

  /** Whether this search has a trace about a property, or may yet prove that there is none. */
  decides(name: string): boolean {
    return this.traces.has(name) || !(this.found.has(name) || this.unsuited.has(name));
  }

  /**
   * Whether a predicate is true in some control state found so far. Undefined if the predicate
   * reads messages or counts of faults that control states lack.
   */
  isEver(name: string, holds: Parameters<typeof compileStatePredicate>[2]): boolean | undefined {
    const { system } = this.#tables;
    const { queries, environmentSlot } = system.stateSlots;
    const test = compileStatePredicate(system, name, holds);
    const query = queries.pop()!;
    const isBlind = () =>
      [...typesReadBy([query])].some((type) => type === undefined || !this.#readTypes.has(type)) ||
      (query.asked.has(`${environmentSlot} faults`) && !this.#readsFaults);
    try {
      const isTrue = this.#search.controls.some(({ slots }) => test(packedState(system, slots), 0));
      return isBlind() ? undefined : isTrue;
    } catch (error) {
      // The predicate's error may be spurious. The predicate may need a message in flight that this
      // search leaves out of the states it shows to predicates, or the real protocol may never
      // reach this state.
      if (isBlind() || this.#options.keepsMessages === true) return undefined;
      throw error;
    }
  }
}

const readsAll =
  'reads all messages in flight, and not only those of one type with view.inFlight(type)';

/**
 * Counts of the operations that a {@link CoveringRun} has done, from which its work is computed.
 */
export type CoveringEffort = Readonly<
  Record<'generated' | 'comparisons' | 'followed' | 'moves' | 'localSteps', number>
>;
