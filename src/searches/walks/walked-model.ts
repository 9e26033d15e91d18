/**
 * Compiles a model and its properties for random walks, and turns what a walk finds into a trace.
 */
import { ActionClasses } from '../../engine/verdict/fairness.ts';
import { FaultlineError } from '../../base/errors.ts';
import { isLiveness, type LivenessProperty, type Property } from '../../protocol/property.ts';
import type { Model } from '../../protocol/model.ts';
import {
  RandomWalk,
  type RandomWalkOptions,
  type WalkCheck,
  type WalkFinding,
} from './random-walk.ts';
import { SpecError, traceInSlices, type Trace } from '../../engine/verdict/trace.ts';
import { System } from '../../engine/system/system.ts';
import { compileConstraint } from './run-stepper.ts';
import { TimedPace } from './timed-pace.ts';
import type { Walked } from '../../engine/explore/transition-system.ts';
import { anyBehavior } from '../../engine/explore/liveness/find-lasso.ts';
import { checkOf, compileLiveness, violatingCycle } from '../../engine/verdict/property-kinds.ts';
import { finish, type Pausable } from '../../engine/explore/pausable.ts';
import { judges } from '../../engine/refinement.ts';
import { lassoInTime } from '../../engine/verdict/time.ts';

/** A compiled model for random walks, with its properties and findings. */
export class WalkedModel {
  readonly model: Model;
  readonly system: System;
  /** The name of the property that each entry of `checks` tests, by index. */
  readonly names: readonly string[];
  readonly checks: readonly WalkCheck[];
  readonly #constraint: RandomWalkOptions['constraint'];

  constructor(model: Model) {
    const { properties } = model;
    const system = new System(model);
    this.model = model;
    this.system = system;
    this.names = Object.keys(properties);
    this.checks = Object.entries(properties).map((entry) => walkCheckOf(system, entry));
    this.#constraint = compileConstraint(system);
  }

  /**
   * Creates the `TimedPace` that lets walks last until the long timeouts of a timed model fire.
   * Undefined for a model without time.
   */
  pace(seed: number, depth: number): TimedPace | undefined {
    return this.system.stateSlots.isTimed ? new TimedPace(this.system, seed, depth) : undefined;
  }

  /** Creates a series of random walks through this model. Call `advance` to take their steps. */
  walk(options: Omit<RandomWalkOptions, 'system' | 'checks' | 'constraint'>): RandomWalk {
    const { system, checks } = this;
    return new RandomWalk({ system, checks, constraint: this.#constraint, ...options });
  }

  /**
   * Lets a series of walks take up to `steps` more steps.
   *
   * @returns Whether there is more to do.
   * @throws SpecError for an error in a chart or a property, with the walk that leads to it.
   */
  advance(walk: RandomWalk, steps: number): boolean {
    try {
      return walk.advance(steps);
    } catch (error) {
      const { walked } = walk;
      if (!(error instanceof FaultlineError) || walked.path.length === 0) throw error;
      throw new SpecError(error, finish(this.#traceOf(walked)));
    }
  }

  /** The trace to a finding, not shortened. */
  traceTo(finding: WalkFinding): Pausable<Trace> {
    const name = this.names[finding.check]!;
    const property = this.model.protocol.properties[name] as Property;
    return isLiveness(property) ? this.#lassoOf(name, property, finding) : this.#traceOf(finding);
  }

  #traceOf({ path, actions }: Walked): Pausable<Trace> {
    const taken = actions.map((action) => this.system.action(action));
    return traceInSlices(this.model, this.system, path, taken);
  }

  *#lassoOf(name: string, property: LivenessProperty, finding: WalkFinding): Pausable<Trace> {
    const trace = yield* this.#traceOf(finding);
    const { path, cycleStart = path.length - 1 } = finding;
    const actions = trace.steps.map(({ action }) => action);
    const cycle = violatingCycle(this.system, name, property, { path, actions, cycleStart });
    if (cycle !== undefined) return { ...trace, cycle };
    throw new FaultlineError(
      'FL901',
      `A random walk seemed to violate "${name}", but a second check found no violation.`,
      'please report this.',
    );
  }
}

function walkCheckOf(system: System, [name, property]: readonly [string, Property]): WalkCheck {
  if (!isLiveness(property)) return checkOf(system, [name, property], judges);
  const { violations: automaton, read, fairness, goal } = compileLiveness(system, name, property);
  // Walks never judge an `alwaysReachable` property, because a single behavior can't show that its
  // goal is out of reach.
  if (goal !== undefined) {
    return { kind: 'behavior', labelOf: read, search: () => ({ isFair: false, found: undefined }) };
  }
  const fair = new ActionClasses(system, fairness);
  return {
    kind: 'behavior',
    labelOf: read,
    search: ({ states, ...walked }) => {
      const question = { ...walked, automaton, fair };
      const slotsOf = (state: number) => states[state]!;
      const found = finish(lassoInTime(system, question, slotsOf));
      const any =
        found ?? finish(lassoInTime(system, { ...question, automaton: anyBehavior }, slotsOf));
      return { isFair: any !== undefined, found };
    },
  };
}
