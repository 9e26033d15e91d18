import {
  check,
  checkSync,
  checkText,
  defineProtocol,
  modelOf,
  monitor,
  observer,
  role,
  send,
  type Protocol,
} from '#faultline';
import { redis } from 'faultline/specs/redis';
import { expectHolds } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import type { CheckProgress } from '../../../src/engine/verdict/verdict.ts';
import { plainPalette } from '../../../src/report/text-layout.ts';
import type { Unsupported } from '../../../src/searches/zones/cases.ts';
import { ZoneRun } from '../../../src/searches/zones/zone-run.ts';
import { leaderElection } from '../../../specs/examples/leader-election.ts';
import { counting, stamping } from './small-protocols.ts';
import { verdictOrOffer } from '../../support/established.ts';
import { designPath } from '../../support/design-path.ts';

const load = async <Exports>(path: string) =>
  (await import(new URL(path, import.meta.url).href)) as Exports;
type Uses = Readonly<Record<string, (count: number) => unknown>>;
const { followedUses, refusedUses, outerData } = await load<{
  followedUses: Uses;
  refusedUses: Uses;
  outerData: object;
}>('uses.js');
const designOf = async (name: string) =>
  Object.values(await load<Record<string, Protocol>>(`../../../${designPath(`${name}.ts`)}`)).find(
    ({ kind }) => kind === 'protocol',
  )!;

/** Runs zones alone, until all properties are decided or one has a trace. */
function zonesOf(protocol: Protocol, parameters = {}): ZoneRun {
  const run = new ZoneRun(modelOf(protocol, { parameters }));
  while (run.open.size > 0 && run.traces.size === 0 && run.work < 2e7 && run.advance(1000));
  return run;
}

const isAged = (from: number, until: number) => (stamp: number) =>
  Date.now() - stamp > from && Date.now() - stamp < until;
const textOf = (result: Parameters<typeof checkText>[0]) =>
  checkText(result, { columns: 400, unicode: true, palette: plainPalette, seconds: 1 });

describe('Code that looks at a counter', () => {
  it.each(Object.entries(followedUses))('is followed through %s', (_, isBad) => {
    const { traces, steps } = zonesOf(counting(isBad));
    expect(traces.get('safe')?.steps.at(-1)!.state.processes[0]!.context).toEqual({ count: 77 });
    expect(steps.fields.counterNames).toEqual(['count']);
    expect([...zonesOf(counting((count) => isBad(count) && count < 77)).proved]).toEqual(['safe']);
  });

  it.each(Object.entries(refusedUses))('gets no proof with %s', (_, isBad) => {
    const { proved, obstacle } = zonesOf(counting(isBad));
    expect([...proved]).toEqual([]);
    expect((obstacle as Unsupported).why).toMatch(/ in (uses|mod)\.js:\d+ /);
    expect(outerData).toEqual({ highest: 0, ids: [1, 2, 3] });
  });

  it('may compute with a number that is bounded', () => {
    const chart = createMachine({
      context: { id: 0, tries: 0 },
      on: {
        retry: {
          actions: assign(({ context: { id, tries } }) => ({ id: id + 1, tries: (tries + 1) % 7 })),
        },
      },
    });
    const run = zonesOf(
      defineProtocol({
        id: 'backoff',
        roles: () => ({ node: role(chart, { stimuli: ['retry'] }) }),
        properties: ({ invariant }) => ({
          short: invariant(
            'waits are short',
            (view) => 2 ** view.process('node').context.tries <= 64,
          ),
        }),
      }),
    );
    expect([[...run.proved], run.steps.fields.counterNames, run.store.count]).toEqual([
      ['short'],
      ['id'],
      7,
    ]);
  });
});

describe('A design with real durations and ids', () => {
  it('is proved in a test', () => {
    const result = expectHolds(leaderElection, { parameters: { fixed: true } });
    expect(result).toMatchObject({
      verdict: 'holds',
      zones: { proved: ['oneLeader'], counters: ['resourceVersion'] },
    });
    expect(textOf(result)).toContain('Holds at every millisecond and for every resourceVersion.');
    expect(result.zones!.count).toBe(641);
  });

  it('has an exact limit between two ticks', () => {
    const verdictAt = (renewDeadline: number) =>
      checkSync(leaderElection, { parameters: { fixed: true, renewDeadline } }).verdict;
    expect([13_999, 14_001].map(verdictAt)).toEqual(['holds', 'violated']);
    expect(zonesOf(leaderElection, { fixed: true, renewDeadline: 14_000 }).traces.size).toBe(1);
  });

  it.each(['jobs', 'sync', 'ricart-agrawala'])(
    'has its bug found and its fix proved: %s',
    async (name) => {
      const design = await designOf(`growing/${name}`);
      expect([zonesOf(design).traces.size, zonesOf(design, { fixed: true }).proved.size]).toEqual([
        1, 2,
      ]);
    },
  );

  it('waits for a lease in one step', async () => {
    const [trace] = zonesOf(await designOf('durations/short-poll-long-lease')).traces.values();
    expect(trace!.steps).toHaveLength(8);
    expect(trace!.steps.map(({ label }) => label)).toContain('45000 ms pass');
  });

  it('can take its tokens from Redis', () => {
    const client = createMachine({
      entry: send('redis', { type: 'command', args: ['INCR', 'token'] }),
      on: {
        reply: {
          actions: [
            emit(({ event }) => ({ type: 'got', token: (event as { value?: number }).value })),
            send('redis', { type: 'command', args: ['INCR', 'token'] }),
          ],
        },
      },
    });
    const rising = observer(
      { last: 0 },
      { got: ({ last }, { token }: { token: number }) => token > last && { last: token } },
    );
    const tokens = (count: number) =>
      defineProtocol({
        id: 'tokens',
        roles: () => ({ redis: redis(), client: role(client, { count }) }),
        monitors: { rising: monitor('tokens arrive in order', rising) },
      });
    expect([[...zonesOf(tokens(1)).proved], [...zonesOf(tokens(2)).traces.keys()]]).toEqual([
      ['rising'],
      ['rising'],
    ]);
  });
});

describe('A narrow window of ages', () => {
  it.each([
    [46_300, 47_000, '46400 ms pass'],
    [46_310, 46_340, '46320 ms pass'],
    [86_400_000, 86_400_002, '86400001 ms pass'],
  ])('is found between %i and %i ms, at a round time', (from, until, wait) => {
    const { verdict, properties } = checkSync(stamping(isAged(from, until)));
    expect([verdict, properties[0]!.trace!.steps.map(({ label }) => label)]).toEqual([
      'violated',
      [wait, 'stimulus test at node'],
    ]);
  });

  it('is proved empty', () => {
    expect(checkSync(stamping(isAged(46_300, 46_301)))).toMatchObject({
      properties: [{ verdict: 'holds' }],
      zones: { count: 1 },
    });
  });

  it('is found for liveness and with drift', () => {
    const window = isAged(46_300, 47_000);
    expect(checkSync(stamping(window, 'liveness')).verdict).toBe('violated');
    expect(checkSync(stamping(window), { faults: { drift: { ticks: 1, max: 1 } } }).verdict).toBe(
      'violated',
    );
  });

  it.each(['safety', 'liveness'] as const)(
    'lets no %s property pass if the check is interrupted',
    async (kind) => {
      const stop = new AbortController();
      const onProgress = ({ search }: CheckProgress) => search === 'zones' && stop.abort();
      const { verdict } = await check(stamping(isAged(46_300, 47_000), kind), {
        onProgress,
        signal: stop.signal,
      });
      expect(verdict).toBe('unknown');
    },
  );

  it('shows an error in it with its run', () => {
    const throwing = stamping(
      (stamp) => isAged(46_300, 46_400)(stamp) && (JSON.parse('?') as boolean),
    );
    expect(() => checkSync(throwing)).toThrow(
      expect.objectContaining({ code: 'FL203', trace: expect.anything() }),
    );
  });
});

describe('A check without a proof', () => {
  it('names the line, and keeps the verdict of the other searches', () => {
    const result = checkSync(stamping((stamp) => (Date.now() - stamp) % 7 === 8));
    expect(verdictOrOffer(result)).toBe('offered');
    expect(textOf(result)).toMatch(
      /Zones prove nothing, because `\(Date.now\(\) - stamp\) % 7` in zones.long.test.ts:\d+ computes with a time\./,
    );
  });

  it('refuses a delay between two ticks', () => {
    const options = {
      parameters: { renewDeadline: 13_999, fixed: true },
      depthMax: 1000,
    };
    expect(() => checkSync(leaderElection, options)).toThrow(
      /FL213.*A proof needs no tick, but the check has a bound/,
    );
  });

  it('blames the limit that has stopped zones, even if only a later search meets such a delay', () => {
    const options = { parameters: { renewDeadline: 13_999, fixed: true }, statesMax: 10 };
    expect(checkSync(leaderElection, options)).toMatchObject({
      verdict: 'unknown',
      ending: 'statesMax',
    });
  });

  it.each([
    ['interrupted', 'signal'],
    ['bytesMax', 'memory'],
  ])('ends as %s while zones run', async (ending, cause) => {
    const stop = new AbortController();
    const result = await check(leaderElection, {
      parameters: { fixed: true },
      onProgress: ({ search }) => search === 'zones' && stop.abort(),
      ...(cause === 'signal'
        ? { signal: stop.signal }
        : { isShortOfMemory: () => stop.signal.aborted }),
    });
    expect([result.verdict, result.ending]).toEqual(['unknown', ending]);
  });
});
