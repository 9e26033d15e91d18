/**
 * The classes of actions with fairness assumptions, numbered from 0.
 *
 * There can be thousands, for example one for each message, but few are enabled in any state.
 */
export interface FairClasses {
  /** The classes of an action, by its number. */
  of(action: number): readonly number[];
  /**
   * The fairness classes that a step with this action satisfies: the action's own classes, and the
   * weakly fair classes whose wait the step interrupts.
   */
  served(action: number): readonly number[];
  /**
   * For each class, whether its fairness is strong (taken if enabled infinitely often) or weak
   * (taken if always enabled from some point on).
   */
  readonly isStrong: readonly boolean[];
}

const noClasses: readonly number[] = [];

/**
 * Decides whether a cycle is fair. It finds the fairness classes that a behavior postpones forever
 * if it repeats the added states and steps.
 *
 * Cost: one lookup for each class of each action that is added.
 */
export class FairnessJudge {
  readonly #fair: FairClasses;
  readonly #required: readonly number[];
  #stateCount = 0;
  /**
   * For each fairness class: the number of states that enable it, the last such state, and whether
   * a step satisfies it.
   */
  readonly #enabled: number[] = [];
  readonly #last: number[] = [];
  readonly #served: number[] = [];
  /** The fairness classes that have occurred since the last `clear`, and the required ones. */
  readonly #classes: number[];

  /** @param required - The classes that a behavior has to take, enabled or not. */
  constructor(fair: FairClasses, required: readonly number[] = []) {
    this.#fair = fair;
    this.#required = required;
    this.#classes = [...required];
    this.#makeRoom(Math.max(-1, ...required));
  }

  /** Starts with no states and steps. */
  clear(): void {
    for (const one of this.#classes) this.#enabled[one] = this.#last[one] = this.#served[one] = 0;
    while (this.#classes.length > this.#required.length) this.#classes.pop();
    this.#stateCount = 0;
  }

  /** Adds a state, given by its enabled actions: those with an index from `first` to `end`. */
  addState(actions: ArrayLike<number>, first = 0, end = actions.length): void {
    const state = (this.#stateCount += 1);
    const last = this.#last;
    for (let at = first; at < end; at += 1) {
      const classes = this.#fair.of(actions[at]!);
      for (let next = 0; next < classes.length; next += 1) {
        const one = classes[next]!;
        if (one < last.length && last[one] === state) continue;
        this.#add(one);
        last[one] = state;
        this.#enabled[one]! += 1;
      }
    }
  }

  /**
   * Whether an action has a fairness assumption, so that a behavior can't stop while it is enabled.
   */
  isFair(action: number): boolean {
    return this.#fair.of(action).length > 0;
  }

  /** Adds a step. Also add its source state, with {@link addState}. */
  addStep(action: number): void {
    this.serve(this.#fair.served(action));
  }

  /** Marks fairness classes as satisfied, whatever steps the behavior takes. */
  serve(classes: readonly number[] = noClasses): void {
    for (const one of classes) {
      if (this.#served[one] === 1) continue;
      this.#add(one);
      this.#served[one] = 1;
    }
  }

  #add(one: number): void {
    this.#makeRoom(one);
    if (this.#last[one] === 0 && this.#served[one] === 0) this.#classes.push(one);
  }

  /** Extends the arrays to include a class. New classes can appear while the judge is in use. */
  #makeRoom(one: number): void {
    while (this.#enabled.length <= one) {
      this.#enabled.push(0);
      this.#last.push(0);
      this.#served.push(0);
    }
  }

  isPostponed(one: number): boolean {
    if (this.#served[one] === 1) return false;
    const statesMin = this.#fair.isStrong[one] === true ? 1 : this.#stateCount;
    return (this.#enabled[one] ?? 0) >= statesMin || this.#required.includes(one);
  }

  /** The fairness classes that the added cycle postpones forever. */
  postponed(): readonly number[] {
    return this.#classes.filter((one) => this.isPostponed(one));
  }
}
