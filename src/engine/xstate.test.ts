import { describe, expect, it } from 'vitest';
import * as newest from 'xstate';
import * as oldest from 'xstate-oldest';
import { lacking, missingIn } from './xstate.ts';

describe('what Faultline uses of XState, but XState does not document', () => {
  it.each([
    ['oldest', oldest as unknown as typeof newest],
    ['newest', newest],
  ])('exists in the %s supported version', (_, version) => {
    expect(missingIn(version)).toEqual([]);
  });

  it('is named if a version lacks it, with the versions that have it', () => {
    const createActor: typeof newest.createActor = (...given) => {
      const actor = newest.createActor(...given);
      const { system } = actor;
      return Object.defineProperty(actor, 'system', {
        value: Object.create(system, { scheduler: { value: Object.freeze({}) } }) as typeof system,
      });
    };
    const missing = missingIn({ ...newest, createActor });
    expect(missing).toContain('a clock that can be replaced');
    expect(missing).not.toContain('the mark of a machine');
    expect(lacking(['a clock that can be replaced'], '5.99.0').message).toBe(
      "[FL608] XState 5.99.0 doesn't work with Faultline, because it lacks a clock that can be replaced. Faultline needs 5.32.4 or newer, but not XState 6.\n  Fix: run npm install xstate@5.32.4.",
    );
    expect(lacking(missing).message).toMatch(/XState \d+\.\d+\.\d+ doesn't/);
  });
});
