import { batch } from '@preact/signals';
import { inReadingOrder } from '../../report/text-layout.ts';
import { earlierServerNotes } from '../../traces/files/earlier-servers.ts';
import { linkIn, linkText, settingsOf, unreadStep, type Link } from '../../traces/files/link.ts';
import type { TraceFile } from '../../traces/files/trace-file.ts';
import { linkToRun, openLink } from '../../traces/files/trace-link.ts';
import type { Lesson } from '../../traces/lessons/lesson.ts';
import { ModelStepper } from '../../traces/simulation/stepper.ts';
import { withOtherBranches, writtenBranches, type WrittenBranch } from '../session/branches.ts';
import { panesOfLesson, playOfStage } from '../session/lessons.ts';
import { wholeSentence } from '../session/wording.ts';
import {
  alarmsAt,
  discardCheck,
  lessonPlace,
  open,
  type LessonPlace,
  type OpenProtocol,
} from '../state/lab.ts';
import { isPresented, presenterView, shownPanes, showOnly } from '../state/layout.ts';
import {
  address,
  alarm,
  announcement,
  notices,
  pageState,
  pageWithout,
  problemOf,
  specs,
} from '../state/page.ts';
import { addressOf, loadSpec, type SpecEntry } from '../state/spec-files.ts';
import { begin, selectedNode, tipsOf, withCycle, type Run } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import { playOf, type Play } from '../session/play.ts';

/** Opens the page that an address stands for. */
export async function openAddress(hash: string): Promise<void> {
  address.value = location.href;
  // Drop any link that isn't written yet: it belongs to the history entry that the reader has left.
  waiting = undefined;
  const { branches } = (history.state ?? {}) as Partial<HistoryState>;
  const link = linkIn(hash);
  const entry = specs.value.find(({ name }) => name === link?.settings.spec);
  if (link === undefined || entry === undefined) {
    discardCheck();
    open.value = undefined;
    notices.value =
      link === undefined ? [] : [`There is no protocol "${link.settings.spec}" here.`];
    pageState.value = pageWithout(hash);
    scrollTo(0, 0);
    return;
  }
  try {
    const loaded = await loadSpec(addressOf(entry.module), entry.protocol);
    // A new version of the user's file has arrived in the meantime.
    if (!specs.value.includes(entry)) return await openAddress(hash);
    const lesson = loaded.lessons.find(({ id }) => id === link.lesson?.id);
    const place = lesson && { lesson, stage: link.lesson?.stage ?? 0 };
    const { settings, session, problems } = openLink(
      loaded.protocol,
      withVariant(link, entry, hash),
    );
    // A link without a model or steps opens the stage at its start.
    const isPlain = link.settings.size === undefined && link.choices.length === 0;
    const stagePlay =
      place === undefined || !isPlain
        ? playOf(settings, branches === undefined ? session : withOtherBranches(session, branches))
        : playOfStage({ protocol: loaded.protocol, spec: entry.name, ...place });
    enter({ ...stagePlay, entry, loaded }, place);
    const unread = unreadStep(hash);
    notices.value = [
      ...(unread === undefined ? [] : [unread]),
      ...lessonNotice(link, lesson),
      ...problems.map(({ problem }) => problem),
      ...earlierServerNotes(selectedNode(session).stepper.model),
    ];
    openPanes(link, place);
  } catch (error) {
    pageState.value = { kind: 'failed', problem: problemOf(error) };
  }
}

/** Makes a protocol the open one. */
function enter(shown: OpenProtocol, place: LessonPlace | undefined): void {
  // Scroll to the top for another protocol or lesson. While the page is loading, the browser
  // restores the position itself.
  if (isOtherPage(shown, place) && pageState.value.kind !== 'loading') scrollTo(0, 0);
  discardCheck();
  // Change the stage and the run together, so that a goal isn't tested against another stage's
  // steps.
  batch(() => {
    open.value = shown;
    lessonPlace.value = place;
  });
  pageState.value = { kind: 'lab' };
  document.title = `${inReadingOrder(shown.entry.title)} · Faultline lab`;
}

function isOtherPage({ entry }: OpenProtocol, place: LessonPlace | undefined): boolean {
  return open.value?.entry !== entry || lessonPlace.value?.lesson.id !== place?.lesson.id;
}

/**
 * Fills in the parameters for a link that names only a protocol, so that it opens the variant whose
 * answer to "Can it go wrong?" is recorded.
 */
function withVariant(link: Link, { name, opening }: SpecEntry, hash: string): Link {
  if (hash !== `#${name}` || opening?.variant === undefined) return link;
  return { ...link, settings: { ...link.settings, parameters: opening.variant } };
}

/** Shows the panes of a link; without any, those that its lesson needs. */
function openPanes({ panes }: Link, place: LessonPlace | undefined): void {
  isPresented.value = panes?.join() === presenterView;
  const own = place && panesOfLesson(place);
  showOnly(isPresented.value ? own : (panes ?? own));
}

function lessonNotice({ lesson }: Link, known: Lesson | undefined): readonly string[] {
  if (lesson === undefined || known !== undefined) return [];
  return [`There is no lesson "${lesson.id}".`];
}

/** Opens a trace file. */
export async function openTraceFile(text: string): Promise<void> {
  try {
    // The schema is large, and few readers open a file.
    const { traceFromJson } = await import('../../traces/files/replay.ts');
    await openTrace(await traceFromJson(text));
  } catch (error) {
    notices.value = [problemOf(error)];
  }
}

async function openTrace(file: TraceFile): Promise<void> {
  const entry = specs.value.find(({ protocol }) => protocol === file.protocol);
  if (entry === undefined) {
    notices.value = [
      `The trace is of the protocol "${file.protocol}", which this lab does not include.`,
    ];
    return;
  }
  const loaded = await loadSpec(addressOf(entry.module), entry.protocol);
  const { replayTrace } = await import('../../traces/files/replay.ts');
  // A new version of the user's file has arrived in the meantime.
  if (!specs.value.includes(entry)) return openTrace(file);
  const trace = replayTrace(loaded.protocol, file);
  const { settings, isExact } = settingsOf(trace.model, entry.name);
  const stepper = new ModelStepper(trace.model);
  const steps = trace.steps.map(({ action }) => action);
  const { session } = follow(begin(stepper, trace.initial), { steps });
  const cycled = trace.cycle === undefined ? session : withCycle(session, trace.cycle);
  const place = open.value?.entry === entry ? lessonPlace.value : undefined;
  showProtocol({ ...playOf(settings, cycled), entry, loaded }, place, [
    ...(isExact ? [] : ['The network or fault settings of this file cannot be stored in a link.']),
    ...earlierServerNotes(trace.model),
  ]);
}

/** Replaces the protocol, its run and the stage of a lesson. */
export function showProtocol(
  shown: OpenProtocol,
  place: LessonPlace | undefined,
  found: readonly string[] = [],
): void {
  const hasOtherPanes = isOtherPage(shown, place) || lessonPlace.value?.stage !== place?.stage;
  enter(shown, place);
  if (hasOtherPanes) showOnly(place && panesOfLesson(place));
  showPlay(shown, found);
}

/** Replaces the session and keeps the model. */
export function show(session: Run, how: AddressKind = 'step'): void {
  const before = open.value;
  if (before === undefined) return;
  open.value = { ...before, session };
  writeAddress(how);
  tellStep(session);
}

/** Replaces the model and keeps the protocol. */
export function showPlay(play: Play, found: readonly string[] = []): void {
  const before = open.value;
  if (before === undefined) return;
  discardCheck();
  open.value = { ...before, ...play };
  notices.value = found;
  writeAddress('place');
  tellStep(play.session);
}

/** Writes the current state into the address. */
export function writeAddress(kind: AddressKind): void {
  const shown = open.value;
  if (shown === undefined) return;
  const place = lessonPlace.value;
  const panes = shownPanes(place && panesOfLesson(place));
  putIntoAddress(kind, shown.session, () => {
    const lesson = place && { id: place.lesson.id, stage: place.stage };
    const link = linkToRun(shown.settings, shown.session, lesson);
    return linkText({ ...link, panes });
  });
}

function tellStep(session: Run): void {
  const shown = open.value;
  const node = selectedNode(session);
  if (shown === undefined) return;
  const { depth, taken } = node;
  announcement.value =
    taken === undefined ? 'The initial state.' : `Step ${depth}. ${wholeSentence(taken)}`;
  try {
    const violated = alarmsAt(node);
    alarm.value = violated.length === 0 ? '' : `Violated: ${violated.join(', ')}.`;
  } catch {
    alarm.value = 'The spec throws an error in this state.';
  }
}

/**
 * How to write an address: `step` replaces the current history entry, `place` adds one that the
 * back button returns to.
 */
export type AddressKind = 'step' | 'place';

/** What an entry of the browser's history holds beside its link. It survives a reload. */
interface HistoryState {
  /** The branches of the run. Undefined if the link holds the whole run. */
  readonly branches: readonly WrittenBranch[] | undefined;
}

/** A link that is not yet in the address. */
interface Waiting {
  readonly kind: AddressKind;
  /** The previous link. If the reader has followed another one since, this link is dropped. */
  readonly before: string;
  readonly session: Run;
  readonly linkOf: () => string;
}

let waiting: Waiting | undefined;
let timer: ReturnType<typeof setTimeout> | undefined;

/** A step is written after this pause, in milliseconds, because writing an address is slow. */
const restMs = 100;
/**
 * The milliseconds to wait before trying again, after the browser has refused to change the
 * address.
 */
const patienceMs = 1000;

/**
 * Writes a link to the address: steps after a pause, everything else immediately.
 *
 * @param linkOf - Makes the link to the current state, from `#` on.
 */
function putIntoAddress(kind: AddressKind, session: Run, linkOf: () => string): void {
  // Write the pending link first, so that the back button returns to the latest step.
  if (kind === 'place') writePendingLink();
  waiting = { kind, before: location.hash, session, linkOf };
  if (kind === 'place') writePendingLink();
  else writeAfter(restMs);
}

/** Writes the pending link. */
export function writePendingLink(): void {
  const written = waiting;
  clearTimeout(timer);
  waiting = undefined;
  if (written?.before !== location.hash) return;
  const link = written.linkOf();
  const state = historyStateOf(written.session);
  if (link === location.hash && JSON.stringify(state) === JSON.stringify(history.state ?? {}))
    return;
  try {
    if (written.kind === 'place') history.pushState(state, '', link);
    else history.replaceState(state, '', link);
    address.value = location.href;
  } catch {
    // Safari allows 100 addresses in 30 seconds, which fast playback exceeds.
    waiting = written;
    writeAfter(patienceMs);
  }
}

function historyStateOf(session: Run): HistoryState {
  const isPlain = tipsOf(session).length === 1 && session.names.size === 0;
  return { branches: isPlain ? undefined : writtenBranches(session) };
}

function writeAfter(ms: number): void {
  clearTimeout(timer);
  timer = setTimeout(writePendingLink, ms);
}
