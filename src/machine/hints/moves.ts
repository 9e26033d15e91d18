import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { codeText } from '../../outline/code-text.ts';
import { nodesOf } from '../../statechart/chart.ts';
import { getOrMake } from '../../system/merging.ts';
import { partsOf } from '../../statechart/parts.ts';
import { actionTypes, handlerOf } from '../../statechart/xstate.ts';
import { stateName } from '../structure.ts';

/** A fact about a machine that may be a mistake, or intended. */
export interface Hint {
  readonly state: string | null;
  /** The event types concerned. */
  readonly names: readonly string[];
  /** A sentence without a capital and a period. */
  readonly text: string;
}

/** A transition, and what can be read off its code. */
export interface Move {
  readonly source: AnyStateNode;
  /** What XState calls its event. Empty for `always`. */
  readonly type: string;
  /** What people call it: `SUBMIT`, `after 450`, `onDone`. */
  readonly event: string;
  /** The states that it names. Empty if it only runs its effects. */
  readonly target: readonly AnyStateNode[];
  readonly reenters: boolean;
  readonly guard: unknown;
  readonly effects: readonly Effect[];
}

type Code = (...given: never[]) => unknown;

/** An action. */
export interface Effect {
  /** Undefined for a function without a name. */
  readonly name: string | undefined;
  readonly code: Code;
  /** The parts of the context that it assigns, as far as its code says. */
  readonly assigns: readonly string[];
}

/** The properties that XState stores on its own effects and guards. */
interface BuiltIn {
  readonly type?: unknown;
  readonly assignment?: unknown;
}

/** All transitions of a chart, in document order. */
export function movesOf(chart: AnyStateMachine): readonly Move[] {
  return partsOf(chart).flatMap(({ node, transition }) => {
    if (transition === undefined) return [];
    const { target = [], reenter, guard, actions } = transition;
    const type = transition.eventType as string;
    return [
      {
        source: node,
        type,
        event: eventName(node, type),
        target,
        reenters: reenter,
        guard,
        effects: effectsIn(chart, actions),
      },
    ];
  });
}

/** What people call an event. */
function eventName(node: AnyStateNode, type: string): string {
  const timer = node.after.find(({ eventType }) => eventType === type);
  if (timer !== undefined) return `after ${String(timer.delay)}`;
  return handlerOf(type) ?? type;
}

/** Finds the code of actions that may be named. */
export function effectsIn(chart: AnyStateMachine, actions: readonly unknown[]): readonly Effect[] {
  const known = chart.implementations.actions as Readonly<Record<string, unknown>>;
  return actions.flatMap((action) => {
    const named = typeof action === 'function' ? undefined : nameOf(action);
    const code = named === undefined ? action : known[named];
    if (typeof code !== 'function') return [];
    return [{ name: named, code: code as Code, assigns: assignedBy(code as Code) }];
  });
}

function nameOf(action: unknown): string | undefined {
  const { type } = (typeof action === 'string' ? { type: action } : (action ?? {})) as BuiltIn;
  return typeof type === 'string' ? type : undefined;
}

/** Whether an effect is a plain function, whose result XState ignores. */
export function isPlain({ code }: Effect): boolean {
  return (code as BuiltIn).type === undefined;
}

function assignedBy(code: Code): readonly string[] {
  const { type, assignment } = code as BuiltIn;
  if (type !== actionTypes.assign) return [];
  if (typeof assignment === 'function') return codeText(assignment as Code)?.keys ?? [];
  return Object.keys(assignment as object);
}

/** The source text of an effect, with that of the functions in it. */
export function sourceOf({ code }: Pick<Effect, 'code'>): string {
  const { assignment } = code as BuiltIn;
  const assigned: readonly unknown[] = Object.values(assignment ?? {});
  const own: readonly unknown[] = Object.values(code);
  const functions = [code, assignment, ...assigned, ...own].filter(
    (one) => typeof one === 'function',
  );
  return [...new Set(functions)].map((one) => one.toString()).join('\n');
}

/** The states without states inside, except final ones. */
export function openLeaves(chart: AnyStateMachine): readonly AnyStateNode[] {
  return nodesOf(chart).filter(({ type, path }) => type === 'atomic' && path.length > 0);
}

/** `a, b and c`. */
export function listed(names: readonly string[]): string {
  const all = [...new Set(names)];
  return all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
}

/** The place of a transition in a sentence: `SUBMIT in editing`. */
export function placeOf({ event, source }: Move): string {
  return source.path.length === 0 ? event : `${event} in ${stateName(source)}`;
}

/** The items by key, in order. */
export function groupedBy<Key, Item>(
  items: readonly Item[],
  keyOf: (item: Item) => Key,
): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) getOrMake(groups, keyOf(item), () => []).push(item);
  return groups;
}
