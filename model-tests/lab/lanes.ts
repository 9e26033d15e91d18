import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { placeIn } from '../support/lab-browser.ts';

/**
 * Expects that lanes can be moved by keyboard and mouse, hidden and shown, and that their names stay visible.
 * The page shows two-phase commit after `begin`, two deliveries and a vote, swapped.
 */
export async function areArranged(page: Page): Promise<void> {
  const pane = page.locator('#spacetime');
  const names = () =>
    page.evaluate<string[]>(
      `[...document.querySelectorAll('#spacetime .drawn .name')].map((name) => name.textContent)`,
    );
  const head = (id: string) => pane.locator(`[data-lane=${id}]`);
  await head('coordinator').focus();
  await page.keyboard.press('Alt+ArrowRight');
  expect(await names()).toEqual(['participant1', 'coordinator', 'participant2']);
  expect(await page.locator('#said').textContent()).toBe(
    'The lane of coordinator is number 2 of 3 now.',
  );
  // Without Alt, the arrow keys move between names and keep the selected step.
  const place = await placeIn(page);
  await page.keyboard.press('ArrowRight');
  expect(await pane.locator('[data-lane=participant2]:focus').count()).toBe(1);
  expect(await placeIn(page)).toBe(place);
  await dragged(page, head('participant2'), head('participant1'));
  expect(await names()).toEqual(['participant2', 'participant1', 'coordinator']);
  await head('participant2').press('Enter');
  await pane.getByRole('button', { name: 'Hide' }).press('Enter');
  expect(await pane.locator('.lane-heads button').allTextContents()).toEqual([
    'coordinator',
    'participant1',
  ]);
  // Steps at a hidden lane are hidden in the picture and in the list.
  expect(await pane.locator('[data-step]:visible').count()).toBe(3);
  expect(await pane.locator('.step-list li').count()).toBe(3);
  await pane.getByRole('button', { name: 'Reset lanes' }).press('Enter');
  expect(await names()).toEqual(['coordinator', 'participant1', 'participant2']);
  expect(await pane.locator('[data-step]:visible').count()).toBe(4);
  const lowered = (height: string) =>
    page.evaluate(
      `(({ style }) => (style.maxHeight = '${height}'))(document.querySelector('#spacetime .picture'))`,
    );
  await lowered('150px');
  await page.keyboard.press('End');
  // The picture scrolls to the selected step.
  const top = () => page.evaluate("document.querySelector('#spacetime .picture').scrollTop");
  await expect.poll(top).toBeGreaterThan(0);
  const [name, holder] = [
    await head('coordinator').boundingBox(),
    await pane.locator('.picture').boundingBox(),
  ];
  expect(Math.abs((name?.y ?? 0) - (holder?.y ?? 0))).toBeLessThan(10);
  await lowered('');
}

/** A long diagram has an overview. It marks the visible part, follows the selected step, and scrolls on a press. */
export async function hasOverview(page: Page): Promise<void> {
  const map = page.locator('#spacetime .minimap');
  await map.waitFor();
  const drawn = await page.evaluate<string>(
    `[...document.querySelectorAll('#spacetime .minimap path')].map((path) => path.getAttribute('d')).join('')`,
  );
  expect(drawn.match(/z/g)).toHaveLength(99);
  const part = (name: string) =>
    page.evaluate<[number, number]>(`(() => {
      const map = document.querySelector('#spacetime .minimap');
      const [whole, part] = [map, map.querySelector('.${name}')].map((one) => one.getBoundingClientRect());
      return [part.top, part.bottom].map((y) => (y - whole.top) / whole.height);
    })()`);
  // The last step is selected, and scrolled into view.
  await expect
    .poll(async () => (await part('seen'))[1] - (await part('selected'))[1])
    .toBeGreaterThanOrEqual(0);
  const [selected, seen] = [await part('selected'), await part('seen')];
  expect(selected[0]).toBeGreaterThan(seen[0]);
  expect(seen[1]).toBeGreaterThan(0.85);
  expect(seen[0]).toBeGreaterThan(0.5);
  const height = (await map.boundingBox())?.height ?? 0;
  await map.hover({ position: { x: 20, y: height * 0.2 } });
  await page.mouse.down();
  await expect.poll(async () => (await part('seen'))[0]).toBeLessThan(0.2);
  const reached = await part('seen');
  expect(reached[1]).toBeGreaterThan(0.2);
  await map.hover({ position: { x: 20, y: height * 0.5 } });
  await page.mouse.up();
  await expect.poll(async () => (await part('seen'))[0]).toBeGreaterThan(reached[0]);
  // Scrolling does not change the selected step.
  expect(await placeIn(page)).toBe('step 99 of 99');
}

/** Steps without messages are collapsed into one event, which a click expands. The page shows the first of 99 steps. */
export async function isCollapsed(page: Page): Promise<void> {
  const steps = page.locator('#spacetime [data-step]');
  await page.getByRole('button', { name: 'Collapse local steps' }).press('Enter');
  await expect.poll(() => steps.count()).toBe(2);
  // A diagram that scrolls sideways repeats its numbers.
  const numbers = new Set(await page.locator('#spacetime .number').allTextContents());
  expect([...numbers]).toEqual(['1', '2-99']);
  await page.locator('#spacetime .step-list summary').click();
  const run = page.locator('#spacetime .step-list li').nth(1);
  expect(await run.textContent()).toMatch(
    /^2-99\. A run of 98 steps at orchestrator1: depends on 1,/,
  );
  await steps.last().getByText('98 steps').click();
  expect(await placeIn(page)).toBe('step 2 of 99');
  await expect.poll(() => steps.count()).toBeGreaterThan(2);
}

/** Two steps can be swapped by mouse if the model allows it. Otherwise the reason is shown. */
export async function areSwappedByMouse(page: Page): Promise<void> {
  const mark = (step: number) => page.locator(`#spacetime [data-step="${step}"] .mark`).first();
  await begun(page, mark(1), mark(2));
  expect(await page.locator('#spacetime .swap').textContent()).toContain(
    'Step 2 cannot be moved before step 1:',
  );
  await page.mouse.up();
  const branches = await page.locator('#branches-title').textContent();
  await dragged(page, mark(2), mark(3));
  expect(await page.locator('.notices').textContent()).toContain('Steps 2 and 3 are swapped');
  expect(branches).toBe('Branches: 2');
}

type Place = ReturnType<Page['locator']>;

async function dragged(page: Page, from: Place, to: Place): Promise<void> {
  await begun(page, from, to);
  await page.mouse.up();
}

async function begun(page: Page, from: Place, to: Place): Promise<void> {
  await from.hover();
  await page.mouse.down();
  await to.hover({ force: true });
}
