import type { Page } from 'playwright-core';

/**
 * Replaces a text in the editor of the lab by its own search, which also finds lines outside the
 * window.
 */
export async function replaceInEditor(page: Page, part: string, by: string): Promise<void> {
  const search = page.locator('.cm-search');
  await page.locator('.cm-content').focus();
  await page.keyboard.press('Control+f');
  await search.locator('input[name=search]').fill(part);
  await search.locator('input[name=replace]').fill(by);
  await search.locator('[name=replaceAll]').click();
  await search.locator('[name=close]').click();
}
