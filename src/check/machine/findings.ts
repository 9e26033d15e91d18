import { isEventType } from '../../engine/functions/event-types.ts';
import { isMachine } from '../../engine/xstate.ts';
import { namesInCode } from './payload-probe.ts';
import type { FaultlineError } from '../../base/errors.ts';
import { itemsIn, type SingleMachine } from '../../protocol/machine.ts';
import type { Model } from '../../protocol/model.ts';
import {
  enterableStates,
  hasGuardedWildcard,
  invokesActors,
  lacksTransitions,
  runsReceivers,
  siblingResets,
  stateName,
  unhandledFailures,
} from './structure.ts';
import { nodesOf } from '../../engine/statechart/chart.ts';
import { isOwnType } from '../../engine/xstate.ts';
import { contextsIn } from '../../engine/audit/found-values.ts';
import type { LocalState } from '../../engine/statechart/local-state.ts';
import { isSameData } from '../../protocol/plain-data.ts';
import type { System } from '../../engine/system/system.ts';
import { exploredStates, type ExploredStates } from './explored-states.ts';
import { hintsAbout } from './hints.ts';
import { ignoredConfig } from './ignored-config.ts';
import { listed } from './transitions.ts';
import type { SearchResult } from '../../engine/verdict/verdict.ts';
import type { SpecCoverage } from '../../searches/exercised-parts.ts';
import type { MachineFinding, MachineFindings } from './finding.ts';
import { causeOf, isReal, kindOf, thrownErrors } from './thrown-errors.ts';
import { neverExercised } from './unreached.ts';
import {
  about,
  hasPayload,
  isAllMadeUp,
  onlyIds,
  pathsMax,
  eventsTo,
  type Measured,
  type SearchedMachine,
  type FindingContext,
  type SteppedMachine,
} from './finding-context.ts';
import { fixedSourcesOf, writersOf } from './machine-policy.ts';
import type { FindingOptions } from '../../searches/options.ts';

/**
 * How many states of a machine can be checked in a few seconds. Actors and child machines make each
 * state costlier.
 */
const usualStatesMax = { alone: 2000, withActors: 500, withChildMachines: 200 };

/**
 * The default limit on the states of a machine, chosen so that a check takes a few seconds. A step
 * takes ten times as long if the machine invokes actors, and child machines multiply the steps of a
 * state. The limit is at least twice the number of the chart's states.
 */
export function machineStatesMax({ chart }: SingleMachine): number {
  const usual = runsReceivers(chart)
    ? usualStatesMax.withChildMachines
    : invokesActors(chart)
      ? usualStatesMax.withActors
      : usualStatesMax.alone;
  return Math.max(usual, 2 * nodesOf(chart).length);
}

/** The result of the search of a single machine, with its findings. */
type MachineResult = SearchResult &
  Pick<Measured, 'growth'> & { readonly machine: MachineFindings };

/** Whether a search never left the initial state, because of guards, a limit or an assumption. */
export function isUntried(
  result: Pick<SearchResult, 'distinctStates'> &
    Pick<Measured, 'coverage'> & {
      readonly machine?: MachineFindings | undefined;
    },
): boolean {
  const { distinctStates, coverage, machine } = result;
  const isOpen = ({ kind, severity }: MachineFinding) =>
    kind === 'notReached' || (kind === 'neverTaken' && severity === 'note');
  if (machine?.takesNoStep === true) return true;
  return distinctStates === 1 && (!coverage.complete || machine?.findings.some(isOpen) === true);
}

/** The outcome for a machine that fails when it starts, so that there is no state to search. */
export function failedStart(model: Model, error: FaultlineError): MachineResult {
  const { machine } = model.protocol;
  const kind = kindOf(error);
  const finding = { ...about(kind, 'error', null), names: [], ...causeOf(error), path: [] };
  return {
    model,
    properties: [],
    distinctStates: 0,
    generatedStates: 0,
    depth: 0,
    frontier: 0,
    endStates: 0,
    constrainedStates: 0,
    bytes: 0,
    localSteps: 1,
    assumed: [],
    unfailing: [],
    merging: { made: 0, needed: 0 },
    search: 'breadth-first',
    symmetry: 1,
    traces: 'shortest',
    ending: 'stopped',
    isExplored: false,
    isBounded: false,
    growth: [],
    machine: {
      reached: reachedIn([]),
      findings: [finding, ...(machine === undefined ? [] : unloadedParts(machine))],
      assumed: machine?.assumed ?? {},
    },
  };
}

/**
 * Computes the findings about a single machine from its finished search.
 *
 * Cost: the successors of each state are looked up once, from cached steps.
 */
export function machineFindings(
  searched: SearchedMachine,
  { stuck, ignored, restore }: FindingOptions,
): MachineFindings {
  const { machine } = searched;
  const explored = exploredStates(searched, restore);
  const findingContext = { ...searched, ...withAssumptions(machine, searched.system), explored };
  const eventsToKey = (key: number) => {
    const state = explored.firstOf.get(key);
    return state === undefined ? undefined : eventsTo(findingContext, state);
  };
  const isError = ({ kind }: MachineFinding) =>
    (kind === 'stuck' && stuck === 'error') || (kind === 'ignores' && ignored === 'error');
  const ranks = ['error', 'warning', 'note'];
  const reached = reachedIn(searched.coverage.items);
  const deadEnds = stuckStates(findingContext);
  const { count, all } = reached.transitions;
  const takesNoStep = count < all && (count === 0 || deadEnds.length > 0) && staysAtStart(explored);
  return {
    reached,
    ...(takesNoStep && { takesNoStep }),
    question: explored.question,
    ...(explored.restored !== undefined && { isRestored: true }),
    findings: [
      ...unloadedParts(machine),
      ...unreadTypes(machine),
      ...thrownErrors(findingContext, eventsToKey),
      ...deadEnds,
      ...restoreFindings(findingContext),
      ...unhandledFailures(machine.chart).map(({ state, actor, isLikely }) => ({
        ...about('unhandledFailure', isLikely ? 'warning' : 'note', stateName(state)),
        names: [actor],
      })),
      ...ignoredConfig(machine.chart),
      ...resetRegions(findingContext),
      ...neverExercised(findingContext),
      ...neverLeft(findingContext),
      ...growingParts(findingContext),
      ...ignoredEvents(findingContext),
      ...hints(findingContext),
    ]
      .toSorted((one, other) => ranks.indexOf(one.severity) - ranks.indexOf(other.severity))
      .map((one) => (isError(one) ? { ...one, severity: 'error' } : one)),
    assumed: machine.assumed,
  };
}

/**
 * Whether a machine never changes its state or its context. The search may still have several
 * states, because a timer fires or a promise settles even if a guard rejects its event.
 */
function staysAtStart({ start, firstOf, runsMachines, inAllStates }: ExploredStates): boolean {
  if (runsMachines) return firstOf.size === 1;
  const dataOf = ({ snapshot }: LocalState): unknown => [snapshot.value, snapshot.context];
  return inAllStates(
    (state) => state.key === start.key || isSameData(dataOf(state), dataOf(start)),
  );
}

/**
 * Adds to a machine and its compiled system what the check has assumed for its steps, such as
 * generated payloads.
 */
export function withAssumptions(machine: SingleMachine, system: System): SteppedMachine {
  const { events = [] } = machine.assumed;
  const assumedTypes = new Set([
    ...events.filter(hasPayload).map(({ type }) => type),
    ...machine.guessedTypes,
  ]);
  return { machine, system, assumedTypes, assumptionsText: assumptionsText(machine, system) };
}

/**
 * Describes the assumptions that may have hidden some behavior of the machine, such as "with
 * generated payloads". Undefined if there are none.
 */
function assumptionsText(machine: SingleMachine, system: System): string | undefined {
  const { chart, assumed, guessedTypes, lacks } = machine;
  const { events = [] } = assumed;
  const areEventsMadeUp = events.some(hasPayload) || dependsOnAssumedActors(machine);
  const errors = system.stateSlots.processes.flatMap((process) => process.errors);
  const constants = fixedSourcesOf(system.stateSlots.model).filter(
    (name) => !onlyIds.includes(name),
  );
  const reasons = [
    areEventsMadeUp || isAllMadeUp(machine) ? 'with generated payloads' : undefined,
    errors.some(({ error }) => !isReal(error))
      ? 'without the steps that are not explored'
      : undefined,
    constants.length > 0 ? `while ${constants.join(' and ')} always returned the same` : undefined,
    machine.unloaded === undefined ? undefined : 'without what could not be loaded',
    lacks === undefined ? undefined : `without ${lacks}`,
    guessedTypes.length > 0 && (hasGuardedWildcard(chart) || readsEventType(chart))
      ? `with ${guessedTypes.join(' and ')} for wildcards`
      : undefined,
  ].filter((reason) => reason !== undefined);
  return reasons.length === 0 ? undefined : reasons.join(' and ');
}

/**
 * Whether the results may depend on results of actors or events for child machines that the check
 * has made up. Events without a payload don't count if the child can't tell them apart.
 */
function dependsOnAssumedActors({ chart, assumed }: SingleMachine): boolean {
  return Object.entries(assumed.actors ?? {}).some(([name, { receives = [] }]) => {
    const child: unknown = chart.implementations.actors[name];
    if (!isMachine(child) || receives.length === 0) return true;
    return receives.some(hasPayload) || hasGuardedWildcard(child) || readsEventType(child);
  });
}

/**
 * Whether a machine's code reads `event.type`. Then it matters which type the check has invented
 * for a wildcard.
 */
function readsEventType(chart: SingleMachine['chart']): boolean {
  return [...namesInCode(chart, (node) => (isEventType(node) ? 'type' : undefined))].length > 0;
}

/**
 * How many errors from loading the machine's file are shown. The later ones often follow from the
 * first.
 */
const reasonsMax = 3;

function unloadedParts({ unloaded }: SingleMachine): readonly MachineFinding[] {
  if (unloaded === undefined) return [];
  const detail = unloaded.reasons.slice(0, reasonsMax).join('; ');
  return [{ ...about('notLoaded', 'note', null), names: unloaded.names, detail }];
}

/** The warning that the types of a machine could not be read, if so. */
export function unreadTypes({ untyped }: SingleMachine): readonly MachineFinding[] {
  if (untyped === undefined) return [];
  return [
    { ...about('untyped', 'warning', null), names: [], detail: untyped.why, fix: untyped.fix },
  ];
}

function reachedIn(items: SpecCoverage['items']): MachineFindings['reached'] {
  const shareOf = (wanted: string) => {
    const own = items.filter(({ kind }) => kind === wanted);
    return { count: own.filter(({ exercised }) => exercised).length, all: own.length };
  };
  return { states: shareOf('state'), transitions: shareOf('transition') };
}

function stuckStates(findingContext: FindingContext): readonly MachineFinding[] {
  const { explored, machine, assumptionsText: detail } = findingContext;
  // A machine with a single state has nowhere to go, so it doesn't count as stuck.
  if (!hasSeveralStates(machine)) return [];
  // A machine that only hosts other machines isn't stuck either: the application sends events to
  // its children.
  if (explored.runsMachines && lacksTransitions(machine.chart)) return [];
  return explored.configurations
    .filter(({ dead, isDone }) => dead >= 0 && !isDone)
    .slice(0, pathsMax)
    .map(({ text, dead, reacts }) => ({
      ...(detail === undefined || (!reacts && machine.lacks === undefined)
        ? about('stuck', 'warning', text)
        : { ...about('mayBeStuck', 'note', text), detail }),
      names: [],
      path: eventsTo(findingContext, dead).map((event) => event.text),
    }));
}

/**
 * The findings about persisting and restoring the machine: each loss, with a shortest path to it,
 * and each actor that starts again.
 */
function restoreFindings(findingContext: FindingContext): readonly MachineFinding[] {
  const { restored } = findingContext.explored;
  if (restored === undefined) return [];
  return [
    ...restored.losses.slice(0, pathsMax).map(({ state, what, why, at }) => ({
      ...about('notRestored', 'error', state),
      names: [what],
      detail: why,
      path: eventsTo(findingContext, at).map(({ text }) => text),
    })),
    ...restored.restarts.map(({ state, actor }) => {
      return { ...about('startsAgain', 'note', state), names: [actor] };
    }),
  ];
}

function hasSeveralStates({ chart }: SingleMachine): boolean {
  return (
    [...enterableStates(chart)].filter(({ type }) => type === 'atomic' || type === 'final').length >
    1
  );
}

/**
 * The findings about transitions into one region of a parallel state that have also reset another
 * region.
 */
function resetRegions({ explored, machine }: FindingContext): readonly MachineFinding[] {
  // Several states may reset the same region on the same event, which is reported only once.
  const resets = new Map(
    siblingResets(machine.chart).map((one) => [`${one.type} ${one.region.id}`, one]),
  );
  return [...resets.values()].flatMap(({ type, region }) => {
    const name = stateName(region);
    const moved = explored.moves.find(({ event, before, after }) => {
      const isInside = (leaf: string) => leaf.startsWith(`${name}.`);
      const from = before.filter(isInside);
      const to = after.filter(isInside);
      return event === type && from.length > 0 && to.length > 0 && from.join() !== to.join();
    });
    if (moved === undefined) return [];
    const [from, to] = [moved.before, moved.after].map((leaves) =>
      leaves
        .filter((leaf) => leaf.startsWith(`${name}.`))
        .map((leaf) => leaf.slice(name.length + 1))
        .join(', '),
    );
    const detail = `from ${from} to ${to}`;
    return [{ ...about('resets', 'warning', name), names: [type], detail }];
  });
}

/** States that handle events but are never left. */
function neverLeft({ explored, machine, coverage }: FindingContext): readonly MachineFinding[] {
  if (!coverage.complete || !hasSeveralStates(machine)) return [];
  const alive = explored.configurations.filter(({ dead, isDone }) => dead < 0 && !isDone);
  const leaves = new Set(alive.flatMap((one) => one.leaves));
  const final = new Set(finalStates(machine));
  return [...leaves]
    .filter((leaf) => !explored.left.has(leaf) && !final.has(leaf))
    .map((leaf) => ({ ...about('neverLeft', 'note', leaf), names: [] }));
}

function finalStates({ chart }: SingleMachine): readonly string[] {
  return [...enterableStates(chart)].filter(({ type }) => type === 'final').map(stateName);
}

/**
 * The findings about the numbers that kept growing until the search stopped, and about the lists
 * whose growth the search has cut off.
 */
function growingParts({ machine, system, growth }: FindingContext): readonly MachineFinding[] {
  const { stateSlots } = system;
  const sizes = new Map(growth.map(({ what, most }) => [what.replace(/ of [^ ]+$/, ''), most]));
  for (const context of contextsIn(stateSlots, 0)) {
    for (const [part, content] of Object.entries(context)) {
      const size = itemsIn(content);
      if (size > machine.itemsMax(part)) sizes.set(part, Math.max(size, sizes.get(part) ?? 0));
    }
  }
  return [...sizes].map(([part, most]) => {
    return { ...about('grows', 'note', null), names: [part], detail: String(most) };
  });
}

/**
 * For each leaf state, the event types that the machine never handled while that state was active,
 * in any region.
 */
function ignoredEvents({ explored, model }: FindingContext): readonly MachineFinding[] {
  const types = [...new Set((model.processes[0]?.stimuli ?? []).map(({ type }) => type))];
  const going = explored.configurations.filter(
    ({ isDone, dead, handled }) => !isDone && (dead < 0 || handled.size > 0),
  );
  const active = going.flatMap(({ leaves, handled }) => leaves.map((leaf) => ({ leaf, handled })));
  return [...Map.groupBy(active, ({ leaf }) => leaf)].flatMap(([leaf, all]) => {
    const names = types.filter((type) => !all.some(({ handled }) => handled.has(type)));
    return names.length === 0 ? [] : [{ ...about('ignores', 'note', leaf), names }];
  });
}

/** The findings of the kind `hint`: observations that may be mistakes, or intended. */
function hints(findingContext: FindingContext): readonly MachineFinding[] {
  const { machine, system, coverage, explored } = findingContext;
  if (explored.firstOf.size === 0) return [];
  const taken = new Set(coverage.items.flatMap(({ name, exercised }) => (exercised ? [name] : [])));
  const seen = { ...explored, isTaken: (name: string) => taken.has(name) };
  const writers = writersOf(system.stateSlots.model).filter((type) => !isOwnType(type));
  const writes = `${listed(writers)} ${writers.length === 1 ? 'changes' : 'change'} the context in place, so a UI that shows the context may not update`;
  return [
    ...(writers.length === 0 ? [] : [{ state: null, names: writers, text: writes }]),
    ...hintsAbout(machine.chart, seen),
  ].map(({ state, names, text }) => ({ ...about('hint', 'note', state), names, detail: text }));
}
