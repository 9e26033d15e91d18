import { FaultlineError, type ProcessId } from '#faultline';
import { shape, type Shape } from '#faultline/internal';

/**
 * A command as you would type it: `['SET', 'lock', id, 'NX', 'PX', 10_000]`. Redis stores numbers
 * as strings.
 */
export type RedisArgs = readonly (string | number)[];

/** The result of a command: `'OK'`, a string, an integer, a list, or `null` for nil. */
export type RedisValue = string | number | null | readonly RedisValue[];

/** The value of a key: a string, a list or a hash. */
type Content = string | readonly string[] | Readonly<Record<string, string>>;

/** A key of Redis. */
export interface RedisEntry {
  readonly value: Content;
  /** The time to live that it was last given, in milliseconds. Without one, it doesn't expire. */
  readonly px?: number;
  /**
   * The id of its timer, if that isn't `ttl key`, because a replica still has an earlier time to
   * live.
   */
  readonly timer?: string;
}

/** The id of a key's timer; undefined if the key doesn't expire. */
export function keyTimer(key: string, entry: RedisEntry | undefined): string | undefined {
  return entry?.px === undefined ? undefined : (entry.timer ?? `ttl ${key}`);
}

/**
 * The keys that each client watches. Its next transaction fails after `null`, which means that one
 * of them has changed. It also fails after an empty list, which means that a crash has ended the
 * watch, unless the client sends a new `WATCH`.
 */
export type RedisWatches = Readonly<Record<ProcessId, readonly string[] | null>>;

/**
 * The keys of a server while it executes one request.
 *
 * Source: Redis 2024, "Commands" and "Transactions".
 */
export class Keyspace {
  /** The keys that were written. */
  readonly written = new Set<string>();
  /**
   * The keys that have become lists, in this order. Clients that are blocked on them can be served.
   */
  readonly newLists = new Set<string>();
  readonly #entries: Map<string, RedisEntry>;
  /** The keys that were deleted, or whose time to live was set or removed. */
  readonly #retimed = new Set<string>();
  readonly #freeTimer: (key: string) => string;

  /** @param freeTimer - The id of the timer for a key's new time to live. */
  constructor(entries: Readonly<Record<string, RedisEntry>>, freeTimer: (key: string) => string) {
    this.#freeTimer = freeTimer;
    this.#entries = new Map(Object.entries(entries));
  }

  get entries(): Readonly<Record<string, RedisEntry>> {
    return Object.fromEntries(this.#entries);
  }

  /** The timers of the keys that have got a new time to live. */
  get newTimers(): readonly string[] {
    return [...this.#retimed].flatMap((key) => keyTimer(key, this.#entries.get(key)) ?? []);
  }

  /**
   * Executes a command that has the shape {@link dataCommand}.
   *
   * @throws FaultlineError `FL203` where Redis answers with an error.
   */
  execute([name, ...args]: RedisArgs): RedisValue {
    return commands[String(name).toUpperCase()]?.run(this, ...args.map(String)) ?? null;
  }

  has(key: string): boolean {
    return this.#entries.has(key);
  }

  holdsList(key: string): boolean {
    return isList(this.#entries.get(key)?.value ?? '');
  }

  text(key: string): string | null {
    const value = this.#entries.get(key)?.value ?? null;
    if (value === null || typeof value === 'string') return value;
    throw wrongType(key, 'string');
  }

  list(key: string): readonly string[] {
    const value = this.#entries.get(key)?.value ?? [];
    if (isList(value)) return value;
    throw wrongType(key, 'list');
  }

  hash(key: string): Map<string, string> {
    const value = this.#entries.get(key)?.value ?? {};
    if (typeof value !== 'string' && !isList(value)) return new Map(Object.entries(value));
    throw wrongType(key, 'hash');
  }

  /** Keeps the time to live. An empty list or hash doesn't exist. */
  write(key: string, value: Content): void {
    if (typeof value !== 'string' && Object.keys(value).length === 0) return void this.delete(key);
    if (isList(value) && !this.has(key)) this.newLists.add(key);
    this.#entries.set(key, { ...this.#entries.get(key), value });
    this.written.add(key);
  }

  /** Sets or removes the time to live. Returns 1 if that has changed anything. */
  expire(key: string, px: number | undefined): number {
    const entry = this.#entries.get(key);
    if (entry === undefined || (px ?? entry.px) === undefined) return 0;
    const timer = this.#freeTimer(key);
    const expiry = px !== undefined && { px, ...(timer !== `ttl ${key}` && { timer }) };
    this.#entries.set(key, { value: entry.value, ...expiry });
    this.written.add(key);
    this.#retimed.add(key);
    return 1;
  }

  /** Returns whether the key existed. */
  delete(key: string): boolean {
    if (!this.#entries.delete(key)) return false;
    this.written.add(key);
    this.#retimed.add(key);
    return true;
  }

  /** Deletes the key whose timer has fired, if there is one. */
  deleteByTimer(timer: string): void {
    for (const [key, entry] of this.#entries) if (keyTimer(key, entry) === timer) this.delete(key);
  }
}

function isList(value: Content): value is readonly string[] {
  return Array.isArray(value);
}

function wrongType(key: string, wanted: string): FaultlineError {
  return refusal(`WRONGTYPE: "${key}" doesn't hold a ${wanted}`, 'use another key.');
}

function refusal(problem: string, fix: string): FaultlineError {
  return new FaultlineError('FL203', `Redis refuses a command. ${problem}.`, fix);
}

interface Syntax {
  /** The arguments, as in the manual of Redis. The one that ends with `…` can repeat. */
  readonly takes: string;
  readonly run: (keys: Keyspace, ...args: string[]) => RedisValue;
}

const commands: Readonly<Record<string, Syntax>> = {
  GET: { takes: 'key', run: (keys, key) => keys.text(key) },
  SET: { takes: 'key value', run: setString },
  SETNX: {
    takes: 'key value',
    run: (keys, key, value) => Number(setString(keys, key, value, 'NX') !== null),
  },
  SETEX: {
    takes: 'key seconds value',
    run: (keys, key, seconds, value) => setString(keys, key, value, 'EX', seconds),
  },
  PSETEX: {
    takes: 'key milliseconds value',
    run: (keys, key, px, value) => setString(keys, key, value, 'PX', px),
  },
  GETSET: { takes: 'key value', run: (keys, key, value) => setString(keys, key, value, 'GET') },
  DEL: { takes: 'key…', run: (keys, ...all) => all.filter((key) => keys.delete(key)).length },
  EXISTS: { takes: 'key…', run: (keys, ...all) => all.filter((key) => keys.has(key)).length },
  INCR: { takes: 'key', run: (keys, key) => increment(keys, key, '1') },
  DECR: { takes: 'key', run: (keys, key) => increment(keys, key, '-1') },
  INCRBY: { takes: 'key increment', run: increment },
  EXPIRE: {
    takes: 'key seconds',
    run: (keys, key, seconds) => keys.expire(key, 1000 * Number(seconds)),
  },
  PEXPIRE: { takes: 'key milliseconds', run: (keys, key, px) => keys.expire(key, Number(px)) },
  PERSIST: { takes: 'key', run: (keys, key) => keys.expire(key, undefined) },
  LPUSH: { takes: 'key value…', run: (keys, key, ...values) => push(keys, key, 'LEFT', values) },
  RPUSH: { takes: 'key value…', run: (keys, key, ...values) => push(keys, key, 'RIGHT', values) },
  LPOP: { takes: 'key', run: (keys, key) => pop(keys, key, 'LEFT') },
  RPOP: { takes: 'key', run: (keys, key) => pop(keys, key, 'RIGHT') },
  BLPOP: {
    takes: 'key… timeout',
    run: (keys, ...args) => popFirst(keys, args.slice(0, -1), 'LEFT'),
  },
  BRPOP: {
    takes: 'key… timeout',
    run: (keys, ...args) => popFirst(keys, args.slice(0, -1), 'RIGHT'),
  },
  LMOVE: { takes: 'source destination side side', run: move },
  RPOPLPUSH: {
    takes: 'source destination',
    run: move,
  },
  LLEN: { takes: 'key', run: (keys, key) => keys.list(key).length },
  LRANGE: { takes: 'key start stop', run: slice },
  LREM: { takes: 'key count value', run: removeItems },
  HGET: { takes: 'key field', run: (keys, key, field) => keys.hash(key).get(field) ?? null },
  HEXISTS: { takes: 'key field', run: (keys, key, field) => Number(keys.hash(key).has(field)) },
  HSET: { takes: 'key field value', run: setField },
  HINCRBY: { takes: 'key field increment', run: incrementField },
  HDEL: { takes: 'key field', run: deleteField },
};

function setString(keys: Keyspace, key: string, value: string, ...words: string[]): RedisValue {
  const options = words.map((word) => word.toUpperCase());
  const old = options.includes('GET') ? keys.text(key) : undefined;
  if (options.includes(keys.has(key) ? 'NX' : 'XX')) return old ?? null;
  keys.write(key, value);
  const at = options.findIndex((option) => option === 'PX' || option === 'EX');
  const px = at < 0 ? undefined : Number(options[at + 1]) * (options[at] === 'EX' ? 1000 : 1);
  if (!options.includes('KEEPTTL')) keys.expire(key, px);
  return old === undefined ? 'OK' : old;
}

function increment(keys: Keyspace, key: string, by: string): number {
  const sum = sumOf(keys.text(key) ?? '0', by);
  keys.write(key, sum);
  return Number(sum);
}

function sumOf(stored: string, by: string): string {
  // Zones can follow a counter through this sum, but not through one of BigInts.
  const small = String(Number(stored) + Number(by));
  if ([stored, by, small].every(isSmallInteger)) return small;
  if (!isInteger(stored))
    throw refusal(
      `The value "${stored}" is not an integer`,
      'keep the counter in a key of its own.',
    );
  const sum = String(BigInt(stored) + BigInt(by));
  if (isInteger(sum)) return sum;
  throw refusal(`The sum ${sum} doesn't fit into 64 bits`, 'use smaller numbers.');
}

function push(keys: Keyspace, key: string, side: string, values: readonly string[]): number {
  const list = keys.list(key);
  keys.write(key, isLeft(side) ? [...values.toReversed(), ...list] : [...list, ...values]);
  return list.length + values.length;
}

function pop(keys: Keyspace, key: string, side: string): string | null {
  const list = keys.list(key);
  keys.write(key, isLeft(side) ? list.slice(1) : list.slice(0, -1));
  return list.at(isLeft(side) ? 0 : -1) ?? null;
}

/**
 * Pops from the first of these lists that exists. Blocking is up to the role, since a transaction
 * or a script never blocks.
 */
function popFirst(keys: Keyspace, names: readonly string[], side: string): RedisValue {
  const key = names.find((name) => keys.list(name).length > 0);
  return key === undefined ? null : [key, pop(keys, key, side)];
}

function move(keys: Keyspace, source: string, target: string, ...sides: string[]) {
  const [from = 'RIGHT', to = 'LEFT'] = sides;
  const value = keys.list(source).at(isLeft(from) ? 0 : -1);
  if (value === undefined) return null;
  // A list that is rotated keeps its time to live, so it must not be empty in between.
  if (source === target && keys.list(source).length === 1) keys.write(source, [value]);
  else {
    pop(keys, source, from);
    push(keys, target, to, [value]);
  }
  return value;
}

function slice(keys: Keyspace, key: string, start: string, stop: string): readonly string[] {
  const list = keys.list(key);
  const indexOf = (given: string) => Number(given) + (Number(given) < 0 ? list.length : 0);
  return list.filter((_, index) => index >= indexOf(start) && index <= indexOf(stop));
}

function removeItems(keys: Keyspace, key: string, given: string, value: string): number {
  const list = keys.list(key);
  const count = Number(given);
  const equal = [...list.keys()].filter((index) => list[index] === value);
  const removed = count > 0 ? equal.slice(0, count) : equal.slice(count);
  if (removed.length > 0)
    keys.write(
      key,
      list.filter((_, index) => !removed.includes(index)),
    );
  return removed.length;
}

function setField(keys: Keyspace, key: string, field: string, value: string): number {
  const hash = keys.hash(key);
  const isNew = !hash.has(field);
  keys.write(key, Object.fromEntries(hash.set(field, value)));
  return Number(isNew);
}

function incrementField(keys: Keyspace, key: string, field: string, by: string): number {
  const sum = sumOf(keys.hash(key).get(field) ?? '0', by);
  setField(keys, key, field, sum);
  return Number(sum);
}

function deleteField(keys: Keyspace, key: string, field: string): number {
  const hash = keys.hash(key);
  if (!hash.delete(field)) return 0;
  keys.write(key, Object.fromEntries(hash));
  return 1;
}

const isLeft = (side: string) => side.toUpperCase() === 'LEFT';
const isInteger = (word: string) =>
  /^(?:0|-?[1-9]\d*)$/.test(word) && BigInt.asIntN(64, BigInt(word)) === BigInt(word);
const isSmallInteger = (word: string) =>
  Number.isSafeInteger(Number(word)) && String(Number(word)) === word;
const isDuration = (word: string) => /^[1-9]\d*$/.test(word);

/** The arguments that can't be just any string, by their names in the syntax. */
const restricted: Readonly<
  Record<string, readonly [says: string, fits: (word: string) => boolean]>
> = {
  seconds: ['a whole number from 1', isDuration],
  milliseconds: ['a whole number from 1', isDuration],
  timeout: [
    'seconds with at most three decimals, or 0 for no limit',
    (word) => /^\d+(?:\.\d{1,3})?$/.test(word),
  ],
  increment: ['an integer', isInteger],
  start: ['an integer', isInteger],
  stop: ['an integer', isInteger],
  count: ['an integer', isInteger],
  side: ['LEFT or RIGHT', (word) => /^(?:left|right)$/i.test(word)],
};

/** The arguments of each command that reads or writes keys: `{ GET: 'key', … }`. */
export const redisSyntax: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(commands).map(([name, { takes }]) => [name, takes]),
);

/** The arguments of a command or a script. */
export const redisWords = shape.list(
  shape.where('a string or a number', (word) => typeof word === 'string' || Number.isFinite(word)),
);

/** A command that a transaction or a script can contain. */
export const dataCommand = commandAmong(redisSyntax);

/** A command that a client can send on its own. */
export const singleCommand = commandAmong({ ...redisSyntax, WATCH: 'key…', UNWATCH: '' });

function commandAmong(syntax: Readonly<Record<string, string>>): Shape {
  const list = { ...redisWords, says: "a command as a list, such as ['GET', 'lock']" };
  return shape.refined(list, ([first = '', ...args]: RedisArgs) => {
    const command = String(first).toUpperCase();
    const takes = syntax[command];
    if (takes !== undefined) return mistakeInArgs(command, takes, args.map(String));
    // A similar name is no help here: MSET, HSET and SET are all commands.
    return {
      problem: `the command "${command}", which is not supported`,
      fix: substitutes[command] ?? `use one of ${Object.keys(syntax).join(', ')}.`,
    };
  });
}

const useExec =
  "send the whole transaction as one request: { type: 'exec', commands: [['INCR', 'n'], …] }.";
const useEval =
  "declare the script in redis({ scripts }), and send { type: 'eval', script, args }.";
const useDeadline = 'store the deadline, Date.now() + ttl, in a key. This needs a timed model.';
const sendAlone = 'send it as a "command" of its own, before the transaction.';

/**
 * The fixes for well-known commands that the role lacks, or that a transaction or a script can't
 * contain.
 */
const substitutes: Readonly<Record<string, string>> = {
  MULTI: useExec,
  EXEC: useExec,
  EVAL: useEval,
  EVALSHA: useEval,
  WATCH: sendAlone,
  UNWATCH: sendAlone,
  TIME: "call Date.now() in a script. In a timed model, it gives the server's clock in milliseconds.",
  TTL: useDeadline,
  PTTL: useDeadline,
  BLMOVE: 'use LMOVE, and send it again while the reply is null.',
  BRPOPLPUSH: 'use RPOPLPUSH, and send it again while the reply is null.',
  UNLINK: 'use DEL.',
  DECRBY: 'use INCRBY with a negative increment.',
  MGET: 'use a GET for each key, in one "exec" or script.',
  MSET: 'use a SET for each key, in one "exec" or script.',
};

function mistakeInArgs(command: string, takes: string, args: readonly string[]) {
  const names = takes.split(' ').filter((name) => name !== '');
  const usage = `write ${command} ${takes}`.trimEnd();
  if (args.length < names.length) {
    return { problem: `too few arguments for ${command}`, fix: `${usage}.` };
  }
  for (const [at, name] of names.entries()) {
    const [says, fits] = restricted[name] ?? [];
    const word = (name === 'timeout' ? args.at(-1) : args[at]) ?? '';
    if (fits?.(word) !== false) continue;
    return { problem: `"${word}" as the ${name} of ${command}`, fix: `write ${says}.` };
  }
  const rest = takes.includes('…') ? [] : args.slice(names.length);
  if (command === 'SET') return mistakeInSetOptions(rest.map((word) => word.toUpperCase()));
  if (rest.length === 0) return undefined;
  return {
    problem: `the argument "${rest[0]}" of ${command}, which is not supported`,
    fix: `${usage}.`,
  };
}

/** Options of one group exclude each other. */
const setOptions = [['NX', 'XX'], ['GET'], ['EX', 'PX', 'KEEPTTL']];

function mistakeInSetOptions(words: readonly string[]) {
  const fix = 'write SET key value [NX | XX] [GET] [EX seconds | PX milliseconds | KEEPTTL].';
  const seen = new Set<readonly string[]>();
  for (let at = 0; at < words.length; at += 1) {
    const option = words[at] ?? '';
    const group = setOptions.find((all) => all.includes(option));
    if (group === undefined) {
      return { problem: `the option "${option}" of SET, which is not supported`, fix };
    }
    if (seen.has(group))
      return { problem: `the option "${option}" of SET, which conflicts with an earlier one`, fix };
    seen.add(group);
    if (option !== 'EX' && option !== 'PX') continue;
    at += 1;
    if (!isDuration(words[at] ?? ''))
      return { problem: `no whole number from 1 after "${option}"`, fix };
  }
  return undefined;
}
