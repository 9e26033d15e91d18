import { alterChart } from '#faultline';
import type {
  AnyStateMachine,
  ContextFrom,
  EventObject,
  InputFrom,
  MachineContext,
  ParameterizedObject,
  StateMachine,
  StateSchema,
  ToStateValue,
} from 'xstate';

/**
 * Copies the core chart of a protocol, and adds the fields and types that its options need.
 * `alterChart` and `provide` can't do that, because they keep the type of the chart. Use them on
 * the result, to implement the new names.
 *
 * @param _types - The new types, written like the `types` of XState's `setup`. Only the compiler
 *   reads them.
 * @param context - Makes the initial context from that of the core. Traces print the fields in the
 *   order of the result.
 */
export function extendChart<Core extends AnyStateMachine, Types extends ChartTypes>(
  core: Core,
  _types: Types,
  context: (
    core: ContextFrom<Core>,
    input: InputFrom<Extended<Core, Types>>,
  ) => ContextFrom<Extended<Core, Types>>,
): Extended<Core, Types> {
  // oxlint-disable-next-line faultline/no-cast -- Every core makes its context from its input.
  const coreContext = core.config.context as (args: { input: unknown }) => ContextFrom<Core>;
  // oxlint-disable-next-line faultline/no-cast -- XState has no way to change the types of a chart.
  return alterChart<AnyStateMachine>(core, {
    context: ({ input }: { input: InputFrom<Extended<Core, Types>> }) =>
      context(coreContext({ input }), input),
  }) as Extended<Core, Types>;
}

/**
 * The types that an extension changes. The first four replace those of the core, and the others are
 * added to them.
 */
interface ChartTypes {
  readonly input?: unknown;
  readonly context?: MachineContext;
  readonly events?: EventObject;
  readonly emitted?: EventObject;
  /** An action or guard that the core has, too, gets the new type of its parameters. */
  readonly actions?: ParameterizedObject;
  readonly guards?: ParameterizedObject;
  readonly delays?: string;
  /**
   * The new states, nested as in the configuration: `{ trying: { states: { written: object } } }`.
   */
  readonly states?: States;
  readonly tags?: string;
}

/** The type of a chart after {@link extendChart}. */
export type Extended<Core, Types extends ChartTypes> =
  Core extends StateMachine<
    infer Context,
    infer Event,
    infer Children,
    infer Actor,
    infer Action,
    infer Guard,
    infer Delay,
    infer Value,
    infer Tag,
    infer Input,
    infer Output,
    infer Emitted,
    infer Meta,
    infer Schema
  >
    ? StateMachine<
        Types extends { context: infer New extends MachineContext } ? New : Context,
        Types extends { events: infer New extends EventObject } ? New : Event,
        Children,
        Actor,
        Types extends { actions: infer New extends ParameterizedObject }
          ? With<Action, New>
          : Action,
        Types extends { guards: infer New extends ParameterizedObject } ? With<Guard, New> : Guard,
        Types extends { delays: infer New extends string } ? Delay | New : Delay,
        Types extends { states: infer New extends States }
          ? ToStateValue<Schema & { states: New }>
          : Value,
        Types extends { tags: infer New extends string } ? Tag | New : Tag,
        Types extends { input: infer New } ? New : Input,
        Output,
        Types extends { emitted: infer New extends EventObject } ? New : Emitted,
        Meta,
        Types extends { states: infer New extends States } ? Schema & { states: New } : Schema
      >
    : never;

type With<Old, New extends ParameterizedObject> = Exclude<Old, { type: New['type'] }> | New;

type States = Record<string, StateSchema>;
