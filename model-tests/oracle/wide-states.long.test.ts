import { checkSync, defineProtocol, role, type Protocol } from '#faultline';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { assign, emit, setup } from 'xstate';
import { findingsOf } from './comparison.ts';
import { naiveSearch } from './naive-search.ts';

/** A ring in which a token counts its visits. Its states are too wide for one code of a `TestTable`. */
interface Ring {
  readonly size: number;
  /** The process that may forget a visit, counted from the last one. */
  readonly forgetful: number;
  /** It does so only when it has the token for this time. */
  readonly at: number;
  /** Properties read the second state, or the second half of the processes, only after this many visits. */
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
  it('change no answer for wide states, also if a property reads the second state late', () => {
    const verdicts: string[] = [];
    fc.assert(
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
