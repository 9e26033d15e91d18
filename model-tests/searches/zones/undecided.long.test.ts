import { checkSync, type CheckOptions, type CheckResult, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { modelToCheck } from '../../../src/check/model-to-check.ts';
import { doubtsAbout } from '../../../src/check/doubts.ts';
import { runCheck } from '../../../src/check/plan.ts';
import { runSchedule } from '../../../src/check/schedule/schedule.ts';
import { allStarts } from '../../../src/check/schedule/all-starts.ts';
import { doubtText } from '../../../src/report/text/doubts.ts';
import { stamping } from './small-protocols.ts';

const design = new URL('../../designs/durations/polled-lease.js', import.meta.url).href;
const { polledLease } = (await import(design)) as { polledLease: Protocol };

/** Checks with a small part of the usual work. */
function checkBriefly(protocol: Protocol, own: CheckOptions): CheckResult {
  const options = { ...own };
  const settings = { starts: allStarts, scale: 0.02 };
  return runCheck(modelToCheck(protocol, options), options, {
    search: (model, given) => runSchedule(model, given, settings),
  }) as CheckResult;
}

describe('A model that nothing decides gets one next step, which leads to a proof', () => {
  it.each([
    [
      /`Date.now\(\) % 7`.* with comparisons and added constants alone/,
      { obstacle: 'remainder' },
      { obstacle: 'none' },
    ],
    [
      /needs a fixed name .* Use the same name each time/,
      { obstacle: 'newName' },
      { obstacle: 'sameName' },
    ],
    [/Give the role "client" a count of 2 instead of 9/, { clients: 9 }, { clients: 2 }],
  ])('%s', (advice, before, after) => {
    const result = checkBriefly(polledLease, { parameters: { clients: 2, ...before } });
    expect(result.verdict).toBe('unknown');
    const doubts = doubtsAbout(result).filter(({ kind }) => kind !== 'beyond bound');
    expect(doubts.map(doubtText)).toEqual([expect.stringMatching(advice)]);
    const parameters = { clients: 2, ...after };
    expect(checkSync(polledLease, { parameters }).verdict).toBe('holds');
  });
});

it('A growing list gets no advice that changes the design', () => {
  const result = checkBriefly(polledLease, { parameters: { clients: 2, obstacle: 'list' } });
  const doubts = doubtsAbout(result).filter(({ kind }) => kind === 'undecided');
  expect(result.verdict).toBe('unknown');
  expect(doubts.map(doubtText)).toEqual([
    expect.stringMatching(/`log` of server grows to \d+ entries or more\. To test random runs/),
  ]);
});

it("A finer grid finds a bug in code that zones can't follow", () => {
  const isBad = (age: number) => Math.sqrt(age) > Math.sqrt(200) && Math.sqrt(age) < Math.sqrt(300);
  const result = checkSync(stamping((stamp) => isBad(Date.now() - stamp)));
  expect(result.verdict).toBe('violated');
  expect(doubtsAbout(result).map(({ kind }) => kind)).toContain('finer grid');
});
