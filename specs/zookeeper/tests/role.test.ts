/** Clients that rely on a zxid or on a timeout that a real server doesn't promise. */
import { checkSync, defineProtocol, replayTrace, role, send, traceToJson } from '#faultline';
import type { Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, type AnyEventObject } from 'xstate';
import { withServerVersion } from '../../../src/traces/files/earlier-servers.ts';
import { treeChangeTexts } from '../commands.ts';
import { ensemble, type EnsembleOptions } from '../role.ts';
import { parsePath } from '../tree.ts';

const version8 = (protocol: Protocol) => withServerVersion(protocol, 'beforeUncertainSessions');
const verdictOf = (protocol: Protocol) => checkSync(protocol, { search: 'breadth-first' }).verdict;

describe('The zxids of a server', () => {
  const path = parsePath('a');
  const write = { type: 'setData', path, data: 'new' };

  /** A client sends these requests at once. `isRight` judges the replies so far. */
  function asking(
    requests: readonly AnyEventObject[],
    isRight: (replies: readonly AnyEventObject[]) => boolean,
  ): Protocol {
    const client = createMachine({
      context: { replies: [] as AnyEventObject[] },
      entry: requests.map((request) => send('zk', { ...request, session: 1 })),
      on: {
        '*': { actions: assign({ replies: ({ context, event }) => [...context.replies, event] }) },
      },
    });
    return defineProtocol({
      id: 'zxids',
      roles: () => ({
        zk: ensemble({ clients: ['client'], nodes: [{ path, czxid: 5 }], versions: true }),
        client: role(client),
      }),
      time: { timeouts: 'accurate' },
      properties: ({ invariant }) => ({
        right: invariant('the client is right', (view) =>
          isRight(view.process('client').context.replies),
        ),
      }),
    });
  }

  const zxidsIn = (replies: readonly AnyEventObject[]) =>
    replies.flatMap(({ zxid, czxid }) => (zxid ?? czxid ?? []) as number);

  const refused = { type: 'delete', path: parsePath('missing') };
  const withGap = (requests: readonly AnyEventObject[], isExpected: (gap: number) => boolean) =>
    asking(requests, (replies) => {
      const [first = 0, second] = zxidsIn(replies);
      return second === undefined || isExpected(second - first);
    });

  it.each([
    ['a refused write', [write, refused, write]],
    [
      'a refused multi',
      [
        { type: 'getData', path },
        { type: 'multi', operations: [refused] },
        { type: 'multi', operations: [write, write] },
        { type: 'getData', path },
      ],
    ],
  ])('skip a number after %s', (_, requests) => {
    const counting = withGap(requests, (gap) => gap === 1);
    expect([counting, version8(counting)].map(verdictOf)).toEqual(['violated', 'holds']);
    expect(verdictOf(withGap(requests, (gap) => gap === 2))).toBe('holds');
  });

  it('can be consecutive, but skip a number after a crash', () => {
    const counting = withGap([write, write], (gap) => gap === 1);
    expect(verdictOf(counting)).toBe('holds');
    const crashing = {
      ...counting,
      faultsFor: () => ({ crash: { max: 1, restart: true, roles: ['zk'] } }),
    };
    expect([crashing, version8(crashing)].map(verdictOf)).toEqual(['violated', 'holds']);
  });

  it('are consecutive in a trace of version 8', () => {
    const protocol = asking([refused, write], (replies) => !zxidsIn(replies).includes(6));
    const [found] = checkSync(version8(protocol)).properties;
    const file = traceToJson(found!.trace!, { spec: protocol.id, property: found! });
    expect([file.serverRules, replayTrace(protocol, file).steps.length]).toEqual([8, 4]);
  });
});

describe('The timeout that a client asks for', () => {
  interface Scene {
    readonly timeoutMs: number;
    readonly tick: number;
    readonly options?: Partial<EnsembleOptions>;
  }

  /**
   * A client opens a session, and may crash within the first tick. The property claims that the
   * session then `lasts` until `timeMs`, or that it `ends` by then.
   */
  function expecting(
    claim: 'lasts' | 'ends',
    timeMs: number,
    { timeoutMs, tick, options }: Scene,
  ): Protocol {
    const client = createMachine({
      entry: send('zk', { type: 'open', timeoutMs }),
      after: { [tick]: { actions: send('clock', { type: 'alive' }) } },
    });
    const clock = createMachine({
      initial: 'early',
      on: { alive: '.stopped' },
      states: { early: { after: { [timeMs]: 'late' } }, late: {}, stopped: {} },
    });
    return defineProtocol({
      id: 'timeouts',
      roles: () => ({
        zk: ensemble({ clients: [], expiryLagMs: 0, ...options }),
        client: role(client),
        clock: role(clock),
      }),
      time: { timeouts: 'timed', tick, delayMax: 0 },
      faults: { crash: { roles: ['client'], max: 1 } },
      properties: ({ invariant }) => ({
        right: invariant(`the session ${claim}`, (view) => {
          const { opened, sessions } = view.process('zk').context;
          return claim === 'lasts'
            ? sessions.length === opened || !view.process('clock').matches('early')
            : sessions.length === 0 ||
                !view.process('clock').matches('late') ||
                view.process('client').alive;
        }),
      }),
    });
  }

  it.each([
    ['lasts', 60_000, { timeoutMs: 120_000, tick: 10_000 }],
    ['lasts', 60_000, { timeoutMs: 120_000, tick: 30_000 }],
    ['ends', 3000, { timeoutMs: 2000, tick: 500 }],
    ['ends', 2000, { timeoutMs: 1000, tick: 500 }],
  ] as const)('is limited, so a claim that it %s (%i ms) is wrong: %j', (claim, timeMs, scene) => {
    const protocol = expecting(claim, timeMs, scene);
    expect([protocol, version8(protocol)].map(verdictOf)).toEqual(['violated', 'holds']);
    for (const options of [
      { timeoutLimitsMs: { min: 1000, max: 120_000 } },
      { sessionTimeoutMs: scene.timeoutMs },
    ])
      expect(verdictOf(expecting(claim, timeMs, { ...scene, options }))).toBe('holds');
  });

  it('is granted within the limits', () => {
    const scene = { timeoutMs: 30_000, tick: 5000 };
    expect(verdictOf(expecting('lasts', 15_000, scene))).toBe('holds');
    expect(verdictOf(expecting('ends', 40_000, scene))).toBe('holds');
  });

  it('is corrected in a trace', () => {
    const sessions = [{ id: 1, client: 'client', timeoutMs: 4000, isLimited: true }];
    expect(treeChangeTexts('sessions', [] as never, sessions as never)).toEqual([
      '+session 1 (granted 4000 ms)',
    ]);
  });

  it('needs limits in the right order', () => {
    expect(() => ensemble({ clients: [], timeoutLimitsMs: { min: 2, max: 1 } })).toThrow('FL108');
  });
});
