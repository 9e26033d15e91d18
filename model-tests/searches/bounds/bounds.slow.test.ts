import { checkSync, mutate } from 'faultline';
import { study } from 'faultline/docgen';
import { describe, expect, it } from 'vitest';
import { checkModel } from '../../../src/lab/answer.ts';
import { usualSearch } from '../../../src/lab/state/worker-messages.ts';
import { settingsFor } from '../../../src/traces/files/link.ts';
import { faultline } from '../../interfaces/cli/support/faultline.ts';
import { checkWithoutZones } from '../../support/without-zones.ts';
import { growing } from '../turns/protocols.ts';
import { rally } from './protocols.ts';
import { verdictOrOffer } from '../../support/established.ts';

describe('A limit that Faultline chooses', () => {
  it('is offered without a warning about livelocks, and names what grows', async () => {
    const spec = 'model-tests/searches/bounds/protocols.ts#numbered-attempts';
    const { code, stdout, stderr } = await faultline(['check', spec, '--fixed']);
    const text = (stdout + stderr).replaceAll(/\s+/g, ' ');
    expect(text).toMatch(
      /found no violation with up to [\d ]+ × .* for each client, .* no proof, because `id` of client keeps growing\./,
    );
    expect(text).not.toContain('livelock');
    expect(code).toBe(3);
  });

  it('reaches the library, the pages, the lab and mutate, and can be set to repeat the check', async () => {
    const protocol = { ...growing, sizes: { only: {} } };
    const limits = {
      spec: 'spec',
      statesMax: 200_000,
      mutationStatesMax: 1,
      search: 'auto',
    } as const;
    const result = checkSync(protocol);
    const page = (await study(protocol, limits)).checks.get('size only');
    const { original } = await mutate(protocol, { mutants: [] });
    const budgets = { sender: { ask: expect.any(Number) } };
    const properties = [{ scope: { budgets } }];
    for (const one of [result, page]) expect(one).toMatchObject({ verdict: 'unknown', properties });
    // `mutate` only compares models, so it accepts the bound.
    expect(original).toMatchObject({ verdict: 'holds in bounds', properties });
    const lab = await checkModel(protocol, settingsFor('spec', 'only'), usualSearch, {});
    expect([lab.verdict, lab.repeats]).toEqual([
      'unknown',
      expect.stringMatching(/with up to [\d\s]+ × ask for each sender/),
    ]);
    const again = checkSync(protocol, { budgets: result.model.budgets });
    expect([again.verdict, again.distinctStates]).toEqual([
      'holds in bounds',
      result.distinctStates,
    ]);
  });

  it('counts steps if messages alone drive the growth', () => {
    const result = checkWithoutZones(rally);
    const { bound } = result;
    expect([verdictOrOffer(result), bound?.counts, bound?.states]).toEqual([
      'offered',
      'steps',
      bound!.max + 1,
    ]);
  });
});
