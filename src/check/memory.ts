/**
 * Tells a check when memory runs low, so that it can stop with a result before V8 or the container
 * kills the process.
 */

/**
 * The parts of Node's `process` that this file uses. They are declared and not imported, so that
 * the file also compiles for a browser.
 */
declare const process: {
  readonly versions: { readonly bun?: string; readonly deno?: string };
  readonly memoryUsage: { rss(): number };
  uptime(): number;
  constrainedMemory(): number;
  getBuiltinModule(name: 'node:fs'): { readFileSync(path: string, encoding: 'utf8'): string };
  getBuiltinModule(name: 'node:os'): { totalmem(): number };
  getBuiltinModule(name: 'node:vm'): { runInNewContext(code: string): unknown };
  getBuiltinModule(name: 'node:v8'): {
    getHeapStatistics(): { heap_size_limit: number; used_heap_size: number };
    getHeapSpaceStatistics(): { space_name: string; space_size: number; space_used_size: number }[];
    setFlagsFromString(flags: string): void;
  };
};

/**
 * Whether this is really Node. Bun and Deno imitate Node's modules, but lack some of V8's
 * statistics and flags.
 */
const isNode =
  typeof process === 'object' &&
  'getBuiltinModule' in process &&
  (process.versions.bun ?? process.versions.deno) === undefined;

/**
 * The share of the available memory that a check may fill. The rest is needed at the end, to
 * reconstruct and print the traces.
 */
const fullShare = 0.8;
/**
 * The share of V8's heap that a check may fill. From 80% on, V8 ends the process if a few
 * collections in a row free little.
 */
const fullHeapShare = 0.7;
/**
 * How much room a garbage collection must leave below the limits of the process and of the heap.
 * With less, memory counts as full, because each further collection takes up to a second.
 */
const collectedMin = { bytes: 2 ** 25, heapShare: 0.07 };
/** The shortest time between two tests of the memory. The heap can't grow much in this time. */
const heapTestMs = 25;

/**
 * Creates a function that reports whether memory is low: V8's heap, or all memory of the process.
 * Garbage doesn't count. Outside Node, the function always returns false.
 *
 * States and tables are outside the heap, but the results of XState are in it, and a context may
 * grow forever. Together they can exceed the limit of a container, which would kill the process.
 *
 * @param available - In bytes. Default: {@link availableMemory}.
 * @param allowed - A further limit on the bytes of the process.
 */
export function heapTest(available?: number, allowed = Infinity): () => boolean {
  if (!isNode) return () => false;
  const residentMax = residentMaxOf(available, allowed);
  let lastMs = -Infinity;
  return () => {
    // Memory is measured at most every `heapTestMs`, because asking the operating system takes as
    // long as expanding a hundred states. The time comes from `uptime`, which a test's fake timers
    // don't affect.
    const nowMs = 1000 * process.uptime();
    if (nowMs < lastMs + heapTestMs) return false;
    lastMs = nowMs;
    if (process.memoryUsage.rss() <= residentMax && usedHeapShare() <= fullHeapShare) return false;
    collectGarbage();
    return (
      process.memoryUsage.rss() > residentMax - collectedMin.bytes ||
      usedHeapShare() > fullHeapShare - collectedMin.heapShare
    );
  };
}

/** The most bytes that a process may take before its memory counts as low. Needs Node. */
export function residentMaxOf(available = availableMemory(), allowed = Infinity): number {
  return Math.min(fullShare * available, allowed);
}

/**
 * The most bytes that V8 has reserved for young objects so far. The maximum is kept, because V8
 * shrinks that space between checks.
 */
let youngBytesMax = 0;

/** How full the heap for old objects is, from 0 to 1. */
function usedHeapShare(): number {
  const v8 = process.getBuiltinModule('node:v8');
  const { heap_size_limit: limit, used_heap_size: used } = v8.getHeapStatistics();
  const young = v8.getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space');
  // V8's heap limit includes the space for young objects, so subtract that: `new_space`, and half
  // as much again for large young objects.
  youngBytesMax = Math.max(youngBytesMax, 1.5 * (young?.space_size ?? 0));
  return (used - (young?.space_used_size ?? 0)) / (limit - youngBytesMax);
}

/**
 * Collects garbage twice, because the second collection waits until the first has freed its pages.
 */
function collectGarbage(): void {
  process.getBuiltinModule('node:v8').setFlagsFromString('--expose-gc');
  process.getBuiltinModule('node:vm').runInNewContext('gc(); gc()');
}

/**
 * The memory available to this process, in bytes: that of the container (cgroup v1 or v2) or the
 * machine. Needs Node.
 */
export function availableMemory(read = readIfPossible): number {
  const total = process.getBuiltinModule('node:os').totalmem();
  // Where no limit is set, these figures are 0, NaN or more than the machine has, so they don't
  // lower the result.
  const limits = [process.constrainedMemory(), ...cgroupLimits(read)];
  return Math.min(total, ...limits.filter((limit) => limit > 0));
}

/**
 * The memory limits of the process's cgroup and of its ancestors. Node itself only reads the limit
 * of the process's own cgroup.
 *
 * A container may have its own cgroup mounted as the root. Then the longer paths don't exist.
 */
function cgroupLimits(read: (path: string) => string): readonly number[] {
  const groups = [...read('/proc/self/cgroup').matchAll(/^\d+:([^:\n]*):(\/.*)$/gm)];
  return groups.flatMap(([, controllers = '', path = '']) => {
    const isV1 = controllers.split(',').includes('memory');
    const names = path.split('/').filter((name) => name !== '');
    // Skip cgroups that don't control memory, and paths with "..", which lie outside the mounted
    // tree.
    if ((!isV1 && controllers !== '') || names.includes('..')) return [];
    const parts = [isV1 ? '/sys/fs/cgroup/memory' : '/sys/fs/cgroup', ...names];
    return parts.flatMap((_, index) => {
      const textOf = (file: string) => read([...parts.slice(0, index + 1), file].join('/'));
      if (!isV1) return [textOf('memory.max'), textOf('memory.high')].map(Number);
      // In cgroup v1, `hierarchical_memory_limit` also includes the limits of ancestors that a
      // container can't see.
      const inherited = /^hierarchical_memory_limit (\d+)$/m.exec(textOf('memory.stat'))?.[1];
      return [textOf('memory.limit_in_bytes'), inherited].map(Number);
    });
  });
}

function readIfPossible(path: string): string {
  try {
    return process.getBuiltinModule('node:fs').readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
