/**
 * Stores the computed steps of one chart in lists of integers, because a search can have millions
 * of them. It also lists the steps that verify that merged states behave alike.
 */
import { withClocksReplaced } from '../../protocol/without-clock.ts';
import { IntList } from '../explore/int-list.ts';
import { absent, PairMap } from '../explore/pair-map.ts';
import type { Stepper } from '../statechart/chart-stepper.ts';
import { ignoresEntryOrder } from '../statechart/entry-order.ts';
import type { LocalState } from '../statechart/local-state.ts';
import { stillStep, type Emission, type LocalStep } from '../statechart/local-step.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { ChartStates } from './chart-states.ts';
import { KeptStep, KeptSteps } from './kept-steps.ts';
import type { Trial } from './forms/merging.ts';
import type { Stimulus, StimulusTable } from './stimulus-table.ts';
import type { ChartRun } from '../statechart/chart.ts';

/**
 * How to compare the representations ("forms") of a merged state. They have equal data, but may
 * differ in the order of keys, for example.
 */
interface Comparing {
  /** All representations that are merged with an event. The list can grow. */
  readonly formsOf: (trigger: Trigger) => readonly { readonly trigger: Trigger }[];
  /**
   * The triggers that correspond to `trigger` in another representation of the state: see
   * `StimulusTable.counterparts`. Default: the same trigger.
   */
  readonly counterparts?: (trigger: Trigger, state: LocalState) => readonly Trigger[];
  readonly take: (state: LocalState, trigger: Trigger) => LocalStep;
  /** The result of a step as text. Results that a new search would merge have the same text. */
  readonly textOf: (step: LocalStep) => string;
  /** A text for what user code computes from a state outside of any step, such as its stimuli. */
  readonly restingText?: (state: LocalState) => string;
  /**
   * Whether all stimuli of a state are compared in one trial. A trial for each would take longer
   * than most of their steps.
   */
  readonly joinsStimuli?: boolean;
}

/** The chart whose steps a {@link StepTable} keeps. */
interface TabledChart {
  readonly run: ChartRun;
  readonly stepper: Stepper;
  /** Whether states with equal data are merged. */
  readonly isMerged: boolean;
  readonly stimuli?: StimulusTable;
  /** Extracts the durable part of a context. Undefined if no crash can interrupt a step. */
  readonly durableOf?: ((context: Emission['context']) => Emission['context']) | undefined;
}

/**
 * The offsets of the four integers that `#ofState` has for each state: the number of its list of
 * stimuli plus one, how many of these stimuli were tried, and the last step in each of its two
 * linked lists of steps.
 */
const offersAt = 0;
const triedAt = 1;
const lastOfferedAt = 2;
const lastOtherAt = 3;
const stateLength = 4;

const noStimuli: readonly Stimulus[] = [];

/**
 * Caches the steps of a process's or a monitor's chart. Merged states share their steps. States are
 * given by their numbers in {@link states}.
 *
 * A search tries the stimuli of a state in order, and the chart ignores most of them. So ignored
 * stimuli are only counted, and the steps on the other stimuli form a linked list. All remaining
 * steps form a second list, and are found by hashing.
 *
 * Cost: 16 bytes for each state and for each step, and 24 to 48 more for a step that isn't on a
 * stimulus.
 */
export class StepTable {
  readonly states: ChartStates;
  /** The number of steps computed by XState. */
  count = 0;
  readonly #tabled: TabledChart;
  /**
   * Whether, when the search began, the chart was known to ignore the order in which its states
   * were entered.
   */
  readonly #ignoresOrder: boolean;
  readonly #steps: KeptSteps;
  /**
   * For each state, {@link stateLength} integers: see {@link offersAt}. A step is stored as its
   * number plus one.
   */
  readonly #ofState = new IntList();
  /** For each step, the number of its trigger, and the previous step in its linked list. */
  readonly #links = new IntList();
  /**
   * The number of the step for a state and a trigger. Steps on stimuli that were tried in list
   * order aren't stored here.
   */
  readonly #others = new PairMap();
  readonly #triggers: Trigger[] = [];
  readonly #triggerNumbers = new Map<Trigger, number>();
  /**
   * For each merged state, the progress in comparing its representations: see `Trial.counts`. The
   * inner key is a trigger, the number of stimuli that are compared together, or undefined for the
   * comparison without an event.
   */
  readonly #compared = new Map<number, Map<Trigger | number | undefined, number[]>>();
  #lastState = -1;
  #lastStimuli = noStimuli;

  constructor(tabled: TabledChart) {
    this.#tabled = tabled;
    this.states = new ChartStates(tabled.stepper.values, tabled.isMerged);
    this.#steps = new KeptSteps(this.states, tabled.durableOf);
    this.#ignoresOrder = ignoresEntryOrder(tabled.run);
  }

  /** An estimate of the memory, without the table of values. */
  get bytes(): number {
    const lists = this.#ofState.bytes + this.#links.bytes + this.#others.entries.byteLength;
    return lists + this.states.bytes + this.#steps.bytes;
  }

  /**
   * Whether the chart has turned out to read the order in which its states were entered. The stored
   * states leave that order out, so the search must be repeated.
   */
  get isOutdated(): boolean {
    const { run } = this.#tabled;
    const hasOmitted = this.#ignoresOrder && run.policy.orderOmitters.has(run.chart.config);
    return hasOmitted && !ignoresEntryOrder(run);
  }

  /** The number of a state, which is added if it is new. */
  numberOf(state: LocalState): number {
    return this.states.numberAt(this.states.indexOf(state));
  }

  /** The number of the state after a step. */
  numberAfter(step: LocalStep): number {
    return step instanceof KeptStep
      ? this.states.numberAt(step.nextIndex)
      : this.numberOf(step.next);
  }

  /** The number of a trigger, counted from 0. */
  triggerNumber(trigger: Trigger): number {
    let number = this.#triggerNumbers.get(trigger);
    if (number === undefined)
      this.#triggerNumbers.set(trigger, (number = this.#triggers.push(trigger) - 1));
    return number;
  }

  /** The stimuli that can arrive in a state. A search tries them in this order. */
  stimuliIn(state: number): readonly Stimulus[] {
    if (state === this.#lastState) return this.#lastStimuli;
    const { stimuli } = this.#tabled;
    if (stimuli === undefined) return noStimuli;
    const known = this.#ofState.at(stateLength * state + offersAt);
    const list = known > 0 ? known - 1 : stimuli.triedIn(() => this.states.stateAt(state));
    this.#ofState.set(stateLength * state + offersAt, list + 1);
    this.#lastState = state;
    return (this.#lastStimuli = stimuli.list(list));
  }

  /** The step from a state on a trigger, if it is known. */
  get(state: number, trigger: Trigger): LocalStep | undefined {
    const at = stateLength * state;
    const hasOthers = this.#ofState.at(at + lastOtherAt) > 0;
    const other = hasOthers ? this.#others.get(state, this.triggerNumber(trigger)) : absent;
    if (other !== absent) return this.#steps.step(other);
    const tried = this.#ofState.at(at + triedAt);
    if (tried === 0 || this.#isInTurn(state, trigger)) return undefined;
    const table = this.#tabled.stimuli!;
    const known = table.indexOf(trigger);
    if (known === undefined) return undefined;
    const number = this.triggerNumber(trigger);
    const links = this.#links;
    for (
      let step = this.#ofState.at(at + lastOfferedAt) - 1;
      step >= 0;
      step = links.at(2 * step + 1) - 1
    ) {
      if (links.at(2 * step) === number) return this.#steps.step(step);
    }
    const stimuli = this.stimuliIn(state);
    const index = stimuli === table.all ? known : stimuli.indexOf(trigger as Stimulus);
    return index >= 0 && index < tried ? stillStep(this.states.stateAt(state)) : undefined;
  }

  /** Whether a trigger is the first stimulus of a state that hasn't been tried. */
  #isInTurn(state: number, trigger: Trigger): boolean {
    return (
      state === this.#lastState &&
      this.#lastStimuli[this.#ofState.at(stateLength * state + triedAt)] === trigger
    );
  }

  /**
   * Caches the step from a state on a trigger, and returns the cached step.
   *
   * @param from - The state as objects, from which the step was computed.
   */
  add(state: number, trigger: Trigger, from: LocalState, step: LocalStep): LocalStep {
    this.count += 1;
    const at = stateLength * state;
    const isInTurn = this.#isInTurn(state, trigger);
    if (isInTurn) this.#ofState.set(at + triedAt, this.#ofState.at(at + triedAt) + 1);
    if (isInTurn && isIgnored(step, from)) return step;
    const next = step.next === from ? state : this.#indexAfter(from, trigger, step);
    const kept = this.#steps.add(step, next);
    const last = at + (isInTurn ? lastOfferedAt : lastOtherAt);
    this.#links.push(this.triggerNumber(trigger));
    this.#links.push(this.#ofState.at(last));
    this.#ofState.set(last, kept + 1);
    if (!isInTurn) this.#others.set(state, this.triggerNumber(trigger), kept);
    return this.#steps.step(kept);
  }

  /**
   * The index of the next state of a step, in its exact representation. Adds the state if it is
   * new.
   */
  #indexAfter(from: LocalState, trigger: Trigger, step: LocalStep): number {
    const known = this.states.find(step.next);
    if (known >= 0) return known;
    return this.states.indexOf(this.#tabled.stepper.settle(from, trigger, step).next);
  }

  /** Whether the stimuli of a state have been listed. */
  hasStimuli(state: number): boolean {
    return this.#ofState.at(stateLength * state + offersAt) > 0;
  }

  /**
   * The number of a state's list of stimuli. States with equal lists have the same number. Call
   * {@link stimuliIn} first.
   */
  listNumberIn(state: number): number {
    return this.#ofState.at(stateLength * state + offersAt) - 1;
  }

  /** The triggers of all known steps from a state, including the stimuli that it ignores. */
  knownTriggers(state: number): readonly Trigger[] {
    const tried = this.#ofState.at(stateLength * state + triedAt);
    const others = this.#otherTriggers(state);
    return tried === 0 ? others : [...this.stimuliIn(state).slice(0, tried), ...others];
  }

  /**
   * The triggers of the known steps from a state, except for the stimuli that were tried in their
   * order.
   */
  #otherTriggers(state: number): readonly Trigger[] {
    const triggers: Trigger[] = [];
    const links = this.#links;
    const last = this.#ofState.at(stateLength * state + lastOtherAt);
    for (let step = last - 1; step >= 0; step = links.at(2 * step + 1) - 1) {
      triggers.push(this.#triggers[links.at(2 * step)]!);
    }
    return triggers.reverse();
  }

  /**
   * The steps to repeat from each representation of a merged state, to verify that all of them
   * behave alike.
   */
  *trials(comparing: Comparing): Generator<Trial> {
    const { states } = this;
    for (let state = 0; state < states.count; state += 1) {
      const hasOthers = this.#ofState.at(stateLength * state + lastOtherAt) > 0;
      if (hasOthers || (this.hasStimuli(state) && states.formsOf(state) !== undefined))
        yield* this.#trialsFrom(state, comparing);
    }
  }

  *#trialsFrom(state: number, comparing: Comparing): Generator<Trial> {
    const { formsOf, counterparts, take, textOf, restingText, joinsStimuli = false } = comparing;
    const { states } = this;
    const countsOn = (trigger: Trigger | number | undefined) => {
      const compared = this.#compared.getOrInsertComputed(
        state,
        () => new Map<typeof trigger, number[]>(),
      );
      return compared.getOrInsertComputed(trigger, (): number[] => []);
    };
    const stateCount = () => states.formsOf(state)?.length ?? 1;
    const formAt = (at: number) => states.stateAt(states.formsOf(state)?.[at] ?? state);
    const isMerged = stateCount() > 1;
    if (restingText !== undefined && isMerged) {
      const counts = countsOn(undefined);
      yield { stateCount, eventCount: () => 1, counts, take: (at) => restingText(formAt(at)) };
    }
    const textOn = (at: number, trigger: Trigger, isFirstForm = true) => {
      // The search has already computed the steps from the state's first representation.
      const known = at === 0 && isFirstForm ? this.get(state, trigger) : undefined;
      if (known !== undefined) return textOf(known);
      const from = formAt(at);
      const step = take(from, trigger);
      const isNew = step.next !== from && states.find(step.next) < 0;
      return textOf(isNew ? this.#tabled.stepper.settle(from, trigger, step) : step);
    };
    const tried = isMerged ? this.#ofState.at(stateLength * state + triedAt) : 0;
    const stimuli = tried === 0 ? noStimuli : this.stimuliIn(state).slice(0, tried);
    if (joinsStimuli && tried > 0) {
      const table = this.#tabled.stimuli!;
      const textAt = (at: number) => {
        const own = at === 0 ? stimuli : table.counterparts(stimuli, formAt(at));
        return table.joinedText(own, (trigger) => textOn(at, trigger));
      };
      yield {
        stateCount,
        eventCount: () => 1,
        stepCount: tried,
        counts: countsOn(tried),
        take: (at) => withClocksReplaced(() => textAt(at)),
      };
    }
    for (const trigger of [...(joinsStimuli ? [] : stimuli), ...this.#otherTriggers(state)]) {
      const events = formsOf(trigger);
      if (stateCount() * events.length === 1) continue;
      yield {
        stateCount,
        eventCount: () => events.length,
        counts: countsOn(trigger),
        take: (at, event) => {
          if (event > 0) return textOn(at, events[event]!.trigger, false);
          const own = at === 0 ? undefined : counterparts?.(trigger, formAt(at));
          return [...new Set((own ?? [trigger]).map((one) => textOn(at, one)))].join('\n');
        },
      };
    }
  }
}

/** Whether a chart has ignored an event: it took no transition, and its state is unchanged. */
export function isIgnored(step: LocalStep, from: Pick<LocalState, 'form'>): boolean {
  return !step.taken && step.visited.length === 0 && step.next.form === from.form;
}
