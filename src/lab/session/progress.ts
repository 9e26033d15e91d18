import { isRecord } from '../../protocol/records.ts';
import { homeworkToJson } from '../../traces/lessons/homework.ts';
import type { Homework, LessonWork, StageWork } from '../../traces/lessons/read-homework.ts';

/** Everything that a student takes to another computer. */
export interface SavedProgress extends Homework {
  /** The ids of the completed lessons. */
  readonly done: readonly string[];
}

const format = 'faultline-progress';

/**
 * Serializes the reader's progress as JSON. The homework keeps its checksum, so that edits to it
 * are detected.
 */
export function progressToJson({ done, ...work }: SavedProgress): string {
  const homework: unknown = JSON.parse(homeworkToJson(work));
  return JSON.stringify({ format, done, homework }, undefined, 2);
}

/**
 * Reads a file saved with "Save progress" or "Save answers".
 *
 * @returns Undefined if it is neither.
 * @throws FaultlineError `FL506` if the homework is incomplete or was edited.
 */
export async function progressFromJson(text: string): Promise<SavedProgress | undefined> {
  const file = parsedObject(text);
  if (file?.format === 'faultline-homework') return { ...(await readHomework(file)), done: [] };
  if (file?.format !== format || !isTexts(file.done)) return undefined;
  // A file may have only the completed lessons, without homework.
  if (file.homework === undefined) return { name: '', lessons: {}, done: file.done };
  return { ...(await readHomework(file.homework)), done: file.done };
}

async function readHomework(file: unknown): Promise<Homework> {
  // The schema is large, and few readers load a file.
  const { homeworkFromJson } = await import('../../traces/lessons/read-homework.ts');
  return homeworkFromJson(JSON.stringify(file));
}

/**
 * Merges the homework from a file into the homework stored in the browser. A stage that either has
 * solved stays solved, with that solution. Otherwise, the browser's version counts as the newer
 * one. Merging the same file again changes nothing.
 */
export function mergeWork(own: LessonWork, loaded: LessonWork): LessonWork {
  return mergeRecords(own, loaded, (one, other) => mergeRecords(one, other, mergeStage));
}

function mergeRecords<Value>(
  own: Readonly<Record<string, Value>>,
  loaded: Readonly<Record<string, Value>>,
  merge: (own: Value, loaded: Value) => Value,
): Readonly<Record<string, Value>> {
  const added = Object.entries(loaded).map(
    ([key, value]) => [key, Object.hasOwn(own, key) ? merge(own[key]!, value) : value] as const,
  );
  return { ...own, ...Object.fromEntries(added) };
}

function mergeStage(own: StageWork, loaded: StageWork): StageWork {
  const solved = [own, loaded].find(hasOwnSolution);
  const answers = solved?.answers ?? mergeAnswers(own.answers ?? [], loaded.answers ?? []);
  return {
    ...loaded,
    ...own,
    ...solved,
    attempts: Math.max(own.attempts, loaded.attempts),
    hints: Math.max(own.hints, loaded.hints),
    isShown: solved === undefined && (own.isShown || loaded.isShown),
    ...(answers.length > 0 && { answers }),
  };
}

function hasOwnSolution({ isShown, isSolved, answers, steps, sets }: StageWork): boolean {
  // In a saved file, `isSolved` may stand for a right answer that followed a wrong one.
  const isRightAtOnce = isSolved === true && answers?.length === 1;
  return !isShown && (isRightAtOnce || (steps ?? sets) !== undefined);
}

function mergeAnswers(own: readonly string[], loaded: readonly string[]): readonly string[] {
  if (containsInOrder(own, loaded)) return own;
  const parting = own.findIndex((answer, index) => answer !== loaded[index]);
  return parting < 0 ? loaded : [...loaded, ...own.slice(parting)];
}

function containsInOrder(all: readonly string[], some: readonly string[]): boolean {
  let found = 0;
  for (const text of all) if (text === some[found]) found += 1;
  return found === some.length;
}

/** Reads the work that the browser has stored, and skips the damaged parts. */
export function readStoredWork(text: string): {
  readonly value: LessonWork;
  readonly isDamaged: boolean;
} {
  const stored = text === '' ? {} : parsedObject(text);
  const lessons = Object.entries(stored ?? {}).flatMap(([id, stages]) => {
    if (!isRecord(stages)) return [];
    const intact = Object.entries(stages).filter(([, work]) => isStageWork(work));
    return [[id, Object.fromEntries(intact)] as const];
  });
  const value = Object.fromEntries(lessons) as LessonWork;
  return { value, isDamaged: JSON.stringify(value) !== JSON.stringify(stored) };
}

/**
 * Whether a stored value is valid work on a stage. The homework schema checks the same, but is too
 * large to load on the front page.
 */
function isStageWork(work: unknown): boolean {
  if (!isRecord(work)) return false;
  const { attempts, hints, isShown, isSolved = true, answers = [], steps = [], sets = [] } = work;
  return (
    [attempts, hints].every((count) => Number.isSafeInteger(count) && Number(count) >= 0) &&
    typeof isShown === 'boolean' &&
    isSolved === true &&
    isTexts(answers) &&
    isTexts(steps) &&
    Array.isArray(sets) &&
    sets.every(isTexts)
  );
}

/** The object that a text of JSON holds; undefined if it holds none. */
export function parsedObject(text: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return isRecord(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

function isTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((text) => typeof text === 'string');
}
