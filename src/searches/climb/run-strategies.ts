/** Chooses the steps of the short runs of the climb. */
import { pathTo } from '../../engine/explore/graph-search.ts';
import type { SystemStep } from '../../engine/system/steps.ts';
import { comesBeforeTick } from '../../engine/verdict/time.ts';
import { handledEvent } from '../../engine/verdict/trace.ts';
import { drawFraction, type Random } from '../../base/random.ts';
import { weighKind, type WeightRange } from '../walks/weights.ts';
import type { GoalWait } from './goal-waits.ts';
import type { Disturbance, LinkedRun, CheckedRuns } from './checked-runs.ts';

/** How a short run chooses its steps. */
export interface RunStrategy {
  /** The seed from which each type of action gets its weight. */
  readonly seed: number;
  /** The chance that a step is a fault, if one is possible. */
  readonly faults: number;
  /** Whether the run delivers messages first when many are in flight. */
  readonly limitsBacklog: boolean;
  /**
   * The actions that the run repeats over and over, each given by a hash that ignores numbers and
   * ids (`ActionHashes.shape`). Disabled actions are skipped.
   */
  readonly script: readonly number[];
  /** The index in `script` of the next action to try, modulo the script's length. */
  position: number;
  /**
   * The action of the only stimulus that the run takes. If that stimulus isn't offered, one that
   * differs only in its numbers and ids will do.
   */
  readonly stimulus?: number;
  /**
   * With `limitsBacklog`: whether the run delivers messages first even if only one is in flight.
   */
  readonly deliversAllFirst?: boolean;
  /**
   * Whether a process that offers many stimuli may offer only the one that `script` needs next,
   * which saves work. The offer is cached, so later runs through the same local states lack the
   * other stimuli, too.
   */
  readonly isFocused?: true;
  /** Whether the run takes the next fault or repair that is possible. */
  isFaultDue?: boolean;
}

/**
 * With more than this many messages in flight per process, a run with `limitsBacklog` delivers
 * first. Each message makes every step slower.
 */
const inFlightPerProcess = 4;
/**
 * If the next timeout is fewer ticks away than this, a run takes each tick instead of skipping
 * ahead.
 */
const stretchTicksMin = 8;
/**
 * The chance, at each tick while the next timeout is far away, that a run skips to the last tick
 * before that timeout.
 */
const stretchChance = 0.3;
/**
 * The lower limit of `stepsPerTick`, from which the length of runs is computed. After one run has
 * skipped a whole day in one step, later runs must still be long enough for a protocol that polls
 * for a minute.
 */
const stepsPerTickMin = 0.05;

/** The chance that a random strategy delivers messages first when many are in flight. */
const limitBacklogChance = 0.75;
/** A run from a rare state draws its chance of a fault per step from this list. */
const wanderingFaultChances = [0, 0.05, 0.2];
/**
 * The chance that a run from a rare state begins with a fault or repair (before `faultWeight`
 * multiplies it), and the chance that another one follows such a fault at once.
 */
const suddenFaultChance = { first: 0.3, next: 0.7 };
/**
 * To choose the steps to repeat, `repeating` goes back through a run. Wherever the run's last
 * action occurred before, it stops with one of these chances: `sameKind` if the state there differs
 * from the last state only in its numbers.
 */
const scriptEndChance = { sameKind: 0.8, otherKind: 0.4 };
/**
 * The chance that a run holds back all steps of a process, instead of one message or one type of
 * action.
 */
const holdProcessChance = 0.25;

/**
 * The ranges from which a strategy draws a weight for each type of action. Deliveries are favored.
 */

const weightRanges = {
  deliver: { from: 4, to: 40, avoided: { below: 0.1, weight: 1e-3 } },
  other: { from: 1, to: 10, avoided: { below: 0.25, weight: 1e-3 } },
} satisfies Record<string, WeightRange>;

/**
 * Creates strategies, and takes random steps according to them. Each strategy avoids some types of
 * actions, because a single action, such as a success, can reset a counter that took many steps to
 * raise.
 *
 * Source: Groce et al., "Swarm Testing", ISSTA 2012.
 */
export class RunStrategies {
  readonly #runs: CheckedRuns;
  readonly #random: Random;
  /**
   * The number of steps of all runs so far that have let time pass, and the total number of ticks
   * that passed in them.
   */
  readonly #waited = { steps: 1, ticks: 1 };

  constructor(runs: CheckedRuns, random: Random) {
    this.#runs = runs;
    this.#random = random;
  }

  /**
   * The average number of steps that it has taken to let one tick pass. It is below 1 if runs have
   * skipped many ticks in one step.
   */
  get stepsPerTick(): number {
    return Math.max(stepsPerTickMin, this.#waited.steps / this.#waited.ticks);
  }

  random(faults: number, script: readonly number[] = []): RunStrategy {
    const limitsBacklog = this.#random.fraction() < limitBacklogChance;
    return { seed: this.#random.next(), faults, limitsBacklog, script, position: 0 };
  }

  /**
   * A strategy for a short run from a rare state. `faultWeight` multiplies the chances of its
   * faults.
   */
  wandering(faultWeight = 1): RunStrategy {
    const chance = wanderingFaultChances[this.#random.next() % wanderingFaultChances.length]!;
    const strategy = this.random(faultWeight * chance);
    // Sometimes begin the run with a fault or a repair, because a bug often needs one in exactly
    // the rare state from which the run starts.
    strategy.isFaultDue = this.#random.fraction() < suddenFaultChance.first * faultWeight;
    return strategy;
  }

  /**
   * A strategy that repeats the latest steps of a run, perhaps without one of them, typically back
   * to a state that differs from the last one only in its numbers. This keeps up a series of
   * unlucky events, such as one timeout after another.
   */
  repeating(end: LinkedRun, stepsMax: number): RunStrategy {
    const runs = this.#runs;
    const random = this.#random;
    const kind = runs.kindOf(end);
    const shapes: number[] = [];
    for (let run = end; run.before !== undefined && shapes.length < stepsMax; run = run.before) {
      shapes.push(runs.hashesOf(run.action).shape);
      const isLike = run.before.length > 0 && runs.hashesOf(run.before.action).shape === shapes[0];
      if (
        isLike &&
        random.fraction() <
          (runs.kindOf(run.before) === kind ? scriptEndChance.sameKind : scriptEndChance.otherKind)
      )
        break;
    }
    const skipped = shapes[1 + Math.floor(random.fraction() * 2 * shapes.length)];
    return this.random(0, shapes.filter((shape) => shape !== skipped).reverse());
  }

  /**
   * A strategy that repeats the actions of the run `model` from any state. With `isStreak`, it only
   * repeats the last stimulus.
   */
  imitating(model: LinkedRun, isStreak = false): RunStrategy {
    const runs = this.#runs;
    const all = pathTo(model).slice(1);
    const stimuli = all.filter(({ action }) => runs.system.action(action).kind === 'stimulus');
    const script = (isStreak ? stimuli.slice(-1) : all).map(
      ({ action }) => runs.hashesOf(action).shape,
    );
    return { ...this.random(0, script), limitsBacklog: false, isFocused: true };
  }

  /**
   * The steps that are enabled at the end of a run. With `isFocused`, they may include only one of
   * many stimuli: the one that the strategy wants to repeat next.
   */
  stepsFor(run: LinkedRun, strategy: RunStrategy): readonly SystemStep[] {
    const { script, position, isFocused } = strategy;
    const type = isFocused && this.#runs.stimulusTypeOf(script[position % script.length]!);
    return this.#runs.focusedSteps(run, type === undefined ? type : { type, at: sideOf(strategy) });
  }

  /**
   * Extends a run by one of the steps in `all`, chosen by a strategy. A run that is waiting for a
   * liveness goal avoids the steps that reach the goal. Returns undefined if no step is left.
   *
   * @param mayUseFaultBudget - Whether the run may take a fault that has a budget.
   */
  step(
    run: LinkedRun,
    all: readonly SystemStep[],
    strategy: RunStrategy,
    mayUseFaultBudget: boolean,
  ): LinkedRun | undefined {
    const backlog = run.wait?.age === 0 && { backlog: this.#runs.inFlight(run) };
    const wait = run.wait?.goal.waitAmong({ ...run.wait, ...backlog }, run.slots, all);
    const isAllowed = this.#stimulusTest(strategy, all);
    const steps = all.filter(
      (step) =>
        step.slots !== run.slots &&
        (step.action.kind !== 'stimulus' || isAllowed(step.id)) &&
        run.disturbance?.isHeld?.(step) !== true &&
        (mayUseFaultBudget || !this.#usesFaultBudget(run, step)),
    );
    while (steps.length > 0) {
      const step = this.#choose(run, steps, strategy, wait);
      const next = this.take(
        run,
        wait || !maySkip(run, strategy) ? step : this.#stretched(run, step, all),
      );
      if (next !== undefined && next.ticks > run.ticks) {
        this.#waited.steps += 1;
        this.#waited.ticks += next.ticks - run.ticks;
      }
      if (wait === undefined && next?.isOutside === false) return next;
      // Outside the user's bounds, only steps that fairness demands may keep a run from the
      // liveness goal. Otherwise, endless stimuli would look like a livelock.
      if (wait && next && (!next.isOutside || wait.goal.fair.of(step.id).length > 0)) {
        next.wait = wait.goal.waitAfter(wait, step);
        if (next.wait !== undefined) return next;
      }
      steps.splice(steps.indexOf(step), 1);
    }
    return undefined;
  }

  /**
   * Often replaces a tick by a step that skips to the last tick before the next timeout, unless the
   * processes have something else to do.
   */
  #stretched(run: LinkedRun, step: SystemStep, all: readonly SystemStep[]): SystemStep {
    const isWaiting =
      step.action.kind === 'tick' && !all.some(({ action }) => comesBeforeTick(action));
    const stretch = isWaiting ? this.#runs.stretchFrom(run, stretchTicksMin) : undefined;
    return stretch !== undefined && this.#random.fraction() < stretchChance ? stretch : step;
  }

  #stimulusTest({ stimulus }: RunStrategy, steps: readonly SystemStep[]): (id: number) => boolean {
    if (stimulus === undefined) return () => true;
    if (steps.some(({ id }) => id === stimulus)) return (id) => id === stimulus;
    return (id) => this.#runs.hashesOf(id).shape === this.#runs.hashesOf(stimulus).shape;
  }

  /**
   * Extends a run by a given step. If the step is a fault with a budget, and the run has no earlier
   * fault or held-back step, the fault is recorded as the run's `disturbance`.
   */
  take(run: LinkedRun, step: SystemStep): LinkedRun | undefined {
    if (run.disturbance !== undefined || !this.#usesFaultBudget(run, step))
      return this.#runs.extend(run, step);
    const name = `${step.action.kind} ${this.#roleIn(step)}`;
    return this.#runs.extend(run, step, { name, since: step.slots, fault: step.action.kind });
  }

  /**
   * A copy of a run that from now on holds back one message, one type of action, a whole process,
   * or the repair of its fault. Undefined if nothing can be held back.
   */
  holding(run: LinkedRun): LinkedRun | undefined {
    const runs = this.#runs;
    const isRepair = ({ id }: SystemStep) => runs.system.roleOf(id) === 'repair';
    const all = runs.stepsFrom(run);
    // The highest values of numbers are tracked separately for each combination of a fault and
    // held-back steps, which is costly. So the only fault that is combined with a held-back message
    // is the duplication of a message.
    const isLate = ({ id, action }: SystemStep) =>
      run.disturbance
        ? run.disturbance.fault === 'duplicate' && action.kind === 'deliver'
        : runs.system.processOf(id) !== undefined;
    const steps = all.filter(all.some(isRepair) ? isRepair : isLate);
    const held = steps[Math.floor(this.#random.fraction() * steps.length)];
    if (held === undefined) return undefined;
    const { action, id } = held;
    const hold = (what: string, isHeld: NonNullable<Disturbance['isHeld']>): LinkedRun => {
      const name = `${what} at ${this.#roleIn(held)}${run.disturbance ? ' after a fault' : ''}`;
      return { ...run, disturbance: { name, since: run.slots, isHeld, released: run.disturbance } };
    };
    const process = runs.system.processOf(id);
    if (process !== undefined && !run.disturbance && this.#random.fraction() < holdProcessChance)
      return hold('all', (step) => runs.system.processOf(step.id) === process);
    if (action.kind === 'deliver')
      return hold(action.message.type, (step) => step.action === action);
    return hold(
      handledEvent(action)?.type ?? action.kind,
      (step) => runs.hashesOf(step.id).type === runs.hashesOf(id).type,
    );
  }

  #roleIn({ action }: SystemStep): string | undefined {
    const { processes } = this.#runs.system.stateSlots.model;
    return processes.find(({ id }) => 'process' in action && id === action.process)?.role;
  }

  /**
   * Whether a step spends a fault that has a budget. Such faults are counted in the state, at the
   * index `environmentSlot`.
   */
  #usesFaultBudget({ slots }: LinkedRun, step: SystemStep): boolean {
    const { system } = this.#runs;
    const slot = system.stateSlots.environmentSlot;
    return system.roleOf(step.id) === 'fault' && step.slots[slot] !== slots[slot];
  }

  #choose(
    run: LinkedRun,
    steps: readonly SystemStep[],
    strategy: RunStrategy,
    wait?: GoalWait,
  ): SystemStep {
    const runs = this.#runs;
    const random = this.#random;
    const among = (isWanted: (step: SystemStep) => boolean) =>
      this.#draw(steps.filter(isWanted), strategy);
    const crowd = inFlightPerProcess * runs.system.stateSlots.processes.length;
    const isFault = ({ id }: SystemStep) => runs.system.roleOf(id) === 'fault';
    const owed = wait && new Set(wait.owed);
    const isOwed = ({ id }: SystemStep) => wait!.goal.fair.of(id).some((one) => owed!.has(one));
    // While looking for a livelock, deliver first if many messages are in flight. Otherwise, a
    // growing queue would delay the goal forever, and look like a livelock.
    const isCrowded =
      (strategy.limitsBacklog || wait !== undefined) &&
      runs.inFlight(run) > (strategy.deliversAllFirst ? 0 : crowd);
    const sudden = strategy.isFaultDue && among(({ id }) => runs.system.roleOf(id) !== 'progress');
    if (sudden) {
      strategy.isFaultDue = isFault(sudden) && random.fraction() < suddenFaultChance.next;
      return sudden;
    }
    // If actions that fairness demands have been put off for long, take them now. Otherwise the run
    // could miss its liveness goal only because the strategy avoids these actions.
    const isLate = wait !== undefined && wait.age > crowd + 2 * wait.backlog;
    return (
      (isLate ? among(isOwed) : undefined) ??
      (random.fraction() < strategy.faults ? among(isFault) : undefined) ??
      (isCrowded ? among(({ action }) => action.kind === 'deliver') : undefined) ??
      this.#scripted(steps, strategy) ??
      (wait && random.fraction() < drawFraction(strategy.seed, 0) ? among(isOwed) : undefined) ??
      among((step) => !isFault(step)) ??
      among(isFault)!
    );
  }

  #scripted(steps: readonly SystemStep[], strategy: RunStrategy): SystemStep | undefined {
    const { script } = strategy;
    for (let tries = 0; tries < script.length; tries += 1) {
      const shape = script[strategy.position % script.length];
      strategy.position += 1;
      const alike = steps.filter(({ id }) => this.#runs.hashesOf(id).shape === shape);
      if (alike.length > 0) return alike.at(sideOf(strategy));
    }
    return undefined;
  }

  #draw(steps: readonly SystemStep[], { seed }: RunStrategy): SystemStep | undefined {
    if (steps.length < 2) return steps[0];
    let chosen: SystemStep | undefined;
    let total = 0;
    for (const step of steps) {
      const { type, shape } = this.#runs.hashesOf(step.id);
      const range = step.action.kind === 'deliver' ? weightRanges.deliver : weightRanges.other;
      const weight = weighKind(range, drawFraction(seed, type), drawFraction(seed, shape));
      total += weight;
      if (this.#random.fraction() * total < weight) chosen = step;
    }
    return chosen;
  }
}

/**
 * A copy of a run that no longer holds any steps back, and is no longer kept from a liveness goal.
 */
export function released(run: LinkedRun): LinkedRun {
  const { disturbance } = run;
  return {
    ...run,
    wait: undefined,
    disturbance: disturbance?.isHeld ? disturbance.released : disturbance,
  };
}

/**
 * The prefix of a run that ends with its first fault, before the processes can recover. A run
 * without a fault is kept whole.
 */
export function justAfterFault(run: LinkedRun): LinkedRun {
  let first = run;
  while (first.disturbance !== undefined && first.before?.disturbance?.fault !== undefined)
    first = first.before;
  return released(first);
}

/**
 * Whether a strategy takes the first (0) or the last (-1) of several enabled actions that differ
 * only in their numbers and ids, such as edits of different rows.
 */
function sideOf({ seed }: RunStrategy): 0 | -1 {
  return seed % 2 === 0 ? 0 : -1;
}

/**
 * Whether a run may skip the ticks before the next timeout. A list may only fill up if many
 * requests arrive before a timeout. So half of the random runs never skip, and a run that repeats a
 * `script` only skips if its latest steps did nothing but let time pass.
 */
function maySkip(run: LinkedRun, { seed, script }: RunStrategy): boolean {
  if (script.length === 0) return (seed & 2) === 0;
  let earlier = run;
  for (let count = 0; count < stretchTicksMin && earlier.before; count += 1)
    earlier = earlier.before;
  return run.ticks - earlier.ticks >= stretchTicksMin;
}
