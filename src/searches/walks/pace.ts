/**
 * Changes the weights of steps in the course of a random run, so that the run has periods without
 * timeouts and faults, periods with slow messages, and network splits.
 */
import { isFault, type Action } from '../../engine/system/action.ts';
import type { RunStep } from './step-enumerator.ts';
import { hashAction } from './weights.ts';
import { drawFraction, hashText, mixBits } from '../../base/random.ts';

/**
 * Changes the weights (relative probabilities) of steps in the course of a run. Only steps that
 * change the state are weighed.
 */
export interface Pace {
  /**
   * The chance that the run next takes a step that changes nothing, such as delivering a late
   * message, if there is one.
   */
  readonly idleShare: number;
  /** The present weight of a step, given the weight that its type has in this run. */
  weigh(step: RunStep, weight: number): number;
  /**
   * Called before a chosen step is taken. If the current part of the run doesn't allow that step,
   * such as a message across a network split, this begins the next part and returns true. The
   * caller must then choose again, since the weights have changed.
   */
  moveOnBefore(step: RunStep): boolean;
  /** Notes a step that is taken, whether or not it changes the state. */
  note(step: RunStep): void;
}

/**
 * For parts of a run, the processes form two groups, and messages between the groups are slow. This
 * is the weight of delivering such a message, relative to other messages.
 */
const slowWeight = 0.002;
/**
 * In the *calm* parts of a run, timeouts and faults hardly occur. There, this factor multiplies the
 * weights of timers, and its square those of faults.
 */
const calmWeight = 0.002;

/**
 * For parts of a run, the processes form two groups, and messages between the groups are slow. This
 * is the chance that a process is put into the second group.
 */
const farSideChance = 0.35;
/**
 * A run is divided into periods, some of them *calm*: almost free of timeouts and faults. These are
 * the chances that the first period is calm, that a later one is, and that a period that isn't calm
 * has slow messages between two groups of processes.
 */
const phaseChances = { firstCalm: 0.8, laterCalm: 0.4, slowLink: 0.7 };
/**
 * The lengths of the periods (phases) for which a run keeps the same weights. Each run draws a
 * maximum between `base` and `base * spread` steps. Each period has `fixedShare` of that maximum,
 * plus a random part of `randomShare`.
 */
const phaseLength = { base: 15, spread: 5, fixedShare: 0.3, randomShare: 0.7 };

/**
 * Divides a run into periods of random lengths, called *phases*. In a *calm* phase, timers fire and
 * faults occur almost only if nothing else can happen. In other phases, anything can happen at any
 * time, and messages between two groups of processes may be slow.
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

/**
 * A period of a random run during which the weights of steps stay the same, such as a calm period
 * with hardly any timeouts and faults.
 */
interface Phase {
  readonly seed: number;
  /** This period of the run ends when the whole run has this many steps. */
  readonly end: number;
  readonly isCalm: boolean;
  readonly hasSlowLink: boolean;
}

/**
 * Multiplies the weight of a step that `SplitRounds` wants to postpone, such as a message across
 * the current network split. The factor isn't 0, so that the run can still take the step if nothing
 * else is possible.
 */
const waitingWeight = 1e-9;
/**
 * `SplitRounds` switches between a split and a whole network after at most this many steps, even if
 * the processes are still busy.
 */
const roundStepsMax = 120;

/**
 * `SplitRounds` divides a run into rounds, in which the network is split and whole by turns. These
 * chances are drawn anew for each round.
 */
const roundChances = {
  /**
   * The chance that, once a network split has ended, a timeout gets `earlyTimerWeight`, so that it
   * likely fires before the delayed messages arrive.
   */
  earlyTimer: 0.3,
  /** The chance that faults may occur before the network next splits or heals. */
  faults: 0.2,
  /**
   * The chance that timeouts which change a process's state alternate between the sides. While the
   * network is split, only the processes that aren't cut off get one. While it is whole, only the
   * process that every split cuts off does.
   */
  alternatingTimers: 0.9,
  /**
   * Every network split of a run cuts off the same process. This is the chance, for each other
   * process, that it is cut off together with that one.
   */
  joinsOutsider: 0.25,
};
const earlyTimerWeight = 30;
/**
 * The most stimuli of one type that a process gets during one network split. The cut-off side gets
 * more, because its work later has to be undone or merged.
 */
const stimuliPerRoundMax = { cutOff: 4, others: 2 };

/**
 * Divides a run into rounds, in which the network is split and whole by turns.
 *
 * With {@link Phases}, a run soon uses up what bounds it: the first leader fills the log, and
 * fruitless elections use up all terms. A round instead allows only a few timeouts and stimuli, and
 * lets their effects settle. So a run gets through many different histories:
 *
 * - In each round, at most one timeout changes the state of a process. Each other timer, such as a
 *   heartbeat, fires at most once, and each message arrives at most once.
 * - Every split cuts off the *outsider*, the first process that had a timeout or a stimulus, and
 *   perhaps a few others. Except at the start of a run, stimuli arrive only during a split, so the
 *   two sides diverge.
 * - Usually, the timeout that changes a state goes to the outsider while the network is whole, and
 *   to the other side while it is split. So the outsider returns again and again with its old data,
 *   before or after it has caught up.
 * - Few rounds have faults.
 * - A run starts with stimuli and messages, and timers are unlikely at first. So a protocol can
 *   succeed at once.
 *
 * Invariants:
 *
 * - Rounds alternate between a whole and a split network, and the first one is whole.
 * - A split only changes weights. No message is lost and no step is disabled, so every run is a
 *   behavior of the model.
 * - Every round ends: when the step that the run would choose next isn't allowed in this round, or
 *   after `roundStepsMax` steps that change the state.
 * - The counts of a round start at zero, and its seed depends only on the seed of the round before.
 * - The outsider is chosen once, and stays the same for the rest of the run.
 */
export class SplitRounds implements Pace {
  readonly idleShare = 0.1;
  readonly #faultWeight: number;
  #round: Round;
  #isFirstRound = true;
  /**
   * The process that every network split of this run cuts off: the first one that had a timeout or
   * a stimulus.
   */
  #outsider: string | undefined;

  /**
   * @param faultWeight - Multiplies the chance that faults are allowed in a round, a stretch with a
   *   split or a whole network.
   */
  constructor(seed: number, faultWeight: number) {
    this.#faultWeight = faultWeight;
    this.#round = beginRound(seed, false);
  }

  weigh(step: RunStep, weight: number): number {
    if (this.#mustWait(step)) return weight * waitingWeight;
    const { seed, isSplit } = this.#round;
    if (this.#isOpening() && isOfTime(step.action)) return weight * calmWeight ** 2;
    // Make this timeout likely to fire before the messages arrive that the last network split has
    // held back.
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
 * A stretch of a run in which the network stays split or whole, and each type of timeout, stimulus
 * or fault may only occur a few times.
 */
interface Round {
  readonly seed: number;
  readonly isSplit: boolean;
  /**
   * How many steps of each type were taken since the network last split or healed, by the key from
   * `quotaKeyOf`.
   */
  readonly counts: Map<number, number>;
  stepCount: number;
}

function beginRound(seedBefore: number, isSplit: boolean): Round {
  return { seed: mixBits(seedBefore + 1), isSplit, counts: new Map(), stepCount: 0 };
}

/**
 * The key in `Round.counts` that all timeouts share if they change a process's state. So only one
 * of them fires until the network next splits or heals.
 */
const timerQuotaKey = 0;

/**
 * The key in `Round.counts` under which a step is counted. Steps with the same key share a limit on
 * how often they may occur until the network next splits or heals.
 */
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
