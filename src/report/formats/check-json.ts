import { untriedIn } from '../../protocol/untried-faults.ts';
import { changedRulesOf } from '../text/limits-text.ts';
import { modelNotes } from '../text/model-text.ts';
import type { Faults, Network, Time } from '../../protocol/faults.ts';
import { notAskedIn, type Model } from '../../protocol/model.ts';
import type { ParameterValues } from '../../protocol/parameters.ts';
import type { ExplainedLevels } from '../../check/fault-levels.ts';
import { traceFileOf, type TraceFile } from '../../traces/files/trace-file.ts';
import type { Explained, ExplainedCheck, ExplainedWalks } from '../../check/explain.ts';
import type { Livelock, PropertyResult } from '../../engine/verdict/verdict.ts';
import type { SpecCoverage } from '../../searches/exercised-parts.ts';
import { wordDoubts, type Doubted, type WordedDoubt } from '../text/doubts.ts';
import type { WalkResult } from '../../check/run-walks.ts';
import type { FaultLevel } from '../../check/result.ts';

/** One property in the JSON form of a check. */
export interface CheckJsonProperty extends Pick<
  PropertyResult,
  | 'name'
  | 'kind'
  | 'says'
  | 'verdict'
  | 'scope'
  | 'why'
  | 'copiesMax'
  | 'expected'
  | 'missing'
  | 'constants'
> {
  /** How many steps the counterexample or witness has; null when there is none. */
  readonly steps: number | null;
  /**
   * The counterexample or witness, as it would stand in a file of its own; null when there is none.
   */
  readonly trace: TraceFile | null;
  /** Present if the bounds cut off behaviors that were waiting for the goal. */
  readonly cutOff?: {
    /** A run that doesn't reach the goal within the bounds; null when there is none. */
    readonly trace: TraceFile | null;
    /**
     * The fewest further steps until a run exceeds the model's bounds. A large number suggests that
     * the bounds aren't why the goal is unreachable.
     */
    readonly stepsToBounds: number | null;
    /** Present if the trace ends with one iteration of a loop that seems to repeat forever. */
    readonly livelock?: Livelock;
  };
  /**
   * Present if a timed model violates the property with the sampled timings, but the violation
   * isn't confirmed for all timings.
   */
  readonly unconfirmed?: {
    /** The run that violates the property with the sampled timings. */
    readonly trace: TraceFile | null;
  };
}

/** A model in JSON. */
export interface ModelJson {
  /** The id of the protocol. */
  readonly protocol: string;
  /** The size that was asked for; null when there was none. */
  readonly size: string | null;
  /** The value of each parameter. */
  readonly parameters: ParameterValues;
  /** The mutation; null for the protocol as its author declared it. */
  readonly mutation: string | null;
  /** The network of the model, after all options were applied. */
  readonly network: Network;
  /** The faults that the model allows, after all options were applied. */
  readonly faults: Faults;
}

/** The JSON form of a model. @internal */
export function modelJson(model: Model): ModelJson {
  const { protocol, size = null, parameters, mutation = null, network, faults } = model;
  return { protocol: protocol.id, size, parameters, mutation, network, faults };
}

/**
 * The JSON fields that say what was checked. The results of checks, fault levels and walks share
 * them.
 */
interface Checked extends ModelJson {
  /** The version of this format. New fields don't increase it. */
  readonly schemaVersion: 1;
  /** How the protocol was found: the name of a spec or the path of its file. */
  readonly spec: string;
  /** How long the command took. */
  readonly seconds: number;
  /** The names of the properties that don't apply with these parameters and faults. */
  readonly notAsked: readonly string[];
  /**
   * Sentences about the faults, such as which properties they rule out, and why. Present only if
   * there are some.
   */
  readonly notes?: readonly string[];
  /**
   * The ways in which the model departs from the paper or other source of the protocol. Present
   * only if the protocol names some.
   */
  readonly differs?: readonly string[];
}

function checkedJson(model: Model, { spec, seconds }: AboutCheck): Checked {
  const notes = modelNotes(model);
  const differs = changedRulesOf(model);
  return {
    schemaVersion: 1,
    spec,
    ...modelJson(model),
    seconds,
    notAsked: notAskedIn(model),
    ...(notes.length > 0 && { notes }),
    ...(differs.length > 0 && { differs }),
  };
}

/** The fields that are copied from a check's result to its JSON form, in order. */
const checkFields = [
  'verdict',
  'distinctStates',
  'generatedStates',
  'depth',
  'search',
  'symmetry',
  'traces',
  'ending',
  'frontier',
  'endStates',
  'constrainedStates',
  'bytes',
  'localSteps',
  'assumed',
  'unfailing',
  'merging',
  'growth',
] as const;

/** What a check without a violation leaves open, in JSON. */
interface Gaps {
  /**
   * The kinds of faults that the model doesn't allow, such as `crashes`. Present unless the verdict
   * is `violated`, or the spec is a single machine.
   */
  readonly untried?: readonly string[];
  /**
   * The arguments of `faultline check` that accept the bound. Present if the verdict is `unknown`
   * only because Faultline has chosen it.
   */
  readonly acceptWith?: readonly string[];
  /** The same as `acceptWith`, as a line to paste into the protocol. */
  readonly acceptLine?: string;
}

function gapsJson({
  model,
  verdict,
  offer,
}: Pick<ExplainedCheck, 'model' | 'verdict' | 'offer'>): Gaps {
  const hasUntried = verdict !== 'violated' && model.protocol.machine === undefined;
  return {
    ...(hasUntried && { untried: untriedIn(model) }),
    ...(offer && { acceptWith: offer.acceptWith, acceptLine: offer.line }),
  };
}

/** What a check established, as one JSON object. */
export interface CheckJson
  extends
    Checked,
    Gaps,
    Pick<
      ExplainedCheck,
      | (typeof checkFields)[number]
      | 'obsolete'
      | 'symbolic'
      | 'covering'
      | 'zones'
      | 'rounds'
      | 'aging'
      | 'bound'
      | 'climbed'
      | 'isTimeUp'
      | 'searches'
      | 'machine'
      | 'largest'
      | 'profile'
    > {
  /** When timers fire. */
  readonly time: Time;
  /** The result for each property. */
  readonly properties: readonly CheckJsonProperty[];
  /**
   * The parts of the spec, and whether each was exercised. Null if memory ran out, or if you
   * interrupted a search of over 100,000 states.
   */
  readonly coverage: SpecCoverage | null;
  /** Warnings that the verdict may prove less than it seems to. Present only if there are some. */
  readonly doubts?: readonly WordedDoubt[];
}

/** What the JSON form of a check needs besides the result. */
export interface AboutCheck {
  /** How long the check took. */
  readonly seconds: number;
  /** How the protocol was found: the name of a spec or the path of its file. */
  readonly spec: string;
}

/**
 * Builds the JSON form of a check whose result already has its explanations. The public `checkJson`
 * calls it.
 */
export function formatCheck(result: ExplainedCheck, about: AboutCheck): CheckJson {
  const { model } = result;
  return {
    ...checkedJson(model, about),
    time: model.time,
    ...picked(result, checkFields),
    ...gapsJson(result),
    ...(result.obsolete !== undefined && { obsolete: result.obsolete }),
    ...(result.symbolic !== undefined && { symbolic: result.symbolic }),
    ...(result.covering !== undefined && { covering: result.covering }),
    ...(result.zones !== undefined && { zones: result.zones }),
    ...(result.rounds !== undefined && { rounds: result.rounds }),
    ...(result.aging !== undefined && { aging: result.aging }),
    ...(result.bound !== undefined && { bound: result.bound }),
    ...(result.isTimeUp && { isTimeUp: true }),
    ...(result.climbed !== undefined && { climbed: result.climbed }),
    ...(result.searches !== undefined && { searches: result.searches }),
    properties: result.properties.map((property) => propertyJson(property, about.spec)),
    coverage: result.coverage,
    ...doubtsJson(result),
    ...(result.largest && { largest: result.largest }),
    ...(result.profile && { profile: result.profile }),
    ...(result.machine !== undefined && { machine: result.machine }),
  };
}

function doubtsJson(result: Doubted): Pick<CheckJson, 'doubts'> {
  const doubts = wordDoubts(result);
  return doubts.length === 0 ? {} : { doubts };
}

function picked<Whole, Key extends keyof Whole>(
  whole: Whole,
  keys: readonly Key[],
): Pick<Whole, Key> {
  return Object.fromEntries(keys.map((key) => [key, whole[key]])) as Pick<Whole, Key>;
}

/** The JSON form of one property. @internal */
function propertyJson(property: Explained<PropertyResult>, spec: string): CheckJsonProperty {
  const { name, kind, says, verdict, why, expected, trace, cutOff, missing, constants } = property;
  const { unconfirmed } = property;
  return {
    name,
    kind,
    says,
    verdict,
    ...(property.scope && { scope: property.scope }),
    ...(why !== undefined && { why }),
    ...(property.copiesMax !== undefined && { copiesMax: property.copiesMax }),
    expected,
    steps: trace?.steps.length ?? null,
    trace:
      trace === undefined ? null : traceFileOf(trace, { spec, property }, property.explanation),
    ...(missing && { missing }),
    ...(constants && { constants }),
    ...(unconfirmed && {
      unconfirmed: { trace: unconfirmed.trace ? traceFileOf(unconfirmed.trace, { spec }) : null },
    }),
    ...(cutOff && {
      cutOff: {
        trace: cutOff.trace === undefined ? null : traceFileOf(cutOff.trace, { spec }),
        stepsToBounds: cutOff.stepsToBounds ?? null,
        ...(cutOff.livelock && { livelock: cutOff.livelock }),
      },
    }),
  };
}

/** What checks with more and more faults established, as one JSON object. */
export interface LevelsJson extends Checked, Gaps, Pick<CheckJson, 'doubts' | 'bound'> {
  /** The result for each property, at the last level. */
  readonly properties: readonly CheckJsonProperty[];
  /** The verdict of the last level. It is `holds in bounds` if the model allows more faults. */
  readonly verdict: ExplainedLevels['verdict'];
  /** The least number of faults with which a property is violated; null when there is none. */
  readonly faultsThatBreak: number | null;
  /** How many faults can happen at all; null when one of them has no bound. */
  readonly faultsPossible: number | null;
  /** The check with each number of faults, from 0 up. */
  readonly levels: readonly FaultLevel[];
}

/**
 * Builds the JSON form of fault levels that are already explained. The public `levelsJson` calls
 * it.
 */
export function formatLevels(levels: ExplainedLevels, about: AboutCheck): LevelsJson {
  const { model, verdict, faultsPossible } = levels;
  const { faults, broken } = levels.levels.at(-1) as FaultLevel;
  return {
    ...checkedJson(model, about),
    verdict,
    ...gapsJson(levels),
    faultsThatBreak: broken.length > 0 ? faults : null,
    faultsPossible: faultsPossible === Infinity ? null : faultsPossible,
    levels: levels.levels,
    ...(levels.bound && { bound: levels.bound }),
    ...doubtsJson(levels),
    properties: levels.properties.map((property) => propertyJson(property, about.spec)),
  };
}

/** One property in the JSON form of random walks. */
export interface WalkJsonProperty extends CheckJsonProperty {
  /**
   * For a liveness property: the number of walks that reached a fair cycle, or a state where the
   * system may stop. If it is 0, the verdict is `unknown`. Null for other properties.
   */
  readonly behaviors: number | null;
  /** For a violation by programs: uncaught errors, and the assumptions that would rule it out. */
  readonly notes?: readonly string[];
}

/** The fields that are copied from the result of random walks to its JSON form, in order. */
const walkFields = [
  'verdict',
  'seed',
  'walks',
  'steps',
  'faultSteps',
  'actions',
  'depth',
  'ending',
] as const;

/** The result of random walks, as one JSON object. */
export interface WalkJson
  extends
    Checked,
    Pick<CheckJson, 'doubts'>,
    Pick<WalkResult, (typeof walkFields)[number] | 'live' | 'findings'> {
  /** The result for each property. */
  readonly properties: readonly WalkJsonProperty[];
}

/**
 * Builds the JSON form of random walks that are already explained. The public `walkJson` calls it.
 */
export function formatWalks(result: ExplainedWalks, about: AboutCheck): WalkJson {
  return {
    ...checkedJson(result.model, about),
    ...picked(result, walkFields),
    ...(result.live && { live: result.live }),
    ...(result.findings && { findings: result.findings }),
    ...doubtsJson(result),
    properties: result.properties.map((property) => ({
      ...propertyJson(property, about.spec),
      behaviors: property.behaviors ?? null,
      ...(property.trace?.recording && { notes: property.trace.recording.notes }),
    })),
  };
}
