/** The rules that the provers in ticks share: on which variants helpers may start, and how provers divide the work. */
import { withAids } from '../aids.ts';
import type { AidedOptions } from '../../searches/options.ts';
import type { CheckLedger } from './check-ledger.ts';
import { isAhead, isOnTrial, willReachLimit } from './estimates.ts';
import { isClosed } from './giving-up.ts';
import { growthIn, mayChooseBound, needsBound, triesBudgets } from './infinite-models.ts';
import { favorsPlain, needsHelp } from './needs-help.ts';
import {
  mayProve,
  shares,
  type ScheduledSearch,
  type SearchPolicy,
  type Share,
} from './search-policy.ts';
import type { Variant } from './variant.ts';
import { workLimits } from './work-limits.ts';

/** Aging and the default horizon run side by side. The one that is less likely to give the result gets this fraction of its share. */
const secondFraction = 0.25;
/** Once no search of single states is left, another prover gets this many times their work. */
const lastProverFactor = 10;

/** What differs between the provers that join the plain search. */
interface HelperPolicy extends Omit<SearchPolicy, 'dueOn' | 'share' | 'ends'> {
  /** Whether the search is sound on a variant in which stored times age. */
  readonly allowsAging: boolean;
  /** Whether the search suits a variant whose plain search needs help. */
  readonly isDue: (variant: Variant) => boolean;
  /** Whether the search has turned out unable to do better than the plain search. */
  readonly isFutile?: (search: ScheduledSearch) => boolean;
}

/** The policy of a prover that starts when the plain search needs help, has a trial, and then gets a share by its chances. */
export function helperPolicy({
  allowsAging,
  isDue,
  isFutile,
  ...rest
}: HelperPolicy): SearchPolicy {
  const isUseful = (variant: Variant) => !variant.isExplored || variant.hasOpen(rest.decides);
  return {
    ...rest,
    dueOn: (ledger) =>
      variantsNeedingHelp(ledger).filter((variant) => {
        if (!allowsAging && !variant.isPrimary) return false;
        // No helper can visit all states if the data of a process keeps growing.
        if (rest.proves === 'all states' && hasGrowingData(variant)) return false;
        return isUseful(variant) && isDue(variant);
      }),
    share: shareOfProver,
    ends: (search) => {
      if (!isUseful(search.variant) || isClosed(search.variant)) return true;
      const isHopeless = isFutile?.(search) === true || willReachLimit(search) || isOverdue(search);
      return isHopeless && !isOnTrial(search);
    },
  };
}

/** The variants on which a helper may start now. */
export function variantsNeedingHelp(ledger: CheckLedger): readonly Variant[] {
  if ((ledger.oddDelay ?? ledger.stop) !== undefined || ledger.hasLeader) return [];
  const newest = ledger.variants.at(-1)!;
  const current = new Set([ledger.primary, ledger.last('aging') ?? ledger.primary, newest]);
  return [...current].filter(
    (variant) => variant.whyUnsearchable === undefined && needsHelp(variant) && !isClosed(variant),
  );
}

function hasGrowingData(variant: Variant): boolean {
  return mayChooseBound(variant) && !growthIn(variant)!.isOfMessages;
}

/**
 * Whether no search of single states is left, and this search has had many times their work. It then gives up, because
 * decision diagrams in little memory may take arbitrarily long.
 */
function isOverdue({ variant, work }: ScheduledSearch): boolean {
  const explicit = variant.searches.filter(({ policy }) => policy.stateCost);
  const theirWork = explicit.reduce((sum, search) => sum + search.work, 0);
  return !explicit.some(mayProve) && work > lastProverFactor * Math.max(theirWork, workLimits.long);
}

/** The share of a search that may decide the open properties of its variant. */
export function shareOfProver(search: ScheduledSearch): Share {
  const { variant } = search;
  if (isOnTrial(search)) return shares.lead;
  // The variant is infinite, so this search can only find a bug.
  if (needsBound(variant)) return shares.background;
  // Budgets cover more time than the default horizon, so they will give the result.
  if (isSurpassedByBudgets(variant)) return shares.background;
  const isFavorite = favorsPlain(variant) ? search === variant.first : isAhead(search);
  const { weight } = isFavorite ? shares.full : shares.trailing;
  return { weight: isSecondChoice(variant) ? secondFraction * weight : weight, isAwaited: true };
}

function isSurpassedByBudgets({ timing, ledger }: Variant): boolean {
  const hasBudgets = triesBudgets(ledger) || ledger.passesInBudgets;
  return timing === 'horizon' && hasBudgets && ledger.knows('growth');
}

/** Whether a variant is the one of aging and the default horizon that is less likely to give the result. */
function isSecondChoice({ timing, ledger }: Variant): boolean {
  // The default horizon is too short to pass.
  if (ledger.outlastsHorizon) return timing === 'horizon';
  // The library and `--json` report the counts up to the default horizon.
  return timing === 'aging' && ledger.options.agesFirst !== true;
}

/** Whether the processes of a variant may send messages. A single process only does if the first search has seen one. */
export function hasMessages({ model, first }: Variant): boolean {
  return model.processes.length > 1 || !first!.knows('no messages');
}

/** Whether a search may leave out states or messages. To find ignored messages, it must visit every state with all of them. */
export function mayReduce({ options }: Variant): boolean {
  return options.ignored !== 'error';
}

/** The options of a helper that infers obsolete messages. Only the plain search gets the threads. */
export function optionsWithInference(variant: Variant): AidedOptions & Pick<Variant, 'inference'> {
  return withAids({ ...variant.options, workers: undefined, inference: variant.inference });
}
