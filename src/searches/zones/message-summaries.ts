/**
 * Keeps the discrete states finite if the number of messages in flight is unbounded. A message that can never arrive is
 * dropped. The older copies of any other message become a *summary*: one or more messages whose times and ids lie
 * between two bounds. A summary only adds runs, so a proof stays sound.
 *
 * Source: Gopan et al., "Numeric domains with summarized dimensions", 2004.
 */
import {
  isCut,
  type ReferenceMessage,
  type ReferenceState,
} from '../../engine/reference/reference-steps.ts';
import { needsMarks } from '../../engine/system/sessions.ts';
import { Cases, type ZoneVariable } from './cases.ts';
import type { SymbolicSteps } from './local-steps.ts';
import { withTerms, type SymbolicMessage, type DiscreteState } from './discrete-states.ts';
import type { Term } from './terms.ts';
import { constrained, unbounded, type Zone } from './zone.ts';

/** The messages in flight after dropping and merging, for one part of a zone. */
interface Reduced {
  readonly zone: Zone;
  readonly messages: readonly SymbolicMessage[];
  readonly mergesCopies: boolean;
}

/** Drops the messages that can never arrive, and merges the older copies of a message into one summary. */
export class MessageSummaries {
  /** Whether messages are dropped and merged. That loses precision, so it only begins once messages do pile up. */
  isOn = false;
  /** The types of the messages that were dropped or merged. */
  readonly types = new Set<string>();
  /** Whether a message has been dropped. The search then lacks the runs in which that message is lost or duplicated. */
  hasDropped = false;
  readonly #steps: SymbolicSteps;

  constructor(steps: SymbolicSteps) {
    this.#steps = steps;
  }

  /**
   * Turns dropping and merging on. Returns false if it was on already, or if the model depends on the individual copies
   * in a summary.
   */
  turnOn(): boolean {
    const { network, time, faults, processes } = this.#steps.model;
    // A restart marks messages in flight, which would turn a summary into a single marked message.
    if (faults.crash?.restart === true && processes.some(needsMarks)) return false;
    const mayWait = network.delivery === 'keeps' || network.ignored === 'deferred';
    if (this.isOn || mayWait || network.reordering || time.timeouts === 'accurate') return false;
    this.isOn = true;
    return true;
  }

  /**
   * Drops and merges the messages of a state. Merging compares their times and ids, so it may split the zone.
   *
   * @param all - The messages, sorted by rank, and then in the order of sending.
   */
  reduce(
    globalPart: ReferenceState,
    all: readonly SymbolicMessage[],
    zone: Zone,
    variables: readonly ZoneVariable[],
  ): readonly Reduced[] {
    const messages = all.filter(({ data }) => !this.#drops(globalPart, data));
    if (firstOfThree(messages) < 0) return [{ zone, messages, mergesCopies: false }];
    const merge = () => {
      const left = [...messages];
      for (let at = firstOfThree(left); at >= 0; at = firstOfThree(left))
        left.splice(at, 2, this.#merged(left[at]!, left[at + 1]!));
      return left;
    };
    return new Cases(this.#steps.terms.decider, merge).split(zone, variables).map((part) => {
      if (part.error !== undefined) throw part.error;
      return { zone: part.zone, messages: part.value!, mergesCopies: true };
    });
  }

  #drops(globalPart: ReferenceState, { from, to, message }: ReferenceMessage): boolean {
    const { crash, partition, total } = this.#steps.model.faults;
    const isDown = globalPart.processes.some(
      ({ declaration, wake }) => wake && declaration.id === to,
    );
    const isLost =
      (isDown && crash?.restart !== true) ||
      (partition?.heal === false && isCut(globalPart, from, to));
    // With a total budget of faults, losing the message could use up a fault that would end a deadlock, so it stays.
    if (!isLost || total !== undefined) return false;
    this.types.add(message.type);
    this.hasDropped = true;
    return true;
  }

  #merged(older: SymbolicMessage, newer: SymbolicMessage): SymbolicMessage {
    const { terms } = this.#steps;
    const valueOf = ({ plus, offset }: Term) => terms.add(plus.symbol, offset);
    const one = boundsOf(older);
    const other = boundsOf(newer);
    const pick = (key: keyof typeof one) =>
      one[key].map((own, at) =>
        terms.isAtMost(valueOf(own), valueOf(other[key][at]!)) === (key === 'low')
          ? own
          : other[key][at]!,
      );
    const low = pick('low');
    this.types.add(older.data.message.type);
    return withTerms({ ...older, isSummary: true }, [
      ...low,
      ...pick('due'),
      ...low,
      ...pick('high'),
    ]);
  }
}

/**
 * Puts a summary back among the messages after a step has taken one copy from it, for the case that more copies remain.
 */
export function withRestOfSummary(
  summary: SymbolicMessage,
  before: readonly SymbolicMessage[],
  after: readonly SymbolicMessage[],
): readonly SymbolicMessage[] {
  const { low, high, due } = boundsOf(summary);
  // A request that was sent again may now be ahead of the summary in the list.
  const place = before.indexOf(summary);
  const at = place === 0 ? 0 : after.indexOf(before[place - 1]!) + 1;
  return after.toSpliced(at, 0, withTerms(summary, [...high, ...due, ...low, ...high]));
}

/**
 * The index of the first of three adjacent copies of one message, or -1. Only the older two are merged, because the
 * newest copy is often the only one that its receiver accepts.
 */
function firstOfThree(messages: readonly SymbolicMessage[]): number {
  return messages.findIndex(
    ({ template: { id } }, at) =>
      messages[at + 1]?.template.id === id && messages[at + 2]?.template.id === id,
  );
}

function boundsOf({ terms, template, isSummary }: SymbolicMessage) {
  const { length } = template.terms;
  if (!isSummary)
    return { low: terms.slice(0, length), high: terms.slice(0, length), due: terms.slice(length) };
  const first = terms.length - 2 * length;
  return {
    low: terms.slice(first, first + length),
    high: terms.slice(first + length),
    due: terms.slice(length, first),
  };
}

/**
 * Widens a zone so that the message which each summary offers for delivery may have any values within the summary's
 * bounds.
 */
export function withAnySummarizedValues(zone: Zone, { layout }: DiscreteState): Zone | undefined {
  let part: Zone | undefined = zone;
  for (const { value, low, high } of layout.ranges) {
    const free: Zone | undefined =
      part && unbounded(unbounded(part, [value], 'above'), [value], 'below');
    part = constrained(constrained(free, low, value, 0), value, high, 0);
  }
  return part;
}
