import type { Protocol, Verdict } from '#faultline';
import { modelOf } from '#faultline';
import { Reference, type ReferenceState } from '#faultline/internal';
import { naiveView } from './naive-view.ts';

/** The findings of a search, in a form that can be compared with those of another. */
export interface Findings {
  readonly distinct: number;
  readonly generated: number;
  readonly depth: number;
  readonly endStates: number;
  readonly constrained: number;
  /** By property name: the verdict, and the number of steps of a shortest trace. */
  readonly properties: Readonly<
    Record<string, { readonly verdict: Verdict; readonly steps: number | undefined }>
  >;
}

/**
 * Textbook breadth-first search over XState's public `transition`. It compares states as strings,
 * builds the views for properties anew each time, and stores only the visited states.
 *
 * @param depthMax - The maximum number of states on a path, including the initial one.
 * @param reference - A different semantics, to test that the comparison detects it.
 */
export function naiveSearch(
  protocol: Protocol,
  depthMax: number,
  reference = new Reference(modelOf(protocol)),
): Findings {
  const search = new NaiveSearch(protocol, reference);
  search.run(depthMax);
  return search.findings();
}

class NaiveSearch {
  readonly #protocol: Protocol;
  readonly #reference: Reference;
  readonly #seen = new Set<string>();
  /** By property name, the number of steps of the first trace that decides it. */
  readonly #found = new Map<string, number>();
  #generated = 0;
  #depth = 1;
  #endStates = 0;
  #constrained = 0;
  #depthCut = false;

  constructor(protocol: Protocol, reference: Reference) {
    this.#protocol = protocol;
    this.#reference = reference;
  }

  run(depthMax: number): void {
    const starts = this.#reference.starts();
    this.#generated += starts.length;
    let level = starts.filter((state) => this.#isNew(state, 0));
    while (level.length > 0) {
      if (this.#depth === depthMax) {
        this.#depthCut = true;
        for (const state of level) this.#checkDeadlock(state, this.#depth - 1);
        return;
      }
      level = level.flatMap((state) => this.#expand(state));
      if (level.length > 0) this.#depth += 1;
    }
  }

  findings(): Findings {
    return {
      distinct: this.#seen.size,
      generated: this.#generated,
      depth: this.#depth,
      endStates: this.#endStates,
      constrained: this.#constrained,
      properties: Object.fromEntries(
        Object.entries(this.#protocol.properties).map(([name, { kind }]) => {
          const verdict = this.#verdict(kind === 'reachable', this.#found.has(name));
          return [name, { verdict, steps: this.#found.get(name) }];
        }),
      ),
    };
  }

  /** The new successors of a state. Each step is checked. */
  #expand(state: ReferenceState): readonly ReferenceState[] {
    const steps = this.#reference.successors(state);
    const successors = steps.map(({ state: next }) => next);
    this.#generated += successors.length;
    const view = naiveView(state);
    if (this.#checkDeadlock(state, this.#depth - 1, steps)) this.#endStates += 1;
    return successors.filter((next) => {
      const changes = this.#reference.key(next) !== this.#reference.key(state);
      this.#decide(this.#depth, (property) => {
        if (!changes || property.kind !== 'stepInvariant') return false;
        return !property.holds(view, naiveView(next));
      });
      return this.#isNew(next, this.#depth);
    });
  }

  /** Whether a state is deadlocked. If so, the properties about deadlocks are asked. */
  #checkDeadlock(
    state: ReferenceState,
    length: number,
    steps = this.#reference.successors(state),
  ): boolean {
    if (!this.#isDeadlocked(state, steps)) return false;
    const view = naiveView(state);
    this.#decide(length, (property) => property.kind === 'deadlockFree' && !property.ends(view));
    return true;
  }

  /**
   * Whether no delivery, timeout, stimulus or tick is enabled in the state, or after any sequence
   * of repairs. Failures don't count.
   */
  #isDeadlocked(start: ReferenceState, steps: ReturnType<Reference['successors']>): boolean {
    const seen = new Set<string>();
    // The list grows during the iteration.
    const reached = steps.map((step) => ({ ...step, before: start }));
    for (const { before, action, state } of reached) {
      if (this.#reference.isFailure(before, action)) continue;
      if (['deliver', 'timeout', 'stimulus', 'answer', 'tick'].includes(action.kind)) return false;
      const key = this.#reference.key(state);
      if (!['restart', 'resume', 'heal'].includes(action.kind) || seen.has(key)) continue;
      seen.add(key);
      reached.push(
        ...this.#reference.successors(state).map((step) => ({ ...step, before: state })),
      );
    }
    return true;
  }

  /** Checks a state that is not stored yet, and stores it unless it violates the constraint. */
  #isNew(state: ReferenceState, steps: number): boolean {
    const key = this.#reference.key(state);
    if (this.#seen.has(key)) return false;
    const view = naiveView(state);
    this.#decide(steps, (property) => {
      if (property.kind === 'invariant') return !property.holds(view);
      return property.kind === 'reachable' && property.holds(view);
    });
    if (this.#protocol.constraint?.(view) === false) {
      this.#constrained += 1;
      this.#checkDeadlock(state, steps);
      return false;
    }
    this.#seen.add(key);
    return true;
  }

  #decide(steps: number, decides: (property: Protocol['properties'][string]) => boolean): void {
    for (const [name, property] of Object.entries(this.#protocol.properties)) {
      if (steps < (this.#found.get(name) ?? Infinity) && decides(property))
        this.#found.set(name, steps);
    }
  }

  #verdict(isReachable: boolean, found: boolean): Verdict {
    if (found) return isReachable ? 'holds' : 'violated';
    const bounded = this.#depthCut || this.#constrained > 0;
    if (isReachable) return bounded ? 'unknown' : 'violated';
    return bounded ? 'holds in bounds' : 'holds';
  }
}
