import { modelOf, type Model } from '../../protocol/model.ts';
import { capitalized, counted } from '../../report/text-layout.ts';
import { linkIn, modelFor, settingsFor, type Settings } from '../../traces/files/link.ts';
import { openLink } from '../../traces/files/trace-link.ts';
import { tipOf } from '../../traces/simulation/run.ts';
import { isSameModel, processCounts } from '../session/faults.ts';
import { withSequel } from '../session/further-moves.ts';
import { linkToKnownBug } from '../session/known-bug.ts';
import { playOf } from '../session/play.ts';
import {
  checking,
  discardCheck,
  lessonPlace,
  open,
  verdict,
  type OpenModel,
  type ShownAnswer,
} from '../state/lab.ts';
import { reveal } from '../state/layout.ts';
import { announcement, type Offer } from '../state/page.ts';
import {
  amountText,
  faultBudgetText,
  harmOf,
  headlineOf,
  worstFound,
} from '../state/what-goes-wrong.ts';
import {
  searchOptions,
  usualSearch,
  verdictText,
  type Headline,
  type LabSearchOptions,
} from '../state/worker-messages.ts';
import { askWorker, startCheck } from './check.ts';
import { chooseProperty, loadFound } from './counterexample.ts';
import { showPlay } from './open.ts';
import { playSteps } from './player.ts';

/**
 * Checks the open model, shows the checker, and plays the counterexample to an unexpected
 * violation.
 *
 * @param changes - Options that differ from those that the reader has chosen.
 */
export function startChecking(changes: Partial<LabSearchOptions> = {}): void {
  reveal('check');
  const shown = open.value;
  if (shown === undefined || checking.value.kind === 'running') return;
  const options = { ...searchOptions.value, ...changes };
  discardCheck(() =>
    startCheck(shown, { kind: 'check', options }, (now) => {
      checking.value = now;
      if (now.kind !== 'done') return;
      announcement.value = `Check finished: ${verdictText(now.checked)}.`;
      const searched = { model: shown.model, checked: now.checked };
      const worst = worstFound([searched]);
      // Without a violation, leave the answer to "Can it go wrong?" open, because one more failure
      // may still break the protocol.
      if (worst === undefined) return;
      const take = () => loadFound(worst.property);
      stopLooking();
      verdict.value = {
        ...headlineOf(searched, []),
        model: shown.model,
        offer: { word: 'Watch', take },
      };
      // Don't replace the run if the reader has taken steps in the meantime, or if it belongs to a
      // lesson.
      const isFree = open.value?.session === shown.session && lessonPlace.value === undefined;
      if (!worst.isKnown && isFree) take();
    }),
  );
}

/** The limit on states for a check that starts automatically, so that it ends within seconds. */
const quickStatesMax = 100_000;
/**
 * The milliseconds before an automatic check starts, so that the page is drawn first, and the
 * reader can change the model again.
 */
const restMs = 600;

let stopLooking = () => {};

/**
 * The answer to "Can it go wrong?" for a model: the result of its check, or else the recorded
 * answer for an unchanged bundled protocol.
 */
export function verdictFor(shown: OpenModel): ShownAnswer | undefined {
  const { entry, model } = shown;
  if (verdict.value?.model === model) return verdict.value;
  if (entry.opening === undefined) return undefined;
  const { headline, size, variant = {} } = entry.opening;
  const usual = settingsFor(entry.name, undefined);
  const recorded = { ...settingsFor(entry.name, size), parameters: variant };
  const isOpen = (settings: Settings) => isSameModel(model, modelFor(model.protocol, settings));
  const exact = [{ budgets: {}, line: headline.line }, ...(headline.covered ?? [])].find(
    ({ budgets }) => isOpen({ ...recorded, budgets }),
  );
  const isSmaller = exact === undefined;
  if (isSmaller && !isOpen(usual) && !isOpen({ ...usual, parameters: variant })) return undefined;
  const caveat =
    headline.word === 'Yes'
      ? 'It was found in a smaller model.'
      : 'The model on this page is larger.';
  const line = exact?.line ?? `${headline.line} ${caveat}`;
  const note = `This check${isSmaller ? ` of the size “${size}”` : ''} was recorded, and Faultline’s tests repeat it.`;
  const repeat = () => lookForAnswer(usualSearch.statesMax, recorded);
  const scope = isSmaller && headline.word === 'No' && { scope: 'in a smaller model' };
  return {
    ...withWatch(shown, headline),
    ...scope,
    line,
    details: [...headline.details, note],
    repeat,
  };
}

/**
 * The provisional answer to "Can it go wrong?" until the open model has been checked. For a bundled
 * protocol with only more processes or higher bounds, it is the recorded answer for a smaller size.
 * For a mutation, it is the known bug.
 */
export function withRecordedAnswer(shown: OpenModel, unknown: ShownAnswer): ShownAnswer {
  const { entry, model, settings } = shown;
  if (unknown.word !== 'Not known yet' || entry.opening === undefined) return unknown;
  if (model.mutation !== undefined) return withKnownBug(shown, model.mutation, unknown);
  const { protocol, parameters } = model;
  const checked = modelFor(protocol, settingsFor(entry.name, entry.opening.size)).parameters;
  const raised = [processCounts(model)?.name ?? '', ...(protocol.freePlay?.bounds ?? [])].filter(
    (name) => Number(checked[name]) < Number(parameters[name]),
  );
  if (raised.length === 0) return unknown;
  const lowered = Object.fromEntries(raised.map((name) => [name, String(checked[name])]));
  const smaller = { ...settings, parameters: { ...settings.parameters, ...lowered } };
  const recorded = verdictFor({ ...shown, model: modelFor(protocol, smaller) });
  if (recorded === undefined) return unknown;
  const sizeIn = (values: typeof parameters) =>
    raised.map((name) => amountText(name, values[name]!)).join(' and ');
  return {
    ...unknown,
    word: recorded.word,
    scope: [recorded.scope, `with ${sizeIn(checked)}`].filter(Boolean).join(' '),
    ...(recorded.leftOut && { leftOut: recorded.leftOut }),
    claim: recorded.claim,
    line: `Not known yet for ${sizeIn(parameters)}. ${unknown.line}`,
    details: [...unknown.details, recorded.line, ...recorded.details],
  };
}

/**
 * The answer for a mutation of a bundled protocol. Faultline's tests find its bug, but a quick
 * check may not get that deep.
 */
function withKnownBug(shown: OpenModel, mutation: string, unknown: ShownAnswer): ShownAnswer {
  const { model, settings, loaded } = shown;
  const { violates, steps } = model.protocol.mutations[mutation]!;
  const isTested = isSameModel(model, modelOf(model.protocol, { mutation }));
  // Keep the progress text and the button of a check that the reader has started.
  const isChecking = unknown.offer?.word === 'Stop';
  const progress = isChecking ? ` ${unknown.line}` : '';
  const find = () => linkToKnownBug(model, settings, loaded.lessons);
  const link = isChecking ? undefined : knownBugLinks.getOrInsertComputed(model, find);
  const watch = link && withWatch(shown, { ...unknown, run: { link, property: violates } }).offer;
  return {
    ...unknown,
    ...(watch && { offer: watch }),
    word: 'Yes',
    ...(!isTested && { scope: 'with other settings' }),
    claim: `${capitalized(harmOf(model, violates))}.`,
    line: `It is a known bug${steps === undefined ? '' : `, and takes ${counted(steps, 'step')}`}.${progress}`,
    details: [
      `Faultline’s tests find this bug. The check on this page: ${unknown.line}`,
      ...unknown.details,
    ],
  };
}

const knownBugLinks = new WeakMap<Model, string | undefined>();

/**
 * Starts a quick check of a model that has no answer yet. Returns a function that ends the search
 * for its answer.
 */
export function lookUnasked(shown: OpenModel): () => void {
  const start = () => {
    if (verdictFor(shown) === undefined) lookForAnswer(quickStatesMax, shown.settings);
  };
  const timer = setTimeout(start, restMs);
  return () => {
    clearTimeout(timer);
    stopLooking();
    if (verdict.value?.word === 'Not known yet') verdict.value = undefined;
  };
}

/** What the headline says until there is an answer. */
export function unanswered(
  { model }: OpenModel,
  line = `Checking ${faultBudgetText(model)}…`,
): ShownAnswer {
  return { model, word: 'Not known yet', claim: '', line, details: [] };
}

/**
 * Checks whether a model can go wrong, and shows the progress in the headline. The picture stays as
 * it is.
 */
function lookForAnswer(statesMax: number | undefined, settings: Settings): void {
  const shown = open.value;
  if (shown === undefined) return;
  const again = (word: string, limit?: number) => ({
    word,
    take: () => lookForAnswer(limit, settings),
  });
  const tell = (line?: string, offer?: Offer, details: readonly string[] = []) => {
    verdict.value = { ...unanswered(shown, line), details, offer };
  };
  const take = () => {
    stopLooking();
    tell('Stopped without an answer.', again('Check again', statesMax));
  };
  const isQuick = statesMax === quickStatesMax;
  const stop = isQuick ? undefined : { word: 'Stop', take };
  stopLooking();
  tell(undefined, stop);
  stopLooking = askWorker({ ...shown, settings }, { kind: 'answer', statesMax }, (news) => {
    if (news.kind === 'looking') tell(news.line, stop);
    if (news.kind === 'failed')
      tell('The check has ended with an error.', undefined, [news.problem]);
    if (news.kind !== 'answer') return;
    const { word, claim, line, hasMore } = news.headline;
    const offer = again('Check more', isQuick ? usualSearch.statesMax : undefined);
    verdict.value = { ...withWatch(shown, news.headline), ...(hasMore === true && { offer }) };
    // Don't interrupt a screen reader with the result of an automatic check.
    if (!isQuick) announcement.value = `${word}. ${claim} ${line}`;
  });
}

/**
 * An answer with the button that plays its run, in the model that allows the failures of the run.
 */
function withWatch({ model }: OpenModel, headline: Headline): ShownAnswer {
  const link = linkIn(headline.run?.link ?? '');
  if (link === undefined) return { ...headline, model };
  const take = () => {
    const { settings, session, problems } = openLink(model.protocol, { ...link, selected: 0 });
    const play = withSequel(playOf(settings, session));
    const known = open.value && verdictFor(open.value);
    verdict.value = known && { ...known, model: play.model };
    showPlay(
      play,
      problems.map(({ problem }) => problem),
    );
    chooseProperty(headline.run?.property ?? '');
    playSteps(0, tipOf(play.session).depth);
  };
  return { ...headline, model, offer: { word: 'Watch', take } };
}
