import { isCoverable } from '../../engine/system/pile-up.ts';
import { needsAllMessages } from '../../engine/verdict/obsolete-reduction.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import { isLiveness, type Property } from '../../protocol/property.ts';
import type { AsyncCheckOptions } from '../check.ts';
import { askingOnly, type SlicedSearch } from '../searches/sliced-search.ts';
import { CopyBoundSearch } from '../searches/copy-bound.ts';
import { RunBoundSearch } from '../searches/run-bound.ts';
import { ClimbSearch, dueFindings } from '../searches/climb.ts';
import { CoveringSearches, whyNotCovering } from '../searches/covering.ts';
import { ExplicitSearch } from '../searches/explicit.ts';
import { SymbolicSearch } from '../searches/symbolic.ts';
import { WalkSearch } from '../searches/walks.ts';
import { choosesBound, hasFinalBound, hasWalkedEnough, needsBound } from './chosen-bound.ts';
import { plainSearch, isFavored } from './plain-search.ts';
import { longWork, needsEveryState, pilesUp } from './shares.ts';
import type { SearchName } from '../search.ts';
import type { Member, Portfolio } from './portfolio.ts';

/** When a search runs, and what it can prove. Work is about microseconds: see `workOf`. */
export interface SearchKind {
  readonly name: SearchName;
  readonly proves: 'all states' | 'within a bound' | 'nothing';
  readonly decides: (property: Property) => boolean;
  /** Whether it is sound while times age. */
  readonly ages: boolean;
  /** Of a breadth-first search: the cost of a state, relative to the plain search. */
  readonly stateCost?: number;
  /** Its trace to a deadlock then delivers the obsolete messages, too. Another deadlock may have fewer of them. */
  readonly dropsObsolete?: true;
  /** It then goes on while the plain search is awaited, to show whether all states fit into memory. */
  readonly countsStates?: true;
  /** Asked before each turn, until it has entered. */
  readonly isDue: (portfolio: Portfolio) => boolean;
  /** Asked before each turn from then on. */
  readonly isFutile?: (member: Member) => boolean;
  /** Returns the search, or the reason why it doesn't suit the model. `scale` is that of `SchedulerSettings`. */
  readonly start: (portfolio: Portfolio, scale: number) => SlicedSearch | string;
  /** Whether it has done the work that a chosen bound needs. Only such searches are awaited if something keeps growing. */
  readonly isDone?: (member: Member) => boolean;
}

/** Every search, in the order of the trials. See `docs/how-it-works/12-choosing-searches.md`. */
export const searchKinds: readonly SearchKind[] = [
  plainSearch,
  {
    name: 'covering',
    proves: 'all states',
    decides: isCoverable,
    ages: true,
    isDue: hasMessages,
    // Without repeats, it has as many states as the search that has reached the limit.
    isFutile: ({ portfolio, standing }) =>
      portfolio.limit === 'statesMax' && !pilesUp(portfolio) && !standing.hasRepeats,
    start: (portfolio, scale) =>
      whyNotCovering(portfolio.model, portfolio.options) ??
      new CoveringSearches(portfolio.model, portfolio.options, portfolio, scale),
  },
  {
    name: 'symbolic',
    proves: 'all states',
    decides: () => true,
    ages: false,
    countsStates: true,
    // Diagrams decide nothing before they have all states.
    isDue: ({ model, options, first }) =>
      model.processes.length > 1 && options.statesMax === undefined && !first.standing.hasRepeats,
    isFutile: ({ portfolio }) => pilesUp(portfolio),
    start: (portfolio) => {
      const { model, options } = portfolio;
      // Its slices must not depend on the clock. That it has the function tells it to end at once after an interruption.
      const own = {
        ...options,
        workers: undefined,
        isPauseDue: options.isPauseDue && (() => false),
      };
      return new SymbolicSearch(
        model,
        own,
        { explicitStatesMax: 0 },
        () => portfolio.shortestTraces,
      );
    },
  },
  {
    name: 'reduced',
    proves: 'all states',
    decides: () => true,
    ages: false,
    // An inference needs several rounds.
    stateCost: 2,
    dropsObsolete: true,
    isDue: (portfolio) =>
      mayReduce(portfolio) &&
      hasMessages(portfolio) &&
      needsAllMessages(portfolio.model) === undefined,
    isFutile: ({ standing }) => standing.isRedundant === true,
    start: (portfolio) => new ExplicitSearch(portfolio.model, inferring(portfolio)),
  },
  {
    name: 'symmetric',
    proves: 'all states',
    decides: (property) => !isLiveness(property),
    ages: false,
    // It sorts each state.
    stateCost: 7,
    dropsObsolete: true,
    isDue: (portfolio) => mayReduce(portfolio) && hasSymmetry(portfolio),
    start: (portfolio) =>
      new ExplicitSearch(portfolio.model, { ...inferring(portfolio), symmetry: true }),
  },
  {
    name: 'bounded',
    proves: 'within a bound',
    decides: (property) => !isCoverable(property),
    ages: true,
    dropsObsolete: true,
    isDue: (portfolio) => {
      const { model, options, work } = portfolio;
      const waits = portfolio.member('covering') && portfolio.needs(isCoverable) && work < longWork;
      return (
        pilesUp(portfolio) &&
        !waits &&
        needsEveryState(portfolio) &&
        !whyNotCovering(model, options)
      );
    },
    start: (portfolio, scale) => {
      const { model } = portfolio;
      const names = portfolio.open.filter((name) => !isCoverable(model.properties[name]!));
      return new CopyBoundSearch(
        askingOnly(model, names),
        { ...inferring(portfolio), covered: portfolio.ended.covered },
        scale,
      );
    },
  },
  {
    name: 'cheapest',
    proves: 'within a bound',
    decides: () => true,
    ages: true,
    dropsObsolete: true,
    isDue: (portfolio) =>
      needsBound(portfolio) || (choosesBound(portfolio) && isSampled(portfolio)),
    start: (portfolio) => new RunBoundSearch(portfolio.model, inOneThread(portfolio)),
    isDone: hasFinalBound,
  },
  {
    name: 'climb',
    proves: 'nothing',
    decides: () => true,
    ages: true,
    isDue: (portfolio) =>
      needsBound(portfolio) ||
      (portfolio.climb !== undefined &&
        isSampled(portfolio) &&
        dueFindings(portfolio.climb).length > 0),
    start: (portfolio) =>
      new ClimbSearch(portfolio.climb!, portfolio.reached, () => portfolio.open),
    isDone: ({ portfolio: { climb } }) => climb!.isDone && dueFindings(climb!).length === 0,
  },
  {
    name: 'walks',
    proves: 'nothing',
    decides: () => true,
    ages: false,
    isDue: (portfolio) =>
      portfolio.running.length === 0 || needsBound(portfolio) || isSampled(portfolio),
    start: (portfolio) =>
      new WalkSearch(portfolio.model, () => walkedIn(portfolio), portfolio.reached),
    isDone: hasWalkedEnough,
  },
];

/**
 * Whether it is time for random runs. A caller that waits for the plain search gains little from an earlier counterexample. And
 * with one process, such runs have to compute each of their steps.
 */
function isSampled(portfolio: Portfolio): boolean {
  const canWait = isFavored(portfolio) && portfolio.model.processes.length === 1;
  return portfolio.work >= (canWait ? 10 * longWork : 2_000_000);
}

/** At first, walks leave the witnesses to the searches that find shorter ones. */
function walkedIn({ model, open, work }: Portfolio): readonly string[] {
  return open.filter((name) => work >= longWork || !showsWitness(model.properties[name]!.kind));
}

function hasMessages({ model, first }: Portfolio): boolean {
  return model.processes.length > 1 || first.search?.tables?.messageTable.isEmpty !== true;
}

function hasSymmetry({ model: { protocol, parameters, processes } }: Portfolio): boolean {
  const roles = protocol.rolesFor(parameters);
  return processes.some(({ role, index }) => index > 0 && roles[role]!.symmetric);
}

/** To find ignored messages, a search must visit every state with all of its messages. */
function mayReduce({ options }: Portfolio): boolean {
  return options.ignored !== 'error';
}

/** Only the plain search gets the threads. */
function inOneThread({ options }: Portfolio): AsyncCheckOptions {
  return { ...options, workers: undefined };
}

function inferring(portfolio: Portfolio) {
  return { ...inOneThread(portfolio), inference: portfolio.inference };
}
