import type { AnyStateMachine } from 'xstate';
import { codeText } from '../../engine/statechart/code-text.ts';
import { nodesOf } from '../../engine/statechart/chart.ts';
import { eventTypesOf } from '../../engine/statechart/event-types.ts';
import { stateName } from '../structure.ts';
import { isAsFirst, isEmpty, type SeenSteps } from './steps.ts';
import {
  effectsIn,
  isOpaque,
  isPlainFunction,
  listed,
  transitionPlace,
  sourceOf,
  type ChartAction,
  type Hint,
  type Transition,
} from '../transitions.ts';

/** Actions whose code doesn't fit the place in which they run. */
export function effectHints(chart: AnyStateMachine, moves: readonly Transition[]): readonly Hint[] {
  return [
    ...ignoredResults(chart, moves),
    ...otherEvents(chart, moves),
    ...mixedOrder(moves),
    ...unusedNames(chart, moves),
  ];
}

/** An action where it runs. */
interface Placed {
  readonly effect: ChartAction;
  readonly state: string;
  readonly place: string;
}

function placedEffects(chart: AnyStateMachine, moves: readonly Transition[]): readonly Placed[] {
  return [
    ...nodesOf(chart).flatMap((node) =>
      (['entry', 'exit'] as const).flatMap((kind) =>
        effectsIn(chart, node[kind]).map((effect) => {
          return { effect, state: stateName(node), place: `${kind} of ${stateName(node)}` };
        }),
      ),
    ),
    ...moves.flatMap((move) =>
      move.effects.map((effect) => {
        return { effect, state: stateName(move.source), place: transitionPlace(move) };
      }),
    ),
  ];
}

function effectName({ effect, place }: Placed): string {
  return effect.name ?? `the function in ${place}`;
}

/** Plain functions that return new values for the context: XState only takes them from `assign`. */
function ignoredResults(chart: AnyStateMachine, moves: readonly Transition[]): readonly Hint[] {
  const all = placedEffects(chart, moves);
  const { context } = chart.config as { readonly context?: unknown };
  const parts = new Set([
    ...(typeof context === 'object' && context !== null ? Object.keys(context) : []),
    ...(typeof context === 'function' ? (codeText(context as () => unknown)?.keys ?? []) : []),
    ...all.flatMap(({ effect }) => effect.assigns),
  ]);
  return all.flatMap((placed) => {
    const keys = isPlainFunction(placed.effect) ? (codeText(placed.effect.code)?.keys ?? []) : [];
    if (keys.length === 0 || !keys.every((key) => parts.has(key))) return [];
    const text = `${effectName(placed)} returns ${listed(keys)}, which changes nothing without assign`;
    return [{ state: placed.state, names: [], text }];
  });
}

/** The event types that code compares with. */
function typesTested(source: string): readonly string[] {
  const compared = [...source.matchAll(/\bevent\.type\s*[!=]==?\s*["'`]([^"'`]+)/g)];
  const asserted = [...source.matchAll(/\bassertEvent\w*\(\s*event\s*,\s*\[?([^)\]]+)/g)];
  return [
    ...compared.map(([, type]) => type!),
    ...asserted.flatMap(([, list]) =>
      [...list!.matchAll(/["'`]([^"'`]+)/g)].map(([, one]) => one!),
    ),
  ];
}

/** Actions and guards that ask for another event than the one with which they run. */
function otherEvents(chart: AnyStateMachine, moves: readonly Transition[]): readonly Hint[] {
  const { named } = eventTypesOf(chart);
  const stays = new Set(
    nodesOf(chart).flatMap((node) =>
      [...effectsIn(chart, node.entry), ...effectsIn(chart, node.exit)].map(({ code }) => code),
    ),
  );
  const uses = new Map<ChartAction['code'], Transition[]>();
  for (const move of moves) {
    for (const { code } of move.effects) uses.set(code, [...(uses.get(code) ?? []), move]);
  }
  return [...uses].flatMap(([code, places]) => {
    const source = sourceOf({ code });
    const tested = typesTested(source);
    const types = places.map(({ type }) => type);
    const isOpen =
      stays.has(code) ||
      types.some((type) => type === '' || type.endsWith('*')) ||
      /\bevent\.type\s*[!=]==?\s*[^"'`\s=]/.test(source);
    if (tested.length === 0 || isOpen || types.some((type) => tested.includes(type))) return [];
    const move = places[0]!;
    const name = move.effects.find((effect) => effect.code === code)?.name ?? 'a function';
    const unknown = tested.every((type) => !named.includes(type)) ? ', an unknown event' : '';
    const text = `${name} runs on ${listed(places.map(({ event }) => event))}, but asks for ${listed(tested)}${unknown}`;
    return [{ state: stateName(move.source), names: types, text }];
  });
}

/** Actions that read a part of the context before one transition changes it, and after another one has. */
function mixedOrder(moves: readonly Transition[]): readonly Hint[] {
  const orders = new Map<
    ChartAction['code'],
    Map<string, { before?: Transition; after?: Transition }>
  >();
  for (const move of moves) {
    for (const [index, effect] of move.effects.entries()) {
      if (!isPlainFunction(effect)) continue;
      const source = sourceOf(effect);
      for (const [other, { assigns }] of move.effects.entries()) {
        const read = assigns.filter((part) => new RegExp(`\\bcontext\\.${part}\\b`).test(source));
        for (const part of read) {
          const known =
            orders.get(effect.code) ??
            new Map<string, { before?: Transition; after?: Transition }>();
          const order = known.get(part) ?? {};
          orders.set(effect.code, known.set(part, order));
          order[other < index ? 'after' : 'before'] ??= move;
        }
      }
    }
  }
  return [...orders].flatMap(([code, parts]) =>
    [...parts].flatMap(([part, { before, after }]) => {
      if (before === undefined || after === undefined) return [];
      const name = after.effects.find((effect) => effect.code === code)?.name ?? 'a function';
      const text = `${name} reads ${part} after ${transitionPlace(after)} has changed it, but before ${transitionPlace(before)} does`;
      return [{ state: stateName(after.source), names: [after.event], text }];
    }),
  );
}

/** Parts of the context that are empty at first and that no action fills. More than a few belong to a sketch of a machine. */
export function neverFilled(
  chart: AnyStateMachine,
  moves: readonly Transition[],
  seen: SeenSteps,
): readonly Hint[] {
  const first = seen.start.snapshot.context as Readonly<Record<string, unknown>>;
  const effects = placedEffects(chart, moves).map(({ effect }) => effect);
  const isOpen = effects.some(isOpaque);
  const assigned = new Set(effects.flatMap(({ assigns }) => assigns));
  const isAllSeen = moves.every(({ name }) => seen.isTaken(name));
  const staysEmpty = (part: string) =>
    !assigned.has(part) || (isAllSeen && seen.steps.every(({ to }) => isAsFirst(to, part, seen)));
  const empty = Object.keys(first).filter((part) => isEmpty(first[part]) && staysEmpty(part));
  if (isOpen || assigned.size === 0 || empty.length === 0 || empty.length > emptyMax) return [];
  const verb = empty.length === 1 ? 'stays' : 'stay';
  return [
    { state: null, names: [], text: `${listed(empty)} ${verb} empty in every visited state` },
  ];
}

const emptyMax = 2;

/** More unused names than this belong to a collection that several machines share. */
const unusedMax = 2;

/** Guards and actions that are implemented, but that nothing uses. */
function unusedNames(chart: AnyStateMachine, moves: readonly Transition[]): readonly Hint[] {
  const { guards, actions } = chart.implementations as Readonly<
    Record<'guards' | 'actions', Readonly<Record<string, unknown>>>
  >;
  const code = [
    ...moves.map(({ guard }) => guard),
    ...nodesOf(chart).flatMap(({ config }) => config as unknown),
    ...Object.values(guards),
    ...Object.values(actions),
  ];
  const texts = new Set<string>();
  noteTexts(code, texts);
  const isUsed = (name: string) => texts.has(name);
  const unused = (['guard', 'action'] as const).flatMap((kind) =>
    Object.keys(kind === 'guard' ? guards : actions)
      .filter((name) => !isUsed(name))
      .map((name) => `the ${kind} ${name}`),
  );
  if (unused.length === 0 || unused.length > unusedMax) return [];
  return [{ state: null, names: [], text: `nothing uses ${listed(unused)}` }];
}

/** Collects the texts in a value, and those in the code of its functions. */
function noteTexts(value: unknown, texts: Set<string>, seen = new Set<unknown>()): void {
  if (typeof value === 'string') texts.add(value);
  const isObject = typeof value === 'object' && value !== null;
  if ((!isObject && typeof value !== 'function') || seen.has(value)) return;
  seen.add(value);
  if (typeof value === 'function') {
    for (const [, text] of value.toString().matchAll(/["'`]([^"'`\n]+)["'`]/g)) texts.add(text!);
  }
  for (const [key, part] of Object.entries(value)) {
    if (key !== 'context') noteTexts(part, texts, seen);
  }
}
