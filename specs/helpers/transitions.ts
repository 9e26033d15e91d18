// An option reads a transition from `chart.config` with these functions, so that it can add to it
// instead of restating it.

interface Transition {
  readonly guard?: unknown;
  readonly target?: unknown;
  readonly actions?: unknown;
}

/**
 * The transitions of an event, a delay or an `always`. XState also accepts a single one, and a
 * target alone.
 */
export function transitionsIn(config: unknown): readonly Transition[] {
  return [config ?? []].flat().map((one) => (typeof one === 'string' ? { target: one } : one));
}

/** The actions of a transition. */
export function actionsOf(config: unknown): readonly unknown[] {
  return transitionsIn(config).flatMap(({ actions }) => actions ?? []);
}

/**
 * The actions of a transition, with `added` in front of `next`.
 *
 * @throws Error if the transition has no action `next`, for example because the core has renamed
 *   it.
 */
export function insertAction(config: unknown, added: string, next: string): readonly unknown[] {
  const actions = actionsOf(config);
  if (!actions.includes(next)) {
    throw new Error(`Can't insert "${added}" before "${next}": the transition has no such action.`);
  }
  return actions.flatMap((action) => (action === next ? [added, next] : [action]));
}

/**
 * Adds actions to the end of a transition, or of each one in a list, except for those with these
 * guards.
 */
export function alsoDoing(
  config: unknown,
  more: readonly string[],
  except: readonly unknown[] = [],
): readonly Transition[] {
  return transitionsIn(config).map((one) =>
    except.includes(one.guard) ? one : { ...one, actions: [...actionsOf(one), ...more] },
  );
}
