// Designs that go wrong only after many rounds. Each is correct with `fixed`.
import { boolean, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine, fromPromise } from 'xstate';

const fixed = boolean({ default: false });
const count = (usual) => integer({ min: 1, max: 10_000, default: usual });
const update = (change) => assign(({ context, event }) => change(context, event));
const withInput =
  (data) =>
  ({ input: { recovered, ...input } }) => ({ ...input, ...data, ...recovered });

/**
 * After its last retry, a client reuses the request's id, and so accepts the answer to the
 * abandoned request.
 */
export const giveUp = defineProtocol({
  id: 'give-up',
  parameters: { fixed, retries: count(25) },
  roles: (input) => {
    const retry = {
      guard: ({ context }) => context.tries < input.retries,
      target: 'asking',
      reenter: true,
      actions: update(({ tries }) => ({ tries: tries + 1 })),
    };
    const abandon = {
      target: 'idle',
      actions: update(({ id }) => ({ id: id + Number(input.fixed) })),
    };
    const client = createMachine({
      context: { id: 1, tries: 0, asked: null, got: null },
      initial: 'idle',
      states: {
        idle: {
          on: {
            ask: {
              target: 'asking',
              actions: update((_, { key }) => ({ asked: key, got: null, tries: 0 })),
            },
          },
        },
        asking: {
          entry: send('server', ({ context }) => ({
            type: 'request',
            id: context.id,
            key: context.asked,
          })),
          after: { 1000: [retry, abandon] },
          on: {
            answer: {
              guard: ({ context, event }) => event.id === context.id,
              target: 'idle',
              actions: update(({ id }, { key }) => ({ id: id + 1, got: key })),
            },
          },
        },
      },
    });
    const echo = reply(({ event }) => ({ type: 'answer', id: event.id, key: event.key }));
    return {
      client: role(client, { stimuli: ['a', 'b'].map((key) => ({ type: 'ask', key })) }),
      server: role(createMachine({ on: { request: { actions: echo } } })),
    };
  },
  properties: ({ invariant }) => ({
    matching: invariant('the answer matches the request', (view) => {
      const { asked, got } = view.process('client').context;
      return (got ?? asked) === asked;
    }),
  }),
});

/**
 * A store compacts its log into a snapshot that a crash erases. One client writes two values, and
 * several clients copy the same entries.
 */
export const snapshot = defineProtocol({
  id: 'snapshot',
  parameters: { fixed, every: count(20), clients: count(1) },
  roles: ({ every, clients, ...input }) => {
    const client = createMachine({
      context: { confirmed: 0 },
      initial: 'idle',
      states: {
        idle: {
          on: {
            write: {
              target: 'writing',
              actions: send('store', ({ context, event }) => ({
                type: 'append',
                index: context.confirmed + 1,
                value: event.value,
              })),
            },
          },
        },
        writing: {
          on: {
            done: { target: 'idle', actions: update((_, { index }) => ({ confirmed: index })) },
          },
        },
      },
    });
    const append = update(({ compacted, log }, { index, value }) => {
      if (index !== compacted + log.length + 1) return {};
      return log.length + 1 < every ? { log: [...log, value] } : { compacted: index, log: [] };
    });
    const store = createMachine({
      context: withInput({ compacted: 0, log: [] }),
      on: {
        append: { actions: [append, reply(({ event }) => ({ type: 'done', index: event.index }))] },
      },
    });
    const values = clients === 1 ? ['a', 'b'] : ['a'];
    return {
      client: role(client, {
        count: clients,
        stimuli: values.map((value) => ({ type: 'write', value })),
      }),
      store: role(store, { input: {}, durable: input.fixed ? ['log', 'compacted'] : ['log'] }),
    };
  },
  faults: { crash: { roles: ['store'], max: 1, restart: true } },
  budgets: ({ fixed }) => (fixed ? { client: { write: 8 } } : undefined),
  properties: ({ invariant }) => ({
    durable: invariant('no confirmed entry is lost', (view) => {
      const { compacted, log } = view.process('store').context;
      return view.all('client').every(({ context }) => context.confirmed <= compacted + log.length);
    }),
  }),
});

const report = (type) => send('table', ({ context }) => ({ type, id: context.batch[0].id }));
const relay = createMachine(
  {
    context: { batch: [], newest: { a: 0, b: 0 } },
    initial: 'resting',
    states: {
      resting: {
        always: { guard: ({ context }) => context.batch.length > 0, target: 'publishing' },
        after: { 1000: 'polling' },
      },
      polling: {
        entry: send('table', { type: 'poll' }),
        on: { rows: { target: 'resting', actions: update((_, { batch }) => ({ batch })) } },
      },
      publishing: {
        invoke: {
          src: 'publish',
          onDone: {
            target: 'reporting',
            actions: [
              update(({ newest, batch: [{ key, id }] }) => ({ newest: { ...newest, [key]: id } })),
              report('published'),
            ],
          },
          onError: { target: 'reporting', actions: report('failed') },
        },
      },
      reporting: {
        on: {
          noted: { target: 'resting', actions: update(({ batch }) => ({ batch: batch.slice(1) })) },
        },
      },
    },
  },
  { actors: { publish: fromPromise(async () => null) } },
);

/**
 * A row of an outbox holds back the later rows with its key, but no longer during its last attempt.
 */
export const outbox = defineProtocol({
  id: 'outbox',
  parameters: { fixed, keys: integer({ min: 1, max: 2, default: 2 }), attempts: count(12) },
  roles: ({ attempts: attemptsMax, ...input }) => {
    const isBehind = (row, other) =>
      other.key === row.key && (input.fixed || other.attempts < attemptsMax - 1);
    const batchOf = (rows) =>
      rows
        .filter((row, at) => row.isDue && !rows.slice(0, at).some((other) => isBehind(row, other)))
        .map(({ id, key }) => ({ id, key }));
    const edit = (change) =>
      update(({ rows }, { id }) => ({
        rows: rows.flatMap((row) => (row.id === id ? change(row) : row)),
      }));
    const fail = (row) =>
      row.attempts + 1 < attemptsMax ? { ...row, attempts: row.attempts + 1, isDue: false } : [];
    const table = createMachine({
      context: { id: 1, rows: [] },
      on: {
        insert: {
          actions: update(({ id, rows }, { key }) => ({
            id: id + 1,
            rows: [...rows, { id, key, attempts: 0, isDue: true }],
          })),
        },
        wake: { actions: edit((row) => ({ ...row, isDue: true })) },
        poll: { actions: reply(({ context }) => ({ type: 'rows', batch: batchOf(context.rows) })) },
        published: { actions: [edit(() => []), reply({ type: 'noted' })] },
        failed: { actions: [edit(fail), reply({ type: 'noted' })] },
      },
    });
    const inserts = ['a', 'b'].slice(0, input.keys).map((key) => ({ type: 'insert', key }));
    const wakes = (rows) => rows.flatMap(({ id, isDue }) => (isDue ? [] : { type: 'wake', id }));
    return {
      table: role(table, { stimuli: ({ context }) => [...inserts, ...wakes(context.rows)] }),
      relay: role(relay, { actors: { publish: { done: [null], error: ['down'] } } }),
    };
  },
  budgets: ({ fixed }) => (fixed ? { table: { insert: 2 } } : undefined),
  properties: ({ stepInvariant }) => ({
    inOrder: stepInvariant('the rows of a key keep their order', (...views) => {
      const [before, after] = views.map((view) => view.process('relay').context.newest);
      return before.a <= after.a && before.b <= after.b;
    }),
  }),
});

/** A long job beside a counter. The last chunk is never confirmed. */
export const upload = defineProtocol({
  id: 'upload',
  parameters: { fixed, chunks: count(500) },
  roles: ({ chunks, ...input }) => {
    const sender = createMachine({
      context: { sent: 0 },
      initial: 'loading',
      states: {
        loading: {
          always: { guard: ({ context }) => context.sent === chunks, target: 'finished' },
          after: { 10: 'waiting' },
        },
        waiting: {
          entry: send('bucket', ({ context }) => ({ type: 'chunk', number: context.sent + 1 })),
          on: { ok: { target: 'loading', actions: update((_, { number }) => ({ sent: number })) } },
        },
        finished: {},
      },
    });
    const confirm = {
      guard: ({ event }) => input.fixed || event.number < chunks,
      actions: reply(({ event }) => ({ type: 'ok', number: event.number })),
    };
    const beat = {
      target: 'on',
      reenter: true,
      actions: update(({ beats }) => ({ beats: beats + 1 })),
    };
    const pulse = createMachine({
      context: { beats: 0 },
      initial: 'on',
      states: { on: { after: { 5000: beat } } },
    });
    return {
      sender: role(sender),
      bucket: role(createMachine({ on: { chunk: confirm } })),
      pulse: role(pulse),
    };
  },
  properties: ({ eventually }) => ({
    ends: eventually('it finishes', (view) => view.process('sender').matches('finished')),
  }),
});
