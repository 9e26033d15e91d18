import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineProtocol, role, type Protocol, type SpecError } from '#faultline';
import { afterAll, describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { raft } from '../../../specs/raft/spec.ts';
import { expectNoViolation, ViolationError, type RunsOptions } from '../../../src/testing/index.ts';
import { replayed } from './catch.ts';

const save = mkdtempSync(join(tmpdir(), 'faultline-'));
afterAll(() => rmSync(save, { recursive: true }));

const code = [2, 0, 3, 1, 2, 3, 0, 1, 3, 2];

/** A safe that starts over after a wrong digit. A uniform run opens it once in a million tries. */
function safe(bug: 'opens' | 'stays open' | 'crashes while open' | 'throws'): Protocol {
  const chart = setup({
    types: { context: {} as { matched: number }, events: {} as { type: 'press'; digit: number } },
    guards: { isClosed: ({ context }) => context.matched < code.length },
    actions: {
      compare: assign(({ context: { matched }, event }) => {
        if (bug === 'throws' && matched === code.length - 1) throw new Error('It jams.');
        return { matched: event.digit === code[matched] ? matched + 1 : 0 };
      }),
    },
  }).createMachine({
    id: 'safe',
    context: { matched: 0 },
    on: { press: { guard: 'isClosed', actions: 'compare' } },
  });
  const stimuli = [0, 1, 2, 3].map((digit) => ({ type: 'press' as const, digit }));
  return defineProtocol({
    id: 'safe',
    title: 'A safe',
    roles: () => ({ safe: role(chart, { stimuli, durable: ['matched'] }) }),
    faults: { crash: { max: bug === 'crashes while open' ? 1 : 0, restart: false } },
    properties: ({ invariant, leadsTo }) => ({
      secure:
        bug === 'stays open'
          ? leadsTo('an open safe closes', {
              whenever: (view) => view.all('safe')[0]!.context.matched === code.length,
              eventually: (view) => view.all('safe')[0]!.context.matched === 0,
            })
          : invariant('the safe is closed', (view) => {
              const { context, alive } = view.all('safe')[0]!;
              return context.matched < code.length || (bug === 'crashes while open' && alive);
            }),
    }),
  });
}

async function violationOf(protocol: Protocol, options: RunsOptions): Promise<ViolationError> {
  const error = await expectNoViolation(protocol, { save, ...options }).catch(
    (one: unknown) => one,
  );
  expect(error).toBeInstanceOf(ViolationError);
  return error as ViolationError;
}

describe.each([1, 2, -3])('Runs from rare states, with seed %i', (seed) => {
  it.each([
    ['a long sequence of inputs', safe('opens'), undefined, 10],
    ['a goal that is never reached', safe('stays open'), undefined, 10],
    ['a late crash', safe('crashes while open'), undefined, 11],
    ['a restart after a snapshot', raft, 'snapshot-not-persisted', 10],
  ])('find, shrink and repeat %s', async (...[, protocol, mutation, length]) => {
    const { message, trace, file } = await violationOf(protocol, { mutation, seed });
    expect(message).toContain(`in ${length} steps; a run from a rare state found it.`);
    expect(await replayed(protocol, file)).toEqual(trace.steps.map(({ label }) => label));
    const path = /path: '(.+)' \}/.exec(message)![1];
    expect((await violationOf(protocol, { mutation, seed, path, runs: 1 })).message).toBe(message);
    expect((await violationOf(protocol, { mutation, seed })).message).toBe(message);
  });

  it('respect the step limit, and take no faults of weight zero', async () => {
    await expectNoViolation(safe('opens'), { seed, stepsMax: 9 });
    expect((await violationOf(safe('opens'), { seed, stepsMax: 10 })).property).toBe('secure');
    await expectNoViolation(safe('crashes while open'), { seed, faultWeight: 0 });
  });

  it('show the trace to an error in a chart', async () => {
    const error = await expectNoViolation(safe('throws'), { seed }).catch((one: unknown) => one);
    expect(error).toMatchObject({ code: 'FL203' });
    const last = (error as SpecError).trace.steps.slice(-9);
    expect(last).toMatchObject(code.slice(0, 9).map((digit) => ({ action: { event: { digit } } })));
  });
});
