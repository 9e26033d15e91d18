import { findPunctualTimer, type Move, type OfferKind } from '../check/walk/strategies.ts';
import { hasTrait } from '../protocol/property-scopes.ts';
import type { ActionClass, Property } from '../protocol/property.ts';
import { drawFraction } from '../random.ts';
import type { LiveModel } from './live-model.ts';
import { LiveRun, type LiveRunOptions } from './live-run.ts';
import type { LiveOffer } from './offers.ts';

/** Without `calmMs`, goals get this much time, or this many times the longest timer. */
const [calmMinMs, timerFactor] = [30_000, 10];
/** Without `calmMs`, a calm end stops early if all goals are met after three times the longest timer, or after these steps. */
const settlingStepsMax = 200;
/** Processes that take this many steps without waiting will probably never stop. Time then passes anyway, if it may. */
const burstStepsMax = 2000;
/** After this many such bursts, the run is judged as a livelock. */
const burstsMax = 5;
/** Without `calmMs`, a longer calm end stays unjudged. */
const calmStepsMax = 100_000;

const promptKinds: readonly OfferKind[] = ['heal', 'resume', 'restart', 'answer', 'deliver'];

/** Takes a whole run: the steps of `drive`, and then a calm end if a liveness property is sought. */
export function runCalmly(
  live: LiveModel,
  options: LiveRunOptions,
  drive: (run: LiveRun) => Promise<void>,
): Promise<LiveRun> {
  return LiveRun.perform(live, options, async (run) => {
    await drive(run);
    await endCalmly(run);
  });
}

/**
 * Ends a run calmly, and then judges its liveness properties. Live code has no lassos, because its states can't be compared.
 *
 * Faults stop and are repaired, as far as the model allows that. Messages arrive at once and in order, timers fire on time,
 * and only fair stimuli arrive. Goals are judged after `calmMs`. One that has become due meanwhile gets `calmMs` more.
 */
async function endCalmly(run: LiveRun): Promise<void> {
  const { judge, elapsedMs: begunMs } = run;
  const { properties, processes } = run.live.model;
  if (judge.isOver || !run.options.sought.some((name) => hasTrait(properties[name], 'hasLasso')))
    return;
  run.calm = { stepCount: run.steps.length, elapsedMs: begunMs };
  const declared = processes.flatMap(({ program }) => program?.calmMs ?? []);
  const end = new CalmEnd(run);
  // A restart may start the longest timer.
  await end.settle();
  const { timerMaxMs } = run;
  const isDefault = declared.length === 0;
  const calmMs = Math.max(...(isDefault ? [calmMinMs, timerFactor * timerMaxMs] : declared));
  const countSteps = () => run.steps.length - run.calm!.stepCount;
  const isTooLong = () => isDefault && countSteps() > calmStepsMax;
  const hasSettled = () =>
    run.elapsedMs > begunMs + 3 * timerMaxMs || countSteps() > settlingStepsMax;
  for (const period of [0, 1]) {
    const mayStop = () => period > 0 || (isDefault && hasSettled());
    const sinceMs = begunMs + period * calmMs;
    const isAtRest = await end.waitUntil(sinceMs + calmMs, () => {
      return isTooLong() || (mayStop() && end.areGoalsMet());
    });
    if (judge.isOver || isTooLong()) return;
    judge.judgeLiveness(isAtRest ? Infinity : sinceMs);
    if (judge.isOver || judge.listUnmet().length === 0) return;
  }
}

class CalmEnd {
  readonly #run: LiveRun;
  #burstCount = 0;
  #nextLook = 0;

  constructor(run: LiveRun) {
    this.#run = run;
  }

  /** A formula is evaluated on the whole run, so a long run is asked less and less often. */
  areGoalsMet(): boolean {
    const { steps, judge } = this.#run;
    if (steps.length < this.#nextLook) return false;
    this.#nextLook = 1.05 * steps.length;
    return judge.listUnmet().length === 0;
  }

  /** Takes all steps that need no time. */
  async settle(): Promise<void> {
    const run = this.#run;
    for (let count = 0; count < burstStepsMax; count += 1) {
      // Kinds take turns, so that endless calls or restarts don't starve the messages.
      const kinds = promptKinds.filter((kind) => run.offers.list(kind).length > 0);
      const kind = kinds[count % kinds.length];
      if (kind === undefined || run.judge.isOver) return;
      const offers = run.offers.list(kind);
      await run.take({ kind, offer: kind === 'deliver' ? offers[0]! : this.#pick(offers)! });
    }
    this.#burstCount += 1;
  }

  /** Lets time pass. Returns whether more time would change nothing. */
  async waitUntil(endMs: number, isEnough: () => boolean): Promise<boolean> {
    const run = this.#run;
    let instant = { ms: run.elapsedMs, count: 0 };
    while (!run.judge.isOver && !isEnough()) {
      if (run.elapsedMs > instant.ms) instant = { ms: run.elapsedMs, count: 0 };
      if (this.#burstCount >= burstsMax || ++instant.count > burstStepsMax) return true;
      const stimulus = this.#pick(this.#listFairStimuli());
      if (stimulus !== undefined) await this.#take({ kind: 'stimulus', offer: stimulus });
      const timer = findPunctualTimer(run.offers);
      const [tick] = run.offers.list('tick');
      const leftMs = endMs - run.elapsedMs;
      if (timer !== undefined && timer.offer.waitMs! <= leftMs) await this.#take(timer);
      else if (timer === undefined && stimulus !== undefined) continue;
      else if (leftMs <= 0) return false;
      else if (tick === undefined) await this.settle();
      else await this.#take({ kind: 'tick', offer: tick, amount: leftMs });
    }
    return false;
  }

  async #take(move: Move<LiveOffer>): Promise<void> {
    if (!this.#run.judge.isOver) await this.#run.take(move);
    await this.settle();
  }

  /** The stimuli that an unmet property assumes. */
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
    const { steps, calm } = this.#run;
    return offers[Math.floor(drawFraction(steps.length - calm!.stepCount, 0) * offers.length)];
  }
}
