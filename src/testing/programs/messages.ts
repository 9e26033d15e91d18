import { isUtf8 } from 'node:buffer';
import { types } from 'node:util';
import type { EventData } from '../../engine/system/action.ts';
import { jsonData } from '../../protocol/plain-data.ts';
import { setKey } from '../../protocol/values/copies.ts';
import { isObject, isPlainObject } from '../../protocol/records.ts';
import type { Packet } from './instance.ts';

/** Data that is nested deeper than this is assumed to be circular. */
const depthMax = 500;

const textMax = 300;
/**
 * Between pieces of text, only this many bytes are shown, so that a long header doesn't hide the
 * text.
 */
const hexBytesMax = 16;

/** A printable character, tab or line break in UTF-8, for bytes that are read as Latin-1. */
const character =
  /[\t\n\r -~]|[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}/g;
/**
 * Matches text within bytes: four printable characters, or three letters. Shorter sequences are
 * common in random bytes.
 */
const readableRun = new RegExp(`((?:${character.source}){4,}|[A-Za-z]{3})`);

type Bytes = ArrayBufferView | ArrayBuffer;

/**
 * Copies data as JSON would, but keeps bytes, Maps, Sets, Dates, bigints, infinities and
 * `undefined`.
 *
 * `structuredClone` is several times slower, refuses objects with methods, and under Jest returns
 * objects of another realm.
 *
 * @throws TypeError for a promise, or for data that contains itself.
 */
export function copyData(value: unknown, withBytes = copyBytes, depth = 0): unknown {
  if (typeof value === 'function') return undefined;
  if (typeof value !== 'object' || value === null) return value;
  if (depth > depthMax) throw new TypeError(`it contains itself, or has over ${depthMax} levels`);
  if (Array.isArray(value)) {
    const list: unknown[] = [];
    for (const item of value) list.push(copyData(item, withBytes, depth + 1));
    return list;
  }
  const record = value as Readonly<Record<string, unknown>>;
  const isLiteral = record.constructor === Object;
  if (!isLiteral || record.toJSON !== undefined) {
    const special = copySpecial(value, withBytes, depth + 1);
    if (special !== undefined) return special;
  }
  const copy: Record<string, unknown> = {};
  for (const key in record) {
    const field = record[key];
    if (typeof field === 'function' || !(isLiteral || Object.hasOwn(record, key))) continue;
    const own = typeof field === 'object' ? copyData(field, withBytes, depth + 1) : field;
    if (key === '__proto__') setKey(copy, key, own);
    else copy[key] = own;
  }
  return copy;
}

/**
 * Copies bytes, a Map, a Set, a Date, an error or an object with `toJSON`. Undefined for any other
 * object, which is copied field by field.
 */
function copySpecial(value: object, withBytes: typeof copyBytes, depth: number): unknown {
  const copy = <Part>(part: Part) => copyData(part, withBytes, depth) as Part;
  if (ArrayBuffer.isView(value) || types.isArrayBuffer(value)) return withBytes(value);
  if (types.isMap(value)) return new Map(copy([...value]));
  if (types.isSet(value)) return new Set(copy([...value]));
  if (types.isDate(value)) return new Date(value.getTime());
  if (types.isPromise(value)) throw new TypeError('it is or contains a promise');
  const { toJSON } = value as { readonly toJSON?: unknown };
  if (typeof toJSON === 'function') return copy<unknown>(toJSON.call(value));
  if (!types.isNativeError(value)) return undefined;
  return copy({ ...value, name: value.name, message: value.message });
}

function copyBytes(bytes: Bytes): unknown {
  if (Buffer.isBuffer(bytes)) return Buffer.from(bytes);
  return types.isDataView(bytes) ? structuredClone(bytes) : (bytes as Uint8Array).slice();
}

/**
 * The name of a message whose role has no `typeOf`: its field `type`, also inside the text of JSON.
 */
export function findMessageType(body: unknown): string | undefined {
  if (typeof body === 'string') return /^\{"type":"([^"\\]+)"/.exec(body)?.[1];
  const type = isObject(body) ? body.type : undefined;
  return typeof type === 'string' || typeof type === 'number' ? String(type) : undefined;
}

/**
 * Converts a packet to the event that properties see. A body that isn't a plain object goes into
 * the field `data`.
 */
export function packetEvent({ type, body }: Packet): EventData {
  if (isPlainObject(body)) return { ...body, type };
  return body === undefined ? { type } : { type, data: body };
}

/**
 * Data as diagrams and JSON show it: the readable parts of bytes become text, and the rest
 * hexadecimal digits. Long texts are cut.
 */
export function readableData<Value>(value: Value): Value {
  const cut = (_: string, part: unknown) =>
    typeof part === 'string' && part.length > textMax ? `${part.slice(0, textMax)}…` : part;
  return JSON.parse(JSON.stringify(jsonData(copyData(value, bytesText)), cut) ?? 'null') as Value;
}

function bytesText(bytes: Bytes): string {
  const buffer = ArrayBuffer.isView(bytes)
    ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    : Buffer.from(bytes);
  const latin = buffer.toString('latin1');
  if (isUtf8(buffer) && latin.replaceAll(character, '') === '') return buffer.toString();
  // `split` puts the captured text at the odd indices, and the other bytes at the even indices.
  const parts = latin.split(readableRun).map((part) => Buffer.from(part, 'latin1'));
  const texts = parts.map((part, at) => {
    if (at % 2 === 1 || part.length === 0) return part.toString();
    const isCut = parts.length > 1 && part.length > hexBytesMax;
    return isCut ? `0x${part.toString('hex', 0, hexBytesMax)}…` : `0x${part.toString('hex')}`;
  });
  return texts.filter((text) => text !== '').join(' ');
}
