/**
 * The table of searches for the lab. To add a search, add a row: see
 * `docs/how-it-works/12-choosing-searches.md`.
 */
import { agingPolicy } from './policies/aging.ts';
import { boundedPolicy } from './policies/bounded.ts';
import { budgetsPolicy } from './policies/budgets.ts';
import { cheapestPolicy } from './policies/cheapest.ts';
import { climbPolicy } from './policies/climb.ts';
import { coveringPolicy } from './policies/covering.ts';
import { gridsPolicy } from './policies/grids.ts';
import { longWalksPolicy } from './policies/long-walks.ts';
import { plainPolicy } from './policies/plain.ts';
import { reducedPolicy } from './policies/reduced.ts';
import { symbolicPolicy } from './policies/symbolic.ts';
import { symmetricPolicy } from './policies/symmetric.ts';
import { walksPolicy } from './policies/walks.ts';
import type { SearchPolicy } from './search-policy.ts';

/**
 * The policies of all searches that need no Node. The order matters: the searches of earlier rows
 * start first, and end last. `budgetsPolicy` must come before `cheapestPolicy` and the policies of
 * the walks, because these wait for the checks with budgets, and can only do so once those have
 * been added.
 */
export const portablePolicies: readonly SearchPolicy[] = [
  plainPolicy,
  agingPolicy,
  climbPolicy,
  gridsPolicy,
  coveringPolicy,
  symbolicPolicy,
  reducedPolicy,
  symmetricPolicy,
  boundedPolicy,
  budgetsPolicy,
  cheapestPolicy,
  walksPolicy,
  longWalksPolicy,
];
