import type { Lesson } from '#faultline';
import type { Page } from 'playwright-core';
import { everyLesson } from './every-lesson.ts';

/** The bundled lesson with this id. */
export function bundledLesson(id: string): Lesson {
  const found = everyLesson.find(({ lesson }) => lesson.id === id);
  if (found === undefined) throw new Error(`There is no lesson "${id}".`);
  return found.lesson;
}

/** Whether the center of an element is visible and uncovered. */
export async function isSeen(page: Page, selector: string): Promise<boolean> {
  return page.evaluate<boolean>(`(() => {
    const element = document.querySelector('${selector}');
    const { x, y, width, height } = element.getBoundingClientRect();
    return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  })()`);
}

/** Takes a step by a click, and waits until it is shown. */
export async function clickMove(page: Page, label: string): Promise<void> {
  const step = await selectedStepIn(page);
  await page
    .locator(`.action[data-label=${JSON.stringify(label)}]`)
    .first()
    .click();
  await page.locator('.place', { hasText: `step ${step + 1} of` }).waitFor();
}

/** The number of the selected step. */
export async function selectedStepIn(page: Page): Promise<number> {
  const place = await page.locator('.place').textContent();
  return Number(/step (\d+) of/.exec(place ?? '')?.[1]);
}

/** The number of pages in a PDF. */
export function pagesIn(pdf: Buffer): number {
  return [...pdf.toString('latin1').matchAll(/\/Type\s*\/Page\b(?!s)/g)].length;
}
