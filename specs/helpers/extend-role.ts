import { role } from '#faultline';
import type { Role } from '#faultline/internal';
import type { AnyStateMachine, ContextFrom, EventFrom, InputFrom } from 'xstate';

/**
 * A role of a `model.ts`, with a chart that extensions have changed, and with what that chart needs
 * in addition. It keeps all other options of the role.
 */
export function extendRole<Chart extends AnyStateMachine, Count extends number | undefined>(
  base: Role<AnyStateMachine, Count>,
  chart: Chart,
  { input, durable = [], stimuli, obsolete, ...replaced }: NoInfer<Additions<Chart>> = {},
): Role<Chart, Count> {
  const added = role<AnyStateMachine>(chart, { stimuli: stimuli ?? [] });
  return {
    ...base,
    chart,
    inputsOf: (process) =>
      base.inputsOf(process).map((one) => Object.assign({}, one, input?.(process))),
    durable: [...base.durable, ...durable],
    ...(stimuli && { stimuliOf: added.stimuliOf, chooseStimuli: added.chooseStimuli }),
    ...(obsolete && { obsolete: role(chart, { obsolete }).obsolete }),
    ...replaced,
  };
}

type ProcessInfo = Parameters<Role['inputsOf']>[0];

interface Additions<Chart extends AnyStateMachine> extends Pick<
  Role,
  'suspectsPaused' | 'givesUpOn'
> {
  /** More fields of the input. */
  readonly input?: (process: ProcessInfo) => Partial<InputFrom<Chart>>;
  /** More durable keys. */
  readonly durable?: readonly (keyof ContextFrom<Chart> & string)[];
  /** All stimuli, also those of the base, because saved links depend on their order. */
  readonly stimuli?:
    | readonly EventFrom<Chart>['type'][]
    | ((process: ProcessInfo) => readonly { readonly type: string }[]);
  readonly obsolete?: NonNullable<Parameters<typeof role<Chart>>[1]>['obsolete'];
}
