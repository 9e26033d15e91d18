import { unreachable } from '../../errors.ts';
import { allFaultKinds, budgetOf, faultKinds } from '../../protocol/faults.ts';
import type { WalkedProperty, WalkResult } from '../../check/walk/walk.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import {
  asExpected,
  headLines,
  holdsText,
  propertyLines,
  stepsText,
  traceLines,
} from './check-text.ts';
import {
  counted,
  durationText,
  grouped,
  hangItems,
  onOneLine,
  sectionsText,
  wrap,
  type TextOptions,
} from '../text-layout.ts';

/** How to print the result of random walks. */
export interface WalkTextOptions extends TextOptions {
  /** The duration of the walks. */
  readonly seconds: number;
}

/**
 * Prints the result of random walks: the model, the verdict of each property, statistics, and a sequence chart for each
 * violated property. The text does not end with a line break.
 */
export function walkText(result: WalkResult, options: WalkTextOptions): string {
  const sections = [
    headLines(result, options),
    propertyLines(result, options, (property) => verdictWords(property, result)),
    closingLines(result, options),
    ...result.properties.flatMap((property) => traceLines(property, options)),
  ];
  return sectionsText(sections);
}

/** The verdict in words. Walks can find violations, but cannot prove that a property always holds. */
function verdictWords(property: WalkedProperty, { live }: WalkResult): string {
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

function closingLines(result: WalkResult, options: WalkTextOptions): readonly string[] {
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
    ...gapTexts(result).flatMap((text) => wrap(onOneLine(text), columns).map(palette.warn)),
    ...behaviorLines(result, options),
  ];
}

/** What runs with live processes have covered, for a test that passes. Each sentence has a line. */
export function livePassText(result: WalkResult): string {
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
    ...gapTexts(result),
  ].join('\n');
}

function liveTexts({ live, faultSteps }: WalkResult): readonly string[] {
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

function verdictText(result: WalkResult): string {
  const { verdict, properties } = result;
  if (verdict === 'violated') return `Violated. ${endingText(result)}.`;
  if (verdict === 'unknown') {
    if (result.live && result.steps > 0) return 'Unknown. See the reasons above.';
    const why = result.steps === 0 ? 'took no step' : 'could judge no property';
    return `Unknown. Nothing was checked: the walks ${why}.`;
  }
  const found = holdsText('No violation found', properties);
  return `${found}. ${endingText(result)}; states that they did not visit are unchecked.`;
}

/** What walks without a violation have never met. */
function gapTexts({ verdict, properties, model, faultSteps, live }: WalkResult): readonly string[] {
  if (verdict !== 'no violation found') return [];
  const listed = (title: string, isWanted: (property: WalkedProperty) => boolean) => {
    const names = properties.filter(isWanted).map(({ name }) => name);
    return names.length === 0 ? [] : [`${title}: ${names.join(', ')}.`];
  };
  const mayFail = allFaultKinds.some((kind) => (budgetOf(model, kind)?.max ?? 0) !== 0);
  return [
    ...(properties.length === 0 ? ['Nothing was checked: there are no properties.'] : []),
    ...(mayFail && faultSteps === 0
      ? ['No walk had a fault, although the model allows some.']
      : []),
    ...(live?.doubts ?? []),
    ...listed('Not reached', (one) => showsWitness(one.kind) && one.verdict === 'unknown'),
    ...listed(
      'Not judged on any walk',
      (one) => one.behaviors === 0 && one.verdict === 'unknown' && !one.why,
    ),
    ...properties.flatMap(({ name, why }) => (why ? `Not judged: ${name}, because ${why}.` : [])),
    ...listed('A violation was expected, but not found', (one) => {
      return one.expected === 'violated' && one.verdict === 'no violation found';
    }),
  ];
}

function endingText({ ending, model }: WalkResult): string {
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
function behaviorLines({ properties, live }: WalkResult, { columns, palette }: TextOptions) {
  const isJudged = properties.some(({ behaviors }) => behaviors !== undefined);
  if (!isJudged || live !== undefined) return [];
  const says =
    'Liveness was judged only on walks that returned to an earlier state or could stay in one forever, and that were fair. How the other walks might have continued is unknown.';
  return wrap(says, columns).map(palette.dim);
}
