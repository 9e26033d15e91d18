import type { WalkOptions } from '#faultline';

/**
 * By spec, the mutations that need a model too large for a search of the correct chart. Their
 * READMEs say that only random runs test these rules. The runs have the mutation's parameters, and
 * `model-tests/specs/mutations.slow.test.ts` does them with the bug and without it.
 */
export const randomRuns: Readonly<Record<string, Readonly<Record<string, WalkOptions>>>> = {
  // It needs three servers, two leaders and two calls. That search is still growing at 10 million
  // states.
  'replicated-store': { 'answers-before-commit': { walks: 5000, depth: 50 } },
};
