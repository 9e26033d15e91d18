import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, doIt, linkOf, opened, placeIn, useLab } from '../../support/lab-browser.ts';

/** The prepared situations of each model, with their numbers of steps. */
const made = {
  '#ping-pong/tiny': { 'Drop the ping': 2 },
  '#two-phase-commit/tiny': { 'Two vote yes, and the coordinator crashes': 6 },
  '#three-phase-commit/partitioned': { 'Isolate the coordinator': 1 },
  // This model has no partitions until the situation allows one.
  '#three-phase-commit/tiny': { 'Isolate the coordinator': 1 },
  '#raft/deposing': {
    'Elect server1': 3,
    'Isolate the leader': 4,
    'Split the vote': 2,
    'Delay a vote until the next term': 3,
  },
  '#paxos/tiny': { 'A second proposer overtakes the first': 8 },
  '#redis-lock/tiny': { 'The lock expires while it is held': 5 },
  '#redlock/tiny': { 'client1 has two of three nodes': 5 },
};

useLab();

describe.skipIf(!hasBrowser)('situations that one click creates', () => {
  it('creates situations with one click, undoes them, and reports if one is impossible', async () => {
    for (const [link, steps] of Object.entries(made)) {
      // A click waits until its button stands still.
      const page = await opened(link, { reducedMotion: 'reduce' });
      const situations = page.locator('.situations');
      const titles = Object.keys(steps);
      expect(await situations.getByRole('button').allTextContents()).toEqual(titles);
      for (const [title, count] of Object.entries(steps)) {
        await situations.getByRole('button', { name: title }).click();
        await page.keyboard.press('End');
        expect(await placeIn(page)).toBe(`step ${count} of ${count}`);
        await page.locator('.notices').getByRole('button', { name: 'Undo' }).click();
        expect(await placeIn(page)).toBe('step 0 of 0');
      }
      // Its check would go on during the others.
      await page.close();
    }
    const page = await opened('#ping-pong/together');
    await page.locator('.situations').getByRole('button').click();
    const why = 'Step 2 of 2, "drop ping…", is not possible: not allowed in this model.';
    await page.locator('.notices', { hasText: why }).waitFor();
    expect(await placeIn(page)).toBe('step 0 of 0');
    await clean(page, '#failures');
  });

  it('changes nothing if a situation is impossible', async () => {
    const page = await opened('#raft/deposing');
    const situation = (name: string) =>
      page.locator('.situations').getByRole('button', { name }).click();
    // Server2 has a later term and ignores older ones, so there is no leader to isolate.
    const stand = 'timeout electionTimeout at server2';
    for (const label of [stand, stand]) await doIt(page, label);
    const before = await linkOf(page);
    await situation('Isolate the leader');
    const why = 'Step 2 of 4, "deliver requestVote… server1 → server2", is not possible';
    await page.locator('.notices', { hasText: why }).waitFor();
    expect(await linkOf(page)).toBe(before);
    expect(await page.locator('[data-budget=partition] input').inputValue()).toBe('0');
    // It is possible from the initial state, whatever the branch contains after that.
    await page.keyboard.press('Home');
    await situation('Isolate the leader');
    await page.keyboard.press('End');
    expect(await placeIn(page)).toBe('step 4 of 4');
  });
});
