import { readFileSync } from 'node:fs';
import type { Lesson } from '#faultline';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { courses } from '../../../src/traces/lessons/courses.ts';
import { hasBrowser, playUntil } from '../../support/browser.ts';
import { everyLesson, titleOnCard } from '../../support/every-lesson.ts';
import {
  catalog,
  fromMenu,
  linkOf,
  opened,
  openedPaused,
  useLessons,
} from '../../support/lab-browser.ts';
import {
  bundledLesson,
  clickMove,
  isSeen,
  pagesIn,
  selectedStepIn,
} from '../../support/lab-lessons.ts';

type Stage = Lesson['stages'][number];

describe.skipIf(!hasBrowser)('the lessons in a browser', () => {
  useLessons();

  // These have every kind of stage. Without a browser, model-tests/specs/lessons.long.test.ts
  // solves all lessons.
  it.each(['redlock-and-fencing', 'quorums-intersect', 'two-phase-commit-blocks'])(
    'can be taken by clicks and printed on two pages: %s',
    async (id) => {
      const lesson = bundledLesson(id);
      const page = await opened(catalog);
      await page
        .locator('.cards a', { hasText: titleOnCard(lesson) })
        .first()
        .click();
      await page.locator('#lesson-title').waitFor();
      expect(await isSeen(page, '#lesson-title')).toBe(true);
      for (const stage of lesson.stages) {
        const isOnlyShown = stage.kind === 'tell' && stage.parts.length === 0;
        expect(await page.locator('.go-on').count()).toBe(Number(isOnlyShown));
        await explainWords(page);
        await solve(page, stage);
        expect(await page.locator('.reached').textContent()).toContain(stage.because);
        await page.locator('.go-on').click();
      }
      await page.locator('.stage-count', { hasText: 'Done' }).waitFor();
      await page.emulateMedia({ media: 'print' });
      expect(await page.locator('.sheet li').count()).toBe(lesson.stages.length);
      const pictured = lesson.stages.filter(({ kind }) => kind !== 'sets');
      await expect.poll(() => page.locator('.sheet li img').count()).toBe(pictured.length);
      expect(await page.locator('.sheet').isVisible()).toBe(true);
      expect(await page.locator('#lesson').isVisible()).toBe(false);
      expect(pagesIn(await page.pdf({ format: 'A4' }))).toBeLessThanOrEqual(2);
      await page.emulateMedia({ media: 'screen' });
      await fromMenu(page, 'All lessons');
      await page.locator('.cards a', { hasText: '✓ done' }).waitFor();
    },
  );

  it('are in the order of the curriculum in the catalog', async () => {
    const page = await opened(catalog);
    const [stories, numbered] = [true, false].map((isStory) =>
      everyLesson
        .filter(({ lesson: { number, stages } }) =>
          isStory ? number === undefined && stages[0]?.kind === 'tell' : number !== undefined,
        )
        .map(({ lesson }) => titleOnCard(lesson)),
    );
    expect(await page.locator('.course strong').allTextContents()).toEqual(numbered);
    expect(await page.locator('.question h3').first().textContent()).toBe('Did it arrive?');
    expect(await page.locator('.protocols > li > a').nth(1).textContent()).toBe('Raft');
    const told = await page.locator('.protocols strong').allTextContents();
    expect(told.toSorted()).toEqual(stories?.toSorted());
  });

  it('are numbered in their courses, lead to the next step, and get a tick', async () => {
    const page = await opened('');
    const steps = page.locator('.courses > li').nth(1).locator('.course-steps a');
    const titles = courses[1]?.steps.map(({ title }, index) => `${index + 1} ${title}`);
    expect(await steps.allTextContents()).toEqual(titles);
    // The cluster has two leaders, and a click crashes one.
    const cluster = page.frameLocator('.hero iframe');
    await cluster.locator('.process.solid').nth(1).click();
    await cluster.locator('.process.down').waitFor();
    await page.goto(new URL('#redis-lock?n=a-lock-that-breaks.4', page.url()).href);
    await page.getByRole('button', { name: 'Show me' }).click();
    await page.keyboard.press('End');
    await page.locator('.go-on').click();
    await page.getByRole('link', { name: 'Next: Redlock' }).waitFor();
    await page.locator('.brand').click();
    await steps.locator('.done').waitFor();
    expect(await steps.filter({ has: page.locator('.done') }).textContent()).toContain(
      'A lock that breaks',
    );
  });

  it('lets lesson 0 be taken by keyboard only', async () => {
    const lesson = bundledLesson('you-are-the-network');
    const page = await opened(catalog);
    await press(page, lesson.title);
    await page.locator('#lesson').waitFor();
    for (const stage of lesson.stages) {
      if (stage.kind === 'ask') await press(page, stage.choices[stage.answer] ?? '', 'o');
      if (stage.kind === 'do') {
        for (const label of stage.solution) await pressNumberOf(page, label);
      }
      await press(page, 'Continue', 'o');
    }
    expect(await page.locator('.stage-count').textContent()).toBe('Done');
    expect(await page.locator('#actions, #failures').count()).toBe(0);
    await page.locator('.menu > summary').press('Enter');
    await press(page, 'All lessons');
    await page.locator('.cards a', { hasText: '✓ done' }).waitFor();
  });

  it('can be reopened by address, at the same stage and with the steps taken', async () => {
    const lesson = bundledLesson('you-are-the-network');
    const page = await opened(`#ping-pong?n=${lesson.id}.3`);
    const stage = lesson.stages[3] as Extract<Lesson['stages'][number], { kind: 'do' }>;
    expect(await page.locator('.stage-count').textContent()).toBe('4 of 5');
    await clickMove(page, stage.solution[0] ?? '');
    const again = await opened(await linkOf(page));
    expect(await again.locator('.stage-count').textContent()).toBe('4 of 5');
    expect(await again.locator('.place').textContent()).toBe('step 6 of 6');
  });

  it('play in a frame only while it is in view, and never scroll the page around it', async () => {
    const page = await openedPaused(catalog);
    await page.setContent(
      `<iframe src="${new URL('#raft?n=two-leaders&v=stage', page.url()).href}" width="800" height="600"></iframe>
       <div style="height: 5000px"></div>`,
    );
    const frame = page.frameLocator('iframe');
    const scrollAway = async () => {
      await page.evaluate('scrollTo(0, 3000)');
      // Observers are notified in the order of their creation, so the lab's observer comes first.
      await page.frames()[1]!.evaluate(`new Promise((resolve) => {
          new IntersectionObserver((entries) => entries.at(-1).isIntersecting || resolve())
            .observe(document.documentElement);
        })`);
    };
    await frame.locator('#run').click();
    await scrollAway();
    const place = await frame.locator('.place').textContent();
    // The first sentence is read within this time.
    await page.clock.runFor(10_000);
    expect(await frame.locator('.place').textContent()).toBe(place);
    await page.evaluate('scrollTo(0, 0)');
    await playUntil(frame.locator('.place', { hasNotText: place ?? '' }));
    await scrollAway();
    await page.clock.resume();
    const tellOn = async () => {
      await frame.getByRole('button', { name: 'Next' }).dispatchEvent('click');
      return frame.locator('.reached').count();
    };
    await expect.poll(tellOn).toBe(1);
    expect(await page.evaluate('scrollY')).toBe(3000);
  });

  it('tell of a partition that the protocol does not declare, and of the reply to a client', async () => {
    const page = await opened('#raft?n=a-leader-is-cut-off.0');
    for (let part = 0; part < 4; part += 1) await page.locator('button.tell').click();
    await page.locator('.traveler', { hasText: 'to the client: b is committed' }).waitFor();
    // The partition cracks the plate and the grid of logs.
    expect(await page.locator('#network .wall').count()).toBe(2);
    expect(await page.locator('#network .process.solid').count()).toBe(2);
  });

  it('show the request of a client in a story', async () => {
    const page = await opened('#multi-paxos?n=a-new-leader-finishes.0');
    for (let part = 0; part < 2; part += 1) await page.locator('button.tell').click();
    await expect
      .poll(() => page.locator('.traveler', { hasText: 'from the client: a' }).isVisible())
      .toBe(true);
  });

  it('show only what they need, until the reader wants the whole lab', async () => {
    const page = await opened('#raft?n=two-leaders.0');
    const picture = await page.locator('#network .stage-picture').boundingBox();
    const timeline = await page.locator('.timeline').boundingBox();
    expect((picture?.y ?? 0) + (picture?.height ?? 0)).toBeLessThanOrEqual(timeline?.y ?? 0);
    // The header never leaves the window: only what is between it and the timeline scrolls.
    expect(await page.evaluate('document.documentElement.scrollHeight - innerHeight')).toBe(0);
    expect(await page.getByRole('tab', { name: 'Checker' }).count()).toBe(0);
    await fromMenu(page, 'Show all panes');
    await page.getByRole('tab', { name: 'Checker' }).click();
    await page.locator('#tab-panel #failures').waitFor();
  });

  it('can save, reset and load the progress', async () => {
    const page = await opened('#ping-pong?n=interleaving.4');
    await page.getByRole('button', { name: 'Show me' }).click();
    await page.keyboard.press('End');
    await page.locator('.go-on').click();
    await fromMenu(page, 'All lessons');
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('link', { name: 'Save progress' }).click(),
    ]);
    const saved: unknown = JSON.parse(readFileSync(await download.path(), 'utf8'));
    expect(saved).toMatchObject({ format: 'faultline-progress', done: ['interleaving'] });
    const again = await opened(catalog);
    expect(await again.locator('.cards a', { hasText: '✓ done' }).count()).toBe(1);
    again.once('dialog', (dialog) => void dialog.accept());
    await again.getByRole('button', { name: 'Reset progress' }).click();
    await again.locator('.cards a', { hasText: '✓ done' }).waitFor({ state: 'detached' });
    const load = (text: string) =>
      again.locator('.progress input').setInputFiles({
        name: 'progress.json',
        mimeType: 'application/json',
        buffer: Buffer.from(text),
      });
    await load('cake');
    await again.locator('.notices', { hasText: 'This is not a progress file' }).waitFor();
    await load(readFileSync(await download.path(), 'utf8'));
    await again
      .locator('.notices', { hasText: `Loaded: 1 of ${everyLesson.length} done` })
      .waitFor();
    const later = await opened(catalog);
    expect(await later.locator('.cards a', { hasText: '✓ done' }).count()).toBe(1);
    expect(await later.locator('.forgetful').count()).toBe(0);
  });

  it('show the lists of two phones below the story', async () => {
    const page = await opened('#vector-clocks?n=who-has-seen-what.0');
    for (let part = 0; part < 2; part += 1) await page.locator('button.tell').click();
    await page.getByRole('radio', { name: 'phone B: [2,2], eggs, milk' }).waitFor();
    const [picture, story] = await Promise.all(
      ['#network', '#lesson'].map((id) => page.locator(id).boundingBox()),
    );
    expect(picture?.y).toBeGreaterThanOrEqual((story?.y ?? 0) + (story?.height ?? 0));
    await page.locator('.go-on').click();
    await page.getByRole('button', { name: 'phone A sends its list to phone B' }).waitFor();
  });

  it('work without storage', async () => {
    const page = await opened('#ping-pong?n=you-are-the-network.4');
    await page.addInitScript(
      'Object.defineProperty(window, "localStorage", { get() { throw new Error("off"); } })',
    );
    await page.reload();
    await page.getByRole('button', { name: 'Show me' }).click();
    await page.keyboard.press('End');
    await page.locator('.go-on').click();
    await page.locator('.stage-count', { hasText: 'Done' }).waitFor();
    await fromMenu(page, 'All lessons');
    await page.locator('.cards a', { hasText: '✓ done' }).waitFor();
    expect(await page.locator('.forgetful').textContent()).toContain('does not store data');
  });
});

const glossary = readFileSync(
  new URL('../../../docs/reference/glossary.md', import.meta.url),
  'utf8',
);

/** Clicks each explained term, and expects the definition from the glossary. */
async function explainWords(page: Page): Promise<void> {
  for (const word of await page.locator(':is(#lesson, .explanation) .word').all()) {
    await word.click();
    const said = (await page.locator('.meaning').textContent()) ?? '';
    expect(glossary).toContain(` | ${said.slice(said.indexOf(': ') + 2)} |`);
  }
}

/** Solves a stage by clicking and dragging. */
async function solve(page: Page, stage: Stage): Promise<void> {
  switch (stage.kind) {
    case 'tell':
      for (const { say } of stage.parts) {
        await page.locator('button.tell').click();
        await page.locator('.told', { hasText: say }).waitFor();
      }
      return;
    case 'do':
      for (const label of stage.solution) await clickMove(page, label);
      return;
    case 'ask':
      await page.locator('.choices button').nth(stage.answer).click();
      expect(await page.locator('.reached').textContent()).toMatch(/^Right\. /);
      return;
    case 'foresee': {
      const box = `[data-chart=${stage.process}] [data-state="${stage.answer}"] .name`;
      await page.locator(box).first().click();
      expect(await page.locator('.reached').textContent()).toMatch(/^Right\. /);
      return;
    }
    case 'sets': {
      const [one, other] = stage.solution;
      for (const member of stage.members) {
        for (const [at, set] of [one, other].entries()) {
          const box = page.getByLabel(`${member} is in ${stage.names[at]}`);
          if (set.includes(member)) await box.click();
        }
      }
      return;
    }
  }
}

/** Takes a step by its number key. */
async function pressNumberOf(page: Page, label: string): Promise<void> {
  const step = await selectedStepIn(page);
  const action = page.locator(`.action[data-label=${JSON.stringify(label)}]`);
  await page.keyboard.press((await action.locator('kbd').textContent()) ?? '');
  await page.locator('.place', { hasText: `step ${step + 1} of` }).waitFor();
}

/**
 * Moves the focus with Tab to an element with this text, optionally after a shortcut key, and
 * presses Enter.
 */
async function press(page: Page, text: string, from?: string): Promise<void> {
  if (from !== undefined) await page.keyboard.press(from);
  for (let tries = 0; tries < 150; tries += 1) {
    await page.keyboard.press('Tab');
    const focused = await page.evaluate<string>('document.activeElement.textContent');
    if (focused.includes(text)) return page.keyboard.press('Enter');
  }
  throw new Error(`Tab does not lead to "${text}".`);
}
