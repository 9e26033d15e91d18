/**
 * Keeps the shapes finite if messages pile up. A message that can never arrive is dropped. The older copies of any other become
 * a *pile*: one or more messages whose times and ids lie between two bounds. A pile only adds runs, so a proof stays sound.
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
import { withTerms, type OpenMessage, type StateShape } from './shapes.ts';
import type { Term } from './terms.ts';
import { constrained, unbounded, type Zone } from './zone.ts';

/** The messages that are left in a part of a zone. */
interface Reduced {
  readonly zone: Zone;
  readonly messages: readonly OpenMessage[];
  readonly isPiling: boolean;
}

/** Drops and merges messages. */
export class Piles {
  /** It loses precision, so it waits until messages do pile up. */
  isOn = false;
  /** The types of the messages that were dropped or merged. */
  readonly types = new Set<string>();
  /** Whether a message was dropped, so that no fault can hit it. */
  hasDropped = false;
  readonly #steps: SymbolicSteps;

  constructor(steps: SymbolicSteps) {
    this.#steps = steps;
  }

  /** Starts to reduce, unless it has started or the model looks at single messages in a pile. Returns whether it did. */
  turnOn(): boolean {
    const { network, time, faults, processes } = this.#steps.model;
    // A restart would turn a pile into a single marked message.
    if (faults.crash?.restart === true && processes.some(needsMarks)) return false;
    const mayWait = network.delivery === 'keeps' || network.ignored === 'deferred';
    if (this.isOn || mayWait || network.reordering || time.timeouts === 'accurate') return false;
    return (this.isOn = true);
  }

  /** @param all - In the order of their ranks, and then in that of sending. */
  reduce(
    world: ReferenceState,
    all: readonly OpenMessage[],
    zone: Zone,
    variables: readonly ZoneVariable[],
  ): readonly Reduced[] {
    const messages = all.filter(({ data }) => !this.#drops(world, data));
    if (firstOfThree(messages) < 0) return [{ zone, messages, isPiling: false }];
    const merge = () => {
      const left = [...messages];
      for (let at = firstOfThree(left); at >= 0; at = firstOfThree(left))
        left.splice(at, 2, this.#merged(left[at]!, left[at + 1]!));
      return left;
    };
    return new Cases(this.#steps.terms.decider, merge).split(zone, variables).map((part) => {
      if (part.error !== undefined) throw part.error;
      return { zone: part.zone, messages: part.value!, isPiling: true };
    });
  }

  #drops(world: ReferenceState, { from, to, message }: ReferenceMessage): boolean {
    const { crash, partition, total } = this.#steps.model.faults;
    const isDown = world.processes.some(({ declaration, wake }) => wake && declaration.id === to);
    const isLost =
      (isDown && crash?.restart !== true) || (partition?.heal === false && isCut(world, from, to));
    // Its loss could use up the budget for a fault that would end a deadlock.
    if (!isLost || total !== undefined) return false;
    this.types.add(message.type);
    return (this.hasDropped = true);
  }

  #merged(older: OpenMessage, newer: OpenMessage): OpenMessage {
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
    return withTerms({ ...older, isPile: true }, [...low, ...pick('due'), ...low, ...pick('high')]);
  }
}

/** The messages after a step that has taken one from a pile, if that wasn't the last one. */
export function withRestOfPile(
  pile: OpenMessage,
  before: readonly OpenMessage[],
  after: readonly OpenMessage[],
): readonly OpenMessage[] {
  const { low, high, due } = boundsOf(pile);
  // A resent request may be ahead of the pile in the list.
  const place = before.indexOf(pile);
  const at = place === 0 ? 0 : after.indexOf(before[place - 1]!) + 1;
  return after.toSpliced(at, 0, withTerms(pile, [...high, ...due, ...low, ...high]));
}

/** The newest copy stays apart, because it is often the only one that its receiver accepts. */
function firstOfThree(messages: readonly OpenMessage[]): number {
  return messages.findIndex(
    ({ holed: { id } }, at) =>
      messages[at + 1]?.holed.id === id && messages[at + 2]?.holed.id === id,
  );
}

function boundsOf({ terms, holed, isPile }: OpenMessage) {
  const { length } = holed.terms;
  if (!isPile)
    return { low: terms.slice(0, length), high: terms.slice(0, length), due: terms.slice(length) };
  const first = terms.length - 2 * length;
  return {
    low: terms.slice(first, first + length),
    high: terms.slice(first + length),
    due: terms.slice(length, first),
  };
}

/** A zone in which each pile of a shape shows any of its messages. */
export function withAnyOfPiles(zone: Zone, { layout }: StateShape): Zone | undefined {
  let part: Zone | undefined = zone;
  for (const { hole, low, high } of layout.ranges) {
    const free: Zone | undefined =
      part && unbounded(unbounded(part, [hole], 'above'), [hole], 'below');
    part = constrained(constrained(free, low, hole, 0), hole, high, 0);
  }
  return part;
}
