/**
 * Rejects a mistaken declaration before any search starts, with an error that says how to fix it.
 * Specs are loaded without type checks, so the compiler can't be relied on.
 */
import { FaultlineError, requireKeys, requireKind } from '../base/errors.ts';
import {
  allFaultKinds,
  budgetOf,
  faultKinds,
  faultKindsOn,
  isInScope,
  limitOf,
  networkKeyOf,
  networkKeys,
  timeKeys,
  type CrashFault,
  type DriftFault,
  type FaultScope,
  type Faults,
  type Network,
  type PartitionFault,
  type Time,
  horizonMax,
} from './faults.ts';
import type { FreePlay } from './free-play.ts';
import { didYouMean } from './nearest.ts';
import { resolveParameters, type ParameterRecord } from './parameters.ts';
import { isRecord } from './records.ts';
import type { RoleRecord } from './role.ts';
import { shape, type Shape } from './shape.ts';

/** The declared network, faults and time, and the names that they can refer to. */
export interface DeclaredFailures {
  readonly roles: readonly string[];
  readonly processes: readonly { readonly id: string; readonly awaits: object }[];
  readonly network: Network;
  readonly faults: Faults;
  readonly time: Time;
}

/**
 * Checks that network, faults and time are consistent with each other and with the processes.
 *
 * @throws FaultlineError `FL104` for an inconsistent declaration, `FL108` for an unknown key.
 * @internal
 */
export function validateFailures(declared: DeclaredFailures): void {
  const { network, faults, time } = declared;
  requireKeys('The network', network, networkKeys);
  requireKeys('The declaration of time', time, timeKeys);
  checkNetwork(declared);
  checkTime(declared);
  if (faults.crash !== undefined) checkCrash(faults.crash);
  if (faults.partition !== undefined) checkPartition(faults.partition, declared);
  if (faults.drift !== undefined) checkDrift(faults.drift, time);
  checkSettings('faults', faults, settingShapes.faults);
  for (const kind of allFaultKinds) {
    const { path, keys } = faultKinds[kind];
    const budget = budgetOf(declared, kind);
    if (budget === undefined) continue;
    requireKind(path, budget, `${path.split('.').at(-1)}: { max: 1 }`);
    checkSettings(path, budget, settingShapes.budget);
    requireKeys(path, budget, keys);
    checkScope(path, budget, declared);
  }
}

function checkNetwork(declared: DeclaredFailures): void {
  const { network, faults, time } = declared;
  const { order, delivery } = network;
  const needing = (need: 'fifo' | 'consumes') =>
    faultKindsOn('message')
      .filter((kind) => faultKinds[kind].needs === need)
      .map(networkKeyOf);
  const isDeclared = (key: keyof Network) => network[key] !== undefined;
  checkSettings('network', { ...network, delivery: delivery ?? undefined }, settingShapes.network);
  if (order === 'connections' && limitOf(network.duplication) > 0) {
    refuse('duplication with order "connections"', 'leave it out: a connection has no duplicates.');
  }
  const keeps = delivery === 'keeps';
  if (keeps && order !== 'set') {
    refuse(`delivery "keeps" with order "${order}"`, 'use order "set" with it.');
  }
  if (keeps && needing('consumes').some(isDeclared)) {
    refuse(
      `${needing('consumes').join(' or ')} with delivery "keeps"`,
      'use delivery "consumes": "keeps" includes neither fault on ordered connections, and no loss that an accurate timer notices.',
    );
  }
  if (keeps && faults.partition?.messages === 'dropped') {
    refuse('partitions that drop messages with delivery "keeps"', 'let them hold messages.');
  }
  if (keeps && time.delayMax !== undefined) {
    refuse('time.delayMax with delivery "keeps"', 'use delivery "consumes".');
  }
  checkIgnored(declared);
  const ofQueues = needing('fifo').find(isDeclared);
  if (ofQueues !== undefined && order !== 'fifo') {
    refuse(`${ofQueues} with order "${order}"`, 'leave it out: connections keep their order.');
  }
}

function checkIgnored({ network: { order, delivery, ignored }, time }: DeclaredFailures): void {
  if (ignored === undefined) return;
  if (delivery === 'keeps') {
    refuse(
      `ignored "${ignored}" with delivery "keeps"`,
      'leave "ignored" out: with "keeps", a delivery never removes a message.',
    );
  }
  if (ignored === 'consumed') return;
  if (order === 'fifo') {
    refuse(
      'ignored "deferred" with order "fifo"',
      'use order "unordered" or "set": in a queue, a deferred message would block all messages behind it.',
    );
  }
  if (time.delayMax !== undefined) {
    refuse(
      'time.delayMax with ignored "deferred"',
      'leave one of them out: a deferred message can wait forever, so it cannot have a maximum delay.',
    );
  }
}

function checkTime({ time, processes }: DeclaredFailures): void {
  const { timeouts } = time;
  checkSettings('time', time, settingShapes.time);
  const timed = (['tick', 'delayMax', 'horizon'] as const).find((key) => time[key] !== undefined);
  if (timeouts !== 'timed' && timed !== undefined) {
    refuse(
      `time.${timed} where timeouts are "${timeouts}"`,
      'let timeouts be "timed", or leave it out.',
    );
  }
  const someWaits = processes.some(({ awaits }) => Object.keys(awaits).length > 0);
  if (timeouts === 'accurate' && !someWaits) {
    refuse(
      'accurate timeouts, but no role with the option "awaits"',
      'add awaits: { timer: () => […] } to a role.',
    );
  }
}

function checkCrash(crash: CrashFault): void {
  const { amnesia, restart } = crash;
  checkSettings('faults.crash', crash, settingShapes.crash);
  if (amnesia !== undefined && amnesia !== 0 && restart !== true) {
    refuse('faults.crash.amnesia without restart', 'let restart be true, or leave amnesia out.');
  }
}

function checkPartition(partition: PartitionFault, { processes }: DeclaredFailures): void {
  checkSettings('faults.partition', partition, settingShapes.partition);
  if (partition.mustHeal === true && partition.heal === false) {
    refuse("a partition that must heal, but can't", 'leave out one of the two settings.');
  }
  for (const form of partition.shapes ?? []) {
    if (typeof form === 'string') {
      if (['isolated', 'halves', 'oneWay', 'bridge'].includes(form)) continue;
      refuse(
        `faults.partition.shapes "${form}"`,
        'give isolated, halves, oneWay, bridge or a list of groups of processes.',
      );
    }
    const known = processes.map(({ id }) => id);
    const stranger = form.flat().find((id) => !known.includes(id));
    if (stranger !== undefined) {
      refuse(`a partition of "${stranger}", which does not exist`, `use ${known.join(', ')}.`);
    }
  }
}

function checkDrift(drift: DriftFault, { timeouts }: Time): void {
  const { ticks, max } = drift;
  checkSettings('faults.drift', drift, settingShapes.drift);
  if (timeouts !== 'timed' && ticks > 0 && max !== 0) {
    refuse(`clock drift where timeouts are "${timeouts}"`, 'let timeouts be "timed".');
  }
}

function checkScope(where: string, scope: FaultScope, { roles, processes }: DeclaredFailures) {
  const ids = processes.map(({ id }) => id);
  for (const [kind, named, known] of [
    ['role', scope.roles, roles],
    ['process', scope.processes, ids],
  ] as const) {
    const list = JSON.stringify([named]);
    requireKind(
      `The ${kind} in ${where}`,
      named ?? [],
      `a list, ${list}`,
      Array.isArray(named ?? []),
    );
    const stranger = named?.find((name) => !known.includes(name));
    if (stranger === undefined) continue;
    throw new FaultlineError(
      'FL104',
      `${where} names the ${kind} "${stranger}", which the protocol does not have.`,
      known.length === 0 ? `declare the ${kind}.` : `use ${known.join(', ')}.`,
    );
  }
}

const optionalWhole = (min: number, max?: number) => shape.optional(shape.whole(min, max));
const faultCount = shape.either(shape.whole(0, 255), shape.oneOf('unbounded'));
/**
 * The shape of a setting that is on or off. It rejects a truthy value other than `true`, which
 * would silently mean off.
 */
const faultSwitch = shape.where(shape.flag.says, (value) => !value || value === true);

/** The settings whose values can be checked one by one. */
const settingShapes = {
  network: {
    order: shape.oneOf('unordered', 'fifo', 'set', 'connections'),
    delivery: shape.optional(shape.oneOf('consumes', 'keeps')),
    ignored: shape.optional(shape.oneOf('consumed', 'deferred')),
  },
  time: {
    timeouts: shape.oneOf('nondeterministic', 'accurate', 'timed'),
    tick: shape.optional(
      shape.where('a number greater than 0', (tick) => Number.isFinite(tick) && Number(tick) > 0),
    ),
    delayMax: optionalWhole(0, 1000),
    horizon: optionalWhole(1, horizonMax),
  },
  faults: { total: optionalWhole(0, 255) },
  crash: { restart: faultSwitch, cutsBroadcast: faultSwitch, atOnce: optionalWhole(1) },
  partition: { messages: shape.optional(shape.oneOf('held', 'dropped')), mustHeal: faultSwitch },
  drift: { ticks: shape.whole(0, 1000), max: shape.optional(faultCount) },
  budget: { max: faultCount, maxEach: optionalWhole(0, 255) },
};

/**
 * Checks each setting against its shape. Specs are loaded without type checks. Without this, a
 * misspelled word would silently mean the default.
 */
function checkSettings(path: string, settings: object, shapes: Record<string, Shape>): void {
  for (const [key, { isOptional = false, mistakeIn }] of Object.entries(shapes)) {
    const value = (settings as Readonly<Record<string, unknown>>)[key];
    const mistake =
      isOptional && value === undefined ? undefined : mistakeIn(value, `${path}.${key}`);
    if (mistake !== undefined) refuse(mistake.problem, mistake.fix);
  }
}

function refuse(what: string, fix: string): never {
  throw new FaultlineError('FL104', `The protocol is invalid: it has ${what}.`, fix);
}

/** The parts of a declaration that refer to each other by name. */
interface Declared {
  readonly id: string;
  readonly parameters: ParameterRecord;
  readonly sizes: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly sizeDescriptions?: Readonly<Record<string, string>>;
  readonly properties: object;
  readonly expectations: object;
  readonly promises?: readonly DeclaredPromises[] | undefined;
  readonly tradeOffs?: readonly string[] | undefined;
  readonly freePlay?: FreePlay | undefined;
  readonly mutations: Readonly<Record<string, DeclaredMutation>>;
}

interface DeclaredPromises {
  readonly asLongAs?: string;
  readonly properties: readonly string[];
}

interface DeclaredMutation {
  readonly violates: string;
  readonly group?: string;
  readonly parameters?: Readonly<Record<string, unknown>>;
}

/**
 * Checks the names in a declaration, and the parameter values that it sets.
 *
 * @throws FaultlineError `FL101`, `FL102`, `FL103` or `FL105`.
 * @internal
 */
export function validateDeclaration(protocol: Declared): void {
  if (!/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(protocol.id ?? '')) {
    throw new FaultlineError(
      'FL101',
      `The protocol id ${JSON.stringify(protocol.id)} cannot be used in commands and links.`,
      'use lower-case words joined by "-", such as "two-phase-commit".',
    );
  }
  const { parameters, sizes, properties, mutations } = protocol;
  requireNames('parameter', parameters);
  for (const [name, parameter] of Object.entries(parameters)) {
    const isKnown = ['integer', 'boolean', 'choice'].includes(parameter.kind);
    const example = `${name}: integer({ min: 1, max: 5, default: 2 })`;
    requireKind(`The parameter "${name}"`, parameter, example, isKnown);
    validateGroup(`the parameter "${name}"`, parameter.group);
  }
  requireNames('size', sizes);
  requireNames('property', properties);
  requireNames('mutation', mutations);
  for (const [size, values] of Object.entries(sizes)) {
    const owner = `The size "${size}"`;
    for (const name of Object.keys(values)) {
      requireKnown(name, parameters, { code: 'FL103', owner, kind: 'parameter' });
    }
    resolveParameters(parameters, values, `of size "${size}"`);
  }
  for (const [size, says] of Object.entries(protocol.sizeDescriptions ?? {})) {
    requireKnown(size, sizes, { code: 'FL103', owner: '"sizeDescriptions"', kind: 'size' });
    const example = `sizeDescriptions: { ${size}: 'what it is for' }`;
    requireKind(`The description of the size "${size}"`, says, example, typeof says === 'string');
  }
  validateExpectations(protocol.expectations, properties);
  validatePromises(protocol);
  validateFreePlay(protocol);
  for (const [name, { violates, group, parameters: values = {} }] of Object.entries(mutations)) {
    validateGroup(`the mutation "${name}"`, group);
    const owner = `The mutation "${name}"`;
    requireKnown(violates, properties, { code: 'FL105', owner, kind: 'property' });
    for (const parameter of Object.keys(values)) {
      requireKnown(parameter, parameters, { code: 'FL105', owner, kind: 'parameter' });
    }
    resolveParameters(parameters, values, `of mutation "${name}"`);
  }
}

function validateFreePlay({ freePlay = {}, parameters }: Declared): void {
  const owner = '"freePlay.bounds"';
  const example = "freePlay: { bounds: ['attempts'] }";
  requireKind('"freePlay"', freePlay, example);
  requireKeys('"freePlay"', freePlay, { bounds: true, recovery: true, sequel: true });
  const { bounds = [], recovery = () => ({}), sequel = () => undefined } = freePlay;
  requireKind(owner, bounds, example, Array.isArray(bounds));
  const integers = Object.fromEntries(
    Object.entries(parameters).filter(([, { kind }]) => kind === 'integer'),
  );
  for (const name of bounds) {
    requireKnown(name, integers, { code: 'FL105', owner, kind: 'integer parameter' });
  }
  const recovers = 'recovery: () => ({ restarts: true })';
  requireKind('"freePlay.recovery"', recovery, recovers, typeof recovery === 'function');
  const goesOn = "sequel: () => ({ steps: ['resume client1'] })";
  requireKind('"freePlay.sequel"', sequel, goesOn, typeof sequel === 'function');
}

function validateGroup(owner: string, group: unknown): void {
  const isValid = group === undefined || (typeof group === 'string' && group.trim() !== '');
  requireKind(`The group of ${owner}`, group, "a title, such as group: 'Pre-votes'", isValid);
}

function validatePromises({ promises = [], tradeOffs = [], properties }: Declared): void {
  const requireProperties = (owner: string, names: readonly string[], example: string) => {
    requireKind(owner, names, example, Array.isArray(names));
    for (const name of names) {
      requireKnown(name, properties, { code: 'FL105', owner, kind: 'property' });
    }
  };
  const example = "promises: [{ asLongAs: 'no disk is lost', properties: ['agreement'] }]";
  requireKind('"promises"', promises, example, Array.isArray(promises));
  for (const group of promises) {
    requireKeys('An entry of "promises"', group, { asLongAs: true, properties: true });
    requireProperties('An entry of "promises"', group.properties, example);
  }
  requireProperties('"tradeOffs"', tradeOffs, "tradeOffs: ['isolation']");
}

/**
 * Checks that all expectations name existing properties.
 *
 * @throws FaultlineError `FL105`.
 * @internal
 */
export function validateExpectations(expectations: object, properties: object): void {
  for (const name of Object.keys(expectations)) {
    const owner = 'The record of expectations';
    requireKnown(name, properties, { code: 'FL105', owner, kind: 'property' });
  }
}

/**
 * Checks the names and counts of the roles.
 *
 * @throws FaultlineError `FL101` or `FL106`.
 * @internal
 */
export function validateRoles(roles: RoleRecord): void {
  requireNames('role', roles);
  for (const [name, role] of Object.entries(roles)) {
    const { kind, count } = role;
    requireKind(`The role "${name}"`, role, `${name}: role(chart)`, (kind as unknown) === 'role');
    if (count !== undefined && !(Number.isInteger(count) && count >= 0)) {
      throw new FaultlineError(
        'FL106',
        `The role "${name}" has the invalid count ${String(count)}.`,
        'give a whole number of processes, 0 or more, or leave it out for a single process.',
      );
    }
  }
}

/**
 * Checks that a mutation changes only charts of existing roles.
 *
 * @throws FaultlineError `FL105` for an unknown role.
 * @internal
 */
export function validateMutation(name: string, charts: object, roles: RoleRecord): void {
  for (const role of Object.keys(charts)) {
    requireKnown(role, roles, { code: 'FL105', owner: `The mutation "${name}"`, kind: 'role' });
  }
}

/**
 * Checks the processes of all roles.
 *
 * @throws FaultlineError `FL101` for a duplicate name, `FL106` for a process without input, `FL104`
 *   for a process that restarts with durable data and whose input is no record.
 * @internal
 */
export function validateProcesses(processes: readonly DeclaredProcess[], { crash }: Faults): void {
  const ids = new Set<string>();
  for (const process of processes) {
    const { id, inputs, stimuli, durable } = process;
    const isEvent = (event: { readonly type?: unknown }) => typeof event.type === 'string';
    const isList = stimuli instanceof Array && stimuli.every(isEvent);
    const example = "a list of events, stimuli: ['start']";
    requireKind(`The list of stimuli of "${id}"`, stimuli, example, isList);
    if (ids.has(id)) {
      throw new FaultlineError(
        'FL101',
        `Two processes are called "${id}".`,
        'rename one of the roles: the processes of a role with a count are called role1, role2 …',
      );
    }
    ids.add(id);
    if (inputs.length === 0) {
      throw new FaultlineError(
        'FL106',
        `The process "${id}" has no possible input: its list of inputs is empty.`,
        'give at least one in "inputs", or use "input".',
      );
    }
    const restarts = crash?.restart === true && crash.max !== 0 && isInScope(crash, process);
    if (crash?.diskless && isInScope(crash, process) && durable.length > 0) {
      refuse(`faults.crash.diskless, but durable data at "${id}"`, 'leave diskless out.');
    }
    const canHoldRecovered = (input: unknown) => input === undefined || isRecord(input);
    if (restarts && durable.length > 0 && !inputs.every(canHoldRecovered)) {
      throw new FaultlineError(
        'FL104',
        `The input of the process "${id}" must be an object, because the process gets its durable data as input.recovered when it restarts.`,
        "use an object as the input, such as input: { others: ['one', 'two'] }.",
      );
    }
  }
}

interface DeclaredProcess {
  readonly id: string;
  readonly role: string;
  readonly inputs: readonly unknown[];
  readonly stimuli: readonly { readonly type: string }[];
  readonly durable: readonly string[];
}

/** Rejects the names that can't appear in commands, labels and links, such as those with spaces. */
function requireNames(kind: string, named: object): void {
  for (const name of Object.keys(named)) {
    if (/^[A-Za-z][\w-]*$/.test(name)) continue;
    throw new FaultlineError(
      'FL101',
      `The ${kind} ${JSON.stringify(name)} cannot be used in commands and links.`,
      'use a letter, and then letters, digits, "-" and "_".',
    );
  }
}

function requireKnown(
  name: string,
  known: object,
  asked: {
    readonly code: 'FL103' | 'FL105';
    readonly owner: string;
    readonly kind: string;
  },
): void {
  if (Object.hasOwn(known, name)) return;
  const { code, owner, kind } = asked;
  const names = Object.keys(known).join(', ');
  throw new FaultlineError(
    code,
    `${owner} names the ${kind} "${name}", which the protocol does not have.`,
    names === '' ? `declare the ${kind}.` : didYouMean(name, Object.keys(known), `use ${names}.`),
  );
}
