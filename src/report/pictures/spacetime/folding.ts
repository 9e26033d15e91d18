import { stretchMs } from '../../../engine/system/action.ts';
import type { Trace } from '../../../engine/verdict/trace.ts';
import { stepsOf, type TakenStep } from '../../../traces/simulation/step.ts';
import { runsByStep, type Fold } from '../../idle-rounds.ts';
import { eventOf, ticksText, withNames } from '../../step-words.ts';
import { drawingOf } from '../network/process-look.ts';
import { captionRow } from './arrows.ts';
import type { StepShapes } from './lanes.ts';

/**
 * The kinds of steps that can be folded, least important first. A step changes nothing visible
 * (`none`), a badge or votes (`look`), a state, or a field of a context.
 */
export const minorWeights = ['none', 'look', 'state', 'context'] as const;

/** How much a step shows. A `major` step is never folded. */
export type Weight = (typeof minorWeights)[number] | 'major';

/**
 * The maximum total height of the rows. With the heading and the legend, a picture that is 880 px
 * wide then fits a page of A4.
 */
const rowsHeightMax = 940;

/** The usual height of the row of a fold. */
const foldHeight = 36;

/**
 * Folds consecutive ticks, and then ever more of the minor steps of a trace, until it fits a page
 * or none is left. Faults, repairs, requests, the steps of a cycle and the last step stay.
 *
 * @param rounds - The folds of repeated rounds, which the result includes.
 */
export function foldToPage(
  trace: Trace,
  rows: readonly (StepShapes & { readonly weight: Weight })[],
  rounds: readonly Fold[],
): readonly Fold[] {
  const inRound = runsByStep(rounds);
  const steps = stepsOf(trace).slice(0, trace.cycle?.start ?? -1);
  for (let level = 0; ; level += 1) {
    const weights: readonly Weight[] = minorWeights.slice(0, level);
    const runs: TakenStep[][] = [[]];
    for (const step of steps) {
      const { action } = step.taken;
      const { weight } = rows[step.depth - 1]!;
      const isMinor =
        action.kind === 'tick'
          ? action.drift === undefined && weight !== 'major'
          : (action.kind === 'deliver' || action.kind === 'timeout') && weights.includes(weight);
      if (isMinor && !inRound.has(step.depth)) runs.at(-1)!.push(step);
      else runs.push([]);
    }
    const folds = [...rounds, ...runs.filter(({ length }) => length > 1).map(foldOf)];
    const folded = runsByStep(folds);
    const height = rows
      .flatMap((row, index) => (folded.has(index + 1) ? [] : captionRow(row)))
      .reduce((sum, { above, below }) => sum + above + below, folds.length * foldHeight);
    if (height <= rowsHeightMax || level === minorWeights.length) return folds;
  }
}

/**
 * Summarizes steps as one row, such as
 * `folded: timeout, 3 × requestVote, vote; server1 is then candidate`.
 */
function foldOf(steps: readonly TakenStep[]): Fold {
  const { before, depth: from, model } = steps[0]!;
  const last = steps.at(-1)!;
  const { tick = 1 } = model.time;
  const actions = steps.map(({ taken }) => taken.action);
  const waits = actions.filter(({ kind }) => kind === 'tick');
  const ticks = waits.reduce((sum, wait) => sum + (stretchMs(wait) ?? tick) / tick, 0);
  const others = actions.filter(({ kind }) => kind !== 'tick');
  const kinds = [...Map.groupBy(others, (action) => eventOf(action)?.type ?? action.kind)].map(
    ([name, { length }]) => (length === 1 ? name : `${length} × ${name}`),
  );
  const earlier = drawingOf(before).things;
  const moved = drawingOf(last).things.filter(
    ({ state }, at) => state !== '' && state !== earlier[at]?.state,
  );
  const parts = [
    ...(kinds.length > 0 ? [`folded: ${kinds.join(', ')}`] : []),
    ...(ticks > 0 ? [`time passes: ${ticksText(ticks, model)}`] : []),
    ...[...Map.groupBy(moved, ({ state }) => state)].map(
      ([state, same]) =>
        `${same.map(({ id }) => id).join(', ')} ${same.length === 1 ? 'is' : 'are'} then ${state}`,
    ),
  ];
  return { from, until: last.depth, text: withNames(parts.join('; '), last.looks) };
}
