import { FaultlineError } from '../../base/errors.ts';
import { modelOf, type ModelChoices } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { labelOf, type Action } from '../../engine/system/action.ts';
import { System } from '../../engine/system/system.ts';
import { stateRecord } from '../../engine/system/state-record.ts';
import { judges } from '../../engine/refinement.ts';
import { violatedBy } from '../../engine/verdict/property-kinds.ts';
import { initialStates } from '../../engine/system/steps.ts';
import { traceAlong, verifyTrace, type Trace } from '../../engine/verdict/trace.ts';
import {
  agreementsWith,
  keyed,
  ModelStates,
  type Agreement,
  type ItfDifference,
  type KeyedState,
  type KnownProcess,
} from './itf-agreement.ts';
import { upToViolation } from './passed-violation.ts';
import { aboutProperty, networkVariables, type ItfTrace } from './trace-file.ts';
import { withProbedHorizon } from '../../engine/system/time/clock-probe.ts';
import type { TraceProperty } from '../simulation/explain-trace.ts';

/** The options for replaying a trace of another tool. */
export interface ReplayItfOptions extends ModelChoices {
  /**
   * The maximum number of extra steps that the model may take between two states of the trace, 1 by
   * default. Two consecutive states of the trace may also match the same state of the model.
   */
  readonly hiddenSteps?: number | undefined;
}

/** A trace of another tool, translated to a protocol, and the first property that it violates. */
export interface ReplayedItf {
  readonly trace: Trace;
  readonly violated: TraceProperty | undefined;
  /** The variables of the trace that name nothing in the model, so that they weren't compared. */
  readonly notCompared: readonly string[];
  /** The variable names that would be compared with the model. */
  readonly comparable: readonly string[];
}

/**
 * Finds the steps between the states of a trace that another tool has written. It uses the
 * variables that are named like a process or a role, and `messages` and `faults`.
 *
 * @param itf - Read by `anyTraceFromJson`.
 * @returns A shortest trace through matching states, replayed through XState. If it passes through
 *   a violation and ends without one, it is cut off there.
 * @throws FaultlineError `FL504` if no variable is known or no steps connect the states. `FL1xx`
 *   for an invalid choice.
 *
 * @example
 * const states = [{ coordinator: 'init' }, { coordinator: 'waiting' }];
 * const { trace } = replayItf(twoPhaseCommit, { vars: ['coordinator'], states }, { size: 'tiny' });
 * console.log(trace.steps.length); // 1
 */
export function replayItf(
  protocol: Protocol,
  itf: ItfTrace,
  { hiddenSteps = 1, ...choices }: ReplayItfOptions = {},
): ReplayedItf {
  const model = withProbedHorizon(modelOf(protocol, choices));
  const system = new System(model);
  const { loop } = itf;
  if (loop !== undefined && loop >= itf.states.length) {
    throw new FaultlineError(
      'FL504',
      `The trace loops back to state ${loop}, but its last state is number ${itf.states.length - 1}.`,
      'set "loop" to the index of a state.',
    );
  }
  const processes = knownProcesses(system);
  const agreements = agreementsOf(processes, itf);
  const way = matchStates(system, { agreements, loop, hiddenSteps });
  const plain = traceAlong(model, system, way.path, way.actions);
  const found = violatedBy(system, way, judges);
  const trace = { ...plain, ...(found?.cycle && { cycle: found.cycle }) };
  verifyTrace(trace);
  const shown =
    found === undefined
      ? (upToViolation(trace) ?? { trace, violated: undefined })
      : { trace, violated: aboutProperty(found.name, found.property) };
  const { messages, faults, partition } = networkVariables(processes.map(({ id }) => id));
  const names = new Set(processes.flatMap(({ id, role }) => [role, id]));
  return {
    ...shown,
    notCompared: uncomparedIn(itf, processes),
    comparable: [...names, messages, faults, partition],
  };
}

function uncomparedIn({ states }: ItfTrace, processes: readonly KnownProcess[]): readonly string[] {
  const isCompared = new Map<string, boolean>();
  for (const { '#meta': _meta, ...given } of states) {
    for (const [name, value] of Object.entries(given)) {
      if (isCompared.get(name) === true) continue;
      isCompared.set(name, agreementsWith({ [name]: value }, processes).length > 0);
    }
  }
  return [...isCompared].flatMap(([name, is]) => (is ? [] : name));
}

function agreementsOf(
  processes: readonly KnownProcess[],
  itf: ItfTrace,
): readonly (readonly Agreement[])[] {
  return itf.states.map((state, index) => {
    const { '#meta': _meta, ...given } = state;
    const agreements = agreementsWith(given, processes);
    if (agreements.length > 0) return agreements;
    const names = Object.keys(given).join(', ');
    throw new FaultlineError(
      'FL504',
      `No variable of state ${index} of the trace matches a name in the model. The variables are: ${names === '' ? 'none' : names}.`,
      `use one of these names for a variable: ${processes.map(({ id }) => id).join(', ')}, messages or faults.`,
    );
  });
}

function knownProcesses(system: System): readonly KnownProcess[] {
  const start = stateRecord(system, initialStates(system)[0] as Int32Array);
  return start.processes.map(({ id, role, context }, at) => ({
    id,
    role,
    context,
    hasState: (value) => {
      try {
        system.stateSlots.processes[at]?.vocabulary.requireState(value);
        return true;
      } catch (error) {
        if (error instanceof FaultlineError) return false;
        throw error;
      }
    },
  }));
}

/** The states of an ITF trace, as conditions that a path through the model has to meet. */
interface Wanted {
  /** The conditions on each state, in order. */
  readonly agreements: readonly (readonly Agreement[])[];
  /** The index in `agreements` of the state that follows the last one. */
  readonly loop: number | undefined;
  /** The maximum number of extra steps of the model between two states of the trace. */
  readonly hiddenSteps: number;
}

/** A path through matching states. */
interface Path {
  readonly path: readonly Int32Array[];
  readonly actions: readonly Action[];
  /** The index in `path` at which the cycle starts. */
  readonly cycleStart: number | undefined;
}

/** A state of the model on a candidate path, with a link to its predecessor. */
interface Stop {
  readonly state: KeyedState;
  /** The previous state and the action. Undefined for an initial state. */
  readonly by: { readonly from: Stop; readonly action: Action } | undefined;
  /** The number of steps from the initial state. */
  readonly steps: number;
  /**
   * The number of steps on the path that the trace doesn't show. Between two states of the trace,
   * each step after the first counts.
   */
  readonly hidden: number;
  /** The match for the previous state of the trace. Undefined for its first state. */
  readonly before: Stop | undefined;
}

/** The state of the model that differs least from an unmatched state of the trace. */
interface Nearest {
  readonly stop: Stop;
  readonly differences: readonly ItfDifference[];
}

const matchesMax = 20_000;
const stopsMax = 300_000;

/**
 * Finds a shortest path through matching states, with as few hidden steps as possible.
 *
 * Between two states of the trace, the model can stay in its state, take a step, or take hidden
 * steps.
 *
 * @throws FaultlineError `FL504` if there is none, with the first unreachable state and the closest
 *   match, or if too many states match.
 *
 * Cost: for each state of the trace, the states within `hiddenSteps` + 1 steps of the previous
 * matches.
 */
function matchStates(system: System, wanted: Wanted): Path {
  return new Matcher(system, wanted).way();
}

class Matcher {
  readonly #states: ModelStates;
  readonly #starts: readonly Stop[];
  readonly #wanted: Wanted;

  constructor(system: System, wanted: Wanted) {
    this.#states = new ModelStates(system);
    this.#starts = initialStates(system).map((slots) => {
      return { state: keyed(slots), by: undefined, steps: 0, hidden: 0, before: undefined };
    });
    this.#wanted = wanted;
  }

  way(): Path {
    const { agreements, loop } = this.#wanted;
    let matches = this.#agreeing(this.#starts, 0);
    for (let index = 1; index < agreements.length; index += 1) {
      matches = this.#agreeing(this.#around(matches, index), index);
    }
    const sorted = matches.toSorted(compareStops);
    if (loop === undefined) return wayTo(sorted[0] as Stop, undefined);
    for (const match of sorted) {
      const way = this.#closed(match, loop);
      if (way !== undefined) return way;
    }
    throw unmatched(
      `${this.#noWay()} from the last state of the trace back to state ${loop}, where its loop begins.`,
    );
  }

  /**
   * The states within the allowed number of steps from the matches, including the matches. Each one
   * has its shortest path from an initial state.
   */
  #around(matches: readonly Stop[], index: number): readonly Stop[] {
    const best = new Map<string, Stop>();
    let last = matches.map((match): Stop => ({ ...match, before: match }));
    for (const stop of last) best.set(stop.state.key, stop);
    for (let step = 0; step <= this.#wanted.hiddenSteps; step += 1) {
      const next = new Map<string, Stop>();
      for (const from of last) {
        for (const { action, state } of this.#states.after(from.state)) {
          const { before } = from;
          const hidden = from.hidden + Math.min(step, 1);
          const stop = { state, by: { from, action }, steps: from.steps + 1, hidden, before };
          const known = best.get(state.key);
          // An equally good path to this state has already been extended.
          if (known !== undefined && compareStops(known, stop) <= 0) continue;
          best.set(state.key, stop);
          next.set(state.key, stop);
        }
      }
      if (best.size > stopsMax) throw tooMany(index);
      last = [...next.values()];
    }
    return [...best.values()];
  }

  #agreeing(stops: readonly Stop[], index: number): readonly Stop[] {
    const agreements = this.#wanted.agreements[index] as readonly Agreement[];
    const agreeing: Stop[] = [];
    let nearest: Nearest | undefined;
    for (const stop of stops) {
      const differences = this.#states.differences(stop.state, agreements);
      if (differences.length === 0) agreeing.push(stop);
      else if (nearest === undefined || differences.length < nearest.differences.length) {
        nearest = { stop, differences };
      }
    }
    if (agreeing.length > matchesMax) throw tooMany(index);
    if (agreeing.length > 0) return agreeing;
    throw this.#notFound(index, nearest as Nearest);
  }

  /** The path to the last match, and from there back to the match at `loop`. */
  #closed(last: Stop, loop: number): Path | undefined {
    const { agreements } = this.#wanted;
    let first = last;
    for (let index = agreements.length - 1; index > loop; index -= 1) first = first.before as Stop;
    if (first === last) return wayTo(last, last.steps);
    const ends = this.#around([last], agreements.length - 1);
    const end = ends.find(({ state }) => state.key === first.state.key);
    return end && wayTo(end, first.steps);
  }

  #notFound(index: number, { stop, differences }: Nearest): FaultlineError {
    if (index === 0) {
      return unmatched(
        `No initial state matches state 0 of the trace. In the closest one, ${listOf(differences)}.`,
        differences,
      );
    }
    const { actions } = wayTo(stop, undefined);
    const labels = actions.slice(-1 - this.#wanted.hiddenSteps).map(labelOf);
    const where = labels.length === 0 ? 'at the start' : `after ${labels.join(', then ')}`;
    return unmatched(
      `${this.#noWay()} from state ${index - 1} of the trace to state ${index}. The closest match is the state ${where}, where ${listOf(differences)}.`,
      differences,
    );
  }

  #noWay(): string {
    const count = this.#wanted.hiddenSteps + 1;
    return count === 1 ? 'No step leads' : `No sequence of at most ${count} steps leads`;
  }
}

/** Prefers the shorter path, then the one with fewer hidden steps. */
function compareStops(one: Stop, other: Stop): number {
  return one.steps - other.steps || one.hidden - other.hidden;
}

function wayTo(end: Stop, cycleStart: number | undefined): Path {
  const stops: Stop[] = [];
  for (let at: Stop | undefined = end; at !== undefined; at = at.by?.from) stops.push(at);
  stops.reverse();
  return {
    path: stops.map(({ state }) => state.slots),
    actions: stops.flatMap(({ by }) => (by === undefined ? [] : [by.action])),
    cycleStart,
  };
}

const differencesMax = 3;

function listOf(differences: readonly ItfDifference[]): string {
  const more = differences.length - differencesMax;
  const texts = differences.slice(0, differencesMax).map(({ text }) => text);
  return [...texts, ...(more > 0 ? [`${more} more`] : [])].join('; ');
}

function tooMany(index: number): FaultlineError {
  return new FaultlineError(
    'FL504',
    `Too many states of the model match state ${index} of the trace, so Faultline cannot work out which steps the trace took.`,
    'record more variables in each state of the trace, or allow fewer hidden steps: --hidden-steps 0.',
  );
}

function unmatched(problem: string, differences: readonly ItfDifference[] = []): FaultlineError {
  const isUnknown = differences.some(({ isUnknownField }) => isUnknownField === true);
  return new FaultlineError(
    'FL504',
    problem,
    isUnknown
      ? 'leave the field out, or give it the name that it has in the context of the process.'
      : 'choose size, parameters, mutation and faults as in the trace, or allow more steps between its states: --hidden-steps <n>.',
  );
}
