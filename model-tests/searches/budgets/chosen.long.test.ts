import { check, checkSync, type CheckResult } from 'faultline';
import { describe, expect, it } from 'vitest';
import { faultline } from '../../interfaces/cli/support/faultline.ts';
import { drafts, keypads, orders, readings, tickets } from './protocols.ts';

const budgetsIn = ({ properties }: CheckResult) => properties[0]!.scope?.budgets;

async function command(id: string, ...flags: string[]) {
  const spec = `model-tests/searches/budgets/protocols.ts#${id}`;
  const { code, stdout, stderr } = await faultline(['check', spec, ...flags]);
  return { code, stdout, text: (stdout + stderr).replaceAll(/\s+/g, ' ') };
}

describe('Budgets that Faultline chooses', () => {
  it('limit only the source of the growth', () => {
    const result = checkSync(orders);
    expect(result.verdict).toBe('unknown');
    expect(budgetsIn(result)).toEqual({ user: { order: expect.any(Number) } });
    expect(budgetsIn(result)!.user!.order).toBeGreaterThanOrEqual(3);
    expect(result.offer?.acceptWith).toEqual([
      '--budget',
      `user.order=${budgetsIn(result)!.user!.order}`,
    ]);
    expect(result.climbed).not.toHaveLength(0);
  });

  it('limit two sources if one is not enough, with advice that works beside a parameter "budget"', async () => {
    const { code, text } = await command('two-logs');
    expect(code).toBe(3);
    expect(text).toMatch(
      /found no violation with up to (\d+) × \w+ for each node and \1 × \w+ for each node, or in /,
    );
    const advice = /Or pass: (--option:budget \S+ --option:budget \S+=(\d+))/.exec(text)!;
    const accepted = await command('two-logs', ...advice[1]!.split(' '), '--json');
    const max = Number(advice[2]);
    expect(accepted.code).toBe(0);
    expect(budgetsIn(JSON.parse(accepted.stdout) as CheckResult)).toEqual({
      node: { read: max, write: max },
    });
  });

  it('cover every millisecond, and claim nothing about all ids', async () => {
    const { code, text } = await command('tickets');
    expect(code).toBe(3);
    expect(text).toMatch(
      /found no violation at every millisecond, with up to \d+ × upload for each store, or in /,
    );
  });

  it('find a wait that is a millisecond too long', () => {
    expect(checkSync(tickets, { parameters: { validMs: 60_001 } }).verdict).toBe('violated');
  });

  it.each([drafts, keypads])(
    'hide no short run of $id in which one process does all the work',
    (protocol) => {
      expect(checkSync(protocol).verdict).toBe('violated');
    },
  );

  it('leave a bug behind a threshold to the climb', () => {
    const { verdict, searches } = checkSync(orders, {
      parameters: { capacity: 150 },
    });
    expect([verdict, searches!.find(({ name }) => name === 'climb')!.decided]).toEqual([
      'violated',
      ['fits'],
    ]);
  });

  it("aren't offered if the check is interrupted before the climb has ended", async () => {
    const signal = { aborted: false };
    const { verdict, ending, offer } = await check(orders, {
      signal,
      onProgress: ({ budget = 0 }) => (signal.aborted ||= budget > 2),
    });
    expect([verdict, ending, offer]).toEqual(['unknown', 'interrupted', undefined]);
  });
});

describe('The budget of a timer in a timed model', () => {
  it('is raised until it outlasts a short wait', () => {
    expect(budgetsIn(checkSync(readings))!.sensor!['1000']).toBeGreaterThanOrEqual(10);
  });

  it("doesn't pass if it ends all runs before a wait is over", () => {
    const parameters = { alarmMs: 86_400_000, mayRing: false };
    expect(checkSync(readings, { parameters }).verdict).toBe('unknown');
  });
});

describe('--budget', () => {
  it.each(['order=2', 'user.order', 'user.order=many'])('refuses %s', async (value) => {
    const { code, text } = await command('orders', '--budget', value);
    expect([code, text]).toEqual([2, expect.stringContaining('as in writer.begin=3')]);
  });
});
