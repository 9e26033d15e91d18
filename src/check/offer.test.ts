import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import type { Trace } from '../engine/verdict/trace.ts';
import type { PropertyResult } from '../engine/verdict/verdict.ts';
import { modelOf } from '../protocol/model.ts';
import { defineProtocol } from '../protocol/protocol.ts';
import { role } from '../protocol/role.ts';
import { boundOfferOf } from './offer.ts';

const model = modelOf(
  defineProtocol({
    id: 'writers',
    roles: () => ({
      writer: role(createMachine({ on: { 'log.add': {} } }), { count: 2, stimuli: ['log.add'] }),
    }),
    time: { timeouts: 'timed', tick: 100, delayMax: 1 },
  }),
);
const declared = { grid: { tickMs: 100 } };
const adds = (max: number) => ({ budgets: { writer: { 'log.add': max } } });

/** A goal whose witness has one stimulus for each of these processes. */
function goalAfter(...processes: readonly string[]): PropertyResult {
  const event = { type: 'log.add' };
  const steps = processes.map((process) => ({
    action: { kind: 'stimulus', process, event },
    state: {},
  }));
  return { kind: 'reachable', trace: { model, steps } as unknown as Trace } as PropertyResult;
}

describe('An offer', () => {
  it('has the lowest bound of each kind that a property needs', () => {
    const scopes = [adds(3), { ...adds(2), copies: 4 }];
    expect(boundOfferOf({ model, properties: [] }, scopes, declared)).toEqual({
      scope: { ...adds(2), copies: 4 },
      line: "budgets: { writer: { 'log.add': 2 } }, copiesMax: 4,",
      acceptWith: ['--budget', 'writer.log.add=2', '--copies-max', '4'],
    });
  });

  it('keeps all durations with a shorter tick', () => {
    const scopes = [{ grid: { tickMs: 25, untilMs: 800 } }];
    expect(boundOfferOf({ model, properties: [] }, scopes, declared)).toMatchObject({
      line: "time: { timeouts: 'timed', tick: 25, delayMax: 4, horizon: 32 },",
      acceptWith: ['--tick', '25', '--delay-max', '4', '--horizon', '32'],
    });
  });

  it('is raised until it contains the witness of each goal', () => {
    const properties = [goalAfter('writer1', 'writer2', 'writer1', 'writer1')];
    expect(boundOfferOf({ model, properties }, [adds(2)], declared)).toMatchObject({
      scope: adds(2),
      acceptWith: ['--budget', 'writer.log.add=3'],
      isRaised: true,
    });
    expect(boundOfferOf({ model, properties }, [adds(3)], declared)).not.toHaveProperty('isRaised');
  });
});
