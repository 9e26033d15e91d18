import type { LivenessProperty, PropertyKind } from './property.ts';

/** The kinds of claims that a search can decide one state or step at a time. */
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

/** The kinds of claims that can only be decided on the whole state graph. */
type LivenessScope =
  /** Every fair behavior satisfies the property. */
  | 'behaviors'
  /** A goal can be reached from every state, so no single behavior violates it. */
  | 'goal';

/**
 * What each kind of property makes a claim about. A new kind is treated like the others in its
 * scope.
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

/**
 * The traits of a kind of claim, such as "true in every state". Searches, walks, logs and reports
 * test these traits and never the name of the kind, so that a new kind can't be overlooked.
 */
interface ScopeTraits {
  /** Whether the property is decided on the whole graph, after all states have been found. */
  readonly isLiveness: boolean;
  /**
   * Whether the predicate `holds` must be true all along a run, so that a log can be checked
   * against it.
   */
  readonly isAssertion: boolean;
  /** Whether the property's predicate takes the states before and after a step. */
  readonly readsStep: boolean;
  /**
   * Whether the property depends on which steps are enabled. Obsolete messages and the bounds of a
   * search can change that.
   */
  readonly readsDeadlocks: boolean;
  /** Whether a single state violates the property, whatever path leads there. */
  readonly isViolatedByState: boolean;
  /** Whether a trace shows that the property holds, instead of showing a violation. */
  readonly hasWitness: boolean;
  /** Whether a counterexample is shown beside the steps of an abstract protocol. */
  readonly hasAbstractTrace: boolean;
  /** Whether a counterexample may end in a cycle. */
  readonly hasLasso: boolean;
  /**
   * Whether a run alone can't show a violation, so that a search from its last state must show that
   * the goal is unreachable.
   */
  readonly needsGoalSearch: boolean;
}

const scopeTraits = {
  everyState: {
    isLiveness: false,
    isAssertion: true,
    readsStep: false,
    readsDeadlocks: false,
    isViolatedByState: true,
    hasWitness: false,
    hasAbstractTrace: false,
    hasLasso: false,
    needsGoalSearch: false,
  },
  everyStep: {
    isLiveness: false,
    isAssertion: true,
    readsStep: true,
    readsDeadlocks: false,
    isViolatedByState: false,
    hasWitness: false,
    hasAbstractTrace: false,
    hasLasso: false,
    needsGoalSearch: false,
  },
  someState: {
    isLiveness: false,
    isAssertion: false,
    readsStep: false,
    readsDeadlocks: false,
    isViolatedByState: false,
    hasWitness: true,
    hasAbstractTrace: false,
    hasLasso: false,
    needsGoalSearch: false,
  },
  deadlocks: {
    isLiveness: false,
    isAssertion: false,
    readsStep: false,
    readsDeadlocks: true,
    isViolatedByState: true,
    hasWitness: false,
    hasAbstractTrace: false,
    hasLasso: false,
    needsGoalSearch: false,
  },
  abstraction: {
    isLiveness: false,
    isAssertion: false,
    readsStep: false,
    readsDeadlocks: false,
    isViolatedByState: false,
    hasWitness: false,
    hasAbstractTrace: true,
    hasLasso: false,
    needsGoalSearch: false,
  },
  behaviors: {
    isLiveness: true,
    isAssertion: false,
    readsStep: false,
    readsDeadlocks: false,
    isViolatedByState: false,
    hasWitness: false,
    hasAbstractTrace: false,
    hasLasso: true,
    needsGoalSearch: false,
  },
  goal: {
    isLiveness: true,
    isAssertion: false,
    readsStep: false,
    readsDeadlocks: false,
    isViolatedByState: false,
    hasWitness: false,
    hasAbstractTrace: false,
    hasLasso: false,
    needsGoalSearch: true,
  },
} as const satisfies Record<SafetyScope, ScopeTraits & { isLiveness: false }> &
  Record<LivenessScope, ScopeTraits & { isLiveness: true }>;

/** The kinds of properties for which a trait in {@link ScopeTraits} is true. */
export type KindsWith<Trait extends keyof ScopeTraits> = {
  [Kind in PropertyKind]: (typeof scopeTraits)[(typeof propertyScopes)[Kind]][Trait] extends true
    ? Kind
    : never;
}[PropertyKind];

/**
 * Whether a trait in {@link ScopeTraits} is true for the kind of a property, or of a property's
 * result.
 */
export function hasTrait<
  Subject extends { readonly kind: PropertyKind },
  Trait extends keyof ScopeTraits,
>(
  property: Subject | undefined,
  trait: Trait,
): property is Subject & { readonly kind: KindsWith<Trait> } {
  return property !== undefined && scopeTraits[propertyScopes[property.kind]][trait];
}

/** Whether a trace about a property of this kind is a witness, and not a counterexample. */
export function showsWitness(kind: PropertyKind | undefined): boolean {
  return kind !== undefined && hasTrait({ kind }, 'hasWitness');
}
