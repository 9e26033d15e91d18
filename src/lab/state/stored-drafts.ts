/**
 * Keeps the editor's unsaved text in the browser. Each draft has a name of its own, and the tab
 * that edits it holds a lock on that name. So tabs never overwrite each other's drafts, and the
 * draft of a closed tab is free for the next one.
 */
import { parsedObject } from '../session/progress.ts';
import { keepInTab, storedNames, storedValue, storeValue, tabValue } from './page.ts';

/** An unsaved text. */
export interface StoredDraft {
  /**
   * The absolute path of the file. Labs for different files can have the same address, one after
   * the other.
   */
  readonly path: string;
  readonly text: string;
  /** The text of the file that was edited; undefined if the file didn't exist. */
  readonly before: string | undefined;
}

const prefix = 'draft-';
/** Where a tab remembers the name of its draft during a reload. */
const tabKey = 'draft';

/** The name of this tab's draft, once it holds the lock. */
let ownName: string | undefined;

/** Whether any tab has stored a draft of any file. */
export function hasStoredDrafts(): boolean {
  return storedNames(prefix).length > 0;
}

/**
 * Takes a draft of a file that no other tab is editing: this tab's own before a reload, or else the
 * newest.
 */
export async function claimDraft(path: string): Promise<StoredDraft | undefined> {
  if (ownName !== undefined) return draftNamed(ownName);
  const names = [tabValue(tabKey) ?? '', ...storedNames(prefix).toSorted().toReversed()];
  for (const name of names) {
    if (draftNamed(name)?.path !== path || !(await tryLock(name))) continue;
    ownName = name;
    keepInTab(tabKey, name);
    return draftNamed(name);
  }
  return undefined;
}

/** Stores this tab's draft or, without one, removes it. Returns false if the browser refuses. */
export function storeDraft(draft: StoredDraft | undefined): boolean {
  if (ownName === undefined) {
    if (draft === undefined) return true;
    ownName = `${prefix}${Date.now()}-${crypto.randomUUID()}`;
    void tryLock(ownName);
    keepInTab(tabKey, ownName);
  }
  return storeValue(ownName, draft && JSON.stringify(draft));
}

function draftNamed(name: string): StoredDraft | undefined {
  const { path, text, before } = parsedObject(storedValue(name) ?? '') ?? {};
  if (typeof path !== 'string' || typeof text !== 'string') return undefined;
  return { path, text, before: typeof before === 'string' ? before : undefined };
}

/** Takes a lock until the page closes, unless another tab holds it. */
function tryLock(name: string): Promise<boolean> {
  return new Promise((resolve) => {
    navigator.locks
      .request(name, { ifAvailable: true }, (lock) => {
        resolve(lock !== null);
        return lock && new Promise(() => {});
      })
      .catch(() => resolve(false));
  });
}
