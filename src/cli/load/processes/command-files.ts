/**
 * Lets a guarded command write its own files, such as pages and traces. If Node refuses a
 * synchronous call of `node:fs` inside `onCommandFiles`, the parent process makes that call. Each
 * call and each reply is one line of Base64.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { deserialize, serialize } from 'node:v8';
import { isOnCommandFiles } from '../guard.ts';
import { commandFilesFd } from './descriptors.ts';

type FileFunction = (...given: readonly unknown[]) => unknown;
type FileCall = readonly [name: string, given: readonly unknown[]];

interface FileReply {
  readonly result?: unknown;
  readonly error?: { readonly message: string; readonly code: string | undefined };
}

/** Stands for the descriptor of a file that the parent has opened. */
class ParentFile {
  readonly fd: unknown;

  constructor(fd: unknown) {
    this.fd = fd;
  }
}

const functions = fs as unknown as Record<string, FileFunction>;
const { readSync, writeFileSync } = fs;

/** Called in the parent: answers the calls of a guarded command. */
export function serveCommandFiles(pipe: Duplex): void {
  createInterface(pipe)
    .on('error', () => undefined)
    .on('line', (line) => pipe.write(encode(perform(decode(line) as FileCall))));
}

function perform([name, given]: FileCall): FileReply {
  try {
    return { result: functions[name]!(...given) };
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    return { error: { message, code } };
  }
}

/** Called in the guarded command, before it writes a file. */
export function forwardCommandFiles(): void {
  for (const name of Object.keys(fs).filter((one) => one.endsWith('Sync'))) {
    if (functions[name] === undefined) continue;
    functions[name] = new Proxy(functions[name], {
      apply: (original, _, given: unknown[]) =>
        isOnCommandFiles() && !isInCall
          ? callOrForward(original, [name, given])
          : original(...given),
    });
  }
  syncBuiltinESMExports();
}

/**
 * Whether a call of `node:fs` is running. Node's functions call each other, and only the outermost
 * call is forwarded.
 */
let isInCall = false;

function callOrForward(original: FileFunction, [name, given]: FileCall): unknown {
  const [file, ...rest] = given;
  isInCall = true;
  try {
    return file instanceof ParentFile ? askParent([name, [file.fd, ...rest]]) : original(...given);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_ACCESS_DENIED') throw error;
    const result = askParent([name, given]);
    return name === 'openSync' ? new ParentFile(result) : result;
  } finally {
    isInCall = false;
  }
}

function askParent(call: FileCall): unknown {
  writeFileSync(commandFilesFd, encode(call));
  const buffer = Buffer.alloc(4096);
  let line = '';
  while (!line.endsWith('\n')) {
    const length = readSync(commandFilesFd, buffer);
    if (length === 0) throw new Error('The parent process has ended.');
    line += buffer.toString('ascii', 0, length);
  }
  const { result, error } = decode(line) as FileReply;
  if (error !== undefined) throw Object.assign(new Error(error.message), error);
  return result;
}

function encode(value: FileCall | FileReply): string {
  return `${serialize(value).toString('base64')}\n`;
}

function decode(line: string): unknown {
  return deserialize(Buffer.from(line, 'base64'));
}
