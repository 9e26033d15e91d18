/**
 * Real servers and their client libraries judge what the ready-made roles do in a crash of either
 * side.
 */
import * as fc from 'fast-check';
import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { withServerVersion } from '../../../../src/traces/files/earlier-servers.ts';
import type { ServerVersion } from '../../../../src/protocol/server.ts';
import { postgres } from '../../../user-code/races/postgres-server.ts';
import { isInstalled } from '../server-process.ts';
import { zooKeeperJar } from '../zookeeper-service.ts';
import { clients, explainedCount, historyOf, protocolFor, type ScriptStep } from './history.ts';
import {
  startEtcdSubject,
  startRedisSubject,
  startTableSubject,
  startZooKeeperSubject,
  type RunningSubject,
} from './subjects.ts';

/** `CRASH_SEED=$RANDOM CRASH_SCRIPTS=100` tries others. */
const seed = Number(process.env.CRASH_SEED ?? 20_270_105);
const numRuns = Number(process.env.CRASH_SCRIPTS ?? 6);

function scriptsFor({ operations }: RunningSubject): Promise<readonly (readonly ScriptStep[])[]> {
  const client = fc.constantFrom(...clients);
  const call = fc.tuple(client, fc.constantFrom(...operations));
  const calls = fc.array(call, { maxLength: 3 });
  const held = fc.constantFrom('replies', 'requests', 'nothing');
  const plain = fc.record({ kind: fc.constant('call'), call });
  const serverCrash = fc.record({
    kind: fc.constant('server crash'),
    held: fc.tuple(held, held),
    before: calls,
    during: fc.array(call, { maxLength: 2 }),
    victim: fc.oneof({ arbitrary: fc.constant(null), weight: 3 }, { arbitrary: client, weight: 1 }),
  });
  const clientCrash = fc.record({ kind: fc.constant('client crash'), call });
  const next = fc.constantFrom(...operations);
  const lateCall = fc.record({ kind: fc.constant('late call'), call, next });
  const steps = fc.array(fc.oneof(plain, plain, plain, clientCrash, lateCall), {
    minLength: 1,
    maxLength: 3,
  });
  const again = fc.array(serverCrash, { maxLength: 1 });
  const script = fc.tuple(steps, serverCrash, steps, again).map((parts) => parts.flat());
  return fc.sample(script, { seed, numRuns });
}

const lostReply: ScriptStep = {
  kind: 'server crash',
  held: ['replies', 'nothing'],
  before: [['client1', 'write']],
  during: [],
  victim: null,
};

const lateWrite: ScriptStep = { kind: 'late call', call: ['client1', 'write'], next: 'read' };

/**
 * Expects that today's rules have the history of a script, and that an earlier version lacks it.
 */
async function expectMissedBy(
  version: ServerVersion,
  subject: RunningSubject,
  script: readonly ScriptStep[],
) {
  const history = await historyOf(subject, script);
  const protocol = protocolFor(subject.role, history);
  const earlier = withServerVersion(protocol, version);
  expect(explainedCount(protocol, history, subject.shown)).toBe(history.length);
  expect(explainedCount(earlier, history, subject.shown)).toBeLessThan(history.length);
}

it('Redis with its default settings loses a write that the earlier rules kept', async ({
  skip,
}) => {
  skip(!isInstalled('redis-server'), 'the server is not installed');
  const subject = await startRedisSubject(false);
  onTestFinished(() => subject.stop());
  const write = { kind: 'call', call: ['client1', 'write'] } as const;
  const save = { kind: 'call', call: ['client1', 'save'] } as const;
  const crash = { ...lostReply, held: ['nothing', 'nothing'], before: [] } as const;
  await expectMissedBy('beforeLateRequests', subject, [write, save, write, crash]);
});

describe.each([
  ['Redis with ioredis', isInstalled('redis-server'), () => startRedisSubject(true)],
  ['Redis with its default settings', isInstalled('redis-server'), () => startRedisSubject(false)],
  ['etcd with etcd3', isInstalled('etcd'), startEtcdSubject],
  [
    'ZooKeeper with node-zookeeper-client',
    isInstalled('java') && existsSync(zooKeeperJar),
    startZooKeeperSubject,
  ],
  ['PostgreSQL with pg', postgres !== undefined, startTableSubject],
] as const)('%s', (title, isThere, start) => {
  let subject: RunningSubject;
  beforeAll(async () => void (isThere && (subject = await start())));
  afterAll(() => (isThere ? subject.stop() : undefined));

  it('has only histories that are runs of the model', async ({ skip }) => {
    skip(!isThere, 'the server is not installed');
    for (const script of await scriptsFor(subject)) {
      const history = await historyOf(subject, script);
      const count = explainedCount(protocolFor(subject.role, history), history, subject.shown);
      const about = [script, ...history.slice(0, count + 1)].map((one) => JSON.stringify(one));
      expect.soft(count, about.join('\n')).toBe(history.length);
    }
  });

  // Without persistence, Redis loses the write together with its reply.
  if (!title.includes('default'))
    it('loses a reply, which the earlier rules missed', async ({ skip }) => {
      skip(!isThere, 'the server is not installed');
      await expectMissedBy('beforeCrashes', subject, [lostReply]);
    });

  it('runs the write of a dead client late, which the earlier rules missed', async ({ skip }) => {
    skip(!isThere, 'the server is not installed');
    await expectMissedBy('beforeLateRequests', subject, [lateWrite]);
  });
});
