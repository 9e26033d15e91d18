/**
 * The table of attempts: one row for each search, which says what the search can prove, when it is due, and how to
 * start it. To add a search, add a row. See `docs/how-it-works/12-choosing-searches.md`.
 */
import { isCoverable } from '../../engine/system/unbounded-messages.ts';
import { needsAllMessages } from '../../engine/verdict/obsolete-reduction.ts';
import type { Model } from '../../protocol/model.ts';
import { isLiveness } from '../../protocol/property.ts';
import { ofKind, resultsFrom } from '../ledger.ts';
import { BoundedSearch } from '../../searches/covering/bounded.ts';
import { CoveringSearches, whyNotCovering } from '../../searches/covering/adapter.ts';
import { ExplicitSearch } from '../../searches/plain/adapter.ts';
import { askingOnly } from '../../searches/sliced-search.ts';
import { SymbolicSearch } from '../../searches/symbolic/adapter.ts';
import {
  claims,
  longWork,
  mayProve,
  type Account,
  type Attempt,
  type Variant,
} from './accounts.ts';
import { climbAttempt, cheapestAttempt, longWalksAttempt, walksAttempt } from './beyond.ts';
import { dueRungs } from './grids.ts';
import { plainAttempt } from './plain.ts';
import { choosesBound, claimOfProver, growthIn, helpedVariants, isSpent } from './outlook.ts';
import { isDoomed, isOnTrial, pilesUp } from './race.ts';
import { agedVariant } from './variants.ts';
import { withAids } from '../aids.ts';
import { budgetsAttempt } from './budgets.ts';

/** A search that joins the plain search of a variant if that needs help. */
interface Helper extends Omit<Attempt, 'dueOn' | 'claim'> {
  /** Whether the search is sound on a variant in which stored times age. */
  readonly ages: boolean;
  readonly isDue: (variant: Variant) => boolean;
  readonly isFutile?: (own: Account) => boolean;
}

const symbolic = helping({
  name: 'symbolic',
  stores: 'sets',
  proves: 'all states',
  decides: () => true,
  ages: false,
  // Decision diagrams decide nothing before they have all states, so they are useless if messages pile up.
  isDue: (variant) =>
    variant.model.processes.length > 1 &&
    variant.options.statesMax === undefined &&
    !variant.first!.standing.hasRepeats,
  isFutile: ({ variant }) => pilesUp(variant),
  start: (variant) => {
    const { model, options } = variant;
    // The slices must not depend on the clock, so no pause is ever due. But the presence of the function tells the
    // search to end at once after an interruption.
    const isPauseDue = options.isPauseDue && (() => false);
    const known = () =>
      variant.accounts
        .flatMap(({ entries }) => ofKind(entries, 'run'))
        .flatMap(({ property: name, trace, isShortest }) =>
          trace && isShortest ? { name, trace, isShortest } : [],
        );
    return new SymbolicSearch(
      model,
      withAids({ ...options, isPauseDue }),
      { explicitStatesMax: 0 },
      known,
    );
  },
});

/** Every attempt that needs no Node. Earlier rows start first, and end last. */
export const portableAttempts: readonly Attempt[] = [
  plainAttempt,
  { ...plainAttempt, dueOn: (ledger) => [agedVariant(ledger) ?? []].flat() },
  climbAttempt,
  { ...plainAttempt, dueOn: dueRungs },
  helping({
    name: 'covering',
    stores: 'piles',
    proves: 'all states',
    decides: isCoverable,
    ages: true,
    isDue: hasMessages,
    // If no loop adds messages, covering has as many states as the search that has reached the limit.
    isFutile: ({ variant, standing }) =>
      variant.limit === 'statesMax' && !pilesUp(variant) && !standing.hasRepeats,
    start: (variant) => {
      const { model, options, ledger } = variant;
      const findings = {
        open: () => variant.open,
        results: () => resultsFrom(ledger.entries, model),
      };
      const { scale } = ledger.settings;
      return (
        whyNotCovering(model, options) ?? new CoveringSearches(model, options, findings, scale)
      );
    },
  }),
  {
    ...symbolic,
    // While the plain search is awaited for its counts, diagrams show whether all its states fit into memory.
    claim: (own) => {
      const counts = own.variant.first!.state === 'running' && own.variant.isAsked;
      const isFutile = pilesUp(own.variant) || isSpent(own.variant);
      return symbolic.claim(own) ?? (counts && !isFutile ? claims.beside : undefined);
    },
  },
  helping({
    name: 'reduced',
    proves: 'all states',
    decides: () => true,
    ages: false,
    // Inferring which messages are obsolete takes several rounds of the search.
    stateCost: 2,
    dropsObsolete: true,
    isDue: (variant) =>
      mayReduce(variant) && hasMessages(variant) && needsAllMessages(variant.model) === undefined,
    isFutile: ({ standing }) => standing.isRedundant === true,
    start: (variant) => new ExplicitSearch(variant.model, inferring(variant)),
  }),
  helping({
    name: 'symmetric',
    proves: 'all states',
    decides: (property) => !isLiveness(property),
    ages: false,
    // The search sorts the processes of each state.
    stateCost: 7,
    dropsObsolete: true,
    isDue: (variant) => mayReduce(variant) && hasSymmetry(variant.model),
    start: (variant) =>
      new ExplicitSearch(variant.model, { ...inferring(variant), symmetry: true }),
  }),
  helping({
    name: 'bounded',
    stores: 'piles',
    proves: 'within a bound',
    decides: (property) => !isCoverable(property),
    ages: true,
    dropsObsolete: true,
    isDue: (variant) => {
      const isCovering = variant.running.some(({ attempt }) => attempt.stores === 'piles');
      const isEarly = variant.work < longWork;
      return (
        pilesUp(variant) &&
        !(isCovering && isEarly && variant.needs(isCoverable)) &&
        variant.needs((property) => !isCoverable(property)) &&
        !whyNotCovering(variant.model, variant.options)
      );
    },
    start: (variant) => {
      const { model, ledger } = variant;
      const names = variant.open.filter((name) => !isCoverable(model.properties[name]!));
      const covered = variant.outcomes.find(({ covering }) => covering);
      const options = { ...inferring(variant), covered };
      return new BoundedSearch(askingOnly(model, names), options, ledger.settings.scale);
    },
  }),
  budgetsAttempt,
  cheapestAttempt,
  walksAttempt,
  longWalksAttempt,
];

function helping({ ages, isDue, isFutile, ...row }: Helper): Attempt {
  const isUseful = (variant: Variant) => !variant.isExplored || variant.needs(row.decides);
  const isEndless = (variant: Variant) => choosesBound(variant) && !growthIn(variant)!.isOfMessages;
  return {
    ...row,
    dueOn: (ledger) =>
      helpedVariants(ledger).filter(
        (variant) =>
          (ages || variant.isTicks) &&
          !(row.proves === 'all states' && isEndless(variant)) &&
          isUseful(variant) &&
          isDue(variant),
      ),
    claim: (own) => {
      const isHopeless = isFutile?.(own) === true || isDoomed(own) || isLost(own);
      if (!isUseful(own.variant) || (isHopeless && !isOnTrial(own))) return undefined;
      return claimOfProver(own);
    },
  };
}

/**
 * Whether no search of single states is left, and this search has had ten times their work. It then gives up, because
 * decision diagrams in little memory may take arbitrarily long.
 */
function isLost({ variant, work }: Account): boolean {
  const explicit = variant.accounts.filter(({ attempt }) => attempt.stateCost);
  const theirs = explicit.reduce((sum, one) => sum + one.work, 0);
  return !explicit.some(mayProve) && work > 10 * Math.max(theirs, longWork);
}

function hasMessages({ model, first }: Variant): boolean {
  return model.processes.length > 1 || first!.standing.hasMessages !== false;
}

function hasSymmetry({ protocol, parameters, processes }: Model): boolean {
  const roles = protocol.rolesFor(parameters);
  return processes.some(({ role, index }) => index > 0 && roles[role]!.symmetric);
}

/** To find ignored messages, a search must visit every state with all of its messages. */
function mayReduce({ options }: Variant): boolean {
  return options.ignored !== 'error';
}

/** The options of a helper that infers obsolete messages. Only the plain search gets the threads. */
function inferring({ options, inference }: Variant) {
  return withAids({ ...options, workers: undefined, inference });
}
