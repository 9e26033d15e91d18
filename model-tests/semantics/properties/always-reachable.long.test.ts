import {
  checkSync,
  defineProtocol,
  propertiesFor,
  replayTrace,
  role,
  traceFromJson,
  traceToJson,
  walkSync,
  type Protocol,
} from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { isTrapUnproven } from '../../../src/traces/files/passed-violation.ts';
import { claimOf, lively } from '../../compared-with/naive-checker/lively.ts';
import { naiveStepsToTrap } from '../../compared-with/naive-checker/naive-behaviors.ts';
import { protocolFromSketch } from '../../compared-with/naive-checker/protocol-from-sketch.ts';

interface Variant {
  /** Whether a candidate that has lost its key can still win. */
  readonly isKeyNeeded?: boolean;
  /** The term after which it stops trying. */
  readonly lastTerm?: number;
  /** The term in which its chart throws an error. */
  readonly failingTerm?: number;
}

/**
 * A candidate needs a new term for each attempt, and the constraint allows three. It can lose its
 * key from term 2 on.
 */
function election({ isKeyNeeded = false, lastTerm = Infinity, failingTerm }: Variant): Protocol {
  const chart = setup({
    types: { context: {} as { term: number; hasKey: boolean } },
  }).createMachine({
    context: { term: 0, hasKey: true },
    initial: 'idle',
    states: {
      idle: {
        on: {
          stand: {
            guard: ({ context }) => context.term < lastTerm,
            target: 'candidate',
            actions: assign(({ context: { term } }) => {
              if (term + 1 === failingTerm) throw new Error('no more terms');
              return { term: term + 1 };
            }),
          },
        },
      },
      candidate: {
        on: {
          win: { guard: ({ context }) => context.hasKey || !isKeyNeeded, target: 'leader' },
          loseKey: {
            guard: ({ context }) => context.term >= 2,
            actions: assign({ hasKey: false }),
          },
          giveUp: 'idle',
        },
      },
      leader: {},
    },
  });
  return defineProtocol({
    id: 'election',
    title: 'An election',
    roles: () => ({ server: role(chart, { stimuli: ['stand', 'win', 'loseKey', 'giveUp'] }) }),
    constraint: (view) => view.process('server').context.term <= 3,
    properties: ({ alwaysReachable }) => ({
      leads: alwaysReachable('the server leads', (view) =>
        view.process('server').matches('leader'),
      ),
    }),
  });
}

const outcomeOf = (protocol: Protocol, options = {}) => {
  const { verdict, why, trace } = checkSync(protocol, options).properties[0]!;
  return { verdict, why, steps: trace?.steps.length };
};

describe('alwaysReachable', () => {
  it.each([{}, { depthMax: 3 }, { search: 'depth-first' }])(
    'does not take the last term within the bounds for a trap: %o',
    (options) => {
      expect(outcomeOf(election({}), options)).toEqual({ verdict: 'holds in bounds' });
    },
  );

  it('is unknown if terms grow forever in a trap, and shows the path into it', () => {
    const [result] = checkSync(election({ isKeyNeeded: true })).properties;
    expect(result).toMatchObject({
      verdict: 'unknown',
      why: 'one state cannot reach the goal within the bounds, and a search of 5000 states beyond the bounds did not find the goal either',
      trace: undefined,
    });
    expect(result!.cutOff?.trace?.steps).toHaveLength(4);
  });

  it('does not take a goal that is only far away for a trap', () => {
    const counter = setup({ types: { context: {} as { count: number } } }).createMachine({
      context: { count: 0 },
      on: { add: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
    });
    const protocol = defineProtocol({
      id: 'far',
      roles: () => ({ counter: role(counter, { stimuli: ['add'] }) }),
      properties: ({ alwaysReachable }) => ({
        arrives: alwaysReachable(
          'it is far',
          (view) => view.process('counter').context.count > 6000,
        ),
      }),
    });
    expect(outcomeOf(protocol, { depthMax: 2 }).verdict).toBe('unknown');
  });

  it('finds a trap within the bounds although another state is undecided', () => {
    const chart = setup({ types: { context: {} as { count: number } } }).createMachine({
      context: { count: 0 },
      initial: 'home',
      states: {
        home: { on: { add: 'counting', leave: 'leaving' } },
        counting: {
          on: { add: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
        },
        leaving: { on: { add: 'home', leave: 'gone' } },
        gone: {},
      },
    });
    const protocol = defineProtocol({
      id: 'two-traps',
      roles: () => ({ walker: role(chart, { stimuli: ['add', 'leave'] }) }),
      constraint: (view) => view.process('walker').context.count < 2,
      properties: ({ alwaysReachable }) => ({
        returns: alwaysReachable('it is home', (view) => view.process('walker').matches('home')),
      }),
    });
    expect(outcomeOf(protocol)).toEqual({ verdict: 'violated', steps: 2 });
  });

  it('finds a trap that ends beyond the bounds without a limit', () => {
    const protocol = election({ isKeyNeeded: true, lastTerm: 9 });
    expect(outcomeOf(protocol)).toEqual({ verdict: 'violated', steps: 4 });
  });

  it('is unknown if an error hides what follows the bounds', () => {
    expect(outcomeOf(election({ isKeyNeeded: true, failingTerm: 6 }))).toEqual({
      verdict: 'unknown',
      why: 'the spec throws an error beyond the bounds',
    });
  });

  it('replays its counterexample until the trap is removed', async () => {
    const protocol = election({ isKeyNeeded: true, lastTerm: 9 });
    const property = checkSync(protocol).properties[0]!;
    const saved = traceToJson(property.trace!, { spec: protocol.id, property });
    const file = await traceFromJson(JSON.stringify(saved));
    expect(replayTrace(protocol, file).steps).toHaveLength(4);
    expect(isTrapUnproven(replayTrace(protocol, file), 'leads')).toBe(false);
    expect(isTrapUnproven(replayTrace(election({ isKeyNeeded: true }), file), 'leads')).toBe(true);
    expect(() => replayTrace(election({ lastTerm: 9 }), file)).toThrow('is not violated');
  });

  it('is not judged by walks, or by a search that ends early', () => {
    const protocol = election({ isKeyNeeded: true });
    expect(walkSync(protocol, { walks: 5 }).verdict).toBe('unknown');
    expect(outcomeOf(protocol, { statesMax: 2 }).verdict).toBe('unknown');
  });

  it('finds the nearest trap exactly if there is one, in random protocols', async () => {
    const seen = new Set<string>();
    await fc.assert(
      fc.property(lively, fc.nat({ max: 2 }), (sketch, shallower) => {
        const random = protocolFromSketch(sketch);
        const { p } = claimOf(random, []);
        const goal = propertiesFor<Record<string, never>>().alwaysReachable('p', p);
        const protocol = { ...random, constraint: undefined, properties: { goal } };
        const whole = checkSync(protocol, { search: 'breadth-first', statesMax: 80 });
        fc.pre(whole.isExplored);
        const steps = naiveStepsToTrap(protocol, p);
        expect(whole.properties[0]!.trace?.steps.length).toBe(steps);
        // Bounds hide the traps beyond them, and add none.
        const depthMax = Math.max(1, whole.depth - 1 - shallower);
        const within = steps !== undefined && steps < depthMax ? steps : undefined;
        expect(outcomeOf(protocol, { depthMax }).steps).toBe(within);
        seen.add(steps === undefined ? 'none' : steps === 0 ? 'at once' : 'later');
      }),
      { numRuns: 120 },
    );
    expect([...seen].sort()).toEqual(['at once', 'later', 'none']);
  });
});
