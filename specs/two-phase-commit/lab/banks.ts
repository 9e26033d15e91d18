import type { ProcessLook } from '#faultline';

/** What a process has decided; `null` before it has. */
type Decided = 'commit' | 'abort' | null;

/** The balances before and after a transfer of $100 from bank A to bank B. */
const accounts = [
  { name: 'bank A', before: 100, after: 0 },
  { name: 'bank B', before: 0, after: 100 },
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
      const { before, after } = accounts[index];
      const decisions = ids.map((id) => decisionOf(view, id));
      // A bank that hasn't decided yet will follow the coordinator.
      const outcomes = decisions.map((decision) => decision ?? decisionOf(view));
      const total = decisions[index] === 'abort' ? wrongTotal(outcomes) : undefined;
      return {
        value: { text: `$${decisions[index] === 'commit' ? after : before}`, color: ids[index] },
        harm: total && `total${decisions.includes(null) ? ' will be' : ':'} ${total}, not $100`,
      };
    },
  });
  return { [ids[0]]: bank(0), [ids[1]]: bank(1) };
}

function wrongTotal([payer, payee]: readonly Decided[]): string | undefined {
  if (payer === 'commit' && payee === 'abort') return '$0';
  if (payer === 'abort' && payee === 'commit') return '$200';
  return undefined;
}

/**
 * The part of a view that tells the decisions. Two-phase commit stores a `decision`, three-phase
 * commit a `phase`.
 */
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
