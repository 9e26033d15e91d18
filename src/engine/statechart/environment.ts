import type { AnyMachineSnapshot, AnyStateMachine, AnyStateNode, EventObject } from 'xstate';
import { memoize } from '../../base/maps.ts';
import { FaultlineError } from '../../base/errors.ts';
import { typesHeardBy } from '../functions/event-types.ts';
import { hasCode } from '../functions/function-source.ts';
import type { ActorAnswers } from '../../protocol/role.ts';
import { explorable } from './actor-logic.ts';
import type { Answer } from './answer.ts';
import { actorLogicOf, canBeTogether, hearsIn, nodesOf } from './chart.ts';
import type { ActorTree, RestingActor } from './local-state.ts';
import { assumeIn } from './plain-actions.ts';
import type { Undeclared } from './undeclared.ts';
import { actorEvents, isMachine, isNamed, placesIn } from '../xstate.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { strictPolicy, type ProcessPolicy } from '../../protocol/policy.ts';

/** The possible actions of a process's environment, as its role declares them. */
export interface DeclaredEnvironment {
  /** The answers of the actors, by name or source. */
  readonly actors?: Readonly<Record<string, ActorAnswers>> | undefined;
  /**
   * The events that the process receives from outside. By default, its callback actors can send
   * these events, too.
   */
  readonly stimuli?: readonly EventObject[] | undefined;
  readonly policy: ProcessPolicy;
  /** The declaration of the process, if a function chooses its stimuli. */
  readonly chooser?: ProcessDeclaration | undefined;
}

/** The environment of a process, or that of a chart without a role. */
export function environmentOf(
  declared: Partial<DeclaredEnvironment & Pick<ProcessDeclaration, 'chooseStimuli'>>,
): DeclaredEnvironment {
  const { actors, stimuli, policy = strictPolicy(), chooseStimuli } = declared;
  return { actors, stimuli, policy, chooser: chooseStimuli && (declared as ProcessDeclaration) };
}

/**
 * Lists the possible next actions of the environment's actors.
 *
 * @param chart - The chart of the root.
 */
export function answersIn(
  chart: AnyStateMachine,
  tree: ActorTree,
  surroundings: DeclaredEnvironment,
): readonly Answer[] {
  const { policy } = surroundings;
  const names = actorNames(tree);
  return tree.actors.flatMap((actor, index): readonly Answer[] => {
    const { kind, sendsItself = false } = explorable(actor.logic);
    if (!actor.isRunning || kind === 'reducer') return [];
    const name = names[index]!;
    if (kind === 'machine') {
      if (index === 0 || actor.machineSnapshot === undefined) return [];
      const received = declaredEvents(surroundings, tree, index, 'receives') ?? [];
      const events = policy.childEvents(actor.machineSnapshot, received);
      return events.map((value) => ({ actor: name, outcome: 'receives', value }));
    }
    const assume = (text: string) => void (policy.listsOmittedEvents && assumeIn(chart, text));
    if (sendsItself) assume(`what ${name} sends`);
    const declared = declaredFor(surroundings, tree, index);
    const parent = tree.actors[actor.parent]!.machineSnapshot;
    const isHeard = (type: string) => parent === undefined || hearsIn(parent, type);
    const answers = (
      outcome: Answer['outcome'],
      values: readonly unknown[] | undefined,
      byDefault: boolean,
    ) =>
      values?.map((value): Answer => ({ actor: name, outcome, value })) ??
      (byDefault ? [{ actor: name, outcome } as const] : []);
    const sends = (): readonly Answer[] => {
      const events = declaredEvents(surroundings, tree, index, 'sends') ?? [];
      const named =
        parent === undefined || declared?.sends !== undefined ? [] : typesHeardBy(parent.machine);
      if (named.length > 0 && readsOtherEvents(parent!))
        assume(`other types of events from ${name}`);
      const bare = named.filter((type) => !events.some((event) => event.type === type));
      return [...events, ...bare.map((type) => ({ type }))]
        .filter(({ type }) => isHeard(type))
        .map((value): Answer => ({ actor: name, outcome: 'sends', value }));
    };
    const mayFail = isHeard(actorEvents(actor.id).onError);
    if (!mayFail && declared?.error === undefined && kind !== 'callback') {
      (neverFailing(chart) as Set<string>).add(name);
    }
    const fails = answers('error', declared?.error, mayFail);
    switch (kind) {
      case 'promise':
        return [...answers('done', declared?.done, true), ...fails];
      case 'observable':
        return [
          ...answers('next', declared?.next, actor.isSynced),
          ...answers('done', undefined, true),
          ...fails,
        ];
      case 'events':
        return [...sends(), ...answers('done', undefined, true), ...fails];
      case 'callback':
        return sends();
    }
  });
}

/**
 * Whether an active state has a wildcard transition with a guard or an action, which may
 * distinguish any two event types.
 */
function readsOtherEvents(snapshot: AnyMachineSnapshot): boolean {
  return placesIn(snapshot).active.some(({ transitions }) =>
    [...transitions].some(
      ([type, all]) =>
        type.endsWith('*') &&
        all.some(({ guard, actions }) => guard !== undefined || actions.length > 0),
    ),
  );
}

/** The answers that the role declares for an actor: by its full name, its id or its source. */
function declaredFor(
  { actors: declared }: DeclaredEnvironment,
  tree: ActorTree,
  index: number,
): ActorAnswers | undefined {
  if (declared === undefined) return undefined;
  const { id, src } = tree.actors[index]!;
  const names = [actorNames(tree)[index]!, id, ...(typeof src === 'string' ? [src] : [])];
  const name = names.find((one) => Object.hasOwn(declared, one));
  return name === undefined ? undefined : declared[name];
}

/**
 * The events that a callback is declared to send, or a child machine to receive. By default, a
 * callback of the root can send the stimuli of the process.
 */
export function declaredEvents(
  surroundings: DeclaredEnvironment,
  tree: ActorTree,
  index: number,
  outcome: 'sends' | 'receives',
): readonly EventObject[] | undefined {
  const declared = declaredFor(surroundings, tree, index)?.[outcome];
  if (outcome === 'receives') return declared;
  return declared ?? (tree.actors[index]!.parent === 0 ? surroundings.stimuli : undefined);
}

/**
 * Describes the values of an observable for which the role declares none, so that reading them can
 * be reported. Undefined for other actors.
 */
export function undeclaredValues(
  surroundings: DeclaredEnvironment,
  tree: ActorTree,
  index: number,
): Undeclared | undefined {
  const { kind } = explorable(tree.actors[index]!.logic);
  if (kind !== 'observable' || declaredFor(surroundings, tree, index)?.next) return undefined;
  return { source: actorNames(tree)[index]!, outcome: 'next' };
}

/**
 * The promises and observables whose failure was not explored so far, by name: the role declares no
 * error, and the chart has no `onError`.
 */
export const neverFailing = memoize((_: AnyStateMachine): ReadonlySet<string> => new Set());

/**
 * The names of all actors in a tree, each unique: `fetchUser`, or `session.fetchUser` below a
 * child.
 *
 * An actor that its parent has replaced by another with the same id gets a number.
 */
export function actorNames({ actors }: ActorTree): readonly string[] {
  const names: string[] = [];
  const taken = new Set<string>();
  const isReplaced = (index: number): boolean => {
    const { parent } = actors[index]!;
    if (parent < 0) return false;
    return isReplaced(parent) || !actors[parent]!.children.some(([, child]) => child === index);
  };
  const nameAt = (index: number): string => {
    const actor = actors[index]!;
    const { parent, id } = actor;
    if (parent < 0) return '';
    const above = (names[parent] ??= nameAt(parent));
    const own = nameChild(
      actor,
      actors[parent]!.machineSnapshot?.machine as AnyStateMachine | undefined,
    );
    const name = above === '' ? own : `${above}.${own}`;
    let unique = name;
    if (taken.has(unique) && own !== id) unique = `${name} (${id})`;
    for (let number = 2; taken.has(unique); number += 1) unique = `${name} #${number}`;
    taken.add(unique);
    return unique;
  };
  // Sorted by id, so that the names don't depend on which actor was started first.
  const order = [...actors.keys()].sort(
    (one, other) =>
      Number(isReplaced(one)) - Number(isReplaced(other)) ||
      (actors[one]!.id < actors[other]!.id ? -1 : 1),
  );
  for (const index of order) names[index] ??= nameAt(index);
  return names;
}

/**
 * Matches the ids that XState generates: `0.machine.state` for an invoke, `x:1` for a spawned
 * actor.
 */
const madeUpId = /^(?:\d+\.|x:\d+$)/;

/** The name of an actor among the children of a machine. */
export function nameChild(
  { id, src }: Pick<RestingActor, 'id' | 'src'>,
  machine: AnyStateMachine | undefined,
): string {
  const node = machine && nodesOf(machine).find((one) => one.invoke.some((each) => each.id === id));
  return nameOfInvoke({ id, src }, node);
}

/** The name of the actor that a chart invokes with this id. Undefined if it invokes none. */
export function invokedIn(chart: AnyStateMachine, id: string): string | undefined {
  for (const node of nodesOf(chart)) {
    const invoked = node.invoke.find((one) => one.id === id);
    if (invoked !== undefined) return nameOfInvoke(invoked, node);
  }
  return undefined;
}

/**
 * The name of an invoked actor: its id, the name of its source, or the state that invokes it. If
 * another state can run an actor with the same source at the same time, its state is added:
 * `fetchUser in mail.loading`.
 */
export function nameOfInvoke(
  { id, src }: { readonly id: string; readonly src: unknown },
  node: AnyStateNode | undefined,
): string {
  if (!madeUpId.test(id)) return id;
  const place = node && (node.path.join('.') || node.key);
  if (isNamed(src)) {
    return node !== undefined && isInvokedBeside(src, node) ? `${src} in ${place!}` : src;
  }
  return place === undefined ? id : `invoke in ${place}`;
}

function isInvokedBeside(src: string, node: AnyStateNode): boolean {
  return nodesOf(node.machine).some(
    (other) =>
      other !== node &&
      other.invoke.some((one) => one.src === src && madeUpId.test(one.id)) &&
      canBeTogether(other, node),
  );
}

/**
 * Checks that a role declares answers only for actors that its chart can run.
 *
 * @throws FaultlineError `FL108`.
 */
export function requireActors(
  chart: AnyStateMachine,
  declared: DeclaredEnvironment['actors'],
): void {
  const keys = Object.keys(declared ?? {});
  if (keys.length === 0) return;
  const { names, isOpen } = actorsOf(chart, new Set());
  const isKnown = (key: string) => names.has(key) || names.has(key.split('.').at(-1)!);
  // If several actors have the same source, all but the first have an id or a number appended to
  // their names.
  const unknown = keys.find(
    (key) => !isKnown(key) && !isKnown(key.replace(/ \(\d+\..*\)$| #\d+$/, '')),
  );
  // If an action spawns inline logic, its actors only get their names when they run, so any name
  // may be valid.
  if (unknown === undefined || isOpen) return;
  const known = [...names].filter((name) => !madeUpId.test(name));
  throw new FaultlineError(
    'FL108',
    `A role declares answers of the actor "${unknown}", which chart "${chart.id}" does not have.`,
    known.length === 0 ? 'leave it out.' : `use ${known.join(', ')}.`,
  );
}

interface KnownActors {
  readonly names: ReadonlySet<string>;
  /** Whether an action may spawn logic that has no name in `setup`. */
  readonly isOpen: boolean;
}

function actorsOf(chart: AnyStateMachine, seen: Set<unknown>): KnownActors {
  seen.add(chart.config);
  const names = new Set<string>();
  const { actors, actions } = chart.implementations;
  for (const node of nodesOf(chart)) {
    for (const invoked of node.invoke) names.add(nameOfInvoke(invoked, node)).add(invoked.id);
  }
  let isOpen = hasCode(
    [chart.config, actions],
    ['spawn'],
    (node) => node.type === 'Identifier' && node.name.startsWith('spawn'),
  );
  for (const name of Object.keys(actors)) names.add(name);
  for (const one of actorLogicOf(chart)) {
    if (!isMachine(one) || seen.has(one.config)) continue;
    const below = actorsOf(one, seen);
    for (const name of below.names) names.add(name);
    isOpen ||= below.isOpen;
  }
  return { names, isOpen };
}
