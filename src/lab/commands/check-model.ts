import { suitsSymbolic } from '../../report/text/symbolic-text.ts';
import { modelFor, type Settings } from '../../traces/files/link.ts';
import {
  canBeViolated,
  canGoWrongText,
  faultBudgetText,
  fewerFailures,
  furtherFailures,
  isProven,
  worstFound,
  type Searched,
} from '../state/what-goes-wrong.ts';
import { checking, discardCheck, lessonPlace, open, type OpenProtocol } from '../state/lab.ts';
import { reveal } from '../state/layout.ts';
import { announcement, notices, tellAndOffer } from '../state/page.ts';
import { addressOf } from '../state/spec-files.ts';
import {
  searchOptions,
  symbolicSearch,
  usualSearch,
  verdictText,
  type Checking,
  type LabSearchOptions,
} from '../state/worker-messages.ts';
import { startCheck } from './check.ts';
import { loadFound } from './counterexample.ts';
import { stopPlaying } from './player.ts';
import { changeModel } from './steps.ts';

/**
 * Checks the open model, shows the checker, and plays the counterexample to an unexpected violation.
 *
 * @param changes - Options that differ from those that the reader has chosen.
 */
export function startChecking(changes: Partial<LabSearchOptions> = {}): void {
  reveal('check');
  const shown = open.value;
  if (shown === undefined || checking.value.kind === 'running') return;
  void search(shown, shown.settings, { ...searchOptions.value, ...changes }).then((ended) => {
    checking.value = ended;
    if (ended.kind !== 'done') return;
    const { checked } = ended;
    announcement.value = `Check finished: ${verdictText(checked)}.`;
    const worst = worstFound([{ model: shown.model, checked }]);
    // The reader may have taken steps in the meantime, and a lesson has its own.
    const isFree = open.value?.session === shown.session && lessonPlace.value === undefined;
    if (worst?.isKnown === false && isFree) loadFound(worst.property);
  });
}

/**
 * Checks whether the protocol could ever go wrong, and plays a shortest way there: from its initial state, within the
 * chosen size, and with the failures that this model allows. If it has too many states, fewer failures are tried, too.
 * If it holds, further failures are tried.
 */
export function tellWhatCanGoWrong(): void {
  const shown = open.value;
  if (shown !== undefined) void lookForViolation(shown, usualSearch, []);
}

/** @param known - The searches with fewer failures that have already ended. */
async function lookForViolation(
  shown: OpenProtocol,
  options: LabSearchOptions,
  known: readonly Searched[],
): Promise<void> {
  stopPlaying();
  const { model, settings } = shown;
  const ended = await search(shown, settings, options, { failures: faultBudgetText(model) });
  if (ended.kind !== 'done') {
    checking.value = ended;
    notices.value = [ended.problem];
    return;
  }
  const whole = { model, checked: ended.checked };
  // A lesson decides which failures its tasks allow.
  const isFree = lessonPlace.value === undefined && canBeViolated(model);
  if (isFree && isProven(whole) && worstFound([whole]) === undefined) {
    await lookFurther(shown, ended);
    return;
  }
  const isOpen = (searches: readonly Searched[]) =>
    ended.checked.ending !== 'complete' && worstFound(searches)?.isKnown !== false;
  const smaller = known.length === 0 && isOpen([whole]) ? await searchSmaller(shown) : known;
  const isLarge = known.length === 0 && isOpen([whole, ...smaller]) && suitsSymbolic(model);
  if (isLarge && (await answerSymbolically(shown, canGoWrongText(whole, smaller)))) return;
  // The checker shows only results about the model that is open.
  checking.value = ended;
  const worst = worstFound([whole, ...smaller]);
  if (worst !== undefined) loadFound(worst.property);
  const answer = canGoWrongText(whole, smaller);
  announcement.value = answer.join(' ');
  if (isOpen([whole, ...smaller]) && ended.checked.ending === 'statesMax') {
    const take = () => void lookForViolation(shown, { ...options, statesMax: undefined }, smaller);
    tellAndOffer(answer, { word: 'Check all states', take });
  } else notices.value = answer;
}

/**
 * Checks a model that has too many states with decision diagrams. Returns whether that has answered the question.
 *
 * @param soFar - The answer until then, which stays on the screen.
 */
async function answerSymbolically(shown: OpenProtocol, soFar: readonly string[]): Promise<boolean> {
  const { model, settings } = shown;
  const ended = await search(shown, settings, symbolicSearch, {
    failures: faultBudgetText(model),
    soFar,
  });
  if (ended.kind === 'done' && !['complete', 'stopped'].includes(ended.checked.ending))
    return false;
  checking.value = ended;
  if (ended.kind === 'failed') {
    notices.value = [ended.problem];
    return true;
  }
  const whole = { model, checked: ended.checked };
  const worst = worstFound([whole]);
  if (worst !== undefined) loadFound(worst.property);
  notices.value = canGoWrongText(whole, []);
  announcement.value = notices.value.join(' ');
  return true;
}

/** Tries further failures on a model that holds, and opens the model in which one leads to a violation. */
async function lookFurther(shown: OpenProtocol, proven: Done): Promise<void> {
  const searches: SearchedWith[] = [];
  for (const budgets of furtherFailures(shown.model)) {
    searches.push(...(await searchWith(shown, budgets)));
    const trace = worstFound(searches)?.property.trace;
    // After an infinite counterexample, the next failure may still have a finite one.
    if (trace !== undefined && trace.cycleStart === undefined) break;
  }
  const worst = worstFound(searches);
  const broken = searches.find(({ model }) => model === worst?.model);
  if (broken !== undefined) changeModel(broken.settings, false);
  checking.value = broken?.ended ?? proven;
  if (worst !== undefined) loadFound(worst.property);
  const answer = canGoWrongText({ model: shown.model, checked: proven.checked }, searches);
  announcement.value = answer.join(' ');
  notices.value = answer;
}

/** Checks the model with fewer and fewer failures, until one has a result. */
async function searchSmaller(shown: OpenProtocol): Promise<readonly Searched[]> {
  const searches: Searched[] = [];
  for (const round of fewerFailures(shown.model)) {
    for (const budgets of round) searches.push(...(await searchWith(shown, budgets)));
    if (searches.some(isProven) || worstFound(searches)?.isKnown === false) break;
  }
  return searches;
}

type Done = Extract<Checking, { kind: 'done' }>;

/** A search of the open model with other budgets. */
interface SearchedWith extends Searched {
  readonly settings: Settings;
  readonly ended: Done;
}

/** Checks the model with other budgets. There is no result if the protocol doesn't allow them, or if the check fails. */
async function searchWith(
  shown: OpenProtocol,
  budgets: Settings['budgets'],
): Promise<readonly SearchedWith[]> {
  const settings = { ...shown.settings, budgets: { ...shown.settings.budgets, ...budgets } };
  const model = possibleModel(shown, settings);
  if (model === undefined) return [];
  const ended = await search(shown, settings, usualSearch, { failures: faultBudgetText(model) });
  return ended.kind === 'done' ? [{ model, checked: ended.checked, settings, ended }] : [];
}

/** Undefined if the protocol has failures that depend on one that is left out. */
function possibleModel({ model }: OpenProtocol, settings: Settings) {
  try {
    return modelFor(model.protocol, settings);
  } catch {
    return undefined;
  }
}

/**
 * Replaces the last check by a new one, and shows its progress.
 *
 * @param told - Given if notices should tell the progress, too.
 * @returns How it has ended. It never settles if the check is discarded.
 */
function search(
  { entry }: OpenProtocol,
  settings: Settings,
  options: LabSearchOptions,
  told?: ToldProgress,
): Promise<Extract<Checking, { kind: 'done' | 'failed' }>> {
  const order = { module: addressOf(entry.module), protocol: entry.protocol, settings, options };
  return new Promise((resolve) => {
    discardCheck(() =>
      startCheck(order, (news) => {
        if (news.kind === 'done' || news.kind === 'failed') resolve(news);
        else checking.value = news;
        if (told !== undefined) tellProgress(news, told);
      }),
    );
  });
}

/** What notices say besides the progress. */
interface ToldProgress {
  /** The failures in words. */
  readonly failures: string;
  /** The paragraphs above it. */
  readonly soFar?: readonly string[];
}

function tellProgress(news: Checking, { failures, soFar = [] }: ToldProgress): void {
  if (news.kind !== 'running' && news.kind !== 'stopped') return;
  const { distinct, liveness } = news.counters;
  const states = `${distinct.toLocaleString('en')} states`;
  if (news.kind === 'stopped') {
    const notice = `Stopped without an answer, after ${states} ${failures}.`;
    tellAndOffer([...soFar, notice], { word: 'Continue', take: news.resume });
  } else {
    const cycles = liveness === undefined ? '' : ', and now their cycles';
    tellAndOffer([...soFar, `Checking ${failures}: ${states}${cycles}…`], {
      word: 'Stop',
      take: news.stop,
    });
  }
}
