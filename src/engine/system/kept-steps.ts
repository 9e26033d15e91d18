import { areSameItems } from '../../protocol/plain-data.ts';
import { constantsText } from '../../protocol/values/notes.ts';
import { ValueTable } from '../../protocol/values/value-table.ts';
import { IntList } from '../explore/int-list.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { Emission, LocalStep } from '../statechart/local-step.ts';
import type { ChartStates } from './chart-states.ts';

type Context = Emission['context'];

/** A step without the state that it leads to. Most steps of a chart share a few of these. */
type Outline = Omit<LocalStep, 'next'>;

/** A step from a table. The objects of its next state are made only if it is asked for. */
export class KeptStep implements LocalStep {
  readonly emissions: LocalStep['emissions'];
  readonly timersBefore: LocalStep['timersBefore'];
  readonly timersStarted: LocalStep['timersStarted'];
  readonly actorsStarted: LocalStep['actorsStarted'];
  readonly visited: LocalStep['visited'];
  readonly taken: boolean;
  /** The index of the next state. */
  readonly nextIndex: number;
  readonly #states: ChartStates;

  constructor(outline: Outline, states: ChartStates, nextIndex: number) {
    this.emissions = outline.emissions;
    this.timersBefore = outline.timersBefore;
    this.timersStarted = outline.timersStarted;
    this.actorsStarted = outline.actorsStarted;
    this.visited = outline.visited;
    this.taken = outline.taken;
    this.nextIndex = nextIndex;
    this.#states = states;
  }

  get next(): LocalState {
    return this.#states.stateAt(this.nextIndex);
  }
}

/** The first steps stay objects, so that those who look at each step once can recognize them. */
const objectsMax = 2 ** 14;
/** About what an outline takes, with its text. */
const outlineBytes = 500;

/**
 * Stores steps as two integers: the index of the next state, and that of an outline.
 *
 * An emission keeps only the part of its context that a crash in the middle of the step would leave.
 */
export class KeptSteps {
  readonly #states: ChartStates;
  readonly #durableOf: ((context: Context) => Context) | undefined;
  readonly #cells = new IntList();
  readonly #objects: KeptStep[] = [];
  readonly #outlines: Outline[] = [];
  /** The indices of the outlines, by their parts and then by the rest as text. Equal lists of parts are the same object. */
  readonly #indices = new Map<Outline['visited'], Map<string, number>>();
  #lastOutline = -1;
  #durables: ValueTable | undefined;

  /** @param durableOf - Undefined if no crash can interrupt a step. */
  constructor(states: ChartStates, durableOf?: (context: Context) => Context) {
    this.#states = states;
    this.#durableOf = durableOf;
  }

  /** An estimate of the memory. */
  get bytes(): number {
    return this.#cells.bytes + outlineBytes * this.#outlines.length;
  }

  /** Stores a step, and returns its number. */
  add(step: LocalStep, nextIndex: number): number {
    this.#cells.push(nextIndex);
    return this.#cells.push(this.#outlineOf(step)) >> 1;
  }

  /** The step with a number. */
  step(number: number): KeptStep {
    if (number < this.#objects.length) return this.#objects[number]!;
    const outline = this.#outlines[this.#cells.at(2 * number + 1)]!;
    const step = new KeptStep(outline, this.#states, this.#cells.at(2 * number));
    if (number === this.#objects.length && number < objectsMax) this.#objects.push(step);
    return step;
  }

  #outlineOf(step: LocalStep): number {
    const last = this.#outlines[this.#lastOutline];
    if (last !== undefined && areAlike(step, last)) return this.#lastOutline;
    const { timersBefore, timersStarted, actorsStarted, visited, taken } = step;
    const emissions = step.emissions.map(({ event, context, state }) => {
      return { event, context: this.#durableOf?.(context) ?? noContext, state };
    });
    const isBare =
      emissions.length + timersBefore.length + timersStarted.length + actorsStarted.length === 0;
    // Emitted events are JSON. A durable part may not be yet.
    const written =
      this.#durableOf &&
      emissions.map(({ context }) =>
        (this.#durables ??= new ValueTable()).numberOfCopy(context, durable),
      );
    const text = isBare
      ? String(taken)
      : JSON.stringify([
          taken,
          timersBefore,
          timersStarted,
          actorsStarted,
          written,
          emissions.map(({ event, state }) => [
            event,
            state,
            'to' in event || constantsText(event),
          ]),
        ]);
    const indices = this.#indices.getOrInsertComputed(visited, () => new Map<string, number>());
    return (this.#lastOutline = indices.getOrInsertComputed(text, () => {
      const outline = { emissions, timersBefore, timersStarted, actorsStarted, visited, taken };
      return this.#outlines.push(outline) - 1;
    }));
  }
}

const noContext: Context = {};
const durable = { where: () => 'what is durable in the middle of a step' };

/** Whether two steps have no emissions, and the same outline. */
function areAlike(one: Outline, other: Outline): boolean {
  return (
    one.visited === other.visited &&
    one.taken === other.taken &&
    one.emissions.length + other.emissions.length === 0 &&
    areSameItems(one.timersBefore, other.timersBefore) &&
    areSameItems(one.timersStarted, other.timersStarted) &&
    areSameItems(one.actorsStarted, other.actorsStarted)
  );
}
