import type { Redis } from 'ioredis';

/** How long one server may be busy with the reminders, in milliseconds. */
const leaseMs = 30_000;

/** Sends what is due. Every server calls it each minute, and a lock lets one of them work. */
export async function sendReminders(
  redis: Redis,
  server: string,
  mail: { send: (to: string) => Promise<void> },
): Promise<void> {
  if ((await redis.set('reminders:lock', server, 'PX', leaseMs, 'NX')) === null) return;
  for (const customer of await redis.smembers('reminders:due')) {
    await mail.send(customer);
    await redis.srem('reminders:due', customer);
  }
  await redis.del('reminders:lock');
}

/** Claims each reminder, so that an expired lock does no harm. */
export async function sendRemindersSafely(
  redis: Redis,
  _server: string,
  mail: { send: (to: string) => Promise<void> },
): Promise<void> {
  for (const customer of await redis.smembers('reminders:due')) {
    if ((await redis.srem('reminders:due', customer)) === 1) await mail.send(customer);
  }
}
