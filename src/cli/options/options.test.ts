import { totalmem } from 'node:os';
import { expect, it } from 'vitest';
import { availableMemory, heapTest } from './options.ts';

it('reports low memory when the process nears its limit', () => {
  const taken = process.memoryUsage.rss();
  expect(heapTest(taken)()).toBe(true);
  expect(heapTest(4 * taken)()).toBe(false);
});

it('uses no more memory than the machine or its container has', () => {
  expect(availableMemory()).toBeGreaterThan(process.memoryUsage.rss());
  expect(availableMemory()).toBeLessThanOrEqual(totalmem());
});
