import { expect, it } from 'vitest';
import { findRandomAtLoad } from './random-at-load.ts';

it.each<[string, boolean]>([
  ['export const seed = Math.random();', true],
  ['const draw = () => randomInt(9); const seeds = [1, 2].map(draw);', true],
  ["import { roll } from './dice.js'; const seed = roll();", true],
  ["'use strict';async (imports) => {{ const day = new Date().getDay(); }}", true],
  ['({"Object.<anonymous>":function(module){ const seed = Math.random(); }});', true],
  ["import { roll } from './dice.js'; setup({ actions: { log: () => roll() } });", false],
  ['const load = fromPromise(async () => Math.random());', false],
  ["it.each([1])('works', () => { const started = Date.now(); });", false],
  ['const chart = { entry: [(0, xstate.assign)(() => ({ at: Date.now() }))] };', false],
  ['const chart = { entry: send("peer", () => ({ id: Math.random() })) };', false],
  ['class Clock { read() { return Date.now(); } }', false],
  ['const chart = randomChart(7), epoch = new Date(0);', false],
])('%s: %s', (source, isRandom) => {
  const dice = 'export const roll = () => Math.ceil(Math.random() * 6);';
  expect(findRandomAtLoad([source, dice])).toEqual(isRandom ? [source] : []);
});
