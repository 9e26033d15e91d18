import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { defineProtocol } from '../protocol/protocol.ts';
import { role } from '../protocol/role.ts';
import { check, checkSync } from './check.ts';
import { durationMsOf } from './durations.ts';
import type { CheckOptions } from '../searches/options.ts';

function counting(limit: number) {
  const chart = createMachine({
    context: { count: 0 },
    on: {
      add: {
        guard: ({ context }) => context.count < limit,
        actions: assign({ count: ({ context }) => context.count + 1 }),
      },
    },
  });
  return defineProtocol({
    id: 'counting',
    roles: () => ({ node: role(chart, { stimuli: ['add'] }) }),
    properties: ({ invariant }) => ({
      positive: invariant('it is 0 or more', (view) => view.process('node').context.count >= 0),
      small: invariant('it is not 2', (view) => view.process('node').context.count !== 2),
    }),
  });
}

const endless = { only: ['positive'], search: 'breadth-first' } as const;

describe('The options of a check', () => {
  it.each([
    [{ statesMax: NaN }, '"statesMax" is NaN, which is not valid. Fix: give a number of states'],
    [{ bytesMax: '1KB' }, '"bytesMax" is "1KB", which is not valid. Fix: give a number of bytes'],
    [{ depthMax: -1 }, '"depthMax" is -1'],
    [{ workers: 1.5 }, "give a number of threads, 1 or more, or 'auto'"],
    [{ timeMax: 'soon' }, "give a number of milliseconds, or a text such as '30s'"],
    [{ search: 'plain' }, "give 'auto', 'breadth-first' or 'depth-first'"],
    [{ keepGoing: 'yes' }, 'give true or false'],
    [
      { only: [] },
      `name a property, as in ['positive'], or leave out "only" to check all properties`,
    ],
    [{ only: 'small' }, "write a list of names, such as ['positive']"],
    [{ only: ['smal'] }, 'did you mean "small"?'],
  ])('reject %j', (options, text) => {
    const run = () => checkSync(counting(3), options as CheckOptions);
    expect(run).toThrow(new RegExp(text.replace(/[[\].?]/g, '\\$&').replace(' Fix', '\\s+Fix')));
  });

  it('select properties', () => {
    const { verdict, properties } = checkSync(counting(3), { only: ['positive'], workers: 2 });
    expect([verdict, properties.map(({ name }) => name)]).toEqual(['holds', ['positive']]);
  });

  it('end a check when its time is up', () => {
    const result = checkSync(counting(Infinity), { ...endless, timeMax: '20ms' });
    expect(result).toMatchObject({ verdict: 'unknown', ending: 'interrupted', isTimeUp: true });
  });

  it('let a timer abort a check', async () => {
    const result = await check(counting(Infinity), { ...endless, signal: AbortSignal.timeout(5) });
    expect([result.verdict, result.ending, result.isTimeUp]).toEqual([
      'unknown',
      'interrupted',
      undefined,
    ]);
  });
});

it('A duration needs a unit', () => {
  const texts = ['30s', '1.5m', '1_500ms', '2h', '30', 's', '-1s'];
  expect(texts.map(durationMsOf)).toEqual([
    30_000,
    90_000,
    1500,
    7_200_000,
    undefined,
    undefined,
    undefined,
  ]);
});
