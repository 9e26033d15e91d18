import type { LocalState } from '../../engine/statechart/local-state.ts';
import type { EventData } from '../../engine/system/action.ts';
import { statePaths } from '../../traces/simulation/chart-now.ts';
import { fieldCode, quotedCode } from '../../engine/audit/found-values.ts';

/** A pair of a message and a state of its receiver in which that message can be in flight. */
export interface Arrival {
  readonly event: EventData;
  /**
   * The state of the receiver's chart when the message arrives. Undefined while the receiver is
   * down.
   */
  readonly snapshot: Snapshot | undefined;
  /**
   * The state of the receiver's chart after the delivery. Undefined if the delivery has no effect.
   */
  readonly after: Snapshot | undefined;
  /**
   * Whether the search has seen this message in flight while the receiver was in this state. If
   * not, the message was seen in an earlier state of the receiver, or is merely possible.
   */
  readonly isSeen: boolean;
  /**
   * Whether the message has an effect in this state of its receiver, or in a later one that the
   * search has found.
   */
  readonly matters: boolean;
  /**
   * The same message, paired with each of the receiver's next states. Only filled if the message
   * has no effect in this state, and the pair comes from a search.
   */
  readonly later: readonly Arrival[];
}

type Snapshot = LocalState['snapshot'];
type Data = Readonly<Record<string, unknown>>;

/** The arrival of a message at a process that hasn't crashed, so that its chart has a state. */
export type ArrivalWhileUp = Arrival & { readonly snapshot: Snapshot };

/**
 * A suggested condition for the role option `obsolete`, under which a message can be dropped
 * because it will never have an effect.
 */
export interface ObsoleteCondition {
  /** The condition as source code, in terms of `context`, `message` and `state`. */
  readonly code: string;
  readonly holds: (arrival: ArrivalWhileUp) => boolean;
  readonly readsState?: boolean;
}

/** At most this many alternative conditions are suggested for one type of message. */
const conditionsMax = 3;
/**
 * A further condition for `obsolete` is only suggested if it is worth adding: of all cases in which
 * a message has no effect, it must newly cover more than this fraction.
 */
const gainMin = 0.03;
/**
 * To estimate how many cases a condition for `obsolete` covers, it is tested on at most this many
 * pairs of a message and a state of its receiver.
 */
const gainSamples = 1000;

/**
 * Finds conditions under which the messages of one type never have an effect. It tries comparisons
 * of their fields with the context, tests of the context and the state, and pairs of both. Then it
 * chooses the conditions that are true for the most messages without an effect.
 *
 * Once a condition is true, it or an earlier condition must stay true in all later states of the
 * receiver.
 *
 * @param isRelated - Whether it makes sense to compare a field of a message with a key of the
 *   context.
 * @returns Alternatives, the most useful first.
 *
 * Source: Ernst et al., "Dynamically discovering likely program invariants to support program
 * evolution", 2001.
 */
export function obsoleteConditions(
  arrivals: readonly ArrivalWhileUp[],
  isRelated: Relation,
): readonly ObsoleteCondition[] {
  const idle = arrivals.filter(({ matters }) => !matters);
  const seen = idle.filter(({ isSeen }) => isSeen);
  if (seen.length === 0) return [];
  const stride = Math.ceil(seen.length / gainSamples);
  const samples = seen.filter((_, at) => at % stride === 0);
  const mattering = arrivals.filter(({ matters }) => matters);
  const open = candidatesFor(arrivals, isRelated).filter(({ holds }) => !mattering.some(holds));
  const chosen: ObsoleteCondition[] = [];
  const isCovered = (arrival: ArrivalWhileUp) => chosen.some(({ holds }) => holds(arrival));
  const staysTrue = ({ holds }: ObsoleteCondition) =>
    idle.every(
      (arrival) =>
        !holds(arrival) || nextWhileUp(arrival).every((next) => holds(next) || isCovered(next)),
    );
  while (chosen.length < conditionsMax) {
    const left = samples.filter((arrival) => !isCovered(arrival));
    const best = open
      .map((condition) => ({ condition, gain: left.filter(condition.holds).length }))
      .filter(({ gain }) => gain > gainMin * samples.length)
      // The sort is stable, so the simplest condition wins a tie.
      .sort((one, other) => other.gain - one.gain)
      .find(({ condition }) => staysTrue(condition));
    if (best === undefined) break;
    chosen.push(best.condition);
  }
  return chosen;
}

type Relation = (field: string, key: string) => boolean;

/**
 * Decides which fields of messages are worth comparing with which keys of the receiver's context. A
 * pair qualifies if the key's name ends with the field's name, as `currentTerm` does with `term`.
 * It also qualifies if, whenever some type of message changes the key (or its list's length), the
 * new value is that of the field. In other pairs, one small number is often below the other by
 * coincidence.
 *
 * @param byType - The arrivals of each type of message.
 */
export function relationIn(byType: Iterable<readonly ArrivalWhileUp[]>): Relation {
  const related = new Set<string>();
  for (const arrivals of byType) {
    const isCopied = new Map<string, boolean>();
    for (const { event, snapshot, after } of arrivals) {
      for (const [key, value] of Object.entries((after?.context ?? {}) as Data)) {
        if (sizeOf(value) === sizeOf((snapshot.context as Data)[key])) continue;
        for (const [field, own] of Object.entries(event)) {
          const pair = JSON.stringify([field, key]);
          isCopied.set(pair, own === sizeOf(value) && isCopied.get(pair) !== false);
        }
      }
    }
    for (const [pair, isAlways] of isCopied) if (isAlways) related.add(pair);
  }
  return (field, key) =>
    key.toLowerCase().endsWith(field.toLowerCase()) || related.has(JSON.stringify([field, key]));
}

/** The value itself for a number, the length for an array, and otherwise undefined. */
function sizeOf(value: unknown): number | undefined {
  if (Array.isArray(value)) return value.length;
  return typeof value === 'number' ? value : undefined;
}

/** Whether a message arrives while its receiver is up, which means not crashed. */
export function isWhileUp(arrival: Arrival): arrival is ArrivalWhileUp {
  return arrival.snapshot !== undefined;
}

/**
 * The same message, paired with each of its receiver's next states. A crashed state is replaced by
 * the states after the restart.
 */
function nextWhileUp({ later }: Arrival): readonly ArrivalWhileUp[] {
  return later.flatMap((next) => (isWhileUp(next) ? next : next.later.filter(isWhileUp)));
}

/**
 * The candidate conditions for `obsolete`, the simplest first. Each can be evaluated for all the
 * given messages and states.
 */
function candidatesFor(
  arrivals: readonly ArrivalWhileUp[],
  isRelated: Relation,
): readonly ObsoleteCondition[] {
  const snapshots = [...new Set(arrivals.map(({ snapshot }) => snapshot))];
  const contexts = snapshots.map(({ context }) => context as Data);
  const events = [...new Set(arrivals.map(({ event }) => event as Data))];
  const keys = Object.keys(contexts[0]!).filter((key) =>
    contexts.some((context) => context[key] !== contexts[0]![key]),
  );
  const columns = keys.map((key) => ({ key, values: contexts.map((context) => context[key]) }));
  const fields = Object.keys(events[0]!).filter((field) =>
    events.every((event) => typeof event[field] === 'number'),
  );
  const compared = (isStrict: boolean) =>
    fields
      .flatMap((field) => columns.map((column) => ({ field, column })))
      .filter(({ field, column }) => isRelated(field, column.key))
      .sort(
        (one, other) =>
          Number(other.field === other.column.key) - Number(one.field === one.column.key),
      )
      .flatMap(({ field, column }) => comparison(field, column, isStrict));
  const atMost = compared(false);
  const tests = [...stateTests(snapshots), ...columns.flatMap(contextTests), ...atMost];
  const pairs = atMost.flatMap((one) =>
    tests.map((other) => ({
      code: `${one.code} && ${other.code}`,
      holds: (arrival: ArrivalWhileUp) => one.holds(arrival) && other.holds(arrival),
      readsState: other.readsState === true,
    })),
  );
  return [...compared(true), ...tests, ...pairs];
}

/** A key of the receiver's context, with the value that it has in each of the receiver's states. */
interface Column {
  readonly key: string;
  readonly values: readonly unknown[];
}

function valueIn({ snapshot }: ArrivalWhileUp, key: string): unknown {
  return (snapshot.context as Data)[key];
}

/**
 * The candidate condition that compares a number in the message with a number in the context, or
 * with the length of a list, such as `message.term < context.term`. Empty if the context key is
 * neither.
 */
function comparison(
  field: string,
  { key, values }: Column,
  isStrict: boolean,
): ObsoleteCondition[] {
  const isList = values.every((value) => Array.isArray(value));
  if (!isList && !values.every((value) => typeof value === 'number')) return [];
  const right = `${fieldCode('context', key)}${isList ? '.length' : ''}`;
  const holds = (arrival: ArrivalWhileUp) => {
    const limit = sizeOf(valueIn(arrival, key))!;
    const own = (arrival.event as Data)[field] as number;
    return isStrict ? own < limit : own <= limit;
  };
  return [{ code: `${fieldCode('message', field)} ${isStrict ? '<' : '<='} ${right}`, holds }];
}

/**
 * Candidate conditions for `obsolete` on one context key, chosen by its type, such as
 * `context.done` for a boolean.
 */
function contextTests({ key, values }: Column): readonly ObsoleteCondition[] {
  const field = fieldCode('context', key);
  const test = (code: string, isTrue: (value: never, from: string) => boolean) => ({
    code,
    holds: (arrival: ArrivalWhileUp) =>
      isTrue(valueIn(arrival, key) as never, (arrival.event as Data).from as string),
  });
  if (values.every((value) => typeof value === 'boolean')) {
    return [test(field, (value) => value), test(`!${field}`, (value: boolean) => !value)];
  }
  if (values.includes(null)) return [test(`${field} !== null`, (value) => value !== null)];
  if (values.every((value) => Array.isArray(value))) {
    return [test(`${field}.includes(message.from)`, (list: string[], from) => list.includes(from))];
  }
  if (values.every((value) => value instanceof Set || value instanceof Map)) {
    return [test(`${field}.has(message.from)`, (set: Set<string>, from) => set.has(from))];
  }
  if (values.every((value) => typeof value === 'object')) {
    return [test(`message.from in ${field}`, (record: object, from) => from in record)];
  }
  return [];
}

/**
 * The candidate conditions `state.matches(…)` and `!state.matches(…)`, for each state that is
 * active in some snapshot.
 */
function stateTests(snapshots: readonly Snapshot[]): readonly ObsoleteCondition[] {
  const pathsOf = new Map(snapshots.map((one) => [one, statePaths(one.value)]));
  const paths = [...new Set([...pathsOf.values()].flat())].filter((path) => path !== '');
  return [true, false].flatMap((isIn) =>
    paths.map((path) => ({
      code: `${isIn ? '' : '!'}state.matches(${stateCode(path.split('.'))})`,
      holds: ({ snapshot }: ArrivalWhileUp) => pathsOf.get(snapshot)!.includes(path) === isIn,
      readsState: true,
    })),
  );
}

/** The path of a state as the code that `state.matches` accepts, such as `{ leader: 'idle' }`. */
function stateCode([first = '', ...rest]: readonly string[]): string {
  const name = quotedCode(first);
  return rest.length === 0 ? name : `{ ${name}: ${stateCode(rest)} }`;
}
