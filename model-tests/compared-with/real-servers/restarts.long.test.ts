// What real servers do in the restarts that `server-restarts.long.test.ts` checks in the model.
import type { EventData, Role } from '#faultline/internal';
import { redis } from 'faultline/specs/redis';
import { ensemble } from 'faultline/specs/zookeeper';
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { parsePath } from '../../../specs/zookeeper/tree.ts';
import { RedisService } from './redis-service.ts';
import { RoleRunner } from './role-runner.ts';
import { isInstalled } from './server-process.ts';
import { startZooKeeper, zooKeeperJar, ZooKeeperSessions } from './zookeeper-service.ts';

const withRestarts = (role: Role) =>
  new RoleRunner({ ...role, ...role.server!.withRestarts!(role) });
const closed = { type: 'connectionClosed', from: 'client' };
const command = (...args: (string | number)[]) => ({ type: 'command', args });

async function askRedis(real: RedisService, message: EventData) {
  await real.take({ kind: 'deliver', process: 'redis', from: 'client', message });
  return real.sent.splice(0);
}

it('A real Redis lets a key age while it is down', async ({ skip, onTestFinished }) => {
  skip(!isInstalled('redis-server'), 'redis-server is not installed');
  const real = await RedisService.start();
  onTestFinished(() => real.stop());
  await askRedis(real, command('SET', 'short', 1, 'PX', 500));
  await askRedis(real, command('SET', 'long', 1, 'PX', 3_600_000));
  await real.kill();
  await sleep(600);
  await real.start();
  expect(await askRedis(real, command('GET', 'short'))).toMatchObject([{ value: null }]);
  expect(await askRedis(real, command('GET', 'long'))).toMatchObject([{ value: '1' }]);
  expect(await real.leftMs('long')).toBeLessThan(3_600_000 - 500);
});

it('A real Redis ends a watch with its connection', async ({ skip, onTestFinished }) => {
  skip(!isInstalled('redis-server'), 'redis-server is not installed');
  const real = await RedisService.start();
  const model = withRestarts(redis());
  onTestFinished(() => real.stop());
  const expectAlike = async (request: EventData) =>
    expect(await askRedis(real, request)).toEqual(model.request('client', request));
  await expectAlike(command('WATCH', 'a'));
  await real.disconnect('client');
  model.take(closed);
  await expectAlike(command('SET', 'a', 1));
  await expectAlike({ type: 'exec', commands: [['GET', 'a']] });
});

it('A real ZooKeeper ends a watch with its connection', async ({ skip, onTestFinished }) => {
  skip(!isInstalled('java') || !existsSync(zooKeeperJar), 'ZooKeeper is not installed');
  const { port, stop } = await startZooKeeper();
  onTestFinished(stop);
  const real = new ZooKeeperSessions(port, '/restarts', false);
  const model = withRestarts(ensemble({ clients: ['client'], directories: [] }));
  const expectAlike = async (request: Parameters<typeof real.ask>[1]) =>
    expect(await real.ask('client', request)).toEqual(model.request('client', { ...request }));
  await real.begin(['client']);
  await expectAlike({ type: 'exists', session: 1, path: parsePath('a'), watch: true });
  await real.reconnect();
  model.take(closed);
  await expectAlike({
    type: 'create',
    session: 1,
    directory: '',
    name: 'a',
    data: '',
    ephemeral: false,
    sequential: false,
  });
  await real.end();
});
