import { check, checkSync, CheckRun, modelOf, type CheckResult, type Protocol } from 'faultline';
import { expectHolds } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { modelToCheck } from '../../../src/check/model-to-check.ts';
import { runCheck } from '../../../src/check/plan.ts';
import { allStarts } from '../../../src/check/schedule/all-starts.ts';
import { runSchedule } from '../../../src/check/schedule/schedule.ts';
import { rowIds, workLimits } from '../../../src/check/schedule/table.ts';
import type { CheckJson } from '../../../src/report/formats/check-json.ts';
import { faultline } from '../../interfaces/cli/support/faultline.ts';
import { both, deadlines, retries } from './protocols.ts';

const protocols = [retries, deadlines, both];

/** Checks with a small part of the usual work, so that a check without its prover gives up soon. */
function checkWithout(omitted: readonly string[], protocol: Protocol, fixed: boolean): CheckResult {
  const starts = Object.fromEntries(
    Object.entries(allStarts).filter(([id]) => !omitted.includes(id)),
  );
  const options = { parameters: { fixed }, statesMax: 20_000 };
  return runCheck(modelToCheck(protocol, options), options, {
    search: (model, given) => runSchedule(model, given, { starts, scale: 0.02 }),
  }) as CheckResult;
}

describe('A check still works', () => {
  const others = rowIds.filter((id) => id !== 'plain' && id !== 'horizon');

  it.each([...others.map((id) => [[id]]), [others]])('without %s', (omitted) => {
    for (const protocol of protocols) {
      expect(checkWithout(omitted, protocol, false).verdict, protocol.id).toBe('violated');
      expect(checkWithout(omitted, protocol, true).verdict, protocol.id).toMatch(/^holds|unknown/);
    }
  });
});

it.each(protocols)('Every caller has the same result for $id', async (protocol) => {
  const summaryOf = ({ verdict, distinctStates, searches }: CheckResult | CheckJson) => ({
    verdict,
    distinctStates,
    decided: searches?.map(({ name, decided }) => [name, decided]),
  });
  const options = { parameters: { fixed: true } };
  const spec = `model-tests/searches/turns/protocols.ts#${protocol.id}`;
  const { stdout } = await faultline(['check', spec, '--fixed', '--json']);
  const expected = summaryOf(JSON.parse(stdout) as CheckJson);
  expect(expected.verdict).toBe('holds');
  expect(summaryOf(await check(protocol, options))).toEqual(expected);
  expect(summaryOf(checkSync(protocol, options))).toEqual(expected);
  expect(summaryOf(expectHolds(protocol, options))).toEqual(expected);
});

it('CheckRun has the verdicts and the counts of a check with the plain search', () => {
  for (const fixed of [false, true]) {
    const choices = { parameters: { fixed }, time: { horizon: 8 } };
    const run = new CheckRun(modelOf(deadlines, choices));
    while (run.advance(1000));
    const { verdict, distinctStates } = checkSync(deadlines, {
      ...choices,
      search: 'breadth-first',
    });
    expect(run.result()).toMatchObject({ verdict, distinctStates });
  }
});

it('The schedule has at most 15 limits on work', () => {
  expect(Object.keys(workLimits).length).toBeLessThanOrEqual(15);
});
