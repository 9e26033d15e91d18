import { runInThisContext } from 'node:vm';
import { check, checkSync, defineProtocol, role, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, type AnyStateMachine } from 'xstate';
import { checkJson } from '../../../src/api/reports.ts';
import { plainPalette } from '../../../src/report/text-layout.ts';
import { explained, summaryOf as summaryOfResult } from '../../../src/report/worded.fixture.ts';
import { profileSections } from '../../../src/report/text/profile-text.ts';
import { everySpec } from '../../support/every-spec.ts';

const options = { columns: 200, unicode: true, palette: plainPalette };

/** Three senders send these messages to one receiver, each with its number as `ballot`. */
function sendingTo(receiver: AnyStateMachine, types: readonly string[], more = {}): Protocol {
  const sender = (ballot: number) =>
    role(createMachine({ entry: types.map((type) => emit({ type, to: 'node', ballot })) }));
  const roles = () => ({ a: sender(1), b: sender(2), c: sender(3), node: role(receiver) });
  return defineProtocol({ id: 'sending', roles, ...more });
}

const listener = createMachine({
  types: { context: {} as { heard: string[]; name: string } },
  context: { heard: [], name: 'node' },
  on: {
    hello: {
      actions: assign({ heard: ({ context, event }) => [...context.heard, event.from as string] }),
    },
  },
});

const acceptor = createMachine({
  types: { context: {} as { promised: number } },
  context: { promised: 0 },
  on: {
    prepare: {
      guard: ({ context, event }) => (event.ballot as number) > context.promised,
      actions: assign({ promised: ({ event }) => event.ballot as number }),
    },
  },
});

const collector = createMachine({
  initial: 'open',
  states: { open: { initial: 'waiting', states: { waiting: { on: { vote: 'won' } }, won: {} } } },
});

async function profileOf(protocol: Protocol) {
  return (await check(protocol, { profile: true })).profile!;
}

/** The protocol with these lines as the options of its roles, in place of any that it has. */
function declaring(protocol: Protocol, lines: Readonly<Record<string, string | null>>): Protocol {
  const optionOf = (name: string) => runInThisContext(`({ ${lines[name] ?? ''} })`) as object;
  return {
    ...protocol,
    rolesFor: (parameters) =>
      Object.fromEntries(
        Object.entries(protocol.rolesFor(parameters)).map(([name, one]) => [
          name,
          { ...one, obsolete: undefined, ...optionOf(name) },
        ]),
      ),
  };
}

describe('The profile of a check', () => {
  it('counts the values of each key and type of message, the largest first', async () => {
    const result = await check(sendingTo(listener, ['hello']), { profile: true });
    // 1 + 3 + 6 + 6 orders of arrival, and 2³ sets of messages.
    expect(profileSections(explained(result), options).flat()).toEqual([
      'Where the states come from: the values in one process',
      '  16  heard of node',
      '   8  hello in flight to node',
      '  5 other parts with one value',
      'No message stays in flight without an effect.',
    ]);
    expect(checkJson(result, { seconds: 0, spec: '' }).profile?.parts[0]).toEqual({
      kind: 'key',
      name: 'heard',
      of: 'node',
      values: 16,
    });
  });

  it('counts the contents of fifo channels, whose messages are all needed', async () => {
    const fifo = sendingTo(acceptor, ['prepare', 'prepare'], { network: { order: 'fifo' } });
    expect(await profileOf(fifo)).toMatchObject({
      parts: { 0: { name: 'promised', values: 4 }, 1: { name: 'prepare', values: 3 } },
      idle: [],
      keptBecause: expect.stringContaining('"fifo"') as string,
    });
  });

  it.each([
    [
      'a ballot',
      acceptor,
      'prepare',
      [
        "(context, message) => message.type === 'prepare' && message.ballot < context.promised",
        8,
      ] as const,
    ],
    [
      'a nested state',
      collector,
      'vote',
      [
        "(context, message, state) => message.type === 'vote' && state.matches({ 'open': 'won' })",
        2,
      ] as const,
    ],
    [
      'a message without a transition',
      collector,
      'noise',
      ["(context, message) => message.type === 'noise'", 1] as const,
    ],
  ])('proposes a line that works as written: %s', async (_name, chart, type, [code, states]) => {
    const protocol = sendingTo(chart, [type]);
    const [{ obsolete = null } = {}] = (await profileOf(protocol)).idle;
    expect(obsolete).toBe(`obsolete: ${code}`);
    expect(checkSync(declaring(protocol, { node: obsolete })).distinctStates).toBeLessThanOrEqual(
      states,
    );
  });

  it("doesn't propose to drop what matters again after a restart", async () => {
    const faults = { crash: { roles: ['node'], max: 1, restart: true } };
    expect((await profileOf(sendingTo(acceptor, ['prepare'], { faults }))).idle).toEqual([]);
  });

  it("doesn't propose to drop what a property reads", async () => {
    const properties = {
      few: {
        kind: 'invariant',
        says: 'few',
        holds: (view: { messages: [] }) => view.messages.length < 4,
      },
    };
    const [idle] = (await profileOf(sendingTo(acceptor, ['prepare'], { properties }))).idle;
    expect(idle).toMatchObject({ types: [{ type: 'prepare', readBy: 'few' }], obsolete: null });
  });

  it.each([
    ['paxos', 17_289],
    ['multi-paxos', 13_952],
  ])('finds lines that save most states of %s', async (id, states) => {
    const plain = declaring(
      everySpec.find((one) => one.id === id)!,
      {},
    );
    const { profile, distinctStates } = await check(plain, { size: 'tiny', profile: true });
    const lines = Object.fromEntries(profile!.idle.map((one) => [one.role, one.obsolete]));
    const reduced = checkSync(declaring(plain, lines), { size: 'tiny' });
    expect([distinctStates, reduced.verdict]).toEqual([states, 'holds']);
    expect(reduced.distinctStates).toBeLessThan(states / 3);
  });
});

describe('The profile of a search that a limit stops', () => {
  type Options = Parameters<typeof check>[1];

  async function linesOf(protocol: Protocol, limits: Options) {
    const { profile } = await check(protocol, { ...limits, profile: true });
    return Object.fromEntries(profile!.idle.map((one) => [one.role, one.obsolete]));
  }

  /** States that a timer passes through one by one, until it gets to `last`. */
  const delayedUntil = (last: string) =>
    Object.fromEntries(
      Array.from({ length: 30 }, (_, at) => [
        `wait${at}`,
        { after: { 1: at < 29 ? `wait${at + 1}` : last } },
      ]),
    );

  /** An acceptor whose promise expires after a long time. */
  const expiring = sendingTo(
    createMachine({
      ...acceptor.config,
      initial: 'wait0',
      states: { ...delayedUntil('expired'), expired: { entry: assign({ promised: 0 }) } },
    }),
    ['prepare'],
  );

  /**
   * A collector that another process reopens after a long time. It never needs a second greeting.
   */
  const reopening = defineProtocol({
    id: 'reopening',
    roles: () => ({
      voter: role(
        createMachine({ entry: ['vote', 'hello'].map((type) => emit({ type, to: 'node' })) }),
        { count: 2 },
      ),
      chair: role(
        createMachine({
          initial: 'wait0',
          states: {
            ...delayedUntil('late'),
            late: { entry: emit({ type: 'reopen', to: 'node' }) },
          },
        }),
      ),
      node: role(
        createMachine({
          initial: 'new',
          states: {
            new: { on: { hello: 'open' } },
            open: { on: { vote: 'won' } },
            won: { on: { reopen: 'open' } },
          },
        }),
      ),
    }),
  });

  const stops: Options[] = [{ statesMax: 80 }, { depthMax: 8 }];

  it.each(stops)("doesn't propose to drop what a late timer revives: %o", async (limits) => {
    expect(await linesOf(expiring, limits)).toEqual({ node: null });
  });

  it.each(stops)('proposes only what no late message revives: %o', async (limits) => {
    const lines = await linesOf(reopening, limits);
    expect(lines).toEqual({
      node: "obsolete: (context, message, state) => message.type === 'hello' && !state.matches('new')",
    });
    expect(checkSync(declaring(reopening, lines)).ending).toBe('complete');
  });

  it('proposes nothing for a receiver with too many states to confirm it', async () => {
    const forgetful = createMachine({
      types: { context: {} as { promised: number; age: number } },
      context: { promised: 0, age: 0 },
      on: {
        prepare: {
          guard: ({ context, event }) => (event.ballot as number) > context.promised,
          actions: assign({ promised: ({ event }) => event.ballot as number }),
        },
      },
      initial: 'aging',
      states: {
        aging: {
          entry: assign(({ context: { promised, age } }) => ({
            age: age + 1,
            promised: age === 1_000_000 ? 0 : promised,
          })),
          after: { 1: { target: 'aging', reenter: true } },
        },
      },
    });
    const protocol = sendingTo(forgetful, ['prepare']);
    expect(await linesOf(protocol, { statesMax: 80 })).toEqual({ node: null });
  });

  it('finds lines that let the search of a large Paxos finish', async () => {
    const plain = declaring(
      everySpec.find(({ id }) => id === 'paxos')!,
      {},
    );
    const lines = await linesOf(plain, { size: 'large', statesMax: 2000 });
    expect(checkSync(declaring(plain, lines), { size: 'large' })).toMatchObject({
      verdict: 'holds',
      distinctStates: 146_996,
    });
  });
});

describe('A search that a limit stops', () => {
  const summaryOf = (protocol: Protocol, statesMax: number) =>
    summaryOfResult(checkSync(protocol, { statesMax }), { ...options, seconds: 0 });

  it('names the two parts with the most values', () => {
    expect(summaryOf(sendingTo(listener, ['hello']), 15)).toContain(
      'Most values: heard of node (16), hello in flight to node (8). --profile shows where',
    );
    expect(summaryOf(sendingTo(listener, ['hello']), 16)).not.toContain('Most values');
  });
});
