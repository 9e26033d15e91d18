import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { requireShape, shape, type EventData } from '#faultline/internal';
import * as fc from 'fast-check';
import { ensemble } from 'faultline/specs/zookeeper';
import type { Answer, Request, ZnodeOperation } from 'faultline/specs/zookeeper';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createActor, SimulatedClock } from 'xstate';
import type { ServiceInput } from '../../../specs/zookeeper/service.ts';
import { parsePath, type Tree } from '../../../specs/zookeeper/tree.ts';
import { permutationsOf } from '../published-models/orbits.ts';
import { isInstalled } from './server-process.ts';
import {
  bool,
  int,
  newZooKeeperSession,
  text,
  ZooKeeperConnection,
} from './zookeeper-connection.ts';
import { openToAll, startZooKeeper, zooKeeperJar, ZooKeeperSessions } from './zookeeper-service.ts';

/**
 * A request without its session, or the expiry of a session. `choice` selects among the sessions so
 * far.
 */
interface SessionStep {
  readonly choice: number;
  readonly request: EventData;
}

const directory = fc.constantFrom('', '', '', 'a', 'a', 'b', 'a/b');
const path = fc
  .constantFrom(
    'a',
    'a',
    'b',
    'b',
    'a/a',
    'a/b',
    'a/b/a',
    'b0000000001',
    'a/a0000000000',
    'a-2',
    'é',
  )
  .map(parsePath);
const data = fc.constantFrom('', 'x', 'é');
const rarely = fc.constantFrom(false, false, false, true);
const mostly = rarely.map((flag) => !flag);

/** A request with these fields, and with any subset of the optional ones. */
const withFields = (
  type: string,
  required: Record<string, fc.Arbitrary<unknown>>,
  optional: Record<string, fc.Arbitrary<unknown>> = {},
) =>
  fc.record(
    { type: fc.constant(type), ...required, ...optional },
    { requiredKeys: ['type', ...Object.keys(required)] as never, noNullPrototype: true },
  ) as fc.Arbitrary<EventData>;

/** Every request of the role, with every field. */
function sessionSteps(hasVersions: boolean): fc.Arbitrary<readonly SessionStep[]> {
  const version = fc.integer({ min: -1, max: hasVersions ? 1 : -1 });
  const operations = {
    create: withFields(
      'create',
      { directory, name: fc.constantFrom('a', 'a', 'b', 'b', 'a-2', 'é') },
      { data, ephemeral: rarely, sequential: rarely },
    ),
    delete: withFields('delete', { path }, { version }),
    setData: withFields('setData', { path }, { data, version }),
    check: withFields('check', { path }, { version }),
  } satisfies Record<ZnodeOperation['type'], unknown>;
  const { create, check: _, ...writes } = operations;
  const operation = fc.oneof(create, ...Object.values(operations));
  const frequent = {
    ...writes,
    multi: withFields('multi', { operations: fc.array(operation, { maxLength: 3 }) }),
    exists: withFields('exists', { path }, { watch: mostly }),
    getData: withFields('getData', { path }, { watch: mostly }),
    getChildren: withFields('getChildren', { directory }, { watch: mostly }),
  };
  const rare = {
    sync: withFields('sync', {}),
    connect: withFields('connect', {}),
    setWatch: withFields('setWatch', { path, zxid: fc.nat(8), existed: fc.boolean() }),
    close: withFields('close', {}),
    open: withFields('open', {}, { timeoutMs: fc.constantFrom(600_000, 900_000) }),
    expire: withFields('expire', {}),
  } satisfies Record<
    Exclude<Request['type'], keyof typeof frequent | 'create'> | 'expire',
    unknown
  >;
  const request = fc.oneof(
    { arbitrary: create, weight: 3 },
    { arbitrary: fc.oneof(...Object.values(frequent)), weight: 8 },
    { arbitrary: fc.oneof(...Object.values(rare)), weight: 1 },
  );
  const step = fc.record({ choice: fc.nat(11), request });
  // A client watches a node, connects again, misses some writes, and restores its watch.
  const write = fc.record({
    choice: fc.nat(11),
    request: fc.oneof(create, ...Object.values(writes)),
  });
  const restoring = fc
    .tuple(fc.nat(11), path, fc.array(write, { maxLength: 4 }))
    .map(([choice, node, missed]) => [
      { choice, request: { type: 'exists', path: node, watch: true } },
      { choice, request: { type: 'connect' } },
      ...missed,
      { choice, request: { type: 'setWatch', path: node } },
    ]);
  const part = fc.oneof({ arbitrary: step.map((one) => [one]), weight: 8 }, restoring);
  return fc.array(part, { maxLength: 50, size: 'max' }).map((parts) => parts.flat());
}

type Ensemble = ReturnType<typeof ensemble>;

/** One step of the role's chart, which starts from its durable data each time. */
function modelStep(role: Ensemble, recovered: Partial<Tree>, event?: EventData) {
  const [input] = role.inputsOf({ id: 'zk', index: 0 }) as [ServiceInput];
  const actor = createActor(role.chart, {
    input: { ...input, recovered },
    clock: new SimulatedClock(),
  });
  const sent: EventData[] = [];
  actor.on('*', (message) => sent.push(message));
  actor.start();
  if (event !== undefined) actor.send(event as never);
  return { tree: actor.getSnapshot().context, sent };
}

/**
 * The messages that the model allows for a step, as each client gets them. Without lag, the only
 * freedom that it doesn't explore is the order in which the end of a session deletes its nodes.
 */
function allowedMessages(role: Ensemble, tree: Tree, event: EventData, real: readonly EventData[]) {
  const isEnd = event.type === 'close' || event.type === 'expire';
  const owned = tree.nodes.filter(
    ({ ephemeralOwner }) => isEnd && ephemeralOwner === event.session,
  );
  const others = tree.nodes.filter((node) => !owned.includes(node));
  return permutationsOf(owned.length).map((order) => {
    const nodes = [...others, ...order.map((index) => owned[index]!)];
    const { sent } = modelStep(role, { ...tree, nodes }, event);
    return byClient(sent.map((message) => inRealOrder(role, message, real)));
  });
}

/** Of the orders in which the role lets a list arrive, the one that the real server has chosen. */
function inRealOrder({ anyOrder = {} }: Ensemble, message: EventData, real: readonly EventData[]) {
  const field = anyOrder[message.type] as string | undefined;
  const chosen = field && real.find(({ type }) => type === message.type)?.[field];
  if (field === undefined || !Array.isArray(chosen)) return message;
  const place = (item: unknown) => chosen.findIndex((other) => isDeepStrictEqual(item, other));
  const items = message[field] as readonly unknown[];
  return { ...message, [field]: items.toSorted((left, right) => place(left) - place(right)) };
}

/** Only the messages on one connection have an order. */
function byClient(messages: readonly EventData[]): readonly EventData[] {
  return messages.toSorted((left, right) => String(left.to).localeCompare(String(right.to)));
}

const clients = ['client1', 'client2'];

/**
 * Takes the steps in the model and on the server, and returns the server's messages. Each session
 * has its own client.
 */
async function compareSteps(
  role: Ensemble,
  real: ZooKeeperSessions,
  steps: readonly SessionStep[],
) {
  const seen: EventData[] = [];
  let { tree } = modelStep(role, {});
  /**
   * The last transaction before a client has connected again. A `setWatch` without its own `zxid`
   * sends it.
   */
  let zxid = 0;
  for (const { choice, request } of steps) {
    if (request.type === 'connect') ({ zxid } = tree);
    const isOpen = request.type === 'open';
    const session = isOpen ? tree.opened + 1 : 1 + (choice % tree.opened);
    const from = `client${session}`;
    const asked = isOpen
      ? request
      : { ...(request.type === 'setWatch' && { zxid }), ...request, session };
    let messages: readonly EventData[];
    if (request.type === 'expire') {
      if (!tree.sessions.some(({ id }) => id === session)) continue;
      messages = await real.expire(session);
    } else {
      requireShape('A request is sent', asked, shape.tagged('type', role.server!.requests));
      messages = await real.ask(from, asked as never);
    }
    const event = { ...asked, from };
    const allowed = allowedMessages(role, tree, event, messages);
    const nearest = allowed.find((one) => isDeepStrictEqual(one, byClient(messages))) ?? allowed[0];
    expect(byClient(messages), JSON.stringify(event)).toEqual(nearest);
    ({ tree } = modelStep(role, tree, event));
    seen.push(...messages);
  }
  return seen;
}

const answers = Object.keys({
  ...{ created: 0, deleted: 0, dataSet: 0, stat: 0, data: 0, children: 0, synced: 0 },
  ...{ nodeExists: 0, noNode: 0, badVersion: 0, notEmpty: 0, noChildrenForEphemerals: 0 },
  ...{ multiDone: 0, multiFailed: 0, connected: 0, opened: 0, closed: 0, sessionExpired: 0 },
  ...{ nodeCreated: 0, nodeDeleted: 0, nodeDataChanged: 0, nodeChildrenChanged: 0 },
} satisfies Record<Exclude<Answer['type'], 'connectionRefused'>, 0>);

describe.skipIf(!isInstalled('java') || !existsSync(zooKeeperJar))('A real ZooKeeper', () => {
  let zooKeeper: Awaited<ReturnType<typeof startZooKeeper>>;
  let runCount = 0;
  beforeAll(async () => {
    zooKeeper = await startZooKeeper();
  }, 120_000);
  afterAll(() => zooKeeper.stop());

  async function withSessions<Result>(
    versions: boolean,
    use: (role: Ensemble, real: ZooKeeperSessions) => Promise<Result>,
  ): Promise<Result> {
    runCount += 1;
    const real = new ZooKeeperSessions(zooKeeper.port, `/run${runCount}`, versions);
    await real.begin(clients);
    try {
      return await use(ensemble({ clients, directories: [], versions, staleReads: false }), real);
    } finally {
      await real.end();
    }
  }

  for (const [versions, numRuns] of [
    [true, 40],
    [false, 10],
  ] as const) {
    const name = `answers ${numRuns} series of random requests like the role, versions: ${versions}`;
    it(name, async () => {
      const seen = new Set<string>();
      const property = fc.property(sessionSteps(versions), (steps) =>
        withSessions(versions, async (role, real) => {
          for (const { type } of await compareSteps(role, real, steps)) seen.add(type);
        }),
      );
      await fc.assert(property, { numRuns, seed: numRuns });
      if (versions) expect([...seen].sort()).toEqual(answers.toSorted());
    });
  }

  it('lists children in another order than that of their numbers', async () => {
    const create = { type: 'create', directory: '', name: 'n-', sequential: true };
    const requests = [create, create, create, { type: 'getChildren', directory: '' }];
    const steps = requests.map((request) => ({ choice: 0, request }));
    const seen = await withSessions(false, (role, real) => compareSteps(role, real, steps));
    const paths = seen.at(-1)!.paths as readonly { readonly sequence: number }[];
    expect(paths.map(({ sequence }) => sequence)).not.toEqual([0, 1, 2]);
  });

  it('ends a silent session after the timeout that its client has chosen', async () => {
    const { port } = zooKeeper;
    const events: string[] = [];
    const watcher = (await ZooKeeperConnection.open(port, ({ type }) => events.push(type)))!;
    const owner = (await ZooKeeperConnection.open(port, undefined, newZooKeeperSession(1000)))!;
    const startMs = Date.now();
    await owner.ask('create', text('/silent'), text(''), ...openToAll, int(1));
    await watcher.ask('exists', text('/silent'), bool(true));
    await expect.poll(() => events, { timeout: 60_000 }).toEqual(['nodeDeleted']);
    expect(Date.now() - startMs).toBeGreaterThanOrEqual(1000);
    await watcher.ask('close');
  });

  it('keeps nodes, their numbers and sessions through kill -9', async () => {
    const create = { type: 'create', session: 1, directory: '', name: 'n-', data: '' } as const;
    const request = { ...create, ephemeral: true, sequential: true };
    const answered = await withSessions(true, async (_, real) => {
      await real.ask('client1', request);
      await zooKeeper.server.kill();
      await zooKeeper.server.start();
      await real.reconnect();
      const path = parsePath('n-0000000000');
      const exists = { type: 'exists', session: 1, path, watch: false } as const;
      return [...(await real.ask('client1', exists)), ...(await real.ask('client1', request))];
    });
    expect(answered).toMatchObject([{ ephemeralOwner: 1 }, { path: { sequence: 1 } }]);
  });
});
