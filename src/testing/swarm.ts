import { stateText } from '../engine/statechart/chart.ts';
import { fullLabelOf, roleOf, type Action } from '../engine/system/action.ts';
import { getOrMake } from '../engine/system/merging.ts';
import { handledEvent } from '../engine/verdict/trace.ts';
import type { RunStep } from './protocol-run.ts';

/** The share of steps that change nothing, such as late messages, if there are any. */
const idleShare = 0.3;
/** The weight of a message between the two sides of a slow link, relative to others. */
const slowWeight = 0.002;
/** The factor for timers in a calm phase. Faults have its square. */
const calmWeight = 0.002;

/**
 * Chooses the steps of one run, with weights that differ from run to run.
 *
 * A uniform choice hardly ever gets far: some timer fires or some participant votes no before five have voted yes, and all
 * crashes are spent before there is anything to lose. Therefore:
 *
 * - Each run has its own weight for each type of message, stimulus, timer and fault. They span orders of magnitude.
 * - Steps that take the same transitions share one weight, so a rare transition is as likely as a common one.
 * - A run has phases. In a calm one, timers fire and faults occur only if nothing else can happen. In others, messages between
 *   two groups of processes may be slow, so that their states diverge.
 * - Each run prefers to crash a process right after certain transitions, whose changes it may not have saved.
 *
 * A choice depends only on the seed and on the run so far, not on earlier runs.
 *
 * Source: Groce, Zhang, Eide, Chen & Regehr, "Swarm Testing", ISSTA 2012.
 */
export class Swarm {
  readonly #seed: number;
  readonly #faultWeight: number;
  /** By the hash of a type of action. */
  readonly #weights = new Map<number, number>();
  #stepCount = 0;
  #phase: Phase;
  /** The process that has just taken a transition after which this run prefers a crash. */
  #victim: RunStep['process'];

  /** @param faultWeight - A factor for the weights of faults. */
  constructor(seed: number, faultWeight: number) {
    this.#seed = seed;
    this.#faultWeight = faultWeight;
    this.#phase = this.#drawPhase();
  }

  /**
   * Chooses a step. Undefined if there is none.
   *
   * @param order - A random number.
   * @param isAllowed - Asked for the best step, then for the next best, and so on.
   */
  choose(
    steps: readonly RunStep[],
    order: number,
    isAllowed: (step: RunStep) => boolean,
  ): RunStep | undefined {
    const idle = steps.filter(({ id }) => id === undefined);
    const moving = steps.filter(({ id }) => id !== undefined);
    const [first, second] = drawFraction(order, 0) < idleShare ? [idle, moving] : [moving, idle];
    const chosen =
      this.#rank(first, order).find(isAllowed) ?? this.#rank(second, order).find(isAllowed);
    this.#stepCount += 1;
    if (this.#stepCount >= this.#phase.end) this.#phase = this.#drawPhase();
    if (chosen?.id !== undefined) {
      const hasChanged = chosen.step !== undefined && chosen.step.next !== chosen.local?.state;
      const isPreferred = hasChanged && drawFraction(this.#seed, this.#findGroup(chosen)) < 0.2;
      this.#victim = isPreferred ? chosen.process : undefined;
    }
    return chosen;
  }

  #drawPhase(): Phase {
    const seed = mixed(this.#seed ^ mixed(this.#stepCount + 1));
    const lengthMax = 15 * 5 ** drawFraction(this.#seed, 1);
    const isCalm = drawFraction(seed, 1) < (this.#stepCount === 0 ? 0.8 : 0.4);
    return {
      seed,
      end: this.#stepCount + lengthMax * (0.3 + 0.7 * drawFraction(seed, 2)),
      isCalm,
      hasSlowLink: !isCalm && drawFraction(seed, 3) < 0.7,
    };
  }

  /** The steps in a random order in which heavy ones tend to come first. */
  #rank(steps: readonly RunStep[], order: number): readonly RunStep[] {
    const groups = steps.map((step) => this.#findGroup(step));
    const sizes = new Map<number, number>();
    for (const group of groups) sizes.set(group, (sizes.get(group) ?? 0) + 1);
    return steps
      .map((step, at) => {
        const weight = this.#weigh(step) / sizes.get(groups[at]!)!;
        return { step, wait: drawWait(order, hashAction(step).label, weight) };
      })
      .filter(({ wait }) => wait < Infinity)
      .sort((first, second) => first.wait - second.wait)
      .map(({ step }) => step);
  }

  /** Identifies the steps that share a weight. */
  #findGroup(candidate: RunStep): number {
    const { action, process, local, step } = candidate;
    const { type } = hashAction(candidate);
    if (action.kind === 'crash') return type + Number(process === this.#victim);
    if (step === undefined || local === undefined) return type;
    const state = hashOnce(local.state, () => stateText(local.state.snapshot.value));
    const parts = hashOnce(step.visited, () => step.visited.map(({ name }) => name).join());
    return mixed(type ^ state) + parts + Number(step.next === local.state);
  }

  #weigh(step: RunStep): number {
    const { action, id } = step;
    const { type } = hashAction(step);
    const isFault = roleOf(action) === 'fault';
    if (id === undefined) return isFault ? Math.min(1, this.#faultWeight) : 1;
    const weight = getOrMake(this.#weights, type, () => this.#drawWeight(action, type));
    const { isCalm } = this.#phase;
    if (isFault) {
      const isPreferred = action.kind === 'crash' && step.process === this.#victim;
      return weight * (isCalm ? calmWeight ** 2 : isPreferred ? 30 : 1);
    }
    if (action.kind === 'deliver') return this.#isSlow(action) ? weight * slowWeight : weight;
    return isCalm && isOfTime(action) ? weight * calmWeight : weight;
  }

  #drawWeight(action: Action, type: number): number {
    const fraction = drawFraction(this.#seed, type);
    if (roleOf(action) === 'fault') return this.#faultWeight * 0.1 * 0.02 ** fraction;
    if (isOfTime(action)) return 0.3 * 0.03 ** fraction;
    if (action.kind === 'deliver') return fraction < 0.15 ? 0.05 : 1;
    // Without one of two competing stimuli, all processes choose the same.
    return action.kind === 'stimulus' && fraction > 0.65 ? 0.005 : 2 * 0.05 ** fraction;
  }

  #isSlow({ from, process }: Record<'from' | 'process', string>): boolean {
    const { seed, hasSlowLink } = this.#phase;
    const isApart = (id: string) => drawFraction(seed, hashText(id)) < 0.35;
    return hasSlowLink && isApart(from) !== isApart(process);
  }
}

/** Consecutive steps of a run that are chosen in the same way. */
interface Phase {
  readonly seed: number;
  /** The number of steps of the run at which it ends. */
  readonly end: number;
  readonly isCalm: boolean;
  readonly hasSlowLink: boolean;
}

function isOfTime({ kind }: Action): boolean {
  return kind === 'timeout' || kind === 'tick';
}

const actionHashes = new WeakMap<Action, { readonly label: number; readonly type: number }>();

/** Hashes an action, and its type: what it shares with the same action at other processes and with other payloads. */
function hashAction({ action, process }: RunStep) {
  const known = actionHashes.get(action);
  if (known !== undefined) return known;
  const type = `${action.kind} ${roleOf(action)} ${process?.declaration.role} ${handledEvent(action)?.type}`;
  const hashes = { label: hashText(fullLabelOf(action)), type: hashText(type) };
  actionHashes.set(action, hashes);
  return hashes;
}

const partHashes = new WeakMap<object, number>();

function hashOnce(part: object, describe: () => string): number {
  if (!partHashes.has(part)) partHashes.set(part, hashText(describe()));
  return partHashes.get(part)!;
}

/** A number between 0 and 1, both excluded, that depends only on the arguments. */
function drawFraction(order: number, hash: number): number {
  return (mixed(hash ^ Math.imul(order, 0x9e37_79b1)) + 0.5) / 2 ** 32;
}

/** Draws an exponentially distributed wait for an action: each action has the minimum with a probability proportional to its weight. */
export function drawWait(order: number, hash: number, weight: number): number {
  return -Math.log(drawFraction(order, hash)) / weight;
}

/** Hashes a text. Source: Fowler, Noll & Vo, FNV-1a with 32 bits. */
export function hashText(text: string): number {
  let hash = 0x811c_9dc5;
  for (let at = 0; at < text.length; at += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x0100_0193);
  }
  return mixed(hash);
}

/** Mixes a number so that every output bit depends on every input bit. Source: Appleby, MurmurHash3, 2011: `fmix32`. */
function mixed(number: number): number {
  let hash = number;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2_ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
