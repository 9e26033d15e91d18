import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, opened, placeIn, shot, useLab } from '../../support/lab-browser.ts';

const way = '#network .in-flight .picture';

useLab();

describe.skipIf(!hasBrowser)('partitioning the network by mouse and touch', () => {
  it('partitions the network along a line or by dragging processes away, and explains why it cannot', async () => {
    const page = await pictured();
    const says = page.locator('#network [role=status]');
    // The participants are below the coordinator. No partition separates all three.
    await page.mouse.move(...(await beside(page, 'coordinator', -150, 90)));
    await page.mouse.down();
    await page.mouse.move(...(await beside(page, 'coordinator', 150, 90)), { steps: 3 });
    await expect.poll(() => says.textContent()).toContain('Release to partition the network: ');
    expect(await page.locator(`${way} .wall-to-be .wall`).count()).toBe(1);
    await shot(page, 'network-cut');
    await page.mouse.up();
    expect(await placeIn(page)).toBe('step 1 of 1');
    expect(await page.locator(`${way} desc`).textContent()).toContain(
      'coordinator | participant1 participant2',
    );
    expect(await says.textContent()).toBe('');
    // In the diagram, the partition is drawn between two lanes and covers neither.
    const strip = await page.locator('#spacetime .drawn .cut rect').boundingBox();
    expect(strip?.width).toBeLessThan(20);
    await pulled(page, 'participant1');
    await expect.poll(() => says.textContent()).toMatch(/^No partition: .+\.$/);
    expect(await placeIn(page)).toBe('step 1 of 1');
    await page.keyboard.press('Home');
    await pulled(page, 'participant2', 'participant1', 'coordinator');
    await expect.poll(() => says.textContent()).toContain('all processes are on one side');
    await pulled(page, 'participant2');
    await expect
      .poll(() => page.locator(`${way} desc`).textContent())
      .toContain('coordinator participant1 | participant2');
    // The earlier steps are kept in their own branch.
    expect(await placeIn(page)).toBe('step 1 of 1');
    await clean(page, '#network');
  });
});

/** Opens a model that allows partitions, and scrolls to its picture. */
async function pictured(): Promise<Page> {
  const page = await opened('#three-phase-commit/partitioned');
  await page.locator(way).scrollIntoViewIfNeeded();
  return page;
}

/** Drags the first process over the others, and then away. */
async function pulled(page: Page, first: string, ...over: readonly string[]): Promise<void> {
  // The last step may have moved the picture.
  await page.locator(way).scrollIntoViewIfNeeded();
  await page.mouse.move(...(await beside(page, first)));
  await page.mouse.down();
  for (const id of over) await page.mouse.move(...(await beside(page, id)), { steps: 4 });
  await page.mouse.move(...(await beside(page, over.at(-1) ?? first, 0, 65)), { steps: 3 });
  await page.mouse.up();
}

/** The center of a process in the picture, or a point at this offset from it. */
async function beside(page: Page, id: string, right = 0, down = 0): Promise<[number, number]> {
  const box = await page.locator(`${way} [data-thing=${id}] .shape`).boundingBox();
  if (box === null) throw new Error(`There is no process ${id} in the picture.`);
  return [box.x + box.width / 2 + right, box.y + box.height / 2 + down];
}
