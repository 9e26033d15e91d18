/**
 * Collects the warnings that go with a verdict, such as "holds, but the premise is never true". A
 * doubt never changes the verdict. `docs/reference/verdicts.md` describes the kinds.
 */
import type { AuditDoubt } from '../engine/audit/audit.ts';
import type { Wait } from '../engine/system/time/clock-reads.ts';
import { horizonFor } from '../engine/system/time/horizon.ts';
import { premisesOf } from '../engine/verdict/property-kinds.ts';
import type { PropertyResult } from '../engine/verdict/verdict.ts';
import { fixedSourcesOf } from './machine/machine-policy.ts';
import { allFaultKinds, budgetOf } from '../protocol/faults.ts';
import { notAskedIn, type Model } from '../protocol/model.ts';
import { hasTrait, showsWitness } from '../protocol/property-scopes.ts';
import { hasLongerRuns, type Hindrance, type SearchDoubt } from '../searches/outcome.ts';
import type { WalkResult } from './run-walks.ts';
import type { CheckResult } from './result.ts';

/**
 * A reason to trust a verdict less than it sounds. The command line, the library and the lab all
 * get these records, and the code in `report/` turns them into sentences.
 */
export type Doubt =
  | AuditDoubt
  // The next kinds of doubts say that the check could hardly have failed, as when a premise is
  // never true.
  | {
      readonly kind: 'false premise';
      readonly property: string;
      readonly part: string;
      readonly isBounded: boolean;
    }
  | { readonly kind: 'no properties'; readonly areOthersUnasked: boolean }
  | { readonly kind: 'no step' }
  | { readonly kind: 'missed violation' | 'no end state'; readonly properties: readonly string[] }
  | { readonly kind: 'uncaught mutation'; readonly property: string }
  // The next kinds of doubts name something that the verdict assumes, such as that an action has no
  // effect.
  | { readonly kind: 'assumed'; readonly names: readonly string[] }
  | { readonly kind: 'uncompared'; readonly made: number; readonly needed: number }
  | { readonly kind: 'unseen variables'; readonly names: readonly string[] }
  | { readonly kind: 'unsteady file'; readonly file: string }
  // The next kinds of doubts say that the search may have missed behaviors after its time limit
  // (the horizon) or between two ticks. `what` names a timer or a value.
  | {
      readonly kind: 'endless wait';
      readonly what: string;
      readonly ticks: number;
      /**
       * The time limit (horizon) to suggest to the user. It is long enough for the delay named by
       * `what` to end.
       */
      readonly horizon: number;
    }
  | { readonly kind: 'real date'; readonly what: string }
  | { readonly kind: 'between ticks'; readonly what: string; readonly tickMs: number }
  /**
   * The counterexample only exists with ticks of `finerMs`, which are shorter than the model's
   * `tickMs`.
   */
  | { readonly kind: 'finer grid'; readonly tickMs: number; readonly finerMs: number }
  /** One search has proved these properties, but another has found a run that refutes the proof. */
  | { readonly kind: 'wrong proof'; readonly properties: readonly string[] }
  /**
   * The model's delays have too many ticks for a search in ticks, and the zone search gave up.
   * `why` is its reason, as a clause.
   */
  | { readonly kind: 'undecided'; readonly why: string; readonly hindrance: Hindrance | undefined }
  // The next kinds of doubts say that the search has left out some behaviors, such as those beyond
  // a bound.
  | { readonly kind: 'beyond bound' | 'unused budgets'; readonly names: readonly string[] }
  | { readonly kind: 'cut off'; readonly properties: readonly string[] }
  | {
      readonly kind: 'out of reach';
      readonly property: string;
      readonly steps: number;
      readonly stepsToBounds: number | undefined;
    }
  | { readonly kind: 'unfailing'; readonly names: readonly string[] }
  | SearchDoubt
  // The next kinds of doubts are about the check of a single machine, which limits its states and
  // guesses its inputs.
  | { readonly kind: 'first states'; readonly states: number }
  | { readonly kind: 'constant sources' | 'guessed events'; readonly names: readonly string[] }
  // The next kinds of doubts say that random walks have left something untried or undecided.
  | { readonly kind: 'no fault' | 'never connected' }
  | {
      readonly kind: 'atomic work';
      readonly work: readonly { readonly what: string; readonly place: string }[];
    }
  | { readonly kind: 'stale path'; readonly steps: number }
  | {
      readonly kind: 'unreached' | 'unjudged' | 'unfound violation';
      readonly properties: readonly string[];
    }
  | { readonly kind: 'unjudgeable'; readonly property: string; readonly why: string };

/**
 * All doubts about the verdict of a check: those of the audits, and those that follow from the
 * result.
 */
export function doubtsAbout(result: CheckResult): readonly Doubt[] {
  const { made, needed } = result.merging;
  return [
    ...(result.audited ?? []),
    ...falsePremises(result),
    ...(result.model.protocol.machine === undefined ? emptiness(result) : ofMachine(result)),
    ...uncaughtMutation(result),
    ...assumptions(result),
    ...(made < needed ? [{ kind: 'uncompared', made, needed } as const] : []),
    ...ofTime(result),
    ...cutOff(result.properties),
  ];
}

/**
 * The warnings (doubts) to show beside a counterexample. Unlike {@link doubtsAbout}, this function
 * never reads the result's coverage, which is slow to compute.
 */
export function doubtsAboutViolation(result: CheckResult): readonly Doubt[] {
  const { audited = [] } = result;
  return [
    ...[...audited, ...ofTime(result)].filter(mayCauseViolation),
    ...uncaughtMutation(result),
  ];
}

function mayCauseViolation({ kind }: Doubt): boolean {
  return ['absent reply field', 'real date', 'finer grid', 'wrong proof'].includes(kind);
}

/** All doubts about the verdict of random walks. */
export function doubtsAboutWalks(result: WalkResult): readonly Doubt[] {
  const { verdict, model, properties, faultSteps, audited = [] } = result;
  if (verdict === 'violated') return audited.filter(mayCauseViolation);
  if (verdict === 'unknown') return audited;
  const mayFail = allFaultKinds.some((kind) => (budgetOf(model, kind)?.max ?? 0) !== 0);
  const undecided = properties.filter((one) => one.verdict === 'unknown');
  return [
    ...(properties.length === 0 && result.findings === undefined ? [noProperties(result)] : []),
    ...(mayFail && faultSteps === 0 ? [{ kind: 'no fault' } as const] : []),
    ...audited,
    ...about(
      'unreached',
      undecided.filter(({ kind }) => showsWitness(kind)),
    ),
    ...about(
      'unjudged',
      undecided.filter(({ behaviors, why }) => behaviors === 0 && !why),
    ),
    ...properties.flatMap(({ name: property, why }): readonly Doubt[] =>
      why ? [{ kind: 'unjudgeable', property, why }] : [],
    ),
    ...about(
      'unfound violation',
      properties.filter(
        (one) => one.expected === 'violated' && one.verdict === 'no violation found',
      ),
    ),
  ];
}

/** The kinds of doubts that have a given field, such as `names`. */
type KindWith<Field> = Extract<Doubt, Field>['kind'];

/**
 * A list with one doubt that names the given properties. The list is empty if there are no
 * properties.
 */
function about(
  kind: KindWith<{ properties: unknown }>,
  properties: readonly PropertyResult[],
): readonly Doubt[] {
  return properties.length === 0 ? [] : [{ kind, properties: properties.map(({ name }) => name) }];
}

/** A list with one doubt that has the given names. The list is empty if there are no names. */
function listing(kind: KindWith<{ names: unknown }>, names: readonly string[]): readonly Doubt[] {
  return names.length === 0 ? [] : [{ kind, names }];
}

/** The doubts about the code that a search or a walk has not run. */
export function assumptions(found: Pick<CheckResult, 'assumed' | 'unfailing'>): readonly Doubt[] {
  return [...listing('assumed', found.assumed), ...listing('unfailing', found.unfailing)];
}

function isHeld({ verdict, scope }: PropertyResult): boolean {
  return verdict.startsWith('holds') || (verdict !== 'violated' && scope !== undefined);
}

function falsePremises(result: CheckResult): readonly Doubt[] {
  const { properties, model, isExplored, ending } = result;
  if (!isExplored || ending !== 'complete') return [];
  const premises = properties
    .filter((one) => isHeld(one) && !showsWitness(one.kind))
    .flatMap(({ name: property }) => {
      const declared = model.properties[property];
      return (declared === undefined ? [] : premisesOf(declared)).map(({ part }) => ({
        property,
        part,
      }));
    });
  // Computing the coverage takes time, so `result.coverage` is read only if there is a premise.
  return premises
    .filter(({ property, part }) =>
      result.coverage.items.some(
        ({ kind, name, exercised }) => kind === 'premise' && !exercised && name === property + part,
      ),
    )
    .map((premise) => ({ kind: 'false premise', ...premise, isBounded: hasLongerRuns(result) }));
}

function noProperties({ model }: Pick<CheckResult, 'model'>): Doubt {
  return { kind: 'no properties', areOthersUnasked: notAskedIn(model).length > 0 };
}

/**
 * The doubts about a check that had nothing to find: for example, no properties, no possible step,
 * or no end state to test.
 */
function emptiness(result: CheckResult): readonly Doubt[] {
  const { model, properties, endStates, isExplored, distinctStates, generatedStates } = result;
  if (properties.length === 0) return [noProperties(result)];
  const isStill =
    isExplored && generatedStates === distinctStates && result.depth === 1 && result.frontier === 0;
  const held = properties.filter(isHeld);
  const missed = held.filter(({ expected }) => expected === 'violated');
  const ofDeadlocks = held.filter((property) => hasTrait(property, 'readsDeadlocks'));
  return [
    ...(isStill ? [{ kind: 'no step' } as const] : []),
    ...(model.mutation === undefined ? about('missed violation', missed) : []),
    ...(isExplored && endStates === 0 && !hasLongerRuns(result)
      ? about('no end state', ofDeadlocks)
      : []),
  ];
}

function ofMachine({ model, ending, distinctStates }: CheckResult): readonly Doubt[] {
  const { guessedTypes } = model.protocol.machine!;
  return [
    // A single machine that reaches `statesMax` can still pass, so a doubt says that only its first
    // states were visited.
    ...(ending === 'statesMax' ? [{ kind: 'first states', states: distinctStates } as const] : []),
    ...listing('constant sources', fixedSourcesOf(model)),
    ...listing('guessed events', guessedTypes),
  ];
}

function uncaughtMutation({ properties, model }: CheckResult): readonly Doubt[] {
  const { mutation, protocol } = model;
  const target = mutation === undefined ? undefined : protocol.mutations[mutation]?.violates;
  return properties
    .filter(({ name, verdict }) => name === target && verdict !== 'violated')
    .map(({ name }) => ({ kind: 'uncaught mutation', property: name }));
}

/**
 * The warnings (doubts) about what may happen after the search's time limit (the horizon) or
 * between two ticks.
 */
export function ofTime({
  model,
  waits,
  verdict,
  aging,
}: Pick<CheckResult, 'model' | 'verdict' | 'aging'> & {
  readonly waits?: CheckResult['waits'];
}): readonly Doubt[] {
  const { tick: tickMs = 1, horizon = Infinity } = model.time;
  const { longest, between, realDate } = waits ?? {};
  const ofDate: Doubt[] =
    realDate === undefined ? [] : [{ kind: 'real date', what: realDate.what }];
  // After a violation, the only warning that matters is that a state holds a date from the
  // computer's real clock. Mixing that date with the model's clock may have caused the violation.
  if (verdict === 'violated') return ofDate;
  const doubts = [...ofDate];
  // Warn if the model's longest delay doesn't end within the time limit (the horizon). If the
  // search for all time (aging) was tried, the schedule adds this warning itself, from the delays
  // that all its searches have met.
  if (aging === undefined && longest !== undefined && longest.ticks >= horizon)
    doubts.unshift(endlessWait(model, longest));
  if (between !== undefined && verdict !== 'holds')
    doubts.push({ kind: 'between ticks', what: between.what, tickMs });
  return doubts;
}

/** The doubt about a delay, such as a timeout or a lease, that doesn't end within the horizon. */
export function endlessWait(model: Model, { what, ticks: exact }: Wait): Doubt {
  const ticks = Math.ceil(exact);
  return { kind: 'endless wait', what, ticks, horizon: horizonFor(model, ticks) };
}

function cutOff(properties: readonly PropertyResult[]): readonly Doubt[] {
  const cut = properties.filter(
    ({ cutOff }) => cutOff !== undefined && cutOff.livelock === undefined,
  );
  return [
    ...about('cut off', cut),
    ...cut.flatMap(({ name: property, cutOff: { trace, stepsToBounds } = {} }): Doubt[] =>
      trace ? [{ kind: 'out of reach', property, steps: trace.steps.length, stepsToBounds }] : [],
    ),
  ];
}
