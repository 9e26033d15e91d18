import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, enqueueActions } from 'xstate';
import { checkSync } from '../../check/check.ts';
import { propertiesFor, type Property } from '../../protocol/property.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { monitor } from '../../protocol/monitor.ts';
import { role } from '../../protocol/role.ts';
import type { View } from '../../protocol/view.ts';
import { checkJson } from '../../api/reports.ts';
import { wordedDoubts } from '../../report/worded.fixture.ts';
import type { CheckOptions } from '../../searches/options.ts';
import { mistakesIn } from './mistakes.fixture.ts';

const voter = createMachine({
  context: { epoch: 0, decided: null, log: [] },
  initial: 'idle',
  states: {
    idle: {
      on: {
        start: {
          target: 'voted',
          actions: [assign({ epoch: 1 }), emit({ type: 'withdraw', to: 'bank' })],
        },
      },
    },
    voted: {},
    broken: {
      entry: [assign({ epochs: 2 } as object), emit({ type: 'withdrawal', to: 'bank' })],
    },
  },
});

const bank = createMachine({
  context: {},
  on: { withdraw: { actions: assign({ late: true }) }, abort: {} },
});

const { invariant, stepInvariant, eventually, reachable } = propertiesFor();
const dataOf = (view: View, id: string) => view.process(id).context as Record<string, unknown>;

function checked(asked: Property, options?: CheckOptions) {
  const roles = () => ({
    voter: role(voter, { count: 2, stimuli: ['start'], symmetric: true }),
    bank: role(bank),
  });
  return checkSync(defineProtocol({ id: 'voting', roles, properties: { asked } }), options);
}

function said(asked: Property, options?: CheckOptions) {
  return wordedDoubts(checked(asked, options), ['vacuous']).map(({ text }) => text);
}

const always = (holds: (view: View) => boolean) => invariant('it holds', holds);
const sameTerm = always((view) => dataOf(view, 'voter1').epochs === dataOf(view, 'voter2').epochs);
const undecided = always((view) =>
  view.all('voter').every(({ id }) => dataOf(view, id).decided === null),
);

describe('A property that asks for what never occurs', () => {
  const noKey =
    'The property asked asks for the key "epochs", which no context of voter ever has. The nearest name is "epoch".';

  it.each<[string, Property]>([
    ['an invariant', sameTerm],
    [
      'one that also reads what changes',
      always((view) => dataOf(view, 'voter1').epoch !== dataOf(view, 'voter2').epochs),
    ],
    [
      'a step invariant',
      stepInvariant('it stays', (_: View, after: View) => !dataOf(after, 'voter1').epochs),
    ],
    ['a liveness property', eventually('it comes', (view: View) => !dataOf(view, 'voter1').epochs)],
    ['a goal', reachable('it can come', (view: View) => dataOf(view, 'voter1').epochs === 1)],
  ])('is told the key and the nearest one: %s', (_name, asked) => {
    expect(said(asked)).toEqual([noKey]);
  });

  it('is told with symmetry, too', () => {
    expect(said(sameTerm, { symmetry: true })).toEqual([noKey]);
  });

  it.each<[string, Property, CheckOptions?]>([
    [
      'reads "epohc", which no context of voter',
      always((view) => !dataOf(view, 'voter1').epohc),
      { symmetry: true },
    ],
    ['reads "epohc"', eventually('it comes', (view: View) => !dataOf(view, 'voter1').epohc)],
    ['reads "epohc"', reachable('it can come', (view: View) => dataOf(view, 'voter1').epohc === 1)],
    ['reads "epoch", which no context of bank', always((view) => dataOf(view, 'bank').epoch !== 1)],
    ['asks for the message "withdarw"', always((view) => view.inFlight('withdarw').length === 0)],
  ])('is refused if no chart has the name, and it %s', (text, asked, options) => {
    expect(mistakesIn(checked(asked, options))).toContain(`[FL310] The property asked ${text}`);
  });

  it('is told the type of message and the nearest one', () => {
    const asked = always((view) => view.inFlight('withdrawal').length !== view.messages.length + 1);
    expect(said(asked)).toEqual([
      'The property asked asks for the message type "withdrawal", which is never sent. The nearest name is "withdraw".',
    ]);
  });

  it('gets no other name for a message that a chart has a transition for', () => {
    expect(said(always((view) => view.inFlight('abort').length === 0))).toEqual([
      'The property asked asks for the message type "abort", which is never sent.',
    ]);
  });

  it('has the names in its JSON', () => {
    const [json] = checkJson(checked(sameTerm), { seconds: 0, spec: '' }).properties;
    expect(json?.missing).toEqual([
      { kind: 'key', name: 'epochs', of: ['voter'], nearest: 'epoch' },
    ]);
  });
});

describe('An invariant that forbids every change of its data', () => {
  const context = { revoked: false, isValid: true, errors: 0, error: null, sent: 0, unset: false };
  const token = createMachine({
    context: { ...context, done: false, signed: false },
    on: {
      use: [
        {
          guard: ({ context }) => context.unset,
          actions: [
            assign({ revoked: true, isValid: false, done: true, signed: true }),
            assign(() => ({ errors: 1, unset: false })),
            assign({ error: ({ context }) => context.error }),
            enqueueActions(({ enqueue }) => {
              enqueue.assign({ sent: 1 });
              enqueue.emit({ type: 'used', unset: true } as { type: 'used' });
            }),
          ],
        },
        { actions: emit({ type: 'used' }) },
      ],
    },
  });
  const watcher = createMachine({
    context: { isBad: false },
    initial: 'fine',
    states: { fine: {}, bad: { tags: ['violation'] } },
    on: { used: { actions: assign({ isBad: ({ event }) => event.unset === true }) } },
  });
  const doubtsOf = (holds: (data: Record<string, unknown>, view: View) => boolean) => {
    const protocol = defineProtocol({
      id: 'token',
      roles: () => ({ token: role(token, { stimuli: ['use'] }) }),
      monitors: { watcher: monitor('it watches', watcher) },
      properties: { asked: always((view) => holds(dataOf(view, 'token'), view)) },
    });
    const texts = wordedDoubts(checkSync(protocol), ['vacuous']).map(({ text }) => text);
    return texts.filter((text) => text.startsWith('The property asked'));
  };

  it.each<[string, Parameters<typeof doubtsOf>[0]]>([
    ['a flag that must stay false', ({ revoked }) => !revoked],
    ['a flag that must stay true', ({ isValid }) => isValid === true],
    ['a counter', ({ errors }) => errors === 0],
    ['a counter that `enqueueActions` raises', ({ sent }) => sent === 0],
    ['two values', (data) => !data.revoked && data.errors === 0],
    ['a flag of a monitor', (_, view) => !view.monitor('watcher').context.isBad],
  ])('gets no doubt: %s', (_, holds) => expect(doubtsOf(holds)).toEqual([]));

  it('keeps the doubt if the values may change together', () => {
    expect(doubtsOf(({ sent, errors }) => sent === errors)).toHaveLength(1);
    expect(doubtsOf(({ done, signed }) => done === signed)).toHaveLength(1);
  });

  it.each<[string, Parameters<typeof doubtsOf>[0], string]>([
    ['the charts only reset the key, or send it', ({ unset }) => !unset, 'unset is false'],
    ['the value is no flag', ({ error }) => error === null || error === 1, 'error is null'],
    ['the value may change', ({ errors }) => (errors as number) <= 1, 'errors is 0'],
    ['the flag is a premise', (data) => !data.done || data.signed === true, 'done is false'],
  ])('keeps the doubt if %s', (_, holds, data) => {
    expect(doubtsOf(holds)).toEqual([
      `The property asked reads the same data in every state: ${data} in token.`,
    ]);
  });
});

describe('An invariant whose data never changes', () => {
  it('is told the value', () => {
    expect(said(undecided)).toEqual([
      'The property asked reads the same data in every state: decided is null in voter1, voter2.',
    ]);
  });

  it('is told several values, also if it compares steps', () => {
    const asked = stepInvariant('the log stays', (before: View, after: View) =>
      ['log', 'decided'].every(
        (key) => dataOf(before, 'voter1')[key] === dataOf(after, 'voter1')[key],
      ),
    );
    expect(checkJson(checked(asked), { seconds: 0, spec: '' }).properties[0]?.constants).toEqual([
      { of: 'voter1', key: 'log', value: [] },
      { of: 'voter1', key: 'decided', value: null },
    ]);
  });
});

it.each<[string, Property, CheckOptions?]>([
  ['a key that appears later', always((view) => dataOf(view, 'bank').late !== false)],
  [
    'a key that some of the asked roles have',
    always((view) => view.processes.every(({ id }) => dataOf(view, id).epoch !== 2)),
  ],
  ['a whole context as JSON', always((view) => JSON.stringify(dataOf(view, 'bank')) !== '')],
  ['a state that is never entered', always((view) => !view.process('voter1').matches('broken'))],
  [
    'constant data beside a state',
    always((view) => view.process('voter1').matches('idle') || !dataOf(view, 'voter1').decided),
  ],
  ['a message that is sent', always((view) => view.inFlight('withdraw').length <= 2)],
  ['a search that was stopped', sameTerm, { statesMax: 2 }],
])('Nothing is said about %s', (_name, asked, options) => {
  expect(said(asked, options)).toEqual([]);
});
