// Parses and encodes Redis commands. Source: Redis's documentation, "Redis serialization protocol
// specification".

/**
 * Commands whose first argument is the only key that they use. Any other command may conflict with
 * everything.
 */
export const usesOneKey =
  /^(?:[hlsxz]?(?:get|set|incr|decr|len|add|rem|range|card)(?!\w*store)\w*|[lr]p(?:ush|op)x?|h(?:del|m[gs]et|exists)|sismember|smembers|zscore|p?(?:expire(?:at)?|ttl|setex)|persist|append)$/;

/** The first command, or a whole transaction if the client has written it at once. */
export function firstCommands(
  bytes: Buffer,
  encoding: BufferEncoding = 'utf8',
): { commands: (readonly string[])[]; length: number } {
  const first = respValueAt(bytes, 0, encoding);
  if (first === undefined) return { commands: [], length: 0 };
  const commands = [first.value as string[]];
  if (commandName(first.value as string[]) === 'multi') {
    for (
      let next = respValueAt(bytes, first.end, encoding);
      next;
      next = respValueAt(bytes, next.end, encoding)
    ) {
      commands.push(next.value as string[]);
      if (endsMulti(next.value as string[])) return { commands, length: next.end };
    }
  }
  return { commands: commands.slice(0, 1), length: first.end };
}

/** The name of a command, in lower case. */
export function commandName(argv: readonly string[]): string {
  return argv[0]?.toLowerCase() ?? '';
}

/** Whether a command ends a transaction. */
export function endsMulti(argv: readonly string[]): boolean {
  return ['exec', 'discard'].includes(commandName(argv));
}

/** Encodes a command. With `latin1`, each character is a byte. */
export function encodeCommand(argv: readonly string[], encoding: BufferEncoding = 'utf8'): Buffer {
  const parts = argv.map((word) => `$${Buffer.byteLength(word, encoding)}\r\n${word}\r\n`);
  return Buffer.from(`*${argv.length}\r\n${parts.join('')}`, encoding);
}

/**
 * The index and unit of the timeout argument of a blocking command, such as BLPOP. Undefined for
 * other commands.
 */
export function timeoutArgument(
  argv: readonly string[],
): { at: number; unitMs: number } | undefined {
  const name = commandName(argv);
  if (/^bz?l?mpop$/.test(name)) return { at: 1, unitMs: 1000 };
  if (/^b[lrz]?\w*(?:pop|move)\w*$/.test(name)) return { at: argv.length - 1, unitMs: 1000 };
  // Walk the options of XREAD in order, because a group, a consumer or a stream may also be named
  // "block".
  for (let at = 1; name.startsWith('xread') && at < argv.length; at += 1) {
    const word = argv[at]!.toLowerCase();
    if (word === 'streams') break;
    if (word === 'block') return { at: at + 1, unitMs: 1 };
    if (word === 'group') at += 2;
  }
  return undefined;
}

/**
 * Converts an absolute expiry time in a command, as in EXPIREAT, from the tasks' clock to the
 * server's clock.
 */
export function withServerTime(argv: readonly string[], passedMs: number): readonly string[] {
  const name = commandName(argv);
  const isOption = (word: string, at: number) =>
    at >= (name === 'set' ? 3 : 2) && /^[ep]xat$/i.test(word);
  const unitAt = /^p?expireat$/.test(name)
    ? 0
    : /^(?:set|getex)$/.test(name)
      ? argv.findIndex(isOption)
      : -1;
  if (unitAt < 0) return argv;
  const timeAt = unitAt === 0 ? 2 : unitAt + 1;
  const ms = Number(argv[timeAt]) * (/^p/i.test(argv[unitAt] ?? '') ? 1 : 1000);
  if (!Number.isInteger(ms) || ms <= passedMs) return argv;
  return argv
    .with(unitAt, unitAt === 0 ? 'pexpireat' : 'pxat')
    .with(timeAt, String(Math.round(ms - passedMs)));
}

type Value = string | readonly Value[];

/** Parses the RESP value that starts at `at`. Undefined if it is incomplete. */
export function respValueAt(
  bytes: Buffer,
  at: number,
  encoding: BufferEncoding = 'utf8',
): { value: Value; end: number } | undefined {
  const lineEnd = bytes.indexOf('\r\n', at);
  if (lineEnd < 0) return undefined;
  const type = String.fromCharCode(bytes[at] ?? 0);
  const line = bytes.toString('utf8', at + 1, lineEnd);
  let end = lineEnd + 2;
  if (type === '_' || ('$*'.includes(type) && line === '-1')) return { value: 'null', end };
  if ('$=!'.includes(type)) {
    const textEnd = end + Number(line);
    if (textEnd + 2 > bytes.length) return undefined;
    return { value: bytes.toString(encoding, end, textEnd), end: textEnd + 2 };
  }
  if (!'*~>%'.includes(type)) return { value: type === '-' ? `error: ${line}` : line, end };
  const items: Value[] = [];
  for (let left = Number(line) * (type === '%' ? 2 : 1); left > 0; left -= 1) {
    const item = respValueAt(bytes, end, encoding);
    if (item === undefined) return undefined;
    items.push(item.value);
    end = item.end;
  }
  return { value: items, end };
}

/** A value as text. */
export function respText(value: Value | undefined): string {
  return typeof value === 'object' ? `[${value.map(respText).join(', ')}]` : (value ?? '');
}
