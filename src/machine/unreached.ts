import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { codeText } from '../engine/statechart/code-text.ts';
import type { MachineNotes } from '../protocol/machine.ts';
import { invokedLogic } from '../engine/statechart/chart.ts';
import { actorEvents, isOwnType } from '../engine/statechart/xstate.ts';
import type { ProcessTable } from '../engine/system/process-table.ts';
import type { MachineFinding } from './finding.ts';
import {
  guardSource,
  isOpaque,
  transitionsOf,
  sourceOf,
  type ChartAction,
  type Transition,
} from './transitions.ts';
import {
  activeLeaves,
  enterableStates,
  isActive,
  isReceiver,
  keyOfInvoke,
  stateName,
  transitionStructures,
} from './structure.ts';
import { about, hasPayload, type FindingContext } from './finding-context.ts';

/** Matches a state that has the name of an option of its parent. */
const misplaced = /(?:^|\.)(?:onDone|after|always|invoke)$/;

/** States that were never entered and transitions that were never taken. */
export function neverExercised(surroundings: FindingContext): readonly MachineFinding[] {
  const { machine, coverage, whyOpen: assumed } = surroundings;
  const enterable = new Set([...enterableStates(machine.chart)].map(stateName));
  const detail = coverage.complete
    ? assumed
    : `within the limit${assumed === undefined ? '' : ` and ${assumed}`}`;
  const isOpen = (state: string) =>
    detail !== undefined && (machine.lacks !== undefined || enterable.has(state));
  const never = coverage.items.filter(({ exercised }) => !exercised);
  const unreached = never.flatMap(({ kind, name }) => (kind === 'state' ? [name] : []));
  const structures = transitionStructures(machine.chart);
  const failing = failingTransitions(surroundings);
  const guards = new Map(never.map(({ name, guard }) => [name, guard]));
  const moves = transitionsOf(machine.chart);
  const untaken = moves.filter(({ name }) => guards.has(name) && !structures.get(name)?.isShadowed);
  const transitions = never.filter(({ kind, name }) => {
    const structure = structures.get(name);
    return (
      kind === 'transition' &&
      !failing.has(name.replace(/\[\d+\]$/, '')) &&
      structure?.isForbidding !== true &&
      (detail === undefined || structure?.isShadowed === true || unreached.length === 0) &&
      !unreached.some((state) => isInside(name, state))
    );
  });
  const withGuard = (name: string) =>
    guards.get(name) === undefined ? name : `${name} (${guards.get(name)})`;
  return [
    ...outermost(unreached.filter((name) => !isOpen(name))).map((name) => ({
      ...about('unreachable', 'warning', name),
      names: [],
      ...(misplaced.test(name) && {
        detail: 'it is among "states", so it is a state: move it one level up',
      }),
    })),
    ...outermost(unreached.filter(isOpen)).map((state) => {
      const barriers = barriersOf(state, outermost(unreached), untaken);
      const guarded = barriers.filter(({ guard }) => guard !== undefined);
      const guardName = ({ name }: Transition) => guards.get(name)!.replace(/^a function$/, name);
      return {
        ...about('notReached', 'note', state),
        ...(detail !== undefined && { detail }),
        ...howToGetFurther(surroundings, barriers, moves),
        transitions: barriers.map(({ name, guard }) =>
          guards.get(name) === 'a function'
            ? `${name} (${codeText(guard as () => unknown)?.text})`
            : withGuard(name),
        ),
        ...(guarded.length > 0 && { guards: [...new Set(guarded.map(guardName))] }),
      };
    }),
    ...transitions.map(({ name }) => {
      const isProven = detail === undefined || structures.get(name)?.isShadowed === true;
      return {
        ...about('neverTaken', isProven ? 'warning' : 'note', null),
        names: [withGuard(name)],
        ...(!isProven && { detail }),
      };
    }),
  ];
}

function isInside(name: string, state: string): boolean {
  return name.startsWith(`${state}.`);
}

function outermost(states: readonly string[]): readonly string[] {
  return states.filter((name) => !states.some((other) => isInside(name, other)));
}

/**
 * The nearest transitions on the way to a state that start in states that were reached.
 *
 * @param unreached - The outermost states that were not reached.
 */
function barriersOf(
  state: string,
  unreached: readonly string[],
  untaken: readonly Transition[],
): readonly Transition[] {
  const areaOf = (node: AnyStateNode) =>
    unreached.find((one) => isInside(`${node.path.join('.')}.`, one));
  // The set grows while it is visited.
  const areas = new Set([state]);
  for (const area of areas) {
    const entering = untaken.filter(({ target }) => target.some((node) => areaOf(node) === area));
    const barriers = entering.filter(({ source }) => areaOf(source) === undefined);
    if (barriers.length > 0) return barriers;
    for (const { source } of entering) areas.add(areaOf(source)!);
  }
  return [];
}

/** The line of the events file on which the first of these transitions depends, or another way to get past them. */
function howToGetFurther(
  surroundings: FindingContext,
  barriers: readonly Transition[],
  moves: readonly Transition[],
): Pick<MachineFinding, 'names' | 'fix' | 'line'> {
  const { machine, coverage } = surroundings;
  const lines = barriers.flatMap((barrier) =>
    linesBehind(surroundings, barrier, moves).map((line) => ({ line, barrier })),
  );
  const [first] = lines;
  const waits = barriers.length > 0 && barriers.every((one) => waitsForChild(machine.chart, one));
  const ways = [
    first &&
      `write ${JSON.stringify(first.line)} to the events file, with values for which ${first.barrier.name} is taken`,
    machine.madeWith?.length && 'export the machine with real arguments from another file',
    waits && 'export it with a promise in place of its child: machine.provide({ actors: { … } })',
    !waits && !coverage.complete && 'allow more states with --states-max',
  ].filter((way) => typeof way === 'string');
  return {
    names: [...new Set(lines.flatMap(({ line }) => line.events?.[0]?.type ?? []))],
    ...(first !== undefined && { line: first.line }),
    ...(ways.length > 0 && { fix: `${ways.join(', or ')}.` }),
  };
}

/** The made-up values on which it depends whether a transition is taken, the nearest first. */
function linesBehind(
  { machine: { chart, assumed }, explored, system }: FindingContext,
  barrier: Transition,
  moves: readonly Transition[],
): readonly MachineNotes[] {
  const parts = Object.keys(explored.start.snapshot.context as object);
  const input = assumed.input === undefined ? [] : [{ input: assumed.input }];
  const own = lineFor(barrier, assumed);
  const fails = (system.stateSlots.processes[0] as ProcessTable).errors.some(
    ({ state, trigger }) =>
      isActive(barrier.source, state.snapshot) &&
      (trigger.kind === 'event' ? trigger.event.type === barrier.type : isOwnType(barrier.type)),
  );
  // An alternative is also left out if an earlier one is taken.
  const alternatives = moves
    .slice(0, moves.indexOf(barrier) + 1)
    .filter(({ source, type }) => source === barrier.source && type === barrier.type);
  const ofGuards = alternatives.toReversed().flatMap(({ guard }) => {
    const code = guardSource(chart, guard);
    const words = code.split(/[^\w$]+/);
    const named = parts.filter((part) => words.includes(part));
    const read = named.length === 0 && words.includes('context') ? parts : named;
    const writers = moves.filter(({ effects }) => effects.some((one) => storesEvent(one, read)));
    return [
      ...(readsEvent(code) ? own : []),
      ...writers.flatMap((move) => lineFor(move, assumed)),
      ...(read.length > 0 ? input : []),
    ];
  });
  return fails ? [...own, ...ofGuards, ...input] : ofGuards;
}

/** Whether an action may put something of its event into one of these parts of the context. */
function storesEvent(effect: ChartAction, parts: readonly string[]): boolean {
  const { assigns } = effect;
  const mayAssign = (part: string) => assigns.includes(part) || isOpaque(effect);
  return parts.some(mayAssign) && readsEvent(sourceOf(effect));
}

/** Whether a transition waits for the end of a machine to which the program sends events. A check sends it none. */
function waitsForChild(chart: AnyStateMachine, { source, type }: Transition): boolean {
  return source.invoke.some(
    ({ id }, index) =>
      type === actorEvents(id).onDone && isReceiver(invokedLogic(chart, source, index)),
  );
}

/** Whether code reads its event, or parameters, which mostly come from it. */
function readsEvent(code: string): boolean {
  return /\b(?:event|params)\d*\b|^\((?:\w+|\{[^}]*\}), /m.test(code);
}

/** What was made up for the event of a transition, if anything, as the contents of an events file. */
function lineFor({ source, type }: Transition, assumed: MachineNotes): readonly MachineNotes[] {
  const event = assumed.events?.find((one) => one.type === type && hasPayload(one));
  if (event !== undefined) return [{ events: [event] }];
  const invoked = source.invoke.find(({ id }) =>
    Object.values<string>(actorEvents(id)).includes(type),
  );
  if (invoked === undefined) return [];
  const name = keyOfInvoke(invoked, source);
  const outcome = type === actorEvents(invoked.id).onError ? 'error' : 'done';
  const values = assumed.actors?.[name]?.[outcome];
  return values === undefined ? [] : [{ actors: { [name]: { [outcome]: values.slice(0, 1) } } }];
}

/** The transitions that an error may have prevented, by their position without an index. The error is reported already. */
function failingTransitions({ system }: FindingContext): ReadonlySet<string> {
  const process = system.stateSlots.processes[0] as ProcessTable;
  return new Set(
    process.errors.flatMap(({ state, trigger }) => {
      const type = trigger.kind === 'event' ? trigger.event.type : undefined;
      const paths = activeLeaves(state.snapshot).flatMap(({ path }) =>
        [...path, ''].map((_, count) => [...path.slice(0, count), `on.${type}`].join('.')),
      );
      return type === undefined ? [] : paths;
    }),
  );
}
