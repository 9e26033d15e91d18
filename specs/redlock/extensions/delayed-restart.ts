import { boolean } from '#faultline';
import { extendChart } from '../../helpers/extend-chart.ts';
import { server } from '../../redis-lock/spec.ts';

/**
 * A server without persistence. After a restart it doesn't know whether its key was set, so it
 * refuses all requests until any such key has expired.
 *
 * Source: Redis 2024, "Distributed Locks with Redis", section "Performance, Crash Recovery and
 * fsync" (delayed restarts).
 * Differs: it replies that the key is set instead of not replying.
 */
export const forgetfulServer = extendChart(server, {}, (context, { recovered }) =>
  recovered === undefined ? context : { key: { client: 'nobody', attempt: 0 }, fence: 0 },
);

/** The option. */
export const parameters = {
  delayed: boolean({
    says: 'whether servers have no persistence, and grant no key for a whole time to live after a restart',
    group: 'Delayed restarts',
  }),
};

/** How such a server crashes. It keeps nothing on disk, so it has nothing to lose. */
export const crash = { amnesia: 0, diskless: true };
