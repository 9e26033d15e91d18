import { expect, it } from 'vitest';
import { flightElement, placeDot } from './message-dots.ts';

it('leaves the label of a moving message at its free place', () => {
  const [start, bend, end] = [20, 150, 280].map((x) => ({ x, y: 100 }));
  const way = { start: start!, bend: bend!, end: end!, isBlocked: false };
  const surface = { width: 300, height: 200, taken: [] };
  const drawn = { number: 1, hue: 1, isReply: false, label: 'vote', phrase: undefined };
  const placed = { ...drawn, ...placeDot(way, surface), text: 'vote', messages: [] };
  const { children } = flightElement(placed, surface, { from: start, labeled: 'type' });
  const parts = children.map((child) => JSON.stringify(child));
  expect(parts.map((part) => [part.includes('moves'), part.includes('vote')])).toEqual([
    [false, true],
    [true, false],
  ]);
});
