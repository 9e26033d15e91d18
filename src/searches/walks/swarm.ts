/** Chooses the steps of the random runs of a conformance test. */
import { stateText } from '../../engine/statechart/chart.ts';
import { roleOf, type Action } from '../../engine/system/action.ts';
import type { RunStep } from './step-enumerator.ts';
import { drawFraction, drawWait, hashText, mixBits } from '../../base/random.ts';
import { isOfTime, Phases, SplitRounds, type Pace } from './pace.ts';
import { hashAction, weighKind, type WeightRange } from './weights.ts';

/**
 * The share of runs in which the network is split and whole by turns (`SplitRounds`). The others
 * alternate between calm and troubled periods (`Phases`).
 */
const roundsShare = 0.4;
/**
 * If `SplitRounds` doesn't allow the chosen step yet, it splits or heals the network, and the step
 * is chosen again. This happens at most this many times in a row. Then the chosen step is taken
 * anyway.
 */
const movesOnMax = 4;
/**
 * Each run picks this `share` of the charts' transitions at random. Right after a process has taken
 * one of them, the weight of crashing that process is multiplied by `factor`.
 */
const preferredCrash = { share: 0.2, factor: 30 };

const weightRanges = {
  fault: { from: 0.1, to: 0.002 },
  time: { from: 0.3, to: 0.009 },
  deliver: { from: 1, to: 1, avoided: { below: 0.15, weight: 0.05 } },
  // Some runs almost never take one type of stimulus. If that is "vote no", for example, all
  // participants vote yes.
  stimulus: { from: 2, to: 0.1, avoided: { above: 0.65, weight: 0.005 } },
  other: { from: 2, to: 0.1 },
} satisfies Record<string, WeightRange>;

/**
 * Chooses the steps of one run, with weights that differ from run to run.
 *
 * A uniform choice hardly ever gets far: some timer fires or some participant votes no before five
 * have voted yes, and all crashes are spent before there is anything to lose. Therefore:
 *
 * - Each run has its own weight for each type of message, stimulus, timer and fault. They span
 *   orders of magnitude.
 * - Steps that take the same transitions share one weight, so a rare transition is as likely as a
 *   common one.
 * - Most runs have {@link Phases}, which find races. The others have {@link SplitRounds}, which
 *   find bugs that need a long history.
 * - Each run prefers to crash a process right after certain transitions, whose changes it may not
 *   have saved.
 *
 * A choice depends only on the seed and on the run so far, not on earlier runs.
 *
 * Source: Groce, Zhang, Eide, Chen & Regehr, "Swarm Testing", ISSTA 2012.
 */
export class Swarm {
  readonly #seed: number;
  readonly #faultWeight: number;
  /** The weight of each type of action in this run, by the hash of the type. */
  readonly #weights = new Map<number, number>();
  readonly #pace: Pace;
  /** The process that has just taken a transition after which this run prefers a crash. */
  #victim: RunStep['process'];

  /** @param faultWeight - A factor for the weights of faults. */
  constructor(seed: number, faultWeight: number) {
    this.#seed = seed;
    this.#faultWeight = faultWeight;
    this.#pace =
      drawFraction(seed, 2) < roundsShare ? new SplitRounds(seed, faultWeight) : new Phases(seed);
  }

  /**
   * Chooses the next step. Undefined if none is allowed.
   *
   * @param order - A random number, which decides the order in which the steps are considered.
   * @param isAllowed - Asked for the first step in that order, then for the second, and so on.
   */
  choose(
    steps: readonly RunStep[],
    order: number,
    isAllowed: (step: RunStep) => boolean,
  ): RunStep | undefined {
    const idle = steps.filter(({ id }) => id === undefined);
    const moving = steps.filter(({ id }) => id !== undefined);
    const pace = this.#pace;
    const prefersIdle = drawFraction(order, 0) < pace.idleShare;
    const first = prefersIdle ? idle : moving;
    const second = prefersIdle ? moving : idle;
    const findBest = () =>
      this.#rank(first, order).find(isAllowed) ?? this.#rank(second, order).find(isAllowed);
    let chosen = findBest();
    for (let count = 0; count < movesOnMax; count += 1) {
      if (chosen?.id === undefined || !pace.moveOnBefore(chosen)) break;
      chosen = findBest();
    }
    if (chosen !== undefined) pace.note(chosen);
    if (chosen?.id !== undefined) {
      const hasChanged = chosen.step !== undefined && chosen.step.next !== chosen.local?.state;
      const isPreferred =
        hasChanged && drawFraction(this.#seed, this.#findGroup(chosen)) < preferredCrash.share;
      this.#victim = isPreferred ? chosen.process : undefined;
    }
    return chosen;
  }

  /** Sorts steps into a random order in which those with a high weight tend to come first. */
  #rank(steps: readonly RunStep[], order: number): readonly RunStep[] {
    const groups = steps.map((step) => this.#findGroup(step));
    const sizes = new Map<number, number>();
    for (const group of groups) sizes.set(group, (sizes.get(group) ?? 0) + 1);
    return steps
      .map((step, at) => {
        const weight = this.#weigh(step) / sizes.get(groups[at]!)!;
        return { step, wait: drawWait(order, hashAction.label(step), weight) };
      })
      .filter(({ wait }) => wait < Infinity)
      .sort((first, second) => first.wait - second.wait)
      .map(({ step }) => step);
  }

  /**
   * A key that is equal for steps that share one weight: the same type of event, taking the same
   * transitions from the same state.
   */
  #findGroup(candidate: RunStep): number {
    const { action, process, local, step } = candidate;
    const type = hashAction.eventInRole(candidate);
    if (action.kind === 'crash') return type + Number(process === this.#victim);
    if (step === undefined || local === undefined) return type;
    const state = hashOnce(local.state, () => stateText(local.state.snapshot.value));
    const parts = hashOnce(step.visited, () => step.visited.map(({ name }) => name).join());
    return mixBits(type ^ state) + parts + Number(step.next === local.state);
  }

  #weigh(step: RunStep): number {
    const { action, id } = step;
    const type = hashAction.eventInRole(step);
    const isFault = roleOf(action) === 'fault';
    if (id === undefined) return isFault ? Math.min(1, this.#faultWeight) : 1;
    const weight = this.#weights.getOrInsertComputed(type, () => this.#drawWeight(action, type));
    const isPreferred = action.kind === 'crash' && step.process === this.#victim;
    return this.#pace.weigh(step, isPreferred ? preferredCrash.factor * weight : weight);
  }

  #drawWeight(action: Action, type: number): number {
    const fraction = drawFraction(this.#seed, type);
    if (roleOf(action) === 'fault')
      return this.#faultWeight * weighKind(weightRanges.fault, fraction);
    const kind = action.kind === 'deliver' || action.kind === 'stimulus' ? action.kind : 'other';
    return weighKind(weightRanges[isOfTime(action) ? 'time' : kind], fraction);
  }
}

const partHashes = new WeakMap<object, number>();

function hashOnce(part: object, describe: () => string): number {
  return partHashes.getOrInsertComputed(part, () => hashText(describe()));
}
