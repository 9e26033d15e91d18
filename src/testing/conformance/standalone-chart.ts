import { stepperOf, type Stepper } from '../../engine/statechart/chart-stepper.ts';
import { vocabularyOf, type Vocabulary } from '../../engine/statechart/chart.ts';
import type { LocalState } from '../../engine/statechart/local-state.ts';
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import { ClockRead } from '../../engine/statechart/sandbox.ts';
import { stimuliIn } from '../../engine/statechart/stimuli.ts';
import type { Trigger } from '../../engine/statechart/trigger.ts';
import type { EventData } from '../../engine/system/action.ts';
import { FaultlineError } from '../../base/errors.ts';
import { canFail, limitOf } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { transportedCopy } from '../../protocol/values/copies.ts';
import { durablePart, restartInput } from '../../protocol/role.ts';
import type { Cause, Chart } from './local-steps.ts';

/**
 * Computes single steps of a process's chart outside the model, including steps that the model
 * can't reach.
 */
export class StandaloneChart {
  readonly declaration: ProcessDeclaration;
  readonly vocabulary: Vocabulary;
  readonly #stepper: Stepper;
  /** The cache of steps, by the `form` of the source state and then by the key of the cause. */
  readonly #known = new Map<number | undefined, Map<unknown, LocalStep | undefined>>();

  /** @param steppers - Lets processes share the preparation of their chart. */
  constructor(declaration: ProcessDeclaration, steppers = new Map<Chart, Stepper>()) {
    const { id, role, chart } = declaration;
    this.declaration = declaration;
    this.vocabulary = vocabularyOf(chart, role);
    this.#stepper = steppers
      .getOrInsertComputed(chart, () => stepperOf(chart, { name: role }))
      .as(id, declaration);
  }

  /**
   * Computes the step for a cause. Undefined for a crash, for a timer that isn't running, and if
   * the chart throws because it wasn't written for this step.
   */
  take(from: LocalState | undefined, cause: Cause, now: number | undefined): LocalStep | undefined {
    const trigger = this.#findTrigger(from, cause);
    if (trigger === undefined) return undefined;
    const state = cause.kind === 'start' ? undefined : from;
    return unlessRejected(() =>
      this.#stepper.once(state, now === undefined ? trigger : { ...trigger, now }),
    );
  }

  /**
   * Like {@link take}, but it computes each step only once. Causes with the same key must be equal.
   */
  takeCached(
    from: LocalState | undefined,
    cause: Cause,
    now: number | undefined,
    key: unknown,
  ): LocalStep | undefined {
    if (now !== undefined) return this.take(from, cause, now);
    const steps = this.#known.getOrInsertComputed(
      from?.form,
      () => new Map<unknown, LocalStep | undefined>(),
    );
    return steps.getOrInsertComputed(key, () => this.take(from, cause, now));
  }

  #findTrigger(from: LocalState | undefined, cause: Cause): Trigger | undefined {
    if (cause.kind === 'start') return cause;
    if (cause.kind === 'crash' || from === undefined) return undefined;
    if (cause.kind === 'receive') return { kind: 'event', event: cause.event };
    const timer = from.timers.find((one) => this.vocabulary.timerName(one) === cause.timer);
    return timer && { kind: 'timer', id: timer.id };
  }

  /** The stimuli that the role offers in a state, including those that the chart would ignore. */
  listStimuli({ snapshot }: LocalState): readonly EventData[] {
    return (
      unlessRejected(() => stimuliIn(this.declaration, snapshot) as readonly EventData[]) ?? []
    );
  }

  /** The restart after a crash in a state with this context. */
  describeRestart(input: unknown, context: unknown): Cause {
    const recovered = durablePart(context as Record<string, unknown>, this.declaration.durable);
    return { kind: 'start', input: restartInput(input, transportedCopy(recovered)) };
  }
}

function unlessRejected<Result>(compute: () => Result): Result | undefined {
  try {
    return compute();
  } catch (error) {
    if (error instanceof FaultlineError || error instanceof ClockRead) return undefined;
    throw error;
  }
}

/**
 * Whether a process restarts: `declared` if the model says so, and `implied` if it only has durable
 * data, which would be useless otherwise.
 */
export function findRestarts(
  model: Model,
  process: ProcessDeclaration,
): 'declared' | 'implied' | 'never' {
  const { crash } = model.faults;
  if (!(crash?.restart ?? limitOf(crash) === 0)) return 'never';
  if (canFail(model, 'crash', process)) return 'declared';
  return process.durable.length > 0 ? 'implied' : 'never';
}
