/** Small protocols that keep growing. */
import { boolean, choice, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine, type AnyEventObject } from 'xstate';

const off = boolean({ default: false });

/**
 * A client numbers its attempts. After a lost answer, it tries forever unless the server is fixed.
 */
export const numberedAttempts = defineProtocol({
  id: 'numbered-attempts',
  parameters: { fixed: off, clocks: off },
  roles: ({ fixed, clocks }) => {
    const client = createMachine({
      context: () => ({ id: 'try-0', since: clocks ? Date.now() : 0 }),
      initial: 'calling',
      states: {
        calling: {
          entry: send('server', { type: 'call' }),
          on: { answer: 'answered' },
          after: {
            1000: {
              target: 'calling',
              reenter: true,
              actions: assign({
                id: ({ context }) => `try-${Number(String(context.id).slice(4)) + 1}`,
              }),
            },
          },
        },
        answered: {},
      },
    });
    const server = createMachine({
      context: { isNew: true },
      on: {
        call: {
          guard: ({ context }) => fixed || context.isNew,
          actions: [assign({ isNew: false }), reply({ type: 'answer' })],
        },
      },
    });
    return { client: role(client), server: role(server) };
  },
  network: { loss: { max: 1 } },
  time: ({ clocks }) =>
    clocks ? { timeouts: 'timed', tick: 1000 } : { timeouts: 'nondeterministic' },
  properties: ({ eventually, eventuallyAlways, leadsTo }) => ({
    answered: eventually('it is answered', (view) => view.process('client').matches('answered')),
    stays: eventuallyAlways('it stays so', (view) => view.process('client').matches('answered')),
    // The premise is false again long before the bound.
    first: leadsTo('the first call is answered', {
      whenever: (view) => view.process('server').context.isNew,
      eventually: (view) => view.process('client').matches('answered'),
    }),
  }),
});

/** An editor can save forever, and hangs once it closes after two saves. */
export const hangingEditor = defineProtocol({
  id: 'hanging-editor',
  roles: () => {
    const editor = createMachine({
      context: { version: 0 },
      initial: 'open',
      states: {
        open: {
          on: {
            save: { actions: assign({ version: ({ context }) => context.version + 1 }) },
            close: [
              { guard: ({ context }) => context.version === 2, target: 'closing' },
              { target: 'closed' },
            ],
          },
        },
        closing: {},
        closed: {},
      },
    });
    return { editor: role(editor, { stimuli: ['save', 'close'] }) };
  },
  properties: ({ leadsTo, deadlockFree }) => ({
    closes: leadsTo('it closes', {
      whenever: (view) => view.process('editor').matches('closing'),
      eventually: (view) => view.process('editor').matches('closed'),
    }),
    ends: deadlockFree('it ends closed', {
      ends: (view) => view.process('editor').matches('closed'),
    }),
  }),
});

/** Several writers count their writes, and something happens at the write number `at`. */
export const lateSurprise = defineProtocol({
  id: 'late-surprise',
  parameters: {
    writers: integer({ min: 1, max: 9, default: 6 }),
    at: integer({ min: 1, max: 100_000, default: 300 }),
    surprise: choice(['none', 'transition', 'premise', 'violation', 'error', 'ceiling'], {
      default: 'none',
    }),
  },
  roles: ({ writers, at, surprise }) => {
    const next = (writes: number) => {
      if (surprise === 'error' && writes === at) throw new Error('overflow');
      return surprise === 'ceiling' ? Math.min(at, writes + 1) : writes + 1;
    };
    const writer = createMachine({
      context: { writes: 0 },
      on: {
        write: [
          {
            guard: ({ context }) => surprise === 'transition' && context.writes === at,
            actions: assign({ writes: at + 1 }),
          },
          { actions: assign({ writes: ({ context }) => next(context.writes) }) },
        ],
      },
    });
    return { writer: role(writer, { count: writers, stimuli: ['write'] }) };
  },
  properties: ({ invariant }) => ({
    fits: invariant('the count fits', (view) => view.parameters.surprise !== 'violation', {
      when: (view) => {
        const { surprise, at } = view.parameters;
        const least = surprise === 'premise' || surprise === 'violation' ? at : 0;
        return view.count('writer', ({ context }) => context.writes >= least) > 0;
      },
    }),
  }),
});

/** After one stimulus, a ball goes back and forth forever. Only the ball knows how often. */
export const rally = defineProtocol({
  id: 'rally',
  roles: () => {
    const on = {
      ball: {
        actions: reply(({ event }) => ({
          type: 'ball',
          hits: Number((event as AnyEventObject).hits) - 1,
        })),
      },
    };
    const first = createMachine({
      initial: 'ready',
      states: {
        ready: {
          on: { serve: { target: 'playing', actions: send('second', { type: 'ball', hits: 0 }) } },
        },
        playing: { on },
      },
    } as never);
    return {
      first: role(first, { stimuli: ['serve'] as never }),
      second: role(createMachine({ on } as never)),
    };
  },
  properties: ({ invariant }) => ({
    single: invariant('there is one ball at most', (view) => view.messages.length <= 1),
  }),
});

/** A cache polls until it is closed, and goes stale after a minute. It never reads the clock. */
export const staleCache = defineProtocol({
  id: 'stale-cache',
  parameters: { pollMs: integer({ min: 1, max: 60_000, default: 200 }) },
  roles: ({ pollMs }) => {
    const cache = createMachine({
      initial: 'fresh',
      states: {
        fresh: {
          initial: 'polling',
          states: { polling: { after: { [pollMs]: { target: 'polling', reenter: true } } } },
          on: { close: 'closed' },
          after: { 60_000: 'stale' },
        },
        stale: {},
        closed: {},
      },
    });
    return { cache: role(cache, { stimuli: ['close'] }) };
  },
  time: ({ pollMs }) => ({ timeouts: 'timed', tick: pollMs }),
  properties: ({ invariant }) => ({
    fresh: invariant('it is never stale', (view) => !view.process('cache').matches('stale')),
  }),
});

/** A client retries forever, in a way that makes its wait hard to follow. */
export const awkwardWait = defineProtocol({
  id: 'awkward-wait',
  parameters: {
    trouble: choice(['crowd', 'timers', 'overflow', 'flapping'], { default: 'crowd' }),
  },
  roles: ({ trouble }) => {
    const ask = send('server', { type: 'ask' });
    const count = assign(({ context }) => ({ tries: Number(context.tries) + 1 }));
    const loop = {
      initial: 'on',
      states: { on: { after: { pause: { target: 'on', reenter: true, actions: count } } } },
    };
    const loops = Array.from(
      { length: trouble === 'timers' ? 30 : 1 },
      (_, at) => [`loop${at}`, loop] as const,
    );
    const client = createMachine(
      {
        context: { tries: 0 },
        entry: Array.from({ length: trouble === 'crowd' ? 12 : 0 }, () => ask),
        on: { busy: { actions: ask } },
        type: 'parallel',
        states: Object.fromEntries(loops),
      } as never,
      {
        delays: {
          pause: ({ context }) => (trouble === 'overflow' ? 2 ** Number(context.tries) : 1),
        },
      },
    );
    return {
      client: role(client),
      server: role(createMachine({ on: { ask: { actions: reply({ type: 'busy' }) } } })),
    };
  },
  properties: ({ eventuallyAlways }) => ({
    settles: eventuallyAlways(
      'it settles',
      (view) =>
        view.parameters.trouble === 'flapping' &&
        Number(view.process('client').context.tries) % 100 !== 1,
    ),
  }),
});
