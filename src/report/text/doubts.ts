import type { Doubt } from '../../check/doubts.ts';
import type { Verdict } from '../../engine/verdict/verdict.ts';
import { horizonMax } from '../../protocol/faults.ts';
import { counted, grouped, onOneLine, wrap, type TextOptions } from '../text-layout.ts';
import { auditText } from './audit-text.ts';
import { keepsGrowingText } from './growth-text.ts';

/**
 * A doubt, which is a warning that a verdict may prove less than it seems to, in the form that
 * `--json` prints.
 */
export interface WordedDoubt {
  /**
   * `vacuous`: a property can't fail. `empty`: little was checked. `condition`: the verdict relies
   * on an unverified assumption. `unexplored`: the search left something out.
   */
  readonly kind: DoubtGroup;
  /** One or more sentences. */
  readonly text: string;
}

/**
 * The groups of doubts, in the order in which they are told.
 *
 * - `vacuous`: a property or monitor may not have been able to fail, a role got no stimuli, or a
 *   chart misreads a reply.
 * - `empty`: less was checked than a reader of the verdict would assume.
 * - `condition`: the verdict assumes something, or a mutation isn't caught.
 * - `unexplored`: the search left out some behaviors.
 */
const groups = ['vacuous', 'empty', 'condition', 'unexplored'] as const;
type DoubtGroup = (typeof groups)[number];

/** A verdict with the warnings that weaken it. */
export interface Doubted {
  readonly verdict: Verdict;
  readonly doubts: readonly Doubt[];
}

/** The type of the doubts of one kind. */
export type DoubtOf<Kind extends Doubt['kind']> = Doubt & { readonly kind: Kind };

/**
 * For each kind of warning about a verdict, its group and the function that describes it. A
 * `condition` is described by a clause instead of sentences.
 */
const wordings: {
  readonly [Kind in Doubt['kind']]: readonly [DoubtGroup, (doubt: DoubtOf<Kind>) => string];
} = {
  'impossible name': ['vacuous', auditText],
  'absent name': ['vacuous', auditText],
  'constant data': ['vacuous', auditText],
  'unoffered stimuli': ['vacuous', auditText],
  'absent reply field': ['vacuous', auditText],
  'equal objects': ['vacuous', auditText],
  'false premise': [
    'vacuous',
    ({ property, part, isBounded }) =>
      `The premise of ${property}${part} is never true${isBounded ? ' within the bound' : ''}, so it holds vacuously.`,
  ],
  'unseen premise': [
    'vacuous',
    ({ premise }) =>
      `The premise of ${premise} was only found true with duplicated messages, so it may hold vacuously.`,
  ],
  'endless wait': ['vacuous', endlessWaitText],
  'real date': [
    'vacuous',
    ({ what }) =>
      `${subjectOf(what)} is a real date, which the clocks of a check never reach. Call Date.now() in a step, as in context: () => ({ since: Date.now() }).`,
  ],
  'between ticks': [
    'vacuous',
    ({ what, tickMs }) =>
      `${subjectOf(what)} lies between two ticks of ${tickMs} ms, where nothing is checked. Choose a time.tick that divides all durations.`,
  ],
  'finer grid': [
    'unexplored',
    ({ tickMs, finerMs }) =>
      `The counterexample has ticks of ${finerMs} ms instead of ${tickMs} ms, because it needs the moments between them.`,
  ],
  'wrong proof': [
    'unexplored',
    ({ properties }) =>
      `One search has ruled out the run about ${properties.join(', ')} that another has found. The run is real. Please report this bug of Faultline.`,
  ],
  'no properties': [
    'empty',
    ({ areOthersUnasked }) =>
      `Nothing was checked: there are no properties${areOthersUnasked ? ' for these parameters' : ''}.`,
  ],
  'no step': ['empty', () => 'No step is possible: nothing ever happens.'],
  'missed violation': ['empty', naming('A violation was expected and did not happen')],
  'no end state': [
    'empty',
    naming('The protocol never stops, so there was no final state to check'),
  ],
  'uncaught mutation': ['condition', () => 'the mutation is not caught'],
  assumed: ['condition', ({ names }) => `these do nothing to the protocol: ${names.join(', ')}`],
  uncompared: [
    'condition',
    ({ made, needed }) =>
      `key order and shared objects make no difference where they weren't compared (at most ${Math.max(1, Math.ceil((100 * made) / needed))} % were; --compare-all compares the rest)`,
  ],
  'cut off': [
    'unexplored',
    ({ properties }) =>
      `The bounds cut off behaviors that were still waiting for the goal of ${properties.join(', ')}, so a livelock isn't ruled out.`,
  ],
  undecided: ['vacuous', undecidedText],
  'unused budgets': [
    'unexplored',
    ({ names }) => `Unused budgets, which limit no step: ${names.join(', ')}.`,
  ],
  'beyond bound': [
    'unexplored',
    ({ names }) =>
      `Only runs beyond the bound took these transitions: ${listText(names, 3)}. If a threshold comes before them, check again with that threshold at 2 or 3.`,
  ],
  'endless bound': [
    'unexplored',
    ({ what, counts }) =>
      `The bound can't be completed, because ${keepsGrowingText(what)} without further ${counts}. Leave the bound out, or use --depth-max or depthMax instead.`,
  ],
  'large data': [
    'unexplored',
    ({ problem }) =>
      `${problem} More memory doesn't help. Keep the data smaller, or limit the runs with budgets, eventsMax or a constraint.`,
  ],
  'out of reach': ['unexplored', outOfReachText],
  unfailing: [
    'unexplored',
    ({ names }) =>
      `Not explored: failures of ${names.join(', ')}, because there is no onError. Declare an error in the role's actors to see what they do.`,
  ],
  'untested deadlocks': [
    'unexplored',
    () =>
      'States outside the constraint or at the maximum depth were not tested for deadlocks. A check on one machine tests them.',
  ],
  'unseen variables': [
    'unexplored',
    ({ names }) => `Only \`faultline check\` can see whether the steps change ${names.join(', ')}.`,
  ],
  'unsteady file': [
    'unexplored',
    ({ file }) =>
      `Only \`faultline check\` can see whether the protocol differs each time that ${file} is loaded. That file reads a clock or a random number while it loads: move that call into a step, a test or another file.`,
  ],
  'first states': [
    'unexplored',
    ({ states }) => `Only the first ${counted(states, 'state')} were visited.`,
  ],
  'constant sources': [
    'unexplored',
    ({ names }) => `${names.join(' and ')} always returned the same.`,
  ],
  'guessed events': [
    'unexplored',
    ({ names }) =>
      `Faultline could not read a wildcard's events from your types, so it guessed ${listText(names, 8)}. Add your own events with --events.`,
  ],
  'no fault': ['empty', () => 'No walk had a fault, although the model allows some.'],
  'never connected': [
    'empty',
    () => "`connected` was never called: that needs network: { order: 'connections' }.",
  ],
  'atomic work': [
    'unexplored',
    ({ work }) =>
      `No other step ever happened while a program waited for ${work.map(({ what, place }) => (place === '' ? what : `${what} (${place})`)).join(' or ')}. To test that, wrap the work in the program's \`call\`: await call('label', () => …).`,
  ],
  'stale path': [
    'unexplored',
    ({ steps }) =>
      `The path has ${counted(steps, 'step')} that the code no longer offers. Leave it out to search again.`,
  ],
  unreached: ['unexplored', naming('Not reached')],
  unjudged: ['unexplored', naming('Not judged on any walk')],
  unjudgeable: ['unexplored', ({ property, why }) => `Not judged: ${property}, because ${why}.`],
  'unfound violation': ['unexplored', naming('A violation was expected, but not found')],
};

/** The sentences of a doubt, or the clause of a condition. */
export function doubtText(doubt: Doubt): string {
  return onOneLine((wordings[doubt.kind][1] as (doubt: Doubt) => string)(doubt));
}

/**
 * Describes the warnings that weaken a verdict. All conditions share one sentence.
 *
 * @param wanted - By default, all groups.
 */
export function wordDoubts(
  result: Doubted,
  wanted: readonly DoubtGroup[] = groups,
): readonly WordedDoubt[] {
  return wanted.flatMap((kind) => {
    const texts =
      kind === 'condition'
        ? conditionTexts(result)
        : result.doubts.filter((doubt) => wordings[doubt.kind][0] === kind).map(doubtText);
    return [...new Set(texts)].map((text) => ({ kind, text }));
  });
}

/** The doubts of some groups as lines of a report. By default, all. */
export function doubtLines(
  result: Doubted,
  { columns, palette }: Pick<TextOptions, 'columns' | 'palette'>,
  wanted?: readonly DoubtGroup[],
): readonly string[] {
  return wordDoubts(result, wanted).flatMap(({ text }) => wrap(text, columns).map(palette.warn));
}

/** The doubts of some kinds. */
export function doubtsOf<Kind extends Doubt['kind']>(
  { doubts }: Pick<Doubted, 'doubts'>,
  ...kinds: readonly Kind[]
): readonly DoubtOf<Kind>[] {
  return doubts.filter((doubt): doubt is DoubtOf<Kind> => kinds.includes(doubt.kind as Kind));
}

/**
 * Ends the sentence of a verdict. If that verdict may be vacuous, the same sentence says why.
 *
 * @param verdict - Without a period: `Holds in bounds`.
 */
export function withVacuityText(verdict: string, result: Doubted): string {
  const texts = wordDoubts(result, ['vacuous']).map(({ text }) => text);
  if (texts.length === 0 || !verdict.startsWith('Holds'))
    return [`${verdict}.`, ...texts].join(' ');
  return `${verdict}, but ${texts.join(' ').replace(/^The/, 'the')}`;
}

/**
 * What follows the word of a verdict: a mutation that is not caught, and what was assumed. Empty if
 * there is nothing.
 */
export function conditionText(result: Doubted): string {
  const missed = doubtsOf(result, 'uncaught mutation').map((doubt) => `: ${doubtText(doubt)}`);
  const conditions = doubtsOf(result, 'assumed', 'uncompared').map(doubtText);
  const isUsed = result.verdict !== 'violated' && result.verdict !== 'unknown';
  const clause = isUsed && conditions.length > 0 ? `, if ${conditions.join('; and if ')}` : '';
  return `${missed.join('')}${clause}`;
}

function conditionTexts(result: Doubted): readonly string[] {
  const condition = conditionText(result);
  if (condition === '' || result.verdict === 'violated') return [];
  if (result.verdict === 'no violation found') {
    return [`The walks assume that ${condition.replace(', if ', '')}.`];
  }
  return [`${result.verdict === 'unknown' ? 'It is unknown' : 'It holds'}${condition}.`];
}

function naming(title: string) {
  return ({ properties }: { readonly properties: readonly string[] }) =>
    `${title}: ${properties.join(', ')}.`;
}

function subjectOf(what: string): string {
  return what.replace(/^the/, 'The');
}

function endlessWaitText({ what, ticks, horizon }: DoubtOf<'endless wait'>): string {
  const fix =
    horizon <= horizonMax
      ? `Set time.horizon or --horizon to ${horizon}.`
      : 'No horizon can be long enough, so make the wait shorter for the check, or time.tick longer.';
  return `${subjectOf(what)} waits for ${counted(ticks, 'tick')}, and the check ends before that. ${fix}`;
}

const walkStep = 'To test random runs instead, use `faultline walk`.';

function undecidedText({ why, hindrance }: DoubtOf<'undecided'>): string {
  const start = 'The waits are too long to check tick by tick, and a proof fails because';
  switch (hindrance?.kind) {
    case 'expression':
      return `${start} ${why}. A proof can follow the same logic if it is written with comparisons and added constants alone, without a loop. ${walkStep}`;
    case 'name':
      return `${start} ${why}. Use the same name each time.`;
    case 'budgets':
      return `${start} ${why}. Lower a budget, or let the check choose the budgets.`;
    case 'collection':
      return `${start} ${hindrance.name} grows to ${counted(hindrance.size, 'entry', 'entries')} or more. ${walkStep}`;
    case 'processes':
      return `${start} ${why}. Give the role "${hindrance.role}" a count of 2 instead of ${hindrance.count}.`;
    case undefined:
      return `${start} ${why}. ${walkStep}`;
  }
}

function outOfReachText({ property, steps, stepsToBounds }: DoubtOf<'out of reach'>): string {
  const when = steps === 0 ? 'From the start' : `After ${counted(steps, 'step')}`;
  const text = `${when}, the goal of ${property} can no longer be reached within the bounds.`;
  if (stepsToBounds === undefined) return text;
  // Say how far away the bounds are, because a correct protocol also gets stuck once it has used
  // them up.
  const distance =
    stepsToBounds === 1
      ? 'The next step can exceed the bounds, so they may simply be too small.'
      : `The bounds are still ${grouped(stepsToBounds)} steps away.`;
  return `${text} ${distance} If larger bounds don't make this path longer, suspect a livelock.`;
}

/** The first items, and how many more there are. */
export function listText(items: readonly string[], max: number, separator = ', '): string {
  if (items.length <= max + 1) return items.join(separator);
  return `${items.slice(0, max).join(separator)}${separator}and ${items.length - max} more`;
}
