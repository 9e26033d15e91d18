import { ValueTable } from '../../protocol/values/value-table.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { ignoresEntryOrder } from '../statechart/entry-order.ts';
import { frozenState, type LocalState } from '../statechart/local-state.ts';
import { stepperOf, type Stepper, type TakeStep } from '../statechart/chart-stepper.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import type { ChartPart } from '../statechart/parts.ts';
import type { Trigger } from '../statechart/trigger.ts';

/**
 * The maximum number of states per process whose steps are cached. These states stay objects, which
 * takes much memory.
 */
const statesMax = 2 ** 12;

const steppers = new WeakMap<ProcessDeclaration, Stepper>();

/** The stepper that all systems with this process use, if its steps are shared. */
export function sharedStepper(process: ProcessDeclaration): Stepper | undefined {
  return steppers.get(process);
}

/**
 * The `ValueTable` of the shared steps, if all these processes share theirs. Otherwise undefined,
 * because the table would keep the data of the other processes alive for nothing.
 */
export function sharedValues(processes: readonly ProcessDeclaration[]): ValueTable | undefined {
  const tables = new Set(processes.map((process) => steppers.get(process)?.values));
  return tables.size === 1 ? [...tables][0] : undefined;
}

/**
 * Keeps the local steps of processes from one search to the next. Until {@link release}, every
 * model that contains the same declaration of a process, by identity, reuses its steps.
 *
 * A step is looked up by the exact representation of its state, which covers all that a chart can
 * observe. So reuse changes no result.
 */
export class SharedSteps {
  /** The number of steps that XState didn't have to compute again. */
  reused = 0;
  /** The number of steps that XState had to compute. */
  computed = 0;
  /** The number of computed steps in which the chart ignored its event. */
  ignored = 0;
  readonly #processes: readonly ProcessDeclaration[];
  /**
   * For each role, the lists of states and transitions that its steps have visited. Equal lists are
   * the same object.
   */
  readonly #passed = new Map<string, Set<readonly ChartPart[]>>();

  readonly #stepsMax: number;
  #isReleased = false;
  /**
   * For each step that was cached since the last call of {@link mark}, a function that removes it.
   * Undefined if no mark is in effect.
   */
  #undo: (() => void)[] | undefined;

  /**
   * @param stepsMax - The maximum number of steps to keep for a process. A model with a bug can
   *   lead it through ever new states.
   * @throws FaultlineError of `stepperOf`.
   */
  constructor(processes: readonly ProcessDeclaration[], stepsMax = 200_000) {
    this.#stepsMax = stepsMax;
    this.#processes = processes;
    const ofCharts = new Map<unknown, Stepper>();
    const options = { values: new ValueTable(), freezesLater: true };
    for (const process of processes) {
      const { chart, id, role } = process;
      const stepper = ofCharts.getOrInsertComputed(chart, () =>
        stepperOf(chart, { ...options, name: role }),
      );
      steppers.set(process, this.#caching(process, stepper.as(id, process)));
    }
  }

  /** The states and transitions of a role that any step so far has passed, by name. */
  partsPassed(role: string): ReadonlySet<string> {
    return new Set([...(this.#passed.get(role) ?? [])].flat().map(({ name }) => name));
  }

  /**
   * Returns a function that resets the cached steps and the counters to what they are now. A search
   * that reuses steps counts less work, so without the reset it would depend on the searches before
   * it.
   */
  mark(): () => void {
    const { reused, computed, ignored } = this;
    const undo = (this.#undo = [] as (() => void)[]);
    return () => {
      for (const forget of undo) forget();
      this.#undo = undefined;
      Object.assign(this, { reused, computed, ignored });
    };
  }

  /**
   * Ends the sharing. A table that still has a shared stepper then computes each step anew, so that
   * an audit which repeats a step sees whether its result has changed.
   */
  release(): void {
    this.#isReleased = true;
    for (const process of this.#processes) steppers.delete(process);
  }

  #caching(process: ProcessDeclaration, stepper: Stepper): Stepper {
    const passed = this.#passed.getOrInsertComputed(
      process.role,
      () => new Set<readonly ChartPart[]>(),
    );
    const known = new Map<number, Map<unknown, KnownStep>>();
    let count = 0;
    let ignoresOrder = ignoresEntryOrder(process);
    const cached =
      (take: TakeStep): TakeStep =>
      (from, trigger) => {
        if (this.#isReleased) return take(from, trigger);
        // The chart has turned out to read the order in which its states were entered, which the
        // cache keys leave out.
        if (ignoresOrder !== ignoresEntryOrder(process)) {
          ignoresOrder = !ignoresOrder;
          known.clear();
        }
        const steps = from && trigger.now === undefined ? known.get(from.form) : undefined;
        const hasRoom = count < this.#stepsMax && (steps !== undefined || known.size < statesMax);
        const key =
          hasRoom || steps !== undefined ? keyOf(process, trigger, stepper.values) : undefined;
        const found = key === undefined ? undefined : steps?.get(key);
        if (found !== undefined) {
          this.reused += 1;
          return stepFrom(from!, found);
        }
        const step = take(from, trigger);
        this.computed += 1;
        if (!step.taken) this.ignored += 1;
        passed.add(step.visited);
        if (from !== undefined && key !== undefined && hasRoom) {
          frozenState(step.next);
          const kept = known.getOrInsertComputed(from.form, () => new Map<unknown, KnownStep>());
          kept.set(key, { from, step });
          count += 1;
          this.#undo?.push(() => {
            kept.delete(key);
            if (kept.size === 0) known.delete(from.form);
            count -= 1;
          });
        }
        return step;
      };
    return { ...stepper, step: cached(stepper.step), once: cached(stepper.once) };
  }
}

interface KnownStep {
  readonly from: LocalState;
  readonly step: LocalStep;
}

/**
 * Adapts a cached step to another object for the same state. A step that changes nothing must
 * return that very object, because the tables test for identity.
 */
function stepFrom(state: LocalState, { from, step }: KnownStep): LocalStep {
  return step.next === from && from !== state ? { ...step, next: state } : step;
}

const eventTexts = new WeakMap<Trigger, string>();

/**
 * A cache key for a trigger that is the same in all searches. Undefined for triggers whose steps
 * aren't cached.
 */
function keyOf(
  { stimuli, chooseStimuli }: ProcessDeclaration,
  trigger: Trigger,
  values: ValueTable,
): unknown {
  if (trigger.now !== undefined) return undefined;
  if (trigger.kind === 'timer') return `timer ${trigger.id}`;
  if (trigger.kind !== 'event') return undefined;
  if (stimuli.includes(trigger.event)) return trigger.event;
  // Unlike a message, a stimulus may contain what JSON leaves out.
  if (chooseStimuli !== undefined)
    return values.numberOf(trigger.event, { where: () => 'an event' });
  return eventTexts.getOrInsertComputed(trigger, () => JSON.stringify(trigger.event));
}
