import { finish } from '../../engine/explore/pausable.ts';
import { none } from './diagrams.ts';
import type { SymbolicMove } from './move.ts';
import { SetPredicate } from './set-predicate.ts';
import type { StateSpace } from './state-space.ts';
import { examinerOf } from '../../engine/system/predicate.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { marksIn, type CoverageLog, type CoverageMark } from '../coverage-log.ts';
import { coverageOfSearch, type SpecCoverage } from '../exercised-parts.ts';

/** Measures which parts of the spec the states of a symbolic search exercise. */
export function symbolicCoverage(
  space: StateSpace,
  results: readonly PropertyResult[],
): SpecCoverage {
  const { manager, reached } = space;
  const { system } = manager.encoding;
  return coverageOfSearch(system, {
    complete: space.outside === none,
    results,
    markMoves: (log) => markMoves(space, log),
    isEver: (name, holds) => {
      const premise = new SetPredicate(
        manager,
        examinerOf(system, name, (view) => holds(view(0))),
        holds,
      );
      return finish(premise.isEver(reached));
    },
  });
}

/**
 * Marks the parts of the spec that the search's moves (transition rules) exercise. A move is
 * certainly taken if none of its updates to other variables has ever disabled it. For any other
 * move, the reached states are searched for one that enables it.
 */
function markMoves({ manager, reached, steps }: StateSpace, log: CoverageLog): void {
  const { encoding, relations } = manager;
  const open = new Map<string, { mark: CoverageMark; moves: SymbolicMove[] }>();
  for (const move of steps.moves) {
    const { owner, from, action, operators } = move;
    const value = owner.kind === 'bag' ? 0 : encoding.slotWith(owner, from);
    const isCertain = !operators.some(({ mayDisable }) => mayDisable);
    for (const mark of marksIn(encoding.system, { slot: owner.slot, value, id: action })) {
      if (isCertain) log.mark(mark);
      else
        open
          .getOrInsertComputed(JSON.stringify(mark), () => ({ mark, moves: [] }))
          .moves.push(move);
    }
  }
  for (const { mark, moves } of open.values()) {
    if (!log.has(mark) && relations.isEnabled(reached, relations.of(moves))) log.mark(mark);
  }
}
