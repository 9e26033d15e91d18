import { existsSync, fdatasync, writeFileSync } from 'node:fs';
import { appendFile, open, realpath, rm, stat, type FileHandle } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { promisify } from 'node:util';
import { crc32 } from 'node:zlib';
import { cannotWrite, FaultlineError } from '../base/errors.ts';
import { renameWhenFree } from '../base/portable.ts';
import { lockFile, type Unlock } from './file-lock.ts';

/** Keeps the records of one process across crashes. Implement it to store them in a database. */
export interface Storage {
  /** Returns all records, oldest first. */
  read(): Promise<readonly unknown[]>;
  /**
   * Adds a record, a JSON value. It resolves once the record survives a crash and a power failure.
   */
  append(record: unknown): Promise<void>;
  /** Replaces all records by one, atomically. */
  replace(record: unknown): Promise<void>;
  /** Releases the file or connection. */
  close(): Promise<void>;
  /** Optional streaming methods, for logs that are too large for one string or for memory. */
  readonly large?: LargeStorage;
}

/** The methods of a {@link Storage} that handle one record after another. */
export interface LargeStorage {
  /** Passes each record to a function, oldest first. */
  each(take: (record: unknown) => void): Promise<void>;
  /** Replaces all records by these, atomically. */
  replace(records: Iterable<unknown>): Promise<void>;
  /** The size of all records in bytes. */
  bytes(): number;
}

/**
 * Keeps records in memory, for tests. It survives a stopped process, but not the end of the
 * program.
 */
export function memoryStorage(): Storage {
  let records: string[] = [];
  return {
    read: () => Promise.resolve(records.map((text) => JSON.parse(text) as unknown)),
    append: (record) => {
      records.push(JSON.stringify(record));
      return Promise.resolve();
    },
    replace: (record) => {
      records = [JSON.stringify(record)];
      return Promise.resolve();
    },
    close: () => Promise.resolve(),
  };
}

/**
 * The first line of a log file, with the version of the format.
 *
 * Files of version 1, in which each record holds all durable data, can be read too.
 */
const header = Buffer.from('faultline log 2\n');
const olderHeader = Buffer.from('faultline log 1\n');
const readBytes = 1024 * 1024;
const newline = 10;
/** The maximum length of a line in the log, because Node can't make a longer string. */
const lineBytesMax = 512 * 1024 * 1024;

/**
 * Keeps records in a file that is only appended to. A last line that a crash has cut off is
 * removed. A complete line with a wrong checksum may have been confirmed, so reading fails with
 * `FL702`. Files of older versions are converted when they are read.
 *
 * The file is locked from its first use until `close`, or until the program ends in any way.
 * Meanwhile, every other `fileStorage` of it fails with `FL703`.
 *
 * @param path - The file, or a symbolic link to it. Its folder must exist.
 */
export function fileStorage(path: string): Storage {
  return new FileStorage(path);
}

class FileStorage implements Storage {
  readonly large: LargeStorage;
  readonly #path: string;
  /** The real path of the file and the function that unlocks it, while the file is locked. */
  #locked: Promise<{ readonly target: string; readonly unlock: Unlock }> | undefined;
  #file: FileHandle | undefined;
  #bytes = 0;

  constructor(path: string) {
    this.#path = path;
    this.large = {
      each: (take) => this.#each(take),
      replace: (records) => this.#write(records),
      bytes: () => this.#bytes,
    };
  }

  async read(): Promise<readonly unknown[]> {
    const records: unknown[] = [];
    await this.#each((record) => records.push(record));
    return records;
  }

  async append(record: unknown): Promise<void> {
    await this.#writing(async () => {
      this.#file ??= await open(await this.#target(), 'a');
      const line = lineOf(record);
      // The write is synchronous, because copying into the system's cache is faster than handing
      // the data to another thread.
      writeFileSync(this.#file.fd, line);
      await syncData(this.#file.fd);
      this.#bytes += line.length;
    });
  }

  async replace(record: unknown): Promise<void> {
    await this.#write([record]);
  }

  async close(): Promise<void> {
    const locked = await this.#locked?.catch(() => undefined);
    this.#locked = undefined;
    await this.#closeFile();
    await locked?.unlock();
  }

  async #closeFile(): Promise<void> {
    await this.#file?.close();
    this.#file = undefined;
  }

  /** Locks the file if it isn't locked yet, and returns its path without symbolic links. */
  async #target(): Promise<string> {
    this.#locked ??= this.#lock().catch((error: unknown) => {
      this.#locked = undefined;
      throw error instanceof FaultlineError ? error : cannotWrite(this.#path, error);
    });
    return (await this.#locked).target;
  }

  async #lock() {
    const target = await canonicalPath(resolve(this.#path));
    const unlock = await lockFile(target);
    if (unlock !== undefined) return { target, unlock };
    throw new FaultlineError(
      'FL703',
      `The log "${this.#path}" is in use by a process that is still running.`,
      'stop that process first, or give each process a file of its own.',
    );
  }

  async #each(take: (record: unknown) => void): Promise<void> {
    try {
      await this.#readAll(take);
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  async #readAll(take: (record: unknown) => void): Promise<void> {
    const file = await this.#openToRead();
    const first = Buffer.alloc(header.length);
    const { bytesRead: length } = await file.read(first, 0, header.length, 0);
    const isOlder = first.equals(olderHeader);
    // A new file is empty, and a crash can cut off the header before there is any record.
    const isCut =
      length < header.length && first.subarray(0, length).equals(header.subarray(0, length));
    if (isCut) {
      await file.close();
      await this.#write([]);
      return;
    }
    let hasRest = isOlder;
    try {
      if (!isOlder && !first.equals(header))
        throw this.#unreadable(
          'it is not a log of this version',
          `check the path, and use the version of Faultline that wrote it. If its first line is damaged: ${startAnew}`,
        );
      this.#bytes = await this.#readLines(file, take);
      hasRest ||= (await file.stat()).size > this.#bytes;
    } finally {
      await file.close();
    }
    if (hasRest) await this.#removeAfter(this.#bytes);
  }

  async #openToRead(): Promise<FileHandle> {
    return open(await this.#target(), 'r').catch((error: Error) => {
      throw this.#unreadable(
        error.message,
        'check the path, and let this user read and write the file.',
      );
    });
  }

  /**
   * Reads the lines after the header. Returns the length of the file without a last line that was
   * cut off.
   */
  async #readLines(file: FileHandle, take: (record: unknown) => void): Promise<number> {
    let end = header.length;
    let count = 0;
    for await (const line of linesOf(file, end)) {
      if (line === undefined) throw this.#unreadable(`record ${count + 1} is longer than 512 MB`);
      if (isTorn(line)) break;
      if (!isIntact(line)) throw this.#damaged(count + 1, end, line);
      take(JSON.parse(line.toString('utf8', textStart)));
      count += 1;
      end += line.length;
    }
    return end;
  }

  /** Removes a truncated last line, and updates the header of a file from an older version. */
  async #removeAfter(length: number): Promise<void> {
    await this.#writing(async () => {
      const file = await open(await this.#target(), 'r+');
      await file.truncate(length);
      await file.write(header, 0, header.length, 0);
      await file.sync();
      await file.close();
    });
  }

  /**
   * Replaces the file, with its mode and owner: a crash leaves either the old one or the new one.
   */
  async #write(records: Iterable<unknown>): Promise<void> {
    await this.#writing(async () => {
      const target = await this.#target();
      const beside = `${target}.new`;
      await this.#closeFile();
      await rm(beside, { force: true });
      const old = await stat(target).catch(() => undefined);
      const file = await open(beside, 'wx', old?.mode);
      if (old !== undefined) {
        // Try to keep the old owner. Only root may change a file's owner, so failure is ignored.
        await file.chown(old.uid, old.gid).catch(() => undefined);
        await file.chmod(old.mode);
      }
      await file.appendFile(header);
      let bytes = header.length;
      for (const record of records) {
        const line = lineOf(record);
        await file.appendFile(line);
        bytes += line.length;
      }
      await file.sync();
      await file.close();
      renameWhenFree(beside, target);
      await syncFolder(dirname(target));
      this.#bytes = bytes;
    });
  }

  async #writing(write: () => Promise<void>): Promise<void> {
    try {
      await write();
    } catch (error) {
      throw error instanceof FaultlineError ? error : cannotWrite(this.#path, error);
    }
  }

  #damaged(count: number, start: number, line: Buffer): FaultlineError {
    // A power failure can leave sectors of the last record unwritten, but a failing disk can also
    // clear written ones.
    const hasHole = line.includes(Buffer.alloc(holeBytesMin));
    const ifTorn = ` If the power failed while this record was being written, and it is the last record, cut the file to ${start} bytes instead. Never cut the file in any other case.`;
    return this.#unreadable(
      `record ${count} is damaged${hasHole ? ', with zeros in it' : ''}`,
      `${startAnew}${hasHole ? ifTorn : ''}`,
    );
  }

  #unreadable(why: string, fix = startAnew): FaultlineError {
    return new FaultlineError('FL702', `The log "${this.#path}" can't be read: ${why}.`, fix);
  }
}

const startAnew =
  'if the protocol survives the loss of a log (the fault "amnesia"), move the file away and start the process again. A replicated store of several servers survives one such loss at a time. Don\'t restore a backup: it lacks the votes and writes that the process has acknowledged since.';

/** Where the JSON of a line starts, after the checksum and a space. */
const textStart = 9;
/**
 * The number of consecutive zero bytes that indicate an unwritten sector. A flipped bit makes at
 * most one zero, and JSON has none.
 */
const holeBytesMin = 2;

function isIntact(line: Buffer): boolean {
  const text = line.subarray(textStart, -1);
  return line.at(-1) === newline && line.toString('latin1', 0, 8) === checksum(text);
}

/**
 * Whether a line was never written in full, so that its step was never confirmed. Such a line has
 * no line break. A line with a damaged line break has none either, but it starts with a complete
 * record.
 */
function isTorn(line: Buffer): boolean {
  if (line.at(-1) === newline) return false;
  const expected = Number.parseInt(line.toString('latin1', 0, 8), 16);
  for (let start = textStart, sum = 0; start < line.length - 1;) {
    // Try each `}` as the end of a record, because the records of a process are objects. Any other
    // record is only recognized if no torn line follows it.
    const end = Math.min(line.indexOf('}', start) + 1 || Infinity, line.length - 1);
    sum = crc32(line.subarray(start, end), sum);
    if (sum === expected) return false;
    start = end;
  }
  return true;
}

const syncData = promisify(fdatasync);

/**
 * The canonical path of a file, without symbolic links. A missing file is created empty, because
 * the system can only tell that `A.log` is `a.log` if the file exists.
 */
async function canonicalPath(path: string): Promise<string> {
  if (!existsSync(path)) await appendFile(path, '');
  return realpath(path);
}

/** Makes a renamed file survive a power failure. Windows can't open folders and doesn't need it. */
async function syncFolder(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  const folder = await open(path, 'r');
  await folder.sync();
  await folder.close();
}

/**
 * The lines of a file from a position on, each with its line break. The last line may have none.
 * Yields undefined for a line that is too long for a string.
 */
async function* linesOf(file: FileHandle, from: number): AsyncGenerator<Buffer | undefined> {
  let parts: Buffer[] = [];
  for (let position = from; ;) {
    const { bytesRead, buffer } = await file.read(
      Buffer.allocUnsafe(readBytes),
      0,
      readBytes,
      position,
    );
    if (bytesRead === 0) break;
    position += bytesRead;
    let start = 0;
    for (
      let end = buffer.indexOf(newline);
      end >= 0 && end < bytesRead;
      end = buffer.indexOf(newline, start)
    ) {
      parts.push(buffer.subarray(start, end + 1));
      yield parts.length === 1 ? parts[0]! : Buffer.concat(parts);
      parts = [];
      start = end + 1;
    }
    if (start < bytesRead) parts.push(buffer.subarray(start, bytesRead));
    if (parts.length * readBytes > lineBytesMax) {
      yield undefined;
      return;
    }
  }
  if (parts.length > 0) yield Buffer.concat(parts);
}

function lineOf(record: unknown): Buffer {
  const text = Buffer.from(` ${JSON.stringify(record)}\n`);
  return Buffer.concat([Buffer.from(checksum(text.subarray(1, -1))), text]);
}

function checksum(text: Uint8Array): string {
  return crc32(text).toString(16).padStart(8, '0');
}
