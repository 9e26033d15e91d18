/**
 * Finds out whether a long timer ever runs for long. If a reply always cancels the timer soon, its
 * ticks don't multiply the states, and a check needn't prefer the search with symbolic time.
 */
import { FaultlineError } from '../../../base/errors.ts';
import { hasClocks, type Model } from '../../../protocol/model.ts';
import { Random } from '../../../base/random.ts';
import { initialStates, slotsNow, successorsOf } from '../steps.ts';
import { System } from '../system.ts';
import { horizonAskedBy } from './horizon.ts';

const probing = { runs: 8, stepsPerTick: 20, moreSteps: 7 };

/** Whether any timer stays running for `ticks` ticks in one of a few random runs. */
export function runsLongTimer(model: Model, ticks: number): boolean {
  const system = new System({ ...model, properties: {} });
  const random = new Random(1);
  try {
    for (let run = 0; run < probing.runs; run += 1) {
      let slots = initialStates(system)[0];
      for (let count = 0; slots !== undefined && count < probing.stepsPerTick * ticks; count += 1) {
        if (hasOldTimer(system, slots, ticks)) return true;
        const steps = successorsOf(system, slotsNow(system, slots));
        // Each run begins with more random steps than the previous one, and then lets time pass
        // whenever it can.
        const prefersTick = count >= run * probing.moreSteps;
        const tick = steps.find(({ action }) => prefersTick && action.kind === 'tick');
        slots = (tick ?? steps[random.next() % steps.length])?.slots;
      }
    }
  } catch (error) {
    if (horizonAskedBy(error) !== undefined && !hasClocks(model))
      return runsLongTimer({ ...model, clocks: {} }, ticks);
    // An error in the spec is left to the searches, which report it with the steps that lead to it.
    if (!(error instanceof FaultlineError)) throw error;
  }
  return false;
}

function hasOldTimer({ stateSlots }: System, slots: Int32Array, ticks: number): boolean {
  const { tick = 1 } = stateSlots.model.time;
  return stateSlots.processes.some((table, slot) => {
    const { state, clock } = table.local(stateSlots.pair(slot, slots[slot]!).local);
    return state.timers.some(({ delay }, at) => delay / tick - clock.remaining[at]! >= ticks);
  });
}
