import { FaultlineError } from '../../errors.ts';
import { itemsIn } from '../../protocol/machine.ts';
import { Random } from '../../random.ts';
import { acceptsLasso } from '../explore/liveness/find-lasso.ts';
import { AutomatonMoves, Product, type LassoQuestion } from '../explore/liveness/product.ts';
import type { Bytes, Pausable } from '../explore/pausable.ts';
import { sameSlots } from '../explore/transition-system.ts';
import type { Action } from '../system/action.ts';
import { compileStatePredicate } from '../system/predicate.ts';
import { packedState, slotKey, type SystemStep } from '../system/steps.ts';
import type { System } from '../system/system.ts';
import { ActionClasses } from './fairness.ts';
import type { CompiledLiveness } from './liveness.ts';
import { longestWaitIn } from './time.ts';
import type { SecondSystem } from './second-system.ts';
import { traceAlong, type Trace } from './trace.ts';

/** A liveness property that no cycle within the bound of a search violates. */
export interface CalmQuestion extends LassoQuestion {
  readonly name: string;
  readonly property: CompiledLiveness;
  readonly system: System;
  readonly second: SecondSystem;
}

/** A run gets this many steps, and more for each tick of the longest wait. Data that doubles ends it sooner. */
const patience = { steps: 1000, perTick: 20, stepsMax: 30_000, itemsMax: 50_000 };
/** A fair action that has been passed over this often is taken next. */
const postponedMax = 100;
/** A run among the stored states leaves them after this many steps, in case it is unfair. */
const storedStepsMax = 64;
/** This many steps of a run that doesn't arrive are shown after the stored states. */
const shownSteps = 8;

/**
 * Looks for a livelock that never repeats a state, such as a client that counts its attempts. It continues each state that
 * waits for the goal with one calm run: a fair run without faults, in which messages arrive before timers fire.
 *
 * This test can only withhold a pass. A run that doesn't arrive might do so later, and another run might never arrive.
 *
 * Cost: about one step for each waiting state, because a run ends in any state from which an earlier run has arrived.
 */
export class CalmRuns {
  readonly #question: CalmQuestion;
  readonly #moves: AutomatonMoves;
  readonly #random = new Random(1);
  /** For each pair of a stored state and a state of the automaton, 1 if a run from there has arrived. */
  readonly #arrived: Uint8Array;
  /** The same beyond the stored states. */
  readonly #arrivedBeyond = new Set<string>();
  readonly #ranks: number[] = [];
  /** The property in the second system. */
  readonly #fair: ActionClasses;
  readonly #labelOf: (slots: Int32Array) => number;

  constructor(question: CalmQuestion) {
    const { name, property, automaton, graph } = question;
    const { system } = question.second;
    this.#question = question;
    this.#moves = new AutomatonMoves(automaton);
    this.#arrived = new Uint8Array(graph.stateCount * automaton.stateCount);
    this.#fair = new ActionClasses(system, property.fairness);
    const tests = property.predicates.map((holds) => compileStatePredicate(system, name, holds));
    this.#labelOf = (slots) => {
      const words = packedState(system, slots);
      return tests.reduce((label, test, at) => label | (Number(test(words, 0)) << at), 0);
    };
  }

  /** The beginning of a run that doesn't arrive. Undefined if all do. */
  *findSuspect(): Pausable<Trace | undefined, Bytes> {
    const { accepting } = this.#question.automaton;
    const product = new Product(this.#question);
    const waiting: number[] = [];
    yield* product.reach((pair) => {
      if (product.movesOf(pair).some((place) => accepting[place])) waiting.push(pair);
      return false;
    });
    for (const [at, pair] of waiting.entries()) {
      if (at % 512 === 0) yield product.bytes;
      const places = product.movesOf(pair).filter((place) => accepting[place]);
      const rest = this.#runInside(product.stateOf(pair), places);
      if (rest === undefined) continue;
      if (yield* this.#arrivesBeyond(rest.state, rest.places, product.bytes)) {
        for (const one of rest.pairs) this.#arrived[one] = 1;
        continue;
      }
      const path = product.pathTo(pair);
      const actions = [...product.actionsAlong(path), ...rest.actions];
      return this.#traceOf(product.stateOf(path[0]!), actions);
    }
    return undefined;
  }

  /**
   * Follows a run among the stored states. Returns where it has to go on, unless it has arrived.
   *
   * @param places - The states of the automaton after it has read `state`.
   */
  #runInside(state: number, places: readonly number[]) {
    const { graph, labels, automaton } = this.#question;
    const [pairs, actions]: [number[], number[]] = [[], []];
    for (;;) {
      const first = state * automaton.stateCount;
      places = places.filter((place) => this.#arrived[first + place] === 0);
      if (places.length === 0) break;
      for (const place of places) pairs.push(first + place);
      const edge = actions.length < storedStepsMax ? this.#calmEdge(state) : undefined;
      if (edge === undefined || graph.targets[edge]! < 0) return { state, places, pairs, actions };
      actions.push(graph.actions[edge]!);
      state = graph.targets[edge]!;
      places = this.#placesAfter(places, labels[state]!);
    }
    for (const pair of pairs) this.#arrived[pair] = 1;
    return undefined;
  }

  #calmEdge(state: number): number | undefined {
    const { graph, system, fair } = this.#question;
    graph.open(state);
    const edges: number[] = [];
    for (let edge = graph.offsets[state]!; edge < graph.ends[state]!; edge += 1)
      if (graph.targets[edge] !== state && fair.of(graph.actions[edge]!).length > 0)
        edges.push(edge);
    return this.#calmest(edges, (edge) => {
      const id = graph.actions[edge]!;
      return (this.#ranks[id] ??= rankOf(system.action(id)));
    });
  }

  /** Whether a run from a stored state satisfies the property. One that goes on is judged as if its second half repeated forever. */
  *#arrivesBeyond(state: number, start: readonly number[], bytes: Bytes): Pausable<boolean, Bytes> {
    const { second, automaton, system } = this.#question;
    const ticks = longestWaitIn(system.stateSlots)?.ticks ?? 0;
    const stepsMax = Math.min(patience.steps + patience.perTick * ticks, patience.stepsMax);
    const [keys, labels]: [string[], number[]] = [[], []];
    const postponed = new Map<number, number>();
    let [slots, places, lastWait] = [second.slotsOf(state), start, 0];
    try {
      // "Eventually always" is never settled, so a long stretch without waiting has to do.
      while (places.length > 0 && labels.length - lastWait < stepsMax / 5) {
        const key = `${places.join()} ${slotKey(slots)}`;
        if (this.#arrivedBeyond.has(key)) break;
        if (keys.push(key) % 8 === 1) yield bytes + second.system.bytes;
        const step = this.#calmStep(slots, postponed);
        if (this.#isHuge(slots, step)) return false;
        slots = step?.slots ?? slots;
        labels.push(this.#labelOf(slots));
        if (step === undefined || labels.length >= stepsMax) {
          const cycleStart = step === undefined ? labels.length - 1 : labels.length >> 1;
          if (acceptsLasso({ ...automaton, initial: start }, labels, cycleStart)) return false;
          break;
        }
        places = this.#placesAfter(places, labels.at(-1)!);
        if (places.some((place) => automaton.accepting[place])) lastWait = labels.length;
      }
    } catch (error) {
      // A higher bound reports the error.
      if (error instanceof FaultlineError) return false;
      throw error;
    }
    for (const key of keys) this.#arrivedBeyond.add(key);
    return true;
  }

  #isHuge(slots: Int32Array, step: SystemStep | undefined): boolean {
    const local = step && this.#question.second.system.stepIn(step.id, slots);
    return itemsIn(local?.next.snapshot.context) > patience.itemsMax;
  }

  /** @param postponed - For each fair class, how often the run has passed it over. */
  #calmStep(slots: Int32Array, postponed: Map<number, number>): SystemStep | undefined {
    const fair = this.#fair;
    const steps = this.#question.second
      .stepsFrom(slots)
      .filter((step) => fair.of(step.id).length > 0 && !sameSlots(step.slots, slots));
    const enabled = new Set(steps.flatMap(({ id }) => fair.of(id)));
    for (const one of postponed.keys())
      if (!enabled.has(one) && !fair.isStrong[one]) postponed.delete(one);
    for (const one of enabled) postponed.set(one, (postponed.get(one) ?? 0) + 1);
    const due = steps.filter(({ id }) =>
      fair.of(id).some((one) => postponed.get(one)! > postponedMax),
    );
    const step = this.#calmest(due.length > 0 ? due : steps, ({ action }) => rankOf(action));
    for (const one of step === undefined ? [] : fair.served(step.id)) postponed.delete(one);
    return step;
  }

  /** A random one of the steps with the lowest rank. */
  #calmest<Step>(steps: readonly Step[], rank: (step: Step) => number): Step | undefined {
    const lowest = steps.reduce((least, step) => Math.min(least, rank(step)), Infinity);
    const calm = steps.filter((step) => rank(step) === lowest);
    return calm[Math.floor(this.#random.fraction() * calm.length)];
  }

  #placesAfter(places: readonly number[], label: number): readonly number[] {
    const moves = this.#moves.after(label);
    if (places.length === 1) return moves[places[0]!]!;
    return [...new Set(places.flatMap((place) => moves[place]!))];
  }

  /** The run with some actions of the search, and a few calm steps after them. */
  #traceOf(initial: number, actions: readonly number[]): Trace {
    const { second } = this.#question;
    const [path, taken]: [Int32Array[], Action[]] = [[second.slotsOf(initial)], []];
    try {
      for (let at = 0; at < actions.length + shownSteps; at += 1) {
        const [slots, action] = [path.at(-1)!, actions[at]];
        const step =
          action === undefined ? this.#calmStep(slots, new Map()) : second.take(slots, action);
        if (step === undefined) break;
        path.push(step.slots);
        taken.push(step.action);
      }
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
    }
    return traceAlong(second.system.stateSlots.model, second.system, path, taken);
  }
}

/** Messages and answers come first. Clocks drift only if nothing else can happen. */
function rankOf(action: Action): number {
  if (action.kind === 'deliver' || action.kind === 'answer') return 0;
  return action.kind === 'tick' && action.drift !== undefined ? 2 : 1;
}
