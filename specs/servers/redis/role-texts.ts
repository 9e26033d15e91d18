import type { EventObject } from 'xstate';
import type { RedisHangUp } from './blocking.ts';
import type { RedisEntry, RedisValue } from './commands.ts';
import type { RedisDataset } from './datasets.ts';
import type { RedisCatchUp, RedisFailover } from './failover.ts';
import type { OldPrimary } from './old-primary.ts';
import type { RedisFindPrimary } from './outages.ts';
import type { RedisDisconnect } from './reconnects.ts';
import { redisSentences } from '../../redis-lock/lab/looks.ts';
import type { RedisRequest, RedisResponse } from './role.ts';
import type { Token } from '../../redis-lock/spec.ts';

/** A message as a command, with its result if it is being executed: `GET lock: client1`. */
export function redisMessageText(
  message: RedisRequest | RedisResponse,
  [reply]: readonly RedisResponse[],
): string {
  const result = reply === undefined ? '' : `: ${redisMessageText(reply, [])}`;
  switch (message.type) {
    case 'command':
      return `${message.args.join(' ')}${result}`;
    case 'exec':
      return `${['MULTI', ...message.commands.map((args) => args.join(' ')), 'EXEC'].join('; ')}${result}`;
    case 'eval':
      return `${['EVAL', message.script, ...(message.keys ?? []), ...(message.args ?? [])].join(' ')}${result}`;
    case 'reply':
      return contentText(message.value);
    case 'set':
    case 'compareAndExpire':
      return `${message.type} ${tokenText(message.token)}${message.px === undefined ? '' : ` px ${message.px}`}${result}`;
    case 'ok':
      return `ok, fence ${message.fence}`;
    case 'compareAndDelete':
      return `${message.type} ${tokenText(message.token)}`;
    default:
      return message.type;
  }
}

function tokenText({ client, attempt }: Partial<Token>): string {
  return attempt === undefined ? `${client}` : `${client}#${attempt}`;
}

function contentText(value: RedisValue | RedisEntry['value']): string {
  if (value === null) return 'nil';
  if (typeof value !== 'object') return value === '' ? '""' : String(value);
  if (Array.isArray(value)) return `[${value.map(contentText).join(', ')}]`;
  return `{${Object.entries(value)
    .map((pair) => pair.join(': '))
    .join(', ')}}`;
}

type Keys = RedisDataset['data'];

/**
 * The changes of the lock, of the keys, of the next replica and of an old primary. The commands
 * imply the others.
 */
export function redisChangeTexts(name: string, before: never, after: never): readonly string[] {
  if (name === 'key') return [lockText(after)];
  if (name === 'data') return keyTexts(before, after);
  if (name === 'oldPrimary') return oldPrimaryTexts(before, after);
  return name === 'replicas' ? replicaTexts(before, after) : [];
}

function lockText(holder: Token | null): string {
  return holder ? `lock=${tokenText(holder)}` : 'lock deleted';
}

function keyTexts(before: Keys, after: Keys): readonly string[] {
  const textsIn = (data: Keys = {}) =>
    new Map(Object.entries(data).map(([key, { value }]) => [key, contentText(value)]));
  const was = textsIn(before);
  const is = textsIn(after);
  return [
    ...[...was.keys()].filter((key) => !is.has(key)).map((key) => `${key} deleted`),
    ...[...is].filter(([key, text]) => was.get(key) !== text).map((pair) => pair.join('=')),
  ];
}

function replicaTexts(before: readonly RedisDataset[] = [], after: readonly RedisDataset[] = []) {
  const [was] = before;
  const [is] = after;
  // After a failover, the next replica is another one.
  if (was === undefined || is === undefined || before.length !== after.length) return [];
  return copyTexts('replica', was, is);
}

function oldPrimaryTexts(before?: OldPrimary, after?: OldPrimary): readonly string[] {
  return before && after ? copyTexts('old primary', before.dataset, after.dataset) : [];
}

function copyTexts(name: string, was: RedisDataset, is: RedisDataset): readonly string[] {
  const lock = lockText(was.key) === lockText(is.key) ? [] : [lockText(is.key)];
  return [...lock, ...keyTexts(was.data, is.data)].map((text) => `${name}: ${text}`);
}

interface Step<Event = EventObject> {
  readonly process: string;
  readonly event: Event;
}

/** How the timers of a server without failovers read. */
export const redisTimerSentences = {
  ttl: redisSentences.ttl,
  'blocked *': () => 'a blocking pop times out',
  hangUp: ({ process, event }: Step<RedisHangUp>) =>
    `${process} notices that ${event.client} is gone, and ends its blocking pop`,
  'ttl *': ({ event }: Step) => `${event.type.slice('ttl '.length)} expires`,
};

/** How the timers and stimuli of a server with replicas or snapshots read. */
export const redisCopySentences = {
  save: ({ process }: Step) => `${process} saves a snapshot`,
  'blocked *': redisTimerSentences['blocked *'],
  hangUp: redisTimerSentences.hangUp,
  // The server may have extended or deleted the key, so that it only expires at a replica.
  'ttl*': ({ event }: Step) =>
    `a time to live of ${/ (.*)/s.exec(event.type)?.[1] ?? 'the lock'} ends`,
  catchUp: ({ process, event: { count, popsBehind } }: Step<RedisCatchUp>) => {
    const subject =
      count === 1 ? `${process}'s replica catches` : `${count} replicas of ${process} catch`;
    const pops = popsBehind === 1 ? 'pop' : `${popsBehind} pops`;
    return `${subject} up${popsBehind === 0 ? '' : `, except for the last ${pops}`}`;
  },
  failover: ({ process, event }: Step<RedisFailover>) => {
    const { keys, lock, endsWatches = false, keepsOldPrimary = false } = event;
    const lost = Object.entries(keys).map(([key, kind]) =>
      kind === 'deletion' ? `the deletion of ${key}` : `writes to ${key}`,
    );
    if (lock) lost.push('writes to the lock');
    if (endsWatches) lost.push('its watches');
    const rest = keepsOldPrimary ? ', but the old primary keeps running' : '';
    return `${process} fails over and loses ${lost.join(', ') || 'nothing'}${rest}`;
  },
  promotion: ({ process }: Step) => `${process} fails over to its replica`,
  disconnect: ({ process, event: { client } }: Step<RedisDisconnect>) =>
    `${process} starts to fail over, so ${client ?? 'its next client'} gets no reply`,
  findPrimary: ({ event }: Step<RedisFindPrimary>) => `${event.client} finds the new primary`,
  'reconnect *': () => 'a client library resends a request',
  useOldPrimary: ({ process }: Step) => `the next request goes to the old primary of ${process}`,
};
