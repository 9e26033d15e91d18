import { unreachable } from '../../base/errors.ts';
import { faultKinds } from '../../protocol/faults.ts';
import type { ExplainedWalks } from '../../check/explain.ts';
import type { WalkedProperty } from '../../check/run-walks.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import {
  asExpected,
  headLines,
  holdsText,
  propertyLines,
  stepsText,
  traceLines,
} from './check-text.ts';
import { doubtLines, wordDoubts } from './doubts.ts';
import { findingLines } from './machine-text.ts';
import {
  counted,
  durationText,
  grouped,
  hangItems,
  sectionsText,
  wrap,
  type TextOptions,
} from '../text-layout.ts';

/** How to print the result of random walks. */
export interface WalkTextOptions extends TextOptions {
  /** The duration of the walks. */
  readonly seconds: number;
}

/** How many errors of a single machine are named. The rest is counted. */
const findingsMax = 5;

/** Writes the report of random walks that are already explained. The public `walkText` calls it. */
export function wordWalks(result: ExplainedWalks, options: WalkTextOptions): string {
  const sections = [
    headLines(result, options),
    propertyLines(result, options, (property) => verdictWords(property, result)),
    findingLines(result.findings ?? [], findingsMax, options),
    closingLines(result, options),
    ...result.properties.flatMap((property) => traceLines(property, options)),
  ];
  return sectionsText(sections);
}

/**
 * The verdict in words. Walks can find violations, but cannot prove that a property always holds.
 */
function verdictWords(property: WalkedProperty, { live }: ExplainedWalks): string {
  const { name, kind, verdict, why, trace, behaviors } = property;
  if (why !== undefined) return `${verdict}: ${why}`;
  if (showsWitness(kind)) {
    if (live?.goals[name]) return `reached in ${counted(live.goals[name], 'walk')}`;
    if (trace === undefined) return 'not reached';
    return `reached in ${counted(trace.steps.length, 'step')}`;
  }
  if (verdict === 'violated') return [verdict, asExpected(property), stepsText(property)].join('');
  if (hasTrait(property, 'needsGoalSearch')) return `${verdict}: only a check decides it`;
  if (behaviors === undefined) return verdict;
  return behaviors === 0
    ? `${verdict}: no walk was a fair behavior`
    : `${verdict} in ${counted(behaviors, live ? 'calm end' : 'fair walk')}`;
}

function closingLines(result: ExplainedWalks, options: WalkTextOptions): readonly string[] {
  const { walks, steps, depth, actions, seed, verdict } = result;
  const { columns, palette, seconds } = options;
  const figures = [
    `${counted(walks, 'walk')}, ${counted(steps, 'step')}, depth ${grouped(depth)}`,
    `${counted(actions, 'different action')}, ${durationText(seconds)}, seed ${seed}`,
  ];
  const tint = { violated: palette.bad, unknown: palette.warn, 'no violation found': palette.good };
  return [
    ...hangItems('', figures, columns),
    ...liveTexts(result).flatMap((text) => wrap(text, columns)),
    ...wrap(verdictText(result), columns).map(tint[verdict]),
    ...doubtLines(result, options),
    ...behaviorLines(result, options),
  ];
}

/** What runs with live processes have covered, for a test that passes. Each sentence has a line. */
export function livePassText(result: ExplainedWalks): string {
  const { model, walks, steps, seed, live, properties } = result;
  const reached = Object.entries(live!.goals).flatMap(([name, count]) =>
    count === 0 ? [] : `${name} in ${counted(count, 'run')}`,
  );
  const expected = properties.flatMap(({ name, verdict }) => (verdict === 'violated' ? name : []));
  return [
    `"${model.protocol.id}": no violation found in ${counted(walks, 'run')} with ${counted(steps, 'step')} (seed ${seed}).`,
    ...liveTexts(result),
    ...(reached.length === 0 ? [] : [`Goals reached: ${reached.join(', ')}.`]),
    ...(expected.length === 0 ? [] : [`Violated as expected: ${expected.join(', ')}.`]),
    ...wordDoubts(result).map(({ text }) => text),
  ].join('\n');
}

function liveTexts({ live, faultSteps }: ExplainedWalks): readonly string[] {
  if (live === undefined) return [];
  const { faults, stimuli, errors, virtualMs, outageMaxMs } = live;
  const kinds = Object.values(faultKinds).flatMap(({ counter, noun: [one, many] }) =>
    faults[counter] === 0 ? [] : counted(faults[counter], one, many),
  );
  const hasOutages = faults.crashes + faults.pauses + faults.partitions > 0;
  const outage = hasOutages
    ? `; the longest outage lasted ${durationText(outageMaxMs / 1000)}`
    : '';
  return [
    `${counted(stimuli, 'stimulus', 'stimuli')} and ${counted(faultSteps, 'fault')}${kinds.length > 0 ? ': ' : ''}${kinds.join(', ')}.`,
    `${durationText(virtualMs / 1000)} of virtual time passed${outage}.`,
    ...(errors === 0 ? [] : [`Programs threw ${counted(errors, 'uncaught error')}.`]),
  ];
}

function verdictText(result: ExplainedWalks): string {
  const { verdict, properties } = result;
  if (verdict === 'violated') return `Violated. ${endingText(result)}.`;
  if (verdict === 'unknown') {
    if (result.ending === 'interrupted')
      return `Unknown. The walks were interrupted after ${counted(result.walks, 'walk')}.`;
    const hasReasons = result.live !== undefined || properties.some(({ why }) => why !== undefined);
    if (hasReasons && result.steps > 0) return 'Unknown. See the reasons above.';
    const isIdle = result.steps === 0 || result.findings !== undefined;
    const why = isIdle ? 'took no step' : 'could judge no property';
    return `Unknown. Nothing was checked: the walks ${why}.`;
  }
  const found = holdsText('No violation found', properties);
  return `${found}. ${endingText(result)}; states that they did not visit are unchecked.`;
}

function endingText({ ending, model }: ExplainedWalks): string {
  switch (ending) {
    case 'complete':
      return 'All walks are done';
    case 'stopped':
      return `The walks stopped ${model.mutation === undefined ? 'at the first unexpected violation' : 'when the mutation was caught'}`;
    case 'interrupted':
      return 'The walks were interrupted';
    default:
      return unreachable(ending);
  }
}

/** Explains on which walks liveness was judged. */
function behaviorLines({ properties, live }: ExplainedWalks, { columns, palette }: TextOptions) {
  const isJudged = properties.some(({ behaviors }) => behaviors !== undefined);
  if (!isJudged || live !== undefined) return [];
  const says =
    'Liveness was judged only on walks that returned to an earlier state or could stay in one forever, and that were fair. How the other walks might have continued is unknown.';
  return wrap(says, columns).map(palette.dim);
}
