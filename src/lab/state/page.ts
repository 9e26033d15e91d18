import { signal } from '@preact/signals';
import type { ComponentType } from 'preact';
import { FaultlineError } from '../../errors.ts';
import type { SpecEntry } from './spec-files.ts';

/** The page to show. */
export type PageState =
  | { readonly kind: 'loading' | 'front' | 'lab' }
  | { readonly kind: 'failed'; readonly problem: string };

/** The page to show. */
export const pageState = signal<PageState>({ kind: 'loading' });
/** The component for an open protocol, loaded on demand. */
export const labView = signal<ComponentType | undefined>(undefined);
/** The specs that can be opened. */
export const specs = signal<readonly SpecEntry[]>([]);
/** The address of the page. */
export const address = signal('');
/** Notices to the reader, as sentences. */
export const notices = signal<readonly string[]>([]);

/** A button in a notice. */
export interface Offer {
  readonly word: string;
  readonly take: () => void;
}

const offers = new WeakMap<readonly string[], Offer>();

/** Shows a notice with a button. */
export function tellAndOffer(notice: string | readonly string[], offer: Offer): void {
  const told = [notice].flat();
  offers.set(told, offer);
  notices.value = told;
}

/** Shows a notice with an undo button. */
export function tellUndoable(notice: string, undo: () => void): void {
  tellAndOffer(notice, { word: 'Undo', take: undo });
}

/** The button of a notice; undefined if it has none. */
export function offerOf(told: readonly string[]): Offer | undefined {
  return offers.get(told);
}

/** The last event, for screen readers. */
export const announcement = signal('');
/** The last problem, for screen readers. */
export const alarm = signal('');

/** The message of an error. */
export function problemOf(error: unknown): string {
  if (error instanceof FaultlineError) return error.message;
  return error instanceof Error ? error.message : String(error);
}

const prefix = 'faultline-lab-';

/** A value stored in this browser; undefined if there is none or storage is blocked. */
export function storedValue(name: string): string | undefined {
  try {
    return localStorage.getItem(prefix + name) ?? undefined;
  } catch {
    return undefined;
  }
}

/** Whether the browser has refused to store something. The data is then lost when the page closes. */
export const isStorageBlocked = signal(false);

/** Stores a value in this browser, if possible. */
export function storeValue(name: string, value: string): void {
  try {
    localStorage.setItem(prefix + name, value);
  } catch {
    isStorageBlocked.value = true;
  }
}

const done = signal(keptLessons());

/** The lessons completed in this browser. */
export function doneLessons(): readonly string[] {
  return done.value;
}

/** Marks lessons as completed. */
export function rememberLessons(ids: readonly string[]): void {
  // Another tab may have completed more lessons.
  done.value = [...new Set([...keptLessons(), ...done.value, ...ids])];
  storeValue('done', done.value.join(' '));
}

/** Resets the progress. */
export function forgetLessons(): void {
  done.value = [];
  storeValue('done', '');
}

function keptLessons(): readonly string[] {
  return (storedValue('done') ?? '').split(' ').filter((id) => id !== '');
}

/** The color scheme: that of the system, or a fixed one. */
export type ThemeChoice = 'auto' | 'light' | 'dark';

/** The chosen color scheme. */
export const theme = signal<ThemeChoice>('auto');

/** Applies a color scheme, by default the stored one. */
export function applyTheme(chosen = themeIn(storedValue('theme'))): void {
  theme.value = chosen;
  storeValue('theme', chosen);
  if (chosen === 'auto') delete document.documentElement.dataset.theme;
  else document.documentElement.dataset.theme = chosen;
}

/** The color scheme in use. */
export function shownTheme(): 'light' | 'dark' {
  if (theme.value !== 'auto') return theme.value;
  return matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
}

/** Parses a color scheme; `auto` for unknown text. */
export function themeIn(text: string | undefined): ThemeChoice {
  return text === 'light' || text === 'dark' ? text : 'auto';
}
