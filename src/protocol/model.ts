/**
 * Turns a protocol into a model: one choice of parameters, mutation, network, faults and time. Every search runs on a
 * model.
 */
import type { NamedStimulus } from './stimulus-objects.ts';
import type { AnyStateMachine } from 'xstate';
import { FaultlineError, type Keys } from '../base/errors.ts';
import { memoize } from '../base/maps.ts';
import {
  countedFaults,
  isCounted,
  isInScope,
  limitOf,
  type FaultKind,
  type Faults,
  type Network,
  type PartitionFault,
  type Time,
} from './faults.ts';
import type { RoleLogRules } from './log-rules.ts';
import { didYouMean } from './nearest.ts';
import { resolveParameters, type ParameterValues } from './parameters.ts';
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
import {
  validateExpectations,
  validateFailures,
  validateMutation,
  validateProcesses,
  validateRoles,
} from './validation.ts';
import { chosenFaults, withoutIncluded, type FaultChoices } from './chosen-faults.ts';
import { uncountedExcuses, whyRuledOut } from './premises.ts';
import { misleadingFaults, validateSilentTags } from './silent-tags.ts';
import { withoutClock } from './without-clock.ts';
import { withoutLateReplies } from './late-requests.ts';
import { withEndingConnections } from './server-crashes.ts';
import { noticesRestarts, type ServerTraits } from './server.ts';
import { strictPolicy, type ProcessPolicy } from './policy.ts';
import { isSameData } from './plain-data.ts';
import { frozenCopy } from './values/copies.ts';
import { isObject } from './records.ts';
import { declaredNames } from './stimulus-objects.ts';
import type { Budgets } from './budgets.ts';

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
   * The role's fixed stimuli. Empty if they depend on the local state. `stimuliIn` gives those of a state in both
   * cases.
   */
  readonly stimuli: readonly { readonly type: string }[];
  /** The role's function `stimuli`, if it reads the local state of this process. */
  readonly chooseStimuli?: ChooseStimuli | undefined;
  /** Present if a system is to try only a sample of the stimuli. It is called once for each local state. @internal */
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
  /** The stimuli and timers that are never fair and don't end a deadlock. Undefined if there are none. */
  readonly failures?: readonly string[];
  /** For each type of message that it sends, the field whose items arrive in any order. */
  readonly anyOrder?: NonNullable<Role['anyOrder']>;
  /** The fields of its messages that an implementation needn't send. */
  readonly ghostFields?: readonly string[];
  readonly obsolete?: IsObsolete | undefined;
  /** Present only while a log is followed. */
  readonly logRules?: RoleLogRules;
  /** Present if the process is a ready-made server. */
  readonly server?: ServerTraits;
  /** See the field of `Role`. @internal */
  readonly revivesSessions?: boolean;
  /** See the field of `Role`. @internal */
  readonly rules?: Role['rules'];
  /** Present if the process runs ordinary code. Its chart is then empty. */
  readonly program?: Program;
  /** What happens when the chart leaves the model. The processes of a role share it. @internal */
  readonly policy: ProcessPolicy;
}

/** One monitor of a model. */
export interface MonitorDeclaration {
  readonly id: string;
  readonly chart: AnyStateMachine;
  readonly input: unknown;
  /** @internal */
  readonly policy: ProcessPolicy;
}

/**
 * A protocol with all parameters, faults and properties chosen, ready to check. Made by {@link modelOf}.
 */
export interface Model {
  readonly protocol: Protocol;
  readonly parameters: ParameterValues;
  readonly size: string | undefined;
  readonly mutation: string | undefined;
  readonly processes: readonly ProcessDeclaration[];
  /** For each initial state, the index of each process's input. The last one varies fastest. */
  readonly starts: readonly (readonly number[])[];
  readonly monitors: readonly MonitorDeclaration[];
  /** The protocol's properties that apply to these parameters and faults. */
  readonly properties: Protocol['properties'];
  /** The properties that the faults rule out, each with the reason. Present only if there are some. */
  readonly ruledOut?: readonly { readonly name: string; readonly why: string }[];
  /** A sentence about each chosen fault that the model includes anyway. Present only if there are some. */
  readonly included?: readonly string[];
  /** The faults without a limit for which states record whether one has occurred. @internal */
  readonly flagged?: readonly FaultKind[];
  readonly network: Network;
  readonly faults: Faults;
  readonly time: Time;
  /** The budgets for work that a check applies. The model of a trace has none. */
  readonly budgets?: Budgets;
  /** Gives the processes clocks even if `time` has no horizon. @hidden */
  readonly clocks?: Clocks | undefined;
  /**
   * With shortened ticks and a budget for drift: how many ticks one clock can gain or lose in one error. Two clocks can't share an
   * error. `faults.drift.max` is multiplied by this number, and `faults.total` is not. Default: 1. @internal
   */
  readonly ticksPerError?: number | undefined;
  /** Lets clocks start wrong without using a fault budget. Only for the traces and links of earlier versions. @internal */
  readonly hasFreeOffsets?: true;
}

/** The clocks of a model. Without `ages` and a horizon, they advance forever, as in a trace. @hidden */
export interface Clocks {
  /** If present, the clocks stand still, and stored times age instead. */
  readonly ages?: Ages | undefined;
  /** Called if a step or property gives another result half a tick later. */
  readonly onBetweenTicks?: (() => void) | undefined;
  /** Whether to leave out the probes for the longest wait, because another search reports it. */
  readonly skipsWaits?: boolean;
}

/** How precisely a model knows the times in its past. All durations are in milliseconds. @hidden */
export interface Ages {
  /** Ages up to this are exact. */
  readonly exactAgeMs: number;
  /** Older times keep their order, and the gaps between neighbors up to this. Never more than `exactAgeMs`. */
  readonly exactGapMs: number;
  /** Times only move by multiples of this: the tick, or whole seconds if a chart rounds to them. */
  readonly unitMs: number;
  /** For each field, what steps add to its old times. These sums count as stored, so that their places are exact, too. */
  readonly addedMs: ReadonlyMap<string, readonly number[]>;
  /** The durations with which the code is known to compare times. The tests of aging try each of them. */
  readonly thresholdsMs?: readonly number[];
}

/** Whether the processes of a model can read the time. @internal */
export function hasClocks({ time, clocks }: Pick<Model, 'time' | 'clocks'>): boolean {
  return time.horizon !== undefined || clocks !== undefined;
}

/** The options for making a model of a protocol. */
export interface ModelChoices {
  /** The name of one of the protocol's sizes. */
  readonly size?: string | undefined;
  /** Parameter values. They override those of the size. */
  readonly parameters?: Readonly<Record<string, unknown>> | undefined;
  /**
   * The name of one of the protocol's mutations. By default, the model uses the smallest parameters that show
   * it.
   */
  readonly mutation?: string | undefined;
  /** Changes to the protocol's network. */
  readonly network?: Partial<Network> | undefined;
  /** Changes to the protocol's faults. */
  readonly faults?: FaultChoices | undefined;
  /** Changes to the protocol's timing. */
  readonly time?: Partial<Time> | undefined;
}

/** The keys of {@link ModelChoices}. */
export const choiceKeys: Keys<ModelChoices> = {
  size: true,
  parameters: true,
  mutation: true,
  network: true,
  faults: true,
  time: true,
};

/**
 * Makes a model of a protocol: chooses parameters, mutation, network, faults and time.
 *
 * Later values override earlier ones: defaults, the mutation's parameters, the size, `parameters`.
 *
 * @throws FaultlineError `FL101` for an invalid role name or a duplicate process name, `FL102` for a
 * parameter out of range, `FL103` for an unknown size, `FL104` for an inconsistent network, faults or time,
 * `FL105` for an unknown mutation or an expectation about an unknown property, `FL106` for an invalid role,
 * `FL108` for an unknown key, `FL109` for too many processes, `FL110` for programs or connections.
 */
export function modelOf(protocol: Protocol, choices: ModelChoices = {}): Model {
  const model = modelForRuns(protocol, choices);
  if (!needsLiveRuns(model)) return model;
  const coded = model.processes.find(({ program }) => program !== undefined);
  const ways =
    'run it at random: call expectNoViolation from "faultline/testing" in a test, or give its file to `npx faultline walk`';
  throw new FaultlineError(
    'FL110',
    coded === undefined
      ? `The network of "${protocol.id}" has the order "connections", which only random runs support.`
      : `The role "${coded.role}" of "${protocol.id}" is a program. It has no chart, and its states can't be compared or restored.`,
    coded === undefined ? `use the order "fifo", or ${ways}.` : `${ways}.`,
  );
}

/** Whether a model has no transition system, so that its runs need live processes. @internal */
export function needsLiveRuns({ processes, network }: Model): boolean {
  return network.order === 'connections' || processes.some(({ program }) => program !== undefined);
}

/** Like {@link modelOf}, but it also accepts a model that {@link needsLiveRuns}. @internal */
export function modelForRuns(protocol: Protocol, choices: ModelChoices = {}): Model {
  const mutation = find('FL105', 'mutation', choices.mutation, protocol.mutations);
  const parameters = resolveParameters(protocol.parameters, {
    ...mutation?.parameters,
    ...find('FL103', 'size', choices.size, protocol.sizes),
    ...choices.parameters,
  });
  const wanted = {
    network: { ...(mutation?.network ?? protocol.networkFor(parameters)), ...choices.network },
    faults: chosenFaults(mutation?.faults ?? protocol.faultsFor(parameters), choices.faults ?? {}),
  };
  const time = { ...(mutation?.time ?? protocol.timeFor(parameters)), ...choices.time };
  const roles = rolesOf(protocol, parameters);
  validateRoles(roles);
  validateCounts(roles);
  validateSilentTags(roles);
  if (choices.mutation !== undefined) {
    validateMutation(choices.mutation, { ...mutation?.charts, ...mutation?.durable }, roles);
  }
  const processes = Object.entries(roles).flatMap(([name, role]) =>
    processesOf(name, roleUnder(wanted.faults, name, role), mutation),
  );
  const { network, faults, included } = withoutIncluded({
    ...wanted,
    time,
    hasConnections: processes.some(({ server }) => server?.isOrdered),
    isDriftChosen: choices.faults?.drift !== undefined,
  });
  validateExpectations(declaredOf({ protocol, parameters, network, faults }), protocol.properties);
  // A mistake in the declared `limits` must show before the search.
  protocol.limitsFor?.(parameters);
  validateProcesses(processes, wanted.faults);
  validateFailures({ roles: Object.keys(roles), processes, network, faults, time });
  validateLimits({ processes, network, faults, time });
  return withFlags({
    protocol,
    parameters,
    size: choices.size,
    mutation: choices.mutation,
    processes,
    starts: startsOf(protocol, processes),
    monitors: Object.entries(protocol.monitorsFor(parameters)).map(([id, { chart, input }]) => ({
      id,
      chart,
      input,
      policy: strictPolicy(),
    })),
    ...askedIn({ protocol, parameters, processes, network, faults, time }),
    ...(included.length > 0 && { included }),
    network,
    faults,
    time,
  });
}

/**
 * The model with the protocol's own charts and durable keys, or with its own network, faults and time. What the user has
 * chosen on top of the mutation stays. @internal
 */
export function withoutMutation(model: Model, part: 'charts' | 'environment'): Model {
  const { protocol, parameters } = model;
  if (part === 'charts') {
    const roles = Object.entries(rolesOf(protocol, parameters));
    const processes = roles.flatMap(([name, role]) => processesOf(name, role, undefined));
    return { ...model, mutation: undefined, processes };
  }
  const mutation = protocol.mutations[model.mutation ?? ''];
  const restored = <Part extends object>(chosen: Part, own: Part, mutated = own): Part => {
    const keys = Object.keys({ ...chosen, ...own }) as (keyof Part)[];
    const entries = keys.map((key) => [
      key,
      (isSameData(own[key], mutated[key]) ? chosen : own)[key],
    ]);
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined)) as Part;
  };
  return withFlags({
    ...model,
    mutation: undefined,
    network: restored(model.network, protocol.networkFor(parameters), mutation?.network),
    faults: restored(model.faults, protocol.faultsFor(parameters), mutation?.faults),
    time: restored(model.time, protocol.timeFor(parameters), mutation?.time),
  });
}

/** The model whose states record the faults that these properties excuse, or that its timers depend on. @internal */
export function withFlags(
  { flagged: _, ...model }: Model,
  properties: readonly object[] = Object.values(model.properties),
): Model {
  const givesUp =
    model.time.timeouts === 'accurate' && model.processes.some((one) => one.givesUpOn);
  const flagged = new Set([
    ...properties.flatMap((property) => uncountedExcuses(model, property)),
    ...(givesUp ? misleadingFaults(model).filter((kind) => !isCounted(model, kind)) : []),
  ]);
  return flagged.size === 0 ? model : { ...model, flagged: [...flagged] };
}

/**
 * The charts that a role can run, with any size, parameter value or mutation.
 *
 * @param role - By default, those of all roles.
 */
export function* chartsEver(protocol: Protocol, role?: string): Generator<AnyStateMachine> {
  const mutations = Object.values(protocol.mutations);
  for (const given of parametersEver(protocol)) {
    for (const [name, { chart }] of Object.entries(rolesIfAny(protocol, given))) {
      if (role !== undefined && role !== name) continue;
      yield chart;
      for (const { charts } of mutations) if (charts?.[name]) yield memoized(charts[name])(chart);
    }
  }
}

/** The models of a protocol with any size or parameter value. Leaves out the combinations that the protocol rejects. */
export function* modelsEver(protocol: Protocol): Generator<Model> {
  for (const parameters of parametersEver(protocol)) {
    const model = modelIfAny(protocol, { parameters });
    if (model !== undefined) yield model;
  }
}

/** The default parameters, those of each size and mutation, and further values to try. */
function parametersEver(protocol: Protocol): readonly ParameterValues[] {
  const ofMutations = Object.values(protocol.mutations).map((one) => one.parameters ?? {});
  const named = [...Object.values(protocol.sizes), ...ofMutations] as readonly ParameterValues[];
  return [{}, ...named, ...variationsOf(protocol)];
}

/** The model for some choices. Undefined if the protocol rejects them. */
function modelIfAny(protocol: Protocol, choices: ModelChoices): Model | undefined {
  try {
    return modelOf(protocol, choices);
  } catch {
    // The author's function `roles` can reject parameters with any error.
    return undefined;
  }
}

/** Caches the mutated copies of charts. Most sizes share a chart, and each replay of a trace asks for its copies again. */
const memoized = memoize((change: (chart: AnyStateMachine) => AnyStateMachine) => memoize(change));

/** The roles for some parameter values. None if the protocol rejects their combination. */
function rolesIfAny(protocol: Protocol, given: object): RoleRecord {
  try {
    return protocol.rolesFor(resolveParameters(protocol.parameters, given as ParameterValues));
  } catch {
    return {};
  }
}

/** The number of values of an integer to try besides its maximum, and of combinations of all parameters. */
const valuesMax = 16;
const combinationsMax = 128;

/** Parameter values to try: all combinations if there are few, and otherwise each value of one parameter at a time. */
function variationsOf({ parameters }: Protocol): readonly ParameterValues[] {
  const each = Object.entries(parameters).map(([name, parameter]) =>
    valuesOf(parameter).map((value): ParameterValues => ({ [name]: value })),
  );
  if (each.reduce((count, { length }) => count * length, 1) > combinationsMax) return each.flat();
  return each.reduce(
    (all, next) => all.flatMap((some) => next.map((one) => ({ ...some, ...one }))),
    [{}],
  );
}

function valuesOf(parameter: Protocol['parameters'][string]): readonly ParameterValues[string][] {
  if (parameter.kind === 'boolean') return [true, false];
  if (parameter.kind !== 'integer') return parameter.choices;
  const { min, max } = parameter;
  return [...Array.from({ length: Math.min(max - min, valuesMax) }, (_, at) => min + at), max];
}

/**
 * The model with one parameter changed: a switch or choice to another value, then a count of 0 or 1 to the next. Leaves out
 * the combinations that the protocol rejects.
 */
export function* neighborsOf(model: Model): Generator<Model, void> {
  const { protocol, mutation } = model;
  for (const parameters of nearbyParameters(model)) {
    const neighbor = modelIfAny(protocol, { parameters, mutation });
    if (neighbor === undefined) continue;
    yield neighbor;
  }
}

function nearbyParameters({ protocol, parameters }: Model): readonly ParameterValues[] {
  return Object.entries(protocol.parameters)
    .sort(([, one], [, other]) => Number(one.kind === 'integer') - Number(other.kind === 'integer'))
    .flatMap(([name, parameter]) => {
      const own = parameters[name]!;
      const isNeighbor = (value: unknown) =>
        typeof own === 'number' ? own <= 1 && value === own + 1 : value !== own;
      return valuesOf(parameter)
        .filter(isNeighbor)
        .map((value) => ({ ...parameters, [name]: value }));
    });
}

/** The names of the properties that don't apply to the model's parameters and faults. */
export function notAskedIn({ protocol, properties }: Model): readonly string[] {
  return Object.keys(protocol.properties).filter((name) => !Object.hasOwn(properties, name));
}

/** The properties that apply to a model, and the reasons for those that its faults rule out. */
function askedIn(
  model: Pick<Model, 'protocol' | 'parameters' | 'processes' | 'network' | 'faults' | 'time'>,
): Pick<Model, 'properties' | 'ruledOut'> {
  const { protocol, parameters } = model;
  const counted = countedFaults(model);
  const expected = declaredOf(model);
  const asked = Object.entries(protocol.properties).filter(
    ([, property]) => property.asked?.(parameters, counted) ?? true,
  );
  const ruledOut = asked.flatMap(([name, property]) => {
    const isUnreachable = property.kind === 'reachable' && expected[name] === 'violated';
    const why = isUnreachable ? undefined : whyRuledOut(property, model);
    return why === undefined ? [] : { name, why };
  });
  const kept = asked.filter(([name]) => ruledOut.every((one) => one.name !== name));
  return { properties: Object.fromEntries(kept), ...(ruledOut.length > 0 && { ruledOut }) };
}

/** The properties that the protocol is known to violate. @internal */
export function declaredOf({
  protocol,
  parameters,
  network,
  faults,
}: Pick<Model, 'protocol' | 'parameters' | 'network' | 'faults'>): Readonly<
  Partial<Record<string, 'violated'>>
> {
  return protocol.expectationsFor(parameters, { network, faults });
}

/** All initial states: every combination of inputs that the protocol allows. */
function startsOf(
  { initially }: Protocol,
  processes: readonly ProcessDeclaration[],
): readonly (readonly number[])[] {
  const all = processes.reduce<readonly (readonly number[])[]>(
    (chosen, { inputs }) => chosen.flatMap((before) => inputs.map((_, at) => [...before, at])),
    [[]],
  );
  if (initially === undefined) return all;
  const starts = all.filter((chosen) =>
    initially(
      Object.fromEntries(processes.map(({ id, inputs }, at) => [id, inputs[chosen[at] as number]])),
    ),
  );
  if (starts.length > 0) return starts;
  throw new FaultlineError(
    'FL106',
    `There is no initial state: "initially" rejects every combination of inputs (${all.length} in all).`,
    'make "initially" return true for each combination that a run may start with.',
  );
}

/** A model whose ready-made servers are made for other faults than its own. @internal */
export function withServersUnder(model: Model, faults: Faults): Model {
  const { protocol, parameters } = model;
  const mutation = model.mutation === undefined ? undefined : protocol.mutations[model.mutation];
  const processes = Object.entries(rolesOf(protocol, parameters)).flatMap(([name, role]) =>
    processesOf(name, roleUnder(faults, name, role), mutation),
  );
  return { ...model, processes };
}

/** The role as these faults need it: a server gets the rules for restarts and crashes only if they can happen. */
function roleUnder({ crash }: Faults, name: string, role: Role): Role {
  const { server } = role;
  if (server === undefined) return role;
  const mayRestart = crash?.restart === true;
  const mayCrash =
    limitOf(crash) > 0 && idsOf(name, role).some((id) => isInScope(crash!, { id, role: name }));
  const isCurrent = !hasEarlierRules(role);
  let changed = role;
  if (isCurrent) changed = { ...role, ...server.withLag?.(role) };
  if (mayCrash && mayRestart && isCurrent)
    changed = { ...changed, ...server.withCrashes?.(changed as never) };
  const closes = mayRestart && noticesRestarts(server);
  if (closes) changed = { ...changed, ...server.withRestarts!(changed) };
  const connection = mayCrash && server.isOrdered ? server.connection : undefined;
  const lateRequests = closes && isCurrent ? server.lateRequests : undefined;
  changed = { ...changed, server: { ...changed.server!, connection, lateRequests } };
  if (connection) changed = withEndingConnections(changed, connection);
  return lateRequests ? withoutLateReplies(changed, lateRequests) : changed;
}

/** Whether a role follows older rules for connections and heartbeats, as in an older trace, `faultline run` and its logs. @internal */
export function hasEarlierRules(
  role: Pick<ProcessDeclaration, 'rules' | 'revivesSessions'>,
): boolean {
  const { rules, revivesSessions } = role;
  return (rules !== undefined && rules !== 'beforeLag') || revivesSessions === true;
}

function idsOf(name: string, { count }: Role): readonly ProcessId[] {
  return count === undefined ? [name] : processIds(name, count);
}

/** Makes the processes of a role. They run the mutated chart if the mutation changes it. */
function processesOf(name: string, role: Role, mutation: Mutation<RoleRecord> | undefined) {
  const chart = mutation?.charts?.[name]?.(role.chart) ?? role.chart;
  const policy = role.makePolicy?.() ?? strictPolicy();
  // A check freezes the answers of actors, so it takes a copy. No chart can tell, because each delivery is a copy
  // anyway.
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

/** Whether a role lists some events. Anything else is rejected later. */
function areEvents(stimuli: unknown): boolean {
  return Array.isArray(stimuli) && stimuli.length > 0 && stimuli.every(isObject);
}

/**
 * Calls a role's function `stimuli` without a local state. If it doesn't ask for one, its list applies in every state.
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
  // A function that spreads its argument into an event gets the id and the index only.
  const { value, failure, used } = call({ get });
  if (readCount === 0 && failure !== undefined) call({ enumerable: true, get });
  if (readCount === 0) {
    // The function may also read the state from a copy of its argument, and tolerate that the state is missing there.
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
 * @throws FaultlineError `FL206` if the roles depend on chance. A time, as in a context that notes its start, is
 *   allowed.
 */
function rolesOf(protocol: Protocol, parameters: ParameterValues): RoleRecord {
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

/** The error for a declaration that differs each time: a check would explore only one form of it. */
export function unsteady(what: string, source: string): FaultlineError {
  return new FaultlineError(
    'FL206',
    `${what} reads ${source}, so its value is not repeatable.`,
    'list all inputs that matter instead: role(chart, { inputs: [{ … }, { … }] }).',
  );
}

function find<Value>(
  code: 'FL103' | 'FL105',
  kind: string,
  name: string | undefined,
  known: Readonly<Record<string, Value>>,
): Value | undefined {
  if (name === undefined) return undefined;
  if (Object.hasOwn(known, name)) return known[name];
  const names = Object.keys(known).join(', ');
  throw new FaultlineError(
    code,
    `There is no ${kind} "${name}".`,
    names === ''
      ? `this protocol has none.`
      : didYouMean(name, Object.keys(known), `use ${names}.`),
  );
}

/**
 * The maximum number of slots in a state: one for each process and, if every queue needs one, one for each
 * pair.
 */
const partsMax = 1000;

/** The maximum number of different partitions. */
const partitionsMax = 100_000;

/** The maximum number of combinations of inputs. */
const startsMax = 1_000_000;

/**
 * Rejects roles with too many processes before they are listed.
 *
 * @throws FaultlineError `FL109`.
 * @internal
 */
function validateCounts(roles: RoleRecord): void {
  const count = Object.values(roles).reduce((sum, role) => sum + (role.count ?? 1), 0);
  if (count > partsMax) refuseCount(count, partsMax);
}

/** The parts of a model that determine its size. */
interface Sized {
  readonly processes: readonly {
    readonly id: string;
    readonly role: string;
    readonly inputs: readonly unknown[];
  }[];
  readonly network: Network;
  readonly faults: Faults;
  readonly time: Time;
}

/**
 * Rejects a model that would run out of memory before anything is computed for it.
 *
 * @throws FaultlineError `FL109` for too many processes.
 * @internal
 */
function validateLimits({ processes, network, faults, time }: Sized): void {
  const count = processes.length;
  const { partition } = faults;
  const mayPart = partition !== undefined && partition.max !== 0;
  const hasAllQueues =
    network.order === 'fifo' &&
    (mayPart || time.delayMax !== undefined || time.timeouts === 'accurate');
  const most = Math.floor((Math.sqrt(1 + 4 * partsMax) - 1) / 2);
  if (hasAllQueues && count > most) {
    refuseCount(count, most, ' in a "fifo" network with partitions, delayMax or accurate timeouts');
  }
  if (mayPart) checkPartitions(partition, processes);
  const starts = processes.reduce((product, { inputs }) => product * inputs.length, 1);
  if (starts > startsMax) {
    refuse(
      `${count} processes whose inputs can be combined in more than ${startsMax} ways`,
      'give fewer processes several inputs.',
    );
  }
}

function checkPartitions(fault: PartitionFault, processes: Sized['processes']): void {
  const { shapes = ['halves', 'isolated'] } = fault;
  const count = processes.filter((process) => isInScope(fault, process)).length;
  const ways = Math.max(
    shapes.includes('halves') ? halves(count) : 0,
    shapes.includes('bridge') ? count * halves(count - 1) : 0,
  );
  if (ways <= partitionsMax) return;
  refuse(
    `${count} processes that a partition splits into halves in more than ${partitionsMax} ways`,
    'let faults.partition.shapes be ["isolated"], or name fewer processes in faults.partition.processes.',
  );
}

/** The number of ways to split processes into two groups whose sizes differ by at most one. */
function halves(count: number): number {
  const smaller = Math.floor(count / 2);
  let ways = 1;
  for (let chosen = 1; chosen <= smaller; chosen += 1) {
    ways = (ways * (count - smaller + chosen)) / chosen;
  }
  return count % 2 === 0 ? ways / 2 : ways;
}

function refuseCount(count: number, most: number, where = ''): never {
  refuse(`${count} processes${where}: at most ${most} can be checked`, `have ${most} or fewer.`);
}

function refuse(what: string, fix: string): never {
  throw new FaultlineError('FL109', `The protocol has ${what}.`, fix);
}
