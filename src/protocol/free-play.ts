/**
 * Lets a run in the lab go beyond the limits that only keep a check small, such as a number of
 * attempts.
 */
import type { ParameterRecord, ParameterValues } from './parameters.ts';
import type { SituationSteps, View } from './view.ts';

/** How a run in the lab may go beyond its model. No verdict depends on it. */
export interface FreePlay<Values = ParameterValues, SeenView = View> {
  /**
   * The integer parameters that only keep a check small, such as a number of attempts. The lab
   * raises one when a move needs it, also above its `max`.
   */
  readonly bounds?: readonly (keyof Values & string)[];
  /** The parameter values with which a crashed process can restart, given the present ones. */
  readonly recovery?: (parameters: Values) => Partial<Values>;
  /**
   * How a counterexample that ends in this state goes on until the damage shows: the steps, and the
   * parameter values that they need. *Watch* plays them if all are possible, and if they end in a
   * new `harm` of a look. A check shows the textbook run for these parameter values if that run is
   * the longer one.
   */
  readonly sequel?: (
    view: SeenView,
  ) => { readonly parameters?: Partial<Values>; readonly steps: SituationSteps } | undefined;
}

/** The part of a protocol that says which values its parameters can have. */
interface Ranged {
  readonly parameters: ParameterRecord;
  readonly freePlay?: FreePlay | undefined;
}

/**
 * The highest value to which a link can raise a bound, so that a mistyped link can't build a model
 * with millions of ballots. A link has room for fewer steps than this.
 */
const boundMax = 1000;

/**
 * The protocol with room for the bounds that a run in the lab has raised. It is the same object if
 * all are in range.
 *
 * @param values - Parameter values, as numbers or as the texts of a link.
 * @internal
 */
export function withRoomFor<Declared extends Ranged>(
  protocol: Declared,
  values: Readonly<Record<string, unknown>>,
): Declared {
  const raised = (protocol.freePlay?.bounds ?? []).flatMap((name) => {
    const parameter = protocol.parameters[name];
    const max = Number(values[name]);
    const isRaised = parameter?.kind === 'integer' && max > parameter.max && max <= boundMax;
    return isRaised ? [[name, { ...parameter, max }] as const] : [];
  });
  if (raised.length === 0) return protocol;
  return { ...protocol, parameters: { ...protocol.parameters, ...Object.fromEntries(raised) } };
}
