/** A behavior of a protocol that explains the events of a log so far. */
import type { LoggedReceipt } from '../../protocol/log-rules.ts';
import { canonical, jsonData } from '../../protocol/plain-data.ts';
import type { ProcessId } from '../../protocol/role.ts';
import type { Action, EventData } from '../../engine/system/action.ts';
import type {
  ReferenceMessage,
  ReferenceProcess,
  ReferenceState,
} from '../../engine/reference/reference-state.ts';
import type { LoggedEvent } from './logged-event.ts';

/** A step of the protocol that explains an event, or that the log leaves out. */
export interface FollowedStep {
  readonly action: Action;
  readonly before: ReferenceState;
  readonly after: ReferenceState;
}

/** One behavior of the protocol that explains the events so far. */
export interface Explanation {
  readonly state: ReferenceState;
  /** The state before the last event. */
  readonly before: ReferenceState;
  /** The emissions of each process that are not logged yet. */
  readonly owed: ReadonlyMap<ProcessId, readonly EventData[]>;
  /** The messages in flight that processes with log rules have not logged yet, and may omit. */
  readonly unsent: readonly ReferenceMessage[];
  /** The last receipts of each process with log rules, since its start. */
  readonly receipts: ReadonlyMap<ProcessId, readonly OpenReceipt[]>;
  readonly uncheckedFields: UncheckedFields;
  /** The processes that have started. */
  readonly started: ReadonlySet<ProcessId>;
  /** The state of each crashed process before its crash. */
  readonly beforeCrash: ReadonlyMap<ProcessId, ReferenceProcess>;
  /** The steps of the last event, after those that are missing in the log. */
  readonly steps: readonly FollowedStep[];
  /** The steps since the last event. */
  readonly missing: readonly FollowedStep[];
  /** The number of steps and faults that it assumes to be missing in the log. */
  readonly unlogged: number;
  /** The safety properties that a step on the way has violated. */
  readonly violated: readonly string[];
  /**
   * Those that the steps of the last event have violated, or those before it that are missing in
   * the log.
   */
  readonly violatedNow: readonly string[];
  /** The index of each process's input. */
  readonly inputs: readonly number[];
  /** The steps of the events so far, the last one first. */
  readonly path: Path | undefined;
}

/** A receipt, with the type and receiver of each reply so far. */
export interface OpenReceipt extends LoggedReceipt {
  readonly replies: readonly string[];
}

/** The fields of messages that log rules have not compared, as paths such as `appended.index`. */
export interface UncheckedFields {
  /** The log has them, but the protocol doesn't. */
  readonly ignored: readonly string[];
  /** The protocol has them, but the log doesn't. */
  readonly assumed: readonly string[];
}

/** The steps of an event, and those before it. */
export interface Path {
  readonly steps: readonly FollowedStep[];
  /** The number of events up to this one. */
  readonly events: number;
  /** Undefined for the first event, and for old ones that are no longer needed. */
  before: Path | undefined;
}

/**
 * The explanation when the clocks show the time of an event. Steps that the log leaves out have
 * that of the event before.
 */
export function atTimeOf({ now }: LoggedEvent, explanation: Explanation): Explanation {
  if (typeof now !== 'number') return explanation;
  const { state } = explanation;
  const loggedNowMax = Math.max(now, state.loggedNowMax ?? now);
  return { ...explanation, state: { ...state, loggedNow: now, loggedNowMax } };
}

/** A process in a state. */
export function processIn(state: ReferenceState, id: ProcessId): ReferenceProcess {
  return state.processes.find(({ declaration }) => declaration.id === id) as ReferenceProcess;
}

/** Whether two messages or observations are equal. */
export function isSameEvent(left: EventData, right: EventData): boolean {
  return left.type === right.type && canonical(left, 'a message') === canonical(right, 'a message');
}

/**
 * Names a message or an observation, as in `"vote" to server1`.
 *
 * @param hasFields - Whether to add the fields of the message, as JSON.
 */
export function emissionText({ type, to, ...fields }: EventData, hasFields = false): string {
  const receiver = typeof to === 'string' ? ` to ${to}` : '';
  const content = hasFields ? ` with ${JSON.stringify(jsonData(fields))}` : '';
  return `"${type}"${receiver}${content}`;
}
