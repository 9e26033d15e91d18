/** The strategies that choose the steps of a run with live processes, where the result of a step is unknown until it is taken. */
import { allFaultKinds, type FaultKind, type RepairKind } from '../../protocol/faults.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { getOrMake } from '../../base/maps.ts';
import { Phases } from './pace.ts';
import { pickByWeight, weighKind } from './weights.ts';

/** The kinds of steps of a run with live processes. A finished call is an `answer`. */
export type OfferKind =
  'deliver' | 'answer' | 'timeout' | 'stimulus' | 'tick' | RepairKind | FaultKind;

/** A possible step, as far as it is known before it is taken. */
export interface StepOffer {
  /** The process that the step affects. Empty if the step affects all processes. */
  readonly process: ProcessId;
  /** The name of the step's message, timer, stimulus or call. */
  readonly type: string;
  /** The same for all messages from one process to another, and for all other offers of one process. */
  readonly channel: number;
  /** Of a message: its sender, and the number of the step that has sent it. */
  readonly from?: ProcessId;
  readonly sentIn?: number;
  /** Of a timer: the time until it is due. */
  readonly waitMs?: number;
  /** Whether the step is one of the `failures` that the role of its process declares. */
  readonly isFailure?: boolean | undefined;
}

/** The possible steps in one state. */
export interface Offers<Own extends StepOffer = StepOffer> {
  list(kind: OfferKind): readonly Own[];
}

/** A chosen step. */
export interface ChosenMove<Own extends StepOffer = StepOffer> {
  readonly kind: OfferKind;
  readonly offer: Own;
  /**
   * For a tick or a drift, the milliseconds. For a timer, 1 if all clocks move with it. The run itself chooses other
   * amounts: the number of a stimulus, and the order of a list in a message.
   */
  readonly amount?: number;
  /** If given, a crash interrupts the step where the model allows that. The number decides at which point. */
  readonly cut?: number | undefined;
}

/** What a strategy knows about its run. */
export interface StrategyRules {
  /** Returns a number from 0 (included) to 1 (excluded). All choices come from here. */
  readonly fraction: () => number;
  readonly processes: readonly ProcessId[];
  /** The kinds of steps that the model has. */
  readonly kinds: readonly OfferKind[];
  readonly stepsMax: number;
  /** A factor for the probability of faults. */
  readonly faultWeight: number;
}

/**
 * Chooses the next step. Undefined ends the run.
 *
 * @param stepCount - The number of steps so far.
 * @param achiever - The process that took the last step, if that step was a milestone: the process has observed something, or
 * has received a message that made it write to several processes.
 */
export type Strategy = (
  offers: Offers,
  stepCount: number,
  achiever?: ProcessId,
) => ChosenMove | undefined;

/**
 * Draws a strategy for one run of live processes, because none finds every bug soonest.
 *
 * Unlike `Swarm`, these strategies don't look at the result of a step before they choose it. Ordinary code can try a step
 * only by repeating the whole run, which is about 40 times slower.
 */
export function drawStrategy(rules: StrategyRules): Strategy {
  const makers = [
    byPriorities,
    inPhases,
    inRounds,
    atMilestones,
    withOutages,
    byWeights,
    underLoad,
  ];
  return makers[Math.floor(rules.fraction() * makers.length)]!(new Dice(rules));
}

/** Fires the timer that is due first, and moves all clocks with it. */
export function findPunctualTimer<Own extends StepOffer>(
  offers: Offers<Own>,
): ChosenMove<Own> | undefined {
  let first: Own | undefined;
  for (const offer of offers.list('timeout')) {
    if (offer.isFailure !== true && offer.waitMs! < (first?.waitMs ?? Infinity)) first = offer;
  }
  return first && { kind: 'timeout', offer: first, amount: 1 };
}

const usualWeights = {
  deliver: 70,
  answer: 30,
  timeout: 12,
  stimulus: 5,
  tick: 5,
  restart: 6,
  resume: 4,
  heal: 2,
  drop: 4,
  duplicate: 1,
  reorder: 2,
  crash: 1,
  amnesia: 2,
  pause: 1,
  partition: 1,
  drift: 2,
} satisfies Record<OfferKind, number>;

/** All kinds of steps. The paths of failures depend on this order. */
export const offerKinds = Object.keys(usualWeights) as readonly OfferKind[];

const processKinds: readonly OfferKind[] = ['deliver', 'answer', 'timeout', 'stimulus'];
const faults: ReadonlySet<OfferKind> = new Set(allFaultKinds);

/** Each kind of step has a fixed weight. */
function byWeights(dice: Dice, weights = usualWeights): Strategy {
  return (offers) => {
    const kind = dice.pickKind(offers, (one) => weights[one]);
    return kind && dice.move(kind, offers.list(kind));
  };
}

/** Stimuli come at once, calls are slow, and timers and faults are rare. So requests overlap inside the processes. */
function underLoad(dice: Dice): Strategy {
  const deliver = 1000;
  const answer = dice.spread(50, 1000);
  const stimulus = dice.spread(100, 10_000);
  return byWeights(dice, { ...usualWeights, deliver, answer, stimulus, restart: 100, heal: 50 });
}

/**
 * Each channel, and the timers, calls and stimuli of each process, have a priority. The best one runs until a random step
 * demotes it, so others starve for a long time.
 *
 * Source: Burckhardt, Kothari, Musuvathi & Nagarakatte, "A Randomized Scheduler with Probabilistic Guarantees of Finding
 * Bugs", ASPLOS 2010 (PCT).
 */
function byPriorities(dice: Dice): Strategy {
  const priorities: number[] = [];
  const demotionShare = dice.spread(0.01, 0.1);
  let lowest = 0;
  return (offers) => {
    const drawn = dice.pickKind(offers, (kind) => usualWeights[kind]);
    if (drawn === undefined) return undefined;
    if (!processKinds.includes(drawn)) return dice.move(drawn, offers.list(drawn));
    let best = { kind: drawn, channel: 0, key: 0, priority: -Infinity };
    processKinds.forEach((kind, index) => {
      for (const { channel } of offers.list(kind)) {
        const key = channel * processKinds.length + index;
        const priority = (priorities[key] ??= dice.fraction());
        if (priority > best.priority) best = { kind, channel, key, priority };
      }
    });
    const { kind, channel, key } = best;
    if (dice.chance(demotionShare)) priorities[key] = --lowest;
    // Timers and stimuli never run out.
    else if (kind !== 'deliver') priorities[key] = lowest - dice.fraction();
    const own = offers.list(kind).filter((offer) => offer.channel === channel);
    return dice.move(kind, kind === 'deliver' ? own.slice(0, 1) : own);
  };
}

const messageWeights = { from: 1, to: 1, avoided: { below: 0.15, weight: 0.05 } };

/** Weights differ from run to run by orders of magnitude, and change in {@link Phases}. */
function inPhases(dice: Dice): Strategy {
  const phases = new Phases(Math.floor(dice.fraction() * 2 ** 31));
  const weights = new Map(
    offerKinds.map((kind) => [kind, usualWeights[kind] * dice.spread(0.1, 5)]),
  );
  const typeWeights = new Map<string, number>();
  const drawTypeWeight = () => weighKind(messageWeights, dice.fraction());
  const weighMessage = ({ type, from, process }: StepOffer) =>
    getOrMake(typeWeights, type, drawTypeWeight) * phases.weighLink(from!, process);
  return (offers) => {
    const messages = offers.list('deliver').map(weighMessage);
    const kind = dice.pickKind(offers, (one) => {
      if (one === 'deliver')
        return usualWeights.deliver * messages.reduce((a, b) => Math.max(a, b), 0);
      const factor = phases.timerFactor;
      return weights.get(one)! * (faults.has(one) ? factor ** 2 : one === 'timeout' ? factor : 1);
    });
    phases.note();
    if (kind !== 'deliver') return kind && dice.move(kind, offers.list(kind));
    return dice.move(kind, [offers.list(kind)[dice.pickIndex(messages)]!], phases.timerFactor);
  };
}

/**
 * In each round, one process gets a timer or a stimulus, and only a random group hears each other. The round ends when the
 * group is quiet, or early. Faults come between rounds. This builds long histories with changing quorums.
 */
function inRounds(dice: Dice): Strategy {
  const { processes, faultWeight } = dice.rules;
  const shares = {
    member: 0.5 * dice.fraction() + (processes.length > 3 ? 0.25 : 0),
    early: 0.2 + 0.6 * dice.fraction(),
    stale: dice.spread(0.005, 0.3),
    crash: 0.5 * dice.fraction() ** 2 * faultWeight,
    stimulus: 0.7 * dice.fraction(),
    sameActor: 0.5 * dice.fraction(),
  };
  const otherwise = byWeights(dice);
  const planned: PlannedStep[] = [];
  let round = { actor: dice.pick(processes)!, group: processes, start: 0, stepsLeft: 0 };
  const beginRound = (start: number) => {
    if (dice.chance(shares.stimulus)) planned.push(['stimulus', round.actor]);
    if (dice.chance(shares.crash)) planned.push(['crash', dice.pick(round.group)!]);
    if (dice.chance(0.2 * faultWeight)) planned.push([dice.pick(dice.rules.kinds)!]);
    else planned.push(['heal'], ['resume']);
    const actor = dice.chance(shares.sameActor) ? round.actor : dice.pick(processes)!;
    const partner = dice.pick(processes.filter((id) => id !== actor));
    const group = processes.filter(
      (id) => id === actor || id === partner || dice.chance(shares.member),
    );
    const stepsLeft = dice.chance(shares.early) ? 2 * group.length * dice.fraction() : 40;
    planned.push(['restart'], ['timeout', actor]);
    round = { actor, group, start, stepsLeft };
  };
  const takeInGroup = (offers: Offers): ChosenMove | undefined => {
    if (round.stepsLeft-- <= 0) return undefined;
    const since = dice.chance(shares.stale) ? 0 : round.start;
    const isInside = ({ process, from = process, sentIn = Infinity }: StepOffer) =>
      sentIn >= since && round.group.includes(process) && round.group.includes(from);
    return dice.movePromptly(offers, isInside);
  };
  return (offers, stepCount) => {
    for (let count = 0; count < 5; count += 1) {
      const move = dice.moveAsPlanned(offers, planned) ?? takeInGroup(offers);
      if (move !== undefined) return move;
      beginRound(stepCount + 1);
    }
    return otherwise(offers, stepCount);
  };
}

/**
 * One process at a time is cut off, and the others work undisturbed. A process that reaches a milestone, such as a new
 * leader, is often the next to be cut off, before it can tell the others. Its messages stay in flight.
 */
function atMilestones(dice: Dice): Strategy {
  const { processes, faultWeight } = dice.rules;
  const cutShare = dice.spread(0.3, 0.9);
  const stimulusShare = 0.8 * dice.fraction();
  const crashShare = faultWeight * dice.spread(0.01, 0.5);
  const otherwise = byWeights(dice);
  const planned: PlannedStep[] = [];
  let outsider: ProcessId | undefined;
  let actor = dice.pick(processes)!;
  let since = 0;
  const cutOff = (process: ProcessId, stepCount: number) => {
    const isBack = outsider !== undefined && outsider !== process && dice.chance(0.8);
    actor = isBack ? outsider! : (dice.pick(processes.filter((id) => id !== process)) ?? process);
    [outsider, since] = [process, stepCount + 1];
    while (planned.length < 3 && dice.chance(stimulusShare)) planned.push(['stimulus', process]);
    if (dice.chance(crashShare)) planned.push(['crash', process]);
  };
  const isInside = ({ process, from = process, sentIn = Infinity }: StepOffer) =>
    sentIn >= since && process !== outsider && from !== outsider;
  return (offers, stepCount, achiever) => {
    if (achiever && achiever !== outsider && dice.chance(cutShare)) cutOff(achiever, stepCount);
    const move = dice.moveAsPlanned(offers, planned) ?? dice.movePromptly(offers, isInside);
    if (move !== undefined) return move;
    if (dice.chance(0.1)) cutOff(actor, stepCount);
    if (dice.chance(0.1)) actor = dice.pick(processes)!;
    if (dice.chance(0.1)) planned.push(['stimulus', actor]);
    planned.push(['restart'], ['heal'], ['resume'], ['timeout', actor]);
    return dice.moveAsPlanned(offers, planned) ?? otherwise(offers, stepCount);
  };
}

/** Messages are prompt and timers punctual, as on a good day. Faults are spread over the run, and some outlast many timeouts. */
function withOutages(dice: Dice): Strategy {
  const { stepsMax } = dice.rules;
  const otherwise = byWeights(dice);
  const stimulusShare = dice.spread(3, 60) / stepsMax;
  let nextChange = (dice.fraction() * stepsMax) / 3;
  return (offers, stepCount) => {
    if (stepCount >= nextChange) {
      nextChange += dice.chance(0.5) ? (dice.fraction() * stepsMax) / 2 : dice.spread(1, 30);
      const kind = dice.pickKind(offers, (one) => Number(!processKinds.includes(one)));
      if (kind !== undefined) return dice.move(kind, offers.list(kind));
    }
    return (
      (dice.chance(stimulusShare) ? dice.move('stimulus', offers.list('stimulus')) : undefined) ??
      dice.movePromptly(offers, () => true) ??
      findPunctualTimer(offers) ??
      otherwise(offers, stepCount)
    );
  };
}

/** A kind of step, and the process that should take it if it can. */
type PlannedStep = readonly [OfferKind, ProcessId?];

/** The random choices that all strategies make. */
class Dice {
  readonly rules: StrategyRules;
  readonly fraction: () => number;
  /** The share of steps that a crash interrupts. */
  readonly #cutShare: number;

  constructor(rules: StrategyRules) {
    this.rules = rules;
    this.fraction = rules.fraction;
    this.#cutShare = rules.faultWeight * this.spread(0.002, 0.1);
  }

  chance(share: number): boolean {
    return this.fraction() < share;
  }

  /** A number whose logarithm is uniformly distributed. */
  spread(min: number, max: number): number {
    return weighKind({ from: min, to: max }, this.fraction());
  }

  pick<Item>(items: readonly Item[]): Item | undefined {
    return items[items.length < 2 ? 0 : Math.floor(this.fraction() * items.length)];
  }

  /** An index, with a probability that is proportional to its weight. It is -1 if all weights are 0. */
  pickIndex(weights: readonly number[]): number {
    return pickByWeight(weights, this.fraction());
  }

  /** A kind that has offers. Listing offers takes time, so only the drawn kinds are asked for. */
  pickKind(offers: Offers, weigh: (kind: OfferKind) => number): OfferKind | undefined {
    const { kinds, faultWeight } = this.rules;
    const weights = kinds.map((kind) => weigh(kind) * (faults.has(kind) ? faultWeight : 1));
    for (let at = this.pickIndex(weights); at >= 0; at = this.pickIndex(weights)) {
      if (offers.list(kinds[at]!).length > 0) return kinds[at];
      weights[at] = 0;
    }
    return undefined;
  }

  /** One of these offers. Undefined if there is none. */
  move(kind: OfferKind, offers: readonly StepOffer[], cutFactor = 1): ChosenMove | undefined {
    const offer = this.pick(offers);
    if (offer === undefined) return undefined;
    const amount = kind === 'tick' || kind === 'drift' ? Math.floor(this.spread(1, 1e7)) : 0;
    const isCut = this.chance(this.#cutShare * cutFactor);
    return { kind, offer, amount, cut: isCut ? Math.floor(1000 * this.fraction()) : undefined };
  }

  /** Removes steps from a plan, up to the first one that is possible. */
  moveAsPlanned(offers: Offers, planned: PlannedStep[]): ChosenMove | undefined {
    const [kind, process] = planned.shift() ?? [];
    if (kind === undefined) return undefined;
    const own = offers.list(kind).filter((offer) => offer.process === process);
    return (
      this.move(kind, own.length > 0 ? own : offers.list(kind)) ??
      this.moveAsPlanned(offers, planned)
    );
  }

  /** Delivers one of some messages, or finishes one of some calls. */
  movePromptly(offers: Offers, isWanted: (offer: StepOffer) => boolean): ChosenMove | undefined {
    const messages = offers.list('deliver').filter(isWanted);
    const calls = offers.list('answer').filter(isWanted);
    const isCall = calls.length > 0 && this.chance(calls.length / (calls.length + messages.length));
    return isCall ? this.move('answer', calls) : this.move('deliver', messages);
  }
}
