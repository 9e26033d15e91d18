import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { mutate, type MutantResult, type Protocol } from '#faultline';

/**
 * The protocols whose pages count their mutants, each with the sizes at which survivors are tried again. These are small
 * sizes that exercise more of the charts.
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

/** An outcome as it is recorded: its kind, the size that showed it, and the property that catches the mutant. */
export function outcomeText({ outcome, model }: MutantResult): string {
  const by = outcome.kind === 'caught' ? `, ${outcome.property}` : '';
  return `${outcome.kind}, ${model.size}${by}`;
}

/** Reads `mutants.json` of a protocol, if it has one. */
export function recordedMutants(spec: string): RecordedMutants | undefined {
  if (!existsSync(fileOf(spec))) return undefined;
  return JSON.parse(readFileSync(fileOf(spec), 'utf8')) as RecordedMutants;
}

/** Runs the mutants of a protocol and writes its `mutants.json`, if it is one of {@link mutatedSpecs}. */
export async function recordMutants(protocol: Protocol): Promise<void> {
  const retrySizes = mutatedSpecs[protocol.id];
  if (retrySizes === undefined) return;
  // With names, no time goes into finding the properties that catch nothing.
  const names = await mutantNames(protocol);
  const { model, mutants } = await mutate(protocol, { retrySizes, mutants: names });
  const recorded: RecordedMutants = {
    sizes: [model.size!, ...retrySizes],
    properties: Object.keys(protocol.properties),
    mutants: Object.fromEntries(mutants.map((mutant) => [mutant.name, outcomeText(mutant)])),
  };
  const { format } = await import('prettier');
  const style = { parser: 'json', printWidth: 100 };
  writeFileSync(fileOf(protocol.id), await format(JSON.stringify(recorded), style));
}

/** The names of a protocol's mutants in its first size. It checks none of them. */
export async function mutantNames(protocol: Protocol): Promise<readonly string[]> {
  const { mutants } = await mutate(protocol, { signal: { aborted: true } });
  return mutants.map(({ name }) => name);
}

function fileOf(spec: string): URL {
  return new URL(`../../specs/${spec}/results/mutants.json`, import.meta.url);
}
