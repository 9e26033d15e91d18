import { coreOf, groupsOf, type Core } from '../../protocol/groups.ts';
import { modelForRuns, needsLiveRuns } from '../../protocol/model.ts';
import { shownParameters, resolveParameters, type Parameter } from '../../protocol/parameters.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { propertyText } from '../../report/text/check-text.ts';
import { hang, onOneLine, type TextOptions } from '../../report/text-layout.ts';
import { flagOf, type CommandRun } from '../options/options.ts';
import { exitCodes } from '../exit.ts';
import { bundledSpecs, findSpec } from '../load/specs.ts';
import { textOptions, writeOut } from '../terminal.ts';
import type { ListInput } from './list-options.ts';

/** `faultline list`. */
export const listCommand: CommandRun<ListInput> = async (given) => {
  const { argument } = given;
  const found = argument === '' ? await bundledSpecs() : [await findSpec(argument, {}, false)];
  const protocols = found.map(({ protocol }) => protocol);
  const options = textOptions(given);
  if (given.options.json === true) {
    writeOut(`${JSON.stringify(protocols.map(listed), undefined, 2)}\n`);
  } else if (argument === '') writeOut(listText(protocols, options));
  else writeOut(protocols.map((protocol) => detailsText(protocol, argument, options)).join(''));
  return exitCodes.holds;
};

/** The output is a list with one such object for each spec. */
interface ListedSpecJson {
  /** The name of the protocol in commands, files and links. */
  readonly id: string;
  /** The display name of the protocol. */
  readonly title: string;
  /** The publication that describes the protocol. */
  readonly source?: string | undefined;
  /** The parameters by name. */
  readonly parameters: Readonly<Record<string, Parameter>>;
  /** The parameter values of each size, by the size's name. */
  readonly sizes: Protocol['sizes'];
  /** The descriptions of sizes, by the size's name. */
  readonly sizeDescriptions: NonNullable<Protocol['sizeDescriptions']>;
  /** The properties of the protocol. */
  readonly properties: readonly (Pick<PropertyResult, 'name' | 'kind' | 'says'> & {
    /** Where the protocol's publication states the property. */
    readonly source?: string | undefined;
    /** The verdict that the spec expects with the default parameters. */
    readonly expected: PropertyResult['expected'];
  })[];
  /** The deliberate bugs of the protocol. */
  readonly mutations: readonly {
    /** The name to pass as `--mutation`. */
    readonly name: string;
    /** A description of the bug. */
    readonly says: string;
    /** The property that must catch the bug. */
    readonly violates: string;
    /** The length of the shortest counterexample. */
    readonly steps?: number | undefined;
    /** The option of the protocol that the mutation belongs to. */
    readonly group?: string | undefined;
  }[];
}

function listed({ id, title, source, parameters, sizes, ...declared }: Protocol): ListedSpecJson {
  const expectations = declared.expectationsFor(resolveParameters(parameters, {}));
  return {
    id,
    title,
    source,
    parameters,
    sizes,
    sizeDescriptions: declared.sizeDescriptions ?? {},
    properties: Object.entries(declared.properties).map(([name, property]) => ({
      name,
      kind: property.kind,
      says: property.says,
      source: property.source,
      expected: expectations[name] ?? 'holds',
    })),
    mutations: Object.entries(declared.mutations).map(([name, mutation]) => ({
      name,
      says: mutation.says,
      violates: mutation.violates,
      steps: mutation.steps,
      group: mutation.group,
    })),
  };
}

function listText(protocols: readonly Protocol[], { columns, palette }: TextOptions): string {
  const width = Math.max(...protocols.map(({ id }) => id.length)) + 2;
  return [
    ...protocols.flatMap(({ id, title }) => {
      const [first = '', ...more] = hang(id.padEnd(width), title, columns);
      return [`${palette.strong(id)}${first.slice(id.length)}`, ...more];
    }),
    '',
    'More about one: npx faultline list raft',
    'Check it:       npx faultline check raft --size tiny',
    '',
  ].join('\n');
}

/** A list under a title. Each entry has a name and a description. */
type List = readonly [title: string, entries: readonly (readonly [name: string, says: string])[]];

function detailsText(protocol: Protocol, spec: string, { columns, palette }: TextOptions): string {
  const groups = groupsOf(protocol);
  const core = coreIfValid(protocol);
  const sizes = Object.entries(protocol.sizes).map(([name, values]) => {
    const says = protocol.sizeDescriptions?.[name];
    const settings = valuesText(values);
    return [name, says === undefined ? settings : `${says}: ${settings}`] as const;
  });
  const properties = Object.entries(protocol.properties).map(
    ([name, property]) => [name, propertyText(property)] as const,
  );
  const isCoreSize = (name: string) => core?.sizes.includes(name) ?? true;
  const isCoreProperty = (name: string) => core?.properties.includes(name) ?? true;
  const lists: readonly List[] = [
    ['Parameters', parametersIn(protocol, undefined)],
    ['Sizes', sizes.filter(([name]) => isCoreSize(name))],
    ['Properties', properties.filter(([name]) => isCoreProperty(name))],
    ['Mutations', mutationsIn(protocol, undefined)],
    ...groups.map((group): List => {
      const mutations = mutationsIn(protocol, group).map(
        ([name, says]) => [`--mutation ${name}`, says] as const,
      );
      return [`Option: ${onOneLine(group)}`, [...parametersIn(protocol, group), ...mutations]];
    }),
    ['Sizes with options', sizes.filter(([name]) => !isCoreSize(name))],
    ['Properties of options', properties.filter(([name]) => !isCoreProperty(name))],
  ];
  return [
    palette.strong(onOneLine(protocol.title)),
    ...lists.flatMap((list) => listLines(list, columns)),
    '',
    `Check it: npx faultline ${checkingCommand(protocol)} ${spec}`,
    '',
  ].join('\n');
}

/**
 * The core of a protocol, without its options. Undefined if a size is invalid: the list is still
 * useful, and `check` explains the error.
 */
function coreIfValid(protocol: Protocol): Core | undefined {
  try {
    return coreOf(protocol);
  } catch {
    return undefined;
  }
}

function parametersIn({ parameters }: Protocol, group: string | undefined): List[1] {
  return shownParameters(parameters)
    .filter(([, parameter]) => parameter.group === group)
    .map(([name, parameter]) => [`${flagOf(name)} ${choicesOf(parameter)}`, parameter.says ?? '']);
}

function mutationsIn({ mutations }: Protocol, group: string | undefined): List[1] {
  return Object.entries(mutations)
    .filter(([, mutation]) => mutation.group === group)
    .map(([name, { says }]) => [name, says]);
}

/** A name that is too long for its column gets a line of its own. */
function listLines([title, entries]: List, columns: number): readonly string[] {
  if (entries.length === 0) return [];
  const width = Math.min(32, Math.max(...entries.map(([name]) => name.length))) + 4;
  const lines = entries.flatMap(([name, says]) => {
    const first = `  ${name}`;
    if (first.length < width) return hang(first.padEnd(width), onOneLine(says), columns);
    return says === '' ? [first] : [first, ...hang(' '.repeat(width), onOneLine(says), columns)];
  });
  return ['', title, ...lines];
}

/**
 * The command that checks a protocol: `walk` if it has programs or connections, and otherwise
 * `check`.
 */
function checkingCommand(protocol: Protocol): 'check' | 'walk' {
  try {
    return needsLiveRuns(modelForRuns(protocol, {})) ? 'walk' : 'check';
  } catch {
    // The list is useful even if the defaults are invalid, and `check` explains the error.
    return 'check';
  }
}

function valuesText(values: Readonly<Record<string, unknown>>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name} = ${String(value)}`)
    .join(', ');
}

/** The range of a parameter and its default, such as `1..9 (3)`. */
function choicesOf(parameter: Parameter): string {
  switch (parameter.kind) {
    case 'integer':
      return `${parameter.min}..${parameter.max} (${parameter.default})`;
    case 'boolean':
      return `(${parameter.default})`;
    case 'choice':
      return `${parameter.choices.join('|')} (${parameter.default})`;
  }
}
