import * as z from 'zod/mini';
import english from 'zod/v4/locales/en.js';
import { FaultlineError } from '../../base/errors.ts';
import {
  faultKindsOn,
  type Faults,
  type Network,
  type Time,
  type FaultKindOn,
  type RepairKind,
} from '../../protocol/faults.ts';
import type { PropertyKind } from '../../protocol/property.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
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
  type TraceFile,
} from './trace-file.ts';

// This file uses zod's functional API, because the lab loads it. That API is a third of the size of
// the methods, which a bundler can't leave out.
const inEnglish = { error: english().localeError };

function described<Schema extends z.ZodMiniType>(schema: Schema, description: string): Schema {
  return schema.check(z.describe(description));
}

const count = z.int().check(z.nonnegative());
const ordinal = z.int().check(z.positive());

const budget = z.union([count, z.literal('unbounded')]).check(z.meta({ id: 'budget' }));

const scope = {
  roles: z.exactOptional(z.array(z.string())),
  processes: z.exactOptional(z.array(z.string())),
};
const budgeted = { ...scope, max: budget, maxEach: z.exactOptional(count) };

const network: z.ZodMiniType<Network> = z.object({
  order: z.enum(['unordered', 'fifo', 'set']),
  delivery: z.exactOptional(z.enum(['consumes', 'keeps'])),
  ignored: z.exactOptional(z.enum(['consumed', 'deferred'])),
  loss: z.exactOptional(z.object(budgeted)),
  duplication: z.exactOptional(z.object(budgeted)),
  reordering: z.exactOptional(z.object(budgeted)),
} satisfies Record<keyof Network, z.ZodMiniType>);

const crash = z.object({
  ...budgeted,
  atOnce: z.exactOptional(count),
  restart: z.exactOptional(z.boolean()),
  amnesia: z.exactOptional(budget),
  cutsBroadcast: z.exactOptional(z.boolean()),
});

const groups = z.array(z.array(z.string()));

const partition = z.object({
  ...scope,
  max: budget,
  shapes: z.exactOptional(
    z.array(z.union([z.enum(['isolated', 'halves', 'oneWay', 'bridge']), groups])),
  ),
  messages: z.exactOptional(z.enum(['held', 'dropped'])),
  heal: z.exactOptional(z.boolean()),
  mustHeal: z.exactOptional(z.boolean()),
});

const drift = z.object({
  ...scope,
  ticks: count,
  max: z.exactOptional(budget),
});

const faults: z.ZodMiniType<Faults> = z.object({
  crash: z.exactOptional(crash),
  pause: z.exactOptional(z.object(budgeted)),
  partition: z.exactOptional(partition),
  drift: z.exactOptional(drift),
  total: z.exactOptional(count),
} satisfies Record<keyof Faults, z.ZodMiniType>);

const time: z.ZodMiniType<Time> = z.object({
  timeouts: z.enum(['nondeterministic', 'accurate', 'timed']),
  tick: z.exactOptional(z.number().check(z.positive())),
  delayMax: z.exactOptional(count),
  horizon: z.exactOptional(ordinal),
});

const event = z.looseObject({ type: z.string() }).check(z.meta({ id: 'event' }));
const envelope = z
  .looseObject({ type: z.string(), from: z.string(), to: z.string() })
  .check(z.meta({ id: 'message' }));

const delivery = {
  process: z.string(),
  from: z.string(),
  message: event,
  place: z.exactOptional(ordinal),
  received: described(
    z.exactOptional(event),
    'The message as it arrived, if a list in it had another order than was sent.',
  ),
};
const timeout = z.object({ kind: z.literal('timeout'), process: z.string(), timer: z.string() });
const stimulus = z.object({ kind: z.literal('stimulus'), process: z.string(), event });
const answer = z.object({
  kind: z.literal('answer'),
  process: z.string(),
  actor: described(z.string(), 'The promise, observable or callback that answers.'),
  outcome: z.enum(['done', 'error', 'next', 'sends', 'receives']),
  value: z.optional(z.unknown()),
});
const restart = z.object({
  kind: z.literal('restart'),
  process: z.string(),
  amnesia: z.exactOptional(z.literal(true)),
});

const cutStep = z.object({
  action: z.discriminatedUnion('kind', [
    z.object({ kind: z.enum(['deliver', 'duplicate']), ...delivery }),
    timeout,
    stimulus,
    answer,
    restart,
  ]),
  sent: described(z.array(ordinal), 'Which messages of the step have left, from 1.'),
  writes: described(count, 'How often the durable context had changed.'),
  heard: described(
    z.exactOptional(z.array(z.string())),
    'The types of the observations that monitors had heard; left out for the fewest that go with the rest.',
  ),
});

const driftedBy = z.union([z.literal(1), z.literal(-1)]);

/**
 * The actions for faults and repairs whose only field is a process. If a new one is added, the
 * compiler reports that it is missing here.
 */
const plainProcessKinds = { pause: 'pause', resume: 'resume' } as const satisfies Record<
  Exclude<FaultKindOn<'process'> | RepairKind, 'crash' | 'restart' | 'amnesia' | 'drift' | 'heal'>,
  string
>;

const action = z
  .discriminatedUnion('kind', [
    z.object({
      kind: z.enum(['deliver', ...faultKindsOn('message')]),
      ...delivery,
      inCrash: described(
        z.exactOptional(z.enum(['lost', 'resent', 'cutOff'])),
        'Present if the crash of a server drops the message. With "resent", its request is sent again. With "cutOff", a partition drops it instead, and the client is notified.',
      ),
    }),
    timeout,
    stimulus,
    answer,
    restart,
    z.object({
      kind: z.literal('crash'),
      process: z.string(),
      during: z.exactOptional(cutStep),
    }),
    z.object({ kind: z.enum(plainProcessKinds), process: z.string() }),
    described(
      z.object({ kind: z.literal('drift'), process: z.string(), ticks: driftedBy }),
      'Only in traces of earlier versions. Now a tick says which clocks drift.',
    ),
    z.object({ kind: z.literal('partition'), groups, oneWay: z.boolean() }),
    z.object({ kind: z.literal('heal') }),
    z.object({
      kind: z.literal('tick'),
      ms: described(
        z.exactOptional(z.number().check(z.positive())),
        'The milliseconds that pass in a stretch of time: a multiple of time.tick. Without it, one tick passes.',
      ),
      drift: described(
        z.exactOptional(z.record(z.string(), driftedBy)),
        'The clocks that moved by two ticks (1) or by none (-1).',
      ),
    }),
  ])
  .check(z.meta({ id: 'action' }));

const processChange = z.pipe(
  z.object({
    kind: z.literal('process'),
    process: z.string(),
    field: z.union([
      z.enum(['state', 'alive', 'timers', 'ticks', 'paused', 'ahead']),
      z.templateLiteral(['context.', z.string()]),
    ]),
    // A context key that is added or removed has no value on one side, and JSON can't express
    // undefined.
    before: z.optional(z.unknown()),
    after: z.optional(z.unknown()),
  }),
  z.transform(({ before, after, ...rest }) => ({ ...rest, before, after })),
);

const change: z.ZodMiniType<Change> = z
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
  .check(z.meta({ id: 'change' }));

/** The structure of a state. */
export const stateRecordSchema: z.ZodMiniType<StateRecord> = z.object({
  now: described(
    z.exactOptional(z.number()),
    'The true time in milliseconds since 1970, if the model reads the clock.',
  ),
  processes: z.array(
    z.object({
      id: z.string(),
      role: z.string(),
      alive: z.boolean(),
      state: z.unknown(),
      context: z.record(z.string(), z.unknown()),
      timers: z.array(z.string()),
      ticks: described(
        z.exactOptional(z.record(z.string(), z.int())),
        'In how many ticks each fires.',
      ),
      paused: z.exactOptional(z.literal(true)),
      ahead: described(z.exactOptional(z.int()), 'By how many ticks its clock is ahead of time.'),
    }),
  ),
  messages: z.array(envelope),
  due: described(z.exactOptional(z.array(z.int())), 'In how many ticks each message is due.'),
  monitors: z.exactOptional(
    z.array(z.object({ id: z.string(), state: z.unknown(), context: z.unknown() })),
  ),
  partition: described(z.exactOptional(z.string()), 'Who is cut off from whom, as text.'),
});

const step = z.object({
  label: described(z.string(), 'The action in one line, for people.'),
  action,
  changes: described(
    z.array(change),
    'Processes in order, then messages that have gone, then those that were sent.',
  ),
});

const abstractTrace: z.ZodMiniType<AbstractTrace> = z.object({
  protocol: described(z.string(), 'The title of the abstract protocol.'),
  start: z.nullable(stateRecordSchema),
  isStart: z.boolean(),
  steps: z.array(
    z.object({
      kind: z.enum(['steps', 'stutters', 'breaks']),
      label: z.nullable(z.string()),
      changes: z.array(change),
      state: z.nullable(stateRecordSchema),
    }),
  ),
  allowed: z.array(z.string()),
});

const property = z.object({
  name: z.string(),
  kind: z.enum(Object.keys(propertyKinds) as [PropertyKind, ...PropertyKind[]]),
  says: described(z.string(), 'The property as a sentence.'),
});

const startInput = z.object({ process: z.string(), index: count, input: z.optional(z.unknown()) });

const callMoment = z.object({ step: count, index: count });

const callInterval = z.object({
  client: z.string(),
  call: z.optional(z.unknown()),
  called: callMoment,
  status: z.enum(['answered', 'unexplained', 'secondAnswer', 'pending', 'abandoned']),
  answer: z.optional(z.unknown()),
  answered: z.optional(callMoment),
});

/** The structure of a trace file. */
export const traceFileSchema = z
  .object({
    format: z.literal('faultline-trace'),
    version: described(
      z.literal(traceFormatVersions),
      '2 for a trace with an answer of an actor, undefined or -0.',
    ),
    protocol: described(z.string(), 'The id of the protocol.'),
    spec: described(z.string(), 'Where the protocol is found: a name or the path of a file.'),
    parameters: z.record(z.string(), z.union([z.number(), z.boolean(), z.string()])),
    mutation: z.optional(z.string()),
    network,
    faults,
    time: described(z.optional(time), 'Left out where timers may fire at any moment.'),
    ticksPerError: described(
      z.optional(z.int().check(z.minimum(1))),
      'If the trace has shorter ticks than the check: how many of them one clock can gain or lose in one error.',
    ),
    serverRules: described(
      z.optional(z.int().check(z.minimum(1))),
      'If the model has a ready-made server or a session: the version of the rules for them.',
    ),
    property: described(
      z.nullable(property),
      'What the trace shows; null for a trace that leads to an error in the spec.',
    ),
    verdict: z.nullable(
      z.enum(['holds', 'holds in bounds', 'violated', 'unknown', 'no violation found']),
    ),
    initial: described(count, 'Which initial state the trace begins in, from 0.'),
    inputs: described(
      z.optional(z.array(startInput)),
      'The input of each process that has several.',
    ),
    start: described(stateRecordSchema, 'The initial state itself.'),
    steps: z.pipe(
      z.array(step),
      z.transform((steps) => withDriftInTicks(steps)),
    ),
    cycleStart: described(
      z.optional(count),
      'The number of steps before the cycle, which repeats forever.',
    ),
    abstract: described(
      z.optional(abstractTrace),
      'Of a counterexample to a refinement: the steps as the abstract protocol sees them.',
    ),
    history: described(
      z.optional(z.array(callInterval)),
      'Of a counterexample to linearizable: the calls and their answers.',
    ),
  })
  .check(
    z.meta({
      title: 'Faultline trace',
      description: 'A behavior of a protocol, which `faultline replay` takes again.',
    }),
  );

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
  const { data, error } = traceFileSchema.safeParse(json, inEnglish);
  if (error === undefined) return data;
  throw wrongShape(error, placeIn);
}

/** The error for a wrong structure, with the first position. */
export function wrongShape(
  { issues: [issue] }: z.core.$ZodError,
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
    `The trace has ${found} of the trace format, but this Faultline reads versions ${traceFormatVersions.join(' and ')}.`,
    'check the spec again to get a new trace, or replay the trace with the version of Faultline that wrote it.',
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
    `The text is not a trace. ${problem}.`,
    'give a file that was written by Faultline, whole and unchanged.',
  );
}

const value: z.ZodMiniType<ItfValue> = z.lazy(() =>
  z.union([z.string(), z.boolean(), z.int(), z.array(value), special, z.record(recordKey, value)]),
);

const recordKey = z.string().check(z.regex(/^(?!#)/));

const special = z.union([
  z.strictObject({ '#bigint': z.string().check(z.regex(/^-?\d+$/)) }),
  z.strictObject({ '#tup': z.array(value) }),
  z.strictObject({ '#set': z.array(value) }),
  z.strictObject({ '#map': z.array(z.tuple([value, value])) }),
  z.strictObject({ '#unserializable': z.string() }),
]);

const meta = z.optional(z.record(z.string(), z.unknown()));

/**
 * The structure of an ITF trace.
 *
 * Source: Konnov, "ADR-015: Informal Trace Format in JSON", Apalache, 2021.
 */
const itfTrace = z.looseObject({
  '#meta': meta,
  params: z.optional(z.array(z.string())),
  vars: z.array(z.string()),
  states: z.array(z.catchall(z.object({ '#meta': meta }), value)).check(z.minLength(1)),
  loop: z.optional(count),
});

/** The implementation of `anyTraceFromJson`. */
export function parseAnyTrace(text: string): TraceFile | ItfTrace {
  const json = parseJson(text);
  const isItf = typeof json === 'object' && json !== null && 'states' in json && 'vars' in json;
  if (!isItf) return requireTraceFile(json);
  const { data, error } = itfTrace.safeParse(json, inEnglish);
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
  const due = valueOf(names.due);
  const monitors = valueOf(names.monitors);
  const now = valueOf(names.now);
  const partition = valueOf(names.partition);
  const record: Readonly<Partial<Record<keyof StateRecord, unknown>>> = {
    processes: ids.map((id) => ({ id, ...(valueOf(id) as object) })),
    messages: valueOf(names.messages),
    ...(now !== undefined && { now }),
    ...(due !== undefined && { due }),
    ...(monitors !== undefined && { monitors }),
    ...(partition !== undefined && partition !== '' && { partition }),
  };
  const { error } = stateRecordSchema.safeParse(record, inEnglish);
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
