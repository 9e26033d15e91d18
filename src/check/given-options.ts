/**
 * Validates and prepares the options that a program passes to `check`, as `faultline check` does
 * with its flags.
 */
import { searchWorkers } from '../searches/plain/parallel-rounds.ts';
import { FaultlineError, requireKind } from '../base/errors.ts';
import { durationMsOf } from './durations.ts';
import type { AsyncCheckOptions } from '../searches/options.ts';
import type { SliceOptions } from '../searches/slices.ts';

/**
 * The parts of Node's `process` that this file uses. They are declared and not imported, so that
 * the file also loads in a browser.
 */
declare const process: {
  uptime(): number;
  getBuiltinModule(name: 'node:os'): { availableParallelism(): number };
  getBuiltinModule(name: 'node:timers/promises'): { scheduler: { yield(): Promise<void> } };
  getBuiltinModule(name: 'node:worker_threads'): { Worker: Parameters<typeof searchWorkers>[0] };
};
declare const performance: { now(): number };
declare function setTimeout(callback: () => void): unknown;

const isNode = typeof process === 'object' && 'getBuiltinModule' in process;
/**
 * The time in milliseconds. In Node, it comes from `process.uptime`, which a test's fake timers
 * don't replace.
 */
const nowMs = () => (isNode ? 1000 * process.uptime() : performance.now());
const nextTask = () =>
  isNode
    ? process.getBuiltinModule('node:timers/promises').scheduler.yield()
    : new Promise<void>((resolve) => void setTimeout(resolve));

/**
 * How often a check pauses to let timers and other tasks run: `usual` between two slices, and
 * `inSlice` within a slow slice if the caller has passed an abort signal.
 */
const pauseEveryMs = { usual: 20, inSlice: 250 };

/**
 * Validates the options of a check. It turns a number of `workers` into threads, and starts the
 * clock for `timeMax`.
 *
 * @throws FaultlineError `FL108` for a wrong value.
 */
export function readOptions<Options extends AsyncCheckOptions>(options: Options): Options {
  requireKind('What a check is given', options, "a record, such as { size: 'tiny' }");
  for (const [name, [isValid, form]] of Object.entries(forms)) {
    const value: unknown = options[name as keyof typeof forms];
    if (value === undefined || value === null || isValid(value)) continue;
    throw new FaultlineError(
      'FL108',
      `"${name}" is ${valueText(value)}, which is not valid.`,
      `give ${form}.`,
    );
  }
  const { workers, timeMax } = options;
  const maxMs = typeof timeMax === 'string' ? durationMsOf(timeMax) : timeMax;
  return {
    ...options,
    ...((typeof workers === 'number' || workers === 'auto') && { workers: threadsFor(workers) }),
    ...(typeof maxMs === 'number' && { timeMax: undefined, ...timeLimit(maxMs, options) }),
  };
}

function valueText(value: unknown): string {
  if (typeof value === 'string' || Array.isArray(value)) return JSON.stringify(value);
  if (typeof value === 'function') return 'a function';
  return typeof value === 'object' ? 'a record' : (value as number).toString();
}

/**
 * Adds a `pause` function to the options, so that timers can run during the check. It calls the
 * caller's own `pause`, if there is one. With an abort signal, the check also pauses within slow
 * slices.
 */
export function withPauses<Options extends Omit<SliceOptions<never>, 'onProgress'>>(
  options: Options,
): Options {
  if (options.pause !== undefined && options.isPauseDue !== undefined) return options;
  let pausedMs = nowMs();
  const isPauseDue = (everyMs: number) => nowMs() - pausedMs >= everyMs;
  const pause = async () => {
    if (options.pause === undefined && !isPauseDue(pauseEveryMs.usual)) return;
    await (options.pause ?? nextTask)();
    pausedMs = nowMs();
  };
  const isAnyDue = () => isPauseDue(pauseEveryMs.inSlice) || options.isPauseDue?.() === true;
  const reportsWholeSlices = options.isPauseDue === undefined;
  return { ...options, ...(options.signal && { isPauseDue: isAnyDue, reportsWholeSlices }), pause };
}

function timeLimit(maxMs: number, { isPauseDue }: AsyncCheckOptions): AsyncCheckOptions {
  const startedMs = nowMs();
  const isTimeUp = () => nowMs() - startedMs >= maxMs;
  return {
    isTimeUp,
    isPauseDue: () => isTimeUp() || isPauseDue?.() === true,
  };
}

/**
 * The threads for the option `workers`: at most one per core, since more would only wait for each
 * other.
 */
function threadsFor(count: number | 'auto'): AsyncCheckOptions['workers'] {
  if (!isNode || count === 1) return undefined;
  const cores = process.getBuiltinModule('node:os').availableParallelism();
  const { Worker } = process.getBuiltinModule('node:worker_threads');
  return searchWorkers(Worker, count === 'auto' ? cores : Math.min(count, cores));
}

type Form = readonly [isValid: (value: unknown) => boolean, form: string];

/**
 * The valid values of a numeric option: 0 or more. A text such as `'100'`, as from an environment
 * variable, is valid, too.
 */
function amountOf(unit: string): Form {
  const isAmount = (value: unknown) =>
    ['number', 'string', 'bigint'].includes(typeof value) && value !== '' && Number(value) >= 0;
  return [isAmount, `a number of ${unit}, 0 or more`];
}

function oneOf(...choices: readonly unknown[]): Form {
  const texts = choices.map((one) => (typeof one === 'string' ? `'${one}'` : String(one)));
  return [(value) => choices.includes(value), texts.join(', ').replace(/, (?=[^,]*$)/, ' or ')];
}

const onOrOff = oneOf(true, false);

/**
 * For each option that no other part of a check validates: a test of its value, and the valid
 * values in words.
 */
const forms = {
  statesMax: amountOf('states'),
  depthMax: amountOf('states on a path'),
  bytesMax: amountOf('bytes'),
  timeMax: [
    (value) =>
      typeof value === 'string'
        ? durationMsOf(value) !== undefined
        : typeof value === 'number' && value >= 0,
    "a number of milliseconds, or a text such as '30s' or '5m'",
  ],
  workers: [
    (value) =>
      value === 'auto' ||
      (Number.isInteger(value)
        ? (value as number) >= 1
        : typeof value === 'object' && 'shape' in value!),
    "a number of threads, 1 or more, or 'auto'",
  ],
  signal: [(value) => typeof value === 'object' && 'aborted' in value!, 'an AbortSignal'],
  search: oneOf('auto', 'breadth-first', 'depth-first'),
  stuck: oneOf('warning', 'error'),
  ignored: oneOf('note', 'error'),
  keepGoing: onOrOff,
  symmetry: onOrOff,
  symbolic: onOrOff,
  compareAll: onOrOff,
  restore: onOrOff,
  profile: onOrOff,
} satisfies Partial<Record<keyof AsyncCheckOptions, Form>>;
