import type { Ending, Progress } from '../explore/breadth-first.ts';
import type { CostOrder } from '../explore/cheapest-first.ts';
import type { Check, StateTest } from '../explore/checks.ts';
import type { TransitionSystem } from '../explore/transition-system.ts';
import { hasClocks, type Model } from '../../protocol/model.ts';
import type { Property } from '../../protocol/property.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { constraintOf, timeAfter } from '../system/time/horizon.ts';
import type { MergedForms } from '../system/forms/merged-forms.ts';
import { mostCopies } from '../system/unbounded-messages.ts';
import { compileStatePredicate } from '../system/predicate.ts';
import type { Merging } from '../system/forms/merging.ts';
import { System } from '../system/system.ts';
import type { ObsoleteReduction } from './obsolete-reduction.ts';
import { checkOf, safetyOf, type Judges } from './property-kinds.ts';
import { countsToward, type RunBound } from './run-bound.ts';
import { readsTime } from './time.ts';
import { verifyTrace, type Trace } from './trace.ts';
import {
  expectedOf,
  endsSearch,
  verdictOn,
  type Completeness,
  type CutOff,
  type PropertyResult,
  type SearchOptions,
  type SearchResult,
  type Waits,
} from './verdict.ts';

/**
 * Optional features, such as symmetry reduction, that a check passes to a search so that the search
 * needn't import them.
 */
export interface Features extends Judges {
  /** Merges equivalent states. By default, every state is stored as it is. */
  readonly canonicalForm?: ((system: System) => CanonicalForm) | undefined;
  /** Decides whether obsolete messages are dropped. By default, they stay in flight. */
  readonly obsolete?: ObsoleteReduction | undefined;
}

/** A system that writes one representative for all states that are equivalent. */
export interface CanonicalForm extends TransitionSystem {
  /** The number of process permutations under which states are merged, including the identity. */
  readonly permutationCount: number;
  /**
   * Whether the assumed symmetry has turned out to be wrong, so that the search must be repeated.
   */
  readonly isMistaken: boolean;
  /** Extends a check to all states that the stored ones represent. */
  everywhere(name: string, make: () => Check): Check;
  /** Extends a constraint to all states that the stored ones represent. */
  constraint(make: () => StateTest): StateTest;
  /**
   * Turns a path of representatives into one of the protocol, with the same length and the same
   * finding.
   */
  realPath(found: FoundPath): readonly Int32Array[];
}

/** The path to a finding. */
export interface FoundPath {
  /** The stored states, from an initial state on. */
  readonly path: readonly Int32Array[];
  /** The state after the last step, if it isn't stored. */
  readonly last: Int32Array | undefined;
  /**
   * The check that matched the end of the path. Undefined if the real path must end in exactly this
   * state, not just a symmetric one.
   */
  readonly check: Check | undefined;
}

/**
 * The states on the path to a finding. Under symmetry reduction, the representatives are replaced
 * by states that form a real path.
 */
export function realPath(form: CanonicalForm | undefined, found: FoundPath): readonly Int32Array[] {
  return (
    form?.realPath(found) ?? [...found.path, ...(found.last === undefined ? [] : [found.last])]
  );
}

/**
 * Creates the system, checks and constraint for a search of a model. Local and distributed searches
 * both use it.
 */
export function prepareSearch(
  model: Model,
  options: Omit<SearchOptions, 'search'>,
  features: Features,
  merging?: Merging,
) {
  const { obsolete } = features;
  const system = new System(model, undefined, merging, obsolete?.dropping);
  const { copies, order } = options;
  if (copies?.beyond === 'lost') system.stateSlots.inboxes.copiesMax = copies.max;
  const form = features.canonicalForm?.(system);
  const constraint = constraintOf(model);
  const makeInside = constraint && (() => compileStatePredicate(system, 'constraint', constraint));
  const inside = form === undefined ? makeInside?.() : undefined;
  const properties = safetyOf(model);
  const search = {
    system: form ?? system,
    checks: [...properties, ...(obsolete?.conditions ?? [])].map((entry) => {
      const make = () => checkOf(system, entry, features);
      return (
        form?.everywhere(entry[0], make) ?? system.stateSlots.aging?.inRealTime(make()) ?? make()
      );
    }),
    limits: {
      statesMax: options.statesMax ?? Infinity,
      depthMax: options.depthMax ?? Infinity,
      bytesMax: options.bytesMax ?? Infinity,
      batchMin: options.batchMin,
    },
    ...(copies?.beyond === 'cut off'
      ? { constraint: withinCopies(system, copies.max, inside) }
      : {
          constraint: inside ?? (makeInside && form?.constraint(makeInside)),
          constraintQuestions: inside?.tree,
        }),
    order: costOrderOf(system, order),
    stopAfter: ({ check }: { readonly check: number }) =>
      check >= properties.length ||
      (options.keepGoing !== true && endsSearch(model, properties[check]![0])),
  };
  return { system, form, search };
}

function costOrderOf(system: System, order: SearchOptions['order']): CostOrder | undefined {
  if (order === undefined) return undefined;
  const { counts, isEnough } = order;
  return { isCounted: (action) => countsToward(counts, system.action(action).kind), isEnough };
}

/** A constraint that also demands at most `max` copies of each message in flight. */
export function withinCopies(
  system: System,
  max: number,
  constraint: StateTest | undefined,
): StateTest {
  const { stateSlots } = system;
  const known = stateSlots.processes.map((): boolean[] => []);
  const copiesAt = (slot: number, value: number) => {
    const items = stateSlots.itemsAt(slot, value);
    return mostCopies(stateSlots.aging?.withoutStamps(items) ?? items);
  };
  return (words, offset) => {
    const { wordOf, shiftOf, maskOf } = system.layout;
    for (let slot = 0; slot < known.length; slot += 1) {
      const value = (words[offset + wordOf[slot]!]! >>> shiftOf[slot]!) & maskOf[slot]!;
      if (!(known[slot]![value] ??= copiesAt(slot, value) <= max)) return false;
    }
    return constraint?.(words, offset) ?? true;
  };
}

/** A model that has been searched, at least in part. */
export interface SearchedModel {
  /**
   * Whether the caller needs the result immediately after an interruption. The verification of
   * merged states is then skipped.
   */
  readonly mustEndAtOnce?: boolean;
  readonly model: Model;
  readonly system: System;
  readonly form: CanonicalForm | undefined;
  readonly obsolete?: ObsoleteReduction | undefined;
  readonly search: {
    readonly ending: Ending | undefined;
    readonly constrained: number;
    readonly stuck: number;
    readonly depthCut: boolean;
    progress(): Progress;
  };
  /** The bound on the length of runs that the search has completed, if longer runs exist. */
  readonly bound?: RunBound | undefined;
  /** Verifies that the states which the search has merged behave alike. */
  readonly forms: MergedForms;
  readonly ending: SearchResult['ending'];
  /**
   * If liveness properties were checked: the waiting behaviors that the bounds cut off, and why
   * properties are undecided.
   */
  readonly liveness?: {
    readonly cutOff: ReadonlyMap<string, CutOff>;
    readonly reasons: ReadonlyMap<string, string>;
  };
  /** The verified counterexample or witness of a decided property. */
  readonly traceAbout: (name: string, property: Property) => Trace | undefined;
  /** Whether a property without a trace is undecided although the search is complete, and why. */
  readonly undecided: (name: string, property: Property) => Pick<PropertyResult, 'why'> | undefined;
}

/** The result of a search. */
export function resultOf(searched: SearchedModel): SearchResult {
  const { forms, ending, mustEndAtOnce } = searched;
  if (ending === 'interrupted' && mustEndAtOnce === true && !forms.isCurrent) {
    forms.count();
    try {
      return resultNow(searched);
    } catch {
      // XState can't replay a trace, perhaps because of wrongly merged states. So verify the merged
      // states now, although the check was meant to end at once.
    }
  }
  // An interrupted search hasn't verified its merged states, so its counterexamples may be
  // impossible in the protocol. Verify a sample now.
  if (!forms.isCurrent) forms.finish(false);
  return resultNow(searched);
}

function resultNow(searched: SearchedModel): SearchResult {
  const { model, search, system, forms, ending, form, bound } = searched;
  const { distinct, generated, depth, frontier, bytes } = search.progress();
  // A message was wrongly inferred to be obsolete. The search's findings are real, but it has
  // missed states.
  const hasMissed = system.stateSlots.obsolete?.wrong !== undefined;
  const coverage: Completeness = {
    complete: search.ending === 'complete' && !forms.isRefuted && !hasMissed,
    bounded:
      bound !== undefined ||
      search.depthCut ||
      search.constrained > 0 ||
      model.time.horizon !== undefined ||
      system.stateSlots.inboxes.hasCapped,
  };
  const properties = Object.entries(model.properties).map(([name, property]) =>
    propertyResult(name, property, searched, coverage),
  );
  const obsolete = searched.obsolete?.useIn(system);
  return {
    model,
    properties,
    distinctStates: distinct,
    generatedStates: generated,
    depth,
    frontier,
    endStates: search.stuck,
    constrainedStates: search.constrained,
    bytes,
    localSteps: system.localSteps,
    assumed: system.assumed,
    unfailing: system.unfailing,
    merging: forms.comparison,
    search: 'breadth-first',
    symmetry: form?.permutationCount ?? 1,
    ...(obsolete && { obsolete }),
    ...(bound && { bound }),
    ...(hasClocks(model) && { waits: waitsIn(system) }),
    traces: hasMissed ? 'as found' : 'shortest',
    ending,
    isExplored: coverage.complete,
    isBounded: coverage.bounded,
  };
}

function propertyResult(
  name: string,
  property: Property,
  { model, system, forms: { isRefuted }, liveness, traceAbout, undecided }: SearchedModel,
  coverage: Completeness,
): PropertyResult {
  const found = isRefuted ? undefined : traceAbout(name, property);
  const isBeyond = found !== undefined && needsLaterTimes(system, name, property, found);
  const trace = isBeyond ? undefined : found;
  const open = isBeyond
    ? beyondHorizon
    : found === undefined
      ? undecided(name, property)
      : undefined;
  const cutOff = isRefuted ? undefined : liveness?.cutOff.get(name);
  const why = isRefuted ? undefined : liveness?.reasons.get(name);
  if (cutOff?.trace !== undefined) verifyTrace(cutOff.trace);
  return {
    name,
    kind: property.kind,
    says: property.says,
    source: property.source,
    verdict: isRefuted || open ? 'unknown' : verdictOn(property, trace !== undefined, coverage),
    expected: expectedOf(model, name),
    trace,
    ...open,
    ...(why !== undefined && { why }),
    ...(cutOff && { cutOff }),
  };
}

const beyondHorizon = {
  why: 'the property reads the time, which stops at the horizon while a behavior is still waiting',
} as const;

/**
 * Whether a counterexample stays at the last explored tick forever, although its property reads the
 * time and would see it go on.
 */
export function needsLaterTimes(
  system: System,
  name: string,
  property: Property,
  trace: Trace,
): boolean {
  const { model } = system.stateSlots;
  if (model.time.horizon === undefined) return false;
  const isAtHorizon = trace.steps.at(-1)?.state.now === timeAfter(model.time.horizon, model.time);
  const staysThere = trace.cycle !== undefined || hasTrait(property, 'readsDeadlocks');
  // A counterexample to `alwaysReachable` can end at any time, but it makes a claim about all later
  // times.
  const isAboutLater = property.kind === 'alwaysReachable' || (isAtHorizon && staysThere);
  return isAboutLater && readsTime(system, name);
}

/**
 * The longest waits and unusual timestamps of all processes, in the steps that a system has
 * computed.
 */
export function waitsIn({ stateSlots }: Pick<System, 'stateSlots'>): Waits {
  const most = (key: keyof Waits) =>
    stateSlots.processes
      .flatMap(({ clockReads }) => clockReads[key] ?? [])
      .sort((one, other) => other.ticks - one.ticks)[0];
  return {
    longest: most('longest'),
    between: most('between'),
    realDate: most('realDate'),
  };
}
