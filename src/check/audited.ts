import { auditSteps, type AuditDoubt } from '../audit/audit.ts';
import type { StateSlots } from '../engine/system/state-slots.ts';
import type { SearchResult } from '../engine/verdict/verdict.ts';

/** Adds the findings of the audit to the result of a search. */
export function withAudit(
  result: SearchResult,
  stateSlots: StateSlots,
): SearchResult & { readonly audited?: readonly AuditDoubt[] } {
  const { properties, doubts } = auditSteps(stateSlots, result);
  return { ...result, properties, ...(doubts.length > 0 && { audited: doubts }) };
}
