import { check, checkSync, defineProtocol, role, SpecError, type Protocol } from '#faultline';
import { checkTogether } from '#faultline/internal';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, setup } from 'xstate';
import { depthWithin } from '../../compared-with/naive-checker/comparison.ts';
import { protocolFromSketch } from '../../compared-with/naive-checker/protocol-from-sketch.ts';
import { protocolSketch } from '../../compared-with/naive-checker/protocol-sketch.ts';
import { everySpec } from '../../support/every-spec.ts';
import { MemoryBroker } from './memory-links.ts';
import { checkWithThree, comparable } from './three-processes.ts';

const specOf = (name: string) => everySpec.find(({ id }) => id === name)!;

describe('Three processes', () => {
  const registry = createMachine({
    context: () => ({ members: new Set<unknown>() }),
    on: {
      join: {
        actions: assign({
          members: ({ context, event }) => new Set([...context.members, event.from]),
        }),
      },
    },
  });
  const node = createMachine({ entry: emit({ type: 'join', to: 'registry' }) });
  const joining = defineProtocol({
    id: 'joining',
    roles: () => ({ registry: role(registry), node: role(node, { count: 3 }) }),
    properties: ({ invariant }) => ({
      order: invariant(
        'they never join in this order',
        (view) => [...view.process('registry').context.members].join() !== 'node3,node1,node2',
      ),
    }),
  });

  it.each([1, 2, 3])('search again if the order of a Set matters, with seed %i', async (seed) => {
    const results = await checkWithThree(joining, {}, { seed });
    expect(results.map(({ verdict }) => verdict)).toEqual(['violated', 'violated', 'violated']);
  });

  it('leave the verdict unknown if no property is asked, as one process does', async () => {
    const order = { ...joining.properties.order!, asked: () => false };
    const unasked = { ...joining, properties: { order } };
    const results = [checkSync(unasked), ...(await checkWithThree(unasked, {}, { seed: 1 }))];
    expect(results.map(({ verdict }) => verdict)).toEqual(Array(4).fill('unknown'));
  });

  it('report the states that the maximum depth leaves unexpanded', async () => {
    const [result] = await checkWithThree(joining, { depthMax: 2 });
    expect(result).toMatchObject({ verdict: 'holds in bounds', frontier: 3 });
  });

  it('find the same as one in random protocols, whichever of them are killed', async () => {
    const killAfter = fc.array(fc.integer({ min: 1, max: 40 }), { maxLength: 3 });
    await fc.assert(
      fc.property(protocolSketch, fc.nat(), killAfter, async (sketch, seed, kills) => {
        const protocol = protocolFromSketch(sketch);
        const options = { depthMax: depthWithin(protocol, 100), keepGoing: true };
        const alone = comparable(checkSync(protocol, options));
        const results = await checkWithThree(protocol, options, { seed, killAfter: kills });
        expect(results.map(comparable)).toEqual([alone, alone, alone]);
      }),
      { seed: 24, numRuns: 25 },
    );
  });

  it.each(['ping-pong', 'two-phase-commit-abstract', 'leader-lease', 'zookeeper-lock'])(
    'find the same as one, although one of them is killed: %s',
    async (name) => {
      const options = { size: 'tiny', keepGoing: true };
      const alone = comparable(checkSync(specOf(name), options));
      const results = await checkWithThree(specOf(name), options, { killAfter: [1, 9, 30, 70] });
      expect(results.map(comparable)).toEqual([alone, alone, alone]);
    },
  );

  it.each(['redis-lock', 'two-phase-commit', 'paxos'])(
    'merge symmetric processes as one does: %s',
    async (name) => {
      const options = { size: 'tiny', keepGoing: true, symmetry: true };
      const alone = comparable(checkSync(specOf(name), options));
      const results = await checkWithThree(specOf(name), options, { killAfter: [20] });
      expect(results.map(comparable)).toEqual([alone, alone, alone]);
    },
  );

  it('find a shortest counterexample', async () => {
    const options = { size: 'tiny', mutation: 'no-recheck' };
    const lengthOf = ({ properties }: ReturnType<typeof comparable>) =>
      properties.find(({ verdict }) => verdict === 'violated')?.length;
    const alone = comparable(checkSync(specOf('etcd-lock'), options));
    const results = await checkWithThree(specOf('etcd-lock'), options);
    expect(lengthOf(alone)).toBeGreaterThan(0);
    for (const result of results) expect(lengthOf(comparable(result))).toBe(lengthOf(alone));
  });

  it.each([
    ['a chart', 3, 9, 'FL203'],
    ['a property', 9, 2, 'FL302'],
  ])('report an error in %s with a shortest path', async (_, chartMax, propertyMax, code) => {
    const counter = counterTo(chartMax, propertyMax);
    const errorOf = async (checked: () => Promise<unknown>) => {
      const error = await checked().then(
        () => undefined,
        (reason: unknown) => reason,
      );
      expect(error).toBeInstanceOf(SpecError);
      const { message, trace } = error as SpecError;
      return { message, steps: trace.steps.length };
    };
    const alone = await errorOf(() => check(counter));
    expect(alone.message).toContain(code);
    expect(await errorOf(() => checkWithThree(counter, {}))).toEqual(alone);
  });

  it('end together when one of them has no more memory', async () => {
    const options = { size: 'small', bytesMax: 1_000_000 };
    const results = await checkWithThree(specOf('two-phase-commit'), options);
    expect(results.map(({ ending, verdict }) => [ending, verdict])).toEqual(
      Array(3).fill(['bytesMax', 'unknown']),
    );
    const { distinctStates } = results[0]!;
    expect(results.map((result) => result.distinctStates)).toEqual(Array(3).fill(distinctStates));
  });

  it('refuse only the process that checks another model', async () => {
    const broker = new MemoryBroker(2, 1);
    const start = (shard: number, size: string) => {
      const link = broker.connect(shard);
      return checkTogether(specOf('ping-pong'), { size, link, digest: String });
    };
    const first = start(0, 'tiny');
    await expect(start(1, 'small')).rejects.toThrow(/FL407.*the parameter "pongers" is different/);
    const alone = comparable(checkSync(specOf('ping-pong'), { size: 'tiny' }));
    expect((await Promise.all([first, start(1, 'tiny')])).map(comparable)).toEqual([alone, alone]);
  });

  it('notice when another process takes over their shard', async () => {
    const broker = new MemoryBroker(2, 1);
    const start = (shard: number) =>
      checkTogether(specOf('ping-pong'), { link: broker.connect(shard), digest: String });
    await expect(Promise.all([start(0), start(0)])).rejects.toThrow(
      'has taken over its part of the search (shard 1)',
    );
  });
});

/**
 * Two counters. The chart throws an error when it would exceed a number, and the property when it
 * sees another.
 */
function counterTo(chartMax: number, propertyMax: number): Protocol {
  const chart = setup({
    types: { context: {} as { count: number }, events: {} as { type: 'next' } },
  }).createMachine({
    context: { count: 0 },
    on: {
      next: {
        guard: ({ context }) => context.count < 5,
        actions: assign(({ context: { count } }) => {
          if (count === chartMax) throw new Error('The counter is full.');
          return { count: count + 1 };
        }),
      },
    },
  });
  return defineProtocol({
    id: 'counters',
    title: 'Counters',
    roles: () => ({ counter: role(chart, { count: 2, stimuli: [{ type: 'next' }] }) }),
    properties: ({ invariant }) => ({
      isShort: invariant('no counter is long', (view) =>
        view.processes.every(({ context: { count } }) => {
          if (count === propertyMax) throw new Error('The counter is long.');
          return true;
        }),
      ),
    }),
  });
}

it('Three processes notice that time stops', async () => {
  const busy = createMachine({
    initial: 'a',
    after: { 1: {} },
    states: { a: { after: { 0: 'b' } }, b: { after: { 0: 'a' } } },
  });
  const protocol = defineProtocol({
    id: 'busy',
    time: { timeouts: 'timed' },
    roles: () => ({ busy: role(busy) }),
    properties: ({ invariant }) => ({ any: invariant('anything goes', () => true) }),
  });
  const results = await checkWithThree(protocol, {}, {});
  expect(results.map(({ verdict }) => verdict)).toEqual(['unknown', 'unknown', 'unknown']);
});
