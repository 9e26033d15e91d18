/** A check of several properties decides whatever separate checks would. */
import { check, defineProtocol, role, type Protocol } from 'faultline';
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
