// Asks MariaDB and MySQL which connections are waiting for a lock, and works out when their waits
// time out.
import type { AskRows } from './mysql-packets.ts';
import { hasDeadlock, type SqlStatement } from './sql.ts';
import type { ServerTimeout } from './wire-protocol.ts';

/**
 * The ids of the connections that wait for a row lock, according to InnoDB's status report.
 * Undefined if the server refuses.
 */
export async function findReportedWaiters(ask: AskRows): Promise<readonly number[] | undefined> {
  // The tables of information_schema are cached, so they may show a wait that has ended.
  const report = (await ask('show engine innodb status'))?.[0]?.[2];
  return report
    ?.split('\n---TRANSACTION')
    .slice(1)
    .filter((text) => text.includes('\nLOCK WAIT'))
    .map((text) => Number(/ thread id (\d+)/.exec(text)?.[1]));
}

/**
 * The ids of the connections that wait for a row lock, according to MySQL's performance schema. In
 * MySQL, InnoDB's status report omits transactions that have only read.
 */
export async function findDataLockWaiters(ask: AskRows): Promise<readonly number[] | undefined> {
  const rows = await ask(
    `select processlist_id, requesting_engine_transaction_id, if(@@innodb_deadlock_detect, blocking_engine_transaction_id, 0)
    from performance_schema.data_lock_waits join performance_schema.threads on thread_id = requesting_thread_id`,
  );
  const blockers = new Map<string, readonly string[]>();
  for (const [, waiter = '', holder = ''] of rows ?? []) {
    blockers.set(waiter, [...(blockers.get(waiter) ?? []), holder]);
  }
  // In a deadlock, report no waiters: MySQL is about to resolve it in the background.
  return hasDeadlock(blockers) ? [] : rows?.map(([id]) => Number(id));
}

/**
 * The connections that wait for a table or a named lock.
 *
 * @param running - The last statement of each connection. MariaDB lists a prepared statement
 *   without its values.
 */
export async function findOtherWaiters(
  ask: AskRows,
  running: ReadonlyMap<number, SqlStatement | undefined>,
): Promise<readonly number[]> {
  const waiting: number[] = [];
  const threads = (await ask('show full processlist')) ?? [];
  for (const [id, , , , , , state = '', statement = ''] of threads) {
    if (!/^(?:User lock|Waiting for .* lock)$/.test(state)) continue;
    // Check who holds the lock: a thread that has just been granted a lock still shows as waiting
    // until it wakes up.
    const name =
      /get_lock\(\s*('[^'\\]*')/i.exec(statement)?.[1] ?? boundLockName(running.get(Number(id)));
    const holder = name && (await ask(`select is_used_lock(${name})`))?.[0]?.[0];
    if (holder !== id && holder !== 'null') waiting.push(Number(id));
  }
  return waiting;
}

/**
 * The quoted name of a statement's only named lock, if the name is a parameter that needs no
 * escaping.
 */
function boundLockName(sql: SqlStatement | undefined): string | undefined {
  const [before = '', ...calls] = sql?.parts.join(';').split(/\bget_lock ?\( ?/i) ?? [];
  if (calls.length !== 1 || !/^\? ?,/.test(calls[0]!)) return undefined;
  const name = sql?.values[before.split('?').length - 1] ?? '';
  return /^[\w .:/-]+$/.test(name) ? `'${name}'` : undefined;
}

/** The timeout of a blocked statement. `usualMs` is the session's timeout for its kind of lock. */
export function findLockTimeout(
  sql: SqlStatement | undefined,
  { isRow, usualMs, isPrepared }: { isRow: boolean; usualMs: number; isPrepared: boolean },
): ServerTimeout | undefined {
  const { text, parts = [], values = [] } = sql ?? {};
  const code = parts.join(';');
  const namedLock = isRow ? null : /\bget_lock ?\((?:[^()]|\([^()]*\))*, ?([^(),]*)\)/i.exec(code);
  if (namedLock !== null) {
    const [call, argument = ''] = namedLock;
    const index = code.slice(0, namedLock.index + call.length).split('?').length - 2;
    const seconds = Number(argument === '?' ? values[index] : argument);
    const isInterruptible = !isPrepared && lockColumn(text) !== undefined;
    return seconds < 0 ? undefined : { ms: 1000 * seconds, isInterruptible };
  }
  const isHidden = text === undefined || /^(?:call|execute)\b/i.test(code);
  if ((isHidden && !isRow) || /timeout|max_(?:statement|execution)_time/i.test(code)) {
    return { ms: NaN, isInterruptible: false };
  }
  const seconds = /\bwait (\d+)/i.exec(code)?.[1];
  // Don't interrupt a procedure or a statement with unknown text: it could catch a real timeout,
  // but not an interruption.
  return {
    ms: seconds === undefined ? usualMs : 1000 * Number(seconds),
    isInterruptible: !isHidden,
  };
}

/** The quoted name of the only column, if a statement does nothing but take a named lock. */
export function lockColumn(text = ''): string | undefined {
  const [, call, alias] =
    /^\s*select\s+(get_lock\s*\([^()]*\))(?:\s+(?:as\s+)?(\w+|`[^`]+`))?[\s;]*$/i.exec(text) ?? [];
  return alias ?? (call && `\`${call.replaceAll('`', '``')}\``);
}
