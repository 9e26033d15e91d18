import { describe, expect, it } from 'vitest';
import { accelerated, bagAfter, covers, many, noMessage } from './bag.ts';

// Messages are numbers. The bag `[ping, 2, pong, 1]` has two pings and one pong.
const ping = 3;
const pong = 5;
const always = () => true;

describe('A step', () => {
  const answer = { taken: ping, sent: [pong] };

  it('takes one copy of a message, and adds the copies that it sends', () => {
    expect(bagAfter([ping, 2], answer, many, always)).toEqual([ping, 1, pong, 1]);
    expect(bagAfter([ping, 1, pong, 1], answer, many, always)).toEqual([pong, 2]);
  });

  it('never uses up an unbounded message', () => {
    expect(bagAfter([ping, many], answer, many, always)).toEqual([ping, many, pong, 1]);
  });

  it('adds no second copy if equal messages count as one', () => {
    const retry = { taken: noMessage, sent: [ping, ping] };
    expect(bagAfter([pong, 1], retry, 1, always)).toEqual([ping, 1, pong, 1]);
  });
});

it('A bag covers another only if it has at least as many copies of each message', () => {
  const bag = [ping, 2, pong, 1];
  expect(covers(bag, bag)).toBe(true);
  expect(covers(bag, [pong, 1])).toBe(true);
  expect(covers(bag, [ping, 1, pong, 2])).toBe(false);
  expect(covers([ping, many], [pong, 1])).toBe(false);
});

it('A loop that adds a ping makes the pings unbounded, but not the pongs', () => {
  expect(accelerated([ping, 2, pong, 1], [ping, 1, pong, 1])).toEqual([ping, many, pong, 1]);
});
