import { propertiesFor, strong, weak, type Protocol } from '#faultline';
import * as fc from 'fast-check';
import {
  protocolFromSketch,
  withServer,
  type SketchView,
} from '../../compared-with/naive-checker/protocol-from-sketch.ts';
import {
  protocolSketch,
  type FormulaSketch,
  type ProtocolSketch,
  type RuleSketch,
} from '../../compared-with/naive-checker/protocol-sketch.ts';

const cases = fc.record({
  sketch: protocolSketch,
  resend: fc.constantFrom('go', 'soon', undefined),
  hasServer: fc.constantFrom(false, false, false, true),
  readsMessages: fc.constantFrom(false, false, true),
  constraint: fc.constantFrom(undefined, undefined, undefined, 'processes', 'messages'),
  fairness: fc.subarray([
    ...(['deliver', 'timeout', 'stimulus', 'restart', 'heal', 'tick'] as const).map((kind) =>
      weak(kind),
    ),
    strong('deliver'),
  ]),
});

type Case = typeof cases extends fc.Arbitrary<infer Value> ? Value : never;

const constraints = {
  processes: (view: SketchView) =>
    view.processes.filter(({ alive, paused }) => !alive || paused).length < 2,
  messages: (view: SketchView) => view.inFlight('b' as never).length <= 4,
};

/**
 * Random protocols that suit the covering search, with any faults and a property of each kind. Many
 * of them resend.
 */
export async function randomProtocols(seed: number, count: number): Promise<readonly Protocol[]> {
  return (await fc.sample(cases, { seed, numRuns: count })).map((drawn) => {
    const plain = protocolFromSketch(suitable(drawn));
    type Predicate = { readonly holds: (view: SketchView) => boolean };
    const { invariant, reachable } = plain.properties as unknown as Record<string, Predicate>;
    const { leadsTo, eventually, alwaysReachable } = propertiesFor();
    const options = { fairness: drawn.fairness };
    const properties = {
      ...plain.properties,
      leadsTo: leadsTo(
        'random',
        { whenever: invariant!.holds, eventually: reachable!.holds },
        options,
      ),
      eventually: eventually('random', reachable!.holds, options),
      alwaysReachable: alwaysReachable('random', invariant!.holds),
    };
    const constraint = drawn.constraint && constraints[drawn.constraint];
    const protocol = { ...plain, properties, constraint } as Protocol;
    return drawn.hasServer ? withServer(protocol, 2) : protocol;
  });
}

function suitable({ sketch, resend, hasServer, readsMessages }: Case): ProtocolSketch {
  const { failures, roles } = sketch;
  const { reordering: _reordering, order, ...network } = failures.network;
  const { delayMax: _delayMax, ...time } = failures.time;
  const seen = ({ join, literals }: FormulaSketch): FormulaSketch => ({
    join,
    literals: literals.map(({ atom, is }) => {
      const isKept = (atom.kind !== 'messages' && atom.kind !== 'inFlight') || readsMessages;
      return isKept
        ? { atom, is }
        : { atom: { kind: 'in', process: atom.min - 1, state: atom.min }, is };
    }),
  });
  const [premise, forbidden] = sketch.stepInvariant.map(seen) as [FormulaSketch, FormulaSketch];
  // No state satisfies both, so that the step invariant allows steps that change nothing.
  const opposite: FormulaSketch = {
    join: premise.join === 'and' ? 'or' : 'and',
    literals: premise.literals.map(({ atom, is }) => ({ atom, is: !is })),
  };
  const request = { kind: 'send', type: 'a', to: 1, carries: false } as const;
  const resends: readonly RuleSketch[] = [
    {
      in: 0,
      on: resend ?? 'go',
      when: undefined,
      to: resend === 'soon' ? 1 : undefined,
      effects: [request],
    },
    { in: 1, on: 'late', when: undefined, to: 0, effects: [] },
  ];
  return {
    ...sketch,
    roles: roles.slice(0, hasServer ? 3 : 2).map((role, at) => ({
      ...role,
      count: 1,
      lamp: false,
      counts: role.counts.slice(0, at + 1),
      hasIdleTimers: false,
      opening: [...role.opening, { ...request, to: at === 0 ? 1 : 0 }],
      rules: [...(at === 0 && resend !== undefined ? resends : []), ...role.rules.slice(0, 6)],
    })),
    messagesMax: undefined,
    invariant: seen(sketch.invariant),
    reachable: seen(sketch.reachable),
    ends: seen(sketch.ends),
    stepInvariant: [premise, sketch.heardMax === 2 ? forbidden : opposite],
    failures: {
      ...failures,
      network: { ...network, order: order === 'fifo' ? 'unordered' : order },
      time: time.timeouts === 'accurate' ? { timeouts: 'nondeterministic' } : time,
    },
  };
}

/**
 * The protocol with a further constraint: at most this many copies of each message are in flight.
 */
export function withCopiesMax(protocol: Protocol, copiesMax: number): Protocol {
  const constraint: Protocol['constraint'] = (view) => {
    const texts = view.messages.map((message) => JSON.stringify(message));
    const isInBounds = texts.every(
      (text) => texts.filter((other) => other === text).length <= copiesMax,
    );
    return isInBounds && protocol.constraint?.(view) !== false;
  };
  return { ...protocol, constraint };
}
