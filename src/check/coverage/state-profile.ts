import { hears } from '../../engine/statechart/chart.ts';
import type { System } from '../../engine/system/system.ts';
import { needsAllMessages } from '../../engine/verdict/obsolete-reduction.ts';
import { arrivalsAt } from './arrivals.ts';
import { quotedCode } from '../../engine/audit/found-values.ts';
import {
  isWhileUp,
  obsoleteConditions,
  relationIn,
  type ArrivalWhileUp,
  type ObsoleteCondition,
} from './obsolete-condition.ts';
import { possibleArrivals } from './possible-arrivals.ts';
import { valueCounts, type ValueCount } from '../../searches/value-counts.ts';

/**
 * Explains why a model has so many states: which parts have many values, and which messages stay in
 * flight without effect.
 */
export interface StateProfile {
  /** The number of values of each part of the state, the largest first. */
  readonly parts: readonly ValueCount[];
  /**
   * The messages that stay in flight without any effect, grouped by the role that receives them.
   */
  readonly idle: readonly IdleMessages[];
  /**
   * Why messages without an effect can't be dropped in this model, such as a `fifo` network. `idle`
   * is then empty. Null if they can be dropped.
   */
  readonly keptBecause: string | null;
}

/** The messages to a role that stay in flight without any effect. */
export interface IdleMessages {
  /** The role that receives the messages. */
  readonly role: string;
  /**
   * The types of the messages that stay in flight to the role without effect, the type with the
   * most such cases first.
   */
  readonly types: readonly IdleType[];
  /**
   * Code for the role option `obsolete` that drops the messages without effect. Null if no simple
   * condition is certain to describe them.
   */
  readonly obsolete: string | null;
}

/**
 * How often the messages of one type have no effect. A case is a message in flight, with a state of
 * its receiver.
 */
export interface IdleType {
  /** The type of the messages. */
  readonly type: string;
  /** The number of pairs of a message of this type in flight and a state of its receiver. */
  readonly cases: number;
  /**
   * The number of pairs of a message and a state of its receiver in which the message has no
   * effect, then or in any later state that the search has found.
   */
  readonly idleCases: number;
  /**
   * The property or constraint that reads the messages of this type, so that they can't be dropped.
   * Otherwise null.
   */
  readonly readBy: string | null;
}

/**
 * Explains why a search has so many states: which parts have many values, and which messages stay
 * in flight without effect.
 *
 * @param isComplete - Whether the search has visited every state within its constraint.
 *
 * Cost: see `valueCounts`, `arrivalsAt` and, for an incomplete search, `possibleArrivals`.
 */
export function stateProfile(system: System, isComplete: boolean): StateProfile {
  const { stateSlots } = system;
  const { model } = stateSlots;
  const parts = valueCounts(stateSlots);
  const keptBecause = needsAllMessages(model) ?? null;
  const roles = keptBecause === null ? [...new Set(model.processes.map(({ role }) => role))] : [];
  const isKnown = isComplete || keptBecause !== null || stateSlots.messageTable.isEmpty;
  const unseen = isKnown ? model.processes.map(() => []) : possibleArrivals(stateSlots);
  const idle = roles.map((role) => idleMessages(system, role, unseen));
  return { parts, idle: idle.filter(({ types }) => types.length > 0), keptBecause };
}

/**
 * Finds the messages to a role that have no effect when they arrive, and suggests an `obsolete`
 * option that drops them.
 *
 * @param unseen - For each process, the pairs of a message and a local state that an incomplete
 *   search may have missed. The suggestion must be safe for these pairs, too. If they are unknown,
 *   it drops only types that the chart never handles.
 */
function idleMessages(
  system: System,
  role: string,
  unseen: ReturnType<typeof possibleArrivals>,
): IdleMessages {
  const { model, queries } = system.stateSlots;
  const byType = new Map<string, ArrivalWhileUp[]>();
  for (const [slot, process] of model.processes.entries()) {
    if (process.role !== role) continue;
    for (const [type, arrivals] of arrivalsAt(system, slot)) {
      byType.set(type, (byType.get(type) ?? []).concat(arrivals.filter(isWhileUp)));
    }
  }
  const readerOf = (type: string) =>
    queries.find(({ asked }) =>
      [...asked.values()].some(
        ({ subject }) => subject?.kind === 'messages' && (subject.name ?? type) === type,
      ),
    );
  const types = [...byType]
    .map(([type, arrivals]): IdleType => {
      const seen = arrivals.filter(({ isSeen }) => isSeen);
      const idleCases = seen.filter(({ matters }) => !matters).length;
      return { type, cases: seen.length, idleCases, readBy: readerOf(type)?.name ?? null };
    })
    .filter(({ idleCases }) => idleCases > 0)
    .sort((one, other) => other.idleCases - one.idleCases);
  const isRelated = relationIn(byType.values());
  const { chart } = model.processes.find((process) => process.role === role)!;
  const conditionsFor = (type: string) => {
    const seen = byType.get(type)!;
    if (!hears(chart, type) && !seen.some(({ matters }) => matters)) return [{ code: '' }];
    const more = model.processes.flatMap((process, slot) =>
      process.role === role ? [unseen[slot]] : [],
    );
    if (!more.every((known) => known !== undefined)) return [];
    const arrivals = [...seen, ...more.flat().filter(({ event }) => event.type === type)];
    return arrivals.some(({ matters }) => matters)
      ? obsoleteConditions(arrivals, isRelated)
      : [{ code: '' }];
  };
  const conditions = types
    .filter(({ readBy }) => readBy === null)
    .map(({ type }) => [type, conditionsFor(type)] as const);
  return { role, types, obsolete: optionCode(conditions) };
}

/**
 * Writes the role option `obsolete` as code. Message types with the same condition share a clause.
 * An empty condition is always true.
 */
function optionCode(
  conditions: readonly (readonly [type: string, readonly Omit<ObsoleteCondition, 'holds'>[]])[],
): string | null {
  const typesOf = new Map<string, string[]>();
  for (const [type, own] of conditions) {
    for (const { code } of own) typesOf.getOrInsertComputed(code, () => []).push(type);
  }
  if (typesOf.size === 0) return null;
  const clauses = [...typesOf].map(([code, types]) => {
    const tests = types.map((type) => `message.type === ${quotedCode(type)}`);
    if (code === '') return tests.join(' || ');
    return `${tests.length === 1 ? tests.join() : `(${tests.join(' || ')})`} && ${code}`;
  });
  const readsState = conditions.some(([, own]) => own.some((one) => one.readsState === true));
  const test = clauses.length === 1 ? clauses.join() : `(${clauses.join(') || (')})`;
  return `obsolete: (context, message${readsState ? ', state' : ''}) => ${test}`;
}
