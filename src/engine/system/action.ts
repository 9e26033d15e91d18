import {
  allFaultKinds,
  faultKinds,
  type FaultKind,
  type FaultKindOn,
  type Partition,
} from '../../protocol/faults.ts';
import { jsonData } from '../../protocol/plain-data.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { requestField, type CrashLoss } from '../../protocol/server-crashes.ts';
import { tiesField } from '../../protocol/ties.ts';
import { answerText, type Answer } from '../statechart/answer.ts';
import { withTimeLabels, withTimeTexts, exactDurationText } from '../../protocol/clock-time.ts';

/** The type and fields of a message or an event. */
export interface EventData {
  /** The name of the event or message, such as `vote`. Its data is in the other fields. */
  readonly type: string;
  readonly [field: string]: unknown;
}

/** One atomic action that may change the state. */
export type Action =
  | {
      /** A message is delivered, lost or duplicated, or overtakes others. */
      readonly kind: 'deliver' | FaultKindOn<'message'>;
      /** The receiver. */
      readonly process: ProcessId;
      /** The sender. */
      readonly from: ProcessId;
      /** The message as it was sent. */
      readonly message: EventData;
      /**
       * The position in the queue, counted from 1, of the message that is dropped, duplicated or
       * reordered. Used when a fifo channel holds several equal messages; omitted for the first.
       */
      readonly place?: number;
      /**
       * The message as it arrives, if a list in it has another order than was sent: see the role's
       * `anyOrder`.
       */
      readonly received?: EventData;
      /**
       * Present if the crash of a ready-made server drops the message, which takes no budget. With
       * `resent`, the client library sends the request again. With `cutOff`, a partition drops the
       * message instead, and the client library reports that.
       */
      readonly inCrash?: CrashLoss;
    }
  | {
      /** A timer fires. */
      readonly kind: 'timeout';
      /** The process that has the timer. */
      readonly process: ProcessId;
      /** The timer's name in the chart. */
      readonly timer: string;
    }
  | {
      /** An event arrives from outside. */
      readonly kind: 'stimulus';
      /** The process that gets the event. */
      readonly process: ProcessId;
      /** The stimulus. */
      readonly event: EventData;
    }
  | ({
      /** An invoked promise, observable or callback produces a result, an event or an error. */
      readonly kind: 'answer';
      /** The process that has invoked the actor. */
      readonly process: ProcessId;
    } & Answer)
  | {
      /** A process crashes. */
      readonly kind: 'crash';
      /** The process that crashes. */
      readonly process: ProcessId;
      /** The step that the crash interrupts. Omitted for a crash between two steps. */
      readonly during?: CutStep;
    }
  | {
      /** A crashed process restarts. */
      readonly kind: 'restart';
      /** The process that restarts. */
      readonly process: ProcessId;
      /** Present when the process has lost its durable context too. */
      readonly amnesia?: true;
    }
  | {
      /** A process is paused, or continues after a pause. */
      readonly kind: 'pause' | 'resume';
      /** The process that pauses or continues. */
      readonly process: ProcessId;
    }
  | ({
      /** A partition begins. */
      readonly kind: 'partition';
    } & Partition)
  | {
      /** The partition ends. */
      readonly kind: 'heal';
    }
  | {
      /** Time passes. */
      readonly kind: 'tick';
      /**
       * The milliseconds that pass, if the step can cover several ticks. By default, one tick
       * passes.
       */
      readonly ms?: number;
      /**
       * The processes whose clocks drift during this tick: they move by two ticks (1) or by none
       * (-1). Omitted if all clocks move by one.
       */
      readonly drift?: Readonly<Record<ProcessId, 1 | -1>>;
    };

/** The `ms` of a tick action in which no clock drifts. Undefined for all other actions. */
export function stretchMs(action: Action): number | undefined {
  return action.kind === 'tick' && action.drift === undefined ? action.ms : undefined;
}

/** A step that a crash interrupts. */
export interface CutStep {
  /** The action that started the step, such as the delivery of a message. */
  readonly action: Action & {
    readonly kind: 'deliver' | 'duplicate' | 'timeout' | 'stimulus' | 'answer' | 'restart';
  };
  /**
   * The messages of the step that were sent, by position in the order of sending, counted from 1.
   */
  readonly sent: readonly number[];
  /** The number of changes of the durable context in the step before the crash. */
  readonly writes: number;
  /**
   * The types of the step's observations that monitors handled before the crash, in order. Omitted
   * when they are the fewest that are consistent with `sent` and `writes`.
   */
  readonly heard?: readonly string[];
}

/**
 * Whether a name in a declaration refers to a timer. The name of a delay matches its timers in all
 * states: `patience` matches `patience in door.closed`. A trailing `*` is a wildcard.
 */
export function isTimerCalled(timer: string, name: string): boolean {
  if (name.endsWith('*')) return timer.startsWith(name.slice(0, -1));
  return timer === name || timer.startsWith(`${name} in `);
}

/** A text that is the same for actions that differ only in their data. */
export function actionType(action: Action): string {
  if (!('process' in action)) return `${action.kind} ${'drift' in action}`;
  const event = 'message' in action ? action.message : 'event' in action ? action.event : undefined;
  const detail = 'timer' in action ? action.timer : 'outcome' in action ? action.outcome : '';
  return `${action.kind} ${action.process} ${event?.type} ${detail}`;
}

/** A text that is the same for actions that differ only in their ids: see {@link eventShape}. */
export function actionShape(action: Action): string {
  const data = 'message' in action ? action.message : 'event' in action ? action.event : action;
  const process = 'process' in action && action.process;
  const from = 'from' in action && action.from;
  return `${action.kind} ${process} ${from} ${eventShape(data)}`;
}

/**
 * The string and boolean fields of an event, joined and with all digits removed. For example,
 * events with the ids `job1` and `job2` have the same shape.
 */
export function eventShape(event: object): string {
  return Object.values(event)
    .filter((value) => typeof value === 'string' || typeof value === 'boolean')
    .join()
    .replace(/\d+/g, '');
}

/** The kind of an action, such as `deliver` or `crash`. */
export type ActionKind = Action['kind'];

/**
 * The stable one-line label of an action: `deliver voteYes participant2 → coordinator`.
 */
export function labelOf(action: Action): string {
  return writeLabel(action, eventLabel);
}

/**
 * Like {@link labelOf}, but includes the fields `from` and `to` of a stimulus, which may be all
 * that distinguishes two stimuli. Saved traces and links use the label without these fields.
 */
export function fullLabelOf(action: Action): string {
  return writeLabel(action, stimulusLabel);
}

function writeLabel(action: Action, writeStimulus: typeof eventText): string {
  switch (action.kind) {
    case 'deliver':
    case 'drop':
    case 'duplicate':
    case 'reorder':
      return `${action.kind} ${eventLabel(action.received ?? action.message)} ${action.from} → ${action.process}${placeText(action.place)}${action.inCrash ? crashLossTexts[action.inCrash] : ''}`;
    case 'timeout':
      return `timeout ${action.timer} at ${action.process}`;
    case 'stimulus':
      return `stimulus ${writeStimulus(action.event)} at ${action.process}`;
    case 'answer':
      return `${answerText(action)} at ${action.process}`;
    case 'crash':
      return `crash ${action.process}${action.during ? duringText(action.during, writeStimulus) : ''}`;
    case 'restart':
      return `restart ${action.process}${action.amnesia ? ' without what was durable' : ''}`;
    case 'pause':
    case 'resume':
      return `${action.kind} ${action.process}`;
    case 'partition':
      return `partition ${partitionText(action)}`;
    case 'heal':
      return action.kind;
    case 'tick':
      return `${tickText(action, (ms) => `${ms} ms`)}${action.drift ? `, drift ${driftText(action)}` : ''}`;
  }
}

/** The time that a step lets pass: `tick`, or `45 s pass`. A label always counts milliseconds. */
export function tickText(
  { ms }: Action & { readonly kind: 'tick' },
  write = exactDurationText,
): string {
  if (ms === undefined) return 'tick';
  const duration = write(ms);
  return `${duration} ${/^1 \w+$/.test(duration) ? 'passes' : 'pass'}`;
}

/**
 * Parses the label of a step that lets time pass: 450 for `450 ms pass`. Undefined for other
 * labels.
 */
export function stretchMsIn(label: string): number | undefined {
  const [, ms] = /^([\d.]+) ms pass(?:es)?$/.exec(label) ?? [];
  return ms === undefined ? undefined : Number(ms);
}

/** A partition as text: `a b | c`, or `a ↛ b c` when only one direction is blocked. */
export function partitionText({ groups, oneWay }: Partition): string {
  return groups.map((group) => group.join(' ')).join(oneWay ? ' ↛ ' : ' | ');
}

/**
 * The clocks that drift during a tick, as text: `worker +1, server -1` in ticks, or
 * `worker +250 ms`.
 */
export function driftText({ drift = {}, ms }: Action & { readonly kind: 'tick' }): string {
  return Object.entries(drift)
    .map(
      ([process, sign]) => `${process} ${sign > 0 ? '+' : '-'}${ms === undefined ? 1 : `${ms} ms`}`,
    )
    .join(', ');
}

function duringText(
  { action, sent, writes, heard }: CutStep,
  writeStimulus: typeof eventText,
): string {
  const sentText = sent.length === 0 ? 'nothing sent' : `message ${sent.join(' and ')} sent`;
  const writesText = `, ${writes} ${writes === 1 ? 'write' : 'writes'} made`;
  const written = writes > 0 ? writesText : heard ? ', nothing written' : '';
  return ` during ${writeLabel(action, writeStimulus)}, ${sentText}${heardText(heard)}${written}`;
}

/** A text key that distinguishes the points at which a crash can interrupt one step. */
export function cutText({ sent, writes, heard }: Omit<CutStep, 'action'>): string {
  return `${sent.join()} ${writes} ${heard?.join()}`;
}

/** The observations before a crash, as a suffix for the list of sent messages: `, paid heard`. */
export function heardText(heard: CutStep['heard']): string {
  return heard === undefined ? '' : `, ${heard.join(' and ')} heard`;
}

const crashLossTexts: Readonly<Record<CrashLoss, string>> = {
  lost: ' in the crash',
  resent: ' in the crash, and resend the request',
  cutOff: ' in the partition',
};

function placeText(place: number | undefined): string {
  return place === undefined ? '' : `, number ${place} in the queue`;
}

/**
 * An event as text, with its fields in parentheses: `promise(ballot=1, value=null)`. Omits the
 * addresses `from` and `to`.
 */
export function eventText(event: EventData): string {
  return withTimeTexts(eventLabel(event));
}

/**
 * A stimulus as text. It has no arrow that shows its `from` and `to`, so they are fields:
 * `pay(from=ann, to=bob)`.
 */
export function stimulusText(event: EventData): string {
  return withTimeTexts(stimulusLabel(event));
}

function eventLabel(event: EventData): string {
  return writeEvent(event, ['type', 'from', 'to', requestField, tiesField]);
}

function stimulusLabel(event: EventData): string {
  return writeEvent(event, ['type']);
}

function writeEvent(event: EventData, omitted: readonly string[]): string {
  const fields = Object.entries(jsonData(event) as EventData)
    .filter(([key]) => !omitted.includes(key))
    .map(
      ([key, value]) =>
        `${key}=${typeof value === 'string' ? value : withTimeLabels(JSON.stringify(value) ?? 'undefined')}`,
    );
  return fields.length === 0 ? event.type : `${event.type}(${fields.join(', ')})`;
}

const faultByAction: ReadonlyMap<ActionKind, FaultKind> = new Map(
  allFaultKinds.map((kind) => [faultKinds[kind].action, kind]),
);

const repairs: ReadonlySet<ActionKind> = new Set(
  allFaultKinds.flatMap((kind) => {
    const entry = faultKinds[kind];
    return 'repair' in entry ? [entry.repair.action] : [];
  }),
);

/**
 * The kind of fault whose budget an action spends; undefined for progress, plain repairs and the
 * losses in a crash. A restart with amnesia repairs a crash but is also a fault.
 */
export function faultOf(action: Action): FaultKind | undefined {
  if (action.kind === 'restart' && action.amnesia !== true) return undefined;
  if (action.kind === 'tick' && action.drift === undefined) return undefined;
  return 'inCrash' in action ? undefined : faultByAction.get(action.kind);
}

/** Whether an action makes progress, repairs a fault, or is a fault. */
export function roleOf(action: Action): 'progress' | 'repair' | 'fault' {
  if (repairs.has(action.kind)) return 'repair';
  return faultOf(action) !== undefined || 'inCrash' in action ? 'fault' : 'progress';
}

/** Whether an action is a fault. False for repairs. */
export function isFault(action: Action): boolean {
  return roleOf(action) === 'fault';
}
