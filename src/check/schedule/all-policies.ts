/**
 * The table of searches for callers that run on Node. It is a module of its own, so that the lab
 * doesn't load zones.
 */
import { zonesPolicy } from './policies/zones.ts';
import { portablePolicies } from './portable-policies.ts';
import type { SearchPolicy } from './search-policy.ts';

/**
 * The policies of all searches. Each policy says when its search is due. If several searches are
 * due at once, the one listed first starts first and ends last.
 */
export const allPolicies: readonly SearchPolicy[] = [zonesPolicy, ...portablePolicies];
