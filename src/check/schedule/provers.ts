/**
 * The rules that the searches in ticks share if they can give a proof (provers): when they may join
 * the plain search, and how they divide the work.
 */
import { withAids } from '../aids.ts';
import type { AidedOptions } from '../../searches/options.ts';
import type { CheckLedger } from './check-ledger.ts';
import { isAhead, isOnTrial, willReachLimit } from './estimates.ts';
import { isSettledOrGivesUp } from './giving-up.ts';
import { growthIn, mayChooseBound, needsBound, triesBudgets } from './infinite-models.ts';
import { favorsPlain, needsHelp } from './needs-help.ts';
import {
  mayProve,
  shares,
  type ScheduledSearch,
  type SearchPolicy,
  type WorkShare,
} from './search-policy.ts';
import type { Variant } from './variant.ts';
import { workLimits } from './work-limits.ts';

/**
 * If the code reads the clock, two searches run side by side: one covers all time (aging), and one
 * stops at a time limit (the horizon). The one that is less likely to give the result only gets
 * this fraction of its usual share of the work.
 */
const secondFraction = 0.25;
/**
 * Once all searches that store single states have ended, a remaining helper, such as the symbolic
 * search, gives up after this many times their work, or this many times `workLimits.long` if that
 * is more.
 */
const lastProverFactor = 10;

/**
 * The parts of a policy that differ between helpers. {@link helperPolicy} adds the rules that all
 * helpers share.
 */
interface HelperPolicy extends Omit<SearchPolicy, 'dueOn' | 'share' | 'ends'> {
  /** Whether the search is sound on a variant in which stored times age. */
  readonly allowsAging: boolean;
  /** Whether the search suits a variant whose plain search needs help. */
  readonly isDue: (variant: Variant) => boolean;
  /** Whether the search has turned out unable to do better than the plain search. */
  readonly isFutile?: (search: ScheduledSearch) => boolean;
}

/**
 * Makes the policy of a helper, which starts when the plain search needs help and `isDue` agrees.
 * No prover of all states starts if a process's data keeps growing and Faultline may bound the runs
 * instead. A new prover may briefly get nearly all the work, to show how fast it is: see
 * `isOnTrial`. After that, its share depends mainly on whether it is ahead of the other searches.
 */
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
        // A helper that doesn't support aging only joins the search of the user's own model.
        if (!allowsAging && !variant.isPrimary) return false;
        // A prover of all states doesn't start if the data of a process keeps growing, because it
        // could never finish. This rule changes the schedule of
        // `check model-tests/designs/growing/election.ts`.
        if (rest.proves === 'all states' && hasGrowingData(variant)) return false;
        return isUseful(variant) && isDue(variant);
      }),
    share: shareOfProver,
    ends: (search) => {
      if (!isUseful(search.variant) || isSettledOrGivesUp(search.variant)) return true;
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
    (variant) =>
      variant.whyUnsearchable === undefined && needsHelp(variant) && !isSettledOrGivesUp(variant),
  );
}

function hasGrowingData(variant: Variant): boolean {
  return mayChooseBound(variant) && !growthIn(variant)!.isOfMessages;
}

/**
 * Whether a helper should give up, because all searches that store single states have ended and it
 * has done many times their work. With little memory, the symbolic search could otherwise take
 * arbitrarily long.
 */
function isOverdue({ variant, work }: ScheduledSearch): boolean {
  const explicit = variant.searches.filter(({ policy }) => policy.stateCost);
  const theirWork = explicit.reduce((sum, search) => sum + search.work, 0);
  return !explicit.some(mayProve) && work > lastProverFactor * Math.max(theirWork, workLimits.long);
}

/** The share of a search that may decide the open properties of its variant. */
export function shareOfProver(search: ScheduledSearch): WorkShare {
  const { variant } = search;
  // A new prover gets nearly all the work for a while, to show how fast it is.
  // This rule changes the schedule of `check model-tests/designs/retries/slots.ts`.
  if (isOnTrial(search)) return shares.lead;
  // If the variant is infinite, this search can only find a bug, so it runs in the background.
  // This rule changes the schedule of `check model-tests/designs/growing/election.ts`.
  if (needsBound(variant)) return shares.background;
  // If checks with budgets are under way, the search up to the horizon runs in the background: they
  // cover more time, so they will give the result.
  if (isSurpassedByBudgets(variant)) return shares.background;
  const isFavorite = favorsPlain(variant) ? search === variant.first : isAhead(search);
  const { weight } = isFavorite ? shares.full : shares.trailing;
  return { weight: isSecondChoice(variant) ? secondFraction * weight : weight, isAwaited: true };
}

function isSurpassedByBudgets({ timing, ledger }: Variant): boolean {
  const hasBudgets = triesBudgets(ledger) || ledger.isCoveredInBudgets;
  return timing === 'horizon' && hasBudgets && ledger.knows('growth');
}

/**
 * If the code reads the clock, two versions of the model (variants) compete: one covers all time
 * (aging), and one stops at a time limit (the horizon). Returns whether this variant is the one
 * that is less likely to give the result.
 */
function isSecondChoice({ timing, ledger }: Variant): boolean {
  // If some delay is longer than the time limit (the horizon), the search up to that limit can show
  // little, so the search for all time (aging) is preferred. This rule changes the schedule of
  // `check model-tests/designs/durations/tikv-lease-ticks.js --fixed`.
  if (ledger.outlastsHorizon) return timing === 'horizon';
  // If no delay outlasts the horizon, the search up to the horizon is preferred to aging, because
  // the library and `--json` report its number of states. With `agesFirst`, neither is preferred.
  return timing === 'aging' && ledger.options.agesFirst !== true;
}

/**
 * Whether the processes of a variant may send messages. A single process is assumed to, unless the
 * first search has seen no message.
 */
export function hasMessages({ model, first }: Variant): boolean {
  return model.processes.length > 1 || !first!.knows('no messages');
}

/**
 * Whether a search may leave out states or messages. It may not with `ignored: 'error'`: to find
 * ignored messages, a search must visit every state with all its messages.
 */
export function mayReduce({ options }: Variant): boolean {
  return options.ignored !== 'error';
}

/**
 * The options of a helper that infers which messages are obsolete. They omit `workers`, because
 * only the plain search uses several threads.
 */
export function optionsWithInference(variant: Variant): AidedOptions & Pick<Variant, 'inference'> {
  return withAids({ ...variant.options, workers: undefined, inference: variant.inference });
}
