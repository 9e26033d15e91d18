import { describe, expect, it } from 'vitest';
import type { DoStage } from '../../../src/traces/lessons/lesson.ts';
import { faultsIn } from '../../support/axe.ts';
import { hasBrowser } from '../../support/browser.ts';
import { clean, fromMenu, linkOf, opened, useLessons } from '../../support/lab-browser.ts';
import { bundledLesson, clickMove, isSeen } from '../../support/lab-lessons.ts';

describe.skipIf(!hasBrowser)('tasks and questions in a browser', () => {
  useLessons();

  // After the first click the focus goes to the title of the picture, and after the second one it
  // leaves it again.
  it('delivers each message that is clicked in the picture of lesson 0', async () => {
    const page = await opened('#ping-pong?n=you-are-the-network.0');
    await clickMove(page, 'stimulus play at pinger');
    for (const type of ['ping', 'pong']) {
      // The end of a beat draws the message anew, which must not happen between press and release.
      await page.locator('#network .stage-picture:not([data-beat])').waitFor();
      await page.locator(`#network [data-messages][aria-label^=${type}]`).click({ delay: 50 });
    }
    await expect
      .poll(() => page.locator('.place', { hasText: 'step 3 of 3' }).isVisible())
      .toBe(true);
  });

  it('points out only the violation that a stage is about', async () => {
    const alarmsIn = async (stage: string, end: string) => {
      const page = await opened(stage);
      await page.getByRole('button', { name: 'Show me' }).click();
      await page.keyboard.press('End');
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

  it('go back, give hints and show their solutions', async () => {
    const lesson = bundledLesson('you-are-the-network');
    const page = await opened(`#ping-pong?n=${lesson.id}.1`);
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
      const notice = page.locator('.hopeless');
      const hint = page.getByRole('button', { name: 'Hint' });
      await page.locator('.action').first().click();
      await clickMove(page, 'deliver prepare coordinator → participant1');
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

  it.each([1280, 390])('keep Hint in place after its move, %i pixels wide', async (width) => {
    const page = await opened('#raft?n=committed-or-not.3');
    await page.setViewportSize({ width, height: 700 });
    const hint = page.getByRole('button', { name: 'Hint' });
    const { hints } = bundledLesson('committed-or-not').stages[3] as DoStage;
    for (let press = 0; press <= hints.length; press += 1) await hint.click();
    await page.locator('.action.hinted').waitFor();
    await expect.poll(() => isSeen(page, '.action.hinted')).toBe(true);
    await hint.click();
    await page.locator('.hint').waitFor({ state: 'detached' });
    await expect.poll(() => isSeen(page, '.help button')).toBe(true);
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
    // The commands and the timeout come last, because they leave the bounds of the model.
    expect(await page.locator('#actions .what').allTextContents()).toEqual([
      'server1 asks server2 for its vote in term 3',
      'a client sends a command to server1',
      'a client sends a command to server2',
      'server3 times out',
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

  it.each([
    ['server1', 'server3', 1],
    ['server3', 'server2', 1],
    ['server2', 'server1', 0],
  ])(
    'ask about the state that they describe, after %s and %s split the vote',
    async (one, other, notes) => {
      const page = await opened('#raft?n=two-candidates.1');
      for (const id of [one, other]) await clickMove(page, `timeout electionTimeout at ${id}`);
      expect(await page.locator('.reached').textContent()).not.toMatch(/server\d/);
      await page.locator('.go-on').click();
      await page.locator('.choices').waitFor();
      expect(await page.getByText('which differs from yours').count()).toBe(notes);
      expect(
        await page.locator('#network .process', { hasText: 'server3' }).textContent(),
      ).toContain('follower');
    },
  );

  it.each([
    ['#two-phase-commit?n=two-phase-commit-blocks.3', 'waiting', /“prepared”, not “waiting”/],
    ['#ping-pong?n=state-action-trace.1', 'finished', /“ready”, not “finished”/],
    ['#ping-pong?n=too-many-states.0', 'About 500', /^Not quite\. 500 is .*“About 12,000”/],
    ['#paxos?n=quorums-intersect.4', 'Three', /^Not quite\. Three are .*The answer is “Two”/],
  ])('reply to a wrong choice, and name the right one: %s', async (link, name, reply) => {
    const page = await opened(link);
    await page.locator('.choices').getByRole('button', { name, exact: true }).click();
    expect(await page.locator('.reached').textContent()).toMatch(reply);
  });

  it('report too many steps and wrong answers', async () => {
    const page = await opened('#ping-pong?n=interleaving.1');
    await clickMove(page, 'stimulus play at pinger');
    for (const to of [3, 2, 1]) await clickMove(page, `deliver ping(round=1) pinger → ponger${to}`);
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

  it('have no accessibility violation in axe', async () => {
    const page = await opened('#ping-pong?n=interleaving.1');
    await clickMove(page, 'stimulus play at pinger');
    await page.getByRole('button', { name: 'Hint' }).click();
    await clean(page);
    await page.getByRole('button', { name: 'Show me' }).click();
    await clean(page, '#lesson, .move');
    await page.locator('.go-on').click();
    await page.locator('.choices button').first().click();
    await clean(page, '#lesson, .move');
  });

  it('allow a move beyond the bounds of the model', async () => {
    const page = await opened('#raft?n=two-candidates.0');
    for (const term of [1, 2, 3]) {
      await clickMove(page, 'timeout electionTimeout at server1');
      await page
        .locator('#network text', { hasText: `term ${term}` })
        .first()
        .waitFor();
    }
    expect(await page.locator('.notices').count()).toBe(0);
  });

  it('show the task above the picture and its actions on a narrow screen', async () => {
    const page = await opened('#ping-pong?n=interleaving.0');
    await page.setViewportSize({ width: 390, height: 844 });
    const tops = await page.evaluate<readonly number[]>(
      '["lesson", "network", "actions", "spacetime"].map((id) => document.getElementById(id).getBoundingClientRect().top)',
    );
    expect(tops).toEqual(tops.toSorted((one, other) => one - other));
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
    for (const server of [1, 2]) await clickMove(page, timeout(server));
    // The task is not about lost messages, so they are not listed and have no numbers.
    expect((await page.locator('.action kbd').allTextContents()).join('')).toBe('123456789');
    await clickMove(page, timeout(3));
    await page.locator('.go-on:focus').waitFor();
    expect(await page.locator('.action').count()).toBe(0);
    await page.getByRole('button', { name: 'Undo' }).click();
    await page.locator('.action').first().waitFor();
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
});
