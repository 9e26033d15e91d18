/** Chooses the actions of the local walks of a conformance test. */
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { drawFraction, hashText } from '../../base/random.ts';
import { pickByWeight, weighKind, type WeightRange } from '../../searches/walks/weights.ts';
import { findRestarts } from './standalone-chart.ts';
import type { RelaxedAction, RelaxedProcess, RelaxedRun } from './relaxed-run.ts';

/** A run ends after this many actions in a row that change no state. */
const idleActionsMax = 20;
/** The weight factor for actions that should happen only if no other action is enabled. */
const calm = 0.002;

const weightRanges = {
  deliver: { from: 1, to: 1, avoided: { below: 0.1, weight: 0.05 } },
  timeout: { from: 0.5, to: 0.05 },
  // Some runs nearly disable a type of stimulus. If two stimuli compete, all processes then get the
  // same one.
  stimulus: { from: 2, to: 0.1, avoided: { above: 0.6, weight: 0.02 } },
} satisfies Record<string, WeightRange>;

/**
 * Chooses the actions of a {@link RelaxedRun}. As in `Swarm`, the weights differ from run to run,
 * and from phase to phase.
 *
 * A bug that needs several events at one process rarely shows if events are spread evenly. So each
 * run has a focus: an implemented process that gets most timeouts, stimuli and faults.
 */
export class RelaxedSwarm {
  readonly #run: RelaxedRun;
  readonly #seed: number;
  readonly #faultWeight: number;
  readonly #tested: readonly RelaxedProcess[];
  readonly #restarting: readonly RelaxedProcess[];
  readonly #focus: RelaxedProcess;
  readonly #fractions = new Map<string, number>();
  /** For each process, the stimuli and timers that have left its present state unchanged. */
  readonly #idle = new Map<string, Set<string>>();
  /** The process whose state the last action has changed. */
  #changed: RelaxedProcess | undefined;
  #idleCount = 0;
  #phase: Phase;

  constructor(
    run: RelaxedRun,
    seed: number,
    isTested: (process: ProcessDeclaration) => boolean,
    faultWeight: number,
  ) {
    const processes = [...run.processes.values()];
    this.#run = run;
    this.#seed = seed;
    this.#faultWeight = faultWeight;
    // Most runs begin with few timeouts and faults, because the protocol must make progress before
    // a fault can destroy anything.
    const opening = { actionsLeft: 80 * this.#draw('opening'), timerFactor: calm, isolated: [] };
    this.#phase = this.#draw('calm') < 0.7 ? opening : this.#drawPhase(seed);
    this.#tested = processes.filter(({ chart }) => isTested(chart.declaration));
    this.#restarting = processes.filter(({ chart: { declaration } }) => {
      const restarts = findRestarts(run.model, declaration);
      return restarts === 'declared' || (restarts === 'implied' && isTested(declaration));
    });
    this.#focus = pickOne(this.#tested, this.#draw('focus'))!;
  }

  /** Tries one action. Returns whether the run should go on. */
  advance(order: number): boolean {
    const action =
      this.#chooseRestart(order) ?? this.#chooseDuplicate(order) ?? this.#chooseProgress(order);
    const step = this.#take(action);
    const changed = this.#changed;
    if (changed !== undefined && action?.kind !== 'restart') this.#idleCount = 0;
    else if (action?.kind !== 'deliver') this.#idleCount += 1;
    if (action?.kind !== 'duplicate') this.#phase.actionsLeft -= 1;
    if (this.#phase.actionsLeft <= 0 || this.#idleCount === idleActionsMax / 2)
      this.#phase = this.#drawPhase(order);
    // Isolating a process right after it broadcasts leaves half-done work, which the other
    // processes must undo or finish.
    const mayCut =
      changed !== undefined && step!.emissions.length > 1 && this.#phase.isolated.length === 0;
    if (mayCut && drawFraction(order, 14) < 0.5 * this.#draw('cuts'))
      this.#phase = { ...this.#drawPhase(order), isolated: [changed.id] };
    return this.#idleCount < idleActionsMax;
  }

  #take(action: RelaxedAction | undefined): LocalStep | undefined {
    const process =
      action && 'process' in action ? this.#run.processes.get(action.process) : undefined;
    const before = process?.state?.key;
    const step = action && this.#run.take(action);
    this.#changed = process?.state?.key === before ? undefined : process;
    if (this.#changed !== undefined) this.#idle.delete(this.#changed.id);
    else if (action?.kind === 'stimulus' || action?.kind === 'timeout') {
      this.#idle.getOrInsertComputed(action.process, () => new Set<string>()).add(nameOf(action));
    }
    return step;
  }

  #drawPhase(order: number): Phase {
    const isSplit = drawFraction(order, 11) < 0.7;
    return {
      actionsLeft: 5 + 35 * drawFraction(order, 12),
      timerFactor: drawFraction(order, 13) < 0.6 ? calm : 1,
      isolated: [...this.#run.processes.keys()].filter(
        (id) => isSplit && drawFraction(order, hashText(id)) < 0.35,
      ),
    };
  }

  /** A random number from 0 to 1 for a named setting, constant throughout the run. */
  #draw(name: string): number {
    return this.#fractions.getOrInsertComputed(name, () =>
      drawFraction(this.#seed, hashText(name)),
    );
  }

  #isFaultDue(share: number, fraction: number): boolean {
    return fraction < Math.min(0.4, share * this.#faultWeight);
  }

  /**
   * Randomly decides on a restart. Restarts are most likely right after a state change, or when the
   * protocol is idle.
   */
  #chooseRestart(order: number): RelaxedAction | undefined {
    const midway =
      (this.#changed ? 0.15 : 0.03) *
      0.03 ** this.#draw('restarts') *
      (this.#phase.timerFactor === calm ? 0.3 : 1);
    if (
      !this.#isFaultDue(
        this.#idleCount > idleActionsMax / 4 ? 0.08 : midway,
        drawFraction(order, 1),
      )
    )
      return undefined;
    const anyOne =
      drawFraction(order, 9) < 0.7
        ? this.#focus
        : pickOne(this.#restarting, drawFraction(order, 2));
    const process = this.#changed ?? anyOne;
    return process && this.#restarting.includes(process)
      ? { kind: 'restart', process: process.id }
      : undefined;
  }

  #chooseDuplicate(order: number): RelaxedAction | undefined {
    if (!this.#isFaultDue(0.1 + 0.3 * this.#draw('duplicates'), drawFraction(order, 3)))
      return undefined;
    const changed = this.#changed;
    const anyOne =
      drawFraction(order, 4) < 0.6 ? this.#focus : pickOne(this.#tested, drawFraction(order, 5))!;
    const { received } = changed && this.#tested.includes(changed) ? changed : anyOne;
    // Choose the type first, so that rare types are duplicated as often as common types. Within a
    // type, prefer recent messages.
    const type = pickOne(
      [...new Set(received.map(({ message }) => message.type))],
      drawFraction(order, 6),
    );
    const again = pickOne(
      received.filter(({ message }) => message.type === type),
      Math.sqrt(drawFraction(order, 7)),
    );
    return again && { ...again, kind: 'duplicate' };
  }

  #chooseProgress(order: number): RelaxedAction | undefined {
    const run = this.#run;
    const actions: RelaxedAction[] = [...run.listArrivals(), ...run.listTimeouts()];
    if (run.isTimed) actions.push({ kind: 'tick' });
    for (const { id, chart, state } of run.processes.values()) {
      for (const event of state ? chart.listStimuli(state) : [])
        actions.push({ kind: 'stimulus', process: id, event });
    }
    const weights = actions.map((action) => this.#weigh(action));
    return actions[pickByWeight(weights, drawFraction(order, 8))];
  }

  #weigh(action: RelaxedAction): number {
    const { timerFactor, isolated } = this.#phase;
    if ('from' in action) {
      if (isolated.includes(action.from) !== isolated.includes(action.process)) return calm ** 3;
      return weighKind(weightRanges.deliver, this.#draw(action.message.type));
    }
    if (action.kind !== 'timeout' && action.kind !== 'stimulus') return 0.05 * timerFactor;
    const name = nameOf(action);
    const focus = action.process === this.#focus.id ? 1 : 0.2 ** this.#draw('others');
    const isIdle = this.#idle.get(action.process)?.has(name) === true;
    const weight = focus * weighKind(weightRanges[action.kind], this.#draw(name));
    if (action.kind === 'timeout') return (isIdle ? 0.2 : 1) * weight * timerFactor;
    return isIdle ? 0.02 * weight * timerFactor : weight;
  }
}

/** A stretch of a run in which the weights of actions and the network partition stay the same. */
interface Phase {
  actionsLeft: number;
  /** The weight factor for timeouts and ticks: 1, or {@link calm} to make them rare. */
  readonly timerFactor: number;
  /** One side of a network partition: messages between these processes and the rest are delayed. */
  readonly isolated: readonly string[];
}

function nameOf(action: RelaxedAction & { readonly kind: 'stimulus' | 'timeout' }): string {
  return action.kind === 'timeout' ? action.timer : action.event.type;
}

function pickOne<Item>(items: readonly Item[], fraction: number): Item | undefined {
  return items[Math.floor(fraction * items.length)];
}
