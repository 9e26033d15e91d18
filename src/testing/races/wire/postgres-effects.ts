// What a statement of PostgreSQL does besides changing the tables that it names.
import type { SqlStatement } from './sql.ts';

/**
 * A query for the views that call a user-defined volatile function, as a JSON list. Selecting from
 * such a view may write.
 */
export const writingViewsQuery = `with recursive used(class, id) as (
    select 'pg_proc'::regclass::oid, oid from pg_proc where provolatile = 'v' and oid >= 16384
    union select 'pg_class'::regclass::oid, ev_class from used
    join pg_depend on refclassid = class and refobjid = id and classid = 'pg_rewrite'::regclass
    join pg_rewrite on pg_rewrite.oid = objid)
  select to_json(array(select lower(relname) from used join pg_class on class = 'pg_class'::regclass and oid = id))`;

/**
 * A query for the functions that set a `lock_timeout`, their callers, and the tables that use them
 * as triggers, as a JSON list.
 */
export const timedRoutinesQuery = `with recursive timed(id, name) as (
    select oid, lower(proname) from pg_proc where oid >= 16384 and concat(proconfig, prosrc) ~* 'lock_timeout'
    union select oid, lower(proname) from timed join pg_proc on oid >= 16384 and strpos(lower(prosrc), name) > 0)
  select to_json(array(select name from timed
    union select lower(relname) from timed join pg_trigger on tgfoid = id join pg_class on pg_class.oid = tgrelid))`;

/**
 * Statements that leave state in the session, such as a temporary table, each with the command that
 * removes that state.
 */
const leftovers = [
  [
    /^create (?:or replace )?(?:global |local )?temp(?:orary)? (table|view|sequence) (?:if not exists )?([^ (]+).*/i,
    'drop $1 pg_temp.$2 cascade',
  ],
  [
    /^(?:select|with)\b.*\binto temp(?:orary)? (?:table )?(\S+).*/i,
    'drop table pg_temp.$1 cascade',
  ],
  [/^listen (\S+)/i, 'unlisten $1'],
  [/^prepare (?!transaction)([^ (]+).*/i, 'deallocate $1'],
  [/^declare (\S+).*/i, 'close $1'],
] as const;

/** The commands that remove what a request leaves in its session. */
export function cleanUpCommands({ parts }: SqlStatement): readonly string[] {
  return parts.flatMap((part) =>
    leftovers.flatMap(([pattern, command]) =>
      pattern.test(part) ? part.replace(pattern, command) : [],
    ),
  );
}

/** The settings that a request changes for the rest of the session. */
export function changedSettings({ text = '', parts, values }: SqlStatement): readonly string[] {
  const aliases: Readonly<Record<string, string>> = {
    time: 'timezone',
    schema: 'search_path',
    names: 'client_encoding',
    authorization: 'session_authorization',
    characteristics: 'default_transaction_isolation',
  };
  const set = parts.flatMap((part) => {
    const name = /^(?:re)?set (?:session )?"?([\w.]+)/i.exec(part)?.[1]?.toLowerCase();
    const isForTransaction = /^(?:local|transaction|constraints|all)$/.test(name ?? 'local');
    return name === undefined || isForTransaction ? [] : (aliases[name] ?? name);
  });
  const configured = [...text.matchAll(/\bset_config\s*\(\s*(?:'([\w.]+)'|\$(\d+))/gi)].map(
    ([, name, parameter]) => name ?? values[Number(parameter) - 1] ?? '',
  );
  return [...set, ...configured.filter((name) => /^[\w.]+$/.test(name))];
}

/** Whether SQL code contains any of the given lower-case names as a word. */
export function mentions(code: string, names: ReadonlySet<string>): boolean {
  return names.size > 0 && code.split(/\W+/).some((word) => names.has(word.toLowerCase()));
}
