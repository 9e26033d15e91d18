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
   * The fields that hold the application's data, such as `command`. Charts see an object or list
   * there as a text.
   */
  readonly opaque?: readonly string[];
  /** Replacements, by name, for properties that know only the values of a check. */
  readonly properties?: Readonly<Record<string, { readonly kind: 'invariant' | 'stepInvariant' }>>;
}

/**
 * The rules of a role. Its processes may also omit messages of their chart, and their stimuli may
 * have any fields.
 */
export interface RoleLogRules<Chart extends AnyStateMachine = AnyStateMachine> {
  /** Whether a process may send a message in its current state, any number of times. */
  sends?(message: LoggedMessage, process: LoggedProcess<Chart>): SendVerdict;
  /**
   * Whether a message is a right reply to an earlier receipt, which allows one reply for each type
   * and receiver.
   */
  replies?(
    message: LoggedMessage,
    receipt: LoggedReceipt<Chart>,
    process: LoggedProcess<Chart>,
  ): SendVerdict;
  /**
   * The choices that a message reveals, as events and names of timers. The chart takes them, and
   * the message is tried again.
   */
  implies?(
    message: LoggedMessage,
    process: LoggedProcess<Chart>,
    isLogged: (kind: 'timer' | 'stimulus') => boolean,
  ): readonly (EventObject | string)[];
  /** Whether a process may treat a received message as lost. */
  ignores?(message: ReceivedEvent<Chart>, process: LoggedProcess<Chart>): boolean;
  /** Changes the chart, so that it takes implied events or remembers more. */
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
 * The model with the log rules of its protocol. A mutation gets none, because they describe the
 * correct charts.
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
