import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine } from 'xstate';
import { boolean, checkSync, defineProtocol, role } from '../../index.ts';
import { wordedDoubts } from '../../report/worded.fixture.ts';
import { expectHolds } from '../../testing/expect-holds.ts';
import { mistakesIn } from './mistakes.fixture.ts';

const shop = createMachine({
  context: (): { stock: number; isClosed?: boolean; stocks?: number } => ({ stock: 2 }),
  on: {
    buy: { actions: assign({ stock: ({ context }) => context.stock - 1 }) },
    count: { guard: () => false, actions: assign({ stocks: 1 }) },
    close: { actions: assign({ isClosed: true }) },
  },
});

type Untyped = Readonly<Record<string, unknown>> & { context: Readonly<Record<string, number>> };

function shopWith(stimuli: (given: Untyped) => readonly string[]) {
  return defineProtocol({
    id: 'shop',
    roles: () => ({ shop: role(shop, { stimuli: stimuli as never }) }),
    properties: ({ invariant }) => ({
      stocked: invariant('stocked', (view) => view.process('shop').context.stock >= 0),
    }),
  });
}

const said = (protocol: ReturnType<typeof shopWith>) =>
  wordedDoubts(checkSync(protocol), ['vacuous']).map(({ text }) => text);

const subject = 'The function "stimuli" of role "shop"';
const unset = shopWith(({ context }) => (context.stocks! > 0 ? ['buy'] : []));
const cause = `${subject} never offered an event. It reads the key "stocks", which the context never has (did you mean "stock"?).`;

describe('A function stimuli', () => {
  it('is named with a key that is never set, and the verdict stays', () => {
    const result = checkSync(unset);
    expect([result.verdict, result.distinctStates]).toEqual(['holds', 1]);
    expect(said(unset)).toContain(cause);
  });

  it.each([
    ['a long timer', 3600],
    ['many ticks of a short timer', 1],
  ])('is not suspected of a misspelling if it waits for %s beyond the bound', (_, seconds) => {
    const oven = createMachine({
      context: { waited: 0 },
      initial: 'heating',
      states: {
        heating: {
          after: {
            [1000 * seconds]: {
              target: 'heating',
              reenter: true,
              actions: assign({ waited: ({ context }) => context.waited + seconds }),
            },
          },
          on: { serve: 'done' },
        },
        done: {},
      },
    });
    const protocol = defineProtocol({
      id: 'oven',
      roles: () => ({
        oven: role(oven, { stimuli: ({ context }) => (context.waited >= 3600 ? ['serve'] : []) }),
      }),
      time: { timeouts: 'timed', tick: 1000, horizon: 5 },
      properties: ({ invariant }) => ({
        isCounted: invariant('counts', (view) => view.process('oven').context.waited >= 0),
      }),
    });
    const doubts = wordedDoubts(checkSync(protocol), ['vacuous']);
    expect(doubts.map(({ text }) => text)).toContain(
      'The function "stimuli" of role "oven" never offered an event within the bound. If it only does so after a long wait or many steps, shorten them in the model.',
    );
  });

  it('makes expectHolds warn', () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    onTestFinished(() => warn.mockRestore());
    expectHolds(unset);
    expect(warn.mock.calls.join().replaceAll('\n', ' ')).toContain(cause);
  });

  it.each<[string, Parameters<typeof shopWith>[0], string]>([
    [
      'waits for a value that never comes',
      ({ context }) => (context.stock! > 2 ? ['buy'] : []),
      'never offered an event. Look for a misspelled key or a condition that is never true.',
    ],
    [
      'offers only some of its events',
      ({ context }) => (context.stocks! > 0 ? ['buy'] : ['close']),
      'reads the key "stocks", which the context never has (did you mean "stock"?), so it may offer too few events.',
    ],
  ])('is named if it %s', (_, stimuli, text) => {
    expect(said(shopWith(stimuli))).toContain(`${subject} ${text}`);
  });

  it.each<[string, Parameters<typeof shopWith>[0]]>([
    [
      '"stok", which no context of shop ever has. Fix: write "stock".',
      ({ context }) => (context.stok! > 0 ? ['buy'] : []),
    ],
    [
      '"left", which no context of shop',
      ({ context }) => (context.left! > 0 ? ['buy'] : ['close']),
    ],
    ['"state" of its argument', ({ state }) => (state === 'open' ? ['buy'] : [])],
  ])('is refused if it reads %s', (text, stimuli) => {
    expect(mistakesIn(checkSync(shopWith(stimuli)))).toContain(`[FL310] ${subject} reads ${text}`);
  });

  it('is not named if a parameter switches it off, or if its key appears later', () => {
    const later = shopWith(({ context }) => (context.isClosed ? [] : ['close']));
    const optional = defineProtocol({
      id: 'shop',
      parameters: { isOpen: boolean() },
      roles: ({ isOpen }) => ({ shop: role(shop, { stimuli: () => (isOpen ? ['close'] : []) }) }),
    });
    for (const fine of [optional, later]) {
      expect(checkSync(fine).coverage).not.toHaveProperty('unoffered');
    }
  });
});
