import {
  allFaultKinds,
  budgetOf,
  canFail,
  faultKinds,
  faultKindsOn,
  limitOf,
  type Budget,
  type CrashFault,
  type FaultKindOn,
  type Faults,
  type FaultScope,
  type Network,
  type PartitionFault,
} from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { counted } from '../text-layout.ts';
import { ticksText } from '../step-words.ts';

/**
 * The parameters of a model, such as `participants = 3, votes = true`. Empty without parameters.
 */
export function parametersText({ parameters }: Model): string {
  return Object.entries(parameters)
    .map(([name, value]) => `${name} = ${value}`)
    .join(', ');
}

/**
 * The parameters for the heading of a picture: those that are in effect and differ from their
 * defaults.
 */
export function chosenParametersText(model: Model): string {
  const chosen = Object.entries(model.parameters).filter(
    ([name, value]) => value !== model.protocol.parameters[name]?.default,
  );
  return effectiveParametersText(model, chosen);
}

/**
 * The parameters without the limits on faults that a mutation or an option such as `--loss 1` has
 * replaced.
 */
export function effectiveParametersText(
  model: Model,
  listed = Object.entries(model.parameters),
): string {
  const { protocol, parameters } = model;
  const declaredWith = (name: string, value: number) => {
    const values = { ...parameters, [name]: value };
    return { network: protocol.networkFor(values), faults: protocol.faultsFor(values) };
  };
  const isReplaced = (name: string, value: number) =>
    allFaultKinds.some((kind) => {
      const limitWith = (given: number) => limitOf(budgetOf(declaredWith(name, given), kind));
      if (limitOf(budgetOf(model, kind)) === value || limitWith(value) !== value) return false;
      // The parameter and the limit may be equal by chance, so test whether the limit follows a
      // change of the parameter.
      return limitWith(value + 1) === value + 1;
    });
  const effective = listed.filter(
    ([name, value]) => typeof value !== 'number' || !isReplaced(name, value),
  );
  return parametersText({ ...model, parameters: Object.fromEntries(effective) });
}

/**
 * Describes the network and the faults where they are not those that the protocol declares for
 * these parameters: a mutation or an option such as `--loss 1` has changed them, and the parameters
 * don't say so.
 */
export function changedFaultTexts(model: Model): readonly string[] {
  const { protocol, parameters } = model;
  const textsOf = (one: Model) => [networkText(one.network), ...failureTexts(one)];
  const declared = textsOf({
    ...model,
    network: protocol.networkFor(parameters),
    faults: protocol.faultsFor(parameters),
    time: protocol.timeFor(parameters),
  });
  return textsOf(model).filter((text) => !declared.includes(text));
}

/**
 * What a reader must know about the faults of a model: those that add nothing or spare processes,
 * the spec's own note, and the skipped properties.
 */
export function modelNotes(model: Model): readonly string[] {
  const { protocol, parameters, network, faults, included = [] } = model;
  const own = protocol.faultNoteFor?.(parameters, { network, faults });
  return [
    ...included,
    ...sparedTexts(model),
    ...(typeof own === 'string' ? [own] : []),
    ...ruledOutTexts(model),
  ];
}

/**
 * Names the processes that a fault spares. An option that allows a fault keeps the protocol's scope
 * for it, which the user may not know.
 */
function sparedTexts(model: Model): readonly string[] {
  const { protocol, parameters, network, processes, mutation } = model;
  if (protocol.mutations[mutation ?? '']?.faults !== undefined) return [];
  const declared = { network, faults: protocol.faultsFor(parameters) };
  return (['crash', 'pause'] as const).flatMap((kind) => {
    const isAdded = happens(budgetOf(model, kind)) && !happens(budgetOf(declared, kind));
    const spared = processes.filter((one) => !canFail(model, kind, one)).map(({ id }) => id);
    if (!isAdded || spared.length === 0) return [];
    return `The spec allows no ${faultKinds[kind].noun[0]} of ${spared.join(', ')}.`;
  });
}

/** Why each property that the faults rule out isn't checked. */
export function ruledOutTexts({ ruledOut = [] }: Model): readonly string[] {
  return ruledOut.map(({ name, why }) => `Not checked: ${name} ${why}.`);
}

/** The effect of each kind of fault on messages, as in "up to 2 may be lost". */
const messageFaults: Readonly<Record<FaultKindOn<'message'>, string>> = {
  drop: 'be lost',
  duplicate: 'be duplicated',
  reorder: 'overtake others',
};

/** Describes the network in a sentence. */
export function networkText(network: Network): string {
  const { order, delivery, ignored } = network;
  const faults = faultKindsOn('message')
    .map((kind) => budgetText(budgetOf({ network, faults: {} }, kind), messageFaults[kind]))
    .filter((text) => text !== undefined);
  const reliable = 'none is lost or duplicated';
  if (delivery === 'keeps') {
    return 'Once sent, a message can be received at any time, any number of times, or never.';
  }
  const waits =
    ignored === 'deferred'
      ? ' Messages that the receiver ignores wait until it can handle them.'
      : '';
  return `${orders[order]}; ${faults.length === 0 ? reliable : faults.join(', ')}.${waits}`;
}

/**
 * Describes the connections, the other faults and the timing, with one sentence for each
 * declaration.
 */
export function failureTexts(model: Model): readonly string[] {
  const { network } = model;
  const { total, partition } = model.faults;
  const breaksConnections = network.order === 'connections' && partition !== undefined;
  const faults: Faults = breaksConnections
    ? { ...model.faults, partition: { ...partition, messages: 'dropped' } }
    : model.faults;
  const servers = Map.groupBy(
    model.processes.filter(({ server }) => server?.isOrdered),
    ({ server }) => server?.overtakes !== undefined,
  );
  return [
    ...[...servers].map(([isConcurrent, processes]) => {
      const ids = processes.map(({ id }) => id).join(', ');
      return isConcurrent
        ? `Concurrent calls to ${ids} can overtake each other.`
        : `Connections to ${ids} keep their order.`;
    }),
    ...Object.values(faultTexts).flatMap((textsOf) => textsOf(faults)),
    ...(total === undefined ? [] : [`At most ${counted(total, 'fault')} in total.`]),
    ...timeTexts(model),
  ];
}

/** The sentence about each kind of fault. None for faults that cannot occur. */
const faultTexts: Readonly<
  Record<FaultKindOn<'process' | 'network'>, (faults: Faults) => readonly string[]>
> = {
  crash: ({ crash }) => [crashText(crash)],
  // Amnesia is part of the sentence about crashes.
  amnesia: () => [],
  pause: ({ pause }) =>
    happens(pause) ? [`${timesText(pause, 'pause', 'pauses')}${whoText(pause)}.`] : [],
  partition: ({ partition }) => (happens(partition) ? [partitionText(partition)] : []),
  drift: ({ drift }) =>
    drift !== undefined && drift.ticks > 0 && drift.max !== 0
      ? [`Clocks${whoText(drift)} are off by up to ${counted(drift.ticks, 'tick')}.`]
      : [],
};

/** Describes the crashes and restarts in a sentence. */
function crashText(crash: CrashFault | undefined): string {
  if (!happens(crash)) return 'No process crashes.';
  const { atOnce, restart, amnesia = 0, cutsBroadcast } = crash;
  const count = `${timesText(crash, 'crash', 'crashes')}${whoText(crash)}`;
  const limit = atOnce === undefined ? '' : `, at most ${atOnce} down at once`;
  const middle = cutsBroadcast === true ? ', also in the middle of a step' : '';
  const forgets =
    amnesia === 0
      ? ''
      : `, ${amnesia === 'unbounded' ? 'any number of them' : `${amnesia} of them`} losing the durable data`;
  return `${count}${limit}${middle}, ${restart === true ? 'with' : 'without'} restart${forgets}.`;
}

function partitionText(partition: PartitionFault): string {
  const { shapes = ['isolated', 'halves'], messages = 'held', heal, mustHeal } = partition;
  const names = shapes.map((shape) =>
    typeof shape === 'string' ? shape : shape.map((group) => group.join(' ')).join(' | '),
  );
  const end = heal === false ? ', without healing' : mustHeal === true ? ', which must heal' : '';
  return `${timesText(partition, 'partition', 'partitions')}${whoText(partition)} (${names.join(', ')})${end}; messages across the cut are ${messages}.`;
}

function timeTexts(model: Model): readonly string[] {
  const { timeouts, tick = 1, horizon } = model.time;
  switch (timeouts) {
    case 'nondeterministic':
      return [];
    case 'accurate':
      return ['Timers that await a process fire only when no message from it can arrive.'];
    case 'timed':
      return [
        `Time passes in ticks of ${tick}: timers fire when they are due${arrivalText(model)}.`,
        ...(horizon === undefined
          ? []
          : [`Clocks run from the start T up to the horizon, T+${horizon * tick}.`]),
      ];
  }
}

function arrivalText(model: Model): string {
  const { delayMax } = model.time;
  if (delayMax === undefined) return '';
  if (delayMax === 0) return '; a message takes no time';
  return `; a message takes up to ${ticksText(delayMax, model)}`;
}

/** Whether a fault ever happens. */
function happens<Fault extends Pick<Budget, 'max'>>(fault: Fault | undefined): fault is Fault {
  return fault !== undefined && fault.max !== 0;
}

function timesText({ max, maxEach }: Omit<Budget, 'processes'>, one: string, more: string): string {
  const each = maxEach === undefined ? '' : `, ${maxEach} at each process,`;
  if (max === 'unbounded') return `Any number of ${more}${each}`;
  return `Up to ${counted(max, one, more)}${each}`;
}

function whoText({ roles = [], processes = [] }: FaultScope): string {
  const names = [...roles, ...processes];
  return names.length === 0 ? '' : ` of ${names.join(' or ')}`;
}

const orders: Readonly<Record<Network['order'], string>> = {
  unordered: 'Messages arrive in any order',
  fifo: 'Messages from one process to another arrive in the order in which they were sent',
  set: 'Messages arrive in any order, and equal ones in flight count as one',
  connections: 'Messages arrive in order, until a fault breaks their connection',
};

function budgetText(budget: Budget | undefined, what: string): string | undefined {
  if (budget === undefined || budget.max === 0) return undefined;
  if (budget.max === 'unbounded') return `any number of them may ${what}`;
  return `up to ${budget.max} may ${what}`;
}
