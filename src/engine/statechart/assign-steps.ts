import type { AnyActor, AnyStateMachine, AnyTransitionDefinition, EventObject } from 'xstate';
import { getOrMake } from '../../maps.ts';
import { assignmentOf, withContext, type Assignment } from '../xstate.ts';
import { inMachine } from './chart.ts';
import type { Runner, SelectedTransitions } from './compute-step.ts';
import { passingState, type LocalState } from './local-state.ts';
import { silentStep, type LocalStep } from './local-step.ts';
import { PassedParts, type ChartPart } from './parts.ts';
import { attempt, throwNeedsActors } from './sandbox.ts';

/** A transition that has no target, and whose actions are all `assign`. */
interface Assigning {
  readonly assignments: readonly { readonly assignment: Assignment; readonly params: unknown }[];
  readonly visited: readonly ChartPart[];
}

/** An action that refers to an implementation by its name. */
interface NamedAction {
  readonly type: string;
  readonly params?: unknown;
}

type Context = Readonly<Record<string, unknown>>;

/**
 * Takes the transitions that change nothing but the context, in a chart without `always`.
 *
 * A model with much data consists of these. XState's microstep would compute sets of states to exit and enter, and two
 * snapshots, which takes longer than most assignments. XState still selects each transition, takes the first steps and a
 * sample of the others again, and replays counterexamples.
 *
 * Source: XState 5.33, `macrostep`, `resolveAndExecuteActionsWithContext` and `resolveAssign`.
 */
export class AssignSteps {
  readonly #machine: AnyStateMachine;
  /** Null for other transitions. */
  readonly #known = new Map<AnyTransitionDefinition, Assigning | null>();
  #last:
    | { readonly transition: AnyTransitionDefinition; readonly assigning: Assigning | null }
    | undefined;

  /** @param machine - Its parts must be reported: see `reportParts`. */
  constructor(machine: AnyStateMachine) {
    this.#machine = machine;
  }

  /** The step with the transitions that XState has selected. Undefined if XState has to take it. */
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

  /** The same for those who need only the next context. */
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
      // The whole step knows what to do about an actor or an error.
      return undefined;
    }
  }

  #assigning(transition: AnyTransitionDefinition): Assigning | null {
    if (transition !== this.#last?.transition) {
      const assigning = getOrMake(this.#known, transition, () => this.#read(transition));
      this.#last = { transition, assigning };
    }
    return this.#last.assigning;
  }

  #read({ target, actions }: AnyTransitionDefinition): Assigning | null {
    const parts = new PassedParts();
    const [first, ...others] = actions as readonly unknown[];
    if (target !== undefined || first === undefined || !parts.pass(first as Required<NamedAction>))
      return null;
    const assignments = others.flatMap((action) => {
      const { type, params } = (
        typeof action === 'string' ? { type: action } : action
      ) as NamedAction;
      const isInline = typeof action === 'function';
      const assignment = assignmentOf(
        isInline ? action : this.#machine.implementations.actions[type],
      );
      return assignment === undefined ? [] : { assignment, params: isInline ? undefined : params };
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
  for (const { assignment, params } of assignments) {
    const given: unknown =
      typeof params === 'function' ? (params as Compute)({ context, event }) : params;
    const seen = { context, event, spawn: throwNeedsActors, self, system: self.system };
    context = Object.assign({}, context, updateBy(assignment, seen, given));
  }
  return context;
}

type Compute = (seen: object, params?: unknown) => unknown;

/** The fields that an assignment changes. */
function updateBy(assignment: Assignment, seen: object, params: unknown): unknown {
  if (typeof assignment === 'function') return assignment(seen, params);
  const update: Record<string, unknown> = {};
  for (const key of Object.keys(assignment)) {
    const field = assignment[key];
    update[key] = typeof field === 'function' ? (field as Compute)(seen, params) : field;
  }
  return update;
}
