import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { codeText } from '../../engine/functions/code-text.ts';
import {
  refersTo,
  parseFunction,
  type ParsedFunction,
} from '../../engine/functions/function-source.ts';
import { partsOf } from '../../engine/statechart/parts.ts';
import { actionTypes, handlerOf, ownCodeFields } from '../../engine/xstate.ts';
import { stateName } from './structure.ts';

/** A transition of a chart, with the facts that its code shows without being run. */
export interface Transition {
  /** The position of the transition in the chart, such as `prepared.on.commit[1]`. */
  readonly name: string;
  readonly source: AnyStateNode;
  /** XState's type for the transition's event. Empty for `always`. */
  readonly type: string;
  /** The transition's event as a report names it: `SUBMIT`, `after 450`, `onDone`. */
  readonly event: string;
  /** The target states. Empty if the transition only runs its actions. */
  readonly target: readonly AnyStateNode[];
  readonly reenters: boolean;
  readonly guard: unknown;
  readonly effects: readonly ChartAction[];
}

type Code = (...given: never[]) => unknown;

/** An action of a chart, with its implementation and the fields of the context that it assigns. */
export interface ChartAction {
  /** The name under which the chart refers to the action. Undefined for an inline function. */
  readonly name: string | undefined;
  readonly code: Code;
  /** The fields of the context that the action assigns, as far as its code shows them. */
  readonly assigns: readonly string[];
}

/**
 * The properties that XState stores on its built-in actions and guards, such as `assign(…)` and
 * `and([…])`.
 */
interface BuiltIn {
  readonly type?: unknown;
  readonly assignment?: unknown;
  readonly guards?: readonly unknown[];
  readonly params?: unknown;
}

/** All transitions of a chart, in document order. */
export function transitionsOf(chart: AnyStateMachine): readonly Transition[] {
  return partsOf(chart).flatMap(({ name, node, transition }) => {
    if (transition === undefined) return [];
    const { target = [], reenter, guard, actions } = transition;
    const type = transition.eventType as string;
    return [
      {
        name,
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

/**
 * The name of an event for a report, such as `after 450` or `onDone` in place of XState's internal
 * type.
 */
function eventName(node: AnyStateNode, type: string): string {
  const timer = node.after.find(({ eventType }) => eventType === type);
  if (timer !== undefined) return `after ${String(timer.delay)}`;
  return handlerOf(type) ?? type;
}

/**
 * Resolves a list of actions, each given by name or inline, to their implementations. Actions
 * without one are left out.
 */
export function effectsIn(
  chart: AnyStateMachine,
  actions: readonly unknown[],
): readonly ChartAction[] {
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

/** Whether an action is a plain function, whose result XState ignores. */
function isPlainFunction({ code }: Pick<ChartAction, 'code'>): boolean {
  return (code as BuiltIn).type === undefined;
}

function assignedBy(code: Code): readonly string[] {
  const { type, assignment } = code as BuiltIn;
  if (type !== actionTypes.assign) return [];
  if (typeof assignment !== 'function') return Object.keys(assignment as object);
  // The assigned keys are only certain if the function returns a single object literal, which has
  // no computed keys and spreads only `context`.
  const { results = [] } = parseFunction(assignment) ?? {};
  const [result] = results;
  const isClosed =
    results.length === 1 &&
    result?.type === 'ObjectExpression' &&
    result.properties.every((field) =>
      field.type === 'Property' ? !field.computed : refersTo(field.argument, 'context'),
    );
  return isClosed ? (codeText(assignment as Code)?.keys ?? []) : [];
}

/** Whether an action may change the context, and its code doesn't say which fields. */
export function isOpaque({ code, assigns }: ChartAction): boolean {
  return (
    assigns.length === 0 && /\.(?:assign|enqueueActions)$/.test(String((code as BuiltIn).type))
  );
}

/** The user's functions in an action, such as the callback of an `assign`. */
export function functionsIn(effect: Pick<ChartAction, 'code'>): readonly ParsedFunction[] {
  const { code } = effect;
  const assigned: readonly unknown[] = Object.values((code as BuiltIn).assignment ?? {});
  const given = Object.entries<unknown>({ ...code }).filter(
    ([key]) => !ownCodeFields.includes(key),
  );
  const values = isPlainFunction(effect)
    ? [code]
    : [...assigned, ...given.map(([, value]) => value)];
  return values.flatMap((value) => parseFunction(value) ?? []);
}

/** The user's functions in a guard, including those of nested guards and of computed parameters. */
export function guardFunctions(chart: AnyStateMachine, guard: unknown): readonly ParsedFunction[] {
  const known = chart.implementations.guards as Readonly<Record<string, unknown>>;
  // The loop also visits the nested guards that it adds to this set.
  const all = new Set([guard]);
  for (const one of all) {
    const { guards = [], params } = (one ?? {}) as BuiltIn;
    for (const inside of [...guards, params, known[nameOf(one) ?? '']]) all.add(inside);
  }
  const isOwn = (one: unknown) => typeof one === 'function' && !('check' in one);
  return [...all].filter(isOwn).flatMap((code) => parseFunction(code) ?? []);
}

/** Joins distinct names for a sentence: `a, b and c`. */
export function listed(names: readonly string[]): string {
  const all = [...new Set(names)];
  return all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
}

/** The place of a transition in a sentence: `SUBMIT in editing`. */
export function transitionPlace({ event, source }: Transition): string {
  return source.path.length === 0 ? event : `${event} in ${stateName(source)}`;
}
