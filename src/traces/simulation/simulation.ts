import type { Trace } from '../../engine/verdict/trace.ts';
import { FaultlineError } from '../../base/errors.ts';
import type { Model } from '../../protocol/model.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import { begin, selectedNode } from './run.ts';
import type { Step } from './step.ts';
import { ModelStepper, type Choice, type Enabled, type Judgement } from './stepper.ts';

/**
 * An interactive run of a model. You choose each step, see what it changes and what the properties
 * say, and can undo it. It is the public view of one branch of a run.
 *
 * Cost: one expansion for each step.
 */
export class Simulation {
  readonly model: Model;
  readonly #stepper: ModelStepper;
  #last: Step;

  constructor(model: Model) {
    this.#stepper = new ModelStepper(model);
    this.model = this.#stepper.model;
    this.#last = selectedNode(begin(this.#stepper));
  }

  /** The number of steps taken. */
  get length(): number {
    return this.#last.depth;
  }

  /** The initial states, as plain data. */
  get starts(): readonly StateRecord[] {
    return this.#stepper.starts.map((slots) => this.#stepper.record(slots));
  }

  /** The index of the initial state. */
  get initial(): number {
    return this.#last.path[0]?.choice ?? 0;
  }

  /** The current state, as plain data. */
  get state(): StateRecord {
    return this.#last.state;
  }

  /**
   * The enabled actions. This throws the errors of the spec, which `Step.enabled` would only record
   * in `problem`.
   */
  get #enabled(): readonly Enabled[] {
    return this.#stepper.enabled(this.#last.slots);
  }

  /** Restarts the run in one of the initial states, given by its index. */
  begin(initial: number): void {
    const { starts } = this.#stepper;
    if (starts[initial] === undefined) throw noSuch('initial state', starts.length);
    this.#last = selectedNode(begin(this.#stepper, initial));
  }

  /**
   * The enabled actions, always in the same order. Those that change nothing come last.
   *
   * @throws FaultlineError `FL2xx` if a chart throws an error in one of the steps.
   */
  choices(): readonly Choice[] {
    return this.#enabled.map(({ label, says, action, changes, isIdle }) => {
      return { label, ...(says !== undefined && { says }), action, changes, isIdle };
    });
  }

  /**
   * Takes one of the enabled actions.
   *
   * @param choice - Its index in `choices()`.
   * @throws FaultlineError `FL505` for an invalid index.
   */
  take(choice: number): Choice {
    const enabled = this.#enabled;
    const chosen = enabled[choice];
    if (chosen === undefined) throw noSuch('action', enabled.length);
    this.#last = this.#last.after(choice, chosen);
    return chosen;
  }

  /**
   * Undoes steps.
   *
   * @returns The number of steps undone, which is at most the number taken.
   */
  undo(steps: number): number {
    const count = Math.min(steps, this.length);
    this.#last = this.#last.path[this.length - count] ?? this.#last;
    return count;
  }

  /** Evaluates all properties in the current state and for the last step. */
  judge(): readonly Judgement[] {
    return this.#stepper.judge(this.#last.path.map(({ slots }) => slots));
  }

  /**
   * Repeats the steps of a trace of the same model.
   *
   * @throws FaultlineError `FL505` if a step isn't enabled.
   */
  follow({ initial, steps }: Pick<Trace, 'initial' | 'steps'>): void {
    this.begin(initial);
    for (const { label, action } of steps) {
      const found = this.#stepper.find(this.#last.slots, action);
      if (found === undefined) throw noSuch(`action "${label}"`, this.#enabled.length);
      this.#last = this.#last.after(found.choice, found.taken);
    }
  }

  /** The run so far, as a trace. */
  trace(): Trace {
    const { path } = this.#last;
    const actions = path.flatMap(({ taken }) => taken?.action ?? []);
    return this.#stepper.trace(
      path.map(({ slots }) => slots),
      actions,
    );
  }
}

function noSuch(what: string, count: number): FaultlineError {
  const known = count === 1 ? 'there is only one.' : `choose one of the ${count} that there are.`;
  const fix = count === 0 ? 'there is none.' : known;
  return new FaultlineError('FL505', `There is no such ${what} here.`, fix);
}
