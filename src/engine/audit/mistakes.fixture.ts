import { expect } from 'vitest';
import type { CheckResult } from '../../check/result.ts';

/**
 * What a check says about names that can never exist. If it says anything, its verdict must be
 * `unknown`.
 */
export function mistakesIn({ verdict, audited = [] }: CheckResult): string {
  const texts = audited.flatMap((one) => (one.kind === 'impossible name' ? one.text : []));
  if (texts.length > 0) expect(verdict).toBe('unknown');
  return texts.join('\n');
}
