import { runInNewContext } from 'node:vm';
import {
  check,
  checkText,
  defineProtocol,
  plainPalette,
  propertiesFor,
  role,
  type CheckResult,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { exitCodeOf } from '../../src/cli/options/options.ts';
import type { View } from '../../src/protocol/view.ts';
import { bugs } from '../searches/covering/bugs.ts';
import { everySpec } from '../support/every-spec.ts';
import { breakingIf, lateBugs, lateRetry, namedByTime, stamped, timed } from './late-bugs.ts';
import { checkWithoutZones } from '../support/without-zones.ts';
import type { AsyncCheckOptions } from '../../src/searches/options.ts';
import { verdictOrOffer } from '../support/established.ts';

/** A test that is false for its first calls, and then stays true. */
function after(calls: number): () => boolean {
  return () => (calls -= 1) < 0;
}

function signalOf(isAborted: () => boolean) {
  return Object.defineProperty({ aborted: false }, 'aborted', { get: isAborted });
}

/** Each way to cut a check short. With a higher number, the check gets further. */
const limits: Record<string, (far: number) => AsyncCheckOptions> = {
  interruption: (far) => ({ signal: signalOf(after(far)) }),
  time: (far) => ({ isOutOfTime: after(far) }),
  heap: (far) => ({ isShortOfMemory: after(far) }),
  states: (far) => ({ statesMax: 10 * far }),
  memory: (far) => ({ bytesMax: 2 ** 18 * far }),
};

/** Raises each limit until the check finds the violation. Before that, it must never pass. */
async function expectNoPass(
  protocol: Protocol,
  options: AsyncCheckOptions,
  fars: readonly number[],
  names = Object.keys(limits),
) {
  for (const name of names) {
    for (const far of fars) {
      const result = await check(protocol, { ...options, ...limits[name]!(far) });
      const isInterrupted = name === 'interruption';
      const ofVerdict = result.verdict === 'violated' ? 1 : 3;
      // The violation may be found before the interruption.
      const expected = isInterrupted ? [130, ...(ofVerdict === 1 ? [1] : [])] : [ofVerdict];
      expect.soft(result.verdict, `${name} ${far}`).toMatch(/violated|unknown/);
      expect.soft(expected, `${name} ${far}`).toContain(exitCodeOf(result));
      if (result.verdict === 'violated') break;
    }
  }
}

describe('No limit turns a violation into a pass', () => {
  for (const [needs, protocol] of Object.entries(lateBugs)) {
    it(`if it needs ${needs}`, async () => {
      expect((await check(protocol)).verdict).toBe('violated');
      await expectNoPass(protocol, {}, [1, 2, 4, 8, 16, 32, 64, 128]);
    });
  }

  it.each(bugs)('in $title', ({ protocol, options }) =>
    expectNoPass(protocol, { ...options }, [2, 20]),
  );

  // The mutations take the limits in turn, so each limit meets about sixty of them.
  const names = Object.keys(limits);
  const mutations = everySpec
    .flatMap((protocol) =>
      Object.keys(protocol.mutations).map((mutation) => ({ protocol, mutation })),
    )
    .map((one, index) => ({ ...one, limit: names[index % names.length]! }));
  it.each(mutations)('in $protocol.id, $mutation, by $limit', ({ protocol, mutation, limit }) =>
    expectNoPass(protocol, { mutation }, [2], [limit]),
  );
});

describe('A default horizon', () => {
  const textOf = (result: CheckResult) =>
    checkText(result, { columns: 1000, unicode: true, palette: plainPalette, seconds: 0 });
  const isOverdue = (view: View) => view.now - Number(view.process('p').context.since) >= 300_000;
  const waiting = (target: string) => ({ after: { 60_000: target } });
  const other = namedByTime;

  it.each([
    [
      'The comparison in the step "stimulus look at p" waits for 300 ticks',
      timed({ p: breakingIf((ms) => ms >= 300_000), other }),
    ],
    [
      'The property fine waits for 300 ticks',
      timed({ p: stamped({ first: {} }), other }, isOverdue),
    ],
  ])('passes nothing if a wait outlasts it: %s', async (says, protocol) => {
    // Otherwise, random runs find the violation.
    const result = checkWithoutZones(protocol, { search: 'breadth-first' }, ['climb']);
    expect([result.verdict, result.properties[0]!.verdict]).toEqual(['unknown', 'unknown']);
    expect(textOf(result)).toContain(says);
    const advised = Number(/--horizon to (\d+)/.exec(textOf(result))![1]);
    const verdictAt = async (horizon: number) =>
      (await check(protocol, { time: { horizon } })).verdict;
    expect([await verdictAt(8), await verdictAt(advised)]).toEqual(['holds in bounds', 'violated']);
  });

  it('passes nothing if two waits in a row outlast it', async () => {
    const protocol = timed({
      p: stamped({ first: waiting('second'), second: waiting('broken') }),
      other,
    });
    const result = checkWithoutZones(protocol, { search: 'breadth-first' }, ['climb']);
    expect([result.verdict, result.offer?.acceptWith]).toEqual(['unknown', ['--horizon', '100']]);
    expect(textOf(result)).toContain('p: state broken, transition second.after.60000');
    expect((await check(protocol, { time: { horizon: 120 } })).verdict).toBe('violated');
  });

  it('is outlasted by walks', async () => {
    const protocol = timed({ p: breakingIf((ms) => ms >= 300_000), other });
    expect((await check(protocol)).verdict).toBe('violated');
  });

  it('passes if a bound of the user ends every run before it', async () => {
    const protocol = timed({ p: breakingIf((ms) => ms >= 86_400_000), other });
    expect((await check(protocol, { depthMax: 5 })).verdict).toBe('holds in bounds');
  });

  it('passes no property beside a violated one', () => {
    const late = timed({ p: breakingIf((ms) => ms >= 86_400_000), other });
    const early = propertiesFor().invariant('never', () => false);
    const protocol = { ...late, properties: { ...late.properties, early } } as Protocol;
    const { properties } = checkWithoutZones(protocol, {
      keepGoing: true,
      search: 'breadth-first',
    });
    expect(properties.map(({ verdict }) => verdict)).toEqual(['unknown', 'violated']);
  });

  it.each([2, 7, 60, 3600])('does not take a period of %i ticks for a wait', async (ticks) => {
    const isOn = () => (Date.now() / 1000) % ticks < ticks / 2;
    const protocol = timed({ p: breakingIf(isOn) }, () => false);
    const result = await check(protocol, { statesMax: 1000 });
    expect(verdictOrOffer(result)).toBe('offered');
    expect(textOf(result)).not.toContain('waits for');
  });

  it.each([12, 20])('is not needed for %i retries', async (tries) => {
    const { verdict, aging } = await check(lateRetry(tries, 110));
    expect([verdict, aging?.why]).toEqual(['violated', undefined]);
  });
});

describe('A check that is stopped between two searches has no pass', () => {
  const retrying = createMachine({
    context: { attempts: 0 },
    initial: 'trying',
    states: {
      trying: {
        after: {
          1000: {
            target: 'trying',
            reenter: true,
            actions: assign({ attempts: ({ context }) => context.attempts + 1 }),
          },
        },
      },
      done: {},
    },
  });
  const livelock = defineProtocol({
    id: 'livelock',
    roles: () => ({ client: role(retrying) }),
    properties: ({ eventually }) => ({
      ends: eventually('it ends', (view) => view.process('client').matches('done')),
    }),
  });
  const narrowWindow = defineProtocol({
    id: 'window',
    roles: () => ({
      door: role(
        createMachine({
          initial: 'shut',
          states: {
            shut: { on: { push: { guard: () => Date.now() % 1000 === 500, target: 'open' } } },
            open: {},
          },
        }),
        { stimuli: ['push'] },
      ),
    }),
    time: { timeouts: 'timed', tick: 1000 },
    properties: ({ invariant }) => ({
      shut: invariant('it stays shut', (view) => view.process('door').matches('shut')),
    }),
  });

  it.each([
    ['the climb has found a livelock beyond the bound', livelock, { eventsMax: 3 }],
    ['a step between two ticks was tried', narrowWindow, { sampledAfterMs: 2000 }],
  ])('before %s', async (_, protocol, options) => {
    for (let calls = 1, isCut = true; isCut && calls < 150; calls += 1) {
      const { verdict, ending } = await check(protocol, { ...options, isTimeUp: after(calls) });
      expect(verdict, `after ${calls} calls`).toMatch(/unknown|violated/);
      isCut = ending === 'interrupted';
    }
  });
});

it('A saved clock never passes, wherever memory runs out', async () => {
  // The test helpers have replaced this file's `Date` already.
  const { now } = runInNewContext('Date') as DateConstructor;
  const counter = createMachine({
    context: { count: 0, isLate: false },
    on: {
      add: {
        guard: ({ context }) => context.count < 300,
        actions: assign({ count: ({ context }) => context.count + 1 }),
      },
      look: {
        guard: ({ context }) => context.count === 300 && now() < 0,
        actions: assign({ isLate: true }),
      },
    },
  });
  const protocol = defineProtocol({
    id: 'saved',
    roles: () => ({ counter: role(counter, { stimuli: ['add', 'look'] }) }),
    time: { timeouts: 'timed', tick: 1000 },
    properties: ({ invariant }) => ({
      early: invariant('it is early', (view) => !view.process('counter').context.isLate),
    }),
  });
  const answers = new Set<string>();
  for (let calls = 1; !answers.has('FL206') && calls < 1000; calls = Math.ceil(1.3 * calls)) {
    const options = { search: 'breadth-first', isShortOfMemory: after(calls) } as const;
    const answer = await check(protocol, options).then(
      ({ verdict }) => verdict,
      ({ code }) => String(code),
    );
    answers.add(answer);
  }
  expect([...answers]).toEqual(['unknown', 'FL206']);
});
