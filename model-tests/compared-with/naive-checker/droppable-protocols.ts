import { propertiesFor, strong, weak } from '#faultline';
import * as fc from 'fast-check';
import { protocolFromSketch, type SketchView } from './protocol-from-sketch.ts';
import { protocolSketch, type FormulaSketch, type ProtocolSketch } from './protocol-sketch.ts';

const fairness = fc.subarray([
  ...(['deliver', 'timeout', 'stimulus', 'restart', 'resume', 'heal', 'tick'] as const).map(
    (kind) => weak(kind),
  ),
  strong('deliver'),
]);

/** Random protocols with liveness properties, in the networks in which messages can be dropped. */
export const droppableProtocols = fc.tuple(protocolSketch, fairness).map(([sketch, fair]) => {
  const protocol = protocolFromSketch(droppable(sketch));
  type Predicate = { readonly holds: (view: SketchView) => boolean };
  const { invariant, reachable } = protocol.properties as unknown as Record<string, Predicate>;
  const { leadsTo, eventually, eventuallyAlways } = propertiesFor();
  const options = { fairness: fair };
  const liveness = {
    leadsTo: leadsTo(
      'random',
      { whenever: invariant!.holds, eventually: reachable!.holds },
      options,
    ),
    eventually: eventually('random', reachable!.holds, options),
    eventuallyAlways: eventuallyAlways('random', invariant!.holds, options),
  };
  return { ...protocol, properties: { ...protocol.properties, ...liveness } };
});

/**
 * Lets most messages become obsolete: charts move on, they send from the start, and few properties
 * read messages.
 */
function droppable({ failures, roles, ...sketch }: ProtocolSketch): ProtocolSketch {
  const { reordering: _reordering, order, ...network } = failures.network;
  const { delayMax: _delayMax, ...time } = failures.time;
  const blind = ({ join, literals }: FormulaSketch): FormulaSketch => ({
    join,
    literals: literals.map(({ atom, is }) => {
      if (atom.kind !== 'messages' && atom.kind !== 'inFlight') return { atom, is };
      return { atom: { kind: 'in', process: atom.min - 1, state: atom.min }, is };
    }),
  });
  const [premise, forbidden] = sketch.stepInvariant.map(blind) as [FormulaSketch, FormulaSketch];
  // No state satisfies both, so that the step invariant allows steps that change nothing.
  const opposite: FormulaSketch = {
    join: premise.join === 'and' ? 'or' : 'and',
    literals: premise.literals.map(({ atom, is }) => ({ atom, is: !is })),
  };
  return {
    ...sketch,
    roles: roles.slice(0, 2).map((role, at) => ({
      ...role,
      count: 1,
      lamp: false,
      opening: [...role.opening, { kind: 'send', type: 'a', to: 1 - at, carries: false }],
      rules: role.rules.slice(0, 5).map((rule) => ({
        ...rule,
        to: rule.to === undefined ? undefined : Math.max(rule.to, rule.in),
      })),
    })),
    messagesMax: undefined,
    invariant: blind(sketch.invariant),
    reachable: blind(sketch.reachable),
    ends: sketch.heardMax === 1 ? sketch.ends : blind(sketch.ends),
    stepInvariant: [premise, sketch.heardMax === 2 ? forbidden : opposite],
    failures: {
      ...failures,
      network: { ...network, order: order === 'fifo' ? 'set' : order },
      time: time.timeouts === 'accurate' ? { timeouts: 'nondeterministic' } : time,
    },
  };
}
