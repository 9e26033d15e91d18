import type { WrittenBranch } from '../session/branches.ts';
import { inNewVersion } from '../session/new-version.ts';
import { forgetTexts } from '../state/chart-files.ts';
import { checking, lessonPlace, open, type OpenProtocol } from '../state/lab.ts';
import { fileNews, type FileNews } from '../state/own-file.ts';
import { alarm, keepInTab, problemOf, specs, tabValue } from '../state/page.ts';
import { addressOf, loadSpec, loadSpecs } from '../state/spec-files.ts';
import { startChecking } from './check-model.ts';
import { stageKey } from './lesson.ts';
import { showPlay } from './open.ts';
import { stopPlaying } from './player.ts';
import { comparing } from './steps.ts';

/** Shows each new version of the user's file, and repeats the steps in it. */
export function followFile(): void {
  let events: EventSource | undefined;
  let done = Promise.resolve();
  const connect = () => {
    events?.close();
    // A hidden tab doesn't connect, because a browser allows only six connections to a server
    // across all tabs. On reconnecting, the server sends the file's state again.
    if (document.hidden) return;
    events = new EventSource('own/changes');
    events.addEventListener('file', ({ data }: MessageEvent<string>) => {
      done = done.then(() => receive(JSON.parse(data) as FileNews));
    });
  };
  document.addEventListener('visibilitychange', connect);
  connect();
}

async function receive(news: FileNews): Promise<void> {
  const old = specs.value.find(({ isWatched }) => isWatched);
  try {
    if (old?.module !== news.module) await loadVersion();
    fileNews.value = news;
  } catch (error) {
    // The last version that works stays on the page.
    fileNews.value = { ...news, problem: problemOf(error) };
  }
  const { problem } = fileNews.value;
  if (problem !== undefined) alarm.value = problem;
}

async function loadVersion(): Promise<void> {
  const listed = await loadSpecs();
  const entry = listed.find(({ isWatched }) => isWatched);
  if (entry === undefined) return;
  const loaded = await loadSpec(addressOf(entry.module), entry.protocol);
  const shown = open.value;
  if (shown?.entry.isWatched !== true) {
    specs.value = listed;
    return;
  }
  const settings = { ...shown.settings, spec: entry.name };
  const place = lessonPlace.value;
  const cutKey = `cut ${entry.name} ${place ? stageKey(place) : ''}`;
  const cutEarlier = JSON.parse(tabValue(cutKey) ?? '[]') as readonly WrittenBranch[];
  const { notices, cut, ...play } = inNewVersion(
    loaded.protocol,
    { ...shown, settings },
    cutEarlier,
  );
  keepInTab(cutKey, JSON.stringify(cut));
  const lesson = loaded.lessons.find(({ id }) => id === place?.lesson.id);
  const wasChecked = checking.value.kind === 'done' || checking.value.kind === 'running';
  specs.value = listed;
  forgetTexts();
  stopPlaying();
  comparing.value = undefined;
  lessonPlace.value = place &&
    lesson && { lesson, stage: Math.min(place.stage, lesson.stages.length) };
  const next: OpenProtocol = { ...play, entry, loaded };
  showPlay(next, notices);
  if (wasChecked) startChecking();
}
