import { describe, expect, it } from 'vitest';
import type { Property } from '../../protocol/property.ts';
import type { Run } from '../../traces/simulation/run.ts';
import { Step } from '../../traces/simulation/step.ts';
import type { Enabled, ModelStepper } from '../../traces/simulation/stepper.ts';
import { livenessStatus, obligationsOf, starvedActions } from './violations.ts';

/** A run through states that are letters. */
function stepsThrough(stepper: object, letters: string, labels = letters): readonly Step[] {
  const steps: Step[] = [];
  for (const [id, letter] of [...letters].entries()) {
    const slots = Int32Array.of(letter.charCodeAt(0));
    const taken = { label: labels[id], action: {}, slots } as unknown as Enabled;
    const before = steps.at(-1);
    const position = { stepper: stepper as ModelStepper, slots, choice: 0 };
    steps.push(new Step(position, before && { id, before, taken }));
  }
  return steps;
}

function letterOf(slots: Int32Array): string {
  return String.fromCharCode(...slots);
}

/**
 * The obligations on a path of states that are letters: `a` meets the premise, `m` the conclusion,
 * `b` both, `n` none.
 */
function obligationsOn(kind: string, letters: string, cycleStart?: number) {
  const branch = stepsThrough({ view: (slots: Int32Array) => letterOf(slots) }, letters);
  const property = {
    kind,
    whenever: (letter: unknown) => letter === 'a' || letter === 'b',
    holds: (letter: unknown) => letter === 'm' || letter === 'b',
  } as unknown as Property;
  return obligationsOf(property, branch, cycleStart)?.map(({ from, to, isNeverMet }) => [
    from,
    to ?? (isNeverMet ? 'never' : 'open'),
  ]);
}

describe('obligationsOf', () => {
  it('opens with the premise, closes with the conclusion, and opens again', () => {
    expect(obligationsOn('leadsTo', 'naanmnbna')).toEqual([
      [1, 4],
      [8, 'open'],
    ]);
    expect(obligationsOn('leadsTo', 'nmnb')).toEqual([]);
  });

  it('opens once for `eventually`, and repeatedly for `alwaysEventually`', () => {
    expect(obligationsOn('eventually', 'nnmnn')).toEqual([[0, 2]]);
    expect(obligationsOn('eventually', 'mnn')).toEqual([]);
    expect(obligationsOn('eventually', 'nn')).toEqual([[0, 'open']]);
    expect(obligationsOn('alwaysEventually', 'nmnn')).toEqual([
      [0, 1],
      [2, 'open'],
    ]);
  });

  it('stays open if the cycle never meets it', () => {
    expect(obligationsOn('leadsTo', 'manna', 2)).toEqual([[1, 'never']]);
    expect(obligationsOn('leadsTo', 'nnmna', 1)).toEqual([[4, 'open']]);
    expect(obligationsOn('invariant', 'nn')).toBeUndefined();
    expect(obligationsOn('ltl', 'nn')).toBeUndefined();
  });
});

/**
 * The status of the property `a` leads to `m` on a path of states that are letters. A cycle that
 * only stutters, or that returns to `x`, is unfair. Any other cycle may repeat forever.
 */
function statusOn(letters: string, kind = 'leadsTo') {
  const isLike = (slots: Int32Array, letter: string) => slots[0] === letter.charCodeAt(0);
  const property = {
    kind,
    whenever: (slots: Int32Array) => isLike(slots, 'a'),
    holds: (slots: Int32Array) => isLike(slots, 'm'),
  };
  const stepper = {
    model: { properties: { awaited: property } },
    view: (slots: Int32Array) => slots,
    judgeForEver: (_: string, lasso: { path: readonly Int32Array[]; cycleStart: number }) => {
      const stays = lasso.cycleStart === lasso.path.length - 1;
      const isUnfair = stays || isLike(lasso.path.at(-1) as Int32Array, 'x');
      return isUnfair ? { kind: 'unfair', to: ['ticks'] } : { kind: 'violated', because: ['so'] };
    },
  };
  return livenessStatus(stepsThrough(stepper, letters), 'awaited');
}

describe('livenessStatus', () => {
  it('reports whether the awaited state occurred, or may never occur', () => {
    expect(statusOn('nn')).toEqual({ kind: 'never', start: 0, because: ['so'] });
    expect(statusOn('n')).toEqual({ kind: 'open', isAsked: false });
    expect(statusOn('nab')).toEqual({ kind: 'open', isAsked: true });
    expect(statusOn('nabm')).toEqual({ kind: 'met', step: 3 });
    expect(statusOn('nabmn')).toEqual({ kind: 'met', step: 3 });
    expect(statusOn('nabma')).toEqual({ kind: 'never', start: 1, because: ['so'] });
    expect(statusOn('nabcb')).toEqual({ kind: 'never', start: 2, because: ['so'] });
    expect(statusOn('naxbx')).toEqual({ kind: 'unfair', start: 2, to: ['ticks'] });
  });
});

const one = (label: string, kind = 'deliver', isIdle = false) => ({
  label,
  action: { kind },
  isIdle,
});
/**
 * The enabled actions in each state of the branch `i`, `a`, `b`, which ends in a cycle of `a` and
 * `b`.
 */
const enabled: Readonly<Record<string, readonly object[]>> = {
  0: [one('i'), one('early')],
  1: [one('a'), one('c'), one('idle', 'deliver', true), one('crash', 'crash')],
  2: [one('b'), one('c'), one('d')],
  3: [one('a'), one('c')],
};
const nodes = stepsThrough(
  { enabled: (slots: Int32Array) => enabled[letterOf(slots)] },
  '0123',
  ' iab',
);
const endingIn = (start?: number) =>
  ({
    nodes,
    tip: 3,
    cycles: new Map(start === undefined ? [] : [[3, { start }]]),
  }) as unknown as Run;
const found = (start?: number) =>
  starvedActions(endingIn(start)).map(({ label, after, states }) => [label, after, states]);

describe('starvedActions', () => {
  it('finds the actions that a cycle enables but never takes, and counts how often', () => {
    expect(found(1)).toEqual([
      ['c', [1, 2], 2],
      ['d', [2], 2],
    ]);
    expect(found()).toEqual([]);
  });

  it('finds the actions that stay enabled if nothing else happens', () => {
    expect(found(3)).toEqual([
      ['a', [3], 1],
      ['c', [3], 1],
    ]);
  });
});
