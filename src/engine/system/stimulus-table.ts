import { FaultlineError } from '../../errors.ts';
import { ExactTexts } from '../../protocol/exact-texts.ts';
import type { Model, ProcessDeclaration } from '../../protocol/model.ts';
import { canonical, transportedCopy } from '../../protocol/plain-data.ts';
import { isObject } from '../../protocol/records.ts';
import { noticesAllWrites } from '../statechart/chart.ts';
import { areSameItems } from '../statechart/known-states.ts';
import type { LocalState } from '../statechart/local-state.ts';
import { WritableCopies } from '../statechart/repeated-step.ts';
import { placeText } from '../statechart/sandbox.ts';
import { hidesWrites } from '../functions/side-effects.ts';
import { callStimuli, placeOfStimuli, type StimulusEvent } from '../statechart/stimuli.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { requireKnownStimulus } from './declared-names.ts';

/** The trigger of a stimulus. */
export type Stimulus = Extract<Trigger, { readonly kind: 'event' }>;

/** The function `stimuli` is called twice in this many states, and then in one of `recheckEvery`. */
const recheckFirst = 1000;
const recheckEvery = 16;

/**
 * The stimuli of one process: those that its role lists, or those that its function has returned so far. An event
 * is the same trigger in every state.
 */
export class StimulusTable {
  /** In the order in which they were declared or found. */
  readonly all: Stimulus[];
  readonly #indices: Map<Trigger, number>;
  readonly #process: ProcessDeclaration;
  readonly #model: Model | undefined;
  /** Whether a write to the frozen context might go unnoticed. */
  readonly #hidesWrites: boolean;
  readonly #types = new Set<string>();
  /** The events found so far, as a trie of their keys and values. Writing each as text would take as long as its step. */
  readonly #root: Branch = newBranch();
  readonly #texts = new ExactTexts();
  /** Counts the lists, which lets a branch tell whether it is in the current one. */
  #listCount = 0;
  #stateCount = 0;

  /** @param model - If given, the types of events that the function returns are checked against its charts. */
  constructor(process: ProcessDeclaration, model?: Model) {
    this.#process = process;
    this.#model = model;
    this.#hidesWrites = hidesWrites(process.chooseStimuli);
    this.all = process.stimuli.map((event) => ({ kind: 'event', event }));
    this.#indices = new Map(this.all.map((trigger, index) => [trigger, index]));
  }

  /** The position of a trigger in {@link all}. Undefined if it is no stimulus. */
  indexOf(trigger: Trigger): number | undefined {
    return this.#indices.get(trigger);
  }

  /**
   * The stimuli that can arrive in a state, in the order of the declaration.
   *
   * @throws FaultlineError `FL208` if the role's function gives two answers, and the errors of `callStimuli`.
   */
  offeredIn({ snapshot }: LocalState): readonly Stimulus[] {
    if (this.#process.chooseStimuli === undefined) return this.all;
    const offered = this.#triggersFor(callStimuli(this.#process, snapshot));
    this.#stateCount += 1;
    const isSampled = this.#stateCount <= recheckFirst || this.#stateCount % recheckEvery === 0;
    if (!isSampled && !this.#hidesWrites && !noticesAllWrites()) return offered;
    const again = this.#triggersFor(callStimuli(this.#process, snapshot));
    if (!areSameItems(offered, again)) {
      throw new FaultlineError(
        'FL208',
        `${placeText(placeOfStimuli(this.#process, snapshot))} gave two answers when it was called twice.`,
        'let it depend on the local state only: no counters or caches outside it, and no regular expression with the flag g.',
      );
    }
    this.#requireNoWrites(snapshot);
    return offered;
  }

  /** A text that is the same for states with the same stimuli, in any order. */
  textIn(state: LocalState): string {
    if (this.#process.chooseStimuli === undefined) return '';
    const indices = this.offeredIn(state).map((stimulus) => this.#indices.get(stimulus));
    return indices.sort().join();
  }

  /** Outside strict mode, and inside `try`, a write to the frozen context goes unnoticed. */
  #requireNoWrites(snapshot: LocalState['snapshot']): void {
    try {
      callStimuli(this.#process, snapshot, new WritableCopies());
    } catch (error) {
      // Any other error is due to the copy, which isn't identical to a constant of the module.
      if (error instanceof FaultlineError && error.code === 'FL207') throw error;
    }
  }

  #triggersFor(events: readonly StimulusEvent[]): readonly Stimulus[] {
    this.#listCount += 1;
    const triggers: Stimulus[] = [];
    for (const event of events) {
      const leaf = this.#descend(this.#root, event, 0);
      if (leaf.lastList === this.#listCount) continue;
      leaf.lastList = this.#listCount;
      triggers.push((leaf.stimulus ??= this.#add(event)));
    }
    // A list that has grown has spare room.
    return triggers.slice();
  }

  /** The branch that a value leads to. Values lead to the same one if they are equal, with their keys in the same order. */
  #descend(from: Branch, value: unknown, depth: number): Branch {
    if (!isObject(value)) return branchAt(from, Object.is(value, -0) ? marks.minusZero : value);
    const prototype: unknown = depth < depthMax && Object.getPrototypeOf(value);
    let branch: Branch;
    if (prototype === Array.prototype) {
      branch = branchAt(from, marks.list);
      for (const item of value as unknown as readonly unknown[]) {
        branch = this.#descend(branch, item, depth + 1);
      }
    } else if (prototype === Object.prototype) {
      branch = branchAt(from, marks.record);
      for (const key of Object.keys(value)) {
        branch = this.#descend(branchAt(branch, key), value[key], depth + 1);
      }
    } else {
      const { exact } = this.#texts.ofAll([[value, this.#description]]);
      return branchAt(branchAt(from, marks.text), exact);
    }
    return branchAt(branch, marks.end);
  }

  #add(given: StimulusEvent): Stimulus {
    const event = transportedCopy(given);
    canonical(event, this.#description);
    if (this.#model !== undefined && !this.#types.has(event.type)) {
      requireKnownStimulus(this.#model, this.#process.role, event.type);
    }
    this.#types.add(event.type);
    const stimulus = { kind: 'event', event } as const;
    this.#indices.set(stimulus, this.all.push(stimulus) - 1);
    return stimulus;
  }

  get #description(): string {
    return `a stimulus of "${this.#process.role}"`;
  }
}

/** Deeper data may contain itself. */
const depthMax = 32;

/** The edges of the trie that are neither keys nor values. */
const marks = { list: {}, record: {}, end: {}, text: {}, minusZero: {} } as const;

interface Branch {
  readonly next: Map<unknown, Branch>;
  /** The event that ends here. */
  stimulus: Stimulus | undefined;
  lastList: number;
}

function newBranch(): Branch {
  return { next: new Map(), stimulus: undefined, lastList: 0 };
}

function branchAt({ next }: Branch, edge: unknown): Branch {
  let branch = next.get(edge);
  if (branch === undefined) next.set(edge, (branch = newBranch()));
  return branch;
}
