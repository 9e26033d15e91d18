import { FaultlineError } from '#faultline';
import { requireShape } from '#faultline/internal';
import { dataCommand, type Keyspace, type RedisArgs, type RedisValue } from './commands.ts';

/**
 * Stands for a Lua script. `call` executes a command, `call.keys` is `KEYS`, and `args` is `ARGV`.
 * It must be pure, like a guard.
 */
export type RedisScript = (
  call: ((...args: RedisArgs) => RedisValue) & { readonly keys: readonly string[] },
  ...args: string[]
) => RedisScriptResult;

/**
 * A value that a script can return. `undefined` stands for Lua's `nil`. `null` stands for Lua's
 * `false`, because `redis.call` returns `false` for a missing key.
 */
export type RedisScriptResult =
  | string
  | number
  | boolean
  | null
  | undefined
  | { readonly ok: string }
  | readonly RedisScriptResult[];

/**
 * Runs a script, and converts its result to a reply.
 *
 * @throws FaultlineError `FL108` for an invalid command, `FL203` for a result that has no
 *   equivalent in Redis.
 */
export function runRedisScript(
  scripts: Readonly<Record<string, RedisScript>>,
  request: { readonly script: string; readonly keys?: RedisArgs; readonly args?: RedisArgs },
  keyspace: Keyspace,
): RedisValue {
  const { script: name, keys = [], args = [] } = request;
  const call = (...command: RedisArgs) => {
    requireShape(`The script "${name}" calls Redis`, command, dataCommand);
    return keyspace.execute(command.map(toArgument));
  };
  const result = scripts[name]?.(
    Object.assign(call, { keys: keys.map(String) }),
    ...args.map(String),
  );
  return toReply(result, name);
}

/**
 * Since 7.2, Redis writes a very small or large number with more than six decimals like
 * `3.3333333333333335e+4`.
 */
function toArgument(word: string | number): string {
  if (typeof word === 'string') return word;
  const exponent = Number(word.toExponential().split('e')[1]);
  const hasExponent = Math.abs(exponent) >= 4 && Number(word.toFixed(6)) !== word;
  return hasExponent ? word.toExponential() : String(word);
}

/** Source: Redis 2025, "Redis Lua API reference", section "Lua to RESP2 type conversion". */
function toReply(value: unknown, script: string): RedisValue {
  if (value === undefined || value === null || value === false) return null;
  if (value === true) return 1;
  if (typeof value === 'string') return value;
  if (typeof value === 'number') {
    // Adding 0 turns -0 into 0.
    if (Math.abs(value) < 2 ** 63) return Math.trunc(value) + 0;
    throw badResult(script, `${value}, which is not a 64-bit integer`, 'return it as a string.');
  }
  if (Array.isArray(value)) {
    const end = value.findIndex((item) => item === undefined);
    return value.slice(0, end < 0 ? undefined : end).map((item) => toReply(item, script));
  }
  const { ok, err }: { readonly ok?: unknown; readonly err?: unknown } = value;
  if (typeof err === 'string') {
    throw badResult(script, `the error "${err}"`, 'return a value that the client can test for.');
  }
  if (typeof ok === 'string') return ok;
  const kind = value instanceof Promise ? 'promise' : typeof value;
  throw badResult(
    script,
    kind === 'object' ? 'an object, whose fields Redis would drop' : `a ${kind}`,
    'return a string, a number, a boolean, null, or a list of these.',
  );
}

function badResult(script: string, result: string, fix: string): FaultlineError {
  return new FaultlineError('FL203', `The script "${script}" returns ${result}.`, fix);
}
