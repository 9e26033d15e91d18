import { isSameData, jsonData } from '../../protocol/plain-data.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { Property } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import { callWithViews } from '../../engine/audit/property-keys.ts';
import { Recorder, type KeyPath } from '../../engine/audit/recorder.ts';
import { judges } from '../../engine/refinement.ts';
import { nodesOf, stateText } from '../../engine/statechart/chart.ts';
import { System } from '../../engine/system/system.ts';
import { testPathEnd } from '../../engine/verdict/property-kinds.ts';
import { initialStates } from '../../engine/system/steps.ts';
import { retraceActions, type Trace } from '../../engine/verdict/trace.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';

/** The values that a property read, with the last one read at the end. */
export interface Reads {
  /** For a step invariant, the values in the state before the step. */
  readonly before: readonly ReadValue[];
  readonly here: readonly ReadValue[];
}

/**
 * Evaluates a property again, and records what it reads.
 *
 * @param after - The state after the step.
 * @param before - The state before the step, which step invariants need.
 * @returns undefined if the property is not an invariant or a step invariant, or if it throws an
 *   error.
 */
export function readsOf(property: Property, after: View, before?: View): Reads | undefined {
  const there = new Map<string, unknown>();
  const here = new Map<string, unknown>();
  const watched = (view: View, reads: Map<string, unknown>) =>
    new Recorder(({ path, value }) => {
      if (!isShown(value) || ['id', 'role', 'length'].includes(path.at(-1)!)) return;
      const text = path.filter((key) => key !== null).join('.');
      reads.delete(text);
      reads.set(text, value);
    }).watchView(view);
  if (!hasTrait(property, 'isAssertion')) return undefined;
  try {
    if (!hasTrait(property, 'readsStep')) property.holds(watched(after, here));
    else if (before === undefined) return undefined;
    else property.holds(watched(before, there), watched(after, here));
  } catch {
    return undefined;
  }
  const listed = (reads: ReadonlyMap<string, unknown>) =>
    [...reads].map(([path, value]) => ({ path, value }));
  return { before: listed(there), here: listed(here) };
}

/**
 * Whether a value is shown whole: a primitive, a list of primitives, a Set or a Map. For other
 * objects, only the fields that were read are shown.
 */
function isShown(value: unknown): boolean {
  const isSimple = (one: unknown) => Object(one) !== one;
  if (value instanceof Set || value instanceof Map) return true;
  return Array.isArray(value) ? value.every(isSimple) : isSimple(value);
}

/**
 * What a property asked for: a key of a context, a type of message, a state of a chart, or a clock.
 */
export interface DataRead {
  readonly kind: 'context' | 'messages' | 'state' | 'time';
  /**
   * The key, the type, or the path of the state: `job.working`. Undefined for a whole context or
   * all messages.
   */
  readonly name: string | undefined;
  /** The process or monitor. Undefined for messages and the true time. */
  readonly of: string | undefined;
}

/**
 * The data that a property of any kind asks for at the end of a trace, in that order. A step
 * invariant also asks about the state before.
 *
 * @returns Nothing if the spec throws an error.
 *
 * Cost: one expansion of each state in the trace.
 */
export function dataReadAtEnd(trace: Trace, name: string): readonly DataRead[] {
  const property = trace.model.properties[name];
  if (property === undefined) return [];
  try {
    if (trace.recording !== undefined) {
      const views = trace.recording.states.map(({ view }) => view);
      const last = views.slice(hasTrait(property, 'readsStep') ? -2 : -1);
      const ids = trace.start.processes.map(({ id }) => id);
      return pathsRead(property, last).flatMap(([of, field, name, ...inside]) =>
        field === 'context' && name && inside.length === 0 && ids.includes(of!)
          ? { kind: 'context', name, of: of! }
          : [],
      );
    }
    const system = new System(trace.model);
    const { stateSlots } = system;
    const start = initialStates(system)[trace.initial]!;
    const path = [start, ...retraceActions(system, trace).map(({ slots }) => slots)];
    const known = stateSlots.queries.length;
    testPathEnd(
      system,
      name,
      // Treat the property as `reachable`, so that it is only evaluated in the last state, and
      // starts no search from there.
      hasTrait(property, 'needsGoalSearch') ? { ...property, kind: 'reachable' } : property,
      judges,
    )(path.slice(hasTrait(property, 'readsStep') ? -2 : -1));
    const questions = stateSlots.queries.slice(known).flatMap(({ asked }) => [...asked]);
    const reads = questions.flatMap(([key, { slot, subject }]): readonly DataRead[] => {
      const { kind, name } = subject ?? {};
      if (kind === 'messages') return [{ kind, name, of: undefined }];
      const owner = stateSlots.chartAt(slot)?.declaration;
      if (kind === 'time')
        return [{ kind, name: 'now', of: name === 'own' ? owner!.id : undefined }];
      if (owner === undefined) return [];
      if (kind === 'context') return [{ kind, name, of: owner.id }];
      return statesAskedBy(key, owner.chart).map((name) => ({ kind: 'state', name, of: owner.id }));
    });
    return [...new Map(reads.map((read) => [JSON.stringify(read), read])).values()];
  } catch {
    // If the spec throws an error, the trace is shown without the data that the property read.
    return [];
  }
}

/**
 * The paths of all values that a property of any kind reads in some states, such as
 * `['db', 'context', 'rows', 'job']`.
 *
 * @param states - For a step invariant, the states before and after the step.
 */
export function pathsRead(property: Property, states: readonly View[]): readonly KeyPath[] {
  const paths = new Set<KeyPath>();
  const recorder = new Recorder(
    ({ path, found }) => {
      // Also keep a read of a missing entry inside a record, because a step may have removed that
      // entry.
      if (found || path.length > 3) paths.add(path);
    },
    { withHits: true },
  );
  let isComplete = true;
  const views = states.map((view) => recorder.watchView(view));
  for (const [at, view] of views.entries()) {
    try {
      if ('whenever' in property) property.whenever(view);
      if ('when' in property) property.when?.(view);
      if ('mapping' in property) jsonData(property.mapping(view));
      if (!hasTrait(property, 'readsStep')) callWithViews(property, [view]);
      else if (at > 0) callWithViews(property, [views[at - 1]!, view]);
    } catch {
      // The property may throw here although it didn't in the check: a check doesn't call it in
      // every state, and `structuredClone` refuses the recording proxy.
      isComplete = false;
    }
  }
  return [...paths].filter((path) => isComplete || path.length <= 3);
}

/** The names of the monitors in a result of {@link pathsRead}. */
export function monitorsRead(paths: readonly KeyPath[]): ReadonlySet<string> {
  return new Set(paths.flatMap(([call]) => /^monitor\((.*)\)$/s.exec(call!)?.[1] ?? []));
}

/**
 * The paths of the chart states that a property has tested, given the key of that test:
 * `0 matches {"job":"working"}` or `0 tag busy`.
 */
function statesAskedBy(key: string, chart: ProcessDeclaration['chart']): readonly string[] {
  const [, verb, asked = ''] = /^\d+ (matches|tag) (.*)$/s.exec(key) ?? [];
  if (verb === undefined) return [];
  if (verb === 'matches') return stateText(JSON.parse(asked)).split(', ');
  return nodesOf(chart).flatMap(({ tags, path }) => (tags.includes(asked) ? path.join('.') : []));
}

/**
 * Maps each value that a violated property has read, named like `server1 log`, to the properties
 * that read it.
 */
export type ReadCauses = ReadonlyMap<string, readonly string[]>;

/** A step whose violations are explained. */
interface Judged {
  readonly model: Model;
  readonly state: StateRecord;
  readonly view: View;
  readonly before: { readonly view: View } | undefined;
  readonly violated: readonly string[];
}

/** The values that the violated properties read. A state test that returned false is left out. */
export function readCauses({ model, state, view, before, violated }: Judged): ReadCauses {
  const causes = new Map<string, readonly string[]>();
  const ids = [...state.processes, ...(state.monitors ?? [])].map(({ id }) => id);
  for (const name of violated) {
    const property = model.protocol.properties[name];
    const reads = property && readsOf(property, view, before?.view);
    for (const { path, value } of reads === undefined ? [] : tellingReads(reads)) {
      const part = partOf(path, value, ids);
      if (part === undefined || causes.get(part)?.includes(name) === true) continue;
      causes.set(part, [...(causes.get(part) ?? []), name]);
    }
  }
  return causes;
}

/**
 * The values that explain a violation. If a step invariant reads a value in both states and finds
 * it changed, the unchanged values are left out.
 */
function tellingReads({ before, here }: Reads): readonly ReadValue[] {
  const earlier = new Map(before.map(({ path, value }) => [path, value]));
  const unchanged = here.filter(
    ({ path, value }) => earlier.has(path) && isSameData(earlier.get(path), value),
  );
  const hasChange = here.some((read) => earlier.has(read.path) && !unchanged.includes(read));
  return hasChange ? here.filter((read) => !unchanged.includes(read)) : here;
}

/**
 * Maps `server1.matches(leader)` to `server1 state` if it is true, and `server1.context.log.at` to
 * `server1 log`.
 */
function partOf(path: string, value: unknown, ids: readonly string[]): string | undefined {
  const id = ids.find((one) => path.startsWith(`${one}.`));
  if (id === undefined) return undefined;
  const [field = '', key = ''] = path.slice(id.length + 1).split('.');
  if (field === 'context') return `${id} ${key}`;
  return value === true ? `${id} state` : undefined;
}

/** A value that was read. */
export interface ReadValue {
  /** Such as `server1.matches(leader)` or `server1.context.term`. */
  readonly path: string;
  readonly value: unknown;
}
