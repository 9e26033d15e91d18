import { assign, emit, setup } from 'xstate';
import type { Sent } from './role.ts';
import { sharedEffect } from './send.ts';

type Patient = { readonly triesLeft: number };
type Ask = { readonly type: 'ask' };
type Note = { readonly type: 'note' };

const countTry = sharedEffect<Patient>(
  assign({ triesLeft: ({ context }) => context.triesLeft - 1 }),
);
const ask = sharedEffect<Patient, { readonly emits: Sent<Ask> }>(emit({ type: 'ask', to: 'boss' }));

// A chart may have a larger context and more messages than the shared effects.
setup({
  types: {
    context: {} as Patient & { readonly name: string },
    events: {} as { type: 'go' },
    emitted: {} as Sent<Ask | Note>,
  },
  actions: { countTry, ask, rename: assign((_, name: string) => ({ name })) },
}).createMachine({
  context: { triesLeft: 1, name: '' },
  on: { go: { actions: ['countTry', 'ask', { type: 'rename', params: 'x' }] } },
});

setup({
  types: { context: {} as { readonly name: string }, emitted: {} as Sent<Ask> },
  // @ts-expect-error This chart has no `triesLeft`.
  actions: { countTry },
});

setup({
  types: { context: {} as Patient, emitted: {} as Sent<Note> },
  // @ts-expect-error This chart does not declare `ask`.
  actions: { ask },
});
