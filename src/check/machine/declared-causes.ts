/**
 * Finds out whether an exception is due to a value that the event's type lists, such as
 * `'invoice'`, `null` or a missing optional field, or to a value that the check has made up, such
 * as a text. It takes the step again with other events.
 */
import { FaultlineError } from '../../base/errors.ts';
import type { StepError } from '../../engine/system/chart-steps.ts';
import type { ProcessTable } from '../../engine/system/process-table.ts';
import type { MachineEvent, SingleMachine, ValueType } from '../../protocol/machine.ts';
import { isRecord } from '../../protocol/records.ts';
import { searchedBy } from './searched-values.ts';
import { isListed, unionMembersOf } from './typed-examples.ts';

/**
 * - `listed value`: a listed value causes the exception, whatever else was made up in the event or
 *   before it.
 * - `nothing made up`: the step has read only listed values of its event. Earlier events may still
 *   be the cause.
 */
export type DeclaredCause = 'listed value' | 'nothing made up';

/** The keys that lead to a part of an event. */
type Path = readonly string[];

/**
 * Takes the failed step with another event. Returns the message of its error, or else whether a
 * transition is taken.
 */
type Retake = (event: unknown) => string | boolean;

/**
 * How the values that an event's type lists explain an exception. Undefined if made-up values may
 * be the cause.
 *
 * Cost: a few steps for each listed value that the step reads.
 */
export function declaredCauseOf(
  { state, trigger, error }: StepError,
  { stepper }: ProcessTable,
  { eventTypes, assumed }: SingleMachine,
): DeclaredCause | undefined {
  if (trigger.kind !== 'event' || error.code !== 'FL203') return undefined;
  const { event } = trigger;
  const type = eventTypes?.[event.type];
  const examples = assumed.events?.filter((one) => one.type === event.type) ?? [];
  if (type === undefined || examples.length === 0) return undefined;
  const retake: Retake = (other) => {
    try {
      // With `isLive`, the machine gets the object `other` itself and not a copy, so that its reads
      // of the event can be observed.
      return stepper.once(state, { ...trigger, event: other as MachineEvent, isLive: true }).taken;
    } catch (thrown) {
      if (!(thrown instanceof FaultlineError)) throw thrown;
      return thrown.problem;
    }
  };
  const listed = new Map<string, Path>();
  let readsMadeUp = false;
  const message = retake(
    watched(event, [type], [], (path, isMadeUp) => {
      if (isMadeUp) readsMadeUp = true;
      else if (path.join() !== 'type') listed.set(JSON.stringify(path), path);
    }),
  );
  if (message !== error.problem || listed.size === 0) return undefined;
  const isCause = (path: Path) =>
    isUnhandled(event, path, message, retake) &&
    examples.some((other) => retake(replaced(event, path, partAt(other, path))) === true);
  if (listed.values().some(isCause)) return 'listed value';
  return readsMadeUp ? undefined : 'nothing made up';
}

/**
 * A copy of a value that reports each read of a part, also of an optional field that it lacks. A
 * list counts as made up, because of its length.
 *
 * @param types - The types that the value may have.
 */
function watched(
  value: unknown,
  types: readonly ValueType[],
  path: Path,
  onRead: (path: Path, isMadeUp: boolean) => void,
): unknown {
  if (!isRecord(value) && !Array.isArray(value)) return value;
  const members = types.flatMap(unionMembersOf);
  const records = members.flatMap((member) => (member.kind === 'record' ? [member.fields] : []));
  const items = members.flatMap((member) => (member.kind === 'list' ? [member.item] : []));
  const copy = Array.isArray(value) ? [] : {};
  const fields = Array.isArray(value) ? [] : records.flatMap((one) => Object.keys(one));
  for (const key of new Set([...Object.keys(value), ...fields])) {
    const part = partAt(value, [key]);
    const own = Array.isArray(value) ? items : records.flatMap((one) => one[key] ?? []);
    const inside = watched(part, own, [...path, key], onRead);
    const hasFields =
      isRecord(part) && own.flatMap(unionMembersOf).some(({ kind }) => kind === 'record');
    const isMadeUp = !own.some((type) => isListed(part, type));
    const get = () => {
      if (!hasFields) onRead([...path, key], isMadeUp);
      return inside;
    };
    Object.defineProperty(copy, key, { get, enumerable: Object.hasOwn(value, key) });
  }
  return copy;
}

/**
 * Whether the code fails because it has no case for a value that the event's type lists, such as
 * `'invoice'`. To find out, the step is repeated with an undeclared value, which the code must use,
 * too, and fail on with the same error. Merely comparing the value, as in `format === 'json'`,
 * doesn't count as using it.
 */
function isUnhandled(event: object, path: Path, message: string, retake: Retake): boolean {
  const value = partAt(event, path) as string | number | boolean | null | undefined;
  let isUsed = false;
  const toString = () => {
    isUsed = true;
    return 'undeclared-value';
  };
  const text = Object.assign(new String(), { toString, valueOf: toString });
  const other = value === null ? undefined : value === undefined ? null : text;
  let thrown: string | boolean | undefined;
  searchedBy(
    () => (thrown = retake(replaced(event, path, other))),
    (key) => (isUsed ||= key === text),
  );
  if (typeof thrown !== 'string') return false;
  return thrown === message ? isUsed : thrown.replaceAll(String(other), String(value)) === message;
}

function partAt(value: unknown, path: Path): unknown {
  return path.reduce((part, key) => (part as Record<string, unknown> | undefined)?.[key], value);
}

function replaced(value: unknown, [key, ...rest]: Path, part: unknown): unknown {
  if (key === undefined) return part;
  const copy = Array.isArray(value) ? [...(value as unknown[])] : { ...(value as object) };
  return Object.assign(copy, { [key]: replaced(partAt(value, [key]), rest, part) });
}
