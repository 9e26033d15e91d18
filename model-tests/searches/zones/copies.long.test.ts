import { modelOf } from '#faultline';
import { describe, expect, it } from 'vitest';
import { ZoneRun } from '../../../src/searches/zones/zone-run.ts';
import { counting } from './small-protocols.ts';

type Test = (count: number) => unknown;
interface Made {
  readonly Base: new () => object;
  readonly Counter: new () => object;
  readonly isBad: Test;
}

const { followedCopies, refusedCopies, makeClass } = (await import(
  new URL('copies.js', import.meta.url).href
)) as {
  followedCopies: Readonly<Record<string, Test>>;
  refusedCopies: Readonly<Record<string, Test>>;
  makeClass: (offset?: number) => Made;
};

/** What zones alone say about a chart that fails once a test of its counter is true. */
function answerFor(isBad: Test): 'proved' | 'violated' | 'withdrawn' {
  const run = new ZoneRun(modelOf(counting(isBad)));
  while (run.open.size > 0 && run.advance(1000));
  if (run.proved.size > 0) return 'proved';
  return run.traces.size > 0 ? 'violated' : 'withdrawn';
}

describe('The copy of a function', () => {
  it.each(Object.entries(followedCopies))('does the same as its original: %s', (_, isBad) => {
    expect([isBad(76), isBad(77)]).toEqual([false, true]);
    expect(answerFor(isBad)).toBe('violated');
    expect(answerFor((count) => isBad(count) && count < 77)).toBe('proved');
  });

  it.each(Object.entries(refusedCopies))('proves nothing if it may differ: %s', (_, isBad) => {
    expect([isBad(76), isBad(77)]).toEqual([false, true]);
    expect(answerFor(isBad)).toBe('withdrawn');
  });
});

describe('The copy of a class', () => {
  const owners = {
    'the class': ({ Counter }: Made): object => Counter,
    'its prototype': ({ Counter }: Made) => Counter.prototype as object,
    'its base': ({ Base }: Made): object => Base,
    'the prototype of its base': ({ Base }: Made) => Base.prototype as object,
  };
  const replacements: Readonly<Record<string, (made: Made) => PropertyDescriptor>> = {
    'a flag': () => ({ value: true }),
    'a number': () => ({ value: 1, enumerable: true }),
    'a function': () => ({ value: () => 1 }),
    'a getter': () => ({ get: () => 1 }),
    'another method': ({ Counter }) => ({ value: Reflect.get(Counter.prototype as object, 'one') }),
    'a static method': ({ Counter }) => ({ value: Reflect.get(Counter, 'one') }),
    'the method of a class with the same text': () => ({
      value: Reflect.get(makeClass(1).Counter.prototype as object, 'method'),
    }),
  };

  it('proves what holds for an unchanged class', () => {
    expect(answerFor(makeClass().isBad)).toBe('proved');
  });

  // The class itself gets its present members. A prototype can't, because JavaScript calls some
  // methods unasked.
  it.each([
    ['the class', 'violated'],
    ['its prototype', 'withdrawn'],
    ['its base', 'violated'],
    ['the prototype of its base', 'withdrawn'],
  ] as const)('never misses a change of %s', (owner, answer) => {
    const keys = owner.includes('base') ? ['added', 'fromBase'] : ['added', 'method', 'getter'];
    for (const key of keys) {
      for (const [name, replacementIn] of Object.entries(replacements)) {
        const made = makeClass();
        Object.defineProperty(owners[owner](made), key, replacementIn(made));
        expect(made.isBad(77)).toBe(true);
        expect.soft(answerFor(made.isBad), `${key}: ${name}`).toBe(answer);
      }
    }
  });
});
