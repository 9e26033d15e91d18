/**
 * Declares protocols. `defineProtocol` validates a user's declaration, and fills in the defaults.
 */
import type { AnyStateMachine } from 'xstate';
import { FaultlineError, requireKeys, requireKind, type Keys } from '../base/errors.ts';
import { changedChart, type ChartChange } from './chart-change.ts';
import {
  reliable,
  untimed,
  type AllowedFaults,
  type Faults,
  type Network,
  type Time,
} from './faults.ts';
import type { FreePlay } from './free-play.ts';
import type { SingleMachine } from './machine.ts';
import { checkedLimits, type ModelLimits } from './limits.ts';
import {
  resolveParameters,
  type ParameterRecord,
  type ParameterValues,
  type ValuesOf,
} from './parameters.ts';
import {
  propertiesFor,
  requirePropertyKeys,
  type Property,
  type PropertyTools,
} from './property.ts';
import type {
  ChartOf,
  ParametersIn,
  Role,
  RoleRecord,
  RolesFunction,
  RolesIn,
  StartOf,
} from './role.ts';
import { checkedTextbookRuns, type TextbookRun } from './textbook-run.ts';
import { validateDeclaration } from './validation.ts';
import type {
  LooksOf,
  ProcessLook,
  RunSoFar,
  Scene,
  SentencesOf,
  SharedResource,
} from './looks.ts';
import type { LogRules } from './log-rules.ts';
import type { ProcessView, SituationSteps, View } from './view.ts';
import type { Fixed } from './records.ts';
import type { Budgets } from './budgets.ts';
import { type Monitor, monitorProperties, watchedBy } from './monitor.ts';

/** A value, or a function that returns it for the parameters of a check. */
export type ByParameters<Parameters, Value> = Value | ((parameters: Parameters) => Value);

/**
 * A value, or a function that returns it for the parameters of a check and for the faults that the
 * check allows.
 */
type ByModel<Parameters, Value> =
  Value | ((parameters: Parameters, allowed: AllowedFaults) => Value);

/** A deliberate bug in a protocol. The checker must find it. */
export interface Mutation<
  Roles extends RoleRecord = RoleRecord,
  PropertyName extends string = string,
  Parameters extends ParameterValues = ParameterValues,
  Charts = BrokenCharts<Roles>,
> {
  /** The bug, as a sentence. */
  readonly says: string;
  /** The property that must be violated. */
  readonly violates: PropertyName;
  /**
   * The title of the option that the mutation belongs to, such as `Pre-votes`. Leave it out for the
   * protocol's core.
   */
  readonly group?: string;
  /** The length of the shortest counterexample in steps, with the parameters below. */
  readonly steps?: number;
  /**
   * The smallest parameters that show the bug. Parameters that are left out have their defaults.
   */
  readonly parameters?: Partial<Parameters>;
  /**
   * Earlier values of `parameters`. Set them when you change one, so that old links to the mutation
   * still open.
   */
  readonly legacyParameters?: Partial<Parameters>;
  /** How the charts of the roles differ from the correct ones. */
  readonly charts?: Charts;
  /** Replaces the durable keys of these roles. */
  readonly durable?: { readonly [Name in keyof Roles]?: readonly string[] };
  /** Replaces the protocol's network. */
  readonly network?: Network;
  /** Replaces the protocol's faults. */
  readonly faults?: Faults;
  /** Replaces the protocol's time. */
  readonly time?: Time;
}

/** For each role, a function that turns the correct chart into the broken one. */
type BrokenCharts<Roles extends RoleRecord> = {
  readonly [Name in keyof Roles]?: (chart: ChartOf<Roles, Name>) => AnyStateMachine;
};

/**
 * A mutation as the author declares it. Each chart is changed by a function, or by a patch with
 * only what differs.
 */
type DeclaredMutation<
  Roles extends RoleRecord,
  PropertyName extends string,
  Parameters extends ParameterValues,
> = Mutation<
  Roles,
  PropertyName,
  Parameters,
  {
    readonly [Name in keyof Roles]?: BrokenCharts<Roles>[Name] | ChartChange<ChartOf<Roles, Name>>;
  }
>;

/**
 * The type of a protocol's mutations. Use it with `as const satisfies` if they are in their own
 * file: `defineProtocol` then checks the names of the properties that they violate.
 *
 * @example
 * const mutations = {
 *   'vote-not-logged': {
 *     says: 'a participant sends its yes vote without logging it',
 *     violates: 'agreement',
 *     charts: { participant: { actions: { logYes: assign({}) } } },
 *   },
 * } as const satisfies MutationsOf<typeof roles>;
 */
export type MutationsOf<
  Roles extends RoleRecord | RolesFunction,
  Properties extends Readonly<Record<string, Property>> = Readonly<Record<string, Property>>,
  MonitorName extends string = never,
> = Readonly<
  Record<
    string,
    DeclaredMutation<
      RolesIn<Roles>,
      (keyof Properties & string) | Watched<MonitorName>,
      ParametersIn<Roles>
    >
  >
>;

/** The argument of {@link defineProtocol}. */
export interface ProtocolDeclaration<
  Parameters extends ParameterRecord,
  Roles extends RoleRecord,
  Properties extends Readonly<Record<string, Property>>,
  MonitorName extends string = never,
> {
  /** The name on the command line: lower-case words joined by `-`. */
  readonly id: string;
  /** The display name of the protocol. By default, its id. */
  readonly title?: string;
  /** What the protocol is for, in a paragraph. The lab and the generated pages show this text. */
  readonly about?: string;
  /** Where the protocol is published. */
  readonly source?: string;
  readonly parameters?: Parameters;
  /** Named sets of parameters. Parameters that a size leaves out have their defaults. */
  readonly sizes?: Readonly<Record<string, Partial<ValuesOf<Parameters>>>>;
  /**
   * What a size is for, by its name: `{ amnesic: 'a server restarts with an empty disk' }`. Lists
   * of sizes show it.
   */
  readonly sizeDescriptions?: Readonly<Record<string, string>>;
  /** If you change a size, put its old values here, so that saved lab links still open. */
  readonly legacySizes?: Readonly<Record<string, Partial<NoInfer<ValuesOf<Parameters>>>>>;
  readonly roles: (parameters: ValuesOf<Parameters>) => Roles;
  /**
   * Whether a behavior can start with these inputs. If roles have several `inputs`, every
   * combination is an initial state unless this returns false.
   */
  readonly initially?: (inputs: StartOf<Roles>) => boolean;
  /** The network between the processes. By default, an unordered network without faults. */
  readonly network?: ByParameters<ValuesOf<Parameters>, Partial<Network>>;
  /** The faults that a check allows. By default, none. */
  readonly faults?: ByParameters<ValuesOf<Parameters>, Faults>;
  /** When timers fire. By default, at any moment. */
  readonly time?: ByParameters<ValuesOf<Parameters>, Time>;
  /**
   * States for which this is false are checked but not explored further. The check is then bounded.
   */
  readonly constraint?: (view: View<Roles, ValuesOf<Parameters>>) => boolean;
  /**
   * Limits the steps that create work, such as `{ writer: { begin: 3 } }`. Time, retries and
   * deliveries stay unlimited. If the state keeps growing without budgets, the verdict is
   * `unknown`, and the result suggests budgets.
   */
  readonly budgets?: ByParameters<ValuesOf<Parameters>, Budgets | undefined>;
  /**
   * Checks only the runs with at most this many timeouts and stimuli. A timed model counts ticks
   * instead of timeouts.
   */
  readonly eventsMax?: ByParameters<ValuesOf<Parameters>, number | undefined>;
  /**
   * Checks only the paths with at most this many states, including the initial one. You can't
   * combine it with `eventsMax`.
   */
  readonly depthMax?: ByParameters<ValuesOf<Parameters>, number | undefined>;
  /**
   * A bound for models in which messages pile up without limit. Liveness, deadlock and
   * `alwaysReachable` properties then pass if they hold with at most this many copies of each
   * message in flight.
   */
  readonly copiesMax?: ByParameters<ValuesOf<Parameters>, number | undefined>;
  /**
   * A bound for untimed models whose roles count terms, ballots or epochs. Invariants, step
   * invariants and properties of pairs then pass if they hold while no process gets beyond this
   * round. The result names the field that counts.
   */
  readonly roundsMax?: ByParameters<ValuesOf<Parameters>, number | undefined>;
  /**
   * Lets a check pass when charts read the clock and it can't prove a result for all time. Waits of
   * up to this many milliseconds are then checked exactly, and longer waits are only sampled.
   */
  readonly sampledAfterMs?: ByParameters<ValuesOf<Parameters>, number | undefined>;
  readonly properties?:
    Properties | ((tools: PropertyTools<Roles, ValuesOf<Parameters>>) => Properties);
  /**
   * Charts that observe the events that processes emit. Each one defines properties. See `monitor`.
   */
  readonly monitors?: ByParameters<ValuesOf<Parameters>, Readonly<Record<MonitorName, Monitor>>>;
  /**
   * Named values derived from a state, such as the votes that a candidate has. The lab and traces
   * show them.
   */
  readonly aliases?: Readonly<Record<string, (view: View<Roles, ValuesOf<Parameters>>) => unknown>>;
  /** A table that sums up a state. The lab shows it. */
  readonly scene?: (view: View<Roles, ValuesOf<Parameters>>) => Scene;
  /**
   * How the processes of each role look in pictures: their shape, fill, badge, bar, cells and
   * value.
   */
  readonly looks?: LooksOf<Roles, ValuesOf<Parameters>>;
  /**
   * Something that the processes share, such as the file that a lock protects. The lab draws it
   * between them.
   */
  readonly resource?: (
    view: View<Roles, ValuesOf<Parameters>>,
    run: RunSoFar<View<Roles, ValuesOf<Parameters>>>,
  ) => SharedResource;
  /**
   * Describes what keeps the protocol from making progress in a state, until a failure is repaired:
   * `no majority for a new election`. The lab and captions show this text, so it must also be true
   * with a mutation, and while earlier messages still arrive.
   */
  readonly outage?: (view: View<Roles, ValuesOf<Parameters>>) => string | undefined;
  /**
   * Sentences that describe steps in traces, in the lab and on pages. Use them where the name of an
   * event doesn't explain the step.
   */
  readonly sentences?: SentencesOf<Roles>;
  /**
   * Sequences of steps that are worth seeing, by title. The lab plays one at a click. A sequence
   * can depend on the current state.
   */
  readonly situations?: Readonly<
    Record<string, SituationSteps | ((view: View<Roles, ValuesOf<Parameters>>) => SituationSteps)>
  >;
  /**
   * Well-known counterexamples. `faultline check` shows one that fits the model instead of a
   * shortest one, and draws it as a slide.
   */
  readonly textbookRuns?: ByParameters<ValuesOf<Parameters>, readonly TextbookRun[]>;
  /**
   * How an interactive run in the lab may exceed the checked model: which parameters it may raise,
   * which ones allow restarts, and how a counterexample continues.
   */
  readonly freePlay?: FreePlay<ValuesOf<Fixed<Parameters>>, View<Roles, ValuesOf<Parameters>>>;
  /** The properties that this protocol is known to violate. All others are expected to hold. */
  readonly expectations?: ByModel<
    ValuesOf<Parameters>,
    Readonly<Partial<Record<keyof Fixed<Properties> | Watched<MonitorName>, 'violated'>>>
  >;
  /**
   * A sentence that the result shows if the faults of a check need an explanation, such as which
   * variant of the protocol handles them. It changes no verdict.
   */
  readonly faultNote?: ByModel<ValuesOf<Parameters>, string | undefined>;
  /**
   * What the model leaves out. With this field, even if it is `{}`, a result also names the faults
   * that weren't tried. It changes no verdict.
   */
  readonly limits?: ByParameters<ValuesOf<Parameters>, ModelLimits>;
  /** The main guarantees with their conditions, in the order in which a page lists them. */
  readonly promises?: readonly Promises[];
  /**
   * The properties that the protocol gives up by design. The lab doesn't present an expected
   * violation of these as damage.
   */
  readonly tradeOffs?: readonly string[];
  readonly mutations?: Readonly<
    Record<
      string,
      DeclaredMutation<
        Roles,
        (keyof Properties & string) | Watched<MonitorName>,
        ValuesOf<Parameters>
      >
    >
  >;
  /**
   * The mutants that `faultline mutate` accepts although they change the behavior and violate no
   * property, with the reasons.
   */
  readonly survivors?: readonly AllowedSurvivors[];
  /**
   * What the log of an implementation may contain beyond the steps of the charts. Checks don't read
   * it.
   */
  readonly logs?: LogRules<Fixed<Roles>>;
}

/** Properties that a protocol guarantees under the same condition. */
export interface Promises {
  /**
   * The condition, in words that follow "as long as": `servers keep their disks`. It must exclude
   * every expected violation.
   */
  readonly asLongAs?: string;
  /** The names of the properties, the most important first. */
  readonly properties: readonly string[];
}

/** Mutants that no property has to catch. */
export interface AllowedSurvivors {
  /** Why the protocol allows their behavior, as a sentence. */
  readonly because: string;
  /** The names of the mutants, as `faultline mutate` prints them. */
  readonly mutants: readonly string[];
}

/** The names of the properties that monitors define. */
type Watched<Name extends string> = Fixed<Name> | `${Fixed<Name>}-hot`;

/** A function that puts a step into words. See {@link SentencesOf}. */
type StepSentence = (step: {
  readonly process: string;
  readonly event: { readonly type: string };
}) => string;

/** A protocol with everything that it declares. Made by {@link defineProtocol}. */
export interface Protocol {
  readonly kind: 'protocol';
  readonly id: string;
  readonly title: string;
  readonly about?: string | undefined;
  readonly source: string | undefined;
  readonly parameters: ParameterRecord;
  readonly sizes: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly sizeDescriptions?: Readonly<Record<string, string>>;
  readonly legacySizes?: Protocol['sizes'];
  readonly rolesFor: (parameters: ParameterValues) => RoleRecord;
  readonly initially: ((inputs: Readonly<Record<string, unknown>>) => boolean) | undefined;
  readonly networkFor: (parameters: ParameterValues) => Network;
  readonly faultsFor: (parameters: ParameterValues) => Faults;
  readonly timeFor: (parameters: ParameterValues) => Time;
  readonly constraint: ((view: View) => boolean) | undefined;
  readonly budgetsFor?: (parameters: ParameterValues) => Budgets | undefined;
  readonly boundsFor?: (
    parameters: ParameterValues,
  ) => Partial<
    Record<
      'eventsMax' | 'depthMax' | 'copiesMax' | 'roundsMax' | 'sampledAfterMs',
      number | undefined
    >
  >;
  /** The properties by name. Those that monitors define come last. */
  readonly properties: Readonly<Record<string, Property>>;
  readonly monitorsFor: (parameters: ParameterValues) => Readonly<Record<string, Monitor>>;
  /**
   * The known violations. `allowed` defaults to the faults that the protocol declares with these
   * parameters.
   */
  readonly expectationsFor: (
    parameters: ParameterValues,
    allowed?: AllowedFaults,
  ) => Readonly<Partial<Record<string, 'violated'>>>;
  readonly faultNoteFor?: (
    parameters: ParameterValues,
    allowed: AllowedFaults,
  ) => string | undefined;
  readonly limitsFor?: (parameters: ParameterValues) => ModelLimits | undefined;
  readonly promises?: readonly Promises[] | undefined;
  readonly tradeOffs?: readonly string[] | undefined;
  /** How an interactive run in the lab may exceed the limits of the checked model. */
  readonly freePlay?: FreePlay | undefined;
  readonly mutations: Readonly<Record<string, Mutation>>;
  readonly survivors?: readonly AllowedSurvivors[] | undefined;
  readonly logs?: LogRules | undefined;
  readonly aliases: Readonly<Record<string, (view: View) => unknown>>;
  readonly scene: ((view: View) => Scene) | undefined;
  readonly looks: Readonly<
    Record<string, (process: ProcessView, view: View, run: RunSoFar) => ProcessLook>
  >;
  readonly resource: ((view: View, run: RunSoFar) => SharedResource) | undefined;
  readonly outage?: ((view: View) => string | undefined) | undefined;
  readonly sentences: Readonly<Record<string, Readonly<Record<string, StepSentence>>>>;
  readonly situations: Readonly<Record<string, SituationSteps | ((view: View) => SituationSteps)>>;
  readonly textbookRunsFor?: (parameters: ParameterValues) => readonly TextbookRun[];
  /** The machine that the protocol consists of, if it was made by `protocolOfMachine`. */
  readonly machine?: SingleMachine;
}

const declarationKeys: Keys<ProtocolDeclaration<never, never, never>> = {
  id: true,
  title: true,
  about: true,
  source: true,
  parameters: true,
  sizes: true,
  sizeDescriptions: true,
  legacySizes: true,
  roles: true,
  initially: true,
  network: true,
  faults: true,
  time: true,
  constraint: true,
  budgets: true,
  eventsMax: true,
  depthMax: true,
  copiesMax: true,
  roundsMax: true,
  sampledAfterMs: true,
  properties: true,
  monitors: true,
  expectations: true,
  faultNote: true,
  limits: true,
  promises: true,
  tradeOffs: true,
  mutations: true,
  survivors: true,
  logs: true,
  aliases: true,
  scene: true,
  looks: true,
  resource: true,
  outage: true,
  sentences: true,
  situations: true,
  textbookRuns: true,
  freePlay: true,
};
const mutationKeys: Keys<Mutation> = {
  says: true,
  violates: true,
  group: true,
  steps: true,
  parameters: true,
  legacyParameters: true,
  charts: true,
  durable: true,
  network: true,
  faults: true,
  time: true,
};

/**
 * Declares a protocol: its charts, the number of processes, the network, the faults and the
 * properties.
 *
 * @returns The protocol, ready for `check`.
 * @throws FaultlineError `FL101` for an invalid name, `FL102` for a size or mutation that sets a
 *   parameter out of range, `FL103` for a size that sets an unknown parameter or a description of
 *   an unknown size, `FL105` for a mutation or expectation that names an unknown property, `FL107`
 *   for a monitor without a violation or hot state, `FL108` for an unknown key.
 *
 * @example
 * const lamp = createMachine({
 *   initial: 'off',
 *   states: { off: { on: { press: 'on' } }, on: { after: { 1000: 'off' } } },
 * });
 * const hall = defineProtocol({
 *   id: 'hall',
 *   title: 'Two lamps',
 *   roles: () => ({ lamp: role(lamp, { count: 2, stimuli: ['press'] }) }),
 *   properties: ({ reachable }) => ({
 *     bright: reachable('both are on', (view) => view.all('lamp').every((one) => one.matches('on'))),
 *   }),
 * });
 * console.log(checkSync(hall).verdict); // holds
 */
export function defineProtocol<
  const Roles extends RoleRecord,
  const Properties extends Readonly<Record<string, Property>> = Record<never, Property>,
  const Parameters extends ParameterRecord = Record<never, never>,
  MonitorName extends string = never,
>(declaration: ProtocolDeclaration<Parameters, Roles, Properties, MonitorName>): Protocol {
  requireKeys(`The protocol "${declaration.id}"`, declaration, declarationKeys);
  const { roles } = declaration;
  requireKind('"roles"', roles, 'roles: () => ({ … })', typeof roles === 'function');
  const properties =
    typeof declaration.properties === 'function'
      ? declaration.properties(propertiesFor<Roles, ValuesOf<Parameters>>())
      : (declaration.properties ?? {});
  const example = "properties: ({ invariant }) => ({ name: invariant('…', (view) => …) })";
  requireKind('What "properties" returns', properties, example);
  const defaults = resolveParameters(declaration.parameters ?? {}, {}) as ValuesOf<Parameters>;
  const monitored = monitorProperties(valueFor(declaration.monitors, defaults) ?? {});
  const networkFor = (parameters: ValuesOf<Parameters>) => ({
    ...reliable,
    ...valueFor(declaration.network, parameters),
  });
  const faultsFor = (parameters: ValuesOf<Parameters>) =>
    valueFor(declaration.faults, parameters) ?? {};
  // These are getters, because a protocol may reject some parameters in `network` or `faults`, and
  // most expectations read neither.
  const declaredWith = (parameters: ValuesOf<Parameters>): AllowedFaults => ({
    get network() {
      return networkFor(parameters);
    },
    get faults() {
      return faultsFor(parameters);
    },
  });
  const protocol = {
    kind: 'protocol',
    id: declaration.id,
    title: declaration.title ?? declaration.id,
    about: declaration.about,
    source: declaration.source,
    parameters: ownRecord(declaration.parameters),
    sizes: ownRecord(declaration.sizes),
    sizeDescriptions: ownRecord(declaration.sizeDescriptions),
    legacySizes: ownRecord(declaration.legacySizes),
    rolesFor: roles,
    initially: declaration.initially,
    networkFor,
    faultsFor,
    timeFor: (parameters: ValuesOf<Parameters>) =>
      valueFor(declaration.time, parameters) ?? untimed,
    constraint: declaration.constraint,
    budgetsFor: (parameters: ValuesOf<Parameters>) => valueFor(declaration.budgets, parameters),
    boundsFor: (parameters: ValuesOf<Parameters>) => ({
      eventsMax: valueFor(declaration.eventsMax, parameters),
      depthMax: valueFor(declaration.depthMax, parameters),
      copiesMax: valueFor(declaration.copiesMax, parameters),
      roundsMax: valueFor(declaration.roundsMax, parameters),
      sampledAfterMs: valueFor(declaration.sampledAfterMs, parameters),
    }),
    properties: ownRecord(joined(properties, monitored)),
    monitorsFor: (parameters: ValuesOf<Parameters>) =>
      watchedBy(monitored, ownRecord(valueFor(declaration.monitors, parameters))),
    expectationsFor: (parameters: ValuesOf<Parameters>, allowed = declaredWith(parameters)) =>
      ownRecord(onlyViolated(valueFor(declaration.expectations, parameters, allowed) ?? {})),
    faultNoteFor: (parameters: ValuesOf<Parameters>, allowed: AllowedFaults) =>
      valueFor(declaration.faultNote, parameters, allowed),
    limitsFor: (parameters: ValuesOf<Parameters>) =>
      checkedLimits(valueFor(declaration.limits, parameters), {
        id: declaration.id,
        properties: { ...properties, ...monitored },
        sizes: declaration.sizes ?? {},
      }),
    mutations: ownRecord(mapped(declaration.mutations ?? {}, withFunctions)),
    promises: declaration.promises,
    tradeOffs: declaration.tradeOffs,
    survivors: declaration.survivors,
    logs: declaration.logs,
    aliases: ownRecord(declaration.aliases),
    scene: declaration.scene,
    looks: ownRecord(declaration.looks),
    resource: declaration.resource,
    outage: declaration.outage,
    sentences: ownRecord(declaration.sentences),
    situations: ownRecord(declaration.situations),
    textbookRunsFor: (parameters: ValuesOf<Parameters>) =>
      checkedTextbookRuns(valueFor(declaration.textbookRuns, parameters) ?? [], {
        property: Object.keys({ ...properties, ...monitored }),
        mutation: Object.keys(declaration.mutations ?? {}),
      }),
    freePlay: declaration.freePlay,
  };
  // From here on, parameters and roles are looked up by name, so their specific types end here.
  const untyped = protocol as unknown as Protocol;
  for (const [name, property] of Object.entries(untyped.properties)) {
    requirePropertyKeys(name, property);
  }
  for (const [name, mutation] of Object.entries(untyped.mutations)) {
    requireKeys(`The mutation "${name}"`, mutation, mutationKeys);
  }
  const expectations = untyped.expectationsFor(defaults);
  validateDeclaration({ ...untyped, expectations });
  // Validate the textbook runs now, so that a mistake doesn't show only after a long search.
  protocol.textbookRunsFor(defaults);
  // An error is cheap here: its stack is only formatted when it is read.
  declaredAt.set(untyped, new Error('Declared here'));
  return untyped;
}

/**
 * Keeps only the expectations that are `'violated'`. Untyped specs may also have `'holds'` or
 * `false`, and other code only tests whether an expectation exists.
 */
function onlyViolated(expectations: object): object {
  return Object.fromEntries(Object.entries(expectations).filter(([, one]) => one === 'violated'));
}

/** Normalizes a mutation, so that each change of a chart is a function. */
function withFunctions(mutation: { readonly charts?: object } | undefined) {
  // A test or a file without types can declare anything. A later validation reports what is wrong
  // with it.
  if (!mutation?.charts) return mutation;
  const charts = mapped(
    mutation.charts,
    (change: ChartChange | undefined) =>
      change && ((chart: AnyStateMachine) => changedChart(chart, change)),
  );
  return { ...mutation, charts };
}

function mapped<Value, Result>(record: object, change: (value: Value) => Result) {
  return Object.fromEntries(
    Object.entries(record).map(([name, value]) => [name, change(value as Value)]),
  );
}

const declaredAt = new WeakMap<Protocol, Error>();

/**
 * The stack of the call that declared a protocol, by which a test finds its file. Undefined for a
 * changed copy.
 *
 * @internal
 */
export function declarationStack(protocol: Protocol): string | undefined {
  return declaredAt.get(protocol)?.stack;
}

/**
 * Copies a record to an object without a prototype. In a plain object, a property named `valueOf`
 * would seem to have an expectation, and a role named `constructor` would seem to have an entry in
 * `looks`.
 */
function ownRecord<Value extends object>(declared: Value | undefined): Value {
  return Object.assign(Object.create(null) as Value, declared);
}

/** Joins declared properties with those that monitors define, and rejects duplicate names. */
function joined(
  declared: Readonly<Record<string, Property>>,
  watched: Readonly<Record<string, Property>>,
): Readonly<Record<string, Property>> {
  const both = Object.keys(watched).find((name) => Object.hasOwn(declared, name));
  if (both === undefined) return { ...declared, ...watched };
  throw new FaultlineError(
    'FL101',
    `A property and a monitor both have the name "${both}".`,
    'rename one of them: a monitor defines a property with its own name.',
  );
}

function valueFor<Arguments extends unknown[], Value>(
  given: Value | ((...all: Arguments) => Value) | undefined,
  ...all: Arguments
): Value | undefined {
  return typeof given === 'function' ? (given as (...all: Arguments) => Value)(...all) : given;
}

/** The same protocol with only these properties. @internal */
export function withProperties(protocol: Protocol, names: readonly string[]): Protocol {
  const asked = <Value>(all: Readonly<Record<string, Value>>) =>
    Object.fromEntries(Object.entries(all).filter(([name]) => names.includes(name)));
  return {
    ...protocol,
    properties: asked(protocol.properties),
    expectationsFor: (...model) => asked(protocol.expectationsFor(...model)),
  };
}

/** A protocol with a change applied to each role. */
export function withChangedRoles(protocol: Protocol, change: (role: Role) => Role): Protocol {
  const rolesFor: Protocol['rolesFor'] = (parameters) =>
    Object.fromEntries(
      Object.entries(protocol.rolesFor(parameters)).map(([name, role]) => [name, change(role)]),
    );
  return { ...protocol, rolesFor };
}
