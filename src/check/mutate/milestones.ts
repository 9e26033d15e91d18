import type { Pausable } from '../../engine/explore/pausable.ts';
import type { System } from '../../engine/system/system.ts';
import { initialStates, slotKey } from '../../engine/system/steps.ts';
import { isRecord } from '../../protocol/records.ts';
import { Side } from './difference.ts';
import { searchGraph } from '../../engine/explore/graph-search.ts';

/**
 * Something that a process reaches in some run: a state of its chart, or a value or length in its
 * context.
 */
export type Milestone = { readonly process: string } & (
  | {
      readonly kind: 'state';
      /** The keys from the root of the chart. */ readonly path: readonly string[];
    }
  | {
      readonly kind: 'value';
      readonly key: string;
      readonly value: string | number | boolean | null;
    }
  /** A list has this `length`, or a Set or Map this `size`. */
  | { readonly kind: 'length' | 'size'; readonly key: string; readonly value: number }
);

/**
 * How far the charts of a system can get: all steps of its processes and monitors, and the chart
 * states and context values (*milestones*) that the processes reach. Messages in flight are
 * ignored.
 */
export interface ChartProgress {
  /**
   * A key for each step, made of the chart states before and after it. An initial state counts as a
   * step from nothing.
   */
  readonly steps: ReadonlySet<string>;
  /**
   * The chart states and context values that the processes reach, keyed by their JSON text, in
   * breadth-first order.
   */
  readonly milestones: ReadonlyMap<string, Milestone>;
}

/** What {@link progressOf} is given besides the system. */
interface ProgressOptions {
  /**
   * Assigns a number to the text of each chart state. Systems that are compared must share this
   * map.
   */
  readonly texts: Map<string, number>;
  readonly statesMax: number;
  readonly copiesMax: number | undefined;
  /**
   * The steps of another system, usually the original. The search gives up at the first step that
   * this other system doesn't have.
   */
  readonly within?: ChartProgress;
}

/**
 * Finds all steps of a system's charts within its constraint, and the chart states and context
 * values that they reach.
 *
 * @returns Undefined if there are too many states, or a step that the system given as `within`
 *   doesn't have.
 *
 * Cost: one expansion of each reachable state.
 */
export function* progressOf(
  system: System,
  { texts, statesMax, copiesMax, within }: ProgressOptions,
): Pausable<ChartProgress | undefined> {
  const side = new Side(system, texts, copiesMax);
  const steps = new Set<string>();
  const measured = new Set<string>();
  const milestones = new Map<string, Milestone>();
  const { stateSlots } = system;
  const measure = (slots: Int32Array) => {
    for (const [slot, process] of stateSlots.processes.entries()) {
      const { local } = stateSlots.pair(slot, slots[slot]!);
      const { alive, state } = process.local(local);
      const key = `${slot} ${local}`;
      if (!alive || measured.has(key)) continue;
      measured.add(key);
      for (const milestone of milestonesIn(process.declaration.id, state.snapshot)) {
        milestones.set(JSON.stringify(milestone), milestone);
      }
    }
  };
  const arrive = (from: string, slots: Int32Array) => ({
    slots,
    from,
    charts: side.chartsKey(slots),
  });
  const { goal, isCutOff } = yield* searchGraph({
    starts: initialStates(system).map((slots) => arrive('', slots)),
    successors: ({ slots, charts }) => {
      measure(slots);
      return [...side.stepsFrom(slots).values()].map((step) => arrive(charts, step.slots));
    },
    key: ({ slots }) => slotKey(slots),
    isGoal: ({ from, charts }) => {
      const step = `${from} ${charts}`;
      steps.add(step);
      return charts !== from && within?.steps.has(step) === false;
    },
    isKept: ({ slots }) => side.isInside(slots),
    isOverLimit: (count) => count > statesMax,
  });
  return goal !== undefined || isCutOff ? undefined : { steps, milestones };
}

/**
 * The chart states and context values that the original reaches and a mutant doesn't. The best goal
 * for a new `reachable` property comes first: chart states before values, and those reached late
 * before those reached early.
 */
export function unreachedBy(mutant: ChartProgress, original: ChartProgress): readonly Milestone[] {
  return [...original.milestones]
    .flatMap(([text, milestone]) => (mutant.milestones.has(text) ? [] : [milestone]))
    .reverse()
    .sort((one, other) => Number(other.kind === 'state') - Number(one.kind === 'state'));
}

function milestonesIn(
  process: string,
  { value: active, context }: { readonly value: unknown; readonly context: unknown },
): readonly Milestone[] {
  const data = Object.entries(context ?? {}).flatMap(
    ([key, value]: [string, unknown]): Milestone[] => {
      if (Array.isArray(value)) return [{ process, kind: 'length', key, value: value.length }];
      if (value instanceof Set || value instanceof Map) {
        return [{ process, kind: 'size', key, value: value.size }];
      }
      return isLiteral(value) ? [{ process, kind: 'value', key, value }] : [];
    },
  );
  return [...pathsIn(active).map((path): Milestone => ({ process, kind: 'state', path })), ...data];
}

function isLiteral(value: unknown): value is string | number | boolean | null {
  return value === null || ['string', 'boolean'].includes(typeof value) || Number.isFinite(value);
}

/**
 * The paths to the active leaf states in an XState state value, such as `['working', 'voting']`.
 */
function pathsIn(active: unknown): readonly (readonly string[])[] {
  if (!isRecord(active)) return [[String(active)]];
  return Object.entries(active).flatMap(([key, inside]) => {
    const paths = pathsIn(inside);
    return paths.length === 0 ? [[key]] : paths.map((path) => [key, ...path]);
  });
}
