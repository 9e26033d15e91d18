/**
 * Turns the roles of a protocol into the processes of a model, with their charts, inputs and
 * stimuli.
 */
import type { NamedStimulus } from './stimulus-objects.ts';
import type { AnyStateMachine } from 'xstate';
import { FaultlineError } from '../base/errors.ts';
import { isInScope, limitOf, type Faults, type Network, type Time } from './faults.ts';
import type { RoleLogRules } from './log-rules.ts';
import type { ParameterValues } from './parameters.ts';
import type { Program } from './program.ts';
import type { Mutation, Protocol } from './protocol.ts';
import {
  processIds,
  type ActorAnswers,
  type AwaitedBy,
  type ChooseStimuli,
  type IsObsolete,
  type ProcessId,
  type ProcessInfo,
  type Role,
  type RoleRecord,
} from './role.ts';
import { withoutClock } from './without-clock.ts';
import { withoutLateReplies } from './late-requests.ts';
import { withEndingConnections, type ConnectionTraits } from './server-crashes.ts';
import { noticesRestarts, type ServerTraits } from './server.ts';
import { strictPolicy, type ProcessPolicy } from './policy.ts';
import { frozenCopy } from './values/copies.ts';
import { isObject } from './records.ts';
import { declaredNames } from './stimulus-objects.ts';

/** Chooses among the stimuli of one local state. It gives the same answer each time. @hidden */
export type StimulusSample = (all: readonly NamedStimulus[]) => readonly NamedStimulus[];

/** One process of a model: its chart and its inputs. */
export interface ProcessDeclaration {
  readonly id: ProcessId;
  readonly role: string;
  /** Counts from 0 within the role. */
  readonly index: number;
  readonly chart: AnyStateMachine;
  /** The possible inputs. Each one adds initial states. */
  readonly inputs: readonly unknown[];
  /**
   * The role's fixed stimuli. Empty if they depend on the local state. `stimuliIn` gives those of a
   * state in both cases.
   */
  readonly stimuli: readonly { readonly type: string }[];
  /** The role's function `stimuli`, if it reads the local state of this process. */
  readonly chooseStimuli?: ChooseStimuli | undefined;
  /**
   * Present if a search should try only a sample of the stimuli. It is called once for each local
   * state, and returns the function that picks the sample. @internal
   */
  readonly sampleStimuli?: (() => StimulusSample) | undefined;
  /** The declared answers of the actors that the chart invokes, by name. */
  readonly actors?: Readonly<Record<string, ActorAnswers>> | undefined;
  readonly durable: readonly string[];
  /** The processes that each timer waits for, by timer name. */
  readonly awaits: Readonly<Record<string, AwaitedBy>>;
  /** Whether the timers in `awaits` treat a paused process as down. */
  readonly suspectsPaused?: boolean;
  /** The time between two heartbeats of a client, if the role declares it. */
  readonly heartbeatMs?: number;
  /** For timers in `awaits`, the tags of a process that won't answer. */
  readonly givesUpOn?: Role['givesUpOn'];
  /**
   * The stimuli and timers that stand for something going wrong. They need never occur, so they
   * aren't fair and don't end a deadlock. Undefined if there are none.
   */
  readonly failures?: readonly string[];
  /**
   * For each type of message that the process sends, the list field whose items can arrive in any
   * order.
   */
  readonly anyOrder?: NonNullable<Role['anyOrder']>;
  /** The fields of its messages that an implementation needn't send. */
  readonly ghostFields?: readonly string[];
  readonly obsolete?: IsObsolete | undefined;
  /**
   * What an implementation may do beyond the chart. Present only while a log is checked against the
   * model.
   */
  readonly logRules?: RoleLogRules;
  /** Present if the process is a ready-made server. */
  readonly server?: ServerTraits;
  /**
   * Whether a restarted client keeps its session alive, as in older traces. See `Role`. @internal
   */
  readonly revivesSessions?: boolean;
  /** The earlier rules for servers and sessions that a trace was made with. @internal */
  readonly rules?: Role['rules'];
  /** Present if the process runs ordinary code. Its chart is then empty. */
  readonly program?: Program;
  /**
   * Decides what happens when the chart does something that a model can't represent, such as
   * reading the clock. The processes of a role share it. @internal
   */
  readonly policy: ProcessPolicy;
}

/** The parts of a model on which the role of a ready-made server depends. */
interface ServerEnvironment {
  readonly network: Network;
  readonly faults: Faults;
  readonly time: Time;
  /** The tick that the protocol declares. A search or a trace can have a finer one. */
  readonly tickMs: number;
}

/**
 * Adapts the role `name` to a model's faults: a ready-made server gets the rules for restarts and crashes
 * only if these can happen.
 */
export function roleUnder(environment: ServerEnvironment, name: string, roles: RoleRecord): Role {
  const { faults, time, tickMs } = environment;
  const { crash } = faults;
  const role = roles[name]!;
  const { server } = role;
  if (server === undefined) return role;
  const mayRestart = crash?.restart === true;
  const crashing = crashingRoles(crash, roles);
  const mayCrash = crashing.includes(name);
  const isCurrent = !hasEarlierRules(role);
  const isLatest = isCurrent && role.rules === undefined;
  const hasOutages = isLatest || role.rules === 'beforeUncertainSessions';
  const closes = mayRestart && noticesRestarts(server);
  const changes = [
    isCurrent && server.withLag,
    isCurrent && mayCrash && mayRestart && server.withCrashes,
    isLatest &&
      ((own: Role) =>
        server.withoutIdealizations?.(own, { ...time, tick: Math.max(tickMs, time.tick ?? 1) })),
    hasOutages && time.timeouts === 'timed' && server.withOutages,
    hasOutages && crashing.some((one) => !roles[one]!.server) && server.withDeadClients,
    closes && server.withRestarts,
  ];
  let changed = changes.reduce(
    (own, change) => (change ? { ...own, ...change(own as never) } : own),
    role,
  );
  const connection = connectionOf(environment, name, roles);
  const lateRequests = closes && isCurrent ? server.lateRequests : undefined;
  changed = { ...changed, server: { ...changed.server!, connection, lateRequests } };
  if (connection) changed = withEndingConnections(changed, connection);
  return lateRequests ? withoutLateReplies(changed, lateRequests) : changed;
}

/** The names of the roles with a process that can crash. */
function crashingRoles(crash: Faults['crash'], roles: RoleRecord): readonly string[] {
  if (limitOf(crash) === 0) return [];
  return Object.keys(roles).filter((role) =>
    idsOf(role, roles[role]!).some((id) => isInScope(crash!, { id, role })),
  );
}

/**
 * Whether it matters that the network breaks a connection: a lost write can still commit, or some
 * chart handles the report.
 */
function noticesNetworkLosses(
  { network, faults }: ServerEnvironment,
  { lossEvent: type, pendingTypes }: ConnectionTraits,
  roles: RoleRecord,
): boolean {
  const mayLose = limitOf(network.loss) > 0;
  const mayPart = limitOf(faults.partition) > 0;
  if (pendingTypes && (mayLose || (mayPart && faults.partition!.messages === 'dropped')))
    return true;
  if (type === undefined || !(mayLose || mayPart)) return false;
  return Object.values(roles).some(({ chart }) => chart.events.includes(type));
}

/**
 * The connections of a server, if they can break. Under earlier rules, clients hear only of the
 * losses in a crash, or of none.
 */
function connectionOf(environment: ServerEnvironment, name: string, roles: RoleRecord) {
  const { server, rules } = roles[name]!;
  if (server?.isOrdered !== true || server.connection === undefined) return undefined;
  const { connection } = server;
  const mayCrash = crashingRoles(environment.faults.crash, roles).includes(name);
  if (rules === undefined && !hasEarlierRules(roles[name]!)) {
    const mayBreak = mayCrash || noticesNetworkLosses(environment, connection, roles);
    return mayBreak ? { ...connection, reportsNetworkLosses: true } : undefined;
  }
  if (!mayCrash) return undefined;
  return rules === 'beforeUncertainSessions' ? connection : { ...connection, lossEvent: undefined };
}

/**
 * Whether a role follows the legacy rules for connections and heartbeats. Old traces,
 * `faultline run` and its logs use these rules. @internal
 */
export function hasEarlierRules(
  role: Pick<ProcessDeclaration, 'rules' | 'revivesSessions'>,
): boolean {
  const { rules, revivesSessions } = role;
  const recent = [undefined, 'beforeUncertainSessions', 'beforeOutages', 'beforeLag'];
  return !recent.includes(rules) || revivesSessions === true;
}

function idsOf(name: string, { count }: Role): readonly ProcessId[] {
  return count === undefined ? [name] : processIds(name, count);
}

/** Makes the processes of a role. They run the mutated chart if the mutation changes it. */
export function processesOf(name: string, role: Role, mutation: Mutation<RoleRecord> | undefined) {
  const chart = mutation?.charts?.[name]?.(role.chart) ?? role.chart;
  const policy = role.makePolicy?.() ?? strictPolicy();
  // A check freezes the declared results of actors, so it works on a copy of them. A chart can't
  // see the difference, because each delivery is a copy anyway.
  const actors = frozenCopy(role.actors);
  return idsOf(name, role).map((id, index): ProcessDeclaration => {
    const info = { id, index };
    const inputs = inputsOf(role, name, info);
    const { stimuli, ...chosen } = declaredStimuli(role, name, info);
    return {
      id,
      role: name,
      index,
      chart,
      policy,
      inputs,
      stimuli:
        policy.lent !== undefined && areEvents(stimuli)
          ? declaredNames(stimuli, () => role.stimuliOf(info))
          : frozenCopy(stimuli),
      ...chosen,
      ...(actors && { actors }),
      durable: mutation?.durable?.[name] ?? role.durable,
      awaits: role.awaits,
      ...(role.suspectsPaused === true && { suspectsPaused: true }),
      ...(role.heartbeatMs !== undefined && { heartbeatMs: role.heartbeatMs }),
      ...(role.givesUpOn && { givesUpOn: role.givesUpOn }),
      ...(role.failures && { failures: role.failures }),
      ...(role.anyOrder && { anyOrder: role.anyOrder }),
      ...(role.ghostFields && { ghostFields: role.ghostFields }),
      ...(role.obsolete && { obsolete: role.obsolete }),
      ...(role.server && { server: role.server }),
      ...(role.revivesSessions && { revivesSessions: true }),
      ...(role.rules && { rules: role.rules }),
      ...(role.program && { program: role.program }),
    };
  });
}

/** Whether a role's stimuli are a non-empty list of objects. Invalid stimuli are rejected later. */
function areEvents(stimuli: unknown): boolean {
  return Array.isArray(stimuli) && stimuli.length > 0 && stimuli.every(isObject);
}

/**
 * Calls a role's function `stimuli` without a local state. If the function never reads the local
 * state, its result applies in every state.
 *
 * @throws FaultlineError `FL206` if the list depends on chance.
 */
function declaredStimuli(
  { stimuliOf, chooseStimuli }: Role,
  name: string,
  info: ProcessInfo,
): Pick<ProcessDeclaration, 'stimuli' | 'chooseStimuli'> {
  if (chooseStimuli === undefined) return { stimuli: stimuliOf(info) };
  let readCount = 0;
  const get = (): never => {
    readCount += 1;
    throw new Error('There is no local state yet.');
  };
  const call = (local: PropertyDescriptor) => {
    const process = { ...info };
    for (const key of ['context', 'matches', 'hasTag']) Object.defineProperty(process, key, local);
    const called = withoutClock(() => stimuliOf(process));
    // An async function is refused later, and its rejection must not end the program first.
    if (called.value instanceof Promise) called.value.catch(() => undefined);
    return called;
  };
  // The getters for the local state aren't enumerable, so a function that spreads its argument into
  // an event gets only the id and the index.
  const { value, failure, used } = call({ get });
  if (readCount === 0 && failure !== undefined) call({ enumerable: true, get });
  if (readCount === 0) {
    // The function may read the local state from a spread copy of its argument, without failing
    // when the state is missing there. A proxy detects such a read.
    const read = (_: unknown, key: PropertyKey) => (key === 'toJSON' ? undefined : get());
    call({ enumerable: true, value: new Proxy(get, { get: read, has: get, ownKeys: get }) });
  }
  if (readCount > 0) return { stimuli: [], chooseStimuli };
  if (used?.name.startsWith('Math.random') === true) {
    throw new FaultlineError(
      'FL206',
      `The function "stimuli" of role "${name}" reads ${used.name}, so its result is not repeatable.`,
      'return all events that are possible: a check tries each of them.',
    );
  }
  return { stimuli: used === undefined && failure === undefined ? value : stimuliOf(info) };
}

/**
 * Calls the protocol's function `roles`.
 *
 * @throws FaultlineError `FL206` if the roles depend on chance. A time, as in a context that notes
 *   its start, is allowed.
 */
export function rolesForModel(protocol: Protocol, parameters: ParameterValues): RoleRecord {
  const { value, failure, used } = withoutClock(() => protocol.rolesFor(parameters));
  if (used?.name.startsWith('Math.random') === true)
    throw unsteady('The function "roles"', used.name);
  return used === undefined && failure === undefined ? value : protocol.rolesFor(parameters);
}

/** @throws FaultlineError `FL206` if the inputs differ each time. */
function inputsOf(role: Role, name: string, info: ProcessInfo): readonly unknown[] {
  const { value, failure, used } = withoutClock(() => role.inputsOf(info));
  if (used !== undefined) throw unsteady(`The input of role "${name}"`, used.name);
  if (failure !== undefined) throw failure.error;
  return value;
}

/**
 * The error for a declaration whose value isn't repeatable, such as a random input. A check would
 * explore only one of its values.
 */
export function unsteady(what: string, source: string): FaultlineError {
  return new FaultlineError(
    'FL206',
    `${what} reads ${source}, so its value is not repeatable.`,
    'list all inputs that matter instead: role(chart, { inputs: [{ … }, { … }] }).',
  );
}
