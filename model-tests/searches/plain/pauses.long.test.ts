import {
  check,
  checkSync,
  defineProtocol,
  role,
  walk,
  walkSync,
  type CheckResult,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, setup } from 'xstate';

/** Four counters in one chart. `onStep` is called by each guard, `onAsk` by the property. */
function counters(
  { onStep = () => undefined, onAsk = () => undefined }: Record<string, () => void>,
  sumMax = 12,
) {
  type Bump = { readonly type: 'bump'; readonly at: number };
  const chart = setup({
    types: { context: {} as { values: number[] }, events: {} as Bump },
  }).createMachine({
    context: { values: [0, 0, 0, 0] },
    on: {
      bump: {
        guard: ({ context, event }) => {
          onStep();
          return context.values[event.at]! < 3;
        },
        actions: assign({
          values: ({ context, event }) =>
            context.values.with(event.at, context.values[event.at]! + 1),
        }),
      },
    },
  });
  const stimuli = [0, 1, 2, 3].map((at): Bump => ({ type: 'bump', at }));
  return defineProtocol({
    id: 'counters',
    roles: () => ({ counters: role(chart, { stimuli }) }),
    constraint: (view) => view.process('counters').context.values[0]! < 3,
    properties: ({ invariant }) => ({
      small: invariant('the sum is small', (view) => {
        onAsk();
        return view.process('counters').context.values.reduce((sum, one) => sum + one) <= sumMax;
      }),
    }),
  });
}

function outcome({ verdict, distinctStates, generatedStates, depth, properties }: CheckResult) {
  return [verdict, distinctStates, generatedStates, depth, properties[0]?.trace?.steps];
}

describe('A search that pauses within its slices', () => {
  it.each([12, 7])('has the same result (sum up to %i)', async (sumMax) => {
    const protocol = counters({}, sumMax);
    const paused = await check(protocol, { isPauseDue: () => true });
    expect(outcome(paused)).toEqual(outcome(checkSync(protocol)));
  });

  it.each(['onStep', 'onAsk'])('stops within one state after a signal (%s)', async (hook) => {
    const signal = { aborted: false };
    let calls = 0;
    const count = () => {
      calls += 1;
      signal.aborted ||= calls === 200;
    };
    const result = await check(counters({ [hook]: count }), {
      signal,
      isPauseDue: () => signal.aborted,
    });
    expect(result.ending).toBe('interrupted');
    // A state has four steps, and each is computed at most three times.
    expect(calls).toBeLessThan(200 + 4 * 3);
  });

  it('takes the same walks', async () => {
    const protocol = counters({}, 7);
    const { steps, verdict } = walkSync(protocol);
    expect(await walk(protocol, { isPauseDue: () => true })).toMatchObject({ steps, verdict });
  });
});

describe('A state with thousands of successors', () => {
  it.each([
    ['many processes', 600, 1],
    ['many stimuli', 1, 9000],
  ])('is expanded: %s', (_, count, payloads) => {
    const node = createMachine({ initial: 'a', states: { a: { on: { go: 'b' } }, b: {} } });
    const stimuli = Array.from({ length: payloads }, (_, payload) => ({ type: 'go', payload }));
    const protocol = defineProtocol({
      id: 'wide',
      roles: () => ({ node: role(node, { count, stimuli }) }),
      properties: ({ invariant }) => ({ any: invariant('true', () => true) }),
    });
    const { distinctStates, generatedStates } = checkSync(protocol, { depthMax: 2 });
    expect([distinctStates, generatedStates]).toEqual([1 + count, 1 + count * payloads]);
  });
});
