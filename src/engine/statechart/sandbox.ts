import * as xstate from 'xstate';
import type {
  AnyActor,
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  EventObject,
  InspectionEvent,
} from 'xstate';
import { FaultlineError, type ErrorCode } from '../../base/errors.ts';
import { noteSnapshotRead } from './entry-order.ts';
import { noteUse, readsDate, refusal, type Use } from '../../protocol/without-clock.ts';
import { nameOfGuard } from '../functions/code-text.ts';
import type { LocalState } from './local-state.ts';
import { errorTexts, selfProperties, systemProperties } from '../xstate.ts';
import { ownResult, type GuardCall, type ProcessPolicy } from '../../protocol/policy.ts';
import type { ChartRun } from './chart.ts';

/**
 * Runs an XState computation under the policy of its process, and explains in plain words any error
 * that it throws.
 *
 * @throws FaultlineError `FL203`, `FL204`, `FL206`, `FL207`, `FL209`, `FL210`, `FL214`, `FL215` or
 * `FL607`.
 */
export function attempt<Value>(place: Place & ChartRun, compute: () => Value): Value {
  const outer = policyNow;
  policyNow = place.policy;
  const { value, failure, used } = policyNow.run(compute);
  policyNow = outer;
  // A use of actors is reported even if the chart has caught the error.
  if (used?.kind === 'actor') throw needsActors;
  // Don't blame the chart for a timer after an infinite loop. XState itself starts one to report an
  // error in a listener.
  const isEndless = failure?.error instanceof FaultlineError && failure.error.code === 'FL209';
  if (used !== undefined && !isEndless && (used.kind !== 'listener' || failure === undefined)) {
    const { code, describe, fix } = refusals[used.kind];
    const isChoice = used.kind === 'clock' && place.stimuliOfRole !== undefined;
    throw new (readsDate(used) && !isChoice ? ClockRead : FaultlineError)(
      code,
      `${placeText(place)} ${describe(used.name)}`,
      isChoice ? 'return all events that are possible: a check tries each of them.' : fix,
    );
  }
  if (failure !== undefined) throw explain(place, failure.error);
  return value;
}

/** The error for a step that reads the clock although its trigger has no `now`. */
export class ClockRead extends FaultlineError {}

/**
 * The policy of the step in progress. It is a global, and not bound to the guards, because all
 * checks share the copies of child machines.
 */
let policyNow: ProcessPolicy | undefined;

interface Refusal {
  readonly code: ErrorCode;
  readonly describe: (name: string) => string;
  readonly fix: string;
}

/** The error for each kind of forbidden operation in a chart, such as reading the clock. */
const refusals = {
  clock: {
    code: 'FL206',
    describe: (name) => `reads ${name}.`,
    fix: 'use a timer (`after`), or take the value from the event or the input.',
  },
  session: {
    code: 'FL214',
    describe: (name) => `reads ${name}, which XState generates anew for each actor that runs.`,
    fix: 'use self.id: it is the id of the process.',
  },
  storage: {
    code: 'FL214',
    describe: (name) => `uses ${name}, which keeps values outside the protocol's state.`,
    fix: 'keep the value in the context.',
  },
  exit: {
    code: 'FL607',
    describe: (name) => `ends the program with ${name}.`,
    fix: 'let the chart enter a final state instead.',
  },
  promise: {
    code: 'FL215',
    describe: (name) =>
      `asks ${name}, which is asynchronous: XState treats the returned promise as true.`,
    fix: 'make the guard return true or false. Do the asynchronous work elsewhere, and pass its result in an event.',
  },
  missing: {
    code: 'FL210',
    describe: (name) => `uses ${name}, which is not available in a check.`,
    fix: 'make it available when the file is loaded, or let its result arrive in an event.',
  },
  listener: {
    code: 'FL204',
    describe: (name) => `listens to an actor: ${name} is out of reach.`,
    fix: 'let the actor send events to its parent, with sendParent() or sendBack().',
  },
} satisfies Record<Exclude<Use['kind'], 'actor'>, Refusal>;

/** Matches the errors of browsers and Node for a write to frozen data. */
const changesFrozen =
  /read[- ]?only|not extensible|(cannot|can't|unable to) (delete|redefine|define) property|can't be (deleted|redefined)/i;

/**
 * Matches a `FaultlineError` that a guard has thrown, such as that of a ready-made server. XState
 * keeps only its text.
 */
const errorInGuard = /^Unable to evaluate guard .*\n\[(FL\d+)\] (.*)\n {2}Fix: (.*)$/;

/**
 * Converts an error to one that explains the mistake in the chart.
 *
 * @param error - The value that XState or the author's code threw.
 */
export function explain(place: Place, error: unknown): FaultlineError {
  if (error instanceof FaultlineError) return error;
  const own = error instanceof Error ? errorInGuard.exec(error.message) : null;
  if (own !== null) return new FaultlineError(own[1] as ErrorCode, own[2]!, own[3]!);
  const where = placeText(place);
  const message = oneLine(error);
  const unimplemented = errorTexts.missingGuard.exec(message)?.[1];
  const toError = (
    code: 'FL203' | 'FL204' | 'FL207' | 'FL209' | 'FL210',
    what: string,
    fix: string,
  ) => new FaultlineError(code, `${where} ${what}`, fix, { cause: error });
  if (unimplemented !== undefined) {
    return toError(
      'FL210',
      `uses the guard "${unimplemented}", which is not implemented.`,
      implementing('guards', unimplemented),
    );
  }
  if (errorTexts.endless.test(message)) {
    return toError(
      'FL209',
      'takes eventless or raised transitions forever.',
      'add a guard to the `always` or `raise` that becomes false.',
    );
  }
  if (errorTexts.noParent.test(message)) {
    return toError(
      'FL204',
      'sends an event to its parent, but it runs without one.',
      'check the machine that invokes it; or send a message to a process: emit({ type, to }).',
    );
  }
  const unreachable = errorTexts.missingReceiver.exec(message)?.[1];
  if (unreachable !== undefined) {
    return toError(
      'FL203',
      `sends an event to "${unreachable}", which is not an actor of this machine.`,
      `to send a message to another process, use send('${unreachable}', { type: … }) from faultline instead of sendTo. To send an event to an actor, first invoke or spawn the actor with this id.`,
    );
  }
  const missing = errorTexts.missingActor.exec(message)?.[1];
  if (missing !== undefined) {
    return toError(
      'FL210',
      `spawns the actor "${missing}", which is not implemented.`,
      implementing('actors', missing),
    );
  }
  if (message.includes('getSnapshot() is out of reach')) {
    return toError(
      'FL204',
      'reads the snapshot of an actor outside the machine.',
      'pass the data to the chart in its input or in an event.',
    );
  }
  if (message.includes('is out of reach')) {
    return toError('FL204', `listens to an actor: ${message}`, refusals.listener.fix);
  }
  if (changesFrozen.test(message)) {
    return toError(
      'FL207',
      `changes its context, its input or an event in place: ${message}.`,
      place.stimuliOfRole === undefined
        ? 'return the new value from assign() instead: assign({ list: ({ context }) => [...context.list, item] }).'
        : 'change a copy instead: [...context.list].sort().',
    );
  }
  return toError('FL203', `threw an error: ${message}`, fixForThrowing(place, message));
}

function fixForThrowing({ from, stimuliOfRole }: Place, message: string): string {
  if (stimuliOfRole !== undefined)
    return 'correct the function so that it works in every state of the process.';
  if (from === undefined) {
    return 'correct the context or the entry action; to give the chart an input, write role(chart, { input: { … } }).';
  }
  const lacksEvent = /of undefined|is undefined/.test(message)
    ? " If it gets the event as its second argument, refer to it by withEvent('name')."
    : '';
  return `correct the guard or action; it must work for every event that can arrive here.${lacksEvent}`;
}

/** A sample implementation for each kind of name, for the fix in an error message. */
const implementations = {
  guards: '() => true',
  actions: '() => undefined',
  delays: '1000',
  actors: 'fromPromise(async () => undefined)',
} as const;

/** The fix for a name in a chart that has no implementation. */
export function implementing(section: keyof typeof implementations, name: string): string {
  const key = /^[\w$]+$/.test(name) ? name : `'${name}'`;
  return `implement it: setup({ ${section}: { ${key}: ${implementations[section]} } }).createMachine({ … }).`;
}

function oneLine(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return message.trim().replace(/\s*\n\s*/g, ' ');
}

/** The local step that an error message refers to. */
export interface Place {
  readonly chart: AnyStateMachine;
  /** The local state before the step; undefined when the process starts. */
  readonly from: Pick<LocalState, 'snapshot'> | undefined;
  readonly event: EventObject;
  /** The name of a role, if the error is in its `stimuli` function and not in a step. */
  readonly stimuliOfRole?: string;
}

/** The start of an error message: `Chart "server", in state "idle" on event "request",`. */
export function placeText({ chart, from, event, stimuliOfRole }: Place): string {
  if (from === undefined) return `Chart "${chart.id}", while starting,`;
  const state = JSON.stringify(from.snapshot.value).replaceAll('"', '');
  if (stimuliOfRole !== undefined) {
    return `The function "stimuli" of role "${stimuliOfRole}", in state "${state}",`;
  }
  return `Chart "${chart.id}", in state "${state}" on event "${event.type}",`;
}

/**
 * The function that XState calls to evaluate a guard or an action, with the properties that XState
 * stores on it.
 */
type Callable = ((...given: unknown[]) => unknown) & {
  /** The guards that `and`, `or` or `not` combines. */
  readonly guards?: readonly unknown[];
  /** The author's function in `enqueueActions`. */
  readonly collect?: (given: { readonly check: Check }, params: unknown) => unknown;
};
type Check = (guard: unknown) => unknown;

/** The parts of a chart that hold guards and actions, as XState stores them. */
interface Transition {
  guard?: unknown;
  actions: readonly unknown[];
}
interface Node {
  entry: readonly unknown[];
  exit: readonly unknown[];
  readonly always?: readonly Transition[];
  readonly transitions: ReadonlyMap<string, readonly Transition[]>;
}
interface Implementations {
  readonly guards: Record<string, unknown>;
  readonly actions: Record<string, unknown>;
}

/**
 * Wraps the guards of a chart, so that `result` decides what each returns, and so that a returned
 * promise is refused. XState would treat a promise as true.
 *
 * @param machine - A copy of the author's chart. Its guards are replaced.
 * @param nodes - All state nodes of `machine`.
 * @param result - Decides what a guard returns.
 */
export function wrapGuards(
  machine: AnyStateMachine,
  nodes: readonly AnyStateNode[],
  result: GuardResult = resultByPolicy,
): void {
  const { guards, actions } = machine.implementations as unknown as Implementations;
  for (const name of Object.keys(guards)) guards[name] = wrapped(guards[name], result, name);
  for (const name of Object.keys(actions)) actions[name] = withSyncChecks(actions[name]);
  for (const node of nodes as unknown as readonly Node[]) {
    node.entry = node.entry.map(withSyncChecks);
    node.exit = node.exit.map(withSyncChecks);
    for (const transition of [...[...node.transitions.values()].flat(), ...(node.always ?? [])]) {
      if (transition.guard !== undefined) transition.guard = wrapped(transition.guard, result);
      transition.actions = transition.actions.map(withSyncChecks);
    }
  }
}

/** Decides what a guard returns. */
export type GuardResult = (call: GuardCall) => unknown;

function resultByPolicy(call: GuardCall): unknown {
  return policyNow === undefined ? ownResult(call) : policyNow.guardResult(call);
}

/** Wraps a guard. One that is not a function is a reference by name, and stays as it is. */
function wrapped(guard: unknown, result: GuardResult, name?: string): unknown {
  if (typeof guard !== 'function') return guard;
  const evaluate = guard as Callable;
  if (evaluate.guards !== undefined) {
    return copyWith(evaluate, { guards: evaluate.guards.map((one) => wrapped(one, result)) });
  }
  if ('check' in evaluate) return guard;
  const refuse = refusal(name === undefined ? 'a guard' : `the guard "${name}"`, 'promise');
  const shown = name ?? nameOfGuard(evaluate);
  return copyWith(evaluate, {}, (...given) =>
    requireSync(result({ guard: evaluate, name: shown, given: given as never }), refuse),
  );
}

/** Wraps an `enqueueActions`, so that it throws if a guard that it checks returns a promise. */
function withSyncChecks(action: unknown): unknown {
  const { collect } = (typeof action === 'function' ? action : {}) as Partial<Callable>;
  if (collect === undefined) return action;
  const refuse = refusal('a guard', 'promise');
  return copyWith(action as Callable, {
    collect: (given: Parameters<typeof collect>[0], params: unknown) =>
      collect(
        Object.assign({}, given, {
          check: (guard: unknown) => requireSync(given.check(guard), refuse),
        }),
        params,
      ),
  });
}

function requireSync(answer: unknown, refuse: () => never): unknown {
  if (!(answer instanceof Promise)) return answer;
  // Returning a promise is already reported as an error, so don't also report its rejection as
  // unhandled.
  answer.catch(() => undefined);
  return refuse();
}

/** A function with the name and the properties of another function, apart from `changes`. */
function copyWith(
  source: Callable,
  changes: Readonly<Record<string, unknown>>,
  call: Callable = source.bind(undefined),
): Callable {
  const made = Object.assign(call, source, changes);
  return Object.defineProperty(made, 'name', { value: source.name });
}

/** The `self` that a chart reads while a process takes its steps. */
export interface ProcessSelf {
  /**
   * The actor with the snapshot before the next step.
   *
   * @param snapshot - Undefined when the process starts: then `self.getSnapshot()` throws, as in
   * XState.
   * @param inspect - Called with what XState does in the step.
   */
  in(
    snapshot: AnyMachineSnapshot | undefined,
    inspect?: (event: InspectionEvent) => void,
  ): AnyActor;
}

/**
 * Makes the actor that a chart reads as `self`. Like a running actor, it has the id of the process
 * and the snapshot before the step. The model can't represent sending to it or subscribing to it,
 * so both throw.
 *
 * @param process - The id of the process, as passed to `createActor(chart, { id })` in production.
 * @param options - `policy` records that the chart reads its snapshot. With a `parent`, a step may
 * send events to it, and create actors, which never run. Otherwise, such a step throws
 * {@link needsActors}.
 */
export function selfOf(
  chart: AnyStateMachine,
  process: string,
  { policy, parent }: { readonly policy?: ProcessPolicy; readonly parent?: AnyActor } = {},
): ProcessSelf {
  let current: AnyMachineSnapshot | undefined;
  let inspectNow: ((event: InspectionEvent) => void) | undefined;
  const system = systemProperties({
    newActor: throwNeedsActors,
    inspection: (event) => inspectNow?.(event),
  });
  const self = Object.create(emptyActor, {
    ...Object.fromEntries(methodsOutOfReach.map((name) => [name, { value: outOfReach(name) }])),
    id: { value: process },
    sessionId: { get: refuseSessionId },
    logic: { value: chart },
    ...selfProperties({
      parent: parent === undefined ? { get: throwNeedsActors } : { value: parent },
      snapshot: () => {
        if (policy !== undefined) noteSnapshotRead({ chart, policy });
        return current;
      },
    }),
    ...(parent === undefined && {
      send: { value: throwNeedsActors },
      system: { value: Object.create(emptyActor.system, system) as object },
    }),
  }) as AnyActor;
  Object.defineProperty(self, 'ref', { value: self });
  return {
    in: (snapshot, inspect) => {
      current = snapshot;
      inspectNow = inspect;
      return self;
    },
  };
}

const emptyActor = xstate.createEmptyActor();

/**
 * Thrown when a step that is computed with the chart alone creates an actor or uses one. Then the
 * step has to be computed with all actors of the process.
 */
export const needsActors = new FaultlineError(
  'FL901',
  'A step needs the actors of its process.',
  'please report this.',
);

/**
 * The methods of an actor that a chart may not call, because their effects would be outside its
 * steps.
 */
export const methodsOutOfReach = ['subscribe', 'on', 'select', 'start', 'stop'] as const;

/** Makes a method that throws an error, which `explain` converts to `FL204`. */
export function outOfReach(method: string): () => never {
  return refusal(`${method}()`, 'listener');
}

/** Ends a step with {@link needsActors}, even if the chart catches the error. */
export function throwNeedsActors(): never {
  noteUse({ kind: 'actor', name: 'an actor' });
  throw needsActors;
}

const refuseSessionId = refusal('self.sessionId', 'session');
