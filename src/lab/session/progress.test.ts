import { describe, expect, it } from 'vitest';
import type { StageWork } from '../../traces/lessons/read-homework.ts';
import { mergeWork, progressFromJson, progressToJson, readStoredWork } from './progress.ts';

const answered = (...answers: readonly string[]): StageWork => ({
  attempts: answers.length,
  hints: 0,
  isShown: false,
  answers,
});

describe('a progress file', () => {
  const progress = { done: ['one'], name: 'Ada', lessons: { one: { 2: answered('six') } } };

  it('holds the completed lessons, the name and the homework', async () => {
    expect(await progressFromJson(progressToJson(progress))).toEqual(progress);
  });

  it('is refused if its homework was edited', async () => {
    const edited = progressToJson(progress).replace('six', 'eight');
    await expect(progressFromJson(edited)).rejects.toThrow('was edited after it was saved');
  });

  it.each([
    '',
    'null',
    '[]',
    '{"format":"cake","done":["one"]}',
    '{"format":"faultline-progress"}',
  ])('is not %j', async (text) => {
    expect(await progressFromJson(text)).toBeUndefined();
  });
});

describe('merging work', () => {
  it('keeps the lessons and stages of both sides', () => {
    const work = answered('a');
    expect(mergeWork({ one: { 0: work } }, { one: { 1: work }, two: { 0: work } })).toEqual({
      one: { 0: work, 1: work },
      two: { 0: work },
    });
  });

  it.each([
    { own: 'ab', loaded: 'a', merged: 'ab' },
    { own: 'a', loaded: 'ab', merged: 'ab' },
    { own: 'ab', loaded: 'ac', merged: 'acb' },
    { own: 'b', loaded: 'a', merged: 'ab' },
  ])('makes $merged of the answers $own and $loaded, also twice', ({ own, loaded, merged }) => {
    const file = { one: { 0: answered(...loaded.split('')) } };
    const once = mergeWork({ one: { 0: answered(...own.split('')) } }, file);
    expect(once.one?.[0]?.answers?.join('')).toBe(merged);
    expect(mergeWork(once, file)).toEqual(once);
  });

  it.each([
    [{ steps: ['mine'] }, { steps: ['shown'] }],
    [{ sets: [['mine'], []] }, { sets: [['shown'], []] }],
    [{ answers: ['right'], isSolved: true }, { answers: ['right'] }],
  ] as const)('prefers the solution %j to one that was shown', (mine, other) => {
    const solved = { one: { 0: { attempts: 1, hints: 0, isShown: false, ...mine } } };
    const shown = { one: { 0: { attempts: 1, hints: 0, isShown: true, ...other } } };
    expect([mergeWork(shown, solved), mergeWork(solved, shown)]).toEqual([solved, solved]);
  });

  it('never turns a revealed answer into a solved one', () => {
    const second = { one: { 0: { ...answered('wrong', 'right'), isSolved: true as const } } };
    const shown = { one: { 0: { ...answered('right', 'wrong'), isShown: true } } };
    for (const merged of [mergeWork(second, shown), mergeWork(shown, second)]) {
      expect(merged.one?.[0]?.isShown).toBe(true);
    }
  });

  it('keeps a right first answer in the first place', () => {
    const right = { one: { 0: { ...answered('right'), isSolved: true as const } } };
    const wrong = { one: { 0: answered('wrong') } };
    expect([mergeWork(right, wrong), mergeWork(wrong, right)]).toEqual([right, right]);
  });

  it('keeps a solution that only one side has', () => {
    const begun = { one: { 0: { attempts: 2, hints: 0, isShown: false } } };
    const solved = { one: { 0: { attempts: 1, hints: 1, isShown: false, steps: ['a'] } } };
    const merged = { one: { 0: { attempts: 2, hints: 1, isShown: false, steps: ['a'] } } };
    expect([mergeWork(begun, solved), mergeWork(solved, begun)]).toEqual([merged, merged]);
  });
});

describe('stored work', () => {
  it.each(['', '{}'])('is empty for %j', (text) => {
    expect(readStoredWork(text)).toEqual({ value: {}, isDamaged: false });
  });

  it.each(['null', '[]', '7', '{"one":', '{"one":null}'])('is damaged for %j', (text) => {
    expect(readStoredWork(text)).toEqual({ value: {}, isDamaged: true });
  });

  it('keeps its intact stages', () => {
    const text = JSON.stringify({ one: { 0: answered('a'), 1: { ...answered(), answers: 3 } } });
    expect(readStoredWork(text)).toEqual({ value: { one: { 0: answered('a') } }, isDamaged: true });
  });
});
