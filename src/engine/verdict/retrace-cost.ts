/**
 * Estimates whether replaying a trace in the compiled system would take seconds, so that a caller
 * can skip work that is optional, such as shortening it.
 */
import { memoize } from '../../base/maps.ts';
import { Reference } from '../reference/reference.ts';
import { stimuliIn } from '../statechart/stimuli.ts';
import type { Trace } from './trace.ts';

/**
 * A state with more stimuli than this usually computes them from its data, so none of their steps
 * are cached.
 */
const usualStimuliMax = 30;
/**
 * A replay counts as costly if long lists of stimuli make it compute this many local steps, which
 * takes a few seconds.
 */
const localStepsMax = 6000;

/**
 * Whether a system would take long to follow a trace. It tries every stimulus in each state, and a
 * role may offer one for each of hundreds of rows.
 */
export const isCostlyToRetrace = memoize(({ model, initial, steps, recording }: Trace): boolean => {
  const isShort = steps.length <= usualStimuliMax;
  const isReal = recording === undefined && model.clocks?.ages === undefined;
  if (isShort || !isReal || !model.processes.some((one) => one.chooseStimuli)) return false;
  const reference = new Reference(model);
  try {
    let state = reference.start(initial);
    let count = 0;
    for (const { action } of steps) {
      const next = reference.apply(state, action);
      for (const [at, { declaration, state: own, wake }] of next.processes.entries()) {
        const isNew = wake === undefined && own !== state.processes[at]!.state;
        const { length } = isNew ? stimuliIn(declaration, own.snapshot) : [];
        if (length > usualStimuliMax) count += length;
      }
      if (count > localStepsMax) return true;
      state = next;
    }
  } catch {
    // Ignore an error in the spec here. The caller reports it.
  }
  return false;
});
