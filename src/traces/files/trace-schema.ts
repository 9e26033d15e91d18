import * as z from 'zod';
import { FaultlineError } from '../../errors.ts';
import { faultKindsOn, type Faults, type Network, type Time } from '../../protocol/faults.ts';
import type { PropertyKind } from '../../protocol/property.ts';
import type { StateRecord } from '../../engine/system/view.ts';
import { propertyKinds } from '../../engine/verdict/property-kinds.ts';
import { changesBetween, type Change } from '../../engine/verdict/trace.ts';
import type { AbstractTrace } from '../../engine/refinement.ts';
import { withDriftInTicks } from './earlier-drift.ts';
import {
  networkVariables,
  plainValue,
  traceFormatVersions,
  type ItfState,
  type ItfTrace,
  type ItfValue,
} from './trace-file.ts';

const budget = z.union([z.int().nonnegative(), z.literal('unbounded')]).meta({ id: 'budget' });

const scope = {
  roles: z.array(z.string()).exactOptional(),
  processes: z.array(z.string()).exactOptional(),
};
const budgeted = { ...scope, max: budget, maxEach: z.int().nonnegative().exactOptional() };

const network: z.ZodType<Network> = z.object({
  order: z.enum(['unordered', 'fifo', 'set']),
  delivery: z.enum(['consumes', 'keeps']).exactOptional(),
  ignored: z.enum(['consumed', 'deferred']).exactOptional(),
  loss: z.object(budgeted).exactOptional(),
  duplication: z.object(budgeted).exactOptional(),
  reordering: z.object(budgeted).exactOptional(),
} satisfies Record<keyof Network, z.ZodType>);

const crash = z.object({
  ...budgeted,
  atOnce: z.int().nonnegative().exactOptional(),
  restart: z.boolean().exactOptional(),
  amnesia: budget.exactOptional(),
  cutsBroadcast: z.boolean().exactOptional(),
});

const groups = z.array(z.array(z.string()));

const partition = z.object({
  ...scope,
  max: budget,
  shapes: z
    .array(z.union([z.enum(['isolated', 'halves', 'oneWay', 'bridge']), groups]))
    .exactOptional(),
  messages: z.enum(['held', 'dropped']).exactOptional(),
  heal: z.boolean().exactOptional(),
});

const drift = z.object({
  ...scope,
  ticks: z.int().nonnegative(),
  max: budget.exactOptional(),
});

const faults: z.ZodType<Faults> = z.object({
  crash: crash.exactOptional(),
  pause: z.object(budgeted).exactOptional(),
  partition: partition.exactOptional(),
  drift: drift.exactOptional(),
  total: z.int().nonnegative().exactOptional(),
} satisfies Record<keyof Faults, z.ZodType>);

const time: z.ZodType<Time> = z.object({
  timeouts: z.enum(['nondeterministic', 'accurate', 'timed']),
  tick: z.number().positive().exactOptional(),
  delayMax: z.int().nonnegative().exactOptional(),
});

const event = z.looseObject({ type: z.string() }).meta({ id: 'event' });
const envelope = z
  .looseObject({ type: z.string(), from: z.string(), to: z.string() })
  .meta({ id: 'message' });

const delivery = {
  process: z.string(),
  from: z.string(),
  message: event,
  place: z.int().positive().exactOptional(),
};
const timeout = z.object({ kind: z.literal('timeout'), process: z.string(), timer: z.string() });
const stimulus = z.object({ kind: z.literal('stimulus'), process: z.string(), event });
const answer = z.object({
  kind: z.literal('answer'),
  process: z.string(),
  actor: z.string().describe('The promise, observable or callback that answers.'),
  outcome: z.enum(['done', 'error', 'next', 'sends', 'receives']),
  value: z.unknown().optional(),
});
const restart = z.object({
  kind: z.literal('restart'),
  process: z.string(),
  amnesia: z.literal(true).exactOptional(),
});

const cutStep = z.object({
  action: z.discriminatedUnion('kind', [
    z.object({ kind: z.enum(['deliver', 'duplicate']), ...delivery }),
    timeout,
    stimulus,
    answer,
    restart,
  ]),
  sent: z.array(z.int().positive()).describe('Which messages of the step have left, from 1.'),
  writes: z.int().nonnegative().describe('How often the durable context had changed.'),
  heard: z
    .array(z.string())
    .exactOptional()
    .describe(
      'The types of the observations that monitors had heard; left out for the fewest that go with the rest.',
    ),
});

const driftedBy = z.union([z.literal(1), z.literal(-1)]);

const action = z
  .discriminatedUnion('kind', [
    z.object({ kind: z.enum(['deliver', ...faultKindsOn('message')]), ...delivery }),
    timeout,
    stimulus,
    answer,
    restart,
    z.object({
      kind: z.literal('crash'),
      process: z.string(),
      during: cutStep.exactOptional(),
    }),
    z.object({ kind: z.enum(['pause', 'resume']), process: z.string() }),
    z
      .object({ kind: z.literal('drift'), process: z.string(), ticks: driftedBy })
      .describe('Only in traces of earlier versions. Now a tick says which clocks drift.'),
    z.object({ kind: z.literal('partition'), groups, oneWay: z.boolean() }),
    z.object({ kind: z.literal('heal') }),
    z.object({
      kind: z.literal('tick'),
      drift: z
        .record(z.string(), driftedBy)
        .exactOptional()
        .describe('The clocks that moved by two ticks (1) or by none (-1).'),
    }),
  ])
  .meta({ id: 'action' });

const processChange = z
  .object({
    kind: z.literal('process'),
    process: z.string(),
    field: z.union([
      z.enum(['state', 'alive', 'timers', 'ticks', 'paused', 'ahead']),
      z.templateLiteral(['context.', z.string()]),
    ]),
    // A context key that is added or removed has no value on one side, and JSON can't express
    // undefined.
    before: z.unknown().optional(),
    after: z.unknown().optional(),
  })
  .transform(({ before, after, ...rest }) => ({ ...rest, before, after }));

const change: z.ZodType<Change> = z
  .discriminatedUnion('kind', [
    processChange,
    z.object({ kind: z.enum(['sent', 'gone']), message: envelope }),
    z.object({
      kind: z.literal('monitor'),
      monitor: z.string(),
      before: z.unknown(),
      after: z.unknown(),
    }),
  ])
  .meta({ id: 'change' });

/** The structure of a state. */
export const stateRecordSchema: z.ZodType<StateRecord> = z.object({
  processes: z.array(
    z.object({
      id: z.string(),
      role: z.string(),
      alive: z.boolean(),
      state: z.unknown(),
      context: z.record(z.string(), z.unknown()),
      timers: z.array(z.string()),
      ticks: z
        .record(z.string(), z.int())
        .exactOptional()
        .describe('In how many ticks each fires.'),
      paused: z.literal(true).exactOptional(),
      ahead: z.int().exactOptional().describe('By how many ticks its clock is ahead of time.'),
    }),
  ),
  messages: z.array(envelope),
  due: z.array(z.int()).exactOptional().describe('In how many ticks each message is due.'),
  monitors: z
    .array(z.object({ id: z.string(), state: z.unknown(), context: z.unknown() }))
    .exactOptional(),
  partition: z.string().exactOptional().describe('Who is cut off from whom, as text.'),
});

const step = z.object({
  label: z.string().describe('The action in one line, for people.'),
  action,
  changes: z
    .array(change)
    .describe('Processes in order, then messages that have gone, then those that were sent.'),
});

const abstractTrace: z.ZodType<AbstractTrace> = z.object({
  protocol: z.string().describe('The title of the abstract protocol.'),
  start: stateRecordSchema.nullable(),
  isStart: z.boolean(),
  steps: z.array(
    z.object({
      kind: z.enum(['steps', 'stutters', 'breaks']),
      label: z.string().nullable(),
      changes: z.array(change),
      state: stateRecordSchema.nullable(),
    }),
  ),
  allowed: z.array(z.string()),
});

const property = z.object({
  name: z.string(),
  kind: z.enum(Object.keys(propertyKinds) as [PropertyKind, ...PropertyKind[]]),
  says: z.string().describe('The property as a sentence.'),
});

const traceFile = z
  .object({
    format: z.literal('faultline-trace'),
    version: z
      .literal(traceFormatVersions)
      .describe('2 for a trace with an answer of an actor, undefined or -0.'),
    protocol: z.string().describe('The id of the protocol.'),
    spec: z.string().describe('Where the protocol is found: a name or the path of a file.'),
    parameters: z.record(z.string(), z.union([z.number(), z.boolean(), z.string()])),
    mutation: z.string().optional(),
    network,
    faults,
    time: time.optional().describe('Left out where timers may fire at any moment.'),
    property: property
      .nullable()
      .describe('What the trace shows; null for a trace that leads to an error in the spec.'),
    verdict: z
      .enum(['holds', 'holds in bounds', 'violated', 'unknown', 'no violation found'])
      .nullable(),
    initial: z.int().nonnegative().describe('Which initial state the trace begins in, from 0.'),
    start: stateRecordSchema.describe('The initial state itself.'),
    steps: z.array(step).transform(withDriftInTicks),
    cycleStart: z
      .int()
      .nonnegative()
      .optional()
      .describe('The number of steps before the cycle, which repeats forever.'),
    abstract: abstractTrace
      .optional()
      .describe(
        'Of a counterexample to a refinement: the steps as the abstract protocol sees them.',
      ),
  })
  .meta({
    title: 'Faultline trace',
    description: 'A behavior of a protocol, which `faultline replay` takes again.',
  });

/** A trace as JSON. It contains the complete model and all actions, so that the trace can be replayed. */
export type TraceFile = Readonly<z.output<typeof traceFile>>;

/** The property that a trace is about. */
export type TraceProperty = Readonly<z.output<typeof property>>;

/** The implementation of `traceJsonSchema`. */
export function jsonSchemaOfTraceFile(): Readonly<Record<string, unknown>> {
  return { ...z.toJSONSchema(traceFile, { io: 'input' }) };
}

/** The implementation of `traceFromJson`. */
export function parseTraceFile(text: string): TraceFile {
  return requireTraceFile(parseJson(text));
}

/**
 * Checks the structure of a trace file.
 *
 * @param placeIn - Translates a path in the trace file to the path in the original text.
 */
export function requireTraceFile(
  json: unknown,
  placeIn: (path: readonly PropertyKey[]) => readonly PropertyKey[] = (path) => path,
): TraceFile {
  requireVersion(json);
  const { data, error } = traceFile.safeParse(json);
  if (error === undefined) return data;
  throw wrongShape(error, placeIn);
}

/** The error for a wrong structure, with the first position. */
export function wrongShape(
  { issues: [issue] }: z.ZodError,
  placeIn: (path: readonly PropertyKey[]) => readonly PropertyKey[] = (path) => path,
): FaultlineError {
  return notTrace(`At ${placeOf(placeIn(issue?.path ?? []))} ${problemOf(issue)}`);
}

/** Parses JSON, or reports where it becomes invalid. */
export function parseJson(text: string): unknown {
  if (text.trim() === '') throw notTrace('It is empty');
  try {
    return JSON.parse(text);
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    throw notTrace(jsonProblem(text, message));
  }
}

function jsonProblem(text: string, message: string): string {
  const at = /position (\d+)/.exec(message)?.[1];
  const end = text.trimEnd().length;
  // A text that ends inside a string reports its end as the position.
  if (at === undefined ? message.includes('end of') : Number(at) >= end) {
    return `It ends in the middle, after ${end} characters`;
  }
  if (at === undefined) return `It is not JSON (${message})`;
  const lines = text.slice(0, Number(at)).split('\n');
  return `It is not JSON from line ${lines.length}, column ${(lines.at(-1) ?? '').length + 1} on`;
}

function requireVersion(json: unknown): void {
  const { format, version } = (json ?? {}) as { format?: unknown; version?: unknown };
  if (format !== 'faultline-trace') {
    throw notTrace('It does not say "format": "faultline-trace"');
  }
  if (traceFormatVersions.some((known) => known === version)) return;
  const found = version === undefined ? 'no version' : `version ${JSON.stringify(version)}`;
  throw new FaultlineError(
    'FL502',
    `The trace is of ${found} of the trace format; this Faultline reads versions ${traceFormatVersions.join(' and ')}.`,
    'find the trace again with this Faultline, or replay it with the one that wrote it.',
  );
}

/** Writes a path as in code: `steps[2].action.kind`. */
function placeOf(path: readonly PropertyKey[]): string {
  return path.reduce<string>((place, key) => {
    if (typeof key === 'number') return `${place}[${key}]`;
    return place === '' ? String(key) : `${place}.${String(key)}`;
  }, '');
}

function problemOf(issue: z.core.$ZodIssue | undefined): string {
  const expected = [...new Set(issue === undefined ? [] : expectedBy(issue))];
  return `${expected.length === 0 ? 'something else' : expected.join(' or ')} was expected`;
}

/** The expected type from zod's message. For a union, the expected types of all members. */
function expectedBy(issue: z.core.$ZodIssue): readonly string[] {
  const said = /expected (.*?)(?:, received .*)?$/i.exec(issue.message)?.[1];
  if (said !== undefined) {
    return [
      said
        .replaceAll(/ *\| */g, ', ')
        .replaceAll("'", '"')
        .replace(' to be ', ' '),
    ];
  }
  return issue.code === 'invalid_union' ? issue.errors.flat().flatMap(expectedBy) : [];
}

function notTrace(problem: string): FaultlineError {
  return new FaultlineError(
    'FL501',
    `The text is no trace. ${problem}.`,
    'give a file that was written by Faultline, whole and unchanged.',
  );
}

const value: z.ZodType<ItfValue> = z.lazy(() =>
  z.union([z.string(), z.boolean(), z.int(), z.array(value), special, z.record(recordKey, value)]),
);

const recordKey = z.string().regex(/^(?!#)/);

const special = z.union([
  z.strictObject({ '#bigint': z.string().regex(/^-?\d+$/) }),
  z.strictObject({ '#tup': z.array(value) }),
  z.strictObject({ '#set': z.array(value) }),
  z.strictObject({ '#map': z.array(z.tuple([value, value])) }),
  z.strictObject({ '#unserializable': z.string() }),
]);

const meta = z.record(z.string(), z.unknown()).optional();

/**
 * The structure of an ITF trace.
 *
 * Source: Konnov, "ADR-015: Informal Trace Format in JSON", Apalache, 2021.
 */
const itfTrace = z.looseObject({
  '#meta': meta,
  params: z.array(z.string()).optional(),
  vars: z.array(z.string()),
  states: z.array(z.object({ '#meta': meta }).catchall(value)).min(1),
  loop: z.int().nonnegative().optional(),
});

/** The implementation of `anyTraceFromJson`. */
export function parseAnyTrace(text: string): TraceFile | ItfTrace {
  const json = parseJson(text);
  const isItf = typeof json === 'object' && json !== null && 'states' in json && 'vars' in json;
  if (!isItf) return requireTraceFile(json);
  const { data, error } = itfTrace.safeParse(json);
  if (error !== undefined) throw wrongShape(error);
  const about = data['#meta']?.faultline;
  return about === undefined ? data : traceFileOf(data, about);
}

/** Restores the trace file from an ITF trace that Faultline has written. */
function traceFileOf({ vars, states }: ItfTrace, about: unknown): TraceFile {
  const records = states.map((state, index) => recordOf(vars, state, index));
  const file = {
    ...(about as object),
    format: 'faultline-trace',
    start: records[0],
    steps: states.slice(1).map(({ '#meta': step }, index) => ({
      label: step?.label,
      action: step?.action,
      changes: changesBetween(records[index] as StateRecord, records[index + 1] as StateRecord),
    })),
  };
  return requireTraceFile(file, placeInItf);
}

function recordOf(vars: readonly string[], state: ItfState, index: number): StateRecord {
  // Processes come first, then messages, then the others.
  const ids = vars.slice(
    0,
    vars.findLastIndex((name) => /^messages_*$/.test(name)),
  );
  const names = networkVariables(ids);
  const valueOf = (name: string) => {
    const given = state[name] as ItfValue | undefined;
    return given === undefined ? undefined : plainValue(given);
  };
  const [due, monitors] = [valueOf(names.due), valueOf(names.monitors)];
  const partition = valueOf(names.partition);
  const record: Readonly<Partial<Record<keyof StateRecord, unknown>>> = {
    processes: ids.map((id) => ({ id, ...(valueOf(id) as object) })),
    messages: valueOf(names.messages),
    ...(due !== undefined && { due }),
    ...(monitors !== undefined && { monitors }),
    ...(partition !== undefined && partition !== '' && { partition }),
  };
  const { error } = stateRecordSchema.safeParse(record);
  if (error === undefined) return record as StateRecord;
  throw wrongShape(error, ([list, at, ...path]) =>
    list === 'messages'
      ? ['states', index, list, ...(at === undefined ? [] : [at]), ...path]
      : ['states', index, ids[at as number] ?? 'processes', ...path],
  );
}

/** Translates a path in a trace file to the path in the ITF trace. */
function placeInItf([first, at, ...path]: readonly PropertyKey[]): readonly PropertyKey[] {
  if (first === 'steps') return ['states', Number(at) + 1, '#meta', ...path];
  return ['#meta', 'faultline', ...[first, at].filter((key) => key !== undefined), ...path];
}
