/**
 * The options that choose how to search, such as `--symbolic` or `--workers`, and which of them can
 * be combined.
 */
import { FaultlineError } from '../base/errors.ts';
import type { Model } from '../protocol/model.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { AsyncCheckOptions } from './options.ts';

/**
 * A search option that the user can set, such as `--symbolic` or `--workers`. A check can combine
 * several.
 */
export type SearchMode =
  | 'auto'
  | 'plain'
  | 'symbolic'
  | 'symmetry'
  | 'lowMemory'
  | 'workers'
  | 'checkpoint'
  | 'cluster'
  | 'faultsUpTo'
  | 'profile'
  | 'statesMax'
  | 'depthMax'
  | 'eventsMax';

/**
 * The names of the command-line options that choose how to search, such as `symbolic` for
 * `--symbolic`.
 */
type SearchFlag = 'search' | Exclude<SearchMode, 'auto' | 'plain'>;

/**
 * Describes a search option such as `--symbolic`: how to ask for it, what it does, and which other
 * options it excludes or ignores.
 */
export interface SearchModeRow {
  /**
   * How to ask for this search option on the command line: the flag's name and its value, if it
   * needs one. `['search', 'auto']` stands for `--search auto`.
   */
  readonly flag: readonly [name: SearchFlag, value?: string];
  /**
   * How to ask for this search option in code, such as `search: 'auto'`. Undefined if only the
   * command line has it.
   */
  readonly option: string | undefined;
  /**
   * What this search option does, as a phrase that can follow "can't" in an error, such as
   * `use several threads`.
   */
  readonly does: string;
  readonly decidesLiveness: boolean;
  /**
   * The search options that are an error together with this one. `as` begins the error message, as
   * in "A symbolic search". Two options that exclude each other are only listed under one of them.
   */
  readonly excludes?: { readonly as: string; readonly modes: readonly (SearchMode | 'machine')[] };
  /**
   * The search options that have no effect if this one is set, too. For example, `lowMemory`
   * ignores `workers`.
   */
  readonly ignores: readonly SearchMode[];
}

/**
 * The table of all search options, such as `--symbolic` and `--workers`. The errors about
 * incompatible options, the choice of searches, and the table in the manual are derived from it.
 */
export const searchModes: Readonly<Record<SearchMode, SearchModeRow>> = {
  auto: {
    flag: ['search', 'auto'],
    option: "search: 'auto'",
    does: 'alternate between several searches',
    decidesLiveness: true,
    ignores: [],
  },
  plain: {
    flag: ['search', 'plain'],
    option: "search: 'breadth-first'",
    does: 'store every state in one breadth-first search',
    decidesLiveness: true,
    ignores: [],
  },
  symbolic: {
    flag: ['symbolic'],
    option: 'symbolic',
    does: 'hold sets of states as decision diagrams',
    decidesLiveness: true,
    excludes: {
      as: 'A symbolic search',
      modes: [
        'machine',
        'symmetry',
        'lowMemory',
        'workers',
        'checkpoint',
        'cluster',
        'faultsUpTo',
        'profile',
        'statesMax',
        'depthMax',
      ],
    },
    ignores: ['auto', 'plain'],
  },
  symmetry: {
    flag: ['symmetry'],
    option: 'symmetry',
    does: 'merge symmetric states',
    decidesLiveness: false,
    excludes: { as: 'A search with symmetry', modes: ['checkpoint'] },
    ignores: ['auto'],
  },
  lowMemory: {
    flag: ['lowMemory'],
    option: "search: 'depth-first'",
    does: 'store states without their predecessors',
    decidesLiveness: true,
    excludes: { as: 'A search for low memory', modes: ['checkpoint'] },
    // `lowMemory` ignores `workers`: threads need the parent of each state to choose the first of
    // several paths, and `lowMemory` stores no parents.
    ignores: ['auto', 'workers'],
  },
  workers: {
    flag: ['workers'],
    option: 'workers',
    does: 'use several threads',
    decidesLiveness: true,
    ignores: [],
  },
  checkpoint: {
    flag: ['checkpoint'],
    option: 'checkpoint',
    does: 'save a checkpoint',
    decidesLiveness: true,
    ignores: ['auto'],
  },
  cluster: {
    flag: ['cluster'],
    option: undefined,
    does: 'use several computers',
    decidesLiveness: false,
    excludes: {
      as: 'A search on several computers',
      modes: ['machine', 'lowMemory', 'checkpoint', 'faultsUpTo', 'profile'],
    },
    ignores: ['auto'],
  },
  faultsUpTo: {
    flag: ['faultsUpTo'],
    option: 'checkFaultLevels',
    does: 'raise the number of faults step by step',
    decidesLiveness: true,
    excludes: { as: 'A check with a rising number of faults', modes: ['checkpoint', 'profile'] },
    ignores: ['auto'],
  },
  profile: {
    flag: ['profile'],
    option: 'profile',
    does: 'show which data causes the most states',
    decidesLiveness: true,
    ignores: ['auto'],
  },
  statesMax: {
    flag: ['statesMax'],
    option: 'statesMax',
    does: 'stop at a number of states',
    decidesLiveness: true,
    ignores: [],
  },
  depthMax: {
    flag: ['depthMax'],
    option: 'depthMax',
    does: 'stop at a depth',
    decidesLiveness: true,
    ignores: ['auto'],
  },
  eventsMax: {
    flag: ['eventsMax'],
    option: 'eventsMax',
    does: 'limit the timeouts and stimuli of a run',
    decidesLiveness: true,
    excludes: {
      as: 'A search with a bound on timeouts and stimuli',
      modes: ['machine', 'symbolic', 'checkpoint', 'cluster', 'depthMax'],
    },
    ignores: ['auto', 'lowMemory', 'workers'],
  },
};

/**
 * The bound on timeouts and stimuli that the options or the protocol set. With the option
 * `depthMax`, the protocol's bound is ignored.
 *
 * @throws FaultlineError `FL108` for an invalid number, `FL403` for an option that excludes the
 *   bound.
 */
export function eventsMaxOf(
  { protocol, parameters }: Model,
  options: AsyncCheckOptions,
): number | undefined {
  const declared =
    options.depthMax === undefined ? protocol.boundsFor?.(parameters).eventsMax : undefined;
  const eventsMax = options.eventsMax ?? declared;
  if (eventsMax === undefined) return undefined;
  if (!Number.isInteger(eventsMax) || eventsMax < 0) {
    const value = typeof eventsMax === 'number' ? eventsMax : JSON.stringify(eventsMax);
    throw new FaultlineError(
      'FL108',
      `"eventsMax" is ${value}, which is not valid.`,
      'give a whole number, 0 or more.',
    );
  }
  requireCompatible(modesIn({ ...options, eventsMax }), protocol);
  return eventsMax;
}

/**
 * The names of the search options that are set in `options`, such as `lowMemory` for
 * `search: 'depth-first'`.
 */
export function modesIn(options: AsyncCheckOptions): readonly SearchMode[] {
  const isAsked: Partial<Record<SearchMode, boolean>> = {
    auto: options.search === 'auto',
    plain: options.search === 'breadth-first',
    symbolic: options.symbolic === true,
    symmetry: options.symmetry === true,
    lowMemory: options.search === 'depth-first',
    workers: options.workers !== undefined,
    checkpoint: options.checkpoint !== undefined,
    profile: options.profile === true,
    statesMax: options.statesMax !== undefined,
    depthMax: options.depthMax !== undefined,
    eventsMax: options.eventsMax !== undefined,
  };
  return (Object.keys(isAsked) as SearchMode[]).filter((mode) => isAsked[mode] === true);
}

/**
 * Throws if the user has set two search options that exclude each other, such as `symbolic` and
 * `workers`.
 *
 * @param nameOf - Gives an option's name as the user has written it, for the error. By default, its
 *   name in code.
 * @throws FaultlineError `FL403`.
 */
export function requireCompatible(
  modes: readonly SearchMode[],
  { machine }: Pick<Protocol, 'machine'>,
  nameOf = (mode: SearchMode) => searchModes[mode].option ?? mode,
): void {
  for (const mode of modes) {
    const { excludes } = searchModes[mode];
    if (excludes === undefined) continue;
    if (machine !== undefined && excludes.modes.includes('machine')) {
      const problem = `${excludes.as} can't check a single machine.`;
      throw new FaultlineError('FL403', problem, `leave out ${nameOf(mode)}.`);
    }
    const other = modes.find((candidate) => excludes.modes.includes(candidate));
    if (other === undefined) continue;
    throw new FaultlineError(
      'FL403',
      `${excludes.as} can't ${searchModes[other].does}, so ${nameOf(mode)} and ${nameOf(other)} exclude each other.`,
      'leave out one of them.',
    );
  }
}

/**
 * The search options that the user has set but that have no effect, each with the option that
 * overrides it. For example, `workers` has no effect because of `lowMemory`.
 */
export function ignoredModes(
  modes: readonly SearchMode[],
): readonly { readonly mode: SearchMode; readonly because: SearchMode }[] {
  return modes.flatMap((mode) => {
    const because = modes.find((other) => searchModes[other].ignores.includes(mode));
    return because === undefined ? [] : [{ mode, because }];
  });
}

/**
 * Whether a check alternates between several searches. It doesn't for a single machine, which has
 * nothing that the other searches could reduce.
 */
export function takesTurns(
  modes: readonly SearchMode[],
  { machine }: Pick<Protocol, 'machine'>,
): boolean {
  const isAlone = modes.some(
    (mode) => mode === 'plain' || searchModes[mode].ignores.includes('auto'),
  );
  return !isAlone && machine === undefined;
}

/** Whether an option names one search, so that the result has the counts of that search. */
export function namesSearch(modes: readonly SearchMode[]): boolean {
  const naming = ['plain', 'symbolic', 'symmetry', 'lowMemory', 'checkpoint', 'profile'];
  return modes.some((mode) => naming.includes(mode));
}
