import { areSameItems } from '../../protocol/plain-data.ts';
import { constantsText } from '../../protocol/values/notes.ts';
import { ValueTable } from '../../protocol/values/value-table.ts';
import { IntList } from '../explore/int-list.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { Emission, LocalStep } from '../statechart/local-step.ts';
import type { ChartStates } from './chart-states.ts';

type Context = Emission['context'];

/**
 * A step without its next state. Most steps of a chart are equal apart from that state, so they
 * share a few of these objects.
 */
type Outline = Omit<LocalStep, 'next'>;

/** A cached step. The objects of its next state are only rebuilt when `next` is read. */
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

/**
 * The first steps are kept as objects, up to this number, so that callers can recognize a repeated
 * step by identity.
 */
const objectsMax = 2 ** 14;
/** The approximate memory for one `Outline` and its text key. */
const outlineBytes = 500;

/**
 * Stores each step as two integers: the index of its next state, and the index of its `Outline`,
 * which is the rest of the step.
 *
 * Of the context at an emission, only the durable part is kept, which is all that a crash in the
 * middle of the step needs.
 */
export class KeptSteps {
  readonly #states: ChartStates;
  readonly #durableOf: ((context: Context) => Context) | undefined;
  readonly #cells = new IntList();
  readonly #objects: KeptStep[] = [];
  readonly #outlines: Outline[] = [];
  /**
   * The index of each outline, keyed by its `visited` list and then by the rest as text. Equal
   * `visited` lists are the same object.
   */
  readonly #indices = new Map<Outline['visited'], Map<string, number>>();
  #lastOutline = -1;
  #durables: ValueTable | undefined;

  /**
   * @param durableOf - Extracts the durable part of a context. Undefined if no crash can interrupt
   * a step.
   */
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
    // Emitted events are always JSON, but the durable context in the middle of a step may not be.
    // So it is numbered instead of stringified.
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

/** Whether two steps emit nothing, and are equal apart from their next states. */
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
