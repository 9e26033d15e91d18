import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import { integer } from '../../protocol/parameters.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role, type Received, type Sent } from '../../protocol/role.ts';
import { broadcast, reply, send } from '../../protocol/send.ts';
import { checkSync } from '../check.ts';
import { exploredSteps, mergedSteps, partsAlong, type ExploredSteps } from './explored-steps.ts';
import { messageFields } from './message-fields.ts';

const client = setup({
  types: {
    events: {} as Received<{ type: 'pong' }> | { type: 'begin' },
    emitted: {} as Sent<{ type: 'ping' }>,
  },
  actions: { ping: broadcast(['server1', 'server2'], { type: 'ping' }) },
}).createMachine({
  id: 'client',
  initial: 'idle',
  states: {
    idle: { on: { begin: { target: 'waiting', actions: 'ping' } } },
    waiting: { on: { pong: 'happy' } },
    happy: { on: { begin: 'idle' } },
  },
});

const server = setup({
  types: { events: {} as Received<{ type: 'ping' }>, emitted: {} as Sent<{ type: 'pong' }> },
  actions: { pong: reply({ type: 'pong' }) },
}).createMachine({
  id: 'server',
  initial: 'up',
  states: { up: { on: { ping: { target: 'tired', actions: 'pong' } } }, tired: {} },
});

const pings = defineProtocol({
  id: 'pings',
  title: 'Pings',
  parameters: { crashes: integer({ min: 0, max: 1, default: 0 }) },
  roles: () => ({
    client: role(client, { stimuli: ({ index }) => (index === 0 ? [{ type: 'begin' }] : []) }),
    server: role(server, { count: 2 }),
  }),
  network: { order: 'set' },
  faults: ({ crashes }) => ({ crash: { roles: ['server'], max: crashes, restart: true } }),
});

describe('exploredSteps', () => {
  it('counts the steps through each part, over all states', () => {
    // Each server: not asked, asked, answered, answer delivered. After the first answer, the client
    // is happy and starts over. A tired server ignores its next request.
    const { complete, parts } = exploredSteps(pings, { statesMax: 10_000 });
    expect(complete).toBe(true);
    const counts = Object.fromEntries(
      parts.map(({ role: of, name, count }) => [`${of} ${name}`, count]),
    );
    expect(Object.keys(counts)).toEqual([
      'client idle',
      'client idle.on.begin',
      'client waiting',
      'client waiting.on.pong',
      'client happy',
      'client happy.on.begin',
      'server up',
      'server up.on.ping',
      'server tired',
    ]);
    // The first step also enters it.
    expect(counts['client idle']).toBe((counts['client happy.on.begin'] as number) + 1);
    expect(counts['client waiting']).toBe(counts['client idle.on.begin']);
    expect(counts['server tired']).toBe(counts['server up.on.ping']);
    // The first steps of two servers.
    expect(counts['server up']).toBe(2);
  });

  it('counts messages by type, sender and receiver, with the states of both', () => {
    const { messages, parts } = exploredSteps(pings);
    expect(messages.map(({ type, from, to }) => [type, from, to])).toEqual([
      ['ping', 'client', 'server'],
      ['pong', 'server', 'client'],
    ]);
    const [ping, pong] = messages;
    const begun = parts.find(({ name }) => name === 'idle.on.begin')?.count as number;
    expect(ping?.sentIn).toEqual([{ state: 'idle', count: 2 * begun }]);
    expect(ping?.receivedIn.map(({ state }) => state).sort()).toEqual(['tired', 'up']);
    expect(pong?.sentIn.map(({ state }) => state)).toEqual(['up']);
    expect(pong?.receivedIn.map(({ state }) => state).sort()).toEqual(['happy', 'idle', 'waiting']);
  });

  it('names the state whose action sends a message', () => {
    const asking = setup({
      types: { events: {} as { type: 'want' }, emitted: {} as Sent<{ type: 'ping' }> },
      actions: { ping: send('server', { type: 'ping' }) },
    }).createMachine({
      initial: 'idle',
      states: {
        idle: { on: { want: 'waiting' } },
        waiting: { entry: 'ping', on: { want: 'idle' }, exit: 'ping' },
      },
    });
    const { messages } = exploredSteps(
      defineProtocol({
        id: 'asking',
        title: 'Asking',
        roles: () => ({
          client: role(asking, { stimuli: [{ type: 'want' }] }),
          server: role(server),
        }),
        network: { order: 'set' },
      }),
    );
    expect(messages[0]?.sentIn.map(({ state }) => state)).toEqual(['waiting']);
  });

  it('lists parts that no step uses', () => {
    const lonely = defineProtocol({
      id: 'lonely',
      title: 'Lonely',
      roles: () => ({ server: role(server) }),
    });
    const { messages, parts, distinctStates } = exploredSteps(lonely);
    expect([messages, distinctStates]).toEqual([[], 1]);
    expect(parts.map(({ name, count }) => [name, count])).toEqual([
      ['up', 1],
      ['up.on.ping', 0],
      ['tired', 0],
    ]);
  });

  it('counts the effects of a restart', () => {
    const { parts } = exploredSteps(pings, { parameters: { crashes: 1 } });
    expect(parts.find(({ name }) => name === 'up')?.count).toBeGreaterThan(2);
  });

  it('reports that states are missing at the limit', () => {
    expect(exploredSteps(pings, { statesMax: 3 })).toMatchObject({
      complete: false,
      distinctStates: 3,
    });
  });

  it('counts the states at each depth', () => {
    const { layers, distinctStates } = exploredSteps(pings);
    expect(layers).toEqual([1, 1, 2, 3, 4, 5, 7, 8, 5, 1]);
    expect(layers.reduce((sum, count) => sum + count)).toBe(distinctStates);
  });
});

interface Seen {
  readonly pressed: number;
  readonly asked: number;
  readonly contents: ExploredSteps['contents'];
}

/** The explored steps of two lamps. The second one exists only in larger sizes. */
function steps(size: string, ids: readonly string[], { pressed, asked, contents }: Seen) {
  const processes = ids.map((id) => ({ id, role: id.replace(/\d/, '') }));
  return {
    model: { size, processes } as unknown as ExploredSteps['model'],
    complete: true,
    distinctStates: 1,
    layers: [1],
    parts: [{ role: 'lamp', kind: 'transition', name: 'off.on.press', count: pressed }],
    messages: [
      {
        type: 'ask',
        from: 'lamp',
        to: 'lamp',
        sentIn: [{ state: 'off', count: 9 }],
        receivedIn: asked === 0 ? [] : [{ state: 'on', count: asked }],
      },
    ],
    contents,
  } satisfies ExploredSteps;
}

const tiny = steps('tiny', ['lamp1'], { pressed: 0, asked: 1, contents: { ask: [{ of: 1 }] } });
const small = steps('small', ['lamp1', 'lamp2'], {
  pressed: 5,
  asked: 7,
  contents: { ask: [{ of: 1, by: 'lamp2' }], tell: [{ all: true }] },
});

describe('mergedSteps', () => {
  it('counts each part in the smallest size that uses it, and names that size', () => {
    const { parts, messages, model } = mergedSteps([tiny, small]) ?? tiny;
    expect(parts).toEqual([{ ...small.parts[0], size: 'small' }]);
    expect(messages).toEqual(tiny.messages);
    expect(model.processes.map(({ id }) => id)).toEqual(['lamp1', 'lamp2']);
  });

  it('merges the message fields of all sizes', () => {
    const fields = messageFields(mergedSteps([tiny, small]) ?? tiny);
    expect(fields).toEqual([
      { message: 'ask', name: 'of', isOptional: false, seen: '1' },
      { message: 'ask', name: 'by', isOptional: true, seen: 'id of lamp' },
      { message: 'tell', name: 'all', isOptional: false, seen: 'true' },
    ]);
  });

  it('leaves a single size unchanged, and returns nothing for none', () => {
    expect(mergedSteps([small])).toEqual(small);
    expect(mergedSteps([])).toBeUndefined();
  });
});

const caller = setup({
  types: { events: {} as { type: 'begin' }, emitted: {} as Sent<{ type: 'ring' }> },
  actions: { ring: send('phone', { type: 'ring' }) },
}).createMachine({
  id: 'caller',
  initial: 'idle',
  states: { idle: { on: { begin: { target: 'calling', actions: 'ring' } } }, calling: {} },
});

const phone = setup({
  types: { events: {} as Received<{ type: 'ring' }> },
}).createMachine({
  id: 'phone',
  initial: 'new',
  states: {
    new: { always: 'quiet' },
    quiet: { on: { ring: 'rung' } },
    rung: { always: 'loud' },
    loud: { on: { ring: 'loud' } },
  },
});

const calls = defineProtocol({
  id: 'calls',
  title: 'Calls',
  roles: () => ({
    caller: role(caller, { stimuli: [{ type: 'begin' }] }),
    phone: role(phone),
  }),
  faults: { crash: { roles: ['phone'], max: 1, restart: true } },
  properties: ({ reachable }) => ({
    answers: reachable('a phone that was down rings', (view) => {
      return view.faults.crashes === 1 && view.process('phone').matches('loud');
    }),
  }),
});

describe('partsAlong', () => {
  it('lists the parts each process uses at start, in a step and on restart', () => {
    const { properties } = checkSync(calls);
    const trace = properties[0]?.trace;
    if (trace === undefined) throw new Error('There is no trace.');
    const texts = partsAlong(trace).map(
      ({ process, step, kind, name }) => `${step} ${process} ${kind} ${name}`,
    );
    expect(trace.steps.map(({ action }) => action.kind)).toEqual([
      'stimulus',
      'crash',
      'restart',
      'deliver',
    ]);
    expect(texts).toEqual([
      '0 caller state idle',
      '0 phone state new',
      '0 phone transition new.always',
      '0 phone state quiet',
      '1 caller transition idle.on.begin',
      '1 caller state calling',
      '3 phone state new',
      '3 phone transition new.always',
      '3 phone state quiet',
      '4 phone transition quiet.on.ring',
      '4 phone state rung',
      '4 phone transition rung.always',
      '4 phone state loud',
    ]);
  });
});
