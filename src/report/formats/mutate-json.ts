import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { isSurvivor, type MutantResult, type MutateResult } from '../../check/mutate/mutate.ts';
import { mutationEntry, mutationName } from '../../check/mutate/mutation-entry.ts';
import { traceFileOf, type TraceFile } from '../../traces/files/trace-file.ts';
import { modelJson, type AboutCheck, type ModelJson } from './check-json.ts';

/** The result of `mutate`, as one JSON object. */
export interface MutateJson
  extends ModelJson, AboutCheck, Pick<MutateResult, 'ending' | 'properties' | 'stepsReused'> {
  /** The version of this format. */
  readonly schemaVersion: 1;
  /** The check of the protocol itself. Null if it was interrupted. */
  readonly original: OriginalJson | null;
  /** The number of mutants with each outcome. */
  readonly counts: MutantCounts;
  /** The result for each mutant. */
  readonly mutants: readonly MutantJson[];
  /**
   * The larger sizes at which surviving mutants were checked again. Empty if there was nothing to
   * retry.
   */
  readonly retries: readonly {
    /** The name of the size. */
    readonly size: string;
    /** The number of mutants to try at this size. */
    readonly waiting: number;
    /** How many of them were tried. */
    readonly tried: number;
    /** Why the others weren't tried, or null. */
    readonly why: string | null;
  }[];
}

type OriginalResult = NonNullable<MutateResult['original']>;

interface OriginalJson extends Pick<OriginalResult, 'verdict' | 'ending' | 'distinctStates'> {
  /** The result for each property. */
  readonly properties: readonly Pick<PropertyResult, 'name' | 'verdict' | 'expected'>[];
}

interface MutantJson extends Pick<
  MutantResult,
  'name' | 'role' | 'kind' | 'says' | 'states' | 'survived'
> {
  /**
   * A survivor is `unexercised` (the changed code never runs), `unchanged` (same behavior) or
   * `unnoticed` (different behavior). A limit has left a mutant `cut off`, and an interruption
   * `unchecked`. A `refused` chart can't be checked.
   */
  readonly outcome: MutantResult['outcome']['kind'];
  /** The size that showed the outcome. */
  readonly size: string | null;
  /** The property that catches the mutant, or null. */
  readonly property: string | null;
  /** The length of the counterexample, or null. */
  readonly steps: number | null;
  /** Why the mutant's check was cut off, or the error that the mutant caused. */
  readonly why: string | null;
  /** The reason why the spec's `survivors` list allows this mutant to survive, or null. */
  readonly allowed: string | null;
  /**
   * A shortest run in which the mutant behaves differently from the original. To replay the
   * mutant's trace, add `entry` to the spec's `mutations`.
   */
  readonly difference: {
    /** The run of the unchanged protocol. */
    readonly original: TraceFile;
    /** The run of the mutant. */
    readonly mutant: TraceFile;
  } | null;
  /** The TypeScript to add to `mutations`, which lets you replay the mutant's trace. */
  readonly entry: string;
}

/** The number of mutants, and of those with each outcome. The other numbers add up to the first. */
export type MutantCounts = Readonly<{
  /** All mutants. */
  mutants: number;
  /** The mutants that violate a property. */
  caught: number;
  /** The mutants that violate no property. */
  survive: number;
  /** The mutants for which a limit has left a property undecided. */
  cutOff: number;
  /** The mutants in which a step or a property throws an error. */
  throw: number;
  /** The mutants whose chart can't be checked. */
  refused: number;
  /** The mutants that an interruption has left unchecked. */
  unchecked: number;
}>;

/** Counts the mutants by their outcome. */
export function mutantCounts({ mutants }: Pick<MutateResult, 'mutants'>): MutantCounts {
  const count = (kind: MutantJson['outcome']) =>
    mutants.filter(({ outcome }) => outcome.kind === kind).length;
  return {
    mutants: mutants.length,
    caught: count('caught'),
    survive: mutants.filter(isSurvivor).length,
    cutOff: count('cut off'),
    throw: count('throws'),
    refused: count('refused'),
    unchecked: count('unchecked'),
  };
}

/** The JSON form of the result of `mutate`: a plain object, ready for `JSON.stringify`. */
export function mutateJson(result: MutateResult, { spec, seconds }: AboutCheck): MutateJson {
  const { model, original, mutants, properties, retries, stepsReused, ending } = result;
  return {
    schemaVersion: 1,
    spec,
    ...modelJson(model),
    seconds,
    ending,
    original: original === undefined ? null : originalJson(original),
    counts: mutantCounts(result),
    mutants: mutants.map((mutant) => mutantJson(mutant, spec)),
    properties,
    retries: retries.map((retry) => ({ ...retry, why: retry.why ?? null })),
    stepsReused,
  };
}

function originalJson({
  verdict,
  ending,
  distinctStates,
  properties,
}: OriginalResult): OriginalJson {
  return {
    verdict,
    ending,
    distinctStates,
    properties: properties.map((one) => ({
      name: one.name,
      verdict: one.verdict,
      expected: one.expected,
    })),
  };
}

function mutantJson(mutant: MutantResult, spec: string): MutantJson {
  const { name, role, kind, says, outcome, model, states, survived, allowed = null } = mutant;
  const caught = outcome.kind === 'caught' ? outcome : undefined;
  const fileOf = (trace: Trace, mutation?: string) =>
    traceFileOf({ ...trace, model: { ...trace.model, mutation } }, { spec });
  const difference = 'difference' in outcome && {
    original: fileOf(outcome.difference.original),
    mutant: fileOf(outcome.difference.mutant, mutationName(mutant)),
  };
  const error = 'error' in outcome ? `[${outcome.error.code}] ${outcome.error.problem}` : null;
  return {
    name,
    role,
    kind,
    says,
    outcome: outcome.kind,
    size: model.size ?? null,
    states,
    property: caught?.property ?? null,
    steps: caught?.trace?.steps.length ?? null,
    why: 'why' in outcome ? outcome.why : error,
    survived,
    allowed,
    difference: difference === false ? null : difference,
    entry: mutationEntry(mutant),
  };
}
