import { FaultlineError } from '../../base/errors.ts';
import { firstParameterName, parseFunction } from '../functions/function-source.ts';
import { isMachine } from '../xstate.ts';

/** Renamed keys: the names in XState 4 and in XState 5, which silently ignores the old ones. */
const renamed = {
  transition: { in: 'guard: stateIn(…)', internal: '"reenter: true"' },
  state: {
    activities: 'invoke',
    data: 'output',
    onEntry: 'entry',
    onExit: 'exit',
  },
  invoke: { data: 'input', autoForward: 'forwardTo(…)' },
} as const;

/**
 * What replaces a key of XState 4 in XState 5. Undefined for any other key, and for a value that is
 * XState 5's default behavior anyway.
 */
export function replacementOf(kind: keyof typeof renamed, key: string, value: unknown) {
  if (value === undefined || (key === 'internal' && value !== false)) return undefined;
  return new Map<string, string>(Object.entries(renamed[kind])).get(key);
}

/** Options of XState 4 without an effect in XState 5, which does the same without them. */
const leftovers = ['predictableActionArguments', 'preserveActionOrder', 'strict', 'tsTypes'];

/** The options of a machine that XState 5 ignores, and that can be left out. */
export function leftoverOptions(config: unknown): readonly string[] {
  return leftovers.filter((name) => Object.hasOwn(config ?? {}, name));
}

type Config = Readonly<Record<string, unknown>>;

/**
 * Refuses a machine that only XState 4 can run. XState 5 fails on it, or calls its functions with
 * other arguments.
 *
 * @param config - The argument of `createMachine`.
 * @param id - The id of the machine, for the error.
 * @param implementations - The functions that the configuration names.
 * @throws FaultlineError `FL219`.
 */
export function requireXState5(config: unknown, id: string, implementations?: unknown): void {
  const found = inStates(config, oldConstruct) ?? oldFunction([config, implementations]);
  if (found !== undefined) throw writtenForXState4(`The machine "${id}"`, found);
}

/**
 * Refuses a machine with a key that XState 4 obeys and XState 5 ignores. It is used for the roles
 * of a protocol, whose result has no place for a warning, and for projects that still run XState 4.
 *
 * @throws FaultlineError `FL219`.
 */
export function refuseRenamedKeys(config: unknown, id: string): void {
  const found = inStates(config, renamedKey);
  if (found !== undefined) throw writtenForXState4(`The machine "${id}"`, found);
}

/** The error for code that is written for XState 4. */
export function writtenForXState4(what: string, { is, now }: OldSyntax, cause?: unknown) {
  return new FaultlineError(
    'FL219',
    `${what} is written for XState 4: it uses ${is}.`,
    `migrate it to XState 5, which has ${now}: https://stately.ai/docs/migration`,
    { cause },
  );
}

/** A construct of XState 4, and what replaces it. */
export interface OldSyntax {
  readonly is: string;
  readonly now: string;
}

/** The first result of `find` for a state or for any state inside it. */
function inStates(
  config: unknown,
  find: (state: Config) => OldSyntax | undefined,
): OldSyntax | undefined {
  const state = (config ?? {}) as Config;
  const inner = Object.values((state.states ?? {}) as Config);
  return find(state) ?? first(inner, (child) => inStates(child, find));
}

function oldConstruct(state: Config): OldSyntax | undefined {
  const { on, after, invoke } = state;
  if (Array.isArray(after)) return { is: '"after" with a list', now: 'after: { 1000: … }' };
  if (on !== undefined && '' in (on as object)) return { is: 'the event ""', now: '"always"' };
  if ((listOf(invoke) as readonly Config[]).some(({ src }) => typeof src === 'function')) {
    return { is: 'a function as the "src" of an "invoke"', now: 'fromPromise(…)' };
  }
  // The development build of XState 5 throws an error for `cond`.
  const hasCond = transitionsIn(state).some((written) => (written as Config | null)?.cond);
  return hasCond ? { is: '"cond"', now: 'guard' } : undefined;
}

function renamedKey(state: Config): OldSyntax | undefined {
  return (
    old('state', state) ??
    first(listOf(state.invoke), (invocation) => old('invoke', invocation)) ??
    first(transitionsIn(state), (transition) => old('transition', transition))
  );
}

function transitionsIn({ on, after, always, onDone, invoke }: Config): readonly unknown[] {
  const invocations = listOf(invoke) as readonly Config[];
  return [
    ...Object.values((on ?? {}) as Config),
    ...Object.values((after ?? {}) as Config),
    always,
    onDone,
    ...invocations.flatMap((actor) => [actor.onDone, actor.onError, actor.onSnapshot]),
  ].flatMap(listOf);
}

/**
 * Whether a function is like `(ctx, event) => …`. In XState 5, the first argument is
 * `{ context, event }`, whatever its name.
 */
function isOldCode(code: object): boolean {
  if (!/^_?(?:ctx|context)$/.test(firstParameterName(code) ?? '')) return false;
  const parsed = parseFunction(code)!;
  return !parsed.nodes.some((node) => {
    const path = parsed.pathOf(node);
    return path?.index === 0 && (path.keys[0] === 'context' || path.keys[0] === 'event');
  });
}

/**
 * Finds a function with XState 4's signature in a configuration. It also searches the fields of
 * functions, where XState's built-in actions store the author's functions.
 */
function oldFunction(code: unknown, seen = new Set<unknown>()): OldSyntax | undefined {
  const isFunction = typeof code === 'function';
  if ((!isFunction && typeof code !== 'object') || code === null || seen.has(code))
    return undefined;
  seen.add(code);
  if (isMachine(code)) return undefined;
  if (isFunction && isOldCode(code)) {
    return {
      is: 'a function with the context as its first argument',
      now: '({ context, event }) => …',
    };
  }
  const parts = Object.entries(code).filter(([key]) => key !== 'context' && key !== 'meta');
  return first(parts, ([, part]) => oldFunction(part, seen));
}

function old(kind: keyof typeof renamed, config: unknown): OldSyntax | undefined {
  if (typeof config !== 'object' || config === null) return undefined;
  return first(Object.entries(config), ([key, value]) => {
    const now = replacementOf(kind, key, value);
    const is = key === 'internal' ? '"internal: false"' : `"${key}"`;
    return now === undefined ? undefined : { is, now };
  });
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : value === undefined ? [] : [value];
}

function first<Value>(
  values: readonly Value[],
  find: (value: Value) => OldSyntax | undefined,
): OldSyntax | undefined {
  for (const value of values) {
    const found = find(value);
    if (found !== undefined) return found;
  }
  return undefined;
}
