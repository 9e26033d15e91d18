/**
 * Replays a trace to collect what its text and its pictures show, such as the data that the
 * violated property has read.
 */
import type { KeyPath } from '../../engine/audit/recorder.ts';
import { monitorRules } from '../../protocol/observer.ts';
import { pairRules } from '../../protocol/pairwise.ts';
import { abstractTrace, type AbstractTrace } from '../../engine/refinement.ts';
import { isCostlyToRetrace } from '../../engine/verdict/retrace-cost.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { callHistory, type CallInterval } from './call-history.ts';
import { observationsIn, withConflict, type StepObservation } from './observations.ts';
import { dataReadAtEnd, monitorsRead, pathsRead, type DataRead } from './property-reads.ts';
import { endOf, stepsOf, type StateLooks } from './step.ts';
import { firstMistake, type Mistake } from './mistake.ts';
import { toldRun, type ToldRun } from './told-run.ts';
import type { PropertyKind } from '../../protocol/property.ts';

/** The facts about a trace and its property that can only be found by running the model. */
export interface TraceExplanation {
  /** For a refinement, the steps of the abstract protocol. */
  readonly abstract?: AbstractTrace | undefined;
  /** The calls that a `linearizable` monitor has observed. */
  readonly calls?: readonly CallInterval[];
  /** The data that the property has read at the end of the trace. Trace files don't store it. */
  readonly reads?: readonly DataRead[];
  /** The paths of the values that the property has read, down to the fields of records. */
  readonly paths?: readonly KeyPath[];
  /** The observations of the monitors that the property has read. */
  readonly observations?: readonly StepObservation[];
  /**
   * How the processes look at the start and after each step. Empty for a protocol without looks.
   */
  readonly stateLooks?: readonly StateLooks[];
  /** If the trace ends with one round of a livelock, the number of steps before that round. */
  readonly roundStart?: number;
  /** For a mutation, where the correct protocol would first have acted differently. */
  readonly mistake?: Mistake | undefined;
  /**
   * If the trace is one of the well-known counterexamples in the protocol's `textbookRuns`, its
   * title and its scenes.
   */
  readonly told?: ToldRun | undefined;
}

/** The most steps of a trace that are replayed for an explanation. */
const retracedMax = 2000;

/**
 * The protocol's `looks` functions are only evaluated for traces of up to this many steps, because
 * they may read the whole run at each step.
 */
const lookedMax = 300;

/**
 * Replays a trace to collect the data for its texts and pictures.
 *
 * @param property - The property that the trace violates or witnesses, if any.
 */
export function explainTrace(trace: Trace, property: TraceProperty | undefined): TraceExplanation {
  // Reading `cutOff` caches the messages that a partition has dropped. Only the reference
  // interpreter can compute them.
  for (const step of stepsOf(trace)) void step.cutOff;
  const explanation = explainForFile(trace, property);
  const stateLooks = hasLooks(trace)
    ? listedOrNone(() => endOf(trace).path.map(({ looks }) => looks))
    : [];
  const mistake = mistakeIn(trace, property?.kind);
  return {
    ...explanation,
    stateLooks,
    mistake,
    told: toldRun(trace, property?.name),
    ...(property && explainReads(trace, property.name)),
  };
}

/**
 * Whether the protocol declares `looks` for drawing its processes, and the trace is short enough to
 * evaluate them.
 */
export function hasLooks({ model, steps }: Trace): boolean {
  return Object.keys(model.protocol.looks).length > 0 && steps.length <= lookedMax;
}

/**
 * The {@link firstMistake} of a trace that violates a property of this kind, if any. A long trace
 * is only replayed in part.
 */
export function mistakeIn(trace: Trace, kind?: TraceProperty['kind']): Mistake | undefined {
  const { model, steps, cycle, recording } = trace;
  if (model.mutation === undefined || recording !== undefined) return undefined;
  const end = endOf(trace);
  const isStuck = kind === 'deadlockFree' || kind === 'alwaysReachable';
  return firstMistake(end.path[retracedMax] ?? end, isStuck ? steps.length : cycle?.start);
}

/**
 * The data that a property has read. The memory of a monitor counts as read, because it decides the
 * monitor's state.
 */
function explainReads(trace: Trace, name: string): TraceExplanation {
  const { model, steps, cycle } = trace;
  const property = model.properties[name];
  if (property === undefined) return {};
  const isRetraced = steps.length <= retracedMax && !isCostlyToRetrace(trace);
  const end = endOf(trace);
  const judged = cycle ? end.path : end.path.slice(hasTrait(property, 'readsStep') ? -2 : -1);
  const paths = pathsRead(
    property,
    isRetraced ? listedOrNone(() => judged.map(({ view }) => view)) : [],
  );
  const names = monitorsRead(paths);
  const monitors = model.monitors.filter(({ id }) => id === name || names.has(id));
  // The context of a `linearizable` or `pairwise` monitor is Faultline's own bookkeeping, so it isn't
  // shown.
  const memories = monitors
    .filter(({ chart }) => !pairRules.has(chart.config))
    .filter(({ chart }) => monitorRules.get(chart.config)?.kind !== 'history')
    .flatMap(({ id }) => {
      const { context } = end.state.monitors!.find((monitor) => monitor.id === id)!;
      return Object.keys(context ?? {}).map((key): DataRead => ({
        kind: 'context',
        name: key,
        of: id,
      }));
    });
  const asked =
    isRetraced && !hasTrait(property, 'hasAbstractTrace') ? dataReadAtEnd(trace, name) : [];
  const isAsked = ({ of }: DataRead) =>
    asked.some((read) => read.kind === 'context' && read.of === of);
  const types = monitors.flatMap(({ chart }) => chart.events as readonly string[]);
  const chart = model.monitors.find(({ id }) => id === name)?.chart;
  const rule = chart && pairRules.get(chart.config);
  const listObservations = () => {
    const all = [...observationsIn(trace, types)];
    return rule === undefined ? all : withConflict(all, rule);
  };
  return {
    reads: [...asked, ...memories.filter((read) => !isAsked(read))],
    paths,
    observations: isRetraced && types.length > 0 ? listedOrNone(listObservations) : [],
  };
}

/**
 * Collects the items of an iterable. If the spec throws an error, the list is empty, so that the
 * trace can still be shown.
 */
function listedOrNone<Item>(items: () => Iterable<Item>): readonly Item[] {
  try {
    return [...items()];
  } catch {
    return [];
  }
}

/** The part of {@link explainTrace} that a trace file has. */
export function explainForFile(
  trace: Trace,
  property: TraceProperty | undefined,
): TraceExplanation {
  const hasAbstract = hasTrait(property, 'hasAbstractTrace');
  return {
    abstract: hasAbstract ? abstractTrace(trace, property.name) : undefined,
    calls: callHistory(trace, property?.name),
  };
}

/** The property that a trace is about. */
export type TraceProperty = Readonly<{
  /** The name of the property. */
  name: string;
  /** The function that declares the property. */
  kind: PropertyKind;
  /** The property as a sentence. */
  says: string;
}>;
