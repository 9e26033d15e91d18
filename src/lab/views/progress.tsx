import { FaultlineError } from '../../base/errors.ts';
import { counted } from '../../report/text-layout.ts';
import { homeworkToJson } from '../../traces/lessons/homework.ts';
import { progressFromJson, progressToJson, type SavedProgress } from '../session/progress.ts';
import { notices, problemOf } from '../state/page.ts';
import {
  addProgress,
  doneLessons,
  hasHomework,
  isHomeworkDamaged,
  isProgressUnstored,
  progress,
  resetProgress,
  setStudentName,
} from '../state/progress.ts';

/** Saves, loads and resets the progress. `lessons` has the ids of all lessons. */
export function ProgressFiles({ lessons }: { readonly lessons: readonly string[] }) {
  const done = lessons.filter((id) => doneLessons().includes(id));
  return (
    <div class="progress">
      <p class="buttons">
        <span>
          You have finished {done.length} of {lessons.length} lessons, stories and tasks.
        </span>
        {(done.length > 0 || hasHomework.value) && (
          <>
            <a
              download="faultline-progress.json"
              href={dataAddress(progressToJson(progress.value))}
            >
              Save progress
            </a>
            <button type="button" onClick={askAndReset}>
              Reset progress
            </button>
          </>
        )}
        <label class="btn file">
          Load saved progress
          <input
            type="file"
            accept=".json"
            onChange={({ currentTarget }) => {
              const file = currentTarget.files?.[0];
              if (file !== undefined) void load(file, lessons);
              // Clear the input, so that choosing the same file again fires another event.
              currentTarget.value = '';
            }}
          />
        </label>
      </p>
      <SaveAnswers />
      <StorageWarning />
    </div>
  );
}

function askAndReset(): void {
  const question =
    'Erase your finished lessons and all your answers from this browser? Only a saved file can bring them back.';
  if (confirm(question)) resetProgress();
}

async function load(file: File, lessons: readonly string[]): Promise<void> {
  try {
    const loaded = await progressFromJson(await file.text());
    if (loaded === undefined) {
      notices.value = [
        'This is not a progress file. Choose a file saved with “Save progress” or “Save answers”.',
      ];
      return;
    }
    if (!confirmOtherName(loaded)) return;
    addProgress(loaded);
    const doneCount = lessons.filter((id) => loaded.done.includes(id)).length;
    const answered = counted(Object.keys(loaded.lessons).length, 'lesson');
    notices.value = [
      `Loaded: ${doneCount} of ${lessons.length} done, and your work in ${answered}.`,
    ];
  } catch (error) {
    notices.value = [error instanceof FaultlineError ? error.problem : problemOf(error)];
  }
}

/**
 * Asks before merging a file with another student's name, because merged answers can't be separated
 * again.
 */
function confirmOtherName(loaded: SavedProgress): boolean {
  const own = progress.value.name.trim();
  const other = loaded.name.trim();
  if (!hasHomework.value || other === '' || other === own) return true;
  const owner = own === '' ? 'answers without a name' : `those of ${own}`;
  return confirm(
    `This file has the answers of ${other}, and this browser has ${owner}. Combine them?`,
  );
}

/** Saves the reader's answers with a name, for a teacher. */
export function SaveAnswers() {
  if (!hasHomework.value) return null;
  const { name: typed, lessons } = progress.value;
  const name = typed.trim();
  const words = name.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? ['answers'];
  return (
    <p class="buttons save-answers">
      <label>
        For your teacher: your name{' '}
        <input
          autocomplete="name"
          value={typed}
          onInput={({ currentTarget }) => setStudentName(currentTarget.value)}
        />
      </label>
      {name !== '' && (
        <a
          download={`${words.join('-')}.json`}
          href={dataAddress(homeworkToJson({ name, lessons }))}
        >
          Save answers
        </a>
      )}
    </p>
  );
}

/** Warns if the browser doesn't keep the progress, or has lost a part of it. */
export function StorageWarning() {
  return (
    <>
      {isProgressUnstored.value && (
        <p class="forgetful">
          This browser does not store data for this page. Save your progress as a file before you
          close it.
        </p>
      )}
      {isHomeworkDamaged.value && (
        <p class="forgetful">
          Some answers in this browser are damaged. If you have saved them as a file, load it.
        </p>
      )}
    </>
  );
}

function dataAddress(json: string): string {
  return `data:application/json,${encodeURIComponent(json)}`;
}
