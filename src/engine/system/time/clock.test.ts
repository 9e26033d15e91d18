import { describe, expect, it } from 'vitest';
import {
  aheadOf,
  clockAfterStep,
  clockText,
  freeClock,
  isNext,
  tickLater,
  withoutTimers,
  type Clock,
  type ClockMove,
} from './clock.ts';

/**
 * The clock after some ticks, given how far it moves in each of them; undefined when that is
 * impossible.
 */
function after(moves: string, driftMax = 1, remaining = [9]): Clock | undefined {
  return [...moves].reduce<Clock | undefined>(
    (clock, move) => clock && tickLater(clock, Number(move) as ClockMove, driftMax),
    { ...freeClock, remaining },
  );
}

describe('A clock that is at most one tick off', () => {
  it('may be behind when a timer starts, and ahead when it fires', () => {
    expect([after('22'), after('00')]).toEqual([
      { ...freeClock, remaining: [5], gained: 2, lost: 0 },
      { ...freeClock, remaining: [9], gained: 0, lost: 2 },
    ]);
    expect([after('222'), after('000'), after('2000'), after('212121')]).toEqual([
      undefined,
      undefined,
      undefined,
      undefined,
    ]);
  });

  it('remembers how far it can be off when its timers have stopped, until time passes', () => {
    const stopped = withoutTimers(after('22')!);
    expect(tickLater({ ...stopped, remaining: [9] }, 2, 1)).toBeUndefined();
    const later = tickLater(stopped, 1, 1)!;
    expect(later).toEqual({ ...freeClock, gained: 1 });
    expect(tickLater(later, 1, 1)).toBe(freeClock);
  });

  it('drifts only while a timer runs', () => {
    expect([0, 1, 2].map((move) => tickLater(freeClock, move as ClockMove, 1))).toEqual([
      undefined,
      freeClock,
      undefined,
    ]);
  });

  it('has six ranges of offsets for each remaining time', () => {
    const moves = ['', '2', '0', '22', '00', '20', '02', '220', '002', '2200', '202', '020'];
    const texts = moves.map((each) => clockText({ ...after(each)!, remaining: [5] }));
    expect(new Set(texts).size).toBe(6);
  });

  it('reports by how much it is certainly off', () => {
    expect(['1', '2', '22', '0', '00'].map((moves) => aheadOf(after(moves)!))).toEqual([
      0, 1, 2, -1, -2,
    ]);
  });
});

describe('Timers', () => {
  it('fire in the order in which they are due, also after a long pause', () => {
    const clock = after('11111', 0, [3, 1, 9, 3])!;
    expect(clock.remaining).toEqual([0, -1, 4, 0]);
    expect([0, 1, 2, 3].map((at) => isNext(clock, at))).toEqual([false, true, false, false]);
  });

  it('of which only the order counts leave no trace of those that stopped', () => {
    const before = [
      { id: 'one', delay: 1, event: { type: 'one' } },
      { id: 'two', delay: 2, event: { type: 'two' } },
    ];
    const clock = after('2', 1, [1, 2])!;
    expect(clock.remaining).toEqual([-1, 0]);
    const changes = { next: { timers: [before[0]] }, timersBefore: ['one'], timersStarted: [] };
    const stopped = clockAfterStep(clock, before, changes as never, { timeouts: 'timed' });
    expect(stopped.remaining).toEqual([0]);
  });

  it('of the same delay fire in the order in which they were started', () => {
    const clock = { ...freeClock, remaining: [0, 0, 0], turns: [1, 0, 0] };
    expect([0, 1, 2].map((at) => isNext(clock, at))).toEqual([false, true, true]);
  });
});
