// A search with more schedules than fit into its time ends before the timeout of node:test.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { resultOf } from './expectations.js';

test('a search reads the timeout of its test, also after an await', { timeout: 6000 }, async () => {
  await sleep(1);
  const large = ({ run, call }) => {
    const job = async () => {
      for (let step = 0; step < 8; step += 1) await call(`step ${step}`, () => step);
    };
    return Promise.all(['ada', 'eve', 'bob', 'joe', 'kim'].map((name) => run(name, job)));
  };
  const { text } = await resultOf(large, { timeMaxMs: undefined });
  assert.match(text, /time ran out.*test\('…', \{ timeout: 60_000 \}/);
});
