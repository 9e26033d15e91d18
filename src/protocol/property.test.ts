import { describe, expect, it } from 'vitest';
import { defaultFairness, strong, weak, type ActionClass } from './fairness.ts';
import { isLiveness, propertiesFor } from './property.ts';
import { defineProtocol } from './protocol.ts';

describe('weak and strong', () => {
  it('accept a kind of action, or a subset of it', () => {
    expect(weak('deliver')).toEqual({ kind: 'weak', of: { kind: 'deliver' } });
    const vote = { kind: 'deliver', process: 'coordinator', message: 'vote' } as const;
    expect(strong(vote)).toEqual({ kind: 'strong', of: vote });
    for (const kind of ['restart', 'resume', 'heal', 'tick'] as const) {
      expect(weak(kind).of).toEqual({ kind });
    }
  });

  it.each(['drop', 'duplicate', 'crash', 'pause', 'partition', 'drift'])(
    'refuse fairness for the fault "%s"',
    (kind) => {
      const fault = { kind } as unknown as ActionClass;
      expect(() => weak(fault)).toThrow(
        `[FL303] A fairness assumption has the unsupported kind "${kind}".`,
      );
      expect(() => strong(fault)).toThrow('FL303');
    },
  );

  it('refuse a second argument, but can be passed to map', () => {
    const untyped = weak as (...given: unknown[]) => unknown;
    expect(() => untyped('stimulus', { event: 'stand' })).toThrow(
      'write one argument: {"kind":"stimulus","event":"stand"}.',
    );
    expect((['tick', 'heal'] as const).map(weak)).toEqual([weak('tick'), weak('heal')]);
  });
});

describe('A temporal property', () => {
  const { eventually, leadsTo, invariant } = propertiesFor();

  it('assumes by default that messages are delivered and timers fire', () => {
    expect(eventually('it comes', () => true).fairness).toBe(defaultFairness);
    expect(defaultFairness).toEqual([
      weak('deliver'),
      weak('timeout'),
      weak('answer'),
      weak('tick'),
    ]);
    expect(eventually('it comes', () => true, { fairness: [] }).fairness).toEqual([]);
  });

  it('is distinguished from a state property', () => {
    const whenever = () => true;
    const later = () => false;
    const answers = leadsTo('it answers', { whenever, eventually: later });
    expect(answers).toMatchObject({ kind: 'leadsTo', whenever, holds: later });
    expect(isLiveness(answers)).toBe(true);
    expect(isLiveness(invariant('it is', () => true))).toBe(false);
  });
});

describe('Fairness in the wrong place', () => {
  const { eventually, leadsTo, ltl, invariant } = propertiesFor();
  const yes = () => true;
  const fairness = [weak('deliver')];

  it.each<[string, () => unknown, string]>([
    [
      'among the tests of leadsTo',
      () => leadsTo('q', { whenever: yes, eventually: yes, fairness } as never),
      '[FL108] The second argument of "q" has the unknown key "fairness"',
    ],
    [
      'beside a formula',
      () => ltl('q', { formula: '[] p', where: { p: yes }, fairness } as never),
      '[FL108] The second argument of "q" has the unknown key "fairness"',
    ],
    [
      'instead of notes',
      () => eventually('q', yes, weak('deliver') as never),
      '[FL108] The last argument of "q" has the unknown key "kind"',
    ],
    [
      'a list instead of notes',
      () => eventually('q', yes, fairness as never),
      '[FL108] The last argument of "q" has the unknown key "0"',
    ],
    [
      'a word',
      () => eventually('q', yes, { fairness: ['deliver'] as never }),
      '[FL303] The fairness of "q" is not a list made by "weak" and "strong".',
    ],
    [
      'an invariant',
      () =>
        defineProtocol({
          id: 'p',
          title: 'P',
          roles: () => ({}),
          properties: { safe: invariant('q', yes, { fairness } as never) },
        }),
      '[FL108] The property "safe" has the unknown key "fairness"',
    ],
  ])('is refused: %s', (_, declare, problem) => {
    expect(declare).toThrow(problem);
  });
});
