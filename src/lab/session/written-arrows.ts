import { partsOf } from '../../engine/statechart/parts.ts';
import type { Model } from '../../protocol/model.ts';
import type { Role } from '../../protocol/role.ts';

/**
 * Maps each transition that runs in a role to the same transition in the source code, by their
 * names. The source has the correct chart, so the map lacks a transition that a mutation has added,
 * or whose target, guard or actions it has changed. Removing a transition renames those after it.
 *
 * @returns Undefined if no mutation changes the role's chart.
 */
export function writtenArrows(
  { protocol, parameters, mutation = '' }: Model,
  role: string,
): ReadonlyMap<string, string> | undefined {
  const change = protocol.mutations[mutation]?.charts?.[role];
  const correct = protocol.rolesFor(parameters)[role]?.chart;
  if (change === undefined || correct === undefined) return undefined;
  // Change this very chart, because `rolesFor` may make new functions in each call.
  const running = arrowsOf(change(correct));
  const written = arrowsOf(correct);
  return new Map(
    running.flatMap(({ name, meaning }) => {
      const same = written.find(
        (one) =>
          one.meaning.length === meaning.length &&
          one.meaning.every((piece, index) => piece === meaning[index]),
      );
      return same === undefined ? [] : [[name, same.name] as const];
    }),
  );
}

/** The transitions of a chart, each with a list of everything that decides what it does. */
function arrowsOf(chart: Role['chart']) {
  const { guards, actions } = chart.implementations;
  return partsOf(chart).flatMap(({ name, transition }) => {
    if (transition === undefined) return [];
    const meaning = [
      name.replace(/\[\d+\]$/, ''),
      transition.target?.map(({ id }) => id).join(),
      transition.reenter,
      ...codeOf(transition.guard, guards),
      ...transition.actions.flatMap((action) => codeOf(action, actions)),
    ];
    return [{ name, meaning }];
  });
}

/** The functions behind a guard or an action, including the parts of `and`, `or` and `not`. */
function codeOf(used: unknown, named: Readonly<Record<string, unknown>>): readonly unknown[] {
  if (used === undefined) return [];
  if (typeof used === 'string') return [used, ...codeOf(named[used], named)];
  const { type, params, guards = [] } = used as { type?: string; params?: unknown; guards?: [] };
  if (typeof used === 'function') return [used, ...guards.flatMap((one) => codeOf(one, named))];
  return [JSON.stringify(params) ?? params, ...codeOf(type, named)];
}
