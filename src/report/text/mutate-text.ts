import { changesBetween, SpecError, type Trace } from '../../engine/verdict/trace.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import type { Difference } from '../../check/mutate/difference.ts';
import type { MutantResult, MutateResult, Retry } from '../../check/mutate/mutate.ts';
import {
  milestoneProperty,
  milestoneText,
  mutationEntry,
} from '../../check/mutate/mutation-entry.ts';
import type { Milestone } from '../../check/mutate/milestones.ts';
import { isSameData } from '../../protocol/plain-data.ts';
import { mutantCounts, type MutantCounts } from '../formats/mutate-json.ts';
import { stepList } from '../step-text.ts';
import { changeTexts, effectTexts } from '../step-description.ts';
import { stepName } from '../step-words.ts';
import {
  counted,
  glyphsFor,
  grouped,
  hang,
  onOneLine,
  sectionsText,
  widthOf,
  wrap,
  type Glyphs,
  type TextOptions,
} from '../text-layout.ts';
import { effectiveParametersText, ruledOutTexts } from './model-text.ts';
import type { TraceExplanation } from '../../traces/simulation/explain-trace.ts';
import { wordTrace } from './trace-text.ts';
import { budgetsText } from './growth-text.ts';
import { optionsText } from './offer-text.ts';
import { commonScope } from './scope-text.ts';

/** How to print the result of `mutate`. */
export interface MutateTextOptions extends TextOptions {
  /** Prints the name of every mutant, and the runs of survivors that the protocol allows. */
  readonly isVerbose?: boolean | undefined;
  /** Prints each mutant with its trace and its entry for `mutations`. For a few chosen mutants. */
  readonly hasEntries?: boolean | undefined;
}

/** The options, with the explanation of each counterexample that they show. */
interface Options extends MutateTextOptions {
  readonly explanations: ReadonlyMap<Trace, TraceExplanation>;
}

/**
 * Writes the report of `mutate` from explained counterexamples. The public `mutateText` calls it.
 */
export function wordMutants(result: MutateResult, options: Options): string {
  const { columns, palette, hasEntries = false } = options;
  const headline = wrap(onOneLine(headlineOf(result)), columns).map(palette.strong);
  const notes = [
    ...ruledOutTexts(result.model),
    ...originalTexts(result),
    ...(hasEntries ? [] : idleTexts(result)),
    ...retryTexts(result.retries),
  ].flatMap((text) => wrap(onOneLine(text), columns));
  const of = (...kinds: readonly MutantResult['outcome']['kind'][]) =>
    result.mutants.filter(({ outcome }) => kinds.includes(outcome.kind));
  const linesOf = (mutant: MutantResult) => mutantLines(mutant, result, options);
  const section = (title: string, mutants: readonly MutantResult[]) =>
    mutants.length === 0
      ? []
      : [...wrap(onOneLine(title), columns).map(palette.strong), ...mutants.flatMap(linesOf)];
  const unnoticed = of('unnoticed');
  const reasons = new Set(unnoticed.flatMap(({ allowed }) => allowed ?? []));
  const unexplained = unnoticed.filter(({ allowed }) => allowed === undefined);
  const stalling = unexplained.filter((mutant) => unreachedIn(mutant).length > 0);
  const { isVerbose = hasEntries } = options;
  const open = unexplained.filter(
    (mutant) => isVerbose || hasEntries || !stalling.includes(mutant),
  );
  return sectionsText([
    [...headline, ...of('caught').flatMap(linesOf)],
    section('These end in an error, so no property was tested:', of('throws', 'refused')),
    section('These were cut off, so they are neither caught nor survivors:', of('cut off')),
    section('These survive because their part is never exercised:', of('unexercised')),
    section(
      isSampled(result)
        ? 'These survive, and change no state in the runs that were compared:'
        : 'These survive because they change no reachable state:',
      of('unchanged'),
    ),
    ...[...reasons].map((reason) =>
      section(
        `The spec allows these to survive: ${reason}`,
        unnoticed.filter(({ allowed }) => allowed === reason),
      ),
    ),
    section('These survive, and change behavior that no property notices:', open.slice(0, 1)),
    ...open.slice(1).map(linesOf),
    stallingLines(stalling, result, options),
    notes,
    // The headline is repeated at the end, because a long list pushes the first line off the
    // screen.
    result.mutants.length > 20 && result.original?.ending === 'complete' ? headline : [],
  ]);
}

function unreachedIn({ outcome }: MutantResult): readonly Milestone[] {
  return outcome.kind === 'unnoticed' ? (outcome.unreached ?? []) : [];
}

/**
 * Reports the surviving mutants that only keep a process from reaching some state. They are grouped
 * greedily by that state, and each group comes with a property that would catch it.
 */
function stallingLines(
  mutants: readonly MutantResult[],
  result: MutateResult,
  { columns, palette, hasEntries = false, isVerbose = hasEntries }: MutateTextOptions,
): readonly string[] {
  const lines: string[] = [];
  for (let left = mutants; left.length > 0;) {
    const groups = new Map<string, { milestone: Milestone; members: MutantResult[] }>();
    for (const mutant of left) {
      for (const milestone of unreachedIn(mutant)) {
        const key = JSON.stringify([mutant.model.size, milestone]);
        groups.getOrInsertComputed(key, () => ({ milestone, members: [] })).members.push(mutant);
      }
    }
    const { milestone, members } = [...groups.values()].reduce((best, group) =>
      group.members.length > best.members.length ? group : best,
    );
    const { model } = members[0]!;
    const at = model === result.model ? '' : ` at size ${model.size}`;
    const count = counted(members.length, 'survivor only stops', 'survivors only stop');
    const text = `${count} progress${at}: ${milestone.process} never reaches ${milestoneText(milestone)}. Add:`;
    // Don't word-wrap the suggested property, so that the user can paste it into the spec.
    const code = milestoneProperty(milestone)
      .replace(', (view) => ', ', (view) =>\n  ')
      .split('\n');
    lines.push(
      ...wrap(onOneLine(text), columns).map(palette.strong),
      ...code.map((line) => `  ${onOneLine(line)}`),
    );
    left = left.filter((mutant) => !members.includes(mutant));
  }
  const hint =
    '`reachable` is in the argument of the function `properties`. --verbose shows these mutants.';
  return lines.length === 0 || isVerbose
    ? lines
    : [...lines, ...wrap(hint, columns).map(palette.dim)];
}

function headlineOf(result: MutateResult): string {
  const { model, ending } = result;
  const hasOwnValues = Object.entries(model.protocol.sizes[model.size ?? ''] ?? {}).some(
    ([name, value]) => model.parameters[name] !== value,
  );
  const size =
    model.size === undefined || hasOwnValues ? effectiveParametersText(model) : model.size;
  const title = size === '' ? model.protocol.title : `${model.protocol.title} (${size})`;
  const end = ending === 'interrupted' ? '; interrupted' : '';
  return `${title}: ${mutantCountsText(mutantCounts(result))}${end}`;
}

/** The counts of mutants in words: `61 mutants, 54 caught, 7 survive`. */
export function mutantCountsText(counts: MutantCounts): string {
  const some = (count: number, one: string, many = one) =>
    count === 0 ? [] : [counted(count, one, many)];
  return [
    counted(counts.mutants, 'mutant'),
    `${grouped(counts.caught)} caught`,
    counted(counts.survive, 'survives', 'survive'),
    ...some(counts.cutOff, 'cut off'),
    ...some(counts.throw, 'throws', 'throw'),
    ...some(counts.refused, 'refused'),
    ...some(counts.unchecked, 'not checked'),
  ].join(', ');
}

function mutantLines(mutant: MutantResult, result: MutateResult, options: Options) {
  const { columns, palette, hasEntries = false, isVerbose = hasEntries } = options;
  const { name, role, says, outcome, allowed } = mutant;
  const what = onOneLine(`${role}: ${says}`);
  const note = onOneLine(noteOn(mutant, result));
  const paint = outcome.kind === 'caught' ? palette.good : palette.warn;
  const isShort = note !== '' && widthOf(`  ${what}   ${note}`) <= columns;
  const isOpen = outcome.kind === 'unnoticed' && allowed === undefined;
  const isFull = isVerbose || hasEntries || isOpen;
  const inside = { ...options, columns: columns - 4 };
  const details = [
    ...(isShort || note === '' ? [] : wrap(note, inside.columns).map(paint)),
    // Don't wrap the mutant's name, so that it can be copied.
    ...(isFull ? [palette.dim(onOneLine(name))] : []),
    ...(isFull && 'difference' in outcome ? differenceLines(outcome.difference, inside) : []),
    ...(hasEntries ? traceLines(mutant, inside) : []),
  ];
  return [
    ...(isShort
      ? [`  ${what}   ${paint(note)}`]
      : wrap(what, columns - 6).map((line, at) => (at === 0 ? '  ' : '      ') + line)),
    ...details.map((line) => (line === '' ? '' : `    ${line}`)),
    ...(hasEntries ? ['', ...mutationEntry(mutant).split('\n')] : []),
  ];
}

/** A note on a mutant's outcome, such as which property caught it and in how many steps. */
function noteOn({ outcome, model, survived }: MutantResult, result: MutateResult): string {
  const at = model === result.model ? '' : ` at size ${model.size}`;
  switch (outcome.kind) {
    case 'caught': {
      const steps = outcome.trace && ` in ${counted(outcome.trace.steps.length, 'step')}`;
      return `caught${at} by ${outcome.property}${steps ?? ', which becomes unreachable'}`;
    }
    case 'throws':
    case 'refused': {
      const { code, problem } = outcome.error;
      return `${outcome.kind}${at}: [${code}] ${problem}`;
    }
    case 'cut off':
      return outcome.why;
    default: {
      const from = outcome.kind === 'unnoticed' && at !== '' ? [`differs${at}`] : [];
      const others = survived.filter((size) => from.length === 0 || size !== model.size);
      return [...from, ...(others.length > 0 ? [`also at ${others.join(', ')}`] : [])].join('; ');
    }
  }
}

/** The counterexample of a mutant, or the path to its error. */
function traceLines({ outcome }: MutantResult, options: Options): readonly string[] {
  if ('error' in outcome && outcome.error instanceof SpecError) {
    return stepList(outcome.error.trace, options);
  }
  if (outcome.kind !== 'caught' || outcome.trace === undefined) return [];
  const { kind, says } = outcome.trace.model.properties[outcome.property]!;
  const property = { name: outcome.property, kind, says };
  const explanation = options.explanations.get(outcome.trace);
  return wordTrace(outcome.trace, { ...options, property, isBrief: true }, explanation).split('\n');
}

/**
 * The run in which a mutant differs from the original, and what each of the two does in its last
 * step.
 */
function differenceLines({ original, mutant }: Difference, options: Options) {
  const { columns, palette, hasEntries = false, isVerbose = hasEntries } = options;
  const glyphs = glyphsFor(options.unicode);
  const run = original.steps.length > mutant.steps.length ? original : mutant;
  const last = run.steps.at(-1);
  if (last === undefined) {
    return wrap(onOneLine(startText(original, mutant, glyphs)), columns).map(palette.warn);
  }
  const lastStep = (who: string, { steps }: Trace, more: readonly string[] = []) => {
    const step = steps[run.steps.length - 1];
    const effects = step && [...effectTexts(step, { glyphs }), ...more];
    const text = effects?.join('; ') ?? "can't take this step";
    return hang(`${who}: `.padStart(10), onOneLine(text === '' ? 'no effect' : text), columns);
  };
  const monitors = monitorsOf(original, mutant);
  const [own, other] = [original, mutant].map(({ steps }) => steps.at(-1)?.state);
  const isHidden = original.steps.length === mutant.steps.length && isSameData(own, other);
  return [
    ...(isVerbose ? stepList(run, options) : briefSteps(run, options)),
    ...lastStep('original', original),
    ...lastStep('mutant', mutant, isHidden ? ['a child actor gets another state'] : monitors).map(
      palette.warn,
    ),
  ];
}

/** The steps of a run without their effects. */
function briefSteps({ steps }: Trace, { columns, unicode }: TextOptions): readonly string[] {
  return steps.flatMap((step, index) => {
    const number = String(index + 1).padStart(String(steps.length).length + 1);
    return hang(`${number} `, stepName(step, glyphsFor(unicode)), columns);
  });
}

/** How the initial states differ. */
function startText(original: Trace, mutant: Trace, glyphs: Glyphs): string {
  const changes = changesBetween(original.start, mutant.start);
  const texts = changeTexts(changes, glyphs, 'only the original sends');
  return `Its initial state differs${texts.length > 0 ? `: ${texts.join('; ')}` : ''}.`;
}

/** Names the monitors whose data differs at the end of two traces. Steps don't show that data. */
function monitorsOf(original: Trace, mutant: Trace): readonly string[] {
  if (original.steps.length !== mutant.steps.length) return [];
  const [own = [], other = []] = [original, mutant].map(
    ({ steps }) => steps.at(-1)?.state.monitors,
  );
  return own
    .filter(({ context }, at) => !isSameData(context, other[at]?.context))
    .map(({ id }) => `the monitor ${id} gets other data`);
}

/**
 * Whether the mutants of a timed model were compared with the original in only some runs, although
 * their properties were checked in all.
 */
function isSampled({
  model,
  original,
  comparedRunsMax,
}: Pick<MutateResult, 'model' | 'original'> & {
  readonly comparedRunsMax?: number | undefined;
}): boolean {
  return (
    (original?.zones?.proved.length ?? 0) > 0 &&
    (model.time.horizon ?? comparedRunsMax) !== undefined
  );
}

/** Sentences on how the check of the unmutated protocol limits the results for its mutants. */
function originalTexts({
  model,
  original,
  comparedCopiesMax,
  comparedRunsMax,
}: MutateResult): readonly string[] {
  if (original === undefined)
    return ['The check of the original protocol did not finish, so no mutant was checked.'];
  if (original.ending === 'stopped')
    return ['The original protocol already violates its properties, so no mutant was checked.'];
  if (original.ending !== 'complete') {
    const states = counted(original.distinctStates, 'state');
    return [
      `The search of the original protocol was cut off at ${states}, so no mutant was checked. Choose a smaller size, or a higher limit.`,
    ];
  }
  const leftOut = (why: string, isMeant: (property: PropertyResult) => boolean) => {
    const names = original.properties.filter(isMeant).map(({ name }) => name);
    return names.length === 0 ? [] : [`Left out because ${why}: ${names.join(', ')}.`];
  };
  const { proved = [] } = original.zones ?? {};
  const { budgets } = commonScope(original) ?? {};
  const isConstrained = budgets === undefined || model.protocol.constraint !== undefined;
  const isBounded = original.constrainedStates > 0 && proved.length === 0 && isConstrained;
  return [
    ...leftOut(
      'the original protocol already violates them, which is unexpected',
      ({ verdict, expected }) => expected === 'holds' && verdict === 'violated',
    ),
    ...leftOut('they are expected to be violated', ({ expected }) => expected === 'violated'),
    ...leftOut(
      'they are undecided in the protocol itself',
      ({ verdict, expected }) => expected === 'holds' && verdict === 'unknown',
    ),
    ...(original.offer === undefined
      ? []
      : [
          `Faultline chose the bound of these searches: ${optionsText(original.offer.acceptWith)}. A check passes only if you declare it.`,
        ]),
    ...(isBounded ? ['All searches stay within the constraint.'] : []),
    ...(isSampled({ model, original, comparedRunsMax })
      ? [
          `Zones decide ${proved.join(', ')}. Survivors were only compared with the original in short runs, so they may differ later.`,
        ]
      : []),
    ...(budgets === undefined
      ? []
      : [
          `All searches cover the runs ${budgetsText(budgets)}. Survivors were only compared with the original in short runs.`,
        ]),
    ...(original.bound === undefined
      ? []
      : [
          `All searches cover the runs with up to ${original.bound.max} ${original.bound.counts}. Survivors were compared with the original up to ${comparedRunsMax}.`,
        ]),
    ...(comparedCopiesMax !== undefined
      ? [
          `Survivors were compared with the original in the runs with at most ${comparedCopiesMax} copies of each message in flight.`,
        ]
      : []),
  ];
}

function idleTexts({ properties, mutants }: MutateResult): readonly string[] {
  const idle = properties.filter(({ caught }) => caught === 0);
  if (idle.length === 0 || mutants.every(({ outcome }) => outcome.kind === 'unchecked')) return [];
  const names = idle.map(({ name, undecided }) =>
    undecided === 0 ? name : `${name} (undecided for ${counted(undecided, 'mutant')})`,
  );
  return [`Properties that caught nothing: ${names.join(', ')}.`];
}

/** One sentence for each size, but one for all that weren't tried for the same reason. */
function retryTexts(retries: readonly Retry[]): readonly string[] {
  const skipped = new Map<Retry['why'], string[]>();
  const texts = retries.flatMap(({ size, waiting, tried, why }) => {
    if (why === undefined) return `Tried ${counted(tried, 'mutant')} again at size ${size}.`;
    if (tried > 0)
      return `Tried ${tried} of ${waiting} mutants again at size ${size}. For the rest, ${why}.`;
    skipped.set(why, [...(skipped.get(why) ?? []), size]);
    return [];
  });
  const others = [...skipped].map(([why = '', sizes]) => {
    return `Not tried at ${sizes.join(', ')}: ${why.replace(/\.$/, '')}.`;
  });
  return [...texts, ...others];
}
