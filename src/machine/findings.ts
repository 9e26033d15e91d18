import { FaultlineError } from '../errors.ts';
import type { BreadthFirst } from '../explore/breadth-first.ts';
import { sameSlots } from '../explore/transition-system.ts';
import { itemsIn, type MachineEvent, type SingleMachine } from '../protocol/machine.ts';
import type { Model } from '../protocol/model.ts';
import { stateText } from '../statechart/chart.ts';
import {
  activeLeaves,
  enterableStates,
  hasGuardedWildcard,
  invokesActors,
  invokesReceivers,
  lacksTransitions,
  leadsToUnguardedCycle,
  siblingResets,
  stateName,
  transitionStructures,
  unhandledFailures,
} from './structure.ts';
import { answerText } from '../statechart/answer.ts';
import { isAnswer } from '../statechart/program-answers.ts';
import { clocksRead } from '../statechart/sandbox.ts';
import { isOwnType } from '../statechart/xstate.ts';
import { leftoverOptions } from '../statechart/xstate4.ts';
import { UndeclaredError } from '../statechart/undeclared.ts';
import { eventText, labelOf, type Action } from '../system/action.ts';
import type { ProcessTable } from '../system/process-table.ts';
import type { System } from '../system/system.ts';
import { exploredStates, type Explored } from './explored-states.ts';
import { hasStandIn } from './stand-in.ts';
import { emptyBrowser, isOfPlatform } from '../statechart/browser.ts';
import { hintsAbout } from './hints/hints.ts';
import { listed } from './hints/moves.ts';
import { writersIn } from '../statechart/local-step.ts';
import type { SearchResult } from '../check/verdict.ts';
import type { SpecCoverage } from '../coverage/coverage.ts';
import type { Growth } from '../coverage/growth.ts';
import { storedPath, successorsOf } from '../check/trace.ts';
import type {
  FindingOptions,
  MachineFinding,
  MachineFindingKind,
  MachineFindings,
} from './finding.ts';

/**
 * The default limit on the states of a machine: enough to try everything, few enough for a few seconds. A step
 * takes ten times as long if the machine invokes actors.
 */
export function machineStatesMax({ chart }: SingleMachine): number {
  return invokesActors(chart) ? 500 : 2000;
}

/** What the findings are read from, besides the search. */
interface Measured {
  readonly coverage: SpecCoverage;
  readonly growth: readonly Growth[];
}

/** The result of the search of a machine. */
type MachineResult = SearchResult & Measured & { readonly machine: MachineFindings };

/**
 * Adds the findings to the result of a search, and takes them into account in the verdict.
 *
 * Many machines have more states than a quick check can visit, or infinitely many. Then every path up to a length was
 * tried, and the result holds in these bounds.
 */
export function withFindings(
  result: SearchResult & Measured,
  searched: Omit<SearchedMachine, keyof Measured>,
  { stuck, ignored, restore }: FindingOptions,
): MachineResult {
  const { coverage, growth, ending } = result;
  const found = machineFindings({ ...searched, coverage, growth, restore });
  const isError = ({ kind }: MachineFinding) =>
    (kind === 'stuck' && stuck === 'error') || (kind === 'ignores' && ignored === 'error');
  const machine: MachineFindings = {
    ...found,
    findings: found.findings.map((one) => (isError(one) ? { ...one, severity: 'error' } : one)),
  };
  const isBroken = machine.findings.some(({ severity }) => severity === 'error');
  const isPartial = machine.findings.some(({ kind }) => kind === 'notExplored');
  const verdict = ending === 'statesMax' ? 'holds in bounds' : result.verdict;
  return {
    ...result,
    coverage,
    verdict: isBroken ? 'violated' : isPartial ? 'unknown' : verdict,
    machine,
  };
}

/** Whether XState raises an error too when the machine runs in its application. */
function isReal(error: FaultlineError): boolean {
  return (error.code === 'FL203' || error.code === 'FL209') && platformNameIn(error) === undefined;
}

const undefinedName = /^([\w$]+) is not defined$/;

/** The global of a browser, such as `Audio`, whose absence has caused an error. */
function platformNameIn(error: FaultlineError): string | undefined {
  const name = undefinedName.exec(causeOf(error).detail)?.[1];
  return name !== undefined && isOfPlatform(name) ? name : undefined;
}

/** Whether a machine has seen the empty page, where it may miss an element that the real one has. */
function readsBrowser({ chart }: SingleMachine): boolean {
  return [...(clocksRead(chart) ?? [])].some((name) => name in emptyBrowser);
}

function kindOf({ code }: FaultlineError): MachineFindingKind {
  return code === 'FL209' ? 'loops' : 'throws';
}

/** Whether the start of a machine may depend on something that was made up. */
function isStartMadeUp({ assumed, madeWith, unloaded, chart }: SingleMachine): boolean {
  if (unloaded !== undefined && hasStandIn(chart)) return true;
  return assumed.input !== undefined || madeWith !== undefined;
}

/** Whether a machine itself fails when it starts, rather than the input that was made up for it. */
export function isFailedStart(
  error: unknown,
  { protocol: { machine } }: Model,
): error is FaultlineError {
  if (!(error instanceof FaultlineError) || machine === undefined) return false;
  return isReal(error) && !isStartMadeUp(machine) && !readsBrowser(machine);
}

/** The result for a machine that fails when it starts, so that there is no state to search. */
export function failedStart(model: Model, error: FaultlineError): MachineResult {
  const { machine } = model.protocol;
  const kind = kindOf(error);
  const finding = { ...about(kind, 'error', null), names: [], ...causeOf(error), path: [] };
  return {
    model,
    verdict: 'violated',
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
    growth: [],
    coverage: { complete: false, items: [] },
    machine: {
      reached: reachedIn([]),
      findings: [finding, ...(machine === undefined ? [] : unloadedParts(machine))],
      assumed: machine?.assumed ?? {},
    },
  };
}

/** The search of a machine, and the parts that it has exercised. */
export interface SearchedMachine extends Measured {
  readonly model: Model;
  readonly machine: SingleMachine;
  readonly system: System;
  readonly search: BreadthFirst;
  /** See {@link FindingOptions}. */
  readonly restore?: boolean | undefined;
}

/**
 * Reads the findings off a finished search.
 *
 * Cost: one expansion of each state, from tables.
 */
export function machineFindings(searched: SearchedMachine): MachineFindings {
  const { machine } = searched;
  const explored = exploredStates(searched, searched.restore);
  const { events = [] } = machine.assumed;
  const surroundings = {
    ...searched,
    explored,
    assumedTypes: new Set(events.filter(hasPayload).map(({ type }) => type)),
    whyOpen: whyOpen(searched),
  };
  const ranks = ['error', 'warning', 'note'];
  return {
    reached: reachedIn(searched.coverage.items),
    question: explored.question,
    ...(explored.restored !== undefined && { isRestored: true }),
    findings: [
      ...unloadedParts(machine),
      ...thrownErrors(surroundings),
      ...stuckStates(surroundings),
      ...restoreFindings(surroundings),
      ...unhandledFailures(machine.chart).map(({ state, actor }): MachineFinding => {
        return { ...about('unhandledFailure', 'warning', stateName(state)), names: [actor] };
      }),
      ...resetRegions(surroundings),
      ...neverExercised(surroundings),
      ...neverLeft(surroundings),
      ...growingParts(surroundings),
      ...ignoredEvents(surroundings),
      ...hints(surroundings),
      ...leftoverOptions(machine.chart.config).map((name) => {
        return { ...about('ignoredOption', 'note', null), names: [name] };
      }),
    ].toSorted((one, other) => ranks.indexOf(one.severity) - ranks.indexOf(other.severity)),
    assumed: machine.assumed,
  };
}

/** How many of the errors of a file are shown. The later ones often follow from the first. */
const reasonsMax = 3;

function unloadedParts({ unloaded }: SingleMachine): readonly MachineFinding[] {
  if (unloaded === undefined) return [];
  const detail = unloaded.reasons.slice(0, reasonsMax).join('; ');
  return [{ ...about('notLoaded', 'note', null), names: unloaded.names, detail }];
}

function reachedIn(items: SpecCoverage['items']): MachineFindings['reached'] {
  const shareOf = (wanted: string) => {
    const own = items.filter(({ kind }) => kind === wanted);
    return { count: own.filter(({ exercised }) => exercised).length, all: own.length };
  };
  return { states: shareOf('state'), transitions: shareOf('transition') };
}

/** Whether an event has a payload, apart from what the program answers meanwhile. */
function hasPayload(event: MachineEvent): boolean {
  return Object.keys(event).some((field) => field !== 'type' && !isAnswer(field));
}

/** Clocks whose values make no difference: they only have to be unique. */
const onlyIds = ['crypto.randomUUID()', 'crypto.getRandomValues()'];

/** What the check had to assume, so that more may be possible than it has found. Undefined if nothing. */
function whyOpen({ machine, system }: SearchedMachine): string | undefined {
  const { chart, assumed, unnamedTypes, lacks } = machine;
  const { events = [], actors = {} } = assumed;
  const areEventsMadeUp = events.some(hasPayload) || Object.keys(actors).length > 0;
  const errors = system.stateSlots.processes.flatMap((process) => process.errors);
  const constants = [...(clocksRead(chart) ?? [])].filter((name) => !onlyIds.includes(name));
  const reasons = [
    areEventsMadeUp || isStartMadeUp(machine) ? 'with made-up payloads' : undefined,
    errors.some(({ error }) => !isReal(error))
      ? 'without the steps that are not explored'
      : undefined,
    constants.length > 0 ? `while ${constants.join(' and ')} always returned the same` : undefined,
    machine.unloaded === undefined ? undefined : 'without what could not be loaded',
    lacks === undefined ? undefined : `without ${lacks}`,
    unnamedTypes.length > 0 && hasGuardedWildcard(chart)
      ? `with ${unnamedTypes.join(' and ')} for wildcards`
      : undefined,
    invokesReceivers(chart) ? 'without events for its child machines' : undefined,
  ].filter((reason) => reason !== undefined);
  return reasons.length === 0 ? undefined : reasons.join(' and ');
}

function about(
  kind: MachineFindingKind,
  severity: MachineFinding['severity'],
  state: string | null,
): Pick<MachineFinding, 'kind' | 'severity' | 'state'> {
  return { kind, severity, state };
}

interface Surroundings extends SearchedMachine {
  readonly explored: Explored;
  /** The types of the events whose payloads were made up. */
  readonly assumedTypes: ReadonlySet<string>;
  /** What the results depend on, if on anything: see {@link whyOpen}. */
  readonly whyOpen: string | undefined;
}

/** An event on the path to a state. */
interface PathEvent {
  /** A readable label: `rename(name=Ada)`, `after 1000`. */
  readonly text: string;
  /** Whether its payload may have been made up. */
  readonly isAssumed: boolean;
}

/** The events on the shortest path to a stored state. */
function pathTo(surroundings: Surroundings, state: number): readonly PathEvent[] {
  const { system, search } = surroundings;
  const path = storedPath(search, state);
  return path.slice(1).map((after, index) => {
    const before = path[index] as Int32Array;
    const step = successorsOf(system, before).find(({ slots }) => sameSlots(slots, after));
    return pathEvent(surroundings, (step as { action: Action }).action);
  });
}

function pathEvent(surroundings: Surroundings, action: Action): PathEvent {
  const { assumedTypes, machine, whyOpen: why } = surroundings;
  const text = machineEventText(action);
  switch (action.kind) {
    case 'stimulus':
      return { text, isAssumed: assumedTypes.has(action.event.type) };
    case 'timeout':
      return { text, isAssumed: false };
    case 'answer':
      return { text, isAssumed: Object.keys(machine.assumed.actors ?? {}).length > 0 };
    default:
      return { text, isAssumed: why !== undefined };
  }
}

/** What happens to a single machine: `rename(name=Ada)`, `after 1000`, `fetchUser fails`. */
export function machineEventText(action: Action): string {
  switch (action.kind) {
    case 'stimulus':
      return eventText(action.event);
    case 'timeout':
      return `after ${action.timer}`;
    case 'answer':
      return answerText(action);
    default:
      return labelOf(action);
  }
}

/** How many findings of a kind come with their path: finding one takes time in a large search. */
const pathsMax = 20;

/**
 * The errors that guards and actions threw, one for each event and message. If a payload on the path was made up,
 * the error may be due to that.
 */
function thrownErrors(surroundings: Surroundings): readonly MachineFinding[] {
  const { system, explored, machine } = surroundings;
  const process = system.stateSlots.processes[0] as ProcessTable;
  const found = new Map<string, MachineFinding>();
  const isMadeUp = isStartMadeUp(machine) || readsBrowser(machine);
  const failures = process.errors.map((failed) => {
    const event = pathEvent(surroundings, process.actionOn(failed.trigger));
    const isCertain = isUnavoidable(failed);
    return { failed, event, isCertain, isAssumed: !isCertain && (isMadeUp || event.isAssumed) };
  });
  let pathCount = 0;
  // Certain errors first, so that possible ones don't take their places.
  for (const { failed, event, isCertain, isAssumed } of failures.toSorted(
    (one, other) => Number(one.isAssumed) - Number(other.isAssumed),
  )) {
    const cause = causeOf(failed.error);
    const key = JSON.stringify([event.text, cause]);
    const at = explored.firstOf.get(failed.state.key);
    const known = found.get(key);
    // An error that may be due to a made-up payload can be certain in another state.
    if (known !== undefined && (isAssumed || known.kind !== 'mayThrow')) continue;
    const limit = isAssumed ? pathsMax : 5 * pathsMax;
    if (pathCount >= limit || at === undefined) continue;
    pathCount += 1;
    const events = [...pathTo(surroundings, at), event];
    const isOpen = !isCertain && (isAssumed || events.some((one) => one.isAssumed));
    if (known !== undefined && isOpen) continue;
    const state = stateText(failed.state.snapshot.value) || machine.chart.id;
    const isThrown = isReal(failed.error);
    found.set(key, {
      ...(!isThrown
        ? about('notExplored', 'warning', state)
        : isOpen
          ? about('mayThrow', isProbable(failed.error, machine) ? 'warning' : 'note', state)
          : about(kindOf(failed.error), 'error', state)),
      names: [event.text],
      ...cause,
      ...(!isThrown && fixOf(failed.error)),
      path: events.map(({ text }) => text),
    });
  }
  const errors = [...found.values()].toSorted(
    (one, other) => Number(one.severity === 'note') - Number(other.severity === 'note'),
  );
  return errors.slice(0, pathsMax);
}

/** Matches the mistakes in the use of a variable, which no value causes. */
const misusedVariable =
  /^(?:[\w$]+ is not defined|Assignment to constant variable\.|Cannot access '[\w$]+' before initialization)$/;

/** Whether a step that gets to this error fails with any payload. */
function isUnavoidable({ error, state, trigger }: ProcessTable['errors'][number]): boolean {
  if (error.code !== 'FL209') return misusedVariable.test(causeOf(error).detail);
  const type = trigger.kind === 'event' ? trigger.event.type : undefined;
  return leadsToUnguardedCycle(state.snapshot, type);
}

/** Whether an error after made-up payloads is probably real. A loop may only wait for a clock that stands still. */
function isProbable(error: FaultlineError, { chart }: SingleMachine): boolean {
  if (error.code !== 'FL209') return isNull.test(causeOf(error).detail);
  return [...(clocksRead(chart) ?? [])].every((name) => onlyIds.includes(name));
}

/** The fix for the author of a single machine, who declares answers in an events file instead of a role. */
function fixOf(error: FaultlineError): Pick<MachineFinding, 'fix' | 'answers'> {
  const name = platformNameIn(error);
  if (name !== undefined) {
    return {
      fix: `define it before: node --import ./globals.js, with globalThis.${name} = … in that file.`,
    };
  }
  if (!(error instanceof UndeclaredError)) return { fix: error.fix };
  const { source, outcome } = error.undeclared;
  const answers = { [source]: { [outcome]: [error.example] } };
  const notes = JSON.stringify({ actors: answers });
  return { answers, fix: `write ${notes} to events.json, and add --events events.json.` };
}

/** Matches errors about null, which no made-up payload contains. They are probably real. */
const isNull = /\bnull\b/;

/** A line of a stack trace, with the file and the line number. */
const stackLine = /^\s*at .*?([^\s/\\(]+?)(?:\?[^:)]*)?:(\d+):\d+\)?$/;

/** The author's error: its message, and the file and line that threw it. */
function causeOf({ code, cause, problem }: FaultlineError): { detail: string; place?: string } {
  if (code !== 'FL203' || !(cause instanceof Error)) {
    const message = problem
      .replace(/^Chart ".*?", (?:starting|in state ".*?" on event ".*?"), /, '')
      .replace(/^(?:takes|stops:) |\.$/g, '');
    return { detail: typeof cause === 'string' ? cause : message };
  }
  const message = cause.message.trim().replaceAll(/\s+/g, ' ');
  // XState replaces a guard's error by its own, with another stack trace.
  const [, guard, inside] = guardError.exec(message) ?? [];
  if (inside !== undefined) {
    return { detail: inside, place: guard === undefined ? 'a guard' : `guard ${guard}` };
  }
  const lines = (cause.stack ?? '').split('\n').filter((line) => stackLine.test(line));
  // XState itself throws some errors, such as that for an unknown receiver.
  const outside = lines.findIndex((line) => /[\\/]node_modules[\\/]xstate[\\/]/.test(line));
  const own = (outside < 0 ? lines : lines.slice(0, outside)).find(
    (line) => !/[\\/]node_modules[\\/]/.test(line),
  );
  const [, file, line] = stackLine.exec(own ?? '') ?? [];
  return file === undefined ? { detail: message } : { detail: message, place: `${file}:${line}` };
}

const guardError =
  /^Unable to evaluate guard (?:'(.+?)' )?in transition for event .+? in state node '.*?': (.*)$/;

function stuckStates(surroundings: Surroundings): readonly MachineFinding[] {
  const { explored, machine, whyOpen: detail } = surroundings;
  // A machine with a single state has nowhere to go.
  if (!hasSeveralStates(machine)) return [];
  // Neither has one that only hosts other machines, which get their events from the program.
  if (explored.runsMachines && lacksTransitions(machine.chart)) return [];
  return explored.configurations
    .filter(({ dead, isDone }) => dead >= 0 && !isDone)
    .slice(0, pathsMax)
    .map(({ text, dead, reacts }) => ({
      ...(detail === undefined || (!reacts && machine.lacks === undefined)
        ? about('stuck', 'warning', text)
        : { ...about('mayBeStuck', 'note', text), detail }),
      names: [],
      path: pathTo(surroundings, dead).map((event) => event.text),
    }));
}

/** What differs after the machine was stored and restored, with the shortest path to a state where it does. */
function restoreFindings(surroundings: Surroundings): readonly MachineFinding[] {
  const { restored } = surroundings.explored;
  if (restored === undefined) return [];
  return [
    ...restored.losses.slice(0, pathsMax).map(({ state, what, why, at }) => ({
      ...about('notRestored', 'error', state),
      names: [what],
      detail: why,
      path: pathTo(surroundings, at).map(({ text }) => text),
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

/** Matches a state that has the name of an option of its parent. */
const misplaced = /(?:^|\.)(?:onDone|after|always|invoke)$/;

/** States that were never entered and transitions that were never taken. */
function neverExercised(surroundings: Surroundings): readonly MachineFinding[] {
  const { machine, coverage } = surroundings;
  const enterable = new Set([...enterableStates(machine.chart)].map(stateName));
  const isPossible = (state: string) => machine.lacks !== undefined || enterable.has(state);
  const { whyOpen: assumed } = surroundings;
  const detail = coverage.complete
    ? assumed
    : `within the limit${assumed === undefined ? '' : ` and ${assumed}`}`;
  const isCertain = detail === undefined;
  const never = coverage.items.filter(({ exercised }) => !exercised);
  const states = never
    .filter(({ kind, name }) => kind === 'state' && (isCertain || !isPossible(name)))
    .map(({ name }) => name);
  const unreached = never.flatMap(({ kind, name }) => (kind === 'state' ? [name] : []));
  const structures = transitionStructures(machine.chart);
  const failing = failingTransitions(surroundings);
  const transitions = never.filter(({ kind, name }) => {
    const structure = structures.get(name);
    return (
      kind === 'transition' &&
      !failing.has(name.replace(/\[\d+\]$/, '')) &&
      structure?.isForbidding !== true &&
      (isCertain || structure?.isShadowed === true || unreached.length === 0) &&
      !unreached.some((state) => name.startsWith(`${state}.`))
    );
  });
  // Other payloads of these events may lead further.
  const blocked = [...surroundings.assumedTypes].filter((type) =>
    never.some(
      ({ kind, name, guard }) =>
        kind === 'transition' &&
        guard !== undefined &&
        name.replace(/\[\d+\]$/, '').endsWith(`on.${type}`) &&
        !unreached.some((state) => name.startsWith(`${state}.`)),
    ),
  );
  const guards = never.flatMap(({ kind, name, guard }) =>
    kind === 'transition' &&
    guard !== undefined &&
    !unreached.some((state) => name.startsWith(`${state}.`))
      ? [guard === 'a function' ? name : guard]
      : [],
  );
  const outermost = (names: readonly string[]) =>
    names.filter((name) => !names.some((other) => name.startsWith(`${other}.`)));
  const open = isCertain ? [] : unreached.filter((name) => !states.includes(name));
  return [
    ...outermost(states).map((name) => ({
      ...about('unreachable', 'warning', name),
      names: [],
      ...(misplaced.test(name) && {
        detail: 'it is among "states", so it is a state: move it one level up',
      }),
    })),
    ...outermost(open).map((name) => ({
      ...about('notReached', 'note', name),
      names: blocked,
      ...(detail !== undefined && { detail }),
      ...howToGetFurther(surroundings, blocked),
      ...(guards.length > 0 && { guards: [...new Set(guards)] }),
    })),
    ...transitions.map(({ name, guard }) => {
      const isProven = isCertain || structures.get(name)?.isShadowed === true;
      return {
        ...about('neverTaken', isProven ? 'warning' : 'note', null),
        names: [guard === undefined ? name : `${name} (${guard})`],
        ...(!isProven && { detail }),
      };
    }),
  ];
}

/** @param blocked - The events with made-up payloads for which a guard was never true. */
function howToGetFurther(
  { machine: { assumed }, coverage }: Surroundings,
  blocked: readonly string[],
): Pick<MachineFinding, 'fix'> {
  const { events = [], input, actors = {} } = assumed;
  const event = events.find(({ type }) => type === blocked[0]);
  if (event !== undefined) {
    return {
      fix: `add a line like ${JSON.stringify(event)} to the events file, with real values.`,
    };
  }
  const isMadeUp = events.some(hasPayload) || input !== undefined || Object.keys(actors).length > 0;
  const ways = [
    ...(isMadeUp ? ['write real payloads to the events file'] : []),
    ...(coverage.complete ? [] : ['allow more states with --states-max']),
  ];
  return ways.length === 0 ? {} : { fix: `${ways.join(', or ')}.` };
}

/** The transitions that an error may have prevented, by their position without an index. The error is reported already. */
function failingTransitions({ system }: Surroundings): ReadonlySet<string> {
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

/** The transitions into one region of a parallel state that have changed another one, too. */
function resetRegions({ explored, machine }: Surroundings): readonly MachineFinding[] {
  // Several states may have such a transition for the same event.
  const resets = new Map(
    siblingResets(machine.chart).map((one) => [`${one.type} ${one.region.id}`, one]),
  );
  return [...resets.values()].flatMap(({ type, region }) => {
    const name = stateName(region);
    const moved = explored.moves.find(({ event, before, after }) => {
      const isInside = (leaf: string) => leaf.startsWith(`${name}.`);
      const [from, to] = [before.filter(isInside), after.filter(isInside)];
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
function neverLeft({ explored, machine, coverage }: Surroundings): readonly MachineFinding[] {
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

/** The numbers that kept growing until the search stopped, and the lists that it kept from growing. */
function growingParts({ machine, system, growth }: Surroundings): readonly MachineFinding[] {
  const { stateSlots } = system;
  const process = stateSlots.processes[0] as ProcessTable;
  const sizes = new Map(growth.map(({ what, most }) => [what.replace(/ of [^ ]+$/, ''), most]));
  for (let value = 0; value < stateSlots.tables.valueCount(0); value += 1) {
    const { snapshot } = process.local(stateSlots.pair(0, value).local).state;
    for (const [part, content] of Object.entries(snapshot.context as object)) {
      const size = itemsIn(content);
      if (size > machine.itemsMax(part)) sizes.set(part, Math.max(size, sizes.get(part) ?? 0));
    }
  }
  return [...sizes].map(([part, most]) => {
    return { ...about('grows', 'note', null), names: [part], detail: String(most) };
  });
}

/**
 * The event types that each state ignores: with the state active, no transition for them was ever taken, in any
 * region.
 */
function ignoredEvents({ explored, model }: Surroundings): readonly MachineFinding[] {
  const types = [...new Set((model.processes[0]?.stimuli ?? []).map(({ type }) => type))];
  const going = explored.configurations.filter(
    ({ isDone, dead, handled }) => !isDone && (dead < 0 || handled.size > 0),
  );
  return [...new Set(going.flatMap(({ leaves }) => leaves))].flatMap((leaf) => {
    const handled = going.filter(({ leaves }) => leaves.includes(leaf)).map((one) => one.handled);
    const names = types.filter((type) => !handled.some((known) => known.has(type)));
    return names.length === 0 ? [] : [{ ...about('ignores', 'note', leaf), names }];
  });
}

/** What may be a mistake, or intended. */
function hints(surroundings: Surroundings): readonly MachineFinding[] {
  const { machine, system, explored, assumedTypes } = surroundings;
  const [start] = explored.firstOf.keys();
  const process = system.stateSlots.processes[0] as ProcessTable;
  const [first] = explored.steps;
  if (start === undefined) return [];
  const seen = {
    start: first?.from ?? process.start(0).step.next,
    steps: explored.steps,
    isWhole: (key: string) => explored.firstOf.has(key) && !explored.failing.has(key),
    isAssumed: (action: Action) =>
      action.kind === 'answer' ||
      (action.kind === 'stimulus' && assumedTypes.has(action.event.type)),
  };
  const writers = [...writersIn(machine.chart)].filter((type) => !isOwnType(type));
  const writes = `${listed(writers)} ${writers.length === 1 ? 'changes' : 'change'} the context in place, so pages that show it may not notice`;
  return [
    ...(writers.length === 0 ? [] : [{ state: null, names: writers, text: writes }]),
    ...hintsAbout(machine.chart, seen),
  ].map(({ state, names, text }) => ({ ...about('hint', 'note', state), names, detail: text }));
}
