/** A check of several properties decides whatever separate checks would. */
import { check, defineProtocol, role, send, type Protocol } from 'faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import type { View } from '../../../src/protocol/view.ts';

/** A writer whose version rises forever, and a cache that copies it. */
const versions: Protocol = defineProtocol({
  id: 'versions',
  roles: () => ({
    store: role(
      createMachine({
        context: { version: 0, cached: 0 },
        on: {
          write: { actions: assign({ version: ({ context }) => context.version + 1 }) },
          refresh: { actions: assign({ cached: ({ context }) => context.version }) },
        },
      }),
      { stimuli: ['write', 'refresh'] },
    ),
  }),
  properties: ({ invariant, reachable, stepInvariant }) => {
    const of = (view: View) => view.process('store').context as { version: number; cached: number };
    return {
      behind: invariant('the cache is never ahead', (view) => of(view).cached <= of(view).version),
      far: reachable('a version is 3', (view) => of(view).version * of(view).version === 9),
      parity: stepInvariant('a write changes the parity', (before, after) => {
        const old = of(before).version;
        const next = of(after).version;
        return old === next || old % 2 !== next % 2;
      }),
    };
  },
});

/** A lease of 10 s that its holder renews in time. */
const lease: Protocol = defineProtocol({
  id: 'lease',
  roles: () => ({
    holder: role(
      createMachine({
        context: () => ({ since: Date.now(), until: Date.now() + 10_000 }),
        initial: 'holding',
        states: {
          holding: {
            after: {
              3000: {
                target: 'holding',
                reenter: true,
                actions: assign({ until: () => Date.now() + 10_000 }),
              },
            },
          },
        },
      }),
    ),
  }),
  time: { timeouts: 'timed', tick: 1000 },
  properties: ({ invariant }) => ({
    valid: invariant('the lease is valid', (view) => {
      const { now, context } = view.process('holder');
      return now < context.until;
    }),
    root: invariant('its age has a root', (view) => {
      const { now, context } = view.process('holder');
      return Math.sqrt(now - context.since) >= 0;
    }),
  }),
});

describe("A property that zones can't represent", () => {
  it.each([
    [versions, { behind: 'holds', far: 'holds' }],
    [versions, { behind: 'holds', parity: 'unknown' }],
    [lease, { valid: 'holds', root: 'unknown' }],
  ])('leaves the proof of another one intact: $id, %$', async (protocol, verdicts) => {
    const { properties, zones } = await check(protocol, { only: Object.keys(verdicts) });
    expect(Object.fromEntries(properties.map(({ name, verdict }) => [name, verdict]))).toEqual(
      verdicts,
    );
    expect(zones?.proved).toEqual([Object.keys(verdicts)[0]]);
  });
});

/** A client that asks forever. The server only handles the first request, so the rest pile up. */
const retrying: Protocol = defineProtocol({
  id: 'retrying',
  roles: () => ({
    client: role(
      createMachine({
        initial: 'asking',
        states: {
          asking: {
            entry: send('server', { type: 'ask' }),
            after: { 1000: { target: 'asking', reenter: true } },
            on: { poll: { actions: send('server', { type: 'poll' }) } },
          },
        },
      }),
    ),
    server: role(
      createMachine({
        initial: 'serving',
        states: { serving: { entry: send('client', { type: 'hello' }) } },
      }),
    ),
  }),
  network: { loss: { max: 1 } },
  properties: ({ alwaysEventually, alwaysReachable, ltl, invariant }) => {
    const asks = (view: View) => view.process('client').matches('asking');
    return {
      alive: alwaysEventually('the client keeps asking', asks),
      next: ltl('it asks again', { formula: '[] (asks -> X asks)', where: { asks } }),
      goal: alwaysReachable('it can ask', asks),
      known: invariant('all messages are known', (view) =>
        view.messages.every(({ type }) => !!type),
      ),
    };
  },
});

describe('A property that notices obsolete messages', () => {
  const verdictOnAlive = async (only: string[]) =>
    (await check(retrying, { only })).properties.find(({ name }) => name === 'alive')!.verdict;

  it.each(['next', 'goal', 'known'])('leaves the proof of another one intact: %s', async (name) => {
    expect(await verdictOnAlive(['alive'])).toBe('holds');
    expect(await verdictOnAlive(['alive', name])).toBe('holds');
  });
});
