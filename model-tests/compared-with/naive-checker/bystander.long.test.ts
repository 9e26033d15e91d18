import { checkSync, role, weak, type Protocol } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { claimOf, lively, withClaim } from './lively.ts';
import { naivelyViolatedKinds } from './naive-behaviors.ts';
import { protocolFromSketch } from './protocol-from-sketch.ts';
import type { ProtocolSketch } from './protocol-sketch.ts';

const endless = { max: 'unbounded', roles: ['r0', 'r1'] } as const;

/** Timed protocols with endless faults, whose timers seldom run. */
const timed: fc.Arbitrary<ProtocolSketch> = fc
  .record({
    sketch: lively,
    order: fc.constantFrom('set', 'fifo'),
    delayMax: fc.constantFrom({}, { delayMax: 0 }, { delayMax: 1 }),
    fault: fc.constantFrom<Partial<ProtocolSketch['failures']>>(
      {},
      { pause: endless },
      { pause: { ...endless, roles: ['r0'] } },
      { crash: { ...endless, restart: true } },
      { partition: { ...endless, shapes: ['isolated'], messages: 'held', heal: true } },
    ),
  })
  .map(({ sketch, order, delayMax, fault }) => ({
    ...sketch,
    failures: { ...fault, network: { order }, time: { timeouts: 'timed', tick: 10, ...delayMax } },
  }));

const fairness = fc
  .subarray(['stimulus', 'restart', 'resume', 'heal'] as const)
  .map((kinds) => (['deliver', 'timeout', 'tick', ...kinds] as const).map((kind) => weak(kind)));

/** Adds a process that only has a timer, and talks to no other. */
function withBystander(protocol: Protocol, ticks: number): Protocol {
  const metronome = createMachine({
    initial: 'on',
    states: { on: { after: { [10 * ticks]: { target: 'on', reenter: true } } } },
  });
  return {
    ...protocol,
    rolesFor: (parameters) => ({ ...protocol.rolesFor(parameters), metronome: role(metronome) }),
  };
}

/** Without a `late` timer in each state, most processes have none. */
function withFewTimers(sketch: ProtocolSketch): ProtocolSketch {
  return { ...sketch, roles: sketch.roles.map((one) => ({ ...one, hasIdleTimers: false })) };
}

describe('An unrelated process with a periodic timer', () => {
  it('changes no verdict in random protocols', async () => {
    const seen = new Set<string>();
    await fc.assert(
      fc.property(timed, fairness, fc.constantFrom(1, 2), (sketch, fair, ticks) => {
        const random = protocolFromSketch(withFewTimers(sketch));
        const claim = claimOf(random, fair);
        const liveness = withClaim(random, claim);
        const { invariant, reachable } = random.properties;
        const properties = { ...liveness.properties, invariant: invariant!, reachable: reachable! };
        const protocol = { ...liveness, properties };
        const alone = checkSync(protocol, {
          keepGoing: true,
          search: 'breadth-first',
          statesMax: 80,
        });
        fc.pre(alone.isExplored);
        const beside = checkSync(withBystander(protocol, ticks), { keepGoing: true });
        const verdictsOf = (result: typeof alone) =>
          Object.fromEntries(result.properties.map(({ name, verdict }) => [name, verdict]));
        expect(verdictsOf(beside)).toEqual(verdictsOf(alone));
        const { hasBehavior: _, ...violated } = naivelyViolatedKinds(protocol, claim);
        for (const [name, isViolated] of Object.entries(violated)) {
          expect([name, verdictsOf(alone)[name] === 'violated']).toEqual([name, isViolated]);
        }
        for (const { verdict, trace } of alone.properties) {
          const isIdle = trace?.cycle?.fairBecause.some((why) =>
            why.includes('without any change'),
          );
          seen.add(isIdle === true ? 'time passes without a timer' : verdict);
        }
      }),
      { seed: 44, numRuns: 120 },
    );
    expect([...seen]).toEqual(
      expect.arrayContaining(['holds', 'violated', 'time passes without a timer']),
    );
  });
});
