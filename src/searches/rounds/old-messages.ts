/**
 * The messages of earlier rounds to one process. There are many, but a chart usually reads only a
 * few of their fields before it refuses them. Messages that agree in these fields have the same
 * step, so only the first of them is tried.
 */
import type { EventData } from '../../engine/system/action.ts';
import { transportedCopy } from '../../protocol/values/copies.ts';
import type { LocalSteps, RoundStep } from './local-steps.ts';

/** The old messages to one process. */
export class OldMessages {
  readonly #steps: LocalSteps;
  readonly #all = new Set<number>();
  /** The messages by their type and the names of their fields. */
  readonly #groups = new Map<string, MessageGroup>();

  constructor(steps: LocalSteps) {
    this.#steps = steps;
  }

  add(message: number): void {
    if (this.#all.has(message)) return;
    this.#all.add(message);
    const { event } = this.#steps.stateSlots.messageTable.message(message);
    const fields = Object.keys(event);
    const key = JSON.stringify([event.type, fields]);
    this.#groups.getOrInsertComputed(key, () => new MessageGroup(fields)).add(message, event);
  }

  /** Calls `visit` with each different step from a local state, and the type of its message. */
  forEachStep(local: number, visit: (step: RoundStep, type: string) => void): void {
    if (!this.#steps.receives(local)) return;
    for (const group of this.#groups.values()) this.#tryGroup(group, local, visit);
  }

  #tryGroup(
    group: MessageGroup,
    local: number,
    visit: (step: RoundStep, type: string) => void,
  ): void {
    const tried = new Set<WatchedMessage>();
    group.fieldsRead = 0;
    for (let fields = -1; fields !== group.fieldsRead;) {
      fields = group.fieldsRead;
      for (const one of group.representativesBy(fields)) {
        if (tried.has(one)) continue;
        tried.add(one);
        let found = this.#steps.watchedStepsOn(local, one.message, one.freshCopy());
        if (found === undefined) {
          group.fieldsRead = allFields;
          found = this.#steps.stepsOn(local, one.message);
        }
        for (const step of found) visit(step, one.event.type);
      }
    }
  }
}

/** A set of fields has one bit for each. All fields from this index on share the last bit. */
const lastBit = 29;
const allFields = 2 ** (lastBit + 1) - 1;

const bitOf = (index: number) => 1 << Math.min(index, lastBit);

interface WatchedMessage {
  readonly message: number;
  readonly event: EventData;
  /** An equal event whose getters note the fields that are read. */
  readonly freshCopy: () => EventData;
}

/** Messages with the same type and fields. */
class MessageGroup {
  /** The set of the fields that steps have read from the copies. */
  fieldsRead = 0;
  readonly #fields: readonly string[];
  readonly #messages: WatchedMessage[] = [];
  readonly #representatives = new Map<number, readonly WatchedMessage[]>();

  constructor(fields: readonly string[]) {
    this.#fields = fields;
  }

  add(message: number, event: EventData): void {
    // The chart may change or remember an object, so each step gets new ones.
    let values: unknown[] = [];
    const getterOf = (field: string, index: number) => () => {
      this.fieldsRead |= bitOf(index);
      return (values[index] ??= transportedCopy(event[field]));
    };
    const getters = Object.fromEntries(
      this.#fields.map((field, at) => [field, { enumerable: true, get: getterOf(field, at) }]),
    );
    const freshCopy = () => {
      values = [];
      return Object.defineProperties({}, getters) as EventData;
    };
    this.#messages.push({ message, event, freshCopy });
    this.#representatives.clear();
  }

  /** The first message with each combination of values in a set of fields. */
  representativesBy(set: number): readonly WatchedMessage[] {
    return this.#representatives.getOrInsertComputed(set, () => {
      const fields = this.#fields.filter((_, index) => (set & bitOf(index)) !== 0);
      const alike = Map.groupBy(this.#messages, ({ event }) =>
        JSON.stringify(fields.map((field) => event[field])),
      );
      return [...alike.values()].map(([first]) => first!);
    });
  }
}
