import { FaultlineError } from '../../base/errors.ts';
import {
  allFaultKinds,
  budgetOf,
  faultKinds,
  withoutUnused,
  type Budget,
  type FaultKind,
  type PartitionFault,
} from '../../protocol/faults.ts';
import { withRoomFor } from '../../protocol/free-play.ts';
import { modelOf, type Model, type ModelChoices } from '../../protocol/model.ts';
import { legacyValues } from '../../protocol/parameters.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { withDeclaredTick } from '../../engine/system/time/tick-length.ts';

/** The data in a link, so that the recipient sees the same as the sender. */
export interface Link {
  readonly settings: Settings;
  /** The index of the initial state. */
  readonly initial: number;
  /**
   * For each step, the index of its action among the enabled ones. A negative number -n means that
   * n ticks pass.
   */
  readonly choices: readonly number[];
  /**
   * The length of a tick in milliseconds, if the run uses shorter ticks than the protocol declares.
   */
  readonly tick?: number | undefined;
  /** If the model has a ready-made server or a session: the version of the rules for them. */
  readonly serverRules?: number | undefined;
  /** The number of steps up to the selected state. */
  readonly selected: number;
  /** The number of steps before the cycle that repeats forever. Undefined without a cycle. */
  readonly cycleStart: number | undefined;
  /**
   * A checksum of the trace, which shows whether the protocol has changed since. See `checkDigits`.
   */
  readonly check: string | undefined;
  /** The current lesson and the index of its stage. */
  readonly lesson: { readonly id: string; readonly stage: number } | undefined;
  /** The visible panes of the lab. Missing if all are visible. */
  readonly panes?: readonly string[] | undefined;
}

/** The maximum length of a link in characters. Longer traces are better sent as files. */
export const linkLengthMax = 2000;

/**
 * Writes a link as the part of an address that starts with `#`, such as
 * `#two-phase-commit/tiny?m=vote-not-logged&t=0.3.1a&s=2&k=9c20f1`. Browsers don't send this part
 * to a server.
 */
export function linkText(link: Link): string {
  const { settings, initial, choices, selected, cycleStart, check, lesson, panes } = link;
  const { spec, size, parameters, budgets, walls = [], mutation } = settings;
  const trace = [initial, ...choices].map((index) => index.toString(36)).join('.');
  const isAtEnd = selected === choices.length;
  const values = {
    q: pairs(Object.entries(parameters).map(([name, text]) => `${name}:${text}`)),
    f: pairs(
      linkedValues.flatMap(({ letter, name }) => {
        const max = budgets[name];
        return max === undefined ? [] : [`${letter}${max}`];
      }),
    ),
    w: pairs(walls.map((side) => side.join('.'))),
    m: mutation,
    u: link.tick?.toString(),
    r: choices.length === 0 ? undefined : link.serverRules?.toString(),
    t: initial === 0 && choices.length === 0 ? undefined : trace,
    s: isAtEnd ? undefined : String(selected),
    c: cycleStart === undefined ? undefined : String(cycleStart),
    k: choices.length === 0 ? undefined : check,
    n: lesson && `${lesson.id}.${lesson.stage}`,
    v: panes?.join(','),
  };
  const query = Object.entries(values)
    .filter(([, value]) => value !== undefined)
    .map(
      ([key, value]) =>
        `${key}=${encodeURIComponent(value as string)
          .replaceAll('%2C', ',')
          .replaceAll('%3A', ':')}`,
    )
    .join('&');
  const place = `${encodeURIComponent(spec)}/${encodeURIComponent(size ?? '-')}`;
  return `#${place}${query === '' ? '' : `?${query}`}`;
}

/**
 * Reads a link. Unknown parts are ignored, so that old links show as much as possible.
 *
 * @param hash - The part of an address from `#` on.
 * @returns Undefined if the link names no spec.
 */
export function linkIn(hash: string): Link | undefined {
  const [place = '', query = ''] = hash.replace(/^#\/?/, '').split(/\?(.*)/s);
  const [spec, size] = place.split('/').map(decoded);
  if (spec === undefined || spec === '') return undefined;
  const values = valuesIn(query);
  const [initial, ...choices] = numbersIn(values.get('t'));
  return {
    settings: {
      spec,
      size: size === undefined || size === '' || size === '-' ? undefined : size,
      parameters: parametersIn(values.get('q') ?? ''),
      budgets: budgetsIn(values.get('f') ?? ''),
      ...(values.has('w') && { walls: wallsIn(values.get('w')) }),
      mutation: values.get('m'),
    },
    initial: initial ?? 0,
    choices,
    ...(values.has('u') && { tick: Number(values.get('u')) }),
    ...(values.has('r') && { serverRules: countIn(values.get('r')) }),
    selected: countIn(values.get('s')) ?? choices.length,
    cycleStart: countIn(values.get('c')),
    check: values.get('k'),
    lesson: lessonIn(values.get('n')),
    ...(values.has('v') && { panes: values.get('v')?.split(',') }),
  };
}

/**
 * Reads the lesson and the stage of a link. Without a stage, the lesson starts at its first stage.
 */
function lessonIn(text = ''): Link['lesson'] {
  const [, id, stage = 0] = /^([^.]+)(?:\.(\d{1,3}))?$/.exec(text) ?? [];
  return id === undefined ? undefined : { id, stage: Number(stage) };
}

function wallsIn(text = ''): readonly (readonly string[])[] {
  return text.split(',').map((side) => side.split('.'));
}

function pairs(texts: readonly string[]): string | undefined {
  return texts.length === 0 ? undefined : texts.join(',');
}

function valuesIn(query: string): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const part of query.split('&')) {
    const [key = '', text = ''] = part.split(/=(.*)/s);
    const value = decoded(text);
    if (value !== '') found.set(key, value);
  }
  return found;
}

/** Reads the numbers of a link's trace, up to the first invalid one. */
function numbersIn(text = '0'): readonly number[] {
  const numbers: number[] = [];
  for (const part of text.split('.')) {
    if (!(numbers.length === 0 ? isIndex : isStep)(part)) break;
    numbers.push(parseInt(part, 36));
  }
  return numbers;
}

function parametersIn(text: string): Readonly<Record<string, string>> {
  const found = text.split(',').flatMap((part) => {
    const [name = '', value] = part.split(/:(.*)/s);
    return value === undefined || !/^[A-Za-z]\w*$/.test(name) ? [] : [[name, value] as const];
  });
  return Object.fromEntries(found);
}

function budgetsIn(text: string): Settings['budgets'] {
  const found = text.split(',').flatMap((part) => {
    const name = linkedValues.find(({ letter }) => letter === part.charAt(0))?.name;
    const max = countIn(part.slice(1));
    return name === undefined || max === undefined ? [] : [[name, max] as const];
  });
  return Object.fromEntries(found);
}

/** The kinds of faults whose budget a link can set. */
type LinkedFault = {
  [Kind in FaultKind]: (typeof faultKinds)[Kind] extends { readonly linkLetter: string }
    ? Kind
    : never;
}[FaultKind];

type NameIn<Path> = Path extends `${string}.${infer Name}` ? Name : never;

/** A budget that a link can set, by its key in the declaration: `loss` for `network.loss`. */
export type BudgetName = NameIn<(typeof faultKinds)[LinkedFault]['path']>;

/** The budgets that a link can set, with the letter that stands for each. */
export const linkedBudgets = allFaultKinds.flatMap((kind) => {
  const entry = faultKinds[kind];
  if (!('linkLetter' in entry)) return [];
  const [part, name] = entry.path.split('.') as ['network' | 'faults', BudgetName];
  return [{ kind, part, name, letter: entry.linkLetter }];
});

/**
 * The other settings of faults that a link can hold, by the names of their options. A switch is 0
 * or 1.
 */
export const linkedSettings = [
  { name: 'restart', letter: 'r', fault: 'crash', key: 'restart', isSwitch: true },
  { name: 'amnesia', letter: 'a', fault: 'crash', key: 'amnesia', isSwitch: false },
  { name: 'cutBroadcasts', letter: 'b', fault: 'crash', key: 'cutsBroadcast', isSwitch: true },
  { name: 'heal', letter: 'h', fault: 'partition', key: 'heal', isSwitch: true },
  { name: 'mustHeal', letter: 'm', fault: 'partition', key: 'mustHeal', isSwitch: true },
  { name: 'drift', letter: 'd', fault: 'drift', key: 'ticks', isSwitch: false },
] as const;

const linkedValues = [...linkedBudgets, ...linkedSettings];

function countIn(text: string | undefined): number | undefined {
  return text !== undefined && /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return '';
  }
}

/** The choices that make a model of a protocol. */
export interface Settings {
  /** The name of the spec. */
  readonly spec: string;
  /** The name of a size. Undefined for the default parameters. */
  readonly size: string | undefined;
  /** Parameter values. They override those of the size. */
  readonly parameters: Readonly<Record<string, string>>;
  /**
   * The maximum number of faults of each kind, and the {@link linkedSettings}. They override those
   * of the protocol.
   */
  readonly budgets: Readonly<Partial<Record<(typeof linkedValues)[number]['name'], number>>>;
  /**
   * Partitions in addition to those that the protocol declares: for each, the ids of the processes
   * on one side. Unknown ids are ignored.
   */
  readonly walls?: readonly (readonly string[])[] | undefined;
  /** The name of a mutation. Undefined for the correct protocol. */
  readonly mutation: string | undefined;
}

/** The settings without any choice except the spec and its size. */
export function settingsFor(spec: string, size: string | undefined): Settings {
  return { spec, size, parameters: {}, budgets: {}, mutation: undefined };
}

/**
 * Makes the model for the settings.
 *
 * @throws FaultlineError `FL1xx` for an invalid choice.
 */
export function modelFor(declared: Protocol, settings: Settings): Model {
  const protocol = withRoomFor(declared, settings.parameters);
  return modelOf(protocol, choicesOf(protocol, settings));
}

/** Converts settings to the options of a check. */
export function choicesOf(protocol: Protocol, settings: Settings): ModelChoices {
  const { size, parameters, budgets, walls = [], mutation } = settings;
  const plain = modelOf(protocol, { size, parameters: valuesOf(protocol, parameters), mutation });
  const faults: Record<string, object> = {
    ...budgetChoices(plain, 'faults', budgets),
    ...(walls.length > 0 && { partition: partitionWith(plain, budgets.partition, walls) }),
  };
  for (const { name, fault, key, isSwitch } of linkedSettings) {
    const value = budgets[name];
    if (value !== undefined)
      faults[fault] = { ...faults[fault], [key]: isSwitch ? value > 0 : value };
  }
  return {
    size,
    mutation,
    parameters: valuesOf(protocol, parameters),
    network: budgetChoices(plain, 'network', budgets),
    faults,
  };
}

/**
 * The partition fault of a model, extended by the partitions that the user has drawn in the lab.
 */
function partitionWith(
  { processes, faults: { partition } }: Model,
  budget: number | undefined,
  walls: readonly (readonly string[])[],
): PartitionFault {
  const ids = processes.map(({ id }) => id);
  const added = walls
    .map((side) => [side, ids.filter((id) => !side.includes(id))])
    .filter(
      (sides) => sides.flat().length === ids.length && sides.every(({ length }) => length > 0),
    );
  const { shapes = ['isolated', 'halves'] } = partition ?? {};
  return { max: budget ?? partition?.max ?? 0, shapes: [...shapes, ...added] };
}

/**
 * The settings of a link that was stored before the protocol had all its parameters, or while its
 * size or mutation had other parameters.
 *
 * @returns Undefined if the link has values for all parameters with a `legacy` value.
 */
export function legacySettings(protocol: Protocol, settings: Settings): Settings | undefined {
  const { legacyParameters = {} } = protocol.mutations[settings.mutation ?? ''] ?? {};
  const legacySize = protocol.legacySizes?.[settings.size ?? ''];
  const size = legacySize ?? protocol.sizes[settings.size ?? ''] ?? {};
  const ofMutation = Object.entries(legacyParameters).filter(
    ([name]) => !Object.hasOwn(size, name),
  );
  const texts = [...ofMutation, ...Object.entries(legacySize ?? {})].flatMap(([name, value]) =>
    value === undefined ? [] : [[name, String(value as number | string | boolean)] as const],
  );
  const parameters = {
    ...legacyValues(protocol.parameters),
    ...Object.fromEntries(texts),
    ...settings.parameters,
  };
  if (legacySize !== undefined) return { ...settings, size: undefined, parameters };
  return countOf(parameters) === countOf(settings.parameters)
    ? undefined
    : { ...settings, parameters };
}

/**
 * Finds the settings that describe a model with the shortest link.
 *
 * @returns `isExact` is false if no settings describe the model, for example because its network
 *   has another order. The settings then use the protocol's network, faults and time.
 */
export function settingsOf(
  given: Model,
  spec: string,
): { readonly settings: Settings; readonly isExact: boolean } {
  const model = withDeclaredTick(given);
  const { protocol, mutation } = model;
  const plain = [undefined, ...Object.keys(protocol.sizes)]
    .map((size) => settingsAbout(model, { ...settingsFor(spec, size), mutation }))
    .sort((one, other) => countOf(one.parameters) - countOf(other.parameters));
  const counted = Object.entries(budgetsOf(model)).filter(([, max]) => max !== 'unbounded');
  const budgets = Object.fromEntries(counted) as Settings['budgets'];
  const others = linkedSettings.flatMap(({ name, fault, key }) => {
    const value = Number((model.faults[fault] as Record<string, unknown> | undefined)?.[key]);
    return Number.isNaN(value) ? [] : [[name, value] as const];
  });
  const exact = [{}, budgets, { ...budgets, ...Object.fromEntries(others) }]
    .flatMap((chosen) => plain.map((settings) => ({ ...settings, budgets: chosen })))
    .find((settings) => makes(settings, model));
  return { settings: exact ?? (plain[0] as Settings), isExact: exact !== undefined };
}

/** Adds the parameters that differ from the defaults of the settings. */
function settingsAbout({ protocol, parameters }: Model, settings: Settings): Settings {
  const { size, mutation } = settings;
  const usual = modelOf(protocol, { size, mutation }).parameters;
  const chosen = Object.entries(parameters).filter(([name, value]) => value !== usual[name]);
  const texts = chosen.map(([name, value]) => [name, String(value)] as const);
  return { ...settings, parameters: Object.fromEntries(texts) };
}

function makes(settings: Settings, model: Model): boolean {
  try {
    return choicesKey(modelFor(model.protocol, settings)) === choicesKey(model);
  } catch (error) {
    if (error instanceof FaultlineError) return false;
    throw error;
  }
}

/** A text that is the same for models with the same choices. */
export function choicesKey(model: Model): string {
  const { parameters, network, faults, time } = withDeclaredTick(model);
  // Leave out `time.horizon`, the limit on ticks, because its default follows from the other
  // choices.
  return JSON.stringify([
    parameters,
    network,
    withoutUnused(faults),
    { ...time, horizon: undefined },
  ]);
}

function countOf(record: object): number {
  return Object.keys(record).length;
}

/** The declared limits of a model, for the faults that links can set. */
export function budgetsOf(
  model: Model,
): Readonly<Partial<Record<BudgetName, number | 'unbounded'>>> {
  return Object.fromEntries(
    linkedBudgets.flatMap(({ kind, name }) => {
      const budget = budgetOf(model, kind);
      return budget === undefined ? [] : [[name, budget.max]];
    }),
  );
}

/** Links and forms store parameter values as text. Converts them to numbers and booleans. */
function valuesOf(
  protocol: Protocol,
  texts: Readonly<Record<string, string>>,
): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    Object.entries(texts).map(([name, text]): readonly [string, unknown] => {
      switch (protocol.parameters[name]?.kind) {
        case 'integer':
          return [name, text.trim() === '' ? text : Number(text)];
        case 'boolean':
          return [name, text === 'true' ? true : text === 'false' ? false : text];
        case 'choice':
        case undefined:
          return [name, text];
      }
    }),
  );
}

/** The chosen budgets under `network` or `faults`, with the scopes that the protocol declares. */
function budgetChoices(
  plain: Model,
  part: 'network' | 'faults',
  budgets: Settings['budgets'],
): Readonly<Record<string, Budget>> {
  return Object.fromEntries(
    linkedBudgets.flatMap(({ kind, name, ...linked }) => {
      const max = budgets[name];
      if (linked.part !== part || max === undefined) return [];
      // A chosen budget under `network` replaces the declared one, so its other fields are copied
      // here. Budgets under `faults` are merged later.
      return [[name, { ...(part === 'network' && budgetOf(plain, kind)), max }]];
    }),
  );
}

/**
 * Describes the first invalid step in a link. `linkIn` ignores it and all steps after it.
 *
 * @param hash - The part of an address from `#` on.
 * @returns Undefined if all steps are valid.
 */
export function unreadStep(hash: string): string | undefined {
  const text = new URLSearchParams(hash.split(/\?(.*)/s)[1]).get('t');
  if (text === null) return undefined;
  const [beginning = '', ...steps] = text.split('.');
  if (!isIndex(beginning)) {
    const rest = steps.length === 0 ? '' : `: none of its ${counted(steps.length)} can be taken`;
    return `The link begins in ${quoted(beginning)}, which is not an initial state${rest}.`;
  }
  const place = steps.findIndex((part) => !isStep(part));
  if (place < 0) return undefined;
  const what = `Step ${place + 1} of the ${counted(steps.length)} of the link`;
  return `${what} is ${quoted(steps[place] as string)}, which is not a step. The rest of the link cannot be read.`;
}

/**
 * Whether a text encodes a step of a link: the index of an action, or a negative number for ticks
 * that pass.
 */
function isStep(part: string): boolean {
  return isIndex(part) || /^-[1-9a-z][0-9a-z]{0,7}$/.test(part);
}

/** Whether a text is an index in base 36. */
function isIndex(part: string): boolean {
  return /^[0-9a-z]{1,5}$/.test(part);
}

function counted(steps: number): string {
  return steps === 1 ? 'one step' : `${steps} steps`;
}

const shownMax = 20;

/** Shortens and quotes an arbitrary text for a message. */
function quoted(text: string): string {
  return JSON.stringify(text.length > shownMax ? `${text.slice(0, shownMax)}…` : text);
}
