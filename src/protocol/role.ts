/**
 * Declares a role: a chart, the processes that run it, and what the environment can do to them.
 * Most of this file is types, which infer the options from the chart.
 */
import type {
  AnyActorLogic,
  AnyStateMachine,
  ContextFrom,
  EmittedFrom,
  EventObject,
  EventFromLogic,
  InputFrom,
  OutputFrom,
  SnapshotFrom,
  StateMachine,
  TagsFrom,
} from 'xstate';
import { requireKeys, requireKind, type Keys } from '../base/errors.ts';
import type { ParameterValues } from './parameters.ts';
import type { Program } from './program.ts';
import { isRecord, type Fixed } from './records.ts';
import type { ServerTraits, ServerVersion } from './server.ts';
import type { ProcessPolicy } from './policy.ts';

/** The context of a chart. */
export type ContextOf<Chart extends AnyStateMachine> = Readonly<ContextFrom<Chart>>;
/** The input with which a chart starts or restarts. */
export type StartInput<Chart extends AnyStateMachine> = InputFrom<Chart>;
/** The messages and stimuli that a chart receives. */
export type ReceivedEvent<Chart extends AnyStateMachine> = EventFromLogic<Chart>;
/** The values that the `matches` method of a chart accepts. */
export type StateOf<Chart extends AnyStateMachine> = Parameters<SnapshotFrom<Chart>['matches']>[0];
/** The tags of a chart. */
export type TagOf<Chart extends AnyStateMachine> = TagsFrom<Chart>;
/** The messages a chart sends. */
export type MessageOf<Chart extends AnyStateMachine> = Extract<
  EmittedFrom<Chart>,
  { readonly to: ProcessId }
>;

/** A process within its role. */
export interface ProcessInfo {
  readonly id: ProcessId;
  /** Counts from 0 within the role. */
  readonly index: number;
}

/** A process in one of its local states, as a role's function `stimuli` sees it. */
export interface ProcessNow<
  Context = Readonly<Record<string, unknown>>,
  State = unknown,
  Tag = string,
> extends ProcessInfo {
  readonly context: Context;
  readonly matches: (state: State) => boolean;
  readonly hasTag: (tag: Tag) => boolean;
}

/** Returns the events that can arrive in a local state. Its result is checked when it is called. */
export type ChooseStimuli = (process: ProcessNow) => unknown;

type Given<Value> = Value | ((process: ProcessInfo) => Value);

/** Input without `recovered`, which Faultline adds when a process restarts. */
type FirstInput<Chart extends AnyStateMachine> = Omit<InputFrom<Chart>, 'recovered'>;

// The conditional types are always true. They make the compiler infer the chart before it checks a
// function argument, so that the strings it returns keep their literal types.
type InputOf<Chart> = Chart extends AnyStateMachine ? Given<FirstInput<Chart>> : never;
type InputsOf<Chart> = Chart extends AnyStateMachine ? Given<readonly FirstInput<Chart>[]> : never;
type ChosenStimuli<Chart, Type> = Chart extends AnyStateMachine
  ? (
      process: ProcessNow<ContextOf<Chart>, StateOf<Chart>, TagOf<Chart>>,
    ) => readonly Stimulus<Chart, Type>[]
  : never;

type StimuliOf<Chart extends AnyStateMachine, Type> =
  | readonly (Stimulus<Chart, Fixed<Type>> | KeepsLiterals)[]
  | ChosenStimuli<Chart, Fixed<Type>>
  | InferredFrom<Type>;

/**
 * A stimulus of a chart. In a list that is made outside the call of `role`, each `type` is any
 * string, and a check rejects a type that the chart lacks.
 */
type Stimulus<Chart extends AnyStateMachine, Type> =
  | EventFromLogic<Chart>
  | BareType<EventFromLogic<Chart>>
  | (string extends Type ? WithAnyType<EventFromLogic<Chart>> | string : never);

type WithAnyType<Event> = Event extends unknown ? Omit<Event, 'type'> & EventObject : never;

/**
 * No value has this type. In a union, it makes the events that `map` returns keep their literal
 * `type`.
 */
type KeepsLiterals = { readonly type: ''; readonly impossible: never };

/** No value has this type. The compiler looks into it to infer the types of the stimuli. */
type InferredFrom<Type> = [Type] extends [unknown]
  ? never
  : ListOfTypes<Type> | ((process: never) => ListOfTypes<Type>);
type ListOfTypes<Type> = readonly (
  | Type
  | {
      /** The type of the event. */
      readonly type: Type;
    }
)[];

/** The types of the events that need no other fields. */
type BareType<Event extends EventObject> = Event extends unknown
  ? { readonly type: Event['type'] } extends Event
    ? Event['type']
    : never
  : never;

/**
 * Returns the processes that a timer waits for, given the waiting process, its context and the
 * timer's name.
 */
export type AwaitedBy<Context = Readonly<Record<string, unknown>>> = (
  waiting: ProcessInfo & { readonly context: Context; readonly timer: string },
) => readonly ProcessId[] | ReadonlySet<ProcessId>;

type AwaitsOf<Chart> = Chart extends AnyStateMachine
  ? Readonly<Record<string, AwaitedBy<ContextOf<Chart>>>>
  : never;

/**
 * Whether a message has no effect on a process with this context and in this state, now or later.
 */
export type IsObsolete<
  Context = Readonly<Record<string, unknown>>,
  Message = { readonly type: string },
  Chart extends AnyStateMachine = AnyStateMachine,
> = (
  context: Context,
  message: Message,
  state: { matches(state: StateOf<Chart>): boolean; hasTag(tag: TagOf<Chart>): boolean },
) => boolean;

type ObsoleteOf<Chart> = Chart extends AnyStateMachine
  ? IsObsolete<ContextOf<Chart>, MessageAmong<EventFromLogic<Chart>>, Chart>
  : never;

/** The events that have a sender. If a chart's types don't say which have one, any can. */
type MessageAmong<Event> = [Extract<Event, { readonly from: ProcessId }>] extends [never]
  ? Event & { readonly from: ProcessId }
  : Extract<Event, { readonly from: ProcessId }>;

/**
 * What an actor that a chart invokes can answer. Each answer is a step of its own, at any moment
 * while the actor runs.
 */
export interface ActorAnswers<Output = unknown, Value = unknown> {
  /** The outputs with which a promise can resolve. An observable completes without one. */
  readonly done?: readonly Output[];
  /**
   * The errors with which a promise or an observable can fail. If you leave this out, the actor
   * fails only if its `invoke` has an `onError`.
   */
  readonly error?: readonly unknown[];
  /** The values that an observable can emit. */
  readonly next?: readonly Value[];
  /** The events that a callback can send. By default, all events that its parent handles. */
  readonly sends?: readonly EventObject[];
  /**
   * For a child machine, when a single machine is checked: the events, with payloads, that the
   * surrounding program sends to the child.
   */
  readonly receives?: readonly EventObject[];
}

/* oxlint-disable no-unused-vars -- Only the fourth type parameter matters. */
/** The actors in `setup({ actors })` of a chart and of its child machines. */
type ActorIn<Chart> =
  Chart extends StateMachine<
    infer _Context,
    infer _Event,
    infer _Children,
    infer Actor,
    infer _Action,
    infer _Guard,
    infer _Delay,
    infer _Value,
    infer _Tag,
    infer _Input,
    infer _Output,
    infer _Emitted,
    infer _Meta,
    infer _Schema
  >
    ? Actor | (Actor extends { readonly logic: infer Logic } ? ActorIn<Logic> : never)
    : never;
/* oxlint-enable no-unused-vars */

type AnswersOf<Actor> = Actor extends { readonly logic: infer Logic extends AnyActorLogic }
  ? ActorAnswers<OutputFrom<Logic>, ValueIn<SnapshotFrom<Logic>>>
  : ActorAnswers;

type ValueIn<Snapshot> = Snapshot extends { readonly context: infer Value } ? Value : unknown;

type ActorsOf<Chart> = Chart extends AnyStateMachine
  ? {
      readonly [
        Actor in ActorIn<Chart> as Actor extends { readonly src: infer Name extends string }
          ? Name
          : never
      ]?: AnswersOf<Actor>;
    }
  : never;

/** The options of a role. */
export interface RoleOptions<
  Chart extends AnyStateMachine,
  Count extends number | undefined,
  Type extends string = never,
> {
  /**
   * How many processes play the role. They are named `role1`, `role2` and so on. Without a count
   * there is one process, named like the role.
   */
  readonly count?: Count;
  /** The input of each process. If the role has durable data, the default is an empty object. */
  readonly input?: InputOf<Chart>;
  /** Several possible inputs, instead of `input`. Each one adds initial states. */
  readonly inputs?: InputsOf<Chart>;
  /**
   * The context keys that survive a crash. A restarted process receives them as `input.recovered`.
   */
  readonly durable?: readonly (keyof ContextFrom<Chart> & string)[];
  /**
   * Events from the environment. A process can receive one whenever its chart has a transition for
   * it. The type is enough for an event without other fields: `['begin']`.
   *
   * A function returns the events that are possible in a local state, and must be pure like a
   * guard: `({ context }) => context.free.map((seat) => ({ type: 'book', seat }))`.
   */
  readonly stimuli?: StimuliOf<Chart, Type>;
  /**
   * What the promises, observables and callbacks that the chart invokes can answer, by the name of
   * the actor: `{ fetchUser: { done: [user, null], error: [notFound] } }`.
   */
  readonly actors?: ActorsOf<Chart>;
  /**
   * The processes that each timer waits for, by timer name, such as `prepareTimeout`. With
   * `accurate` timeouts the timer fires only if none of them can answer any more. A timer that
   * isn't listed can fire at any moment. A name that ends with `*` means all timers that begin like
   * it.
   */
  readonly awaits?: AwaitsOf<Chart>;
  /**
   * Whether the timers in `awaits` also fire while an awaited process is paused, as a heartbeat
   * timeout would. False by default: an accurate timer waits until the pause ends.
   */
  readonly suspectsPaused?: boolean;
  /**
   * For timers in both `failures` and `awaits`: the time between two heartbeats of a client, in
   * milliseconds. By default, a third of the timer's delay. Only `timed` timeouts use it.
   */
  readonly heartbeatMs?: number | undefined;
  /**
   * For timers in `awaits`: the tags of states in which an awaited process has moved on and won't
   * answer, such as `{ voteTimeout: ['decided'] }`. After a fault that can mislead a running
   * process, such as a loss, the timer also gives up on a process with such a tag, once no message
   * between the two is in flight. Otherwise it would wait forever.
   */
  readonly givesUpOn?: Readonly<Record<string, readonly string[]>>;
  /**
   * The stimuli and timers that stand for something going wrong, such as `['expire']`. They can
   * occur, but needn't: they aren't fair, and don't end a deadlock. A timer that is also in
   * `awaits` stands for missing heartbeats. It becomes an ordinary, fair timer once the awaited
   * processes have crashed, or while they are cut off.
   */
  readonly failures?: readonly string[];
  /**
   * The lists in the messages that the role sends whose items arrive in any order, as the name of a
   * field for each type of message: `{ children: 'paths' }`. A check tries every order, so a list
   * can have at most 8 items. In place of a name, a function of the message can return the name, or
   * `undefined` if this message keeps its order.
   */
  readonly anyOrder?: Readonly<Record<string, string | ((message: never) => string | undefined)>>;
  /**
   * The fields of the role's messages that only serve the properties, such as `['sentBy']`. An
   * implementation needn't send them: `adapt` leaves them out when it compares messages.
   */
  readonly ghostFields?: readonly string[];
  /**
   * Whether the processes are interchangeable: charts compare their names for equality only and
   * never order them. Checks with `symmetry` rely on this, and fail if it is false.
   */
  readonly symmetric?: boolean;
  /**
   * Which messages no longer matter to a process:
   * `(context, message) => message.ballot < context.promised`. A check drops them, which can leave
   * far fewer states. The check fails if a dropped message would change or send anything, now or
   * later, also after a restart, or if a property reads messages of its type.
   */
  readonly obsolete?: ObsoleteOf<Chart> | undefined;
}

/** A chart with the number of its processes and their inputs. Made by {@link role}. */
export interface Role<
  Chart extends AnyStateMachine = AnyStateMachine,
  Count extends number | undefined = number | undefined,
> {
  readonly kind: 'role';
  readonly chart: Chart;
  readonly count: Count;
  readonly inputsOf: (process: ProcessInfo) => readonly unknown[];
  /** The stimuli of a process that are the same in all its states. */
  readonly stimuliOf: (process: ProcessInfo) => readonly { readonly type: string }[];
  /** The option `stimuli`, if it is a function. */
  readonly chooseStimuli?: ChooseStimuli | undefined;
  readonly actors?: Readonly<Record<string, ActorAnswers>> | undefined;
  readonly durable: readonly string[];
  readonly awaits: Readonly<Record<string, AwaitedBy>>;
  readonly suspectsPaused?: boolean;
  readonly heartbeatMs?: number;
  readonly givesUpOn?: Readonly<Record<string, readonly string[]>> | undefined;
  readonly failures?: readonly string[] | undefined;
  readonly anyOrder?: RoleOptions<never, undefined>['anyOrder'] | undefined;
  readonly ghostFields?: readonly string[];
  readonly symmetric: boolean;
  readonly obsolete?: IsObsolete | undefined;
  /** Present if the role is a ready-made server. */
  readonly server?: ServerTraits;
  /**
   * Whether a timer that starts anew gets heartbeats although its client has restarted, as in older
   * traces. @internal
   */
  readonly revivesSessions?: boolean;
  /** The earlier rules for servers and sessions that a trace was made with. @internal */
  readonly rules?: ServerVersion;
  /** Present if the role is made of ordinary code. Its chart is then empty. */
  readonly program?: Program;
  /**
   * Makes the {@link ProcessPolicy} that the role's processes share, once for each model. Default:
   * `strictPolicy`. @internal
   */
  readonly makePolicy?: () => ProcessPolicy;
}

/** The roles of a protocol by name. */
export type RoleRecord = Readonly<Record<string, Role>>;

/** The function that a protocol declares as `roles`. It returns the roles for given parameters. */
export type RolesFunction = (...parameters: never[]) => RoleRecord;

/** The roles, extracted from a record or from the function that returns them. */
export type RolesIn<Roles extends RoleRecord | RolesFunction> = Roles extends RolesFunction
  ? ReturnType<Roles>
  : Extract<Roles, RoleRecord>;

/** The parameters that a roles function takes. */
export type ParametersIn<Roles extends RoleRecord | RolesFunction> = Roles extends (
  parameters: infer Given extends ParameterValues,
) => RoleRecord
  ? Given
  : ParameterValues;

/** The chart of the role called `Name`. */
export type ChartOf<Roles extends RoleRecord, Name extends keyof Roles> = Roles[Name]['chart'];

/** The names of the processes of these roles: `coordinator`, `participant1` and so on. */
export type ProcessIdOf<Roles extends RoleRecord> = {
  [Name in keyof Roles & string]: IdOf<Name, Roles[Name]['count']>;
}[keyof Roles & string];

type IdOf<Name extends string, Count> = undefined extends Count ? Name : `${Name}${number}`;

/** The input of each process, by process name. */
export type StartOf<Roles extends RoleRecord> = {
  readonly [Name in keyof Roles & string as IdOf<Name, Roles[Name]['count']>]: FirstInput<
    ChartOf<Roles, Name>
  >;
};

/** The role of the process named `Id`. */
export type RoleOfId<Roles extends RoleRecord, Id extends string> = {
  [Name in keyof Roles & string]: Id extends IdOf<Name, Roles[Name]['count']> ? Name : never;
}[keyof Roles & string];

/** The {@link RoleOptions} with function values, for any chart. */
interface GivenToAny {
  readonly input?: Given<unknown>;
  readonly inputs?: Given<readonly unknown[]>;
  readonly stimuli?: Given<readonly ({ readonly type: string } | string)[]>;
  readonly actors?: Readonly<Record<string, ActorAnswers>>;
  readonly awaits?: Readonly<Record<string, AwaitedBy>>;
  readonly obsolete?: IsObsolete;
}

const optionKeys: Keys<RoleOptions<never, undefined>> = {
  count: true,
  input: true,
  inputs: true,
  durable: true,
  stimuli: true,
  actors: true,
  awaits: true,
  suspectsPaused: true,
  heartbeatMs: true,
  givesUpOn: true,
  failures: true,
  anyOrder: true,
  ghostFields: true,
  symmetric: true,
  obsolete: true,
};

/**
 * Declares a role: a chart and the processes that run it.
 *
 * @param chart - A machine made by XState's `setup(…).createMachine(…)`.
 * @param options - Count, inputs, durable context keys, stimuli, awaited processes. See
 *   {@link RoleOptions}.
 */
export function role<
  Chart extends AnyStateMachine,
  Count extends number | undefined = undefined,
  Type extends string = never,
>(chart: Chart, options: RoleOptions<Chart, Count, Type> = {}): Role<Fixed<Chart>, Count> {
  requireKeys(`The role of the chart "${chart.id}"`, options, optionKeys);
  const { durable = [], failures = [], anyOrder, symmetric = false } = options;
  const list = `a list, durable: ${JSON.stringify([durable])}`;
  requireKind(`"durable" of the chart "${chart.id}"`, durable, list, Array.isArray(durable));
  const names = `a list, failures: ${JSON.stringify([failures])}`;
  requireKind(`"failures" of the chart "${chart.id}"`, failures, names, Array.isArray(failures));
  if (anyOrder !== undefined) {
    const fields = "a field for each type of message, anyOrder: { children: 'paths' }";
    const isRecord = Object.getPrototypeOf(anyOrder ?? []) === Object.prototype;
    requireKind(`"anyOrder" of the chart "${chart.id}"`, anyOrder, fields, isRecord);
  }
  // A chart with durable data reads `input.recovered` on its first start as well.
  const none = durable.length === 0 ? undefined : {};
  const {
    input = none,
    inputs,
    stimuli = [],
    actors,
    awaits = {},
    obsolete,
  } = options as GivenToAny;
  if (obsolete !== undefined) {
    const example = 'a function, obsolete: (context, message) => message.term < context.term';
    requireKind(
      `"obsolete" of the chart "${chart.id}"`,
      obsolete,
      example,
      typeof obsolete === 'function',
    );
  }
  return {
    kind: 'role',
    chart,
    count: options.count as Count,
    inputsOf: (process) =>
      inputs === undefined ? [valueFor(input, process)] : valueFor(inputs, process),
    stimuliOf: (process) => {
      const given = valueFor(stimuli, process);
      // A value that is no list is rejected later, by `validateProcesses`.
      return Array.isArray(given) ? given.map(asEvent) : (given as never);
    },
    ...(typeof stimuli === 'function' && { chooseStimuli: stimuli }),
    ...(actors && { actors }),
    durable,
    awaits,
    ...(options.suspectsPaused === true && { suspectsPaused: true }),
    ...heartbeatOf(chart, options.heartbeatMs),
    ...(options.givesUpOn && { givesUpOn: options.givesUpOn }),
    ...(failures.length > 0 && { failures }),
    ...(anyOrder && { anyOrder }),
    ...ghostsOf(chart, options.ghostFields),
    symmetric,
    ...(obsolete && { obsolete }),
  };
}

/** Validates the option `heartbeatMs`, and returns an object to spread into the role. */
function heartbeatOf({ id }: AnyStateMachine, heartbeatMs: number | undefined) {
  if (heartbeatMs === undefined) return {};
  const example = 'a number of milliseconds, 0 or more, heartbeatMs: 2000';
  const isDuration = Number.isFinite(heartbeatMs) && heartbeatMs >= 0;
  requireKind(`"heartbeatMs" of the chart "${id}"`, heartbeatMs, example, isDuration);
  return { heartbeatMs };
}

/** Validates the option `ghostFields`, and returns an object to spread into the role. */
function ghostsOf({ id }: AnyStateMachine, ghostFields: readonly string[] = []) {
  const isGhost = (name: unknown) => typeof name === 'string' && name !== 'type' && name !== 'to';
  const example = `a list of fields other than "type" and "to", ghostFields: ['sentBy']`;
  const areGhosts = Array.isArray(ghostFields) && ghostFields.every(isGhost);
  requireKind(`"ghostFields" of the chart "${id}"`, ghostFields, example, areGhosts);
  return ghostFields.length > 0 ? { ghostFields } : {};
}

const asEvent = (given: { readonly type: string } | string) =>
  typeof given === 'string' ? { type: given } : given;

/**
 * The names of the processes of a role with a count: `processIds('participant', 2)` returns
 * `['participant1', 'participant2']`.
 *
 * @param count - The number of processes, 0 or more.
 */
export function processIds<Name extends string>(name: Name, count: number): `${Name}${number}`[] {
  return Array.from({ length: count }, (_, index): `${Name}${number}` => `${name}${index + 1}`);
}

/**
 * The part of a context that survives a crash. Keys with the value `undefined` are left out, as on
 * a disk.
 *
 * @internal
 */
export function durablePart(
  context: Readonly<Record<string, unknown>>,
  durable: readonly string[],
): Readonly<Record<string, unknown>> {
  const kept = durable.filter((key) => Object.hasOwn(context, key) && context[key] !== undefined);
  return Object.fromEntries(kept.map((key) => [key, context[key]]));
}

/**
 * The durable data of a process that has never written any. Compare it by identity: written data
 * can be an empty record too.
 *
 * @internal
 */
export const emptyDisk: Readonly<Record<string, unknown>> = Object.freeze({});

/**
 * The input with which a process restarts: its original input. If that input is a record, the
 * durable data is added as `recovered`.
 *
 * @internal
 */
export function restartInput(
  input: unknown,
  recovered: Readonly<Record<string, unknown>>,
): unknown {
  if (recovered === emptyDisk || !(isRecord(input) || input === undefined)) return input;
  return { ...input, recovered };
}

function valueFor<Value>(given: Given<Value>, process: ProcessInfo): Value {
  return typeof given === 'function' ? (given as (process: ProcessInfo) => Value)(process) : given;
}

/**
 * The name of a process, such as `participant2`. You can compare and store it. Don't parse it or
 * compute with it.
 */
export type ProcessId = string;

/**
 * The event that a chart emits to send a message: the message plus `to`, the receiver.
 *
 * `from` is reserved for the sender. The compiler refuses a `from` that can't be a process, and a
 * check refuses any other process.
 */
export type Sent<Message extends { type: string }> = Message extends { readonly from: NoProcess }
  ? Omit<Message, 'from'> & { readonly to: ProcessId; readonly from: ReservedForTheSender }
  : Message & { readonly to: ProcessId };

type NoProcess = number | boolean | object | null;
type ReservedForTheSender = 'Rename this field: "from" is reserved for the sender.';

/** The event that the receiving chart gets: the message plus `from`, the sender. */
export type Received<Message extends { type: string }> = Message extends unknown
  ? Message & { readonly from: ProcessId }
  : never;

/** The type of a {@link NonceEvent}. */
export const nonceType = 'faultline.nonce';

/**
 * The first event after each start of a real process whose chart has a transition for it. Its value
 * is random, so a process that has lost its durable data can tell new answers from old ones. In a
 * check, it is a stimulus like any other.
 */
export interface NonceEvent {
  readonly type: typeof nonceType;
  readonly nonce: string;
}

/** A message in flight, as a property sees it. */
export interface Envelope {
  /** The type of the message. The other fields are its payload. */
  readonly type: string;
  /** The sender. */
  readonly from: ProcessId;
  /** The receiver. */
  readonly to: ProcessId;
}
