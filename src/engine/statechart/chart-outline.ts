import * as xstate from 'xstate';
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { nodesOf, startOf, stateText, unnamed } from './chart.ts';
import { codeText, shortExpression, type CodeText } from '../functions/code-text.ts';
import { partsOf, type ChartPart } from './parts.ts';
import { actionTypes, actorEvents, isAfter, stateDoneType } from '../xstate.ts';
import { isRecord } from '../../protocol/records.ts';
import { expressionsOf } from '../../protocol/send.ts';

/** A chart as data for drawing: its states and arrows as text, without code. */
export interface ChartOutline {
  readonly id: string;
  /** In document order, the root first. */
  readonly states: readonly OutlineState[];
  /** In document order. */
  readonly arrows: readonly OutlineArrow[];
  /**
   * The paths of the states that the main path visits, from `meta.faultline.mainPath`; left out
   * without that.
   */
  readonly mainPath?: readonly string[];
  /**
   * The events that an automaton draws apart from the normal case, by the title of their part, from
   * `meta.faultline.subprotocols`; left out without that.
   */
  readonly subprotocols?: Readonly<Record<string, readonly string[]>>;
}

/** A state of a chart. It may contain other states. */
export interface OutlineState {
  /** The path from the root: `working.waiting`. Empty for the root. */
  readonly path: string;
  /** The last name of the path: `waiting`. */
  readonly key: string;
  /** The path of the parent state; null for the root. */
  readonly parent: string | null;
  /** The type of the state node. */
  readonly kind: 'atomic' | 'compound' | 'parallel' | 'final' | 'shallow history' | 'deep history';
  /**
   * The path of the initial state of a compound state, or of the default target of a history state.
   * Null for other kinds.
   */
  readonly initial: string | null;
  readonly tags: readonly string[];
  readonly entry: readonly string[];
  readonly exit: readonly string[];
  /** The actors that run while the state is active; left out when there are none. */
  readonly invokes?: readonly OutlineActor[];
  /**
   * Only for the root: the state machines that the chart names and can spawn; left out when there
   * are none.
   */
  readonly spawns?: readonly OutlineActor[];
  /** The author's description. */
  readonly description: string | null;
  /**
   * Shorter texts for the entry and exit actions, for pictures; left out when they are the same as
   * `entry` and `exit`.
   */
  readonly names?: Pick<OutlineState, 'entry' | 'exit'>;
}

/** An actor that a chart runs. */
export interface OutlineActor {
  /**
   * The name of the actor's logic in the chart. For inline logic, the id of the invocation, if it
   * has one.
   */
  readonly name: string;
  /** The id of the actor's chart, or null if the actor isn't a state machine. */
  readonly chart: string | null;
}

/** A transition of a chart. */
export interface OutlineArrow {
  /** The position in the chart, in the format of {@link ChartPart}: `prepared.on.commit[1]`. */
  readonly name: string;
  /** What triggers the transition. */
  readonly kind: 'event' | 'after' | 'always' | 'done';
  /** The type of the event, or the delay: `commit`, `1000`. Empty for the other kinds. */
  readonly trigger: string;
  readonly guard: string | null;
  readonly effects: readonly string[];
  /** The path of the state that declares the transition. */
  readonly source: string;
  /** Empty when the transition changes no state and only runs its effects. */
  readonly targets: readonly string[];
  /**
   * Whether the transition leaves and re-enters its source even if the target is the source or
   * inside it.
   */
  readonly reenters: boolean;
  readonly description: string | null;
  /**
   * Shorter texts for the guard and the effects, for pictures; left out when they are the same as
   * `guard` and `effects`.
   */
  readonly names?: Pick<OutlineArrow, 'guard' | 'effects'>;
}

/**
 * Extracts the states and arrows of a chart for drawing. Inline functions are all called "a
 * function", so that the outline is the same in a browser, whose code is minified.
 *
 * @throws FaultlineError `FL211` when an initial state does not exist.
 */
export function chartOutline(chart: AnyStateMachine): ChartOutline {
  return outlineOf(chart, () => undefined);
}

/**
 * Like {@link chartOutline}, but shows the code of inline functions: `[context.retries > 3]`. Use
 * it for code that is not minified. States and arrows with more code than a picture can show also
 * have `names`.
 *
 * @throws FaultlineError `FL211` when an initial state does not exist.
 */
export function outlineWithCode(chart: AnyStateMachine): ChartOutline {
  return outlineOf(chart, codeText);
}

type ReadCode = typeof codeText;

function outlineOf(chart: AnyStateMachine, read: ReadCode): ChartOutline {
  const meta = chart.root.meta as { faultline?: Readonly<Record<string, unknown>> } | undefined;
  const { mainPath, subprotocols } = meta?.faultline ?? {};
  const guards = partsOf(chart).map(({ transition }) => transition?.guard);
  const listOf = (names: unknown) => [names].flat().map(String);
  return {
    id: `${chart.id as string | number}`,
    states: nodesOf(chart).map((node) => outlineState(node, read)),
    arrows: partsOf(chart).flatMap((part) => outlineArrow(part, read, guards)),
    ...(mainPath !== undefined && { mainPath: listOf(mainPath) }),
    ...(isRecord(subprotocols) && {
      subprotocols: Object.fromEntries(
        Object.entries(subprotocols).map(([title, events]) => [title, listOf(events)]),
      ),
    }),
  };
}

function outlineState(node: AnyStateNode, read: ReadCode): OutlineState {
  const { key, parent, tags, entry, exit, description } = node;
  const invokes = invokedBy(node).map(actorOf);
  const spawns = parent === undefined ? spawnedBy(node.machine).map(actorOf) : [];
  // XState stores an `after` as an entry effect that starts its timer and an exit effect that stops
  // it.
  const onEntry = entry.filter((effect) => !isTimerEffect(effect));
  const onExit = exit.filter((effect) => !isTimerEffect(effect));
  const texts = {
    entry: onEntry.map((effect) => effectText(effect, read)),
    exit: onExit.map((effect) => effectText(effect, read)),
  };
  return {
    path: pathOf(node),
    // The root's key is the machine's id, which XState doesn't require to be a string.
    key: `${key as string | number}`,
    parent: parent === undefined ? null : pathOf(parent),
    kind: kindOf(node),
    initial: initialOf(node),
    tags,
    ...texts,
    ...(invokes.length > 0 && { invokes }),
    ...(spawns.length > 0 && { spawns }),
    description: description ?? null,
    ...(read === codeText &&
      namesUnlike(texts, { entry: effectNames(onEntry), exit: effectNames(onExit) })),
  };
}

function namesUnlike<Texts>(texts: Texts, names: Texts): { readonly names?: Texts } {
  return JSON.stringify(texts) === JSON.stringify(names) ? {} : { names };
}

/** The effects that have a name, or that are built in and say what they do: `raise NEXT`. */
function effectNames(effects: readonly unknown[]): readonly string[] {
  return effects.flatMap((effect) => {
    const plain = effectText(effect, () => undefined);
    const isCode = plain === inlineFunction || plain === 'enqueueActions';
    return isCode ? [] : effectText(effect, shortExpression);
  });
}

function kindOf({ type, history }: AnyStateNode): OutlineState['kind'] {
  if (type !== 'history') return type;
  return history === 'deep' ? 'deep history' : 'shallow history';
}

function initialOf(node: AnyStateNode): string | null {
  if (node.type === 'compound') return pathOf(startOf(node).target[0] as AnyStateNode);
  if (node.type !== 'history') return null;
  const { target } = node.config as { readonly target?: string };
  const parentNode = node.parent as AnyStateNode;
  // Without a default target, a history state leads to the initial state of its parent.
  if (target === undefined) return initialOf(parentNode);
  if (target.startsWith('#')) return pathOf(node.machine.getStateNodeById(target));
  return [...parentNode.path, target].join('.');
}

function outlineArrow(
  { name, node, transition }: ChartPart,
  read: ReadCode,
  guards: readonly unknown[],
): readonly OutlineArrow[] {
  if (transition === undefined) return [];
  const { guard, actions } = transition;
  const guardAs = (reader: ReadCode) =>
    guard === undefined ? null : guardText(guard, reader, guards);
  const texts = {
    guard: guardAs(read),
    effects: actions.map((action) => effectText(action, read)),
  };
  return [
    {
      name,
      ...triggerOf(node, transition),
      ...texts,
      source: pathOf(node),
      targets: (transition.target ?? []).map(pathOf),
      reenters: transition.reenter,
      description: transition.description ?? null,
      ...(read === codeText &&
        namesUnlike(texts, { guard: guardAs(shortExpression), effects: effectNames(actions) })),
    },
  ];
}

function triggerOf(
  node: AnyStateNode,
  { eventType }: AnyTransitionDefinition,
): Pick<OutlineArrow, 'kind' | 'trigger'> {
  const { id, after } = node;
  const delayed = after.find((other) => other.eventType === eventType);
  if (delayed !== undefined) return { kind: 'after', trigger: String(delayed.delay) };
  if (eventType === '') return { kind: 'always', trigger: '' };
  if (eventType === stateDoneType(id)) return { kind: 'done', trigger: '' };
  return { kind: 'event', trigger: actorEventText(node, String(eventType)) ?? String(eventType) };
}

/**
 * Formats an event of an invoked actor: `load done`; `load (avatar) done` if its state invokes
 * `load` more than once.
 */
function actorEventText(node: AnyStateNode, eventType: string): string | undefined {
  const names = invokedBy(node);
  const texts = node.invoke.flatMap(({ id }, index) => {
    const { onDone, onError, onSnapshot } = actorEvents(id);
    const words = { [onDone]: 'done', [onError]: 'error', [onSnapshot]: 'snapshot' };
    if (words[eventType] === undefined) return [];
    const { name, logic } = names[index]!;
    const isRepeated =
      names.filter((other) => other.name === name && other.logic === logic).length > 1;
    const which = isRepeated ? ` (${[node.config.invoke].flat()[index]?.id ?? index + 1})` : '';
    return [`${name}${which} ${words[eventType]}`];
  });
  return texts[0];
}

function actorOf({ name, logic }: NamedLogic): OutlineActor {
  return { name, chart: chartIdOf(logic) ?? null };
}

/** What an actor runs, and its name. */
export interface NamedLogic {
  readonly name: string;
  readonly logic: unknown;
}

/** The actors that a state invokes, with the names that pictures give them. */
export function invokedBy(node: AnyStateNode): readonly NamedLogic[] {
  // XState replaces inline logic by a name; only the author's declaration still has it.
  const { invoke: declared = [] } = node.config as { readonly invoke?: unknown };
  const sources = [declared].flat() as readonly { readonly src?: unknown; readonly id?: string }[];
  const actors = node.machine.implementations.actors as Readonly<Record<string, unknown>>;
  return node.invoke.map((_, index) => {
    const { src, id } = sources[index] ?? {};
    if (typeof src === 'string') return { name: src, logic: actors[src] };
    return { name: id ?? chartIdOf(src) ?? 'actor', logic: src };
  });
}

/**
 * The state machines that a chart can spawn: those that it names and doesn't invoke. Logic that an
 * inline function spawns without a name is unknown.
 */
function spawnedBy(chart: AnyStateMachine): readonly NamedLogic[] {
  const invoked = new Set(
    nodesOf(chart).flatMap((node) => invokedBy(node).map(({ logic }) => logic)),
  );
  return Object.entries(chart.implementations.actors as Readonly<Record<string, unknown>>)
    .filter(([, logic]) => chartIdOf(logic) !== undefined && !invoked.has(logic))
    .map(([name, logic]) => ({ name, logic }));
}

/** A chart, and the names of the charts that run within it. */
export interface RelatedChart {
  readonly outline: ChartOutline;
  /**
   * The state machines that the chart invokes or spawns. Maps the name in the chart's picture to
   * the machine's name among all related charts.
   */
  readonly children: ReadonlyMap<string, string>;
}

/**
 * The outlines of some charts, and of the state machines that they invoke or spawn. Each gets a
 * unique name.
 *
 * @param outlineChart - Makes the outline of one chart.
 * @throws FaultlineError `FL211` when an initial state does not exist.
 */
export function relatedCharts(
  charts: ReadonlyMap<string, AnyStateMachine>,
  outlineChart: (chart: AnyStateMachine) => ChartOutline = outlineWithCode,
): ReadonlyMap<string, RelatedChart> {
  const names = new Map([...charts].map(([name, chart]) => [chart, name]));
  const found = new Map<string, RelatedChart>();
  const taken = new Set(charts.keys());
  const pending = [...charts];
  for (const [name, chart] of pending) {
    const children = new Map<string, string>();
    const ambiguous = new Set<string>();
    for (const actor of [...nodesOf(chart).flatMap(invokedBy), ...spawnedBy(chart)]) {
      if (chartIdOf(actor.logic) === undefined) continue;
      const child = actor.logic as AnyStateMachine;
      const known = names.get(child) ?? freeName(actor.name, name, taken);
      if (!names.has(child)) pending.push([known, child]);
      names.set(child, known);
      taken.add(known);
      if (children.has(actor.name) && children.get(actor.name) !== known) ambiguous.add(actor.name);
      children.set(actor.name, known);
    }
    for (const actor of ambiguous) children.delete(actor);
    const outline = outlineChart(chart);
    found.set(name, {
      outline: chart.id === unnamed ? renamedOutline(outline, name) : outline,
      children,
    });
  }
  return found;
}

/** The same chart under another name. */
export function renamedOutline(outline: ChartOutline, name: string): ChartOutline {
  const [root, ...states] = outline.states as [OutlineState, ...OutlineState[]];
  return { ...outline, id: name, states: [{ ...root, key: name }, ...states] };
}

function freeName(name: string, parent: string, taken: ReadonlySet<string>): string {
  return taken.has(name) ? freeName(`${parent}.${name}`, parent, taken) : name;
}

function pathOf({ path }: AnyStateNode): string {
  return path.join('.');
}

/** The properties that XState stores on its built-in effects and guards. */
interface BuiltIn {
  readonly name: string;
  readonly type?: string;
  readonly event?: unknown;
  readonly assignment?: unknown;
  readonly id?: unknown;
  readonly sendId?: unknown;
  readonly delay?: unknown;
  readonly to?: unknown;
  readonly src?: unknown;
  readonly actorRef?: unknown;
  readonly collect?: unknown;
  readonly value?: unknown;
  readonly label?: unknown;
  readonly guards?: readonly unknown[];
  readonly stateValue?: unknown;
}

/** Describes an effect briefly: by its name, or by its code if it is inline. */
export function effectText(effect: unknown, read: ReadCode): string {
  if (typeof effect !== 'function') return namedText(effect);
  const { type, event, assignment, sendId, collect, label, delay } = effect as unknown as BuiltIn;
  switch (type) {
    case actionTypes.assign: {
      const keys = isRecord(assignment) ? Object.keys(assignment) : codeOf(assignment, read)?.keys;
      return words('assign', keys?.join(', '));
    }
    case actionTypes.raise:
      return words('raise', eventName(event, read), delayNote(delay));
    case actionTypes.emit:
      return words('emit', eventName(event, read));
    case actionTypes.cancel:
      return words('cancel', textOf(sendId, read));
    case actionTypes.log:
      return words('log', textOf(label, read));
    case actionTypes.enqueueActions:
      return textOf(collect, read) ?? 'enqueueActions';
    case undefined:
      return functionText(effect, read);
    default:
      return actorEffectText(effect, read);
  }
}

/** Describes an effect on another actor. */
function actorEffectText(
  { type = '', to, event, src, id, actorRef, delay }: BuiltIn,
  read: ReadCode,
): string {
  switch (type) {
    case actionTypes.sendTo:
      return words(sendText(to, event, read), delayNote(delay));
    case actionTypes.spawnChild: {
      const name = typeof src === 'string' ? src : chartIdOf(src);
      return words('spawn', name === unnamed ? textOf(id, read) : name);
    }
    case actionTypes.stopChild:
      return words('stop', actorName(actorRef, read));
    default:
      return type;
  }
}

/**
 * The note for a delayed effect. It leaves out the duration, which may come from a generated
 * argument.
 */
function delayNote(delay: unknown): string | undefined {
  return delay === undefined ? undefined : '(delayed)';
}

function textOf(value: unknown, read: ReadCode): string | undefined {
  return typeof value === 'string' ? value : codeOf(value, read)?.text;
}

function words(...texts: readonly (string | undefined)[]): string {
  return texts.filter((text) => text !== undefined && text !== '').join(' ');
}

function codeOf(code: unknown, read: ReadCode): CodeText | undefined {
  return typeof code === 'function' ? read(code as (...args: never[]) => unknown) : undefined;
}

/** Describes a `sendTo`, such as `send NEXT to parent`. Unknown parts are left out. */
function sendText(to: unknown, event: unknown, read: ReadCode): string {
  const receiver = actorName(to, read);
  const name = eventName(event, read);
  if (receiver === undefined || receiver === '') return words('send', name);
  return name === 'event' ? `forward to ${receiver}` : words('send', name, 'to', receiver);
}

/** The name of an actor: its id, or `form` for `({ context }) => context.form`. */
function actorName(actor: unknown, read: ReadCode): string | undefined {
  if (typeof actor === 'string') return actor.replace(/^#_/, '');
  const text = codeOf(actor, read)?.text;
  return text?.replace(/^context\./, '').replace(/^system\.get\('(.*)'\)$/, '$1');
}

/** The type of an event, or the code that computes it if it isn't constant. */
function eventName(event: unknown, read: ReadCode): string | undefined {
  const type = isRecord(event) ? event.type : event;
  if (typeof type === 'string') return type;
  // Don't show the code of `send` and `reply`. It is Faultline's own, and tells the reader nothing.
  if (typeof event === 'function' && expressionsOf(event) !== undefined) return undefined;
  const { type: known, text } = codeOf(event, read) ?? {};
  return known ?? (text?.startsWith('{') === true ? undefined : text);
}

function chartIdOf(logic: unknown): string | undefined {
  if (!isRecord(logic) || !('root' in logic)) return undefined;
  // A machine with nothing but a context stands in for an actor that the program provides.
  const isIdle = Object.keys(logic.config as object).join() === 'context';
  return isIdle ? undefined : String(logic.id);
}

/** The name of a function, or its code if it has no name. */
function functionText(code: unknown, read: ReadCode): string {
  const { name } = code as BuiltIn;
  // JavaScript names an inline function after its key.
  if (!keysOfCode.has(name)) return name;
  const text = codeOf(code, read)?.text ?? '';
  return text === '' ? inlineFunction : text;
}

/** The text that an outline shows for an anonymous function whose code isn't available. */
export const inlineFunction = 'a function';

const keysOfCode = new Set(['', 'actions', 'entry', 'exit', 'guard']);

/** Whether an effect starts or stops the timer of an `after`. */
export function isTimerEffect(effect: unknown): boolean {
  if (typeof effect !== 'function') return false;
  const { id, sendId } = effect as unknown as BuiltIn;
  return isAfter(id) || isAfter(sendId);
}

/**
 * Describes a guard briefly: by its name, by the guards that it combines, or by its code.
 *
 * @param beside - All guards that are shown together. A name that they combine with different
 *   computed parameters gets a number for each.
 */
export function guardText(
  guard: unknown,
  read: ReadCode = () => undefined,
  beside: readonly unknown[] = [guard],
): string {
  const combined = beside.filter((one) => typeof one === 'function').flatMap(operandsIn);
  const computed = combined.filter(hasComputedParams);
  const textOf = (part: unknown): string => {
    if (hasComputedParams(part)) return numberedName(part, computed);
    if (typeof part !== 'function') return namedText(part);
    const { guards, stateValue } = part as unknown as BuiltIn;
    if (stateValue !== undefined) return `in ${stateText(stateValue)}`;
    if (guards === undefined) return functionText(part, read);
    const combinator = combinatorOf(part)!;
    const inside = guards.map((one) => {
      const text = textOf(one);
      return isCombined(one) || looserOperators[combinator].test(text) ? `(${text})` : text;
    });
    return combinator === 'not' ? `not ${inside.join(' ')}` : inside.join(` ${combinator} `);
  };
  return textOf(guard);
}

/** The operators in code that would seem to apply after a combinator, if there were no parentheses. */
const looserOperators = {
  and: /^(?!not ).*(?:\|\|| \?)/,
  or: /^(?!not ).* \?/,
  not: /[|&<>]| \?|[!=]=| (?:[-+*/%]|in|instanceof) |^in .*,/,
} satisfies Record<Combinator, RegExp>;

/** The guards inside `and`, `or` and `not`, at any depth. */
function operandsIn(guard: unknown): readonly unknown[] {
  const { guards } = typeof guard === 'function' ? (guard as Partial<BuiltIn>) : {};
  return guards?.flatMap(operandsIn) ?? [guard];
}

interface ComputedGuard {
  readonly type: string;
  readonly params: unknown;
}

function hasComputedParams(guard: unknown): guard is ComputedGuard {
  return isRecord(guard) && typeof guard.params === 'function';
}

function numberedName({ type, params }: ComputedGuard, all: readonly ComputedGuard[]): string {
  const alike = [...new Set(all.filter((one) => one.type === type).map((one) => one.params))];
  return alike.length > 1 && alike.includes(params) ? `${type}#${alike.indexOf(params) + 1}` : type;
}

function isCombined(guard: unknown): boolean {
  return typeof guard === 'function' && ((guard as Partial<BuiltIn>).guards?.length ?? 0) > 1;
}

/** A name with its constant parameters. Parameters computed by a function are unknown here. */
function namedText(named: unknown): string {
  if (typeof named === 'string') return named;
  const { type, params } = named as { readonly type: string; readonly params?: unknown };
  if (params === undefined || typeof params === 'function') return type;
  return `${type}(${isRecord(params) ? fieldsText(params) : valueText(params)})`;
}

function fieldsText(fields: Readonly<Record<string, unknown>>): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${valueText(value)}`)
    .join(', ');
}

function valueText(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** The ways in which XState combines guards. */
export type Combinator = 'and' | 'or' | 'not';

/**
 * Maps XState's functions for `and`, `or` and `not` to these names. It is built on first use, so
 * that an XState version without them gets a clear error first.
 */
let combinators: ReadonlyMap<unknown, Combinator> | undefined;

/** The way in which a guard combines others; undefined when it combines none. */
export function combinatorOf(guard: unknown): Combinator | undefined {
  // Compare the functions themselves: a minifier changes their names.
  combinators ??= new Map([
    [checkOf(xstate.and([])), 'and'],
    [checkOf(xstate.or([])), 'or'],
    [checkOf(xstate.not(() => true)), 'not'],
  ]);
  return combinators.get(checkOf(guard));
}

/** The function that XState calls to evaluate a built-in guard. Each kind of guard has one. */
function checkOf(guard: unknown): unknown {
  return typeof guard === 'function' && 'check' in guard ? guard.check : guard;
}
