/** The kinds of properties, and the functions that declare them. */
import { defaultFairness, requireFairness, withFairRepairs, type Fairness } from './fairness.ts';
import { excused, requirePremises, type Premises, type UnlessFault } from './premises.ts';
import { requireKeys, requireKind, type Keys } from '../base/errors.ts';
import { formulaOver, type LtlFormula } from './ltl.ts';
import type { ParameterValues } from './parameters.ts';
import { hasTrait } from './property-scopes.ts';
import type {
  Envelope,
  ParametersIn,
  ProcessId,
  RoleRecord,
  RolesFunction,
  RolesIn,
} from './role.ts';
import type { CountedFaults, View } from './view.ts';

/** A condition on one state. */
export type StatePredicate<V> = (view: V) => boolean;
/** A condition on one step, given the states before and after it. */
export type StepPredicate<V> = (before: V, after: V) => boolean;

interface Stated extends Premises {
  /** The property as a sentence. */
  readonly says: string;
  /** What a violation means, in a few words. */
  readonly harm?: string;
  /** Where the property is stated: author, year, section. */
  readonly source?: string;
  /** Whether the property applies to these parameters and faults. It always does by default. */
  readonly asked?: (parameters: ParameterValues, counted: CountedFaults) => boolean;
}

/** A condition that is true in every reachable state. */
export interface Invariant extends Stated, UnlessFault {
  readonly kind: 'invariant';
  readonly holds: StatePredicate<View>;
  /** The premise. `holds` is true wherever this is false. */
  readonly when?: StatePredicate<View>;
}
/** A condition that is true of every step that changes the state. */
export interface StepInvariant extends Stated, UnlessFault {
  readonly kind: 'stepInvariant';
  readonly holds: StepPredicate<View>;
}
/** A condition that is true in at least one reachable state. */
export interface Reachable extends Stated {
  readonly kind: 'reachable';
  readonly holds: StatePredicate<View>;
}
/** No reachable state is deadlocked, except where `ends` is true. */
export interface DeadlockFree extends Stated, UnlessFault {
  readonly kind: 'deadlockFree';
  readonly ends: StatePredicate<View>;
}

/** Every behavior, translated by a mapping, is a behavior of a more abstract protocol. */
export interface Refines extends Stated {
  readonly kind: 'refines';
  readonly abstract: AbstractProtocol;
  readonly mapping: (view: View) => AbstractState;
  /** The parameters of the abstract protocol, given those of this one. */
  readonly parameters?: (parameters: ParameterValues) => Readonly<Record<string, unknown>>;
}

interface StatedOfBehaviors extends Stated {
  /** The fairness assumptions about every behavior. */
  readonly fairness: readonly Fairness[];
}

/** A condition that becomes true at least once in every fair behavior. */
export interface Eventually extends StatedOfBehaviors, UnlessFault {
  readonly kind: 'eventually';
  readonly holds: StatePredicate<View>;
}
/** In every fair behavior, `holds` is true at or after every state in which `whenever` is true. */
export interface LeadsTo extends StatedOfBehaviors, UnlessFault {
  readonly kind: 'leadsTo';
  readonly whenever: StatePredicate<View>;
  readonly holds: StatePredicate<View>;
}
/** A condition that is true infinitely often in every fair behavior. */
export interface AlwaysEventually extends StatedOfBehaviors, UnlessFault {
  readonly kind: 'alwaysEventually';
  readonly holds: StatePredicate<View>;
  /**
   * A bit that flips when a single step makes `holds` true and then false again. If the bit differs
   * between two states, `holds` counts as true in between. @internal
   */
  readonly phase?: StatePredicate<View>;
}
/** A condition that is true from some point on in every fair behavior. */
export interface EventuallyAlways extends StatedOfBehaviors, UnlessFault {
  readonly kind: 'eventuallyAlways';
  readonly holds: StatePredicate<View>;
}
/** A goal that can still be reached from every reachable state. It assumes no fairness. */
export interface AlwaysReachable extends Stated {
  readonly kind: 'alwaysReachable';
  readonly holds: StatePredicate<View>;
}
/** A formula of linear temporal logic that is true of every fair behavior. */
export interface Ltl extends StatedOfBehaviors {
  readonly kind: 'ltl';
  readonly formula: LtlFormula;
  /** The predicates of the formula, by name. */
  readonly where: Readonly<Record<string, StatePredicate<View>>>;
}

/** Properties of single states and steps. */
export type SafetyProperty = Invariant | StepInvariant | Reachable | DeadlockFree | Refines;
/** Properties of the future of a state, such as "eventually". They need the whole state graph. */
export type LivenessProperty =
  Eventually | LeadsTo | AlwaysEventually | EventuallyAlways | AlwaysReachable | Ltl;
/** Any property of a protocol. */
export type Property = SafetyProperty | LivenessProperty;
/** The name of a kind of property. */
export type PropertyKind = Property['kind'];

const commonNoteKeys = {
  harm: true,
  source: true,
  asked: true,
  needs: true,
  assumes: true,
} as const;
const statedKeys = { kind: true, says: true, ...commonNoteKeys } as const;
const behaviorKeys = { ...statedKeys, fairness: true } as const;

/** The keys that each kind of property can have. */
const propertyKeys = {
  invariant: { ...statedKeys, holds: true, when: true, unlessFault: true },
  stepInvariant: { ...statedKeys, holds: true, unlessFault: true },
  reachable: { ...statedKeys, holds: true },
  deadlockFree: { ...statedKeys, ends: true, unlessFault: true },
  refines: { ...statedKeys, abstract: true, mapping: true, parameters: true },
  eventually: { ...behaviorKeys, holds: true, unlessFault: true },
  leadsTo: { ...behaviorKeys, whenever: true, holds: true, unlessFault: true },
  alwaysEventually: { ...behaviorKeys, holds: true, phase: 'internal', unlessFault: true },
  eventuallyAlways: { ...behaviorKeys, holds: true, unlessFault: true },
  alwaysReachable: { ...statedKeys, holds: true },
  ltl: { ...behaviorKeys, formula: true, where: true },
} satisfies { [Kind in PropertyKind]: Keys<Extract<Property, { readonly kind: Kind }>> };

/**
 * Checks that a property has a sentence, and only keys that its kind uses. For example, an
 * invariant can't have `fairness`.
 *
 * @throws FaultlineError `FL108`.
 * @internal
 */
export function requirePropertyKeys(name: string, property: Property): void {
  const { kind, says }: { readonly kind: string; readonly says: unknown } = property;
  const isKnown = Object.hasOwn(propertyKeys, kind);
  const call = `${isKnown ? kind : 'invariant'}('…', (view) => …)`;
  requireKind(`The property "${name}"`, property, `${name}: ${call}`, isKnown);
  const isSentence = typeof says === 'string';
  requireKind(`The sentence of the property "${name}"`, says, `it first: ${call}`, isSentence);
  const { harm = '' }: { readonly harm?: unknown } = property;
  requireKind(`The harm of "${name}"`, harm, "harm: 'a change is lost'", typeof harm === 'string');
  requireKeys(`The property "${name}"`, property, propertyKeys[property.kind]);
  requirePremises(name, property);
}

/** The functions that make properties, typed for the roles of one protocol. */
export interface PropertyTools<Roles extends RoleRecord, Parameters extends ParameterValues> {
  /**
   * A condition that must be true in every reachable state (safety), or in those where `when` is
   * true. A check reports an invariant whose `when` is never true, because it says nothing.
   */
  readonly invariant: (
    says: string,
    holds: StatePredicate<View<Roles, Parameters>>,
    notes?: PropertyNotes<Parameters> &
      UnlessFault & {
        /**
         * Limits the invariant to the states in which this is true. A check warns you if it is
         * never true.
         */
        readonly when?: StatePredicate<View<Roles, Parameters>>;
      },
  ) => Invariant;
  /** A condition that must be true of every step that changes the state (safety). */
  readonly stepInvariant: (
    says: string,
    holds: StepPredicate<View<Roles, Parameters>>,
    notes?: PropertyNotes<Parameters> & UnlessFault,
  ) => StepInvariant;
  /**
   * A condition that must be true in at least one reachable state. Use it to show that a spec isn't
   * vacuous.
   */
  readonly reachable: (
    says: string,
    holds: StatePredicate<View<Roles, Parameters>>,
    notes?: PropertyNotes<Parameters>,
  ) => Reachable;
  /**
   * Requires that no reachable state is deadlocked, except where `ends` is true. By default, a
   * state can be an end if every process that is up has reached a final state of its chart.
   *
   * A state is deadlocked if neither it nor any state reachable by repairs alone (restart, resume,
   * heal) enables a delivery, timeout, stimulus or tick. A fault that can still occur does not
   * prevent a deadlock.
   */
  readonly deadlockFree: (
    says: string,
    notes?: PropertyNotes<Parameters> &
      UnlessFault & {
        /**
         * The states in which the system may stop. By default, those in which every process that is
         * up is in a final state.
         */
        readonly ends?: StatePredicate<View<Roles, Parameters>>;
      },
  ) => DeadlockFree;
  /**
   * Requires that this protocol refines a more abstract one: each initial state maps to an initial
   * state of the abstract protocol, and each step maps to one of its steps or changes nothing.
   *
   * Refinement limits what can happen, not what must happen. A protocol that does nothing refines
   * any other.
   *
   * @param abstract - Made by `defineProtocol`. All its states are explored.
   * @param mapping - Describes the abstract state that corresponds to a state of this protocol.
   *   `FL307` if the description matches several abstract states.
   *
   * Source: Abadi & Lamport, "The existence of refinement mappings", Theoretical Computer Science
   * 82(2), 1991.
   *
   * @example
   * const { refines } = propertiesFor<typeof roles>();
   * refines('it is an atomic commit', atomicCommit, (view) => {
   *   const outcome = view.process('coordinator').context.decision ?? 'open';
   *   return { processes: { transaction: { state: { outcome } } } };
   * });
   */
  readonly refines: (
    says: string,
    abstract: AbstractProtocol,
    mapping: (view: View<Roles, Parameters>) => AbstractState,
    notes?: PropertyNotes<Parameters> & {
      /**
       * The parameters of the abstract protocol, given those of this one. Its defaults if left out.
       */
      readonly parameters?: (parameters: Parameters) => Readonly<Record<string, unknown>>;
    },
  ) => Refines;
  /** A condition that must become true in every fair behavior (liveness). */
  readonly eventually: (
    says: string,
    holds: StatePredicate<View<Roles, Parameters>>,
    notes?: LivenessNotes<Parameters> & UnlessFault,
  ) => Eventually;
  /** Requires that whenever one condition is true, another is true then or later (liveness). */
  readonly leadsTo: (
    says: string,
    tests: {
      readonly whenever: StatePredicate<View<Roles, Parameters>>;
      readonly eventually: StatePredicate<View<Roles, Parameters>>;
    },
    notes?: LivenessNotes<Parameters> & UnlessFault,
  ) => LeadsTo;
  /** A condition that must be true infinitely often in every fair behavior (liveness). */
  readonly alwaysEventually: (
    says: string,
    holds: StatePredicate<View<Roles, Parameters>>,
    notes?: LivenessNotes<Parameters> & UnlessFault,
  ) => AlwaysEventually;
  /** A condition that must be true from some point on, forever (liveness). */
  readonly eventuallyAlways: (
    says: string,
    holds: StatePredicate<View<Roles, Parameters>>,
    notes?: LivenessNotes<Parameters> & UnlessFault,
  ) => EventuallyAlways;
  /**
   * A goal that must still be reachable from every reachable state (`AG EF` in CTL). It needs no
   * fairness, and its counterexample is a path into a trap. If a counter grows forever in the trap,
   * the verdict is `unknown`, with that path.
   *
   * @example
   * const { alwaysReachable } = propertiesFor<typeof roles>();
   * alwaysReachable('the coordinator has decided', (view) => view.process('coordinator').hasTag('decided'));
   */
  readonly alwaysReachable: (
    says: string,
    holds: StatePredicate<View<Roles, Parameters>>,
    notes?: PropertyNotes<Parameters>,
  ) => AlwaysReachable;
  /**
   * Requires that a formula of linear temporal logic is true of every fair behavior. The syntax is
   * SPIN's: `!` `X` `[]` `<>`, `U` `V` `W`, `&&` `||` `->` `<->`, or words (`always`, `eventually`,
   * `until` …). Predicates are the names in `where`. See `parseLtl` for operator precedence.
   *
   * `X p` refers to the state after the next action, even if that action changes nothing, and to
   * the same state if nothing more happens. It counts the actions of the network and of all
   * processes, so you rarely want it.
   *
   * @throws FaultlineError `FL304` for a syntax error, with its position. `FL306` if the formula
   *   uses a name that isn't in `where`, or doesn't use one that is.
   *
   * @example
   * const { ltl } = propertiesFor<typeof roles>();
   * ltl('a participant that has voted yes is uncertain until it has decided', {
   *   formula: '[] (uncertain -> uncertain U decided)',
   *   where: {
   *     uncertain: (view) => view.process('participant1').hasTag('uncertain'),
   *     decided: (view) => view.process('participant1').hasTag('decided'),
   *   },
   * });
   */
  readonly ltl: (
    says: string,
    claim: {
      readonly formula: string;
      readonly where: Readonly<Record<string, StatePredicate<View<Roles, Parameters>>>>;
    },
    notes?: LivenessNotes<Parameters>,
  ) => Ltl;
}

/** Optional details of a property. */
export interface PropertyNotes<
  Parameters extends ParameterValues = ParameterValues,
> extends Premises {
  /**
   * What a violation means, in a few words: `two clients hold the lock`. The lab makes it the
   * headline.
   */
  readonly harm?: string;
  /** Where the protocol's publication states the property. */
  readonly source?: string;
  /**
   * Whether the property applies to these parameters. It always does by default. Use it for a
   * property that would hold only because the parameters rule out the situation, or that reads
   * `view.faults`, which doesn't count faults without a limit: `(_, counted) => counted.crashes`. A
   * check lists the properties that it skips.
   *
   * @example
   * const { reachable } = propertiesFor<typeof roles>();
   * reachable('a second participant is uncertain', (view) => view.process('participant2').hasTag('uncertain'), {
   *   asked: ({ participants }) => participants > 1,
   * });
   */
  readonly asked?: (parameters: Parameters, counted: CountedFaults) => boolean;
}

/** Optional details of a liveness property. */
export interface LivenessNotes<
  Parameters extends ParameterValues = ParameterValues,
> extends PropertyNotes<Parameters> {
  /**
   * What is assumed about every behavior. By default, messages are delivered, timers fire and time
   * passes (see {@link defaultFairness}). With an empty list a behavior can stop anywhere.
   */
  readonly fairness?: readonly Fairness[];
}

/**
 * Whether a property is about the future of a state, such as "eventually". Such a property is
 * checked after all states have been found.
 */
export function isLiveness(property: Property): property is LivenessProperty {
  return hasTrait(property, 'isLiveness');
}

/**
 * The functions that make properties, typed for the roles of one protocol. Use it if the properties
 * are in their own file. Otherwise `defineProtocol` passes the same functions to `properties`.
 *
 * @example
 * const { invariant } = propertiesFor<typeof roles>();
 */
export function propertiesFor<
  Roles extends RoleRecord | RolesFunction,
  Parameters extends ParameterValues = ParametersIn<Roles>,
>(): PropertyTools<RolesIn<Roles>, Parameters> {
  return tools as unknown as PropertyTools<RolesIn<Roles>, Parameters>;
}

const tools: PropertyTools<RoleRecord, ParameterValues> = {
  invariant: (says, holds, notes) => {
    const { when } = notes ?? {};
    const presumed =
      when &&
      ((view: View) => {
        const premise: unknown = when(view);
        // A premise that isn't a boolean is passed on, so that it is rejected like a non-boolean
        // result of `holds`.
        return premise === false || (premise === true ? holds(view) : (premise as boolean));
      });
    return { kind: 'invariant', says, holds: excused(presumed ?? holds, notes), ...notes };
  },
  stepInvariant: (says, holds, notes) => ({
    kind: 'stepInvariant',
    says,
    holds: excused(holds, notes),
    ...notes,
  }),
  reachable: (says, holds, notes) => ({ kind: 'reachable', says, holds, ...notes }),
  deadlockFree: (says, notes) => ({
    kind: 'deadlockFree',
    says,
    ...notes,
    ends: excused(notes?.ends ?? allFinal, notes),
  }),
  refines: (says, abstract, mapping, notes) => ({
    kind: 'refines',
    says,
    abstract,
    mapping,
    ...notes,
  }),
  eventually: (says, holds, notes) => ({
    kind: 'eventually',
    says,
    holds: excused(holds, notes),
    ...fair(says, notes),
  }),
  leadsTo: (says, tests, notes) => {
    requireKeys(`The second argument of "${says}"`, tests, { whenever: true, eventually: true });
    const { whenever, eventually: holds } = tests;
    return { kind: 'leadsTo', says, whenever, holds: excused(holds, notes), ...fair(says, notes) };
  },
  alwaysEventually: (says, holds, notes) => {
    return { kind: 'alwaysEventually', says, holds: excused(holds, notes), ...fair(says, notes) };
  },
  eventuallyAlways: (says, holds, notes) => {
    return { kind: 'eventuallyAlways', says, holds: excused(holds, notes), ...fair(says, notes) };
  },
  alwaysReachable: (says, holds, notes) => ({ kind: 'alwaysReachable', says, holds, ...notes }),
  ltl: (says, claim, notes) => {
    requireKeys(`The second argument of "${says}"`, claim, { formula: true, where: true });
    const { formula, where } = claim;
    return { kind: 'ltl', says, formula: formulaOver(formula, where), where, ...fair(says, notes) };
  },
};

/** The keys that the last argument of a liveness property can have. @internal */
export const livenessNoteKeys: Keys<LivenessNotes & UnlessFault> = {
  ...commonNoteKeys,
  unlessFault: true,
  fairness: true,
};

function fair(says: string, notes: LivenessNotes = {}) {
  requireKeys(`The last argument of "${says}"`, notes, livenessNoteKeys);
  return { ...notes, fairness: fairnessIn(says, notes) };
}

/**
 * The fairness assumptions in a property's options, plus fairness for the repairs in `assumes`.
 *
 * @throws FaultlineError `FL108` or `FL303` for invalid notes.
 * @internal
 */
export function fairnessIn(says: string, notes: LivenessNotes): readonly Fairness[] {
  const { fairness = defaultFairness, assumes = [] } = notes;
  requireFairness(says, fairness);
  requirePremises(says, notes);
  return withFairRepairs(fairness, assumes);
}

/** Whether every process that is up has reached a final state of its chart. */
function allFinal(view: View): boolean {
  return view.processes.every((process) => !process.alive || process.done);
}

/** One process of the abstract protocol, as a mapping describes it. */
export interface AbstractProcess {
  /** Its chart state, as XState's `matches` accepts it. Null while the process is down. */
  readonly state: string | object | null;
  /** Context values. Keys that are left out can have any value. */
  readonly context?: Readonly<Record<string, unknown>>;
}

/**
 * A state of the abstract protocol, as a mapping describes it. The description must match exactly
 * one reachable state.
 */
export interface AbstractState {
  /** The chart state of each process, optionally with context values. */
  readonly processes: Readonly<Record<ProcessId, string | AbstractProcess>>;
  /** The messages in flight, in any order. If left out, any messages match. */
  readonly messages?: readonly Envelope[];
}

/** The part of a protocol that a refinement refers to. Made by `defineProtocol`. */
export interface AbstractProtocol {
  readonly kind: 'protocol';
  readonly id: string;
  readonly title: string;
}
