/** Small protocols with an endless source of work. */
import { boolean, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine } from 'xstate';

/**
 * Users add orders to a list that never forgets, and can browse it. It overflows at `capacity`
 * orders.
 */
export const orders = defineProtocol({
  id: 'orders',
  parameters: {
    capacity: integer({ min: 1, max: 1e9, default: 1e9 }),
    users: integer({ min: 1, max: 3, default: 2 }),
  },
  roles: ({ users }) => {
    const user = createMachine({
      initial: 'idle',
      states: {
        idle: {
          on: {
            browse: 'browsing',
            order: { target: 'waiting', actions: send('shop', { type: 'add' }) },
          },
        },
        browsing: { on: { leave: 'idle' } },
        waiting: { on: { added: 'idle' } },
      },
    });
    const shop = createMachine({
      context: { orders: [] as string[] },
      on: {
        add: {
          actions: [
            assign({
              orders: ({ context, event }) => [...context.orders, String(event.from)],
            }),
            reply({ type: 'added' }),
          ],
        },
      },
    });
    const stimuli = ['browse', 'leave', 'order'] as const;
    return { user: role(user, { count: users, stimuli, symmetric: true }), shop: role(shop) };
  },
  properties: ({ invariant, deadlockFree, leadsTo }) => ({
    fits: invariant(
      'the orders fit',
      (view) => view.process('shop').context.orders.length < view.parameters.capacity,
    ),
    moves: deadlockFree('the users can go on'),
    answered: leadsTo('an order is confirmed', {
      whenever: (view) => view.process('user1').matches('waiting'),
      eventually: (view) => view.process('user1').matches('idle'),
    }),
  }),
});

/** Two lists grow, each by a source of its own. */
export const twoLogs = defineProtocol({
  id: 'two-logs',
  parameters: { budget: integer({ min: 0, max: 9, default: 0 }) },
  roles: () => {
    const node = createMachine({
      context: { reads: [] as number[], writes: [] as number[] },
      on: {
        read: {
          actions: assign({ reads: ({ context }) => [...context.reads, context.writes.length] }),
        },
        write: { actions: assign({ writes: ({ context }) => [...context.writes, 0] }) },
      },
    });
    return { node: role(node, { stimuli: ['read', 'write'] }) };
  },
  properties: ({ invariant }) => ({
    past: invariant('no read sees a later write', (view) => {
      const { reads, writes } = view.process('node').context;
      return reads.every((count) => count <= writes.length);
    }),
  }),
});

/**
 * A store keeps an upload for a minute, and has a timer that fires every second. A client uses its
 * ticket for `validMs`. Only one upload is needed, and much time.
 */
export const tickets = defineProtocol({
  id: 'tickets',
  parameters: { validMs: integer({ min: 1, max: 1e6, default: 60_000 }) },
  roles: ({ validMs }) => {
    const isLive = (at: number) => Date.now() - at <= 60_000;
    const store = createMachine({
      context: { kept: null as number | null, history: [] as string[], isLost: false },
      initial: 'running',
      on: {
        upload: {
          actions: assign(({ context }) => ({
            kept: Date.now(),
            history: [...context.history, 'upload'],
            isLost: false,
          })),
        },
        fetch: {
          guard: ({ context }) => context.kept !== null && Date.now() - context.kept <= validMs,
          actions: assign({ isLost: ({ context }) => !isLive(context.kept!) }),
        },
      },
      states: { running: { after: { 1000: { target: 'running', reenter: true } } } },
    });
    return { store: role(store, { stimuli: ['fetch', 'upload'] }) };
  },
  time: { timeouts: 'timed', tick: 1000 },
  properties: ({ invariant }) => ({
    found: invariant(
      'a valid ticket finds its upload',
      (view) => !view.process('store').context.isLost,
    ),
  }),
});

/**
 * A timer adds a reading each second. An alarm rings after `alarmMs`, and must not unless
 * `mayRing`.
 */
export const readings = defineProtocol({
  id: 'readings',
  parameters: {
    alarmMs: integer({ min: 1000, max: 1e9, default: 5000 }),
    mayRing: boolean({ default: true }),
  },
  roles: ({ alarmMs }) => {
    const read = (value: number) => ({
      target: 'waiting',
      actions: assign(({ context }: { context: { values: number[] } }) => ({
        values: [...context.values, value],
      })),
    });
    const sensor = createMachine({
      context: { values: [] as number[] },
      initial: 'waiting',
      states: { waiting: { after: { 1000: { ...read(0), reenter: true } } } },
    } as never);
    const alarm = createMachine({
      initial: 'armed',
      states: { armed: { after: { [alarmMs]: 'ringing' } }, ringing: {} },
    });
    return { sensor: role(sensor), alarm: role(alarm) };
  },
  time: { timeouts: 'timed', tick: 1000 },
  properties: ({ invariant }) => ({
    quiet: invariant(
      'the alarm is quiet',
      (view) => view.parameters.mayRing || !view.process('alarm').matches('ringing'),
    ),
  }),
});

/**
 * Each of four editors keeps all its drafts. Its third draft gets lost if it follows the second
 * within half a second.
 */
export const drafts = defineProtocol({
  id: 'drafts',
  roles: () => {
    const editor = createMachine({
      context: { saved: [] as string[], savedAt: 0, isLost: false },
      on: {
        save: {
          actions: assign(({ context: { saved, savedAt }, event }) => ({
            saved: [...saved, event.text as string],
            savedAt: Date.now(),
            isLost: saved.length === 2 && Date.now() > savedAt && Date.now() < savedAt + 500,
          })),
        },
      },
    });
    const stimuli = ['short', 'long'].map((text) => ({ type: 'save', text }));
    return { editor: role(editor, { count: 4, stimuli }) };
  },
  time: { timeouts: 'timed', tick: 1000 },
  properties: ({ invariant }) => ({
    kept: invariant('no draft is lost', (view) =>
      view.all('editor').every(({ context }) => !context.isLost),
    ),
  }),
});

/** Each of two keypads keeps all digits. One code of five digits opens the safe. */
export const keypads = defineProtocol({
  id: 'keypads',
  roles: () => {
    const keypad = createMachine({
      context: { digits: [] as number[] },
      on: {
        press: {
          actions: assign({
            digits: ({ context, event }) => [...context.digits, event.digit as number],
          }),
        },
      },
    });
    const stimuli = [1, 2, 3, 4, 5, 6, 7].map((digit) => ({ type: 'press', digit }));
    return { keypad: role(keypad, { count: 2, stimuli }) };
  },
  properties: ({ invariant }) => ({
    shut: invariant('the safe stays shut', (view) =>
      view.all('keypad').every(({ context }) => context.digits.join('') !== '41527'),
    ),
  }),
});
