import {
  checkSync,
  defaultFairness,
  defineProtocol,
  weak,
  role,
  send,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, enqueueActions, setup, type AnyEventObject } from 'xstate';
import {
  earlierServerNotes,
  withServerVersion,
} from '../../../src/traces/files/earlier-servers.ts';
import { replayTrace } from '../../../src/traces/files/replay.ts';
import { traceToJson } from '../../../src/traces/files/trace-file.ts';
import { zooKeeperCommand } from '../commands.ts';
import { ensemble, type EnsembleOptions } from '../role.ts';
import { parsePath } from '../tree.ts';

/** A message to send, or the types of messages of which one has to arrive next. */
type Line = AnyEventObject | string;

interface Progress {
  readonly lines: readonly Line[];
  /** The messages that have arrived, such as `data new` and `nodeDeleted a`. */
  readonly heard: readonly string[];
}

/**
 * A client that follows a list. It sends to ZooKeeper in its own session, unless a message names
 * another receiver.
 */
function scripted(session: number, lines: readonly Line[]) {
  const chart = setup({
    types: { context: {} as Progress, emitted: {} as AnyEventObject },
    actions: {
      proceed: enqueueActions(({ context, enqueue }) => {
        const waits = context.lines.findIndex((line) => typeof line === 'string');
        const count = waits < 0 ? context.lines.length : waits;
        for (const line of context.lines.slice(0, count))
          if (typeof line !== 'string')
            enqueue.emit('to' in line ? line : { ...line, session, to: 'zk' });
        enqueue.assign({ lines: context.lines.slice(count) });
      }),
      hear: assign(({ context: { lines, heard }, event }) => ({
        lines:
          typeof lines[0] === 'string' && lines[0].split('|').includes(event.type)
            ? lines.slice(1)
            : lines,
        heard: [
          ...heard,
          [event.type, event.data ?? (event.path as { name: string } | undefined)?.name]
            .filter(Boolean)
            .join(' '),
        ],
      })),
    },
  }).createMachine({
    context: { lines, heard: [] },
    entry: 'proceed',
    on: { '*': { actions: ['hear', 'proceed'] } },
  });
  return role(chart);
}

type Environment = Pick<Parameters<typeof defineProtocol>[0], 'faults' | 'time'>;

const a = parsePath('a');
const b = parsePath('b');
const nodes = [{ path: a, data: 'old' }];
const accurate = { time: { timeouts: 'accurate' } } as const;

interface Scene {
  readonly ann: readonly Line[];
  readonly bob: readonly Line[];
  readonly options?: Partial<EnsembleOptions>;
  readonly environment?: Environment;
}

/** A protocol whose only property is that bob never hears these messages in this order. */
function never(wrong: RegExp, { ann, bob, options, environment = accurate }: Scene) {
  return defineProtocol({
    id: 'scene',
    roles: () => ({
      zk: ensemble({ clients: ['ann', 'bob'], nodes, ...options }),
      ann: scripted(1, ann),
      bob: scripted(2, bob),
    }),
    ...environment,
    properties: ({ invariant }) => ({
      never: invariant('bob is not misled', (view) => {
        const { alive, context } = view.process('bob');
        return !alive || !wrong.test(context.heard.join(', '));
      }),
    }),
  });
}

const verdictOf = (protocol: Protocol) => checkSync(protocol, { search: 'breadth-first' }).verdict;
const canHear = (wrong: RegExp, scene: Scene) => {
  const verdict = verdictOf(never(wrong, scene));
  expect(['holds', 'violated']).toContain(verdict);
  return verdict === 'violated';
};

const tell = (to: string) => ({ type: 'told', to });
const write = { type: 'setData', path: a, data: 'new' };
const read = { type: 'getData', path: a };
const sync = { type: 'sync' };
const writesAndTells = [write, 'dataSet', tell('bob')];

describe('A read after a direct message', () => {
  const creates = [{ type: 'create', directory: '', name: 'b' }, 'created', tell('bob')];

  it.each([
    ['getData', writesAndTells, read, /data old/],
    ['exists', creates, { type: 'exists', path: b }, /noNode/],
  ])('can be stale for %s, unless it follows sync', (_, ann, request, wrong) => {
    expect(canHear(wrong, { ann, bob: ['told', request] })).toBe(true);
    expect(canHear(wrong, { ann, bob: ['told', sync, request] })).toBe(false);
    const options = { staleReads: false };
    expect(canHear(wrong, { ann, bob: ['told', request], options })).toBe(false);
  });

  it.each([
    ['a write', { type: 'create', directory: '', name: 'b' }],
    ['a refused write', { type: 'delete', path: b }],
    ['a refused multi', { type: 'multi', operations: [{ type: 'check', path: b }] }],
  ])('is current after %s', (_, request) => {
    expect(canHear(/data old/, { ann: writesAndTells, bob: ['told', request, read] })).toBe(false);
  });

  it('can show each earlier state, but never goes back', () => {
    const ann = [{ ...write, data: 'middle' }, 'dataSet', ...writesAndTells];
    const scene = { ann, bob: ['told', read, read, read] };
    expect(canHear(/old.*middle.*new/, scene)).toBe(true);
    expect(canHear(/old.*old.*old/, scene)).toBe(true);
    expect(canHear(/(middle|new).*old|new.*middle/, scene)).toBe(false);
  });

  it('can precede the notification of a watch, which precedes the new data', () => {
    const bob = [{ ...read, watch: true }, 'data', tell('ann'), 'told', read];
    const scene = { ann: ['told', ...writesAndTells], bob };
    expect(canHear(/told, data old, nodeDataChanged/, scene)).toBe(true);
    expect(canHear(/^(?!.*nodeDataChanged.*data new).*data new/, scene)).toBe(false);
  });

  it('can show the ephemeral node of an expired session, unless it follows sync', () => {
    const ann = [{ type: 'exists', path: a, watch: true }, 'nodeDeleted', tell('bob')];
    const options = { nodes: [{ path: a, data: 'mine', ephemeralOwner: 2 }] };
    const scene = { ann, options, environment: {} };
    expect(canHear(/told, data mine/, { ...scene, bob: ['told', read] })).toBe(true);
    expect(canHear(/data mine/, { ...scene, bob: ['told', sync, read] })).toBe(false);
  });

  it.each<[string, Environment]>([
    ['timed timeouts', { time: { timeouts: 'timed', tick: 10, delayMax: 0 } }],
    ['a restart', { ...accurate, faults: { crash: { roles: ['zk'], max: 1, restart: true } } }],
  ])('can be stale with %s', (_, environment) => {
    const scene = { ann: writesAndTells, environment };
    expect(canHear(/data old/, { ...scene, bob: ['told', read] })).toBe(true);
    expect(canHear(/synced.*data old/, { ...scene, bob: ['told', sync, read] })).toBe(false);
  });

  it('is marked in a trace', () => {
    const stale = { type: 'noNode', path: b, stale: true } as const;
    const request = { type: 'exists', session: 2, path: b, watch: false } as const;
    expect(zooKeeperCommand(request, [stale])).toBe('exists /b: noNode (stale)');
  });
});

describe('A follower that lags', () => {
  const reader = (chart: Parameters<typeof role>[0], fairness = defaultFairness) =>
    defineProtocol({
      id: 'reader',
      roles: () => ({
        zk: ensemble({ clients: ['ann', 'bob'], nodes }),
        ann: scripted(1, writesAndTells),
        bob: role(chart),
      }),
      ...accurate,
      properties: ({ eventually, deadlockFree }) => ({
        learns: eventually('bob reads the new value', (view) => view.process('bob').done, {
          fairness,
        }),
        ends: deadlockFree('bob is not left waiting', { ends: (view) => view.process('bob').done }),
      }),
    });
  const reading = (watch: boolean, again: string) =>
    setup({}).createMachine({
      initial: 'idle',
      states: {
        idle: { on: { told: 'reading' } },
        reading: {
          entry: send('zk', { ...read, session: 2, watch }),
          on: {
            data: [
              { guard: ({ event }) => event.data === 'new', target: 'informed' },
              { target: again, reenter: true },
            ],
          },
        },
        waiting: { on: { nodeDataChanged: 'reading' } },
        informed: { type: 'final' },
      },
    });

  it('catches up with a client that polls', () => {
    expect(verdictOf(reader(reading(false, 'reading')))).toBe('holds');
  });

  it('catches up under a fairness that only names deliveries', () => {
    expect(verdictOf(reader(reading(false, 'reading'), [weak('deliver')]))).toBe('holds');
    expect(verdictOf(reader(reading(true, 'waiting'), [weak('deliver')]))).toBe('holds');
  });

  it('fires the watch of a stale read', () => {
    expect(verdictOf(reader(reading(true, 'waiting')))).toBe('holds');
    expect(verdictOf(reader(reading(false, 'waiting')))).toBe('violated');
  });

  it('fires a watch that was restored after a crash, but only for a change', () => {
    const faults = { crash: { roles: ['zk'], max: 1, restart: true } };
    const scene = { ann: writesAndTells, environment: { ...accurate, faults } };
    const bob = ['told', { ...read, watch: true }];
    expect(canHear(/data old, nodeDataChanged/, { ...scene, bob })).toBe(true);
    expect(canHear(/data new, nodeDataChanged|Changed.*Changed/, { ...scene, bob })).toBe(false);
  });

  it('adds a state for each transaction that a session has not seen', () => {
    const count = (staleReads: boolean) =>
      checkSync(never(/told/, { ann: [write], bob: [], options: { staleReads } })).distinctStates;
    // The request is in flight, then the reply, then nothing. In the last two states, bob's
    // follower can be behind.
    expect([count(false), count(true)]).toEqual([3, 5]);
  });

  it('is missing from traces with an earlier stamp', () => {
    const protocol = never(/data new/, { ann: writesAndTells, bob: ['told', read] });
    const [old] = checkSync(withServerVersion(protocol, 'beforeLag')).properties;
    const file = traceToJson(old!.trace!, { spec: protocol.id, property: old! });
    expect(file.serverRules).toBe(6);
    expect(earlierServerNotes(replayTrace(protocol, file).model)).toEqual([]);
  });
});

describe('The ephemeral nodes of a session', () => {
  const options = { nodes: [a, b].map((path) => ({ path, ephemeralOwner: 1 })) };
  const watch = (path: typeof a) => ({ type: 'exists', path, watch: true });

  it.each([
    ['is closed', ['told', { type: 'close' }], accurate],
    ['expires', [], {}],
  ])('are deleted in any order, but at once, when it %s', (_, ann, environment) => {
    const bob = [watch(a), watch(b), 'stat', 'stat', tell('ann'), 'nodeDeleted', read];
    const scene = { ann, bob, options, environment };
    expect(canHear(/nodeDeleted a, nodeDeleted b/, scene)).toBe(true);
    expect(canHear(/nodeDeleted b, nodeDeleted a/, scene)).toBe(true);
    expect(canHear(/nodeDeleted.*data/, scene)).toBe(false);
  });

  const version8 = (wrong: RegExp, scene: Scene) =>
    verdictOf(withServerVersion(never(wrong, scene), 'beforeUncertainSessions'));
  const own = { nodes: [a, b].map((path) => ({ path, ephemeralOwner: 2 })) };
  const list = { type: 'getChildren', directory: '', watch: true };

  it.each([
    [
      'both nodes',
      watch(a),
      /nodeDeleted a, nodeDeleted b, closed/,
      /nodeDeleted b, nodeDeleted a, closed/,
    ],
    [
      'a node and its directory',
      list,
      /Changed, nodeDeleted b, closed/,
      /nodeDeleted b, nodeChildrenChanged, closed/,
    ],
  ])('vanish in any order for their own session, if it watches %s', (_, first, oldest, other) => {
    const scene = { ann: [], bob: [first, watch(b), { type: 'close' }], options: own };
    expect([canHear(oldest, scene), canHear(other, scene)]).toEqual([true, true]);
    expect([version8(oldest, scene), version8(other, scene)]).toEqual(['violated', 'holds']);
  });

  it('add no state if their session watches only one of them', () => {
    const protocol = never(/told/, { ann: [], bob: [watch(b), { type: 'close' }], options: own });
    const count = (one: Protocol) => checkSync(one).distinctStates;
    expect(count(protocol)).toBe(count(withServerVersion(protocol, 'beforeUncertainSessions')));
  });

  it('fire a watch on their directory before or after a watch on one of them', () => {
    const bob = [watch(b), list, 'children', tell('ann')];
    const scene = { ann: ['told', { type: 'close' }], bob, options };
    expect(canHear(/nodeChildrenChanged, nodeDeleted b/, scene)).toBe(true);
    expect(canHear(/nodeDeleted b, nodeChildrenChanged/, scene)).toBe(true);
    expect(canHear(/nodeChildrenChanged.*nodeChildrenChanged/, scene)).toBe(false);
  });
});

describe('A watch on children', () => {
  const list = { type: 'getChildren', directory: '', watch: true };
  const bob = [list, { type: 'connect' }, 'connected', tell('ann')];

  it.each([
    ['created', { type: 'create', directory: '', name: 'b' }],
    ['deleted', { type: 'delete', path: a }],
  ])('fires after connect when a child is %s, but only once', (_, request) => {
    const ann = ['told', request];
    expect(canHear(/connected, nodeChildrenChanged/, { ann, bob })).toBe(true);
    expect(canHear(/Changed.*Changed/, { ann, bob: [...bob, list] })).toBe(false);
    expect(canHear(/Changed/, { ann, bob, options: { remembersWatches: false } })).toBe(false);
  });
});
