import { format } from 'node:util';
import { describe, expect, it, vi } from 'vitest';
import { controlDate, wrapInvisibly } from './global-wrappers.ts';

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
