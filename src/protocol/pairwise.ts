/** Properties of pairs: any two observations of a run must be compatible. */
import type { EventObject } from 'xstate';
import { FaultlineError, requireKind } from '../base/errors.ts';
import { monitor, type Monitor, type MonitorNotes } from './monitor.ts';
import { observer } from './observer.ts';
import { isObject } from './records.ts';

/**
 * Declares that any two observations of a run are compatible, in whichever order they occur. List
 * it in `monitors`. Prefer it to a monitor of your own: a counterexample marks the two observations
 * that conflict, and the search by rounds can decide it.
 *
 * An observation is only paired with an equal one if it occurs twice.
 *
 * @param says - What the property requires, as a sentence.
 * @param types - The type of both observations, or the types of the first and the second.
 * @param areCompatible - A pure function. For one type, it is called in both orders.
 * @throws FaultlineError `FL108` for an invalid argument.
 *
 * @example
 * type Elected = Received<{ type: 'elected'; term: number }>;
 * const monitors = {
 *   electionSafety: pairwise(
 *     'a term has one leader at most',
 *     'elected',
 *     (one: Elected, other) => one.term !== other.term || one.from === other.from,
 *   ),
 * };
 */
export function pairwise<One extends EventObject, Other extends EventObject = One>(
  says: string,
  types: NoInfer<(One['type'] & Other['type']) | readonly [One['type'], Other['type']]>,
  areCompatible: (one: One, other: Other) => boolean,
  notes: Omit<MonitorNotes, 'input' | 'fairness'> = {},
): Monitor {
  const both: readonly unknown[] = typeof types === 'string' ? [types, types] : types;
  const areTypes = Array.isArray(both) && both.length === 2 && both.every(isExactType);
  const example = "'elected', or ['applied', 'elected'], without wildcards";
  requireKind(`The second argument of "${says}"`, types, example, areTypes);
  const isFunction = typeof (areCompatible as unknown) === 'function';
  requireKind(`The third argument of "${says}"`, areCompatible, '(one, other) => …', isFunction);
  const rule = { says, types: both, areCompatible } as PairRule;
  const hear = ({ observed }: Memory, event: EventObject) =>
    ![...observed].some((earlier) => areInConflict(rule, earlier, event)) && {
      observed: withObservation(observed, event),
    };
  const rules = Object.fromEntries(rule.types.map((type) => [type, hear]));
  const chart = observer<Memory>({ observed: new Set() }, rules);
  pairRules.set(chart.config, rule);
  return monitor(says, chart, notes);
}

/** The arguments of {@link pairwise}. */
export interface PairRule {
  readonly says: string;
  readonly types: readonly [string, string];
  readonly areCompatible: (one: EventObject, other: EventObject) => unknown;
}

/** The rule of each chart made by {@link pairwise}, by its configuration. @internal */
export const pairRules = new WeakMap<object, PairRule>();

/**
 * Whether two observations violate a rule, in either order.
 *
 * @throws FaultlineError `FL107` if the user's function returns no boolean.
 * @internal
 */
export function areInConflict(rule: PairRule, one: EventObject, other: EventObject): boolean {
  return violates(rule, one, other) || violates(rule, other, one);
}

function violates(rule: PairRule, one: EventObject, other: EventObject): boolean {
  if (one.type !== rule.types[0] || other.type !== rule.types[1]) return false;
  const result = rule.areCompatible(one, other);
  if (typeof result === 'boolean') return !result;
  throw new FaultlineError(
    'FL107',
    `The function of "${rule.says}" returns ${String(result)}, which is not a boolean.`,
    'return true if the two observations are compatible, and otherwise false.',
  );
}

interface Memory {
  /** A Set, so that the order of the observations adds no states. */
  readonly observed: ReadonlySet<EventObject>;
}

function withObservation(observed: Memory['observed'], event: EventObject): Memory['observed'] {
  const all = [...observed];
  return all.some((one) => isEqualJson(one, event)) ? observed : new Set([...all, event]);
}

/** It only uses `===`, which zones can follow even for a time. */
function isEqualJson(one: unknown, other: unknown): boolean {
  if (!isObject(one) || !isObject(other)) return one === other;
  const fields = new Map<string, unknown>(Object.entries(other));
  const own = Object.entries(one);
  return (
    Array.isArray(one) === Array.isArray(other) &&
    own.length === fields.size &&
    own.every(([key, value]) => fields.has(key) && isEqualJson(value, fields.get(key)))
  );
}

function isExactType(type: unknown): boolean {
  return typeof type === 'string' && !type.includes('*');
}
