import type { ListedSpec } from '../session/served-specs.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { compareLessons, isLesson, type Lesson } from '../../traces/lessons/lesson.ts';
import type { EditorModule } from './code-editor.ts';
import type { Headline } from './worker-messages.ts';

/** An entry of `specs.json`, with the type of its recorded answer. */
export type SpecEntry = ListedSpec<{
  readonly size?: string;
  /** The parameters with which the page opens, as the texts of a link. */
  readonly variant?: Readonly<Record<string, string>>;
  readonly headline: Headline;
}>;

/** Loads the list of specs. */
export async function loadSpecs(): Promise<readonly SpecEntry[]> {
  return (await loadJson('specs.json')) as readonly SpecEntry[];
}

/** A loaded spec: its protocol, and its lessons in order. */
export interface LoadedSpec {
  readonly protocol: Protocol;
  readonly lessons: readonly Lesson[];
}

/**
 * Loads the code of a spec.
 *
 * @param module - The address from `addressOf`.
 * @param id - The id of the protocol. Not needed if there is only one.
 * @throws Any error that the code throws while loading.
 */
export async function loadSpec(module: string, id: string): Promise<LoadedSpec> {
  const values = Object.values(await loadModule(module));
  const protocols = values.filter(isProtocol);
  const protocol =
    protocols.find((one) => one.id === id) ?? (protocols.length === 1 ? protocols[0] : undefined);
  if (protocol === undefined) throw new Error(`The code of the spec exports no protocol "${id}".`);
  const lessons = values.filter(isLesson).sort(compareLessons);
  return { protocol, lessons };
}

function isProtocol(value: unknown): value is Protocol {
  return (value as { kind?: unknown } | null | undefined)?.kind === 'protocol';
}

/**
 * Files embedded in the page. A page opened from a disk can load neither modules nor workers, so
 * `faultline lab` writes them into `whole.js`.
 */
export interface EmbeddedFiles {
  /** Functions that load the page, the worker and the specs, by their paths. */
  readonly modules: Readonly<Record<string, () => Promise<unknown>>>;
  /** The contents of the JSON files, by their paths. */
  readonly data: Readonly<Record<string, unknown>>;
  /** The code of the worker. */
  readonly worker: string;
}

/** The global scope, in which `whole.js` sets the embedded files before anything is loaded. */
export interface EmbeddingScope {
  faultlineBrought?: EmbeddedFiles;
}

const place = globalThis as EmbeddingScope;

/** The address of a spec for {@link loadModule}, in the page and in workers. */
export function addressOf(path: string): string {
  return place.faultlineBrought === undefined ? new URL(path, document.baseURI).href : path;
}

/** Loads a module. */
async function loadModule(address: string): Promise<Readonly<Record<string, unknown>>> {
  const brought = place.faultlineBrought;
  const module: unknown = await (brought === undefined
    ? import(address)
    : brought.modules[address]?.());
  return module as Readonly<Record<string, unknown>>;
}

/** Loads the code of the editor. */
export async function loadEditor(): Promise<EditorModule> {
  return (await loadModule(addressOf('editor.js'))) as unknown as EditorModule;
}

/**
 * Loads a JSON file next to the page.
 *
 * @returns undefined if there is no such file.
 */
export async function loadJson(path: string): Promise<unknown> {
  const brought = place.faultlineBrought;
  if (brought !== undefined) return structuredClone(brought.data[path]);
  const response = await fetch(new URL(path, document.baseURI));
  return response.ok ? response.json() : undefined;
}

/** Starts a worker that handles one request. */
export function newWorker(): Worker {
  const brought = place.faultlineBrought;
  if (brought === undefined) {
    return new Worker(new URL('worker.js', document.baseURI), { type: 'module' });
  }
  const address = URL.createObjectURL(new Blob([brought.worker], { type: 'text/javascript' }));
  const worker = new Worker(address);
  URL.revokeObjectURL(address);
  return worker;
}
