import type { ProcessDeclaration } from '../../protocol/model.ts';
import { ignoresEntryOrder } from '../statechart/entry-order.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { Forms, getOrMake, type Merging, type Trial } from './merging.ts';

/** The steps computed so far from one state. */
interface KnownSteps {
  readonly state: LocalState;
  readonly steps: Map<Trigger, LocalStep>;
  /** For each trigger, or none, how many merged forms were compared: see `Trial`. */
  readonly compared: Map<Trigger | undefined, number[]>;
}

/** How merged forms are compared. */
interface Comparing {
  /** The forms that are merged with an event. The list can grow. */
  readonly formsOf: (trigger: Trigger) => readonly { readonly trigger: Trigger }[];
  readonly take: (state: LocalState, trigger: Trigger) => LocalStep;
  /** The result of a step as text. Results that a new search would merge have the same text. */
  readonly textOf: (step: LocalStep) => string;
  /** What is read from a state without an event, as text. */
  readonly restingText?: (state: LocalState) => string;
}

/** The steps of a chart: those of a process or of a monitor. Each is kept once for all states that are merged. */
export class StepTable {
  readonly forms: Forms<LocalState>;
  /** The number of steps computed by XState. */
  count = 0;
  readonly #chart: ProcessDeclaration['chart'];
  /** Whether the chart was known to ignore the order of entry when the search began. */
  readonly #ignoresOrder: boolean;
  readonly #known = new Map<string, KnownSteps>();

  /** @param owner - The name under which the states are merged. */
  constructor(owner: string, chart: ProcessDeclaration['chart'], merging: Merging) {
    this.forms = new Forms(owner, merging);
    this.#chart = chart;
    this.#ignoresOrder = ignoresEntryOrder(chart);
  }

  /** Whether the chart has turned out to read the order of entry, which the forms of its states leave out. */
  get isOutdated(): boolean {
    return this.#ignoresOrder && !ignoresEntryOrder(this.#chart);
  }

  /** The known steps from a state and those that are merged with it. */
  from(state: LocalState): KnownSteps {
    return getOrMake(this.#known, this.forms.meet(state), () => {
      return { state, steps: new Map(), compared: new Map() };
    });
  }

  /** The steps to compare between merged forms. */
  *trials({ formsOf, take, textOf, restingText }: Comparing): Generator<Trial> {
    for (const { state: first, steps, compared } of this.#known.values()) {
      const states = this.forms.like(first);
      const stateCount = () => states.length;
      if (restingText !== undefined && states.length > 1) {
        const counts = getOrMake(compared, undefined, () => []);
        yield { stateCount, eventCount: () => 1, counts, take: (at) => restingText(states[at]!) };
      }
      for (const trigger of steps.keys()) {
        const events = formsOf(trigger);
        if (states.length * events.length === 1) continue;
        yield {
          stateCount,
          eventCount: () => events.length,
          counts: getOrMake(compared, trigger, () => []),
          take: (at, event) => {
            const state = states[at]!;
            // The search has already computed the step of the first form.
            const known = state === first && event === 0 ? steps.get(trigger) : undefined;
            return textOf(known ?? take(state, events[event]!.trigger));
          },
        };
      }
    }
  }
}
