import { existsSync, readFileSync } from 'node:fs';
import { mutate, type MutantResult, type Protocol } from '#faultline';

/**
 * The protocols whose pages count their mutants, each with the sizes at which survivors are tried
 * again. These are small sizes that exercise more of the charts.
 */
export const mutatedSpecs: Readonly<Record<string, readonly string[]>> = {
  'two-phase-commit': ['patient'],
  'three-phase-commit': ['recovering'],
  saga: ['pivot'],
  paxos: [],
  raft: ['deposing', 'live'],
  'redis-lock': ['extended'],
  redlock: ['alone', 'written'],
  'lamport-clocks': [],
  'vector-clocks': [],
};

/** The contents of `mutants.json`. */
export interface RecordedMutants {
  /** The first size, and those of the retries. */
  readonly sizes: readonly string[];
  /** The names of all properties. Another property can change every outcome. */
  readonly properties: readonly string[];
  /** The outcome of each mutant: see {@link outcomeText}. */
  readonly mutants: Readonly<Record<string, string>>;
}

/**
 * An outcome as it is recorded: its kind, the size that showed it, and the property that catches
 * the mutant.
 */
export function outcomeText({ outcome, model }: MutantResult): string {
  const by = outcome.kind === 'caught' ? `, ${outcome.property}` : '';
  return `${outcome.kind}, ${model.size}${by}`;
}

/** Reads `mutants.json` of a protocol, if it has one. */
export function recordedMutants(spec: string): RecordedMutants | undefined {
  if (!existsSync(mutantsFile(spec))) return undefined;
  return JSON.parse(readFileSync(mutantsFile(spec), 'utf8')) as RecordedMutants;
}

/** The names of a protocol's mutants in its first size. It checks none of them. */
export async function mutantNames(protocol: Protocol): Promise<readonly string[]> {
  const { mutants } = await mutate(protocol, { signal: { aborted: true } });
  return mutants.map(({ name }) => name);
}

/** The `mutants.json` of a protocol. */
export function mutantsFile(spec: string): URL {
  return new URL(`../../specs/${spec}/results/mutants.json`, import.meta.url);
}
