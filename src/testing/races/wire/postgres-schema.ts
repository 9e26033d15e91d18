// Asks PostgreSQL for the code in its schema that a statement may run, such as views, triggers and
// defaults. Source: PostgreSQL's manual, "System Catalogs".
import { sqlWords, type SqlDefinition } from './sql-schema.ts';

/** A function, view, default, trigger, policy or check. */
export interface PostgresDefinition extends SqlDefinition {
  /**
   * The column that receives the code's value, if filling that column is all that the code does.
   */
  readonly column?: string;
  /** Whether the code is a column's default, which a statement can override with its own value. */
  readonly isDefault?: boolean;
}

/** The parts of a PostgreSQL schema that decide whether a statement depends on the clock. */
export interface PostgresSchema {
  readonly definitions: readonly PostgresDefinition[];
  /** The tables and views. */
  readonly relations: ReadonlySet<string>;
  /** The columns, types and functions that may turn a string into a time. */
  readonly temporalNames: ReadonlySet<string>;
}

/** The first OID of user-defined objects. Objects with lower OIDs are built in. */
const userOidMin = 16_384;
const timeTypes = `'{date,time,timetz,timestamp,timestamptz}'::regtype[]::oid[]`;
/** The volatile built-in functions that are known to ignore the clock. */
const timelessFunctions = `'^(nextval|currval|setval|lastval|random.*|setseed|array_s.*|gen_random_uuid|uuidv4|set_config|system|bernoulli|current_query|lo_.*|loread|lowrite|txid_status|.*_trigger.*|pg_(.*advisory.*|notif.*|sleep|sleep_for|lock_status|.*_pids|.*_backend|.*_size|is_in_recovery|export_snapshot|xact_status|sequence_last_value|partition_.*|current_wal.*))$'`;
const timelessLibraries = `'pgcrypto|citext|hstore|pg_trgm|unaccent|ltree|btree_gi|postgis|vector|uuid_generate_v4'`;

/**
 * Expressions are read in their stored form, because `pg_get_viewdef` and `pg_get_expr` would wait
 * for locks. A default that a constraint or a generated column looks at has no `col`: the write
 * itself depends on it.
 */
const trees = `
  select relname, case when relkind = 'm' then 'refresh' when ev_type = '1' then '' else 'insert update delete' end,
    null::name, concat(ev_qual, ev_action)
  from pg_rewrite join pg_class c on c.oid = ev_class where c.oid >= ${userOidMin}
  union all select relname, 'insert update', case when atttypid = 'uuid'::regtype or not (
      exists (select from pg_constraint where conrelid = adrelid and adnum = any(conkey))
      or exists (select from pg_attrdef other where other.adrelid = attrelid and other.adbin::text like concat('%:varattno ', attnum, ' %'))
      or exists (select from pg_depend d join pg_index on indexrelid = d.objid and (indisunique or indisexclusion)
        where d.refclassid = 'pg_class'::regclass and d.refobjid = adrelid and d.refobjsubid = adnum)) then attname end, adbin::text
  from pg_attrdef join pg_class c on c.oid = adrelid join pg_attribute on attrelid = adrelid and attnum = adnum
  union all select relname, case polcmd when 'a' then 'insert' when 'd' then 'delete' else '' end, null, concat(polqual, polwithcheck)
  from pg_policy join pg_class c on c.oid = polrelid and relrowsecurity
  union all select relname, 'insert update', null, conbin::text from pg_constraint join pg_class c on c.oid = conrelid
  union all select relname, verbs, null, tgqual::text from triggers
  union all select typname, '', null, concat(conbin, typdefaultbin)
  from pg_type t left join pg_constraint on contypid = t.oid where typtype = 'd' and t.oid >= ${userOidMin}
  union all select proname, '', null, concat(proargdefaults, to_jsonb(p) ->> 'prosqlbody') from routines p`;

/**
 * An SQL expression that turns a stored expression tree into pseudo-code with its clock reads,
 * tables and functions. Operations 0 to 8 are CURRENT_DATE and similar keywords. The numbers are
 * the character codes of 'now', 'day' and 'row', as in 'today' and 'tomorrow'.
 */
const treeAsCode = `concat_ws(' ',
  case when tree ~ 'SQLVALUEFUNCTION :op [0-8] '
    or tree ~ 'COERCEVIAIO :arg .CONST[^}]* (110 111 119|100 97 121|114 111 119) ' then 'now()' end,
  case when tree ~ ':commandType [2-5] ' then 'insert update delete' end,
  (select string_agg(distinct case when found[1] = 'relid'
      then (select quote_ident(relname) from pg_class where oid = found[2]::oid)
      else (select quote_ident(proname) || case when pronargs > 1 then '(,)' else '()' end from pg_proc where oid = found[2]::oid)
    end, ' ') from regexp_matches(tree, '(relid|funcid|fnoid) ([0-9]+)', 'g') found))`;

/** The query whose result {@link parseSchema} reads. It locks none of the user's tables. */
export const schemaQuery = `with
  routines as (select p.*, case when lanname in ('sql', 'plpgsql') then prosrc
      when lanname in ('c', 'internal') and (provolatile = 'i' or concat(probin, prosrc) ~ ${timelessLibraries}) then '' end as source
    from pg_proc p join pg_language l on l.oid = prolang where p.oid >= ${userOidMin}),
  triggers as (select relname, tgqual, tgfoid, concat_ws(' ', case when tgtype & 4 > 0 then 'insert' end,
      case when tgtype & 8 > 0 then 'delete' end, case when tgtype & 16 > 0 then 'update' end, case when tgtype & 32 > 0 then 'truncate' end) as verbs
    from pg_trigger join pg_class c on c.oid = tgrelid where not tgisinternal and tgenabled <> 'D'),
  columns as (select relname, attname, typname, typtype, typcategory
    from pg_attribute join pg_class c on c.oid = attrelid join pg_type t on t.oid = atttypid
    where attrelid >= ${userOidMin} and attnum > 0 and relkind in ('r', 'p', 'v', 'm', 'f')),
  trees(name, verbs, col, tree) as (${trees}),
  definitions(name, verbs, col, source) as (
    select name, verbs, col, ${treeAsCode} from trees where tree <> ''
    union all select proname, '', null, source from routines where prorettype <> 'trigger'::regtype
    union all select relname, verbs, null, source from triggers join routines p on p.oid = tgfoid
    union all select oprname, '', null, quote_ident(proname) from pg_operator join routines p on p.oid = oprcode
    union all select proname, '', null, concat_ws(' ', aggtransfn, aggfinalfn) from pg_aggregate join routines p on p.oid = aggfnoid
    union all select relname, 'insert update', null, quote_ident(typname) from columns where typtype = 'd'
    union all select typname, '', null, typbasetype::regtype::text from pg_type where typtype = 'd' and oid >= ${userOidMin}
    union all select relname, '', null, inhrelid::regclass::text from pg_inherits join pg_class c on c.oid = inhparent
    union all select relname, concat_ws(' ', 'truncate', case when confdeltype in ('c', 'n', 'd') then 'delete' end,
        case when confupdtype in ('c', 'n', 'd') then 'update' end), null,
      concat(case when confdeltype in ('n', 'd') then 'update ' end, conrelid::regclass)
    from pg_constraint join pg_class c on c.oid = confrelid
    union all select relname, '', null, null from pg_class
    where relkind = 'f' or relkind = 'v' and relname ~ '^pg_(stat_|statio_|cursors|prepared_|replication_slots)'
    union all select proname, '', null, null from pg_proc
    where oid < ${userOidMin} and proname <> 'clock_timestamp' and case when provolatile = 'v' or proname like 'pg_stat%'
      or proname like '%to_xml%' or proname like 'pg%' and (proallargtypes || prorettype) && ${timeTypes}
      then proname !~ ${timelessFunctions} end
    union all select 'waitstart', '', null, null)
  select json_build_array(
    array(select json_build_array(name, verbs, col, source) from definitions where source is distinct from ''),
    array(select distinct lower(relname) from columns),
    array(select lower(attname) from columns where typcategory not in ('S', 'N', 'B', 'E', 'U') and typname !~ '^_(text|varchar)$'
      union select lower(proname) from routines
      union select lower(typname) from pg_type where typtype in ('d', 'r', 'm')
      union select lower(relname) from pg_class where relkind = 'c'))`;

/** A trigger's statement such as `new.updated_at := now();`. */
const assignment =
  /(?<=(?:;|\bbegin|\bthen|\belse)\s*(?:--.*\s+)?)new\."?(\w+)"?\s*:?=([^;]*(?:now\s*\(|timestamp)[^;]*)(?=;)/gi;

/** Reads the answer to {@link schemaQuery}. */
export function parseSchema(json: string): PostgresSchema {
  const [rows, relations, temporalNames] = JSON.parse(json) as [
    [name: string, verbs: string, column: string | null, source: string | null][],
    string[],
    string[],
  ];
  const definitions = rows.flatMap(([name, verbs, column, source]) => {
    const define = (code: string | undefined, filled?: string | null): PostgresDefinition => ({
      name: name.toLowerCase(),
      verbs,
      words: code === undefined ? undefined : sqlWords(code, 'postgres'),
      ...(filled && { column: filled.toLowerCase() }),
    });
    if (column !== null) return { ...define(source ?? '', column), isDefault: true };
    const assigned = [...(source ?? '').matchAll(assignment)];
    return [
      define(source?.replace(assignment, '')),
      ...assigned.map(([, to, code]) => define(code, to)),
    ];
  });
  return { definitions, relations: new Set(relations), temporalNames: new Set(temporalNames) };
}
