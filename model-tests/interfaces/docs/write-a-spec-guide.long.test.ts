import { check } from '#faultline';
import { describe, expect, it } from 'vitest';
import { readPage } from '../../support/page-files.ts';
import { blockWith, protocolIn } from './spec-fragments.ts';

const guide = readPage('docs/guide/write-a-spec.md');

describe('The guide to specs', () => {
  it('declares a size, and a mutation that breaks the fenced lock', async () => {
    const fenced = blockWith(readPage('docs/guide/first-protocol.md'), '// fenced.ts')
      .replace('roles: () =>', `${blockWith(guide, 'gullible')} roles: ({ clients }) =>`)
      .replace('count: 2', 'count: clients');
    const options = { size: 'tiny', mutation: 'gullible' };
    const [fencing] = (await check(await protocolIn(fenced), options)).properties;
    expect([fencing?.name, fencing?.verdict]).toEqual(['fencing', 'violated']);
  });

  it('declares the answers of an actor, and quotes the step of a counterexample', async () => {
    const login = await protocolIn(`
      const client = setup({ actors: { fetchUser: fromPromise(async () => null) } }).createMachine({
        initial: 'idle',
        states: {
          idle: { on: { start: 'loading' } },
          loading: { invoke: { src: 'fetchUser', onDone: 'idle', onError: 'failed' } },
          failed: {},
        },
      });
      defineProtocol({
        id: 'login',
        roles: () => ({ ${blockWith(guide, 'fetchUser')} }),
        properties: ({ invariant }) => ({
          loads: invariant('it loads', (view) => !view.process('client').matches('failed')),
        }),
      });`);
    const [loads] = (await check(login)).properties;
    const failure = 'fetchUser fails with "offline"';
    expect(loads?.trace?.steps.map(({ label }) => label)).toEqual([
      'stimulus start at client',
      `${failure} at client`,
    ]);
    expect(guide).toContain(failure);
  });
});
