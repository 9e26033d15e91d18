import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

/**
 * Saves a picture as SVG and as PNG. It must have a title and inline styles, and the PNG must be
 * twice as large.
 *
 * @returns The SVG document.
 */
export async function isSaved(page: Page, name: string): Promise<string> {
  const svg = (await savedAs(page, name, 'SVG')).toString();
  expect(svg).toMatch(/<title id="[^"]+">[^<]+<\/title>\s*<desc id="[^"]+">[^<]+<\/desc>/);
  expect(svg).toContain('<style>');
  expect(svg).not.toContain('var(--');
  const png = await savedAs(page, name, 'PNG');
  const [, width, height] = / width="([\d.]+)" height="([\d.]+)"/.exec(svg) ?? [];
  expect(png.subarray(1, 4).toString()).toBe('PNG');
  for (const [at, units] of [
    [16, width],
    [20, height],
  ] as const) {
    // Pixel sizes are rounded.
    expect(Math.abs(png.readUInt32BE(at) - 2 * Number(units))).toBeLessThanOrEqual(2);
  }
  return svg;
}

async function savedAs(page: Page, name: string, ending: 'SVG' | 'PNG'): Promise<Buffer> {
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: `Save the picture ${name} as ${ending}` }).click(),
  ]);
  expect(download.suggestedFilename()).toBe(`${name}.${ending.toLowerCase()}`);
  return readFileSync(await download.path());
}
