/** Code that the random charts import. Zones have to follow times and counters into other files. */

type Comparison = (one: number, other: number, gap: number) => boolean;

/** The ways to compare two times or two counters. Zones can't express a remainder. */
export const comparisons = {
  below: (one, other, gap) => one - other < gap,
  atLeast: (one, other, gap) => one >= other + gap,
  equal: (one, other, gap) => one - gap === other,
  truthy: (one, other, gap) => Boolean(one - other - gap),
  inWindow: (one, other, gap) => one - other >= gap && one - other <= gap + 1,
  outsideWindow: (one, other, gap) => one < other + gap || one > other + gap + 1,
  near: (one, other, gap) => Math.abs(one - other) <= gap,
  listed: (one, other, gap) => [other, other + gap].includes(one),
  remainder: (one, _, gap) => (one + gap) % 3 === 0,
} satisfies Record<string, Comparison>;

/** The last ids that a process has seen. */
export type Memory = string | number[] | Set<number> | Map<string, number>;

/** Adds an id. A text keeps one id, and a collection keeps two. */
export function rememberId(memory: Memory, id: number): Memory {
  if (typeof memory === 'string') return `job-${id}`;
  if (Array.isArray(memory)) return [...memory.slice(-1), id].sort((one, other) => one - other);
  if (memory instanceof Set) return new Set([...memory].slice(-1)).add(id);
  return new Map([...memory].slice(-1)).set(`job-${id}`, id);
}

/** Whether a memory has an id. */
export function knowsId(memory: Memory, id: number): boolean {
  if (typeof memory === 'string') return memory === `job-${id}`;
  if (Array.isArray(memory)) return memory.includes(id);
  return memory instanceof Set ? memory.has(id) : memory.has(`job-${id}`);
}
