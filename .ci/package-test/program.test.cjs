const assert = require('node:assert/strict');
const { defineProtocol, program } = require('faultline');
const { consensusMonitors } = require('faultline/specs/consensus');
const { expectNoViolation } = require('faultline/testing');

// `test` is a global of Jest.
const { test = require('node:test').test } = globalThis;
const { now } = Date;

function run(start, monitors = {}) {
  const roles = () => ({ node: program(start, { count: 2 }) });
  return expectNoViolation(defineProtocol({ id: 'nodes', roles, monitors }), { runs: 5, seed: 1 });
}

const slowTest = (name, body) => test(name, body, 120_000);

slowTest('judges programs by the monitors of a spec, and restores the globals', async () => {
  const globals = () => [setTimeout, Date, Math.random, console.log, fetch];
  const before = globals();
  const decideAlone = ({ id, observe }) => {
    setTimeout(() => observe({ type: 'decided', value: { id } }), 60_000);
  };
  const { agreement } = consensusMonitors;
  await assert.rejects(run(decideAlone, { agreement }), /violates agreement in 2 steps/);
  assert.deepEqual(globals(), before);
});

slowTest('gives programs their own time and randomness', () =>
  run(({ send, peers }) => ({
    stimuli: {
      async work() {
        const date = now();
        const uptime = performance.now();
        await require('node:timers/promises').setTimeout(60_000);
        assert.deepEqual([now() - date, performance.now() - uptime], [60_000, 60_000]);
        const digest = await crypto.subtle.digest('SHA-1', crypto.getRandomValues(Buffer.alloc(4)));
        send(peers[0], [digest, Math.random(), require('node:crypto').randomUUID()]);
      },
    },
  })),
);

slowTest('keeps uncaught errors from the test runner', async () => {
  const fail = () => assert.fail('broken');
  for (const later of [setImmediate, queueMicrotask, process.nextTick]) {
    await assert.rejects(
      run(() => ({ stimuli: { work: () => later(fail) } })),
      /Uncaught in node\d: .*broken\n +at .*program\.test\.cjs/,
    );
  }
});

slowTest('ends a step with an endless loop', async () => {
  const spin = async () => {
    for (;;) await 0;
  };
  await assert.rejects(
    run(() => ({ stimuli: { spin } })),
    /FL222\] In step 1, when node\d/,
  );
});
