import { checkSync, defineProtocol, role, type Protocol } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { assign, emit, enqueueActions, setup } from 'xstate';
import { findingsOf } from './comparison.ts';
import { naiveSearch } from './naive-search.ts';

/**
 * A ring in which a token counts its visits. Its states are too wide for one code of a `TestTable`.
 */
interface Ring {
  readonly size: number;
  /** The process that may forget a visit, counted from the last one. */
  readonly forgetful: number;
  /** It does so only when it has the token for this time. */
  readonly at: number;
  /**
   * Properties read the second state, or the second half of the processes, only after this many
   * visits.
   */
  readonly late: number;
  /** The number of tests before results are stored. */
  readonly testsMin: number;
}

const laps = 4;

const ring: fc.Arbitrary<Ring> = fc.record({
  size: fc.integer({ min: 6, max: 16 }),
  forgetful: fc.nat({ max: 5 }),
  at: fc.integer({ min: 2, max: laps }),
  late: fc.integer({ min: 2, max: laps + 1 }),
  testsMin: fc.constantFrom(0, 1, 5, 20),
});

function protocolOf({ size, forgetful, at, late }: Ring): Protocol {
  const node = setup({
    types: { input: {} as { index: number }, context: {} as { index: number; visits: number } },
  }).createMachine({
    context: ({ input: { index } }) => ({ index, visits: 0 }),
    initial: 'starting',
    states: {
      starting: {
        always: [{ guard: ({ context }) => context.index === 0, target: 'holding' }, 'waiting'],
      },
      waiting: {
        on: { token: { guard: ({ context }) => context.visits < laps, target: 'holding' } },
      },
      holding: {
        entry: assign({ visits: ({ context }) => context.visits + 1 }),
        on: {
          pass: {
            target: 'waiting',
            actions: emit(({ context }) => ({
              type: 'token',
              to: `node${((context.index + 1) % size) + 1}`,
            })),
          },
          forget: {
            guard: ({ context }) => context.index === size - 1 - forgetful && context.visits === at,
            target: 'gone',
            actions: assign({ visits: ({ context }) => context.visits - 1 }),
          },
        },
      },
      gone: {},
    },
  });
  return defineProtocol({
    id: 'ring',
    roles: () => ({
      node: role(node, {
        count: size,
        input: ({ index }) => ({ index }),
        stimuli: ['pass', 'forget'],
      }),
    }),
    properties: ({ invariant, stepInvariant }) => {
      type View = Parameters<Parameters<typeof invariant>[1]>[0];
      const visitsIn = (view: View) => view.all('node').map(({ context }) => context.visits);
      const last = size - 1 - forgetful;
      return {
        kept: stepInvariant('no visit is forgotten', (before, after) => {
          const visits = visitsIn(before);
          return visits[last]! < late || visitsIn(after)[last]! >= visits[last]!;
        }),
        stays: invariant('no process leaves', (view) => {
          return visitsIn(view)[0]! < late || !view.all('node')[last]!.matches('gone');
        }),
      };
    },
  });
}

describe('Stored results of properties', () => {
  it('change no answer for wide states, also if a property reads the second state late', async () => {
    const verdicts: string[] = [];
    await fc.assert(
      fc.property(ring, (sketch) => {
        const protocol = protocolOf(sketch);
        const shape = { stateBits: 8, tableBits: 6, testsMin: sketch.testsMin };
        const found = findingsOf(checkSync(protocol, { keepGoing: true, shape }));
        expect(found).toEqual(naiveSearch(protocol, Infinity));
        verdicts.push(found.properties.kept!.verdict);
      }),
      { seed: 44, numRuns: 30 },
    );
    expect(new Set(verdicts)).toEqual(new Set(['holds', 'violated']));
  });
});

describe('Committed entries of a chain', () => {
  interface Replica {
    readonly next: string | undefined;
    readonly log: readonly string[];
    readonly commit: number;
  }
  const replica = setup({
    types: {
      input: {} as Pick<Replica, 'next'>,
      context: {} as Replica,
      events: {} as { type: 'append'; value: string } | { type: 'reconfigure' },
      emitted: {} as { type: 'append'; value: string; to: string },
    },
  }).createMachine({
    context: ({ input }) => ({ ...input, log: [], commit: 0 }),
    on: {
      append: {
        guard: ({ context }) => context.log.length < 4,
        actions: enqueueActions(({ context: { log, next }, event: { value }, enqueue }) => {
          const commit = next === undefined && log.length === 3 ? 4 : 0;
          enqueue.assign({ log: [...log, value], commit });
          if (next !== undefined) enqueue.emit({ type: 'append', value, to: next });
        }),
      },
      reconfigure: {
        guard: ({ context }) => context.commit > 0,
        actions: assign({ commit: 0, log: ({ context }) => context.log.slice(0, -1) }),
      },
    },
  });

  it.each([3, 4, 5])('are found to be dropped by the tail, with %i replicas', (count) => {
    const writes = ['a', 'b'].map((value) => ({ type: 'append' as const, value }));
    const protocol = defineProtocol({
      id: 'chain',
      network: { order: 'fifo' },
      roles: () => ({
        head: role(replica, { input: { next: 'replica1' }, stimuli: writes }),
        replica: role(replica, {
          count,
          input: ({ index }) => ({ next: index + 1 < count ? `replica${index + 2}` : 'tail' }),
        }),
        tail: role(replica, { input: { next: undefined }, stimuli: ['reconfigure'] }),
      }),
      properties: ({ stepInvariant }) => ({
        kept: stepInvariant('committed entries stay', (before, after) =>
          before.processes.every(({ context }, process) => {
            const { log, commit } = context as Replica;
            const now = after.processes[process]!.context as Replica;
            return log.slice(0, commit).every((entry, at) => now.log[at] === entry);
          }),
        ),
      }),
    });
    // Four entries pass through all processes, and then the tail drops one.
    expect(checkSync(protocol).properties[0]?.trace?.steps).toHaveLength(4 * (count + 2) + 1);
  });
});
