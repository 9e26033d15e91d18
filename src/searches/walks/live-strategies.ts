/**
 * The strategies that choose the steps of a random run whose processes are real code, so that the
 * result of a step is unknown until it is taken.
 */
import { allFaultKinds, type FaultKind, type RepairKind } from '../../protocol/faults.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { Phases } from './pace.ts';
import { pickByWeight, weighKind } from './weights.ts';

/**
 * The kinds of steps in a run whose processes are real code. `answer` is the completion of an
 * asynchronous call.
 */
export type OfferKind =
  'deliver' | 'answer' | 'timeout' | 'stimulus' | 'tick' | RepairKind | FaultKind;

/**
 * A step that a run of real code could take next, described by what is known before the code runs.
 */
export interface StepOffer {
  /** The process that the step affects. Empty if the step affects all processes. */
  readonly process: ProcessId;
  /** The name of the step's message, timer, stimulus or call. */
  readonly type: string;
  /**
   * Identifies a source of steps: equal for all messages from one process to another, and for all
   * other steps of one process.
   */
  readonly channel: number;
  /**
   * For a message: its sender. `sentIn` is the position in the run of the step that sent the
   * message.
   */
  readonly from?: ProcessId;
  readonly sentIn?: number;
  /** For a timer: the milliseconds until it is due. */
  readonly waitMs?: number;
  /** Whether the step is one of the `failures` that the role of its process declares. */
  readonly isFailure?: boolean | undefined;
}

/** The possible steps in one state. */
export interface Offers<Own extends StepOffer = StepOffer> {
  list(kind: OfferKind): readonly Own[];
}

/** The step that a strategy has chosen, with the details that the run needs to take it. */
export interface ChosenMove<Own extends StepOffer = StepOffer> {
  readonly kind: OfferKind;
  readonly offer: Own;
  /**
   * For a tick or a drift, the milliseconds that pass. For a timer, 1 if all clocks advance to its
   * deadline. For other steps, a strategy leaves this field to the run, which uses it to pick a
   * stimulus or the order of a list in a message.
   */
  readonly amount?: number;
  /**
   * If given, the process crashes in the middle of this step, where the model allows that. The
   * number selects the point in the step at which it crashes.
   */
  readonly cut?: number | undefined;
}

/** What a strategy knows about its run. */
export interface StrategyRules {
  /**
   * Returns a random number from 0 (included) to 1 (excluded). It is the strategy's only source of
   * randomness.
   */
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
 * @param achiever - The process that took the last step, if that step was a milestone: the process
 *   has emitted an observation, or has received a message that made it send to several processes.
 */
export type Strategy = (
  offers: Offers,
  stepCount: number,
  achiever?: ProcessId,
) => ChosenMove | undefined;

/**
 * Draws a strategy for one run of real code, because no single strategy finds every bug soonest.
 *
 * Unlike `Swarm`, these strategies don't look at the result of a step before they choose it.
 * Ordinary code can try a step only by repeating the whole run, which is about 40 times slower.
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
  return makers[Math.floor(rules.fraction() * makers.length)]!(new RandomChoices(rules));
}

/**
 * Chooses the timer that is due first, and advances all clocks to its deadline. Timers that are
 * declared as failures are skipped.
 */
export function findPunctualTimer<Own extends StepOffer>(
  offers: Offers<Own>,
): ChosenMove<Own> | undefined {
  let first: Own | undefined;
  for (const offer of offers.list('timeout')) {
    if (offer.isFailure !== true && offer.waitMs! < (first?.waitMs ?? Infinity)) first = offer;
  }
  return first && { kind: 'timeout', offer: first, amount: 1 };
}

/**
 * The default relative probability of each kind of step. Deliveries dominate, and faults are rare.
 */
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

/**
 * All kinds of steps in a run of real code. Don't change the order: the saved paths that repeat a
 * failing run depend on it.
 */
export const offerKinds = Object.keys(usualWeights) as readonly OfferKind[];

const processKinds: readonly OfferKind[] = ['deliver', 'answer', 'timeout', 'stimulus'];
const faults: ReadonlySet<OfferKind> = new Set(allFaultKinds);

/**
 * A strategy that draws the kind of each step by fixed weights, and then one step of that kind
 * uniformly.
 */
function byWeights(random: RandomChoices, weights = usualWeights): Strategy {
  return (offers) => {
    const kind = random.pickKind(offers, (one) => weights[one]);
    return kind && random.move(kind, offers.list(kind));
  };
}

/**
 * A strategy in which stimuli come at once, asynchronous calls take long to complete, and timers
 * and faults are rare. So requests overlap inside the processes.
 */
function underLoad(random: RandomChoices): Strategy {
  const deliver = 1000;
  const answer = random.spread(50, 1000);
  const stimulus = random.spread(100, 10_000);
  return byWeights(random, { ...usualWeights, deliver, answer, stimulus, restart: 100, heal: 50 });
}

/**
 * A strategy that gives a priority to each channel, and to the timers, calls and stimuli of each
 * process. The highest priority runs until a random step demotes it, so others starve for a long
 * time.
 *
 * Source: Burckhardt, Kothari, Musuvathi & Nagarakatte, "A Randomized Scheduler with Probabilistic
 * Guarantees of Finding Bugs", ASPLOS 2010 (PCT).
 */
function byPriorities(random: RandomChoices): Strategy {
  const priorities: number[] = [];
  const demotionShare = random.spread(0.01, 0.1);
  let lowest = 0;
  return (offers) => {
    const drawn = random.pickKind(offers, (kind) => usualWeights[kind]);
    if (drawn === undefined) return undefined;
    if (!processKinds.includes(drawn)) return random.move(drawn, offers.list(drawn));
    let best = { kind: drawn, channel: 0, key: 0, priority: -Infinity };
    processKinds.forEach((kind, index) => {
      for (const { channel } of offers.list(kind)) {
        const key = channel * processKinds.length + index;
        priorities[key] ??= random.fraction();
        const priority = priorities[key];
        if (priority > best.priority) best = { kind, channel, key, priority };
      }
    });
    const { kind, channel, key } = best;
    if (random.chance(demotionShare)) {
      lowest -= 1;
      priorities[key] = lowest;
    } else if (kind !== 'deliver') {
      // Unlike messages, timers and stimuli never run out. Lower their priority after each use, or
      // they would starve everything else.
      priorities[key] = lowest - random.fraction();
    }
    const own = offers.list(kind).filter((offer) => offer.channel === channel);
    return random.move(kind, kind === 'deliver' ? own.slice(0, 1) : own);
  };
}

const messageWeights = { from: 1, to: 1, avoided: { below: 0.15, weight: 0.05 } };

/**
 * A strategy whose weights for the kinds of steps differ from run to run by orders of magnitude.
 * They also change during the run, which has calm periods and periods with slow messages: see
 * {@link Phases}.
 */
function inPhases(random: RandomChoices): Strategy {
  const phases = new Phases(Math.floor(random.fraction() * 2 ** 31));
  const weights = new Map(
    offerKinds.map((kind) => [kind, usualWeights[kind] * random.spread(0.1, 5)]),
  );
  const typeWeights = new Map<string, number>();
  const drawTypeWeight = () => weighKind(messageWeights, random.fraction());
  const weighMessage = ({ type, from, process }: StepOffer) =>
    typeWeights.getOrInsertComputed(type, drawTypeWeight) * phases.weighLink(from!, process);
  return (offers) => {
    const messages = offers.list('deliver').map(weighMessage);
    const kind = random.pickKind(offers, (one) => {
      if (one === 'deliver')
        return usualWeights.deliver * messages.reduce((a, b) => Math.max(a, b), 0);
      const factor = phases.timerFactor;
      return weights.get(one)! * (faults.has(one) ? factor ** 2 : one === 'timeout' ? factor : 1);
    });
    phases.note();
    if (kind !== 'deliver') return kind && random.move(kind, offers.list(kind));
    return random.move(kind, [offers.list(kind)[random.pickIndex(messages)]!], phases.timerFactor);
  };
}

/**
 * The settings of {@link inRounds}, which divides a run into *rounds*. In each, one process gets a
 * timeout, and only a random group of processes exchanges messages.
 */
const roundRules = {
  /**
   * The chance that `inRounds` takes a step of a random kind, often a fault, before it picks the
   * next group of processes that may communicate. Otherwise, it heals a partition and resumes a
   * paused process.
   */
  randomStepChance: 0.2,
  /**
   * The most steps for which `inRounds` lets one group of processes communicate, before it picks
   * the next group.
   */
  stepsMax: 40,
  /**
   * If `inRounds` has picked this many groups of processes in a row without finding a possible
   * step, it chooses the next step by the usual weights.
   */
  emptyRoundsMax: 5,
};

/**
 * A strategy that divides a run into *rounds*. In each, one process gets a timeout or a stimulus,
 * and only the members of a random group receive each other's messages. The round ends when the
 * group has no messages left, or at a random earlier step. Faults come between rounds. This builds
 * long histories with changing quorums.
 */
function inRounds(random: RandomChoices): Strategy {
  const { processes, faultWeight } = random.rules;
  const shares = {
    member: 0.5 * random.fraction() + (processes.length > 3 ? 0.25 : 0),
    early: 0.2 + 0.6 * random.fraction(),
    stale: random.spread(0.005, 0.3),
    crash: 0.5 * random.fraction() ** 2 * faultWeight,
    stimulus: 0.7 * random.fraction(),
    sameActor: 0.5 * random.fraction(),
  };
  const otherwise = byWeights(random);
  const planned: PlannedStep[] = [];
  let round = { actor: random.pick(processes)!, group: processes, start: 0, stepsLeft: 0 };
  const beginRound = (start: number) => {
    if (random.chance(shares.stimulus)) planned.push(['stimulus', round.actor]);
    if (random.chance(shares.crash)) planned.push(['crash', random.pick(round.group)!]);
    if (random.chance(roundRules.randomStepChance * faultWeight))
      planned.push([random.pick(random.rules.kinds)!]);
    else planned.push(['heal'], ['resume']);
    const actor = random.chance(shares.sameActor) ? round.actor : random.pick(processes)!;
    const partner = random.pick(processes.filter((id) => id !== actor));
    const group = processes.filter(
      (id) => id === actor || id === partner || random.chance(shares.member),
    );
    const stepsLeft = random.chance(shares.early)
      ? 2 * group.length * random.fraction()
      : roundRules.stepsMax;
    planned.push(['restart'], ['timeout', actor]);
    round = { actor, group, start, stepsLeft };
  };
  const takeInGroup = (offers: Offers): ChosenMove | undefined => {
    const hasEnded = round.stepsLeft <= 0;
    round.stepsLeft -= 1;
    if (hasEnded) return undefined;
    const since = random.chance(shares.stale) ? 0 : round.start;
    const isInside = ({ process, from = process, sentIn = Infinity }: StepOffer) =>
      sentIn >= since && round.group.includes(process) && round.group.includes(from);
    return random.movePromptly(offers, isInside);
  };
  return (offers, stepCount) => {
    for (let count = 0; count < roundRules.emptyRoundsMax; count += 1) {
      const move = random.moveAsPlanned(offers, planned) ?? takeInGroup(offers);
      if (move !== undefined) return move;
      beginRound(stepCount + 1);
    }
    return otherwise(offers, stepCount);
  };
}

/**
 * The settings of {@link atMilestones}, which isolates one process at a time, often right after it
 * has achieved something, such as becoming leader.
 */
const milestoneRules = {
  /**
   * When the strategy isolates a new process, this is the chance that the process that was isolated
   * until then gets the next timeout, and so acts on its outdated data.
   */
  comebackChance: 0.8,
  /**
   * When `atMilestones` isolates a process, it may plan some stimuli for that process as the next
   * steps. It stops adding them once this many steps are planned.
   */
  plannedMax: 3,
  /**
   * When no message can be delivered, one chosen process gets a timeout. Before that, each of these
   * happens with this chance: that process is isolated, another process is chosen, or the chosen
   * process gets a stimulus.
   */
  changeChance: 0.1,
};

/**
 * A strategy in which one process at a time is isolated from the network, and the others work
 * undisturbed. A process that reaches a milestone, such as becoming leader, is often the next to be
 * isolated, before it can tell the others. Its messages stay in flight.
 */
function atMilestones(random: RandomChoices): Strategy {
  const { processes, faultWeight } = random.rules;
  const cutShare = random.spread(0.3, 0.9);
  const stimulusShare = 0.8 * random.fraction();
  const crashShare = faultWeight * random.spread(0.01, 0.5);
  const otherwise = byWeights(random);
  const planned: PlannedStep[] = [];
  let outsider: ProcessId | undefined;
  let actor = random.pick(processes)!;
  let since = 0;
  const cutOff = (process: ProcessId, stepCount: number) => {
    const isBack =
      outsider !== undefined &&
      outsider !== process &&
      random.chance(milestoneRules.comebackChance);
    actor = isBack ? outsider! : (random.pick(processes.filter((id) => id !== process)) ?? process);
    outsider = process;
    since = stepCount + 1;
    while (planned.length < milestoneRules.plannedMax && random.chance(stimulusShare))
      planned.push(['stimulus', process]);
    if (random.chance(crashShare)) planned.push(['crash', process]);
  };
  const isInside = ({ process, from = process, sentIn = Infinity }: StepOffer) =>
    sentIn >= since && process !== outsider && from !== outsider;
  return (offers, stepCount, achiever) => {
    if (achiever && achiever !== outsider && random.chance(cutShare)) cutOff(achiever, stepCount);
    const move = random.moveAsPlanned(offers, planned) ?? random.movePromptly(offers, isInside);
    if (move !== undefined) return move;
    if (random.chance(milestoneRules.changeChance)) cutOff(actor, stepCount);
    if (random.chance(milestoneRules.changeChance)) actor = random.pick(processes)!;
    if (random.chance(milestoneRules.changeChance)) planned.push(['stimulus', actor]);
    planned.push(['restart'], ['heal'], ['resume'], ['timeout', actor]);
    return random.moveAsPlanned(offers, planned) ?? otherwise(offers, stepCount);
  };
}

/**
 * A strategy in which messages are delivered at once and timers fire on time. Faults are spread
 * over the run, and some last for many timeouts.
 */
function withOutages(random: RandomChoices): Strategy {
  const { stepsMax } = random.rules;
  const otherwise = byWeights(random);
  const stimulusShare = random.spread(3, 60) / stepsMax;
  let nextChange = (random.fraction() * stepsMax) / 3;
  return (offers, stepCount) => {
    if (stepCount >= nextChange) {
      nextChange += random.chance(0.5) ? (random.fraction() * stepsMax) / 2 : random.spread(1, 30);
      const kind = random.pickKind(offers, (one) => Number(!processKinds.includes(one)));
      if (kind !== undefined) return random.move(kind, offers.list(kind));
    }
    return (
      (random.chance(stimulusShare)
        ? random.move('stimulus', offers.list('stimulus'))
        : undefined) ??
      random.movePromptly(offers, () => true) ??
      findPunctualTimer(offers) ??
      otherwise(offers, stepCount)
    );
  };
}

/** A kind of step, and the process that should take it if it can. */
type PlannedStep = readonly [OfferKind, ProcessId?];

/**
 * The random draws that all strategies use, such as picking a step or deciding whether a crash
 * interrupts it.
 */
class RandomChoices {
  readonly rules: StrategyRules;
  readonly fraction: () => number;
  /** The chance that a crash interrupts a step. */
  readonly #cutShare: number;

  constructor(rules: StrategyRules) {
    this.rules = rules;
    this.fraction = rules.fraction;
    this.#cutShare = rules.faultWeight * this.spread(0.002, 0.1);
  }

  chance(share: number): boolean {
    return this.fraction() < share;
  }

  /** Draws a number between `min` and `max` whose logarithm is uniformly distributed. */
  spread(min: number, max: number): number {
    return weighKind({ from: min, to: max }, this.fraction());
  }

  pick<Item>(items: readonly Item[]): Item | undefined {
    return items[items.length < 2 ? 0 : Math.floor(this.fraction() * items.length)];
  }

  /**
   * An index, with a probability that is proportional to its weight. It is -1 if all weights are 0.
   */
  pickIndex(weights: readonly number[]): number {
    return pickByWeight(weights, this.fraction());
  }

  /**
   * Draws by weight a kind of step that is possible now. Listing the possible steps takes time, so
   * only drawn kinds are listed.
   */
  pickKind(offers: Offers, weigh: (kind: OfferKind) => number): OfferKind | undefined {
    const { kinds, faultWeight } = this.rules;
    const weights = kinds.map((kind) => weigh(kind) * (faults.has(kind) ? faultWeight : 1));
    for (let at = this.pickIndex(weights); at >= 0; at = this.pickIndex(weights)) {
      if (offers.list(kinds[at]!).length > 0) return kinds[at];
      weights[at] = 0;
    }
    return undefined;
  }

  /**
   * Picks one of the possible steps at random, and draws its details, such as a crash in its
   * middle. Undefined if there is none.
   */
  move(kind: OfferKind, offers: readonly StepOffer[], cutFactor = 1): ChosenMove | undefined {
    const offer = this.pick(offers);
    if (offer === undefined) return undefined;
    const amount = kind === 'tick' || kind === 'drift' ? Math.floor(this.spread(1, 1e7)) : 0;
    const isCut = this.chance(this.#cutShare * cutFactor);
    return { kind, offer, amount, cut: isCut ? Math.floor(1000 * this.fraction()) : undefined };
  }

  /**
   * Removes entries from the front of the queue `planned` until one of them is a possible step, and
   * returns that step.
   */
  moveAsPlanned(offers: Offers, planned: PlannedStep[]): ChosenMove | undefined {
    const [kind, process] = planned.shift() ?? [];
    if (kind === undefined) return undefined;
    const own = offers.list(kind).filter((offer) => offer.process === process);
    return (
      this.move(kind, own.length > 0 ? own : offers.list(kind)) ??
      this.moveAsPlanned(offers, planned)
    );
  }

  /** Picks a random delivery or completion of a call, among those that pass `isWanted`. */
  movePromptly(offers: Offers, isWanted: (offer: StepOffer) => boolean): ChosenMove | undefined {
    const messages = offers.list('deliver').filter(isWanted);
    const calls = offers.list('answer').filter(isWanted);
    const isCall = calls.length > 0 && this.chance(calls.length / (calls.length + messages.length));
    return isCall ? this.move('answer', calls) : this.move('deliver', messages);
  }
}
