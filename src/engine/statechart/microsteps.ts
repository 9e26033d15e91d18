import type {
  AnyActorScope,
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  AnyTransitionDefinition,
  EventObject,
} from 'xstate';
import {
  actionTypes,
  assignmentOf,
  isBuiltIn,
  placesIn,
  resolveBuiltIn,
  withContext,
  type Assignment,
  type SplitTransition,
} from '../xstate.ts';
import { nodesOf } from './chart.ts';
import { configurationOf } from './configurations.ts';
import { throwNeedsActors } from './sandbox.ts';

/**
 * The recorded result of a transition from one set of active states. It doesn't depend on the
 * context or the event.
 */
interface Microstep {
  /** The actions of the exited states, the transition and the entered states, in XState's order. */
  readonly actions: readonly unknown[];
  /** A snapshot with the active states after the transition. Undefined if they stay the same. */
  readonly after: AnyMachineSnapshot | undefined;
}

/** A step in progress. */
interface Replay {
  snapshot: AnyMachineSnapshot;
  readonly event: EventObject;
  readonly scope: AnyActorScope;
  /** The events that the step's actions have raised without a delay. */
  readonly raised: EventObject[];
}

/**
 * The number of times that XState takes a transition before it is recorded for the fast path.
 * Recording takes longer than a step.
 */
const usesMin = 4;

/**
 * The types of XState's actions that involve no other actor, so that the fast path can run them.
 */
const replayedTypes = new Set<string>([
  actionTypes.emit,
  actionTypes.raise,
  actionTypes.cancel,
  actionTypes.log,
  actionTypes.enqueueActions,
]);

/**
 * A fast path for steps that consist of a single transition.
 *
 * XState spends most of a step on finding the states to exit and enter. These depend only on the
 * transition and on the active states. So XState finds them once, and later steps just run the
 * actions. To verify the fast path, XState repeats the first steps and a sample of the others. It
 * also takes all steps with history, final states, actors, `always` or raised events.
 *
 * Source: XState 5.33, `microstep` and `resolveAndExecuteActionsWithContext`.
 */
export class Microsteps {
  readonly #machine: AnyStateMachine;
  readonly #take: SplitTransition['take'];
  readonly #nodes: readonly AnyStateNode[];
  /**
   * For each transition and set of active states: the number of uses so far, and later the
   * recording, or null if it can't be recorded.
   */
  readonly #known = new Map<AnyTransitionDefinition, Map<object, Microstep | number | null>>();

  /** @param machine - A copy of the author's chart. */
  constructor(machine: AnyStateMachine, { take }: SplitTransition) {
    this.#machine = machine;
    this.#take = take;
    this.#nodes = nodesOf(machine);
  }

  /**
   * The snapshot after a transition. No active state may have `always`.
   *
   * @returns Undefined if XState has to take the step. In that case, discard the effects that were
   * passed to `scope`.
   */
  replay(
    before: AnyMachineSnapshot,
    event: EventObject,
    scope: AnyActorScope,
    transition: AnyTransitionDefinition,
  ): AnyMachineSnapshot | undefined {
    const known = this.#known.getOrInsertComputed(
      transition,
      () => new Map<object, Microstep | number | null>(),
    );
    const configuration = configurationOf(placesIn(before).active);
    const step: Replay = { snapshot: before, event, scope, raised: [] };
    let microstep = known.get(configuration);
    if (typeof microstep !== 'object') {
      microstep = microstep === usesMin ? this.#record(step, transition) : (microstep ?? 0) + 1;
      known.set(configuration, microstep);
    }
    if (microstep === null || typeof microstep === 'number') return undefined;
    if (!this.#run(step, microstep.actions)) return void known.set(configuration, null);
    const { after } = microstep;
    return after === undefined ? step.snapshot : withContext(after, step.snapshot.context);
  }

  /**
   * Lets XState take a transition while a marker stands in for each list of actions. So none of the
   * author's code runs.
   */
  #record(
    { snapshot, event, scope }: Replay,
    transition: AnyTransitionDefinition,
  ): Microstep | null {
    if (this.#nodes.some(({ type }) => type === 'history')) return null;
    const lists: ActionList[] = [
      { owner: transition, key: 'actions', actions: transition.actions, isPlain: true },
      ...this.#nodes.flatMap(listsOf),
    ];
    const actions: unknown[] = [];
    const actionExecutor = ({ params }: { readonly params: unknown }) => {
      const list = params as ActionList;
      if (!list.isPlain) throw new Error('More than actions would follow.');
      actions.push(...list.actions);
    };
    for (const list of lists)
      Reflect.set(list.owner, list.key, [{ type: 'faultline.list', params: list }]);
    try {
      const after = this.#take(snapshot, event, { ...scope, actionExecutor }, [transition]);
      return {
        actions,
        after: placesIn(after).active === placesIn(snapshot).active ? undefined : after,
      };
    } catch {
      return null;
    } finally {
      for (const list of lists) Reflect.set(list.owner, list.key, list.actions);
    }
  }

  /** Runs recorded actions. Returns false at the first action that only XState can run. */
  #run(step: Replay, actions: readonly unknown[]): boolean {
    const { event, scope, raised } = step;
    const { self, system } = scope;
    for (let at = 0; at < actions.length; at += 1) {
      const { type, code, params: declared } = lookUpAction(this.#machine, actions[at]);
      const context = step.snapshot.context as Context;
      const params = paramsFor(declared, context, event);
      const info = { context, event, self, system };
      const assignment = assignmentOf(code);
      if (assignment !== undefined) {
        step.snapshot = withContext(step.snapshot, assignedContext(assignment, params, info));
      } else if (isBuiltIn(code)) {
        if (!replayedTypes.has(code.type)) return false;
        const enqueued = resolveBuiltIn(code, step, info, params);
        if (raised.length > 0 || (enqueued !== undefined && !this.#run(step, enqueued)))
          return false;
      } else scope.actionExecutor({ type, info, params, exec: code } as never);
    }
    return true;
  }
}

/** A list of actions in a chart. */
interface ActionList {
  readonly owner: object;
  readonly key: 'entry' | 'exit' | 'actions';
  readonly actions: readonly unknown[];
  /**
   * Whether entering or leaving the state only runs these actions. False for a state that is final,
   * invokes actors, or has `always` or an initial transition with actions.
   */
  readonly isPlain: boolean;
}

function listsOf(node: AnyStateNode): readonly ActionList[] {
  const isPlain =
    node.type !== 'final' &&
    node.invoke.length === 0 &&
    (node.always ?? []).length === 0 &&
    typeof node.config.initial !== 'object';
  return [
    { owner: node, key: 'entry', actions: node.entry, isPlain },
    { owner: node, key: 'exit', actions: node.exit, isPlain },
  ];
}

type Context = Readonly<Record<string, unknown>>;
type Compute = (seen: object, params?: unknown) => unknown;

/**
 * The name, the implementation and the declared parameters of an action, however the author has
 * written it.
 */
export function lookUpAction(
  machine: AnyStateMachine,
  action: unknown,
): { readonly type: string; readonly code: unknown; readonly params: unknown } {
  if (typeof action === 'function')
    return { type: action.name || '(anonymous)', code: action, params: undefined };
  const { type, params } = (typeof action === 'string' ? { type: action } : action) as {
    type: string;
    params?: unknown;
  };
  return { type, code: machine.implementations.actions[type], params };
}

/** The parameters of an action in a step. */
export function paramsFor(declared: unknown, context: Context, event: EventObject): unknown {
  return typeof declared === 'function' ? (declared as Compute)({ context, event }) : declared;
}

/**
 * The context after an `assign`. XState's own function would also compute the value and the tags of
 * a new snapshot.
 */
export function assignedContext(
  assignment: Assignment,
  params: unknown,
  {
    context,
    event,
    self,
  }: {
    readonly context: Context;
    readonly event: EventObject;
    readonly self: AnyActorScope['self'];
  },
): Context {
  const seen = { context, event, spawn: throwNeedsActors, self, system: self.system };
  return Object.assign({}, context, updateBy(assignment, seen, params));
}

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
