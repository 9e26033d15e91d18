import { suitsSymbolic } from '../../report/text/symbolic-text.ts';
import { modelFor, type Settings } from '../../traces/files/link.ts';
import {
  canBeViolated,
  faultBudgetText,
  fewerFailures,
  furtherFailures,
  headlineOf,
  isProven,
  worstFound,
  type Headline,
  type Searched,
  type Violation,
} from '../state/what-goes-wrong.ts';
import {
  checking,
  discardCheck,
  lessonPlace,
  open,
  verdict,
  type OpenProtocol,
} from '../state/lab.ts';
import { reveal } from '../state/layout.ts';
import { announcement, notices, type Offer } from '../state/page.ts';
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
import { loadFound, loadTypical } from './counterexample.ts';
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
    const whole = { model: shown.model, checked };
    const worst = worstFound([whole]);
    const found = headlineOf(whole, []);
    // One more failure may be enough, and this check hasn't tried any.
    verdict.value = found.word === 'No' ? { ...found, word: 'Not known yet', claim: '' } : found;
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
    verdict.value = undefined;
    notices.value = [ended.problem];
    return;
  }
  const whole = { model, checked: ended.checked };
  // A lesson decides which failures its tasks allow.
  const isFree = lessonPlace.value === undefined && canBeViolated(model);
  if (isFree && isProven(whole) && !isHarm(worstFound([whole]))) {
    await lookFurther(shown, ended);
    return;
  }
  const isOpen = (searches: readonly Searched[]) =>
    ended.checked.ending !== 'complete' && worstFound(searches)?.isKnown !== false;
  const smaller = known.length === 0 && isOpen([whole]) ? await searchSmaller(shown) : known;
  const isLarge = known.length === 0 && isOpen([whole, ...smaller]) && suitsSymbolic(model);
  if (isLarge && (await answerSymbolically(shown, headlineOf(whole, smaller)))) return;
  // The checker shows only results about the model that is open.
  checking.value = ended;
  const take = () => void lookForViolation(shown, { ...options, statesMax: undefined }, smaller);
  const hasMore = isOpen([whole, ...smaller]) && ended.checked.ending === 'statesMax';
  answer(whole, smaller, hasMore ? { word: 'Check all states', take } : undefined);
}

/** Shows the answer, and plays the run that goes wrong. */
function answer(whole: Searched, others: readonly Searched[], offer?: Offer): void {
  const worst = worstFound([whole, ...others]);
  if (worst !== undefined && (isHarm(worst) || !loadTypical(worst.property.name))) {
    loadFound(worst.property);
  }
  const headline = headlineOf(whole, others);
  verdict.value = { ...headline, ...(offer && { offer }) };
  announcement.value = `${headline.word}. ${headline.claim} ${headline.line}`;
}

/** Whether there is a violation that a finite run shows. */
function isHarm(found: Violation | undefined): boolean {
  return found !== undefined && found.property.trace?.cycleStart === undefined;
}

/**
 * Checks a model that has too many states with decision diagrams. Returns whether that has answered the question.
 *
 * @param soFar - The answer until then, which stays on the screen.
 */
async function answerSymbolically(shown: OpenProtocol, soFar: Headline): Promise<boolean> {
  const { model, settings } = shown;
  const ended = await search(shown, settings, symbolicSearch, {
    failures: faultBudgetText(model),
    soFar,
  });
  if (ended.kind === 'done' && !['complete', 'stopped'].includes(ended.checked.ending))
    return false;
  checking.value = ended;
  if (ended.kind === 'failed') {
    verdict.value = soFar;
    notices.value = [ended.problem];
    return true;
  }
  answer({ model, checked: ended.checked }, []);
  return true;
}

/** Tries further failures on a model that is safe, and opens the model in which one leads to a violation. */
async function lookFurther(shown: OpenProtocol, proven: Done): Promise<void> {
  const whole = { model: shown.model, checked: proven.checked };
  const searches: SearchedWith[] = [];
  for (const budgets of furtherFailures(shown.model)) {
    searches.push(...(await searchWith(shown, budgets)));
    // After an infinite counterexample, the next failure may still have a finite one.
    if (searches.some((one) => isHarm(worstFound([one])))) break;
  }
  // Harm comes before starvation, and starvation in the open model before that in another.
  const harmful = searches.filter((one) => isHarm(worstFound([one])));
  const others = harmful.length > 0 || worstFound([whole]) !== undefined ? harmful : searches;
  const worst = worstFound([whole, ...others]);
  const broken = others.find(({ model }) => model === worst?.model);
  if (broken !== undefined) changeModel(broken.settings, false);
  checking.value = broken?.ended ?? proven;
  answer(whole, others);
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
 * @param told - Given if the headline should tell the progress, too.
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

/** What the headline says besides the progress. */
interface ToldProgress {
  /** The failures in words. */
  readonly failures: string;
  /** The answer until now. */
  readonly soFar?: Headline;
}

function tellProgress(news: Checking, { failures, soFar }: ToldProgress): void {
  if (news.kind !== 'running' && news.kind !== 'stopped') return;
  const { distinct, liveness } = news.counters;
  const states = `${distinct.toLocaleString('en')} states`;
  const cycles = liveness === undefined ? '' : ', and now their cycles';
  verdict.value = {
    word: soFar?.word ?? 'Not known yet',
    claim: soFar?.claim ?? '',
    details: soFar === undefined ? [] : [soFar.line, ...soFar.details],
    ...(news.kind === 'stopped'
      ? {
          line: `Stopped without an answer, after ${states} ${failures}.`,
          offer: { word: 'Continue', take: news.resume },
        }
      : {
          line: `Checking ${failures}: ${states}${cycles}…`,
          offer: { word: 'Stop', take: news.stop },
        }),
  };
}
