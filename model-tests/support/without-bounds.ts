import type { Protocol } from '#faultline';

/**
 * A protocol without the bounds that it declares, so that a check has to find its own. Its
 * constraint stays.
 */
export function withoutBounds(protocol: Protocol): Protocol {
  return { ...protocol, budgetsFor: () => undefined, boundsFor: () => ({}) };
}
