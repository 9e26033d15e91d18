/**
 * Estimates which search of a variant is ahead, so that it gets most of the work. The estimates use counts and never
 * the clock, so a busy computer makes the same choices.
 */
import { isCoverable } from '../../engine/system/unbounded-messages.ts';
import { claims, longWork, type Account, type Variant } from './accounts.ts';

/** The work of a trial: a new search leads for this long, to show how fast it is. */
const trialWork = 200_000;
/** With more states, the plain search takes minutes and gigabytes. */
const plainStatesMax = 50_000_000;
/**
 * The symbolic search is ahead if it finds this many times the states of the plain search for the same work. The factor
 * is high, because its last states cost most.
 */
const setsLead = 8;

/** The claim of a search by its chance to decide the open properties: on trial, ahead or behind. */
export function claimByChance(own: Account) {
  return isOnTrial(own) ? claims.lead : isAhead(own) ? claims.favorite : claims.behind;
}

/** Whether a search is the likeliest to decide the open properties of a variant whose data doesn't grow. */
export function isAhead(own: Account): boolean {
  const { variant, attempt } = own;
  const { running } = variant;
  const sets = running.find((one) => one.attempt.stores === 'sets');
  if (sets?.standing.hasVerdicts === true) return own === sets;
  if (favorsPiles(variant)) return attempt.stores === 'piles';
  const leader = deepestOf(running.filter(decidesAll));
  if (!sets || !leadsBy(setsLead, sets)) return own === (leader ?? sets ?? own);
  // The states of a reduced search stand for an unknown number of others, so it keeps its share.
  return own === sets || (own === leader && leader !== variant.first);
}

function decidesAll({ variant, attempt }: Account): boolean {
  return !variant.needs((property) => !attempt.decides(property));
}

/**
 * Whether a new search is still in its trial. It gets one if it could decide all open properties for all states. The
 * trial of the symbolic search is longer while that search leads.
 */
export function isOnTrial(own: Account): boolean {
  const { attempt, work, variant } = own;
  if (own === variant.first || attempt.proves !== 'all states') return false;
  if (work >= (attempt.stores === 'sets' && leadsBy(2, own) ? setsLead : 1) * trialWork)
    return false;
  return pilesUp(variant) ? attempt.stores === 'piles' : decidesAll(own);
}

/** Whether a search has more states than the plain search, and `factor` times as many for the same work. */
function leadsBy(factor: number, { standing, work, variant: { first } }: Account): boolean {
  return standing.states > first!.standing.states * Math.max(1, (factor * work) / first!.work);
}

/**
 * Whether the covering or the bounded search should get most of the work. One of their states costs as much as thirty
 * of the plain search, so they wait until the plain search can't finish.
 */
function favorsPiles(variant: Variant): boolean {
  const piles = variant.running.find(({ attempt }) => attempt.stores === 'piles');
  if (piles === undefined || pilesUp(variant)) return piles !== undefined;
  // In a finite model, the covering search may have as many states as the other searches.
  return (
    piles.standing.hasRepeats === true &&
    !variant.needs((property) => !isCoverable(property)) &&
    statesMinOf(variant) > plainStatesMax &&
    piles.work < Math.max(longWork, variant.work / 4)
  );
}

/** A proved lower bound on the number of states. */
export function statesMinOf({ accounts }: Variant): number {
  return Math.max(...accounts.map(({ standing }) => standing.statesMin ?? 0));
}

/** Whether messages that matter pile up, so that no search can visit every state. */
export function pilesUp({ model: { network, clocks }, accounts, ledger }: Variant): boolean {
  if (network.order !== 'unordered') return false;
  // Copies with a timestamp all differ, so only the climb notices that they pile up.
  if (clocks?.ages !== undefined && ledger.fact('growth')?.isOfMessages === true) return true;
  // A search without obsolete messages may be finite although the plain one is not.
  const reduced = accounts.find(({ attempt }) => attempt.stateCost && attempt.dropsObsolete);
  const smallest = reduced && !reduced.standing.isRedundant ? reduced : accounts[0]!;
  const piles = accounts.filter(({ attempt }) => attempt.stores === 'piles');
  return [smallest, ...piles].some(({ standing }) => standing.hasRepeats);
}

/** The breadth-first search that gets deepest for the same work. */
export function deepestOf(accounts: readonly Account[]): Account | undefined {
  const [first, ...others] = accounts.filter(({ attempt }) => attempt.stateCost !== undefined);
  return others.reduce((best, other) => {
    const [bestStates, states] = statesAtSameDepth(best!, other);
    return states * other.attempt.stateCost! < bestStates * best!.attempt.stateCost! ? other : best;
  }, first);
}

/**
 * Whether a search is bound to reach a limit that has ended another search, because both have about as many states up
 * to the same depth.
 */
export function isDoomed(own: Account): boolean {
  return own.variant.accounts.some((other) => {
    const [states, otherStates] = statesAtSameDepth(own, other);
    return other.limit !== undefined && otherStates > 0 && states > 0.9 * otherStates;
  });
}

/** The states of two searches up to the greatest depth that both have reached. 0 if one has no levels. */
function statesAtSameDepth(...accounts: readonly [Account, Account]): readonly [number, number] {
  const [one = [], other = []] = accounts.map(({ standing }) => standing.statesBefore);
  const depth = Math.min(one.length, other.length) - 1;
  return [one[depth] ?? 0, other[depth] ?? 0];
}

/** The work that a breadth-first search will have done at its end, if the trend of its levels holds. */
export function workAtEnd({ progress: { distinct, remaining }, work }: Account): number {
  return work * (1 + (remaining?.max ?? Infinity) / distinct);
}

/** Whether a breadth-first search is half done. */
export function isNearEnd(account: Account): boolean {
  const isHalfDone = account.standing.hasVerdicts === true || workAtEnd(account) < 2 * account.work;
  return account.attempt.stateCost !== undefined && isHalfDone;
}

/**
 * Whether the search that is ahead will probably finish. A breadth-first search is judged by the trend of its levels,
 * and any other search by its verdicts and its work so far.
 */
export function isEndInSight({ running, work }: Variant): boolean {
  return running
    .filter((one) => one.attempt.proves !== 'nothing' && isAhead(one))
    .some((one) =>
      one.attempt.stateCost === undefined
        ? one.standing.hasVerdicts === true || work < 2 * longWork
        : workAtEnd(one) < 10 * Math.max(one.work, longWork),
    );
}
