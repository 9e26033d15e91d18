/**
 * Designs as users write them. Each takes further fields of its protocol, such as a pasted line.
 */

type Design = (fields?: string) => string;

function design(charts: string, protocol: string): Design {
  return (fields = '') => `import { defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine, enqueueActions } from 'xstate';
${charts}
export default defineProtocol({ id: 'design', ${protocol}
${fields}
});`;
}

const writer = `const writer = createMachine({ context: { log: [] },
  on: { write: { actions: assign({ log: ({ context }) => [...context.log, 'x'] }) } } });`;
const onlyX = `onlyX: invariant('only x', (view) => !view.process('writer').context.log.includes('y'))`;

/** A log grows with each stimulus. Its parameter has the name of an option. */
export const growingLog = design(
  writer,
  `parameters: { budget: integer({ min: 1, max: 2, default: 1 }) },
  roles: () => ({ writer: role(writer, { stimuli: ['write'] }) }),
  properties: ({ invariant }) => ({ ${onlyX} }),`,
);

/** Only errors in the chart are looked for. */
export const logWithoutProperties = design(
  writer,
  `roles: () => ({ writer: role(writer, { stimuli: ['write'] }) }),`,
);

/** A witness decides the only property, but the chart may have an error in longer runs. */
export const logWithGoal = design(
  writer,
  `roles: () => ({ writer: role(writer, { stimuli: ['write'] }) }),
  properties: ({ reachable }) => ({ two: reachable('two entries', (view) => view.process('writer').context.log.length === 2) }),`,
);

/** A witness decides the only property. No bound cuts a run off, but no proof covers every wait. */
export const cacheWithGoal = design(
  `const cache = createMachine({ context: () => ({ at: Date.now() }), initial: 'fresh', states: {
    fresh: { on: { get: { guard: ({ context }) => (Date.now() - context.at) / 2000 > 0.9, target: 'stale' } } }, stale: {} } });`,
  `roles: () => ({ cache: role(cache, { stimuli: ['get'] }) }), time: { timeouts: 'timed', tick: 1000 },
  properties: ({ reachable }) => ({ stale: reachable('it gets stale', (view) => view.process('cache').matches('stale')) }),`,
);

/** The chart throws on a date that no sample tries. */
export const leapDay = design(
  `const job = createMachine({ on: { run: { guard: () => new Date().getUTCMonth() === 1 && new Date().getUTCDate() === 29,
    actions: assign(() => { throw new Error('leap day'); }) } } });`,
  `roles: () => ({ job: role(job, { stimuli: ['run'] }) }), time: { timeouts: 'timed', tick: 1000 },`,
);

/** A sequence number wraps around after more steps than random runs take. */
export const wrappingNumber = design(
  `const sender = createMachine({ context: { count: 0, wire: 0 }, on: {
    publish: { actions: assign(({ context }) => ({ count: context.count + 1, wire: (context.count + 1) % 30_000 })) } } });`,
  `roles: () => ({ sender: role(sender, { stimuli: ['publish'] }) }),
  properties: ({ invariant }) => ({ same: invariant('no wrap', (view) => view.process('sender').context.count === view.process('sender').context.wire) }),`,
);

/**
 * Two processes answer each other forever, and one keeps a log. Neither a stimulus nor a timer can
 * limit that.
 */
export const endlessRally = design(
  `const writer = createMachine({ context: { log: [] }, entry: send('echo', { type: 'ping' }),
    on: { pong: { actions: [assign({ log: ({ context }) => [...context.log, 'x'] }), reply({ type: 'ping' })] } } });
  const echo = createMachine({ on: { ping: { actions: reply({ type: 'pong' }) } } });`,
  `roles: () => ({ writer: role(writer), echo: role(echo) }),
  properties: ({ invariant }) => ({ ${onlyX} }),`,
);

/** Each of many stimuli lets the log grow, so budgets for all of them would be too many states. */
export const manySources = design(
  `const types = Array.from({ length: 24 }, (_, index) => 'write' + index);
  const writer = createMachine({ context: { log: [] }, on: Object.fromEntries(
    types.map((type) => [type, { actions: assign({ log: ({ context }) => [...context.log, 'x'] }) }])) });`,
  `roles: () => ({ writer: role(writer, { stimuli: types }) }),
  properties: ({ invariant }) => ({ ${onlyX} }),`,
);

/** A client resends until it has an answer, so copies of its request pile up. */
export const resending = design(
  `const client = createMachine({ initial: 'asking', states: {
    asking: { entry: send('server', { type: 'ask' }), after: { 100: { target: 'asking', reenter: true } }, on: { ok: 'done' } },
    done: { on: { ok: {} } } } });
  const server = createMachine({ context: { isOdd: false },
    on: { ask: { actions: [assign({ isOdd: ({ context }) => !context.isOdd }), reply({ type: 'ok' })] } } });`,
  `roles: () => ({ client: role(client), server: role(server) }),
  properties: ({ alwaysReachable }) => ({ ends: alwaysReachable('it can end', (view) => view.process('client').matches('done')) }),`,
);

/** The chart divides a duration, which no proof follows. */
export const dividedDuration = design(
  `const job = createMachine({ context: () => ({ at: Date.now(), tookMs: 0 }), initial: 'running', states: {
    running: { on: { finish: { target: 'finished', actions: assign({ tookMs: ({ context }) => Date.now() - context.at }) } } },
    finished: { always: { guard: ({ context }) => context.tookMs / 1000 < 0, target: 'failed' } }, failed: {} } });`,
  `roles: () => ({ job: role(job, { stimuli: ['finish'] }) }), time: { timeouts: 'timed', tick: 1000 },
  properties: ({ invariant }) => ({ ok: invariant('never failed', (view) => !view.process('job').matches('failed')) }),`,
);

/**
 * Several caches compute with the ages of their entries. Dates multiply the states, so no horizon
 * is reached.
 */
export const agingCaches = design(
  `const cache = createMachine({ context: () => ({ at: Date.now(), isBad: false }), on: {
    refresh: { actions: assign({ at: () => Date.now() }) },
    read: { guard: ({ context }) => (Date.now() - context.at) / 2000 < 0, actions: assign({ isBad: true }) } } });`,
  `roles: () => ({ cache: role(cache, { count: 6, stimuli: ['refresh', 'read'] }) }), time: { timeouts: 'timed', tick: 1000 },
  properties: ({ invariant }) => ({ ok: invariant('never bad', (view) => view.all('cache').every((one) => !one.context.isBad)) }),`,
);

/**
 * A door opens only while the age of the last knock is in a window. A knock can be repeated, so the
 * door can always open.
 */
export function door(window: string): Design {
  return design(
    `const door = createMachine({ context: () => ({ at: Date.now() }), initial: 'shut', states: {
      shut: { on: { knock: { actions: assign({ at: () => Date.now() }) },
        push: { guard: ({ context }) => { const age = Date.now() - context.at; return ${window}; }, target: 'open' } } },
      open: {} } });`,
    `roles: () => ({ door: role(door, { stimuli: ['knock', 'push'] }) }), time: { timeouts: 'timed', tick: 1000 },
    properties: ({ alwaysReachable }) => ({ opens: alwaysReachable('it can open', (view) => view.process('door').matches('open')) }),`,
  );
}

/** An account locks for good after more attempts than a complete search gets to. */
export const lockout = design(
  `const user = createMachine({ context: { log: [] }, initial: 'open', states: { locked: {}, open: {
    always: { guard: ({ context }) => context.log.filter((one) => one !== 'right').length >= 12, target: 'locked' },
    on: { attempt: { actions: assign({ log: ({ context, event }) => [...context.log, event.password] }) } } } } });`,
  `roles: () => ({ user: role(user, { stimuli: ['right', 'a', 'b', 'c'].map((password) => ({ type: 'attempt', password })) }) }),
  properties: ({ invariant }) => ({ known: invariant('no empty password', (view) => !view.process('user').context.log.includes('')) }),`,
);

/** A worker that is blocked until its lock has some age. */
export function blockedWorker(window: string): Design {
  return design(
    `const worker = createMachine({ context: () => ({ at: Date.now() }), initial: 'blocked', states: {
      blocked: { on: { steal: { guard: ({ context }) => { const age = Date.now() - context.at; return ${window}; }, target: 'done' } } },
      done: { type: 'final' } } });`,
    `roles: () => ({ worker: role(worker, { stimuli: ['steal'] }) }), time: { timeouts: 'timed', tick: 1000, horizon: 10 },
    properties: ({ deadlockFree }) => ({ free: deadlockFree('never stuck') }),`,
  );
}

/** After `compact`, the server is busy forever, and the client retries forever. */
export const busyServer = design(
  `const client = createMachine({ initial: 'asking', states: {
    asking: { entry: send('server', { type: 'ask' }), on: { ok: 'done', busy: 'backoff' } },
    backoff: { after: { retry: 'asking' } }, done: {} } }, { delays: { retry: 1000 } });
  const server = createMachine({ initial: 'ready', states: {
    ready: { on: { ask: { actions: reply({ type: 'ok' }) }, compact: 'stuck' } },
    stuck: { on: { ask: { actions: reply({ type: 'busy' }) } } } } });`,
  `roles: () => ({ client: role(client), server: role(server, { stimuli: ['compact'] }) }),
  properties: ({ eventually }) => ({ served: eventually('served', (view) => view.process('client').matches('done')) }),`,
);

/** The same with a client that compares the time of its last request. */
export const busyServerWithClock = design(
  `const client = createMachine({ context: { at: 0 }, initial: 'asking', states: {
    asking: { entry: [assign({ at: () => Date.now() }), send('server', { type: 'ask' })], on: { ok: 'done', busy: 'backoff' } },
    backoff: { after: { retry: { guard: ({ context }) => Date.now() - context.at >= 1000, target: 'asking' } } }, done: {} } },
    { delays: { retry: 1000 } });
  const server = createMachine({ initial: 'ready', states: {
    ready: { on: { ask: { actions: reply({ type: 'ok' }) }, compact: 'stuck' } },
    stuck: { on: { ask: { actions: reply({ type: 'busy' }) } } } } });`,
  `roles: () => ({ client: role(client), server: role(server, { stimuli: ['compact'] }) }),
  time: { timeouts: 'timed', tick: 1000, delayMax: 1 },
  properties: ({ eventually }) => ({ served: eventually('served', (view) => view.process('client').matches('done')) }),`,
);

/** Once it is greedy, the holder renews its lease forever, and never releases it. */
export const renewedLease = design(
  `const renew = assign({ until: () => Date.now() + 3000 });
  const holder = createMachine({ context: { until: 0 }, initial: 'holding', states: {
    holding: { entry: renew, on: { keep: 'greedy' }, after: { 2000: 'released' } },
    greedy: { entry: renew, after: { 2000: [{ guard: ({ context }) => Date.now() < context.until, target: 'greedy', reenter: true }, 'released'] } },
    released: {} } });`,
  `roles: () => ({ holder: role(holder, { stimuli: ['keep'] }) }), time: { timeouts: 'timed', tick: 1000 },
  properties: ({ eventually }) => ({ free: eventually('released', (view) => view.process('holder').matches('released')) }),`,
);

/**
 * Each key restarts the timer that saves. Its delay has too many ticks for a search in ticks to
 * come first.
 */
export const debouncedEditor = design(
  `const editor = createMachine({ initial: 'dirty', states: {
    dirty: { on: { key: { target: 'dirty', reenter: true } }, after: { 30000: 'saved' } }, saved: {} } });`,
  `roles: () => ({ editor: role(editor, { stimuli: ['key'] }) }), time: { timeouts: 'timed', tick: 100 },
  properties: ({ eventually }) => ({ saves: eventually('saved', (view) => view.process('editor').matches('saved')) }),`,
);

/** A function starts the timer, so no budget's name can be refused before the search. */
export const flushingLog = design(
  `const writer = createMachine({ context: { log: [] }, on: { flush: {}, write: { actions: enqueueActions(({ context, enqueue }) => {
    enqueue.assign({ log: [...context.log, 'x'] });
    enqueue.cancel('flush');
    enqueue.raise({ type: 'flush' }, { delay: 100, id: 'flush' });
  }) } } });`,
  `roles: () => ({ writer: role(writer, { stimuli: ['write'] }) }),
  properties: ({ invariant }) => ({ ${onlyX} }),`,
);
