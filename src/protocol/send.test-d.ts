import { assign, createMachine, emit, enqueueActions, setup } from 'xstate';
import type { ProcessId, Received, Sent } from './role.ts';
import { broadcast, reply, send, withEvent } from './send.ts';

type Vote = { type: 'vote'; ballot: number; value: string | null };
type Note = { type: 'note' };
type Ask = { type: 'ask'; ballot: number };

const types = {
  context: {} as { boss: ProcessId; peers: readonly ProcessId[]; ballot: number },
  events: {} as Received<Ask> | { type: 'go' },
  emitted: {} as Sent<Vote | Note> | { type: 'observed' },
};

setup({
  types,
  actions: {
    // Valid uses compile: constants, functions of context and event, and parameters.
    fixed: send('boss', { type: 'vote', ballot: 1, value: null }),
    computed: send(
      ({ context }) => context.boss,
      ({ context }) => ({ type: 'vote', ballot: context.ballot, value: 'x' }),
    ),
    narrowed: reply(({ event }) => ({
      type: 'vote',
      ballot: event.type === 'ask' ? event.ballot : 0,
      value: null,
    })),
    withParams: send((_, params: { to: ProcessId }) => params.to, { type: 'note' }),
    toAll: broadcast(({ context }) => context.peers, { type: 'note' }),
    observed: emit({ type: 'observed' }),
  },
});

// It also compiles without declared events, and inline.
setup({
  types: { emitted: {} as Sent<Vote | Note> },
  actions: { fixed: send('boss', { type: 'vote', ballot: 1, value: null }) },
}).createMachine({
  entry: send('boss', { type: 'note' }),
  exit: broadcast(['p1'], { type: 'note' }),
});

setup({ types }).createMachine({
  context: { boss: 'boss', peers: [], ballot: 0 },
  on: {
    ask: {
      actions: [
        reply(({ event, context }) => ({
          type: 'vote',
          ballot: event.ballot,
          value: context.boss,
        })),
        send(({ event }) => event.from, { type: 'note' }),
        // @ts-expect-error A ballot is not a process name.
        send(({ event }) => event.ballot, { type: 'note' }),
        // @ts-expect-error No message is called "vot".
        broadcast(['p1'], { type: 'vot' }),
      ],
    },
  },
});

setup({
  types,
  actions: {
    // @ts-expect-error No message is called "vot".
    badType: send('boss', { type: 'vot', ballot: 1, value: null }),
    // @ts-expect-error A ballot is a number.
    badField: send('boss', { type: 'vote', ballot: '1', value: null }),
    // @ts-expect-error The ballot is missing.
    missingField: send('boss', { type: 'vote', value: null }),
    // @ts-expect-error A note has no ballot.
    extraField: send('boss', { type: 'note', ballot: 1 }),
    // @ts-expect-error An observation is not a message: it has no receiver.
    notSent: send('boss', { type: 'observed' }),
    // @ts-expect-error A receiver is a process name.
    badReceiver: send(1, { type: 'note' }),
    // @ts-expect-error Several receivers need a broadcast.
    severalReceivers: send(({ context }) => context.peers, { type: 'note' }),
    // @ts-expect-error A ballot is not a process name.
    badContext: send(({ context }) => context.ballot, { type: 'note' }),
    // @ts-expect-error A computed ballot is a number, too.
    badComputed: send('boss', ({ context }) => ({
      type: 'vote',
      ballot: context.boss,
      value: null,
    })),
    badEvent: send('boss', ({ event }) => ({
      type: 'vote',
      // @ts-expect-error Only "ask" has a ballot.
      ballot: event.ballot,
      value: null,
    })),
  },
});

setup({
  types,
  actions: {
    // @ts-expect-error No message is called "vot".
    badType: broadcast(['p1'], { type: 'vot' }),
    // @ts-expect-error A ballot is a number.
    badField: broadcast(['p1'], { type: 'vote', ballot: '1', value: null }),
    // @ts-expect-error A note has no ballot.
    extraField: broadcast(['p1'], { type: 'note', ballot: 1 }),
    // @ts-expect-error One receiver needs a send.
    oneReceiver: broadcast(({ context }) => context.boss, { type: 'note' }),
    // @ts-expect-error Receivers are process names.
    badReceivers: broadcast([1, 2], { type: 'note' }),
    // @ts-expect-error An observation is not a message: it has no receiver.
    notSent: broadcast(['p1'], { type: 'observed' }),
  },
});

setup({
  types,
  actions: {
    // @ts-expect-error No message is called "vot".
    badType: reply({ type: 'vot' }),
    // @ts-expect-error A ballot is a number.
    badField: reply({ type: 'vote', ballot: '1', value: null }),
    // @ts-expect-error A note has no ballot.
    extraField: reply({ type: 'note', ballot: 1 }),
    // @ts-expect-error A ballot is missing.
    missingField: reply(() => ({ type: 'vote', value: null })),
  },
});

setup({
  types: { ...types, emitted: {} as { type: 'observed' } },
  actions: {
    // @ts-expect-error A chart without declared messages cannot send.
    silent: send('boss', { type: 'note' }),
  },
});

setup({
  types: {
    context: {} as { n: number },
    events: {} as Received<{ type: 'a'; n: number } | { type: 'b' }>,
  },
  actions: { note: assign({ n: (_, { n }: { readonly n: number }) => n }) },
}).createMachine({
  context: { n: 0 },
  on: {
    a: { actions: withEvent('note') },
    // @ts-expect-error "b" has no n.
    b: { actions: withEvent('note') },
  },
});

setup({
  types: { emitted: {} as Sent<{ type: 'range'; from: number } | { type: 'hi'; from: ProcessId }> },
  actions: {
    // @ts-expect-error "from" is reserved for the sender.
    range: send('boss', { type: 'range', from: 3 }),
    greet: send('boss', { type: 'hi', from: 'clerk' }),
  },
});

// A chart that doesn't declare `emitted` can send any message.
createMachine({
  context: { boss: 'boss', peers: ['p1'] },
  entry: [send('boss', { type: 'ask', ballot: 1 }), broadcast(['p1'], { type: 'note' })],
  exit: enqueueActions(({ context, enqueue }) => {
    enqueue(send(context.boss, { type: 'ask', ballot: 1 }));
    enqueue(reply(({ context: { boss } }) => ({ type: 'vote', boss })));
  }),
  on: {
    ask: { actions: reply(({ event }) => ({ type: 'vote', about: event.type })) },
    go: {
      actions: broadcast(
        ({ context }) => context.peers,
        ({ context }) => ({ type: 'note', boss: context.boss }),
      ),
    },
    // @ts-expect-error A message has a type.
    typeless: { actions: send('boss', { ballot: 1 }) },
    // @ts-expect-error A computed message has a type, too.
    computed: { actions: reply(() => ({ ballot: 1 })) },
  },
});

createMachine({ entry: 'ask' }, { actions: { ask: send('boss', { type: 'ask', ballot: 1 }) } });

setup({}).createMachine({ entry: send('boss', { type: 'ask', ballot: 1 }) });

setup({
  actions: {
    ask: send('boss', { type: 'ask', ballot: 1 }),
    vote: reply((_, { ballot }: { ballot: number }) => ({ type: 'vote', ballot })),
    tell: enqueueActions(({ enqueue }) => {
      enqueue(broadcast(['p1'], { type: 'note' }));
    }),
  },
})
  .createMachine({ entry: ['ask', { type: 'vote', params: { ballot: 1 } }] })
  .provide({ actions: { ask: send('boss', { type: 'note' }) } });

setup({
  types: { context: types.context, events: types.events },
  actions: { tell: send(({ context }) => context.boss, { type: 'note' }) },
}).createMachine({
  context: { boss: 'boss', peers: [], ballot: 0 },
  on: { ask: { actions: reply(({ event }) => ({ type: 'vote', ballot: event.ballot })) } },
});

const askBoss = send('boss', { type: 'ask', ballot: 1 });
createMachine({ entry: askBoss });

setup({ types: { emitted: types.emitted } }).createMachine({
  entry: enqueueActions(({ enqueue }) => {
    enqueue(send('boss', { type: 'note' }));
    // @ts-expect-error No message is called "vot".
    enqueue(send('boss', { type: 'vot' }));
  }),
  // @ts-expect-error An action that can send any message doesn't fit a chart that declares its messages.
  exit: askBoss,
});
