/**
 * Tells whether the program has used so much processor time from now on. A busy computer doesn't
 * change the answer.
 */
export function processorLimit(maxMs: number): () => boolean {
  const used = process.cpuUsage();
  return () => process.cpuUsage(used).user > 1000 * maxMs;
}
