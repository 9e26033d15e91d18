import { FaultlineError, type ErrorCode } from '../../base/errors.ts';
import { memoize } from '../../base/maps.ts';
import { chartsEver } from '../../protocol/model-variants.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { didYouMean } from '../../protocol/nearest.ts';
import { matchesType } from '../statechart/chart.ts';
import { stringIn, hasCode } from '../functions/function-source.ts';
import { descriptorsOf } from '../functions/event-types.ts';
import { assignedKeysIn, timerNamesIn, timersCalled, type Names } from '../statechart/names.ts';
import { isOwnType } from '../xstate.ts';
import { isTimerCalled } from './action.ts';

type Chart = ProcessDeclaration['chart'];

/** A name that a declaration uses for something in a chart. */
export interface UsedName {
  readonly name: string;
  /**
   * The start of the error message, which says where the name is used: `The stimuli of "client"
   * name the event`.
   */
  readonly use: string;
  readonly code: ErrorCode;
  /** The role whose chart must have the name. By default, any role's chart may have it. */
  readonly role?: string;
  /** Lists the names of this kind that a chart has. */
  readonly namesIn: (chart: Chart, name: string) => Names;
  /** Whether `name` refers to the chart's name `known`. */
  readonly isMeant: (known: string, name: string) => boolean;
  /**
   * What the name denotes instead, if a chart has it as another kind of name. The error message
   * puts this text after "which".
   */
  readonly otherMeaning?: string | undefined;
}

/**
 * Requires that some chart has a name that a declaration uses. A misspelled name would have no
 * effect, and the properties might hold for that reason alone. The name may come from any size,
 * parameter value or mutation.
 *
 * @throws FaultlineError with the nearest name.
 */
export function requireKnownName(model: Model, used: UsedName): void {
  const { name, use, code, role, namesIn, isMeant, otherMeaning } = used;
  const all = new Set<string>();
  const isIn = (chart: Chart): boolean => {
    const { known, mayGrow } = namesIn(chart, name);
    for (const one of known) if (!isOwnType(one)) all.add(one);
    return mayGrow || known.some((one) => isMeant(one, name));
  };
  const players = model.processes.filter((process) => role === undefined || process.role === role);
  if (players.some(({ chart }) => isIn(chart))) return;
  for (const chart of chartsEver(model.protocol, role)) if (isIn(chart)) return;
  const owner = role === undefined ? 'no chart has' : `the chart of "${role}" doesn't have`;
  const names = [...all];
  const fix = names.length === 0 ? 'leave it out.' : `use ${names.join(', ')}.`;
  const problem = `${use} "${name}", which ${otherMeaning ?? owner}.`;
  throw new FaultlineError(code, problem, didYouMean(name, names, fix));
}

/** The key in a role's `awaits` that refers to a timer, if any. */
export function awaitingName(
  { awaits, chart }: ProcessDeclaration,
  timer: string,
): string | undefined {
  if (Object.hasOwn(awaits, timer)) return timer;
  return Object.keys(awaits).find((name) =>
    timersCalled(chart, name).some((one) => isTimerCalled(timer, one)),
  );
}

/**
 * Returns a test for the timers of a process to which a property refers by `name`. The process
 * needn't have such a timer, because a property may ask all processes.
 *
 * @throws FaultlineError `FL301` if no chart has a timer of this name.
 */
export function timerTest(
  model: Model,
  { chart }: ProcessDeclaration,
  name: string,
): (timer: string) => boolean {
  const known = knownTimers.get(model) ?? new Set<string>();
  if (!known.has(name)) {
    const use = 'A property asks for the timer';
    const namesIn = timerNamesIn;
    const isMeant = isTimerCalled;
    requireKnownName(model, { name, use, code: 'FL301', namesIn, isMeant });
    knownTimers.set(model, known.add(name));
  }
  const names = timersCalled(chart, name);
  return (timer) => names.some((one) => isTimerCalled(timer, one));
}

/** For each model, the timer names that properties have used and that were found in a chart. */
const knownTimers = new WeakMap<Model, Set<string>>();

/**
 * The event types for which a chart has a transition. The list may be incomplete, because the guard
 * of an `always` transition can test for other types.
 */
export function eventsIn(chart: Chart, name: string): Names {
  return knownEvents(chart).getOrInsertComputed(name, () => findEvents(chart, name));
}

const knownEvents = memoize((_: Chart) => new Map<string, Names>());

function findEvents({ config, implementations, events, root }: Chart, name: string): Names {
  const mayGrow = hasCode([config, implementations], [name], (node) => stringIn(node) === name);
  // XState's list lacks events that a state ignores on purpose: `ring: {}`.
  return {
    known: [...new Set([...(events as readonly string[]), ...descriptorsOf(root)])],
    mayGrow,
  };
}

/**
 * Checks the type of a stimulus against the chart of its role.
 *
 * @throws FaultlineError `FL104` if the chart of a role has no transition for the type of one of
 *   its stimuli.
 */
export function requireKnownStimulus(model: Model, role: string, type: string): void {
  requireKnownName(model, {
    name: type,
    use: `The stimuli of "${role}" name the event`,
    code: 'FL104',
    role,
    namesIn: eventsIn,
    isMeant: matchesType,
  });
}

/**
 * Checks the names that roles use for parts of their charts: stimuli, awaited timers, failures and
 * durable keys.
 *
 * @param contextOf - The first context of the process with this index.
 * @throws FaultlineError `FL104`.
 */
export function requireRoleNames(model: Model, contextOf: (index: number) => object): void {
  for (const [index, process] of model.processes.entries()) {
    const { role, policy, stimuli, awaits, failures = [], durable } = process;
    if (!policy.checksNames) continue;
    const require = (
      names: readonly string[],
      use: string,
      { namesIn, isMeant }: Pick<UsedName, 'namesIn' | 'isMeant'>,
    ): void => {
      for (const name of names) {
        requireKnownName(model, { name, use, code: 'FL104', role, namesIn, isMeant });
      }
    };
    for (const type of new Set(stimuli.map((event) => event.type))) {
      requireKnownStimulus(model, role, type);
    }
    require(Object.keys(awaits), `"awaits" of "${role}" names the timer`, {
      namesIn: timerNamesIn,
      isMeant: isTimerCalled,
    });
    require(failures, `"failures" of "${role}" names the stimulus or timer`, {
      namesIn: (chart, name) => {
        const events = eventsIn(chart, name);
        const timers = timerNamesIn(chart);
        const known = [...events.known, ...timers.known];
        return { known, mayGrow: events.mayGrow || timers.mayGrow };
      },
      isMeant: (known, name) => isTimerCalled(known, name) || matchesType(known, name),
    });
    if (durable.length === 0) continue;
    const first = Object.keys(contextOf(index));
    require(durable, `"durable" of "${role}" names the context key`, {
      namesIn: (chart) => {
        const { known, mayGrow } = assignedKeysIn(chart);
        return { known: [...first, ...known], mayGrow };
      },
      isMeant: (known, name) => known === name,
    });
  }
}
