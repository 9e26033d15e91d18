import { signal } from '@preact/signals';
import type { ComponentType } from 'preact';
import { catalogLink, themeKey } from '../../report/pictures/header.ts';
import type { SpecEntry } from './spec-files.ts';

/** The page to show. */
export type PageState =
  | { readonly kind: 'loading' | 'front' | 'catalog' | 'lab' }
  | { readonly kind: 'failed'; readonly problem: string };

/** The page for an address that names no protocol. */
export function pageWithout(hash: string): PageState {
  return { kind: hash === catalogLink ? 'catalog' : 'front' };
}

/** The path from the lab to the site that it is a part of; undefined if it stands alone. */
export function sitePath(): string | undefined {
  return document.querySelector<HTMLMetaElement>('meta[name=faultline-docs]')?.content;
}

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

/** A button in a notice or in the headline. */
export interface Offer {
  readonly word: string;
  readonly take: () => void;
}

const offers = new WeakMap<readonly string[], Offer>();

/** Shows a notice with an undo button. */
export function tellUndoable(notice: string | readonly string[], undo: () => void): void {
  const told = [notice].flat();
  offers.set(told, { word: 'Undo', take: undo });
  notices.value = told;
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

/** The names of the stored values that start with a text. */
export function storedNames(start: string): readonly string[] {
  try {
    const keys = Object.keys(localStorage).filter((key) => key.startsWith(prefix + start));
    return keys.map((key) => key.slice(prefix.length));
  } catch {
    return [];
  }
}

/**
 * Stores a value in this browser or, without one, removes it. Returns false if storage is full or
 * blocked.
 */
export function storeValue(name: string, value: string | undefined): boolean {
  try {
    if (value === undefined) localStorage.removeItem(prefix + name);
    else localStorage.setItem(prefix + name, value);
    return true;
  } catch {
    return false;
  }
}

/** A value that this tab has kept; undefined if there is none or storage is blocked. */
export function tabValue(name: string): string | undefined {
  try {
    return sessionStorage.getItem(prefix + name) ?? undefined;
  } catch {
    return undefined;
  }
}

/** Keeps a value across reloads of this tab until it is closed. */
export function keepInTab(name: string, value: string): void {
  try {
    sessionStorage.setItem(prefix + name, value);
  } catch {
    // Storage is full or blocked, so a reload loses the value.
  }
}

/** Applies the stored color scheme. Without one, the page follows the system. */
export function applyTheme(): void {
  try {
    const stored = localStorage.getItem(themeKey) ?? storedValue('theme');
    if (stored === 'light' || stored === 'dark') document.documentElement.dataset.theme = stored;
  } catch {
    // Storage is blocked, so no scheme is stored.
  }
}

/** Switches between light and dark. */
export function switchTheme(): void {
  const other = shownTheme() === 'dark' ? 'light' : 'dark';
  document.documentElement.dataset.theme = other;
  try {
    localStorage.setItem(themeKey, other === systemTheme() ? 'auto' : other);
  } catch {
    // If storage is blocked, the chosen theme lasts until the page is closed.
  }
}

/** The color scheme in use. */
export function shownTheme(): 'light' | 'dark' {
  const { theme } = document.documentElement.dataset;
  return theme === 'light' || theme === 'dark' ? theme : systemTheme();
}

function systemTheme(): 'light' | 'dark' {
  return matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
}
