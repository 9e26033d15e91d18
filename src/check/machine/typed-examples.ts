import type {
  MachineEvent,
  MachineNotes,
  MachineTypes,
  ValueType,
} from '../../protocol/machine.ts';
import { isRecord } from '../../protocol/records.ts';

/**
 * Makes the example values that a check has generated, such as payloads, fit the TypeScript types
 * that the machine declares. A value that fits stays, because a guard may ask for it. A field with
 * few possible values gets each of them.
 *
 * @param notes - The values and types that the user has declared. These values stay as they are.
 */
export function fitExamples(examples: MachineNotes, notes: MachineNotes): MachineNotes {
  const { types } = notes;
  if (types === undefined) return examples;
  const { events = [], input, actors = {} } = examples;
  const answers = Object.entries(actors).map(([name, answer]) => {
    const { done, receives } = types.actors?.[name] ?? {};
    const fitted = {
      ...answer,
      ...(answer.done && done && { done: fitAll(answer.done, done, 'output') }),
      ...(answer.receives && { receives: fitEvents(answer.receives, receives) }),
    };
    return [name, fitted] as const;
  });
  const isMadeUp = input !== undefined && notes.input === undefined;
  return {
    ...examples,
    events: fitEvents(events, types.events),
    actors: Object.fromEntries(answers),
    ...(isMadeUp && types.input && { input: fit(input, types.input, 'input')[0] }),
  };
}

function fitEvents(
  events: readonly MachineEvent[],
  types: MachineTypes['events'] = {},
): readonly MachineEvent[] {
  return [...new Set(events.map(({ type }) => type))].flatMap((type) => {
    const same = events.filter((event) => event.type === type);
    return Object.hasOwn(types, type) ? (fitAll(same, types[type]!, type) as MachineEvent[]) : same;
  });
}

/**
 * The most examples that are kept for one event or result, unless there were more before they were
 * fitted to its type.
 */
const valuesMax = 16;

/**
 * For a union type, examples are generated for at most this many members, or this many literals
 * such as `'a' | 'b'`.
 */
const membersMax = 8;
const literalsMax = 64;

function fitAll(values: readonly unknown[], type: ValueType, name: string): readonly unknown[] {
  const fitted = values.map((value) => fit(value, type, name));
  // Each example may give several values of the declared type. The most similar value of each comes
  // first, so that the limit never drops one example in favor of a variant of another.
  const all = distinct([...fitted.map(([first]) => first), ...fitted.flat()]);
  return all.slice(0, Math.max(valuesMax, values.length + (fitted[0]?.length ?? 0)));
}

/**
 * Converts an example to values of a declared type, the most similar one first, and adds `null` and
 * `undefined` if the type has them. It returns at least one value.
 */
function fit(value: unknown, type: ValueType, name: string): readonly unknown[] {
  const empty = [null, undefined].filter((one) => isListed(one, type));
  return distinct([...similarValues(value, type, name), ...empty]);
}

function similarValues(value: unknown, type: ValueType, name: string): readonly unknown[] {
  // An example that stands for an actor, or for a function (`{ "()": result }`), is left as it is.
  const isOpaque = isRecord(value) && ('()' in value || 'xstate$$type' in value);
  const members = unionMembersOf(type);
  if (isOpaque || members.some(({ kind }) => kind === 'unknown')) return [value];
  if (Array.isArray(value)) {
    const list = members.find((member) => member.kind === 'list');
    const items = list && value.map((item) => fit(item, list.item, 'item'));
    if (items !== undefined) return sideBySide(items);
  }
  if (isRecord(value)) {
    const records = closestRecords(value, members);
    if (records.length > 0) return records.flatMap((fields) => fitRecord(value, fields));
  }
  const similar = members.filter((member) => admits(member, value)).map(() => value);
  const isFinite = members.every(({ kind }) => kind === 'literal' || kind === 'undefined');
  const others = members
    .slice(0, isFinite ? literalsMax : membersMax)
    .map((member) => exampleOf(member, name, value));
  if (similar.length > 0) return distinct([value, ...(isFinite ? others : [])]);
  // Prefer values that are truthy or falsy like the example, because a guard may have tested just
  // that.
  const hasSameTruth = (other: unknown) => Boolean(other) === Boolean(value);
  const sorted = [...others.filter(hasSameTruth), ...(isFinite ? others : [])];
  return sorted.length > 0 ? distinct(sorted) : others.length > 0 ? others : [value];
}

/** Whether a type lists a value, as `'a' | 'b'` does, so that no part of the value is made up. */
export function isListed(value: unknown, type: ValueType): boolean {
  return unionMembersOf(type).some((member) => {
    if (member.kind === 'literal' || member.kind === 'undefined') return admits(member, value);
    if (member.kind !== 'record' || !isRecord(value)) return false;
    const { fields } = member;
    return Object.keys({ ...fields, ...value }).every(
      (key) => Object.hasOwn(fields, key) && isListed(value[key], fields[key]!),
    );
  });
}

/** The members of a union, or else the type itself. */
export function unionMembersOf(type: ValueType): readonly ValueType[] {
  return type.kind === 'union' ? type.members : [type];
}

function admits(type: ValueType, value: unknown): boolean {
  return type.kind === 'literal' ? type.value === value : type.kind === typeof value;
}

type Fields = Readonly<Record<string, ValueType>>;

/** The members of a union that agree with most fields of an example. */
function closestRecords(value: object, members: readonly ValueType[]): readonly Fields[] {
  const records = members.flatMap((member) => (member.kind === 'record' ? [member.fields] : []));
  const scores = records.map(
    (fields) =>
      Object.entries(value).filter(
        ([key, part]) =>
          Object.hasOwn(fields, key) &&
          unionMembersOf(fields[key]!).some(
            (type) => type.kind === 'literal' && admits(type, part),
          ),
      ).length,
  );
  return records.filter((_, index) => scores[index] === Math.max(...scores)).slice(0, membersMax);
}

/**
 * Converts an example object to a declared type, and adds the type's required fields. A field that
 * the type lacks stays, because the machine reads it, perhaps through a cast.
 */
function fitRecord(value: Readonly<Record<string, unknown>>, fields: Fields): readonly object[] {
  const keys = Object.keys(value);
  const choices = keys.map((key) =>
    Object.hasOwn(fields, key) ? fit(value[key], fields[key]!, key) : [value[key]],
  );
  const unread = Object.entries(requiredFields(fields)).filter(([key]) => !keys.includes(key));
  return combinations(choices).map((parts) => {
    const read = keys.map((key, index) => [key, parts[index]] as const);
    return Object.fromEntries([...read.filter(([, part]) => part !== undefined), ...unread]);
  });
}

/**
 * The Cartesian product of some lists of choices. If that is too large, just enough combinations to
 * use each choice once.
 */
function combinations(choices: readonly (readonly unknown[])[]): readonly (readonly unknown[])[] {
  const count = choices.reduce((product, { length }) => product * length, 1);
  if (count > valuesMax) return sideBySide(choices);
  return choices.reduce<readonly (readonly unknown[])[]>(
    (starts, next) => starts.flatMap((start) => next.map((part) => [...start, part])),
    [[]],
  );
}

/**
 * Zips lists of choices: the first choice of each list, then the second of each, and so on. Shorter
 * lists repeat.
 */
function sideBySide(choices: readonly (readonly unknown[])[]): readonly (readonly unknown[])[] {
  const length = Math.max(1, ...choices.map((own) => own.length));
  return Array.from({ length }, (_, index) => choices.map((own) => own[index % own.length]));
}

/**
 * A simple value of a type.
 *
 * @param replaced - The example that didn't fit the type. Examples that differ, such as `id` and
 *   `id2`, give different values.
 */
function exampleOf(type: ValueType, name: string, replaced: unknown = name): unknown {
  const suffix = typeof replaced === 'string' ? (/\d+$/.exec(replaced)?.[0] ?? '') : '';
  switch (type.kind) {
    case 'literal':
      return type.value;
    case 'string':
      return typeof replaced === 'number' ? String(replaced) : replaced ? name + suffix : '';
    case 'number':
      return replaced ? Number(suffix || 1) : 0;
    case 'list':
      return replaced ? [exampleOf(type.item, 'item') ?? null] : [];
    case 'record':
      return requiredFields(type.fields, suffix);
    case 'union':
      return type.members.map((member) => exampleOf(member, name, replaced)).at(-1);
    case 'unknown':
    case 'undefined':
      return undefined;
  }
}

function requiredFields(fields: Fields, suffix = ''): Readonly<Record<string, unknown>> {
  const examples = Object.entries(fields)
    .filter(([, type]) => unionMembersOf(type).every(({ kind }) => kind !== 'undefined'))
    .map(([key, type]) => [key, exampleOf(type, key, key + suffix)] as const);
  return Object.fromEntries(examples.filter(([, example]) => example !== undefined));
}

function distinct(values: readonly unknown[]): readonly unknown[] {
  return [...new Map(values.map((value) => [JSON.stringify(value), value])).values()];
}
