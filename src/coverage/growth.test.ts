import { expect, it } from 'vitest';
import { createMachine, emit } from 'xstate';
import { checkSync } from '../check/check.ts';
import { defineProtocol } from '../protocol/protocol.ts';
import { role } from '../protocol/role.ts';
import { growthLines } from '../report/text/check-text.ts';

const ask = { actions: emit({ type: 'ask', to: 'server' }) };

function growthOf(client: ReturnType<typeof role>) {
  const roles = () => ({ client, server: role(createMachine({})) });
  return growthLines(checkSync(defineProtocol({ id: 'asking', roles }), { statesMax: 50 }), 200);
}

it('Messages that grow name the stimulus that sends them', () => {
  const client = role(createMachine({ on: { want: ask } }), { stimuli: [{ type: 'want' }] });
  expect(growthOf(client).slice(1)).toEqual([
    "  network: { order: 'set' }",
    expect.stringMatching(/^Or limit the stimulus want of client:/),
    '  guard: ({ context }) => context.count < 2',
  ]);
});

it('Messages that a timer sends name no stimulus', () => {
  const again = { after: { 1: { ...ask, target: 'asking', reenter: true } } };
  const client = role(createMachine({ initial: 'asking', states: { asking: again } }));
  expect(growthOf(client).slice(1)).toEqual(["  network: { order: 'set' }"]);
});
