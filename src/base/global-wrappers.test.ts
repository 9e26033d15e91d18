import { format } from 'node:util';
import { describe, expect, it, vi } from 'vitest';
import { controlDate, replaceFunction, wrapInvisibly } from './global-wrappers.ts';

const stopAt = (time: number) => controlDate({ isOn: () => true, now: () => time });

describe('controlDate', () => {
  it('lets overlapping runs end in the order in which they began', () => {
    const before = Date;
    const endFirst = stopAt(1);
    const endSecond = stopAt(2);
    endFirst();
    const printed = format('%s', new Date());
    endSecond();
    expect(printed).toBe('1970-01-01T00:00:00.002Z');
    expect([Date, new Date().constructor]).toEqual([before, before]);
  });

  it('gives the real time to a Date.now that was saved during a run', () => {
    const end = stopAt(1);
    const { now } = Date;
    const during = now();
    end();
    expect([during, now() > 1]).toEqual([1, true]);
  });

  it('does not bring back fake timers that were turned off during a run', () => {
    const before = Date;
    vi.useFakeTimers();
    const end = stopAt(1);
    vi.useRealTimers();
    end();
    expect(Date).toBe(before);
  });
});

it('shares the properties of a function with its wrapper, even frozen ones', () => {
  const original = Object.assign(function roll() {}, { sides: 6 });
  const wrapper = wrapInvisibly(original, { apply: () => 4 });
  wrapper.sides = 8;
  expect([format(wrapper), String(wrapper)]).toEqual([format(original), String(original)]);
  Object.freeze(wrapper);
  expect([wrapper(), original.sides, Object.isFrozen(original)]).toEqual([4, 8, true]);
});

describe('replaceFunction', () => {
  const original = () => 1;
  const replacement = () => 2;

  it('puts the previous function back', () => {
    const holder = { read: original };
    const restore = replaceFunction(holder, 'read', replacement);
    const during = holder.read();
    restore();
    expect([during, holder.read]).toEqual([2, original]);
  });

  it('leaves no own property in place of an inherited function', () => {
    const holder = Object.create({ read: original }) as object;
    replaceFunction(holder, 'read', replacement)();
    expect(Object.keys(holder)).toEqual([]);
  });

  it('keeps a function that other code has installed since', () => {
    const holder = { read: original };
    const restore = replaceFunction(holder, 'read', replacement);
    holder.read = () => 3;
    restore();
    expect(holder.read()).toBe(3);
  });

  it('throws for a read-only property only if the replacement is required', () => {
    const holder = Object.freeze({ read: original });
    expect(() => replaceFunction(holder, 'read', replacement)()).not.toThrow();
    expect(() => replaceFunction(holder, 'read', replacement, { isRequired: true })).toThrow(
      TypeError,
    );
  });
});
