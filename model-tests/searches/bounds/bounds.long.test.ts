import {
  check,
  checkJson,
  checkSync,
  checkText,
  defineProtocol,
  mutate,
  plainPalette,
  role,
  walkSync,
  type CheckResult,
  type Protocol,
} from 'faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { faultline } from '../../interfaces/cli/support/faultline.ts';
import { growing } from '../turns/protocols.ts';
import {
  awkwardWait,
  hangingEditor,
  lateSurprise,
  numberedAttempts,
  rally,
  staleCache,
} from './protocols.ts';
import { checkWithoutZones } from '../../support/without-zones.ts';
import { verdictOrOffer } from '../../support/established.ts';

const verdictsOf = ({ properties }: CheckResult) => properties.map(verdictOrOffer);
const doubtsOf = (result: CheckResult) =>
  (checkJson(result, { spec: 'spec', seconds: 0 }).doubts ?? []).map(({ text }) => text).join(' ');
const withOnly = (protocol: Protocol, name: string): Protocol => ({
  ...protocol,
  properties: { [name]: protocol.properties[name]! },
});

async function command(id: string, ...flags: string[]) {
  const { code, stdout, stderr } = await faultline([
    'check',
    `model-tests/searches/bounds/protocols.ts#${id}`,
    ...flags,
  ]);
  return { code, text: (stdout + stderr).replaceAll(/\s+/g, ' ') };
}

describe('A bound that Faultline chooses', () => {
  it.each([false, true])('is never offered for a livelock that counts (clocks: %s)', (clocks) => {
    const result = checkSync(numberedAttempts, { parameters: { clocks } });
    expect(verdictsOf(result)).toEqual(['unknown', 'unknown', 'unknown']);
    for (const { cutOff } of result.properties)
      expect(cutOff!.trace!.steps.map(({ action }) => action.kind)).toContain('drop');
  });

  it.each([
    ['transition', 'beyond the bound took these transitions: on.write[0] of writer'],
    ['premise', 'The premise of fits is never true within the bound'],
  ])('names a %s that only a longer run reaches', (surprise, says) => {
    // Zones would prove the property.
    const result = checkWithoutZones(lateSurprise, { parameters: { surprise } });
    expect(verdictOrOffer(result)).toBe('offered');
    expect(doubtsOf(result)).toContain(says);
  });

  it('finds a violation and an error far beyond the bound', () => {
    const late = (surprise: string) =>
      checkSync(lateSurprise, { parameters: { surprise, at: 1200 }, search: 'auto' });
    expect(late('violation').verdict).toBe('violated');
    expect(() => late('error')).toThrow('overflow');
  });

  it('gives way to a proof if the value has a ceiling', () => {
    const result = checkSync(lateSurprise, {
      parameters: { surprise: 'ceiling', writers: 1, at: 12_000 },
    });
    expect([result.verdict, result.bound]).toEqual(['holds', undefined]);
  });

  it('gives way to a proof if a delay doubles 55 times', () => {
    const client = createMachine({
      context: { delayMs: 1000 },
      on: {
        retry: {
          actions: assign({
            delayMs: ({ context }) => Math.min(2 * context.delayMs, 1000 * 2 ** 55),
          }),
        },
      },
    });
    const roles = () => ({ client: role(client, { count: 4, stimuli: ['retry'] }) });
    const { verdict, distinctStates } = checkSync(defineProtocol({ id: 'backoff', roles }), {
      search: 'auto',
    });
    expect([verdict, distinctStates]).toEqual(['holds', 56 ** 4]);
  });

  it("doesn't pass after an interruption, but says what was completed", async () => {
    const signal = { aborted: false };
    const result = await check(growing, {
      signal,
      onProgress: ({ bound = 0 }) => (signal.aborted ||= bound > 60),
    });
    expect([result.verdict, result.ending]).toEqual(['unknown', 'interrupted']);
    const options = { columns: 400, unicode: true, palette: plainPalette, seconds: 0 };
    expect(checkText(result, options)).toMatch(
      /Every state with up to \d+ × ask for each sender was visited/,
    );
  });
});

describe('eventsMax', () => {
  it('is taken from the command, the options or the protocol, and may be small', async () => {
    // Six counters with a sum of at most 2, or 1.
    const { code, text } = await command('late-surprise', '--events-max', '2', '--json');
    expect([code, (JSON.parse(text) as CheckResult).bound]).toEqual([
      0,
      { counts: 'timeouts and stimuli', max: 2, states: 28, isChosen: false },
    ]);
    const declared = { ...lateSurprise, boundsFor: () => ({ eventsMax: 2 }) };
    expect(checkSync(declared).distinctStates).toBe(28);
    expect(checkSync(declared, { eventsMax: 1 }).distinctStates).toBe(7);
    await expect(check(declared, { symbolic: true })).rejects.toThrow('FL403');
  });

  it.each([-1, 1.5, NaN, '3'])('rejects %s', (eventsMax) => {
    expect(() => checkSync(lateSurprise, { eventsMax: eventsMax as number })).toThrow('FL108');
  });

  it.each(['closes', 'ends'])('finds the hang for "%s" at the first bound that has it', (name) => {
    const protocol = withOnly(hangingEditor, name);
    expect(checkSync(protocol, { eventsMax: 2 }).verdict).toBe('holds in bounds');
    const { properties, distinctStates } = checkSync(protocol, { eventsMax: 1_000_000 });
    expect([properties[0]!.trace?.steps.length, distinctStates]).toEqual([3, 7]);
  });

  it("doesn't count a transition beyond the bound as exercised", () => {
    const isExercised = (eventsMax: number) =>
      checkSync(lateSurprise, {
        parameters: { surprise: 'transition', at: 2 },
        eventsMax,
      }).coverage.items.find(({ name }) => name === 'on.write[0]')?.exercised;
    expect([isExercised(2), isExercised(3)]).toEqual([false, true]);
  });

  it('counts ticks while times age', () => {
    const result = checkSync(numberedAttempts, {
      parameters: { fixed: true, clocks: true },
      eventsMax: 12,
    });
    expect(result).toMatchObject({
      verdict: 'holds in bounds',
      bound: { counts: 'ticks and stimuli', max: 12 },
    });
  });

  it("doesn't pass if a limit ends the search below it", () => {
    const result = checkSync(lateSurprise, { eventsMax: 5, statesMax: 50 });
    expect([result.verdict, result.bound?.max]).toEqual(['unknown', 2]);
  });

  it("ends if the bound can't be completed", () => {
    const result = checkSync(rally, { eventsMax: 3 });
    expect([result.verdict, result.bound?.max]).toEqual(['unknown', 0]);
    expect(doubtsOf(result)).toContain('keeps growing without further timeouts and stimuli');
  });

  it.each(['crowd', 'timers', 'overflow', 'flapping'])('passes no endless wait: %s', (trouble) => {
    const { verdict, properties } = checkSync(awkwardWait, {
      parameters: { trouble },
      eventsMax: 2,
    });
    expect([verdict, properties[0]!.cutOff?.livelock?.rising[0]?.what]).toEqual([
      'unknown',
      'tries of client',
    ]);
  });

  it('bounds the mutants, too', async () => {
    const protocol = { ...withOnly(hangingEditor, 'ends'), boundsFor: () => ({ eventsMax: 2 }) };
    const kinds = (await mutate(protocol)).mutants.map(({ outcome }) => outcome.kind);
    expect(kinds).toContain('caught');
    expect(kinds).not.toContain('cut off');
  });
});

describe('A stopped search', () => {
  const protocol = withOnly(hangingEditor, 'closes');

  it('reports a hang among its states at a limit', () => {
    const { ending, verdict, properties } = checkSync(protocol, { statesMax: 20 });
    expect([ending, verdict, properties[0]!.trace?.steps.length]).toEqual([
      'statesMax',
      'violated',
      3,
    ]);
  });

  it.each([{ search: 'breadth-first' }, { search: 'depth-first' }, { symbolic: true }] as const)(
    'reports it after an interruption, with %o',
    async (options) => {
      const signal = { aborted: false };
      const result = await check(protocol, {
        ...options,
        signal,
        onProgress: ({ distinct, symbolic }) =>
          (signal.aborted ||= 'symbolic' in options ? symbolic !== undefined : distinct > 20),
      });
      expect([result.ending, result.verdict]).toEqual(['interrupted', 'violated']);
    },
  );
});

describe('Real durations', () => {
  it('are outlasted by walks, unless these have a depth', () => {
    expect(walkSync(staleCache).verdict).toBe('violated');
    expect(walkSync(staleCache, { depth: 100 }).verdict).toBe('no violation found');
  });

  it('get no bound suggested that ends before the longest wait', () => {
    const time = { timeouts: 'timed', tick: 50 } as const;
    const options = {
      parameters: { fixed: true },
      time,
      search: 'breadth-first',
      statesMax: 20_000,
    } as const;
    // The timer has 20 ticks.
    expect(checkSync(numberedAttempts, options).growth[0]?.bound).toBe('eventsMax: 24');
  });
});
