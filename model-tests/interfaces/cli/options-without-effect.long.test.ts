import { expect, it } from 'vitest';
import { warmFaultline } from './support/warm.ts';

/** In milliseconds, with a margin for a busy machine. */
const timeout = 240_000;

// No fault can occur in this spec.
const spec = 'model-tests/sample-specs/ping-pong.ts';

it.each([
  ['--crashes-each 1', 'no process crashes'],
  ['--down-max 1', 'no process crashes'],
  ['--amnesia 1 --restart', 'no process crashes'],
  ['--restart', 'no process crashes'],
  ['--cut-broadcasts', 'no process crashes'],
  ['--partition-shapes halves', 'the network is never partitioned'],
  ['--partition-messages dropped', 'the network is never partitioned'],
  ['--heal', 'the network is never partitioned'],
  ['--faults-max 1', 'no fault can occur'],
])('refuses %s, with a fix that works', { timeout }, async (option, why) => {
  const words = ['check', spec, ...option.split(' ')];
  const { code, stderr } = await warmFaultline(words);
  expect(code).toBe(2);
  const refusal = stderr.replaceAll(/\s+/g, ' ');
  expect(refusal).toContain(`has no effect, because ${why}.`);
  const fix = /--[a-z]+ (?:unbounded|1)/.exec(refusal.replace(/^.* Fix: /, ''))?.[0] ?? '';
  // A restart breaks this spec.
  const exitCode = option.includes('--restart') ? 1 : 0;
  expect((await warmFaultline([...words, ...fix.split(' ')])).code).toBe(exitCode);
});

it('refuses partitions of a single process', { timeout }, async () => {
  const { code, stderr } = await warmFaultline(['check', 'consensus', '--partitions', '1']);
  expect(code).toBe(2);
  expect(stderr).toContain('there are no two processes');
});
