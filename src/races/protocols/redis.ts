// Source: Redis's documentation, "Redis serialization protocol specification".
import { createHash } from 'node:crypto';
import { killedMessage } from '../task.ts';
import { brief, type ServerLink, type Session } from './wire-protocol.ts';
import type { WireProtocol, WireRequest } from './wire-protocol.ts';

const notification = /^[*>][34]\r\n\$[78]\r\n[ps]?message\r\n/;

/** RESP 2 and 3, the protocols of Redis and Valkey. */
export const redisProtocol: WireProtocol = {
  name: 'Redis',
  matches: (bytes) => /^\*\d+\r\n\$/.test(bytes.toString('latin1', 0, 12)),
  matchesNotification: (bytes) => notification.test(bytes.toString('latin1', 0, 20)),
  open: (link) => new RedisSession(link),
};

const upkeep = /^(?:hello|auth|client|info|select|ping|quit|script|command|readonly)$/;
const reads = /^(?:[hm]?get(?:all)?|exists|p?ttl|.*range.*|.*(?:len|card|members?|score|scan))$/;
const blocking = /^(?:b[lrz]?\w*(?:pop|move)\w*|wait)$/;
/** The keys whose lifetimes follow the tasks' clock are the most recent ones. */
const keysMax = 2000;

/** Each argument after the first is a database, a space, and a key or, for scripts, `*` and the start of keys. */
const ageKeys = `
local seen = {}
for index = 2, #ARGV do
  local database, star, name = string.match(ARGV[index], '^(%d+) (%*?)(.*)$')
  redis.call('select', database)
  local keys = star == '' and { name } or redis.call('keys', string.gsub(name, '%p', '\\\\%0') .. '*')
  for _, key in ipairs(keys) do
    local left = redis.call('pttl', key)
    if left > 0 and not seen[database .. ' ' .. key] then redis.call('pexpire', key, left - ARGV[1]) end
    seen[database .. ' ' .. key] = true
  end
end`;

class RedisSession implements Session {
  id: number | undefined;
  isListening = false;
  readonly #link: ServerLink;
  #database = '0';
  #isIntroduced = false;
  #isWatching = false;
  /** The commands since a MULTI that the client sends one by one. */
  #queued: string[] | undefined;
  #isInMulti = false;
  /** The number of channels and patterns, which an UNSUBSCRIBE without arguments answers one by one. */
  readonly #subscriptions = new Set<string>();

  constructor(link: ServerLink) {
    this.#link = link;
  }

  get isLendable(): boolean {
    return this.#isIntroduced && !this.#isInMulti && !this.isListening;
  }

  nextRequest(bytes: Buffer): WireRequest | undefined {
    const { commands, length } = firstCommands(bytes);
    const [words] = commands;
    if (words === undefined) return undefined;
    const name = nameOf(words);
    for (const command of commands) this.#noteCommand(command);
    const labels = [...(this.#queued ?? []), ...commands.map(commandText)];
    const isQueued = (name === 'multi' && commands.length === 1) || this.#queued !== undefined;
    this.#queued = isQueued && !endsMulti(words) ? labels : undefined;
    let left = name.endsWith('subscribe') ? this.#subscribe(words) : commands.length;
    const kind = upkeep.test(name) && !isQueued ? 'upkeep' : 'step';
    const [target = ''] = commands.flatMap(keysOf);
    return {
      length,
      label: labels.join('; '),
      kind: this.#queued === undefined ? kind : 'begin',
      isLast: () => (left -= 1) === 0,
      access: { target, isRead: reads.test(name) },
      isRollback: name === 'unwatch' || name.endsWith('unsubscribe'),
      ...(mayBlock(words) && { waitsFor: 'data' }),
      ...(commands.some(readsClock) && { clock: 'compares' }),
    };
  }

  #noteCommand(words: readonly string[]): void {
    const name = nameOf(words);
    if (name === 'select') this.#database = words[1] ?? '0';
    if (name.endsWith('watch') || endsMulti(words)) this.#isWatching = name === 'watch';
    const known = this.#link.shared();
    for (const key of keysOf(words)) {
      // A script may add to the name of a key.
      const entry = `${this.#database} ${isScript(words) ? '*' : ''}${key}`;
      known.delete(entry);
      known.add(entry);
    }
    for (const entry of known) {
      if (known.size <= keysMax) break;
      known.delete(entry);
    }
  }

  /** Returns the number of replies. */
  #subscribe(words: readonly string[]): number {
    const [, kind = '', isLeaving] = /^([ps]??)(un)?subscribe$/.exec(nameOf(words)) ?? [];
    const named = words.slice(1).map((channel) => `${kind} ${channel}`);
    const all = [...this.#subscriptions].filter((entry) => entry.startsWith(`${kind} `));
    const entries = named.length > 0 ? named : all;
    for (const entry of entries) this.#subscriptions[isLeaving ? 'delete' : 'add'](entry);
    this.isListening = this.#subscriptions.size > 0;
    return Math.max(1, entries.length);
  }

  messageLength(bytes: Buffer): number {
    return valueAt(bytes, 0)?.end ?? 0;
  }

  resultText(reply: readonly Buffer[]): string {
    const last = reply.at(-1);
    return last === undefined ? '' : brief(valueText(valueAt(last, 0)?.value), 60);
  }

  noteReply({ kind }: WireRequest): void {
    this.#isInMulti = kind === 'begin';
  }

  needsIntroduction(bytes: Buffer): boolean {
    if (this.#isIntroduced) return false;
    const [words] = firstCommands(bytes).commands;
    return words !== undefined && !upkeep.test(nameOf(words)) && !this.isListening;
  }

  async introduce(): Promise<void> {
    this.#isIntroduced = true;
    const info = await this.#ask('client', 'info');
    const id = /\bid=(\d+)/.exec(info)?.[1];
    this.id = id === undefined ? undefined : Number(id);
    this.#database = /\bdb=(\d+)/.exec(info)?.[1] ?? this.#database;
  }

  async areBlocked(ids: readonly number[]): Promise<boolean | undefined> {
    const list = await this.#ask('client', 'list', 'id', ...ids.map(String));
    return list.startsWith('-') ? undefined : list.match(/ flags=\w*b/g)?.length === ids.length;
  }

  notificationText(message: Buffer): string | undefined {
    const start = message.toString('latin1', 0, 24);
    const isPush = start.startsWith('>') && !/^>\d+\r\n\$\d+\r\n[ps]?(?:un)?sub/.test(start);
    if (!isPush && !(this.isListening && notification.test(start))) return undefined;
    return commandText([valueAt(message, 0)?.value].flat().map(valueText));
  }

  ping(): Promise<unknown> {
    return this.#ask('ping');
  }

  refusal(request: Buffer): Buffer {
    return Buffer.from(`-ERR ${killedMessage}\r\n`.repeat(firstCommands(request).commands.length));
  }

  async reset(): Promise<void> {
    if (this.#isInMulti) await this.#ask('discard');
    else if (this.#isWatching) await this.#ask('unwatch');
    this.#isInMulti = false;
  }

  passTime(ms: number): Promise<unknown> {
    return this.#ask('eval', ageKeys, '0', String(Math.ceil(ms)), ...this.#link.shared());
  }

  async #ask(...words: readonly string[]): Promise<string> {
    const parts = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
    const request = Buffer.from(`*${words.length}\r\n${parts.join('')}`);
    return (await this.#link.ask(request, () => true)).join('');
  }
}

/** The first command, or a whole transaction if the client has written it at once. */
function firstCommands(bytes: Buffer): { commands: (readonly string[])[]; length: number } {
  const first = valueAt(bytes, 0);
  if (first === undefined) return { commands: [], length: 0 };
  const commands = [first.value as string[]];
  if (nameOf(first.value as string[]) === 'multi') {
    for (let next = valueAt(bytes, first.end); next; next = valueAt(bytes, next.end)) {
      commands.push(next.value as string[]);
      if (endsMulti(next.value as string[])) return { commands, length: next.end };
    }
  }
  return { commands: commands.slice(0, 1), length: first.end };
}

function nameOf(words: readonly string[]): string {
  return words[0]?.toLowerCase() ?? '';
}

function endsMulti(words: readonly string[]): boolean {
  return ['exec', 'discard'].includes(nameOf(words));
}

function mayBlock(words: readonly string[]): boolean {
  const name = nameOf(words);
  return (
    blocking.test(name) || (name.startsWith('xread') && words.some((word) => /^block$/i.test(word)))
  );
}

function isScript(words: readonly string[]): boolean {
  return /^(?:eval|fcall)/.test(nameOf(words));
}

function keysOf(words: readonly string[]): readonly string[] {
  if (isScript(words)) return words.slice(3, 3 + Number(words[2]));
  if (upkeep.test(nameOf(words))) return [];
  return /^(?:mget|exists|rename)/.test(nameOf(words)) ? words.slice(1) : words.slice(1, 2);
}

function readsClock(words: readonly string[]): boolean {
  if (isScript(words)) return /call\(\s*['"](?:time|p?expireat)['"]/i.test(words[1] ?? '');
  return nameOf(words) === 'time' || words.some((word) => /^(?:p?expireat|[ep]xat)$/i.test(word));
}

function commandText(words: readonly string[]): string {
  const [, script = ''] = words;
  const name = nameOf(words);
  // A driver sends a script's text at first, and its hash from then on.
  const hash = () =>
    name.includes('sha') ? script : createHash('sha1').update(script).digest('hex');
  const shown = name.startsWith('eval')
    ? [`script ${hash().slice(0, 6)}`, ...words.slice(3)]
    : words;
  return brief(shown.map((word) => brief(word)).join(' '), 200);
}

type Value = string | readonly Value[];

/** The value that starts at `at`. Undefined if it is incomplete. */
function valueAt(bytes: Buffer, at: number): { value: Value; end: number } | undefined {
  const lineEnd = bytes.indexOf('\r\n', at);
  if (lineEnd < 0) return undefined;
  const type = String.fromCharCode(bytes[at] ?? 0);
  const line = bytes.toString('utf8', at + 1, lineEnd);
  let end = lineEnd + 2;
  if (type === '_' || ('$*'.includes(type) && line === '-1')) return { value: 'null', end };
  if ('$=!'.includes(type)) {
    const textEnd = end + Number(line);
    if (textEnd + 2 > bytes.length) return undefined;
    return { value: bytes.toString('utf8', end, textEnd), end: textEnd + 2 };
  }
  if (!'*~>%'.includes(type)) return { value: type === '-' ? `error: ${line}` : line, end };
  const items: Value[] = [];
  for (let left = Number(line) * (type === '%' ? 2 : 1); left > 0; left -= 1) {
    const item = valueAt(bytes, end);
    if (item === undefined) return undefined;
    items.push(item.value);
    end = item.end;
  }
  return { value: items, end };
}

function valueText(value: Value | undefined): string {
  return typeof value === 'object' ? `[${value.map(valueText).join(', ')}]` : (value ?? '');
}
