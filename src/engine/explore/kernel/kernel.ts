/**
 * The inner loops of a search. These files are AssemblyScript and TypeScript: `npm run build`
 * compiles them into WebAssembly, and they also run as they are, with `words.ts` in place of the
 * imports from it. These rules keep the two versions equivalent:
 *
 * - Integers are `i32`, addresses `usize`. Two integers are multiplied with `i32.mul`, and a result
 *   of `>>>` is masked.
 * - A constant that is added to an address in `load` or `store` isn't negative.
 * - There are no variables outside functions, because threads and systems share this code. All data
 *   is in memory.
 * - A function after `inline` is compiled into its callers. Values that a loop needs are loaded
 *   before the loop, because the compiler can't know that they don't change.
 *
 * `docs/how-it-works/3-search-loop.md` shows the memory.
 */

export { arrangeAll } from './arrange.ts';
export { expandListed, findRecurring } from './cycles.ts';
export { expand, expandAll, dropRecent } from './expand.ts';
export { arrive, countNew, numberNew } from './rounds.ts';
export { hashOf, stateAt } from './state.ts';
export { add, find, findAll, index, insert, moveTable, readAhead, sumOfHashes } from './table.ts';
export { areQuiet, nextOpen, nextOpenIn, removeOutside, resultAt } from './tests.ts';
