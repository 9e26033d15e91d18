import { nodesOf } from '../statechart/chart.ts';
import type { QuestionSubject, SlotQuestion } from '../system/decision-tree.ts';
import type { StateSlots } from '../system/state-slots.ts';
import type { ConstantValue, AbsentName, PropertyResult } from '../verdict/verdict.ts';
import { closestName, nearest } from '../../protocol/nearest.ts';
import { jsonData } from '../../protocol/plain-data.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { isProbe } from './absent-keys.ts';
import type { ChartTable } from './known-calls.ts';
import { requireKnownNames, requirePossibleType } from './impossible-keys.ts';
import { PropertyKeys } from './property-keys.ts';
import { spellsOut, Spelling } from './spelling.ts';
import { contextsIn, sentTypes } from './found-values.ts';
import { absentForMonitor } from './monitor-vacuity.ts';

/**
 * Returns a function that adds signs of vacuity to a property's result: the property or its
 * monitors use names that never occur, or everything that it reads is constant. That function
 * relies on the reads that were recorded during the search, and throws FaultlineError `FL310` for a
 * name that can never exist.
 *
 * Cost: for most properties, a look at the first few values of the slots that they read. At most
 * one look at each value. Source: Beer, Ben-David, Eisner & Rodeh, "Efficient detection of vacuity
 * in temporal model checking", 2001.
 */
export function vacuityTest(
  stateSlots: StateSlots,
  extent: 'all' | 'runs',
): (result: PropertyResult) => PropertyResult {
  const spelling = Spelling.of(
    stateSlots,
    stateSlots.monitors.map(({ declaration }) => declaration),
  );
  const ofMonitors = new Map<number, readonly AbsentName[]>();
  const absentInMonitors = (questions: readonly SlotQuestion[]) =>
    stateSlots.monitors.flatMap((_, index) =>
      questions.some(({ slot }) => slot === stateSlots.monitorSlot(index))
        ? ofMonitors.getOrInsertComputed(index, () => absentForMonitor(stateSlots, index))
        : [],
    );
  return (property) => {
    if (property.trace !== undefined) return property;
    const questions = questionsOf(stateSlots, property.name);
    const isInvariant = hasTrait(property, 'isAssertion');
    const isConstant = extent === 'all' && isInvariant && haveOneAnswer(stateSlots, questions);
    const types = missingTypes(stateSlots, questions, isConstant);
    for (const absent of types)
      requirePossibleType(stateSlots.model, `The property ${property.name}`, absent);
    const missing = [
      ...missingKeys(stateSlots, property.name, spelling),
      ...types,
      ...absentInMonitors(questions),
    ].filter((absent) => extent === 'all' || !mayComeLater(stateSlots, absent));
    if (missing.length > 0) return { ...property, missing };
    const constants = isConstant ? constantsOf(stateSlots, questions) : [];
    return constants.length > 0 ? { ...property, constants } : property;
  };
}

function questionsOf({ queries }: StateSlots, property: string): readonly SlotQuestion[] {
  return queries
    .filter(({ name }) => name === property)
    .flatMap(({ asked }) => [...asked.values()]);
}

/**
 * For each name of one kind that a property reads, such as a context key, the slots from which it
 * is read.
 */
function slotsByName(questions: readonly SlotQuestion[], kind: QuestionSubject['kind']) {
  const slots = new Map<string | undefined, Set<number>>();
  for (const { subject, slot } of questions) {
    if (subject?.kind !== kind) continue;
    slots.set(subject.name, (slots.get(subject.name) ?? new Set<number>()).add(slot));
  }
  return slots;
}

/**
 * The keys that a property reads from contexts, or from values inside them, and that none of these
 * roles and monitors ever has.
 */
function missingKeys(
  stateSlots: StateSlots,
  property: string,
  spelling: Spelling,
): readonly AbsentName[] {
  const asked = slotsByName(questionsOf(stateSlots, property), 'context');
  const readsMessages = slotsByName(questionsOf(stateSlots, property), 'messages').size > 0;
  const keys = new PropertyKeys(stateSlots.model, property, spelling);
  for (const [name, slots] of asked) {
    if (name === undefined) continue;
    // Functions that get a whole context probe it for keys such as `toJSON` and `length`.
    if (asked.has(undefined) && (name in Object.prototype || name === 'length' || isProbe(name)))
      continue;
    for (const slot of slots) keys.add(stateSlots.chartAt(slot)!.owner, [name], true);
  }
  const tables = [...stateSlots.processes, ...stateSlots.monitors];
  const messages = readsMessages ? messageLists(stateSlots) : new Map<string, never>();
  const ownerOf = (id: string) =>
    messages.has(id) ? id : tables.find(({ declaration }) => declaration.id === id)?.owner;
  const queries = stateSlots.queries.filter(({ name }) => name === property);
  const callAll = () => {
    for (const query of queries) {
      // Repeat one evaluation first, because `knownCalls` only has the evaluations that read
      // objects.
      let reads = keys.record((wrap) => query.repeatCall({ wrap }), ownerOf);
      for (const call of query.knownCalls()) {
        if ((reads += keys.record((wrap) => call({ wrap }), ownerOf)) > readsMax / queries.length)
          break;
      }
    }
  };
  callAll();
  for (const [name, list] of messages) keys.see(name, () => list);
  for (let slot = 0; slot < stateSlots.tables.slotCount; slot += 1) {
    const table = stateSlots.chartAt(slot);
    if (table !== undefined) keys.see(table.owner, () => contextsIn(stateSlots, slot));
  }
  keys.requirePossible((owner) => messages.has(owner));
  const { model } = stateSlots;
  requireKnownNames(model, spelling, {
    reader: `The property ${property}`,
    declaration: model.properties[property],
    call: callAll,
  });
  return keys.list().map((one) => (messages.has(one.of[0]!) ? { ...one, isMessage: true } : one));
}

/**
 * All messages that were sent, keyed by the path under which a `Recorder` reports their list:
 * `messages` or `inFlight(type)`.
 */
function messageLists({ messageTable }: StateSlots): ReadonlyMap<string, readonly unknown[]> {
  const all = messageTable.data as readonly { readonly type: string }[];
  const byType = Map.groupBy(all, ({ type }) => `inFlight(${type})`);
  return new Map([['messages', all], ...byType]);
}

/** A property is called again until it has read this many values. That takes about 20 ms. */
const readsMax = 8000;

/**
 * Whether a name that never occurred may be absent only because the random runs didn't reach the
 * step that sets the key, sends the message or emits the observation.
 */
function mayComeLater({ processes, monitors }: StateSlots, absent: AbsentName): boolean {
  const { kind, name, of, nearest: closest, isMessage } = absent;
  const isInCharts = (tables: readonly ChartTable[]) =>
    spellsOut(
      tables.map(({ declaration }) => declaration.chart),
      name,
    );
  if (kind === 'key' && isMessage === true) return isInCharts(processes);
  if (kind === 'key')
    return isInCharts([...processes, ...monitors].filter(({ owner }) => of.includes(owner)));
  if (isMessage === true || (kind !== 'message' && kind !== 'observation')) return false;
  // A helper whose code can't be read may send this type, so only a likely misspelling rules that
  // out.
  return closest === null || nearest(name, [closest]) === undefined || isInCharts(processes);
}

/**
 * The message types that a property reads but that no process sends. A type for which some chart
 * has a transition isn't misspelled, and coverage reports it. Such a type is only listed if
 * everything else that the property reads is constant.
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
      const closest = handled.includes(name) ? undefined : closestName(name, sent);
      return { kind: 'message', name, of: [], nearest: closest ?? null };
    });
}

/**
 * The context values that a property reads. Chart states aren't listed: many invariants assert that
 * a state is never entered, and coverage reports such states.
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

/**
 * Whether each of a property's reads gives the same value in all states. It goes through the reads
 * in turn, because one of them usually has a second value early on.
 */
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
