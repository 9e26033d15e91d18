import { assignmentOf, eventsEmittedBy } from '#faultline/internal';
import type { AnyStateMachine, ContextFrom, EmittedFrom, InputFrom } from 'xstate';

/**
 * The guards and actions of a chart as plain functions, so that an extension or a mutation can add
 * to a rule instead of restating it.
 *
 * @example
 * const core = rulesOf(server);
 * const isStale = (step) => core.holds('isStale', step) && step.context.answersStale;
 */
export function rulesOf<Chart extends AnyStateMachine>(chart: Chart): Rules<Chart>;
export function rulesOf(chart: {
  readonly implementations: Implementations;
  readonly config: { readonly context?: unknown };
}): object {
  const { guards, actions } = chart.implementations;
  return {
    started: (input: unknown) => valueOf(chart.config.context, { input }),
    holds: (name: string, step: object, params?: unknown) => valueOf(guards[name], step, params),
    assigned: (name: string, step: object, params?: unknown) => {
      const assignment = assignmentOf(actions[name]);
      if (assignment === undefined) throw new Error(`The action "${name}" is not an assign.`);
      if (isRule(assignment)) return assignment(step, params);
      return Object.fromEntries(
        Object.entries(assignment).map(([key, field]) => [key, valueOf(field, step, params)]),
      );
    },
    sent: (name: string, { context, event }: { context: object; event?: object }) => {
      const messages = eventsEmittedBy(actions[name], { context, event });
      if (messages === undefined) throw new Error(`The action "${name}" sends no message.`);
      return messages;
    },
  };
}

interface Rules<Chart extends AnyStateMachine> {
  /** The initial context. */
  started(input: InputFrom<Chart>): ContextFrom<Chart>;
  /**
   * The result of a guard. It must be a function of its own, not a combination such as `and(…)`.
   */
  holds(guard: Name<Chart, 'guards'>, step: Step<Chart>, params?: unknown): boolean;
  /** The fields that an `assign` sets. */
  assigned(
    action: Name<Chart, 'actions'>,
    step: Step<Chart>,
    params?: unknown,
  ): Partial<ContextFrom<Chart>>;
  /** The messages of an action that does nothing but send, with their receivers. */
  sent(action: Name<Chart, 'actions'>, step: Step<Chart>): readonly EmittedFrom<Chart>[];
}

type Name<Chart extends AnyStateMachine, Kind extends 'guards' | 'actions'> = keyof NonNullable<
  Parameters<Chart['provide']>[0][Kind]
>;

interface Step<Chart extends AnyStateMachine> {
  readonly context: ContextFrom<Chart>;
  readonly event?: object;
}

interface Implementations {
  readonly guards: Readonly<Record<string, unknown>>;
  readonly actions: Readonly<Record<string, unknown>>;
}

type Rule = (step: object, params?: unknown) => unknown;

function isRule(value: unknown): value is Rule {
  return typeof value === 'function';
}

function valueOf(given: unknown, step: object, params?: unknown): unknown {
  return isRule(given) ? given(step, params) : given;
}
