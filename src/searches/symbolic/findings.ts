import { FaultlineError } from '../../base/errors.ts';
import type { SafetyProperty } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { judges, refinementStep } from '../../engine/refinement.ts';
import { compileStatePredicate, examinerOf } from '../../engine/system/predicate.ts';
import { testPathEnd } from '../../engine/verdict/property-kinds.ts';
import { packedState, successorsOf } from '../../engine/system/steps.ts';
import { SpecError, traceAlong, type Trace } from '../../engine/verdict/trace.ts';
import { none } from './diagrams.ts';
import { SetPredicate, type Selected } from './set-predicate.ts';
import { disagreement, ShortestPaths } from './shortest-path.ts';
import type { StateSpace } from './state-space.ts';

/**
 * What violates or witnesses a safety property: the states, steps or deadlocks for which `ask`
 * returns `result`.
 */
interface Wanted {
  readonly among: 'states' | 'steps' | 'deadlocks';
  readonly ask: (view: (side: 0 | 1) => View) => boolean;
  /**
   * The user's function that `ask` calls. Its source text tells whether it may write to outer
   * variables.
   */
  readonly code: unknown;
  readonly result: boolean;
}

/** Finds the counterexamples, witnesses and errors in a state space that has been explored. */
export class Findings {
  /**
   * For each property, the predicates that have been evaluated for it. Each counts how often the
   * user's function was called.
   */
  readonly predicates = new Map<string, SetPredicate[]>();
  readonly #space: StateSpace;
  #paths: ShortestPaths | undefined;

  constructor(space: StateSpace) {
    this.#space = space;
  }

  get paths(): ShortestPaths {
    this.#paths ??= new ShortestPaths(this.#space);
    return this.#paths;
  }

  /**
   * Reports an error that a chart or the constraint has thrown during the search.
   *
   * @throws SpecError with a shortest trace to that error.
   */
  *requireNoErrors(): Pausable<void> {
    const space = this.#space;
    const { diagrams, encoding } = space.manager;
    const { system } = encoding;
    const { error } = space;
    if (error === undefined) return;
    const failed = diagrams.union(space.failed, space.withChartErrors());
    // If no reached state has the error, it was thrown while the test for deadlocks tried a repair,
    // such as a restart, outside the constraint. No trace leads there.
    if (failed === none) throw error;
    const path = yield* this.paths.to(failed);
    const end = diagrams.single(encoding.stateOf(path.at(-1)!));
    if (diagrams.intersection(end, space.failed) === none) {
      this.#withTrace(path, () => successorsOf(system, path.at(-1)!));
    }
    throw new SpecError(space.constraint?.error ?? error, this.#traceOf(path));
  }

  /**
   * A shortest counterexample or witness of a property, if there is one.
   *
   * @throws SpecError if the property throws an error in a state that is nearer to the initial
   *   states.
   */
  *traceAbout(name: string, property: SafetyProperty): Pausable<Trace | undefined> {
    const { manager } = this.#space;
    const { system } = manager.encoding;
    const wanted = this.#wantedBy(property);
    const predicate = this.#newPredicate(name, wanted);
    this.#space.collectGarbage();
    const { found, failed } = yield* this.#select(name, predicate, wanted);
    const goal = manager.diagrams.union(found, failed);
    if (goal === none) return undefined;
    const path = yield* this.paths.to(goal);
    // The plain search's test of the property has to confirm the path. For a step invariant or a
    // refinement, that test also finds the violating last step.
    const finds = testPathEnd(system, name, property, judges);
    const lastSteps = wanted.among === 'steps' ? successorsOf(system, path.at(-1)!) : undefined;
    const paths = lastSteps?.map(({ slots }) => [...path, slots]) ?? [path];
    const confirmed = paths.find((one) => this.#withTrace(one, () => finds(one)));
    if (confirmed !== undefined) return this.#traceOf(confirmed);
    throw predicate.error ? new SpecError(predicate.error, this.#traceOf(path)) : disagreement();
  }

  /**
   * The reached states in which a predicate of a liveness property is true.
   *
   * @throws SpecError if it throws an error in a reached state.
   */
  *statesWith(name: string, holds: (view: View) => boolean): Pausable<number> {
    const { reached, manager } = this.#space;
    const predicate = this.#newPredicate(name, { code: holds, ask: (view) => holds(view(0)) });
    this.#space.collectGarbage();
    const { found, failed } = yield* predicate.select(reached, true);
    if (failed === none) return found;
    const path = yield* this.paths.to(failed);
    const { system } = manager.encoding;
    const test = compileStatePredicate(system, name, holds);
    this.#withTrace(path, () => test(packedState(system, path.at(-1)!), 0));
    throw new SpecError(predicate.error!, this.#traceOf(path));
  }

  #newPredicate(name: string, { code, ask }: Pick<Wanted, 'code' | 'ask'>): SetPredicate {
    const { manager } = this.#space;
    const predicate = new SetPredicate(
      manager,
      examinerOf(manager.encoding.system, name, ask),
      code,
    );
    this.predicates.getOrInsertComputed(name, () => []).push(predicate);
    return predicate;
  }

  #wantedBy(property: SafetyProperty): Wanted {
    switch (property.kind) {
      case 'invariant':
      case 'reachable': {
        const result = property.kind === 'reachable';
        return {
          among: 'states',
          code: property.holds,
          ask: (view) => property.holds(view(0)),
          result,
        };
      }
      case 'deadlockFree':
        return {
          among: 'deadlocks',
          code: property.ends,
          ask: (view) => property.ends(view(0)),
          result: false,
        };
      case 'stepInvariant':
        return {
          among: 'steps',
          code: property.holds,
          ask: (view) => property.holds(view(0), view(1)),
          result: false,
        };
      case 'refines': {
        // Only steps are checked here, because the plain search has already compared the initial
        // states.
        const allows = refinementStep(this.#space.manager.encoding.slots.model, property);
        return {
          among: 'steps',
          code: property.mapping,
          ask: (view) => allows(view(0), view(1)),
          result: false,
        };
      }
    }
  }

  *#select(name: string, predicate: SetPredicate, { among, result }: Wanted): Pausable<Selected> {
    const { checked, reached, deadlocks, moves } = this.#space;
    const { queries } = this.#space.manager.encoding.slots;
    const asked = new Map(
      queries.flatMap((query) => (query.name === name ? [...query.asked] : [])),
    );
    if (among !== 'steps') {
      predicate.expect(asked);
      return yield* predicate.select(among === 'states' ? checked : deadlocks, result);
    }
    // If the property allows a step that changes nothing, only the steps that change what the
    // property reads need a check. These are usually few.
    const { found, failed } = yield* predicate.select(reached, result);
    const isStrict = found !== none || failed !== none;
    const noticed = isStrict ? moves : moves.filter(predicate.changeTest(true));
    predicate.expect(asked);
    return yield* predicate.select(reached, result, noticed);
  }

  /**
   * Runs `act`. If that throws an error about the spec, the error is thrown again with the trace of
   * `path`.
   */
  #withTrace<Result>(path: readonly Int32Array[], act: () => Result): Result {
    try {
      return act();
    } catch (error) {
      throw error instanceof FaultlineError ? new SpecError(error, this.#traceOf(path)) : error;
    }
  }

  #traceOf(path: readonly Int32Array[]): Trace {
    const { system, slots } = this.#space.manager.encoding;
    return traceAlong(slots.model, system, path);
  }
}
