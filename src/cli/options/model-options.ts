import { FaultlineError } from '../../base/errors.ts';
import {
  allFaultKinds,
  budgetOf,
  faultKindsOn,
  isInScope,
  limitOf,
  networkKeyOf,
  type Faults,
  type Time,
} from '../../protocol/faults.ts';
import type { FaultChoices } from '../../protocol/chosen-faults.ts';
import { modelOf, type Model, type ModelChoices } from '../../protocol/model.ts';
import { rangeOf, type Parameter } from '../../protocol/parameters.ts';
import type { SectionValues } from './declaration.ts';
import { findSpec, type FoundSpec } from '../load/specs.ts';
import { machineNotes } from './events-file.ts';
import {
  asNumber,
  refuse,
  writtenOption,
  type CommandInput,
  type WrittenValue,
} from './options.ts';
import type { modelSections } from './shared-options.ts';

/** The options that select a model. Some commands have only a part of them. */
type ModelValues = Partial<SectionValues<typeof modelSections>>;
type ModelInput = CommandInput<ModelValues>;

/** A loaded spec, and the command line as parsed with the spec's parameters known. */
export interface OpenSpec<Values> {
  readonly found: FoundSpec;
  readonly given: CommandInput<Values>;
}

/**
 * Loads the spec of a command. A parameter of the spec wins over an option of the same name, and
 * the option can then be written as `--option:crashes`.
 *
 * @param typed - The command line. Read its options only from the result.
 * @param spec - Default: the argument.
 * @param takesSteps - See {@link findSpec}.
 * @throws FaultlineError of {@link findSpec}, and `FL601` for a wrong number of arguments or an
 *   invalid `--events`.
 */
export async function openSpec<Values extends ModelValues>(
  typed: CommandInput<Values>,
  spec = typed.argument,
  takesSteps = true,
): Promise<OpenSpec<Values>> {
  const found = await findSpec(spec, () => machineNotes(typed.options.events), takesSteps);
  const given = typed.withParameters(Object.keys(found.protocol.parameters));
  // A protocol declares its own events and ignores `--events`, but an invalid file is still an
  // error.
  if (found.protocol.machine === undefined) await machineNotes(given.options.events);
  return { found, given };
}

/**
 * Reads size, parameters, mutation and faults from the command line.
 *
 * @throws FaultlineError `FL601` for an unknown option, `FL103` for an unknown size, `FL105` for an
 *   unknown mutation, and the errors of `modelOf` for other invalid choices.
 */
export async function modelChoices(
  { found, given }: OpenSpec<ModelValues>,
  makeModel = modelOf,
): Promise<ModelChoices> {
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
  requireEffect(given, await requireModel(found, choices, makeModel));
  return choices;
}

async function nameIn(
  known: object,
  code: 'FL103' | 'FL105',
  option: 'size' | 'mutation',
  given: ModelInput,
): Promise<string | undefined> {
  const name = given.options[option];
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
function parameterValue(name: string, parameter: Parameter, value: WrittenValue): unknown {
  const { kind } = parameter;
  if (Array.isArray(value) || (typeof value === 'boolean' && kind !== 'boolean')) {
    return refuse(name, value, `give ${rangeOf(parameter)} after it.`);
  }
  if (kind === 'choice') {
    return parameter.choices.find((choice) => choice === value) ?? String(asNumber(value));
  }
  if (kind === 'boolean' && (value === 'true' || value === 'false')) return value === 'true';
  return asNumber(value);
}

/** Creating a model runs the author's code, so its exceptions are errors in the spec. */
async function requireModel(
  { protocol, spec }: FoundSpec,
  choices: ModelChoices,
  makeModel: typeof modelOf,
): Promise<Model> {
  try {
    return makeModel(protocol, choices);
  } catch (error) {
    const { loadError } = await import('../load/load-error.ts');
    throw loadError(spec, error, 'set up');
  }
}

/**
 * The options that only make sense with a certain fault, each with a test for that fault and the
 * option that adds it.
 */
const needs: readonly {
  readonly names: readonly (keyof ModelValues)[];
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
    names: ['partitionShapes', 'partitionMessages', 'heal', 'mustHeal'],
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
    isMet: (model) =>
      model.included !== undefined ||
      allFaultKinds.some((kind) => limitOf(budgetOf(model, kind)) > 0),
    why: 'no fault can occur',
    fix: 'add a fault, such as --crashes 1.',
  },
];

/**
 * Refuses options about faults that can't occur. An option that only forbids something is always
 * accepted.
 *
 * @throws FaultlineError `FL601`.
 */
function requireEffect({ options, argv }: ModelInput, model: Model): void {
  for (const { names, isMet, why, fix } of needs) {
    for (const name of names) {
      const value = options[name];
      if (value === undefined || value === false || value === 0 || isMet(model)) continue;
      const option = writtenOption(argv, name);
      throw new FaultlineError('FL601', `${option} has no effect, because ${why}.`, fix);
    }
  }
}

/**
 * Reads the options for faults and time from the command line.
 *
 * @throws FaultlineError `FL601` for an invalid value.
 */
function failureChoices(given: ModelInput): Pick<ModelChoices, 'network' | 'faults' | 'time'> {
  return { network: networkChoices(given), faults: faultChoices(given), time: timeChoices(given) };
}

function networkChoices(given: ModelInput): NonNullable<ModelChoices['network']> {
  const budgets = faultKindsOn('message').flatMap((kind) => {
    const name = networkKeyOf(kind);
    const max = given.options[name];
    return max === undefined ? [] : [[name, { max }] as const];
  });
  return Object.fromEntries(budgets);
}

function faultChoices(given: ModelInput): FaultChoices {
  const crash = chosen({
    max: given.options.crashes,
    maxEach: given.options.crashesEach,
    atOnce: given.options.downMax,
    restart: given.options.restart,
    amnesia: given.options.amnesia,
    cutsBroadcast: given.options.cutBroadcasts,
  });
  const pause = chosen({ max: given.options.pauses });
  const partition = chosen({
    max: given.options.partitions,
    shapes: given.options.partitionShapes,
    messages: given.options.partitionMessages,
    heal: given.options.heal,
    mustHeal: given.options.mustHeal,
  });
  const drift = chosen({ ticks: given.options.drift });
  const total = given.options.faultsMax;
  return (
    chosen({ crash, pause, partition, drift, total } satisfies Record<keyof Faults, unknown>) ?? {}
  );
}

function timeChoices(given: ModelInput): Partial<Time> {
  return (
    chosen({
      timeouts: given.options.timeouts,
      tick: given.options.tick,
      delayMax: given.options.delayMax,
      horizon: given.options.horizon,
    }) ?? {}
  );
}

/** The fields of `values` that are defined. Undefined if there are none. */
function chosen<Values extends object>(
  values: Values,
): { [Key in keyof Values]?: NonNullable<Values[Key]> } | undefined {
  const entries = Object.entries(values).filter(([, value]) => value !== undefined);
  return entries.length === 0 ? undefined : (Object.fromEntries(entries) as never);
}
