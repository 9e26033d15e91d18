import type {
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  AnyTransitionDefinition,
} from 'xstate';
import { memoize } from '../../base/maps.ts';
import { FaultlineError } from '../../base/errors.ts';
import { noteConstant } from '../../protocol/values/notes.ts';
import { deepFreeze } from '../../protocol/values/freezing.ts';
import { configurationOf } from './configurations.ts';
import type { Timer } from './local-state.ts';
import { implementing, wrapGuards, type GuardResult } from './sandbox.ts';
import { actionTypes, isNamed, oldestXState, placesIn, withPlaces } from '../xstate.ts';
import { requireXState5 } from './xstate4.ts';
import type { ProcessPolicy } from '../../protocol/policy.ts';

/** A chart, and the policy of the process or monitor that runs it. */
export interface ChartRun {
  readonly chart: AnyStateMachine;
  readonly policy: ProcessPolicy;
}

/** The names in a chart that properties and labels may use. */
export interface Vocabulary {
  readonly tags: ReadonlySet<string>;
  /**
   * The name of a timer as the author wrote it: `prepareTimeout`, or `1000`. Timers that can run at
   * the same time get different names by adding the state, as in `1000 in lights.red`.
   */
  timerName(timer: Pick<Timer, 'id'>): string;
  /**
   * Checks that the chart has the state that a property refers to.
   *
   * @param value - The argument of `matches`: `prepared`, `open.idle`, `{ open: 'idle' }`.
   * @param asker - The subject of the error. Default: `A property`.
   * @throws FaultlineError `FL301` when the chart does not have the state.
   */
  requireState(value: unknown, asker?: string): void;
}

/**
 * Collects the names of a chart's states, tags and timers.
 *
 * @param name - The name that errors use for a chart without an id.
 */
export function vocabularyOf(chart: AnyStateMachine, name = unnamed): Vocabulary {
  const nodes = nodesOf(chart);
  const names = timerNames(chart);
  const taken = new Set(names.values());
  return {
    tags: new Set(nodes.flatMap(({ tags }) => tags)),
    timerName: ({ id }) =>
      names.get(id) ?? (taken.has(id) ? `raise ${id}` : id.split(timerNameEnd, 1)[0]!),
    requireState: (value, asker = 'A property') => {
      for (const path of pathsOf(value))
        requirePath(chart, path, chart.id === unnamed ? name : chart.id, asker);
    },
  };
}

/**
 * Separates the name of a child actor's timer from the rest of its id. This character sorts before
 * all others, so ids sort like names.
 */
export const timerNameEnd = '\0';

/** The names of the timers, by id. */
const timerNames = memoize((chart: AnyStateMachine): ReadonlyMap<string, string> => {
  const timers = nodesOf(chart).flatMap((node) =>
    node.after.map(({ eventType, delay }) => ({ node, id: eventType as string, delay })),
  );
  return new Map(
    timers.map(({ node, id, delay }) => {
      const isShared = timers.some(
        (other) => other.delay === delay && other.node !== node && canBeTogether(other.node, node),
      );
      const place = node.path.length === 0 ? node.key : node.path.join('.');
      return [id, isShared ? `${String(delay)} in ${place}` : String(delay)];
    }),
  );
});

/** Whether two states can be active at the same time. */
export function canBeTogether(left: AnyStateNode, right: AnyStateNode): boolean {
  const leftPath = [left, ...ancestorsOf(left)];
  const commonAncestor = [right, ...ancestorsOf(right)].find((node) => leftPath.includes(node));
  return commonAncestor === left || commonAncestor === right || commonAncestor?.type === 'parallel';
}

/** The states that contain a state, the innermost first. */
export function ancestorsOf({ parent }: AnyStateNode): readonly AnyStateNode[] {
  return parent === undefined ? [] : [parent, ...ancestorsOf(parent)];
}

/** The paths of the states in a state value, each from the root. */
function pathsOf(value: unknown): string[][] {
  if (typeof value === 'string') return [value.split('.')];
  if (typeof value !== 'object' || value === null) return [[String(value)]];
  return Object.entries(value).flatMap(([key, inside]) => {
    const below = pathsOf(inside);
    return below.length === 0 ? [[key]] : below.map((path) => [key, ...path]);
  });
}

function requirePath(
  chart: AnyStateMachine,
  path: readonly string[],
  name: string,
  asker: string,
): void {
  let node = chart.root as AnyStateNode;
  for (const key of path) {
    // A history state is never active: entering it activates other states.
    const children = childrenOf(node).filter(({ type }) => type !== 'history');
    const child = children.find((candidate) => candidate.key === key);
    if (child === undefined) {
      const names = children.map((candidate) => candidate.key).join(', ');
      throw new FaultlineError(
        'FL301',
        `${asker} asks whether chart "${name}" is in state "${path.join('.')}", but the chart has no such state.`,
        `use ${names || `"${node.key}", which has no states inside`}.`,
      );
    }
    node = child;
  }
}

/**
 * The maximum number of microsteps in one step. More than this count as an infinite loop, which
 * takes 100 ms to find. A stepper allows fewer once it has found such a loop.
 */
const microstepsMax = 5000;

/** The id that XState gives a chart without one. */
export const unnamed = '(machine)';

/**
 * Copies a chart for exploration: the copy stops instead of looping forever, and refuses
 * asynchronous guards. The options of the author's chart stay unchanged.
 *
 * @param name - The name that errors use for a chart without an id.
 * @param result - Decides what the chart's guards return. By default, the policy of the process
 * decides.
 */
export function readyToExplore(
  chart: AnyStateMachine,
  name = unnamed,
  result?: GuardResult,
): AnyStateMachine {
  if (!('implementations' in chart)) {
    throw new FaultlineError(
      'FL608',
      `The chart "${name}" was not made with XState 5: Faultline needs ${oldestXState.join('.')} or newer, but not XState 6.`,
      'run npm install xstate@5 in the project of this chart.',
    );
  }
  const machine = chart.provide({}) as AnyStateMachine;
  // The ids of the states are already set, so only errors read the id of the chart.
  if (machine.id === unnamed) machine.id = name;
  const given = machine.options.maxIterations ?? Infinity;
  machine.options = { ...machine.options, maxIterations: Math.min(given, microstepsMax) };
  wrapGuards(machine, nodesOf(machine), result);
  // A context given as a value instead of a function is shared by all processes.
  const { context } = machine.config as { readonly context?: unknown };
  deepFreeze(context);
  noteConstant(context);
  return machine;
}

/**
 * Refuses charts that cannot be explored because they contain duplicate state ids, or names without
 * an implementation.
 *
 * Local steps detect what only shows at run time, such as reading the clock or changing the context
 * in place.
 *
 * @throws FaultlineError `FL210` for a missing guard, effect, delay or actor, `FL211` for a
 *   duplicate state id or an initial state that does not exist.
 */
export function checkRestrictions(chart: AnyStateMachine): void {
  requireXState5(chart.config, chart.id, chart.implementations);
  const ids = new Set<string>();
  for (const node of nodesOf(chart)) {
    if (ids.has(node.id)) {
      throw new FaultlineError(
        'FL211',
        `Two states of chart "${chart.id}" have the id "${node.id}".`,
        'give one of them another id, or none.',
      );
    }
    ids.add(node.id);
    const [missing] = missingNames(chart, node);
    if (missing === undefined) continue;
    throw new FaultlineError(
      'FL210',
      `${placeOf(node)} uses the ${kinds[missing.section]} "${missing.name}", which is not implemented.`,
      implementing(missing.section, missing.name),
    );
  }
}

/** All state nodes of a chart in document order, the root first. */
export function nodesOf(chart: AnyStateMachine): readonly AnyStateNode[] {
  return nodesBelow(chart.root as AnyStateNode);
}

/**
 * A state and all states inside it, in document order. Cached, because each step of a process with
 * actors needs the list.
 */
export const nodesBelow = memoize((node: AnyStateNode): readonly AnyStateNode[] => [
  node,
  ...childrenOf(node).flatMap((child) => nodesBelow(child)),
]);

/** The transitions of a state: those on events, and then the eventless ones. */
export function transitionsFrom({
  transitions,
  always = [],
}: AnyStateNode): readonly AnyTransitionDefinition[] {
  return [...transitions.values(), always].flat();
}

/** The actions of a state on entry, on exit and in its transitions. */
export function actionsOf(node: AnyStateNode): readonly unknown[] {
  return [...node.entry, ...node.exit, ...transitionsFrom(node).flatMap(({ actions }) => actions)];
}

/** The child states of a state, in document order. */
function childrenOf(node: AnyStateNode): readonly AnyStateNode[] {
  if (Object.hasOwn((node.config.states ?? {}) as object, '__proto__')) {
    throw new FaultlineError(
      'FL211',
      `${placeOf(node)} has a state called "__proto__", a name that XState cannot store.`,
      'give it another name.',
    );
  }
  return Object.values(node.states as Record<string, AnyStateNode>);
}

/**
 * The initial transition of a compound state. XState resolves it only on access.
 *
 * @throws FaultlineError `FL211` when the initial state does not exist.
 */
export function startOf(node: AnyStateNode): AnyStateNode['initial'] {
  try {
    return node.initial;
  } catch {
    const { initial } = node.config as { readonly initial?: unknown };
    throw new FaultlineError(
      'FL211',
      `${placeOf(node)} starts in "${String(initial)}", which is not one of its states: ${Object.keys(node.states).join(', ')}.`,
      'set "initial" to one of these names.',
    );
  }
}

function placeOf({ key, machine, parent }: AnyStateNode): string {
  return parent === undefined ? `Chart "${machine.id}"` : `State "${key}" of chart "${machine.id}"`;
}

/** The kinds of names that a chart can use, and what errors call them. */
const kinds = { actions: 'action', guards: 'guard', delays: 'delay', actors: 'actor' } as const;

type Section = keyof typeof kinds;
type Implementations = Readonly<Record<Section, Readonly<Record<string, unknown>>>>;

/** A name that a state uses and nothing implements. */
export interface MissingName {
  readonly section: Section;
  readonly name: string;
}

/** The names that a state uses and the chart doesn't implement. */
export function missingNames(chart: AnyStateMachine, node: AnyStateNode): readonly MissingName[] {
  const implementations = chart.implementations as Implementations;
  const missing: MissingName[] = [];
  /** Looks up the implementation of a name. Inline code is returned as it is. */
  const find = (section: Section, used: unknown): unknown => {
    const name = typeof used === 'object' && used !== null ? (used as BuiltIn).type : used;
    if (typeof name !== 'string') return used;
    if (Object.hasOwn(implementations[section], name)) return implementations[section][name];
    missing.push({ section, name });
    return undefined;
  };
  const findGuard = (guard: unknown): void => {
    const test = guard === undefined ? undefined : find('guards', guard);
    if (typeof test === 'function') (test as BuiltIn).guards?.forEach(findGuard);
  };
  const effects = [...actionsOf(node), ...(node.type === 'compound' ? startOf(node).actions : [])];
  for (const effect of effects) {
    const code = find('actions', effect);
    if (typeof code !== 'function') continue;
    const { type = '', delay, src } = code as BuiltIn;
    // XState implements `after` as an entry effect that raises an event after a delay.
    if (type === actionTypes.raise && typeof delay === 'string') find('delays', delay);
    if (type === actionTypes.spawnChild && typeof src === 'string') find('actors', src);
  }
  for (const { guard } of transitionsFrom(node)) findGuard(guard);
  for (const { src } of node.invoke) {
    if (isNamed(src)) find('actors', src);
  }
  return missing;
}

/** The properties that XState stores on its built-in effects and guards. */
interface BuiltIn {
  readonly type?: string;
  readonly delay?: unknown;
  readonly src?: unknown;
  /** The guards that `and`, `or` or `not` combines. */
  readonly guards?: readonly unknown[];
}

/** Whether a chart names any actor that it may invoke or spawn. */
export const hasActors = memoize(
  (chart: AnyStateMachine): boolean =>
    Object.keys(chart.implementations.actors).length > 0 ||
    nodesOf(chart).some(({ invoke }) => invoke.length > 0),
);

/** The logic of an actor that a state invokes, by its position in the state. */
export function invokedLogic(chart: AnyStateMachine, node: AnyStateNode, index: number): unknown {
  const { src } = node.invoke[index] as { readonly src: unknown };
  return isNamed(src) ? chart.implementations.actors[src] : inlineLogic(node, index);
}

/** The logic of the actors that a chart names in `setup`, and of those that it invokes. */
export function actorLogicOf(chart: AnyStateMachine): readonly unknown[] {
  const invoked = nodesOf(chart).flatMap((node) =>
    node.invoke.map((_, index) => invokedLogic(chart, node, index)),
  );
  return [...Object.values<unknown>(chart.implementations.actors), ...invoked];
}

function inlineLogic({ config }: AnyStateNode, index: number): unknown {
  const { invoke } = config as { readonly invoke?: unknown };
  const declared = (Array.isArray(invoke) ? invoke[index] : invoke) as { readonly src?: unknown };
  return declared.src;
}

/** Whether XState's effect of this type acts on an actor. */
export function isActorEffect(type: string): boolean {
  const { sendTo, spawnChild, stopChild } = actionTypes;
  return type === sendTo || type === spawnChild || type === stopChild;
}

/** Whether a chart may react to events of this type in any of its states. */
export function hears(chart: AnyStateMachine, type: string): boolean {
  // An `always` is tried after every event, and its guard may read that event.
  if (nodesOf(chart).some(({ always }) => (always?.length ?? 0) > 0)) return true;
  return (chart.events as readonly string[]).some((name) => matchesType(name, type));
}

/**
 * Whether a transition's event descriptor matches an event type. In XState, `lock.*` matches `lock`
 * too.
 */
export function matchesType(name: string, type: string): boolean {
  if (name === type || name === '*') return true;
  return name.endsWith('.*') && `${type}.`.startsWith(name.slice(0, -1));
}

/** The same snapshot, with the state nodes of another copy of the chart. */
export function inMachine(
  snapshot: AnyMachineSnapshot,
  machine: AnyStateMachine,
): AnyMachineSnapshot {
  if (snapshot.machine === machine) return snapshot;
  const { active, history } = placesIn(snapshot);
  // Look the states up by path, not by id: XState doesn't find "app.door.closed" if "app.door" is
  // the id of the machine.
  const nodesInMachine = (nodes: readonly AnyStateNode[]) =>
    nodes.map(({ path }) =>
      path.reduce((node, key) => node.states[key] as AnyStateNode, machine.root as AnyStateNode),
    );
  return withPlaces(snapshot, machine, {
    active: nodesInMachine(active),
    history: Object.fromEntries(
      Object.entries(history).map(([id, nodes]) => [id, nodesInMachine(nodes)]),
    ),
  });
}

/** For each state, whether it or one of its ancestors has a transition for an event type. */
const typesHeard = new WeakMap<AnyStateNode, Map<string, boolean>>();

/**
 * Whether the active states have a transition for events of this type, regardless of guards. If
 * not, the event calls none of the author's functions, except through an `always`.
 */
export function hearsIn(snapshot: AnyMachineSnapshot, type: string): boolean {
  const { active } = placesIn(snapshot);
  const heard = (configurationOf(active).heard ??= new Map<string, boolean>());
  let isHeard = heard.get(type);
  if (isHeard === undefined) heard.set(type, (isHeard = hearsAtAny(active, type)));
  return isHeard;
}

function hearsAtAny(nodes: readonly AnyStateNode[], type: string): boolean {
  return nodes.some((node) => hearsAt(node, type));
}

/**
 * Whether XState may evaluate a guard when it selects the transitions for an event of this type.
 */
export function hasGuardFor(snapshot: AnyMachineSnapshot, type: string): boolean {
  const isGuarded = (node: AnyStateNode | undefined): boolean =>
    node !== undefined &&
    ([...node.transitions].some(
      ([name, all]) => matchesType(name, type) && all.some(({ guard }) => guard !== undefined),
    ) ||
      isGuarded(node.parent));
  return placesIn(snapshot).active.some(isGuarded);
}

/**
 * Whether a state or one of its ancestors has a transition for events of this type, regardless of
 * guards.
 */
export function hearsAt(node: AnyStateNode, type: string): boolean {
  let types = typesHeard.get(node);
  if (types === undefined) typesHeard.set(node, (types = new Map<string, boolean>()));
  const known = types.get(type);
  if (known !== undefined) return known;
  // After entering a history state, XState may leave a parent out of the active states but still
  // searches it for transitions.
  const hears =
    [...node.transitions.keys()].some((name) => matchesType(name, type)) ||
    (node.parent !== undefined && hearsAt(node.parent, type));
  types.set(type, hears);
  return hears;
}

/** The named delays of a chart that are constant, in milliseconds. */
export function constantDelays({ implementations }: AnyStateMachine): ReadonlyMap<string, number> {
  const delays = Object.entries(implementations.delays) as readonly [string, unknown][];
  return new Map(
    delays.flatMap(([name, delay]) => (typeof delay === 'number' ? [[name, delay] as const] : [])),
  );
}

/**
 * The longest tick that divides the delays of these charts. 0 without timers, NaN if a delay isn't
 * a constant whole number.
 */
export function tickOfDelays(charts: readonly AnyStateMachine[]): number {
  const delays = [...new Set(charts)].flatMap((chart) => {
    const named = constantDelays(chart);
    return nodesOf(chart).flatMap(({ after }) =>
      after.map(({ delay }) => Number(named.get(String(delay)) ?? delay)),
    );
  });
  return delays.every(Number.isInteger) ? delays.reduce(greatestCommonDivisor, 0) : NaN;
}

/** Computes the greatest common divisor with Euclid's algorithm. */
export function greatestCommonDivisor(one: number, other: number): number {
  return other === 0 ? one : greatestCommonDivisor(other, one % other);
}

let isEveryWriteChecked = false;

/**
 * Checks every step, instead of a sample, for writes to frozen data that throw no error. Call it
 * after loading code that isn't in strict mode, where such writes are silently ignored.
 */
export function noticeAllWrites(isOn = true): void {
  isEveryWriteChecked = isOn;
}

/**
 * Whether every step is checked for writes to frozen data that throw no error. See
 * {@link noticeAllWrites}.
 */
export function noticesAllWrites(): boolean {
  return isEveryWriteChecked;
}

/**
 * Formats XState's state value for people: `open.idle`, or each region of a parallel state:
 * `door.open, lamp.off`. A crashed process, whose value is null, is `down`.
 */
export function stateText(value: unknown): string {
  if (value === null) return 'down';
  return pathsOf(value)
    .map((path) => path.join('.'))
    .join(', ');
}
