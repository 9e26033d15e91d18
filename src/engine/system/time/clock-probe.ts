import { FaultlineError } from '../../../base/errors.ts';
import { hasClocks, type Model } from '../../../protocol/model.ts';
import { hasTrait } from '../../../protocol/property-scopes.ts';
import { Successors } from '../../explore/transition-system.ts';
import { constraintOf, horizonAskedBy, withDefaultHorizon } from './horizon.ts';
import { initialStates, slotsNow, successorsOf } from '../steps.ts';
import { System } from '../system.ts';
import { viewOf } from '../view.ts';
import { tickDivisor, withTick } from './tick-length.ts';

/** The number of states that the short search for reads of the clock expands. */
const probedStatesMax = 1000;

/**
 * The models in which a short search has found no read of the clock. That search takes far longer
 * than a step of a run, so its result is cached.
 */
const clockless = new WeakSet<Model>();

/**
 * Gives a model a default limit on ticks (a horizon) if a short search finds a step that reads the
 * clock. This is for work that can't restart, such as a run in the lab. If the search misses such a
 * step, the step later throws an error that asks for a horizon.
 */
export function withProbedHorizon(model: Model): Model {
  if (model.time.timeouts !== 'timed' || hasClocks(model) || clockless.has(model)) return model;
  const probed = withDefaultHorizon(model, (tried) => {
    try {
      probe(tried);
    } catch (error) {
      // Ignore other errors. The caller's own search reports them, with the steps that lead to
      // them.
      if (!(error instanceof FaultlineError) || horizonAskedBy(error) !== undefined) throw error;
    }
    return tried;
  });
  if (probed === model) clockless.add(model);
  return probed;
}

/**
 * Like {@link withProbedHorizon}, but the clocks advance forever. This suits a single run, however
 * long it is.
 */
export function withProbedClocks(model: Model): Model {
  return hasClocks(model) || !hasClocks(withProbedHorizon(model))
    ? model
    : { ...model, clocks: {} };
}

/** How the time of a run differs from that of the declared model. */
export interface RunTiming {
  /** The length of a tick in milliseconds, if the run divides the declared tick. */
  readonly tick?: number | undefined;
  /**
   * Whether the run has clocks. This must be recorded, because the short search for reads of the
   * clock misses those that follow a long wait.
   */
  readonly readsClock?: boolean | undefined;
}

/** The timing of the runs of a model. */
export function runTimingOf(model: Model): RunTiming {
  return {
    ...(tickDivisor(model) > 1 && { tick: model.time.tick }),
    ...(model.clocks !== undefined && { readsClock: true }),
  };
}

/**
 * Like {@link withProbedClocks}, for a run with this timing. Ignores a tick that doesn't divide the
 * model's tick.
 */
export function withRunTiming(model: Model, { tick, readsClock }: RunTiming): Model {
  if (model.time.timeouts !== 'timed') return model;
  const clocked =
    readsClock && !hasClocks(model) ? { ...model, clocks: {} } : withProbedClocks(model);
  const divisor = (model.time.tick ?? 1) / (tick ?? Infinity);
  return divisor > 1 && Number.isSafeInteger(divisor) ? withTick(clocked, tick!) : clocked;
}

/**
 * Like {@link withRunTiming}, but copies the timing of a similar model instead of searching for
 * reads of the clock.
 */
export function withTimingOf(model: Model, probed: Model): Model {
  const copy = { ...model };
  if (!hasClocks(probed)) clockless.add(copy);
  return withRunTiming(copy, runTimingOf(probed));
}

/**
 * A short search for steps that read the clock. It only expands states in which some process has a
 * new local state, and prefers those with a new chart state.
 */
function probe(model: Model): void {
  const system = new System(model);
  const { stateSlots } = system;
  const seen = new Set<string>();
  const isNew = (key: string) => seen.size < seen.add(key).size;
  const urgent: Int32Array[] = [];
  const others: Int32Array[] = [];
  const add = (slots: Int32Array) => {
    const news = stateSlots.processes.map((table, slot) => ({
      isValueNew: isNew(`${slot} ${slots[slot]}`),
      isChartNew: isNew(
        `${slot}:${table.local(stateSlots.pair(slot, slots[slot]!).local).state.key}`,
      ),
    }));
    if (news.some(({ isChartNew }) => isChartNew)) urgent.push(slots);
    else if (news.some(({ isValueNew }) => isValueNew) || stateSlots.channels.length > 0) {
      if (isNew(slots.join())) others.push(slots);
    }
  };
  initialStates(system).forEach(add);
  const constraint = constraintOf(model);
  const sink = new Successors();
  for (let count = 0; count < probedStatesMax; count += 1) {
    const next = urgent.shift() ?? others.shift();
    if (next === undefined) return;
    const slots = slotsNow(system, next);
    const view = viewOf({ stateSlots, slots, side: 0, ask: () => undefined });
    let isInside = false;
    try {
      for (const property of Object.values(model.properties)) {
        if (hasTrait(property, 'isAssertion') || property.kind === 'reachable')
          property.holds(view, view);
      }
      isInside = constraint?.(view) ?? true;
    } catch (error) {
      if (horizonAskedBy(error) !== undefined) throw error;
    }
    if (isInside) for (const step of successorsOf(system, slots, sink)) add(step.slots);
  }
}
