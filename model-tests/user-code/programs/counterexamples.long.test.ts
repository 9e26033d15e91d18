import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { LiveWalk } from '../../../src/testing/programs/live-walk.ts';
import { readableData } from '../../../src/testing/programs/messages.ts';
import { modelForRuns } from '../../../src/protocol/model.ts';
import { observer } from '../../../src/protocol/observer.ts';
import { program } from '../../../src/protocol/program.ts';
import { defineProtocol, type Protocol } from '../../../src/protocol/protocol.ts';
import { monitor } from '../../../src/protocol/monitor.ts';
import {
  expectNoViolation,
  type ViolationError,
} from '../../../src/testing/expect-no-violation.ts';

/** The message of the failure on one line, and its page. */
async function failureOf(protocol: Protocol) {
  const error = await expectNoViolation(protocol, { runs: 500, seed: 1 }).catch(
    (one: unknown) => one,
  );
  const { message, file } = error as ViolationError;
  return { text: message.replaceAll(/\s+/g, ' '), page: readFileSync(file, 'utf8') };
}

describe('A counterexample of programs', () => {
  const payer = program(({ observe }) => {
    let amount = 0;
    observe({ type: 'paid', to: 'bank', amount });
    setInterval(() => {
      observe({ type: 'noise' });
      observe({ type: 'paid', to: 'shop', amount: (amount += 1) });
    }, 100);
    return {};
  });
  const roles = () => ({ payer });
  const adding = (sumMax: number) =>
    observer(
      { sum: 0 },
      {
        paid: ({ sum }, { amount }: { amount: number }) =>
          sum + amount <= sumMax && { sum: sum + amount },
      },
    );
  const payments = [
    'The monitor total used these observations:',
    'At the start, payer observes paid(to=bank, amount=0).',
    ...[1, 2, 3, 4].map((n) => `In step ${n}, payer observes paid(to=shop, amount=${n}).`),
  ];

  it('lists each observation that the violated monitor used', async () => {
    const monitors = {
      total: monitor('little is paid', adding(9)),
      other: monitor('noise is allowed', observer({}, { noise: () => ({}) })),
    };
    const { text, page } = await failureOf(defineProtocol({ id: 'pay', roles, monitors }));
    expect(text).toContain(payments.join(' '));
    expect(text).not.toContain('noise');
    expect(page).toContain(payments.join('\n'));
  });

  it('lists those of a monitor that the violated property reads', async () => {
    const protocol = defineProtocol({
      id: 'pay',
      roles,
      monitors: { total: monitor('anything is paid', adding(Infinity)) },
      properties: ({ invariant }) => ({
        little: invariant('little is paid', (view) => view.monitor('total').context.sum !== 10),
      }),
    });
    expect((await failureOf(protocol)).text).toContain(payments.join(' '));
  });

  it('lists those of a monitor that stays hot, and counts the rest of the calm end', async () => {
    const chart = createMachine({
      initial: 'owing',
      states: { owing: { tags: 'hot', on: { paid: 'owing', settled: 'free' } }, free: {} },
    });
    const monitors = { total: monitor('debts are settled', chart) };
    const { text } = await failureOf(defineProtocol({ id: 'pay', roles, monitors }));
    expect(text).toContain(payments.join(' '));
    expect(text).toMatch(/\d+ more follow in the calm end/);
  });

  it.each([
    ['ahead of', '+', 1],
    ['behind', '-', -1],
  ])('says how far a clock is %s the true time', async (side, sign, factor) => {
    const node = program(
      () => (setInterval(() => undefined, 1000), { state: () => ({ now: Date.now() }) }),
      { count: 2 },
    );
    const { text, page } = await failureOf(
      defineProtocol({
        id: 'clocks',
        roles: () => ({ node }),
        time: { timeouts: 'timed', tick: 10, delayMax: 10 },
        faults: { drift: { ticks: 30, processes: ['node1'] } },
        properties: ({ invariant }) => ({
          close: invariant('clocks are close', (view) => {
            const [one, other] = view.all('node').map(({ context }) => context.now);
            return factor * (one! - other!) < 300;
          }),
        }),
      }),
    );
    expect(text).toMatch(new RegExp(`node1 \\${sign}300`));
    for (const shown of [text, page])
      expect(shown).toContain(`the clock of node1 is 300 ms ${side} the true time`);
    expect(page).toMatch(factor > 0 ? 'clock gains 300 ms' : 'clock loses 300 ms');
  });
});

it.each([
  [[[0, 7], 'vote for ann'], '0x0007 vote for ann'],
  [
    [[0x82, 0xa4], 'term', [3, 0xa3], 'who', [0xa5], 'Zoë!', [0xff]],
    '0x82a4 term 0x03a3 who 0xa5 Zoë! 0xff',
  ],
  [[Array<number>(500).fill(0), 'body'], `0x${'00'.repeat(16)}… body`],
  [['+OK\r\n'], '+OK\r\n'],
  [[[1, 0x41, 0xfe, 0x42]], '0x0141fe42'],
])('Bytes are shown with their readable parts: %#', (parts, text) => {
  const bytes = Buffer.concat(parts.map((part) => Buffer.from(part)));
  expect(readableData<unknown>({ bytes, view: new Uint8Array(bytes) })).toEqual({
    bytes: text,
    view: text,
  });
});

describe('A liveness property that no run has judged', () => {
  const node = program(() => {
    let count = 0;
    setInterval(() => (count += 1), 100);
    return { state: () => ({ count }) };
  });

  async function reasonsWith(limit: 'invariant' | 'constraint') {
    const protocol = defineProtocol({
      id: 'counter',
      roles: () => ({ node }),
      constraint: (view) => limit !== 'constraint' || view.process('node').context.count < 2,
      properties: ({ invariant, eventually, leadsTo }) => ({
        small: invariant(
          'it is small',
          (view) => limit !== 'invariant' || view.process('node').context.count < 2,
        ),
        grows: eventually('it grows', (view) => view.process('node').context.count > 5),
        goesOn: leadsTo('it goes on', {
          whenever: (view) => view.process('node').context.count === 1,
          eventually: (view) => view.process('node').context.count > 5,
        }),
      }),
    });
    const options = { hasTime: () => true, shorten: false, repeatText: String };
    const { properties } = await LiveWalk.with(
      modelForRuns(protocol, {}),
      options,
      async (walk) => {
        await walk.runRandomly(1, () => 0.5);
        return walk.finish({ seed: 1, ending: 'stopped' });
      },
    );
    return properties.flatMap(({ why }) => why ?? []);
  }

  it('names the violation that has stopped the runs', async () => {
    const why = 'the runs stopped at a violation of small before it could be judged';
    expect(await reasonsWith('invariant')).toEqual([why, why]);
  });

  it('names the constraint that has stopped the runs', async () => {
    const why: unknown = expect.stringContaining('each run left the constraint');
    expect(await reasonsWith('constraint')).toEqual([why, why]);
  });
});

it.each([
  ['an observer', observer({}, { seen: () => false })],
  ['a chart', createMachine({ tags: 'violation' })],
])('A monitor that is only %s is told to be wrapped', (what, chart) => {
  const define = (seen: unknown) => () =>
    defineProtocol({
      id: 'p',
      roles: () => ({ node: program(() => ({})) }),
      monitors: { seen: seen as never },
    });
  expect(define(chart)).toThrow(
    `The monitor "seen" is ${what}, which must be wrapped in monitor().`,
  );
  expect(define(monitor('nothing is seen', chart))).not.toThrow();
});
