import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import { send } from '../../protocol/send.ts';
import { modelOf } from '../../protocol/model.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role, type Sent } from '../../protocol/role.ts';
import { begin, branchOf, selectedNode, tipsOf, type Run } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import { ModelStepper } from '../../traces/simulation/stepper.ts';
import { swapped } from './swap.ts';

/** Tells the other one of each step. */
const teller = setup({
  types: {
    input: {} as { readonly other: string },
    context: {} as { readonly other: string },
    events: {} as { readonly type: 'step' | 'hello' },
    emitted: {} as Sent<{ readonly type: 'hello' }>,
  },
  actions: { tell: send(({ context }) => context.other, { type: 'hello' }) },
}).createMachine({
  context: ({ input }) => input,
  on: { step: { actions: 'tell' }, hello: {} },
});

const tellers = {
  id: 'tellers',
  title: 'Tellers',
  roles: () => ({
    left: role(teller, { input: { other: 'right' }, stimuli: [{ type: 'step' }] }),
    right: role(teller, { input: { other: 'left' }, stimuli: [{ type: 'step' }] }),
  }),
  network: { order: 'unordered', loss: { max: 1 } },
} as const;

const talking = new ModelStepper(modelOf(defineProtocol(tellers)));

function after(stepper: ModelStepper, ...labels: readonly string[]): Run {
  const { session, steps } = follow(begin(stepper), { steps: labels });
  expect(steps).toBe(labels.length);
  return session;
}

const labelsOf = (session: Run) => branchOf(session).flatMap(({ taken }) => taken?.label ?? []);

describe('swapped', () => {
  const left = 'stimulus step at left';
  const right = 'stimulus step at right';
  const arrives = 'deliver hello left → right';

  it('swaps two independent steps in a branch that ends in the same state', () => {
    const session = after(talking, left, right, arrives);
    const swap = swapped(session, 2);
    if (swap.kind === 'refused') throw new Error(swap.because);
    const other = swap.make();
    expect(labelsOf(other)).toEqual([right, left, arrives]);
    expect(selectedNode(other).depth).toBe(2);
    expect(tipsOf(other)).toHaveLength(2);
    expect(talking.record(branchOf(other).at(-1)?.slots as Int32Array)).toEqual(
      talking.record(branchOf(session).at(-1)?.slots as Int32Array),
    );
    // Back again leads to what was there, and adds nothing.
    const back = swapped(other, 2);
    if (back.kind === 'refused') throw new Error(back.because);
    expect([back.make().tip, back.make().nodes.length]).toEqual([session.tip, other.nodes.length]);
  });

  it('rejects steps of which one causes the other, and steps that the model does not allow', () => {
    const because = (stepper: ModelStepper, ...labels: readonly string[]) => {
      const swap = swapped(after(stepper, ...labels), labels.length);
      return swap.kind === 'refused' ? swap.because : 'possible';
    };
    expect(because(talking, left)).toBe('there is no step before it');
    expect(because(talking, left, arrives)).toBe('its message was sent by the step before');
    expect(because(talking, left, 'drop hello left → right')).toBe(
      'its message was sent by the step before',
    );
    expect(because(talking, left, right, arrives)).toBe(
      'both happen at right, one after the other',
    );
    const crash = { max: 2, atOnce: 1, restart: true };
    const oneDown = new ModelStepper(modelOf(defineProtocol({ ...tellers, faults: { crash } })));
    expect(because(oneDown, 'crash left', 'restart left', 'crash right')).toBe(
      'it cannot happen before step 2 in this model',
    );
  });
});
