import {
  check,
  mutate,
  propertiesFor,
  replayTrace,
  traceToJson,
  type CheckOptions,
  type Protocol,
} from 'faultline';
import { describe, expect, it } from 'vitest';
import type { CheckProgress } from '../../../src/engine/verdict/verdict.ts';
import { program, run } from '../../interfaces/cli/support/faultline.ts';
import { both, growing, large, livelock, retries } from './protocols.ts';
import { verdictOrOffer } from '../../support/established.ts';

describe('A timestamp that nothing reads', () => {
  const crash = { max: 1, roles: ['shop'] };
  it.each<[string, CheckOptions]>([
    ['in a context', { parameters: { stamp: 'context' } }],
    ['in a message', { parameters: { stamp: 'message' } }],
    [
      'beside unbounded messages',
      { parameters: { stamp: 'context', fixed: true }, faults: { crash } },
    ],
    ['from a search for low memory', { parameters: { stamp: 'context' }, search: 'depth-first' }],
  ])('hides no livelock %s', async (_, options) => {
    const {
      verdict,
      properties: [property],
    } = await check(livelock, options);
    expect(verdict).toBe('violated');
    const file = traceToJson(property!.trace!, { spec: 'livelock', property });
    expect(replayTrace(livelock, file).cycle?.start).toBe(property!.trace!.cycle!.start);
  });

  it('invents no livelock', async () => {
    const result = await check(livelock, { parameters: { stamp: 'message', fixed: true } });
    expect(verdictOrOffer(result)).toBe('offered');
  });
});

describe('A search up to a horizon overrules the bound on copies', () => {
  const { leadsTo, alwaysReachable } = propertiesFor();
  it.each([
    [
      'where that bound passes',
      leadsTo('no flood', {
        whenever: (view) => view.inFlight('order' as never).length > 70,
        eventually: () => false,
      }),
    ],
    [
      "where that bound can't decide",
      alwaysReachable('never silent', (view) => view.messages.length > 0),
    ],
  ])('%s', async (_, property) => {
    const protocol = { ...livelock, properties: { property } } as Protocol;
    const options = { parameters: { stamp: 'context' }, network: { loss: { max: 0 } } };
    expect((await check(protocol, options)).verdict).toBe('violated');
  });
});

it('Retries with a deadline hold for all time, and the plain search counts up to the horizon', async () => {
  const parameters = { fixed: true };
  const { aging, model, distinctStates } = await check(both, {
    parameters,
    search: 'breadth-first',
  });
  const plain = await check(both, { parameters, time: model.time, search: 'breadth-first' });
  expect([aging?.verdict, distinctStates]).toEqual(['holds', plain.distinctStates]);
});

it.each([retries, both])('Each mutant of $id gets an outcome', async (protocol) => {
  const { mutants, model } = await mutate(protocol, { parameters: { fixed: true } });
  for (const mutant of mutants) expect(mutant.model).toBe(model);
  expect(new Set(mutants.map(({ outcome }) => outcome.kind))).toEqual(
    new Set(['caught', 'unnoticed']),
  );
});

it('Another attempt decides if the first one runs out of memory', async () => {
  const { verdict, distinctStates } = await check(large, {
    parameters: { fixed: true },
    bytesMax: 2 ** 26,
  });
  expect([verdict, distinctStates]).toEqual(['holds', 9 ** 12]);
});

describe('In a model without an end', () => {
  it('the progress names each attempt, and estimates no states once something grows', async () => {
    const names = new Set<string | undefined>();
    const onProgress = ({ search, remaining }: CheckProgress) => {
      names.add(search);
      if (names.has('cheapest')) expect(remaining).toBeUndefined();
    };
    await check(growing, { search: 'auto', onProgress });
    expect([...names]).toEqual(expect.arrayContaining(['cheapest', 'climb', 'plain', 'walks']));
  });

  it.each([
    ['--ids', 0, 'Holds for every id'],
    ['--no-ids', 3, 'To accept this bound'],
  ])('the command stays within its memory: %s', async (flag, expected, says) => {
    const report =
      "data:text/javascript,process.on('exit', () => console.error('peak', process.resourceUsage().maxRSS))";
    const spec = 'model-tests/searches/turns/protocols.ts#growing';
    const { code, stdout, stderr } = await run([
      program[0],
      '--import',
      report,
      program[1],
      'check',
      spec,
      flag,
      '--memory-max',
      '100',
    ]);
    expect([code, stdout]).toEqual([expected, expect.stringContaining(says)]);
    expect(Number(/peak (\d+)/.exec(stderr)![1]) / 1024).toBeLessThan(1.2 * 100 + 350);
  });
});
