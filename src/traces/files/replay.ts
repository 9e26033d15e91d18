import { FaultlineError } from '../../base/errors.ts';
import { Successors } from '../../engine/explore/transition-system.ts';
import { isCounted, untimed } from '../../protocol/faults.ts';
import { modelOf, withFlags, type Model, withServersUnder } from '../../protocol/model.ts';
import { withRoomFor } from '../../protocol/free-play.ts';
import { legacyValues } from '../../protocol/parameters.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import type { Property } from '../../protocol/property.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { validateFailures } from '../../protocol/validation.ts';
import { labelOf } from '../../engine/system/action.ts';
import { Merging } from '../../engine/system/forms/merging.ts';
import { System } from '../../engine/system/system.ts';
import { stateRecord, type StateRecord } from '../../engine/system/state-record.ts';
import { judges } from '../../engine/refinement.ts';
import { testPathEnd, reportedCycle } from '../../engine/verdict/property-kinds.ts';
import { initialStates, successorsOf, jsonKey, stepFor } from '../../engine/system/steps.ts';
import {
  withoutWords,
  wordedChanges,
  verifyTrace,
  textsOf,
  type Change,
  type Trace,
  type TraceStep,
} from '../../engine/verdict/trace.ts';
import { withEarlierClockErrors } from './earlier-drift.ts';
import { withEarlierServers, withStampedRules } from './earlier-servers.ts';
import { withLostValues, type ItfTrace, type TraceFile, type TraceFileStep } from './trace-file.ts';

/** A property with its name. */
type NamedProperty = Property & { readonly name: string };

/**
 * The replayed steps and their states. The arrays grow in place, because copying them for each step
 * would cost n².
 */
interface Path {
  /** The states, one more than there are steps. */
  readonly slots: Int32Array[];
  readonly steps: TraceStep[];
  readonly start: StateRecord;
}

/**
 * Replays a trace file with the current version of the protocol. It uses the file's parameters,
 * mutation, network and faults, and takes each step first in the compiled system and then with
 * XState's public `transition`. Ready-made servers follow the version in `serverRules`. If the file
 * lacks that field, each earlier version is tried. It also accepts clocks that start wrong beyond
 * the fault budgets, as earlier versions did.
 *
 * @param given - Read by `traceFromJson`.
 * @returns The trace. It still violates or witnesses the property of the file. If the file has no
 *   property, it was saved for an error in the spec, and the trace no longer causes that error.
 * @throws FaultlineError `FL503` if a step isn't possible or the trace no longer shows the
 *   property. `FL1xx` if the model can't be made. If the file has no property, the error in the
 *   spec to which the trace leads.
 */
export function replayTrace(protocol: Protocol, given: TraceFile): Trace {
  const file = given.version === 1 ? given : { ...given, ...withLostValues(given) };
  if (file.protocol !== protocol.id) {
    throw unfit(
      `The trace belongs to the protocol "${file.protocol}", not to "${protocol.id}".`,
      'replay it with the spec that it was found in.',
    );
  }
  const property = propertyOf(protocol, file);
  const { serverRules } = file;
  const model = modelFor(serverRules ? withStampedRules(protocol, serverRules) : protocol, file);
  try {
    return verifiedTrace(model, file, property);
  } catch (error) {
    if (!isUnfit(error)) throw error;
    for (const earlier of earlierModels(model, file)) {
      try {
        return verifiedTrace(earlier, file, property);
      } catch (other) {
        // A file without a property is meant to lead to an error in the spec, so that error is the
        // result.
        if (property === undefined && !isUnfit(other)) throw other;
      }
    }
    throw error;
  }
}

/** The models with which an earlier version may have made a file. */
function* earlierModels(model: Model, file: TraceFile): Generator<Model> {
  const countsDrift = model.faults.drift !== undefined && isCounted(model, 'drift');
  if (countsDrift) yield withEarlierClockErrors(model);
  if (file.serverRules !== undefined) return;
  for (const protocol of withEarlierServers(model)) {
    const earlier = modelFor(protocol, file);
    yield countsDrift ? withEarlierClockErrors(earlier) : earlier;
  }
}

function isUnfit(error: unknown): boolean {
  return error instanceof FaultlineError && error.code === 'FL503';
}

function verifiedTrace(model: Model, file: TraceFile, property: NamedProperty | undefined): Trace {
  const trace =
    replayed(new System(model), file, property) ??
    // As in a check, a cycle may return to equal data with keys in another order.
    (file.cycleStart === undefined
      ? undefined
      : replayed(new System(model, undefined, Merging.ofData()), file, property));
  if (trace === undefined) throw notShown(file);
  verifyTrace(trace);
  return trace;
}

/**
 * Replays a file in a system. Undefined if the trace doesn't violate or witness the file's
 * property.
 */
function replayed(
  system: System,
  file: TraceFile,
  property: NamedProperty | undefined,
): Trace | undefined {
  const { model } = system.stateSlots;
  const path = startOf(system, file);
  const sink = new Successors();
  for (const step of file.steps) take({ model, system }, path, step, sink);
  if (property === undefined) lookForErrors(system, model, path);
  const { cycleStart } = file;
  const lasso = { path: path.slots, actions: path.steps.map(({ action }) => action) };
  const cycle =
    property && cycleStart !== undefined
      ? reportedCycle(system, property.name, property, { ...lasso, cycleStart })
      : undefined;
  const shows = property === undefined || cycle !== undefined;
  if (!shows && !testPathEnd(system, property.name, property, judges)(path.slots)) return undefined;
  const { initial, start } = file;
  return { model, initial, start, steps: path.steps, ...(cycle && { cycle }) };
}

function propertyOf(protocol: Protocol, { property }: TraceFile): NamedProperty | undefined {
  if (property === null) return undefined;
  const { name, kind } = property;
  const known = Object.hasOwn(protocol.properties, name) ? protocol.properties[name] : undefined;
  if (known?.kind === kind) return { name, ...known };
  throw unfit(
    `The trace is about the property "${name}" of kind ${kind}, which "${protocol.id}" does not have${known === undefined ? '' : ` any more: it is of kind ${known.kind}`}.`,
    'check the current spec again to get a new trace.',
  );
}

/**
 * Makes the model that the file describes. Its network and faults are complete, so no defaults are
 * added.
 */
function modelFor(protocol: Protocol, file: TraceFile): Model {
  const { mutation, network, faults, time = untimed, ticksPerError } = file;
  const parameters = { ...legacyValues(protocol.parameters), ...file.parameters };
  const plain = modelOf(withRoomFor(protocol, parameters), { parameters, mutation });
  // The chart of a ready-made server depends on the faults, which an option may have changed.
  const model = plain.processes.some(({ server }) => server)
    ? withServersUnder(plain, { network, faults, time })
    : plain;
  const roles = Object.keys(protocol.rolesFor(model.parameters));
  // The limit on delayMax protects searches. In a trace with fine ticks, delayMax may be far
  // higher.
  const limited = time.delayMax ? { ...time, delayMax: 1 } : time;
  validateFailures({ roles, processes: model.processes, network, faults, time: limited });
  const hasOwnClocks = file.start.now !== undefined && time.horizon === undefined;
  const described = { ...model, network, faults, time, ...(hasOwnClocks && { clocks: {} }) };
  // Only the trace's own property may make states record faults. Otherwise, a cycle with a fault
  // might not return to its first state.
  const own = protocol.properties[file.property?.name ?? ''] ?? {};
  return withFlags(
    { ...described, ...(ticksPerError !== undefined && { ticksPerError }) },
    file.cycleStart === undefined ? Object.values(protocol.properties) : [own],
  );
}

function startOf(system: System, { initial, start }: TraceFile): Path {
  const starts = initialStates(system);
  const slots = starts[initial];
  if (slots === undefined) {
    throw unfit(
      `The trace begins in initial state ${initial}, but the model has only ${starts.length}, counted from 0.`,
      'check the current spec again to get a new trace.',
    );
  }
  const state = stateRecord(system, slots);
  if (jsonKey(state) === jsonKey(start)) return { slots: [slots], steps: [], start: state };
  throw unfit(
    'The trace starts in a different initial state than the protocol.',
    'check the current spec again to get a new trace.',
  );
}

/** Takes one step of the file. Its label and its changes must match. */
function take(
  { model, system }: { readonly model: Model; readonly system: System },
  path: Path,
  step: TraceFileStep,
  sink: Successors,
): void {
  const here = path.slots.at(-1) as Int32Array;
  const found = stepFor(system, here, step.action, { sink, label: step.label });
  if (found === undefined) throw notEnabled(system, path, step);
  const state = stateRecord(system, found.slots);
  const changes = wordedChanges(model, path.steps.at(-1)?.state ?? path.start, state);
  path.slots.push(found.slots);
  path.steps.push({
    action: found.action,
    ...textsOf(model, found.action, () => changes),
    changes,
    state,
  });
  const labels = [step.action, found.action].map(labelOf);
  const label = labels.some((one) => wordsOf(one) === wordsOf(step.label))
    ? step.label
    : labels[0]!;
  if (label === step.label && jsonKey(comparable(changes)) === jsonKey(comparable(step.changes)))
    return;
  throw otherwise(step, { label, changes: changes.map(withoutWords) }, path.steps.length);
}

/**
 * The words of a label, for a comparison that ignores their order. A label lists a message's fields
 * in key order, which a code formatter may have changed.
 */
function wordsOf(label: string): string {
  return label
    .split(/[\s,(){}[\]]+/)
    .sort()
    .join(' ');
}

/**
 * Removes the changes of `ahead`, which is derived from the other data. Some traces of format
 * version 1 compute it differently.
 */
function comparable(changes: readonly Change[]): readonly Change[] {
  return changes
    .filter((change) => !('field' in change && change.field === 'ahead'))
    .map(withoutWords);
}

/** Evaluates the last state as a check does, so that the same error occurs. */
function lookForErrors(system: System, { protocol, properties }: Model, path: Path): void {
  const { constraint } = protocol;
  successorsOf(system, path.slots.at(-1) as Int32Array);
  if (constraint !== undefined) {
    const says = 'constraint';
    testPathEnd(system, says, { kind: 'reachable', says, holds: constraint }, judges)(path.slots);
  }
  for (const [name, property] of Object.entries(properties)) {
    testPathEnd(system, name, property, judges)(path.slots);
  }
}

function notShown({ property, steps }: TraceFile): FaultlineError {
  const { name, kind, says } = property ?? {};
  const end = steps.length === 0 ? 'in the initial state' : `after step ${steps.length}`;
  const what = kind && showsWitness(kind) ? 'is not witnessed' : 'is not violated';
  return unfit(
    `The property "${name}" ${what} ${end}: ${says}.`,
    'check the protocol again: the spec has changed, or the file was edited.',
  );
}

function otherwise(
  step: TraceFileStep,
  now: Pick<TraceStep, 'label' | 'changes'>,
  number: number,
): FaultlineError {
  const wrong =
    step.label === now.label
      ? `has a different effect than in the trace: ${listOf(now.changes)}, where the trace has ${listOf(step.changes)}`
      : `takes an action whose label is "${now.label}"`;
  return unfit(
    `Step ${number} ("${step.label}") ${wrong}.`,
    'check the current spec again to get a new trace.',
  );
}

function listOf(changes: readonly Change[]): string {
  const texts = changes.map((change) => {
    if ('message' in change) {
      return `${change.message.type} ${change.message.from} → ${change.message.to} ${change.kind}`;
    }
    const subject =
      change.kind === 'process' ? `${change.process} ${change.field}` : `monitor ${change.monitor}`;
    return `${subject} ${JSON.stringify(change.before)} → ${JSON.stringify(change.after)}`;
  });
  return texts.length === 0 ? 'no change' : texts.join(', ');
}

const enabledMax = 6;

function notEnabled(system: System, { slots }: Path, step: TraceFileStep): FaultlineError {
  const labels = successorsOf(system, slots.at(-1) as Int32Array).map(({ action }) =>
    labelOf(action),
  );
  const shown = [...new Set(labels)];
  const more = shown.length > enabledMax ? `, and ${shown.length - enabledMax} more` : '';
  const instead =
    shown.length === 0
      ? 'No step is enabled there'
      : `The enabled steps are: ${shown.slice(0, enabledMax).join(', ')}${more}`;
  return unfit(
    `Step ${slots.length} ("${step.label}") cannot be taken. ${instead}.`,
    'check the current spec again to get a new trace.',
  );
}

function unfit(problem: string, fix: string): FaultlineError {
  return new FaultlineError('FL503', problem, fix);
}

/**
 * Parses a trace file and checks its structure.
 *
 * The schema is loaded only when it is needed, because checks don't use it.
 *
 * @throws FaultlineError `FL501` for invalid JSON or a wrong structure, with the position. `FL502`
 *   for another format version.
 */
export async function traceFromJson(text: string): Promise<TraceFile> {
  const { parseTraceFile } = await import('./trace-schema.ts');
  return parseTraceFile(text);
}

/**
 * Parses a trace file or an ITF trace and checks its structure.
 *
 * @returns A trace file, also for an ITF trace written by Faultline. An ITF trace of another tool
 *   is returned unchanged, for `replayItf`.
 * @throws FaultlineError `FL501` and `FL502`, as `traceFromJson` does.
 */
export async function anyTraceFromJson(text: string): Promise<TraceFile | ItfTrace> {
  const { parseAnyTrace } = await import('./trace-schema.ts');
  return parseAnyTrace(text);
}
