/**
 * Divides many random walks into batches, which can run side by side. Each batch has a seed of its
 * own and starts without knowledge of the others, so the result doesn't depend on where a batch
 * runs.
 */
import { startJob, stopWhen, type JobPool, type PendingResult } from '../base/jobs.ts';
import { Random } from '../base/random.ts';
import type { Model } from '../protocol/model.ts';
import { isSameData } from '../protocol/plain-data.ts';
import type { WalkProgress } from '../searches/walks/random-walk.ts';
import type { Doubt } from './doubts.ts';
import type { Abilities } from './plan.ts';
import {
  runWalks,
  type AsyncWalkOptions,
  type WalkedProperty,
  type WalkOptions,
  type WalkResult,
} from './run-walks.ts';

/**
 * The number of walks in the first batch. It equals the default of `walk`, so that batch takes the
 * same walks as `walk`.
 */
const firstBatchWalks = 1000;
/**
 * The number of walks in each later batch. Fewer would be wasteful: each batch computes the steps
 * of the charts anew, which takes as long as a few hundred walks.
 */
const batchWalks = 2000;
/** At most this many batches are queued for the workers at a time. */
const aheadMax = 64;

/**
 * The counts and verdicts of one batch of walks, without traces, as plain data that a worker can
 * send.
 */
export interface WalkSummary extends Pick<
  WalkResult,
  'walks' | 'steps' | 'faultSteps' | 'depth' | 'ending'
> {
  /**
   * The distinct actions that the batch has taken, as JSON, so that they can be counted across
   * batches.
   */
  readonly actions: readonly string[];
  readonly properties: readonly (Pick<WalkedProperty, 'behaviors'> & { readonly rank: number })[];
  readonly doubts: readonly Doubt[];
}

interface Batch {
  readonly result: WalkResult;
  readonly summary: WalkSummary;
}

type Variables = Pick<Abilities, 'variables'>;

/**
 * Takes the walks of all batches, until one finds an unexpected violation. A batch that changes a
 * property's result runs again in this process, because a worker sends no traces.
 */
export async function walkInBatches(
  model: Model,
  options: AsyncWalkOptions,
  abilities: Variables,
  pool?: JobPool<WalkOptions>,
): Promise<WalkResult> {
  // Take all walks in one batch if they are few, or if the model is a single machine. Workers can't
  // run a single machine, so batches would gain nothing.
  if ((options.walks ?? firstBatchWalks) <= firstBatchWalks || model.protocol.machine !== undefined)
    return runWalks(model, options, abilities);
  const actions = new Set<string>();
  let total: WalkResult | undefined;
  let isOver = false;
  const signal = stopWhen(() => isOver, options.signal);
  const onProgress = (progress: WalkProgress) =>
    options.onProgress?.({
      walks: progress.walks + (total?.walks ?? 0),
      steps: progress.steps + (total?.steps ?? 0),
      actions: Math.max(progress.actions, actions.size),
      depth: Math.max(progress.depth, total?.depth ?? 0),
    });
  const optionsOf = (plan: WalkOptions) => ({ ...options, ...plan, signal, onProgress });
  const wholeOf = (plan: WalkOptions) =>
    startJob(pool, {
      name: `seed ${plan.seed}`,
      length: 1,
      here: () => walkBatch(model, optionsOf(plan), abilities),
    });
  const plans = batchPlans(options);
  const first = wholeOf(plans.next().value!);
  const started: { plan: WalkOptions; summary: PendingResult<WalkSummary | undefined> }[] = [];
  const nextBatch = () => {
    while (started.length < aheadMax) {
      const plan = plans.next().value;
      if (plan === undefined) break;
      const here = () => summarizeWalks(model, optionsOf(plan), abilities);
      const summary = startJob(pool, { name: `seed ${plan.seed}`, task: plan, here, stop: signal });
      started.push({ plan, summary });
    }
    return started.shift();
  };
  try {
    let batch = nextBatch();
    // If the caller has already aborted, the pool starts no job. A batch then runs here, because
    // the result needs at least the names of the properties.
    const opening = (await first()) ?? (await walkBatch(model, optionsOf({}), abilities));
    total = opening.result;
    for (const action of opening.summary.actions) actions.add(action);
    for (; batch !== undefined && total.ending === 'complete'; batch = nextBatch()) {
      const summary = await batch.summary();
      if (summary === undefined) return { ...total, ending: 'interrupted' };
      const isNew: boolean = hasNews(summary, total);
      const whole: Batch | undefined = isNew ? await wholeOf(batch.plan)() : undefined;
      if (isNew && (whole === undefined || whole.result.ending === 'interrupted'))
        return withLostNews(total, summary);
      for (const action of summary.actions) actions.add(action);
      total = { ...withBatch(total, summary, whole?.result), actions: actions.size };
    }
    return total;
  } finally {
    isOver = true;
  }
}

function* batchPlans(options: WalkOptions): Generator<WalkOptions, undefined> {
  const { seed = 1, walks = firstBatchWalks, depth, faultWeight, guided, keepGoing } = options;
  const common = { depth, faultWeight, guided, keepGoing };
  const seeds = new Random(seed);
  yield { ...common, seed, walks: firstBatchWalks };
  for (let done = firstBatchWalks; done < walks; done += batchWalks) {
    yield { ...common, seed: seeds.next(), walks: Math.min(batchWalks, walks - done) };
  }
}

/**
 * Takes the walks of one batch, and returns their summary. Counterexamples aren't shortened,
 * because the summary has no traces.
 */
export async function summarizeWalks(
  model: Model,
  options: AsyncWalkOptions,
  abilities: Variables,
): Promise<WalkSummary> {
  return (await walkBatch(model, { ...options, shorten: false }, abilities)).summary;
}

async function walkBatch(
  model: Model,
  options: AsyncWalkOptions,
  { variables }: Variables,
): Promise<Batch> {
  let actions: readonly string[] = [];
  const result = await runWalks(model, options, {
    variables,
    onActions: (taken) => {
      actions = taken.map((action) => JSON.stringify(action));
    },
  });
  const { walks, steps, faultSteps, depth, ending, audited = [] } = result;
  const summary: WalkSummary = {
    walks,
    steps,
    faultSteps,
    depth,
    ending,
    actions,
    properties: result.properties.map((one) => ({ rank: rankOf(one), behaviors: one.behaviors })),
    doubts: audited,
  };
  return { result, summary };
}

/**
 * Ranks the results of a property, so that batches can be merged: 0 for unknown, 1 for no violation
 * found, 2 for unknown with a reason, and 3 for a counterexample or witness.
 */
function rankOf({ verdict, why }: WalkedProperty): number {
  if (verdict === 'unknown') return why === undefined ? 0 : 2;
  return verdict === 'no violation found' ? 1 : 3;
}

function hasNews({ properties, ending }: WalkSummary, total: WalkResult): boolean {
  return (
    ending === 'stopped' ||
    properties.some(({ rank }, index) => rank > rankOf(total.properties[index]!))
  );
}

/**
 * The result after an interrupt, if a batch has found something but wasn't yet run again to get its
 * traces. The properties that the batch may have violated become `unknown`.
 */
function withLostNews(total: WalkResult, batch: WalkSummary): WalkResult {
  const isLost = (known: WalkedProperty, index: number) =>
    known.verdict === 'no violation found' && batch.properties[index]!.rank > rankOf(known);
  const why = 'a later walk may violate it, but was interrupted before it had a trace';
  return {
    ...total,
    ...(total.verdict !== 'violated' && { verdict: 'unknown' }),
    properties: total.properties.map((known, index) =>
      isLost(known, index) ? { ...known, verdict: 'unknown', why } : known,
    ),
    ending: 'interrupted',
  };
}

/**
 * The kinds of doubts that report something that a walk has seen, such as a real date. All other
 * kinds report that no walk has seen something.
 */
const aboutEvents: readonly Doubt['kind'][] = [
  'assumed',
  'unseen variables',
  'unsteady file',
  'real date',
  'between ticks',
  'endless wait',
  'equal objects',
  'impossible name',
];

/** A key for what a doubt is about. It omits the doubt's lists, which differ between batches. */
function subjectOf(doubt: Doubt): string {
  return JSON.stringify(Object.values(doubt).filter((value) => !Array.isArray(value)));
}

/**
 * Merges the doubts of two batches. A doubt about something seen stays if either batch has it. A
 * doubt about something never seen stays only if both have it.
 */
function mergedDoubts(known: readonly Doubt[], added: readonly Doubt[]): readonly Doubt[] {
  const isOfEvent = ({ kind }: Doubt) => aboutEvents.includes(kind);
  const kept = known.filter(
    (one) => isOfEvent(one) || added.some((other) => subjectOf(other) === subjectOf(one)),
  );
  return [
    ...kept,
    ...added.filter((one) => isOfEvent(one) && !known.some((other) => isSameData(other, one))),
  ];
}

/**
 * Adds the summary of a batch to the total result. `news` is the batch's full result, needed if it
 * has found something new.
 */
function withBatch(
  total: WalkResult,
  batch: WalkSummary,
  news: WalkResult | undefined,
): WalkResult {
  const properties = total.properties.map((known, index) => {
    const { rank, behaviors } = batch.properties[index]!;
    const best = rank > rankOf(known) ? news!.properties[index]! : known;
    return {
      ...best,
      behaviors: behaviors === undefined ? undefined : behaviors + known.behaviors!,
    };
  });
  const verdicts = [total.verdict, news?.verdict];
  const isAtLimit = [total, news].some(
    (one) => one?.verdict === 'unknown' && one.properties.some(({ why }) => why !== undefined),
  );
  const unviolated =
    isAtLimit || !verdicts.includes('no violation found') ? 'unknown' : 'no violation found';
  return {
    ...total,
    verdict: verdicts.includes('violated') ? 'violated' : unviolated,
    properties,
    walks: total.walks + batch.walks,
    steps: total.steps + batch.steps,
    faultSteps: total.faultSteps + batch.faultSteps,
    depth: Math.max(total.depth, batch.depth),
    ending: batch.ending,
    audited: mergedDoubts(total.audited ?? [], batch.doubts),
  };
}
