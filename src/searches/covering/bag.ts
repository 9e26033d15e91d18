/**
 * The multisets of messages in flight that the covering search compares. A count can be `many`,
 * which stands for any number.
 */

/**
 * The messages in flight, as a flat list: the id of a message, then its number of copies, and so
 * on. It is sorted by id.
 */
export type Bag = readonly number[];

/**
 * The count that means "any number of copies of this message can be in flight". The literature
 * writes ω.
 */
export const many = 2 ** 30;

/** The value of `BagChange.taken` for a step that receives no message. */
export const noMessage = -1;

/** What a step does to the messages in flight. */
export interface BagChange {
  /** The id of the in-flight message that the step consumes, or `noMessage`. */
  readonly taken: number;
  /**
   * The messages that the step sends, sorted, with one entry per copy. Includes the taken message
   * if that stays in flight.
   */
  readonly sent: readonly number[];
}

/**
 * The messages in flight after a step. If a message has `many` (any number of) copies, it still has
 * `many` after a delivery.
 *
 * @param copiesMax - 1 if equal messages count as one, otherwise `many`.
 * @param stays - Whether a message is still in flight after the step.
 */
export function bagAfter(
  bag: Bag,
  { taken, sent }: BagChange,
  copiesMax: number,
  stays: (message: number, isNew: boolean) => boolean,
): Bag {
  const after: number[] = [];
  for (let at = 0, next = 0; at < bag.length || next < sent.length;) {
    const isOld = next === sent.length || (at < bag.length && bag[at]! <= sent[next]!);
    const message = isOld ? bag[at]! : sent[next]!;
    let copies = isOld ? bag[at + 1]! : 0;
    if (isOld) at += 2;
    if (message === taken && copies < many) copies -= 1;
    for (; next < sent.length && sent[next] === message; next += 1)
      if (copies < copiesMax) copies += 1;
    if (copies > 0 && stays(message, !isOld)) after.push(message, copies);
  }
  return after;
}

/** Whether `large` has at least as many copies of each in-flight message as `small`. */
export function covers(large: Bag, small: Bag): boolean {
  if (large.length < small.length) return false;
  for (let at = 0, own = 0; own < small.length; own += 2) {
    while (at < large.length && large[at]! < small[own]!) at += 2;
    if (at === large.length || large[at] !== small[own] || large[at + 1]! < small[own + 1]!)
      return false;
  }
  return true;
}

/**
 * The number of bits in the result of `bitsOfBag`. With 30 bits, that result stays a small integer
 * for the JavaScript engine.
 */
const maskBits = 30;

/**
 * A bit mask of which messages are in flight, as a fast filter for `covers`: a bag can only contain
 * all messages of another bag if its mask has all the bits of the other mask.
 */
export function bitsOfBag(bag: Bag): number {
  let bits = 0;
  for (let at = 0; at < bag.length; at += 2) bits |= 1 << (bag[at]! % maskBits);
  return bits;
}

/** How many copies of a message are in flight. */
export function copiesIn(bag: Bag, message: number): number {
  let low = 0;
  let high = bag.length >> 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (bag[2 * middle] === message) return bag[2 * middle + 1]!;
    if (bag[2 * middle]! < message) low = middle + 1;
    else high = middle;
  }
  return 0;
}

/**
 * Karp-Miller acceleration: sets the count to `many` (any number) for each message of which `bag`
 * has more copies than an earlier bag on the same path, because the steps in between can be
 * repeated. Returns the same array if nothing changes.
 */
export function accelerated(bag: Bag, earlier: Bag): Bag {
  const after = bag.map((number, at) =>
    at % 2 === 1 && number < many && number > copiesIn(earlier, bag[at - 1]!) ? many : number,
  );
  return covers(bag, after) ? bag : after;
}
