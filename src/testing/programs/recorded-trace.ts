import { monitorsRead, pathsRead } from '../../traces/simulation/property-reads.ts';
import { isDeepStrictEqual } from 'node:util';
import {
  partitionText,
  stimulusText,
  type Action,
  type CutStep,
  type EventData,
} from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import { stepsThrough, type Trace } from '../../engine/verdict/trace.ts';
import { startTime, timeText } from '../../protocol/clock-time.ts';
import { monitorRules } from '../../protocol/observer.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { counted, grouped, shortened } from '../../report/text-layout.ts';
import { errorProperty } from './live-model.ts';
import type { LiveMessage } from './live-network.ts';
import type { LiveRun, LiveStep } from './live-run.ts';
import { liveEnvelope, LiveView, type RunSnapshot } from './live-view.ts';
import { packetEvent, readableData } from './messages.ts';
import { listUserFrames } from './program-instance.ts';
import { thrownText } from './repeat.ts';
import { listCauses } from './shrink.ts';

/**
 * Limits on how many steps of a run's final fault-free phase a trace shows. It shows them up to the
 * last state change, and sums up the rest as one step in which time passes.
 */
const calmStepsMin = 8;
const calmStepsMax = 40;
/**
 * The most observations to list for the step that sums up the rest of a run. That step can have
 * thousands.
 */
const calmObservationsMax = 20;

/**
 * A recorded run with a violation, as a trace that can be printed and drawn.
 *
 * @param notes - Paragraphs to show below the trace.
 * @param repeat - The options or the command that repeat the run.
 */
export function traceRecordedRun(run: LiveRun, notes: readonly string[], repeat: string): Trace {
  const { model } = run.live;
  const violated = run.judge.violated!;
  const causeCount = listCauses(run).length;
  const lastChange = run.snapshots
    .slice(0, causeCount + calmStepsMax)
    .map(({ processes }) => processes.map(({ context }) => context))
    .findLastIndex((contexts, at, all) => !isDeepStrictEqual(contexts, all[at - 1]));
  const shown = run.steps.slice(0, Math.max(lastChange, causeCount + calmStepsMin));
  const snapshots = run.snapshots.slice(0, shown.length + 1);
  const actions = shown.map(describeStep);
  if (shown.length < run.steps.length) {
    const { elapsedMs, inFlight } = snapshots.at(-1)!;
    actions.push({ kind: 'tick', ms: run.elapsedMs - elapsedMs });
    snapshots.push({ ...run.snapshots.at(-1)!, inFlight, cutOff: [] });
  }
  const { start, steps } = stepsThrough(model, snapshots.map(recordState), actions);
  const isLiveness = hasTrait(model.properties[violated], 'hasLasso');
  return {
    model,
    initial: run.options.seed % model.starts.length,
    start,
    steps: steps.map((step, at) => {
      const { action, says } = step;
      if (action.kind !== 'timeout' || says !== undefined || model.time.timeouts !== 'timed')
        return step;
      const time = timeText(startTime + snapshots[at + 1]!.elapsedMs);
      return { ...step, says: `${action.process} fires timer ${action.timer} at ${time}` };
    }),
    ...(isLiveness && { cycle: { start: steps.length, fairBecause: [], isCalmEnd: true } }),
    recording: {
      states: snapshots.map((snapshot, at) => ({
        view: new LiveView(snapshot),
        cutOff: snapshot.cutOff.map(showMessage),
        observations: snapshot.observations,
        violated: at === steps.length ? [violated] : [],
      })),
      notes: [
        ...(isLiveness ? [describeCalmEnd(run, shown.length)] : []),
        ...describeErrors(run),
        ...describeObservations(run, steps.length),
        ...describeDrift(run),
        ...notes,
      ],
      repeat,
    },
  };
}

const showMessage = (message: LiveMessage) => readableData(liveEnvelope(message));

/** A state as plain data. */
export function recordState({
  processes,
  inFlight,
  monitors,
  partition,
}: RunSnapshot): StateRecord {
  return {
    processes: processes.map(({ id, declaration, instance, output, context = {}, isPaused }) => ({
      id,
      role: declaration.role,
      alive: instance !== undefined,
      state:
        instance === undefined ? null : ((output.chart?.state.snapshot.value as unknown) ?? {}),
      context: readableData(context),
      timers: instance === undefined ? [] : (output.chart?.timers.map(({ name }) => name) ?? []),
      ...(isPaused && { paused: true as const }),
    })),
    messages: inFlight.map(showMessage),
    monitors: monitors.map(({ id, snapshot }) => ({
      id,
      state: snapshot.value as unknown,
      context: readableData<unknown>(snapshot.context),
    })),
    ...(partition !== undefined && { partition: partitionText(partition) }),
  };
}

function describeStep(step: LiveStep): Action {
  const action = describeMove(step);
  if (step.interrupted === undefined) return action;
  const { all, done } = step.interrupted;
  const sent = all
    .filter(({ kind }) => kind === 'send')
    .flatMap((effect, at) => (done.includes(effect) ? at + 1 : []));
  const writes = done.filter(({ kind }) => kind === 'write').length;
  const during = { action: action as CutStep['action'], sent, writes };
  return { kind: 'crash', process: step.offer.process, during };
}

/** The action of a step, without the crash that may interrupt it. */
export function describeMove({
  kind,
  offer,
  amount,
}: Pick<LiveStep, 'kind' | 'offer' | 'amount'>): Action {
  const { process, input, packet } = offer;
  if (input?.kind === 'timeout') return { kind: 'timeout', process, timer: input.timer.name };
  if (input?.kind === 'answer') return { kind: 'answer', process, ...input.answer };
  if (input?.kind === 'stimulus') {
    return {
      kind: 'stimulus',
      process,
      event: { ...input.event, ...(amount > 0 && { n: amount }) },
    };
  }
  if (packet !== undefined) {
    return {
      kind,
      process,
      from: offer.from,
      message: readableData(packetEvent(packet)),
    } as Action;
  }
  switch (kind) {
    case 'tick':
      return { kind, ms: amount, ...(process !== '' && { drift: { [process]: -1 } }) };
    case 'drift':
      return { kind: 'tick', ms: amount, drift: { [process]: Number(offer.type) as 1 | -1 } };
    case 'amnesia':
      return { kind: 'restart', process, amnesia: true };
    case 'partition':
      return { kind, ...offer.partition! };
    case 'heal':
      return { kind };
    default:
      return { kind, process } as Action;
  }
}

function describeCalmEnd({ calm, steps, elapsedMs }: LiveRun, shownCount: number): string {
  const restCount = steps.length - shownCount;
  const rest =
    restCount > 1
      ? ` Step ${shownCount + 1} stands for the last ${grouped(restCount)} of them.`
      : '';
  const { stepCount, elapsedMs: begunMs } = calm!;
  const length = `${grouped(elapsedMs - begunMs)} ms and ${counted(steps.length - stepCount, 'step')}`;
  return `The calm end begins with step ${stepCount + 1} and lasts ${length}.${rest} It has no faults or delays, and only fair stimuli. If your code needs more time, raise the program's option calmMs.`;
}

/** The last uncaught errors, with their stacks. */
function describeErrors({ errors, live }: LiveRun): readonly string[] {
  return errors
    .slice(-3)
    .map(({ process, error, isRejection }) =>
      [
        `Uncaught in ${process}${isRejection ? ', in a promise that nothing awaits' : ''}: ${thrownText(error)}`,
        ...listUserFrames(error, live),
      ].join('\n'),
    );
}

/**
 * Lists the observations that the monitors of the violated property have used. If the property
 * reads no monitor, or only a monitor whose calls the trace already shows, lists the observations
 * of the last step.
 */
function describeObservations(
  { live, snapshots, judge }: LiveRun,
  lastStep: number,
): readonly string[] {
  const violated = judge.violated!;
  if (violated === errorProperty) return [];
  const { monitors, properties } = live.model;
  const views = snapshots.map((snapshot) => new LiveView(snapshot));
  const read = monitorsRead(pathsRead(properties[violated]!, views));
  // The trace's last step may sum up many steps of the run, so it gets all their observations.
  const all = snapshots.flatMap(({ observations }, at) =>
    observations.map((event) => ({ step: Math.min(at, lastStep), event })),
  );
  const lists = monitors.flatMap(({ id, chart }, index) => {
    const hasCalls = id === violated && monitorRules.get(chart.config)?.kind === 'history';
    const used = read.has(id) && !hasCalls ? live.monitors[index]!.selectUsed(all) : [];
    if (used.length === 0) return [];
    const rest =
      snapshots.length - 1 > lastStep ? used.filter(({ step }) => step === lastStep) : [];
    const hiddenCount = Math.max(0, rest.length - calmObservationsMax);
    return [
      `The monitor ${id} used these observations:`,
      ...used
        .slice(0, used.length - hiddenCount)
        .map(
          ({ step, event }) =>
            `${step === 0 ? 'At the start' : `In step ${step}`}, ${observationText(event)}.`,
        ),
      ...(hiddenCount === 0 ? [] : [`${grouped(hiddenCount)} more follow in the calm end.`]),
    ].join('\n');
  });
  if (lists.length > 0) return lists;
  const last = snapshots.at(-1)!.observations.slice(-3);
  return last.map((event) => `In the last step, ${observationText(event)}.`);
}

function observationText({ from, ...event }: EventData): string {
  return `${String(from)} observes ${shortened(stimulusText(readableData(event)), 1000, '…')}`;
}

/** A note that says how far each clock has drifted from the true time by the end of the run. */
function describeDrift({ steps }: LiveRun): readonly string[] {
  const drifts = steps.filter(({ kind }) => kind === 'drift');
  const texts = [...Map.groupBy(drifts, ({ offer }) => offer.process)].flatMap(([process, own]) => {
    const ms = own.reduce((sum, { offer, amount }) => sum + Number(offer.type) * amount, 0);
    const side = ms > 0 ? 'ahead of' : 'behind';
    return ms === 0 ? [] : `the clock of ${process} is ${Math.abs(ms)} ms ${side} the true time`;
  });
  return texts.length === 0 ? [] : [`At the end, ${texts.join(', and ')}.`];
}
