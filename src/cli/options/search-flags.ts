import {
  ignoredModes,
  requireCompatible,
  searchModes,
  takesTurns,
  type SearchMode,
} from '../../searches/modes.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import type { CheckInput } from '../commands/check-options.ts';
import { flagFor } from './options.ts';
import type { CheckOptions } from '../../searches/options.ts';

/** The search that the flags of `check` choose. */
export interface SearchChoice {
  /** Undefined for the default of the library. */
  readonly search: CheckOptions['search'];
  /** A sentence for each flag that has no effect because of another. */
  readonly notes: readonly string[];
  /** The chosen modes that rule out trying several search strategies in turn. */
  readonly alone: readonly SearchMode[];
}

/**
 * Chooses the search. By default, several searches take turns.
 *
 * @throws FaultlineError `FL403` for flags that exclude each other.
 */
export function chooseSearch(given: CheckInput, protocol: Protocol): SearchChoice {
  const isLow = given.options.lowMemory === true;
  const modes = (Object.keys(searchModes) as SearchMode[]).filter((mode) => isGiven(mode, given));
  const flagOfMode = (mode: SearchMode) => modeFlag(mode, protocol.parameters);
  requireCompatible(modes, protocol, flagOfMode);
  const plain = isLow ? 'depth-first' : modes.includes('plain') ? 'breadth-first' : undefined;
  return {
    search: takesTurns(modes, protocol) ? 'auto' : plain,
    notes: ignoredModes(modes).map(
      ({ mode, because }) => `${flagOfMode(mode)} has no effect with ${flagOfMode(because)}.`,
    ),
    alone: modes.filter(
      (mode) =>
        mode === 'plain' || mode === 'statesMax' || searchModes[mode].ignores.includes('auto'),
    ),
  };
}

/** The flag of a mode, for a spec with these parameters. */
export function modeFlag(mode: SearchMode, parameters: object): string {
  const [name, value] = searchModes[mode].flag;
  return `${flagFor(name, parameters)}${value === undefined ? '' : ` ${value}`}`;
}

function isGiven(mode: SearchMode, { options }: CheckInput): boolean {
  const [name, wanted] = searchModes[mode].flag;
  const value = options[name];
  if (wanted !== undefined) return value === wanted;
  // `--workers 1` doesn't count as a mode, because every search has at least one thread.
  return value !== undefined && value !== false && !(mode === 'workers' && value === 1);
}
