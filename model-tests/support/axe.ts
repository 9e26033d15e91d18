import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from 'playwright-core';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** Options for an axe run. */
interface Question {
  /** The selector of the part of the page to check. By default, the whole page. */
  readonly within?: string;
  /** Whether to check only contrast, the only result that depends on the theme. */
  readonly onlyColours?: boolean;
  /** The tags of the rules to apply. By default, axe chooses them. */
  readonly tags?: readonly string[];
  /** The rules to exclude. */
  readonly without?: readonly string[];
}

/**
 * The violations found by axe, each with its first element. Costs some 0.5 ms for each element
 * checked.
 */
export async function faultsIn(page: Page, question: Question = {}): Promise<readonly string[]> {
  const { within, onlyColours = false, tags, without = [] } = question;
  const options = {
    resultTypes: ['violations'],
    ...(onlyColours ? { runOnly: { type: 'rule', values: ['color-contrast'] } } : {}),
    ...(tags === undefined || onlyColours ? {} : { runOnly: { type: 'tag', values: tags } }),
    rules: Object.fromEntries(without.map((rule) => [rule, { enabled: false }])),
  };
  if (!(await page.evaluate<boolean>('"axe" in window'))) await page.evaluate(axe);
  const { violations } = await page.evaluate<Found>(
    `axe.run(${JSON.stringify(within) ?? 'document'}, ${JSON.stringify(options)})`,
  );
  return violations.map(
    ({ id, nodes }) => `${id}: ${nodes.length} × ${nodes[0]?.html.slice(0, 160)}`,
  );
}

interface Found {
  readonly violations: readonly {
    readonly id: string;
    readonly nodes: readonly { readonly html: string }[];
  }[];
}
