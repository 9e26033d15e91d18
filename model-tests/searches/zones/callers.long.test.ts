import { mutate, propertiesFor, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign } from 'xstate';
import { study } from '../../../src/docgen/study.ts';
import { sizesTable } from '../../../src/docgen/sections.ts';
import { checkModel, findAnswer } from '../../../src/lab/answer.ts';
import {
  unviolatedText,
  usualSearch,
  verdictText,
} from '../../../src/lab/state/worker-messages.ts';
import type { View } from '../../../src/protocol/view.ts';
import { settingsFor } from '../../../src/traces/files/link.ts';
import { stamping, timedStates } from './small-protocols.ts';

const isInWindow = (stamp: number) => Date.now() - stamp > 46_300 && Date.now() - stamp < 46_310;

describe('`mutate`', () => {
  it('catches a mutant whose part only runs in a narrow window', async () => {
    const go = {
      guard: ({ context }: { context: { stamp: number } }) => isInWindow(context.stamp),
      target: 'swept',
      actions: assign({ stamp: null }),
    };
    const cleared = propertiesFor().invariant('a sweep clears the stamp', (view: View) => {
      const a = view.process('a');
      return !a.matches('swept') || (a.context as { stamp: unknown }).stamp === null;
    });
    const protocol = timedStates(
      { a: { first: { on: { go } }, swept: {} } },
      { properties: { cleared } },
    );
    const { mutants } = await mutate(protocol);
    expect(mutants.filter(({ outcome }) => outcome.kind === 'caught')).toMatchObject([
      { kind: 'action', outcome: { trace: { steps: { length: 2 } } } },
    ]);
  });
});

describe('`docs`', () => {
  const studied = async (protocol: Protocol) => {
    const { checks, steps } = await study(protocol, {
      spec: 'x',
      statesMax: 1000,
      mutationStatesMax: 1000,
      search: 'auto',
    });
    return { check: checks.get('defaults')!, steps: steps.get('defaults')! };
  };

  it('finds a bug in a narrow window', async () => {
    const { check } = await studied(stamping(isInWindow));
    expect(check.properties).toMatchObject([{ verdict: 'violated', steps: 2 }]);
  });

  it('counts the zones of a proof, and has states for its pictures', async () => {
    const runs = propertiesFor().invariant('a runs', (view: View) => view.process('a').alive);
    const a = { first: { after: { 5_000_000: 'late' } }, late: {} };
    const slow = timedStates({ a }, { properties: { runs } });
    const { check, steps } = await studied(slow);
    expect(sizesTable(slow, [check])).toMatch(/holds.* \| 2 zones /);
    expect(steps.layers).not.toEqual([]);
    expect(steps.parts.filter(({ count }) => count === 0)).toEqual([]);
  });

  it('counts drift as exercised', async () => {
    const runs = propertiesFor().invariant('a runs', (view: View) => view.process('a').alive);
    const a = { first: { after: { 5_000_000: 'late' } }, late: {} };
    const { check } = await studied(
      timedStates({ a }, { properties: { runs }, faults: { drift: { ticks: 1 } } }),
    );
    expect(check.coverage?.items.filter(({ name }) => name === 'drift')).toMatchObject([
      { role: 'a', exercised: true },
    ]);
  });
});

it('The lab says that it only samples times, and names the command', async () => {
  const [protocol, settings] = [stamping(isInWindow), settingsFor('x', undefined)];
  const checked = await checkModel(protocol, settings, usualSearch, {});
  expect(verdictText(checked)).toBe('holds in bounds, at sampled times');
  expect(unviolatedText(checked)).toContain('npx faultline check');
  expect(await findAnswer(protocol, settings, usualSearch)).toMatchObject({
    leftOut: 'times',
    line: expect.stringContaining('at sampled times'),
  });
});
