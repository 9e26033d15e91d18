import {
  propertiesFor,
  type CheckResult,
  type Fairness,
  type PropertyResult,
  type Protocol,
} from '#faultline';
import { checkPlain } from '../../support/check-plain.ts';

type Tools = ReturnType<typeof propertiesFor<Record<string, never>>>;

/**
 * A predicate on states of any protocol. It assumes the states and contexts of the protocol's
 * charts, unchecked.
 */
export type AnyTest = Parameters<Tools['eventually']>[1];

/** The property constructors, for any protocol. */
export const { eventually, leadsTo, alwaysEventually, eventuallyAlways, ltl } =
  propertiesFor() as unknown as Tools;

/** The protocol with its properties replaced by these. */
export function asking(protocol: Protocol, properties: Protocol['properties']): Protocol {
  return { ...protocol, properties, expectationsFor: () => ({}) };
}

/** The result for a single property. */
export function askedOf(
  protocol: Protocol,
  property: Protocol['properties'][string],
  options: Parameters<typeof checkPlain>[1] = {},
): PropertyResult & Pick<CheckResult, 'distinctStates'> {
  const { properties, distinctStates } = checkPlain(asking(protocol, { asked: property }), options);
  return { ...(properties[0] as PropertyResult), distinctStates };
}

/** The context of the process with this id; its type is not checked. */
export function contextOf<Context>(view: Parameters<AnyTest>[0], id: string): Context {
  const process = view.processes.find((one) => one.id === id);
  if (process === undefined) throw new Error(`There is no process ${id}.`);
  return process.context as Context;
}

/** Stimuli of this type at every process, for a fairness assumption. */
export function stimulus(event: string) {
  return { kind: 'stimulus', event } as const;
}

/** A list of fairness assumptions. */
export type Fair = readonly Fairness[];
