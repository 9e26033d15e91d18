/** Chooses the steps of the short runs of the climb. */
import { pathTo } from '../../engine/explore/graph-search.ts';
import type { SystemStep } from '../../engine/system/steps.ts';
import { comesBeforeTick } from '../../engine/verdict/time.ts';
import { handledEvent } from '../../engine/verdict/trace.ts';
import { drawFraction, type Random } from '../../base/random.ts';
import { weighKind, type WeightRange } from '../walks/weights.ts';
import type { GoalWait } from './goals.ts';
import type { Handicap, LinkedRun, CheckedRuns } from './runs.ts';

/** How a short run chooses its steps. */
export interface Tactic {
  /** The seed from which each type of action gets its weight. */
  readonly seed: number;
  /** The chance of a fault in each step. */
  readonly faults: number;
  /** Whether the run delivers messages first when many are in flight. */
  readonly isTidy: boolean;
  /** The shapes of the actions to repeat, as far as they are enabled. */
  readonly script: readonly number[];
  /** The next index in the script. */
  position: number;
  /** The action of the only stimulus that the run takes. If that stimulus isn't offered, one of the same shape will do. */
  readonly stimulus?: number;
  /** Whether a tidy run delivers messages first even if only one is in flight. */
  readonly isPatient?: boolean;
  /** Whether the run may leave out the stimuli that its script has no use for. Later runs through the same states lack them, too. */
  readonly isFocused?: true;
  /** Whether the run takes the next fault or repair that is possible. */
  isFaultDue?: boolean;
}

/** With more than this many messages in flight per process, a tidy run delivers some. Each message makes every step slower. */
const inFlightPerProcess = 4;
/**
 * A run gets through a wait of fewer than `stretchTicksMin` ticks one by one. In each tick of a longer wait, it may skip
 * the rest.
 */
const stretchTicksMin = 8;
const stretchChance = 0.3;
/** The lower limit of `stepsPerTick`. After skipping a day, runs must still be long enough for a minute of polls. */
const stepsPerTickMin = 0.05;

const weightRanges = {
  deliver: { from: 4, to: 40, avoided: { below: 0.1, weight: 1e-3 } },
  other: { from: 1, to: 10, avoided: { below: 0.25, weight: 1e-3 } },
} satisfies Record<string, WeightRange>;

/**
 * Takes random steps. Each tactic avoids some types of actions, because one action, such as a success, can undo a long streak.
 *
 * Source: Groce et al., "Swarm Testing", ISSTA 2012.
 */
export class Tactics {
  readonly #runs: CheckedRuns;
  readonly #random: Random;
  /** The steps that have let time pass, and their ticks. */
  readonly #waited = { steps: 1, ticks: 1 };

  constructor(runs: CheckedRuns, random: Random) {
    this.#runs = runs;
    this.#random = random;
  }

  /** The average number of steps that a tick has taken so far. The average is below 1 if runs have skipped waits. */
  get stepsPerTick(): number {
    return Math.max(stepsPerTickMin, this.#waited.steps / this.#waited.ticks);
  }

  random(faults: number, script: readonly number[] = []): Tactic {
    const isTidy = this.#random.fraction() < 0.75;
    return { seed: this.#random.next(), faults, isTidy, script, position: 0 };
  }

  /** A tactic for a short run from a rare state. `faultWeight` multiplies the chances of its faults. */
  wandering(faultWeight = 1): Tactic {
    const tactic = this.random(faultWeight * [0, 0.05, 0.2][this.#random.next() % 3]!);
    // The bad moment is often right here, and the repair has to follow before the moment has passed.
    tactic.isFaultDue = this.#random.fraction() < 0.3 * faultWeight;
    return tactic;
  }

  /** Repeats the steps since a run was last in a state of the same kind, or some of them. That keeps up a streak of bad timing. */
  repeating(end: LinkedRun, stepsMax: number): Tactic {
    const runs = this.#runs;
    const random = this.#random;
    const kind = runs.kindOf(end);
    const shapes: number[] = [];
    for (let run = end; run.before !== undefined && shapes.length < stepsMax; run = run.before) {
      shapes.push(runs.hashesOf(run.action).shape);
      const isLike = run.before.length > 0 && runs.hashesOf(run.before.action).shape === shapes[0];
      if (isLike && random.fraction() < (runs.kindOf(run.before) === kind ? 0.8 : 0.4)) break;
    }
    const skipped = shapes[1 + Math.floor(random.fraction() * 2 * shapes.length)];
    return this.random(0, shapes.filter((shape) => shape !== skipped).reverse());
  }

  /** Repeats a whole run, or only its last stimulus, from whatever state. */
  imitating(model: LinkedRun, isStreak = false): Tactic {
    const runs = this.#runs;
    const all = pathTo(model).slice(1);
    const stimuli = all.filter(({ action }) => runs.system.action(action).kind === 'stimulus');
    const script = (isStreak ? stimuli.slice(-1) : all).map(
      ({ action }) => runs.hashesOf(action).shape,
    );
    return { ...this.random(0, script), isTidy: false, isFocused: true };
  }

  /** The steps among which a tactic chooses. */
  stepsFor(run: LinkedRun, tactic: Tactic): readonly SystemStep[] {
    const { script, position, isFocused } = tactic;
    const type = isFocused && this.#runs.stimulusTypeOf(script[position % script.length]!);
    return this.#runs.focusedSteps(run, type === undefined ? type : { type, at: sideOf(tactic) });
  }

  /**
   * Extends a run by one of its steps. A run that waits avoids its goal. Undefined if no step is left.
   *
   * @param maySpend - Whether the run may take a fault that has a budget.
   */
  step(
    run: LinkedRun,
    all: readonly SystemStep[],
    tactic: Tactic,
    maySpend: boolean,
  ): LinkedRun | undefined {
    const backlog = run.wait?.age === 0 && { backlog: this.#runs.inFlight(run) };
    const wait = run.wait?.goal.waitAmong({ ...run.wait, ...backlog }, run.slots, all);
    const isAllowed = this.#stimulusTest(tactic, all);
    const steps = all.filter(
      (step) =>
        step.slots !== run.slots &&
        (step.action.kind !== 'stimulus' || isAllowed(step.id)) &&
        run.handicap?.isHeld?.(step) !== true &&
        (maySpend || !this.#spends(run, step)),
    );
    while (steps.length > 0) {
      const step = this.#choose(run, steps, tactic, wait);
      const next = this.take(
        run,
        wait || !maySkip(run, tactic) ? step : this.#stretched(run, step, all),
      );
      if (next !== undefined && next.ticks > run.ticks) {
        this.#waited.steps += 1;
        this.#waited.ticks += next.ticks - run.ticks;
      }
      if (wait === undefined && next?.isOutside === false) return next;
      // Beyond the user's bounds, only what has to happen may prolong a wait.
      if (wait && next && (!next.isOutside || wait.goal.fair.of(step.id).length > 0)) {
        next.wait = wait.goal.waitAfter(wait, step);
        if (next.wait !== undefined) return next;
      }
      steps.splice(steps.indexOf(step), 1);
    }
    return undefined;
  }

  /** Often replaces a tick by the whole wait for the next timeout, unless the processes have something else to do. */
  #stretched(run: LinkedRun, step: SystemStep, all: readonly SystemStep[]): SystemStep {
    const isWaiting =
      step.action.kind === 'tick' && !all.some(({ action }) => comesBeforeTick(action));
    const stretch = isWaiting ? this.#runs.stretchFrom(run, stretchTicksMin) : undefined;
    return stretch !== undefined && this.#random.fraction() < stretchChance ? stretch : step;
  }

  #stimulusTest({ stimulus }: Tactic, steps: readonly SystemStep[]): (id: number) => boolean {
    if (stimulus === undefined) return () => true;
    if (steps.some(({ id }) => id === stimulus)) return (id) => id === stimulus;
    return (id) => this.#runs.hashesOf(id).shape === this.#runs.hashesOf(stimulus).shape;
  }

  /** Extends a run by a step. Its first fault with a budget becomes its handicap. */
  take(run: LinkedRun, step: SystemStep): LinkedRun | undefined {
    if (run.handicap !== undefined || !this.#spends(run, step)) return this.#runs.extend(run, step);
    const name = `${step.action.kind} ${this.#roleIn(step)}`;
    return this.#runs.extend(run, step, { name, since: step.slots, fault: step.action.kind });
  }

  /** A run that holds back one message, one type of action, a whole process, or the repair of its fault. */
  holding(run: LinkedRun): LinkedRun | undefined {
    const runs = this.#runs;
    const isRepair = ({ id }: SystemStep) => runs.system.roleOf(id) === 'repair';
    const all = runs.stepsFrom(run);
    // Each handicap needs its own ladders. So of all faults, only a duplicate is combined with a late message.
    const isLate = ({ id, action }: SystemStep) =>
      run.handicap
        ? run.handicap.fault === 'duplicate' && action.kind === 'deliver'
        : runs.system.processOf(id) !== undefined;
    const steps = all.filter(all.some(isRepair) ? isRepair : isLate);
    const held = steps[Math.floor(this.#random.fraction() * steps.length)];
    if (held === undefined) return undefined;
    const { action, id } = held;
    const hold = (what: string, isHeld: NonNullable<Handicap['isHeld']>): LinkedRun => {
      const name = `${what} at ${this.#roleIn(held)}${run.handicap ? ' after a fault' : ''}`;
      return { ...run, handicap: { name, since: run.slots, isHeld, released: run.handicap } };
    };
    const process = runs.system.processOf(id);
    if (process !== undefined && !run.handicap && this.#random.fraction() < 0.25)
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

  /** Whether a step spends a fault that has a budget. The environment's slot counts such faults. */
  #spends({ slots }: LinkedRun, step: SystemStep): boolean {
    const { system } = this.#runs;
    const slot = system.stateSlots.environmentSlot;
    return system.roleOf(step.id) === 'fault' && step.slots[slot] !== slots[slot];
  }

  #choose(
    run: LinkedRun,
    steps: readonly SystemStep[],
    tactic: Tactic,
    wait?: GoalWait,
  ): SystemStep {
    const runs = this.#runs;
    const random = this.#random;
    const among = (isWanted: (step: SystemStep) => boolean) =>
      this.#draw(steps.filter(isWanted), tactic);
    const crowd = inFlightPerProcess * runs.system.stateSlots.processes.length;
    const isFault = ({ id }: SystemStep) => runs.system.roleOf(id) === 'fault';
    const owed = wait && new Set(wait.owed);
    const isOwed = ({ id }: SystemStep) => wait!.goal.fair.of(id).some((one) => owed!.has(one));
    // Behind a queue that keeps growing, a short wait would look endless.
    const isCrowded =
      (tactic.isTidy || wait !== undefined) && runs.inFlight(run) > (tactic.isPatient ? 0 : crowd);
    const sudden = tactic.isFaultDue && among(({ id }) => runs.system.roleOf(id) !== 'progress');
    if (sudden) {
      tactic.isFaultDue = isFault(sudden) && random.fraction() < 0.7;
      return sudden;
    }
    // A wait must end because of its goal, and never because a tactic doesn't finish the round.
    const isLate = wait !== undefined && wait.age > crowd + 2 * wait.backlog;
    return (
      (isLate ? among(isOwed) : undefined) ??
      (random.fraction() < tactic.faults ? among(isFault) : undefined) ??
      (isCrowded ? among(({ action }) => action.kind === 'deliver') : undefined) ??
      this.#scripted(steps, tactic) ??
      (wait && random.fraction() < drawFraction(tactic.seed, 0) ? among(isOwed) : undefined) ??
      among((step) => !isFault(step)) ??
      among(isFault)!
    );
  }

  #scripted(steps: readonly SystemStep[], tactic: Tactic): SystemStep | undefined {
    const { script } = tactic;
    for (let tries = 0; tries < script.length; tries += 1) {
      const shape = script[tactic.position % script.length];
      tactic.position += 1;
      const alike = steps.filter(({ id }) => this.#runs.hashesOf(id).shape === shape);
      if (alike.length > 0) return alike.at(sideOf(tactic));
    }
    return undefined;
  }

  #draw(steps: readonly SystemStep[], { seed }: Tactic): SystemStep | undefined {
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

/** A run that holds nothing back, and follows no wait. */
export function released(run: LinkedRun): LinkedRun {
  const { handicap } = run;
  return { ...run, wait: undefined, handicap: handicap?.isHeld ? handicap.released : handicap };
}

/** The part of a run up to its first fault. Later, the processes may have recovered from it. */
export function justAfterFault(run: LinkedRun): LinkedRun {
  let first = run;
  while (first.handicap !== undefined && first.before?.handicap?.fault !== undefined)
    first = first.before;
  return released(first);
}

/** Whether a script takes the first or the last of the actions with the same shape. */
function sideOf({ seed }: Tactic): 0 | -1 {
  return seed % 2 === 0 ? 0 : -1;
}

/**
 * Whether a run may skip a wait. A list may only fill up if many requests come within one wait. So half of the runs skip no
 * wait, and a run with a script skips only a wait in which nothing else happens.
 */
function maySkip(run: LinkedRun, { seed, script }: Tactic): boolean {
  if (script.length === 0) return (seed & 2) === 0;
  let earlier = run;
  for (let count = 0; count < stretchTicksMin && earlier.before; count += 1)
    earlier = earlier.before;
  return run.ticks - earlier.ticks >= stretchTicksMin;
}
