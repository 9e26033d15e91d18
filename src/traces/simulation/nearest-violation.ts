import { withRunTiming } from '../../engine/system/time/clock-probe.ts';
import { BreadthFirst } from '../../engine/explore/breadth-first.ts';
import type { StateTest } from '../../engine/explore/checks.ts';
import type { Successors, TransitionSystem } from '../../engine/explore/transition-system.ts';
import type { Model } from '../../protocol/model.ts';
import type { Action } from '../../engine/system/action.ts';
import type { System } from '../../engine/system/system.ts';
import { judges } from '../../engine/refinement.ts';
import { safetyOf } from '../../engine/verdict/property-kinds.ts';
import { prepareSearch } from '../../engine/verdict/search-result.ts';
import { initialStates, slotsNow, stepAt } from '../../engine/system/steps.ts';
import { storedPath, traceAlong } from '../../engine/verdict/trace.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import type { RunChoices } from './script.ts';

/** The shortest path from a state to a violation, if there is one. */
export type NearestViolation =
  | { readonly kind: 'found'; readonly property: string; readonly actions: readonly Action[] }
  /** `isAll` is true if every state that is reachable from there was searched. */
  | { readonly kind: 'none'; readonly isAll: boolean; readonly distinct: number };

/**
 * Finds the shortest path from a state to a violation of an invariant, a step invariant or a
 * `deadlockFree` property. Liveness properties and refinements are ignored.
 *
 * @param before - The path to the state: the index of an initial state, then for each step the
 *   index of its action among the enabled ones, as `Stepper` lists them.
 * @param limits - The maximum number of distinct states to search; and, if only one safety property
 *   matters, its name. A `reachable` property is then searched for, too.
 *
 * Cost: a breadth-first search up to the violation.
 */
export function nearestViolation(
  given: Model,
  before: RunChoices,
  limits: { readonly statesMax: number; readonly property?: string | undefined },
): NearestViolation {
  const model = withRunTiming(given, before);
  const all = safetyOf(model).filter(([, property]) => !hasTrait(property, 'hasAbstractTrace'));
  const aimed = all.filter(([name]) => name === limits.property);
  const asked = aimed.length > 0 ? aimed : all.filter(([, { kind }]) => !showsWitness(kind));
  const { statesMax } = limits;
  const prepared = prepareSearch(
    { ...model, properties: Object.fromEntries(asked) },
    { statesMax, keepGoing: true },
    judges,
  );
  const { system } = prepared;
  const { constraint } = prepared.search;
  const search = new BreadthFirst({
    ...prepared.search,
    system: startingIn(system, stateAfter(system, before.initial, before.choices)),
    constraint: constraint && startingInside(constraint),
  });
  finishLevelOfFirst(search);
  const [nearest] = search.findings
    .map((finding) => {
      const path = [...storedPath(search, finding.from), ...(finding.slots ? [finding.slots] : [])];
      return { finding, steps: traceAlong(model, system, path).steps };
    })
    .sort((one, other) => one.steps.length - other.steps.length);
  if (nearest === undefined) {
    const isAll = search.ending === 'complete' && search.constrained === 0;
    return { kind: 'none', isAll, distinct: search.progress().distinct };
  }
  const [property] = asked[nearest.finding.check] as (typeof asked)[number];
  return { kind: 'found', property, actions: nearest.steps.map(({ action }) => action) };
}

/**
 * Searches until there is a finding, and then to the end of its level. A deadlock is detected only
 * when its state is expanded, so it can be one step closer than a violation found before it.
 */
function finishLevelOfFirst(search: BreadthFirst): void {
  let level = 0;
  while (search.findings.length === 0 || search.progress().depth === level) {
    level = search.progress().depth;
    if (!search.advance(1)) return;
  }
}

function stateAfter(system: System, initial: number, choices: readonly number[]): Int32Array {
  const start = initialStates(system)[initial] as Int32Array;
  return choices.reduce((slots, choice) => stepAt(system, slots, choice)?.slots ?? slots, start);
}

/** Wraps the constraint so that it accepts the state in which the search starts. */
function startingInside(inside: StateTest): StateTest {
  let isFirst = true;
  return (words, offset) => {
    const isStart = isFirst;
    isFirst = false;
    return isStart || inside(words, offset);
  };
}

/** Returns the system with a different initial state. */
function startingIn(system: System, slots: Int32Array): TransitionSystem {
  return {
    memory: system.memory,
    get layout() {
      return system.layout;
    },
    hashOf: (words, offset) => system.hashOf(words, offset),
    stutterNumbers: (state) => system.stutterNumbers(state),
    roleOf: (action) => system.roleOf(action),
    expand: (words, offset, sink) => {
      system.expand(words, offset, sink);
    },
    initial: (sink: Successors) => {
      const { layout } = system;
      sink.reserve(1, layout.wordCount);
      layout.pack(slotsNow(system, slots), sink.words, sink.count * layout.wordCount);
      sink.hashes[sink.count] = system.hashOf(sink.words, sink.count * layout.wordCount);
      sink.actions[sink.count] = -1;
      sink.count += 1;
      sink.generated += 1;
    },
  };
}
