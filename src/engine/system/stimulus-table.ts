/**
 * Lists the events that the environment can send to a process in each of its states, and verifies
 * that a role's `stimuli` function is pure.
 */
import { FaultlineError } from '../../base/errors.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration, StimulusSample } from '../../protocol/process-declarations.ts';
import { canonical } from '../../protocol/plain-data.ts';
import { transportedCopy } from '../../protocol/values/copies.ts';
import type { NamedStimulus } from '../../protocol/stimulus-objects.ts';
import { constantsText } from '../../protocol/values/notes.ts';
import { Kind } from '../../protocol/values/tuples.ts';
import { ValueTable, type Source } from '../../protocol/values/value-table.ts';
import { isRechecked } from '../statechart/rechecks.ts';
import { noticesAllWrites } from '../statechart/chart.ts';
import type { LocalState } from '../statechart/local-state.ts';
import { WritableCopies } from '../statechart/repeated-step.ts';
import { placeText } from '../statechart/sandbox.ts';
import { hidesWrites } from '../functions/side-effects.ts';
import type { TakeStep } from '../statechart/chart-stepper.ts';
import {
  callStimuli,
  chosenIn,
  placeOfStimuli,
  type StimulusEvent,
} from '../statechart/stimuli.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { requireKnownStimulus } from './declared-names.ts';

/** The trigger of a stimulus. */
export type Stimulus = Extract<Trigger, { readonly kind: 'event' }>;

/** The approximate memory for one stimulus, including its action and its table entries. */
const stimulusBytes = 600;

/**
 * The stimuli of one process: the events that its role lists, or that its `stimuli` function has
 * returned so far. Equal events are the same trigger object in every state.
 */
export class StimulusTable {
  /** All stimuli, in the order in which they were declared or found. */
  readonly all: Stimulus[];
  readonly #indices: Map<Trigger, number>;
  readonly #process: ProcessDeclaration;
  readonly #take: TakeStep;
  readonly #model: Model | undefined;
  /**
   * Whether a write to the frozen context by the `stimuli` function might go unnoticed, as it does
   * outside strict mode.
   */
  readonly #hidesWrites: boolean;
  readonly #types = new Set<string>();
  /**
   * Numbers the stimuli. They don't use the `ValueTable` of the states, because the first order of
   * keys in that table is the one that properties see.
   */
  readonly #values = new ValueTable();
  readonly #source: Source;
  /**
   * For each event that the `stimuli` function has returned, its index in {@link all}, keyed by its
   * number in `#values`.
   */
  readonly #found = new Map<number, number>();
  /** For each stimulus, a number for its data that ignores the order of keys. */
  readonly #data: number[] = [];
  /** For each stimulus, the last list that it was added to. This keeps duplicates out of a list. */
  readonly #lastLists: number[] = [];
  #listCount = 0;
  #stateCount = 0;

  /**
   * @param model - If given, the event types that the `stimuli` function returns are checked
   * against the model's charts.
   */
  constructor(process: ProcessDeclaration, take: TakeStep, model?: Model) {
    this.#take = take;
    this.#source = { where: () => `a stimulus of "${process.role}"` };
    this.#process = process;
    this.#model = model;
    this.#hidesWrites = hidesWrites(process.chooseStimuli);
    this.all = process.stimuli.map((event) => ({ kind: 'event', event }));
    this.#indices = new Map(this.all.map((trigger, index) => [trigger, index]));
  }

  /** An estimate of the memory. */
  get bytes(): number {
    return this.#values.tuples.bytes + stimulusBytes * this.#found.size;
  }

  /** The position of a trigger in {@link all}. Undefined if it is no stimulus. */
  indexOf(trigger: Trigger): number | undefined {
    return this.#indices.get(trigger);
  }

  /**
   * The number of the list of stimuli that can arrive in a state.
   *
   * @param sample - Chooses a subset of the stimuli. By default, the list has all of them.
   * @throws FaultlineError `FL208` if the role's function gives two answers, and the errors of
   * `callStimuli`.
   */
  listIn(state: () => LocalState, sample?: StimulusSample): number {
    if (this.#process.chooseStimuli === undefined) return 0;
    const from = state();
    const { snapshot } = from;
    const offered = this.#listOf(from, sample);
    this.#stateCount += 1;

    if (!isRechecked(this.#stateCount) && !this.#hidesWrites && !noticesAllWrites()) return offered;
    if (this.#listOf(from, sample) !== offered) {
      throw new FaultlineError(
        'FL208',
        `${placeText(placeOfStimuli(this.#process, snapshot))} gave two answers when it was called twice for the same state.`,
        'make the function depend only on the local state: no outer counters or caches, and no regular expression with the flag g.',
      );
    }
    this.#requireNoWrites(snapshot);
    return offered;
  }

  /**
   * Like {@link listIn}, but applies the process's `sampleStimuli`, if any. A search tries these
   * stimuli.
   */
  triedIn(state: () => LocalState): number {
    return this.listIn(state, this.#process.sampleStimuli?.());
  }

  /** The list with this number, in the order of the declaration. */
  list(number: number): readonly Stimulus[] {
    if (number === 0) return this.all;
    const { tuples } = this.#values;
    const stimuli: Stimulus[] = [];
    for (let at = 0; at < tuples.lengthOf(number); at += 1) {
      stimuli.push(this.all[tuples.simpleValue(tuples.partOf(number, at)) as number]!);
    }
    return stimuli;
  }

  /** A text that is the same for states whose stimuli have the same data, in any order. */
  textIn(state: LocalState): string {
    if (this.#process.chooseStimuli === undefined) return '';
    return this.joinedText(this.list(this.listIn(() => state)), () => '');
  }

  /**
   * The stimuli of a state that have the same data as one of `others`. A stimulus may contain a
   * part of the context, so its order of keys can differ between the representations of a merged
   * state.
   */
  counterparts(others: readonly Stimulus[], state: LocalState): readonly Stimulus[] {
    if (this.#process.chooseStimuli === undefined) return others;
    const data = new Set(others.map((other) => this.#dataOf(other)));
    return this.list(this.listIn(() => state)).filter((own) => data.has(this.#dataOf(own)));
  }

  /**
   * Joins the texts of some stimuli. The result doesn't depend on the order in which a `stimuli`
   * function returns them.
   */
  joinedText(stimuli: readonly Stimulus[], textOf: (stimulus: Stimulus) => string): string {
    if (this.#process.chooseStimuli === undefined) return stimuli.map(textOf).join('\n');
    return stimuli
      .map((one) => `${this.#dataOf(one)} ${textOf(one)}`)
      .sort()
      .join('\n');
  }

  #dataOf(stimulus: Stimulus): number {
    return this.#data[this.#indices.get(stimulus)!]!;
  }

  /**
   * Calls the role's function with a writable copy of the context, to detect writes. Outside strict
   * mode, and inside `try`, a write to the frozen context goes unnoticed.
   */
  #requireNoWrites(snapshot: LocalState['snapshot']): void {
    try {
      callStimuli(this.#process, snapshot, new WritableCopies());
    } catch (error) {
      // Ignore other errors. They come from passing a copy, for example if the function compares
      // the context with one of its module's objects by identity.
      if (error instanceof FaultlineError && error.code === 'FL207') throw error;
    }
  }

  #listOf(from: LocalState, sample?: StimulusSample, areEventsKnown = true): number {
    const { tuples } = this.#values;
    const knownCount = this.all.length;
    this.#listCount += 1;
    const indices: number[] = [];
    const { all } = chosenIn(this.#process, from.snapshot, areEventsKnown);
    for (const stimulus of sample?.(all) ?? all) {
      const { name, twinOf } = stimulus;
      if (twinOf !== undefined && this.#haveOneResult(from, stimulus, twinOf)) continue;
      const number = this.#values.numberOfCopy(name, this.#source);
      const index = this.#found.get(number) ?? this.#add(name, number);
      if (this.#lastLists[index] !== this.#listCount) indices.push(tuples.simple(index));
      this.#lastLists[index] = this.#listCount;
    }
    const hasNew = areEventsKnown && this.all.length > knownCount;
    return hasNew ? this.#listOf(from, sample, false) : tuples.of(Kind.list, indices);
  }

  /**
   * Whether two stimuli with equal data but different objects lead to the same step, and so count
   * as one choice.
   */
  #haveOneResult(from: LocalState, ...stimuli: readonly [NamedStimulus, NamedStimulus]): boolean {
    try {
      const [one, other] = stimuli.map(({ name }) => {
        const { next, emissions, taken } = this.#take(from, { kind: 'event', event: name });
        return JSON.stringify([
          next.form,
          taken,
          emissions.map(({ event }) => [event, 'to' in event || constantsText(event)]),
        ]);
      });
      return one === other;
    } catch {
      // The search takes both steps, with a clock if they need one, and reports their errors.
      return false;
    }
  }

  /** Adds a stimulus, given its number in `#values`, and returns its index in {@link all}. */
  #add(given: StimulusEvent, number: number): number {
    const event = transportedCopy(given);
    canonical(event, this.#source.where(0));
    if (this.#model !== undefined && !this.#types.has(event.type)) {
      requireKnownStimulus(this.#model, this.#process.role, event.type);
    }
    this.#types.add(event.type);
    const stimulus = { kind: 'event', event } as const;
    const index = this.all.push(stimulus) - 1;
    this.#indices.set(stimulus, index);
    this.#found.set(number, index);
    this.#data[index] = this.#values.tuples.canonicalOf(number);
    return index;
  }
}
