import { existsSync, readdirSync } from 'node:fs';
import type { Protocol } from '#faultline';

const folder = new URL('../../specs/', import.meta.url);

/** The protocol of every folder in `specs/` with a `spec.ts`, sorted by name. */
export const everySpec: readonly Protocol[] = await Promise.all(
  readdirSync(folder)
    .sort()
    .filter((name) => existsSync(new URL(`${name}/spec.ts`, folder)))
    .map(protocolOf),
);

/**
 * The protocols that have a size `full`, in the order of the README's table. `npm test` checks
 * their size `tiny`.
 */
export const mainSpecs: readonly Protocol[] = await Promise.all(
  [
    'two-phase-commit',
    'three-phase-commit',
    'paxos',
    'raft',
    'redlock',
    'lamport-clocks',
    'vector-clocks',
  ].map(protocolOf),
);

async function protocolOf(name: string): Promise<Protocol> {
  const url = new URL(`${name}/spec.ts`, folder).href;
  const exports = (await import(url)) as Readonly<Record<string, unknown>>;
  const [protocol, ...more] = Object.values(exports).filter(isProtocol);
  if (protocol !== undefined && more.length === 0) return protocol;
  throw new Error(`The file specs/${name}/spec.ts must export one protocol.`);
}

function isProtocol(value: unknown): value is Protocol {
  return (value as { kind?: unknown } | null | undefined)?.kind === 'protocol';
}
