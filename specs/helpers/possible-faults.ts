import type { Faults } from '#faultline';

/** Whether a budget allows at least one fault. */
export function isAllowed(budget: { readonly max: number | 'unbounded' } | undefined): boolean {
  return budget !== undefined && budget.max !== 0;
}

/**
 * The parameters `crashes` and `amnesias`, lowered to what the chosen faults allow. A spec must not
 * expect a violation that an option such as `--no-restart` rules out.
 */
export function possibleCrashes(
  given: { readonly crashes: number; readonly amnesias?: number },
  { crash, total = Infinity }: Faults,
): { readonly crashes: number; readonly amnesias: number } {
  const asNumber = (max: number | 'unbounded' = 0) => (max === 'unbounded' ? Infinity : max);
  return {
    crashes: Math.min(given.crashes, asNumber(crash?.max), total),
    // A lost disk takes a crash, too, so it counts as two faults.
    amnesias: Math.min(given.amnesias ?? 0, asNumber(crash?.amnesia), Math.floor(total / 2)),
  };
}
