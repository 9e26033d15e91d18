import { FaultlineError } from '../../errors.ts';
import {
  allFaultKinds,
  budgetOf,
  faultKinds,
  faultKindsOn,
  isInScope,
  limitOf,
  type PartitionShape,
  type Time,
} from '../../protocol/faults.ts';
import { modelOf, type FaultChoices, type Model, type ModelChoices } from '../../protocol/model.ts';
import { rangeOf, type Parameter } from '../../protocol/parameters.ts';
import { faultOptions, namesOf } from './declaration.ts';
import { machineNotes } from './events-file.ts';
import {
  budgetOption,
  choiceOption,
  flagOf,
  refuse,
  switchOption,
  textOption,
  writtenOption,
  type CommandInput,
} from './options.ts';
import { findSpec, type FoundSpec } from '../load/specs.ts';

/** A spec, and the command line as its parameters make it read. */
export interface OpenSpec {
  readonly found: FoundSpec;
  readonly given: CommandInput;
}

/**
 * Loads the spec of a command. A parameter of the spec wins over an option of the same name, which keeps its second
 * name: `--option:crashes`.
 *
 * @param typed - The command line. Read its options only from the result.
 * @param spec - Default: the argument.
 * @param takesSteps - See {@link findSpec}.
 * @throws FaultlineError of {@link findSpec}, and `FL601` for a wrong number of arguments or an invalid `--events`.
 */
export async function openSpec(
  typed: CommandInput,
  spec = typed.argument,
  takesSteps = true,
): Promise<OpenSpec> {
  const found = await findSpec(spec, () => machineNotes(typed), takesSteps);
  const given = typed.withParameters(Object.keys(found.protocol.parameters));
  // A protocol declares its own events, but the file must be right all the same.
  if (found.protocol.machine === undefined) await machineNotes(given);
  return { found, given };
}

/**
 * Reads size, parameters, mutation and faults from the command line.
 *
 * @throws FaultlineError `FL601` for an unknown option, `FL103` for an unknown size, `FL105` for an unknown mutation,
 * and the errors of `modelOf` for other invalid choices.
 */
export async function modelChoices({ found, given }: OpenSpec): Promise<ModelChoices> {
  const { protocol } = found;
  const { parameters } = protocol;
  const values = Object.entries(given.parameters);
  const unknown = values.find(([name]) => !Object.hasOwn(parameters, name));
  if (unknown !== undefined) {
    const { unknownOption } = await import('./unknown-option.ts');
    throw unknownOption(given, unknown[0], protocol);
  }
  const choices = {
    size: await nameIn(protocol.sizes, 'FL103', 'size', given),
    mutation: await nameIn(protocol.mutations, 'FL105', 'mutation', given),
    parameters: Object.fromEntries(
      values.map(([name, value]) => [
        name,
        parameterValue(name, parameters[name] as Parameter, value),
      ]),
    ),
    ...failureChoices(given),
  };
  requireEffect(given, await requireModel(found, choices));
  return choices;
}

async function nameIn(
  known: object,
  code: 'FL103' | 'FL105',
  option: 'size' | 'mutation',
  given: CommandInput,
): Promise<string | undefined> {
  const name = textOption(given, option);
  if (name === undefined || Object.hasOwn(known, name)) return name;
  const { didYouMean } = await import('../../protocol/nearest.ts');
  const names = Object.keys(known);
  const otherwise =
    names.length === 0
      ? `leave out --${option}; this protocol declares no ${option}s.`
      : `use ${names.join(', ')}.`;
  throw new FaultlineError(
    code,
    `There is no ${option} "${name}".`,
    didYouMean(name, names, otherwise),
  );
}

/** Converts a value from the command line to the type of the parameter. */
function parameterValue(name: string, parameter: Parameter, value: unknown): unknown {
  const { kind } = parameter;
  if (Array.isArray(value) || (typeof value === 'boolean' && kind !== 'boolean')) {
    return refuse(name, value, `give ${rangeOf(parameter)} after it.`);
  }
  if (kind === 'choice') return typeof value === 'number' ? String(value) : value;
  if (kind === 'boolean' && (value === 'true' || value === 'false')) return value === 'true';
  return value;
}

/** Creating a model runs the author's code, so its exceptions are errors in the spec. */
async function requireModel({ protocol, spec }: FoundSpec, choices: ModelChoices): Promise<Model> {
  try {
    return modelOf(protocol, choices);
  } catch (error) {
    const { loadError } = await import('../failure.ts');
    throw loadError(spec, error, 'set up');
  }
}

/** The options that need a fault, whether the model has it, and how to add it. */
const needs: readonly {
  readonly names: readonly string[];
  readonly isMet: (model: Model) => boolean;
  readonly why: string;
  readonly fix: string;
}[] = [
  {
    names: ['crashesEach', 'downMax', 'amnesia', 'restart', 'cutBroadcasts'],
    isMet: ({ faults }) => limitOf(faults.crash) > 0,
    why: 'no process crashes',
    fix: 'add --crashes unbounded, or a number of crashes.',
  },
  {
    names: ['partitionShapes', 'partitionMessages', 'heal'],
    isMet: ({ faults }) => limitOf(faults.partition) > 0,
    why: 'the network is never partitioned',
    fix: 'add --partitions 1.',
  },
  {
    names: ['partitions'],
    isMet: ({ faults, processes }) =>
      processes.filter((process) => isInScope(faults.partition ?? {}, process)).length > 1,
    why: 'there are no two processes to separate',
    fix: 'leave it out.',
  },
  {
    names: ['faultsMax'],
    isMet: (model) => allFaultKinds.some((kind) => limitOf(budgetOf(model, kind)) > 0),
    why: 'no fault can occur',
    fix: 'add a fault, such as --crashes 1.',
  },
];

/**
 * Refuses options about faults that can't occur. An option that only forbids something is right in any case.
 *
 * @throws FaultlineError `FL601`.
 */
function requireEffect(given: CommandInput, model: Model): void {
  for (const { names, isMet, why, fix } of needs) {
    for (const name of names.map((one) => givenName(given, one))) {
      const value = given.options[name];
      if (value === undefined || value === false || value === 0 || isMet(model)) continue;
      const option = writtenOption(given.argv, name);
      throw new FaultlineError('FL601', `${option} has no effect, because ${why}.`, fix);
    }
  }
}

/** The name by which an option was given: its own or its alias. */
function givenName({ options }: CommandInput, name: string): string {
  const names = faultOptions.map(namesOf).find(([own]) => own === name) ?? [name];
  const [used = name, other] = names.filter((one) => options[one] !== undefined);
  if (other === undefined) return used;
  throw new FaultlineError(
    'FL601',
    `${flagOf(used)} and ${flagOf(other)} are the same option.`,
    'write only one of them.',
  );
}

/**
 * Reads the options for faults and time from the command line.
 *
 * @throws FaultlineError `FL601` for an invalid value.
 */
function failureChoices(given: CommandInput): Pick<ModelChoices, 'network' | 'faults' | 'time'> {
  return { network: networkChoices(given), faults: faultChoices(given), time: timeChoices(given) };
}

function networkChoices(given: CommandInput): NonNullable<ModelChoices['network']> {
  const budgets = faultKindsOn('message').flatMap((kind) => {
    const name = faultKinds[kind].path.replace('network.', '');
    const max = budgetOption(given, givenName(given, name));
    return max === undefined ? [] : [[name, { max }] as const];
  });
  return Object.fromEntries(budgets);
}

function faultChoices(given: CommandInput): FaultChoices {
  const crash = chosen({
    max: budgetOption(given, 'crashes'),
    maxEach: wholeOption(given, 'crashesEach'),
    atOnce: wholeOption(given, givenName(given, 'downMax')),
    restart: switchOption(given, 'restart'),
    amnesia: budgetOption(given, givenName(given, 'amnesia')),
    cutsBroadcast: switchOption(given, 'cutBroadcasts'),
  });
  const pause = chosen({ max: budgetOption(given, 'pauses') });
  const partition = chosen({
    max: budgetOption(given, 'partitions'),
    shapes: shapesOption(given),
    messages: wordOption(given, 'partitionMessages', ['held', 'dropped']),
    heal: switchOption(given, 'heal'),
  });
  const drift = chosen({ ticks: wholeOption(given, 'drift') });
  const total = wholeOption(given, givenName(given, 'faultsMax'));
  return {
    ...(crash && { crash }),
    ...(pause && { pause }),
    ...(partition && { partition }),
    ...(drift && { drift }),
    ...(total !== undefined && { total }),
  };
}

function timeChoices(given: CommandInput): Partial<Time> {
  return (
    chosen({
      timeouts: wordOption(given, 'timeouts', ['nondeterministic', 'accurate', 'timed']),
      tick: wholeOption(given, 'tick'),
      delayMax: wholeOption(given, 'delayMax'),
    }) ?? {}
  );
}

/** The given values. Undefined if there are none. */
function chosen<Values extends object>(
  values: Values,
): { [Key in keyof Values]?: NonNullable<Values[Key]> } | undefined {
  const entries = Object.entries(values).filter(([, value]) => value !== undefined);
  return entries.length === 0 ? undefined : (Object.fromEntries(entries) as never);
}

function wholeOption(given: CommandInput, name: string): number | undefined {
  const value = budgetOption(given, name);
  return value === 'unbounded' ? refuse(name, value, 'give a whole number, 0 or more.') : value;
}

function wordOption<Word extends string>(
  given: CommandInput,
  name: string,
  choices: readonly [Word, ...Word[]],
): Word | undefined {
  return given.options[name] === undefined ? undefined : choiceOption(given, name, choices);
}

const shapes: readonly PartitionShape[] = ['isolated', 'halves', 'oneWay', 'bridge'];

function shapesOption(given: CommandInput): readonly PartitionShape[] | undefined {
  const text = textOption(given, 'partitionShapes');
  return text?.split(',').map((word) => {
    const shape = shapes.find((each) => each === word.trim());
    return shape ?? refuse('partitionShapes', text, `give some of ${shapes.join(',')}.`);
  });
}
