import type { Pausable } from '../../engine/explore/pausable.ts';
import { none, type Diagrams } from './diagrams.ts';
import { NodeDraft } from './node-draft.ts';
import { keyOffsets, type Relation, type Relations } from './relation.ts';

/**
 * Computes forward and backward reachability inside a set of states, with steps that are already
 * known. Like `Saturation`, it works on the diagram from the bottom up, and completes each node
 * before its parent. It pauses, but garbage must not be collected before it has ended.
 */
export class Closures {
  readonly #diagrams: Diagrams;
  readonly #relations: Relations;
  readonly #drafts: readonly NodeDraft[];
  readonly #lookupsPerSlice: number;
  #pauseAt = 0;

  constructor(
    diagrams: Diagrams,
    relations: Relations,
    levelCount: number,
    lookupsPerSlice: number,
  ) {
    this.#diagrams = diagrams;
    this.#relations = relations;
    this.#drafts = Array.from({ length: levelCount }, () => new NodeDraft(diagrams));
    this.#lookupsPerSlice = lookupsPerSlice;
  }

  /**
   * Whether it is time to pause: true once for every `lookupsPerSlice` lookups in the cache of the
   * diagrams.
   */
  isPauseDue(): boolean {
    const { lookups } = this.#diagrams;
    if (lookups < this.#pauseAt) return false;
    this.#pauseAt = lookups + this.#lookupsPerSlice;
    return true;
  }

  /**
   * Backward reachability: the states of `within` that can reach `target` without leaving `within`.
   * `target` must be a subset of `within`.
   *
   * @param roots - The transition relations, from `Relations.byLevel`.
   */
  *reaching(
    within: number,
    target: number,
    roots: readonly Relation[],
    level = 0,
  ): Pausable<number> {
    if (target === none || target === within) return target;
    const diagrams = this.#diagrams;
    const root = roots[level]!;
    const key = root.key + keyOffsets.reaching;
    const known = diagrams.cached(key, within, target);
    if (known >= 0) return known;
    const draft = this.#drafts[level]!;
    const { edges } = diagrams;
    const start = diagrams.start(within);
    const end = diagrams.end(within);
    for (let at = start; at < end; at += 2) {
      const most = edges[at + 1]!;
      const found = diagrams.child(target, edges[at]!);
      const isClosed = found === none || found === most;
      draft.add(edges[at]!, isClosed ? found : yield* this.reaching(most, found, roots, level + 1));
    }
    for (let hasGrown = true; hasGrown;) {
      hasGrown = false;
      // Going from the last edge to the first converges faster, because steps tend to lead to
      // values that were found later, which have higher numbers.
      for (let at = end - 2; at >= start; at -= 2) {
        const value = edges[at]!;
        const most = edges[at + 1]!;
        const found = this.#withSources(draft, root, value, most);
        if (this.isPauseDue()) yield;
        if (found === draft.child(value)) continue;
        draft.add(value, yield* this.reaching(most, found, roots, level + 1));
        hasGrown = true;
      }
    }
    return diagrams.store(key, within, target, draft.finish());
  }

  /**
   * One step of backward reachability, for the states in which the current diagram variable has
   * `value`. `draft` holds the states known to reach the target, and `most` the candidates with
   * this value. Returns the known states with this value, plus the candidates that have a step into
   * `draft`.
   */
  #withSources(draft: NodeDraft, root: Relation, value: number, most: number): number {
    let found = draft.child(value);
    if (found === most) return found;
    root.forEach(value, (to, rest) => {
      if (found === most) return;
      found = this.#diagrams.union(found, this.#relations.sources(most, rest, draft.child(to)));
    });
    return found;
  }

  /**
   * Forward reachability: the states of `within` that `start` can reach without leaving `within`.
   * `start` must be a subset of `within`.
   */
  *reachable(
    within: number,
    start: number,
    roots: readonly Relation[],
    level = 0,
  ): Pausable<number> {
    if (start === none || start === within) return start;
    const diagrams = this.#diagrams;
    const root = roots[level]!;
    const key = root.key + keyOffsets.reachable;
    const known = diagrams.cached(key, within, start);
    if (known >= 0) return known;
    const draft = this.#drafts[level]!;
    const { edges } = diagrams;
    for (let at = diagrams.start(start); at < diagrams.end(start); at += 2) {
      const most = diagrams.child(within, edges[at]!);
      draft.add(edges[at]!, yield* this.reachable(most, edges[at + 1]!, roots, level + 1));
    }
    for (let value = draft.nextGrown(); value >= 0; value = draft.nextGrown()) {
      const steps: (readonly [to: number, rest: Relation])[] = [];
      root.forEach(value, (to, rest) => steps.push([to, rest]));
      for (const [to, rest] of steps) {
        const most = diagrams.child(within, to);
        const before = draft.child(to);
        if (most === before) continue;
        const next = this.#relations.successors(draft.child(value), rest);
        const found = diagrams.union(before, diagrams.intersection(next, most));
        if (this.isPauseDue()) yield;
        if (found !== before) draft.add(to, yield* this.reachable(most, found, roots, level + 1));
      }
    }
    return diagrams.store(key, within, start, draft.finish());
  }
}
