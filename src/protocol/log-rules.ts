import type { AnyStateMachine, EventObject } from 'xstate';
import { requireKeys, type Keys } from '../base/errors.ts';
import type { Model } from './model.ts';
import type {
  ContextOf,
  ProcessId,
  ProcessNow,
  ReceivedEvent,
  RoleRecord,
  RolesFunction,
  RolesIn,
  StateOf,
  TagOf,
} from './role.ts';

/**
 * What an implementation may do beyond the charts. A chart makes one choice where its source allows
 * many, such as when to repeat a request. These rules apply only when a log is followed, never in a
 * check.
 */
export interface LogRules<Roles extends RoleRecord | RolesFunction = RoleRecord> {
  /** The rules by role. The processes of other roles must send exactly what their charts send. */
  readonly roles: {
    readonly [Name in keyof RolesIn<Roles>]?: RoleLogRules<RolesIn<Roles>[Name]['chart']>;
  };
  /**
   * The message fields that hold the application's data, such as `command`. An object or list in
   * such a field reaches the chart as a string.
   */
  readonly opaque?: readonly string[];
  /**
   * Properties to check on a log in place of those with the same names, which assume the few values
   * that a model check uses.
   */
  readonly properties?: Readonly<Record<string, { readonly kind: 'invariant' | 'stepInvariant' }>>;
}

/**
 * What a logged implementation of one role may do beyond its chart. With these rules, a process may
 * also omit messages that its chart sends, and its stimuli may have any fields.
 */
export interface RoleLogRules<Chart extends AnyStateMachine = AnyStateMachine> {
  /** Whether a process may send a message in its current state, any number of times. */
  sends?(message: LoggedMessage, process: LoggedProcess<Chart>): SendVerdict;
  /**
   * Whether a message is a correct reply to a message received earlier. Each received message
   * allows one reply per type and receiver.
   */
  replies?(
    message: LoggedMessage,
    receipt: LoggedReceipt<Chart>,
    process: LoggedProcess<Chart>,
  ): SendVerdict;
  /**
   * The unlogged events and timeouts that a sent message implies, as events and names of timers.
   * The chart handles them, and the message is then checked again.
   */
  implies?(
    message: LoggedMessage,
    process: LoggedProcess<Chart>,
    isLogged: (kind: 'timer' | 'stimulus') => boolean,
  ): readonly (EventObject | string)[];
  /** Whether a process may treat a received message as lost. */
  ignores?(message: ReceivedEvent<Chart>, process: LoggedProcess<Chart>): boolean;
  /**
   * Changes the chart for checking logs, for example to handle the events from `implies` or to keep
   * more context.
   */
  chart?(chart: Chart): Chart;
  /** More context keys that survive a crash. */
  readonly durable?: readonly string[];
}

/**
 * The result of a log rule. `true` allows the message. `false` refuses it, and so does a sentence
 * that says why. Returning another message allows the original, and that message arrives in its
 * place.
 */
export type SendVerdict = boolean | string | LoggedMessage;

/** A message as a log has it. Any field can be missing or wrong. */
export interface LoggedMessage {
  readonly type: string;
  readonly [field: string]: unknown;
}

/** A process in its current state. */
export type LoggedProcess<Chart extends AnyStateMachine = AnyStateMachine> = ProcessNow<
  ContextOf<Chart>,
  StateOf<Chart>,
  TagOf<Chart>
>;

/** A message that a process has received, with its context before and after that step. */
export interface LoggedReceipt<Chart extends AnyStateMachine = AnyStateMachine> {
  readonly request: ReceivedEvent<Chart> & { readonly from: ProcessId };
  readonly before: ContextOf<Chart>;
  readonly after: ContextOf<Chart>;
}

const ruleKeys: Keys<LogRules> = { roles: true, opaque: true, properties: true };

const roleKeys: Keys<RoleLogRules> = {
  sends: true,
  replies: true,
  implies: true,
  ignores: true,
  chart: true,
  durable: true,
};

/**
 * The model with the log rules of its protocol. A mutated model gets no rules, because the rules
 * describe the correct charts.
 *
 * @param logsSends - Whether a process logs what it sends. Otherwise, only its chart can tell.
 * @throws FaultlineError `FL108` for an unknown key, role or property.
 */
export function withLogRules(model: Model, logsSends: (id: ProcessId) => boolean): Model {
  const { logs, properties: declared } = model.protocol;
  if (logs === undefined || model.mutation !== undefined) return model;
  requireKeys('"logs"', logs, ruleKeys);
  const roleNames = Object.keys(model.protocol.rolesFor(model.parameters));
  requireKeys('"logs.roles"', logs.roles, keysFrom(roleNames));
  requireKeys('"logs.properties"', logs.properties ?? {}, keysFrom(Object.keys(declared)));
  const processes = model.processes.map((process) => {
    const logRules = logs.roles[process.role];
    if (logRules === undefined || !logsSends(process.id)) return process;
    requireKeys(`"logs.roles.${process.role}"`, logRules, roleKeys);
    const chart = logRules.chart?.(process.chart) ?? process.chart;
    const durable = [...process.durable, ...(logRules.durable ?? [])];
    return { ...process, chart, durable, logRules };
  });
  const properties = Object.entries(model.properties).map(
    ([name, property]) => [name, (logs.properties?.[name] ?? property) as typeof property] as const,
  );
  // A check may exempt a role from crashes to save states, but its real processes can crash. With
  // amnesia, the scope must stay as declared.
  const { crash } = model.faults;
  const faults =
    crash?.roles !== undefined && (crash.amnesia ?? 0) === 0
      ? {
          ...model.faults,
          crash: { ...crash, roles: [...crash.roles, ...Object.keys(logs.roles)] },
        }
      : model.faults;
  return { ...model, processes, faults, properties: Object.fromEntries(properties) };
}

function keysFrom(names: readonly string[]): Readonly<Record<string, true>> {
  return Object.fromEntries(names.map((name) => [name, true]));
}
