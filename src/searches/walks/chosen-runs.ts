/**
 * The runs of `expectNoViolation`: fast-check draws a list of choices, and each list decides one
 * run.
 */
import type { WalkFinding } from './random-walk.ts';
import type { Chooser } from './choosers.ts';
import { declaredOf, type Model } from '../../protocol/model.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import type { Check } from '../../engine/explore/checks.ts';
import { isFault } from '../../engine/system/action.ts';
import type { System } from '../../engine/system/system.ts';
import type { VisitedParts } from '../../traces/logs/coverage-record.ts';
import { finish } from '../../engine/explore/pausable.ts';
import { shortenUntil } from './shorten.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { endsSearch } from '../../engine/verdict/verdict.ts';
import { drawWait } from '../../base/random.ts';
import { WalkedModel } from './walked-model.ts';
import { hashAction } from './weights.ts';

const stepsPerSlice = 10_000;

/** A violation found by a run. */
export interface FoundInRun {
  /** The name of the property. */
  readonly property: string;
  readonly finding: WalkFinding;
  /** The number of the run, counted from 1. */
  readonly run: number;
}

/**
 * One random choice that fast-check draws for a run: a priority order of all actions, and for how
 * many steps it applies.
 */
export interface RunChoice {
  /**
   * A number from 0 to 2^31 - 1 that identifies an order of all actions: see {@link ChosenRuns}.
   */
  readonly order: number;
  /** For how many steps of the run the priority order `order` picks the action, at least 1. */
  readonly times: number;
}

/**
 * Runs a protocol according to a list of choices.
 *
 * A choice takes the first enabled action in its order. An order with an odd number groups actions
 * of one kind, such as delivering votes from any sender, so that all participants do the same. The
 * relative order of two actions depends on nothing else. Therefore, after some choices are removed,
 * the others still take the same actions if possible, which makes violating runs shrink.
 *
 * `Swarm` finds most bugs in fewer runs, but doesn't replace this method: it needs about ten times
 * as many runs for some bugs, such as the mutation `gives-up-before-logged` of the microservices.
 *
 * Cost: one expansion per step. All runs share their cached local steps.
 * Source: Thaler & Ravishankar, "Using Name-Based Mappings to Increase Hit Rates", IEEE/ACM
 * Transactions on Networking 6(1), 1998: highest random weight.
 */
export class ChosenRuns {
  readonly model: Model;
  /** The number of steps in all runs. */
  steps = 0;
  /**
   * The names of the liveness properties for which some run has shown a fair behavior, so that they
   * were really tested.
   */
  readonly judged = new Set<string>();
  /**
   * With a mutation, the first unexpected violation of another property than the one that the
   * mutation names.
   */
  sideEffect: FoundInRun | undefined;
  readonly visited: VisitedParts | undefined;
  #runs = 0;
  readonly #walked: WalkedModel;
  readonly #faultWeight: number;
  readonly #stepsMax: number;
  /**
   * For each action id, the hashes of the action and of its kind, and its weight in random choices.
   */
  readonly #known: Record<'label' | 'kind' | 'weight', number>[] = [];

  /**
   * @param limits - The maximum number of steps in a run, and the weight of a fault relative to
   *   other actions.
   * @param visited - Collects the states and transitions that the runs visit.
   */
  constructor(
    model: Model,
    limits: { readonly stepsMax: number; readonly faultWeight: number },
    visited?: VisitedParts,
  ) {
    this.visited = visited;
    this.#walked = new WalkedModel(model);
    this.model = model;
    this.#stepsMax = limits.stepsMax;
    this.#faultWeight = limits.faultWeight;
  }

  /**
   * Takes the chosen steps until no action is enabled or a property is violated.
   *
   * @param isOver - Ends the run early.
   * @returns Undefined if there is no unexpected violation.
   * @throws SpecError for an error in a chart or a property.
   */
  follow(choices: readonly RunChoice[], isOver = () => false): FoundInRun | undefined {
    const pick = this.#picking(choices);
    return this.walk((actions) => (isOver() ? undefined : pick(actions)));
  }

  /**
   * The compiled system. `walk` passes the ids of its actions to the function that chooses a step.
   */
  get system(): System {
    return this.#walked.system;
  }

  /** The compiled safety properties that no run may violate, by name. */
  get safetyChecks(): ReadonlyMap<string, Check> {
    const { names, checks } = this.#walked;
    const wanted = new Map<string, Check>();
    for (const [at, check] of checks.entries()) {
      const name = names[at]!;
      const isWanted = endsSearch(this.model, name) || this.#isUnexpected(name);
      if (isWanted && check.kind !== 'behavior') wanted.set(name, check);
    }
    return wanted;
  }

  /**
   * Sorts the indices of `actions` by a hash of each action. Unlike the order in which `walk` lists
   * actions, this order doesn't depend on earlier runs.
   */
  rank(actions: readonly number[]): readonly number[] {
    const labels = actions.map((action) => (action === -1 ? 0 : this.#about(action).label));
    return [...actions.keys()].sort((one, other) => labels[one]! - labels[other]!);
  }

  /** Like `follow`, with a function that chooses the initial state and each step. */
  walk(pick: Chooser<number>): FoundInRun | undefined {
    const { names } = this.#walked;
    const isLookedFor = ({ check }: WalkFinding) => endsSearch(this.model, names[check]!);
    const walk = this.#walked.walk({
      plan: { seed: 0, walks: 1, depth: Infinity, guided: 'none' },
      pick: (actions) => {
        const item = pick(actions);
        // Record the path now, because the walk forgets it when it ends.
        if (item === undefined) this.visited?.addPath(this.#walked.system, walk.walked);
        return item;
      },
      stopAfter: isLookedFor,
    });
    while (this.#walked.advance(walk, stepsPerSlice));
    const finding = walk.findings.find(isLookedFor);
    if (finding !== undefined) this.visited?.addPath(this.#walked.system, finding);
    this.#runs += 1;
    this.steps += walk.progress().steps;
    for (const [check, name] of names.entries())
      if (walk.judgedFor(check) > 0) this.judged.add(name);
    const foundIn = (one: WalkFinding | undefined) =>
      one && { property: names[one.check]!, finding: one, run: this.#runs };
    this.sideEffect ??= foundIn(
      walk.findings.find(({ check }) => this.#isUnexpected(names[check]!)),
    );
    return foundIn(finding);
  }

  /**
   * The trace of a violation, without unnecessary steps, replayed through XState. `isOver` ends the
   * shortening.
   */
  traceTo({ property, finding }: FoundInRun, isOver = () => false): Trace {
    return finish(shortenUntil(finish(this.#walked.traceTo(finding)), property, isOver));
  }

  #isUnexpected(name: string): boolean {
    const { model } = this;
    return !showsWitness(model.properties[name]?.kind) && declaredOf(model)[name] === undefined;
  }

  #picking(choices: readonly RunChoice[]): Chooser<number> {
    const orders = ordersOf(choices);
    let steps = 0;
    return (actions) => {
      if (actions[0] === -1 && actions.length === 1) return 0;
      const { value: order, done } = orders.next();
      if (done === true || steps === this.#stepsMax) return undefined;
      steps += 1;
      return this.#first(order, actions);
    };
  }

  /**
   * The index in `actions` of the action that comes first in the priority order `order`. Undefined
   * if all actions have the weight 0.
   */
  #first(order: number, actions: readonly number[]): number | undefined {
    const isOdd = order % 2 === 1;
    let first: number | undefined;
    let least = Infinity;
    let leastOfKind = Infinity;
    for (const [item, action] of actions.entries()) {
      const { label, kind, weight } =
        action === -1 ? { label: item, kind: 0, weight: 1 } : this.#about(action);
      if (weight === 0) continue;
      const ofKind = isOdd ? drawWait(order, kind, weight) : 0;
      if (ofKind > leastOfKind) continue;
      const wait = drawWait(order, label, weight);
      if (ofKind === leastOfKind && wait >= least) continue;
      first = item;
      least = wait;
      leastOfKind = ofKind;
    }
    return first;
  }

  #about(id: number) {
    const known = this.#known[id];
    if (known !== undefined) return known;
    const action = this.system.action(id);
    const process = this.system.stateSlots.processes.find(
      ({ declaration }) => 'process' in action && declaration.id === action.process,
    );
    const about = {
      label: hashAction.label({ action }),
      kind: hashAction.typeInRole({ action, process }),
      weight: isFault(action) ? this.#faultWeight : 1,
    };
    this.#known[id] = about;
    return about;
  }
}

function* ordersOf(choices: readonly RunChoice[]): Generator<number, undefined> {
  for (const { order, times } of choices) {
    for (let time = 0; time < times; time += 1) yield order;
  }
  return undefined;
}
