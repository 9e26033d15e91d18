/**
 * Passes searches the functions that they need from other searches, since no search may import
 * another one's folder.
 */
import type { AsyncCheckOptions, SearchAids } from '../searches/options.ts';
import { Climb } from '../searches/climb/climb.ts';
import { machineStatesMax } from './machine/findings.ts';
import { symmetryReduction, workOfSymmetry } from '../searches/symmetry/representatives.ts';

/** Adds {@link aids} to the options of a check, so that they can be passed to a search. */
export function withAids<Options extends AsyncCheckOptions>(
  options: Options,
): Options & { readonly aids: SearchAids } {
  return { ...options, aids };
}

/**
 * The functions that the breadth-first searches need from other folders: symmetry reduction, the
 * search that looks for growing numbers (the climb), and the check of single machines.
 */
export const aids: SearchAids = {
  reduceBySymmetry: symmetryReduction,
  workOfSymmetry,
  probeGrowth: (model, options) => new Climb(model, { only: 'growth', ...options }),
  defaultStatesMax: ({ protocol: { machine } }) => machine && machineStatesMax(machine),
};
