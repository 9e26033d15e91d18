import type { AnyActor, AnyStateMachine, AnyTransitionDefinition, EventObject } from 'xstate';
import { assignmentOf, withContext, type Assignment } from '../xstate.ts';
import { inMachine } from './chart.ts';
import type { Runner, SelectedTransitions } from './compute-step.ts';
import { passingState, type LocalState } from './local-state.ts';
import { silentStep, type LocalStep } from './local-step.ts';
import { assignedContext, lookUpAction, paramsFor } from './microsteps.ts';
import { PassedParts, type ChartPart } from './parts.ts';
import { attempt } from './sandbox.ts';

/** A transition that has no target, and whose actions are all `assign`. */
interface Assigning {
  readonly assignments: readonly { readonly assignment: Assignment; readonly params: unknown }[];
  readonly visited: readonly ChartPart[];
}

type Context = Readonly<Record<string, unknown>>;

/**
 * A fast path for transitions that only change the context, in states without `always`.
 *
 * Most steps of a data-heavy model are of this kind. They need neither an actor scope nor a list of
 * effects, so they take a fraction of the time of `Microsteps`.
 */
export class AssignSteps {
  readonly #machine: AnyStateMachine;
  /**
   * The assignments of each transition so far. Null for a transition that does more than assign.
   */
  readonly #known = new Map<AnyTransitionDefinition, Assigning | null>();
  #last:
    | { readonly transition: AnyTransitionDefinition; readonly assigning: Assigning | null }
    | undefined;

  /** @param machine - A chart on which `reportParts` has been called. */
  constructor(machine: AnyStateMachine) {
    this.#machine = machine;
  }

  /**
   * Computes the step for the transitions that XState has selected. Undefined if the fast path
   * doesn't apply, so that XState has to take the step.
   */
  step(runner: Runner, from: LocalState, selected: SelectedTransitions): LocalStep | undefined {
    const context = this.contextAfter(runner, from, selected);
    if (context === undefined) return undefined;
    const chart = this.#machine;
    const snapshot = withContext(inMachine(from.snapshot, chart), context);
    const { visited } = this.#assigning(selected.transitions[0]!)!;
    try {
      const run = { chart, policy: runner.surroundings.policy };
      return silentStep(passingState(from.values, run, snapshot, from.timers), visited, true);
    } catch {
      return undefined;
    }
  }

  /** Like {@link step}, but only returns the next context. */
  contextAfter(
    { self, surroundings }: Runner,
    from: LocalState,
    { event, transitions }: SelectedTransitions,
  ): Context | undefined {
    const found = transitions.length === 1 ? this.#assigning(transitions[0]!) : null;
    if (found === null) return undefined;
    const chart = this.#machine;
    const before = inMachine(from.snapshot, chart);
    const place = { chart, policy: surroundings.policy, from, event };
    try {
      return attempt(
        place,
        assignAll.bind(undefined, found, before.context as Context, event, self.in(before)),
      );
    } catch {
      // Fall back to the full step, which knows how to handle an actor or an error.
      return undefined;
    }
  }

  #assigning(transition: AnyTransitionDefinition): Assigning | null {
    if (transition !== this.#last?.transition) {
      const assigning = this.#known.getOrInsertComputed(transition, () => this.#read(transition));
      this.#last = { transition, assigning };
    }
    return this.#last.assigning;
  }

  #read({ target, actions }: AnyTransitionDefinition): Assigning | null {
    const parts = new PassedParts();
    const [first, ...others] = actions as readonly unknown[];
    if (
      target !== undefined ||
      first === undefined ||
      !parts.pass(lookUpAction(this.#machine, first))
    )
      return null;
    const assignments = others.flatMap((action) => {
      const { code, params } = lookUpAction(this.#machine, action);
      const assignment = assignmentOf(code);
      return assignment === undefined ? [] : { assignment, params };
    });
    return assignments.length < others.length ? null : { assignments, visited: parts.all };
  }
}

function assignAll(
  { assignments }: Assigning,
  before: Context,
  event: EventObject,
  self: AnyActor,
): Context {
  let context = before;
  for (let at = 0; at < assignments.length; at += 1) {
    const { assignment, params } = assignments[at]!;
    context = assignedContext(assignment, paramsFor(params, context, event), {
      context,
      event,
      self,
    });
  }
  return context;
}
