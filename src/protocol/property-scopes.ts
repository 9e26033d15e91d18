import type { LivenessProperty, PropertyKind } from './property.ts';

/** The scopes that a search decides state by state. */
type SafetyScope =
  /** A predicate is true in every state. */
  | 'everyState'
  /** A predicate is true of every step that changes the state. */
  | 'everyStep'
  /** A predicate is true in some state, which is its witness. */
  | 'someState'
  /** A predicate is true in every deadlock. */
  | 'deadlocks'
  /** A mapping turns every step into one of an abstract protocol. */
  | 'abstraction';

/** The scopes that need the whole graph of states. */
type LivenessScope =
  /** Every fair behavior satisfies it. */
  | 'behaviors'
  /** A goal can be reached from every state, so no single behavior violates it. */
  | 'goal';

/**
 * What each kind of property makes a claim about. Searches, walks, logs and reports ask for the scope instead of the kind, so
 * they treat a new kind like the others in its scope. A new scope needs a look at each call of {@link hasScope}.
 */
const propertyScopes = {
  invariant: 'everyState',
  stepInvariant: 'everyStep',
  reachable: 'someState',
  deadlockFree: 'deadlocks',
  refines: 'abstraction',
  eventually: 'behaviors',
  leadsTo: 'behaviors',
  alwaysEventually: 'behaviors',
  eventuallyAlways: 'behaviors',
  alwaysReachable: 'goal',
  ltl: 'behaviors',
} as const satisfies {
  readonly [Kind in PropertyKind]: Kind extends LivenessProperty['kind']
    ? LivenessScope
    : SafetyScope;
};

/** The kinds of properties in a scope. */
export type KindsIn<Scope> = {
  [Kind in PropertyKind]: (typeof propertyScopes)[Kind] extends Scope ? Kind : never;
}[PropertyKind];

/** Whether a property, or a result about one, has one of these scopes. */
export function hasScope<
  Subject extends { readonly kind: PropertyKind },
  Scope extends SafetyScope | LivenessScope,
>(
  property: Subject | undefined,
  ...scopes: readonly Scope[]
): property is Subject & { readonly kind: KindsIn<Scope> } {
  return scopes.some((scope) => property !== undefined && scope === propertyScopes[property.kind]);
}

/** Whether a trace about a property of this kind is a witness, and not a counterexample. */
export function showsWitness(kind: PropertyKind | undefined): boolean {
  return kind !== undefined && propertyScopes[kind] === 'someState';
}
