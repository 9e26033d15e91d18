import { unreachable } from '../../base/errors.ts';
import { notAskedIn, type Model } from '../../protocol/model.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import { hasLongerRuns, isCutShort, type EarlyEnding } from '../../searches/outcome.ts';
import { isLiveness } from '../../protocol/property.ts';
import type { ExplainedLevels } from '../../check/fault-levels.ts';
import type { Explained, ExplainedCheck } from '../../check/explain.ts';
import type { Livelock, PropertyResult } from '../../engine/verdict/verdict.ts';
import { conditionText, doubtLines, doubtsOf, withVacuityText, wordDoubts } from './doubts.ts';
import { countsZones, provedText, zoneTexts } from './zones-text.ts';
import { countsNodes, roundsTexts, roundsParts } from './rounds-text.ts';
import { commonScope, noProofText, scopeText } from './scope-text.ts';
import { copiesText, coveredText, coveringEndingText } from './covering-text.ts';
import {
  boundText,
  budgetsText,
  higherBudgetsText,
  climbedText,
  valuesText,
  growthLines,
} from './growth-text.ts';
import { largestLines } from './profile-text.ts';
import { limitLines, untriedLines } from './limits-text.ts';
import { acceptLines, offeredVerdictText } from './offer-text.ts';
import { machineText } from './machine-text.ts';
import { failureTexts, modelNotes, networkText, parametersText } from './model-text.ts';
import {
  counted,
  durationText,
  glyphsFor,
  grouped,
  hang,
  hangItems,
  memoryText,
  onOneLine,
  padded,
  sectionsText,
  widthOf,
  wrap,
  type TextOptions,
  type Tint,
} from '../text-layout.ts';
import { costlyText, exactStates, symbolicEndingText } from './symbolic-text.ts';
import { turnLines, unsuitedText } from './turns-text.ts';
import { wordTrace, type TraceTextOptions } from './trace-text.ts';
import { ignoredText, neverText } from './unexercised-text.ts';
import type { FaultLevel } from '../../check/result.ts';

/** What a check text needs besides the result. */
export interface CheckTextOptions extends TextOptions {
  /** How long the check took. */
  readonly seconds: number;
  /** For a single machine: the statement that imports it. */
  readonly machineImport?: string | undefined;
  /**
   * For a single machine: whether to leave out ignored events, and errors that generated values may
   * have caused.
   */
  readonly isBrief?: boolean | undefined;
}

/**
 * Writes the report of a check whose result already has its explanations. The public `checkText`
 * calls it.
 */
export function wordCheck(result: ExplainedCheck, options: CheckTextOptions): string {
  if (result.machine !== undefined) return machineText(result, result.machine, options);
  const sections = [
    headLines(result, options),
    [...propertyLines(result, options, verdictWords), ...limitLines(result, options)],
    ...result.properties.map((property) => trapLines(property, options)),
    countLines(result, options),
    ...result.properties.flatMap((property) => traceLines(property, options)),
  ];
  return sectionsText(sections);
}

/** The model in words. @internal */
export function headLines(
  { model }: Pick<ExplainedCheck, 'model'>,
  { columns, palette }: TextOptions,
): readonly string[] {
  const { protocol, mutation, size, network } = model;
  const title = `${protocol.title}${size === undefined ? '' : ` (size ${size})`}`;
  const parameters = parametersText(model);
  const broken = mutation === undefined ? undefined : protocol.mutations[mutation]?.says;
  return [
    ...wrap(onOneLine(title), columns).map(palette.strong),
    ...(parameters === '' ? [] : hang('  ', parameters, columns)),
    ...hang('  ', networkText(network), columns),
    ...[...failureTexts(model), ...modelNotes(model)].flatMap((text) => hang('  ', text, columns)),
    ...(broken === undefined
      ? []
      : hang('  ', onOneLine(`Mutation ${mutation}: ${broken}`), columns).map(palette.warn)),
  ];
}

/**
 * Lines for each property with its verdict, and for the names of the properties that don't apply.
 *
 * @param wordsOf - The verdict in words.
 * @internal
 */
export function propertyLines<Result extends PropertyResult>(
  { properties, model }: { readonly properties: readonly Result[]; readonly model: Model },
  options: TextOptions,
  wordsOf: (property: Result) => string,
): readonly string[] {
  const { columns, palette } = options;
  const results = verdictLines(properties, options, wordsOf);
  const left = notAskedIn(model).filter(
    (name) => !model.ruledOut?.some((one) => one.name === name),
  );
  const says = onOneLine(`Not checked with these parameters: ${left.join(', ')}.`);
  return left.length === 0 ? results : [...results, ...hang('  ', says, columns).map(palette.dim)];
}

/** Each property with its verdict, and what it says. @internal */
export function verdictLines<Result extends PropertyResult>(
  properties: readonly Result[],
  { columns, palette, unicode }: TextOptions,
  wordsOf: (property: Result) => string,
): readonly string[] {
  const glyphs = glyphsFor(unicode);
  const names = properties.map(({ name }) => onOneLine(name));
  const nameWidth = Math.min(Math.max(...names.map(widthOf), 0), Math.floor(columns / 2));
  return properties.flatMap((property) => {
    const { sign, tint } = marks[markOf(property)];
    const name = padded(onOneLine(property.name), nameWidth);
    const says = onOneLine(propertyText(property));
    return [
      ...hang(`  ${glyphs[sign]} `, `${name}  ${wordsOf(property)}`, columns).map(palette[tint]),
      ...hang('      ', says, columns).map(palette.dim),
    ];
  });
}

/** The verdict on a property in words. @internal */
export function verdictWords(property: PropertyResult): string {
  const { verdict, why } = property;
  const unaccepted = verdict === 'unknown' && property.scope ? ', no violation in bounds' : '';
  const reason = `${unaccepted}${why === undefined ? copiesText([property]) : `: ${why}`}`;
  return [reachedText(property) ?? verdict, reason, asExpected(property), stepsText(property)].join(
    '',
  );
}

type Mark = 'good' | 'bad' | 'expected' | 'bounded' | 'unknown';

const marks: Readonly<Record<Mark, { sign: 'good' | 'bad' | 'bounded' | 'unknown'; tint: Tint }>> =
  {
    good: { sign: 'good', tint: 'good' },
    bad: { sign: 'bad', tint: 'bad' },
    expected: { sign: 'bad', tint: 'warn' },
    bounded: { sign: 'bounded', tint: 'good' },
    unknown: { sign: 'unknown', tint: 'warn' },
  };

function markOf({ verdict, expected }: PropertyResult): Mark {
  switch (verdict) {
    case 'holds':
      return 'good';
    case 'holds in bounds':
    case 'no violation found':
      return 'bounded';
    case 'violated':
      return expected === 'violated' ? 'expected' : 'bad';
    case 'unknown':
      return 'unknown';
  }
}

/** The note on a property's expected verdict, where that is worth saying. @internal */
export function asExpected({ verdict, expected }: PropertyResult): string {
  if (expected === 'holds') return '';
  if (verdict === 'violated') return ', as expected';
  const isOpen = verdict === 'unknown' || verdict === 'no violation found';
  return isOpen ? '' : ', although a violation was expected';
}

/**
 * The verdict on a goal, which says "reached" instead of "holds". Undefined for other properties.
 * @internal
 */
export function reachedText({ kind, verdict, trace }: PropertyResult): string | undefined {
  if (!showsWitness(kind) || trace === undefined || verdict === 'violated') return undefined;
  return `reached in ${counted(trace.steps.length, 'step')}`;
}

/** How long the counterexample to a property is. @internal */
export function stepsText({ kind, trace }: PropertyResult): string {
  if (trace === undefined || showsWitness(kind)) return '';
  const steps = counted(trace.steps.length, 'step');
  if (trace.cycle !== undefined) {
    return `, shown in ${steps}${trace.cycle.start < trace.steps.length ? ' with a cycle' : ''}`;
  }
  return `, shown in ${steps}`;
}

/** What a property says, such as `always: at most one client works`. @hidden */
export function propertyText({ kind, says }: Pick<PropertyResult, 'kind' | 'says'>): string {
  return kind === 'leadsTo' ? says : `${quantifiers[kind]}: ${says}`;
}

/** How the text of each kind of property begins. @hidden */
export const quantifiers: Readonly<Record<PropertyResult['kind'], string>> = {
  invariant: 'always',
  stepInvariant: 'in every step',
  reachable: 'reachable',
  deadlockFree: 'no deadlock',
  refines: 'in every step',
  eventually: 'eventually',
  leadsTo: 'each time',
  alwaysEventually: 'infinitely often',
  eventuallyAlways: 'eventually always',
  alwaysReachable: 'always reachable',
  ltl: 'in every behavior',
};

/**
 * The memory per state is only reported from this many states on. With fewer, most of the memory is
 * spare capacity.
 */
const statesToShareMin = 100_000;

/** The size of a search, and its cost. */
function figuresOf(result: ExplainedCheck, seconds: number): readonly string[] {
  const { distinctStates, generatedStates, bytes, symbolic } = result;
  if (symbolic !== undefined) {
    const states = `${result.isExplored ? '' : 'At least '}${counted(exactStates(result), 'distinct state')}`;
    const nodes = `${states} in decision diagrams with ${counted(symbolic.nodes, 'node')}`;
    return [nodes, `${durationText(seconds)}, ${memoryText(bytes)}`];
  }
  const noun = (countsNodes(result) && 'node') || (countsZones(result) && 'zone');
  if (noun !== false)
    return [counted(distinctStates, noun), `${durationText(seconds)}, ${memoryText(bytes)}`];
  const rate = seconds > 0 ? `, ${grouped(distinctStates / seconds)} states/s` : '';
  const counts = `${counted(distinctStates, 'distinct state')}, ${grouped(generatedStates)} generated, depth ${result.depth}`;
  const share =
    distinctStates < statesToShareMin ? '' : `, ${grouped(bytes / distinctStates)} bytes/state`;
  return [counts, `${durationText(seconds)}${rate}, ${memoryText(bytes)}${share}`];
}

function countLines(result: ExplainedCheck, { columns, palette, seconds }: CheckTextOptions) {
  const { text, tint } = completenessText(result);
  const never = neverText(result);
  const ignored = ignoredText(result);
  const order = searchText(result);
  const obsolete = obsoleteText(result);
  const unsuited = unsuitedText(result);
  const aging = agingText(result);
  const noProof = noProofText(result);
  return [
    ...hangItems('', figuresOf(result, seconds), columns),
    ...wrap(text, columns).map((line) => palette[tint](line)),
    ...(noProof === undefined ? [] : wrap(noProof, columns)),
    ...doubtLines(result, { columns, palette }, ['unexplored']),
    ...largestLines(result, columns).map(palette.warn),
    ...growthLines(result, columns).map(palette.warn),
    ...(never === undefined ? [] : wrap(never, columns).map(palette.warn)),
    ...(ignored === undefined ? [] : wrap(ignored, columns).map(palette.dim)),
    ...(order === undefined ? [] : wrap(order, columns).map(palette.dim)),
    ...(obsolete === undefined ? [] : wrap(obsolete, columns).map(palette.dim)),
    ...(aging === undefined ? [] : wrap(aging, columns).map(palette.dim)),
    ...roundsTexts(result).flatMap((sentence) => wrap(sentence, columns)),
    ...zoneTexts(result).flatMap((sentence) => wrap(sentence, columns)),
    ...turnLines(result, { columns, palette }),
    ...(unsuited === undefined ? [] : wrap(unsuited, columns).map(palette.dim)),
    ...acceptLines(result.offer, { columns, palette }),
  ];
}

/**
 * The sequence chart of a violation. A witness gets none: its length is listed with its property,
 * and its chart can be requested. @internal
 */
export function traceLines(
  property: Explained<PropertyResult>,
  options: Omit<TraceTextOptions, 'property'>,
): readonly (readonly string[])[] {
  const { verdict, trace } = property;
  if (verdict !== 'violated' || trace === undefined) return [];
  const told = options.isBrief ? property.explanation?.told : undefined;
  const isShortened = options.stepRowsMax !== undefined || options.isPictured;
  const hint = told ? ' (--verbose has a shortest run)' : ' (--verbose has the details)';
  const title = `How ${property.name} is violated${told || isShortened ? hint : ''}:`;
  const heading = [...(told ? [told.title] : []), title]
    .flatMap((line) => wrap(onOneLine(line), options.columns))
    .map(options.palette.strong);
  return [[...heading, wordTrace(trace, { ...options, property }, property.explanation)]];
}

/** The undecided property with the shortest run to show, if any has one. */
export function shortestTrap(properties: readonly PropertyResult[]): PropertyResult | undefined {
  const stepsOf = ({ cutOff, unconfirmed }: PropertyResult) =>
    (unconfirmed?.trace ?? cutOff?.trace)?.steps.length ?? 0;
  return properties
    .filter((property) => stepsOf(property) > 0 || property.unconfirmed?.trace)
    .sort((one, other) => stepsOf(one) - stepsOf(other))[0];
}

/**
 * The run that seems to violate a property, or the path after which its goal can't be reached
 * within the bounds. No lines without one.
 */
export function trapLines(
  { name, cutOff, unconfirmed }: PropertyResult,
  options: Omit<TraceTextOptions, 'property'>,
): readonly string[] {
  if (unconfirmed?.trace !== undefined) {
    const heading = wrap(onOneLine(`How ${name} seems to be violated:`), options.columns);
    return [...heading.map(options.palette.strong), wordTrace(unconfirmed.trace, options)];
  }
  if (cutOff?.trace === undefined || cutOff.trace.steps.length === 0) return [];
  const { trace, livelock } = cutOff;
  const title = onOneLine(
    livelock
      ? `How a run begins that keeps waiting for the goal of ${name}:`
      : `How the goal of ${name} gets out of reach:`,
  );
  return [
    ...wrap(title, options.columns).map(options.palette.strong),
    wordTrace(trace, options, livelock && { roundStart: livelock.start }),
    ...(livelock
      ? wrap(roundText(livelock, trace.steps.length), options.columns).map(options.palette.warn)
      : []),
  ];
}

function roundText({ start, steps, rising }: Livelock, end: number): string {
  if (start === end) return 'The run ends here without the goal.';
  const round = start + 1 === end ? `Step ${end} is` : `Steps ${start + 1} to ${end} are`;
  const numbers = rising.length === 0 ? '' : `, and took ${valuesText(rising)}`;
  return `${round} one round. Such rounds went on for ${counted(steps, 'step')}${numbers}.`;
}

/** The last paragraph of a check's report: the verdict, what was covered, and what was not. */
export interface CoverageText {
  readonly text: string;
  readonly tint: Tint;
  /**
   * Whether the text is a pass and its scope, and says nothing else except that violations were
   * expected.
   */
  readonly isPlain: boolean;
}

/**
 * Says in plain words what a verdict rests on: which runs were covered, and which were left out.
 */
export function completenessText(result: ExplainedCheck): CoverageText {
  const { verdict, ending } = result;
  const condition = conditionText(result);
  const empty = wordDoubts(result, ['empty']).map(({ text }) => text);
  const isVacuous = wordDoubts(result, ['vacuous']).length > 0;
  const isUndecided = result.doubts.some(({ kind }) => kind === 'undecided');
  const hasDoubts = condition !== '' || empty.length > 0 || isVacuous;
  const sentence = withVacuityText(verdictText(result, condition), result);
  const isPassed = verdict.startsWith('holds');
  const hasScope = result.offer !== undefined || (isPassed && extentText(result) !== undefined);
  return {
    text: [sentence, ...(hasScope || isUndecided ? [] : [endingText(result)]), ...empty].join(' '),
    tint: isVacuous && verdict !== 'violated' ? 'warn' : tints[verdict],
    isPlain: isPassed && ending === 'complete' && !hasDoubts && (hasScope || verdict === 'holds'),
  };
}

/**
 * The words after "holds" that say which runs the verdict covers. Undefined if the search has
 * simply visited every state, or no property has a scope.
 */
export function extentText(result: ExplainedCheck): string | undefined {
  const { verdict, properties, skipsMoments, constrainedStates } = result;
  if (verdict === 'holds in bounds') return commonScope(result) && ` ${scopeText(result)}`;
  const inRounds = verdict === 'holds' && countsNodes(result) ? roundsParts(result) : [];
  if (inRounds.length > 0) return ` in all runs${inRounds.map((part) => `, ${part}`).join('')}`;
  const hasLeftOut = hasLongerRuns(result) || constrainedStates > 0 || skipsMoments;
  const hasOnlyGoals = properties.length > 0 && properties.every(({ trace }) => trace);
  return provedText(result) ?? (hasLeftOut && hasOnlyGoals ? ': every goal is reached' : undefined);
}

/**
 * Explains what a search with symmetry merged and doesn't decide, or what made a symbolic search
 * slow.
 *
 * @returns Undefined for any other search.
 */
export function searchText(result: ExplainedCheck): string | undefined {
  const { symmetry, model } = result;
  if (symmetry === 1) return costlyText(result.symbolic);
  const declared = Object.entries(model.properties);
  const open = declared.filter(([, property]) => isLiveness(property)).map(([name]) => name);
  const left =
    open.length === 0
      ? ''
      : `; only a search without it checks the liveness properties (${open.join(', ')})`;
  return onOneLine(
    `The search used symmetry: it merged states that differ only by one of ${grouped(symmetry)} permutations of symmetric processes${left}.`,
  );
}

/** What the search did with obsolete messages. Undefined if there is nothing to say. */
export function obsoleteText({ obsolete, isExplored }: ExplainedCheck): string | undefined {
  if (obsolete === undefined) return undefined;
  if (obsolete.kind === 'kept') {
    return onOneLine(`The search kept obsolete messages in flight: ${obsolete.because}.`);
  }
  if (obsolete.messages === 0)
    return obsolete.isInferred ? undefined : 'No message became obsolete.';
  // Say nothing about messages that were inferred to be obsolete, unless a complete search has
  // verified that.
  if (obsolete.isInferred && !isExplored) return undefined;
  return `The search dropped obsolete messages (${grouped(obsolete.messages)} different), and verified that they have no effect.`;
}

/**
 * What the search with aging timestamps has established, and what it assumes. Undefined unless the
 * scope of a verdict relies on that search.
 */
function agingText({ aging, model, properties }: ExplainedCheck): string | undefined {
  const isSampled = properties.some(({ scope }) => scope?.grid?.sampledAfterMs !== undefined);
  if (aging === undefined || !isSampled) return undefined;
  const { states, exactAgeMs, exactGapMs } = aging;
  const gaps = exactGapMs === 0 ? '' : `, and of their gaps up to ${grouped(exactGapMs)} ms`;
  const older = exactAgeMs === 0 ? 'past times' : `times older than ${grouped(exactAgeMs)} ms`;
  return `Aging found no violation at any tick of ${grouped(model.time.tick ?? 1)} ms (${counted(states, 'state')}). It assumes that the steps depend only on the order of ${older}${gaps}, and has tested that with samples.`;
}

const tints: Readonly<Record<ExplainedCheck['verdict'], Tint>> = {
  holds: 'good',
  'holds in bounds': 'good',
  'no violation found': 'good',
  violated: 'bad',
  unknown: 'warn',
};

/**
 * A verdict without an unexpected violation. It names the known weaknesses, and is only about them
 * if no other property is left.
 *
 * @param verdict - The words for the other properties, such as `Holds`.
 * @param where - What was covered, such as ` with up to 1 fault`.
 * @internal
 */
export function holdsText(
  verdict: string,
  properties: readonly PropertyResult[],
  where = '',
): string {
  const violated = properties.filter((property) => property.verdict === 'violated');
  if (violated.length === 0) return `${verdict}${where}`;
  const namesOf = (some: typeof violated) => onOneLine(some.map(({ name }) => name).join(', '));
  const hasOthers = properties.some((one) => !showsWitness(one.kind) && !violated.includes(one));
  if (!hasOthers) return `Violated, as expected: ${namesOf(violated)}`;
  const weak = violated.filter(({ kind }) => !showsWitness(kind));
  if (weak.length === 0) return `${verdict}${where}`;
  return `${verdict}${where}, apart from the known weakness${weak.length === 1 ? '' : 'es'} ${namesOf(weak)}`;
}

function verdictText(result: ExplainedCheck, condition: string): string {
  const { verdict, properties } = result;
  switch (verdict) {
    case 'holds':
      return `${holdsText('Holds', properties, extentText(result) ?? coveredText(result))}${condition}`;
    case 'holds in bounds':
      return `${holdsText('Holds', properties, extentText(result) ?? ' in bounds')}${condition}`;
    case 'no violation found':
      return 'No violation found';
    case 'violated':
      return `Violated${condition}`;
    case 'unknown':
      return result.offer ? offeredVerdictText(result, result.offer).slice(0, -1) : 'Unknown';
  }
}

function endingText(result: ExplainedCheck): string {
  const { bound, ending, constrainedStates, model } = result;
  const hasCompleted = result.isExplored && isCutShort(ending) && result.growth.length > 0;
  if (hasCompleted && model.budgets !== undefined && bound === undefined)
    return `${searchEndingText(result)} Every state ${budgetsText(model.budgets)} was visited.`;
  if (bound === undefined) return searchEndingText(result) + climbedText(result);
  if (ending !== 'complete') return `${searchEndingText(result)} ${boundText(result)}`;
  const isConstrained = constrainedStates > 0 && model.protocol.constraint !== undefined;
  const rest = isConstrained
    ? ` The constraint cut off ${counted(constrainedStates, 'step')}.`
    : '';
  return `${boundText(result)}${rest}`;
}

function searchEndingText(result: ExplainedCheck): string {
  if (result.hasGivenUp)
    return `The check gave up after ${counted(result.distinctStates, 'state')}, with no end in sight.`;
  if (result.isTimeUp)
    return `The time was up after ${counted(result.distinctStates, 'state')}. To check more, raise --time-max or timeMax.`;
  if (result.symbolic !== undefined) return symbolicEndingText(result);
  const { ending, distinctStates, frontier, depth, model, isExplored } = result;
  if (isExplored && ending !== 'complete') return undecidedText(result);
  if (countsZones(result) && ending !== 'complete' && ending !== 'stopped')
    return `${limitText(ending)} before there was a proof.`;
  const covered = `${grouped(distinctStates - frontier)} of the ${counted(distinctStates, 'state')} found were explored`;
  const left = `${covered}; the successors of the other ${grouped(frontier)} are unknown.`;
  switch (ending) {
    case 'complete':
      return completeText(result);
    case 'stopped':
      return `The search stopped ${model.mutation === undefined ? 'at the first unexpected violation' : 'when the mutation was caught'}: ${covered}.`;
    case 'statesMax':
      return `The limit on the number of states was reached at depth ${depth}: ${left}`;
    case 'bytesMax':
      return `The limit on ${doubtsOf(result, 'large data').length > 0 ? 'the size of data' : 'memory'} was reached at depth ${depth}: ${left}`;
    case 'interrupted':
      return `The search was interrupted at depth ${depth}: ${left}`;
    default:
      return unreachable(ending);
  }
}

function limitText(ending: EarlyEnding, limited = 'the number of states'): string {
  if (ending === 'interrupted') return 'The check was interrupted';
  return `The limit on ${ending === 'bytesMax' ? 'memory' : limited} was reached`;
}

/**
 * The text for a check that found every state, but was stopped while it checked liveness or
 * compared merged states.
 */
function undecidedText(result: ExplainedCheck): string {
  if (result.ending === 'stopped')
    return `${completeText(result)} The check stopped at a violation.`;
  // Once all states are found, a limit on states can only end a further search of a timed model.
  const what = limitText(result.ending as EarlyEnding, result.aging ? undefined : 'time');
  if (result.bound !== undefined) return `${what} before the longer runs were tried.`;
  if (result.aging !== undefined) return `${what} in a further search.`;
  const isDecided = result.properties.every(({ verdict }) => verdict !== 'unknown');
  const rest =
    isDecided && result.merging.made < result.merging.needed
      ? 'merged states were compared'
      : `${result.covering === undefined ? 'liveness ' : ''}properties were decided`;
  if (result.growth.length > 0) return `${what}.`;
  return `${completeText(result)} ${what} before all ${rest}.`;
}

function completeText(result: ExplainedCheck): string {
  const { frontier, constrainedStates, depth, model, covering, properties } = result;
  const hasHorizon = model.time.horizon !== undefined;
  const isBoundOnCopies = properties.some(({ copiesMax }) => copiesMax !== undefined);
  const isConstrained =
    constrainedStates > 0 &&
    (!(hasHorizon || isBoundOnCopies || model.budgets) || model.protocol.constraint !== undefined);
  const bounds = [
    ...(model.budgets && constrainedStates > 0 ? [budgetsText(model.budgets)] : []),
    ...(frontier > 0 ? [`on paths of up to ${depth} states`] : []),
    ...(hasHorizon ? ['up to the horizon'] : []),
    ...(isConstrained
      ? [
          `within the constraint, which ${hasHorizon ? 'together ' : ''}cut off ${counted(constrainedStates, 'step')}`,
        ]
      : []),
  ];
  if (countsNodes(result)) return 'The search by rounds has finished.';
  if (covering !== undefined) return coveringEndingText(result, bounds);
  if (isBoundOnCopies) bounds.push('within the bound on copies');
  if (!hasHorizon && result.skipsMoments) bounds.unshift('at whole ticks');
  if (bounds.length === 0) return 'Every reachable state was visited.';
  const isOpen = model.budgets && result.verdict === 'unknown' && result.climbed === undefined;
  const advice = isOpen
    ? ` To check more, pass ${higherBudgetsText(model.budgets, model.parameters)}.`
    : '';
  return `Every reachable state was visited ${bounds.join(' and ')}.${advice}`;
}

/** What a text about fault levels needs besides the result. */
export interface LevelsTextOptions extends TextOptions {
  /** How long all checks took. */
  readonly seconds: number;
}

/**
 * Writes the report of fault levels that are already explained. The public `levelsText` calls it.
 */
export function wordLevels(levels: ExplainedLevels, options: LevelsTextOptions): string {
  const sections = [
    headLines(levels, options),
    [
      ...propertyLines(levels, options, (property) => levelVerdictWords(property, levels)),
      ...untriedLines(levels, options),
    ],
    ...levels.properties.map((property) => trapLines(property, options)),
    [
      ...levels.levels.flatMap((level) => levelLines(level, options)),
      ...doubtLines(levels, options, ['empty', 'unexplored']),
      ...closing(levels, options),
      ...acceptLines(levels.offer, options),
    ],
    ...levels.properties.flatMap((property) => traceLines(property, options)),
  ];
  return sectionsText(sections);
}

function levelVerdictWords(
  property: PropertyResult,
  { levels, faultsPossible }: ExplainedLevels,
): string {
  const { faults } = levels.at(-1) as FaultLevel;
  if (showsWitness(property.kind) && property.verdict === 'unknown' && faults < faultsPossible) {
    return `not reached ${withFaults(faults)}`;
  }
  const verdict = reachedText(property) ?? property.verdict;
  return [verdict, asExpected(property), stepsText(property)].join('');
}

function withFaults(faults: number): string {
  return faults === 0 ? 'without a fault' : `with up to ${counted(faults, 'fault')}`;
}

function levelLines(
  level: FaultLevel,
  { columns, unicode, palette }: TextOptions,
): readonly string[] {
  const { faults, broken, distinctStates, generatedStates, depth, isExplored } = level;
  const glyphs = glyphsFor(unicode);
  const counts =
    depth === 0 && generatedStates > 0
      ? counted(distinctStates, 'zone')
      : `${counted(distinctStates, 'distinct state')}, ${grouped(generatedStates)} generated, depth ${depth}`;
  const [sign, tint, found] =
    broken.length > 0
      ? (['bad', 'bad', [`violated: ${broken.join(', ')}`]] as const)
      : isExplored && !level.needsBound
        ? (['good', 'good', []] as const)
        : ([
            'unknown',
            'warn',
            [level.isTimeUp ? 'the time was up' : 'not fully explored'],
          ] as const);
  const text = onOneLine([`${counted(faults, 'fault')}: ${counts}`, ...found].join('; '));
  return hang(`  ${glyphs[sign]} `, text, columns).map(palette[tint]);
}

function closing(
  levels: ExplainedLevels,
  { columns, palette, seconds }: LevelsTextOptions,
): readonly string[] {
  const tint =
    levels.verdict === 'violated' ? 'bad' : levels.verdict === 'unknown' ? 'warn' : 'good';
  const text = `${closingText(levels)} ${durationText(seconds)} in all.`;
  return wrap(onOneLine(text), columns).map(palette[tint]);
}

function closingText(result: ExplainedLevels): string {
  const { levels, verdict, faultsPossible, properties } = result;
  const { faults, broken } = levels.at(-1) as FaultLevel;
  const what = broken.join(', ') || 'a check with this limit shows how';
  const isAll = faults >= faultsPossible;
  const allowed = faultsPossible === Infinity ? 'any number' : `up to ${grouped(faultsPossible)}`;
  const all = faults === 0 ? ', and no fault can occur' : ', the most that can occur';
  const rest = isAll ? all : `; ${allowed} can occur`;
  const condition = conditionText(result);
  const holds = (words: string) =>
    withVacuityText(
      holdsText(words, properties, ` ${withFaults(faults)}${rest}`) + condition,
      result,
    );
  switch (verdict) {
    case 'violated':
      return faults === 0
        ? `Violated without a fault: ${what}.`
        : `Violated with ${counted(faults, 'fault')}, but not with fewer: ${what}.`;
    case 'unknown':
      return result.offer
        ? `Unknown ${withFaults(faults)}: a complete search found no violation ${scopeText(result, result.offer.scope)}.`
        : `Unknown ${withFaults(faults)}: not all properties were decided.`;
    case 'holds in bounds':
      return holds(`Holds ${scopeText(result)}`);
    case 'holds':
      return holds(`Holds${coveredText(result)}`);
    case 'no violation found':
      return 'No violation found.';
    default:
      return unreachable(verdict);
  }
}
