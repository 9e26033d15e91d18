import { describe, expect, it } from 'vitest';
import { everySpec } from '../../support/every-spec.ts';
import { hasBrowser } from '../../support/browser.ts';
import { catalog, opened, placeIn, useLab } from '../../support/lab-browser.ts';

const steps = 20;

/**
 * Selectors for controls that take a step, and for those that lead to other steps, branches or
 * details.
 */
const acting =
  '.action, .chart .can, #network [data-messages], #network .messages button, .situations button';
const leading = `.step, .timeline button, .moves button, .track li, .watch, .branches button, .tree button, .chips .chip,
  .chart [data-state], #spacetime [data-step], #spacetime button, .pane-top button, summary`;

/**
 * Clicks at random, mostly on controls that take a step. It clicks faster than the page is
 * rendered, so some of the clicked elements are out of date.
 */
const clickAround = `async (seed) => {
  const number = (below) => {
    seed = (Math.imul(seed, 1103515245) + 12345) >>> 0;
    return (seed >>> 8) % below;
  };
  let found = [];
  for (let step = 0; step < ${steps}; step += 1) {
    if (step % 20 === 0) {
      await new Promise((resolve) => setTimeout(resolve));
      found = [${JSON.stringify(acting)}, ${JSON.stringify(leading)}].map((selector) => [...document.querySelectorAll(selector)]);
    }
    const among = found[number(4) === 0 || found[0].length === 0 ? 1 : 0];
    among[number(among.length)].dispatchEvent(new MouseEvent('click', { bubbles: true, cancelable: true }));
  }
  await new Promise((resolve) => setTimeout(resolve, 50));
  return {
    problems: [...document.querySelectorAll('.problem')].map((one) => one.textContent),
    place: document.querySelector('.place').textContent,
  };
}`;

/** A protocol that replaces ping-pong and has a guard that throws an error. */
const throwing = `
import { defineProtocol, role } from '../faultline.js';
import { setup } from '../xstate.js';
const chart = setup({ guards: { isBroken: () => { throw new Error('a guard that throws'); } } })
  .createMachine({ initial: 'calm', states: {
    calm: { on: { go: 'wild' } }, wild: { on: { go: { guard: 'isBroken', target: 'calm' } } },
  } });
export const protocol = defineProtocol({ id: 'ping-pong', title: 'Throwing',
  roles: () => ({ one: role(chart, { stimuli: [{ type: 'go' }] }) }) });`;

useLab();

describe.skipIf(!hasBrowser)('the page keeps working', () => {
  it('after 20 random clicks on every protocol', async () => {
    const page = await opened(catalog);
    const links = page.locator('.protocols > li > a');
    const titles = await links.allTextContents();
    const hashes = await links.evaluateAll((found) =>
      found.map((link) => (link as unknown as { hash: string }).hash),
    );
    expect(hashes).toHaveLength(everySpec.length);
    for (const [at, hash] of hashes.entries()) {
      await page.goto(new URL(hash, page.url()).href);
      await page
        .getByRole('heading', { name: titles[at] as string, exact: true, level: 1 })
        .waitFor();
      const { problems, place } = await page.evaluate<{ problems: string[]; place: string }>(
        `(${clickAround})(${2014 + at})`,
      );
      expect([hash, problems]).toEqual([hash, []]);
      expect(place).toMatch(/^step \d+ of [1-9]\d*$/);
    }
  });

  it('in a browser that temporarily rejects address changes', async () => {
    const page = await opened('#ping-pong');
    await page.evaluate(`{
        const { replaceState } = history;
        let refused = 0;
        history.replaceState = (...given) => {
          if (refused++ < 2) throw new DOMException('Too many calls', 'SecurityError');
          replaceState.apply(history, given);
        };
      }`);
    await page.keyboard.press('1');
    await page.keyboard.press('1');
    expect(await page.locator('.place').textContent()).toMatch(/^step 2 of/);
    await page.waitForURL(/[?&]t=0\.\w+\.\w+/);
  });

  it.each([
    ['when it is loaded', 'throw new Error("a spec that throws");', 'a spec that throws'],
    ['in a guard', throwing, 'a guard that throws'],
  ])('with a spec that throws an error %s', async (_when, code, told) => {
    const page = await opened(catalog);
    await page.route('**/specs/ping-pong.js', (route) =>
      route.fulfill({ contentType: 'text/javascript', body: code }),
    );
    // The lab has no stored layout for a custom chart, so the chart is shown as a list.
    await page.route('**/charts/*.json', (route) => route.fulfill({ json: null }));
    await page.locator('.protocols > li > a[href="#ping-pong"]').click();
    if (code === throwing) {
      await page.locator('.action').first().click();
      expect(await placeIn(page)).toBe('step 1 of 1');
    }
    await page.locator('.problem', { hasText: told }).waitFor();
    // The rest of the lab still works.
    await page.goto(new URL('#two-phase-commit', page.url()).href);
    await page.locator('.lab h1', { hasText: 'Two-phase commit' }).waitFor();
    expect(await page.locator('.problem').count()).toBe(0);
  });
});
