// Writes `results.json` and `mutants.json` of the bundled specs. Nothing else may write these
// files.
import { writeFileSync } from 'node:fs';
import {
  checkSync,
  FaultlineError,
  modelOf,
  mutate,
  type CheckJson,
  type Protocol,
} from '#faultline';
import { doubtsAbout } from '#faultline/internal';
import { format } from 'prettier';
import { isVerifiedBy, likeliestFirst } from '../../src/docgen/catching-sizes.ts';
import { hashCode, hashSentences, type RecordedVerdicts } from '../../src/docgen/recorded.ts';
import { isCaughtIn } from '../../model-tests/support/caught.ts';
import { program, run } from '../../model-tests/interfaces/cli/support/faultline.ts';
import {
  mutantNames,
  mutantsFile,
  mutatedSpecs,
  outcomeText,
  type RecordedMutants,
} from '../../model-tests/support/mutants.ts';
import { openingOf } from '../../model-tests/support/openings.ts';
import { randomRuns } from '../../model-tests/support/random-runs.ts';
import {
  findingsOf,
  optionsFor,
  recordOf,
  resultIn,
  resultsFile,
  specFile,
  verdictsOf,
  type Recorded,
  type SizeResult,
} from '../../model-tests/support/results.ts';

/**
 * Checks a protocol in its sizes with the command line, finds a size that catches each mutation,
 * and writes its `results.json`.
 *
 * @param only - Keeps the records of all other sizes, and of the mutations that they catch. New
 *   sizes are always checked.
 * @param keepsTimes - Keeps the recorded CPU time of each size whose number of states is still the
 *   same.
 */
export async function recordSizes(
  protocol: Protocol,
  only?: readonly string[],
  keepsTimes = false,
): Promise<void> {
  const { id } = protocol;
  const before = recordOf(id);
  const names = Object.keys(protocol.sizes);
  const kept = names.filter((size) => only?.includes(size) === false && size in before.sizes);
  const named = names.filter((size) => only?.includes(size) === true || !(size in before.sizes));
  const checks = new Map<string, Promise<TimedCheck>>();
  const checkOnce = (size: string) => {
    if (!checks.has(size)) checks.set(size, checkSize(id, size));
    return checks.get(size)!;
  };
  const sizes: Record<string, SizeResult> = {};
  const verdicts: Record<string, RecordedVerdicts> = {};
  for (const size of names) {
    const old = before.sizes[size];
    const isKept = kept.includes(size);
    sizes[size] = isKept ? old! : summarize(await checkOnce(size), old);
    if (keepsTimes && old?.distinct === sizes[size].distinct)
      sizes[size] = { ...sizes[size], cpuSeconds: old.cpuSeconds };
    const found = isKept ? before.verdicts?.[size] : withDoubts(protocol, await checkOnce(size));
    if (found !== undefined) verdicts[size] = found;
  }
  await writeResults(id, { sizes, verdicts });
  const caughtIn: Record<string, string | null> = {};
  for (const mutation of Object.keys(protocol.mutations)) {
    const old = before.caughtIn?.[mutation] ?? '';
    if (randomRuns[id]?.[mutation] !== undefined) caughtIn[mutation] = null;
    else if (kept.includes(old)) caughtIn[mutation] = old;
    else caughtIn[mutation] = await findSize(protocol, mutation, { old, named, checkOnce });
  }
  await writeResults(id, { caughtIn });
  if (kept.length === 0) await writeResults(id, { codeHash: hashCode(specFile(id)) });
}

/** Records the answer with which the page of a protocol opens in the lab. */
export async function recordOpening(protocol: Protocol): Promise<void> {
  const opening = await openingOf(protocol);
  await writeResults(protocol.id, { opening, sentencesHash: hashSentences(protocol) });
}

/**
 * Runs the mutants of a protocol and writes its `mutants.json`, if it is one of
 * {@link mutatedSpecs}.
 */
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
  await writeJson(mutantsFile(protocol.id), recorded);
}

/** Replaces parts of `results.json` of a protocol. */
function writeResults(spec: string, parts: Partial<Recorded>): Promise<void> {
  return writeJson(resultsFile(spec), { ...recordOf(spec), ...parts });
}

async function writeJson(file: URL, value: object): Promise<void> {
  writeFileSync(file, await format(JSON.stringify(value), { parser: 'json', printWidth: 100 }));
}

type TimedCheck = CheckJson & Pick<SizeResult, 'cpuSeconds'>;

/** Makes a process report its CPU time on stderr when it ends. */
const reportCpu =
  'data:text/javascript,process.on("exit",()=>{const{user,system}=process.cpuUsage();console.error("CPU",(user+system)/1e6)})';

async function checkSize(id: string, size: string): Promise<TimedCheck> {
  const [node, main] = program;
  const flags = ['--size', size, '--search', optionsFor(size).search === 'auto' ? 'auto' : 'plain'];
  const command = [node, '--import', reportCpu, main, 'check', id, ...flags, '--json'];
  const { stdout, stderr } = await run(command);
  const cpuSeconds = Math.round(Number(/CPU (.+)/.exec(stderr)?.[1]) * 10) / 10;
  return { ...(JSON.parse(stdout) as CheckJson), cpuSeconds };
}

function summarize(check: TimedCheck, old: SizeResult | undefined): SizeResult {
  return {
    distinct: check.distinctStates,
    generated: check.generatedStates,
    depth: check.depth,
    cpuSeconds: check.cpuSeconds,
    ...((check.size === 'tiny' || old?.properties !== undefined) && findingsOf(check)),
  };
}

/**
 * The command prints doubts only in words, so a size that has any is checked again for their
 * records.
 */
function withDoubts(protocol: Protocol, { size, properties, doubts = [] }: CheckJson) {
  if (doubts.length === 0) return verdictsOf(properties, []);
  return verdictsOf(properties, doubtsAbout(checkSync(protocol, optionsFor(size!))));
}

/**
 * A size with less than a mutation's parameters rarely catches it, so it is tried only if it is
 * this small, or named.
 */
const unlikelyStatesMax = 250_000;

/**
 * Its search also ends early: a bug that shows elsewhere can make the states here grow until the
 * heap is full.
 */
const unlikelyExtraStatesMax = 10_000;

interface SizeSearch {
  /** The size that caught the mutation before. It is tried first. */
  readonly old: string;
  /** The sizes that are new, or that the command names. */
  readonly named: readonly string[];
  readonly checkOnce: (size: string) => Promise<CheckJson>;
}

async function findSize(
  protocol: Protocol,
  mutation: string,
  { old, named, checkOnce }: SizeSearch,
): Promise<string | null> {
  const { id } = protocol;
  const { violates } = protocol.mutations[mutation]!;
  const holding = Object.keys(protocol.sizes)
    // The length of a mutation's counterexample comes from the plain search.
    .filter((size) => optionsFor(size).search === 'breadth-first')
    .filter(
      (size) =>
        protocol.expectationsFor(modelOf(protocol, { size }).parameters)[violates] !== 'violated',
    )
    .map((size) => ({ size, distinctStates: resultIn(id, size).distinct }));
  const candidates = likeliestFirst(protocol, mutation, holding)
    .filter(
      ({ size, shortfall, distinctStates }) =>
        shortfall === 0 || distinctStates <= unlikelyStatesMax || [old, ...named].includes(size),
    )
    .sort((one, other) => Number(other.size === old) - Number(one.size === old));
  for (const { size, shortfall } of candidates) {
    const isLikely = shortfall === 0 || [old, ...named].includes(size);
    try {
      if (!isCaughtIn(protocol, mutation, size, isLikely ? undefined : unlikelyExtraStatesMax))
        continue;
    } catch (error) {
      // The broken chart may need an option that this size lacks.
      if (error instanceof FaultlineError) continue;
      throw error;
    }
    const recorded = resultIn(id, size).properties?.[violates]?.verdict;
    if (recorded?.startsWith('holds') ?? isVerifiedBy(await checkOnce(size), violates)) return size;
  }
  const tried = candidates.map(({ size }) => size).join(', ') || 'none';
  console.error(
    `No size of ${id} catches "${mutation}" and verifies ${violates}. Tried: ${tried}.`,
  );
  process.exitCode = 1;
  return null;
}
