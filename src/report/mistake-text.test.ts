import { describe, expect, it } from 'vitest';
import { assign, createMachine, type AnyStateMachine } from 'xstate';
import { modelOf, type ModelChoices } from '../protocol/model.ts';
import { defineProtocol } from '../protocol/protocol.ts';
import { role } from '../protocol/role.ts';
import { send } from '../protocol/send.ts';
import { firstMistake } from '../traces/simulation/mistake.ts';
import { tipOf } from '../traces/simulation/run.ts';
import { runOfScript } from '../traces/simulation/script.ts';
import { ModelStepper } from '../traces/simulation/stepper.ts';
import { mistakeText } from './mistake-text.ts';

const tell = (type: string, fields = {}) => send('bank', { type, ...fields });
const order = { sum: 5, items: [{ id: 1 }, { id: 2 }] };
const count = assign({ paid: 1 });
const reserve = tell('reserve');
const charge = tell('charge', order);

/** The correct shop, apart from the given parts. */
function shop({
  context = {},
  actions = [count, reserve, charge] as readonly unknown[],
  waiting = {},
} = {}): AnyStateMachine {
  return createMachine({
    context: ({ input }: { input?: { recovered?: object } }) => ({
      paid: 0,
      ...context,
      ...input?.recovered,
    }),
    initial: 'idle',
    states: {
      idle: { on: { buy: { target: 'waiting', actions } } },
      waiting: { after: { 100: 'idle' }, on: { cancel: 'idle' }, ...waiting },
    },
  } as never);
}

const bank = createMachine({
  context: { last: '' },
  on: { '*': { actions: assign({ last: ({ event }) => event.type }) } },
});

function mistakeOf(mutation: object, steps: string[], stuckFrom?: number, choices?: ModelChoices) {
  const protocol = defineProtocol({
    id: 'shop',
    roles: () => ({
      shop: role(shop(), { stimuli: [{ type: 'buy' }, { type: 'cancel' }], durable: ['paid'] }),
      bank: role(bank),
    }),
    network: { order: 'fifo' },
    faults: { crash: { max: 1, restart: true } },
    properties: ({ invariant }) => ({
      up: invariant('it is up', (view) => view.process('shop').alive),
    }),
    mutations: { bug: { says: 'a bug', violates: 'up', ...mutation } },
  });
  const model = modelOf(protocol, { ...choices, mutation: 'bug' });
  const end = tipOf(runOfScript(new ModelStepper(model), { model: {}, steps }));
  const mistake = firstMistake(end, stuckFrom);
  return mistake && mistakeText(mistake, model);
}

const broken = (parts: Parameters<typeof shop>[0]) => ({ charts: { shop: () => shop(parts) } });
const buy = 'stimulus buy at shop';
const drop = 'drop reserve shop → bank';

describe('the first mistake of a mutation', () => {
  it.each([
    ['have paid=1, not 0', { actions: [reserve, charge] }],
    ['have paid=1, not "1"', { actions: [assign({ paid: '1' }), reserve, charge] }],
    ['send charge to bank', { actions: [count, reserve] }],
    ['not send refund to bank', { actions: [count, reserve, charge, tell('refund')] }],
    [
      'send charge(sum=5) instead of charge(sum=6)',
      { actions: [count, reserve, tell('charge', { ...order, sum: 6 })] },
    ],
    ['send charge instead of charge 2 times', { actions: [count, reserve, charge, charge] }],
    [
      'send reserve and then charge instead of charge and then reserve',
      { actions: [count, charge, reserve] },
    ],
    ['be in the state waiting, not idle', { waiting: { always: 'idle' } }],
    ['have the timer 100 running', { waiting: { after: {} } }],
  ])('says that the correct chart would %s', (text, parts) => {
    expect(mistakeOf(broken(parts), [buy, 'crash bank'])).toBe(
      `mistake in step 1: a correct shop would ${text}`,
    );
  });

  it.each([
    ['items.1.id=2', 'items.1.id=3', [{ id: 1 }, { id: 3 }]],
    ['items.length=2', 'items.length=0', []],
  ])('names the part of a message that differs: %s', (should, is, items) => {
    const actions = [count, reserve, tell('charge', { ...order, items })];
    expect(mistakeOf(broken({ actions }), [buy])).toContain(
      `charge(${should}) instead of charge(${is})`,
    );
  });

  it('can be in the initial state', () => {
    expect(mistakeOf(broken({ context: { paid: 2 } }), [buy])).toBe(
      'mistake at the start: a correct shop would have paid=0, not 2',
    );
  });

  it('is the use of an added timer, and not its start or an added field', () => {
    const hasty = broken({ context: { tries: 0 }, waiting: { after: { 5: 'idle', 100: 'idle' } } });
    expect(mistakeOf(hasty, [buy])).toBeUndefined();
    expect(mistakeOf(hasty, [buy, 'timeout 5 at shop'])).toBe(
      "mistake in step 2: a correct shop wouldn't time out here",
    );
  });

  it.each([
    ['a missing timer', { after: {} }],
    ['an added substate', { initial: 'inner', states: { inner: {} } }],
  ])('is not %s that plays no part', (_, parts) => {
    const waiting = { ...parts, on: { cancel: { target: 'idle', actions: charge } } };
    expect(mistakeOf(broken({ waiting }), [buy, 'stimulus cancel at shop'])).toBe(
      'mistake in step 2: a correct shop would not send charge to bank',
    );
  });

  it('is not guessed if the mutation counts time in another way', () => {
    expect(mistakeOf({ time: { timeouts: 'timed', tick: 100 } }, [buy, 'tick'])).toBeUndefined();
  });

  it('is the crash that loses a field which should be durable', () => {
    expect(mistakeOf({ durable: { shop: [] } }, [buy, 'crash shop', 'restart shop'])).toBe(
      'mistake in step 2: a correct shop would restart with paid=1, not 0',
    );
  });

  it('is a missing step only in a run that is stuck', () => {
    const deaf = broken({ waiting: { on: {} } });
    expect(mistakeOf(deaf, [buy])).toBeUndefined();
    expect(mistakeOf(deaf, [buy], 1)).toBe(
      'mistake after step 1: the correct chart could go on: shop: event cancel',
    );
  });

  it('is a fault only if the mutation adds it and leaves the charts alone', () => {
    const network = { order: 'fifo', loss: { max: 1 } } as const;
    expect(mistakeOf({ network }, [buy, drop])).toBe(
      "mistake in step 2: the protocol isn't designed for this loss of a message",
    );
    expect(mistakeOf({ network, ...broken({}) }, [buy, drop])).toBeUndefined();
    const pauses = { faults: { pause: { max: 1 } } };
    expect(mistakeOf(pauses, [buy, drop, 'pause bank'], undefined, { network })).toMatch(
      /^mistake in step 3/,
    );
  });
});
