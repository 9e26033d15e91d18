import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { CheckJson, Verdict } from '#faultline';
import type { CatchingSizes } from '../../src/docgen/catching-sizes.ts';
import type { RecordedVerdicts } from '../../src/docgen/recorded.ts';

/** What a check of one size found. */
export interface SizeResult extends Partial<Findings> {
  readonly distinct: number;
  readonly generated: number;
  readonly depth: number;
  /**
   * CPU time of the whole command when it was recorded, as a hint of its cost. The README shows it
   * for size `full`.
   */
  readonly cpuSeconds: number;
}

/** The part of the results that is recorded only for sizes of which a page or a test shows it. */
export interface Findings {
  readonly properties: Readonly<Record<string, Outcome>>;
  /**
   * The parts of the charts, messages and faults that no step used, such as `server: state down`.
   */
  readonly unexercised: readonly string[];
}

/** The verdict on a property. */
export interface Outcome {
  readonly verdict: string;
  /** The length of the counterexample or witness, if there is one. */
  readonly steps?: number;
}

/** The results of a protocol, by size. */
export type Results = Readonly<Record<string, SizeResult>>;

/**
 * Reads `results.json` of a protocol, which `npm run docs:update -- --record` writes. If a count
 * changes, the behavior of the spec has changed.
 *
 * @returns No sizes for a protocol that was never checked.
 */
export function resultsOf(spec: string): Results {
  return recordOf(spec).sizes;
}

/** The content of a `results.json`. */
export interface Recorded {
  /** The hash of the behavior that has these results. */
  readonly codeHash?: string;
  /** The hash of the sentences that `opening` can quote. */
  readonly sentencesHash?: string;
  readonly sizes: Results;
  readonly caughtIn?: CatchingSizes;
  /** The verdicts and doubts of each size. The pages of the site show them. */
  readonly verdicts?: Readonly<Record<string, RecordedVerdicts>>;
  /**
   * The answer with which the protocol's page in the lab opens. `npm run docs:update -- --answer`
   * writes only this.
   */
  readonly opening?: object;
}

/** Reads all of `results.json` of a protocol. */
export function recordOf(spec: string): Recorded {
  if (!existsSync(resultsFile(spec))) return { sizes: {} };
  return JSON.parse(readFileSync(resultsFile(spec), 'utf8')) as Recorded;
}

/** The absolute path of a bundled spec's `spec.ts`. */
export function specFile(spec: string): string {
  return fileURLToPath(new URL(`../../specs/${spec}/spec.ts`, import.meta.url));
}

/**
 * The options with which a size is recorded. The plain search has exact counts, but never finishes
 * with real durations. Size `full` is recorded as the README's command checks it.
 */
export function optionsFor(size: string) {
  return { size, search: size === 'real' || size === 'full' ? 'auto' : 'breadth-first' } as const;
}

/** The recorded doubts about one property. */
export function doubtsOn(property: string, { doubts = [] }: RecordedVerdicts) {
  return doubts.filter((doubt) =>
    'property' in doubt
      ? doubt.property === property
      : 'properties' in doubt && doubt.properties.includes(property),
  );
}

/** What was found in one size. */
export function resultIn(spec: string, size: string): SizeResult {
  const result = resultsOf(spec)[size];
  if (result === undefined)
    throw new Error(`specs/${spec}/results/results.json lacks size "${size}".`);
  return result;
}

/** Summarizes a check as in `results.json`. */
export function findingsOf({ properties, coverage }: CheckJson): Findings {
  const outcomes = properties.map(({ name, verdict, steps }) => [
    name,
    { verdict, ...(steps !== null && { steps }) },
  ]);
  // A state that isn't reachable is the verdict on a property already.
  const isVerdict = (name: string) => properties.some((one) => one.name === name);
  const unexercised = (coverage?.items ?? []).filter(
    ({ kind, name, exercised }) => !exercised && !(kind === 'premise' && isVerdict(name)),
  );
  return {
    properties: Object.fromEntries(outcomes) as Findings['properties'],
    unexercised: unexercised.map(
      ({ kind, role, name }) => `${role === null ? '' : `${role}: `}${kind} ${name}`,
    ),
  };
}

/** The verdicts and doubts of a check, as in `results.json`. */
export function verdictsOf(
  properties: readonly { readonly name: string; readonly verdict: Verdict }[],
  doubts: NonNullable<RecordedVerdicts['doubts']>,
): RecordedVerdicts {
  const names: Partial<Record<Verdict, string>> = {};
  for (const { name, verdict } of properties) {
    names[verdict] = names[verdict] === undefined ? name : `${names[verdict]} ${name}`;
  }
  return doubts.length === 0 ? names : { ...names, doubts };
}

/** The `results.json` of a protocol. */
export function resultsFile(spec: string): URL {
  return new URL(`../../specs/${spec}/results/results.json`, import.meta.url);
}
