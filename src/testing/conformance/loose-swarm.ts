import { Phases } from '../../check/walk/pace.ts';
import { getOrMake } from '../../maps.ts';
import type { ProcessDeclaration } from '../../protocol/model.ts';
import { drawFraction, hashText } from '../../random.ts';
import { findRestarts } from './lone-chart.ts';
import type { LooseAction, LooseProcess, LooseRun } from './loose-run.ts';

/** A run ends after this many actions in a row that change no state. */
const idleActionsMax = 20;

/**
 * Chooses the actions of a loose run. As in `Swarm`, the weights differ from run to run, and from phase to phase.
 *
 * A bug that needs several things at one process is rare if they happen anywhere. So each run has a focus: an implemented
 * process that gets most timeouts, stimuli and faults.
 */
export class LooseSwarm {
  readonly #run: LooseRun;
  readonly #seed: number;
  readonly #faultWeight: number;
  readonly #phases: Phases;
  readonly #tested: readonly LooseProcess[];
  readonly #restarting: readonly LooseProcess[];
  readonly #focus: LooseProcess;
  readonly #fractions = new Map<string, number>();
  /** For each process, the stimuli and timers that have left its present state unchanged. */
  readonly #idle = new Map<string, Set<string>>();
  /** The process whose state the last action has changed. */
  #changed: LooseProcess | undefined;
  #idleCount = 0;

  constructor(
    run: LooseRun,
    seed: number,
    isTested: (process: ProcessDeclaration) => boolean,
    faultWeight: number,
  ) {
    const processes = [...run.processes.values()];
    this.#run = run;
    this.#seed = seed;
    this.#faultWeight = faultWeight;
    this.#phases = new Phases(seed);
    this.#tested = processes.filter(({ chart }) => isTested(chart.declaration));
    this.#restarting = processes.filter(({ chart: { declaration } }) => {
      const restarts = findRestarts(run.model, declaration);
      return restarts === 'declared' || (restarts === 'implied' && isTested(declaration));
    });
    this.#focus = pickOne(this.#tested, this.#draw('focus'))!;
  }

  /** Tries one action. Returns whether the run should go on. */
  advance(order: number): boolean {
    const action = this.#chooseFault(order) ?? this.#chooseProgress(order);
    const process =
      action && 'process' in action ? this.#run.processes.get(action.process) : undefined;
    const before = process?.state?.key;
    if (action !== undefined) this.#run.take(action);
    this.#changed = process?.state?.key === before ? undefined : process;
    if (this.#changed !== undefined) this.#idle.delete(this.#changed.id);
    else if (action?.kind === 'stimulus' || action?.kind === 'timeout') {
      getOrMake(this.#idle, action.process, () => new Set<string>()).add(nameOf(action));
    }
    if (this.#changed !== undefined && action?.kind !== 'restart') this.#idleCount = 0;
    else if (action?.kind !== 'deliver') this.#idleCount += 1;
    this.#phases.note();
    return this.#idleCount < idleActionsMax;
  }

  /** A number from 0 to 1 that stays the same throughout the run. */
  #draw(name: string): number {
    return getOrMake(this.#fractions, name, () => drawFraction(this.#seed, hashText(name)));
  }

  #chooseFault(order: number): LooseAction | undefined {
    const happens = (share: number, key: number) =>
      drawFraction(order, key) < Math.min(0.4, share * this.#faultWeight);
    const changed = this.#changed;
    // A crash right after a change finds the write that is missing, before a later one makes up for it.
    if (happens((changed ? 0.15 : 0.03) * 0.03 ** this.#draw('restarts'), 1)) {
      const process = changed ?? pickOne(this.#restarting, drawFraction(order, 2));
      if (process && this.#restarting.includes(process))
        return { kind: 'restart', process: process.id };
    }
    if (!happens(0.1 + 0.3 * this.#draw('duplicates'), 3)) return undefined;
    const anyOne =
      drawFraction(order, 4) < 0.6 ? this.#focus : pickOne(this.#tested, drawFraction(order, 5))!;
    const { received } = changed && this.#tested.includes(changed) ? changed : anyOne;
    // A rare type of message comes again as often as a common one, and a recent message more often than an old one.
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

  #chooseProgress(order: number): LooseAction | undefined {
    const run = this.#run;
    const actions: LooseAction[] = [...run.listArrivals(), ...run.listTimeouts()];
    if (run.isTimed) actions.push({ kind: 'tick' });
    for (const { id, chart, state } of run.processes.values()) {
      for (const event of state ? chart.listStimuli(state) : [])
        actions.push({ kind: 'stimulus', process: id, event });
    }
    let sum = 0;
    const sums = actions.map((action) => (sum += this.#weigh(action)));
    const drawn = sum * drawFraction(order, 8);
    return actions[sums.findIndex((upTo) => upTo > drawn)];
  }

  #weigh(action: LooseAction): number {
    const phases = this.#phases;
    if ('from' in action) {
      return (
        (this.#draw(action.message.type) < 0.1 ? 0.05 : 1) *
        phases.weighLink(action.from, action.process)
      );
    }
    if (action.kind !== 'timeout' && action.kind !== 'stimulus') return 0.05 * phases.timerFactor;
    const name = nameOf(action);
    const fraction = this.#draw(name);
    const focus = action.process === this.#focus.id ? 1 : 0.1 ** this.#draw('others');
    const isIdle = this.#idle.get(action.process)?.has(name) === true;
    if (action.kind === 'timeout')
      return focus * (isIdle ? 0.2 : 1) * 0.5 * 0.1 ** fraction * phases.timerFactor;
    // Without one of two competing stimuli, all processes choose the same.
    const weight = focus * (fraction > 0.7 ? 0.01 : 2 * 0.05 ** fraction);
    return isIdle ? 0.02 * weight * phases.timerFactor : weight;
  }
}

function nameOf(action: LooseAction & { readonly kind: 'stimulus' | 'timeout' }): string {
  return action.kind === 'timeout' ? action.timer : action.event.type;
}

function pickOne<Item>(items: readonly Item[], fraction: number): Item | undefined {
  return items[Math.floor(fraction * items.length)];
}
