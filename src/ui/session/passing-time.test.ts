import { setup } from 'xstate';
import { describe, expect, it } from 'vitest';
import { modelOf } from '../../protocol/model.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role, type Received, type Sent } from '../../protocol/role.ts';
import { begin, selectedNode, take } from '../../run/run.ts';
import { reply, send } from '../../authoring/send.ts';
import { ModelStepper } from '../../run/stepper.ts';
import { Random } from '../../walk/random-walk.ts';
import { PassingTime } from './passing-time.ts';

/** A client asks, and gives up if there is no answer. Then the server sends a heartbeat forever. */
const asking = defineProtocol({
  id: 'asking',
  title: 'Asking',
  roles: () => ({
    client: role(
      setup({
        types: {
          events: {} as Received<{ type: 'answer' }> | { type: 'start' },
          emitted: {} as Sent<{ type: 'ask' }>,
        },
        actions: { ask: send('server', { type: 'ask' }) },
        delays: { patience: 500 },
      }).createMachine({
        initial: 'idle',
        states: {
          idle: { on: { start: { target: 'waiting', actions: 'ask' } } },
          waiting: { on: { answer: 'done' }, after: { patience: 'givenUp' } },
          done: {},
          givenUp: {},
        },
      }),
      { stimuli: [{ type: 'start' }] },
    ),
    server: role(
      setup({
        types: {
          events: {} as Received<{ type: 'ask' }>,
          emitted: {} as Sent<{ type: 'answer' }>,
        },
        actions: { answer: reply({ type: 'answer' }) },
        delays: { heartbeat: 100 },
      }).createMachine({
        initial: 'up',
        states: {
          up: {
            on: { ask: { actions: 'answer' } },
            after: { heartbeat: { target: 'up', reenter: true } },
          },
        },
      }),
    ),
  }),
  faults: { crash: { max: 1 } },
  properties: ({ invariant }) => ({ fine: invariant('all is fine', () => true) }),
});

/** The labels of the steps until everything is quiet. */
function labelsWith(
  seed: number,
  isDelayed?: Parameters<PassingTime['next']>[1],
): readonly string[] {
  const random = new Random(seed);
  const time = new PassingTime(() => random.fraction());
  let session = begin(new ModelStepper(modelOf(asking, {})));
  const labels: string[] = [];
  for (;;) {
    const here = selectedNode(session);
    const choice = time.next(here, isDelayed);
    const taken = choice === undefined ? undefined : here.enabled[choice];
    if (choice === undefined || taken === undefined) return labels;
    labels.push(taken.label);
    session = take(session, choice, taken);
  }
}

describe('PassingTime', () => {
  it('delivers messages before timers fire, without failures, until only heartbeats are left', () => {
    for (const seed of [1, 2, 3, 4, 5]) {
      expect(labelsWith(seed)).toEqual([
        'stimulus start at client',
        'deliver ask client → server',
        'deliver answer server → client',
      ]);
    }
  });

  it('lets the client give up while an answer is delayed', () => {
    expect(
      labelsWith(1, (action) => action.kind === 'deliver' && action.process === 'client'),
    ).toEqual([
      'stimulus start at client',
      'deliver ask client → server',
      'timeout patience at client',
    ]);
  });
});
