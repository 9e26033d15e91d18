import type { Pausable } from '../engine/explore/pausable.ts';
import { expandSlots, slotsAt, Successors } from '../engine/explore/transition-system.ts';
import { constraintOf } from '../engine/system/time/horizon.ts';
import { compileStatePredicate } from '../engine/system/predicate.ts';
import type { System } from '../engine/system/system.ts';
import { FaultlineError } from '../errors.ts';
import { drawFraction, drawWait, Random } from '../random.ts';

/** A value counts as unbounded after `risesMax` rises, or after `risesMin` once the tables take `bytesMin`. */
const [risesMin, risesMax, bytesMin] = [64, 1024, 2 ** 21];
/** After this many runs, or once the tables take this much, the growth stays unconfirmed. */
const [runCount, bytesMax] = [16, 2 ** 24];
/** The lengths of the walks that try to raise the value from a state. */
const walkLengths = [4, 4, 4, 4, 8, 8, 8, 8, 16, 16, 32, 32, 64, 128];

/** A state, and the size of the value in it. */
interface SizedState {
  readonly slots: Int32Array;
  readonly size: number;
}

/**
 * Whether a value keeps rising in a long run of the protocol, within its constraint. A breadth-first search can't tell: it
 * stays so shallow that a bounded value is still rising when it stops.
 *
 * A run takes random steps, and returns to the state with the largest value if they don't raise it. Each run avoids other
 * actions, because a single one, such as the expiry of a lease, can end all progress. The answer is the same each time.
 *
 * It pauses after each step, and tells about how many microseconds that step has taken.
 *
 * @param system - One that no search uses, as the runs add to its tables.
 * @param avoidsFalls - Whether to avoid the steps that lower the value. Messages pile up only while they aren't delivered.
 *
 * Cost: at most a few hundred expansions for each rise, and for each run.
 * Source: Groce et al., "Swarm Testing", 2012.
 */
export function* keepsRising(
  system: System,
  sizeIn: (slots: Int32Array) => number,
  avoidsFalls = false,
): Pausable<boolean, number> {
  const constraint = constraintOf(system.stateSlots.model);
  const isInside = constraint && compileStatePredicate(system, 'constraint', constraint);
  const [sink, random] = [new Successors(), new Random(0)];

  function stepFrom(from: SizedState | undefined, run: number): SizedState | undefined {
    sink.clear();
    if (from === undefined) system.initial(sink);
    else expandSlots(system, from.slots, sink);
    const { layout } = system;
    let first: (SizedState & { readonly wait: number }) | undefined;
    for (let at = 0; at < sink.count; at += 1) {
      if (isInside?.(sink.words, at * layout.wordCount) === false) continue;
      const slots = slotsAt(layout, sink.words, at * layout.wordCount);
      const size = sizeIn(slots);
      const isRare = from !== undefined && isAvoided(system, sink.actions[at]!, run);
      const change = size - (from?.size ?? size);
      const weight =
        (isRare ? 1e-6 : 1) * (change > 0 ? 100 : avoidsFalls && change < 0 ? 1e-9 : 1);
      const wait = drawWait(at, random.next(), weight);
      if (wait < (first?.wait ?? Infinity)) first = { slots, size, wait };
    }
    return first;
  }

  function* higherThan(peak: SizedState, run: number): Pausable<SizedState | undefined, number> {
    for (const length of walkLengths) {
      let state: SizedState | undefined = peak;
      for (let step = 0; state && step < length && system.bytes < bytesMax; step += 1) {
        const before = system.localSteps;
        state = stepFrom(state, run);
        yield 5 * (sink.count + 1) + 70 * (system.localSteps - before);
        if (state && state.size > peak.size) return state;
      }
    }
    return undefined;
  }

  try {
    for (let run = 0; run < runCount; run += 1) {
      let peak = stepFrom(undefined, run);
      for (let rises = 0; peak !== undefined; rises += 1) {
        const risesEnough = system.bytes < bytesMin ? risesMax : risesMin;
        if (rises >= risesEnough || peak.size > Number.MAX_SAFE_INTEGER) return true;
        peak = yield* higherThan(peak, run);
      }
    }
  } catch (error) {
    // A search that gets this far ends with the error, so it doesn't run forever.
    if (!(error instanceof FaultlineError)) throw error;
  }
  return false;
}

/** No run avoids deliveries. Of four runs, the first avoids all other actions, the rest fewer and fewer, and the last allows faults. */
function isAvoided(system: System, action: number, run: number): boolean {
  if (system.action(action).kind === 'deliver') return false;
  const share = 1 - (run % 4) / 4;
  return (share > 0.25 && system.roleOf(action) === 'fault') || drawFraction(run, action) < share;
}
