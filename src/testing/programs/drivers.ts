// Drivers choose the steps of a live run: at random, by replaying an earlier run, or from the
// `path` that a failure printed.
import { isDeepStrictEqual } from 'node:util';
import {
  drawStrategy,
  offerKinds,
  type Offers,
  type StrategyRules,
} from '../../searches/walks/live-strategies.ts';
import { FaultlineError } from '../../base/errors.ts';
import { allFaultKinds, budgetOf, limitOf, repairOf } from '../../protocol/faults.ts';
import type { LiveRun, LiveStep, RunConditions } from './live-run.ts';
import type { LiveOffer } from './offers.ts';

/** How to choose the steps of a random run. */
export type RandomRules = Pick<StrategyRules, 'fraction' | 'stepsMax' | 'faultWeight'>;

/** Takes random steps. Each run draws its own strategy for choosing them. */
export async function driveRandomly(run: LiveRun, rules: RandomRules): Promise<void> {
  const { model, ids } = run.live;
  const { steps, programs, judge } = run;
  const possible = allFaultKinds
    .filter((kind) => limitOf(budgetOf(model, kind)) > 0)
    .flatMap((kind) => [kind, repairOf(model, kind)]);
  // Always allow recovery from a crash: an uncaught error can crash a program even if the model has
  // no crash faults.
  const always = ['deliver', 'answer', 'timeout', 'stimulus', 'tick', repairOf(model, 'crash')];
  const kinds = offerKinds.filter((kind) => always.includes(kind) || possible.includes(kind));
  const choose = drawStrategy({ ...rules, processes: ids, kinds });
  const stimulated = steps.flatMap(({ kind, offer }) => (kind === 'stimulus' ? offer.process : []));
  const hasStimuliLeft = ({ process }: LiveOffer) => !spent.includes(process);
  let spent = listSpent(run, stimulated);
  const isTickUseful = () =>
    steps.at(-1)?.kind !== 'tick' &&
    (model.time.timeouts === 'timed' || programs.some(({ hasReadClock }) => hasReadClock));
  const offers: Offers = {
    list: (kind) => {
      if (kind === 'tick' && !isTickUseful()) return [];
      return kind === 'stimulus'
        ? run.offers.list(kind).filter(hasStimuliLeft)
        : run.offers.list(kind);
    },
  };
  while (!judge.isOver && steps.length < rules.stepsMax) {
    const move =
      drawCrashLoss(run, rules) ??
      drawOvertaking(run, rules) ??
      choose(offers, steps.length, findMilestoneProcess(run));
    if (move === undefined) return;
    await run.take(move);
    if (move.kind !== 'stimulus') continue;
    stimulated.push(move.offer.process);
    spent = listSpent(run, stimulated);
  }
}

/**
 * The probability that a step drops a message that a server's crash or a partition has put at
 * risk. It is high because the fault itself is already rare.
 */
const crashLossShare = 0.4;

function drawCrashLoss({ offers, processes, network }: LiveRun, { fraction }: RandomRules) {
  const isAtRisk = processes.some(
    ({ instance, declaration: { server } }) =>
      server && (!instance || network.partition !== undefined),
  );
  if (!isAtRisk) return undefined;
  const losses = offers.list('drop').filter(({ inCrash }) => inCrash !== undefined);
  if (losses.length === 0 || fraction() >= crashLossShare) return undefined;
  return { kind: 'drop', offer: losses[Math.floor(fraction() * losses.length)]! } as const;
}

/**
 * With probability 1/2, lets a restarted client's request overtake the requests that the client
 * sent before its crash.
 */
function drawOvertaking({ network, live }: LiveRun, { fraction }: RandomRules) {
  if (!live.model.processes.some(({ server }) => server?.lateRequests)) return undefined;
  const [offer] = network.listOvertaking();
  return offer && fraction() < 0.5 ? ({ kind: 'reorder', offer, amount: 1 } as const) : undefined;
}

/**
 * The process that has just reached a milestone, if any: it has reported an observation or sent to
 * several receivers. See `Strategy`.
 */
function findMilestoneProcess(run: LiveRun): string | undefined {
  const last = run.steps.at(-1);
  if (last?.kind !== 'deliver' && last?.kind !== 'answer') return undefined;
  const { id, output } = run.findProcess(last.offer.process);
  const first = output.effects.find((effect) => effect.kind === 'send');
  const isMilestone = output.effects.some(
    (effect) => effect.kind === 'observe' || (effect.kind === 'send' && effect.to !== first!.to),
  );
  return isMilestone ? id : undefined;
}

/**
 * The processes whose role has used up its `stimuliMax`.
 * @param stimulated - The process that received each stimulus so far.
 */
function listSpent(run: LiveRun, stimulated: readonly string[]): readonly string[] {
  const roles = stimulated.map((id) => run.findProcess(id).declaration.role);
  return run.live.model.processes.flatMap(({ id, role, program }) =>
    program && roles.filter((one) => one === role).length >= program.stimuliMax ? id : [],
  );
}

/**
 * Replays the steps of an earlier run, and skips those that are no longer possible.
 *
 * @param mayReplace - Whether a message that is no longer sent may be replaced by the newest one of
 *   its type and channel.
 */
export async function driveLike(run: LiveRun, steps: readonly LiveStep[], mayReplace: boolean) {
  for (const { kind, offer: wanted, amount, cut, key } of steps) {
    if (run.judge.isOver) return;
    const similar = run.offers
      .list(kind)
      .filter(({ channel, type }) => channel === wanted.channel && type === wanted.type);
    const related = similar.filter(({ cause }) => cause === wanted.cause);
    const isEqual = ({ packet, input }: LiveOffer) =>
      isDeepStrictEqual(packet ?? input, wanted.packet ?? wanted.input);
    const same = related.length > 1 ? (related.find(isEqual) ?? related[0]) : related[0];
    const offer = same ?? (mayReplace ? similar.at(-1) : undefined);
    if (offer !== undefined) await run.take({ kind, offer, amount, cut }, key);
  }
}

/** The most steps that {@link driveCatchingUp} adds before one step. */
const catchUpsMax = 30;

/**
 * Like {@link driveLike}, but if a step isn't possible yet, first takes the messages, calls and
 * timers that block it.
 */
export async function driveCatchingUp(run: LiveRun, steps: readonly LiveStep[]): Promise<void> {
  let keyMax = steps.reduce((max, { key }) => Math.max(max, key), 0);
  for (const step of steps) {
    const { channel, cause } = step.offer;
    for (let count = 0; count < catchUpsMax && !run.judge.isOver; count += 1) {
      const { offers, network } = run;
      await driveLike(run, [step], false);
      if (run.offers !== offers) break;
      const isQueued = network.inFlight.some(
        (one) => one.channel === channel && one.cause === cause,
      );
      const isOfTime = step.kind === 'timeout' || step.kind === 'tick';
      const [move] = (['deliver', 'answer', 'timeout'] as const).flatMap((kind) =>
        offers
          .list(kind)
          .flatMap((offer) =>
            isOfTime || (isQueued && offer.channel === channel) ? { kind, offer } : [],
          ),
      );
      if (move === undefined) break;
      const same = steps.find(
        ({ offer }) =>
          offer.packet && offer.cause === move.offer.cause && offer.channel === move.offer.channel,
      );
      await run.take(move, same?.key ?? (keyMax += 1));
    }
  }
}

/**
 * Encodes a run as a `path`. The path begins with the seed, an `i` if the run is interleaved, and
 * each clock offset after a `+`. Each step then has a letter for its kind, its index among the
 * enabled steps of that kind, and its `amount` and `cut`.
 */
export function writePath(
  { seed, isInterleaved, dateOffsetsMs = [] }: RunConditions,
  steps: readonly LiveStep[],
): string {
  const texts = steps.map(({ kind, index, amount, cut }) => {
    const letter = String.fromCharCode(97 + offerKinds.indexOf(kind));
    return `${letter}${index}${amount === 0 ? '' : `+${amount}`}${cut === undefined ? '' : `!${cut}`}`;
  });
  const offsets = dateOffsetsMs.map((ms) => `+${ms}`).join('');
  return `${seed}${isInterleaved === true ? 'i' : ''}${offsets}:${texts.join('')}`;
}

const pathStep = /([a-p])(\d+)(?:\+([\d.]+))?(?:!(\d+))?/g;

/**
 * Reads the result of {@link writePath}. If the code has changed since, the driver skips the steps
 * that are gone.
 *
 * @throws FaultlineError `FL108` for any other text.
 */
export function readPath(path: string) {
  const [, seed, mode, offsets, steps = ''] = /^(\d+)(i?)((?:\+\d+)*):(.*)$/.exec(path) ?? [];
  if (seed === undefined || steps.replaceAll(pathStep, '') !== '') {
    const problem = `The path ${JSON.stringify(path)} does not describe a run with programs.`;
    throw new FaultlineError('FL108', problem, 'copy it from the failure, or leave it out.');
  }
  const drive = async (run: LiveRun): Promise<void> => {
    for (const [, letter, index, amount = 0, cut] of steps.matchAll(pathStep)) {
      const kind = offerKinds[letter!.charCodeAt(0) - 97]!;
      const offer = run.offers.list(kind)[Number(index)];
      if (offer === undefined || run.judge.isOver) continue;
      await run.take({ kind, offer, amount: Number(amount), cut: cut ? Number(cut) : undefined });
    }
  };
  const conditions: RunConditions = {
    seed: Number(seed),
    isInterleaved: mode === 'i',
    dateOffsetsMs: offsets ? offsets.slice(1).split('+').map(Number) : undefined,
  };
  return { conditions, drive, stepCount: [...steps.matchAll(pathStep)].length };
}
