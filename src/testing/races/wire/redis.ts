// Makes the requests of Redis schedulable. Source: Redis's documentation, "Redis serialization
// protocol specification".
import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { killedMessage } from '../task.ts';
import {
  commandName,
  encodeCommand,
  endsMulti,
  firstCommands,
  usesOneKey,
} from './redis-commands.ts';
import { respText, timeoutArgument, respValueAt, withServerTime } from './redis-commands.ts';
import { agingScript, countClockReads, isScript, isTimeless } from './redis-clock.ts';
import { maySetDeadline, namesItsKeys, noteScript } from './redis-clock.ts';
import { noticedAging, readsServerClock, unagedKey } from './wire-notes.ts';
import {
  brief,
  UndoLog,
  type OutgoingRequest,
  type ServerLink,
  type Session,
} from './wire-protocol.ts';
import type { ServerTimeout, WireProtocol, WireRequest } from './wire-protocol.ts';
import { anyData, type Access } from '../access.ts';

const notification = /^[*>][34]\r\n\$[78]\r\n[ps]?message\r\n/;

/** RESP 2 and 3, the protocols of Redis and Valkey. */
export const redisProtocol: WireProtocol = {
  name: 'Redis',
  matches: (bytes) => /^\*\d+\r\n\$/.test(bytes.toString('latin1', 0, 12)),
  matchesNotification: (bytes) => notification.test(bytes.toString('latin1', 0, 20)),
  open: (link) => new RedisSession(link),
};

const upkeep = /^(?:hello|auth|client|info|select|ping|quit|script|command|readonly)$/;
/** The SCRIPT and CLIENT subcommands that involve other connections, and so are steps. */
const changesServer = /^(?:script (?:flush|kill)|client (?:kill|(?:un)?pause|unblock|list))$/i;
const settings = /^(?:select |client (?:setname|tracking|no-))/i;
const reads = /^(?:[hm]?get(?:all)?|exists|p?ttl|.*range.*|.*(?:len|card|members?|score|scan))$/;
/** Only this many of the most recently used keys have their lifetimes follow the tasks' clock. */
const keysMax = 2000;
/**
 * The real timeout that a blocking command is sent with. The command is resent until its own
 * timeout has expired by the tasks' clock. So it ends soon even if no other connection is free to
 * unblock it.
 */
const renewalMs = { usual: 1000, alone: 10 };
const nothing = /^(?:[*$]-1|_)\r\n$/;

/**
 * The state that all sessions with one Redis server share. Each key is stored with its database
 * number, as in `0 lock`, in Latin-1.
 */
interface ServerState {
  readonly keys: Set<string>;
  /**
   * Keys whose lifetimes weren't shortened when the tasks' clock jumped, because no request had
   * named them and they may belong to other programs. An empty entry stands for any key.
   */
  readonly unaged: Set<string>;
  /** The keys in `unaged` that may have expired by the tasks' clock. */
  readonly overdue: Set<string>;
  readonly watchers: Set<RedisSession>;
  sessionCount: number;
}

class RedisSession implements Session {
  id: number | undefined;
  serverId: string | undefined;
  isListening = false;
  readonly #link: ServerLink;
  #database = '0';
  #isIntroduced = false;
  /** The database and the watched keys after the requests that have been sent. */
  readonly #sent = { database: '0', watched: new Set<string>(), multi: new Array<Buffer>() };
  readonly #undo = new UndoLog();
  #renewalMs: number | undefined;
  /**
   * The labels of the commands since a MULTI, if the client sends its transaction one command at a
   * time.
   */
  #queued: string[] | undefined;
  #isInMulti = false;
  /** Whether the server has sent a RESP3 type, and so delivers notifications as push messages. */
  #hasPushes = false;
  /**
   * The subscribed channels and patterns. An UNSUBSCRIBE without arguments gets one reply for each.
   */
  readonly #subscriptions = new Set<string>();

  constructor(link: ServerLink) {
    this.#link = link;
  }

  get #server(): ServerState {
    const create = () => ({
      keys: new Set<string>(),
      unaged: new Set<string>(),
      overdue: new Set<string>(),
      watchers: new Set<RedisSession>(),
      sessionCount: 0,
    });
    return this.#link.shared(create);
  }

  get isLendable(): boolean {
    return this.#isIntroduced && !this.#isInMulti && !this.isListening;
  }

  nextRequest(bytes: Buffer): WireRequest | undefined {
    const { commands, length } = firstCommands(bytes);
    const [argv] = commands;
    if (argv === undefined) return undefined;
    const name = commandName(argv);
    for (const command of firstCommands(bytes, 'latin1').commands) this.#noteCommand(command);
    const labels = [...(this.#queued ?? []), ...commands.map(commandText)];
    const isQueued = (name === 'multi' && commands.length === 1) || this.#queued !== undefined;
    this.#queued = isQueued && !endsMulti(argv) ? labels : undefined;
    let left = name.endsWith('subscribe') ? this.#subscribe(argv) : commands.length;
    const isFree = upkeep.test(name) && !isQueued;
    return {
      length,
      label: labels.join('; '),
      kind: this.#queued !== undefined ? 'begin' : isFree ? upkeepKind(argv) : 'step',
      setting: name,
      isLast: () => (left -= 1) === 0,
      access: commandAccess(argv),
      isRollback: name === 'unwatch' || name.endsWith('unsubscribe'),
      ...((name === 'wait' || timeoutArgument(argv) !== undefined) && { waitsFor: 'data' }),
      ...(isFree && { beforeEditions: { kind: 'upkeep' } }),
    };
  }

  #noteCommand(argv: readonly string[]): void {
    const name = commandName(argv);
    if (name === 'select') this.#database = argv[1] ?? '0';
    noteScript(argv);
    const known = this.#server.keys;
    for (const key of keysOf(argv)) {
      const entry = `${this.#database} ${key}`;
      known.delete(entry);
      known.add(entry);
    }
    for (const entry of known) {
      if (known.size <= keysMax) break;
      known.delete(entry);
    }
  }

  /**
   * Tracks a SUBSCRIBE or UNSUBSCRIBE command, and returns how many replies the server will send.
   */
  #subscribe(argv: readonly string[]): number {
    const [, kind = '', isLeaving] = /^([ps]??)(un)?subscribe$/.exec(commandName(argv)) ?? [];
    const named = argv.slice(1).map((channel) => `${kind} ${channel}`);
    const all = [...this.#subscriptions].filter((entry) => entry.startsWith(`${kind} `));
    const entries = named.length > 0 ? named : all;
    for (const entry of entries) this.#subscriptions[isLeaving ? 'delete' : 'add'](entry);
    this.isListening = this.#subscriptions.size > 0;
    return Math.max(1, entries.length);
  }

  messageLength(bytes: Buffer): number {
    return respValueAt(bytes, 0)?.end ?? 0;
  }

  async exchange(exchange: OutgoingRequest): Promise<readonly Buffer[]> {
    const { wire } = exchange;
    const { commands } = firstCommands(exchange.bytes, 'latin1');
    const [argv = []] = commands;
    const passedMs = this.#link.passedMs();
    const encode = (one: readonly string[]) =>
      encodeCommand(withServerTime(one, passedMs), 'latin1');
    const bytes = passedMs > 0 ? Buffer.concat(commands.map(encode)) : exchange.bytes;
    this.#undo.follow(exchange);
    const { unaged, overdue } = this.#server;
    if (passedMs === 0) for (const keys of [unaged, overdue]) keys.clear();
    // INFO reports the server's time, so check it if a task sent it. A driver sends INFO only when
    // it opens a connection.
    const isOwnInfo = commandName(argv) === 'info' && exchange.sender !== undefined;
    const isChecked = passedMs > 0 && (wire.kind === 'step' || wire.kind === 'begin' || isOwnInfo);
    for (const command of commands) {
      if (isChecked) this.#checkClock(command);
      this.#noteSent(command);
    }
    this.#sent.multi = wire.kind === 'begin' ? [...this.#sent.multi, bytes] : [];
    this.#renewalMs = undefined;
    if (wire.waitsFor === 'data' && wire.kind === 'step' && exchange.followsClock) {
      return this.#awaitData(argv, exchange);
    }
    const mayReadClock = passedMs > 0 && commands.some(isScript);
    return mayReadClock
      ? this.#runScripts(commands, bytes, wire)
      : this.#link.ask(bytes, wire.isLast);
  }

  /**
   * Runs scripts, and adds a note if they read the server's clock. A script's text may be unknown,
   * so this compares the server's command counts before and after.
   */
  async #runScripts(commands: readonly (readonly string[])[], bytes: Buffer, wire: WireRequest) {
    const maySeeUnaged = this.#server.unaged.size > 0 && !commands.every(namesItsKeys);
    const before = await this.#clockReads(maySeeUnaged);
    const reply = await this.#link.ask(bytes, wire.isLast);
    const setsTime = commands.some((one) => isScript(one) && maySetDeadline(one));
    if (before === undefined || before !== (await this.#clockReads(maySeeUnaged)) || setsTime) {
      this.#link.note(readsServerClock(wire.label));
    }
    return reply;
  }

  /**
   * Adds a note if a command reads the server's clock, or may use a key whose lifetime wasn't
   * shortened.
   */
  #checkClock(argv: readonly string[]): void {
    const { unaged, overdue } = this.#server;
    const { database } = this.#sent;
    const note = (advice: string) =>
      this.#link.note(readsServerClock(commandText(argv.map(asUtf8)), advice));
    if (!isTimeless(argv))
      return note("Only the lifetimes of keys and fields follow the tasks' clock.");
    if (unaged.size === 0 || /^(?:multi|exec|discard|flush.*)$/.test(commandName(argv))) return;
    if (unaged.has('')) {
      return note(
        "The server's lifetimes can't be listed: use a small database, and let its user run EVAL, KEYS and INFO.",
      );
    }
    const seen = namesItsKeys(argv)
      ? argv.slice(1).find((word) => unaged.has(`${database} ${word}`))
      : [...overdue].find((entry) => entry.startsWith(`${database} `))?.slice(database.length + 1);
    if (seen === undefined) return;
    note(
      `The lifetime of "${brief(asUtf8(seen))}" wasn't shortened, because no earlier request had named that key. Delete the key by name when the test begins.`,
    );
  }

  async #clockReads(countsLifetimes: boolean): Promise<string | undefined> {
    if (!this.isLendable || this.#sent.multi.length > 0) return undefined;
    const stats = await this.#ask('info', 'commandstats');
    return stats.startsWith('-') ? undefined : countClockReads(stats, countsLifetimes);
  }

  #noteSent(argv: readonly string[]): void {
    const name = commandName(argv);
    const sent = this.#sent;
    if (name === 'select') {
      this.#undo.add(name, sent.database);
      sent.database = argv[1] ?? '0';
    }
    if (name === 'unwatch' || endsMulti(argv)) this.#forgetWatch();
    if (name !== 'watch') return;
    for (const key of argv.slice(1)) sent.watched.add(`${sent.database} ${key}`);
    this.#server.watchers.add(this);
  }

  #forgetWatch(): void {
    this.#sent.watched.clear();
    this.#server.watchers.delete(this);
  }

  async #awaitData(argv: readonly string[], exchange: OutgoingRequest): Promise<readonly Buffer[]> {
    const argument = timeoutArgument(argv);
    const ms = blockingMs(argv);
    // Don't resend an XREAD from `$`: it would miss the entries that are added between two
    // attempts.
    if (argument === undefined || !(ms > 0) || argv.includes('$')) {
      return this.#link.ask(exchange.bytes, exchange.wire.isLast);
    }
    // A server that reports no client id may be too old for timeouts below a second.
    const isAlone = this.#server.sessionCount === 1 && this.id !== undefined;
    this.#renewalMs = Math.min(ms, isAlone ? renewalMs.alone : renewalMs.usual);
    const bytes = encodeCommand(
      argv.with(argument.at, String(this.#renewalMs / argument.unitMs)),
      'latin1',
    );
    for (;;) {
      const reply = await this.#link.ask(bytes, () => true);
      if (!nothing.test(reply[0]?.toString('latin1', 0, 6) ?? '') || !exchange.keepsWaiting(ms))
        return reply;
    }
  }

  timeoutOf(_: WireRequest, bytes: Buffer): ServerTimeout | undefined {
    const ms = blockingMs(firstCommands(bytes).commands[0] ?? []);
    const renewal = this.#renewalMs === undefined ? {} : { renewedAfterMs: this.#renewalMs };
    return ms > 0 ? { ms, isInterruptible: true, ...renewal } : undefined;
  }

  async interrupt(id: number): Promise<boolean> {
    return (await this.#ask('client', 'unblock', String(id), 'timeout')).startsWith(':1');
  }

  resultText(reply: readonly Buffer[]): string {
    const last = reply.at(-1);
    return last === undefined ? '' : brief(respText(respValueAt(last, 0)?.value), 60);
  }

  noteReply({ kind }: WireRequest): void {
    this.#isInMulti = kind === 'begin';
  }

  needsIntroduction(bytes: Buffer): boolean {
    if (this.#isIntroduced) return false;
    const [argv] = firstCommands(bytes).commands;
    return argv !== undefined && !upkeep.test(commandName(argv)) && !this.isListening;
  }

  async introduce(): Promise<void> {
    this.#isIntroduced = true;
    const info = await this.#ask('client', 'info');
    const id = /\bid=(\d+)/.exec(info)?.[1];
    this.id = id === undefined ? undefined : Number(id);
    this.#database = /\bdb=(\d+)/.exec(info)?.[1] ?? this.#database;
    this.#sent.database = this.#database;
    this.serverId = /\brun_id:(\w+)/.exec(await this.#ask('info', 'server'))?.[1];
    this.#server.sessionCount += 1;
  }

  async areBlocked(ids: readonly number[]): Promise<boolean | undefined> {
    const list = await this.#ask('client', 'list', 'id', ...ids.map(String));
    return list.startsWith('-') ? undefined : list.match(/ flags=\w*b/g)?.length === ids.length;
  }

  notificationText(message: Buffer): string | undefined {
    const start = message.toString('latin1', 0, 24);
    const isPush = start.startsWith('>') && !/^>\d+\r\n\$\d+\r\n[ps]?(?:un)?sub/.test(start);
    // Only RESP3 lets a subscriber send other commands, whose replies can look like RESP2's
    // messages.
    this.#hasPushes ||= /^[>%=]/.test(start);
    if (!isPush && (this.#hasPushes || !this.isListening || !notification.test(start)))
      return undefined;
    const label = commandText([respValueAt(message, 0)?.value].flat().map(respText));
    const mayBeOurs = /^invalidate|__keyevent@\d+__:expire |__keyspace@.* expire$/.test(label);
    if (mayBeOurs && this.#link.passedMs() > 0) this.#link.note(noticedAging(label));
    return label;
  }

  ping(): Promise<unknown> {
    return this.#ask('ping');
  }

  refusal(request: Buffer): Buffer {
    return Buffer.from(`-ERR ${killedMessage}\r\n`.repeat(firstCommands(request).commands.length));
  }

  async reset(): Promise<void> {
    if (this.#isInMulti) await this.#ask('discard');
    else if (this.#sent.watched.size > 0) await this.#ask('unwatch');
    this.#isInMulti = false;
    this.#queued = undefined;
    this.#sent.multi = [];
    this.#forgetWatch();
    for (const database of this.#undo.take()) {
      await this.#ask('select', database);
      this.#database = this.#sent.database = database;
    }
  }

  async passTime(ms: number): Promise<void> {
    const others = [...this.#server.watchers].filter((one) => one !== this && !one.#link.isBusy());
    const hold = async ([next, ...rest]: readonly RedisSession[]): Promise<void> => {
      await (next === undefined
        ? this.#ageKeys(ms, [this, ...others])
        : next.#link.borrow(() => hold(rest)));
    };
    await hold(others);
  }

  /**
   * Shortens the lifetimes of keys by `ms`. Redis counts that as a change of the key, so each WATCH
   * that was still intact is renewed afterward.
   */
  async #ageKeys(ms: number, held: readonly RedisSession[]): Promise<void> {
    const { keys, watchers } = this.#server;
    const intact: RedisSession[] = [];
    const exempt: string[] = [];
    for (const watcher of watchers) {
      const info = await this.#ask('client', 'list', 'id', String(watcher.id));
      const flags = / flags=(\w+)/.exec(info)?.[1];
      // Skip a watcher whose connection has closed, or whose transaction will fail anyway (flag
      // `d`).
      if (flags === undefined && !info.startsWith('-')) watchers.delete(watcher);
      else if (flags?.includes('d') === true) continue;
      else if (flags !== undefined && held.includes(watcher) && watcher.#mayRenewWatch)
        intact.push(watcher);
      else exempt.push(...[...watcher.#sent.watched].map((key) => `!${key}`));
    }
    const age = async (by: number, entries: Iterable<string>) => {
      const reply = await this.#ask(
        'eval',
        agingScript,
        '0',
        String(by),
        String(this.#link.passedMs()),
        ...entries,
      );
      const { value = [] } = respValueAt(Buffer.from(reply, 'latin1'), 0, 'latin1') ?? {};
      return typeof value === 'string' ? ['?'] : value.map(respText);
    };
    const keyspace = await this.#ask('info', 'keyspace');
    const databases = keyspace.startsWith('-')
      ? [this.#database]
      : (keyspace.match(/(?<=^db)\d+(?=:.*expir\w+=[1-9])/gm) ?? []);
    const used = databases.filter(
      (one) => one === this.#database || [...keys].some((key) => key.startsWith(`${one} `)),
    );
    const found = await age(Math.ceil(ms), [...exempt, ...keys, ...used.map((one) => `?${one} *`)]);
    await this.#noteUnaged(found);
    const due = found.filter((entry) => !/^[!?~]/.test(entry));
    const spared = found.find((entry) => entry.startsWith('!'));
    if (spared !== undefined) this.#link.note(unagedKey(asUtf8(spared).replace(/^\S+ /, '')));
    if (due.length > 0) await sleep(3).then(() => age(0, due));
    for (const watcher of intact) {
      if (!due.some((key) => watcher.#sent.watched.has(key))) await watcher.#renewWatch();
    }
  }

  async #noteUnaged(found: readonly string[]): Promise<void> {
    const { unaged, overdue } = this.#server;
    for (const entry of found) {
      if (entry.startsWith('?')) unaged.add(entry.slice(1));
      if (entry.startsWith('~')) overdue.add(entry.slice(1));
    }
    const [key] = overdue;
    if (key === undefined) return;
    if (!/\n\S*[xA]\S*\r\n$/.test(await this.#ask('config', 'get', 'notify-keyspace-events')))
      return;
    const advice =
      'No request has named this key, so the search did not make it expire, and no subscriber was notified. Delete the key by name when the test begins.';
    this.#link.note(readsServerClock(asUtf8(key).replace(/^\d+/, 'expired'), advice));
  }

  /**
   * Whether a single WATCH can renew all watched keys, which requires them to be in the current
   * database.
   */
  get #mayRenewWatch(): boolean {
    const { database, watched } = this.#sent;
    return [...watched].every((key) => key.startsWith(`${database} `));
  }

  async #renewWatch(): Promise<void> {
    const { watched, multi } = this.#sent;
    await this.#ask(multi.length > 0 ? 'discard' : 'unwatch');
    await this.#ask('watch', ...[...watched].map((key) => key.replace(/^\d+ /, '')));
    for (const command of multi) await this.#link.ask(command, () => true);
  }

  async #ask(...argv: readonly string[]): Promise<string> {
    return Buffer.concat(await this.#link.ask(encodeCommand(argv, 'latin1'), () => true)).toString(
      'latin1',
    );
  }
}

const asUtf8 = (bytes: string) => Buffer.from(bytes, 'latin1').toString();

function upkeepKind([name, subcommand = '']: readonly string[]): WireRequest['kind'] {
  const start = `${name} ${brief(subcommand)}`;
  if (changesServer.test(start)) return 'step';
  return settings.test(start) ? 'setting' : 'upkeep';
}

function commandAccess(argv: readonly string[]): Access {
  const name = commandName(argv);
  const isKnown =
    usesOneKey.test(name) || (/^(?:del|exists|watch)$/.test(name) && argv.length === 2);
  return isKnown ? { target: argv[1] ?? '', isRead: reads.test(name) } : anyData;
}

/** The timeout of a blocking command. 0 if the command doesn't block, or blocks forever. */
function blockingMs(argv: readonly string[]): number {
  const argument = timeoutArgument(argv);
  return argument === undefined ? 0 : Number(argv[argument.at]) * argument.unitMs;
}

/**
 * The arguments of a command that may be keys. A script may append to the names of its keys, so
 * they are returned as prefixes, marked with `*`.
 */
function keysOf(argv: readonly string[]): readonly string[] {
  const name = commandName(argv);
  if (isScript(argv)) return argv.slice(3, 3 + Number(argv[2])).map((key) => `*${key}`);
  if (upkeep.test(name) || /^(?:keys|scan)$|subscribe$|publish$/.test(name)) return [];
  // Skip arguments that look like values or patterns. If one is a key with a lifetime after all, it
  // gets a note in the result.
  return argv
    .slice(1, usesOneKey.test(name) ? 2 : undefined)
    .filter((word) => /^[^*].{0,999}$/s.test(word));
}

function commandText(argv: readonly string[]): string {
  const [, script = ''] = argv;
  const name = commandName(argv);
  // Label a script by its hash, so that the label is stable: a driver sends the text at first, and
  // only the hash later.
  const hash = () =>
    name.includes('sha') ? script : createHash('sha1').update(script).digest('hex');
  const shown = name.startsWith('eval') ? [`script ${hash().slice(0, 6)}`, ...argv.slice(3)] : argv;
  return brief(shown.map((word) => brief(word)).join(' '), 200);
}
