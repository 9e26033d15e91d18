import { PGlite } from '@electric-sql/pglite';
import RedisMock from 'ioredis-mock';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  expectEveryInterleaving,
  type InterleavingOptions,
  type World,
} from '../../../src/testing/index.ts';
import * as coupons from './coupons.ts';
import { PriceCache, SafePriceCache } from './prices.ts';
import { sendReminders, sendRemindersSafely } from './reminders.ts';
import { SafeSession, Session } from './tokens.ts';
import * as transfers from './transfers.ts';
import * as webhooks from './webhooks.ts';

type Test = (world: World) => Promise<void>;

/** Fails in some order. */
async function expectRace(test: Test, says: string, options: InterleavingOptions = {}) {
  await expect(expectEveryInterleaving(test, options)).rejects.toThrow(says);
}

/** Passes in each order with this many preemptions; one is enough for all bugs on this page. */
async function expectNoRace(test: Test, options: InterleavingOptions = {}) {
  let isComplete = false;
  await expectEveryInterleaving(test, {
    preemptionsMax: 1,
    runs: 0,
    report: (result) => {
      isComplete = result.isComplete;
    },
    ...options,
  });
  expect(isComplete).toBe(true);
}

describe('A service with PostgreSQL', () => {
  const database = new PGlite();
  beforeAll(async () => {
    await database.exec([coupons, transfers, webhooks].map(({ schema }) => schema).join(';'));
  });
  afterAll(() => database.close());

  const redeemTwice =
    (redeem: typeof coupons.redeem): Test =>
    async ({ run, wrap }) => {
      await database.exec(
        "delete from redemptions; delete from coupons; insert into coupons values ('x', 1)",
      );
      const db = wrap(database);
      await Promise.all(['ada', 'eve'].map((name) => run(name, () => redeem(db, 'x', name))));
      const { rows } = await database.query('select * from redemptions');
      expect(rows, 'redemptions').toHaveLength(1);
    };

  it('uses up a coupon once', async () => {
    await expectRace(redeemTwice(coupons.redeem), 'redemptions');
    await expectNoRace(redeemTwice(coupons.redeemSafely));
  });

  const transferOnce =
    (transfer: typeof transfers.transfer): Test =>
    async ({ run, wrap }) => {
      await database.exec(
        "delete from accounts; insert into accounts values ('ada', 100), ('eve', 0)",
      );
      const db = wrap(database);
      await run('server', () => transfer(db, { from: 'ada', to: 'eve', amount: 60 }));
      const { rows } = await database.query('select sum(balance)::int as total from accounts');
      expect(rows).toEqual([{ total: 100 }]);
    };

  it('loses no money in a crash', async () => {
    await expectNoRace(transferOnce(transfers.transfer));
    await expectRace(transferOnce(transfers.transfer), '✗ killed', { kills: 1 });
    await expectNoRace(transferOnce(transfers.transferSafely), { kills: 1 });
  });

  const payOnce =
    (handle: typeof webhooks.handlePaid): Test =>
    async ({ run, wrap }) => {
      await database.exec(
        "delete from events; delete from credits; insert into credits values ('ada', 0)",
      );
      const db = wrap(database);
      const paid = { id: 'e1', customer: 'ada', amount: 5 };
      // The provider repeats the message until it is answered.
      await run('webhook', () => handle(db, paid), { restart: true });
      const { rows } = await database.query('select amount from credits');
      expect(rows).toEqual([{ amount: 5 }]);
    };

  it('credits a payment once, also after a crash', async () => {
    await expectNoRace(payOnce(webhooks.handlePaid), { redeliveries: 1 });
    await expectRace(payOnce(webhooks.handlePaid), '✗ killed', { kills: 1 });
    await expectNoRace(payOnce(webhooks.handlePaidSafely), { kills: 1, redeliveries: 1 });
  });
});

describe('A service with Redis', () => {
  const redis = new RedisMock();
  afterAll(() => redis.disconnect());

  const remind =
    (send: typeof sendReminders): Test =>
    async ({ run, wrap }) => {
      await redis.flushall();
      await redis.sadd('reminders:due', 'ada');
      const sent: string[] = [];
      const mail = wrap({ send: async (to: string) => void sent.push(to) });
      const db = wrap(redis);
      await Promise.all(
        ['server1', 'server2'].map((name) => run(name, () => send(db, name, mail))),
      );
      expect(sent).toEqual(['ada']);
    };

  it('reminds once, even if a lock expires', async () => {
    await expectNoRace(remind(sendReminders));
    await expectRace(remind(sendReminders), '══ 60 s pass', { pauses: [60_000] });
    await expectNoRace(remind(sendRemindersSafely), { pauses: [60_000] });
  });
});

describe('A service with memory', () => {
  const renew =
    (Kind: typeof Session | typeof SafeSession): Test =>
    async ({ run, wrap }) => {
      let valid = 0;
      const server = wrap({
        refresh: async (token: string) => {
          if (token !== `refresh${valid}`) throw new Error('This refresh token was used before.');
          valid += 1;
          const expiresAt = Date.now() + 60_000;
          return { access: `access${valid}`, refresh: `refresh${valid}`, expiresAt };
        },
      });
      const session = new Kind(server, { access: 'access0', refresh: 'refresh0', expiresAt: 0 });
      const tokens = ['page', 'upload'].map((name) => run(name, () => session.accessToken()));
      expect(await Promise.all(tokens)).toEqual(['access1', 'access1']);
    };

  it('renews a token once', async () => {
    await expectRace(renew(Session), 'This refresh token was used before.');
    await expectNoRace(renew(SafeSession));
  });

  const changePrice =
    (Kind: typeof PriceCache | typeof SafePriceCache): Test =>
    async ({ run, wrap }) => {
      const table = new Map([['tea', 3]]);
      const prices = new Kind(
        wrap({
          read: async (product: string) => table.get(product) ?? 0,
          write: async (product: string, price: number) => void table.set(product, price),
        }),
      );
      await Promise.all([
        run('reader', () => prices.get('tea')),
        run('writer', () => prices.set('tea', 4)),
      ]);
      expect(await prices.get('tea')).toBe(4);
    };

  it('forgets the old price', async () => {
    await expectRace(changePrice(PriceCache), 'expected 3 to be 4');
    await expectNoRace(changePrice(SafePriceCache));
  });
});
