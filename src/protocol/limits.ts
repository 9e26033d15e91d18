/**
 * Lets a protocol declare what its model leaves out, so that a passing result can say what it
 * doesn't cover.
 */
import { requireShape, shape } from './shape.ts';
import { allFaultKinds, type FaultKind } from './faults.ts';

/**
 * What a model leaves out. A result without violations lists these limits after the faults that
 * weren't tried.
 */
export interface ModelLimits {
  /** What the `constraint` allows, in the protocol's terms: `'2 terms and 1 entry'`. */
  readonly bounds?: string | undefined;
  /**
   * Each rule of the protocol's source that the model changes or leaves out, as a clause:
   * `'the coordinator has no vote'`.
   */
  readonly differs?: readonly string[] | undefined;
  /**
   * A fault that is known to break the protocol. A result mentions it only if the model doesn't
   * allow that fault.
   */
  readonly brokenBy?: BreakingFault | undefined;
  /** The name of a size of the protocol that covers more behaviors than this model. */
  readonly stronger?: string | undefined;
}

/** A fault that violates a property. */
export interface BreakingFault {
  readonly fault: FaultKind;
  readonly property: string;
  /** The options of `faultline check` that show the violation: `'--pauses 1'`. */
  readonly options: string;
}

/**
 * Checks the limits that a protocol declares for some parameters, and returns them.
 *
 * @throws FaultlineError `FL108` for an unknown field, fault, property or size.
 */
export function checkedLimits(
  limits: ModelLimits | undefined,
  {
    id,
    properties,
    sizes,
  }: { readonly id: string; readonly properties: object; readonly sizes: object },
): ModelLimits | undefined {
  if (limits === undefined) return undefined;
  const { optional, record, text, oneOf, list } = shape;
  const fault = {
    fault: oneOf(...allFaultKinds),
    property: oneOf(...Object.keys(properties)),
    options: text,
  };
  const names = Object.keys(sizes);
  const stronger = optional(
    names.length > 0 ? oneOf(...names) : shape.where('the name of a size', () => false),
  );
  const fields = {
    bounds: optional(text),
    differs: optional(list(text)),
    brokenBy: optional(record(fault)),
    stronger,
  };
  requireShape(`"${id}" declares "limits"`, limits, record(fields));
  return limits;
}
