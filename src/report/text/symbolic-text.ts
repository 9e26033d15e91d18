import type { SearchResult, SymbolicResult } from '../../engine/verdict/verdict.ts';
import { counted, grouped, onOneLine } from '../text-layout.ts';
import { budgetsText } from './growth-text.ts';

/** The number of distinct states that a check has found, exact also beyond 2^53. */
export function exactStates({
  distinctStates,
  symbolic,
}: Pick<SearchResult, 'distinctStates' | 'symbolic'>): bigint {
  return BigInt(symbolic?.states ?? distinctStates);
}

/** How a symbolic search has ended, and what it has covered. */
export function symbolicEndingText(result: Omit<SearchResult, 'isBounded'>): string {
  const { ending, isExplored, constrainedStates, model } = result;
  const states = counted(exactStates(result), 'state');
  const hasHorizon = model.time.horizon !== undefined;
  const isConstrained =
    constrainedStates > 0 &&
    (!(hasHorizon || model.budgets) || model.protocol.constraint !== undefined);
  const work = model.budgets && constrainedStates > 0 ? ` ${budgetsText(model.budgets)}` : '';
  const within = `${work}${hasHorizon ? ' up to the horizon' : ''}${isConstrained ? ' within the constraint' : ''}`;
  const visited = `Every reachable state was visited${within}: ${states}.`;
  if (ending === 'complete') return visited;
  if (ending === 'stopped') {
    const when =
      model.mutation === undefined
        ? 'at the first unexpected violation'
        : 'when the mutation was caught';
    return `${isExplored ? `${visited} ` : ''}The check stopped ${when}.`;
  }
  const what = {
    interrupted: 'The check was interrupted',
    bytesMax: 'The limit on memory was reached',
    statesMax: 'The limit on time was reached',
  }[ending];
  return isExplored
    ? `${visited} ${what} before everything was decided.`
    : `${what} after at least ${states}. The symbolic search decides properties only when it has all states.`;
}

/**
 * The properties that took long in a symbolic search, and what helps. Undefined if there are none.
 */
export function costlyText(symbolic: SymbolicResult | undefined): string | undefined {
  if (symbolic === undefined || symbolic.costly.length === 0) return undefined;
  const named = symbolic.costly.map(({ property, runs }) => `${property} (${grouped(runs)} runs)`);
  return onOneLine(
    `Slow: ${named.join(', ')}. A property runs once for each combination of the values that it reads. To ask about all processes of a role at once, use view.count.`,
  );
}
