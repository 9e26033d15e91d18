import { describe, expect, it } from 'vitest';
import type { Protocol } from '../../protocol/protocol.ts';
import type { CheckInput } from '../commands/check-options.ts';
import { clusterOf } from './cluster.ts';
import { withoutPassword } from '../options/options.ts';

function jobOf(options: object, parameters: object = {}) {
  const written = Object.fromEntries(
    Object.entries(options).map(([name, value]) => [name, { name, value: String(value) }]),
  );
  return clusterOf({ options, written } as CheckInput, { parameters } as Protocol);
}

const cluster = 'nats://127.0.0.1:4222';

describe('The job of a command line', () => {
  it('has two shards and one worker by default', () => {
    expect(jobOf({})).toBeUndefined();
    expect(jobOf({ cluster, job: 'night' })).toEqual({
      url: cluster,
      job: 'night',
      shardCount: 2,
      workers: 1,
    });
  });

  it.each([
    [{ shards: 3 }, 'The option "--shards" is for', '--cluster nats://<host>:4222'],
    [{ cluster }, 'The job has no name', 'add --job <name>'],
    [{ cluster, job: 'a b' }, '"a b" can\'t be the name', 'letters, digits'],
    [{ cluster: 'host:4222', job: 'a' }, '"host:4222" is not the address', 'nats://<host>:4222'],
    [{ cluster, job: 'a', workers: 3 }, '"--workers" has the value 3', 'add --shards <n>'],
    [{ cluster, job: 'a', ignored: 'error' }, '"--ignored" has', 'leave out --cluster'],
  ])('is refused with a remedy: %o', (options, problem, fix) => {
    expect(() => jobOf(options)).toThrow(problem);
    expect(() => jobOf(options)).toThrow(fix);
  });

  it('names --cluster-shards to a spec with a parameter called shards', () => {
    const shards = { kind: 'integer' };
    const options = { cluster, job: 'night' };
    expect(() => jobOf({ ...options, workers: 3 }, { shards })).toThrow('add --cluster-shards <n>');
    expect(jobOf({ ...options, clusterShards: 4 }, { shards })?.shardCount).toBe(4);
  });
});

it('prints no password', () => {
  const word = 'tls://raft:s3cret@host:4222';
  expect(withoutPassword(word)).toBe('tls://raft:<password>@host:4222');
  expect(withoutPassword('nats://u:s3/c@ret@host')).toBe('nats://u:<password>@host');
  expect(withoutPassword('--cluster=nats://s3cret@host')).toBe('--cluster=nats://<token>@host');
  expect(['nats://host:4222', 'a@b'].map(withoutPassword)).toEqual(['nats://host:4222', 'a@b']);
});
