import { describe, expect, it } from 'vitest';
import { inFlightPicture } from '../../report/network/network-picture.ts';
import { stagedStep, travelerOf } from '../../report/network/network-step.ts';
import type { StateRecord } from '../../engine/system/view.ts';
import { setup } from 'xstate';
import { modelOf } from '../../protocol/model.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role, type Sent } from '../../protocol/role.ts';
import { reply, send } from '../../protocol/send.ts';
import { ModelStepper } from '../../traces/simulation/stepper.ts';
import { clearStepTo, stagedStepTo } from './stage.ts';
import { begin, selectedNode } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';

const ask = { type: 'ask', from: 'a', to: 'b' };
const answer = { type: 'answer', from: 'b', to: 'a' };

/** Two processes, of which b is in a state. */
function state(of: string | null, ...messages: StateRecord['messages']): StateRecord {
  const idle = { role: 'peer', alive: true, context: {}, timers: [], state: 'idle' };
  return {
    processes: [
      { ...idle, id: 'a' },
      { ...idle, id: 'b', state: of, alive: of !== null },
    ],
    messages,
  };
}

const delivery = { kind: 'deliver', process: 'b', from: 'a', message: { type: 'ask' } } as const;

describe('stagedStep', () => {
  it('has the cause first, then the change, then the messages sent', () => {
    const before = state('idle', ask, answer);
    const step = stagedStep(delivery, before, state('busy', answer, answer));
    expect(step.beats).toEqual(['cause', 'change', 'sending']);
    expect([...step.changed]).toEqual(['b']);
    // Of two equal messages, one was there before.
    expect([...step.sent]).toEqual([1]);
  });

  it('has only the beats in which something happens', () => {
    const beatsOf = (...step: Parameters<typeof stagedStep>) => stagedStep(...step).beats;
    expect(beatsOf(delivery, state('idle', ask), state('idle'))).toEqual(['cause']);
    const crash = { kind: 'crash', process: 'b' } as const;
    expect(beatsOf(crash, state('idle'), state(null))).toEqual(['change']);
    const partition = { kind: 'partition', groups: [['a'], ['b']], oneWay: false } as const;
    expect(beatsOf(partition, state('idle'), state('idle'))).toEqual(['change']);
    expect(beatsOf({ kind: 'tick' }, state('idle'), state('idle'))).toEqual([]);
  });
});

describe('travelerOf', () => {
  const before = state('idle', answer, ask);
  const picture = inFlightPicture(before);
  const envelope = picture.channels.find(({ to }) => to === 'b')?.envelopes[0];
  const from = envelope && {
    x: envelope.x + envelope.width / 2,
    y: envelope.y + envelope.height / 2,
  };

  it('leads from the place of a message to its receiver', () => {
    const traveler = travelerOf(stagedStep(delivery, before, state('busy', answer)), picture);
    expect(traveler).toMatchObject({ text: 'ask', from, isLost: false });
    // It ends beside the receiver, b, which is on the right, and covers nothing of it.
    const [, receiver] = picture.processes;
    expect(traveler?.to.x).toBeGreaterThan(from?.x ?? Infinity);
    expect(traveler?.to.x).toBeLessThan(receiver?.x ?? 0);
  });

  it('lets a lost message fall', () => {
    const drop = { ...delivery, kind: 'drop' } as const;
    const traveler = travelerOf(stagedStep(drop, before, state('idle', answer)), picture);
    expect(traveler).toMatchObject({ from, to: { x: from?.x }, isLost: true });
    expect(traveler?.to.y).toBeGreaterThan(from?.y ?? Infinity);
  });

  it('brings a timeout from the middle of the picture, and nothing for a crash', () => {
    const timeout = { kind: 'timeout', process: 'b', timer: 'retry' } as const;
    const traveler = travelerOf(stagedStep(timeout, before, before), picture);
    expect(traveler?.text).toBe('timeout retry');
    expect(traveler?.from.x).toBe(traveler?.to.x);
    expect(traveler?.from.y).not.toBe(traveler?.to.y);
    const crash = { kind: 'crash', process: 'b' } as const;
    expect(travelerOf(stagedStep(crash, before, before), picture)).toBeUndefined();
  });
});

/** One process asks twice, and the other one answers. The network keeps all messages. */
const asking = defineProtocol({
  id: 'asking',
  title: 'Asking',
  roles: () => ({
    a: role(
      setup({
        types: {
          events: {} as { type: 'first' | 'second' | 'answer' },
          emitted: {} as Sent<{ type: 'ask' | 'again' }>,
        },
        actions: { ask: send('b', { type: 'ask' }), again: send('b', { type: 'again' }) },
      }).createMachine({
        initial: 'idle',
        states: {
          idle: { on: { first: { target: 'asked', actions: 'ask' } } },
          asked: { on: { second: { target: 'done', actions: 'again' } } },
          done: {},
        },
      }),
      { stimuli: [{ type: 'first' }, { type: 'second' }] },
    ),
    b: role(
      setup({
        types: { events: {} as { type: 'ask' | 'again' }, emitted: {} as Sent<{ type: 'answer' }> },
        actions: { answer: reply({ type: 'answer' }) },
      }).createMachine({ initial: 'up', states: { up: { on: { ask: { actions: 'answer' } } } } }),
    ),
  }),
  network: { order: 'set', delivery: 'keeps' },
});

describe('clearStepTo', () => {
  const stepper = new ModelStepper(modelOf(asking, {}));
  const messagesAfter = (step: typeof stagedStepTo, ...labels: readonly string[]) => {
    const { session, steps } = follow(begin(stepper), { steps: labels });
    expect(steps).toBe(labels.length);
    const { before, after } = step(selectedNode(session)) ?? {};
    return [before, after].map((state) => state?.messages.map(({ type }) => type).sort());
  };

  it('leaves out messages that were delivered, but not the one that is delivered now', () => {
    const labels = ['stimulus first at a', 'deliver ask a → b', 'stimulus second at a'];
    expect(messagesAfter(stagedStepTo, ...labels)[1]).toEqual(['again', 'answer', 'ask']);
    expect(messagesAfter(clearStepTo, ...labels)).toEqual([['answer'], ['again', 'answer']]);
    expect(messagesAfter(clearStepTo, ...labels.slice(0, 2))).toEqual([['ask'], ['answer']]);
  });
});
