import { defineProtocol, processIds, program, type ProgramHost } from 'faultline';
import { redis, type RedisScript } from 'faultline/specs/redis';
import { lockMonitors } from 'faultline/specs/redlock';
type Locker = { acquire(keys: string[], ms: number): Promise<{ expiration: number }> };
type RedlockModule = { default: new (clients: object[], settings: object) => Locker };
const scripts: Record<string, RedisScript> = {
  acquire: (call, value, px) => (call('SET', 'lock', value, 'NX', 'PX', px) === 'OK' ? 1 : 0),
  release: (call, value) => (call('GET', 'lock') === value ? call('DEL', 'lock') : 0),
};
function start({ load, request, observe }: ProgramHost, servers: number, retryCount: number) {
  const connections = processIds('redis', servers).map((server) => ({
    evalsha: async (_hash: string, _keys: number, [, ...args]: unknown[]) => {
      const script = args.length === 2 ? 'acquire' : 'release';
      return (await request<{ value: number }>(server, { type: 'eval', script, args })).value;
    },
  }));
  const redlock = new (load<RedlockModule>('redlock').default)(connections, { retryCount });
  let isWaiting = false;
  const acquire = async () => {
    isWaiting = true;
    const lock = await redlock.acquire(['lock'], 1000).catch(() => undefined);
    isWaiting = false;
    if (lock) observe({ type: 'acquired', at: Date.now(), until: lock.expiration });
  };
  return { stimuli: { acquire }, accepts: () => !isWaiting, state: () => ({ isWaiting }) };
}
export const redlockPackage = (count: number, retries: number) => {
  const client = program((host) => start(host, count, retries), { count: 2 });
  return defineProtocol({
    id: 'redlock-package',
    roles: () => ({ redis: redis({ count, scripts }), client }),
    time: { timeouts: 'timed', delayMax: 20 },
    monitors: lockMonitors,
    properties: ({ eventuallyAlways }) => ({
      answers: eventuallyAlways('all calls end', (view) =>
        view.all('client').every(({ context }) => !context.isWaiting),
      ),
    }),
  });
};
