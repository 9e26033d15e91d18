import { shape, type Shape } from '#faultline/internal';
import { pathIn } from './looks.ts';
import type * as api from './messages.ts';
import { compareTargets, storedText, type Store } from './store.ts';

const { optional, record, refined } = shape;

const part = shape.where(
  'a string that doesn\'t end with "/", or a number',
  (value) => typeof value === 'number' || (typeof value === 'string' && !value.endsWith('/')),
);
const partList = shape.list(part);
const prefix: Shape = {
  says: "a list of the key's parts, such as ['locks', 'a']",
  mistakeIn: (given, path) => {
    const mistake = partList.mistakeIn(given, path);
    const parts = partsText(given);
    if (mistake === undefined || parts === undefined) return mistake;
    return { ...mistake, fix: `write the key as a list of its parts: ${parts}.` };
  },
};
const key = refined(prefix, (parts: api.Key, path) =>
  parts.length > 0 ? undefined : { problem: `an empty "${path}"`, fix: `write ${prefix.says}.` },
);
const lease = shape.either(shape.text, shape.oneOf(null));
const revision = optional(shape.where('a whole number', Number.isInteger));
const call = optional(shape.any);

/**
 * A key as you write it in a request, such as `['lock', 'old']` for `lock/old`. Undefined if the
 * value isn't text.
 */
function partsText(given: unknown): string | undefined {
  const texts: readonly unknown[] = [given].flat();
  if (!texts.every((one) => typeof one === 'string' || typeof one === 'number')) return undefined;
  const parts = texts.flatMap((one) =>
    typeof one === 'number'
      ? String(one)
      : one
          .replace(/\/+$/, '')
          .split('/')
          .map((name) => `'${name.replaceAll(/['\\]/g, '\\$&')}'`),
  );
  return given === '' ? '[]' : `[${parts.join(', ')}]`;
}

/**
 * The fix for `prefix`, which client libraries use for the prefix itself, or for a flag beside the
 * key.
 */
function prefixHint(given: unknown): string {
  if (given === false) return 'leave it out.';
  const parts = partsText(given);
  return parts === undefined
    ? 'leave it out, and write "under" in place of "key".'
    : `write under: ${parts} in its place, which matches whole parts of a key.`;
}

const rangeEndHint = () => 'leave it out. For a prefix, write "under" in place of "key".';

/** The fix for etcd's `TTL`, which is in seconds. */
export function leaseTtlHint(seconds: unknown): string {
  const ms = typeof seconds === 'number' ? `: ${1000 * seconds}` : '';
  return `write ttl${ms} in its place. It is in milliseconds, and etcd's TTL is in seconds.`;
}

/** A record that has exactly one of these fields. */
function withOneOf(names: readonly string[], inner: Shape): Shape {
  return refined(inner, (value: Readonly<Record<string, unknown>>, path) => {
    const given = names.filter((name) => value[name] !== undefined).map((name) => `"${name}"`);
    if (given.length === 1) return undefined;
    const what = given.length === 0 ? `none of ${names.join(', ')}` : given.join(' and ');
    return {
      problem: path === '' ? what : `${what} in "${path}"`,
      fix: `give exactly one of ${names.join(', ')}.`,
    };
  });
}

/** A record about one key or a prefix. */
function ranged(fields: Readonly<Record<string, Shape>>): Shape {
  return withOneOf(
    ['key', 'under'],
    record(
      { key: optional(key), under: optional(prefix), ...fields },
      {
        prefix: prefixHint,
        withPrefix: prefixHint,
        rangeEnd: rangeEndHint,
        range_end: rangeEndHint,
      },
    ),
  );
}

const comparison = refined(
  withOneOf(
    compareTargets,
    ranged({
      result: optional(shape.oneOf('=', '!=', '<', '>')),
      createRevision: revision,
      modRevision: revision,
      version: revision,
      value: optional(shape.any),
      lease: optional(lease),
    }),
  ),
  (given: api.Compare, path) =>
    'lease' in given && given.lease !== undefined && (given.result === '<' || given.result === '>')
      ? { problem: `an order of leases in "${path}"`, fix: 'compare a lease with "=" or "!=".' }
      : undefined,
);

const range = refined(
  ranged({
    sortBy: optional(shape.oneOf('key', 'createRevision', 'modRevision', 'version', 'value')),
    descending: optional(shape.flag),
    limit: optional(shape.whole(0)),
    only: optional(shape.oneOf('first', 'last')),
    minCreateRevision: revision,
    maxCreateRevision: revision,
    minModRevision: revision,
    maxModRevision: revision,
  }),
  ({ only, limit, descending }: api.RangeFilters, path) =>
    only !== undefined && (limit ?? descending) !== undefined
      ? { problem: `"${path}.only" beside "limit" or "descending"`, fix: 'leave out "only".' }
      : undefined,
);

const value = shape.where('any JSON data', (given) => given !== undefined);
const prevKv = optional(shape.flag);
const operations = shape.list(
  shape.tagged('kind', {
    put: record({ key, value, lease: optional(lease), prevKv }),
    delete: ranged({ prevKv }),
    range,
  }),
);

/** The requests that the role of etcd implements. */
export const etcdRequests = {
  txn: record({
    call: { ...value, says: 'a number, which the reply repeats' },
    compare: shape.list(comparison),
    success: operations,
    failure: operations,
  }),
  watch: ranged({
    watch: call,
    startRevision: optional(shape.whole(0)),
    only: optional(shape.oneOf('put', 'delete')),
  }),
  watchCancel: record({ watch: shape.whole(0) }),
  leaseGrant: record(
    {
      call,
      lease: shape.text,
      ttl: optional(shape.whole(1)),
      keepAlive: optional(shape.flag),
    },
    { TTL: leaseTtlHint },
  ),
  leaseKeepAlive: record({ call, lease: shape.text }),
  leaseRevoke: record({ call, lease: shape.text }),
};

type Message = api.Request | api.WatchKey | api.WatchCancel | api.Answer | api.LeaseExists;

/**
 * A message as a command: `put waiters/client1`. A transaction that is being executed also has its
 * result.
 */
export function etcdMessageText(message: Message, replies: readonly Message[]): string | undefined {
  switch (message.type) {
    case 'txn':
      return txnText(message, replies);
    case 'txnResponse': {
      const found = message.found.filter((keys) => keys.length > 0).map(keysText);
      const outcome = message.succeeded ? 'ok' : 'compare failed';
      return found.length === 0
        ? `${outcome}, rev ${message.revision}`
        : `${outcome}: ${found.join('; ')}`;
    }
    case 'watch': {
      const since = message.startRevision > 0 ? ` from rev ${message.startRevision}` : '';
      return `watch ${pathIn(message)}${since}`;
    }
    case 'watchCancel':
      return `cancel watch ${message.watch}`;
    case 'watchResponse':
      return `event: ${message.changes.map(changeText).join(', ')}, rev ${message.revision}`;
    case 'watchCanceled':
      return `watch canceled: compacted to rev ${message.compactRevision}`;
    case 'leaseGrant':
      return `grant lease ${message.lease}${message.ttl === undefined ? '' : ` for ${message.ttl} ms`}`;
    case 'leaseKeepAlive':
      return `keep lease ${message.lease} alive`;
    case 'leaseRevoke':
      return `revoke lease ${message.lease}`;
    default:
      return undefined;
  }
}

function txnText({ compare, success, failure }: api.Txn, replies: readonly Message[]): string {
  const response = replies.find((one) => one.type === 'txnResponse');
  const listText = (operations: readonly api.Operation[], found?: api.TxnResponse['found']) =>
    operations.map((one, at) => operationText(one, found?.[at])).join(', ') || 'nothing';
  const condition = compare.map(comparisonText).join(' and ');
  if (response?.succeeded === false) {
    return `if ${condition}: false${failure.length === 0 ? '' : `, so ${listText(failure, response.found)}`}`;
  }
  const isRefused = replies.some(({ type }) => type === 'leaseNotFound');
  const done = `${listText(success, response?.found)}${isRefused ? ': lease not found' : ''}`;
  return compare.length === 0 ? done : `if ${condition}: ${done}`;
}

function operationText(operation: api.Operation, found: readonly api.KeyValue[] | undefined) {
  const text = `${operation.kind} ${pathIn(operation)}`;
  if (operation.kind !== 'range' || found === undefined) return text;
  return `${text}: ${found.length} ${found.length === 1 ? 'key' : 'keys'}`;
}

function comparisonText(comparison: api.Compare): string {
  const target = compareTargets.find((name) => name in comparison) ?? 'createRevision';
  const fields: Partial<api.KeyValue> = comparison;
  const wanted = storedText(fields[target]);
  return `${target}(${pathIn(comparison)}) ${comparison.result ?? '='} ${wanted}`;
}

/** One key with its value, or the number of keys with their last parts. */
function keysText(keys: readonly api.KeyValue[]): string {
  if (keys.length === 1) return keys.map(keyValueText).join();
  return `${keys.length} keys (${keys.map((one) => one.key.at(-1)).join(', ')})`;
}

function keyValueText(keyValue: api.KeyValue): string {
  return `${pathIn(keyValue)}=${storedText(keyValue.value)}`;
}

function changeText(change: api.Change): string {
  return change.kind === 'put' ? keyValueText(change.keyValue) : `${pathIn(change)} deleted`;
}

/**
 * The changes of the server's context in a trace: those of its keys and leases. The commands imply
 * the others.
 */
export function etcdChangeTexts(name: string, before?: Store, after?: Store): readonly string[] {
  if (name !== 'store' || before === undefined || after === undefined) return [];
  const changes = after.revision > before.revision ? (after.history.at(-1) ?? []) : [];
  const ended = Object.keys(before.leases).filter((one) => !Object.hasOwn(after.leases, one));
  return [
    ...ended.map((one) => `lease ${one} ended`),
    ...changes.map(changeText),
    ...(after.revision === before.revision ? [] : [`rev ${after.revision}`]),
  ];
}
