import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import type { CheckProgress } from '../../engine/verdict/verdict.ts';
import { modelOf, type Model } from '../../protocol/model.ts';
import { defineProtocol, type Protocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { plainPalette } from '../../report/text-layout.ts';
import { turnLines } from '../../report/text/turns-text.ts';
import { expectHolds } from '../../testing/expect-holds.ts';
import { runSchedule } from './schedule.ts';
import { runCheck } from '../plan.ts';
import { check, checkSync } from '../check.ts';
import { portableStarts } from './portable-starts.ts';
import { only } from './some-searches.fixture.ts';
import type { SearchName } from '../../searches/outcome.ts';
import type { AsyncCheckOptions, CheckOptions } from '../../searches/options.ts';
import type { CheckResult } from '../result.ts';

function inShortTurns(protocol: Protocol, only: readonly SearchName[], options: CheckOptions = {}) {
  return checkInTurns(modelOf(protocol, options), options, { scale: 1e-4, only }) as CheckResult;
}

function textOf(result: CheckResult): string {
  return turnLines(result, { columns: 500, palette: plainPalette }).join('\n');
}

/** Workers that count to a limit, each alone: (limit + 1) ** count states. */
function counting(count: number, limit: number, limitOfFirst = limit) {
  const worker = createMachine({
    types: { input: {} as { limit: number }, context: {} as { limit: number; done: number } },
    context: ({ input }) => ({ ...input, done: 0 }),
    initial: 'working',
    states: {
      working: {
        on: { work: { actions: assign({ done: ({ context }) => context.done + 1 }) } },
        always: { guard: ({ context }) => context.done >= context.limit, target: 'idle' },
      },
      idle: {},
    },
  });
  const input = ({ index }: { index: number }) => ({ limit: index === 0 ? limitOfFirst : limit });
  return { worker: role(worker, { count, input, symmetric: true, stimuli: ['work'] }) };
}

function workers(count: number, limit: number, limitOfFirst?: number): Protocol {
  return defineProtocol({
    id: 'workers',
    roles: () => counting(count, limit, limitOfFirst),
    properties: ({ invariant, eventually }) => ({
      few: invariant(
        'at most all are idle',
        (view) => view.count('worker', (one) => one.matches('idle')) <= count,
      ),
      ends: eventually(
        'all get idle',
        (view) => view.count('worker', (one) => one.matches('idle')) === count,
        {
          fairness: [],
        },
      ),
    }),
    expectations: { ends: 'violated' },
  });
}

/**
 * Five keys are sent at the start. The lock ignores them until it is wound up, so only one that has
 * waited can open it.
 */
function lock(
  windings: number,
  properties: Parameters<typeof defineProtocol>[0]['properties'],
): Protocol {
  const sender = createMachine({ entry: emit({ type: 'key', to: 'lock' }) });
  const chart = createMachine({
    context: { wound: 0 },
    initial: 'shut',
    states: {
      shut: {
        on: {
          wind: {
            guard: ({ context }) => context.wound < windings,
            actions: assign({ wound: ({ context }) => context.wound + 1 }),
          },
          key: { guard: ({ context }) => context.wound === windings, target: 'open' },
        },
      },
      open: {},
    },
  });
  const roles = () => ({
    lock: role(chart, { stimuli: ['wind'] }),
    sender: role(sender, { count: 5 }),
    ...counting(2, 3),
  });
  return defineProtocol({ id: 'lock', roles, properties } as Parameters<typeof defineProtocol>[0]);
}

describe('Inferred obsolete messages', () => {
  it('do not hide a bug that needs a message to wait without an effect', () => {
    const protocol = lock(30, ({ invariant }) => ({
      shut: invariant('it stays shut', (view) => !view.process('lock').matches('open')),
    }));
    for (const only of [['reduced'], ['symmetric']] as const) {
      const { verdict, properties, searches } = inShortTurns(protocol, only);
      expect([verdict, properties[0]!.trace?.steps.length]).toEqual(['violated', 31]);
      expect(searches?.at(-1)).toMatchObject({ name: only[0], decided: ['shut'] });
    }
  });

  it('are dropped once they can never have an effect', () => {
    const protocol = lock(3, ({ invariant }) => ({
      up: invariant('it is up', (view) => view.process('lock').alive),
    }));
    // While it is shut, any keys can be in flight. Once it is open, any but all.
    expect(checkSync(protocol).distinctStates).toBe((4 * 32 + 31) * 16);
    expect(inShortTurns(protocol, ['reduced'])).toMatchObject({
      verdict: 'holds',
      distinctStates: (4 * 32 + 1) * 16,
      obsolete: { kind: 'dropped', messages: 5, isInferred: true },
    });
  });

  it.each([
    ['their type', 'key'],
    ['all messages', undefined],
  ])('stay in flight if a property reads %s', (_what, type) => {
    const protocol = lock(3, ({ reachable }) => ({
      late: reachable('a key is in flight to the open lock', (view) => {
        const messages = type === undefined ? view.messages : view.inFlight(type);
        return view.process('lock').matches('open') && messages.length > 0;
      }),
    }));
    const result = inShortTurns(protocol, ['reduced']);
    expect(result).toMatchObject({ verdict: 'holds', distinctStates: (4 * 32 + 31) * 16 });
  });
});

describe('Searches that take turns', () => {
  it('give the result of the plain search for a small model', () => {
    const auto = checkSync(workers(3, 4), { search: 'auto' });
    const plain = checkSync(workers(3, 4));
    const { model: _model, properties: _properties, ...counts } = plain;
    expect(auto).toMatchObject(counts);
    expect(auto.searches).toBeUndefined();
  });

  it('decide a model that the plain search cannot finish, also in expectHolds', () => {
    const { few } = workers(12, 9).properties;
    const protocol = { ...workers(12, 9), properties: { few: few! }, expectationsFor: () => ({}) };
    const result = expectHolds(protocol, { search: 'auto' });
    expect(result.symbolic?.states).toBe('1000000000000');
    expect(textOf(result)).toMatch(
      /^The symbolic search decided few\. Also tried: the plain search \(/,
    );
  });

  it('leave liveness to another search than the one with symmetry', () => {
    const result = inShortTurns(workers(5, 4), ['symmetric']);
    expect(result.verdict).toBe('holds');
    const [plain, symmetric] = result.searches!;
    expect([plain!.name, symmetric!.name]).toEqual(['plain', 'symmetric']);
    expect(plain!.decided).toContain('ends');
    expect(symmetric!.decided).not.toContain('ends');
  });

  it('go on without a symmetry that is declared wrongly', () => {
    const result = inShortTurns(workers(4, 4, 2), ['symmetric']);
    expect(result).toMatchObject({ verdict: 'holds', distinctStates: 3 * 5 ** 3 });
    expect(textOf(result)).toContain(
      'The search with symmetry gave up. Processes that are declared',
    );
  });

  it('find a deep bug with random walks, and say that there may be a shorter counterexample', () => {
    const protocol = defineProtocol({
      id: 'deep',
      roles: () => counting(8, 9),
      properties: ({ invariant }) => ({
        busy: invariant(
          'some work',
          (view) => view.count('worker', (one) => one.matches('idle')) < 8,
        ),
      }),
    });
    const result = inShortTurns(protocol, ['plain', 'walks']);
    expect(result).toMatchObject({ verdict: 'violated', ending: 'stopped', traces: 'as found' });
    expect(textOf(result)).toContain(
      'The counterexample of busy may not be a shortest one.\nRandom walks decided busy.',
    );
  });

  it('have the same result, whenever they pause', async () => {
    const protocol = lock(30, ({ invariant }) => ({
      up: invariant('it is up', (view) => view.process('lock').alive),
    }));
    const pausingEvery = async (period: number) => {
      let asked = 0;
      const isPauseDue = () => (asked += 1) % period === 0;
      const result = await checkInTurns(modelOf(protocol), { isPauseDue }, { scale: 1e-3 });
      return result.searches;
    };
    const never = await pausingEvery(Infinity);
    expect(never?.length).toBeGreaterThan(3);
    expect([await pausingEvery(1), await pausingEvery(7)]).toEqual([never, never]);
  });

  it('stay within one limit on memory, and end if none fits into it', async () => {
    const bytesMax = 2 ** 21;
    let bytesMost = 0;
    const onProgress = ({ bytes }: { bytes: number }) => (bytesMost = Math.max(bytesMost, bytes));
    const settings = { scale: 1e-3, only: ['plain', 'reduced', 'walks'] } as const;
    const protocol = { ...workers(12, 9), properties: { few: workers(12, 9).properties.few! } };
    const result = await checkInTurns(
      modelOf({ ...protocol, expectationsFor: () => ({}) }),
      { bytesMax, onProgress },
      settings,
    );
    expect(result).toMatchObject({ verdict: 'unknown', ending: 'bytesMax' });
    expect(result.searches?.map(({ name }) => name)).toEqual(['plain', 'reduced', 'walks']);
    expect(bytesMost).toBeLessThanOrEqual(bytesMax);
  });

  it('can be interrupted in any turn', async () => {
    for (const slices of [1, 3, 6, 10, 20]) {
      let count = 0;
      const signal = { aborted: false };
      const onProgress = () => (signal.aborted = (count += 1) >= slices);
      const settings = { scale: 1e-3, only: ['plain', 'reduced', 'symmetric'] } as const;
      const result = await checkInTurns(modelOf(workers(8, 9)), { signal, onProgress }, settings);
      expect(result).toMatchObject({ verdict: 'unknown', ending: 'interrupted' });
    }
  });

  it.each(['interrupted', 'bytesMax'] as const)(
    'keep the safety verdicts of the first symbolic turn if they end as %s during liveness',
    async (ending) => {
      let isInLiveness = false;
      const onProgress = ({ symbolic }: CheckProgress) => {
        isInLiveness ||= symbolic?.property === 'ends';
      };
      const signal = {
        get aborted() {
          return ending === 'interrupted' && isInLiveness;
        },
      };
      const options = { onProgress, signal, isShortOfMemory: () => isInLiveness };
      const settings = { scale: 0.2, only: ['plain', 'symbolic'] } as const;
      const result = await checkInTurns(modelOf(workers(9, 4)), options, settings);
      expect(result.ending).toBe(ending);
      expect(result.properties.map(({ verdict }) => verdict)).toEqual(['holds', 'violated']);
    },
  );

  it('end at a limit on states that the first turn reaches', async () => {
    const result = await check(workers(12, 9), { search: 'auto', statesMax: 100 });
    expect(result).toMatchObject({ ending: 'statesMax', distinctStates: 100 });
  });
});

describe('A goal that reads every process', () => {
  // On sets, the goal would run once for each of the 5 ** 9 = 1 953 125 states.
  it.each([
    { when: 'before the diagrams start', total: 1, runsMax: 100 },
    { when: 'while the diagrams compute it', total: 4, runsMax: 30_000 },
  ])('is left to the plain search if that reaches it $when', async ({ total, runsMax }) => {
    let runs = 0;
    const protocol = defineProtocol({
      id: 'sum',
      roles: () => counting(9, 4),
      properties: ({ invariant, reachable }) => ({
        anything: invariant('anything goes', () => true),
        adds: reachable('the work adds up', (view) => {
          runs += 1;
          if (runs > runsMax) throw new Error('The goal has run too often.');
          return view.all('worker').reduce((sum, { context }) => sum + context.done, 0) === total;
        }),
      }),
    });
    const settings = { scale: 0.01, only: ['plain', 'symbolic'] } as const;
    const result = await checkInTurns(modelOf(protocol), {}, settings);
    expect(result.symbolic?.states).toBe('1953125');
    expect(result.properties[1]!.trace!.steps).toHaveLength(total);
  });
});

function checkInTurns(
  model: Model,
  given: AsyncCheckOptions,
  { scale, only: names }: { scale: number; only?: readonly SearchName[] },
) {
  const options = { ...given, search: 'auto' } as const;
  const settings = {
    scale,
    ...(names ? only(names) : { starts: portableStarts }),
  };
  return runCheck(model, options, { search: () => runSchedule(model, options, settings) });
}
