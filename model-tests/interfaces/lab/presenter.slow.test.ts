import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { storyParts } from '../../../src/traces/lessons/lesson.ts';
import { hasBrowser } from '../../support/browser.ts';
import { clean, opened, shot, useLessons } from '../../support/lab-browser.ts';
import { bundledLesson } from '../../support/lab-lessons.ts';

describe.skipIf(!hasBrowser)('a lesson in the presenter view', () => {
  useLessons();

  // Together, these have every kind of stage.
  it.each([
    ['paxos', 'quorums-intersect', 'PageDown', 'PageUp'],
    ['two-phase-commit', 'two-phase-commit-blocks', 'ArrowRight', 'ArrowLeft'],
  ])('can be shown forward and backward with two keys: %s', async (spec, id, next, back) => {
    const { stages } = bundledLesson(id);
    const page = await opened(`#${spec}?n=${id}.0&v=stage`);
    const counts = [...stages.map((_, index) => `${index + 1} of ${stages.length}`), 'Done'];
    for (const [index, stage] of stages.entries()) {
      const pressesMax = 'solution' in stage ? stage.solution.length + 1 : 1;
      const said = await pressUntil(page, next, counts[index + 1]!);
      expect(said.at(-1)).toContain(stage.because);
      expect(said.length).toBeLessThanOrEqual(pressesMax + storyParts(stage).length + 1);
    }
    for (const count of counts.toReversed().slice(1)) await pressUntil(page, back, count);
    const work = await page.evaluate<string>(`localStorage.getItem('faultline-lab-work')`);
    expect(work).toContain('"isShown":true');
    expect(work).not.toContain('"isShown":false');
  });

  it('goes on after the class has answered, and returns to the open question', async () => {
    const page = await opened('#two-phase-commit?n=two-phase-commit-blocks.1&v=stage');
    await page.getByRole('button', { name: 'Yes: abort' }).click();
    await page.getByRole('combobox').focus();
    expect(await pressUntil(page, 'PageDown', '3 of 5')).toHaveLength(1);
    expect(await pressUntil(page, 'PageUp', '2 of 5')).toHaveLength(1);
    expect(await page.locator('.choices .right').count()).toBe(0);
    await page.keyboard.press('PageDown');
    await page.locator('.choices .right').waitFor();
    await page.keyboard.press('PageUp');
    await page.locator('.choices .right').waitFor({ state: 'detached' });
    expect(await page.locator('.stage-count').textContent()).toBe('2 of 5');
  });

  it('returns to the end of the previous lesson', async () => {
    const page = await opened('#raft?n=two-leaders.0&v=stage');
    await page.keyboard.press('PageUp');
    await page.locator('.presenter #lesson', { hasText: 'Next: Two leaders' }).waitFor();
    expect(page.url()).toContain('n=a-command-survives.1');
  });

  it.each([
    [1, 5],
    [2, 4],
  ])('shows the members of a task about sets: stage %i', async (stage, count) => {
    const page = await opened(`#paxos?n=quorums-intersect.${stage}&v=stage`);
    await expect.poll(() => page.locator('.presented [data-thing]').count()).toBe(count);
    expect(await page.locator('.caption .sentence').count()).toBe(0);
    await page.keyboard.press('PageDown');
    await page.locator('.solved').waitFor();
    await clean(page, '.presented');
    await shot(page, `presenter-sets-${stage}`);
  });

  it.each([
    ['#two-phase-commit?n=one-crash-blocks-all.0', 2, 'From participant2 to coordinator: yes'],
    ['#ping-pong?n=why-it-is-hard.1', 1, 'Lost: pong(round=1) ponger1 → pinger'],
  ])('draws the messages that a story is about: %s', async (link, presses, drawn) => {
    const page = await opened(`${link}&v=stage`);
    for (let count = 0; count < presses; count += 1) await page.keyboard.press('PageDown');
    await expect.poll(() => page.locator('.presented desc').textContent()).toContain(drawn);
  });

  it.each(['a-clock-at-every-event.2', 'one-number.1'])(
    'shades the past and the future only after a question is answered: %s',
    async (stage) => {
      const page = await opened(`#vector-clocks?n=${stage}&v=stage`);
      await page.locator('.presented [data-event]').first().waitFor();
      expect(await page.locator('.relations, .cone').count()).toBe(0);
      await page.keyboard.press('PageDown');
      await page.locator('.relations').waitFor();
    },
  );
});

/**
 * Presses a key until the page shows a stage, such as `2 of 5`.
 *
 * @returns The text of the page before each press.
 */
async function pressUntil(page: Page, key: string, count: string): Promise<readonly string[]> {
  const said: string[] = [];
  while ((await page.locator('.stage-count').textContent()) !== count) {
    if (said.length === 20) throw new Error(`${key} doesn't lead to "${count}".`);
    said.push((await page.locator('.presenter').textContent()) ?? '');
    await page.keyboard.press(key);
  }
  return said;
}
