import { signal } from '@preact/signals';
import { loadJson } from './spec-files.ts';

/** The definitions of the glossary, by word. Empty until one is needed. */
export const meanings = signal<Readonly<Record<string, string>>>({});

/** Loads the definitions, unless they are loaded. */
export async function loadMeanings(): Promise<void> {
  if (Object.keys(meanings.value).length > 0) return;
  // One table for each topic.
  const tables = Object.values((await loadJson('glossary.json')) ?? {}) as Record<string, string>[];
  meanings.value = Object.assign({}, ...tables) as Readonly<Record<string, string>>;
}
