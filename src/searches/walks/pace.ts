/**
 * Changes the weights of steps in the course of a random run, so that the run has calm periods, slow links and network
 * splits.
 */
import { isFault, type Action } from '../../engine/system/action.ts';
import type { RunStep } from './step-enumerator.ts';
import { hashAction } from './weights.ts';
import { drawFraction, hashText, mixBits } from '../../base/random.ts';

/** Changes the weights of steps in the course of a run. Only steps that change the state are weighed. */
export interface Pace {
  /**
   * The chance that the run next takes a step that changes nothing, such as delivering a late message, if there is one.
   */
  readonly idleShare: number;
  /** The present weight of a step, given the weight that its type has in this run. */
  weigh(step: RunStep, weight: number): number;
  /**
   * Begins the next round if the chosen step isn't allowed in the current one. Returns true if so, since the weights
   * have then changed.
   */
  moveOnBefore(step: RunStep): boolean;
  /** Notes a step that is taken, whether or not it changes the state. */
  note(step: RunStep): void;
}

/** The weight of a message between the two sides of a slow link, relative to others. */
const slowWeight = 0.002;
/** The factor for the weights of timers in a calm phase. The factor for faults is its square. */
const calmWeight = 0.002;

/** The chance that a process is on the far side of a phase's slow link. */
const farSideChance = 0.35;
/** The chances that the first phase is calm, that a later one is, and that a phase that isn't calm has a slow link. */
const phaseChances = { firstCalm: 0.8, laterCalm: 0.4, slowLink: 0.7 };
/**
 * The longest phase of a run has between `base` and `base * spread` steps. Each phase has `fixedShare` of that length,
 * plus a random part of `randomShare`.
 */
const phaseLength = { base: 15, spread: 5, fixedShare: 0.3, randomShare: 0.7 };

/**
 * Divides a run into phases of random lengths. In a calm phase, timers fire and faults occur only if nothing else can
 * happen. In other phases, anything can happen at any time, and messages between two groups of processes may be slow.
 */
export class Phases implements Pace {
  readonly idleShare = 0.3;
  readonly #seed: number;
  #stepCount = 0;
  #phase: Phase;

  constructor(seed: number) {
    this.#seed = seed;
    this.#phase = this.#drawPhase();
  }

  weigh({ action }: RunStep, weight: number): number {
    if (isFault(action)) return weight * this.timerFactor ** 2;
    if (action.kind === 'deliver') return weight * this.weighLink(action.from, action.process);
    return isOfTime(action) ? weight * this.timerFactor : weight;
  }

  /** The present factor for the weights of timers. The factor for faults is its square. */
  get timerFactor(): number {
    return this.#phase.isCalm ? calmWeight : 1;
  }

  /** The present factor for the weights of messages from one process to another. */
  weighLink(from: string, to: string): number {
    const { seed, hasSlowLink } = this.#phase;
    const isApart = (id: string) => drawFraction(seed, hashText(id)) < farSideChance;
    return hasSlowLink && isApart(from) !== isApart(to) ? slowWeight : 1;
  }

  moveOnBefore(): boolean {
    return false;
  }

  note(): void {
    this.#stepCount += 1;
    if (this.#stepCount >= this.#phase.end) this.#phase = this.#drawPhase();
  }

  #drawPhase(): Phase {
    const seed = mixBits(this.#seed ^ mixBits(this.#stepCount + 1));
    const { base, spread, fixedShare, randomShare } = phaseLength;
    const lengthMax = base * spread ** drawFraction(this.#seed, 1);
    const calmChance = this.#stepCount === 0 ? phaseChances.firstCalm : phaseChances.laterCalm;
    const isCalm = drawFraction(seed, 1) < calmChance;
    return {
      seed,
      end: this.#stepCount + lengthMax * (fixedShare + randomShare * drawFraction(seed, 2)),
      isCalm,
      hasSlowLink: !isCalm && drawFraction(seed, 3) < phaseChances.slowLink,
    };
  }
}

/** Consecutive steps of a run that are chosen in the same way. */
interface Phase {
  readonly seed: number;
  /** The phase ends when the run has this many steps. */
  readonly end: number;
  readonly isCalm: boolean;
  readonly hasSlowLink: boolean;
}

/**
 * Multiplies the weight of a step that should wait for a later round. Such a step is taken only if no round allows
 * another step.
 */
const waitingWeight = 1e-9;
/** A round ends after this many steps, even if its processes never come to rest. */
const roundStepsMax = 120;

/** The chances, per round, of the choices that vary the pattern of `SplitRounds`. */
const roundChances = {
  /** In a whole network, the timer fires before the held-back messages arrive, with `earlyTimerWeight`. */
  earlyTimer: 0.3,
  /** The round may have faults. */
  faults: 0.2,
  /** Only the outsider's timer may fire in a whole network, and only the other side's in a split one. */
  alternatingTimers: 0.9,
  /** A process is cut off together with the outsider. */
  joinsOutsider: 0.25,
};
const earlyTimerWeight = 30;
/**
 * The most stimuli of one type for a process in a round. The cut-off side gets more: its work has to be undone or
 * merged.
 */
const stimuliPerRoundMax = { cutOff: 4, others: 2 };

/**
 * Divides a run into rounds, in which the network is split and whole by turns.
 *
 * With {@link Phases}, a run soon uses up what bounds it: the first leader fills the log, and fruitless elections use
 * up all terms. A round instead allows only a few timeouts and stimuli, and lets their effects settle. So a run gets
 * through many different histories:
 *
 * - One timer may change the state of a process. Timers that only send again fire once, and each message arrives once.
 * - A split cuts off the first process that acted, with a few others. Stimuli arrive only then, so the two sides
 *   diverge.
 * - That process is the *outsider*. Usually, its timer fires in a whole network, and a timer of the other side in a
 *   split one. So the outsider returns again and again with its old data, before or after it has caught up.
 * - Few rounds have faults.
 * - A run opens calmly: stimuli also arrive before the first timeout, which comes last. So a protocol can succeed at
 *   once.
 *
 * Invariants:
 *
 * - Rounds alternate between a whole and a split network, and the first one is whole.
 * - A split only changes weights. No message is lost and no step is disabled, so every run is a behavior of the model.
 * - Every round ends: when the best remaining step has to wait, or after `roundStepsMax` steps that change the state.
 * - The counts of a round start at zero, and its seed depends only on the seed of the round before.
 * - The outsider is chosen once, and stays the same for the rest of the run.
 */
export class SplitRounds implements Pace {
  readonly idleShare = 0.1;
  readonly #faultWeight: number;
  #round: Round;
  #isFirstRound = true;
  /** The process that splits cut off: the first one with a timeout or a stimulus. */
  #outsider: string | undefined;

  /** @param faultWeight - A factor for the share of rounds with faults. */
  constructor(seed: number, faultWeight: number) {
    this.#faultWeight = faultWeight;
    this.#round = beginRound(seed, false);
  }

  weigh(step: RunStep, weight: number): number {
    if (this.#mustWait(step)) return weight * waitingWeight;
    const { seed, isSplit } = this.#round;
    if (this.#isOpening() && isOfTime(step.action)) return weight * calmWeight ** 2;
    // This timer overtakes the messages that the last split has held back.
    if (isDecisive(step) && !isSplit && drawFraction(seed, 1) < roundChances.earlyTimer)
      return earlyTimerWeight;
    return step.action.kind === 'deliver' ? 1 : weight;
  }

  moveOnBefore(step: RunStep): boolean {
    if (!this.#mustWait(step)) return false;
    this.#moveOn();
    return true;
  }

  note(step: RunStep): void {
    if (step.id === undefined) return;
    const { action } = step;
    const round = this.#round;
    if (action.kind === 'timeout' || action.kind === 'stimulus') this.#outsider ??= action.process;
    const quotaKey = quotaKeyOf(step);
    round.counts.set(quotaKey, (round.counts.get(quotaKey) ?? 0) + 1);
    round.stepCount += 1;
    if (round.stepCount >= roundStepsMax) this.#moveOn();
  }

  #moveOn(): void {
    this.#isFirstRound = false;
    this.#round = beginRound(this.#round.seed, !this.#round.isSplit);
  }

  #mustWait(step: RunStep): boolean {
    const { action } = step;
    const { seed, isSplit, counts } = this.#round;
    const quotaKey = quotaKeyOf(step);
    const count = counts.get(quotaKey) ?? 0;
    if (isFault(action))
      return count > 0 || drawFraction(seed, 2) > roundChances.faults * this.#faultWeight;
    if (action.kind === 'stimulus') {
      const countMax = this.#isApart(action.process)
        ? stimuliPerRoundMax.cutOff
        : stimuliPerRoundMax.others;
      return !(isSplit || this.#isOpening()) || count >= countMax * drawFraction(seed, quotaKey);
    }
    if (action.kind === 'deliver') {
      return count > 0 || (isSplit && this.#isApart(action.from) !== this.#isApart(action.process));
    }
    if (action.kind !== 'timeout') return false;
    const takesTurns =
      this.#outsider !== undefined && drawFraction(seed, 3) < roundChances.alternatingTimers;
    const hasTurn = isSplit ? !this.#isApart(action.process) : action.process === this.#outsider;
    return count > 0 || (isDecisive(step) && takesTurns && !hasTurn);
  }

  #isOpening(): boolean {
    return this.#isFirstRound && !this.#round.counts.has(timerQuotaKey);
  }

  #isApart(id: string): boolean {
    return (
      id === this.#outsider ||
      drawFraction(this.#round.seed, hashText(id)) < roundChances.joinsOutsider
    );
  }
}

/**
 * A stretch of a run in which the network stays split or whole, and each group of steps may only be taken a few times.
 */
interface Round {
  readonly seed: number;
  readonly isSplit: boolean;
  /** How many steps of each group this round has taken, by the key from `quotaKeyOf`. */
  readonly counts: Map<number, number>;
  stepCount: number;
}

function beginRound(seedBefore: number, isSplit: boolean): Round {
  return { seed: mixBits(seedBefore + 1), isSplit, counts: new Map(), stepCount: 0 };
}

/** The key under which a round counts all timeouts that change a process's state, so that only one of them fires. */
const timerQuotaKey = 0;

/** A key that is equal for the steps that a round counts together, to limit how many of them it takes. */
function quotaKeyOf(step: RunStep): number {
  if (isDecisive(step)) return timerQuotaKey;
  if (isFault(step.action)) return hashAction.eventInRole(step);
  return step.action.kind === 'deliver' ? hashAction.label(step) : hashAction.eventAtProcess(step);
}

/** Whether a step is a timeout that changes the state of its process, unlike a heartbeat. */
function isDecisive({ action, step, local }: RunStep): boolean {
  return action.kind === 'timeout' && step?.next.key !== local?.state.key;
}

/** Whether an action is a timeout or a tick. */
export function isOfTime({ kind }: Action): boolean {
  return kind === 'timeout' || kind === 'tick';
}
