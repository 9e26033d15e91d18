// Which commands of Redis depend on its clock. Source: Redis's documentation, "Commands".
import { createHash } from 'node:crypto';
import { commandName, usesOneKey } from './redis-commands.ts';

/** A Redis database with more keys than this isn't scanned for keys with a lifetime (TTL). */
const scannedMax = 20_000;

/**
 * A Lua script that simulates the passing of time by shortening the lifetimes of keys and hash
 * fields. A lifetime that runs out is set to one millisecond, so that the key expires instead of
 * being deleted.
 *
 * The first argument is the time to subtract. The second is all the time skipped so far. Each
 * further argument selects keys: an optional mark, a database number, a space, and either a key or
 * `*` and a prefix, as in `0 lock` or `?0 *`. Keys with the mark `!` or `?` are only inspected. If
 * several arguments select a key, the first counts.
 *
 * It returns the keys that have run out, and the marked keys that have a lifetime. A `?` key that
 * may be overdue is listed again with `~`. A bare `?` means that a database was too large to scan.
 */
export const agingScript = `
local seen, found, ms = {}, {}, tonumber(ARGV[1])
local hasFields = type(redis.pcall('hpttl', 'faultline:none', 'fields', 1, '').err) ~= 'string'
local function age(key, mark)
  local least = math.huge
  local left = redis.call('pttl', key)
  if left > 0 then least = left end
  if left > 0 and mark == '' then redis.call('pexpire', key, math.max(1, left - ms)) end
  if not hasFields or redis.call('type', key).ok ~= 'hash' then return least end
  for _, field in ipairs(redis.call('hkeys', key)) do
    left = redis.call('hpttl', key, 'fields', 1, field)[1]
    if left > 0 then least = math.min(least, left) end
    if left > 0 and mark == '' then redis.call('hpexpire', key, math.max(1, left - ms), 'fields', 1, field) end
  end
  return least
end
for index = 3, #ARGV do
  local mark, database, star, name = string.match(ARGV[index], '^([!?]?)(%d+) (%*?)(.*)$')
  redis.call('select', database)
  if mark == '?' and redis.call('dbsize') > ${scannedMax} then table.insert(found, '?') break end
  local keys = star == '' and { name } or redis.call('keys', string.gsub(name, '%p', '\\\\%0') .. '*')
  for _, key in ipairs(keys) do
    local entry = database .. ' ' .. key
    local least = seen[entry] and math.huge or age(key, mark)
    if least <= ms or (mark ~= '' and least < math.huge) then table.insert(found, mark .. entry) end
    if mark == '?' and least <= tonumber(ARGV[2]) then table.insert(found, '~' .. entry) end
    seen[entry] = true
  end
end
return found`;

const words = (text: string) => new Set(text.split(/\s+/));

/** Commands whose result depends on keys that they don't name. */
const seeingAllKeys = words('keys scan dbsize randomkey sort sort_ro swapdb');

/**
 * Commands that depend on the clock at most through the lifetimes of keys and fields. Once time has
 * been skipped, any other command gets a note in the result.
 */
const timeless =
  words(`append decr decrby delex digest get getdel getex getrange getset incr incrby incrbyfloat lcs mget mset
  msetnx psetex set setex setnx setrange strlen substr bitcount bitfield bitfield_ro bitop bitpos getbit setbit
  copy del exists expire move persist pexpire pttl rename renamenx touch ttl type unlink flushdb flushall
  hdel hexists hexpire hget hgetall hgetdel hgetex hincrby hincrbyfloat hkeys hlen hmget hmset hpersist hpexpire hpttl
  hrandfield hscan hset hsetex hsetnx hstrlen httl hvals
  blmove blmpop blpop brpop brpoplpush lindex linsert llen lmove lmpop lpop lpos lpush lpushx lrange lrem lset ltrim rpop
  rpoplpush rpush rpushx sadd scard sdiff sdiffstore sinter sintercard sinterstore sismember smembers smismember smove spop
  srandmember srem sscan sunion sunionstore bzmpop bzpopmax bzpopmin zadd zcard zcount zdiff zdiffstore zincrby zinter
  zintercard zinterstore zlexcount zmpop zmscore zpopmax zpopmin zrandmember zrange zrangebylex zrangebyscore zrangestore
  zrank zrem zremrangebylex zremrangebyrank zremrangebyscore zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore
  zunion zunionstore pfadd pfcount pfmerge geoadd geodist geohash geopos georadius georadiusbymember geosearch geosearchstore
  xack xackdel xdel xdelex xgroup xlen xrange xread xreadgroup xrevrange xsetid xtrim
  publish spublish pubsub subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe
  multi exec discard watch unwatch wait echo ping select hello auth quit reset readonly config command script function
  eval eval_ro evalsha evalsha_ro fcall fcall_ro ${[...seeingAllKeys].join(' ')}`);

const isAbsolute = (word: string) => /^(?:[ep]xat|absttl)$/i.test(word);

/** Whether a command is known not to read the clock, once `withServerTime` has converted it. */
export function isTimeless(argv: readonly string[]): boolean {
  const name = commandName(argv);
  switch (name) {
    case 'expireat':
    case 'pexpireat':
      return true;
    case 'hgetex':
    case 'hsetex':
    case 'msetex':
      return !argv.some(isAbsolute);
    // With `*`, the server generates the entry's id from its clock.
    case 'xadd':
      return !argv.includes('*');
    // Only the summary form of XPENDING is safe: the other forms report idle times.
    case 'xpending':
      return argv.length === 3;
    case 'xclaim':
    case 'xautoclaim':
      return argv[4] === '0';
    case 'xreadgroup':
      return !argv.slice(4).some((word) => /^claim$/i.test(word));
    case 'client':
      return /^(?:unblock|unpause|setname|tracking|no-.*)$/i.test(argv[1] ?? '');
    default:
      return timeless.has(name) || /^(?:json|bf|cf|cms)\./.test(name);
  }
}

/**
 * How often the server has run commands that may read its clock, from `INFO commandstats`. It
 * counts those of scripts, too.
 */
export function countClockReads(stats: string, countsLifetimes: boolean): string {
  const isTimed = (name: string) =>
    !isTimeless([name, '*']) ||
    name.endsWith('expireat') ||
    (countsLifetimes && name.endsWith('ttl'));
  // Don't count INFO and CLIENT, because drivers and the scheduler send them at any time.
  return [...stats.matchAll(/cmdstat_([^:|]+)\S*?:calls=\d+/g)]
    .flatMap(([count, name]) =>
      isTimed(name!) && name !== 'info' && name !== 'client' ? count : [],
    )
    .join();
}

/** Whether a command runs a script or a function. */
export function isScript(argv: readonly string[]): boolean {
  return /^(?:eval|fcall)/.test(commandName(argv));
}

/**
 * The texts of scripts, by their hashes. A driver sends each text only once, perhaps during an
 * earlier search.
 */
const scripts = new Map<string, string>();

/** Remembers the text of a script, if the command has one. */
export function noteScript(argv: readonly string[]): void {
  const name = commandName(argv);
  const text = /^eval(?:_ro)?$/.test(name) ? argv[1] : name === 'script' ? argv[2] : undefined;
  if (text !== undefined)
    scripts.set(createHash('sha1').update(text, 'latin1').digest('hex'), text);
}

function findScript(argv: readonly string[]): string | undefined {
  return /^eval(?:_ro)?$/.test(commandName(argv)) ? argv[1] : scripts.get(argv[1] ?? '');
}

/**
 * Whether a script may use the clock in a way that the server doesn't count, as with `SET … PXAT`.
 * Without its text, any argument that is a recent date counts.
 */
export function maySetDeadline(argv: readonly string[]): boolean {
  const text = findScript(argv);
  if (argv.some(isAbsolute)) return true;
  if (text !== undefined) return /\b[ep]xat\b|call\(\s*['"]info\b/i.test(text);
  return argv.slice(3).some((word) => /^[12]\d{9}(?:\d{3})?$/.test(word));
}

/**
 * Whether a command is known to use only keys that are among its arguments. For a script, this
 * inspects its text.
 */
export function namesItsKeys(argv: readonly string[]): boolean {
  if (!isScript(argv)) return !seeingAllKeys.has(commandName(argv));
  const text = findScript(argv);
  if (text === undefined) return false;
  const aliases = [
    ...text.matchAll(/(\w+) in i?pairs\(KEYS\)|local (\w+) *= *KEYS\[\w+\] *[;\n]/g),
  ];
  // A Lua variable counts as a declared key if it is only ever assigned from KEYS.
  const variables = aliases
    .map(([, item, local]) => item ?? local!)
    .filter((name, _, all) => {
      const bindings = new RegExp(
        `\\b${name}\\b[\\w, ]*?(?:=(?!=)| in )|function[^)]*\\b${name}\\b`,
        'g',
      );
      return text.match(bindings)?.length === all.filter((other) => other === name).length;
    });
  const key = ['KEYS\\[\\w+\\]', ...variables].join('|');
  const plainCall = new RegExp(
    `\\w+\\.p?call\\(\\s*['"](\\w+)['"]\\s*,\\s*(?:${key})\\s*([,)])`,
    'g',
  );
  const rest = text.replaceAll(plainCall, (call, name: string, end: string) => {
    const command = name.toLowerCase();
    return usesOneKey.test(command) || (end === ')' && !seeingAllKeys.has(command)) ? '' : call;
  });
  return !/\bp?call\b|KEYS\[\w+\] *=(?!=)/.test(rest);
}
