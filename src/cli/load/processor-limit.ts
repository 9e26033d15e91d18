/**
 * Returns a test of whether the process has used `maxMs` of processor time since this call. Unlike
 * wall-clock time, this doesn't depend on the computer's load.
 */
export function processorLimit(maxMs: number): () => boolean {
  const used = process.cpuUsage();
  return () => process.cpuUsage(used).user > 1000 * maxMs;
}
