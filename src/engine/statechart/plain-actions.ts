import type { AnyStateMachine } from 'xstate';
import { FaultlineError } from '../../errors.ts';
import { isActor } from './actor-tree.ts';
import { nodesOf } from './chart.ts';
import { outsideMark } from './outside-actor.ts';
import type { Executable } from './repeated-step.ts';
import { placeText, type Place } from './sandbox.ts';

/** An action that is a plain function, such as `console.log`. XState calls it and ignores its result. */
export type PlainAction = (...given: never[]) => unknown;

/** For each chart, the plain functions that its steps would have called, by name. */
const assumedOf = new WeakMap<AnyStateMachine, Set<string>>();

/** The plain functions that the chart's steps would have called so far, by name. */
export function assumedIn(chart: AnyStateMachine): ReadonlySet<string> {
  const known = assumedOf.get(chart) ?? new Set<string>();
  assumedOf.set(chart, known);
  return known;
}

/**
 * Records that a step would have called a plain function. The function is not called: a check assumes
 * that it does nothing to the protocol.
 *
 * @param place - `isSingle`: see `Surroundings`.
 * @param action - `type` is the name that XState gives the action.
 * @param owner - The chart whose action it is, if that isn't the chart of the process.
 * @throws FaultlineError `FL205` when the function takes `self` or `system`, with which it can send
 * events.
 */
export function assumeInert(
  place: Place & { readonly isSingle?: boolean | undefined },
  { type, exec, info }: Pick<Executable, 'type' | 'info'> & { readonly exec: PlainAction },
  owner = place.chart,
): void {
  const taken = actorTakenBy(exec);
  const { chart, isSingle } = place;
  // The input of a single machine is made up. What it uses as an actor is one outside, unless it runs the actor itself.
  // What it sends to itself can arrive at any moment anyway.
  const isOwn = taken !== undefined && !['self', 'system'].includes(taken);
  if (taken === undefined || isSingle === true) {
    const isLost = isOwn && isActorIn(info.context, taken);
    const name = nameIn(owner, type, exec);
    (assumedIn(chart) as Set<string>).add(
      isLost ? `${name} (what it sends to ${taken} is lost)` : name,
    );
    return;
  }
  throw new FaultlineError(
    'FL205',
    `${placeText(place)} runs ${actionText(type)} that takes "${taken}": the checker cannot see what it sends.`,
    `let it be an action of XState: ${replacements[taken] ?? `sendTo(({ context }) => ${taken}, { type: '…' })`}.`,
  );
}

const replacements: Readonly<Record<string, string>> = {
  self: "raise({ type: '…' })",
  system: "sendTo(({ system }) => system.get('…'), { type: '…' })",
};

/** Whether code such as `context.jobs[0]` refers to an actor of the machine itself. */
function isActorIn(context: Executable['info']['context'], code = ''): boolean {
  const [, key] = /^context\??\.(\w+)/.exec(code) ?? [];
  if (key === undefined) return true;
  const has = (value: unknown): boolean => {
    if (typeof value !== 'object' || value === null) return false;
    if (isActor(value)) return outsideMark(value) === undefined;
    return Object.values(value).some(has);
  };
  return has(context[key]);
}

/** What XState calls a function without a name. JavaScript names one after the key that it is written under. */
const unnamed: ReadonlySet<string> = new Set(['', '(anonymous)', 'actions', 'entry', 'exit']);

function actionText(type: string): string {
  return unnamed.has(type) ? 'a function' : `the action "${type}", a function`;
}

/** For each inline function, the state whose action it is. */
const placesOf = new WeakMap<AnyStateMachine, ReadonlyMap<unknown, string>>();

function nameIn(chart: AnyStateMachine, type: string, exec: PlainAction): string {
  if (!unnamed.has(type)) return type;
  const places = placesOf.get(chart) ?? placesIn(chart);
  placesOf.set(chart, places);
  return `a function in ${places.get(exec) ?? chart.id}`;
}

function placesIn(chart: AnyStateMachine): ReadonlyMap<unknown, string> {
  return new Map(
    nodesOf(chart).flatMap((node) => {
      const transitions = [...[...node.transitions.values()].flat(), ...(node.always ?? [])];
      const actions = [...node.entry, ...node.exit, ...transitions.flatMap((one) => one.actions)];
      const place = node.path.length === 0 ? chart.id : node.path.join('.');
      return actions.map((action): readonly [unknown, string] => [action, place]);
    }),
  );
}

/**
 * The argument through which a function can reach actors: `self`, `system` or a reference in the context. Read from its source,
 * because calling the function may have effects. Undefined when it takes neither.
 */
function actorTakenBy(action: PlainAction): string | undefined {
  const source = Function.prototype.toString.call(action).replace(commentsAndTexts, '');
  // Data can't send anything, so this is an actor.
  const [, receiver] = /\b(context(?:\??\.\w+|!|\[[^\]]*\])+?)!?\??\.send\s*\(/.exec(source) ?? [];
  if (receiver !== undefined) return receiver;
  const parameter = firstParameter.exec(source)?.groups?.parameter ?? '';
  const asKey = /[{,]\s*(self|system)\s*[,:=}]/;
  if (parameter.startsWith('{')) return asKey.exec(parameter)?.[1];
  const name = parameter.replaceAll('$', '\\$');
  if (name === '') return undefined;
  const field = new RegExp(`(?<![\\w$.])${name}\\s*\\??\\.\\s*(self|system)\\b`).exec(source)?.[1];
  const taken = new RegExp(`(\\{[^{}]*\\})\\s*=\\s*${name}(?![\\w$.])`).exec(source)?.[1] ?? '';
  return field ?? asKey.exec(taken)?.[1];
}

const firstParameter =
  /^(?:async\b)?\s*(?:function\b\s*\*?)?\s*(?:[\w$]+\s*(?=\())?\(?\s*(?<parameter>[\w$]+|\{[^)]*)/;

const commentsAndTexts = /\/\*[^]*?\*\/|\/\/.*|'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"/g;
