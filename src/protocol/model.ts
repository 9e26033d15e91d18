/**
 * Turns a protocol into a model: one choice of parameters, mutation, network, faults and time.
 * Every search runs on a model.
 */
import type { AnyStateMachine } from 'xstate';
import { FaultlineError, type Keys } from '../base/errors.ts';
import {
  countedFaults,
  isCounted,
  type FaultKind,
  type Faults,
  type Network,
  type Time,
} from './faults.ts';
import { didYouMean } from './nearest.ts';
import { resolveParameters, type ParameterValues } from './parameters.ts';
import type { Protocol } from './protocol.ts';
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
import { strictPolicy, type ProcessPolicy } from './policy.ts';
import { isSameData } from './plain-data.ts';
import type { Budgets } from './budgets.ts';
import { validateCounts, validateLimits } from './model-size.ts';
import {
  type ProcessDeclaration,
  roleUnder,
  processesOf,
  rolesForModel,
} from './process-declarations.ts';

/** One monitor of a model. */
export interface MonitorDeclaration {
  readonly id: string;
  readonly chart: AnyStateMachine;
  readonly input: unknown;
  /** @internal */
  readonly policy: ProcessPolicy;
}

/**
 * A protocol with all parameters, faults and properties chosen, ready to check. Made by
 * {@link modelOf}.
 */
export interface Model {
  readonly protocol: Protocol;
  readonly parameters: ParameterValues;
  readonly size: string | undefined;
  readonly mutation: string | undefined;
  readonly processes: readonly ProcessDeclaration[];
  /**
   * For each initial state, the index of each process's input. The states are ordered so that the
   * last process's input varies fastest.
   */
  readonly starts: readonly (readonly number[])[];
  readonly monitors: readonly MonitorDeclaration[];
  /** The protocol's properties that apply to these parameters and faults. */
  readonly properties: Protocol['properties'];
  /**
   * The properties that are skipped because they don't apply to the model's faults, each with the
   * reason. Present only if there are some.
   */
  readonly ruledOut?: readonly { readonly name: string; readonly why: string }[];
  /**
   * A sentence about each chosen fault that adds nothing, because the network or the timing already
   * has its effect. Present only if there are some.
   */
  readonly included?: readonly string[];
  /**
   * The kinds of unlimited faults that states don't count, but for which they record whether one
   * has occurred. @internal
   */
  readonly flagged?: readonly FaultKind[];
  readonly network: Network;
  readonly faults: Faults;
  readonly time: Time;
  /**
   * How often a process may take each stimulus or timer in a check. The model that replays a trace
   * has no such limits.
   */
  readonly budgets?: Budgets;
  /**
   * Lets the processes read the time even if `time.horizon`, the limit on ticks, isn't set. @hidden
   */
  readonly clocks?: Clocks | undefined;
  /**
   * How many ticks a clock can gain or lose in one drift error, in a model whose ticks were made
   * shorter than declared. Each error affects only one clock. `faults.drift.max` is multiplied by
   * this number, and `faults.total` is not. Default: 1. @internal
   */
  readonly ticksPerError?: number | undefined;
  /**
   * Lets clocks start wrong without using a fault budget. Only for the traces and links of earlier
   * versions. @internal
   */
  readonly hasFreeOffsets?: true;
}

/**
 * How the clocks of a model behave. Without `ages` and `time.horizon`, they advance forever, as in
 * a trace. @hidden
 */
export interface Clocks {
  /**
   * If present, the clocks stand still, and each tick moves the stored timestamps into the past
   * instead.
   */
  readonly ages?: Ages | undefined;
  /** Called if a step or property gives another result half a tick later. */
  readonly onBetweenTicks?: (() => void) | undefined;
  /**
   * Whether to skip looking for the longest wait in the model, because another search reports it.
   */
  readonly skipsWaits?: boolean;
}

/**
 * How precisely states keep the age of a stored timestamp, when clocks stand still and timestamps
 * move into the past. @hidden
 */
export interface Ages {
  /** Ages up to this many milliseconds are exact. */
  readonly exactAgeMs: number;
  /**
   * Times older than `exactAgeMs` keep only their order, and the gaps between neighbors up to this
   * size. Never more than `exactAgeMs`.
   */
  readonly exactGapMs: number;
  /**
   * Timestamps move only by multiples of this duration: one tick, or whole seconds if a chart
   * rounds to seconds.
   */
  readonly unitMs: number;
  /**
   * For each field, the durations that steps add to a timestamp in that field, as in
   * `startedAt + ttl`. The sums are treated like stored timestamps, so that their order is exact
   * too.
   */
  readonly addedMs: ReadonlyMap<string, readonly number[]>;
  /**
   * The durations with which the code is known to compare the age of a timestamp. Each is tried
   * when testing whether `exactAgeMs` is large enough.
   */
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
   * The name of one of the protocol's mutations. By default, the model uses the smallest parameters
   * that show it.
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
 * @throws FaultlineError `FL101` for an invalid role name or a duplicate process name, `FL102` for
 *   a parameter out of range, `FL103` for an unknown size, `FL104` for an inconsistent network,
 *   faults or time, `FL105` for an unknown mutation or an expectation about an unknown property,
 *   `FL106` for an invalid role, `FL108` for an unknown key, `FL109` for too many processes,
 *   `FL110` for programs or connections.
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

/**
 * Whether a model can only be run, not searched state by state, because it has `program` roles or a
 * `connections` network. @internal
 */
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
  const declaredTime = mutation?.time ?? protocol.timeFor(parameters);
  const time = { ...declaredTime, ...choices.time };
  const roles = rolesForModel(protocol, parameters);
  validateRoles(roles);
  validateCounts(roles);
  validateSilentTags(roles);
  if (choices.mutation !== undefined) {
    validateMutation(choices.mutation, { ...mutation?.charts, ...mutation?.durable }, roles);
  }
  const environment = { ...wanted, time, tickMs: declaredTime.tick ?? 1 };
  const processes = Object.keys(roles).flatMap((name) =>
    processesOf(name, roleUnder(environment, name, roles), mutation),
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
 * Undoes one part of a model's mutation: `charts` restores the protocol's charts and durable keys,
 * and `environment` restores its network, faults and time. The user's own choices stay. @internal
 */
export function withoutMutation(model: Model, part: 'charts' | 'environment'): Model {
  const { protocol, parameters } = model;
  if (part === 'charts') {
    const roles = Object.entries(rolesForModel(protocol, parameters));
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

/**
 * A copy of a model whose states record whether certain unlimited faults have occurred: the faults
 * in `unlessFault` of these properties, and those that `givesUpOn` depends on. @internal
 */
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

/** The names of the properties that don't apply to the model's parameters and faults. */
export function notAskedIn({ protocol, properties }: Model): readonly string[] {
  return Object.keys(protocol.properties).filter((name) => !Object.hasOwn(properties, name));
}

/** Whether a property applies to the parameters of a model. A search may still leave it out. */
export function appliesTo(model: Model, name: string): boolean {
  return model.protocol.properties[name]?.asked?.(model.parameters, countedFaults(model)) ?? true;
}

/**
 * The properties that apply to a model's parameters and faults, and why its faults rule out others.
 */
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

/**
 * A copy of a model whose ready-made servers are built for the given network, faults and kind
 * of timeouts instead of the model's own. @internal
 */
export function withServersUnder(
  model: Model,
  { network, faults, time }: Pick<Model, 'network' | 'faults' | 'time'>,
): Model {
  const { protocol, parameters } = model;
  const mutation = model.mutation === undefined ? undefined : protocol.mutations[model.mutation];
  const roles = rolesForModel(protocol, parameters);
  const environment = { network, faults, time, tickMs: model.time.tick ?? 1 };
  const processes = Object.keys(roles).flatMap((name) =>
    processesOf(name, roleUnder(environment, name, roles), mutation),
  );
  return { ...model, processes };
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
