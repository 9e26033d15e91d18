import { checkSync, defineProtocol, mutate, propertiesFor, role, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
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
  const protocol = stamping(isInWindow);
  const settings = settingsFor('x', undefined);
  const checked = await checkModel(protocol, settings, usualSearch, {});
  expect(verdictText(checked)).toBe('unknown: no violation at sampled times');
  expect(unviolatedText(checked)).toContain('npx faultline check');
  expect(await findAnswer(protocol, settings, usualSearch)).toMatchObject({
    leftOut: 'times',
    line: expect.stringContaining('at sampled times'),
  });
});

describe('Once a number has risen', () => {
  /** Two workers that count their jobs, each for as long as a test allows. */
  const workers = (mayGoOn: (context: { done: number; left: number }) => boolean, step = 1) => {
    const chart = createMachine({
      types: { context: {} as { done: number; left: number } },
      context: { done: 0, left: 300 },
      on: {
        work: {
          guard: ({ context }) => mayGoOn(context),
          actions: assign(({ context }) => ({ done: context.done + step, left: context.left - 1 })),
        },
      },
    });
    return defineProtocol({
      id: 'workers',
      roles: () => ({ worker: role(chart, { count: 2, stimuli: ['work'] }) }),
      properties: ({ invariant }) => ({
        counts: invariant(
          'no count is negative',
          (view) => view.count('worker', ({ context }) => context.done < 0) === 0,
        ),
      }),
    });
  };

  it('zones prove an endless model before any helper of the plain search starts', () => {
    const { verdict, searches } = checkSync(
      workers(() => true),
      { search: 'auto' },
    );
    expect([verdict, searches!.map(({ name }) => name).sort()]).toEqual([
      'holds',
      ['climb', 'plain', 'zones'],
    ]);
  });

  it.each([
    ['another number', workers(({ left }) => left > 0)],
    ['a limit that it steps over', workers(({ done }) => done < 2995, 10)],
  ])('a model that is finite by %s keeps its counts', (_, protocol) => {
    expect(checkSync(protocol).distinctStates).toBe(301 ** 2);
  });
});
