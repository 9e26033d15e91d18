import * as xstate from 'xstate';
import type {
  ActionFunction,
  AnyEventObject,
  EventObject,
  MachineContext,
  ParameterizedObject,
} from 'xstate';
import { FaultlineError } from '../base/errors.ts';
import type { Fixed } from './records.ts';
import type { ProcessId, Sent } from './role.ts';

type Params = ParameterizedObject['params'] | undefined;

/** The arguments of a function that computes a message: the context and the current event. */
interface SendArguments<Context, Event> {
  readonly context: Context;
  readonly event: Event;
}

type Expression<Context, Event, P, Value> =
  Value | ((args: SendArguments<Context, Event>, params: P) => Value);

/**
 * The message without its receiver. A chart that doesn't declare `emitted` can send any message.
 */
type Body<Emitted> =
  | (Emitted extends { readonly to: ProcessId }
      ? Omit<Emitted, 'to'> | WithUndefined<Omit<Emitted, 'to'>>
      : never)
  | (EventObject extends Emitted ? AnyEventObject : never);

/**
 * Allows `undefined` in an optional field whose type lacks it, such as `add` in a table's
 * `Update`.
 * If a function returns one of two objects, TypeScript gives each object the keys of the other, as
 * `undefined`.
 */
type WithUndefined<Message, Key extends keyof Message = keyof Message> = Key extends unknown
  ? undefined extends Message[Key]
    ? never
    : object extends Pick<Message, Key>
      ? Omit<Message, Key> & Partial<Pick<Message, Key>>
      : never
  : never;

/**
 * Sends a message to one process. Short for XState's `emit({ ...message, to })`.
 *
 * @param to - The receiver, or a function of context and event that returns it.
 * @param message - The message, or a function of context and event that returns it.
 *
 * @example
 * setup({
 *   types: { context: {} as { coordinator: ProcessId }, emitted: {} as Sent<{ type: 'yes' }> },
 *   actions: { voteYes: send(({ context }) => context.coordinator, { type: 'yes' }) },
 * });
 */
export function send<
  Context extends MachineContext,
  Event extends EventObject,
  P extends Params,
  AllEvents extends EventObject,
  Emitted extends EventObject,
>(
  to: Expression<Fixed<Context>, Fixed<Event>, P, ProcessId>,
  message: Expression<Fixed<Context>, Fixed<Event>, P, Fixed<Body<Emitted>>>,
): ActionFunction<Context, Event, AllEvents, P, never, never, never, never, Emitted> {
  const eventOf = (args: SendArguments<Context, Event>, params: P) =>
    withReceiver(valueOf(message, args, params) as EventObject, valueOf(to, args, params));
  expressions.set(eventOf, to === senderOf ? [message] : [to, message]);
  return xstate.emit(eventOf) as never;
}

/**
 * Replies to the sender of the message that the chart is handling.
 *
 * @param message - The message, or a function of context and event that returns it.
 *
 * @example
 * setup({
 *   types: { events: {} as Received<{ type: 'ask' }>, emitted: {} as Sent<{ type: 'abort' }> },
 *   actions: { answerAbort: reply({ type: 'abort' }) },
 * });
 */
export function reply<
  Context extends MachineContext,
  Event extends EventObject,
  P extends Params,
  AllEvents extends EventObject,
  Emitted extends EventObject,
>(
  message: Expression<Fixed<Context>, Fixed<Event>, P, Fixed<Body<Emitted>>>,
): ActionFunction<Context, Event, AllEvents, P, never, never, never, never, Emitted> {
  return send<Context, Event, P, AllEvents, Emitted>(senderOf, message);
}

function senderOf({ event }: { readonly event: EventObject }): ProcessId {
  if ('from' in event && typeof event.from === 'string') return event.from;
  throw new Error(`reply() answers a message, and the event "${event.type}" has no sender.`);
}

/**
 * Sends the same message to several processes, in the given order, with one `emit` for each.
 *
 * @param recipients - The receivers, or a function of context and event that returns them.
 * @param message - The message, or a function of context and event that returns it.
 */
export function broadcast<
  Context extends MachineContext,
  Event extends EventObject,
  P extends Params,
  AllEvents extends EventObject,
  Emitted extends EventObject,
>(
  recipients: Expression<Fixed<Context>, Fixed<Event>, P, readonly ProcessId[]>,
  message: Expression<Fixed<Context>, Fixed<Event>, P, Fixed<Body<Emitted>>>,
): ActionFunction<Context, Event, AllEvents, P, never, never, never, never, Emitted> {
  const action = xstate.enqueueActions(({ context, event, enqueue }, params) => {
    const args = { context, event } as unknown as SendArguments<Context, Event>;
    const body = valueOf(message, args, params as P) as unknown as EventObject;
    for (const to of valueOf(recipients, args, params as P)) {
      enqueue.emit(withReceiver(body, to));
    }
  });
  expressions.set(action, [recipients, message]);
  return action as never;
}

/**
 * Maps each message whose own field `to` was overwritten with its receiver to the value that was
 * lost. A check reports this as an error, and a running process doesn't.
 */
const replacedFields = new WeakMap<object, unknown>();

function withReceiver(message: EventObject, to: ProcessId): Sent<EventObject> {
  const sent = { ...message, to };
  const own = (message as { readonly to?: unknown } | undefined)?.to;
  if (own !== undefined && own !== to) replacedFields.set(sent, own);
  return sent;
}

/**
 * Refuses a message whose own field `to` was replaced by its receiver.
 *
 * @throws FaultlineError `FL201` if `send`, `reply` or `broadcast` has done that.
 * @internal
 */
export function requireNoReplacedField(sent: EventObject): void {
  if (!replacedFields.has(sent)) return;
  throw new FaultlineError(
    'FL201',
    `"${sent.type}" is sent with to: ${JSON.stringify(replacedFields.get(sent))}, but "to" is reserved for the receiver.`,
    'rename the field, for example to "target". To send a stored message elsewhere, leave its receiver out: const { to, ...message } = stored.',
  );
}

/**
 * Adds the sender to a message or an observation, as `from`.
 *
 * @throws FaultlineError `FL201` if that would replace a field of its own.
 * @internal
 */
export function withSender<Event extends EventObject>(event: Event, from: ProcessId): Event {
  const { from: own = from } = event as { readonly from?: unknown };
  if (own === from) return { ...event, from };
  throw new FaultlineError(
    'FL201',
    `${from} emits "${event.type}" with from: ${JSON.stringify(own)}, but "from" is reserved for the sender.`,
    `rename the field, for example to "origin". If you pass on an event and don't need its sender, leave that out: const { from, ...message } = event.`,
  );
}

const expressions = new WeakMap<object, readonly unknown[]>();

/**
 * The values and functions that the author has given to `send`, `reply` or `broadcast`. Undefined
 * for other functions.
 */
export function expressionsOf(code: object): readonly unknown[] | undefined {
  return expressions.get(code);
}

/**
 * Refers to an action or a guard that takes the event as its parameters. Short for `{ type, params:
 * ({ event }) => event }`.
 *
 * TypeScript checks at each use that the event has the fields that the action or guard requires.
 *
 * @param type - The name of the action or guard in `setup`.
 *
 * @example
 * setup({
 *   types: { context: {} as { ballot: number }, events: {} as { type: 'promise'; ballot: number } },
 *   actions: { noteBallot: assign({ ballot: (_, event: { ballot: number }) => event.ballot }) },
 * }).createMachine({
 *   context: { ballot: 0 },
 *   on: { promise: { actions: withEvent('noteBallot') } },
 * });
 */
export function withEvent<const Name extends string>(type: Name): WithEvent<Name> {
  return { type, params: ({ event }) => event };
}

/** The result of {@link withEvent}. */
export interface WithEvent<Name extends string> {
  readonly type: Name;
  readonly params: <Event>(args: { readonly event: Event }) => Event;
}

function valueOf<Args, P, Value>(
  given: Value | ((args: Args, params: P) => Value),
  args: Args,
  params: P,
) {
  return typeof given === 'function'
    ? (given as (args: Args, params: P) => Value)(args, params)
    : given;
}

/** The type of an effect, apart from its changes to the context. */
interface EffectTypes {
  /** The parameters of the effect. */
  readonly params?: ParameterizedObject['params'] | undefined;
  /** The messages, with `to`, and the observations that the effect emits. */
  readonly emits?: EventObject;
  /** The events that the effect raises, and the names of the delays that it uses for them. */
  readonly raises?: EventObject;
  readonly delays?: string;
}

type TypeOf<Types, Key, Otherwise> = Key extends keyof Types ? Types[Key] : Otherwise;

/** An effect that fits every chart with at least these types. Made by {@link sharedEffect}. */
export interface SharedEffect<Context, Types> {
  (
    args: { readonly context: Context; readonly event: EventObject },
    params: TypeOf<Types, 'params', undefined>,
  ): void;
  // XState reads the type of an action from these properties.
  readonly _out_TEvent?: TypeOf<Types, 'raises', never>;
  readonly _out_TDelay?: TypeOf<Types, 'delays', never>;
  readonly _out_TEmitted?: TypeOf<Types, 'emits', never>;
}

/**
 * Makes an effect that several charts can share. It fits into the `actions` of every chart whose
 * context, events, messages and delays include those declared here.
 *
 * If a chart also uses `enqueueActions` of its own, wrap that in `sharedEffect` too. Otherwise
 * TypeScript fixes its type before it knows the other actions.
 *
 * @example
 * type Patient = { readonly triesLeft: number };
 * const countTry = sharedEffect<Patient>(
 *   assign({ triesLeft: ({ context }) => context.triesLeft - 1 }),
 * );
 */
export function sharedEffect<
  Context extends MachineContext,
  Types extends EffectTypes = Record<never, never>,
>(
  effect: ActionFunction<
    Context,
    EventObject,
    Extract<TypeOf<Types, 'raises', never>, EventObject>,
    TypeOf<Types, 'params', undefined>,
    never,
    never,
    never,
    Extract<TypeOf<Types, 'delays', never>, string>,
    Extract<TypeOf<Types, 'emits', never>, EventObject>
  >,
): SharedEffect<Context, Types> {
  return effect as unknown as SharedEffect<Context, Types>;
}
