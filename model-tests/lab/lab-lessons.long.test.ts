import { readFileSync } from 'node:fs';
import type { Lesson, Protocol } from '#faultline';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { courses, placeInCourse } from '../../src/lessons/courses.ts';
import { storyParts } from '../../src/lessons/lesson.ts';
import { faultsIn } from '../support/axe.ts';
import { busyTimeout, hasBrowser, launched } from '../support/browser.ts';
import { everyLesson, titleOnCard } from '../support/every-lesson.ts';
import { catalog, fromMenu, linkOf } from '../support/lab-browser.ts';
import { startLab, type LabServer } from '../support/lab-server.ts';

type Stage = Lesson['stages'][number];

let server: LabServer;
let browser: Browser;
let context: BrowserContext;
let errors: string[];

describe.skipIf(!hasBrowser)('the lessons in a browser', () => {
  beforeAll(async () => {
    server = await startLab();
    browser = await launched();
  });
  afterAll(async () => {
    await browser.close();
    server.stop();
  });
  beforeEach(async () => {
    errors = [];
    // Playwright waits for what it clicks to stand still.
    const viewport = { width: 1440, height: 1000 };
    context = await browser.newContext({ viewport, reducedMotion: 'reduce' });
    context.setDefaultTimeout(busyTimeout);
  });
  afterEach(async () => {
    await context.close();
    expect(errors).toEqual([]);
  });

  // Without a browser, specs/lessons.test.ts solves all of them.
  it.each(everyLesson.filter((_, index) => index % 8 === 0))(
    'can be taken by clicks and printed on two pages: $lesson.number, $lesson.title',
    async ({ lesson }) => {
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
    await page.goto(`${server.address}#redis-lock?n=a-lock-that-breaks.4`);
    await page.getByRole('button', { name: 'Show me' }).click();
    await page.locator('.go-on').click();
    await page.getByRole('link', { name: 'Next: Redlock' }).waitFor();
    await page.locator('.brand').click();
    await steps.locator('.done').waitFor();
    expect(await steps.filter({ has: page.locator('.done') }).textContent()).toContain(
      'A lock that breaks',
    );
  });

  it('lets lesson 0 be taken by keyboard only', async () => {
    const { lesson } = first();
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

  // After the first click the focus goes to the title of the picture, and after the second one it leaves it again.
  it('delivers each message that is clicked in the picture of lesson 0', async () => {
    const page = await opened('#ping-pong?n=you-are-the-network.0');
    await take(page, 'stimulus play at pinger');
    for (const type of ['ping', 'pong']) {
      await page.locator(`#network [data-messages][aria-label^=${type}]`).click({ delay: 50 });
    }
    await page.locator('.place', { hasText: 'step 3 of 3' }).waitFor();
  });

  it('points out only the violation that a stage is about', async () => {
    const alarmsIn = async (stage: string, end: string) => {
      const page = await opened(stage);
      await page.getByRole('button', { name: 'Show me' }).click();
      await page.locator('.place', { hasText: end }).waitFor();
      // The last step has been played.
      await page.locator('#network .stage-picture:not([data-beat])').waitFor();
      const [text, marks, steps] = [
        '.violation',
        '#network .mark',
        '.marks li.bad:not(:has-text("Network splits"))',
      ].map((one) => page.locator(one).count());
      return Promise.all([text, marks, steps]);
    };
    // Three-phase commit is known to block a process that a partition cuts off.
    expect(await alarmsIn('#three-phase-commit?n=never-blocked.4', 'step 13')).toEqual([0, 0, 0]);
    const [text, marks, steps] = await alarmsIn('#three-phase-commit?n=never-blocked.3', 'step 13');
    expect([text, steps]).toEqual([1, 1]);
    // The coordinator has committed and one participant has aborted. The other has not decided.
    expect(marks).toBe(2);
  });

  it.each([1280, 390])(
    'compare harm with its repair after a question, %i pixels wide',
    async (width) => {
      const page = await opened('#redis-lock?n=a-lock-that-breaks.3');
      await page.setViewportSize({ width, height: 844 });
      expect(await page.locator('.ending').count()).toBe(0);
      await page.getByRole('button', { name: 'Show me' }).click();
      await page.keyboard.press('End');
      const [harm, repair] = ['.ending.harmful', '.ending:not(.harmful)'].map((one) =>
        page.locator(one),
      );
      await harm?.locator('svg text', { hasText: /^lost$/ }).waitFor();
      await repair?.locator('svg text', { hasText: 'refused: 1 < 2' }).waitFor();
      expect(await page.locator('.ending [data-thing]').count()).toBe(4);
      for (const part of ['.headline', '#network .process', '#scrub', '.reached', '.go-on']) {
        await expect.poll(async () => [part, await isSeen(page, part)]).toEqual([part, true]);
      }
      expect(await faultsIn(page)).toEqual([]);
    },
  );

  it('can be reopened by address, at the same stage and with the steps taken', async () => {
    const { lesson, protocol } = first();
    const page = await opened(`#${protocol.id}?n=${lesson.id}.3`);
    const stage = lesson.stages[3] as Extract<Lesson['stages'][number], { kind: 'do' }>;
    expect(await page.locator('.stage-count').textContent()).toBe('4 of 5');
    await take(page, stage.solution[0] ?? '');
    const again = await opened(await linkOf(page));
    expect(await again.locator('.stage-count').textContent()).toBe('4 of 5');
    expect(await again.locator('.place').textContent()).toBe('step 6 of 6');
  });

  it('go back, give hints and show their solutions', async () => {
    const { lesson, protocol } = first();
    const page = await opened(`#${protocol.id}?n=${lesson.id}.1`);
    await page.getByRole('button', { name: 'Hint' }).click();
    expect(await page.locator('.hint').count()).toBe(1);
    await page.getByRole('button', { name: 'Show me' }).click();
    await page.locator('.go-on').click();
    await page.locator('.stage-count', { hasText: '3 of' }).waitFor();
    await fromMenu(page, 'Previous stage');
    await page.locator('.stage-count', { hasText: '2 of' }).waitFor();
    await page.goBack();
    await page.locator('.stage-count', { hasText: '3 of' }).waitFor();
  });

  it.each([1280, 390])(
    'say which move made a task hopeless, and solve it by hints alone, %i pixels wide',
    async (width) => {
      const page = await opened('#two-phase-commit?n=two-phase-commit-blocks.0');
      await page.setViewportSize({ width, height: 800 });
      const [notice, hint] = [
        page.locator('.hopeless'),
        page.getByRole('button', { name: 'Hint' }),
      ];
      await page.locator('.action').first().click();
      await take(page, 'deliver prepare coordinator → participant1');
      await page.locator('.action', { hasText: 'bank A votes no' }).click();
      await notice.waitFor();
      expect(await notice.textContent()).toContain('Step 3 decided it: bank A votes no.');
      await expect.poll(() => isSeen(page, '.hopeless')).toBe(true);
      expect(await faultsIn(page, { within: '.move' })).toEqual([]);
      await notice.getByRole('button', { name: 'Take it back' }).click();
      expect(await page.locator('.place').textContent()).toBe('step 2 of 3');
      const askForHint = async () => {
        await hint.click();
        return page.locator('.go-on').count();
      };
      await expect.poll(askForHint).toBe(1);
    },
  );

  it('play in a frame only while it is in view, and never scroll the page around it', async () => {
    const page = await opened(catalog);
    await page.setContent(
      `<iframe src="${server.address}#raft?n=two-leaders&v=stage" width="800" height="600"></iframe>
       <div style="height: 5000px"></div>`,
    );
    const frame = page.frameLocator('iframe');
    await frame.locator('#run').click();
    await page.evaluate('scrollTo(0, 3000)');
    await page.waitForTimeout(500);
    const place = await frame.locator('.place').textContent();
    // The first sentence is read within this time.
    await page.waitForTimeout(5000);
    expect(await frame.locator('.place').textContent()).toBe(place);
    await page.evaluate('scrollTo(0, 0)');
    await frame.locator('.place', { hasNotText: place ?? '' }).waitFor();
    await page.evaluate('scrollTo(0, 3000)');
    const tellOn = async () => {
      await frame.getByRole('button', { name: 'Next' }).dispatchEvent('click');
      return frame.locator('.reached').count();
    };
    await expect.poll(tellOn).toBe(1);
    expect(await page.evaluate('scrollY')).toBe(3000);
  });

  it('list no actions beside a question, and keep their effects secret in the whole lab', async () => {
    const page = await opened('#ping-pong?n=state-action-trace.1');
    expect(await page.locator('.action').count()).toBe(0);
    await fromMenu(page, 'Show all panes');
    await page.locator('.action').first().waitFor();
    const effects = page.locator('#actions .action[title]');
    expect(await effects.count()).toBe(0);
    await page.locator('.choices button').first().click();
    await effects.first().waitFor();
  });

  it('leave out the messages that a task is not about, and actions without effect', async () => {
    const page = await opened('#raft?n=committed-or-not.5');
    // Another command or timeout would leave the bounds of the model.
    expect(await page.locator('#actions .what').allTextContents()).toEqual([
      'server1 asks server2 for its vote in term 3',
    ]);
    const envelopes = page.locator('#network [data-messages]');
    expect(await envelopes.count()).toBe(1);
    await page.keyboard.press('1');
    await page.locator('.sentence', { hasText: '17. server1 asks server2 for its vote' }).waitFor();
    const other = await opened('#raft?n=committed-or-not.2');
    const carried = other.locator(
      '#network [data-messages][aria-label*=appendEntries][aria-label*=v2]',
    );
    expect(await carried.count()).toBe(2);
    // This network delivers each message once, but the story has left many in flight.
    const told = await opened('#replicated-service-by-lease?n=leads-without-a-lease.1');
    await told.locator('#network .process').first().waitFor();
    expect(await told.locator('#network [data-messages]').count()).toBe(0);
  });

  it('tell of a partition that the protocol does not declare, and of the reply to a client', async () => {
    const page = await opened('#raft?n=a-leader-is-cut-off.0');
    for (let part = 0; part < 4; part += 1) await page.locator('button.tell').click();
    await page.locator('.traveler', { hasText: 'to the client: b is committed' }).waitFor();
    expect(await page.locator('#network .wall').count()).toBe(1);
    expect(await page.locator('#network .process.solid').count()).toBe(2);
  });

  it('show the request of a client in a story', async () => {
    const page = await opened('#multi-paxos?n=a-new-leader-finishes.0');
    for (let part = 0; part < 2; part += 1) await page.locator('button.tell').click();
    await page.locator('.traveler', { hasText: 'from the client: a' }).waitFor();
  });

  it('let a class choose actions in the presenter view', async () => {
    const page = await context.newPage();
    await page.goto(`${server.address}#raft?n=two-candidates.0&v=stage`);
    await page.getByRole('button', { name: 'server1 times out' }).click();
    await page.locator('.sentence', { hasText: '1. server1 times out' }).waitFor();
  });

  it('report too many steps and wrong answers', async () => {
    const page = await opened('#ping-pong?n=interleaving.1');
    await take(page, 'stimulus play at pinger');
    for (const to of [3, 2, 1]) await take(page, `deliver ping(round=1) pinger → ponger${to}`);
    expect(await page.locator('.move').textContent()).toContain('4 of at most 3 steps');
    const other = await opened('#two-phase-commit?n=two-phase-commit-blocks.1');
    await other.locator('.choices button').first().click();
    await other.keyboard.press('End');
    // A wrong answer shows its counterexample, and the lesson continues from where it was.
    expect(await other.locator('.reached').textContent()).toMatch(
      /^Not quite\. .*Here, the coordinator decided to commit/,
    );
    const choices = other.locator('.choices button');
    expect(await choices.first().getAttribute('class')).toBe('wrong');
    expect(await choices.and(other.locator('.right')).count()).toBe(1);
    expect(await other.locator('.place').textContent()).toBe('step 8 of 8');
    await other.locator('.go-on').click();
    await other.locator('.place', { hasText: 'step 3 of 3' }).waitFor();
  });

  it('replay each wrong answer from the state of the question, in a size that shows it', async () => {
    const page = await opened('#raft?n=two-candidates.2');
    const place = page.locator('.place');
    await page.getByRole('button', { name: 'Yes, if it crashes in between' }).click();
    await page.keyboard.press('End');
    expect(await linkOf(page)).toContain('#raft/small?');
    await page.locator('#network text', { hasText: 'ignored: voted for' }).waitFor();
    expect(await place.textContent()).toBe('step 5 of 5');
    await page.locator('.choices button').first().click();
    await page.keyboard.press('End');
    expect(await linkOf(page)).toContain('#raft/deposing?');
    expect(await place.textContent()).toBe('step 3 of 3');
    await page.locator('.go-on').click();
    await page.locator('.stage-count', { hasText: '4 of' }).waitFor();
    expect(await place.textContent()).toBe('step 2 of 2');
    // Earlier steps are kept next to the replay, because the question is about them.
    const branches = await opened('#ping-pong?n=state-action-trace.2');
    await branches.getByRole('button', { name: 'They are lost' }).click();
    await branches.locator('#branches-title', { hasText: 'Branches: 2' }).waitFor();
  });

  it('give hints and answers in every kind of stage, and link to the other lessons', async () => {
    const page = await opened('#raft?n=two-candidates.2');
    await page.getByRole('button', { name: 'Show me' }).click();
    expect(await page.locator('.reached').textContent()).toMatch(
      /^The answer is “No: a server has one vote/,
    );
    const foreseen = await opened('#raft?n=two-candidates.6');
    const states = foreseen.locator('.choices.states button');
    expect(await states.allTextContents()).toEqual(['follower', 'candidate', 'leader']);
    const choices = foreseen.locator('.choices.states');
    await choices.getByRole('button', { name: 'candidate', exact: true }).focus();
    await foreseen.keyboard.press('Enter');
    await foreseen.keyboard.press('End');
    expect(await foreseen.locator('.reached').textContent()).toMatch(/^Not quite\. /);
    expect(await foreseen.locator('.place').textContent()).toBe('step 7 of 7');
    await foreseen.locator('[data-chart=server1] .state.active[data-state=follower]').waitFor();
    await fromMenu(foreseen, 'All lessons');
    await foreseen.locator('#lessons-title').waitFor();
  });

  it('lets sets be filled by keyboard as well as by clicking', async () => {
    const page = await opened('#paxos?n=quorums-intersect.1');
    const tick = async (member: number, set: string) => {
      await page.getByLabel(`acceptor${member} is in quorum ${set}`).focus();
      await page.keyboard.press('Space');
    };
    for (const member of [1, 2, 3]) await tick(member, 'A');
    for (const member of [2, 3, 4]) await tick(member, 'B');
    const words = page.locator('.move > p[role=status]');
    expect(await words.textContent()).toBe(
      'quorum A has 3 of 5, quorum B 3. They share acceptor2 and acceptor3.',
    );
    expect(await page.locator('.go-on').count()).toBe(0);
    // A click moves a member on: from both sets to the second, to neither, and to the first.
    await page.locator('[data-thing=acceptor2]').click({ clickCount: 3 });
    await tick(5, 'B');
    expect(await words.textContent()).toContain('They share acceptor3.');
    expect(await faultsIn(page, { within: '#network' })).toEqual([]);
    await page.setViewportSize({ width: 390, height: 844 });
    await expect.poll(() => page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    await page.locator('.go-on').click();
    await page.getByRole('button', { name: 'Hint' }).click();
    expect(await page.locator('.hint').textContent()).toContain('Put two of them into A');
  });

  it('save attempts, hints and the steps of tasks with a name', async () => {
    const page = await opened('#ping-pong?n=interleaving.0');
    await page.getByRole('button', { name: 'Hint' }).click();
    const { solution } = everyLesson.find(({ lesson }) => lesson.id === 'interleaving')?.lesson
      .stages[0] as Extract<Stage, { kind: 'do' }>;
    for (const label of solution) await take(page, label);
    await fromMenu(page, 'All lessons');
    expect(await page.getByRole('link', { name: 'Save answers' }).count()).toBe(0);
    await page.getByLabel('your name').fill('Ada L.');
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('link', { name: 'Save answers' }).click(),
    ]);
    expect(download.suggestedFilename()).toBe('ada-l.json');
    const work = { attempts: 1, hints: 1, isShown: false, steps: solution };
    expect(JSON.parse(readFileSync(await download.path(), 'utf8'))).toMatchObject({
      ...{ format: 'faultline-homework', version: 1, name: 'Ada L.' },
      lessons: { interleaving: { 0: work } },
    });
  });

  it('can be printed as an answer key, and as one deck of slides for their course', async () => {
    const page = await opened('#raft?n=two-leaders.0');
    // The real function would wait for a dialog.
    await page.evaluate('window.print = () => document.body.classList.add("printed")');
    await fromMenu(page, 'For teachers');
    await page.getByRole('button', { name: 'Answer key' }).click();
    await page.locator('body.printed').waitFor();
    await page.emulateMedia({ media: 'print' });
    const { lesson } = everyLesson.find((one) => one.lesson.id === 'two-leaders') ?? first();
    const { because = '' } = lesson.stages[0] ?? {};
    expect(await page.locator('.sheet .answer').textContent()).toContain(because);
    // Students can't open an address of the teacher's own computer.
    expect(await page.locator('.sheet footer').count()).toBe(0);
    await page.emulateMedia({ media: 'screen' });
    await page.locator('.prints input').fill('https://lab.example/');
    await page.locator('.prints input').blur();
    expect(await page.locator('.sheet footer').textContent()).toBe(
      'https://lab.example/#raft?n=two-leaders.0',
    );
    await page.getByRole('button', { name: 'Slides', exact: true }).click();
    await page.emulateMedia({ media: 'print' });
    // Titles, and a slide for each task, sentence and lesson learned.
    const lessons = everyLesson.filter(
      (one) => placeInCourse(one.lesson.id)?.course === courses[0],
    );
    await expect
      .poll(() => page.locator('.slides img').count())
      .toBe(lessons.reduce((sum, one) => sum + slideCount(one.lesson), 1));
  });

  it('have slides of their own outside a course, also as pictures', async () => {
    const page = await opened('#paxos?n=no-majority');
    await page.evaluate('window.print = () => document.body.classList.add("printed")');
    await fromMenu(page, 'For teachers');
    await page.getByRole('button', { name: 'Slides', exact: true }).click();
    await page.locator('body.printed').waitFor();
    await page.emulateMedia({ media: 'print' });
    const { lesson } = everyLesson.find((one) => one.lesson.id === 'no-majority') ?? first();
    const count = slideCount(lesson);
    await expect.poll(() => page.locator('.slides img').count()).toBe(count);
    const pdf = await page.pdf({ preferCSSPageSize: true });
    expect(pagesIn(pdf)).toBe(count);
    expect(pdf.toString('latin1')).toMatch(/\/MediaBox \[0 0 9(?:59|60)\.?\d* 540\]/);
    await page.emulateMedia({ media: 'screen' });
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'Slides as pictures' }).click(),
    ]);
    expect(download.suggestedFilename()).toBe('no-majority.zip');
    const archive = readFileSync(await download.path());
    // Each picture is a PNG file of twice 1280 by 720 pixels.
    const names = [...archive.toString('latin1').matchAll(/\d{3}\.png\x89PNG/g)];
    expect(names.length).toBe(count);
    const header = archive.indexOf('IHDR') + 4;
    expect([archive.readUInt32BE(header), archive.readUInt32BE(header + 4)]).toEqual([2560, 1440]);
  });

  it('are told by keys in the presenter view, and continue with the next stage', async () => {
    const page = await opened('#three-phase-commit?n=never-blocked.0&v=stage');
    const sentence = page.locator('.presenter .told');
    await sentence.filter({ hasText: 'Bank A is sending' }).waitFor();
    for (const said of ['Both vote yes', 'the coordinator crashes']) {
      await page.keyboard.press('PageDown');
      await sentence.filter({ hasText: said }).waitFor();
    }
    await page.keyboard.press('End');
    await page.locator('.presenter .reached', { hasText: 'the story ends here' }).waitFor();
    await page.keyboard.press('PageDown');
    await page.locator('.presenter #lesson', { hasText: '2 of 6' }).waitFor();
  });

  it('lead to each other in the presenter view', async () => {
    const page = await opened('#raft?n=a-command-survives.0&v=stage');
    for (const sentence of [2, 3, 4, 5, 6, 7, 8]) {
      await page.keyboard.press('PageDown');
      await page.keyboard.press('End');
      await page.locator('.place', { hasText: `${sentence} of 8` }).waitFor();
    }
    await page.locator('.presenter .reached').waitFor();
    await page.keyboard.press('PageDown');
    const end = page.locator('.presenter #lesson', { hasText: 'Next: Two leaders' });
    await end.waitFor();
    await page.keyboard.press('PageUp');
    await page.locator('.presenter .reached').waitFor();
    await page.keyboard.press('PageDown');
    await end.waitFor();
    await page.keyboard.press('PageDown');
    await page.locator('.presenter .told', { hasText: 'Three servers store' }).waitFor();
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
    await page.locator('.go-on').click();
    await fromMenu(page, 'All lessons');
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('link', { name: 'Save progress' }).click(),
    ]);
    const saved: unknown = JSON.parse(readFileSync(await download.path(), 'utf8'));
    expect(saved).toEqual({ format: 'faultline-progress', done: ['interleaving'] });
    const again = await opened(catalog);
    expect(await again.locator('.cards a', { hasText: '✓ done' }).count()).toBe(1);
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
      .locator('.notices', { hasText: `Loaded: 1 of ${everyLesson.length} done.` })
      .waitFor();
    const later = await opened(catalog);
    expect(await later.locator('.cards a', { hasText: '✓ done' }).count()).toBe(1);
    expect(await later.locator('.forgetful').count()).toBe(0);
  });

  it.each(['light', 'dark'] as const)(
    'have no accessibility violation in axe, in %s',
    async (theme) => {
      const page = await opened('#ping-pong?n=interleaving.1');
      await page.emulateMedia({ colorScheme: theme });
      await take(page, 'stimulus play at pinger');
      await page.getByRole('button', { name: 'Hint' }).click();
      expect(await faultsIn(page, { onlyColours: theme === 'dark' })).toEqual([]);
      const onlyLesson = { within: '#lesson, .move', onlyColours: theme === 'dark' };
      await page.getByRole('button', { name: 'Show me' }).click();
      expect(await faultsIn(page, onlyLesson)).toEqual([]);
      await page.locator('.go-on').click();
      await page.locator('.choices button').first().click();
      expect(await faultsIn(page, onlyLesson)).toEqual([]);
    },
  );

  it('show the task above the picture and its actions on a narrow screen', async () => {
    const page = await opened('#ping-pong?n=interleaving.0');
    await page.setViewportSize({ width: 390, height: 844 });
    const tops = await page.evaluate<readonly number[]>(
      '["lesson", "network", "actions", "spacetime"].map((id) => document.getElementById(id).getBoundingClientRect().top)',
    );
    expect(tops).toEqual([...tops].sort((one, other) => one - other));
    expect(new Set(tops).size).toBe(4);
    // The result and the next stage are scrolled into view.
    const pings = [1, 2].map((ponger) => `deliver ping(round=1) pinger → ponger${ponger}`);
    for (const label of ['stimulus play at pinger', ...pings]) {
      await page.evaluate('document.getElementById("spacetime").scrollIntoView()');
      await page.locator(`.action[data-label="${label}"]`).dispatchEvent('click');
    }
    await expect.poll(() => isSeen(page, '.go-on')).toBe(true);
    await page.locator('.go-on').click();
    await expect.poll(() => isSeen(page, '#lesson-title')).toBe(true);
  });

  it('fit the first action of a long task on a phone', async () => {
    const page = await opened('#raft?n=committed-or-not.3');
    await page.setViewportSize({ width: 390, height: 844 });
    await page.locator('.stage-picture').waitFor();
    await expect.poll(() => isSeen(page, '.action')).toBe(true);
  });

  it('replace the actions of a solved task with the way on, until a step is undone', async () => {
    const page = await opened('#raft?n=split-vote.0');
    const timeout = (server: number) => `timeout electionTimeout at server${server}`;
    for (const server of [1, 2]) await take(page, timeout(server));
    // The task is not about lost messages, so they are not listed and have no numbers.
    expect((await page.locator('.action kbd').allTextContents()).join('')).toBe('1234567');
    await take(page, timeout(3));
    await page.locator('.go-on:focus').waitFor();
    expect(await page.locator('.action').count()).toBe(0);
    await page.getByRole('button', { name: 'Undo' }).click();
    await page.locator('.action').first().waitFor();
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

  it('begin a question with its picture in view, and without a call to act', async () => {
    const page = await opened('#ping-pong?n=timeouts-guess.4');
    await page.setViewportSize({ width: 390, height: 500 });
    await page.getByRole('button', { name: 'Show me' }).click();
    await page.locator('.go-on').waitFor();
    await page.evaluate('scrollTo(0, 1000)');
    await page.locator('.go-on').click();
    await page.locator('.sentence', { hasText: /^This is the initial state\.$/ }).waitFor();
    expect(await page.evaluate('scrollY')).toBe(0);
  });

  it('work without storage', async () => {
    await context.addInitScript(
      'Object.defineProperty(window, "localStorage", { get() { throw new Error("off"); } })',
    );
    const { lesson, protocol } = first();
    const page = await opened(`#${protocol.id}?n=${lesson.id}.4`);
    await page.getByRole('button', { name: 'Show me' }).click();
    await page.locator('.go-on').click();
    await page.locator('.stage-count', { hasText: 'Done' }).waitFor();
    await fromMenu(page, 'All lessons');
    await page.locator('.cards a', { hasText: '✓ done' }).waitFor();
    expect(await page.locator('.forgetful').textContent()).toContain('does not store data');
  });
});

function first(): { readonly protocol: Protocol; readonly lesson: Lesson } {
  const found = everyLesson.find(({ lesson }) => lesson.number === 0);
  if (found === undefined) throw new Error('There is no lesson.');
  return found;
}

async function opened(hash: string): Promise<Page> {
  const page = await context.newPage();
  page.on('pageerror', (error) => errors.push(String(error)));
  await page.goto(server.address + hash);
  await page.locator('.front h1, .lab h1').first().waitFor();
  return page;
}

const glossary = readFileSync(new URL('../../docs/reference/glossary.md', import.meta.url), 'utf8');

/** Whether the center of an element is visible and uncovered. */
async function isSeen(page: Page, selector: string): Promise<boolean> {
  return page.evaluate<boolean>(`(() => {
    const element = document.querySelector('${selector}');
    const { x, y, width, height } = element.getBoundingClientRect();
    return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  })()`);
}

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
      for (const label of stage.solution) await take(page, label);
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

/** Takes a step by a click, and waits until it is shown. */
async function take(page: Page, label: string): Promise<void> {
  const step = await stepOf(page);
  await page
    .locator(`.action[data-label=${JSON.stringify(label)}]`)
    .first()
    .click();
  await page.locator('.place', { hasText: `step ${step + 1} of` }).waitFor();
}

/** Takes a step by its number key. */
async function pressNumberOf(page: Page, label: string): Promise<void> {
  const step = await stepOf(page);
  const action = page.locator(`.action[data-label=${JSON.stringify(label)}]`);
  await page.keyboard.press((await action.locator('kbd').textContent()) ?? '');
  await page.locator('.place', { hasText: `step ${step + 1} of` }).waitFor();
}

async function stepOf(page: Page): Promise<number> {
  const place = await page.locator('.place').textContent();
  return Number(/step (\d+) of/.exec(place ?? '')?.[1]);
}

/** Moves the focus with Tab to an element with this text, optionally after a shortcut key, and presses Enter. */
async function press(page: Page, text: string, from?: string): Promise<void> {
  if (from !== undefined) await page.keyboard.press(from);
  for (let tries = 0; tries < 150; tries += 1) {
    await page.keyboard.press('Tab');
    const focused = await page.evaluate<string>('document.activeElement.textContent');
    if (focused.includes(text)) return page.keyboard.press('Enter');
  }
  throw new Error(`Tab does not lead to "${text}".`);
}

function slideCount({ stages }: Lesson): number {
  const counts = stages.map((one) => 2 + storyParts(one).length + (one.comparison ? 2 : 0));
  return counts.reduce((sum, count) => sum + count, 1);
}

/** The number of pages in a PDF. */
function pagesIn(pdf: Buffer): number {
  return [...pdf.toString('latin1').matchAll(/\/Type\s*\/Page\b(?!s)/g)].length;
}
