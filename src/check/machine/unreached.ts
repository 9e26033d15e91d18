import type { AnyStateNode } from 'xstate';
import { codeText } from '../../engine/functions/code-text.ts';
import { refersTo, stringIn, type ParsedFunction } from '../../engine/functions/function-source.ts';
import type { MachineNotes } from '../../protocol/machine.ts';
import { actorEvents, isOwnType } from '../../engine/xstate.ts';
import type { ProcessTable } from '../../engine/system/process-table.ts';
import type { MachineFinding } from './finding.ts';
import {
  guardFunctions,
  isOpaque,
  transitionsOf,
  functionsIn,
  type ChartAction,
  type Transition,
} from './transitions.ts';
import {
  activeLeaves,
  defaultsOf,
  enterableStates,
  isActive,
  keyOfInvoke,
  stateName,
  transitionStructures,
} from './structure.ts';
import { about, hasPayload, type FindingContext } from './finding-context.ts';

/**
 * Matches the path of a state that is named like an option, such as `onDone`, and so was probably
 * put into `states` by mistake.
 */
const misplaced = /(?:^|\.)(?:onDone|after|always|invoke)$/;

/**
 * For at most this many unreached states, the finding lists the transitions toward them. Each takes
 * a search of the chart.
 */
const explainedMax = 100;

/** States that were never entered and transitions that were never taken. */
export function neverExercised(findingContext: FindingContext): readonly MachineFinding[] {
  const { machine, coverage, assumptionsText: assumed } = findingContext;
  const enterable = new Set([...enterableStates(machine.chart)].map(stateName));
  const detail = coverage.complete
    ? assumed
    : `within the limit${assumed === undefined ? '' : ` and ${assumed}`}`;
  const isOpen = (state: string) =>
    detail !== undefined && (machine.lacks !== undefined || enterable.has(state));
  const never = coverage.items.filter(({ exercised }) => !exercised);
  const unreached = never.flatMap(({ kind, name }) => (kind === 'state' ? [name] : []));
  const missed = new Set(unreached);
  const structures = transitionStructures(machine.chart);
  const failing = failingTransitions(findingContext);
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
      outermostAround(name, missed) === undefined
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
    ...outermost(unreached.filter(isOpen)).map((state, index) => {
      const barriers = index < explainedMax ? barriersOf(state, missed, untaken) : [];
      const guarded = barriers.filter(({ guard }) => guard !== undefined);
      const guardName = ({ name }: Transition) => guards.get(name)!.replace(/^a function$/, name);
      return {
        ...about('notReached', 'note', state),
        ...(detail !== undefined && { detail }),
        ...howToGetFurther(findingContext, barriers, moves),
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

/**
 * The outermost state among `states` that contains the state or the transition with this name.
 * Undefined if none does.
 */
function outermostAround(name: string, states: ReadonlySet<string>): string | undefined {
  for (let end = name.indexOf('.'); end >= 0; end = name.indexOf('.', end + 1)) {
    if (states.has(name.slice(0, end))) return name.slice(0, end);
  }
  return undefined;
}

function outermost(states: readonly string[]): readonly string[] {
  const all = new Set(states);
  return states.filter((name) => outermostAround(name, all) === undefined);
}

/**
 * The untaken transitions that keep the machine from reaching a state: the nearest ones on the way
 * there that start in a reached state.
 *
 * @param unreached - The states that were not reached.
 */
function barriersOf(
  state: string,
  unreached: ReadonlySet<string>,
  untaken: readonly Transition[],
): readonly Transition[] {
  const areaOf = (node: AnyStateNode) => outermostAround(`${node.path.join('.')}.`, unreached);
  const ways = untaken.flatMap((move) =>
    move.target
      .flatMap((node) => (node.type === 'history' ? [node, ...defaultsOf(node)] : [node]))
      .map((node) => ({ area: areaOf(node), move })),
  );
  const waysInto = Map.groupBy(ways, ({ area }) => area);
  // A search backward through unreached states: the loop also visits those that it adds.
  const areas = new Set([state]);
  for (const area of areas) {
    const entering = [...new Set(waysInto.get(area)?.map(({ move }) => move))];
    const barriers = entering.filter(({ source }) => areaOf(source) === undefined);
    if (barriers.length > 0) return barriers;
    for (const { source } of entering) areas.add(areaOf(source)!);
  }
  return [];
}

/**
 * Advice on how to get past the transitions that were never taken: the generated values to replace
 * in an events file, or a limit to raise.
 */
function howToGetFurther(
  findingContext: FindingContext,
  barriers: readonly Transition[],
  moves: readonly Transition[],
): Pick<MachineFinding, 'names' | 'fix' | 'line'> {
  const { machine, coverage } = findingContext;
  const lines = barriers.flatMap((barrier) =>
    linesBehind(findingContext, barrier, moves).map((line) => ({ line, barrier })),
  );
  const [first] = lines;
  const ways = [
    first &&
      `write ${JSON.stringify(first.line)} to the events file, with values for which ${first.barrier.name} is taken`,
    machine.madeWith?.length && 'export the machine with real arguments from another file',
    !coverage.complete &&
      (findingContext.system.stateSlots.model.budgets
        ? 'raise --budget'
        : 'allow more states with --states-max'),
  ].filter((way) => typeof way === 'string');
  return {
    names: [...new Set(lines.flatMap(({ line }) => line.events?.[0]?.type ?? []))],
    ...(first !== undefined && { line: first.line }),
    ...(ways.length > 0 && { fix: `${ways.join(', or ')}.` }),
  };
}

/**
 * The values that the check has generated, such as payloads, and that may decide whether a
 * transition is taken. Each has the form of an `--events` file, so that the user can replace it.
 * The most direct cause comes first.
 */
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
  // The guards of earlier alternatives matter, too: if one of them is true, this transition isn't
  // taken.
  const alternatives = moves
    .slice(0, moves.indexOf(barrier) + 1)
    .filter(({ source, type }) => source === barrier.source && type === barrier.type);
  const ofGuards = alternatives.toReversed().flatMap(({ guard }) => {
    const code = guardFunctions(chart, guard);
    const words = code
      .flatMap(({ nodes }) => nodes)
      .map((node) => (node.type === 'Identifier' ? node.name : stringIn(node)));
    const named = parts.filter((part) => words.includes(part));
    const read = named.length === 0 && words.includes('context') ? parts : named;
    const writers = moves.filter(({ effects }) => effects.some((one) => storesEvent(one, read)));
    return [
      ...(code.some(readsEvent) ? own : []),
      ...writers.flatMap((move) => lineFor(move, assumed)),
      ...(read.length > 0 ? input : []),
    ];
  });
  return fails ? [...own, ...ofGuards, ...input] : ofGuards;
}

/** Whether an action may store data from its event in one of these fields of the context. */
function storesEvent(effect: ChartAction, parts: readonly string[]): boolean {
  const { assigns } = effect;
  const mayAssign = (part: string) => assigns.includes(part) || isOpaque(effect);
  return parts.some(mayAssign) && functionsIn(effect).some(readsEvent);
}

/**
 * Whether a guard or an action reads its event, or its `params`, which mostly come from the event.
 */
function readsEvent({ parameters, nodes }: ParsedFunction): boolean {
  return parameters.length > 1 || nodes.some((node) => refersTo(node, 'event', 'params'));
}

/**
 * The payload or the actor's result that the check has generated for a transition's event, in the
 * form of an `--events` file. Empty if none was generated.
 */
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

/**
 * The transitions that may not have been taken only because a guard or an action threw, by their
 * position without an index, such as `prepared.on.commit`. The error itself is reported already.
 */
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
