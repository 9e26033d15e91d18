import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { knownKind, type ActorKind } from '../../engine/statechart/actor-logic.ts';
import { nodesOf, unnamed } from '../../engine/statechart/chart.ts';
import { invokedBy, type ChartOutline } from '../../engine/statechart/chart-outline.ts';
import {
  dottedName,
  isCallOf,
  parseFunction,
  stringIn,
  unwrap,
  type SyntaxNode,
} from '../../engine/functions/function-source.ts';
import { partsOf } from '../../engine/statechart/parts.ts';
import { actionTypes, isMachine } from '../../engine/xstate.ts';
import { listInlineFunctions } from './inline-code.ts';

/** An actor that a machine invokes, spawns, or only names. */
export interface DescribedActor {
  readonly name: string;
  /**
   * The kind of the actor's logic, such as a promise. Undefined if the application provides the
   * logic, or if it is custom logic.
   */
  readonly kind?: ActorKind | undefined;
  /** The paths of the states that invoke it. */
  readonly states: readonly string[];
  /**
   * Whether an action or the initial context is known to spawn the actor. Code that computes the
   * actor's name may do so unnoticed.
   */
  readonly isSpawned: boolean;
  /** If the actor is a machine, the `key` of that machine's description. */
  readonly machine?: string | undefined;
}

/**
 * Looks up the value of a variable that a function uses, such as `child` or `machines.child`.
 *
 * @param isCalled - Whether the variable is a factory, so that the machine which it makes is wanted
 *   instead.
 */
export type FindLogic = (code: object, variable: string, isCalled: boolean) => unknown;

/** What the user's source files reveal about the actors of a machine, beyond its configuration. */
interface ActorSources {
  /**
   * For each state, by its path: the name of the variable that each of its `invoke`s has as `src`,
   * if any.
   */
  readonly invoked: ReadonlyMap<string, readonly (string | undefined)[]>;
  readonly identifyChild: (
    machine: AnyStateMachine,
    actor: string,
  ) => { readonly key: string; readonly title: string };
  readonly findLogic: FindLogic;
}

interface Use {
  readonly name: string;
  readonly logic: unknown;
  readonly state?: string;
  readonly isSpawned?: boolean;
}

/**
 * Finds the actors of a machine. One without an id is named after its variable or its state.
 *
 * @returns The actors; the data for drawing the chart, with the actors' names; and for each action
 *   `spawnChild`, the name of its actor.
 */
export function describeActors(
  machine: AnyStateMachine,
  outline: ChartOutline,
  { invoked, identifyChild, findLogic }: ActorSources,
) {
  const named = machine.implementations.actors as Readonly<Record<string, unknown>>;
  const use = (source: unknown, fallback: string): Use => {
    if (typeof source === 'string') return { name: source, logic: named[source] };
    const name = isMachine(source) ? identifyChild(source, fallback).title : fallback;
    return { name, logic: source };
  };
  const stateName = ({ key, parent }: AnyStateNode) => (parent === undefined ? outline.id : key);
  const invocations = nodesOf(machine).flatMap((node) => {
    const state = node.path.join('.');
    const declared = [node.config.invoke ?? []].flat() as readonly Declared[];
    return invokedBy(node).map(({ name, logic }, index) => {
      const { src, id } = declared[index] ?? {};
      const hasName = typeof src === 'string' || id !== undefined;
      const own = invoked.get(state)?.[index] ?? stateName(node);
      return { ...(hasName ? { name, logic } : use(logic, own)), state, before: name };
    });
  });
  const spawns = new Map<unknown, Use>();
  const inCode: Use[] = [];
  for (const [action, place] of actionsIn(machine, stateName)) {
    const { type, src, id, systemId } = Object(action) as Declared;
    const given = [id, systemId].find((text) => typeof text === 'string');
    if (type === actionTypes.spawnChild) spawns.set(action, use(src, given ?? place));
    for (const code of listInlineFunctions(action)) {
      const spawned = spawnedIn(code, findLogic);
      inCode.push(...spawned.map(({ source, name }) => use(source, name ?? place)));
    }
  }
  const uses: readonly Use[] = [
    ...invocations,
    ...[...spawns.values(), ...inCode].map((spawned) => ({ ...spawned, isSpawned: true })),
    ...Object.entries(named).map(([name, logic]) => ({ name, logic })),
  ];
  const actors = [...Map.groupBy(uses, ({ name }) => name).values()]
    .flatMap((sameName) => [...Map.groupBy(sameName, ({ logic }) => logic).values()])
    .map((same): DescribedActor => {
      const { name, logic } = same[0]!;
      return {
        name,
        kind: isMachine(logic) ? 'machine' : knownKind(logic),
        states: [...new Set(same.flatMap(({ state }) => state ?? []))],
        isSpawned: same.some(({ isSpawned }) => isSpawned),
        machine: isMachine(logic) ? identifyChild(logic, name).key : undefined,
      };
    });
  return {
    actors,
    outline: withActorNames(
      outline,
      Map.groupBy(invocations, ({ state }) => state),
    ),
    spawns: new Map([...spawns].map(([action, { name }]) => [action, name])),
  };
}

/** The fields that name the actor in an `invoke` or in a `spawnChild` action. */
type Declared = Partial<Record<'type' | 'src' | 'id' | 'systemId', unknown>>;

/**
 * All actions of a machine, and its `context` function. Each comes with its own name or its state's
 * name, after which an anonymous actor that it spawns is named.
 */
function actionsIn(
  machine: AnyStateMachine,
  stateName: (node: AnyStateNode) => string,
): readonly (readonly [action: unknown, place: string])[] {
  const within = (node: AnyStateNode, actions: readonly unknown[]) =>
    actions.map((action) => [action, stateName(node)] as const);
  const { root, config, implementations } = machine;
  return [
    ...within(root as AnyStateNode, typeof config.context === 'function' ? [config.context] : []),
    ...nodesOf(machine).flatMap((node) => within(node, [...node.entry, ...node.exit])),
    ...partsOf(machine).flatMap(({ node, transition }) => within(node, transition?.actions ?? [])),
    ...Object.entries<unknown>(implementations.actions).map(
      ([name, action]) => [action, name] as const,
    ),
  ];
}

/**
 * The actors that a function passes to `spawn` or `enqueue.spawnChild`, each with the name of the
 * variable that holds it.
 */
function spawnedIn(code: object, findLogic: FindLogic) {
  const parsed = parseFunction(code);
  return (parsed?.nodes ?? []).flatMap((node): { source: unknown; name?: string | undefined }[] => {
    const [first] = isCallOf(node, 'spawn', 'spawnChild') ? node.arguments : [];
    if (first === undefined) return [];
    const text = stringIn(first);
    if (text !== undefined) return [{ source: text }];
    const logic = withoutProvide(first);
    const isCalled = logic.type === 'CallExpression';
    const variable = dottedName(isCalled ? logic.callee : logic);
    const source = variable === undefined ? undefined : findLogic(code, variable, isCalled);
    // A call of `spawn` only counts if its argument is XState actor logic, because Node also has a
    // function `spawn`, which starts a program.
    const isLogic = typeof source === 'object' && source !== null && 'transition' in source;
    // The bundler names a default export after its file: `cabin_default`.
    const name = variable
      ?.split('.')
      .at(-1)
      ?.replace(/_default\d*$/, '');
    return isLogic ? [{ source, name }] : [];
  });
}

function withoutProvide(expression: SyntaxNode): SyntaxNode {
  const node = unwrap(expression);
  const callee = isCallOf(node, 'provide') ? node.callee : undefined;
  return callee?.type === 'MemberExpression' ? withoutProvide(callee.object) : node;
}

/**
 * Puts the names of the invoked actors into the data for drawing a chart, also in the events of
 * their transitions.
 */
function withActorNames(
  outline: ChartOutline,
  invocations: ReadonlyMap<string, readonly { readonly name: string; readonly before: string }[]>,
): ChartOutline {
  const states = outline.states.map((state) => {
    const invokes = state.invokes?.map(({ chart }, index) => {
      const { name } = invocations.get(state.path)![index]!;
      return { name, chart: chart === unnamed ? name : chart };
    });
    return invokes === undefined ? state : { ...state, invokes };
  });
  const arrows = outline.arrows.map((arrow) => {
    const place = /^\.?invoke(?:\[(\d+)\])?\./.exec(arrow.name.slice(arrow.source.length));
    const actor = place && invocations.get(arrow.source)?.[Number(place[1] ?? 0)];
    if (!actor) return arrow;
    return { ...arrow, trigger: actor.name + arrow.trigger.slice(actor.before.length) };
  });
  return { ...outline, states, arrows };
}
