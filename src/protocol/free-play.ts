/**
 * Lets a run in the lab go beyond the limits that only keep a check small, such as a number of
 * attempts.
 */
import type { ParameterRecord, ParameterValues } from './parameters.ts';
import type { SituationSteps, View } from './view.ts';

/**
 * How an interactive run in the lab may exceed the limits of the checked model. No verdict depends
 * on this.
 */
export interface FreePlay<Values = ParameterValues, SeenView = View> {
  /**
   * The names of the integer parameters that exist only to keep a check small, such as a number of
   * attempts. If the user's next step in the lab needs a higher value, the lab raises the
   * parameter, even above its `max`.
   */
  readonly bounds?: readonly (keyof Values & string)[];
  /** Given the current parameter values, returns the changes that let a crashed process restart. */
  readonly recovery?: (parameters: Values) => Partial<Values>;
  /**
   * Continues a counterexample from its last state until the damage is visible. Returns the further
   * steps, and the parameter values that they need. The lab's *Watch* button plays these steps if
   * all are possible and a process then shows a new `harm`. A check shows the textbook run for
   * these parameter values if that run is the longer one.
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
 * The highest value to which a link can raise a parameter in `bounds`, so that a mistyped link
 * can't build a model with millions of ballots. A link has room for fewer steps than this.
 */
const boundMax = 1000;

/**
 * A copy of the protocol whose `freePlay.bounds` parameters have a `max` high enough for these
 * values. Returns the protocol itself if all values are in range.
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
