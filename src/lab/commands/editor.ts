import { computed, effect, signal } from '@preact/signals';
import { loadTexts, sourceIdOf, texts } from '../state/chart-files.ts';
import type { CodeEditor, CreateEditor } from '../state/code-editor.ts';
import { open, type OpenProtocol } from '../state/lab.ts';
import { askServer, fileNews } from '../state/own-file.ts';
import { announcement, notices, problemOf, tellUndoable } from '../state/page.ts';
import { claimDraft, storeDraft, type StoredDraft } from '../state/stored-drafts.ts';
import { usualSearch } from '../state/worker-messages.ts';
import { settingsFor } from '../../traces/files/link.ts';
import type { TraceFile } from '../../traces/files/trace-file.ts';
import { begin, selectedNode } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import { showPlay } from './open.ts';
import { playSteps } from './player.ts';
import { loadSteps } from './steps.ts';
import { inOtherModel } from '../session/play.ts';
import { checkDraft, type DraftLimits, type DraftResult } from './draft.ts';

/** The text of the file when it was last read or saved; undefined if the file doesn't exist. */
let onDisk: string | undefined;
/** The absolute path of the file. */
let ownPath = '';

/** The name of the file, without its folder. */
export const ownFileName = signal('');
/** Whether the editor has changes that are not in the file. */
export const isUnsaved = signal(false);
/** Another program's version of the file, while the editor has unsaved changes. */
export const otherVersion = signal<{ readonly text: string | undefined } | undefined>(undefined);

/** The editor with its text; undefined until the file has been read. */
export const codeEditor = signal<CodeEditor | undefined>(undefined);

/** Reads the user's file into a new editor, unless there is one already. */
export async function openFile(createEditor: CreateEditor): Promise<void> {
  if (codeEditor.value !== undefined) return;
  const { name, path, text } = await askServer('read', {});
  const draft = await claimDraft(path);
  // A second click may have created the editor while the file was being read.
  if (codeEditor.peek() !== undefined) return;
  ownFileName.value = name;
  ownPath = path;
  onDisk = text;
  codeEditor.value = createEditor(text ?? '', `Text of ${name}`, {
    changed,
    save: () => void saveFile(),
  });
  if (draft !== undefined) restoreDraft(draft);
  addEventListener('beforeunload', (event) => {
    if (isUnsaved.value) event.preventDefault();
  });
  effect(() => {
    if (fileNews.value !== undefined) void readAgain();
  });
  effect(highlightTransition);
  computed(() => open.value?.loaded).subscribe(() => {
    // The counterexample may only be possible in the new version of the protocol, so play it again.
    played = '';
    queueMicrotask(playInPicture);
  });
  checkText();
}

const restoredNotice = 'Your unsaved changes were restored.';

/**
 * Continues with a text that was not saved. It is an edit of the file's text, so Ctrl-Z also undoes
 * it.
 */
function restoreDraft({ text, before }: StoredDraft): void {
  const now = onDisk;
  if (text === withLineFeeds(now)) {
    storeDraft(undefined);
    return;
  }
  onDisk = before;
  if (now !== before) otherVersion.value = { text: now };
  codeEditor.value?.replace(text);
  tellUndoable(restoredNotice, () =>
    useVersion(otherVersion.value === undefined ? onDisk : otherVersion.value.text),
  );
}

/**
 * Highlights the lines of the transition that the selected step has taken, if they are in the saved
 * text.
 */
function highlightTransition(): void {
  const shown = open.value;
  if (shown?.entry.isWatched !== true || isUnsaved.peek()) return;
  const sources = texts.value.get(shown.entry.name);
  // Without the source code, only the highlight is missing.
  if (sources === undefined) loadTexts(shown.entry.name).catch(() => {});
  const [lines] = selectedNode(shown.session).charts.flatMap((chart) => {
    const own = sources?.find(
      ({ id, file }) => id === sourceIdOf(chart) && file === ownFileName.peek(),
    );
    return Object.entries(own?.arrows ?? {}).filter(([name]) => chart.taken.has(name));
  });
  codeEditor.peek()?.highlight(lines?.[1]);
}

/** The milliseconds without typing before the text is checked. */
const restMs = 400;
let timer: ReturnType<typeof setTimeout> | undefined;

function changed(): void {
  // Close the notice about restored changes, because its Undo button would also discard what is
  // typed now.
  if (notices.value.includes(restoredNotice)) notices.value = [];
  compare();
  stopCheck();
  draftResult.value = { kind: 'checking' };
  clearTimeout(timer);
  timer = setTimeout(checkText, restMs);
}

/** Compares the text with the file, and stores it in the browser while they differ. */
function compare(): void {
  const text = codeEditor.value?.text() ?? '';
  isUnsaved.value = text !== withLineFeeds(onDisk);
  const isStored = storeDraft(
    isUnsaved.value ? { path: ownPath, text, before: onDisk } : undefined,
  );
  if (!isStored && isUnsaved.value) {
    notices.value = ['This browser does not store your changes. Save them before you reload.'];
  }
}

function withLineFeeds(text: string | undefined): string | undefined {
  return text?.replace(/\r\n?/g, '\n');
}

/** Saves the text, unless another program has changed the file in the meantime. */
export async function saveFile(): Promise<void> {
  const editor = codeEditor.value;
  if (editor === undefined) return;
  const typed = editor.text();
  const text = onDisk?.includes('\r\n') === true ? typed.replaceAll('\n', '\r\n') : typed;
  try {
    const answer = await askServer('save', { text, before: onDisk });
    if (answer.kind === 'changed') {
      otherVersion.value = { text: answer.now };
      return;
    }
    onDisk = text;
    otherVersion.value = undefined;
    compare();
    announcement.value = `Saved ${ownFileName.value}.`;
  } catch (error) {
    notices.value = [`${ownFileName.value} is not saved. ${problemOf(error)}`];
  }
}

/** Reads the file after another program may have changed it. */
async function readAgain(): Promise<void> {
  let text: string | undefined;
  try {
    ({ text } = await askServer('read', {}));
  } catch (error) {
    notices.value = [problemOf(error)];
    return;
  }
  if (text === onDisk) otherVersion.value = undefined;
  // The editor keeps the text of a deleted file.
  else if (text === undefined || isUnsaved.peek()) otherVersion.value = { text };
  else useVersion(text);
}

/** Replaces the text in the editor by the one in the file. Undo restores it. */
export function takeOtherVersion(): void {
  if (otherVersion.value !== undefined) useVersion(otherVersion.value.text);
}

function useVersion(text: string | undefined): void {
  onDisk = text;
  otherVersion.value = undefined;
  codeEditor.value?.replace(text ?? '');
  compare();
}

/** Replaces the other program's version of the file by the text in the editor. */
export async function overwriteOtherVersion(): Promise<void> {
  onDisk = otherVersion.value?.text;
  await saveFile();
}

/** The result of checking the text in the editor. */
export const draftResult = signal<DraftResult>({ kind: 'checking' });

/** Stops the check of the previous text. */
let stopCheck = () => {};

/** Checks the text without a time limit, and as many states as the checker does. */
export function checkWholeText(): void {
  checkText({ statesMax: usualSearch.statesMax, timeMaxMs: Infinity });
}

/** The labels of the counterexample that was played last. */
let played = '';

/**
 * Plays the counterexample beside the text, unless the last saved version of the protocol has no
 * such steps.
 */
function playInPicture(): void {
  const shown = open.value;
  const result = draftResult.value;
  const trace = result.kind === 'bad' ? result.trace : undefined;
  const labels = trace?.steps.map(({ label }) => label).join('\n') ?? played;
  if (shown?.entry.isWatched !== true || trace === undefined || labels === played) return;
  if (!canFollow(shown, trace)) {
    // The text was checked in its first size.
    const first = settingsFor(shown.entry.name, Object.keys(shown.loaded.protocol.sizes)[0]);
    const { play } = inOtherModel(shown, { ...first, walls: undefined }, false);
    if (!canFollow(play, trace)) return;
    showPlay(play);
  }
  played = labels;
  loadSteps(open.value ?? shown, trace, []);
  playSteps(0, trace.steps.length);
}

function canFollow({ session }: Pick<OpenProtocol, 'session'>, trace: TraceFile): boolean {
  const steps = trace.steps.map(({ action }) => action);
  const start = begin(selectedNode(session).stepper, trace.initial);
  return follow(start, { steps }).steps === steps.length;
}

function checkText(limits?: DraftLimits): void {
  const editor = codeEditor.value;
  const entry = open.value?.entry;
  if (editor === undefined || entry === undefined) return;
  stopCheck();
  draftResult.value = { kind: 'checking' };
  const told = (result: DraftResult) => {
    draftResult.value = result;
    editor.mark(result.kind === 'bad' ? result.messages : []);
    playInPicture();
  };
  stopCheck = checkDraft({ text: editor.text(), file: ownFileName.value, entry }, told, limits);
}
