import type { Protocol } from '#faultline';
import type { AnyStateMachine } from 'xstate';
import { describe, expect, it } from 'vitest';
import { expectConforms, liveActor } from '../../../src/testing/index.ts';
import { everySpec } from '../../support/every-spec.ts';
import { rolesThatTakeFewer, specsToRun } from './transitions.ts';

describe('The charts of the other specs as live actors', () => {
  it.each(specsToRun('others'))(
    'behave as explored, and take every transition: %s',
    async (_, protocol) => {
      expect(await rolesThatTakeFewer(protocol)).toEqual([]);
    },
  );
});

/**
 * Transitions that need more processes, a failure or an option are taken only in larger sizes. In
 * its first states, `large`, `five` and `full` take the same ones as `medium`, with more data.
 */
const otherSizes = everySpec.flatMap((protocol) =>
  Object.keys(protocol.sizes)
    .filter((size) => !['tiny', 'small', 'large', 'five', 'full'].includes(size))
    .map((size) => [protocol.id, size, protocol] as const),
);

describe('The charts of other sizes as live actors', () => {
  it.each(otherSizes)('behave as explored: %s, %s', async (_, size, protocol) => {
    const tested = await expectConforms(protocol, { size, statesMax: 4_000, stepsMax: 400 });
    expect(tested.map(({ steps }) => steps)).not.toContain(0);
  });
});

describe('A broken chart as a live actor', () => {
  it.each(everySpec.map((protocol) => [protocol.id, protocol] as const))(
    'behaves differently: %s',
    async (_, protocol) => {
      expect(await firstDifference(protocol)).toMatch(
        /^(It emits|Its state is|It starts the timers) /,
      );
    },
  );
});

type Alter = (chart: AnyStateMachine) => AnyStateMachine;

/**
 * Runs the charts of each mutation as live actors, and compares them with the original charts.
 *
 * @returns The first difference, or undefined if there is none.
 */
async function firstDifference(protocol: Protocol): Promise<string | undefined> {
  for (const { parameters, network, faults, time, charts } of Object.values(protocol.mutations)) {
    if (charts === undefined) continue;
    const alters: Readonly<Record<string, Alter | undefined>> = { ...charts };
    try {
      await expectConforms(protocol, {
        parameters,
        network,
        faults,
        time,
        statesMax: 2_000,
        implementation: ({ role, chart }) => liveActor(alters[role]?.(chart) ?? chart),
      });
    } catch (error) {
      return (error as Error).message;
    }
  }
  return undefined;
}
