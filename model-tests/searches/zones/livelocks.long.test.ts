import {
  checkSync,
  defaultFairness,
  defineProtocol,
  modelOf,
  role,
  strong,
  weak,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, fromPromise } from 'xstate';
import type { Fairness } from '../../../src/protocol/fairness.ts';
import { ZoneRun } from '../../../src/searches/zones/zone-run.ts';

const { etcdLeader, zooKeeperLeader } = (await import(
  new URL('../../designs/durations/sessions.js', import.meta.url).href
)) as Record<string, Protocol>;

interface Given {
  readonly context: { readonly count: number; readonly since: number };
}

const again = (...actions: unknown[]) => ({ target: 'trying', reenter: true, actions });
const add = (by: number) => assign({ count: ({ context }: Given) => context.count + by });
const stamp = assign({ since: () => Date.now() });
const secondOf = (time: number) => Math.floor(time / 1000);
const doneIf = (test: (context: Given['context']) => boolean) => ({
  guard: ({ context }: Given) => test(context),
  target: 'done',
});
const job = { src: fromPromise(() => Promise.resolve()), onDone: 'done', onError: 'done' };
const ping = emit(({ context }: Given) => ({ type: 'ping', to: 'node', id: context.count }));

interface Setting {
  readonly fairness?: readonly Fairness[];
  readonly sender?: object;
  readonly states?: object;
  readonly declared?: object;
}

/** A node that should get from the given state to `done`. */
function finishing(
  trying: object,
  { fairness = defaultFairness, sender, states, declared }: Setting = {},
): Protocol {
  const delays = { rest: ({ context }: Given) => context.since + 30 - Date.now() };
  const roleOf = (state: object) =>
    role(
      createMachine(
        {
          context: () => ({ count: 0, since: Date.now() }),
          initial: 'trying',
          states: { trying: state, done: {}, ...states },
        } as never,
        { delays } as never,
      ),
      { stimuli: 'on' in state && 'go' in (state.on as object) ? ['go'] : [] } as never,
    );
  return defineProtocol({
    id: 'finishing',
    roles: () => ({ node: roleOf(trying), ...(sender && { sender: roleOf(sender) }) }),
    time: { timeouts: 'timed', tick: 10, delayMax: 1 },
    ...declared,
    properties: ({ eventually }) => ({
      finishes: eventually('the node finishes', (view) => view.process('node').matches('done'), {
        fairness,
      }),
    }),
  });
}

function verdictOf(protocol: Protocol, parameters = {}): string {
  const run = new ZoneRun(modelOf(protocol, { parameters }));
  while (run.work < 7e5 && run.traces.size === 0 && run.advance(1000));
  return run.traces.size > 0 ? 'violated' : run.open.size > 0 ? 'unknown' : 'holds';
}

const also = (one: Fairness) => ({ fairness: [...defaultFairness, one] });
const countingTo = (limit: number) =>
  finishing({ after: { 1000: [doneIf(({ count }) => count === limit), again(add(2))] } });
const pinged = (setting: Setting) =>
  finishing(
    { on: { ping: 'done' } },
    { sender: { after: { 20: again(add(1), ping) } }, ...setting },
  );
const pausing = { faults: { pause: { max: 1, roles: ['node'] } } };
const polling = (...actions: unknown[]) =>
  finishing({
    after: { 100: [doneIf(({ since }) => Date.now() - since > 45_000), again(...actions)] },
  });

describe('Liveness on zones', () => {
  it.each([
    ['a poll that waits for a lease', polling(add(1))],
    [
      'a count up to a far limit',
      finishing({ after: { 1000: [doneIf(({ count }) => count >= 5000), again(add(1))] } }),
    ],
    [
      'messages that pile up until a pause ends',
      pinged({ ...also(weak('resume')), declared: pausing }),
    ],
  ])('is proved for %s', (_, protocol) => {
    expect(verdictOf(protocol)).toBe('holds');
  });

  it.each([
    ['a poll that renews the lease', polling(stamp)],
    ['a count that skips its limit', countingTo(101)],
    [
      'an actor that is always started anew',
      finishing({ invoke: job, after: { 15_000: again(add(1)) } }),
    ],
    [
      'a timer that is always started anew',
      finishing({ after: { 15_000: again(add(1)), 15_010: 'done' } }),
    ],
    ['a pause without an end', pinged({ declared: pausing })],
  ])('has a livelock for %s', (_, protocol) => {
    expect(verdictOf(protocol)).toBe('violated');
  });

  it('is not proved by a timer that always loses a tie', () => {
    const states = { racing: { after: { 20: again(stamp), rest: 'done' } } };
    expect(
      verdictOf(finishing({ after: { 10: 'racing' } }, { ...also(strong('timeout')), states })),
    ).toBe('unknown');
  });

  it.each([
    [
      "a guard that zones can't follow",
      finishing(
        { after: { 1000: again(add(1)) }, on: { go: doneIf(({ count }) => count % 100 === 99) } },
        also(strong('stimulus')),
      ),
    ],
    [
      'the next second',
      finishing(
        {
          after: { 10: again(stamp) },
          on: { go: doneIf(({ since }) => secondOf(Date.now()) > secondOf(since)) },
        },
        also(strong('stimulus')),
      ),
    ],
    [
      'the deadline of an old message',
      pinged({
        fairness: [weak('timeout'), weak('tick')],
        declared: { time: { timeouts: 'timed', tick: 10, delayMax: 100 } },
      }),
    ],
    [
      'a test of bits',
      finishing(
        { after: { 30: again(add(3)) }, on: { go: doneIf(({ count }) => (count & 512) !== 0) } },
        also(strong('stimulus')),
      ),
    ],
    [
      'a timer sees the next second',
      finishing({
        after: {
          10: [doneIf(({ since }) => secondOf(Date.now()) !== secondOf(since)), again(stamp)],
        },
      }),
    ],
  ])('has no cycle that only lasts until %s', (_, protocol) => {
    const run = new ZoneRun(modelOf(protocol));
    while (run.work < 4e5 && run.advance(1000));
    const rounds = [...run.traces.values()].flatMap(({ steps, cycle }) =>
      steps.slice(cycle!.start),
    );
    expect(rounds).toEqual([]);
  });

  it('gives a check a cycle with other ids in each round', () => {
    const { verdict, properties } = checkSync(countingTo(101));
    expect([verdict, properties[0]!.trace?.cycle?.shift]).toEqual(['violated', 'ids']);
  });
});

describe('Sessions on zones', () => {
  it('show a missed event of etcd, and prove its fix', () => {
    expect([false, true].map((fixed) => verdictOf(etcdLeader!, { fixed }))).toEqual([
      'violated',
      'holds',
    ]);
  });

  it('keep the history of etcd if a property reads it', () => {
    expect(verdictOf(etcdLeader!, { fixed: true, historyMax: 5 })).toBe('violated');
  });

  it('of ZooKeeper have an exact limit', () => {
    expect([5999, 6000].map((workMs) => verdictOf(zooKeeperLeader!, { workMs }))).toEqual([
      'holds',
      'violated',
    ]);
  });
});
