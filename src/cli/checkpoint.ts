import { createHash } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { toolKey } from '../docgen/cache.ts';
import { cannotWrite, FaultlineError } from '../base/errors.ts';
import type { OutdatedSearch, SavedCounters, SavedList } from '../engine/explore/saved-search.ts';
import type { Checkpoint, CheckSnapshot, ModelParts } from '../engine/verdict/checkpoint.ts';
import { renameWhenFree } from '../base/portable.ts';
import type { CheckInput } from './commands/check-options.ts';
import { versionText, writeOut } from './terminal.ts';
import { onCommandFiles } from './load/guard.ts';
import { makeFolder } from './trace-files.ts';

/** The content of `checkpoint.json`. The lists are files of 32-bit integers next to it. */
interface Saved {
  readonly format: 'faultline-checkpoint-1';
  /** The version of Faultline that saved the checkpoint. Early versions didn't write this field. */
  readonly version?: string;
  readonly model: ModelParts;
  readonly counters: SavedCounters;
  readonly lists: Readonly<Record<SavedList, SavedFile>>;
}

interface SavedFile {
  readonly file: string;
  /** The number of integers. The file may have more, from a checkpoint that was not finished. */
  readonly length: number;
}

const saveEveryMs = 30_000;
/** The maximum share of a check's time that is spent on saving checkpoints. */
const shareOfTime = 0.05;

/**
 * The checkpoint that `--checkpoint` and `--resume` ask for.
 *
 * Only new data is written. `checkpoint.json` is replaced last, so there is always a complete
 * checkpoint, however the process ends.
 *
 * @param code - The code of the spec. It is stored as a hash.
 * @throws FaultlineError `FL406` for an unfinished check without `--resume`, or an unreadable one.
 */
export function checkpointOf(given: CheckInput, code?: string): Checkpoint | undefined {
  const folder = given.options.checkpoint;
  const resumes = given.options.resume === true;
  if (folder === undefined) {
    if (!resumes) return undefined;
    const fix = 'name the folder of the checkpoint: --checkpoint <folder> --resume.';
    throw new FaultlineError('FL601', 'The option "--resume" needs a checkpoint.', fix);
  }
  makeFolder(folder);
  const path = join(folder, 'checkpoint.json');
  if (existsSync(path) && !resumes) {
    throw new FaultlineError(
      'FL406',
      `The folder "${folder}" has the checkpoint of an unfinished check.`,
      'add --resume to continue it, or name another folder.',
    );
  }
  const saved = existsSync(path) ? read(path) : undefined;
  return new CheckpointFolder(folder, saved, code && hashOf(code));
}

function read(path: string): Saved {
  let saved: Partial<Saved> | null = null;
  try {
    saved = JSON.parse(readFileSync(path, 'utf8')) as Partial<Saved> | null;
  } catch {
    // An unreadable file gets the error below.
  }
  if (saved?.format === 'faultline-checkpoint-1') return saved as Saved;
  throw new FaultlineError(
    'FL406',
    `"${path}" can't be read as a checkpoint of this version of Faultline.`,
    'use the version that wrote it, or name another folder.',
  );
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

class CheckpointFolder implements Checkpoint {
  readonly code: string | undefined;
  readonly saved: Checkpoint['saved'];
  readonly #folder: string;
  #files: Partial<Record<SavedList, SavedFile & { readonly version: number }>> = {};
  /**
   * The files that this check or its checkpoint has created. All other files in the folder belong
   * to the user, whatever their names.
   */
  readonly #own = new Set<string>();
  #serial = 0;
  #dueAt = performance.now() + saveEveryMs;

  constructor(folder: string, saved: Saved | undefined, code: string | undefined) {
    this.#folder = folder;
    this.code = code;
    if (saved === undefined) return;
    const { model, counters, lists, version } = saved;
    const { states, parents, steps } = lists;
    const lengths = { states: states.length, parents: parents.length, steps: steps.length };
    const read = (list: SavedList, index: number, into: Int32Array) =>
      readIntegers(join(folder, lists[list].file), index, into);
    const isOfOtherVersion = version !== ownVersion();
    this.saved = { isOfOtherVersion, model, search: { counters, lengths, read } };
    // The resumed search starts with the contents of these files, so they count as version 0 of its
    // lists.
    this.#files = {
      states: { ...states, version: 0 },
      parents: { ...parents, version: 0 },
      steps: { ...steps, version: 0 },
    };
    for (const { file } of Object.values(lists)) this.#own.add(basename(file));
    this.#serial = Math.max(...Object.values(lists).map(({ file }) => serialOf(file)));
  }

  startAgain({ problem }: OutdatedSearch): void {
    this.#files = {};
    writeOut(`${problem}\nThe check starts again from the beginning.\n\n`, process.stderr);
  }

  isDue(): boolean {
    return performance.now() >= this.#dueAt;
  }

  save(snapshot: CheckSnapshot): void {
    onCommandFiles(() => this.#save(snapshot));
  }

  #save({ model, search }: CheckSnapshot): void {
    const started = performance.now();
    const path = join(this.#folder, 'checkpoint.json');
    try {
      const files = {
        states: this.#write('states', search.lists.states),
        parents: this.#write('parents', search.lists.parents),
        steps: this.#write('steps', search.lists.steps),
      };
      const saved: Saved = {
        format: 'faultline-checkpoint-1',
        version: ownVersion(),
        model,
        counters: search.counters,
        lists: files,
      };
      const next = this.#newFile((serial) => `checkpoint-${serial}.new`);
      writeDurably(join(this.#folder, next), 'wx', 0, [Buffer.from(JSON.stringify(saved))]);
      renameWhenFree(join(this.#folder, next), path);
      this.#files = files;
    } catch (error) {
      this.#removeUnused();
      throw cannotWrite(path, error);
    }
    this.#removeUnused();
    const now = performance.now();
    this.#dueAt = now + Math.max(saveEveryMs, (now - started) / shareOfTime);
  }

  remove(): void {
    this.#files = {};
    onCommandFiles(() => {
      rmSync(join(this.#folder, 'checkpoint.json'), { force: true });
      this.#removeUnused();
    });
  }

  /** Removes the files of earlier checkpoints, and of one that could not be finished. */
  #removeUnused(): void {
    const used = new Set(Object.values(this.#files).map(({ file }) => file));
    for (const file of this.#own) {
      if (used.has(file)) continue;
      rmSync(join(this.#folder, file), { force: true });
      this.#own.delete(file);
    }
  }

  /** Chooses a name that no file has. */
  #newFile(nameWith: (serial: number) => string): string {
    do this.#serial += 1;
    while (existsSync(join(this.#folder, nameWith(this.#serial))));
    this.#own.add(nameWith(this.#serial));
    return nameWith(this.#serial);
  }

  /**
   * Appends the new items of a list to its file, or writes a new file if the saved items have
   * changed.
   */
  #write(name: SavedList, list: CheckSnapshot['search']['lists'][SavedList]) {
    const known = this.#files[name];
    const isAppended = known?.version === list.version;
    const file = isAppended ? known.file : this.#newFile((serial) => `${name}-${serial}.bin`);
    const start = isAppended ? known.length : 0;
    writeDurably(
      join(this.#folder, file),
      isAppended ? 'r+' : 'wx',
      start * Int32Array.BYTES_PER_ELEMENT,
      list.from(start),
    );
    return { file, length: list.length, version: list.version };
  }
}

function serialOf(file: string): number {
  return Number(/\d+/.exec(file)?.[0] ?? 0);
}

/** Writes data at a position, and waits until it is on the disk. */
function writeDurably(
  path: string,
  flags: 'r+' | 'wx',
  start: number,
  parts: Iterable<NodeJS.TypedArray>,
): void {
  const file = openSync(path, flags);
  try {
    let position = start;
    for (const { buffer, byteOffset, byteLength } of parts) {
      for (let done = 0; done < byteLength;) {
        const rest = new Uint8Array(buffer, byteOffset + done, byteLength - done);
        const written = writeSync(file, rest, 0, rest.length, position);
        done += written;
        position += written;
      }
    }
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

function readIntegers(path: string, index: number, into: Int32Array): void {
  const bytes = new Uint8Array(into.buffer, into.byteOffset, into.byteLength);
  const file = openSync(path, 'r');
  try {
    for (let done = 0; done < bytes.length;) {
      const position = index * Int32Array.BYTES_PER_ELEMENT + done;
      const count = readSync(file, bytes, done, bytes.length - done, position);
      if (count === 0) {
        throw new FaultlineError(
          'FL406',
          `The checkpoint is incomplete: "${path}" is too short.`,
          'copy the whole folder again, or name another one to start again.',
        );
      }
      done += count;
    }
  } finally {
    closeSync(file);
  }
}

let knownVersion: string | undefined;

/**
 * Faultline's version and a hash of its code. The version alone isn't enough: two builds can share
 * it, and saved models contain the text of functions such as `send`.
 */
function ownVersion(): string {
  return (knownVersion ??= `${versionText().trim()} ${toolKey()}`);
}
