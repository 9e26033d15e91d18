import { modelToCheck } from '../check/model-to-check.ts';
import type { ExplainedCheck } from '../check/explain.ts';
import { runPlan } from '../check/plan.ts';
import { hasLongerRuns, isCutShort } from '../searches/outcome.ts';
import { runSchedule } from '../check/schedule/schedule.ts';
import { withRunTiming } from '../engine/system/time/clock-probe.ts';
import { isOddDelay } from '../engine/system/time/clock.ts';
import { SpecError } from '../engine/verdict/trace.ts';
import type { SliceOptions } from '../searches/slices.ts';
import type { CheckProgress } from '../engine/verdict/verdict.ts';
import { FaultlineError } from '../base/errors.ts';
import type { RepairKind } from '../protocol/faults.ts';
import type { Model } from '../protocol/model.ts';
import { weak } from '../protocol/fairness.ts';
import { isLiveness, type Property } from '../protocol/property.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { decidedTexts, turnWarnings } from '../report/text/turns-text.ts';
import { repeatsText } from '../report/text/covering-text.ts';
import { wordDoubts } from '../report/text/doubts.ts';
import { climbedText } from '../report/text/growth-text.ts';
import { scopeText, whyBoundedText } from '../report/text/scope-text.ts';
import { neverText } from '../report/text/unexercised-text.ts';
import { choicesOf, linkText, modelFor, type Settings } from '../traces/files/link.ts';
import { traceFileOf } from '../traces/files/trace-file.ts';
import { linkToRun } from '../traces/files/trace-link.ts';
import { begin, tipOf } from '../traces/simulation/run.ts';
import { follow } from '../traces/simulation/script.ts';
import { ModelStepper } from '../traces/simulation/stepper.ts';
import { typicalStarvation } from './session/violations.ts';
import {
  fewerFailures,
  furtherFailures,
  harmClaim,
  harmHeadline,
  headlineOf,
  isExhausted,
  isProven,
  mainProperty,
  unmodeledFailures,
  worstFound,
  type Searched,
} from './state/what-goes-wrong.ts';
import type {
  CheckedModel,
  ChosenBound,
  Headline,
  LabSearchOptions,
  AnswerLimits,
} from './state/worker-messages.ts';
import type { AsyncCheckOptions } from '../searches/options.ts';
import type { Search } from '../check/result.ts';

/** The memory for the states of a check. A browser closes a page that needs much more. */
const bytesMax = 2 ** 30;
/**
 * After a first violation, a check searches this many states for violations of other properties.
 */
const statesAfterViolation = 200_000;
/**
 * The work budget of a check with a limit on states, which its searches share. It takes about half
 * a minute.
 */
const workMax = 30_000_000;
/** The work budget of a check that has to end within seconds. */
const quickWorkMax = 3_000_000;
/**
 * The number of states that the plain breadth-first search may find before other searches take
 * turns with it.
 */
const plainStatesMax = 2_000_000;
/**
 * The limits of the search that checks all runs up to a bound: the number of timeouts and stimuli
 * in a run, and the number of states.
 */
const boundedCheck = { eventsMax: 100, statesMax: 50_000 };
const plain = { search: 'breadth-first', symmetry: false, depthMax: undefined } as const;

/**
 * Checks whether a protocol can go wrong. The searches start in the initial state, and run in this
 * order:
 *
 * 1. The model with the failures that the reader has allowed.
 * 2. If that model has no violation: one further pause, crash or partition, each alone. Pauses and
 *    partitions are assumed to end. These searches go on until one violates the main property.
 * 3. If that model has too many states: each allowed failure once and alone. Then several searches
 *    take turns.
 * 4. If there is still no answer: all runs up to a bound, which rises as far as it can.
 *
 * The answer is "No" only if the searches are complete, and none has chosen its own bound. A finite
 * counterexample is reported before an infinite one, and an unexpected violation before an expected
 * one. The reported run is a shortest one, except that an endless run begins with a prepared
 * situation if it can.
 *
 * @param onProgress - Called regularly with the model that is being checked.
 */
export async function findAnswer(
  protocol: Protocol,
  own: Settings,
  { statesMax }: AnswerLimits,
  onProgress?: (model: Model, progress: CheckProgress) => void,
): Promise<Headline> {
  const withBudgets = (budgets: Settings['budgets']) => ({
    ...own,
    budgets: { ...own.budgets, ...budgets },
  });
  const search = async (of: Protocol, settings: Settings, limit = statesMax) => {
    const model = modelFor(protocol, settings);
    const how = { wanted: mainProperty(model), onProgress: onProgress?.bind(undefined, model) };
    const checked = await checkModel(of, settings, { ...plain, statesMax: limit }, how);
    return { settings, model, checked };
  };
  const plainLimit = statesMax ?? plainStatesMax;
  let whole = await search(protocol, own, plainLimit);
  const others: (typeof whole)[] = [];
  const isHarmed = () => worstFound([whole, ...others])?.isEndless === false;
  // Keep trying failures until one violates the main property, because the first may violate only a
  // minor one.
  const isSettled = () => {
    const main = mainProperty(whole.model);
    const isMain = main === undefined || worstFound([whole, ...others])?.property.name === main;
    return isHarmed() && (isMain || worstFound([whole])?.isEndless === false);
  };
  const isCut = whole.checked.ending !== 'complete';
  const further = allowsFurther(whole) ? furtherFailures(whole.model) : [];
  for (const settings of (isCut ? fewerFailures(whole.model) : further).map(withBudgets)) {
    if ((isCut ? isHarmed() : isSettled()) || !isPossible(protocol, settings)) continue;
    const fewer = () => search(protocol, settings, plainLimit);
    others.push(await (isCut ? fewer() : search(withRepairs(protocol), settings)));
  }
  const isThorough = (statesMax ?? Infinity) > statesAfterViolation;
  const ofTurns: string[] = [];
  const isTooLarge = isCut && whole.checked.ending !== 'stopped';
  if (isTooLarge && isThorough && !isHarmed()) {
    const tell = onProgress?.bind(undefined, whole.model);
    const { checked, texts } = await checkFurther(protocol, own, statesMax !== undefined, tell);
    whole = { ...whole, checked };
    ofTurns.push(...texts);
    // The full model includes all runs with fewer failures, so their searches are no longer needed.
    if (checked.ending === 'complete') others.length = 0;
  }
  whole = await withCompleteBound(whole, others);
  const headline = withUntried(headlineOf(whole, others), whole, further.length === 0);
  const left = unmodeledFailures(whole.model).map(
    (name) => ` A further ${name} wasn’t tried: the spec doesn’t model it.`,
  );
  const assumed = `A further pause or partition is assumed to end.${left.join('')}`;
  const details = [
    ...headline.details,
    ...ofTurns,
    ...(isCut || isHarmed() || others.length === 0 ? [] : [assumed]),
  ];
  const worst = worstFound([whole, ...others]);
  // List the extra failures that the answer "No" covers. With liveness properties, pauses and
  // partitions don't count, because their searches assumed that they end.
  const covered = others.flatMap((one) => {
    const { word, line } = headlineOf(one, []);
    const { budgets } = one.settings;
    const isExact = budgets.crash === 1 || !Object.values(one.model.properties).some(isLiveness);
    return headline.word === 'No' && word === 'No' && isExact ? { budgets, line } : [];
  });
  const hasMore = [whole, ...others].some(({ checked }) => checked.ending === 'statesMax');
  return {
    ...headline,
    ...(worst === undefined
      ? { hasMore, covered, ...firstLeftOut([whole, ...others]) }
      : runOf(worst.searched.settings, worst)),
    details,
  };
}

/** A search of a model, with its whole result. */
interface FullSearch extends Searched {
  readonly settings: Settings;
  readonly checked: CheckedModel;
}

/**
 * If a search has no answer, adds a bound within which all runs can be checked. "The first 100,000
 * states" tells a reader little.
 */
async function withCompleteBound(
  whole: FullSearch,
  others: readonly Searched[],
): Promise<FullSearch> {
  const { settings, model, checked } = whole;
  const isOpen = isCutShort(checked.ending) && worstFound([whole, ...others]) === undefined;
  if (!isOpen || checked.bound !== undefined) return whole;
  const statesMax = Math.min(checked.distinct, boundedCheck.statesMax);
  const asked = { ...choicesOf(model.protocol, settings), ...boundedCheck, statesMax };
  const found = checkedOf(await checkWith(model.protocol, asked), settings.spec);
  // The bounded search follows long chains of messages first, so it can find a violation that the
  // other searches missed.
  const bounded = { ...whole, checked: { ...found, options: checked.options } };
  if (worstFound([bounded]) !== undefined) return bounded;
  if ((found.bound?.max ?? 0) === 0) return whole;
  const leftOut = checked.leftOut ?? found.leftOut;
  return { ...whole, checked: { ...checked, bound: found.bound, leftOut } };
}

function firstLeftOut(searches: readonly Searched[]): Pick<Headline, 'leftOut'> {
  const [leftOut] = searches.flatMap(({ checked }) => checked.leftOut ?? []);
  return leftOut === undefined ? {} : { leftOut };
}

/**
 * Whether a model has no violation, and is small enough to be checked with one more failure. A
 * model that needed a reduction would then take minutes.
 */
function allowsFurther(whole: Searched & { readonly checked: CheckedModel }): boolean {
  const { isReduced = false, options } = whole.checked;
  return isExhausted(whole) && !(isReduced && options.statesMax === plainStatesMax);
}

/** Adds a note to the headline if a model holds, but was too large to try further failures. */
function withUntried(headline: Headline, whole: Searched, isAlone: boolean): Headline {
  const isUntried = isAlone && isProven(whole) && furtherFailures(whole.model).length > 0;
  if (headline.word !== 'No' || !isUntried) return headline;
  return { ...headline, line: `${headline.line} Further failures weren’t checked.` };
}

/**
 * Checks a model with several interleaved searches, limited by work instead of a number of states.
 */
async function checkFurther(
  protocol: Protocol,
  settings: Settings,
  isLimited: boolean,
  onProgress: SliceOptions<CheckProgress>['onProgress'],
): Promise<{ readonly checked: CheckedModel; readonly texts: readonly string[] }> {
  const asked = { ...choicesOf(protocol, settings), onProgress };
  const result = await checkWith(protocol, asked, isLimited ? workMax : undefined);
  const options = { ...plain, statesMax: undefined };
  const texts = [...decidedTexts(result), ...turnWarnings(result)];
  return { checked: { ...checkedOf(result, settings.spec), options }, texts };
}

/**
 * The protocol under the assumption that pauses and partitions end. Otherwise, any of them would
 * starve any protocol.
 */
function withRepairs(protocol: Protocol): Protocol {
  const repairs = Object.values({ resume: weak('resume'), heal: weak('heal') } satisfies Record<
    Exclude<RepairKind, 'restart'>,
    object
  >);
  const properties = Object.entries(protocol.properties).map(([name, one]): [string, Property] => [
    name,
    'fairness' in one ? { ...one, fairness: [...one.fairness, ...repairs] } : one,
  ]);
  return { ...protocol, properties: Object.fromEntries(properties) };
}

/**
 * Whether the settings make a valid model. They don't if they leave out a failure that another
 * failure depends on.
 */
function isPossible(protocol: Protocol, settings: Settings): boolean {
  try {
    modelFor(protocol, settings);
    return true;
  } catch (error) {
    if (error instanceof FaultlineError) return false;
    throw error;
  }
}

/**
 * The run that shows a violation, with its headline. If possible, an infinite run begins with one
 * of the spec's prepared scenarios (`situations`).
 */
function runOf(settings: Settings, found: NonNullable<ReturnType<typeof worstFound>>): Headline {
  const { searched, property, trace, isEndless } = found;
  const { model } = searched;
  const { name } = property;
  const timing = { tick: trace.time?.tick, readsClock: trace.start.now !== undefined };
  const start = begin(new ModelStepper(withRunTiming(model, timing)), trace.initial);
  const script = { steps: trace.steps.map(({ action }) => action), cycleStart: trace.cycleStart };
  const run =
    (isEndless ? typicalStarvation(start, name) : undefined) ?? follow(start, script).session;
  const steps = tipOf(run).path.flatMap(({ taken }) => taken?.action ?? []);
  const link = linkText(linkToRun(settings, run));
  const claim = harmClaim(model, name, isEndless ? tipOf(run) : undefined);
  return { ...harmHeadline(model, name, steps, isEndless), claim, run: { link, property: name } };
}

/**
 * Checks a model. After an early violation, it looks for others.
 *
 * @param how - With `wanted`, the violation of this property is enough.
 */
export async function checkModel(
  protocol: Protocol,
  settings: Settings,
  options: LabSearchOptions,
  { wanted, ...slices }: SliceOptions<CheckProgress> & { readonly wanted?: string | undefined },
): Promise<CheckedModel> {
  // Breadth-first is the lab's default, so it leaves the choice of the search to the check.
  const search = options.search === 'breadth-first' ? undefined : options.search;
  const asked = { ...choicesOf(protocol, settings), ...options, search, ...slices };
  const first = await checkWith(protocol, asked);
  const statesMax = Math.min(options.statesMax ?? Infinity, statesAfterViolation);
  const isEnough = first.properties.some(
    (one) => one.name === wanted && one.verdict === 'violated',
  );
  const isEarly = first.ending === 'stopped' && first.distinctStates < statesMax;
  const result =
    isEarly && !isEnough
      ? await checkWith(protocol, { ...asked, statesMax, keepGoing: true })
      : first;
  const plainCount = result.searches?.find(({ name }) => name === 'plain')?.states ?? 0;
  const isReduced =
    result.ending === 'complete' &&
    plainCount >= (options.statesMax ?? Infinity) &&
    !hasLongerRuns(result);
  return { ...checkedOf(result, settings.spec), options, ...(isReduced && { isReduced }) };
}

/**
 * Runs the plan of a check within the memory of a page. A limit on states comes with a limit on
 * work.
 */
async function checkWith(
  protocol: Protocol,
  asked: AsyncCheckOptions,
  work = asked.statesMax && (asked.statesMax > statesAfterViolation ? workMax : quickWorkMax),
): Promise<ExplainedCheck> {
  const options = { ...asked, bytesMax };
  // The other searches are loaded on demand, because few models need more than the plain search.
  const starts = async () => (await import('../check/schedule/portable-starts.ts')).portableStarts;
  const search: Search = (model) => runSchedule(model, options, { starts, workMax: work });
  const shown = { traces: 'files', coverage: 'unexercised' } as const;
  try {
    return (await runPlan(modelToCheck(protocol, options), options, { search }, shown)).explained;
  } catch (error) {
    if (!isOddDelay(error)) throw error;
    const problem = `${error.problem} A browser needs ticks, but \`npx faultline check\` can do without.`;
    const extended = new FaultlineError(error.code, problem, error.fix);
    throw error instanceof SpecError ? new SpecError(extended, error.trace) : extended;
  }
}

/** A result as plain data, which a worker can send. */
function checkedOf(result: ExplainedCheck, spec: string): Omit<CheckedModel, 'options'> {
  const { verdict, ending, frontier, depth, bytes, symbolic, coverage } = result;
  // Only a complete search knows what never happens.
  const unexercised = coverage?.complete
    ? coverage.items.filter(({ exercised }) => !exercised)
    : [];
  const untaken = new Map<string, string[]>();
  for (const { kind, role, name } of unexercised) {
    if (kind === 'transition' && role !== null)
      untaken.set(role, [...(untaken.get(role) ?? []), name]);
  }
  const properties = result.properties.map((property) => {
    const { name, kind, says, verdict: own, expected, trace } = property;
    const file = trace && traceFileOf(trace, { spec, property }, property.explanation);
    const fairBecause = trace?.cycle?.fairBecause ?? [];
    const isCovered = own === 'unknown' && property.scope !== undefined;
    return { name, kind, says, verdict: own, expected, isCovered, trace: file, fairBecause };
  });
  return {
    verdict,
    ending,
    frontier,
    depth,
    bytes,
    never: neverText(result, { whereRest: '' }),
    distinct: result.distinctStates,
    generated: result.generatedStates,
    symbolic,
    repeats: repeatsText(result),
    untaken: Object.fromEntries(untaken),
    doubts: wordDoubts(result),
    leftOut: leftOutBy(result),
    bound: result.bound,
    chosen: chosenBoundOf(result),
    untried: result.untried,
    properties,
  };
}

function chosenBoundOf(result: ExplainedCheck): ChosenBound | undefined {
  if (result.offer === undefined) return undefined;
  const { scope, ...accept } = result.offer;
  // If only time was bounded, add no reason, because the page already says that a browser has no
  // zone search.
  const isOnlyTime = scope.grid !== undefined && result.growth.length === 0;
  return {
    scope: forPage(scopeText(result, scope)),
    beyond: isOnlyTime ? '' : forPage(` ${whyBoundedText(result, scope)}${climbedText(result)}`),
    accept,
  };
}

/**
 * Adapts a text of the command line to the page: curly quotes instead of backticks, and commas in
 * numbers.
 */
function forPage(text: string): string {
  return text.replaceAll(/`(.+?)`/g, '“$1”').replaceAll(/(?<=\d) (?=\d{3}\b)/g, ',');
}

function leftOutBy(result: ExplainedCheck): CheckedModel['leftOut'] {
  const { aging, bound, model, verdict, properties, offer } = result;
  const isTimed = model.time.timeouts === 'timed';
  if (verdict === 'unknown' && !offer && isTimed && aging === undefined) return 'waits';
  const missesTimes =
    model.time.horizon === undefined && properties.some(({ scope }) => scope?.grid);
  if (aging !== undefined || missesTimes) return 'times';
  if (bound?.isChosen !== true && offer?.scope.budgets === undefined) return undefined;
  return isTimed ? 'times' : 'counters';
}
