import { extname, resolve } from 'node:path';
import { FaultlineError } from '../../base/errors.ts';
import type { MachineEvent, MachineNotes } from '../../protocol/machine.ts';
import { parseLenientJson } from '../../report/decode-text.ts';
import { readTextFile } from '../load/read-text-file.ts';

const example = '[{ "type": "rename", "name": "Ada" }]';

/**
 * Reads the value of `--events`: the event payloads, input and actor results to assume for a single
 * machine.
 *
 * @returns No notes if the option is missing.
 * @throws FaultlineError `FL601` if the file can't be read or doesn't contain events.
 */
export async function machineNotes(option: string | undefined): Promise<MachineNotes> {
  if (option === undefined) return {};
  const isInline = /^\s*[[{]/.test(option);
  const value = isInline ? parsed(option, 'The option "--events"') : await contentsOf(option);
  const notes = Array.isArray(value) ? { events: value as unknown[] } : value;
  const where = isInline ? 'The option "--events"' : `The events file "${option}"`;
  if (typeof notes !== 'object' || notes === null) throw refusal(where, 'is not a list of events');
  const unknown = Object.keys(notes).find((key) => !['events', 'input', 'actors'].includes(key));
  if (unknown !== undefined) throw refusal(where, `has the unknown key "${unknown}"`);
  const { events = [] } = notes as { readonly events?: unknown };
  if (!Array.isArray(events)) throw refusal(where, 'has "events" that are not a list');
  const wrong = events.find((event) => !isEvent(event)) as unknown;
  if (wrong !== undefined) {
    throw refusal(where, `has an event without a type: ${JSON.stringify(wrong)}`);
  }
  return notes;
}

async function contentsOf(path: string): Promise<unknown> {
  if (extname(path).toLowerCase() !== '.json') {
    const { importFile } = await import('../load/import-file.ts');
    try {
      const exports = await importFile(resolve(path));
      return exports.default ?? exports;
    } catch (error) {
      throw unreadable(path, error);
    }
  }
  let text: string;
  try {
    text = readTextFile(path);
  } catch (error) {
    throw unreadable(path, error);
  }
  return parsed(text, `The events file "${path}"`);
}

function unreadable(path: string, cause: unknown): FaultlineError {
  return new FaultlineError(
    'FL601',
    `The events file "${path}" can't be read: ${(cause as Error).message}.`,
    `write the events to it: ${example}.`,
    { cause },
  );
}

function parsed(text: string, where: string): unknown {
  try {
    return parseLenientJson(text);
  } catch (error) {
    throw refusal(where, `is not valid JSON: ${(error as Error).message}`);
  }
}

function isEvent(value: unknown): value is MachineEvent {
  return typeof (value as Partial<MachineEvent> | null)?.type === 'string';
}

function refusal(where: string, what: string): FaultlineError {
  return new FaultlineError(
    'FL601',
    `${where} ${what}.`,
    `write a list of events, ${example}, or a record with "events", "input" and "actors".`,
  );
}
