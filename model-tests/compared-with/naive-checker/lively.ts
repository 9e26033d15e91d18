import { propertiesFor, type Fairness, type Protocol } from '#faultline';
import * as fc from 'fast-check';
import type { Claim } from './naive-behaviors.ts';
import { protocolSketch, type ProtocolSketch } from './protocol-sketch.ts';

const turn = fc.record({
  in: fc.nat({ max: 2 }),
  on: fc.constantFrom('go', 'stop', 'soon', 'late', 'a'),
  when: fc.constant(undefined),
  to: fc.nat({ max: 2 }),
  effects: fc.constant([]),
});

/**
 * Protocols with at most one kind of fault and extra transitions between states: few states, but
 * many cycles.
 */
export const lively: fc.Arbitrary<ProtocolSketch> = fc
  .record({
    sketch: protocolSketch,
    fault: fc.constantFrom('crash', 'pause', 'partition', 'drift', 'none'),
    turns: fc.array(turn, { maxLength: 3 }),
  })
  .map(({ sketch, fault, turns }) => {
    const { network, time, ...faults } = sketch.failures;
    const { loss: _loss, duplication: _twice, reordering: _before, ...reliable } = network;
    const kept = Object.entries(faults).filter(([name]) => name === fault);
    return {
      ...sketch,
      failures: { network: reliable, time, ...Object.fromEntries(kept) },
      heardMax: undefined,
      roles: sketch.roles.slice(0, 2).map((role) => ({
        ...role,
        count: 1,
        counts: [0],
        lamp: false,
        rules: [...turns, ...role.rules.slice(0, 4)],
      })),
    };
  });

/** The protocol with one liveness property of each kind, in place of its own properties. */
export function withClaim(protocol: Protocol, { p, q, fairness: fair }: Claim): Protocol {
  const tools = propertiesFor<Record<string, never>>();
  const notes = { fairness: fair };
  return {
    ...protocol,
    properties: {
      eventually: tools.eventually('p holds eventually', p, notes),
      leadsTo: tools.leadsTo('q holds eventually after p', { whenever: p, eventually: q }, notes),
      alwaysEventually: tools.alwaysEventually('p holds infinitely often', p, notes),
      eventuallyAlways: tools.eventuallyAlways('p holds forever from some state on', p, notes),
    },
  };
}

/** A claim about the predicates of a protocol's properties `invariant` and `reachable`. */
export function claimOf({ properties }: Protocol, fairness: readonly Fairness[]): Claim {
  return { fairness, p: holdsOf(properties.invariant), q: holdsOf(properties.reachable) };
}

function holdsOf(property: Protocol['properties'][string] | undefined): Claim['p'] {
  return (property as unknown as { readonly holds: Claim['p'] }).holds;
}
