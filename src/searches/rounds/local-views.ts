/**
 * What properties read from single processes. Two local states have the same *view* if they agree
 * in all that was read so far, so one of them can stand for both.
 */
import { IntList } from '../../engine/explore/int-list.ts';
import type { SlotQuestion } from '../../engine/system/decision-tree.ts';
import { Interner } from '../../engine/system/interner.ts';
import type { DataQuestion } from '../../engine/system/questions.ts';
import { canFail } from '../../protocol/faults.ts';
import type { LocalSteps } from './local-steps.ts';

/** The views of local states, for the functions whose questions it has learned. */
export class LocalViews {
  /** Rises whenever a new question splits a view. All views are then numbered anew. */
  version = 0;
  readonly #steps: LocalSteps;
  readonly #keys = new Set<string>();
  readonly #questions: DataQuestion[][];
  #views = new Interner<string, number>();
  /** For each local state, its view plus one. 0 until it is computed. */
  #known = new IntList();

  constructor(steps: LocalSteps) {
    this.#steps = steps;
    this.#questions = steps.stateSlots.processes.map(() => []);
  }

  /**
   * Learns what a function has read, by key. Returns false if it has read something that no local
   * state holds, such as the messages in flight.
   */
  learn(asked: Iterable<readonly [string, SlotQuestion]>): boolean {
    let isLocal = true;
    for (const [key, question] of asked) {
      if (this.#keys.has(key)) continue;
      const own = this.#localQuestion(key, question);
      isLocal &&= own !== undefined;
      if (own === undefined) continue;
      this.#keys.add(key);
      this.#add(own);
    }
    return isLocal;
  }

  #add(question: DataQuestion): void {
    if (this.#splitsView(question)) {
      this.version += 1;
      this.#views = new Interner<string, number>();
      this.#known = new IntList();
    }
    this.#questions[question.slot]!.push(question);
    const examples = this.#views.values;
    this.#views = new Interner<string, number>();
    for (const local of examples) this.#intern(local);
  }

  #splitsView({ slot, numberFor }: DataQuestion): boolean {
    const answerIn = (local: number) => numberFor(this.#steps.slotValueOf(local));
    return this.#known.all.some(
      (known, local) =>
        known > 0 &&
        this.#steps.processOf(local) === slot &&
        answerIn(local) !== answerIn(this.exampleOf(known - 1)),
    );
  }

  /** The number of the view of a local state. Those of different processes differ. */
  viewOf(local: number): number {
    const known = this.#known.at(local);
    if (known > 0) return known - 1;
    const view = this.#intern(local);
    this.#known.set(local, view + 1);
    return view;
  }

  #intern(local: number): number {
    const process = this.#steps.processOf(local);
    const value = this.#steps.slotValueOf(local);
    const answers = this.#questions[process]!.map(({ numberFor }) => numberFor(value));
    return this.#views.intern(`${process} ${answers.join()}`, () => local);
  }

  /** A local state with this view. */
  exampleOf(view: number): number {
    return this.#views.valueOf(view);
  }

  /** For each process, one of the given local states for each view. */
  examplesAmong(locals: Iterable<number>): readonly (readonly number[])[] {
    const examples = this.#questions.map(() => new Map<number, number>());
    for (const local of locals)
      examples[this.#steps.processOf(local)]!.getOrInsert(this.viewOf(local), local);
    return examples.map((some) => [...some.values()]);
  }

  #localQuestion(key: string, { slot, subject }: SlotQuestion): DataQuestion | undefined {
    const { questions, model } = this.#steps.stateSlots;
    const process = model.processes[slot];
    if (process === undefined || subject?.kind === 'messages') return undefined;
    const name = key.slice(`${slot} `.length);
    // The search takes no steps that pause a process.
    if (name === 'paused' && canFail(model, 'pause', process)) return undefined;
    return questions[slot]?.get(name);
  }
}

/** All ways to pick one item from each list. The same array is yielded each time. */
export function* combinationsOf(lists: readonly (readonly number[])[]): Generator<number[]> {
  if (lists.some((list) => list.length === 0)) return;
  const indices = lists.map(() => 0);
  const picked = lists.map(([first]) => first!);
  for (let at = 0; at < lists.length;) {
    yield picked;
    for (at = 0; at < lists.length; at += 1) {
      const list = lists[at]!;
      indices[at] = (indices[at]! + 1) % list.length;
      picked[at] = list[indices[at]!]!;
      if (indices[at] !== 0) break;
    }
  }
}
