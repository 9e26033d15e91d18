import { FaultlineError } from '../../base/errors.ts';
import type { ProcessView } from '../../protocol/view.ts';
import type { Asked, Counting, SlotQuestion, Tally } from './decision-tree.ts';
import type { Showing } from './forms/property-values.ts';
import type { StateSlots } from './state-slots.ts';

/** The state behind a view, and the callbacks that record what a property reads from it. */
export interface Seen extends Showing {
  readonly stateSlots: StateSlots;
  /** The position of the state in a step: 0 before, 1 after. */
  readonly side: 0 | 1;
  slots: Int32Array;
  /** Called for each part of the state that a property reads. */
  readonly ask: (asked: Asked) => void;
  /** Called with each slot from which the property reads a Set or a Map with several entries. */
  readonly onEntries?: (slot: number) => void;
  /**
   * Whether each key of a context is looked up and reported only once. The state and the order of
   * keys must not change while this is true.
   */
  readsOnce?: boolean;
  /**
   * If given, listing the messages in flight only records a read of their number. This function is
   * called when the property reads one of the messages.
   */
  readonly onMessageRead?: (() => void) | undefined;
  /**
   * Lets a search answer a call of `view.count` directly. It returns undefined to have each process
   * tested.
   */
  readonly count?: ((counting: Counting) => number | undefined) | undefined;
  /** Runs the tests that `view.count`, `every`, `some` and `filter` apply to processes. */
  readonly tally?: Tally | undefined;
  /** Whether the caller has proved that all these tests are pure. */
  readonly hasPureTests?: boolean;
  /**
   * Supplies the view of a process, for example from a cache. By default, a new view is created.
   */
  readonly processView?: ((seen: Seen, slot: number) => ProcessView) | undefined;
}

/**
 * Something that a property reads from a slot of the state, whose value is numbered in
 * `PropertyValues`.
 */
export interface DataQuestion extends SlotQuestion {
  /** For a value of the slot, the number in `PropertyValues` of the data that is read. */
  readonly numberFor: (value: number) => number;
  /** This read from the state before a step, and from the state after it. */
  readonly asked: readonly [Asked, Asked];
  /**
   * Names for the place that is read, in the states before and after a step. `Reordering` uses them
   * to tell equal values apart.
   */
  readonly sources: readonly [string, string];
}

/** Interns a read from a slot: calls with the same slot and name return the same object. */
export function question(
  stateSlots: StateSlots,
  slot: number,
  name: string,
  make: () => Pick<DataQuestion, 'numberFor' | 'parts' | 'subject' | 'varyingForms'>,
): DataQuestion {
  const questions = (stateSlots.questions[slot] ??= new Map());
  const known = questions.get(name);
  if (known !== undefined) return known;
  const { numberFor, parts, subject, varyingForms } = make();
  const answerFor = (value: number) => stateSlots.propertyValues.answerOf(numberFor(value));
  const key = `${slot} ${name}`;
  const about = { slot, answerFor, parts, subject, varyingForms };
  const asked = [
    { key, side: 0, question: about },
    { key, side: 1, question: about },
  ] as const;
  const made: DataQuestion = { ...about, numberFor, asked, sources: [`${key}0`, `${key}1`] };
  questions.set(name, made);
  return made;
}

/** Records that a property reads something, and returns its value in the current state. */
export function answered(seen: Seen, asked: DataQuestion): unknown {
  const number = numberAsked(seen, asked);
  return seen.stateSlots.propertyValues.show(number, asked.sources[seen.side], seen);
}

/** Like {@link answered}, but gives the number of the data. */
export function numberAsked(seen: Seen, { asked, slot, numberFor }: DataQuestion): number {
  seen.ask(asked[seen.side]);
  const number = numberFor(seen.slots[slot]!);
  noteRead(seen, slot, number);
  return number;
}

/**
 * Records whether the data that a property reads from a slot has keys or entries that could be in
 * another order.
 */
export function noteRead({ stateSlots, onEntries }: Seen, slot: number, number: number): void {
  if (number < 0) return;
  stateSlots.propertyValues.note(number);
  if (stateSlots.propertyValues.hasEntryOrder(number)) onEntries?.(slot);
}

/** Refuses a name that a property asks for, with `FL301`. */
export function unknownName(kind: string, name: string, known: readonly string[]): never {
  throw new FaultlineError(
    'FL301',
    `A property asks for the ${kind} "${name}", which does not exist.`,
    `use ${known.join(', ') || `no ${kind}: there is none`}.`,
  );
}
