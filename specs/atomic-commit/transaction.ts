import type { Decision, Vote } from './decision.ts';

/** What the logs contain about one transaction. It survives crashes. */
export interface Transaction {
  /** Missing if the coordinator may forget its decision. */
  readonly coordinator?: Decision;
  readonly participants: readonly { readonly vote: Vote; readonly decision: Decision }[];
}

/** Whether any process has made this decision. */
export function someDecided(transaction: Transaction, decision: 'commit' | 'abort'): boolean {
  return decisionsOf(transaction).includes(decision);
}

/** Whether all processes have made this decision. */
export function allDecided(transaction: Transaction, decision: 'commit' | 'abort'): boolean {
  return decisionsOf(transaction).every((decided) => decided === decision);
}

/** Whether every process that had decided still has the same decision. */
export function keepsDecisions(before: Transaction, after: Transaction): boolean {
  const later = decisionsOf(after);
  return decisionsOf(before).every(
    (decision, index) => decision === null || decision === later[index],
  );
}

/** Whether every participant has voted yes. */
export function allVotedYes({ participants }: Transaction): boolean {
  return participants.every(({ vote }) => vote === 'yes');
}

/** The decisions of all processes that keep theirs. */
export function decisionsOf({ coordinator, participants }: Transaction): readonly Decision[] {
  const decisions = participants.map(({ decision }) => decision);
  return coordinator === undefined ? decisions : [coordinator, ...decisions];
}
