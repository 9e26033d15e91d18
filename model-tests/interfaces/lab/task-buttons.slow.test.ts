import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { isTask, settingsOfStage } from '../../../src/lab/session/lessons.ts';
import { hasBrowser } from '../../support/browser.ts';
import { everyLesson } from '../../support/every-lesson.ts';
import { opened, useLessons } from '../../support/lab-browser.ts';

const screens = [
  { viewport: { width: 1366, height: 768 } },
  { viewport: { width: 390, height: 700 }, hasTouch: true },
].map((screen) => ({ ...screen, reducedMotion: 'reduce' as const }));

/** The buttons with which a stage is answered, solved or left. */
const buttons =
  ':is(.help button, .choices button, .move .buttons button, .members label, .way-on)';

describe.skipIf(!hasBrowser)('the buttons of a task are in view without scrolling', () => {
  useLessons();

  // One page shows all stages: opening a page for each would take ten times as long.
  it.each(screens)('in every stage of every lesson, at $viewport.width px', async (screen) => {
    const page = await opened('', screen);
    const hidden: string[] = [];
    for (const { protocol, lesson } of everyLesson) {
      for (const stage of lesson.stages.keys()) {
        const link = `#${protocol.id}?n=${lesson.id}.${stage}`;
        hidden.push(...(await hiddenAt(page, link, '#lesson-title', lesson.title)));
      }
    }
    expect(hidden).toEqual([]);
  });

  it.each(screens)('after a rule is removed, at $viewport.width px', async (screen) => {
    const page = await opened('', screen);
    const hidden: string[] = [];
    let count = 0;
    for (const { protocol, lesson } of everyLesson.filter((one) => isTask(one.lesson))) {
      const { size, mutation, parameters } = settingsOfStage({ spec: '', lesson, stage: 0 });
      if (!mutation || size !== undefined || Object.keys(parameters).length > 0) continue;
      const link = `#${protocol.id}/-?m=${mutation}`;
      hidden.push(...(await hiddenAt(page, link, '#adversary-title', lesson.title)));
      count += 1;
    }
    expect(count).toBeGreaterThan(1);
    expect(hidden).toEqual([]);
  });
});

/** The buttons that are cut or covered when a link opens, and after a hint. */
async function hiddenAt(page: Page, link: string, heading: string, title: string) {
  const found = await page.evaluate<readonly string[]>(`(async () => {
    const all = (selector) => [...document.querySelectorAll(selector)];
    const frame = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    const until = async (isTrue) => { while (!isTrue()) await frame(); };
    location.hash = '#?catalog';
    await until(() => all('.lab').length === 0);
    location.hash = ${JSON.stringify(link)};
    await until(() => all('${heading}')[0]?.textContent.includes(${JSON.stringify(title)}));
    scrollTo(0, 0);
    const isWhole = (button) => {
      const { left, right, top, bottom } = button.getBoundingClientRect();
      const [x, y] = [(left + right) / 2, (top + bottom) / 2];
      const edges = [[x, top + 1], [x, bottom - 1], [left + 1, y], [right - 1, y]];
      return edges.every((point) => button.contains(document.elementFromPoint(...point)));
    };
    const hidden = async (when) => {
      // The picture is drawn once its room is measured.
      await frame();
      await frame();
      const own = all('${buttons}');
      // Choices must not cover their question.
      own.push(...all('.explanation:has(~ * .choices)'));
      // Outside a lesson, no headline says what the buttons are for.
      if (all('#adversary').length > 0 && !all('.task-goal').some(isWhole)) return ['no goal'];
      // A long list of moves scrolls, but its start must be in view.
      if (when === '') own.push(...all('#actions .action').slice(0, 1));
      if (own.length === 0) return ['no button'];
      return own.filter((one) => !isWhole(one)).map((one) => one.textContent + when);
    };
    const before = await hidden('');
    const hint = all('.help button').find((one) => one.textContent === 'Hint');
    hint?.click();
    return hint ? [...before, ...(await hidden(', after a hint'))] : before;
  })()`);
  return found.length === 0 ? [] : [`${link}: ${found.join('; ')}`];
}
