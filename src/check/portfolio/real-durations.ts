/** Models with real durations, such as a poll of 100 ms beside a lease of 45 s. Ticks suit them badly. */
import { initialStates, slotsNow, successorsOf } from '../../engine/system/steps.ts';
import { System } from '../../engine/system/system.ts';
import { FaultlineError } from '../../errors.ts';
import type { Model } from '../../protocol/model.ts';
import { Random } from '../../random.ts';
import type { Member } from './portfolio.ts';
import type { Scheduler } from './scheduler.ts';

/** A zone costs about as much as a hundred states, so zones gain from a wait of this many ticks. */
const realTicksMin = 100;
const probing = { runs: 8, steps: 20 * realTicksMin, moreSteps: 7 };

/** Whether a search has met a wait of very many ticks. */
export function hasRealDurations({ reached }: Scheduler): boolean {
  return (reached.longestWait?.ticks ?? 0) >= realTicksMin;
}

/** Whether such a wait multiplies the states. A long timeout doesn't if a reply always cancels it soon. */
export function waitsLong(check: Scheduler): boolean {
  if (!hasRealDurations(check)) return false;
  const { reached, model, portfolios } = check;
  if (!reached.longestWait!.what.startsWith('the timer ')) return true;
  const readsClock = portfolios.some(({ timing }) => timing.name === 'aging');
  return (check.runsLongTimer ??= runsLongTimer(readsClock ? { ...model, clocks: {} } : model));
}

/** The states that a breadth-first search has at the end of the longest wait, if its levels stop growing now. */
export function statesAfterWait({ standing, portfolio }: Member): number {
  const { states, statesBefore: levels = [] } = standing;
  const ticksLeft = Math.max(0, portfolio.reached.longestWait!.ticks - levels.length);
  return states + ticksLeft * ((levels.at(-1) ?? 0) - (levels.at(-2) ?? 0));
}

/** Whether a timer gets old in one of a few random runs. */
function runsLongTimer(model: Model): boolean {
  const [system, random] = [new System({ ...model, properties: {} }), new Random(1)];
  try {
    for (let run = 0; run < probing.runs; run += 1) {
      let slots = initialStates(system)[0];
      for (let count = 0; slots !== undefined && count < probing.steps; count += 1) {
        if (hasOldTimer(system, slots)) return true;
        const steps = successorsOf(system, slotsNow(system, slots));
        // Each run first takes some more random steps than the last one, and then waits.
        const prefersTick = count >= run * probing.moreSteps;
        const tick = steps.find(({ action }) => prefersTick && action.kind === 'tick');
        slots = (tick ?? steps[random.next() % steps.length])?.slots;
      }
    }
  } catch (error) {
    // The searches report an error, with the steps that lead to it.
    if (!(error instanceof FaultlineError)) throw error;
  }
  return false;
}

function hasOldTimer({ stateSlots }: System, slots: Int32Array): boolean {
  const { tick = 1 } = stateSlots.model.time;
  return stateSlots.processes.some((table, slot) => {
    const { state, clock } = table.local(stateSlots.pair(slot, slots[slot]!).local);
    return state.timers.some(
      ({ delay }, at) => delay / tick - clock.remaining[at]! >= realTicksMin,
    );
  });
}
