import type { EventData } from '#faultline/internal';
import * as fc from 'fast-check';
import { etcd } from 'faultline/specs/etcd';
import { expect, it } from 'vitest';
import type { Context } from '../../../specs/servers/etcd/server.ts';
import { EtcdService, etcdTtlMs } from './etcd-service.ts';
import { expectSent } from './lockstep.ts';
import { outcomeOf, RoleRunner } from './role-runner.ts';
import { isInstalled } from './server-process.ts';

/** `ETCD_RUNS=30` compares more. */
const runCount = Number(process.env.ETCD_RUNS ?? 1);

const some = (required: object, optional: object = {}) =>
  fc.record(
    { ...required, ...optional },
    { requiredKeys: Object.keys(required) as never[], noNullPrototype: true },
  );
const merged = (...parts: readonly fc.Arbitrary<object>[]) =>
  fc.tuple(...parts).map((all) => Object.assign({}, ...all) as EventData);
const is = fc.constant;

/**
 * At most 12 different keys: etcd's sort keeps ties in the order of their keys only up to that
 * length.
 */
const key = fc.constantFrom(
  ['a'],
  ['ab'],
  ['a', 'b'],
  ['a/b'],
  ['a', 'b', 'c'],
  ['q', 10],
  ['q', '10'],
  ['q', '9'],
  // "-" sorts before "/", and "/" before "2".
  ['q', 'web'],
  ['q', 'web-2'],
  ['q', 'web', 'x'],
  ['q', 'web2'],
  // UTF-8 and UTF-16 order these differently.
  ['q', '\uFF5E'],
  ['q', '\u{1F600}'],
);
const keyRange = fc.oneof(
  some({ key }),
  some({ under: fc.constantFrom([], ['a'], ['a', 'b'], ['a/b'], ['q'], ['q', 1], ['none']) }),
);
const value = fc.constantFrom<unknown>(
  ...[0, 9, 10, -1, 1.5, [1], { owner: 'ada' }],
  ...['', 'ada', 'ada-2', 'Bob', '\uFF5E', '\u{1F600}'],
);
const leaseId = fc.constantFrom('ada', 'bob', 'x', 'y');
const lease = fc.option(leaseId, { freq: 2 });
/**
 * `requestAt` counts a negative revision back from the current one, so that it stays interesting in
 * a long run.
 */
const revision = fc.integer({ min: -6, max: 2 });
const call = fc.nat(3);
const prevKv = fc.boolean();

const comparison = fc.oneof(
  merged(
    keyRange,
    some({}, { result: fc.constantFrom('=', '!=', '<', '>') }),
    fc.oneof(
      some({ createRevision: revision }),
      some({ modRevision: revision }),
      some({ version: fc.nat(2) }),
      some({ value }),
    ),
  ),
  merged(keyRange, some({ lease }, { result: fc.constantFrom('=', '!=') })),
);
const range = merged(
  keyRange,
  some(
    { kind: is('range') },
    { sortBy: fc.constantFrom('key', 'createRevision', 'modRevision', 'version', 'value') },
  ),
  fc.oneof(
    some({}, { limit: fc.nat(2), descending: fc.boolean() }),
    some({ only: fc.constantFrom('first', 'last') }),
  ),
  fc.oneof(
    some({}),
    some({}, { minCreateRevision: revision, maxCreateRevision: revision }),
    some({}, { minModRevision: revision, maxModRevision: revision }),
  ),
);
const operations = fc.array(
  fc.oneof(
    { weight: 4, arbitrary: some({ kind: is('put'), key, value }, { lease, prevKv }) },
    { weight: 1, arbitrary: merged(keyRange, some({ kind: is('delete') }, { prevKv })) },
    { weight: 4, arbitrary: range },
  ),
  { maxLength: 4 },
);
const compare = fc.array(comparison, { maxLength: 2 });
const watch = fc.nat(2);

const request = fc.oneof(
  {
    weight: 16,
    arbitrary: some({ type: is('txn'), call, compare, success: operations, failure: operations }),
  },
  {
    weight: 2,
    arbitrary: merged(
      keyRange,
      some(
        { type: is('watch') },
        { watch, startRevision: revision, only: fc.constantFrom('put', 'delete') },
      ),
    ),
  },
  some({ type: is('watchCancel'), watch }),
  {
    weight: 3,
    arbitrary: some(
      { type: is('leaseGrant'), lease: leaseId },
      { call, ttl: is(7_200_000), keepAlive: fc.boolean() },
    ),
  },
  some({ type: fc.constantFrom('leaseKeepAlive', 'leaseRevoke'), lease: leaseId }, { call }),
  some({ type: fc.constantFrom('timeout', 'expire', 'compact'), index: fc.nat(3) }),
) as fc.Arbitrary<EventData>;

/** A request whose negative revisions are near the current one: -1 is two ahead of it. */
function requestAt(current: number, drawn: EventData): EventData {
  return JSON.parse(JSON.stringify(drawn), (name, given: unknown) =>
    name.endsWith('Revision') && Number(given) < 0
      ? Math.max(0, current + 3 + Number(given))
      : given,
  ) as EventData;
}

it.for(Array.from({ length: runCount }, (_, seed) => seed))(
  'The role of etcd answers random requests like etcd (seed %i)',
  async (seed, { skip }) => {
    skip(!isInstalled('etcd'), 'etcd is not installed');
    const options = {
      leases: ['ada'],
      sessions: ['bob'],
      expiries: 99,
      compactions: 99,
      ttl: etcdTtlMs,
    };
    const model = new RoleRunner(etcd(options));
    const service = await EtcdService.start(['ada', 'bob'], false);
    const path: string[] = [];
    const process = 'etcd';
    const step = async (from: string, message: EventData): Promise<readonly EventData[]> => {
      const { store } = model.context as Context;
      if (message.type === 'timeout') {
        const timer = [...model.timers.keys()][Number(message.index)];
        if (timer === undefined) return [];
        expect(await service.grantedMs(timer.split(' ')[1]!)).toBe(model.timers.get(timer)?.delay);
        await service.take({ kind: 'timeout', process, timer });
        return model.fire(timer);
      }
      if (message.type === 'expire' || message.type === 'compact') {
        const event = { type: message.type, lease: 'ada' };
        // Before 3.4.36, a compaction loses the deletions of its own revision (issue 18089).
        const isCompactable =
          store.compactRevision < store.revision &&
          store.history.at(-1)?.every(({ kind }) => kind === 'put') === true;
        if (!(message.type === 'compact' ? isCompactable : 'ada' in store.leases)) return [];
        await service.take({ kind: 'stimulus', process, event });
        return model.take(event);
      }
      const expected = await outcomeOf(() => model.request(from, message));
      const real = await outcomeOf(() => service.take({ kind: 'deliver', process, from, message }));
      expect(real === 'error', path.at(-1)).toBe(expected === 'error');
      return expected === 'error' ? [] : expected;
    };
    try {
      const requests = await fc.sample(
        fc.noBias(fc.tuple(fc.constantFrom('ada', 'bob'), request)),
        {
          seed,
          numRuns: 250,
        },
      );
      for (const [index, [from, drawn]] of requests.entries()) {
        const message = requestAt((model.context as Context).store.revision, drawn);
        path.push(`${from}: ${JSON.stringify(message)}`);
        await expectSent(service, await step(from, message), path.slice(-5));
        if (index !== 150) continue;
        await service.kill();
        await service.start();
        model.restart();
      }
    } finally {
      await service.stop();
    }
  },
);
