import { getOrMake } from '../maps.ts';
import { nodesOf } from '../engine/statechart/chart.ts';
import type { QuestionSubject, SlotQuestion } from '../engine/system/decision-tree.ts';
import type { StateSlots } from '../engine/system/state-slots.ts';
import type { ConstantValue, AbsentName, PropertyResult } from '../engine/verdict/verdict.ts';
import { closestName } from '../protocol/nearest.ts';
import { jsonData } from '../protocol/plain-data.ts';
import { hasTrait } from '../protocol/property-scopes.ts';
import { contextsIn, sentTypes } from './found-values.ts';
import { absentForMonitor } from './monitor-vacuity.ts';

/**
 * Adds to the properties of a complete search why they could not have failed: they or their monitors ask for names that never
 * occur, or all that they read is constant. It relies on the questions that the properties asked during the search.
 *
 * Cost: for most properties, a look at the first few values of the slots that they read. At most one look at each value.
 * Source: Beer, Ben-David, Eisner & Rodeh, "Efficient detection of vacuity in temporal model checking", 2001.
 */
export function withVacuity(
  results: readonly PropertyResult[],
  stateSlots: StateSlots,
  extent: 'all' | 'runs',
): readonly PropertyResult[] {
  const ofMonitors = new Map<number, readonly AbsentName[]>();
  const absentInMonitors = (questions: readonly SlotQuestion[]) =>
    stateSlots.monitors.flatMap((_, index) =>
      questions.some(({ slot }) => slot === stateSlots.monitorSlot(index))
        ? getOrMake(ofMonitors, index, () => absentForMonitor(stateSlots, index))
        : [],
    );
  return results.map((property): PropertyResult => {
    if (property.trace !== undefined) return property;
    const questions = stateSlots.queries
      .filter(({ name }) => name === property.name)
      .flatMap(({ asked }) => [...asked.values()]);
    const isInvariant = hasTrait(property, 'isAssertion');
    const isConstant = extent === 'all' && isInvariant && haveOneAnswer(stateSlots, questions);
    const missing = [
      ...missingKeys(stateSlots, questions),
      ...missingTypes(stateSlots, questions, isConstant),
      ...absentInMonitors(questions),
    ];
    if (missing.length > 0) return { ...property, missing };
    const constants = isConstant ? constantsOf(stateSlots, questions) : [];
    return constants.length > 0 ? { ...property, constants } : property;
  });
}

/** For each name of one kind that the questions ask for, the slots. */
function slotsByName(questions: readonly SlotQuestion[], kind: QuestionSubject['kind']) {
  const slots = new Map<string | undefined, Set<number>>();
  for (const { subject, slot } of questions) {
    if (subject?.kind !== kind) continue;
    slots.set(subject.name, (slots.get(subject.name) ?? new Set<number>()).add(slot));
  }
  return slots;
}

/** The keys that none of the roles and monitors that were asked for them ever has. */
function missingKeys(stateSlots: StateSlots, questions: readonly SlotQuestion[]): AbsentName[] {
  const asked = slotsByName(questions, 'context');
  // Functions that get a whole context probe it for keys such as `toJSON` and `length`.
  const wholes = asked.get(undefined);
  const isProbe = (key: string) =>
    wholes !== undefined && (key in Object.prototype || probedKeys.has(key));
  // A context can be a record with an entry for some of the processes.
  const isProcess = (key: string) => stateSlots.model.processes.some(({ id }) => id === key);
  return [...asked].flatMap(([name, slots]) => {
    if (name === undefined || isProbe(name) || isProcess(name)) return [];
    const of = [...new Set([...slots].map((slot) => stateSlots.chartAt(slot)!.owner))];
    const alike = Array.from({ length: stateSlots.tables.slotCount }, (_, slot) => slot).filter(
      (slot) => of.includes(stateSlots.chartAt(slot)?.owner ?? ''),
    );
    const keys = new Set<string>();
    for (const slot of alike) {
      for (const context of contextsIn(stateSlots, slot)) {
        if (Object.hasOwn(context, name)) return [];
        for (const key of Object.keys(context)) keys.add(key);
      }
    }
    return { kind: 'key', name, of, nearest: closestName(name, [...keys]) ?? null } as const;
  });
}

const probedKeys: ReadonlySet<string> = new Set(['toJSON', 'length', 'then']);

/**
 * The types of messages that no process sends. If a chart has a transition for one, it isn't misspelled, and coverage
 * reports it. Then it counts only if nothing else that the property reads changes.
 */
function missingTypes(
  stateSlots: StateSlots,
  questions: readonly SlotQuestion[],
  isConstant: boolean,
): AbsentName[] {
  const names = [...slotsByName(questions, 'messages').keys()].filter((one) => one !== undefined);
  if (names.length === 0) return [];
  const sent = sentTypes(stateSlots);
  const handled = stateSlots.model.processes
    .flatMap(({ chart }) => nodesOf(chart))
    .flatMap(({ transitions }) => [...transitions.keys()]);
  return names
    .filter((name) => !sent.includes(name) && (isConstant || !handled.includes(name)))
    .map((name) => {
      const nearest = handled.includes(name) ? undefined : closestName(name, sent);
      return { kind: 'message', name, of: [], nearest: nearest ?? null };
    });
}

/**
 * The values of contexts that the questions ask for. States of charts aren't listed: that a state is never entered is what
 * many invariants say, and coverage reports it.
 */
function constantsOf(stateSlots: StateSlots, questions: readonly SlotQuestion[]): ConstantValue[] {
  const data = questions.filter(({ subject }) => subject?.kind === 'context');
  const found = new Map<string, ConstantValue>();
  for (const { slot, subject: { name = null } = {} } of data) {
    const [context = {}] = contextsIn(stateSlots, slot);
    const of = stateSlots.chartAt(slot)!.declaration.id;
    const value = jsonData(name === null ? context : context[name]);
    found.set(JSON.stringify([of, name]), { of, key: name, value });
  }
  return [...found.values()];
}

/** Takes the questions in turn, because one of them usually gets a second answer early. */
function haveOneAnswer({ tables }: StateSlots, questions: readonly SlotQuestion[]): boolean {
  let open = questions.map((question) => {
    return { ...question, first: question.answerFor(0), seen: new Set<number>() };
  });
  for (let value = 1; open.length > 0; value += 1) {
    open = open.filter(({ slot }) => value < tables.valueCount(slot));
    for (const { parts, answerFor, first, seen } of open) {
      const isNew = seen.size < seen.add(parts?.table[value] ?? value).size;
      if (isNew && answerFor(value) !== first) return false;
    }
  }
  return true;
}
