import type { LookValue, ProcessLook } from '#faultline';

/** What a process has decided; `null` before it has. */
type Decided = 'commit' | 'abort' | null;

/** The balances before and after a transfer of $100 from bank A to bank B. */
const accounts = [
  { name: 'bank A', before: 100, after: 0, change: '−$100' },
  { name: 'bank B', before: 0, after: 100, change: '+$100' },
] as const;

/**
 * Draws two processes as banks that move $100, for the lessons on transactions.
 *
 * @param ids - The process that pays, and the one that is paid.
 * @param decisionOf - What a bank has decided or, without an id, the coordinator.
 */
export function banks<View>(
  ids: readonly [string, string],
  decisionOf: (view: View, id?: string) => Decided,
) {
  const bank = (index: 0 | 1) => ({
    name: accounts[index].name,
    shape: 'drum' as const,
    color: ids[index],
    look: (view: View): ProcessLook => {
      const { before, after, change } = accounts[index];
      const own = decisionOf(view, ids[index]);
      // A bank that hasn't decided yet will follow the coordinator.
      const outcomes = ids.map((id) => decisionOf(view, id) ?? decisionOf(view));
      const isDue = own === null && outcomes[index] === 'commit';
      const value: readonly LookValue[] = [
        { text: `$${own === 'commit' ? after : before}`, color: ids[index] },
        ...(isDue ? [{ text: change, note: 'due' }] : []),
      ];
      return { value, harm: outcomes[index] === 'abort' ? harmOf(outcomes) : undefined };
    },
  });
  return { [ids[0]]: bank(0), [ids[1]]: bank(1) };
}

function harmOf([payer, payee]: readonly Decided[]): string | undefined {
  if (payer === 'commit' && payee === 'abort') return 'total: $0, not $100';
  if (payer === 'abort' && payee === 'commit') return 'total: $200, not $100';
  return undefined;
}

/** The part of a view that tells the decisions. Two-phase commit stores a `decision`, three-phase commit a `phase`. */
interface CommitView {
  readonly processes: readonly {
    readonly id: string;
    readonly context: { readonly decision?: Decided; readonly phase?: string };
  }[];
}

/** The two participants of two-phase or three-phase commit, as banks. */
export const participantsAsBanks = banks<CommitView>(
  ['participant1', 'participant2'],
  ({ processes }, id = 'coordinator') => {
    const { decision, phase } = processes.find((one) => one.id === id)?.context ?? {};
    return decision ?? (phase === 'committed' ? 'commit' : phase === 'aborted' ? 'abort' : null);
  },
);
