import {
  findPunctualTimer,
  type ChosenMove,
  type OfferKind,
} from '../../searches/walks/live-strategies.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { ActionClass } from '../../protocol/fairness.ts';
import type { Property } from '../../protocol/property.ts';
import { drawFraction } from '../../base/random.ts';
import type { LiveModel } from './live-model.ts';
import { LiveRun, type LiveRunOptions } from './live-run.ts';
import type { LiveOffer } from './offers.ts';

/**
 * Without the option `calmMs`, liveness goals must be met within this multiple of the longest
 * timer's delay.
 */
const timerFactor = 10;
/**
 * Without the option `calmMs`, liveness goals get at least this much time, unless `calmStepsMin`
 * steps are taken first.
 */
const calmMinMs = 30_000;
const calmStepsMin = 20_000;
/**
 * Without the option `calmMs`, the final fault-free phase of a run is abandoned after this many
 * steps.
 */
const calmStepsMax = 100_000;
/**
 * A liveness goal counts as permanently met once it has held for this multiple of the longest
 * timer's delay, or for `watchSteps` steps.
 */
const watchFactor = 3;
const watchSteps = 50;
/**
 * Each run multiplies `watchFactor` and `watchSteps` by a random factor up to this. Most runs draw
 * a small factor, which keeps them fast.
 */
const patienceMax = 100;
/**
 * Processes that take this many steps without time passing will probably never stop. From then on,
 * time passes between their messages.
 */
const burstStepsMax = 2000;
/**
 * Processes that never stop exchanging messages get at least this many steps. If time can't pass,
 * they get no more.
 */
const livelockSteps = 10_000;
/**
 * Without a timer to jump to, a period is divided into this many time steps if there are fair
 * stimuli, or into `clockSlices` if a state depends on the clock.
 */
const stimulusSlices = 1000;
const clockSlices = 30;

const promptKinds: readonly OfferKind[] = ['heal', 'resume', 'restart', 'answer', 'deliver'];

type Moment = NonNullable<LiveRun['calm']>;

const isLasting = ({ kind }: Property) => kind === 'eventuallyAlways';

/**
 * Takes a whole run: the steps of `drive`, and then, if a liveness property is being checked, a
 * final phase without faults.
 */
export function runCalmly(
  live: LiveModel,
  options: LiveRunOptions,
  drive: (run: LiveRun) => Promise<void>,
): Promise<LiveRun> {
  return LiveRun.perform(live, options, async (run) => {
    await drive(run);
    const isLiveness = (name: string) => hasTrait(live.model.properties[name], 'hasLasso');
    if (!run.judge.isOver && options.sought.some(isLiveness)) await new CalmEnd(run).perform();
  });
}

/**
 * The *calm end* of a run: a final phase without faults, in which liveness properties are judged.
 * It replaces the search for a cycle, because the states of running code can't be compared.
 *
 * Faults stop and are repaired, as far as the model allows that. Messages arrive at once and in
 * order, timers fire on time, and only fair stimuli arrive. Goals must be met after a period of
 * `calmMs`. In a second period, `eventuallyAlways` goals must stay met, and goals that arose during
 * the first period must be met.
 */
class CalmEnd {
  readonly #run: LiveRun;
  readonly #begin: Moment;
  readonly #declaredMs: number | undefined;
  readonly #patience: number;
  #timerMaxMs = 0;
  /** Whether the processes still had steps that need no time when `#settle` reached its limit. */
  #isBusy = false;
  /** The point in the run at which time last advanced. */
  #instant: Moment;

  constructor(run: LiveRun) {
    const declared = run.live.model.processes.flatMap(({ program }) => program?.calmMs ?? []);
    this.#run = run;
    run.calm = this.#instant = this.#begin = this.#now();
    this.#declaredMs = declared.length === 0 ? undefined : Math.max(...declared);
    this.#patience = Math.min(patienceMax, 1 / drawFraction(run.options.seed, 0));
  }

  async perform(): Promise<void> {
    const { judge } = this.#run;
    await this.#settle();
    // Run the first period in two rounds: its length depends on the longest timer, which may only
    // start during the period.
    for (let round = 0; round < 2; round += 1) {
      const { timerMaxMs, programs } = this.#run;
      this.#timerMaxMs = Math.max(timerMaxMs, ...programs.map(({ loop }) => loop.delayMaxMs()));
      if (!(await this.#passPeriod(this.#begin))) return;
    }
    judge.judgeLiveness(this.#begin.stepCount, ({ kind }) => kind !== 'ltl');
    const second = this.#now();
    if (await this.#passPeriod(second)) judge.judgeLiveness(second.stepCount);
  }

  /**
   * Takes steps until a period ends. Returns false if the run is decided or abandoned before that.
   */
  async #passPeriod(begin: Moment): Promise<boolean> {
    const { judge, options } = this.#run;
    const isSecond = begin !== this.#begin;
    const isDefault = this.#declaredMs === undefined;
    let watch = this.#now();
    while (!judge.isOver) {
      if (judge.listUnmet(isLasting).length > 0) {
        watch = this.#now();
        if (isSecond) judge.judgeLiveness(watch.stepCount, isLasting);
      } else if ((isSecond || isDefault) && this.#hasWatched(watch)) {
        if (judge.acceptLiveness(watch.stepCount)) return false;
        watch = this.#now();
      }
      if (!(await this.#advance(begin))) return !judge.isOver;
      const isTooLong = isDefault && this.#since(begin).stepCount > calmStepsMax;
      if (isTooLong || options.hasTime?.() === false) {
        judge.giveUpLiveness();
        break;
      }
    }
    return false;
  }

  /**
   * Whether the goals have held long enough since `watch`. The wait grows with the run, because
   * each evaluation of a temporal formula reads the whole run.
   */
  #hasWatched(watch: Moment): boolean {
    const { stepCount, elapsedMs } = this.#since(watch);
    if (stepCount < (watch.stepCount - this.#begin.stepCount) / 20) return false;
    return (
      elapsedMs > this.#patience * watchFactor * this.#timerMaxMs ||
      stepCount > this.#patience * watchSteps
    );
  }

  /** Takes a fair stimulus and lets some time pass. Returns false at the end of the period. */
  async #advance(begin: Moment): Promise<boolean> {
    const run = this.#run;
    const { stepCount, elapsedMs } = this.#since(begin);
    const leastMs = stepCount < calmStepsMin ? calmMinMs : 0;
    const periodMs = this.#declaredMs ?? Math.max(leastMs, timerFactor * this.#timerMaxMs);
    const leftMs = periodMs - elapsedMs;
    if (run.elapsedMs > this.#instant.elapsedMs) this.#instant = this.#now();
    if (Math.min(stepCount, this.#since(this.#instant).stepCount) > livelockSteps) return false;
    const stimulus = this.#pick(this.#listFairStimuli());
    if (stimulus !== undefined) await this.#take({ kind: 'stimulus', offer: stimulus });
    const timer = findPunctualTimer(run.offers);
    const [tick] = run.offers.list('tick');
    if (timer !== undefined && timer.offer.waitMs! <= leftMs) await this.#take(timer);
    else if (tick !== undefined && leftMs > 0) {
      const slices = stimulus ? stimulusSlices : run.isVolatile() ? clockSlices : 1;
      await this.#take({ kind: 'tick', offer: tick, amount: Math.min(leftMs, periodMs / slices) });
    } else if (this.#isBusy && (leftMs > 0 || stepCount < livelockSteps)) await this.#settle();
    else return false;
    return true;
  }

  async #take(move: ChosenMove<LiveOffer>): Promise<void> {
    if (!this.#run.judge.isOver) await this.#run.take(move);
    await this.#settle();
  }

  /**
   * Takes all steps that need no time. If the processes exchange messages forever, takes only one
   * round.
   */
  async #settle(): Promise<void> {
    const run = this.#run;
    const stepsMax = this.#isBusy
      ? promptKinds.length + run.network.inFlight.length
      : burstStepsMax;
    this.#isBusy = false;
    for (let count = 0; count < stepsMax; count += 1) {
      // Rotate through the kinds of steps, so that endless calls or restarts don't starve message
      // delivery.
      const kinds = promptKinds.filter((kind) => run.offers.list(kind).length > 0);
      const kind = kinds[count % kinds.length];
      if (kind === undefined || run.judge.isOver) return;
      const offers = run.offers.list(kind);
      await run.take({ kind, offer: kind === 'deliver' ? offers[0]! : this.#pick(offers)! });
    }
    this.#isBusy = true;
  }

  #now(): Moment {
    return { stepCount: this.#run.steps.length, elapsedMs: this.#run.elapsedMs };
  }

  #since({ stepCount, elapsedMs }: Moment): Moment {
    const now = this.#now();
    return { stepCount: now.stepCount - stepCount, elapsedMs: now.elapsedMs - elapsedMs };
  }

  /** The enabled stimuli that an unmet liveness property assumes to be fair. */
  #listFairStimuli(): readonly LiveOffer[] {
    const { offers, judge } = this.#run;
    const isIn = ({ process, type }: LiveOffer, of: ActionClass) =>
      of.kind === 'stimulus' && (of.process ?? process) === process && (of.event ?? type) === type;
    return offers.list('stimulus').filter((offer) => {
      const assumes = (property: Property) =>
        'fairness' in property && property.fairness.some(({ of }) => isIn(offer, of));
      return offer.isFailure !== true && judge.listUnmet(assumes).length > 0;
    });
  }

  #pick(offers: readonly LiveOffer[]): LiveOffer | undefined {
    return offers[Math.floor(drawFraction(this.#since(this.#begin).stepCount, 0) * offers.length)];
  }
}
