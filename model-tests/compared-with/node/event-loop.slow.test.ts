import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import * as fc from 'fast-check';
import { defineProtocol, program } from 'faultline';
import { expectNoViolation } from 'faultline/testing';
import { expect, it, vi } from 'vitest';
import { listAllowedOrders, taskKinds, type Script, type Task } from './allowed-orders.ts';

/*
 * Real Node shows only some of the orders that it allows, and which ones depends on the machine. So
 * both Node and programs are compared with a list of the allowed orders.
 */
const require = createRequire(import.meta.url);
const performerPath = require.resolve('./perform-script.cjs');
const { performScript } = require(performerPath) as {
  readonly performScript: (tasks: readonly Task[], order: string[]) => void;
};

const randomScript = fc
  .record({
    origin: fc.constantFrom('start', 'message'),
    drawn: fc.array(
      fc.record({
        kind: fc.constantFrom(...taskKinds, 'timeout', 'immediate', 'tick'),
        parent: fc.nat(1000),
        target: fc.nat(1000),
      }),
      { minLength: 4, maxLength: 8 },
    ),
  })
  .map(({ origin, drawn }): Script => {
    const tasks: Task[] = [];
    const parents = [tasks, tasks];
    for (const [at, { kind, parent, target }] of drawn.entries()) {
      const own: Task[] = [];
      const clears = kind === 'clear' && { target: `t${target % drawn.length}` };
      parents[parent % parents.length]!.push({ kind, name: `t${at}`, tasks: own, ...clears });
      if (kind !== 'clear') parents.push(own);
    }
    return { origin, tasks };
  });

const scripts = await fc.sample(fc.noBias(randomScript), {
  seed: Number(process.env.LOOP_SEED ?? 1),
  numRuns: Number(process.env.LOOP_SCRIPTS ?? 100),
});

it('Real Node runs the callbacks of random scripts in allowed orders', () => {
  const input = JSON.stringify(scripts);
  const printed = execFileSync(process.execPath, [performerPath], { input, encoding: 'utf8' });
  const found = JSON.parse(printed) as readonly (readonly string[])[];
  for (const [at, script] of scripts.entries()) {
    const allowed = listAllowedOrders(script);
    const forbidden = found[at]!.filter((order) => !allowed.has(order));
    expect(forbidden, JSON.stringify(script)).toEqual([]);
  }
});

it('A program runs them only in allowed orders, and two callbacks in either order if both are allowed', async () => {
  const log = vi.spyOn(console, 'log').mockReturnValue();
  let openCount = 0;
  for (const [at, script] of scripts.entries()) {
    const allowed = listAllowedOrders(script);
    const found = new Set<string>();
    let missing = listPairs(allowed);
    for (let runs = 25; missing.length > 0 && runs < 10_000; runs *= 4) {
      for (const order of await runAsProgram(script, runs, at % 2 === 1)) found.add(order);
      const pairs = listPairs(found);
      missing = missing.filter((pair) => !pairs.includes(pair));
    }
    const forbidden = [...found].filter((order) => !allowed.has(order));
    expect({ forbidden, missing }, JSON.stringify(script)).toEqual({ forbidden: [], missing: [] });
    if (allowed.size > 1) openCount += 1;
  }
  log.mockRestore();
  expect(openCount).toBeGreaterThan(scripts.length / 4);
});

async function runAsProgram({ origin, tasks }: Script, runs: number, isTimed: boolean) {
  const orders: string[][] = [];
  const node = program(
    ({ id, send }) => {
      const order: string[] = [];
      orders.push(order);
      if (origin === 'start') performScript(tasks, order);
      else send(id, 'begin');
      // Runs without any step have no verdict.
      return { receive: () => performScript(tasks, order), stimuli: { idle() {} } };
    },
    { stimuliMax: 1 },
  );
  const protocol = defineProtocol({
    id: 'script',
    roles: () => ({ node }),
    ...(isTimed && { time: { timeouts: 'timed' } }),
  });
  await expectNoViolation(protocol, { seed: runs, runs });
  return orders.map((order) => order.join(' '));
}

/** Each callback, and each pair of callbacks in the order in which it occurs. */
function listPairs(orders: ReadonlySet<string>): readonly string[] {
  const pairs = [...orders].flatMap((order) =>
    order.split(' ').flatMap((first, at, all) => all.slice(at).map((later) => `${first} ${later}`)),
  );
  return [...new Set(pairs)];
}
