/**
 * Every error code, with the sentence that explains it in the reference.
 *
 * `FL1xx` protocol · `FL2xx` statechart · `FL3xx` property · `FL4xx` search · `FL5xx` trace ·
 * `FL6xx` command line · `FL7xx` running processes · `FL9xx` a bug in Faultline.
 */
export const errorCodes = {
  FL101: 'A protocol, role, property or mutation has an invalid name.',
  FL102: 'A parameter is unknown, has the wrong type or is out of range.',
  FL103:
    "The name given to `--size` doesn't exist, or an entry of `sizes` sets an unknown parameter.",
  FL104:
    'The settings for the network, faults or time contradict each other, or use a name that is unknown or ambiguous.',
  FL105: "A mutation is unknown, or names a property that the protocol doesn't have.",
  FL106:
    'A role has an invalid count or input, or a machine is given an event that it never handles.',
  FL107:
    'A monitor is invalid. For example, its chart has timers, emits events, or has no state that marks a violation.',
  FL108:
    'A declaration, or a request to a bundled server role, has an unknown field or a value of the wrong type.',
  FL109: 'A protocol exceeds a fixed limit, such as the maximum number of processes.',
  FL110:
    'A command or option is unavailable because the protocol uses `program` or a network of connections. For example, use `walk` instead of `check`.',
  FL201:
    "A message goes to a process that doesn't exist, or a chart uses the reserved field `from` or `to` for its own data.",
  FL202:
    "A context contains a value that isn't plain data. Messages and durable data must also survive conversion to JSON.",
  FL203: 'A guard, action or expression of a chart threw an error.',
  FL204: "A chart uses an actor in a way that Faultline can't explore.",
  FL205:
    "An action is a plain function that takes `self` or `system`, so Faultline can't see what the action sends.",
  FL206:
    'A chart or its input uses random numbers or the clock. Reading the clock is allowed only with `timed` timeouts, or in a log that has times.',
  FL207: 'A chart changes its context, its input or an event in place.',
  FL208:
    'A chart is nondeterministic: the same event in the same state gave two different results.',
  FL209: 'A chart never finishes a step: it raises events or takes eventless transitions forever.',
  FL210: 'A chart uses an action, guard or delay without an implementation.',
  FL211: 'XState rejects the chart, or two of its states have the same id.',
  FL212: 'A chart starts a timer with an invalid delay, or starts a timer that is already running.',
  FL213: "A timer's delay isn't a whole number of ticks.",
  FL214:
    'A chart depends on something outside the protocol: a variable that processes share, `sessionStorage`, or `sessionId`.',
  FL215: 'A guard is asynchronous.',
  FL216:
    "A chart reads an actor's result or an event's field, but the spec declares no value for it.",
  FL219: 'A chart is written for XState 4, which XState 5 would misread.',
  FL220:
    'A program behaves differently when Faultline repeats a run, or its processes share a variable.',
  FL221:
    "A program uses a real socket, process or thread, or waits for something that Faultline doesn't control.",
  FL222: 'A step of a program never ends.',
  FL223: "A program has invalid handlers, or gives Faultline data that can't be copied.",
  FL224: 'A context or message has too many values, or is nested too deeply, for a check.',
  FL301:
    'A property or a `stimuli` function names an unknown process, role or state. Reading `view.faults` for a fault without a limit is also an error.',
  FL302:
    'One of your functions threw an error, or gave different results for the same state. This applies to properties, constraints and the object passed to `linearizable`.',
  FL303:
    'A fairness assumption names an unknown process, message or timer. Naming a fault is also an error.',
  FL304: 'A temporal formula has a syntax error.',
  FL305: 'A temporal formula is too large.',
  FL306: 'A temporal formula uses an undefined predicate, or one of its predicates is unused.',
  FL307: 'A refinement maps one state to several states of the abstract protocol.',
  FL308: 'The abstract protocol of a refinement has too many states.',
  FL309:
    'A `linearizable` monitor has reached its limit, because a history has too many orders to try. The result is unknown, and the exit code is 3.',
  FL310:
    'A property, a monitor or a `stimuli` function depends on a name that can never exist: a key that no chart gives to that value, an unknown member of a list, a text, a number, a Set or a Map, or a misspelled type or text. The result is unknown, and the exit code is 3.',
  FL401: 'A protocol has no initial state.',
  FL402:
    'Faultline repeated a step, but the step was no longer enabled or led to a different state.',
  FL403: "Two search options can't be combined.",
  FL404:
    "Symmetry was requested, but processes aren't interchangeable, or there are too many permutations.",
  FL405: 'The constraint rejects every initial state.',
  FL406: 'A checkpoint was saved by a different search.',
  FL407: "The processes of a distributed search can't work together.",
  FL408:
    "The NATS server of a distributed search can't be used, or the job already has all its workers.",
  FL409:
    "A role's `obsolete` function discards a message that still matters. Either the receiver would react to the message, or a property reads it.",
  FL410: "A spec has no property that could catch a mutant, or the requested mutant doesn't exist.",
  FL501: "A trace file or coverage file isn't valid JSON or doesn't have the expected shape.",
  FL502: 'A trace file or coverage file has an unsupported format version.',
  FL503:
    "A trace doesn't match its protocol. Either the trace was edited or the protocol has changed.",
  FL504: "The protocol can't reproduce the states of an imported `.itf.json` trace.",
  FL505: "A simulation was asked for a step that isn't enabled.",
  FL506: 'A homework file is invalid, or was edited after the lab saved it.',
  FL601: 'A command, option or value is unknown.',
  FL602: 'A spec was not found.',
  FL603: "A spec file couldn't be loaded or doesn't export a machine or a protocol.",
  FL604: "A file couldn't be read or written.",
  FL605: "Faultline refuses to overwrite a file that it didn't generate.",
  FL606: "The lab couldn't be served.",
  FL607:
    'A spec file exited the Node process, never finished loading, or left a promise rejection unhandled.',
  FL608:
    "The installed version of XState isn't supported, or the runtime isn't Node.js 26 or later.",
  FL701: "The process that you asked to run doesn't exist, or it has durable data but no storage.",
  FL702: "The stored data of a process can't be read.",
  FL703:
    'A process has a network problem. For example, its address is invalid, or it listens on a public address without `secret` or `tls`.',
  FL704: 'A process of a run could not start, failed, or was stopped.',
  FL705: "A log is empty, or one of its lines isn't a valid event.",
  FL706: 'A message is too large for the transport of a process.',
  FL707:
    "A process can't talk to a peer. The peer is unreachable, or uses a different secret, protocol or version.",
  FL708:
    'A process refused an event, because too many of its messages are still waiting for delivery.',
  FL901: 'This is a bug in Faultline. Please report it.',
} as const;

/** A code of {@link errorCodes}. */
export type ErrorCode = keyof typeof errorCodes;

/**
 * An error that says what is wrong, with the value, and what to do about it.
 *
 * A violated property is a result, never an error.
 */
export class FaultlineError extends Error {
  readonly code: ErrorCode;
  readonly problem: string;
  readonly fix: string;

  constructor(code: ErrorCode, problem: string, fix: string, options?: ErrorOptions) {
    super(`[${code}] ${problem}\n  Fix: ${fix}`, options);
    this.name = 'FaultlineError';
    this.code = code;
    this.problem = problem;
    this.fix = fix;
  }
}

/**
 * Adds the label of a step to an error about a message of that step. Any other error is returned as
 * it is.
 *
 * @param codes - The codes of the errors that get the label. Default: `FL108` and `FL201`.
 */
export function inStep(
  error: unknown,
  label: string,
  codes: readonly ErrorCode[] = ['FL108', 'FL201'],
): unknown {
  if (!(error instanceof FaultlineError) || !codes.includes(error.code)) return error;
  const problem = `${error.problem} This happens in the step "${label}".`;
  return new FaultlineError(error.code, problem, error.fix, { cause: error });
}

type NodeError = Error & { readonly code?: string };

/** The error of a file that could not be written. */
export function cannotWrite(path: string, cause: unknown): FaultlineError {
  const { message, code = '' } = cause as NodeError;
  const isFull = ['EDQUOT', 'EFBIG', 'ENOSPC'].includes(code);
  const fix = isFull
    ? 'make room on the disk, or name a folder on another one.'
    : 'name a folder in which you may write.';
  return new FaultlineError('FL604', `"${path}" cannot be written: ${message}.`, fix, { cause });
}

/**
 * Marks a place that the types say cannot be reached.
 *
 * @throws FaultlineError `FL901` always.
 */
export function unreachable(value: never): never {
  throw new FaultlineError(
    'FL901',
    `The value ${JSON.stringify(value)} was not expected here.`,
    'please report this with the command that shows it.',
  );
}

/**
 * A table of all valid keys of a declaration, across all members of a union. The compiler reports a
 * missing key. Error messages never suggest a key that is marked `internal`.
 */
export type Keys<Declared> = Readonly<
  Record<Declared extends unknown ? keyof Declared : never, true | 'internal'>
>;

/**
 * Rejects a declaration that has an unknown key. Types are not checked when a spec is loaded or a
 * test runs, so a fault with a misspelled name would be ignored, and the check would wrongly pass.
 *
 * @param where - What has the keys, as the subject of a sentence.
 * @throws FaultlineError `FL108`.
 * @internal
 */
export function requireKeys(where: string, declared: object, known: object): void {
  const stranger = Object.keys(declared).find((key) => !Object.hasOwn(known, key));
  if (stranger === undefined) return;
  const offered = Object.entries(known).flatMap(([key, use]) => (use === 'internal' ? [] : key));
  throw new FaultlineError(
    'FL108',
    `${where} has the unknown key "${stranger}".`,
    `use ${offered.join(', ')}.`,
  );
}

/**
 * Rejects a declared value of the wrong type. Like {@link requireKeys}, it is needed because types
 * are not checked when a spec is loaded.
 *
 * @param where - What was declared, as the subject of a sentence.
 * @param isRight - By default, whether it is a record.
 * @param example - What to write instead.
 * @throws FaultlineError `FL108`.
 * @internal
 */
export function requireKind(
  where: string,
  declared: unknown,
  example: string,
  isRight = typeof declared === 'object' && declared !== null && !Array.isArray(declared),
): void {
  if (isRight) return;
  const found =
    declared === undefined ? 'missing' : `${kindText(declared)}, which is not valid here`;
  throw new FaultlineError('FL108', `${where} is ${found}.`, `write ${example}.`);
}

function kindText(value: unknown): string {
  if (Array.isArray(value)) {
    // Name the types of the items too, because a list may be wrong only in its items.
    const kinds = new Set(value.map(itemKindText));
    return value.length === 0 ? 'an empty list' : `a list of ${[...kinds].join(' and ')}`;
  }
  if (typeof value === 'function') return 'a function';
  return typeof value === 'object' && value !== null ? 'a record' : JSON.stringify(value);
}

function itemKindText(item: unknown): string {
  if (item === null || item === undefined) return String(item);
  if (Array.isArray(item)) return 'lists';
  return typeof item === 'object' ? 'records' : `${typeof item}s`;
}
