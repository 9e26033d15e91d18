/**
 * The reader's progress and homework. They are stored only in this browser, and all its tabs share
 * them.
 */
import { computed, signal } from '@preact/signals';
import { checkDigits } from '../../traces/files/check-digits.ts';
import type { LessonWork, StageWork } from '../../traces/lessons/read-homework.ts';
import { mergeWork, readStoredWork, type SavedProgress } from '../session/progress.ts';
import { storedValue, storeValue } from './page.ts';

/** How a value is stored as text. A missing value is the empty text. */
interface Format<Value> {
  readonly read: (text: string) => { readonly value: Value; readonly isDamaged?: boolean };
  readonly write: (value: Value) => string;
}

/**
 * A stored value. A change applies to the text that is stored at that moment, never to a copy, so
 * it keeps what other tabs have written. If the browser refuses to store a change, the change is
 * applied again with the next one.
 */
class SharedValue<Value> {
  readonly #name: string;
  readonly #format: Format<Value>;
  readonly #text = signal('');
  readonly #unstored = signal<readonly ((before: Value) => Value)[]>([]);
  readonly #stored = computed(() => this.#format.read(this.#text.value));
  readonly #value = computed(() =>
    this.#unstored.value.reduce((value, change) => change(value), this.#stored.value.value),
  );

  constructor(name: string, format: Format<Value>) {
    this.#name = name;
    this.#format = format;
    this.#read();
    // A page that waits in the cache of the back button gets no storage events.
    for (const type of ['storage', 'pageshow']) addEventListener(type, () => this.#read());
    addEventListener('beforeunload', (event) => {
      if (this.isUnstored) this.#store();
      if (this.isUnstored) event.preventDefault();
    });
  }

  get value(): Value {
    return this.#value.value;
  }

  get isUnstored(): boolean {
    return this.#unstored.value.length > 0;
  }

  get isDamaged(): boolean {
    return this.#stored.value.isDamaged === true;
  }

  change(change: (before: Value) => Value): void {
    this.#unstored.value = [...this.#unstored.value, change];
    this.#store();
  }

  #read(): void {
    this.#text.value = storedValue(this.#name) ?? '';
  }

  #store(): void {
    this.#read();
    // A damaged text may still be repaired by hand.
    const text = this.#text.value;
    if (this.isDamaged && !storeValue(`${this.#name}-damaged-${checkDigits(text)}`, text)) return;
    if (!storeValue(this.#name, this.#format.write(this.value))) return;
    this.#unstored.value = [];
    this.#read();
  }
}

const done = new SharedValue<readonly string[]>('done', {
  read: (text) => ({ value: text.split(' ').filter((id) => id !== '') }),
  write: (ids) => ids.join(' '),
});
const work = new SharedValue<LessonWork>('work', { read: readStoredWork, write: JSON.stringify });
const name = new SharedValue<string>('name', { read: (value) => ({ value }), write: String });

/** The reader's progress. */
export const progress = computed<SavedProgress>(() => ({
  done: done.value,
  name: name.value,
  lessons: work.value,
}));

/** Whether the reader has worked on any stage. */
export const hasHomework = computed(() => Object.keys(work.value).length > 0);
/**
 * Whether some progress exists only in this tab, because the browser's storage is full or blocked.
 */
export const isProgressUnstored = computed(() => done.isUnstored || work.isUnstored);
/** Whether a part of the stored homework can't be read. */
export const isHomeworkDamaged = computed(() => work.isDamaged);

/** The ids of the completed lessons. */
export function doneLessons(): readonly string[] {
  return done.value;
}

/** Marks lessons as completed. */
export function rememberLessons(ids: readonly string[]): void {
  done.change((before) => [...new Set([...before, ...ids])]);
}

/** Changes the reader's name. */
export function setStudentName(text: string): void {
  name.change(() => text);
}

const nothingDone: StageWork = { attempts: 0, hints: 0, isShown: false };

/** Records what the reader does in a stage. */
export function recordWork(
  lesson: string,
  stage: number,
  change: (before: StageWork) => StageWork,
): void {
  work.change(({ [lesson]: before = {}, ...others }) => ({
    ...others,
    [lesson]: { ...before, [stage]: change(before[stage] ?? nothingDone) },
  }));
}

/** Adds the progress of a file. It removes nothing. */
export function addProgress(loaded: SavedProgress): void {
  const isNameFree = name.value.trim() === '' || !hasHomework.value;
  if (isNameFree && loaded.name !== '') setStudentName(loaded.name);
  rememberLessons(loaded.done);
  work.change((before) => mergeWork(before, loaded.lessons));
}

/** Erases the completed lessons and the homework. */
export function resetProgress(): void {
  done.change(() => []);
  work.change(() => ({}));
}
