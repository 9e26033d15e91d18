import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { MongoClient } from 'mongodb';
import {
  expectLostUpdate,
  expectNamed,
  MONGO_URL,
  resultAfterJump,
  resultOf,
  twice,
} from './expectations.js';

const client = await new MongoClient(MONGO_URL).connect();
after(() => client.close());

// Transactions need a replica set.
const admin = client.db('admin');
if ((await admin.command({ hello: 1 })).setName === undefined) {
  await admin.command({ replSetInitiate: {} });
}
while (!(await admin.command({ hello: 1 })).isWritablePrimary) await sleep(100);

const counters = client.db().collection('counters');
const counter = {
  reset: () => counters.replaceOne({ _id: 1 }, { n: 0 }, { upsert: true }),
  read: async () => (await counters.findOne()).n,
};

async function readAndWrite(session) {
  const { n } = await counters.findOne({ _id: 1 }, { session });
  await counters.updateOne({ _id: 1 }, { $set: { n: n + 1 } }, { session });
}

const incrementAtOnce = () => counters.updateOne({ _id: 1 }, { $inc: { n: 1 } });
const inTransaction = (db) => db.withSession((session) => session.withTransaction(readAndWrite));

test('mongodb', async () => {
  const racy = () => readAndWrite();
  const message = await expectLostUpdate({ ...counter, racy, safe: incrementAtOnce });
  assert.match(message, /● find counters {"_id":1}/);
});

test('a write waits for a transaction, which a kill aborts', async () => {
  // On a busy machine the server aborts some transactions by itself, so the steps needn't repeat.
  const { text, endedBy } = await resultOf(
    async ({ run, wrap }) => {
      await counter.reset();
      const ends = await twice(run, async (name) => {
        await (name === 'ada' ? inTransaction(wrap(client)) : incrementAtOnce());
        return true;
      });
      assert.ok((await counter.read()) >= ends.filter(Boolean).length);
    },
    { kills: 1, preemptionsMax: 1, runs: 0 },
  );
  assert.equal(endedBy, 'all schedules');
  assert.doesNotMatch(text, /assumed/);
});

test('after a jump, a request is named if its documents expire or it reads the clock', async () => {
  const db = client.db();
  await db.collection('leases').createIndex({ at: 1 }, { expireAfterSeconds: 60 });
  await db.createCollection('holders', { viewOn: 'leases', pipeline: [] });
  const lookup = { $lookup: { from: 'leases', pipeline: [], as: 'leases' } };
  for (const [name, request] of [
    ['find leases', () => db.collection('leases').findOne()],
    ['find holders', () => db.collection('holders').findOne()],
    ['aggregate counters', () => counters.aggregate([lookup]).toArray()],
    ['update counters', () => counters.updateOne({}, { $currentDate: { at: true } })],
  ]) {
    expectNamed(await resultAfterJump(counter.reset, request), name);
  }
  const { text } = await resultAfterJump(counter.reset, () => inTransaction(client));
  assert.doesNotMatch(text, /server's clock/);
});

test('a connection with zlib is read', async (t) => {
  const compressed = await new MongoClient(MONGO_URL, { compressors: ['zlib'] }).connect();
  t.after(() => compressed.close());
  const own = compressed.db().collection('counters');
  const message = await expectLostUpdate({
    ...counter,
    racy: async () => own.updateOne({}, { $set: { n: (await own.findOne()).n + 1 } }),
    safe: () => own.updateOne({}, { $inc: { n: 1 } }),
  });
  assert.match(message, /● find counters/);
});
