import { expect, it, onTestFinished, vi } from 'vitest';
import { availableMemory, heapTest } from './memory.ts';

it('reports low memory when the process nears its limit', () => {
  const taken = process.memoryUsage.rss();
  expect(heapTest(taken / 4)()).toBe(true);
  expect(heapTest(4 * taken)()).toBe(false);
});

it('uses no more memory than the machine or its container has', () => {
  expect(availableMemory()).toBeGreaterThan(process.memoryUsage.rss());
  expect(availableMemory()).toBeLessThanOrEqual(process.getBuiltinModule('node:os').totalmem());
});

it('keeps watching under fake timers', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const isShort = heapTest(1);
  expect(isShort()).toBe(true);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
  expect(isShort()).toBe(true);
});

it.each<[string, string, Record<string, string>]>([
  [
    'a parent in v2',
    '0::/a/b/c',
    { 'a/memory.max': '4096', 'a/b/memory.max': '8192', 'a/b/c/memory.max': 'max' },
  ],
  ['its own cgroup in v2', '0::/a/b:c', { 'a/memory.max': '8192', 'a/b:c/memory.high': '4096' }],
  ['a container in v2', '0::/', { 'memory.max': '4096', 'other/memory.max': '1' }],
  [
    'a parent in v1',
    '5:cpu:/other\n4:memory:/a/b\n0::/',
    {
      'memory/a/memory.limit_in_bytes': '4096',
      'memory/a/b/memory.limit_in_bytes': '9223372036854771712',
      'memory/other/memory.limit_in_bytes': '1',
    },
  ],
  [
    'a hidden parent in v1',
    '4:memory:/docker/a',
    { 'memory/memory.stat': 'rss 1\nhierarchical_memory_limit 4096' },
  ],
])('takes the limit of %s', (_, groups, files) => {
  const read = (path: string) =>
    path === '/proc/self/cgroup' ? groups : (files[path.replace('/sys/fs/cgroup/', '')] ?? '');
  expect(availableMemory((path) => `${read(path)}\n`)).toBe(4096);
});
