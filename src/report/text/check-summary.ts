import type { Trace } from '../../engine/verdict/trace.ts';
import type { TraceExplanation } from '../../traces/simulation/explain-trace.ts';
import { foldsOf } from '../idle-rounds.ts';
import { isNarrated, reasonsOf } from '../reasons.ts';
import type { StepTextOptions } from '../step-text.ts';
import { resolveParameters } from '../../protocol/parameters.ts';
import { allFaultKinds, budgetOf, faultKinds, limitOf } from '../../protocol/faults.ts';
import { notAskedIn, type Model } from '../../protocol/model.ts';
import type { Explained, ExplainedCheck } from '../../check/explain.ts';
import { hasLongerRuns } from '../../searches/outcome.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import {
  completenessText,
  extentText,
  holdsText,
  obsoleteText,
  shortestTrap,
  traceLines,
  trapLines,
  verdictLines,
  verdictWords,
  type CheckTextOptions,
} from './check-text.ts';
import { coveredText, coveringStatesText } from './covering-text.ts';
import { neverText } from './unexercised-text.ts';
import { doubtLines, doubtsOf } from './doubts.ts';
import { growthLines } from './growth-text.ts';
import { changedRulesOf, limitLines } from './limits-text.ts';
import { modelNotes } from './model-text.ts';
import { acceptLines } from './offer-text.ts';
import { largestLines } from './profile-text.ts';
import { costlyText, exactStates } from './symbolic-text.ts';
import { noProofText } from './scope-text.ts';
import { longerTraceTexts } from './turns-text.ts';
import { roundsTexts } from './rounds-text.ts';
import { counted, durationText, glyphsFor, hang, onOneLine, wrap } from '../text-layout.ts';

/** What a summary needs besides the result. */
export interface SummaryOptions extends CheckTextOptions {
  /** The number of lines that the caller prints below it. */
  readonly linesAfter?: number;
  /** The command that shows the counterexample to a known weakness. */
  readonly commandFor?: (property: string) => string;
}

/**
 * The number of lines on a screen. A counterexample of up to `fittedStepsMax` steps is shortened
 * until the summary fits.
 */
const screenLines = 40;
const fittedStepsMax = 10;
const foldedStepsMax = 25;

/**
 * What a check established, on one screen: the model, the properties that hold, the known
 * weaknesses, each property that isn't as expected, the counterexample to one of them, and the
 * verdict. `checkText` has everything.
 */
export function checkSummary(result: ExplainedCheck, options: SummaryOptions): string {
  const { columns, palette, linesAfter = 0 } = options;
  const { model, verdict, worst } = result;
  const { mutation, protocol } = model;
  const broken = mutation === undefined ? undefined : protocol.mutations[mutation]?.says;
  const head = [
    ...wrap(headline(model), columns).map(palette.strong),
    ...(broken === undefined
      ? []
      : hang('  ', onOneLine(`${mutation}: ${broken}`), columns).map(palette.warn)),
    ...modelNotes(model).flatMap((note) => hang('  ', onOneLine(note), columns)),
  ];
  if (verdict !== 'violated' || worst?.trace === undefined) {
    const odd = result.properties.filter(isSurprising);
    const surprises = odd.length === 0 ? [] : verdictLines(odd, options, verdictWords);
    const shown = askedWeakness(result);
    const weaknesses = weaknessLines(result, options, shown === undefined);
    const above = [
      ...head,
      ...expectedLines(result, options),
      ...weaknesses,
      ...surprises,
      ...uncheckedLines(result, options),
      ...limitLines(result, options),
      ...(shown === undefined ? [] : sequelLines(result, shown, options)),
    ];
    const below = endLines(result, options);
    const trapped = shortestTrap(result.properties);
    if (trapped === undefined && shown === undefined) return [...above, ...below].join('\n');
    const lines: Lines = (detail) => {
      const brief = { ...options, isBrief: true, ...detail };
      const path =
        shown === undefined ? trapLines(trapped!, brief) : traceLines(shown, brief).flat();
      return [...above, '', ...path, '', ...below];
    };
    return shown?.explanation?.told ? picturedText(lines, shown) : fitted(lines, linesAfter);
  }
  const others = result.properties.filter(
    (property) =>
      property.verdict === 'violated' &&
      property !== worst &&
      !(showsWitness(property.kind) && property.expected === 'violated'),
  );
  const also = `Also violated: ${others.map(({ name }) => name).join(', ')} (--verbose shows how).`;
  const unbroken = doubtsOf(result, 'uncaught mutation')[0]?.property;
  const missed = unbroken && `The mutation should violate ${unbroken}, but doesn't.`;
  const differs = 'The model differs from its source (--verbose shows how).';
  const above = [
    ...head,
    ...(changedRulesOf(model).length === 0 ? [] : hang('  ', differs, columns)),
    ...(others.length === 0 ? [] : hang('  ', onOneLine(also), columns)),
    ...(missed === undefined ? [] : hang('  ', missed, columns).map(palette.warn)),
    ...sequelLines(result, worst, options),
    '',
  ];
  const lines: Lines = (detail) => [
    ...above,
    ...traceLines(worst, { ...options, isBrief: true, ...detail }).flat(),
    ...doubtLines(result, options),
    ...longerTraceLines(result, options),
  ];
  return shortenedText(lines, worst, linesAfter);
}

/** A summary with as much detail as the length of its counterexample allows. */
function shortenedText(lines: Lines, worst: Explained<PropertyResult>, linesAfter: number): string {
  const trace = worst.trace!;
  const explanation = worst.explanation;
  if (explanation?.told) return picturedText(lines, worst);
  if (trace.steps.length <= fittedStepsMax) return fitted(lines, linesAfter);
  if (isMostlyFolded(trace, explanation)) return lines({ stepRowsMax: 2 }).join('\n');
  const whole = lines({}).join('\n');
  const fits = whole.split('\n').length + linesAfter <= 2 * screenLines;
  return fits ? whole : picturedText(lines, worst);
}

/** The summary, with more or less detail in its trace. */
type Lines = (
  detail: Pick<StepTextOptions, 'stepRowsMax' | 'isPictured' | 'isByScene'>,
) => readonly string[];

/**
 * The summary with a trace that shows the same data as the protocol's pictures. If the protocol
 * declares no `looks` or `sentences`, the trace shows every field.
 */
function picturedText(lines: Lines, { trace, explanation }: Explained<PropertyResult>): string {
  const hasLooks = (explanation?.stateLooks ?? []).length > 0;
  const isPictured = hasLooks && isNarrated(trace!.model);
  const text = lines({ isPictured }).join('\n');
  const isTooLong = text.split('\n').length > toldLinesMax;
  return isTooLong && isPictured && explanation?.told
    ? lines({ isPictured, isByScene: true }).join('\n')
    : text;
}

/**
 * If one of the protocol's declared textbook runs takes more lines than this, the summary shows its
 * scenes instead of its steps.
 */
const toldLinesMax = 60;

/**
 * A note that the shown run uses other parameters than the checked model, in order to show the
 * consequences of the bug. No lines if they are the same.
 */
function sequelLines(
  { model }: ExplainedCheck,
  { trace }: PropertyResult,
  { columns }: SummaryOptions,
) {
  const changed = Object.entries(trace?.model.parameters ?? {})
    .filter(([name, value]) => value !== model.parameters[name])
    .map(([name, value]) => `${name}=${String(value)}`);
  if (changed.length === 0) return [];
  return hang('  ', `To show the damage, the run below has ${changed.join(', ')}.`, columns);
}

/**
 * The expected violation whose counterexample is shown as the result. Either it is the only
 * property that was asked for, or the chosen options enable the famous run that the protocol
 * declares for it, as `--pauses 1` does for a lock.
 */
function askedWeakness({ worst, properties, model: { protocol } }: ExplainedCheck) {
  if (worst?.trace === undefined) return undefined;
  if (properties.length === 1) return worst;
  if (worst.explanation?.told === undefined) return undefined;
  const defaults = resolveParameters(protocol.parameters, {});
  return protocol.expectationsFor(defaults)[worst.name] === undefined ? worst : undefined;
}

/**
 * Whether folding leaves so little of a long trace that it takes about a screen, with two rows for
 * each step.
 */
function isMostlyFolded(trace: Trace, explanation: TraceExplanation | undefined): boolean {
  if (trace.steps.length <= screenLines) return false;
  const folds = foldsOf(trace, reasonsOf(explanation));
  const left = folds.reduce((count, { from, until }) => count - (until - from), trace.steps.length);
  return left > fittedStepsMax && left <= foldedStepsMax;
}

/** A text with as many rows for each step as fit on the screen, and at least one. */
function fitted(lines: Lines, linesAfter: number): string {
  const text = (stepRowsMax?: number) => lines({ stepRowsMax }).join('\n');
  const fits = (one: string) => one.split('\n').length + linesAfter <= screenLines;
  return [text(), text(3), text(2)].find(fits) ?? text(1);
}

/** The protocol, its size, the roles with several processes, and the possible faults. */
function headline(model: Model): string {
  const { protocol, size, processes, faults, network } = model;
  const counts = new Map<string, number>();
  for (const { role } of processes) counts.set(role, (counts.get(role) ?? 0) + 1);
  const several = [...counts].filter(([, count]) => count > 1);
  const possible = allFaultKinds.flatMap((kind) => {
    const max = limitOf(budgetOf({ faults, network }, kind));
    const [one, many] = faultKinds[kind].noun;
    if (max === 0) return [];
    if (kind === 'drift' && max === Infinity)
      return `clocks that are off by up to ${faults.drift!.ticks * (model.time.tick ?? 1)} ms`;
    return max === Infinity ? `any number of ${many}` : `up to ${max} ${max === 1 ? one : many}`;
  });
  const about = [
    ...several.map(([role, count]) => counted(count, inWords(role))),
    ...possible,
    ...chosenOptions(model),
  ];
  const name = size === undefined ? protocol.title : `${protocol.title}, ${size}`;
  return onOneLine(about.length === 0 ? name : `${name}: ${about.join(', ')}`);
}

/** The parameters that aren't numbers and have another value than usual. */
function chosenOptions({ protocol, parameters, size = '' }: Model): readonly string[] {
  return Object.entries(parameters).flatMap(([name, value]) => {
    const usual = protocol.sizes[size]?.[name] ?? protocol.parameters[name]?.default;
    if (typeof value === 'number' || value === usual) return [];
    return value === true ? inWords(name) : `${name} = ${value}`;
  });
}

/** The name of a role as words: `resource manager` for `resourceManager`. */
function inWords(name: string): string {
  return name.replace(/([a-z])([A-Z])/g, (_, end: string, start: string) => {
    return `${end} ${start.toLowerCase()}`;
  });
}

/** Whether a property needs a line of its own. */
function isSurprising({ verdict, expected, scope, why }: PropertyResult): boolean {
  if (verdict === 'unknown') return scope === undefined || why !== undefined;
  return (verdict === 'violated') !== (expected === 'violated');
}

/** The maximum number of properties to name in a summary. */
const namesMax = 16;

/** The properties that hold, and how many goals are reached. */
function expectedLines(
  { properties }: ExplainedCheck,
  { columns, palette, unicode }: SummaryOptions,
): readonly string[] {
  const kept = properties.filter((one) => !isSurprising(one) && one.verdict !== 'violated');
  const holding = kept.filter(({ kind }) => !showsWitness(kind));
  const goals = kept.length - holding.length;
  const line = (sign: 'good' | 'bounded' | 'unknown', text: string) =>
    hang(`  ${glyphsFor(unicode)[sign]} `, onOneLine(text), columns).map(
      sign === 'unknown' ? palette.warn : palette.good,
    );
  const wordings = [
    ['holds', 'good', 'holds', 'hold'],
    ['holds in bounds', 'bounded', 'holds in bounds', 'hold in bounds'],
    ['unknown', 'unknown', 'has no violation in bounds', 'have no violation in bounds'],
  ] as const;
  return [
    ...wordings.flatMap(([verdict, sign, ofOne, ofMany]) => {
      const names = holding.filter((one) => one.verdict === verdict).map(({ name }) => name);
      if (names.length === 0) return [];
      const rest = names.length > namesMax ? `, and ${names.length - namesMax} more` : '';
      const hold = names.length === 1 ? ofOne : ofMany;
      return line(
        sign,
        `${counted(names.length, 'property', 'properties')} ${hold}: ${names.slice(0, namesMax).join(', ')}${rest}`,
      );
    }),
    ...(goals === 0
      ? []
      : line(
          'good',
          `${counted(goals, 'goal')} ${goals === 1 ? 'is' : 'are'} reached (--verbose)`,
        )),
  ];
}

/** Counts the properties that the verdict says nothing about. */
function uncheckedLines(
  { properties, model }: ExplainedCheck,
  { columns, palette }: SummaryOptions,
): readonly string[] {
  const unasked = notAskedIn(model).length;
  const failing = properties.filter((one) => one.verdict === 'violated' && !isSurprising(one));
  const parts = [
    ...(unasked === 0
      ? []
      : [`${counted(unasked, "property wasn't", "properties weren't")} checked`]),
    ...(failing.length === 0
      ? []
      : [
          `${unasked === 0 ? counted(failing.length, 'property is', 'properties are') : counted(failing.length, 'is', 'are')} expected to fail`,
        ]),
  ];
  if (parts.length === 0) return [];
  return hang('  - ', `${parts.join(', and ')} (--verbose)`, columns).map(palette.dim);
}

function longerTraceLines(result: ExplainedCheck, { columns, palette }: SummaryOptions) {
  const texts = longerTraceTexts({ ...result, properties: [result.worst!] });
  return texts.flatMap((text) => wrap(onOneLine(text), columns)).map(palette.warn);
}

/** What each known weakness means, and how to see the first one. */
function weaknessLines(
  { properties, model }: ExplainedCheck,
  { columns, palette, commandFor }: SummaryOptions,
  offersCommand: boolean,
): readonly string[] {
  const weak = properties.filter(
    (one) => one.verdict === 'violated' && !isSurprising(one) && !showsWitness(one.kind),
  );
  const sentences = weak.flatMap(({ name, says }) => {
    const harm = model.properties[name]?.harm;
    const what =
      harm === undefined ? `it isn't always true that ${says}` : `it can happen that ${harm}`;
    return hang('  ! ', onOneLine(`Known weakness: ${what} (${name}).`), columns).map(palette.warn);
  });
  const [first] = weak;
  if (first === undefined || commandFor === undefined || !offersCommand) return sentences;
  // The command stays on one line, to be pasted.
  const command = commandFor(first.name);
  const line = `    See how: ${command}`;
  return [...sentences, ...(line.length <= columns ? [line] : ['    See how:', `  ${command}`])];
}

/** The verdict of a complete search without surprises or conditions. */
function plainText(result: ExplainedCheck): string {
  const states = counted(exactStates(result), 'state');
  if (result.covering !== undefined)
    return `${holdsText('Holds', result.properties, coveredText(result))}. ${coveringStatesText(result)}`;
  const checked = result.properties.filter(({ kind }) => !showsWitness(kind));
  const failing = checked.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name);
  const holdingCount = checked.length - failing.length;
  if (failing.length > 0 && holdingCount > 0) {
    const hold = counted(holdingCount, 'property holds', 'properties hold');
    const fail = `${onOneLine(failing.join(', '))} ${failing.length === 1 ? 'fails' : 'fail'}`;
    return `Checked all ${states}: ${hold}; ${fail}, as the spec expects`;
  }
  const holds = holdsText('Holds', result.properties, ` in all ${states}`);
  return holds.startsWith('Holds') ? holds : `${holds}. The search visited all ${states}`;
}

/** The verdict, and what a reader must know to trust it. */
function endLines(
  result: ExplainedCheck,
  { columns, palette, seconds }: SummaryOptions,
): readonly string[] {
  const { text, tint, isPlain } = completenessText(result);
  const time = durationText(seconds);
  const plain = extentText(result) === undefined ? plainText(result) : text.slice(0, -1);
  const timed = plain.endsWith(')') ? `${plain.slice(0, -1)}, ${time}).` : `${plain} (${time}).`;
  const verdict = isPlain ? timed : `${text} It took ${time}.`;
  const noProof = noProofText(result);
  const warnings = [unusedText(result), costlyText(result.symbolic)].filter(
    (one) => one !== undefined,
  );
  const methods = [obsoleteText(result), ...roundsTexts(result)].filter((one) => one !== undefined);
  return [
    ...largestLines(result, columns).map(palette.warn),
    ...growthLines(result, columns).map(palette.warn),
    ...warnings.flatMap((warning) => wrap(warning, columns).map(palette.warn)),
    ...doubtLines(result, { columns, palette }, ['unexplored']),
    ...methods.flatMap((method) => wrap(method, columns).map(palette.dim)),
    ...(noProof === undefined ? [] : wrap(noProof, columns)),
    ...wrap(verdict, columns).map((line) => palette[tint](line)),
    ...acceptLines(result.offer, { columns, palette }),
  ];
}

/** The unexercised parts that neither the parameters nor the verdict's line explain. */
function unusedText(result: ExplainedCheck): string | undefined {
  const options = { namedMax: 2, whereRest: ' (--verbose)' };
  if (result.unexplained === undefined) return neverText(result, options);
  const { parts, isCertain } = result.unexplained;
  // A durable key that is never set is probably misspelled.
  const sure = isCertain ? parts : parts.filter(({ kind }) => kind === 'durable');
  if (sure.length > 0 || parts.length === 0) return neverText(result, { ...options, parts: sure });
  const where = hasLongerRuns(result) ? 'within the bound' : 'with these parameters';
  return `Some parts of the charts are unused ${where} (--verbose).`;
}
