/**
 * Keeps the discrete states finite if the number of messages in flight is unbounded. A message that
 * can never arrive is dropped. The older copies of any other message become a *summary*: one or
 * more messages whose times and ids lie between two bounds. A summary only adds runs, so a proof
 * stays sound.
 *
 * Source: Gopan et al., "Numeric domains with summarized dimensions", 2004.
 */
import { isNeverLostSilently } from '../../protocol/loss-reports.ts';
import {
  isCut,
  type ReferenceMessage,
  type ReferenceState,
} from '../../engine/reference/reference-state.ts';
import { needsMarks } from '../../engine/system/sessions.ts';
import { Cases, type ZoneVariable } from './cases.ts';
import type { SymbolicSteps } from './local-steps.ts';
import { withTerms, type SymbolicMessage, type DiscreteState } from './discrete-states.ts';
import type { Term } from './terms.ts';
import { constrained, unbounded, type Zone } from './zone.ts';

/**
 * The messages in flight in one part of a zone, after undeliverable messages were dropped and older
 * copies were merged into summaries.
 */
interface Reduced {
  readonly zone: Zone;
  readonly messages: readonly SymbolicMessage[];
  readonly mergesCopies: boolean;
}

/**
 * Drops the messages that can never arrive, and merges the older copies of a message into one
 * summary.
 */
export class MessageSummaries {
  /**
   * Whether undeliverable messages are dropped, and older copies are merged into summaries. That
   * loses precision, so it only begins once messages do pile up.
   */
  isOn = false;
  /** The types of the messages that were dropped as undeliverable, or merged into a summary. */
  readonly types = new Set<string>();
  /**
   * Whether a message has been dropped because it can never arrive. The search then lacks the runs
   * in which a fault loses or duplicates that message.
   */
  hasDropped = false;
  readonly #steps: SymbolicSteps;

  constructor(steps: SymbolicSteps) {
    this.#steps = steps;
  }

  /**
   * Starts to drop undeliverable messages and to merge older copies into summaries. Returns false
   * if that has started already, or if the model depends on the individual copies.
   */
  turnOn(): boolean {
    const { network, time, faults, processes } = this.#steps.model;
    // When a process restarts, its messages in flight to some servers get a mark that says "sent
    // before the restart". Marking a summary would turn its many copies into a single message, so
    // such a model gets no summaries.
    if (faults.crash?.restart === true && processes.some(needsMarks)) return false;
    const mayWait = network.delivery === 'keeps' || network.ignored === 'deferred';
    if (this.isOn || mayWait || network.reordering || time.timeouts === 'accurate') return false;
    this.isOn = true;
    return true;
  }

  /**
   * Drops a state's undeliverable messages, and merges older copies into summaries. Merging
   * compares their times and ids, so it may split the zone.
   *
   * @param all - The messages, sorted by `template.rank`, and then in the order of sending.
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
    // If all faults share a `total` budget, keep even a message that can never arrive. Losing that
    // message counts as a fault and could use up the budget, so that no other fault is left to end
    // a deadlock.
    if (!isLost || total !== undefined) return false;
    if (isNeverLostSilently(this.#steps.model, { ...message, from, to })) return false;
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
 * Puts a summary back among the messages after a step has taken one copy from it, for the case that
 * more copies remain.
 */
export function withRestOfSummary(
  summary: SymbolicMessage,
  before: readonly SymbolicMessage[],
  after: readonly SymbolicMessage[],
): readonly SymbolicMessage[] {
  const { low, high, due } = boundsOf(summary);
  // Put the summary back behind the message that came before it. Its old index may be wrong,
  // because the step may have sent a request again, which is now ahead of the summary in the list.
  const place = before.indexOf(summary);
  const at = place === 0 ? 0 : after.indexOf(before[place - 1]!) + 1;
  return after.toSpliced(at, 0, withTerms(summary, [...high, ...due, ...low, ...high]));
}

/**
 * The index of the first of three adjacent copies of one message, or -1. Only the older two are
 * merged, because the newest copy is often the only one that its receiver accepts.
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
 * Widens a zone so that the next message to be taken from each summary may have any times and ids
 * between the lowest and the highest in that summary.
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
