import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import type { Doubt } from '../check/doubts.ts';
import type { PropertyResult, SearchResult, Verdict } from '../engine/verdict/verdict.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { wordDoubts } from '../report/text/doubts.ts';
import { behaviorOf } from './behavior.ts';
import type { CatchingSizes } from './catching-sizes.ts';
import { qualifiedDoubts, type PageCheck, type SizeDoubts } from './doubts.ts';
import { textHash } from './text-files.ts';

/**
 * The part of a bundled spec's `results.json` that its pages use. The tests repeat each of these
 * checks.
 */
export interface RecordedResults {
  readonly sizes: Readonly<Record<string, { readonly distinct: number }>>;
  readonly verdicts?: Readonly<Record<string, RecordedVerdicts>>;
  readonly caughtIn?: CatchingSizes;
}

/** For each verdict of a complete check, the names of its properties, separated by spaces. */
export type RecordedVerdicts = { readonly [Name in Verdict]?: string } & {
  readonly doubts?: readonly Doubt[];
};

/** The best that is known about a size: the result of the page's own check, or the recorded one. */
export interface KnownSize extends SizeDoubts, Pick<SearchResult, 'bound'> {
  readonly distinctStates: number;
  readonly properties: readonly Pick<PropertyResult, 'name' | 'verdict' | 'scope'>[];
  readonly isRecorded?: true;
}

/** The results of a page's own checks, and the recorded ones. */
interface OwnAndRecorded {
  readonly sizes: readonly PageCheck[];
  readonly caughtIn?: CatchingSizes;
  readonly recorded?: RecordedResults | undefined;
}

/**
 * Reads the `results/results.json` of a spec. Undefined if the spec's behavior has changed since
 * the results were recorded, or if there is no such file: only the repository has these files.
 */
export function readRecorded(path: string | undefined): RecordedResults | undefined {
  if (path === undefined || !existsSync(path)) return undefined;
  const { codeHash, sizes, verdicts, caughtIn } = JSON.parse(
    readFileSync(path, 'utf8'),
  ) as Required<RecordedResults> & { readonly codeHash?: string };
  if (codeHash !== hashCode(join(path, '../../spec.ts'))) return undefined;
  const counts = Object.entries(sizes).map(([size, { distinct }]) => [size, { distinct }] as const);
  return { sizes: Object.fromEntries(counts), verdicts, caughtIn };
}

/**
 * A hash of the behavior of a spec. Comments, formatting, prose and drawing hints don't count: see
 * {@link behaviorOf}.
 */
export function hashCode(file: string): string {
  return textHash(behaviorOf(bundleSpec(file))).slice(0, 16);
}

/** A hash of the sentences of a protocol's properties, which the lab's recorded answer quotes. */
export function hashSentences({ properties }: Protocol): string {
  const sentences = Object.values(properties).map(({ says, harm }) => [says, harm]);
  return textHash(JSON.stringify(sentences)).slice(0, 16);
}

/**
 * The code of a module and of all files that it imports, without packages, Faultline, comments and
 * layout.
 */
export function bundleSpec(file: string): string {
  const { outputFiles } = buildSync({
    entryPoints: [file],
    bundle: true,
    write: false,
    format: 'esm',
    packages: 'external',
    external: ['#faultline', '#faultline/internal'],
    minifyWhitespace: true,
  });
  return outputFiles[0]!.text;
}

/** The verdict on each property of a recorded check. */
export function verdictsIn({ doubts: _, ...names }: RecordedVerdicts): KnownSize['properties'] {
  return Object.entries(names).flatMap(([verdict, list]) =>
    list.split(' ').map((name) => ({ name, verdict: verdict as Verdict })),
  );
}

/**
 * The results of the sizes of a study. A recorded result replaces a check that the plain search
 * couldn't finish, unless that check found a violation that the record lacks. Such a record is
 * wrong, so none of its verdicts count.
 */
export function knownSizes({ sizes, recorded }: OwnAndRecorded): readonly KnownSize[] {
  return sizes.map((own) => {
    const { size, ending, searches } = own;
    const verdicts = recorded?.verdicts?.[size ?? ''];
    const counts = recorded?.sizes[size ?? ''];
    const isFinished = ending === 'complete' && searches === undefined && own.offered === undefined;
    if (isFinished || verdicts === undefined || counts === undefined) return own;
    if (contradicts(own, verdicts)) return own;
    const { doubts = [] } = verdicts;
    return {
      size,
      distinctStates: counts.distinct,
      properties: verdictsIn(verdicts),
      doubts: qualifiedDoubts(wordDoubts({ verdict: 'holds', doubts }), doubts),
      isRecorded: true,
    };
  });
}

/** The page's own checks that no recorded result replaces. */
export function unrecordedSizes(study: OwnAndRecorded): readonly PageCheck[] {
  const known = knownSizes(study);
  return study.sizes.filter((own) => known.includes(own));
}

/** Whether a check has found a violation that the record of its size lacks. */
export function contradicts(
  { properties }: Pick<KnownSize, 'properties'>,
  verdicts: RecordedVerdicts,
): boolean {
  const violated = verdicts.violated?.split(' ') ?? [];
  return properties.some(({ name, verdict }) => verdict === 'violated' && !violated.includes(name));
}

/**
 * The size that catches each mutation: the one that the page's own checks found, or else the
 * recorded one.
 */
export function knownCatchingSizes({ caughtIn = {}, recorded }: OwnAndRecorded): CatchingSizes {
  const caught = Object.entries(caughtIn).filter(([, size]) => size !== null);
  return { ...caughtIn, ...recorded?.caughtIn, ...Object.fromEntries(caught) };
}
