/**
 * The functions of Node's modules whose results differ from call to call, so that a step must not
 * use them.
 */

/**
 * A deterministic replacement for a function of Node, used when a single machine is checked. If
 * there is none, a step that calls the function is left out.
 */
type FixedSource = ((...given: never[]) => unknown) | undefined;

declare const Buffer: { alloc(size: number): Uint8Array };

/**
 * The unrepeatable functions of Node, by module and name, with their replacements.
 * `model-tests/user-code/node-sources.long.test.ts` fails if Node adds such a function.
 */
export const nodeSources: Readonly<Record<string, Readonly<Record<string, FixedSource>>>> = {
  crypto: {
    randomBytes: (size: number) => Buffer.alloc(size),
    randomFill: undefined,
    randomFillSync: (buffer: unknown) => buffer,
    randomInt: (...range: number[]) => {
      const [min = 0, max = 0] = range.length === 1 ? [0, ...range] : range;
      // oxlint-disable-next-line no-restricted-properties -- A check replaces it with its own source.
      return min + Math.floor(Math.random() * (max - min));
    },
    randomUUID: () => '00000000-0000-4000-8000-000000000000',
    randomUUIDv7: () => '00000000-0000-7000-8000-000000000000',
    encapsulate: undefined,
    generateKey: undefined,
    generateKeySync: undefined,
    generateKeyPair: undefined,
    generateKeyPairSync: undefined,
    generatePrime: undefined,
    generatePrimeSync: undefined,
  },
  os: { cpus: undefined, freemem: undefined, loadavg: undefined, uptime: undefined },
  process: {
    availableMemory: undefined,
    cpuUsage: undefined,
    memoryUsage: undefined,
    resourceUsage: undefined,
    threadCpuUsage: undefined,
  },
};
